//! The `:` commands. One table drives parsing, completion and the help screen.

use jiff::{Timestamp, civil::DateTime, tz::Offset};

use crate::output::render::{StructureLayout, encodings::Encoding};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, Catalogue, Direction, nearest};
use crate::tui::{PageId, Target, Theme, message::parse_offset, source::tables::model::TableId};

/// A parsed command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Command {
    /// Selects an exchange by zero-based index.
    Go(usize),
    /// Selects the first exchange at or after a time.
    Time(Target),
    /// Selects the message in a packet.
    Packet(u64),
    /// Moves the cursor to a byte offset or, in a list of batches, selects a record offset.
    Offset(usize),
    /// Moves the cursor to a byte offset, given in hexadecimal as in the tree and the grid.
    ByteOffset(usize),
    /// Moves the cursor to a field.
    Path(String),
    Filter(String),
    Sort(String),
    Search(String),
    Show(PageId),
    /// Shows the layout of the response of this API version.
    ShowResponse(ApiKey, i16),
    Table(TableId),
    /// Compares two exchanges or pasted messages, by zero-based index.
    Compare([usize; 2]),
    /// Compares the traffic with that of the capture that the text names.
    CompareWith(String),
    /// Opens the records view with a filter.
    Records(String),
    /// Bookmarks the exchange with a note.
    Bookmark(String),
    Bookmarks,
    /// Sets the list columns; an empty list restores the defaults.
    Columns(Vec<String>),
    /// Toggles a column for a field path, or for the selected field if the path is empty.
    Field(String),
    /// Decodes text as if it had been pasted.
    Decode(String),
    /// Opens the files or directories that the text names.
    Open(String),
    Follow,
    /// Decodes the message with another interpretation.
    As(String),
    /// Saves the message or packets to the named file.
    Save(String),
    /// Gives the selected field this value.
    Set(String),
    Theme(Theme),
    Help,
    Quit,
    /// Quits even if there are edits.
    ForceQuit,
    /// Returns to the pasted messages.
    Pasted,
}

impl Command {
    /// Whether the command applies to any open message, wherever that is from.
    pub(crate) fn acts_on_message(&self) -> bool {
        use Command::{ByteOffset, Offset, Path, Save, Search, Set, Theme};
        matches!(
            self,
            ByteOffset(_) | Offset(_) | Path(_) | Save(_) | Search(_) | Set(_) | Theme(_)
        )
    }

    /// Whether the result appears in the panes, so that any open view must close first.
    pub(crate) fn acts_on_panes(&self) -> bool {
        !matches!(
            self,
            Command::Show(_)
                | Command::ShowResponse(..)
                | Command::Table(_)
                | Command::Compare(_)
                | Command::CompareWith(_)
                | Command::Records(_)
                | Command::Open(_)
                | Command::Help
                | Command::Quit
                | Command::ForceQuit
        )
    }
}

/// A row of the command table.
pub(crate) struct CommandSpec {
    pub name: &'static str,
    /// The argument syntax; empty if there are no arguments.
    pub arguments: &'static str,
    pub help: &'static str,
    parse: fn(&str) -> Result<Command, String>,
}

const fn entry(
    name: &'static str,
    arguments: &'static str,
    help: &'static str,
    parse: fn(&str) -> Result<Command, String>,
) -> CommandSpec {
    CommandSpec { name, arguments, help, parse }
}

