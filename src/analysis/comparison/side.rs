//! One side of a comparison: some exchanges of a capture, and what `check` knows of them.

use std::sync::Arc;

use crate::analysis::check::{Entry, Extent, Options, check_with_history};
use crate::analysis::history::{
    ExchangeFilter, brokers::BrokerEvent, endings::Endings, focus::Focus, groups::Group,
    periods::Period,
};
use crate::source::session::{Exchange, Index, Session, Status};

/// The results of `check` with all occurrences, which may lie outside the period of a side.
pub(crate) struct Known {
    pub(crate) entries: Arc<[Entry]>,
    pub(crate) events: Vec<BrokerEvent>,
    pub(crate) groups: Arc<[Group]>,
}

/// The exchanges of a capture that `keep` selects and that end in `period`.
#[derive(Clone, Copy)]
pub(crate) struct Side<'a> {
    pub(crate) session: &'a Session,
    pub(crate) index: &'a Index,
    pub(super) keep: ExchangeFilter<'a>,
    pub(super) known: &'a Known,
    pub(crate) period: Period,
    /// The end of the time that the filter selects. An exchange that lasts longer ends there.
    limit: i64,
}

impl Known {
    /// `focus` is that of the filter behind `keep`.
    pub(crate) fn of(
        (session, index, keep): (&Session, &Index, ExchangeFilter<'_>),
        focus: &Focus<'_>,
    ) -> Known {
        let (endings, options) =
            (Endings::of(session, index), Options { extent: Extent::All, slow: None });
        let (entries, history) = check_with_history(session, index, &endings, keep, focus, options);
        let (events, groups) = (history.brokers().events.clone(), history.groups().into());
        Known { entries: entries.into(), events, groups }
    }
}

impl<'a> Side<'a> {
    /// All that a filter selects, in the `period` of its focus.
    pub(crate) fn new(
        (session, index, keep): (&'a Session, &'a Index, ExchangeFilter<'a>),
        period: Period,
        known: &'a Known,
    ) -> Side<'a> {
        Side { session, index, keep, known, period, limit: period.end }
    }

    pub(crate) fn within(self, period: Period) -> Side<'a> {
        Side { period: self.period.intersection(period), ..self }
    }

    /// Its parts before a time and from then on.
    pub(crate) fn split(self, at: i64) -> [Side<'a>; 2] {
        [Period::new(i64::MIN, at.saturating_sub(1)), Period::new(at, i64::MAX)]
            .map(|it| self.within(it))
    }

    /// When `exchange` ended. An unanswered one ends when its client stops waiting.
    pub(super) fn end_of(&self, exchange: &Exchange) -> i64 {
        let end = match (exchange.response, exchange.status) {
            (Some(response), _) => response.last_time,
            (None, Status::Unanswered) => self.lifetime(exchange.connection).end,
            (None, _) => i64::MIN,
        };
        end.min(self.limit).max(exchange.time())
    }

    pub(super) fn has(&self, exchange: &Exchange) -> bool {
        self.period.contains(self.end_of(exchange)) && (self.keep)(exchange)
    }

    /// While a connection was open, which may reach beyond the capture.
    pub(super) fn lifetime(&self, connection: u32) -> Period {
        let Some((info, tcp)) =
            self.index.connection(connection).zip(self.index.timeline(connection))
        else {
            return Period::ALWAYS;
        };
        let start = if info.from_start { tcp.start } else { i64::MIN };
        Period::new(start, tcp.close.map_or(i64::MAX, |(time, ..)| time))
    }
}

/// Whether both sides are periods of one capture, so that their times and connections can be compared.
pub(super) fn is_one_capture([before, after]: &[Side<'_>; 2]) -> bool {
    std::ptr::eq(before.index, after.index) && before.period.end < after.period.start
}
