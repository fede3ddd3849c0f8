//! The screen layout: size, focus, zoom and the dividers that the user can move.

mod areas;

use ratatui::layout::{Position, Rect};

use super::Side;

pub(super) use areas::Areas;

/// Rows above the first exchange: the title and the column headers.
pub(super) const LIST_HEADER_ROWS: usize = 2;
/// Rows above the first node: the title.
pub(super) const TREE_HEADER_ROWS: usize = 1;
/// Rows above the first bytes: the title and the column numbers.
pub(super) const GRID_HEADER_ROWS: usize = 2;

/// Minimum screen width for showing request and response side by side.
pub(super) const MIN_PAIR_WIDTH: u16 = 160;

/// The width that a tree keeps before a grid or another tree is put beside it.
const FULL_TREE_WIDTH: u16 = 172;

/// Cells by which one key press moves a divider.
const DIVIDER_STEP: i32 = 2;

/// A part of the screen that can have the focus.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Pane {
    #[default]
    Exchanges,
    Tree,
    Grid,
}

impl Pane {
    pub(super) const ALL: [Pane; 3] = [Pane::Exchanges, Pane::Tree, Pane::Grid];
}

/// The user's layout choices.
#[derive(Debug, Default)]
pub(super) struct ScreenLayout {
    /// Width and height of the terminal.
    pub size: (u16, u16),
    pub focus: Pane,
    held: Option<Hold>,
    /// Whether the focused pane fills the screen.
    pub zoomed: bool,
    pub show_inspector: bool,
    /// Whether the user wants request and response side by side; `None` if they have not said.
    pub side_by_side: Option<bool>,
    splits: Splits,
}

/// Keeps a pane large after a click in another, so that nothing moves under the pointer.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hold {
    enlarged: Pane,
    /// The hold ends when the focus leaves this pane.
    clicked: Pane,
}

/// The properties of the displayed content that affect the layout.
#[derive(Clone, Copy, Debug)]
pub(super) struct LayoutContent {
    /// Number of exchanges or pasted messages in the list.
    pub list_len: usize,
    pub list_share: ListShare,
    /// Number of lines in the diagnosis of the open message, and in its other notes.
    pub cause_rows: usize,
    pub note_rows: usize,
    /// Width of a full grid for the open message.
    pub grid_width: u16,
    /// The rows that the tree and the grid of a paste or a layout need. In a capture they are `None`,
    /// so that the panes keep their heights from one exchange to the next.
    pub tree_rows: Option<usize>,
    pub grid_rows: Option<usize>,
    /// The further rows that the tree takes if the grid and the notes leave them.
    pub optional_tree_rows: usize,
    /// Whether request and response are both shown.
    pub is_paired: bool,
    /// The rows of the request and of the response, if one is above the other.
    pub stacked: Option<[MessageRows; 2]>,
    /// The side that the keys apply to.
    pub active_side: Side,
}

/// The rows in which the tree and the grid of a message are whole.
#[derive(Clone, Copy, Debug)]
pub(super) struct MessageRows {
    pub tree: usize,
    pub grid: usize,
}

/// How a request and its response fit on the screen whole.
#[derive(Clone, Copy, Debug)]
pub(super) enum WholePair {
    /// The request above the response.
    Stacked([MessageRows; 2]),
    /// Side by side, each in these rows.
    Beside(MessageRows),
}

impl MessageRows {
    /// The heights of the tree and of the grid, with their titles.
    fn heights(self) -> [usize; 2] {
        [self.tree + TREE_HEADER_ROWS, self.grid + GRID_HEADER_ROWS]
    }
}

/// How much of the screen the part above the message gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ListShare {
    /// No row: a single message needs no list.
    Nothing,
    /// This many rows, which cannot have the focus.
    Heading(u16),
    /// Nearly half while it has the focus.
    Normal,
    /// More than half while it has the focus; a short screen then has the grid without the tree.
    Large,
    /// The whole screen, when no message is open.
    All,
}

/// Pane sizes set by the user; `None` for automatic. They are clamped to the screen when used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Splits {
    /// Height of the exchange list.
    exchanges: Option<u16>,
    /// Height of the grid when it is below the tree.
    grid_rows: Option<u16>,
    /// Width of the grid when it is beside the tree.
    grid_columns: Option<u16>,
    /// Width of the request when the response is beside it.
    request_columns: Option<u16>,
}

