//! Compares the messages of two pastes, which are paired by position.

use std::path::{Path, PathBuf};

use super::{
    messages::{Counts, NamedMessage, print_pair},
    options::{has_decode_flags, reject_capture_flags},
};
use crate::cli::{
    Outcome,
    args::DiffArgs,
    support::{output::Output, paste_input::PasteInput},
};
use crate::text::paste::{ItemKind, PasteOptions, flags::DecodeFlags};

pub(super) fn run(
    args: &DiffArgs,
    [first, second]: &[PathBuf; 2],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    reject_capture_flags(args)?;
    let mut from = decode_paste(args, first, output)?.into_iter();
    let mut to = decode_paste(args, second, output)?.into_iter();
    let mut counts = Counts::default();
    for _ in 0..from.len().max(to.len()) {
        let pair = [from.next(), to.next()];
        counts.n_incomplete += usize::from(pair.iter().flatten().any(|it| it.tree.has_gaps()));
        counts.add(print_pair(args, pair, output)?);
    }
    counts.finish(args, output)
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
