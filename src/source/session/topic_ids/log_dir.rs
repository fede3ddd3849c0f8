//! Reads topic ids from a broker's log directory.
//!
//! Each partition directory is named after its topic and has the id in `partition.metadata`. The
//! KRaft metadata log also names the topics of which the broker has no replica. The broker may be
//! running, so files can vanish or be empty.

use std::{
    fs,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use super::{TopicIdsError, add, read_text};
use crate::protocol::explain::{Cluster, ClusterFact};
use crate::source::log_segment::DirName;
use crate::source::session::summary::metadata_log_facts;

pub(super) const PARTITION_METADATA: &str = "partition.metadata";

/// Kafka writes two short lines.
const MAX_BYTES: u64 = 1 << 20;

/// Reads a log directory, or one partition directory.
pub(super) fn read(dir: &Path, cluster: &mut Cluster) -> Result<(), TopicIdsError> {
    let partitions = if dir.join(PARTITION_METADATA).exists() {
        dir.canonicalize().map(|dir| vec![dir])
    } else {
        entries(dir)
    };
    let mut has_ids = false;
    for partition in partitions.map_err(|error| TopicIdsError::new(dir, error))? {
        let name = partition.file_name().and_then(|name| DirName::parse(name.to_str()?));
        let Some(DirName { topic, .. }) = name.filter(|_| partition.is_dir()) else {
            continue;
        };
        let file = partition.join(PARTITION_METADATA);
        let text = or_empty(read_text(&file, MAX_BYTES), &file)?;
        if !text.trim().is_empty() {
            let id = text.lines().find_map(|line| line.strip_prefix("topic_id:"));
            let id = id.ok_or_else(|| TopicIdsError::new(&file, "no \"topic_id: ID\" line"))?;
            add(cluster, &topic, id.trim()).map_err(|cause| TopicIdsError::new(&file, cause))?;
            has_ids = true;
        }
        if topic == Cluster::METADATA_LOG {
            has_ids |= read_metadata_log(&partition, cluster)?;
        }
    }
    if has_ids {
        Ok(())
    } else {
        Err(TopicIdsError::new(
            dir,
            "no TOPIC-PARTITION/partition.metadata files found; expected one of a broker's log.dirs",
        ))
    }
}

/// Adds the topics in the segments and snapshots of `dir`; returns whether there were any.
fn read_metadata_log(dir: &Path, cluster: &mut Cluster) -> Result<bool, TopicIdsError> {
    let mut has_ids = false;
    for file in or_empty(entries(dir), dir)? {
        if file.extension().is_some_and(|ext| ext == "log" || ext == "checkpoint") {
            let facts = metadata_log_facts(&or_empty(fs::read(&file), &file)?);
            for fact in facts.names().filter(|fact| matches!(fact, ClusterFact::Topic { .. })) {
                cluster.learn(fact);
                has_ids = true;
            }
        }
    }
    Ok(has_ids)
}

fn entries(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let paths = fs::read_dir(dir)?.map(|entry| Ok(entry?.path()));
    let mut paths = paths.collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

/// Treats a missing file as an empty one.
fn or_empty<T: Default>(read: io::Result<T>, path: &Path) -> Result<T, TopicIdsError> {
    match read {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        read => read.map_err(|error| TopicIdsError::new(path, error)),
    }
}
