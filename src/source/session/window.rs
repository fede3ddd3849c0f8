//! Keeps the memory and temporary space of live input flat, by discarding its oldest traffic.
//!
//! The indexer leaves a mark every few megabytes. Once enough has been indexed after a mark, the
//! traffic before it is *due*. A command that prints rows releases it when it has printed them, and
//! until then the input waits. For a screen, nothing waits.
//!
//! A slow response matters most, so an exchange that awaits one outlives its packets, with a copy of
//! its request.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;

use super::index::IndexMark;
use super::indexer::Indexer;
use super::{Index, Message, ReassembledMessage, Session};
use crate::traffic::capture::{FileOffset, Horizon, WindowSize};

/// All copies of messages that start before the window.
const MAX_COPIED_BYTES: usize = 32 << 20;

/// Exchange numbers have 32 bits, and one batch must still fit.
const MAX_EXCHANGES: usize = u32::MAX as usize - (1 << 24);

/// A point up to which traffic can be discarded.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Due {
    packet: u64,
    /// The exchanges up to this number precede it.
    pub(crate) n_exchanges: usize,
}

/// What the indexing thread shares with the readers of a session.
#[derive(Debug, Default)]
pub(super) struct SharedWindow {
    due: Mutex<Due>,
    /// The packet before which traffic may be discarded.
    released: AtomicU64,
    /// Cloned by readers for whom nothing may be discarded.
    holds: Arc<()>,
    /// By location and sequence number.
    copies: Mutex<HashMap<(FileOffset, u32), ReassembledMessage>>,
    n_unfinished_bytes: AtomicU64,
}

/// The state of the indexing thread.
#[derive(Debug, Default)]
pub(super) struct Marks(VecDeque<Mark>);

#[derive(Debug)]
struct Mark {
    horizon: Horizon,
    bytes_read: u64,
    index: IndexMark,
    /// The connections that finished since the previous mark.
    finished: Vec<u32>,
}

impl Horizon {
    /// Whether all packets of `message` are at or after this one.
    pub(super) fn precedes(&self, message: &Message) -> bool {
        message.packet >= self.packet
            && match (message.place.number(), self.record.number()) {
                _ if message.place.is_derived() => true,
                (Some(first), _) => first >= self.packet,
                (None, None) => message.place >= self.record,
                (None, Some(_)) => true,
            }
    }
}

impl Session {
    /// The traffic that should be discarded next. Ask before looking at the index.
    pub(crate) fn due(&self) -> Due {
        *self.window.due.lock()
    }

    /// Lets the indexer discard that traffic.
    pub(crate) fn release(&self, due: Due) {
        self.window.released.fetch_max(due.packet, Ordering::Relaxed);
    }

    /// Lets the indexer discard all traffic as soon as it is due.
    pub(crate) fn release_always(&self) {
        self.window.released.store(u64::MAX, Ordering::Relaxed);
    }

    /// Discards nothing until the result is dropped. The input waits if the window fills up.
    pub(crate) fn hold(&self) -> impl Sized + use<> {
        let hold = Arc::clone(&self.window.holds);
        // The indexer may have been discarding.
        drop(self.index());
        hold
    }

    /// Says if messages lost their first bytes because they took longer than the window.
    pub(crate) fn window_warning(&self) -> Option<String> {
        let n_bytes = self.window.n_unfinished_bytes.load(Ordering::Relaxed);
        (n_bytes > 0).then(|| {
            format!(
                "{n_bytes} bytes left the window before their messages were complete, and count as \
                 not captured; raise --window"
            )
        })
    }

    /// Whether the bytes of `message` cannot be overwritten while they are borrowed. A command that
    /// releases traffic itself reads with the index locked, which excludes discarding.
    pub(super) fn may_borrow(&self, message: &Message) -> bool {
        self.capture.window().is_none()
            || self.window.released.load(Ordering::Relaxed) != u64::MAX
                && self.capture.horizon().precedes(message)
    }

