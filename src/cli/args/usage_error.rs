//! Describes a mistake on the command line in one line, with what was probably meant and the help
//! page to read.

use std::{ffi::OsString, path::Path};

use clap::{
    Arg, Command, ValueEnum,
    error::{ContextKind, ContextValue, ErrorKind},
};

use super::ExportFormat;
use crate::analysis::query::{Filter, RecordFilter, text_literal};
use crate::protocol::schema::{ApiKey, nearest};

/// What other tools call a command.
const COMMAND_SYNONYMS: [(&str, &str); 13] = [
    ("version", "--version"),
    ("ls", "list"),
    ("cat", "records"),
    ("consume", "records"),
    ("summary", "stats"),
    ("statistics", "stats"),
    ("groups", "stats --groups"),
    ("transactions", "stats --transactions"),
    ("connections", "stats --by endings"),
    ("timeline", "stats --timeline"),
    ("lag", "stats --by offsets"),
    ("findings", "check"),
    ("proxy", "--proxy HOST:PORT"),
];

/// What other tools call the default command, which has no name.
const OPEN_COMMANDS: [&str; 5] = ["open", "view", "browse", "read", "tui"];

/// What other commands or tools call a flag.
const FLAG_SYNONYMS: [(&str, &str); 11] = [
    ("-v", "--version"),
    ("--top", "--limit"),
    ("-n", "--limit"),
    ("--where", "--filter"),
    ("-Y", "--filter"),
    ("--fields", "--columns"),
    ("--from", "--since"),
    ("--to", "--until"),
    ("--json", "--format json"),
    ("--csv", "--format csv"),
    ("--parquet", "--format parquet"),
];

/// How other tools introduce an input file.
const INPUT_FLAGS: [&str; 4] = ["-r", "--read-file", "--file", "--files"];

/// The message for an input that is not a file but is, or resembles, a command.
pub(in crate::cli) fn misspelt_command(root: &Command, args: &[OsString]) -> Option<String> {
    let words = positionals(root, args);
    let first = words.first().filter(|word| root.find_subcommand(word).is_none())?;
    words.iter().find_map(|&word| {
        let is_name = word.chars().all(|c| c.is_ascii_alphabetic())
            && !word.chars().all(|c| c.is_ascii_hexdigit());
        if !is_name || Path::new(word).symlink_metadata().is_ok() {
            return None;
        }
        if root.find_subcommand(word).is_some() {
            let meant = format!("{word} {first}");
            return Some(message("the command must come first", Some(&meant), Some(word)));
        }
        let summary = format!("{word}: no such command or file");
        if word == *first && OPEN_COMMANDS.contains(&word) {
            let meant = format!("kafscope {}", words.get(1).unwrap_or(&"FILE"));
            return Some(message(&summary, Some(&meant), None));
        }
        let meant = similar_command(root, word)?;
        let command =
            meant.split(' ').next().filter(|name| *name != "help" && !name.starts_with('-'));
        Some(message(&summary, Some(meant.as_str()), command))
    })
}

/// The message for an error from the parser.
pub(in crate::cli) fn describe(root: &Command, args: &[OsString], error: &clap::Error) -> String {
    let text = error.to_string();
    let summary = text.split("\n\n").next().unwrap_or_default();
    let mut summary = summary.trim_start_matches("error: ").to_owned();
    let mut words = positionals(root, args).into_iter();
    let command = words.find_map(|word| root.find_subcommand(word));
    let command = command.filter(|command| command.get_name() != "help");
    let context = |kind| error.get(kind).map_or_default(ToString::to_string);
    let meant = match (error.kind(), error.get(ContextKind::ValidValue)) {
        (ErrorKind::UnknownArgument, _)
            if INPUT_FLAGS.contains(&context(ContextKind::InvalidArg).as_str()) =>
        {
            summary += "; omit it, because inputs are plain arguments";
            None
        }
        (ErrorKind::UnknownArgument, _) => {
            let (typed, command) = (context(ContextKind::InvalidArg), command.unwrap_or(root));
            let owners = root.get_subcommands().filter(|it| has_flag(it, &typed));
            let owners: Vec<&str> = owners.map(Command::get_name).collect();
            // A flag that exists elsewhere is not a misspelling.
            let similar = || similar_flag(command, &typed).filter(|_| owners.is_empty());
            let value = value_of(&typed, args);
            let meant = equivalent_flag(command, &typed)
                .or_else(|| equivalent_format(command, &typed, value))
                .or_else(|| equivalent_filter(command, &typed, value?))
                .or_else(similar);
            if meant.is_none() && !owners.is_empty() {
                summary += &format!("; it is an option of {}", owners.join(", "));
            }
            meant
        }
        (ErrorKind::InvalidValue, Some(ContextValue::Strings(valid))) => {
            let typed = context(ContextKind::InvalidValue);
            let (typed, valid) = (typed.trim_start_matches('-'), valid.iter());
            let meant = nearest(typed, valid.map(String::as_str));
            meant.filter(|_| !typed.is_empty()).map(str::to_owned)
        }
        (ErrorKind::InvalidSubcommand, _) => {
            similar_command(root, &context(ContextKind::InvalidSubcommand))
        }
        _ => None,
    };
    message(&summary, meant.as_deref(), command.map(Command::get_name))
}

