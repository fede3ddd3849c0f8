//! Reads captured packets in large pieces. Otherwise each packet wakes every thread on its way to the
//! index, and the source falls behind while it waits for them.

use std::fs::File;
use std::io::{self, Read};
use std::{sync::Arc, thread, time::Duration};

use super::queue::QueueReader;
use crate::platform;

/// Only 500 MB/s would fill the enlarged pipe in this time.
const PAUSE: Duration = Duration::from_millis(2);

pub(super) struct BatchingReader<R> {
    from: R,
    /// Whether the source can hold what arrives during a pause.
    may_pause: bool,
    was_emptied: bool,
}

impl BatchingReader<Arc<File>> {
    pub(super) fn of_pipe(pipe: Arc<File>) -> Self {
        BatchingReader { may_pause: platform::enlarge_pipe(&pipe), from: pipe, was_emptied: false }
    }
}

impl BatchingReader<QueueReader> {
    pub(super) fn of_queue(from: QueueReader) -> Self {
        BatchingReader { from, may_pause: true, was_emptied: false }
    }
}

impl<R: Read> Read for BatchingReader<R> {
    fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
        if self.may_pause && self.was_emptied {
            thread::sleep(PAUSE);
        }
        let len = self.from.read(to)?;
        self.was_emptied = len < to.len();
        Ok(len)
    }
}
