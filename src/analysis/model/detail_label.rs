//! The labels of the lines under the headline of an incident or finding.

/// The label of a line under a finding's headline. The most useful lines come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DetailLabel {
    What,
    Who,
    Context,
    Fix,
    When,
    Symptom,
    Evidence,
}

impl DetailLabel {
    pub(crate) fn name(self) -> &'static str {
        match self {
            DetailLabel::What => "what",
            DetailLabel::Who => "who",
            DetailLabel::Context => "context",
            DetailLabel::Fix => "fix",
            DetailLabel::When => "when",
            DetailLabel::Symptom => "symptom",
            DetailLabel::Evidence => "evidence",
        }
    }
}
