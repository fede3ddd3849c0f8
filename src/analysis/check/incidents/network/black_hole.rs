//! `network-stall` in a path MTU black hole: a router drops large packets without telling their
//! sender (RFC 2923 section 2.1).

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::connections::{
    Connections, TcpConnection, broker_names, cluster_of, is_broker, scope_of,
};
use crate::analysis::check::{
    evidence::{Evidence, SegmentRef, Sign},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::{Impact, IncidentKind},
        phrases::list,
        traffic::Traffic,
    },
};
use crate::analysis::history::periods::Period;
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration};
use crate::source::session::{End, Handshake, Stall, StallCause};

/// Only segments above the default MSS can be too large for an IPv4 path (RFC 9293 section 3.7.1).
const DEFAULT_MSS: u32 = 536;

/// How long a segment must stay unacknowledged. In this time it is retransmitted at least twice, so
/// its loss is no accident.
const MIN_STALL: i64 = SECOND;

/// One direction of a connection.
#[derive(Clone, Copy)]
struct HalfConnection<'c> {
    connection: &'c TcpConnection<'c>,
    sender: End,
}

/// One direction of a connection that ended with a segment of `len` bytes unacknowledged.
struct Stuck<'c> {
    half: HalfConnection<'c>,
    len: u32,
    stall: Stall,
}

/// Returns, for each cluster, one incident for the lost responses and one for the lost requests.
pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    let mut by_cluster: BTreeMap<usize, Vec<&TcpConnection<'_>>> = BTreeMap::new();
    for connection in
        connections.by_server.values().filter(|connections| is_broker(*connections)).flatten()
    {
        by_cluster.entry(cluster_of(traffic, connection)).or_default().push(connection);
    }
    let of_direction = |connections: &[&TcpConnection<'_>], is_request: bool| {
        let mut by_path: BTreeMap<(IpAddr, IpAddr), Vec<HalfConnection<'_>>> = BTreeMap::new();
        for &connection in connections {
            let info = connection.info;
            let client = connection.info.client_end();
            let sender = if is_request { client } else { client.other() };
            let path = by_path.entry((info.client.addr, info.server.addr));
            path.or_default().push(HalfConnection { connection, sender });
        }
        let paths = by_path.values().filter_map(|halves| black_hole(halves));
        let (stuck, passed): (Vec<_>, Vec<_>) = paths.unzip();
        let stuck: Vec<_> = stuck.into_iter().flatten().collect();
        incident(traffic, &stuck, passed.into_iter().max()?, is_request)
    };
    by_cluster
        .values()
        .flat_map(|connections| {
            [false, true].map(|is_request| of_direction(connections, is_request))
        })
        .flatten()
        .collect()
}

/// If only large segments are lost between two hosts, returns the stuck connections and the size of
/// the largest segment that passed.
fn black_hole<'c>(halves: &[HalfConnection<'c>]) -> Option<(Vec<Stuck<'c>>, u32)> {
    let stuck: Vec<_> = halves.iter().filter_map(|half| half.stuck()).collect();
    let smallest = stuck.iter().map(|stuck| stuck.len).min()?;
    let onset = stuck.iter().map(|stuck| stuck.stall.start).min()?;
    let later = halves.iter().filter(|half| half.runs_after(onset + MIN_STALL));
    let passed = later.map(|half| half.largest_acked()).max()?;
    // A single stuck connection counts only if its receiver is still heard, because a firewall that
    // has forgotten a connection drops packets in both directions.
    let is_alive = |stuck: &Stuck<'_>| stuck.half.is_heard_after(stuck.stall.start + MIN_STALL);
    (smallest > passed.max(DEFAULT_MSS) && (stuck.len() > 1 || stuck.iter().all(is_alive)))
        .then_some((stuck, passed))
}

