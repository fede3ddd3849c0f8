//! The command-line interface. `args` defines and parses the arguments, `commands` has one module
//! per command, and `support` holds the input, output and indexing code that they share.
//!
//! Results go to standard output and errors to standard error, one line each. The exit status is 0
//! on success, 1 if nothing was found or a check failed, and 2 on an error.

mod args;
mod commands;
mod support;

use std::{
    ffi::OsString,
    io::{self, IsTerminal},
    process::ExitCode,
};

use anyhow::anyhow;
use clap::{FromArgMatches, error::ErrorKind::DisplayHelp};

use crate::analysis::query::QueryError;
use crate::files::ensure_temporary_directory;
use crate::platform;
use crate::protocol::schema::{Catalogue, load_release};
use crate::traffic::capture::StandardInput;
use args::{Args, usage_error, wildcards};
use support::{input_kind, output::Output, progress, value_schemas};

/// The result of a command that ran without an error. It determines the exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Success,
    /// Nothing was found, or a check failed.
    Failure,
    /// The program shut down cleanly on this signal.
    Signal(i32),
}

/// Runs the program with `args`, which include the program name.
pub fn run(args: impl IntoIterator<Item = OsString>) -> ExitCode {
    let words = match Vec::from_iter(args) {
        words if platform::SHELL_EXPANDS_WILDCARDS => words,
        words => wildcards::expand(args::command(), words),
    };
    platform::with_main_stack(|| run_words(&words))
}

fn run_words(words: &[OsString]) -> ExitCode {
    let mut args = match parse(words) {
        Ok(args) => args,
        Err(status) => return status,
    };
    let lacks_input = args.command.is_none() && args.inputs.is_empty() && !args.live.has_source();
    if lacks_input && has_piped_input() {
        args.inputs.push("-".into());
    }
    args.join_hex_arguments();
    args.restrict_records();
    platform::report_truncated_maps();
    ensure_temporary_directory();
    args.restrict_to_topic(input_kind::may_have_batches);
    let mut output = Output::new(args.color);
    let result = args
        .split_api_versions()
        .and_then(|()| apply_global_args(&args))
        .and_then(|()| commands::run(&args, &mut output));
    progress::end_status();
    ExitCode::from(conclude(result, &mut output))
}

/// Reports what a command has left unsaid, such as an incomplete input, and returns the exit status.
fn conclude(result: anyhow::Result<Outcome>, output: &mut Output) -> u8 {
    let result = result.and_then(|outcome| {
        output.outlive_reader();
        output.flush()?;
        if !matches!(outcome, Outcome::Signal(_)) {
            output.left_out.ensure_nothing()?;
        }
        Ok(outcome)
    });
    value_schemas::report_deferred_warnings(output);
    match result {
        Ok(Outcome::Success) => 0,
        Ok(Outcome::Failure) => 1,
        // The status that a shell reports for a process killed by the signal.
        Ok(Outcome::Signal(number)) => 128 + u8::try_from(number).unwrap_or(0),
        // A reader such as `head` has closed the pipe.
        Err(error) if is_closed_pipe(&error) => 0,
        Err(error) => {
            output.report(&format!("{error:#}"));
            if let Some(query_error) = error.chain().find_map(|e| e.downcast_ref::<QueryError>()) {
                output.underline(query_error);
            }
            2
        }
    }
}

/// Parses the command line. Prints help, the version or a usage error, and fails with the exit
/// status, if there is nothing to run.
fn parse(words: &[OsString]) -> Result<Args, ExitCode> {
    let matches = args::parser().try_get_matches_from(words);
    let parsed = match matches.and_then(|mut matches| Args::from_arg_matches_mut(&mut matches)) {
        Ok(args) if args.command.is_some() && args.misplaced_argument().is_none() => {
            return Ok(args);
        }
        Err(error) if !error.use_stderr() => {
            let page = args::main_help_page(words).filter(|_| error.kind() == DisplayHelp);
            let _ = page.map_or_else(|| error.print(), |mut page| page.print_help());
            return Err(ExitCode::SUCCESS);
        }
        parsed => parsed,
    };
    let mut root = args::command();
    root.build();
    // A misspelt command parses as an input.
    let message = match (usage_error::misspelt_command(&root, words), parsed) {
        (Some(message), _) => message,
        (None, Err(error)) => usage_error::describe(&root, words, &error),
        (None, Ok(args)) => return Ok(args),
    };
    Output::new(args::ColorWhen::Never).report(&message);
    Err(ExitCode::from(2))
}

/// Whether standard input is redirected, and not empty.
fn has_piped_input() -> bool {
    !io::stdin().is_terminal() && StandardInput::peek().is_ok_and(|start| !start.is_empty())
}

/// Rejects misplaced arguments and installs message definitions and the schemas of keys and values.
fn apply_global_args(args: &Args) -> anyhow::Result<()> {
    if let Some(argument) = args.misplaced_argument() {
        return Err(anyhow!("{argument} must come after the command"));
    }
    if let Some(path) = &args.schemas {
        Catalogue::with(load_release(path)?).install();
    }
    value_schemas::install(args)
}

fn is_closed_pipe(error: &anyhow::Error) -> bool {
    let of_json = || error.downcast_ref::<serde_json::Error>()?.io_error_kind();
    let kind = error.downcast_ref::<io::Error>().map(io::Error::kind).or_else(of_json);
    kind == Some(io::ErrorKind::BrokenPipe)
}
