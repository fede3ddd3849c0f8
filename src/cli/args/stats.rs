//! Arguments of `stats`.

use std::path::PathBuf;

use clap::{ValueEnum, builder::RangedU64ValueParser};

use super::{exchange_options::ExchangeOptions, filter::FilterArg, input::InputArgs};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct StatsArgs {
    #[command(flatten)]
    pub exchange_options: ExchangeOptions,

    /// Captures (files, directories or patterns), merged by time; log segments or their
    /// directories; or - for standard input
    #[arg(value_name = "INPUT", required_unless_present = "live")]
    pub inputs: Vec<PathBuf>,

    #[command(flatten)]
    pub input: InputArgs,

    #[command(flatten)]
    pub live: super::live::LiveArgs,

    #[command(flatten)]
    pub filter: FilterArg,

    /// Tables to print, separated by commas [default: api,client,topic,error,time]
    #[arg(long, value_name = "TABLES", value_delimiter = ',')]
    pub by: Option<Vec<StatsBy>>,

    /// Print groups and their timelines instead: rebalances, their causes and assignments
    #[arg(long, conflicts_with_all = ["by", "sort", "buckets"])]
    pub groups: bool,

    /// Print transactions and idempotent producer sequences instead
    #[arg(long, conflicts_with_all = ["groups", "by", "sort", "buckets"])]
    pub transactions: bool,

    /// Print a timeline of broker latency, group lag and cluster changes
    #[arg(long, conflicts_with_all = ["groups", "transactions", "by", "sort"])]
    pub timeline: bool,

    /// Sort the rows, largest first; -WHAT and WHAT:desc mean the same [default: exchanges;
    /// bytes for partitions in text]
    #[arg(long, value_name = "WHAT", allow_hyphen_values = true)]
    pub sort: Option<StatsSort>,

    /// Number of rows per table, or of events per timeline [default: 15 rows, all events]
    #[arg(long, visible_alias = "limit", value_name = "N", value_parser = RangedU64ValueParser::<usize>::new().range(1..))]
    pub top: Option<usize>,

    /// Print all rows, and do not fold rebalance loops or restarts
    #[arg(long, conflicts_with = "top")]
    pub all: bool,

    /// Do not truncate ids and name lists, and do not fit tables to the terminal width
    #[arg(long)]
    pub wide: bool,

    /// Maximum number of time buckets [default: 20; with --timeline, as many as fit, or 100 in JSON]
    #[arg(long, value_name = "N")]
    pub buckets: Option<usize>,

    /// Print one JSON object per row; includes all rows
    #[arg(long)]
    pub json: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum StatsBy {
    /// API and version
    Api,
    /// Client id and client software
    #[value(alias = "client_id")]
    Client,
    #[value(alias = "topics")]
    Topic,
    /// Topic partition, for APIs that operate on partitions
    Partition,
    #[value(alias = "conn")]
    Connection,
    /// Broker and the address on which it listens
    #[value(name = "broker", alias = "server")]
    Server,
    /// Client address, with its client ids
    #[value(alias = "hosts")]
    Host,
    /// Error code and API
    #[value(alias = "errors")]
    Error,
    /// Consumer, share or streams group that a request names
    Group,
    /// Transactional id that a request names
    #[value(name = "transactional_id", alias = "transactional-id")]
    TransactionalId,
    /// Time buckets, as a bar chart of what --sort names
    Time,
    /// Where the time went: network, queueing, broker time and intended waits
    Waits,
    /// Produced, fetched and committed offsets, and the lag of each group
    #[value(alias = "lag")]
    Offsets,
    /// Who writes to and reads each topic
    #[value(alias = "topic_clients")]
    TopicClients,
    /// Which clients use which API versions, and the Kafka releases that added and removed them
    #[value(alias = "versions")]
    Version,
    /// How each client is configured: acks, idempotence, isolation level, timeouts and limits
    Settings,
    /// Why each connection ended
    Endings,
    /// Batch sizes and compression ratio of each client and topic; the only table for a log segment
    Codec,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum StatsSort {
    #[value(aliases = ["-exchanges", "exchanges:desc"])]
    Exchanges,
    /// Combined size of requests and responses; for a topic or partition, of its records
    #[value(aliases = ["-bytes", "bytes:desc"])]
    Bytes,
    /// 99th percentile latency, as the table shows it
    #[value(aliases = ["-latency", "latency:desc", "latency_ms", "-latency_ms", "latency_ms:desc"])]
    Latency,
    /// Errors, then unanswered requests
    #[value(aliases = ["-errors", "errors:desc", "error", "-error", "error:desc"])]
    Errors,
}
