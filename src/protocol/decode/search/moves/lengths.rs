//! Reads the fields that have a length or a count, which may be wrong or missing.

use super::{MAX_UNEXPECTED_BYTES, Reader};
use crate::protocol::decode::search::{
    anchors::is_identity,
    deviation::{Class, Deviation},
    step::{Datum, Move, Nesting},
};
use crate::protocol::decode::{
    costs::{self, COMMON, UNUSUAL, magnitude},
    form::Form,
    limits,
};
use crate::protocol::payload::group_structures;
use crate::protocol::schema::{Catalogue, FieldPlan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor};

/// How far from its declared end, or from the end of the message, a bytes field is tried to end.
const MAX_END_DISTANCE: usize = 8;

impl Reader<'_> {
    /// A string, bytes, records or the count of an array.
    pub(super) fn sized(&mut self, plan: &FieldPlan) -> Option<()> {
        let (input, own) = (self.input, Form::of(plan));
        match self.base.deviation {
            Some(Deviation::NoPrefix) => self.without_length(plan, self.base, None),
            Some(Deviation::WrongPrefix(form)) => {
                let declared = self.number(form);
                // The high bit of a wrong varint may be wrong too.
                if form == own && plan.compact && input.bytes.get(self.base.start)? >= &0x80 {
                    self.without_length(plan, self.number(Form::fixed(1))?.1, Some(i64::MAX));
                }
                self.without_length(plan, declared?.1, Some(declared?.0))
            }
            Some(Deviation::Null) => {
                let (_, made) = self.number(own).filter(|&(len, _)| len == -1)?;
                self.with_length(plan, 0, made)
            }
            Some(Deviation::NullMarker) if plan.compact => {
                let padded = (!self.slot.is_leaf()).then_some((Form::fixed(4), 0));
                let markers = [(Form::fixed(1), -1), (Form::VARINT, u32::MAX.into())];
                for (form, marker) in markers.into_iter().chain(padded) {
                    if let Some((_, made)) =
                        self.number(form).filter(|&(number, _)| number == marker)
                    {
                        self.with_length(plan, -1, made);
                    }
                }
                Some(())
            }
            Some(Deviation::NullMarker) => None,
            Some(Deviation::Nul { has_length }) => {
                let (len, made) = if has_length { self.number(own)? } else { (0, self.base) };
                let (start, end) = (made.end, input.text_end(made.end, usize::MAX));
                let fits = end > start && (!has_length || len == (end - start) as i64);
                input.bytes.get(end).filter(|&&byte| fits && byte == 0)?;
                self.add_value(
                    Move { end: end + 1, ..made },
                    Datum::Bytes(start, end),
                    input.content(plan, start, end),
                )
            }
            Some(Deviation::Padded) => {
                let (len, made) = self.number(own).filter(|&(len, _)| len > 0)?;
                let is_batch =
                    |&at: &usize| input.entries(at).next() == Some((at + len as usize, true));
                let start = (made.end + 1..=made.end + MAX_UNEXPECTED_BYTES).find(is_batch)?;
                self.content(
                    plan,
                    Move { bits: input.surplus(made.end, start), ..made },
                    start,
                    start + len as usize,
                )
            }
            _ => {
                let form = self.form(own);
                let (len, mut made) = self.number(form)?;
                if (form, len) == (Form::COMPACT, -1) && made.class == Class::Cause && form != own {
                    made.price += costs::ZERO_AS_NULL;
                }
                // Taking a legal null or empty value as off by one would turn it into the other.
                let is_legal_zero =
                    plan.nullable && form.0 == own.0 && len + i64::from(form.1) == 0;
                self.with_length(plan, if is_legal_zero { -i64::from(own.1) } else { len }, made)
            }
        }
    }

    /// Continues `made`, which has read the length `len`.
    fn with_length(&mut self, plan: &FieldPlan, len: i64, made: Move) -> Option<()> {
        let Ok(len) = usize::try_from(len) else {
            let bits =
                if self.input.anchors.lists_all(plan.node.role) { UNUSUAL } else { costs::CHOICE };
            return self.add_if(
                len == -1 && plan.nullable,
                Move { datum: Some(Datum::Null), bits, ..made },
            );
        };
        if self.slot.is_leaf() {
            return self.content(plan, made, made.end, made.end.saturating_add(len));
        }
        let bits = costs::CHOICE + magnitude(len.max(1) as i64 - 1);
        let nesting = Nesting::Open(Some(len));
        self.add_if(len <= self.max_count(), Move { next: self.slot.inner, nesting, bits, ..made })
    }

    fn max_count(&self) -> usize {
        let n_left = self.input.bytes.len() - self.base.start;
        n_left.max(self.start.truncation_price.map_or(0, |_| limits::MAX_TRUNCATED_COUNT))
    }

    /// Continues `made`, which has read no length, or the wrong length `declared`.
    fn without_length(
        &mut self,
        plan: &FieldPlan,
        made: Move,
        declared: Option<i64>,
    ) -> Option<()> {
        let start = made.end;
        let wrong_bits = costs::DISCARDED_SHARE * self.input.unexplained(made.start, start);
        if !self.slot.is_leaf() {
            // A count that could fit the bytes is tested later, where its elements end.
            let is_possible =
                declared.is_some_and(|count| (0..=self.max_count() as i64).contains(&count));
            let made = Move {
                next: self.slot.inner,
                nesting: Nesting::Open(None),
                bits: wrong_bits,
                ..made
            };
            return self.add_if(!is_possible, made);
        }
        let declared_end = declared.and_then(|len| start.checked_add(usize::try_from(len).ok()?));
        let mut ends = self.content_ends(plan, start, declared_end);
        ends.extend(declared.map(|_| start));
        ends.retain(|&end| {
            Some(end) != declared_end && end >= start + usize::from(declared.is_none())
        });
        ends.sort_unstable();
        ends.dedup();
        for end in ends {
            let len = (end - start) as i64;
            let bits = match declared {
                // No content confirms the end, so the length may as well be the end of a number.
                Some(declared) if len == 0 && !(-1..=1).contains(&declared) => wrong_bits + UNUSUAL,
                Some(declared) => {
                    let n_damaged = ((declared ^ len) as u32)
                        .to_be_bytes()
                        .iter()
                        .filter(|it| **it != 0)
                        .count();
                    let as_damaged = if n_damaged == 1 { costs::DAMAGED_BYTE } else { wrong_bits };
                    wrong_bits
                        .min(as_damaged)
                        .min(costs::CHOICE + magnitude(declared.saturating_sub(len)))
                }
                // A number often has a readable byte or two.
                None if len <= 2 => COMMON,
                None => 0.0,
            };
            self.content(plan, Move { bits, ..made }, start, end);
        }
        Some(())
    }

    /// Where content that starts at `start` may end, if its length does not say.
    fn content_ends(
        &self,
        plan: &FieldPlan,
        start: usize,
        declared_end: Option<usize>,
    ) -> Vec<usize> {
        let input = self.input;
        if matches!(plan.ty, TypePlan::Records) {
            // A records field ends after a whole batch, and not before a further one.
            let mut ends = Vec::from_iter(input.entries(start).map(|(end, _)| end));
            return ends.split_off(ends.len().saturating_sub(2));
        }
        let text_end = input.text_end(start, usize::MAX);
        if matches!(plan.ty, TypePlan::String) {
            // The next field may start with readable bytes: a number, or a long string's length.
            let starts_string = |at: usize| {
                Form::COMPACT
                    .read_at(input.bytes, at)
                    .is_some_and(|(len, from)| from as i64 + len == text_end as i64)
            };
            let is_requested = |at| {
                is_identity(plan.node.role)
                    && input.anchors.text_bits(input.slice(start, at)).is_some()
            };
            let inner = (start..text_end.min(start + 256))
                .filter(|&at| plan.compact && starts_string(at) || is_requested(at));
            return inner.chain(text_end.saturating_sub(4)..=text_end).collect();
        }
        let mut ends = vec![text_end];
        for end in declared_end
            .into_iter()
            .chain([input.bytes.len()])
            .filter(|&end| end <= 2 * input.bytes.len())
        {
            ends.extend(end.saturating_sub(MAX_END_DISTANCE)..=end + MAX_END_DISTANCE);
        }
        let structures = plan.inside.and_then(group_structures).into_iter().flatten();
        ends.extend(structures.filter_map(|name| {
            let mut cursor = Cursor::new(input.bytes.get(start..)?, BufferId::FRAME);
            Catalogue::current().plan(name, cursor.i16().ok()?)?.measure(&mut cursor)?;
            Some(start + cursor.at())
        }));
        ends
    }
}
