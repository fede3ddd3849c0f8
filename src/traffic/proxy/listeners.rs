//! Accepts the connections to the bootstrap port and to each broker's port.

use std::io;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{
    thread,
    time::{Duration, Instant},
};

use parking_lot::{Mutex, MutexGuard};

use super::failure::{Failure, FailureKind};
use super::lookups::{Lookup, Lookups, Waiter, Waiters};
use super::ports::{Ports, Route};
use super::recorder::{ClientEnds, Recorder};
use super::{BrokerAddress, certificates::TlsSettings, local_user};
use super::{ports_file::PortsFile, relay::Relay, rewrite::Advertised};
use crate::traffic::capture::{PacketFeed, ResetCause};

/// Each takes two threads and three file descriptors.
pub(super) const MAX_CONNECTIONS: usize = 1024;

/// How the proxy faces its clients.
pub(super) struct Front {
    /// As the user gave it: with port 0, the system chooses all ports.
    pub(super) listen: SocketAddr,
    /// The host to name in responses; `None` for the address that each client has connected to.
    pub(super) advertise: Option<String>,
    /// Whether only this user may connect.
    pub(super) is_private: bool,
}

/// The state that all connections share.
pub(super) struct Proxy {
    front: Front,
    bootstrap: Vec<BrokerAddress>,
    bootstrap_port: u16,
    tls: Option<TlsSettings>,
    recorder: Recorder,
    ports: Mutex<Ports>,
    file: Option<PortsFile>,
    /// Whether any client has connected to a broker's port.
    is_reached: AtomicBool,
    lookups: Mutex<Lookups>,
    /// Whether a client has been reported for repeating its lookups.
    has_reported_lookups: AtomicBool,
    waiters: Mutex<Waiters>,
    /// Cloned by each connection.
    slots: Arc<()>,
}

impl Proxy {
    /// Forwards the connections to `listener`, and to the brokers' ports of the previous run.
    pub(super) fn start(
        (listener, front): (TcpListener, Front),
        bootstrap: &[BrokerAddress],
        tls: Option<TlsSettings>,
        feed: PacketFeed,
    ) -> io::Result<()> {
        let recorder = Recorder::new(feed);
        // No client finds a port again that the system has chosen.
        let file = (front.listen.port() != 0).then(|| PortsFile::new(front.listen, bootstrap));
        let file = file.and_then(|file| file.map_err(|warning| recorder.warn(warning)).ok());
        let proxy = Arc::new(Proxy {
            ports: Mutex::new(Ports::new(front.listen, bootstrap)),
            front,
            bootstrap: bootstrap.to_vec(),
            bootstrap_port: listener.local_addr()?.port(),
            tls,
            recorder,
            file,
            is_reached: AtomicBool::new(false),
            lookups: Mutex::default(),
            has_reported_lookups: AtomicBool::new(false),
            waiters: Mutex::default(),
            slots: Arc::default(),
        });
        let ending = Arc::clone(&proxy);
        proxy.recorder.before_end(move || ending.report_waiter());
        proxy.reopen_ports();
        proxy.serve(listener)
    }

    fn reopen_ports(self: &Arc<Self>) {
        let saved = match self.file.as_ref().map(PortsFile::read) {
            Some(Ok(saved)) => saved,
            Some(Err(warning)) => return self.recorder.warn(warning),
            None => return,
        };
        let mut ports = self.ports();
        for (route, cause) in ports.reopen(&saved, &|listener| self.serve(listener)) {
            self.recorder.warn(format!(
                "cannot open port {} for broker {} again: {cause}; restart the client if it is \
                 running",
                route.local_port, route.node_id
            ));
        }
        ports.routes().iter().for_each(|route| self.announce(route));
    }

    fn serve(self: &Arc<Self>, listener: TcpListener) -> io::Result<()> {
        let (proxy, port) = (Arc::clone(self), listener.local_addr()?.port());
        let accept = move || {
            for client in listener.incoming() {
                match client {
                    Ok(client) => proxy.admit(client, port),
                    Err(error) => {
                        proxy.recorder.warn(format!("cannot accept a connection: {error}"));
                        // The cause, such as too many open files, is likely to last.
                        thread::sleep(Duration::from_millis(10));
                    }
                }
            }
        };
        thread::Builder::new().spawn(accept).map(drop)
    }

    /// Starts to forward a connection to the local `port`, or reports why not.
    fn admit(self: &Arc<Self>, client: TcpStream, port: u16) {
        // At once, because the owner of a closed socket is soon forgotten.
        let refusal = self.front.is_private.then(|| local_user::check(&client));
        let brokers = match self.ports().broker_at(port) {
            Some(broker) => {
                self.is_reached.store(true, Ordering::Relaxed);
                vec![broker.clone()]
            }
            None => self.bootstrap.clone(),
        };
        let fail = |failure: &Failure| self.recorder.fail(&client, &brokers, failure);
        if let Some(Err(failure)) = refusal {
            return failure.iter().for_each(fail);
        }
        let too_many = |cause: String| {
            let cause = format!("refused a connection: {cause}");
            let fix = "send fewer clients through the proxy";
            fail(&Failure::new(FailureKind::TooMany, cause, fix));
        };
        let slot = Arc::clone(&self.slots);
        if Arc::strong_count(&slot) > MAX_CONNECTIONS + 1 {
            return too_many(format!("{MAX_CONNECTIONS} are open"));
        }
        let (proxy, brokers) = (Arc::clone(self), brokers.clone());
        let started = client.try_clone().and_then(|client| {
            thread::Builder::new().spawn(move || {
                let _slot = slot;
                proxy.forward(&client, brokers);
            })
        });
        if let Err(error) = started {
            too_many(error.to_string());
        }
    }

