//! Adds context to incidents: the preceding change in the cluster or group, the clients at fault,
//! the clusters that they concern, a relay's copies, how long an address stayed unreachable, and which
//! topic names are inferred.

use foldhash::HashMap;

use super::{
    figure::Figure,
    incident::{Circumstance, Incident},
    kind::IncidentKind,
    traffic::{ClientKey, Traffic},
};
use crate::analysis::check::{Who, evidence::Evidence};
use crate::analysis::history::{ErrorClass, Subject};
use crate::protocol::{event::duration, schema::ApiKey};

impl Incident {
    /// Records the last change to `subjects`, such as a leader move, before the harm
    /// began at `onset`. The change is stated as a fact, not as the cause.
    pub(super) fn after_last_change(
        mut self,
        traffic: &Traffic<'_>,
        subjects: &[Subject],
        onset: i64,
    ) -> Incident {
        let cluster = self.evidence.iter().find_map(|piece| traffic.cluster_at(piece.n?));
        let change = traffic.history.changes().last_before(subjects, cluster.unwrap_or(0), onset);
        self.last_change = change.map(|change| {
            let lead = duration(onset.saturating_sub(change.time));
            let text = format!("the last change, {lead} before it began: {}", change.text());
            Circumstance { text, n: Some(change.n) }
        });
        self
    }
}

/// Blames the clients in the scope of each incident, those with the most evidence first, unless its
/// detector has named others or the clients only suffer from it.
pub(super) fn assign_who(incidents: &mut [Incident], traffic: &Traffic<'_>) {
    use IncidentKind::*;
    for incident in incidents {
        let is_about_brokers = matches!(
            incident.kind,
            AdvertisedListener
                | BrokerUnavailable
                | NotForwarded
                | SlowBroker
                | SlowReplication
                | NetworkStall
                | OfflinePartition
                | LostRecords
                | BrokenGuarantee
                | LongWait
                | SkippedBroker
        );
        // A client that keeps being sent elsewhere may be at fault, since it does not follow.
        let class = incident
            .figure(Figure::ErrorCode)
            .map(|code| ErrorClass::of(ApiKey::UNKNOWN, code as i16));
        let is_about_cluster = matches!(incident.kind, ProduceFailures | PersistentError)
            && class.is_some_and(|it| it.is_about_cluster() && it != ErrorClass::Redirect);
        if !is_about_brokers && !is_about_cluster && incident.who.is_none() {
            incident.who = Some(clients_in_scope(incident, traffic));
        }
    }
}

/// A connection without exchanges has no client in the scope, but it has an address.
pub(super) fn clients_in_scope(incident: &Incident, traffic: &Traffic<'_>) -> Who {
    let scope = &incident.scope;
    let cited = incident.evidence.iter().filter_map(|piece| {
        let exchange = piece.n.and_then(|n| traffic.index.exchange(n as usize));
        let of_connection = || Some(traffic.endings.connection(piece.connection?)?.client(traffic));
        exchange.map(|exchange| traffic.client(&exchange)).or_else(of_connection)
    });
    let cited = cited.filter(|&client| scope.clients.is_empty() || scope.has_client(client));
    let others = scope.clients.iter().map(|(id, address)| ClientKey { id, address: *address });
    Who::of(cited.chain(others))
}

/// Lets each incident also explain a relay's copies of its exchanges.
pub(super) fn explain_copies(incidents: &mut [Incident], traffic: &Traffic<'_>) {
    let numbers = traffic.session.relays(traffic.index).copy_numbers();
    for incident in incidents.iter_mut().filter(|_| !numbers.is_empty()) {
        let copies = Vec::from_iter(incident.exchanges().filter_map(|n| numbers.get(&n)));
        incident.explained_exchanges.extend(copies);
    }
}

/// Lets an incident last to the end of the capture if it cites a failed connection attempt, and no
/// later attempt of that host at that address succeeded.
pub(super) fn extend_unreachable(incidents: &mut [Incident], traffic: &Traffic<'_>) {
    let established = traffic.endings.connections.iter().filter(|it| it.is_established());
    let mut last_success = HashMap::default();
    for connection in established {
        let last = last_success.entry((connection.host(), connection.server())).or_insert(i64::MIN);
        *last = connection.tcp.start.max(*last);
    }
    let never_succeeded = |piece: &Evidence| {
        piece.connection.and_then(|n| traffic.endings.connection(n)).is_some_and(|it| {
            it.never_connected()
                && last_success.get(&(it.host(), it.server())) < Some(&it.tcp.start)
        })
    };
    for incident in incidents.iter_mut().filter(|it| it.latest_end.is_none()) {
        incident.latest_end = incident.evidence.iter().any(never_succeeded).then_some(i64::MAX);
    }
}

/// Records for each incident the clusters of the brokers in its evidence, if the capture has several
/// clusters. A server that no Metadata response places in a cluster adds nothing.
pub(super) fn assign_clusters(incidents: &mut [Incident], traffic: &Traffic<'_>) {
    let topology = &traffic.history.topology;
    let n_clusters = topology.cluster_ids.len();
    if n_clusters < 2 {
        return;
    }
    let cluster_of = |piece: &Evidence| {
        let connection = piece.connection?;
        let server = traffic.index.connection(connection)?.server;
        let time = piece.time.or_else(|| Some(traffic.index.timeline(connection)?.start))?;
        let cluster = topology.instances.cluster_of(server, time);
        (cluster < n_clusters).then_some(cluster)
    };
    for incident in incidents {
        incident.clusters = incident.evidence.iter().filter_map(cluster_of).collect();
    }
}

/// Adds a remark to each incident about a topic whose name was inferred from a consumer's commits,
/// because no Metadata response names its topic id.
pub(super) fn mark_inferred_names(incidents: &mut [Incident], traffic: &Traffic<'_>) {
    let offsets = traffic.history.offsets();
    let mut ids_by_name: HashMap<_, Vec<_>> = HashMap::default();
    for inferred in &offsets.inferred {
        let topic = offsets.topic(inferred.topic);
        ids_by_name.entry(topic.name).or_default().push((topic.instance.cluster, &inferred.id));
    }
    for incident in incidents {
        for name in &incident.scope.topics {
            for (cluster, id) in ids_by_name.get(name.as_str()).into_iter().flatten() {
                if incident.clusters.is_empty() || incident.clusters.contains(cluster) {
                    incident.summary += &format!(" (topic id {id} is inferred to be {name})");
                }
            }
        }
    }
}
