//! The unconsumed bytes of one direction of a connection, held as references into the capture.

use std::collections::VecDeque;
use std::ops::Range;

use crate::traffic::capture::{Capture, FileOffset, Piece};
use crate::traffic::flow::{GapCause, Run};
use crate::traffic::kafka::Window;

/// A contiguous range of a stream that is either captured or lost.
#[derive(Clone, Copy, Debug)]
pub(super) struct StreamPart {
    pub(super) at: u64,
    pub(super) len: u64,
    /// Sequence number of the first byte.
    pub(super) seq: u32,
    /// The location of the bytes; `None` if they were not captured.
    pub(super) piece: Option<Piece>,
    /// Whether the packet is missing, and not just truncated.
    is_dropped: bool,
    /// The length of the opposite stream when this part arrived.
    other_end: u64,
}

impl StreamPart {
    pub(super) fn end(&self) -> u64 {
        self.at + self.len
    }

    /// The bytes of this part that lie in `range`; `None` if they were not captured.
    fn bytes<'a>(&self, capture: &'a Capture, range: &Range<u64>) -> Option<&'a [u8]> {
        let from = range.start.max(self.at);
        let len = range.end.min(self.end()) - from;
        Some(capture.bytes(self.piece?.place.plus(from - self.at), len as usize))
    }
}

/// The payload of one segment and its stream offset.
#[derive(Clone, Copy, Debug)]
pub(super) struct SegmentAt<'r> {
    pub(super) at: u64,
    /// Sequence number of the first byte.
    pub(super) seq: u32,
    pub(super) piece: &'r Piece,
}

impl SegmentAt<'_> {
    /// The capture location of the byte at stream offset `at`.
    pub(super) fn place(&self, at: u64) -> FileOffset {
        self.piece.place.plus(at - self.at)
    }
}

/// The contiguous parts of one direction. Few of many thousand connections have unconsumed bytes at
/// any time, so the list is boxed and freed when it empties.
#[derive(Debug, Default)]
pub(super) struct Backlog {
    queued: Option<Box<PartList>>,
    start: u64,
    end: u64,
}

#[derive(Debug, Default)]
struct PartList {
    parts: VecDeque<StreamPart>,
    /// The lost parts, so that finding a gap does not scan the captured ones.
    lost: VecDeque<Range<u64>>,
}

static NO_PARTS: PartList = PartList { parts: VecDeque::new(), lost: VecDeque::new() };

/// A buffer for bytes that span several segments, and the stream range that it holds.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    bytes: Vec<u8>,
    range: Range<u64>,
}

/// A larger scratch buffer is freed when a smaller message follows.
const MAX_RETAINED_SCRATCH: usize = 4 << 20;

impl Scratch {
    /// Invalidates the content, so that the buffer can serve another stream.
    pub(super) fn invalidate(&mut self) {
        self.range = 0..0;
    }
}

impl Backlog {
    /// Appends captured bytes; `other_end` is the current length of the opposite stream.
    pub(super) fn push(&mut self, run: Run, other_end: u64) {
        let (len, seq, piece) = (run.piece.len.into(), run.seq, Some(run.piece));
        self.add(StreamPart { at: self.end, len, seq, piece, is_dropped: false, other_end });
    }

    pub(super) fn push_lost(&mut self, len: u64, cause: GapCause, other_end: u64) {
        let is_dropped = cause == GapCause::Segment;
        self.add(StreamPart { at: self.end, len, seq: 0, piece: None, is_dropped, other_end });
    }

    fn add(&mut self, part: StreamPart) {
        let queued = self.queued.get_or_insert_default();
        if part.piece.is_none() {
            queued.lost.push_back(part.at..part.end());
        }
        queued.parts.push_back(part);
        self.end = part.end();
    }

    fn queued(&self) -> &PartList {
        self.queued.as_deref().unwrap_or(&NO_PARTS)
    }

    pub(super) fn end(&self) -> u64 {
        self.end
    }

