//! Checks each exchange for a missing, unexpected or slow response, and for error codes.

use std::{
    collections::{HashMap, HashSet},
    net::IpAddr,
};

use super::{
    Severity,
    collector::Findings,
    deadlines::Deadlines,
    evidence::{Evidence, FieldRef, SegmentRef},
    findings::Kind,
    incidents::quoted,
    unknown_apis::UnknownApis,
};
use crate::analysis::history::{
    ExchangeFilter, History,
    brokers::{Broker, BrokerEvent, may_be_same_cluster},
    endings::{Outcome, Reason, TcpConnection},
    fields::fields,
    usable::usable_exchange,
    waits::MIN_OVERDUE,
};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{
    ApiKey, ApiProperty, Direction, error_codes::INVALID_TOPIC_EXCEPTION,
};
use crate::source::session::{
    Close, Connection, Endpoint, Exchange, Index, Kind as ExchangeKind, Status,
};

/// Nanoseconds allowed for processing and transit after a response is due.
const GRACE_NANOS: i64 = 1_000_000_000;

pub(super) fn check(
    history: &History<'_>,
    keep: ExchangeFilter<'_>,
    errors_of_others: &foldhash::HashSet<u32>,
    slow: Option<i64>,
    findings: &mut Findings,
) {
    let History { session, index, endings, .. } = *history;
    let activity = Activity::of(history);
    let mut unknown_apis = UnknownApis::new(session, index);
    let mut deadlines = Deadlines::default();
    for exchange in index.exchanges() {
        // Exchanges that the filter drops still delay the ones after them.
        let due = deadlines.advance(session, index, &exchange);
        if !keep(&exchange) {
            continue;
        }
        unknown_apis.check(&exchange, findings);
        if let Some(due) = due
            && let Some(connection) = endings.connection(exchange.connection)
        {
            report_unanswered(history, connection, &activity, &exchange, due, findings);
        }
        let anomaly = match exchange.status {
            Status::Duplicate => Some("duplicate response to a request that was already answered"),
            Status::Late => Some(
                "response arrived after the response to a later request; brokers never \
                 reorder responses",
            ),
            Status::Unexpected if exchange.request.is_some() => {
                Some("response to a request that expects none")
            }
            _ => None,
        };
        match anomaly {
            Some(detail) => {
                let severity = Severity::Warning;
                let kind = Kind::UnexpectedResponse;
                findings.add_with_cause(
                    severity,
                    kind,
                    api(&exchange),
                    Evidence::field(
                        &exchange,
                        FieldRef::response(&["correlation_id"]),
                        String::new(),
                    ),
                    detail,
                );
            }
            None if exchange.request.is_none() => {
                report_orphan_response(index, &activity, &exchange, findings);
            }
            None => {}
        }
        for &code in
            index.sent_errors(&exchange).iter().filter(|_| !errors_of_others.contains(&exchange.n))
        {
            let code = ErrorCode(code);
            let subject = format!("{}: {code}", api(&exchange));
            let kind = Kind::ErrorResponse;
            findings.describe(&subject, Direction::Response, Some(code));
            findings.add(
                Severity::Note,
                kind,
                subject,
                Evidence::field(&exchange, FieldRef::error(code.0), String::new()),
                || describe_error(history, &exchange, code),
            );
        }
        if let (Some(slow), Some(latency)) = (slow, exchange.latency_to_last())
            && latency >= slow
        {
            let mark = exchange.latency_to_last_precision().mark();
            let detail = format!("{mark}{} ms", latency / 1_000_000);
            let evidence = Evidence::wait(&exchange, detail);
            findings.add(Severity::Warning, Kind::Slow, api(&exchange), evidence, || {
                format!("responses took {} ms or more", slow / 1_000_000)
            });
        }
    }
}

/// What an error code means, and the broker's own reason. A refused topic name is quoted, because its
/// fault may be a blank.
fn describe_error(history: &History<'_>, exchange: &Exchange, code: ErrorCode) -> String {
    let meaning = match code.texts(exchange.api_key(), None).meaning {
        "" => "no known Kafka release has this error code",
        meaning => meaning,
    };
    let refused = (code.0 == INVALID_TOPIC_EXCEPTION).then(|| refused_topic(history, exchange));
    if let Some(name) = refused.flatten() {
        return format!("{meaning} The first refused name is \"{name}\".");
    }
    let outcomes = history.session.outcomes(history.index, exchange).into_iter();
    match outcomes.filter(|it| it.code == code.0).find_map(|it| it.message) {
        Some(reason) => meaning.trim_end_matches('.').to_owned() + &quoted(Some(&reason)),
        None => meaning.to_owned(),
    }
}

