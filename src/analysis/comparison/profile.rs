//! Sums up the traffic of one side by client id, host and API.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet};

use super::{
    change::When,
    side::Side,
    variation::{Counts, N_SLICES, slice_of},
};
use crate::analysis::history::{
    periods::Period,
    waits::{Wait, WaitPart, is_wait_unknown},
};
use crate::analysis::stats::{
    Losses, Precisions, encrypted_kafka, failures, undecoded_connections,
};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index};

/// A connection that lacks a smaller share of its bytes cannot hide a fall by a factor of 1.5.
const MIN_HIDING_LOSS: f64 = 0.1;

/// Nor can unread connections that are open for a smaller share of the time of their host's others.
const MIN_UNREAD_SHARE: f64 = 0.25;

pub(super) struct Profile<'a> {
    pub(super) side: Side<'a>,
    /// Sorted by client id, host and API.
    pub(super) usages: Vec<Usage<'a>>,
    /// Those of all exchanges in the period, whatever the filter.
    pub(super) client_ids: HashSet<&'a str>,
    /// The share of the exchanges that lack bytes or their response.
    pub(super) incomplete_share: f64,
    /// By host, the sum of the shares of the period for which it had connections whose requests are
    /// encrypted or not captured.
    unread: BTreeMap<IpAddr, f64>,
    /// The same for the connections whose requests were read.
    read: BTreeMap<IpAddr, f64>,
}

/// The requests of one API from one client id on one host.
pub(super) struct Usage<'a> {
    /// Empty if it is null.
    pub(super) client_id: &'a str,
    pub(super) host: Option<IpAddr>,
    pub(super) api: ApiKey,
    pub(super) exchanges: Vec<u32>,
    pub(super) slices: [Slice; N_SLICES],
    /// In nanoseconds, without their intended parts.
    pub(super) waits: Vec<i64>,
    /// Each error code with the number of its exchange.
    pub(super) errors: Vec<(i16, u32)>,
    /// Which figures the capture lacks some of.
    pub(super) precisions: Precisions,
    /// Of which it may lack so much that they only seem to be low.
    pub(super) hidden: Precisions,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Slice {
    pub(super) requests: u64,
    pub(super) bytes: u64,
    pub(super) errors: u64,
    pub(super) records: u64,
    /// Only those that were produced.
    pub(super) batches: u64,
}

