//! Default bindings that apply in every pane.

use ratatui::crossterm::event::KeyCode;

use super::{
    Action::*,
    DUPLICATES,
    Key::{Alt, Char, Code, Ctrl, Pair},
    Scope::Everywhere,
    Section, Target, ViewShortcut, bind, section,
};

/// The first half of the key table.
pub(super) const GLOBAL: &[Section] = &[
    section(
        "general",
        &[
            bind(&[Char('q')], Everywhere, Quit, "quit, or close a view or the help"),
            bind(&[Ctrl('c')], Everywhere, Exit, "quit from anywhere"),
            bind(&[Char('?'), Code(KeyCode::F(1))], Everywhere, Help, "show this help"),
            bind(
                &[Code(KeyCode::Esc)],
                Everywhere,
                Back,
                "go back: cancel, close or leave the message",
            ),
            bind(&[Char(':')], Everywhere, Command, "enter a command or an exchange number"),
            bind(&[Code(KeyCode::Tab)], Everywhere, NextPane, "next pane"),
            bind(&[Code(KeyCode::BackTab)], Everywhere, PreviousPane, "previous pane"),
            bind(&[Ctrl('t')], Everywhere, NextTheme, "next theme"),
            bind(&[Ctrl('z')], Everywhere, Suspend, "suspend to the shell"),
        ],
    ),
    section(
        "navigation",
        &[
            bind(&[Char('k'), Code(KeyCode::Up)], Everywhere, Up, "move up"),
            bind(&[Char('j'), Code(KeyCode::Down)], Everywhere, Down, "move down"),
            bind(&[Ctrl('u'), Code(KeyCode::PageUp), Ctrl('b')], Everywhere, PageUp, "page up"),
            bind(
                &[Ctrl('d'), Code(KeyCode::PageDown), Ctrl('f')],
                Everywhere,
                PageDown,
                "page down",
            ),
            bind(&[Char('g'), Code(KeyCode::Home)], Everywhere, Top, "go to first"),
            bind(&[Char('G'), Code(KeyCode::End)], Everywhere, Bottom, "go to last"),
            bind(
                &[Char('n')],
                Everywhere,
                NextExchange,
                "next exchange, message, version, difference or event",
            ),
            bind(
                &[Char('p')],
                Everywhere,
                PreviousExchange,
                "previous exchange, message, version, difference or event",
            ),
            bind(&[Ctrl('o'), Alt(KeyCode::Left)], Everywhere, Earlier, "jump back"),
            bind(&[Ctrl('p'), Alt(KeyCode::Right)], Everywhere, Later, "jump forward"),
            bind(&[Char('L')], Everywhere, Follow, "follow: keep the newest exchange selected"),
        ],
    ),
    section(
        "jump to an exchange",
        &[
            bind(
                &[Pair(']', 'e'), Pair(']', 'x')],
                Everywhere,
                Next(Target::Error),
                "next exchange with an error",
            ),
            bind(
                &[Pair('[', 'e'), Pair('[', 'x')],
                Everywhere,
                Previous(Target::Error),
                "previous exchange with an error",
            ),
            bind(
                &[Pair(']', 'p')],
                Everywhere,
                Next(Target::Problem),
                "next exchange with a problem",
            ),
            bind(
                &[Pair('[', 'p')],
                Everywhere,
                Previous(Target::Problem),
                "previous exchange with a problem",
            ),
            bind(&[Pair(']', 'a')], Everywhere, Next(Target::Api), "next exchange with this API"),
            bind(
                &[Pair('[', 'a')],
                Everywhere,
                Previous(Target::Api),
                "previous exchange with this API",
            ),
            bind(
                &[Pair(']', 'c')],
                Everywhere,
                Next(Target::Connection),
                "next exchange on this connection",
            ),
            bind(
                &[Pair('[', 'c')],
                Everywhere,
                Previous(Target::Connection),
                "previous exchange on this connection",
            ),
            bind(
                &[Pair(']', 'u')],
                Everywhere,
                Next(Target::Client),
                "next exchange from this client",
            ),
            bind(
                &[Pair('[', 'u')],
                Everywhere,
                Previous(Target::Client),
                "previous exchange from this client",
            ),
            bind(
                &[Pair(']', 't')],
                Everywhere,
                Next(Target::Topic),
                "next exchange for this topic",
            ),
            bind(
                &[Pair('[', 't')],
                Everywhere,
                Previous(Target::Topic),
                "previous exchange for this topic",
            ),
            bind(
                &[Pair(']', 'i')],
                Everywhere,
                Next(Target::CorrelationId),
                "next exchange with this correlation id",
            ),
            bind(
                &[Pair('[', 'i')],
                Everywhere,
                Previous(Target::CorrelationId),
                "previous exchange with this correlation id",
            ),
            bind(&[Pair(']', 'b')], Everywhere, NextBookmark, "next bookmark"),
            bind(&[Pair('[', 'b')], Everywhere, PreviousBookmark, "previous bookmark"),
        ],
    ),
    section(
        "filter, sort and search",
        &[
            bind(&[Char('f')], Everywhere, Filter, "filter the list"),
            bind(
                &[Char('F')],
                Everywhere,
                ClearFilter,
                "clear the filter; press again to clear the sort order",
            ),
            bind(
                &[Char('=')],
                Everywhere,
                FilterLikeThis,
                "filter by the same field value, API or key",
            ),
            bind(
                &[Char('H')],
                Everywhere,
                HideRoutine,
                "hide routine traffic, then all successful work, then nothing",
            ),
            bind(
                &[Char('I')],
                Everywhere,
                OnlyConnection,
                "list only this connection; press again to return",
            ),
            bind(
                &[Char('M')],
                Everywhere,
                MarkTime,
                "mark a time; the second mark lists that range",
            ),
            bind(
                &[Char('@')],
                Everywhere,
                TimeFormat,
                "time format: since the first packet, this row or the previous row",
            ),
            bind(
                &[Char('o')],
                Everywhere,
                Sort,
                "sort by the next column; exchanges slowest first",
            ),
            bind(
                &[Char('/')],
                Everywhere,
                Search,
                "search for rows, text, bytes (0x..) or fields (.Name)",
            ),
            bind(&[Char('.')], Everywhere, NextHit, "next match"),
            bind(&[Char(',')], Everywhere, PreviousHit, "previous match"),
            bind(&[Char('b')], Everywhere, Bookmark, "add a bookmark with a note, or remove it"),
        ],
    ),
    section(
        "views",
        &[
            bind(
                &[Char('J')],
                Everywhere,
                TraceRecord,
                "trace the record from its Produce to each Fetch",
            ),
            bind(
                &[Char('K')],
                Everywhere,
                Segments,
                "TCP segments (~ marks trouble); again, the whole connection's",
            ),
            bind(
                &[Char('X')],
                Everywhere,
                Compare,
                "mark a message; on a second one, compare the two",
            ),
            bind(&[Char('W')], Everywhere, WireDiagram, "wire diagram of the API"),
            bind(&[Char('Z')], Everywhere, Schema, "schema of the API"),
            bind(
                &[Char('Y')],
                Everywhere,
                Example,
                "example of the API; again, its smallest message",
            ),
            bind(&[Char('N')], Everywhere, Notes, "notes about the capture, message or API"),
            bind(&[Char('V')], Everywhere, Pasted, "return to the pasted messages"),
        ],
    ),
    section(
        "message display",
        &[
            bind(
                &[Char('r'), Char(' ')],
                Everywhere,
                OtherSide,
                "toggle request/response, or next pasted message",
            ),
            bind(&[Char('|')], Everywhere, BothSides, "show request and response side by side"),
            bind(&[Char('m')], Everywhere, Meanings, "put descriptions under the rows"),
            bind(
                &[Char('i')],
                Everywhere,
                Inspect,
                "data inspector: bytes at the cursor as every type",
            ),
            bind(&[Char('s')], Everywhere, Secrets, "show or hide secrets"),
        ],
    ),
    section(
        "layout",
        &[
            bind(&[Char('z')], Everywhere, Zoom, "maximise or restore the pane"),
            bind(
                &[Char('+')],
                Everywhere,
                Taller,
                "increase the pane's height, or the timeline's zoom",
            ),
            bind(
                &[Char('-')],
                Everywhere,
                Lower,
                "decrease the pane's height, or the timeline's zoom",
            ),
            bind(&[Char('<')], Everywhere, BorderLeft, "move the vertical divider left"),
            bind(&[Char('>')], Everywhere, BorderRight, "move the vertical divider right"),
        ],
    ),
    section(
        DUPLICATES,
        &[
            bind(&[Char('R')], Everywhere, Records, "records"),
            bind(&[Char('S')], Everywhere, Show(ViewShortcut::Stats), "stats"),
            bind(&[Char('C')], Everywhere, Show(ViewShortcut::Connections), "connections"),
            bind(&[Char('U')], Everywhere, Show(ViewShortcut::Groups), "groups"),
            bind(&[Char('T')], Everywhere, Show(ViewShortcut::Transactions), "transactions"),
            bind(&[Char('P')], Everywhere, Show(ViewShortcut::Problems), "findings"),
            bind(&[Char('A')], Everywhere, Show(ViewShortcut::Apis), "reference"),
        ],
    ),
];
