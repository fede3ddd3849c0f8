//! Derives the command lines to run from clap's definitions, by way of the completions for fish.
//!
//! A new switch or enumerated value is run at once. A new command, or a new option with a free value,
//! fails the test until a table here says what to do with it.

use std::sync::LazyLock;

use regex::Regex;

use super::ways_in::Way::{self, Capture, Paste, Segment, Tls};
use crate::support::program::kafscope;

/// These stand for the input with its key log, and for a new file.
pub(super) const INPUT: &str = "INPUT";
pub(super) const OUTPUT: &str = "OUTPUT";

/// The operands of each command that reads traffic, and the inputs that it takes with them.
const READERS: &[(&str, &str, &[Way])] = &[
    ("check", "INPUT", &[Capture, Tls, Segment]),
    ("decode", "INPUT", &[Paste, Segment]),
    ("diff", "INPUT 2 4", &[Capture, Tls]),
    ("diff", "INPUT samples/tls.pcapng", &[Capture]),
    ("diff", "INPUT samples/delete-topics-request.hex", &[Paste]),
    ("export", "INPUT -o OUTPUT", &[Capture, Tls, Paste, Segment]),
    ("list", "INPUT", &[Capture, Tls, Segment]),
    ("records", "INPUT", &[Capture, Tls, Paste, Segment]),
    ("show", "INPUT --filter true", &[Capture, Tls]),
    ("show", "INPUT 1-99", &[Segment]),
    ("stats", "INPUT", &[Capture, Tls, Segment]),
];

/// `encode` prints the values that it is given.
const WITHOUT_TRAFFIC: &str = "apis completions encode error example help layout man schema site";

/// Values for the options that can put more into an output.
const VALUES: &[(&str, &str, &str)] = &[
    ("export", "--columns", "n,info,problems,request.body,response.body"),
    ("export", "--finding", "1"),
    ("export", "--messages", "all"),
    ("list", "--columns", "n,info,problems,request.body,response.body"),
    ("records", "--columns", "+value_hex,headers"),
    ("records", "--parquet", OUTPUT),
    ("show", "--connection", "1"),
    ("", "--reading", "2"),
];

/// The options that are not run, by reason.
const SKIPPED: [&str; 6] = [
    // It asks for the secrets.
    "--show-secrets",
    // Recordings are raw, and live input is printed by the same code as a file.
    "--write --rotate-size --rotate-files --interface --capture-filter --duration --follow --window",
    "--proxy --command-config --listen --advertise --any-user --tls --tls-ca --tls-cert --tls-key \
     --tls-name --tls-any-name",
    // They select, order or place what other runs print.
    "--filter --since --until --at --topic --key --ignore --sort --limit --top --buckets --slow --fail-on \
     --delimiter --color --output --force --help",
    // They say how to read the input. A wrong type is one of the cases that masking can miss.
    "--api --version --as --port --keylog --topic-ids --schemas",
    "--value-schema --key-schema --value-framing --key-framing --schema-registry",
];

/// The options that choose a format. Each is combined with each other option.
const FORMATS: [&str; 6] = ["--format", "--json", "--csv", "--raw", "--hex", "--parquet"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Coverage {
    /// Each format, with as much detail as it can show.
    Formats,
    /// Each format, alone and with each other option.
    Options,
}

pub(super) struct CommandLine {
    pub(super) command: &'static str,
    pub(super) operands: &'static str,
    /// The option that chooses the format; empty for the default.
    pub(super) format: String,
    pub(super) options: String,
}

/// What to run on an input of this `way`.
pub(super) fn command_lines(way: Way, coverage: Coverage) -> Vec<CommandLine> {
    let mut lines = Vec::new();
    for &(command, operands, _) in READERS.iter().filter(|(.., ways)| ways.contains(&way)) {
        let (mut formats, mut others): (Vec<_>, Vec<_>) = options_of(command)
            .partition(|option| FORMATS.contains(&option.split(' ').next().unwrap()));
        if command != "export" {
            formats.push(String::new());
        }
        if way == Paste {
            // They would decode half of the messages as the wrong type.
            others.retain(|option| option != "--request" && option != "--response");
        }
        others.push(String::new());
        for format in formats {
            let detail = if format.ends_with("json") { "--tree" } else { "--wide" };
            let is_covered = |option: &&String| {
                coverage == Coverage::Options || ["", detail, "--repair"].contains(&option.as_str())
            };
            lines.extend(others.iter().filter(is_covered).map(|options| CommandLine {
                command,
                operands,
                format: format.clone(),
                options: options.clone(),
            }));
        }
    }
    lines
}

/// Each option of `command` with each of its values, such as `--format html`.
fn options_of(command: &str) -> impl Iterator<Item = String> {
    let is_skipped = |name: &str| SKIPPED.iter().any(|it| it.split(' ').any(|it| it == name));
    let options = OPTIONS.iter().filter(move |it| it.command == command && !is_skipped(&it.name));
    options.flat_map(move |Definition { name, takes_value, values, .. }| {
        if !takes_value {
            return vec![name.clone()];
        }
        if !values.is_empty() {
            return values.iter().map(|value| format!("{name} {value}")).collect();
        }
        let row = VALUES.iter().find(|row| ["", command].contains(&row.0) && row.1 == name);
        let (.., value) =
            row.unwrap_or_else(|| panic!("add {command} {name} to VALUES or SKIPPED"));
        vec![format!("{name} {value}")]
    })
}

struct Definition {
    command: String,
    name: String,
    takes_value: bool,
    /// Empty unless they are enumerated.
    values: Vec<String>,
}

static OPTIONS: LazyLock<Vec<Definition>> = LazyLock::new(|| {
    let option = r#"_using_subcommand (\w+)"(?: -s \w)? -l (\S+)(?: -d '(?:[^'\\]|\\.)*')?( -r)?"#;
    let (option, value) = (Regex::new(option).unwrap(), Regex::new(r"([\w-]+)\\t'").unwrap());
    let script = kafscope(&["completions", "fish"], "").stdout;
    let definitions = script.split("\ncomplete ").filter_map(|statement| {
        let found = option.captures(statement)?;
        Some(Definition {
            command: found[1].to_owned(),
            name: format!("--{}", &found[2]),
            takes_value: found.get(3).is_some(),
            values: value.captures_iter(statement).map(|it| it[1].to_owned()).collect(),
        })
    });
    definitions.collect()
});

#[test]
fn every_command_is_run_or_reads_no_traffic() {
    for Definition { command, .. } in OPTIONS.iter() {
        let is_run = READERS.iter().any(|(name, ..)| name == command);
        assert!(is_run || WITHOUT_TRAFFIC.split(' ').any(|name| name == command), "{command}");
    }
    for (command, ..) in READERS {
        assert!(options_of(command).any(|option| option == "--wide"), "{command}");
    }
    assert!(options_of("export").any(|option| option == "--format pcap"));
}
