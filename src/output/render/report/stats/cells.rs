//! The columns and cells of a table, which the CLI prints and the TUI draws and sorts.

use crate::analysis::model::escape_str;
use crate::protocol::event::{
    MILLISECOND, MIN_ROUNDED_SIZE, SECOND, Text, counted, size_with_prefix,
};
use crate::source::session::Precision;

/// The CLI, which cannot scroll, hides columns of at least this rank before it shortens any text.
pub(super) const FIRST_OPTIONAL_RANK: u8 = 9;

/// The definition of a column.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TableColumn {
    pub title: &'static str,
    /// Replaces the title when space is short.
    pub short_title: &'static str,
    pub sizing: Sizing,
    /// Columns that do not fit are hidden, highest rank first. Text of rank 0 identifies the row.
    pub hide_rank: u8,
}

impl TableColumn {
    /// Whether `text` is its long or its short title, in any case.
    pub(crate) fn has_title(&self, text: &str) -> bool {
        [self.title, self.short_title].iter().any(|title| title.eq_ignore_ascii_case(text))
    }
}

/// How a column is aligned and how far it can shrink.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Sizing {
    /// Right-aligned and never truncated.
    Number,
    /// Left-aligned. An IPv4 address is never shortened.
    Address,
    /// Left-aligned, and truncated to no fewer than `min` cells.
    Text { min: usize },
}

/// A cell and its sort key.
#[derive(Clone, Debug, Default)]
pub(crate) struct TableCell {
    pub text: Text,
    pub tone: Tone,
    pub key: SortKey,
    /// Whether it is a marked zero, which says too little to add a column for it.
    pub is_unknown: bool,
    /// The number of bytes, if it is a size.
    pub size: Option<u64>,
    /// The mark with which `text` starts, if any.
    pub mark: &'static str,
    /// For a list of names, what replaces it in ever narrower columns.
    pub shorter: Box<[Text]>,
}

/// The emphasis of a cell, which the theme maps to a style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tone {
    #[default]
    Normal,
    /// A bar.
    Accent,
    Dim,
    Warning,
    Error,
}

impl Tone {
    /// The emphasis of a latency in nanoseconds that is not an intended wait. The limits are those
    /// from which `check` considers a slowdown and a delay.
    pub(crate) fn of_latency(nanos: impl TryInto<i64>) -> Tone {
        match nanos.try_into().unwrap_or(0) {
            SECOND.. => Tone::Error,
            nanos if nanos >= 250 * MILLISECOND => Tone::Warning,
            _ => Tone::Normal,
        }
    }
}

/// How a cell sorts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum SortKey {
    /// By its text, with runs of digits compared as numbers.
    #[default]
    Text,
    Number(i64),
    /// Last in both directions.
    Missing,
}

impl TableCell {
    /// A cell that sorts by its text.
    pub(crate) fn text(text: impl Into<Text>) -> TableCell {
        TableCell { text: text.into(), ..TableCell::default() }
    }

    /// A cell that sorts by `value`.
    pub(crate) fn number(text: impl Into<Text>, value: impl TryInto<i64>) -> TableCell {
        TableCell {
            key: SortKey::Number(value.try_into().unwrap_or(i64::MAX)),
            ..TableCell::text(text)
        }
    }

    /// An empty cell.
    pub(crate) fn missing() -> TableCell {
        TableCell { key: SortKey::Missing, ..TableCell::default() }
    }

    /// Text in place of a missing value. It is fitted by itself, and so narrows no label in its column.
    pub(crate) fn placeholder(text: impl Into<Text>) -> TableCell {
        TableCell { text: text.into(), tone: Tone::Dim, ..TableCell::missing() }
    }

    pub(crate) fn has_value(&self) -> bool {
        self.key != SortKey::Missing
    }

    pub(crate) fn toned(self, tone: Tone) -> TableCell {
        TableCell { tone, ..self }
    }

