//! Notes on fields whose meaning depends on the rest of the message: on an error code, the version
//! or another field. Error codes themselves are covered by `version_notes`.

use super::state_rules::{RULES, When};

/// A field's value, reduced to the forms that rules can test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldValue<'a> {
    /// A number, a bool as 0 or 1, or the length of an array.
    Number(i64),
    Text(&'a [u8]),
    Null,
}

/// A field, with access to the fields around it.
pub struct FieldContext<'a> {
    /// The name of the message definition, such as `FetchRequest`.
    pub message: &'a str,
    /// The message version.
    pub version: i16,
    /// The field name.
    pub name: &'a str,
    /// The field's value, if it has a form that rules can test.
    pub value: Option<FieldValue<'a>>,
    /// Looks up another field by name, in the same struct and then in the enclosing structs.
    pub around: &'a dyn Fn(&str) -> Option<FieldValue<'a>>,
}

/// The note of the first rule that matches `field`, if any.
pub fn state_note(field: &FieldContext<'_>) -> Option<&'static str> {
    let (_, rules) = RULES.iter().find(|&&(message, _)| message == field.message)?;
    rules
        .iter()
        .filter(|rule| rule.field == field.name)
        .filter(|rule| rule.versions.contains(&field.version))
        .find(|rule| rule.when.iter().all(|when| holds(when, field)))
        .map(|rule| rule.note)
}

/// Evaluates a rule's condition for `field`.
fn holds(when: &When, field: &FieldContext<'_>) -> bool {
    let (name, own) = match *when {
        When::Is(name, _)
        | When::Not(name, _)
        | When::Above(name, _)
        | When::Null(name)
        | When::Empty(name) => (Some(name), None),
        _ => (None, field.value),
    };
    let actual = name.map_or(own, |name| (field.around)(name));
    match *when {
        When::Own(wanted) | When::Is(_, wanted) => actual == Some(FieldValue::Number(wanted)),
        When::Not(_, other) => {
            matches!(actual, Some(FieldValue::Number(actual)) if actual != other)
        }
        When::OwnAbove(bound) | When::Above(_, bound) => {
            matches!(actual, Some(FieldValue::Number(actual)) if actual > bound)
        }
        // A field that is absent from this version counts as null.
        When::Null(_) => matches!(actual, None | Some(FieldValue::Null)),
        When::OwnNull => actual == Some(FieldValue::Null),
        When::OwnEmpty | When::Empty(_) => matches!(
            actual,
            Some(FieldValue::Number(0) | FieldValue::Null) | Some(FieldValue::Text([]))
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::{
        When::{Above, Empty, Is, Not, Null},
        *,
    };
    use crate::protocol::explain::state_rules::NOT_MEANINGFUL;
    use crate::protocol::schema::{Catalogue, StructPlan, TypePlan};

    fn note(
        message: &str,
        version: i16,
        name: &str,
        value: FieldValue<'static>,
        around: &[(&str, FieldValue<'static>)],
    ) -> Option<&'static str> {
        state_note(&FieldContext {
            message,
            version,
            name,
            value: Some(value),
            around: &|wanted| {
                let found = around.iter().find(|(name, _)| *name == wanted);
                found.map(|&(_, actual)| actual)
            },
        })
    }

    /// Whether the plan has a field with this name at any depth.
    fn has(plan: &StructPlan, name: &str) -> bool {
        let tagged = plan.tagged.iter().map(|(_, field)| field);
        plan.fields.iter().chain(tagged).any(|field| {
            field.node.name == name
                || match &field.ty {
                    TypePlan::Struct(inner) => has(inner, name),
                    TypePlan::Array(element) => {
                        matches!(&element.ty, TypePlan::Struct(inner) if has(inner, name))
                    }
                    _ => false,
                }
        })
    }

    #[test]
    fn rules_refer_to_existing_fields() {
        let catalogue = Catalogue::current();
        for (message, rules) in RULES {
            let definition = catalogue.definition(message).unwrap().unwrap();
            for rule in *rules {
                let context = format!("{message} {}", rule.field);
                let exists = |name: &str, all: bool| {
                    let mut versions = definition
                        .ever
                        .iter()
                        .filter(|version| rule.versions.contains(version))
                        .map(|version| has(&catalogue.plan(message, version).unwrap().body, name));
                    if all { versions.all(|has| has) } else { versions.any(|has| has) }
                };
                // A rule applies to whichever versions in its range have the field.
                assert!(exists(rule.field, false), "{context}");
                assert!(*rule.versions.start() <= definition.ever.max, "{context}");
                for when in rule.when {
                    if let Is(name, _) | Not(name, _) | Above(name, _) | Null(name) | Empty(name) =
                        when
                    {
                        assert!(exists(name, false), "{context}: {name}");
                    }
                }
            }
        }
        let n_messages = RULES.len();
        let mut names: Vec<&str> = RULES.iter().map(|&(message, _)| message).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), n_messages);
    }

    #[test]
    fn an_empty_fetch_is_attributed_to_throttling_first() {
        let empty = |throttle| {
            let around = [("ThrottleTimeMs", throttle), ("SessionId", 7), ("ErrorCode", 0)];
            let around = around.map(|(name, value)| (name, FieldValue::Number(value)));
            note("FetchResponse", 12, "Responses", FieldValue::Number(0), &around).unwrap()
        };
        assert!(empty(900).starts_with("throttled"));
        assert!(empty(0).starts_with("no partition"));
    }

    #[test]
    fn log_start_offset_is_meaningful_with_unknown_producer_id() {
        let with = |code| {
            let around = [("ErrorCode", FieldValue::Number(code))];
            note("ProduceResponse", 9, "LogStartOffset", FieldValue::Number(5), &around).unwrap()
        };
        assert!(with(59).contains("retention"));
        assert_eq!(with(6), NOT_MEANINGFUL);
    }

    #[test]
    fn notes_depend_on_version_and_other_fields() {
        let (ok, failed) =
            ([("ErrorCode", FieldValue::Number(0))], [("ErrorCode", FieldValue::Number(6))]);
        let offset =
            |around| note("ProduceResponse", 9, "BaseOffset", FieldValue::Number(-1), around);
        assert_eq!(offset(&failed), Some(NOT_MEANINGFUL));
        assert_eq!(offset(&ok), None);
        let throttle = |version, ms| {
            note("FetchResponse", version, "ThrottleTimeMs", FieldValue::Number(ms), &[])
        };
        assert!(throttle(7, 5).is_some());
        assert_eq!((throttle(8, 5), throttle(7, 0)), (None, None));
        let join = |version, around| {
            note("JoinGroupRequest", version, "MemberId", FieldValue::Text(b""), around)
        };
        assert!(join(3, &[]).unwrap().contains("immediately"));
        assert!(join(4, &[]).unwrap().contains("two rounds"));
        assert!(join(5, &[("GroupInstanceId", FieldValue::Null)]).is_some());
        assert_eq!(join(5, &[("GroupInstanceId", FieldValue::Text(b"i"))]), None);
        let topics = |version, actual| note("MetadataRequest", version, "Topics", actual, &[]);
        assert!(topics(0, FieldValue::Number(0)).unwrap().contains("all"));
        assert!(topics(1, FieldValue::Number(0)).unwrap().contains("brokers only"));
        assert_eq!(topics(1, FieldValue::Null), None);
        let listed = |version, at| {
            note("ListOffsetsRequest", version, "Timestamp", FieldValue::Number(at), &[])
        };
        assert!(listed(6, -3).is_some() && listed(7, -4).is_some() && listed(8, -5).is_some());
        assert_eq!((listed(7, -3), listed(8, -4), listed(9, -5)), (None, None, None));
        let controller = |version, around| {
            let node = FieldValue::Number(1);
            note("DescribeClusterResponse", version, "ControllerId", node, around)
        };
        // Version 0 has no EndpointType and always describes brokers.
        assert!(controller(0, &[]).is_some());
        assert!(controller(1, &[("EndpointType", FieldValue::Number(1))]).is_some());
        assert_eq!(controller(1, &[("EndpointType", FieldValue::Number(2))]), None);
        let partitions = |version, n, assigned| {
            let around = [("Assignments", FieldValue::Number(assigned))];
            note("CreateTopicsRequest", version, "NumPartitions", FieldValue::Number(n), &around)
        };
        assert!(partitions(3, -1, 0).unwrap().contains("KIP-464"));
        assert!(partitions(3, -1, 2).unwrap().contains("assignments below"));
        assert!(partitions(7, 5, 2).unwrap().contains("rejected"));
        assert_eq!((partitions(4, -1, 0), partitions(4, 3, 0)), (None, None));
    }
}
