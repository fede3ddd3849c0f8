//! `network-stall`: time lost in TCP rather than in the broker.
//!
//! A stall is a retransmission or zero window of at least 200 ms (Linux's minimum retransmission
//! timeout), or a delayed ACK of at least 30 ms inside a message (Linux delays an ACK by 40 ms).

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
    ops::ControlFlow,
};

use super::{
    black_hole,
    blocked_paths::is_to_controller,
    connections::{
        Connections, TcpConnection, broker_names, cluster_of, is_broker, path_name, scope_of, sole,
    },
};
use crate::analysis::check::{
    Who,
    evidence::{Evidence, SegmentRef, Sign},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::{Impact, IncidentKind},
        phrases::{list_of, occasions},
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    brokers::FailureMode, defaults::CLASSIC_HEARTBEAT_INTERVAL, endings::Reason, periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration, times};
use crate::protocol::schema::Direction;
use crate::source::session::{AnalysisFlag, Exchange, MAX_STALLS, Stall, StallCause};

/// The shortest zero window that is a stall. A window that reopens before the first probe
/// (`TCP_RTO_MIN`) is ordinary flow control: a busy Java consumer reads its sockets only every 100
/// ms (`retry.backoff.ms`).
const MIN_ZERO_WINDOW: i64 = 200 * MILLISECOND;

/// A single stall is reported if it lasts for TCP's initial retransmission timeout (RFC 6298).
const LONG_STALL: i64 = SECOND;

/// A retransmission that outlasts `heartbeat.interval.ms` can make requests and sessions time out.
const BLOCKING_STALL: i64 = CLASSIC_HEARTBEAT_INTERVAL;

/// Short TCP stalls are reported if they add up to two minimum retransmission timeouts. Delayed
/// ACKs must add up to [`LONG_STALL`], because they also hit brief administrative sessions without
/// harm.
const MIN_TOTAL: i64 = 400 * MILLISECOND;

/// Short TCP stalls must also take 1/100 of their connections' lifetime, which is enough to show in
/// a 99th percentile.
const MAX_SHARE_DIVISOR: i64 = 100;

/// Nagle's algorithm stalls a message after its first write, and perhaps before its last.
const MAX_NAGLE_STALLS: usize = 2;

/// A stall and the exchange that it delayed, if that is known.
struct Delay<'c> {
    connection: &'c TcpConnection<'c>,
    stall: Stall,
    n: Option<u32>,
}

impl Delay<'_> {
    fn nanos(&self) -> i64 {
        self.stall.end.saturating_sub(self.stall.start)
    }

    fn period(&self) -> Period {
        Period::new(self.stall.start, self.stall.end)
    }

    /// The segment that shows a stall: the retransmission, the zero window or the late
    /// acknowledgment.
    fn segment(&self) -> SegmentRef {
        let Stall { cause, sender, start, .. } = self.stall;
        let halfway = start.saturating_add(self.nanos() / 2);
        let (sign, from, since) = match cause {
            StallCause::Retransmission => (Sign::Retransmission, sender, start),
            StallCause::ZeroWindow => (Sign::ZeroWindow, sender.other(), start),
            StallCause::DelayedAck => (Sign::Any, sender.other(), halfway),
        };
        SegmentRef::next(self.connection.n, sign, self.connection.side(from), since)
    }
}

