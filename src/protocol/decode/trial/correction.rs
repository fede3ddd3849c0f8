//! The correct encodings that replace tolerated mistakes.

use crate::protocol::encode::Writer;
use crate::protocol::schema::FieldPlan;

/// The length prefix of a field; `length` is -1 for null.
pub(in crate::protocol::decode) fn length(plan: &FieldPlan, length: i64) -> Option<Vec<u8>> {
    match plan.compact {
        true => Some(uvarint(u64::try_from(length + 1).ok()?)),
        false => integer(length, plan.fixed_length()?),
    }
}

pub(super) fn uvarint(value: u64) -> Vec<u8> {
    let mut writer = Writer::default();
    writer.uvarint(value);
    writer.into_bytes()
}

/// `value` in `size` bytes; `None` if it fits neither the signed nor the unsigned type.
pub(super) fn integer(value: i64, size: usize) -> Option<Vec<u8>> {
    let n_values = 1i128 << (8 * size);
    let bytes = value.to_be_bytes();
    let low = bytes.get(bytes.len().checked_sub(size)?..)?;
    (-n_values / 2..n_values).contains(&value.into()).then(|| low.to_vec())
}
