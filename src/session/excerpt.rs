//! The packets of some exchanges, for a smaller capture.
//!
//! What comes in are exchanges; what goes out are their packets as a capture file. To the packets
//! that hold bytes of their messages come those without which these could not be read: fragments
//! that explain others, and of TLS all of the connection, since its records can only be decrypted one
//! after the other. What opens or ends a connection comes along where the first or the last bytes
//! do: elsewhere it would say that bytes are missing, and what is missing is not of the exchanges.
//! Of a packet whose addresses were translated all copies come, which show that they are one.
//! Packets without data are left out otherwise.

use std::{
    collections::{BTreeMap, HashMap, HashSet, VecDeque},
    io,
};

use crate::{
    capture::{Capture, Packet, Step, Survey, Walk, Writer},
    flow::{Nat, Pairs},
    net::{Endpoint, Ends, Flags, Hop, Reader, Segment},
};

use super::{Direction, Exchange, Index, Kind, Message, Session, keyring::TLS_KEY_LOG};

/// Packets that may wait for one that explains them: as many as `net` remembers fragments of.
const WAITING: usize = 256;

/// Packets that were chosen.
#[derive(Debug)]
pub struct Excerpt<'s> {
    capture: &'s Capture,
    numbers: HashSet<u64>,
    survey: Survey,
    /// Whether some of its connections are TLS that was decrypted.
    is_decrypted: bool,
    /// What the key log that was named has of them.
    key_log: Vec<u8>,
    /// Connections that are written in full.
    whole: HashSet<Ends>,
    /// The written payloads of each direction, as lengths by sequence number.
    payloads: HashMap<Ends, BTreeMap<u32, u32>>,
}

/// What of the capture is wanted.
#[derive(Default)]
struct Wanted {
    packets: HashSet<u64>,
    /// Connections of which all packets are.
    whole: HashSet<(Endpoint, Endpoint)>,
}

