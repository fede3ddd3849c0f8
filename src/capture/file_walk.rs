//! The walk over the packets of one file, from the start or from any packet in the middle.

use std::sync::Arc;

use super::ahead::{self, Ahead};
use super::format::Format;
use super::note::{Note, Trouble};
use super::pcap::{self, Layout, Record};
use super::pcapng::Section;
use super::resync::Scan;
use super::source::Source;
use super::walk::Step;
use super::{Packet, Place, limits};

mod blocks;
mod run;

pub(super) use run::Stretch;

/// The longest packet that is believed. Interfaces send 64 KiB, segmentation offload of jumbo
/// payloads half a MiB; a record that claims more is the sign of a damaged file.
const MAX_PACKET: u32 = 1 << 24;

/// A file with more troubles than this says nothing new with the next one.
const MAX_NOTES: usize = 1000;

/// A position between two packets of a file. It borrows nothing, so it can be kept while a pipe
/// grows.
#[derive(Debug)]
pub(super) struct FileWalk {
    file: usize,
    offset: u64,
    number: u64,
    reader: Reader,
    /// What is brought in ahead of the position; `None` for a walk that is only a short visit.
    ahead: Option<Ahead>,
    last_time: i64,
    is_over: bool,
    notes: Vec<Note>,
    n_notes: usize,
    n_comments: usize,
    /// Whether it was told that packets have no time.
    is_untimed: bool,
    /// Whether it was told that the file ends inside a block.
    is_cut: bool,
}

#[derive(Clone, Debug)]
enum Reader {
    /// The head of the file was not read yet.
    Unopened,
    Pcap(Layout),
    Pcapng(Arc<Section>),
}

/// What lies at the position inside one file.
enum Found<'a> {
    Packet(Packet<'a>),
    Other,
    Needs(u64),
    Stop(Trouble),
}

impl FileWalk {
    /// Before the first packet.
    pub(super) fn new(file: usize) -> FileWalk {
        FileWalk {
            file,
            offset: 0,
            number: 1,
            reader: Reader::Unopened,
            ahead: Some(Ahead::default()),
            last_time: 0,
            is_over: false,
            notes: Vec::new(),
            n_notes: 0,
            n_comments: 0,
            is_untimed: false,
            is_cut: false,
        }
    }

    /// For a short visit of the first packets.
    pub(super) fn visit() -> FileWalk {
        FileWalk {
            ahead: None,
            ..FileWalk::new(0)
        }
    }

    /// Before the packet whose record is at `record`, which an earlier walk has passed and given
    /// this number and time.
    pub(super) fn at(source: &Source, record: Place, number: u64, time: i64) -> FileWalk {
        let reader = match source.format() {
            Format::Pcap => {
                Layout::read(source.bytes_from(0)).map_or(Reader::Unopened, Reader::Pcap)
            }
            Format::Pcapng => source
                .section(record.offset())
                .map_or(Reader::Unopened, Reader::Pcapng),
        };
        FileWalk {
            // Without its head a file can only be walked from the start.
            offset: match reader {
                Reader::Unopened => 0,
                _ => record.offset(),
            },
            reader,
            number,
            last_time: time,
            ahead: None,
            ..FileWalk::new(record.file())
        }
    }

