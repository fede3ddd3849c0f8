//! Compares the messages of two pastes, two captures or two exchanges.
//!
//! Pastes are paired by position. In captures, the n-th exchange of each API is paired with the
//! n-th exchange of that API in the other capture.

use std::{
    collections::HashMap,
    fmt::{self, Write},
    path::{Path, PathBuf},
};

use anyhow::anyhow;
use serde_json::json;

use crate::analysis::model::Truncation;
use crate::cli::{
    Outcome,
    args::{DiffArgs, InputArgs, api_spec},
    support::{
        indexing, input, input_kind::Sniffed, output::Output, paste_input::PasteInput, screen,
    },
};
use crate::message::compare::{Difference, PayloadComparison, differences_in_parts};
use crate::message::tree::{Secrecy, Tree, TreeBudget};
use crate::output::render::{
    ExchangeRow, Palette, difference_json, difference_path, differences_text, reflowed,
};
use crate::protocol::event::counted;
use crate::protocol::schema::{Catalogue, Direction};
use crate::source::session::{Exchange, Session};
use crate::text::paste::{ItemKind, PasteOptions, flags::DecodeFlags};

/// The changed fields of one key or value that are listed without `--wide`.
const MAX_FIELDS: usize = 20;

/// One side of the comparison.
enum Operand {
    /// One exchange of a capture, or all of them.
    Capture(PathBuf, Option<usize>),
    /// Pasted text or raw bytes.
    Paste(PathBuf),
}

/// A decoded message with its display name.
struct NamedMessage {
    name: String,
    tree: Tree,
}

/// Two messages that correspond, or one without a counterpart.
enum Pair {
    /// They have the same bytes and meaning, so they need no decoding.
    Equal,
    Decoded(Box<[Option<NamedMessage>; 2]>),
}

pub(super) fn run(args: &DiffArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let [first, second] = parse_operands(args)?;
    let (mut n_differ, mut n_pairs) = (0, 0);
    let mut on_pair = |pair, output: &mut Output| -> anyhow::Result<()> {
        n_pairs += 1;
        if let Pair::Decoded(messages) = pair {
            n_differ += usize::from(compare(args, *messages, output)?);
        }
        Ok(())
    };
    match (&first, &second) {
        (Operand::Paste(first), Operand::Paste(second)) => {
            let from = decode_paste(args, first, output)?;
            let to = decode_paste(args, second, output)?;
            for messages in pair_by_position(from, to) {
                on_pair(Pair::Decoded(Box::new(messages)), output)?;
            }
        }
        (Operand::Capture(first, n), Operand::Capture(second, m)) => {
            reject_decode_flags(args)?;
            pair_captured_messages(args, (first, *n), (second, *m), output, &mut on_pair)?;
        }
        (Operand::Capture(path, _), Operand::Paste(_))
        | (Operand::Paste(_), Operand::Capture(path, _)) => {
            if path.as_os_str() != "-" && !path.exists() {
                return Err(anyhow!("{}: no such file", path.display()));
            }
            return Err(anyhow!(
                "cannot compare a capture with a paste; both inputs must be of the same kind"
            ));
        }
    }
    if !args.json {
        output.line(match (n_differ, n_pairs) {
            (0, 0) => "there is nothing to compare".to_owned(),
            (0, 1) => "the messages do not differ".to_owned(),
            (0, n) => format!("none of {n} messages differ"),
            (n, all) => format!("{n} of {all} messages differ"),
        })?;
    }
    Ok(match n_differ {
        0 if n_pairs > 0 => Outcome::Success,
        _ => Outcome::Failure,
    })
}

fn has_decode_flags(args: &DiffArgs) -> bool {
    args.api.is_some() || args.version.is_some() || args.structure.is_some()
}

pub(super) fn reject_decode_flags(args: &DiffArgs) -> anyhow::Result<()> {
    if has_decode_flags(args) {
        Err(anyhow!("--as, --api and --version apply only to hex text or raw bytes"))
    } else {
        Ok(())
    }
}

