//! What a capture knows about packets that it lacks.

use jiff::Timestamp;

use super::{Capture, LiveMonitor, LiveStatus};

impl Capture {
    /// Connects the capture to the program or proxy that delivers its packets.
    pub(crate) fn monitored_by(mut self, monitor: LiveMonitor) -> Capture {
        self.monitor = Some(monitor);
        self
    }

    /// `None` unless the packets come from `--interface` or `--proxy`.
    pub(crate) fn monitor(&self) -> Option<&LiveMonitor> {
        self.monitor.as_ref()
    }

    /// The number of packets that were dropped while capturing, as far as that has been reported.
    pub(crate) fn n_dropped(&self) -> u64 {
        let sources = self.sources.iter().filter_map(|source| source.get());
        let in_files = sources.fold(0, |sum: u64, it| sum.saturating_add(it.n_dropped()));
        // A live source may state the same count in its last block.
        let live = self.monitor().and_then(|it| it.status().n_dropped);
        in_files.max(live.unwrap_or(0))
    }

    /// A sentence about the packets that a live source has left out, if there are any.
    pub(crate) fn live_drop_warning(&self) -> Option<String> {
        self.monitor()?.status().drop_warning()
    }

    /// Whether kafscope itself, rather than the kernel, left out packets of a live source.
    pub(crate) fn has_fallen_behind(&self) -> bool {
        self.monitor().is_some_and(|monitor| {
            let status = monitor.status();
            status.n_skipped > 0 || status.is_proxy() && status.n_dropped > Some(0)
        })
    }

    /// Why the proxy's file is no longer written, although its packets are still read.
    pub(crate) fn abandoned_copy(&self) -> Option<String> {
        Some(self.monitor()?.status()).filter(LiveStatus::is_proxy)?.copy_failure
    }

    /// From when, and why, the traffic of a live source is missing altogether. `period` has the
    /// times of the first and the last message that were read.
    pub(crate) fn premature_end(&self, period: Option<(i64, i64)>) -> Option<String> {
        let status = self.monitor()?.status();
        let ends_with_copy = !status.is_proxy();
        let cause = self
            .limit_report()
            .message()
            .map(str::to_owned)
            .or(status.failure)
            .or(status.copy_failure.filter(|_| ends_with_copy))?;
        let end = period.and_then(|(_, end)| Timestamp::from_nanosecond(end.into()).ok());
        Some(match end {
            Some(end) => {
                format!("no message after {} UTC was recorded: {cause}", end.strftime("%T"))
            }
            None => format!("no message was recorded: {cause}"),
        })
    }
}
