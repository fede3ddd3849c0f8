//! Adds to an incident what the history says about its circumstances.

use foldhash::HashMap;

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
}

/// Adds a remark to each incident about a topic whose name was inferred from a consumer's commits,
/// because no Metadata response names its topic id.
pub(super) fn mark_inferred_names(incidents: &mut [Incident], traffic: &Traffic<'_>) {
    let offsets = traffic.history.offsets();
    let mut ids_by_name: HashMap<_, Vec<_>> = HashMap::default();
    for inferred in &offsets.inferred {
        ids_by_name.entry(offsets.topic(inferred.topic).name).or_default().push(&inferred.id);
    }
    for incident in incidents {
        for name in &incident.scope.topics {
            for id in ids_by_name.get(name.as_str()).into_iter().flatten() {
                incident.summary += &format!(" (topic id {id} is inferred to be {name})");
            }
        }
    }
}
