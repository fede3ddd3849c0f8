//! The endpoints and sequence numbers of a connection that may get an alias.

use super::Redirect;
use crate::traffic::flow::{End, Endpoint, Sender, Translation, limits::MAX_SEQ_DISTANCE};
use crate::traffic::net::{Ends, Flags, Segment};

/// How far apart the sequence numbers of two pairs may be when they are joined.
const MAX_JOIN_DISTANCE: u32 = 1 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ConnectionId {
    /// The number of its first pair.
    pub(super) pair: u32,
    pub(super) first_packet: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Client,
    Server,
}

/// The connection and direction of a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Sighting {
    pub(super) id: ConnectionId,
    pub(super) from: Role,
}

/// The state of a connection. It is not updated while the connection [is plain](Tracked::is_plain).
#[derive(Clone, Copy, Debug)]
pub(super) struct Tracked {
    pub(super) id: ConnectionId,
    /// The client's end of the first pair.
    client_end: End,
    pub(super) client: Peer,
    pub(super) server: Peer,
    /// Sequence number of the opening SYN.
    syn: Option<u32>,
    /// The time of the latest segment.
    pub(super) time: i64,
    pub(super) aliases: Aliases,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Peer {
    pub(super) endpoint: Endpoint,
    /// Its latest sequence number, as it was sent or acknowledged.
    pub(super) seq: Option<u32>,
    sent: Sent,
}

/// The last stage that a peer's segments have reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Sent {
    Nothing,
    Segments,
    Reset,
}

/// The pairs of a connection other than its first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Aliases {
    None,
    Joined,
    /// The server answered the first pair with other numbers than them, so they are all
    /// [stray](super::Standing::Stray).
    Stray,
}

/// The sequence numbers of a connection, as a key that changes rarely.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Numbers {
    /// The only one that is known, as after a SYN.
    One(u32),
    /// Both, in ascending order and in units of [`MAX_JOIN_DISTANCE`].
    Both(u16, u16),
}

impl Role {
    /// The sender of a connection's first segment. Without a SYN, the client has the higher port.
    pub(super) fn of_first(segment: &Segment) -> Role {
        let is_client = if segment.flags.has(Flags::SYN) {
            !segment.flags.has(Flags::ACK)
        } else {
            segment.source.port > segment.destination.port
        };
        if is_client { Role::Client } else { Role::Server }
    }

    /// Turns a sender and its receiver into a client and its server, or the reverse.
    pub(super) fn order<T>(self, (first, second): (T, T)) -> (T, T) {
        match self {
            Role::Client => (first, second),
            Role::Server => (second, first),
        }
    }
}

impl Tracked {
    pub(super) fn new(first: &Segment, Sighting { id, from }: Sighting, client_end: End) -> Self {
        let (client, server) = from.order(first.ends());
        let peer = |endpoint| Peer { endpoint, seq: None, sent: Sent::Nothing };
        Tracked {
            id,
            client_end,
            client: peer(client),
            server: peer(server),
            syn: opening_seq(first),
            time: first.payload.time,
            aliases: Aliases::None,
        }
    }

    pub(super) fn update(&mut self, segment: &Segment, from: Role) {
        let (client_seq, server_seq) = seqs(segment, from);
        self.client.seq = client_seq.or(self.client.seq);
        self.server.seq = server_seq.or(self.server.seq);
        self.time = segment.payload.time;
        let (sender, _) = from.order((&mut self.client, &mut self.server));
        let stage = if segment.flags.has(Flags::RST) { Sent::Reset } else { Sent::Segments };
        sender.sent = sender.sent.max(stage);
    }

    /// Records that `segment` is the first of an alias. What reaches the client comes from the
    /// endpoint that it dialled, so a first answer from another one renames the server.
    pub(super) fn add_alias(&mut self, segment: &Segment, from: Role) -> Option<Redirect> {
        let is_first_answer =
            from == Role::Server && !self.has_sent(Role::Server) && self.aliases == Aliases::None;
        self.aliases = self.aliases.max(Aliases::Joined);
        if !is_first_answer || self.server.endpoint == segment.source {
            return None;
        }
        let (packet, alias) = (segment.payload.packet, self.ends(Role::Client));
        self.server.endpoint = segment.source;
        let translation = Translation { packet, alias, original: self.ends(Role::Client) };
        Some(Redirect { sender: self.sender(Role::Client), translation })
    }

