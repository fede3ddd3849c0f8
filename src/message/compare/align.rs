//! Aligns two lists by key, preserving their order where possible.

use std::{collections::HashMap, hash::Hash};

/// An item that is in the first list only, in the second only, or in both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Side<T> {
    First(T),
    Second(T),
    Both(T, T),
}

/// Pairs the n-th occurrence of each key in `first` with its n-th occurrence in `second`. The
/// result follows the order of `second`; unpaired items of `first` stay after their predecessors.
pub(super) fn align<T: Copy, K: Hash + Eq>(
    first: &[T],
    second: &[T],
    key: impl Fn(T) -> K,
) -> Vec<Side<T>> {
    let mut positions: HashMap<(K, usize), usize> = HashMap::new();
    let mut seen: HashMap<K, usize> = HashMap::new();
    for (idx, &item) in first.iter().enumerate() {
        let n = seen.entry(key(item)).or_default();
        positions.insert((key(item), *n), idx);
        *n += 1;
    }
    seen.clear();
    let partners: Vec<Option<usize>> = second
        .iter()
        .map(|&item| {
            let n = seen.entry(key(item)).or_default();
            *n += 1;
            positions.remove(&(key(item), *n - 1))
        })
        .collect();
    // The remaining keys have no partner in the second list.
    let mut unpaired = vec![false; first.len()];
    for &idx in positions.values() {
        if let Some(slot) = unpaired.get_mut(idx) {
            *slot = true;
        }
    }
    let mut sides = Vec::with_capacity(second.len());
    let mut next = 0;
    let push_unpaired = |upto: usize, next: &mut usize, sides: &mut Vec<Side<T>>| {
        while *next < upto {
            if let (Some(true), Some(&item)) = (unpaired.get(*next), first.get(*next)) {
                sides.push(Side::First(item));
            }
            *next += 1;
        }
    };
    for (&item, partner) in second.iter().zip(partners) {
        match partner.and_then(|idx| Some((idx, *first.get(idx)?))) {
            Some((idx, other)) => {
                push_unpaired(idx, &mut next, &mut sides);
                sides.push(Side::Both(other, item));
            }
            None => sides.push(Side::Second(item)),
        }
    }
    push_unpaired(first.len(), &mut next, &mut sides);
    sides
}

/// Among the unpaired items that `can_pair`, pairs the n-th of the first list with the n-th of the
/// second.
pub(super) fn pair_leftovers<T: Copy>(
    mut sides: Vec<Side<T>>,
    can_pair: impl Fn(T) -> bool,
) -> Vec<Side<T>> {
    let is_open = |side: &Side<T>| matches!(*side, Side::Second(item) if can_pair(item));
    let n_open = sides.iter().filter(|side| is_open(side)).count();
    let mut partners = Vec::new();
    sides.retain(|side| match *side {
        Side::First(item) if can_pair(item) && partners.len() < n_open => {
            partners.push(item);
            false
        }
        _ => true,
    });
    for (side, partner) in sides.iter_mut().filter(|side| is_open(side)).zip(partners) {
        if let Side::Second(item) = *side {
            *side = Side::Both(partner, item);
        }
    }
    sides
}

#[cfg(test)]
mod tests {
    use super::{Side::*, *};

    #[test]
    fn unpaired_items_keep_their_position() {
        let sides = align(&['a', 'b', 'c', 'd'], &['x', 'a', 'c', 'y'], |c| c);
        assert_eq!(
            sides,
            [Second('x'), Both('a', 'a'), First('b'), Both('c', 'c'), Second('y'), First('d')]
        );
    }

    #[test]
    fn duplicate_keys_are_paired_by_occurrence() {
        let sides = align(&[(1, 'a'), (1, 'b')], &[(1, 'c')], |(key, _)| key);
        assert_eq!(sides, [Both((1, 'a'), (1, 'c')), First((1, 'b'))]);
    }

    #[test]
    fn reordered_items_are_all_paired() {
        let sides = align(&[1, 2, 3], &[3, 1, 2], |n| n);
        assert_eq!(sides, [Both(3, 3), Both(1, 1), Both(2, 2)]);
    }
}
