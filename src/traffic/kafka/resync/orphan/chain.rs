//! Decides whether the consecutive frames from an offset are responses, without knowing their
//! requests.
//!
//! They are if their correlation ids increase, a definition consumes each one exactly, and enough
//! of them are distinctive. When any API is possible, small frames and zeros fit by chance.

use super::OrphanBoundary;
use super::status_only::{self, StatusOnlyRun};
use crate::traffic::kafka::{
    Side, Window,
    header::{RESPONSE_PREFIX_LEN, RequestHeader, ResponsePrefix},
    resync::id_sequence,
    state::ConnectionState,
    validate::{self, ResponseEvidence},
};

/// Frames examined per chain, and the higher limit for chains with fewer than two distinctive
/// frames.
const MAX_CHAIN_LEN: usize = 8;
const MAX_WEAK_CHAIN_LEN: usize = 16;

/// A chain of up to this many frames is also tested as requests, which have increasing ids and
/// names too.
const MAX_AMBIGUOUS_CHAIN_LEN: usize = 3;

/// Smallest ApiVersions response that is conclusive anywhere: about a dozen entries.
const MIN_API_VERSIONS_SIZE: u32 = 80;

/// Longest first frame that is waited for. Most responses are shorter, and most larger sizes are
/// arbitrary bytes.
pub(super) const MAX_AWAITED_LEN: u64 = 1 << 18;

/// A larger first frame is validated only if the next id continues its sequence or the next frame
/// starts a segment. Validating many large false candidates would be slow.
const MAX_SMALL_FRAME_SIZE: u32 = 1 << 12;

/// The decision about a chain of frames.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) enum ChainOutcome {
    /// The frames are Kafka responses.
    Responses(OrphanBoundary),
    NeedMore,
    /// The ids increase, but too many frames are invalid. Any that fit do so by chance.
    OtherProtocol(ForeignRun),
    /// Every frame holds only an error code. A long enough run of them is accepted.
    StatusOnly(StatusOnlyRun),
    Rejected,
}

/// A run of numbered frames that belong to another protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) struct ForeignRun {
    /// Offset just past the last frame.
    end: u64,
    last: ResponsePrefix,
    /// The bytes at `end` do not continue the run.
    has_ended: bool,
}

/// What is known about the surroundings of a chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) enum ChainContext {
    /// The chain starts at the first byte of its stream, and the peer has sent nothing.
    StreamStart,
    /// The peer has sent nothing.
    PeerSilent,
    /// The peer has sent data, but no request was recognised in it.
    PeerUnrecognised,
}

/// Evidence accumulated over the frames of a chain.
#[derive(Debug, Default)]
struct Tally {
    last: Option<ResponsePrefix>,
    n_frames: usize,
    /// Frames with the same id as their predecessor.
    n_repeated_ids: usize,
    /// Frames that some definition consumes exactly.
    n_fitting: usize,
    /// Fitting frames that are unlikely to fit by chance.
    n_distinctive: usize,
    /// Fitting frames that are enough evidence on their own.
    n_conclusive: usize,
    /// Frames that hold only an error code.
    n_status_only: usize,
    /// Status-only frames that report an error.
    n_errors: u32,
    /// Status-only frames in the flexible encoding.
    n_flexible: usize,
    /// Frames that are also valid requests.
    n_requests: usize,
    /// The first idle fetch session seen, and the number of frames that report it.
    idle_session: Option<i32>,
    n_idle: usize,
    /// Some id is out of sequence.
    has_id_jump: bool,
}

impl ForeignRun {
    /// Extends the run over the frames that have arrived since the last call.
    pub(super) fn advance(mut self, window: &mut impl Window) -> ForeignRun {
        while !self.has_ended
            && let Some((next, end)) = ResponsePrefix::read(self.end, window)
        {
            self.has_ended = !self.last.may_precede(next);
            if self.has_ended || window.end() < end {
                break;
            }
            (self.end, self.last) = (end, next);
        }
        self.has_ended |= window.lost(self.end..self.end + RESPONSE_PREFIX_LEN).is_some();
        self
    }

    /// Offset just past the last frame of the run.
    pub(super) fn end(self) -> u64 {
        self.end
    }

