//! Where the columns of an object tree start, in text and in the TUI.
//!
//! Invariant: all rows of a tree have the same format, and a greater width never has fewer columns.

use std::ops::Range;

use unicode_width::UnicodeWidthStr;

use super::tree_row::{Indentation, MIN_NAME_WIDTH, RowText};

/// Spaces between two columns.
pub(super) const GAP: usize = 2;

/// Room for `[1:0x0000, 100B]`.
const PLACE_WIDTH: usize = 16;

/// Beyond this width, only the descriptions grow.
const MAX_FIELDS_WIDTH: usize = 148;

/// From this width, that of 160 columns without a scrollbar, a tree that is not measured keeps
/// [`RESERVED_MEANING_WIDTH`] for its descriptions. The fields still have more than at 120 columns.
const MIN_WIDTH_FOR_MEANINGS: usize = 158;
const RESERVED_MEANING_WIDTH: usize = 36;

const MAX_NAME_WIDTH: usize = 46;

/// Room for `uvarint`, and for the name of most structs.
const TYPE_WIDTHS: (usize, usize) = (7, 24);

/// The value column keeps this width when deeply nested names need more room.
const MIN_VALUE_WIDTH: usize = 14;

/// From each of these widths of a tree, the values have room for a timestamp, and for the name of an
/// error of 24 letters. They are those of 120 and 80 columns, without a scrollbar.
const ESSENTIAL_VALUE_WIDTHS: [(usize, usize); 2] = [(118, 42), (78, 24)];

/// Less of a description than this says nothing.
const MIN_MEANING_WIDTH: usize = 20;

/// Below these widths, a tree has no types, and no offsets and sizes.
const MIN_WIDTH_FOR_TYPES: usize = 70;
const MIN_WIDTH_FOR_PLACES: usize = 42;

/// The widest value that the rows of uncut text are padded to. A longer one moves only its own row.
const MAX_ALIGNED_VALUE_WIDTH: usize = 48;

/// A column of the object tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TreeColumn {
    Name,
    Value,
    Type,
    /// Offset and size.
    Place,
    /// The field description.
    Meaning,
}

impl TreeColumn {
    /// All columns in their default order.
    pub(crate) const ALL: [TreeColumn; 5] = [
        TreeColumn::Name,
        TreeColumn::Type,
        TreeColumn::Value,
        TreeColumn::Place,
        TreeColumn::Meaning,
    ];

    /// The name in `config.toml`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            TreeColumn::Name => "name",
            TreeColumn::Value => "value",
            TreeColumn::Type => "type",
            TreeColumn::Place => "place",
            TreeColumn::Meaning => "meaning",
        }
    }

    fn min_tree_width(self) -> usize {
        match self {
            TreeColumn::Name | TreeColumn::Value | TreeColumn::Meaning => 0,
            TreeColumn::Place => MIN_WIDTH_FOR_PLACES,
            TreeColumn::Type => MIN_WIDTH_FOR_TYPES,
        }
    }
}

/// The widths with which no cell of some rows is cut.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NeededWidths {
    /// For each of [`Indentation::ALL`].
    names: [usize; 3],
    ty: usize,
    value: usize,
    /// The widest value that is short enough to align uncut text.
    aligned_value: usize,
    essential_value: usize,
    place: usize,
}

impl NeededWidths {
    pub(crate) fn add(&mut self, row: &RowText) {
        for (needed, indentation) in self.names.iter_mut().zip(Indentation::ALL) {
            *needed = (*needed).max(indentation.width(row.levels.len()) + row.name.width());
        }
        let value = row.value.needed_width();
        self.value = self.value.max(value);
        if value <= MAX_ALIGNED_VALUE_WIDTH {
            self.aligned_value = self.aligned_value.max(value);
        }
        self.essential_value = self.essential_value.max(row.value.essential_width);
        self.ty = self.ty.max(row.ty.width());
        self.place = self.place.max(row.place.len());
    }

    fn with(self, indentation: Indentation) -> Widths {
        let name = self.names.get(indentation as usize).copied().unwrap_or(0);
        Widths { name, ty: self.ty, value: self.value, place: self.place }
    }
}

/// The widths of the columns before the description; 0 for one that is absent.
#[derive(Clone, Copy)]
struct Widths {
    name: usize,
    ty: usize,
    value: usize,
    place: usize,
}

impl Widths {
    /// The most that each of `columns` gets in `width` cells.
    fn caps(columns: &[TreeColumn], width: usize, place: usize) -> Widths {
        let of = |column, width: usize| if columns.contains(&column) { width } else { 0 };
        let n_columns = columns.iter().filter(|&&column| column != TreeColumn::Meaning).count();
        let place = of(TreeColumn::Place, place);
        let gaps = GAP * n_columns.saturating_sub(1);
        let room = width.min(MAX_FIELDS_WIDTH).saturating_sub(place + gaps);
        let (min_type, max_type) = TYPE_WIDTHS;
        let ty = of(TreeColumn::Type, (room.saturating_sub(35) / 4).clamp(min_type, max_type));
        let name = if columns.contains(&TreeColumn::Value) {
            room / 2 + 1
        } else {
            room.saturating_sub(ty)
        };
        let name = of(TreeColumn::Name, name.min(MAX_NAME_WIDTH));
        Widths { name, ty, value: of(TreeColumn::Value, room.saturating_sub(name + ty)), place }
    }

