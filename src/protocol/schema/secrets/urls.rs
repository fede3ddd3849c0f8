//! Finds what may be a credential in the URLs of a config value or an error message: the user
//! information and the value of each parameter. No name or form tells a token from anything else there.

use std::ops::Range;

use memchr::{memchr, memchr2, memchr2_iter, memmem, memrchr};

use super::HIDDEN;

const AFTER_SCHEME: &[u8] = b"://";

/// The start of a config provider's variable (KIP-297). It can stand for the scheme and the host, as in
/// `${env:URL}/keys?token=secret`.
const VARIABLE: &[u8] = b"${";

/// The secret parts of the URLs in `text`, in order and disjoint. A URL ends at white space.
pub(crate) fn secret_ranges(text: &[u8]) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut at = 0;
    while let Some(start) = text.get(at..).and_then(url_start).map(|len| at + len) {
        let urls = first_word(text.get(start..).unwrap_or_default());
        let found = user_information(urls).chain(parameter_values(urls));
        ranges.extend(found.filter(|it| !it.is_empty()).map(|it| start + it.start..start + it.end));
        at = start + urls.len();
    }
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

/// Whether a URL in `text` may have user information or a query (RFC 3986 section 3), even one whose
/// parts [`secret_ranges`] cannot tell apart.
pub(crate) fn may_have_credentials(text: &[u8]) -> bool {
    url_start(text).and_then(|at| memchr2(b'@', b'?', text.get(at..)?)).is_some()
}

/// `text` with a placeholder for each secret part; `None` if it has none.
pub(crate) fn masked(text: &[u8]) -> Option<Vec<u8>> {
    let mut masked = None;
    for range in secret_ranges(text).into_iter().rev() {
        masked.get_or_insert_with(|| text.to_vec()).splice(range, HIDDEN.bytes());
    }
    masked
}

/// The offset after the first `://` or `${`. The pattern `s/:.*://` has no URL.
fn url_start(text: &[u8]) -> Option<usize> {
    memchr2_iter(b':', b'$', text).find_map(|at| {
        let (before, rest) = text.split_at(at);
        let sign = [AFTER_SCHEME, VARIABLE].into_iter().find(|sign| rest.starts_with(sign))?;
        (sign == VARIABLE || !before.ends_with(b"*")).then_some(at + sign.len())
    })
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
