//! `advertised-listener`: a client does not reach a broker at the address that Metadata gives it.

use std::collections::{BTreeMap, BTreeSet};

use super::connections::{TcpConnection, broker_names, canonical, outcome};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::{Impact, IncidentKind},
        phrases::list,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    brokers::Episode,
    defaults::BROKER_SESSION_TIMEOUT,
    reach::{Miss, MissKind},
    topology::Listener,
};
use crate::protocol::event::{MILLISECOND, counted, duration, times};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange};

/// For a client that a broker on another host has told to use a loopback address.
const LOCALHOST_ADVICE: &str = "localhost is the client's own container or host; unless the port is \
    forwarded from there, set advertised.listeners to a name that leads to the broker, or bootstrap from \
    a listener that advertises one";

pub(super) fn detect(traffic: &Traffic<'_>, blocked: &[Episode<'_>]) -> Vec<Incident> {
    let mut incidents = Vec::new();
    // The listeners of a cluster's brokers are usually configured alike, so the failures behind one
    // bootstrap port are one incident.
    let mut failed: BTreeMap<_, Vec<&Miss<'_>>> = BTreeMap::new();
    for miss in &traffic.history.reach().misses {
        match &miss.kind {
            MissKind::Failed { attempts, .. }
                if is_blocked(traffic, blocked, attempts) || was_down(traffic, attempts) => {}
            MissKind::Failed { elsewhere, .. } => {
                let port = miss.listing.server().port;
                let key = (port, traffic.cluster(&miss.listing), elsewhere.is_empty());
                failed.entry(key).or_default().push(miss);
            }
            MissKind::SharedAddress { rejected } => {
                incidents.push(shared_address(traffic, miss, rejected));
            }
            MissKind::ReachedAnother { rejected } => {
                incidents.push(reached_another(traffic, miss, rejected));
            }
            MissKind::NeverTried { lookups, may_be_filtered } => {
                incidents.push(never_tried(traffic, miss, lookups, *may_be_filtered));
            }
        }
    }
    incidents.extend(failed.values().map(|misses| failed_attempts(traffic, misses)));
    incidents
}

