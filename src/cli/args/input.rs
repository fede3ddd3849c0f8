//! The options that say how to read the inputs, shared by the commands that open captures and logs.

use super::{auxiliary::AuxiliaryArgs, topic::TopicArg};

/// `--port`, `--keylog`, `--topic-ids` and `--topic`.
#[derive(Clone, Debug, Default, clap::Args)]
pub(in crate::cli) struct InputArgs {
    /// Only consider servers on this port; may be given several times
    #[arg(long, value_name = "PORT")]
    pub port: Vec<u16>,

    #[command(flatten)]
    pub auxiliary: AuxiliaryArgs,

    #[command(flatten)]
    pub topic: TopicArg,
}
