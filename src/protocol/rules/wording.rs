//! Words the rules for the reference, and their violations for problems.

use super::answered::{KeyValue, Mismatch};
use super::fields::{Field, Value};
use super::path::{Path, REQUEST_VERSION};
use super::rule::{Level, Order, Relation, Rule, Shape, Test};
use crate::protocol::event::{counted, listed, n_bytes};
use crate::protocol::explain::{ErrorCode, base64};
use crate::protocol::schema::secrets::{HIDDEN, is_public_text, tokens::has_secret};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, StructPlan};

/// What the reference says before the rules.
pub(crate) const RULES_INTRO: &str = "A response can parse and still be wrong. kafscope reports a field that breaks one of these \
    rules as inconsistent. A field is set if it is neither negative, empty nor null. An error code \
    exempts its struct and everything in it, unless a rule names that code.";

/// The most values of a list that a problem quotes.
const MAX_QUOTED_VALUES: usize = 5;

/// The path of the field that `shape` judges, and what it requires of that field.
pub(super) fn requirement(shape: &Shape) -> (String, String) {
    match shape {
        Shape::Answered(levels) => {
            let path = |side: fn(&Level) -> &'static str| {
                Vec::from_iter(levels.iter().map(side)).join("[].")
            };
            let asked = path(|level| level.asked.name);
            let text = format!("must have one entry for each of the request's {asked}");
            (path(|level| level.answered.name), text)
        }
        Shape::Holds(test) => {
            let verb = if test.path.last() == "Records" { "have an offset of" } else { "be" };
            (test.path.text.to_owned(), format!("must {verb} {}", complement(test)))
        }
        Shape::Lists(list, value) => {
            (list.first().to_owned(), format!("must have {}", name(value)))
        }
        Shape::Distinct(path) => (path.text.to_owned(), "must be distinct".to_owned()),
        Shape::Numbered(path) => {
            (path.text.to_owned(), "must be distinct, and run from 0 without gaps".to_owned())
        }
    }
}

/// States `rule` with its exceptions and its effect. `None` if it cannot apply to this version.
pub(super) fn description(rule: &Rule, api: ApiKey, version: i16) -> Option<String> {
    let body = |direction| Some(&Catalogue::current().api_plan(api, direction, version)?.body);
    let bodies = (body(Direction::Request)?, body(Direction::Response)?);
    let exists = |test: &Test| has_fields(test, bodies);
    let has_subject = match &rule.shape {
        Shape::Answered(levels) => levels.first().is_some_and(|level| {
            level.asked.paths.iter().all(|path| path.starts_in(bodies.0))
                && level.answered.paths.iter().all(|path| path.starts_in(bodies.1))
        }),
        Shape::Holds(test) => test.path.starts_in(bodies.1) && exists(test),
        Shape::Lists(path, _) | Shape::Distinct(path) | Shape::Numbered(path) => {
            path.starts_in(bodies.1)
        }
    };
    if !(has_subject && rule.versions.contains(&version) && rule.conditions.iter().all(exists)) {
        return None;
    }
    let mut text = format!("{} {}", rule.path, rule.requirement);
    let mut conditions = Vec::from_iter(rule.conditions.iter().map(clause));
    if rule.error_code != 0 {
        conditions.insert(0, format!("the error is {}", ErrorCode(rule.error_code)));
    }
    if !conditions.is_empty() {
        text += &format!(" if {}", listed(&conditions));
    }
    let exceptions = rule.exceptions.iter().filter(|tests| tests.iter().all(exists));
    let exceptions = exceptions.map(|tests| listed(&Vec::from_iter(tests.iter().map(clause))));
    let exceptions = Vec::from_iter(exceptions);
    if !exceptions.is_empty() {
        text += &format!(", unless {}", exceptions.join(", or "));
    }
    if !matches!(rule.shape, Shape::Answered(_)) {
        return Some(format!("{text}. Otherwise, {}.", rule.effect));
    }
    if Path::new("NextCursor").starts_in(bodies.1) {
        text += ". Only those from the request's Cursor to NextCursor are due";
    }
    let missing = rule.effect;
    Some(match rule.surplus_effect {
        Some(surplus) if surplus == missing => format!("{text}. Otherwise, {missing}."),
        Some(surplus) => {
            format!("{text}. If one is missing, {missing}. If one was not requested, {surplus}.")
        }
        None => format!("{text}. If one is missing, {missing}. A surplus one is only a note."),
    })
}

/// Whether the bodies of a request and its response have the fields that `test` reads.
pub(super) fn has_fields(test: &Test, (request, response): (&StructPlan, &StructPlan)) -> bool {
    [Some(&test.path), test.operand()].into_iter().flatten().all(|path| {
        is_version(path) || path.occurs_in(if path.is_in_request { request } else { response })
    })
}

fn is_version(path: &Path) -> bool {
    REQUEST_VERSION.ends_with(path.text) && path.is_in_request
}

fn clause(test: &Test) -> String {
    format!("{} is {}", name(&test.path), complement(test))
}

/// What `test` says its field is, such as `at most MaxVersion`.
fn complement(test: &Test) -> String {
    match &test.relation {
        Relation::Set => "set".to_owned(),
        Relation::Unset => "not set".to_owned(),
        Relation::SendersOwn => "set for its own MemberId".to_owned(),
        Relation::Within(range) => match (*range.start(), *range.end()) {
            (min, i64::MAX) => format!("at least {min}"),
            (min, max) if min == max => min.to_string(),
            (min, max) => format!("{min} to {max}"),
        },
        Relation::Listed(path) => format!("among {}", name(path)),
        Relation::Compared(order, path) => {
            let order = match order {
                Order::Below => "below",
                Order::AtMost => "at most",
                Order::Equal => "equal to",
                Order::AtLeast => "at least",
                Order::Above => "after",
            };
            format!("{order} {}", name(path))
        }
    }
}

