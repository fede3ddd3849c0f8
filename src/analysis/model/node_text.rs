//! The display text of one tree node (name, type, value, range, meaning), shared by all outputs.

use std::{borrow::Cow, fmt::Write};

use super::{
    data_text::{
        MAX_HEX_BYTES, Truncation, bytes, complete_characters, ellipsize, is_quoted, string,
    },
    escape::{escape_str, escape_user_input},
    field_context::context_note,
    hex::hex,
    length_note::{COMPACT_SIZE_NOTE, length_note, length_note_of},
    range::range_in,
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Node, Prefix, Role, Shape, Value, counted};
use crate::protocol::explain::{self, ClusterLookup, DescribedValue};
use crate::protocol::payload::{guess, is_plain_text};

/// Whether a tree shows a real message, or a sample that illustrates a message's layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wording {
    /// A real message: lengths count real elements, and a description says only what applies to the
    /// value.
    Counted,
    /// A layout: an array has a sample element, and a description covers every value.
    Sample,
}

/// The display text of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeText {
    /// Field name, with the index if the node is an array element.
    pub name: String,
    /// The name of the node's type; empty for a frame.
    pub ty: Cow<'static, str>,
    /// Formatted value, if the node has one.
    pub value: Option<String>,
    /// The node's offset and size: `[0x0000, 4B]`, or `[1:0x0000, 4B]` in the first decompressed
    /// buffer.
    pub range: String,
    /// Description of the field; may be empty.
    pub meaning: String,
}

const MAX_MEANING_CHARS: usize = 78;
/// Limit on a field's description with [`Truncation::Fit`]; longer lines are hard to read.
const MAX_FITTED_MEANING_CHARS: usize = 160;
/// A string of up to this many bytes may be a name, and is never truncated.
pub(crate) const MAX_WHOLE_STRING_BYTES: usize = 255;

/// The display text of node `id`, or `None` if it does not exist.
pub fn node_text(
    tree: &Tree,
    id: NodeId,
    wording: Wording,
    truncation: Truncation,
) -> Option<NodeText> {
    let text = stored_node_text(tree, id, wording, truncation)?;
    let Some(cut) = tree.cut_string(id) else {
        return Some(NodeText { meaning: with_comments(tree, id, text.meaning), ..text });
    };
    let mut value = text.value;
    if !tree.is_hidden(id) {
        let start = string(complete_characters(&tree.masked(cut.text)), Prefix::None, truncation);
        value =
            Some(format!("{start} ({} of {})", cut.text.len, counted(cut.declared_len, "byte")));
    }
    let index = cut.node.index.map_or_default(|index| format!("[{index}]"));
    let (name, meaning) = (cut.node.name.to_owned() + &index, full_meaning(tree, id, wording)?);
    Some(NodeText { name, ty: ty(&cut.node), value, meaning, ..text })
}

/// Like [`node_text`], but a string whose end is missing stays undecoded bytes, as it is in the tree.
pub(crate) fn stored_node_text(
    tree: &Tree,
    id: NodeId,
    wording: Wording,
    truncation: Truncation,
) -> Option<NodeText> {
    let node = tree.node(id)?;
    let span = tree.span(id);
    let mut name = tree.name(id).to_owned();
    if let Some(index) = node.index {
        let _ = write!(name, "[{index}]");
    }
    let meaning = stored_meaning(tree, id, wording).unwrap_or_default();
    Some(NodeText {
        name,
        ty: ty(node),
        value: value_text(tree, id, wording, truncation),
        range: range_in(tree, span),
        meaning: match truncation {
            // A remark on why a key or value was not decoded ends with the position of the error,
            // which truncation would lose.
            Truncation::Short if tree.remark(id).is_some() => {
                ellipsize(meaning, MAX_FITTED_MEANING_CHARS)
            }
            Truncation::Short => ellipsize(meaning, MAX_MEANING_CHARS),
            Truncation::Fit(_) => ellipsize(meaning, MAX_FITTED_MEANING_CHARS),
            Truncation::Wide => meaning,
        },
    })
}

/// A field's name and value, without how its length is encoded. A topic id gives way to its name.
pub(crate) fn named_value(tree: &Tree, id: NodeId, truncation: Truncation) -> Option<String> {
    let quoted = |text| string(text, Prefix::None, truncation);
    let value = tree.value(id).filter(|_| !tree.is_hidden(id));
    if let (Role::TopicId, Some(Value::Uuid(topic_id))) = (tree.node(id)?.role, value)
        && let Some(name) = tree.cluster().topic(topic_id)
    {
        return Some(format!("topic {}", quoted(name.as_bytes())));
    }
    let text = match value {
        Some(Value::String(text, _)) => quoted(text),
        _ => value_text(tree, id, Wording::Counted, truncation)?,
    };
    Some(format!("{} {text}", tree.name(id)))
}