    /// Whether the frame at `at` may still belong to the run.
    pub(super) fn continues_at(self, at: u64) -> bool {
        !self.has_ended && self.end == at
    }
}

impl Tally {
    fn add(&mut self, frame: ResponsePrefix, evidence: ResponseEvidence, bytes: &[u8]) {
        let is_strong = evidence == ResponseEvidence::Strong;
        self.n_repeated_ids += usize::from(self.last.is_some_and(|last| last.id == frame.id));
        self.has_id_jump |= frame.id < 0 || self.last.is_some_and(|last| !last.may_precede(frame));
        self.last = Some(frame);
        if let Some(session) = validate::idle_fetch_session(bytes) {
            self.n_idle += usize::from(*self.idle_session.get_or_insert(session) == session);
        }
        self.n_frames += 1;
        self.n_fitting += usize::from(evidence != ResponseEvidence::NoFit);
        self.n_distinctive += usize::from(is_strong && validate::has_distinctive_body(bytes));
        self.n_conclusive += usize::from(is_strong && validate::has_conclusive_body(bytes));
        let error_code = validate::heartbeat_error_code(bytes);
        self.n_status_only += usize::from(error_code.is_some());
        self.n_errors += u32::from(error_code.is_some_and(|error| error != 0));
        self.n_flexible += usize::from(error_code.is_some() && status_only::is_flexible(frame));
    }

    /// Whether the chain is short and every frame is also a valid request.
    fn may_be_requests(&self) -> bool {
        self.n_requests == self.n_frames && self.n_frames <= MAX_AMBIGUOUS_CHAIN_LEN
    }

    fn n_invalid(&self) -> usize {
        self.n_frames - self.n_fitting
    }

    fn needs_more_frames(&self) -> bool {
        self.n_frames < MAX_CHAIN_LEN
            || self.n_distinctive < 2 && self.n_frames < MAX_WEAK_CHAIN_LEN
    }

    /// Whether the chain is the start of a status-only run.
    fn is_status_only(&self, context: ChainContext) -> bool {
        context != ChainContext::PeerUnrecognised
            && self.n_frames == MAX_WEAK_CHAIN_LEN
            && self.n_status_only == self.n_frames
            && self.n_repeated_ids == 0
            && !self.has_id_jump
    }

    fn is_foreign(&self) -> bool {
        self.n_invalid() >= 2 && self.n_invalid() * 4 > self.n_frames && !self.has_id_jump
    }
}

/// A resumable walk along a chain, which validates each frame once.
#[derive(Debug)]
pub(super) struct ChainWalk {
    /// Offset of the first frame.
    at: u64,
    /// Offset just past the last validated frame.
    end: u64,
    tally: Tally,
    /// The stream end needed to make progress.
    resume_at: u64,
}

/// The result of examining one frame.
enum WalkStep {
    /// The frame was added to the tally.
    Tallied,
    /// An ApiVersions list or fetched records, which need no further evidence.
    Conclusive,
    /// The bytes are not a frame of this chain.
    Invalid,
    /// The walk ends at a gap.
    Gap,
    /// The stream must first reach this offset.
    NeedMore(u64),
}

impl ChainWalk {
    pub(super) fn new(at: u64) -> ChainWalk {
        ChainWalk { at, end: at, tally: Tally::default(), resume_at: 0 }
    }

    /// Offset of the first frame.
    pub(super) fn at(&self) -> u64 {
        self.at
    }

    /// The stream end needed to make progress.
    pub(super) fn resume_at(&self) -> u64 {
        self.resume_at
    }

