//! Builds the accounts of all clients in one pass over the index.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    sync::Arc,
};

use foldhash::{HashMap, HashSet};

use super::{
    Activity, ClientAccount, Clients, Recovery, connections, count_requests,
    errors::ErrorLog,
    start::{Start, looks_up_offsets},
    transfer::{TransferDraft, TransferReader},
};
use crate::analysis::history::{
    ErrorClass, ExchangeFilter, History,
    endings::{Brokers, Standing, TcpConnection},
    offsets::{ClientKey, JumpCause, Position},
    periods::Period,
};
use crate::analysis::stats::Losses;
use crate::protocol::event::SECOND;
use crate::protocol::event::{Scope, Value};
use crate::protocol::schema::{ApiKey, ApiProperty, Direction};
use crate::source::session::{
    Exchange, Index, NameId, PartitionReader, PartitionRules, Relays, Session, canonical,
};

impl<'a> Clients<'a> {
    pub(crate) fn of(history: &History<'a>, keep: ExchangeFilter<'_>) -> Clients<'a> {
        let mut builder = Builder {
            history,
            relays: history.session.relays(history.index),
            drafts: Vec::new(),
            by_client: BTreeMap::new(),
            by_connection: HashMap::default(),
            is_filtered: false,
        };
        builder.add_exchanges(keep);
        builder.add_connections();
        builder.add_partitions();
        builder.add_groups();
        builder.finish()
    }
}

struct Builder<'h, 'a> {
    history: &'h History<'a>,
    relays: Arc<Relays>,
    drafts: Vec<Draft>,
    /// The index of each client's draft.
    by_client: BTreeMap<ClientKey<'a>, usize>,
    /// The same indexes by connection number and client id, which are faster to compare.
    by_connection: HashMap<(u32, Option<NameId>), usize>,
    is_filtered: bool,
}

/// An account under construction.
#[derive(Default)]
struct Draft {
    activity: Activity,
    is_selected: bool,
    /// The time and API of each request, in time order.
    requests: Vec<(i64, ApiKey)>,
    produced: Option<TransferDraft>,
    fetched: Option<TransferDraft>,
    errors: ErrorLog,
    membership: Membership,
    connected: Vec<Period>,
    /// The starts of the connections that did more than bootstrap.
    working_starts: BTreeSet<i64>,
}

/// How long a healthy client may take to join its group, whose members must each notice the
/// rebalance at a heartbeat and then rejoin.
const MAX_STARTUP: i64 = 10 * SECOND;

/// How far a client got with a group.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Membership {
    #[default]
    None,
    SoughtCoordinator,
    AskedToJoin,
    /// It was a member, or used the coordinator without being one.
    Served,
}

