//! Where and when the capture may have missed traffic: dropped packets, unreadable connections,
//! hosts that are not covered, and the time before the capture began.
//!
//! Invariant: a missing message is evidence only outside these gaps. If a connection's sequence
//! numbers jump between packets at 10 s and 25 s, a lack of heartbeats in those 15 s proves
//! nothing.

use std::net::IpAddr;

use foldhash::HashMap;

use super::{
    endings::{Endings, Outcome, TcpConnection},
    periods::{Period, Periods, is_reaction},
    topology::canonical,
    waits::allowed_wait,
};
use crate::analysis::history::endings::MAX_REACTION;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange, Handshake, Index, Session};

/// Traffic that a conclusion assumes did not occur.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Absence {
    /// When the traffic was absent. Any part after the end of the capture is ignored.
    pub(crate) period: Period,
    /// The client host of the absent traffic, or its proxy; `None` for any captured host.
    pub(crate) client: Option<IpAddr>,
    /// The server of the absent traffic; `None` for any captured server.
    pub(crate) server: Option<Endpoint>,
}

pub(crate) struct CaptureGaps {
    /// From the first to the last packet of the capture, or to the present on an interface.
    capture: Period,
    /// When the capture dropped packets, which can hit any connection.
    drops: Periods,
    by_parties: HashMap<Parties, Visibility>,
    /// When the capture covers each host.
    hosts: HashMap<IpAddr, Period>,
    /// The proxy of each client that only PROXY headers name. The capture has the proxy's packets.
    proxies: HashMap<IpAddr, IpAddr>,
    /// The hosts that take part in every connection. The capture was probably taken on one of them.
    vantage_points: Vec<IpAddr>,
}

/// A client host and a server; `None` for any.
type Parties = (Option<IpAddr>, Option<Endpoint>);

/// What the capture shows of the connections between a client host and a server.
struct Visibility {
    /// When any of the connections has missing packets or could not be read.
    unseen: Periods,
    /// The period in which TCP sequence numbers would reveal a dropped packet on any of the
    /// connections. Outside this period, a drop may hide the opening or closing of a connection.
    verified: Period,
}

impl CaptureGaps {
    pub(crate) fn of(session: &Session, index: &Index, endings: &Endings<'_>) -> CaptureGaps {
        let spans = endings.connections.iter().map(span);
        let mut capture = spans.reduce(Period::union).unwrap_or(Period::at(0));
        capture.end = capture.end.saturating_add(index.silence.unwrap_or(0));
        let is_relevant = |connection: &&TcpConnection<'_>| {
            connection.is_kafka || connection.info.protocol.is_none()
        };
        let connections: Vec<_> = endings.connections.iter().filter(is_relevant).collect();
        let hosts = covered_hosts(session, &connections, capture);
        let mut by_parties: HashMap<Parties, (Vec<Period>, Period)> = HashMap::default();
        for connection in &connections {
            let [client, server] = ends(connection);
            let server = Endpoint { addr: server, ..connection.info.server };
            let connection_unseen = unseen(connection, &hosts);
            let connection_verified = verified(connection);
            for client in [Some(client), None] {
                for server in [Some(server), None] {
                    let entry = by_parties.entry((client, server));
                    let (unseen, verified) = entry.or_insert((Vec::new(), Period::ALWAYS));
                    unseen.extend_from_slice(&connection_unseen);
                    *verified = verified.intersection(connection_verified);
                }
            }
        }
        let proxies = connections.iter().filter_map(|connection| {
            let client = canonical(index.proxied_client(connection.n)?.ip());
            (!by_parties.contains_key(&(Some(client), None))).then(|| (client, connection.host()))
        });
        let proxies = proxies.collect();
        let visibilities = by_parties.into_iter().map(|(parties, (unseen, verified))| {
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
            by_parties: visibilities.collect(),
            hosts,
            proxies,
            vantage_points,
        }
    }

    /// Whether the capture may have missed traffic that a conclusion assumes to be absent.
    pub(crate) fn hides(&self, absence: &Absence) -> bool {
        self.hidden(absence).next().is_some()
    }

    /// Whether gaps in the capture cover more than half of the period in which traffic seems
    /// absent.
    pub(crate) fn hides_most_of(&self, absence: &Absence) -> bool {
        let hidden: Periods = self.hidden(absence).collect();
        let hidden = hidden.within(Period::ALWAYS).map(|part| part.length());
        hidden.fold(0, i64::saturating_add) > self.period(absence).length() / 2
    }

    /// Whether the capture was taken on `host`, so that it shows that host's connections to every
    /// server. A capture of one client and one server may have been taken at either.
    pub(crate) fn is_taken_on(&self, host: IpAddr) -> bool {
        self.vantage_points == [host]
    }

