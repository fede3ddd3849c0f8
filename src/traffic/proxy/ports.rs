//! Chooses the local port of each broker.
//!
//! Invariant: a port stays with its node for the whole run, and is never one that a known broker
//! advertises when it is chosen.

use std::net::{SocketAddr, TcpListener};
use std::{collections::HashSet, io};

use serde::{Deserialize, Serialize};

use super::BrokerAddress;

/// Each takes a thread and a port.
const MAX_BROKERS: usize = 1024;

/// A broker and its local port.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Route {
    pub(super) node_id: i32,
    pub(super) broker: BrokerAddress,
    pub(super) local_port: u16,
}

/// Starts to accept the connections to a broker's port.
pub(super) type Serve<'a> = &'a dyn Fn(TcpListener) -> io::Result<()>;

/// The open ports of the brokers.
pub(super) struct Ports {
    /// As the user gave it: with port 0, the system chooses all ports.
    listen: SocketAddr,
    routes: Vec<Route>,
    /// The ports of the previous run whose brokers no response has named yet.
    unconfirmed: HashSet<u16>,
    /// A broker on this host needs its own port again when it restarts.
    advertised: HashSet<u16>,
}

impl Ports {
    pub(super) fn new(listen: SocketAddr, bootstrap: &[BrokerAddress]) -> Ports {
        Ports {
            listen,
            routes: Vec::new(),
            unconfirmed: HashSet::new(),
            advertised: bootstrap.iter().map(|server| server.port).collect(),
        }
    }

    pub(super) fn routes(&self) -> &[Route] {
        &self.routes
    }

    pub(super) fn broker_at(&self, local_port: u16) -> Option<&BrokerAddress> {
        let route = self.routes.iter().find(|route| route.local_port == local_port)?;
        Some(&route.broker)
    }

    /// Opens the ports of the previous run. Returns those that it cannot, each with the cause.
    pub(super) fn reopen(&mut self, saved: &[Route], serve: Serve<'_>) -> Vec<(Route, String)> {
        self.advertised.extend(saved.iter().map(|route| route.broker.port));
        let mut failures = Vec::new();
        for route in saved.iter().take(MAX_BROKERS) {
            let address = self.address(route.local_port);
            let opened = match saved.iter().find(|other| other.broker.leads_to(address)) {
                Some(other) => Err(format!("broker {} advertises it", other.node_id)),
                None => TcpListener::bind(address).and_then(serve).map_err(|e| e.to_string()),
            };
            match opened {
                Ok(()) => {
                    self.unconfirmed.insert(route.local_port);
                    self.routes.push(route.clone());
                }
                Err(cause) => failures.push((route.clone(), cause)),
            }
        }
        failures
    }

    /// The local ports of the nodes of one response, and the routes that are new among them.
    ///
    /// # Errors
    /// Why a node has no port, in the place of the ports.
    pub(super) fn assign(
        &mut self,
        nodes: &[(i32, BrokerAddress)],
        serve: Serve<'_>,
    ) -> (Result<Vec<u16>, String>, Vec<Route>) {
        // All of them first, so that no node takes what a later one has.
        for (_, broker) in nodes {
            self.advertised.insert(broker.port);
            if let Some(port) = self.port_of(broker) {
                self.unconfirmed.remove(&port);
            }
        }
        let mut added = Vec::new();
        let ports = nodes.iter().map(|(node_id, broker)| {
            if let Some(port) = self.port_of(broker) {
                return Ok(port);
            }
            let local_port = match self.take_unconfirmed(*node_id) {
                Some(port) => port,
                None => self
                    .open(*node_id, serve)
                    .map_err(|error| format!("cannot open a port for {broker}: {error}"))?,
            };
            let route = Route { node_id: *node_id, broker: broker.clone(), local_port };
            self.routes.push(route.clone());
            added.push(route);
            Ok(local_port)
        });
        (ports.collect(), added)
    }

    fn port_of(&self, broker: &BrokerAddress) -> Option<u16> {
        let route = self.routes.iter().find(|route| route.broker == *broker)?;
        Some(route.local_port)
    }

    /// The open port of a node that has moved since the previous run.
    fn take_unconfirmed(&mut self, node_id: i32) -> Option<u16> {
        let idx = self
            .routes
            .iter()
            .position(|old| old.node_id == node_id && self.unconfirmed.remove(&old.local_port))?;
        Some(self.routes.remove(idx).local_port)
    }

    /// Opens the port that follows from the node id if that is free, and otherwise any.
    fn open(&self, node_id: i32, serve: Serve<'_>) -> io::Result<u16> {
        if self.routes.len() >= MAX_BROKERS {
            let cause = format!("there are more than {MAX_BROKERS} brokers");
            return Err(io::Error::other(cause));
        }
        let preferred = u16::try_from(node_id)
            .ok()
            .filter(|_| self.listen.port() != 0)
            .and_then(|offset| self.listen.port().checked_add(offset)?.checked_add(1))
            .filter(|port| !self.advertised.contains(port));
        let candidates = [preferred.unwrap_or(0), 0].map(|port| self.address(port));
        // Held until the end, so that the system does not offer them again.
        let mut rejected = Vec::new();
        loop {
            let listener = TcpListener::bind(candidates.as_slice())?;
            let port = listener.local_addr()?.port();
            if !self.advertised.contains(&port) {
                return serve(listener).map(|()| port);
            }
            rejected.push(listener);
        }
    }

    /// The address of the listener on a local port.
    pub(super) fn address(&self, port: u16) -> SocketAddr {
        let mut address = self.listen;
        address.set_port(port);
        address
    }
}
