//! Fits text with names into a width. A name loses what it shares with the other names of its kind,
//! so `prod.eu-west-1.payments.captures.v2.retry` becomes `…captures…retry`.
//!
//! Invariant: a short name depends only on the width and on the names in the capture, and two names
//! of a kind have the same one only if the width is too small to tell them apart.

mod cell;
mod labels;
mod room;
#[cfg(feature = "application")]
mod scan;
mod shorten;
mod spellings;
#[cfg(test)]
mod tests;
mod words;

use std::{borrow::Cow, sync::OnceLock};

use unicode_width::UnicodeWidthStr;

use crate::output::render::text::cut_to_width;
use labels::{Labels, labels};
pub(crate) use room::{CellRoom, ColumnContent};
#[cfg(feature = "application")]
pub(crate) use scan::{NameScan, NameSets};
use shorten::{Name, Use};

/// No client uses a longer name, and ranking its words would be slow.
const MAX_NAME_BYTES: usize = 512;

/// Most labels of this width have all the words that matter.
const AMPLE_NAME_WIDTH: usize = 25;

/// Beyond this many names, wider labels exist only for every [`COARSE_STEP`]th width, to bound their
/// memory.
const MAX_NAMES_FOR_EVERY_WIDTH: usize = 2_000;
const COARSE_STEP: usize = 4;

/// No label in fewer cells tells many names apart.
const MIN_LABEL_WIDTH: usize = 6;

/// Says of a label that the name is inferred.
const SHORT_INFERRED_MARK: &str = "?";

/// The names in a capture, escaped.
#[derive(Debug, Default)]
pub(crate) struct Names {
    /// In ascending order, each once.
    names: Vec<Name>,
    /// By width.
    labels: Vec<OnceLock<Labels>>,
}

impl Names {
    /// For text that belongs to no capture.
    pub(crate) const NONE: &Names = &Names { names: Vec::new(), labels: Vec::new() };

    /// Each of `kinds` has all names of one kind, such as the topics, without duplicates.
    pub(crate) fn new<'n>(kinds: impl IntoIterator<Item = Vec<&'n str>>) -> Names {
        Names::with_uses(kinds.into_iter().map(|kind| (kind, Use::Subject)))
    }

    /// Idle kinds must come last.
    fn with_uses<'n>(kinds: impl IntoIterator<Item = (Vec<&'n str>, Use)>) -> Names {
        let mut names = Vec::new();
        for (mut kind, usage) in kinds {
            kind.retain(|name| (1..=MAX_NAME_BYTES).contains(&name.len()));
            let ranked = kind.iter().zip(words::ranked_words(&kind));
            names.extend(ranked.map(|(&text, words)| Name { text: text.into(), words, usage }));
        }
        // The sort is stable, so a name that is also in use stays so.
        names.sort_by(|a, b| a.text.cmp(&b.text));
        // A name of several kinds needs the words that any of them needs.
        names.dedup_by(|other, kept| {
            let is_same = other.text == kept.text;
            let adds_needs = is_same && other.is_idle() == kept.is_idle();
            for (word, other) in kept.words.iter_mut().zip(&other.words).filter(|_| adds_needs) {
                word.need = word.need.max(other.need);
            }
            is_same
        });
        spellings::keep_similar_words(&mut names);
        let widest = names.iter().map(|name| name.text.width()).max().unwrap_or(0);
        Names { names, labels: vec![OnceLock::new(); widest] }
    }

    /// Computes the labels for every width now, so that no later call takes long.
    pub(crate) fn prepare(&self, stop: &dyn Fn() -> bool) {
        for width in (MIN_LABEL_WIDTH..self.labels.len()).take_while(|_| !stop()) {
            self.labels_for(width);
        }
    }

    /// `name` in at most `width` cells, whether or not the capture is known to have it.
    fn label_of<'n>(&self, name: &'n str, width: usize) -> Cow<'n, str> {
        if name.width() <= width {
            return name.into();
        }
        match self.index_of(name) {
            Some(idx) => self.label(idx, width).into_owned().into(),
            None if name.len() > MAX_NAME_BYTES => cut_to_width(name, width).into(),
            None => Names::new([vec![name]]).label(0, width).into_owned().into(),
        }
    }

    /// The name with index `idx` in at most `width` cells.
    fn label(&self, idx: usize, width: usize) -> Cow<'_, str> {
        match self.names.get(idx) {
            None => "".into(),
            Some(name) if name.text.width() <= width => (*name.text).into(),
            Some(name) => match self.labels_for(width).and_then(|labels| labels.get(idx)) {
                Some(label) => label.into(),
                None => name.shortened(width, &[]).into(),
            },
        }
    }

    fn labels_for(&self, width: usize) -> Option<&Labels> {
        let step = if self.names.len() > MAX_NAMES_FOR_EVERY_WIDTH { COARSE_STEP } else { 1 };
        let width = Some(width - width.saturating_sub(AMPLE_NAME_WIDTH) % step)
            .filter(|&width| width >= MIN_LABEL_WIDTH)?;
        Some(self.labels.get(width)?.get_or_init(|| labels(&self.names, width)))
    }

    fn index_of(&self, name: &str) -> Option<usize> {
        self.names.binary_search_by(|other| (*other.text).cmp(name)).ok()
    }
}
