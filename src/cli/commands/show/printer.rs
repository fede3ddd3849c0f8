//! Filters, decodes and formats exchanges on all cores, and prints them in order.
//!
//! A chunk with more than 4 MiB of output is streamed by one thread instead.

use std::{
    fmt::Write as _,
    io::{self, Write},
    ops::Range,
};

use foldhash::HashMap;
use serde::Serialize;

use super::repeats::RepeatedLines;
use crate::analysis::history::waits::{Transfer, TransferTime};
use crate::analysis::model::{DecodedAs, JsonLine, Truncation, escape_str};
use crate::analysis::query::Filter;
use crate::cli::{
    args::ShowArgs,
    support::{
        exact_bytes::ExactBytes,
        output::{Output, stream},
    },
};
use crate::message::tree::{Secrecy, TreeBudget};
use crate::output::render::{
    ExchangeRow, ExchangeWait, Palette, message_about, provenance, reflowed, write_json,
};
use crate::parallel::write_in_order_on;
use crate::protocol::schema::{Catalogue, Direction};
use crate::source::session::{
    DecodedMessage, Exchange, Index, MAX_SEGMENTS, Session, Status, TcpSegment,
};

/// Message bytes per parallel job, about a millisecond of work.
const CHUNK_MESSAGE_BYTES: u64 = 32 << 10;

/// The most text that a job buffers. A small compressed message can expand without bound.
const MAX_CHUNK_TEXT_LEN: usize = 4 << 20;

/// Decoding takes about this many times as long as writing the result.
const MAX_THREADS: usize = 16;

/// Exchanges whose TCP segments are found in one pass over the capture, and held in memory.
const PROVENANCE_EXCHANGES: usize = 1 << 15;

/// Prints the exchanges that match the filter, in the format that the arguments select.
pub(super) struct Printer<'a> {
    pub(super) args: &'a ShowArgs,
    pub(super) exact_bytes: Option<&'a ExactBytes>,
    pub(super) session: &'a Session,
    pub(super) filter: Option<&'a Filter>,
    pub(super) palette: Palette,
    pub(super) truncation: Truncation,
    /// With `--provenance`, the segments of the messages that are being printed.
    pub(super) segments: HashMap<(u32, Direction), Vec<TcpSegment>>,
    /// What limited the slow transfers among the exchanges that are being printed.
    pub(super) transfers: HashMap<u32, String>,
    pub(super) repeats: RepeatedLines,
}

/// The JSON line of a message with `--provenance`.
#[derive(Serialize)]
struct WithSegments<'a> {
    #[serde(flatten)]
    line: JsonLine<'a>,
    segments: Vec<serde_json::Value>,
}

/// The result of a job.
#[derive(Default)]
struct Chunk {
    text: BoundedText,
    n_shown: usize,
    /// The exchanges that did not fit in `text`. The writing thread streams them.
    rest: Range<usize>,
}

