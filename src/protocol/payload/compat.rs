//! Names from release 0.1.0 that have since been renamed.

pub use super::{
    ContentFormat as Reading, MAX_DEPTH as DEPTH, MAX_METRICS_BYTES as UNPACKED,
    MAX_SEARCH_BYTES as SEARCHED, StructurePrefix as Lead, content_format as reading,
    is_otlp_metrics as are_metrics, update_context_from_int8 as number_tells,
    update_context_from_string as text_tells, update_context_from_uuid as uuid_tells,
};
use super::{Structure, StructurePrefix};
use crate::protocol::schema::Plan;

impl Structure {
    #[deprecated(note = "renamed to `complete`")]
    #[doc(hidden)]
    pub fn whole(plan: &'static Plan, lead: StructurePrefix) -> Structure {
        Self::complete(plan, lead)
    }

    #[deprecated(note = "renamed to `is_complete`")]
    #[doc(hidden)]
    pub fn is_whole(&self) -> bool {
        self.is_complete()
    }
}
