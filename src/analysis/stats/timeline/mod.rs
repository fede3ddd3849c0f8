//! A capture over time: a lane for each broker and group, with changes as marks and findings as
//! spans. An [`Axis`] divides any part of it into cells without reading the capture again.
//!
//! Invariant: a lane keeps at most two samples, and one mark of each kind, per
//! [`Timeline::resolution`], so its size does not depend on the number of exchanges.

mod axis;
mod build;
mod lag;
mod lane;
mod selection;
mod waits;

pub(crate) use axis::Axis;
pub(crate) use lane::{Lane, LaneId, Mark, MarkKind, Reading, Sample};
pub(crate) use selection::Selection;

use std::collections::BTreeSet;

use crate::analysis::history::periods::Period;
use crate::protocol::event::{SECOND, Severity};

/// The least wait that fills a cell: `offsets.commit.timeout.ms`, the shortest timeout of a request.
const MIN_WAIT_SCALE: i64 = 5 * SECOND;

/// The least lag that fills a cell: two polls of the default `max.poll.records`.
const MIN_LAG_SCALE: i64 = 1_000;

/// Those keep a healthy capture low. Once a finding names a lane, this much less is worth seeing.
const TROUBLED_SCALE_DIVISOR: i64 = 10;

/// Strings from the wire are not escaped.
#[derive(Clone, Debug)]
pub(crate) struct Timeline {
    /// Longer than an instant.
    pub(crate) period: Period,
    /// The shortest time that it tells apart, in nanoseconds.
    pub(crate) resolution: i64,
    /// In the order of the findings, which is worst first.
    pub(crate) spans: Vec<Span>,
    /// The troubled ones first.
    pub(crate) lanes: Vec<Lane>,
}

/// When a finding occurred, and to whom.
#[derive(Clone, Debug)]
pub(crate) struct Span {
    pub(crate) severity: Severity,
    pub(crate) kind: &'static str,
    pub(crate) subject: String,
    /// In time order and disjoint; empty if the finding has no time.
    pub(crate) periods: Vec<Period>,
    pub(crate) groups: BTreeSet<String>,
    /// Addresses as `host:port`.
    pub(crate) brokers: BTreeSet<String>,
}

impl Timeline {
    /// The height that fills a cell of `lane`. All lanes of a kind share it.
    pub(crate) fn scale(&self, lane: &Lane) -> i64 {
        let alike = self.lanes.iter().filter(|other| other.id.is_group() == lane.id.is_group());
        let least = match alike.clone().any(|other| !other.spans.is_empty()) {
            true => least_scale(&lane.id) / TROUBLED_SCALE_DIVISOR,
            false => least_scale(&lane.id),
        };
        let heights = alike.filter_map(|other| Some(other.peak?.height));
        heights.fold(least, i64::max)
    }

    /// The findings that are more than notes, each with its index.
    pub(crate) fn alarms(&self) -> impl DoubleEndedIterator<Item = (usize, &Span)> {
        let spans = self.spans.iter().enumerate();
        spans.filter(|(_, span)| span.is_alarm())
    }
}

impl Span {
    pub(crate) fn is_alarm(&self) -> bool {
        self.severity > Severity::Note
    }
}

fn least_scale(id: &LaneId) -> i64 {
    match id.is_group() {
        true => MIN_LAG_SCALE,
        false => MIN_WAIT_SCALE,
    }
}
