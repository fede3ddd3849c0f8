//! Which member of a group is responsible for a partition over time, and in what state it is.
//!
//! Invariant: a period in which a member that was not captured may own the partition has no state.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet};

use super::{
    History,
    fetch_attribution::FetchAttribution,
    groups::{AssignmentPeriod, Group, GroupKind, assignment_periods, generation_assignments},
    offsets::{ClientKey, Offsets},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::schema::error_codes::{COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR};
use crate::source::session::{Endpoint, Exchange, Index, Partition};

/// A member is silent after twice the longest default interval between heartbeats
/// (`group.consumer.heartbeat.interval.ms`).
const MAX_SILENCE: i64 = 10 * SECOND;

/// The states of the partitions of one group.
pub(crate) struct PartitionOwners<'h> {
    index: &'h Index,
    group: &'h Group,
    cluster: usize,
    tenures: Vec<AssignmentPeriod<'h>>,
    /// Indexes into `tenures`, in time order.
    by_partition: HashMap<Partition, Vec<usize>>,
    /// By topic, the periods in which every assignment to a subscriber is known, as the states of a
    /// partition that none of them holds.
    rosters: HashMap<usize, Vec<OwnershipPeriod>>,
    /// Likewise for a new partition: the assignments that were made before it existed.
    outdated: HashMap<usize, OwnershipPeriod>,
    /// When each member that sent a request was first seen, and the latest time at which it or an
    /// earlier one was still there.
    presence: Vec<(i64, i64)>,
    /// The topics whose every partition was read by a captured member, in a capture that shows the
    /// coordinator's other clients. A successor would be captured too.
    covered: HashSet<usize>,
    /// The partitions of its topics whose logs the capture shows.
    pub(crate) partitions: Vec<Partition>,
}

/// The state of a partition in a period.
#[derive(Clone)]
pub(crate) struct OwnershipPeriod {
    pub(crate) state: OwnershipState,
    pub(crate) period: Period,
    /// The index of the owner or last owner; of a subscriber if there is neither.
    pub(crate) member: usize,
    /// The exchange that shows it.
    pub(crate) n: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OwnershipState {
    /// The owner sends heartbeats.
    Assigned,
    /// The owner has asked to rejoin, and waits for its new assignment.
    Rebalancing,
    /// The owner stopped sending requests without leaving.
    Silent,
    Unassigned,
    NoMembers,
}

impl<'h> PartitionOwners<'h> {
    /// The duties in each of `groups` whose members own partitions.
    pub(crate) fn of_groups(
        history: &'h History<'_>,
        offsets: &Offsets<'_>,
        ownership: &FetchAttribution<'_>,
    ) -> Vec<PartitionOwners<'h>> {
        let index = history.index;
        let mut logs: BTreeMap<usize, BTreeSet<Partition>> = BTreeMap::new();
        for &(_, partition) in offsets.logs.keys() {
            logs.entry(partition.topic).or_default().insert(partition);
        }
        let open_servers = open_servers(index);
        let groups = history.groups().iter().filter(|it| it.kind != Some(GroupKind::Share));
        let duties = groups.map(|group| {
            let mut duties = PartitionOwners {
                index,
                group,
                cluster: group.cluster(&history.topology),
                tenures: assignment_periods(group),
                by_partition: HashMap::default(),
                rosters: HashMap::default(),
                outdated: HashMap::default(),
                presence: presence(group),
                covered: HashSet::default(),
                partitions: Vec::new(),
            };
            duties.add_tenures(offsets, ownership);
            duties.add_rosters(offsets);
            let is_open = group
                .coordinators
                .last()
                .is_some_and(|coordinator| open_servers.contains(&coordinator.endpoint));
            let owned = duties.by_partition.keys().map(|partition| partition.topic);
            for topic in BTreeSet::from_iter(owned.chain(duties.rosters.keys().copied())) {
                let partitions = logs.get(&topic).into_iter().flatten();
                let is_owned = |at| duties.by_partition.contains_key(at);
                if is_open && partitions.clone().all(is_owned) {
                    duties.covered.insert(topic);
                }
                duties.partitions.extend(partitions);
            }
            duties
        });
        duties.collect()
    }

