//! Diagnoses bytes that belong to no field, and names the field of another version that they may
//! be.

use super::{Case, Repair, Subject, search::Attempt};
use crate::protocol::decode::{limits, trial::Ending};
use crate::protocol::event::n_bytes;
use crate::protocol::schema::{Field, FieldPlan, Type};
use crate::protocol::wire::{BufferId, Edit, Span};

/// Base cost of zeros after the last field, as left by a buffer that was sized too generously.
const ZEROS_COST: u32 = 25;
/// Base cost of other bytes after the last field.
const TRAILING_COST: u32 = 27;
/// Subtracted if another version has a field of the same size at the same position.
const KNOWN_FIELD_DISCOUNT: u32 = 6;

impl Case<'_> {
    /// Checks for a complete, plausible message followed by one more integer or by zeros.
    pub(super) fn trailing_surplus(&self) -> Option<Repair> {
        let baseline = self.baseline.as_ref()?;
        let tail = self.bytes.get(baseline.at..)?;
        let is_zeros = tail.iter().all(|&byte| byte == 0);
        // Without one of these, a short message fits at the start of almost any bytes.
        let is_identified = self.has_correct_size()
            || baseline.text >= limits::MIN_TEXT_EVIDENCE
            || matches!(self.subject, Subject::Structure(_));
        // Non-zero bytes that cannot be one integer suggest that decoding ended early by mistake.
        let is_surplus = is_zeros || matches!(tail.len(), 1 | 2 | 4 | 8);
        if !(self.is_complete() && is_identified && is_surplus) {
            return None;
        }
        let (what, cost) = match is_zeros {
            true => (" (zeros)", ZEROS_COST),
            false => ("", TRAILING_COST),
        };
        let len = n_bytes(tail.len() as u64);
        Some(Repair {
            span: Span::new(BufferId::FRAME, baseline.at, self.bytes.len()),
            message: format!(
                "{len} of unexpected data{what} after the last field; the rest is a valid {} \
                 version {}",
                self.expected?.body.name, self.version
            ),
            cost: cost + baseline.penalty(),
            fixes: vec![self.fix([Edit::new(baseline.at..self.bytes.len(), [])])],
        })
    }

    /// Whether every field has a plausible value and only trailing bytes remain.
    pub(super) fn is_complete(&self) -> bool {
        self.baseline.as_ref().is_some_and(|baseline| {
            baseline.ending == Ending::Trailing && baseline.implausibility == 0
        })
    }

    /// The repair for `attempt`. Unexpected bytes are named if another version has a field there.
    pub(super) fn explanation(&self, attempt: &Attempt) -> Repair {
        let (mut message, mut cost) = (attempt.text(), attempt.cost());
        if let Some((next, len)) = attempt.insertion()
            && let Some(field) = self.absent_field_before(next, len)
        {
            let (name, versions) = (&field.name, field.versions);
            message += &format!(", probably {name}, which only versions {versions} have");
            cost = cost.saturating_sub(KNOWN_FIELD_DISCOUNT);
        }
        Repair { span: attempt.span(), message, cost, fixes: Vec::new() }
    }

    /// A field of `len` bytes that this version lacks and others have directly before `next`.
    fn absent_field_before(&self, next: &FieldPlan, len: usize) -> Option<&'static Field> {
        let definition = self.catalogue.definition(self.expected?.body.name)?.ok()?;
        let common = definition.structs.iter().map(|common| &common.fields);
        std::iter::once(&definition.fields)
            .chain(common)
            .find_map(|fields| preceding(fields, next.field))?
            .iter()
            .rev()
            .filter(|field| field.tagged.is_none())
            .take_while(|field| !field.versions.contains(self.version))
            .find(|field| fixed_size(&field.ty) == Some(len))
    }
}

/// The fields that precede `wanted` in its struct, which is `fields` or is nested in them.
fn preceding<'f>(fields: &'f [Field], wanted: &Field) -> Option<&'f [Field]> {
    match fields.iter().position(|field| std::ptr::eq(field, wanted)) {
        Some(idx) => fields.get(..idx),
        None => fields.iter().find_map(|field| preceding(&field.fields, wanted)),
    }
}

fn fixed_size(ty: &Type) -> Option<usize> {
    match ty {
        Type::Bool | Type::Int8 => Some(1),
        Type::Int16 | Type::Uint16 => Some(2),
        Type::Int32 | Type::Uint32 => Some(4),
        Type::Int64 | Type::Float64 => Some(8),
        Type::Uuid => Some(16),
        _ => None,
    }
}
