//! Finds the client ids that came or went.

use std::{cmp::Reverse, collections::BTreeSet, net::IpAddr};

use super::{
    change::{Change, Stage, What, When},
    generated_ids::ClientNames,
    profile::{Profile, Usages, exchanges, grouped, hosts},
    variation::{MIN_EVENTS, MIN_SHARE},
};

/// The clients that only one side has, the busiest first. One that sends a request now and then is
/// missing from many periods, and is left out. So is one whose host the other side cannot read.
pub(super) fn changes(
    profiles: &[Profile<'_>; 2],
    all: &Usages<'_>,
    names: &ClientNames<'_>,
    unread_hosts: &[BTreeSet<IpAddr>; 2],
) -> Vec<Change> {
    let n_exchanges = profiles.each_ref().map(Profile::n_exchanges);
    let clients = grouped(all, |usage| names.of(usage.client_id));
    let mut changes = Vec::from_iter(clients.into_iter().filter_map(|(id, usages)| {
        let (side, exchanges, hosts) = (When::only(&usages)?, exchanges(&usages), hosts(&usages));
        let n_own = side.of(&exchanges).len();
        let is_notable =
            n_own as u64 >= MIN_EVENTS || n_own as f64 >= MIN_SHARE * *side.of(&n_exchanges) as f64;
        let is_absent = !side.other().of(profiles).client_ids.contains(id)
            && !hosts.iter().any(|host| side.other().of(unread_hosts).contains(host));
        (is_notable && is_absent).then(|| Change {
            clients: vec![id.to_owned()],
            hosts,
            exchanges,
            ..Change::new(Stage::Clients, What::Client { side })
        })
    }));
    changes.sort_by_key(|it| Reverse(it.exchanges.iter().map(Vec::len).sum::<usize>()));
    changes
}
