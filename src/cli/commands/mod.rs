//! One module per command. `segment` implements `list`, `show` and `stats` for log segments,
//! and `index_file` implements `list` and `show` for the files beside them.

mod apis;
mod browse;
mod check;
mod decode;
mod diff;
mod encode;
mod error;
mod example;
mod export;
mod index_file;
mod layout;
mod list;
mod man;
mod records;
mod schema;
mod segment;
mod shell;
mod show;
mod site;
mod stats;

use super::{
    Outcome,
    args::{Args, Command},
    support::{output::Output, progress},
};
use crate::analysis::model::RecordRow;

/// Runs the selected command.
pub(super) fn run(args: &Args, output: &mut Output) -> anyhow::Result<Outcome> {
    // The exit status of these is a verdict that scripts rely on.
    if let Some(Command::Check(_) | Command::Decode(_) | Command::Diff(_)) = args.command {
        output.outlive_reader();
    }
    if args.command.is_some() {
        progress::allow_status();
    }
    match &args.command {
        Some(Command::List(list)) => list::run(list, output),
        Some(Command::Show(show)) => show::run(show, output),
        Some(Command::Records(records)) => {
            let has_schemas = RecordRow::has_schemas();
            records::run(records, has_schemas, args.schemas.as_deref(), output)
        }
        Some(Command::Stats(stats)) => stats::run(stats, output),
        Some(Command::Check(check)) => check::run(check, output),
        Some(Command::Decode(decode)) => decode::run(decode, output),
        Some(Command::Encode(encode)) => encode::run(encode, output),
        Some(Command::Export(export)) => export::run(export, args.schemas.as_deref(), output),
        Some(Command::Layout(layout)) => layout::run(layout, output),
        Some(Command::Schema(schema)) => schema::run(schema, output),
        Some(Command::Example(example)) => example::run(example, output),
        Some(Command::Diff(diff)) => diff::run(diff, output),
        Some(Command::Apis(apis)) => apis::run(apis, output),
        Some(Command::Site(site)) => site::run(site, args.schemas.as_deref(), output),
        Some(Command::Error(error)) => error::run(error, output),
        Some(Command::Completions { shell }) => shell::completions(*shell, output),
        Some(Command::Man) => man::run(output),
        None => browse::run(args, output),
    }
}
