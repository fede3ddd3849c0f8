//! How unlikely a value is for its field: the bits that describe it, given what such fields usually
//! hold. A misaligned reading leaves values that take many bits.

use std::cell::RefCell;

use foldhash::HashMap;
use uuid::Uuid;

use super::anchors::Anchors;
use crate::protocol::decode::costs::{self, COMMON, RARE, UNUSUAL, magnitude};
use crate::protocol::event::{Role, Section};
use crate::protocol::payload::{group_data, group_structures};
use crate::protocol::records::{Extent, has_valid_checksum, looks_like_records, may_start_a_batch};
use crate::protocol::schema::{FieldPlan, Quantity, TypePlan};

/// The longest string that Kafka accepts.
const MAX_STRING_LEN: usize = i16::MAX as usize;

/// The cost of a value; `None` if it is absurd.
pub(super) type Bits = Option<f64>;

/// The bytes under search, and what is known about their values.
pub(in crate::protocol::decode) struct Input<'a> {
    pub bytes: &'a [u8],
    pub anchors: &'a Anchors,
    /// Prefix sums, in half bits: the cost of the bytes before each offset if they are unexplained,
    /// and if they are opaque data.
    sums: Vec<[u32; 2]>,
    /// For the offset of an entry in a records field, whether its checksum is valid.
    checksums: RefCell<HashMap<usize, bool>>,
}

