//! Finds the rates, and the sizes of batches, that have changed by more than they vary by themselves.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::{
    change::{Change, Figure, Shift, Stage, What, When},
    generated_ids::ClientNames,
    profile::{Usage, Usages, counts, exchanges, grouped, hosts, joined},
    variation::{
        Counts, MIN_EVENTS, MIN_SHARE, changed_rate, changed_ratio, differ_by_factor, ratio, sums,
    },
};
use crate::analysis::stats::Precisions;
use crate::protocol::schema::ApiKey;

const RATES: [Figure; 4] = [Figure::Records, Figure::Requests, Figure::Bytes, Figure::Errors];

/// Clients stand for the total of their API if they cause this share of its change.
const MAIN_SHARE: f64 = 2.0 / 3.0;

/// A client or host is named if it contributes this share of what the largest does.
const MIN_CONTRIBUTION: f64 = 0.1;

/// Rates of records within this factor are as many.
const MAX_STEADY_FACTOR: f64 = 1.25;

struct Rates<'r> {
    names: &'r ClientNames<'r>,
    seconds: [f64; 2],
    unread_hosts: &'r [BTreeSet<IpAddr>; 2],
    /// Each of [`RATES`] with its higher value for all traffic.
    totals: [(Figure, f64); RATES.len()],
}

/// The clients of an API that have the same trend share a row.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Trend {
    is_batching: bool,
    higher: When,
}

/// The changes by API, the largest share first.
pub(super) fn changes(
    all: &Usages<'_>,
    names: &ClientNames<'_>,
    seconds: [f64; 2],
    unread_hosts: &[BTreeSet<IpAddr>; 2],
) -> Vec<Change> {
    let mut rates = Rates { names, seconds, unread_hosts, totals: RATES.map(|it| (it, 0.0)) };
    rates.totals = RATES.map(|it| (it, rates.means(it, all).into_iter().fold(0.0, f64::max)));
    let apis = grouped(all, |usage| usage.api);
    let mut rows = Vec::from_iter(apis.iter().flat_map(|(&api, usages)| rates.rows(api, usages)));
    // What is fetched follows what is produced.
    let produced =
        rows.iter().filter(|row| row.0 == ApiKey::PRODUCE).map(|row| row.1).reduce(f64::max);
    for (_, share, _) in rows.iter_mut().filter(|row| row.0 == ApiKey::FETCH) {
        *share = share.min(produced.unwrap_or(*share));
    }
    rows.sort_by(|(_, a, _), (_, b, _)| b.total_cmp(a));
    rows.into_iter().map(|(.., change)| change).collect()
}

