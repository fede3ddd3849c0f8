//! `show`: prints exchanges as annotated trees and hex grids.

mod connection;
mod printer;
mod repeats;

use std::{ops::RangeInclusive, path::PathBuf};

use anyhow::anyhow;

use self::printer::Printer;
use super::{index_file, segment};
use crate::cli::{
    Outcome,
    args::{
        ShowArgs,
        exchange_numbers::{self, ALL, NumberPolicy},
    },
    support::{
        exact_bytes::ExactBytes,
        filter::{note_no_match, parse_filter, resolve_names, warn_undecided, warn_unresolved},
        index_input, indexing,
        input_kind::Input,
        output::Output,
        screen,
    },
};

pub(super) fn run(args: &ShowArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let exact_bytes = ExactBytes::new(args, output)?;
    let outcome = show(args, exact_bytes.as_ref(), output)?;
    if let Some(exact_bytes) = exact_bytes {
        exact_bytes.report(output);
    }
    Ok(outcome)
}

fn show(
    args: &ShowArgs,
    exact_bytes: Option<&ExactBytes>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let mut filter = parse_filter(&args.filter, output)?;
    let (inputs, numbers) = args.split()?;
    let options = &args.exchange_options;
    match Input::resolve(&inputs, &args.input, options, &[], output)? {
        Input::Index(..) if exact_bytes.is_some() => {
            return Err(anyhow!(
                "--raw and --hex apply to captures and log segments, not to index files"
            ));
        }
        Input::Index(path, file) => return index_file::show(args, path, &file, &numbers, output),
        Input::Logs(logs) => return segment::show(args, exact_bytes, &logs, &numbers, output),
        Input::Traffic => {}
    }
    if let Some(n) = args.connection {
        return connection::run(args, &inputs, n, output);
    }
    let session = indexing::index_up_to(&inputs, &args.input, &numbers, output)?;
    let len = session.index().len();
    if len == 0 {
        output.note(&session.explain_no_exchanges());
        return Ok(Outcome::Failure);
    }
    resolve_names(&args.filter, &session, &mut filter)?;
    let mut outcome = Outcome::Success;
    let mut n_shown = 0;
    let mut printer = Printer {
        args,
        exact_bytes,
        session: &session,
        filter: filter.as_ref(),
        palette: output.palette(),
        truncation: screen::truncation(args.wide),
        segments: foldhash::HashMap::default(),
        transfers: foldhash::HashMap::default(),
        repeats: repeats::RepeatedLines::default(),
    };
    for range in numbers {
        if let Some(missing) = exchange_numbers::out_of_range(&range, len) {
            output.note(&missing);
            outcome = Outcome::Failure;
        }
        n_shown += printer.print_range(*range.start()..len.min(*range.end()) + 1, output)?;
    }
    warn_undecided(filter.as_ref(), output);
    warn_unresolved(filter.as_ref(), &session, output);
    if n_shown == 0 && filter.is_some() && outcome == Outcome::Success {
        note_no_match(filter.as_ref(), &session.index(), output);
        outcome = Outcome::Failure;
    }
    Ok(outcome)
}

impl ShowArgs {
    /// Splits the arguments into inputs and exchange numbers. With a filter and no numbers, all
    /// exchanges are selected. An index file needs no numbers.
    fn split(&self) -> anyhow::Result<(Vec<PathBuf>, Vec<RangeInclusive<usize>>)> {
        let (inputs, ranges) =
            exchange_numbers::split(&self.inputs_and_numbers, NumberPolicy::Optional)?;
        if inputs.iter().any(|path| index_input::recognise(path).is_some()) {
            return Ok((inputs, ranges));
        }
        if self.connection.is_some() {
            return if ranges.is_empty() {
                Ok((inputs, ranges))
            } else {
                Err(anyhow!("--connection cannot be used with exchange numbers"))
            };
        }
        let has_filter = self.filter.filter.is_some();
        let needed = if has_filter { NumberPolicy::Optional } else { NumberPolicy::Required };
        let (inputs, mut ranges) = exchange_numbers::split(&self.inputs_and_numbers, needed)?;
        if inputs.is_empty() || (ranges.is_empty() && !has_filter) {
            return Err(anyhow!(
                "show requires a capture and exchange numbers, e.g. `show capture.pcap 3 7`"
            ));
        }
        if ranges.is_empty() {
            ranges.push(ALL);
        }
        Ok((inputs, ranges))
    }
}
