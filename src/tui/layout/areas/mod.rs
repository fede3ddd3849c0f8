//! Divides a screen of any size among the panes.

use ratatui::layout::{Constraint, Layout, Position, Rect};

use super::{
    FULL_TREE_WIDTH, GRID_HEADER_ROWS, LIST_HEADER_ROWS, LayoutContent, ListShare, MessageRows,
    Pane, ScreenLayout, TREE_HEADER_ROWS,
};
use crate::tui::Side;

mod inspector;

use inspector::{INSPECTOR_HEIGHT, inspector_fits_beside, place_inspector};

/// From this width, the widest grid fits beside a tree that keeps its columns.
const GRID_BESIDE_TREE_WIDTH: u16 = FULL_TREE_WIDTH + 82;

/// The area of each part of the screen; empty for a part that is hidden.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Areas {
    pub exchanges: Rect,
    pub tree: Rect,
    /// The inactive tree, when request and response are side by side.
    pub other: Rect,
    pub grid: Rect,
    /// The grid below `other`.
    pub other_grid: Rect,
    pub inspector: Rect,
    /// The part of `grid` that its bytes leave free, for the selected field.
    pub field: Rect,
    pub notes: Rect,
    pub status: Rect,
    pub hints: Rect,
    /// The rows that a short paste leaves blank, below its grid.
    pub(super) spare_rows: u16,
    /// The side shown in `tree`.
    active_side: Side,
}

impl Areas {
    /// The area of the pager: everything above the status and hint lines.
    pub(crate) fn pager(&self, screen: Rect) -> Rect {
        Rect {
            height: screen.height.saturating_sub(self.status.height + self.hints.height),
            ..screen
        }
    }

    pub(crate) fn pane(&self, pane: Pane) -> Rect {
        match pane {
            Pane::Exchanges => self.exchanges,
            Pane::Tree => self.tree,
            Pane::Grid => self.grid,
        }
    }

    /// Whether `at` is in the inactive tree or grid.
    pub(crate) fn is_on_other_side(&self, at: Position) -> bool {
        self.other.contains(at) || self.other_grid.contains(at)
    }

    pub(super) fn is_side_by_side(&self) -> bool {
        !self.other.is_empty() && self.other.x != self.tree.x
    }

    /// The left (request) and right (response) trees.
    pub(super) fn pair(&self) -> (Rect, Rect) {
        match self.active_side {
            Side::Request => (self.tree, self.other),
            Side::Response => (self.other, self.tree),
        }
    }
}

/// Minimum content rows of a pane. If not all panes can have this many, one is hidden.
const MIN_CONTENT_ROWS: u16 = 3;

/// Minimum pane heights, including the header rows.
const MIN_LIST_HEIGHT: u16 = LIST_HEADER_ROWS as u16 + MIN_CONTENT_ROWS;
const MIN_TREE_HEIGHT: u16 = TREE_HEADER_ROWS as u16 + MIN_CONTENT_ROWS;
/// The height in which a fault can be read with the fields around it.
const USEFUL_TREE_HEIGHT: u16 = TREE_HEADER_ROWS as u16 + 10;
/// The height of the whole tree of an ApiVersions request, with which most captures begin.
const FIRST_TREE_HEIGHT: u16 = TREE_HEADER_ROWS as u16 + 15;
/// The most rows that the list gives up for that.
const MAX_YIELDED_ROWS: u16 = 2;
const MIN_GRID_HEIGHT: u16 = GRID_HEADER_ROWS as u16 + MIN_CONTENT_ROWS;

/// Below a tree that leaves it the room, the grid is this tall, for the selected field beside it.
const GRID_HEIGHT_FOR_FIELD: u16 = 8;

/// Minimum height in which both tree and grid are shown below a large list.
const MIN_HEIGHT_BELOW_LARGE_LIST: u16 = 14;

/// Minimum height of the tree when the grid grows to match the inspector.
const MIN_TREE_HEIGHT_WITH_INSPECTOR: u16 = 6;

/// Minimum width in which the selected field is shown beside the grid.
const MIN_FIELD_WIDTH: u16 = 32;

/// Minimum width of a pane, however the dividers are moved.
const MIN_PANE_WIDTH: u16 = 30;

