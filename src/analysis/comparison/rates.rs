//! Finds the rates and latencies that have changed by more than they vary by themselves.

use std::{array, collections::BTreeMap};

use super::{
    change::{Change, Figure, Shift, What, When},
    generated_ids::ClientNames,
    profile::{N_SLICES, Slice, Usage, Usages, exchanges, grouped},
};
use crate::analysis::stats::Latencies;
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::ApiKey;

/// Fewer exchanges, errors or latencies prove no change.
pub(super) const MIN_EVENTS: usize = 20;

/// A smaller share of the traffic is not worth a line.
pub(super) const MIN_SHARE: f64 = 0.02;

const MIN_RATE_FACTOR: f64 = 1.5;
const MIN_STANDARD_ERRORS: f64 = 3.0;
const MIN_LATENCY_FACTOR: f64 = 2.0;
const MIN_LATENCY_CHANGE: f64 = 10.0 * MILLISECOND as f64;

/// The clients or hosts that are named cause this share of a change.
const MAIN_SHARE: f64 = 2.0 / 3.0;

/// One figure of two sides.
struct Measure {
    figure: Figure,
    seconds: [f64; 2],
    /// The [`Self::volumes`] of all traffic.
    totals: [f64; 2],
}

/// The changes by API and client id, the largest share first. Without `has_rates`, only latencies.
pub(super) fn changes(
    all: &Usages<'_>,
    names: &ClientNames<'_>,
    seconds: [f64; 2],
    has_rates: bool,
) -> Vec<Change> {
    let rates: &[Figure] =
        if has_rates { &[Figure::Requests, Figure::Bytes, Figure::Errors] } else { &[] };
    let measures = Vec::from_iter(rates.iter().chain([&Figure::Latency]).map(|&figure| {
        let measure = Measure { figure, seconds, totals: [0.0; 2] };
        Measure { totals: measure.volumes(all), ..measure }
    }));
    let mut changes = Vec::new();
    for (api, usages) in grouped(all, |usage| usage.api) {
        let clients = grouped(&usages, |usage| names.of(usage.client_id));
        // The row without a client id is the total.
        let mut rows: BTreeMap<Option<&str>, Vec<(&Measure, Shift)>> = BTreeMap::new();
        for measure in &measures {
            for (id, shift) in measure.rows(&usages, &clients) {
                rows.entry(id).or_default().push((measure, shift));
            }
        }
        for (id, shifts) in rows {
            let own = id.and_then(|id| clients.get(id)).unwrap_or(&usages);
            changes.extend(change(api, id.is_none(), own, &shifts, names));
        }
    }
    changes.sort_by(|(a, _), (b, _)| b.total_cmp(a));
    changes.into_iter().map(|(_, change)| change).collect()
}

/// A row with its largest share, whose figure also decides who causes it.
fn change(
    api: ApiKey,
    is_total: bool,
    usages: &Usages<'_>,
    shifts: &[(&Measure, Shift)],
    names: &ClientNames<'_>,
) -> Option<(f64, Change)> {
    let (measure, main) = shifts.iter().max_by(|(_, a), (_, b)| a.share.total_cmp(&b.share))?;
    let clients = measure.main_causes(main, &grouped(usages, |usage| names.of(usage.client_id)));
    let is_cause = |usage: &&Usage<'_>| clients.contains(&names.of(usage.client_id));
    let causes = usages.each_ref().map(|side| side.iter().copied().filter(is_cause).collect());
    let hosts = measure.main_causes(main, &grouped(&causes, |usage| usage.host));
    let is_partial = usages.iter().flatten().any(|usage| usage.is_partial);
    let shifts = shifts.iter().map(|&(_, shift)| shift).collect();
    let change = Change {
        what: What::Figures { api, is_total, is_partial, shifts },
        clients: clients.into_iter().map(str::to_owned).collect(),
        client_ids: Vec::new(),
        hosts: hosts.into_iter().flatten().collect(),
        exchanges: exchanges(usages),
    };
    Some((main.share, change))
}