/// A movable boundary between two panes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Divider {
    /// Between the list and the message.
    BelowList,
    AboveGrid,
    LeftOfGrid,
    /// Between request and response.
    BetweenTrees,
}

impl ScreenLayout {
    pub(super) fn new(width: u16, height: u16) -> ScreenLayout {
        ScreenLayout { size: (width, height), ..ScreenLayout::default() }
    }

    /// The tab bar and the summary row. A short terminal has only the first, or neither.
    pub(super) fn header(&self) -> Rect {
        let rows = match self.size.1 {
            ..16 => 0,
            16..20 => 1,
            _ => 2,
        };
        Rect::new(0, 0, self.size.0, rows)
    }

    /// The terminal below the header.
    pub(super) fn screen(&self) -> Rect {
        let top = self.header().height;
        Rect::new(0, top, self.size.0, self.size.1 - top)
    }

    pub(super) fn areas(&self, content: LayoutContent) -> Areas {
        areas::compute(self, content)
    }

    /// The pane that gets the most room.
    pub(super) fn enlarged(&self) -> Pane {
        self.held.filter(|hold| hold.clicked == self.focus).map_or(self.focus, |hold| hold.enlarged)
    }

    /// Moves the focus to a clicked pane, which grows only after [`Self::follow_focus`].
    pub(super) fn focus_in_place(&mut self, pane: Pane) {
        (self.held, self.focus) = (Some(Hold { enlarged: self.enlarged(), clicked: pane }), pane);
    }

    /// Lets the focused pane grow. Returns what kept it from growing.
    pub(super) fn follow_focus(&mut self) -> Option<Hold> {
        self.held.take().filter(|hold| hold.clicked == self.focus && hold.enlarged != self.focus)
    }

    pub(super) fn keep_holding(&mut self, hold: Hold) {
        self.held = Some(hold);
    }

    /// Whether side-by-side display is both enabled and possible.
    pub(super) fn allows_pair(&self) -> bool {
        self.wants_pair() && self.size.0 >= MIN_PAIR_WIDTH && !self.zoomed
    }

    /// Whether two messages that the user asked to compare are side by side.
    pub(super) fn allows_compared_pair(&self) -> bool {
        self.side_by_side != Some(false) && self.size.0 >= MIN_PAIR_WIDTH && !self.zoomed
    }

    /// How both messages of a pair fit whole below `heading_rows`, if they do and the user has not
    /// declined that. `rows_at` gives their rows at a width.
    pub(super) fn whole_pair(
        &self,
        heading_rows: u16,
        rows_at: impl Fn(u16) -> Option<[MessageRows; 2]>,
    ) -> Option<WholePair> {
        if self.side_by_side == Some(false) || self.zoomed {
            return None;
        }
        let (screen, width) = (self.screen(), self.size.0);
        let (status, hints) = areas::bar_heights(screen.height);
        let room = usize::from(screen.height.saturating_sub(heading_rows + status + hints));
        let fits =
            |all: &[MessageRows]| all.iter().flat_map(|it| it.heights()).sum::<usize>() <= room;
        let stacked = rows_at(width)?;
        if fits(&stacked) {
            return Some(WholePair::Stacked(stacked));
        }
        let [left, right] = rows_at(width.saturating_sub(1) / 2)?;
        let rows = MessageRows { tree: left.tree.max(right.tree), grid: left.grid.max(right.grid) };
        (width >= MIN_PAIR_WIDTH && fits(&[rows])).then_some(WholePair::Beside(rows))
    }

    /// The user's choice, or else whether both trees of a pair would keep their columns.
    pub(super) fn wants_pair(&self) -> bool {
        self.side_by_side.unwrap_or(self.size.0 > 2 * FULL_TREE_WIDTH)
    }

    /// Closes the inspector, ends the zoom or leaves the grid. Returns false if none applies.
    pub(super) fn back(&mut self) -> bool {
        if self.show_inspector {
            self.show_inspector = false;
        } else if self.zoomed {
            self.zoomed = false;
        } else if self.focus == Pane::Grid {
            self.focus = Pane::Tree;
        } else {
            return false;
        }
        true
    }

    /// Moves the focus to `pane` if it is on the list.
    pub(super) fn leave_list_for(&mut self, pane: Pane) {
        if self.focus == Pane::Exchanges {
            self.focus = pane;
        }
    }

