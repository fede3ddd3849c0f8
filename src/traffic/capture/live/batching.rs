//! Reads a capture program's output in large pieces. Otherwise each packet wakes every thread on its
//! way to the index, and the program falls behind while it waits for them.

use std::fs::File;
use std::io::{self, Read};
use std::{thread, time::Duration};

/// The largest pipe that Linux allows every user.
#[cfg(target_os = "linux")]
const PIPE_LEN: usize = 1 << 20;

/// Only 500 MB/s would fill the pipe in this time.
const PAUSE: Duration = Duration::from_millis(2);

pub(super) struct BatchingReader<'p> {
    pipe: &'p File,
    is_enlarged: bool,
    was_emptied: bool,
}

impl BatchingReader<'_> {
    pub(super) fn new(pipe: &File) -> BatchingReader<'_> {
        #[cfg(target_os = "linux")]
        let is_enlarged = rustix::pipe::fcntl_setpipe_size(pipe, PIPE_LEN).is_ok();
        #[cfg(not(target_os = "linux"))]
        let is_enlarged = false;
        BatchingReader {
            pipe,
            is_enlarged,
            was_emptied: false,
        }
    }
}

impl Read for BatchingReader<'_> {
    fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
        if self.is_enlarged && self.was_emptied {
            thread::sleep(PAUSE);
        }
        let len = self.pipe.read(to)?;
        self.was_emptied = len < to.len();
        Ok(len)
    }
}
