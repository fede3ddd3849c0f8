//! Questions about exchanges and records: their fields, filters, statistics and findings.
//! An indexed input enters, and typed results leave.

pub mod check;
pub(crate) mod history;
pub(crate) mod model;
pub mod query;
pub mod stats;
pub(crate) mod trouble;
