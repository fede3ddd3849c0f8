//! Prints the differences between two messages.

use std::fmt::{self, Write};

use serde_json::json;

use crate::analysis::model::Truncation;
use crate::cli::{
    Outcome,
    args::DiffArgs,
    support::{output::Output, screen},
};
use crate::message::compare::{ComparedPart, Difference, PayloadComparison, differences_in_parts};
use crate::message::tree::Tree;
use crate::output::render::{
    Palette, difference_json, difference_path, differences_text, reflowed,
};
use crate::protocol::event::{Text, counted};
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Status};

/// The changed fields of one key or value that are listed without `--wide`.
const MAX_FIELDS: usize = 20;

/// A decoded message with its display name.
pub(super) struct NamedMessage {
    pub(super) name: String,
    pub(super) tree: Tree,
}

/// The pairs of messages that were compared. A message without a counterpart is a pair that differs.
#[derive(Default)]
pub(super) struct Counts {
    n_pairs: usize,
    n_differ: usize,
    /// The messages of which a capture lacks some bytes or all.
    pub(super) n_incomplete: usize,
    /// The exchanges whose counterparts a capture may have missed.
    n_undecided: usize,
}

impl Counts {
    pub(super) fn without(n_undecided: usize) -> Counts {
        Counts { n_undecided, ..Counts::default() }
    }

    /// Counts the messages of `pair` if they are incomplete. Returns whether any of them can be compared.
    pub(super) fn admit(&mut self, pair: &[Option<Exchange>; 2], direction: Direction) -> bool {
        let [Some(one), Some(other)] = pair else { return true };
        let is_lost = [one, other].iter().any(|it| {
            it.message(direction).is_none()
                && matches!(it.status, Status::RequestNotCaptured | Status::ResponseNotCaptured)
        });
        let is_cut = |it: &&Exchange| {
            it.message(direction).is_some_and(|it| it.lacks_bytes() && it.ended.is_none())
        };
        self.n_incomplete += usize::from(is_lost || [one, other].iter().any(is_cut));
        !is_lost
    }

    pub(super) fn add(&mut self, differs: bool) {
        self.n_pairs += 1;
        self.n_differ += usize::from(differs);
    }

    pub(super) fn text(&self) -> String {
        let result = match (self.n_differ, self.n_pairs) {
            (0, 0) => "there is nothing to compare".to_owned(),
            (0, 1) => "the messages do not differ".to_owned(),
            (0, n) => format!("none of {n} messages differ"),
            (n, all) => format!("{n} of {all} messages differ"),
        };
        Text::joined("; ", [result, self.omitted().unwrap_or_default()]).into()
    }

    /// What was not compared.
    fn omitted(&self) -> Option<String> {
        let bytes = (self.n_incomplete > 0)
            .then(|| format!("the uncaptured bytes of {}", counted(self.n_incomplete, "message")));
        let exchanges = (self.n_undecided > 0).then(|| {
            format!(
                "{} whose counterpart may not have been captured",
                counted(self.n_undecided, "exchange")
            )
        });
        let parts = Vec::from_iter(bytes.into_iter().chain(exchanges));
        (!parts.is_empty()).then(|| format!("not compared: {}", parts.join(", and ")))
    }

    pub(super) fn outcome(&self) -> Outcome {
        if self.n_differ == 0 && self.n_pairs > 0 { Outcome::Success } else { Outcome::Failure }
    }

    /// Ends a list of pairs.
    pub(super) fn finish(&self, args: &DiffArgs, output: &mut Output) -> anyhow::Result<Outcome> {
        if !args.json {
            output.line(self.text())?;
        } else if let Some(omitted) = self.omitted() {
            output.note(&omitted);
        }
        Ok(self.outcome())
    }
}

/// Prints the differences within one pair. Returns whether there are any.
pub(super) fn print_pair(
    args: &DiffArgs,
    pair: [Option<NamedMessage>; 2],
    output: &mut Output,
) -> anyhow::Result<bool> {
    let [from, to] = match pair {
        [Some(from), Some(to)] => [from, to],
        [Some(unmatched), None] | [None, Some(unmatched)] => {
            if args.json {
                output.json(&json!({ "type": "alone", "message": unmatched.name }))?
            } else {
                output.line(format_args!("{}: has no counterpart\n", unmatched.name))?
            }
            return Ok(true);
        }
        [None, None] => return Ok(false),
    };
    let names = [from.name.as_str(), &to.name];
    let mut has_differences = false;
    for part in differing_parts(args, &from.tree, &to.tree) {
        let trees = [&*part.from, &*part.to];
        let payloads = PayloadComparison::new(trees);
        if args.json {
            for difference in &part.differences {
                output.json(&difference_json(names, trees, difference, Some(&payloads)))?;
            }
        } else {
            let (palette, cut) = (output.palette(), screen::truncation(args.wide));
            let title = palette.title();
            output.stream(|out| {
                reflowed(out, cut, |out| {
                    if !has_differences {
                        names
                            .iter()
                            .try_for_each(|name| writeln!(out, "{title}{name}{title:#}"))?;
                    }
                    part.differences.iter().try_for_each(|&it| match payloads.fields(&it) {
                        Some((trees, fields)) => fields_text(out, trees, &fields, cut, palette),
                        None => differences_text(out, trees, &[it], cut, palette),
                    })
                })
            })?;
        }
        has_differences = true;
    }
    if has_differences && !args.json {
        output.line("")?;
    }
    Ok(has_differences)
}

/// The parts of two messages that have differences which `--ignore` does not name.
pub(super) fn differing_parts<'t>(
    args: &DiffArgs,
    from: &'t Tree,
    to: &'t Tree,
) -> impl Iterator<Item = ComparedPart<'t>> {
    differences_in_parts(from, to).filter_map(|mut part| {
        let trees = [&*part.from, &*part.to];
        part.differences
            .retain(|it| !difference_path(trees, it).is_some_and(|path| is_ignored(args, &path)));
        (!part.differences.is_empty()).then_some(part)
    })
}

/// Writes the changed fields of one key or value.
fn fields_text(
    out: &mut impl Write,
    trees: [&Tree; 2],
    fields: &[Difference],
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    let limit = if truncation == Truncation::Wide { usize::MAX } else { MAX_FIELDS };
    let (listed, rest) = fields.split_at(fields.len().min(limit));
    differences_text(out, trees, listed, truncation, palette)?;
    if !rest.is_empty() {
        writeln!(
            out,
            "... {}; use --wide to show them",
            counted(rest.len(), "more changed field")
        )?;
    }
    Ok(())
}

/// Whether `--ignore` names the full path or its last component.
pub(super) fn is_ignored(args: &DiffArgs, path: &str) -> bool {
    let last = path.rsplit('.').next().unwrap_or_default();
    let last = last.split('[').next().unwrap_or_default();
    args.ignore
        .iter()
        .any(|name| name.eq_ignore_ascii_case(last) || name.eq_ignore_ascii_case(path))
}