impl Measure {
    /// The shifts of one API. Its total stands for the clients that shift with it, unless one of them
    /// causes most of it.
    fn rows<'c>(
        &self,
        usages: &Usages<'_>,
        clients: &BTreeMap<&'c str, Usages<'_>>,
    ) -> Vec<(Option<&'c str>, Shift)> {
        let own = clients.iter().filter_map(|(&id, own)| Some((Some(id), self.shift(own)?)));
        let mut rows = Vec::from_iter(own);
        let Some(total) = self.shift(usages) else { return rows };
        let follows = |shift: &Shift| shift.higher_side() == total.higher_side();
        let is_repeated = match self.main_causes(&total, clients).as_slice() {
            &[cause] => rows.iter().any(|(id, shift)| *id == Some(cause) && follows(shift)),
            _ => false,
        };
        if !is_repeated {
            rows.retain(|(_, shift)| !follows(shift));
            rows.push((None, total));
        }
        rows
    }

    fn shift(&self, usages: &Usages<'_>) -> Option<Shift> {
        if self.figure == Figure::Latency {
            self.latency_shift(usages)
        } else {
            self.rate_shift(usages)
        }
    }

    fn rate_shift(&self, usages: &Usages<'_>) -> Option<Shift> {
        let n_events = |side: &Vec<&Usage<'_>>| -> u64 {
            let slices = side.iter().flat_map(|usage| usage.slices);
            slices
                .map(|it| if self.figure == Figure::Errors { it.errors } else { it.requests })
                .sum()
        };
        let values @ [before, after] = self.volumes(usages);
        let variance = When::BOTH.map(|side| {
            let squares = self.rates(side, usages).map(|rate| (rate - side.of(&values)).powi(2));
            squares.iter().sum::<f64>() / (N_SLICES * (N_SLICES - 1)) as f64
        });
        let (distance, [total_before, total_after]) = ((after - before).abs(), self.totals);
        let share = distance / total_before.max(total_after);
        let has_changed = usages.iter().any(|side| n_events(side) >= MIN_EVENTS as u64)
            && before.max(after) >= MIN_RATE_FACTOR * before.min(after)
            && distance >= MIN_STANDARD_ERRORS * variance.iter().sum::<f64>().sqrt()
            && share >= MIN_SHARE;
        has_changed.then_some(Shift { figure: self.figure, values, share })
    }

    fn latency_shift(&self, usages: &Usages<'_>) -> Option<Shift> {
        let [before, after] = usages.each_ref().map(|side| {
            let mut latencies = Latencies::default();
            side.iter().flat_map(|usage| &usage.latencies).for_each(|&nanos| latencies.add(nanos));
            let quantiles = latencies.quantiles().filter(|it| it.count >= MIN_EVENTS as u64);
            quantiles.map(|it| it.p50 as f64)
        });
        let (before, after) = before.zip(after)?;
        let shift = Shift { figure: self.figure, values: [before, after], share: 0.0 };
        let slower = shift.higher_side();
        let share = slower.of(&self.volumes(usages)) / slower.of(&self.totals);
        let has_changed = before.max(after) >= MIN_LATENCY_FACTOR * before.min(after)
            && (after - before).abs() >= MIN_LATENCY_CHANGE;
        has_changed.then_some(Shift { share, ..shift })
    }

    /// The rate in each slice of one side.
    fn rates(&self, side: When, usages: &Usages<'_>) -> [f64; N_SLICES] {
        let count = |slice: &Slice| match self.figure {
            Figure::Requests | Figure::Latency => slice.requests,
            Figure::Bytes => slice.bytes,
            Figure::Errors => slice.errors,
        };
        array::from_fn(|idx| {
            let slices = side.of(usages).iter().filter_map(|usage| usage.slices.get(idx));
            slices.map(count).sum::<u64>() as f64 * N_SLICES as f64 / side.of(&self.seconds)
        })
    }

    /// The mean rate of each side or, for the latency, the time that its clients waited.
    fn volumes(&self, usages: &Usages<'_>) -> [f64; 2] {
        When::BOTH.map(|side| {
            if self.figure == Figure::Latency {
                side.of(usages).iter().flat_map(|it| &it.latencies).map(|&nanos| nanos as f64).sum()
            } else {
                self.rates(side, usages).iter().sum::<f64>() / N_SLICES as f64
            }
        })
    }

    /// The fewest of `parts` that cause most of `shift`, the largest first. A latency is caused by those
    /// that wait longest on the slower side.
    fn main_causes<K: Copy>(&self, shift: &Shift, parts: &BTreeMap<K, Usages<'_>>) -> Vec<K> {
        let higher = shift.higher_side();
        let mut weights = Vec::from_iter(parts.iter().map(|(&key, usages)| {
            let volumes = self.volumes(usages);
            let base =
                if self.figure == Figure::Latency { 0.0 } else { *higher.other().of(&volumes) };
            (higher.of(&volumes) - base, key)
        }));
        weights.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        let mut unexplained = MAIN_SHARE * weights.iter().map(|(weight, _)| weight).sum::<f64>();
        let main = weights.into_iter().map_while(|(weight, key)| {
            let is_needed = unexplained > 0.0;
            unexplained -= weight;
            is_needed.then_some(key)
        });
        main.collect()
    }
}
