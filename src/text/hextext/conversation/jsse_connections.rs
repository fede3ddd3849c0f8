//! Assigns the TLS records of a Java log to connections.
//!
//! The log names only threads, but a thread may serve several connections, and a consumer's threads
//! share theirs. Records are therefore joined into messages, responses are paired with requests by
//! correlation id, and each thread gets as few connections as keep its responses in order.

use std::collections::HashMap;

use super::clock::Timestamp;
use super::framing::{Framer, RequestEvidence, is_framed, starts_frame};
use super::model::{Connection, Conversation, Side};
use crate::text::hextext::{findings::RawPart, outcome::Family};

/// Bytes kept from the start of a message: enough for a request header.
const HEAD_LEN: usize = 32;

/// Maximum number of connections per thread, and of requests that await one correlation id.
const MAX_CONCURRENT: usize = 256;

/// The application data of a record, or no data for an alert, which ends a connection.
pub(super) struct Record<'a> {
    pub(super) thread: &'a [u8],
    pub(super) sender: Side,
    pub(super) time: Option<Timestamp>,
    pub(super) data: RawPart,
}

/// The records from one frame boundary to the next.
struct Message<'a> {
    /// The thread that began it, and the number of alerts on that thread before it.
    origin: (&'a [u8], usize),
    sender: Side,
    head: RawPart,
    first_record: usize,
    last_record: usize,
    /// Index of its response or request.
    partner: Option<usize>,
}

/// A connection with the last record of its latest request and response.
struct Lane {
    connection: usize,
    busy_until: (usize, usize),
}

pub(super) fn assign(records: Vec<Record>) -> Conversation {
    let (mut messages, owners) = join(&records);
    pair(&mut messages);
    let mut conversation = Conversation::new("javax.net.debug", Family::Dump);
    conversation.caveat = Some(
        "Java's log does not name connections; they are inferred from threads and correlation ids",
    );
    let connections = distribute(&messages, &mut conversation);
    for (record, owner) in records.into_iter().zip(owners) {
        if let Some(&connection) = owner.and_then(|idx| connections.get(idx)) {
            conversation.push(connection, record.sender, record.time, record.data);
        }
    }
    conversation
}

/// Joins records into messages. Also returns the message of each record.
fn join<'a>(records: &[Record<'a>]) -> (Vec<Message<'a>>, Vec<Option<usize>>) {
    let mut messages: Vec<Message> = Vec::new();
    let mut owners = Vec::new();
    let mut n_alerts: HashMap<&[u8], usize> = HashMap::new();
    // The incomplete messages, with the thread and side of their latest record.
    let mut open: Vec<(&[u8], Side, usize, Framer)> = Vec::new();
    for (record_idx, record) in records.iter().enumerate() {
        let (thread, sender, data) = (record.thread, record.sender, &record.data);
        if data.bytes.is_empty() {
            *n_alerts.entry(thread).or_default() += 1;
            owners.push(None);
            continue;
        }
        let own = open.iter().rposition(|it| (it.0, it.1) == (thread, sender));
        let continued = match own {
            _ if is_framed(data) => None,
            None if !starts_frame(data) => open.iter().rposition(|it| it.1 == sender),
            own => own,
        };
        let (idx, mut framer) = match continued.map(|position| open.remove(position)) {
            Some((_, _, idx, framer)) => (idx, framer),
            None => {
                messages.push(Message {
                    origin: (thread, n_alerts.get(thread).copied().unwrap_or(0)),
                    sender,
                    head: RawPart::default(),
                    first_record: record_idx,
                    last_record: record_idx,
                    partner: None,
                });
                (messages.len() - 1, Framer::default())
            }
        };
        if let Some(message) = messages.get_mut(idx) {
            let room = HEAD_LEN.saturating_sub(message.head.bytes.len());
            message.head.bytes.extend(data.head().iter().take(room));
            message.last_record = record_idx;
        }
        framer.advance(data);
        if !framer.is_at_boundary() && !framer.is_lost && open.len() < MAX_CONCURRENT {
            open.push((thread, sender, idx, framer));
        }
        owners.push(Some(idx));
    }
    (messages, owners)
}

/// Pairs each response with the oldest open request of its id, preferably from the same thread.
fn pair(messages: &mut [Message]) {
    let mut waiting: HashMap<(Side, [u8; 4]), Vec<usize>> = HashMap::new();
    for idx in 0..messages.len() {
        let Some(message) = messages.get(idx) else {
            continue;
        };
        let id_at = |at: usize| message.head.bytes.get(at..)?.first_chunk().copied();
        let requests = id_at(4).and_then(|id| waiting.get_mut(&(message.sender.peer(), id)));
        if let Some(requests) = requests.filter(|requests| !requests.is_empty()) {
            let origin = |request: &usize| messages.get(*request).map(|it| it.origin);
            let mut origins = requests.iter().map(origin);
            let position = origins.position(|origin| origin == Some(message.origin));
            let request = requests.remove(position.unwrap_or(0));
            for (one, other) in [(idx, request), (request, idx)] {
                if let Some(message) = messages.get_mut(one) {
                    message.partner = Some(other);
                }
            }
        } else if RequestEvidence::of(&message.head) > RequestEvidence::None
            && let Some(id) = id_at(8)
        {
            let requests = waiting.entry((message.sender, id)).or_default();
            if requests.len() < MAX_CONCURRENT {
                requests.push(idx);
            }
        }
    }
}

/// Returns the connection of each message.
fn distribute(messages: &[Message], conversation: &mut Conversation) -> Vec<usize> {
    let mut connections: Vec<usize> = Vec::new();
    let mut lanes: HashMap<(&[u8], usize), Vec<Lane>> = HashMap::new();
    for message in messages {
        // Only a response has a partner that is already placed.
        if let Some(&connection) = message.partner.and_then(|idx| connections.get(idx)) {
            connections.push(connection);
            continue;
        }
        let response = message.partner.and_then(|idx| messages.get(idx));
        let lanes = lanes.entry(message.origin).or_default();
        let is_free = |lane: &Lane| {
            lane.busy_until.0 < message.first_record
                && response.is_none_or(|response| lane.busy_until.1 < response.first_record)
        };
        let free = lanes.iter().position(is_free);
        let free = free.or((lanes.len() >= MAX_CONCURRENT).then_some(0));
        let position = free.unwrap_or_else(|| {
            let (thread, _) = message.origin;
            let name = thread.rsplit(|byte| *byte == b'|').next();
            let name = String::from_utf8_lossy(name.unwrap_or_default());
            lanes.push(Lane {
                connection: conversation.open(Connection::named(format!("thread {name}"))),
                busy_until: (0, 0),
            });
            lanes.len() - 1
        });
        if let Some(lane) = lanes.get_mut(position) {
            let answered = response.map_or(lane.busy_until.1, |it| it.last_record);
            lane.busy_until = (message.last_record, answered);
            connections.push(lane.connection);
        }
    }
    connections
}