/// If other hosts reach the address, and this host reaches other advertised addresses, the listeners
/// are right and the path is at fault.
fn is_blocked(
    traffic: &Traffic<'_>,
    blocked: &[Episode<'_>],
    attempts: &[&TcpConnection<'_>],
) -> bool {
    let Some((host, server)) = attempts.first().map(|first| (first.host(), first.server())) else {
        return false;
    };
    let mut routes = blocked.iter().filter_map(|path| path.attempts.first());
    routes.any(|attempt| (attempt.host(), attempt.server()) == (host, server))
        && traffic.endings.connections.iter().any(|other| {
            other.host() == host
                && other.is_established()
                && traffic.history.topology.broker_at(other.server(), i64::MAX).is_some()
        })
}

/// Whether each attempt met an outage of a broker that served at that address before and after it.
fn was_down(traffic: &Traffic<'_>, attempts: &[&TcpConnection<'_>]) -> bool {
    attempts.iter().all(|attempt| {
        traffic.history.brokers().outages.iter().any(|outage| {
            outage.interrupted.iter().any(|it| it.server() == attempt.server())
                && outage
                    .recovered
                    .is_some_and(|end| (outage.start..end).contains(&attempt.tcp.start))
        })
    })
}

fn failed_attempts(traffic: &Traffic<'_>, misses: &[&Miss<'_>]) -> Incident {
    let mut all_attempts: Vec<&TcpConnection<'_>> = Vec::new();
    let mut other_addresses: BTreeSet<Endpoint> = BTreeSet::new();
    let mut listings = BTreeMap::new();
    let mut is_own_host = false;
    for miss in misses {
        let MissKind::Failed { attempts, elsewhere } = &miss.kind else { continue };
        all_attempts.extend(attempts);
        other_addresses.extend(elsewhere);
        // If the attempts went to the very host that sent the Metadata, only the port can be wrong.
        let host = canonical(miss.listing.server().addr);
        let is_host_reached = attempts.iter().any(|attempt| attempt.server().addr == host);
        is_own_host |=
            !host.is_loopback() && attempts.iter().all(|it| it.server().addr.is_loopback());
        let field: &[&str] = if is_host_reached { &["Port"] } else { &["Host"] };
        listings.entry(miss.listing.n).or_insert_with(|| cite_listing(traffic, miss, field));
    }
    // The clients of one host share their attempts.
    let mut seen = BTreeSet::new();
    let attempts = Vec::from_iter(all_attempts.into_iter().filter(|it| seen.insert(it.n)));
    let listeners = || misses.iter().flat_map(|miss| &miss.listeners);
    let advertised: BTreeSet<_> = listeners().map(ToString::to_string).collect();
    let servers: BTreeSet<_> = attempts.iter().map(|attempt| attempt.server()).collect();
    let clients: BTreeSet<_> =
        misses.iter().map(|miss| traffic.client(&miss.listing).to_string()).collect();
    let mut scope = traffic.scope(misses.iter().map(|miss| &miss.listing));
    let subject = format!("listener {}", list(&scope.brokers));
    scope.brokers.extend(advertised.iter().cloned());

    let start = attempts.iter().map(|connection| connection.attempt_start()).min();
    let end = attempts.iter().map(|connection| connection.tcp.end).max();
    let elapsed = end.zip(start).map_or(0, |(end, start)| end - start);
    let has_names = listeners().any(|listener| listener.address.is_none());
    let mut summary = format!(
        "{} cannot reach {}{}, which Metadata advertises: {}{} {} in {}",
        list(&clients),
        if servers.len() < advertised.len() { "at least one of " } else { "" },
        list(&advertised),
        counted(attempts.len(), "connection attempt"),
        if has_names { format!(" to {}", list(&servers)) } else { String::new() },
        outcome(&attempts),
        duration(elapsed),
    );
    let mut advice = "set advertised.listeners on the brokers to addresses that the client can \
                      reach, or open those ports to it"
        .to_owned();
    if is_own_host {
        summary += "; that address points at the client's own host, not at the broker's";
        advice = LOCALHOST_ADVICE.to_owned();
    } else if !other_addresses.is_empty() {
        summary += &format!("; other clients use a different address, {}", list(other_addresses));
        advice = "check how the client's host resolves that name: look for an old entry in its \
                  hosts file or DNS cache, including the cache of the client's own process"
            .to_owned();
    } else if advertised.len() == 1 && elapsed < BROKER_SESSION_TIMEOUT {
        advice += "; also check that the broker is running, as Metadata lists a dead one for 9 s";
    }
    let failures = attempts.iter().map(|connection| connection.failed_attempt());
    let evidence = listings.into_values().flatten().chain(failures);
    Incident {
        summary,
        advice,
        scope,
        figures: figures(advertised.len(), attempts.len(), elapsed),
        explained_connections: attempts.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::AdvertisedListener, subject, evidence.collect())
    }
}

fn shared_address(traffic: &Traffic<'_>, miss: &Miss<'_>, rejected: &[Exchange]) -> Incident {
    let ids: BTreeSet<_> = miss.listeners.iter().map(|listener| listener.node.id).collect();
    Incident {
        subject: format!("listener {}", list(addresses(miss))).into(),
        summary: format!(
            "brokers {} advertise the same address, so {} reached the wrong one in {}",
            list(ids),
            counted(rejected.len(), "request"),
            duration(span(rejected)),
        ),
        advice: "give each broker its own host name or port in advertised.listeners, and route \
                 that to this broker alone; a shared load balancer suits only bootstrap.servers"
            .to_owned(),
        ..of_exchanges(traffic, miss, rejected, rejection)
    }
}

fn reached_another(traffic: &Traffic<'_>, miss: &Miss<'_>, rejected: &[Exchange]) -> Incident {
    let servers = rejected.iter().map(Exchange::server).collect();
    let (within, them) = match rejected {
        [_] => (String::new(), "it"),
        _ => (format!(" in {}", duration(span(rejected))), "them"),
    };
    Incident {
        summary: format!(
            "{} meant for {} reached the wrong broker{within}: {} rejected {them}",
            counted(rejected.len(), "request"),
            list(addresses(miss)),
            broker_names(traffic, &servers, miss.listing.time()),
        ),
        advice: "make each broker's name resolve to that broker on the client's host: check its \
                 hosts file, its DNS, and any port forwarding or proxy"
            .to_owned(),
        ..of_exchanges(traffic, miss, rejected, rejection)
    }
}

