//! A capture over time: a lane for each broker, group and client of a finding, with changes and
//! errors as marks and findings as spans. An [`Axis`] divides any part of it into cells without
//! reading the capture again.
//!
//! Invariant: a lane keeps at most two samples, and one mark of each kind, per
//! [`Timeline::resolution`], so its size does not depend on the number of exchanges.

mod axis;
mod build;
mod fold;
mod lag;
mod lane;
mod selection;
mod waits;

pub(crate) use axis::Axis;
pub(crate) use lag::LagScope;
pub(crate) use lane::{CellValue, Lane, LaneId, Mark, MarkKind, Sample};
pub(crate) use selection::Selection;

use std::{collections::BTreeSet, net::IpAddr};

use crate::analysis::history::periods::Period;
use crate::protocol::event::{SECOND, Severity, Text};

/// The number of heights that a bar can have.
pub(crate) const N_LEVELS: usize = 8;

/// The shortest wait that is drawn as a full bar. A bar then rises at 250 ms, from which `check`
/// considers a slowdown.
const MIN_WAIT_SCALE: i64 = 2 * SECOND;

/// The smallest lag that is drawn as a full bar: the default `max.poll.records`.
const MIN_LAG_SCALE: i64 = 500;

/// The lanes and findings of a capture over time. Strings from the wire are not escaped.
#[derive(Clone, Debug)]
pub(crate) struct Timeline {
    /// The time that the timeline covers, which is longer than an instant.
    pub(crate) period: Period,
    /// The length of a time slot, the shortest time that a lane resolves, in nanoseconds.
    pub(crate) resolution: i64,
    /// One span for each finding, worst first.
    pub(crate) spans: Vec<Span>,
    /// The lanes that findings name come first, and flat lanes last.
    pub(crate) lanes: Vec<Lane>,
    wait_scale: i64,
    lag_scale: i64,
}

/// When a finding occurred, and to whom.
#[derive(Clone, Debug)]
pub(crate) struct Span {
    pub(crate) severity: Severity,
    pub(crate) kind: &'static str,
    pub(crate) subject: Text,
    /// The finding's periods, sorted and disjoint; empty if the finding has no time.
    pub(crate) periods: Vec<Period>,
    pub(crate) groups: BTreeSet<String>,
    /// The addresses of the brokers that the finding is about, as `host:port`.
    pub(crate) brokers: BTreeSet<String>,
    /// The client ids and hosts that get a lane if the finding is a warning or an error.
    pub(crate) clients: Vec<(String, Option<IpAddr>)>,
    /// The exchange number, time and description of each piece of evidence.
    pub(crate) evidence: Vec<(u32, i64, Text)>,
}

impl Timeline {
    /// The wait or lag that a full bar stands for. All waits share one scale, and all lags another.
    pub(crate) fn scale(&self, lane: &Lane) -> i64 {
        if lane.id.is_group() { self.lag_scale } else { self.wait_scale }
    }

    /// The warnings and errors, each with its index among the findings.
    pub(crate) fn alarms(&self) -> impl DoubleEndedIterator<Item = (usize, &Span)> {
        self.spans.iter().enumerate().filter(|(_, span)| span.is_alarm())
    }
}

impl Span {
    pub(crate) fn is_alarm(&self) -> bool {
        self.severity > Severity::Note
    }
}

/// The scale for all waits or all lags: their highest peak, or the minimum scale.
fn common_scale<'l>(lanes: impl Iterator<Item = &'l Lane>) -> i64 {
    lanes
        .map(|lane| lane.peak.map_or(0, |peak| peak.height).max(least_scale(&lane.id)))
        .fold(1, i64::max)
}

fn least_scale(id: &LaneId) -> i64 {
    if id.is_group() { MIN_LAG_SCALE } else { MIN_WAIT_SCALE }
}
