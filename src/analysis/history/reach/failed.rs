//! Finds the advertised addresses that refuse a host's connections or ignore a retransmitted SYN.
//!
//! Attempts count only while the broker is in Metadata. If it leaves at 5 s and is listed again at
//! 30 s, the attempts before 30 s belong to its shutdown or crash.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::{Clients, Miss, MissKind, Served};
use crate::analysis::history::{
    History,
    endings::TcpConnection,
    offsets::ClientKey,
    retries::{Resolution, outlasts_retries},
    topology::{Listener, MetadataSnapshot},
};
use crate::source::session::{Endpoint, Handshake};

/// How many refused connections show that an address is unreachable. A single refusal can be a race
/// with a shutdown, but a single timeout is enough because it includes a retransmitted SYN.
const MIN_REFUSALS: usize = 2;

/// The failed attempts of one host to reach one address, since it last connected there.
#[derive(Clone)]
struct Attempts<'h, 'a> {
    history: &'h History<'a>,
    served: &'h Served<'a>,
    host: IpAddr,
    server: Endpoint,
    failed: Vec<&'a TcpConnection<'a>>,
    /// Whether the host had been connected to the address.
    was_reached: bool,
}

pub(super) fn find<'a>(
    history: &History<'a>,
    served: &Served<'a>,
    clients: &Clients<'_, 'a>,
) -> Vec<Miss<'a>> {
    let mut by_path = BTreeMap::new();
    for connection in history.endings.direct_connections() {
        let (host, server) = (connection.host(), connection.server());
        let attempts = by_path.entry((host, server)).or_insert_with(|| Attempts {
            history,
            served,
            host,
            server,
            failed: Vec::new(),
            was_reached: false,
        });
        if connection.never_connected() {
            attempts.failed.push(connection);
        } else if connection.is_established() {
            attempts.failed.clear();
            attempts.was_reached = true;
        }
    }
    let mut misses = Vec::new();
    for attempts in by_path.into_values().filter(|attempts| !attempts.failed.is_empty()) {
        let host = history.topology.dialling_host(attempts.host, attempts.server);
        let Some(snapshots) = clients.snapshots.get(&host) else { continue };
        if host == attempts.host {
            misses.extend(attempts.into_miss(snapshots));
            continue;
        }
        // Every client on that host that was given the name is affected.
        let mut by_client: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for &snapshot in snapshots {
            let client = ClientKey::of(history.index, &snapshot.exchange);
            by_client.entry(client).or_default().push(snapshot);
        }
        misses.extend(by_client.values().filter_map(|own| attempts.clone().into_miss(own)));
    }
    misses
}

/// The Metadata response that sent a host to an address.
struct Advertisement<'s> {
    snapshot: &'s MetadataSnapshot,
    /// Its brokers that may be at the address.
    listeners: Vec<&'s Listener>,
    /// When the host was last given the address before its attempts.
    since: i64,
}

