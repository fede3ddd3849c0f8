//! Finds the secrets that Kafka quotes when it rejects a config. It recognises them by the words around
//! them, because a capture or a paste may lack the request.

use std::ops::Range;

use memchr::memmem;

/// A shorter value, such as `true` or `3`, would hide ordinary words of the message.
pub(crate) const MIN_QUOTE_LEN: usize = 6;

/// The words around the value in a `ConfigException`. The config's name follows them.
const BEFORE_VALUE: &str = "Invalid value ";
const AFTER_VALUE: &str = " for configuration ";

/// How Kafka prints a value of the type `PASSWORD`.
const HIDDEN_BY_KAFKA: &[u8] = b"[hidden]";

/// The words around a token that `JaasConfig` cannot parse, such as a part of an unquoted password.
const BEFORE_JAAS_TOKEN: [&str; 2] = ["not specified for key '", "control flag '"];
const AFTER_JAAS_TOKEN: &str = "' in JAAS config";

/// The tokens of JAAS configs that `text` quotes, and the values of the configs whose name `is_secret`.
pub(crate) fn secret_ranges(text: &[u8], is_secret: fn(&[u8]) -> bool) -> Vec<Range<usize>> {
    let is_secret_value = |value: &Range<usize>| {
        let name = text.get(value.end + AFTER_VALUE.len()..).and_then(leading_name);
        name.is_some_and(is_secret) && text.get(value.clone()) != Some(HIDDEN_BY_KAFKA)
    };
    let values = between(text, BEFORE_VALUE, AFTER_VALUE).filter(is_secret_value);
    let tokens = BEFORE_JAAS_TOKEN.map(|before| between(text, before, AFTER_JAAS_TOKEN));
    let quotes = values.chain(tokens.into_iter().flatten());
    quotes.filter(|quote| quote.len() >= MIN_QUOTE_LEN).collect()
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

/// The config name that starts `text`. `None` for a sentence, which Kafka puts there when the value is
/// a cause: `Invalid value CAUSE for configuration Invalid dynamic configuration`.
fn leading_name(text: &[u8]) -> Option<&[u8]> {
    let is_in_name = |byte: &&u8| byte.is_ascii_alphanumeric() || b"._-".contains(byte);
    let (word, rest) = text.split_at_checked(text.iter().take_while(is_in_name).count())?;
    let name = word.strip_suffix(b".").unwrap_or(word);
    // The outer text continues directly after a cause that has no reason.
    let is_sentence = rest.starts_with(b" ") && !rest.starts_with(AFTER_VALUE.as_bytes());
    if is_sentence { None } else { Some(name) }
}
