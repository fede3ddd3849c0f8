//! Decides which node is on each line of a tree pane, for drawing, scrolling and clicks alike.
//!
//! A row takes another line if its description, its comment or the remark on its fault is below it. The
//! work depends only on the height of the pane and the number of comments.

use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

use super::tree_options::TreeOptions;
use crate::analysis::model::full_meaning;
use crate::message::tree::NodeId;
use crate::output::render::{TreeColumn, TreeFormat, wrap_anywhere};
use crate::protocol::event::Role;
use crate::tui::message::open::open_message::OpenMessage;
use crate::tui::{layout::TREE_HEADER_ROWS, widgets::scrollbar};

/// A shorter pane has a row on every line.
const MIN_DESCRIBED_HEIGHT: u16 = 3;

/// A shorter pane has no lines to spare for the remarks on faults, which the notes repeat.
const MIN_REMARK_HEIGHT: u16 = 14;

/// More comments than this fill any pane.
const MAX_COUNTED_COMMENTS: usize = 200;

/// The cells that a level of the tree may take, and the fewest that are left to a wrapped comment.
const LEVEL_WIDTH: usize = 4;
const MIN_COMMENT_WIDTH: usize = 20;

/// The visible part of a tree.
#[derive(Clone, Copy)]
pub(in crate::tui::message) struct TreeWindow<'m> {
    pub message: &'m OpenMessage,
    /// The pane without its title.
    pub area: Rect,
    /// Whether descriptions are below their rows rather than in a column.
    pub describes_below: bool,
    /// The width of the column of descriptions; 0 if there is no room for one.
    meaning_width: usize,
    /// In a paste or layout without that column, the row from which spare lines hold the descriptions.
    described_from: Option<NodeId>,
}

impl<'m> TreeWindow<'m> {
    /// The window of a tree that occupies `pane`.
    pub(in crate::tui::message) fn new(
        options: &TreeOptions,
        message: &'m OpenMessage,
        pane: Rect,
    ) -> Self {
        let area = without_top(pane, TREE_HEADER_ROWS as u16);
        let describes_below = options.describes_below && area.height >= MIN_DESCRIBED_HEIGHT;
        let meaning_width = meaning_width(options, message, area.width);
        let n_needed =
            message.rows().len() + message.n_first_faults + n_wide_comments(message, meaning_width);
        let n_spare = usize::from(area.height).saturating_sub(n_needed);
        let n_spare = if wants_spare_lines(options, message, area.width) { n_spare } else { 0 };
        // The body is at the end, and matters more than the header.
        let fields = message.rows().iter().rev().filter(|&&id| deserves_line(message, id));
        let described_from = fields.take(n_spare).last().copied();
        TreeWindow { message, area, describes_below, meaning_width, described_from }
    }

    /// Whether the descriptions of all rows are in a column or in spare lines.
    pub(in crate::tui::message) fn has_room_for_descriptions(self) -> bool {
        let first = self.message.rows().iter().find(|&&id| deserves_line(self.message, id));
        self.meaning_width > 0 || self.described_from.is_some_and(|id| Some(&id) == first)
    }

    /// The node on each line.
    pub(in crate::tui::message) fn lines(self) -> impl Iterator<Item = NodeId> {
        let rows = self.message.rows().iter().skip(self.message.scroll);
        let mut room = usize::from(self.area.height);
        // A row without its description would scroll away from the click that selects it.
        rows.map_while(move |&id| {
            let height = self.height_of(id);
            room = room.checked_sub(height)?;
            Some(std::iter::repeat_n(id, height))
        })
        .flatten()
    }

    /// The visible rows of a paste or a layout whose description is too long for its column, other than
    /// the selected one, each with that description.
    pub(in crate::tui::message) fn cut_descriptions(
        self,
    ) -> impl Iterator<Item = (NodeId, String)> {
        let message = self.message;
        let has_column = message.is_standalone && self.meaning_width > 0 && !self.describes_below;
        let rows = has_column.then(|| self.lines()).into_iter().flatten();
        let rows = rows.filter(move |&id| id != message.selected() && !self.is_described_below(id));
        rows.filter_map(move |id| {
            let text = full_meaning(&message.tree, id, message.wording())?;
            (text.width() > self.meaning_width).then_some((id, text))
        })
    }

    /// The line of the selection, if it is visible.
    pub(in crate::tui::message) fn selected_line(self) -> Option<usize> {
        let id = self.message.selected();
        self.lines().position(|shown| shown == id)
    }

    /// The node in row `y` of the screen.
    pub(in crate::tui::message) fn node_at(self, y: u16) -> Option<NodeId> {
        self.lines().nth(y.checked_sub(self.area.y)?.into())
    }

