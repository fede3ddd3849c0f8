//! The ways in which bytes can deviate from a slot, and which of them the search tries at each.
//!
//! Each slot has a list of *offers*: a deviation with its price. An int32 is offered "written as an
//! int16" and "little-endian"; a string "without its length" and "null". Repeating a deviation, or
//! another of its [`Family`], costs less than the first.

use super::layout::{Layout, Part, Slot, SlotId, SlotKind};
use crate::protocol::decode::{
    costs::{self, COMMON, RARE, UNUSUAL},
    form::{Encoding, Form},
};
use crate::protocol::schema::{FieldPlan, Quantity, TypePlan};

/// One way in which the bytes differ from the definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::protocol::decode) enum Deviation {
    /// An expected slot was not sent.
    Missing,
    /// A slot that is not expected was sent.
    Present,
    /// This many bytes before the slot belong to no field; 0 stands for any other number.
    Unexpected(u8),
    /// An integer or a length has another form.
    Encoded(Form),
    /// A length, a count or a presence byte is missing.
    NoPrefix,
    /// A length, a count or a presence byte of this form is wrong, so the content decides.
    WrongPrefix(Form),
    /// An array or a tagged field does not end where its count or size says.
    Miscount,
    /// Null where it is not allowed.
    Null,
    /// Null is written in another way.
    NullMarker,
    /// A string ends with a NUL, which a length does not count.
    Nul {
        has_length: bool,
    },
    /// Bytes lie between a batch and the length of its records field.
    Padded,
    UuidAsText,
    /// The field is sent at another place in its struct.
    Elsewhere,
    /// The field of the given slot is sent here, out of order.
    Displaced(SlotId),
    /// The bytes end here, and the message does not.
    Truncated,
}

/// Deviations that have one cause, whichever field they affect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Family {
    /// Lengths and tagged fields as in flexible versions, or the reverse.
    Flexibility,
    /// Fields that only some versions have.
    Version,
    LittleEndian,
    /// Tagged fields that are written like the others.
    Inline,
    /// Fields of one type and quantity, with the same deviation.
    Alike,
    /// Lengths or tagged-field counts, with the same deviation.
    Prefixes,
    /// It makes no other deviation cheaper.
    Alone,
}

/// How a deviation relates to the earlier ones of its reading.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Class {
    /// An earlier deviation, or the size prefix, has the same cause.
    Consequence,
    /// A missing field after a missing field: a mistake of its own, at a place that is already known.
    Mistake,
    /// Nothing before it explains it.
    Cause,
}

/// A deviation that a slot may have.
#[derive(Clone, Copy, Debug)]
pub(super) struct Offer {
    pub deviation: Deviation,
    pub price: f64,
    pub family: Family,
}

impl Deviation {
    /// Whether the mistake depends on the value, so that other elements may be written correctly.
    pub(super) fn is_occasional(self) -> bool {
        use Deviation::*;
        matches!(self, WrongPrefix(_) | Miscount | Null | NullMarker | Nul { .. } | Padded)
    }

    /// Whether it leaves open where a field ends, and so fits many bytes.
    pub(super) fn is_vague(self) -> bool {
        use Deviation::*;
        matches!(self, Unexpected(_) | NoPrefix | WrongPrefix(_) | Miscount | Padded | Truncated)
    }

    /// Whether the slot is still to be read afterwards.
    pub(super) fn precedes_slot(self) -> bool {
        matches!(self, Deviation::Unexpected(_) | Deviation::Displaced(_))
    }

    fn at(self, price: f64, family: Family) -> Offer {
        Offer { deviation: self, price, family }
    }
}

/// The deviations that the search tries at `slot`, apart from [`reorderings`].
pub(super) fn offers(slot: &Slot) -> Vec<Offer> {
    use {Deviation::*, Family::*};
    let versioned =
        costs::VERSIONED_FIELD + costs::VERSION_DISTANCE * f64::from(slot.version_distance);
    let mut offers = match slot.kind {
        SlotKind::Field(plan) if slot.is_expected => of_field(plan, slot.quantity),
        SlotKind::Field(plan) if slot.is_versioned => {
            let recoded = Encoded(Form::opposite(plan)).at(costs::RECODED_FIELD, Version);
            return [Present.at(versioned, Version)]
                .into_iter()
                .chain(plan.has_length().then_some(recoded))
                .collect();
        }
        // A tagged field among the untagged ones.
        SlotKind::Field(_) => return vec![Present.at(costs::RECODED_FIELD, Inline)],
        SlotKind::Element(_) | SlotKind::TagEnd(_) => vec![Miscount.at(UNUSUAL, Alone)],
        SlotKind::Tags if slot.is_expected => vec![
            Missing.at(COMMON, Flexibility),
            WrongPrefix(Form::fixed(1)).at(UNUSUAL, Prefixes),
            Encoded(Form::fixed(2)).at(costs::WIDE_TAG_COUNT, Prefixes),
            Encoded(Form::fixed(4)).at(costs::WIDE_TAG_COUNT, Prefixes),
        ],
        SlotKind::Tags => vec![Present.at(COMMON, Flexibility)],
        SlotKind::Tag => vec![Present.at(COMMON, Version)],
        SlotKind::TagSize(_) => vec![NoPrefix.at(UNUSUAL, Alike)],
        SlotKind::End => Vec::new(),
    };
    if slot.is_member() {
        offers.push(if slot.is_versioned {
            Missing.at(versioned, Version)
        } else {
            Missing.at(UNUSUAL, Alone)
        });
    }
    if matches!(slot.kind, SlotKind::Field(_) | SlotKind::Tags) {
        offers.extend([1, 2, 4, 8].map(|len| Unexpected(len).at(UNUSUAL, Alone)));
        offers.push(Unexpected(0).at(RARE, Alone));
    }
    offers.push(Truncated.at(0.0, Alone));
    match slot.part {
        Part::OtherField => offers.retain(|offer| offer.family == Flexibility),
        Part::Header => {
            for offer in offers.iter_mut().filter(|it| it.family == Flexibility) {
                offer.price -= costs::HEADER_VERSION;
            }
        }
        Part::Body => {}
    }
    offers
}

