//! Parses pcapng blocks (draft-ietf-opsawg-pcapng) with `pcap-parser`, and tracks the interfaces
//! of each section.

use std::net::IpAddr;

use parking_lot::{Mutex, MutexGuard};
use pcap_parser::{
    Block as ParsedBlock, EnhancedPacketBlock, NameRecordType, NameResolutionBlock, SHB_MAGIC,
    parse_block_be, parse_block_le, parse_enhancedpacketblock_be, parse_enhancedpacketblock_le,
};

use super::clock::Clock;
use super::options::{MAX_OPTIONS, Options};
use crate::traffic::capture::LinkType;

/// Block type of the obsolete packet block, which `pcap-parser` does not support.
pub(super) const OBSOLETE_PACKET: u32 = 2;

/// Length of the type and length fields at the start of a block.
pub(crate) const BLOCK_HEADER_LEN: usize = 8;

/// Length of a block with an empty body.
pub(crate) const MIN_BLOCK_LEN: u32 = 12;

/// A block that claims more than this is corrupt. Enough for any packet or a large key log.
pub(crate) const MAX_BLOCK_LEN: u32 = 1 << 27;

/// `pcap-parser` collects a block's options without a limit, so larger blocks go to `recovery`.
const MAX_PARSED_BLOCK_LEN: usize = 1 << 20;

/// Bounds the memory used by a section.
const MAX_INTERFACES: usize = 65_536;

// Offsets of the variable-length part within each type of block.
const SECTION_OPTIONS_AT: usize = 24;
const INTERFACE_OPTIONS_AT: usize = 16;
const STATISTICS_OPTIONS_AT: usize = 20;
pub(super) const PACKET_DATA_AT: usize = 28;
pub(super) const SIMPLE_PACKET_DATA_AT: usize = 12;
pub(crate) const SECRETS_DATA_AT: usize = 16;

/// The blocks from one section header to the next, which share a byte order and interfaces.
#[derive(Debug)]
pub(crate) struct Section {
    /// File offset of the section header block.
    pub(crate) at: u64,
    pub(super) big_endian: bool,
    /// Each interface with the file offset of its description block.
    interfaces: Mutex<Vec<(u64, Interface)>>,
}

/// The content of an interface description block.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Interface {
    pub(crate) link: LinkType,
    snap_len: u32,
    clock: Clock,
}

/// The type and length fields of a block.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BlockHeader {
    pub(crate) block_type: u32,
    pub(crate) len: u32,
}

/// The content of a block, as far as kafscope uses it.
#[derive(Debug)]
pub(crate) enum Block<'a> {
    SectionHeader,
    Interface(Interface),
    Packet(PacketBlock<'a>),
    /// A packet block that is too short for the data it declares.
    MalformedPacket,
    HostNames(Vec<(IpAddr, String)>),
    /// Decryption secrets of `len` bytes at [`SECRETS_DATA_AT`].
    Secrets {
        kind: u32,
        len: u32,
    },
    /// The packets that were dropped on an interface since the start of the capture.
    Statistics {
        interface: u32,
        n_dropped: u64,
    },
    Other,
}

/// An enhanced, simple or obsolete packet block.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PacketBlock<'a> {
    pub(crate) interface: u32,
    /// The timestamp in the interface's resolution; `None` for a simple packet block.
    pub(crate) ticks: Option<u64>,
    pub(crate) original_len: u32,
    /// The captured bytes, without padding.
    pub(crate) data: &'a [u8],
    /// Offset of `data` within the block.
    pub(crate) data_at: usize,
    pub(crate) options: Options<'a>,
}

/// Whether `bytes` start with the section header type, which is the same in both byte orders.
pub(crate) fn starts_section(bytes: &[u8]) -> bool {
    bytes.starts_with(&SHB_MAGIC.to_le_bytes())
}

/// Whether `bytes` start a file. The byte-order magic distinguishes it from blank lines of text.
pub(super) fn has_magic(bytes: &[u8]) -> bool {
    starts_section(bytes) && Section::new(bytes, 0).is_some()
}

impl BlockHeader {
    /// Whether the length is aligned and covers at least an empty block.
    #[inline]
    pub(crate) fn has_valid_len(self) -> bool {
        self.len >= MIN_BLOCK_LEN && self.len.is_multiple_of(4)
    }
}