/// All commands, sorted by name.
pub(crate) const COMMANDS: &[CommandSpec] = &[
    entry("as", "API VERSION", "decode as something else, or as captured", |text| {
        Ok(Command::As(text.to_owned()))
    }),
    entry("bookmark", "NOTE", "bookmark the exchange", |note| {
        Ok(Command::Bookmark(note.to_owned()))
    }),
    entry("bookmarks", "", "list the bookmarks and comments", |_| Ok(Command::Bookmarks)),
    entry(
        "columns",
        "NAME,NAME:WIDTH",
        "set columns; +NAME adds, -NAME removes, empty resets",
        |text| {
            let names = text.split([',', ' ']).filter(|name| !name.is_empty());
            Ok(Command::Columns(names.map(str::to_owned).collect()))
        },
    ),
    entry("decode", "TEXT", "decode hex or any other notation", |text| {
        if text.is_empty() {
            Err("expected bytes in any notation, such as 0000000c ...".to_owned())
        } else {
            Ok(Command::Decode(text.to_owned()))
        }
    }),
    entry("diff", "TIME", "compare around a time; or FILE; or API FROM TO; or messages N M", diff),
    entry("error", "CODE-or-NAME", "explain an error code", |text| {
        if text.is_empty() {
            return Ok(Command::Table(TableId::Errors));
        }
        match ErrorCode::parse(text) {
            Some(code) => Ok(Command::Show(PageId::Error(code.0))),
            None => Err(ErrorCode::not_found_message(text)),
        }
    }),
    entry("errors", "", "list all error codes", |_| Ok(Command::Table(TableId::Errors))),
    entry("field", "PATH", "add or remove a column for a field", |text| {
        Ok(Command::Field(text.to_owned()))
    }),
    entry("filter", "EXPR", "filter the exchanges", |text| Ok(Command::Filter(text.to_owned()))),
    entry("follow", "", "toggle following the newest exchange", |_| Ok(Command::Follow)),
    entry("help", "", "show keys and commands", |_| Ok(Command::Help)),
    entry("layout", "API[:VERSION]", "show the documented layout of a version", layout),
    entry("notes", "", "list remarks about the capture", |_| Ok(Command::Show(PageId::Notes))),
    entry("offset", "N", "go to a byte offset, such as 18 or 0x12", |text| {
        if text.starts_with("0x") {
            parse_offset(text).map(Command::ByteOffset)
        } else {
            parse_offset(text).map(Command::Offset)
        }
    }),
    entry("open", "PATH", "open a capture, log segments or a file of bytes", |text| {
        if text.is_empty() {
            Err("expected the path of a file or directory; Tab completes".to_owned())
        } else {
            Ok(Command::Open(text.to_owned()))
        }
    }),
    entry("packet", "N", "go to the message in packet N of the capture", |text| {
        match text.parse() {
            Ok(packet) if packet > 0 => Ok(Command::Packet(packet)),
            _ => Err(format!("{text}: invalid packet number; packets start at 1")),
        }
    }),
    entry("pasted", "", "return to the pasted messages", |_| Ok(Command::Pasted)),
    entry("path", "FIELD", "go to a field, such as Topics[0].Name", |text| {
        if text.is_empty() {
            Err("expected a field path, such as Topics[0].Name".to_owned())
        } else {
            Ok(Command::Path(text.to_owned()))
        }
    }),
    entry("quit", "", "quit", |_| Ok(Command::Quit)),
    entry("quit!", "", "quit and discard unsaved comments and edits", |_| Ok(Command::ForceQuit)),
    entry("save", "FILE", "save the message (.bin, .txt, .html), pastes (.hex) or .pcap", |text| {
        Ok(Command::Save(text.to_owned()))
    }),
    entry("search", "PATTERN", "search for text, bytes or a field", |text| {
        Ok(Command::Search(text.to_owned()))
    }),
    entry("set", "VALUE", "set the value of the field; its lengths follow", |text| {
        if text.is_empty() {
            Err("expected a value; \"\" is the empty string".to_owned())
        } else {
            Ok(Command::Set(text.to_owned()))
        }
    }),
    entry("sort", "COLUMN", "sort by a column; -COLUMN for descending", |text| {
        Ok(Command::Sort(text.to_owned()))
    }),
    entry("theme", "NAME", "set the theme: dark, light, 16 or none", |text| {
        Theme::parse(text).map(Command::Theme)
    }),
    entry("time", "HH:MM:SS", "go to a time of day in UTC, or to a timestamp", |text| {
        time(text).map(Command::Time)
    }),
];

/// Finds a command by its name or by an unambiguous prefix.
pub(crate) fn find_command(name: &str) -> Option<&'static CommandSpec> {
    let exact = COMMANDS.iter().find(|entry| entry.name == name);
    // `q!` is short for `quit!` as `q` is for `quit`.
    let is_forced = name.ends_with('!');
    let start = name.trim_end_matches('!');
    let mut starts = COMMANDS
        .iter()
        .filter(|entry| entry.name.starts_with(start) && entry.name.ends_with('!') == is_forced);
    exact.or_else(|| match (starts.next(), starts.next()) {
        (Some(only), None) if !name.is_empty() => Some(only),
        _ => None,
    })
}

