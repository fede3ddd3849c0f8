//! Tells apart the clusters that have the same id, as containers of one image do.
//!
//! The Metadata responses of one cluster are linked by a server, a listener or a topic id. Responses
//! without such a link are still of one cluster, which has several listeners, unless they give
//! different ids to one topic name.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use crate::source::session::Endpoint;

/// By cluster id and server, which of the clusters with that id the server is in.
/// The first cluster with each id is left out.
pub(crate) type Splits = HashMap<(String, Endpoint), usize>;

/// By cluster id, the views that nothing links.
#[derive(Debug, Default)]
pub(crate) struct SharedClusterIds(HashMap<String, Vec<View>>);

/// What some linked Metadata responses show.
#[derive(Debug)]
struct View {
    servers: HashSet<Endpoint>,
    listeners: HashSet<(String, u16)>,
    topic_ids: HashSet<Uuid>,
    /// The names of the topics that have those ids.
    names: HashSet<Arc<str>>,
}

impl SharedClusterIds {
    /// Adds a Metadata response from `server`, with the host and port of each broker in it.
    pub(crate) fn add(
        &mut self,
        cluster_id: &str,
        server: Endpoint,
        listeners: impl IntoIterator<Item = (String, u16)>,
        topics: impl IntoIterator<Item = (Uuid, Arc<str>)>,
    ) {
        let (topic_ids, names) = topics.into_iter().filter(|(_, name)| !name.is_empty()).unzip();
        let mut view = View {
            servers: HashSet::from_iter([server]),
            listeners: HashSet::from_iter(listeners),
            topic_ids,
            names,
        };
        let views = self.0.entry(cluster_id.to_owned()).or_default();
        let place = views.iter().position(|other| view.is_linked(other)).unwrap_or(views.len());
        let linked = Vec::from_iter(views.extract_if(.., |other| view.is_linked(other)));
        for other in linked {
            view = other.join(view);
        }
        views.insert(place, view);
    }

    pub(crate) fn splits(&self) -> Splits {
        let mut splits = Splits::default();
        for (id, views) in &self.0 {
            let mut clusters: Vec<Vec<&View>> = Vec::new();
            for view in views {
                // Views that share no topic id disagree on any name that both have.
                let agrees = |other: &&View| other.names.is_disjoint(&view.names);
                match clusters.iter_mut().find(|cluster| cluster.iter().all(agrees)) {
                    Some(cluster) => cluster.push(view),
                    None => clusters.push(vec![view]),
                }
            }
            for (idx, cluster) in clusters.into_iter().enumerate().skip(1) {
                let servers = cluster.into_iter().flat_map(|view| &view.servers);
                splits.extend(servers.map(|&server| ((id.clone(), server), idx)));
            }
        }
        splits
    }
}

impl View {
    fn is_linked(&self, other: &View) -> bool {
        !self.servers.is_disjoint(&other.servers)
            || !self.listeners.is_disjoint(&other.listeners)
            || !self.topic_ids.is_disjoint(&other.topic_ids)
    }

    fn join(mut self, other: View) -> View {
        self.servers.extend(other.servers);
        self.listeners.extend(other.listeners);
        self.topic_ids.extend(other.topic_ids);
        self.names.extend(other.names);
        self
    }
}
