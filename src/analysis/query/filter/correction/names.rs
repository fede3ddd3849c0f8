//! Resolves a loosely written name to a variable or a path, with its type.

use crate::analysis::query::{
    filter::aliases::{exchange_alias, record_alias},
    types::{Ty, record_variables, variables},
};
use crate::protocol::schema::nearest;

/// Other names for variables, in lower case without separators.
const SYNONYMS: [(&str, &str); 11] = [
    ("topic", "topics"),
    ("topicname", "topics"),
    ("groupid", "group"),
    ("apiname", "api"),
    ("apiversion", "version"),
    ("errorcode", "errors"),
    ("size", "bytes"),
    ("node", "broker"),
    ("nodeid", "broker"),
    ("brokerid", "broker"),
    ("duration", "latency_ms"),
];

/// The variables of exchange filters or of record filters.
pub(in crate::analysis::query::filter) struct Names {
    variables: Vec<(&'static str, Ty)>,
    alias: fn(&str) -> Option<&'static str>,
}

/// The variable or path that a filter condition tests.
pub(super) struct Subject {
    /// An unclosed `exists` call for each list on the path to the tested value.
    quantifiers: Vec<String>,
    pub(super) expr: String,
    pub(super) ty: Ty,
}

impl Subject {
    /// Wraps `condition` in an `exists` call for each list on the path to the tested value.
    pub(super) fn quantified(&self, condition: &str) -> String {
        let closers = ")".repeat(self.quantifiers.len());
        format!("{}{condition}{closers}", self.quantifiers.concat())
    }
}

impl Names {
    pub(in crate::analysis::query::filter) fn of_exchanges() -> Names {
        Names { variables: variables(), alias: exchange_alias }
    }

    pub(in crate::analysis::query::filter) fn of_records() -> Names {
        Names { variables: record_variables(), alias: record_alias }
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.variables.iter().any(|(known, _)| *known == name)
    }

    /// The variable or path that `text` names, ignoring case and separators.
    pub(super) fn resolve(&self, text: &str) -> Option<Subject> {
        let wanted = folded(text);
        let same = || self.all().find(|known| folded(known) == wanted);
        let synonym = || SYNONYMS.iter().find(|(other, _)| *other == wanted);
        self.path(text)
            .or_else(|| self.path(same()?))
            .or_else(|| self.path(&text.to_ascii_lowercase()))
            .or_else(|| self.path(synonym()?.1))
            .or_else(|| self.path(&format!("body.{text}")))
    }

    /// The variable that `text` is a misspelling of.
    pub(super) fn resolve_nearest(&self, text: &str) -> Option<Subject> {
        // A name of one or two letters is close to almost any variable, so it is not corrected.
        let is_plain = text.len() >= 3 && is_identifier(text);
        self.path(nearest(text, self.all()).filter(|_| is_plain)?)
    }

    fn all(&self) -> impl Iterator<Item = &'static str> {
        self.variables.iter().map(|&(name, _)| name)
    }

    /// Follows a path, ignoring the case of fields. A list on the way stands for any of its elements.
    fn path(&self, text: &str) -> Option<Subject> {
        let text = (self.alias)(text).unwrap_or(text).replace("[]", "");
        let mut steps = text.split('.');
        let first = steps.next()?;
        let (name, ty) = self.variables.iter().find(|(known, _)| *known == first)?;
        let mut subject =
            Subject { quantifiers: Vec::new(), expr: (*name).to_owned(), ty: ty.clone() };
        for step in steps {
            if let Ty::List(element) = subject.ty.clone() {
                let variable = ('a'..='m').nth(subject.quantifiers.len())?;
                let quantifier = format!("{}.exists({variable}, ", subject.expr);
                subject.quantifiers.push(quantifier);
                (subject.expr, subject.ty) = (variable.to_string(), *element);
            }
            let step = match subject.ty.select(step) {
                Ok(_) => step,
                Err(fields) => fields.into_iter().find(|field| folded(field) == folded(step))?,
            };
            subject.ty = subject.ty.select(step).ok()?;
            subject.expr += &if step.contains('-') && is_identifier(&folded(step)) {
                format!("[\"{step}\"]")
            } else {
                format!(".{step}")
            };
        }
        Some(subject)
    }
}

fn is_identifier(text: &str) -> bool {
    text.chars().all(|c| c.is_alphanumeric() || c == '_')
}

fn folded(name: &str) -> String {
    name.replace(['_', '-', '.', ' '], "").to_ascii_lowercase()
}