impl Section {
    /// Starts a section at file offset `at`; `None` if the byte-order magic of `block` is invalid.
    pub(crate) fn new(block: &[u8], at: u64) -> Option<Section> {
        let big_endian = match block.get(8..12)? {
            [0x1a, 0x2b, 0x3c, 0x4d] => true,
            [0x4d, 0x3c, 0x2b, 0x1a] => false,
            _ => return None,
        };
        Some(Section { at, big_endian, interfaces: Mutex::default() })
    }

    /// Reads the type and length at the start of `bytes`, so that the length can be checked before
    /// the block is parsed.
    #[inline]
    pub(crate) fn header(&self, bytes: &[u8]) -> Option<BlockHeader> {
        Some(BlockHeader { block_type: self.u32_at(bytes, 0)?, len: self.u32_at(bytes, 4)? })
    }

    /// Reads a 32-bit field in the section's byte order.
    #[inline]
    pub(super) fn u32_at(&self, bytes: &[u8], at: usize) -> Option<u32> {
        let field = *bytes.get(at..)?.first_chunk()?;
        Some(if self.big_endian { u32::from_be_bytes(field) } else { u32::from_le_bytes(field) })
    }

    /// The bytes of the block at the start of `bytes`, if it is complete and its length is valid.
    #[inline]
    pub(crate) fn block_bytes<'a>(&self, bytes: &'a [u8]) -> Option<&'a [u8]> {
        let header = self.header(bytes).filter(|header| header.has_valid_len())?;
        bytes.get(..header.len as usize)
    }

    /// Parses one complete block of valid length; `None` if it needs `recovery`.
    pub(crate) fn parse<'a>(&self, block: &'a [u8]) -> Option<Block<'a>> {
        if block.len() > MAX_PARSED_BLOCK_LEN || self.header(block)?.block_type == OBSOLETE_PACKET {
            return None;
        }
        let parsed = if self.big_endian { parse_block_be(block) } else { parse_block_le(block) };
        Some(match parsed.ok()?.1 {
            ParsedBlock::SectionHeader(_) => Block::SectionHeader,
            ParsedBlock::InterfaceDescription(idb) => {
                let link = LinkType(idb.linktype.0 as u16);
                Block::Interface(Interface::new(self, link, idb.snaplen, block))
            }
            ParsedBlock::EnhancedPacket(epb) => Block::Packet(self.enhanced_packet(&epb, block)?),
            ParsedBlock::SimplePacket(spb) => {
                let len = self.simple_packet_len(spb.origlen, spb.data.len());
                Block::Packet(PacketBlock::simple(spb.origlen, spb.data.get(..len)?))
            }
            ParsedBlock::NameResolution(nrb) => Block::HostNames(host_names(&nrb)?),
            ParsedBlock::DecryptionSecrets(dsb) => {
                Block::Secrets { kind: dsb.secrets_type.0, len: dsb.secrets_len }
            }
            ParsedBlock::InterfaceStatistics(isb) => Block::Statistics {
                interface: isb.if_id,
                n_dropped: Options::new(block, STATISTICS_OPTIONS_AT, self.big_endian).n_dropped(),
            },
            _ => Block::Other,
        })
    }

    /// Like [`Section::parse`] for enhanced packet blocks only, which avoids the dispatch.
    /// Allocates only if the block has options.
    #[inline(always)]
    pub(crate) fn parse_enhanced_packet<'a>(&self, block: &'a [u8]) -> Option<PacketBlock<'a>> {
        if block.len() > MAX_PARSED_BLOCK_LEN {
            return None;
        }
        let parsed = if self.big_endian {
            parse_enhancedpacketblock_be(block)
        } else {
            parse_enhancedpacketblock_le(block)
        };
        self.enhanced_packet(&parsed.as_ref().ok()?.1, block)
    }

    #[inline(always)]
    fn enhanced_packet<'a>(
        &self,
        epb: &EnhancedPacketBlock<'a>,
        block: &'a [u8],
    ) -> Option<PacketBlock<'a>> {
        Some(PacketBlock {
            interface: epb.if_id,
            ticks: Some(u64::from(epb.ts_high) << 32 | u64::from(epb.ts_low)),
            original_len: epb.origlen,
            // `epb.data` includes the padding.
            data: epb.data.get(..epb.caplen as usize)?,
            data_at: PACKET_DATA_AT,
            options: Options::new(block, PACKET_DATA_AT + epb.data.len(), self.big_endian),
        })
    }

    /// The captured length of a simple packet block, which does not store one.
    pub(super) fn simple_packet_len(&self, original_len: u32, capacity: usize) -> usize {
        let snap_len = match self.interface(0) {
            Some(interface) if interface.snap_len > 0 => interface.snap_len,
            _ => u32::MAX,
        };
        capacity.min(original_len.min(snap_len) as usize)
    }

    /// The options of a section header block.
    pub(crate) fn section_options<'a>(&self, block: &'a [u8]) -> Options<'a> {
        Options::new(block, SECTION_OPTIONS_AT, self.big_endian)
    }

    /// The options of an interface description block.
    pub(crate) fn interface_options<'a>(&self, block: &'a [u8]) -> Options<'a> {
        Options::new(block, INTERFACE_OPTIONS_AT, self.big_endian)
    }

    /// Adds the interface described at file offset `at`, unless an earlier reader already has.
    pub(crate) fn add_interface(&self, at: u64, interface: Interface) {
        let mut interfaces = self.interfaces();
        if interfaces.last().is_none_or(|(last, _)| *last < at) && interfaces.len() < MAX_INTERFACES
        {
            interfaces.push((at, interface));
        }
    }

    /// The interface with this id.
    pub(crate) fn interface(&self, id: u32) -> Option<Interface> {
        Some(self.interfaces().get(id as usize)?.1)
    }

    /// File offset of the block that describes an interface.
    pub(crate) fn interface_offset(&self, id: u32) -> Option<u64> {
        Some(self.interfaces().get(id as usize)?.0)
    }

    fn interfaces(&self) -> MutexGuard<'_, Vec<(u64, Interface)>> {
        self.interfaces.lock()
    }
}

