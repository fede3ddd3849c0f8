//! Names from release 0.1.0 that have since been renamed.

use super::{FieldPlan, Plan, StructPlan};

pub use super::{
    ContextField as Tells, FieldContent as Inside, ReleaseDefinition as Released,
    load_release as release,
};

impl Plan {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `accepts_prefix`")]
    pub fn begins(&self, prefix: &[u8], n_missing: usize) -> bool {
        self.accepts_prefix(prefix, n_missing)
    }
}

impl StructPlan {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `count_leading_fields`")]
    pub fn short(&self, bytes: &[u8]) -> Option<usize> {
        self.count_leading_fields(bytes)
    }
}

impl FieldPlan {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `is_zero_sized`")]
    pub fn takes_nothing(&self) -> bool {
        self.is_zero_sized()
    }
}
