//! One decoded message: its object tree, diagnosis, edits, redacted copy and differences from another.
//! Events enter, and a tree leaves.

pub mod annotate;
#[cfg(feature = "application")]
pub mod compare;
#[cfg(feature = "application")]
pub(crate) mod edit;
#[cfg(feature = "captures")]
pub(crate) mod redact;
pub mod tree;
