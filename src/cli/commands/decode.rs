//! `decode`: prints the messages or structures in pasted text or raw bytes.

use std::fmt::Write;

use serde_json::{Value as Json, json};

use crate::analysis::model::{ItemLine, hex, problem_position};
use crate::cli::{
    Outcome,
    args::{DecodeArgs, FailOn, decode_mode::paste_options},
    support::{
        index_input,
        output::Output,
        paste_input::{self, PasteInput},
        screen, segment_input,
    },
};
use crate::output::render::message;
use crate::protocol::event::Severity;
use crate::text::paste::{PasteItem, RankedInterpretation};

pub(super) fn run(args: &DecodeArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let options = paste_options(args)?;
    segment_input::reject_redpanda(&args.input)?;
    let mut totals = ItemTotals::default();
    if let Some(item) = index_input::item(args)? {
        print_item(args, &item, true, output)?;
        totals.add(&item);
    } else if let Some(mut input) = PasteInput::read(&args.input, options, args.json, output)? {
        input.topic = segment_input::paste_topic(args);
        input.visit(&input.paste.best, output, &mut |mut item, output| {
            item.tree.decode_payloads();
            print_item(args, &item, totals.n_items == 0, output)?;
            totals.add(&item);
            Ok(())
        })?;
        print_alternatives(args, &input, output)?;
    }
    Ok(totals.outcome(args, output))
}

/// Reports the other interpretations and prints those that decode exactly. They do not affect the
/// exit status.
fn print_alternatives(
    args: &DecodeArgs,
    input: &PasteInput,
    output: &mut Output,
) -> anyhow::Result<()> {
    let best = &input.paste.best;
    for (alternative, rank) in input.paste.alternatives.iter().zip(2..) {
        if args.json {
            output.json(&alternative_json(alternative, rank, best))?;
        } else if let Some(mut note) = alternative.alternative_note(best) {
            if alternative.is_exact() {
                note.text += " (shown below)";
            }
            input.print_note(&note, output);
        }
        if alternative.is_exact() {
            input.visit(alternative, output, &mut |mut item, output| {
                item.tree.decode_payloads();
                print_item(args, &item, false, output)
            })?;
        }
    }
    Ok(())
}

fn alternative_json(
    alternative: &RankedInterpretation,
    rank: usize,
    best: &RankedInterpretation,
) -> Json {
    let parts = alternative.parsed.parts.iter();
    let parts: Vec<String> = parts.map(|part| hex(&part.bytes).to_string()).collect();
    json!({
        "type": "reading",
        "rank": rank,
        "notation": alternative.parsed.notation,
        "why": alternative.parsed.evidence,
        "fit": alternative.fit.name(),
        "problem": alternative.first_error,
        "parts": parts,
        "used": {
            "notation": best.parsed.notation,
            "why": best.parsed.evidence,
            "fit": best.fit.name(),
        },
    })
}

fn print_item(
    args: &DecodeArgs,
    item: &PasteItem,
    is_first: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    let (tree, positions) = (&item.tree, item.positions());
    if args.json {
        output.json(&ItemLine {
            item,
            shows_tree: args.tree,
        })?;
        return Ok(());
    }
    let palette = output.palette();
    let cut = screen::truncation(args.wide);
    output.stream(|out| {
        if !is_first {
            out.write_char('\n')?;
        }
        message(out, tree, args.only.into(), cut, palette, |found| {
            let position = problem_position(found, positions)?;
            Some(format!(
                "line {}, column {}",
                position.line, position.column
            ))
        })
    })
}

/// The counts that determine the exit status.
#[derive(Default)]
struct ItemTotals {
    n_items: usize,
    n_undecoded: usize,
    worst: Option<Severity>,
}

impl ItemTotals {
    fn add(&mut self, item: &PasteItem) {
        self.n_items += 1;
        self.n_undecoded += usize::from(!item.is_decoded);
        let problems = item.tree.problems().iter();
        let worst = problems.map(|found| found.problem.severity).max();
        self.worst = self.worst.max(worst);
    }

    /// Applies `--fail-on`. At every level but `never`, undecoded input is also a failure.
    fn outcome(&self, args: &DecodeArgs, output: &mut Output) -> Outcome {
        let fail_on = args.fail_on.unwrap_or(FailOn::Never);
        let is_nothing_decoded = self.n_undecoded == self.n_items;
        if fail_on == FailOn::Never || self.n_undecoded == 0 && !is_nothing_decoded {
            return fail_on.outcome(self.worst);
        }
        let name = paste_input::name(&args.input);
        output.report(&match is_nothing_decoded {
            true => format!("{name}: nothing was decoded: no Kafka message or structure found"),
            false => format!(
                "{name}: {} of {} items could not be decoded as Kafka messages or structures",
                self.n_undecoded, self.n_items
            ),
        });
        Outcome::Failure
    }
}
