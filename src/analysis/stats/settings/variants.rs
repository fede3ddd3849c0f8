//! Merges the connections of one client id into rows, unless anything shows that they differ.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::{ClientSettings, Config, ConnectionSettings, Role, STATED, Stated};
use crate::analysis::history::libraries::{Library, settings::Setting};

/// A connection that does not show every setting is tried with this many others of its host.
const MAX_CANDIDATES: usize = 8;

/// For each setting in which the connections differ, the number of its value. Unseen ones are absent.
type Variants = BTreeMap<Setting, usize>;

/// The rows of `connections`, by role and then the one with the most hosts first. A host that does not
/// show a setting in which others differ joins neither side.
pub(super) fn rows(connections: Vec<ConnectionSettings<'_>>) -> Vec<ClientSettings<'_>> {
    let client_id = connections.first().and_then(|it| it.client_id);
    let variants = variants(&connections);
    let mut seen: BTreeMap<(Role, Setting), BTreeSet<usize>> = BTreeMap::new();
    let mut hosts: BTreeMap<Option<IpAddr>, BTreeMap<Role, Vec<_>>> = BTreeMap::new();
    for (ConnectionSettings { host, role, config, .. }, own) in
        connections.into_iter().zip(variants)
    {
        for (&setting, &number) in &own {
            seen.entry((role, setting)).or_default().insert(number);
        }
        hosts.entry(host).or_default().entry(role).or_default().push((own, config));
    }
    let mut contexts = BTreeMap::new();
    let mut rows: BTreeMap<_, (Config, bool)> = BTreeMap::new();
    for roles in hosts.into_values() {
        let shown = BTreeSet::from_iter(roles.iter().flat_map(|(&role, connections)| {
            connections.iter().flat_map(|(own, _)| own.clone()).map(move |it| (role, it))
        }));
        for (role, connections) in roles {
            // What its other roles show tells this host from others too.
            let others = Vec::from_iter(shown.iter().copied().filter(|&(other, _)| other != role));
            let n_contexts = contexts.len();
            let context = *contexts.entry(others).or_insert(n_contexts);
            let merged = merged_within_host(connections);
            let shares_host = merged.len() > 1;
            for (own, config) in merged {
                let row = rows.entry((role, own, context)).or_default();
                row.0.add(config);
                row.1 |= shares_host;
            }
        }
    }
    let mut rows =
        Vec::from_iter(rows.into_iter().map(|((role, own, _), (config, shares_host))| {
            let differs = |it: &Setting| {
                own.contains_key(it) && seen.get(&(role, *it)).is_some_and(|all| all.len() > 1)
            };
            let differing = STATED.into_iter().filter(differs).collect();
            ClientSettings { client_id, role, config, differing, shares_host }
        }));
    rows.sort_by_key(|row| (row.role, Reverse(row.config.hosts.len()), row.config.period));
    rows
}

fn merged_within_host(mut connections: Vec<(Variants, Config)>) -> Vec<(Variants, Config)> {
    connections.sort_by(|(a, _), (b, _)| (b.len(), a).cmp(&(a.len(), b)));
    let mut merged: Vec<(Variants, Config)> = Vec::new();
    for (own, config) in connections {
        let agrees =
            |other: &Variants| own.iter().all(|(it, n)| other.get(it).is_none_or(|m| m == n));
        match merged.iter_mut().rev().take(MAX_CANDIDATES).find(|(other, _)| agrees(other)) {
            Some((variants, all)) => {
                variants.extend(own);
                all.add(config);
            }
            None => merged.push((own, config)),
        }
    }
    merged
}

fn variants(connections: &[ConnectionSettings<'_>]) -> Vec<Variants> {
    let mut variants = vec![Variants::new(); connections.len()];
    for setting in STATED {
        let sent =
            BTreeSet::from_iter(connections.iter().filter_map(|it| it.config.stated.get(&setting)));
        let values = connections.iter().zip(&mut variants).filter_map(|(it, variants)| {
            let value = it.config.stated.get(&setting)?;
            let may_double = it.config.library.unwrap_or(Library::Unknown).may_double(setting);
            let original = value.halves().take_while(|_| may_double).filter(|it| sent.contains(it));
            Some((original.last().unwrap_or_else(|| value.clone()), variants))
        });
        // Sorting puts the values that count as equal side by side.
        let mut values = Vec::from_iter(values);
        values.sort_by(|(a, _), (b, _)| a.cmp(b));
        let mut distinct: Vec<Stated> = Vec::new();
        for (value, variants) in values {
            if distinct.last().is_none_or(|last| last.differs_from(&value, setting)) {
                distinct.push(value);
            }
            variants.insert(setting, distinct.len());
        }
        if distinct.len() == 1 {
            variants.iter_mut().for_each(|own| own.retain(|&other, _| other != setting));
        }
    }
    variants
}
