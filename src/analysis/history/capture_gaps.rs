//! Where and when the capture was blind: dropped packets, connections that it cannot read, hosts
//! that it does not cover, and its edges.
//!
//! Invariant: silence is evidence only where this module finds the capture sighted.

use std::net::IpAddr;

use foldhash::HashMap;

use super::{
    endings::{Endings, Outcome, TcpConnection},
    periods::{Period, Periods},
    topology::canonical,
    waits::allowed_wait,
};
use crate::protocol::event::SECOND;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange, Handshake, Index, Session};

/// Within this time a running peer responds, and TCP acknowledges or retransmits: the initial
/// retransmission timeout (RFC 6298 section 2.1).
const MAX_REACTION: i64 = SECOND;

/// Traffic that a conclusion assumes did not occur.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Absence {
    /// If it outlasts the capture, the conclusion holds up to the capture's end.
    pub(crate) period: Period,
    /// The host that would have sent or received it; `None` for any that is captured.
    pub(crate) client: Option<IpAddr>,
    /// Its peer; `None` for any that is captured.
    pub(crate) server: Option<Endpoint>,
}

pub(crate) struct CaptureGaps {
    /// From the first to the last packet.
    capture: Period,
    /// When the capture dropped packets, which can hit any connection.
    drops: Periods,
    by_parties: HashMap<Parties, Visibility>,
    /// When the capture covers each host.
    hosts: HashMap<IpAddr, Period>,
    /// The hosts that take part in every connection, as the one that was captured does.
    vantage_points: Vec<IpAddr>,
}

/// A client host and a server; `None` for any.
type Parties = (Option<IpAddr>, Option<Endpoint>);

/// What the capture shows of the connections between some parties.
struct Visibility {
    /// When one of them lost data or could not be read.
    unseen: Periods,
    /// When sequence numbers would reveal a drop on any of them. Earlier, one may have been opened
    /// unseen; later, one may have been closed unseen.
    verified: Period,
}

impl CaptureGaps {
    pub(crate) fn of(session: &Session, index: &Index, endings: &Endings<'_>) -> CaptureGaps {
        let spans = endings.connections.iter().map(span);
        let capture = spans.reduce(Period::union);
        let capture = capture.unwrap_or(Period::at(0));
        let is_relevant = |connection: &&TcpConnection<'_>| {
            connection.is_kafka || connection.info.protocol.is_none()
        };
        let connections: Vec<_> = endings.connections.iter().filter(is_relevant).collect();
        let hosts = covered_hosts(session, &connections, capture);
        let mut by_parties: HashMap<Parties, (Vec<Period>, Period)> = HashMap::default();
        for connection in &connections {
            let [client, server] = ends(connection);
            let server = Endpoint { addr: server, ..connection.info.server };
            let (own_unseen, own_verified) = (unseen(connection, &hosts), verified(connection));
            for client in [Some(client), None] {
                for server in [Some(server), None] {
                    let entry = by_parties.entry((client, server));
                    let (unseen, verified) = entry.or_insert((Vec::new(), Period::ALWAYS));
                    unseen.extend_from_slice(&own_unseen);
                    *verified = verified.intersection(own_verified);
                }
            }
        }
        let sights = by_parties.into_iter().map(|(parties, (unseen, verified))| {
            let unseen = Periods::from_iter(unseen);
            (parties, Visibility { unseen, verified })
        });
        let mut vantage_points: Vec<_> =
            connections.iter().take(1).flat_map(|connection| ends(connection)).collect();
        vantage_points
            .retain(|host| connections.iter().all(|connection| ends(connection).contains(host)));
        CaptureGaps {
            capture,
            drops: drops(index, &endings.connections),
            by_parties: sights.collect(),
            hosts,
            vantage_points,
        }
    }

    /// Whether the capture may have missed the traffic of an absence.
    pub(crate) fn hides(&self, absence: &Absence) -> bool {
        self.hidden(absence).next().is_some()
    }

    /// Whether it may have missed it for most of the period.
    pub(crate) fn hides_most_of(&self, absence: &Absence) -> bool {
        let hidden = Periods::from_iter(self.hidden(absence));
        let hidden = hidden.within(Period::ALWAYS).map(|part| part.length());
        hidden.fold(0, i64::saturating_add) > self.period(absence).length() / 2
    }

    /// Whether it dropped packets of any connection within `period`.
    pub(crate) fn has_dropped(&self, period: Period) -> bool {
        self.drops.within(period).next().is_some()
    }

    /// Until when the unanswered requests of a connection are known to have waited.
    pub(crate) fn waited_until(&self, connection: &TcpConnection<'_>) -> i64 {
        connection.tcp.close.map_or_else(|| self.watched_until(connection), |(time, ..)| time)
    }

    /// Until when a connection is known to have stayed open and silent after its last packet.
    pub(crate) fn watched_until(&self, connection: &TcpConnection<'_>) -> i64 {
        let last = span(connection).end;
        if lacks_acknowledgment(connection) || connection.tcp.is_one_sided {
            return last;
        }
        let next_drop = self.drops.within(Period::new(last, i64::MAX)).next();
        let hosts = ends(connection).map(|host| self.hosts.get(&host).map(|covered| covered.end));
        let limits = hosts.into_iter().flatten();
        let limits = limits.chain(next_drop.map(|drop| drop.start));
        limits.fold(self.capture.end, i64::min)
    }

    /// The parts of its period in which the capture was blind. They may overlap.
    pub(crate) fn hidden(&self, absence: &Absence) -> impl Iterator<Item = Period> {
        let period = self.period(absence);
        let client = absence.client.map(canonical);
        let server =
            absence.server.map(|server| Endpoint { addr: canonical(server.addr), ..server });
        let sight = self.by_parties.get(&(client, server));
        let uncovered = outside(period, self.covered((client, server)));
        // An unnamed client may have come and gone within a drop.
        let verified = sight.filter(|_| client.is_some());
        let unverified = outside(period, verified.map(|sight| sight.verified));
        let dropped = unverified.flat_map(|part| self.drops.within(part));
        let unseen = sight.map(|sight| sight.unseen.within(period));
        uncovered.chain(dropped).chain(unseen.into_iter().flatten())
    }

    fn period(&self, absence: &Absence) -> Period {
        let Period { start, end } = absence.period;
        Period::new(start, end.min(self.capture.end).max(start))
    }

    /// When the capture would show a connection between the parties; `None` if never.
    fn covered(&self, (client, server): Parties) -> Option<Period> {
        self.by_parties.get(&(client, None))?;
        self.by_parties.get(&(None, server))?;
        let named: Vec<_> = client.into_iter().chain(server.map(|server| server.addr)).collect();
        let is_remote = |point: &IpAddr| named.len() == 2 && !named.contains(point);
        if !self.vantage_points.is_empty() && self.vantage_points.iter().all(is_remote) {
            return None;
        }
        let hosts = named.iter().filter_map(|host| self.hosts.get(host));
        Some(hosts.fold(self.capture, |all, host| all.intersection(*host)))
    }
}

