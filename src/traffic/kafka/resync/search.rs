//! Drives the boundary search of one direction, and bounds the bytes that it retains.

use std::ops::ControlFlow::Break;

use super::candidate::{self, Assessment};
use super::deferred::DeferredCandidate;
use super::orphan::{ChainContext, OrphanSearch};
use super::scan::Scanner;
use super::{backfill, id_sequence};
use crate::traffic::kafka::{
    Protocol, Side, StreamEvent, Window,
    detect::{OtherProtocol, SIGNATURE_LEN},
    header::FIXED_HEADER_LEN,
    limits,
    state::ConnectionState,
    stream::Mode,
};

/// The result of one resynchronisation step.
#[derive(Debug)]
pub(in crate::traffic::kafka) enum Progress {
    /// The bytes so far contain no certain boundary.
    NotFound,
    /// A boundary was found, which also established that the connection is Kafka.
    Classified(StreamEvent),
    /// A boundary was found in a known Kafka connection, and framing can continue.
    Resumed,
}

/// Owns the boundary search of one direction. It allocates only while a search is running.
#[derive(Debug, Default)]
pub(in crate::traffic::kafka) struct Resynchroniser {
    search: Option<Box<Search>>,
}

impl Resynchroniser {
    /// Searches the bytes that have arrived. The stream of `side` must be in [`Mode::Resync`].
    pub(in crate::traffic::kafka) fn step<W: Window>(
        &mut self,
        state: &mut ConnectionState,
        side: Side,
        window: &mut W,
        other: &mut W,
    ) -> Progress {
        if state.client().is_none() {
            suggest_other_protocol(state, side, window);
            if state.classification.is_known_broker(side)
                && let Some(search) = self.current(state, side)
                && search.finds_request(state, side, window)
            {
                state.discard_server_hint();
            }
        }
        let Some(search) = self.current(state, side) else {
            return Progress::NotFound;
        };
        let progress = search.step(state, side, window, other);
        if state.streams[side].mode() != Mode::Resync {
            self.clear();
        }
        progress
    }

    /// Frees the search of a stream that no longer needs it.
    pub(in crate::traffic::kafka) fn clear(&mut self) {
        self.search = None;
    }

    /// The running search, or a new one if the stream has requested a restart.
    fn current(&mut self, state: &mut ConnectionState, side: Side) -> Option<&mut Search> {
        if let Some(from) = state.streams[side].take_search_restart() {
            self.search = Some(Box::new(Search::new(from)));
        }
        self.search.as_deref_mut()
    }
}

/// The progress of a search, kept between steps so that no offset is scanned twice.
#[derive(Debug)]
struct Search {
    scanner: Scanner,
    /// Candidates that need more bytes, in stream order.
    deferred: Vec<DeferredCandidate>,
    orphans: OrphanSearch,
}

impl Search {
    fn new(from: u64) -> Search {
        Search {
            scanner: Scanner::new(from),
            deferred: Vec::new(),
            orphans: OrphanSearch::new(from),
        }
    }

    fn step<W: Window>(
        &mut self,
        state: &mut ConnectionState,
        side: Side,
        window: &mut W,
        other: &mut W,
    ) -> Progress {
        if state.client().is_none() {
            if state.classification.may_be_client(side.other()) {
                let context = if state.streams[side.other()].has_data() {
                    ChainContext::PeerUnrecognised
                } else {
                    ChainContext::PeerSilent
                };
                if let Break(found) = self.orphans.step(state, side, context, window) {
                    return Progress::Classified(found.accept(state, side, window));
                }
            }
            if !state.classification.may_be_client(side) {
                self.release(state, side, window.end(), None);
                return Progress::NotFound;
            }
        }
        let boundary = self.find_boundary(state, side, window, other);
        state.streams[side].extend_loss(self.scanner.last_gap_end());
        let Some(at) = boundary else {
            self.release(state, side, window.end(), Some(self.first_undecided()));
            return Progress::NotFound;
        };
        let from = state.streams[side].position().unwrap_or(at);
        let at = match state.client() {
            None => backfill::first_request(state, from..at, window),
            Some(client) if client != side => id_sequence::extend_back(state, from, at, window),
            Some(_) => at,
        };
        let stream = &mut state.streams[side];
        stream.resume_framing(at);
        // The search is stricter than the header check of the framing stage.
        stream.accept_header();
        match state.client() {
            None => Progress::Classified(state.accept_as_kafka(side, 80)),
            Some(_) => Progress::Resumed,
        }
    }

