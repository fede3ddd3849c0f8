//! Actions and their default key bindings. One table drives both dispatch and the help screen.

mod first_release;
mod global_bindings;
mod keymap;
mod pane_bindings;
mod tab_bindings;

use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use super::{Pane, Target, source::tables::model::TableId, tab::Tab};
use crate::analysis::stats::By;
use global_bindings::GLOBAL;
use pane_bindings::PANE_SPECIFIC;
use tab_bindings::TABS;

pub(super) use keymap::{ActiveBinding, Keymap, parse_key};

/// Something that a key can be bound to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// Closes a view or the help; otherwise quits.
    Quit,
    /// Quits from anywhere.
    Exit,
    Help,
    NextPane,
    PreviousPane,
    Zoom,
    OtherSide,
    Open,
    Back,
    Up,
    Down,
    Left,
    Right,
    PageUp,
    PageDown,
    Top,
    Bottom,
    NextExchange,
    PreviousExchange,
    Toggle,
    ToggleAll,
    NextProblem,
    PreviousProblem,
    Notes,
    /// Moves the descriptions in the tree below their rows, or back.
    Meanings,
    Filter,
    ClearFilter,
    FilterLikeThis,
    Sort,
    Search,
    NextHit,
    PreviousHit,
    Command,
    Next(Target),
    Previous(Target),
    /// Goes back in the jump list.
    Earlier,
    /// Goes forward in the jump list.
    Later,
    Bookmark,
    NextBookmark,
    PreviousBookmark,
    Follow,
    Show(ViewShortcut),
    NextBuffer,
    PreviousBuffer,
    /// Switches between a compressed field and its decompressed bytes.
    ThroughCodec,
    /// Shows the full value of the selected field.
    Whole,
    Inspect,
    BothSides,
    Taller,
    /// Makes the focused pane shorter.
    Lower,
    BorderLeft,
    BorderRight,
    Copy,
    Save,
    Secrets,
    Edit,
    Undo,
    Redo,
    DecodeAs,
    EndEditing,
    /// Switches between typing hex digits and text.
    OtherColumn,
    InsertByte,
    AppendByte,
    DeleteByte,
    DeleteBefore,
    Suspend,
    NextTheme,
    ScrollLeft,
    ScrollRight,
    ColumnLeft,
    ColumnRight,
    Narrower,
    Wider,
    FitColumn,
    OrderByColumn,
    FieldAsColumn,
    Pasted,
    /// Opens or closes the records view.
    Records,
    /// Goes to the next Produce or Fetch that carries the selected record.
    TraceRecord,
    Tab(Tab),
    /// Hides or shows heartbeats, empty fetches, replication and controller traffic.
    HideRoutine,
    /// Lists the TCP segments of the selected message or connection.
    Segments,
    /// Marks a message, or compares it with the marked one.
    Compare,
    WireDiagram,
    Schema,
    /// Switches between the smallest legal message and a plausible one.
    Example,
    /// Lists only the selected exchange's connection, or returns from that.
    OnlyConnection,
    /// Marks one end of a time range.
    MarkTime,
    /// Cycles what the time column shows.
    TimeFormat,
    /// Applies the diagnosis to the open message.
    Repair,
    /// Steps through the readings of the open message and its strict tree.
    NextReading,
    RemovePaste,
    /// Starts or extends a range of bytes in the grid.
    Select(Arrow),
    /// Writes, edits or removes the comment on the selection.
    Comment,
    SetValue,
}

/// The direction of an arrow key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Arrow {
    Left,
    Right,
    Up,
    Down,
}

impl Action {
    /// Whether the action is newer than release 0.1.0, so that a valid `config.toml` may already
    /// use its default key for something else.
    pub(crate) fn is_recent(self) -> bool {
        !first_release::ACTIONS.contains(&self)
    }

    /// Whether the action moves a cursor.
    pub(crate) fn is_move(self) -> bool {
        use Action::{Bottom, Down, Left, PageDown, PageUp, Right, Top, Up};
        matches!(self, Up | Down | Left | Right | PageUp | PageDown | Top | Bottom)
    }

    /// Whether the action folds the tree, or moves between the bytes or buffers of a message.
    pub(crate) fn is_within_message(self) -> bool {
        use Action::{Left, NextBuffer, PreviousBuffer, Right, ThroughCodec, Toggle, ToggleAll};
        matches!(
            self,
            Left | Right | Toggle | ToggleAll | NextBuffer | PreviousBuffer | ThroughCodec
        )
    }

    /// Whether the hex editor handles the action.
    pub(crate) fn is_edit(self) -> bool {
        use Action::{AppendByte, DeleteBefore, DeleteByte, EndEditing, InsertByte, OtherColumn};
        matches!(
            self,
            EndEditing | OtherColumn | InsertByte | AppendByte | DeleteByte | DeleteBefore
        )
    }
}

/// Actions and their shared label. The hints of a screen make up its footer and the start of its
/// help.
pub(crate) type Hint = (&'static [Action], &'static str);

/// The views that have their own key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ViewShortcut {
    Stats,
    Groups,
    Transactions,
    Problems,
    Connections,
    Apis,
}

