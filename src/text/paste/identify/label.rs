//! What the text before pasted bytes, such as `Metadata response:`, and the notes beside them say
//! about their type.

use super::{evidence::Score, frame_type::FrameType};
use crate::protocol::decode::Framing;
use crate::protocol::schema::{ApiKey, Direction};
use crate::text::hextext::Note;

/// The evidence of a label that agrees with a reading.
pub(crate) const LABEL: &str = "the label";

/// A longer label is a sentence or a log line, which may mention any message.
const MAX_TITLE_WORDS: usize = 8;

/// The text before a run of bytes.
pub(crate) struct Label {
    /// In lower case, without separators.
    text: String,
    pub direction: Option<Direction>,
    /// The API with the longest name in the text, since OffsetFetch contains Fetch.
    pub api: Option<ApiKey>,
    pub version: Option<i16>,
    /// Whether the text is little more than the name of a response, such as `Fetch v4 response`.
    pub is_response_title: bool,
}

impl Label {
    pub(crate) fn new(text: &str) -> Label {
        let mut text = text.to_ascii_lowercase();
        let version = named_version(&text);
        let words = text.split(|c: char| !c.is_ascii_alphanumeric());
        let n_words = words.filter(|word| !word.is_empty()).count();
        text.retain(|character| character.is_ascii_alphanumeric());
        let direction = named_direction(&text);
        let api = ApiKey::all()
            .filter(|api| api.name().is_some_and(|name| mentions(&text, name)))
            .max_by_key(|api| api.name().map(str::len));
        // "producer response" does not name Produce.
        let name = api.and_then(ApiKey::name).map(str::to_ascii_lowercase);
        let is_whole_name =
            name.and_then(|name| text.split_once(&name)).is_some_and(|(_, rest)| {
                rest.is_empty() || rest.starts_with('v') || rest.starts_with("response")
            });
        let is_response_title =
            direction == Some(Direction::Response) && is_whole_name && n_words <= MAX_TITLE_WORDS;
        Label { text, direction, api, version, is_response_title }
    }

    /// Whether `reading` is a response of the labelled API, and of the labelled version if any.
    pub(crate) fn states(&self, reading: FrameType) -> bool {
        let FrameType::Response { api, version, .. } = reading else {
            return false;
        };
        self.direction != Some(Direction::Request)
            && self.api == Some(api)
            && self.version.is_none_or(|stated| stated == version)
    }

    /// Adds the evidence for a reading of this direction, type name and version.
    pub(crate) fn add_evidence(
        &self,
        score: &mut Score,
        direction: Option<Direction>,
        name: Option<&str>,
        version: i16,
    ) {
        if let Some((labelled, direction)) = self.direction.zip(direction) {
            score.add(if labelled == direction { 6.0 } else { -6.0 }, LABEL);
        }
        if name.is_some_and(|name| mentions(&self.text, name)) {
            score.add(if self.version == Some(version) { 16.0 } else { 10.0 }, LABEL);
        }
    }
}

/// The direction that `text` names, unless it names both.
pub(crate) fn named_direction(text: &str) -> Option<Direction> {
    let text = text.to_ascii_lowercase();
    match (text.contains("request"), text.contains("response")) {
        (true, false) => Some(Direction::Request),
        (false, true) => Some(Direction::Response),
        _ => None,
    }
}

/// The number in `v7` or `version 7`. Neither `v2.1` nor `header v1` is the version of a message.
fn named_version(text: &str) -> Option<i16> {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '.');
    let mut words = words.map(|word| word.trim_end_matches('.')).filter(|word| !word.is_empty());
    while let Some(word) = words.next() {
        if word.ends_with("header") {
            words.next();
            continue;
        }
        let digits = if word == "version" { words.next() } else { word.strip_prefix('v') };
        if let Some(version) = digits.and_then(|digits| digits.parse().ok()) {
            return Some(version);
        }
    }
    None
}

/// The framing of the response at offset `start`, if `notes` name its header: a correlation id that
/// comes first, or directly after the size. A request has its API key there.
pub(crate) fn noted_response(notes: &[Note], start: usize) -> Option<Framing<'static>> {
    let is_named = |at: usize, names: &[&str]| {
        let first = notes.partition_point(|note| note.at < at);
        let here = notes.iter().skip(first).take_while(|note| note.at == at);
        // A note beside a longer row describes several fields.
        let mut texts =
            here.filter(|note| note.end <= at + 4).map(|note| note.text.to_ascii_lowercase());
        texts.any(|text| names.iter().any(|name| text.contains(name)))
    };
    if is_named(start, &["size", "length"]) {
        is_named(start + 4, &["correlation"]).then_some(Framing::Sized)
    } else {
        is_named(start, &["correlation"]).then_some(Framing::Bare)
    }
}

fn mentions(text: &str, name: &str) -> bool {
    !text.is_empty() && text.contains(&name.to_ascii_lowercase())
}