/// Parses a command line. A bare number selects that exchange, or with `0x` that byte, and a bare
/// time of day goes to that time.
pub(crate) fn parse_command(line: &str) -> Result<Command, String> {
    let line = line.trim();
    if line.bytes().all(|byte| byte.is_ascii_digit()) && !line.is_empty() {
        return match line.parse::<usize>() {
            Ok(n) if n > 0 => Ok(Command::Go(n - 1)),
            Ok(_) => Err(format!("{line}: exchange numbers start at 1")),
            // The number overflows `usize`, so no capture has that many exchanges.
            Err(_) => Err(format!("there is no exchange {line}")),
        };
    }
    if line.starts_with("0x") {
        return parse_offset(line).map(Command::ByteOffset);
    }
    if line.starts_with(|c: char| c.is_ascii_digit()) && line.contains(':') {
        return time(line).map(Command::Time);
    }
    let (name, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    match find_command(name) {
        Some(entry) => (entry.parse)(rest.trim()),
        None => Err(match nearest(name, COMMANDS.iter().map(|entry| entry.name)) {
            Some(suggestion) => format!("{name}: no such command; did you mean {suggestion}?"),
            None => format!("{name}: no such command; :help lists them"),
        }),
    }
}

fn api(name: &str) -> Result<ApiKey, String> {
    ApiKey::parse(name).ok_or_else(|| {
        let suggestion = nearest(name, ApiKey::all().filter_map(ApiKey::name));
        match suggestion {
            Some(suggestion) => format!("{name}: no such API; did you mean {suggestion}?"),
            None => format!("{name}: no such API; the reference tab lists them"),
        }
    })
}

/// Parses a version that the API has or once had; defaults to the newest.
fn version(api: ApiKey, text: Option<&str>) -> Result<i16, String> {
    let ever = Catalogue::current()
        .api(api, Direction::Request)
        .map(|definition| definition.ever)
        .ok_or_else(|| format!("{api} has no request"))?;
    let Some(text) = text else {
        return Ok(ever.max);
    };
    let version = text.trim_start_matches(['v', 'V']).parse().ok();
    version
        .filter(|&version| ever.contains(version))
        .ok_or_else(|| format!("{api} has versions {ever}, not {text}"))
}

fn layout(text: &str) -> Result<Command, String> {
    if text.is_empty() {
        return Ok(Command::Table(TableId::Apis));
    }
    if let Some(encoding) = Encoding::named(text) {
        return Ok(Command::Show(PageId::Encoding(encoding)));
    }
    let mut words = text.split([':', ' ']).filter(|word| !word.is_empty());
    let name = words.next().unwrap_or_default();
    if ApiKey::parse(name).is_none() && StructureLayout::exists(name) {
        let version = words.next().map(|word| word.trim_start_matches(['v', 'V']).parse());
        let version = version.transpose().map_err(|_| "expected a version, e.g. 1")?;
        let plan = StructureLayout::named(name, version).map_err(|error| error.to_string())?.plan;
        return Ok(Command::Show(PageId::Structure(plan.name, plan.version)));
    }
    let api = api(name)?;
    let version = version(api, words.next())?;
    if Direction::in_name(name) == Some(Direction::Response) {
        return Ok(Command::ShowResponse(api, version));
    }
    Ok(Command::Show(PageId::Layout(api, version)))
}

fn diff(text: &str) -> Result<Command, String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let index = |word: &str| word.parse::<usize>().ok()?.checked_sub(1);
    if let [first, second] = words.as_slice()
        && let Some(indexes) = index(first).zip(index(second))
    {
        return Ok(Command::Compare(indexes.into()));
    }
    let is_number = |word: &&str| word.trim_start_matches(['v', 'V']).parse::<i64>().is_ok();
    let has_versions = words.len() > 1 && words.iter().skip(1).all(is_number);
    if !has_versions && words.first().is_some_and(|word| !is_number(word) && api(word).is_err()) {
        return Ok(Command::CompareWith(text.to_owned()));
    }
    let [name, from, to] = words.as_slice() else {
        return Err(
            "expected a time, a capture, an API and two versions as in diff Fetch 12 13, or two \
                    exchange numbers"
                .to_owned(),
        );
    };
    let api = api(name)?;
    Ok(Command::Show(PageId::Diff(api, version(api, Some(from))?, version(api, Some(to))?)))
}

