//! Builds the accounts of all clients in one pass over the index.

use std::{collections::BTreeMap, net::IpAddr};

use foldhash::{HashMap, HashSet};

use super::{
    Activity, ClientAccount, Clients, ErrorCount, connections, count_requests,
    transfer::{TransferDraft, TransferReader},
};
use crate::analysis::history::{
    ExchangeFilter, History,
    endings::TcpConnection,
    offsets::{ClientKey, JumpCause},
    periods::{Period, Periods},
};
use crate::analysis::stats::{partitions::PartitionCounter, tally::failures};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, NameId};

impl<'a> Clients<'a> {
    pub(crate) fn of(history: &History<'a>, keep: ExchangeFilter<'_>) -> Clients<'a> {
        let mut builder = Builder {
            history,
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
    /// For each API whose last response had an error, its code and time.
    last_errors: BTreeMap<ApiKey, (i16, i64)>,
    connected: Vec<Period>,
}

impl<'a> Builder<'_, 'a> {
    fn add_exchanges(&mut self, keep: ExchangeFilter<'_>) {
        let index = self.history.index;
        let mut counter = PartitionCounter::new(self.history.session);
        for exchange in index.exchanges_by_time() {
            let is_kept = keep(&exchange);
            self.is_filtered |= !is_kept;
            let Some(draft) = self.sender(&exchange) else {
                continue;
            };
            draft.is_selected |= is_kept;
            draft.add_request(index, &exchange);
            match exchange.api_key() {
                ApiKey::PRODUCE => draft.add_produce(index, &exchange, &mut counter),
                ApiKey::FETCH | ApiKey::SHARE_FETCH => draft.add_fetch(index, &exchange),
                _ => {}
            }
        }
    }

    /// A connection without requests has no client id. It is listed with the only client on its
    /// host, or else under the host's address.
    fn add_connections(&mut self) {
        let history = self.history;
        let mut sole_clients: HashMap<Option<IpAddr>, Option<usize>> = HashMap::default();
        for (client, &idx) in &self.by_client {
            sole_clients.entry(client.address).and_modify(|sole| *sole = None).or_insert(Some(idx));
        }
        let all = &history.endings.connections;
        let brokers: HashSet<_> = all
            .iter()
            .filter(|connection| connection.is_kafka)
            .map(|connection| connection.info.server)
            .collect();
        for connection in all {
            let server = connection.info.server;
            if let Some(last) = connection.exchanges().rfind(has_client_id) {
                if let Some(draft) = self.sender(&last) {
                    draft.connected.push(connections::lifetime(connection));
                    draft.activity.is_incomplete |= connections::lacks_bytes(connection);
                    connections::add_end(&mut draft.activity, history, connection, &last);
                }
            } else if let Some(end) = connections::end_without_requests(connection)
                && (brokers.contains(&server) || history.topology.first_listing(server).is_some())
            {
                let address = Some(host(connection));
                let sole = sole_clients.get(&address).copied().flatten();
                let idx = sole.unwrap_or_else(|| self.position(ClientKey { id: "", address }));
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
            let fetcher = offsets.fetchers.get(&connection);
            let Some(Draft { fetched: Some(fetched), activity, .. }) =
                fetcher.and_then(|fetcher| self.draft(fetcher.client))
            else {
                continue;
            };
            fetched.requested.insert(partition);
            if !reading.deliveries.is_empty() {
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
            if jump.distance() < 0
                && jump.cause != JumpCause::Reset
                && let Some(draft) = self.sender_of(jump.to.n)
            {
                draft.activity.n_rewinds += 1;
            }
        }
    }

    fn finish(mut self) -> Clients<'a> {
        let mut reader = TransferReader::new(self.history);
        let mut accounts = Vec::new();
        for (client, idx) in self.by_client {
            let draft = self.drafts.get_mut(idx).filter(|draft| draft.is_selected);
            let Some(draft) = draft.map(std::mem::take) else {
                continue;
            };
            let mut finish =
                |transfer, direction| reader.finish(transfer, direction, client, &draft.requests);
            let connected: Periods = draft.connected.into_iter().collect();
            let activity = Activity {
                produced: draft.produced.map(|sent| finish(sent, Direction::Request)),
                fetched: draft.fetched.map(|received| finish(received, Direction::Response)),
                requests: count_requests(draft.requests.iter().map(|&(_, api)| api)),
                last_request: draft.requests.last().map(|&(_, api)| api),
                connected: connected.within(Period::ALWAYS).collect(),
                ..draft.activity
            };
            accounts.push(ClientAccount { client, activity });
        }
        Clients {
            accounts,
            is_filtered: self.is_filtered,
            lacks_brokers: lacks_brokers(self.history),
        }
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
    fn add_request(&mut self, index: &Index, exchange: &Exchange) {
        let api = exchange.api_key();
        let time = exchange.time();
        self.requests.push((time, api));
        if let Some((code, failed)) = self.last_errors.remove(&api)
            && let Some(errors) = self.activity.errors.get_mut(&(api, code))
        {
            errors.delays.push(time.saturating_sub(failed).max(0));
        }
        let Some(response) = &exchange.response else {
            return;
        };
        for code in failures(index, exchange) {
            let none = ErrorCount { count: 0, first: response.time, delays: Vec::new() };
            self.activity.errors.entry((api, code)).or_insert(none).count += 1;
            self.last_errors.insert(api, (code, response.time));
        }
    }

    fn add_produce(
        &mut self,
        index: &Index,
        exchange: &Exchange,
        counter: &mut PartitionCounter<'_>,
    ) {
        let activity = &mut self.activity;
        let produced = self.produced.get_or_insert_default();
        produced.add(exchange, Direction::Request);
        activity.expects_acks |= exchange.answered;
        let Some(response) = exchange.response.filter(|response| response.is_fully_captured())
        else {
            produced.add_topics(index, exchange);
            return;
        };
        let wait = response.time.saturating_sub(exchange.time());
        activity.slowest_produce = activity.slowest_produce.max(Some(wait));
        if index.errors(exchange).is_empty() {
            activity.n_acknowledged += u64::from(exchange.records);
        } else {
            produced.add_topics(index, exchange);
            let accepted = counter.count(exchange).into_values().filter(|counts| !counts.has_error);
            activity.n_acknowledged += accepted.map(|counts| counts.records).sum::<u64>();
        }
    }

    fn add_fetch(&mut self, index: &Index, exchange: &Exchange) {
        let fetched = self.fetched.get_or_insert_default();
        fetched.add(exchange, Direction::Response);
        if exchange.api_key() == ApiKey::SHARE_FETCH {
            fetched.add_topics(index, exchange);
        }
    }
}
