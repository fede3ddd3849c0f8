//! Finds the exchanges that an excerpt needs in order to name its topics, since newer API versions
//! refer to topics only by id.

use std::collections::{HashMap, HashSet};

use uuid::Uuid;

use crate::message::tree::Tree;
use crate::protocol::event::{Role, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Session};

/// For each topic id that `selected` uses but does not name, the first `usable` exchange that names
/// it, preferably a Metadata exchange.
pub(super) fn naming_exchanges(
    session: &Session,
    selected: &HashSet<usize>,
    usable: impl Fn(usize) -> bool,
    stop: &dyn Fn() -> bool,
) -> Vec<usize> {
    let numbers = session.index().numbers();
    let exchanges = || {
        let numbers = numbers.clone().take_while(|_| !stop());
        numbers.filter_map(|n| session.index().exchange(n))
    };
    let cluster = session.cluster();
    let mut unnamed: HashMap<Uuid, &str> = HashMap::new();
    let mut named = HashSet::new();
    let mut seen = HashSet::new();
    for exchange in exchanges().filter(|it| selected.contains(&(it.n as usize))) {
        if !seen.insert((exchange.api, exchange.topics)) {
            continue;
        }
        for tree in trees(session, &exchange) {
            for id in topic_ids(&tree) {
                if names(&tree, id) {
                    named.insert(id);
                }
                unnamed.extend(cluster.topic(id).map(|name| (id, name)));
            }
        }
    }
    unnamed.retain(|id, _| !named.contains(id));

    let is_metadata = |exchange: &Exchange| exchange.api_key() == ApiKey::METADATA;
    let others = exchanges().filter(|it| !is_metadata(it) && seen.insert((it.api, it.topics)));
    let mut wanted: HashSet<&str> = unnamed.values().copied().collect();
    let mut found = Vec::new();
    for exchange in exchanges().filter(is_metadata).chain(others) {
        if unnamed.is_empty() {
            break;
        }
        let n = exchange.n as usize;
        let is_wanted = |topic| wanted.contains(topic);
        let index = session.index();
        let is_relevant = exchange.topics_cut || index.topics(&exchange).any(is_wanted);
        drop(index);
        if !is_relevant || exchange.problems > 0 || !usable(n) {
            continue;
        }
        let n_unnamed = unnamed.len();
        for tree in trees(session, &exchange) {
            unnamed.retain(|&id, _| !names(&tree, id));
        }
        if unnamed.len() < n_unnamed {
            found.push(n);
            wanted = unnamed.values().copied().collect();
        }
    }
    found
}

fn trees(session: &Session, exchange: &Exchange) -> impl Iterator<Item = Tree> {
    [Direction::Request, Direction::Response]
        .into_iter()
        .filter_map(move |direction| session.outline(exchange, direction))
}

fn topic_ids(tree: &Tree) -> impl Iterator<Item = Uuid> {
    tree.nodes().filter_map(|id| match (tree.node(id)?.role, tree.value(id)?) {
        (Role::TopicId, Value::Uuid(id)) => Some(id),
        _ => None,
    })
}

fn names(tree: &Tree, id: Uuid) -> bool {
    tree.cluster().here.is_some_and(|here| here.topic(id).is_some())
}
