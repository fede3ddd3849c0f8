//! Splits the fetches of a partition on one connection into passes, each without a seek.

use super::log::Position;
use crate::analysis::history::{defaults::FETCH_MAX_WAIT, retries::Resolution};
use crate::protocol::schema::error_codes::OFFSET_OUT_OF_RANGE;
use crate::source::session::PartitionRow;

/// After a longer pause, another member or broker may have served the partition meanwhile: two long
/// polls (`fetch.max.wait.ms`).
pub(super) const MAX_PAUSE: i64 = 2 * FETCH_MAX_WAIT;

/// Consecutive fetches, each of which continues where the previous one ended.
#[derive(Clone)]
pub(crate) struct FetchRun {
    pub(crate) connection: u32,
    /// The first fetch offset; -1 if a fetch session was given it before the capture began.
    pub(crate) start: Position,
    /// The last fetch offset, and when it was first requested.
    pub(crate) position: Position,
    /// The offset after the last one received.
    pub(crate) end: i64,
    /// The first response with records, and the offset after them.
    pub(crate) delivery: Option<Position>,
    /// The log start offset and the high watermark in the first response.
    pub(crate) bounds: Option<(i64, i64)>,
    /// The responses that rejected `position` as out of range.
    pub(crate) rejections: Vec<Position>,
    /// The time of the last response, if it had no error.
    pub(crate) answered: Option<i64>,
    /// Whether it directly follows another pass, all of whose responses were captured.
    pub(super) is_seek: bool,
    /// The last time before its start at which the connection may have had an uncaptured fetch.
    pub(super) last_gap: i64,
}

/// The passes of one connection over one partition.
#[derive(Default)]
pub(crate) struct Passes(pub(crate) Vec<FetchRun>);

impl Passes {
    pub(super) fn request(&mut self, connection: u32, at: Position, last_gap: i64) {
        let mut is_seek = false;
        if let Some(last) = self.0.last_mut() {
            let is_complete = last_gap < last.position.time;
            let pause = last.answered.map(|time| at.time.saturating_sub(time));
            if at.offset == last.position.offset {
                if !is_complete || last.end == at.offset || pause.is_none_or(|pause| pause < 0) {
                    return;
                }
            } else if at.offset > last.position.offset
                && (last.rejections.is_empty() || last.answered.is_some())
                // Some clients step over an offset that compaction has removed.
                && (at.offset - 1 <= last.end || !is_complete)
            {
                (last.position, last.end) = (at, last.end.max(at.offset));
                return;
            }
            is_seek = is_complete && pause.is_some_and(|pause| pause <= MAX_PAUSE);
        }
        self.0.push(FetchRun {
            connection,
            start: at,
            position: at,
            end: at.offset,
            delivery: None,
            bounds: None,
            rejections: Vec::new(),
            answered: None,
            is_seek,
            last_gap,
        });
    }

    /// `end` is the offset after the last batch in the response.
    pub(super) fn response(&mut self, (n, time): (u32, i64), row: &PartitionRow, end: Option<i64>) {
        let Some(pass) = self.0.last_mut() else {
            return;
        };
        let offset = pass.position.offset;
        if row.has_error() {
            pass.answered = None;
            if row.error == Some(OFFSET_OUT_OF_RANGE) {
                pass.rejections.push(Position { n, time, offset });
            }
            return;
        }
        if pass.rejected_for() < Resolution::Resolved.min_duration() {
            pass.rejections.clear();
        }
        pass.answered = Some(time);
        let start = row.log_start_offset.unwrap_or(0);
        pass.bounds = pass.bounds.or(row.high_watermark.map(|high| (start, high)));
        if let Some(offset) = end.filter(|&end| end > offset) {
            pass.end = pass.end.max(offset);
            pass.delivery.get_or_insert(Position { n, time, offset });
        }
    }
}

impl FetchRun {
    /// For how long the fetch offset kept advancing.
    pub(crate) fn duration(&self) -> i64 {
        self.position.time.saturating_sub(self.start.time)
    }

    /// The time from the first rejection to the last.
    pub(crate) fn rejected_for(&self) -> i64 {
        let ends = self.rejections.first().zip(self.rejections.last());
        ends.map_or(0, |(first, last)| last.time.saturating_sub(first.time))
    }
}