/// Adds incidents for the stalls that no `network-stall` in `incidents` explains yet.
pub(super) fn detect(
    traffic: &Traffic<'_>,
    connections: &Connections<'_>,
    incidents: &mut Vec<Incident>,
) {
    incidents.extend(black_hole::detect(traffic, connections));
    let mut explained = stalled_connections(incidents);
    let blocked = traffic.history.brokers().blocked_paths.iter().filter(|it| is_to_controller(it));
    explained.extend(blocked.flat_map(|path| &path.interrupted).map(|connection| connection.n));
    let is_stalled = |connection: &&TcpConnection<'_>| {
        !connection.tcp.stalls.is_empty() && !explained.contains(&connection.n)
    };
    let mut by_cause: BTreeMap<(StallCause, bool, usize), Vec<Delay<'_>>> = BTreeMap::new();
    let brokers = connections.by_server.values().filter(|connections| is_broker(*connections));
    for connection in brokers.flatten().filter(is_stalled) {
        let exchanges: Vec<Exchange> =
            connection.exchanges().filter(|exchange| exchange.request.is_some()).collect();
        let is_frozen = |time| {
            let stoppage =
                traffic.history.brokers().stoppage(connection.server(), Period::at(time));
            stoppage.is_some_and(|it| {
                matches!(it.verdict.fault, FailureMode::Stall | FailureMode::Unknown)
            })
        };
        for &stall in &connection.tcp.stalls {
            // The kernel of a frozen broker drops new connections once the listen queue is full.
            if is_frozen(connection.tcp.start) && is_frozen(stall.start) {
                continue;
            }
            let is_request = stall.sender == connection.info.client_end();
            if let Some(delay) = delay(connection, &exchanges, stall, is_request) {
                // Packet loss is a property of the path, whichever direction it hits.
                let is_request = is_request && stall.cause != StallCause::Retransmission;
                let cluster = cluster_of(traffic, connection);
                by_cause.entry((stall.cause, is_request, cluster)).or_default().push(delay);
            }
        }
    }
    for ((cause, is_request, _), delays) in by_cause {
        incidents.extend(incident(traffic, cause, is_request, &delays));
    }
}

/// The connections that a `network-stall` in `incidents` explains.
pub(super) fn stalled_connections(incidents: &[Incident]) -> BTreeSet<u32> {
    incidents
        .iter()
        .filter(|incident| incident.kind == IncidentKind::NetworkStall)
        .flat_map(|incident| &incident.explained_connections)
        .copied()
        .collect()
}

/// Matches a TCP stall with the exchange that it delayed; `None` if TCP was not what cost the time.
fn delay<'c>(
    connection: &'c TcpConnection<'c>,
    exchanges: &[Exchange],
    stall: Stall,
    is_request: bool,
) -> Option<Delay<'c>> {
    let message = |exchange: &Exchange| {
        if is_request { exchange.request } else { exchange.response }
    };
    let n_begun = exchanges.partition_point(|exchange| exchange.time() <= stall.start);
    let (begun, _) = exchanges.split_at_checked(n_begun)?;
    // Responses come in order, so a binary search finds the oldest request that was still open when
    // the stall began.
    let oldest_open = begun.partition_point(|exchange| {
        !exchange.answered
            || exchange.response.is_some_and(|response| response.last_time < stall.start)
    });
    let open = begun.get(oldest_open..).unwrap_or_default();
    let interrupted = open.iter().chain(begun.last()).find(|exchange| {
        message(exchange)
            .is_some_and(|sent| sent.time <= stall.start && sent.last_time >= stall.end)
    });
    let is_lost_time = match stall.cause {
        StallCause::Retransmission => true,
        // A delayed ACK counts only inside a message. Between messages, the sender may have had
        // nothing to send.
        StallCause::DelayedAck => interrupted.is_some(),
        StallCause::ZeroWindow => {
            // A broker does not read from a connection while it handles a request from it.
            let is_broker_busy = is_request
                && open.iter().any(|exchange| {
                    exchange.request.is_some_and(|request| request.last_time <= stall.start)
                        && exchange
                            .response
                            .is_some_and(|response| response.time >= stall.end - MIN_ZERO_WINDOW)
                });
            stall.end - stall.start >= MIN_ZERO_WINDOW
                && !is_broker_busy
                && !(is_request && may_hide_exchange(connection, stall))
        }
    };
    let n =
        interrupted.or(begun.last()).and_then(|exchange| connection.number_if_successful(exchange));
    is_lost_time.then_some(Delay { connection, stall, n })
}