    /// Narrows these caps to what is `needed`. What one column leaves goes to the name, the value
    /// and then the type.
    fn shrink_to(&mut self, needed: Widths) {
        let mut columns = [
            (&mut self.name, needed.name),
            (&mut self.value, needed.value),
            (&mut self.ty, needed.ty),
        ];
        let mut spare = 0;
        for (width, needed) in &mut columns {
            spare += width.saturating_sub(*needed);
            **width = (**width).min(*needed);
        }
        for (width, needed) in columns.into_iter().filter(|(width, _)| **width > 0) {
            let more = spare.min(needed - *width);
            (*width, spare) = (*width + more, spare - more);
        }
    }

    fn of(self, column: TreeColumn) -> usize {
        match column {
            TreeColumn::Name => self.name,
            TreeColumn::Type => self.ty,
            TreeColumn::Value => self.value,
            TreeColumn::Place => self.place,
            TreeColumn::Meaning => 0,
        }
    }

    /// The offset after the last column and its gap.
    fn end(self) -> usize {
        let widths = [self.name, self.ty, self.value, self.place];
        widths.into_iter().filter(|&width| width > 0).map(|width| width + GAP).sum()
    }
}

/// The format of all rows of one tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TreeFormat {
    /// The columns from left to right, each with its cells.
    pub(super) columns: Vec<(TreeColumn, Range<usize>)>,
    pub indentation: Indentation,
    /// Whether a cell is cut to its column. Otherwise it moves the rest of its row.
    pub(super) cuts: bool,
    /// The deepest level that a printed tree indents; deeper rows show their depth as a number.
    /// `None` in the TUI, which hides outer levels instead, and in uncut text.
    pub(super) max_depth: Option<usize>,
}

impl TreeFormat {
    /// The format for `width` cells, with those of the `wanted` columns that fit. Without `needed`
    /// widths it depends on nothing else, so that it is the same for every message.
    pub(crate) fn fitted(
        wanted: &[TreeColumn],
        width: usize,
        needed: Option<NeededWidths>,
    ) -> TreeFormat {
        let indentation = Indentation::for_width(width);
        let needed = needed.map(|needed| needed.with(indentation));
        if let Some(needed) =
            needed.filter(|needed| needed.end() <= width.min(MAX_FIELDS_WIDTH) + GAP)
        {
            let others = wanted.iter().filter(|&&column| column != TreeColumn::Meaning);
            let rest = width.saturating_sub(others.map(|&column| needed.of(column) + GAP).sum());
            let meaning = if rest >= MIN_MEANING_WIDTH { rest } else { 0 };
            return TreeFormat::of(wanted, needed, meaning, indentation);
        }
        let mut columns = wanted.to_vec();
        columns.retain(|column| width >= column.min_tree_width());
        let place = needed.map_or(PLACE_WIDTH, |needed| needed.place);
        let reserves_meaning = needed.is_none()
            && width >= MIN_WIDTH_FOR_MEANINGS
            && columns.contains(&TreeColumn::Meaning);
        let reserved = if reserves_meaning { GAP + RESERVED_MEANING_WIDTH } else { 0 };
        let mut widths = Widths::caps(&columns, width - reserved, place);
        if let Some(needed) = needed {
            widths.shrink_to(needed);
        }
        let rest = (width + GAP).saturating_sub(widths.end());
        let has_all_columns = columns.len() == wanted.len();
        let has_meaning = has_all_columns
            && columns.contains(&TreeColumn::Meaning)
            && rest >= GAP + MIN_MEANING_WIDTH;
        if !has_meaning && widths.value > 0 {
            widths.value =
                needed.map_or(usize::MAX, |needed| needed.value).min(widths.value + rest);
        }
        let meaning = if has_meaning { rest - GAP } else { 0 };
        TreeFormat::of(&columns, widths, meaning, indentation)
    }

