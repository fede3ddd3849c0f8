//! Command-line arguments and the parsers for their values. Doc comments on clap types are the help
//! text, and field names determine flag names.

pub(super) mod api_spec;
mod auxiliary;
mod captures;
mod codec;
pub(super) mod decode_mode;
mod diff;
mod examples;
pub(super) mod exchange_numbers;
mod exchange_options;
mod export;
mod fail_on;
mod filter;
mod help;
pub(super) mod hex_argument;
mod input;
mod live;
mod proxy;
mod records;
mod reference;
mod rows;
mod stats;
mod topic;
pub(super) mod usage_error;
mod value_schemas;
pub(super) mod wildcards;

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
};

use clap::{CommandFactory, Parser, Subcommand, ValueEnum};
use clap_complete::Shell;

use crate::analysis::query::{
    ObservedValues,
    shorthand::{KnownNames, Rows, Shorthand},
    text_literal,
};

pub(super) use captures::{CheckArgs, ListArgs, ShowArgs};
pub(super) use codec::{DecodeArgs, EncodeArgs};
pub(super) use diff::{DiffArgs, DiffPart};
pub(super) use exchange_options::ExchangeOptions;
pub(super) use export::{ExportArgs, ExportFormat};
pub(super) use fail_on::FailOn;
pub(super) use filter::FilterArg;
pub(super) use input::InputArgs;
pub(super) use live::{LiveArgs, WindowArg};
pub(super) use proxy::ProxyArgs;
pub(super) use records::RecordsArgs;
pub(super) use reference::{
    ApisArgs, ErrorArgs, ExampleArgs, ExamplePart, LayoutArgs, LayoutPart, SchemaArgs, SiteArgs,
};
pub(super) use rows::RowArgs;
pub(super) use stats::{StatsArgs, StatsBy, StatsSort};
pub(super) use topic::TopicArg;

/// The definition of the command line.
pub(super) fn command() -> clap::Command {
    help::arrange(Args::command())
}

/// The same for parsing and `--help`, which lists the commands in groups.
pub(super) fn parser() -> clap::Command {
    help::group_commands(command())
}

/// The page of `kafscope --help`, if `words` ask for help and name no command.
pub(super) fn main_help_page(words: &[OsString]) -> Option<clap::Command> {
    let root = parser();
    let has = |wanted: &str| words.iter().skip(1).any(|word| word == wanted);
    let has_command = root.get_subcommands().any(|command| has(command.get_name()));
    ((has("--help") || has("help") && words.len() == 2) && !has_command)
        .then(|| help::main_page(root))
}

/// Dissects and annotates Kafka protocol traffic, byte by byte.
#[derive(Debug, Parser)]
#[command(name = "kafscope", version, max_term_width = 100)]
pub(super) struct Args {
    #[command(subcommand)]
    pub command: Option<Command>,

    /// Captures, log segments, hex text or raw bytes to open in the TUI. Hex digits can stand in
    /// place of a file, and - for standard input. A number after them opens that exchange. If
    /// standard output is not a terminal, they are printed as by list or decode
    #[arg(value_name = "INPUT")]
    pub inputs: Vec<PathBuf>,

    #[command(flatten)]
    pub input: InputArgs,

    /// Keep reading files as they grow. New files in a directory or pattern are picked up too
    #[arg(long, conflicts_with = "live")]
    pub follow: bool,

    #[command(flatten)]
    pub live: LiveArgs,

    #[command(flatten)]
    pub window: WindowArg,

    #[command(flatten)]
    pub filter: FilterArg,

    /// When to colour the output
    #[arg(long, global = true, value_name = "WHEN", default_value = "auto")]
    pub color: ColorWhen,

    /// Load message definitions from another Kafka release. Takes a directory of Kafka's JSON
    /// files, a source checkout or a kafka-clients jar. Built-in definitions that the release does
    /// not have remain available
    #[arg(long, global = true, value_name = "DIR-or-JAR")]
    pub schemas: Option<PathBuf>,

    #[command(flatten)]
    pub value_schemas: value_schemas::ValueSchemaArgs,
}

impl Args {
    /// Joins hex digits that the shell has split at spaces into one input.
    pub(super) fn join_hex_arguments(&mut self) {
        match &mut self.command {
            None => hex_argument::join(&mut self.inputs),
            Some(Command::Decode(args)) => args.join_hex_arguments(),
            Some(Command::Export(args)) => hex_argument::join(&mut args.inputs_and_numbers),
            Some(_) => {}
        }
    }

    /// Adds `--since`, `--until` and `--key` to the filter of `records`. The period applies to the
    /// record's timestamp.
    pub(super) fn restrict_records(&mut self) {
        if let Some(Command::Records(args)) = &mut self.command {
            // Log segments have only topics. A capture is searched for other names once it is read.
            let known = KnownNames::All(&ObservedValues::default());
            args.shorthand =
                args.filter.as_ref().and_then(|word| Shorthand::expand(word, Rows::Records, known));
            let expanded = args.shorthand.as_ref().map(|it| it.filter.clone());
            args.filter = args.period.restrict(expanded.or(args.filter.take()), "record_time");
            if let Some(key) = &args.key {
                filter::require(&mut args.filter, &format!("key == {}", text_literal(key)));
            }
        }
    }

