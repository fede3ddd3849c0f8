//! Makes the topic names that [`Offsets`] infers, and the node ids that [`Topology`] infers,
//! available to lists and filters.

use super::{
    History,
    offsets::{Detail, Offsets},
    topology::Topology,
};
use crate::protocol::schema::ApiProperty;
use crate::source::session::{Endpoint, Exchange, Index, Session};

/// Stores the inferred names in the index of a completely indexed session. Nothing is decoded unless
/// a topic id lacks a name and offsets are committed.
pub(crate) fn infer_topic_names(session: &Session) {
    let index = session.index();
    if may_infer_names(session, &index) {
        let topology = Topology::of(session, &index);
        store_names(
            &index,
            &Offsets::collect(session, &index, &topology, &|_| true, Detail::Findings),
        );
    }
}

impl History<'_> {
    /// Stores the inferred names and node ids in the index, if that is complete.
    pub(crate) fn store_inferences(&self) {
        let History { session, index, .. } = *self;
        if session.progress().finished && may_infer_names(session, index) {
            store_names(index, self.offsets());
        }
        store_brokers(session, index);
    }
}

fn may_infer_names(session: &Session, index: &Index) -> bool {
    let is_commit = |exchange: Exchange| exchange.api_key().is(ApiProperty::Commit);
    index.unresolved_topic_ids().len() > 0
        && !index.has_inferred_names()
        && !session.was_abandoned()
        && index.exchanges().any(is_commit)
}

fn store_names(index: &Index, offsets: &Offsets<'_>) {
    let names = offsets.inferred.iter();
    let names = names.map(|inferred| (inferred.id.clone(), offsets.topic(inferred.topic).name));
    index.set_inferred_names(names.collect());
}

/// The node id that the partitions served at `server` show, once indexing has finished. The first
/// call reads all Metadata, and stores the ids of all servers in the index.
pub(crate) fn infer_broker(session: &Session, index: &Index, server: Endpoint) -> Option<i32> {
    store_brokers(session, index);
    index.inferred_broker(server)
}

fn store_brokers(session: &Session, index: &Index) {
    if session.progress().finished && !session.was_abandoned() {
        index.set_inferred_brokers(|| {
            Topology::of(session, index).inferred_ids.clone().into_iter().collect()
        });
    }
}