fn value_text(tree: &Tree, id: NodeId, wording: Wording, truncation: Truncation) -> Option<String> {
    if let Some(label) = value_label(tree, id) {
        return Some(label.to_owned());
    }
    let (node, note) = (tree.node(id)?, fault_note(tree, id));
    let text = match tree.value(id) {
        Some(_) if tree.is_all_hidden(id) => Some("*** (hidden)".to_owned()),
        Some(value) => Some(leaf_value(node, value, tree.cluster(), wording, truncation)),
        None => compound_value(node),
    };
    if note.is_empty() {
        return text;
    }
    // The usual notes on an encoding would describe bytes that were not sent.
    let is_length = matches!(node.role, Role::Length { .. } | Role::Size { .. });
    let number = match tree.value(id) {
        Some(Value::Bytes(bytes @ [_, ..], Prefix::None)) if bytes.len() <= MAX_HEX_BYTES => {
            Some(format!("0x{}", hex(bytes)))
        }
        value => value.filter(|_| is_length).and_then(scalar_text),
    };
    let text = number.or(text).unwrap_or_else(|| "field".to_owned());
    let (before, after) = text.rsplit_once(&length_note_of(tree, id)).unwrap_or((&text, ""));
    Some(format!("{before}{after}{note}"))
}

/// The words that a recovered tree has in place of the value of node `id`.
pub(crate) fn value_label(tree: &Tree, id: NodeId) -> Option<&'static str> {
    match id {
        NodeId::ROOT if tree.is_type_guessed() => Some("guessed type"),
        NodeId::ROOT => tree.is_guess().then_some("low confidence"),
        _ if tree.is_guess() => tree.is_missing(id).then_some("possibly missing"),
        _ => tree.is_missing(id).then_some("missing"),
    }
}

/// The end of the displayed value of a faulty node, such as ` (expected 200)`; otherwise empty.
pub(crate) fn fault_note(tree: &Tree, id: NodeId) -> String {
    let Some(fault) = tree.fault(id).filter(|_| !tree.is_missing(id)) else {
        return String::new();
    };
    let note = match fault.note.as_str() {
        "" => "",
        _ if tree.hides_any(fault.span) => "wrong",
        note => note,
    };
    match (tree.is_guess(), note) {
        (false, "") => String::new(),
        (false, _) => format!(" ({note})"),
        (true, _) => format!(" ({})", format!("possibly {note}").trim_end()),
    }
}

/// The untruncated description of node `id`, or its comments.
pub(crate) fn full_meaning(tree: &Tree, id: NodeId, wording: Wording) -> Option<String> {
    let meaning = match tree.cut_string(id) {
        Some(cut) => format!("the start of {}, which declares more bytes", cut.path),
        None => stored_meaning(tree, id, wording)?,
    };
    Some(with_comments(tree, id, meaning))
}

/// The escaped comments of node `id`, each after a semicolon; empty if it has none.
pub(crate) fn row_comments(tree: &Tree, id: NodeId) -> String {
    let texts = tree.comment_texts(id).map(|text| format!("; {}", escape_user_input(&text)));
    Vec::from_iter(texts).join(" ")
}

/// Replaces `meaning` with the comments of node `id`, if it has any. They follow what is said of a
/// fault, and of the root, which may state the version or a doubt.
fn with_comments(tree: &Tree, id: NodeId, meaning: String) -> String {
    if !tree.is_commented(id) {
        return meaning;
    }
    let is_kept = id == NodeId::ROOT || tree.fault(id).is_some() || tree.cut_string(id).is_some();
    let comments = row_comments(tree, id);
    if is_kept && !meaning.is_empty() { format!("{meaning} {comments}") } else { comments }
}

