//! How unlikely a value is for its field: the bits that describe it, given what such fields usually
//! hold. A misaligned reading leaves values that take many bits.

use std::cell::RefCell;

use foldhash::HashMap;
use uuid::Uuid;

use super::{
    anchors::Anchors,
    deviation::{RARE, UNUSUAL},
};
use crate::protocol::event::{Role, Section};
use crate::protocol::payload::{group_data, group_structures};
use crate::protocol::records::{Extent, has_valid_checksum, looks_like_records, may_start_a_batch};
use crate::protocol::schema::{FieldPlan, Quantity, TypePlan};

/// What an absurd value costs beyond its bytes. It is below two deviations, so that one odd value
/// is not explained away.
const ABSURD: f64 = 18.0;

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
        for byte in bytes {
            let [unexplained, opaque] = match byte {
                0 => [3, 2],
                0xff => [4, 4],
                1..=8 => [13, 12],
                b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'.' | b'-' | b'_' | b' ' => [16, 10],
                _ => [16, 16],
            };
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

    /// Like [`Input::unexplained`], but padding with zeros is cheap.
    pub(super) fn surplus(&self, start: usize, end: usize) -> f64 {
        let len = (end - start) as f64;
        if self.opaque(start, end) <= len {
            (len + 1.0).log2()
        } else {
            self.unexplained(start, end)
        }
    }

    pub(super) fn absurd(&self, start: usize, end: usize) -> f64 {
        ABSURD + self.unexplained(start, end)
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
            TypePlan::Records | TypePlan::Bytes if bytes.is_empty() => return Some(1.5),
            TypePlan::Records if plan.inside.is_none() => return self.records(plan, start, end),
            TypePlan::Records | TypePlan::Bytes => return Some(self.data(plan, start, end)),
            _ if bytes.iter().all(|&byte| byte == 0) => 2.0,
            TypePlan::Uuid if is_generated(bytes) => self.unexplained(start, end) - 12.0,
            TypePlan::Float64 if matches!(bytes, [0x3f..=0x43, ..]) => {
                self.opaque(start, end) / 2.0
            }
            TypePlan::Float64 => return None,
            _ => self.opaque(start, end) + 10.0,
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
            return Some(if is_needed { 9.0 } else { 2.0 });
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
        (at == end).then(|| 3.0 + self.opaque(start, end) + 6.0 * n_unusual.min(2) as f64)
    }

    /// Group metadata that parses costs less than other data.
    fn data(&self, plan: &FieldPlan, start: usize, end: usize) -> f64 {
        let bytes = self.slice(start, end);
        let is_valid = |name| matches!(bytes, [0, 0..=3, ..]) && group_data(name, bytes).is_some();
        match plan.inside.and_then(group_structures) {
            Some(names) if names.into_iter().any(is_valid) => {
                let bits = self.opaque(start, end);
                (bits - RARE).max(bits / 2.0)
            }
            Some(_) => 8.0 + self.opaque(start, end),
            None => 4.0 + self.opaque(start, end),
        }
    }

    /// The cost of a records field. A batch with a valid CRC costs nothing, and must be inside the
    /// field in full. Only a broker may truncate another batch.
    fn records(&self, plan: &FieldPlan, start: usize, end: usize) -> Bits {
        let (mut at, mut bits) = (start, 2.0);
        for (entry_end, is_valid) in self.entries(start) {
            match (entry_end <= end, is_valid) {
                (true, true) => {}
                (true, false) => bits += 0.7 * self.opaque(at, entry_end),
                (false, true) if at < end => return None,
                (false, _) => break,
            }
            at = entry_end;
        }
        let rest = self.slice(at, end);
        let price = match plan.node.section {
            _ if rest.is_empty() => 0.0,
            Section::Response if looks_like_records(rest) => 6.0,
            Section::Response if may_start_a_batch(rest) => RARE,
            _ if looks_like_records(rest) => RARE,
            _ if at > start => RARE + UNUSUAL,
            _ => return None,
        };
        Some(bits + price + 0.9 * self.opaque(at, end))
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
        let mut containing =
            ranges(quantity).iter().filter(|(low, high, _)| (*low..=*high).contains(&number));
        let &(low, high, choice) = containing.next()?;
        let bits = choice + ((high - low + 1) as f64).log2().min(1.0 + magnitude(number));
        // Reading a small number one byte late gives 0x0300 or 0x03ff instead of 3.
        let is_shifted = low < high && number > 0 && matches!(number & 0xff, 0 | 0xff);
        let n_shifted = if is_shifted { (number.trailing_zeros() / 8).max(1) } else { 0 };
        let bits = bits + 5.0 * f64::from(n_shifted);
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

/// The likely values of a quantity: the lowest, the highest and the bits that choose that range.
/// The first range that contains a value applies. Later ones cover large clusters.
fn ranges(quantity: Quantity) -> &'static [(i64, i64, f64)] {
    const INT32_MIN: i64 = i32::MIN as i64;
    const INT32_MAX: i64 = i32::MAX as i64;
    const YEAR_2001: i64 = 1_000_000_000_000;
    match quantity {
        Quantity::Flag => &[(0, 1, 0.0)],
        Quantity::Choice => &[(-1, 2, 0.5), (3, 15, 1.0), (-3, 127, 6.0)],
        Quantity::CorrelationId => &[(0, INT32_MAX, 0.0), (INT32_MIN, -1, 6.0)],
        Quantity::ErrorCode => &[(0, 0, 0.3), (-1, 2, 5.0), (3, 160, 2.0)],
        Quantity::Throttle => &[(0, 0, 0.1), (1, 600_000, 8.0)],
        Quantity::ApiKey => &[(0, 110, 0.0), (10_000, 10_100, 8.0)],
        Quantity::MinVersion => &[(0, 0, 1.0), (1, 63, 1.0), (-1, -1, 8.0)],
        Quantity::MaxVersion => &[(0, 15, 0.5), (-1, 63, 1.0)],
        Quantity::Partition => &[(0, 15, 0.0), (16, 50_000, 2.0), (-1, -1, 9.0)],
        Quantity::BrokerId => {
            &[(-1, 3, 0.0), (4, 65_535, 1.0), (-2, 1 << 24, 4.0), (0, INT32_MAX, 9.0)]
        }
        Quantity::Port => &[(9092, 9099, 1.0), (-1, 0, 4.0), (80, 65_535, 1.0)],
        Quantity::Operations => {
            &[(INT32_MIN, INT32_MIN, 1.0), (0, 0, 2.5), (-1, -1, 6.0), (8, 1 << 17, 0.0)]
        }
        Quantity::Time => &[
            (-1, -1, 1.0),
            (-6, 0, 2.0),
            (YEAR_2001, 1 << 42, -4.0),
            (1, INT32_MAX, 8.0),
            (i64::MAX, i64::MAX, 8.0),
        ],
        Quantity::Setting => &[
            (-1, 1, 2.0),
            (INT32_MAX, INT32_MAX, 6.0),
            (2, 1 << 46, 2.0),
            (i64::MAX, i64::MAX, 6.0),
        ],
        Quantity::SessionId => &[(0, 0, 1.0), (1, INT32_MAX, 2.0), (INT32_MIN, -1, 6.0)],
        Quantity::Offset => &[(-1, 0, 0.7), (-3, 1 << 42, 2.0), (i64::MAX, i64::MAX, 6.0)],
        Quantity::Counter => {
            &[(-1, 1, 0.5), (2, 65_535, 2.0), (-2, 1 << 23, 5.0), (INT32_MAX, INT32_MAX, 8.0)]
        }
    }
}

/// The bits of a number whose size is not known in advance.
pub(in crate::protocol::decode) fn magnitude(number: i64) -> f64 {
    1.2 * (number.unsigned_abs() as f64 + 1.0).log2()
}

/// The bits of a positive number as a multiple of a power of ten, of 1024 or of an hour.
fn round_number(number: i64) -> f64 {
    let without = |unit: i64| {
        let quotients =
            std::iter::successors(Some(number), |rest| (rest % unit == 0).then(|| rest / unit));
        quotients.last().unwrap_or(number)
    };
    4.0 + magnitude(without(10).min(without(1024)).min(without(3_600_000)))
}

/// Whether a UUID is random or ordered by time (RFC 9562, versions 4 and 7).
fn is_generated(bytes: &[u8]) -> bool {
    Uuid::from_slice(bytes).is_ok_and(|id| {
        matches!(id.get_version_num(), 4 | 7) && id.get_variant() == uuid::Variant::RFC4122
    })
}