fn refused_topic(history: &History<'_>, exchange: &Exchange) -> Option<String> {
    let usable = usable_exchange(history.session, exchange)?;
    let response = fields(history.session, &usable, Direction::Response)?;
    let mut topics = response.rows("Topics").chain(response.rows("Responses"));
    let refused = topics.find(|topic| topic.errors().contains(&INVALID_TOPIC_EXCEPTION))?;
    refused.text("Name").map(str::to_owned)
}

fn path(connection: &Connection) -> (IpAddr, Endpoint) {
    (connection.client.addr, connection.server)
}

/// When messages were seen, per connection and for the whole capture.
struct Activity {
    /// The client hosts and servers of the connections that were captured in both directions.
    two_way: HashSet<(IpAddr, Endpoint)>,
    by_connection: HashMap<u32, ConnectionActivity>,
    /// Time of the last TCP segment in the capture.
    end: i64,
    has_responses: bool,
    /// Whether any broker answered a request that needs Kafka 0.10 or later.
    has_modern_broker: bool,
}

/// When messages were seen on one connection.
#[derive(Clone, Copy, Default)]
struct ConnectionActivity {
    first_request: Option<i64>,
    last_response: Option<i64>,
    /// Number of the last exchange that has both a request and a response.
    last_answered: Option<u32>,
    /// Number of the last response whose correlation id no request has.
    last_misnumbered: Option<u32>,
}

impl Activity {
    fn of(history: &History<'_>) -> Activity {
        let two_way = history
            .index
            .connections()
            .iter()
            .filter(|it| it.counts.a.packets > 0 && it.counts.b.packets > 0);
        let mut activity = Activity {
            two_way: two_way.map(path).collect(),
            by_connection: HashMap::new(),
            end: history.examined_period().map_or(i64::MIN, |period| period.end),
            has_responses: false,
            has_modern_broker: false,
        };
        for exchange in history.index.exchanges() {
            let on_connection = activity.by_connection.entry(exchange.connection).or_default();
            if let Some(request) = exchange.request {
                let first = on_connection.first_request;
                let earlier = first.map_or(request.time, |first| first.min(request.time));
                on_connection.first_request = Some(earlier);
            }
            if let Some(response) = exchange.response {
                on_connection.last_response = on_connection.last_response.max(Some(response.time));
                activity.has_responses = true;
                activity.has_modern_broker |= needs_modern_broker(&exchange);
                if exchange.request.is_some() {
                    on_connection.last_answered = on_connection.last_answered.max(Some(exchange.n));
                } else if exchange.status == Status::Unexpected {
                    on_connection.last_misnumbered = Some(exchange.n);
                }
            }
        }
        activity
    }
}

/// Whether the API or version of a request is too new for Kafka 0.9.
fn needs_modern_broker(exchange: &Exchange) -> bool {
    exchange.api.is_some_and(|(key, version)| match ApiKey(key) {
        ApiKey::METADATA => version > 0,
        ApiKey::OFFSET_COMMIT => version > 2,
        _ => version > 1 || key >= ApiKey::SASL_HANDSHAKE.0,
    })
}

/// The API name to use as a finding's subject.
fn api(exchange: &Exchange) -> String {
    match (exchange.kind, exchange.api) {
        (ExchangeKind::SaslToken, _) => "SASL token".to_owned(),
        (_, Some((key, _))) => ApiKey(key).to_string(),
        (_, None) => "response".to_owned(),
    }
}

