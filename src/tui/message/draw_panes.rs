//! Measures, scrolls and draws the trees, grids and inspector of the open messages.

use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    grid::{
        draw_field::{self, FieldText},
        draw_grid, draw_inspector,
    },
    open::{cache::MessageId, open_message::OpenMessage},
    panes::MessagePanes,
    tree::{
        draw_tree::{self, TreePane},
        tree_lines::MAX_MEASURED_NODES,
        tree_window::{TreeWindow, deserves_line, n_comment_lines, wants_spare_lines},
    },
};
use crate::analysis::model::Wording;
use crate::tui::{
    Pane, Side,
    layout::{Areas, MessageRows},
    widgets::DrawContext,
};

/// Cells by which one key press scrolls the tree horizontally.
const HSCROLL_STEP: usize = 8;

impl MessagePanes {
    /// The number of rows that the active grid needs; `None` if no message is open.
    pub(crate) fn grid_rows(&self) -> Option<usize> {
        self.message().map(draw_grid::max_rows)
    }

    /// The rows that the active tree needs to be whole.
    pub(crate) fn tree_rows(&self, width: u16) -> usize {
        self.message().map_or(0, |message| self.rows_of(message, width))
    }

    /// The rows that each message of [`Self::open_pair`] needs to be whole.
    pub(crate) fn pair_rows(&self, width: u16) -> Option<[MessageRows; 2]> {
        let rows =
            |it| MessageRows { tree: self.rows_of(it, width), grid: draw_grid::max_rows(it) };
        Some(self.ordered_pair()?.map(rows))
    }

    /// The rows of a tree, however it is folded. A layout is not whole without its descriptions.
    fn rows_of(&self, message: &OpenMessage, width: u16) -> usize {
        let options = &self.tree_options;
        let n_descriptions = if options.describes_below {
            message.max_rows
        } else if message.unedited_wording == Wording::Sample {
            self.description_rows(message, width)
        } else {
            0
        };
        // Each fault may need a line for its remark.
        message.max_rows
            + n_descriptions
            + message.n_first_faults
            + n_comment_lines(options, message, width)
    }

    /// The further rows that a pasted tree can fill with descriptions.
    pub(crate) fn optional_tree_rows(&self, width: u16) -> usize {
        let paste = self.message().filter(|it| it.unedited_wording != Wording::Sample);
        match paste {
            Some(paste) if !self.tree_options.describes_below => {
                self.description_rows(paste, width)
            }
            _ => 0,
        }
    }

    /// The descriptions that have no column. They are counted once, so that no edit moves the grid.
    fn description_rows(&self, message: &OpenMessage, width: u16) -> usize {
        if !wants_spare_lines(&self.tree_options, message, width) {
            return 0;
        }
        *message.n_descriptions.get_or_init(|| {
            let nodes = message.tree.nodes().take(MAX_MEASURED_NODES);
            nodes.filter(|&id| deserves_line(message, id)).count()
        })
    }

    /// Whether the active tree shows its descriptions only on request.
    pub(crate) fn lacks_room_for_descriptions(&self, tree: Rect) -> bool {
        let window = self.message().map(|it| TreeWindow::new(&self.tree_options, it, tree));
        !tree.is_empty() && window.is_some_and(|window| !window.has_room_for_descriptions())
    }

    /// The row of the screen with the selection of the active tree, which occupies `tree`.
    pub(crate) fn selected_y(&self, tree: Rect) -> Option<u16> {
        let window = TreeWindow::new(&self.tree_options, self.message()?, tree);
        Some(window.area.rows().nth(window.selected_line()?)?.y)
    }

    /// Scrolls the active tree so that its selection is in row `y` of the screen. Returns false, and
    /// does not scroll, if the tree has too few rows above or below it.
    pub(crate) fn scroll_selection_to(&mut self, y: u16, tree: Rect) -> bool {
        let (options, Some(message)) = (&self.tree_options, &mut self.active) else {
            return false;
        };
        let before = message.scroll;
        message.scroll = TreeWindow::new(options, message, tree).scroll_for_selection_at(y);
        message.scroll = TreeWindow::new(options, message, tree).scroll_to_cursor();
        let is_there = self.selected_y(tree) == Some(y);
        if let (false, Some(message)) = (is_there, &mut self.active) {
            message.scroll = before;
        }
        is_there
    }

    /// The width of a full grid for the active message.
    pub(crate) fn grid_width(&self) -> u16 {
        draw_grid::width(self.message().map_or(0, |message| message.buffer_len()))
    }

