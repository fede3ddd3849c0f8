//! [`Exchanges`] implemented on log segments. Each batch is listed as an exchange that has only a
//! request, and its tree is built when it is opened.

use std::{
    cmp::Reverse,
    ptr,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use super::{
    batch_columns,
    exchanges::{DecodedMessage, Exchanges, Row, SeekOrigin, Side, Status, Step, Target},
    page::PageText,
    paste::{PasteRequest, RereadRequest, decode_paste, redecode_paste},
    pattern::{Matches, Pattern},
    query::{Query, QueryResult},
    record_input::RecordInput,
};
use crate::analysis::model::escape_user_input;
use crate::analysis::query::QueryError;
use crate::files::{base_name, name_in_folder};
use crate::message::annotate::{Annotated, Interpretation};
use crate::message::tree::{Builder, Secrecy, Tree, TreeBudget};
use crate::protocol::decode::topic_log;
use crate::protocol::event::{DAY, MILLISECOND};
use crate::protocol::records::Overview;
use crate::protocol::schema::Catalogue;
use crate::source::log_segment::{BatchIndex, Logs, StoredBatch};
use crate::source::record_scan::{History, Provenance, Scanner, Visitor};

/// The batches of logs, which one thread indexes while others read them.
#[derive(Debug)]
pub(crate) struct SegmentSource<'l> {
    index: BatchIndex<'l>,
    is_stopped: AtomicBool,
    has_failed: AtomicBool,
}

impl<'l> SegmentSource<'l> {
    pub(crate) fn new(logs: &'l Logs) -> SegmentSource<'l> {
        SegmentSource {
            index: BatchIndex::new(logs),
            is_stopped: AtomicBool::new(false),
            has_failed: AtomicBool::new(false),
        }
    }

    /// Indexes the batches, until the end or [`Self::stop`].
    pub(crate) fn run(&self) {
        self.index.run(&|| self.is_stopped.load(Ordering::Relaxed));
    }

    pub(crate) fn stop(&self) {
        self.is_stopped.store(true, Ordering::Relaxed);
    }

    /// Records that the indexing thread panicked.
    pub(crate) fn fail(&self) {
        self.has_failed.store(true, Ordering::Relaxed);
    }

    /// A batch that is read as one of many, which must not all stay resident.
    fn pass(&self, idx: usize) -> Option<StoredBatch<'l>> {
        let stored = self.index.get(idx)?;
        let (at, len) = (stored.batch.at, stored.batch.len);
        stored.file.content.release_pages(at, at + len);
        Some(stored)
    }

    /// The first batch in the partition of `origin` whose header satisfies `is_wanted`.
    fn first_in_partition(
        &self,
        origin: &StoredBatch<'_>,
        stop: &dyn Fn() -> bool,
        is_wanted: impl Fn(Overview) -> bool,
    ) -> Option<usize> {
        (0..self.index.len()).take_while(|_| !stop()).find(|&idx| {
            self.pass(idx).is_some_and(|stored| {
                ptr::eq(stored.partition, origin.partition)
                    && header(&stored).is_some_and(&is_wanted)
            })
        })
    }
}

/// The header of a batch, unless the bytes are not one.
fn header(stored: &StoredBatch<'_>) -> Option<Overview> {
    stored.batch.overview.filter(|_| stored.batch.is_batch())
}

fn message(tree: Tree) -> DecodedMessage {
    DecodedMessage::from_annotated(Annotated { tree, decoded: None })
}

impl RecordInput for SegmentSource<'_> {
    fn visit(&self, idx: usize, scanner: Scanner<'_>, visitor: &mut dyn Visitor) {
        if let Some(stored) = self.pass(idx) {
            let _ =
                scanner.batch(&Provenance::stored(&stored), &stored.batch, stored.bytes(), visitor);
        }
    }

    fn add_to(&self, history: &mut History, idx: usize) -> bool {
        let Some(stored) = self.index.get(idx) else {
            return false;
        };
        history.add_batch(&Provenance::stored(&stored), &stored.batch, stored.bytes());
        true
    }
}

