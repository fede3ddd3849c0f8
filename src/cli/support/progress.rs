//! The progress bar shown while a capture is indexed.

use std::{
    io::{self, IsTerminal},
    time::{Duration, Instant},
};

use indicatif::{ProgressBar, ProgressStyle};

use crate::source::session::Session;

/// No bar is shown if indexing finishes within this time.
const SHOW_AFTER: Duration = Duration::from_millis(200);

/// A progress bar on standard error, if that is a terminal. It is cleared on drop.
pub(super) struct IndexProgress<'s> {
    session: &'s Session,
    started: Instant,
    bar: Option<ProgressBar>,
}

impl IndexProgress<'_> {
    pub(super) fn new(session: &Session) -> IndexProgress<'_> {
        IndexProgress { session, started: Instant::now(), bar: None }
    }

    pub(super) fn tick(&mut self) {
        if self.bar.is_none()
            && (self.started.elapsed() < SHOW_AFTER || !io::stderr().is_terminal())
        {
            return;
        }
        let progress = self.session.progress();
        let bar =
            self.bar.get_or_insert_with(|| ProgressBar::new(progress.total).with_style(style()));
        bar.set_length(progress.total);
        bar.set_position(progress.done);
    }
}

impl Drop for IndexProgress<'_> {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

fn style() -> ProgressStyle {
    ProgressStyle::with_template("indexing {bar:30} {bytes} of {total_bytes}, {eta} left")
        .unwrap_or_else(|_| ProgressStyle::default_bar())
}