    /// Moves `--topic` into the filter, unless it names the topic of stored batches: that is, unless
    /// `has_batches` holds for the first input.
    pub(super) fn restrict_to_topic(&mut self, has_batches: impl Fn(&Path, &TopicArg) -> bool) {
        let is_records = matches!(self.command, Some(Command::Records(_)));
        let (first, input, filter) = match &mut self.command {
            None => (first(&self.inputs), &mut self.input, &mut self.filter.filter),
            Some(Command::List(it)) => (first(&it.inputs), &mut it.input, &mut it.filter.filter),
            Some(Command::Stats(it)) => (first(&it.inputs), &mut it.input, &mut it.filter.filter),
            Some(Command::Check(it)) => (first(&it.inputs), &mut it.input, &mut it.filter.filter),
            Some(Command::Records(it)) => (first(&it.inputs), &mut it.input, &mut it.filter),
            Some(Command::Show(it)) => {
                (first(&it.inputs_and_numbers), &mut it.input, &mut it.filter.filter)
            }
            Some(Command::Export(it)) => {
                (first(&it.inputs_and_numbers), &mut it.input, &mut it.filter.filter)
            }
            Some(_) => return,
        };
        let Some(name) = input.topic.name.as_deref().map(text_literal) else {
            return;
        };
        if first.is_some_and(|path| has_batches(path, &input.topic)) {
            return;
        }
        input.topic.name = None;
        if is_records {
            filter::require(filter, &format!("topic == {name}"))
        } else {
            filter::require(filter, &format!("{name} in topics"))
        }
    }

    /// Moves the version of an API that is given as `API:VERSION` to `--version`.
    pub(super) fn split_api_versions(&mut self) -> anyhow::Result<()> {
        let (api, version) = match &mut self.command {
            Some(Command::Decode(args)) => (&mut args.api, &mut args.version),
            Some(Command::Encode(args)) => (&mut args.api, &mut args.version),
            Some(Command::Export(args)) => (&mut args.api, &mut args.version),
            Some(Command::Diff(args)) => (&mut args.api, &mut args.version),
            _ => return Ok(()),
        };
        // The first argument of `encode` may be a file.
        if let Some(spec) = api.take_if(|spec| !Path::new(spec).exists()) {
            let (name, inline) = api_spec::split_version(&spec, *version)?;
            (*api, *version) = (Some(name.to_owned()), inline);
        }
        Ok(())
    }

    /// Names the first TUI argument that precedes a subcommand, where it would have no effect.
    pub(super) fn misplaced_argument(&self) -> Option<&'static str> {
        self.command.as_ref()?;
        if !self.inputs.is_empty() {
            Some("an input")
        } else if !self.input.port.is_empty() {
            Some("--port")
        } else if !self.input.auxiliary.keylog.is_empty() {
            Some("--keylog")
        } else if !self.input.auxiliary.topic_ids.is_empty() {
            Some("--topic-ids")
        } else if self.input.topic.name.is_some() {
            Some("--topic")
        } else if self.filter.filter.is_some() {
            Some("--filter, --since or --until")
        } else if self.window.window.is_some() {
            Some("--window")
        } else {
            self.follow.then_some("--follow").or(self.live.given())
        }
    }
}

fn first(inputs: &[impl AsRef<Path>]) -> Option<&Path> {
    inputs.first().map(AsRef::as_ref)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum ColorWhen {
    /// On a terminal, unless NO_COLOR is set
    Auto,
    Always,
    Never,
}

#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Print one line per exchange of a capture
    List(ListArgs),
    /// Print the annotated tree and the hex grid of exchanges
    Show(ShowArgs),
    /// Print one line per record of a capture or log segment
    Records(RecordsArgs),
    /// Count exchanges, or trace groups, transactions and incidents
    Stats(StatsArgs),
    /// Report what went wrong in a capture; status 1 on a warning or error
    Check(CheckArgs),
    /// Decode pasted hex or raw bytes
    Decode(DecodeArgs),
    /// Encode a request or response from JSON values
    Encode(EncodeArgs),
    /// Write HTML, Markdown, SVG, JSON, CSV, Parquet or a capture
    Export(ExportArgs),
    /// Print the documented layout of one version of an API
    Layout(LayoutArgs),
    /// Print a message definition, for all versions or for one
    Schema(SchemaArgs),
    /// Print a plausible request and response of an API
    Example(ExampleArgs),
    /// Compare two captures, two periods, two messages or two versions of an API
    Diff(DiffArgs),
    /// List all APIs with their versions
    Apis(ApisArgs),
    /// Explain an error code or a kind of finding
    Error(ErrorArgs),
    /// Generate the protocol reference as a static website
    Site(SiteArgs),
    /// Print a completion script for a shell
    Completions { shell: Shell },
    /// Print the manual page
    Man,
}
