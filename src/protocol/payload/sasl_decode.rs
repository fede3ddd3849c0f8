//! Decodes SASL tokens into events.
//!
//! Credentials (passwords, proofs, bearer tokens and Kerberos tickets) get [`Role::Secret`], which
//! outputs hide.

use super::sasl::{KERBEROS, Token, der_length, gs2_header};
use crate::protocol::event::{
    Code, FieldRef, Meaning, Node, Prefix, Role, Section, Severity, Shape, Sink, Value, Walker,
};
use crate::protocol::wire::{Cursor, Span};

/// The description of one field of a token.
#[derive(Clone, Copy)]
struct TokenField {
    name: &'static str,
    role: Role,
    about: &'static str,
}

const fn plain(name: &'static str, about: &'static str) -> TokenField {
    let role = Role::Plain;
    TokenField { name, role, about }
}

const fn secret(name: &'static str, about: &'static str) -> TokenField {
    let role = Role::Secret;
    TokenField { name, role, about }
}

const AUTHZID: TokenField =
    plain("authzid", "identity to act as; empty for the authenticated user");
const TOKEN_ID: TokenField = secret("user", "id of the delegation token");
const FLAG: TokenField = plain(
    "channel_binding_flag",
    "n: the client does not support channel binding; y: it does, but is not using it",
);

impl Token {
    /// Decodes the entire window as a token of this kind.
    pub fn read<S: Sink>(self, walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
        match self {
            Token::Plain => user_and_password(walker, cursor),
            Token::ScramClientFirst => {
                header(walker, cursor);
                attributes(walker, cursor);
            }
            Token::ScramServerFirst | Token::ScramClientFinal | Token::ScramServerFinal => {
                attributes(walker, cursor);
            }
            Token::Oauthbearer => {
                header(walker, cursor);
                pairs(walker, cursor);
            }
            Token::OauthbearerError => {
                let error = plain("error", "why the token was rejected, as JSON (RFC 7628)");
                let len = cursor.left();
                text(walker, error, len, cursor);
            }
            Token::Gssapi => gssapi(walker, cursor),
            Token::GssapiWrap => wrap(walker, cursor),
        }
    }
}

fn user_and_password<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    for field in [AUTHZID, plain("authcid", "name of the authenticating user")] {
        text(walker, field, up_to(0, cursor), cursor);
        delimiter(walker, "separator", 1, cursor);
    }
    let password = secret("password", "password of the user");
    text(walker, password, cursor.left(), cursor);
}

/// `n,[a=authzid],`
fn header<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    let found = std::str::from_utf8(cursor.rest()).ok().and_then(gs2_header);
    let Some((flag, authzid, _)) = found else {
        return;
    };
    text(walker, FLAG, flag.len(), cursor);
    delimiter(walker, "separator", 1, cursor);
    if let Some(name) = authzid.strip_prefix("a=") {
        delimiter(walker, "attribute", 2, cursor);
        let field = if uses_delegation_token(cursor.rest()) {
            secret(AUTHZID.name, AUTHZID.about)
        } else {
            AUTHZID
        };
        text(walker, field, name.len(), cursor);
    }
    delimiter(walker, "separator", 1, cursor);
}

/// Decodes comma-separated `letter=value` attributes.
fn attributes<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    let mut n_extensions = 0;
    while cursor.left() > 0 {
        let len = up_to(b',', cursor);
        let field = match cursor.rest() {
            rest @ [b'n', b'=', ..] if uses_delegation_token(rest) => Some(TOKEN_ID),
            &[letter, b'=', ..] => attribute(letter),
            _ => None,
        };
        match field {
            Some(field) if len >= 2 => {
                delimiter(walker, "attribute", 2, cursor);
                text(walker, field, len - 2, cursor);
            }
            _ => extension(walker, &mut n_extensions, len, cursor),
        }
        delimiter(walker, "separator", 1, cursor);
    }
}

