//! `show`: prints exchanges as annotated trees and hex grids.

use std::{fmt::Write, ops::RangeInclusive, path::PathBuf};

use anyhow::anyhow;

use super::{index_file, segment};
use crate::{
    cli::{
        Outcome,
        args::{
            ShowArgs,
            exchange_numbers::{self, ALL, NumberPolicy},
        },
        support::{
            filter::{note_no_match, parse_filter, warn_unresolved},
            index_input, indexing,
            output::Output,
            screen, segment_input,
        },
    },
    model::{DecodedAs, JsonLine, escape_str},
    render::{ExchangeRow, message, provenance},
    schema::{Catalogue, Direction},
    session::{DecodedMessage, Exchange, Session},
    tree::Secrecy,
};

pub(super) fn run(args: &ShowArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let filter = parse_filter(&args.filter, output)?;
    let (inputs, numbers) =
        exchange_numbers::split(&args.inputs_and_numbers, NumberPolicy::Optional)?;
    if let Some((path, file)) = index_input::detect(&inputs, &args.exchange_options)? {
        return index_file::show(args, path, &file, &numbers, output);
    }
    let (inputs, numbers) = args.split()?;
    let options = &args.exchange_options;
    if let Some(logs) = segment_input::detect(&inputs, &args.topic, options, &[], output)? {
        return segment::show(args, &logs, &numbers, output);
    }
    let session = indexing::index_up_to(&inputs, &args.port, &args.auxiliary, &numbers, output)?;
    let len = session.index().len();
    if len == 0 {
        output.note(&session.explain_no_exchanges());
        return Ok(Outcome::Failure);
    }
    let mut outcome = Outcome::Success;
    let mut n_shown = 0;
    for range in numbers {
        if let Some(missing) = exchange_numbers::out_of_range(&range, len) {
            output.note(&missing);
            outcome = Outcome::Failure;
        }
        for n in *range.start()..=len.min(*range.end()) {
            let Some(exchange) = session.index().exchange(n) else {
                continue;
            };
            let is_wanted = filter
                .as_ref()
                .is_none_or(|filter| filter.matches(&session, &session.index(), &exchange));
            if is_wanted {
                n_shown += 1;
                print_exchange(args, &session, &exchange, output)?;
            }
        }
    }
    warn_unresolved(filter.as_ref(), &session, output);
    if n_shown == 0 && filter.is_some() && outcome == Outcome::Success {
        note_no_match(len, output);
        outcome = Outcome::Failure;
    }
    Ok(outcome)
}

fn print_exchange(
    args: &ShowArgs,
    session: &Session,
    exchange: &Exchange,
    output: &mut Output,
) -> anyhow::Result<()> {
    if !args.json {
        let row = ExchangeRow::new(&session.index(), exchange);
        let title = output.palette().title();
        output.line(format_args!("{title}{}{title:#}", row.title()))?;
        print_hosts(session, exchange, output)?;
    }
    for direction in [Direction::Request, Direction::Response] {
        let is_wanted = match direction {
            Direction::Request => !args.response,
            Direction::Response => !args.request,
        };
        if !is_wanted {
            continue;
        }
        match session.open_message(Catalogue::current(), exchange, direction) {
            Some(mut opened) => {
                if args.show_secrets {
                    opened.tree.set_secrecy(Secrecy::Show);
                }
                print_message(args, session, &opened, output)?;
            }
            None if args.json => {}
            None => output.line(format_args!(
                "\nthe capture contains no {}{}",
                direction.name(),
                match (direction, exchange.answered) {
                    (Direction::Response, false) => " (none is expected)",
                    _ => "",
                }
            ))?,
        }
    }
    if !args.json {
        output.line("")?;
    }
    Ok(())
}

/// Prints the host names that the capture records for the two endpoints.
fn print_hosts(session: &Session, exchange: &Exchange, output: &mut Output) -> anyhow::Result<()> {
    let index = session.index();
    let Some(connection) = index.connection(exchange.connection) else {
        return Ok(());
    };
    let mut addresses = vec![connection.client.addr, connection.server.addr];
    addresses.dedup();
    for address in addresses {
        if let Some(name) = session.capture().host(address) {
            output.line(format_args!("{address} is {}", escape_str(&name)))?;
        }
    }
    Ok(())
}

fn print_message(
    args: &ShowArgs,
    session: &Session,
    opened: &DecodedMessage,
    output: &mut Output,
) -> anyhow::Result<()> {
    let tree = &opened.tree;
    if args.json {
        let head = match &opened.decoded {
            Some(decoded) => DecodedAs::Message(decoded),
            None => DecodedAs::SaslToken,
        };
        let provenance = || provenance::json(session, &opened.gathered);
        output.json(&JsonLine {
            provenance: args.provenance.then(provenance),
            comments: provenance::comments_json(session, &opened.gathered),
            shows_tree: args.tree,
            ..JsonLine::new(tree, &head)
        })?;
        return Ok(());
    }
    let palette = output.palette();
    let cut = screen::truncation(args.wide);
    output.stream(|out| {
        out.write_char('\n')?;
        message(out, tree, args.only.into(), cut, palette, |_| None)?;
        if args.provenance {
            provenance::text(out, session, &opened.gathered)?;
        }
        Ok(())
    })
}

impl ShowArgs {
    /// Splits the arguments into inputs and exchange numbers. With a filter and no numbers, all
    /// exchanges are selected.
    fn split(&self) -> anyhow::Result<(Vec<PathBuf>, Vec<RangeInclusive<usize>>)> {
        let has_filter = self.filter.filter.is_some();
        let needed = match has_filter {
            true => NumberPolicy::Optional,
            false => NumberPolicy::Required,
        };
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
