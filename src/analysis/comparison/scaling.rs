//! Finds the groups with another number of members, and the client ids with another number of hosts.
//!
//! Only those that are active at once count, so a rolling restart changes nothing.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet};

use super::{
    change::{Change, Stage, What, When},
    generated_ids::ClientNames,
    profile::{Usages, exchanges, grouped, hosts, joined},
    side::Side,
    variation::{N_SLICES, differ_by_factor},
};
use crate::analysis::history::periods::{Period, Periods};
use crate::source::session::Entity;

const MIN_DIFFERENCE: usize = 2;

type Clients<'u> = BTreeMap<(&'u str, Option<IpAddr>), Usages<'u>>;

/// The groups first. A client whose hosts are the members of such a group gets no row of its own.
pub(super) fn changes<'u>(
    sides: [Side<'u>; 2],
    all: &Usages<'u>,
    names: &'u ClientNames<'_>,
    unread_hosts: &[BTreeSet<IpAddr>; 2],
) -> Vec<Change> {
    let clients = grouped(all, |usage| (names.of(usage.client_id), usage.host));
    let mut changes = groups(sides, &clients, names);
    let covered = HashSet::from_iter(changes.iter().flat_map(|it| it.clients.clone()));
    let connected = sides.map(|side| connected(side, names));
    for (client, usages) in grouped(all, |usage| names.of(usage.client_id)) {
        let hosts = hosts(&usages);
        let counts = When::BOTH.map(|side| {
            let periods = hosts.iter().filter_map(|&host| side.of(&connected).get(&(client, host)));
            usual_count(side.pick(sides).period, |time| {
                periods.clone().filter(|it| it.contains(time)).count()
            })
        });
        if has_changed(counts) && !covered.contains(client) {
            let (clients, exchanges) = (vec![client.to_owned()], exchanges(&usages));
            changes.push(Change {
                clients,
                hosts,
                exchanges,
                ..Change::new(Stage::Clients, What::Hosts(counts))
            });
        }
    }
    changes.retain(|change| {
        let (What::Hosts(counts) | What::Members { counts, .. }) = &change.what else {
            return true;
        };
        let lower = When::higher(counts.map(|n| n as f64)).other();
        !change.hosts.iter().any(|host| lower.of(unread_hosts).contains(host))
    });
    changes
}

fn groups<'u>(
    sides: [Side<'u>; 2],
    clients: &Clients<'u>,
    names: &'u ClientNames<'_>,
) -> Vec<Change> {
    let mut groups: BTreeMap<&str, [Vec<_>; 2]> = BTreeMap::new();
    for side in When::BOTH {
        for group in side.pick(sides).known.groups.iter() {
            let selected = group.members.iter().filter_map(|member| {
                let client =
                    (names.of(member.client_id.as_deref().unwrap_or_default()), member.host);
                Some((Period::new(member.first, member.last), clients.get_key_value(&client)?))
            });
            side.of_mut(groups.entry(&group.id).or_default()).extend(selected);
        }
    }
    let mut changes = Vec::from_iter(groups.into_iter().filter_map(|(group, members)| {
        let counts = When::BOTH.map(|side| {
            let n_active = |time| side.of(&members).iter().filter(|it| it.0.contains(time)).count();
            usual_count(side.pick(sides).period, n_active)
        });
        if !has_changed(counts) {
            return None;
        }
        let own = BTreeMap::from_iter(members.iter().flatten().map(|&(_, client)| client));
        let usages = joined(own.values().copied());
        let mut exchanges = exchanges(&usages);
        for (numbers, Side { session, index, .. }) in exchanges.iter_mut().zip(sides) {
            let ids =
                |n: u32| Some(session.entity_ids(&index.exchange(n as usize)?, Entity::Group));
            numbers.retain(|&n| ids(n).is_some_and(|ids| ids.iter().any(|id| id == group)));
        }
        let ids = BTreeSet::from_iter(own.keys().map(|&&(id, _)| id.to_owned()));
        Some(Change {
            clients: ids.into_iter().collect(),
            hosts: hosts(&usages),
            exchanges,
            ..Change::new(Stage::Clients, What::Members { group: group.to_owned(), counts })
        })
    }));
    changes.sort_by_key(|change| Reverse(change.hosts.len()));
    changes
}

/// When each client had an open connection on each host. An idle one may have no exchange on this side.
fn connected<'u>(
    side: Side<'u>,
    names: &'u ClientNames<'_>,
) -> HashMap<(&'u str, IpAddr), Periods> {
    let index = side.index;
    let requests = index.exchanges().filter(|exchange| exchange.request.is_some());
    let mut lifetimes: HashMap<_, Vec<Period>> = HashMap::default();
    for (id, connection) in HashSet::from_iter(requests.map(|it| (it.client_id, it.connection))) {
        if let Some(host) = index.client_address(connection) {
            let client = names.of(id.map_or("", |id| index.name(id)));
            lifetimes.entry((client, host)).or_default().push(side.lifetime(connection));
        }
    }
    lifetimes.into_iter().map(|(key, periods)| (key, Periods::from_iter(periods))).collect()
}

/// The median of a count in the middle of each slice.
fn usual_count(period: Period, count_at: impl Fn(i64) -> usize) -> usize {
    let step = period.length() / (2 * N_SLICES as i64);
    let mut counts: [usize; N_SLICES] =
        std::array::from_fn(|idx| count_at(period.start + (2 * idx as i64 + 1) * step));
    *counts.select_nth_unstable(N_SLICES / 2).1
}

/// A side without any shows that the client has come or gone, or that its coordinator has moved.
fn has_changed(counts @ [before, after]: [usize; 2]) -> bool {
    before.min(after) > 0
        && before.abs_diff(after) >= MIN_DIFFERENCE
        && differ_by_factor(counts.map(|n| n as f64))
}
