//! Reads the TCP segments of a capture again, with the addresses that the index has for them.

use std::{collections::VecDeque, iter};

use crate::source::session::{Session, packet_scan::PacketScan, retrieve::AddressRestorer};
use crate::traffic::capture::Packet;
use crate::traffic::net::{Ends, Segment, SegmentParser};

/// A segment of the original capture.
pub(crate) struct Original<'a> {
    /// The packet that was read last. The payload of an IP fragment may be in an earlier one.
    pub(crate) packet: Packet<'a>,
    pub(crate) segment: Segment,
    /// The addresses in the packet, which may be translated ones.
    pub(crate) captured_ends: Ends,
    /// The packet in which it was already captured on the other side of address translation.
    pub(crate) first_copy: Option<u64>,
    /// For an IP fragment, the fragment with the TCP header.
    pub(crate) first_fragment: Option<Segment>,
}

/// One pass over a capture, which must see all of its packets.
pub(crate) struct SegmentScan<'s> {
    session: &'s Session,
    parser: SegmentParser,
    addresses: AddressRestorer,
}

impl<'s> SegmentScan<'s> {
    pub(crate) fn new(session: &'s Session) -> SegmentScan<'s> {
        let addresses = session.nat_aliases.restorer();
        SegmentScan { session, parser: SegmentParser::new(), addresses }
    }

    /// The segments on the analysed ports that `packet` holds or completes.
    pub(crate) fn read(&mut self, packet: Packet<'s>) -> impl Iterator<Item = Original<'s>> {
        let (session, parser, addresses) = (self.session, &mut self.parser, &mut self.addresses);
        let first = parser.read(&packet);
        let first_fragment = parser.first_fragment(&packet);
        first
            .into_iter()
            .chain(iter::from_fn(|| parser.released()))
            .filter(|segment| segment.matches_ports(session.ports()))
            .map(move |mut segment| {
                let captured_ends = segment.ends();
                let first_copy = addresses.restore(session.capture(), &mut segment);
                Original { packet, segment, captured_ends, first_copy, first_fragment }
            })
    }
}

pub(crate) fn segments<'s>(
    session: &'s Session,
    scan: PacketScan<'s>,
    stop: &dyn Fn() -> bool,
) -> impl Iterator<Item = Original<'s>> {
    let mut segments = SegmentScan::new(session);
    let mut packets = scan.packets().take_while(move |_| !stop());
    let mut pending = VecDeque::new();
    iter::from_fn(move || {
        while pending.is_empty() {
            pending.extend(segments.read(packets.next()?));
        }
        pending.pop_front()
    })
}