impl<'a> Attempts<'_, 'a> {
    /// `snapshots` are the Metadata responses to the host.
    fn into_miss(mut self, snapshots: &[&MetadataSnapshot]) -> Option<Miss<'a>> {
        // Only the attempts after the host was given the address are due to Metadata.
        let first_listing = snapshots.iter().find(|snapshot| self.is_listed_in(snapshot))?.time;
        let was_tried_before = self.failed.first()?.tcp.start < first_listing;
        self.failed.retain(|connection| connection.tcp.start >= first_listing);
        let Advertisement { snapshot, mut listeners, since } = self.advertisement(snapshots)?;
        if listeners.iter().any(|listener| listener.address.is_none()) {
            listeners = self.unreached(listeners, self.failed.first()?.tcp.start)?;
            // An address that the host tried before it had Metadata is a bootstrap address, and
            // need not belong to any advertised host name. This does not apply to a client that
            // had Metadata before the capture began.
            if was_tried_before
                && !self.was_reached
                && !self.has_running_client(snapshot, &listeners)
            {
                return None;
            }
        }
        self.drop_excused(&listeners, since)?;
        let has_timeout =
            self.failed.iter().any(|attempt| attempt.tcp.handshake == Handshake::TimedOut);
        (has_timeout || self.failed.len() >= MIN_REFUSALS).then(|| Miss {
            listing: snapshot.exchange,
            kind: MissKind::Failed { elsewhere: self.elsewhere(&listeners), attempts: self.failed },
            listeners: listeners.into_iter().cloned().collect(),
        })
    }

    fn is_listed_in(&self, snapshot: &MetadataSnapshot) -> bool {
        !snapshot.listeners_at(self.server).is_empty()
    }

    /// The response among `snapshots` that the attempts followed.
    fn advertisement<'s>(&self, snapshots: &[&'s MetadataSnapshot]) -> Option<Advertisement<'s>> {
        let server = self.server;
        let (start, end) = (self.failed.first()?.tcp.start, self.failed.last()?.tcp.start);
        let earlier = snapshots.iter().copied().take_while(|snapshot| snapshot.time <= start);
        let latest = earlier.filter(|snapshot| self.is_listed_in(snapshot)).last()?;
        if let Some(node) = self.history.topology.broker_at(server, start) {
            // The broker may have been missing from the latest response.
            let snapshot = snapshots.iter().copied().rfind(|snapshot| {
                snapshot.time <= start
                    && snapshot.listeners_at(server).iter().any(|listener| listener.node == node)
            })?;
            let listeners = snapshot.listener(node).into_iter().collect();
            return Some(Advertisement { snapshot, listeners, since: snapshot.time });
        }
        // The address may belong to a broker that returns to Metadata during the attempts.
        let n_listeners = latest.listeners_at(server).len();
        let mut during = snapshots.iter().copied().filter(|it| (start..=end).contains(&it.time));
        let fuller = during.find(|later| later.listeners_at(server).len() > n_listeners);
        let snapshot = fuller.filter(|_| self.was_reached).unwrap_or(latest);
        Some(Advertisement {
            snapshot,
            listeners: snapshot.listeners_at(server),
            since: latest.time,
        })
    }

    /// Removes the host names of the brokers that the host has reached at other addresses, unless
    /// they closed those connections before `start`. Returns `None` if it may have reached them all.
    fn unreached<'l>(
        &self,
        mut listeners: Vec<&'l Listener>,
        start: i64,
    ) -> Option<Vec<&'l Listener>> {
        listeners.retain(|listener| {
            let mut served = self.served.elsewhere(listener.node, self.server, i64::MIN);
            served.all(|connection| {
                connection.host() != self.host
                    || connection.server_close().is_some_and(|(closed, _)| closed < start)
            })
        });
        let unidentified: BTreeSet<_> = (self.served.unidentified.iter())
            .filter(|connection| connection.host() == self.host)
            .map(|connection| connection.server())
            .filter(|&other| other != self.server && other.port == self.server.port)
            .collect();
        (unidentified.len() < listeners.len()).then_some(listeners)
    }

    /// Whether the client that received `snapshot` was connected before the capture began, and asked
    /// for a topic with a partition that one of the brokers leads.
    fn has_running_client(&self, snapshot: &MetadataSnapshot, listeners: &[&Listener]) -> bool {
        let mut rows = snapshot.topics().iter().flat_map(|topic| &topic.partitions);
        let connection = self.history.index.connection(snapshot.exchange.connection);
        connection.is_some_and(|info| !info.from_start)
            && rows.any(|row| listeners.iter().any(|listener| listener.node.id == row.leader))
    }

    /// Removes the attempts that the absence of a broker after `listed` explains. Returns `None` if
    /// the rest say nothing about the advertised address.
    fn drop_excused(&mut self, listeners: &[&Listener], listed: i64) -> Option<()> {
        let topology = &self.history.topology;
        let mut back = None;
        for listener in listeners {
            let omitted = topology.brokers.last_omission(listener.node);
            if let Some(omitted) = omitted.filter(|&omitted| omitted >= listed) {
                let relisting = topology.snapshots_from(omitted).iter().find(|snapshot| {
                    snapshot.listener(listener.node).is_some_and(|new| new.host == listener.host)
                });
                back = back.max(Some(relisting?.time));
            }
        }
        // A broker can move to a new address between two Metadata responses.
        if self.was_reached && back.is_none() {
            let start = self.failed.first()?.tcp.start;
            let [listener] = listeners else { return None };
            let moved = self.served.elsewhere(listener.node, self.server, start);
            let starts = moved.map(|connection| connection.tcp.start);
            back = Some(starts.min().filter(|_| listener.address.is_none())?);
        }
        let Some(back) = back else {
            return Some(());
        };
        // A broker that has served at this address since then has failed a second time.
        let mut served = listeners.iter().flat_map(|at| self.served.connections(at.node));
        if served.any(|other| other.server() == self.server && other.last_heard() > Some(back)) {
            return None;
        }
        self.failed.retain(|attempt| attempt.tcp.end > back);
        // An attempt that timed out ends with a retransmitted SYN, which is a retry too.
        let mut times = BTreeSet::new();
        for attempt in &self.failed {
            times.insert(attempt.tcp.start);
            times.extend((attempt.tcp.handshake == Handshake::TimedOut).then_some(attempt.tcp.end));
        }
        let times = times.into_iter().filter(|&time| time > back);
        let elapsed = self.failed.last()?.tcp.end.saturating_sub(back);
        outlasts_retries(times, elapsed, Resolution::Unresolved).then_some(())
    }

    /// The other addresses at which the brokers served clients during the attempts. It is empty
    /// unless all of them did, and all advertise host names.
    fn elsewhere(&self, listeners: &[&Listener]) -> BTreeSet<Endpoint> {
        let start = self.failed.first().map_or(i64::MAX, |attempt| attempt.tcp.start);
        let mut addresses = BTreeSet::new();
        for listener in listeners {
            let served = self.served.elsewhere(listener.node, self.server, start);
            let mut servers = served.map(TcpConnection::server).peekable();
            if listener.address.is_some() || servers.peek().is_none() {
                return BTreeSet::new();
            }
            addresses.extend(servers);
        }
        addresses
    }
}
