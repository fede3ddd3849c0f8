use std::assert_matches;

use super::*;
use crate::protocol::schema::Catalogue;

/// An ApiVersions v0 request with correlation id 7 and client id "test".
const REQUEST: &str = "0000000e 0012 0000 00000007 0004 74657374";
/// Its response: no error and no APIs.
const RESPONSE: &str = "0000000a 00000007 0000 00000000";

fn decode(
    catalogue: &'static Catalogue,
    input: &[u8],
    options: PasteOptions,
) -> Result<DecodedPaste, PasteError> {
    let mut decoded = DecodedPaste::default();
    Paste::parse(catalogue, input, options)?.visit_best(&mut decoded)?;
    Ok(decoded)
}

fn decode_text(text: &str) -> Result<DecodedPaste, PasteError> {
    decode(Catalogue::current(), text.as_bytes(), PasteOptions::default())
}

#[test]
fn matches_a_response_to_its_request() {
    let decoded = decode_text(&format!("{REQUEST}\n{RESPONSE}\n").replace(' ', "")).unwrap();
    let [request, response] = decoded.items.as_slice() else {
        panic!("expected two items: {decoded:?}");
    };
    assert_eq!(request.header().unwrap().client_id.as_deref(), Some("test"));
    assert_eq!(response.header().unwrap().correlation_id, Some(7));
    assert!(response.is_decoded && response.verdict.is_none());
    let start = response.positions().unwrap()[0];
    assert_eq!((start.line, start.column), (2, 1));
    assert!(decoded.notes.is_empty(), "{:?}", decoded.notes);
}

#[test]
fn decodes_raw_bytes() {
    let bytes = b"\0\0\0\x0e\0\x12\0\0\0\0\0\x07\0\x04test";
    let decoded = decode(Catalogue::current(), bytes, PasteOptions::default()).unwrap();
    assert_eq!(decoded.items.len(), 1);
    assert!(!decoded.items[0].tree.has_errors());
    assert!(decoded.notes.is_empty());
}

#[test]
fn labels_an_empty_frame_without_decoding_it() {
    let decoded = decode_text("00 00 00 00").unwrap();
    let item = &decoded.items[0];
    assert_matches!(item.kind, ItemKind::Content("empty frame"));
    assert!(!item.is_decoded);
}

#[test]
fn rejects_empty_input() {
    assert_matches!(decode_text(" \n"), Err(PasteError::Empty));
}

#[test]
fn explains_numbers_in_log_lines() {
    let line = "InvalidReceiveException: Invalid receive (size = 1195725856 larger than 104857600)";
    let Err(PasteError::LogNumbers(numbers)) = decode_text(line) else {
        panic!("expected log numbers");
    };
    assert_eq!(numbers[0].bytes, b"GET ");
    assert_eq!(numbers[0].protocol, Some("an HTTP request"));
}