impl Exchanges for SegmentSource<'_> {
    fn status(&self) -> Status {
        let (progress, len) = (self.index.progress(), self.index.len());
        let has_failed = self.has_failed.load(Ordering::Relaxed);
        Status {
            len,
            // Values just below 1 mean that a live input is waiting for more data.
            progress: progress.map_or(1.0, |fraction| fraction.min(0.99)),
            is_sized: true,
            revision: len as u64,
            n_notes: self.index.logs().notes.len(),
            absence: (progress.is_none() && len == 0).then(|| "there are no batches".to_owned()),
            failure: has_failed.then(|| "indexing stopped because of an internal error".to_owned()),
        }
    }

    fn n_log_partitions(&self) -> usize {
        self.index.logs().partitions.len()
    }

    fn with_batches(&self, visit: &mut dyn FnMut(&BatchIndex<'_>)) {
        visit(&self.index);
    }

    fn record_input(&self) -> Option<&dyn RecordInput> {
        Some(self)
    }

    fn row(&self, idx: usize) -> Option<Row> {
        let cells = batch_columns::cells(&self.index.get(idx)?);
        Some(Row::of_batch(cells.into()))
    }

    fn message(&self, idx: usize, side: Side, _: TreeBudget<'_>) -> Option<DecodedMessage> {
        let stored = self.index.get(idx).filter(|_| side == Side::Request)?;
        Some(message(stored.open().with_payloads()))
    }

    fn reread(&self, request: &RereadRequest, _: TreeBudget<'static>) -> Option<DecodedMessage> {
        let (Some((idx, _)), Interpretation::Captured) = (request.id, &request.interpretation)
        else {
            return redecode_paste(Catalogue::current(), request, TreeBudget::WHOLE);
        };
        let topic = self.index.get(idx)?.partition.topic.as_deref();
        let (tree, ()) = Builder::build(request.bytes.to_vec(), |bytes, sink| {
            topic_log(topic, bytes, sink);
        });
        Some(message(tree))
    }

    fn title(&self) -> String {
        let path = &self.index.logs().name;
        // A segment is named after an offset, and only its folder names the partition.
        if base_name(path).starts_with(|c: char| c.is_ascii_digit()) {
            return escape_user_input(&name_in_folder(path));
        }
        escape_user_input(base_name(path))
    }

    fn seek(
        &self,
        from: &SeekOrigin,
        target: Target,
        step: Step,
        stop: &dyn Fn() -> bool,
    ) -> Option<(usize, Side)> {
        let origin = self.index.get(from.idx)?;
        let others = || {
            let others = from.others(self.index.len(), step);
            others.into_iter().take_while(|_| !stop())
        };
        let producer = |stored: StoredBatch<'_>| Some(header(&stored)?.batch?.producer_id);
        let idx = match target {
            _ if target.is_problem() => others().find(|&idx| self.index.has_problems(idx)),
            Target::Client => {
                others().find(|&idx| self.pass(idx).and_then(producer) == producer(origin))
            }
            Target::Packet(offset) => self.first_in_partition(&origin, stop, |header| {
                u64::try_from(header.last_offset).is_ok_and(|last| last >= offset)
            }),
            Target::Time(nanos) => self.first_in_partition(&origin, stop, |header| {
                header.max_timestamp >= Some(nanos / MILLISECOND)
            }),
            Target::TimeOfDay(nanos) => self.first_in_partition(&origin, stop, |header| {
                let latest = header.max_timestamp.filter(|&ms| ms >= 0);
                latest.is_some_and(|ms| ms % (DAY / MILLISECOND) >= nanos / MILLISECOND)
            }),
            _ => None,
        };
        Some((idx?, Side::Request))
    }

    fn explain_failed_seek(&self, target: Target, _: &dyn Fn() -> bool) -> String {
        let so_far = self.index.progress().map_or("", |_| " so far");
        match target {
            _ if target.is_problem() => format!("no further batch with a problem{so_far}"),
            Target::Client => format!("no further batch from this producer{so_far}"),
            Target::Packet(offset) => format!("no batch at or after offset {offset}{so_far}"),
            Target::TimeOfDay(_) | Target::Time(_) => {
                format!("no batch at or after that time{so_far}")
            }
            _ => "this key applies only to captures".to_owned(),
        }
    }

    fn find_matches(&self, idx: usize, side: Side, pattern: &Pattern, secrecy: Secrecy) -> Matches {
        if side == Side::Response {
            return Matches::default();
        }
        // Most batches do not match, which an uncompressed one shows without being decoded.
        let stored = self.pass(idx).filter(|stored| {
            let is_plain = header(stored).is_some_and(|it| it.attributes.codec_number() == 0);
            !is_plain || matches!(pattern, Pattern::Path(_)) || pattern.is_in(stored.bytes())
        });
        stored.map_or_default(|stored| pattern.find_in(stored.open(), secrecy))
    }

    /// Sorts the batches; they have no filters.
    fn run_query(
        &self,
        query: &Query,
        _: QueryResult,
        stop: &dyn Fn() -> bool,
        found: &mut dyn FnMut(QueryResult),
    ) -> Result<(), QueryError> {
        let (name, examined) = (query.sort.trim_start_matches('-'), self.index.len());
        let keyed = (0..examined).take_while(|_| !stop()).filter_map(|idx| {
            let key = batch_columns::sort_key(name, &self.pass(idx)?);
            Some((key, u32::try_from(idx).ok()?))
        });
        let mut keyed: Vec<_> = keyed.collect();
        if query.sort.starts_with('-') {
            keyed.sort_unstable_by_key(|&(key, idx)| (Reverse(key), idx))
        } else {
            keyed.sort_unstable()
        }
        if !stop() {
            found(QueryResult {
                members: Arc::new(keyed.into_iter().map(|(_, idx)| idx).collect()),
                examined,
                done: true,
            });
        }
        Ok(())
    }

    fn notes(&self, _: usize) -> PageText {
        let notes = &self.index.logs().notes;
        if notes.is_empty() {
            return PageText::plain("notes", "no notes");
        }
        let notes = Vec::from_iter(notes.iter().map(|note| escape_user_input(note)));
        PageText::plain("notes", &notes.join("\n"))
    }

    fn pasted(
        &self,
        request: &PasteRequest,
        _: TreeBudget<'static>,
    ) -> Result<Vec<DecodedMessage>, String> {
        decode_paste(Catalogue::current(), request, TreeBudget::WHOLE)
    }
}
