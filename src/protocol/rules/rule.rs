//! The shapes that a rule can have.

use std::ops::RangeInclusive;

use super::path::Path;
use crate::protocol::event::Severity;

/// One row of the table.
#[derive(Clone, Debug)]
pub(crate) struct Rule {
    pub(super) shape: Shape,
    /// The path of the judged field, from the root of the response.
    pub(super) path: String,
    /// What the field's row says in place of its description, such as `must be set`.
    pub(super) requirement: String,
    /// For [`Shape::Answered`], that of a surplus or repeated key. A missing one is a warning.
    pub(super) severity: Severity,
    /// What a client does with such a response, as a clause.
    pub(super) effect: &'static str,
    /// What a client does with a surplus key, if that is more than to ignore it.
    pub(super) surplus_effect: Option<&'static str>,
    pub(super) versions: RangeInclusive<i16>,
    /// The rule applies only to a response with this top-level error code.
    pub(super) error_code: i16,
    /// All of these must hold for the rule to apply.
    pub(super) conditions: Vec<Test>,
    /// The rule does not apply if all tests of one of these hold.
    pub(super) exceptions: Vec<Vec<Test>>,
}

#[derive(Clone, Debug)]
pub(super) enum Shape {
    /// Every requested key is answered once, and no other is. If the messages have cursors, only the
    /// topics between them are due.
    Answered(Vec<Level>),
    /// The test holds for every field at its path.
    Holds(Test),
    /// The list at the first path has the value at the second.
    Lists(Path, Path),
    /// No two elements of a list have the same value at this path.
    Distinct(Path),
    /// The elements of a list of n have the values 0 to n - 1 at this path, in any order.
    Numbered(Path),
}

/// A list of the request and the list of the response that answers it.
#[derive(Clone, Debug)]
pub(super) struct Level {
    pub asked: KeyedList,
    pub answered: KeyedList,
}

impl From<Test> for Shape {
    fn from(test: Test) -> Shape {
        Shape::Holds(test)
    }
}

/// A list, or several whose elements count together.
#[derive(Clone, Debug)]
pub(super) struct KeyedList {
    pub name: &'static str,
    pub paths: Vec<Path>,
    pub key: Key,
}

/// What identifies an element of a list.
#[derive(Clone, Copy, Debug)]
pub(super) enum Key {
    /// The element itself, in a list of strings or numbers.
    Element,
    /// This field, unless the request names the element by its `TopicId`.
    Field(&'static str),
    Pair(&'static str, &'static str),
    /// The names in its `Entity`, in the order of their types.
    QuotaEntity,
    /// Its position in the list.
    Position,
}

/// A statement about the field at a path. That of a rule starts at the root of the response. Any
/// other starts at the struct of the judged field or, if that lacks it, at the root.
#[derive(Clone, Debug)]
pub(super) struct Test {
    pub path: Path,
    pub relation: Relation,
}

#[derive(Clone, Debug)]
pub(super) enum Relation {
    /// It is neither negative, empty nor null.
    Set,
    Unset,
    Within(RangeInclusive<i64>),
    /// It is an element of SyncGroup's `Assignments` that gives the sender something.
    SendersOwn,
    /// It is one of the values at the path.
    Listed(Path),
    /// It stands in this order to the value at the path, unless either is null.
    Compared(Order, Path),
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Order {
    Below,
    AtMost,
    Equal,
    AtLeast,
    Above,
}

impl Rule {
    /// The path of the field that it judges, such as `Brokers[].Port`.
    pub(crate) fn path(&self) -> &str {
        &self.path
    }

    /// What it requires of that field, such as `must be 1 to 65535`.
    pub(crate) fn requirement(&self) -> &str {
        &self.requirement
    }

    pub(super) fn highest_severity(&self) -> Severity {
        if matches!(self.shape, Shape::Answered(_)) { Severity::Warning } else { self.severity }
    }

    /// Whether it says anything about the request.
    pub(super) fn needs_request(&self) -> bool {
        let mut tests = self.conditions.iter().chain(self.exceptions.iter().flatten());
        let is_own = match &self.shape {
            Shape::Answered(_) => false,
            Shape::Lists(_, value) => !value.is_in_request,
            Shape::Holds(test) => !test.needs_request(),
            Shape::Distinct(_) | Shape::Numbered(_) => true,
        };
        !is_own || tests.any(Test::needs_request)
    }

    pub(super) fn in_versions(self, versions: RangeInclusive<i16>) -> Rule {
        Rule { versions, ..self }
    }

    pub(super) fn on_surplus(self, effect: &'static str) -> Rule {
        Rule { surplus_effect: Some(effect), ..self }
    }

    pub(super) fn with_error(self, error_code: i16) -> Rule {
        Rule { error_code, ..self }
    }

    pub(super) fn only_if(mut self, condition: Test) -> Rule {
        self.conditions.push(condition);
        self
    }

    pub(super) fn unless(self, exception: Test) -> Rule {
        self.unless_all([exception])
    }

    pub(super) fn unless_all(mut self, exception: impl Into<Vec<Test>>) -> Rule {
        self.exceptions.push(exception.into());
        self
    }
}

impl Test {
    /// The path that the field is held against.
    pub(super) fn operand(&self) -> Option<&Path> {
        match &self.relation {
            Relation::Listed(path) | Relation::Compared(_, path) => Some(path),
            Relation::Set | Relation::Unset | Relation::Within(_) | Relation::SendersOwn => None,
        }
    }

    fn needs_request(&self) -> bool {
        self.path.is_in_request || self.operand().is_some_and(|path| path.is_in_request)
    }
}
