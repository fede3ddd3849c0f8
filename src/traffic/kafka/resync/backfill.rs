//! Recovers the messages before the first certain boundary.
//!
//! Those messages were too weak as evidence on their own. They are accepted if their size prefixes
//! lead from a segment start exactly to the boundary, or to the start of a gap before it.

use std::collections::{HashMap, HashSet};
use std::ops::Range;

use crate::protocol::schema::Direction;
use crate::traffic::kafka::{
    Window,
    header::{HeaderFit, MAX_HEADER_LEN, RequestHeader},
    limits,
    state::ConnectionState,
    validate::{self, ResponseEvidence},
    window::{read_i32, read_u32},
};

/// The offset at which a path of size prefixes ends.
#[derive(Clone, Copy, Debug)]
struct PathEnd {
    at: u64,
    /// `at` is the boundary. Otherwise it is the start of a gap, or of messages that lead to one.
    is_boundary: bool,
    /// Correlation id of the next known message: the one at `at`, or else the one at the boundary.
    id: i32,
    /// A gap lies between `at` and that message.
    crosses_gap: bool,
    /// Number of messages between `at` and the gap.
    n_following: usize,
}

/// Memoises the offsets before a boundary, so that each frame is visited once.
#[derive(Debug)]
struct Visited {
    boundary: u64,
    /// The correlation id of the message at the boundary.
    id: i32,
    /// Offsets at which gaps start.
    gap_starts: HashSet<u64>,
    /// Offsets whose path leads nowhere or crosses an invalid frame.
    invalid: HashSet<u64>,
    /// Offsets whose path leads to a gap, each with the number of messages after it on that path.
    valid: HashMap<u64, usize>,
}

impl Visited {
    /// Follows size prefixes from `start`. Returns the frame offsets and the offset where they end.
    fn path(&self, start: u64, window: &mut impl Window) -> (Vec<u64>, u64) {
        let mut path = Vec::new();
        let mut at = start;
        let is_known = |at: &u64| {
            self.gap_starts.contains(at) || self.valid.contains_key(at) || self.invalid.contains(at)
        };
        while at < self.boundary && !is_known(&at) {
            let size = read_u32(window, at);
            let Some(size) = size.filter(|size| (4..=limits::MAX_CANDIDATE_SIZE).contains(size))
            else {
                break;
            };
            path.push(at);
            at += 4 + u64::from(size);
        }
        (path, at)
    }

    fn target(&self, at: u64, direction: Direction, window: &mut impl Window) -> Option<PathEnd> {
        if let Some(&n_following) = self.valid.get(&at) {
            return Some(PathEnd {
                at,
                is_boundary: false,
                id: correlation_id_at(at, direction, window)?,
                crosses_gap: false,
                n_following: n_following + 1,
            });
        }
        let is_boundary = at == self.boundary;
        (is_boundary || self.gap_starts.contains(&at)).then_some(PathEnd {
            at,
            is_boundary,
            id: self.id,
            crosses_gap: !is_boundary,
            n_following: 0,
        })
    }

    /// Records that only the last `n_valid` frames of `path` are messages. An invalid frame also
    /// invalidates the frames before it.
    fn record(&mut self, path: &[u64], n_valid: usize, target: Option<PathEnd>) {
        self.invalid.extend(path.iter().rev().skip(n_valid));
        let n_following = target.map_or(0, |target| target.n_following);
        let valid = path.iter().rev().take(n_valid).copied();
        self.valid.extend(valid.zip(n_following..));
    }
}

/// The offset of the earliest request in `range` that leads to the boundary at `range.end`, or that
/// boundary if there is none.
pub(super) fn first_request(
    state: &ConnectionState,
    range: Range<u64>,
    window: &mut impl Window,
) -> u64 {
    first_message(state, range, Direction::Request, window)
}

/// Like [`first_request`], for responses.
pub(super) fn first_response(
    state: &ConnectionState,
    range: Range<u64>,
    window: &mut impl Window,
) -> u64 {
    first_message(state, range, Direction::Response, window)
}

