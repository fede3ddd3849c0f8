//! Finds the *moves* of the search: the ways to read one slot at one offset.
//!
//! A slot is a field, a count or another step of a message's layout. A move reads it as the
//! definition says or with one deviation, and has a cost in bits. For an int32 at `00 05 00 02`, the
//! plain move reads 327,682; the move for "written as an int16" reads 5, and pays that deviation's
//! price.

mod lengths;

use uuid::Uuid;

use super::{
    Start,
    anchors::is_identity,
    deviation::{Class, Deviation},
    layout::{DONE, Layout, Slot, SlotKind},
    step::{Datum, Level, Move, Nesting},
    values::{Bits, Input},
};
use crate::protocol::decode::{
    costs::{self, RARE, magnitude},
    form::{Encoding, Form},
};
use crate::protocol::records::looks_like_records;
use crate::protocol::schema::{FieldPlan, Quantity, TypePlan};
use crate::protocol::wire::{BufferId, Cursor};

/// The longest run of unexpected bytes that is not text.
const MAX_UNEXPECTED_BYTES: usize = 32;

/// Tries the deviation of `base`, if any, on one slot. Each method handles one kind of slot.
pub(super) struct Reader<'a> {
    pub input: &'a Input<'a>,
    pub layout: &'a Layout,
    pub start: &'a Start,
    /// The innermost open array or list of tagged fields.
    pub level: Level,
    /// The slot that the value belongs to.
    pub slot: &'a Slot,
    /// The template for the moves found: it has the deviation, and has read no bytes yet.
    pub base: Move,
    pub found: &'a mut Vec<Move>,
}

