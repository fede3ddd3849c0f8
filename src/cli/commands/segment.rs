//! `list`, `show` and `stats` for log segments, where batches take the place of exchanges.

use std::{fmt::Write, ops::RangeInclusive, path::Path};

use crate::analysis::model::{DecodedAs, JsonLine, escape_user_input};
use crate::analysis::stats::partition_stats;
use crate::cli::{
    Outcome,
    args::{ListArgs, ShowArgs, StatsArgs},
    support::{exact_bytes::ExactBytes, output::Output, screen, segment_input},
};
use crate::message::tree::Secrecy;
use crate::output::render::{
    batch_head, batch_row, merged, message, partition_json, partitions_text, segment_json,
    stored_batch_json,
};
use crate::source::log_segment::{Logs, Segment, StoredBatch};

/// Prints one line per batch and, if there are several files, the name of each before its batches.
pub(super) fn list(args: &ListArgs, logs: &Logs, output: &mut Output) -> anyhow::Result<Outcome> {
    if !args.json {
        output.line(batch_head())?;
    }
    let title = output.palette().title();
    let mut n = 0;
    for partition in &logs.partitions {
        for file in &partition.files {
            let name = name_of(&file.path);
            if !args.json && logs.has_several_files() {
                output.line(format_args!("{title}{name}:{title:#}"))?;
            }
            let mut segment = Segment::new(&file.content);
            for mut batch in segment.by_ref() {
                n += 1;
                batch.n = n;
                if args.json {
                    output.json(&stored_batch_json(&StoredBatch { partition, file, batch }))?;
                } else {
                    output.line(batch_row(&batch))?;
                }
            }
            note_preallocated(&name, &segment, output);
        }
    }
    Ok(Outcome::Success)
}

/// Prints the batches with the given numbers.
pub(super) fn show(
    args: &ShowArgs,
    exact_bytes: Option<&ExactBytes>,
    logs: &Logs,
    numbers: &[RangeInclusive<usize>],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let mut outcome = Outcome::Success;
    let (mut batches, mut n_read) = (logs.batches(), 0);
    for range in numbers {
        for number in range.clone() {
            if number <= n_read {
                (batches, n_read) = (logs.batches(), 0);
            }
            let found = batches.find(|_| {
                n_read += 1;
                n_read == number
            });
            let Some(stored) = found else {
                output.note(&segment_input::batch_not_found(logs, number, n_read));
                outcome = Outcome::Failure;
                // The rest of the range is out of bounds too.
                break;
            };
            print_batch(args, exact_bytes, &stored, output)?;
        }
    }
    Ok(outcome)
}

fn print_batch(
    args: &ShowArgs,
    exact_bytes: Option<&ExactBytes>,
    stored: &StoredBatch<'_>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let (batch, name) = (&stored.batch, name_of(&stored.file.path));
    let mut tree = stored.open().with_payloads();
    if let Some(number) = args.reading {
        tree.choose_reading(usize::from(number) - 1);
    }
    if args.strict {
        tree.show_strict();
    }
    if args.show_secrets {
        tree.set_secrecy(Secrecy::Show);
    }
    if let Some(exact_bytes) = exact_bytes {
        return Ok(exact_bytes.batch(output.raw(), batch.n, &tree)?);
    }
    if args.json {
        output.json(&JsonLine {
            shows_tree: args.tree,
            ..JsonLine::new(&tree, &DecodedAs::Records)
        })?;
        return Ok(());
    }
    let palette = output.palette();
    let title = palette.title();
    output.line(format_args!(
        "{title}batch {}: {} bytes at {} of {name}{title:#}",
        batch.n, batch.len, batch.at
    ))?;
    let cut = screen::truncation(args.wide);
    output.stream(|out| {
        out.write_char('\n')?;
        message(out, &tree, args.only.into(), cut, palette, |_| None)?;
        out.write_char('\n')
    })?;
    Ok(())
}

/// Prints totals for each partition.
pub(super) fn stats(args: &StatsArgs, logs: &Logs, output: &mut Output) -> anyhow::Result<Outcome> {
    let partitions = logs.partitions.iter();
    let partitions = partitions.map(|partition| (partition, partition_stats(partition)));
    if !args.json {
        let (partitions, palette) = (partitions.collect::<Vec<_>>(), output.palette());
        output.stream(|out| partitions_text(out, &partitions, palette))?;
        return Ok(Outcome::Success);
    }
    for (partition, stats) in partitions {
        let line = segment_json(&name_of(partition.path()), &stats);
        output.json(&merged(line, partition_json(partition)))?;
    }
    Ok(Outcome::Success)
}

fn name_of(path: &Path) -> String {
    escape_user_input(&path.display().to_string())
}

/// Reports preallocated space after the last batch.
fn note_preallocated(name: &str, segment: &Segment<'_>, output: &mut Output) {
    match segment.preallocated() {
        0 => {}
        len => output.note(&format!(
            "{name}: {len} zero bytes from offset {} are preallocated space, not batches",
            segment.at()
        )),
    }
}
