//! The filters that one gesture sets: a time range, or a single connection.

use std::{ops::RangeInclusive, sync::Arc};

use super::ExchangeList;
use crate::analysis::query::{conjunction, shorthand::Shorthand, time_literal};
use crate::output::render::time_of_day;
use crate::protocol::event::DAY;
use crate::tui::{Effect, Query};

/// What these filters replaced. An entry applies only while the filter that it set is active.
#[derive(Debug, Default)]
pub(crate) struct Scope {
    /// One end of a time range whose other end is still to be marked.
    pub time_mark: Option<i64>,
    /// The bare word that was last entered as the filter.
    pub shorthand: Shorthand,
    range: Option<TimeRange>,
    connection: Option<OnlyConnection>,
}

#[derive(Debug)]
struct TimeRange {
    filter: String,
    /// The filter without the range.
    base: String,
    times: RangeInclusive<i64>,
}

#[derive(Debug)]
struct OnlyConnection {
    filter: String,
    previous: Query,
    subset: Option<(String, Arc<Vec<u32>>)>,
}

impl ExchangeList {
    /// The filter as it was typed.
    pub(crate) fn filter_label(&self) -> &str {
        self.scope.shorthand.abbreviate(&self.query().filter)
    }

    /// The times that a drag or two marks have restricted the list to.
    pub(crate) fn time_range(&self) -> Option<RangeInclusive<i64>> {
        self.active_range().map(|range| range.times.clone())
    }

    /// The filter without that restriction.
    pub(crate) fn filter_without_range(&self) -> String {
        let range = self.active_range();
        range.map_or(&self.query().filter, |it| &it.base).clone()
    }

    fn active_range(&self) -> Option<&TimeRange> {
        let range = self.scope.range.as_ref();
        range.filter(|range| range.filter == self.query().filter)
    }

    /// The query that restricts the filter `base` to `times`. Without the `duration` of the capture,
    /// or if that is a day or more, its bounds have dates.
    pub(crate) fn with_time_range(
        &mut self,
        base: String,
        times: RangeInclusive<i64>,
        duration: Option<i64>,
    ) -> Query {
        let literal = |nanos: i64| {
            if duration.is_some_and(|duration| duration < DAY) {
                format!("\"{}\"", time_of_day(nanos))
            } else {
                time_literal(nanos)
            }
        };
        // A time of day is truncated to microseconds.
        let (start, end) = (*times.start(), times.end().saturating_add(999));
        let condition = format!("time >= {} && time <= {}", literal(start), literal(end));
        let filter = conjunction(&base, &condition);
        let query = self.with_filter(filter.clone());
        self.scope.range = Some(TimeRange { filter, base, times });
        query
    }

    /// Lists all exchanges of `connection` in capture order.
    pub(crate) fn show_connection(&mut self, connection: u32) -> Effect {
        let filter = format!("connection == {connection}");
        self.scope.connection = Some(OnlyConnection {
            filter: filter.clone(),
            previous: self.query().clone(),
            subset: self.query.take_subset(),
        });
        self.set_query(Query { filter, ..Query::default() })
    }

    /// Undoes [`Self::show_connection`], if its filter is still active.
    pub(crate) fn leave_connection(&mut self) -> Option<Effect> {
        let only = self.scope.connection.take();
        let only = only.filter(|only| only.filter == self.query().filter)?;
        let selected = self.selected_exchange();
        if let Some((label, members)) = only.subset {
            let selected = selected.and_then(|idx| idx.try_into().ok());
            let stop = self.show_subset(label, members, selected);
            if only.previous.is_all() {
                return Some(stop);
            }
        }
        let effect = self.set_query(only.previous);
        // A new sort order would start at the top.
        self.anchor = selected.filter(|_| self.members().is_some());
        Some(effect)
    }
}
