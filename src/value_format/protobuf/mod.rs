//! The Protobuf wire format, with or without a schema.

mod built_in;
mod imports;
mod plan;
mod walker;

pub(super) use imports::Imports;
pub(super) use plan::{Message, ProtoSchema, Selector};
pub(crate) use walker::is_plausible;
pub(super) use walker::walk;