    /// The number of rows that take about `lines` lines.
    pub(in crate::tui::message) fn rows_in(self, lines: isize) -> isize {
        if self.describes_below { lines / 2 + lines % 2 } else { lines }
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
    pub(in crate::tui::message) fn scroll_to_cursor(self) -> usize {
        let (message, height) = (self.message, usize::from(self.area.height));
        let first = if message.is_centring {
            self.first_row(message.cursor, height.div_ceil(2))
        } else if message.is_at_start {
            self.first_row_at_start(height)
        } else {
            message.scroll
        };
        let last_page = self.first_row(message.rows().len().saturating_sub(1), height);
        first.min(last_page).min(message.cursor).max(self.first_row(message.cursor, height))
    }

    /// The first row with which the selection comes closest to row `y` of the screen.
    pub(in crate::tui::message) fn scroll_for_selection_at(self, y: u16) -> usize {
        let lines_above = usize::from(y.saturating_sub(self.area.y));
        self.first_row(self.message.cursor, lines_above + self.height_of(self.message.selected()))
    }

    /// The first row of a message whose cursor is still where it opened.
    fn first_row_at_start(self, height: usize) -> usize {
        let (message, tree) = (self.message, &self.message.tree);
        if let Some(key) = message.key_at_start()
            && let Some(record) = tree.parent(key)
        {
            // The fields before the key get only the lines that the rest of the record leaves.
            let row_of = |id| message.folding.row_of(tree, id);
            let end = tree.after(record).map_or(message.rows().len(), row_of);
            let first = self.first_row(end.saturating_sub(1), height);
            return first.max(row_of(record)).min(row_of(key));
        }
        // The frame and the header are shown if they leave half of the pane to the body.
        if self.first_row(message.cursor, height / 2) == 0 { 0 } else { message.cursor }
    }

    /// The earliest first row with which row `last` ends within `height` lines.
    fn first_row(self, last: usize, height: usize) -> usize {
        let mut used = 0;
        let rows = self.message.rows().iter().enumerate().take(last + 1).rev();
        let fitting = rows.take_while(|&(_, &id)| {
            used += self.height_of(id);
            used <= height
        });
        fitting.last().map_or(last, |(row, _)| row)
    }

    fn height_of(self, id: NodeId) -> usize {
        1 + self
            .comment_lines(id)
            .map_or(usize::from(self.is_described_below(id)), |lines| lines.len())
    }

    /// The whole comments of node `id`, if descriptions are below their rows.
    pub(super) fn comment_lines(self, id: NodeId) -> Option<Vec<String>> {
        let tree = &self.message.tree;
        if !self.describes_below || !tree.is_commented(id) {
            return None;
        }
        let width = usize::from(self.area.width.saturating_sub(scrollbar::WIDTH));
        let width = width.saturating_sub(LEVEL_WIDTH * (tree.depth(id) + 1)).max(MIN_COMMENT_WIDTH);
        let mut lines = wrap_anywhere(&full_meaning(tree, id, self.message.wording())?, width);
        lines.truncate(usize::from(self.area.height) - 1);
        Some(lines)
    }

    /// Whether node `id` has a second line. A comment gets one rather than being cut, and so does the
    /// remark on a fault, unless the note beside the value says it already.
    pub(super) fn is_described_below(self, id: NodeId) -> bool {
        let tree = &self.message.tree;
        let room = match tree.fault(id) {
            _ if self.describes_below => 0,
            _ if self.area.height >= MIN_DESCRIBED_HEIGHT && tree.is_commented(id) => {
                self.meaning_width
            }
            Some(fault) if fault.note.is_empty() && self.area.height >= MIN_REMARK_HEIGHT => {
                self.meaning_width
            }
            _ if self.described_from.is_some_and(|first| id >= first) => {
                return deserves_line(self.message, id);
            }
            _ => return false,
        };
        full_meaning(tree, id, self.message.wording()).is_some_and(|text| text.width() > room)
    }
}

fn meaning_width(options: &TreeOptions, message: &OpenMessage, pane_width: u16) -> usize {
    let width = pane_width.saturating_sub(scrollbar::WIDTH).into();
    let format = TreeFormat::fitted(&options.columns, width, message.needed_widths());
    format.cells(TreeColumn::Meaning).map_or(0, |cells| cells.len())
}

/// The number of comments that need a line of their own in a pane of this width.
pub(in crate::tui::message) fn n_comment_lines(
    options: &TreeOptions,
    message: &OpenMessage,
    pane_width: u16,
) -> usize {
    if message.tree.comments().is_empty() {
        return 0;
    }
    n_wide_comments(message, meaning_width(options, message, pane_width))
}

fn n_wide_comments(message: &OpenMessage, room: usize) -> usize {
    let texts = message.tree.comments().iter().filter_map(|it| it.text(message.tree.secrecy()));
    texts.take(MAX_COUNTED_COMMENTS).filter(|text| "; ".len() + text.width() > room).count()
}

/// Whether `message` is a paste or a layout whose descriptions have no column in this width.
pub(in crate::tui::message) fn wants_spare_lines(
    options: &TreeOptions,
    message: &OpenMessage,
    pane_width: u16,
) -> bool {
    message.is_standalone
        && options.columns.contains(&TreeColumn::Meaning)
        && meaning_width(options, message, pane_width) == 0
}

/// Whether a row has a description that says more than its name.
pub(in crate::tui::message) fn deserves_line(message: &OpenMessage, id: NodeId) -> bool {
    let role = message.tree.node(id).map(|node| node.role);
    !matches!(role, Some(Role::Length { .. } | Role::TaggedCount))
        && full_meaning(&message.tree, id, message.wording()).is_some_and(|text| !text.is_empty())
}

fn without_top(area: Rect, rows: u16) -> Rect {
    Rect { y: area.y.saturating_add(rows), height: area.height.saturating_sub(rows), ..area }
}
