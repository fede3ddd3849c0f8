//! Makes the topic names that [`Offsets`] infers, and the node ids that [`Topology`] infers,
//! available to lists and filters.

use super::{
    History,
    offsets::{Detail, Offsets},
    topology::Topology,
};
use crate::protocol::schema::ApiProperty;
use crate::source::session::{Endpoint, Exchange, Index, InferredNames, Session};

/// Stores the inferred names in the index of a completely indexed session. Nothing is decoded unless
/// a topic id lacks a name and offsets are committed.
pub(crate) fn infer_topic_names(session: &Session) {
    let index = session.index();
    if session.was_abandoned() {
        return;
    }
    index.settle_names(|| {
        if !may_infer_names(&index) {
            return InferredNames::default();
        }
        let topology = Topology::of(session, &index);
        names_in(&Offsets::collect(session, &index, &topology, &|_| true, Detail::Findings))
    });
}

impl History<'_> {
    /// Stores the inferred names in the index, if that is complete or a copy of live input's. Node ids
    /// are stored only in a complete one.
    pub(crate) fn store_inferences(&self) {
        let History { session, index, .. } = *self;
        let is_due = session.progress().finished || session.capture().is_live();
        if is_due && !session.was_abandoned() {
            index.settle_names(|| {
                if may_infer_names(index) {
                    names_in(self.offsets())
                } else {
                    InferredNames::default()
                }
            });
            session.offer_names(index.inferred_names());
        }
        store_brokers(session, index);
    }
}

fn may_infer_names(index: &Index) -> bool {
    let is_commit = |exchange: Exchange| exchange.api_key().is(ApiProperty::Commit);
    index.unresolved_topic_ids().len() > 0 && index.exchanges().any(is_commit)
}

fn names_in(offsets: &Offsets<'_>) -> InferredNames {
    let names = offsets.inferred.iter();
    names.map(|inferred| (inferred.id.clone(), offsets.topic(inferred.topic).name)).collect()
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