fn stored_meaning(tree: &Tree, id: NodeId, wording: Wording) -> Option<String> {
    let node = tree.node(id)?;
    if let Some(fault) = tree.fault(id).filter(|fault| !tree.hides_any(fault.span)) {
        return Some(fault.remark.clone());
    }
    if id == NodeId::ROOT
        && let Some(guess) = tree.type_guess()
    {
        return Some(guess.remark().to_owned());
    }
    if id == NodeId::ROOT && tree.is_guess() {
        return Some("this reading is a guess".to_owned());
    }
    let is_embedded = tree
        .parent(id)
        .and_then(|parent| tree.node(parent))
        .is_some_and(|parent| matches!(parent.shape, Shape::Content { .. }));
    Some(match node.shape {
        // A structure embedded in a bytes field, not a message body.
        Shape::Body { version } if is_embedded => format!("version {version}"),
        _ if tree.is_hidden(id) => node.about.to_owned(),
        _ if wording == Wording::Sample => meaning(node, tree.value(id), wording),
        // A note specific to this message precedes the generic description.
        _ => match tree.remark(id).or_else(|| context_note(tree, id)) {
            Some(context) => note(context, &meaning(node, tree.value(id), wording)),
            None => meaning(node, tree.value(id), wording),
        },
    })
}

fn ty(node: &Node) -> Cow<'static, str> {
    match node.shape {
        Shape::Message { version: ..0 } => "message".into(),
        Shape::Message { version } => format!("message v{version}").into(),
        Shape::Frame => "".into(),
        Shape::Header { version } => format!("v{version}").into(),
        Shape::Body { .. } => "struct".into(),
        Shape::Struct { ty, .. } | Shape::Leaf { ty } | Shape::Content { ty, .. } => ty.into(),
        Shape::Array { of, .. } => format!("[]{of}").into(),
        Shape::TaggedFields { .. } => "[]tagged_field".into(),
        Shape::TaggedField { tag, .. } => format!("tag {tag}").into(),
    }
}

fn compound_value(node: &Node) -> Option<String> {
    Some(match node.shape {
        Shape::Array { len: None, .. } | Shape::Struct { present: false, .. } => {
            match explain::null_meaning(node) {
                Some(meaning) => format!("null ({meaning})"),
                None => "null".to_owned(),
            }
        }
        Shape::Array { len: Some(count), .. } => counted(count, "element"),
        Shape::Struct { present: true, .. } => "struct".to_owned(),
        Shape::TaggedFields { count } => counted(count, "field"),
        Shape::Content { len, .. } => counted(len, "byte"),
        _ => return None,
    })
}

fn leaf_value(
    node: &Node,
    value: Value<'_>,
    known: ClusterLookup<'_>,
    wording: Wording,
    truncation: Truncation,
) -> String {
    let plain = match value {
        Value::Null(prefix) => {
            let note = length_note(prefix, None);
            return match explain::null_meaning(node) {
                Some(meaning) => format!("null{note}, {meaning}"),
                None => format!("null{note}"),
            };
        }
        Value::String(digits, _) if node.shape == Shape::JSON_NUMBER => {
            return String::from_utf8_lossy(digits).into_owned();
        }
        Value::String(text, prefix) => {
            let is_short = text.len() <= MAX_WHOLE_STRING_BYTES;
            let text = string(text, prefix, if is_short { Truncation::Wide } else { truncation });
            return match explain::stream_time(node, value) {
                Some(time) => format!("{text}, stream time {time}"),
                None => text,
            };
        }
        Value::Bytes(bytes, _) if node.role == Role::NotCaptured => {
            return format!("{} bytes", bytes.len());
        }
        Value::Bytes(bytes, prefix) => return self::bytes(bytes, prefix, truncation),
        scalar => scalar_text(scalar).unwrap_or_default(),
    };
    match (node.role, value) {
        (Role::Size { .. }, Value::Uvarint(_)) => format!("{plain}{COMPACT_SIZE_NOTE}"),
        (Role::Checksum { computed }, Value::Uint32(stored)) => checksum(stored, computed),
        (Role::Length { .. }, Value::Uvarint(0)) => "0 (compact, null)".to_owned(),
        (Role::Length { .. }, Value::Uvarint(_)) => format!("{plain} (compact, n+1)"),
        (Role::Length { .. }, Value::Int32(-1)) => "-1 (null)".to_owned(),
        // The zeros of a sample are placeholders, so they are not interpreted.
        (role, _) if wording == Wording::Sample && role != Role::ApiKey => plain,
        _ => match explain::meaning(node, &value, known) {
            // Topic and host names come from the wire and must be escaped.
            Some(meaning) => match (node.role, escape_str(&meaning), truncation) {
                (
                    Role::TopicId | Role::BrokerId,
                    meaning,
                    Truncation::Short | Truncation::Fit(_),
                ) => {
                    format!("{plain} ({})", ellipsize(meaning, MAX_MEANING_CHARS))
                }
                (_, meaning, _) => format!("{plain} ({meaning})"),
            },
            None => plain,
        },
    }
}

