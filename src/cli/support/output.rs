//! Standard output and standard error. Commands print only through [`Output`].

use std::{
    fmt,
    io::{self, BufWriter, IsTerminal, Stdout, Write},
};

use serde::Serialize;

use super::{left_out::LeftOut, progress};
use crate::analysis::model::escape_user_input;
use crate::analysis::query::QueryError;
use crate::cli::args::ColorWhen;
use crate::output::render::{Palette, write_json};
use crate::platform;

/// Buffered standard output for results, and standard error for notes and errors.
pub(in crate::cli) struct Output {
    out: BufWriter<LabelledStdout>,
    palette: Palette,
    n_notes: usize,
    pub left_out: LeftOut,
}

/// Standard output, with errors that name it.
struct LabelledStdout {
    stdout: Stdout,
    /// Whether output is discarded, without an error, once its reader has closed the pipe.
    outlives_reader: bool,
    is_discarding: bool,
}

impl LabelledStdout {
    fn attempt<T>(
        &mut self,
        discarded: T,
        operation: impl FnOnce(&mut Stdout) -> io::Result<T>,
    ) -> io::Result<T> {
        if self.is_discarding {
            return Ok(discarded);
        }
        operation(&mut self.stdout).or_else(|error| {
            let kind = if platform::is_broken_pipe(&error) {
                io::ErrorKind::BrokenPipe
            } else {
                error.kind()
            };
            self.is_discarding = self.outlives_reader && kind == io::ErrorKind::BrokenPipe;
            // The kind is preserved, so that a broken pipe can be recognised.
            let message = format!("cannot write to standard output: {error}");
            let labelled = io::Error::new(kind, message);
            self.is_discarding.then_some(discarded).ok_or(labelled)
        })
    }
}

impl Write for LabelledStdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        progress::before_output();
        self.attempt(bytes.len(), |stdout| stdout.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.attempt((), Stdout::flush)
    }
}

/// Maximum number of notes printed. A 1 MB paste can produce 100,000.
const MAX_NOTES: usize = 32;

impl Output {
    pub(in crate::cli) fn new(color: ColorWhen) -> Output {
        let stdout = io::stdout();
        let can_colour = !stdout.is_terminal() || platform::enable_escape_sequences();
        let coloured = match color {
            ColorWhen::Always => true,
            ColorWhen::Never => false,
            ColorWhen::Auto => {
                can_colour && anstream::AutoStream::choice(&stdout) != anstream::ColorChoice::Never
            }
        };
        let stdout = LabelledStdout { stdout, outlives_reader: false, is_discarding: false };
        Output {
            out: BufWriter::with_capacity(1 << 16, stdout),
            palette: if coloured { Palette::Ansi } else { Palette::Plain },
            n_notes: 0,
            left_out: LeftOut::default(),
        }
    }

    /// Lets the command go on when a reader such as `head` closes the pipe, so that it still
    /// reaches its exit status.
    pub(in crate::cli) fn outlive_reader(&mut self) {
        self.out.get_mut().outlives_reader = true;
    }

    pub(in crate::cli) fn palette(&self) -> Palette {
        self.palette
    }

    /// Whether standard output is a terminal.
    pub(in crate::cli) fn is_terminal(&self) -> bool {
        self.out.get_ref().stdout.is_terminal()
    }

    /// Writes text without escaping it.
    pub(in crate::cli) fn text(&mut self, text: impl fmt::Display) -> io::Result<()> {
        write!(self.out, "{text}")
    }

    /// Writes text incrementally, for output that may not fit in memory.
    pub(in crate::cli) fn stream(
        &mut self,
        write: impl FnOnce(&mut TextWriter<'_>) -> fmt::Result,
    ) -> anyhow::Result<()> {
        stream(&mut self.out, write)
    }

    /// Writes one line without escaping it.
    pub(in crate::cli) fn line(&mut self, text: impl fmt::Display) -> io::Result<()> {
        writeln!(self.out, "{text}")
    }

    /// Writes one JSON line.
    pub(in crate::cli) fn json(&mut self, value: &impl Serialize) -> io::Result<()> {
        write_json(&mut self.out, value)?;
        self.out.write_all(b"\n")
    }

    /// The underlying byte writer.
    pub(in crate::cli) fn raw(&mut self) -> &mut impl Write {
        &mut self.out
    }

    pub(in crate::cli) fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }

    /// Prints one line to standard error, regardless of the limit on notes. Control characters from
    /// file names or captured text are escaped.
    pub(in crate::cli) fn report(&mut self, message: &str) {
        let _ = self.out.flush();
        Output::report_at_once(message);
    }

    /// Like [`Output::report`], but does not wait for standard output, which may be blocked.
    pub(in crate::cli) fn report_at_once(message: &str) {
        let one_line = message.split_whitespace().collect::<Vec<_>>().join(" ");
        let escaped = escape_user_input(&one_line);
        progress::without_status(|| drop(writeln!(io::stderr(), "kafscope: {escaped}")));
    }

    /// Prints the expression with the location of `error` marked.
    pub(in crate::cli) fn underline(&mut self, error: &QueryError) {
        progress::without_status(|| drop(writeln!(io::stderr(), "{}", error.pointer())));
    }

    /// Prints a note to standard error, unless [`MAX_NOTES`] has been reached.
    pub(in crate::cli) fn note(&mut self, message: &str) {
        self.n_notes += 1;
        if self.n_notes <= MAX_NOTES {
            self.report(message);
        } else if self.n_notes == MAX_NOTES + 1 {
            self.report("further notes omitted");
        }
    }

    /// Whether another note would be printed, so that callers can skip expensive ones.
    pub(in crate::cli) fn wants_notes(&self) -> bool {
        self.n_notes <= MAX_NOTES
    }
}

/// Adapts a byte writer for `write`, which produces formatted text.
pub(in crate::cli) fn stream(
    out: &mut dyn Write,
    write: impl FnOnce(&mut TextWriter<'_>) -> fmt::Result,
) -> anyhow::Result<()> {
    let mut stream = TextWriter { out, io_result: Ok(()) };
    let written = write(&mut stream);
    stream.io_result?;
    Ok(written?)
}

/// A `fmt::Write` adapter that keeps the I/O error, which `fmt::Error` cannot carry.
pub(in crate::cli) struct TextWriter<'a> {
    out: &'a mut dyn Write,
    io_result: io::Result<()>,
}

impl fmt::Write for TextWriter<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.io_result = self.out.write_all(text.as_bytes());
        if self.io_result.is_ok() { Ok(()) } else { Err(fmt::Error) }
    }
}
