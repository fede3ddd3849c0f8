//! Pairs the exchanges of two captures: first their clients, and then what each client asked.
//!
//! Invariant: if one capture is the other without some exchanges, each remaining exchange is paired with
//! one that has the same bytes.

use std::{
    collections::{BTreeSet, VecDeque},
    hash::{BuildHasher, Hash},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet, quality::FixedState};

use super::change::When;
use crate::analysis::history::{ExchangeFilter, fields::fields};
use crate::analysis::stats::Losses;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{
    Entity, Exchange, Index, Kind, PartitionReader, PartitionRules, Session, Status,
};

/// A client id on one host.
struct Client<'a> {
    id: Option<&'a str>,
    host: Option<IpAddr>,
    /// Sorted by API, and then in the order of the capture.
    exchanges: Vec<Digest>,
}

/// The hashes by which an exchange finds its counterpart.
struct Digest {
    n: u32,
    api: ApiKey,
    is_orphan: bool,
    /// Whether the capture lacks any bytes of it.
    is_cut: bool,
    correlation_id: i32,
    request_size: u32,
    request: u64,
    response: u64,
}

pub(crate) struct Pairing {
    /// The numbers of the selected exchanges with their counterparts, in the order of the first capture.
    /// Those that only the second has come last.
    pub(crate) pairs: Vec<[Option<u32>; 2]>,
    /// The number of the other exchanges, whose counterparts a capture may have missed.
    pub(crate) n_undecided: usize,
}

