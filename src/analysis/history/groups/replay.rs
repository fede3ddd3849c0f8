//! Replays the exchanges of one cluster in the order in which its coordinators handled them.
//!
//! A broker reads a request only after it has answered the previous one on that connection. So a
//! LeaveGroup that is sent at 2 s, behind a JoinGroup that is answered at 13 s, is read at 13 s.
//! A request changes its group when it is read, and a response when it is sent.

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use super::{
    Coordinator, Group, GroupKind, builder::GroupBuilder, classic, exchange::GroupExchange, expiry,
    fetch_pauses::FetchPauses, heartbeats, patterns::Patterns,
};
use crate::analysis::history::{fields::Fields, topology::is_dry_run};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index, Session};

/// The FindCoordinator `KeyType` for a group coordinator.
const GROUP_COORDINATOR: i64 = 0;

/// The groups of one cluster, and what their coordinators have yet to do.
pub(super) struct Replay<'s> {
    session: &'s Session,
    index: &'s Index,
    cluster: Arc<Cluster>,
    /// By time and exchange number, so that a response precedes the request that waited for it.
    due: BTreeMap<(i64, u32), Step<'s>>,
    groups: Vec<GroupBuilder>,
    by_id: HashMap<Box<str>, usize>,
    /// By group id, the brokers that FindCoordinator has named.
    nodes: HashMap<Box<str>, Vec<Node>>,
    fetch_pauses: FetchPauses,
    patterns: Patterns,
}

enum Step<'s> {
    Read(GroupExchange<'s>),
    Answer { group: usize, member: Option<usize>, exchange: GroupExchange<'s> },
}

#[derive(PartialEq)]
struct Node {
    id: i32,
    host: Box<str>,
    port: u16,
}

impl<'s> Replay<'s> {
    pub(super) fn new(session: &'s Session, index: &'s Index) -> Replay<'s> {
        Replay {
            session,
            index,
            cluster: session.cluster(),
            due: BTreeMap::new(),
            groups: Vec::new(),
            by_id: HashMap::new(),
            nodes: HashMap::new(),
            fetch_pauses: FetchPauses::default(),
            patterns: Patterns::default(),
        }
    }

    /// Adds an exchange. They must be in the order of their requests.
    pub(super) fn add(&mut self, exchange: Exchange) {
        self.advance(exchange.time());
        let api = exchange.api_key();
        if api == ApiKey::FETCH {
            self.fetch_pauses.fetch(self.index, &exchange);
        } else if is_replayed(api)
            && let Some(decoded) = GroupExchange::of(self.session, self.index, exchange)
        {
            self.due.insert((decoded.read.time, exchange.n), Step::Read(decoded));
        }
    }

    /// Completes the timelines: adds expired members, sorts events and resolves coordinator node
    /// ids.
    pub(super) fn finish(mut self) -> Vec<Group> {
        self.advance(i64::MAX);
        let mut groups = Vec::from_iter(self.groups.into_iter().map(|builder| builder.group));
        self.fetch_pauses.finish(self.index, &mut groups);
        for group in &mut groups {
            expiry::add_expired_members(group);
            group.events.sort_by_key(|event| event.time);
            let nodes = self.nodes.get(&group.id).map_or(&[][..], Vec::as_slice);
            let named = sole_coordinator(&group.coordinators, nodes);
            for coordinator in &mut group.coordinators {
                coordinator.node = named
                    .or_else(|| self.session.broker_at(self.index, coordinator.endpoint, None));
            }
        }
        groups
    }

    /// Takes the steps that are due by `time`.
    fn advance(&mut self, time: i64) {
        while let Some(next) = self.due.first_entry().filter(|next| next.key().0 <= time) {
            match next.remove() {
                Step::Read(exchange) => self.read(exchange),
                Step::Answer { group, member, exchange } => self.answer(group, member, &exchange),
            }
        }
    }

    fn read(&mut self, exchange: GroupExchange<'s>) {
        match exchange.api() {
            ApiKey::FIND_COORDINATOR => self.find_coordinator(&exchange),
            ApiKey::OFFSET_FETCH => self.offset_fetch(&exchange),
            api if changes_topics(api) => self.change_topics(&exchange),
            _ => self.read_for_group(exchange),
        }
    }

    /// Reads a request that concerns one group.
    fn read_for_group(&mut self, exchange: GroupExchange<'s>) {
        let group_idx = self.group(exchange.request.text("GroupId").unwrap_or_default());
        let Some(group) = self.groups.get_mut(group_idx) else { return };
        group.add_coordinator(&exchange);
        let api = exchange.api();
        if let Some(kind) = group_kind(api) {
            group.set_kind(kind, &exchange);
        }
        let mut note_leave = |member| self.fetch_pauses.leave(&exchange, group_idx, member);
        let member = match api {
            ApiKey::LEAVE_GROUP => return classic::leave(group, &exchange, &mut note_leave),
            ApiKey::HEARTBEAT => return classic::heartbeat(group, &exchange),
            ApiKey::OFFSET_COMMIT => return group.commit(&exchange),
            ApiKey::JOIN_GROUP => classic::read_join(group, &exchange),
            ApiKey::SYNC_GROUP => group.sender(exchange.member_id(), &exchange),
            _ => heartbeats::read(group, &exchange, &self.cluster, &mut note_leave),
        };
        if let Some((_, answered)) = exchange.answer() {
            let step = Step::Answer { group: group_idx, member, exchange };
            self.due.insert((answered.time, answered.n), step);
        }
    }

    fn answer(&mut self, group: usize, member: Option<usize>, exchange: &GroupExchange<'_>) {
        let Some(group) = self.groups.get_mut(group) else { return };
        match exchange.api() {
            ApiKey::JOIN_GROUP => classic::answer_join(group, member, exchange),
            ApiKey::SYNC_GROUP => classic::answer_sync(group, member, exchange),
            _ => heartbeats::answer(group, member, exchange, &self.cluster),
        };
    }

    /// Returns the index of a group, creating the group if needed.
    fn group(&mut self, id: &str) -> usize {
        if let Some(&group) = self.by_id.get(id) {
            return group;
        }
        self.groups.push(GroupBuilder::new(id));
        self.by_id.insert(id.into(), self.groups.len() - 1);
        self.groups.len() - 1
    }

    fn change_topics(&mut self, exchange: &GroupExchange<'_>) {
        if exchange.exchange.is_accepted() && !is_dry_run(&exchange.request) {
            for group in &mut self.groups {
                heartbeats::change_topics(group, exchange, &mut self.patterns);
            }
        }
    }

    /// Counts an OffsetFetch and records its errors. From version 8, one request can cover several
    /// groups (KIP-709).
    fn offset_fetch(&mut self, exchange: &GroupExchange<'_>) {
        let mut fetched = |row: &Fields, errors: &[i16]| {
            let group = row.text("GroupId").map(|id| self.group(id));
            if let Some(group) = group.and_then(|group| self.groups.get_mut(group)) {
                group.add_coordinator(exchange);
                group.group.offset_fetches += 1;
                let member = group.sender(row.text("MemberId").unwrap_or_default(), exchange);
                group.errors(exchange, member, errors);
            }
        };
        fetched(&exchange.request, &exchange.errors);
        for row in exchange.request.rows("Groups") {
            let mut results = exchange.response.iter().flat_map(|response| response.rows("Groups"));
            let result = results.find(|result| result.text("GroupId") == row.text("GroupId"));
            fetched(row, &result.map_or_default(Fields::errors));
        }
    }

    /// Records the location of coordinators. A successful lookup alone does not create a group.
    fn find_coordinator(&mut self, exchange: &GroupExchange<'_>) {
        let Some(response) = &exchange.response else { return };
        if exchange.request.int("KeyType").unwrap_or(GROUP_COORDINATOR) != GROUP_COORDINATOR {
            return;
        }
        let single = response.has("NodeId").then(|| (exchange.request.text("Key"), response));
        let rows = response.rows("Coordinators").map(|row| (row.text("Key"), row)).chain(single);
        for (id, row) in rows.filter_map(|(id, row)| Some((id?, row))) {
            let errors = row.errors();
            if !errors.is_empty() {
                let group = self.group(id);
                if let Some(group) = self.groups.get_mut(group) {
                    group.errors(exchange, None, &errors);
                }
            } else if let Some(node) = Node::of(row) {
                let known = self.nodes.entry(id.into()).or_default();
                if !known.contains(&node) {
                    known.push(node);
                }
            }
        }
    }
}

