//! Computes the [`Extent`] of a framed message: its location in the capture.

use std::ops::Range;

use super::backlog::{Backlog, SegmentAt};
use crate::source::session::index::Extent;
use crate::traffic::capture::{FileOffset, Piece};
use crate::traffic::kafka::Frame;

/// The stream offsets of a frame. The range is shorter than the frame if the stream ended in it.
#[inline]
pub(super) fn stream_range(frame: &Frame) -> Range<u64> {
    frame.at..frame.at + u64::from(frame.had)
}

/// The extent of a frame in a backlog.
pub(super) fn in_backlog(backlog: &Backlog, frame: &Frame) -> Extent {
    let extent = match backlog.single_segment(&stream_range(frame)) {
        Some(segment) => in_segment(&segment, frame),
        None => across_parts(backlog, stream_range(frame), frame.len),
    };
    Extent {
        is_end_lost: backlog.is_dropped(frame.end().saturating_sub(1)),
        is_unfinished: frame.had < frame.len,
        ..extent
    }
}

/// The extent of a frame that lies within one segment.
#[inline(always)]
pub(super) fn in_segment(segment: &SegmentAt<'_>, frame: &Frame) -> Extent {
    let piece = segment.piece;
    Extent {
        place: segment.place(frame.at),
        last: piece.record,
        time: piece.time,
        last_time: piece.time,
        size: frame.len,
        captured: frame.had,
        packet: piece.packet,
        seq: segment.seq.wrapping_add((frame.at - segment.at) as u32),
        is_end_lost: false,
        is_masked: false,
        is_unfinished: frame.had < frame.len,
    }
}

/// The extent of a frame of `size` bytes that spans several segments or gaps.
fn across_parts(backlog: &Backlog, range: Range<u64>, size: u32) -> Extent {
    let mut extent = Extent { size, ..Extent::default() };
    let mut n_pieces = 0;
    let mut is_single = false;
    for part in backlog.parts(range.clone()) {
        let Some(piece) = part.piece else {
            continue;
        };
        let from = range.start.max(part.at);
        let to = range.end.min(part.end());
        let place = piece.place.plus(from - part.at);
        let end = upper_bound(piece, place);
        if n_pieces == 0 {
            // The sequence number is that of the first byte, even if it was not captured.
            let leading_gap = from - range.start;
            let seq = part.seq.wrapping_add((from - part.at) as u32);
            extent.seq = seq.wrapping_sub(leading_gap as u32);
            extent.packet = piece.packet;
            (extent.time, extent.last_time) = (piece.time, piece.time);
            is_single = leading_gap == 0;
            extent.place = if is_single { place } else { piece.record };
            extent.last = if is_single { piece.record } else { end };
        } else {
            if is_single {
                // Switch from the single-packet meaning of `place` and `last` to the general one.
                is_single = false;
                let first = piece_at(backlog, range.start);
                extent.last = upper_bound(first, extent.place);
                extent.place = first.record;
            }
            extent.place = extent.place.min(piece.record);
            extent.last = extent.last.max(end);
        }
        // A late segment completes the message, wherever in the message it belongs.
        extent.last_time = piece.time.max(extent.last_time);
        extent.captured += (to - from) as u32;
        n_pieces += 1;
    }
    extent
}

fn piece_at(backlog: &Backlog, at: u64) -> Piece {
    backlog.parts(at..at + 1).find_map(|part| part.piece).unwrap_or_default()
}

/// A location at or after the packet record of `piece`, given one of its bytes at `place`.
fn upper_bound(piece: Piece, place: FileOffset) -> FileOffset {
    match piece.record.number() {
        Some(_) => FileOffset::numbered(piece.packet),
        None => place,
    }
}