pub(crate) fn pair_exchanges(captures: [(&Session, &Index, ExchangeFilter<'_>); 2]) -> Pairing {
    let [first, second] = captures.map(|(session, index, keep)| clients(session, index, keep));
    let mut matching = Matching::new([&first, &second]);
    matching.pair_by(|_, client| (client.id, client.host));
    matching.pair_by(|_, client| client.id);
    matching.pair_by(|_, client| BTreeSet::from_iter(client.exchanges.iter().map(|it| it.api)));
    let mut pairs = Vec::new();
    for clients in matching.finish() {
        let lists = clients.map(|client| client.map_or(&[][..], |it| &it.exchanges));
        for api in BTreeSet::from_iter(lists.into_iter().flatten().map(|it| it.api)) {
            let of_api = lists.map(|list| {
                let range = list.partition_point(|it| it.api < api)
                    ..list.partition_point(|it| it.api <= api);
                list.get(range).unwrap_or_default()
            });
            pairs.extend(
                align(of_api, captures).into_iter().map(|pair| pair.map(|it| it.map(|it| it.n))),
            );
        }
    }
    let (n_all, indexes) = (pairs.len(), captures.map(|(_, index, _)| index));
    let lossy = indexes.map(lossy_clients);
    pairs.retain(|numbers| {
        let mut alone = When::BOTH.into_iter().filter(|side| side.other().of(numbers).is_none());
        let may_be_missed = alone.any(|side| {
            let index = side.pick(indexes);
            let exchange = side.pick(*numbers).and_then(|n| index.exchange(n as usize));
            exchange.is_some_and(|it| {
                // A response without its request is alone because of its own capture.
                let missing = if it.request.is_some() { side.other() } else { side };
                let client_id = it.client_id.map(|id| index.name(id));
                let host = index.client_address(it.connection);
                host.is_some_and(|host| missing.of(&lossy)(host, client_id))
            })
        });
        !may_be_missed
    });
    pairs.sort_unstable_by_key(|&[first, second]| (first.is_none(), first, second));
    Pairing { n_undecided: n_all - pairs.len(), pairs }
}

/// Tests whether a capture may lack whole requests of a client id on a host, which are encrypted or in
/// a gap. Without an id, it tests any client there.
fn lossy_clients(index: &Index) -> impl Fn(IpAddr, Option<&str>) -> bool {
    let losses = Losses::of(index);
    let lossy =
        losses.affected_exchanges().filter(|it| losses.of_exchange(it).exchanges.is_partial());
    let mut ids: HashMap<_, _> = lossy.map(|it| (it.connection, None)).collect();
    if !ids.is_empty() {
        for exchange in index.exchanges() {
            ids.entry(exchange.connection).and_modify(|id| *id = id.or(exchange.client_id));
        }
    }
    let mut hosts: HashMap<_, HashSet<_>> = HashMap::default();
    for (connection, id) in ids {
        hosts
            .entry(index.client_address(connection))
            .or_default()
            .insert(id.map(|id| index.name(id)));
    }
    move |host, id| {
        let has_id =
            |ids: &HashSet<Option<&str>>| id.is_none() || ids.contains(&None) || ids.contains(&id);
        hosts.get(&Some(host)).is_some_and(has_id) || losses.of_host(host).exchanges.is_partial()
    }
}

/// Pairs the exchanges of one client and API, from the strongest likeness to the weakest.
fn align<'d>(
    lists: [&'d [Digest]; 2],
    [first, second]: [(&Session, &Index, ExchangeFilter<'_>); 2],
) -> Vec<[Option<&'d Digest>; 2]> {
    let mut matching = Matching::new(lists);
    matching.pair_by(|_, it| (it.request, it.response, it.correlation_id));
    // A message with a gap has another hash, but both captures show its id and its size.
    let outline = |it: &Digest| (it.correlation_id, it.request_size);
    let cut = HashSet::from_iter(lists.into_iter().flatten().filter(|it| it.is_cut).map(outline));
    matching.pair_by(|is_first, it| cut.get(&outline(it)).ok_or(is_first));
    matching.pair_by(|_, it| (it.request, it.response));
    // Nothing shows what a response without its request answers.
    matching.set_aside(|it| it.is_orphan);
    matching.pair_by(|_, it| it.request);
    let capture_of = |is_first, digest: &Digest| {
        let (session, index, _) = if is_first { first } else { second };
        Some((session, index, index.exchange(digest.n as usize)?))
    };
    matching.pair_by(|is_first, it| {
        let (session, index, exchange) = capture_of(is_first, it)?;
        Some((subjects(session, index, &exchange), partitions(session, &exchange)))
    });
    matching.pair_by(|is_first, it| {
        capture_of(is_first, it)
            .map(|(session, index, exchange)| subjects(session, index, &exchange))
    });
    // Names may be generated for each run. With an extra request, the order would only be a guess.
    let [one, other] = &matching.unpaired;
    if one.len() == other.len() {
        matching.pair_by(|_, _| ());
    }
    matching.finish()
}

/// The clients in the order of their first exchanges.
fn clients<'a>(session: &Session, index: &'a Index, keep: ExchangeFilter<'_>) -> Vec<Client<'a>> {
    let mut clients: HashMap<_, Vec<Digest>> = HashMap::default();
    for exchange in index.exchanges().filter(|exchange| keep(exchange)) {
        let [request, response] = [Direction::Request, Direction::Response].map(|direction| {
            let frame = exchange.message(direction).map(|message| session.frame(message));
            let content = frame.as_ref().map(|it| Content::of(&it.bytes, &exchange, direction));
            FixedState::default().hash_one(content.map(|it| (it.version, it.body)))
        });
        let Exchange { n, correlation_id, .. } = exchange;
        let (api, is_orphan) = (exchange.api_key(), exchange.request.is_none());
        let request_size = exchange.request.map_or(0, |it| it.size);
        let is_cut =
            !exchange.is_fully_captured() || exchange.status == Status::ResponseNotCaptured;
        let digest =
            Digest { n, api, is_orphan, is_cut, correlation_id, request_size, request, response };
        let key = (exchange.client_id, index.client_address(exchange.connection));
        clients.entry(key).or_default().push(digest);
    }
    let mut clients = Vec::from_iter(clients.into_iter().map(|((id, host), exchanges)| Client {
        id: id.map(|id| index.name(id)),
        host,
        exchanges,
    }));
    clients.sort_by_key(|client| client.exchanges.first().map(|it| it.n));
    clients.iter_mut().for_each(|client| client.exchanges.sort_by_key(|it| it.api));
    clients
}

/// The topics, groups and transactional ids that an exchange is about.
fn subjects(session: &Session, index: &Index, exchange: &Exchange) -> u64 {
    // The response to a request for all topics names those that exist.
    let request = if exchange.api_key() == ApiKey::METADATA {
        fields(session, exchange, Direction::Request)
    } else {
        None
    };
    let topics = match &request {
        Some(request) => request.rows("Topics").filter_map(|topic| topic.text("Name")).collect(),
        None => BTreeSet::from_iter(index.topics(exchange)),
    };
    let ids = [Entity::Group, Entity::TransactionalId].map(|it| session.entity_ids(exchange, it));
    FixedState::default().hash_one((topics, ids))
}

/// The indexes of the partitions in a request.
fn partitions(session: &Session, exchange: &Exchange) -> u64 {
    let mut reader = PartitionReader::new(session, PartitionRules::default());
    let rows = &reader.read(exchange, Direction::Request).rows;
    FixedState::default().hash_one(BTreeSet::from_iter(rows.iter().map(|row| row.partition.index)))
}

/// The bytes of a message apart from its size and correlation id.
#[derive(PartialEq)]
struct Content<'f> {
    /// With the API key.
    version: &'f [u8],
    client_id: &'f [u8],
    body: &'f [u8],
}

impl<'f> Content<'f> {
    fn of(frame: &'f [u8], exchange: &Exchange, direction: Direction) -> Content<'f> {
        let whole = Content { version: &[], client_id: &[], body: frame };
        let split = || {
            if direction == Direction::Response {
                return Some(Content { body: frame.get(8..)?, ..whole });
            }
            let id_len = i16::from_be_bytes(*frame.get(12..)?.first_chunk()?).max(0);
            let (client_id, body) = frame.get(12..)?.split_at_checked(2 + id_len as usize)?;
            Some(Content { version: frame.get(4..8)?, client_id, body })
        };
        if exchange.kind == Kind::Api { split().unwrap_or(whole) } else { whole }
    }
}

/// Whether the messages of two exchanges are whole, and have the same version and the same bytes apart
/// from their correlation ids.
pub(crate) fn are_equal(exchanges: [(&Session, &Exchange); 2], direction: Direction) -> bool {
    let messages = exchanges.map(|(session, exchange)| {
        let message = exchange.message(direction).filter(|it| it.is_fully_captured())?;
        let layout = (exchange.kind, exchange.api?, exchange.response_version, message.size);
        Some((layout, session, exchange, message))
    });
    let [Some((layout, from, one, was)), Some((other_layout, to, other, is))] = messages else {
        return false;
    };
    layout == other_layout
        && Content::of(&from.frame(was).bytes, one, direction)
            == Content::of(&to.frame(is).bytes, other, direction)
}

/// The items of two lists, as far as they have been paired.
struct Matching<'t, T> {
    pairs: Vec<[Option<&'t T>; 2]>,
    unpaired: [Vec<&'t T>; 2],
}

impl<'t, T> Matching<'t, T> {
    fn new(lists: [&'t [T]; 2]) -> Self {
        Matching { pairs: Vec::new(), unpaired: lists.map(|list| list.iter().collect()) }
    }

    /// Among the unpaired items, pairs the n-th with a key in one list with the n-th in the other. `key`
    /// is told whether the item is from the first list.
    fn pair_by<K: Hash + Eq>(&mut self, key: impl Fn(bool, &'t T) -> K) {
        let [first, second] = &mut self.unpaired;
        if first.is_empty() || second.is_empty() {
            return;
        }
        let mut waiting: HashMap<K, VecDeque<usize>> = HashMap::default();
        for (idx, &item) in second.iter().enumerate() {
            waiting.entry(key(false, item)).or_default().push_back(idx);
        }
        let mut rest = Vec::from_iter(second.drain(..).map(Some));
        first.retain(|&item| {
            let idx = waiting.get_mut(&key(true, item)).and_then(VecDeque::pop_front);
            let partner = idx.and_then(|idx| rest.get_mut(idx)?.take());
            self.pairs.extend(partner.map(|partner| [Some(item), Some(partner)]));
            partner.is_none()
        });
        second.extend(rest.into_iter().flatten());
    }

    /// Leaves the unpaired items that `is_alone` accepts without a counterpart.
    fn set_aside(&mut self, is_alone: impl Fn(&T) -> bool) {
        let [first, second] = &mut self.unpaired;
        self.pairs.extend(first.extract_if(.., |it| is_alone(it)).map(|it| [Some(it), None]));
        self.pairs.extend(second.extract_if(.., |it| is_alone(it)).map(|it| [None, Some(it)]));
    }

    fn finish(mut self) -> Vec<[Option<&'t T>; 2]> {
        self.set_aside(|_| true);
        self.pairs
    }
}
