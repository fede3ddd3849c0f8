//! Recognises the text files in a broker's log directory by their content, so that a copy under
//! another name or a paste of one is recognised too.

use super::SNIFF_LEN;
use crate::files::decode_text;

const META_PROPERTIES_KEYS: [&str; 5] =
    ["version", "cluster.id", "broker.id", "node.id", "directory.id"];

/// Describes the file that starts with `bytes`, if it is one of a broker's text files.
pub(crate) fn broker_text_file(bytes: &[u8]) -> Option<&'static str> {
    let prefix = bytes.get(..SNIFF_LEN as usize);
    let text = decode_text(prefix.unwrap_or(bytes)).ok()?;
    let mut lines: Vec<&str> = text.lines().map(str::trim).collect();
    if prefix.is_some() && lines.len() > 1 {
        // The last line may be cut.
        lines.pop();
    }
    lines.retain(|line| !line.is_empty());
    match lines.as_slice() {
        ["0", count, entries @ ..] => checkpoint(count.parse().ok()?, entries),
        ["version: 0", id] if id.starts_with("topic_id: ") => {
            Some("a broker's partition.metadata, which gives the id of the partition's topic")
        }
        [first, ..] if first.starts_with('{') => json_file(&text),
        _ => is_meta_properties(&lines)
            .then_some("a broker's meta.properties, which gives the ids of its cluster and node"),
    }
}

/// A checkpoint file has its version, the number of entries, and one entry on each line.
fn checkpoint(count: usize, entries: &[&str]) -> Option<&'static str> {
    let describe = |entry: &&str| {
        let is_number = |word: &str| word.parse::<i64>().is_ok();
        match entry.split_whitespace().collect::<Vec<_>>()[..] {
            [epoch, offset] if is_number(epoch) && is_number(offset) => Some(
                "a broker's leader-epoch-checkpoint, which lists each leader epoch and its start \
                 offset",
            ),
            [_, partition, offset] if is_number(partition) && is_number(offset) => Some(
                "an offset checkpoint file, which lists a topic, a partition and an offset on each \
                 line",
            ),
            _ => None,
        }
    };
    let Some(first) = entries.first() else {
        return (count == 0).then_some("a broker's checkpoint file without entries");
    };
    let description = describe(first);
    let is_uniform = entries.iter().all(|entry| describe(entry) == description);
    description.filter(|_| is_uniform && entries.len() <= count)
}

fn json_file(text: &str) -> Option<&'static str> {
    let has = |members: &[&str]| {
        let mut quoted = members.iter().map(|name| format!("\"{name}\""));
        quoted.all(|name| text.contains(&name))
    };
    if has(&["leaderId", "leaderEpoch", "votedId"]) {
        return Some("a KRaft quorum-state file, which gives the node's leader, epoch and vote");
    }
    let is_shutdown = has(&["version", "brokerEpoch"]) && text.matches(':').count() == 2;
    is_shutdown.then_some("a broker's .kafka_cleanshutdown, which gives its last broker epoch")
}

fn is_meta_properties(lines: &[&str]) -> bool {
    let settings = lines.iter().filter(|line| !line.starts_with('#'));
    let keys: Vec<&str> =
        settings.map(|line| line.split_once('=').map_or(*line, |(key, _)| key.trim())).collect();
    keys.len() > 1 && keys.iter().all(|key| META_PROPERTIES_KEYS.contains(key))
}
