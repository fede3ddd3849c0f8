//! The default command: opens the TUI, or prints the input if standard output is not a terminal.

use std::{
    ffi::OsString,
    io::{self, IsTerminal},
    ops::RangeInclusive,
    panic,
    path::{Path, PathBuf},
    slice,
    sync::mpsc::{self, RecvTimeoutError},
    thread,
    time::Duration,
};

use anyhow::{Context, anyhow};
use clap::Parser;

use super::{decode, list, segment, show};
use crate::analysis::model::escape_user_input;
use crate::analysis::query::conjunction;
use crate::cli::{
    Outcome,
    args::{
        Args, Command, DecodeArgs, ExchangeOptions, FilterArg, ListArgs,
        exchange_numbers::{self, NumberPolicy},
    },
    support::{
        filter::parse_filter,
        indexing::{self, Reading},
        input_kind::{Input, Sniffed, Traffic},
        live_input,
        output::Output,
        paste_input, segment_input,
    },
};
use crate::message::annotate::Annotated;
use crate::output::render::Palette;
use crate::platform;
use crate::protocol::schema::Catalogue;
use crate::source::log_segment::{
    Logs,
    index::{IndexFile, to_tree},
};
use crate::source::session::Session;
use crate::text::paste::DumpCapture;
use crate::tui::{
    self, Bookmarks, Colours, Config, DecodedMessage, EmptySource, Ended, Exchanges, History,
    Launch, SegmentSource, SessionSource, Setup, View, messages_in,
};

/// A pipe that ends within this time is treated like a file.
const LIVE_THRESHOLD: Duration = Duration::from_millis(300);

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
        (Input::Logs(logs), _) => run_on_logs(args, &inputs, &logs, &numbers, output),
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
    let setup = Setup { view: Some(View::Apis), ..setup(output) };
    browse(&EmptySource, &setup, &launch(args, &[], &[]))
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
    if !output.is_terminal() {
        return decode::run(&DecodeArgs::for_input(path), output);
    }
    let message =
        DecodedMessage::from_annotated(Annotated { tree: to_tree(file, None), decoded: None });
    browse_messages(args, path, vec![message], output)
}

fn run_on_logs(
    args: &Args,
    inputs: &[PathBuf],
    logs: &Logs,
    numbers: &Numbers,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if args.filter.filter.is_some() {
        segment_input::reject_options(logs, &ExchangeOptions::new(["filter"]))?;
    }
    if args.follow {
        output.note("--follow applies only to captures; segments are read to their current end");
    }
    if output.is_terminal() {
        return browse_logs(args, logs, numbers, output);
    }
    logs.notes.iter().for_each(|note| output.note(note));
    segment::list(&list_args(args, inputs), logs, output)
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
    if can_browse
        && let Traffic::Dump(_, dump) = Traffic::read(inputs, false)?
        && let Some(outcome) = browse_dump(args, path, dump, numbers, output)?
    {
        return Ok(outcome);
    }
    if !numbers.is_empty() {
        return print_exchanges(args, output);
    }
    if args.filter.filter.is_some() {
        return list::run(&list_args(args, inputs), output);
    }
    if can_browse
        && args.input.topic.name.is_none()
        && let Some(messages) = messages_in(Catalogue::current(), &paste_input::content(path)?)
    {
        return browse_messages(args, path, messages, output);
    }
    let decode = DecodeArgs { topic: args.input.topic.clone(), ..DecodeArgs::for_input(path) };
    decode::run(&decode, output)
}

/// Returns `None` if the dump has no exchanges.
fn browse_dump(
    args: &Args,
    path: &Path,
    dump: DumpCapture,
    numbers: &Numbers,
    output: &mut Output,
) -> anyhow::Result<Option<Outcome>> {
    let session = indexing::open_bytes(path, dump.bytes, &args.input, output)?;
    indexing::run_to_end(&session);
    if session.index().is_empty() {
        return Ok(None);
    }
    segment_input::reject_topic(&args.input.topic)?;
    parse_filter(&args.filter, output)?;
    let inputs = [path.to_owned()];
    let launch = Launch {
        title: Some(escape_user_input(&paste_input::name(path))),
        notes: dump.notes,
        ..launch(args, &inputs, numbers)
    };
    let setup = Setup { bookmarks: bookmarks(&inputs), ..setup(output) };
    let source = SessionSource::new(&session, Catalogue::current());
    browse(&source, &setup, &launch).map(Some)
}

fn browse_messages(
    args: &Args,
    path: &Path,
    messages: Vec<DecodedMessage>,
    output: &Output,
) -> anyhow::Result<Outcome> {
    let setup = Setup {
        pasted: messages,
        file: Some(escape_user_input(&paste_input::name(path))),
        ..setup(output)
    };
    browse(&EmptySource, &setup, &launch(args, &[path.to_owned()], &[]))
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
        let reading = Reading { follows: args.follow, window: args.window.for_screen() };
        let session = match live.open(&args.input, reading.window, output)? {
            Some(session) => session,
            None => indexing::open_capture_or_dump(inputs, &args.input, reading, output)?,
        };
        session.release_always();
        let launch = Launch {
            is_volatile: session.capture().is_live() && is_volatile(args, inputs),
            live: live.monitor(),
            ..launch(args, inputs, numbers)
        };
        let setup = Setup { bookmarks: bookmarks(inputs), ..setup(output) };
        browse_session(&session, &setup, launch)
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
        filter: FilterArg { filter: args.filter.filter.clone() },
        ..ListArgs::default()
    }
}