    /// Scrolls the active or the other tree one step left (`by` < 0) or right. Returns false if
    /// all its lines fit.
    pub(crate) fn scroll_horizontally(
        &mut self,
        ui: DrawContext<'_>,
        areas: &Areas,
        is_other: bool,
        by: isize,
    ) -> bool {
        let (message, area) = match (is_other, &mut self.other) {
            (false, _) => (self.active.as_mut(), areas.tree),
            (true, other) => (other.as_mut().and_then(|(_, it)| it.as_mut()), areas.other),
        };
        let Some(message) = message else {
            return true;
        };
        let max = draw_tree::overflow(ui, &self.tree_options, message, area);
        message.hscroll = match by {
            ..0 => message.hscroll.min(max).saturating_sub(HSCROLL_STEP),
            _ => (message.hscroll + HSCROLL_STEP).min(max),
        };
        max > 0
    }

    /// Scrolls every pane so that its selection is visible.
    pub(crate) fn scroll_to_cursor(&mut self, areas: &Areas, focus: Pane) {
        let is_editing = self.is_editing();
        if let Some(message) = &mut self.active {
            message.follows_byte = focus == Pane::Grid && (message.follows_byte || is_editing);
        }
        let options = &self.tree_options;
        let scroll = |message: Option<&mut OpenMessage>, tree: Rect, grid| {
            if let Some(message) = message {
                if !message.is_standalone {
                    message.inferred_names.clone_from(&options.inferred_names);
                }
                let height = TreeWindow::new(options, message, tree).area.height.into();
                message.start_at_subject(height);
                message.fold_long_key(height);
                draw_grid::scroll_to_selection(message, grid);
                message.scroll = TreeWindow::new(options, message, tree).scroll_to_cursor();
                message.is_centring &= tree.is_empty() && grid.is_empty();
            }
        };
        scroll(self.active.as_mut(), areas.tree, areas.grid);
        let other = self.other.as_mut().and_then(|(_, it)| it.as_mut());
        scroll(other, areas.other, areas.other_grid);
    }

    /// Draws the trees and the grids. `side` is the side selected in the list.
    pub(crate) fn draw(
        &self,
        ui: DrawContext<'_>,
        side: Side,
        label: Option<&str>,
        wanted: Option<MessageId>,
        areas: &Areas,
        buffer: &mut Buffer,
    ) {
        let active = TreePane {
            message: self.message(),
            options: &self.tree_options,
            side,
            is_active: true,
            label,
            is_loading: wanted.is_some(),
            stale: self.active_id.filter(|&id| wanted.is_some_and(|wanted| wanted != id)),
            is_loaded: self.loaded().is_some(),
        };
        draw_tree::draw(ui, &active, areas.tree, buffer);
        let other_side = self.active_side().other();
        let other = self.other.as_ref().filter(|(id, _)| id.1 == other_side);
        let other_pane = TreePane {
            message: other.and_then(|(_, message)| message.as_ref()),
            side: other_side,
            is_active: false,
            is_loaded: other.is_some(),
            stale: other.map(|(id, _)| *id).filter(|(idx, _)| {
                self.active_id.and(wanted).is_some_and(|(wanted, _)| wanted != *idx)
            }),
            ..active
        };
        draw_tree::draw(ui, &other_pane, areas.other, buffer);
        let unfocused = DrawContext { focus: Pane::Exchanges, ..ui };
        draw_grid::draw(unfocused, other_pane.message, None, areas.other_grid, buffer);
        draw_grid::draw(ui, self.message(), self.edit_cursor, areas.grid, buffer);
        if let Some(message) = self.message() {
            let rest =
                draw_field::draw(ui, message, self.field_text(ui, areas), areas.field, buffer);
            let window = TreeWindow::new(&self.tree_options, message, areas.tree);
            draw_field::draw_descriptions(ui, message, window.cut_descriptions(), rest, buffer);
        }
    }

    /// What the tree does not show in full about the selected field.
    pub(crate) fn field_text(&self, ui: DrawContext<'_>, areas: &Areas) -> FieldText {
        let Some(message) = self.message() else {
            return FieldText::default();
        };
        let row = draw_tree::selected_text(ui, &self.tree_options, message, areas.tree);
        let n_cells = areas.field.area().max(areas.status.union(areas.hints).area());
        FieldText::beyond(message, &row, n_cells as usize)
    }

    pub(crate) fn draw_inspector(&self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
        if let Some(message) = self.message() {
            draw_inspector::draw(ui, message, area, buffer);
        }
    }
}
