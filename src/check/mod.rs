//! Finds problems in a capture or log segment: malformed messages, unmatched requests and
//! responses, and capture defects.
//!
//! Every [`Finding`] refers to an exchange, connection, batch or input, and one that may be an
//! artefact of uncaptured data says so. Strings from the wire are not escaped. The caller prints
//! the findings and decides which severity is a failure.

mod client;
mod compat;
mod connections;
mod deadlines;
mod exchanges;
mod findings;
mod index_file;
mod messages;
mod notes;
mod outline;
mod problems;
mod proxied;
mod removed_versions;
mod segment;
mod tolerated;

pub use client::{Client, ClientUsage, RemovedVersions};
pub use compat::*;
pub use findings::{Extent, Finding, Kind, Occurrence};
pub(crate) use index_file::check_index_file;
pub(crate) use segment::check_logs;
pub use segment::check_segment;

pub use crate::event::Severity;

use crate::{
    session::{Index, Session},
    stats::ExchangeFilter,
};

/// Options for [`check`].
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// How many occurrences of each finding are kept.
    pub extent: Extent,
    /// Latency in nanoseconds at which a response is reported as slow; `None` disables the check.
    pub slow: Option<i64>,
}

/// Checks the exchanges that `keep` selects, their connections and the capture itself. Returns the
/// findings, most severe first.
pub fn check(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    options: Options,
) -> Vec<Finding> {
    let mut findings = findings::Findings::new(options.extent);
    notes::check(index, keep, &mut findings);
    connections::check(index, &mut findings);
    proxied::check(index, &mut findings);
    messages::check(session, index, keep, &mut findings);
    exchanges::check(session, index, keep, options.slow, &mut findings);
    removed_versions::check(session, index, keep, &mut findings);
    findings.finish()
}
