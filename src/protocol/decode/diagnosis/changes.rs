//! Turns a reading into the edits that give its values a correct encoding.

use super::wording;
use crate::protocol::decode::{
    edit::{Edit, EditEffect, EditSite},
    form::Form,
    search::{Datum, Deviation, Move, Nesting, Parse, Part, Slot, SlotKind, uuid_as_text},
};
use crate::protocol::schema::{FieldPlan, OtherField, TypePlan};

/// One edit, and the move that calls for it.
pub(super) struct Change {
    pub edit: Edit,
    /// The move has no deviation if the edit only follows from others, like a container's size.
    pub made: Move,
    /// The correct value of the number or length that is edited.
    pub number: i64,
}

/// The changes of `reading`, in order.
pub(super) fn changes(reading: &Parse<'_>) -> Vec<Change> {
    let mut editor = Editor { reading, changes: Vec::new(), open: Vec::new(), displaced: None };
    let mut rest = reading.moves.as_slice();
    while let Some((&made, later)) = rest.split_first() {
        let is_inside = |inner: &&Move| reading.layout.slot(inner.slot).part == Part::OtherField;
        let (content, later) = later.split_at(later.iter().take_while(is_inside).count());
        editor.apply(Move { end: content.last().unwrap_or(&made).end, ..made });
        rest = later;
    }
    while let Some(container) = editor.open.pop() {
        let number = container.declared.unwrap_or(0).max(container.n_items);
        editor.set_prefix(&container, number);
    }
    let Editor { mut changes, .. } = editor;
    changes
        .retain(|it| reading.input.bytes.get(it.edit.range.clone()) != Some(&it.edit.replacement));
    changes
}

struct Editor<'a> {
    reading: &'a Parse<'a>,
    changes: Vec<Change>,
    open: Vec<Container>,
    /// The index of the first of the two changes that move a field.
    displaced: Option<usize>,
}

/// An array, a list of tagged fields or a tagged field, whose prefix is known only at its end.
struct Container {
    change_idx: usize,
    form: Form,
    declared: Option<usize>,
    n_items: usize,
    is_miscounted: bool,
}

