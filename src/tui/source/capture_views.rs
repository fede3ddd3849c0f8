//! The views of a capture as text: its notes and, for other crates, its tables.

use super::{
    reference_views::reference_view,
    tables::{build, model::TableId, text},
    view::{Link, TextLine, View, ViewText},
};
use crate::analysis::check::{Extent, Options, check};
use crate::analysis::model::escape_user_input;
use crate::analysis::stats::By;
use crate::output::render::{Palette, findings_text};
use crate::source::session::{Error, Session, unresolved_note};

/// Maximum number of capture notes shown.
const MAX_NOTES: usize = 10_000;

/// Renders a view of the exchanges in `members`, or of all, until `stop` returns true. `progress`
/// receives the current exchange number.
pub(crate) fn capture_view(
    session: &Session,
    view: &View,
    members: Option<&Vec<u32>>,
    width: usize,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
) -> ViewText {
    if let Some(text) = reference_view(view, width) {
        return text;
    }
    if let Some(id) = text::table_of(view) {
        let mut table =
            |id| text::to_text(&build::of_capture(session, id, members, None, stop, progress).data);
        let mut parts = Vec::from_iter(id.siblings().into_iter().map(|(_, sibling)| sibling));
        // Text has no tables below a topic.
        parts.extend((*view == View::Stats).then_some(TableId::Stats(By::Partition)));
        let mut text = table(&id);
        for sibling in parts.iter().filter(|sibling| **sibling != id) {
            text.lines.push(TextLine::default());
            text.lines.extend(table(sibling).lines);
        }
        return text;
    }
    let View::Occurrences(kind, subject, detail) = view else {
        return notes(session, width);
    };
    let options = Options { extent: Extent::All, slow: None };
    let mut found = build::with_input(session, members, stop, progress, |input| {
        check(session, input.index, input.keep, options)
    });
    found.retain(|it| it.kind == *kind && it.subject == *subject && it.detail == *detail);
    let Some(finding) = found.first() else {
        return ViewText::plain("problems", "this finding no longer occurs");
    };
    let mut text = String::new();
    // Writing to a `String` cannot fail.
    let _ = findings_text(&mut text, &found, Palette::Ansi, Extent::All);
    let mut page = ViewText::plain(format!("{}: all {}", kind.name(), finding.count), &text);
    let occurrences = found.iter().flat_map(|finding| &finding.occurrences);
    for (line, seen) in page.lines.iter_mut().zip(occurrences) {
        let idx = seen.n.and_then(|n| n.checked_sub(1));
        line.link = idx.map(|idx| Link::Exchange(idx as usize));
    }
    page
}

fn notes(session: &Session, width: usize) -> ViewText {
    let index = session.index();
    let left_out = session.capture().skipped_inputs();
    let left_out = left_out.iter().map(Error::skip_note);
    let notes = index.notes().iter().map(ToString::to_string);
    let mut text: String = left_out
        .chain(unresolved_note(&index))
        .chain(session.relays(&index).note(&index, &|_| true))
        .chain(notes)
        .take(MAX_NOTES)
        .map(|note| escape_user_input(&note) + "\n")
        .collect();
    if text.is_empty() {
        text.push_str("no remarks; tab 3 has the findings");
    }
    ViewText::wrapped("remarks about the capture", &text, width)
}
