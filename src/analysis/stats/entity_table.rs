//! Aggregates exchanges by group or transactional id.

use std::{cmp::Reverse, collections::HashMap};

use super::{
    Losses, Precisions, Sort, Tally,
    tally::{Records, has_error},
};
use crate::analysis::history::{ExchangeFilter, waits::is_intended_wait};
use crate::source::session::{Entity, Index, Session};

/// A sorted table with one row per group id, or one per transactional id.
#[derive(Clone, Debug)]
pub(crate) struct EntityTable {
    pub(crate) entity: Entity,
    pub(crate) rows: Vec<EntityRow>,
}

/// The exchanges that name one group id or transactional id.
#[derive(Clone, Debug, Default)]
pub(crate) struct EntityRow {
    pub(crate) id: String,
    pub(crate) tally: Tally,
    pub(crate) precisions: Precisions,
    /// Exchanges that also name other groups or transactional ids than this row's.
    pub(crate) shared_exchanges: u64,
}

/// Counts each exchange that `keep` selects, in full, towards every group id or transactional id
/// that the exchange names.
pub(crate) fn entity_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    entity: Entity,
    sort: Sort,
) -> EntityTable {
    let counted = &session.counting_once(index, keep);
    let mut by_id: HashMap<String, EntityRow> = HashMap::new();
    let losses = Losses::of(index);
    let unplaced = losses.unplaced(&|exchange| counted(*exchange).is_some()).fields;
    for exchange in index.exchanges().filter_map(counted) {
        let ids = session.entity_ids(&exchange, entity);
        let is_shared = ids.len() > 1;
        for id in ids {
            let row = by_id.entry(id).or_default();
            row.tally.add_part(
                &exchange,
                Records::of(&exchange),
                has_error(index, &exchange),
                is_intended_wait(session, &exchange),
            );
            row.precisions.add(unplaced);
            row.precisions.add(losses.of_exchange(&exchange));
            row.shared_exchanges += u64::from(is_shared);
        }
    }
    let mut rows: Vec<EntityRow> =
        by_id.into_iter().map(|(id, row)| EntityRow { id, ..row }).collect();
    rows.sort_by_cached_key(|row| {
        let rank = sort.rank(&row.tally, row.tally.latency.without_waits());
        (Reverse(rank), row.id.clone())
    });
    EntityTable { entity, rows }
}
