//! Reads the packets of one file, from the start or from any packet.

use std::sync::Arc;

use crate::traffic::capture::{
    CaptureWarning, FileOffset, Format, LinkType, Note, Packet, Step,
    format::{
        pcap::{FILE_HEADER_LEN, MAX_PACKET_LEN, PcapLayout, RecordHeader},
        pcapng::{PacketBlock, Section},
        recovery, transit,
    },
    input::{Readahead, Scan, Source},
};

mod blocks;
mod fast_path;

pub(super) use fast_path::BatchBounds;

/// Notes reported per file; further ones would add no information.
const MAX_NOTES: usize = 1000;

/// How far from a damaged record tcpdump's summary is looked for: the length of a large packet.
const SUMMARY_DISTANCE: usize = 1 << 16;

/// A position between two packets of a file. It borrows nothing, so it can be kept while a pipe
/// grows.
#[derive(Debug)]
pub(super) struct FileReader {
    file: usize,
    offset: u64,
    /// Where this reader began. A window may discard earlier bytes at any time.
    start: u64,
    /// Number within the file of the next packet.
    number: u64,
    format: FileFormat,
    /// `None` for readers that only read a few packets.
    readahead: Option<Readahead>,
    last_time: i64,
    is_finished: bool,
    notes: Vec<Note>,
    n_notes: usize,
    reported_no_time: bool,
    reported_truncation: bool,
    /// Bytes of status messages that were skipped between and after the records.
    text_len: usize,
    /// Whether tcpdump's summary was found next to a damaged record.
    has_summary_in_packet: bool,
}

#[derive(Clone, Debug)]
enum FileFormat {
    /// The file header has not been read yet.
    Unknown,
    Pcap(PcapLayout),
    Pcapng(Arc<Section>),
}

/// The result of reading one record or block.
enum Item<'a> {
    Packet(Packet<'a>),
    /// The reader advanced past something that is not a packet.
    Other,
    /// The record is incomplete and needs this many bytes in total.
    Needs(u64),
    /// The rest of the file is unreadable.
    Stop(CaptureWarning),
}

/// A parsed packet that has not been assigned a number and position yet.
struct RawPacket<'a> {
    time: i64,
    link: LinkType,
    bytes: &'a [u8],
    original_len: u32,
    /// Offset of `bytes` within the record or block.
    data_at: usize,
    record_len: usize,
}

impl<'a> RawPacket<'a> {
    #[inline(always)]
    fn from_record(layout: PcapLayout, header: RecordHeader, bytes: &'a [u8]) -> Self {
        RawPacket {
            time: header.time,
            link: layout.link,
            bytes,
            original_len: header.original_len,
            data_at: layout.header_len(),
            record_len: layout.record_len(&header),
        }
    }

    #[inline(always)]
    fn from_block(block: &PacketBlock<'a>, record_len: usize, time: i64, link: LinkType) -> Self {
        RawPacket {
            time,
            link,
            bytes: block.data,
            original_len: block.original_len,
            data_at: block.data_at,
            record_len,
        }
    }
}

impl FileReader {
    /// Starts at the beginning of the file.
    pub(super) fn new(file: usize) -> FileReader {
        FileReader {
            file,
            offset: 0,
            start: 0,
            number: 1,
            format: FileFormat::Unknown,
            readahead: Some(Readahead::default()),
            last_time: 0,
            is_finished: false,
            notes: Vec::new(),
            n_notes: 0,
            reported_no_time: false,
            reported_truncation: false,
            text_len: 0,
            has_summary_in_packet: false,
        }
    }

    /// Starts at the beginning of a file of which only the first packets are needed.
    pub(super) fn without_readahead() -> FileReader {
        FileReader { readahead: None, ..FileReader::new(0) }
    }

    /// Starts at the packet at `record`, to which an earlier reader assigned this number and time.
    pub(super) fn at(source: &Source, record: FileOffset, number: u64, time: i64) -> FileReader {
        let format = match source.format() {
            Format::Pcap => source.pcap_layout().map_or(FileFormat::Unknown, FileFormat::Pcap),
            Format::Pcapng => {
                source.section(record.offset()).map_or(FileFormat::Unknown, FileFormat::Pcapng)
            }
        };
        FileReader {
            // Without the file or section header, reading has to start at the beginning.
            offset: match format {
                FileFormat::Unknown => 0,
                _ => record.offset(),
            },
            start: record.offset(),
            format,
            number,
            last_time: time,
            readahead: None,
            ..FileReader::new(record.file())
        }
    }

