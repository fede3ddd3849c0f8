//! Lets a bytes field, whose value is a hex string, be compared with text or bytes literals, by
//! rewriting those literals as hex.
//!
//! Invariant: a string that can match the hex digits themselves is never rewritten.

use cel::{
    IdedExpr,
    common::{
        ast::{CallExpr, Expr, LiteralValue, operators as op},
        types::CelString,
    },
};

use super::{
    limits::MAX_WARNINGS,
    references::{Reference, Scopes, visit},
    source_map::SourceMap,
};
use crate::analysis::model::hex;
use crate::analysis::query::error::QueryError;
use crate::protocol::schema::secrets::HIDDEN;
use crate::protocol::schema::{ApiKey, Catalogue, Definition, Direction, Field, Type};

/// Rewrites the literals that `expr` compares with bytes fields. Returns a warning for each string
/// that is read as hex but was probably meant as text.
pub(super) fn rewrite(expr: &mut IdedExpr, source_map: &SourceMap<'_>) -> Vec<QueryError> {
    let mut rewriter = Rewriter { source_map, warnings: Vec::new() };
    visit(expr, &mut |expr, _, scopes| {
        if let Expr::Call(call) = &mut expr.expr {
            rewriter.call(call, scopes);
        }
    });
    rewriter.warnings
}

/// How much of a field's value a literal is compared with.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    Whole,
    Part,
}

struct Rewriter<'r> {
    source_map: &'r SourceMap<'r>,
    warnings: Vec<QueryError>,
}

impl Rewriter<'_> {
    fn call(&mut self, call: &mut CallExpr, scopes: &Scopes) {
        let is_bytes = |expr: &IdedExpr| match scopes.resolve(expr) {
            Some(Reference::Field { path, .. }) => is_bytes_field(&path),
            _ => false,
        };
        let target = call.target.as_deref();
        match (call.func_name.as_str(), target, &mut call.args[..]) {
            (op::EQUALS | op::NOT_EQUALS, _, [a, b]) => {
                if is_text_or_bytes(b) && is_bytes(a) {
                    self.literal(b, Extent::Whole);
                } else if is_text_or_bytes(a) && is_bytes(b) {
                    self.literal(a, Extent::Whole);
                }
            }
            (op::IN, _, [field, list]) if is_bytes(field) => {
                if let Expr::List(list) = &mut list.expr {
                    for element in &mut list.elements {
                        self.literal(element, Extent::Whole);
                    }
                }
            }
            ("startsWith" | "endsWith", Some(field), [literal]) if is_bytes(field) => {
                self.literal(literal, Extent::Part);
            }
            ("contains", Some(field), [literal]) if is_bytes(field) => {
                if let Some(digits) = self.literal(literal, Extent::Part) {
                    // The match must start at a byte, not between the two digits of one.
                    literal.expr = string(format!("^(?:..)*{digits}"));
                    call.func_name = "matches".to_owned();
                }
            }
            _ => {}
        }
    }

    /// Replaces a text or bytes literal with its hex digits, and returns them.
    fn literal(&mut self, literal: &mut IdedExpr, extent: Extent) -> Option<String> {
        let digits = match &literal.expr {
            Expr::Literal(LiteralValue::Bytes(bytes)) => hex(bytes.inner()).to_string(),
            Expr::Literal(LiteralValue::String(text)) => {
                let text = text.inner();
                if can_match_as_written(text, extent) {
                    if resembles_text(text) && self.warnings.len() < MAX_WARNINGS {
                        let message = format!(
                            "\"{text}\" is read as hex; to match it as text, write b\"{text}\""
                        );
                        self.warnings.push(self.source_map.error(literal, message));
                    }
                    return None;
                }
                hex(text.as_bytes()).to_string()
            }
            _ => return None,
        };
        literal.expr = string(digits.clone());
        Some(digits)
    }
}

fn string(text: String) -> Expr {
    Expr::Literal(LiteralValue::String(CelString::from(text)))
}

fn is_text_or_bytes(expr: &IdedExpr) -> bool {
    matches!(expr.expr, Expr::Literal(LiteralValue::String(_) | LiteralValue::Bytes(_)))
}

/// Whether the JSON value of a bytes field can be, or contain, `text`.
fn can_match_as_written(text: &str, extent: Extent) -> bool {
    let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    let has_valid_len = extent == Extent::Part || text.len().is_multiple_of(2);
    text == HIDDEN || (has_valid_len && text.bytes().all(is_digit))
}

/// Whether a string that is valid hex was probably meant as text, such as a decimal id. This is
/// false for padded integers, and for hex-encoded ASCII with a letter among its digits.
fn resembles_text(digits: &str) -> bool {
    let is_printable = |pair: &[u8]| matches!(pair, [b'2'..=b'7', _]);
    let is_encoded_ascii = digits.as_bytes().chunks(2).all(is_printable)
        && digits.bytes().any(|digit| digit.is_ascii_alphabetic());
    !(digits.is_empty() || digits == HIDDEN || digits.starts_with("00") || is_encoded_ascii)
}

/// Whether the field at `path` is bytes in some message, and a string in none.
fn is_bytes_field(path: &[String]) -> bool {
    let path: Vec<&str> = path.iter().map(String::as_str).collect();
    if let [.., "records", "key" | "value"] | [.., "headers", "value"] = path[..] {
        return true;
    }
    let catalogue = Catalogue::current();
    let types: Vec<&Type> = ApiKey::all()
        .flat_map(|api| [Direction::Request, Direction::Response].map(|to| catalogue.api(api, to)))
        .flatten()
        .filter_map(|definition| type_at(definition, &definition.fields, &path))
        .collect();
    types.iter().any(|ty| matches!(ty, Type::Bytes))
        && !types.iter().any(|ty| matches!(ty, Type::String | Type::Uuid))
}

fn type_at<'d>(definition: &'d Definition, fields: &'d [Field], path: &[&str]) -> Option<&'d Type> {
    let (name, rest) = path.split_first()?;
    let ty = match &fields.iter().find(|field| field.name == *name)?.ty {
        Type::Array(element) => &**element,
        ty => ty,
    };
    match (ty, rest) {
        (_, []) => Some(ty),
        (Type::Struct(name), _) => type_at(definition, definition.struct_fields(name)?, rest),
        _ => None,
    }
}
