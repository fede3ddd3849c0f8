//! Shortens one name by dropping and cutting its words.

use std::ops::Range;

use unicode_width::UnicodeWidthStr;

use super::words::{Need, Word, WordKind};
use crate::output::render::text::cut_to_width;

/// The characters that are kept of a generated id while there is room, as of a Git commit.
pub(super) const ID_CHARS: usize = 8;

/// Fewer characters of a word say nothing.
const MIN_CHARS: usize = 3;

/// The random end of a Kubernetes pod's name. An operator needs all of it to find the pod.
const POD_SUFFIX_LEN: usize = 5;

#[derive(Debug)]
pub(super) struct Name {
    pub(super) text: Box<str>,
    pub(super) words: Vec<Word>,
    pub(super) usage: Use,
}

/// What a name stands for, which decides with which others it competes for a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Use {
    /// A topic, group, transactional id or host.
    Subject,
    /// It has a column of its own, so it may share a label with the group that it is named after.
    ClientId,
    /// A topic that only a listing names, as Metadata does all topics. It yields to names in use.
    Idle,
}

/// How far a name is shortened.
#[derive(Clone, Copy)]
struct Cut {
    /// The number of words that are dropped, least needed first.
    n_dropped: usize,
    /// The characters that are kept of a plain word, and of a generated one.
    word_chars: usize,
    id_chars: usize,
}

/// A word of the name that is being shortened.
struct Candidate<'w> {
    word: &'w Word,
    /// The offset of a character that must stay.
    pin: Option<usize>,
    /// The number of words that are dropped before it.
    n_before: usize,
}

impl Name {
    pub(super) fn is_idle(&self) -> bool {
        self.usage == Use::Idle
    }

    /// The name in at most `width` cells. The characters at the offsets in `pins` stay if they can.
    pub(super) fn shortened(&self, width: usize, pins: &[usize]) -> String {
        let pin = |word: &Word| pins.iter().copied().find(|at| word.range.contains(at));
        let order = |word: &Word| (pin(word).is_some(), word.need, word.rank);
        let mut orders = Vec::from_iter(self.words.iter().map(order));
        orders.sort_unstable();
        let n_before = |order| orders.partition_point(|other| *other < order);
        let candidates = self.words.iter();
        let mut candidates = Vec::from_iter(candidates.map(|word| Candidate {
            word,
            pin: pin(word),
            n_before: n_before(order(word)),
        }));
        let n_inessential = n_before((false, Need::Essential, 0));
        let whole_words = (0..=n_inessential).map(|n_dropped| Cut {
            n_dropped,
            word_chars: usize::MAX,
            id_chars: ID_CHARS,
        });
        let cuts = whole_words.chain(self.cuts(n_inessential..self.words.len(), MIN_CHARS..width));
        let mut text = String::with_capacity(self.text.len());
        for cut in cuts {
            text.clear();
            self.write(&mut text, &candidates, cut);
            if (2..=width).contains(&text.width()) {
                return self.with_more_words(text, &mut candidates, cut, width);
            }
        }
        cut_to_width(&self.text, width)
    }