/// Whether a zero window may have ended with the response to an uncaptured request, which kept the
/// broker busy. That response is either dropped too, or lacks its request.
fn may_hide_exchange(connection: &TcpConnection<'_>, stall: Stall) -> bool {
    let since = stall.end - MIN_ZERO_WINDOW;
    let orphan = connection.index.next_orphan_time(connection.n, since);
    connection.has_dropped(Period::new(since, stall.end - 1))
        || orphan.is_some_and(|time| time <= stall.end + MIN_ZERO_WINDOW)
}

/// The number of segments with which one side filled the other's receive window.
fn count_full_windows(
    traffic: &Traffic<'_>,
    connections: &[&TcpConnection<'_>],
    is_request: bool,
) -> usize {
    let mut n_full = 0;
    let numbers = connections.iter().map(|connection| connection.n);
    traffic.session.visit_segments(traffic.index, numbers, &|| false, &mut |segment| {
        let is_sent = is_request == (segment.direction == Direction::Request);
        n_full +=
            usize::from(is_sent && segment.analysis.flags.contains(&AnalysisFlag::WindowFull));
        ControlFlow::Continue(())
    });
    n_full
}

fn incident(
    traffic: &Traffic<'_>,
    cause: StallCause,
    is_request: bool,
    delays: &[Delay<'_>],
) -> Option<Incident> {
    let mut connections: Vec<&TcpConnection<'_>> =
        delays.iter().map(|delay| delay.connection).collect();
    connections.dedup_by_key(|connection| connection.n);
    let total = delays.iter().map(Delay::nanos).fold(0, i64::saturating_add);
    let longest = delays.iter().map(Delay::nanos).max()?;
    let lifetimes = connections.iter().map(|connection| connection.tcp.end - connection.tcp.start);
    let lifetime = lifetimes.fold(0, i64::saturating_add);
    let min_total = match cause {
        StallCause::DelayedAck => LONG_STALL,
        _ => MIN_TOTAL,
    };
    if longest < LONG_STALL && total < min_total.max(lifetime / MAX_SHARE_DIVISOR) {
        return None;
    }
    let n = delays.len();
    let mean = total / delays.len() as i64;
    let (message, sender, receiver) =
        if is_request { ("request", "client", "broker") } else { ("response", "broker", "client") };
    let occasions = occasions(&delays.iter().map(Delay::nanos).collect::<Vec<_>>());
    let library = traffic.library(connections.iter().map(|connection| connection.n));
    let n_messages = delays.chunk_by(|a, b| a.n.is_some() && a.n == b.n).count();
    let n_full = LazyCell::new(|| count_full_windows(traffic, &connections, is_request));
    let is_window_full = || 2 * *n_full > n;
    let (what, detail, mut advice) = match cause {
        StallCause::Retransmission => (
            format!("lost or late packets held up data {occasions} (TCP retransmission timeout)"),
            "waiting for a retransmission",
            "find the hop between client and broker that drops or queues packets, by its link's \
             utilisation and its drop and error counters"
                .to_owned(),
        ),
        StallCause::ZeroWindow => (
            format!("the {receiver} stopped reading {occasions} (TCP zero window)"),
            "with the receive window closed",
            if is_request {
                "find what keeps the broker's network threads from reading, starting with its \
                 RequestQueueSize: they stop when it reaches queued.max.requests"
                    .to_owned()
            } else {
                format!(
                    "shorten the client's pauses between polls{}",
                    library.mention(", or absorb them with a larger ", Setting::ReceiveBuffer),
                )
            },
        ),
        // Nagle's algorithm holds back only the rest of a message, and only while the window is open.
        StallCause::DelayedAck if is_window_full() || n > MAX_NAGLE_STALLS * n_messages => (
            format!(
                "the {sender} waited about {} for the {receiver}'s ACK {} within {}{}",
                duration(mean),
                times(n),
                counted(n_messages, message),
                if is_window_full() { ", with the receive window full" } else { "" },
            ),
            "waiting for an ACK",
            format!(
                "compare the {receiver}'s receive window and the {sender}'s send buffer with the \
                 size of a {message}, also in any proxy, and raise the one that is too small"
            ),
        ),
        StallCause::DelayedAck => (
            format!(
                "{} stalled for about {} after the first bytes, as the {sender} held back the rest \
                 (Nagle's algorithm) until the {receiver}'s delayed ACK",
                counted(n, message),
                duration(mean)
            ),
            "waiting for a delayed ACK",
            if is_request {
                format!(
                    "set TCP_NODELAY in the client{}, or send each request in one write",
                    library.mention(" with ", Setting::NoDelay),
                )
            } else {
                "set TCP_NODELAY in the broker or its proxy, or send the size prefix and \
                 the response in one write"
                    .to_owned()
            },
        ),
    };
    let was_idle =
        |it: &&TcpConnection<'_>| matches!(it.ending.reason, Some(Reason::IdleTimeout(_)));
    if cause == StallCause::Retransmission && connections.iter().any(was_idle) {
        advice += "; data was lost after a pause, so also check the idle timeout of any load \
                   balancer, firewall or NAT on the path";
    }
    let lost = delays.iter().filter(|_| cause == StallCause::Retransmission);
    let stoppage =
        |it: &Delay<'_>| traffic.history.brokers().stoppage(it.connection.server(), it.period());
    let mut stoppages = Vec::from_iter(lost.clone().filter_map(stoppage));
    stoppages.sort_by_key(|it| (it.server(), it.start));
    stoppages.dedup_by_key(|it| (it.server(), it.start));
    let silences = stoppages.iter().filter_map(|it| it.silence.as_ref());
    // Encryption hides whether the broker answered anybody, and whether it was listed.
    let is_hidden =
        |it: &Delay<'_>| it.nanos() >= BLOCKING_STALL && it.connection.info.n_exchanges == 0;
    if sole(connections.iter().map(|it| it.server().addr)).is_some()
        && (stoppages.iter().any(|it| it.verdict.is_unsettled()) || lost.clone().any(is_hidden))
    {
        advice += "; the broker's host may also have been down or paused";
    }
    let is_capped = connections.iter().any(|connection| connection.tcp.stalls.len() == MAX_STALLS);
    let at_least = if is_capped { "at least " } else { "" };
    let evidence = delays.iter().map(|delay| Evidence {
        n: delay.n,
        ..Evidence::segment(
            delay.segment(),
            Some(delay.stall.start),
            format!("{} {detail}", duration(delay.nanos())),
        )
    });
    let scope = scope_of(traffic, &connections);
    let is_client_at_fault = matches!(
        (cause, is_request),
        (StallCause::DelayedAck, true) | (StallCause::ZeroWindow, false)
    );
    let servers = connections.iter().map(|connection| connection.info.server).collect();
    let onset = delays.iter().map(|delay| delay.stall.start).min()?;
    let subject = if is_client_at_fault {
        let clients = connections.iter().map(|connection| connection.client(traffic).text());
        list_of(BTreeSet::from_iter(clients))
    } else if cause == StallCause::Retransmission
        && let Some(host) = sole(connections.iter().copied().map(TcpConnection::host))
    {
        path_name(traffic, &[host], &servers, onset).into()
    } else {
        broker_names(traffic, &servers, onset).into()
    };
    Some(Incident {
        summary: format!(
            "{what}; {at_least}{} lost on {}",
            duration(total),
            counted(connections.len(), "connection")
        ),
        advice,
        scope,
        who: is_client_at_fault.then(|| Who::of(connections.iter().map(|it| it.client(traffic)))),
        figures: vec![
            (Figure::Stalls, n as i64),
            (Figure::Connections, connections.len() as i64),
            (Figure::LostMs, total / MILLISECOND),
            (Figure::LongestMs, longest / MILLISECOND),
        ],
        primary: delays.iter().position(|delay| delay.nanos() == longest),
        periods: delays.iter().map(Delay::period).collect(),
        explained_exchanges: silences.flat_map(|it| &it.held_up).copied().collect(),
        end: delays.iter().map(|delay| delay.stall.end).max(),
        impact: match cause {
            StallCause::Retransmission if longest >= BLOCKING_STALL => Impact::Outage,
            _ => Impact::Delay,
        },
        ..Incident::new(IncidentKind::NetworkStall, subject, evidence.collect())
    })
}
