//! Finds the messages that may be record data. Wherever framing starts afresh (in mid-stream, after
//! a gap or after a wrong size), a record value that holds Kafka messages can pass for traffic.
//!
//! A message is confirmed if it starts its stream, follows a confirmed and well-formed message, or
//! has two of these signs: it is matched with its request or response, it starts a TCP segment, it
//! ends one. A match of two well-formed messages is enough.

use std::collections::HashSet;

use foldhash::HashMap;

use crate::source::session::rewrite::segments::{Original, segments};
use crate::source::session::{Connection, Direction, Message, Session, packet_scan::PacketScan};
use crate::traffic::net::Ends;

/// A sequence number in one direction of a connection.
type Boundary = (Ends, u32);

/// The numbers of the exchanges with a message that is not confirmed.
pub(crate) fn unconfirmed_exchanges(session: &Session, stop: &dyn Fn() -> bool) -> HashSet<usize> {
    let mut wanted = foldhash::HashSet::default();
    // Most captures need no look at their segments.
    let doubted = unconfirmed(session, |boundary| {
        wanted.insert(boundary);
        false
    });
    if doubted.is_empty() {
        return doubted;
    }
    let boundaries: foldhash::HashSet<Boundary> = segments(session, PacketScan::new(session), stop)
        .flat_map(|Original { segment, .. }| {
            let len = segment.payload.len.wrapping_add(segment.missing);
            [segment.seq, segment.seq.wrapping_add(len)].map(|seq| (segment.ends(), seq))
        })
        .filter(|boundary| wanted.contains(boundary))
        .collect();
    unconfirmed(session, |boundary| boundaries.contains(&boundary))
}

fn unconfirmed(
    session: &Session,
    mut is_segment_boundary: impl FnMut(Boundary) -> bool,
) -> HashSet<usize> {
    // By stream: where the next message starts, if that is certain.
    let mut next_starts: HashMap<(u32, bool), Option<u32>> = HashMap::default();
    let mut unconfirmed = HashSet::new();
    let numbers = session.index().numbers();
    for n in numbers {
        let index = session.index();
        let Some(exchange) = index.exchange(n) else {
            continue;
        };
        let connection = index.connection(exchange.connection);
        let is_matched = exchange.request.is_some() && exchange.response.is_some();
        for direction in [Direction::Request, Direction::Response] {
            let Some(message) = exchange.message(direction) else {
                continue;
            };
            let next_start = next_starts
                .entry((exchange.connection, direction == Direction::Request))
                .or_insert_with(|| first_start(connection?, direction, message));
            let end = message.seq.wrapping_add(message.size);
            let is_confirmed =
                *next_start == Some(message.seq) || is_matched && exchange.problems == 0 || {
                    let ends = (message.source, message.destination);
                    let [starts, ends] =
                        [message.seq, end].map(|seq| is_segment_boundary((ends, seq)));
                    u8::from(is_matched) + u8::from(starts) + u8::from(ends) >= 2
                };
            let is_malformed = exchange.problems > 0 && message.is_fully_captured();
            *next_start = (is_confirmed && !is_malformed).then_some(end);
            if !is_confirmed {
                unconfirmed.insert(n);
            }
        }
    }
    unconfirmed
}

/// The sequence number at which the `first` message found in a stream must start, if it is known.
fn first_start(connection: &Connection, direction: Direction, first: &Message) -> Option<u32> {
    let sent = match direction {
        Direction::Request => connection.counts.a,
        Direction::Response => connection.counts.b,
    };
    match connection.tls {
        Some(_) => Some(0),
        None => (connection.from_start && sent.packets > 0 && sent.lost == 0).then_some(first.seq),
    }
}
