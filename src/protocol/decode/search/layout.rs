//! A message definition as a graph of slots: the places at which the search decides how to read on.
//! It also has the fields of other versions, which a correct message omits.

use super::{
    deviation::{self, Offer},
    step::Datum,
};
use crate::protocol::decode::{form::Form, trial::Interpretation};
use crate::protocol::encode::default_bytes;
use crate::protocol::schema::{
    Catalogue, FieldPlan, OtherField, OtherFieldKind, Plan, Quantity, StructPlan, TypePlan,
    Versions, fallback_version,
};

/// An index into the slots of a layout.
pub(in crate::protocol::decode) type SlotId = usize;

/// The slot after the last field, and the place of a reading that has passed it.
const END: SlotId = SlotId::MAX - 1;
pub(super) const DONE: SlotId = SlotId::MAX;

/// A set of versions, with one bit for each.
pub(super) type VersionSet = u32;

#[derive(Debug)]
pub(in crate::protocol::decode) struct Layout {
    pub body: &'static Plan,
    slots: Vec<Slot>,
    end: Slot,
    /// The correlation id, or else the first field.
    pub(super) first: SlotId,
    /// All versions but that of `body`.
    pub(super) other_versions: VersionSet,
    pub(super) flexible_versions: VersionSet,
}

#[derive(Clone, Debug)]
pub(in crate::protocol::decode) struct Slot {
    pub kind: SlotKind,
    pub owner: &'static StructPlan,
    pub part: Part,
    /// The slot after this one and its content.
    pub next: SlotId,
    /// The first slot of its content.
    pub(super) inner: SlotId,
    /// For a [`SlotKind::Tag`], the slot that follows each known tag.
    pub(super) tagged: Vec<(u32, SlotId)>,
    /// Whether a correct message has it.
    pub is_expected: bool,
    /// Set for a field that is not expected.
    pub other: Option<&'static OtherField>,
    /// The versions that have it.
    pub(super) versions: VersionSet,
    /// Whether some versions have it and others do not.
    pub is_versioned: bool,
    /// The distance to the nearest version that lacks this slot if the message's version has it, or
    /// the reverse. For a field that version 4 added, it is 2 in version 5 and 1 in version 3.
    pub(super) version_distance: u16,
    pub(super) quantity: Quantity,
    /// The encoding and the value that stand in for a missing field.
    pub default: (Vec<u8>, Datum),
    /// The deviations to try.
    pub(super) offers: Vec<Offer>,
}

