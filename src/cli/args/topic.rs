//! `--topic`, shared by the commands that read log segments or pasted batches.

use crate::source::log_segment::is_topic_name;

/// The `--topic` option.
#[derive(Clone, Debug, Default, clap::Args)]
pub(in crate::cli) struct TopicArg {
    /// Topic of log segments or pasted batches, e.g. __consumer_offsets, which determines how their
    /// records are decoded; in a broker's log directory, read only this topic [default: from the
    /// directory name]
    #[arg(long = "topic", id = "topic", value_name = "NAME", value_parser = parse_topic)]
    pub name: Option<String>,
}

fn parse_topic(text: &str) -> Result<String, String> {
    match is_topic_name(text) {
        true => Ok(text.to_owned()),
        false => Err("expected a topic name of letters, digits, '.', '_' and '-'".to_owned()),
    }
}
