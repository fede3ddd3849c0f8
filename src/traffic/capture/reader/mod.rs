//! Iterates over the packets of a capture: in file order for one file, merged by time for several.

mod checkpoints;
mod file;
mod merge;

use std::{sync::Arc, time::Duration};

pub(super) use checkpoints::Checkpoints;
use file::{BatchBounds, FileReader};
use merge::Merge;

use super::input::Source;
use super::{Capture, FileOffset, Horizon, Note, Packet, Step};

/// How often [`first_packet_time`] polls an input that is still being decompressed.
const FIRST_PACKET_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A position between two packets. It borrows nothing, so it can be kept while a pipe grows.
#[derive(Debug, Default)]
pub struct PacketReader {
    mode: Mode,
    notes: Vec<Note>,
    /// Keeps the packets of a live input from being discarded.
    _horizon: Option<Arc<Horizon>>,
}

#[derive(Debug, Default)]
enum Mode {
    /// Nothing has been read yet.
    #[default]
    Start,
    Single(Box<FileReader>),
    Merged(Box<Merge>),
}

impl PacketReader {
    /// Starts at the first packet.
    pub fn new() -> PacketReader {
        PacketReader::default()
    }

    /// Starts at a packet that an earlier reader returned, given its `record`, number and time. If
    /// the packet's `header` is passed instead, the reader stays within that file and counts on
    /// from `number`.
    pub fn at(capture: &Capture, record: FileOffset, number: u64, time: i64) -> PacketReader {
        let mode = match (record.number(), capture.source(record.file())) {
            (Some(number), _) => Mode::Merged(Box::new(Merge::at(capture, number))),
            (None, Some(source)) => {
                Mode::Single(Box::new(FileReader::at(source, record, number, time)))
            }
            (None, None) => Mode::Single(Box::new(FileReader::new(record.file()))),
        };
        PacketReader { mode, ..PacketReader::default() }
    }

    /// Starts at the oldest packet that has not been discarded, and keeps it from that.
    pub(crate) fn at_horizon(capture: &Capture) -> PacketReader {
        let horizon = capture.horizon();
        let mut reader = match horizon.packet {
            0 => PacketReader::new(),
            packet => PacketReader::at(capture, horizon.record, packet, horizon.time),
        };
        reader._horizon = Some(horizon);
        reader
    }

    /// The position before the next packet, at which [`PacketReader::at_horizon`] can start.
    pub(crate) fn horizon(&self, capture: &Capture) -> Horizon {
        let (packet, record, time) = match &self.mode {
            Mode::Start => Default::default(),
            Mode::Single(reader) => (reader.number(), reader.position(), reader.last_time()),
            Mode::Merged(merge) => {
                let number = merge.add_checkpoint(capture);
                (number, FileOffset::numbered(number), 0)
            }
        };
        Horizon { packet, record, time, n_derived: 0 }
    }

    /// The fast path: passes packets to `visit`, each with [`PacketReader::bytes_read`] after it,
    /// until `visit` returns `false` or a packet needs [`PacketReader::next`]. The packets are
    /// those that `next` would return, without a copy and a format dispatch for each.
    #[inline]
    pub fn read_batch<'a>(
        &mut self,
        capture: &'a Capture,
        visit: impl FnMut(&Packet<'a>, u64) -> bool,
    ) {
        let next = match &mut self.mode {
            Mode::Start => None,
            Mode::Single(reader) => Some((&mut **reader, BatchBounds::ALL)),
            Mode::Merged(merge) => merge.begin_batch(capture),
        };
        if let Some((reader, bounds)) = next
            && let Some(source) = capture.source(reader.file())
        {
            reader.read_batch(source, bounds, visit);
            if let Mode::Merged(merge) = &mut self.mode {
                merge.end_batch();
            }
        }
    }

    /// Reads the next packet.
    pub fn next<'a>(&mut self, capture: &'a Capture) -> Step<'a> {
        match &mut self.mode {
            Mode::Single(reader) => match capture.source(reader.file()) {
                Some(source) => reader.next(source),
                None => Step::End,
            },
            Mode::Merged(merge) => merge.next(capture, &mut self.notes),
            Mode::Start => {
                self.mode = if !capture.is_merged() {
                    Mode::Single(Box::new(FileReader::new(0)))
                } else {
                    Mode::Merged(Box::default())
                };
                self.next(capture)
            }
        }
    }

    /// After [`Step::Pending`], waits for more input or until the timeout.
    pub fn wait(&self, capture: &Capture, timeout: Duration) {
        let file = match &self.mode {
            Mode::Start => 0,
            Mode::Single(reader) => reader.file(),
            Mode::Merged(merge) => merge.pending_file(),
        };
        capture.wait_for(file, timeout);
    }

    /// Number of input bytes consumed.
    pub fn bytes_read(&self) -> u64 {
        match &self.mode {
            Mode::Start => 0,
            Mode::Single(reader) => reader.bytes_read(),
            Mode::Merged(merge) => merge.bytes_read(),
        }
    }

    /// Takes the notes collected since the last call.
    pub fn take_notes(&mut self) -> Vec<Note> {
        if let Mode::Single(reader) = &mut self.mode {
            self.notes.append(&mut reader.take_notes());
        }
        std::mem::take(&mut self.notes)
    }
}

/// The time of an input's first packet. Does not wait for a pipe.
pub(super) fn first_packet_time(source: &Source) -> Option<i64> {
    let mut reader = FileReader::without_readahead();
    loop {
        match reader.next(source) {
            Step::Packet(packet) => return Some(packet.time),
            Step::Pending if source.is_live() => return None,
            Step::Pending => source.wait(FIRST_PACKET_POLL_INTERVAL),
            Step::End => return None,
        }
    }
}
