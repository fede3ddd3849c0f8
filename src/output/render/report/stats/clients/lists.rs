//! Shortens the lists of requests and names in a client's summary.

use std::cmp::Reverse;

use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::clients::RequestCounts;
use crate::protocol::event::counted;

/// The counts of up to `limit` APIs, such as `12 Metadata, 3 Heartbeat`.
pub(super) fn commonest(requests: &RequestCounts, limit: usize) -> String {
    let mut counts: Vec<_> = requests.iter().map(|(&api, &count)| (api, count)).collect();
    if counts.iter().any(|&(api, _)| !api.is_overhead()) {
        counts.retain(|&(api, _)| !api.is_overhead());
    }
    counts.sort_by_key(|&(_, count)| Reverse(count));
    counts.truncate(limit);
    let parts: Vec<_> = counts.iter().map(|(api, count)| format!("{count} {api}")).collect();
    parts.join(", ")
}

/// One or two escaped names, or else their number.
pub(super) fn names(names: impl ExactSizeIterator<Item = impl ToString>, noun: &str) -> String {
    if names.len() > 2 {
        return counted(names.len(), noun);
    }
    names.map(|name| escape_unquoted(&name.to_string())).collect::<Vec<_>>().join(" and ")
}
