//! Finding the pair of ends that a segment is sent between.
//!
//! That needs nothing of what is known of connections, so it can be done by whoever reads the packets,
//! while they are in the cache of that processor.

use std::hash::Hash;
use std::net::IpAddr;

use foldhash::HashMap;

use super::{Both, End, Endpoint};
use crate::net::{Flags, Segment};

/// The numbers of pairs of ends. The tables are seeded at random, so that nobody can make a capture
/// whose connections all collide.
#[derive(Debug, Default)]
pub struct Pairs {
    /// Apart, since address and port are one word then.
    v4: HashMap<(u64, u64), u32>,
    v6: HashMap<([u64; 3], [u64; 3]), u32>,
}

/// One end of a pair.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sender {
    /// Counts from 0; [`UNNUMBERED`] before a segment has opened a connection.
    pub(super) pair: u32,
    pub(super) from: End,
}

/// No list of pairs is so long.
pub(super) const UNNUMBERED: u32 = u32::MAX;

impl Pairs {
    /// Who has sent each of the next segments of a capture.
    #[inline(never)]
    pub fn senders(&mut self, segments: &[Segment]) -> Vec<Sender> {
        // A connection mostly has several in a row, and is looked up once for those. Until then a
        // sender has the index of its key.
        let mut keys = Vec::with_capacity(segments.len());
        let keyed = |segment| {
            let Some((key, from)) = v4_key(segment) else {
                return Sender {
                    pair: UNNUMBERED,
                    from: End::A,
                };
            };
            if keys.last() != Some(&key) {
                keys.push(key);
            }
            let pair = keys.len() as u32 - 1;
            Sender { pair, from }
        };
        let mut senders: Vec<Sender> = segments.iter().map(keyed).collect();
        // In a loop that does nothing else the processor waits for many entries at once.
        let pairs = Vec::from_iter(keys.iter().map(|key| self.v4.get(key).copied()));
        for (sender, segment) in senders.iter_mut().zip(segments) {
            match pairs.get(sender.pair as usize) {
                Some(&Some(pair)) => sender.pair = pair,
                _ => *sender = self.sender(segment),
            }
        }
        senders
    }

    /// Who has sent any segment.
    #[inline(never)]
    pub fn sender(&mut self, segment: &Segment) -> Sender {
        let next = (self.v4.len() + self.v6.len()) as u32;
        let next = may_open(segment).then_some(next);
        match v4_key(segment) {
            Some(key) => sender_in(&mut self.v4, key, next),
            None => sender_in(&mut self.v6, v6_key(segment), next),
        }
    }
}

/// A pair that is new gets the `next` number, if there is one.
fn sender_in<K: Eq + Hash>(
    pairs: &mut HashMap<K, u32>,
    (key, from): (K, End),
    next: Option<u32>,
) -> Sender {
    let pair = match (pairs.get(&key), next) {
        (Some(&known), _) => known,
        (None, Some(next)) => *pairs.entry(key).or_insert(next),
        (None, None) => UNNUMBERED,
    };
    Sender { pair, from }
}

/// Only the first word of a connection or payload makes one known: what else comes are echoes of one
/// that is over.
pub(super) fn may_open(segment: &Segment) -> bool {
    segment.flags.has(Flags::SYN) || segment.payload.len > 0 || segment.missing > 0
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
