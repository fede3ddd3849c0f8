//! Finds a credential in the value of a config whose name does not suggest one. Masking hides what this
//! finds, and redaction removes the whole value.

use std::{ops::Range, sync::LazyLock};

use regex::bytes::Regex;

use super::{CREDENTIAL_WORDS, regex, urls};

/// Connection strings and headers have these names for a credential, besides those of configs.
const OTHER_WORDS: [&str; 5] = ["authorization", "key", "passwd", "pwd", "token"];

/// The syntaxes of Kafka's configs that resemble a credential.
static HARMLESS: LazyLock<Regex> = LazyLock::new(|| {
    // A principal's name may have `//`, as a SPIFFE ID does, but then no login or query.
    let name = r"(?:[^;@?]*|(?:/?[^;/])*/?)";
    let syntaxes = [
        // Voters: 1@c1:9093,2@c2:9093
        r"(?:\d+@[^\s,@]+:\d+(?::[\w-]{22})?[\s,\]]*)+",
        // Rules that map principals: RULE:[1:$1@$0](.*),DEFAULT
        r"(?:DEFAULT[\s,]*)?RULE:.*",
        // Principals: User:kafka/host@REALM;Group:CN=admins
        &format!(r"(?:User|Group):[^\s;]{name}(?:;\s*\w+:{name})*;?"),
        // Nothing but the variables of config providers: ${ssm::/kafka/url?ttl=300000}
        // A URL or a login in one is a default value: ${URL:https://user:password@host}
        r"(?:\$\{(?:/?[^}@/])*/?\}[\s,]*)+",
        // Paths: /opt/kafka@3/data:/opt/plugins
        r"(?:(?:file:|\.\.?)?/|[A-Za-z]:[\\/])(?:[^:=?]|:/[^/])*",
    ];
    regex(&format!(r"^[\s\[]*(?:{})$", syntaxes.join("|")))
});

/// The forms of a credential. The group of each is one byte of the secret.
static FORMS: LazyLock<[Regex; 4]> = LazyLock::new(|| {
    let words = Vec::from_iter(credential_words()).join("|");
    let user_information = r"[:/].*?(.)@";
    // A token in place of a login. Nothing tells it from the name in a mail address.
    let token = r"([[:graph:]])@[[:graph:]]";
    let parameter = r"(?:[?&#]|;\s*)[\w.%-]+=([^\s&;])";
    let assignment = &format!(r#"(?i:{words})(?:[^=,/]*=|[\w.-]*(?:["']\s*:|:\s))\s*(.?)"#);
    [user_information, token, parameter, assignment].map(regex)
});

/// The secret parts of the URLs in `value`, or all of it if it has a credential in another form, such as
/// `user/password@host`.
pub(crate) fn secret_ranges(value: &[u8]) -> Vec<Range<usize>> {
    if !has_sign(value) || is_harmless(value) {
        return Vec::new();
    }
    let in_urls = urls::secret_ranges(value);
    let is_in_url = |at: usize| {
        let next = in_urls.get(in_urls.partition_point(|range| range.end <= at));
        next.is_some_and(|range| range.contains(&at))
    };
    let matches = FORMS.iter().flat_map(|form| form.captures_iter(value));
    let has_other_form = matches.filter_map(|it| it.get(1)).any(|it| !is_in_url(it.start()));
    // White space ends a URL, but not a password: `;password=two words`.
    let may_have_more = match in_urls.first().and_then(|first| value.get(first.start..)) {
        Some(rest) => rest.trim_ascii_end().iter().any(|&byte| byte <= b' '),
        None => urls::may_have_credentials(value),
    };
    if has_other_form || may_have_more {
        return Vec::from_iter(std::iter::once(0..value.len()));
    }
    in_urls
}

/// Spares most values the compiling of the patterns.
fn has_sign(value: &[u8]) -> bool {
    let lowercase = String::from_utf8_lossy(value).to_lowercase();
    lowercase.contains(['@', '=', '?']) || credential_words().any(|word| lowercase.contains(word))
}

fn credential_words() -> impl Iterator<Item = &'static str> {
    CREDENTIAL_WORDS.into_iter().chain(OTHER_WORDS)
}

pub(super) fn is_harmless(value: &[u8]) -> bool {
    HARMLESS.is_match(value)
}

pub(crate) fn has_credential(value: &[u8]) -> bool {
    !secret_ranges(value).is_empty()
}