fn report_unanswered(
    history: &History<'_>,
    connection: &TcpConnection<'_>,
    activity: &Activity,
    exchange: &Exchange,
    due: i64,
    findings: &mut Findings,
) {
    let sent = exchange.request.map_or(0, |request| request.last_time);
    let index = connection.index;
    let ending = connection.ending;
    let has_gaps = connection.info.counts.b.lost > 0;
    let is_sent_after_close =
        connection.server_close().is_some_and(|(time, _)| sent - time >= GRACE_NANOS);
    let is_api_versions = exchange.api.is_some_and(|(key, _)| ApiKey(key) == ApiKey::API_VERSIONS);
    let on_connection =
        activity.by_connection.get(&exchange.connection).copied().unwrap_or_default();
    let is_waiting = activity.end - sent < GRACE_NANOS;
    let is_queue_moving = on_connection.last_response > Some(sent.max(activity.end - GRACE_NANOS));
    let (severity, detail) = if !activity.has_responses {
        (Severity::Note, "no response; the capture contains no responses at all")
    } else if may_have_acks_zero(index, exchange) {
        let detail = "no response, but the request is truncated and may have had acks=0";
        (Severity::Note, detail)
    } else if has_gaps {
        let detail = "no response in the capture, which is missing bytes from this broker";
        (Severity::Note, detail)
    } else if connection.is_receiving {
        (Severity::Note, "no response yet: data of the connection is still arriving")
    } else if on_connection.last_misnumbered.is_some_and(|last| last > exchange.n) {
        let detail = "no response with its correlation id, but a later one with an unknown id";
        (Severity::Warning, detail)
    } else if on_connection.last_answered.is_some_and(|last| last > exchange.n) {
        let detail = "no response, although later requests on the connection were answered";
        (Severity::Warning, detail)
    } else if ending.reason == Some(Reason::Shutdown) && connection.is_to_controller {
        (Severity::Note, "no response: the controller stopped when it was no longer the active one")
    } else if ending.reason == Some(Reason::Shutdown) {
        let detail = "no response: the broker handed over its partitions and shut down";
        (Severity::Note, detail)
    } else if ending.reason == Some(Reason::UnofferedVersion) {
        let detail = "no response: the broker closed the connection on a version that its \
                      ApiVersions response does not list; configure the client for this broker's \
                      release";
        (Severity::Warning, detail)
    } else if ending.reason == Some(Reason::Stale) {
        let detail = "no response: the connection was reset at its first use in the capture, and \
                      may have been closed before it began";
        (Severity::Note, detail)
    } else if ending.reason == Some(Reason::Idle) && !connection.info.is_closed_by_client()
        || is_sent_after_close
    {
        let detail = "no response: the broker had already closed the connection";
        (Severity::Note, detail)
    } else if connection.info.is_closed_by_client() {
        let detail = "no response: the client closed the connection after the request";
        (Severity::Note, detail)
    } else if is_interrupted_poll(connection, exchange, due) {
        let detail = "no response: the broker closed the connection during a long poll";
        (Severity::Note, detail)
    } else if is_closed_as_broker_leaves(history, connection, exchange) {
        let detail = "no response: the connection was closed at its first use in the capture, just as \
                      a broker left the cluster";
        (Severity::Note, detail)
    } else if matches!(ending.outcome, Outcome::Server(_)) {
        let detail = if is_api_versions && !activity.has_modern_broker {
            "no response: the broker closed the connection, as brokers before 0.10 do on an \
             unknown request"
        } else {
            "no response: the broker closed the connection"
        };
        (Severity::Warning, detail)
    } else if is_waiting && activity.end - exchange.time() >= GRACE_NANOS {
        let detail =
            "no response yet: the request was still being sent in the capture's last second";
        (Severity::Note, detail)
    } else if is_waiting {
        let detail =
            "no response yet: the request was sent less than a second before the capture ends";
        (Severity::Note, detail)
    } else if is_queue_moving && activity.end.saturating_sub(due) < MIN_OVERDUE {
        (Severity::Note, "no response yet: the broker was still answering earlier requests")
    } else if activity.end.saturating_sub(due) < GRACE_NANOS {
        let detail =
            "no response yet: the capture ends while the broker may still be holding the request";
        (Severity::Note, detail)
    } else if activity.end.saturating_sub(due) < MIN_OVERDUE {
        (Severity::Note, "no response yet: the capture ends before any timeout of the request")
    } else if history.capture_gaps().watched_until(connection).saturating_sub(due) < MIN_OVERDUE {
        let detail = "no response in the capture, which may have missed the rest of the connection";
        (Severity::Note, detail)
    } else if is_queue_moving {
        let detail = "no response within the default request timeout: the broker was still answering earlier requests";
        (Severity::Warning, detail)
    } else {
        let detail = "no response to this or any later request on the connection";
        (Severity::Warning, detail)
    };
    let field = match ending.reason {
        Some(Reason::UnofferedVersion) => FieldRef::request(&["request_api_version"]),
        _ => FieldRef::request(&["correlation_id"]),
    };
    let mut evidence = Evidence::field(exchange, field, String::new());
    let is_cut_off = severity > Severity::Note
        && connection.is_pending(exchange)
        && connection.server_close().is_some();
    if is_cut_off && ending.reason != Some(Reason::UnofferedVersion) {
        evidence = evidence.shown_by(SegmentRef::close(connection.n));
    }
    findings.add_with_cause(severity, Kind::Unanswered, api(exchange), evidence, detail);
}

