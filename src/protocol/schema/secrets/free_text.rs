//! Masks the credentials in a line that a person has written.

use std::{borrow::Cow, sync::LazyLock};

use regex::bytes::Regex;

use super::{HIDDEN, is_credential_config, regex, urls};

/// A name and the sign that assigns to it, or an option of a command.
static ASSIGNMENT: LazyLock<Regex> =
    LazyLock::new(|| regex(r#"([\w.-]+)["'`]?\s*[:=]+\s*|--([\w.-]+)\s+"#));

/// A command of curl with `-u user:password`. The group starts at the user, which may be an API key.
static CURL_LOGIN: LazyLock<Regex> = LazyLock::new(|| {
    regex(r"\bcurl\b.*?\s(?:-[a-zA-Z]*[uU]|--(?:proxy-)?user)[\s=]*((?:[^\s:-][^\s:]*)?:)")
});

/// `text` up to its first credential: a value that is assigned to the name of one, a login, or a secret
/// part of a URL. Prose does not show where a password ends, so the rest is masked too.
pub(crate) fn masked(text: &str) -> Cow<'_, str> {
    let bytes = text.as_bytes();
    let assigned = ASSIGNMENT.captures_iter(bytes).find_map(|found| {
        let name = found.get(1).or(found.get(2))?.as_bytes();
        (is_credential_config(name) || names_credential(name)).then(|| found.get_match().end())
    });
    let in_url = urls::secret_ranges(bytes).first().map(|range| range.start);
    let in_login = CURL_LOGIN.captures(bytes).and_then(|found| Some(found.get(1)?.start()));
    let first = [assigned, in_url, in_login].into_iter().flatten().min();
    match first.and_then(|at| text.split_at_checked(at)) {
        Some((start, secret)) if !secret.is_empty() => Cow::Owned(format!("{start}{HIDDEN}")),
        _ => Cow::Borrowed(text),
    }
}

/// Unlike in the name of a field, a ticket, a signature or a pass is an ordinary word here.
fn names_credential(name: &[u8]) -> bool {
    const ENDINGS: [&str; 10] = [
        "accesskey",
        "authorization",
        "bearer",
        "hmac",
        "jwt",
        "passwd",
        "privatekey",
        "pwd",
        "sessionkey",
        "token",
    ];
    let name = String::from_utf8_lossy(name).to_lowercase().replace(['.', '-'], "_");
    let joined = name.replace('_', "");
    name.ends_with("_pass") || ENDINGS.iter().any(|ending| joined.ends_with(ending))
}
