//! The versions of ApiVersions that a response says its own broker knows.

use crate::protocol::event::{DynSink, FieldSink, Scope, Value};
use crate::protocol::schema::ApiKey;

/// Whether the ApiVersions response that `decode` reads has no error, and lists a maximum for
/// ApiVersions itself that is below `version`. No broker answers in a version that it does not know.
pub(crate) fn exceeds_own_maximum(version: i16, decode: impl FnOnce(&mut DynSink<'_>)) -> bool {
    let (mut api, mut maximum, mut has_error) = (None, None, false);
    decode(&mut DynSink(&mut FieldSink(Scope::BODY, &mut |node, value, _| {
        let Value::Int16(number) = value else {
            return;
        };
        match node.name {
            "ErrorCode" => has_error = number != 0,
            "ApiKey" => api = Some(ApiKey(number)),
            "MaxVersion" if api == Some(ApiKey::API_VERSIONS) => maximum = Some(number),
            _ => {}
        }
    })));
    !has_error && maximum.is_some_and(|maximum| maximum < version)
}