    /// Whether one pair carries both directions, and the connection has no other.
    pub(super) fn is_plain(&self) -> bool {
        self.has_sent(Role::Client) && self.has_sent(Role::Server) && self.aliases == Aliases::None
    }

    pub(super) fn has_sent(&self, role: Role) -> bool {
        let (peer, _) = role.order((&self.client, &self.server));
        peer.sent != Sent::Nothing
    }

    /// Whether a segment on one of the connection's pairs belongs to it, and not to a later one.
    pub(super) fn may_have_sent(&self, segment: &Segment, from: Role) -> bool {
        match self.syn.zip(opening_seq(segment)) {
            Some((before, now)) => before == now,
            None => self.distances(segment, from).into_iter().flatten().any(is_in_window),
        }
    }

    /// Whether a client's segment acknowledges the bytes of this server.
    pub(super) fn is_acknowledged_by(&self, segment: &Segment) -> bool {
        let [_, server] = self.distances(segment, Role::Client);
        server.is_some_and(is_in_window)
    }

    /// Whether both numbers of a segment are near the connection's.
    pub(super) fn is_near(&self, segment: &Segment, from: Role) -> bool {
        match self.distances(segment, from) {
            [Some(client), Some(server)] => client.max(server) <= MAX_JOIN_DISTANCE,
            // A copy of the SYN, or the answer to it.
            [client, server] => client == Some(0) && server.is_none(),
        }
    }

    /// Whether the server's first segment on a pair differs from what it sent on the others: it
    /// starts with another sequence number, or it knows no such connection.
    pub(super) fn is_contradicted_by(&self, answer: &Segment) -> bool {
        let [_, distance] = self.distances(answer, Role::Server);
        let starts_anew = answer.flags.has(Flags::SYN) && distance > Some(MAX_JOIN_DISTANCE);
        let is_first_reset = answer.flags.has(Flags::RST) && self.server.sent != Sent::Reset;
        self.has_sent(Role::Server) && (starts_anew || is_first_reset)
    }

    /// How far a segment's numbers are from the latest ones of client and server.
    pub(super) fn distances(&self, segment: &Segment, from: Role) -> [Option<u32>; 2] {
        let distance = |before: Option<u32>, now: Option<u32>| {
            Some((now?.wrapping_sub(before?) as i32).unsigned_abs())
        };
        let (client, server) = seqs(segment, from);
        [distance(self.client.seq, client), distance(self.server.seq, server)]
    }

    pub(super) fn numbers(&self) -> Option<Numbers> {
        Numbers::of([self.client.seq, self.server.seq])
    }

    pub(super) fn ends(&self, from: Role) -> Ends {
        from.order((self.client.endpoint, self.server.endpoint))
    }

    pub(super) fn sender(&self, role: Role) -> Sender {
        let (from, _) = role.order((self.client_end, self.client_end.other()));
        Sender { pair: self.id.pair, from }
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
    pub(super) fn near(segment: &Segment) -> impl Iterator<Item = Numbers> {
        let (seq, ack) = seqs(segment, Role::Client);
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
fn seqs(segment: &Segment, from: Role) -> (Option<u32>, Option<u32>) {
    let seq = segment.seq.wrapping_add(segment.flags.has(Flags::SYN).into());
    from.order((Some(seq), segment.flags.has(Flags::ACK).then_some(segment.ack)))
}

fn opening_seq(segment: &Segment) -> Option<u32> {
    (segment.flags.has(Flags::SYN) && !segment.flags.has(Flags::ACK)).then_some(segment.seq)
}

fn is_in_window(distance: u32) -> bool {
    distance <= MAX_SEQ_DISTANCE
}
