//! Dumps of what two peers sent each other: strace, `javax.net.debug`, `socat -x`, Netty's
//! `LoggingHandler` and Wireshark's "Follow TCP Stream".
//!
//! Each notation yields a [`Conversation`]: timed chunks of bytes per connection and direction.
//! `reassembly` turns it into messages for a paste, and a higher layer into packets.

mod clock;
mod follow_stream;
mod framing;
mod jsse;
mod jsse_connections;
mod model;
mod netty;
mod reassembly;
mod socat;
mod strace;
mod strace_call;
mod syntax;

pub(super) use clock::times_before;
pub(crate) use clock::{Clock, Timestamp};
pub(crate) use model::{Chunk, Connection, Conversation, Side};
pub(crate) use reassembly::join_payloads;

use super::confidence;
use super::findings::{Findings, RawCandidate};
use super::normalise::NormalisedText;
use super::outcome::Family;

/// Parses the text as a conversation. `code` is the text without log prefixes.
pub(super) fn parse(text: &NormalisedText, code: &[u8]) -> Option<Conversation> {
    let parsers: [&dyn Fn() -> Option<Conversation>; 5] = [
        &|| strace::parse(text),
        &|| jsse::parse(text.bytes()),
        &|| netty::parse(text.bytes()),
        &|| socat::parse(text.bytes()),
        &|| follow_stream::parse(code),
    ];
    let mut conversation =
        parsers.iter().find_map(|parse| parse().filter(|found| found.first_offset().is_some()))?;
    reassembly::classify(&mut conversation);
    Some(conversation)
}

/// Adds the messages of the conversation's Kafka connections as a candidate.
pub(super) fn find(text: &NormalisedText, code: &[u8], found: &mut Findings) {
    let Some(conversation) = parse(text, code) else {
        return;
    };
    let first = conversation.first_offset().unwrap_or(0);
    let is_shown = |connection: &Connection| connection.is_kafka || conversation.is_selected;
    let n_chunks = conversation.chunks.iter().filter(|chunk| {
        let connection = conversation.connections.get(chunk.connection);
        !chunk.data.bytes.is_empty() && connection.is_some_and(is_shown)
    });
    let mut remarks = match n_chunks.count() {
        0 | 1 => Vec::new(),
        count => vec![format!("reassembled both directions from {count} chunks")],
    };
    remarks.extend(conversation.remarks(is_shown));
    found.add(RawCandidate {
        family: conversation.family,
        notation: conversation.notation,
        is_table: false,
        confidence: confidence::CONVERSATION,
        evidence: match conversation.family {
            Family::Hex => "the text shows both directions of a stream in Wireshark's format",
            _ => "the text logs the data sent and received on connections",
        }
        .into(),
        parts: reassembly::messages(&conversation, is_shown),
        warnings: remarks.into_iter().map(|text| (first, text)).collect(),
        comments: Vec::new(),
    });
}
