//! Reads records for the records view: scans for them, sorts them, formats single rows, and searches them.

mod index;
mod reader;
mod row;
mod scan;
mod sort;

pub(crate) use index::{RecordId, RecordIndex};
pub(crate) use reader::{RecordReader, SharedHistory};
pub(crate) use row::{MAX_COMPARED_BYTES, RecordLocation, RecordRow};
pub(crate) use scan::{RecordSelection, ScanPart, ScanState, scan};
pub(crate) use sort::{RecordColumn, RecordSort};
