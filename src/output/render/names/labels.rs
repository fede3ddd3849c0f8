//! Gives each name that is too wide a label that no other name in its columns has.

use foldhash::{HashMap, HashSet};
use unicode_width::UnicodeWidthStr;

use super::shorten::{Name, Use};
use crate::output::render::text::cut_to_width;

/// How often names with equal labels are shortened again. Each time keeps one more difference.
const MAX_ROUNDS: usize = 4;

/// The short names for one width, by the index of their name. A name that fits has an empty one.
pub(super) type Labels = Vec<String>;

/// The labels of the sorted `names` for `width`.
pub(super) fn labels(names: &[Name], width: usize) -> Labels {
    let mut labels = Labels::from_iter(names.iter().map(|name| {
        if name.text.width() > width { name.shortened(width, &[]) } else { String::new() }
    }));
    let mut pins: HashMap<usize, Vec<usize>> = HashMap::default();
    let mut groups = collisions(names, &labels);
    for _ in 0..MAX_ROUNDS {
        if groups.is_empty() {
            return labels;
        }
        for pair in groups.iter().flat_map(|group| group.windows(2)) {
            if let &[a, b] = pair
                && let (Some(first), Some(second)) = (names.get(a), names.get(b))
            {
                if first.is_idle() == second.is_idle() {
                    pins.entry(a).or_default().extend(first.difference(second));
                }
                pins.entry(b).or_default().extend(second.difference(first));
            }
        }
        for &idx in groups.iter().flatten() {
            if let (Some(name), Some(pins), Some(label)) =
                (names.get(idx), pins.get_mut(&idx), labels.get_mut(idx))
            {
                // The last difference in a word also shows the characters before it.
                pins.sort_unstable_by(|a, b| b.cmp(a));
                *label = name.shortened(width, pins);
            }
        }
        groups = collisions(names, &labels);
    }
    let mut used = HashSet::from_iter(labels.iter().cloned());
    for &idx in groups.iter().flat_map(|group| group.iter().skip(1)) {
        let mut excerpts = names.get(idx).into_iter().flat_map(|name| excerpts(&name.text, width));
        let unused = excerpts.find(|excerpt| !used.contains(excerpt));
        if let Some((label, unused)) = labels.get_mut(idx).zip(unused) {
            used.insert(unused.clone());
            *label = unused;
        }
    }
    labels
}

/// The groups of names that have the same label, each in ascending order with the idle ones last.
fn collisions(names: &[Name], labels: &Labels) -> Vec<Vec<usize>> {
    let mut group_of: HashMap<(&str, bool), usize> = HashMap::default();
    let mut groups: Vec<Vec<usize>> = Vec::new();
    for (idx, label) in labels.iter().enumerate().filter(|(_, label)| !label.is_empty()) {
        let is_client_id = names.get(idx).is_some_and(|name| name.usage == Use::ClientId);
        let group_idx = *group_of.entry((label, is_client_id)).or_insert(groups.len());
        match groups.get_mut(group_idx) {
            Some(group) => group.push(idx),
            None => groups.push(vec![idx]),
        }
    }
    groups.retain(|group| group.len() > 1);
    for group in &mut groups {
        group.sort_by_key(|&idx| names.get(idx).map(|name| name.is_idle()));
    }
    groups
}

/// The last resort: each run of characters that fits, whatever its words, from the end of `name`.
fn excerpts(name: &str, width: usize) -> impl Iterator<Item = String> {
    let ends = name.char_indices().rev().filter_map(|(at, _)| name.get(at..));
    let ends = ends.skip_while(move |end| end.len() + 1 < width);
    ends.map(move |end| {
        if end.len() == name.len() {
            cut_to_width(end, width)
        } else {
            cut_to_width(&format!("…{end}"), width)
        }
    })
}
