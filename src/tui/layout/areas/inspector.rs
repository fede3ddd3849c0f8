//! Finds the place where the inspector hides the least.

use ratatui::layout::{Constraint, Layout, Rect};

use super::{Areas, MIN_GRID_HEIGHT, MIN_TREE_HEIGHT};
use crate::tui::layout::{LayoutContent, Pane, ScreenLayout};

/// Width of the inspector, which shows both byte orders.
const INSPECTOR_WIDTH: u16 = 56;

/// Beside the grid, it may be as narrow as a UUID and its label.
const MIN_INSPECTOR_WIDTH: u16 = 42;

/// Height of the inspector: a title and one row per type.
pub(super) const INSPECTOR_HEIGHT: u16 = 17;

/// From this width, a pane stays usable while the inspector covers part of it.
const INSPECTOR_OVERLAP_WIDTH: u16 = INSPECTOR_WIDTH + 20;

/// Places the inspector: instead of the inactive grid, beside the grid, below it, or else over
/// another pane.
pub(super) fn place_inspector(
    layout: &ScreenLayout,
    content: LayoutContent,
    areas: &mut Areas,
    main: Rect,
) {
    if !layout.show_inspector {
        return;
    }
    let grid = areas.grid;
    let needed = content.grid_width;
    if !areas.other_grid.is_empty() {
        let column = areas.other.union(areas.other_grid);
        let max = column.height.saturating_sub(MIN_TREE_HEIGHT);
        let rows = INSPECTOR_HEIGHT.min(max).max(grid.height);
        [areas.other, areas.inspector] = split_bottom(column, rows);
        areas.other_grid = Rect::default();
    } else if inspector_fits_beside(content, grid) {
        [areas.grid, areas.inspector] =
            Layout::horizontal([Constraint::Length(needed), Constraint::Fill(1)])
                .spacing(1)
                .areas(grid);
    } else if grid.height >= INSPECTOR_HEIGHT + 8 {
        [areas.grid, areas.inspector] = split_bottom(grid, INSPECTOR_HEIGHT);
    } else if grid.y > main.y && layout.focus != Pane::Grid && main.width < INSPECTOR_OVERLAP_WIDTH
    {
        // Do not cover the focused pane.
        areas.inspector = bottom_right(grid);
    } else if grid.y > main.y {
        areas.inspector = bottom_right(Rect { height: grid.y - main.y, ..main });
    } else if !grid.is_empty() {
        [areas.grid, areas.inspector] = split_bottom(grid, inspector_height(grid));
    } else if !areas.exchanges.is_empty() && !areas.tree.is_empty() {
        areas.inspector = bottom_right(areas.tree);
    } else {
        let pane = if areas.tree.is_empty() { &mut areas.exchanges } else { &mut areas.tree };
        [*pane, areas.inspector] = split_bottom(*pane, inspector_height(*pane));
    }
}

/// Whether the inspector fits beside the grid within `area`.
pub(super) fn inspector_fits_beside(content: LayoutContent, area: Rect) -> bool {
    area.width > content.grid_width + MIN_INSPECTOR_WIDTH
}

/// Splits `rows` rows off the bottom of `pane`.
fn split_bottom(pane: Rect, rows: u16) -> [Rect; 2] {
    Layout::vertical([Constraint::Fill(1), Constraint::Length(rows)]).areas(pane)
}

/// The height of the inspector when it shares the only visible pane.
fn inspector_height(pane: Rect) -> u16 {
    let max = pane.height.saturating_sub(MIN_GRID_HEIGHT);
    // Even a very short pane gives up a quarter of its rows.
    max.max(pane.height / 4).min(INSPECTOR_HEIGHT)
}

/// The bottom right corner of `area`, where the inspector hides the least.
fn bottom_right(area: Rect) -> Rect {
    let height = area.height.min(INSPECTOR_HEIGHT);
    let width = area.width.min(INSPECTOR_WIDTH);
    Rect {
        x: area.right().saturating_sub(width),
        y: area.bottom().saturating_sub(height),
        width,
        height,
    }
}