/// Computes the area of every part of the screen.
pub(super) fn compute(layout: &ScreenLayout, content: LayoutContent) -> Areas {
    let area = layout.screen();
    // A screen this small shows only the focused pane.
    let tiny = area.height < 12 || area.width < 40;
    let (status, bars) = bar_heights(area.height);
    let notes =
        if layout.zoomed || tiny { 0 } else { notes_height(content, area.height - status - bars) };
    let [main, notes, status, hints] = Layout::vertical([
        Constraint::Fill(1),
        Constraint::Length(notes),
        Constraint::Length(status),
        Constraint::Length(bars),
    ])
    .areas(area);
    let mut areas =
        Areas { notes, status, hints, active_side: content.active_side, ..Areas::default() };
    if content.list_share == ListShare::All {
        areas.exchanges = main;
        return areas;
    }
    if layout.zoomed || tiny {
        match layout.focus {
            Pane::Exchanges => areas.exchanges = main,
            Pane::Tree => areas.tree = main,
            Pane::Grid => areas.grid = main,
        }
        place_inspector(layout, content, &mut areas, main);
        return areas;
    }
    let min = min_message_height(content, main.width);
    let has_all = main.height >= MIN_LIST_HEIGHT + min;
    // If only two panes fit, keep the tree: it explains both the exchange and the byte.
    let (has_list, has_grid) = match layout.enlarged() {
        _ if has_all => (true, true),
        _ if content.list_share == ListShare::Nothing => (false, true),
        Pane::Exchanges => (true, false),
        Pane::Tree | Pane::Grid => (false, true),
    };
    let rows = match (content.list_share, has_list, has_grid) {
        (ListShare::Heading(rows), ..) => rows,
        (ListShare::Nothing, ..) | (_, false, _) => 0,
        (.., true) => exchanges_rows(layout, content, main, min),
        (.., false) => exchanges_rows(layout, content, main, MIN_TREE_HEIGHT),
    };
    let [exchanges, message] =
        Layout::vertical([Constraint::Length(rows), Constraint::Fill(1)]).areas(main);
    areas.exchanges = exchanges;
    if content.list_share == ListShare::Large
        && layout.enlarged() == Pane::Exchanges
        && message.height < MIN_HEIGHT_BELOW_LARGE_LIST
    {
        areas.grid = message;
        place_inspector(layout, content, &mut areas, main);
        return areas;
    }
    if let Some(rows) = content.stacked {
        stack(rows, message, &mut areas);
    } else {
        let trees =
            if has_grid { divide_message(layout, content, message, &mut areas) } else { message };
        divide_sides(layout, content, trees, &mut areas);
    }
    place_inspector(layout, content, &mut areas, main);
    areas.field = beside_bytes(content, areas.grid);
    areas
}

/// The heights of the status and of the hints on a screen of `height` rows.
pub(super) fn bar_heights(height: u16) -> (u16, u16) {
    let hints = u16::from(height >= 6);
    (if height >= 20 { 2 } else { hints }, hints)
}

/// Places the request above the response, each as its tree above its grid.
fn stack(rows: [MessageRows; 2], message: Rect, areas: &mut Areas) {
    let heights = rows.into_iter().flat_map(MessageRows::heights);
    let [request_tree, request_grid, response_tree, response_grid] =
        Layout::vertical(heights.map(|rows| Constraint::Length(saturate(rows)))).areas(message);
    let mut sides = [(request_tree, request_grid), (response_tree, response_grid)];
    if areas.active_side == Side::Response {
        sides.reverse();
    }
    [(areas.tree, areas.grid), (areas.other, areas.other_grid)] = sides;
}

/// The height of the notes within `height` rows. They get a quarter if the tree can spare it, or what
/// the diagnosis needs.
fn notes_height(content: LayoutContent, height: u16) -> u16 {
    let spare = height.saturating_sub(1 + USEFUL_TREE_HEIGHT + MIN_GRID_HEIGHT);
    let quarter = height / 4 + 2;
    let max = if content.cause_rows > 0 { quarter.min(spare) } else { quarter };
    let essential = saturate(content.cause_rows).min(spare.max(quarter));
    let rows = saturate(content.cause_rows + content.note_rows).min(max);
    rows.max(essential).min(height.saturating_sub(MIN_TREE_HEIGHT + MIN_GRID_HEIGHT))
}

fn saturate(rows: usize) -> u16 {
    u16::try_from(rows).unwrap_or(u16::MAX)
}

/// The automatic heights of the list and the grid; the tree gets the rest. They do not depend on
/// the message, so the list keeps its height as its cursor moves.
fn shares(layout: &ScreenLayout, list_share: ListShare) -> (u16, u16) {
    let (list, grid) = match (layout.enlarged(), list_share) {
        (Pane::Exchanges, ListShare::Large) => (52, 20),
        (Pane::Exchanges, _) => (34, 24),
        (Pane::Tree, _) => (14, 24),
        (Pane::Grid, _) => (14, 41),
    };
    let rows = |percent| saturate(usize::from(layout.screen().height) * percent / 100);
    (rows(list), rows(grid))
}

