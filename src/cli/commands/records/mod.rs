//! `records`: prints one row per record of a capture or of log segments.

mod live;
mod select;
mod source;
mod writer;

use std::{path::Path, time::Duration};

use anyhow::{Context, anyhow};

use crate::analysis::query::{RecordDefaults, RecordFilter, RecordSort};
use crate::cli::{
    Outcome,
    args::{ExchangeOptions, RecordsArgs},
    support::{
        capture_notes,
        dump_input::{self, TextRecords},
        indexing::{self, Reading},
        live_input::{self, LiveInput},
        output::Output,
        segment_input,
    },
};
use crate::message::tree::Secrecy;
use crate::platform::signals;
use crate::source::log_segment::{Logs, Recording};
use crate::source::session::Session;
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
    live_input::scope(&args.live, output, |input, output| {
        write(args, has_schemas, definitions, input, output)
    })
}

fn write(
    args: &RecordsArgs,
    has_schemas: bool,
    definitions: Option<&Path>,
    input: &mut LiveInput<'_>,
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
    let mut logs = segment_input::open_logs(&args.inputs, &args.input.topic, output)?;
    let mut session = None;
    if let ([path], None, false) = (args.inputs.as_slice(), &logs, args.follow) {
        match dump_input::open_records(path, &args.input, output)? {
            Some(TextRecords::Capture(opened)) => session = Some(*opened),
            Some(TextRecords::Logs(opened)) => logs = Some(opened),
            None => {}
        }
    }
    let mut inputs = args.input.auxiliary.input_files(&args.inputs, definitions);
    let segments = logs.iter().flat_map(Logs::files);
    inputs
        .auxiliary
        .extend(segments.map(|file| file.path.clone()));
    match &args.parquet {
        Some(path) => {
            inputs.check_output(path)?;
            Recording::replaced_at(path, None)?;
        }
        None => inputs.check_stdout()?,
    }
    let secrecy = match args.show_secrets {
        true => Secrecy::Show,
        false => Secrecy::Hide,
    };
    let defaults = RecordDefaults {
        is_table: !(args.json || args.csv || args.raw || args.parquet.is_some()),
        has_fixed_columns: args.csv || args.parquet.is_some(),
        is_stored: logs.is_some(),
        has_schemas,
    };
    let mut writer = Writer::new(args, defaults, output)?;
    let (totals, why_empty) = match &logs {
        Some(logs) => {
            let options = args.exchange_options.without(&ExchangeOptions::ROWS);
            segment_input::accept(logs, &options, output)?;
            let totals = writer.write_all(&LogSource::new(logs, secrecy), selection, output)?;
            (totals, format!("no records in {}", logs.name))
        }
        None => write_capture(
            args,
            input,
            session,
            selection,
            secrecy,
            &mut writer,
            output,
        )?,
    };
    writer.finish(output)?;
    totals.report_losses(output);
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

/// Writes the records of a capture. Also returns what to say if there are none.
fn write_capture(
    args: &RecordsArgs,
    input: &mut LiveInput<'_>,
    opened: Option<Session>,
    selection: Selection<'_>,
    secrecy: Secrecy,
    writer: &mut Writer,
    output: &mut Output,
) -> anyhow::Result<(Totals, String)> {
    if let Some(topic) = &args.input.topic.name {
        return Err(anyhow!(
            "--topic applies only to log segments; for a capture, use --filter 'topic == \"{topic}\"'"
        ));
    }
    // The last row to arrive may sort first, and a Parquet file is unreadable until it ends.
    let needs_end = args.rows.sort.is_some() || args.parquet.is_some();
    // As for `export`, unless the input has no end of its own.
    if args.parquet.is_some() && !args.follow && !args.live.has_source() {
        signals::keep_sigterm_fatal()?;
    }
    let reading = Reading {
        follows: args.follow,
        window: args.window.for_rows().filter(|_| !needs_end),
    };
    let session = match input.open(&args.input, reading.window, output)?.or(opened) {
        Some(session) => session,
        None => indexing::open_capture_or_dump(&args.inputs, &args.input, reading, output)?,
    };
    // The file of `--write` exists only now.
    if let (Some(packets), Some(parquet)) = (&args.live.write, &args.parquet) {
        let files = InputFiles {
            auxiliary: vec![packets.clone()],
            ..InputFiles::default()
        };
        files.check_output(parquet)?;
    }
    input.announce(output)?;
    let mut printed = None;
    if session.capture().is_live() {
        printed = indexing::run_in_background(&session, |done| match done.wait(LIVE_THRESHOLD) {
            true => Ok(None),
            false if needs_end => indexing::wait_for_end(&session, done).map(|()| None),
            false => {
                let printed = live::print_rows(&session, done, selection, secrecy, writer, output);
                session.stop();
                printed.map(Some)
            }
        })?;
    } else {
        indexing::run_to_end(&session);
    }
    capture_notes::print(&session, output);
    let totals = match printed {
        Some(totals) => totals,
        None => {
            let index = session.index();
            let source = CaptureSource::new(&session, &index, secrecy);
            writer.write_all(&source, selection, output)?
        }
    };
    let n_exchanges = session.index().len();
    let why_empty = match n_exchanges {
        0 => session.explain_no_exchanges(),
        n => format!("no exchange has records ({n} total)"),
    };
    Ok((totals, why_empty))
}
