//! Joins the endpoint pairs under which one TCP connection was captured.
//!
//! Address translation (RFC 3022) rewrites addresses and ports, but not sequence numbers. So a new
//! pair belongs to a known connection if its first segment continues that connection's numbers: it
//! may be a copy from another capture point, or the other direction under other addresses.
//!
//! Invariant: a pair is joined at its first segment or never, so no stream is split. If the
//! server answers a copy with other numbers, those answers are another connection.

use foldhash::HashMap;

use super::limits::{MAX_SEQ_DISTANCE, REORDER_TIMEOUT};
use super::{End, Endpoint, Sender, Translation, pairs};
use crate::traffic::capture::Capture;
use crate::traffic::net::{Ends, Flags, Passage, Segment};

/// Segments remembered. A host forwards a packet before it has handled many others.
const MAX_RECENT_SEGMENTS: usize = 256;

/// How far apart the sequence numbers of two pairs may be when they are joined.
const MAX_JOIN_DISTANCE: u32 = 1 << 20;

/// Lower sequence numbers are no evidence: generated captures start all connections near zero.
const MIN_RANDOM_SEQ: u32 = 1 << 20;

/// Gives all segments of a connection the same endpoints. One instance must see all segments of a
/// pass over the capture.
#[derive(Debug, Default)]
pub(crate) struct Joiner {
    /// By pair number, whether the pair has both directions and is joined with no other.
    is_plain: Vec<bool>,
    /// Indexed by pair number.
    routes: Vec<Option<Route>>,
    /// Indexed by the number of their first pair.
    connections: Vec<Option<Tracked>>,
    /// The latest connection with such sequence numbers.
    by_numbers: HashMap<Numbers, ConnectionId>,
    /// The joined pairs that have had only bare ACKs, and so have neither a number nor a route.
    unnumbered: HashMap<Ends, Sighting>,
    /// Indexed by a hash of the sequence numbers.
    recent: Vec<Option<(Segment, Sighting)>>,
    /// The address translations found since the caller last drained this list.
    pub(crate) translations: Vec<Translation>,
    pub(crate) redirects: Vec<Redirect>,
}

/// The discovery that a client's earlier segments had a translated destination.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Redirect {
    /// The client.
    pub(crate) sender: Sender,
    /// Both of its endpoint pairs lead from client to server.
    pub(crate) translation: Translation,
}

impl Redirect {
    /// Gives an earlier segment of the client the destination that the client dialled.
    pub(crate) fn undo(&self, segment: &mut Segment) {
        if segment.ends() == self.translation.alias {
            segment.destination = self.translation.original.1;
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ConnectionId {
    pair: u32,
    first_packet: u64,
}

/// The connection that a pair belongs to, and which end of the pair is its client.
#[derive(Clone, Copy, Debug)]
struct Route {
    id: ConnectionId,
    client_end: End,
    /// Whether the server has sent a segment on this pair.
    is_answered: bool,
    /// Whether the server took the copies on this pair for another connection.
    is_stray: bool,
}

/// The sequence numbers of a connection, as a key that changes rarely.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Numbers {
    /// The only one that is known, as after a SYN.
    One(u32),
    /// Both, in ascending order and in units of [`MAX_JOIN_DISTANCE`].
    Both(u16, u16),
}

/// The connection and direction of a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Sighting {
    id: ConnectionId,
    is_from_client: bool,
}

/// The state of a connection. It is not updated while a single endpoint pair carries both
/// directions.
#[derive(Clone, Copy, Debug)]
struct Tracked {
    /// The route of its first pair.
    route: Route,
    client: Endpoint,
    server: Endpoint,
    /// Sequence number of the opening SYN.
    syn: Option<u32>,
    /// The latest sequence numbers of client and server.
    seqs: [Option<u32>; 2],
    time: i64,
    has_client_sent: bool,
    has_server_sent: bool,
    is_joined: bool,
    /// Whether the server has sent a RST.
    is_reset: bool,
    /// Whether the server answered the first pair differently, so that all others are stray.
    has_strays: bool,
}

impl Joiner {
    /// Whether [`Joiner::join`] has nothing to do for a segment.
    #[inline(always)]
    pub(crate) fn ignores(&self, segment: &Segment, sender: Sender) -> bool {
        self.is_plain.get(sender.pair as usize) == Some(&true) && !segment.flags.has(Flags::SYN)
    }

