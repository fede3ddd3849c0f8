//! Infers the names of topics that are fetched by an id which no Metadata response explains. A
//! group commits such a topic by name, at offsets that its members have fetched.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use foldhash::{HashMap, HashSet};

use super::{
    client::ClientKey,
    collect::Offsets,
    log::{Position, latest},
};
use crate::protocol::event::Text;
use crate::source::session::Partition;

/// How many committed offsets of a topic name must equal fetch offsets of a topic id to pair the
/// two. A single equal offset can be a coincidence.
const MIN_MATCHES: usize = 2;
/// An offset is ignored when matching topic names with ids if more topics than this commit that
/// offset. A client is ignored if more groups than this share its client id and host.
const MAX_AMBIGUITY: usize = 4;

/// A topic id whose name was inferred by comparing a consumer's commits with its fetches.
pub(crate) struct InferredName {
    /// The topic's number, as in [`Partition::topic`].
    pub(crate) topic: usize,
    /// The topic id as Kafka's tools print it.
    pub(crate) id: Arc<str>,
    /// The first commit that names the topic.
    pub(crate) proof: Position,
}

/// The commits of a group, by partition.
type Commits<'o> = HashMap<Partition, &'o [Position]>;

/// What the clients of a group fetch.
#[derive(Default)]
struct Fetches {
    /// The fetch offsets in topics without a name, in time order.
    unnamed: HashMap<Partition, Vec<Position>>,
    named: HashSet<usize>,
    /// Whether a fetching client is also in another group, to which its fetches may belong.
    is_shared: bool,
}

impl Offsets<'_> {
    /// A partition as Kafka writes it, e.g. `orders-0`.
    pub(crate) fn label(&self, partition: Partition) -> Text {
        Text::partition(self.reader.topic(partition), partition.index)
    }

    /// Whether the name of the topic with this number was inferred for its id.
    pub(crate) fn is_inferred(&self, topic: usize) -> bool {
        self.inferred.iter().any(|name| name.topic == topic)
    }

    /// Merges each topic that is known only by id with the named topic that its consumers commit.
    /// Returns a map from the old topic numbers to the new ones.
    pub(super) fn infer_topic_names(&mut self) -> BTreeMap<usize, usize> {
        let mut new_numbers = BTreeMap::new();
        let mut taken = self.reader.topics_with_ids();
        let partitions = self.readings.keys();
        let fetched: HashSet<_> = partitions.map(|(_, partition)| partition.topic).collect();
        let mut inferred = Vec::new();
        for ((group, cluster), fetches) in self.fetches_by_group() {
            let commits = &self.commits_in_cluster(group, cluster);
            let mut pairs = matching_pairs(commits, &fetches);
            if pairs.is_empty() {
                let sole = sole_pair(commits, &fetches);
                pairs.extend(sole.filter(|(name, _)| !fetched.contains(name)));
            }
            let by_name = by_topic(commits);
            let commits_of = |name: usize| by_name.get(&name).map_or(&[][..], Vec::as_slice);
            pairs.retain(|&(name, id)| is_consistent(commits_of(name), id, &fetches));
            for (name, id) in unique(pairs) {
                let firsts = commits_of(name).iter().filter_map(|(_, all)| all.first());
                if let Some(&proof) = firsts.min_by_key(|commit| commit.n)
                    && !new_numbers.contains_key(&id)
                    && taken.insert(name)
                {
                    new_numbers.insert(id, name);
                    let topic = name;
                    let id = self.topic(id).name;
                    inferred.push(InferredName { topic, id, proof });
                }
            }
        }
        self.inferred = inferred;
        self.reader.merge_topics(&new_numbers);
        new_numbers
    }

    /// The fetches of the groups that read a topic known only by id, by group id and cluster.
    fn fetches_by_group(&self) -> BTreeMap<(&String, usize), Fetches> {
        let mut groups_of: HashMap<ClientKey<'_>, Vec<&String>> = HashMap::default();
        for (id, group) in &self.groups {
            for &client in group.clients.keys() {
                groups_of.entry(client).or_default().push(id);
            }
        }
        let mut by_group: BTreeMap<(&String, usize), Fetches> = BTreeMap::new();
        for (&(connection, partition), positions) in &self.fetched {
            let fetcher = self.fetchers.get(&connection);
            let groups = fetcher.and_then(|fetcher| groups_of.get(&fetcher.client));
            let Some(groups) = groups.filter(|groups| groups.len() <= MAX_AMBIGUITY) else {
                continue;
            };
            for group in groups {
                let fetches = by_group.entry((group, self.cluster(partition))).or_default();
                fetches.is_shared |= groups.len() > 1;
                if self.reader.is_unnamed(partition.topic) {
                    fetches.unnamed.entry(partition).or_default().extend(positions);
                } else {
                    fetches.named.insert(partition.topic);
                }
            }
        }
        by_group.retain(|_, fetches| !fetches.unnamed.is_empty());
        for fetches in by_group.values_mut() {
            for positions in fetches.unnamed.values_mut() {
                positions.sort_by_key(|at| (at.time, at.n));
            }
        }
        by_group
    }
}

