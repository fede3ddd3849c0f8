//! Checkpoints of a merge, from which a later reader can resume. The periods in which the merge
//! ignored an idle file are recorded too, so that packets get the same numbers on every pass.

use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::{Mutex, MutexGuard};

use crate::traffic::capture::FileOffset;

/// Packets between checkpoints. Seeking reads at most this many headers, which takes a few
/// microseconds. Checkpoints cost a fifth of a byte per packet and open file.
pub(super) const CHECKPOINT_INTERVAL: u64 = 256;

/// The state of a merge just before a packet.
#[derive(Clone, Debug)]
pub(super) struct Checkpoint {
    /// Number of that packet.
    pub(super) number: u64,
    /// Packets numbered before it.
    pub(super) counted: u64,
    /// The open files.
    pub(super) files: Box<[FilePosition]>,
    /// The first unopened file.
    pub(super) next_file: usize,
}

/// The next packet of an open file.
#[derive(Clone, Copy, Debug)]
pub(super) struct FilePosition {
    pub(super) header: FileOffset,
    pub(super) number_in_file: u64,
    pub(super) time: i64,
    /// Number within the file of the last packet that was numbered. Any packets in between are
    /// unreadable.
    pub(super) counted: u64,
}

/// A period in which the merge continued without an idle file.
#[derive(Clone, Copy, Debug)]
struct Hold {
    file: usize,
    /// Packets numbered when the period began and ended; `to` is `None` while it lasts.
    from: u64,
    to: Option<u64>,
}

/// The checkpoints recorded by the first pass, in order.
#[derive(Debug, Default)]
pub(crate) struct Checkpoints {
    checkpoints: Mutex<Vec<Checkpoint>>,
    holds: Mutex<Vec<Hold>>,
    /// Whether `holds` is non-empty, which happens only for followed files.
    holds_any: AtomicBool,
}

impl Checkpoints {
    /// Adds a checkpoint unless an earlier pass already has.
    pub(super) fn add(&self, checkpoint: Checkpoint) {
        let mut checkpoints = self.checkpoints();
        if checkpoints.last().is_none_or(|last| last.number < checkpoint.number) {
            checkpoints.push(checkpoint);
        }
    }

    /// The last checkpoint at or before packet `number`.
    pub(super) fn before(&self, number: u64) -> Option<Checkpoint> {
        let checkpoints = self.checkpoints();
        let after = checkpoints.partition_point(|checkpoint| checkpoint.number <= number);
        checkpoints.get(after.checked_sub(1)?).cloned()
    }

    /// Forgets what precedes the checkpoint at packet `number`. Returns the positions in the files
    /// that are open there, and the number of files that have been opened.
    pub(crate) fn discard_before(&self, number: u64) -> (Vec<FileOffset>, usize) {
        let Some(first) = self.before(number) else {
            return (Vec::new(), 0);
        };
        self.checkpoints().retain(|it| it.number >= first.number);
        self.holds().retain(|hold| hold.to.is_none_or(|to| to > first.counted));
        let starts = first.files.iter().map(|file| file.header);
        (starts.collect(), first.next_file)
    }

    fn checkpoints(&self) -> MutexGuard<'_, Vec<Checkpoint>> {
        self.checkpoints.lock()
    }

    /// Records that the merge continues without `file` after packet `number`.
    pub(super) fn hold(&self, file: usize, number: u64) {
        self.holds().push(Hold { file, from: number, to: None });
        self.holds_any.store(true, Ordering::Release);
    }

    /// Records that `file` rejoins the merge after packet `number`.
    pub(super) fn release(&self, file: usize, number: u64) {
        let mut holds = self.holds();
        let open = |hold: &&mut Hold| hold.file == file && hold.to.is_none();
        if let Some(hold) = holds.iter_mut().rev().find(open) {
            hold.to = Some(number);
        }
    }

    /// Whether the merge continues without `file` after packet `number`.
    pub(super) fn is_held(&self, file: usize, number: u64) -> bool {
        self.holds_any.load(Ordering::Acquire)
            && self.holds().iter().rev().any(|hold| {
                hold.file == file && hold.from <= number && hold.to.is_none_or(|to| number < to)
            })
    }

    fn holds(&self) -> MutexGuard<'_, Vec<Hold>> {
        self.holds.lock()
    }
}
