//! Maps the sequence numbers of one direction of a connection to the bytes of its messages.

use std::ops::Range;

use crate::source::session::{Message, index::MAX_UNCAPTURED_BYTES, tls::DecryptedRecords};

/// Where the messages of one direction lie in its TCP stream.
#[derive(Debug, Default)]
pub(super) struct MessageMap {
    /// Sorted by `start` once [`MessageMap::finish`] has run.
    parts: Vec<Part>,
    /// A recent sequence number and its stream position, which does not wrap around.
    cursor: Option<(u32, i64)>,
}

/// A plaintext message, or the share of a message in one TLS record.
#[derive(Debug)]
struct Part {
    start: i64,
    /// Its length in the TCP stream.
    len: u32,
    exchange: u32,
    /// For a TLS record, which is decrypted as a whole, the bytes of the message in it.
    decrypted: Option<Range<u32>>,
}

impl MessageMap {
    /// Adds a message of exchange number `exchange`. Messages must come roughly in stream order.
    pub(super) fn add(&mut self, exchange: u32, message: &Message, records: &DecryptedRecords) {
        let size = message.size.min(message.captured.saturating_add(MAX_UNCAPTURED_BYTES as u32));
        if !message.place.is_derived() {
            return self.push(message.seq, size, exchange, None);
        }
        let Some(first) = records.containing(message.place) else {
            return;
        };
        let offset = |at: u64| i64::from((at as u32).wrapping_sub(message.seq) as i32);
        let start = first.at as i64 - offset(first.at);
        let within = |at: u64| (at as i64 - start).clamp(0, size.into()) as u32;
        for record in records.chain_from(first, |record| within(record.at) == size) {
            let range = within(record.at)..within(record.at + u64::from(record.len));
            if !range.is_empty() {
                self.push(record.seq, record.wire_len.into(), exchange, Some(range));
            }
        }
    }

    fn push(&mut self, seq: u32, len: u32, exchange: u32, decrypted: Option<Range<u32>>) {
        let start = self.position(seq);
        self.parts.push(Part { start, len, exchange, decrypted });
    }

    /// Prepares for lookups, which must also come roughly in stream order.
    pub(super) fn finish(&mut self) {
        self.parts.sort_by_key(|part| part.start);
        // A wrong size prefix can claim the bytes of the next message.
        let mut next = i64::MAX;
        for part in self.parts.iter_mut().rev() {
            if part.decrypted.is_none() {
                part.len = next.saturating_sub(part.start).min(part.len.into()) as u32;
            }
            next = part.start;
        }
        if let (Some((seq, at)), Some(first)) = (self.cursor, self.parts.first()) {
            self.cursor = Some((seq.wrapping_sub((at - first.start) as u32), first.start));
        }
    }

    /// The exchange numbers and message offsets of the `len` bytes from `seq`.
    pub(super) fn find(&mut self, seq: u32, len: u64) -> Vec<(u32, Range<usize>)> {
        let start = self.position(seq);
        let end = start + len as i64;
        let first = self.parts.partition_point(|part| part.start + i64::from(part.len) <= start);
        let parts = self.parts.get(first..).unwrap_or_default().iter();
        let mut found: Vec<(u32, Range<usize>)> = Vec::new();
        for part in parts.take_while(|part| part.start < end && len > 0) {
            let within = |at: i64| (at - part.start).clamp(0, part.len.into()) as usize;
            let range = match &part.decrypted {
                Some(range) => range.start as usize..range.end as usize,
                None => within(start)..within(end),
            };
            match found.last_mut() {
                Some((exchange, last)) if *exchange == part.exchange => last.end = range.end,
                _ => found.push((part.exchange, range)),
            }
        }
        found
    }

    fn position(&mut self, seq: u32) -> i64 {
        let (last, at) = self.cursor.unwrap_or((seq, 0));
        let position = at + i64::from(seq.wrapping_sub(last) as i32);
        self.cursor = Some((seq, position));
        position
    }
}
