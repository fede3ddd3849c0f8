//! Packs an [`Extent`] losslessly into 32 bytes.
//!
//! Most messages are fully captured in one packet, so their end follows from their start. The
//! others need an entry in an overflow table, which brings them to 48 bytes.

use bytemuck::{Pod, Zeroable};

use crate::traffic::capture::FileOffset;

use super::extent::Extent;
use super::table::Table;

/// An extent as the index stores it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Pod, Zeroable)]
#[repr(C)]
pub(crate) struct PackedExtent {
    place: FileOffset,
    time: i64,
    /// 0 means that there is no message.
    size: u32,
    packet: u32,
    seq: u32,
    end: EndCode,
}

// Two of these and the other fields of an exchange must fit in a row.
const _: () = assert!(size_of::<PackedExtent>() == 32);

/// Encodes the end of a message.
///
/// - Below [`EndCode::NUMBERED`]: the message is fully captured in one packet, and the value is the
///   distance from the packet record to its first byte.
/// - [`EndCode::NUMBERED`]: the same, but the record is identified by packet number.
/// - With [`EndCode::OVERFLOW`] set: the low bits index the overflow table. If [`EndCode::FAR`] is
///   also set, the message has two entries there.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Pod, Zeroable)]
#[repr(transparent)]
struct EndCode(u32);

impl EndCode {
    const OVERFLOW: u32 = 1 << 31;
    const FAR: u32 = 1 << 30;
    const INDEX: u32 = EndCode::FAR - 1;
    const NUMBERED: u32 = EndCode::OVERFLOW - 1;
}

/// Packs and unpacks extents, and owns the overflow table.
#[derive(Clone, Debug, Default)]
pub(super) struct ExtentPacker {
    overflows: Table<OverflowEntry>,
    /// An extent has only the low bits of its overflow index and packet number. The whole values
    /// are the next ones from these.
    first_overflow: usize,
    first_packet: u64,
}

/// The distance from `place` to `last`, the two halves of `last_time - time`, and `captured`. If
/// the distance does not fit in 32 bits, or the extent has any flag, the next entry holds `last` itself
/// and a bit for each flag.
type OverflowEntry = [u32; 4];

impl PackedExtent {
    /// Whether there is a message.
    pub(super) fn is_some(&self) -> bool {
        self.size > 0
    }

    pub(super) fn time(&self) -> i64 {
        self.time
    }
}

impl ExtentPacker {
    pub(super) fn n_overflows(&self) -> usize {
        self.overflows.len()
    }

    /// Frees the first overflow entries. Most messages now start at `packet` or later.
    pub(super) fn discard_before(&mut self, n_overflows: usize, packet: u64) {
        self.overflows.discard_before(n_overflows);
        (self.first_overflow, self.first_packet) = (n_overflows, packet.saturating_sub(1 << 31));
    }

    /// Makes an extent independent of the existing overflow entries.
    pub(super) fn renew(&mut self, packed: &mut PackedExtent) {
        if packed.end.0 & EndCode::OVERFLOW != 0 {
            *packed = self.pack(&self.unpack(packed));
        }
    }

    #[cold]
    pub(super) fn masked(&mut self, packed: &PackedExtent) -> PackedExtent {
        self.pack(&Extent { is_masked: true, ..self.unpack(packed) })
    }

    #[inline(always)]
    pub(super) fn pack(&mut self, extent: &Extent) -> PackedExtent {
        PackedExtent {
            place: extent.place,
            time: extent.time,
            size: extent.size,
            packet: extent.packet as u32,
            seq: extent.seq,
            end: in_one_packet(extent).unwrap_or_else(|| self.add_overflow(extent)),
        }
    }

    #[inline(always)]
    fn add_overflow(&mut self, extent: &Extent) -> EndCode {
        let code = EndCode::OVERFLOW | self.overflows.len() as u32 & EndCode::INDEX;
        let distance = distance(extent.place, extent.last);
        let [low, high] = split_halves(extent.last_time.wrapping_sub(extent.time) as u64);
        self.push([distance.unwrap_or_default(), low, high, extent.captured]);
        let flags = u32::from(extent.is_end_lost)
            | u32::from(extent.is_unfinished) << 1
            | u32::from(extent.is_masked) << 2;
        if distance.is_some() && flags == 0 {
            return EndCode(code);
        }
        let [low, high] = split_halves(extent.last.to_bits());
        self.push([low, high, flags, 0]);
        EndCode(code | EndCode::FAR)
    }

    #[cold]
    fn push(&mut self, entry: OverflowEntry) {
        self.overflows.push(entry);
    }

    #[inline(always)]
    pub(super) fn unpack(&self, packed: &PackedExtent) -> Extent {
        let ahead = packed.packet.wrapping_sub(self.first_packet as u32);
        let packet = self.first_packet + u64::from(ahead);
        let ExtentEnd { last, last_time, captured, flags } = match packed.end.0 {
            EndCode::NUMBERED => ExtentEnd::in_one_packet(packed, FileOffset::numbered(packet)),
            back @ 0..EndCode::NUMBERED => {
                ExtentEnd::in_one_packet(packed, packed.place.minus(back.into()))
            }
            end => self.overflow_end(packed, end),
        };
        Extent {
            place: packed.place,
            last,
            time: packed.time,
            last_time,
            size: packed.size,
            captured,
            packet,
            seq: packed.seq,
            is_end_lost: flags & 1 != 0,
            is_unfinished: flags & 2 != 0,
            is_masked: flags & 4 != 0,
        }
    }

