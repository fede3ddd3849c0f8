//! Masks the credentials in a line that a person has written.

use std::{borrow::Cow, sync::LazyLock};

use regex::bytes::Regex;

use super::{HIDDEN, is_credential_config, regex, urls};

/// A name and the sign that assigns to it.
static ASSIGNMENT: LazyLock<Regex> = LazyLock::new(|| regex(r#"([\w.-]+)["'`]?\s*[:=]+\s*"#));

/// `text` up to its first credential: a value that is assigned to the name of one, or a secret part of
/// a URL. Prose does not show where a password ends, so the rest is masked too.
pub(crate) fn masked(text: &str) -> Cow<'_, str> {
    let bytes = text.as_bytes();
    let assigned = ASSIGNMENT.captures_iter(bytes).find_map(|found| {
        let name = found.get(1)?.as_bytes();
        (is_credential_config(name) || names_token(name)).then(|| found.get_match().end())
    });
    let in_url = urls::secret_ranges(bytes).first().map(|range| range.start);
    match assigned.into_iter().chain(in_url).min().and_then(|at| text.split_at_checked(at)) {
        Some((start, secret)) if !secret.is_empty() => Cow::Owned(format!("{start}{HIDDEN}")),
        _ => Cow::Borrowed(text),
    }
}

fn names_token(name: &[u8]) -> bool {
    let name = name.to_ascii_lowercase();
    [&b"token"[..], b"hmac", b"passwd", b"pwd"].iter().any(|word| name.ends_with(word))
}
