//! Expands a bare name at the filter prompt into the condition that it stands for.

use crate::analysis::query::{ObservedValues, text_literal};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// The filter for `word` if it names an API, or a topic, group or client id of the capture, or an
/// error code.
pub(super) fn expand(word: &str, observed: &ObservedValues) -> Option<String> {
    // A number could be an API key, an error code or an exchange.
    if word.parse::<i64>().is_ok() {
        return None;
    }
    let literal = text_literal(word);
    let occurs = |name: &&str| observed.of(name).is_some_and(|it| it.contains(&literal));
    if let Some(name) = ApiKey::parse(word).and_then(ApiKey::name) {
        return Some(format!("api == {}", text_literal(name)));
    }
    let variables = ["topics", "group", "transactional_id", "client_id"];
    match variables.into_iter().find(occurs) {
        Some("topics") => Some(format!("{literal} in topics")),
        Some(name) => Some(format!("{name} == {literal}")),
        None => {
            let name = ErrorCode::parse(word)?.name()?;
            Some(format!("{} in errors", text_literal(name)))
        }
    }
}
