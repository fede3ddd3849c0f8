//! Decides when a table is rebuilt.

use std::time::{Duration, Instant};

/// The shortest pause between two builds while the input grows.
const MIN_PAUSE: Duration = Duration::from_millis(500);

/// While the input grows, the pause after a build is this many times as long as the build.
const PAUSE_FACTOR: u32 = 4;

/// While only idle traffic arrives, the pause doubles after each build, up to this many times its usual
/// length. The first builds come soon, because an empty fetch can show that an error has healed.
const MAX_IDLE_FACTOR: u32 = 20;

/// The state of the input that a table describes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct InputVersion {
    pub revision: u64,
    /// Changes with the revision, unless the table can do without the new traffic for a while.
    pub activity: u64,
    pub is_growing: bool,
}

#[derive(Debug, Default)]
pub(super) struct Refresh {
    running: Option<Build>,
    built: Option<Built>,
}

#[derive(Clone, Copy, Debug)]
struct Built {
    version: InputVersion,
    finished: Instant,
    pause: Duration,
    /// By how much the pause is longer if there is no activity.
    idle_factor: u32,
}

#[derive(Debug)]
struct Build {
    ticket: u64,
    version: InputVersion,
    started: Instant,
}

impl Refresh {
    /// Whether to start a build. The end of the input never waits. Names that are inferred after
    /// that do not cancel a build, which may be what infers them.
    pub(super) fn is_due(&self, version: InputVersion, now: Instant) -> bool {
        match (&self.running, self.built) {
            (Some(running), _) => !version.is_growing && running.version.is_growing,
            (None, Some(built)) => {
                let is_idle = built.version.activity == version.activity;
                let pause = if is_idle { built.pause * built.idle_factor } else { built.pause };
                let has_changed = built.version.revision != version.revision
                    || built.version.is_growing != version.is_growing;
                has_changed && (!version.is_growing || now >= built.finished + pause)
            }
            (None, None) => true,
        }
    }

    pub(super) fn start(&mut self, ticket: u64, version: InputVersion, started: Instant) {
        self.running = Some(Build { ticket, version, started });
    }

    pub(super) fn is_running(&self, ticket: u64) -> bool {
        self.running.as_ref().is_some_and(|it| it.ticket == ticket)
    }

    /// Forgets the running build, which another has cancelled.
    pub(super) fn cancel(&mut self) {
        self.running = None;
    }

    pub(super) fn finish(&mut self, now: Instant) {
        if let Some(build) = self.running.take() {
            let pause = MIN_PAUSE.max((now - build.started) * PAUSE_FACTOR);
            let idle_factor = match self.built {
                Some(built) if built.version.activity == build.version.activity => {
                    MAX_IDLE_FACTOR.min(2 * built.idle_factor)
                }
                _ => 1,
            };
            self.built = Some(Built { version: build.version, finished: now, pause, idle_factor });
        }
    }

    /// Whether the last build saw only part of the input.
    pub(super) fn is_partial(&self) -> bool {
        self.built.is_some_and(|built| built.version.is_growing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_in_proportion_to_the_cost_until_the_input_ends() {
        let version =
            |revision, is_growing| InputVersion { revision, activity: revision, is_growing };
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let mut refresh = Refresh::default();
        assert!(refresh.is_due(version(1, true), at(0)));
        refresh.start(1, version(1, true), at(0));
        assert!(!refresh.is_due(version(2, true), at(1)));
        assert!(refresh.is_due(version(2, false), at(1)));
        refresh.finish(at(2));
        assert!(!refresh.is_due(version(2, true), at(9)));
        assert!(refresh.is_due(version(2, true), at(10)));
        assert!(!refresh.is_due(version(1, true), at(10)));
        assert!(refresh.is_due(version(2, false), at(3)));
        refresh.start(2, version(2, false), at(3));
        assert!(!refresh.is_due(version(3, false), at(4)));
        refresh.finish(at(5));
        assert!(refresh.is_due(version(3, false), at(5)));
    }

    #[test]
    fn idle_traffic_is_checked_seldom_and_anything_else_soon() {
        let start = Instant::now();
        let mut refresh = Refresh::default();
        // The tenths of a second at which a build starts.
        let mut builds = Vec::new();
        for tick in 0..=410 {
            let activity = u64::from(tick >= 400);
            let version = InputVersion { revision: tick, activity, is_growing: true };
            let now = start + Duration::from_millis(100 * tick);
            if refresh.is_due(version, now) {
                refresh.start(tick, version, now);
                refresh.finish(now);
                builds.push(tick);
            }
        }
        assert_eq!(builds, [0, 5, 15, 35, 75, 155, 255, 355, 400, 405]);
    }
}
