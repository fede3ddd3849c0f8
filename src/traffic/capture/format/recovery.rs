//! Reads what `pcap-parser` does not, and recognises record boundaries in damaged files.
//!
//! This covers headers without their body, a truncated last block, mismatched block lengths,
//! unterminated name records, obsolete packet blocks and oversized blocks. Functions that return
//! `Option<bool>` return `None` if they need more bytes to decide.

use pcap_parser::{
    CB_MAGIC, DCB_MAGIC, DSB_MAGIC, EPB_MAGIC, IDB_MAGIC, NRB_MAGIC, NameRecordType, SHB_MAGIC,
    SJE_MAGIC, SPB_MAGIC,
};

use super::options::Options;
use super::pcap::{MAX_PACKET_LEN, MAX_SNAP_LEN, MAX_TIME_STEP, PcapLayout, RecordHeader};
use super::pcapng::{
    self, BLOCK_HEADER_LEN, Block, BlockHeader, Interface, MAX_BLOCK_LEN, MIN_BLOCK_LEN,
    OBSOLETE_PACKET, PACKET_DATA_AT, PacketBlock, SECRETS_DATA_AT, SIMPLE_PACKET_DATA_AT, Section,
};
use crate::traffic::capture::LinkType;

/// Reads the pcap record header at the start of `bytes`, even if its data is missing.
pub(crate) fn record_header(layout: PcapLayout, bytes: &[u8]) -> Option<RecordHeader> {
    let fields: [[u8; 4]; 4] = *bytes.as_chunks().0.first_chunk()?;
    Some(layout.header(fields.map(|field| {
        if layout.big_endian { u32::from_be_bytes(field) } else { u32::from_le_bytes(field) }
    })))
}

/// Whether `bytes` start with a pcap record header like those that capture tools write.
pub(crate) fn starts_trusted_header(
    layout: PcapLayout,
    bytes: &[u8],
    last_time: i64,
) -> Option<bool> {
    Some(layout.is_trusted(&record_header(layout, bytes)?, last_time))
}

/// Whether the bytes after the record at the start of `bytes` could be another record.
pub(crate) fn is_followed_by_record(
    layout: PcapLayout,
    bytes: &[u8],
    header: &RecordHeader,
    last_time: i64,
) -> Option<bool> {
    let next = record_header(layout, bytes.get(layout.record_len(header)..)?)?;
    // A tool that writes one implausible record writes many, so this test is deliberately weak.
    let is_near = |time: i64| (next.time - time).abs() < MAX_TIME_STEP;
    Some(
        next.captured_len <= MAX_SNAP_LEN
            && (next.captured_len, next.original_len) != (0, 0)
            && next.fraction < 1_000_000_000
            && (is_near(header.time) || is_near(last_time)),
    )
}

/// Whether `bytes` start with a plausible, non-empty pcap record that is followed by another or by
/// the end of the input.
#[inline]
pub(crate) fn starts_record(layout: PcapLayout, bytes: &[u8], last_time: i64) -> Option<bool> {
    let header = record_header(layout, bytes)?;
    if !(1..=MAX_PACKET_LEN).contains(&header.captured_len)
        || !layout.is_plausible(&header, last_time)
    {
        return Some(false);
    }
    let after = bytes.get(layout.record_len(&header)..)?;
    Some(after.is_empty() || layout.is_plausible(&record_header(layout, after)?, header.time))
}

/// Whether `bytes` start with a pcapng block of a known type whose two length fields agree.
#[inline]
pub(crate) fn starts_block(section: &Section, bytes: &[u8]) -> Option<bool> {
    let starts = |section: &Section| {
        if starts_block_header(section, bytes) && section.header(bytes)?.len <= MAX_BLOCK_LEN {
            lengths_match(section, bytes)
        } else {
            Some(false)
        }
    };
    bytes.get(..MIN_BLOCK_LEN as usize)?;
    // A new section may use the other byte order.
    if pcapng::starts_section(bytes)
        && let Some(next_section) = Section::new(bytes, 0)
    {
        return starts(&next_section);
    }
    starts(section)
}

