//! Removes the text that surrounds pasted data: log prefixes, line numbers, quote markers and
//! enclosing JSON strings.

mod gutter;
mod log_prefix;
mod log_rows;
pub(super) mod nested_strings;

use std::borrow::Cow;

/// Replaces log prefixes and gutters with spaces, so that offsets are preserved.
pub(super) fn blank_decoration(code: &[u8]) -> Cow<'_, [u8]> {
    let mut rows = Cow::Borrowed(code);
    log_rows::blank(&mut rows);
    gutter::blank(match rows {
        Cow::Borrowed(code) => log_prefix::blank(code),
        Cow::Owned(code) => Cow::Owned(log_prefix::blank(&code).into_owned()),
    })
}
