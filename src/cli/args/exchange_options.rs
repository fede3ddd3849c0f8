//! Records which exchange-specific options were given, so that commands can reject them for log
//! segments and pastes.

use clap::{ArgMatches, Command, FromArgMatches, parser::ValueSource};

/// The clap ids of these options, in the order that error messages list them.
const OPTIONS: [&str; 21] = [
    "port",
    "keylog",
    "topic-ids",
    "follow",
    "finding",
    "filter",
    "since",
    "until",
    "columns",
    "sort",
    "limit",
    "request",
    "response",
    "provenance",
    "connection",
    "by",
    "groups",
    "transactions",
    "top",
    "buckets",
    "slow",
];

/// The exchange-specific options on the command line. This must be the first field of an arguments
/// struct, because clap removes each value from the matches as it fills the other fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::cli) struct ExchangeOptions {
    ids: Vec<&'static str>,
    /// Whether exchange numbers count as one of the options.
    pub has_numbers: bool,
}

impl ExchangeOptions {
    /// The options that `records` applies to log segments too.
    pub(in crate::cli) const ROWS: [&str; 6] =
        ["filter", "since", "until", "columns", "sort", "limit"];

    pub(in crate::cli) fn new(ids: impl IntoIterator<Item = &'static str>) -> ExchangeOptions {
        ExchangeOptions { ids: ids.into_iter().collect(), has_numbers: false }
    }

    pub(in crate::cli) fn without(&self, allowed: &[&str]) -> ExchangeOptions {
        let mut others = self.clone();
        others.ids.retain(|id| !allowed.contains(id));
        others
    }

    pub(in crate::cli) fn is_empty(&self) -> bool {
        self.ids.is_empty() && !self.has_numbers
    }

    /// The start of an error message: `--by applies`, `--port and --limit apply`. Returns `None` if
    /// there are no options.
    pub(in crate::cli) fn applies_phrase(&self) -> Option<String> {
        let numbers = self.has_numbers.then(|| "exchange numbers".to_owned());
        let flags = self.ids.iter().map(|id| format!("--{id}"));
        let names: Vec<String> = numbers.into_iter().chain(flags).collect();
        Some(match names.as_slice() {
            [] => return None,
            [only] if self.has_numbers => format!("{only} apply"),
            [only] => format!("{only} applies"),
            [others @ .., last] => format!("{} and {last} apply", others.join(", ")),
        })
    }
}

impl FromArgMatches for ExchangeOptions {
    fn from_arg_matches(matches: &ArgMatches) -> Result<ExchangeOptions, clap::Error> {
        let is_given = |name: &&str| {
            let mut known = matches.ids();
            known.any(|id| id == *name)
                && matches.value_source(name) == Some(ValueSource::CommandLine)
        };
        Ok(ExchangeOptions::new(OPTIONS.into_iter().filter(is_given)))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = ExchangeOptions::from_arg_matches(matches)?;
        Ok(())
    }
}

impl clap::Args for ExchangeOptions {
    fn augment_args(command: Command) -> Command {
        command
    }

    fn augment_args_for_update(command: Command) -> Command {
        command
    }
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, Parser};

    use super::*;
    use crate::cli::args::{self, Args};

    #[test]
    fn options_exist_and_are_recorded_when_given() {
        let commands = Args::command();
        for name in OPTIONS {
            let mut all = commands.get_subcommands();
            assert!(
                all.any(|command| command.get_arguments().any(|arg| arg.get_id() == name)),
                "{name}"
            );
        }
        let line = "kafscope list a.log --limit 3 --json --port 1 --filter true";
        let Some(args::Command::List(list)) = Args::parse_from(line.split(' ')).command else {
            panic!("expected the list command");
        };
        assert_eq!(list.exchange_options.ids, ["port", "filter", "limit"]);
        assert_eq!(list.rows.limit, Some(3));
        let line = "kafscope stats a.log --by api --groups";
        assert!(Args::try_parse_from(line.split(' ')).is_err());
    }
}
