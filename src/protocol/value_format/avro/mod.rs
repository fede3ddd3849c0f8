//! Avro's binary encoding.

mod decimal;
mod fingerprint;
mod lazy;
mod parser;
mod plan;
mod walker;

pub(super) use decimal::digits as decimal_digits;
pub(super) use lazy::LazyAvro;
pub(super) use plan::AvroSchema;
pub(super) use walker::walk;
