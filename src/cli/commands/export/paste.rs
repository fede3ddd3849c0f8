//! Exports the messages and structures of a paste.

use std::{io::Write, path::Path};

use anyhow::anyhow;

use super::{
    document::{Document, Markup},
    print_redaction, source_name,
    writer::{Outline, omitted_note},
};
use crate::analysis::model::ItemLine;
use crate::cli::{
    Outcome,
    args::{DecodeArgs, ExportArgs, ExportFormat, decode_mode::paste_options},
    support::{
        index_input,
        output::Output,
        paste_input::{self, ItemHandler, PasteInput},
        segment_input,
    },
};
use crate::message::redact::{Identification, RedactionReport, is_intact, redact, redact_header};
use crate::output::render::{
    Fact, MessageSection,
    html::{Budget, Demand, ProblemSummary},
    write_json,
};
use crate::text::paste::{ItemKind, PasteItem};

pub(super) fn run(
    args: &ExportArgs,
    path: &Path,
    format: ExportFormat,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let decode = DecodeArgs {
        input: path.to_owned(),
        request: args.request,
        response: args.response,
        api: args.api.clone(),
        version: args.version,
        structure: args.structure.clone(),
        topic: args.input.topic.clone(),
        show_secrets: args.show_secrets,
        json: format == ExportFormat::Json,
        ..DecodeArgs::default()
    };
    match (format, Markup::for_format(format)) {
        (_, Some(markup)) => write(args, &decode, path, format, markup, output),
        (ExportFormat::Json, _) => json(args, &decode, output),
        _ => Err(anyhow!(
            "{} is not a packet capture; only captures can be exported as CSV, Parquet or \
             packets",
            paste_input::name(path)
        )),
    }
}

/// Passes each item of the input to `handle`, redacted if `--redact` is given.
fn each_item(
    args: &ExportArgs,
    decode: &DecodeArgs,
    output: &mut Output,
    handle: &mut ItemHandler<'_>,
) -> anyhow::Result<Outcome> {
    let mut report = RedactionReport::default();
    let mut outcome = Outcome::Failure;
    let options = paste_options(decode)?;
    if let Some(item) = index_input::item(decode)? {
        // These files contain no record data or secrets to redact.
        outcome = Outcome::Success;
        handle(item, output)?;
    } else if let Some(mut input) = PasteInput::read(&decode.input, options, decode.json, output)? {
        input.topic = segment_input::paste_topic(decode);
        input.is_redacted = args.redact;
        let mut follows_damage = false;
        input.visit_best(output, &mut |mut item, output| {
            outcome = Outcome::Success;
            if args.redact {
                let is_damaged =
                    !item.is_decoded || !is_intact(&item.tree) && !item.tree.has_gaps();
                redact_item(&mut item, follows_damage, &mut report, output);
                follows_damage = is_damaged;
            }
            item.tree.decode_payloads();
            handle(item, output)
        })?;
    }
    if args.redact {
        print_redaction(&report, output);
    }
    Ok(outcome)
}

fn redact_item(
    item: &mut PasteItem,
    follows_damage: bool,
    report: &mut RedactionReport,
    output: &mut Output,
) {
    let identification = if follows_damage && !is_intact(&item.tree) {
        Identification::AfterDamage
    } else if item.is_inferred {
        output.note(
            "the message type is a guess, so the entire body is redacted; confirm it with \
             --as, or --response --api --version",
        );
        Identification::Ambiguous
    } else {
        Identification::Certain
    };
    item.tree = redact(&item.tree, identification, report);
    // The verdict may quote bytes that are now redacted.
    item.verdict = None;
    if let Some(header) = item.header() {
        item.kind = redact_header(header, &item.tree)
            .map_or(ItemKind::Content("redacted bytes"), ItemKind::Message);
    }
}

fn json(args: &ExportArgs, decode: &DecodeArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let mut lines = Vec::new();
    let outcome = each_item(args, decode, output, &mut |item, _| {
        write_json(&mut lines, &ItemLine { item: &item, shows_tree: args.tree })?;
        lines.push(b'\n');
        Ok(())
    })?;
    let mut target = args.target(output)?;
    target.write_all(&lines)?;
    target.finish()?;
    Ok(outcome)
}

fn write(
    args: &ExportArgs,
    decode: &DecodeArgs,
    path: &Path,
    format: ExportFormat,
    markup: Markup,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = source_name(&[paste_input::name(path).into()]);
    let limit = args.message_limit(format);
    // The items are held back until the total is known, because a single one is titled differently.
    let mut items = Vec::new();
    let mut n_messages = 0_usize;
    let mut omitted_problems = ProblemSummary::default();
    let add_problems = |problems: &mut ProblemSummary, n, item: &PasteItem, limit| {
        let mut section = section(args, n, item);
        section.title = format!("#{n} {}", section.title);
        problems.add(&section, limit);
    };
    let outcome = each_item(args, decode, output, &mut |item, _| {
        n_messages += 1;
        if n_messages <= limit {
            items.push(item);
        } else {
            add_problems(&mut omitted_problems, n_messages, &item, None);
        }
        Ok(())
    })?;
    if n_messages == 0 {
        return Ok(outcome);
    }
    let mut sections = Vec::from_iter((1..).zip(&items).map(|(n, item)| section(args, n, item)));
    let title = match sections.as_mut_slice() {
        [only] if n_messages == 1 => {
            only.anchor.clear();
            std::mem::take(&mut only.title)
        }
        _ => markup.title(n_messages, "message", &name),
    };
    let summary = |document: &mut Document<'_>, budget: Budget| {
        document.problem_summary(|| {
            let mut problems = omitted_problems.clone();
            for (n, item) in (1..).zip(&items) {
                add_problems(&mut problems, n, item, Some(budget.limit(false)));
            }
            problems
        })
    };
    let outline = Outline {
        title,
        facts: vec![Fact::new("From", &name)],
        // A lone message starts with its problems.
        overview: if n_messages > 1 { Some(&summary) } else { None },
        omitted: omitted_note("", "messages", n_messages, limit),
        ..Outline::default()
    };
    let demands = items.iter().map(|item| Demand::of(&item.tree, false));
    let add = |document: &mut Document<'_>, section, budget: Budget| {
        document.message(&section, 2, budget.limit(false), &[])
    };
    outline.write(args, markup, demands, sections.into_iter(), add, output)?;
    Ok(outcome)
}

/// The section of item `n`, from 1.
fn section<'i>(args: &ExportArgs, n: usize, item: &'i PasteItem) -> MessageSection<'i> {
    MessageSection {
        anchor: format!("m{n}"),
        places: item.positions(),
        ..MessageSection::new(&item.tree, &(&item.kind).into(), args.truncation())
    }
}
