//! Holds the redacted messages in a temporary file, until their packets are written.

use std::{
    fs::File,
    io::{self, BufWriter, Write},
};

use crate::files;
use crate::traffic::capture::Map;

/// After this many bytes have been read, their pages are unmapped, which on Unix bounds the resident memory.
const MAX_MAPPED_BYTES: usize = 16 << 20;

pub(super) struct SpoolWriter {
    out: BufWriter<File>,
    len: u64,
}

impl SpoolWriter {
    /// Like the other errors of the spool, its error does not name the temporary directory.
    pub(super) fn new() -> io::Result<SpoolWriter> {
        Ok(SpoolWriter { out: files::bulk_writer(tempfile::tempfile()?), len: 0 })
    }

    /// The offset of the bytes that are appended next.
    pub(super) fn end(&self) -> u64 {
        self.len
    }

    pub(super) fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.len += bytes.len() as u64;
        self.out.write_all(bytes)
    }

    pub(super) fn finish(self) -> io::Result<Spool> {
        let file = self.out.into_inner()?;
        Ok(Spool { map: Map::new(&file, self.len)?, n_read: 0 })
    }
}

pub(super) struct Spool {
    map: Map,
    /// The bytes that have been read since the pages were last unmapped.
    n_read: usize,
}

impl Spool {
    pub(super) fn read(&mut self, offset: u64, len: usize) -> io::Result<&[u8]> {
        self.n_read += len;
        if self.n_read > MAX_MAPPED_BYTES {
            self.map.release(0, usize::MAX);
            self.n_read = 0;
        }
        let rest = self.map.bytes().get(offset as usize..).unwrap_or_default();
        rest.get(..len).ok_or_else(|| io::ErrorKind::UnexpectedEof.into())
    }
}