impl From<ViewShortcut> for TableId {
    fn from(shortcut: ViewShortcut) -> TableId {
        match shortcut {
            ViewShortcut::Stats => TableId::Stats(By::Api),
            ViewShortcut::Groups => TableId::Groups,
            ViewShortcut::Transactions => TableId::Transactions,
            ViewShortcut::Problems => TableId::Findings,
            ViewShortcut::Connections => TableId::Connections,
            ViewShortcut::Apis => TableId::Apis,
        }
    }
}

/// Where a binding applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    Everywhere,
    Only(Pane),
    /// In the object tree and the hex grid.
    Message,
    /// In edit mode.
    Editing,
}

/// A row of the default key table.
#[derive(Debug)]
pub(crate) struct Binding {
    /// The action's name in `config.toml`. Stored files use it, so it must not change.
    pub name: &'static str,
    pub keys: &'static [Key],
    pub scope: Scope,
    pub action: Action,
    pub help: &'static str,
}

const fn bind(
    name: &'static str,
    keys: &'static [Key],
    scope: Scope,
    action: Action,
    help: &'static str,
) -> Binding {
    Binding { name, keys, scope, action, help }
}

/// A binding that applies in every pane.
const fn global(
    name: &'static str,
    keys: &'static [Key],
    action: Action,
    help: &'static str,
) -> Binding {
    bind(name, keys, Everywhere, action, help)
}

/// Bindings that share a heading in the help.
#[derive(Debug)]
pub(crate) struct Section {
    pub name: &'static str,
    pub bindings: &'static [Binding],
}

const fn section(name: &'static str, bindings: &'static [Binding]) -> Section {
    Section { name, bindings }
}

/// The section of keys that repeat others. `docs/CONFIGURATION.md` lists them, but the help does not.
pub(crate) const DUPLICATES: &str = "duplicates";

/// The default key table, in the order of the help.
pub(crate) fn sections() -> impl Iterator<Item = &'static Section> {
    TABS.iter().chain(GLOBAL).chain(PANE_SPECIFIC)
}

/// All default bindings.
pub(crate) fn bindings() -> impl Iterator<Item = &'static Binding> {
    sections().flat_map(|section| section.bindings)
}

/// A key press with its significant modifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Key {
    Char(char),
    Ctrl(char),
    Alt(KeyCode),
    Shift(KeyCode),
    Code(KeyCode),
    /// A two-key sequence.
    Pair(char, char),
}

use Key::{Alt, Char, Code, Ctrl, Pair, Shift};
use Scope::{Editing, Everywhere, Message, Only};

impl Key {
    pub(crate) fn matches(self, first: Option<char>, event: KeyEvent) -> bool {
        let ctrl = event.modifiers.contains(KeyModifiers::CONTROL);
        let alt = event.modifiers.contains(KeyModifiers::ALT);
        let shift = event.modifiers.contains(KeyModifiers::SHIFT);
        // Except with the left and right arrows, Shift is ignored unless it has its own binding.
        let is_horizontal = matches!(event.code, KeyCode::Left | KeyCode::Right);
        match (self, first) {
            (Pair(one, two), Some(first)) => {
                one == first && event.code == KeyCode::Char(two) && !ctrl
            }
            (Pair(..), None) | (_, Some(_)) => false,
            (Char(c), None) => event.code == KeyCode::Char(c) && !ctrl,
            (Ctrl(c), None) => event.code == KeyCode::Char(c) && ctrl,
            (Alt(code), None) => event.code == code && alt,
            (Shift(code), None) => event.code == code && shift && !alt,
            (Code(code), None) => event.code == code && !alt && !(shift && is_horizontal),
        }
    }

    /// The name shown in the help.
    pub(crate) fn name(self) -> String {
        match self {
            Char(' ') => "Space".to_owned(),
            Char(c) => c.to_string(),
            Ctrl(c) => format!("Ctrl-{c}"),
            Pair(one, two) => format!("{one} {two}"),
            Alt(code) => format!("Alt-{}", Code(code).name()),
            Shift(code) => format!("Shift-{}", Code(code).name()),
            Code(KeyCode::BackTab) => "Shift-Tab".to_owned(),
            Code(KeyCode::Up) => "↑".to_owned(),
            Code(KeyCode::Down) => "↓".to_owned(),
            Code(KeyCode::Left) => "←".to_owned(),
            Code(KeyCode::Right) => "→".to_owned(),
            Code(KeyCode::PageUp) => "PgUp".to_owned(),
            Code(KeyCode::PageDown) => "PgDn".to_owned(),
            Code(code) => code.to_string(),
        }
    }
}

impl Scope {
    /// Whether the scope covers `pane` outside edit mode.
    pub(crate) fn applies_in(self, pane: Pane) -> bool {
        match self {
            Everywhere => true,
            Only(only) => only == pane,
            Message => pane != Pane::Exchanges,
            Editing => false,
        }
    }

    /// A phrase that describes the scope, such as "in the hex grid".
    pub(crate) fn description(self) -> &'static str {
        match self {
            Everywhere => "everywhere",
            Only(Pane::Exchanges) => "in the exchange list",
            Only(Pane::Tree) => "in the object tree",
            Only(Pane::Grid) => "in the hex grid",
            Message => "in the object tree and hex grid",
            Editing => "in edit mode",
        }
    }
}
