//! Compares the traffic of two sides: events, findings, error codes, clients, rates and latencies.

use std::{collections::BTreeSet, net::IpAddr};

use super::{
    change::{Change, When},
    clients, configuration, error_codes,
    generated_ids::ClientNames,
    latencies,
    profile::{Profile, Usages, unread_hosts},
    rates, scaling,
    side::Side,
    skew, warnings,
};
use crate::analysis::history::periods::Period;
use crate::protocol::event::SECOND;

/// A shorter side has no rates.
pub(crate) const MIN_RATE_PERIOD: i64 = 10 * SECOND;

/// By how much the shares of incomplete exchanges of two sides may differ.
const MAX_INCOMPLETE_EXCESS: f64 = 0.1;

pub(crate) struct TrafficComparison {
    pub(crate) periods: [Period; 2],
    pub(crate) n_exchanges: [usize; 2],
    /// The side that lacks so much more of its messages that it may hide a warning or an error code. None
    /// is then reported for being absent there.
    pub(crate) incomplete: Option<When>,
    /// For each side, the hosts of the other that have encrypted or uncaptured requests only there.
    pub(crate) unread_hosts: [BTreeSet<IpAddr>; 2],
    /// In the order of their stages, and then the most telling first.
    pub(crate) changes: Vec<Change>,
}

/// # Errors
/// The side that has no traffic.
pub(crate) fn compare_traffic(sides: [Side<'_>; 2]) -> Result<TrafficComparison, When> {
    let mut profiles = sides.map(Profile::of);
    if let Some(empty) = When::BOTH.into_iter().find(|side| side.of(&profiles).usages.is_empty()) {
        return Err(empty);
    }
    let topics = skew::read_writes(&mut profiles);
    let all: Usages<'_> = profiles.each_ref().map(|it| it.usages.iter().collect());
    let names =
        ClientNames::new(all.each_ref().map(|it| it.iter().map(|it| it.client_id).collect()));
    let mut unread_hosts = unread_hosts(&profiles);
    for side in When::BOTH {
        let seen = BTreeSet::from_iter(side.other().of(&all).iter().filter_map(|usage| usage.host));
        side.of_mut(&mut unread_hosts).retain(|host| seen.contains(host));
    }
    let incomplete = When::BOTH.into_iter().find(|side| {
        let [own, other] = [*side, side.other()].map(|side| side.of(&profiles).incomplete_share);
        own - other > MAX_INCOMPLETE_EXCESS
    });
    let may_be_hidden = |change: &Change| {
        change.what.trouble_side().map(When::other).is_some_and(|other| {
            let is_unread = |host| other.of(&unread_hosts).contains(host);
            Some(other) == incomplete
                || !change.hosts.is_empty() && change.hosts.iter().all(is_unread)
        })
    };
    let (mut findings, mut codes) =
        (warnings::findings(sides, &names), error_codes::changes(sides, &all, &names));
    findings.retain(|(change, _)| !may_be_hidden(change));
    codes.retain(|change| !may_be_hidden(change));
    let mut changes = error_codes::under_causes(sides, warnings::events(sides), findings, codes);
    changes.extend(configuration::changes(&profiles, &all, &names));
    changes.extend(clients::changes(&profiles, &all, &names, &unread_hosts));
    let periods = sides.map(|side| side.period);
    if periods.iter().all(|period| period.length() >= MIN_RATE_PERIOD) {
        let seconds = periods.map(|period| period.length() as f64 / SECOND as f64);
        changes.extend(scaling::changes(sides, &all, &names, &unread_hosts));
        changes.extend(skew::changes(topics, &names, seconds));
        changes.extend(rates::changes(&all, &names, seconds, &unread_hosts));
    }
    changes.extend(latencies::changes(&all, &names));
    changes.sort_by_key(|change| change.stage);
    for change in &mut changes {
        change.client_ids = change.clients.iter().flat_map(|name| names.ids(name)).collect();
    }
    let n_exchanges = profiles.each_ref().map(Profile::n_exchanges);
    Ok(TrafficComparison { periods, n_exchanges, incomplete, unread_hosts, changes })
}
