//! Tracks which member of a group owns each partition over time, and whether that member is active.
//!
//! For example, member A is assigned `orders-0` at 0 s, sends JoinGroup at 20 s, gets the partition
//! back at 23 s, and is killed at 40 s. Its session expires, and B gets the partition at 85 s. The
//! partition is `Assigned` to A until 20 s, `Rebalancing` until 23 s, `Assigned` until 40 s,
//! `Silent` until 85 s, and then `Assigned` to B.
//!
//! Invariant: a period in which a member that was not captured may own the partition has no state.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet};

use super::{
    History,
    defaults::CONSUMER_HEARTBEAT_INTERVAL,
    fetch_attribution::FetchAttribution,
    groups::{
        AssignmentPeriod, Group, GroupKind, Moment, assignment_periods, generation_assignments,
    },
    offsets::{ClientKey, Offsets},
    periods::{Period, Periods},
};
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::error_codes::{COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR};
use crate::source::session::{Endpoint, Exchange, Index, Partition};

/// A member counts as silent after two heartbeat intervals without a request. KIP-848 groups have
/// the longest default interval.
const MAX_SILENCE: i64 = 2 * CONSUMER_HEARTBEAT_INTERVAL;

/// The owners of one group's partitions over time.
pub(crate) struct PartitionOwners<'h> {
    index: &'h Index,
    group: &'h Group,
    cluster: usize,
    assignments: Vec<AssignmentPeriod<'h>>,
    /// The assignments that include each partition, in time order, as indexes into `assignments`.
    by_partition: HashMap<Partition, Vec<usize>>,
    /// By topic, the generations in which every member's assignment was captured. A partition that
    /// is in none of those assignments is unassigned for that generation.
    complete_generations: HashMap<usize, Vec<OwnershipPeriod>>,
    /// By topic, the generation that was already running when the capture began. A partition that
    /// is added to the topic stays unassigned until that generation ends.
    initial_generation: HashMap<usize, OwnershipPeriod>,
    /// The periods in which the group has at least one member that sends requests.
    presence: Periods,
    /// The topics for which any new owner of a partition would appear in the capture: every
    /// partition was read by a captured member, and the capture shows the coordinator's other
    /// clients.
    fully_captured_topics: HashSet<usize>,
    /// The partitions of the group's topics for which the capture shows log offsets.
    pub(crate) partitions: Vec<Partition>,
}

