//! Finds the names that differ only in the spelling of one word, as `points-acrued` does from
//! `points-accrued`, and makes their labels keep that word.

use super::{
    shorten::Name,
    words::{Need, WordKind},
};

/// Shorter words are often one letter apart by chance.
const MIN_WORD_LEN: usize = 5;

/// A word is compared with this many that follow it in the alphabet, which bounds the time.
const MAX_COMPARED: usize = 16;

/// A word in its name. Names that are otherwise equal sort next to each other.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Occurrence<'n> {
    before: &'n str,
    after: &'n str,
    word: &'n str,
    name_idx: usize,
    word_idx: usize,
}

pub(super) fn keep_similar_words(names: &mut [Name]) {
    for (name_idx, word_idx) in similar_words(names) {
        let Some(Name { words, .. }) = names.get_mut(name_idx) else {
            continue;
        };
        let last_idx = words.len().saturating_sub(1);
        for (idx, word) in words.iter_mut().enumerate() {
            if idx == word_idx {
                (word.need, word.rank) = (Need::Essential, usize::MAX);
            } else if idx < last_idx {
                word.need = word.need.min(Need::Telling);
            }
        }
    }
}

/// The index of each such name, with that of its word.
fn similar_words(names: &[Name]) -> Vec<(usize, usize)> {
    let mut all = Vec::new();
    for (name_idx, name) in names.iter().enumerate() {
        for (word_idx, word) in name.words.iter().enumerate() {
            if word.kind == WordKind::Plain && word.range.len() >= MIN_WORD_LEN {
                let (before, rest) = name.text.split_at(word.range.start);
                let (word, after) = rest.split_at(word.range.len());
                all.push(Occurrence { before, after, word, name_idx, word_idx });
            }
        }
    }
    all.sort_unstable();
    let mut found = Vec::new();
    for family in all.chunk_by(|a, b| (a.before, a.after) == (b.before, b.after)) {
        for (idx, one) in family.iter().enumerate() {
            for other in family.iter().skip(idx + 1).take(MAX_COMPARED) {
                if one.word.len().abs_diff(other.word.len()) <= 1
                    && strsim::osa_distance(one.word, other.word) == 1
                {
                    found.extend([one, other].map(|it| (it.name_idx, it.word_idx)));
                }
            }
        }
    }
    found
}
