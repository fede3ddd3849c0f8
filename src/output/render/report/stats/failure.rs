//! Formats the error events shared by group and transaction timelines.

use serde_json::{Value as Json, json};

use super::{rfc3339, time_of_day};
use crate::analysis::history::failure::Failure;
use crate::protocol::event::times;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// Describes an error, its API and how often it repeated.
pub(super) fn failure(failure: &Failure) -> String {
    let Failure { api, code, count, .. } = *failure;
    let text = format!("{} from {}", ErrorCode(code), ApiKey(api));
    if count <= 1 {
        return text;
    }
    let until = time_of_day(failure.last_time);
    let last = failure.last;
    format!("{text}, {} until {until} (exchange {last})", times(count))
}

/// The JSON members of an error event.
pub(super) fn failure_json(failure: &Failure) -> Json {
    json!({
        "event": "error",
        "api_key": failure.api,
        "api": ApiKey(failure.api).name(),
        "error_code": failure.code,
        "error": ErrorCode(failure.code).to_string(),
        "count": failure.count,
        "last_n": failure.last,
        "last_time": rfc3339(failure.last_time),
    })
}
