//! Bytes to events and back: Kafka's definitions, its record formats and the decoder and encoder.
//! The bytes of one message enter, and a stream of events for a sink leaves.

pub mod decode;
pub mod encode;
pub mod event;
pub mod explain;
pub mod payload;
pub mod records;
pub(crate) mod rules;
pub mod schema;
pub(crate) mod value_format;
pub mod wire;
