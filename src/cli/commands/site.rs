//! `site`: generates the protocol reference as a static website.

use std::{fs, path::Path, time::Instant};

use crate::analysis::model::escape_user_input;
use crate::cli::{Outcome, args::SiteArgs, support::output::Output};
use crate::output::site::write_site;
use crate::traffic::capture::InputFiles;

pub(super) fn run(
    args: &SiteArgs,
    schemas: Option<&Path>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let inputs = InputFiles {
        captures: Vec::new(),
        auxiliary: schemas.map(Path::to_owned).into_iter().collect(),
    };
    // `write_site` reports a directory that cannot be read.
    let existing = fs::read_dir(&args.dir).into_iter().flatten().flatten();
    for entry in existing {
        inputs.check_output(&entry.path())?;
    }
    let start = Instant::now();
    let written = write_site(&args.dir)?;
    output.line(format_args!(
        "{} pages, {:.1} MB, in {:.1} s; open {}",
        written.n_pages,
        written.n_bytes as f64 / 1e6,
        start.elapsed().as_secs_f64(),
        escape_user_input(&args.dir.join("index.html").to_string_lossy())
    ))?;
    Ok(Outcome::Success)
}