impl<'a> Builder<'_, 'a> {
    fn add_exchanges(&mut self, keep: ExchangeFilter<'_>) {
        let history = self.history;
        let index = history.index;
        let mut reader = PartitionReader::new(history.session, PartitionRules::default())
            .distinguishing(&history.topology.instances);
        let counting_once = history.session.counting_once(index, &|_| true);
        for exchange in index.exchanges_by_time() {
            let is_kept = keep(&exchange);
            self.is_filtered |= !is_kept;
            // A relay's copy selects the client, but is not counted.
            let counted = counting_once(exchange);
            let exchange = counted.unwrap_or_else(|| {
                let downstream = self.relays.downstream(exchange.connection);
                Exchange { connection: downstream.unwrap_or(exchange.connection), ..exchange }
            });
            let Some(draft) = self.sender(&exchange) else {
                continue;
            };
            draft.is_selected |= is_kept;
            if counted.is_none() {
                continue;
            }
            draft.requests.push((exchange.time(), exchange.api_key()));
            draft.errors.add(history, &exchange);
            match exchange.api_key() {
                ApiKey::PRODUCE => draft.add_produce(history, &exchange),
                api if api.is(ApiProperty::LongPoll) => {
                    draft.add_fetch(index, &mut reader, &exchange)
                }
                _ => draft.add_membership(history, &exchange),
            }
        }
    }

    /// A connection without requests has no client id. It is listed with the only client on its
    /// host, or else under the host's address.
    fn add_connections(&mut self) {
        let history = self.history;
        let mut sole_clients: HashMap<Option<IpAddr>, Option<usize>> = HashMap::default();
        for (client, &idx) in &self.by_client {
            sole_clients
                .entry(client.address.map(canonical))
                .and_modify(|sole| *sole = None)
                .or_insert(Some(idx));
        }
        let all = &history.endings.connections;
        let kafka = || all.iter().filter(|connection| connection.is_kafka);
        let servers: HashSet<_> = kafka().map(|connection| connection.info.server).collect();
        let client_hosts: HashSet<_> = kafka().map(TcpConnection::host).collect();
        let attempts = history.endings.attempts();
        let brokers = Brokers::of(history, &attempts);
        let failed: HashSet<_> =
            attempts.iter().filter(|it| it.never_connected()).map(|it| it.n).collect();
        let is_to_broker = |connection: &TcpConnection<'_>| {
            let server = connection.info.server;
            // A Kafka client's bootstrap addresses need not be among the capture's brokers.
            let is_attempt = failed.contains(&connection.n)
                && brokers.standing(connection.server()).is_some_and(|standing| {
                    standing == Standing::Broker || client_hosts.contains(&connection.host())
                });
            is_attempt || servers.contains(&server) || brokers.is_advertised(server)
        };
        for connection in all {
            if connection.is_relayed {
                continue;
            }
            if let Some(last) = connection.exchanges().rfind(has_client_id) {
                if let Some(draft) = self.sender(&last) {
                    let lifetime = connections::lifetime(connection);
                    draft.connected.push(lifetime);
                    if connection.exchanges().any(|it| !it.api_key().is_preliminary()) {
                        draft.working_starts.insert(lifetime.start);
                    }
                    draft.activity.is_incomplete |= connections::lacks_bytes(connection);
                    connections::add_end(&mut draft.activity, history, connection, &last);
                }
            } else if let Some(end) = connections::end_without_requests(connection)
                && is_to_broker(connection)
            {
                let dialling =
                    history.topology.dialling_host(connection.host(), connection.server());
                let address =
                    Some(if dialling == connection.host() { host(connection) } else { dialling });
                let listed = sole_clients.entry(address.map(canonical)).or_default();
                let idx =
                    *listed.get_or_insert_with(|| self.position(ClientKey { id: "", address }));
                if let Some(draft) = self.drafts.get_mut(idx) {
                    draft.is_selected |= !self.is_filtered;
                    draft.activity.ends.entry(end).or_default().add(connection);
                }
            }
        }
    }

    fn add_partitions(&mut self) {
        let history = self.history;
        let offsets = history.offsets();
        for (&(_, partition), log) in &offsets.logs {
            for append in &log.appends {
                if let Some(Draft { produced: Some(produced), .. }) = self.sender_of(append.n) {
                    produced.partitions.insert(partition);
                }
            }
        }
        for (key @ &(connection, partition), reading) in &offsets.readings {
            let truncations = offsets.truncations.iter().filter(|cut| cut.partition == partition);
            let resumed: Vec<_> = truncations.map(|cut| cut.resumed).collect();
            for &(at, range) in &reading.records {
                let cuts =
                    resumed.iter().filter(|cut| cut.time <= at.time && cut.offset < range.end);
                let n_cuts = cuts.count();
                if let Some(Draft { fetched: Some(fetched), .. }) = self.sender_of(at.n) {
                    fetched.is_traced = true;
                    fetched.received.entry(partition).or_default().push((n_cuts, range));
                }
            }
            let fetcher = offsets.fetchers.get(&connection);
            let Some(Draft { fetched: Some(fetched), activity, .. }) =
                fetcher.and_then(|fetcher| self.draft(fetcher.client))
            else {
                continue;
            };
            fetched.requested.insert(partition);
            fetched.aborted.entry(partition).or_default().extend(&reading.aborted);
            let first_run = reading.fetch_runs.0.first();
            let start =
                first_run.map_or(Start::Elsewhere, |run| Start::of(history, partition, run));
            activity.start = activity.start.max(start);
            if !reading.deliveries.is_empty() {
                fetched.is_traced = true;
                fetched.partitions.insert(partition);
            }
            fetched.has_markers |= reading
                .deliveries
                .iter()
                .any(|delivery| delivery.last_record != delivery.end.offset.checked_sub(1));
            let consumer = history.fetch_attribution().consumers.get(key);
            let group = consumer.and_then(|consumer| consumer.group());
            activity.groups.extend(group.map(str::to_owned));
        }
        for fetcher in offsets.fetchers.values().filter(|fetcher| fetcher.is_replica) {
            if let Some(draft) = self.draft(fetcher.client) {
                draft.activity.is_follower = true;
            }
        }
    }

    fn add_groups(&mut self) {
        let history = self.history;
        for (id, group) in &history.offsets().groups {
            for &(_, client) in group.members.keys() {
                if let Some(draft) = self.draft(client) {
                    draft.activity.groups.insert(id.clone());
                }
            }
        }
        for commits in history.offsets().committed.values().flat_map(|group| group.values()) {
            for (previous, commit) in commits.iter().zip(commits.iter().skip(1)) {
                if commit.offset < previous.offset
                    && let Some(draft) = self.sender_of(commit.n)
                {
                    draft.activity.n_backward_commits += 1;
                }
            }
        }
        let consumers = history.fetch_attribution().progress.values();
        for jump in consumers.flat_map(|progress| &progress.jumps) {
            // A new owner starts at the committed offset, even if the old one had fetched beyond it.
            let client_at = |at: Position| {
                Some(ClientKey::of(history.index, &history.index.exchange(at.n as usize)?))
            };
            let is_takeover =
                jump.cause == JumpCause::Uncommitted && client_at(jump.from) != client_at(jump.to);
            if jump.distance() < 0
                && !is_takeover
                && jump.cause != JumpCause::Reset
                && let Some(draft) = self.sender_of(jump.to.n)
            {
                draft.activity.n_rewinds += 1;
                draft.activity.n_rewound =
                    draft.activity.n_rewound.saturating_add(jump.distance().unsigned_abs());
            }
        }
    }

    fn finish(mut self) -> Clients<'a> {
        let mut reader = TransferReader::new(self.history);
        let lacks_brokers = lacks_brokers(self.history);
        let losses = Losses::of(self.history.index);
        let mut accounts = Vec::new();
        for (client, idx) in self.by_client {
            let draft = self.drafts.get_mut(idx).filter(|draft| draft.is_selected);
            if let Some(mut draft) = draft.map(std::mem::take) {
                draft.activity.is_incomplete |=
                    client.address.is_some_and(|host| losses.of_host(host).is_partial());
                let activity = draft.finish(&mut reader, client, lacks_brokers);
                accounts.push(ClientAccount { client, activity, finding: None });
            }
        }
        let recovery = Recovery::of(self.history, &mut accounts);
        Clients { accounts, recovery, is_filtered: self.is_filtered, lacks_brokers }
    }

    fn sender_of(&mut self, n: u32) -> Option<&mut Draft> {
        self.sender(&self.history.index.exchange_inlined(n as usize)?)
    }

    fn sender(&mut self, exchange: &Exchange) -> Option<&mut Draft> {
        if !has_client_id(exchange) {
            return None;
        }
        let key = (exchange.connection, exchange.client_id);
        if let Some(&idx) = self.by_connection.get(&key) {
            return self.drafts.get_mut(idx);
        }
        let idx = self.position(ClientKey::of(self.history.index, exchange));
        self.by_connection.insert(key, idx);
        self.drafts.get_mut(idx)
    }

    fn draft(&mut self, client: ClientKey<'a>) -> Option<&mut Draft> {
        self.drafts.get_mut(*self.by_client.get(&client)?)
    }

    /// The index of a client's draft, which is added if the client is new.
    fn position(&mut self, client: ClientKey<'a>) -> usize {
        *self.by_client.entry(client).or_insert_with(|| {
            self.drafts.push(Draft::default());
            self.drafts.len() - 1
        })
    }
}