/// A boolean, number or UUID without any annotation.
pub(crate) fn scalar_text(value: Value<'_>) -> Option<String> {
    Some(match value {
        Value::Null(_) | Value::String(..) | Value::Bytes(..) => return None,
        Value::Bool(value) => value.to_string(),
        Value::Uuid(value) => value.to_string(),
        Value::Float64(value) => value.to_string(),
        Value::Int8(value) => value.to_string(),
        Value::Int16(value) => value.to_string(),
        Value::Int32(value) | Value::Varint(value) => value.to_string(),
        Value::Int64(value) | Value::Varlong(value) => value.to_string(),
        Value::Uint16(value) => value.to_string(),
        Value::Uint32(value) | Value::Uvarint(value) => value.to_string(),
    })
}

/// A checksum with the result of verifying it.
fn checksum(stored: u32, computed: Option<u32>) -> String {
    match computed {
        None => format!("0x{stored:08x} (not checked)"),
        Some(computed) if computed == stored => format!("0x{stored:08x} (valid)"),
        Some(computed) => format!("0x{stored:08x} (wrong, computed 0x{computed:08x})"),
    }
}

fn meaning(node: &Node, value: Option<Value<'_>>, wording: Wording) -> String {
    let about = || match described_value(node, value).filter(|_| wording == Wording::Counted) {
        Some(value) => explain::applicable_description(node.about, value),
        None => node.about.to_owned(),
    };
    match (node.role, node.shape) {
        (Role::FrameSize, _) if wording == Wording::Sample => {
            format!("{}, patched after encoding", node.about)
        }
        (_, Shape::Body { version }) => format!("message body, version {version}"),
        (Role::Length { count }, _) => {
            let null = matches!(value, Some(Value::Uvarint(0) | Value::Int32(-1)));
            match (count, wording) {
                (0, _) if null => "null, no elements follow".to_owned(),
                (0, _) => "no elements follow".to_owned(),
                (1, Wording::Sample) => "one sample element follows".to_owned(),
                (1, Wording::Counted) => "1 element follows".to_owned(),
                (count, _) => format!("{count} elements follow"),
            }
        }
        (Role::Size { bytes }, _) => match bytes {
            1 => "1 byte follows".to_owned(),
            bytes => format!("{bytes} bytes follow"),
        },
        // The absolute offset is shown before the stored delta, since most readers look for it.
        (Role::Offset { absolute }, _) if value != Some(Value::Int64(absolute)) => {
            note(&format!("offset {absolute}"), &about())
        }
        (Role::Timestamp { millis }, _) if value != Some(Value::Int64(millis)) => {
            let derived = match (millis, explain::time(millis)) {
                (-1, _) => "no timestamp".to_owned(),
                (_, Some(time)) => format!("timestamp {millis}, {time}"),
                (_, None) => format!("timestamp {millis}"),
            };
            note(&derived, &about())
        }
        (Role::Payload, _) => match value.and_then(format_guess) {
            Some(guess) => note(&format!("looks like {}", escape_str(&guess)), &about()),
            None => about(),
        },
        _ => about(),
    }
}

fn described_value(node: &Node, value: Option<Value<'_>>) -> Option<DescribedValue> {
    use DescribedValue::{Length, Number};
    Some(match (value, node.shape) {
        (Some(Value::Null(_)), _) | (None, Shape::Struct { present: false, .. }) => Length(None),
        (Some(Value::String(bytes, _) | Value::Bytes(bytes, _)), _) => Length(Some(bytes.len())),
        (Some(Value::Int8(number)), _) => Number(number.into()),
        (Some(Value::Int16(number)), _) => Number(number.into()),
        (Some(Value::Int32(number)), _) => Number(number.into()),
        (Some(Value::Int64(number)), _) => Number(number),
        (None, Shape::Array { len, .. }) => Length(len.map(|len| len as usize)),
        (None, Shape::Content { len, .. }) => Length(Some(len)),
        (None, Shape::Struct { .. }) => Length(Some(1)),
        _ => return None,
    })
}

/// What a key or value looks like, unless its quoted text shows that already.
fn format_guess(value: Value<'_>) -> Option<String> {
    match value {
        Value::Bytes(bytes, _) if !(is_quoted(value) && is_plain_text(bytes)) => guess(bytes),
        _ => None,
    }
}

fn note(derived: &str, about: &str) -> String {
    match about {
        "" => derived.to_owned(),
        about => format!("{derived}; {about}"),
    }
}
