//! Evaluates the rules of an API on the fields of one exchange.

use std::{cmp::Ordering, mem};

use super::Violation;
use super::answered::{Matching, Mismatch};
use super::fields::{Field, Value};
use super::path::{Path, Step};
use super::rule::{Level, Order, Relation, Rule, Shape, Test};
use super::wording;
use crate::protocol::event::{Code, Problem, Severity};

/// A mistake that a broker repeats for each of its partitions is reported this often.
const MAX_VIOLATIONS_PER_RULE: usize = 10;

/// The violations of `rules`, in the order of the table.
pub(super) fn judge<'a>(
    rules: &'static [Rule],
    version: i16,
    response: Field<'a>,
    request: Option<Field<'a>>,
) -> Vec<Violation> {
    let mut judge = Judge { response, request, pairs: Vec::new(), found: Vec::new() };
    for rule in rules {
        if rule.versions.contains(&version)
            && rule.error_code == response.error_code()
            && (request.is_some() || !rule.needs_request())
        {
            match &rule.shape {
                Shape::Answered(levels) => judge.answered(rule, levels),
                Shape::Lists(list, value) => judge.lists(rule, list, value),
                Shape::Holds(test) => judge.holds(rule, test),
                Shape::Distinct(path) => judge.distinct(rule, path, false),
                Shape::Numbered(path) => judge.distinct(rule, path, true),
            }
        }
    }
    judge.found
}

struct Judge<'a> {
    response: Field<'a>,
    request: Option<Field<'a>>,
    /// See [`Matching::pairs`]. They are in wire order.
    pairs: Vec<(Field<'a>, Field<'a>)>,
    found: Vec<Violation>,
}

/// The list that a test has last read.
#[derive(Default)]
struct ListCache<'a> {
    /// The offset of its struct.
    at: Option<usize>,
    sorted: Vec<Value<'a>>,
}

impl<'a> Judge<'a> {
    fn answered(&mut self, rule: &'static Rule, levels: &[Level]) {
        let Some(request) = self.request else {
            return;
        };
        let topic_of =
            |message: Field<'a>, cursor| Some(message.get(cursor)?.get("TopicName")?.value());
        let response = self.response;
        let is_due = |topic| {
            topic_of(request, "Cursor").is_none_or(|first| topic >= first)
                && topic_of(response, "NextCursor").is_none_or(|next| topic < next)
        };
        let mut matching = Matching { pairs: mem::take(&mut self.pairs), mismatches: Vec::new() };
        matching.add(levels, (request, response), &is_due);
        self.pairs = matching.pairs;
        self.pairs.sort_by_key(|(answer, _)| answer.span().at);
        if matching.mismatches.is_empty() || !self.applies(rule, response) {
            return;
        }
        // The limit must not hide a warning behind notes.
        matching.mismatches.sort_by_key(|it| !matches!(it, Mismatch::Missing { .. }));
        for mismatch in matching.mismatches {
            let (field, severity) = match mismatch {
                Mismatch::Missing { list, .. } => (list, Severity::Warning),
                Mismatch::Surplus { field, .. } | Mismatch::Repeated { field, .. } => {
                    (field, rule.severity)
                }
            };
            self.report(rule, field, severity, || wording::mismatch(rule, &mismatch));
        }
    }

    fn holds(&mut self, rule: &'static Rule, test: &Test) {
        let Some((last, outer)) = test.path.steps.split_last() else {
            return;
        };
        let mut cache = ListCache::default();
        visit_structs(self.response, outer, &mut |owner| {
            let mut judge = |field| {
                if self.is_true(test, owner, field, &mut cache) == Some(false)
                    && self.applies(rule, owner)
                {
                    let others = test.operand().map(|path| self.fields_at(path, owner));
                    let text = || wording::failure(rule, test, field, &others.unwrap_or_default());
                    self.report(rule, field, rule.severity, text);
                }
            };
            match owner.get(last.name) {
                Some(list) if last.is_each => list.children().for_each(judge),
                Some(field) => judge(field),
                None => {}
            }
        });
    }

    fn lists(&mut self, rule: &'static Rule, list: &Path, value: &Path) {
        let elements = self.fields_at(list, self.response);
        if let Some(field) = self.response.get(list.first())
            && let [wanted] = *self.fields_at(value, self.response)
            && elements.iter().all(|element| element.value() != wanted.value())
        {
            let text = || wording::unlisted(rule, field, &elements, (value, wanted));
            self.report(rule, field, rule.severity, text);
        }
    }

    /// An element counts even if it has an error code, as a partition without a leader does.
    fn distinct(&mut self, rule: &'static Rule, path: &Path, is_numbered: bool) {
        let [outer @ .., list, key] = path.steps.as_slice() else {
            return;
        };
        let mut keys = Vec::new();
        visit_structs(self.response, outer, &mut |owner| {
            let elements = owner.get(list.name).into_iter().flat_map(Field::children);
            keys.clear();
            keys.extend(elements.filter_map(|element| element.get(key.name)));
            keys.sort_by_key(|key| key.value());
            let mut previous = None;
            for &key in &keys {
                let numbers = Value::Int(0)..Value::Int(keys.len() as i64);
                if previous.replace(key.value()) == Some(key.value()) {
                    self.report(rule, key, rule.severity, || wording::repeat(rule, key));
                } else if is_numbered && !numbers.contains(&key.value()) {
                    let text = || wording::misnumbered(rule, key, list.name, keys.len());
                    self.report(rule, key, rule.severity, text);
                }
            }
        });
    }

