//! Checks whether the field values of a body are ones that real clients and brokers send.
//!
//! A boundary search runs through record payloads, which may hold anything, including arrays of
//! small integers and padding. Such bytes fit some definition exactly every few kilobytes. Readable
//! names and correctly placed record batches distinguish a real message.

use uuid::Uuid;

use crate::protocol::records::{BATCH_HEADER_LEN, BatchHeader, LOG_OVERHEAD};
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, Plan, Surveyor, error_codes::PLAUSIBLE_CODES,
};
use crate::protocol::wire::{BufferId, Cursor, Pieces};
use crate::traffic::kafka::RequestHeader;

/// Shortest string that is unlikely to arise from arbitrary integers.
pub(in crate::traffic::kafka) const MIN_NAME_LEN: usize = 3;

/// Bytes of a record batch between its length field and its first record (KIP-98).
const BATCH_FIELDS_LEN: usize = BATCH_HEADER_LEN - LOG_OVERHEAD;

/// Evidence collected from the field values of one body.
#[derive(Debug, Default)]
pub(in crate::traffic::kafka) struct Plausibility {
    len: usize,
    /// Topics identified by name or id.
    n_topics: usize,
    /// Topics whose name is empty.
    n_unnamed_topics: usize,
    /// Bytes in unknown tagged fields.
    unknown_tag_bytes: usize,
    has_name: bool,
    has_batch: bool,
    /// The body has a value that no client or broker sends.
    has_implausible_value: bool,
}

impl Plausibility {
    /// Inspects a body or a prefix of one.
    pub(in crate::traffic::kafka) fn of(plan: &Plan, body: &[u8]) -> Plausibility {
        let mut plausibility = Plausibility { len: body.len(), ..Plausibility::default() };
        // The walk may stop early. The values seen up to that point still count.
        let _ = plan.survey(body, &mut plausibility);
        plausibility
    }

    /// Inspects the request that starts with `prefix`.
    pub(in crate::traffic::kafka) fn of_request(
        catalogue: &'static Catalogue,
        prefix: &[u8],
        header: RequestHeader,
    ) -> Plausibility {
        let plan = catalogue.api_plan(ApiKey(header.api_key), Direction::Request, header.version);
        let body = prefix.get(header.body_at as usize..);
        plan.zip(body).map_or_default(|(plan, body)| Plausibility::of(plan, body))
    }

    /// Whether a real peer could have sent the body. Unknown tagged fields are limited because they
    /// can absorb arbitrary bytes.
    pub(in crate::traffic::kafka) fn is_plausible(&self) -> bool {
        !self.has_implausible_value
            && (self.n_unnamed_topics < 2 || self.n_unnamed_topics < self.n_topics)
            && self.unknown_tag_bytes <= self.len / 2
    }

    /// Whether the body is plausible and has a name or batch, which integers do not resemble.
    pub(in crate::traffic::kafka) fn is_distinctive(&self) -> bool {
        self.is_plausible() && (self.has_name || self.has_batch)
    }

    /// Whether the body identifies at least one topic.
    pub(in crate::traffic::kafka) fn names_topic(&self) -> bool {
        self.n_topics > self.n_unnamed_topics
    }

    /// Whether the fields lead through a topic exactly to a record batch. This is conclusive even
    /// if the rest of the message is missing.
    pub(in crate::traffic::kafka) fn leads_to_batch(&self) -> bool {
        self.is_plausible() && self.names_topic() && self.has_batch
    }
}

/// Whether `prefix` starts a Fetch response of any version that [leads to a
/// batch](Plausibility::leads_to_batch).
pub(in crate::traffic::kafka) fn is_fetch_response_prefix(
    catalogue: &'static Catalogue,
    prefix: &[u8],
) -> bool {
    let Some((size, rest)) = prefix.split_first_chunk::<4>() else {
        return false;
    };
    let frame = rest.get(..u32::from_be_bytes(*size) as usize).unwrap_or(rest);
    // The byte after the id is 0: either an empty tag section or the high byte of the throttle
    // time.
    let Some(rest @ [0, ..]) = frame.get(4..).filter(|rest| rest.len() > BATCH_FIELDS_LEN) else {
        return false;
    };
    let shapes = catalogue.response_shapes().iter();
    shapes.filter(|shape| shape.apis.contains(&ApiKey::FETCH)).any(|shape| {
        let body = rest.get(usize::from(shape.header_version > 0)..);
        body.is_some_and(|body| Plausibility::of(shape.plan, body).leads_to_batch())
    })
}

/// Whether the record batch header in `prefix` is self-consistent and fits in `len` bytes; `None`
/// if it is incomplete.
fn is_batch_header(prefix: &[u8], len: usize) -> Option<bool> {
    let header = BatchHeader::of(prefix)?;
    let batch_length = header.batch_length().cast_unsigned() as usize;
    let max_records = i64::from(header.last_offset_delta()) + 1;
    Some(
        (-1..1 << 48).contains(&header.base_offset())
            && (BATCH_FIELDS_LEN..=len.checked_sub(LOG_OVERHEAD)?).contains(&batch_length)
            && header.magic() == 2
            && (0..0x80).contains(&header.attributes().0)
            && (1..=max_records).contains(&header.records_count().into()),
    )
}

/// Whether the first message of a legacy message set (magic 0 or 1) has a size that agrees with its
/// key and value and fits in `len` bytes.
fn is_legacy_message(prefix: &[u8], len: usize) -> Option<bool> {
    let mut cursor = Cursor::new(prefix, BufferId::FRAME);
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

impl Surveyor for Plausibility {
    fn topic(&mut self, name: &[u8]) -> Option<()> {
        self.string(name);
        self.n_topics += 1;
        self.n_unnamed_topics += usize::from(name.is_empty());
        self.has_implausible_value |= str::from_utf8(name).ok()?.contains(char::is_control);
        Some(())
    }

    fn topic_id(&mut self, id: Uuid) {
        // Topic ids are random, except for that of the metadata log.
        let n_zeros = id.as_bytes().iter().filter(|&&byte| byte == 0).count();
        self.n_topics += usize::from(n_zeros < 4 || id.as_u128() == 1);
    }

    fn host(&mut self, host: &str) {
        self.string(host.as_bytes());
    }

    fn string(&mut self, bytes: &[u8]) {
        self.has_implausible_value |= bytes.contains(&0) || str::from_utf8(bytes).is_err();
        self.has_name |= bytes.len() >= MIN_NAME_LEN;
    }

    fn error(&mut self, code: i16) {
        self.has_implausible_value |= !PLAUSIBLE_CODES.contains(&code);
    }

    fn records(&mut self, bytes: &[u8]) {
        self.cut_records(bytes, bytes.len());
    }

    fn cut_records(&mut self, prefix: &[u8], len: usize) {
        self.has_batch |= is_batch_header(prefix, len) == Some(true)
            || is_legacy_message(prefix, len) == Some(true);
    }

    fn unknown_tag(&mut self, len: usize) {
        self.unknown_tag_bytes += len;
    }

    fn boundary(&mut self) {}
    fn node(&mut self, _: i32) {}
    fn port(&mut self, _: i64) {}
    fn throttle(&mut self, _: i32) {}
    fn records_in_pieces(&mut self, _: Pieces<'_>) -> Option<()> {
        Some(())
    }
}
