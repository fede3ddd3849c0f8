//! Writes the packets of selected exchanges as a smaller capture.
//!
//! Besides the packets that carry the messages, an excerpt includes:
//!
//! - the IP fragments needed to parse them;
//! - the entire connection for TLS, whose records can only be decrypted in sequence;
//! - a SYN, FIN or RST that is adjacent to the selected bytes (any other would imply a gap);
//! - all NAT copies of a packet, which are the evidence for the translation.
//!
//! Other packets without payload are omitted, unless their connection is asked for.
//!
//! Unless secrets are shown, secrets and unselected messages are masked in place, and no TLS keys are
//! embedded.

mod masks;
mod message_mask;
mod packet_set;
mod patch;
mod write;

pub(crate) use write::Changes;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    net::IpAddr,
    ops::RangeInclusive,
};

use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};

use crate::message::tree::Secrecy;
use crate::traffic::capture::{Packet, WriterProfile};
use crate::traffic::net::{Endpoint, Ends, Flags, Segment};

use super::{
    Direction, Exchange, Index, Kind, Message, Session,
    packet_scan::{PacketScan, WriteOptions},
    rewrite::segments::{Original, SegmentScan},
    tls::key_log_for,
};
use masks::Presence;
use packet_set::PacketSet;

/// Recent packets searched for related IP fragments; matches the fragment limit of `net`.
const MAX_RECENT_PACKETS: usize = 256;

/// The period of a connection that is written in full.
const ALWAYS: RangeInclusive<i64> = i64::MIN..=i64::MAX;

/// A selection of packets from a capture.
pub(crate) struct Excerpt<'s> {
    session: &'s Session,
    scan: PacketScan<'s>,
    numbers: PacketSet,
    survey: WriterProfile,
    /// The time of the last packet.
    end: i64,
    /// The addresses that send or receive the packets.
    hosts: BTreeSet<IpAddr>,
    selected: Selected,
    /// The key log for the selected connections that are decrypted.
    key_log: Vec<u8>,
    /// Connections that are written in full.
    full_connections: HashSet<Ends>,
    /// The written payloads of each direction of the other connections, as lengths by sequence
    /// number.
    payloads: HashMap<Ends, BTreeMap<u32, u32>>,
}

/// The exchanges that an excerpt is for.
#[derive(Default)]
struct Selected {
    exchanges: HashSet<u32>,
    /// For each connection, the number up to which all of its exchanges are selected.
    up_to: HashMap<u32, u32>,
}

/// The packets and connections to select.
struct Wanted {
    packets: PacketSet,
    /// Connections that are selected in full.
    full_connections: HashSet<(Endpoint, Endpoint)>,
    /// Connections that are selected during `period`.
    connections: HashSet<Ends>,
    period: RangeInclusive<i64>,
}

