//! Phrases shared by the findings about rejected requests and writes.

use std::collections::BTreeSet;

use crate::analysis::check::incidents::{
    libraries::Library, phrases::list_of, settings::Setting, traffic::ClientKey,
};
use crate::protocol::event::{SECOND, Text};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// The advice for a producer that gives its batches wrong sequence numbers.
pub(crate) const RENUMBERING_ADVICE: &str = "upgrade the producer's library, which assigns the \
    sequence numbers, or let each send finish before the next starts";

/// Names with their noun, e.g. `topic a` or `topics a and b`.
pub(crate) fn named<'n>(noun: &str, names: impl IntoIterator<Item = &'n str>) -> Text {
    let names: BTreeSet<&str> = names.into_iter().collect();
    let plural = if names.len() == 1 { "" } else { "s" };
    Text::from(noun) + plural + " " + list_of(names.into_iter().map(Text::name))
}

/// Lists clients, e.g. `clients a and b` or `the client at 10.0.0.1`.
pub(crate) fn clients<'a>(clients: impl IntoIterator<Item = ClientKey<'a>>) -> Text {
    let clients: BTreeSet<ClientKey<'_>> = clients.into_iter().collect();
    if clients.iter().all(|client| !client.id.is_empty()) {
        named("client", clients.iter().map(|client| client.id))
    } else {
        list_of(BTreeSet::from_iter(clients.iter().map(ClientKey::text)))
    }
}

/// The name of an exchange's API; empty if it is unknown.
pub(super) fn api_name(exchange: &Exchange) -> &'static str {
    let name = exchange.api.and_then(|(key, _)| ApiKey(key).name());
    name.unwrap_or_default()
}

/// The advice for a code in a response of `api` with the ErrorMessage `message`, as a clause.
pub(crate) fn general_advice(api: ApiKey, code: i16, message: Option<&str>) -> String {
    let sentence = match (ErrorCode(code).texts(api, message).advice, message) {
        ("", Some(_)) => "Correct what ErrorMessage names",
        ("", None) => "Check the broker's log",
        (advice, _) => advice,
    };
    let mut chars = sentence.trim_end_matches('.').chars();
    let first = chars.next().map(|first| first.to_ascii_lowercase());
    first.into_iter().chain(chars).collect()
}

/// The advice for a producer whose epoch was rejected for an unknown reason.
pub(super) fn epoch_advice(library: Library) -> String {
    format!(
        "end transactions within their timeout{}, and give each producer its own transactional id",
        library.mention(" or raise ", Setting::TransactionTimeout),
    )
}

/// The unit other than milliseconds in which a record's timestamp is about the time `now`.
pub(crate) fn timestamp_unit(timestamp: i64, now: i64) -> Option<&'static str> {
    let is_now = |nanos: i64| (now / 2..now.saturating_mul(2)).contains(&nanos);
    [("nanoseconds", 1), ("microseconds", 1_000), ("seconds", SECOND)]
        .into_iter()
        .find(|&(_, nanos)| timestamp.checked_mul(nanos).is_some_and(is_now))
        .map(|(unit, _)| unit)
}

/// Quotes a broker's error message for the end of a summary, shortened if it is long. A redacted one
/// has no words.
pub(crate) fn quoted(message: Option<&str>) -> String {
    const MAX_CHARS: usize = 500;
    let Some(message) = message.filter(|text| text.contains(char::is_alphanumeric)) else {
        return String::new();
    };
    let mut chars = message.chars();
    let start: String = chars.by_ref().take(MAX_CHARS).collect();
    let ellipsis = if chars.next().is_some() { "..." } else { "" };
    format!("; the broker says \"{start}{ellipsis}\"")
}