    /// Whether the capture dropped packets of any connection within `period`.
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
        let limits = hosts.into_iter().flatten().chain(next_drop.map(|drop| drop.start));
        limits.fold(self.capture.end, i64::min)
    }

    /// The periods in which the capture may have missed the absent traffic. They may overlap.
    pub(crate) fn hidden(&self, absence: &Absence) -> impl Iterator<Item = Period> {
        let period = self.period(absence);
        let client = absence.client.map(canonical);
        let client = client.map(|client| self.proxies.get(&client).copied().unwrap_or(client));
        let server =
            absence.server.map(|server| Endpoint { addr: canonical(server.addr), ..server });
        let visibility = self.by_parties.get(&(client, server));
        let uncovered = outside(period, self.covered(client, server));
        // Sequence numbers vouch only for known clients. Some other client may have connected and
        // left while the capture was dropping packets.
        let verified = visibility.filter(|_| client.is_some());
        let unverified = outside(period, verified.map(|visibility| visibility.verified));
        let dropped = unverified.flat_map(|part| self.drops.within(part));
        let unseen = visibility.map(|visibility| visibility.unseen.within(period));
        uncovered.chain(dropped).chain(unseen.into_iter().flatten())
    }

    fn period(&self, absence: &Absence) -> Period {
        let Period { start, end } = absence.period;
        Period::new(start, end.min(self.capture.end).max(start))
    }

    /// When the capture would show a connection between `client` and `server`; `None` if never.
    fn covered(&self, client: Option<IpAddr>, server: Option<Endpoint>) -> Option<Period> {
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
    /// Whether the capture may have dropped packets of this connection within `period`.
    pub(crate) fn has_dropped(&self, period: Period) -> bool {
        self.tcp.has_missed(period.start..=period.end)
    }
}

/// The client's and the server's host.
fn ends(connection: &TcpConnection<'_>) -> [IpAddr; 2] {
    [connection.info.client, connection.info.server].map(|end| canonical(end.addr))
}

/// From the first to the last packet of a connection. A connection that is still being indexed
/// lasts to the end of the capture.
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

/// The period in which the capture covers each host. A host whose first packet comes late and in
/// the middle of a connection was not covered before. A host whose open connections all fall silent
/// together, without a sign of trouble, is not covered afterwards, unless an interface is being watched.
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
        let has_vanished = first.index.silence.is_none()
            && open().count() > 1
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
    by_host
        .into_iter()
        .filter_map(|(host, connections)| Some((host, covered(&connections)?)))
        .collect()
}

/// When the capture is known to lack the messages of a connection.
fn unseen(connection: &TcpConnection<'_>, hosts: &HashMap<IpAddr, Period>) -> Vec<Period> {
    let mut unseen: Vec<Period> = connection.tcp.jumps.iter().map(Period::from).collect();
    let is_encrypted = connection.is_kafka && connection.info.n_exchanges == 0;
    if is_encrypted || connection.tcp.is_one_sided {
        unseen.push(span(connection));
    }
    if connection.info.counts.a.lost > 0 {
        // A truncated request is a gap, unless it is a Produce request: the records are cut off,
        // but the request still shows that the producer was active.
        let requests = connection
            .exchanges()
            .filter(|exchange| exchange.api_key() != ApiKey::PRODUCE)
            .filter_map(|exchange| exchange.request);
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

/// The period in which the sequence numbers of a connection would reveal a dropped packet.
fn verified(connection: &TcpConnection<'_>) -> Period {
    let Period { start: first, end: last } = span(connection);
    let start = (connection.tcp.handshake == Handshake::NotCaptured).then_some(first);
    Period::new(start.unwrap_or(i64::MIN), if is_open(connection) { last } else { i64::MAX })
}

/// When the capture dropped packets. A jump in sequence numbers places a drop between two packets
/// of a connection, and the narrowest period wins: jumps from 5 s to 20 s on an idle connection and
/// from 11 s to 12 s on a busy connection give 11 s to 12 s.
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
    bounds.into_iter().collect()
}

/// The pauses in traffic during which the capture dropped a TCP handshake. Such a connection begins
/// with a SYN-ACK or an ApiVersions request, or its client closes it right after it appears.
fn missed_handshakes(index: &Index, connections: &[TcpConnection<'_>]) -> Vec<Period> {
    let has_handshake =
        |connection: &&TcpConnection<'_>| connection.tcp.handshake == Handshake::Completed;
    let Some(first_handshake) =
        connections.iter().filter(has_handshake).map(|connection| connection.tcp.start).min()
    else {
        return Vec::new();
    };
    let missed = connections.iter().filter(|connection| {
        let first = connection.exchanges().next().map(|first| first.api_key());
        let is_brief = |closed: i64| is_reaction(connection.tcp.start, closed, MAX_REACTION);
        let lacks_syn = match connection.tcp.handshake {
            Handshake::NotCaptured => {
                first == Some(ApiKey::API_VERSIONS)
                    || first.is_some() && connection.client_close().is_some_and(is_brief)
            }
            _ => connection.tcp.lacks_syn && connection.info.counts.a.packets > 0,
        };
        lacks_syn && connection.tcp.start > first_handshake
    });
    let starts: Vec<_> = missed.map(|connection| connection.tcp.start).collect();
    if starts.is_empty() {
        return Vec::new();
    }
    let times: Vec<_> = index.exchanges_by_time().map(|exchange| exchange.time()).collect();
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

/// The parts of `period` before and after `known`; the whole period if `known` is `None`.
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