/// Parses a time of day, a date with a time, or milliseconds since 1970. The default zone is UTC.
fn time(text: &str) -> Result<Target, String> {
    const MIN_MILLIS: i64 = 100_000_000_000;
    let text = text.trim_matches('"').trim_end_matches("UTC").trim_end();
    let instant = match text.parse::<i64>() {
        Ok(millis @ MIN_MILLIS..) => Timestamp::from_millisecond(millis).ok(),
        Ok(_) => None,
        Err(_) => {
            let civil = || Offset::UTC.to_timestamp(text.parse::<DateTime>().ok()?).ok();
            text.parse().ok().or_else(civil)
        }
    };
    match instant.and_then(|instant| instant.as_nanosecond().try_into().ok()) {
        Some(nanos) => Ok(Target::Time(nanos)),
        None => time_of_day(text.trim_end_matches('Z')).map(Target::TimeOfDay),
    }
}

fn time_of_day(text: &str) -> Result<i64, String> {
    let invalid =
        || format!("{text}: invalid time of day; expected 10:00:03.25 or 2026-11-01T10:00:03Z");
    let mut parts = text.split(':');
    let (hours, minutes) = (parts.next(), parts.next());
    let integer = |part: Option<&str>, limit: i64| {
        part.and_then(|part| part.parse::<i64>().ok())
            .filter(|&number| (0..limit).contains(&number))
            .ok_or_else(invalid)
    };
    let seconds = match parts.next() {
        None => 0.0,
        Some(part) => part.parse::<f64>().map_err(|_| invalid())?,
    };
    if !(0.0..60.0).contains(&seconds) || parts.next().is_some() {
        return Err(invalid());
    }
    let minutes = integer(hours, 24)? * 60 + integer(minutes, 60)?;
    Ok(minutes * 60_000_000_000 + (seconds * 1e9) as i64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_names_prefixes_and_arguments() {
        assert_eq!(parse_command("12"), Ok(Command::Go(11)));
        assert_eq!(parse_command(" notes "), Ok(Command::Show(PageId::Notes)));
        assert_eq!(parse_command("lay"), Ok(Command::Table(TableId::Apis)));
        assert_eq!(
            parse_command("filter api == \"Fetch\""),
            Ok(Command::Filter("api == \"Fetch\"".to_owned()))
        );
        assert_eq!(
            parse_command("layout fetch:4"),
            Ok(Command::Show(PageId::Layout(ApiKey::FETCH, 4)))
        );
        assert_eq!(
            parse_command("diff Fetch 12 v13"),
            Ok(Command::Show(PageId::Diff(ApiKey::FETCH, 12, 13)))
        );
        assert_eq!(parse_command("q"), Ok(Command::Quit));
        assert_eq!(parse_command("q!"), Ok(Command::ForceQuit));
        assert_eq!(parse_command("offset 0x1f"), Ok(Command::ByteOffset(31)));
        assert_eq!(
            parse_command("time 00:01:02.5"),
            Ok(Command::Time(Target::TimeOfDay(62_500_000_000)))
        );
        for text in [
            "2026-11-01T10:00:03.5Z",
            "2026-11-01 10:00:03.500 UTC",
            "2026-11-01T12:00:03.5+02:00",
            "1793527203500",
        ] {
            let expected = Command::Time(Target::Time(1_793_527_203_500_000_000));
            assert_eq!(parse_command(&format!("time {text}")), Ok(expected));
        }
    }

    #[test]
    fn invalid_commands_are_explained() {
        for (line, expected) in [
            ("", "no such command"),
            ("0", "exchange numbers start at 1"),
            ("s", "no such command"),
            ("layuot", "did you mean layout?"),
            ("layout Fetch:99", "Fetch has versions 0-18, not 99"),
            ("diff Fetch 12", "an API and two versions"),
            ("time 25:00", "invalid time of day"),
            ("error NOPE", "no Kafka error"),
            ("error UNKNOWN_TOPIC", "did you mean UNKNOWN_TOPIC_ID"),
            ("error 999", "codes range from -1 to"),
        ] {
            let result = parse_command(line);
            assert!(
                result.as_ref().is_err_and(|text| text.contains(expected)),
                "{line}: {result:?}"
            );
        }
    }

    #[test]
    fn table_is_sorted_by_name() {
        assert!(COMMANDS.is_sorted_by_key(|entry| entry.name));
    }
}
