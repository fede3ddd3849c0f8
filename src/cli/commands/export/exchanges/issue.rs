//! Writes the Markdown of a finding: its text, the field that proves it, and the exchanges that it cites.

use std::{fmt, iter, slice};

use super::SelectedExchanges;
use crate::analysis::check::{Evidence, Place};
use crate::analysis::trouble::Verdicts;
use crate::cli::commands::export::{
    contents::Contents,
    document::{Document, Markup},
    finding::SelectedFinding,
    writer::Outline,
};
use crate::cli::{args::ExportFormat, support::output::Output};
use crate::output::render::{
    ColumnCells, exchange_facts, exchange_title,
    html::{Budget, CitedFields, Fold},
    markdown,
};
use crate::protocol::event::Role;
use crate::source::session::{Exchange, Index};

impl SelectedExchanges<'_> {
    pub(super) fn issue(
        &self,
        finding: &SelectedFinding,
        name: &str,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let (args, index) = (self.args, &*self.session.index());
        let place = finding.place.as_ref();
        let has_messages = args.wide || args.messages.is_some();
        let limit = if has_messages { args.message_limit(ExportFormat::Markdown) } else { 0 };
        let preferred = slice::from_ref(&finding.entry);
        let contents = Contents::new(&self.numbers, None, self.max_rows(index), limit, preferred);
        let outline = Outline {
            lead: Some(&|document, _| {
                markdown::finding(document.out, &finding.entry, place, args.truncation())
            }),
            facts: self.facts(name, index),
            overview: Some(&|document, _| match finding.entry.primary_evidence().zip(place) {
                Some((piece, place)) => self.proving_field(document, index, piece, place),
                None => Ok(()),
            }),
            list: Some(&|document, _| {
                if self.numbers.is_empty() {
                    return Ok(());
                }
                markdown::heading(document.out, 2, "Cited exchanges", &[])?;
                self.list(document, index, &contents, &Verdicts::default())
            }),
            omitted: if has_messages { self.omitted_note(limit) } else { None },
            ..Outline::default()
        };
        let add = |document: &mut Document<'_>, exchange: Exchange, budget: Budget| {
            let (fold, limit) = (Fold::for_exchanges(0), budget.limit(false));
            self.exchange(document, index, &exchange, fold, limit, &CitedFields::new())
        };
        let included = contents.included.iter().filter_map(|&n| index.exchange(n));
        outline.write(args, Markup::Markdown, iter::empty(), included, add, output)
    }

    fn max_rows(&self, index: &Index) -> usize {
        if self.args.wide {
            return usize::MAX;
        }
        let cells = ColumnCells::new(self.columns.clone());
        let exchanges = self.numbers.iter().filter_map(|&n| index.exchange(n));
        markdown::n_fitting_rows(exchanges.map(|it| cells.cells(self.session, index, &it)))
    }

    /// Adds nothing if `piece` is a TCP segment, or in a message or field that the export leaves out.
    fn proving_field(
        &self,
        document: &mut Document<'_>,
        index: &Index,
        piece: &Evidence,
        place: &Place,
    ) -> fmt::Result {
        let (&Place::Field { side, ref path }, Some(n)) = (place, piece.n) else {
            return Ok(());
        };
        let n = n as usize;
        let is_exported = self.numbers.contains(&n) && self.args.directions().contains(&side);
        let Some(exchange) = index.exchange(n).filter(|_| is_exported) else {
            return Ok(());
        };
        let Some(opened) = self.open(&exchange, side) else {
            return Ok(());
        };
        // Evidence refers to the message as its receiver decodes it, not as a diagnosis reads it.
        let tree = opened.tree.opening(piece.batch(&opened.tree).as_slice());
        let Some(node) = Evidence::find_fields(&[piece], &tree).pop().flatten() else {
            return Ok(());
        };
        // Redaction replaces a CRC. It also discards a malformed body, and then another field is found.
        let is_crc = tree.node(node).is_some_and(|it| matches!(it.role, Role::Checksum { .. }));
        if self.args.redact && is_crc || tree.path(node) != *path {
            return Ok(());
        }
        let title = format!("Exchange {n}: {} {}", exchange_title(index, &exchange), side.name());
        markdown::proving_field(document.out, &title, exchange_facts(index, &exchange), &tree, node)
    }
}