    /// Walks the frames that have arrived and decides whether they are responses.
    pub(super) fn advance(
        &mut self,
        state: &ConnectionState,
        side: Side,
        context: ChainContext,
        window: &mut impl Window,
    ) -> ChainOutcome {
        let closed = state.streams[side].is_closed();
        let is_known_broker = state.classification.is_known_broker(side);
        let at = self.at;
        let responses = |confidence| ChainOutcome::Responses(OrphanBoundary { at, confidence });
        let mut resume_at = None;
        while self.tally.needs_more_frames() {
            match self.step(state, context, window) {
                WalkStep::Tallied => {}
                WalkStep::Conclusive => return responses(80),
                WalkStep::Invalid => return ChainOutcome::Rejected,
                WalkStep::Gap => break,
                WalkStep::NeedMore(end) => {
                    resume_at = Some(end);
                    break;
                }
            }
        }
        let is_at_end = window.end() == self.end;
        if are_responses(&self.tally, context, is_known_broker && is_at_end, closed && is_at_end) {
            return responses(70);
        }
        if let Some(chain) = as_run(&self.tally, context, self.end) {
            return chain;
        }
        // Wait for an incomplete frame, but only up to a limit if it is the first.
        let limit = match self.tally.n_frames {
            0 => self.at + MAX_AWAITED_LEN,
            _ => u64::MAX,
        };
        match resume_at.filter(|&resume_at| resume_at <= limit && !closed) {
            Some(resume_at) => {
                self.resume_at = resume_at;
                ChainOutcome::NeedMore
            }
            None => ChainOutcome::Rejected,
        }
    }

    fn step(
        &mut self,
        state: &ConnectionState,
        context: ChainContext,
        window: &mut impl Window,
    ) -> WalkStep {
        let Some((frame, end)) = ResponsePrefix::read(self.end, window) else {
            let prefix = self.end..self.end + RESPONSE_PREFIX_LEN;
            return match window.lost(prefix.clone()) {
                Some(_) => WalkStep::Gap,
                None => WalkStep::NeedMore(prefix.end),
            };
        };
        if !frame.has_plausible_size() {
            return WalkStep::Invalid;
        }
        // A walk starts in mid-segment only where a complete frame is already known to fit.
        if self.tally.n_frames == 0 && id_sequence::is_fetch_response(state, self.at, window) {
            return WalkStep::Conclusive;
        }
        if window.end() < end {
            return WalkStep::NeedMore(end);
        }
        let gap = window.lost(self.end..end);
        let captured_end = gap.map_or(end, |gap| gap.start);
        let bytes = window.bytes(self.end, (captured_end - self.end) as usize);
        if self.is_conclusive_api_versions(state, context, frame, bytes) {
            return WalkStep::Conclusive;
        }
        if captured_end < end {
            return WalkStep::Gap;
        }
        // Check the next prefix first, which is cheaper than validating this frame.
        let next = ResponsePrefix::read(end, window);
        let is_followed = match next {
            Some((next, _)) => {
                let is_worth_validating = frame.may_precede(next)
                    || frame.size <= MAX_SMALL_FRAME_SIZE
                    || self.tally.n_frames > 0;
                next.has_plausible_size() && (is_worth_validating || window.starts_segment(end))
            }
            None => true,
        };
        if !is_followed {
            return WalkStep::Invalid;
        }
        let bytes = window.bytes(self.end, frame.size as usize + 4);
        if self.tally.n_frames < MAX_AMBIGUOUS_CHAIN_LEN {
            let is_request = validate::is_request_with_client_id(state.catalogue, bytes);
            self.tally.n_requests += usize::from(is_request);
        }
        let evidence = validate::response_evidence(state.catalogue, bytes);
        self.tally.add(frame, evidence, bytes);
        // Clients that count start at zero, and those with a constant id do not choose a negative
        // one.
        let is_constant = frame.id < 0 && self.tally.n_repeated_ids > 0;
        if is_constant || self.tally.has_id_jump && self.tally.n_invalid() > 0 {
            return WalkStep::Invalid;
        }
        self.end = end;
        WalkStep::Tallied
    }

    /// Whether `frame`, of which `bytes` were captured, is a conclusive ApiVersions response. Real
    /// ones are long, and clients request them first, sometimes in two versions.
    fn is_conclusive_api_versions(
        &self,
        state: &ConnectionState,
        context: ChainContext,
        frame: ResponsePrefix,
        bytes: &[u8],
    ) -> bool {
        let catalogue = state.catalogue;
        let len = frame.size as usize + 4;
        let is_first = self.tally.n_frames == 0;
        let may_be_short = context == ChainContext::StreamStart && self.tally.n_frames < 2;
        let is_list = may_be_short || is_first && frame.size >= MIN_API_VERSIONS_SIZE;
        if bytes.len() < len {
            // The end of the frame was not captured.
            let header = RequestHeader::read(catalogue, bytes, len as u32);
            let is_request = header.is_some_and(|(header, _)| header.has_readable_client_id(bytes));
            return is_list
                && !is_request
                && validate::is_api_versions_prefix(catalogue, bytes, len);
        }
        is_list && validate::is_api_versions(catalogue, bytes)
            || is_first && validate::is_api_versions_fallback(catalogue, bytes)
    }
}

