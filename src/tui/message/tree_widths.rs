//! Shares the width of a tree pane among its columns.
//!
//! The columns claim cells in order of importance until none are left, so all rows have the same
//! columns and a wider pane never has fewer.

/// Spaces between columns.
pub(super) const GAP: usize = 2;

/// The cells of one level of indentation, in full and narrow form.
pub(super) const FULL_LEVEL: usize = 4;
pub(super) const NARROW_LEVEL: usize = 2;

/// What a name and a value get before anything else.
const MIN_NAME: usize = 14;
const MIN_VALUE: usize = 12;

/// What a name, with its indentation, gets before a value has all that it needs.
const COMFORTABLE_NAME: usize = 24;

/// Less of a description than this says nothing.
const MIN_MEANING: usize = 20;

/// What a value and a description get before the indentation is widened.
const COMFORTABLE_VALUE: usize = 40;
const COMFORTABLE_MEANING: usize = 32;

/// The widest text of each column; 0 for a column that is not wanted.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Needs {
    /// With narrow and with full indentation.
    pub narrow_name: usize,
    pub full_name: usize,
    pub ty: usize,
    /// Without and with length prefixes and details.
    pub essential_value: usize,
    pub value: usize,
    pub place: usize,
    pub meaning: usize,
}

/// The width of each column; 0 for a column that is dropped.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Widths {
    /// The cells of one level of indentation.
    pub level: usize,
    pub name: usize,
    pub ty: usize,
    pub value: usize,
    pub place: usize,
    pub meaning: usize,
}

impl Widths {
    pub(super) fn fit(needs: Needs, width: usize) -> Widths {
        let mut widths = Widths::default();
        // The last column has no gap after it.
        let mut room = Room(width.saturating_add(GAP));
        room.grow(&mut widths.name, needs.narrow_name.min(MIN_NAME));
        room.grow(&mut widths.value, needs.value.min(MIN_VALUE));
        let has_place = room.grant(&mut widths.place, needs.place);
        room.grow(&mut widths.name, needs.narrow_name.min(COMFORTABLE_NAME));
        room.grow(&mut widths.value, needs.essential_value);
        room.grow(&mut widths.name, needs.narrow_name);
        let has_all = has_place
            && room.grant(&mut widths.ty, needs.ty)
            && room.grant(&mut widths.meaning, needs.meaning.min(MIN_MEANING));
        if has_all {
            room.grow(&mut widths.meaning, needs.meaning.min(COMFORTABLE_MEANING));
        }
        room.grow(&mut widths.value, needs.value.min(COMFORTABLE_VALUE));
        widths.level = match has_all && room.grant(&mut widths.name, needs.full_name) {
            true => FULL_LEVEL,
            false => NARROW_LEVEL,
        };
        room.grow(&mut widths.value, needs.value);
        if has_all {
            room.grow(&mut widths.meaning, needs.meaning);
        }
        widths
    }

    /// The most that the indentation takes of the name column.
    pub(super) fn max_indent(self, needs: Needs) -> usize {
        match self.name < needs.narrow_name {
            true => self.name.saturating_sub(MIN_NAME).max(self.name / 3),
            false => self.name,
        }
    }
}

/// The cells that no column has claimed.
struct Room(usize);

impl Room {
    /// Widens `column` towards `wanted`, as far as there is room.
    fn grow(&mut self, column: &mut usize, wanted: usize) {
        let most = (self.0.saturating_add(with_gap(*column))).saturating_sub(GAP);
        self.grant(column, wanted.min(most));
    }

    /// Widens `column` to `wanted` or not at all, and returns which.
    fn grant(&mut self, column: &mut usize, wanted: usize) -> bool {
        let cost = with_gap(wanted).saturating_sub(with_gap(*column));
        let Some(rest) = self.0.checked_sub(cost) else {
            return false;
        };
        (self.0, *column) = (rest, wanted.max(*column));
        true
    }
}

/// The cells that a column of this width takes.
pub(super) fn with_gap(width: usize) -> usize {
    if width == 0 { 0 } else { width + GAP }
}
