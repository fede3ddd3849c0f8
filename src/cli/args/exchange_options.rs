//! Records which exchange-specific options were given, so that commands can reject them for log
//! segments and pastes.

use clap::{ArgMatches, Command, FromArgMatches, parser::ValueSource};

/// The clap ids of these options, in the order that error messages list them.
const OPTIONS: [&str; 17] = [
    "port",
    "keylog",
    "topic-ids",
    "follow",
    "filter",
    "columns",
    "sort",
    "limit",
    "request",
    "response",
    "provenance",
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
pub(in crate::cli) struct ExchangeOptions(Vec<&'static str>);

impl ExchangeOptions {
    /// The given options as flags, except those in `allowed`.
    pub(in crate::cli) fn given(&self, allowed: &[&str]) -> Vec<String> {
        let names = self.0.iter().filter(|name| !allowed.contains(name));
        names.map(|name| format!("--{name}")).collect()
    }
}

/// Formats arguments as the start of an error message: `--by applies`, `--port and --limit apply`.
/// Returns `None` if there are none.
pub(in crate::cli) fn applies_phrase(given: &[String]) -> Option<String> {
    Some(match given {
        [] => return None,
        [only] if only.starts_with("--") => format!("{only} applies"),
        // The only argument that is not a flag is "exchange numbers".
        [only] => format!("{only} apply"),
        [others @ .., last] => format!("{} and {last} apply", others.join(", ")),
    })
}

impl FromArgMatches for ExchangeOptions {
    fn from_arg_matches(matches: &ArgMatches) -> Result<ExchangeOptions, clap::Error> {
        let is_given = |name: &&str| {
            let mut known = matches.ids();
            known.any(|id| id == *name)
                && matches.value_source(name) == Some(ValueSource::CommandLine)
        };
        Ok(ExchangeOptions(
            OPTIONS.into_iter().filter(is_given).collect(),
        ))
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
        let given = ["--port", "--filter", "--limit"];
        assert_eq!(list.exchange_options.given(&[]), given);
        assert_eq!(list.rows.limit, Some(3));
        let line = "kafscope stats a.log --by api --groups";
        assert!(Args::try_parse_from(line.split(' ')).is_err());
    }
}