/// The part of `grid` below its title and right of its bytes, if that is wide enough to use.
fn beside_bytes(content: LayoutContent, grid: Rect) -> Rect {
    match grid.width.checked_sub(content.grid_width + 1) {
        Some(width @ MIN_FIELD_WIDTH..) => Rect {
            x: grid.right() - width,
            y: grid.y + 1,
            width,
            height: grid.height.saturating_sub(1),
        },
        _ => Rect::default(),
    }
}

/// Whether the grid is beside the tree at this width. In a pair, each grid is below its tree.
fn is_grid_beside_tree(content: LayoutContent, width: u16) -> bool {
    !content.is_paired && width >= GRID_BESIDE_TREE_WIDTH
}

/// Minimum combined height of the tree and the grid.
fn min_message_height(content: LayoutContent, width: u16) -> u16 {
    if is_grid_beside_tree(content, width) {
        MIN_TREE_HEIGHT.max(MIN_GRID_HEIGHT)
    } else {
        MIN_TREE_HEIGHT + MIN_GRID_HEIGHT
    }
}

/// The height of the list, leaving at least `reserved` rows of `main` for the message.
fn exchanges_rows(layout: &ScreenLayout, content: LayoutContent, main: Rect, reserved: u16) -> u16 {
    // A short list leaves its spare rows to the message.
    let needed = match content.list_len {
        // An empty list shows an explanation.
        0 => MIN_LIST_HEIGHT,
        len => saturate(len + LIST_HEADER_ROWS),
    };
    let rows = match layout.splits.exchanges {
        Some(rows) => rows.max(MIN_LIST_HEIGHT),
        None => {
            let (share, grid) = shares(layout, content.list_share);
            let above_tree = main.height.saturating_sub(grid + FIRST_TREE_HEIGHT);
            let yields = (share.saturating_sub(MAX_YIELDED_ROWS)..share).contains(&above_tree);
            if yields { above_tree } else { share }.max(MIN_LIST_HEIGHT).min(needed)
        }
    };
    rows.min(main.height.saturating_sub(reserved))
}

/// Places the grid within `message` and returns the area left for the trees.
fn divide_message(
    layout: &ScreenLayout,
    content: LayoutContent,
    message: Rect,
    areas: &mut Areas,
) -> Rect {
    let (trees, grid) = if is_grid_beside_tree(content, message.width) {
        let columns = layout.splits.grid_columns.unwrap_or(content.grid_width);
        let max = message.width.saturating_sub(MIN_PANE_WIDTH);
        let columns = clamp_max_first(MIN_PANE_WIDTH, columns, max);
        let [trees, grid] = Layout::horizontal([Constraint::Fill(1), Constraint::Length(columns)])
            .spacing(1)
            .areas(message);
        (trees, grid)
    } else {
        let note_rows = saturate(content.cause_rows + content.note_rows);
        let hidden_note_rows = note_rows.saturating_sub(areas.notes.height);
        let (tree_rows, grid_rows) = stacked_heights(layout, content, message, hidden_note_rows);
        let [trees, grid, _] = Layout::vertical([
            Constraint::Length(tree_rows),
            Constraint::Length(grid_rows),
            Constraint::Fill(1),
        ])
        .areas(message);
        areas.notes.y = grid.bottom();
        areas.spare_rows = message.bottom() - grid.bottom();
        areas.notes.height += areas.spare_rows;
        (trees, grid)
    };
    areas.grid = grid;
    trees
}

/// The heights of a tree and of the grid below it. A short paste needs less than all of `message`. The
/// rest goes to the bytes, the `hidden_note_rows`, the descriptions and the selected field, in that order.
fn stacked_heights(
    layout: &ScreenLayout,
    content: LayoutContent,
    message: Rect,
    hidden_note_rows: u16,
) -> (u16, u16) {
    let needed = |rows: Option<usize>, header_rows: usize| {
        rows.map_or(u16::MAX, |rows| saturate(rows.saturating_add(header_rows)))
    };
    let needed_by_tree = needed(content.tree_rows, TREE_HEADER_ROWS).max(MIN_TREE_HEIGHT);
    let needed_by_grid = needed(content.grid_rows, GRID_HEADER_ROWS);
    let (_, share) = shares(layout, content.list_share);
    let mut grid = share.min(needed_by_grid);
    // Make the grid as tall as the inspector beside it.
    if layout.show_inspector && !content.is_paired && inspector_fits_beside(content, message) {
        let max = message.height.saturating_sub(MIN_TREE_HEIGHT_WITH_INSPECTOR);
        grid = grid.max(INSPECTOR_HEIGHT.min(max));
    }
    let max = message.height.saturating_sub(MIN_TREE_HEIGHT);
    let grid = clamp_max_first(MIN_GRID_HEIGHT, layout.splits.grid_rows.unwrap_or(grid), max);
    let tree = message.height - grid;
    if tree <= needed_by_tree || layout.splits.grid_rows.is_some() {
        return (tree, grid);
    }
    let grid = grid.max(needed_by_grid);
    let free =
        (message.height - needed_by_tree).saturating_sub(grid.saturating_add(hidden_note_rows));
    let tree = needed_by_tree + free.min(saturate(content.optional_tree_rows));
    let left_to_notes = if tree > needed_by_tree { hidden_note_rows } else { 0 };
    (tree, grid.max(GRID_HEIGHT_FOR_FIELD).min(message.height - tree - left_to_notes))
}

