//! Shows JSON with the digits of its numbers as they were sent. A JSON value holds a double, which
//! would turn `12.50` into `12.5`, and round `1.234567890123456789`.

use serde_json::{Number, Value as Json};

use crate::protocol::value_format::Content;

/// Whether `bytes` may have a number with more digits than a double holds.
pub(super) fn may_be_rounded(bytes: &[u8]) -> bool {
    let mut numbers = bytes.split(|byte| !matches!(byte, b'0'..=b'9' | b'.'));
    numbers.any(|number| number.len() > f64::DIGITS as usize)
}

/// Decoded JSON as a value, or as text if a value would print one of its numbers differently.
pub(super) fn exact(content: Content) -> Json {
    if keeps_digits(&content) { content.into_json() } else { text(content).into() }
}

fn keeps_digits(content: &Content) -> bool {
    match content {
        Content::JsonFloat(value, digits) => {
            Number::from_f64(*value).is_some_and(|number| number.to_string() == *digits)
        }
        Content::Decimal(digits) => {
            let printed = Content::Decimal(digits.clone()).into_json().to_string();
            printed == *digits
        }
        Content::Array(fields) | Content::Object(fields) => {
            fields.iter().all(|field| keeps_digits(&field.content))
        }
        _ => true,
    }
}

fn text(content: Content) -> String {
    match content {
        Content::JsonFloat(_, digits) | Content::Decimal(digits) => digits,
        Content::Array(fields) => {
            let elements = fields.into_iter().map(|field| text(field.content));
            format!("[{}]", Vec::from_iter(elements).join(","))
        }
        Content::Object(fields) => {
            let members = fields
                .into_iter()
                .map(|field| format!("{}:{}", Json::from(field.name), text(field.content)));
            format!("{{{}}}", Vec::from_iter(members).join(","))
        }
        scalar => scalar.into_json().to_string(),
    }
}