    /// The part that holds byte `at`, and all later ones.
    fn parts_from(&self, at: u64) -> impl Iterator<Item = &StreamPart> {
        let parts = &self.queued().parts;
        let idx = match parts.front() {
            Some(first) if at < first.end() => 0,
            _ => parts.partition_point(|part| part.end() <= at),
        };
        parts.range(idx..)
    }

    /// The part that holds byte `at`.
    fn part(&self, at: u64) -> Option<&StreamPart> {
        self.parts_from(at).next()
    }

    /// Whether the packet with byte `at` was dropped.
    pub(super) fn is_dropped(&self, at: u64) -> bool {
        !self.queued().lost.is_empty() && self.part(at).is_some_and(|part| part.is_dropped)
    }

    /// The number of bytes in `range` that were not captured.
    pub(super) fn n_lost(&self, range: Range<u64>) -> u64 {
        let lost = &self.queued().lost;
        let later = lost.range(lost.partition_point(|gap| gap.end <= range.start)..);
        let overlapping = later.take_while(|gap| gap.start < range.end);
        overlapping.map(|gap| gap.end.min(range.end) - gap.start.max(range.start)).sum()
    }

    /// The stream offsets of the unconsumed bytes.
    pub(super) fn range(&self) -> Range<u64> {
        self.start..self.end
    }

    /// The parts that hold `range`.
    pub(super) fn parts(&self, range: Range<u64>) -> impl Iterator<Item = &StreamPart> {
        self.parts_from(range.start).take_while(move |part| part.at < range.end)
    }

    /// The segment that holds all of `range`, if there is one.
    pub(super) fn single_segment(&self, range: &Range<u64>) -> Option<SegmentAt<'_>> {
        let part = self.part(range.start)?;
        let holds = part.at <= range.start && range.end <= part.end();
        let piece = part.piece.as_ref().filter(|_| holds)?;
        Some(SegmentAt { at: part.at, seq: part.seq, piece })
    }

    /// The bytes of `range` up to the first gap, one slice per packet.
    pub(super) fn pieces<'a>(
        &self,
        capture: &'a Capture,
        range: Range<u64>,
    ) -> impl Iterator<Item = &'a [u8]> {
        self.parts(range.clone()).map_while(move |part| part.bytes(capture, &range))
    }

    /// All captured slices of `range`, each with its offset from the start of the range.
    pub(super) fn runs<'a>(
        &self,
        capture: &'a Capture,
        range: Range<u64>,
    ) -> impl Iterator<Item = (usize, &'a [u8])> {
        self.parts(range.clone()).filter_map(move |part| {
            let at = part.at.saturating_sub(range.start);
            Some((at as usize, part.bytes(capture, &range)?))
        })
    }

    /// Whether all bytes have been consumed.
    pub(super) fn is_empty(&self) -> bool {
        self.queued.is_none()
    }

    /// Advances over `len` bytes that were consumed without being queued.
    pub(super) fn skip_consumed(&mut self, len: u64) {
        self.end += len;
        self.start = self.end;
    }

    /// Whether it has bytes from packets before `packet`.
    pub(super) fn starts_before(&self, packet: u64) -> bool {
        let parts = self.queued.iter().flat_map(|queued| &queued.parts);
        let mut pieces = parts.filter_map(|part| part.piece);
        pieces.any(|piece| piece.packet < packet)
    }

    /// Treats the bytes from packets before `packet` as not captured, and returns their number.
    pub(super) fn discard_before(&mut self, packet: u64) -> u64 {
        let Some(PartList { parts, lost }) = self.queued.as_deref_mut() else {
            return 0;
        };
        let mut n_bytes = 0;
        lost.clear();
        for part in parts {
            let discarded = part.piece.take_if(|piece| piece.packet < packet);
            n_bytes += discarded.map_or(0, |_| part.len);
            lost.extend(part.piece.is_none().then(|| part.at..part.end()));
        }
        n_bytes
    }

    fn release(&mut self, to: u64) {
        self.start = self.start.max(to.min(self.end));
        let Some(queued) = &mut self.queued else {
            return;
        };
        while let Some(first) = queued.parts.front() {
            if first.end() > to {
                return;
            }
            if first.piece.is_none() {
                queued.lost.pop_front();
            }
            queued.parts.pop_front();
        }
        self.queued = None;
    }
}

