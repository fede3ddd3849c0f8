//! The default command: opens the TUI, or prints the input if standard output is not a terminal.

use std::{
    io::{self, IsTerminal},
    panic,
    path::PathBuf,
    thread,
};

use anyhow::{Context, anyhow};

use super::{decode, list, segment};
use crate::{
    annotate::Annotated,
    cli::{
        Outcome,
        args::{Args, DecodeArgs, ListArgs},
        support::{
            index_input,
            indexing::{self, ReadUntil},
            output::Output,
            paste_input, segment_input, sigbus,
        },
    },
    log_segment::{Logs, index::to_tree},
    model::escape_str,
    render::Palette,
    schema::Catalogue,
    tui::{
        self, Bookmarks, Colours, Config, DecodedMessage, EmptySource, Ended, Exchanges, History,
        SegmentSource, SessionSource, Setup, View, messages_in,
    },
};

pub(super) fn run(args: &Args, output: &mut Output) -> anyhow::Result<Outcome> {
    if args.inputs.is_empty() && output.is_terminal() && io::stdin().is_terminal() {
        let setup = Setup {
            view: Some(View::Apis),
            ..setup(output)
        };
        return Ok(outcome(browse(args, &EmptySource, &setup)?));
    }
    if args.inputs.is_empty() {
        return Err(anyhow!(
            "expected a capture or a command; see kafscope --help"
        ));
    }
    let list = ListArgs {
        inputs: args.inputs.clone(),
        port: args.port.clone(),
        follow: args.follow,
        auxiliary: args.auxiliary.clone(),
        topic: args.topic.clone(),
        ..ListArgs::default()
    };
    if let Some((input, file)) = index_input::detect(&args.inputs, &list.exchange_options)? {
        if !output.is_terminal() {
            return decode::run(&DecodeArgs::for_input(input), output);
        }
        let tree = to_tree(&file, None);
        let setup = Setup {
            pasted: vec![DecodedMessage::from_annotated(Annotated {
                tree,
                decoded: None,
            })],
            file: Some(escape_str(&input.display().to_string())),
            ..setup(output)
        };
        return Ok(outcome(browse(args, &EmptySource, &setup)?));
    }
    if let Some(logs) = segment_input::open_logs(&args.inputs, &args.topic)? {
        if args.follow {
            output
                .note("--follow applies only to captures; segments are read to their current end");
        }
        if output.is_terminal() {
            return browse_logs(args, &logs, output);
        }
        logs.notes.iter().for_each(|note| output.note(note));
        return segment::list(&list, &logs, output);
    }
    if let [input] = args.inputs.as_slice()
        && paste_input::is_paste(input)
    {
        // Standard input cannot be read again if `decode` has to take over.
        let can_browse = input.as_os_str() != "-" && args.topic.name.is_none();
        let messages = match output.is_terminal() && can_browse {
            true => messages_in(Catalogue::current(), &paste_input::content(input)?),
            false => None,
        };
        let Some(pasted) = messages else {
            let decode = DecodeArgs {
                topic: args.topic.clone(),
                ..DecodeArgs::for_input(input)
            };
            return decode::run(&decode, output);
        };
        let setup = Setup {
            pasted,
            file: Some(escape_str(&paste_input::name(input))),
            ..setup(output)
        };
        return Ok(outcome(browse(args, &EmptySource, &setup)?));
    }
    segment_input::reject_topic(&args.topic)?;
    if !output.is_terminal() {
        return list::run(&list, output);
    }
    browse_captures(args, output)
}

/// Runs the TUI while the captures are indexed in the background.
fn browse_captures(args: &Args, output: &Output) -> anyhow::Result<Outcome> {
    let session = indexing::open(
        &args.inputs,
        &args.port,
        &args.auxiliary,
        ReadUntil::from_follow_flag(args.follow),
    )?;
    let mut digest = session.summariser();
    let live = SessionSource::new(&session, Catalogue::current());
    let ended = thread::scope(|scope| {
        scope.spawn(|| {
            let indexing = panic::AssertUnwindSafe(|| session.run(&mut digest));
            if panic::catch_unwind(indexing).is_err() {
                live.fail();
            }
        });
        let setup = Setup {
            bookmarks: bookmarks(&args.inputs),
            ..setup(output)
        };
        let ended = browse(args, &live, &setup);
        session.stop();
        ended
    })?;
    Ok(outcome(ended))
}

/// Runs the TUI while the batches are indexed in the background.
fn browse_logs(args: &Args, logs: &Logs, output: &Output) -> anyhow::Result<Outcome> {
    let source = SegmentSource::new(logs);
    let files: Vec<PathBuf> = logs.paths().collect();
    let ended = thread::scope(|scope| {
        scope.spawn(|| {
            if panic::catch_unwind(panic::AssertUnwindSafe(|| source.run())).is_err() {
                source.fail();
            }
        });
        let ended = browse_files(args, &files, &source, &setup(output));
        source.stop();
        ended
    })?;
    Ok(outcome(ended))
}

fn browse(args: &Args, exchanges: &dyn Exchanges, setup: &Setup) -> anyhow::Result<Ended> {
    browse_files(args, &args.inputs, exchanges, setup)
}

/// Runs the TUI, which refuses to save over `inputs`.
fn browse_files(
    args: &Args,
    inputs: &[PathBuf],
    exchanges: &dyn Exchanges,
    setup: &Setup,
) -> anyhow::Result<Ended> {
    let input_files = args.auxiliary.input_files(inputs, args.schemas.as_deref());
    sigbus::with_terminal_restore(|| tui::run_protecting(exchanges, setup, input_files))
        .context(NEEDS_TERMINAL)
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
