//! Adapts [`crate::paste`] to the TUI, so that a paste shows the same items as `kafscope decode`.

use super::exchanges::DecodedMessage;
use crate::{
    annotate::{Annotated, Interpretation, annotate},
    paste::{self, ItemKind, PasteItem, PasteOptions},
    schema::Catalogue,
};

/// Decodes the contents of a file, which may be text in any notation or raw bytes. Returns `None`
/// unless it contains at least one request or response of a known API and version.
pub fn messages_in(catalogue: &'static Catalogue, content: &[u8]) -> Option<Vec<DecodedMessage>> {
    let items = paste::decode(catalogue, content, PasteOptions::default())
        .ok()?
        .items;
    let mut headers = items.iter().filter_map(PasteItem::header);
    let has_message = headers.any(|header| header.plan.is_some());
    has_message.then(|| items.into_iter().map(to_message).collect())
}

/// Decodes pasted text in any notation.
///
/// # Errors
/// The text contains no bytes to decode.
pub(super) fn decode_paste(
    catalogue: &'static Catalogue,
    text: &str,
) -> Result<Vec<DecodedMessage>, String> {
    let decoded = paste::decode(catalogue, text.as_bytes(), PasteOptions::default());
    let items = decoded.map_err(|error| error.to_string())?.items;
    if items.is_empty() {
        return Err("the pasted text contains no bytes".to_owned());
    }
    Ok(items.into_iter().map(to_message).collect())
}

/// Decodes the edited or reinterpreted bytes of a pasted item.
pub(super) fn redecode_paste(
    catalogue: &'static Catalogue,
    bytes: &[u8],
    interpretation: &Interpretation,
) -> Option<DecodedMessage> {
    let annotated = annotate(catalogue, bytes, interpretation)?;
    // No interpretation names a SASL token or record batches, so detect them again.
    if *interpretation == Interpretation::Captured
        && annotated.tree.has_errors()
        && let Some(item) = token_or_records(catalogue, bytes)
    {
        return Some(to_message(item));
    }
    Some(DecodedMessage::from_annotated(annotated))
}

/// The item for `bytes` if, taken together, they are one SASL token or one run of record batches.
fn token_or_records(catalogue: &'static Catalogue, bytes: &[u8]) -> Option<PasteItem> {
    let decoded = paste::decode(catalogue, bytes, PasteOptions::default()).ok()?;
    let [item] = <[PasteItem; 1]>::try_from(decoded.items).ok()?;
    // Bytes that happen to be text in some notation decode to different bytes.
    let is_same_bytes = item.tree.buffers().first()?.bytes.as_slice() == bytes;
    (is_same_bytes && matches!(item.kind, ItemKind::SaslToken | ItemKind::Records)).then_some(item)
}

fn to_message(item: PasteItem) -> DecodedMessage {
    DecodedMessage::from_annotated(Annotated {
        decoded: item.header().cloned(),
        tree: item.tree,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{model::DecodedAs, tui::message::OpenMessage};

    /// A size-prefixed SASL/PLAIN token for user `bob` with password `secret`.
    const TOKEN: &str = "0000000b 00 626f62 00 736563726574";

    /// One magic 0 message with a null key and a null value.
    const RECORDS: &str = "0000000000000000 0000000e a7ec6803 00 00 ffffffff ffffffff";

    fn open(text: &str) -> OpenMessage {
        OpenMessage::new(decode_paste(Catalogue::current(), text).unwrap().remove(0))
    }

    fn redecoded(message: &OpenMessage) -> OpenMessage {
        let interpretation = message.redecode_interpretation(true);
        let decoded = redecode_paste(Catalogue::current(), message.frame(), &interpretation);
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
        assert!(matches!(
            redecoded(&message).head(),
            Some(DecodedAs::Records)
        ));
    }

    #[test]
    fn structure_keeps_its_type_when_decoded_again() {
        // A consumer protocol subscription to the topic `orders`.
        let message = open("0000 00000001 0006 6f7264657273 ffffffff");
        let Some(DecodedAs::Structure(plan)) = message.head() else {
            panic!("not a structure: {}", message.name());
        };
        assert!(matches!(
            message.redecode_interpretation(true),
            Interpretation::Structure { name, .. } if name == plan.name
        ));
        assert!(!redecoded(&message).tree.has_errors());
    }

    #[test]
    fn file_without_a_request_or_response_is_not_opened() {
        for text in [TOKEN, RECORDS] {
            assert!(messages_in(Catalogue::current(), text.as_bytes()).is_none());
        }
    }
}
