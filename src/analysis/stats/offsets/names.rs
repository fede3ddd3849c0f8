//! Infers the names of topics that are fetched by an id which no Metadata response explains.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use super::{client::ClientKey, collect::Offsets, log::Position};
use crate::source::session::{Index, Partition};

/// A topic whose name and id are linked only by a consumer's commits and fetches.
pub(crate) struct InferredName {
    /// Its number in the account.
    pub(crate) topic: usize,
    /// Its id as Kafka's tools print it.
    pub(crate) id: Arc<str>,
    /// The first commit that names it.
    pub(crate) proof: Position,
}

impl<'a> Offsets<'a> {
    /// Without Metadata, a consumer fetches a topic by id and commits it by name. The two are the
    /// same topic if they are the client's only unmatched ones and its commits advance. Returns
    /// the new number of each such name.
    pub(super) fn link_topic_ids(&mut self, index: &'a Index) -> BTreeMap<usize, usize> {
        let mut fetched: BTreeMap<ClientKey<'a>, BTreeSet<usize>> = BTreeMap::new();
        for (connection, partition) in self.fetched.keys() {
            if let Some(fetcher) = self.fetchers.get(connection) {
                fetched
                    .entry(fetcher.client)
                    .or_default()
                    .insert(partition.topic);
            }
        }
        let mut committed: BTreeMap<ClientKey<'a>, BTreeSet<usize>> = BTreeMap::new();
        let mut proofs: BTreeMap<usize, Position> = BTreeMap::new();
        for (partition, commits) in self.committed.values().flatten() {
            if let (Some(first), Some(last)) = (commits.first(), commits.last())
                && first.offset < last.offset
                && let Some(exchange) = index.exchange(last.n as usize)
            {
                let proof = proofs.entry(partition.topic).or_insert(*first);
                *proof = std::cmp::min_by_key(*proof, *first, |at| at.n);
                committed
                    .entry(ClientKey::of(index, &exchange))
                    .or_default()
                    .insert(partition.topic);
            }
        }
        let all_fetched: BTreeSet<usize> = fetched.values().flatten().copied().collect();
        let mut links: BTreeMap<usize, usize> = BTreeMap::new();
        for (client, names) in &committed {
            let Some(ids) = fetched.get(client) else {
                continue;
            };
            let ids: Vec<usize> = ids.difference(names).copied().collect();
            let names: Vec<usize> = names.difference(&all_fetched).copied().collect();
            if let (&[id], &[name]) = (ids.as_slice(), names.as_slice())
                && !links.contains_key(&name)
                && self.reader.is_unnamed(id)
                && let Some(&proof) = proofs.get(&name)
            {
                let unnamed = Partition {
                    topic: id,
                    index: 0,
                };
                self.inferred.push(InferredName {
                    topic: id,
                    id: self.reader.topic(unnamed).into(),
                    proof,
                });
                self.reader.merge_topics(id, name);
                links.insert(name, id);
            }
        }
        links
    }
}
