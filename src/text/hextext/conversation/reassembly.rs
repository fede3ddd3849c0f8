//! Joins the chunks of each direction into messages, and recognises Kafka connections by them.

use std::collections::HashMap;

use super::framing::{Framer, RequestEvidence, is_framed, starts_frame};
use super::model::{Chunk, Connection, Conversation, Side};
use crate::text::hextext::{
    findings::RawPart,
    outcome::{Gap, Part},
};

/// A size, an API key and a version.
const MIN_REQUEST_START: usize = 8;

/// Complete frames where possible, sent in one direction.
struct Message {
    connection: usize,
    sender: Side,
    /// Index of the chunk that completed its last frame, or else in which it began.
    last_chunk: usize,
    data: RawPart,
    /// Whether it has complete frames and then bytes that never became one.
    has_remainder: bool,
}

/// Determines what each connection carries and, unless the dump says so, which side is the client.
pub(super) fn classify(conversation: &mut Conversation) {
    // Evidence that the local side sends the requests, less that for the remote side.
    let mut votes: HashMap<usize, i64> = HashMap::new();
    for message in reassemble(&conversation.chunks) {
        let Some(connection) = conversation.connections.get_mut(message.connection) else {
            continue;
        };
        let evidence = RequestEvidence::of(&message.data);
        // An eventfd's little-endian counter looks like the start of a 16 MiB Produce request.
        let is_small = message.data.bytes.first() == Some(&0);
        connection.is_kafka |= match evidence {
            RequestEvidence::ClientId => true,
            RequestEvidence::KeyAndVersion if is_small => true,
            _ => is_framed(&message.data) || message.has_remainder && starts_frame(&message.data),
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
    let messages = reassemble(&conversation.chunks).into_iter();
    messages.filter_map(part).collect()
}

/// Joins the payloads of packets into messages, in order of completion, with one part for consecutive
/// messages of a direction. Payloads with the same [`Part::way`] must be in the order of their stream.
pub(crate) fn join_payloads(payloads: &[Part]) -> Vec<Part> {
    // The text is no longer at hand, so the offsets in the chunks are indexes into `places`.
    let mut places = Vec::new();
    let mut offset_of = |place| {
        places.push(place);
        places.len() - 1
    };
    let mut first_payloads = HashMap::new();
    let chunks = Vec::from_iter(payloads.iter().enumerate().map(|(idx, part)| Chunk {
        connection: *first_payloads.entry(part.way).or_insert(idx),
        sender: Side::Local,
        time: None,
        data: RawPart {
            bytes: part.bytes.clone(),
            offsets: part.places.iter().map(|&place| offset_of(place)).collect(),
            gaps: part.holes.iter().map(|gap| (gap.at, gap.len, offset_of(gap.place))).collect(),
            ..RawPart::default()
        },
        is_last: false,
    }));
    let place = |at: usize| places.get(at).copied().unwrap_or_default();
    let part = |Message { connection, data, .. }| {
        let first: &Part = payloads.get(connection)?;
        let gaps = data.gaps.into_iter();
        Some(Part {
            label: first.label.clone(),
            way: first.way,
            bytes: data.bytes,
            places: data.offsets.into_iter().map(place).collect(),
            holes: gaps.map(|(at, len, offset)| Gap { at, len, place: place(offset) }).collect(),
            ..Part::default()
        })
    };
    let mut messages = reassemble(&chunks);
    // Only a gap inside a part tells the decoder that the bytes after it may continue a secret.
    messages.dedup_by(|next, previous| {
        let is_same_way = next.connection == previous.connection;
        if is_same_way {
            previous.data.append(&next.data);
        }
        is_same_way
    });
    messages.into_iter().filter_map(part).collect()
}

/// Reassembly state of one direction.
#[derive(Default)]
struct Direction {
    framer: Framer,
    /// Bytes that do not end with a complete frame yet.
    pending: RawPart,
    /// The end of the complete frames in `pending`. Unless what follows them starts with a size, it
    /// is split off only if it is continued, because it may belong to a frame whose size is too small.
    boundary: Option<usize>,
    last_chunk: usize,
}

fn reassemble(chunks: &[Chunk]) -> Vec<Message> {
    let mut messages = Vec::new();
    let mut emit = |(connection, sender), last_chunk, data: RawPart, has_remainder| {
        if !data.bytes.is_empty() {
            messages.push(Message { connection, sender, last_chunk, data, has_remainder });
        }
    };
    let mut directions: HashMap<(usize, Side), Direction> = HashMap::new();
    for (idx, chunk) in chunks.iter().enumerate() {
        let (key, data) = ((chunk.connection, chunk.sender), &chunk.data);
        if data.bytes.is_empty() && data.gaps.is_empty() {
            continue;
        }
        let direction = directions.entry(key).or_default();
        // A frame whose size was wrong, or was not a size, also ends at a complete request, and at any
        // complete frames that it has no room for.
        let is_request = RequestEvidence::of(data) == RequestEvidence::ClientId;
        if direction.framer.is_lost && starts_frame(data)
            || (is_request || direction.framer.ends_within(data)) && is_framed(data)
        {
            let ended = std::mem::take(direction);
            if ended.pending.bytes.is_empty() {
                // A gap between frames belongs to the bytes after it.
                direction.pending = ended.pending;
            } else {
                emit(key, ended.last_chunk, ended.pending, ended.boundary.is_some());
            }
        } else if let Some(at) = direction.boundary.take() {
            let rest = direction.pending.split_off(at);
            emit(key, direction.last_chunk, std::mem::replace(&mut direction.pending, rest), false);
        }
        let n_pending = direction.pending.bytes.len();
        let boundary = direction.framer.advance(data);
        // Bytes that complete no frame must not move a request behind its response.
        if n_pending == 0 || boundary.is_some() {
            direction.last_chunk = idx;
        }
        direction.pending.append(data);
        if direction.framer.is_at_boundary() {
            emit(key, idx, std::mem::take(&mut direction.pending), false);
        } else if let Some(at) = boundary.filter(|_| !direction.framer.is_lost) {
            let rest = direction.pending.split_off(n_pending + at);
            if starts_frame(&rest) {
                emit(key, idx, std::mem::replace(&mut direction.pending, rest), false);
            } else {
                direction.pending.append(&rest);
                direction.boundary = Some(n_pending + at);
            }
        }
    }
    // A frame that the dump ends in comes last on its connection.
    let chunks = chunks.iter().enumerate();
    let ends: HashMap<usize, usize> = chunks.map(|(idx, chunk)| (chunk.connection, idx)).collect();
    let mut directions = Vec::from_iter(directions);
    directions.sort_by_key(|(_, direction)| direction.last_chunk);
    for (key, Direction { pending, boundary, last_chunk, .. }) in directions {
        // If the dump starts within a message, the supposed frame may hold many later requests.
        let is_doubtful = pending.bytes.len() >= MIN_REQUEST_START
            && RequestEvidence::of(&pending) == RequestEvidence::None;
        let is_unfinished = pending.gaps.is_empty() && boundary.is_none() && !is_doubtful;
        let end = if is_unfinished { ends.get(&key.0) } else { None };
        emit(key, *end.unwrap_or(&last_chunk), pending, boundary.is_some());
    }
    messages.sort_by_key(|message| message.last_chunk);
    messages
}
