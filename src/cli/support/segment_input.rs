//! Detects whether the inputs are log segments, partition directories or a broker's log directory
//! rather than captures.

use std::{
    collections::BTreeSet,
    fs,
    io::ErrorKind,
    path::{Path, PathBuf},
};

use anyhow::{Context, anyhow};
use walkdir::WalkDir;

use super::{input, output::Output, progress};
use crate::analysis::model::escape_user_input;
use crate::cli::args::{DecodeArgs, ExchangeOptions, TopicArg};
use crate::files::matching_paths;
use crate::protocol::event::counted;
use crate::protocol::records::MAGIC_AT;
use crate::source::log_segment::{
    DirName, Logs, Segment, SegmentFile, is_redpanda_name, is_snapshot_name, segment_base_offset,
    topic_partition_of,
};
use crate::traffic::capture::{self, InputFiles, MappedFile, SNIFF_LEN, may_be_capture};

/// The search for log directories reaches segments such as `broker-1/var/kafka/orders-0/0.log`.
const MAX_SEGMENT_DEPTH: usize = 5;

/// Bounds that search, which only improves an error message.
const MAX_SEARCHED_FILES: usize = 100_000;

/// Prints the notes about `logs`, unless [`reject_options`] fails.
pub(in crate::cli) fn accept(
    logs: &Logs,
    options: &ExchangeOptions,
    output: &mut Output,
) -> anyhow::Result<()> {
    reject_options(logs, options)?;
    logs.notes.iter().for_each(|note| output.note(note));
    Ok(())
}

/// Fails if any of `options`, which apply only to captures, is given.
pub(in crate::cli) fn reject_options(logs: &Logs, options: &ExchangeOptions) -> anyhow::Result<()> {
    let Some(phrase) = options.applies_phrase() else {
        return Ok(());
    };
    let what = if Path::new(&logs.name).is_file() {
        " is a log segment"
    } else {
        ": the input is log segments"
    };
    let hint = if options.without(&ExchangeOptions::ROWS).is_empty() {
        ", and to `kafscope records` on segments"
    } else {
        ""
    };
    Err(anyhow!("{}{what}; {phrase} only to captures{hint}", logs.name))
}

/// Opens the inputs if they are logs. Fails if only some of them are.
pub(in crate::cli) fn open_logs(
    paths: &[PathBuf],
    topic: &TopicArg,
    output: &mut Output,
) -> anyhow::Result<Option<Logs>> {
    let topic = topic.name.as_deref();
    let mut found = Found::default();
    let (mut first_log, mut first_other) = (None, None);
    for path in paths {
        if found.add(path, topic)? {
            first_log = first_log.or(Some(path))
        } else {
            first_other = first_other.or(Some(path))
        }
    }
    let Some(first) = first_log else {
        return Ok(None);
    };
    if let Some(other) = first_other {
        if other.as_os_str() != "-" {
            fs::metadata(other).with_context(|| format!("cannot open {}", other.display()))?;
        }
        return Err(anyhow!(
            "{} is a log segment or directory and cannot be combined with {}, which is not",
            first.display(),
            other.display()
        ));
    }
    let files = InputFiles {
        auxiliary: found.files.iter().map(|file| file.path.clone()).collect(),
        ..InputFiles::default()
    };
    files.check_stdout()?;
    for file in &found.files {
        output.left_out.watch(file.content.limit_report());
    }
    let name = match paths.len() {
        1 => first.display().to_string(),
        n => format!("{} and {} more", first.display(), n - 1),
    };
    progress::working(None);
    Ok(Some(Logs { notes: found.notes, ..Logs::new(name, found.files, topic) }))
}

/// Whether [`open_logs`] takes `path` for a log, be it one that it rejects.
pub(super) fn is_log(path: &Path, topic: &TopicArg) -> bool {
    Found::default().add(path, topic.name.as_deref()).unwrap_or(true)
}

/// Fails if `--topic` was taken for the topic of batches, but the input has turned out to be traffic.
pub(in crate::cli) fn reject_topic(topic: &TopicArg) -> anyhow::Result<()> {
    match &topic.name {
        None => Ok(()),
        Some(name) => Err(anyhow!(
            "--topic does not apply to these messages; use --filter \
             '\"{name}\" in topics'"
        )),
    }
}

