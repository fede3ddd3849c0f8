//! Decides what kind of input a command was given. Only regular files and directories are
//! inspected, so standard input and pipes are neither consumed nor waited for.

use std::path::{Path, PathBuf};

use super::{index_input, output::Output, segment_input};
use crate::cli::args::{ExchangeOptions, InputArgs};
use crate::source::log_segment::{Logs, index::IndexFile};

/// The inputs of a command.
pub(in crate::cli) enum Input<'p> {
    /// One index file or producer snapshot.
    Index(&'p Path, IndexFile),
    Logs(Logs),
    /// Anything else, not yet opened: captures, a text dump, a paste or a live capture.
    Traffic,
}

impl<'p> Input<'p> {
    /// Opens a broker's files. Fails if kinds are mixed, or if one of `options` is given for an
    /// index file.
    pub(in crate::cli) fn detect(
        paths: &'p [PathBuf],
        args: &InputArgs,
        options: &ExchangeOptions,
        output: &mut Output,
    ) -> anyhow::Result<Input<'p>> {
        if let Some((path, file)) = index_input::detect(paths, options)? {
            return Ok(Input::Index(path, file));
        }
        let logs = segment_input::open_logs(paths, &args.topic, output)?;
        Ok(logs.map_or(Input::Traffic, Input::Logs))
    }

    /// Like [`Input::detect`], and prints the notes about logs. Also fails if `--topic` is given for
    /// traffic, or if one of `options` that is not in `allowed_for_logs` is given for logs.
    pub(in crate::cli) fn resolve(
        paths: &'p [PathBuf],
        args: &InputArgs,
        options: &ExchangeOptions,
        allowed_for_logs: &[&str],
        output: &mut Output,
    ) -> anyhow::Result<Input<'p>> {
        let input = Input::detect(paths, args, options, output)?;
        match &input {
            Input::Index(..) => {}
            Input::Logs(logs) => {
                segment_input::accept(logs, &options.without(allowed_for_logs), output)?
            }
            Input::Traffic => segment_input::reject_topic(&args.topic)?,
        }
        Ok(input)
    }
}
