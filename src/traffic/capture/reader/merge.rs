//! Merges the packets of several files by time.
//!
//! Inputs are sorted by their first packet. A file is opened when the merge reaches that time or
//! runs out of other packets, so only overlapping files are open together. Each file is read in its
//! own order, and the earlier input wins a tie. Packets are numbered as they would be in a merged
//! file.
//!
//! A followed file without new packets blocks the others only briefly. The merge then continues
//! without it until it grows, so its packets may arrive out of order.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;
use std::time::{Duration, Instant};

use super::checkpoints::{CHECKPOINT_INTERVAL, Checkpoint, FilePosition};
use super::file::{BatchBounds, FileReader};
use crate::traffic::capture::{Capture, FileOffset, Note, Packet, Step};

/// How long an idle file may block the others. With enough traffic, capture tools write a packet
/// within a second.
const MAX_IDLE_WAIT: Duration = Duration::from_secs(1);

/// A position in several files.
#[derive(Debug, Default)]
pub(super) struct Merge {
    /// The file of the last packet.
    current: Option<OpenFile>,
    /// The other open files, earliest packet first.
    others: BinaryHeap<Reverse<OpenFile>>,
    /// Idle files that the merge is not waiting for.
    held: Vec<OpenFile>,
    /// The file being waited for, and since when.
    waiting: Option<(usize, Instant)>,
    /// The first unopened file.
    next_file: usize,
    /// Packets numbered so far.
    number: u64,
    /// The packet number at which the next checkpoint is due.
    next_checkpoint: u64,
    /// Total size of the finished files.
    finished_bytes: u64,
}

/// A partly read file.
#[derive(Debug)]
struct OpenFile {
    reader: FileReader,
    /// Time of the next packet if it has been peeked at, otherwise of the last one.
    time: i64,
    /// Number within the file of the last packet that was numbered.
    counted: u64,
}

impl Merge {
    /// Starts at packet `number`, which an earlier reader has returned.
    pub(super) fn at(capture: &Capture, number: u64) -> Merge {
        let mut merge = Merge::default();
        if let Some(checkpoint) = capture.checkpoints().before(number) {
            merge.number = checkpoint.counted;
            merge.next_file = checkpoint.next_file;
            for file_position in &checkpoint.files {
                if let Some(source) = capture.source(file_position.header.file()) {
                    // A file that had no data yet starts at its file header.
                    let reader = match file_position.header.offset() {
                        0 => FileReader::new(file_position.header.file()),
                        _ => FileReader::at(
                            source,
                            file_position.header,
                            file_position.number_in_file,
                            file_position.time,
                        ),
                    };
                    merge.others.push(Reverse(OpenFile {
                        reader,
                        time: file_position.time,
                        counted: file_position.counted,
                    }));
                }
            }
        }
        // Only readers that start at the beginning record checkpoints.
        merge.next_checkpoint = u64::MAX;
        let mut notes = Vec::new();
        while merge.number + 1 < number {
            let Step::Packet(packet) = merge.next(capture, &mut notes) else {
                break;
            };
            if packet.number >= number {
                // Unreadable packets took the preceding numbers.
                merge.rewind(&packet);
                break;
            }
        }
        merge
    }

