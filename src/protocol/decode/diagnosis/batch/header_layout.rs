//! Finds bytes before a batch, or the field of its header that is missing or has another width.

use super::{Fix, Mistake, record_layout::match_header};
use crate::protocol::decode::edit::Edit;
use crate::protocol::event::n_bytes;
use crate::protocol::records::{
    BATCH_HEADER_LEN, BatchHeader, HEADER_FIELDS, HeaderField, LENGTH_AT, LOG_OVERHEAD, MAGIC_AT,
    declared_len, displaced_magic,
};

/// Finds the mistake in the header of the batch at the start of `bytes`.
pub(super) fn diagnose(bytes: &[u8]) -> Option<Mistake> {
    let shift = displaced_magic(bytes).and_then(|at| at.checked_sub(MAGIC_AT));
    let surplus = shift.and_then(|shift| leading_bytes(bytes, shift));
    // The length confirms a mistake in another field, but nothing confirms one in the length.
    let (length, others) = HEADER_FIELDS.iter().partition(|field| field.at == LENGTH_AT);
    surplus.or_else(|| wrong_width(bytes, others)).or_else(|| wrong_width(bytes, length))
}

/// Checks that a whole batch follows the first `len` bytes.
fn leading_bytes(bytes: &[u8], len: usize) -> Option<Mistake> {
    let batch = bytes.get(len..)?;
    BatchHeader::of(batch)?.crc_matches(batch.get(..declared_len(batch)?)?).then(|| {
        let message = format!(
            "the records start with {} too many: a complete batch with a valid CRC follows, and \
             nothing may precede its base_offset",
            n_bytes(len as u64)
        );
        Mistake::replacing(Edit::new(0..len, []), message)
    })
}

/// Neighbouring fields often hold the same bytes, such as -1 for the producer id and epoch, so all
/// fields that fit are named.
fn wrong_width(bytes: &[u8], fields: Vec<&HeaderField>) -> Option<Mistake> {
    let mut found: Option<Mistake> = None;
    let mut results = Vec::new();
    for len in [0, 1, 2, 4, 8] {
        for field in fields.iter().filter(|field| field.len != len) {
            let Some(edits) = resize(bytes, field, len) else {
                continue;
            };
            let (name, bits) = (field.name, 8 * field.len);
            let message = match len {
                0 => format!("{name} (int{bits}) is missing from the batch header"),
                _ => format!("{name} is an int{}, expected an int{bits}", 8 * len),
            };
            let range = field.at..field.at + len;
            let mistake =
                found.get_or_insert(Mistake { range, message: String::new(), fixes: Vec::new() });
            mistake.message += if results.is_empty() { "" } else { ", or " };
            mistake.message += &message;
            let result = Edit::apply(&edits, bytes);
            if !results.contains(&result) {
                results.push(result);
                mistake.fixes.push(Fix::of(edits));
            }
        }
    }
    found
}

/// The edits that restore `field` from `len` bytes, if the header then describes its records.
fn resize(bytes: &[u8], field: &HeaderField, len: usize) -> Option<Vec<Edit>> {
    let written = bytes.get(field.at..field.at + len)?;
    let edit = match written.first() {
        None => Edit::placeholder(field.at, narrow(field.default?, field.len)?),
        Some(first) => {
            let sign = i64::from(first.cast_signed() >> 7);
            let value = written.iter().fold(sign, |value, &byte| value << 8 | i64::from(byte));
            Edit::new(field.at..field.at + len, narrow(value, field.len)?)
        }
    };
    let header_len = BATCH_HEADER_LEN + len - field.len;
    let restored = Edit::apply(std::slice::from_ref(&edit), bytes.get(..header_len)?)?;
    let header = BatchHeader::of(&restored).filter(|header| header.magic() == 2)?;
    if header.attributes().unknown() != 0
        || header.producer_id() < -1
        || header.base_sequence() < -1
    {
        return None;
    }
    // The encoder may have counted the bytes that it wrote, or those of a correct header.
    let declared = declared_len(&restored);
    let as_if_correct = declared.and_then(|end| (end + len).checked_sub(field.len));
    let unknown = (field.at == LENGTH_AT).then_some(bytes.len());
    let records = [declared, as_if_correct, unknown].into_iter().find_map(|end| {
        bytes.get(header_len..end?).filter(|records| match_header(header, records))
    })?;
    let length = i32::try_from(BATCH_HEADER_LEN - LOG_OVERHEAD + records.len()).ok()?;
    let length_edit = |at: usize, len: usize| Edit::new(at..at + len, length.to_be_bytes());
    Some(match field.at {
        0 => vec![edit, length_edit(len, 4).consequence_if(true)],
        LENGTH_AT => vec![length_edit(LENGTH_AT, len)],
        _ => vec![length_edit(LENGTH_AT, 4).consequence_if(true), edit],
    })
}

/// `value` in `len` bytes, if it fits.
fn narrow(value: i64, len: usize) -> Option<Vec<u8>> {
    let fits = matches!(value >> (8 * len - 1), 0 | -1);
    value.to_be_bytes().get(8 - len..).filter(|_| fits).map(<[u8]>::to_vec)
}
