//! Error messages for misspelt names.

use crate::protocol::schema::nearest;

/// Reports an unknown `kind` of name, suggesting the closest `known` one or else listing them all.
pub(super) fn unknown_name<'a>(
    kind: &str,
    name: &str,
    known: impl Iterator<Item = &'a str> + Clone,
) -> String {
    match nearest(name, known.clone()) {
        Some(closest) => format!("unknown {kind} \"{name}\"; did you mean {closest}?"),
        None => {
            let known = known.collect::<Vec<_>>().join(", ");
            format!("unknown {kind} \"{name}\"; expected one of {known}")
        }
    }
}
