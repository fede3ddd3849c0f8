//! The general path for pcapng: reads one block of any type, and decides whether to wait, skip or
//! stop at a damaged one.

use std::sync::Arc;

use super::{FileFormat, FileReader, Item, RawPacket};
use crate::traffic::capture::{
    CaptureWarning, Secret,
    format::{
        pcapng::{
            self, BLOCK_HEADER_LEN, Block, BlockHeader, MAX_BLOCK_LEN, MIN_BLOCK_LEN, PacketBlock,
            SECRETS_DATA_AT, Section,
        },
        recovery,
    },
    input::Source,
};

/// Length of a section header block without options.
const MIN_SECTION_HEADER_LEN: u64 = 28;

impl FileReader {
    /// Reads the block at the start of `rest`. `complete` is set once the input has stopped
    /// growing.
    pub(super) fn read_block<'a>(
        &mut self,
        section: Option<&Arc<Section>>,
        source: &'a Source,
        rest: &'a [u8],
        complete: bool,
    ) -> Item<'a> {
        let new_section = if pcapng::starts_section(rest) {
            if rest.len() < MIN_BLOCK_LEN as usize {
                return Item::Needs(MIN_SECTION_HEADER_LEN);
            }
            Section::new(rest, self.offset).map(Arc::new)
        } else {
            None
        };
        let Some(section) = new_section.as_ref().or(section) else {
            return Item::Needs(MIN_SECTION_HEADER_LEN);
        };
        let is_header = |bytes: &[u8]| {
            section.header(bytes).map(|_| recovery::starts_block_header(section, bytes))
        };
        if is_header(rest) != Some(true)
            && let Some(item) = self.skip_text(rest, complete, is_header)
        {
            return item;
        }
        let Some(header) = section.header(rest) else {
            return Item::Needs(MIN_BLOCK_LEN.into());
        };
        if let Some(warning) = length_warning(header) {
            return self
                .skip_to_block(section, source, rest, complete)
                .unwrap_or(Item::Stop(warning));
        }
        let Some(block) = rest.get(..header.len as usize) else {
            // A corrupt length may point past the end of the file although more blocks follow.
            return if complete {
                self.skip_to_block(section, source, rest, complete)
                    .unwrap_or_else(|| self.truncated_block(section, source, header, rest))
            } else {
                Item::Needs(header.len.into())
            };
        };
        if let Err(item) = self.check_trailer(section, source, header, rest, complete) {
            return item;
        }
        let content =
            section.parse(block).unwrap_or_else(|| recovery::salvage_block(section, block));
        match content {
            Block::Packet(packet) => {
                return self.packet_block(section, source, header, packet, block.len());
            }
            Block::MalformedPacket => return self.skip_packet(header, malformed(header)),
            Block::SectionHeader => match new_section {
                Some(section) => {
                    source.comments().add_other(self.offset, section.section_options(block));
                    self.enter_section(section, source);
                }
                None => return Item::Stop(malformed(header)),
            },
            Block::Interface(interface) => {
                source.comments().add_other(self.offset, section.interface_options(block));
                section.add_interface(self.offset, interface);
            }
            Block::HostNames(hosts) => {
                for (address, name) in hosts {
                    source.add_host(self.offset, address, name);
                }
            }
            Block::Secrets { kind, len } => {
                let place = self.position().plus(SECRETS_DATA_AT as u64);
                source.add_secret(Secret { kind, place, len });
            }
            Block::Statistics { interface, n_dropped } => {
                if let Some(at) = section.interface_offset(interface) {
                    source.add_drops(at, n_dropped);
                }
            }
            Block::Other => {}
        }
        self.offset += u64::from(header.len);
        Item::Other
    }

    /// Accepts a block whose trailing length matches, or which is followed by another block or the
    /// end of the file. Otherwise returns how to continue.
    fn check_trailer(
        &mut self,
        section: &Section,
        source: &Source,
        header: BlockHeader,
        rest: &[u8],
        complete: bool,
    ) -> Result<(), Item<'static>> {
        if recovery::lengths_match(section, rest) != Some(false) {
            return Ok(());
        }
        let warning =
            CaptureWarning::TwoLengths { block_type: header.block_type, length: header.len };
        let after = rest.get(header.len as usize..).unwrap_or_default();
        if after.len() < BLOCK_HEADER_LEN && !complete {
            return Err(Item::Needs(u64::from(header.len) + BLOCK_HEADER_LEN as u64));
        }
        if !after.is_empty()
            && !pcapng::starts_section(after)
            && !recovery::starts_block_header(section, after)
        {
            let skipped = self.skip_to_block(section, source, rest, complete);
            return Err(skipped.unwrap_or(Item::Stop(warning)));
        }
        self.note(warning);
        Ok(())
    }

    /// Switches to a section, reusing its state if an earlier reader has already seen it.
    fn enter_section(&mut self, section: Arc<Section>, source: &Source) {
        let at = self.offset;
        let mut sections = source.sections();
        let known = sections
            .binary_search_by_key(&at, |section| section.at)
            .ok()
            .and_then(|idx| sections.get(idx));
        self.format = FileFormat::Pcapng(Arc::clone(known.unwrap_or(&section)));
        if sections.last().is_none_or(|last| last.at < at) {
            sections.push(section);
        }
    }

    /// Skips to the next valid block; `None` if the file ends without one.
    fn skip_to_block(
        &mut self,
        section: &Section,
        source: &Source,
        rest: &[u8],
        complete: bool,
    ) -> Option<Item<'static>> {
        self.resync(source, rest, complete, |bytes| recovery::starts_block(section, bytes))
    }

    /// Yields the packet of a block, of which the file contains `len` bytes.
    fn packet_block<'a>(
        &mut self,
        section: &Section,
        source: &Source,
        header: BlockHeader,
        block: PacketBlock<'a>,
        len: usize,
    ) -> Item<'a> {
        let Some(interface) = section.interface(block.interface) else {
            let interface = block.interface;
            return self.skip_packet(header, CaptureWarning::UnknownInterface { interface });
        };
        source.comments().add_packet(self.offset, block.options);
        // A simple packet block has no timestamp and takes that of the previous packet.
        if block.ticks.is_none() && !self.reported_no_time {
            self.reported_no_time = true;
            let is_first = self.last_time == 0;
            self.note(CaptureWarning::NoTime { is_first });
        }
        let time = block.ticks.map_or(self.last_time, |ticks| interface.time(ticks));
        Item::Packet(self.advance(RawPacket::from_block(&block, len, time, interface.link)))
    }

    /// Skips an unusable packet block. It still takes a packet number, as in other tools.
    fn skip_packet(&mut self, header: BlockHeader, warning: CaptureWarning) -> Item<'static> {
        self.note(warning);
        self.number += 1;
        self.offset += u64::from(header.len);
        Item::Other
    }

    /// Handles a file that ends inside a block. The packet is still yielded if its data is
    /// complete.
    fn truncated_block<'a>(
        &mut self,
        section: &Section,
        source: &Source,
        header: BlockHeader,
        rest: &'a [u8],
    ) -> Item<'a> {
        let needed = u64::from(header.len);
        let Some(packet) = recovery::salvage_packet(section, header, rest) else {
            return Item::Needs(needed);
        };
        // A read or decompression failure is reported instead, at the end of the file. Merging may
        // read this block more than once.
        if !self.reported_truncation && source.failure().is_none() {
            let found = rest.len() as u64;
            self.note(CaptureWarning::Cut { needed, found });
        }
        self.reported_truncation = true;
        self.packet_block(section, source, header, packet, rest.len())
    }
}

/// The warning for a block length that cannot be right, whatever follows.
fn length_warning(header: BlockHeader) -> Option<CaptureWarning> {
    if !header.has_valid_len() {
        return Some(malformed(header));
    }
    (header.len > MAX_BLOCK_LEN).then(|| CaptureWarning::AbsurdLength {
        claimed: header.len.into(),
        limit: MAX_BLOCK_LEN.into(),
    })
}

fn malformed(header: BlockHeader) -> CaptureWarning {
    CaptureWarning::BadBlock { block_type: header.block_type, length: header.len }
}