    /// Rewrites a segment and its sender to the endpoints of its connection. If the packet was seen
    /// before with other endpoints, returns the number of that first copy.
    #[inline(never)]
    pub(crate) fn join(
        &mut self,
        capture: &Capture,
        segment: &mut Segment,
        sender: &mut Sender,
    ) -> Option<u64> {
        if self.ignores(segment, *sender) {
            return None;
        }
        let sighting = self
            .follow_route(segment, *sender)
            .or_else(|| self.add_alias(capture, segment, *sender))
            .or_else(|| self.open(segment, *sender))?;
        if self.is_stray(segment, *sender, sighting) == Some(true) {
            return None;
        }
        let first_copy = self.remember(segment, sighting);
        self.update(segment, sighting);
        let connection = self.connection(sighting.id)?;
        (segment.source, segment.destination) = connection.ends(sighting.is_from_client);
        *sender = connection.sender(sighting.is_from_client);
        let is_two_way = connection.has_client_sent && connection.has_server_sent;
        let is_plain = is_two_way && !connection.is_joined;
        *self.is_plain.get_mut(sender.pair as usize)? = is_plain;
        first_copy
    }

    /// The connection of a known pair, unless a new one reuses its ports.
    fn follow_route(&self, segment: &Segment, sender: Sender) -> Option<Sighting> {
        let Route { id, client_end, .. } = (*self.routes.get(sender.pair as usize)?)?;
        let (connection, is_from_client) = (self.connection(id)?, sender.from == client_end);
        let distances = connection.distances(segment, is_from_client);
        let continues = match connection.syn.zip(opening_seq(segment)) {
            Some((before, now)) => before == now,
            None => distances.into_iter().flatten().any(|distance| distance <= MAX_SEQ_DISTANCE),
        };
        continues.then_some(Sighting { id, is_from_client })
    }

    /// Whether a segment belongs to the other connection that a stray copy has caused on its pair.
    /// Only further copies of the client's packets do not, which acknowledge the first connection.
    fn is_stray(&mut self, segment: &Segment, sender: Sender, sighting: Sighting) -> Option<bool> {
        let Sighting { id, is_from_client } = sighting;
        let route = self.routes.get_mut(sender.pair as usize)?.as_mut()?;
        let connection = self.connections.get_mut(id.pair as usize)?.as_mut()?;
        let is_first_answer = !is_from_client && !std::mem::replace(&mut route.is_answered, true);
        let differs = is_first_answer && connection.is_contradicted_by(segment);
        if id.pair == sender.pair {
            connection.has_strays |= differs && segment.flags.has(Flags::SYN);
            return Some(false);
        }
        route.is_stray |= differs || connection.has_strays;
        let [_, server] = connection.distances(segment, is_from_client);
        let is_copy = is_from_client && server.is_some_and(|it| it <= MAX_SEQ_DISTANCE);
        Some(route.is_stray && !is_copy)
    }

    /// Adds a segment's pair to the connection of another pair, if there is evidence for that.
    fn add_alias(
        &mut self,
        capture: &Capture,
        segment: &Segment,
        sender: Sender,
    ) -> Option<Sighting> {
        let known = self.unnumbered.remove(&segment.ends()).filter(|it| {
            self.connection(it.id).is_some_and(|known| known.is_near(segment, it.is_from_client))
        });
        let sighting = known.or_else(|| self.find_by_numbers(segment)).or_else(|| {
            let (first, sighting) = self.first_copy(segment)?;
            // A tool that multiplies a recording also repeats packets, but at one capture point.
            let is_copy = match segment.passage(first, capture)? {
                Passage::Routed => true,
                Passage::Bridged => is_random(segment),
            };
            is_copy.then_some(*sighting)
        });
        let Sighting { id, is_from_client } = sighting.filter(|it| it.id.pair != sender.pair)?;
        let connection = self.connection_mut(id)?;
        let packet = segment.payload.packet;
        let was_joined = std::mem::replace(&mut connection.is_joined, true);
        // What reaches the client comes from the endpoint that it dialled.
        let is_first_answer = !is_from_client && !connection.has_server_sent && !was_joined;
        if is_first_answer && connection.server != segment.source {
            let alias = connection.ends(true);
            connection.server = segment.source;
            let translation = Translation { packet, alias, original: connection.ends(true) };
            let redirect = Redirect { sender: connection.sender(true), translation };
            self.redirects.push(redirect);
            self.translations.push(translation);
        }
        let original = self.connection(id)?.ends(is_from_client);
        if segment.ends() != original && known.is_none() {
            self.translations.push(Translation { packet, alias: segment.ends(), original });
        }
        if self.set_route(sender, id, is_from_client).is_none() {
            self.unnumbered.insert(segment.ends(), Sighting { id, is_from_client });
        }
        sighting
    }

