//! Recognises what an idle client sends besides routine traffic, so that a live list can stand still.

use std::iter;

use foldhash::HashMap;

use super::routine::{OVERDUE, awaits_routine_response};
use crate::analysis::history::waits::allowed_wait;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, PartitionReader, PartitionRules, Session, Status};

/// How many exchanges before a commit are searched for the previous one. That is three minutes of
/// heartbeats.
const MAX_COMMIT_DISTANCE: usize = 64;

/// Whether an exchange without a fault commits unchanged offsets, or is still expected to do that or
/// to be routine.
pub(super) fn is_idle(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    let is_unchanged_commit =
        || exchange.api_key() == ApiKey::OFFSET_COMMIT && repeats_offsets(session, index, exchange);
    if exchange.status != Status::Unanswered {
        return exchange.is_accepted() && is_unchanged_commit();
    }
    is_within_wait(session, index, exchange)
        && (awaits_routine_response(session, exchange) || is_unchanged_commit())
}

/// Whether a missing response is not overdue yet, or was not when its client closed the connection.
fn is_within_wait(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    let (Some(request), Some(connection), Some((_, latest))) =
        (exchange.request, index.connection(exchange.connection), index.times())
    else {
        return false;
    };
    let close = index.timeline(exchange.connection).and_then(|tcp| tcp.close);
    let now = latest.saturating_add(index.silence.unwrap_or(0));
    let waited = close.map_or(now, |(time, ..)| time).saturating_sub(request.last_time);
    !connection.is_closed_by_server()
        && waited.saturating_sub(allowed_wait(session, index, exchange)) < OVERDUE
}

/// Whether each partition of a commit has the offset that its connection last committed for the group.
fn repeats_offsets(session: &Session, index: &Index, commit: &Exchange) -> bool {
    let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
    let mut reader = PartitionReader::new(session, rules);
    let body = reader.read(commit, Direction::Request);
    let group = body.group.clone();
    let mut unmatched =
        HashMap::from_iter(body.rows.iter().map(|row| (row.partition, row.committed_offset)));
    let earlier = iter::successors(index.served_before(commit), |it| index.served_before(it));
    let earlier = earlier.take(MAX_COMMIT_DISTANCE);
    for previous in earlier.filter(|it| it.api_key() == ApiKey::OFFSET_COMMIT) {
        if !previous.is_accepted() {
            return false;
        }
        let body = reader.read(&previous, Direction::Request);
        if body.group != group {
            continue;
        }
        for row in &body.rows {
            let offset = unmatched.remove(&row.partition);
            if offset.is_some_and(|offset| offset != row.committed_offset) {
                return false;
            }
        }
        if unmatched.is_empty() {
            return true;
        }
    }
    false
}
