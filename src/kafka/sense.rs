//! Whether the values of a body are such as clients and brokers say.
//!
//! A search runs through the records of messages, and these hold whatever applications send: rows of
//! small numbers, padding. A definition consumes such bytes exactly every few kilobytes. What tells
//! a message from them are names that can be read, and record batches where they belong.

use std::ops::RangeInclusive;

use uuid::Uuid;

use super::head::RequestHead;
use crate::schema::{ApiKey, Catalogue, Direction, Plan, Surveyor};
use crate::wire::{BufferId, Cursor, Pieces};

/// Errors of brokers have numbers from -1 on, without holes; this leaves room for those to come.
const ERRORS: RangeInclusive<i16> = -1..=160;

/// Characters from which on a name is no accident of numbers.
pub(super) const MIN_NAME: usize = 3;

/// Bytes of a record batch behind its length and in front of its first record (KIP-98).
const BATCH_FIELDS: usize = 49;

/// What the values of a body tell of it.
#[derive(Debug, Default)]
pub(super) struct Sense {
    len: usize,
    /// Topics, by name or by id.
    n_topics: usize,
    /// Those of them whose name is empty.
    n_nameless: usize,
    /// Bytes of tagged fields that are not known.
    n_unknown: usize,
    has_name: bool,
    has_batch: bool,
    /// There is something that nobody says.
    is_strange: bool,
}

impl Sense {
    /// Of a body, or of its front.
    pub(super) fn of(plan: &Plan, body: &[u8]) -> Sense {
        let mut sense = Sense {
            len: body.len(),
            ..Sense::default()
        };
        // What is unusual may be so; what was told before it counts.
        let _ = plan.survey(body, &mut sense);
        sense
    }

    /// Of a request of which `front` is there.
    pub(super) fn of_request(
        catalogue: &'static Catalogue,
        front: &[u8],
        head: RequestHead,
    ) -> Sense {
        let plan = catalogue.api_plan(ApiKey(head.api_key), Direction::Request, head.version);
        let body = front.get(head.body_at as usize..);
        plan.zip(body)
            .map(|(plan, body)| Sense::of(plan, body))
            .unwrap_or_default()
    }

    /// Whether somebody may have said it. An unknown tag consumes any bytes behind their length.
    pub(super) fn is_sane(&self) -> bool {
        !self.is_strange
            && (self.n_nameless < 2 || self.n_nameless < self.n_topics)
            && self.n_unknown <= self.len / 2
    }

    /// Whether it has what numbers do not look like.
    pub(super) fn is_telling(&self) -> bool {
        self.is_sane() && (self.has_name || self.has_batch)
    }

    /// Whether it says which topic it is about.
    pub(super) fn names_topic(&self) -> bool {
        self.n_topics > self.n_nameless
    }

    /// Whether it leads over a topic exactly to a record batch: that is no accident, however much
    /// of the rest is still to come or lost.
    pub(super) fn leads_to_batch(&self) -> bool {
        self.is_sane() && self.names_topic() && self.has_batch
    }
}

/// Whether `front` is that of a response to Fetch, in any version, that
/// [leads to a batch](Sense::leads_to_batch).
pub(super) fn begins_fetched(catalogue: &'static Catalogue, front: &[u8]) -> bool {
    let Some((size, rest)) = front.split_first_chunk::<4>() else {
        return false;
    };
    let frame = rest
        .get(..u32::from_be_bytes(*size) as usize)
        .unwrap_or(rest);
    // Behind the id is a header without tags, or the high byte of a throttle time.
    let Some(rest @ [0, ..]) = frame.get(4..).filter(|rest| rest.len() > BATCH_FIELDS) else {
        return false;
    };
    let shapes = catalogue.response_shapes().iter();
    shapes
        .filter(|shape| shape.apis.contains(&ApiKey::FETCH))
        .any(|shape| {
            let body = rest.get(usize::from(shape.header_version > 0)..);
            body.is_some_and(|body| Sense::of(shape.plan, body).leads_to_batch())
        })
}

