//! `--filter`, shared by the commands that select exchanges.

/// The `--filter` option.
#[derive(Debug, Default, clap::Args)]
pub(in crate::cli) struct FilterArg {
    /// Only exchanges that match an expression, e.g. api == "Produce" && latency_ms > 100
    ///
    /// The language is CEL: "orders" in topics, errors.size() > 0, response == null,
    /// body.TimeoutMs > 1000, time > timestamp("2026-11-01T10:00:00Z"). Names are those of the
    /// columns and of the --json output. Message fields are under body, request.body and response.body.
    #[arg(long, value_name = "EXPR")]
    pub filter: Option<String>,
}
