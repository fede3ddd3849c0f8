//! Tells the syntax of a JAAS config from the parts that may be a credential.

use std::ops::Range;

use memchr::memmem;

const LOGIN_MODULE: &[u8] = b"LoginModule";

/// The control flags, and the options of the login modules for PLAIN, SCRAM, OAUTHBEARER and Kerberos.
/// Any other word may be a part of a password that lacks its quotation marks.
const KEYWORDS: [&str; 16] = [
    "optional",
    "required",
    "requisite",
    "sufficient",
    "clientId",
    "clientSecret",
    "keyTab",
    "password",
    "principal",
    "scope",
    "serviceName",
    "storeKey",
    "tokenauth",
    "useKeyTab",
    "useTicketCache",
    "username",
];

/// Whether the config `name` with this `value` is a JAAS config.
pub(crate) fn is_config(name: &[u8], value: &[u8]) -> bool {
    name.ends_with(b"jaas.config") || memmem::find(value, LOGIN_MODULE).is_some()
}

/// The tokens of `config` other than its class names and keywords, without their quotation marks.
pub(crate) fn private_tokens(config: &[u8]) -> Vec<Range<usize>> {
    let is_separator = |byte: &u8| byte.is_ascii_whitespace() || b"=;\"'".contains(byte);
    let mut tokens = Vec::new();
    let (mut at, mut is_value) = (0, false);
    while let Some(rest @ [first, after @ ..]) = config.get(at..) {
        if let b'"' | b'\'' = first {
            let len = after.iter().take_while(|byte| *byte != first).count();
            tokens.push(at + 1..at + 1 + len);
            (at, is_value) = (at + len + 2, false);
        } else if is_separator(first) {
            (at, is_value) = (at + 1, is_value || *first == b'=');
        } else {
            let word = rest.split(is_separator).next().unwrap_or_default();
            let is_class = word.ends_with(LOGIN_MODULE)
                || at == 0 && word.len() < config.len() && is_class_name(word);
            if is_value || !is_class && !KEYWORDS.iter().any(|it| it.as_bytes() == word) {
                tokens.push(at..at + word.len());
            }
            (at, is_value) = (at + word.len(), false);
        }
    }
    tokens
}

/// Whether `word` is like `com.example.Login`.
fn is_class_name(word: &[u8]) -> bool {
    let mut parts = word.rsplit(|&byte| byte == b'.');
    let is_type = parts.next().and_then(<[u8]>::first).is_some_and(u8::is_ascii_uppercase);
    is_type && parts.next().is_some()
}
