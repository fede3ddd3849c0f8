//! What the name of a file to save stands for.

use std::{
    env,
    fs::File,
    io::Read,
    path::{Path, PathBuf, is_separator},
};

use crate::platform::HOME_VARIABLE;
use crate::text::paste::saved::{MAX_START_BYTES, is_saved_form};

/// Expands a leading `~/`, as a shell would.
pub(crate) fn expand_home(name: &str) -> String {
    let home = env::var_os(HOME_VARIABLE).map(PathBuf::from);
    let rest = name.strip_prefix('~');
    match (rest.and_then(|it| it.strip_prefix(is_separator)), home) {
        (Some(rest), Some(home)) => home.join(rest).display().to_string(),
        _ => name.to_owned(),
    }
}

/// Whether the extension asks for commented hex.
pub(crate) fn is_pastes_name(name: &str) -> bool {
    Path::new(name).extension().is_some_and(|extension| extension.eq_ignore_ascii_case("hex"))
}

/// Whether the file at `path` was saved as commented hex.
pub(crate) fn has_saved_pastes(path: &str) -> bool {
    let mut start = Vec::new();
    let read =
        File::open(path).and_then(|file| file.take(MAX_START_BYTES as u64).read_to_end(&mut start));
    read.is_ok() && is_saved_form(&start)
}
