//! Finds conditions that no exchange or record can meet.
//!
//! Most are only warnings: new Kafka releases add error codes, the `error` column is composed of
//! several terms, and a field missing from one API may exist in another.

use std::collections::HashSet;

use cel::{
    IdedExpr,
    common::ast::{Expr, LiteralValue, operators as op},
};

use crate::analysis::model::ERROR_WORDS;
use crate::analysis::query::{
    error::{Message, suggestion},
    types::Ty,
};
use crate::protocol::explain::{ErrorCode, UNKNOWN_ERROR};
use crate::protocol::schema::ApiKey;
use crate::source::record_scan::{Flow, Mark, Outcome};
use crate::source::session::{Kind, Status};

/// The error for comparing `variable`, which has a closed set of values, with any other `text`.
pub(super) fn impossible_value(variable: &str, text: &str) -> Option<Message> {
    let (noun, names): (_, Vec<&str>) = match variable {
        "api" => ("API", ApiKey::all().filter_map(ApiKey::name).collect()),
        "kind" => ("exchange kind", Kind::ALL.map(Kind::name).to_vec()),
        "status" => ("status", Status::ALL.map(Status::name).to_vec()),
        "direction" => ("direction", Flow::ALL.map(Flow::name).to_vec()),
        "outcome" => ("outcome", Outcome::ALL.map(Outcome::name).to_vec()),
        "marks" => ("mark", Mark::ALL.map(Mark::name).to_vec()),
        _ => return None,
    };
    if names.contains(&text) {
        return None;
    }
    let hint = suggestion(text, names.iter().copied());
    let mut fault = format!("unknown {noun} {text}");
    if hint.is_empty() && names.len() < 10 {
        fault += &format!("; available: {}", names.join(", "));
    }
    Some(Message { fault, hint })
}

/// Warns if `variable` holds error names and `text` is not one.
pub(super) fn unknown_error_in(variable: &str, text: &str) -> Option<String> {
    match variable {
        "error" => unknown_error_term(text),
        "errors" => unknown_error(text),
        _ => None,
    }
}

/// Warns if `text`, compared with an element of `errors`, is not an error name.
fn unknown_error(text: &str) -> Option<String> {
    let hint = hint_if_unknown(text, &error_names())?;
    Some(format!("unknown error name {text}{hint}"))
}

/// Warns if `text`, compared with `error`, has a term that the column never contains.
fn unknown_error_term(text: &str) -> Option<String> {
    let mut names = error_names();
    names.extend(ERROR_WORDS);
    let mut parts = text.split(", ").filter(|part| !part.is_empty());
    let (part, hint) = parts.find_map(|part| Some((part, hint_if_unknown(part, &names)?)))?;
    Some(format!("the error column never contains {part}{hint}"))
}

/// The error names that an exchange can have, which excludes code 0.
fn error_names() -> Vec<&'static str> {
    let errors = ErrorCode::all().filter(|code| *code != ErrorCode::NONE);
    errors.filter_map(ErrorCode::name).collect()
}

/// A hint (possibly empty) if `text` is not one of `names`, otherwise `None`.
fn hint_if_unknown(text: &str, names: &[&str]) -> Option<String> {
    // Unknown error codes have generated names.
    if names.contains(&text) || text.starts_with(UNKNOWN_ERROR) {
        return None;
    }
    if Some(text) == ErrorCode::NONE.name() {
        return Some("; to match exchanges without errors, use errors.size() == 0".to_owned());
    }
    Some(suggestion(text, names.iter().copied()).to_string())
}

/// Points to the `records` command if `name`, which no exchange has, is a field of a record.
pub(super) fn record_field(name: &str) -> Option<String> {
    let alternative = match name {
        "key" => ", or api_key here",
        "value" | "headers" | "offset" | "partition" => "",
        _ => return None,
    };
    Some(format!("{name} is a field of a record; use `kafscope records --filter`{alternative}"))
}

/// The API to which the conjunction of `parts` restricts exchanges, if any.
pub(super) fn restricted_api(parts: &[IdedExpr]) -> Option<ApiKey> {
    parts.iter().find_map(|part| {
        let Expr::Call(call) = &part.expr else {
            return None;
        };
        match (call.func_name.as_str(), &call.args[..]) {
            (op::LOGICAL_AND, parts) => restricted_api(parts),
            (op::EQUALS, [a, b]) => compared_api(a, b).or_else(|| compared_api(b, a)),
            _ => None,
        }
    })
}

fn compared_api(variable: &IdedExpr, literal: &IdedExpr) -> Option<ApiKey> {
    let (Expr::Ident(name), Expr::Literal(literal)) = (&variable.expr, &literal.expr) else {
        return None;
    };
    match (name.as_str(), literal) {
        ("api", LiteralValue::String(text)) => {
            let text = text.inner();
            ApiKey::all().find(|api| api.name() == Some(text))
        }
        ("api_key", LiteralValue::Int(key)) => i16::try_from(*key.inner()).ok().map(ApiKey),
        _ => None,
    }
}

/// Warns if the messages of `api` have no field `name` at this position.
pub(super) fn field_missing_from_api(api: ApiKey, owner: &Ty, name: &str) -> Option<Message> {
    let mut names = owner.of_api(api)?.select(name).err()?;
    let hint = suggestion(name, names.iter().copied());
    let mut fault = format!("no {api} message has a field {name} here");
    if hint.is_empty() {
        let mut seen = HashSet::new();
        names.retain(|&name| seen.insert(name));
        fault += &format!("; available: {}", names.join(", "));
    }
    Some(Message { fault, hint })
}
