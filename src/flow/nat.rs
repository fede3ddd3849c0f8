//! Copies of a packet before and behind network address translation (RFC 3022).
//!
//! A host of containers forwards packets with other addresses or ports than they came with, and a
//! capture on `any` has all of them. What comes in are segments with their senders; what goes out are
//! the same, under the ends by which their connection was known first.
//!
//! Two pairs of ends are one connection if a packet with the same numbers and [`Marks`] is seen with
//! one at one [`Stage`] and with the other at another. A proxy sends packets of its own, and is never
//! taken for this.
//!
//! Invariant: a pair that has carried payload joins no other, which would tear its streams. Where
//! the proof comes too late a connection is there twice, and nothing is lost.

use super::limits::NEAR;
use super::{Both, End, Endpoint, Sender, key};
use crate::net::{Ends, Flags, Hop, Marks, Segment, Stage};

/// Packets that are remembered: a host sends one on before it has looked at many others.
const RECENT: usize = 256;

/// Undoes translation; one of them sees all segments of a walk.
#[derive(Debug, Default)]
pub struct Nat {
    /// By their numbers; empty until a packet tells of its way.
    pairs: Vec<Pair>,
    /// At the places that their sequence numbers lead to.
    recent: Vec<Copies>,
    n_connections: u64,
    /// Those that nobody has asked for yet.
    translations: Vec<Translation>,
}

/// Ends that count as others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Translation {
    /// The packet that has shown it.
    pub packet: u64,
    pub alias: Ends,
    pub original: Ends,
}

/// The last connection between two ends.
#[derive(Clone, Debug, Default)]
struct Pair {
    /// Counts connections from 1, as they are first seen.
    nth: u64,
    ends: Both<Endpoint>,
    /// Sequence number of the SYN that has asked for it.
    syn: Option<u32>,
    /// Where each direction was last heard to be.
    seqs: Both<Option<u32>>,
    has_payload: bool,
    /// Another one has packets that are just the same, as in captures that a program has made up.
    has_twin: bool,
    /// Whom its end A counts as, and in which connection of that pair.
    original: Option<(Sender, u64)>,
}

/// The copies of one packet.
#[derive(Clone, Copy, Debug, Default)]
struct Copies {
    /// Sequence number, acknowledgment number and marks.
    key: (u32, u32, Marks),
    /// Number of the first.
    packet: u64,
    /// By [`Stage`].
    senders: [Option<Sender>; 3],
}

impl Nat {
    /// Whether segments without a [`Hop`] may be left out.
    pub fn is_idle(&self) -> bool {
        self.pairs.is_empty()
    }

    /// What was found out since this was last asked.
    pub fn take_translations(&mut self) -> Vec<Translation> {
        std::mem::take(&mut self.translations)
    }

    /// Gives a segment the ends and the sender that it counts under. If its packet was there before
    /// with other ends, returns the number of the first copy.
    #[inline]
    pub fn undo(
        &mut self,
        segment: &mut Segment,
        sender: &mut Sender,
        hop: Option<Hop>,
    ) -> Option<u64> {
        if sender.pair == key::UNNUMBERED || hop.is_none() && self.is_idle() {
            return None;
        }
        self.follow(segment, *sender);
        let first = hop.and_then(|hop| self.compare(segment, *sender, hop));
        let has_payload = segment.payload.len > 0 || segment.missing > 0;
        self.pair_mut(*sender)?.has_payload |= has_payload;
        if let Some(original) = self.original(*sender) {
            self.pair_mut(original)?.has_payload |= has_payload;
            (segment.source, segment.destination) = self.ends(original)?;
            *sender = original;
        }
        first
    }

