//! Narrows the description of a field to what applies to its value.
//!
//! Descriptions list special values as clauses: `Leader ID, or -1 if unknown.` Beside the value 2,
//! that is `Leader ID.`

const SEPARATORS: [&str; 3] = [", ", "; ", ": "];

/// The words that follow a special value, as in `0 on success`.
const CONDITIONS: [&str; 6] = ["if", "on", "when", "for", "to", "means"];

/// `about` without the clauses on special values other than `value`. An empty value also counts as
/// null, because many encoders write it in place of null.
pub(crate) fn applicable_description(about: &str, value: DescribedValue) -> String {
    let sentence = about.trim_suffix('.');
    let mut text = String::with_capacity(about.len());
    // The separator of the first dropped clause, which the next special value takes over.
    let mut dropped = None;
    for (separator, clause) in clauses(sentence) {
        let applies = special_value_applies(clause, value);
        let continues_dropped = dropped.is_some() && clause.starts_with("or ");
        if !applies.unwrap_or(!continues_dropped) {
            dropped = dropped.or(Some(separator));
            continue;
        }
        let inherited = dropped.take().filter(|_| applies.is_some());
        if !text.is_empty() {
            text.push_str(inherited.unwrap_or(separator));
        }
        text.push_str(clause);
    }
    if text.is_empty() {
        return about.to_owned();
    }
    text.push_str(about.get(sentence.len()..).unwrap_or_default());
    text
}

/// What the special values in a description are compared with.
#[derive(Clone, Copy, Debug)]
pub(crate) enum DescribedValue {
    Number(i64),
    /// The length of a string, bytes or array, or 1 for a struct; `None` for null.
    Length(Option<usize>),
}

/// The clauses of `sentence`, each with the separator before it.
fn clauses(sentence: &str) -> impl Iterator<Item = (&str, &str)> {
    let mut next = Some(("", sentence));
    std::iter::from_fn(move || {
        let (before, rest) = next.take()?;
        let splits = SEPARATORS.iter().filter_map(|&after| Some((after, rest.split_once(after)?)));
        let Some((after, (clause, rest))) = splits.min_by_key(|(_, (clause, _))| clause.len())
        else {
            return Some((before, rest));
        };
        next = Some((after, rest));
        Some((before, clause))
    })
}

/// Whether `value` is the special value that `clause` explains; `None` if it explains none.
fn special_value_applies(clause: &str, value: DescribedValue) -> Option<bool> {
    let clause = clause.trim_prefix("or ");
    let clause = clause.trim_prefix("may be ");
    let (special, rest) = clause.split_once(' ')?;
    let (condition, _) = rest.trim_prefix("or empty ").split_once(' ')?;
    if !CONDITIONS.contains(&condition) {
        return None;
    }
    match (special, value) {
        ("null", DescribedValue::Length(len)) => Some(len.unwrap_or(0) == 0),
        ("empty", DescribedValue::Length(len)) => Some(len == Some(0)),
        (_, DescribedValue::Number(number)) => Some(special.parse::<i64>().ok()? == number),
        _ => None,
    }
}