impl<'a> Profile<'a> {
    pub(super) fn of(side: Side<'a>) -> Profile<'a> {
        let Side { session, index, .. } = side;
        let has = |exchange: &Exchange| side.has(exchange);
        let (counted, losses) = (session.counting_once(index, &has), Losses::of(index));
        let (mut usages, mut unread) = (HashMap::default(), unread_connections(side));
        let mut read = HashSet::default();
        for exchange in index.exchanges().filter_map(counted) {
            let precisions = losses.of_exchange(&exchange);
            let is_hiding = precisions.is_partial() && !lacks_little(index, exchange.connection);
            // A response without its request shows neither its client id nor its API.
            if exchange.api.is_none() || exchange.request.is_none() {
                if is_hiding && precisions.exchanges.is_partial() {
                    unread.insert(exchange.connection);
                }
                continue;
            }
            let key =
                (exchange.client_id, index.client_address(exchange.connection), exchange.api_key());
            let usage = usages.entry(key).or_insert_with(|| Usage::new(index, &exchange));
            usage.add(side, &exchange);
            read.insert(exchange.connection);
            usage.precisions.add(precisions);
            if is_hiding {
                usage.hidden.add(precisions);
            }
        }
        let mut usages = Vec::from_iter(usages.into_values());
        usages.sort_by_key(|usage| (usage.client_id, usage.host, usage.api));
        let (mut ids, mut n_selected, mut n_incomplete) = (HashSet::default(), 0_u32, 0);
        for exchange in index.exchanges().filter(|it| side.period.contains(side.end_of(it))) {
            ids.insert(exchange.client_id);
            if (side.keep)(&exchange) {
                let is_unanswered = exchange.answered && exchange.response.is_none();
                n_selected += 1;
                n_incomplete += u32::from(is_unanswered || !exchange.is_fully_captured());
            }
        }
        Profile {
            side,
            usages,
            client_ids: ids.into_iter().flatten().map(|id| index.name(id)).collect(),
            incomplete_share: f64::from(n_incomplete) / f64::from(n_selected.max(1)),
            unread: open_shares(side, unread),
            read: open_shares(side, read),
        }
    }

    pub(super) fn n_exchanges(&self) -> usize {
        self.usages.iter().map(|usage| usage.exchanges.len()).sum()
    }
}

impl<'a> Usage<'a> {
    fn new(index: &'a Index, exchange: &Exchange) -> Usage<'a> {
        Usage {
            client_id: exchange.client_id.map_or("", |id| index.name(id)),
            host: index.client_address(exchange.connection),
            api: exchange.api_key(),
            exchanges: Vec::new(),
            slices: Default::default(),
            waits: Vec::new(),
            errors: Vec::new(),
            precisions: Precisions::default(),
            hidden: Precisions::default(),
        }
    }

    fn add(&mut self, side: Side<'_>, exchange: &Exchange) {
        let Side { session, index, period, .. } = side;
        self.exchanges.push(exchange.n);
        if !exchange.latency_precision().is_partial() && !is_wait_unknown(session, exchange) {
            let wait = Wait::of(session, index, exchange);
            self.waits.extend(wait.map(|it| it.total() - it.part(WaitPart::Intended).unwrap_or(0)));
        }
        let n_errors = self.errors.len();
        self.errors.extend(failures(index, exchange).map(|code| (code, exchange.n)));
        if let Some(slice) = self.slices.get_mut(slice_of(side.end_of(exchange), period)) {
            let messages = [exchange.request, exchange.response].into_iter().flatten();
            slice.requests += 1;
            slice.bytes += messages.map(|message| u64::from(message.size)).sum::<u64>();
            slice.errors += u64::from(self.errors.len() > n_errors);
            slice.records += u64::from(exchange.records);
        }
    }
}

/// The encrypted and undecoded connections to brokers that were active on `side`.
fn unread_connections(Side { index, period, .. }: Side<'_>) -> BTreeSet<u32> {
    let encrypted = encrypted_kafka(index).into_iter().map(|it| it.connection);
    let with_gaps = undecoded_connections(index).filter(|(it, _)| it.counts.a.lost > 0);
    let is_active = |&n: &u32| {
        index.timeline(n).is_some_and(|tcp| period.overlaps(Period::new(tcp.start, tcp.end)))
    };
    encrypted.chain(with_gaps.map(|(_, n)| n)).filter(is_active).collect()
}

/// By host, the sum of the shares of the period for which the `connections` were open.
fn open_shares(
    Side { index, period, .. }: Side<'_>,
    connections: impl IntoIterator<Item = u32>,
) -> BTreeMap<IpAddr, f64> {
    let mut shares = BTreeMap::new();
    let described =
        connections.into_iter().filter_map(|n| index.client_address(n).zip(index.timeline(n)));
    for (host, tcp) in described {
        let overlap = period.intersection(Period::new(tcp.start, tcp.end)).length();
        *shares.entry(host).or_default() += overlap as f64 / period.length().max(1) as f64;
    }
    shares
}

/// Whether all that a connection lacks is a few packets.
fn lacks_little(index: &Index, n: u32) -> bool {
    let Some((connection, tcp)) = index.connection(n).zip(index.timeline(n)) else { return false };
    let ends = [&connection.counts.a, &connection.counts.b];
    !tcp.is_one_sided
        && ends.iter().any(|it| it.lost > 0)
        && ends.iter().all(|it| it.lost as f64 <= MIN_HIDING_LOSS * it.bytes as f64)
}

/// For each side, the hosts whose traffic may have moved to connections that cannot be read there.
pub(super) fn unread_hosts(profiles: &[Profile<'_>; 2]) -> [BTreeSet<IpAddr>; 2] {
    When::BOTH.map(|side| {
        let other = side.other().of(profiles);
        let moved = side.of(profiles).unread.iter().filter(|&(host, share)| {
            let added = share - other.unread.get(host).unwrap_or(&0.0);
            added >= MIN_UNREAD_SHARE * other.read.get(host).map_or(1.0, |read| read.min(1.0))
        });
        moved.map(|(&host, _)| host).collect()
    })
}

/// Some usages of each side.
pub(super) type Usages<'u> = [Vec<&'u Usage<'u>>; 2];

/// Splits `usages` by a key.
pub(super) fn grouped<'u, K: Ord>(
    usages: &Usages<'u>,
    key: impl Fn(&'u Usage<'u>) -> K,
) -> BTreeMap<K, Usages<'u>> {
    let mut groups: BTreeMap<K, Usages<'u>> = BTreeMap::new();
    for side in When::BOTH {
        for &usage in side.of(usages) {
            side.of_mut(groups.entry(key(usage)).or_default()).push(usage);
        }
    }
    groups
}

/// The usages of all `parts` together.
pub(super) fn joined<'p, 'u: 'p>(
    parts: impl Iterator<Item = &'p Usages<'u>> + Clone,
) -> Usages<'u> {
    When::BOTH.map(|side| parts.clone().flat_map(|part| side.of(part)).copied().collect())
}

pub(super) fn exchanges(usages: &Usages<'_>) -> [Vec<u32>; 2] {
    usages.each_ref().map(|side| side.iter().flat_map(|it| &it.exchanges).copied().collect())
}

pub(super) fn hosts(usages: &Usages<'_>) -> Vec<IpAddr> {
    Vec::from_iter(BTreeSet::from_iter(usages.iter().flatten().filter_map(|usage| usage.host)))
}

pub(super) fn counts(usages: &Usages<'_>, count: impl Fn(&Slice) -> u64) -> Counts {
    usages.each_ref().map(|side| {
        std::array::from_fn(|idx| side.iter().filter_map(|it| it.slices.get(idx)).map(&count).sum())
    })
}
