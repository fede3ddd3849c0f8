//! Names from release 0.1.0 that have since been moved or renamed.

pub use crate::annotate::{Annotated as Reread, Interpretation as Reading, annotate as reread};
pub use crate::log_segment::{Batch, Ending, Segment};
pub use crate::paste::{
    Fit, Unpacked, capture_in, fit, is_log, is_request, is_token, message_problem, owed, pieces,
    prepare, split, tree_problem, unpack,
};