    fn find_by_numbers(&self, segment: &Segment) -> Option<Sighting> {
        Numbers::near(segment).find_map(|numbers| {
            let id = *self.by_numbers.get(&numbers)?;
            let connection = self.connection(id)?;
            let mut roles = [true, false].into_iter();
            let is_from_client = roles.find(|&role| connection.is_continued_by(segment, role))?;
            Some(Sighting { id, is_from_client })
        })
    }

    fn open(&mut self, segment: &Segment, sender: Sender) -> Option<Sighting> {
        if !pairs::may_open(segment) {
            return None;
        }
        let is_from_client = match segment.flags.has(Flags::SYN) {
            true => !segment.flags.has(Flags::ACK),
            false => segment.source.port > segment.destination.port,
        };
        let (client, server) = swap_unless(is_from_client, segment.ends());
        let id = ConnectionId { pair: sender.pair, first_packet: segment.payload.packet };
        let route = self.set_route(sender, id, is_from_client)?;
        *self.connections.get_mut(id.pair as usize)? = Some(Tracked {
            route,
            client,
            server,
            syn: opening_seq(segment),
            seqs: [None; 2],
            time: segment.payload.time,
            has_client_sent: false,
            has_server_sent: false,
            is_joined: false,
            is_reset: false,
            has_strays: false,
        });
        Some(Sighting { id, is_from_client })
    }

    /// `None` if the pair has no number yet.
    fn set_route(&mut self, sender: Sender, id: ConnectionId, is_client: bool) -> Option<Route> {
        let pair = (sender.pair != pairs::UNNUMBERED).then_some(sender.pair as usize)?;
        if self.routes.len() <= pair {
            self.routes.resize(pair + 1, None);
            self.connections.resize(pair + 1, None);
            self.is_plain.resize(pair + 1, false);
            self.recent.resize(MAX_RECENT_SEGMENTS, None);
        }
        *self.is_plain.get_mut(pair)? = false;
        let client_end = if is_client { sender.from } else { sender.from.other() };
        Some(*self.routes.get_mut(pair)?.insert(Route {
            id,
            client_end,
            is_answered: false,
            is_stray: false,
        }))
    }

    fn update(&mut self, segment: &Segment, sighting: Sighting) -> Option<()> {
        let connection = self.connection_mut(sighting.id)?;
        let before = Numbers::of(connection.seqs);
        connection.update(segment, sighting.is_from_client);
        let changed = Numbers::of(connection.seqs).filter(|&now| Some(now) != before)?;
        self.by_numbers.insert(changed, sighting.id);
        Some(())
    }

    /// Returns the packet number of a segment's first copy, or else stores it as the first.
    fn remember(&mut self, segment: &Segment, sighting: Sighting) -> Option<u64> {
        if let Some((first, _)) = self.first_copy(segment).filter(|(_, it)| *it == sighting) {
            return Some(first.payload.packet);
        }
        *self.recent.get_mut(recent_slot(segment))? = Some((*segment, sighting));
        None
    }

    /// A recent segment that differs from `segment` in its endpoints only.
    fn first_copy(&self, segment: &Segment) -> Option<&(Segment, Sighting)> {
        let key = |it: &Segment| (it.seq, it.ack, it.flags, it.payload.len);
        let recent = self.recent.get(recent_slot(segment))?.as_ref();
        recent.filter(|(first, _)| {
            key(first) == key(segment)
                && first.ends() != segment.ends()
                && is_recent(first.payload.time, segment)
        })
    }

    fn connection(&self, id: ConnectionId) -> Option<&Tracked> {
        self.connections.get(id.pair as usize)?.as_ref().filter(|it| it.route.id == id)
    }

    fn connection_mut(&mut self, id: ConnectionId) -> Option<&mut Tracked> {
        self.connections.get_mut(id.pair as usize)?.as_mut().filter(|it| it.route.id == id)
    }
}

impl Tracked {
    /// Whether a segment with other endpoints belongs to the connection. Both of its numbers must be
    /// near the connection's. Among thousands of connections that can be chance, so one of them
    /// must also be equal, or else the client's endpoint. A copy with another client needs more.
    fn is_continued_by(&self, segment: &Segment, is_from_client: bool) -> bool {
        let is_copy = if is_from_client { self.has_client_sent } else { self.has_server_sent };
        let distances = self.distances(segment, is_from_client);
        let is_near = self.is_near(segment, is_from_client);
        let (client, _) = swap_unless(is_from_client, segment.ends());
        if client == self.client {
            let is_timely = !is_copy || self.is_joined || is_recent(self.time, segment);
            return is_near
                && is_timely
                && (is_random(segment) || !is_copy && distances[1].is_none());
        }
        let mut numbers = self.seqs.into_iter().zip(distances);
        let is_equal =
            numbers.any(|(seq, distance)| seq >= Some(MIN_RANDOM_SEQ) && distance == Some(0));
        is_near && is_equal && !is_copy
    }