    /// A message that starts before the window. Without a copy, all of it is missing.
    pub(super) fn discarded_bytes(&self, message: &Message) -> ReassembledMessage {
        let copies = self.window.copies.lock();
        let copy = copies.get(&(message.place, message.seq)).cloned();
        copy.unwrap_or_else(|| ReassembledMessage::missing(message))
    }

    /// Leaves a mark at `horizon`, if there is one, and discards what is due and released.
    pub(super) fn slide_window(
        &self,
        (marks, indexer): (&mut Marks, &mut Indexer<'_, '_>),
        size: WindowSize,
        horizon: Option<Horizon>,
    ) {
        let (Marks(marks), bytes_read) = (marks, self.bytes_read.load(Ordering::Relaxed));
        let index = &mut *self.index_mut();
        if index.len() > MAX_EXCHANGES {
            let cause = "exchange numbers end at 2^32; start again";
            self.capture.limit_report().record("the input", &cause);
            self.stop();
        }
        marks.extend(horizon.map(|horizon| Mark {
            horizon: Horizon { n_derived: self.capture.n_derived(), ..horizon },
            bytes_read,
            index: index.mark(),
            finished: indexer.take_finished(),
        }));
        let n_due = marks.partition_point(|it| it.bytes_read + size.history_len() <= bytes_read);
        if let Some(mark) = marks.range(..n_due).next_back()
            && mark.horizon.packet > self.due().packet
        {
            // The rows that a reader is told to release are complete.
            indexer.flush(index);
            *self.window.due.lock() =
                Due { packet: mark.horizon.packet, n_exchanges: mark.index.n_exchanges };
        }
        if !self.capture.free_discarded() || Arc::strong_count(&self.window.holds) > 1 {
            return;
        }
        let released = self.window.released.load(Ordering::Relaxed);
        let n_released = marks.partition_point(|mark| mark.horizon.packet <= released);
        let passed = marks.drain(..n_due.min(n_released)).reduce(|mut earlier, mut mark| {
            mark.finished.append(&mut earlier.finished);
            mark
        });
        let Some(mut mark) = passed else {
            return;
        };
        mark.finished.sort_unstable();
        indexer.finish_aborted_before(mark.horizon.packet, index);
        // Pending summaries borrow from the capture.
        indexer.flush(index);
        self.keep_software(index, mark.index.n_exchanges);
        index.discard(mark.index, mark.horizon.packet, &mark.finished);
        self.copy_messages_before(&mark.horizon, index);
        let n_unfinished = indexer.discard(mark.horizon.packet, &mark.finished, index);
        self.window.n_unfinished_bytes.fetch_add(n_unfinished, Ordering::Relaxed);
        self.decrypted.discard_before(FileOffset::derived(mark.horizon.n_derived));
        self.capture.discard_before(mark.horizon);
        self.capture.free_discarded();
    }

    /// Keeps copies of the indexed messages that start before `horizon`, newest first.
    fn copy_messages_before(&self, horizon: &Horizon, index: &Index) {
        let exchanges = index.overdue().chain(index.exchanges());
        let messages = exchanges.flat_map(|it| it.request.into_iter().chain(it.response));
        let early = Vec::from_iter(messages.filter(|message| !horizon.precedes(message)));
        let previous = self.capture.horizon();
        let (mut copies, mut n_left) = (self.window.copies.lock(), MAX_COPIED_BYTES);
        let mut older = std::mem::take(&mut *copies);
        for message in early.iter().rev() {
            let Some(rest) = n_left.checked_sub(message.size as usize) else {
                continue;
            };
            let key = (message.place, message.seq);
            let copy = if previous.precedes(message) {
                Some(self.reassemble(message))
            } else {
                older.remove(&key)
            };
            copies.extend(copy.map(|copy| (key, copy)));
            n_left = rest;
        }
    }
}
