//! Adapts [`crate::text::paste`] to the TUI, so that a paste shows the same items and notes as
//! `kafscope decode`.

use std::sync::Arc;

use super::exchanges::{DecodedMessage, Side};
use crate::message::annotate::{Annotated, Interpretation, annotate};
use crate::message::tree::{Builder, TreeBudget};
use crate::output::render::number_line;
use crate::protocol::decode::{DecodeAs, Framing, undecoded};
use crate::protocol::schema::{Catalogue, Direction};
use crate::text::paste::{
    Controls, DecodeMode, EarlierRequest, NoteKind, Paste, PasteError, PasteItem, PasteNote,
    PasteOptions, PasteVisitor, flags::DecodeFlags, labels::UNDECODED,
};

/// Maximum number of notes kept for one paste. A 1 MB paste can produce 100,000.
const MAX_NOTES: usize = 1000;

/// Text to decode, in any notation.
#[derive(Clone, Debug, Default)]
pub struct PasteRequest {
    pub(crate) text: String,
    /// The type of the bytes. Without one, the first line of `text` may be the flags of `decode`.
    pub(crate) mode: Option<DecodeMode>,
    /// The requests of earlier pastes, which the text may answer.
    pub(crate) earlier: Vec<EarlierRequest>,
}

impl PasteRequest {
    /// A request to decode `text` on its own.
    pub fn new(text: impl Into<String>) -> PasteRequest {
        PasteRequest { text: text.into(), ..PasteRequest::default() }
    }

    /// The type that the request or the first line of its text states, and the text of the bytes.
    pub(crate) fn stated_mode(&self) -> Option<(DecodeMode, &str)> {
        if let Some(mode) = self.mode {
            return Some((mode, &self.text));
        }
        if !self.text.starts_with("--") {
            return None;
        }
        let (flags, rest) = self.text.split_once('\n')?;
        Some((mode_of(flags)?, rest))
    }
}

/// The bytes of an edited or reinterpreted message, to decode again.
#[derive(Clone, Debug)]
pub struct RereadRequest {
    /// The exchange index and side that the bytes replace; `None` for a pasted message.
    pub id: Option<(usize, Side)>,
    pub bytes: Arc<Vec<u8>>,
    pub interpretation: Interpretation,
    /// The pasted request that the bytes answer.
    pub(crate) earlier: Option<EarlierRequest>,
}

/// Decodes the contents of a file, which may be text in any notation or raw bytes. Returns `None`
/// if it contains no bytes to show.
#[cfg(feature = "internals")]
pub fn messages_in(catalogue: &'static Catalogue, content: &[u8]) -> Option<Vec<DecodedMessage>> {
    messages_within(catalogue, content, TreeBudget::WHOLE)
}

/// Like [`messages_in`], with an outline for each message that exceeds `budget`.
pub(crate) fn messages_within(
    catalogue: &'static Catalogue,
    content: &[u8],
    budget: TreeBudget<'static>,
) -> Option<Vec<DecodedMessage>> {
    let messages =
        collect(Paste::parse(catalogue, content, PasteOptions::default()), budget).ok()?;
    (!messages.is_empty()).then_some(messages)
}

/// Decodes pasted text.
///
/// # Errors
/// The text contains no bytes to decode.
pub(super) fn decode_paste(
    catalogue: &'static Catalogue,
    request: &PasteRequest,
    budget: TreeBudget<'static>,
) -> Result<Vec<DecodedMessage>, String> {
    let (mode, text) = request.stated_mode().unwrap_or((DecodeMode::Auto, &request.text));
    let paste = Paste::parse(catalogue, text.as_bytes(), options(mode));
    let messages = collect(paste.map(|paste| paste.after(request.earlier.clone())), budget)
        .map_err(|error| error.to_string())?;
    if messages.is_empty() {
        return Err("the pasted text contains no bytes".to_owned());
    }
    Ok(messages)
}

