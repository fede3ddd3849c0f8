//! What the text before pasted bytes, such as `Metadata response:`, says about their type.

use super::evidence::Score;
use crate::protocol::schema::{ApiKey, Direction};

/// The evidence of a label that agrees with a reading.
pub(super) const LABEL: &str = "the label";

/// The text before a run of bytes.
pub(super) struct Label {
    /// In lower case, without separators.
    text: String,
    pub direction: Option<Direction>,
    /// The API with the longest name in the text, since OffsetFetch contains Fetch.
    pub api: Option<ApiKey>,
}

impl Label {
    pub(super) fn new(text: &str) -> Label {
        let mut text = text.to_ascii_lowercase();
        text.retain(|character| character.is_ascii_alphanumeric());
        let direction = match (text.contains("request"), text.contains("response")) {
            (true, false) => Some(Direction::Request),
            (false, true) => Some(Direction::Response),
            _ => None,
        };
        let api = ApiKey::all()
            .filter(|api| api.name().is_some_and(|name| mentions(&text, name)))
            .max_by_key(|api| api.name().map(str::len));
        Label { text, direction, api }
    }

    /// Adds the evidence for a reading of this direction and type name.
    pub(super) fn add_evidence(
        &self,
        score: &mut Score,
        direction: Option<Direction>,
        name: Option<&str>,
    ) {
        if let Some((labelled, direction)) = self.direction.zip(direction) {
            score.add(if labelled == direction { 6.0 } else { -6.0 }, LABEL);
        }
        if name.is_some_and(|name| mentions(&self.text, name)) {
            score.add(10.0, LABEL);
        }
    }
}

fn mentions(text: &str, name: &str) -> bool {
    !text.is_empty() && text.contains(&name.to_ascii_lowercase())
}