/// The pairs of a topic name and a topic id for which several offsets committed under the name
/// equal offsets fetched under the id, at the same partition index.
fn matching_pairs(commits: &Commits<'_>, fetches: &Fetches) -> BTreeSet<(usize, usize)> {
    let mut names_at: HashMap<(i32, i64), BTreeSet<usize>> = HashMap::default();
    for (partition, commits) in commits {
        for commit in commits.iter().filter(|commit| commit.offset > 0) {
            let names = names_at.entry((partition.index, commit.offset));
            names.or_default().insert(partition.topic);
        }
    }
    let mut matches: BTreeMap<(usize, usize), BTreeSet<i64>> = BTreeMap::new();
    for (partition, positions) in &fetches.unnamed {
        for at in positions {
            let names = names_at
                .get(&(partition.index, at.offset))
                .filter(|names| names.len() <= MAX_AMBIGUITY);
            for &name in names.into_iter().flatten() {
                let offsets = matches.entry((name, partition.topic)).or_default();
                offsets.insert(at.offset);
            }
        }
    }
    matches
        .retain(|(name, _), offsets| offsets.len() >= MIN_MATCHES && !fetches.named.contains(name));
    matches.into_keys().collect()
}

/// Pairs a topic name with a topic id if they are the group's only unmatched ones and its commits
/// advance. A slow consumer commits in the middle of what it has fetched, so no offsets need be
/// equal.
fn sole_pair(commits: &Commits<'_>, fetches: &Fetches) -> Option<(usize, usize)> {
    let id = fetches.unnamed.keys().next()?.topic;
    let unmatched = commits.iter().filter(|(at, _)| !fetches.named.contains(&at.topic));
    let name = unmatched.clone().next()?.0.topic;
    let advances = |commits: &[Position]| {
        commits.first().zip(commits.last()).is_some_and(|(first, last)| first.offset < last.offset)
    };
    let is_sole = !fetches.is_shared
        && fetches.unnamed.keys().all(|at| at.topic == id)
        && unmatched.clone().all(|(at, _)| at.topic == name)
        && unmatched.clone().any(|(_, commits)| advances(commits));
    is_sole.then_some((name, id))
}

fn by_topic<'o>(commits: &Commits<'o>) -> HashMap<usize, Vec<(i32, &'o [Position])>> {
    let mut topics: HashMap<usize, Vec<(i32, &[Position])>> = HashMap::default();
    for (partition, commits) in commits {
        topics.entry(partition.topic).or_default().push((partition.index, commits));
    }
    topics
}

/// Whether the topic `id` is never fetched from below the offset that was last committed.
fn is_consistent(commits: &[(i32, &[Position])], id: usize, fetches: &Fetches) -> bool {
    commits.iter().all(|&(index, commits)| {
        let positions = fetches.unnamed.get(&Partition { topic: id, index });
        positions
            .into_iter()
            .flatten()
            .all(|at| latest(commits, at.time).is_none_or(|commit| commit.offset <= at.offset))
    })
}

/// Resolves candidate pairs of topic name and id by elimination. If `orders` can only be id A, and
/// `payments` can be A or B, then `payments` is B.
fn unique(mut pairs: BTreeSet<(usize, usize)>) -> Vec<(usize, usize)> {
    let mut settled = Vec::new();
    for _ in 0..MAX_AMBIGUITY {
        let mut ids_of: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for &(name, id) in &pairs {
            ids_of.entry(name).or_default().push(id);
        }
        // The names that can only be a certain id.
        let mut claims: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (name, ids) in ids_of {
            if let [id] = *ids {
                claims.entry(id).or_default().push(name);
            }
        }
        for (&id, names) in &claims {
            if let [name] = **names {
                settled.push((name, id));
            }
        }
        pairs.retain(|(_, id)| !claims.contains_key(id));
    }
    settled
}