impl Editor<'_> {
    fn apply(&mut self, made: Move) {
        let (input, slot) = (self.reading.input, self.reading.layout.slot(made.slot));
        if let Some(other) = self.other_field(slot, &made) {
            let value = wording::assignment(other, input.slice(made.start, made.end));
            let effect = EditEffect::RemovesField(other, value);
            return self.push(made, Edit { effect, ..Edit::new(made.start..made.end, []) }, 0);
        }
        if made.nesting != Nesting::Same {
            return self.nest(slot, made);
        }
        let edit = match (made.deviation, slot.kind) {
            (None | Some(Deviation::Truncated), _) => return,
            (Some(Deviation::Elsewhere | Deviation::Displaced(_)), _) => {
                return self.displace(made);
            }
            (Some(Deviation::Unexpected(_) | Deviation::Present), _) => {
                Edit::new(made.start..made.end, [])
            }
            (Some(Deviation::Missing), SlotKind::Field(plan)) => match made.datum {
                Some(known @ Datum::Number(id)) if known != slot.default.1 => {
                    Edit::new(made.start..made.start, Form::of(plan).write(id))
                }
                _ => Edit::placeholder(made.start, slot.default.0.clone()),
            },
            (Some(_), SlotKind::Field(plan)) => return self.encode(plan, made),
            (Some(_), _) => Edit::new(made.start..made.end, [0]),
        };
        self.push(made, edit, 0);
    }

    /// The field that `made` reads although the version does not have it there.
    fn other_field(&self, slot: &Slot, made: &Move) -> Option<&'static OtherField> {
        match (made.deviation?, slot.kind, made.nesting) {
            (Deviation::Present, SlotKind::Tag, Nesting::Advance(tag)) => {
                self.reading.layout.body.tag_of_other_version(slot.owner, tag as u32)
            }
            _ => slot.other,
        }
    }

    fn nest(&mut self, slot: &Slot, made: Move) {
        if let Nesting::Open(declared) = made.nesting {
            let form =
                if let SlotKind::Field(plan) = slot.kind { Form::of(plan) } else { Form::VARINT };
            let change_idx = self.changes.len();
            self.open.push(Container {
                change_idx,
                form,
                declared,
                n_items: 0,
                is_miscounted: false,
            });
            return self.push(made, Edit::new(made.start..made.end, []), 0);
        }
        let Some(mut container) = self.open.pop() else {
            return;
        };
        container.is_miscounted |= made.deviation == Some(Deviation::Miscount);
        match (made.nesting, slot.kind, self.changes.get(container.change_idx..)) {
            (Nesting::Advance(_), ..) => {
                self.open.push(Container { n_items: container.n_items + 1, ..container })
            }
            (_, SlotKind::TagEnd(_), Some([size, inside @ ..])) => {
                let edits = Vec::from_iter(inside.iter().map(|change| change.edit.clone()));
                self.set_prefix(&container, Edit::len_after(&edits, made.end - size.made.end));
            }
            _ => self.set_prefix(&container, container.n_items),
        }
    }

    fn set_prefix(&mut self, container: &Container, number: usize) {
        let Some(Change { edit, made, number: correct }) =
            self.changes.get_mut(container.change_idx)
        else {
            return;
        };
        *correct = number as i64;
        edit.replacement = container.form.write(*correct);
        match made.deviation {
            Some(Deviation::Encoded(form)) if container.is_miscounted => {
                made.deviation = Some(Deviation::WrongPrefix(form))
            }
            _ if container.is_miscounted => {
                made.deviation = Some(Deviation::WrongPrefix(container.form))
            }
            None => edit.effect = EditEffect::Consequence,
            Some(_) => {}
        }
    }

    /// Corrects a number, a presence byte or the prefix of a value, and removes bytes around that.
    fn encode(&mut self, plan: &FieldPlan, made: Move) {
        let bytes = self.reading.input.slice(made.start, made.end);
        if let (TypePlan::Uuid, Some((id, _))) = (&plan.ty, uuid_as_text(bytes)) {
            return self.push(made, Edit::new(made.start..made.end, id.into_bytes()), 0);
        }
        let (number, content) = match made.datum {
            Some(Datum::Bytes(start, end)) => ((end - start) as i64, start..end),
            Some(Datum::Number(number)) => (number, made.end..made.end),
            _ if plan.has_length() => (-1, made.end..made.end),
            _ => (plan.null_marker().into(), made.end..made.end),
        };
        self.push(
            made,
            Edit::new(made.start..made.prefix_end, Form::of(plan).write(number)),
            number,
        );
        let deviation = made.deviation.filter(|_| made.prefix_end > made.start);
        for range in [made.prefix_end..content.start, content.end..made.end] {
            self.changes.push(Change {
                edit: Edit::new(range, []),
                made: Move { deviation, ..made },
                number,
            });
        }
    }

    /// Handles either place of a field that is out of order.
    fn displace(&mut self, made: Move) {
        let Some(first) = self.displaced.take().and_then(|idx| self.changes.get_mut(idx)) else {
            self.displaced = Some(self.changes.len());
            return self.push(made, Edit::new(made.start..made.start, []), 0);
        };
        let is_late = made.deviation != Some(Deviation::Elsewhere);
        let (read, home) = if is_late { (made, first.made) } else { (first.made, made) };
        let [insertion, removal] =
            Edit::moving(self.reading.input.slice(read.start, read.end), read.start, home.start);
        let insertion =
            Change { edit: insertion, made: Move { deviation: None, ..home }, number: 0 };
        let removal = Change { edit: removal, made: read, number: 0 };
        let second;
        (*first, second) = if is_late { (insertion, removal) } else { (removal, insertion) };
        self.changes.push(second);
    }

    fn push(&mut self, made: Move, mut edit: Edit, number: i64) {
        let layout = self.reading.layout;
        let mut slot = layout.slot(made.slot);
        let is_present = made.deviation == Some(Deviation::Present);
        if is_present && matches!(slot.kind, SlotKind::Tags) && edit.range.len() == 1 {
            edit.effect = EditEffect::RemovesTagCount;
        }
        while slot.other.is_some() {
            slot = layout.slot(slot.next);
        }
        let site = slot.plan().map_or(EditSite::End(slot.owner.name), EditSite::from);
        self.changes.push(Change { edit: edit.at_site(site), made, number });
    }
}
