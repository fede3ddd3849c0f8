//! Writes the sections of one part of a report within a number of lines.

use std::fmt::{self, Write};

use crate::output::render::report::comparison::mark_style;
use crate::output::render::text::{Palette, wrap_anywhere};
use crate::protocol::event::Severity;

/// The lines of one part, including its heading and its last line.
const MAX_LINES: usize = 40;

/// The width of `  + `.
const INDENT: usize = 4;

#[derive(Clone, Copy)]
pub(crate) struct ReportStyle {
    pub(crate) palette: Palette,
    /// The width at which lines are wrapped, if any.
    pub(crate) width: Option<usize>,
    /// Whether a part may have any number of lines.
    pub(crate) is_whole: bool,
}

pub(super) struct Section {
    pub(super) title: &'static str,
    /// The most important first.
    pub(super) items: Vec<Item>,
}

pub(super) struct Item {
    pub(super) mark: char,
    /// Whether it has the colour of a warning instead of that of its mark.
    pub(super) is_trouble: bool,
    /// Escaped.
    pub(super) text: String,
}

impl Section {
    pub(super) fn push(&mut self, mark: char, text: String) {
        self.items.push(Item { mark, is_trouble: false, text });
    }
}

impl ReportStyle {
    pub(super) fn lines(self, text: &str, indent: usize) -> Vec<String> {
        match self.width {
            Some(width) => wrap_anywhere(text, width.saturating_sub(indent)),
            None => vec![text.to_owned()],
        }
    }
}

/// Writes the sections that have items between the paragraphs `above` and `below`. If they do not all
/// fit, the sections take turns, so that a long one hides no other.
pub(super) fn write_part(
    out: &mut impl Write,
    [above, below]: [&[String]; 2],
    mut sections: Vec<Section>,
    style: ReportStyle,
) -> fmt::Result {
    let [above, below] =
        [above, below].map(|texts| Vec::from_iter(texts.iter().flat_map(|it| style.lines(it, 0))));
    sections.retain(|section| !section.items.is_empty());
    // Each section may need a title, and a line that counts what it omits.
    let n_fixed = above.len() + below.len() + 2 * sections.len();
    let mut room = if style.is_whole { usize::MAX } else { MAX_LINES.saturating_sub(n_fixed) };
    let mut shown = vec![Vec::new(); sections.len()];
    for nth in 0..sections.iter().map(|section| section.items.len()).max().unwrap_or(0) {
        for (section, shown) in sections.iter().zip(&mut shown).filter(|(_, it)| it.len() == nth) {
            let Some(item) = section.items.get(nth) else { continue };
            let lines = style.lines(&item.text, INDENT);
            if let Some(left) = room.checked_sub(lines.len()) {
                room = left;
                shown.push((item, lines));
            }
        }
    }
    let (bold, dim) = (style.palette.title(), style.palette.dim());
    above.iter().try_for_each(|line| writeln!(out, "{line}"))?;
    for (section, shown) in sections.iter().zip(shown) {
        writeln!(out, "{bold}{}{bold:#}", section.title)?;
        for (Item { mark, is_trouble, .. }, lines) in &shown {
            let colour = if *is_trouble {
                style.palette.severity(Severity::Warning)
            } else {
                mark_style(*mark, style.palette)
            };
            writeln!(out, "  {colour}{mark}{colour:#} {}", lines.join("\n    "))?;
        }
        if let n_omitted @ 1.. = section.items.len() - shown.len() {
            writeln!(out, "  {dim}and {n_omitted} more; --all lists them{dim:#}")?;
        }
    }
    below.iter().try_for_each(|line| writeln!(out, "{line}"))
}