/// Presents a backlog to the `kafka` layer as a [`Window`] of bytes.
#[derive(Debug)]
pub(super) struct BacklogWindow<'a> {
    pub(super) capture: &'a Capture,
    pub(super) backlog: &'a mut Backlog,
    pub(super) scratch: &'a mut Scratch,
}

/// Up to `len` bytes at `at`, with zeros for gaps. Copies to `scratch` if they span several parts.
fn contiguous_bytes<'a>(
    capture: &'a Capture,
    backlog: &'a Backlog,
    scratch: &'a mut Scratch,
    at: u64,
    len: usize,
) -> &'a [u8] {
    let range = at..at.saturating_add(len as u64).min(backlog.end);
    if range.start >= range.end {
        return &[];
    }
    let Some(part) = backlog.part(at) else {
        return &[];
    };
    let len = (range.end - range.start) as usize;
    if let Some(piece) = part.piece
        && range.end <= part.end()
    {
        return capture.bytes(piece.place.plus(at - part.at), len);
    }
    if scratch.range.start == range.start && range.end <= scratch.range.end {
        return scratch.bytes.get(..len).unwrap_or_default();
    }
    if scratch.bytes.capacity() > MAX_RETAINED_SCRATCH && len < MAX_RETAINED_SCRATCH {
        scratch.bytes = Vec::new();
    }
    scratch.bytes.clear();
    scratch.bytes.reserve(len);
    for part in backlog.parts(range.clone()) {
        let from = range.start.max(part.at);
        let n = (range.end.min(part.end()) - from) as usize;
        match part.piece {
            Some(piece) => {
                let bytes = capture.bytes(piece.place.plus(from - part.at), n);
                scratch.bytes.extend_from_slice(bytes);
            }
            None => scratch.bytes.resize(scratch.bytes.len() + n, 0),
        }
    }
    scratch.range = range;
    &scratch.bytes
}

impl Window for BacklogWindow<'_> {
    fn start(&self) -> u64 {
        self.backlog.start
    }

    fn end(&self) -> u64 {
        self.backlog.end
    }

    fn bytes(&mut self, at: u64, len: usize) -> &[u8] {
        contiguous_bytes(self.capture, self.backlog, self.scratch, at, len)
    }

    fn segment(&self, at: u64) -> &[u8] {
        let part = self.backlog.part(at);
        let Some((part, piece)) = part.and_then(|part| Some((part, part.piece?))) else {
            return &[];
        };
        let skip = at.saturating_sub(part.at);
        let len = part.len.saturating_sub(skip) as usize;
        self.capture.bytes(piece.place.plus(skip), len)
    }

    fn lost(&self, range: Range<u64>) -> Option<Range<u64>> {
        let lost = &self.backlog.queued().lost;
        let idx = lost.partition_point(|gap| gap.end <= range.start);
        let mut gaps = lost.range(idx..);
        let first = gaps.next().filter(|gap| gap.start < range.end)?;
        let mut end = first.end;
        for gap in gaps {
            if gap.start != end {
                break;
            }
            end = gap.end;
        }
        Some(first.start..end)
    }

    fn starts_segment(&self, at: u64) -> bool {
        self.backlog.part(at).is_some_and(|part| part.at == at && part.piece.is_some())
    }

    fn next_segment(&self, at: u64) -> Option<u64> {
        self.backlog
            .parts_from(at)
            .find(|part| part.at >= at && part.piece.is_some())
            .map(|part| part.at)
    }

    fn met(&self, at: u64) -> u64 {
        self.backlog.part(at).map_or(0, |part| part.other_end)
    }

    fn release(&mut self, to: u64) {
        self.backlog.release(to);
    }
}
