//! `--topic`, which selects a topic or names that of stored batches.

use crate::source::log_segment::is_topic_name;

/// The `--topic` option.
#[derive(Clone, Debug, Default, clap::Args)]
pub(in crate::cli) struct TopicArg {
    /// Only this topic of a capture or a broker's log directory. For segment files and pasted
    /// batches, the topic that they are from, e.g. __consumer_offsets, which determines how their
    /// records are decoded [default: from the directory name]
    #[arg(long = "topic", id = "topic", value_name = "NAME", value_parser = parse_topic)]
    pub name: Option<String>,
}

fn parse_topic(text: &str) -> Result<String, String> {
    if is_topic_name(text) {
        Ok(text.to_owned())
    } else {
        Err("expected a topic name of letters, digits, '.', '_' and '-'".to_owned())
    }
}