impl<'s> Excerpt<'s> {
    /// The packets of these exchanges, and all packets of these connections.
    pub(crate) fn new(
        session: &'s Session,
        exchanges: impl Iterator<Item = Exchange>,
        connections: impl Iterator<Item = u32>,
        options: WriteOptions<'_>,
    ) -> Excerpt<'s> {
        Excerpt::during(session, exchanges, connections, ALWAYS, options)
    }

    /// Like [`Excerpt::new`], with only those packets of `connections` that fall in `period`.
    pub(crate) fn during(
        session: &'s Session,
        exchanges: impl Iterator<Item = Exchange>,
        connections: impl Iterator<Item = u32>,
        period: RangeInclusive<i64>,
        options: WriteOptions<'_>,
    ) -> Excerpt<'s> {
        let mut selected =
            Selected { up_to: connections.map(|n| (n, u32::MAX)).collect(), ..Selected::default() };
        let connections = selected.up_to.keys();
        let connections = connections.filter_map(|&n| session.index().connection(n).copied());
        let mut wanted = Wanted {
            packets: PacketSet::default(),
            full_connections: HashSet::new(),
            connections: connections.map(|it| (it.client, it.server)).collect(),
            period,
        };
        if wanted.period == ALWAYS {
            wanted.full_connections = std::mem::take(&mut wanted.connections);
        }
        for exchange in exchanges.take_while(|_| !(options.stop)()) {
            // Lock for one exchange at a time, so that live input is still indexed.
            let Some(connection) = session.index().connection(exchange.connection).copied() else {
                continue;
            };
            let ends = (connection.client, connection.server);
            selected.add(&exchange);
            if connection.tls.is_some() || exchange.kind == Kind::SaslToken {
                wanted.full_connections.insert(ends);
            }
            if wanted.full_connections.contains(&ends) {
                continue;
            }
            for direction in [Direction::Request, Direction::Response] {
                let message = exchange.message(direction);
                let origins = message.map(|message| session.bytes(message).origins);
                for origin in origins.into_iter().flatten() {
                    wanted.packets.insert(origin.packet);
                }
            }
        }
        let mut excerpt = Excerpt {
            session,
            scan: PacketScan::new(session),
            numbers: PacketSet::default(),
            survey: WriterProfile::default().prefer(options.format),
            end: 0,
            hosts: BTreeSet::new(),
            selected,
            key_log: key_log(session, &wanted),
            full_connections: wanted.full_connections.clone(),
            payloads: HashMap::new(),
        };
        excerpt.select_packets(&wanted, options.stop);
        excerpt
    }

    /// Whether there are no packets.
    pub(crate) fn is_empty(&self) -> bool {
        self.numbers.is_empty()
    }

    /// Whether the excerpt needs TLS secrets to be read, and those secrets are available.
    pub(crate) fn needs_secrets(&self) -> bool {
        !self.key_log.is_empty()
    }

    /// The exchanges that can be read in the excerpt, although their numbers are not among the
    /// `wanted` ones.
    pub(crate) fn unwanted(
        &self,
        index: &Index,
        wanted: &[usize],
        secrecy: Secrecy,
    ) -> Vec<Exchange> {
        let is_readable = |exchange: &Exchange| match self.presence(exchange) {
            Presence::Selected => true,
            Presence::Incidental => {
                let connection = index.connection(exchange.connection);
                secrecy == Secrecy::Show || connection.is_some_and(|it| it.tls.is_some())
            }
            Presence::Absent => false,
        };
        let numbers = HashSet::from_iter(wanted);
        let others = index.exchanges().filter(|it| !numbers.contains(&(it.n as usize)));
        others.filter(is_readable).collect()
    }

    fn presence(&self, exchange: &Exchange) -> Presence {
        if !self.has_bytes_of(exchange) {
            Presence::Absent
        } else if self.selected.contains(exchange) {
            Presence::Selected
        } else {
            Presence::Incidental
        }
    }

    fn has_bytes_of(&self, exchange: &Exchange) -> bool {
        let mut messages = exchange.request.iter().chain(&exchange.response);
        messages.any(|message| {
            has_connection(&self.full_connections, (message.source, message.destination))
                || self.overlaps(message)
        })
    }

    fn overlaps(&self, message: &Message) -> bool {
        let Some(payloads) = self.payloads.get(&(message.source, message.destination)) else {
            return false;
        };
        // Sequence numbers wrap around, so the neighbours do too.
        let before = payloads.range(..=message.seq).next_back().or(payloads.last_key_value());
        let after = payloads.range(message.seq..).next().or(payloads.first_key_value());
        before.is_some_and(|(&seq, &len)| message.seq.wrapping_sub(seq) < len)
            || after.is_some_and(|(&seq, _)| seq.wrapping_sub(message.seq) < message.size)
    }

    fn record_payload(&mut self, segment: &Segment) {
        let payloads = self.payloads.entry(segment.ends()).or_default();
        // A shorter retransmission must not hide the payload that it lies in.
        match payloads.range_mut(..=segment.seq).next_back() {
            Some((&seq, len)) if segment.seq - seq < *len => {
                *len = (segment.seq - seq).saturating_add(segment.payload.len).max(*len);
            }
            _ => {
                payloads.insert(segment.seq, segment.payload.len);
            }
        }
    }

    /// Scans the capture once and selects the packets.
    fn select_packets(&mut self, wanted: &Wanted, stop: &dyn Fn() -> bool) {
        let (mut segments, mut copies) = (SegmentScan::new(self.session), Vec::new());
        let mut recent: VecDeque<Packet<'_>> = VecDeque::new();
        let mut streams: HashMap<(Endpoint, Endpoint), StreamState<'_>> = HashMap::new();
        for packet in self.scan.packets().take_while(|_| !stop()) {
            if recent.len() == MAX_RECENT_PACKETS {
                recent.pop_front();
            }
            recent.push_back(packet);
            for Original { segment, first_copy, .. } in segments.read(packet) {
                copies.extend(first_copy.map(|first| [first, packet.number]));
                let stream = streams.entry(segment.ends()).or_insert_with_key(|&ends| {
                    StreamState { period: wanted.period_of(ends), ..StreamState::default() }
                });
                let first = segment.seq.wrapping_add(1);
                // The connection is listed under the addresses of the first copy of the SYN.
                let is_copy = !stream.has_data && stream.syn.is_some_and(|(_, seq)| seq == first);
                if segment.flags.has(Flags::SYN) && !is_copy {
                    stream.syn = Some((packet, first));
                }
                let is_in_period = stream
                    .period
                    .as_ref()
                    .is_some_and(|period| period.contains(&segment.payload.time));
                if is_in_period || wanted.packets.contains(segment.payload.packet) {
                    self.keep(&packet);
                    if segment.payload.len > 0 && stream.period != Some(ALWAYS) {
                        self.record_payload(&segment);
                    }
                    self.keep_fragments(&packet, &segment, &recent);
                    stream.end = Some(segment.seq.wrapping_add(segment.payload.len));
                    let syn = stream.syn.filter(|&(_, first)| first == segment.seq);
                    if let Some((syn, _)) = syn {
                        self.keep(&syn);
                        stream.is_syn_selected = true;
                    }
                } else if stream.is_ended_by(&segment) {
                    self.keep(&packet);
                }
                stream.observe(&segment, packet);
            }
        }
        // If the peer never sent data, its SYN and FIN or RST are the evidence for that.
        for (&(source, destination), stream) in &streams {
            if stream.end.is_some() {
                self.hosts.extend([source.addr, destination.addr]);
            }
            let other = streams.get(&(destination, source));
            if !stream.has_data && other.is_some_and(|other| other.is_syn_selected) {
                let syn = stream.syn.map(|(packet, _)| packet);
                let packets = [syn, stream.close].into_iter().flatten();
                packets.for_each(|packet| self.keep(&packet));
            }
        }
        self.keep_copies(copies);
    }

    /// Keeps all NAT copies of each kept packet. `copies` pairs the number of a first copy with
    /// that of a later one.
    fn keep_copies(&mut self, mut copies: Vec<[u64; 2]>) {
        let is_kept = |both: &&[u64; 2]| both.iter().any(|&number| self.numbers.contains(number));
        let firsts: HashSet<u64> = copies.iter().filter(is_kept).map(|&[first, _]| first).collect();
        copies.retain(|[first, _]| firsts.contains(first));
        let numbers: HashSet<u64> = copies.into_iter().flatten().collect();
        let found = self.scan.packets().filter(|packet| numbers.contains(&packet.number));
        found.take(numbers.len()).for_each(|packet| self.keep(&packet));
    }

    /// Keeps the other IP fragments that a segment depends on, which may have arrived earlier.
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
            self.survey.observe(packet);
            self.end = self.end.max(packet.time);
        }
    }
}