#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) enum SlotKind {
    Field(&'static FieldPlan),
    /// Before each element of this array, and after the last.
    Element(&'static FieldPlan),
    /// The count of tagged fields, which ends a struct.
    Tags,
    /// Before each tagged field, and after the last.
    Tag,
    /// The size of this tagged field.
    TagSize(&'static FieldPlan),
    /// After the content of this tagged field.
    TagEnd(&'static FieldPlan),
    End,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Part {
    Header,
    Body,
    /// The content of a field that is not expected.
    OtherField,
}

impl Layout {
    pub(in crate::protocol::decode) fn new(
        catalogue: &Catalogue,
        interpretation: Interpretation,
    ) -> Layout {
        let Interpretation { header, body, .. } = interpretation;
        let definition = catalogue.definition(body.name).and_then(Result::ok);
        let (all, flexible) =
            definition.map_or((0, 0), |it| (set_of(it.ever), set_of(it.flexible)));
        let own = set_of(Versions { min: body.version, max: body.version });
        let mut end = Slot::new(SlotKind::End, &body.body, Part::Body, DONE);
        end.offers = deviation::at_end();
        let mut layout = Layout {
            body,
            slots: Vec::new(),
            end,
            first: END,
            other_versions: all & !own,
            flexible_versions: flexible,
        };
        layout.first = layout.structure(&body.body, Part::Body, END);
        if let Some(header) = header {
            layout.first = layout.structure(&header.body, Part::Header, layout.first);
        }
        layout
    }

    pub(in crate::protocol::decode) fn slot(&self, id: SlotId) -> &Slot {
        self.slots.get(id).unwrap_or(&self.end)
    }

    /// The expected slots after `id`, without the content of arrays and structs.
    pub(super) fn after(&self, id: SlotId) -> impl Iterator<Item = &Slot> {
        let next = |slot: &&Slot| self.slots.get(slot.next);
        std::iter::successors(self.slots.get(id), next).skip(1).filter(|slot| slot.is_expected)
    }

    /// Adds the slots of a struct, last to first, and returns the first.
    fn structure(&mut self, owner: &'static StructPlan, part: Part, next: SlotId) -> SlotId {
        let others = self.body.other_fields().iter().filter(|other| {
            std::ptr::eq(other.owner, owner) && !matches!(other.kind, OtherFieldKind::Tagged(_))
        });
        // The API key and version of a request have selected this layout.
        let is_key_or_version =
            |field: &&FieldPlan| part == Part::Header && matches!(field.ty, TypePlan::Int16);
        let mut first = self.tags(owner, part, next);
        let mut members = vec![first];
        for idx in (0..=owner.fields.len()).rev() {
            if let Some(field) = owner.fields.get(idx).filter(|field| !is_key_or_version(field)) {
                first = self.field(Slot::new(SlotKind::Field(field), owner, part, first));
                members.insert(0, first);
            }
            for other in others.clone().filter(|other| other.n_before == idx).rev() {
                let slot = Slot::new(SlotKind::Field(&other.plan), owner, part, first);
                first = self.field(Slot { is_expected: false, other: Some(other), ..slot });
            }
        }
        if part == Part::Body {
            for (idx, &id) in members.iter().enumerate() {
                let offers = deviation::reorderings(self, &members, idx);
                self.update(id, |slot| slot.offers.extend(offers));
            }
        }
        first
    }

    fn field(&mut self, mut slot: Slot) -> SlotId {
        let (SlotKind::Field(plan), owner) = (slot.kind, slot.owner) else {
            return self.add(slot);
        };
        let part = if slot.is_expected { slot.part } else { Part::OtherField };
        match &plan.ty {
            TypePlan::Struct(structure) => slot.inner = self.structure(structure, part, slot.next),
            TypePlan::Array(element) => {
                slot.inner = self.add(Slot::new(SlotKind::Element(plan), owner, part, slot.next));
                let first = match &element.ty {
                    TypePlan::Struct(structure) => self.structure(structure, part, slot.inner),
                    _ => self.field(Slot::new(SlotKind::Field(element), owner, part, slot.inner)),
                };
                self.update(slot.inner, |slot| slot.inner = first);
            }
            _ => {}
        }
        slot.quantity = plan.quantity();
        if slot.part == Part::Body && slot.is_member() {
            let tagged = plan.field.tagged.map_or(0, |(versions, _)| set_of(versions));
            slot.versions = set_of(plan.field.versions) & !tagged;
            let differing = if slot.is_expected { !slot.versions } else { slot.versions };
            // A field that every version of its struct has is no difference between versions.
            let of_owner =
                owner.fields.iter().fold(slot.versions, |all, it| all | set_of(it.field.versions));
            let of_owner =
                if std::ptr::eq(owner, &self.body.body) { VersionSet::MAX } else { of_owner };
            let differing = self.other_versions & of_owner & differing;
            let versions =
                (0..VersionSet::BITS as i16).filter(|version| differing >> version & 1 == 1);
            let distance = versions.map(|version| version.abs_diff(self.body.version)).min();
            (slot.is_versioned, slot.version_distance) =
                (distance.is_some(), distance.unwrap_or(0));
        }
        let bytes = default_bytes(self.body, plan).unwrap_or_default();
        let number = Form::of(plan).read_at(&bytes, 0).map_or(0, |(number, _)| number);
        let datum = if plan.nullable && number < 0 { Datum::Null } else { Datum::Number(number) };
        slot.default = (bytes, datum);
        self.add(slot)
    }

    fn tags(&mut self, owner: &'static StructPlan, part: Part, next: SlotId) -> SlotId {
        let slot = |kind, next| Slot::new(kind, owner, part, next);
        let inner = if owner.flexible { self.add(slot(SlotKind::Tag, next)) } else { next };
        for (tag, plan) in &owner.tagged {
            let end = self.add(slot(SlotKind::TagEnd(plan), inner));
            let content = self.field(slot(SlotKind::Field(plan), end));
            let size = self.add(slot(SlotKind::TagSize(plan), content));
            self.update(inner, |slot| slot.tagged.push((*tag, size)));
        }
        // The response header of ApiVersions has no tagged fields in any version.
        let is_fixed =
            owner.name == "ResponseHeader" && self.body.api().and_then(fallback_version).is_some();
        let versions = if is_fixed { 0 } else { self.flexible_versions };
        self.add(Slot {
            inner,
            versions,
            is_expected: owner.flexible,
            ..slot(SlotKind::Tags, next)
        })
    }

    fn add(&mut self, mut slot: Slot) -> SlotId {
        slot.offers = deviation::offers(&slot);
        self.slots.push(slot);
        self.slots.len() - 1
    }

    fn update(&mut self, id: SlotId, change: impl FnOnce(&mut Slot)) {
        if let Some(slot) = self.slots.get_mut(id) {
            change(slot);
        }
    }
}

impl Slot {
    fn new(kind: SlotKind, owner: &'static StructPlan, part: Part, next: SlotId) -> Slot {
        Slot {
            kind,
            owner,
            part,
            next,
            inner: next,
            tagged: Vec::new(),
            is_expected: true,
            other: None,
            versions: VersionSet::MAX,
            is_versioned: false,
            version_distance: 0,
            quantity: Quantity::Counter,
            default: (Vec::new(), Datum::Number(0)),
            offers: Vec::new(),
        }
    }

    /// The field that the slot is, or is a part of.
    pub(in crate::protocol::decode) fn plan(&self) -> Option<&'static FieldPlan> {
        match self.kind {
            SlotKind::Field(plan) | SlotKind::Element(plan) => Some(plan),
            SlotKind::TagSize(plan) | SlotKind::TagEnd(plan) => Some(plan),
            SlotKind::Tags | SlotKind::Tag | SlotKind::End => None,
        }
    }

    /// Whether this is an untagged field of its owner, and not an element or a tagged field.
    pub(super) fn is_member(&self) -> bool {
        let is_own = |plan| self.owner.fields.as_ptr_range().contains(&std::ptr::from_ref(plan));
        self.other.is_some() || matches!(self.kind, SlotKind::Field(plan) if is_own(plan))
    }

    /// Whether this is a field that one move reads whole.
    pub(super) fn is_leaf(&self) -> bool {
        matches!(self.kind, SlotKind::Field(_)) && self.inner == self.next
    }
}

fn set_of(versions: Versions) -> VersionSet {
    let representable = Versions { min: 0, max: VersionSet::BITS as i16 - 1 };
    versions.and(representable).iter().map(|version| 1 << version).sum()
}