fn first_message(
    state: &ConnectionState,
    range: Range<u64>,
    direction: Direction,
    window: &mut impl Window,
) -> u64 {
    let boundary = range.end;
    let from = range.start.max(window.start());
    let Some(id) = correlation_id_at(boundary, direction, window) else {
        return boundary;
    };
    let mut visited = Visited {
        boundary,
        id,
        gap_starts: gap_starts(from..boundary, window),
        invalid: HashSet::new(),
        valid: HashMap::new(),
    };
    let mut segment = window.next_segment(from);
    while let Some(start) = segment.filter(|&start| start < boundary)
        && visited.invalid.len() + visited.valid.len() < limits::MAX_BACKFILL_FRAMES
    {
        if visited.valid.contains_key(&start) {
            return start;
        }
        let (path, at) = visited.path(start, window);
        let target = visited.target(at, direction, window);
        let n_valid = target.map_or(0, |target| match direction {
            Direction::Request => count_requests(state, &path, target, window),
            Direction::Response => count_responses(state, &path, target, window),
        });
        let first = path.iter().rev().take(n_valid).next_back();
        if let Some(&first) = first
            && (first == start || target.is_some_and(|target| target.is_boundary))
        {
            return first;
        }
        visited.invalid.insert(start);
        visited.record(&path, n_valid, target);
        segment = window.next_segment(start + 1);
    }
    boundary
}

/// The start offsets of the gaps in `range`.
fn gap_starts(range: Range<u64>, window: &impl Window) -> HashSet<u64> {
    let mut gap_starts = HashSet::new();
    let mut at = range.start;
    while let Some(gap) = window.lost(at..range.end)
        && gap_starts.len() < limits::MAX_OPEN_CHAINS
    {
        gap_starts.insert(gap.start);
        at = gap.end;
    }
    gap_starts
}

fn correlation_id_at(at: u64, direction: Direction, window: &mut impl Window) -> Option<i32> {
    let at = at + if direction == Direction::Request { 8 } else { 4 };
    read_i32(window, at)
}

/// Counts the valid requests at the end of `path`.
fn count_requests(
    state: &ConnectionState,
    path: &[u64],
    target: PathEnd,
    window: &mut impl Window,
) -> usize {
    let mut end = target.at;
    let is_valid = |&&at: &&u64| is_request(state, at..std::mem::replace(&mut end, at), window);
    path.iter().rev().take_while(is_valid).count()
}

fn is_request(state: &ConnectionState, frame: Range<u64>, window: &mut impl Window) -> bool {
    let len = (frame.end - frame.start) as u32;
    let gap = window.lost(frame.clone());
    let captured_len = gap.as_ref().map_or(frame.end, |gap| gap.start) - frame.start;
    let bytes = window.bytes(frame.start, (captured_len as usize).min(MAX_HEADER_LEN));
    let Some((header, fit)) = RequestHeader::read(state.catalogue, bytes, len) else {
        return false;
    };
    let is_complete = gap.is_none();
    fit == HeaderFit::Known
        && (!is_complete || {
            let bytes = window.bytes(frame.start, len as usize);
            !validate::is_all_zeros(bytes) && validate::request_fits(state.catalogue, bytes, header)
        })
}

/// Counts the responses at the end of `path` whose correlation ids increase towards the target's.
fn count_responses(
    state: &ConnectionState,
    path: &[u64],
    target: PathEnd,
    window: &mut impl Window,
) -> usize {
    let mut n_valid = 0;
    let (mut end, mut next, mut crosses_gap) = (target.at, target.id, target.crosses_gap);
    for (n_following, &at) in (target.n_following..).zip(path.iter().rev()) {
        let Some(id) = correlation_id_at(at, Direction::Response, window) else {
            break;
        };
        let step = next.wrapping_sub(id);
        let max_step =
            if crosses_gap { limits::MAX_ORPHAN_STEP as i32 } else { limits::MAX_SUCCESSOR_STEP };
        let is_complete = window.lost(at..end).is_none();
        let evidence = if is_complete && n_following < limits::MAX_BACKFILL_VALIDATED {
            let bytes = window.bytes(at, (end - at) as usize);
            Some(validate::response_evidence(state.catalogue, bytes))
        } else {
            None
        };
        let is_valid = id >= 0
            && match evidence {
                // A consecutive id is enough, because brokers can send malformed responses too.
                Some(ResponseEvidence::NoFit) => step == 1 && !crosses_gap,
                Some(ResponseEvidence::Weak) => (1..=max_step).contains(&step),
                Some(ResponseEvidence::Strong) => (0..=max_step).contains(&step),
                None if is_complete => (0..=max_step).contains(&step),
                None => step == 1,
            };
        if !is_valid {
            break;
        }
        n_valid += 1;
        (end, next, crosses_gap) = (at, id, false);
    }
    n_valid
}
