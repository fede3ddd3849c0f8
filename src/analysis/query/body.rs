//! Decodes message bodies on demand, for filters and body paths.

use crate::analysis::model::ExchangeFields;
use crate::message::tree::Tree;
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};
use crate::source::session::{Kind, Projection};

/// Decodes the projected fields of a message, without diagnosis. Returns `None` if the message was
/// not captured, or is a response to an unknown API and so could only be guessed at.
pub(super) fn decode(
    row: ExchangeFields<'_>,
    direction: Direction,
    projection: &Projection,
) -> Option<Tree> {
    let exchange = row.exchange;
    if exchange.kind == Kind::Api && exchange.api.is_none() {
        return None;
    }
    row.session.decode_projected(Catalogue::current(), exchange, direction, projection)
}

/// The plan of a message body, if the index knows its API and version.
pub(super) fn body_plan(row: ExchangeFields<'_>, direction: Direction) -> Option<&'static Plan> {
    let (key, version) = row.exchange.api?;
    let version = match direction {
        Direction::Request => version,
        Direction::Response => row.exchange.response_version.unwrap_or(version),
    };
    Catalogue::current().api_plan(ApiKey(key), direction, version)
}

/// Whether a body with this plan can have a member `name`.
pub(super) fn may_have(plan: Option<&Plan>, name: &str) -> bool {
    let Some(plan) = plan else {
        return true;
    };
    // Synthetic members, such as `_undecoded`, start with an underscore.
    name.starts_with('_') || plan.field_name(name).is_some()
}