    /// The next packet, and the position moves behind it.
    pub(super) fn next<'a>(&mut self, source: &'a Source) -> Step<'a> {
        while !self.is_over {
            // Asked before looking: what comes in between is found by the next call.
            let (filled, complete) = source.filled();
            if let Some(ahead) = &mut self.ahead {
                ahead.slide(source, self.offset as usize);
            }
            let trouble = match self.look(source, complete) {
                Found::Packet(packet) => {
                    if self.ahead.is_some() {
                        let from = packet.header.offset();
                        ahead::fetch(source.bytes_from(from), (self.offset - from) as usize);
                    }
                    return Step::Packet(packet);
                }
                Found::Other => continue,
                Found::Needs(_) if !complete => {
                    source.request_more(filled);
                    return Step::Pending;
                }
                Found::Needs(needed) => {
                    let found = filled.saturating_sub(self.offset);
                    let cut = (found > 0).then_some(Trouble::Cut { needed, found });
                    source.failure().or(cut)
                }
                Found::Stop(trouble) => Some(trouble),
            };
            source.finish();
            if let Some(trouble) = trouble {
                self.note(trouble);
            }
            self.is_over = true;
            if let Some(ahead) = &self.ahead {
                ahead.leave(source);
            }
        }
        Step::End
    }

    /// Moves back before the packet that was found last.
    pub(super) fn step_back(&mut self, packet: &Packet<'_>) {
        self.offset = packet.header.offset();
        self.number = packet.number_in_file;
        self.last_time = packet.time;
    }

    /// Where the next record or block is.
    pub(super) fn place(&self) -> Place {
        Place::new(self.file, self.offset)
    }

    /// Number of bytes that were walked over.
    pub(super) fn done(&self) -> u64 {
        self.offset
    }

    /// The file.
    pub(super) fn file(&self) -> usize {
        self.file
    }

    /// Number in the file of the packet that comes next.
    pub(super) fn number(&self) -> u64 {
        self.number
    }

    /// When the packet was captured that was found last.
    pub(super) fn last_time(&self) -> i64 {
        self.last_time
    }

    /// What was found wrong since this was last asked.
    pub(super) fn take_notes(&mut self) -> Vec<Note> {
        std::mem::take(&mut self.notes)
    }

    fn note(&mut self, trouble: Trouble) {
        if self.n_notes >= MAX_NOTES {
            return;
        }
        self.n_notes += 1;
        self.notes.push(Note {
            place: Place::new(self.file, self.offset),
            packet: self.number,
            trouble,
        });
    }

    /// Looks at the record or block at the position and moves behind it.
    fn look<'a>(&mut self, source: &'a Source, complete: bool) -> Found<'a> {
        let rest = source.bytes_from(self.offset);
        match &self.reader {
            Reader::Unopened if source.format() == Format::Pcap => {
                let Some(layout) = Layout::read(rest) else {
                    return Found::Needs(pcap::FILE_HEADER);
                };
                self.reader = Reader::Pcap(layout);
                self.offset += pcap::FILE_HEADER;
                Found::Other
            }
            Reader::Pcap(layout) => {
                let layout = *layout;
                self.record(layout, source, rest, complete)
            }
            Reader::Unopened => self.block(None, source, rest, complete),
            Reader::Pcapng(section) => {
                // One count up and down a packet: cheap beside what follows.
                let section = Arc::clone(section);
                self.block(Some(&section), source, rest, complete)
            }
        }
    }

    fn record<'a>(
        &mut self,
        layout: Layout,
        source: &Source,
        rest: &'a [u8],
        complete: bool,
    ) -> Found<'a> {
        let Some(record) = layout.record(rest) else {
            return Found::Needs(layout.record_header);
        };
        if !self.is_usual(layout, &record) {
            let is_absurd = record.captured_len > MAX_PACKET;
            // Strange records exist; it is garbage if what follows is no record either.
            let is_followed = match is_absurd {
                true => Some(false),
                false => layout.is_followed(rest, &record, self.last_time),
            };
            let trouble = Trouble::AbsurdLength {
                claimed: record.captured_len.into(),
                limit: MAX_PACKET.into(),
            };
            let last_time = self.last_time;
            let is_start = |bytes: &[u8]| layout.starts_record(bytes, last_time, MAX_PACKET);
            match (is_followed, complete) {
                (Some(true), _) => {}
                // Whatever the last record of a file is like, it is all there is.
                (None, true) if layout.ends_in(rest, &record) => {}
                (None, false) => return Found::Needs(layout.record_header),
                _ => match self.resync(source, rest, complete, is_start) {
                    Some(found) => return found,
                    None if is_absurd => return Found::Stop(trouble),
                    None if is_followed.is_none() => {}
                    None => {
                        return Found::Stop(Trouble::Garbage {
                            len: rest.len() as u64,
                        });
                    }
                },
            }
        }
        let whole = layout.record_header + u64::from(record.captured_len);
        self.record_packet(layout, rest, record)
            .map_or(Found::Needs(whole), Found::Packet)
    }

    /// The packet of a record at the start of `rest`, if all of it is there.
    fn record_packet<'a>(
        &mut self,
        layout: Layout,
        rest: &'a [u8],
        record: Record,
    ) -> Option<Packet<'a>> {
        let whole = layout.record_header + u64::from(record.captured_len);
        let bytes = rest.get(layout.record_header as usize..whole as usize)?;
        let packet = Packet {
            number: self.number,
            number_in_file: self.number,
            time: record.time,
            link: layout.link,
            bytes,
            original_len: record.original_len,
            record: Place::new(self.file, self.offset),
            header: Place::new(self.file, self.offset),
            place: Place::new(self.file, self.offset + layout.record_header),
        };
        self.pass(&packet, whole);
        Some(packet)
    }

    /// Skips invalid bytes up to the next record or block; `None` if the file ends without one.
    fn resync(
        &mut self,
        source: &Source,
        rest: &[u8],
        complete: bool,
        is_start: impl Fn(&[u8]) -> Option<bool>,
    ) -> Option<Found<'static>> {
        match source.resync().scan(self.offset, rest, complete, is_start) {
            Scan::Found(len) => {
                self.note(Trouble::Skipped { len });
                self.offset += len;
                Some(Found::Other)
            }
            Scan::Pending => Some(Found::Needs(rest.len() as u64 + 1)),
            Scan::End => None,
            Scan::Exceeded(limit) => {
                limits::report(source.name(), &limit.exceeded("consecutive invalid data"));
                let message = format!("no valid record within the limit of {limit}");
                Some(Found::Stop(Trouble::Read { message }))
            }
        }
    }

    /// Moves behind a packet whose record or block has so many bytes.
    #[inline]
    fn pass(&mut self, packet: &Packet<'_>, record_len: u64) {
        self.number += 1;
        self.offset += record_len;
        self.last_time = packet.time;
    }
}
