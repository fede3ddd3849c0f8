//! Formats the message, the selected field or a range of bytes for the clipboard.

use std::fmt::{self, Write};

use super::{literal::Notation, osc52::MAX_CLIPBOARD_BYTES};
use crate::analysis::model::{Truncation, json_message};
use crate::message::tree::Tree;
use crate::output::render::{
    CopyRefusal, Palette, Parts, check_copyable, field_value, message, write_json,
};
use crate::protocol::wire::{BufferId, Span};
use crate::text::paste::saved::SavedPastes;
use crate::tui::message::OpenMessage;

/// A format that can be copied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CopyFormat {
    Value,
    Path,
    Message(Notation),
    /// The selected range of bytes, or else the bytes of the selected field.
    Selection(Notation),
    Json,
    Annotated,
    /// The form of saved pastes.
    Commented,
}

/// The copy menu: shortcut and format.
const COPY_MENU: [(char, CopyFormat); 17] = [
    ('m', CopyFormat::Message(Notation::Hex)),
    ('v', CopyFormat::Value),
    ('p', CopyFormat::Path),
    ('h', CopyFormat::Selection(Notation::Hex)),
    ('c', CopyFormat::Message(Notation::C)),
    ('g', CopyFormat::Message(Notation::Go)),
    ('r', CopyFormat::Message(Notation::Rust)),
    ('a', CopyFormat::Message(Notation::Java)),
    ('y', CopyFormat::Message(Notation::Python)),
    ('n', CopyFormat::Json),
    ('t', CopyFormat::Annotated),
    ('s', CopyFormat::Commented),
    ('C', CopyFormat::Selection(Notation::C)),
    ('G', CopyFormat::Selection(Notation::Go)),
    ('R', CopyFormat::Selection(Notation::Rust)),
    ('A', CopyFormat::Selection(Notation::Java)),
    ('Y', CopyFormat::Selection(Notation::Python)),
];

/// The shortcut, format and label of each row of the menu. A selected range comes first.
pub(crate) fn copy_choices(message: &OpenMessage) -> Vec<(char, CopyFormat, String)> {
    let mut rows = COPY_MENU;
    if message.range().is_some() {
        rows.sort_by_key(|(_, format)| !matches!(format, CopyFormat::Selection(_)));
    }
    rows.into_iter().map(|(key, format)| (key, format, label(message, format))).collect()
}

fn label(message: &OpenMessage, format: CopyFormat) -> String {
    let selection = if message.range().is_some() { "selected bytes" } else { "field bytes" };
    match format {
        CopyFormat::Value => "field value".to_owned(),
        CopyFormat::Path => "field path".to_owned(),
        CopyFormat::Message(notation) => format!("message as {}", notation.name()),
        CopyFormat::Selection(notation) => format!("{selection} as {}", notation.name()),
        CopyFormat::Json => "message as JSON".to_owned(),
        CopyFormat::Annotated => "message as annotated text".to_owned(),
        CopyFormat::Commented => "message as hex with comments".to_owned(),
    }
}

/// Returns the text to copy and a confirmation.
///
/// # Errors
/// The selection cannot be copied in that format, or is too large.
pub(crate) fn copy(message: &OpenMessage, format: CopyFormat) -> Result<(String, String), String> {
    let (text, notice) = confirmed(text(message, format)?, &label(message, format))?;
    let is_malformed =
        matches!(format, CopyFormat::Message(_)) && message.tree.confidence().is_some();
    Ok((text, if is_malformed { format!("not repaired; {notice}") } else { notice }))
}

/// Returns `text`, which `label` describes, and a confirmation that it was copied.
///
/// # Errors
/// The text is too large.
pub(crate) fn confirmed(text: String, label: &str) -> Result<(String, String), String> {
    if text.len() > MAX_CLIPBOARD_BYTES {
        return Err(format!(
            "{} bytes exceed the terminal clipboard limit of {MAX_CLIPBOARD_BYTES}; save to a \
             file instead",
            text.len()
        ));
    }
    // "Sent", not "copied": terminals do not acknowledge OSC 52.
    let n_chars = text.chars().count();
    let notice = format!("sent the {label} to the terminal's clipboard, {n_chars} characters");
    Ok((text, notice))
}

