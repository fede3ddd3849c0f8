//! Finds the fields that loaded definitions have and the embedded ones lack. Nobody has judged whether
//! their values are safe to publish.

use std::collections::BTreeSet;

use super::Entry;
use crate::protocol::schema::{Definition, Field};

/// A field, by the names from its message down to it, and its type.
type Leaf<'d> = (Vec<&'d str>, &'d str);

/// The names of the string and bytes fields of a loaded definition that the embedded one lacks at the
/// same place, and of the fields that enclose those.
pub(super) fn of(entry: &Entry) -> BTreeSet<String> {
    let known = entry.embedded.as_deref().map_or_default(leaves);
    let own = leaves(entry);
    let added = own.difference(&known);
    let is_data = |ty: &str| matches!(ty.trim_start_matches("[]"), "string" | "bytes");
    added
        .filter(|(_, ty)| is_data(ty))
        .flat_map(|(path, _)| path.iter().map(|&name| name.to_owned()))
        .collect()
}

fn leaves(entry: &Entry) -> BTreeSet<Leaf<'_>> {
    let mut found = BTreeSet::new();
    if let Ok(definition) = entry.definition() {
        add_leaves(definition, &definition.fields, &[], &mut found);
    }
    found
}

fn add_leaves<'d>(
    definition: &'d Definition,
    fields: &'d [Field],
    path: &[&'d str],
    found: &mut BTreeSet<Leaf<'d>>,
) {
    for field in fields {
        let path = [path, &[&field.name]].concat();
        match field.ty.struct_name().and_then(|name| definition.struct_fields(name)) {
            Some(inner) => add_leaves(definition, inner, &path, found),
            None => drop(found.insert((path, &field.ty_name))),
        }
    }
}