    /// Notes where a connection is; what was known of one before it on the same ports is forgotten.
    fn follow(&mut self, segment: &Segment, Sender { pair, from }: Sender) -> Option<()> {
        if self.pairs.len() <= pair as usize {
            self.pairs.resize(pair as usize + 1, Pair::default());
            self.recent.resize(RECENT, Copies::default());
        }
        let pair = self.pairs.get_mut(pair as usize)?;
        let ack = segment.flags.has(Flags::ACK).then_some(segment.ack);
        let syn = (segment.flags.has(Flags::SYN) && ack.is_none()).then_some(segment.seq);
        let is_near = |end: End, seq: u32| {
            let last = pair.seqs.of(end);
            last.is_some_and(|last| (seq.wrapping_sub(last) as i32).unsigned_abs() <= NEAR)
        };
        let goes_on = match pair.syn.zip(syn) {
            Some((before, now)) => before == now,
            None => is_near(from, segment.seq) || ack.is_some_and(|ack| is_near(from.other(), ack)),
        };
        if !goes_on {
            key::may_open(segment).then_some(())?;
            self.n_connections += 1;
            *pair = Pair {
                nth: self.n_connections,
                ends: key::ends(segment.source, segment.destination, from),
                syn,
                ..Pair::default()
            };
        }
        *pair.seqs.of_mut(from) = Some(segment.seq);
        let peer = pair.seqs.of_mut(from.other());
        *peer = ack.or(*peer);
        Some(())
    }

    /// Holds a packet against those before it; returns what [`Nat::undo`] does.
    fn compare(&mut self, segment: &Segment, sender: Sender, hop: Hop) -> Option<u64> {
        let (key, packet) = (
            (segment.seq, segment.ack, hop.marks),
            segment.payload.packet,
        );
        let copies = self
            .recent
            .get_mut(segment.seq.wrapping_add(segment.ack) as usize % RECENT)?;
        let is_first = copies.key != key;
        if is_first {
            *copies = Copies {
                key,
                packet,
                senders: [None; 3],
            };
        }
        let earlier = *copies
            .senders
            .get_mut(hop.stage as usize)?
            .get_or_insert(sender);
        if is_first {
            return None;
        }
        let copies = *copies;
        // A bridge may translate between two interfaces that both send.
        if earlier.pair != sender.pair && hop.stage != Stage::Outgoing {
            self.pair_mut(earlier)?.has_twin = true;
            self.pair_mut(sender)?.has_twin = true;
        }
        let mut others = copies.senders.into_iter().flatten();
        let other = others.find(|other| other.pair != sender.pair && earlier == sender)?;
        self.join([sender, other], packet)?;
        Some(copies.packet)
    }

    /// Lets the younger of two senders of one packet count as the other; `None` if it is too late.
    fn join(&mut self, both: [Sender; 2], packet: u64) -> Option<()> {
        let [mut alias, mut original] = both.map(|sender| self.original(sender).unwrap_or(sender));
        if alias.pair == original.pair {
            return Some(());
        }
        let (one, other) = (self.pair(alias)?, self.pair(original)?);
        if one.has_twin || other.has_twin || one.has_payload && other.has_payload {
            return None;
        }
        if one.has_payload || !other.has_payload && one.nth < other.nth {
            (alias, original) = (original, alias);
        }
        self.pair_mut(alias)?.original =
            Some((turned(original, alias.from), self.pair(original)?.nth));
        // It may have counted as one that is gone.
        self.pair_mut(original)?.original = None;
        self.translations.push(Translation {
            packet,
            alias: self.ends(alias)?,
            original: self.ends(original)?,
        });
        Some(())
    }

    /// Whom a sender counts as, if that is another.
    fn original(&self, sender: Sender) -> Option<Sender> {
        let pair = self.pair(sender)?;
        let (of_a, nth) = pair.original?;
        let original = self.pair(of_a)?;
        let holds = original.nth == nth && original.original.is_none() && !pair.has_twin;
        holds.then_some(turned(of_a, sender.from))
    }

    fn ends(&self, sender: Sender) -> Option<Ends> {
        let ends = &self.pair(sender)?.ends;
        Some((*ends.of(sender.from), *ends.of(sender.from.other())))
    }

    fn pair(&self, sender: Sender) -> Option<&Pair> {
        self.pairs.get(sender.pair as usize)
    }

    fn pair_mut(&mut self, sender: Sender) -> Option<&mut Pair> {
        self.pairs.get_mut(sender.pair as usize)
    }
}

/// The sender itself for end A, and its peer for B.
fn turned(mut sender: Sender, end: End) -> Sender {
    if end == End::B {
        sender.from = sender.from.other();
    }
    sender
}
