//! Recognises the traffic of a healthy cluster that a reader usually wants to skip: exchanges that
//! succeed in time and change nothing.

use std::cell::LazyCell;

use crate::analysis::history::{fields::fields, waits::allowed_wait};
use crate::protocol::event::{Code, Meaning, Names, Problem, ProblemSink, SECOND, Scope, Value};
use crate::protocol::schema::{ApiKey, ApiProperty, Direction};
use crate::source::session::{Exchange, Index, Kind, Session, Status};

/// A response is overdue from this long after the wait that its request allows.
pub(crate) const OVERDUE: i64 = SECOND;

/// The first version of Fetch that can report a diverged log, and the size of its response if it
/// has no partition.
const FIRST_DIVERGING_VERSION: i16 = 12;
const EMPTY_FETCH_BYTES: u32 = 24;

/// The acknowledgements with which a share consumer says that it could not process a record.
const RELEASE: i8 = 2;
const REJECT: i8 = 3;

/// What brokers and controllers send to each other while no leader, voter or replica changes.
const CONTROLLER_APIS: [ApiKey; 6] = [
    ApiKey::ALLOCATE_PRODUCER_IDS,
    ApiKey::ASSIGN_REPLICAS_TO_DIRS,
    ApiKey::BEGIN_QUORUM_EPOCH,
    ApiKey::BROKER_HEARTBEAT,
    ApiKey::FETCH_SNAPSHOT,
    ApiKey::UPDATE_RAFT_VOTER,
];

/// The writes, fetches, commits and lookups that a working client sends all the time.
const STEADY_APIS: [ApiKey; 15] = [
    ApiKey::ADD_OFFSETS_TO_TXN,
    ApiKey::ADD_PARTITIONS_TO_TXN,
    ApiKey::END_TXN,
    ApiKey::FETCH,
    ApiKey::FIND_COORDINATOR,
    ApiKey::LIST_OFFSETS,
    ApiKey::METADATA,
    ApiKey::OFFSET_COMMIT,
    ApiKey::OFFSET_FETCH,
    ApiKey::OFFSET_FOR_LEADER_EPOCH,
    ApiKey::PRODUCE,
    ApiKey::SHARE_ACKNOWLEDGE,
    ApiKey::SHARE_FETCH,
    ApiKey::TXN_OFFSET_COMMIT,
    ApiKey::WRITE_TXN_MARKERS,
];

/// How much an exchange has to tell, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Interest {
    /// A heartbeat, an empty fetch, replication or controller traffic.
    Routine,
    /// Only on live input: a commit of unchanged offsets. Also such a commit, a poll or a heartbeat whose
    /// response is missing, but not overdue.
    Idle,
    /// A write, fetch, commit or lookup.
    Uneventful,
    /// The exchange of versions or the login with which a connection starts.
    Handshake,
    /// Anything else, and whatever failed, was throttled or overdue, or changed something.
    Eventful,
}

impl Interest {
    /// As far as the exchange itself shows it.
    ///
    /// `is_follower` is called only for a Fetch. It must answer as [`is_follower_fetch`] does, which
    /// decodes the request, so a caller may cache it by connection.
    pub(crate) fn of(
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        is_follower: impl FnOnce() -> bool,
    ) -> Interest {
        let is_follower = LazyCell::new(is_follower);
        let interest = Interest::if_quiet(exchange, || *is_follower);
        if interest == Interest::Eventful {
            return interest;
        }
        let is_clean = exchange.has_only_error_codes() && index.errors(exchange).is_empty();
        let is_quiet = (is_clean || ignored_trailing_bytes(session, index, exchange).is_some())
            && index.throttle_ms(exchange).is_none_or(|ms| ms == 0)
            && !is_overdue(session, index, exchange)
            && !has_news(session, exchange, || *is_follower);
        if !is_quiet {
            return Interest::Eventful;
        }
        if is_clean { interest } else { interest.max(Interest::Uneventful) }
    }

    /// The interest of an exchange if it succeeds in time and reports no change.
    fn if_quiet(exchange: &Exchange, is_follower: impl FnOnce() -> bool) -> Interest {
        let api = exchange.api_key();
        let is_handshake = exchange.kind == Kind::SaslToken || api.is(ApiProperty::Handshake);
        let is_routine = match api {
            ApiKey::FETCH => exchange.records == 0 || is_follower(),
            ApiKey::SHARE_FETCH => exchange.records == 0,
            _ => api.is(ApiProperty::Heartbeat) || CONTROLLER_APIS.contains(&api),
        };
        if is_handshake {
            Interest::Handshake
        } else if is_routine {
            Interest::Routine
        } else if STEADY_APIS.contains(&api) {
            Interest::Uneventful
        } else {
            Interest::Eventful
        }
    }
}

