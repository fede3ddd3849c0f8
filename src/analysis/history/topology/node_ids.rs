//! The node id behind each connection and server address, as [`Session::broker_of`] finds it or
//! else as the served partitions show it.

use foldhash::HashMap;

use crate::source::session::{Endpoint, Index, Session, canonical_server};

#[derive(Default)]
pub(super) struct NodeIds {
    by_connection: HashMap<u32, i32>,
    /// The node id at each canonical address. The value is `None` if connections to the address
    /// reach different nodes, as behind a proxy that routes by the TLS server name.
    by_server: HashMap<Endpoint, Option<i32>>,
}

impl NodeIds {
    pub(super) fn of(session: &Session, index: &Index) -> NodeIds {
        let mut ids = NodeIds::default();
        let mut cache = HashMap::default();
        for (connection, n) in index.numbered_connections() {
            let server_name = index.server_name(n);
            let id = *cache
                .entry((connection.server, server_name))
                .or_insert_with(|| session.broker_of(index, n));
            ids.by_connection.extend(id.map(|id| (n, id)));
            // A connection without a TLS server name, such as a refused attempt, does not
            // contradict the name that other connections to the same address used.
            if id.is_some() || server_name.is_some() {
                let common = ids.by_server.entry(canonical_server(connection.server)).or_insert(id);
                if *common != id {
                    *common = None;
                }
            }
        }
        ids
    }

    /// Adds the ids of servers that neither an address nor a name identifies.
    pub(super) fn add_servers(&mut self, index: &Index, ids: &HashMap<Endpoint, i32>) {
        for (connection, n) in index.numbered_connections() {
            let server = canonical_server(connection.server);
            if let Some(&id) = ids.get(&server) {
                self.by_connection.insert(n, id);
                self.by_server.insert(server, Some(id));
            }
        }
    }

    /// Whether any connection to `server` has a node id or a TLS server name.
    pub(super) fn has(&self, server: Endpoint) -> bool {
        self.by_server.contains_key(&canonical_server(server))
    }

    pub(super) fn of_connection(&self, n: u32) -> Option<i32> {
        self.by_connection.get(&n).copied()
    }

    pub(super) fn at(&self, server: Endpoint) -> Option<i32> {
        *self.by_server.get(&canonical_server(server))?
    }
}