impl Rates<'_> {
    /// The rows of one API with their shares. Its total stands for clients that are too small to show.
    fn rows(&self, api: ApiKey, usages: &Usages<'_>) -> Vec<(ApiKey, f64, Change)> {
        let clients = grouped(usages, |usage| self.names.of(usage.client_id));
        let mut trends: BTreeMap<Trend, Vec<_>> = BTreeMap::new();
        for own in clients.values() {
            if let Some(trend) = Trend::of(&self.shifts(own)) {
                trends.entry(trend).or_default().push(own);
            }
        }
        // Without a ratio, which another mix of clients would change.
        let total = self.rate_shifts(usages);
        let is_unexplained = main_shift(&total).is_some_and(|main| {
            let parts = trends.values().flatten().map(|own| self.excess(main, own).max(0.0));
            parts.sum::<f64>() < MAIN_SHARE * self.excess(main, usages)
        });
        let mut rows = BTreeMap::from_iter(trends.into_iter().map(|(trend, parts)| {
            let own = joined(parts.iter().copied());
            (trend, (self.shifts(&own), own, parts.len()))
        }));
        if is_unexplained && let Some(trend) = Trend::of(&total) {
            rows.insert(trend, (total, usages.clone(), clients.len()));
        }
        let rows = rows.into_values().filter_map(|(shifts, own, n_clients)| {
            let is_total = n_clients > 1 && n_clients == clients.len();
            Some((api, main_shift(&shifts)?.share, self.row(api, is_total, shifts, &own)?))
        });
        rows.collect()
    }

    fn row(
        &self,
        api: ApiKey,
        is_total: bool,
        shifts: Vec<Shift>,
        usages: &Usages<'_>,
    ) -> Option<Change> {
        let main = shifts.iter().find(|it| it.figure == Figure::Bytes).or(main_shift(&shifts))?;
        let clients = self.contributors(main, usages, |usage| self.names.of(usage.client_id));
        let named =
            Vec::from_iter(self.contributors(main, usages, |it| it.host).into_iter().flatten());
        let is_partial = When::BOTH.into_iter().any(|side| {
            let lacks =
                |it: &&Usage<'_>| shifts.iter().any(|shift| lacks(shift.figure, it.precisions));
            side.of(usages).iter().any(lacks) || self.is_unread(side, usages)
        });
        let has_other_hosts = named.len() < hosts(usages).len();
        let what = What::Figures { api, is_total, is_partial, has_other_hosts, shifts };
        Some(Change {
            clients: clients.into_iter().map(str::to_owned).collect(),
            hosts: named,
            exchanges: exchanges(usages),
            ..Change::new(Stage::Rates, what)
        })
    }

    /// The changed sizes of requests and batches, and then the changed rates.
    fn shifts(&self, usages: &Usages<'_>) -> Vec<Shift> {
        let rates = self.rate_shifts(usages);
        let may_lack_records = |usage: &&Usage<'_>| usage.hidden.records().is_partial();
        if usages.iter().flatten().any(may_lack_records) {
            return rates;
        }
        let [records, requests] =
            [Figure::Records, Figure::Requests].map(|it| counts_of(it, usages));
        let [before, after] = self.means(Figure::Records, usages);
        let is_steady = before.max(after) < MAX_STEADY_FACTOR * before.min(after);
        let share = before.min(after) / self.total(Figure::Records);
        let mut shifts = Vec::new();
        if is_steady && rates.iter().any(|shift| shift.figure == Figure::Requests) {
            let values = ratio(&records, &requests);
            shifts.push(Shift { figure: Figure::RecordsPerRequest, values, share: 0.0 });
        }
        let batches = counts(usages, |slice| slice.batches);
        if share >= MIN_SHARE
            && sums(&batches).iter().all(|&n| n >= MIN_EVENTS)
            && let Some(values) = changed_ratio(&records, &batches)
        {
            let share = if rates.is_empty() { share } else { 0.0 };
            shifts.push(Shift { figure: Figure::RecordsPerBatch, values, share });
        }
        shifts.extend(rates);
        shifts
    }

    fn rate_shifts(&self, usages: &Usages<'_>) -> Vec<Shift> {
        RATES.into_iter().filter_map(|figure| self.rate_shift(figure, usages)).collect()
    }

    fn rate_shift(&self, figure: Figure, usages: &Usages<'_>) -> Option<Shift> {
        let values @ [before, after] = changed_rate(&counts_of(figure, usages), self.seconds)?;
        let share = (after - before).abs() / self.total(figure);
        let events = if figure == Figure::Errors { figure } else { Figure::Requests };
        let has_events = sums(&counts_of(events, usages)).iter().any(|&n| n >= MIN_EVENTS);
        let lower = When::higher(values).other();
        let may_be_hidden = lower.of(usages).iter().any(|usage| lacks(figure, usage.hidden))
            || self.is_unread(lower, usages);
        (has_events && share >= MIN_SHARE && !may_be_hidden).then_some(Shift {
            figure,
            values,
            share,
        })
    }

    /// Whether a host of `usages` has connections on `side` that cannot be read.
    fn is_unread(&self, side: When, usages: &Usages<'_>) -> bool {
        let mut hosts = usages.iter().flatten().filter_map(|usage| usage.host);
        hosts.any(|host| side.of(self.unread_hosts).contains(&host))
    }

    /// The parts of `usages` that have changed like `shift`, the largest contributor first.
    fn contributors<'u, K: Ord>(
        &self,
        shift: &Shift,
        usages: &Usages<'u>,
        key: impl Fn(&'u Usage<'u>) -> K,
    ) -> Vec<K> {
        let parts = grouped(usages, key).into_iter();
        let changed = parts.filter(|(_, own)| differ_by_factor(self.means(shift.figure, own)));
        let mut weights = Vec::from_iter(changed.map(|(key, own)| (self.excess(shift, &own), key)));
        weights.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        let least = weights.first().map_or(0.0, |(largest, _)| MIN_CONTRIBUTION * largest);
        let named = weights.into_iter().take_while(|&(weight, _)| weight > 0.0 && weight >= least);
        named.map(|(_, key)| key).collect()
    }

    /// By how much the figure of `usages` is higher on the higher side of `shift`.
    fn excess(&self, shift: &Shift, usages: &Usages<'_>) -> f64 {
        let (higher, means) = (When::higher(shift.values), self.means(shift.figure, usages));
        higher.pick(means) - higher.other().pick(means)
    }

    fn means(&self, figure: Figure, usages: &Usages<'_>) -> [f64; 2] {
        let sums = sums(&counts_of(figure, usages));
        let divisors = match figure {
            Figure::RecordsPerBatch => {
                self::sums(&counts(usages, |it| it.batches)).map(|n| n.max(1) as f64)
            }
            _ => self.seconds,
        };
        When::BOTH.map(|side| side.pick(sums) as f64 / side.pick(divisors))
    }

    fn total(&self, figure: Figure) -> f64 {
        self.totals.iter().find(|(it, _)| *it == figure).map_or(f64::INFINITY, |&(_, total)| total)
    }
}

impl Trend {
    fn of(shifts: &[Shift]) -> Option<Trend> {
        let is_batching = shifts.iter().any(|shift| shift.figure == Figure::RecordsPerRequest);
        Some(Trend { is_batching, higher: When::higher(main_shift(shifts)?.values) })
    }
}

fn main_shift(shifts: &[Shift]) -> Option<&Shift> {
    shifts.iter().max_by(|a, b| a.share.total_cmp(&b.share))
}

/// The counts of a rate, or the dividends of a ratio.
fn counts_of(figure: Figure, usages: &Usages<'_>) -> Counts {
    counts(usages, |slice| match figure {
        Figure::Requests => slice.requests,
        Figure::Bytes => slice.bytes,
        Figure::Errors => slice.errors,
        Figure::Records | Figure::RecordsPerRequest | Figure::RecordsPerBatch => slice.records,
    })
}

fn lacks(figure: Figure, precisions: Precisions) -> bool {
    let own = match figure {
        Figure::Requests => precisions.exchanges,
        Figure::Bytes => precisions.response_bytes,
        Figure::Errors => precisions.errors,
        Figure::Records | Figure::RecordsPerRequest | Figure::RecordsPerBatch => {
            precisions.records()
        }
    };
    own.and(precisions.exchanges).is_partial()
}
