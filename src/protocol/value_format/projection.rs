//! The parts of a key or value that a filter or a column reads.
//!
//! Invariant: a projected walk fails exactly as the full walk does, and each part that it keeps has
//! the same JSON value. It may keep more than was asked for.
//!
//! The other parts are validated but not built. serde_json skips JSON, and the walker takes over
//! where that would accept too much: lone surrogates, numbers out of range and depth. A value is
//! read whole if both its framed and its unframed reading match, or if a singular Protobuf field
//! occurs twice.

use std::ops::Range;

/// The parts to keep of a value. The default keeps the value itself, but nothing inside it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Projection {
    pub is_whole: bool,
    members: Vec<(String, Projection)>,
    /// The indexes of the kept elements, and what is kept of each.
    elements: Option<(Range<usize>, Box<Projection>)>,
}

/// Keeps everything.
pub(crate) const WHOLE: &Projection =
    &Projection { is_whole: true, members: Vec::new(), elements: None };

impl Projection {
    /// Keeps a member and returns its projection. A number names both a member and an element.
    #[expect(clippy::indexing_slicing, reason = "the member is found or added")]
    pub(crate) fn keep(&mut self, name: &str) -> &mut Projection {
        if let Ok(idx) = name.parse::<usize>() {
            return self.keep_elements(idx..idx.saturating_add(1));
        }
        let found = self.members.iter().position(|(own, _)| own == name);
        let idx = found.unwrap_or_else(|| {
            self.members.push((name.to_owned(), Projection::default()));
            self.members.len() - 1
        });
        &mut self.members[idx].1
    }

    /// Keeps elements and returns their projection. An endless range also keeps all members whole.
    pub(crate) fn keep_elements(&mut self, more: Range<usize>) -> &mut Projection {
        let (indexes, element) = self.elements.get_or_insert((more.clone(), Box::default()));
        *indexes = indexes.start.min(more.start)..indexes.end.max(more.end);
        element
    }

    /// `None` if the member is not kept.
    pub(super) fn member(&self, name: &str) -> Option<&Projection> {
        if self.element(usize::MAX - 1).is_some() {
            return Some(WHOLE);
        }
        let numbered = || self.element(name.parse().ok()?);
        let found = self.members.iter().find(|(own, _)| own == name);
        found.map(|(_, member)| member).or_else(numbered)
    }

    /// `None` if the element is not kept.
    #[inline]
    pub(super) fn element(&self, idx: usize) -> Option<&Projection> {
        match &self.elements {
            _ if self.is_whole => Some(self),
            Some((indexes, element)) if indexes.contains(&idx) => Some(element),
            _ => None,
        }
    }
}
