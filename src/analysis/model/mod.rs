//! The values that filters and output formats share: the fields of an exchange, and the JSON form
//! and display text of a decoded message.
//!
//! Both `query` and `render` build on this layer, so a filter sees exactly what `--json` prints.

mod data_text;
mod detail_label;
mod error_notes;
mod escape;
#[cfg(feature = "captures")]
mod exchange;
mod field_context;
mod hex;
mod json;
mod json_item;
mod length_note;
mod node_text;
mod range;
#[cfg(feature = "captures")]
mod record;
mod time;

pub use data_text::Truncation;
pub(crate) use data_text::{MAX_VALUE_CHARS, MAX_WIDE_VALUE_BYTES, is_quoted};
pub(crate) use detail_label::DetailLabel;
pub(crate) use error_notes::{ErrorExplanation, MisreadRegion};
pub use error_notes::{ErrorNote, error_notes};
pub use escape::{escape, escape_str, escape_unquoted, escape_user_input};
pub(crate) use escape::{escape_controls, escape_payload, is_hidden, is_plain};
#[cfg(feature = "captures")]
pub use exchange::{
    DEFAULT_COLUMNS, DecidedBy, ERROR_WORDS, ExchangeField, ExchangeFields, FieldType, FieldValue,
    PROBLEM_MEMBERS, Presence, error_text, exchange_problems,
};
#[cfg(feature = "captures")]
pub(crate) use exchange::{push_error, trouble_words};
pub use hex::hex;
pub(crate) use json::{
    DEFERRED_BATCH, Entry, FieldJson, body_value, data_children, embedded_values,
};
pub use json::{DecodedAs, JsonLine, json_message, json_problems, problem_position};
#[cfg(feature = "application")]
pub(crate) use json::{LineContent, ResponseIdentity};
pub(crate) use json_item::ItemLine;
pub(crate) use length_note::length_note_of;
pub(crate) use node_text::{
    MAX_WHOLE_STRING_BYTES, fault_note, full_meaning, named_value, row_comments, scalar_text,
    stored_node_text, value_label,
};
pub use node_text::{NodeText, Wording, node_text};
pub use range::range;
pub(crate) use range::range_in;
#[cfg(feature = "captures")]
pub(crate) use record::{RecordField, RecordRow, RecordType, RecordValue};
pub use time::date;
pub(crate) use time::timestamp;
