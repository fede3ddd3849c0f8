//! The values of `--fail-on`, shared by `check` and `decode`.

use clap::ValueEnum;

use crate::cli::Outcome;
use crate::protocol::event::Severity;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum FailOn {
    Error,
    Warning,
    Note,
    /// Exit with status 0 regardless of findings
    Never,
}

impl FailOn {
    /// The outcome of a command whose most severe finding is `worst`.
    pub(in crate::cli) fn outcome(self, worst: Option<Severity>) -> Outcome {
        let threshold = match self {
            FailOn::Error => Severity::Error,
            FailOn::Warning => Severity::Warning,
            FailOn::Note => Severity::Note,
            FailOn::Never => return Outcome::Success,
        };
        if worst >= Some(threshold) { Outcome::Failure } else { Outcome::Success }
    }
}