/// A period in which a partition's owner, and the state of that owner, do not change.
#[derive(Clone)]
pub(crate) struct OwnershipPeriod {
    pub(crate) state: OwnershipState,
    pub(crate) period: Period,
    /// The member index of the partition's owner or last owner, or else of a subscriber to its
    /// topic.
    pub(crate) member: usize,
    /// The number of the exchange that shows the partition's state.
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
    /// The partition owners of every group except share groups, whose members own no partitions.
    pub(crate) fn of_groups(
        history: &'h History<'_>,
        offsets: &Offsets<'_>,
        attribution: &FetchAttribution<'_>,
    ) -> Vec<PartitionOwners<'h>> {
        let index = history.index;
        let mut logs: BTreeMap<usize, BTreeSet<Partition>> = BTreeMap::new();
        for &(_, partition) in offsets.logs.keys() {
            logs.entry(partition.topic).or_default().insert(partition);
        }
        let fully_captured_servers = fully_captured_servers(index);
        let groups = history.groups().iter().filter(|group| group.kind != Some(GroupKind::Share));
        let owners = groups.map(|group| {
            let mut owners = PartitionOwners {
                index,
                group,
                cluster: group.cluster(&history.topology),
                assignments: assignment_periods(group),
                by_partition: HashMap::default(),
                complete_generations: HashMap::default(),
                initial_generation: HashMap::default(),
                presence: presence(group),
                fully_captured_topics: HashSet::default(),
                partitions: Vec::new(),
            };
            owners.add_assignments(offsets, attribution);
            owners.add_generations(offsets);
            let shows_all_clients = group
                .coordinators
                .last()
                .is_some_and(|coordinator| fully_captured_servers.contains(&coordinator.endpoint));
            let owned = owners.by_partition.keys().map(|partition| partition.topic);
            let topics: BTreeSet<_> =
                owned.chain(owners.complete_generations.keys().copied()).collect();
            for topic in topics {
                let partitions = logs.get(&topic).into_iter().flatten();
                let is_owned = |partition| owners.by_partition.contains_key(partition);
                if shows_all_clients && partitions.clone().all(is_owned) {
                    owners.fully_captured_topics.insert(topic);
                }
                owners.partitions.extend(partitions);
            }
            owners
        });
        owners.collect()
    }

    pub(crate) fn group(&self) -> &'h Group {
        self.group
    }

    /// Whether a partition is in the group's cluster. Another cluster may use the same group id.
    pub(crate) fn is_in_cluster(&self, offsets: &Offsets<'_>, partition: Partition) -> bool {
        offsets.cluster(partition) == self.cluster
    }

    /// The periods in which the capture shows who owns a partition, or that nobody does, in time
    /// order.
    pub(crate) fn of(
        &self,
        partition: Partition,
        attribution: &FetchAttribution<'_>,
    ) -> Vec<OwnershipPeriod> {
        let indexes = self.by_partition.get(&partition).into_iter().flatten();
        let assignments: Vec<_> = indexes.filter_map(|&idx| self.assignments.get(idx)).collect();
        let shows_successors = self.fully_captured_topics.contains(&partition.topic);
        let mut periods = Vec::new();
        for (assignment_idx, assignment) in assignments.iter().enumerate() {
            let next = assignments.get(assignment_idx + 1);
            let limit = next.map_or(i64::MAX, |next| next.period.start);
            for mut ownership in self.states(assignment, shows_successors).into_iter().flatten() {
                ownership.period.end = ownership.period.end.min(limit);
                periods.push(ownership);
            }
        }
        let initial_generation = self
            .initial_generation
            .get(&partition.topic)
            .filter(|_| attribution.added.contains_key(&partition));
        let complete_generations =
            self.complete_generations.get(&partition.topic).into_iter().flatten();
        for unassigned in initial_generation.into_iter().chain(complete_generations) {
            let n_begun = assignments
                .partition_point(|assignment| assignment.period.start < unassigned.period.end);
            let last = n_begun.checked_sub(1).and_then(|idx| assignments.get(idx));
            if last.is_none_or(|last| last.period.end <= unassigned.period.start) {
                periods.push(unassigned.clone());
            }
        }
        periods.retain(|ownership| ownership.period.length() > 0);
        periods.sort_by_key(|ownership| ownership.period.start);
        periods
    }

    fn add_assignments(&mut self, offsets: &Offsets<'_>, attribution: &FetchAttribution<'_>) {
        let mut assigned_before_capture = HashMap::default();
        for (assignment_idx, assignment) in self.assignments.iter().enumerate() {
            let Some(request) = self.last_request(assignment.member) else {
                continue;
            };
            let origin = (request.server(), assignment.period.start);
            for (topic, index) in assignment.partitions() {
                if let Some(partition) = offsets.reader.partition_at(origin, Some(topic), index) {
                    self.by_partition.entry(partition).or_default().push(assignment_idx);
                }
            }
            if assignment.assignment.is_none() {
                // Members that share a client id and a host cannot be told apart.
                let client = ClientKey::of(self.index, &request);
                let shortest =
                    assigned_before_capture.entry(client).or_insert((i64::MAX, assignment_idx));
                *shortest = (assignment.period.end, assignment_idx).min(*shortest);
            }
        }
        let mut used: Vec<_> =
            first_uses(self.index, &self.group.id, offsets, attribution).into_iter().collect();
        used.retain(|&((_, partition), _)| self.is_in_cluster(offsets, partition));
        used.sort_unstable();
        for ((client, partition), time) in used {
            let assignment = assigned_before_capture.get(&client).filter(|&&(end, _)| time < end);
            let Some(&(_, assignment_idx)) = assignment else {
                continue;
            };
            self.by_partition.entry(partition).or_default().insert(0, assignment_idx);
            // Only a new generation assigns partitions in a classic group, and all members see it.
            if self.group.kind == Some(GroupKind::Classic)
                && let Some(assignment) = self.assignments.get(assignment_idx)
                && let Some([assigned, ..]) = self.states(assignment, false).as_deref()
            {
                let state = OwnershipState::Unassigned;
                let unassigned = OwnershipPeriod { state, ..assigned.clone() };
                self.initial_generation.entry(partition.topic).or_insert(unassigned);
            }
        }
    }

    fn add_generations(&mut self, offsets: &Offsets<'_>) {
        for generation in generation_assignments(self.group) {
            for (topic, member) in generation.subscribers {
                let Some(request) = self.last_request(member) else {
                    continue;
                };
                let origin = (request.server(), generation.period.start);
                let Some(partition) = offsets.reader.partition_at(origin, Some(topic), 0) else {
                    continue;
                };
                let end = self.silent_since(&request).unwrap_or(i64::MAX);
                self.complete_generations.entry(partition.topic).or_default().push(
                    OwnershipPeriod {
                        state: OwnershipState::Unassigned,
                        period: Period::new(
                            generation.period.start,
                            generation.period.end.min(end),
                        ),
                        member,
                        n: generation.n,
                    },
                );
            }
        }
    }

    /// The states that the partitions of one assignment go through, including any time without
    /// members after their owner departs. `shows_successors` says that a new owner would appear in
    /// the capture.
    fn states(
        &self,
        assignment: &AssignmentPeriod<'_>,
        shows_successors: bool,
    ) -> Option<Vec<OwnershipPeriod>> {
        let member = self.group.members.get(assignment.member)?;
        let request = self.last_request(assignment.member)?;
        let Period { start, end } = assignment.period;
        let ownership =
            |state, period, n| OwnershipPeriod { state, period, member: assignment.member, n };
        let n = assignment.n.unwrap_or(request.n);
        let mut periods = Vec::new();
        match (assignment.rejoin, self.silent_since(&request)) {
            (Some(Moment { time: asked, n: join }), silent_since) => {
                // A member sends no heartbeats while the coordinator holds its JoinGroup request.
                let is_held = request.n == join && !self.has_closed(request.connection);
                let end = end.min(silent_since.filter(|_| !is_held).unwrap_or(end));
                periods.push(ownership(OwnershipState::Assigned, Period::new(start, asked), n));
                periods.push(ownership(OwnershipState::Rebalancing, Period::new(asked, end), join));
            }
            (None, Some(since)) if since < end && member.left.is_none() => {
                periods.push(ownership(OwnershipState::Assigned, Period::new(start, since), n));
                // No other member can take the partitions until the silent owner's session expires.
                // A static member, however, can be replaced at any time.
                let timeout = member.session_timeout_ms.filter(|_| member.instance_id.is_none());
                let expiry = since.saturating_add(timeout.unwrap_or(0).saturating_mul(MILLISECOND));
                let end = if shows_successors { end } else { end.min(expiry) };
                if !self.has_lost_coordinator(&request) {
                    periods.push(ownership(
                        OwnershipState::Silent,
                        Period::new(since, end),
                        request.n,
                    ));
                }
            }
            (None, _) => {
                periods.push(ownership(OwnershipState::Assigned, Period::new(start, end), n));
            }
        }
        if let Some(n) = assignment.departure.filter(|_| shows_successors) {
            let just_after = end.saturating_add(1);
            let next = self
                .presence
                .within(Period::new(just_after, i64::MAX))
                .next()
                .map_or(i64::MAX, |period| period.start);
            if next > just_after {
                periods.push(ownership(OwnershipState::NoMembers, Period::new(end, next), n));
            }
        }
        Some(periods)
    }

    fn last_request(&self, member: usize) -> Option<Exchange> {
        let (_, n) = self.group.members.get(member)?.last_request?;
        self.index.exchange(n as usize)
    }

    /// When a member fell silent for good, given its last request.
    fn silent_since(&self, request: &Exchange) -> Option<i64> {
        let last = request.response.map_or(request.time(), |response| response.time);
        let (_, end) = self.index.times()?;
        (end.saturating_sub(last) > MAX_SILENCE).then_some(last)
    }

    fn has_closed(&self, connection: u32) -> bool {
        self.index.timeline(connection).is_some_and(|tcp| tcp.close.is_some())
    }

    /// Whether a member may have gone on to a coordinator that was not captured.
    fn has_lost_coordinator(&self, request: &Exchange) -> bool {
        let is_moved = |code: &i16| [NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE].contains(code);
        self.index.sent_errors(request).iter().any(is_moved)
            || self
                .index
                .connection(request.connection)
                .is_none_or(|connection| connection.is_closed_by_server())
    }
}

