//! Restores a capture while it is spooled: drops leading text and the CRs that a terminal added.
//! Any other input passes through unchanged.

use std::io::{self, Read};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use crate::traffic::capture::format::transit::{self, Start};

const READ_LEN: usize = 1 << 16;

/// What has been undone so far.
#[derive(Debug, Default)]
pub(crate) struct Repairs {
    text_len: AtomicUsize,
    has_line_endings: AtomicBool,
}

impl Repairs {
    /// The length of the text before the file header.
    pub(crate) fn text_len(&self) -> usize {
        self.text_len.load(Ordering::Relaxed)
    }

    pub(crate) fn has_line_endings(&self) -> bool {
        self.has_line_endings.load(Ordering::Relaxed)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Looking for the file header.
    Start,
    /// Waiting for proof of added CRs. The bytes before the first line ending are passed on, so
    /// that a live capture does not stall.
    Probing {
        n_passed: usize,
    },
    Copying {
        n_returns: usize,
    },
}

pub(super) struct Restorer<'a, R> {
    from: R,
    repairs: &'a Repairs,
    stage: Stage,
    /// Input that is still needed for a decision.
    held: Vec<u8>,
    ready: io::Cursor<Vec<u8>>,
    complete: bool,
    /// An error that is held back until the bytes read before it have been returned.
    failure: Option<io::Error>,
}

impl<'a, R: Read> Restorer<'a, R> {
    pub(super) fn new(from: R, repairs: &'a Repairs) -> Self {
        let (held, ready) = Default::default();
        Restorer { from, repairs, stage: Stage::Start, held, ready, complete: false, failure: None }
    }

    fn fill(&mut self) {
        let mut chunk = [0; READ_LEN];
        match self.from.read(&mut chunk) {
            Ok(0) => self.complete = true,
            Ok(len) => self.held.extend_from_slice(chunk.get(..len).unwrap_or_default()),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => (self.complete, self.failure) = (true, Some(error)),
        }
    }

    /// Takes the restored bytes that further input cannot change.
    fn take_settled(&mut self) -> Vec<u8> {
        loop {
            self.stage = match self.stage {
                Stage::Start => match Start::detect(&self.held, self.complete) {
                    Some(Start::Capture { text_len }) => {
                        self.repairs.text_len.store(text_len, Ordering::Relaxed);
                        self.held.drain(..text_len);
                        Stage::Probing { n_passed: 0 }
                    }
                    Some(Start::Other) => Stage::Copying { n_returns: 0 },
                    None => return Vec::new(),
                },
                Stage::Probing { n_passed } => {
                    let Some(n_returns) = transit::added_returns(&self.held, self.complete) else {
                        let settled = transit::before_line_ending(&self.held);
                        self.stage = Stage::Probing { n_passed: settled.len() };
                        return settled.get(n_passed..).unwrap_or_default().to_vec();
                    };
                    self.repairs.has_line_endings.store(n_returns > 0, Ordering::Relaxed);
                    self.held.drain(..n_passed);
                    Stage::Copying { n_returns }
                }
                Stage::Copying { n_returns } => {
                    let n_undecided = if self.complete { 0 } else { n_returns };
                    let settled = transit::trim_returns(&self.held, n_undecided);
                    let restored = transit::remove_returns(settled, n_returns);
                    self.held = self.held.split_off(settled.len());
                    return restored;
                }
            };
        }
    }
}

impl<R: Read> Read for Restorer<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.ready.position() == self.ready.get_ref().len() as u64 {
            if self.complete {
                return self.failure.take().map_or(Ok(0), Err);
            }
            if self.stage == (Stage::Copying { n_returns: 0 }) {
                return self.from.read(buffer);
            }
            self.fill();
            self.ready = io::Cursor::new(self.take_settled());
        }
        self.ready.read(buffer)
    }
}
