//! Candidate boundaries that need more bytes before they can be accepted or rejected.
//!
//! A candidate may be megabytes long and arrive one byte per segment. It is therefore reassessed
//! only when the result can change, and the opposite stream is searched for its response only once.

use std::ops::ControlFlow;

use super::candidate::{self, Assessment, ResponseProbe};
use crate::traffic::kafka::{
    Side, Window,
    header::{FIXED_HEADER_LEN, RequestHeader},
    limits,
    state::ConnectionState,
    window::read_u32,
};

/// Bytes of the following request that are needed to confirm a candidate.
const NEXT_HEADER_LEN: u64 = FIXED_HEADER_LEN as u64 + 2;

/// An offset at which a message may start.
#[derive(Debug)]
pub(super) struct DeferredCandidate {
    pub(super) at: u64,
    /// Caches a positive result of [`candidate::is_likely`].
    pub(super) is_likely: bool,
    assessment: Assessment,
    /// The assessment holds until the stream reaches this offset.
    pub(super) reassess_at: u64,
    response_search: ResponseSearch,
}

/// Progress of the search for a candidate's response in the opposite stream.
#[derive(Debug, Default)]
struct ResponseSearch {
    from: u64,
    /// Offsets of incomplete frames with the candidate's correlation id.
    incomplete: Vec<u64>,
}

impl DeferredCandidate {
    /// Defers the candidate at `at` with its current assessment.
    pub(super) fn new(
        state: &ConnectionState,
        side: Side,
        at: u64,
        assessment: Assessment,
        window: &mut impl Window,
    ) -> DeferredCandidate {
        let mut deferred = DeferredCandidate {
            at,
            assessment,
            is_likely: false,
            reassess_at: 0,
            response_search: ResponseSearch::default(),
        };
        deferred.reassess_at = deferred.next_reassessment(state, side, window);
        deferred
    }

    /// Returns the assessment, after updating it if new bytes may have changed it.
    pub(super) fn reassess(
        &mut self,
        state: &ConnectionState,
        side: Side,
        window: &mut impl Window,
    ) -> Assessment {
        let end = window.end();
        let has_gap = || window.lost(self.at..self.reassess_at.min(end)).is_some();
        if end >= self.reassess_at || state.streams[side].is_closed() || has_gap() {
            self.assessment = candidate::assess(state, side, self.at, window);
            self.reassess_at = self.next_reassessment(state, side, window);
        }
        self.assessment
    }

    /// The stream end at which the assessment may change: the end of the candidate, of the next
    /// header, or of the next frame. Responses are always reassessed, because they also depend on
    /// the pending requests.
    fn next_reassessment(
        &self,
        state: &ConnectionState,
        side: Side,
        window: &mut impl Window,
    ) -> u64 {
        if !state.classification.may_be_client(side) {
            return 0;
        }
        let Some(size) = read_u32(window, self.at) else {
            return 0;
        };
        let frame_end = self.at + 4 + u64::from(size);
        let end = window.end();
        if end < frame_end {
            frame_end
        } else if end < frame_end + NEXT_HEADER_LEN {
            frame_end + NEXT_HEADER_LEN
        } else if window.lost(self.at..frame_end + NEXT_HEADER_LEN).is_some() {
            0
        } else {
            // The next frame may have to be validated too.
            let size = read_u32(window, frame_end).unwrap_or(u32::MAX);
            let next_end = frame_end + 4 + u64::from(size);
            if end < next_end { next_end } else { u64::MAX }
        }
    }

    /// Whether `other` contains the response to this candidate, whose header is `header`.
    pub(super) fn has_response(
        &mut self,
        state: &ConnectionState,
        header: RequestHeader,
        other: &mut impl Window,
    ) -> bool {
        self.response_search.step(state, header, other).is_break()
    }
}

impl ResponseSearch {
    fn step(
        &mut self,
        state: &ConnectionState,
        header: RequestHeader,
        other: &mut impl Window,
    ) -> ControlFlow<()> {
        let mut incomplete = std::mem::take(&mut self.incomplete);
        incomplete.retain(|&at| at >= other.start());
        for at in incomplete {
            self.record(at, candidate::probe_response(state, header, at, other))?;
        }
        let mut next = other.next_segment(self.from.max(other.start()));
        for _ in 0..limits::MAX_RESPONSE_PROBES {
            let Some(at) = next else {
                break;
            };
            match candidate::probe_response(state, header, at, other) {
                // Later segments have even fewer bytes after them.
                ResponseProbe::TooShort => break,
                probe => self.record(at, probe)?,
            }
            next = other.next_segment(at + 1);
        }
        self.from = next.unwrap_or(other.end());
        ControlFlow::Continue(())
    }

    fn record(&mut self, at: u64, probe: ResponseProbe) -> ControlFlow<()> {
        match probe {
            ResponseProbe::Match => return ControlFlow::Break(()),
            ResponseProbe::Incomplete if self.incomplete.len() < limits::MAX_DEFERRED => {
                self.incomplete.push(at)
            }
            ResponseProbe::Incomplete | ResponseProbe::NoMatch | ResponseProbe::TooShort => {}
        }
        ControlFlow::Continue(())
    }
}
