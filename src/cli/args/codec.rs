//! Arguments of `decode` and `encode`.

use std::path::{Path, PathBuf};

use clap::ValueEnum;

use super::{api_spec::parse_version, fail_on::FailOn, hex_argument, topic::TopicArg};
use crate::output::render::Parts;

#[derive(Debug, Default, clap::Args)]
pub(in crate::cli) struct DecodeArgs {
    /// File with hex text or raw bytes, - for standard input, or the hex digits themselves
    #[arg(value_name = "INPUT", default_value = "-")]
    pub input: PathBuf,

    /// The rest of hex digits that contain spaces
    #[arg(value_name = "HEX", hide = true)]
    pub more_hex: Vec<PathBuf>,

    /// Decode the bytes as requests
    ///
    /// With --api and --version, as that request whatever its header says, or as its body.
    #[arg(long, conflicts_with_all = ["response", "structure"])]
    pub request: bool,

    /// Decode the bytes as responses; requires --api
    #[arg(long, requires = "api", conflicts_with = "structure")]
    pub response: bool,

    /// API of the requests or responses, by name or key
    #[arg(long, value_name = "API")]
    pub api: Option<String>,

    /// API version of the requests or responses
    #[arg(long, value_name = "N", value_parser = parse_version, allow_negative_numbers = true)]
    pub version: Option<i16>,

    /// Decode a body or data structure without a header, e.g. DeleteTopicsRequest:6
    ///
    /// If the version is omitted, it is read from the prefix of stored structures. Also accepts
    /// RecordBatch, MessageSet, Record, SaslToken, MetadataRecord, RemoteLogMetadataRecord,
    /// ControlRecordKey, MetricsData, CompressedBlock, SchemaRegistryValue, RecordValue,
    /// OffsetIndex, TimeIndex, TransactionIndex and ProducerSnapshot
    #[arg(long = "as", value_name = "NAME[:VERSION]")]
    pub structure: Option<String>,

    #[command(flatten)]
    pub topic: TopicArg,

    /// Print the repaired bytes as hex, and what changed to standard error
    ///
    /// Each message is one line. A valid message is printed as it is. One with no known repair is
    /// left out, and the exit status is 1. So is a guess, unless --reading chooses it.
    #[arg(long, conflicts_with_all = ["json", "only", "fail_on"])]
    pub repair: bool,

    /// Print one JSON object per message
    #[arg(long)]
    pub json: bool,

    /// Add the object tree to the JSON
    #[arg(long, requires = "json")]
    pub tree: bool,

    /// Print only one part
    #[arg(long, value_name = "PART", conflicts_with = "json")]
    pub only: Option<DecodePart>,

    /// Show a malformed message as a receiver reads it, not as its diagnosis does
    #[arg(long, conflicts_with = "json")]
    pub strict: bool,

    /// If a malformed message has several possible diagnoses, use number N. A certain diagnosis is
    /// number 1
    #[arg(long, value_name = "N", conflicts_with = "strict")]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=4))]
    pub reading: Option<u8>,

    /// Do not truncate values and explanations, or drop columns to fit the terminal
    #[arg(long)]
    pub wide: bool,

    /// Show SASL passwords, tokens and proofs instead of masking them
    #[arg(long)]
    pub show_secrets: bool,

    /// Exit with status 1 on a problem of at least this severity [default: never]
    ///
    /// Bytes that could not be decoded at all also count.
    #[arg(long, value_name = "SEVERITY")]
    pub fail_on: Option<FailOn>,
}

impl DecodeArgs {
    /// Moves `more_hex` into `input` if together they are hex.
    pub(super) fn join_hex_arguments(&mut self) {
        self.more_hex.insert(0, self.input.clone());
        hex_argument::join(&mut self.more_hex);
        self.input = self.more_hex.remove(0);
    }

    /// The arguments of `decode INPUT` without any flags.
    pub(in crate::cli) fn for_input(input: &Path) -> DecodeArgs {
        DecodeArgs { input: input.to_owned(), ..DecodeArgs::default() }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum DecodePart {
    Tree,
    Grid,
}

impl From<Option<DecodePart>> for Parts {
    fn from(only: Option<DecodePart>) -> Parts {
        match only {
            None => Parts::All,
            Some(DecodePart::Tree) => Parts::Tree,
            Some(DecodePart::Grid) => Parts::Grid,
        }
    }
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct EncodeArgs {
    /// API name or key; optional if the input is the output of decode --json
    #[arg(value_name = "API")]
    pub api: Option<String>,

    /// File with the values as JSON, or - for standard input [default: -]
    #[arg(value_name = "VALUES")]
    pub values: Option<PathBuf>,

    /// API version [default: from the input, otherwise the newest]
    #[arg(long, value_name = "N", value_parser = parse_version, allow_negative_numbers = true)]
    pub version: Option<i16>,

    /// Encode a request (the default)
    #[arg(long, conflicts_with_all = ["response", "structure"])]
    pub request: bool,

    /// Encode a response
    #[arg(long, conflicts_with = "structure")]
    pub response: bool,

    /// Encode a body or data structure without a header, e.g. DeleteTopicsRequest:6
    ///
    /// If the version is omitted, stored structures such as OffsetCommitKey get their int16 prefix.
    /// Also accepts RecordBatch
    #[arg(long = "as", value_name = "NAME[:VERSION]", conflicts_with = "version")]
    pub structure: Option<String>,

    /// Write only the body, without size and header
    #[arg(long)]
    pub body: bool,

    /// Print hex digits instead of raw bytes (implied if standard output is a terminal)
    #[arg(long)]
    pub hex: bool,

    /// Correlation id for the header [default: from the input, otherwise 0]
    #[arg(long, value_name = "N", allow_negative_numbers = true)]
    pub correlation_id: Option<i32>,

    /// Client id for the request header [default: from the input, otherwise null]
    #[arg(long, value_name = "TEXT")]
    pub client_id: Option<String>,
}
