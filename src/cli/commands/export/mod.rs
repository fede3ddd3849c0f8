//! `export`: writes the selected exchanges of a capture, or the messages of a paste, to a file or
//! to standard output.

mod batches;
mod contents;
mod document;
mod exchanges;
mod finding;
mod parquet;
mod paste;
mod pcap;
pub(super) mod target;
mod writer;

use std::path::{Path, PathBuf};

use anyhow::anyhow;

use crate::analysis::model::Truncation;
use crate::cli::{
    Outcome,
    args::{
        ExportArgs, ExportFormat,
        exchange_numbers::{self, NumberPolicy},
    },
    support::{
        index_input,
        input_kind::{self, Sniffed},
        output::Output,
        paste_input, segment_input,
    },
};
use crate::files::Access;
use crate::message::{redact::RedactionReport, tree::Secrecy};
use crate::platform::signals;
use crate::protocol::event::counted;
use crate::source::log_segment::{Logs, Recording};
use target::Target;

pub(super) fn run(
    args: &ExportArgs,
    schemas: Option<&Path>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    // The export of a pipe that was cut short must not pass for a complete one.
    signals::keep_sigterm_fatal()?;
    let (inputs, ranges) =
        exchange_numbers::split(&args.inputs_and_numbers, NumberPolicy::Optional)?;
    if args.finding.is_some() && !ranges.is_empty() {
        return Err(anyhow!("--finding cannot be used with exchange numbers"));
    }
    let logs = segment_input::open_logs(&inputs, &args.input.topic, output)?;
    let mut input_files = args.input.auxiliary.input_files(&inputs, schemas);
    input_files.auxiliary.extend(logs.iter().flat_map(Logs::paths));
    match args.file() {
        Some(path) => input_files.check_output(path)?,
        None => input_files.check_stdout()?,
    }
    let format = args.format()?;
    if format == ExportFormat::Pcap {
        pcap::check_flags(args, output)?;
    }
    if let Some(path) = args.file() {
        let new = (format == ExportFormat::Pcap).then_some(Recording::Capture);
        if Recording::replaced_at(path, new)?.is_some() && !args.force {
            target::confirm_replacing(path)?;
        }
    }
    let binary = match format {
        ExportFormat::Pcap => Some("pcap"),
        ExportFormat::Parquet => Some("Parquet"),
        _ => None,
    };
    if let Some(name) = binary.filter(|_| args.file().is_none() && output.is_terminal()) {
        return Err(anyhow!("refusing to write {name} output to a terminal; use --output FILE"));
    }
    let paste = match inputs.as_slice() {
        [path] if Sniffed::of(path).is_paste() => Some(path),
        _ => None,
    };
    // An entire uncompressed file is exported like any paste, as one tree.
    if let Some(logs) = logs.filter(|_| paste.is_none() || !ranges.is_empty()) {
        let flags = [
            ("--as", args.structure.is_some()),
            ("--api", args.api.is_some()),
            ("--version", args.version.is_some()),
        ];
        if let Some((flag, _)) = flags.iter().find(|(_, is_given)| *is_given) {
            return Err(anyhow!("{flag} applies only to one file of hex text or raw bytes"));
        }
        segment_input::accept(&logs, &args.exchange_options, output)?;
        return batches::run(args, &logs, &ranges, format, output);
    }
    let mut given = args.exchange_options.without(&["request", "response"]);
    given.has_numbers = !ranges.is_empty();
    // A dump is exported like any paste, unless the options call for its exchanges.
    let needs_exchanges = !given.is_empty() || binary.is_some() || format == ExportFormat::Csv;
    match inputs.as_slice() {
        [path]
            if (paste.is_some() || index_input::recognise(path).is_some())
                && !(needs_exchanges && input_kind::may_be_dump(path)) =>
        {
            if let Some(phrase) = given.applies_phrase() {
                return Err(anyhow!(
                    "{} is not a packet capture; {phrase} only to captures",
                    paste_input::name(path)
                ));
            }
            paste::run(args, path, format, output)
        }
        _ => {
            if args.structure.is_some() || args.api.is_some() || args.version.is_some() {
                return Err(anyhow!(
                    "--as, --api and --version apply only to hex text or raw bytes, not to \
                     captures"
                ));
            }
            segment_input::reject_topic(&args.input.topic)?;
            exchanges::run(args, &inputs, &ranges, format, output)
        }
    }
}

impl ExportArgs {
    /// The file to write; `None` for standard output.
    fn file(&self) -> Option<&Path> {
        target::file_at(self.output.as_deref())
    }

    /// The output format, from `--format` or else the extension of `--output`.
    fn format(&self) -> anyhow::Result<ExportFormat> {
        match (self.format, self.file()) {
            (Some(format), _) => Ok(format),
            (None, Some(path)) => ExportFormat::from_extension(path).ok_or_else(|| {
                anyhow!(
                    "{}: cannot infer the format from the file name; use --format",
                    path.display()
                )
            }),
            (None, None) => Err(anyhow!(
                "standard output has no file name to infer the format from; use --format"
            )),
        }
    }

    fn secrecy(&self) -> Secrecy {
        if self.show_secrets { Secrecy::Show } else { Secrecy::Hide }
    }

    fn truncation(&self) -> Truncation {
        if self.wide { Truncation::Wide } else { Truncation::Short }
    }

    fn target<'o>(&self, output: &'o mut Output) -> anyhow::Result<Target<'o>> {
        let has_packets = self.format()? == ExportFormat::Pcap && !self.redact;
        let access = if has_packets || self.show_secrets { Access::Private } else { Access::Usual };
        Ok(Target::new(self.file(), access, output)?)
    }

    /// Maximum number of exchanges or pasted messages to include in full.
    fn message_limit(&self, format: ExportFormat) -> usize {
        self.messages.map_or(
            match format {
                // More would take a web browser seconds to load, or make an issue unreadable.
                ExportFormat::Html => 200,
                ExportFormat::Markdown | ExportFormat::Svg => 20,
                ExportFormat::Json
                | ExportFormat::Csv
                | ExportFormat::Parquet
                | ExportFormat::Pcap => usize::MAX,
            },
            |limit| limit.0,
        )
    }
}

/// Prints what `--redact` removed and what remains.
fn print_redaction(report: &RedactionReport, output: &mut Output) {
    output.report(&format!("redaction removed {report}"));
    output.report(
        "not redacted: IP addresses and ports; host, topic, group, user and software names; \
         client and transactional ids; header keys; non-secret configs; errors; sizes, offsets and timestamps",
    );
    if report.n_unverified > 0 {
        output.report(&format!(
            "could not verify {}; if one is malformed, some of its data may remain",
            counted(report.n_unverified, "partly captured message")
        ));
    }
}

/// Names the inputs in an exported document. Directories are omitted because they may be private.
fn source_name(inputs: &[PathBuf]) -> String {
    let name = |path: &PathBuf| match path.file_name() {
        Some(name) if name != "-" => name.to_string_lossy().into_owned(),
        _ => "standard input".to_owned(),
    };
    match inputs {
        [one] => name(one),
        [first, others @ ..] => format!("{} and {} more", name(first), others.len()),
        [] => String::new(),
    }
}
