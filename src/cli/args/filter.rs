//! `--filter`, `--since` and `--until`, shared by the commands that select exchanges.

use clap::{ArgMatches, Args, Command, FromArgMatches};

use crate::analysis::query::{
    ObservedValues, conjunction,
    shorthand::{KnownNames, Rows, Shorthand},
    time_operand,
};

/// The filter that the options amount to.
#[derive(Clone, Debug, Default)]
pub(in crate::cli) struct FilterArg {
    pub filter: Option<String>,
    /// The bare word of `--filter`, and the part of `filter` that stands for it until the capture has
    /// been read.
    pub shorthand: Option<Shorthand>,
}

#[derive(Debug, Args)]
struct FilterFlags {
    /// Only exchanges that match an expression, e.g. api == "Produce" && latency_ms > 100
    ///
    /// The language is CEL: "orders" in topics, errors.size() > 0, response == null,
    /// body.TimeoutMs > 1000, time > "10:00:30". Names are those of the columns and of the --json
    /// output. Message fields are under body, request.body and response.body. A bare name of an
    /// API, error, topic, group, transactional id or client id selects its exchanges, and so does
    /// the IP address of a client or server. In a name, * stands for any text, and ID@ADDRESS is the
    /// client on one host.
    #[arg(long, value_name = "EXPR")]
    filter: Option<String>,

    #[command(flatten)]
    period: PeriodArgs,
}

/// `--since` and `--until`, as operands of a filter.
#[derive(Debug, Args)]
pub(in crate::cli) struct PeriodArgs {
    /// Only from this time on, in UTC, e.g. 10:00:30, 2026-11-01 or 2026-11-01T10:00:30
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    since: Option<String>,

    /// Only before this time
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    until: Option<String>,
}

impl PeriodArgs {
    /// Adds the conditions on the timestamp `variable` to `filter`.
    pub(super) fn restrict(&self, mut filter: Option<String>, variable: &str) -> Option<String> {
        let bounds = [(">=", &self.since), ("<", &self.until)].into_iter();
        let conditions = bounds.filter_map(|(operator, time)| {
            Some(format!("{variable} {operator} {}", time.as_ref()?))
        });
        conditions.for_each(|condition| require(&mut filter, &condition));
        filter
    }
}

/// Adds `condition` to `filter`.
pub(super) fn require(filter: &mut Option<String>, condition: &str) {
    *filter = Some(conjunction(filter.as_deref().unwrap_or_default(), condition));
}

pub(super) fn parse_time(text: &str) -> Result<String, &'static str> {
    time_operand(text).ok_or("expected a time such as 10:00:30, 2026-11-01 or 2026-11-01T10:00:30")
}

impl FromArgMatches for FilterArg {
    fn from_arg_matches(matches: &ArgMatches) -> Result<FilterArg, clap::Error> {
        let FilterFlags { filter, period } = FilterFlags::from_arg_matches(matches)?;
        let known = KnownNames::SoFar(&ObservedValues::default());
        let shorthand =
            filter.as_ref().and_then(|word| Shorthand::expand(word, Rows::Exchanges, known));
        let filter = shorthand.as_ref().map(|it| it.filter.clone()).or(filter);
        Ok(FilterArg { filter: period.restrict(filter, "time"), shorthand })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = FilterArg::from_arg_matches(matches)?;
        Ok(())
    }
}

impl Args for FilterArg {
    fn augment_args(command: Command) -> Command {
        FilterFlags::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        FilterFlags::augment_args_for_update(command)
    }
}
