//! Expands glob patterns.

use std::path::{Path, PathBuf};

use glob::{MatchOptions, PatternError};

/// Whether `text` has a wildcard and is not the name of a file.
pub(crate) fn is_pattern(text: &str) -> bool {
    text.contains(['*', '?', '[']) && !Path::new(text).exists()
}

/// The paths that match `pattern`, sorted. Case is ignored on Windows, as in its file names.
pub(crate) fn matching_paths(pattern: &str) -> Result<Vec<PathBuf>, PatternError> {
    let options = MatchOptions { case_sensitive: !cfg!(windows), ..MatchOptions::new() };
    Ok(glob::glob_with(pattern, options)?.flatten().collect())
}