impl Reader<'_> {
    /// Adds the moves to `found`. Here and below, `None` only ends the attempt early.
    pub(super) fn read(&mut self) -> Option<()> {
        let base = self.base;
        match (base.deviation, self.slot.kind) {
            (_, SlotKind::End) => self.end(),
            (None, _) if !self.slot.is_expected => self.add(base),
            (Some(Deviation::Elsewhere), _) | (Some(Deviation::Missing), SlotKind::Tags) => {
                self.add(base)
            }
            (Some(Deviation::Missing), _) => self.missing(),
            (Some(Deviation::Unexpected(len)), _) => self.unexpected(len.into()),
            (Some(Deviation::Truncated), _) => self.truncated(),
            (_, SlotKind::Field(plan)) => match plan.ty {
                _ if plan.has_length() => self.sized(plan),
                TypePlan::Struct(_) => self.structure(plan),
                TypePlan::Uuid | TypePlan::Float64 => self.raw(plan),
                _ => self.integer(plan),
            },
            (_, SlotKind::Element(_)) => self.element(),
            (_, SlotKind::Tags) => self.tags(),
            (_, SlotKind::Tag) => self.tag(),
            (Some(_), SlotKind::TagSize(_)) => {
                self.add(Move { nesting: Nesting::Open(None), ..base })
            }
            (None, SlotKind::TagSize(_)) => {
                let (size, made) = self.number(Form::VARINT)?;
                self.add(Move { nesting: Nesting::Open(Some(size as usize)), ..made })
            }
            (deviation, SlotKind::TagEnd(_)) => {
                let error = self
                    .level
                    .declared
                    .map_or(0, |size| size.abs_diff(base.start - self.level.mark));
                let made = Move { nesting: Nesting::Close, bits: magnitude(error as i64), ..base };
                self.add_if(deviation.is_some() == (error > 0), made)
            }
        }
    }

    /// The end of the message, with or without trailing bytes. Those after the end that the size
    /// prefix gives are cheap, because the reading has already paid for a wrong size.
    fn end(&mut self) -> Option<()> {
        let (at, end) = (self.base.start, self.input.bytes.len());
        if self.base.deviation.is_none() {
            return self.add_if(at == end, self.base);
        }
        let ends_with_size = self.start.declared_end == Some(at);
        let (price, class) = if ends_with_size {
            (costs::BEYOND_SIZE, Class::Consequence)
        } else {
            (costs::TRAILING_BYTES, Class::Cause)
        };
        let bits = self.input.surplus(at, end);
        self.add_if(at < end, Move { next: DONE, end, price, class, bits, ..self.base })
    }

    /// Skips a field, which gets its default value or the correlation id of the request.
    fn missing(&mut self) -> Option<()> {
        let (plan, anchors) = (self.slot.plan()?, self.input.anchors);
        let is_needed = is_identity(plan.node.role) || self.slot.quantity == Quantity::BrokerId;
        let (datum, bits) = match (self.slot.quantity, anchors.correlation_id) {
            (Quantity::CorrelationId, Some(id)) => {
                (Datum::Number(id.into()), costs::MISSING_CORRELATION_ID)
            }
            _ if is_needed && !self.slot.is_versioned => {
                (self.slot.default.1, costs::MISSING_IDENTITY)
            }
            _ => (self.slot.default.1, costs::CHOICE),
        };
        let bits = if self.base.is_new { bits } else { 0.0 };
        self.add(Move { datum: Some(datum), bits, ..self.base })
    }

    /// Skips `len` bytes before the slot, or with 0 each plausible number of bytes.
    fn unexpected(&mut self, len: usize) -> Option<()> {
        let (input, base, at) = (self.input, self.base, self.base.start);
        if len > 0 {
            // These may be an integer that the definition does not have.
            let (number, made) = self.number(Form::fixed(len as u8))?;
            let as_number = costs::LENGTH + magnitude(number);
            let follows_id = self.start.follows_id && at == self.start.at && len == 4;
            let is_tag_count = matches!(self.slot.kind, SlotKind::Tags) && self.slot.is_expected;
            let bits = match number {
                0 if len == 1 && is_tag_count && base.is_new => costs::SECOND_TAG_COUNT,
                0 => input.surplus(at, made.end).min(as_number),
                _ if follows_id && input.slice(at - len, at) == input.slice(at, made.end) => {
                    costs::CHOICE
                }
                _ => as_number,
            };
            return self.add(Move { datum: Some(Datum::Number(number)), bits, ..made });
        }
        for len in (3..=MAX_UNEXPECTED_BYTES).filter(|len| !matches!(len, 4 | 8)) {
            self.add(Move { end: at + len, bits: input.surplus(at, at + len), ..base });
        }
        // A string that the definition does not have.
        let form = if self.slot.owner.flexible { Form::COMPACT } else { Form::fixed(2) };
        let (len, start) = form.read_at(input.bytes, at).filter(|&(len, _)| len > 2)?;
        let end = start + len as usize;
        self.add_if(
            input.text_end(start, end) == end,
            Move { end, bits: input.opaque(at, end), ..base },
        )
    }

    /// Ends the reading inside a slot, if the missing bytes can hold the rest of the message.
    fn truncated(&mut self) -> Option<()> {
        let (input, at, end) = (self.input, self.base.start, self.input.bytes.len());
        let mut price = self.start.truncation_price?;
        let mut bits = input.opaque(at, end);
        let mut is_fixed = true;
        let needed = match self.slot.kind {
            SlotKind::Field(plan) if plan.has_length() => {
                match Form::of(plan).read_at(input.bytes, at) {
                    Some((len, start)) if self.slot.is_leaf() => {
                        bits = match plan.ty {
                            TypePlan::String if input.text_end(start, end) < end => return None,
                            TypePlan::Records if looks_like_records(input.slice(start, end)) => 0.0,
                            _ => magnitude(len) + input.opaque(start, end),
                        };
                        start + usize::try_from(len).ok()?
                    }
                    Some(_) => return None,
                    None => {
                        is_fixed = false;
                        at + self.slot.default.0.len()
                    }
                }
            }
            SlotKind::Field(plan) => at + usize::from(plan.width()),
            SlotKind::Tags | SlotKind::Tag | SlotKind::TagSize(_) if self.slot.is_expected => {
                at + 1
            }
            _ => return None,
        };
        if let Some(declared_end) = self.start.declared_end.filter(|_| needed > end) {
            let mut n_spare = declared_end.checked_sub(needed)?;
            for later in self.layout.after(self.base.slot) {
                let is_tags = matches!(later.kind, SlotKind::Tags);
                n_spare = n_spare.checked_sub(later.default.0.len() + usize::from(is_tags))?;
                is_fixed &= is_tags || later.is_leaf() && !later.plan()?.has_length();
            }
            price += if is_fixed && n_spare > 0 { costs::UNCONFIRMED_CUT } else { 0.0 };
        }
        self.add_if(needed > end, Move { next: DONE, end, price, bits, ..self.base })
    }

    fn integer(&mut self, plan: &FieldPlan) -> Option<()> {
        let (mut number, made) = self.number(self.form(Form::of(plan)))?;
        let n_values = 1_i128 << (8 * plan.width());
        let is_unsigned = matches!(plan.ty, TypePlan::Uint16 | TypePlan::Uint32);
        if is_unsigned && number < 0 {
            number += n_values as i64;
        }
        let range = if is_unsigned { 0..n_values } else { -n_values / 2..n_values / 2 };
        let bits = self
            .input
            .number(self.slot.quantity, number)
            .filter(|_| range.contains(&number.into()));
        self.add_value(made, Datum::Number(number), bits)
    }

    /// A UUID or a float.
    fn raw(&mut self, plan: &FieldPlan) -> Option<()> {
        let at = self.base.start;
        if self.base.deviation == Some(Deviation::UuidAsText) {
            let end = at + uuid_as_text(self.input.bytes.get(at..)?)?.1;
            return self.add_value(
                Move { end, ..self.base },
                Datum::Bytes(at, end),
                Some(costs::UUID_TEXT),
            );
        }
        self.content(plan, self.base, at, at + usize::from(plan.width()))
    }

    /// Enters a struct, after its presence byte if it is nullable.
    fn structure(&mut self, plan: &FieldPlan) -> Option<()> {
        let next = self.slot.inner;
        let present =
            |made| Move { next, datum: Some(Datum::Number(1)), bits: costs::SIMPLE_VALUE, ..made };
        if !plan.nullable {
            return self.add(Move { next, ..self.base });
        }
        if self.base.deviation == Some(Deviation::NoPrefix) {
            return self.add(present(self.base));
        }
        let (marker, made) = self.number(Form::of(plan))?;
        let null = Move { datum: Some(Datum::Null), bits: costs::CHOICE, ..made };
        let is_null = marker == i64::from(plan.null_marker());
        match self.base.deviation {
            Some(Deviation::NullMarker) => self.add_if(!is_null && matches!(marker, -1 | 0), null),
            Some(Deviation::WrongPrefix(_)) => {
                self.add_if(marker != 1, present(made));
                self.add_if(!matches!(marker, -1 | 0), null)
            }
            _ if is_null => self.add(null),
            _ => self.add_if(marker == 1, present(made)),
        }
    }

    fn content(&mut self, plan: &FieldPlan, made: Move, start: usize, end: usize) -> Option<()> {
        let bytes = self.input.bytes.get(start..end)?;
        let is_zero = bytes.is_empty() || !plan.has_length() && bytes.iter().all(|&byte| byte == 0);
        let datum = if is_zero { Datum::Number(0) } else { Datum::Bytes(start, end) };
        self.add_value(Move { end, ..made }, datum, self.input.content(plan, start, end))
    }

    /// Decides whether an array has another element.
    fn element(&mut self) -> Option<()> {
        let (Level { declared, n_items, mark, .. }, base) = (self.level, self.base);
        if n_items > 0 && mark == base.start {
            return None;
        }
        let more = Move { next: self.slot.inner, nesting: Nesting::Advance(base.start), ..base };
        let exit =
            Move { nesting: Nesting::Close, datum: Some(Datum::Number(n_items as i64)), ..base };
        let lists_partitions = self.layout.slot(self.slot.inner).quantity == Quantity::Partition;
        let exit_bits = if n_items == 0 { costs::NO_ELEMENTS } else { costs::CHOICE };
        match (declared.map(|count| count - n_items), base.deviation) {
            // A topic is rarely named without partitions.
            (Some(0), None) if n_items == 0 && lists_partitions => {
                self.add(Move { bits: costs::NO_ELEMENTS, ..exit })
            }
            (Some(0), None) => self.add(exit),
            (Some(_), None) => self.add(more),
            (Some(0), Some(_)) => self.add(Move { bits: costs::CHOICE, ..more }),
            (Some(n_left), Some(_)) => {
                self.add(Move { bits: exit_bits + magnitude(n_left as i64), ..exit })
            }
            (None, None) => {
                self.add(Move { bits: costs::UNCOUNTED_ELEMENT / (n_items as f64 + 1.0), ..more });
                self.add(Move { bits: exit_bits, ..exit })
            }
            (None, Some(_)) => None,
        }
    }

    /// The count of tagged fields.
    fn tags(&mut self) -> Option<()> {
        let (count, made) = self.number(self.form(Form::VARINT))?;
        match (self.base.deviation, count) {
            (Some(Deviation::WrongPrefix(_)), _) => self.add_if(
                count != 0,
                Move { bits: costs::WRONG_TAG_COUNT + magnitude(count), ..made },
            ),
            (_, 0) => self.add(made),
            (None, _) => {
                let nesting = Nesting::Open(Some(count as usize));
                self.add(Move {
                    next: self.slot.inner,
                    nesting,
                    bits: costs::TAGGED_FIELDS + count as f64,
                    ..made
                })
            }
            _ => None,
        }
    }

    /// The next tag of a tagged field, or the end of their list.
    fn tag(&mut self) -> Option<()> {
        let (level, is_plain) = (self.level, self.base.deviation.is_none());
        if level.declared == Some(level.n_items) {
            return self.add_if(is_plain, Move { nesting: Nesting::Close, ..self.base });
        }
        let (tag, made) = self
            .number(Form::VARINT)
            .filter(|&(tag, _)| level.n_items == 0 || tag as usize > level.mark)?;
        let made = Move { nesting: Nesting::Advance(tag as usize), ..made };
        if let Some(&(_, next)) =
            self.slot.tagged.iter().find(|(known, _)| i64::from(*known) == tag)
        {
            return self.add_if(is_plain, Move { next, bits: costs::CHOICE, ..made });
        }
        let (size, start) = Form::VARINT.read_at(self.input.bytes, made.end)?;
        let made = Move { next: made.slot, end: start + size as usize, ..made };
        let mut content = Cursor::new(self.input.bytes.get(start..made.end)?, BufferId::FRAME);
        match self.layout.body.tag_of_other_version(self.slot.owner, tag as u32) {
            Some(other) => {
                let fits = other.plan.measure(&mut content).is_some() && content.left() == 0;
                self.add_if(
                    fits && !is_plain,
                    Move { bits: costs::FRAMED_SHARE * self.input.opaque(start, made.end), ..made },
                )
            }
            None => self.add_value(made, Datum::Bytes(made.start, made.end), None),
        }
    }

    /// The form that the deviation names, or else `own`.
    fn form(&self, own: Form) -> Form {
        match self.base.deviation {
            Some(Deviation::Encoded(form) | Deviation::WrongPrefix(form)) => form,
            _ => own,
        }
    }

    /// The next number, and the move that reads it.
    fn number(&self, form: Form) -> Option<(i64, Move)> {
        let (number, end) = form.read_at(self.input.bytes, self.base.start)?;
        // No encoder pads a varint with a zero byte.
        let is_varint = matches!(form.0, Encoding::Varint | Encoding::Zigzag);
        let is_padded = is_varint && matches!(self.input.slice(self.base.start, end), [_, .., 0]);
        let made = Move { prefix_end: end, end, ..self.base };
        let padded = Move { price: made.price + RARE, class: Class::Cause, ..made };
        Some((number, if is_padded { padded } else { made }))
    }

    /// Adds a move with its value, unless it needs a new deviation and the value is still absurd.
    fn add_value(&mut self, made: Move, datum: Datum, bits: Bits) -> Option<()> {
        let absurd = match self.slot.plan().map(|plan| &plan.ty) {
            Some(TypePlan::Records) => RARE + self.input.opaque(made.start, made.end),
            _ => self.input.absurd(made.start, made.end),
        };
        let is_absurd = bits.is_none();
        let bits = made.bits + bits.map_or(absurd, |bits| bits.min(absurd));
        self.add_if(
            !is_absurd || made.deviation.is_none(),
            Move { datum: Some(datum), bits, is_absurd, ..made },
        )
    }

    fn add(&mut self, made: Move) -> Option<()> {
        self.add_if(true, made)
    }

    fn add_if(&mut self, is_possible: bool, made: Move) -> Option<()> {
        (is_possible && made.end <= self.input.bytes.len()).then(|| self.found.push(made))
    }
}

/// The textual UUID at the start of `bytes`, and its length with a prefix of zero, one or two bytes.
pub(crate) fn uuid_as_text(bytes: &[u8]) -> Option<(Uuid, usize)> {
    const LEN: usize = 36;
    let lengths: [&[u8]; 4] = [&[LEN as u8 + 1], &[LEN as u8], &[0, LEN as u8], &[]];
    lengths.into_iter().find_map(|length| {
        let text = bytes.strip_prefix(length)?.get(..LEN)?;
        Some((Uuid::try_parse_ascii(text).ok()?, length.len() + LEN))
    })
}