/// The explanations that `kafscope decode` prints, if `text` has only numbers in log lines.
pub(crate) fn explain_log_numbers(text: &str) -> Option<Vec<String>> {
    match Paste::parse(Catalogue::current(), text.as_bytes(), PasteOptions::default()) {
        Err(PasteError::LogNumbers(numbers)) => Some(numbers.iter().map(number_line).collect()),
        _ => None,
    }
}

/// Decodes edited or reinterpreted bytes as one item, without the context of a capture.
pub(crate) fn redecode_paste(
    catalogue: &'static Catalogue,
    request: &RereadRequest,
    budget: TreeBudget<'static>,
) -> Option<DecodedMessage> {
    let (bytes, interpretation) = (request.bytes.as_slice(), &request.interpretation);
    let mode = match interpretation {
        Interpretation::Captured => DecodeMode::Auto,
        &Interpretation::Message { direction, api, version } => match direction {
            Direction::Request => DecodeMode::Request { api, version },
            Direction::Response => DecodeMode::Messages(DecodeAs::Responses { api, version }),
        },
        Interpretation::Structure { .. } | Interpretation::SizedToken => {
            return annotated(catalogue, bytes, interpretation);
        }
        Interpretation::Flags(flags) => mode_of(flags)?,
    };
    let earlier = Vec::from_iter(request.earlier.clone());
    let paste = Paste::from_bytes(catalogue, bytes, options(mode));
    let messages = match collect(paste.map(|paste| paste.after(earlier)), budget) {
        Ok(messages) => messages,
        Err(error) => {
            let (mut tree, ()) = Builder::build(bytes.to_vec(), |bytes, sink| {
                undecoded(UNDECODED, bytes, sink);
            });
            tree.add_note(error.to_string());
            return Some(DecodedMessage::from_annotated(Annotated { tree, decoded: None }));
        }
    };
    // The tree must cover exactly the bytes that are being edited.
    let is_whole = |message: &DecodedMessage| {
        let frame = message.tree.buffers().first();
        frame.is_some_and(|frame| frame.raw_bytes.as_slice() == bytes)
    };
    messages.into_iter().find(is_whole).or_else(|| {
        let one_frame = match (mode, interpretation) {
            (DecodeMode::Messages(DecodeAs::Responses { api, version }), _) => {
                &Interpretation::Message { direction: Direction::Response, api, version }
            }
            (_, Interpretation::Message { .. }) => interpretation,
            _ => &Interpretation::Captured,
        };
        annotated(catalogue, bytes, one_frame)
    })
}

fn mode_of(flags: &str) -> Option<DecodeMode> {
    DecodeFlags::parse(flags).and_then(DecodeFlags::mode).ok()
}

fn options(mode: DecodeMode) -> PasteOptions {
    PasteOptions { mode, ..PasteOptions::default() }
}

/// Decodes the best interpretation and attaches each note to the tree of its item.
fn collect(
    paste: Result<Paste, PasteError>,
    budget: TreeBudget<'static>,
) -> Result<Vec<DecodedMessage>, PasteError> {
    let mut collector = Collector { items: Vec::new(), notes: Vec::new(), budget };
    paste?.visit_best(&mut collector)?;
    let Collector { mut items, notes, .. } = collector;
    for (n_before, note) in notes {
        // A hint follows or precedes its item. Other notes precede the first item they concern.
        let is_about_next = note.kind != NoteKind::Hint
            || note.position.is_some_and(|position| {
                let next = items.get(n_before).and_then(PasteItem::positions);
                next.and_then(<[_]>::first) == Some(&position)
            });
        let idx = n_before.saturating_sub(usize::from(!is_about_next));
        let idx = idx.min(items.len().saturating_sub(1));
        if let Some(item) = items.get_mut(idx) {
            item.tree.add_note(match note.position {
                Some(at) if note.kind != NoteKind::Hint => {
                    format!("line {}, column {}: {}", at.line, at.column, note.text)
                }
                _ => note.text,
            });
        }
    }
    let message = |item: PasteItem| {
        DecodedMessage::from_annotated(Annotated {
            decoded: item.header().cloned(),
            tree: item.tree,
        })
    };
    Ok(items.into_iter().map(message).collect())
}