fn lacks_brokers(history: &History<'_>) -> bool {
    let topology = &history.topology;
    let captured: HashSet<_> = history
        .endings
        .connections
        .iter()
        .filter(|connection| !connection.is_between_brokers(history))
        .filter_map(|connection| {
            topology.broker_of(connection.n, connection.info.server, connection.tcp.start)
        })
        .collect();
    topology.brokers.addresses.keys().any(|node| !captured.contains(node))
}

/// Whether a request header was captured. Its client id may be null.
fn has_client_id(exchange: &Exchange) -> bool {
    exchange.request.is_some() && exchange.api.is_some()
}

fn host(connection: &TcpConnection<'_>) -> IpAddr {
    let proxied = connection.index.proxied_client(connection.n);
    proxied.map_or(connection.info.client.addr, |client| client.ip())
}

impl Draft {
    fn add_produce(&mut self, history: &History<'_>, exchange: &Exchange) {
        let activity = &mut self.activity;
        let produced = self.produced.get_or_insert_default();
        produced.add(history.index, exchange, Direction::Request);
        activity.expects_acks |= exchange.answered;
        // Some brokers answer all the same, and those records count as written.
        if !exchange.answered && exchange.response.is_none() {
            activity.n_without_acks += u64::from(exchange.records);
        }
        if !exchange.is_accepted() {
            produced.add_topics(history.index, exchange);
        }
        if let Some(response) = exchange.response.filter(|response| response.is_fully_captured()) {
            let wait = response.time.saturating_sub(exchange.time());
            activity.slowest_produce = activity.slowest_produce.max(Some(wait));
        }
    }

