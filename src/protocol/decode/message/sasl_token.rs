//! Decodes the raw SASL tokens that follow SaslHandshake version 0: a size prefix and bytes,
//! without a header.

use super::{Framing, embedded::raw_token};
use crate::protocol::event::{Meaning, Node, Role, Section, Shape, Sink, Walker};
use crate::protocol::wire::{BufferId, Cursor};

/// Decodes a size-prefixed SASL token.
pub fn sasl_token<S: Sink>(framing: Framing<'_>, bytes: &[u8], sink: &mut S) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let mut walker = Walker::new(sink);
    let root = Node {
        name: "SaslToken",
        index: None,
        shape: Shape::Struct { ty: "raw token", present: true },
        role: Role::Plain,
        meaning: Meaning::Plain,
        section: Section::Request,
        about: "raw SASL token without a Kafka header, as after SaslHandshake version 0",
    };
    // A truncated frame has already been reported; the remaining bytes are emitted here.
    let _ = walker.compound(&root, &mut cursor, |walker, cursor| {
        walker.around_gaps(framing, Section::Request, cursor, |walker, cursor| {
            walker.mark_undecoded_secret();
            walker.until_gap(cursor, Walker::frame)?;
            let node = Node {
                name: "token",
                shape: Shape::Leaf { ty: "bytes" },
                about: "data of the SASL mechanism; may contain a password",
                ..root
            };
            if walker.next_gap(cursor).is_none() {
                raw_token(walker, node, cursor);
            }
            Ok(())
        })
    });
}
