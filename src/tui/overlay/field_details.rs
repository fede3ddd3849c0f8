//! The text of the pop-up that shows one field in full.

use super::row_details::displayed;
use crate::analysis::model::{Truncation, Wording, escape_unquoted, node_text, stored_node_text};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::{
    field_value, problem_label,
    provenance::{self, Subject},
};
use crate::protocol::event::{Code, Value};
use crate::tui::message::{OpenMessage, explain_error};

/// The title and lines that describe the selected field.
pub(super) fn describe(message: &OpenMessage) -> Option<(String, Vec<String>)> {
    let id = message.selected();
    let columns = node_text(&message.tree, id, Wording::Counted, Truncation::Wide)?;
    let mut paragraphs = Vec::new();
    // A comment has taken the place of the description.
    let description =
        stored_node_text(&message.tree, id, Wording::Counted, Truncation::Wide)?.meaning;
    let is_displaced = message.tree.is_commented(id) && !columns.meaning.contains(&description);
    if !columns.meaning.is_empty() {
        paragraphs.push(columns.meaning);
    }
    if is_displaced {
        paragraphs.push(description);
    }
    paragraphs.extend(explanations(message, id));
    if let Some(value) = full_value(&message.tree, id).or(columns.value) {
        // Several lines come last, or they would push a diagnosis off the screen.
        let at = if value.contains('\n') { paragraphs.len() } else { 0 };
        paragraphs.insert(at, value);
    }
    let mut lines = vec![format!("{}  {}", columns.ty, columns.range)];
    lines.extend(message.origin().map(|(origin, file)| {
        let file = if message.has_several_files() { file } else { "the file" };
        provenance::byte(origin, message.byte, file)
    }));
    paragraphs.extend(comments(message));
    for text in paragraphs {
        lines.push(String::new());
        lines.extend(text.lines().map(str::to_owned));
    }
    let path = message.tree.path(id);
    Some((if path.is_empty() { columns.name } else { path }, lines))
}

/// The pcapng comments that apply to the packet of the byte at the cursor.
fn comments(message: &OpenMessage) -> impl Iterator<Item = String> {
    let packet = message.origin().map(|(origin, _)| origin.packet);
    let comments = message.packet_comments.iter().filter(move |comment| match comment.subject {
        Subject::Packet(number) => packet == Some(number),
        Subject::Interface | Subject::Section => true,
    });
    comments.map(|it| format!("comment on {}: {}", it.subject, displayed(&it.text)))
}

/// The value of a field. `None` where the text of the tree says more: it explains numbers and ids,
/// and why a field has no value.
fn full_value(tree: &Tree, id: NodeId) -> Option<String> {
    if !matches!(tree.value(id), None | Some(Value::String(..) | Value::Bytes(..))) {
        return None;
    }
    let value = field_value(tree, id).ok().filter(|value| !value.is_empty())?;
    Some(displayed(&value))
}

/// The meaning of and advice for an error code, the field's problems, and the diagnosis.
fn explanations(message: &OpenMessage, id: NodeId) -> Vec<String> {
    let mut texts: Vec<String> = Vec::new();
    if let Some(error) = explain_error(&message.tree, id) {
        texts.extend(error.quotation());
        texts.extend([error.texts.meaning, error.texts.advice].map(str::to_owned));
        texts.retain(|text| !text.is_empty());
    }
    let span = message.tree.span(id);
    for found in message.tree.problems() {
        let problem = &found.problem;
        if span.covers(problem.span) || problem.code == Code::Diagnosis {
            let text = escape_unquoted(&problem.message);
            texts.push(format!("{}: {text}", problem_label(&message.tree, problem).0));
        }
    }
    texts
}
