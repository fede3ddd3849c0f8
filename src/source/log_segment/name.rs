//! Parses the names of partition directories, segments and KRaft snapshots.

use std::path::Path;

use crate::traffic::capture::Codec;

/// The topic of the KRaft log.
pub(crate) const METADATA_TOPIC: &str = "__cluster_metadata";

/// Number of digits to which a broker pads a base offset.
pub(super) const OFFSET_DIGITS: usize = 20;

/// Kafka truncates the topic to fit a renamed directory into this length.
const MAX_DIR_NAME: usize = 255;

/// The topic and partition number that name a partition directory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct DirName {
    pub(crate) topic: String,
    pub(crate) partition: i32,
}

impl DirName {
    /// The name of `dir` as written or, failing that, with `.`, `..` and links resolved.
    fn of(dir: &Path) -> Option<DirName> {
        let parse = |dir: &Path| DirName::parse(dir.file_name()?.to_str()?);
        parse(dir).or_else(|| parse(&Path::new(".").join(dir).canonicalize().ok()?))
    }

    /// Parses `TOPIC-N` or `TOPIC-N.UNIQUE-{delete,future,stray}`.
    pub(crate) fn parse(name: &str) -> Option<DirName> {
        let plain = match name.rsplit_once('-')? {
            (_, "delete" | "stray") if name.len() >= MAX_DIR_NAME => return None,
            (renamed, "delete" | "future" | "stray") => renamed.rsplit_once('.')?.0,
            _ => name,
        };
        let (topic, partition) = plain.rsplit_once('-')?;
        Some(DirName {
            topic: is_topic_name(topic).then(|| topic.to_owned())?,
            partition: partition.parse().ok()?,
        })
    }
}

/// The topic and partition number of a segment or KRaft snapshot, as far as its path gives them.
pub(crate) fn topic_partition_of(file: &Path) -> Option<DirName> {
    if is_snapshot_name(file) {
        Some(DirName { topic: METADATA_TOPIC.to_owned(), partition: 0 })
    } else {
        DirName::of(file.parent()?)
    }
}

/// Whether `name` has only the characters that Kafka allows in a topic name.
pub(crate) fn is_topic_name(name: &str) -> bool {
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    !name.is_empty() && name.bytes().all(is_legal)
}

/// The base offset of a file named like `00000000000000005000.log`, optionally compressed.
pub(crate) fn segment_base_offset(path: &Path) -> Option<u64> {
    let digits = uncompressed_name(path)?.strip_suffix(".log")?;
    let is_offset = digits.len() == OFFSET_DIGITS && digits.bytes().all(|b| b.is_ascii_digit());
    is_offset.then(|| digits.parse().unwrap_or(u64::MAX))
}

/// Whether a file is named like a KRaft snapshot, which may be incomplete or deleted.
pub(crate) fn is_snapshot_name(path: &Path) -> bool {
    uncompressed_name(path)
        .is_some_and(|name| name.ends_with(".checkpoint") || name.contains(".checkpoint."))
}

/// Whether a file is named like a segment of Redpanda: `OFFSET-TERM-v1.log`. In object storage, the
/// name has further numbers.
pub(crate) fn is_redpanda_name(path: &Path) -> bool {
    let parts = uncompressed_name(path).and_then(|name| name.split_once("-v1.log"));
    parts.is_some_and(|(numbers, _)| {
        numbers.contains('-') && numbers.split('-').all(|n| n.parse::<u64>().is_ok())
    })
}

/// The file name without the extension of a compression format.
fn uncompressed_name(path: &Path) -> Option<&str> {
    let name = path.file_name()?.to_str()?;
    let stem = |extension: &&str| name.strip_suffix(*extension)?.strip_suffix('.');
    Some(Codec::EXTENSIONS.iter().find_map(stem).unwrap_or(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directory_names_give_the_topic() {
        for (dir, topic) in [
            ("orders-0", Some("orders")),
            ("eu.orders-2-17", Some("eu.orders-2")),
            ("to-delete-3", Some("to-delete")),
            ("a.b-1.0f3c-delete", Some("a.b")),
            ("a-1.0f3c-future", Some("a")),
            ("a-1.0f3c-stray", Some("a")),
            (&format!("{:a>255}", "-1.0f3c-delete"), None),
            ("lost+found", None),
            ("remote-log-index-cache", None),
        ] {
            let parsed = DirName::parse(dir).map(|name| name.topic);
            assert_eq!(parsed.as_deref(), topic, "{dir}");
        }
    }
}