fn message(summary: &str, meant: Option<&str>, command: Option<&str>) -> String {
    let command = command.map_or_default(|name| format!(" {name}"));
    let help = format!("see kafscope{command} --help");
    match meant {
        Some(meant) => format!("{summary}; did you mean {meant}? ({help})"),
        None => format!("{summary}; {help}"),
    }
}

/// The arguments that are neither top-level options nor their values, up to the first other option.
fn positionals<'a>(root: &Command, args: &'a [OsString]) -> Vec<&'a str> {
    let mut words = args.iter().skip(1).map(|arg| arg.to_str().unwrap_or("."));
    let mut found = Vec::new();
    while let Some(word) = words.next() {
        let name = word.split('=').next().unwrap_or(word);
        match flag(root, name) {
            Some(arg) if name == word && arg.get_action().takes_values() => {
                words.next();
            }
            Some(_) => {}
            None if word.starts_with('-') => break,
            None => found.push(word),
        }
    }
    found
}

/// The option that is written `word`, such as `--output` or `-o`.
fn flag<'c>(command: &'c Command, word: &str) -> Option<&'c Arg> {
    command.get_arguments().find(|arg| {
        let mut longs = arg.get_long_and_visible_aliases().into_iter().flatten();
        longs.any(|long| word.strip_prefix("--") == Some(long))
            || arg.get_short().is_some_and(|c| word == format!("-{c}"))
    })
}

fn has_flag(command: &Command, word: &str) -> bool {
    flag(command, word).is_some()
}

fn similar_command(root: &Command, word: &str) -> Option<String> {
    let synonym = COMMAND_SYNONYMS.iter().find(|(other, _)| *other == word);
    let api = || ApiKey::parse(word).map(|api| format!("layout {api}"));
    let near = || nearest(word, root.get_subcommands().map(Command::get_name)).map(str::to_owned);
    let synonym = synonym.map(|(_, meant)| (*meant).to_owned());
    synonym.or_else(api).or_else(near)
}

/// How `command` spells what `typed` means elsewhere.
fn equivalent_flag(command: &Command, typed: &str) -> Option<String> {
    let is_version = typed.trim_start_matches('v').parse::<i16>().is_ok();
    if is_version && has_flag(command, "--version") {
        return Some(format!("--version {typed}"));
    }
    let (_, meant) = FLAG_SYNONYMS.iter().find(|(other, _)| *other == typed)?;
    has_flag(command, meant.split(' ').next()?).then(|| (*meant).to_owned())
}

/// What follows `flag` in `args`, unless that is another flag or an input.
fn value_of<'a>(flag: &str, args: &'a [OsString]) -> Option<&'a str> {
    let mut words = args.iter().filter_map(|arg| arg.to_str());
    let attached = words.find_map(|word| match word.strip_prefix(flag)? {
        "" => Some(None),
        rest => rest.strip_prefix('=').map(Some),
    })?;
    let is_value = |word: &&str| !word.starts_with("--") && !Path::new(word).exists();
    attached.or_else(|| words.next().filter(is_value))
}

/// How to get the output format that `--format csv` or `--csv` asks for.
fn equivalent_format(command: &Command, typed: &str, value: Option<&str>) -> Option<String> {
    let format = match typed {
        "--format" => value.unwrap_or("json"),
        _ => typed.strip_prefix("--")?,
    };
    let flag = format!("--{format}");
    let is_exported = matches!(command.get_name(), "kafscope" | "list" | "show")
        && ExportFormat::from_str(format, false).is_ok();
    if has_flag(command, &flag) {
        Some(flag)
    } else {
        is_exported.then(|| format!("export --format {format}"))
    }
}

/// The filter that a flag named after a variable, such as `--key k1`, stands for.
fn equivalent_filter(command: &Command, typed: &str, value: &str) -> Option<String> {
    flag(command, "--filter")?;
    let name = typed.strip_prefix("--")?.replace('-', "_");
    let is_valid = |filter: &String| match command.get_name() {
        "records" => RecordFilter::parse(filter).is_ok(),
        _ => Filter::parse(filter).is_ok(),
    };
    let number = value.parse::<i64>().ok().map(|number| number.to_string());
    let literals = number.into_iter().chain([text_literal(value)]);
    let filter = literals.map(|it| format!("{name} == {it}")).find(is_valid)?;
    Some(format!("--filter '{}'", filter.replace('\'', r"'\''")))
}

fn similar_flag(command: &Command, typed: &str) -> Option<String> {
    let name = typed.strip_prefix('-')?.trim_start_matches('-');
    let longs = command.get_arguments();
    let longs = longs.flat_map(|arg| arg.get_long_and_visible_aliases().unwrap_or_default());
    // One letter is close to any short name, so it must be the first.
    let longs = longs.filter(|long| name.len() > 2 || long.starts_with(name));
    nearest(name, longs).map(|long| format!("--{long}"))
}
