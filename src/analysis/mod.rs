//! Questions about exchanges and records: their fields, filters, statistics and findings.
//! An indexed input enters, and typed results leave.

#[cfg(feature = "application")]
pub(crate) mod check;
#[cfg(feature = "application")]
pub(crate) mod comparison;
#[cfg(feature = "captures")]
pub(crate) mod history;
pub mod model;
#[cfg(feature = "captures")]
pub mod query;
#[cfg(feature = "captures")]
pub(crate) mod stats;
#[cfg(feature = "captures")]
pub(crate) mod trouble;