    fn forward(self: &Arc<Self>, client: &TcpStream, mut brokers: Vec<BrokerAddress>) {
        for own in brokers.extract_if(.., |broker| self.is_own(broker)) {
            let cause = format!("a broker advertises {own}, which is a port of the proxy");
            let fix = "choose another port with --listen";
            let failure = Failure::new(FailureKind::NoPort, cause, fix);
            self.recorder.fail(client, &[own], &failure);
        }
        if brokers.is_empty() {
            return;
        }
        let (local, relayed) = match (client.local_addr(), client.try_clone()) {
            (Ok(local), Ok(relayed)) => (local.ip().to_canonical().to_string(), relayed),
            (Err(error), _) | (_, Err(error)) => {
                let cause = format!("refused a connection: {error}");
                let failure = Failure::new(FailureKind::TooMany, cause, "");
                return self.recorder.fail(client, &brokers, &failure);
            }
        };
        let host = self.front.advertise.clone().unwrap_or(local);
        let ends = ClientEnds::of(client);
        let oldest_lookup = Mutex::new(None::<Lookup>);
        let judge_lookup = || {
            if !self.is_reached()
                && self.lookups.lock().judge(&mut oldest_lookup.lock(), Instant::now())
            {
                self.has_reported_lookups.store(true, Ordering::Relaxed);
                let failure = self.never_connected("the client keeps getting Metadata", &host);
                self.recorder.fail(client, &brokers, &failure);
            }
        };
        let local_addresses = |response: Advertised<'_>| {
            let ports = self.ports_of(response.nodes)?;
            if !self.is_reached()
                && let Some(lookup) = (response.lookup)()
            {
                judge_lookup();
                self.waiters.lock().add(Waiter {
                    ends,
                    host: host.clone(),
                    lookup: lookup.clone(),
                });
                oldest_lookup.lock().get_or_insert(lookup);
            }
            Ok((host.clone(), ports))
        };
        if let Some(relay) = Relay::connect(relayed, &brokers, self.tls.as_ref(), &self.recorder) {
            relay.run(&local_addresses);
        }
        judge_lookup();
        self.waiters.lock().close(ends, Instant::now());
    }

    /// Records a note about a client that never came to a broker's port. Only the end of the capture
    /// settles that, since a producer connects when it has its first record.
    fn report_waiter(&self) {
        if self.is_reached() || self.has_reported_lookups.load(Ordering::Relaxed) {
            return;
        }
        let Some(waiter) = self.waiters.lock().find(Instant::now()) else {
            return;
        };
        let mut failure = self.never_connected("a client got Metadata and stayed", &waiter.host);
        failure.cause += ", so it is idle or cannot reach that port";
        self.recorder.inform(failure.to_string());
        let cause =
            ResetCause { failure, broker: String::new(), wait: Duration::ZERO, is_skipped: true };
        self.recorder.record_attempt(waiter.ends, None, &cause);
    }

    fn is_reached(&self) -> bool {
        self.is_reached.load(Ordering::Relaxed)
    }

    /// Whether a connection to `broker` would come back to the proxy.
    fn is_own(&self, broker: &BrokerAddress) -> bool {
        let ports = self.ports();
        let is_open = broker.port == self.bootstrap_port || ports.broker_at(broker.port).is_some();
        let listener = ports.address(broker.port);
        // Resolving the name may take long.
        drop(ports);
        is_open && broker.leads_to(listener)
    }

    /// The local ports of the nodes of a response. They are saved before the client learns them.
    fn ports_of(self: &Arc<Self>, nodes: &[(i32, BrokerAddress)]) -> Result<Vec<u16>, String> {
        let mut ports = self.ports();
        let (assigned, added) = ports.assign(nodes, &|listener| self.serve(listener));
        added.iter().for_each(|route| self.announce(route));
        if !added.is_empty()
            && let Some(file) = &self.file
            && let Err(warning) = file.write(ports.routes())
        {
            self.recorder.warn(warning);
        }
        assigned
    }

    fn announce(&self, route: &Route) {
        let (node_id, broker) = (route.node_id, &route.broker);
        let local = self.advertised(route.local_port);
        self.recorder.inform(format!("broker {node_id} at {broker} is proxied on {local}"));
    }

    /// A local port with the host that clients are given, or else with the listening address.
    fn advertised(&self, port: u16) -> BrokerAddress {
        let listening = self.front.listen.ip().to_string();
        BrokerAddress::new(self.front.advertise.as_ref().unwrap_or(&listening), port)
    }

    fn never_connected(&self, behaviour: &str, host: &str) -> Failure {
        let mut ports = Vec::from_iter(self.ports().routes().iter().map(|route| route.local_port));
        ports.sort_unstable();
        let noun = if ports.len() == 1 { "port" } else { "ports" };
        let ports = Vec::from_iter(ports.iter().map(u16::to_string)).join(", ");
        Failure::new(
            FailureKind::NeverConnected,
            format!("{behaviour}, but has never connected to a broker's port at {host}"),
            format!(
                "if it is in a container or behind a tunnel, set --advertise to the host at which \
                 it reaches the proxy, and forward {noun} {ports} as well as {}",
                self.bootstrap_port
            ),
        )
    }

    fn ports(&self) -> MutexGuard<'_, Ports> {
        self.ports.lock()
    }
}
