//! The default command: opens the TUI, or prints the input if standard output is not a terminal.

use std::{
    ffi::OsString,
    io::{self, IsTerminal},
    ops::RangeInclusive,
    path::{Path, PathBuf},
    slice,
    sync::Arc,
};

use anyhow::anyhow;
use clap::Parser;

use super::{decode, list, segment, show};
use crate::analysis::model::escape_user_input;
use crate::analysis::query::conjunction;
use crate::cli::{
    Outcome,
    args::{
        Args, ColorWhen, Command, DecodeArgs, ExchangeOptions, ListArgs,
        exchange_numbers::{self, NumberPolicy},
    },
    conclude,
    support::{
        filter::parse_filter,
        input_kind::{Input, Sniffed},
        live_input,
        output::Output,
        segment_input,
        tui_input::{self, TuiInputs},
    },
};
use crate::output::render::Palette;
use crate::platform;
use crate::source::log_segment::{Logs, index::IndexFile};
use crate::tui::{
    self, Colours, Conclusion, Config, EmptySource, Ended, Exchanges, History, Launch,
    ListedContent, ListedInput, Opened,
};

/// Exchange numbers and ranges.
type Numbers = [RangeInclusive<usize>];

pub(super) fn run(args: &Args, output: &mut Output) -> anyhow::Result<Outcome> {
    let (inputs, numbers) = split_inputs(&args.inputs)?;
    if inputs.is_empty() && !args.live.has_source() {
        return browse_reference(args, output);
    }
    let is_redirected = !output.is_terminal();
    if is_redirected && !numbers.is_empty() {
        return print_exchanges(args, output);
    }
    let input = Input::detect(&inputs, &args.input, &ExchangeOptions::default(), output)?;
    match (input, inputs.as_slice()) {
        (Input::Index(..), _) if !numbers.is_empty() => print_exchanges(args, output),
        (Input::Index(path, file), _) => run_on_index(args, path, &file, output),
        (Input::Logs(logs), _) => run_on_logs(args, &inputs, logs, &numbers, output),
        (Input::Traffic, _) if is_redirected && args.filter.filter.is_some() => {
            list::run(&list_args(args, &inputs), output)
        }
        (Input::Traffic, [path]) if Sniffed::of(path).is_paste() => {
            run_on_paste(args, path, &numbers, output)
        }
        (Input::Traffic, _) => run_on_captures(args, &inputs, &numbers, output),
    }
}

/// Opens the TUI on the protocol reference.
fn browse_reference(args: &Args, output: &Output) -> anyhow::Result<Outcome> {
    if args.filter.filter.is_some() || !output.is_terminal() || !io::stdin().is_terminal() {
        return Err(anyhow!("expected a capture or a command; see kafscope --help"));
    }
    let launch = Launch { opens_reference: true, ..TuiInputs::new(args).launch(&[]) };
    browse(args, &EmptySource, launch, output)
}

fn run_on_index(
    args: &Args,
    path: &Path,
    file: &IndexFile,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if args.filter.filter.is_some() {
        return Err(anyhow!(
            "{} is an index file; --filter applies only to captures",
            path.display()
        ));
    }
    if output.is_terminal() {
        browse_file(args, path, tui_input::index_file(path, file), output)
    } else {
        decode::run(&DecodeArgs::for_input(path), output)
    }
}

fn run_on_logs(
    args: &Args,
    inputs: &[PathBuf],
    logs: Logs,
    numbers: &Numbers,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if args.filter.filter.is_some() {
        segment_input::reject_options(&logs, &ExchangeOptions::new(["filter"]))?;
    }
    if args.follow {
        output.note("--follow applies only to captures; segments are read to their current end");
    }
    if output.is_terminal() {
        return browse_input(args, TuiInputs::new(args).logs(logs), numbers, output);
    }
    logs.notes.iter().for_each(|note| output.note(note));
    segment::list(&list_args(args, inputs), &logs, output)
}

/// Opens a dump on its exchanges and any other paste on its messages. The commands print or reject
/// the rest, so standard input is left unread for them.
fn run_on_paste(
    args: &Args,
    path: &PathBuf,
    numbers: &Numbers,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let inputs = slice::from_ref(path);
    let can_browse = output.is_terminal() && path.as_os_str() != "-";
    if can_browse && let Some(input) = TuiInputs::new(args).dump(path, output)? {
        segment_input::reject_topic(&args.input.topic)?;
        parse_filter(&args.filter, output)?;
        return browse_input(args, input, numbers, output);
    }
    if !numbers.is_empty() {
        return print_exchanges(args, output);
    }
    if args.filter.filter.is_some() {
        return list::run(&list_args(args, inputs), output);
    }
    if can_browse && args.input.topic.name.is_none() {
        browse_file(args, path, tui_input::paste(path)?, output)
    } else {
        decode_file(args, path, output)
    }
}

fn decode_file(args: &Args, path: &Path, output: &mut Output) -> anyhow::Result<Outcome> {
    let decode = DecodeArgs { topic: args.input.topic.clone(), ..DecodeArgs::for_input(path) };
    decode::run(&decode, output)
}

/// Opens the TUI on the messages of a file. If it has none, `decode` says what it holds instead.
fn browse_file(
    args: &Args,
    path: &Path,
    opened: Opened,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let Opened::Messages { name, messages } = opened else {
        return decode_file(args, path, output);
    };
    let launch = Launch {
        pasted: messages,
        pasted_file: Some(escape_user_input(&name)),
        ..TuiInputs::new(args).launch(&[path.to_owned()])
    };
    browse(args, &EmptySource, launch, output)
}

