//! Which member of a group is responsible for each partition over time.

use super::History;

pub(crate) struct Ownership;

impl Ownership {
    pub(super) fn of(_: &History<'_>) -> Ownership {
        Ownership
    }
}
