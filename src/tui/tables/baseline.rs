//! What the table of changes compares: a marked period, a time or another capture, whichever was chosen last.

use crate::analysis::history::periods::Period;
use crate::tui::source::tables::changes::Baseline;

#[derive(Debug, Default)]
pub(super) struct BaselineChoice {
    /// The filter of the exchanges without the marked period.
    pub(super) filter: String,
    marked: Option<Period>,
    /// What `:diff` has named.
    pub(super) named: Option<Baseline>,
}

impl BaselineChoice {
    pub(super) fn baseline(&self) -> Option<Baseline> {
        self.named.clone().or(self.marked.map(Baseline::Before))
    }

    /// Returns whether the baseline has changed.
    pub(super) fn mark(&mut self, period: Option<Period>) -> bool {
        if std::mem::replace(&mut self.marked, period) == period {
            return false;
        }
        if period.is_some() {
            self.named = None;
        }
        self.named.is_none()
    }
}
