//! Determines which groups or transactional ids a filter selects, so that a request that names
//! several does not bring the others into a report.

use std::collections::BTreeSet;

use crate::analysis::history::ExchangeFilter;
use crate::analysis::query::Filter;
use crate::source::session::{Entity, Exchange, Index, Session};

/// The ids for which a filter is true in at least one exchange.
pub(in crate::cli) struct EntitySelection<'a> {
    session: &'a Session,
    index: &'a Index,
    entity: Entity,
    /// `None` unless the filter uses the entity, in which case it selects every id.
    filter: Option<&'a Filter>,
    ids: BTreeSet<String>,
}

impl<'a> EntitySelection<'a> {
    /// `keep` selects the exchanges that match `filter`.
    pub(in crate::cli) fn new(
        session: &'a Session,
        index: &'a Index,
        filter: Option<&'a Filter>,
        keep: ExchangeFilter<'_>,
        entity: Entity,
    ) -> Self {
        let filter = filter.filter(|filter| filter.uses(entity));
        let mut ids = BTreeSet::new();
        if let Some(filter) = filter {
            for exchange in index.exchanges().filter(|exchange| keep(exchange)) {
                let named = session.entity_ids(&exchange, entity);
                let is_selected =
                    |id: &String| filter.matches_as(session, index, &exchange, (entity, id));
                if named.len() > 1 && named.iter().any(is_selected) {
                    ids.extend(named.into_iter().filter(is_selected));
                } else {
                    // The filter may need the ids together: `group == "a" && group == "b"`.
                    ids.extend(named);
                }
            }
        }
        EntitySelection { session, index, entity, filter, ids }
    }

    pub(in crate::cli) fn is_all(&self) -> bool {
        self.filter.is_none()
    }

    pub(in crate::cli) fn contains(&self, id: &str) -> bool {
        self.is_all() || self.ids.contains(id)
    }

    /// Whether an exchange would match if it named the first selected id.
    pub(in crate::cli) fn would_match(&self, exchange: &Exchange) -> bool {
        let first = self.filter.zip(self.ids.first());
        first.is_some_and(|(filter, id)| {
            filter.matches_as(self.session, self.index, exchange, (self.entity, id))
        })
    }
}
