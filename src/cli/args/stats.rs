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

    /// Print where the time went instead: network, queueing, broker time and intended waits
    #[arg(long, group = "account", conflicts_with_all = NOT_WITH_ACCOUNTS)]
    pub waits: bool,

    /// Print the produced, fetched and committed offsets of each partition and group instead
    #[arg(long, group = "account", conflicts_with_all = NOT_WITH_ACCOUNTS)]
    pub offsets: bool,

    /// Print who writes to and reads each topic instead
    #[arg(long, group = "account", conflicts_with_all = NOT_WITH_ACCOUNTS)]
    pub topic_clients: bool,

    /// Print why each connection ended instead
    #[arg(long, group = "account", conflicts_with_all = NOT_WITH_ACCOUNTS)]
    pub endings: bool,

    /// Print what changed instead: brokers, leaders, topics and group members, in time order
    #[arg(long, group = "account", conflicts_with_all = NOT_WITH_ACCOUNTS)]
    pub timeline: bool,

    /// Sort the rows, largest first; -WHAT and WHAT:desc mean the same [default: exchanges]
    #[arg(long, value_name = "WHAT", allow_hyphen_values = true)]
    pub sort: Option<StatsSort>,

    /// Number of rows per table, or of events per timeline [default: 15 rows, all events]
    #[arg(long, visible_alias = "limit", value_name = "N", value_parser = RangedU64ValueParser::<usize>::new().range(1..))]
    pub top: Option<usize>,

    /// Print all rows, and do not fold rebalance loops
    #[arg(long, conflicts_with = "top")]
    pub all: bool,

    /// Do not truncate ids and name lists, and do not fit tables to the terminal width
    #[arg(long)]
    pub wide: bool,

    /// Maximum number of bars in the time chart [default: 20]
    #[arg(long, value_name = "N")]
    pub buckets: Option<usize>,

    /// Print one JSON object per row; includes all rows
    #[arg(long)]
    pub json: bool,
}

const NOT_WITH_ACCOUNTS: [&str; 5] = ["groups", "transactions", "by", "sort", "buckets"];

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
    /// Server address and the broker listening on it
    Server,
    /// Error code and API
    #[value(alias = "errors")]
    Error,
    /// Consumer, share or streams group that a request names
    Group,
    /// Transactional id that a request names
    #[value(name = "transactional_id", alias = "transactional-id")]
    TransactionalId,
    /// Time buckets, as a bar chart
    Time,
    /// Compression codec of batches; the only table for a log segment
    Codec,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum StatsSort {
    #[value(aliases = ["-exchanges", "exchanges:desc"])]
    Exchanges,
    /// Combined size of requests and responses
    #[value(aliases = ["-bytes", "bytes:desc"])]
    Bytes,
    /// 99th percentile latency, as the table shows it
    #[value(aliases = ["-latency", "latency:desc", "latency_ms", "-latency_ms", "latency_ms:desc"])]
    Latency,
    /// Errors, then unanswered requests
    #[value(aliases = ["-errors", "errors:desc", "error", "-error", "error:desc"])]
    Errors,
}