/// The key log for the wanted connections that are decrypted.
fn key_log(session: &Session, wanted: &Wanted) -> Vec<u8> {
    let index = session.index();
    let decrypted = index.numbered_connections().filter(|(info, _)| {
        let ends = (info.client, info.server);
        info.tls.is_some_and(|tls| tls.is_decrypted)
            && (wanted.full_connections.contains(&ends) || wanted.connections.contains(&ends))
    });
    let ids = Vec::from_iter(decrypted.flat_map(|(_, n)| index.key_log_ids(n)));
    key_log_for(&ids, session.capture(), session.options.keylog.as_ref())
}

/// Whether `connections` has these two addresses, in either order.
fn has_connection(connections: &HashSet<Ends>, (source, destination): Ends) -> bool {
    connections.contains(&(source, destination)) || connections.contains(&(destination, source))
}

impl Selected {
    fn add(&mut self, exchange: &Exchange) {
        if self.contains(exchange) {
            return;
        }
        // The mechanism of a raw SASL token is only known from the earlier handshake.
        if exchange.kind == Kind::SaslToken {
            self.up_to.insert(exchange.connection, exchange.n);
        } else {
            self.exchanges.insert(exchange.n);
        }
    }

    fn contains(&self, exchange: &Exchange) -> bool {
        self.up_to.get(&exchange.connection).is_some_and(|&last| exchange.n <= last)
            || self.exchanges.contains(&exchange.n)
    }
}

impl Wanted {
    /// The period in which all segments between these addresses are selected.
    fn period_of(&self, ends: Ends) -> Option<RangeInclusive<i64>> {
        if has_connection(&self.full_connections, ends) {
            return Some(ALWAYS);
        }
        has_connection(&self.connections, ends).then(|| self.period.clone())
    }
}

/// The state of one direction of a connection during the scan.
#[derive(Default)]
struct StreamState<'a> {
    /// See [`Wanted::period_of`].
    period: Option<RangeInclusive<i64>>,
    /// The SYN packet, and the sequence number of the first payload byte.
    syn: Option<(Packet<'a>, u32)>,
    /// Whether the SYN is selected.
    is_syn_selected: bool,
    /// The sequence number after the last selected byte.
    end: Option<u32>,
    /// Whether the direction has any payload.
    has_data: bool,
    /// The FIN or RST packet.
    close: Option<Packet<'a>>,
}

impl<'a> StreamState<'a> {
    /// Whether `segment` closes the stream directly after the selected bytes.
    fn is_ended_by(&self, segment: &Segment) -> bool {
        // The payload of a RST is its cause.
        let has_data = segment.payload.len > 0 && !segment.flags.has(Flags::RST);
        is_fin_or_rst(segment) && !has_data && self.end == Some(segment.seq)
    }

    fn observe(&mut self, segment: &Segment, packet: Packet<'a>) {
        self.has_data |=
            (segment.payload.len > 0 || segment.missing > 0) && !segment.flags.has(Flags::RST);
        if is_fin_or_rst(segment) {
            self.close = Some(packet);
        }
    }
}

fn is_fin_or_rst(segment: &Segment) -> bool {
    segment.flags.has(Flags::FIN) || segment.flags.has(Flags::RST)
}