    /// Marks a figure from partial data. A count that is blank for zero shows a zero that is a bound.
    pub(crate) fn marked(self, precision: Precision) -> TableCell {
        let stays_blank = self.text.is_empty() && precision == Precision::Approximate;
        if !precision.is_partial() || !self.has_value() || stays_blank {
            return self;
        }
        let figure = if self.text.is_empty() { "0" } else { self.text.as_str() };
        let is_unknown = figure == "0";
        TableCell {
            text: format!("{}{figure}", precision.mark()).into(),
            tone: if is_unknown { Tone::Dim } else { self.tone },
            is_unknown,
            mark: precision.mark(),
            ..self
        }
    }
}

/// A text column that is truncated to no fewer than `min` cells.
pub(crate) const fn text_column(title: &'static str, min: usize, hide_rank: u8) -> TableColumn {
    TableColumn { title, short_title: title, sizing: Sizing::Text { min }, hide_rank }
}

pub(crate) const fn address_column(title: &'static str, hide_rank: u8) -> TableColumn {
    TableColumn { title, short_title: title, sizing: Sizing::Address, hide_rank }
}

pub(crate) const fn number_column(
    title: &'static str,
    short_title: &'static str,
    hide_rank: u8,
) -> TableColumn {
    TableColumn { title, short_title, sizing: Sizing::Number, hide_rank }
}

/// A text cell that sorts last if it is empty.
pub(crate) fn text(text: impl Into<Text>) -> TableCell {
    match text.into() {
        text if text.is_empty() => TableCell::missing(),
        text => TableCell::text(text),
    }
}

/// The cell of a name from the wire.
pub(crate) fn name(name: &str) -> TableCell {
    text(Text::name(&escape_str(name)))
}

/// The cell of escaped `names`, of which it lists up to `limit`. Where they would be cut to fragments,
/// it counts them as `noun`s.
pub(crate) fn name_list(names: &[Text], limit: usize, noun: &str) -> TableCell {
    let cell = text(Text::list(limit, names));
    if names.len() < 2 {
        return cell;
    }
    let starts = (1..names.len().min(limit)).rev().map(|n_listed| {
        Text::joined(", ", names.iter().take(n_listed)) + format!(" +{}", names.len() - n_listed)
    });
    TableCell { shorter: starts.chain([counted(names.len(), noun).into()]).collect(), ..cell }
}

pub(crate) fn number<N: TryInto<i64> + ToString>(n: N) -> TableCell {
    TableCell::number(n.to_string(), n)
}

/// A count that is blank if it is zero.
pub(crate) fn count(n: u64) -> TableCell {
    match n {
        0 => TableCell::number("", 0),
        n => number(n),
    }
}

pub(crate) fn errors(n: u64) -> TableCell {
    count(n).toned(Tone::Error)
}

pub(crate) fn bytes(n: u64) -> TableCell {
    TableCell { size: Some(n), ..TableCell::number(super::bytes(n), n) }
}

/// Gives every size a unit in the columns in which one is large enough to have it.
pub(crate) fn align_units(mut rows: Vec<&mut Vec<TableCell>>) {
    for column in 0..rows.first().map_or(0, |row| row.len()) {
        if rows
            .iter()
            .all(|row| row.get(column).and_then(|cell| cell.size) < Some(MIN_ROUNDED_SIZE))
        {
            continue;
        }
        for cell in rows.iter_mut().filter_map(|row| row.get_mut(column)) {
            if let Some(n) = cell.size {
                cell.text = format!("{}{}", cell.mark, size_with_prefix(n)).into();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_sizes_of_a_column_have_a_unit_or_none() {
        let partial = bytes(32_871).marked(Precision::Approximate);
        let mut rows = [
            vec![partial, bytes(32_871)],
            vec![bytes(419_000), bytes(7)],
            vec![bytes(7), bytes(0)],
        ];
        align_units(rows.iter_mut().collect());
        let texts = Vec::from_iter(rows.iter().flatten().map(|cell| cell.text.as_str()));
        assert_eq!(texts, ["~32.9 kB", "32871", "419 kB", "7", "7 B", "0"]);
    }
}