    pub(crate) fn group(&self) -> &'h Group {
        self.group
    }

    /// Whether a partition is in the group's cluster. Another cluster may use the same group id.
    pub(crate) fn is_in_cluster(&self, offsets: &Offsets<'_>, partition: Partition) -> bool {
        offsets.identity(partition).topic.instance.cluster == self.cluster
    }

    /// The known states of a partition, in time order.
    pub(crate) fn of(
        &self,
        partition: Partition,
        ownership: &FetchAttribution<'_>,
    ) -> Vec<OwnershipPeriod> {
        let indexes = self.by_partition.get(&partition).into_iter().flatten();
        let tenures: Vec<_> = indexes.filter_map(|&idx| self.tenures.get(idx)).collect();
        let is_covered = self.covered.contains(&partition.topic);
        let mut duties = Vec::new();
        for (tenure_idx, tenure) in tenures.iter().enumerate() {
            let next = tenures.get(tenure_idx + 1);
            let limit = next.map_or(i64::MAX, |next| next.period.start);
            for mut duty in self.states(tenure, is_covered).into_iter().flatten() {
                duty.period.end = duty.period.end.min(limit);
                duties.push(duty);
            }
        }
        let outdated = self.outdated.get(&partition.topic);
        let outdated = outdated.filter(|_| ownership.added.contains_key(&partition));
        let rosters = self.rosters.get(&partition.topic).into_iter().flatten();
        for vacancy in outdated.into_iter().chain(rosters) {
            let n_begun = tenures.partition_point(|it| it.period.start < vacancy.period.end);
            let last = n_begun.checked_sub(1).and_then(|idx| tenures.get(idx));
            if last.is_none_or(|last| last.period.end <= vacancy.period.start) {
                duties.push(vacancy.clone());
            }
        }
        duties.retain(|duty| duty.period.length() > 0);
        duties.sort_by_key(|duty| duty.period.start);
        duties
    }

    fn add_tenures(&mut self, offsets: &Offsets<'_>, ownership: &FetchAttribution<'_>) {
        let mut earlier = HashMap::default();
        for (tenure_idx, tenure) in self.tenures.iter().enumerate() {
            let Some(request) = self.last_request(tenure.member) else {
                continue;
            };
            let origin = (request.server(), tenure.period.start);
            for (topic, index) in tenure.partitions() {
                if let Some(partition) = offsets.reader.partition_at(origin, Some(topic), index) {
                    self.by_partition.entry(partition).or_default().push(tenure_idx);
                }
            }
            if tenure.assignment.is_none() {
                // Members that share a client id and a host cannot be told apart.
                let client = ClientKey::of(self.index, &request);
                let shortest = earlier.entry(client).or_insert((i64::MAX, tenure_idx));
                *shortest = (tenure.period.end, tenure_idx).min(*shortest);
            }
        }
        let mut used = Vec::from_iter(first_uses(self.index, &self.group.id, offsets, ownership));
        used.retain(|&((_, partition), _)| self.is_in_cluster(offsets, partition));
        used.sort_unstable();
        for ((client, partition), time) in used {
            let tenure = earlier.get(&client).filter(|&&(end, _)| time < end);
            let Some(&(_, tenure_idx)) = tenure else {
                continue;
            };
            self.by_partition.entry(partition).or_default().insert(0, tenure_idx);
            // Only a new generation assigns partitions in a classic group, and all members see it.
            if self.group.kind == Some(GroupKind::Classic)
                && let Some(tenure) = self.tenures.get(tenure_idx)
                && let Some([assigned, ..]) = self.states(tenure, false).as_deref()
            {
                let state = OwnershipState::Unassigned;
                let vacancy = OwnershipPeriod { state, ..assigned.clone() };
                self.outdated.entry(partition.topic).or_insert(vacancy);
            }
        }
    }

    fn add_rosters(&mut self, offsets: &Offsets<'_>) {
        for roster in generation_assignments(self.group) {
            for (topic, member) in roster.subscribers {
                let Some(request) = self.last_request(member) else {
                    continue;
                };
                let origin = (request.server(), roster.period.start);
                let Some(partition) = offsets.reader.partition_at(origin, Some(topic), 0) else {
                    continue;
                };
                let end = self.silence(&request).unwrap_or(i64::MAX);
                self.rosters.entry(partition.topic).or_default().push(OwnershipPeriod {
                    state: OwnershipState::Unassigned,
                    period: Period::new(roster.period.start, roster.period.end.min(end)),
                    member,
                    n: roster.n,
                });
            }
        }
    }

    /// The successive states of the partitions in a tenure, and after it.
    fn states(
        &self,
        tenure: &AssignmentPeriod<'_>,
        is_covered: bool,
    ) -> Option<Vec<OwnershipPeriod>> {
        let member = self.group.members.get(tenure.member)?;
        let request = self.last_request(tenure.member)?;
        let Period { start, end } = tenure.period;
        let duty = |state, period, n| OwnershipPeriod { state, period, member: tenure.member, n };
        let n = tenure.n.unwrap_or(request.n);
        let mut duties = Vec::new();
        match (tenure.rejoin, self.silence(&request)) {
            (Some((asked, join)), silence) => {
                // A member sends nothing while its request is held.
                let is_held = request.n == join && !self.has_closed(request.connection);
                let end = end.min(silence.filter(|_| !is_held).unwrap_or(end));
                duties.push(duty(OwnershipState::Assigned, Period::new(start, asked), n));
                duties.push(duty(OwnershipState::Rebalancing, Period::new(asked, end), join));
            }
            (None, Some(since)) if since < end && member.left.is_none() => {
                duties.push(duty(OwnershipState::Assigned, Period::new(start, since), n));
                // Nobody can take over until the session expires, unless it has an instance id.
                let timeout = member.session_timeout_ms;
                let timeout = timeout.filter(|_| member.instance_id.is_none());
                let expiry = since.saturating_add(timeout.unwrap_or(0).saturating_mul(MILLISECOND));
                let end = if is_covered { end } else { end.min(expiry) };
                if !self.has_lost_coordinator(&request) {
                    duties.push(duty(OwnershipState::Silent, Period::new(since, end), request.n));
                }
            }
            (None, _) => duties.push(duty(OwnershipState::Assigned, Period::new(start, end), n)),
        }
        if let Some(n) = tenure.departure.filter(|_| is_covered) {
            let n_arrived = self.presence.partition_point(|&(first, _)| first <= end);
            let before = self.presence.get(n_arrived.checked_sub(1)?)?;
            let next = self.presence.get(n_arrived).map_or(i64::MAX, |next| next.0);
            if before.1 <= end {
                duties.push(duty(OwnershipState::NoMembers, Period::new(end, next), n));
            }
        }
        Some(duties)
    }

    fn last_request(&self, member: usize) -> Option<Exchange> {
        let (_, n) = self.group.members.get(member)?.last_request?;
        self.index.exchange(n as usize)
    }

    /// When a member fell silent for good, given its last request.
    fn silence(&self, request: &Exchange) -> Option<i64> {
        let last = request.response.map_or(request.time(), |it| it.time);
        let (_, end) = self.index.times()?;
        (end.saturating_sub(last) > MAX_SILENCE).then_some(last)
    }

    fn has_closed(&self, connection: u32) -> bool {
        self.index.timeline(connection).is_some_and(|tcp| tcp.close.is_some())
    }

    /// Whether a member may have gone on to a coordinator that was not captured.
    fn has_lost_coordinator(&self, request: &Exchange) -> bool {
        let is_moved = |code: &i16| [NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE].contains(code);
        self.index.errors(request).iter().any(is_moved)
            || self
                .index
                .connection(request.connection)
                .is_none_or(|connection| connection.is_closed_by_server())
    }
}

