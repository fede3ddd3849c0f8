//! Exports batches of log segments, one at a time.

use std::{io::Write, ops::RangeInclusive};

use anyhow::anyhow;

use super::{
    document::{Document, Markup},
    print_redaction, source_name,
    writer::{Outline, omitted_note},
};
use crate::analysis::model::{DecodedAs, JsonLine};
use crate::cli::{
    Outcome,
    args::{ExportArgs, ExportFormat},
    support::{output::Output, segment_input},
};
use crate::message::redact::{Identification, RedactionReport, redact};
use crate::message::tree::{Secrecy, Tree};
use crate::output::render::{
    Fact, MessageSection,
    html::{Budget, Demand, ProblemSummary},
    write_json,
};
use crate::source::log_segment::{Logs, StoredBatch};

/// Exports the batches with numbers in `ranges`, or all of them.
pub(super) fn run(
    args: &ExportArgs,
    logs: &Logs,
    ranges: &[RangeInclusive<usize>],
    format: ExportFormat,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let markup = Markup::for_format(format);
    if markup.is_none() && format != ExportFormat::Json {
        return Err(anyhow!(
            "{} is not a packet capture; only captures can be exported as CSV, Parquet or \
             packets. For a table of stored records, use the records command",
            logs.name
        ));
    }
    if let Some(last) = ranges.iter().map(|range| *range.end()).max() {
        let len = logs.batches().take(last).count();
        if len < last {
            return Err(anyhow!(segment_input::batch_not_found(logs, last, len)));
        }
    }
    let selected = || {
        let end = ranges.iter().map(|range| *range.end()).max();
        let batches = logs.batches().take(end.unwrap_or(usize::MAX));
        let with_previous =
            batches.scan(None, |previous, stored| Some((stored, previous.replace(stored))));
        with_previous.filter(|(stored, _)| {
            let n = stored.batch.n as usize;
            ranges.is_empty() || ranges.iter().any(|range| range.contains(&n))
        })
    };
    let limit = args.message_limit(format);
    let n_selected = selected().count();
    let omitted = omitted_note("", "batches", n_selected, limit);
    let mut report = RedactionReport::default();
    let trees = selected().take(limit);
    let trees =
        trees.map(|(stored, previous)| (stored, open(args, &stored, previous, &mut report)));
    if let Some(markup) = markup {
        let previews = || {
            selected().take(limit).map(|(stored, previous)| {
                (stored, open(args, &stored, previous, &mut RedactionReport::default()))
            })
        };
        let demands = previews().map(|(_, tree)| Demand::of(&tree, false));
        let problems = |limit| {
            let mut problems = ProblemSummary::default();
            for (stored, tree) in previews() {
                problems.add(&section(args, &stored, &tree), Some(limit));
            }
            problems
        };
        let summary = |document: &mut Document<'_>, budget: Budget| {
            document.problem_summary(|| problems(budget.limit(false)))
        };
        let source = source_name(&logs.paths().collect::<Vec<_>>());
        let add = |document: &mut Document<'_>, (stored, tree), budget: Budget| {
            document.message(&section(args, &stored, &tree), 2, budget.limit(false), &[])
        };
        let outline = Outline {
            title: markup.title(n_selected, "batch", &source),
            facts: vec![Fact::new("From", &source)],
            overview: if n_selected > 1 { Some(&summary) } else { None },
            omitted,
            ..Outline::default()
        };
        outline.write(args, markup, demands, trees, add, output)?;
    } else {
        let mut target = args.target(output)?;
        for (_, tree) in trees {
            let line =
                JsonLine { shows_tree: args.tree, ..JsonLine::new(&tree, &DecodedAs::Records) };
            write_json(&mut target, &line)?;
            target.write_all(b"\n")?;
        }
        target.finish()?;
        omitted.iter().for_each(|note| output.note(note));
    }
    if args.redact {
        print_redaction(&report, output);
    }
    Ok(Outcome::Success)
}

fn open(
    args: &ExportArgs,
    stored: &StoredBatch<'_>,
    previous: Option<StoredBatch<'_>>,
    report: &mut RedactionReport,
) -> Tree {
    let mut tree = stored.open();
    if args.show_secrets {
        tree.set_secrecy(Secrecy::Show);
    }
    if !args.redact {
        return tree.with_payloads();
    }
    // Only a valid batch shows where the next one starts.
    let previous = previous.filter(|_| stored.batch.at > 0);
    let identification = match previous.map_or(0, |it| it.validated().batch.problems) {
        0 => Identification::Certain,
        _ => Identification::AfterDamage,
    };
    redact(&tree, identification, report)
}

fn section<'t>(args: &ExportArgs, stored: &StoredBatch<'_>, tree: &'t Tree) -> MessageSection<'t> {
    let mut section = MessageSection::new(tree, &DecodedAs::Records, args.truncation());
    let batch = &stored.batch;
    section.title = format!("batch {}", batch.n);
    section.anchor = format!("m{}", batch.n);
    if let Some(partition) = stored.partition.topic_partition() {
        section.facts.push(Fact::new("Partition", &partition));
    }
    // Directories are omitted because they may be private.
    let file = stored.file.path.file_name().unwrap_or_default();
    let place = format!("byte {} of {}", batch.at, file.display());
    section.facts.push(Fact::new("Position", &place));
    section
}
