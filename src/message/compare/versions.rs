//! Finds the fields that were added, removed or changed between two versions of a message.

use std::fmt;

use super::align::{Side, align};
use crate::protocol::schema::{FieldPlan, Plan, StructPlan, TypePlan};

/// A field that differs between two versions.
#[derive(Debug)]
pub struct Change {
    /// The field path, such as `Topics[].Name`.
    pub path: String,
    /// The old signature; `None` for an added field.
    pub was: Option<FieldSignature>,
    /// The new signature; `None` for a removed field.
    pub is: Option<FieldSignature>,
    /// The field's description.
    pub about: &'static str,
}

/// The type, nullability and tag of a field in one version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldSignature {
    /// The type name as written in the definition.
    pub ty: &'static str,
    pub nullable: bool,
    /// The tag of a tagged field.
    pub tag: Option<u32>,
}

impl FieldSignature {
    fn of(field: &FieldPlan, tag: Option<u32>) -> FieldSignature {
        FieldSignature { ty: field.field.ty_name.as_str(), nullable: field.nullable, tag }
    }
}

impl fmt::Display for FieldSignature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.ty)?;
        if self.nullable {
            f.write_str(", nullable")?;
        }
        match self.tag {
            Some(tag) => write!(f, ", tag {tag}"),
            None => Ok(()),
        }
    }
}

/// The header version and encoding of a message version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Encoding {
    /// The version of the request or response header; `None` for a structure without one.
    pub header: Option<i16>,
    /// Whether lengths are compact and tagged fields end each struct.
    pub flexible: bool,
}

/// The fields that differ, in the order of the definition.
pub fn changes(from: &'static Plan, to: &'static Plan) -> Vec<Change> {
    let mut list = Vec::new();
    compare_structs(&from.body, &to.body, "", &mut list);
    list
}

type FieldWithTag = (&'static FieldPlan, Option<u32>);

fn compare_structs(
    from: &'static StructPlan,
    to: &'static StructPlan,
    path: &str,
    list: &mut Vec<Change>,
) {
    let name = |(field, _): FieldWithTag| field.node.name;
    for side in align(&from.in_order(), &to.in_order(), name) {
        match side {
            Side::First(field) => add_unpaired(field, path, Presence::Removed, list),
            Side::Second(field) => add_unpaired(field, path, Presence::Added, list),
            Side::Both(was, is) => compare_fields(was, is, path, list),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Presence {
    Added,
    Removed,
}

/// Records a field that only one version has, with all its nested fields.
fn add_unpaired(
    (field, tag): FieldWithTag,
    path: &str,
    presence: Presence,
    list: &mut Vec<Change>,
) {
    let path = join(path, field.node.name);
    let signature = Some(FieldSignature::of(field, tag));
    let (was, is) = match presence {
        Presence::Added => (None, signature),
        Presence::Removed => (signature, None),
    };
    list.push(Change { path: path.clone(), was, is, about: field.node.about });
    if let Some((inner, suffix)) = structure(field) {
        for field in inner.in_order() {
            add_unpaired(field, &format!("{path}{suffix}"), presence, list);
        }
    }
}

fn compare_fields(was: FieldWithTag, is: FieldWithTag, path: &str, list: &mut Vec<Change>) {
    let (field, tag) = is;
    let path = join(path, field.node.name);
    let signature = [FieldSignature::of(was.0, was.1), FieldSignature::of(field, tag)];
    let inner = (structure(was.0), structure(field));
    let [before, after] = signature;
    if before != after {
        list.push(Change {
            path: path.clone(),
            was: Some(before),
            is: Some(after),
            about: field.node.about,
        });
    }
    match inner {
        (Some((from, _)), Some((to, suffix))) => {
            compare_structs(from, to, &format!("{path}{suffix}"), list);
        }
        (Some((from, suffix)), None) => {
            for field in from.in_order() {
                add_unpaired(field, &format!("{path}{suffix}"), Presence::Removed, list);
            }
        }
        (None, Some((to, suffix))) => {
            for field in to.in_order() {
                add_unpaired(field, &format!("{path}{suffix}"), Presence::Added, list);
            }
        }
        (None, None) => {}
    }
}

/// The struct type of a field or of its elements, and the path suffix that leads into it.
fn structure(field: &FieldPlan) -> Option<(&StructPlan, &'static str)> {
    match &field.ty {
        TypePlan::Struct(inner) => Some((inner, "")),
        TypePlan::Array(element) => match &element.ty {
            TypePlan::Struct(inner) => Some((inner, "[]")),
            _ => None,
        },
        _ => None,
    }
}

fn join(path: &str, name: &str) -> String {
    match path {
        "" => name.to_owned(),
        _ => format!("{path}.{name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{ApiKey, Catalogue, Direction};

    fn describe_changes(api: &str, direction: Direction, from: i16, to: i16) -> Vec<String> {
        let api = ApiKey::parse(api).unwrap();
        let plan = |version| Catalogue::current().api_plan(api, direction, version).unwrap();
        let text = |signature: &Option<FieldSignature>| match signature {
            Some(signature) => signature.to_string(),
            None => "-".to_owned(),
        };
        changes(plan(from), plan(to))
            .iter()
            .map(|change| format!("{}: {} > {}", change.path, text(&change.was), text(&change.is)))
            .collect()
    }

    #[test]
    fn reports_added_removed_and_newly_nullable_fields() {
        assert_eq!(
            describe_changes("DeleteTopics", Direction::Request, 5, 6),
            [
                "Topics: - > []DeleteTopicState",
                "Topics[].Name: - > string, nullable",
                "Topics[].TopicId: - > uuid",
                "TopicNames: []string > -",
            ]
        );
        assert_eq!(
            describe_changes("DeleteTopics", Direction::Response, 5, 6),
            ["Responses[].Name: string > string, nullable", "Responses[].TopicId: - > uuid",]
        );
    }

    #[test]
    fn tagged_fields_include_their_tag() {
        assert_eq!(
            describe_changes("Fetch", Direction::Request, 16, 17),
            ["Topics[].Partitions[].ReplicaDirectoryId: - > uuid, tag 0"]
        );
    }

    #[test]
    fn every_change_has_its_reverse() {
        let catalogue = Catalogue::current();
        for api in ApiKey::all() {
            for direction in [Direction::Request, Direction::Response] {
                let ever = catalogue.api(api, direction).unwrap().ever;
                let plan = |version| catalogue.api_plan(api, direction, version).unwrap();
                let sorted = |from: i16, to: i16| {
                    let mut all: Vec<_> = changes(plan(from), plan(to))
                        .into_iter()
                        .map(|change| {
                            (
                                change.path,
                                change.was.map(|s| s.to_string()),
                                change.is.map(|s| s.to_string()),
                            )
                        })
                        .collect();
                    all.sort();
                    all
                };
                for version in ever.iter() {
                    assert!(sorted(version, version).is_empty(), "{api} {version}");
                    let mut back: Vec<_> = sorted(ever.max, version)
                        .into_iter()
                        .map(|(path, was, is)| (path, is, was))
                        .collect();
                    back.sort();
                    assert_eq!(back, sorted(version, ever.max), "{api} {version}");
                }
            }
        }
    }
}
