//! Arguments of `diff`.

use std::ffi::OsString;

use clap::ValueEnum;

use super::{
    api_spec::parse_version,
    auxiliary::AuxiliaryArgs,
    filter::{FilterArg, parse_time},
};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct DiffArgs {
    /// An API (or any definition) and two versions; two files of pasted or raw messages; two
    /// captures; a capture with --at; one capture and two exchange numbers; or two captures with one
    /// exchange number each
    #[arg(value_name = "API FROM TO | INPUT [N] INPUT [N]", required = true)]
    pub operands: Vec<OsString>,

    /// Compare the traffic of a capture before and after this time, in UTC, e.g. 10:00:30
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    #[arg(conflicts_with_all = ["request", "response"])]
    pub at: Option<String>,

    #[command(flatten)]
    pub filter: FilterArg,

    /// For captures, list every change, and every pair of messages that differ
    #[arg(long)]
    pub all: bool,

    /// Only requests
    #[arg(long, conflicts_with = "response")]
    pub request: bool,

    /// Only responses
    #[arg(long)]
    pub response: bool,

    /// API of pasted requests or responses, as for decode
    #[arg(long, value_name = "API")]
    pub api: Option<String>,

    /// API version of those requests or responses
    #[arg(long, value_name = "N", value_parser = parse_version, allow_negative_numbers = true)]
    pub version: Option<i16>,

    /// Decode pastes as a body or data structure, as decode does
    #[arg(long = "as", value_name = "NAME[:VERSION]")]
    pub structure: Option<String>,

    /// When comparing messages, ignore this field, given by name or full path
    #[arg(long, value_name = "FIELD", default_value = "correlation_id")]
    pub ignore: Vec<String>,

    /// When comparing versions or captures, print only one part
    #[arg(long, value_name = "PART")]
    pub only: Option<DiffPart>,

    #[command(flatten)]
    pub auxiliary: AuxiliaryArgs,

    /// Print one JSON object per difference
    #[arg(long)]
    pub json: bool,

    /// Do not truncate long values, or fit lines to the terminal
    #[arg(long)]
    pub wide: bool,

    /// Show SASL passwords, tokens and proofs instead of masking them
    #[arg(long)]
    pub show_secrets: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum DiffPart {
    /// Fields, header and encoding
    Fields,
    /// Notes on the versions in between
    Facts,
    /// The smallest message of each version, side by side
    Bytes,
    /// Of two captures: warnings, error codes, rates, latencies and clients
    Traffic,
    /// Of two captures: the differences between their messages
    Messages,
}