    /// Widens the names at the cost of the values until all `rows` can be indented in full. If that
    /// is not enough, limits the depth that is indented. The name must be the first column.
    pub(super) fn with_room_for<'r>(
        mut self,
        rows: impl Iterator<Item = &'r RowText>,
    ) -> TreeFormat {
        let indent = |depth| self.indentation.width(depth);
        let needed = rows.map(|row| indent(row.levels.len()) + row.min_name_width());
        let [name, value] = [TreeColumn::Name, TreeColumn::Value]
            .map(|column| self.cells(column).unwrap_or_default());
        let lacking = needed.max().unwrap_or(0).saturating_sub(name.len());
        let gained = lacking.min(value.len().saturating_sub(MIN_VALUE_WIDTH));
        let fits = |&depth: &usize| indent(depth) + MIN_NAME_WIDTH <= name.len() + gained;
        self.max_depth = Some(if gained == lacking {
            usize::MAX
        } else {
            (1..name.len() + gained).take_while(fits).count()
        });
        for (_, cells) in &mut self.columns {
            for edge in [&mut cells.start, &mut cells.end] {
                if (name.end..=value.start).contains(edge) {
                    *edge += gained;
                }
            }
        }
        self
    }

    /// The documented format, in which nothing is cut.
    pub(super) fn uncut(needed: NeededWidths) -> TreeFormat {
        let indentation = Indentation::Documented;
        let widths = Widths { value: needed.aligned_value, ..needed.with(indentation) };
        TreeFormat { cuts: false, ..TreeFormat::of(&TreeColumn::ALL, widths, 1, indentation) }
    }

    fn of(
        columns: &[TreeColumn],
        widths: Widths,
        meaning: usize,
        indentation: Indentation,
    ) -> TreeFormat {
        let mut placed = Vec::new();
        let mut x = 0;
        for &column in columns {
            let width = if column == TreeColumn::Meaning { meaning } else { widths.of(column) };
            if width > 0 {
                placed.push((column, x..x + width));
                x += width + GAP;
            }
        }
        TreeFormat { columns: placed, indentation, cuts: true, max_depth: None }
    }

    /// Widens the offsets and sizes to `width` at the cost of the values, if they would lose digits.
    pub(crate) fn make_room_for_places(&mut self, width: usize) {
        let [value, place] =
            [TreeColumn::Value, TreeColumn::Place].map(|column| self.cells(column));
        let Some((value, place)) = value.zip(place) else {
            return;
        };
        // A space and the brackets can be dropped.
        let least = width.saturating_sub(3);
        if least <= place.len() {
            return;
        }
        let spare = value.len().saturating_sub(MIN_VALUE_WIDTH);
        let gained = (width - place.len()).min(spare.max(least - place.len())).min(value.len() - 1);
        for edge in self.columns.iter_mut().flat_map(|(_, it)| [&mut it.start, &mut it.end]) {
            if (value.end..=place.start).contains(edge) {
                *edge -= gained;
            } else if (place.end..=value.start).contains(edge) {
                *edge += gained;
            }
        }
    }

    /// Widens the values of a tree of `width` cells for errors and timestamps, or for those that are
    /// `needed`. The types of structs give way first, then the gaps, and then the names.
    pub(crate) fn make_room_for_values(&mut self, width: usize, needed: Option<NeededWidths>) {
        let essential = ESSENTIAL_VALUE_WIDTHS.into_iter().find(|&(from, _)| width >= from);
        let (Some((_, wanted)), Some(value)) = (essential, self.cells(TreeColumn::Value)) else {
            return;
        };
        let wanted = needed.map_or(wanted, |needed| wanted.min(needed.essential_value));
        let lacking = wanted.saturating_sub(value.len());
        let spare = |column, min| self.cells(column).map_or(0, |it| it.len().saturating_sub(min));
        let of_type = lacking.min(spare(TreeColumn::Type, TYPE_WIDTHS.0));
        let of_gap = usize::from(of_type < lacking);
        let gained = of_type + of_gap * (self.columns.len() - 1);
        let of_name =
            lacking.saturating_sub(gained).min(spare(TreeColumn::Name, 2 * MIN_NAME_WIDTH));
        let mut x = 0;
        for (column, cells) in &mut self.columns {
            let len = match column {
                TreeColumn::Name => cells.len() - of_name,
                TreeColumn::Type => cells.len() - of_type,
                TreeColumn::Value => cells.len() + gained + of_name,
                TreeColumn::Place | TreeColumn::Meaning => cells.len(),
            };
            *cells = x..x + len;
            x += len + GAP - of_gap;
        }
    }

    /// Lets the descriptions run past the right edge, for horizontal scrolling.
    pub(crate) fn extend_descriptions(&mut self) {
        let end = self.columns.last().map_or(0, |(_, cells)| cells.end + GAP);
        if self.cells(TreeColumn::Meaning).is_none() {
            self.columns.push((TreeColumn::Meaning, end..end));
        }
        if let Some((TreeColumn::Meaning, cells)) = self.columns.last_mut() {
            cells.end = usize::MAX;
        }
    }

    /// The cells of `column`, if the format has it.
    pub(crate) fn cells(&self, column: TreeColumn) -> Option<Range<usize>> {
        let (_, cells) = self.columns.iter().find(|(shown, _)| *shown == column)?;
        Some(cells.clone())
    }
}
