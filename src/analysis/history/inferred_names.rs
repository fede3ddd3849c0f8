//! Makes the topic names that [`Offsets`] infers available to lists and filters.

use super::{
    offsets::{Detail, Offsets},
    topology::Topology,
};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Session};

/// Stores the inferred names in the index of a completely indexed session. Nothing is decoded unless
/// a topic id lacks a name and offsets are committed.
pub(crate) fn infer_topic_names(session: &Session) {
    let index = session.index();
    let is_commit = |exchange: Exchange| {
        matches!(exchange.api_key(), ApiKey::OFFSET_COMMIT | ApiKey::TXN_OFFSET_COMMIT)
    };
    if index.unresolved_topic_ids().len() == 0
        || session.was_abandoned()
        || !index.exchanges().any(is_commit)
    {
        return;
    }
    let topology = Topology::of(session, &index);
    let offsets = Offsets::collect(session, &index, &topology, &|_| true, Detail::Findings);
    let names = offsets.inferred.iter();
    let names = names.map(|inferred| (inferred.id.clone(), offsets.topic(inferred.topic).name));
    index.set_inferred_names(names.collect());
}
