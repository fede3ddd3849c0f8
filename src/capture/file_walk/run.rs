//! The packets that files are full of, many at once.
//!
//! Invariant: what is handed on is what the walk would find one by one.

use std::sync::Arc;

use super::super::pcap::{Layout, Record};
use super::super::pcapng::{ENHANCED_PACKET, Interface, Section};
use super::super::source::Source;
use super::super::{LinkType, ahead, options};
use super::blocks::{MAX_COMMENTS, has_options, length_trouble, packet_data};
use super::{FileWalk, MAX_PACKET, Packet, Place, Reader};

/// The next packets of a file, between which none of another file comes.
#[derive(Clone, Copy, Debug)]
pub(in crate::capture) struct Stretch {
    /// They were captured before this time.
    pub(in crate::capture) before: i64,
    /// They are no more than this.
    pub(in crate::capture) n_packets: u64,
    /// Packets of other files in front of them; `None` where files are not merged.
    pub(in crate::capture) n_others: Option<u64>,
    /// Bytes of other files in front of them.
    pub(in crate::capture) done: u64,
}

impl Stretch {
    /// All packets of the only file.
    pub(in crate::capture) const ALL: Stretch = Stretch {
        before: i64::MAX,
        n_packets: u64::MAX,
        n_others: None,
        done: 0,
    };
}

/// A record or block of which there is nothing to say.
struct Usual<'a> {
    time: i64,
    link: LinkType,
    bytes: &'a [u8],
    original_len: u32,
    /// Offset of `bytes` in it.
    data_at: u64,
    len: u64,
}

impl FileWalk {
    /// Hands the packets of `stretch` to `take` for as long as it wants more and all is as usual:
    /// sound records of pcap, enhanced packet blocks of pcapng.
    #[inline(always)]
    pub(in crate::capture) fn run<'a>(
        &mut self,
        source: &'a Source,
        stretch: Stretch,
        take: impl FnMut(&Packet<'a>, u64) -> bool,
    ) {
        match &self.reader {
            _ if self.is_over => {}
            Reader::Unopened => {}
            &Reader::Pcap(layout) => {
                self.run_by(source, stretch, take, |walk, rest| {
                    walk.usual_record(layout, rest)
                });
            }
            Reader::Pcapng(section) => {
                let (section, mut last) = (Arc::clone(section), None);
                self.run_by(source, stretch, take, |walk, rest| {
                    walk.usual_block(&section, &mut last, rest)
                });
            }
        }
    }

    #[inline(always)]
    fn run_by<'a>(
        &mut self,
        source: &'a Source,
        stretch: Stretch,
        mut take: impl FnMut(&Packet<'a>, u64) -> bool,
        mut read: impl FnMut(&FileWalk, &'a [u8]) -> Option<Usual<'a>>,
    ) {
        let mut rest = source.bytes_from(self.offset);
        for _ in 0..stretch.n_packets {
            if let Some(ahead) = &mut self.ahead
                && ahead.slide(source, self.offset as usize)
            {
                // The file may have been found to be shorter.
                rest = source.bytes_from(self.offset);
            }
            let Some(usual) = read(self, rest).filter(|usual| usual.time < stretch.before) else {
                return;
            };
            let header = self.place();
            let number = self.number + stretch.n_others.unwrap_or(0);
            let packet = Packet {
                number,
                number_in_file: self.number,
                time: usual.time,
                link: usual.link,
                bytes: usual.bytes,
                original_len: usual.original_len,
                record: stretch.n_others.map_or(header, |_| Place::numbered(number)),
                header,
                place: header.plus(usual.data_at),
            };
            ahead::fetch(rest, usual.len as usize);
            self.pass(&packet, usual.len);
            rest = rest.get(usual.len as usize..).unwrap_or_default();
            if !take(&packet, stretch.done + self.offset) {
                return;
            }
        }
    }

    #[inline(always)]
    fn usual_record<'a>(&self, layout: Layout, rest: &'a [u8]) -> Option<Usual<'a>> {
        let record = layout
            .record(rest)
            .filter(|record| self.is_usual(layout, record))?;
        let len = layout.record_header + u64::from(record.captured_len);
        Some(Usual {
            time: record.time,
            link: layout.link,
            bytes: rest.get(layout.record_header as usize..len as usize)?,
            original_len: record.original_len,
            data_at: layout.record_header,
            len,
        })
    }

    /// `last` is the interface of the packet before: to ask the section takes a lock.
    #[inline(always)]
    fn usual_block<'a>(
        &self,
        section: &Section,
        last: &mut Option<(u32, Interface)>,
        rest: &'a [u8],
    ) -> Option<Usual<'a>> {
        let header = section.header(rest)?;
        let block = rest.get(..header.len as usize)?;
        if header.block_type != ENHANCED_PACKET
            || length_trouble(header).is_some()
            || !section.has_two_lengths(block)?
        {
            return None;
        }
        let (front, bytes) = packet_data(section, header, block)?;
        if has_options(&front, block)
            && self.n_comments < MAX_COMMENTS
            && !options::comments(section, Some(block)).is_empty()
        {
            return None;
        }
        let (_, interface) = match last {
            Some(last) if last.0 == front.interface => last,
            _ => last.insert((front.interface, section.interface(front.interface)?)),
        };
        Some(Usual {
            time: interface.time(front.ticks?),
            link: interface.link,
            bytes,
            original_len: front.original_len,
            data_at: front.data_at,
            len: header.len.into(),
        })
    }

    /// Whether a record needs no second look.
    #[inline]
    pub(super) fn is_usual(&self, layout: Layout, record: &Record) -> bool {
        record.captured_len <= MAX_PACKET && layout.is_sound(record, self.last_time)
    }
}
