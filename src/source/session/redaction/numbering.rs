//! The numbers that the exchanges and connections of a redacted copy have in the original capture.
//! They differ if the copy omits some.

use std::{collections::HashMap, hash::Hash};

use crate::source::session::{Exchange, Index};

#[derive(Debug)]
pub(crate) struct Numbering {
    exchanges: HashMap<u32, u32>,
    connections: HashMap<u32, u32>,
}

impl Numbering {
    pub(super) fn new(original: &Index, redacted: &Index) -> Numbering {
        let exchanges = |index: &Index| {
            let key = |exchange: &Exchange| {
                let first = exchange.request.or(exchange.response)?;
                Some((first.source, first.destination, exchange.correlation_id))
            };
            index.exchanges().map(|exchange| (key(&exchange), exchange.n)).collect::<Vec<_>>()
        };
        let connections = |index: &Index| {
            let keys =
                index.connections().iter().map(|connection| (connection.client, connection.server));
            keys.zip(1..).collect::<Vec<_>>()
        };
        Numbering {
            exchanges: pair_up(exchanges(original), exchanges(redacted)),
            connections: pair_up(connections(original), connections(redacted)),
        }
    }

    pub(crate) fn exchange(&self, n: u32) -> Option<u32> {
        self.exchanges.get(&n).copied()
    }

    pub(crate) fn connection(&self, n: u32) -> Option<u32> {
        self.connections.get(&n).copied()
    }
}

/// Maps the numbers in `redacted` to those in `original`; items with equal keys pair up in order.
fn pair_up<K: Eq + Hash>(original: Vec<(K, u32)>, redacted: Vec<(K, u32)>) -> HashMap<u32, u32> {
    let mut by_key: HashMap<K, Vec<u32>> = HashMap::new();
    for (key, n) in original.into_iter().rev() {
        by_key.entry(key).or_default().push(n);
    }
    redacted.into_iter().filter_map(|(key, n)| Some((n, by_key.get_mut(&key)?.pop()?))).collect()
}
