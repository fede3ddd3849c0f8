//! The table of rules, and the notation of its rows.
//!
//! A rule is a warning if a mainstream client fails, loops or drops data, and otherwise a note. Each
//! effect was read in the source of the client that it names.

mod keys;
mod values;

use std::{ops::RangeInclusive, sync::LazyLock};

use super::path::Path;
use super::rule::{Key, KeyedList, Level, Order, Relation, Rule, Shape, Test};
use super::wording;
use crate::protocol::event::Severity;
use crate::protocol::schema::ApiKey;

/// The rules of each API, by its key.
#[derive(Default)]
struct Table(Vec<Vec<Rule>>);

/// Those of the keys come first, because they find the request's entry for each of the response.
pub(super) fn rules(api: ApiKey) -> &'static [Rule] {
    static TABLE: LazyLock<Table> = LazyLock::new(|| {
        let mut table = Table::default();
        keys::add_to(&mut table);
        values::add_to(&mut table);
        table
    });
    usize::try_from(api.0).ok().and_then(|key| TABLE.0.get(key)).map_or(&[], Vec::as_slice)
}

impl Table {
    fn add(&mut self, apis: &[ApiKey], rules: &[Rule]) {
        for idx in apis.iter().map(|api| api.0 as usize) {
            self.0.resize_with(self.0.len().max(idx + 1), Vec::new);
            if let Some(known) = self.0.get_mut(idx) {
                known.extend_from_slice(rules);
            }
        }
    }
}

fn warning(shape: impl Into<Shape>, effect: &'static str) -> Rule {
    let shape = shape.into();
    let (path, requirement) = wording::requirement(&shape);
    Rule {
        shape,
        path,
        requirement,
        severity: Severity::Warning,
        effect,
        surplus_effect: None,
        versions: 0..=i16::MAX,
        error_code: 0,
        conditions: Vec::new(),
        exceptions: Vec::new(),
    }
}

fn note(shape: impl Into<Shape>, effect: &'static str) -> Rule {
    Rule { severity: Severity::Note, ..warning(shape, effect) }
}

/// The nested lists of the request, and those of the response that answer them.
fn answered<const N: usize>(asked: [KeyedList; N], answered: [KeyedList; N]) -> Shape {
    let levels = asked.into_iter().zip(answered).map(|(asked, answered)| Level { asked, answered });
    Shape::Answered(levels.collect())
}

/// Like [`answered`], if both messages use the same names.
fn mirrored<const N: usize>(lists: [KeyedList; N]) -> Shape {
    answered(lists.clone(), lists)
}

/// `name` may join several lists with ` and `.
fn list(name: &'static str, key: Key) -> KeyedList {
    KeyedList { name, paths: name.split(" and ").map(Path::new).collect(), key }
}

fn by(name: &'static str, key: &'static str) -> KeyedList {
    list(name, Key::Field(key))
}

fn elements(name: &'static str) -> KeyedList {
    list(name, Key::Element)
}

fn distinct(path: &'static str) -> Shape {
    Shape::Distinct(Path::new(path))
}

fn set(path: &'static str) -> Test {
    Test { path: Path::new(path), relation: Relation::Set }
}

fn unset(path: &'static str) -> Test {
    Test { path: Path::new(path), relation: Relation::Unset }
}

fn within(path: &'static str, range: RangeInclusive<i64>) -> Test {
    Test { path: Path::new(path), relation: Relation::Within(range) }
}

fn is(path: &'static str, value: i64) -> Test {
    within(path, value..=value)
}

fn positive(path: &'static str) -> Test {
    within(path, 1..=i64::MAX)
}

fn listed(path: &'static str, list: &'static str) -> Test {
    Test { path: Path::new(path), relation: Relation::Listed(Path::new(list)) }
}

fn compared(path: &'static str, order: Order, other: &'static str) -> Test {
    Test { path: Path::new(path), relation: Relation::Compared(order, Path::new(other)) }
}
