//! Loads messages with the bugs of real encoders, and their correct twins.
//!
//! They were rebuilt with made-up values from public bug reports, or recorded from unfinished
//! brokers. The twins and the places of the faults are model-labelled.

use std::sync::OnceLock;

use serde::Deserialize;

use super::vectors::unhex;

/// One line of `tests/data/encoder-bugs.jsonl.zst`.
#[derive(Deserialize)]
pub(crate) struct Bug {
    pub(crate) name: String,
    /// The arguments that `decode` needs.
    pub(crate) args: Vec<String>,
    /// Frames in hex: a faulty request, or a request and its faulty response.
    pub(crate) input: Vec<String>,
    /// The same frames without the fault.
    pub(crate) correct: Vec<String>,
    /// The offset of the first fault in the last frame.
    pub(crate) offset: usize,
    /// The field of that fault.
    pub(crate) field: String,
    /// Whether the twin has other values than the faulty frame.
    pub(crate) other_values: bool,
}

impl Bug {
    pub(crate) fn frames(&self) -> Vec<Vec<u8>> {
        self.input.iter().map(|frame| unhex(frame)).collect()
    }

    pub(crate) fn correct_frames(&self) -> Vec<Vec<u8>> {
        self.correct.iter().map(|frame| unhex(frame)).collect()
    }
}

/// All bugs, read once.
pub(crate) fn bugs() -> &'static [Bug] {
    static BUGS: OnceLock<Vec<Bug>> = OnceLock::new();
    BUGS.get_or_init(|| {
        let compressed = include_bytes!("../../data/encoder-bugs.jsonl.zst");
        let lines = String::from_utf8(zstd::decode_all(&compressed[..]).unwrap()).unwrap();
        lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    })
}
