//! Arguments of the protocol reference commands.

use std::path::PathBuf;

use clap::ValueEnum;

use super::api_spec::parse_version;

/// The version after an API's name, or as `--version`.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct VersionArg {
    /// Version of the API [default: the newest; for schema, all]
    #[arg(value_name = "VERSION", value_parser = parse_version)]
    operand: Option<i16>,

    #[arg(long, hide = true, value_name = "N", conflicts_with = "operand")]
    #[arg(value_parser = parse_version, allow_negative_numbers = true)]
    version: Option<i16>,
}

impl VersionArg {
    pub(in crate::cli) fn get(&self) -> Option<i16> {
        self.operand.or(self.version)
    }
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct LayoutArgs {
    /// API by name or key, or one side such as FetchResponse; a structure such as
    /// ConsumerProtocolAssignment; or RecordBatch or types, for their encodings
    #[arg(value_name = "API")]
    pub api: String,

    #[command(flatten)]
    pub version: VersionArg,

    /// Only the request
    #[arg(long, conflicts_with = "response")]
    pub request: bool,

    /// Only the response
    #[arg(long)]
    pub response: bool,

    /// Print only one part
    #[arg(long, value_name = "PART")]
    pub only: Option<LayoutPart>,

    /// Do not truncate values and explanations, or drop columns to fit the terminal
    #[arg(long)]
    pub wide: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum LayoutPart {
    Tree,
    Grid,
    /// The definition in Kafka's JSON format
    Schema,
    Hex,
    /// The wire diagram: header, structs, and the type and size of each field
    Wire,
    /// Fields and types in compact notation, with a matching example
    Notation,
    /// The API's purpose, callers and errors, and the rules of its response
    About,
    /// The changes in each version
    History,
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct SchemaArgs {
    /// API name or key, or the name of any definition, e.g. OffsetCommitKey
    #[arg(value_name = "NAME")]
    pub name: String,

    #[command(flatten)]
    pub version: VersionArg,

    /// Only the request
    #[arg(long, conflicts_with = "response")]
    pub request: bool,

    /// Only the response
    #[arg(long)]
    pub response: bool,

    /// Print the fields and types of one version in compact notation
    #[arg(long)]
    pub notation: bool,
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ExampleArgs {
    /// API by name or key
    #[arg(value_name = "API")]
    pub api: String,

    #[command(flatten)]
    pub version: VersionArg,

    /// Only the request
    #[arg(long, conflicts_with = "response")]
    pub request: bool,

    /// Only the response
    #[arg(long)]
    pub response: bool,

    /// Print one JSON object per message, in the format that decode writes and encode reads
    #[arg(long)]
    pub json: bool,

    /// Print only one part
    #[arg(long, value_name = "PART", conflicts_with = "json")]
    pub only: Option<ExamplePart>,

    /// Do not truncate values and explanations, or drop columns to fit the terminal
    #[arg(long)]
    pub wide: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum ExamplePart {
    /// The body as JSON, keyed by field name
    Value,
    Tree,
    Grid,
    Hex,
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ApisArgs {
    /// Only APIs whose name contains this text
    #[arg(value_name = "PART-OF-NAME")]
    pub name: Option<String>,

    /// Only APIs served by this listener type
    #[arg(long, value_name = "KIND")]
    pub listener: Option<Listener>,

    /// Only APIs with flexible versions
    #[arg(long, conflicts_with = "inflexible")]
    pub flexible: bool,

    /// Only APIs without flexible versions
    #[arg(long)]
    pub inflexible: bool,

    /// Only APIs with some or all versions removed in Kafka 4.0
    #[arg(long)]
    pub removed: bool,

    /// Add a one-sentence description of each API
    #[arg(long)]
    pub about: bool,

    /// Print one JSON object per API
    #[arg(long)]
    pub json: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum Listener {
    Broker,
    Controller,
    /// Brokers in ZooKeeper mode
    #[value(name = "zkBroker", alias = "zkbroker", alias = "zk-broker")]
    ZkBroker,
}

impl Listener {
    /// The name used in the `listeners` field of definitions.
    pub(in crate::cli) fn name(self) -> &'static str {
        match self {
            Listener::Broker => "broker",
            Listener::Controller => "controller",
            Listener::ZkBroker => "zkBroker",
        }
    }
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ErrorArgs {
    /// Error code or name, or kind of finding, e.g. 3, UNKNOWN_TOPIC_OR_PARTITION or poll-timeout
    #[arg(value_name = "CODE-OR-NAME", allow_negative_numbers = true)]
    pub code: String,

    /// Print a JSON object
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct SiteArgs {
    /// Output directory; must be new, empty or previously written by this command
    #[arg(value_name = "DIR")]
    pub dir: PathBuf,
}