impl<'s> Excerpt<'s> {
    /// The packets of these exchanges.
    pub fn new(session: &'s Session, exchanges: impl Iterator<Item = Exchange>) -> Excerpt<'s> {
        let mut wanted = Wanted::default();
        let mut is_decrypted = false;
        let mut randoms = HashSet::new();
        let index = session.index();
        for exchange in exchanges {
            let Some(connection) = index.connection(exchange.connection) else {
                continue;
            };
            let ends = (connection.client, connection.server);
            randoms.extend(index.client_random(exchange.connection));
            // Which mechanism a raw token is of was said before it.
            if connection.tls.is_some() || exchange.kind == Kind::SaslToken {
                is_decrypted |= connection.tls.is_some_and(|tls| tls.is_decrypted);
                wanted.whole.insert(ends);
                continue;
            }
            for direction in [Direction::Request, Direction::Response] {
                let message = exchange.message(direction);
                let origins = message.map(|message| session.bytes(message).origins);
                let origins = origins.into_iter().flatten();
                wanted.packets.extend(origins.map(|origin| origin.packet));
            }
        }
        drop(index);
        let capture = session.capture();
        let key_log = session.options.keylog.as_ref();
        let mut excerpt = Excerpt {
            capture,
            numbers: HashSet::new(),
            survey: Survey::default(),
            is_decrypted,
            key_log: key_log.map_or_else(Vec::new, |log| log.lines_of(&randoms)),
            whole: wanted.whole.clone(),
            payloads: HashMap::new(),
        };
        excerpt.choose(&wanted, &session.options.ports);
        excerpt
    }

    /// Number of packets.
    pub fn len(&self) -> usize {
        self.numbers.len()
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.numbers.is_empty()
    }

    /// Whether it can be read only with secrets that are at hand.
    pub fn needs_secrets(&self) -> bool {
        self.is_decrypted && !self.secrets().is_empty()
    }

    /// Writes the packets in the order of the inputs.
    ///
    /// # Errors
    /// What writing returns.
    pub fn write(&self, out: impl io::Write, secrets: CarriedSecrets) -> io::Result<()> {
        let secrets = match secrets {
            CarriedSecrets::Keep => self.secrets(),
            CarriedSecrets::LeaveOut => Vec::new(),
        };
        let mut writer = Writer::new(out, self.survey.clone(), &secrets)?;
        for packet in packets(self.capture) {
            if self.numbers.contains(&packet.number) {
                writer.packet(&packet)?;
            }
        }
        writer.finish()
    }

    /// The exchanges other than `selected` that have bytes in the chosen packets.
    pub(crate) fn unselected(&self, index: &Index, selected: &[Exchange]) -> Vec<Exchange> {
        let numbers: HashSet<u32> = selected.iter().map(|exchange| exchange.n).collect();
        let connections: HashSet<u32> = selected
            .iter()
            .map(|exchange| exchange.connection)
            .collect();
        let is_written = |exchange: &Exchange| {
            let connection = index.connection(exchange.connection);
            let mut messages = exchange.request.iter().chain(&exchange.response);
            connection.is_some_and(|it| self.whole.contains(&(it.client, it.server)))
                || connections.contains(&exchange.connection)
                    && messages.any(|message| self.overlaps(message))
        };
        let others = index
            .exchanges()
            .filter(|exchange| !numbers.contains(&exchange.n));
        others.filter(is_written).collect()
    }

    fn overlaps(&self, message: &Message) -> bool {
        let Some(payloads) = self.payloads.get(&(message.source, message.destination)) else {
            return false;
        };
        // Sequence numbers wrap around, so the neighbours do too.
        let before = payloads
            .range(..=message.seq)
            .next_back()
            .or(payloads.last_key_value());
        let after = payloads
            .range(message.seq..)
            .next()
            .or(payloads.first_key_value());
        before.is_some_and(|(&seq, &len)| message.seq.wrapping_sub(seq) < len)
            || after.is_some_and(|(&seq, _)| seq.wrapping_sub(message.seq) < message.size)
    }

    fn note_payload(&mut self, segment: &Segment) {
        if segment.payload.len > 0 {
            let payloads = self.payloads.entry(segment.ends()).or_default();
            let len = payloads.entry(segment.seq).or_default();
            *len = segment.payload.len.max(*len);
        }
    }

    /// Those that the inputs carry, and those of the key log that are of its connections.
    fn secrets(&self) -> Vec<(u32, &[u8])> {
        let secrets = self.capture.secrets().into_iter();
        secrets
            .filter(|secret| self.is_decrypted && secret.kind == TLS_KEY_LOG)
            .map(|secret| {
                let bytes = self.capture.bytes(secret.place, secret.len as usize);
                (secret.kind, bytes)
            })
            .chain(
                Some((TLS_KEY_LOG, self.key_log.as_slice()))
                    .filter(|(_, lines)| self.is_decrypted && !lines.is_empty()),
            )
            .collect()
    }

    /// Goes through the packets once, to see which are wanted.
    fn choose(&mut self, wanted: &Wanted, ports: &[u16]) {
        let (mut pairs, mut nat, mut copies) = (Pairs::default(), Nat::default(), Vec::new());
        let mut reader = Reader::new();
        let mut recent: VecDeque<Packet<'_>> = VecDeque::new();
        let mut streams: HashMap<(Endpoint, Endpoint), Stream<'_>> = HashMap::new();
        for packet in packets(self.capture) {
            if recent.len() == WAITING {
                recent.pop_front();
            }
            recent.push_back(packet);
            let mut next = reader.read(&packet);
            while let Some(mut segment) = next {
                if segment.is_at(ports) {
                    let mut sender = pairs.sender(&segment);
                    let first = nat.undo(&mut segment, &mut sender, Hop::of(&packet));
                    copies.extend(first.map(|first| [first, packet.number]));
                }
                let stream = streams
                    .entry((segment.source, segment.destination))
                    .or_default();
                let first = segment.seq.wrapping_add(1);
                // The first copy has the addresses that the connection is listed with.
                let is_copy =
                    !stream.has_data && stream.opening.is_some_and(|(_, seq)| seq == first);
                if segment.flags.has(Flags::SYN) && !is_copy {
                    stream.opening = Some((packet, first));
                }
                if wanted.takes(&segment) {
                    self.keep(&packet);
                    self.note_payload(&segment);
                    self.keep_fragments(&packet, &segment, &recent);
                    stream.end = Some(segment.seq.wrapping_add(segment.payload.len));
                    let opening = stream.opening.filter(|&(_, first)| first == segment.seq);
                    if let Some((opening, _)) = opening {
                        self.keep(&opening);
                        stream.is_opened = true;
                    }
                } else if stream.is_ended_by(&segment) {
                    self.keep(&packet);
                }
                stream.notice(&segment, packet);
                next = reader.released();
            }
        }
        // That a broker answers nothing to the first request shows in how it opens and closes.
        for (&(source, destination), stream) in &streams {
            let other = streams.get(&(destination, source));
            if !stream.has_data && other.is_some_and(|other| other.is_opened) {
                let opening = stream.opening.map(|(packet, _)| packet);
                let packets = [opening, stream.ending].into_iter().flatten();
                packets.for_each(|packet| self.keep(&packet));
            }
        }
        self.keep_copies(copies);
    }

    /// Keeps all copies of each packet of which one is kept; `copies` has each behind the first.
    fn keep_copies(&mut self, mut copies: Vec<[u64; 2]>) {
        let is_kept = |both: &&[u64; 2]| both.iter().any(|number| self.numbers.contains(number));
        let firsts: HashSet<u64> = copies
            .iter()
            .filter(is_kept)
            .map(|&[first, _]| first)
            .collect();
        copies.retain(|[first, _]| firsts.contains(first));
        let wanted: HashSet<u64> = copies.into_iter().flatten().collect();
        let found = packets(self.capture).filter(|packet| wanted.contains(&packet.number));
        found
            .take(wanted.len())
            .for_each(|packet| self.keep(&packet));
    }

    /// A fragment is explained by another, and may have come before it.
    fn keep_fragments(
        &mut self,
        packet: &Packet<'_>,
        segment: &Segment,
        recent: &VecDeque<Packet<'_>>,
    ) {
        let piece = segment.payload;
        if piece.packet == packet.number && piece.record == packet.record {
            return;
        }
        let others = recent
            .iter()
            .filter(|other| other.number == piece.packet || other.record == piece.record);
        others.for_each(|other| self.keep(other));
    }

    fn keep(&mut self, packet: &Packet<'_>) {
        if self.numbers.insert(packet.number) {
            self.survey.see(packet);
        }
    }
}

/// Whether secrets that are at hand go into an excerpt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CarriedSecrets {
    Keep,
    LeaveOut,
}