impl Interface {
    /// Takes the clock from the options of the description `block`.
    pub(super) fn new(section: &Section, link: LinkType, snap_len: u32, block: &[u8]) -> Interface {
        let options = section.interface_options(block);
        Interface { link, snap_len, clock: Clock::from_options(options.iter(), section.big_endian) }
    }

    /// Stands in for an unreadable description, which still uses up an interface id.
    pub(super) fn placeholder() -> Interface {
        Interface { link: LinkType(u16::MAX), snap_len: 0, clock: Clock::default() }
    }

    /// Converts a packet timestamp to nanoseconds since the Unix epoch.
    #[inline]
    pub(crate) fn time(self, ticks: u64) -> i64 {
        self.clock.nanoseconds(ticks)
    }
}

impl<'a> PacketBlock<'a> {
    /// A simple packet block: always on interface 0, without timestamp or options.
    pub(super) fn simple(original_len: u32, data: &'a [u8]) -> PacketBlock<'a> {
        PacketBlock {
            interface: 0,
            ticks: None,
            original_len,
            data,
            data_at: SIMPLE_PACKET_DATA_AT,
            options: Options::default(),
        }
    }
}

/// The host names in a block; `None` if a name is unterminated, because `pcap-parser` does not
/// separate a record's value from its padding.
fn host_names(block: &NameResolutionBlock<'_>) -> Option<Vec<(IpAddr, String)>> {
    let records = block.nr.iter().take(MAX_OPTIONS);
    records
        .take_while(|record| record.record_type != NameRecordType::End)
        .filter_map(|record| split_name_record(record.record_type, record.record_value))
        .map(|(address, names)| names.contains(&0).then(|| first_name(address, names)))
        .collect::<Option<Vec<_>>>()
        .map(|hosts| hosts.into_iter().flatten().collect())
}

/// Splits an IPv4 or IPv6 name record into its address and its NUL-separated names.
pub(super) fn split_name_record(kind: NameRecordType, value: &[u8]) -> Option<(IpAddr, &[u8])> {
    match kind {
        NameRecordType::Ipv4 => {
            value.split_first_chunk::<4>().map(|(v4, names)| ((*v4).into(), names))
        }
        NameRecordType::Ipv6 => {
            value.split_first_chunk::<16>().map(|(v6, names)| ((*v6).into(), names))
        }
        _ => None,
    }
}

/// Pairs an address with its first name, if that is not empty. Further names are aliases.
pub(super) fn first_name(address: IpAddr, names: &[u8]) -> Option<(IpAddr, String)> {
    let name = names.split(|&byte| byte == 0).next()?;
    (!name.is_empty()).then(|| (address, String::from_utf8_lossy(name).into_owned()))
}