    /// Whether the conditions of `rule` hold in the struct `owner`, and none of its exceptions.
    fn applies(&self, rule: &Rule, owner: Field<'a>) -> bool {
        let holds = |test: &Test| {
            let mut cache = ListCache::default();
            let mut is_true = |field| self.is_true(test, owner, field, &mut cache) == Some(true);
            self.start(&test.path, owner).is_some_and(|start| test.path.any(start, &mut is_true))
        };
        rule.conditions.iter().all(holds) && !rule.exceptions.iter().any(|it| it.iter().all(holds))
    }

    /// Applies `test` to `field`. `None` if a value that it needs is null or absent.
    fn is_true(
        &self,
        test: &Test,
        owner: Field<'a>,
        field: Field<'a>,
        cache: &mut ListCache<'a>,
    ) -> Option<bool> {
        let value = field.value();
        match &test.relation {
            Relation::Set => Some(value.is_set()),
            Relation::Unset => Some(!value.is_set()),
            Relation::Within(range) => Some(range.contains(&value.number()?)),
            Relation::SendersOwn => {
                let is_own =
                    field.get("MemberId")?.value() == self.request?.get("MemberId")?.value();
                Some(is_own && field.get("Assignment")?.value().is_set())
            }
            Relation::Listed(path) => {
                let start = self.start(path, owner)?;
                if cache.at.replace(start.span().at) != cache.at {
                    cache.sorted.clear();
                    path.any(start, &mut |field| {
                        cache.sorted.push(field.value());
                        false
                    });
                    cache.sorted.sort_unstable();
                }
                Some(cache.sorted.binary_search(&value).is_ok())
            }
            Relation::Compared(order, path) => {
                // Most partitions of a fetch have no records.
                if matches!(value, Value::Null | Value::Records([])) {
                    return None;
                }
                let ordering = compare(field, self.start(path, owner)?.get(path.first())?)?;
                Some(match order {
                    Order::Below => ordering.is_lt(),
                    Order::AtMost => ordering.is_le(),
                    Order::Equal => ordering.is_eq(),
                    Order::AtLeast => ordering.is_ge(),
                    Order::Above => ordering.is_gt(),
                })
            }
        }
    }

    /// The struct at which `path` starts, seen from the struct `owner` of the response.
    fn start(&self, path: &Path, owner: Field<'a>) -> Option<Field<'a>> {
        let candidates = if path.is_in_request {
            let at = owner.span().at;
            let idx = self.pairs.binary_search_by_key(&at, |(answer, _)| answer.span().at);
            [idx.ok().and_then(|idx| self.pairs.get(idx)).map(|pair| pair.1), self.request]
        } else {
            [Some(owner), Some(self.response)]
        };
        candidates.into_iter().flatten().find(|start| start.get(path.first()).is_some())
    }

    fn fields_at(&self, path: &Path, owner: Field<'a>) -> Vec<Field<'a>> {
        let mut fields = Vec::new();
        if let Some(start) = self.start(path, owner) {
            path.any(start, &mut |field| {
                fields.push(field);
                false
            });
        }
        fields
    }

    fn report(
        &mut self,
        rule: &'static Rule,
        field: Field<'_>,
        severity: Severity,
        message: impl FnOnce() -> String,
    ) {
        let earlier = self.found.iter().rev().take_while(|it| std::ptr::eq(it.rule, rule));
        if earlier.count() < MAX_VIOLATIONS_PER_RULE {
            let (code, span, place) = (Code::Inconsistent, field.span(), field.place());
            let problem = Problem { severity, code, span, place, message: message() };
            self.found.push(Violation { rule, problem });
        }
    }
}

/// Visits the structs at `steps` below `start` that have no error code, and are inside none.
fn visit_structs<'a>(start: Field<'a>, steps: &[Step], visit: &mut dyn FnMut(Field<'a>)) {
    let Some((step, rest)) = steps.split_first() else {
        return visit(start);
    };
    let mut descend = |inner: Field<'a>| {
        if inner.error_code() == 0 {
            visit_structs(inner, rest, visit);
        }
    };
    match start.get(step.name) {
        Some(list) if step.is_each => list.children().for_each(descend),
        Some(inner) => descend(inner),
        None => {}
    }
}

/// Structs, such as two cursors, compare field by field.
fn compare(a: Field<'_>, b: Field<'_>) -> Option<Ordering> {
    match (a.value(), b.value()) {
        (Value::Struct, Value::Struct) => {
            Some(a.children().map(Field::value).cmp(b.children().map(Field::value)))
        }
        (Value::Text(a), Value::Text(b)) => Some(a.cmp(b)),
        (a, b) => Some(a.number()?.cmp(&b.number()?)),
    }
}
