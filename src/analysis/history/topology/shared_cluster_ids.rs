//! Tells apart the clusters that have the same id, as containers of one image do.
//!
//! The Metadata responses of one cluster are linked by a server, a listener or a topic id. Responses
//! without such a link are still of one cluster, which has several listeners, unless they give
//! different ids to one topic name.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use super::MetadataSnapshot;
use crate::source::session::Endpoint;

/// By cluster id and server, which of the clusters with that id the server is in.
/// The first cluster with each id is left out.
pub(super) type Splits = HashMap<(String, Endpoint), usize>;

/// What some linked Metadata responses show.
#[derive(Default)]
struct View<'s> {
    servers: HashSet<Endpoint>,
    listeners: HashSet<(&'s str, u16)>,
    topic_ids: HashSet<Uuid>,
    /// The names of the topics that have those ids.
    names: HashSet<&'s str>,
}

pub(super) fn split(cluster_ids: &[String], snapshots: &[MetadataSnapshot]) -> Splits {
    let mut by_id: BTreeMap<usize, Vec<View<'_>>> = BTreeMap::new();
    let mut seen = HashSet::default();
    for snapshot in snapshots.iter().filter(|it| seen.insert((it.exchange.server(), it.body_id())))
    {
        let (views, mut view) = (by_id.entry(snapshot.cluster()).or_default(), View::of(snapshot));
        let place = views.iter().position(|other| view.is_linked(other)).unwrap_or(views.len());
        let linked = Vec::from_iter(views.extract_if(.., |other| view.is_linked(other)));
        for other in linked {
            view = other.join(view);
        }
        views.insert(place, view);
    }
    let mut splits = Splits::default();
    for (number, views) in by_id {
        let Some(id) = cluster_ids.get(number) else { continue };
        let mut clusters: Vec<HashSet<&str>> = Vec::new();
        for view in views {
            // Views that share no topic id disagree on any name that both have.
            let agreeing = clusters.iter().position(|names| names.is_disjoint(&view.names));
            let idx = agreeing.unwrap_or(clusters.len());
            match clusters.get_mut(idx) {
                Some(names) => names.extend(view.names),
                None => clusters.push(view.names),
            }
            if idx > 0 {
                splits.extend(view.servers.into_iter().map(|server| ((id.clone(), server), idx)));
            }
        }
    }
    splits
}

impl<'s> View<'s> {
    fn of(snapshot: &'s MetadataSnapshot) -> View<'s> {
        let topics = snapshot.topics().iter().filter_map(|it| Some((it.id?, &*it.name)));
        let (topic_ids, names) = topics.filter(|(_, name)| !name.is_empty()).unzip();
        View {
            servers: HashSet::from_iter([snapshot.exchange.server()]),
            listeners: snapshot.listeners().iter().map(|it| (it.host.as_str(), it.port)).collect(),
            topic_ids,
            names,
        }
    }

    fn is_linked(&self, other: &View<'s>) -> bool {
        !self.servers.is_disjoint(&other.servers)
            || !self.listeners.is_disjoint(&other.listeners)
            || !self.topic_ids.is_disjoint(&other.topic_ids)
    }

    fn join(mut self, other: View<'s>) -> View<'s> {
        self.servers.extend(other.servers);
        self.listeners.extend(other.listeners);
        self.topic_ids.extend(other.topic_ids);
        self.names.extend(other.names);
        self
    }
}
