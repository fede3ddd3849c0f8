//! Finds what may be a credential in the URLs of a config value or an error message: the user
//! information and the value of each parameter. No name or form tells a token from anything else there.

use std::ops::Range;

use memchr::{memchr, memmem, memrchr};

use super::HIDDEN;

const AFTER_SCHEME: &[u8] = b"://";

/// The secret parts of the URLs in `text`, in order and disjoint. A URL ends at white space.
pub(crate) fn secret_ranges(text: &[u8]) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut at = 0;
    while let Some(len) = text.get(at..).and_then(scheme_end) {
        let start = at + len;
        let urls = first_word(text.get(start..).unwrap_or_default());
        let found = user_information(urls).chain(parameter_values(urls));
        ranges.extend(found.filter(|it| !it.is_empty()).map(|it| start + it.start..start + it.end));
        at = start + urls.len();
    }
    ranges.extend(after_variables(text));
    ranges.sort_unstable_by_key(|range| range.start);
    ranges.dedup_by(|next, kept| {
        let overlaps = next.start < kept.end;
        if overlaps {
            kept.end = kept.end.max(next.end);
        }
        overlaps
    });
    ranges
}

/// `text` with a placeholder for each secret part; `None` if it has none.
pub(crate) fn masked(text: &[u8]) -> Option<Vec<u8>> {
    let mut masked = None;
    for range in secret_ranges(text).into_iter().rev() {
        masked.get_or_insert_with(|| text.to_vec()).splice(range, HIDDEN.bytes());
    }
    masked
}

/// The offset after the first `://`, whatever stands for the scheme. The pattern `s/:.*://` has no URL.
fn scheme_end(text: &[u8]) -> Option<usize> {
    let is_pattern = |at: usize| text.get(..at).is_some_and(|before| before.ends_with(b"*"));
    Some(memmem::find_iter(text, AFTER_SCHEME).find(|&at| !is_pattern(at))? + AFTER_SCHEME.len())
}

/// The values of the parameters in each word that starts with a config provider's variable (KIP-297).
/// That can hold the scheme and the host, as in `${env:URL}/keys?token=secret`.
fn after_variables(text: &[u8]) -> Vec<Range<usize>> {
    let (mut ranges, mut at) = (Vec::new(), 0);
    for start in memmem::find_iter(text, b"${") {
        let (before, variable) = text.split_at(start);
        let starts_word = before.last().is_none_or(|it| *it <= b' ' || b"\"'([,".contains(it));
        if start < at || !starts_word {
            continue;
        }
        let Some(len) = memchr(b'}', variable) else { break };
        at = start + len + 1;
        let url = first_word(text.get(at..).unwrap_or_default());
        let values = parameter_values(url).filter(|it| !it.is_empty());
        ranges.extend(values.map(|it| at + it.start..at + it.end));
        at += url.len();
    }
    ranges
}

fn first_word(text: &[u8]) -> &[u8] {
    text.split(|&byte| byte <= b' ').next().unwrap_or_default()
}

/// For each URL of a list that lacks its first scheme, all that precedes the last `@`. People write `@`
/// and `/` in a password without escaping them.
fn user_information(urls: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let mut next_start = 0;
    memmem::find_iter(urls, AFTER_SCHEME).chain([urls.len()]).filter_map(move |end| {
        let start = std::mem::replace(&mut next_start, end + AFTER_SCHEME.len());
        Some(start..start + memrchr(b'@', urls.get(start..end)?)?)
    })
}

/// The values in a query or a fragment, or in JDBC's `;name=value`. What has no name may be the rest of the
/// value before it.
fn parameter_values(urls: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let first = urls.iter().position(|byte| b"?#&;".contains(byte)).unwrap_or(urls.len());
    let (mut next_start, mut value_start) = (first, None);
    let parameters = urls.get(first..).unwrap_or_default().split(|byte| b"&;".contains(byte));
    parameters.filter_map(move |parameter| {
        let start = next_start;
        next_start += parameter.len() + 1;
        value_start = memchr(b'=', parameter).map(|at| start + at + 1).or(value_start);
        (!parameter.is_empty()).then_some(value_start?..start + parameter.len())
    })
}
