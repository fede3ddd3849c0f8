//! Names from release 0.1.0 that have since been renamed.

pub use super::{ClientUsage as User, RemovedVersions as Removed};
