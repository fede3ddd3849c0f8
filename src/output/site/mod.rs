//! Generates the protocol reference as a static HTML site, with pages for each API, version,
//! version diff and structure, and for errors and types.
//!
//! Links are relative, so the site works from disk or any URL. All text is escaped by
//! [`Markup`](crate::output::render::Markup), and file stems contain only letters, digits and hyphens.

mod api;
mod changes;
mod diff;
mod embedded;
mod errors;
mod index;
mod links;
mod map;
mod notation;
mod other_pages;
mod output_dir;
mod structure;
mod structure_index;
mod template;
mod types;
mod version;

use std::{
    fmt,
    num::NonZero,
    path::Path,
    sync::atomic::{AtomicUsize, Ordering},
    thread,
};

use crate::parallel;
use crate::protocol::schema::Catalogue;
use map::{ApiEntry, SiteMap, StructureEntry};
use output_dir::OutputDir;
pub(crate) use output_dir::SiteError;

/// The number and total size of the pages written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Written {
    pub n_pages: usize,
    pub n_bytes: usize,
}

/// A page to generate.
enum Page<'m> {
    Index,
    Errors,
    Types,
    Structures,
    Api(&'m ApiEntry),
    Version(&'m ApiEntry, i16),
    Diff(&'m ApiEntry, i16, i16),
    Structure(&'m StructureEntry),
}

/// Writes all pages into the directory `dir`.
///
/// # Errors
/// Fails if the directory cannot be written, or has files that a previous run did not generate.
pub(crate) fn write_site(dir: &Path) -> Result<Written, SiteError> {
    let map = SiteMap::new(Catalogue::current());
    let pages = pages(&map);
    let names = pages.iter().map(Page::name).collect();
    let dir = OutputDir::claim(dir, names)?;
    let next = AtomicUsize::new(0);
    let work = || -> Result<Written, SiteError> {
        let mut written = Written::default();
        let mut text = String::new();
        while let Some(page) = pages.get(next.fetch_add(1, Ordering::Relaxed)) {
            text.clear();
            let name = page.name();
            page.write(&mut text, &map).map_err(|_| SiteError::Unwritten { page: name.clone() })?;
            dir.write(&name, &text)?;
            written.n_pages += 1;
            written.n_bytes += text.len();
        }
        Ok(written)
    };
    let n_threads = thread::available_parallelism().map_or(1, NonZero::get);
    let parts: Vec<Result<Written, SiteError>> = thread::scope(|scope| {
        let others: Vec<_> =
            (1..n_threads.min(MAX_THREADS)).map(|_| parallel::spawn(scope, work)).collect();
        let mut parts = vec![work()];
        parts.extend(others.into_iter().map(|join| join()));
        parts
    });
    let mut total = Written::default();
    for part in parts {
        let part = part?;
        total.n_pages += part.n_pages;
        total.n_bytes += part.n_bytes;
    }
    dir.finish()?;
    Ok(total)
}

/// Maximum number of writer threads. Generation takes a second or two, and more threads would only
/// wait for the disk.
const MAX_THREADS: usize = 4;

/// Lists all pages, starting with the top-level ones.
fn pages(map: &SiteMap) -> Vec<Page<'_>> {
    let mut pages = vec![Page::Index, Page::Errors, Page::Types, Page::Structures];
    for entry in &map.apis {
        pages.push(Page::Api(entry));
        pages.extend(entry.versions.iter().map(|n| Page::Version(entry, n)));
        pages.extend(entry.pairs().map(|(from, to)| Page::Diff(entry, from, to)));
    }
    pages.extend(map.structures.iter().map(Page::Structure));
    pages
}

impl Page<'_> {
    fn name(&self) -> String {
        match self {
            Page::Index => map::INDEX.to_owned(),
            Page::Errors => map::ERRORS.to_owned(),
            Page::Types => map::TYPES.to_owned(),
            Page::Structures => map::STRUCTURES.to_owned(),
            Page::Api(entry) => entry.page(),
            Page::Version(entry, version) => entry.version_page(*version),
            Page::Diff(entry, from, to) => entry.diff_page(*from, *to),
            Page::Structure(entry) => entry.page(),
        }
    }

    fn write(&self, out: &mut String, map: &SiteMap) -> fmt::Result {
        match self {
            Page::Index => index::page(out, map),
            Page::Errors => errors::page(out, map),
            Page::Types => types::page(out),
            Page::Structures => structure_index::page(out, map),
            Page::Api(entry) => api::page(out, map, entry),
            Page::Version(entry, version) => version::page(out, map, entry, *version),
            Page::Diff(entry, from, to) => diff::page(out, entry, *from, *to),
            Page::Structure(entry) => structure::page(out, map, entry),
        }
    }
}
