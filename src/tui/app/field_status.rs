//! What the status lines say about the selected field, or the selected row of the list.

use std::collections::BTreeSet;

use ratatui::{layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use crate::analysis::model::{ErrorExplanation, ExchangeField, Truncation, escape_str, node_text};
use crate::analysis::query::INFO;
use crate::output::render::{ExchangeWait, problem_label};
use crate::protocol::event::{Problem, Text};
use crate::tui::{
    layout::Areas,
    message::{OpenMessage, explain_error},
    shared::Shared,
    widgets::{truncate_start, wrapped_height},
};

/// Maximum number of raw bytes shown for the selected field.
const MAX_RAW_BYTES: usize = 8;

/// A path is not shortened to fewer cells than this.
const MIN_PATH_WIDTH: usize = 16;

/// The same beside an ErrorMessage, whose end matters less than which topic or partition has the error.
const MIN_ERROR_PATH_WIDTH: usize = 32;

/// The cells by which `info` shrinks until its words wrap into the status lines.
const NAME_STEP: usize = 8;

/// `info` is not shortened to fewer cells than this for the sake of other facts.
const MIN_INFO_WIDTH: usize = 40;

/// Text and its style.
pub(super) type Part = (String, Style);

/// The facts about the selected field.
pub(super) struct FieldStatus {
    problems: Vec<Part>,
    path: String,
    min_path_width: usize,
    /// The offset and size.
    location: Vec<Part>,
    /// The value and the description, unless they are in the row or beside the grid. The
    /// ErrorMessage of an error code replaces its description.
    content: Vec<Part>,
    /// Whatever else there is room for.
    extras: Vec<Part>,
}

impl FieldStatus {
    pub(super) fn new(
        shared: &Shared,
        message: &OpenMessage,
        areas: &Areas,
    ) -> Option<FieldStatus> {
        let (tree, id, dim) = (&message.tree, message.selected(), shared.theme.dim());
        let text = node_text(tree, id, message.wording(), Truncation::Short)?;
        let field = shared.panes.field_text(shared.draw_context(), areas);
        let (mut content, mut extras) = (Vec::new(), Vec::new());
        let error = explain_error(tree, id);
        let quotation = error.as_ref().and_then(ErrorExplanation::quotation);
        extras.extend(error.iter().flat_map(error_texts));
        extras.extend(
            leading_hex(message).filter(|_| areas.grid.is_empty()).map(|text| (text, Style::new())),
        );
        if areas.field.is_empty() {
            if tree.value(id).is_some() && !field.value.is_empty() {
                content.push((format!("= {}", field.value), Style::new()));
            }
            if quotation.is_none() && !field.meaning.is_empty() {
                content.push((field.meaning, dim));
            }
        }
        let min_path_width =
            if quotation.is_some() { MIN_ERROR_PATH_WIDTH } else { MIN_PATH_WIDTH };
        content.extend(quotation.map(|text| (text, Style::new())));
        extras
            .extend(message.origin().map(|(origin, _)| (format!("packet {}", origin.packet), dim)));
        let path = tree.path(id);
        Some(FieldStatus {
            problems: problems(shared, message, areas),
            path: if path.is_empty() { text.name } else { path },
            min_path_width,
            location: vec![(text.range, dim)],
            content,
            extras,
        })
    }

    /// Whether `area` can hold the problems, the value and the description.
    pub(super) fn fits(&self, area: Rect) -> bool {
        fits(&self.essentials(self.min_path_width, &[]), area)
    }

    /// Whether `area` can also hold the whole path and every other fact.
    pub(super) fn fits_whole(&self, area: Rect) -> bool {
        fits(&[self.essentials(usize::MAX, &self.location), self.extras.clone()].concat(), area)
    }

    /// The parts to draw in `area`. The path and then the location give way to the content.
    pub(super) fn parts(&self, area: Rect) -> Vec<Part> {
        let widths = (self.min_path_width..=self.path.width().max(self.min_path_width)).rev();
        let mut candidates = widths.map(|width| self.essentials(width, &self.location));
        let mut parts = candidates
            .find(|parts| fits(parts, area))
            .unwrap_or_else(|| self.essentials(self.min_path_width, &[]));
        add_fitting(&mut parts, &self.extras, area);
        parts
    }

    fn essentials(&self, path_width: usize, location: &[Part]) -> Vec<Part> {
        let path = (truncate_start(&self.path, path_width).into_owned(), Style::new());
        [&self.problems, &[path][..], location, &self.content].concat()
    }
}

/// The problems of the message in the selected row of the list.
pub(super) fn row_problems(shared: &Shared, areas: &Areas) -> Vec<Part> {
    shared.panes.message().map_or_default(|message| problems(shared, message, areas))
}

/// Where the time of the selected row went, if its latency does not tell.
pub(super) fn row_wait(shared: &Shared) -> Option<Part> {
    let wait = shared.list.selected_wait().filter(ExchangeWait::has_main_parts)?;
    Some((wait.to_string(), shared.theme.accent()))
}

/// What to draw in `area` about the selected row of the list: its `problems`, its wait, what the row
/// cuts of its `info` and client id, and its packet. What TCP did follows if there is room.
pub(super) fn row_parts(
    shared: &Shared,
    forms: &[Text],
    problems: &[Part],
    areas: &Areas,
    area: Rect,
) -> Vec<Part> {
    let (row, dim) = (shared.list.selected_row(), shared.theme.dim());
    let is_cut =
        |name: &str, text: &str| text.width() > shared.list.width_of(name, areas.exchanges);
    let client = row.map(|row| shared.list.client_text(row));
    let client = client.filter(|text| is_cut(ExchangeField::ClientId.name(), text));
    let packet = shared.panes.message().and_then(OpenMessage::first_packet);
    let mut facts = Vec::from_iter(client.map(|text| (text.into(), dim)));
    facts.extend(packet.map(|number| (format!("packet {number}"), dim)));
    let wait = row_wait(shared);
    let with_info = |info: String, facts: &[Part]| {
        [problems, wait.as_slice(), &[(info, Style::new())], facts].concat()
    };
    let full = forms.first().filter(|full| is_cut(INFO, full)).cloned().unwrap_or_default();
    // Rather than shorten a name twice, say it once.
    let names_once = |form: &&Text| form.names().count() == BTreeSet::from_iter(form.names()).len();
    let info = match forms.iter().find(names_once) {
        Some(form) if !full.is_empty() && !fits(&with_info(full.to_string(), &facts), area) => form,
        _ => &full,
    };
    let widths = (MIN_INFO_WIDTH.min(info.width())..=info.width()).rev().step_by(NAME_STEP);
    let shortened = |width, facts| with_info(shared.traffic.names().shorten(info, width), facts);
    let mut candidates = [&facts[..], &[]]
        .into_iter()
        .flat_map(|facts| widths.clone().map(move |width| (width, facts)));
    let (width, facts) =
        candidates.find(|&(width, facts)| fits(&shortened(width, facts), area)).unwrap_or_default();
    let mut parts = shortened(width, facts);
    let tcp = row.map(|row| (row.tcp_analysis.clone(), shared.theme.warning()));
    add_fitting(&mut parts, tcp.as_slice(), area);
    parts
}

/// What follows [`row_parts`] if there is room: the meaning of an error, an ordinary wait and, on a
/// wide screen, the addresses that the row lacks.
pub(super) fn row_extras(shared: &Shared, areas: &Areas) -> Vec<Part> {
    let mut extras = Vec::new();
    if let Some(message) = shared.panes.message()
        && let Some(error) = explain_error(&message.tree, message.selected())
    {
        extras.extend(error.quotation().map(|text| (text, Style::new())));
        extras.extend(error_texts(&error));
    }
    let wait = shared.list.selected_wait().filter(|wait| !wait.has_main_parts());
    extras.extend(wait.map(|wait| (wait.to_string(), shared.theme.dim())));
    let width_of = |name| shared.list.width_of(name, areas.exchanges);
    if let Some(row) = shared.list.selected_row()
        && width_of("broker") > 0
    {
        let mut add = |word, field: ExchangeField| {
            if row.text(field).width() > width_of(field.name()) {
                extras.push((format!("{word} {}", row.text(field)), shared.theme.dim()));
            }
        };
        add("from", ExchangeField::Client);
        if row.broker.is_empty() {
            add("to", ExchangeField::Server);
        }
    }
    extras
}

pub(super) fn add_fitting(parts: &mut Vec<Part>, extras: &[Part], area: Rect) {
    for extra in extras {
        parts.push(extra.clone());
        if !fits(parts, area) {
            parts.pop();
        }
    }
}

pub(super) fn fits(parts: &[Part], area: Rect) -> bool {
    let parts: Vec<_> = parts.iter().map(|(text, style)| (text.as_str(), *style)).collect();
    wrapped_height(&parts, area.width) <= usize::from(area.height)
}

/// The problem at the cursor. The cause of the message's errors is added if it is not under the grid.
fn problems(shared: &Shared, message: &OpenMessage, areas: &Areas) -> Vec<Part> {
    let (tree, id, span) = (&message.tree, message.selected(), message.span());
    let here = tree.independent_problems().map(|(_, found)| found).find(|found| {
        let location = found.problem.span;
        location.buffer == span.buffer
            && (span.covers(location) || location.contains(span.buffer, message.byte))
            && (found.node == id || tree.value(id).is_some())
    });
    let mut causes = tree.root_causes();
    let here = message.current_problem().or(here).map(|found| &found.problem);
    let here = here.filter(|&problem| !causes.contains(&problem));
    if !areas.notes.is_empty() {
        causes.clear();
    }
    let part = |problem: &Problem| {
        let (label, severity) = problem_label(tree, problem);
        (format!("{label}: {}", escape_str(&problem.message)), shared.theme.severity(severity))
    };
    causes.into_iter().chain(here).map(part).collect()
}

/// The meaning of and advice for an error code.
fn error_texts(error: &ErrorExplanation) -> impl Iterator<Item = Part> {
    let texts = [error.texts.meaning, error.texts.advice].into_iter();
    texts.filter(|text| !text.is_empty()).map(|text| (text.to_owned(), Style::new()))
}

/// The first bytes of the selected leaf, in hex.
fn leading_hex(message: &OpenMessage) -> Option<String> {
    let (tree, id, span) = (&message.tree, message.selected(), message.span());
    if tree.value(id).is_none() || tree.overlaps_gap(span) {
        return None;
    }
    if tree.is_hidden(id) {
        return Some("**".to_owned());
    }
    let bytes = tree.masked(span);
    let mut text: Vec<String> =
        bytes.iter().take(MAX_RAW_BYTES).map(|byte| format!("{byte:02x}")).collect();
    if bytes.len() > MAX_RAW_BYTES {
        text.push("…".to_owned());
    }
    Some(text.join(" "))
}
