//! A redacted capture in a temporary file, indexed like any other, so that what is derived from it
//! cannot hold redacted data.

use std::{
    fs::File,
    io::{self, Write},
};

use super::Numbering;
use super::capture::{RedactedCapture, write_redacted_capture};
use crate::files;
use crate::source::session::{Capture, Options, Selection, Session, WriteOptions};

pub(crate) struct RedactedCopy {
    pub(crate) session: Session,
    pub(crate) written: RedactedCapture,
    file: File,
}

impl RedactedCopy {
    pub(crate) fn new(
        original: &Session,
        selection: &Selection,
        options: WriteOptions<'_>,
    ) -> io::Result<RedactedCopy> {
        let file = files::temporary_file()?;
        let mut out = files::bulk_writer(&file);
        let written = write_redacted_capture(original, selection, &mut out, options)
            .and_then(|written| out.flush().map(|()| written))
            .map_err(|error| match error.kind() {
                // A message could not be redacted.
                io::ErrorKind::Other => error,
                _ => files::in_temporary_directory(error),
            })?;
        drop(out);
        let capture = Capture::from_file("redacted capture", &file).map_err(io::Error::other)?;
        let options = Options { keylog: None, ..original.options.clone() };
        Ok(RedactedCopy { session: original.index_copy(capture, options), written, file })
    }

    /// Makes texts about the copy cite the numbers of the `original`, and returns those numbers.
    pub(crate) fn cite_numbers_of(&self, original: &Session) -> &Numbering {
        let numbering = || Numbering::new(&original.index(), &self.session.index());
        self.session.cited_numbers.get_or_init(numbering)
    }

    pub(crate) fn write_to(&self, out: impl Write) -> io::Result<()> {
        files::copy_from_start(&self.file, out)
    }
}

impl Session {
    /// The number by which a text cites exchange `n`.
    pub(crate) fn cited_exchange(&self, n: u32) -> u32 {
        self.cited_numbers.get().and_then(|numbers| numbers.exchange(n)).unwrap_or(n)
    }

    /// The number by which a text cites connection `n`.
    pub(crate) fn cited_connection(&self, n: u32) -> u32 {
        self.cited_numbers.get().and_then(|numbers| numbers.connection(n)).unwrap_or(n)
    }
}
