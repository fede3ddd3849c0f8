//! Gives each name that is too wide a label that no other name has.

use foldhash::{HashMap, HashSet};
use unicode_width::UnicodeWidthStr;

use super::shorten::Name;
use crate::output::render::text::cut_to_width;

/// How often names with equal labels are shortened again. Each time keeps one more difference.
const MAX_ROUNDS: usize = 4;

/// The short names for one width, by the index of their name.
pub(super) type Labels = HashMap<usize, String>;

/// The labels of those of the sorted `names` that are wider than `width`.
pub(super) fn labels(names: &[Name], width: usize) -> Labels {
    let too_wide = names.iter().enumerate().filter(|(_, name)| name.text.width() > width);
    let mut labels = Labels::from_iter(too_wide.map(|(idx, it)| (idx, it.shortened(width, &[]))));
    let mut pins: HashMap<usize, Vec<usize>> = HashMap::default();
    let mut groups = collisions(&labels);
    for _ in 0..MAX_ROUNDS {
        if groups.is_empty() {
            return labels;
        }
        for pair in groups.iter().flat_map(|group| group.windows(2)) {
            if let &[a, b] = pair
                && let (Some(first), Some(second)) = (names.get(a), names.get(b))
            {
                pins.entry(a).or_default().extend(first.difference(second));
                pins.entry(b).or_default().extend(second.difference(first));
            }
        }
        for &idx in groups.iter().flatten() {
            if let Some((name, pins)) = names.get(idx).zip(pins.get_mut(&idx)) {
                // The last difference in a word also shows the characters before it.
                pins.sort_unstable_by(|a, b| b.cmp(a));
                labels.insert(idx, name.shortened(width, pins));
            }
        }
        groups = collisions(&labels);
    }
    let mut used = HashSet::from_iter(labels.values().cloned());
    for &idx in groups.iter().flat_map(|group| group.iter().skip(1)) {
        let mut excerpts = names.get(idx).into_iter().flat_map(|name| excerpts(&name.text, width));
        if let Some(label) = excerpts.find(|label| !used.contains(label)) {
            used.insert(label.clone());
            labels.insert(idx, label);
        }
    }
    labels
}

/// The groups of names that have the same label, each in ascending order.
fn collisions(labels: &Labels) -> Vec<Vec<usize>> {
    let mut by_label: HashMap<&str, Vec<usize>> = HashMap::default();
    labels.iter().for_each(|(&idx, label)| by_label.entry(label).or_default().push(idx));
    let mut groups = Vec::from_iter(by_label.into_values().filter(|group| group.len() > 1));
    groups.iter_mut().for_each(|group| group.sort_unstable());
    groups.sort_unstable();
    groups
}

/// The last resort: each run of characters that fits, whatever its words, from the end of `name`.
fn excerpts(name: &str, width: usize) -> impl Iterator<Item = String> {
    let ends = name.char_indices().rev().filter_map(|(at, _)| name.get(at..));
    let ends = ends.skip_while(move |end| end.len() + 1 < width);
    ends.map(move |end| match end.len() == name.len() {
        true => cut_to_width(end, width),
        false => cut_to_width(&format!("…{end}"), width),
    })
}