fn run_on_captures(
    args: &Args,
    inputs: &[PathBuf],
    numbers: &Numbers,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    segment_input::reject_topic(&args.input.topic)?;
    if !output.is_terminal() {
        return list::run(&list_args(args, inputs), output);
    }
    parse_filter(&args.filter, output)?;
    live_input::scope(&args.live, output, |live, output| {
        let options = TuiInputs::new(args);
        let mut input = match live.open(&args.input, options.reading.window, output)? {
            Some(session) => options.session(session, &[]),
            None => options.captures(inputs, output)?,
        };
        input.launch.live = live.monitor();
        browse_input(args, input, numbers, output)
    })
}

/// Splits trailing exchange numbers from the inputs. A file whose name is a number is an input.
fn split_inputs(
    arguments: &[PathBuf],
) -> anyhow::Result<(Vec<PathBuf>, Vec<RangeInclusive<usize>>)> {
    let last_file = arguments.iter().rposition(|path| path.exists());
    let (files, rest) = arguments.split_at(last_file.map_or(arguments.len().min(1), |idx| idx + 1));
    let rest: Vec<OsString> = rest.iter().map(Into::into).collect();
    let (others, numbers) = exchange_numbers::split(&rest, NumberPolicy::Required)?;
    Ok(([files, &others].concat(), numbers))
}

fn list_args(args: &Args, inputs: &[PathBuf]) -> ListArgs {
    ListArgs {
        inputs: inputs.to_vec(),
        input: args.input.clone(),
        follow: args.follow,
        live: args.live.clone(),
        window: args.window,
        filter: args.filter.clone(),
        ..ListArgs::default()
    }
}

/// Runs `show` on the inputs and numbers.
fn print_exchanges(args: &Args, output: &mut Output) -> anyhow::Result<Outcome> {
    if args.follow {
        return Err(anyhow!("--follow with exchange numbers requires the TUI"));
    }
    let mut words: Vec<OsString> = vec!["kafscope".into(), "show".into()];
    words.push("--".into());
    words.extend(args.inputs.iter().map(Into::into));
    let Some(Command::Show(mut show)) = Args::try_parse_from(words)?.command else {
        return Err(anyhow!("expected the arguments of show"));
    };
    show.input = args.input.clone();
    show.filter = args.filter.clone();
    show::run(&show, output)
}

/// Runs the TUI while `input` is indexed in the background.
fn browse_input(
    args: &Args,
    mut input: ListedInput,
    numbers: &Numbers,
    output: &Output,
) -> anyhow::Result<Outcome> {
    (input.launch.filter, input.launch.exchange) = first_screen(args, numbers);
    input.launch.shorthand.clone_from(&args.filter.shorthand);
    if matches!(input.content, ListedContent::Logs(_)) && !input.launch.filter.is_empty() {
        return Err(anyhow!("the TUI opens one batch at a time; show prints several"));
    }
    input.while_indexing(|exchanges, launch| browse(args, exchanges, launch, output))
}

/// The filter and the exchange to start with: one number opens that exchange, and several become
/// part of the filter.
fn first_screen(args: &Args, numbers: &Numbers) -> (String, Option<usize>) {
    let filter = args.filter.filter.clone().unwrap_or_default();
    match numbers {
        [] => (filter, None),
        [only] if only.start() == only.end() => (filter, only.start().checked_sub(1)),
        ranges => {
            // CEL integers are signed.
            let bound = |n: &usize| i64::try_from(*n).unwrap_or(i64::MAX);
            let terms =
                ranges.iter().map(|range| match (bound(range.start()), bound(range.end())) {
                    (start, end) if start == end => format!("n == {start}"),
                    (start, end) => format!("n >= {start} && n <= {end}"),
                });
            let terms = terms.collect::<Vec<_>>().join(" || ");
            (conjunction(&filter, &format!("({terms})")), None)
        }
    }
}

fn browse(
    args: &Args,
    exchanges: &dyn Exchanges,
    launch: Launch,
    output: &Output,
) -> anyhow::Result<Outcome> {
    let launch = Launch {
        colours: colours(output),
        config: Config::load(),
        history_file: History::file(),
        opener: Some(TuiInputs::new(args).into_opener()),
        conclusion: Some(conclusion(output)),
        ..launch
    };
    if launch.colours == Colours::Wanted {
        // crossterm reads NO_COLOR itself, which would override `--color always`.
        crossterm::style::force_color_output(true);
    }
    let ended = platform::with_terminal_restore(|| tui::run(exchanges, &launch));
    Ok(outcome(ended?))
}

/// Gives a TUI that exits by itself the messages and the status that it would get by returning.
fn conclusion(output: &Output) -> Conclusion {
    let left_out = output.left_out.clone();
    Conclusion(Arc::new(move |ended| {
        let mut output = Output::new(ColorWhen::Never);
        output.left_out = left_out.clone();
        conclude(Ok(outcome(ended)), &mut output)
    }))
}

fn outcome(ended: Ended) -> Outcome {
    match ended {
        Ended::Quit => Outcome::Success,
        Ended::Signal(number) => Outcome::Signal(number),
    }
}

fn colours(output: &Output) -> Colours {
    match output.palette() {
        Palette::Ansi => Colours::Wanted,
        Palette::Plain => Colours::Unwanted,
    }
}
