//! Exports the messages and structures of a paste.

use std::{io::Write, path::Path};

use anyhow::anyhow;

use super::{char_count::CharCount, document::Document, print_redaction, source_name};
use crate::analysis::model::{ItemLine, Truncation, Wording};
use crate::cli::{
    Outcome,
    args::{DecodeArgs, ExportArgs, ExportFormat, decode_mode::paste_options},
    support::{
        index_input,
        output::{self, Output},
        paste_input::{self, ItemHandler, PasteInput},
        segment_input,
    },
};
use crate::message::redact::{Identification, RedactionReport, is_intact, redact, redact_header};
use crate::output::render::{Fact, MessageSection, html::Demand, write_json};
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
    match (format, Document::for_format(format)) {
        (_, Some(document)) => write(args, &decode, path, format, document, output),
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

/// An item held back until the total is known, because a single message is titled differently.
struct PendingItem {
    item: PasteItem,
    title: String,
    facts: Vec<Fact>,
}

impl PendingItem {
    fn new(item: PasteItem, args: &ExportArgs) -> PendingItem {
        let MessageSection { title, facts, .. } =
            MessageSection::new(&item.tree, &(&item.kind).into(), args.truncation());
        PendingItem { item, title, facts }
    }

    fn sheet(&self, anchor: String, title: String, cut: Truncation) -> MessageSection<'_> {
        MessageSection {
            tree: self.item.tree.shown(),
            title,
            facts: self.facts.clone(),
            anchor,
            wording: Wording::Counted,
            cut,
            places: self.item.positions(),
        }
    }
}

fn write(
    args: &ExportArgs,
    decode: &DecodeArgs,
    path: &Path,
    format: ExportFormat,
    mut document: Document,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = source_name(&[paste_input::name(path).into()]);
    let limit = args.message_limit(format);
    let mut messages: Vec<PendingItem> = Vec::new();
    let mut n_messages = 0_usize;
    let outcome = each_item(args, decode, output, &mut |item, _| {
        n_messages += 1;
        if n_messages <= limit {
            messages.push(PendingItem::new(item, args));
        }
        Ok(())
    })?;
    if messages.is_empty() && n_messages == 0 {
        return Ok(outcome);
    }
    let n_omitted = n_messages - messages.len();
    let demands = messages.iter().map(|message| Demand::of(&message.item.tree, false));
    let budget = document.budget(args.truncation(), demands);
    let mut written = CharCount::default();
    let mut target = args.target(output)?;
    output::stream(&mut target, |out| {
        let out = &mut written.wrap(out);
        let is_single = n_messages == 1;
        let title = match messages.first() {
            Some(first) if is_single => first.title.clone(),
            _ => format!("{n_messages} messages"),
        };
        document.open(out, &title, &[Fact::new("From", &name)])?;
        budget.note().iter().try_for_each(|note| document.paragraph(out, note))?;
        for (number, message) in (1..).zip(&messages) {
            let (anchor, title) = if is_single {
                (String::new(), String::new())
            } else {
                (format!("m{number}"), message.title.clone())
            };
            let sheet = message.sheet(anchor, title, args.truncation());
            document.message(out, &sheet, 2, budget.limit(false), &[])?;
        }
        if n_omitted > 0 {
            document.paragraph(out, &omitted_note(n_omitted))?;
        }
        document.close(out)
    })?;
    target.finish()?;
    if n_omitted > 0 {
        output.note(&omitted_note(n_omitted));
    }
    if format == ExportFormat::Markdown {
        written.warn_if_too_long(output);
    }
    Ok(outcome)
}

fn omitted_note(n: usize) -> String {
    format!("{n} more messages omitted; use --messages all to export all of them")
}
