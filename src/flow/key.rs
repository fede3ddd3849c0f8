//! Finding the connection of a segment.

use std::net::IpAddr;

use foldhash::HashMap;

use super::{Both, End, Endpoint, FlowId};
use crate::net::Segment;

/// The last connection between any two ends. The tables are seeded at random, so that nobody can make
/// a capture whose connections all collide.
#[derive(Debug, Default)]
pub(super) struct Current {
    /// Apart, since address and port are one word then.
    v4: HashMap<(u64, u64), FlowId>,
    v6: HashMap<([u64; 3], [u64; 3]), FlowId>,
}

impl Current {
    /// The connection between the ends of a segment, and which of them has sent it.
    #[inline(always)]
    pub(super) fn of(&self, segment: &Segment) -> (Option<FlowId>, End) {
        match v4_key(segment) {
            Some((key, from)) => (self.v4.get(&key).copied(), from),
            None => {
                let (key, from) = v6_key(segment);
                (self.v6.get(&key).copied(), from)
            }
        }
    }

    /// The same of some segments. A connection mostly has several in a row, and is looked up once for
    /// those.
    #[inline(never)]
    pub(super) fn of_all(&self, segments: &[Segment]) -> Vec<(Option<FlowId>, End)> {
        let (mut last_key, mut id) = (None, None);
        let of = move |segment| {
            let Some((key, from)) = v4_key(segment) else {
                return self.of(segment);
            };
            if last_key.replace(key) != Some(key) {
                id = self.v4.get(&key).copied();
            }
            (id, from)
        };
        segments.iter().map(of).collect()
    }

    /// From now on segments between these ends are of `id`.
    pub(super) fn set(&mut self, segment: &Segment, id: FlowId) {
        match v4_key(segment) {
            Some((key, _)) => self.v4.insert(key, id),
            None => self.v6.insert(v6_key(segment).0, id),
        };
    }
}

#[inline(always)]
fn v4_key(segment: &Segment) -> Option<((u64, u64), End)> {
    let word = |end: &Endpoint| match end.addr {
        IpAddr::V4(addr) => Some(u64::from(addr.to_bits()) << 16 | u64::from(end.port)),
        IpAddr::V6(_) => None,
    };
    Some(ordered(word(&segment.source)?, word(&segment.destination)?))
}

fn v6_key(segment: &Segment) -> (([u64; 3], [u64; 3]), End) {
    let words = |end: &Endpoint| {
        let addr = match end.addr {
            IpAddr::V4(addr) => addr.to_ipv6_mapped().to_bits(),
            IpAddr::V6(addr) => addr.to_bits(),
        };
        [(addr >> 64) as u64, addr as u64, end.port.into()]
    };
    ordered(words(&segment.source), words(&segment.destination))
}

/// Two ends in an order that both directions share, and which of them is `source`.
fn ordered<T: Ord>(source: T, destination: T) -> ((T, T), End) {
    match source <= destination {
        true => ((source, destination), End::A),
        false => ((destination, source), End::B),
    }
}

/// The ends in the order of the key.
#[inline]
pub(super) fn ends(source: Endpoint, destination: Endpoint, from: End) -> Both<Endpoint> {
    match from {
        End::A => Both {
            a: source,
            b: destination,
        },
        End::B => Both {
            a: destination,
            b: source,
        },
    }
}
