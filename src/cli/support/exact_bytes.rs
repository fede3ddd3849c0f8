//! Writes messages as they were sent, for `show --raw` and `show --hex`, and reports those that it
//! must leave out.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{self, Write},
};

use anyhow::anyhow;
use parking_lot::Mutex;

use super::output::Output;
use crate::analysis::model::hex;
use crate::cli::args::ShowArgs;
use crate::message::tree::Tree;
use crate::protocol::{
    event::{Code, counted},
    schema::Direction,
};
use crate::source::session::Message;

/// Why the bytes of a message are not written.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    Secret,
    NotCaptured,
    Overwritten,
}

/// A message of a capture, or a batch of a log segment, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Exchange(u32, Direction),
    Batch(u64),
}

pub(in crate::cli) struct ExactBytes {
    is_hex: bool,
    /// A set, because a message is offered again if it did not fit in a thread's buffer.
    omitted: Mutex<BTreeMap<Cause, BTreeSet<Place>>>,
}

impl ExactBytes {
    /// `None` unless the arguments ask for bytes.
    pub(in crate::cli) fn new(args: &ShowArgs, output: &Output) -> anyhow::Result<Option<Self>> {
        if args.raw && output.is_terminal() {
            return Err(anyhow!(
                "refusing to write raw bytes to a terminal; redirect the output, or use --hex"
            ));
        }
        let writer = ExactBytes { is_hex: args.hex, omitted: Mutex::default() };
        Ok((args.raw || args.hex).then_some(writer))
    }

    /// Writes the `message` that exchange `n` has in one direction, and that `tree` decodes.
    pub(in crate::cli) fn message(
        &self,
        out: &mut impl Write,
        (n, direction): (u32, Direction),
        message: &Message,
        tree: &Tree,
    ) -> io::Result<()> {
        let place = Place::Exchange(n, direction);
        if message.lacks_bytes() {
            self.omit(Cause::NotCaptured, place);
        } else if message.is_masked
            || tree.problems().iter().any(|it| it.problem.code == Code::Masked)
        {
            self.omit(Cause::Overwritten, place);
        } else {
            self.write(out, place, tree)?;
        }
        Ok(())
    }

    /// Notes that exchange `n` has, or may have, a message of which no byte was captured.
    pub(in crate::cli) fn omit_uncaptured(&self, n: u32, direction: Direction) {
        self.omit(Cause::NotCaptured, Place::Exchange(n, direction));
    }

    pub(in crate::cli) fn batch(
        &self,
        out: &mut impl Write,
        n: u64,
        tree: &Tree,
    ) -> io::Result<()> {
        self.write(out, Place::Batch(n), tree)
    }

    fn write(&self, out: &mut impl Write, place: Place, tree: &Tree) -> io::Result<()> {
        if !tree.hidden().is_empty() {
            self.omit(Cause::Secret, place);
            return Ok(());
        }
        self.frame(out, &tree.masked_frame())
    }

    /// Writes a whole message that has no masked secret.
    pub(in crate::cli) fn frame(&self, out: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
        if self.is_hex { writeln!(out, "{}", hex(bytes)) } else { out.write_all(bytes) }
    }

    fn omit(&self, cause: Cause, place: Place) {
        let mut omitted = self.omitted.lock();
        omitted.entry(cause).or_default().insert(place);
    }

    /// Makes the command fail if anything was left out.
    pub(in crate::cli) fn report(self, output: &Output) {
        let option = if self.is_hex { "--hex" } else { "--raw" };
        let omitted = self.omitted.into_inner();
        let texts = omitted.iter().filter_map(|(cause, places)| {
            let first = match places.first()? {
                Place::Exchange(n, direction) => {
                    format!("the {} of exchange {n}", direction.name())
                }
                Place::Batch(n) => format!("batch {n}"),
            };
            let others = match places.len() - 1 {
                0 => String::new(),
                n_others => format!(" and {}", counted(n_others, "other")),
            };
            let why = match cause {
                Cause::Secret => "a masked secret, which --show-secrets would write",
                Cause::NotCaptured => "bytes that were not captured",
                Cause::Overwritten => "bytes that an export has masked",
            };
            Some(format!("{option} omitted {first}{others}, because of {why}"))
        });
        let texts = Vec::from_iter(texts);
        if !texts.is_empty() {
            output.left_out.record(&texts.join(". Also, "));
        }
    }
}
