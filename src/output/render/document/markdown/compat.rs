//! Names from release 0.1.0 that have since been moved or renamed.

pub use super::{MAX_ISSUE_CHARS as ISSUE, message as sheet};
