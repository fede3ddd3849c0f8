//! `--keylog` and `--topic-ids`, shared by all commands that read captures.

use std::path::{Path, PathBuf};

use crate::protocol::value_format::Sources;
use crate::traffic::capture::InputFiles;

/// Auxiliary files for a capture: TLS secrets and topic names.
#[derive(Clone, Debug, Default, clap::Args)]
pub(in crate::cli) struct AuxiliaryArgs {
    /// Decrypt TLS with a key log in SSLKEYLOGFILE format; may be given several times; secrets
    /// embedded in a pcapng file are always used
    #[arg(long, value_name = "FILE")]
    pub keylog: Vec<PathBuf>,

    /// Resolve topic ids to names. Takes the saved output of kafka-topics.sh --describe, or a
    /// broker's log directory; may be given several times
    #[arg(long = "topic-ids", id = "topic-ids", value_name = "FILE-or-DIR")]
    pub topic_ids: Vec<PathBuf>,
}

impl AuxiliaryArgs {
    /// Every file that a command reads, given its captures and `--schemas`.
    pub(in crate::cli) fn input_files(
        &self,
        captures: &[PathBuf],
        schemas: Option<&Path>,
    ) -> InputFiles {
        let auxiliary = self.keylog.iter().chain(&self.topic_ids).cloned();
        let auxiliary = auxiliary.chain(Sources::current().paths());
        InputFiles {
            captures: captures.to_vec(),
            auxiliary: auxiliary.chain(schemas.map(Path::to_owned)).collect(),
        }
    }
}
