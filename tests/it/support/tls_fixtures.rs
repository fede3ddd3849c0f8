//! The recorded TLS captures and their secrets.

use std::{fs, path::Path};

pub(crate) fn fixture_path(name: &str) -> String {
    format!("{}/tests/data/captures/{name}.zst", env!("CARGO_MANIFEST_DIR"))
}

pub(crate) fn fixture(name: &str) -> Vec<u8> {
    zstd::decode_all(fs::File::open(fixture_path(name)).unwrap()).unwrap()
}

pub(crate) fn stored(dir: &Path, name: &str, bytes: &[u8]) -> String {
    fs::write(dir.join(name), bytes).unwrap();
    dir.join(name).to_str().unwrap().to_owned()
}
