//! What the table of changes compares: a marked period or another capture, whichever was chosen last.

use std::sync::Arc;

use crate::analysis::history::periods::Period;
use crate::tui::source::tables::changes::{Baseline, OtherCapture};

#[derive(Debug, Default)]
pub(super) struct BaselineChoice {
    /// The filter of the exchanges without the marked period.
    pub(super) filter: String,
    marked: Option<Period>,
    capture: Option<Arc<OtherCapture>>,
}

impl BaselineChoice {
    pub(super) fn baseline(&self) -> Option<Baseline> {
        self.capture.clone().map(Baseline::Capture).or(self.marked.map(Baseline::Before))
    }

    /// Returns whether the baseline has changed.
    pub(super) fn mark(&mut self, period: Option<Period>) -> bool {
        if std::mem::replace(&mut self.marked, period) == period {
            return false;
        }
        if period.is_some() {
            self.capture = None;
        }
        self.capture.is_none()
    }

    pub(super) fn set_capture(&mut self, capture: OtherCapture) {
        self.capture = Some(Arc::new(capture));
    }
}
