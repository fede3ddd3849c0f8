//! Reads runs of well-formed pcap records and enhanced packet blocks in a tight loop.
//!
//! Invariant: the fast path yields the same packets as [`FileReader::next`], and stops at anything
//! that needs a warning or changes the reader's state.

use std::sync::Arc;

use super::{FileFormat, FileReader, RawPacket};
use crate::protocol::wire::prefetch_front;
use crate::traffic::capture::{
    FileOffset, Packet,
    format::pcapng::{Interface, Section},
    input::Source,
};

/// How far ahead of the current record the file is prefetched. The position of each record depends
/// on the previous one, and the hardware prefetcher stops at page boundaries.
const PREFETCH_DISTANCE: usize = 4 << 10;

/// Delimits a run of packets from one file that no packet of another file interrupts.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BatchBounds {
    /// Exclusive upper bound on the packet time.
    pub(crate) before: i64,
    pub(crate) max_packets: u64,
    /// Number of preceding packets from other files; `None` if files are not merged.
    pub(crate) other_packets: Option<u64>,
    /// Number of preceding bytes from other files.
    pub(crate) other_bytes: u64,
}

impl BatchBounds {
    /// All packets of a capture with a single file.
    pub(crate) const ALL: BatchBounds = BatchBounds {
        before: i64::MAX,
        max_packets: u64::MAX,
        other_packets: None,
        other_bytes: 0,
    };
}

impl FileReader {
    /// Passes packets within `bounds` to `visit` until it returns `false` or the general path is
    /// needed.
    #[inline(always)]
    pub(crate) fn read_batch<'a>(
        &mut self,
        source: &'a Source,
        bounds: BatchBounds,
        visit: impl FnMut(&Packet<'a>, u64) -> bool,
    ) {
        match &self.format {
            _ if self.is_finished => {}
            FileFormat::Unknown => {}
            &FileFormat::Pcap(layout) => {
                self.read_batch_with(source, bounds, visit, |reader, rest| {
                    reader.trusted_record(layout, rest)
                });
            }
            FileFormat::Pcapng(section) => {
                let (section, mut last_interface) = (Arc::clone(section), None);
                self.read_batch_with(source, bounds, visit, |reader, rest| {
                    reader.plain_packet_block(source, &section, &mut last_interface, rest)
                });
            }
        }
    }

    #[inline(always)]
    fn read_batch_with<'a>(
        &mut self,
        source: &'a Source,
        bounds: BatchBounds,
        mut visit: impl FnMut(&Packet<'a>, u64) -> bool,
        mut parse: impl FnMut(&FileReader, &'a [u8]) -> Option<RawPacket<'a>>,
    ) {
        let mut rest = source.bytes_from(self.offset);
        for _ in 0..bounds.max_packets {
            if let Some(readahead) = &mut self.readahead
                && readahead.advance(source, self.offset as usize)
            {
                // Read-ahead may have discovered that the file was truncated.
                rest = source.bytes_from(self.offset);
            }
            let Some(raw) = parse(self, rest).filter(|raw| raw.time < bounds.before) else {
                return;
            };
            if let Some(ahead) = rest.get(PREFETCH_DISTANCE..) {
                prefetch_front(ahead, raw.record_len);
            }
            rest = rest.get(raw.record_len..).unwrap_or_default();
            let mut packet = self.advance(raw);
            if let Some(other_packets) = bounds.other_packets {
                packet.number += other_packets;
                packet.record = FileOffset::numbered(packet.number);
            }
            if !visit(&packet, bounds.other_bytes + self.offset) {
                return;
            }
        }
    }

    /// Parses an enhanced packet block. `last_interface` caches the
    /// previous packet's interface, because the lookup takes a lock.
    #[inline(always)]
    fn plain_packet_block<'a>(
        &self,
        source: &Source,
        section: &Section,
        last_interface: &mut Option<(u32, Interface)>,
        rest: &'a [u8],
    ) -> Option<RawPacket<'a>> {
        let bytes = section.block_bytes(rest)?;
        let block = section.parse_enhanced_packet(bytes)?;
        let (_, interface) = match last_interface {
            Some(last) if last.0 == block.interface => last,
            _ => last_interface.insert((block.interface, section.interface(block.interface)?)),
        };
        let time = interface.time(block.ticks?);
        source.comments().add_packet(self.offset, block.options);
        Some(RawPacket::from_block(&block, bytes.len(), time, interface.link))
    }
}