struct Collector {
    budget: TreeBudget<'static>,
    items: Vec<PasteItem>,
    /// Each note with the number of items before it.
    notes: Vec<(usize, PasteNote)>,
}

impl PasteVisitor for Collector {
    type Error = PasteError;

    fn item(&mut self, item: PasteItem) -> Result<(), PasteError> {
        self.items.push(item);
        Ok(())
    }

    fn budget(&self) -> TreeBudget<'static> {
        self.budget
    }

    fn note(&mut self, note: PasteNote) {
        if self.wants_notes() {
            self.notes.push((self.items.len(), note));
        }
    }

    fn wants_notes(&self) -> bool {
        self.notes.len() < MAX_NOTES
    }

    fn controls(&self) -> Controls {
        Controls::Keys
    }
}

/// Decodes one frame in full, without cluster metadata.
fn annotated(
    catalogue: &'static Catalogue,
    bytes: &[u8],
    interpretation: &Interpretation,
) -> Option<DecodedMessage> {
    let builder = Builder::new(Vec::new());
    annotate(catalogue, builder, TreeBudget::WHOLE, Framing::Sized, bytes, interpretation)
        .map(DecodedMessage::from_annotated)
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::analysis::model::DecodedAs;
    use crate::tui::message::OpenMessage;

    /// A size-prefixed SASL/PLAIN token for user `bob` with password `secret`.
    const TOKEN: &str = "0000000b 00 626f62 00 736563726574";

    /// One magic 0 message with a null key and a null value.
    const RECORDS: &str = "0000000000000000 0000000e a7ec6803 00 00 ffffffff ffffffff";

    fn open(text: &str) -> OpenMessage {
        let messages =
            decode_paste(Catalogue::current(), &PasteRequest::new(text), TreeBudget::USUAL);
        OpenMessage::new(messages.unwrap().remove(0))
    }

    fn redecoded(message: &OpenMessage) -> OpenMessage {
        let request = message.reread_request(None);
        let decoded = redecode_paste(Catalogue::current(), &request, TreeBudget::USUAL);
        OpenMessage::new(decoded.unwrap())
    }

    #[test]
    fn sasl_token_stays_a_hidden_token_after_an_edit() {
        let mut message = open(TOKEN);
        assert!(matches!(message.head(), Some(DecodedAs::SaslToken)));
        message.byte = 5;
        message.overwrite(b"r");
        let message = redecoded(&message);
        assert!(matches!(message.head(), Some(DecodedAs::SaslToken)));
        assert!(!message.tree.hidden().is_empty());
    }

    #[test]
    fn records_stay_records_after_an_edit() {
        let mut message = open(RECORDS);
        assert!(matches!(message.head(), Some(DecodedAs::Records)));
        message.byte = 7;
        message.overwrite(&[1]);
        assert!(matches!(redecoded(&message).head(), Some(DecodedAs::Records)));
    }

    #[test]
    fn structure_keeps_its_type_when_decoded_again() {
        // A consumer protocol subscription to the topic `orders`.
        let message = open("0000 00000001 0006 6f7264657273 ffffffff");
        let Some(DecodedAs::Structure(plan)) = message.head() else {
            panic!("not a structure: {}", message.name());
        };
        assert_matches!(
            message.reread_request(None).interpretation,
            Interpretation::Structure { name, .. } if name == plan.name
        );
        assert!(!redecoded(&message).tree.has_errors());
    }

    #[test]
    fn file_without_a_request_or_response_is_opened() {
        for text in [TOKEN, RECORDS] {
            assert!(messages_in(Catalogue::current(), text.as_bytes()).is_some());
        }
    }
}
