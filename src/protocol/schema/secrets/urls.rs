//! Finds what may be a credential in the URLs of a config value or an error message: the user
//! information and the value of each parameter. No name or form tells a token from anything else there.

use std::ops::Range;

use memchr::{memchr, memchr2, memchr3_iter, memmem, memrchr};

use super::HIDDEN;
use crate::protocol::wire::gaps;

const AFTER_SCHEME: &[u8] = b"://";

/// The secret parts of the URLs in `text`, in order and disjoint. A URL ends at white space.
pub(crate) fn secret_ranges(text: &[u8]) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut at = 0;
    while let Some(start) = text.get(at..).and_then(url_start).map(|len| at + len) {
        let urls = first_word(text.get(start..).unwrap_or_default());
        let found = user_information(urls).into_iter().chain(parameter_values(urls));
        ranges.extend(found.filter(|it| !it.is_empty()).map(|it| start + it.start..start + it.end));
        at = start + urls.len();
    }
    gaps::merged(ranges)
}

/// Whether a URL in `text` may have user information or a query (RFC 3986 section 3), even one whose
/// parts [`secret_ranges`] cannot tell apart.
pub(crate) fn may_have_credentials(text: &[u8]) -> bool {
    let after =
        |sign: &[u8]| memmem::find(text, sign).and_then(|at| text.get(at..)).unwrap_or_default();
    memchr2(b'@', b'?', after(AFTER_SCHEME)).is_some() || after(b"${").contains(&b'?')
}

/// `text` with a placeholder for each secret part; `None` if it has none.
pub(crate) fn masked(text: &[u8]) -> Option<Vec<u8>> {
    let mut masked = None;
    for range in secret_ranges(text).into_iter().rev() {
        masked.get_or_insert_with(|| text.to_vec()).splice(range, HIDDEN.bytes());
    }
    masked
}

/// The offset of the first `://`, or of the brace that ends a config provider's variable (KIP-297), as in
/// `${env:URL}/keys?token=secret`. The pattern `s/:.*://` has no URL.
fn url_start(text: &[u8]) -> Option<usize> {
    let mut is_in_variable = false;
    memchr3_iter(b':', b'$', b'}', text).find(|&at| {
        let (before, rest) = text.split_at(at);
        is_in_variable |= rest.starts_with(b"${");
        is_in_variable && rest.starts_with(b"}")
            || rest.starts_with(AFTER_SCHEME) && !before.ends_with(b"*")
    })
}

fn first_word(text: &[u8]) -> &[u8] {
    text.split(|&byte| byte <= b' ').next().unwrap_or_default()
}

/// All between the first scheme and the last `@`. People write `@`, `/`, `,` and even `://` in a password
/// without escaping them, so nothing shows where the next URL of a list starts.
fn user_information(urls: &[u8]) -> Option<Range<usize>> {
    let start = memmem::find(urls, AFTER_SCHEME)? + AFTER_SCHEME.len();
    Some(start..memrchr(b'@', urls)?)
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