fn never_tried(
    traffic: &Traffic<'_>,
    miss: &Miss<'_>,
    lookups: &[Exchange],
    may_be_filtered: bool,
) -> Incident {
    let check = if miss.listeners.iter().any(|listener| listener.address.is_none()) {
        "resolve those names"
    } else {
        "route to those addresses"
    };
    let lookup = |exchange: &Exchange| {
        let field = FieldRef::response(&["Host"]);
        Evidence::field(exchange, field, "no connection to the broker follows".to_owned())
    };
    let mut incident = of_exchanges(traffic, miss, lookups, lookup);
    let brokers = list(addresses(miss));
    let outcome = if may_be_filtered {
        format!(
            "the capture has no connection to {brokers}: either the client never tried, or the \
             capture's filter or location hides that traffic"
        )
    } else {
        format!("never connected to {brokers}, and neither wrote nor read anything")
    };
    incident.summary = format!(
        "looked up its brokers {} in {}, but {outcome}",
        times(lookups.len()),
        duration(span(lookups)),
    );
    incident.advice = format!(
        "check that the client's host can {check}; if it cannot, set advertised.listeners on the \
         brokers to addresses that it can use"
    );
    if may_be_filtered {
        incident.impact = Impact::Waste;
        incident.advice += "; to rule out the capture, take it on that host with no address filter";
    }
    if is_remote(traffic, &miss.listing) && miss.listeners.iter().all(is_localhost) {
        incident.advice = LOCALHOST_ADVICE.to_owned();
    }
    incident.figures = figures(miss.listeners.len(), 0, span(lookups));
    incident
}

fn is_remote(traffic: &Traffic<'_>, exchange: &Exchange) -> bool {
    traffic.endings.connection(exchange.connection).is_some_and(|connection| {
        let server = connection.server().addr;
        !server.is_loopback() && server != connection.host()
    })
}

fn is_localhost(listener: &Listener) -> bool {
    listener.address.is_some_and(|address| address.is_loopback())
}

/// An incident of one client, without its summary and advice, that cites `exchanges`.
fn of_exchanges(
    traffic: &Traffic<'_>,
    miss: &Miss<'_>,
    exchanges: &[Exchange],
    cite: impl Fn(&Exchange) -> Evidence,
) -> Incident {
    let subject = traffic.client(&miss.listing).text();
    let evidence = exchanges.iter().map(cite).collect();
    let incident = Incident {
        scope: traffic.scope(exchanges),
        figures: figures(addresses(miss).len(), exchanges.len(), span(exchanges)),
        ..Incident::new(IncidentKind::AdvertisedListener, subject, evidence)
    };
    match cite_listing(traffic, miss, &["Host"]) {
        Some(listing) => incident.naming(listing),
        None => incident,
    }
}

fn cite_listing(
    traffic: &Traffic<'_>,
    miss: &Miss<'_>,
    field: &'static [&'static str],
) -> Option<Evidence> {
    let listener = miss.listeners.first()?;
    let field = FieldRef::response(field).beside_int(&["NodeId"], listener.node.id);
    let detail = format!("Metadata advertises {listener} for broker {}", listener.node.id);
    traffic.cite_response(miss.listing.n, field, detail)
}

fn rejection(exchange: &Exchange) -> Evidence {
    let detail = match exchange.api_key() {
        ApiKey::API_VERSIONS => "rejected by a broker with another node id or cluster id",
        _ => "rejected by a broker that is not the leader or coordinator",
    };
    Evidence::field(exchange, FieldRef::error(None), detail.to_owned())
}

fn addresses(miss: &Miss<'_>) -> BTreeSet<String> {
    miss.listeners.iter().map(ToString::to_string).collect()
}

/// The time from the first to the last of `exchanges`, which are in time order.
fn span(exchanges: &[Exchange]) -> i64 {
    let ends = exchanges.first().zip(exchanges.last());
    ends.map_or(0, |(first, last)| last.time().saturating_sub(first.time()))
}

fn figures(n_addresses: usize, n_failed: usize, elapsed: i64) -> Vec<(Figure, i64)> {
    vec![
        (Figure::Addresses, n_addresses as i64),
        (Figure::FailedAttempts, n_failed as i64),
        (Figure::DurationMs, elapsed / MILLISECOND),
    ]
}