/// Whether a SCRAM token has the extension that makes its user name a token id (KIP-48).
fn uses_delegation_token(attributes: &[u8]) -> bool {
    let mut attributes = attributes.split(|&byte| byte == b',');
    attributes.any(|attribute| attribute.eq_ignore_ascii_case(b"tokenauth=true"))
}

fn attribute(letter: u8) -> Option<TokenField> {
    Some(match letter {
        b'a' => AUTHZID,
        b'n' => {
            plain("user", "name of the authenticating user; =2C is a comma, =3D an equals sign")
        }
        b'r' => plain("nonce", "random string from the client, followed by the server's"),
        b's' => plain("salt", "salt of the password, base64"),
        b'i' => plain("iterations", "number of password hash iterations"),
        b'c' => plain("channel_binding", "header of the first token, base64"),
        b'p' => secret("proof", "proves that the client knows the password, base64"),
        b'v' => secret("signature", "proves that the server knows the password, base64"),
        b'e' => plain("error", "why the server rejected the authentication"),
        _ => return None,
    })
}

/// `0x01 key=value 0x01 ... 0x01`
fn pairs<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    if !cursor.rest().ends_with(&[1, 1]) {
        let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
        let message = "the token does not end with two 0x01 bytes (RFC 7628)".to_owned();
        let code = Code::Embedded;
        walker.problem(Severity::Warning, code, FieldRef::Here, span, message);
    }
    delimiter(walker, "separator", 1, cursor);
    let mut n_extensions = 0;
    while cursor.left() > 0 {
        let len = up_to(1, cursor);
        if cursor.rest().starts_with(b"auth=") {
            delimiter(walker, "key", "auth=".len(), cursor);
            let value = len - "auth=".len();
            let scheme = up_to(b' ', cursor);
            let is_bearer = cursor
                .rest()
                .get(..scheme)
                .is_some_and(|name| name.eq_ignore_ascii_case(b"Bearer"));
            if is_bearer && scheme < value {
                let field = plain("scheme", "authorization scheme: Bearer");
                text(walker, field, scheme, cursor);
                delimiter(walker, "separator", 1, cursor);
                let token = secret("token", "the client's bearer token");
                text(walker, token, value - scheme - 1, cursor);
            } else {
                text(walker, secret("token", ""), value, cursor);
            }
        } else if len > 0 {
            extension(walker, &mut n_extensions, len, cursor);
        }
        delimiter(walker, "separator", 1, cursor);
    }
}

fn extension<S: Sink>(
    walker: &mut Walker<'_, S>,
    n_extensions: &mut u32,
    len: usize,
    cursor: &mut Cursor<'_>,
) {
    // A misplaced separator turns the rest of a token into an extension.
    let is_well_formed = (1..len.saturating_sub(1)).contains(&up_to(b'=', cursor))
        && cursor.rest().iter().take_while(|&&byte| byte != b'=').all(u8::is_ascii_alphabetic);
    let field = if is_well_formed { plain } else { secret };
    let field = field("extensions", "an extension, as name=value");
    let node = Node { index: Some(*n_extensions), ..node(field, "string") };
    *n_extensions += 1;
    let from = cursor.at();
    if let Ok(content) = cursor.take(len) {
        let value = Value::String(content, Prefix::None);
        walker.value(&node, value, cursor.since(from));
    }
}

/// Decodes `0x60`, a length, the mechanism OID and the mechanism's token (RFC 2743 section 3.1).
fn gssapi<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    const SPNEGO: &[u8] = &[0x2b, 0x06, 0x01, 0x05, 0x05, 0x02];
    delimiter(walker, "tag", 1, cursor);
    let length = der_length(cursor.rest()).map_or(0, |(_, taken)| taken);
    delimiter(walker, "length", length, cursor);
    let oid = cursor.rest().get(1..).and_then(der_length);
    let Some((len, taken)) = oid.filter(|&(len, taken)| 1 + taken + len <= cursor.left()) else {
        return;
    };
    let mechanism = cursor.rest().get(1 + taken..1 + taken + len).unwrap_or_default();
    let about = match mechanism {
        KERBEROS => "object id of the mechanism: Kerberos 5",
        SPNEGO => "object id of the mechanism: SPNEGO",
        _ => "object id of the mechanism",
    };
    delimiter(walker, "oid_tag", 1 + taken, cursor);
    bytes(walker, plain("mechanism", about), len, cursor);
    if mechanism == KERBEROS {
        token_id(walker, cursor);
    }
    let token = secret("token", "mechanism-specific data, opaque to all but the two peers");
    bytes(walker, token, cursor.left(), cursor);
}

