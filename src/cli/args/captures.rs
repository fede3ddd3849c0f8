//! Arguments of the commands that read captures.

use std::{ffi::OsString, path::PathBuf};

use super::{
    codec::DecodePart, exchange_options::ExchangeOptions, fail_on::FailOn, filter::FilterArg,
    input::InputArgs, rows::RowArgs,
};

#[derive(Debug, Default, clap::Args)]
pub(in crate::cli) struct ListArgs {
    #[command(flatten)]
    pub exchange_options: ExchangeOptions,

    /// Captures, log segments, an index file, or - for standard input. A directory or pattern stands
    /// for its files, and captures are merged by time. For a pipe, rows are printed as responses arrive.
    /// Compressed, piped and followed input is spooled to an unnamed file in TMPDIR (on Windows, TMP)
    #[arg(value_name = "INPUT", required_unless_present = "live")]
    pub inputs: Vec<PathBuf>,

    #[command(flatten)]
    pub input: InputArgs,

    /// Keep reading files as they grow, and pick up new files in a directory or pattern, until
    /// interrupted
    #[arg(long, conflicts_with = "live")]
    pub follow: bool,

    #[command(flatten)]
    pub live: super::live::LiveArgs,

    #[command(flatten)]
    pub window: super::live::WindowArg,

    /// Print one JSON object per exchange
    #[arg(long)]
    pub json: bool,

    #[command(flatten)]
    pub filter: FilterArg,

    /// Columns to show, e.g. n,api,latency; +NAME adds to the default columns, -NAME removes one
    ///
    /// With --json, the columns are the members of each object.
    ///
    /// Default columns: n, time (preceded by date if the rows of a complete capture span several
    /// days), conn (or connection), client, server, api, v (version), client_id, topics, bytes,
    /// latency (latency_ms), error (errors).
    ///
    /// Other columns: info (what was asked and answered), date, kind, key (api_key), correlation_id,
    /// status, topics_cut, records,
    /// request_size (request.size), response_size, packet, request_packet, response_packet,
    /// request_time, response_time, latency_last (to the last byte), throttle, latency_net
    /// (excluding throttle time), client_host, server_host, proxied_client, tls, tls_version
    /// (tls.version), tls_suite, broker (its node id), tcp_analysis, group, transactional_id,
    /// partitions, software, problems, request, response, type.
    ///
    /// Where the time went: wait is the sum of wait_sending, wait_network, wait_queue,
    /// wait_throttle, wait_intended, wait_broker, wait_unknown and wait_receiving; idle is
    /// the time since the connection's previous response.
    ///
    /// Any message field can be selected by path: body.Topics[].Name, request.body.TimeoutMs,
    /// response.body.ThrottleTimeMs. An array in the path selects all its elements; [0] selects
    /// one.
    #[arg(long, value_name = "LIST", allow_hyphen_values = true)]
    pub columns: Option<String>,

    #[command(flatten)]
    pub rows: RowArgs,

    /// Do not truncate text to the terminal width
    #[arg(long)]
    pub wide: bool,
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct CheckArgs {
    #[command(flatten)]
    pub exchange_options: ExchangeOptions,

    /// Captures, log segments, an index file, or - for standard input. A directory or pattern stands
    /// for its files, and captures are merged by time
    #[arg(value_name = "INPUT", required_unless_present = "live")]
    pub inputs: Vec<PathBuf>,

    #[command(flatten)]
    pub input: InputArgs,

    #[command(flatten)]
    pub live: super::live::LiveArgs,

    #[command(flatten)]
    pub filter: FilterArg,

    /// Report responses that took at least this many milliseconds to arrive in full
    #[arg(long, value_name = "MS", value_parser = parse_milliseconds)]
    pub slow: Option<f64>,

    /// Exit with status 1 on a finding of at least this severity
    #[arg(long, value_name = "SEVERITY", default_value = "warning")]
    pub fail_on: FailOn,

    /// Print each occurrence separately, and do not fold routine notes
    #[arg(long)]
    pub all: bool,

    /// Do not wrap lines to the terminal width
    #[arg(long)]
    pub wide: bool,

    /// Print one JSON object per finding
    #[arg(long)]
    pub json: bool,

    /// End the JSON with an object that says what was examined, as the text always does
    #[arg(long, requires = "json")]
    pub coverage: bool,
}

fn parse_milliseconds(text: &str) -> Result<f64, String> {
    match text.parse() {
        Ok(ms) if ms >= 0.0 => Ok(ms),
        _ => Err("expected a number of milliseconds, e.g. 500 or 0.5".to_owned()),
    }
}

/// The options of `show` that have no meaning for bytes.
const DECODING_OPTIONS: [&str; 7] =
    ["json", "tree", "only", "strict", "reading", "provenance", "connection"];

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ShowArgs {
    #[command(flatten)]
    pub exchange_options: ExchangeOptions,

    /// Captures, followed by exchange numbers from list or ranges such as 3-7; with --filter, omit
    /// the numbers to search all exchanges
    #[arg(value_name = "INPUT... N", required = true)]
    pub inputs_and_numbers: Vec<OsString>,

    #[command(flatten)]
    pub filter: FilterArg,

    #[command(flatten)]
    pub input: InputArgs,

    /// Only the request
    #[arg(long, conflicts_with = "response")]
    pub request: bool,

    /// Only the response
    #[arg(long)]
    pub response: bool,

    /// Print one JSON object per message
    #[arg(long)]
    pub json: bool,

    /// Write the exact bytes of each message, with its size prefix
    #[arg(long, conflicts_with = "hex", conflicts_with_all = DECODING_OPTIONS)]
    pub raw: bool,

    /// Print the exact bytes of each message as one line of hex, which decode and diff read
    #[arg(long, conflicts_with_all = DECODING_OPTIONS)]
    pub hex: bool,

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

    /// Show which packet carried each byte, the TCP segments around the message, and their comments
    #[arg(long)]
    pub provenance: bool,

    /// List the TCP segments of connection N instead of showing exchanges
    #[arg(
        long,
        value_name = "N",
        value_parser = clap::value_parser!(u32).range(1..),
        conflicts_with_all = ["request", "response", "tree", "only"],
        conflicts_with_all = ["filter", "since", "until"],
    )]
    pub connection: Option<u32>,

    /// Do not truncate values and explanations, or drop columns to fit the terminal
    #[arg(long)]
    pub wide: bool,

    /// Show SASL passwords, tokens and proofs instead of masking them
    #[arg(long)]
    pub show_secrets: bool,
}