    /// Reads the next packet.
    pub(super) fn next<'a>(&mut self, capture: &'a Capture, notes: &mut Vec<Note>) -> Step<'a> {
        loop {
            self.resume_held_files(capture);
            let next = self
                .current
                .take()
                .or_else(|| Some(self.others.pop()?.0))
                .or_else(|| self.open(capture));
            let Some(mut open_file) = next else {
                return if capture.is_following() { Step::Pending } else { Step::End };
            };
            let file = open_file.reader.file();
            let Some(source) = capture.source(file) else {
                continue;
            };
            if capture.checkpoints().is_held(file, self.number) {
                self.held.push(open_file);
                continue;
            }
            let step = open_file.reader.next(source);
            notes.append(&mut open_file.reader.take_notes());
            let packet = match step {
                Step::Packet(packet) => packet,
                Step::Pending if self.has_timed_out(capture, file) => {
                    capture.checkpoints().hold(file, self.number);
                    self.held.push(open_file);
                    continue;
                }
                Step::Pending => {
                    self.current = Some(open_file);
                    return Step::Pending;
                }
                Step::End => {
                    self.number += open_file.reader.number() - 1 - open_file.counted;
                    self.finished_bytes += open_file.reader.bytes_read();
                    continue;
                }
            };
            open_file.time = packet.time;
            let opens = self.next_file < capture.n_sources()
                && match capture.first_time(self.next_file) {
                    Some(first) => first <= packet.time,
                    // The time of its first packet is not known yet.
                    None => capture.is_following() && self.is_first_pass(),
                };
            let is_late = |Reverse(other): &Reverse<OpenFile>| *other < open_file;
            if opens || self.others.peek().is_some_and(is_late) {
                open_file.reader.rewind(&packet);
                self.others.push(Reverse(open_file));
                self.current = if opens { self.open(capture) } else { None };
                continue;
            }
            return Step::Packet(self.emit(capture, open_file, packet));
        }
    }

    /// The current file, and how far it can be read without consulting the others. Must be followed
    /// by [`Merge::end_batch`].
    pub(super) fn begin_batch(
        &mut self,
        capture: &Capture,
    ) -> Option<(&mut FileReader, BatchBounds)> {
        // Overlapping files alternate too often for batches to pay.
        if capture.is_following() || !self.others.is_empty() {
            return None;
        }
        let open_file = self.current.as_mut()?;
        let bounds = BatchBounds {
            before: capture.first_time(self.next_file).unwrap_or(i64::MAX),
            max_packets: self.next_checkpoint.saturating_sub(self.number + 1),
            other_packets: Some(self.number - open_file.counted),
            other_bytes: self.finished_bytes,
        };
        (open_file.reader.number() == open_file.counted + 1)
            .then_some((&mut open_file.reader, bounds))
    }

    /// Accounts for the packets that were read in a batch.
    pub(super) fn end_batch(&mut self) {
        if let Some(open_file) = &mut self.current {
            let n_taken = open_file.reader.number() - 1 - open_file.counted;
            self.number += n_taken;
            open_file.counted += n_taken;
            open_file.time = open_file.reader.last_time();
        }
    }

    /// Returns held files to the merge once they have grown.
    fn resume_held_files(&mut self, capture: &Capture) {
        let checkpoints = capture.checkpoints();
        for mut open_file in std::mem::take(&mut self.held) {
            let file = open_file.reader.file();
            let Some(source) = capture.source(file) else {
                continue;
            };
            // Later readers replay the decisions of the first.
            if checkpoints.is_held(file, self.number) && self.is_first_pass() {
                match open_file.reader.next(source) {
                    Step::Pending => {}
                    Step::End => checkpoints.release(file, self.number),
                    Step::Packet(packet) => {
                        open_file.time = packet.time;
                        open_file.reader.rewind(&packet);
                        checkpoints.release(file, self.number);
                    }
                }
            }
            if checkpoints.is_held(file, self.number) {
                self.held.push(open_file)
            } else {
                self.others.push(Reverse(open_file))
            }
        }
    }

    /// Whether `file` has blocked the others for long enough.
    fn has_timed_out(&mut self, capture: &Capture, file: usize) -> bool {
        let has_others = !self.others.is_empty() || self.next_file < capture.n_sources();
        if !(capture.is_following() && self.is_first_pass() && has_others) {
            return false;
        }
        let since = match self.waiting {
            Some((waiting, since)) if waiting == file => since,
            _ => Instant::now(),
        };
        // The waits for the files of a fast rotation must not add up.
        let idle_time = capture.source(file).map_or_default(|source| source.idle_time());
        // A rotated file is freed only after it has ended, so reading on could exhaust the space.
        let must_end_first = !idle_time.is_zero() && capture.scheduler.is_short_of_space();
        let timed_out = !must_end_first && since.elapsed().max(idle_time) >= MAX_IDLE_WAIT;
        self.waiting = (!timed_out).then_some((file, since));
        timed_out
    }

    /// Whether this is the first pass, which fixes the order of the packets.
    fn is_first_pass(&self) -> bool {
        self.next_checkpoint != u64::MAX
    }

    fn open(&mut self, capture: &Capture) -> Option<OpenFile> {
        let file = self.next_file;
        (file < capture.n_sources()).then(|| {
            self.next_file += 1;
            OpenFile { reader: FileReader::new(file), time: i64::MIN, counted: 0 }
        })
    }

    /// Numbers the packet that is next in time.
    fn emit<'a>(
        &mut self,
        capture: &Capture,
        mut open_file: OpenFile,
        packet: Packet<'a>,
    ) -> Packet<'a> {
        let number = self.number + packet.number_in_file - open_file.counted;
        if number >= self.next_checkpoint {
            let others = self.others.iter().map(|Reverse(other)| other);
            let others = others.chain(&self.held).map(OpenFile::file_position);
            let first = FilePosition {
                header: packet.header,
                number_in_file: packet.number_in_file,
                ..open_file.file_position()
            };
            capture.checkpoints().add(Checkpoint {
                number,
                counted: self.number,
                files: std::iter::once(first).chain(others).collect(),
                next_file: self.next_file,
            });
            self.next_checkpoint = number + CHECKPOINT_INTERVAL;
        }
        self.number = number;
        self.waiting = None;
        open_file.counted = packet.number_in_file;
        self.current = Some(open_file);
        Packet { number, record: FileOffset::numbered(number), ..packet }
    }

    /// Adds a checkpoint before the next packet, and returns the number of that.
    pub(super) fn add_checkpoint(&self, capture: &Capture) -> u64 {
        capture.checkpoints().add(Checkpoint {
            number: self.number + 1,
            counted: self.number,
            files: self.open_files().map(OpenFile::file_position).collect(),
            next_file: self.next_file,
        });
        self.number + 1
    }

    fn open_files(&self) -> impl Iterator<Item = &OpenFile> {
        let others = self.others.iter().map(|Reverse(other)| other);
        self.current.iter().chain(others).chain(&self.held)
    }

    /// Undoes the last [`Merge::emit`].
    fn rewind(&mut self, packet: &Packet<'_>) {
        if let Some(open_file) = &mut self.current {
            open_file.reader.rewind(packet);
            open_file.counted -= 1;
            self.number -= 1;
        }
    }

    /// The file that returned [`Step::Pending`].
    pub(super) fn pending_file(&self) -> usize {
        let open_file = self.current.as_ref();
        open_file.map_or(self.next_file, |open_file| open_file.reader.file())
    }

    /// Number of input bytes consumed.
    pub(super) fn bytes_read(&self) -> u64 {
        let open = self.open_files().map(|it| it.reader.bytes_read());
        self.finished_bytes + open.sum::<u64>()
    }
}

impl OpenFile {
    fn key(&self) -> (i64, usize) {
        (self.time, self.reader.file())
    }

    fn file_position(&self) -> FilePosition {
        FilePosition {
            header: self.reader.position(),
            number_in_file: self.reader.number(),
            time: self.time,
            counted: self.counted,
        }
    }
}

impl PartialEq for OpenFile {
    fn eq(&self, other: &OpenFile) -> bool {
        self.key() == other.key()
    }
}

impl Eq for OpenFile {}

impl PartialOrd for OpenFile {
    fn partial_cmp(&self, other: &OpenFile) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for OpenFile {
    fn cmp(&self, other: &OpenFile) -> Ordering {
        self.key().cmp(&other.key())
    }
}