/// Whether the capture may start in the last moments of a controlled shutdown, after its handover.
fn is_closed_as_broker_leaves(
    history: &History<'_>,
    connection: &TcpConnection<'_>,
    exchange: &Exchange,
) -> bool {
    let Some((closed, _)) = connection.server_close() else {
        return false;
    };
    let is_first_use = !connection.info.from_start
        && connection.exchanges().next().is_some_and(|first| first.n == exchange.n);
    let topology = &history.topology;
    let node = topology.broker_of(connection.n, connection.server(), closed);
    let may_be_own = |event: &&BrokerEvent| match (event.broker, node) {
        (Broker::At(server), _) => server == connection.server(),
        (Broker::Node(other), Some(node)) => other == node,
        (Broker::Node(_), None) => {
            event.has_left && may_be_same_cluster(event.cluster, topology.cluster_of(exchange))
        }
    };
    let events = history.brokers().events.iter();
    let mut departures = events.filter(may_be_own).map(|event| event.absence().start);
    is_first_use
        && departures.any(|left| left.saturating_sub(closed).saturating_abs() <= GRACE_NANOS)
}

/// Whether the broker closed the connection with a FIN during a long poll, after answering earlier
/// fetches of the same version. The consumer fetches again, so nothing is lost.
fn is_interrupted_poll(connection: &TcpConnection<'_>, exchange: &Exchange, due: i64) -> bool {
    let is_in_time =
        |(closed, how): (i64, Close)| how == Close::Fin && closed < due.saturating_add(GRACE_NANOS);
    let is_precedent = |other: Exchange| other.api == exchange.api && other.response.is_some();
    exchange.api_key().is(ApiProperty::LongPoll)
        && connection.server_close().is_some_and(is_in_time)
        && connection.exchanges().any(is_precedent)
}

/// Whether this is a Produce request truncated before its first topic, so that `acks`, which
/// precedes the topics, may be missing.
fn may_have_acks_zero(index: &Index, exchange: &Exchange) -> bool {
    exchange.api.is_some_and(|(key, _)| ApiKey(key) == ApiKey::PRODUCE)
        && exchange
            .request
            .is_some_and(|request| !request.is_fully_captured() && request.ended.is_none())
        && index.used_topics(exchange).next().is_none()
}

fn report_orphan_response(
    index: &Index,
    activity: &Activity,
    exchange: &Exchange,
    findings: &mut Findings,
) {
    let Some(response) = exchange.response else {
        return;
    };
    let connection = index.connection(exchange.connection);
    let first = activity
        .by_connection
        .get(&exchange.connection)
        .and_then(|on_connection| on_connection.first_request);
    let is_early = first.is_none_or(|first| response.time < first);
    let has_gaps = connection.is_some_and(|connection| connection.counts.a.lost > 0);
    let is_from_start = connection.is_some_and(|connection| connection.from_start);
    let is_one_sided = connection.is_some_and(|connection| connection.counts.a.packets == 0);
    let (severity, detail) = if is_one_sided {
        let detail = if connection.is_some_and(|it| activity.two_way.contains(&path(it))) {
            "only the broker's side of the connection was captured, unlike others of this \
             host; if a sidecar redirects the requests, capture its port too, such as 15001"
        } else {
            "only the broker's side of the connection was captured"
        };
        (Severity::Note, detail)
    } else if has_gaps {
        let detail = "the request may be in bytes from this client that were not captured";
        (Severity::Note, detail)
    } else if is_early && !is_from_start {
        let detail =
            "the request was sent before the capture began, or only one direction was captured";
        (Severity::Note, detail)
    } else if exchange.status != Status::Unexpected {
        let detail = "the request may be in bytes from this client that could not be decoded";
        (Severity::Note, detail)
    } else if has_byte_swapped_id(index, exchange) {
        let detail = "no request on the connection has this correlation id; it is the id of an \
                      unanswered request in little-endian byte order";
        (Severity::Warning, detail)
    } else {
        let detail = "no request on the connection has this correlation id";
        (Severity::Warning, detail)
    };
    let id = format!("correlation id {}", exchange.correlation_id);
    let evidence = Evidence::field(exchange, FieldRef::response(&["correlation_id"]), id);
    let subject = "response".to_owned();
    let kind = Kind::UnexpectedResponse;
    findings.add_with_cause(severity, kind, subject, evidence, detail);
}

/// Whether a response has the correlation id of a recent unanswered request, with its bytes
/// reversed.
fn has_byte_swapped_id(index: &Index, response: &Exchange) -> bool {
    const MAX_LOOKBACK: usize = 256;
    let earlier = (1..response.n as usize).rev().take(MAX_LOOKBACK);
    earlier.filter_map(|n| index.exchange(n)).any(|request| {
        request.connection == response.connection
            && request.response.is_none()
            && request.correlation_id == response.correlation_id.swap_bytes()
    })
}