impl Wanted {
    fn takes(&self, segment: &Segment) -> bool {
        let (one, other) = (segment.source, segment.destination);
        self.packets.contains(&segment.payload.packet)
            || self.whole.contains(&(one, other))
            || self.whole.contains(&(other, one))
    }
}

/// What one end of a connection sends, as far as it is known.
#[derive(Default)]
struct Stream<'a> {
    /// The packet that opens it, and the sequence number of its first byte.
    opening: Option<(Packet<'a>, u32)>,
    /// Whether that packet is wanted.
    is_opened: bool,
    /// The sequence number behind the last byte that is wanted.
    end: Option<u32>,
    /// Whether it has any bytes.
    has_data: bool,
    /// The packet that ends it.
    ending: Option<Packet<'a>>,
}

impl<'a> Stream<'a> {
    /// Whether a segment ends it right behind what is wanted.
    fn is_ended_by(&self, segment: &Segment) -> bool {
        is_end(segment) && segment.payload.len == 0 && self.end == Some(segment.seq)
    }

    fn notice(&mut self, segment: &Segment, packet: Packet<'a>) {
        self.has_data |= segment.payload.len > 0 || segment.missing > 0;
        if is_end(segment) {
            self.ending = Some(packet);
        }
    }
}

fn is_end(segment: &Segment) -> bool {
    segment.flags.has(Flags::FIN) || segment.flags.has(Flags::RST)
}

/// All packets of a capture that does not grow any more.
pub(super) fn packets(capture: &Capture) -> impl Iterator<Item = Packet<'_>> {
    let mut walk = Walk::new();
    std::iter::from_fn(move || match walk.next(capture) {
        Step::Packet(packet) => Some(packet),
        Step::Pending | Step::End => None,
    })
}
