//! What to expect of a request whose version has no definition.

use super::{ApiKey, Catalogue, Definition, Direction, fallback_version};

/// How far past the newest known version a request may be and still count as from a newer release.
pub(crate) const MAX_VERSIONS_AHEAD: i16 = 3;

/// Whether `version` is so little above the newest of `definition` that the next releases may have it.
pub(crate) fn may_be_of_later_release(definition: &Definition, version: i16) -> bool {
    matches!(version.checked_sub(definition.newest()), Some(1 | 2))
}

/// The version of a response with this `body`, if its request has a version that no broker supports.
///
/// Kafka's `RequestContext.apiVersion` then uses the fallback version, so any answer is held to that.
/// Only success shows that the broker is a newer release which has the version.
pub(crate) fn unknown_version_fallback(
    catalogue: &Catalogue,
    (api, version): (ApiKey, i16),
    body: &[u8],
) -> Option<i16> {
    let lower = fallback_version(api)?;
    let definition = catalogue.api(api, Direction::Response)?;
    let is_newer =
        (0..=definition.newest() + MAX_VERSIONS_AHEAD).contains(&version) && is_success(body);
    (!definition.ever.contains(version) && !is_newer).then_some(lower)
}

/// Whether `body` starts like a flexible ApiVersions response without an error: it has room for the
/// keys that it counts. After a surplus tag section, error 35 also starts with two zeros.
fn is_success(body: &[u8]) -> bool {
    matches!(body, [0, 0, count @ 1..=u8::MAX, rest @ ..] if usize::from(*count) <= rest.len())
}
