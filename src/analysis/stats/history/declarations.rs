//! What peers declared about their own limits.

use super::History;

pub(crate) struct Declarations;

impl Declarations {
    pub(super) fn of(_: &History<'_>) -> Declarations {
        Declarations
    }
}
