//! Finds the clients that came or went, and those whose versions or settings changed.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::{
    change::{Change, What, When},
    generated_ids::ClientNames,
    profile::{Aspect, Profile, Usages, exchanges, grouped},
    rates::{MIN_EVENTS, MIN_SHARE},
};
use crate::analysis::stats::settings::Stated;

type Host = Option<IpAddr>;

/// The clients that only one side has, the busiest first. One that sends a request now and then is
/// missing from many periods, and is left out.
pub(super) fn arrivals_and_departures(
    profiles: &[Profile<'_>; 2],
    all: &Usages<'_>,
    names: &ClientNames<'_>,
) -> Vec<Change> {
    let n_exchanges = profiles.each_ref().map(Profile::n_exchanges);
    let clients = grouped(all, |usage| names.of(usage.client_id));
    let mut changes = Vec::from_iter(clients.into_iter().filter_map(|(id, usages)| {
        let (side, exchanges) = (When::only(&usages)?, exchanges(&usages));
        let n_own = side.of(&exchanges).len();
        let is_notable =
            n_own >= MIN_EVENTS || n_own as f64 >= MIN_SHARE * *side.of(&n_exchanges) as f64;
        let hosts = BTreeSet::from_iter(side.of(&usages).iter().filter_map(|usage| usage.host));
        let is_absent = !side.other().of(profiles).client_ids.contains(id);
        (is_notable && is_absent).then(|| Change {
            what: What::Client { side },
            clients: vec![id.to_owned()],
            client_ids: Vec::new(),
            hosts: hosts.into_iter().collect(),
            exchanges,
        })
    }));
    changes.sort_by_key(|it| Reverse(it.exchanges.iter().map(Vec::len).sum::<usize>()));
    changes
}

/// The changed versions and settings. The clients that made the same changes share a row.
pub(super) fn configurations(
    profiles: &[Profile<'_>; 2],
    all: &Usages<'_>,
    names: &ClientNames<'_>,
) -> Vec<Change> {
    let mut stated: BTreeMap<(&str, Aspect), [BTreeMap<Host, Stated>; 2]> = BTreeMap::new();
    for side in When::BOTH {
        for it in &side.of(profiles).statements {
            let sides = stated.entry((names.of(it.client_id), it.aspect)).or_default();
            let value = side.of_mut(sides).entry(it.host);
            value.and_modify(|value| value.add(it.value.clone())).or_insert(it.value.clone());
        }
    }
    let usages = grouped(all, |usage| (names.of(usage.client_id), usage.host));
    let mut changed: BTreeMap<_, BTreeSet<(&str, Host)>> = BTreeMap::new();
    for ((id, aspect), sides) in &stated {
        let is_present = |side: When, host| {
            usages.get(&(*id, host)).is_some_and(|usages| !side.of(usages).is_empty())
        };
        if let Some((values, hosts)) = difference(*aspect, sides, is_present) {
            let clients = changed.entry((*aspect, values)).or_default();
            clients.extend(hosts.into_iter().map(|host| (*id, host)));
        }
    }
    let mut rows: BTreeMap<Vec<&str>, (Vec<_>, BTreeSet<_>)> = BTreeMap::new();
    for (item, clients) in changed {
        let mut ids = Vec::from_iter(clients.iter().map(|&(id, _)| id));
        ids.dedup();
        let (items, all_clients) = rows.entry(ids).or_default();
        items.push(item);
        all_clients.extend(clients);
    }
    let mut changes = Vec::from_iter(rows.into_iter().map(|(ids, (items, clients))| {
        let own = When::BOTH.map(|side| {
            let own = clients.iter().filter_map(|client| usages.get(client));
            own.flat_map(|usages| side.of(usages)).copied().collect()
        });
        Change {
            what: What::Configuration(items),
            clients: ids.into_iter().map(str::to_owned).collect(),
            client_ids: Vec::new(),
            hosts: Vec::from_iter(BTreeSet::from_iter(clients.iter().filter_map(|it| it.1))),
            exchanges: exchanges(&own),
        }
    }));
    changes.sort_by_key(|it| Reverse(it.hosts.len()));
    changes
}

/// The old and new values of the hosts that changed one aspect, and those hosts. A host has changed if
/// it states another value than it did, or if it is new and states a value that no host did. What only
/// one side shows is no difference.
fn difference(
    aspect: Aspect,
    [before, after]: &[BTreeMap<Host, Stated>; 2],
    is_present: impl Fn(When, Host) -> bool,
) -> Option<([Stated; 2], Vec<Host>)> {
    let differ = |old: &Stated, new: &Stated| match aspect {
        Aspect::Setting(setting) => old.differs_from(new, setting),
        Aspect::Version(_) => !old.overlaps(new),
    };
    // The hosts that were replaced tell the old value of a new one.
    let replaced = before.iter().filter(|&(&host, _)| !is_present(When::After, host));
    let usual = merged(replaced.map(|(_, old)| old)).or_else(|| merged(before.values()))?;
    let distinct = BTreeSet::from_iter(before.values());
    let changed = Vec::from_iter(after.iter().filter_map(|(&host, new)| {
        if let Some(old) = before.get(&host) {
            return differ(old, new).then_some((host, old, new));
        }
        let is_new = !is_present(When::Before, host) && distinct.iter().all(|old| differ(old, new));
        is_new.then_some((host, &usual, new))
    }));
    let values = [merged(changed.iter().map(|it| it.1))?, merged(changed.iter().map(|it| it.2))?];
    Some((values, changed.iter().map(|it| it.0).collect()))
}

fn merged<'s>(values: impl Iterator<Item = &'s Stated>) -> Option<Stated> {
    values.cloned().reduce(|mut all, value| {
        all.add(value);
        all
    })
}