/// Checks whether a chain of responses starts at `at`.
pub(in crate::traffic::kafka) fn check_chain(
    state: &ConnectionState,
    side: Side,
    at: u64,
    context: ChainContext,
    window: &mut impl Window,
) -> ChainOutcome {
    ChainWalk::new(at).advance(state, side, context, window)
}

/// The run that the frames up to `end` begin, if they can only be classified with later frames.
fn as_run(tally: &Tally, context: ChainContext, end: u64) -> Option<ChainOutcome> {
    let last = tally.last?;
    if tally.is_status_only(context) {
        let has_flexible = tally.n_flexible > 0;
        let run = StatusOnlyRun::new(end, last, tally.n_frames, tally.n_errors, has_flexible);
        return Some(ChainOutcome::StatusOnly(run));
    }
    tally.is_foreign().then_some(ChainOutcome::OtherProtocol(ForeignRun {
        end,
        last,
        has_ended: false,
    }))
}

/// Whether the tallied frames are responses. `is_broker_tail` means that they are the latest bytes
/// from a known broker, and `is_final` that nothing will ever follow them.
fn are_responses(
    tally: &Tally,
    context: ChainContext,
    is_broker_tail: bool,
    is_final: bool,
) -> bool {
    let (n_frames, n_distinctive) = (tally.n_frames, tally.n_distinctive);
    let all_fit = tally.n_invalid() == 0;
    let is_regular = all_fit && tally.n_repeated_ids == 0 && !tally.has_id_jump;
    if n_frames == 0 {
        return false;
    }
    // A consumer polling for records.
    if is_regular && tally.n_idle >= MAX_CHAIN_LEN {
        return true;
    }
    // The peer may be the broker, unless this side is known to be one.
    if context == ChainContext::PeerUnrecognised && !(is_broker_tail && n_distinctive > 0) {
        return is_regular && n_frames >= 4 && n_distinctive >= 2;
    }
    if tally.may_be_requests() && !is_broker_tail {
        return false;
    }
    // Constant ids are rare and zeros are common, so a short chain of them needs a conclusive frame.
    if tally.n_repeated_ids > 0 && n_frames < 4 {
        return all_fit && n_distinctive > 1 && tally.n_conclusive > 0;
    }
    if tally.n_repeated_ids > 0 && (!all_fit || n_distinctive == 0) {
        return false;
    }
    if tally.has_id_jump {
        return all_fit && n_distinctive >= if is_broker_tail { 2 } else { 4 };
    }
    // One frame is enough from a known broker.
    if is_broker_tail {
        return all_fit;
    }
    has_enough_distinctive_frames(tally, context == ChainContext::StreamStart, is_final)
}

/// Whether a chain with ids in sequence is unlikely to fit by chance, if nothing is known about its
/// sender. Small integers and zeros occur in many protocols.
fn has_enough_distinctive_frames(tally: &Tally, is_stream_start: bool, is_final: bool) -> bool {
    let (all_fit, n_distinctive) = (tally.n_invalid() == 0, tally.n_distinctive);
    let is_entire_stream =
        is_final && (is_stream_start && n_distinctive > 0 || tally.n_conclusive > 0);
    match tally.n_frames {
        1 => all_fit && is_entire_stream,
        2 | 3 => {
            let min_distinctive = if is_stream_start { 1 } else { 2 };
            all_fit && (n_distinctive >= min_distinctive || is_entire_stream)
        }
        MAX_WEAK_CHAIN_LEN if all_fit => n_distinctive > 0,
        // Allow one malformed response.
        _ => tally.n_invalid() <= 1 && (n_distinctive > 1 || is_entire_stream),
    }
}
