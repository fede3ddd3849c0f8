//! Parses the output of `kafka-topics.sh --describe`.
//!
//! Only `Topic: NAME TopicId: ID` matters. Partition rows, prompts and log lines are skipped.

use std::path::Path;

use super::{add, parse_id, read_text};
use crate::protocol::explain::Cluster;

/// Enough for over two million partition rows.
const MAX_BYTES: u64 = 256 << 20;

const EXPECTED: &str = "expected the output of kafka-topics.sh --describe, with lines such as \
                        \"Topic: NAME TopicId: ID\", or a broker's log directory";

pub(super) fn read(path: &Path, cluster: &mut Cluster) -> Result<(), String> {
    let text = read_text(path, MAX_BYTES).map_err(|error| error.to_string())?;
    parse(&text, cluster)
}

fn parse(text: &str, cluster: &mut Cluster) -> Result<(), String> {
    if text.contains('\0') {
        return Err(format!("not a text file (unpack an archive first); {EXPECTED}"));
    }
    let mut has_ids = false;
    for (line, n) in text.lines().zip(1_u64..) {
        // A line holds many topics when the output went through an unquoted shell variable.
        let parts = line.split("TopicId:");
        for (before, after) in parts.clone().zip(parts.skip(1)) {
            let Some((_, name)) = before.rsplit_once("Topic:") else {
                return Err(format!("line {n}: expected \"Topic: NAME\" before TopicId"));
            };
            let id = after.split(is_separator).find(|word| !word.is_empty());
            let id = id.unwrap_or_default();
            // The zero id means that the topic has none.
            if parse_id(id).is_some_and(|id| id.is_nil()) {
                continue;
            }
            add(cluster, name.trim_matches(is_separator), id)
                .map_err(|cause| format!("line {n}: {cause}"))?;
            has_ids = true;
        }
    }
    match has_ids {
        true => Ok(()),
        false if text.contains("Topic:") => Err("the topics have no TopicId; run kafka-topics.sh \
            --describe of Kafka 3.0 or later, without options that list only partitions"
            .to_owned()),
        false => Err(format!("no topic ids found; {EXPECTED}")),
    }
}

/// The tool prints tabs; terminals and spreadsheets turn them into these. None is legal in a name.
fn is_separator(c: char) -> bool {
    c.is_whitespace() || matches!(c, ',' | ';' | '|' | '"')
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: &str = "W6GLczmfS5ijuO8YGSgdig";
    const B: &str = "8doNVEY8QDOTkDoxKbuABQ";

    #[test]
    fn separators_and_surrounding_text_do_not_matter() {
        let text = format!(
            "$ kafka-topics.sh --describe\nTopic: a.b-1\tTopicId: {A}\tPartitionCount: 1\n\
             \tTopic: a.b-1\tPartition: 0\tLeader: 1\nTopic: TopicId\tTopicId: {B}\n"
        );
        for (from, to) in [
            ("\t", "\t"),
            ("\t", "  "),
            ("\t", "\";\""),
            ("\n", "\r\n"),
            ("\n", "\r"),
            ("\n", " "),
            (": ", ":"),
        ] {
            let mut cluster = Cluster::default();
            parse(&text.replace(from, to), &mut cluster).unwrap();
            let names = [A, B].map(|id| cluster.topic(parse_id(id).unwrap()));
            assert_eq!(names, [Some("a.b-1"), Some("TopicId")], "{to:?}");
        }
    }

    #[test]
    fn errors_give_the_line_and_cause() {
        for (text, expected) in [
            ("", "no topic ids found"),
            ("a\0", "not a text file"),
            ("Topic: a\tPartitionCount: 1", "the topics have no TopicId"),
            ("Topic: a TopicId: AAAAAAAAAAAAAAAAAAAAAA", "the topics have no TopicId"),
            ("\nTopic: a TopicId: W6GL", "line 2: \"W6GL\" is not a topic id"),
            (&format!("Topic: a b TopicId: {A}"), "line 1: \"a b\" is not a legal"),
            (&format!("TopicId: {A}"), "line 1: expected"),
            (&format!("Topic: a TopicId: {A}\nTopic: b TopicId: {A}"), "for both a and b"),
        ] {
            let error = parse(text, &mut Cluster::default()).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }
}
