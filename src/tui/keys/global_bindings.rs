//! Default bindings that apply in every pane.

use ratatui::crossterm::event::KeyCode;

use super::{
    Action::*,
    DUPLICATES,
    Key::{Alt, Char, Code, Ctrl, Pair},
    Section, Target, ViewShortcut, global, section,
};

/// The first half of the key table.
pub(super) const GLOBAL: &[Section] = &[
    section(
        "general",
        &[
            global("quit", &[Char('q')], Quit, "quit, or close a view or the help"),
            global("exit", &[Ctrl('c')], Exit, "quit from anywhere"),
            global("help", &[Char('?'), Code(KeyCode::F(1))], Help, "show this help"),
            global(
                "back",
                &[Code(KeyCode::Esc)],
                Back,
                "go back: cancel, close or leave the message",
            ),
            global("command", &[Char(':')], Command, "enter a command or an exchange number"),
            global("next-pane", &[Code(KeyCode::Tab)], NextPane, "next pane"),
            global("previous-pane", &[Code(KeyCode::BackTab)], PreviousPane, "previous pane"),
            global("next-theme", &[Ctrl('t')], NextTheme, "next theme"),
            global("suspend", &[Ctrl('z')], Suspend, "suspend to the shell"),
        ],
    ),
    section(
        "navigation",
        &[
            global("up", &[Char('k'), Code(KeyCode::Up)], Up, "move up"),
            global("down", &[Char('j'), Code(KeyCode::Down)], Down, "move down"),
            global("page-up", &[Ctrl('u'), Code(KeyCode::PageUp), Ctrl('b')], PageUp, "page up"),
            global(
                "page-down",
                &[Ctrl('d'), Code(KeyCode::PageDown), Ctrl('f')],
                PageDown,
                "page down",
            ),
            global("top", &[Char('g'), Code(KeyCode::Home)], Top, "go to first"),
            global("bottom", &[Char('G'), Code(KeyCode::End)], Bottom, "go to last"),
            global(
                "next-exchange",
                &[Char('n')],
                NextExchange,
                "next exchange, message, version, difference or event",
            ),
            global(
                "previous-exchange",
                &[Char('p')],
                PreviousExchange,
                "previous exchange, message, version, difference or event",
            ),
            global("earlier", &[Ctrl('o'), Alt(KeyCode::Left)], Earlier, "jump back"),
            global("later", &[Ctrl('p'), Alt(KeyCode::Right)], Later, "jump forward"),
            global("follow", &[Char('L')], Follow, "follow: keep the newest exchange selected"),
        ],
    ),
    section(
        "jump to an exchange",
        &[
            global(
                "next-error",
                &[Pair(']', 'e'), Pair(']', 'x')],
                Next(Target::Error),
                "next exchange with an error",
            ),
            global(
                "previous-error",
                &[Pair('[', 'e'), Pair('[', 'x')],
                Previous(Target::Error),
                "previous exchange with an error",
            ),
            global(
                "next-problem",
                &[Pair(']', 'p')],
                Next(Target::Problem),
                "next exchange with a problem",
            ),
            global(
                "previous-problem",
                &[Pair('[', 'p')],
                Previous(Target::Problem),
                "previous exchange with a problem",
            ),
            global("next-api", &[Pair(']', 'a')], Next(Target::Api), "next exchange with this API"),
            global(
                "previous-api",
                &[Pair('[', 'a')],
                Previous(Target::Api),
                "previous exchange with this API",
            ),
            global(
                "next-connection",
                &[Pair(']', 'c')],
                Next(Target::Connection),
                "next exchange on this connection",
            ),
            global(
                "previous-connection",
                &[Pair('[', 'c')],
                Previous(Target::Connection),
                "previous exchange on this connection",
            ),
            global(
                "next-client",
                &[Pair(']', 'u')],
                Next(Target::Client),
                "next exchange from this client",
            ),
            global(
                "previous-client",
                &[Pair('[', 'u')],
                Previous(Target::Client),
                "previous exchange from this client",
            ),
            global(
                "next-topic",
                &[Pair(']', 't')],
                Next(Target::Topic),
                "next exchange for this topic",
            ),
            global(
                "previous-topic",
                &[Pair('[', 't')],
                Previous(Target::Topic),
                "previous exchange for this topic",
            ),
            global(
                "next-correlation-id",
                &[Pair(']', 'i')],
                Next(Target::CorrelationId),
                "next exchange with this correlation id",
            ),
            global(
                "previous-correlation-id",
                &[Pair('[', 'i')],
                Previous(Target::CorrelationId),
                "previous exchange with this correlation id",
            ),
            global("next-bookmark", &[Pair(']', 'b')], NextBookmark, "next bookmark or comment"),
            global(
                "previous-bookmark",
                &[Pair('[', 'b')],
                PreviousBookmark,
                "previous bookmark or comment",
            ),
        ],
    ),
    section(
        "filter, sort and search",
        &[
            global("filter", &[Char('f')], Filter, "filter the list"),
            global(
                "clear-filter",
                &[Char('F')],
                ClearFilter,
                "clear the filter; press again to clear the sort order",
            ),
            global(
                "filter-like-this",
                &[Char('=')],
                FilterLikeThis,
                "filter by the same field value, API or key",
            ),
            global(
                "hide-routine",
                &[Char('H')],
                HideRoutine,
                "hide routine traffic, then all successful work, then nothing",
            ),
            global(
                "only-connection",
                &[Char('I')],
                OnlyConnection,
                "list only this connection; press again to return",
            ),
            global(
                "mark-time",
                &[Char('M')],
                MarkTime,
                "mark a time; the second mark lists that range",
            ),
            global(
                "time-format",
                &[Char('@')],
                TimeFormat,
                "time format: since the first packet, this row or the previous row",
            ),
            global("sort", &[Char('o')], Sort, "sort by the next column; exchanges slowest first"),
            global(
                "search",
                &[Char('/')],
                Search,
                "search for rows, text, bytes (0x..) or fields (.Name)",
            ),
            global("next-hit", &[Char('.')], NextHit, "next match"),
            global("previous-hit", &[Char(',')], PreviousHit, "previous match"),
            global("bookmark", &[Char('b')], Bookmark, "add a bookmark with a note, or remove it"),
        ],
    ),
    section(
        "views",
        &[
            global(
                "trace-record",
                &[Char('J')],
                TraceRecord,
                "trace the record from its Produce to each Fetch",
            ),
            global(
                "segments",
                &[Char('K')],
                Segments,
                "TCP segments (~ marks trouble); again, the whole connection's",
            ),
            global(
                "compare",
                &[Char('X')],
                Compare,
                "mark a message; on a second one, compare the two",
            ),
            global("wire-diagram", &[Char('W')], WireDiagram, "wire diagram of the API"),
            global("schema", &[Char('Z')], Schema, "schema of the API"),
            global(
                "example",
                &[Char('Y')],
                Example,
                "example of the API; again, its smallest message",
            ),
            global("notes", &[Char('N')], Notes, "notes about the capture, message or API"),
            global("pasted", &[Char('V')], Pasted, "return to the pasted messages"),
        ],
    ),
    section(
        "message display",
        &[
            global(
                "other-side",
                &[Char('r'), Char(' ')],
                OtherSide,
                "toggle request/response, or next pasted message",
            ),
            global("both-sides", &[Char('|')], BothSides, "show request and response side by side"),
            global("meanings", &[Char('m')], Meanings, "put descriptions under the rows"),
            global(
                "inspect",
                &[Char('i')],
                Inspect,
                "data inspector: bytes at the cursor as every type",
            ),
            global("secrets", &[Char('s')], Secrets, "show or hide secrets"),
        ],
    ),
    section(
        "layout",
        &[
            global("zoom", &[Char('z')], Zoom, "maximise or restore the pane"),
            global(
                "taller",
                &[Char('+')],
                Taller,
                "increase the pane's height, or the timeline's zoom",
            ),
            global(
                "lower",
                &[Char('-')],
                Lower,
                "decrease the pane's height, or the timeline's zoom",
            ),
            global("border-left", &[Char('<')], BorderLeft, "move the vertical divider left"),
            global("border-right", &[Char('>')], BorderRight, "move the vertical divider right"),
        ],
    ),
    section(
        DUPLICATES,
        &[
            global("records", &[Char('R')], Records, "records"),
            global("show-stats", &[Char('S')], Show(ViewShortcut::Stats), "stats"),
            global(
                "show-connections",
                &[Char('C')],
                Show(ViewShortcut::Connections),
                "connections",
            ),
            global("show-groups", &[Char('U')], Show(ViewShortcut::Groups), "groups"),
            global(
                "show-transactions",
                &[Char('T')],
                Show(ViewShortcut::Transactions),
                "transactions",
            ),
            global("show-problems", &[Char('P')], Show(ViewShortcut::Problems), "findings"),
            global("show-apis", &[Char('A')], Show(ViewShortcut::Apis), "reference"),
        ],
    ),
];
