//! Counts the exchanges that are flagged, routine, idle and uneventful.

use super::{Interest, Standing, Verdicts, is_follower_fetch};
use crate::source::session::{Index, Session};

/// Routine exchanges are counted as idle too, and idle ones and handshakes as uneventful.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Counts {
    pub(crate) n_flagged: usize,
    pub(crate) n_routine: usize,
    pub(crate) n_idle: usize,
    pub(crate) n_uneventful: usize,
}

/// How verdicts change the counts of exchanges that were judged by themselves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Correction {
    /// The exchanges with a verdict.
    judged: Counts,
    /// What they had been counted as.
    counted: Counts,
    /// What decides which copies of a relay are hidden: its revision, and the number of copies that have
    /// trouble of their own.
    relays: (u64, usize),
}

impl Counts {
    pub(crate) fn add(&mut self, standing: Standing, interest: Interest) {
        self.n_flagged += usize::from(standing.is_flagged());
        self.n_routine += usize::from(interest == Interest::Routine);
        self.n_idle += usize::from(interest <= Interest::Idle);
        self.n_uneventful += usize::from(interest < Interest::Eventful);
    }

    pub(crate) fn corrected(self, Correction { judged, counted, .. }: Correction) -> Counts {
        Counts {
            n_flagged: (self.n_flagged + judged.n_flagged).saturating_sub(counted.n_flagged),
            n_routine: self.n_routine.saturating_sub(counted.n_routine),
            n_idle: (self.n_idle + judged.n_idle).saturating_sub(counted.n_idle),
            n_uneventful: (self.n_uneventful + judged.n_uneventful)
                .saturating_sub(counted.n_uneventful),
        }
    }
}

impl Correction {
    pub(crate) fn of(session: &Session, index: &Index, verdicts: &Verdicts) -> Correction {
        let relays = session.relays(index);
        let copies = relays.copy_numbers().into_values().filter_map(|n| index.exchange(n as usize));
        let n_troubled = copies.filter(|copy| relays.equivalent(index, copy).is_none()).count();
        let mut correction =
            Correction { relays: (relays.revision, n_troubled), ..Correction::default() };
        let numbers = verdicts.evidence.union(&verdicts.failed).chain(&verdicts.harmless);
        for exchange in numbers.filter_map(|&n| index.exchange(n as usize)) {
            let is_follower = || is_follower_fetch(session, &exchange);
            let add = |counts: &mut Counts, standing: Standing| {
                counts.add(standing, standing.interest(session, index, &exchange, is_follower));
            };
            add(&mut correction.counted, Standing::of(session, index, &exchange));
            add(&mut correction.judged, verdicts.standing(session, index, &exchange));
        }
        correction
    }
}
