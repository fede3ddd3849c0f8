//! Says where the time of one exchange went, for the heading of `show` and for the TUI.

use std::fmt;

use crate::analysis::history::waits::{Transfer, Wait};
use crate::output::render::text::latency_text;
use crate::protocol::event::MILLISECOND;
use crate::source::session::{Exchange, Index, Precision, Session};

/// Displays as the whole wait and its main parts: `took 4.00 s: queue 3.67 s, broker 330 ms`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ExchangeWait {
    wait: Wait,
    precision: Precision,
    pub(crate) slow_transfer: Option<Transfer>,
}

impl ExchangeWait {
    /// `None` unless the request and then its response were captured.
    pub(crate) fn of(session: &Session, index: &Index, exchange: &Exchange) -> Option<Self> {
        let wait = Wait::of(session, index, exchange)?;
        let (precision, slow_transfer) =
            (exchange.latency_to_last_precision(), Transfer::slow(index, exchange));
        Some(ExchangeWait { wait, precision, slow_transfer })
    }

    pub(crate) fn has_main_parts(&self) -> bool {
        !self.wait.main_parts().is_empty()
    }

    /// One bar of about `width` cells with a section for each part, and the line of their names.
    pub(crate) fn bar(&self, width: usize) -> [String; 2] {
        let (mut bar, mut names) = (String::new(), String::new());
        let (mut start, mut elapsed) = (0, 0);
        for (name, nanos) in self.wait.parts() {
            elapsed += nanos;
            let end = (self.share(elapsed) * width as f64).round() as usize;
            if end == start {
                continue;
            }
            // The half line leaves a gap before the next section.
            bar.extend(std::iter::repeat_n('━', end - start - 1).chain(['╸']));
            if name.len() < end - start || end == width {
                names = format!("{names:start$}{name}");
            }
            start = end;
        }
        [bar, names]
    }

    /// A line for each part, with its time and its share.
    pub(crate) fn part_lines(&self) -> impl Iterator<Item = String> {
        self.wait.parts().map(|(name, nanos)| {
            format!("{name:<9}  {:>9}  {:>5.1}%", part_text(nanos), 100.0 * self.share(nanos))
        })
    }

    fn share(&self, nanos: i64) -> f64 {
        nanos as f64 / self.wait.total().max(1) as f64
    }
}

impl fmt::Display for ExchangeWait {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "took {}{}", self.precision.mark(), latency_text(self.wait.total()))?;
        for (nth, (name, nanos)) in self.wait.main_parts().into_iter().enumerate() {
            write!(f, "{} {name} {}", if nth == 0 { ':' } else { ',' }, part_text(nanos))?;
        }
        Ok(())
    }
}

/// Like a latency, but a part of 100 ms or more has no tenths.
fn part_text(nanos: i64) -> String {
    match nanos.saturating_add(MILLISECOND / 2) / MILLISECOND {
        ms @ 100..1000 => format!("{ms} ms"),
        _ => latency_text(nanos),
    }
}