impl TcpConnection<'_> {
    /// Whether the capture may have dropped some of its packets within `period`.
    pub(crate) fn has_dropped(&self, period: Period) -> bool {
        let jumps = &self.tcp.jumps;
        let next = jumps.get(jumps.partition_point(|jump| *jump.end() < period.start));
        next.is_some_and(|jump| *jump.start() <= period.end)
    }
}

/// The client's and the server's host.
fn ends(connection: &TcpConnection<'_>) -> [IpAddr; 2] {
    [connection.info.client, connection.info.server].map(|end| canonical(end.addr))
}

/// From the first to the last packet of a connection. One that is still being indexed lasts to the
/// end of the capture.
fn span(connection: &TcpConnection<'_>) -> Period {
    if connection.is_finished() {
        return Period::new(connection.tcp.start, connection.tcp.end);
    }
    let (start, end) = connection.index.times().unwrap_or_default();
    Period::new(connection.exchanges().next().map_or(start, |first| first.time()), end)
}

fn is_open(connection: &TcpConnection<'_>) -> bool {
    matches!(connection.ending.outcome, Outcome::Open | Outcome::Connecting)
}

/// When the capture covers each host. One that appears in the middle of its connections may have
/// been active before. One that disappears in the middle of them, without a sign of trouble, is no
/// longer captured.
fn covered_hosts(
    session: &Session,
    connections: &[&TcpConnection<'_>],
    capture: Period,
) -> HashMap<IpAddr, Period> {
    let mut by_host: HashMap<IpAddr, Vec<&TcpConnection<'_>>> = HashMap::default();
    for connection in connections {
        let [client, server] = ends(connection);
        by_host.entry(client).or_default().push(connection);
        if server != client {
            by_host.entry(server).or_default().push(connection);
        }
    }
    let covered = |connections: &[&TcpConnection<'_>]| {
        let first = connections.iter().min_by_key(|connection| span(connection).start)?;
        let last = connections.iter().map(|connection| span(connection).end).max()?;
        let heard = connections.iter().filter_map(|connection| connection.last_heard()).max();
        let open = || connections.iter().filter(|connection| is_open(connection));
        let is_overdue = |request: Exchange| {
            let due = allowed_wait(session, first.index, &request).saturating_add(MAX_REACTION);
            last.saturating_add(due) < capture.end
        };
        let has_vanished = open().count() > 1
            && heard >= Some(last.saturating_sub(MAX_REACTION))
            && open()
                .filter_map(|connection| connection.ending.pending.and(connection.last_exchange()))
                .any(is_overdue);
        let since = Some(span(first).start).filter(|since| {
            first.tcp.handshake == Handshake::NotCaptured
                && since.saturating_sub(MAX_REACTION) > capture.start
        });
        Some(Period::new(since.unwrap_or(i64::MIN), if has_vanished { last } else { i64::MAX }))
    };
    let hosts = by_host.into_iter();
    hosts.filter_map(|(host, connections)| Some((host, covered(&connections)?))).collect()
}

/// When the capture is known to lack the messages of a connection.
fn unseen(connection: &TcpConnection<'_>, hosts: &HashMap<IpAddr, Period>) -> Vec<Period> {
    let mut unseen: Vec<Period> = connection.tcp.jumps.iter().map(Period::from).collect();
    let is_encrypted = connection.is_kafka && connection.info.n_exchanges == 0;
    if is_encrypted || connection.tcp.is_one_sided {
        let Period { start: first, end: last } = span(connection);
        unseen.push(Period::new(first, last));
    }
    if connection.info.counts.a.lost > 0 {
        // Truncated records hide nothing that a Produce request does not show by being there.
        let requests = connection.exchanges().filter(|it| it.api_key() != ApiKey::PRODUCE);
        let requests = requests.filter_map(|exchange| exchange.request);
        let truncated = requests.filter(|request| !request.is_fully_captured());
        unseen.extend(truncated.map(|request| Period::new(request.time, request.last_time)));
    }
    let covered = ends(connection).into_iter().filter_map(|host| hosts.get(&host));
    let vanished = covered.map(|covered| covered.end);
    unseen.extend(
        vanished.filter(|&last| last < i64::MAX).map(|last| Period::new(last + 1, i64::MAX)),
    );
    unseen
}

/// See [`Visibility::verified`].
fn verified(connection: &TcpConnection<'_>) -> Period {
    let Period { start: first, end: last } = span(connection);
    let start = (connection.tcp.handshake == Handshake::NotCaptured).then_some(first);
    Period::new(start.unwrap_or(i64::MIN), if is_open(connection) { last } else { i64::MAX })
}

/// When packets were dropped. Each connection that lost some bounds the time between two of its
/// packets, and a busy one bounds it more tightly than the idle ones around it.
fn drops(index: &Index, connections: &[TcpConnection<'_>]) -> Periods {
    let jumps =
        connections.iter().flat_map(|connection| connection.tcp.jumps.iter().map(Period::from));
    let mut bounds: Vec<_> = jumps.chain(missed_handshakes(index, connections)).collect();
    bounds.sort_by_key(|bound| (bound.end, std::cmp::Reverse(bound.start)));
    let mut latest_start = None;
    bounds.retain(|bound| {
        let is_tightest = Some(bound.start) > latest_start;
        latest_start = latest_start.max(Some(bound.start));
        is_tightest
    });
    Periods::from_iter(bounds)
}

/// The pauses before connections that begin with a SYN-ACK or with their first request, or that
/// appear only to be closed by their client, as one does that was opened a moment earlier.
fn missed_handshakes(index: &Index, connections: &[TcpConnection<'_>]) -> Vec<Period> {
    let has_handshake =
        |connection: &&TcpConnection<'_>| connection.tcp.handshake == Handshake::Completed;
    let Some(first_seen) = connections.iter().filter(has_handshake).map(|it| it.tcp.start).min()
    else {
        return Vec::new();
    };
    let missed = connections.iter().filter(|connection| {
        let first = connection.exchanges().next().map(|first| first.api_key());
        let is_brief = |closed: i64| closed.saturating_sub(connection.tcp.start) <= MAX_REACTION;
        let lacks_syn = match connection.tcp.handshake {
            Handshake::NotCaptured => {
                first == Some(ApiKey::API_VERSIONS)
                    || first.is_some() && connection.client_close().is_some_and(is_brief)
            }
            _ => connection.tcp.lacks_syn && connection.info.counts.a.packets > 0,
        };
        lacks_syn && connection.tcp.start > first_seen
    });
    let starts = Vec::from_iter(missed.map(|connection| connection.tcp.start));
    if starts.is_empty() {
        return Vec::new();
    }
    let times = Vec::from_iter(index.exchanges_by_time().map(|exchange| exchange.time()));
    let pause_before = |start: i64| {
        let previous = times.partition_point(|&time| time < start).checked_sub(1)?;
        Some(Period::new(*times.get(previous)?, start))
    };
    starts.into_iter().filter_map(pause_before).collect()
}

/// Whether the client's last data was neither acknowledged nor sent again, which TCP never allows.
fn lacks_acknowledgment(connection: &TcpConnection<'_>) -> bool {
    let acks = connection.tcp.acks.of(connection.info.client_end());
    let is_unexplained =
        acks.outstanding_since.is_some() && acks.late.last().is_some_and(|late| !late.is_proven);
    is_unexplained && (acks.is_measured || acks.has_bare)
}

/// The parts of `period` before and after `known`; all of it if there is none.
fn outside(period: Period, known: Option<Period>) -> impl Iterator<Item = Period> + use<> {
    let Period { start, end } = period;
    let parts = match known {
        Some(Period { start: first, end: last }) => [
            (start < first).then_some(Period::new(start, end.min(first))),
            (last < end).then_some(Period::new(start.max(last), end)),
        ],
        None => [Some(Period::new(start, end)), None],
    };
    parts.into_iter().flatten()
}