/// A wrap token of Kerberos (RFC 4121 section 4.2.6.2).
fn wrap<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    token_id(walker, cursor);
    let flags = "1: sent by the server, 2: encrypted, 4: with a key of the server";
    bytes(walker, plain("flags", flags), 1, cursor);
    delimiter(walker, "filler", 1, cursor);
    for (name, about) in [
        ("extra_count", "length of the padding or checksum"),
        ("right_rotation", "bytes by which the content is rotated"),
    ] {
        let from = cursor.at();
        if let Ok(number) = cursor.u16() {
            let node = node(plain(name, about), "uint16");
            walker.value(&node, Value::Uint16(number), cursor.since(from));
        }
    }
    let from = cursor.at();
    if let Ok(number) = cursor.i64() {
        let node = node(plain("sequence", "sequence number of the token"), "int64");
        walker.value(&node, Value::Int64(number), cursor.since(from));
    }
    let content = plain("content", "security layer negotiation, or application data");
    bytes(walker, content, cursor.left(), cursor);
}

fn token_id<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    let from = cursor.at();
    let Ok(id) = cursor.u16() else {
        return;
    };
    let about = match id {
        0x0100 => "token type: AP-REQ, the client's ticket",
        0x0200 => "token type: AP-REP, the server's reply",
        0x0300 => "token type: an error",
        0x0404 => "token type: a checksum",
        0x0504 => "token type: wrapped content",
        _ => "token type",
    };
    let node = node(plain("token_id", about), "uint16");
    walker.value(&node, Value::Uint16(id), cursor.since(from));
}

/// The number of bytes before the next `end`, or to the end of the window.
fn up_to(end: u8, cursor: &Cursor<'_>) -> usize {
    memchr::memchr(end, cursor.rest()).unwrap_or(cursor.left())
}

fn text<S: Sink>(
    walker: &mut Walker<'_, S>,
    field: TokenField,
    len: usize,
    cursor: &mut Cursor<'_>,
) {
    let from = cursor.at();
    if let Ok(content) = cursor.take(len) {
        let value = Value::String(content, Prefix::None);
        walker.value(&node(field, "string"), value, cursor.since(from));
    }
}

fn bytes<S: Sink>(
    walker: &mut Walker<'_, S>,
    field: TokenField,
    len: usize,
    cursor: &mut Cursor<'_>,
) {
    let from = cursor.at();
    if let Ok(content) = cursor.take(len) {
        let value = Value::Bytes(content, Prefix::None);
        walker.value(&node(field, "bytes"), value, cursor.since(from));
    }
}

/// Emits a delimiter or other framing bytes, if they are present.
fn delimiter<S: Sink>(
    walker: &mut Walker<'_, S>,
    name: &'static str,
    len: usize,
    cursor: &mut Cursor<'_>,
) {
    let from = cursor.at();
    match cursor.take(len) {
        Ok(content) if len > 0 => {
            let value = Value::Bytes(content, Prefix::None);
            let (role, section) = (Role::Encoding, Section::Request);
            walker.encoding(name, "bytes", role, section, value, cursor.since(from));
        }
        _ => {}
    }
}

fn node(field: TokenField, ty: &'static str) -> Node {
    Node {
        name: field.name,
        index: None,
        shape: Shape::Leaf { ty },
        role: field.role,
        meaning: Meaning::Plain,
        section: Section::Request,
        about: field.about,
    }
}