/// Whether an unanswered request will be routine, unless its response has something to tell.
pub(super) fn awaits_routine_response(session: &Session, exchange: &Exchange) -> bool {
    Interest::if_quiet(exchange, || false) == Interest::Routine
        && !has_news(session, exchange, || false)
}

fn is_overdue(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    exchange.latency_to_last().is_some_and(|nanos| {
        nanos >= OVERDUE && nanos.saturating_sub(allowed_wait(session, index, exchange)) >= OVERDUE
    })
}

/// Whether an exchange without an error code reports a change or a failure.
fn has_news(session: &Session, exchange: &Exchange, is_follower: impl FnOnce() -> bool) -> bool {
    let any_field = |direction, is_news: fn(&str, Value<'_>) -> bool| {
        let mut found = false;
        session.raw_visit_fields(exchange, direction, Scope::BODY, &mut |node, value, _| {
            found |= is_news(node.name, value);
        });
        found
    };
    let any_of_both =
        |is_news| any_field(Direction::Request, is_news) || any_field(Direction::Response, is_news);
    match exchange.api_key() {
        ApiKey::END_TXN | ApiKey::WRITE_TXN_MARKERS => {
            any_field(Direction::Request, |name, value| {
                matches!((name, value), ("Committed" | "TransactionResult", Value::Bool(false)))
            })
        }
        ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE => {
            let mut is_refused = false;
            session.raw_visit_fields(
                exchange,
                Direction::Request,
                Scope::BODY,
                &mut |node, value, _| {
                    is_refused |= node.meaning == Meaning::Choice(Names::ShareAcknowledge)
                        && matches!(value, Value::Int8(RELEASE | REJECT));
                },
            );
            is_refused
        }
        ApiKey::BROKER_HEARTBEAT => any_of_both(|name, value| {
            matches!(
                (name, value),
                ("IsFenced" | "ShouldShutDown" | "WantFence" | "WantShutDown", Value::Bool(true))
            )
        }),
        // Only a diverging epoch and a snapshot's id have an end offset.
        ApiKey::FETCH => {
            exchange.api.is_some_and(|(_, version)| version >= FIRST_DIVERGING_VERSION)
                && exchange.response.is_some_and(|response| response.size > EMPTY_FETCH_BYTES)
                && is_follower()
                && any_field(Direction::Response, |name, value| {
                    matches!((name, value), ("EndOffset", Value::Int64(0..)))
                })
        }
        api if api.is(ApiProperty::Assigning) => {
            let joins_leaves_or_owns: fn(&str, Value<'_>) -> bool = |name, value| {
                matches!(
                    (name, value),
                    ("MemberEpoch", Value::Int32(..=0)) | ("TopicId" | "StatusCode", _)
                )
            };
            // An assignment is null unless it changes, and empty if it revokes everything.
            let assigns = || {
                fields(session, exchange, Direction::Response).is_some_and(|it| {
                    it.inner("Assignment").is_some() || it.array("ActiveTasks").is_some()
                })
            };
            // Streams also reports the offsets of its tasks from time to time, which is no change.
            let owns_tasks = || {
                fields(session, exchange, Direction::Request).is_some_and(|it| {
                    ["ActiveTasks", "StandbyTasks", "WarmupTasks"]
                        .iter()
                        .any(|name| it.rows(name).next().is_some())
                })
            };
            any_of_both(joins_leaves_or_owns)
                || assigns()
                || api == ApiKey::STREAMS_GROUP_HEARTBEAT && owns_tasks()
        }
        _ => false,
    }
}

/// The number of bytes after the last field of a request, if the broker accepted it and nothing else
/// is wrong with the exchange. librdkafka pads its request for all topics.
pub(crate) fn ignored_trailing_bytes(
    session: &Session,
    index: &Index,
    exchange: &Exchange,
) -> Option<usize> {
    let mut messages = exchange.request.iter().chain(&exchange.response);
    let is_accepted = exchange.problems == 1
        && exchange.status == Status::Answered
        && index.errors(exchange).is_empty()
        && messages.all(|message| message.is_fully_captured());
    if !is_accepted || session.is_misread(exchange, Direction::Request) {
        return None;
    }
    let mut n_bytes = None;
    let mut note = |problem: Problem| {
        n_bytes = n_bytes.or((problem.code == Code::TrailingBytes).then_some(problem.span.len));
    };
    session.raw_decode_dyn(
        exchange,
        Direction::Request,
        &mut ProblemSink(Scope::SCALARS, &mut note),
    );
    n_bytes
}

/// Whether a Fetch comes from a replica rather than a consumer.
pub(crate) fn is_follower_fetch(session: &Session, exchange: &Exchange) -> bool {
    let mut is_follower = false;
    session.raw_visit_fields(
        exchange,
        Direction::Request,
        Scope::SCALARS,
        &mut |node, value, _| {
            is_follower |= matches!((node.name, value), ("ReplicaId", Value::Int32(0..)));
        },
    );
    is_follower
}
