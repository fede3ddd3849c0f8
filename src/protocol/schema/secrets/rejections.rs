//! Finds the credentials that Kafka quotes when it rejects a config, by the words around them. This
//! serves CreateTopics and undecoded bytes, which rarely have a secret and so are not masked whole.

use std::ops::Range;

use memchr::memmem;

use super::{is_credential_config, is_in_name};

/// The words around the value in a `ConfigException`. The config's name follows them.
const BEFORE_VALUE: &str = "Invalid value ";
const AFTER_VALUE: &str = " for configuration ";

/// What Kafka prints for a value of the type `PASSWORD`, and for a missing one.
const PLACEHOLDERS: [&[u8]; 2] = [b"[hidden]", b"null"];

/// The words around a token that `JaasConfig` cannot parse, such as a part of an unquoted password.
const BEFORE_JAAS_TOKEN: [&str; 2] = ["not specified for key '", "control flag '"];
const AFTER_JAAS_TOKEN: &str = "' in JAAS config";

/// The tokens of JAAS configs that `text` quotes, and the values of configs named like a credential.
pub(crate) fn secret_ranges(text: &[u8]) -> Vec<Range<usize>> {
    let is_secret_value = |value: &Range<usize>| {
        let name = leading_name(text.get(value.end + AFTER_VALUE.len()..).unwrap_or_default());
        is_credential_config(name)
            && text.get(value.clone()).is_some_and(|it| !PLACEHOLDERS.contains(&it))
    };
    let values = between(text, BEFORE_VALUE, AFTER_VALUE).filter(is_secret_value);
    let tokens = BEFORE_JAAS_TOKEN.map(|before| between(text, before, AFTER_JAAS_TOKEN));
    let quotes = values.chain(tokens.into_iter().flatten());
    quotes.filter(|quote| !quote.is_empty()).collect()
}

/// The parts of `text` that follow `before` and precede `after`. Of nested ones, only the innermost.
fn between(text: &[u8], before: &str, after: &str) -> impl Iterator<Item = Range<usize>> {
    let mut from = 0;
    memmem::find_iter(text, after).filter_map(move |end| {
        let searched = std::mem::replace(&mut from, end)..end;
        let start = searched.start + memmem::rfind(text.get(searched)?, before.as_bytes())?;
        Some(start + before.len()..end)
    })
}

/// The config name that starts `text`, without the full stop of its sentence.
fn leading_name(text: &[u8]) -> &[u8] {
    let word = text.split(|byte| !is_in_name(byte)).next().unwrap_or_default();
    word.trim_suffix(b".")
}
