//! Where a packet in a Linux cooked capture was seen on its way through the host.

use etherparse::{Ipv4HeaderSlice, Ipv6HeaderSlice, ip_number};

use super::dissect::link::{self, LINUX_SLL, LINUX_SLL2};
use crate::traffic::capture::Packet;

/// Offset of the window field in a TCP header.
const WINDOW_AT: usize = 14;

/// One sighting of a packet, with the fields that identify the same packet at other stages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hop {
    pub stage: Stage,
    pub marks: Fingerprint,
}

/// The packet type of a cooked header, in the order in which a forwarded packet passes them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Received on a bridge port (PACKET_OTHERHOST).
    OtherHost,
    /// Received (PACKET_HOST).
    Host,
    /// Sent (PACKET_OUTGOING).
    Outgoing,
}

/// Header fields that address translation preserves, besides the sequence numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Fingerprint {
    /// The IPv4 identification, or the low bits of the IPv6 flow label.
    id: u16,
    window: [u8; 2],
    /// The TTL or hop limit after forwarding.
    hop_limit: u8,
}

impl Hop {
    /// `None` unless the capture is cooked and TCP directly follows the first IP header. Tunnelled
    /// packets are captured outside the tunnel as well.
    #[inline(always)]
    pub fn of(packet: &Packet<'_>) -> Option<Hop> {
        let packet_type = match packet.link {
            LINUX_SLL => packet.bytes.get(1)?,
            LINUX_SLL2 => packet.bytes.get(10)?,
            _ => return None,
        };
        let stage = match packet_type {
            0 => Stage::Host,
            3 => Stage::OtherHost,
            4 => Stage::Outgoing,
            _ => return None,
        };
        let ip = packet.bytes.get(link::plain_ip_offset(packet.link, packet.bytes)?..)?;
        let (id, hop_limit, protocol, header) = match Ipv4HeaderSlice::from_slice(ip) {
            Ok(v4) => (v4.identification(), v4.ttl(), v4.protocol(), v4.slice()),
            Err(_) => {
                let v6 = Ipv6HeaderSlice::from_slice(ip).ok()?;
                let id = v6.flow_label().value() as u16;
                (id, v6.hop_limit(), v6.next_header(), v6.slice())
            }
        };
        let marks = Fingerprint {
            id,
            // Not parsed as a TCP header: in a fragment these are payload bytes, which serve as
            // well.
            window: *ip.get(header.len() + WINDOW_AT..)?.first_chunk()?,
            hop_limit: hop_limit.checked_sub(u8::from(stage != Stage::Outgoing))?,
        };
        (protocol == ip_number::TCP).then_some(Hop { stage, marks })
    }
}
