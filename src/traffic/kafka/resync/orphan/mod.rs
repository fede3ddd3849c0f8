//! Recognises a broker from orphan responses, when its client's requests are missing or unreadable.
//!
//! `chain` follows frames from each segment start, `status_only` handles long runs of Heartbeat
//! responses, and `offset_scan` tries every other offset. An undecided chain is resumed when enough
//! new bytes have arrived, so none of its frames is validated twice.

mod chain;
mod offset_scan;
mod status_only;

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use super::{backfill, id_sequence};
use crate::traffic::kafka::{Side, StreamEvent, Window, limits, state::ConnectionState};
use chain::{ChainWalk, ForeignRun};
use offset_scan::OffsetScan;
use status_only::{RunOutcome, StatusOnlyRun};

pub(in crate::traffic::kafka) use chain::{ChainContext, ChainOutcome, check_chain};

/// An offset at which an orphan response certainly starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) struct OrphanBoundary {
    at: u64,
    /// Confidence that the connection is Kafka, in percent.
    confidence: u8,
}

impl OrphanBoundary {
    /// Makes `side` the broker, and starts framing at the first response that leads to this one.
    pub(in crate::traffic::kafka) fn accept(
        self,
        state: &mut ConnectionState,
        side: Side,
        window: &mut impl Window,
    ) -> StreamEvent {
        let OrphanBoundary { at, confidence } = self;
        let from = state.streams[side].position().unwrap_or(at);
        let first = match backfill::first_response(state, from..at, window) {
            first if first == at => id_sequence::extend_back(state, from, at, window),
            first => first,
        };
        state.streams[side].resume_framing(first);
        state.accept_as_kafka(side.other(), confidence)
    }
}

/// The progress of the search for orphan responses in one stream.
#[derive(Debug, Default)]
pub(super) struct OrphanSearch {
    /// Every segment start before this offset has been tried.
    from: u64,
    /// Undecided chains, keyed by the stream end that each needs and by its start offset.
    undecided: BTreeMap<(u64, u64), ChainWalk>,
    /// The latest run of frames from another protocol. A chain must start after it.
    foreign: Option<ForeignRun>,
    /// A status-only run that is not yet long enough.
    status_only: Option<StatusOnlyRun>,
    /// A status-only run was refuted, so no further ones are accepted.
    status_only_refuted: bool,
    offset_scan: OffsetScan,
}

impl OrphanSearch {
    pub(super) fn new(from: u64) -> OrphanSearch {
        OrphanSearch { from, ..OrphanSearch::default() }
    }

    /// Searches the bytes that have arrived.
    pub(super) fn step(
        &mut self,
        state: &ConnectionState,
        side: Side,
        context: ChainContext,
        window: &mut impl Window,
    ) -> ControlFlow<OrphanBoundary> {
        if window.end() == window.start() {
            return ControlFlow::Continue(());
        }
        self.foreign = self.foreign.map(|foreign| foreign.advance(window));
        if let Some(status_only) =
            self.status_only.take().filter(|_| context == ChainContext::PeerSilent)
        {
            self.extend_status_only(state, side, status_only, window)?;
        }
        self.resume_chains(state, side, context, window)?;
        self.start_chains(state, side, context, window)?;
        self.offset_scan.step(state, side, context, window)
    }

    /// Resumes the undecided chains for which enough bytes have arrived.
    fn resume_chains(
        &mut self,
        state: &ConnectionState,
        side: Side,
        context: ChainContext,
        window: &mut impl Window,
    ) -> ControlFlow<OrphanBoundary> {
        let end = window.end();
        let closed = state.streams[side].is_closed();
        while let Some(first) = self.undecided.first_entry()
            && (first.key().0 <= end || closed)
        {
            let walk = first.remove();
            if walk.at() >= window.start() {
                self.advance_chain(state, side, walk, context, window)?;
            }
        }
        ControlFlow::Continue(())
    }

    /// Starts a chain at each segment start that has not been tried.
    fn start_chains(
        &mut self,
        state: &ConnectionState,
        side: Side,
        context: ChainContext,
        window: &mut impl Window,
    ) -> ControlFlow<OrphanBoundary> {
        while self.status_only.is_none() {
            let run_end = self.foreign.map_or(0, ForeignRun::end);
            let from = self.from.max(run_end).max(window.start());
            let Some(at) = window.next_segment(from) else {
                self.from = window.end();
                break;
            };
            self.from = at;
            if self.foreign.is_some_and(|foreign| foreign.continues_at(at)) {
                // This frame belongs to the foreign run, which must end before a chain can start.
                break;
            }
            self.from = at + 1;
            self.advance_chain(state, side, ChainWalk::new(at), context, window)?;
        }
        ControlFlow::Continue(())
    }

    /// Advances one chain and records the outcome.
    fn advance_chain(
        &mut self,
        state: &ConnectionState,
        side: Side,
        mut walk: ChainWalk,
        context: ChainContext,
        window: &mut impl Window,
    ) -> ControlFlow<OrphanBoundary> {
        match walk.advance(state, side, context, window) {
            ChainOutcome::Responses(found) => return ControlFlow::Break(found),
            ChainOutcome::NeedMore => self.defer(walk),
            // Only the first undecided status-only run is tracked.
            ChainOutcome::StatusOnly(_) if self.status_only.is_some() => {}
            ChainOutcome::StatusOnly(status_only) => {
                self.extend_status_only(state, side, status_only, window)?
            }
            ChainOutcome::OtherProtocol(frames) => {
                let foreign = frames.advance(window);
                self.undecided.retain(|_, walk| walk.at() >= foreign.end());
                self.foreign = Some(foreign);
            }
            ChainOutcome::Rejected => {}
        }
        ControlFlow::Continue(())
    }

    /// Keeps an undecided chain. If there are too many, drops the one that needs the most bytes.
    fn defer(&mut self, walk: ChainWalk) {
        self.undecided.insert((walk.resume_at(), walk.at()), walk);
        if self.undecided.len() > limits::MAX_OPEN_CHAINS {
            self.undecided.pop_last();
        }
    }

    /// Extends a status-only run. If it fails, the search continues after it.
    fn extend_status_only(
        &mut self,
        state: &ConnectionState,
        side: Side,
        status_only: StatusOnlyRun,
        window: &mut impl Window,
    ) -> ControlFlow<OrphanBoundary> {
        let closed = state.streams[side].is_closed();
        let run = if self.status_only_refuted {
            RunOutcome::Ended(status_only.end())
        } else {
            status_only.advance(state, side, window)
        };
        let run_end = match run {
            RunOutcome::Responses(at) => {
                return ControlFlow::Break(OrphanBoundary { at, confidence: 50 });
            }
            RunOutcome::NeedMore(status_only) if !closed => {
                self.status_only = Some(status_only);
                status_only.end()
            }
            // No more bytes will arrive.
            RunOutcome::NeedMore(status_only) => status_only.end(),
            RunOutcome::Ended(at) => at,
            RunOutcome::Refuted(at) => {
                self.status_only_refuted = true;
                at
            }
        };
        self.from = self.from.max(run_end);
        ControlFlow::Continue(())
    }
}
