//! The labels of the lines under the headline of an incident or finding.

/// What a line of detail gives. The order is that of usefulness.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DetailLabel {
    Fix,
    When,
    Symptom,
    Evidence,
}

impl DetailLabel {
    pub(crate) fn name(self) -> &'static str {
        match self {
            DetailLabel::Fix => "fix",
            DetailLabel::When => "when",
            DetailLabel::Symptom => "symptom",
            DetailLabel::Evidence => "evidence",
        }
    }
}
