//! Which exchanges say enough for a timeline.
//!
//! A field that was not captured is not 0 or false: an EndTxn without its last byte is no abort. So a
//! message counts if it is whole, or reaches to the field behind which nothing is needed.

use super::{Keep, fields::fields};
use crate::{
    schema::{ApiKey, Direction},
    session::{Exchange, Index, Kind, Message, Session},
};

/// The exchange, without a response that says too little; `None` if its request does.
pub(super) fn legible(session: &Session, exchange: &Exchange) -> Option<Exchange> {
    let is_legible = |direction| is_legible(session, exchange, direction);
    is_legible(Direction::Request).then(|| Exchange {
        response: exchange
            .response
            .filter(|_| is_legible(Direction::Response)),
        ..*exchange
    })
}

/// Whether all is there of a message that timelines read, but for batches.
fn is_legible(session: &Session, exchange: &Exchange, direction: Direction) -> bool {
    if exchange.message(direction).is_none_or(Message::is_whole) {
        return true;
    }
    let api = exchange.api.and_then(|(key, _)| ApiKey(key).name());
    let last = match (api.unwrap_or_default(), direction) {
        ("Produce" | "Fetch", _) => return true,
        ("JoinGroup", Direction::Request) => "ProtocolType",
        ("JoinGroup", Direction::Response) | ("SyncGroup", Direction::Request) => "MemberId",
        ("OffsetCommit", Direction::Request) => "Topics",
        ("EndTxn", Direction::Request) => "Committed",
        ("EndTxn" | "AddOffsetsToTxn" | "Heartbeat", Direction::Response) => "ErrorCode",
        _ => return false,
    };
    fields(session, exchange, direction).is_some_and(|fields| fields.has(last))
}

/// What is to be said beside a timeline of a capture that lacks bytes or requests.
pub fn timeline_caveat(index: &Index, keep: Keep<'_>) -> Option<String> {
    let lacks = |exchange: &Exchange| {
        exchange.kind == Kind::Api
            && (exchange.request.is_none_or(|request| !request.is_whole())
                || exchange
                    .response
                    .is_some_and(|response| !response.is_whole()))
    };
    let n_lacking = index
        .exchanges()
        .filter(|exchange| lacks(exchange) && keep(exchange))
        .count();
    (n_lacking > 0).then(|| {
        format!(
            "bytes or the request are missing in {n_lacking} of {} exchanges; timelines lack what those said",
            index.len()
        )
    })
}
