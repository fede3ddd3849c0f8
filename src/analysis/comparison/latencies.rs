//! Compares the waits of each client id, host and API with their own. A median of all clients would
//! also move with their mix.

use std::{cmp::Reverse, collections::BTreeMap, net::IpAddr};

use foldhash::HashSet;

use super::{
    change::{Change, Stage, What, When},
    generated_ids::ClientNames,
    profile::{Usages, exchanges, grouped, hosts, joined},
    variation::MIN_EVENTS,
};
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::ApiKey;

/// A pair needs this many waits on each side.
const MIN_SAMPLES: usize = 5;

/// By what factor and by how many nanoseconds the median of a pair must change.
const CHANGED: (i64, i64) = (2, 10 * MILLISECOND);

/// The same, if fewer than one in [`MIN_SPREAD`] of the pairs of an API have changed.
const CHANGED_ALONE: (i64, i64) = (4, 25 * MILLISECOND);
const MIN_SPREAD: usize = 10;

/// One client id on one host, or on all its hosts that have too few waits on a side.
struct Pair<'u> {
    client: &'u str,
    usages: Usages<'u>,
    n_samples: [usize; 2],
    /// The three quartiles of each side.
    quartiles: [[i64; 3]; 2],
}

/// At most one row for each API and direction, the one with the most added or saved time first.
pub(super) fn changes<'u>(all: &Usages<'u>, names: &'u ClientNames<'_>) -> Vec<Change> {
    let mut rows = Vec::new();
    for (api, usages) in grouped(all, |usage| usage.api) {
        let pairs = pairs(&usages, names);
        let n_clients = grouped(&usages, |usage| names.of(usage.client_id)).len();
        rows.extend(When::BOTH.into_iter().filter_map(|it| row(api, &pairs, n_clients, it)));
    }
    rows.sort_by_key(|&(weight, _)| Reverse(weight));
    rows.into_iter().map(|(_, change)| change).collect()
}

fn pairs<'u>(usages: &Usages<'u>, names: &'u ClientNames<'_>) -> Vec<Pair<'u>> {
    let by_host = grouped(usages, |usage| (names.of(usage.client_id), usage.host));
    // A deployment replaces its pods, and each pod of a large fleet may send only now and then.
    let mut pooled: BTreeMap<(&str, Option<IpAddr>), Vec<&Usages<'u>>> = BTreeMap::new();
    for (&(client, host), own) in &by_host {
        let n_samples = |side: When| side.of(own).iter().map(|it| it.waits.len()).sum::<usize>();
        let host = host.filter(|_| When::BOTH.into_iter().all(|it| n_samples(it) >= MIN_SAMPLES));
        pooled.entry((client, host)).or_default().push(own);
    }
    let pairs = pooled.into_iter().filter_map(|((client, _), parts)| {
        let usages = joined(parts.into_iter());
        let waits = usages.each_ref().map(|side| {
            let mut waits = Vec::from_iter(side.iter().flat_map(|usage| &usage.waits).copied());
            waits.sort_unstable();
            waits
        });
        let n_samples = waits.each_ref().map(Vec::len);
        let quartiles = waits.each_ref().map(|it| [1, 2, 3].map(|nth| quartile(it, nth)));
        n_samples.iter().all(|&n| n >= MIN_SAMPLES).then_some(Pair {
            client,
            usages,
            n_samples,
            quartiles,
        })
    });
    pairs.collect()
}

/// `n_clients` also counts those that have too few waits for a pair.
fn row(api: ApiKey, pairs: &[Pair<'_>], n_clients: usize, slower: When) -> Option<(i64, Change)> {
    let mut changed = Vec::from_iter(pairs.iter().filter(|pair| pair.is_slower(slower, CHANGED)));
    if changed.len() * MIN_SPREAD < pairs.len() {
        changed.retain(|pair| pair.is_slower(slower, CHANGED_ALONE));
    }
    let n_samples =
        |side: When| changed.iter().map(|it| side.pick(it.n_samples) as u64).sum::<u64>();
    if When::BOTH.into_iter().any(|side| n_samples(side) < MIN_EVENTS) {
        return None;
    }
    changed.sort_by_key(|pair| Reverse(pair.excess(slower)));
    let medians = When::BOTH.map(|side| {
        let mut medians = Vec::from_iter(changed.iter().map(|pair| pair.median(side)));
        medians.sort_unstable();
        quartile(&medians, 2)
    });
    let (mut seen_clients, mut seen_hosts) = (HashSet::default(), HashSet::default());
    let clients = changed.iter().map(|pair| pair.client).filter(|&id| seen_clients.insert(id));
    let clients = Vec::from_iter(clients.map(str::to_owned));
    let hosts =
        changed.iter().flat_map(|pair| hosts(&pair.usages)).filter(|&it| seen_hosts.insert(it));
    let (n_changed, n_compared) = (changed.len(), pairs.len());
    let is_total = n_clients > 1 && clients.len() == n_clients && n_changed == n_compared;
    let change = Change {
        clients,
        hosts: hosts.collect(),
        exchanges: exchanges(&joined(changed.iter().map(|pair| &pair.usages))),
        ..Change::new(
            Stage::Latencies,
            What::Latency { api, is_total, medians, n_changed, n_compared },
        )
    };
    Some((changed.iter().map(|pair| pair.excess(slower)).fold(0, i64::saturating_add), change))
}

impl Pair<'_> {
    /// Whether its median is so much higher on one side, and the middle halves do not overlap.
    fn is_slower(&self, side: When, (factor, nanos): (i64, i64)) -> bool {
        let ([low, slow, _], [_, fast, high]) =
            (side.pick(self.quartiles), side.other().pick(self.quartiles));
        slow >= fast.saturating_mul(factor) && slow - fast >= nanos && low > high
    }

    fn median(&self, side: When) -> i64 {
        let [_, median, _] = side.pick(self.quartiles);
        median
    }

    /// About how much longer it waited in all on the `slower` side.
    fn excess(&self, slower: When) -> i64 {
        let difference = self.median(slower) - self.median(slower.other());
        difference.saturating_mul(slower.pick(self.n_samples) as i64)
    }
}

/// By the nearest rank, as the statistics have it.
fn quartile(sorted: &[i64], nth: usize) -> i64 {
    sorted.get((sorted.len() * nth).div_ceil(4).saturating_sub(1)).copied().unwrap_or(0)
}
