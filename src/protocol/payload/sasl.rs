//! Identifies SASL tokens: PLAIN (RFC 4616), SCRAM (RFC 5802), OAUTHBEARER (RFC 7628) and GSSAPI
//! (RFC 2743, RFC 4121).
//!
//! The messages that carry tokens do not name the mechanism, so each is recognised by its syntax.
//! [`sasl_decode`](super::sasl_decode) decodes them.

use serde_json::Value as Json;

/// The kinds of SASL token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Token {
    /// User and password.
    Plain,
    /// User and nonce.
    ScramClientFirst,
    /// Nonce, salt and iterations.
    ScramServerFirst,
    /// The proof that the client knows the password.
    ScramClientFinal,
    /// The server's signature, or an error.
    ScramServerFinal,
    /// A bearer token.
    Oauthbearer,
    /// The reason that a bearer token was rejected.
    OauthbearerError,
    /// The first tokens of a GSSAPI exchange, which name their mechanism.
    Gssapi,
    /// A Kerberos wrap token, which carries the negotiated settings.
    GssapiWrap,
}

/// The object id of Kerberos 5.
pub(super) const KERBEROS: &[u8] = &[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x12, 0x01, 0x02, 0x02];

impl Token {
    /// The tag and length of a GSSAPI token, and those of its mechanism with the object id.
    pub(crate) const MAX_KERBEROS_PREFIX_LEN: usize = 1 + 5 + 2 + KERBEROS.len();

    /// Whether a token of `len` bytes that starts with `prefix` is the first of a Kerberos login.
    pub(crate) fn starts_kerberos(prefix: &[u8], len: usize) -> bool {
        let [0x60, rest @ ..] = prefix else { return false };
        der_length(rest).is_some_and(|(content_len, at)| {
            len == 1 + at + content_len
                && matches!(rest.get(at..), Some([6, 9, id @ ..]) if id.starts_with(KERBEROS))
        })
    }

    /// Identifies the kind of token, if any.
    pub fn of(bytes: &[u8]) -> Option<Token> {
        if bytes.starts_with(&[0x60]) {
            return der_length(bytes.get(1..)?)
                .is_some_and(|(len, at)| {
                    bytes.len() == 1 + at + len && bytes.get(1 + at) == Some(&6)
                })
                .then_some(Token::Gssapi);
        }
        if bytes.starts_with(&[5, 4]) && bytes.get(3) == Some(&0xff) && bytes.len() >= 16 {
            return Some(Token::GssapiWrap);
        }
        if is_plain(bytes) {
            return Some(Token::Plain);
        }
        let text = std::str::from_utf8(bytes).ok()?;
        if is_bearer(text) {
            return Some(Token::Oauthbearer);
        }
        if text.chars().any(char::is_control) {
            return None;
        }
        if text.starts_with('{') {
            let json: Json = serde_json::from_str(text).ok()?;
            // Only the members of RFC 7628 section 3.2.2: other JSON may hold credentials.
            let members = json.as_object().filter(|members| members.contains_key("status"))?;
            let is_defined = |name: &String| {
                ["status", "scope", "openid-configuration"].contains(&name.as_str())
            };
            return members.keys().all(is_defined).then_some(Token::OauthbearerError);
        }
        scram(text)
    }

    /// Whether `bytes` look like a malformed PLAIN, SCRAM or OAUTHBEARER token, or like one of
    /// AWS_MSK_IAM. No Kafka header starts with this much text.
    pub(crate) fn resembles(bytes: &[u8]) -> bool {
        let is_text = bytes.iter().all(|byte| matches!(byte, 0 | 1 | b'\n' | b' '..));
        is_text
            && match bytes {
                [0, user @ ..] => user
                    .first_chunk::<2>()
                    .is_some_and(|start| start.iter().all(u8::is_ascii_graphic)),
                [b'n' | b'y', b',', ..] => true,
                _ => memchr::memmem::find(bytes, b"\"x-amz-").is_some(),
            }
    }

    /// Whether `name` is that of a token kind, ignoring case.
    pub fn is_name(name: &str) -> bool {
        Token::ALL.iter().any(|token| token.name().eq_ignore_ascii_case(name))
    }

