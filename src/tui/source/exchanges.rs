//! The [`Exchanges`] trait, through which the TUI reads a capture, and the types it returns.

use std::sync::Arc;

use super::{
    page::PageText,
    paste::{PasteRequest, RereadRequest},
    pattern::{Matches, Pattern},
    query::{Query, QueryResult},
    record_input::RecordInput,
};
use crate::analysis::query::{ObservedValues, QueryError};
use crate::message::annotate::Annotated;
use crate::message::tree::{Secrecy, Tree, TreeBudget};
use crate::output::render::provenance::Comment;
use crate::protocol::decode::Decoded;
use crate::source::log_segment::BatchIndex;
use crate::source::session::{Origin, Session};

/// The request or the response of an exchange.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    serde::Serialize,
    serde::Deserialize,
)]
#[serde(rename_all = "lowercase")]
pub enum Side {
    #[default]
    Request,
    Response,
}

impl Side {
    /// The opposite side.
    pub fn other(self) -> Side {
        match self {
            Side::Request => Side::Response,
            Side::Response => Side::Request,
        }
    }

    /// `"request"` or `"response"`.
    pub fn name(self) -> &'static str {
        match self {
            Side::Request => "request",
            Side::Response => "response",
        }
    }
}

/// The cells of one row of the exchange list.
pub type Row = crate::output::render::ExchangeRow;

/// A snapshot of indexing progress.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Status {
    /// Number of exchanges indexed so far.
    pub len: usize,
    /// Fraction of the input indexed, from 0 to 1. It is 1 only when indexing has finished.
    pub progress: f64,
    /// Whether the total input size is known. It is not for a pipe that is still open.
    pub is_sized: bool,
    /// Changes whenever an exchange is added or completed.
    pub revision: u64,
    /// Number of notes about the capture, such as packet loss or truncated files.
    pub n_notes: usize,
    /// Why the capture has no exchanges, once indexing has finished without any.
    pub absence: Option<String>,
    /// Why indexing stopped early.
    pub failure: Option<String>,
}

/// A decoded message and the packets that carried it.
#[derive(Clone, Debug)]
pub struct DecodedMessage {
    /// The annotated fields and the bytes they cover.
    pub tree: Tree,
    /// The decoded header; `None` for data that has none, such as a SASL token.
    pub decoded: Option<Decoded>,
    /// The packets that carried the bytes, in order; empty for pasted or edited bytes.
    pub origins: Vec<Origin>,
    /// Input file names, indexed by the file numbers in `origins`.
    pub files: Vec<String>,
    /// The pcapng comments on those packets.
    pub comments: Vec<Comment>,
}

impl DecodedMessage {
    /// Opens the batch on which an outline starts, so that the thread that draws need not.
    pub(crate) fn with_first_record(mut self) -> DecodedMessage {
        let first = self.tree.batches().iter().find(|batch| batch.n_records > 0);
        if let Some(first) = first.map(|batch| batch.node)
            && !self.tree.has_errors()
        {
            (self.tree, _) = self.tree.with_open(|batch, _| batch.is_open || batch.node == first);
        }
        self
    }

    /// Wraps pasted or edited bytes, which belong to no packet.
    pub(crate) fn from_annotated(mut annotated: Annotated) -> DecodedMessage {
        annotated.tree.decode_payloads();
        DecodedMessage {
            tree: annotated.tree,
            decoded: annotated.decoded,
            origins: Vec::new(),
            files: Vec::new(),
            comments: Vec::new(),
        }
    }
}

/// The position from which a seek or search starts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeekOrigin {
    /// Zero-based exchange index.
    pub idx: usize,
    pub side: Side,
    /// Cursor offset within `buffer`.
    pub byte: usize,
    /// Buffer that holds the cursor: 0 for the frame, higher for decompressed data.
    pub buffer: u16,
    /// The exchanges to visit, in list order; `None` for all.
    pub members: Option<Arc<Vec<u32>>>,
}

