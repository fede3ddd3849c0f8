//! Identifies each connection's client software from ApiVersions v3+ requests (KIP-511).

use std::collections::HashMap;

use crate::analysis::history::{ExchangeFilter, fields::fields};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Index, Session};

/// A client's software name and version.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Software {
    pub name: Box<str>,
    pub version: Box<str>,
}

/// The first ApiVersions version with the client software fields.
const MIN_VERSION_WITH_SOFTWARE: i16 = 3;

/// Returns the client software by connection number.
///
/// A connection whose ApiVersions request was not captured has no entry: another connection with
/// the same client id could belong to a different program.
pub fn software(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> HashMap<u32, Software> {
    let mut by_connection = HashMap::new();
    for exchange in index.exchanges() {
        let Some((key, version)) = exchange.api else {
            continue;
        };
        if ApiKey(key) != ApiKey::API_VERSIONS
            || version < MIN_VERSION_WITH_SOFTWARE
            || !keep(&exchange)
        {
            continue;
        }
        let Some(fields) = fields(session, &exchange, Direction::Request) else {
            continue;
        };
        let text = |name| fields.text(name).unwrap_or_default();
        let software = Software {
            name: text("ClientSoftwareName").into(),
            version: text("ClientSoftwareVersion").into(),
        };
        if !software.name.is_empty() || !software.version.is_empty() {
            by_connection.entry(exchange.connection).or_insert(software);
        }
    }
    by_connection
}
