//! The interned sets of topics that exchanges refer to.
//!
//! A topic whose name is unknown is listed under a placeholder: its id in base64. When the name
//! turns up, every set with that placeholder is redirected to one with the name. Sets themselves
//! never change, so renderers can cache by set number, and no row is rewritten.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};

use super::names::{Interner, NameId};

/// Sets are numbered from 1; 0 is the empty set.
#[derive(Clone, Debug, Default)]
pub(super) struct TopicSets {
    sets: Interner<[NameId]>,
    unions: HashMap<(u32, u32), u32>,
    /// Every placeholder, with its name once that is known.
    placeholders: HashMap<NameId, Option<NameId>>,
    /// Placeholders that occur in a set and have no name.
    unresolved: BTreeSet<NameId>,
    /// Sets that contain one of those.
    pending: BTreeSet<u32>,
    /// The replacement of each set; sets past the end have none.
    redirects: Vec<u32>,
    n_resolved: usize,
}

impl TopicSets {
    /// Interns a set and returns its number.
    pub(super) fn add(&mut self, names: &[NameId]) -> u32 {
        let set = self.sets.number(names) + 1;
        if names.iter().any(|name| self.placeholders.contains_key(name)) {
            self.redirect(set);
        }
        set
    }

    /// The topics of the first set, followed by the remaining ones of the second.
    pub(super) fn union(&mut self, first: u32, second: u32) -> u32 {
        if let Some(&known) = self.unions.get(&(first, second)) {
            return known;
        }
        let names = distinct(self.get(first).iter().chain(self.get(second)).copied());
        let union = self.add(&names);
        self.unions.insert((first, second), union);
        union
    }

    /// Declares placeholders, before the sets that contain them are added.
    pub(super) fn add_placeholders(&mut self, placeholders: &[NameId]) {
        self.placeholders.extend(placeholders.iter().map(|&id| (id, None)));
    }

    /// Replaces placeholders by names, in existing and future sets.
    pub(super) fn resolve(&mut self, names: &[(NameId, NameId)]) {
        let before = self.n_resolved;
        for &(placeholder, name) in names {
            self.placeholders.insert(placeholder, Some(name));
            self.n_resolved += usize::from(self.unresolved.remove(&placeholder));
        }
        if self.n_resolved > before {
            for set in std::mem::take(&mut self.pending) {
                self.redirect(set);
            }
        }
    }

    /// The set that has all names known so far in place of the placeholders of `set`.
    #[inline(always)]
    pub(super) fn current(&self, set: u32) -> u32 {
        self.redirects.get(set as usize).copied().unwrap_or(set)
    }

    pub(super) fn get(&self, set: u32) -> &[NameId] {
        let names = set.checked_sub(1).and_then(|set| self.sets.value(set));
        names.unwrap_or_default()
    }

    /// The placeholders still in use, in order of appearance.
    pub(super) fn unresolved(&self) -> &BTreeSet<NameId> {
        &self.unresolved
    }

    /// How many placeholders were in use before they got a name.
    pub(super) fn n_resolved(&self) -> usize {
        self.n_resolved
    }

    fn redirect(&mut self, set: u32) {
        let resolved =
            |name: &NameId| self.placeholders.get(name).copied().flatten().unwrap_or(*name);
        let names = distinct(self.get(set).iter().map(resolved));
        for name in &names {
            if self.placeholders.get(name) == Some(&None) {
                self.unresolved.insert(*name);
                self.pending.insert(set);
            }
        }
        self.redirects.extend(self.redirects.len() as u32..=set);
        if let Some(target) = self.redirects.get_mut(set as usize) {
            *target = self.sets.number(&names[..]) + 1;
        }
    }
}

fn distinct(names: impl Iterator<Item = NameId>) -> Vec<NameId> {
    let mut seen = HashSet::default();
    names.filter(|&name| seen.insert(name)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_are_replaced_one_by_one_without_duplicates() {
        let [id_a, id_b, unused, a, b] = [0, 1, 2, 3, 4].map(NameId);
        let mut sets = TopicSets::default();
        sets.add_placeholders(&[id_a, id_b, unused]);
        let (request, response) = (sets.add(&[id_a, id_b]), sets.add(&[a]));
        let both = sets.union(request, response);
        assert_eq!(sets.unresolved().len(), 2);
        sets.resolve(&[(id_a, a)]);
        assert_eq!(sets.get(sets.current(both)), [a, id_b]);
        sets.resolve(&[(id_b, b)]);
        assert_eq!(sets.get(sets.current(both)), [a, b]);
        assert_eq!(sets.current(both), sets.current(request));
        let later = sets.add(&[id_b]);
        assert_eq!(sets.get(sets.current(later)), [b]);
        assert_eq!(sets.get(request), [id_a, id_b]);
        assert_eq!((sets.unresolved().len(), sets.n_resolved()), (0, 2));
    }
}
