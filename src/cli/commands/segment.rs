//! `list`, `show` and `stats` for log segments, where batches take the place of exchanges.

use std::{fmt::Write, ops::RangeInclusive, path::Path};

use crate::{
    cli::{
        Outcome,
        args::{ListArgs, ShowArgs, StatsArgs},
        support::{output::Output, screen},
    },
    log_segment::{Batch, Segment},
    model::{DecodedAs, JsonLine, escape_str, json_problems},
    render::{batch_head, batch_json, batch_row, message, segment_json, segment_text},
    session::MappedFile,
    stats::segment_stats,
    tree::Secrecy,
};

/// Prints one line per batch.
pub(super) fn list(
    args: &ListArgs,
    path: &Path,
    file: &MappedFile,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = escape_str(&path.display().to_string());
    if !args.json {
        output.line(batch_head())?;
    }
    let mut segment = Segment::new(file);
    for batch in segment.by_ref() {
        if !args.json {
            output.line(batch_row(&batch))?;
            continue;
        }
        let mut line = batch_json(&name, &batch);
        if batch.problems > 0 {
            line.insert("problems".into(), json_problems(&batch.open(file)));
        }
        output.json(&line)?;
    }
    note_preallocated(&name, &segment, output);
    Ok(Outcome::Success)
}

/// Prints the batches with the given numbers.
pub(super) fn show(
    args: &ShowArgs,
    path: &Path,
    file: &MappedFile,
    numbers: &[RangeInclusive<usize>],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = escape_str(&path.display().to_string());
    let mut outcome = Outcome::Success;
    let mut segment = Segment::new(file);
    for range in numbers {
        for number in range.clone() {
            if number as u64 <= segment.n() {
                segment = Segment::new(file);
            }
            let is_wanted = |batch: &Batch| batch.n == number as u64;
            match std::iter::from_fn(|| segment.next_unvalidated()).find(is_wanted) {
                Some(batch) => print_batch(args, &name, file, &batch, output)?,
                None => {
                    let len = segment.n();
                    output.note(&format!(
                        "{name}: batch {number} not found (valid range: 1 to {len})"
                    ));
                    outcome = Outcome::Failure;
                    // The rest of the range is out of bounds too.
                    break;
                }
            }
        }
    }
    Ok(outcome)
}

fn print_batch(
    args: &ShowArgs,
    name: &str,
    file: &MappedFile,
    batch: &Batch,
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut tree = batch.open(file);
    if args.show_secrets {
        tree.set_secrecy(Secrecy::Show);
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

/// Prints totals for the segment.
pub(super) fn stats(
    args: &StatsArgs,
    path: &Path,
    file: &MappedFile,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = escape_str(&path.display().to_string());
    let stats = segment_stats(file);
    if args.json {
        output.json(&segment_json(&name, &stats))?;
        return Ok(Outcome::Success);
    }
    let palette = output.palette();
    output.stream(|out| segment_text(out, &stats, palette))?;
    Ok(Outcome::Success)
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