/// Fails if `path` is a segment of Redpanda, whose batches have a header of their own.
pub(in crate::cli) fn reject_redpanda(path: &Path) -> anyhow::Result<()> {
    let is_binary = || {
        let start = MappedFile::read_prefix(path, SNIFF_LEN);
        start.is_ok_and(|start| start.is_empty() || start.contains(&0) && !may_be_capture(&start))
    };
    if is_redpanda_name(path) && path.is_file() && is_binary() && open(path)?.is_none() {
        return Err(anyhow!(
            "{} is named like a Redpanda log segment, whose format is not Kafka's and is not \
             supported; capture a consumer of the topic instead",
            path.display()
        ));
    }
    Ok(())
}

/// Fails if there are log directories below `dir`. They are not read together, because they may
/// hold replicas of the same partitions.
fn reject_log_dirs(dir: &Path, entries: &[PathBuf]) -> anyhow::Result<()> {
    // `--follow` waits for an empty file to become a capture.
    let is_empty = |path: &PathBuf| path.metadata().is_ok_and(|file| file.len() == 0);
    if entries.iter().any(|path| path.is_file() && is_empty(path)) {
        return Ok(());
    }
    let below = WalkDir::new(dir).min_depth(3).max_depth(MAX_SEGMENT_DEPTH);
    let log_dirs: BTreeSet<String> = below
        .into_iter()
        .flatten()
        .take(MAX_SEARCHED_FILES)
        .filter(|file| has_segment_name(file.path()) && topic_partition_of(file.path()).is_some())
        .filter_map(|file| Some(file.path().ancestors().nth(2)?.display().to_string()))
        .collect();
    if log_dirs.is_empty() {
        return Ok(());
    }
    Err(anyhow!(
        "{} is not a log directory but contains some; choose one: {}",
        dir.display(),
        Vec::from_iter(log_dirs).join(", ")
    ))
}

/// The topic of the batches in a paste: from `--topic`, or else from the path of a segment.
pub(in crate::cli) fn paste_topic(args: &DecodeArgs) -> Option<String> {
    let path = &args.input;
    let is_named = has_segment_name(path) || is_snapshot_name(path);
    let is_segment = || is_named || open(path).is_ok_and(|file| file.is_some());
    let named = || topic_partition_of(path).filter(|_| is_segment());
    args.topic.name.clone().or_else(|| Some(named()?.topic))
}

/// The message for a batch number beyond the last of `len` batches.
pub(in crate::cli) fn batch_not_found(logs: &Logs, number: usize, len: usize) -> String {
    let name = escape_user_input(&logs.name);
    match len {
        0 => format!("{name}: batch {number} not found (there are no batches)"),
        _ => format!("{name}: batch {number} not found (valid range: 1 to {len})"),
    }
}

/// The files opened so far.
#[derive(Default)]
struct Found {
    files: Vec<SegmentFile>,
    notes: Vec<String>,
}

impl Found {
    /// Adds a file, directory or pattern. Returns whether it is a log.
    fn add(&mut self, path: &Path, topic: Option<&str>) -> anyhow::Result<bool> {
        if path.is_dir() {
            let entries = entries(path);
            let is_log = self.add_segments(path, &entries)?;
            if is_log || self.add_log_dir(path, &entries, topic)? {
                return Ok(true);
            }
            if !entries.iter().any(|path| is_capture(path)) {
                entries.iter().try_for_each(|path| reject_redpanda(path))?;
                reject_log_dirs(path, &entries)?;
            }
            return Ok(false);
        }
        if !path.exists() {
            let matches = path.to_str().and_then(|text| matching_paths(text).ok());
            let matches = matches.unwrap_or_default();
            let is_log = self.add_segments(path, &matches)?;
            return Ok(is_log || self.add_log_dir(path, &matches, topic)?);
        }
        let Some(content) = open(path)? else {
            return reject_redpanda(path).map(|()| false);
        };
        let path = path.to_owned();
        self.files.push(SegmentFile { path, content });
        Ok(true)
    }

