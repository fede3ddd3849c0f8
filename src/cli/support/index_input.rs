//! Detects whether the input is one of a broker's index files or a producer snapshot.

use std::path::{Path, PathBuf};

use anyhow::anyhow;

use super::input;
use crate::cli::args::{DecodeArgs, ExchangeOptions};
use crate::source::log_segment::index::{IndexFile, IndexName, to_tree};
use crate::text::paste::PasteItem;
use crate::traffic::capture::{Format, MappedFile, SNIFF_LEN};

/// Opens the input if it is a single index file. Fails if one is among several inputs, or if any of
/// `options` is given.
pub(super) fn detect<'p>(
    paths: &'p [PathBuf],
    options: &ExchangeOptions,
) -> anyhow::Result<Option<(&'p Path, IndexFile)>> {
    let mut named = paths.iter().filter_map(|path| Some((path, recognise(path)?)));
    let Some((path, name)) = named.next() else {
        return Ok(None);
    };
    let subject = format!("{} is {}", path.display(), name.kind.layout().description);
    if paths.len() > 1 {
        return Err(anyhow!("{subject} and cannot be combined with other inputs"));
    }
    if let Some(phrase) = options.applies_phrase() {
        return Err(anyhow!("{subject}; {phrase} only to captures"));
    }
    Ok(Some((path.as_path(), open(path, name)?)))
}

/// The input of `decode` as one item, if it is an index file and no option names another type.
pub(in crate::cli) fn item(args: &DecodeArgs) -> anyhow::Result<Option<PasteItem>> {
    let is_typed = args.request || args.response || args.api.is_some() || args.version.is_some();
    let name = recognise(&args.input).filter(|_| !is_typed && args.structure.is_none());
    let Some(name) = name else {
        return Ok(None);
    };
    let file = open(&args.input, name)?;
    let tree = to_tree(&file, None);
    Ok(Some(PasteItem::from_file(file.layout().name, tree)))
}

/// Parses the name of `path`, unless the content shows that it is another type of file.
pub(in crate::cli) fn recognise(path: &Path) -> Option<IndexName> {
    let name = IndexName::of(path).filter(|_| path.is_file())?;
    let start = MappedFile::read_prefix(path, SNIFF_LEN).unwrap_or_default();
    let is_index = match name.base_offset {
        Some(_) => Format::detect(&start).is_none(),
        // Other programs use these extensions too. The first field of each format is a small number.
        None => start.first().is_none_or(|&byte| byte == 0),
    };
    is_index.then_some(name)
}

fn open(path: &Path, name: IndexName) -> anyhow::Result<IndexFile> {
    let bytes = if name.is_compressed { input::decompress(path)? } else { input::read(path)? };
    Ok(IndexFile::new(name, bytes))
}
