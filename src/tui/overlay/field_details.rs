//! The text of the pop-up that shows one field in full.

use crate::analysis::model::{Truncation, Wording, escape_unquoted, node_text};
use crate::message::tree::NodeId;
use crate::output::render::{problem_label, provenance};
use crate::protocol::event::{Code, Role, Value};
use crate::protocol::explain::ErrorCode;
use crate::tui::message::OpenMessage;

/// Maximum number of characters shown of a value, which is about a hundred screens.
const MAX_VALUE_CHARS: usize = 256 << 10;

/// The title and lines that describe the selected field.
pub(super) fn describe(message: &OpenMessage) -> Option<(String, Vec<String>)> {
    let id = message.selected();
    let columns = node_text(&message.tree, id, Wording::Counted, Truncation::Wide)?;
    let mut paragraphs = Vec::new();
    paragraphs.extend(columns.value.map(shortened));
    if !columns.meaning.is_empty() {
        paragraphs.push(columns.meaning);
    }
    paragraphs.extend(explanations(message, id));
    let mut lines = vec![format!("{}  {}", columns.ty, columns.range)];
    lines.extend(message.origin().map(|(origin, file)| {
        let file = if message.has_several_files() { file } else { "the file" };
        provenance::byte(origin, message.byte, file)
    }));
    lines.extend(paragraphs.into_iter().flat_map(|text| [String::new(), text]));
    let path = message.tree.path(id);
    Some((if path.is_empty() { columns.name } else { path }, lines))
}

pub(super) fn shortened(mut value: String) -> String {
    if let Some((end, _)) = value.char_indices().nth(MAX_VALUE_CHARS) {
        value.truncate(end);
        value.push('…');
    }
    value
}

/// The meaning of and advice for an error code, the field's problems, and the diagnosis.
fn explanations(message: &OpenMessage, id: NodeId) -> Vec<String> {
    let mut texts: Vec<String> = Vec::new();
    let role = message.tree.node(id).map(|node| node.role);
    if let (Some(Role::ErrorCode), Some(Value::Int16(code))) = (role, message.tree.value(id)) {
        let code = ErrorCode(code);
        let parts = [code.meaning(), code.advice()].into_iter().flatten();
        texts.extend(parts.map(str::to_owned));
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
