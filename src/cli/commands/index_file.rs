//! `list` and `show` for index files and producer snapshots, where entries take the place of
//! exchanges.

use std::{
    ops::{Range, RangeInclusive},
    path::Path,
};

use crate::analysis::model::{DecodedAs, JsonLine, escape_user_input};
use crate::cli::{
    Outcome,
    args::{ListArgs, ShowArgs},
    support::{output::Output, screen},
};
use crate::output::render::{index_json, index_table, message};
use crate::source::log_segment::index::{IndexFile, entry_problems, file_problems, to_tree};

/// Problems in entries that `list` prints; `check` reports all of them.
const MAX_LISTED_PROBLEMS: usize = 10;

/// Prints one line per entry, and the problems as notes.
pub(super) fn list(
    args: &ListArgs,
    path: &Path,
    file: &IndexFile,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = escape_user_input(&path.display().to_string());
    if args.json {
        index_json(&name, file).try_for_each(|line| output.json(&line))?
    } else {
        output.stream(|out| index_table(out, file))?
    }
    let mut in_entries = (0..file.n_entries()).flat_map(|idx| entry_problems(file, idx));
    let listed = in_entries.by_ref().take(MAX_LISTED_PROBLEMS);
    for problem in listed.chain(file_problems(file)) {
        output.note(&format!("{name}: {}", problem.message));
    }
    if let n @ 1.. = in_entries.count() {
        output.note(&format!("{name}: {n} more problems, see kafscope check"));
    }
    Ok(Outcome::Success)
}

/// Prints the entries with the given numbers, or the entire file if there are none.
pub(super) fn show(
    args: &ShowArgs,
    path: &Path,
    file: &IndexFile,
    numbers: &[RangeInclusive<usize>],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if numbers.is_empty() {
        print_tree(args, file, None, output)?;
    }
    let name = escape_user_input(&path.display().to_string());
    let mut outcome = Outcome::Success;
    let len = file.n_entries();
    for range in numbers {
        let (first, last) = (*range.start(), len.min(*range.end()));
        if first <= last {
            if !args.json {
                let title = output.palette().title();
                let entries = if first == last {
                    format!("entry {first}")
                } else {
                    format!("entries {first} to {last}")
                };
                let (at, end) = (file.position(first - 1), file.position(last));
                output.line(format_args!(
                    "{title}{entries}: {} bytes at {at} of {name}{title:#}\n",
                    end - at
                ))?;
            }
            print_tree(args, file, Some(first - 1..last), output)?;
        }
        if *range.end() > len {
            let missing = first.max(len + 1);
            output.note(&match len {
                0 => format!("{name} has no entries"),
                _ => format!("{name}: entry {missing} not found (valid range: 1 to {len})"),
            });
            outcome = Outcome::Failure;
        }
    }
    Ok(outcome)
}

fn print_tree(
    args: &ShowArgs,
    file: &IndexFile,
    entries: Option<Range<usize>>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let tree = to_tree(file, entries);
    if args.json {
        output.json(&JsonLine {
            shows_tree: args.tree,
            ..JsonLine::new(&tree, &DecodedAs::Content(file.layout().name))
        })?;
        return Ok(());
    }
    let (palette, cut) = (output.palette(), screen::truncation(args.wide));
    output.stream(|out| message(out, &tree, args.only.into(), cut, palette, |_| None))
}
