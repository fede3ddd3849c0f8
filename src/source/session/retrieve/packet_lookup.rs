//! Finds the message in a packet, given a packet number such as Wireshark shows.
//!
//! The index only stores the number of each message's first packet. Messages that may extend into
//! the packet, judging by their file offsets, are therefore reassembled, nearest first.

use crate::protocol::schema::Direction;
use crate::traffic::capture::FileOffset;

use crate::source::session::{Exchange, Index, Message, Session};

impl Session {
    /// The exchange and direction of the first message that starts in this packet, or else of one
    /// that has bytes in it. The search is cancelled when `stop` returns true.
    pub fn message_in_packet(
        &self,
        index: &Index,
        packet: u64,
        stop: &dyn Fn() -> bool,
    ) -> Option<(Exchange, Direction)> {
        let mut bounds = RecordBounds::default();
        for (exchange, direction, message) in messages(index).take_while(|_| !stop()) {
            if message.packet == packet {
                return Some((exchange, direction));
            }
            bounds.narrow(&message, packet);
        }
        let mut candidates: Vec<(u64, u32, Direction)> = messages(index)
            .take_while(|_| !stop())
            .filter(|(_, _, message)| bounds.may_hold(message, packet))
            .map(|(exchange, direction, message)| {
                (message.packet.abs_diff(packet), exchange.n, direction)
            })
            .collect();
        candidates.sort_by_key(|&(distance, n, _)| (distance, n));
        candidates.into_iter().take_while(|_| !stop()).find_map(|(_, n, direction)| {
            let exchange = index.exchange(n as usize)?;
            let message = exchange.message(direction)?;
            let origins = self.bytes(message).origins;
            let reaches = origins.iter().any(|origin| origin.packet == packet);
            reaches.then_some((exchange, direction))
        })
    }

    /// The message whose first packet is nearest to this one; on a tie, the earlier one.
    pub fn nearest_message(
        &self,
        index: &Index,
        packet: u64,
        stop: &dyn Fn() -> bool,
    ) -> Option<(Exchange, Message)> {
        let messages = messages(index).take_while(|_| !stop());
        let messages = messages.map(|(exchange, _, message)| (exchange, message));
        messages.min_by_key(|(_, message)| (message.packet.abs_diff(packet), message.packet))
    }
}

/// All messages, in index order.
fn messages(index: &Index) -> impl Iterator<Item = (Exchange, Direction, Message)> {
    index.exchanges().flat_map(|exchange| {
        [Direction::Request, Direction::Response]
            .into_iter()
            .filter_map(move |direction| Some((exchange, direction, *exchange.message(direction)?)))
    })
}

/// The nearest known packet records before and after the wanted packet.
#[derive(Default)]
struct RecordBounds {
    before: Option<FileOffset>,
    after: Option<FileOffset>,
}

impl RecordBounds {
    /// Narrows the bounds using a message for which both packet number and record are known.
    fn narrow(&mut self, message: &Message, packet: u64) {
        if message.place.is_derived() || !message.is_in_one_packet() {
            return;
        }
        let record = message.last;
        if record.number().is_some() {
            return;
        }
        if message.packet < packet {
            self.before = self.before.max(Some(record))
        } else {
            let nearest = self.after.map_or(record, |after| after.min(record));
            self.after = Some(nearest);
        }
    }

    /// Whether a message that starts in another packet may have bytes in this one.
    fn may_hold(&self, message: &Message, packet: u64) -> bool {
        // The packets of a decrypted message are only known after reassembling it.
        if message.place.is_derived() {
            return true;
        }
        if message.is_in_one_packet() {
            return false;
        }
        match (message.place.number(), message.last.number()) {
            (Some(first), Some(last)) => (first..=last).contains(&packet),
            _ => {
                self.before.is_none_or(|before| before < message.last)
                    && self.after.is_none_or(|after| message.place < after)
            }
        }
    }
}
