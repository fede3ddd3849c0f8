//! The account of a client as JSON.

use serde_json::{Value as Json, json};

use super::summary::{Length, Summary};
use crate::analysis::history::endings::ConnectionFailure;
use crate::analysis::stats::clients::{
    ClientAccount, ConnectionEnd, EndCount, RequestCounts, Stage, Transfer,
};
use crate::output::render::report::stats::{ms, rfc3339};
use crate::protocol::explain::ErrorCode;

pub(super) fn account_json(account: &ClientAccount<'_>) -> Json {
    let activity = &account.activity;
    let errors = activity.errors.iter().map(|(&(api, code), errors)| {
        json!({
            "api": api.name(),
            "code": code,
            "name": ErrorCode(code).name(),
            "count": errors.count(),
            "healed": errors.is_healed,
            "first": rfc3339(errors.first),
            "next_request_ms": errors.delay().map(ms),
        })
    });
    let ends = activity.ends.iter().map(|(&end, ends)| end_json(end, ends));
    json!({
        "host": account.client.address.map(|address| address.to_string()),
        "message": Summary::of(activity, Length::Brief).text,
        "incomplete": activity.is_incomplete,
        "requests": requests_json(&activity.requests),
        "produced": activity.produced.as_ref().map(transfer_json),
        "records_accepted": activity.fates.n_written,
        "records_refused": activity.fates.n_refused,
        "records_lost": activity.fates.n_lost,
        "slowest_produce_ms": activity.slowest_produce.map(ms),
        "fetched": activity.fetched.as_ref().map(transfer_json),
        "groups": activity.groups,
        "rewinds": activity.n_rewinds,
        "backward_commits": activity.n_backward_commits,
        "errors": errors.collect::<Json>(),
        "times_connected": activity.connected.len(),
        "endings": ends.collect::<Json>(),
    })
}

fn transfer_json(transfer: &Transfer) -> Json {
    let pause = transfer.pause.as_ref().map(|pause| {
        json!({
            "start": rfc3339(pause.period.start),
            "end": (!pause.is_final).then(|| rfc3339(pause.period.end)),
            "requests": requests_json(&pause.requests),
        })
    });
    json!({
        "records": transfer.n_sent,
        "distinct_records": transfer.n_records,
        "repeats": transfer.n_repeats,
        "skipped": transfer.n_skipped,
        "lower_bound": transfer.precision.is_partial(),
        "includes_markers": transfer.has_markers,
        "topics": transfer.topics,
        "partitions": transfer.n_partitions,
        "topic_partitions": transfer.n_topic_partitions,
        "last_age_ms": transfer.last_age_ms,
        "longest_pause": pause,
    })
}

fn requests_json(requests: &RequestCounts) -> Json {
    requests.iter().map(|(api, &count)| (api.to_string(), count)).collect()
}

fn end_json(end: ConnectionEnd, ends: &EndCount) -> Json {
    let (outcome, stage) = match end {
        ConnectionEnd::Unopened(ConnectionFailure::Refused) => ("refused", None),
        ConnectionEnd::Unopened(ConnectionFailure::TimedOut) => ("timed out", None),
        ConnectionEnd::Unopened(_) => ("connecting", None),
        ConnectionEnd::ClosedByBroker(stage) => ("server closed", Some(stage)),
        ConnectionEnd::ClosedByClient(stage) => ("client closed", Some(stage)),
        ConnectionEnd::Open(stage) => ("open", Some(stage)),
    };
    let (api, protocol) = match stage {
        Some(Stage::Awaiting(api) | Stage::After(api)) => (api.name(), None),
        Some(Stage::Speaking(protocol)) => (None, Some(protocol)),
        None => (None, None),
    };
    json!({
        "outcome": outcome,
        "connections": ends.count,
        "servers": ends.servers.iter().map(ToString::to_string).collect::<Json>(),
        "api": api,
        "protocol": protocol,
        "pending_ms": ends.waits.last().copied().map(ms),
        "max_wait_ms": ends.allowed_waits.last().copied().map(ms),
    })
}
