//! Keeps `encode` from completing a message that was truncated when it was decoded.

use anyhow::bail;
use serde_json::Value as Json;

use crate::protocol::{encode::first_missing_field, event::Code, schema::Plan};

/// The problems of a message that ends early, even on a field boundary.
const CODES: [Code; 4] = [Code::Short, Code::Gap, Code::Masked, Code::ImpossibleCount];

/// Why the decoding of `message` ended early, if it did. A whole message can have a wrong count too.
pub(super) fn early_end(message: &Json) -> Option<&'static str> {
    if cuts(message).any(|(code, _)| code != Code::ImpossibleCount) {
        return Some("the message was truncated when it was decoded");
    }
    cuts(message)
        .next()
        .map(|_| "a count exceeded the remaining bytes when the message was decoded")
}

/// Fails if `message` ended early, and its `value` still lacks a field or an element.
pub(super) fn ensure_complete(plan: &Plan, message: &Json, value: &Json) -> anyhow::Result<()> {
    let Some(reason) = early_end(message) else {
        return Ok(());
    };
    let element = cuts(message).find_map(|(code, path)| missing_element(value, code, path));
    if let Some(path) = element.or_else(|| first_missing_field(plan, value)) {
        bail!(
            "{path} is missing, because {reason}; complete the member value, or remove the member \
             problems to accept defaults and shorter arrays"
        );
    }
    Ok(())
}

/// The code and path of each problem that shows an early end.
fn cuts(message: &Json) -> impl Iterator<Item = (Code, &str)> {
    let problems = message.get("problems").and_then(Json::as_array);
    problems.into_iter().flatten().filter_map(|problem| {
        let text = |name| problem.get(name).and_then(Json::as_str);
        let code = CODES.into_iter().find(|code| text("code") == Some(code.name()))?;
        Some((code, text("path").unwrap_or_default()))
    })
}

/// The path of the first element that an array has lost to the problem at `path`. An array of structs
/// shows its cut by a struct that lacks fields, but one of numbers or strings is just shorter.
fn missing_element(value: &Json, code: Code, path: &str) -> Option<String> {
    let array = |path: &str| {
        let pointer = format!("/{}", path.replace(['.', '['], "/").replace(']', ""));
        value.pointer(&pointer).and_then(Json::as_array)
    };
    if code == Code::ImpossibleCount {
        let elements = array(path)?;
        let has_structs = elements.iter().any(Json::is_object);
        return (!has_structs).then(|| format!("{path}[{}]", elements.len()));
    }
    let (parent, idx) = path.strip_suffix(']')?.rsplit_once('[')?;
    (array(parent)?.len() <= idx.parse().ok()?).then(|| path.to_owned())
}
