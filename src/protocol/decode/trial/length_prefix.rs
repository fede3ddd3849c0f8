//! Reads the prefix that holds a length or count, and lists what it may have been before one of
//! its bytes was damaged.

use super::{implausibility, mistake::Mistake};
use crate::protocol::schema::{FieldPlan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor};

/// The width of the longest prefix, an unsigned varint of 32 bits.
const MAX_WIDTH: usize = 5;

/// The length or count at the start of a field.
#[derive(Clone, Copy, Debug)]
pub(super) struct LengthPrefix {
    /// -1 for null.
    pub length: i64,
    pub width: usize,
}

impl LengthPrefix {
    pub(super) fn read(plan: &FieldPlan, bytes: &[u8]) -> Option<LengthPrefix> {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        let length = match plan.fixed_length()? {
            _ if plan.compact => i64::from(cursor.uvarint().ok()?) - 1,
            2 => cursor.i16().ok()?.into(),
            _ => cursor.i32().ok()?.into(),
        };
        Some(LengthPrefix { length, width: cursor.at() })
    }

    /// Reads the prefix with `byte` in place of its byte `idx`. Returns `None` unless an encoder
    /// could have written the result.
    pub(super) fn read_with(
        plan: &FieldPlan,
        bytes: &[u8],
        idx: usize,
        byte: u8,
    ) -> Option<LengthPrefix> {
        let mut patched = [0; MAX_WIDTH];
        for (copy, original) in patched.iter_mut().zip(bytes) {
            *copy = *original;
        }
        *patched.get_mut(idx)? = byte;
        let prefix = LengthPrefix::read(plan, &patched)?;
        let n_left = bytes.len().checked_sub(prefix.width)?;
        let min_length = if plan.nullable { -1 } else { 0 };
        let is_overlong = plan.compact && matches!(patched.get(..prefix.width), Some([_, .., 0]));
        ((min_length..=n_left as i64).contains(&prefix.length) && !is_overlong).then_some(prefix)
    }
}

/// Every replacement of one byte that gives the field at the start of `bytes` a possible length.
pub(in crate::protocol::decode) fn damaged_bytes(plan: &FieldPlan, bytes: &[u8]) -> Vec<Mistake> {
    let width = LengthPrefix::read(plan, bytes).map_or(MAX_WIDTH, |stored| stored.width);
    let mut mistakes = Vec::new();
    for (idx, &stored) in bytes.iter().take(width).enumerate() {
        for correct in (0..=u8::MAX).filter(|&correct| correct != stored) {
            if let Some(prefix) = LengthPrefix::read_with(plan, bytes, idx, correct)
                && has_plausible_content(plan, prefix, bytes)
            {
                mistakes.push(Mistake::Byte { idx, correct });
            }
        }
    }
    mistakes
}

/// Rules out most lengths of a string without a trial decode.
fn has_plausible_content(plan: &FieldPlan, prefix: LengthPrefix, bytes: &[u8]) -> bool {
    if !matches!(plan.ty, TypePlan::String) {
        return true;
    }
    let end = prefix.width + usize::try_from(prefix.length).unwrap_or(0);
    let content = bytes.get(prefix.width..end).unwrap_or_default();
    std::str::from_utf8(content).is_ok_and(|text| implausibility::text(&plan.node, text) == 0)
}
