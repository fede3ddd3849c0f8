//! Folds the lanes that show nothing into one.

use std::collections::BTreeMap;

use super::{Lane, LaneId, N_LEVELS, Sample, Timeline};
use crate::analysis::history::periods::Periods;

impl Timeline {
    /// The lanes with one in place of all flat lanes. The others keep their indexes.
    pub(crate) fn folded_lanes(&self) -> Vec<Lane> {
        let (shown, flat) =
            self.lanes.split_at(self.lanes.partition_point(|lane| !self.is_flat(lane)));
        match flat {
            [] | [_] => self.lanes.clone(),
            _ => shown.iter().cloned().chain([self.merge(flat)]).collect(),
        }
    }

    /// Whether a lane has no finding, mark, capture gap or bar above the lowest.
    pub(super) fn is_flat(&self, lane: &Lane) -> bool {
        lane.spans.is_empty()
            && lane.marks.is_empty()
            && lane.capture_gaps.within(self.period).next().is_none()
            && lane.peak.is_none_or(|peak| peak.height < self.scale(lane) / N_LEVELS as i64)
    }

    /// A lane with the longest waits of `lanes` or, if all are groups, their largest lags.
    fn merge(&self, lanes: &[Lane]) -> Lane {
        let shows_lag = lanes.iter().all(|lane| lane.id.is_group());
        let measured = lanes.iter().filter(|lane| lane.id.is_group() == shows_lag);
        let mut by_slot: BTreeMap<_, Sample> = BTreeMap::new();
        for &sample in measured.flat_map(|lane| &lane.samples) {
            let key = (sample.start / self.resolution, sample.value > 0);
            let largest = by_slot.entry(key).or_insert(sample);
            if (largest.value, largest.end) < (sample.value, sample.end) {
                *largest = sample;
            }
        }
        Lane {
            id: LaneId::Flat(lanes.len()),
            peak: by_slot.values().copied().max_by_key(Sample::rank),
            samples: by_slot.into_values().collect(),
            marks: Vec::new(),
            capture_gaps: Periods::default(),
            spans: Vec::new(),
            connections: lanes.iter().flat_map(|lane| lane.connections.clone()).collect(),
        }
    }
}