fn name(path: &Path) -> String {
    if is_version(path) {
        return "the request's version".to_owned();
    }
    let owner = if path.is_in_request { "the request's " } else { "" };
    format!("{owner}{}", path.text.trim_end_matches("[]"))
}

/// Says that `test` fails for `field`. `others` are the fields at its operand.
pub(super) fn failure(rule: &Rule, test: &Test, field: Field<'_>, others: &[Field<'_>]) -> String {
    let own = match field.value() {
        Value::Records(_) => format!("the batches end at offset {}", field_text(field)),
        _ if test.path.text.ends_with("[]") => {
            format!("{} has {}", test.path.last(), field_text(field))
        }
        _ => format!("{} is {}", field.name(), field_text(field)),
    };
    let others = some_of(others.iter().map(|&other| field_text(other)));
    let contrast = match &test.relation {
        Relation::Set if field.value().number().is_some() => ", expected at least 0".to_owned(),
        Relation::Set | Relation::Unset | Relation::SendersOwn => String::new(),
        Relation::Within(_) => format!(", expected {}", complement(test)),
        Relation::Listed(path) => {
            let owner = if path.is_in_request { "the request's " } else { "" };
            format!(", but {owner}{} has {}", path.first(), only(others))
        }
        Relation::Compared(_, path) if others == field_text(field) && others != HIDDEN => {
            format!(", and so is {}", name(path))
        }
        Relation::Compared(_, path) => format!(", but {} is {others}", name(path)),
    };
    format!("{own}{contrast}; {}", rule.effect)
}

pub(super) fn mismatch(rule: &Rule, mismatch: &Mismatch<'_>) -> String {
    let keys = |keys: &[KeyValue<'_>]| some_of(keys.iter().map(|&key| key_text(key)));
    match mismatch {
        Mismatch::Missing { list, owner, keys: missing } => {
            let (mut list, missing) = (list.name().to_owned(), keys(missing));
            if owner.0 != Value::Null {
                list += &format!(" of {}", key_text(*owner));
            }
            format!(
                "{list} has no entry for {missing}, which the request asks for; {}",
                rule.effect
            )
        }
        Mismatch::Surplus { list, key, asked, .. } => {
            let (list, key, asked) = (list.name(), key_text(*key), only(keys(asked)));
            let effect = rule.surplus_effect.unwrap_or("a client does not expect it");
            format!("{list} has an entry for {key}, but the request asks for {asked}; {effect}")
        }
        Mismatch::Repeated { list, key, .. } => format!(
            "{} has more entries for {} than the request; a client expects one",
            list.name(),
            key_text(*key)
        ),
    }
}

/// Says that `list`, which has `elements`, lacks the value of the field `wanted` at `path`.
pub(super) fn unlisted(
    rule: &Rule,
    list: Field<'_>,
    elements: &[Field<'_>],
    (path, wanted): (&Path, Field<'_>),
) -> String {
    let values = only(some_of(elements.iter().map(|&element| field_text(element))));
    let (list, wanted) = (list.name(), field_text(wanted));
    format!("{list} has {values}, but {} is {wanted}; {}", name(path), rule.effect)
}

pub(super) fn repeat(rule: &Rule, key: Field<'_>) -> String {
    format!("{} is {}, as in an earlier entry; {}", key.name(), field_text(key), rule.effect)
}

pub(super) fn misnumbered(rule: &Rule, key: Field<'_>, list: &str, len: usize) -> String {
    let (name, value, entries) = (key.name(), field_text(key), counted(len, "entry"));
    format!("{name} is {value}, but {list} has {entries}, numbered from 0; {}", rule.effect)
}

fn only(values: String) -> String {
    if values.is_empty() { "none".to_owned() } else { format!("only {values}") }
}

fn some_of(values: impl ExactSizeIterator<Item = String>) -> String {
    let n_more = values.len().saturating_sub(MAX_QUOTED_VALUES);
    let mut values = Vec::from_iter(values.take(MAX_QUOTED_VALUES));
    if n_more > 0 {
        values.push(format!("{n_more} more"));
    }
    listed(&values)
}

fn key_text(key: KeyValue<'_>) -> String {
    match key {
        (first, Some(second)) => format!("({}, {})", value_text(first), value_text(second)),
        (only, None) => value_text(only),
    }
}

fn field_text(field: Field<'_>) -> String {
    if field.value() != Value::Struct {
        return value_text(field.value());
    }
    format!("({})", Vec::from_iter(field.children().map(field_text)).join(", "))
}

/// A problem outlives masking and redaction, so it quotes no text that they could remove.
fn value_text(value: Value<'_>) -> String {
    match value {
        Value::Null => "null".to_owned(),
        Value::Bytes([]) | Value::List(0) => "empty".to_owned(),
        Value::Text(text) if has_secret(text) || !is_public_text(text) => HIDDEN.to_owned(),
        Value::Text(text) => format!("'{}'", String::from_utf8_lossy(text)),
        Value::Id(id) => base64(id),
        Value::Bytes(bytes) => n_bytes(bytes.len() as u64),
        Value::Int(_) | Value::Records(_) | Value::List(_) | Value::Struct => {
            value.number().map_or_default(|number| number.to_string())
        }
    }
}
