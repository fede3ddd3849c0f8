//! Finds the error codes that only one side has, and puts each under the finding that caused it.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use foldhash::HashMap;

use super::{
    change::{Change, What, When},
    generated_ids::ClientNames,
    profile::{Usage, Usages},
    side::Side,
    warnings::stage,
};
use crate::analysis::check::{Entry, Extent};
use crate::analysis::history::ErrorClass;

/// Healthy clients get an error that they recover from now and then.
const MIN_TRANSIENT_ERRORS: usize = 5;

/// The error codes, the new and frequent ones first.
pub(super) fn changes(
    sides: [Side<'_>; 2],
    all: &Usages<'_>,
    names: &ClientNames<'_>,
) -> Vec<Change> {
    let mut codes: BTreeMap<i16, [Vec<(&Usage<'_>, u32)>; 2]> = BTreeMap::new();
    for side in When::BOTH {
        for &usage in side.of(all) {
            for &(code, n) in &usage.errors {
                side.of_mut(codes.entry(code).or_default()).push((usage, n));
            }
        }
    }
    let mut changes = Vec::new();
    for (code, responses) in codes {
        let Some(side) = When::only(&responses) else { continue };
        let usages = || side.of(&responses).iter().map(|&(usage, _)| usage);
        let is_fatal = usages().any(|usage| ErrorClass::of(usage.api, code) == ErrorClass::Fatal);
        if !is_fatal && usages().count() < MIN_TRANSIENT_ERRORS {
            continue;
        }
        let exchanges = responses.each_ref().map(|own| Vec::from_iter(own.iter().map(|&(_, n)| n)));
        let times = times(side.pick(sides), side.of(&exchanges));
        let Some(time) = (if side == When::After { times.min() } else { times.max() }) else {
            continue;
        };
        let apis = Vec::from_iter(BTreeSet::from_iter(usages().map(|usage| usage.api)));
        let ids = BTreeSet::from_iter(usages().map(|usage| names.of(usage.client_id)));
        let change = Change {
            time: Some(time),
            clients: ids.into_iter().map(str::to_owned).collect(),
            hosts: Vec::from_iter(BTreeSet::from_iter(usages().filter_map(|usage| usage.host))),
            exchanges,
            ..Change::new(
                stage(&sides, side, time),
                What::ErrorCode { side, code, apis, cause: None },
            )
        };
        changes.push((Reverse((side, usages().count())), change));
    }
    changes.sort_by_key(|&(rank, _)| rank);
    changes.into_iter().map(|(_, change)| change).collect()
}

/// The `events` and `findings`, each followed by the `codes` that it mostly explains, and then the others.
pub(super) fn under_causes(
    sides: [Side<'_>; 2],
    events: Vec<Change>,
    findings: Vec<(Change, &Entry)>,
    codes: Vec<Change>,
) -> Vec<Change> {
    let mut explained = HashMap::default();
    for (idx, (change, entry)) in (events.len()..).zip(&findings) {
        let cited = entry.listed_evidence(Extent::All).into_iter().filter_map(|piece| piece.n);
        explained.extend(cited.map(|n| ((change.what.trouble_side(), n), idx)));
    }
    let causes = events.into_iter().chain(findings.into_iter().map(|(change, _)| change));
    let (mut families, mut others) =
        (Vec::from_iter(causes.map(|it| (it, Vec::new()))), Vec::new());
    for mut code in codes {
        let side = code.what.trouble_side().unwrap_or(When::After);
        let numbers = side.of(&code.exchanges);
        let mut votes: BTreeMap<usize, usize> = BTreeMap::new();
        for (&n, time) in numbers.iter().zip(times(side.pick(sides), numbers)) {
            let mut events = families.iter().map_while(|(change, _)| match &change.what {
                What::Event { side: own, event } => {
                    Some(*own == side && event.aftermath().contains(time))
                }
                _ => None,
            });
            let cause = explained.get(&(Some(side), n)).copied();
            if let Some(idx) =
                cause.or_else(|| events.position(|is_during| is_during && is_retriable(&code)))
            {
                *votes.entry(idx).or_default() += 1;
            }
        }
        let main = votes.into_iter().find(|&(_, n_votes)| 2 * n_votes > numbers.len());
        let Some((parent, children)) = main.and_then(|(idx, _)| families.get_mut(idx)) else {
            others.push(code);
            continue;
        };
        if let What::ErrorCode { cause, .. } = &mut code.what {
            *cause =
                Some(if let What::Warning { kind, .. } = parent.what { kind } else { "cluster" });
        }
        children.push(Change { stage: parent.stage, ..code });
    }
    let caused = families.into_iter().flat_map(|(cause, codes)| [cause].into_iter().chain(codes));
    caused.chain(others).collect()
}

/// Whether a restart can explain the code.
fn is_retriable(change: &Change) -> bool {
    let What::ErrorCode { code, apis, .. } = &change.what else { return false };
    apis.iter().all(|&api| ErrorClass::of(api, *code) != ErrorClass::Fatal)
}

fn times(side: Side<'_>, numbers: &[u32]) -> impl Iterator<Item = i64> {
    numbers.iter().filter_map(move |&n| Some(side.end_of(&side.index.exchange(n as usize)?)))
}
