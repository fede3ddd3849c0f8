//! Finds the exchanges behind some cells of the timeline.

use super::{
    lane::{Lane, LaneId},
    waits::end_of,
};
use crate::analysis::history::{ExchangeFilter, periods::Period};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Entity, Exchange, Index, Session};

/// A period of one lane, or of the whole capture.
#[derive(Clone, Debug)]
pub(crate) struct Selection {
    pub(crate) lane: Option<Lane>,
    pub(crate) period: Period,
}

impl Selection {
    /// The ascending numbers of the lane's exchanges that were under way in the period. A group's
    /// exchanges are the requests that name the group, and its members' fetches. The exchanges
    /// behind the lane's marks are included.
    pub(crate) fn exchanges(
        &self,
        session: &Session,
        index: &Index,
        keep: ExchangeFilter<'_>,
    ) -> Vec<u32> {
        let Period { start, end } = self.period;
        let marks = self
            .lane
            .iter()
            .flat_map(|lane| &lane.marks)
            .filter(|mark| mark.period.overlaps(self.period));
        let mut marked: Vec<_> = marks.filter_map(|mark| mark.n).collect();
        marked.sort_unstable();
        let is_selected = |exchange: &Exchange| {
            let lane = self.lane.as_ref();
            let given_up = lane.and_then(|lane| lane.connections.get(&exchange.connection));
            let is_in_lane = || match lane.map(|lane| &lane.id) {
                None => true,
                Some(LaneId::Group(_)) if exchange.api_key() == ApiKey::FETCH => given_up.is_some(),
                Some(LaneId::Group(id)) => session.entity_ids(exchange, Entity::Group).contains(id),
                Some(_) => given_up.is_some(),
            };
            exchange.time() <= end
                && start <= end_of(exchange, given_up.copied().unwrap_or(i64::MIN))
                && (marked.binary_search(&exchange.n).is_ok() || is_in_lane())
        };
        let exchanges = index.exchanges().filter(is_selected).filter(|exchange| keep(exchange));
        exchanges.map(|exchange| exchange.n).collect()
    }
}