fn is_replayed(api: ApiKey) -> bool {
    group_kind(api).is_some()
        || changes_topics(api)
        || matches!(api, ApiKey::OFFSET_COMMIT | ApiKey::OFFSET_FETCH | ApiKey::FIND_COORDINATOR)
}

/// The kind of group whose members use `api`.
fn group_kind(api: ApiKey) -> Option<GroupKind> {
    Some(match api {
        ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP | ApiKey::HEARTBEAT | ApiKey::LEAVE_GROUP => {
            GroupKind::Classic
        }
        ApiKey::CONSUMER_GROUP_HEARTBEAT => GroupKind::Consumer,
        ApiKey::SHARE_GROUP_HEARTBEAT => GroupKind::Share,
        ApiKey::STREAMS_GROUP_HEARTBEAT => GroupKind::Streams,
        _ => return None,
    })
}

fn changes_topics(api: ApiKey) -> bool {
    matches!(api, ApiKey::CREATE_PARTITIONS | ApiKey::CREATE_TOPICS | ApiKey::DELETE_TOPICS)
}

impl Node {
    fn of(row: &Fields) -> Option<Node> {
        Some(Node {
            id: row.int("NodeId")?.try_into().ok()?,
            host: row.text("Host")?.into(),
            port: row.int("Port")?.try_into().ok()?,
        })
    }
}

/// The node id of a coordinator that never moved: FindCoordinator named one broker, and the group
/// used one server. This identifies the broker even if it advertises a host name.
fn sole_coordinator(coordinators: &[Coordinator], nodes: &[Node]) -> Option<i32> {
    let ([Coordinator { endpoint, .. }], [node]) = (coordinators, nodes) else {
        return None;
    };
    let is_other_host = node.host.parse().is_ok_and(|addr: std::net::IpAddr| addr != endpoint.addr);
    (node.port == endpoint.port && !is_other_host).then_some(node.id)
}