    fn is_near(&self, segment: &Segment, is_from_client: bool) -> bool {
        match self.distances(segment, is_from_client) {
            [Some(client), Some(server)] => client.max(server) <= MAX_JOIN_DISTANCE,
            // A copy of the SYN, or the answer to it.
            [client, server] => client == Some(0) && server.is_none(),
        }
    }

    /// Whether the server's first segment on a pair differs from what it sent on the others: it
    /// starts with another sequence number, or it knows no such connection.
    fn is_contradicted_by(&self, answer: &Segment) -> bool {
        let [_, distance] = self.distances(answer, false);
        self.has_server_sent
            && (answer.flags.has(Flags::SYN) && distance > Some(MAX_JOIN_DISTANCE)
                || answer.flags.has(Flags::RST) && !self.is_reset)
    }

    /// How far a segment's numbers are from the latest ones of client and server.
    fn distances(&self, segment: &Segment, is_from_client: bool) -> [Option<u32>; 2] {
        let distance = |before: Option<u32>, now: Option<u32>| {
            Some((now?.wrapping_sub(before?) as i32).unsigned_abs())
        };
        let ([client, server], now) = (self.seqs, seqs(segment, is_from_client));
        [distance(client, now.0), distance(server, now.1)]
    }

    fn update(&mut self, segment: &Segment, is_from_client: bool) {
        let ([client, server], now) = (self.seqs, seqs(segment, is_from_client));
        self.seqs = [now.0.or(client), now.1.or(server)];
        self.time = segment.payload.time;
        self.has_client_sent |= is_from_client;
        self.has_server_sent |= !is_from_client;
        self.is_reset |= !is_from_client && segment.flags.has(Flags::RST);
    }

    fn ends(&self, is_from_client: bool) -> Ends {
        swap_unless(is_from_client, (self.client, self.server))
    }

    fn sender(&self, is_client: bool) -> Sender {
        let Route { id, client_end, .. } = self.route;
        Sender { pair: id.pair, from: if is_client { client_end } else { client_end.other() } }
    }
}

impl Numbers {
    fn of(seqs: [Option<u32>; 2]) -> Option<Numbers> {
        match seqs {
            [Some(one), Some(other)] => {
                let [one, other] = [one, other].map(|seq| (seq / MAX_JOIN_DISTANCE) as u16);
                Some(Numbers::Both(one.min(other), one.max(other)))
            }
            [one, other] => one.or(other).map(Numbers::One),
        }
    }

    /// The keys of the connections that a segment may continue.
    fn near(segment: &Segment) -> impl Iterator<Item = Numbers> {
        let (seq, ack) = seqs(segment, true);
        let around = |seq: Option<u32>| {
            let steps = [0, MAX_JOIN_DISTANCE, MAX_JOIN_DISTANCE.wrapping_neg()];
            steps.into_iter().filter_map(move |step| Some(seq?.wrapping_add(step)))
        };
        let both =
            around(ack).flat_map(move |ack| around(seq).map(move |seq| [seq, ack].map(Some)));
        [[seq, None], [ack, None]].into_iter().chain(both).filter_map(Numbers::of)
    }
}

/// The sequence numbers of client and server in a segment. A SYN counts as sent.
fn seqs(segment: &Segment, is_from_client: bool) -> (Option<u32>, Option<u32>) {
    let seq = segment.seq.wrapping_add(segment.flags.has(Flags::SYN).into());
    swap_unless(is_from_client, (Some(seq), segment.flags.has(Flags::ACK).then_some(segment.ack)))
}

fn opening_seq(segment: &Segment) -> Option<u32> {
    (segment.flags.has(Flags::SYN) && !segment.flags.has(Flags::ACK)).then_some(segment.seq)
}

fn is_random(segment: &Segment) -> bool {
    segment.seq.max(segment.ack) >= MIN_RANDOM_SEQ
}

fn recent_slot(segment: &Segment) -> usize {
    segment.seq.wrapping_add(segment.ack) as usize % MAX_RECENT_SEGMENTS
}

fn is_recent(time: i64, segment: &Segment) -> bool {
    segment.payload.time.saturating_sub(time) < REORDER_TIMEOUT
}

fn swap_unless<T>(keeps_order: bool, (first, second): (T, T)) -> (T, T) {
    if keeps_order { (first, second) } else { (second, first) }
}
