//! What a packet of a cooked capture says of its way through the host.

use etherparse::ip_number;

use super::link::{self, LINUX_SLL, LINUX_SLL2};
use crate::capture::Packet;

/// Where a host has seen a packet, and what the packet is known by in other places.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hop {
    pub stage: Stage,
    pub marks: Marks,
}

/// The packet types of a cooked header, in the order in which a forwarded packet has them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Received at the port of a bridge (PACKET_OTHERHOST).
    OtherHost,
    /// Received (PACKET_HOST).
    Host,
    /// Sent (PACKET_OUTGOING).
    Outgoing,
}

/// What translation of addresses leaves alone, beside the sequence numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// The identification of IPv4, or the end of the flow label of IPv6.
    id: [u8; 2],
    window: [u8; 2],
    /// As it is behind the host.
    hop_limit: u8,
}

impl Hop {
    /// `None` unless the capture is cooked and TCP follows the first IP header: what is in a tunnel is
    /// captured outside of it too.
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
        let ip = packet
            .bytes
            .get(link::usual_ip(packet.link, packet.bytes)?..)?;
        let header = ip.first_chunk::<10>()?;
        let v4_len = usize::from(header[0] & 0x0f) * 4;
        let (id, hop_limit, protocol, tcp_at) = match header[0] >> 4 {
            4 => ([header[4], header[5]], header[8], header[9], v4_len),
            _ => ([header[2], header[3]], header[7], header[6], 40),
        };
        let marks = Marks {
            id,
            window: *ip.get(tcp_at + 14..)?.first_chunk()?,
            hop_limit: hop_limit.checked_sub(u8::from(stage != Stage::Outgoing))?,
        };
        (protocol == ip_number::TCP.0).then_some(Hop { stage, marks })
    }
}