fn parse_operands(args: &DiffArgs) -> anyhow::Result<[Operand; 2]> {
    let number = |text: &std::ffi::OsString| text.to_str()?.parse::<usize>().ok();
    let path = |text: &std::ffi::OsString| PathBuf::from(text);
    let entire_input = |text: &std::ffi::OsString| {
        if Sniffed::of(Path::new(text)).is_paste() {
            Operand::Paste(path(text))
        } else {
            Operand::Capture(path(text), None)
        }
    };
    match args.operands.as_slice() {
        [file, n, m] if number(n).is_some() && number(m).is_some() => {
            Ok([Operand::Capture(path(file), number(n)), Operand::Capture(path(file), number(m))])
        }
        [first, n, second, m] if number(n).is_some() && number(m).is_some() => Ok([
            Operand::Capture(path(first), number(n)),
            Operand::Capture(path(second), number(m)),
        ]),
        [first, second] => Ok([entire_input(first), entire_input(second)]),
        _ => Err(anyhow!(
            "expected an API and two versions, two inputs, or a capture and two exchange \
             numbers, e.g. `diff Fetch 12 13`, `diff a.hex b.hex` or `diff capture.pcap 3 7`"
        )),
    }
}

/// Prints the differences within one pair. Returns whether there are any.
fn compare(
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
    for message in [&from, &to].into_iter().filter(|one| one.tree.has_gaps()) {
        output.note(&format!(
            "{}: some bytes were not captured, which may explain differences after that point",
            message.name
        ));
    }
    let names = [from.name.as_str(), &to.name];
    let mut has_differences = false;
    for mut part in differences_in_parts(&from.tree, &to.tree) {
        let trees = [&*part.from, &*part.to];
        part.differences
            .retain(|it| !difference_path(trees, it).is_some_and(|path| is_ignored(args, &path)));
        if part.differences.is_empty() {
            continue;
        }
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
fn is_ignored(args: &DiffArgs, path: &str) -> bool {
    let last = path.rsplit('.').next().unwrap_or_default();
    let last = last.split('[').next().unwrap_or_default();
    args.ignore
        .iter()
        .any(|name| name.eq_ignore_ascii_case(last) || name.eq_ignore_ascii_case(path))
}

/// Pairs the messages of two lists by position.
fn pair_by_position(
    from: Vec<NamedMessage>,
    to: Vec<NamedMessage>,
) -> Vec<[Option<NamedMessage>; 2]> {
    let (mut from, mut to) = (from.into_iter(), to.into_iter());
    let mut pairs = Vec::new();
    loop {
        match (from.next(), to.next()) {
            (None, None) => return pairs,
            (from, to) => pairs.push([from, to]),
        }
    }
}

/// Decodes a paste in the same way as `decode`.
fn decode_paste(
    args: &DiffArgs,
    path: &Path,
    output: &mut Output,
) -> anyhow::Result<Vec<NamedMessage>> {
    // On their own, --request and --response select the messages of captures.
    let is_stated = has_decode_flags(args);
    let flags = DecodeFlags {
        request: args.request && is_stated,
        response: args.response && is_stated,
        api: args.api.as_deref(),
        version: args.version,
        structure: args.structure.as_deref(),
    };
    let options = PasteOptions { mode: flags.mode()?, show_secrets: args.show_secrets };
    let mut messages = Vec::new();
    let Some(input) = PasteInput::read(path, options, args.json, output)? else {
        return Ok(messages);
    };
    input.visit_best(output, &mut |item, _| {
        messages.push(NamedMessage {
            name: format!("{}: {}", input.name, item_title(&item.kind)),
            tree: item.tree,
        });
        Ok(())
    })?;
    Ok(messages)
}

fn item_title(kind: &ItemKind) -> String {
    match kind {
        ItemKind::Message(header) => {
            let direction = header.direction.name();
            format!("{} {direction} v{}", header.api, header.version)
        }
        ItemKind::SaslToken => "SASL token".to_owned(),
        ItemKind::Structure(plan) => format!("{} v{}", plan.name, plan.version),
        ItemKind::Records => "record batches".to_owned(),
        ItemKind::Content(name) => (*name).to_owned(),
    }
}

/// Pairs the messages of the selected exchanges, and decodes one pair at a time.
fn pair_captured_messages(
    args: &DiffArgs,
    first: (&Path, Option<usize>),
    second: (&Path, Option<usize>),
    output: &mut Output,
    on_pair: &mut impl FnMut(Pair, &mut Output) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let from = open(args, first.0, output)?;
    let other = (second.0 != first.0).then(|| open(args, second.0, output)).transpose()?;
    let to = other.as_ref().unwrap_or(&from);
    for [one, other] in pair_exchanges(&from, to, [first, second])? {
        for &direction in directions(args) {
            if one.zip(other).is_some_and(|(n, m)| are_equal([(&from, n), (to, m)], direction)) {
                on_pair(Pair::Equal, output)?;
                continue;
            }
            let named = |session: &Session, path: &Path, n: Option<usize>| {
                let exchange = session.index().exchange(n?)?;
                let opened = session.open_message(
                    Catalogue::current(),
                    &exchange,
                    direction,
                    TreeBudget::USUAL,
                )?;
                let mut tree = opened.tree;
                if args.show_secrets {
                    tree.set_secrecy(Secrecy::Show);
                }
                let row = ExchangeRow::new(&session.index(), &exchange);
                let name = format!("{}: {}, {}", input::name(path), row.title(), direction.name());
                Some(NamedMessage { name, tree })
            };
            let pair = [named(&from, first.0, one), named(to, second.0, other)];
            if pair.iter().any(Option::is_some) {
                on_pair(Pair::Decoded(Box::new(pair)), output)?;
            }
        }
    }
    Ok(())
}

/// Whether the messages of two exchanges are whole, and have the same version and bytes.
fn are_equal(exchanges: [(&Session, usize); 2], direction: Direction) -> bool {
    let messages = exchanges.map(|(session, n)| {
        let exchange = session.index().exchange(n)?;
        let message = *exchange.message(direction).filter(|it| it.is_fully_captured())?;
        let layout = (exchange.kind, exchange.api?, exchange.response_version, message.size);
        Some((layout, session, message))
    });
    let [Some((layout, from, one)), Some((other_layout, to, other))] = messages else {
        return false;
    };
    layout == other_layout && from.frame(&one).bytes == to.frame(&other).bytes
}

fn directions(args: &DiffArgs) -> &'static [Direction] {
    api_spec::directions(args.request, args.response)
}

fn open(args: &DiffArgs, path: &Path, output: &mut Output) -> anyhow::Result<Session> {
    let input = InputArgs { auxiliary: args.auxiliary.clone(), ..InputArgs::default() };
    indexing::index(&[path.to_owned()], &input, output)
}

/// Pairs the exchanges of two captures, by their numbers.
fn pair_exchanges(
    from: &Session,
    to: &Session,
    [first, second]: [(&Path, Option<usize>); 2],
) -> anyhow::Result<Vec<[Option<usize>; 2]>> {
    if let (Some(n), Some(m)) = (first.1, second.1) {
        let one = |session: &Session, path: &Path, n: usize| {
            let len = session.index().len();
            (1..=len).contains(&n).then_some(n).ok_or_else(|| {
                anyhow!("{}: exchange {n} not found (valid range: 1 to {len})", input::name(path))
            })
        };
        return Ok(vec![[Some(one(from, first.0, n)?), Some(one(to, second.0, m)?)]]);
    }
    let key = |exchange: &Exchange| exchange.api.map(|(key, _)| key);
    let mut rest: HashMap<_, Vec<usize>> = HashMap::new();
    for exchange in to.index().exchanges().rev() {
        rest.entry(key(&exchange)).or_default().push(exchange.n as usize);
    }
    let mut pairs = Vec::from_iter(from.index().exchanges().map(|exchange| {
        [Some(exchange.n as usize), rest.get_mut(&key(&exchange)).and_then(Vec::pop)]
    }));
    let mut unmatched: Vec<usize> = rest.into_values().flatten().collect();
    unmatched.sort_unstable();
    pairs.extend(unmatched.into_iter().map(|n| [None, Some(n)]));
    Ok(pairs)
}
