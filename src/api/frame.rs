//! Decodes one frame as a receiver would, for the tests of a client or broker.

use super::Message;
use crate::message::tree::{Builder, Secrecy, Tree};
use crate::protocol::decode::{Decoded, Framing, request, response};
use crate::protocol::event::{Code, FieldRef, Problem};
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::protocol::wire::{BufferId, Span};
use crate::text::paste::ItemKind;

/// Decodes exactly one request, with its size prefix, as a broker would.
///
/// Unlike [`decode_bytes`](super::decode_bytes), it guesses nothing and adds no diagnosis. Garbage, a
/// missing size and bytes after the frame are errors among the message's
/// [problems](Message::problems). Secrets are masked.
///
/// ```
/// use kafscope::{Severity, decode_request};
///
/// let request = [0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0xff, 0xff];
/// assert_eq!(decode_request(&request).api(), Some("ApiVersions"));
/// assert_eq!(decode_request(&request).problems(), []);
///
/// let without_size = decode_request(&request[4..]);
/// assert!(without_size.problems().iter().any(|problem| problem.severity == Severity::Error));
/// ```
pub fn decode_request(bytes: &[u8]) -> Message {
    message(Builder::build(bytes.to_vec(), |bytes, sink| {
        request(Catalogue::current(), Framing::Sized, bytes, sink)
    }))
}

/// Decodes exactly one response, with its size prefix, as a client would that asked in this API (a name
/// or key) and version.
///
/// It is as strict as [`decode_request`]. An unknown API or version is an error among the problems too.
/// A value that contradicts the rest of the response, such as a leader that is no listed broker, is a
/// warning or a note.
///
/// ```
/// use kafscope::{Value, decode_response};
///
/// let response = decode_response(&[0, 0, 0, 6, 0, 0, 0, 7, 0, 0], "Heartbeat", 0);
/// assert_eq!(response.problems(), []);
/// assert_eq!(response.field("ErrorCode").unwrap().value(), Some(Value::Int(0)));
/// ```
pub fn decode_response(bytes: &[u8], api: &str, version: i16) -> Message {
    let key = ApiKey::parse(api).unwrap_or(ApiKey::UNKNOWN);
    let (mut tree, decoded) = Builder::build(bytes.to_vec(), |bytes, sink| {
        response(Catalogue::current(), Framing::Sized, bytes, key, version, sink)
    });
    tree.judge((key, version), Framing::Sized, None);
    if key == ApiKey::UNKNOWN {
        let (span, text) =
            (Span::new(BufferId::FRAME, 0, bytes.len()), format!("unknown API {api:?}"));
        tree.add_problem(Problem::error(Code::UnknownApi, FieldRef::Here, span, text));
    }
    message((tree, decoded))
}

fn message((mut tree, decoded): (Tree, Decoded)) -> Message {
    tree.set_secrecy(Secrecy::Hide);
    Message { tree, kind: ItemKind::Message(decoded) }
}