    /// Spends the cells that `label` leaves on dropped words beside its own, most needed first. Common
    /// words stay out.
    fn with_more_words(
        &self,
        mut label: String,
        candidates: &mut [Candidate<'_>],
        cut: Cut,
        width: usize,
    ) -> String {
        let is_kept = |it: &Candidate<'_>| it.n_before >= cut.n_dropped;
        let dropped = candidates.iter().enumerate().filter(|(_, it)| {
            !is_kept(it) && !it.word.is_common && it.word.kind == WordKind::Plain
        });
        let mut dropped = Vec::from_iter(dropped.map(|(idx, it)| (it.n_before, idx)));
        dropped.sort_unstable();
        for (n_before, idx) in dropped.into_iter().rev() {
            let mut neighbours = [idx.wrapping_sub(1), idx + 1].into_iter();
            if !neighbours.any(|other| candidates.get(other).is_some_and(is_kept)) {
                continue;
            }
            candidates.get_mut(idx).into_iter().for_each(|it| it.n_before = usize::MAX);
            let mut longer = String::with_capacity(self.text.len());
            self.write(&mut longer, candidates, cut);
            if longer.width() <= width {
                label = longer;
            } else {
                candidates.get_mut(idx).into_iter().for_each(|it| it.n_before = n_before);
            }
        }
        label
    }

    /// For each number of `dropped` words, the cuts to ever fewer of `chars`.
    fn cuts(&self, dropped: Range<usize>, chars: Range<usize>) -> impl Iterator<Item = Cut> {
        let longest = self.words.iter().map(|word| word.range.len()).max().unwrap_or(0);
        let chars = chars.start..=chars.end.min(longest).max(chars.start);
        let max_id_chars = if self.words.len() > 1 { ID_CHARS / 2 } else { ID_CHARS };
        dropped.flat_map(move |n_dropped| {
            let cut = move |word_chars: usize| Cut {
                n_dropped,
                word_chars,
                id_chars: word_chars.min(max_id_chars),
            };
            chars.clone().rev().map(cut)
        })
    }

    /// Appends what `cut` leaves, with an ellipsis for each omission.
    fn write(&self, out: &mut String, candidates: &[Candidate<'_>], cut: Cut) {
        // Where the last part ends, and whether that is where the word before this one ends.
        let (mut end, mut follows_word) = (0, true);
        for &Candidate { word, pin, n_before } in candidates {
            if n_before < cut.n_dropped {
                follows_word = false;
                continue;
            }
            let part = self.part(word, pin, cut);
            if follows_word && part.start == word.range.start {
                out.push_str(self.text.get(end..part.start).unwrap_or_default())
            } else {
                out.push('…')
            }
            (end, follows_word) = (part.end, part.end == word.range.end);
            out.push_str(self.text.get(part).unwrap_or_default());
        }
        if end < self.text.len() {
            out.push('…');
        }
    }

    /// What `cut` leaves of a word: its start, or else the characters up to `pin`.
    fn part(&self, word: &Word, pin: Option<usize>, cut: Cut) -> Range<usize> {
        let n_chars = match word.kind {
            WordKind::Plain => cut.word_chars,
            WordKind::Generated if word.range.len() == POD_SUFFIX_LEN => usize::MAX,
            WordKind::Generated => cut.id_chars,
            WordKind::Short => usize::MAX,
        };
        // An ellipsis in place of one character would save nothing.
        if word.range.len() - 1 <= n_chars {
            return word.range.clone();
        }
        let text = self.text.get(word.range.clone()).unwrap_or_default();
        let starts = text.char_indices().map(|(at, _)| word.range.start + at);
        let n_to_pin = pin.map_or(0, |pin| starts.clone().take_while(|&at| at <= pin).count());
        let mut kept = starts.skip(n_to_pin.saturating_sub(n_chars));
        let start = kept.next().unwrap_or(word.range.start);
        start..kept.nth(n_chars - 1).unwrap_or(word.range.end)
    }

    /// The offsets of the characters that show how this name differs from `other`.
    pub(super) fn difference(&self, other: &Name) -> impl Iterator<Item = usize> {
        let at = common_prefix_len(&self.text, &other.text);
        let is_in_word = self.words.iter().any(|word| word.range.contains(&at));
        // A separator, or the end, shows between the characters around it.
        let before = self.words.iter().rfind(|word| word.range.end <= at && !is_in_word);
        let after = self.words.iter().find(|word| word.range.end > at);
        let before = before.map(|word| word.range.end - 1);
        before.into_iter().chain(after.map(|word| at.max(word.range.start)))
    }
}

/// The number of bytes in the characters with which both texts start.
fn common_prefix_len(a: &str, b: &str) -> usize {
    a.chars().zip(b.chars()).take_while(|(a, b)| a == b).map(|(c, _)| c.len_utf8()).sum()
}