impl SeekOrigin {
    /// Like [`Self::others`], but wraps around and ends with the origin itself.
    pub fn around(&self, len: usize, step: Step) -> Vec<usize> {
        let mut around = self.others(len, step);
        let reverse = match step {
            Step::Forward => Step::Back,
            Step::Back => Step::Forward,
        };
        if self.all(len).contains(&self.idx) {
            around.extend(self.others(len, reverse).into_iter().rev());
        }
        around.push(self.idx);
        around
    }

    pub(super) fn all(&self, len: usize) -> Vec<usize> {
        match &self.members {
            Some(members) => members.iter().map(|&idx| idx as usize).collect(),
            None => (0..len).collect(),
        }
    }

    /// The exchanges after or before the origin, nearest first. `len` is the total number of
    /// exchanges.
    pub fn others(&self, len: usize, step: Step) -> Vec<usize> {
        let all = self.all(len);
        let at = all.iter().position(|&idx| idx == self.idx);
        match (at, step) {
            (Some(at), Step::Forward) => all.get(at + 1..).unwrap_or_default().to_vec(),
            (Some(at), Step::Back) => all.iter().take(at).rev().copied().collect(),
            (None, _) => all,
        }
    }
}

/// The kind of exchange that a seek looks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// Failed, is malformed or incomplete, or is evidence of a warning. Faults that healthy traffic has
    /// too do not count.
    Trouble,
    /// Has a non-zero error code.
    Error,
    /// Has a decoding problem.
    Problem,
    /// Has the same API as the origin. The next four variants also compare with the origin.
    Api,
    Connection,
    Client,
    Topic,
    CorrelationId,
    /// Is at or after this time of day, in nanoseconds since midnight UTC.
    TimeOfDay(i64),
    /// Is at or after this time, in nanoseconds since 1970.
    Time(i64),
    /// Has a message in the packet with this number or, in a log, a record at or after this offset.
    Packet(u64),
}

impl Target {
    /// Whether the target is an error or a problem, so that the cursor should move to it.
    pub(crate) fn is_problem(self) -> bool {
        matches!(self, Target::Trouble | Target::Error | Target::Problem)
    }

    /// A phrase that completes "no further exchange …".
    pub fn name(self) -> &'static str {
        match self {
            Target::Trouble => "that is flagged",
            Target::Error => "with an error",
            Target::Problem => "with a problem",
            Target::Api => "with this API",
            Target::Connection => "on this connection",
            Target::Client => "from this client",
            Target::Topic => "for this topic",
            Target::CorrelationId => "with this correlation id",
            Target::TimeOfDay(_) | Target::Time(_) => "at that time",
            Target::Packet(_) => "in that packet",
        }
    }
}

/// A source of exchanges, which may still be growing while the TUI shows it.
///
/// Methods are called from worker threads. Slow ones must poll `stop` and return early once it is
/// true. The default implementations describe an empty source.
pub trait Exchanges: Sync {
    /// The current indexing status.
    fn status(&self) -> Status;

    /// The capture that the exchanges come from, if there is one.
    fn session(&self) -> Option<&Session> {
        None
    }

    /// Number of partitions, if the list shows the batches of log segments; otherwise 0.
    fn n_log_partitions(&self) -> usize {
        0
    }

