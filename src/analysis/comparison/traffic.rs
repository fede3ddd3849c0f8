//! Compares the traffic of two sides: warnings, error codes, rates, latencies and clients.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use super::{
    change::{Change, What, When},
    clients,
    generated_ids::ClientNames,
    profile::{Profile, Side, Usage, Usages},
    rates, warnings,
};
use crate::analysis::history::{ErrorClass, periods::Period};
use crate::protocol::event::SECOND;

/// A shorter side has no rates.
pub(crate) const MIN_RATE_PERIOD: i64 = 10 * SECOND;

/// Healthy clients get an error that they recover from now and then.
const MIN_TRANSIENT_ERRORS: usize = 5;

/// By how much the shares of incomplete exchanges of two sides may differ.
const MAX_INCOMPLETE_EXCESS: f64 = 0.1;

pub(crate) struct TrafficComparison {
    pub(crate) periods: [Period; 2],
    pub(crate) n_exchanges: [usize; 2],
    /// The side that lacks so much more of its messages that it may hide a warning or an error code. None
    /// is then reported for being absent there.
    pub(crate) incomplete: Option<When>,
    /// In the order of [`What`], and then the largest first.
    pub(crate) changes: Vec<Change>,
}

/// # Errors
/// The side that has no traffic.
pub(crate) fn compare_traffic(sides: [Side<'_>; 2]) -> Result<TrafficComparison, When> {
    let profiles = sides.map(Profile::of);
    let all: Usages<'_> = profiles.each_ref().map(|it| it.usages.iter().collect());
    if let Some(empty) = When::BOTH.into_iter().find(|side| side.of(&all).is_empty()) {
        return Err(empty);
    }
    let periods = profiles.each_ref().map(|it| it.period);
    let n_exchanges = profiles.each_ref().map(Profile::n_exchanges);
    let names =
        ClientNames::new(all.each_ref().map(|it| it.iter().map(|it| it.client_id).collect()));
    let seconds = periods.map(|period| period.length() as f64 / SECOND as f64);
    let has_rates = periods.iter().all(|period| period.length() >= MIN_RATE_PERIOD);
    let mut changes = warnings::changes(sides, &names);
    changes.extend(error_codes(&all, &names));
    let incomplete = When::BOTH.into_iter().find(|side| {
        let [own, other] = [*side, side.other()].map(|side| side.of(&profiles).incomplete_share);
        own - other > MAX_INCOMPLETE_EXCESS
    });
    changes.retain(|change| match change.what {
        What::Warning { side, .. } | What::ErrorCode { side, .. } => {
            Some(side.other()) != incomplete
        }
        _ => true,
    });
    changes.extend(rates::changes(&all, &names, seconds, has_rates));
    changes.extend(clients::arrivals_and_departures(&profiles, &all, &names));
    changes.extend(clients::configurations(&profiles, &all, &names));
    for change in &mut changes {
        change.client_ids = change.clients.iter().flat_map(|name| names.ids(name)).collect();
    }
    Ok(TrafficComparison { periods, n_exchanges, incomplete, changes })
}

/// The error codes that only one side has, the new and frequent ones first.
fn error_codes(all: &Usages<'_>, names: &ClientNames<'_>) -> Vec<Change> {
    let mut codes: BTreeMap<i16, [Vec<(&Usage<'_>, u32)>; 2]> = BTreeMap::new();
    for side in When::BOTH {
        for &usage in side.of(all) {
            for &(code, n) in &usage.errors {
                side.of_mut(codes.entry(code).or_default()).push((usage, n));
            }
        }
    }
    let mut changes = Vec::new();
    for (code, sides) in codes {
        let Some(side) = When::only(&sides) else { continue };
        let usages = || side.of(&sides).iter().map(|&(usage, _)| usage);
        let is_fatal = usages().any(|usage| ErrorClass::of(usage.api, code) == ErrorClass::Fatal);
        if !is_fatal && usages().count() < MIN_TRANSIENT_ERRORS {
            continue;
        }
        let apis = Vec::from_iter(BTreeSet::from_iter(usages().map(|usage| usage.api)));
        let ids = BTreeSet::from_iter(usages().map(|usage| names.of(usage.client_id)));
        let change = Change {
            what: What::ErrorCode { side, code, apis },
            clients: ids.into_iter().map(str::to_owned).collect(),
            client_ids: Vec::new(),
            hosts: Vec::from_iter(BTreeSet::from_iter(usages().filter_map(|usage| usage.host))),
            exchanges: sides.each_ref().map(|own| own.iter().map(|&(_, n)| n).collect()),
        };
        changes.push((Reverse((side, usages().count())), change));
    }
    changes.sort_by_key(|&(rank, _)| rank);
    changes.into_iter().map(|(_, change)| change).collect()
}