/// The servers that are seen with several client hosts, or on a loopback interface.
fn open_servers(index: &Index) -> HashSet<Endpoint> {
    let mut first_clients: HashMap<Endpoint, IpAddr> = HashMap::default();
    let connections = index.connections().iter().filter(|connection| {
        let client = connection.client.addr;
        client.is_loopback() || *first_clients.entry(connection.server).or_insert(client) != client
    });
    connections.map(|connection| connection.server).collect()
}

fn presence(group: &Group) -> Vec<(i64, i64)> {
    let seen = group.members.iter().filter(|it| it.last_request.is_some());
    let mut presence = Vec::from_iter(seen.map(|member| (member.first, member.last)));
    presence.sort_unstable();
    let mut latest = i64::MIN;
    for (_, last) in &mut presence {
        latest = latest.max(*last);
        *last = latest;
    }
    presence
}

/// When each client of a group first committed or fetched a partition of a topic that it commits.
fn first_uses<'a>(
    index: &Index,
    id: &str,
    offsets: &Offsets<'a>,
    ownership: &FetchAttribution<'a>,
) -> HashMap<(ClientKey<'a>, Partition), i64> {
    let mut uses = HashMap::default();
    let mut add = |key, time: i64| {
        let first = uses.entry(key).or_insert(time);
        *first = time.min(*first);
    };
    let mut topics = HashSet::default();
    let clients = offsets.groups.get(id).into_iter().flat_map(|it| &it.clients);
    for (&client, contact) in clients.filter(|(_, contact)| contact.has_commits) {
        for (&partition, &n) in &contact.partitions {
            topics.insert(partition.topic);
            if let Some(exchange) = index.exchange(n as usize) {
                add((client, partition), exchange.time());
            }
        }
    }
    let fetches = ownership.fetches.get(id).into_iter().flatten();
    for (&partition, starts) in fetches.filter(|(at, _)| topics.contains(&at.topic)) {
        for &(time, connection) in starts {
            if let Some(fetcher) = offsets.fetchers.get(&connection)
                && ownership.consumers.contains_key(&(connection, partition))
            {
                add((fetcher.client, partition), time);
            }
        }
    }
    uses
}