impl Printer<'_> {
    /// Prints the matching exchanges among `numbers`, and returns how many there were.
    pub(super) fn print_range(
        &mut self,
        mut numbers: Range<usize>,
        output: &mut Output,
    ) -> io::Result<usize> {
        let index = self.session.index();
        if !self.args.json && self.exact_bytes.is_none() {
            self.transfers = self.explain_transfers(&index, numbers.clone());
        }
        if !self.args.provenance {
            return self.print(&index, numbers, output);
        }
        let mut n_shown = 0;
        loop {
            let matching = self.matching(&index, numbers.clone());
            let exchanges = Vec::from_iter(matching.take(PROVENANCE_EXCHANGES));
            let (Some(first), Some(last)) = (exchanges.first(), exchanges.last()) else {
                return Ok(n_shown);
            };
            let messages = exchanges.iter();
            let messages = messages.flat_map(|&it| self.directions().map(move |way| (it, way)));
            self.segments = self.session.message_segments(&index, messages, &|| false);
            numbers.start = last.n as usize + 1;
            n_shown += self.print(&index, first.n as usize..numbers.start, output)?;
        }
    }

    fn explain_transfers(&self, index: &Index, numbers: Range<usize>) -> HashMap<u32, String> {
        let slow = numbers.filter_map(|n| {
            let transfer = Transfer::slow(index, &index.exchange(n)?)?;
            Some((self.matching(index, n..n + 1).next()?.n, transfer))
        });
        let (numbers, transfers): (Vec<_>, Vec<_>) = slow.unzip();
        let times = TransferTime::of_all(self.session, index, &transfers, &|| false);
        let summaries = times.iter().zip(&transfers).map(|(time, transfer)| time.summary(transfer));
        numbers.into_iter().zip(summaries).collect()
    }

    fn directions(&self) -> impl Iterator<Item = Direction> + use<> {
        let request = (!self.args.response).then_some(Direction::Request);
        let response = (!self.args.request).then_some(Direction::Response);
        request.into_iter().chain(response)
    }

    fn print(
        &self,
        index: &Index,
        numbers: Range<usize>,
        output: &mut Output,
    ) -> io::Result<usize> {
        let jobs = split(index, numbers);
        let mut n_shown = 0;
        let fill = |(): &mut (), idx: usize, chunk: &mut Chunk| {
            self.fill(index, jobs.get(idx).cloned().unwrap_or_default(), chunk);
        };
        let write = |chunk: &mut Chunk| {
            output.raw().write_all(&chunk.text.0)?;
            n_shown += chunk.n_shown;
            for exchange in self.matching(index, chunk.rest.clone()) {
                self.exchange(output.raw(), index, &exchange)?;
                n_shown += 1;
            }
            Ok(())
        };
        write_in_order_on(MAX_THREADS, jobs.len(), || (), Chunk::default, fill, write)?;
        Ok(n_shown)
    }

    fn fill(&self, index: &Index, numbers: Range<usize>, chunk: &mut Chunk) {
        chunk.text.0.clear();
        (chunk.n_shown, chunk.rest) = (0, 0..0);
        for exchange in self.matching(index, numbers.clone()) {
            let len = chunk.text.0.len();
            let may_fit = n_bytes(&exchange) < MAX_CHUNK_TEXT_LEN as u64 / 2;
            if !may_fit || self.exchange(&mut chunk.text, index, &exchange).is_err() {
                chunk.text.0.truncate(len);
                chunk.rest = exchange.n as usize..numbers.end;
                return;
            }
            chunk.n_shown += 1;
        }
    }

    fn matching(&self, index: &Index, numbers: Range<usize>) -> impl Iterator<Item = Exchange> {
        let exchanges = numbers.filter_map(move |n| index.exchange(n));
        exchanges.filter(move |exchange| {
            self.filter.is_none_or(|filter| filter.matches(self.session, index, exchange))
        })
    }

    fn exchange(&self, out: &mut impl Write, index: &Index, exchange: &Exchange) -> io::Result<()> {
        if let Some(exact_bytes) = self.exact_bytes {
            return self.bytes(out, exact_bytes, exchange);
        }
        let args = self.args;
        if !args.json {
            let row = ExchangeRow::new(index, exchange);
            let heading = match ExchangeWait::of(self.session, index, exchange) {
                Some(wait) => format!("{}, {wait}", row.subject()),
                None => row.title(),
            };
            let title = self.palette.title();
            let mut line = String::new();
            reflowed(&mut line, self.truncation, |out| {
                writeln!(out, "{title}{heading}{title:#}")?;
                self.transfers.get(&exchange.n).map_or(Ok(()), |text| writeln!(out, "{text}."))
            })
            .map_err(io::Error::other)?;
            out.write_all(line.as_bytes())?;
            self.hosts(out, index, exchange)?;
        }
        for direction in self.directions() {
            let segments = self.segments.get(&(exchange.n, direction));
            let open = || self.open(exchange, direction);
            if direction == Direction::Response
                && args.json
                && !(args.tree || args.provenance)
                && let Some(written) = self.repeats.write(out, self.session, exchange, open)
            {
                written?;
                continue;
            }
            match open() {
                Some(opened) => {
                    if args.json {
                        self.message_json(out, &opened, segments.map(Vec::as_slice))?
                    } else {
                        self.message_text(out, index, &opened, segments.map(Vec::as_slice))?
                    }
                }
                None if args.json => {}
                None => writeln!(
                    out,
                    "\nthe capture contains no {}{}",
                    direction.name(),
                    match (direction, exchange.answered) {
                        (Direction::Response, false) => " (none is expected)",
                        _ => "",
                    }
                )?,
            }
        }
        if !args.json {
            writeln!(out)?;
        }
        Ok(())
    }

    fn open(&self, exchange: &Exchange, direction: Direction) -> Option<DecodedMessage> {
        let catalogue = Catalogue::current();
        let mut opened =
            self.session.open_message(catalogue, exchange, direction, TreeBudget::USUAL)?;
        opened.tree.decode_payloads();
        if let Some(number) = self.args.reading {
            opened.tree.choose_reading(usize::from(number) - 1);
        }
        if self.args.strict {
            opened.tree.show_strict();
        }
        if self.args.show_secrets {
            opened.tree.set_secrecy(Secrecy::Show);
        }
        Some(opened)
    }

    fn bytes(
        &self,
        out: &mut impl Write,
        writer: &ExactBytes,
        exchange: &Exchange,
    ) -> io::Result<()> {
        for direction in self.directions() {
            if let (Status::RequestNotCaptured, Direction::Request)
            | (Status::ResponseNotCaptured, Direction::Response) = (exchange.status, direction)
            {
                writer.omit_uncaptured(exchange.n, direction);
                continue;
            }
            if let Some(frame) = self.session.secret_free_frame(exchange, direction) {
                writer.frame(out, &frame)?;
                continue;
            }
            let catalogue = Catalogue::current();
            let opened =
                self.session.open_message(catalogue, exchange, direction, TreeBudget::USUAL);
            if let Some((mut opened, message)) = opened.zip(exchange.message(direction)) {
                if self.args.show_secrets {
                    opened.tree.set_secrecy(Secrecy::Show);
                }
                writer.message(out, (exchange.n, direction), message, &opened.tree)?;
            }
        }
        Ok(())
    }

    /// Writes the host names that the capture records for the two endpoints.
    fn hosts(&self, out: &mut impl Write, index: &Index, exchange: &Exchange) -> io::Result<()> {
        let Some(connection) = index.connection(exchange.connection) else {
            return Ok(());
        };
        let mut addresses = vec![connection.client.addr, connection.server.addr];
        addresses.dedup();
        for address in addresses {
            if let Some(name) = self.session.capture().host(address) {
                writeln!(out, "{address} is {}", escape_str(&name))?;
            }
        }
        Ok(())
    }

    fn message_json(
        &self,
        out: &mut impl Write,
        opened: &DecodedMessage,
        segments: Option<&[TcpSegment]>,
    ) -> io::Result<()> {
        let head = match &opened.decoded {
            Some(decoded) => DecodedAs::Message(decoded),
            None => DecodedAs::SaslToken,
        };
        let provenance = || provenance::json(self.session, &opened.gathered);
        let line = JsonLine {
            provenance: self.args.provenance.then(provenance),
            comments: if self.args.provenance {
                provenance::comments_json(provenance::comments(
                    self.session,
                    &opened.gathered.origins,
                ))
            } else {
                None
            },
            shows_tree: self.args.tree,
            ..JsonLine::new(&opened.tree, &head)
        };
        match segments {
            Some(segments) => {
                let json = |segment| provenance::segments::commented_json(self.session, segment);
                let segments = segments.iter().map(json).collect();
                write_json(&mut *out, &WithSegments { line, segments })?;
            }
            None => write_json(&mut *out, &line)?,
        }
        out.write_all(b"\n")
    }

    fn message_text(
        &self,
        out: &mut impl Write,
        index: &Index,
        opened: &DecodedMessage,
        segments: Option<&[TcpSegment]>,
    ) -> io::Result<()> {
        let (tree, parts) = (&opened.tree, self.args.only.into());
        let is_named = |topic: &str| self.filter.is_some_and(|it| it.names_topic(topic, index));
        let written = stream(out, |out| {
            out.write_char('\n')?;
            message_about(out, tree, &is_named, parts, self.truncation, self.palette, |_| None)?;
            if let Some(segments) = segments {
                reflowed(out, self.truncation, |out| {
                    provenance::text(out, self.session, &opened.gathered)
                })?;
                out.write_char('\n')?;
                provenance::segments::text(out, self.session, segments, self.truncation)?;
                // The comments on a packet with a message's bytes are shown with that message.
                let empty = segments.iter().filter(|it| it.carried.is_empty());
                let comments =
                    empty.flat_map(|it| provenance::segments::comments(self.session, it));
                provenance::comment_lines(out, comments)?;
                if segments.len() == MAX_SEGMENTS {
                    writeln!(out, "more segments follow; see --connection")?;
                }
            }
            Ok(())
        });
        written.map_err(|error| error.downcast().unwrap_or_else(io::Error::other))
    }
}

/// Splits `numbers` into jobs with about the same number of message bytes.
fn split(index: &Index, numbers: Range<usize>) -> Vec<Range<usize>> {
    let mut jobs = Vec::new();
    let (mut start, mut total) = (numbers.start, 0);
    for n in numbers.clone() {
        total += index.exchange(n).as_ref().map_or(0, n_bytes);
        if total >= CHUNK_MESSAGE_BYTES || n + 1 == numbers.end {
            jobs.push(start..n + 1);
            (start, total) = (n + 1, 0);
        }
    }
    jobs
}

fn n_bytes(exchange: &Exchange) -> u64 {
    let messages = exchange.request.iter().chain(&exchange.response);
    messages.map(|message| u64::from(message.size)).sum()
}

/// A buffer that fails instead of growing beyond [`MAX_CHUNK_TEXT_LEN`].
#[derive(Default)]
struct BoundedText(Vec<u8>);

impl Write for BoundedText {
    #[inline]
    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        if self.0.len() + bytes.len() > MAX_CHUNK_TEXT_LEN {
            return Err(io::ErrorKind::StorageFull.into());
        }
        self.0.extend_from_slice(bytes);
        Ok(())
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