/// The offer after the last field: trailing bytes, whose move sets the price.
pub(super) fn at_end() -> Vec<Offer> {
    vec![Deviation::Unexpected(0).at(0.0, Family::Alone)]
}

fn of_field(plan: &FieldPlan, quantity: Quantity) -> Vec<Offer> {
    use {Deviation::*, Family::*};
    let own = plan.width();
    match plan.ty {
        _ if plan.has_length() => of_length(plan),
        TypePlan::Struct(_) if plan.nullable => vec![
            NullMarker.at(COMMON, Alone),
            NoPrefix.at(UNUSUAL, Alone),
            WrongPrefix(Form::of(plan)).at(RARE, Alone),
        ],
        TypePlan::Struct(_) | TypePlan::Float64 => Vec::new(),
        TypePlan::Uuid => vec![UuidAsText.at(COMMON, Alike)],
        _ => {
            let widths = [1, 2, 4, 8].into_iter().filter(|&width| width != own).map(|width| {
                let is_near = width == own * 2 || width == own / 2 || width == 4;
                let is_likely = is_near && quantity != Quantity::CorrelationId;
                Encoded(Form::fixed(width))
                    .at(if is_likely { UNUSUAL } else { costs::DISTANT_WIDTH }, Alike)
            });
            let reversed = Encoded(Form(Encoding::LittleEndian(own), 0)).at(RARE, LittleEndian);
            widths.chain((own > 1).then_some(reversed)).collect()
        }
    }
}

fn of_length(plan: &FieldPlan) -> Vec<Offer> {
    use {
        Deviation::*,
        Encoding::*,
        Family::{Alike, Alone, Flexibility, Prefixes},
    };
    let (own, opposite, width) = (Form::of(plan), Form::opposite(plan), plan.width());
    let reversed = Form(LittleEndian(width), 0);
    let is_array = matches!(plan.ty, TypePlan::Array(_));
    let mut offers = vec![
        Encoded(opposite).at(COMMON, Flexibility),
        Encoded(reversed).at(RARE, Family::LittleEndian),
        NoPrefix.at(if is_array { costs::MISSING_COUNT } else { UNUSUAL }, Alike),
        WrongPrefix(own).at(UNUSUAL, Alike),
        WrongPrefix(opposite).at(costs::WRONG_FORM_AND_LENGTH, Alone),
        if plan.nullable {
            NullMarker.at(COMMON, Prefixes)
        } else {
            Null.at(costs::FORBIDDEN_NULL, Prefixes)
        },
    ];
    let forms = [
        (Form::VARINT, if plan.compact { COMMON } else { RARE }),
        (Form::fixed(2), costs::FIXED_LENGTH),
        (Form::fixed(4), costs::FIXED_LENGTH),
        (Form::fixed(8), RARE),
        (Form(Fixed(width), 1), if plan.compact { costs::BIASED_LENGTH } else { RARE }),
        (Form(Varint, 2), if plan.compact { costs::BIASED_LENGTH } else { costs::FOREIGN_LENGTH }),
        (Form(Zigzag, 1), if plan.compact { RARE } else { costs::FOREIGN_LENGTH }),
        (Form(Zigzag, 0), costs::PLAIN_ZIGZAG),
    ];
    let forms = forms.into_iter().filter(|(form, _)| ![own, opposite].contains(form));
    offers.extend(forms.map(|(form, price)| Encoded(form).at(price, Prefixes)));
    match plan.ty {
        TypePlan::String => offers.extend(
            [true, false].map(|has_length| Nul { has_length }.at(costs::NUL_TERMINATOR, Alike)),
        ),
        TypePlan::Records => offers.push(Padded.at(UNUSUAL, Alone)),
        _ => {}
    }
    offers
}

/// The offers that move a field from or to `members[idx]`, in a struct of these slots.
pub(super) fn reorderings(layout: &Layout, members: &[SlotId], idx: usize) -> Vec<Offer> {
    let leaves = members.iter().enumerate().filter(|&(_, &id)| layout.slot(id).is_leaf());
    let offer = |(other_idx, &id): (usize, &SlotId)| {
        let price = if layout.slot(id).quantity == Quantity::Throttle {
            costs::MOVED_THROTTLE
        } else {
            RARE
        };
        if other_idx == idx {
            Deviation::Elsewhere.at(price, Family::Alone)
        } else {
            Deviation::Displaced(id).at(price + costs::OTHER_PLACE, Family::Alone)
        }
    };
    // Of two swapped neighbours, the first is the one that moves.
    let is_leaf = members.get(idx).is_some_and(|&id| layout.slot(id).is_leaf());
    leaves
        .filter(|&(other_idx, _)| other_idx + 1 != idx && !(is_leaf && other_idx == idx + 1))
        .map(offer)
        .collect()
}