/// Splits the tree area and the grid between request and response if both are shown.
fn divide_sides(layout: &ScreenLayout, content: LayoutContent, trees: Rect, areas: &mut Areas) {
    areas.tree = trees;
    if !content.is_paired {
        return;
    }
    let half = trees.width.saturating_sub(1) / 2;
    let columns = layout.splits.request_columns.unwrap_or(half);
    let max = trees.width.saturating_sub(MIN_PANE_WIDTH);
    let [left, right] = Layout::horizontal([
        Constraint::Length(clamp_max_first(MIN_PANE_WIDTH, columns, max)),
        Constraint::Fill(1),
    ])
    .spacing(1)
    .areas(trees);
    (areas.tree, areas.other) = match content.active_side {
        Side::Request => (left, right),
        Side::Response => (right, left),
    };
    let grids = areas.grid;
    if !grids.is_empty() {
        let below = |tree: Rect| Rect { x: tree.x, width: tree.width, ..grids };
        (areas.grid, areas.other_grid) = (below(areas.tree), below(areas.other));
    }
}

/// Clamps `wanted` to `min..=max`. Unlike `clamp`, `max` wins if the bounds cross.
fn clamp_max_first(min: u16, wanted: u16, max: u16) -> u16 {
    wanted.max(min).min(max)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::layout::Splits;

    #[test]
    #[ignore = "slow"]
    fn every_visible_pane_has_content_rows() {
        let custom = |exchanges, grid_rows| Splits { exchanges, grid_rows, ..Splits::default() };
        let splits = [Splits::default(), custom(Some(0), Some(0)), custom(Some(99), Some(99))];
        for (width, height) in (20..=260).flat_map(|w| (6..=60).map(move |h| (w, h))) {
            for pane in [Pane::Exchanges, Pane::Tree, Pane::Grid] {
                for (splits, paired) in splits.iter().zip([false, true, false]) {
                    let mut layout = ScreenLayout::new(width, height);
                    (layout.focus, layout.splits, layout.side_by_side) =
                        (pane, *splits, Some(paired));
                    check(&layout, pane);
                    layout.zoomed = true;
                    check(&layout, pane);
                }
            }
        }
    }

    fn check(layout: &ScreenLayout, focused: Pane) {
        let areas = layout.areas(LayoutContent {
            list_len: 1_000,
            list_share: ListShare::Normal,
            cause_rows: 0,
            note_rows: 0,
            tree_rows: None,
            optional_tree_rows: 0,
            grid_width: 76,
            grid_rows: None,
            is_paired: layout.allows_pair(),
            stacked: None,
            active_side: Side::Request,
        });
        let screen = layout.screen();
        let panes = [
            (Pane::Exchanges, areas.exchanges, LIST_HEADER_ROWS),
            (Pane::Tree, areas.tree, TREE_HEADER_ROWS),
            (Pane::Grid, areas.grid, GRID_HEADER_ROWS),
        ];
        let mut rows = 0;
        for (pane, area, header_rows) in panes {
            let has_focus = pane == focused;
            assert!(!has_focus || !area.is_empty(), "{pane:?}, {screen}");
            let is_inside = area.is_empty() || screen.intersection(area) == area;
            assert!(is_inside, "{pane:?}, {screen}");
            let shown = usize::from(area.height).saturating_sub(header_rows);
            let min = if screen.width >= 40 && screen.height >= 12 {
                usize::from(MIN_CONTENT_ROWS)
            } else {
                1
            };
            assert!(area.is_empty() || shown >= min, "{pane:?}, {screen}");
            rows += area.width as usize * area.height as usize;
        }
        assert!(rows <= screen.area() as usize, "{screen}");
    }
}
