//! Default bindings that apply only in certain panes or in edit mode.

use ratatui::crossterm::event::KeyCode;

use super::{
    Action::*,
    Arrow,
    Key::{Char, Code, Ctrl, Shift},
    Pane,
    Scope::{Editing, Everywhere, Message, Only},
    Section, bind, section,
};

/// The second half of the key table.
pub(super) const PANE_SPECIFIC: &[Section] = &[
    section(
        "exchange list",
        &[
            bind(
                &[Char('e')],
                Only(Pane::Exchanges),
                NextProblem,
                "next flagged exchange: failed, or evidence of a warning (marked !)",
            ),
            bind(&[Char('E')], Only(Pane::Exchanges), PreviousProblem, "previous flagged exchange"),
            bind(
                &[Char('h'), Code(KeyCode::Left), Shift(KeyCode::Left)],
                Only(Pane::Exchanges),
                ColumnLeft,
                "previous column",
            ),
            bind(
                &[Char('l'), Code(KeyCode::Right), Shift(KeyCode::Right)],
                Only(Pane::Exchanges),
                ColumnRight,
                "next column, scrolling it into view",
            ),
            bind(&[Char('{')], Only(Pane::Exchanges), Narrower, "narrow the column"),
            bind(&[Char('}')], Only(Pane::Exchanges), Wider, "widen the column"),
            bind(&[Char('~')], Only(Pane::Exchanges), FitColumn, "fit the column to its contents"),
            bind(
                &[Char('O')],
                Only(Pane::Exchanges),
                OrderByColumn,
                "sort by the column: ascending, descending, off",
            ),
            bind(&[Code(KeyCode::Enter)], Only(Pane::Exchanges), Open, "open the selection"),
        ],
    ),
    section(
        "object tree and hex grid",
        &[
            bind(&[Char('e')], Message, NextProblem, "next problem, across messages"),
            bind(&[Char('E')], Message, PreviousProblem, "previous problem, across messages"),
            bind(&[Char('d')], Message, NextBuffer, "next decompressed buffer"),
            bind(&[Char('D')], Message, PreviousBuffer, "previous decompressed buffer"),
            bind(
                &[Char('x')],
                Message,
                ThroughCodec,
                "switch between compressed and decompressed bytes",
            ),
            bind(&[Char('v')], Message, Whole, "view the field or row in full"),
            bind(&[Char('y')], Message, Copy, "copy the message, field or row"),
            bind(
                &[Char('w')],
                Message,
                Save,
                "save the message, a capture, or rows as CSV or JSON",
            ),
            bind(&[Char('a')], Message, DecodeAs, "decode as another API, version or direction"),
            bind(&[Char('c')], Message, Edit, "edit bytes"),
            bind(&[Char('!')], Everywhere, Repair, "repair the message as diagnosed"),
            bind(&[Char('#')], Everywhere, NextReading, "next reading, or the strict tree"),
            bind(&[Char('u')], Message, Undo, "undo"),
            bind(&[Ctrl('r')], Message, Redo, "redo"),
            bind(&[Char('t')], Message, FieldAsColumn, "add or remove the field as a list column"),
            bind(&[Code(KeyCode::Delete)], Everywhere, RemovePaste, "remove the pasted message"),
            bind(
                &[Char('d')],
                Only(Pane::Exchanges),
                RemovePaste,
                "in the list of pastes, remove one",
            ),
        ],
    ),
    section(
        "object tree",
        &[
            bind(&[Char('{'), Shift(KeyCode::Left)], Only(Pane::Tree), ScrollLeft, "scroll left"),
            bind(
                &[Char('}'), Shift(KeyCode::Right)],
                Only(Pane::Tree),
                ScrollRight,
                "scroll right",
            ),
            bind(
                &[Char('h'), Code(KeyCode::Left)],
                Only(Pane::Tree),
                Left,
                "fold, or go to the parent",
            ),
            bind(
                &[Char('l'), Code(KeyCode::Right)],
                Only(Pane::Tree),
                Right,
                "unfold, or go to the first child",
            ),
            bind(&[Code(KeyCode::Enter)], Only(Pane::Tree), Toggle, "fold or unfold"),
            bind(&[Char('*')], Only(Pane::Tree), ToggleAll, "fold or unfold all"),
        ],
    ),
    section(
        "hex grid",
        &[
            bind(&[Char('h'), Code(KeyCode::Left)], Only(Pane::Grid), Left, "previous byte"),
            bind(&[Char('l'), Code(KeyCode::Right)], Only(Pane::Grid), Right, "next byte"),
            bind(
                &[Shift(KeyCode::Left)],
                Only(Pane::Grid),
                Select(Arrow::Left),
                "select bytes to the left",
            ),
            bind(
                &[Shift(KeyCode::Right)],
                Only(Pane::Grid),
                Select(Arrow::Right),
                "select bytes to the right",
            ),
            bind(
                &[Shift(KeyCode::Up)],
                Only(Pane::Grid),
                Select(Arrow::Up),
                "select a row of bytes up",
            ),
            bind(
                &[Shift(KeyCode::Down)],
                Only(Pane::Grid),
                Select(Arrow::Down),
                "select a row of bytes down",
            ),
            bind(&[Code(KeyCode::Enter)], Only(Pane::Grid), Back, "go to the field in the tree"),
        ],
    ),
    section(
        "edit mode",
        &[
            bind(
                &[Code(KeyCode::Esc), Code(KeyCode::Enter)],
                Editing,
                EndEditing,
                "leave edit mode",
            ),
            bind(&[Code(KeyCode::Tab)], Editing, OtherColumn, "switch between hex and text input"),
            bind(
                &[Char('i'), Code(KeyCode::Insert)],
                Editing,
                InsertByte,
                "insert a byte before the cursor",
            ),
            bind(&[Char('+'), Ctrl('n')], Editing, AppendByte, "insert a byte after the cursor"),
            bind(
                &[Char('x'), Code(KeyCode::Delete)],
                Editing,
                DeleteByte,
                "delete the byte at the cursor",
            ),
            bind(
                &[Code(KeyCode::Backspace)],
                Editing,
                DeleteBefore,
                "delete the byte before the cursor",
            ),
            bind(&[Char('u')], Editing, Undo, "undo"),
            bind(&[Ctrl('r')], Editing, Redo, "redo"),
        ],
    ),
];
