//! Arguments of `export`.

use std::{ffi::OsString, path::PathBuf, str::FromStr};

use clap::ValueEnum;

use super::{
    api_spec::parse_version, exchange_options::ExchangeOptions, filter::FilterArg,
    input::InputArgs, rows::RowArgs,
};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ExportArgs {
    #[command(flatten)]
    pub exchange_options: ExchangeOptions,

    /// Captures, followed by exchange numbers from list or ranges such as 3-7 (all exchanges if
    /// omitted); or a file of hex text or raw bytes, read as by decode. Use - for standard input
    #[arg(value_name = "INPUT... N", required = true)]
    pub inputs_and_numbers: Vec<OsString>,

    /// Output format [default: from the extension of --output]
    #[arg(long, value_name = "FORMAT", required_unless_present = "output")]
    pub format: Option<ExportFormat>,

    /// Write to a file, which appears only once it is complete. Use - for standard output
    #[arg(long, short, value_name = "FILE")]
    pub output: Option<PathBuf>,

    /// Replace an existing capture without a prompt. Required where no terminal can answer one
    #[arg(long, requires = "output")]
    pub force: bool,

    /// Export the finding that check marks (#N)
    ///
    /// A capture keeps as much traffic as check needs to report the finding again. Markdown has
    /// the finding and the field that proves it, and fits an issue unless --wide or --messages adds
    /// whole messages. The other formats have the exchanges that it cites.
    #[arg(
        long,
        value_name = "N",
        value_parser = parse_finding,
        allow_negative_numbers = true,
        conflicts_with_all = ["filter", "since", "until", "limit"]
    )]
    pub finding: Option<usize>,

    #[command(flatten)]
    pub filter: FilterArg,

    /// Columns to export, as in list; Parquet includes all columns by default
    #[arg(long, value_name = "LIST", allow_hyphen_values = true)]
    pub columns: Option<String>,

    #[command(flatten)]
    pub rows: RowArgs,

    /// Include the messages of at most N exchanges; the exchange list is not affected [default: 200
    /// for HTML, 20 for Markdown and SVG]
    #[arg(long, value_name = "N|all")]
    pub messages: Option<MessageLimit>,

    #[command(flatten)]
    pub input: InputArgs,

    /// Only requests; decodes hex text and raw bytes as requests
    #[arg(long, conflicts_with_all = ["response", "structure"])]
    pub request: bool,

    /// Only responses; decodes hex text and raw bytes as responses, which requires --api
    #[arg(long, conflicts_with = "structure")]
    pub response: bool,

    /// API of the requests or responses in hex text or raw bytes, by name or key
    #[arg(long, value_name = "API")]
    pub api: Option<String>,

    /// API version of those requests or responses
    #[arg(long, value_name = "N", value_parser = parse_version, allow_negative_numbers = true)]
    pub version: Option<i16>,

    /// Decode hex text or raw bytes as a body or data structure, as decode does
    #[arg(long = "as", value_name = "NAME[:VERSION]")]
    pub structure: Option<String>,

    /// Add the object tree to JSON
    #[arg(long)]
    pub tree: bool,

    /// Do not truncate or omit anything
    #[arg(long)]
    pub wide: bool,

    /// Do not mask passwords and tokens. For pcap, write the original packets, and embed the TLS
    /// keys of their connections (the output is then pcapng)
    #[arg(long)]
    pub show_secrets: bool,

    /// Overwrite record keys, values and header values, secrets and anything that could not be
    /// decoded. Names, addresses, timing, offsets and errors remain
    #[arg(long, conflicts_with = "show_secrets")]
    pub redact: bool,
}

fn parse_finding(text: &str) -> Result<usize, &'static str> {
    let number = text.parse().ok().filter(|&n| n > 0);
    number.ok_or("expected the position of a finding in the output of check, from 1")
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum ExportFormat {
    /// A self-contained web page
    Html,
    /// Text for an issue or a README
    Markdown,
    /// An image
    Svg,
    /// One line per exchange and per message
    Json,
    /// A table for spreadsheets, one row per exchange
    Csv,
    /// A table with native list and timestamp types, for DuckDB, pandas, Polars and similar tools
    Parquet,
    /// A capture of the exchanges' packets; pcapng if the file is named so, or their link types differ
    Pcap,
}

impl ExportFormat {
    /// The format conventionally used for the file's extension.
    pub(in crate::cli) fn from_extension(name: &std::path::Path) -> Option<ExportFormat> {
        let extension = name.extension()?.to_str()?.to_ascii_lowercase();
        Some(match extension.as_str() {
            "html" | "htm" => ExportFormat::Html,
            "md" | "markdown" => ExportFormat::Markdown,
            "svg" => ExportFormat::Svg,
            "json" | "jsonl" | "ndjson" => ExportFormat::Json,
            "csv" => ExportFormat::Csv,
            "parquet" => ExportFormat::Parquet,
            "pcap" | "pcapng" | "cap" => ExportFormat::Pcap,
            _ => return None,
        })
    }
}

/// The value of `--messages`; `all` is `usize::MAX`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) struct MessageLimit(pub usize);

impl FromStr for MessageLimit {
    type Err = String;

    fn from_str(text: &str) -> Result<MessageLimit, String> {
        match text {
            "all" => Ok(MessageLimit(usize::MAX)),
            text => {
                text.parse().map(MessageLimit).map_err(|_| "expected a number or `all`".to_owned())
            }
        }
    }
}
