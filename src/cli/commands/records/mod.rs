//! `records`: prints one row per record of a capture or of log segments.

mod live;
mod omissions;
mod select;
mod source;
mod writer;

use std::{path::Path, time::Duration};

use anyhow::{Context, anyhow};

use crate::analysis::history::infer_topic_names;
use crate::analysis::query::{
    ObservedValues, RecordDefaults, RecordFilter, RecordSort,
    shorthand::{KnownNames, Rows},
};
use crate::cli::{
    Outcome,
    args::{ExchangeOptions, RecordsArgs},
    commands::export::target::file_at,
    support::{
        capture_notes::{self, RelayNote},
        indexing::{self, InputMode},
        input_kind::{Sniffed, Traffic},
        live_input::{self, LiveInput},
        output::Output,
        paste_input, segment_input,
    },
};
use crate::message::tree::Secrecy;
use crate::output::render::Names;
use crate::platform::signals;
use crate::source::log_segment::{Logs, Recording};
use crate::source::session::Session;
use crate::text::paste::PastedRecords;
use crate::traffic::capture::InputFiles;
use select::{Selection, Totals};
use source::{CaptureSource, LogSource};
use writer::Writer;

/// A pipe that ends within this time is treated like a file.
const LIVE_THRESHOLD: Duration = Duration::from_millis(300);

/// `has_schemas` is whether the user supplied schemas for keys or values, and `definitions` is the
/// path given to `--schemas`.
pub(super) fn run(
    args: &RecordsArgs,
    has_schemas: bool,
    definitions: Option<&Path>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    live_input::scope(&args.live, output, |live, output| {
        write(args, has_schemas, definitions, live, output)
    })
}

fn write(
    args: &RecordsArgs,
    has_schemas: bool,
    definitions: Option<&Path>,
    live: &mut LiveInput<'_>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if args.delimiter.is_some() && !args.raw {
        return Err(anyhow!("--delimiter applies only to --raw"));
    }
    let filter = args.filter.as_deref().map(RecordFilter::parse).transpose();
    let filter = filter.context("--filter")?;
    for warning in filter.iter().flat_map(RecordFilter::warnings) {
        output.note(&format!("--filter: {warning}"));
        output.underline(warning);
    }
    let sort = args.rows.sort.as_deref().map(RecordSort::parse).transpose();
    let sort = sort.context("--sort")?;
    let selection = Selection {
        filter: filter.as_ref(),
        omits_control: args.raw,
        sort: sort.as_ref(),
        limit: args.rows.limit.unwrap_or(usize::MAX),
    };
    let input = open(args, output)?;
    let logs = match &input {
        RecordInput::Logs(logs) => Some(logs),
        _ => None,
    };
    let mut inputs = args.input.auxiliary.input_files(&args.inputs, definitions);
    let segments = logs.into_iter().flat_map(Logs::files);
    inputs.auxiliary.extend(segments.map(|file| file.path.clone()));
    match file_at(args.parquet.as_deref()) {
        Some(path) => {
            inputs.check_output(path)?;
            Recording::replaced_at(path, None)?;
        }
        None => inputs.check_stdout()?,
    }
    let secrecy = if args.show_secrets { Secrecy::Show } else { Secrecy::Hide };
    let defaults = RecordDefaults {
        is_table: is_table(args),
        has_fixed_columns: args.csv || args.parquet.is_some(),
        is_stored: logs.is_some(),
        has_schemas,
    };
    let mut writer = Writer::new(args, defaults, output)?;
    if let Some(table) = writer.table() {
        table.sorted = sort.as_ref().map(|sort| sort.member().to_owned());
    }
    let (mut totals, why_empty) = match input {
        RecordInput::Logs(logs) => {
            let options = args.exchange_options.without(&ExchangeOptions::ROWS);
            segment_input::accept(&logs, &options, output)?;
            let totals = writer.write_all(&LogSource::new(&logs, secrecy), selection, output)?;
            (totals, format!("no records in {}", logs.name))
        }
        input => write_capture(args, live, input, selection, secrecy, &mut writer, output)?,
    };
    writer.finish(output)?;
    totals.report(output);
    if totals.n_rows > 0 || args.rows.limit == Some(0) {
        return Ok(Outcome::Success);
    }
    output.report(&match totals.n_seen {
        0 => why_empty,
        _ if filter.is_none() => "there are only control records, which --raw omits".to_owned(),
        total => format!("no records match the filter ({total} total)"),
    });
    Ok(Outcome::Failure)
}

fn is_table(args: &RecordsArgs) -> bool {
    !(args.json || args.csv || args.raw || args.parquet.is_some())
}

/// Where the records are.
enum RecordInput {
    /// Log segments or pasted batches.
    Logs(Logs),
    /// A dump or pasted messages.
    Text(Box<Session>),
    /// Not opened until the options are checked, since that may start a capture program.
    Capture,
}

