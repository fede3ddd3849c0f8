//! The compact form in which the index stores an exchange.

use bytemuck::{Pod, Zeroable};

use super::connection::Connection;
use super::exchange::Status;
use super::packed::PackedExtent;
use super::summaries::MessageSummary;
use crate::protocol::schema::Direction;
use crate::traffic::kafka::MatchStatus;

/// A stored exchange.
#[derive(Clone, Copy, Debug, Default, Pod, Zeroable)]
#[repr(C)]
pub(crate) struct IndexRow {
    pub(crate) request: PackedExtent,
    pub(crate) response: PackedExtent,
    /// Zero-based connection index.
    pub(crate) connection: u32,
    pub(crate) correlation_id: i32,
    pub(crate) api_key: i16,
    pub(crate) version: i16,
    pub(crate) flags: RowFlags,
    pub(crate) problems: u16,
    /// The name id plus one; 0 if there is no client id.
    pub(crate) client_id: u32,
    /// The number of the topic set; 0 if it is empty.
    pub(crate) topics: u32,
    /// The number of the error code list; 0 if it is empty.
    pub(crate) errors: u32,
    pub(crate) records: u32,
}

// The memory cost per exchange is a documented guarantee.
const _: () = assert!(size_of::<IndexRow>() <= 96);

impl IndexRow {
    /// The timestamp of the first byte of the exchange.
    pub(super) fn time(&self) -> i64 {
        if self.request.is_some() { self.request.time() } else { self.response.time() }
    }

    /// Merges the summary of one of its messages, except for the topics.
    #[inline(always)]
    pub(super) fn apply(&mut self, summary: &MessageSummary) {
        self.flags.remove_pending_summary();
        if summary.client_id > 0 {
            self.client_id = summary.client_id;
        }
        self.records = self.records.saturating_add(summary.records);
        let problems = u16::try_from(summary.problems).unwrap_or(u16::MAX);
        self.problems = self.problems.saturating_add(problems);
        if summary.has_invalid_records {
            self.flags.set(RowFlags::INVALID_RECORDS);
        }
        match summary.misread {
            // `acks=0` may have been read from another field.
            Some(Direction::Request) => self.flags.clear(RowFlags::NO_RESPONSE_EXPECTED),
            Some(Direction::Response) => self.flags.set(RowFlags::MISREAD_ERRORS),
            None => {}
        }
        if summary.hides_fields {
            self.flags.set(match summary.direction {
                Direction::Request => RowFlags::REQUEST_HIDES_FIELDS,
                Direction::Response => RowFlags::RESPONSE_HIDES_FIELDS,
            });
        }
        if summary.topics_truncated {
            self.flags.set(RowFlags::TOPICS_TRUNCATED);
        }
        if summary.errors > 0 {
            self.errors = summary.errors;
        }
    }

    /// The decoding problems, plus one for invalid records unless the broker accepted them.
    #[inline(always)]
    pub(super) fn n_problems(&self) -> u32 {
        let is_rejected = self.flags.has(RowFlags::INVALID_RECORDS)
            && (!self.response.is_some() || self.errors > 0);
        u32::from(self.problems) + u32::from(is_rejected)
    }

    #[inline(always)]
    pub(super) fn status(&self, connection: &Connection) -> Status {
        let has = |flag| self.flags.has(flag);
        match (self.request.is_some(), self.response.is_some()) {
            (false, true) if has(RowFlags::UNEXPECTED) => Status::Unexpected,
            (true, true) if has(RowFlags::UNEXPECTED) && has(RowFlags::NO_RESPONSE_EXPECTED) => {
                Status::Unexpected
            }
            (_, true) if has(RowFlags::DUPLICATE) => Status::Duplicate,
            (true, true) if has(RowFlags::LATE) => Status::Late,
            (true, true) => Status::Answered,
            (false, _) => Status::RequestNotCaptured,
            (true, false) if has(RowFlags::NO_RESPONSE_EXPECTED) => Status::NoResponseExpected,
            (true, false) if has(RowFlags::RESPONSE_MAY_BE_LOST) || connection.is_one_sided() => {
                Status::ResponseNotCaptured
            }
            (true, false) => Status::Unanswered,
        }
    }
}

/// Bit flags of a row. The two highest bits count the messages that await their summary.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Pod, Zeroable)]
#[repr(transparent)]
pub(crate) struct RowFlags(u16);

impl RowFlags {
    /// The API key and version are known.
    pub(crate) const API: RowFlags = RowFlags(1);
    /// The messages are raw SASL tokens.
    pub(crate) const TOKEN: RowFlags = RowFlags(2);
    pub(crate) const NO_RESPONSE_EXPECTED: RowFlags = RowFlags(4);
    /// The response has version 0 regardless of the request version.
    pub(crate) const VERSION_FALLBACK: RowFlags = RowFlags(8);
    /// The messages name more topics than the row lists.
    pub(super) const TOPICS_TRUNCATED: RowFlags = RowFlags(16);
    /// The response arrived after the response to a later request.
    const LATE: RowFlags = RowFlags(32);
    /// The request had already been answered.
    const DUPLICATE: RowFlags = RowFlags(64);
    /// No request expects this response.
    const UNEXPECTED: RowFlags = RowFlags(128);
    /// The response may have been in uncaptured bytes.
    pub(crate) const RESPONSE_MAY_BE_LOST: RowFlags = RowFlags(256);
    /// The request has records in a format that brokers reject.
    pub(super) const INVALID_RECORDS: RowFlags = RowFlags(512);
    /// The error codes may have been read from other fields.
    pub(super) const MISREAD_ERRORS: RowFlags = RowFlags(1024);
    /// The response is unmatched, and arrived while a request for a secret was pending.
    pub(crate) const MAY_BE_SECRET: RowFlags = RowFlags(2048);
    /// A gap in the message hides fields or batch headers.
    pub(super) const REQUEST_HIDES_FIELDS: RowFlags = RowFlags(4096);
    pub(super) const RESPONSE_HIDES_FIELDS: RowFlags = RowFlags(8192);

    /// The unit of the pending summary counter.
    const PENDING_SUMMARY: u16 = 1 << 14;

    /// The flags that record how a response was matched.
    pub(crate) fn for_response(status: MatchStatus) -> RowFlags {
        match status {
            MatchStatus::InTurn | MatchStatus::Unknown => RowFlags::default(),
            MatchStatus::Late => RowFlags::LATE,
            MatchStatus::Duplicate => RowFlags::DUPLICATE,
            MatchStatus::Unexpected => RowFlags::UNEXPECTED,
        }
    }

    pub(crate) fn set(&mut self, other: RowFlags) {
        self.0 |= other.0;
    }

    pub(super) fn clear(&mut self, other: RowFlags) {
        self.0 &= !other.0;
    }

    pub(super) fn has(self, other: RowFlags) -> bool {
        self.0 & other.0 != 0
    }

    pub(crate) fn add_pending_summary(&mut self) {
        if self.0 < 3 * RowFlags::PENDING_SUMMARY {
            self.0 += RowFlags::PENDING_SUMMARY;
        }
    }

    pub(super) fn remove_pending_summary(&mut self) {
        self.0 = self.0.saturating_sub(RowFlags::PENDING_SUMMARY);
    }

    pub(super) fn has_pending_summary(self) -> bool {
        self.0 >= RowFlags::PENDING_SUMMARY
    }
}