impl<'c> HalfConnection<'c> {
    fn stuck(self) -> Option<Stuck<'c>> {
        let len = self.connection.tcp.sizes.of(self.sender).never_acked()?;
        let is_retransmission = |stall: &&Stall| {
            (stall.cause, stall.sender) == (StallCause::Retransmission, self.sender)
        };
        let stall = *self.connection.tcp.stalls.iter().rfind(is_retransmission)?;
        (stall.end - stall.start >= MIN_STALL).then_some(Stuck { half: self, len, stall })
    }

    fn largest_acked(self) -> u32 {
        self.connection.tcp.sizes.of(self.sender).largest_acked
    }

    /// Whether a handshake or data got through after `time`.
    fn runs_after(self, time: i64) -> bool {
        let tcp = self.connection.tcp;
        let unacked = tcp.acks.of(self.sender).outstanding_since;
        tcp.handshake == Handshake::Completed && tcp.start > time
            || unacked.or(*tcp.last_data.of(self.sender)) > Some(time) && self.largest_acked() > 0
    }

    /// Whether the receiver sent data or closed the connection after `time`.
    fn is_heard_after(self, time: i64) -> bool {
        let tcp = self.connection.tcp;
        let receiver = self.sender.other();
        let closed = tcp.close.filter(|&(_, end, _)| end == receiver);
        closed.map(|(at, ..)| at).max(*tcp.last_data.of(receiver)) > Some(time)
    }
}

fn incident(
    traffic: &Traffic<'_>,
    stuck: &[Stuck<'_>],
    passed: u32,
    is_request: bool,
) -> Option<Incident> {
    let connections: Vec<_> = stuck.iter().map(|stuck| stuck.half.connection).collect();
    let smallest = stuck.iter().map(|stuck| stuck.len).min()?;
    let lengths = || stuck.iter().map(|stuck| stuck.stall.end - stuck.stall.start);
    let total = lengths().fold(0, i64::saturating_add);
    let longest = lengths().max()?;
    let scope = scope_of(traffic, &connections);
    let hosts: BTreeSet<_> =
        connections.iter().map(|connection| connection.info.client.addr).collect();
    let clients = list(hosts);
    let servers = connections.iter().map(|connection| connection.info.server).collect();
    let brokers = broker_names(traffic, &servers, stuck.first()?.stall.start);
    let (subject, messages) = if is_request {
        (format!("path from {clients} to {brokers}"), "requests")
    } else {
        (format!("path from {brokers} to {clients}"), "responses")
    };
    let evidence = stuck.iter().map(|Stuck { half, len, stall }| {
        let stuck_for = duration(stall.end - stall.start);
        let detail = format!("a segment of {len} bytes was still unacknowledged after {stuck_for}");
        let begun =
            half.connection.exchanges().take_while(|exchange| exchange.time() <= stall.start);
        let sender = half.connection.side(half.sender);
        let segment =
            SegmentRef::next(half.connection.n, Sign::Retransmission, sender, stall.start);
        Evidence {
            n: begun.last().map(|exchange| exchange.n),
            ..Evidence::segment(segment, Some(stall.start), detail)
        }
    });
    let incident = Incident::new(IncidentKind::NetworkStall, subject, evidence.collect());
    Some(Incident {
        summary: format!(
            "large {messages} never arrive: segments of {smallest} bytes go unacknowledged while \
             smaller ones pass, which blocked {} for up to {}",
            counted(connections.len(), "connection"),
            duration(longest),
        ),
        advice: format!(
            "the path's MTU is lower than both hosts assume: clamp the TCP MSS below {smallest} \
             bytes where the path narrows, usually at a tunnel or VPN, or lower the hosts' MTU to \
             match; no Kafka setting helps"
        ),
        scope,
        figures: vec![
            (Figure::Stalls, stuck.len() as i64),
            (Figure::Connections, connections.len() as i64),
            (Figure::LostMs, total / MILLISECOND),
            (Figure::LongestMs, longest / MILLISECOND),
            (Figure::LostSegmentBytes, smallest.into()),
            (Figure::PassedSegmentBytes, passed.into()),
        ],
        impact: Impact::Outage,
        primary: stuck.iter().position(|stuck| stuck.len == smallest),
        periods: stuck
            .iter()
            .map(|stuck| Period::new(stuck.stall.start, stuck.stall.end))
            .collect(),
        end: stuck.iter().map(|stuck| stuck.stall.end).max(),
        explained_connections: connections.iter().map(|connection| connection.n).collect(),
        ..incident
    })
}