fn open(args: &RecordsArgs, output: &mut Output) -> anyhow::Result<RecordInput> {
    let topic = &args.input.topic;
    if let Some(logs) = segment_input::open_logs(&args.inputs, topic, output)? {
        return Ok(RecordInput::Logs(logs));
    }
    let traffic = match args.inputs.as_slice() {
        [path] if !args.follow && Sniffed::of(path) == Sniffed::Binary => {
            match paste_input::content(path) {
                // Opening a file that is too large for a paste reports what it is instead.
                Err(_) if path.is_file() => return Ok(RecordInput::Capture),
                content => Traffic::Paste(path, content?),
            }
        }
        paths => Traffic::read_with_hex(paths, args.follow)?,
    };
    let traffic = match traffic {
        Traffic::Capture(_) => return Ok(RecordInput::Capture),
        Traffic::Paste(path, text) => {
            match paste_input::records(&text, &paste_input::name(path), topic.name.as_deref())? {
                Some(PastedRecords::Batches(logs)) => return Ok(RecordInput::Logs(logs)),
                Some(PastedRecords::Messages(dump)) => Traffic::Dump(path, dump),
                None if path.is_file() => return Ok(RecordInput::Capture),
                None => Traffic::Paste(path, text),
            }
        }
        dump @ Traffic::Dump(..) => dump,
    };
    let session = indexing::open_traffic(traffic, &args.input, InputMode::default(), output)?;
    Ok(RecordInput::Text(Box::new(session)))
}

/// Writes the records of a capture. Also returns what to say if there are none.
fn write_capture(
    args: &RecordsArgs,
    live: &mut LiveInput<'_>,
    input: RecordInput,
    selection: Selection<'_>,
    secrecy: Secrecy,
    writer: &mut Writer,
    output: &mut Output,
) -> anyhow::Result<(Totals, String)> {
    if let Some(topic) = &args.input.topic.name {
        return Err(anyhow!(
            "--topic does not apply to these messages; use --filter 'topic == \"{topic}\"'"
        ));
    }
    // The last row to arrive may sort first, and a Parquet file is unreadable until it ends.
    let needs_end = args.rows.sort.is_some() || args.parquet.is_some();
    // As for `export`, unless the input has no end of its own.
    if args.parquet.is_some() && !args.follow && !args.live.has_source() {
        signals::keep_sigterm_fatal()?;
    }
    let reading =
        InputMode { follows: args.follow, window: args.window.for_rows().filter(|_| !needs_end) };
    let session = match (live.open(&args.input, reading.window, output)?, input) {
        (Some(session), _) => session,
        (None, RecordInput::Text(session)) => *session,
        (None, _) => {
            indexing::open_traffic(Traffic::Capture(&args.inputs), &args.input, reading, output)?
        }
    };
    // The file of `--write` exists only now.
    if let (Some(packets), Some(parquet)) = (&args.live.write, file_at(args.parquet.as_deref())) {
        let files = InputFiles { auxiliary: vec![packets.clone()], ..InputFiles::default() };
        files.check_output(parquet)?;
    }
    live.announce(output)?;
    let mut printed = None;
    let mut relay_note = RelayNote::new(args.filter.as_deref());
    if session.capture().is_live() {
        printed = indexing::run_in_background(&session, |done| match done.wait(LIVE_THRESHOLD) {
            true => Ok(None),
            false if needs_end => indexing::wait_for_end(&session, done).map(|()| None),
            false => {
                let resolved = resolve_word(args, &session, false)?;
                let selection =
                    Selection { filter: resolved.as_ref().or(selection.filter), ..selection };
                let printed = live::print_rows(
                    &session,
                    done,
                    selection,
                    secrecy,
                    writer,
                    &mut relay_note,
                    output,
                );
                session.stop();
                printed.map(Some)
            }
        })?;
    } else {
        indexing::run_to_end(&session);
    }
    if printed.is_none() && (is_table(args) || selection.filter.is_some()) {
        infer_topic_names(&session);
    }
    capture_notes::print(&session, output);
    let totals = match printed {
        Some(totals) => totals,
        None => {
            let resolved = resolve_word(args, &session, true)?;
            let selection =
                Selection { filter: resolved.as_ref().or(selection.filter), ..selection };
            let index = session.index();
            let source = CaptureSource::new(&session, &index, secrecy);
            if let Some(table) = writer.table() {
                table.set_names(|| Names::of_capture(&session, &index));
            }
            writer.write_all(&source, selection, output)?
        }
    };
    relay_note.poll(&session, output);
    let n_exchanges = session.index().len();
    let why_empty = match n_exchanges {
        0 => session.explain_no_exchanges(),
        n => format!("no exchange has records ({n} total)"),
    };
    Ok((totals, why_empty))
}

/// The filter for the names in the capture, if `--filter` is a bare word.
fn resolve_word(
    args: &RecordsArgs,
    session: &Session,
    has_ended: bool,
) -> anyhow::Result<Option<RecordFilter>> {
    let Some((text, shorthand)) = args.filter.as_ref().zip(args.shorthand.as_ref()) else {
        return Ok(None);
    };
    let known = if has_ended {
        KnownNames::All(&ObservedValues::for_word(session, &shorthand.word))
    } else {
        KnownNames::SoFar(&ObservedValues::of_index(session))
    };
    let text = shorthand.update(text, Rows::Records, known).context("--filter")?;
    Ok(Some(RecordFilter::parse(&text).context("--filter")?))
}
