//! Lets a bytes field, whose value is a hex string, be compared with text or bytes literals, by
//! rewriting those literals as hex.
//!
//! Invariant: a string that can match the hex digits themselves still does, and it matches the digits
//! of its text too.

use cel::{
    IdedExpr,
    common::{
        ast::{CallExpr, Expr, ListExpr, LiteralValue, operators as op},
        types::CelString,
    },
};

use super::references::{Reference, Scopes, visit};
use crate::analysis::model::hex;
use crate::protocol::schema::secrets::HIDDEN;
use crate::protocol::schema::{ApiKey, Catalogue, Definition, Direction, Field, Type};

/// Rewrites the literals that `expr` compares with bytes fields.
pub(super) fn rewrite(expr: &mut IdedExpr) {
    visit(expr, &mut |expr, _, scopes| {
        if let Expr::Call(call) = &mut expr.expr {
            rewrite_call(call, expr.id, scopes);
        }
    });
}

/// How much of a field's value a literal is compared with.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    Whole,
    Part,
}

/// The hex digits that a literal stands for.
enum Digits {
    /// The string itself.
    Written,
    /// The digits of the literal's bytes.
    Encoded(String),
    Either {
        written: String,
        encoded: String,
    },
}

fn rewrite_call(call: &mut CallExpr, id: u64, scopes: &Scopes) {
    let is_bytes = |expr: &IdedExpr| match scopes.resolve(expr) {
        Some(Reference::Field { path, .. }) => is_bytes_field(&path),
        _ => false,
    };
    match (call.func_name.as_str(), call.target.as_deref(), &mut call.args[..]) {
        (op::EQUALS | op::NOT_EQUALS, _, [a, b]) => {
            let (field, literal) = if is_text_or_bytes(a) { (b, a) } else { (a, b) };
            match Digits::of(literal, Extent::Whole) {
                Some(Digits::Encoded(digits)) if is_bytes(field) => literal.expr = string(digits),
                Some(Digits::Either { .. }) if is_bytes(field) => {
                    let list = Expr::List(ListExpr::new(vec![literal.clone()]));
                    let args = vec![field.clone(), IdedExpr { id, expr: list }];
                    let membership = CallExpr { func_name: op::IN.to_owned(), target: None, args };
                    if call.func_name == op::EQUALS {
                        *call = membership;
                        rewrite_call(call, id, scopes);
                    } else {
                        // The operand is visited, and so rewritten, next.
                        call.func_name = op::LOGICAL_NOT.to_owned();
                        call.args = vec![IdedExpr { id, expr: Expr::Call(membership) }];
                    }
                }
                _ => {}
            }
        }
        (op::IN, _, [field, list]) if is_bytes(field) => {
            if let Expr::List(list) = &mut list.expr {
                rewrite_elements(&mut list.elements);
            }
        }
        (name @ ("startsWith" | "endsWith" | "contains"), Some(field), [literal])
            if is_bytes(field) =>
        {
            // Text starts at a byte, not between the two digits of one.
            let pattern = match (Digits::of(literal, Extent::Part), name) {
                (Some(Digits::Written) | None, _) => return,
                (Some(Digits::Encoded(digits)), "contains") => format!("^(?:..)*{digits}"),
                (Some(Digits::Encoded(digits)), _) => {
                    literal.expr = string(digits);
                    return;
                }
                (Some(Digits::Either { written, encoded }), _) => match name {
                    "startsWith" => format!("^(?:{written}|{encoded})"),
                    "endsWith" => format!("(?:{written}|{encoded})$"),
                    _ => format!("{written}|^(?:..)*{encoded}"),
                },
            };
            literal.expr = string(pattern);
            call.func_name = "matches".to_owned();
        }
        _ => {}
    }
}

fn rewrite_elements(elements: &mut Vec<IdedExpr>) {
    let mut added = Vec::new();
    for element in elements.iter_mut() {
        match Digits::of(element, Extent::Whole) {
            Some(Digits::Encoded(digits)) => element.expr = string(digits),
            Some(Digits::Either { encoded, .. }) => {
                added.push(IdedExpr { id: element.id, expr: string(encoded) });
            }
            Some(Digits::Written) | None => {}
        }
    }
    elements.extend(added);
}

impl Digits {
    /// `None` unless `literal` is a string or bytes.
    fn of(literal: &IdedExpr, extent: Extent) -> Option<Digits> {
        let text = match &literal.expr {
            Expr::Literal(LiteralValue::String(text)) => text.inner(),
            Expr::Literal(LiteralValue::Bytes(bytes)) => {
                return Some(Digits::Encoded(hex(bytes.inner()).to_string()));
            }
            _ => return None,
        };
        let encoded = hex(text.as_bytes()).to_string();
        Some(if text.is_empty() || text == HIDDEN {
            Digits::Written
        } else if is_hex(text, extent) {
            Digits::Either { written: text.to_owned(), encoded }
        } else {
            Digits::Encoded(encoded)
        })
    }
}

fn string(text: String) -> Expr {
    Expr::Literal(LiteralValue::String(CelString::from(text)))
}

fn is_text_or_bytes(expr: &IdedExpr) -> bool {
    matches!(expr.expr, Expr::Literal(LiteralValue::String(_) | LiteralValue::Bytes(_)))
}

/// Whether the hex digits of a bytes field can be, or contain, `text`.
fn is_hex(text: &str, extent: Extent) -> bool {
    let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    let has_valid_len = extent == Extent::Part || text.len().is_multiple_of(2);
    has_valid_len && text.bytes().all(is_digit)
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
