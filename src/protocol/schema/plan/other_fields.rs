//! The fields that a definition has, but that one version does not write among its untagged fields.

use super::{Compiler, FieldPlan, Plan, StructPlan, TypePlan};
use crate::protocol::event::Section;
use crate::protocol::schema::Field;

/// A field of another version, or a tagged field of this one.
#[derive(Debug)]
pub(crate) struct OtherField {
    pub owner: &'static StructPlan,
    /// The number of the owner's untagged fields that precede it in the definition.
    pub n_before: usize,
    /// Its layout in the nearest version that has it, with the lengths of this version.
    pub plan: FieldPlan,
    pub kind: OtherFieldKind,
}

/// Each is compiled once, so its address identifies it.
impl PartialEq for OtherField {
    fn eq(&self, other: &OtherField) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Eq for OtherField {}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OtherFieldKind {
    /// An untagged field of other versions.
    Untagged,
    /// A tagged field of other versions, with its tag.
    Tagged(u32),
    /// A tagged field of this version, with its tag.
    TaggedHere(u32),
}

impl Plan {
    /// The other fields of every struct, those of one struct in definition order.
    pub(crate) fn other_fields(&'static self) -> &'static [OtherField] {
        self.other_fields.get_or_init(|| {
            self.structs().into_iter().flat_map(|owner| self.other_fields_of(owner)).collect()
        })
    }

    /// The field that has `tag` in `owner` in other versions only.
    pub(crate) fn tag_of_other_version(
        &'static self,
        owner: &StructPlan,
        tag: u32,
    ) -> Option<&'static OtherField> {
        self.other_fields().iter().find(|other| {
            std::ptr::eq(other.owner, owner) && other.kind == OtherFieldKind::Tagged(tag)
        })
    }

    /// The body and every struct inside it.
    pub(crate) fn structs(&self) -> Vec<&StructPlan> {
        let mut structs = vec![&self.body];
        let mut idx = 0;
        while let Some(&owner) = structs.get(idx) {
            structs.extend(owner.in_order().iter().filter_map(|(field, _)| field.ty.structure()));
            idx += 1;
        }
        structs
    }

    fn other_fields_of(&self, owner: &'static StructPlan) -> Vec<OtherField> {
        let definition = self.definition;
        let fields = if std::ptr::eq(owner, &self.body) {
            definition.fields.as_slice()
        } else {
            definition.struct_fields(owner.name).unwrap_or_default()
        };
        let section = owner.fields.first().map_or(Section::Response, |first| first.node.section);
        let mut others = Vec::new();
        let mut n_before = 0;
        for field in fields {
            if owner.fields.get(n_before).is_some_and(|next| std::ptr::eq(next.field, field)) {
                n_before += 1;
            } else if let Some(version) = self.nearest_version_with(field) {
                let kind = match field.tagged.filter(|(versions, _)| versions.contains(version)) {
                    Some((_, tag)) if version == self.version => OtherFieldKind::TaggedHere(tag),
                    Some((_, tag)) => OtherFieldKind::Tagged(tag),
                    None => OtherFieldKind::Untagged,
                };
                let compiler = Compiler { definition, version, flexible: owner.flexible };
                let plan = compiler.field(field, section);
                others.push(OtherField { owner, n_before, plan, kind });
            }
        }
        others
    }

    fn nearest_version_with(&self, field: &Field) -> Option<i16> {
        let versions = field.versions.and(self.definition.ever);
        (!versions.is_empty()).then(|| self.version.clamp(versions.min, versions.max))
    }
}

impl TypePlan {
    /// The struct, if this is a struct or an array of structs.
    fn structure(&self) -> Option<&StructPlan> {
        match self {
            TypePlan::Struct(structure) => Some(structure),
            TypePlan::Array(element) => element.ty.structure(),
            _ => None,
        }
    }
}
