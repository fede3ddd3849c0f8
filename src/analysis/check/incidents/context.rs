//! Adds to an incident what the history says about its circumstances.

use super::{incident::Incident, phrases::duration, traffic::Traffic};
use crate::analysis::history::Subject;

impl Incident {
    /// Appends what last changed for `subjects` before the harm began at `onset`, as a fact and not
    /// as its cause.
    pub(super) fn after_last_change(
        mut self,
        traffic: &Traffic<'_>,
        subjects: &[Subject],
        onset: i64,
    ) -> Incident {
        if let Some(change) = traffic.history.changes().last_before(subjects, onset) {
            self.summary += &format!(
                ". The last change, {} before it began: {change} (exchange {})",
                duration(onset.saturating_sub(change.time)),
                change.n,
            );
        }
        self
    }

    /// Says so if the name of one of its topics is inferred.
    pub(super) fn mark_inferred_names(&mut self, traffic: &Traffic<'_>) {
        let offsets = traffic.history.offsets();
        for inferred in &offsets.inferred {
            let name = offsets.topic(inferred.topic).name;
            if self.scope.topics.contains(&*name) {
                let id = &inferred.id;
                self.summary += &format!(" (topic id {id} is inferred to be {name})");
            }
        }
    }
}
