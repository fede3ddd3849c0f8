//! Questions about exchanges and records: their fields, filters, statistics and findings.
//! An indexed input enters, and typed results leave.

pub(crate) mod check;
pub(crate) mod comparison;
pub(crate) mod history;
pub mod model;
pub mod query;
pub(crate) mod stats;
pub(crate) mod trouble;