    /// Calls `visit` if the list shows the batches of log segments.
    #[allow(private_interfaces, reason = "only sources in this crate override it")]
    fn with_batches(&self, _visit: &mut dyn FnMut(&BatchIndex<'_>)) {}

    /// The records for the records view.
    #[allow(private_interfaces, reason = "only sources in this crate override it")]
    fn record_input(&self) -> Option<&dyn RecordInput> {
        Some(self.session()?)
    }

    /// Number of topic ids that could not be resolved to a name.
    fn n_unresolved_topic_ids(&self) -> usize {
        0
    }

    /// Changes whenever a topic id in the list is resolved to a name.
    fn topics_revision(&self) -> usize {
        0
    }

    /// The list row of the exchange with zero-based index `idx`.
    fn row(&self, idx: usize) -> Option<Row>;

    /// The list rows for several indexes, skipping any that are out of range.
    fn rows(&self, indices: &[usize]) -> Vec<Row> {
        indices.iter().filter_map(|&idx| self.row(idx)).collect()
    }

    /// Decodes one side of exchange `idx`; `None` if it was not captured or `budget` has stopped. Here
    /// and in the next two methods, a message that exceeds `budget` may be an outline.
    fn message(&self, _idx: usize, _side: Side, _budget: TreeBudget<'_>) -> Option<DecodedMessage> {
        None
    }

    /// Decodes bytes again, in the context of their exchange if they have one. The result has no
    /// packet origins. Returns `None` if the interpretation is not supported.
    fn reread(
        &self,
        request: &RereadRequest,
        budget: TreeBudget<'static>,
    ) -> Option<DecodedMessage>;

    /// Decodes pasted text.
    ///
    /// # Errors
    /// The text contains no message.
    fn pasted(
        &self,
        request: &PasteRequest,
        budget: TreeBudget<'static>,
    ) -> Result<Vec<DecodedMessage>, String>;

    /// The name of the input, for the title bar.
    fn title(&self) -> String;

    /// Finds the nearest other exchange that matches `target`, and the side to show.
    fn seek(
        &self,
        _from: &SeekOrigin,
        _target: Target,
        _step: Step,
        _stop: &dyn Fn() -> bool,
    ) -> Option<(usize, Side)> {
        None
    }

    /// Explains why [`Self::seek`] found nothing.
    fn explain_failed_seek(&self, target: Target, _stop: &dyn Fn() -> bool) -> String {
        format!("no further exchange {}", target.name())
    }

    /// All matches of `pattern` in one side of exchange `idx`.
    fn find_matches(
        &self,
        _idx: usize,
        _side: Side,
        _pattern: &Pattern,
        _secrecy: Secrecy,
    ) -> Matches {
        Matches::default()
    }

    /// Runs `query`, resuming after `so_far`, and passes cumulative results to `found`.
    ///
    /// # Errors
    /// The filter or sort key is invalid.
    fn run_query(
        &self,
        _query: &Query,
        _so_far: QueryResult,
        _stop: &dyn Fn() -> bool,
        _found: &mut dyn FnMut(QueryResult),
    ) -> Result<(), QueryError> {
        Ok(())
    }

    /// Collects the values seen in the capture, for filter completion; `None` if cancelled.
    fn observed_values(&self, _stop: &dyn Fn() -> bool) -> Option<ObservedValues> {
        Some(ObservedValues::default())
    }

    /// Computes the cells of the named columns, decoding messages where needed, and passes them to
    /// `found` one exchange at a time.
    fn cells(
        &self,
        _names: &[String],
        _exchanges: &[usize],
        _stop: &dyn Fn() -> bool,
        _found: &mut dyn FnMut(usize, Vec<String>),
    ) {
    }

    /// The remarks about the input, for a screen of `width` columns.
    fn notes(&self, width: usize) -> PageText;
}

/// The direction of a seek or search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Forward,
    Back,
}

impl Step {
    /// The side of an exchange that comes last in this direction.
    pub(crate) fn last_side(self) -> Side {
        match self {
            Step::Forward => Side::Response,
            Step::Back => Side::Request,
        }
    }
}

impl dyn Exchanges + '_ {
    /// Number of exchanges that have left the window of a live input. They are the first ones.
    pub(crate) fn n_discarded(&self) -> usize {
        self.session().map_or(0, |it| it.index().n_discarded())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wraps_around_and_ends_at_the_origin() {
        let from = |idx, members: Option<Vec<u32>>| SeekOrigin {
            idx,
            members: members.map(Arc::new),
            ..SeekOrigin::default()
        };
        assert_eq!(from(1, None).others(4, Step::Forward), [2, 3]);
        assert_eq!(from(1, None).around(4, Step::Forward), [2, 3, 0, 1]);
        assert_eq!(from(1, None).around(4, Step::Back), [0, 3, 2, 1]);
        let filtered = Some(vec![3, 1]);
        assert_eq!(from(3, filtered.clone()).around(4, Step::Forward), [1, 3]);
        assert_eq!(from(2, filtered).around(4, Step::Forward), [3, 1, 2]);
    }
}
