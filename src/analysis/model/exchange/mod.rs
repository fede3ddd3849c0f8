//! The named fields of an exchange, which columns, filters and JSON output all refer to.

mod errors;
mod fields;
mod problems;

pub use errors::{ERROR_WORDS, error_text};
pub(crate) use errors::{push_error, trouble_words};
pub use fields::{
    DEFAULT_COLUMNS, DecidedBy, ExchangeField, ExchangeFields, FieldType, FieldValue,
    PROBLEM_MEMBERS, Presence,
};
pub use problems::exchange_problems;
