//! Reads the files that a broker keeps beside a log segment: its offset, time and transaction
//! indexes, and producer snapshots. Each is a sequence of fixed-size entries.

mod file;
mod layout;
mod name;
mod to_tree;
mod validate;

pub(crate) use file::IndexFile;
pub(crate) use layout::{Field, IndexKind};
pub(crate) use name::IndexName;
pub(crate) use to_tree::to_tree;
pub(crate) use validate::{entry_problems, file_problems};
