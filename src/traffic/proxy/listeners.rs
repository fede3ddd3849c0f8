//! Opens a local port for each broker, and accepts the connections to it.

use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, PoisonError};
use std::{thread, time::Duration};

use super::failure::{Failure, FailureKind};
use super::relay::Relay;
use super::{BrokerAddress, certificates::TlsSettings, local_user, recorder::Recorder};
use crate::traffic::capture::PacketFeed;

/// Each takes two threads and two sockets.
pub(super) const MAX_CONNECTIONS: usize = 1024;

/// Each takes a thread and a port.
const MAX_BROKERS: usize = 1024;

/// The state that all connections share.
pub(super) struct Proxy {
    /// As the user gave it: with port 0, the system chooses all ports.
    listen: SocketAddr,
    tls: Option<TlsSettings>,
    /// Whether only this user may connect.
    is_private: bool,
    recorder: Recorder,
    ports: Mutex<HashMap<BrokerAddress, u16>>,
    /// Cloned by each connection.
    slots: Arc<()>,
}

impl Proxy {
    pub(super) fn new(
        listen: SocketAddr,
        tls: Option<TlsSettings>,
        is_private: bool,
        feed: PacketFeed,
    ) -> Arc<Proxy> {
        Arc::new(Proxy {
            listen,
            tls,
            is_private,
            recorder: Recorder::new(feed),
            ports: Mutex::default(),
            slots: Arc::default(),
        })
    }

    /// Forwards the connections to `listener` to the first of `brokers` that can be reached.
    pub(super) fn serve(
        self: &Arc<Self>,
        listener: TcpListener,
        brokers: Vec<BrokerAddress>,
    ) -> io::Result<()> {
        let (proxy, brokers) = (Arc::clone(self), Arc::from(brokers));
        let accept = move || {
            for client in listener.incoming() {
                if let Err(error) = client.and_then(|client| proxy.admit(client, &brokers)) {
                    proxy
                        .recorder
                        .warn(format!("cannot accept a connection: {error}"));
                    // The cause, such as too many open files, is likely to last.
                    thread::sleep(Duration::from_millis(10));
                }
            }
        };
        thread::Builder::new().spawn(accept).map(drop)
    }

    fn admit(
        self: &Arc<Self>,
        client: TcpStream,
        brokers: &Arc<[BrokerAddress]>,
    ) -> io::Result<()> {
        let (proxy, brokers, slot) = (
            Arc::clone(self),
            Arc::clone(brokers),
            Arc::clone(&self.slots),
        );
        if Arc::strong_count(&slot) > MAX_CONNECTIONS + 1 {
            return Err(io::Error::other(format!("{MAX_CONNECTIONS} are open")));
        }
        let relay = move || {
            let _slot = slot;
            if proxy.is_private
                && let Err(who) = local_user::check(&client)
            {
                let cause = format!(
                    "refused a connection from {who}, which would have used your client certificate"
                );
                let failure =
                    Failure::new(FailureKind::NotAdmitted, cause, "--any-user allows that");
                return proxy.recorder.fail(&client, &brokers, &failure);
            }
            let Ok(local) = client.local_addr() else {
                return;
            };
            let host = local.ip().to_canonical().to_string();
            if let Some(relay) =
                Relay::connect(client, &brokers, proxy.tls.as_ref(), &proxy.recorder)
            {
                relay.run(&|id, broker| Ok((host.clone(), proxy.port_of(id, broker)?)));
            }
        };
        thread::Builder::new().spawn(relay).map(drop)
    }

    /// The local port of a broker. It follows from the node id if that port is free, so that it is
    /// also the same when the proxy is started again.
    fn port_of(self: &Arc<Self>, node_id: i32, broker: BrokerAddress) -> Result<u16, String> {
        let mut ports = self.ports.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(&port) = ports.get(&broker) {
            return Ok(port);
        }
        if ports.len() >= MAX_BROKERS {
            return Err(format!("there are more than {MAX_BROKERS} brokers"));
        }
        let offset = u16::try_from(node_id)
            .ok()
            .filter(|_| self.listen.port() != 0);
        let preferred = offset.and_then(|it| self.listen.port().checked_add(it)?.checked_add(1));
        // A broker on this host needs its own port again when it restarts.
        let is_unused = |port: &u16| ports.keys().chain([&broker]).all(|it| it.port != *port);
        let candidates = [preferred.filter(is_unused).unwrap_or(0), 0];
        let candidates = candidates.map(|port| SocketAddr::new(self.listen.ip(), port));
        let port = TcpListener::bind(candidates.as_slice()).and_then(|listener| {
            let port = listener.local_addr()?.port();
            self.serve(listener, vec![broker.clone()]).map(|()| port)
        });
        let port = port.map_err(|error| format!("cannot open a port for {broker}: {error}"))?;
        ports.insert(broker, port);
        Ok(port)
    }
}
