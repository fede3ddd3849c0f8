//! What the name of a file to save stands for.

use std::{
    env,
    fs::{self, File},
    io::Read,
    path::{Path, PathBuf, is_separator},
    time::SystemTime,
};

use crate::platform::HOME_VARIABLE;
use crate::text::paste::saved::{MAX_START_BYTES, is_only_saved_form};

/// How a message is saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SaveFormat {
    Bytes,
    Text,
    Html,
}

impl SaveFormat {
    pub(super) fn of(name: &str) -> Option<SaveFormat> {
        let extension = Path::new(name).extension()?.to_ascii_lowercase();
        match extension.to_str()? {
            "bin" => Some(SaveFormat::Bytes),
            "txt" => Some(SaveFormat::Text),
            "html" => Some(SaveFormat::Html),
            _ => None,
        }
    }
}

/// When the content of a file was last known, which by default is now.
#[derive(Debug)]
pub(super) struct LastSeen(SystemTime);

impl Default for LastSeen {
    fn default() -> Self {
        LastSeen(SystemTime::now())
    }
}

impl LastSeen {
    /// Whether another window or program has since written the file at `path`.
    pub(super) fn is_outdated(&self, path: &str) -> bool {
        let modified = fs::metadata(path).and_then(|file| file.modified());
        modified.is_ok_and(|time| (self.0..=SystemTime::now()).contains(&time))
    }
}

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
    read.is_ok() && is_only_saved_form(&start)
}