fn text(message: &OpenMessage, format: CopyFormat) -> Result<String, &'static str> {
    if message.tree.is_outline()
        && matches!(format, CopyFormat::Json | CopyFormat::Annotated | CopyFormat::Commented)
    {
        return Err("this message exceeds the terminal clipboard limit; save to a file instead");
    }
    match format {
        CopyFormat::Value => field_value(&message.tree, message.selected()).map_err(refusal_text),
        CopyFormat::Path => Ok(message.tree.path(message.selected())),
        CopyFormat::Json => json(message).ok_or("this message has no JSON form"),
        CopyFormat::Annotated => {
            let mut text = String::new();
            // Writing to a `String` cannot fail.
            let _ = write_annotated(&mut text, &message.tree);
            Ok(text)
        }
        CopyFormat::Commented => {
            let saved = message.saved_form()?.filter(|it| it.n_hidden_comments == 0);
            Ok(SavedPastes(vec![saved.ok_or(SECRET_ERROR)?]).to_string())
        }
        CopyFormat::Message(notation) => {
            literal(message, Span::new(BufferId::FRAME, 0, message.frame_len()), notation)
        }
        CopyFormat::Selection(notation) => literal(message, message.selection(), notation),
    }
}

fn literal(open: &OpenMessage, span: Span, notation: Notation) -> Result<String, &'static str> {
    // Only a tree that is up to date says which bytes are secret.
    open.check_decoded()?;
    check_copyable(&open.tree, span).map_err(refusal_text)?;
    Ok(notation.format(&open.tree.masked(span)))
}

fn refusal_text(refusal: CopyRefusal) -> &'static str {
    match refusal {
        CopyRefusal::Missing => "this field is missing, so it has no value",
        CopyRefusal::Secret => SECRET_ERROR,
        CopyRefusal::NotCaptured => {
            "some of these bytes were not captured; only captured fields can be copied"
        }
        CopyRefusal::NoJson => "this field has no JSON form",
    }
}

/// The error for copying or saving a hidden secret.
pub(crate) const SECRET_ERROR: &str =
    "this contains a secret; show secrets first to copy or save it";

fn json(open: &OpenMessage) -> Option<String> {
    let line = json_message(&open.tree, &open.head()?);
    let mut text = Vec::new();
    write_json(&mut text, &line).ok()?;
    String::from_utf8(text).ok()
}

/// Writes the tree, problems and grid as `show` prints them.
pub(crate) fn write_annotated(out: &mut impl Write, tree: &Tree) -> fmt::Result {
    message(out, tree, Parts::All, Truncation::Wide, Palette::Plain, |_| None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::message::tests::open;

    #[test]
    fn copies_the_selected_field() {
        let mut message = open(2);
        let name = message.tree.nodes().find(|&id| message.tree.path(id) == "Topics[1].Name");
        message.select(name.unwrap());
        assert_eq!(text(&message, CopyFormat::Value).unwrap(), "topic-1");
        assert_eq!(text(&message, CopyFormat::Path).unwrap(), "Topics[1].Name");
        assert_eq!(
            text(&message, CopyFormat::Selection(Notation::Hex)).unwrap(),
            "0007746f7069632d31"
        );
        assert!(text(&message, CopyFormat::Annotated).unwrap().contains("\"topic-1\""));
        let json = text(&message, CopyFormat::Json).unwrap();
        assert!(json.contains(r#""Name":"topic-1""#), "{json}");
    }

    #[test]
    fn menu_shortcuts_are_unique() {
        let mut letters = COPY_MENU.map(|(letter, _)| letter).to_vec();
        letters.sort_unstable();
        letters.dedup();
        assert_eq!(letters.len(), COPY_MENU.len());
    }
}