    fn add_fetch(&mut self, index: &Index, reader: &mut PartitionReader<'_>, exchange: &Exchange) {
        let fetched = self.fetched.get_or_insert_default();
        fetched.add(index, exchange, Direction::Response);
        if exchange.api_key() == ApiKey::SHARE_FETCH {
            fetched.add_topics(index, exchange);
            if exchange.records > 0 {
                fetched.add_acquired(reader, exchange);
            }
        }
    }

    fn add_membership(&mut self, history: &History<'_>, exchange: &Exchange) {
        let is_admitted = || {
            let close = history.endings.connection(exchange.connection)?.client_close();
            let answered = exchange.response?.time;
            Some(exchange.is_accepted() && close.is_none_or(|closed| answered <= closed))
        };
        let reached = match exchange.api_key() {
            ApiKey::FIND_COORDINATOR
                if self.membership == Membership::None
                    && is_about_group(history.session, exchange) =>
            {
                Membership::SoughtCoordinator
            }
            api if api == ApiKey::JOIN_GROUP || api.is(ApiProperty::Assigning) => {
                match is_admitted() {
                    Some(true) => Membership::Served,
                    _ => Membership::AskedToJoin,
                }
            }
            ApiKey::HEARTBEAT | ApiKey::SYNC_GROUP | ApiKey::OFFSET_COMMIT => Membership::Served,
            _ => Membership::None,
        };
        self.membership = self.membership.max(reached);
    }

    fn finish<'a>(
        mut self,
        reader: &mut TransferReader<'_, 'a>,
        client: ClientKey<'a>,
        lacks_brokers: bool,
    ) -> Activity {
        let is_complete = !self.activity.is_incomplete;
        let shows_retry = |code| {
            is_complete && !(lacks_brokers && ErrorClass::of(ApiKey::PRODUCE, code).follows_move())
        };
        let ledger = reader.history.writes().of_client(client);
        let (fates, unhealed) =
            ledger.map_or_default(|it| it.fates(reader.capture_end, shows_retry));
        if let Some(produced) = &mut self.produced {
            produced.n_distinct = Some(fates.total());
        }
        let requests = count_requests(self.requests.iter().map(|&(_, api)| api));
        let has_failed_to_join = match self.membership {
            // A tool also looks for the coordinator, but then sends it other requests.
            Membership::SoughtCoordinator => {
                !lacks_brokers && requests.keys().all(|&api| api.is_preliminary())
            }
            Membership::AskedToJoin => true,
            Membership::None | Membership::Served => false,
        };
        if !is_complete || !looks_up_offsets(self.requests.iter().map(|&(_, api)| api)) {
            self.activity.start = Start::Elsewhere;
        }
        let appeared = self.requests.first().map_or(i64::MIN, |&(time, _)| time);
        let is_starting = reader.capture_end.saturating_sub(appeared) < MAX_STARTUP
            && self.connected.iter().any(|period| period.end == i64::MAX);
        let mut finish =
            |transfer, direction| reader.finish(transfer, direction, client, &self.requests);
        Activity {
            produced: self.produced.map(|sent| finish(sent, Direction::Request)),
            fetched: self.fetched.map(|received| finish(received, Direction::Response)),
            fates,
            errors: self.errors.finish(|code| !unhealed.contains(&code)),
            has_failed_to_join: has_failed_to_join && is_complete,
            is_starting,
            requests,
            last_request: self.requests.last().map(|&(_, api)| api),
            connected: connections::visits(self.connected, &self.working_starts),
            ..self.activity
        }
    }
}

/// Whether a FindCoordinator request names a group, and not a transactional id or share partition.
fn is_about_group(session: &Session, exchange: &Exchange) -> bool {
    let mut is_group = true;
    session.raw_visit_fields(
        exchange,
        Direction::Request,
        Scope::SCALARS,
        &mut |node, value, _| {
            is_group &= !matches!((node.name, value), ("KeyType", Value::Int8(1..)));
        },
    );
    is_group
}
