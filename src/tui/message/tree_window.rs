//! Decides which node is on each line of a tree pane, for drawing, scrolling and clicks alike.
//!
//! The first line names the ancestors of the first row, unless the title does. A row takes a second
//! line if its description is below it. The work depends only on the height of the pane.

use ratatui::layout::Rect;

use super::{
    open_message::OpenMessage,
    tree_options::{TreeColumn, TreeOptions},
};
use crate::analysis::model::{Wording, full_meaning};
use crate::message::tree::NodeId;
use crate::tui::layout::{FULL_TREE_WIDTH, TREE_HEADER_ROWS};

/// A shorter pane has a row on every line.
const MIN_HEIGHT_FOR_EXTRAS: u16 = 3;

/// In a narrower pane, descriptions go below their rows only on request.
const MIN_DESCRIBED_WIDTH: u16 = 100;

/// The visible part of a tree.
#[derive(Clone, Copy)]
pub(super) struct TreeWindow<'m> {
    pub message: &'m OpenMessage,
    /// The pane without its title.
    area: Rect,
    /// Whether descriptions are below their rows rather than in a column.
    pub describes_below: bool,
}

impl<'m> TreeWindow<'m> {
    /// The window of a tree that occupies `pane`.
    pub(super) fn new(options: &TreeOptions, message: &'m OpenMessage, pane: Rect) -> Self {
        let area = without_top(pane, TREE_HEADER_ROWS as u16);
        let has_room = || {
            let mut parts = message.tree.children(NodeId::ROOT).take(area.height.into());
            let body = parts.find(|&id| message.is_whole(id)).unwrap_or_default();
            2 * (message.tree.len() - body.idx()) <= usize::from(area.height)
        };
        // A layout of the reference is read for its descriptions.
        let is_due = || message.wording() == Wording::Sample || has_room();
        let is_requested = options.show_descriptions == Some(true);
        TreeWindow {
            message,
            area,
            describes_below: options.wants(TreeColumn::Meaning)
                && area.width < FULL_TREE_WIDTH
                && area.height >= MIN_HEIGHT_FOR_EXTRAS
                && (is_requested || area.width >= MIN_DESCRIBED_WIDTH && is_due()),
        }
    }

    /// The innermost node of the line of ancestors, if there is such a line.
    pub(super) fn pinned(self) -> Option<NodeId> {
        self.pinned_above(self.message.scroll)
    }

    /// The area below the line of ancestors.
    pub(super) fn rows_area(self) -> Rect {
        without_top(self.area, self.pinned().is_some().into())
    }

    /// The node on each line of [`Self::rows_area`].
    pub(super) fn lines(self) -> impl Iterator<Item = NodeId> {
        let rows = self.message.rows().iter().skip(self.message.scroll);
        let mut room = usize::from(self.rows_area().height);
        // A row without its description would scroll away from the click that selects it.
        rows.map_while(move |&id| {
            let height = self.height_of(id);
            room = room.checked_sub(height)?;
            Some(std::iter::repeat_n(id, height))
        })
        .flatten()
    }

    /// The node in row `y` of the screen.
    pub(super) fn node_at(self, y: u16) -> Option<NodeId> {
        let mut lines = self.pinned().into_iter().chain(self.lines());
        lines.nth(y.checked_sub(self.area.y)?.into())
    }

    /// The number of rows that take about `lines` lines.
    pub(super) fn rows_in(self, lines: isize) -> isize {
        match self.describes_below {
            true => lines / 2 + lines % 2,
            false => lines,
        }
    }

    /// Maps a row to its line in the whole tree, exactly for as many rows as the pane can hold.
    pub(super) fn line_numbers(self) -> impl Fn(usize) -> usize {
        let rows = self.message.rows().iter().take(self.area.height.into());
        let heights = Vec::from_iter(rows.map(|&id| self.height_of(id)));
        let usual = 1 + usize::from(self.describes_below);
        move |row| {
            let known: usize = heights.iter().take(row).sum();
            known + usual * row.saturating_sub(heights.len())
        }
    }

    /// The first row from which the cursor is visible and the pane is as full as it can be.
    pub(super) fn scroll_to_cursor(self) -> usize {
        let (message, height) = (self.message, usize::from(self.area.height));
        let first = match message.is_centring {
            true => self.first_row(message.cursor, height.div_ceil(2)),
            false => message.scroll,
        };
        let last_page = self.first_row(message.rows().len().saturating_sub(1), height);
        (first.min(last_page).min(message.cursor)).max(self.first_row(message.cursor, height))
    }

    /// The earliest first row with which row `last` ends within `height` lines.
    fn first_row(self, last: usize, height: usize) -> usize {
        let mut used = 0;
        let rows = self.message.rows().iter().enumerate().take(last + 1).rev();
        let fitting = rows.take_while(|&(row, &id)| {
            used += self.height_of(id);
            used + usize::from(self.pinned_above(row).is_some()) <= height
        });
        fitting.last().map_or(last, |(row, _)| row)
    }

    fn pinned_above(self, row: usize) -> Option<NodeId> {
        let parent = self.message.tree.parent(*self.message.rows().get(row)?)?;
        let has_room = self.area.height >= MIN_HEIGHT_FOR_EXTRAS;
        (has_room && !self.message.is_whole(parent)).then_some(parent)
    }

    fn height_of(self, id: NodeId) -> usize {
        let meaning = || full_meaning(&self.message.tree, id, self.message.wording());
        1 + usize::from(self.describes_below && meaning().is_some_and(|text| !text.is_empty()))
    }
}

fn without_top(area: Rect, rows: u16) -> Rect {
    Rect { y: area.y.saturating_add(rows), height: area.height.saturating_sub(rows), ..area }
}