    const ALL: [Token; 9] = [
        Token::Plain,
        Token::ScramClientFirst,
        Token::ScramServerFirst,
        Token::ScramClientFinal,
        Token::ScramServerFinal,
        Token::Oauthbearer,
        Token::OauthbearerError,
        Token::Gssapi,
        Token::GssapiWrap,
    ];

    /// The name of the structure in outputs.
    pub fn name(self) -> &'static str {
        match self {
            Token::Plain => "SaslPlain",
            Token::ScramClientFirst => "SaslScramClientFirst",
            Token::ScramServerFirst => "SaslScramServerFirst",
            Token::ScramClientFinal => "SaslScramClientFinal",
            Token::ScramServerFinal => "SaslScramServerFinal",
            Token::Oauthbearer => "SaslOauthbearer",
            Token::OauthbearerError => "SaslOauthbearerError",
            Token::Gssapi => "SaslGssapi",
            Token::GssapiWrap => "SaslGssapiWrap",
        }
    }
}

/// `[authzid] NUL authcid NUL passwd`
fn is_plain(bytes: &[u8]) -> bool {
    let mut parts = bytes.split(|&byte| byte == 0);
    let (Some(authzid), Some(user), Some(password), None) =
        (parts.next(), parts.next(), parts.next(), parts.next())
    else {
        return false;
    };
    // The names are text; the password may be any bytes.
    let is_name =
        |name: &[u8]| std::str::from_utf8(name).is_ok_and(|name| !name.contains(char::is_control));
    !password.is_empty() && is_name(authzid) && is_name(user)
}

/// Splits the GS2 header `n,[a=authzid],` into its flag, its authzid and the remaining text.
pub(super) fn gs2_header(text: &str) -> Option<(&str, &str, &str)> {
    let (flag, rest) = text.split_once(',')?;
    let (authzid, rest) = rest.split_once(',')?;
    let is_flag = matches!(flag, "n" | "y") || flag.starts_with("p=");
    let is_authzid = authzid.is_empty() || authzid.starts_with("a=");
    (is_flag && is_authzid).then_some((flag, authzid, rest))
}

/// Matches a GS2 header followed by `key=value` pairs delimited by 0x01. A missing final 0x01 is
/// tolerated.
fn is_bearer(text: &str) -> bool {
    let Some((_, _, pairs)) = gs2_header(text) else {
        return false;
    };
    pairs.starts_with('\u{1}') && pairs.contains("\u{1}auth=")
}

fn scram(text: &str) -> Option<Token> {
    if let Some((_, _, rest)) = gs2_header(text) {
        return has_attributes(rest, &['n', 'r']).then_some(Token::ScramClientFirst);
    }
    if has_attributes(text, &['r', 's', 'i']) {
        return Some(Token::ScramServerFirst);
    }
    let last = text.rsplit(',').next()?;
    if has_attributes(text, &['c', 'r']) && last.starts_with("p=") {
        return Some(Token::ScramClientFinal);
    }
    (has_attributes(text, &['v']) || has_attributes(text, &['e']))
        .then_some(Token::ScramServerFinal)
}

/// Whether `text` is a list of attributes that starts with the given names.
fn has_attributes(text: &str, letters: &[char]) -> bool {
    let mut parts = text.split(',');
    letters.iter().all(|&letter| {
        parts.next().is_some_and(|part| {
            part.strip_prefix(letter)
                .and_then(|rest| rest.strip_prefix('='))
                .is_some_and(|value| !value.is_empty())
        })
    }) && parts.all(|part| {
        // Extensions, such as that for delegation tokens, have longer names.
        let name = part.split_once('=').map_or("", |(name, _)| name);
        !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphabetic())
    })
}

/// Reads a DER length, and returns its value and encoded size.
pub(super) fn der_length(bytes: &[u8]) -> Option<(usize, usize)> {
    let (&first, rest) = bytes.split_first()?;
    if first < 0x80 {
        return Some((first.into(), 1));
    }
    let n_bytes = usize::from(first & 0x7f);
    if !(1..=4).contains(&n_bytes) {
        return None;
    }
    let length =
        rest.get(..n_bytes)?.iter().fold(0usize, |length, &byte| length << 8 | usize::from(byte));
    Some((length, 1 + n_bytes))
}
