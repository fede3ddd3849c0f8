//! Changes one value of a message, and the lengths, sizes and checksums that enclose changed bytes.

mod enclosing;
mod json;
mod nullable;
mod splice;
mod value;
mod wire_form;

pub(crate) use enclosing::enclosing_edits;
pub(crate) use splice::Splice;
pub(crate) use value::{set_value, typed_form};