    /// Reads the next packet.
    pub(super) fn next<'a>(&mut self, source: &'a Source) -> Step<'a> {
        while !self.is_finished {
            // Sampled before reading, so that bytes that arrive in between are seen by the next
            // call.
            let (filled, complete) = source.filled();
            if let Some(readahead) = &mut self.readahead {
                readahead.advance(source, self.offset as usize);
            }
            let warning = match self.read_item(source, complete) {
                Item::Packet(packet) => return Step::Packet(packet),
                Item::Other => continue,
                Item::Needs(needed) if needed > source.max_record_len() => {
                    let message = format!(
                        "a block or damaged part at offset {} is too large for the window; raise \
                         --window, or read the capture from a file",
                        self.offset
                    );
                    source.report_limit(&message);
                    Some(CaptureWarning::Read { message })
                }
                Item::Needs(_) if !complete => {
                    source.request_more(filled);
                    return Step::Pending;
                }
                Item::Needs(needed) => {
                    let found = filled.saturating_sub(self.offset);
                    let truncation = (found > 0).then_some(CaptureWarning::Cut { needed, found });
                    source.failure().or(truncation)
                }
                Item::Stop(warning) => Some(warning),
            };
            source.finish();
            if let Some(warning) = warning {
                self.look_for_summary(source);
                self.note(warning);
            }
            self.report_transit(source);
            if let n @ 1.. = source.comments().n_on_packets() {
                self.note_on_file(CaptureWarning::Comments { n });
            }
            self.is_finished = true;
            if let Some(readahead) = &self.readahead {
                readahead.release(source);
            }
        }
        Step::End
    }

    /// Rewinds to `packet`, which must be the last one returned.
    pub(super) fn rewind(&mut self, packet: &Packet<'_>) {
        self.offset = packet.header.offset();
        self.number = packet.number_in_file;
        self.last_time = packet.time;
    }

    /// The offset of the next record or block.
    pub(super) fn position(&self) -> FileOffset {
        FileOffset::new(self.file, self.offset)
    }

    pub(super) fn bytes_read(&self) -> u64 {
        self.offset
    }

    /// Index of the file within the capture.
    pub(super) fn file(&self) -> usize {
        self.file
    }

    /// Number within the file of the next packet.
    pub(super) fn number(&self) -> u64 {
        self.number
    }

    /// Time of the last packet returned.
    pub(super) fn last_time(&self) -> i64 {
        self.last_time
    }

    /// Takes the notes collected since the last call.
    pub(super) fn take_notes(&mut self) -> Vec<Note> {
        std::mem::take(&mut self.notes)
    }

    fn note(&mut self, warning: CaptureWarning) {
        if self.n_notes >= MAX_NOTES {
            return;
        }
        self.n_notes += 1;
        self.notes.push(Note {
            place: FileOffset::new(self.file, self.offset),
            packet: self.number,
            trouble: warning,
        });
    }

    /// Reads the record or block at the current offset and advances past it.
    fn read_item<'a>(&mut self, source: &'a Source, complete: bool) -> Item<'a> {
        let rest = source.bytes_from(self.offset);
        match &self.format {
            FileFormat::Unknown if source.format() == Format::Pcap => {
                let Some(layout) = PcapLayout::parse(rest) else {
                    return Item::Needs(FILE_HEADER_LEN as u64);
                };
                self.format = FileFormat::Pcap(layout);
                self.offset += FILE_HEADER_LEN as u64;
                Item::Other
            }
            &FileFormat::Pcap(layout) => match self.trusted_record(layout, rest) {
                Some(raw) => Item::Packet(self.advance(raw)),
                None => self.recover_record(layout, source, rest, complete),
            },
            FileFormat::Unknown => self.read_block(None, source, rest, complete),
            FileFormat::Pcapng(section) => {
                let section = Arc::clone(section);
                self.read_block(Some(&section), source, rest, complete)
            }
        }
    }

    /// Parses a pcap record if it is complete and plausible.
    #[inline(always)]
    fn trusted_record<'a>(&self, layout: PcapLayout, rest: &'a [u8]) -> Option<RawPacket<'a>> {
        let (header, bytes) = layout.parse_record(rest)?;
        layout
            .is_trusted(&header, self.last_time)
            .then(|| RawPacket::from_record(layout, header, bytes))
    }

    /// Decides whether to accept, wait for, skip or stop at an incomplete or implausible record.
    fn recover_record<'a>(
        &mut self,
        layout: PcapLayout,
        source: &Source,
        rest: &'a [u8],
        complete: bool,
    ) -> Item<'a> {
        let last_time = self.last_time;
        let is_header = |bytes: &[u8]| recovery::starts_trusted_header(layout, bytes, last_time);
        if is_header(rest) != Some(true)
            && let Some(item) = self.skip_text(rest, complete, is_header)
        {
            return item;
        }
        let needs_header = Item::Needs(layout.header_len() as u64);
        let Some(header) = recovery::record_header(layout, rest) else {
            return needs_header;
        };
        let record_len = layout.record_len(&header);
        if !layout.is_trusted(&header, last_time) {
            let is_oversized = header.captured_len > MAX_PACKET_LEN;
            // Real files contain implausible records, so one is garbage only if no record follows.
            let is_followed = if is_oversized {
                Some(false)
            } else {
                recovery::is_followed_by_record(layout, rest, &header, last_time)
            };
            let is_start = |bytes: &[u8]| recovery::starts_record(layout, bytes, last_time);
            match (is_followed, complete) {
                (Some(true), _) => {}
                // The last record of a file is accepted as it is.
                (None, true) if record_len <= rest.len() => {}
                (None, false) => return needs_header,
                _ => match self.resync(source, rest, complete, is_start) {
                    Some(item) => return item,
                    None if is_oversized => {
                        return Item::Stop(CaptureWarning::AbsurdLength {
                            claimed: header.captured_len.into(),
                            limit: MAX_PACKET_LEN.into(),
                        });
                    }
                    None if is_followed.is_none() => {}
                    None => {
                        let len = rest.len() as u64;
                        return Item::Stop(CaptureWarning::Garbage { len });
                    }
                },
            }
        }
        match layout.parse_record(rest) {
            Some((header, bytes)) => {
                Item::Packet(self.advance(RawPacket::from_record(layout, header, bytes)))
            }
            None => Item::Needs(record_len as u64),
        }
    }

    /// Skips status messages that stand in place of a record or block; `None` if there are none.
    fn skip_text(
        &mut self,
        rest: &[u8],
        complete: bool,
        is_start: impl Fn(&[u8]) -> Option<bool>,
    ) -> Option<Item<'static>> {
        let Some(len) = transit::status_text_len(rest, complete, is_start) else {
            return Some(Item::Needs(rest.len() as u64 + 1));
        };
        self.text_len += len;
        self.offset += len as u64;
        (len > 0).then_some(Item::Other)
    }

    /// Checks whether tcpdump's summary explains the damage at the current offset. Without `-U`,
    /// tcpdump prints it while a part of a packet is still buffered.
    fn look_for_summary(&mut self, source: &Source) {
        /// The summary may straddle the end that the record claims.
        const OVERHANG: usize = 64;

        if self.n_notes < MAX_NOTES && self.offset >= self.start {
            let from = self.offset.saturating_sub(SUMMARY_DISTANCE as u64).max(self.start);
            let near = source.bytes_from(from);
            let near = near.get(..(self.offset - from) as usize + OVERHANG).unwrap_or(near);
            self.has_summary_in_packet |=
                memchr::memmem::find(near, transit::SUMMARY.as_bytes()).is_some();
        }
    }

    /// Adds one note on all that happened to the file in transit.
    fn report_transit(&mut self, source: &Source) {
        let text_len = self.text_len + source.repairs().text_len();
        let skipped = format!("skipped {text_len} bytes of text outside the packets");
        let parts = [
            (text_len > 0).then_some(skipped.as_str()),
            source.repairs().has_line_endings().then_some(
                "undid a conversion of LF to CRLF, as by a terminal (omit -t from kubectl or ssh)",
            ),
            self.has_summary_in_packet.then_some(
                "tcpdump's standard error is mixed in where a packet is damaged (capture with \
                 tcpdump -U -w - 2>/dev/null)",
            ),
        ];
        let text = Vec::from_iter(parts.into_iter().flatten()).join("; ");
        if !text.is_empty() {
            self.note_on_file(CaptureWarning::Transit { text });
        }
    }

    fn note_on_file(&mut self, trouble: CaptureWarning) {
        self.notes.push(Note { place: FileOffset::new(self.file, 0), packet: 0, trouble });
    }

    /// Skips invalid bytes up to the next record or block; `None` if the file ends without one.
    fn resync(
        &mut self,
        source: &Source,
        rest: &[u8],
        complete: bool,
        is_start: impl Fn(&[u8]) -> Option<bool>,
    ) -> Option<Item<'static>> {
        match source.resync().scan(self.offset, rest, complete, is_start) {
            Scan::Found(len) => {
                self.look_for_summary(source);
                self.note(CaptureWarning::Skipped { len });
                self.offset += len;
                Some(Item::Other)
            }
            Scan::Pending => Some(Item::Needs(rest.len() as u64 + 1)),
            Scan::End => None,
            Scan::Exceeded(limit) => {
                source.report_limit(&limit.exceeded("consecutive invalid data"));
                let message = format!("no valid record within the limit of {limit}");
                Some(Item::Stop(CaptureWarning::Read { message }))
            }
        }
    }

    /// Numbers the packet at the current offset and advances past it.
    #[inline(always)]
    fn advance<'a>(&mut self, raw: RawPacket<'a>) -> Packet<'a> {
        let (number, header) = (self.number, self.position());
        self.number += 1;
        self.offset += raw.record_len as u64;
        self.last_time = raw.time;
        Packet {
            number,
            number_in_file: number,
            time: raw.time,
            link: raw.link,
            bytes: raw.bytes,
            original_len: raw.original_len,
            record: header,
            header,
            place: header.plus(raw.data_at as u64),
        }
    }
}