/// Runs `show` on the inputs and numbers.
fn print_exchanges(args: &Args, output: &mut Output) -> anyhow::Result<Outcome> {
    if args.follow {
        return Err(anyhow!("--follow with exchange numbers requires the TUI"));
    }
    let mut words: Vec<OsString> = vec!["kafscope".into(), "show".into()];
    words.extend(args.filter.filter.iter().map(|it| format!("--filter={it}").into()));
    words.push("--".into());
    words.extend(args.inputs.iter().map(Into::into));
    let Some(Command::Show(mut show)) = Args::try_parse_from(words)?.command else {
        return Err(anyhow!("expected the arguments of show"));
    };
    show.input = args.input.clone();
    show::run(&show, output)
}

/// The first screen: one number opens that exchange, and several become part of the filter.
fn launch(args: &Args, inputs: &[PathBuf], numbers: &Numbers) -> Launch {
    let mut input_files = args.input.auxiliary.input_files(inputs, args.schemas.as_deref());
    input_files.auxiliary.extend(args.live.write.clone());
    let filter = args.filter.filter.clone().unwrap_or_default();
    let (filter, exchange) = match numbers {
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
    };
    Launch { input_files, filter, exchange, ..Launch::default() }
}

/// Whether some of the traffic is in no file.
fn is_volatile(args: &Args, inputs: &[PathBuf]) -> bool {
    let is_pipe = |input: &PathBuf| match input.as_os_str() == "-" {
        true => !platform::duplicate(io::stdin()).is_ok_and(|it| platform::is_regular_file(&it)),
        false => input.metadata().is_ok_and(|it| !it.is_file() && !it.is_dir()),
    };
    args.live.has_source() && args.live.write.is_none() || inputs.iter().any(is_pipe)
}

/// Runs the TUI while the captures are indexed in the background.
fn browse_session(session: &Session, setup: &Setup, mut launch: Launch) -> anyhow::Result<Outcome> {
    let mut digest = session.summariser();
    let source = SessionSource::new(session, Catalogue::current());
    let (sender, finished) = mpsc::channel::<()>();
    thread::scope(|scope| {
        scope.spawn(|| {
            platform::lower_priority();
            let indexing = panic::AssertUnwindSafe(|| session.run(&mut digest));
            if panic::catch_unwind(indexing).is_err() {
                source.fail();
            }
            drop(sender);
        });
        let stays_open = || finished.recv_timeout(LIVE_THRESHOLD) == Err(RecvTimeoutError::Timeout);
        launch.follows = launch.exchange.is_none()
            && session.capture().is_live()
            && (launch.live.is_some() || stays_open());
        // After a panic too, or the scope would wait for live input to end.
        let _stop = StopOnDrop(session);
        browse(&source, setup, &launch)
    })
}

struct StopOnDrop<'s>(&'s Session);

impl Drop for StopOnDrop<'_> {
    fn drop(&mut self) {
        self.0.stop();
    }
}

/// Runs the TUI while the batches are indexed in the background.
fn browse_logs(
    args: &Args,
    logs: &Logs,
    numbers: &Numbers,
    output: &Output,
) -> anyhow::Result<Outcome> {
    let source = SegmentSource::new(logs);
    let files: Vec<PathBuf> = logs.paths().collect();
    let launch = launch(args, &files, numbers);
    if !launch.filter.is_empty() {
        return Err(anyhow!("the TUI opens one batch at a time; show prints several"));
    }
    thread::scope(|scope| {
        scope.spawn(|| {
            platform::lower_priority();
            if panic::catch_unwind(panic::AssertUnwindSafe(|| source.run())).is_err() {
                source.fail();
            }
        });
        let outcome = browse(&source, &setup(output), &launch);
        source.stop();
        outcome
    })
}

fn browse(exchanges: &dyn Exchanges, setup: &Setup, launch: &Launch) -> anyhow::Result<Outcome> {
    let ended = platform::with_terminal_restore(|| tui::run_with(exchanges, setup, launch));
    ended.map(outcome).context(NEEDS_TERMINAL)
}

/// The TUI settings common to all kinds of input.
fn setup(output: &Output) -> Setup {
    Setup {
        colours: colours(output),
        config: Config::load(),
        bookmarks: None,
        memory: History::file(),
        view: None,
        pasted: Vec::new(),
        file: None,
    }
}

const NEEDS_TERMINAL: &str = "the TUI requires a terminal";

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

/// The bookmarks file of a single capture file. Multiple inputs and pipes have none.
fn bookmarks(inputs: &[PathBuf]) -> Option<PathBuf> {
    match inputs {
        [input] if input.is_file() => Some(Bookmarks::file(input)),
        _ => None,
    }
}