impl<'a> Input<'a> {
    pub(in crate::protocol::decode) fn new(bytes: &'a [u8], anchors: &'a Anchors) -> Input<'a> {
        let mut sums = Vec::with_capacity(bytes.len() + 1);
        let mut sum = [0_u32; 2];
        sums.push(sum);
        for &byte in bytes {
            let [unexplained, opaque] = costs::of_byte(byte);
            sum = [sum[0].wrapping_add(unexplained), sum[1].wrapping_add(opaque)];
            sums.push(sum);
        }
        Input { bytes, anchors, sums, checksums: RefCell::default() }
    }

    pub(in crate::protocol::decode) fn slice(&self, start: usize, end: usize) -> &'a [u8] {
        self.bytes.get(start..end).unwrap_or_default()
    }

    /// The cost of bytes that no field accounts for.
    pub(super) fn unexplained(&self, start: usize, end: usize) -> f64 {
        self.between(start, end)[0]
    }

    /// The cost of bytes that are text or application data.
    pub(super) fn opaque(&self, start: usize, end: usize) -> f64 {
        self.between(start, end)[1]
    }

    fn between(&self, start: usize, end: usize) -> [f64; 2] {
        let (Some(from), Some(to)) = (self.sums.get(start), self.sums.get(end)) else {
            return [0.0; 2];
        };
        [f64::from(to[0].wrapping_sub(from[0])) / 2.0, f64::from(to[1].wrapping_sub(from[1])) / 2.0]
    }

    /// The cost of bytes that a reading drops or overwrites. Padding with zeros is cheap.
    pub(super) fn surplus(&self, start: usize, end: usize) -> f64 {
        let len = (end - start) as f64;
        if self.opaque(start, end) <= len {
            (len + 1.0).log2()
        } else {
            costs::DISCARDED_SHARE * self.unexplained(start, end)
        }
    }

    pub(super) fn absurd(&self, start: usize, end: usize) -> f64 {
        costs::ABSURD + self.unexplained(start, end)
    }

    /// The end of the readable text that starts at `start`, up to `limit`.
    pub(super) fn text_end(&self, start: usize, limit: usize) -> usize {
        let window = self.slice(start, limit.min(start + MAX_STRING_LEN).min(self.bytes.len()));
        let len = window.iter().take_while(|byte| !matches!(byte, ..b' ' | 0x7f | 0xff)).count();
        start + self.slice(start, start + len).utf8_chunks().next().map_or(0, |it| it.valid().len())
    }

    /// The cost of a string, a UUID, a float, or the content of a bytes or records field.
    pub(super) fn content(&self, plan: &FieldPlan, start: usize, end: usize) -> Bits {
        let bytes = self.slice(start, end);
        let bits = match plan.ty {
            TypePlan::String => self.string(plan, start, end)?,
            TypePlan::Records | TypePlan::Bytes if bytes.is_empty() => {
                return Some(costs::EMPTY_BYTES);
            }
            TypePlan::Records if plan.inside.is_none() => return self.records(plan, start, end),
            TypePlan::Records | TypePlan::Bytes => return Some(self.data(plan, start, end)),
            _ if bytes.iter().all(|&byte| byte == 0) => costs::SIMPLE_VALUE,
            TypePlan::Uuid if is_generated(bytes) => {
                self.unexplained(start, end) - costs::GENERATED_UUID
            }
            TypePlan::Float64 if matches!(bytes, [0x3f..=0x43, ..]) => {
                costs::PARSED_SHARE * self.opaque(start, end)
            }
            TypePlan::Float64 => return None,
            _ => self.opaque(start, end) + costs::ODD_UUID,
        };
        // Client `billing-1` is not the request's group `billing` with a wrong length.
        let is_cut = || {
            matches!(plan.ty, TypePlan::String)
                && !self.anchors.lists_all(plan.node.role)
                && self.text_end(end, end + 2) == end + 2
        };
        let known = self.anchors.text_bits(bytes).filter(|_| !is_cut());
        Some(self.anchored(plan.node.role, known, bits))
    }

    /// The cost of a value that takes `known` bits if the request has it, and otherwise `bits`.
    fn anchored(&self, role: Role, known: Bits, bits: f64) -> f64 {
        match known {
            Some(known) => known.min(bits),
            None if self.anchors.lists_all(role) => bits + UNUSUAL,
            None => bits,
        }
    }

    fn string(&self, plan: &FieldPlan, start: usize, end: usize) -> Bits {
        let is_name = matches!(plan.node.role, Role::TopicName | Role::Host);
        if start == end {
            let is_element = plan.node.name != plan.field.name;
            let is_needed = is_name
                || is_element
                || plan.node.name == "Name"
                || plan.node.role == Role::TransactionalId;
            return Some(if is_needed { costs::EMPTY_NAME } else { costs::SIMPLE_VALUE });
        }
        let mut at = self.text_end(start, end);
        let mut n_unusual = 0;
        while at < end && !is_name && matches!(self.bytes.get(at), Some(b'\t' | b'\n' | b'\r')) {
            n_unusual += 1;
            at = self.text_end(at + 1, end);
        }
        if is_name {
            let is_legal = |byte: &&u8| byte.is_ascii_alphanumeric() || b"._-:".contains(byte);
            n_unusual += self.slice(start, at).iter().filter(|byte| !is_legal(byte)).count();
        }
        let oddness = costs::ODD_CHARACTER * n_unusual.min(2) as f64;
        (at == end).then(|| costs::LENGTH + self.opaque(start, end) + oddness)
    }

    /// Group metadata that parses costs less than other data.
    fn data(&self, plan: &FieldPlan, start: usize, end: usize) -> f64 {
        let bytes = self.slice(start, end);
        let is_valid = |name| matches!(bytes, [0, 0..=3, ..]) && group_data(name, bytes).is_some();
        match plan.inside.and_then(group_structures) {
            Some(names) if names.into_iter().any(is_valid) => {
                let bits = self.opaque(start, end);
                (bits - RARE).max(costs::PARSED_SHARE * bits)
            }
            Some(_) => COMMON + self.opaque(start, end),
            None => costs::DATA_LENGTH + self.opaque(start, end),
        }
    }

    /// The cost of a records field. A batch with a valid CRC costs nothing, and must be inside the
    /// field in full. Only a broker may truncate another batch.
    fn records(&self, plan: &FieldPlan, start: usize, end: usize) -> Bits {
        let (mut at, mut bits) = (start, costs::SIMPLE_VALUE);
        for (entry_end, is_valid) in self.entries(start) {
            match (entry_end <= end, is_valid) {
                (true, true) => {}
                (true, false) => bits += costs::FRAMED_SHARE * self.opaque(at, entry_end),
                (false, true) if at < end => return None,
                (false, _) => break,
            }
            at = entry_end;
        }
        let rest = self.slice(at, end);
        let price = match plan.node.section {
            _ if rest.is_empty() => 0.0,
            Section::Response if looks_like_records(rest) => costs::CUT_BATCH,
            Section::Response if may_start_a_batch(rest) => RARE,
            _ if looks_like_records(rest) => RARE,
            _ if at > start => RARE + UNUSUAL,
            _ => return None,
        };
        Some(bits + price + costs::STARTED_SHARE * self.opaque(at, end))
    }

    /// The end of each whole batch or message from `start` on, and whether its checksum is valid.
    pub(super) fn entries(&self, start: usize) -> impl Iterator<Item = (usize, bool)> {
        let entry = |at: usize| {
            let Extent::Whole(len) = Extent::of(self.bytes.get(at..)?) else {
                return None;
            };
            let bytes = self.slice(at, at + len);
            let mut known = self.checksums.borrow_mut();
            looks_like_records(bytes)
                .then(|| (at + len, *known.entry(at).or_insert_with(|| has_valid_checksum(bytes))))
        };
        std::iter::successors(entry(start), move |&(end, _)| entry(end))
    }

    /// The cost of an integer on its own.
    pub(super) fn number(&self, quantity: Quantity, number: i64) -> Bits {
        let mut containing = costs::ranges(quantity)
            .iter()
            .filter(|(low, high, _)| (*low..=*high).contains(&number));
        let &(low, high, choice) = containing.next()?;
        let bits = choice + ((high - low + 1) as f64).log2().min(costs::CHOICE + magnitude(number));
        let is_shifted = low < high && number > 0 && matches!(number & 0xff, 0 | 0xff);
        let n_shifted = if is_shifted { (number.trailing_zeros() / 8).max(1) } else { 0 };
        let bits = bits + costs::SHIFTED_BYTE * f64::from(n_shifted);
        Some(match (quantity, self.anchors.correlation_id) {
            (Quantity::CorrelationId, Some(id)) if i64::from(id) == number => 0.0,
            (Quantity::CorrelationId, Some(_)) => bits + RARE,
            (Quantity::Partition, _) => {
                self.anchored(Role::Partition, self.anchors.partition_bits(number), bits)
            }
            (Quantity::Setting, _) if number > 1 => bits.min(round_number(number)),
            _ => bits,
        })
    }
}

/// The bits of a positive number as a multiple of a power of ten, of 1024 or of an hour.
fn round_number(number: i64) -> f64 {
    let without = |unit: i64| {
        let quotients =
            std::iter::successors(Some(number), |rest| (rest % unit == 0).then(|| rest / unit));
        quotients.last().unwrap_or(number)
    };
    costs::ROUND_NUMBER + magnitude(without(10).min(without(1024)).min(without(3_600_000)))
}

/// Whether a UUID is random or ordered by time (RFC 9562, versions 4 and 7).
fn is_generated(bytes: &[u8]) -> bool {
    Uuid::from_slice(bytes).is_ok_and(|id| {
        matches!(id.get_version_num(), 4 | 7) && id.get_variant() == uuid::Variant::RFC4122
    })
}
