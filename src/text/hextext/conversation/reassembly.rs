//! Joins the chunks of each direction into messages, and recognises Kafka connections by them.

use std::collections::HashMap;

use super::framing::{Framer, RequestEvidence, is_framed, starts_frame};
use super::model::{Connection, Conversation, Side};
use crate::text::hextext::findings::RawPart;

/// Complete frames where possible, sent in one direction.
struct Message {
    connection: usize,
    sender: Side,
    /// Index of the chunk that contributed last.
    last_chunk: usize,
    data: RawPart,
}

/// Determines what each connection carries and, unless the dump says so, which side is the client.
pub(super) fn classify(conversation: &mut Conversation) {
    // Evidence that the local side sends the requests, less that for the remote side.
    let mut votes: HashMap<usize, i64> = HashMap::new();
    for message in reassemble(conversation) {
        let Some(connection) = conversation.connections.get_mut(message.connection) else {
            continue;
        };
        let evidence = RequestEvidence::of(&message.data);
        // An eventfd's little-endian counter looks like the start of a 16 MiB Produce request.
        let is_small = message.data.bytes.first() == Some(&0);
        connection.is_kafka |= match evidence {
            RequestEvidence::ClientId => true,
            RequestEvidence::KeyAndVersion if is_small => true,
            _ => is_framed(&message.data),
        };
        connection.is_tls |= matches!(message.data.head(), [0x16 | 0x17, 3, 0..=4, ..]);
        *votes.entry(message.connection).or_default() += match message.sender {
            Side::Local => evidence as i64,
            Side::Remote => -(evidence as i64),
        };
    }
    for (idx, connection) in conversation.connections.iter_mut().enumerate() {
        // Ciphertext now and then starts like a frame.
        connection.is_kafka &= !connection.is_tls;
        connection.client.get_or_insert(match votes.get(&idx) {
            Some(..0) => Side::Remote,
            _ => Side::Local,
        });
    }
}

/// The messages of the connections that satisfy `is_shown`, in order of completion, so that a
/// response follows its request.
pub(super) fn messages(
    conversation: &Conversation,
    is_shown: impl Fn(&Connection) -> bool,
) -> Vec<RawPart> {
    let part = |message: Message| {
        let connection = conversation.connections.get(message.connection)?;
        is_shown(connection).then(|| RawPart {
            way: Some(connection.endpoints(message.connection, message.sender)),
            ..message.data
        })
    };
    let messages = reassemble(conversation).into_iter();
    messages.filter_map(part).collect()
}

/// Reassembly state of one direction.
#[derive(Default)]
struct Direction {
    framer: Framer,
    /// Bytes that do not form a complete frame yet.
    pending: RawPart,
    last_chunk: usize,
}

fn reassemble(conversation: &Conversation) -> Vec<Message> {
    let mut messages = Vec::new();
    let mut emit = |(connection, sender), last_chunk, data: RawPart| {
        if !data.bytes.is_empty() {
            messages.push(Message { connection, sender, last_chunk, data });
        }
    };
    let mut directions: HashMap<(usize, Side), Direction> = HashMap::new();
    for (idx, chunk) in conversation.chunks.iter().enumerate() {
        let (key, data) = ((chunk.connection, chunk.sender), &chunk.data);
        if data.bytes.is_empty() && data.gaps.is_empty() {
            continue;
        }
        let direction = directions.entry(key).or_default();
        // A complete request also ends a frame whose size was wrong or was not a size.
        if direction.framer.is_lost && starts_frame(data)
            || RequestEvidence::of(data) == RequestEvidence::ClientId && is_framed(data)
        {
            let ended = std::mem::take(direction);
            emit(key, ended.last_chunk, ended.pending);
        }
        let n_pending = direction.pending.bytes.len();
        let boundary = direction.framer.advance(data);
        direction.pending.append(data);
        direction.last_chunk = idx;
        if direction.framer.is_at_boundary() {
            emit(key, idx, std::mem::take(&mut direction.pending));
        } else if let Some(at) = boundary.filter(|_| !direction.framer.is_lost) {
            let rest = direction.pending.split_off(n_pending + at);
            emit(key, idx, std::mem::replace(&mut direction.pending, rest));
        }
    }
    // A frame that the dump ends in comes last on its connection.
    let chunks = conversation.chunks.iter().enumerate();
    let ends: HashMap<usize, usize> = chunks.map(|(idx, chunk)| (chunk.connection, idx)).collect();
    let mut directions = Vec::from_iter(directions);
    directions.sort_by_key(|(_, direction)| direction.last_chunk);
    for (key, direction) in directions {
        let end = ends.get(&key.0).filter(|_| direction.pending.gaps.is_empty());
        emit(key, *end.unwrap_or(&direction.last_chunk), direction.pending);
    }
    messages.sort_by_key(|message| message.last_chunk);
    messages
}