    /// The number of rows that one page of the focused pane scrolls.
    pub(super) fn page_rows(&self, areas: &Areas) -> isize {
        // Two header rows do not scroll, and pages overlap by one row for context.
        (isize::try_from(areas.pane(self.focus).height).unwrap_or(0) - 3).max(1)
    }

    /// Makes the focused pane taller (`direction` 1) or shorter (-1).
    pub(super) fn resize_focused(&mut self, areas: &Areas, direction: i32) {
        let is_stacked = !areas.grid.is_empty() && areas.grid.y > areas.tree.y;
        let (divider, by) = match self.focus {
            Pane::Exchanges => (Divider::BelowList, direction),
            Pane::Tree if is_stacked => (Divider::AboveGrid, direction),
            Pane::Grid if is_stacked => (Divider::AboveGrid, -direction),
            _ => (Divider::BelowList, -direction),
        };
        self.move_divider(areas, divider, by * DIVIDER_STEP);
    }

    /// Moves the vertical divider right (`direction` 1) or left (-1). Returns false if there is
    /// none.
    pub(super) fn move_vertical_divider(&mut self, areas: &Areas, direction: i32) -> bool {
        let divider = if areas.is_side_by_side() {
            Divider::BetweenTrees
        } else if areas.grid.x > areas.tree.x {
            Divider::LeftOfGrid
        } else {
            return false;
        };
        self.move_divider(areas, divider, direction * DIVIDER_STEP);
        true
    }

    /// Moves a divider to the mouse position.
    pub(super) fn drag(&mut self, areas: &Areas, divider: Divider, at: Position) {
        let (left, right) = areas.pair();
        let by = match divider {
            Divider::BelowList => i32::from(at.y) - i32::from(areas.exchanges.bottom()),
            Divider::AboveGrid => i32::from(at.y) - i32::from(areas.grid.y),
            Divider::LeftOfGrid => i32::from(at.x) + 1 - i32::from(areas.grid.x),
            Divider::BetweenTrees if left.is_empty() || right.is_empty() => 0,
            Divider::BetweenTrees => i32::from(at.x) + 1 - i32::from(right.x),
        };
        self.move_divider(areas, divider, by);
    }

    /// Moves a divider down or right by `by` cells.
    fn move_divider(&mut self, areas: &Areas, divider: Divider, by: i32) {
        let resized = |size: u16, by: i32| {
            let size = i32::from(size).saturating_add(by).max(0);
            Some(u16::try_from(size).unwrap_or(u16::MAX))
        };
        let splits = &mut self.splits;
        match divider {
            Divider::BelowList => splits.exchanges = resized(areas.exchanges.height, by),
            Divider::AboveGrid => {
                splits.grid_rows = resized(areas.grid.height + areas.spare_rows, -by);
            }
            Divider::LeftOfGrid => splits.grid_columns = resized(areas.grid.width, -by),
            Divider::BetweenTrees => splits.request_columns = resized(areas.pair().0.width, by),
        }
    }
}

impl Divider {
    /// The divider at a screen position: a pane's title bar, or the gap to its left.
    pub(super) fn at(areas: &Areas, at: Position) -> Option<Divider> {
        // The panes of a stacked pair have the heights of their contents.
        if !areas.other.is_empty() && !areas.is_side_by_side() {
            return None;
        }
        let on_title = |area: Rect| !area.is_empty() && at.y == area.y && area.contains(at);
        let on_left = |area: Rect| {
            area.x > 0 && at.x + 1 == area.x && (area.y..area.bottom()).contains(&at.y)
        };
        let message_panes = [areas.tree, areas.other, areas.grid];
        let right = areas.pair().1;
        let is_between = at.x + 1 == right.x && (right.y..areas.notes.y).contains(&at.y);
        if !areas.other.is_empty() && is_between {
            Some(Divider::BetweenTrees)
        } else if !areas.grid.is_empty() && on_left(areas.grid) {
            Some(Divider::LeftOfGrid)
        } else if areas.grid.y > areas.tree.y
            && (on_title(areas.grid) || on_title(areas.other_grid))
        {
            Some(Divider::AboveGrid)
        } else if !areas.exchanges.is_empty() && message_panes.into_iter().any(on_title) {
            Some(Divider::BelowList)
        } else {
            None
        }
    }
}
