//! Reads the bytes that tell a capture from text, and puts back those of standard input.

use std::collections::VecDeque;
use std::io::{self, Read};

use parking_lot::{Mutex, MutexGuard};

use crate::traffic::capture::format::{SNIFF_LEN, transit::Start};

/// The first bytes of an input.
#[derive(Default)]
pub(crate) struct Peeked {
    bytes: VecDeque<u8>,
    /// Remembered because a terminal signals its end only once.
    complete: bool,
}

impl Peeked {
    /// Reads past any leading text, since a capture may follow it, and returns all bytes so far.
    pub(crate) fn fill(&mut self, mut from: impl Read) -> io::Result<Vec<u8>> {
        let mut chunk = [0; SNIFF_LEN as usize];
        while Start::detect(self.bytes.make_contiguous(), self.complete).is_none() {
            match from.read(&mut chunk) {
                Ok(0) => self.complete = true,
                Ok(len) => self.bytes.extend(chunk.iter().take(len)),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        Ok(self.bytes.clone().into())
    }
}

/// Standard input, including the bytes that were peeked at.
pub(crate) struct StandardInput;

impl StandardInput {
    pub(crate) fn peek() -> io::Result<Vec<u8>> {
        StandardInput::peeked().fill(io::stdin())
    }

    fn peeked() -> MutexGuard<'static, Peeked> {
        static PEEKED: Mutex<Peeked> =
            Mutex::new(Peeked { bytes: VecDeque::new(), complete: false });
        PEEKED.lock()
    }
}

impl Read for StandardInput {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut peeked = StandardInput::peeked();
        if peeked.complete || !peeked.bytes.is_empty() {
            return peeked.bytes.read(buffer);
        }
        drop(peeked);
        io::stdin().read(buffer)
    }
}