    #[inline(always)]
    fn overflow_end(&self, packed: &PackedExtent, end: u32) -> ExtentEnd {
        let ahead = end.wrapping_sub(self.first_overflow as u32) & EndCode::INDEX;
        let idx = self.first_overflow + ahead as usize;
        let entry = |idx: usize| self.overflows.get(idx).copied().unwrap_or_default();
        let [distance, low, high, captured] = entry(idx);
        let (last, flags) = if end & EndCode::FAR == 0 {
            (packed.place.plus(distance.into()), 0)
        } else {
            let [low, high, flags, _] = entry(idx + 1);
            (FileOffset::from_bits(join_halves([low, high])), flags)
        };
        ExtentEnd {
            captured,
            flags,
            last_time: packed.time.wrapping_add(join_halves([low, high]) as i64),
            last,
        }
    }
}

/// The fields of an extent that its packed form does not store directly.
struct ExtentEnd {
    last: FileOffset,
    last_time: i64,
    captured: u32,
    flags: u32,
}

impl ExtentEnd {
    fn in_one_packet(packed: &PackedExtent, last: FileOffset) -> ExtentEnd {
        ExtentEnd { last, last_time: packed.time, captured: packed.size, flags: 0 }
    }
}

/// The end code of a message that is fully captured in one packet; `None` for any other.
fn in_one_packet(extent: &Extent) -> Option<EndCode> {
    if extent.captured != extent.size
        || extent.last_time != extent.time
        || extent.is_end_lost
        || extent.is_masked
    {
        return None;
    }
    if extent.last == FileOffset::numbered(extent.packet) {
        return Some(EndCode(EndCode::NUMBERED));
    }
    let back = distance(extent.last, extent.place)?;
    (back < EndCode::NUMBERED).then_some(EndCode(back))
}

fn distance(from: FileOffset, to: FileOffset) -> Option<u32> {
    u32::try_from(to.to_bits().checked_sub(from.to_bits())?).ok()
}

fn split_halves(number: u64) -> [u32; 2] {
    [number as u32, (number >> 32) as u32]
}

fn join_halves([low, high]: [u32; 2]) -> u64 {
    u64::from(high) << 32 | u64::from(low)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// Offsets close to each other and to the 32-bit limit, packet numbers, and spool offsets.
    fn place() -> impl Strategy<Value = FileOffset> {
        let near = prop_oneof![0..300_u64, u64::from(u32::MAX) - 2..u64::from(u32::MAX) + 300];
        prop_oneof![
            (0..2_usize, near).prop_map(|(file, offset)| FileOffset::new(file, offset)),
            (0..9_u64).prop_map(FileOffset::numbered),
            any::<u32>().prop_map(|offset| FileOffset::derived(offset.into())),
        ]
    }

    fn extent() -> impl Strategy<Value = Extent> {
        let number = || prop_oneof![0..9_u32, Just(u32::MAX)];
        let time = || prop_oneof![0..3_i64, Just(i64::MAX), Just(i64::MIN), any::<i64>()];
        let numbers = (1..9_u32, number(), number(), number());
        (place(), place(), time(), time(), numbers).prop_map(|(place, last, time, other, n)| {
            Extent {
                place,
                last,
                time,
                last_time: if n.3 < 5 { time } else { other },
                size: n.0,
                captured: if n.3 < 4 { n.0 } else { n.1 },
                packet: n.2.into(),
                seq: n.3,
                is_end_lost: n.3 > 6,
                is_unfinished: n.3 == 5 && n.0 != n.1,
                is_masked: n.2 == 3,
            }
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 2000, failure_persistence: None, ..Default::default() })]

        #[test]
        fn extents_round_trip(extents in prop::collection::vec(extent(), 1..5)) {
            let mut packer = ExtentPacker::default();
            let packed: Vec<_> = extents.iter().map(|extent| packer.pack(extent)).collect();
            for (extent, packed) in extents.iter().zip(&packed) {
                prop_assert_eq!(&packer.unpack(packed), extent);
            }
        }
    }

    #[test]
    fn packet_numbers_continue_beyond_32_bits() {
        let mut packer = ExtentPacker::default();
        packer.discard_before(0, 3 << 32);
        for packet in [(3 << 32) - 5, (3 << 32) + 5] {
            let packed = packer.pack(&Extent { packet, ..Extent::default() });
            assert_eq!(packer.unpack(&packed).packet, packet);
        }
    }

    #[test]
    fn a_complete_single_packet_message_needs_no_overflow_entry() {
        let mut packer = ExtentPacker::default();
        let mut extent = Extent {
            place: FileOffset::new(1, 166),
            last: FileOffset::new(1, 100),
            size: 9,
            captured: 9,
            packet: 3,
            ..Extent::default()
        };
        packer.pack(&extent);
        extent.last = FileOffset::numbered(3);
        packer.pack(&extent);
        assert_eq!(packer.overflows.len(), 0);
        extent.captured = 8;
        packer.pack(&extent);
        assert_eq!(packer.overflows.len(), 2);
    }
}