    /// Reassesses the deferred candidates, then scans new bytes, until a boundary is certain.
    fn find_boundary(
        &mut self,
        state: &ConnectionState,
        side: Side,
        window: &mut impl Window,
        other: &mut impl Window,
    ) -> Option<u64> {
        let mut idx = 0;
        while let Some(deferred) = self.deferred.get_mut(idx) {
            match deferred.reassess(state, side, window) {
                Assessment::Accept => return Some(deferred.at),
                Assessment::DeferAndBlock => return None,
                Assessment::AcceptIfAnswered(header)
                    if deferred.has_response(state, header, other) =>
                {
                    return Some(deferred.at);
                }
                Assessment::Defer | Assessment::AcceptIfAnswered(_) => idx += 1,
                Assessment::Reject => drop(self.deferred.remove(idx)),
            }
        }
        while let Some(at) = self.scanner.next_candidate(state, side, window) {
            let assessment = candidate::assess(state, side, at, window);
            match assessment {
                Assessment::Accept => return Some(at),
                Assessment::Reject => continue,
                Assessment::Defer | Assessment::DeferAndBlock | Assessment::AcceptIfAnswered(_) => {
                }
            }
            let mut deferred = DeferredCandidate::new(state, side, at, assessment, window);
            if let Assessment::AcceptIfAnswered(header) = assessment
                && deferred.has_response(state, header, other)
            {
                return Some(at);
            }
            if self.deferred.len() >= limits::MAX_DEFERRED {
                self.evict(state, side, window);
            }
            self.deferred.push(deferred);
            if assessment == Assessment::DeferAndBlock {
                return None;
            }
        }
        None
    }

    /// Drops the oldest deferred candidate that is not likely. A likely one may be a long message
    /// that contains all the others.
    fn evict(&mut self, state: &ConnectionState, side: Side, window: &mut impl Window) {
        let unlikely = self.deferred.iter_mut().position(|deferred| {
            deferred.is_likely =
                deferred.is_likely || candidate::is_likely(state, side, deferred.at, window);
            !deferred.is_likely
        });
        // If all are likely, drop the longest: arbitrary bytes read as a size are usually large.
        let longest = || {
            let deferred = self.deferred.iter().enumerate();
            let longest = deferred.max_by_key(|(_, deferred)| deferred.reassess_at);
            longest.map(|(idx, _)| idx)
        };
        if let Some(idx) = unlikely.or_else(longest) {
            self.deferred.remove(idx);
        }
    }

    /// The first offset that may still turn out to start a message.
    fn first_undecided(&self) -> u64 {
        let scanned = self.scanner.position();
        let first = self.deferred.first();
        first.map_or(scanned, |first| first.at.min(scanned))
    }

    /// Advances the stream past bytes that can no longer become part of a message. `end` is the end
    /// of the stream; `first_undecided` is `None` if the stream was not scanned.
    fn release(
        &mut self,
        state: &mut ConnectionState,
        side: Side,
        end: u64,
        first_undecided: Option<u64>,
    ) {
        let candidate_limit = end.saturating_sub(u64::from(limits::MAX_CANDIDATE_SIZE));
        let unclassified_limit = end.saturating_sub(limits::MAX_UNCLASSIFIED_BYTES);
        let client = state.client();
        let from = match first_undecided {
            Some(first) if client == Some(side) => first.max(candidate_limit),
            // Rejected bytes may hold responses that lead up to the next boundary.
            Some(first) if client.is_some() => {
                first.min(end.saturating_sub(id_sequence::MAX_LOOKBACK)).max(candidate_limit)
            }
            // A long candidate sent to a known broker is worth waiting for.
            Some(first) if state.classification.is_known_broker(side.other()) => {
                first.max(candidate_limit).min(unclassified_limit)
            }
            _ if client.is_some() => candidate_limit,
            // While the roles are unknown, bytes rejected as requests may still be responses.
            _ => unclassified_limit,
        };
        let stream = &mut state.streams[side];
        match client {
            None => stream.discard_to(from),
            Some(_) => stream.seek(stream.position().unwrap_or(from).max(from)),
        }
        self.deferred.retain(|deferred| deferred.at >= from);
        self.scanner.seek(self.scanner.position().max(from));
        if stream.is_closed() && client.is_some() {
            stream.ignore_rest();
        }
    }

    /// Whether a side that was a broker in another connection sends a request here. Both ends of a
    /// connection can be brokers.
    fn finds_request(
        &mut self,
        state: &ConnectionState,
        side: Side,
        window: &mut impl Window,
    ) -> bool {
        let mut next = window.next_segment(self.scanner.position().max(window.start()));
        for _ in 0..limits::MAX_REQUEST_PROBES {
            let Some(at) = next else {
                break;
            };
            if window.end() - at < u64::from(FIXED_HEADER_LEN) {
                // The rest of the header is in a later segment.
                break;
            }
            match candidate::assess_request(state, side, at, window) {
                Assessment::Accept => return true,
                Assessment::Defer | Assessment::DeferAndBlock => break,
                Assessment::AcceptIfAnswered(_) | Assessment::Reject => {}
            }
            next = window.next_segment(at + 1);
        }
        self.scanner.seek(next.unwrap_or(window.end()));
        false
    }
}

/// Records the protocol to report if the connection never turns out to be Kafka.
fn suggest_other_protocol(state: &mut ConnectionState, side: Side, window: &mut impl Window) {
    let at = window.start();
    let protocol = Protocol::detect(window.bytes(at, SIGNATURE_LEN)).unwrap_or(Protocol::Unknown);
    let other = OtherProtocol::new(side, protocol, at, window);
    state.classification.suggest(other);
}
