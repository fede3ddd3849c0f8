//! Names from release 0.1.0 that have since been renamed.

pub use super::Gap as Hole;
pub use super::LineColumn as Place;
pub use super::ParseError as Refusal;
pub use super::ParseOutcome as Reading;
pub use super::ParseWarning as Remark;
