//! The fields of a record, as `records` prints them and record filters see them.

mod fields;
mod row;

pub(crate) use fields::{RecordField, RecordType, RecordValue};
pub(crate) use row::RecordRow;