    /// Adds the entries of `dir` that are named like segments, unless there is also a capture.
    fn add_segments(&mut self, dir: &Path, entries: &[PathBuf]) -> anyhow::Result<bool> {
        let files = entries.iter().filter(|path| path.is_file());
        let segments: Vec<&PathBuf> = files.filter(|path| has_segment_name(path)).collect();
        if segments.is_empty() || entries.iter().any(|path| is_capture(path)) {
            return Ok(false);
        }
        for path in segments {
            match MappedFile::open(path) {
                Ok(content) => self.files.push(SegmentFile { path: path.clone(), content }),
                // A running broker has deleted it since the directory was listed.
                Err(capture::Error::Open { source, .. })
                    if source.kind() == ErrorKind::NotFound => {}
                Err(error) => return Err(error.into()),
            }
        }
        let n_skipped = entries.iter().filter(|path| has_other_records(path)).count();
        if n_skipped > 0 {
            self.notes.push(format!(
                "{}: skipped {}; give the path of one to read it",
                dir.display(),
                counted(n_skipped, ".checkpoint, .deleted, .swap or .cleaned file")
            ));
        }
        Ok(true)
    }

    /// Adds the partition directories among the entries of `dir`, or only those of `topic`.
    fn add_log_dir(
        &mut self,
        dir: &Path,
        children: &[PathBuf],
        topic: Option<&str>,
    ) -> anyhow::Result<bool> {
        let named = children.iter().filter_map(|path| {
            let name = DirName::parse(path.file_name()?.to_str()?)?;
            let entries = entries(path);
            let has_segments = entries.iter().any(|path| has_segment_name(path));
            has_segments.then_some((name, path, entries))
        });
        let mut partitions: Vec<_> = named.collect();
        if partitions.is_empty() || children.iter().any(|path| is_capture(path)) {
            return Ok(false);
        }
        if let Some(topic) = topic {
            partitions.retain(|(name, ..)| name.topic == topic);
            if partitions.is_empty() {
                return Err(anyhow!("{} has no partition of {topic}", dir.display()));
            }
        }
        partitions.sort();
        for (_, path, entries) in partitions {
            if !self.add_segments(path, &entries)? {
                let name = path.display();
                let note = format!("skipped {name}: it contains a capture; name its segments");
                self.notes.push(note);
            }
        }
        Ok(true)
    }
}

/// The entries of a directory. An unreadable one is reported when it is searched for captures.
fn entries(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    entries.map(|entry| entry.path()).collect()
}

fn is_capture(path: &Path) -> bool {
    path.is_file()
        && MappedFile::read_prefix(path, SNIFF_LEN).is_ok_and(|start| may_be_capture(&start))
}

/// Whether a file is named as holding batches that are not part of the partition's log.
fn has_other_records(path: &Path) -> bool {
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("checkpoint") => true,
        Some("deleted" | "swap" | "cleaned") => has_segment_name(&path.with_extension("")),
        _ => false,
    }
}

/// Opens `path` if it is a log segment. Pipes never are, since checking would consume them.
///
/// # Errors
/// Fails if a compressed segment cannot be decompressed.
fn open(path: &Path) -> anyhow::Result<Option<MappedFile>> {
    if !path.is_file() {
        return Ok(None);
    }
    let Ok(start) = MappedFile::read_prefix(path, SNIFF_LEN) else {
        return Ok(None);
    };
    // The active segment is empty until the first batch is appended.
    if (start.is_empty() && !has_segment_name(path)) || may_be_capture(&start) {
        return Ok(None);
    }
    let is_compressed = input::is_compressed(path);
    let may_be_batch = start.get(MAGIC_AT).is_some_and(|&magic| magic <= 2);
    // Avoid decompressing an entire file that cannot be a segment.
    if is_compressed && !may_be_batch && !has_segment_name(path) {
        return Ok(None);
    }
    let file = match MappedFile::open(path) {
        Ok(file) => file,
        Err(error) if is_compressed => return Err(error.into()),
        Err(_) => return Ok(None),
    };
    let is_named = has_segment_name(path) || (is_snapshot_name(path) && may_be_batch);
    Ok((start.is_empty() || Segment::is_segment(file.bytes(), is_named)).then_some(file))
}

fn has_segment_name(path: &Path) -> bool {
    segment_base_offset(path).is_some()
}