/// Whether `bytes` start with a known block type and a valid length.
pub(crate) fn starts_block_header(section: &Section, bytes: &[u8]) -> bool {
    section.header(bytes).is_some_and(|header| {
        let is_known = matches!(
            header.block_type,
            SHB_MAGIC | IDB_MAGIC..=EPB_MAGIC | SJE_MAGIC | DSB_MAGIC | CB_MAGIC | DCB_MAGIC
        );
        is_known && header.has_valid_len()
    })
}

/// Whether the leading and trailing length fields of the block at the start of `bytes` agree.
pub(crate) fn lengths_match(section: &Section, bytes: &[u8]) -> Option<bool> {
    let len = section.header(bytes)?.len;
    Some(section.u32_at(bytes, (len as usize).checked_sub(4)?)? == len)
}

/// Extracts what it can from a complete block that [`Section::parse`] rejected.
pub(crate) fn salvage_block<'a>(section: &Section, block: &'a [u8]) -> Block<'a> {
    let Some(header) = section.header(block) else {
        return Block::Other;
    };
    match header.block_type {
        SHB_MAGIC => Block::SectionHeader,
        IDB_MAGIC => Block::Interface(
            salvage_interface(section, block).unwrap_or_else(Interface::placeholder),
        ),
        EPB_MAGIC | SPB_MAGIC | OBSOLETE_PACKET => {
            salvage_packet(section, header, block).map_or(Block::MalformedPacket, Block::Packet)
        }
        NRB_MAGIC => {
            // Name records have the same layout as options.
            let records = Options::new(block, BLOCK_HEADER_LEN, section.big_endian).iter();
            let hosts = records
                .filter_map(|(kind, value)| {
                    pcapng::split_name_record(NameRecordType(kind.0), value)
                })
                .filter_map(|(address, names)| pcapng::first_name(address, names));
            Block::HostNames(hosts.collect())
        }
        DSB_MAGIC => salvage_secrets(section, block).unwrap_or(Block::Other),
        _ => Block::Other,
    }
}

/// Reads a packet block that may be truncated anywhere after its data.
pub(crate) fn salvage_packet<'a>(
    section: &Section,
    header: BlockHeader,
    block: &'a [u8],
) -> Option<PacketBlock<'a>> {
    let field = |at: usize| section.u32_at(block, at);
    let body_end = (header.len as usize).checked_sub(4)?;
    let data = |at: usize, len: usize| {
        let end = at.checked_add(len).filter(|&end| end <= body_end)?;
        block.get(at..end)
    };
    let interface = match header.block_type {
        EPB_MAGIC => field(8)?,
        OBSOLETE_PACKET => first_u16(section, field(8)?).into(),
        SPB_MAGIC => {
            let original_len = field(8)?;
            let capacity = body_end.saturating_sub(SIMPLE_PACKET_DATA_AT);
            let len = section.simple_packet_len(original_len, capacity);
            return Some(PacketBlock::simple(original_len, data(SIMPLE_PACKET_DATA_AT, len)?));
        }
        _ => return None,
    };
    let data = data(PACKET_DATA_AT, field(20)? as usize)?;
    let options_at = PACKET_DATA_AT + data.len().next_multiple_of(4);
    Some(PacketBlock {
        interface,
        ticks: Some(u64::from(field(12)?) << 32 | u64::from(field(16)?)),
        original_len: field(24)?,
        data,
        data_at: PACKET_DATA_AT,
        options: Options::new(block, options_at, section.big_endian),
    })
}

fn salvage_interface(section: &Section, block: &[u8]) -> Option<Interface> {
    let link = LinkType(first_u16(section, section.u32_at(block, 8)?));
    Some(Interface::new(section, link, section.u32_at(block, 12)?, block))
}

fn salvage_secrets(section: &Section, block: &[u8]) -> Option<Block<'static>> {
    let (kind, len) = (section.u32_at(block, 8)?, section.u32_at(block, 12)?);
    let capacity = block.len().checked_sub(SECRETS_DATA_AT + 4)?;
    (len as usize <= capacity).then_some(Block::Secrets { kind, len })
}

/// The first of two 16-bit fields that were read as one word.
fn first_u16(section: &Section, word: u32) -> u16 {
    if section.big_endian { (word >> 16) as u16 } else { word as u16 }
}
