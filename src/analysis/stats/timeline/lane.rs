//! One row of the timeline, and what it shows in each cell of an axis.

use std::{collections::BTreeMap, net::IpAddr};

use super::axis::Axis;
use crate::analysis::history::{
    periods::{Period, Periods},
    topology::Node,
};
use crate::protocol::event::Text;
use crate::protocol::schema::ApiKey;
use crate::source::session::Endpoint;

/// What a lane of the timeline describes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum LaneId {
    Broker(Node),
    /// A broker whose id the capture does not show.
    Server(Endpoint),
    Group(String),
    /// A client that a finding names: its id, its host if others share the id, and its label.
    Client(String, Option<IpAddr>, Text),
    /// The lane for changes to topics and partitions, which has marks but no bars.
    Topics,
    /// This many lanes that show nothing, folded into one.
    Flat(usize),
}

#[derive(Clone, Debug)]
pub(crate) struct Lane {
    pub(crate) id: LaneId,
    /// The waits or lags, sorted by their start.
    pub(crate) samples: Vec<Sample>,
    /// The highest of `samples`.
    pub(crate) peak: Option<Sample>,
    /// The changes, sorted by their start.
    pub(crate) marks: Vec<Mark>,
    /// When the capture may have missed traffic of the lane's broker or group.
    pub(crate) capture_gaps: Periods,
    /// The ascending indexes of the warnings and errors that name the lane's broker or group.
    pub(crate) spans: Vec<usize>,
    /// The connections of a broker or client, or those on which a group fetches. Each has the time
    /// until which its unanswered requests waited.
    pub(super) connections: BTreeMap<u32, i64>,
}

/// A value that held for some time: the wait for a broker, or the lag of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Sample {
    pub(crate) start: i64,
    pub(crate) end: i64,
    /// A wait in nanoseconds, or a lag in records.
    pub(crate) value: i64,
    /// The part of `value` that is drawn. It omits lag that the next commit is due to clear.
    pub(crate) height: i64,
    /// The number of the exchange that shows the wait or lag.
    pub(crate) n: u32,
    /// For a wait, the API of the request and whether the request was answered.
    pub(crate) request: Option<(ApiKey, bool)>,
}

/// A symbol in a lane, which stands for all changes of one kind in one time slot.
#[derive(Clone, Debug)]
pub(crate) struct Mark {
    pub(crate) period: Period,
    pub(crate) kind: MarkKind,
    /// The description of the first change that the mark stands for.
    pub(crate) text: Text,
    /// The number of the exchange that shows the mark's first change.
    pub(crate) n: Option<u32>,
    /// Whether it stands only for error codes that healthy clients get too.
    pub(crate) is_harmless: bool,
}

impl Mark {
    /// A cell shows the mark with the highest rank.
    fn rank(&self) -> (bool, MarkKind) {
        (!self.is_harmless, self.kind)
    }
}

/// The kinds of event that a lane marks, in ascending order of importance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MarkKind {
    /// An exchange that a finding cites.
    Evidence,
    Other,
    Leader,
    /// A connection was refused or timed out.
    Unreachable,
    /// A response had an error code.
    Error,
    Joined,
    Left,
    Rebalance,
}

/// What a lane shows in one cell.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CellValue<'l> {
    /// The sample with the highest bar in the cell.
    pub(crate) sample: Option<&'l Sample>,
    /// The sample with the largest wait or lag in the cell, whose bar may be drawn lower.
    pub(crate) largest: Option<&'l Sample>,
    /// The most important of the marks that begin in the cell.
    pub(crate) mark: Option<&'l Mark>,
    /// A mark that began in an earlier cell.
    pub(crate) ongoing: Option<&'l Mark>,
    pub(crate) is_capture_gap: bool,
}

impl Lane {
    /// One reading for each cell of `axis`.
    pub(crate) fn readings(&self, axis: &Axis) -> Vec<CellValue<'_>> {
        let mut readings = vec![CellValue::default(); axis.n_cells];
        for sample in &self.samples {
            let cells = axis.cells_of(Period::new(sample.start, sample.end));
            for reading in readings.get_mut(cells).unwrap_or_default() {
                if reading.sample.is_none_or(|other| other.rank() < sample.rank()) {
                    reading.sample = Some(sample);
                }
                if reading.largest.is_none_or(|other| other.value < sample.value) {
                    reading.largest = Some(sample);
                }
            }
        }
        for mark in &self.marks {
            let covered = readings.get_mut(axis.cells_of(mark.period));
            for (nth, reading) in covered.unwrap_or_default().iter_mut().enumerate() {
                if nth > 0 || mark.period.start < axis.start {
                    reading.ongoing = Some(mark);
                } else if reading.mark.is_none_or(|other| other.rank() < mark.rank()) {
                    reading.mark = Some(mark);
                }
            }
        }
        for period in self.capture_gaps.within(axis.period_of(0..axis.n_cells)) {
            for reading in readings.get_mut(axis.cells_of(period)).unwrap_or_default() {
                reading.is_capture_gap = true;
            }
        }
        readings
    }
}

impl Sample {
    pub(super) fn rank(&self) -> (i64, i64) {
        (self.height, self.value)
    }
}

impl LaneId {
    pub(crate) fn is_group(&self) -> bool {
        matches!(self, LaneId::Group(_))
    }
}

impl LaneId {
    pub(crate) fn text(&self) -> Text {
        match self {
            LaneId::Broker(Node { cluster: 0, id }) => format!("broker {id}").into(),
            LaneId::Broker(Node { cluster, id }) => {
                format!("broker {id} of cluster {}", cluster + 1).into()
            }
            LaneId::Server(address) => address.to_string().into(),
            LaneId::Group(id) => Text::named("group", id),
            LaneId::Client(id, None, _) => Text::named("client", id),
            LaneId::Client(.., at_host) => at_host.clone(),
            LaneId::Flat(n_lanes) => format!("{n_lanes} more, quiet").into(),
            LaneId::Topics => "topics".into(),
        }
    }
}