/// The servers for which the capture probably shows all clients, because they are seen with several
/// client hosts or on a loopback interface.
fn fully_captured_servers(index: &Index) -> HashSet<Endpoint> {
    let mut first_clients: HashMap<Endpoint, IpAddr> = HashMap::default();
    let connections = index.connections().iter().filter(|connection| {
        let client = connection.client.addr;
        client.is_loopback() || *first_clients.entry(connection.server).or_insert(client) != client
    });
    connections.map(|connection| connection.server).collect()
}

fn presence(group: &Group) -> Periods {
    group
        .members
        .iter()
        .filter(|member| member.last_request.is_some())
        .map(|member| Period::new(member.first, member.last))
        .collect()
}

/// When each client of a group first committed or fetched a partition of a topic that it commits.
fn first_uses<'a>(
    index: &Index,
    id: &str,
    offsets: &Offsets<'a>,
    attribution: &FetchAttribution<'a>,
) -> HashMap<(ClientKey<'a>, Partition), i64> {
    let mut uses = HashMap::default();
    let mut add = |key, time: i64| {
        let first = uses.entry(key).or_insert(time);
        *first = time.min(*first);
    };
    let mut topics = HashSet::default();
    let clients = offsets.groups.get(id).into_iter().flat_map(|group| &group.clients);
    for (&client, usage) in clients.filter(|(_, usage)| usage.has_commits) {
        for (&partition, &n) in &usage.partitions {
            topics.insert(partition.topic);
            if let Some(exchange) = index.exchange(n as usize) {
                add((client, partition), exchange.time());
            }
        }
    }
    let fetches = attribution.fetches.get(id).into_iter().flatten();
    for (&partition, starts) in fetches.filter(|(partition, _)| topics.contains(&partition.topic)) {
        for &(time, connection) in starts {
            if let Some(fetcher) = offsets.fetchers.get(&connection)
                && attribution.consumers.contains_key(&(connection, partition))
            {
                add((fetcher.client, partition), time);
            }
        }
    }
    uses
}