/// Whether the fields in front of the records of a batch agree with each other, and with the `len`
/// bytes that it lies in; `None` if they are not all there.
fn begins_batch(front: &[u8], len: usize) -> Option<bool> {
    let mut cursor = Cursor::new(front, BufferId::FRAME);
    let base_offset = cursor.i64().ok()?;
    let batch_length = cursor.u32().ok()? as usize;
    let room = len.checked_sub(cursor.at())?;
    let _partition_leader_epoch = cursor.i32().ok()?;
    let magic = cursor.i8().ok()?;
    let _crc = cursor.u32().ok()?;
    let attributes = cursor.u16().ok()?;
    let last_offset_delta = i64::from(cursor.i32().ok()?);
    let _timestamps_and_producer = cursor.take(30).ok()?;
    let n_records = i64::from(cursor.i32().ok()?);
    Some(
        (-1..1 << 48).contains(&base_offset)
            && (BATCH_FIELDS..=room).contains(&batch_length)
            && magic == 2
            && attributes < 0x80
            && (1..=last_offset_delta + 1).contains(&n_records),
    )
}

/// The same of the first message of a set of magic 0 or 1: its size is that of its key and value.
fn begins_message(front: &[u8], len: usize) -> Option<bool> {
    let mut cursor = Cursor::new(front, BufferId::FRAME);
    let offset = cursor.i64().ok()?;
    let end = cursor.u32().ok()? as usize + cursor.at();
    let crc = cursor.u32().ok()?;
    let magic = cursor.u8().ok().filter(|&magic| magic < 2)?;
    let attributes = cursor.u8().ok()?;
    let _timestamp = cursor.take(8 * usize::from(magic)).ok()?;
    let key_len = cursor.i32().ok()?.max(0) as usize;
    let _key = cursor.take(key_len).ok()?;
    let value_len = cursor.i32().ok()?.max(0) as usize;
    Some(
        (-1..1 << 48).contains(&offset)
            && crc != 0
            && attributes < 0x10
            && cursor.at() + value_len == end
            && end <= len,
    )
}

impl Surveyor for Sense {
    fn topic(&mut self, name: &[u8]) -> Option<()> {
        self.string(name);
        self.n_topics += 1;
        self.n_nameless += usize::from(name.is_empty());
        self.is_strange |= str::from_utf8(name).ok()?.contains(char::is_control);
        Some(())
    }

    fn topic_id(&mut self, id: Uuid) {
        // Ids are random, but for that of the metadata log.
        let n_zeros = id.as_bytes().iter().filter(|&&byte| byte == 0).count();
        self.n_topics += usize::from(n_zeros < 4 || id.as_u128() == 1);
    }

    fn host(&mut self, host: &str) {
        self.string(host.as_bytes());
    }

    fn string(&mut self, bytes: &[u8]) {
        self.is_strange |= bytes.contains(&0) || str::from_utf8(bytes).is_err();
        self.has_name |= bytes.len() >= MIN_NAME;
    }

    fn error(&mut self, code: i16) {
        self.is_strange |= !ERRORS.contains(&code);
    }

    fn records(&mut self, bytes: &[u8]) {
        self.cut_records(bytes, bytes.len());
    }

    fn cut_records(&mut self, front: &[u8], len: usize) {
        self.has_batch |=
            begins_batch(front, len) == Some(true) || begins_message(front, len) == Some(true);
    }

    fn unknown_tag(&mut self, len: usize) {
        self.n_unknown += len;
    }

    fn boundary(&mut self) {}
    fn node(&mut self, _: i32) {}
    fn port(&mut self, _: i64) {}
    fn throttle(&mut self, _: i32) {}
    fn records_in_pieces(&mut self, _: Pieces<'_>) -> Option<()> {
        Some(())
    }
}
