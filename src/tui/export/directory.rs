//! Lists a directory for file name completion.

use std::fs;

use super::file_names::expand_home;

/// Maximum number of entries returned.
const MAX_ENTRIES: usize = 10_000;

/// The sub-directories (with a trailing slash) and the files. An unreadable directory gives an
/// empty list; opening or saving reports the error.
pub(crate) fn list_directory(directory: &str, stop: &dyn Fn() -> bool) -> Vec<String> {
    let path = match expand_home(directory) {
        path if path.is_empty() => ".".to_owned(),
        path => path,
    };
    let Ok(entries) = fs::read_dir(path) else {
        return Vec::new();
    };
    let mut names: Vec<String> = entries
        .take_while(|_| !stop())
        .filter_map(|entry| {
            let entry = entry.ok()?;
            let name = entry.file_name().into_string().ok()?;
            // The prompt cannot hold control characters.
            if name.chars().any(char::is_control) {
                return None;
            }
            // `is_dir` follows symbolic links.
            if entry.path().is_dir() { Some(format!("{name}/")) } else { Some(name) }
        })
        .take(MAX_ENTRIES)
        .collect();
    names.sort_unstable();
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_directories_and_files() {
        let directory = tempfile::tempdir().unwrap();
        for name in ["b.txt", "a.BIN", "c.pcap", "d.rs", "\u{1}.txt"] {
            fs::write(directory.path().join(name), b"").unwrap();
        }
        fs::create_dir(directory.path().join("pages")).unwrap();
        let path = format!("{}/", directory.path().display());
        assert_eq!(
            list_directory(&path, &|| false),
            ["a.BIN", "b.txt", "c.pcap", "d.rs", "pages/"]
        );
        assert!(list_directory("/no/such/directory/", &|| false).is_empty());
    }
}
