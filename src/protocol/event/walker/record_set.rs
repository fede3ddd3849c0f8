//! The state in which the batches of a `records` field are decoded, so that each can be decoded later
//! and alone.

use std::ops::Range;

use super::Walker;
use crate::protocol::event::{Context, Role, Sink, Topic};
use crate::protocol::wire::Cursor;

/// Where the records come from, which determines what counts as an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// A Fetch response. Brokers truncate the last batch at the fetch size limit.
    Fetch,
    /// A Produce request. Batches must be complete and have consecutive offset deltas.
    Produce,
    /// Part of a log, which may end anywhere.
    Log,
}

/// All that the batches of one `records` field depend on, besides their own bytes.
#[derive(Clone, Debug)]
pub(crate) struct RecordSet {
    pub source: Source,
    pub topic: Topic,
    /// The offset of the field's end, from which the limits are scaled.
    pub end: usize,
    /// The gaps within the field.
    gaps: Vec<Range<usize>>,
    is_truncated: bool,
    declared_end: Option<usize>,
    undecoded_role: Role,
    context: Context,
    request_version: Option<i16>,
    lacks_transactional_id: bool,
    message: Option<(&'static str, i16)>,
}

impl<'s, S: Sink> Walker<'s, S> {
    /// Tells the sink that the batches in `content` follow, unless they are embedded in a bytes field.
    pub(crate) fn start_record_set(&mut self, source: Source, topic: Topic, content: &Cursor<'_>) {
        if self.context.depth > 0 || self.is_forwarded || !self.is_passthrough {
            return;
        }
        self.sink.record_set(&|| RecordSet {
            source,
            topic,
            end: content.end(),
            gaps: overlapping(&self.gaps, content.at()..content.end()).to_vec(),
            is_truncated: self.is_truncated,
            declared_end: self.declared_end,
            undecoded_role: self.undecoded_role,
            context: self.context,
            request_version: self.request_version,
            lacks_transactional_id: self.lacks_transactional_id,
            message: self.message,
        });
    }

    /// Starts a decode of the batch at `range` in the message of `set`. Its offsets count from
    /// `origin`, and earlier batches have decompressed to `n_decompressed` bytes.
    pub(crate) fn resume(
        sink: &'s mut S,
        set: &RecordSet,
        range: Range<usize>,
        origin: usize,
        n_decompressed: usize,
    ) -> Walker<'s, S> {
        let shifted = |gap: &Range<usize>| gap.start.saturating_sub(origin)..gap.end - origin;
        let mut walker = Walker {
            gaps: overlapping(&set.gaps, range).iter().map(shifted).collect(),
            is_truncated: set.is_truncated,
            declared_end: set.declared_end.map(|end| end - origin),
            undecoded_role: set.undecoded_role,
            n_dropped_bytes: n_decompressed,
            context: set.context,
            request_version: set.request_version,
            lacks_transactional_id: set.lacks_transactional_id,
            message: set.message,
            ..Walker::new(sink)
        };
        walker.decompression_usage.bytes = n_decompressed;
        walker
    }
}

fn overlapping(gaps: &[Range<usize>], range: Range<usize>) -> &[Range<usize>] {
    let first = gaps.partition_point(|gap| gap.end <= range.start);
    gaps.get(first..gaps.partition_point(|gap| gap.start < range.end)).unwrap_or_default()
}
