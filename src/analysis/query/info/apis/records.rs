//! The APIs that write and delete records, or look up their offsets.

use super::{Entry, asks, names_subjects};
use crate::analysis::query::info::{
    digest::{Digest, Partition},
    phrases::{Detail, Sides, amount, labelled},
    reader::Paths,
};
use crate::protocol::event::{Text, Value, counted};
use crate::protocol::explain::{self, ClusterLookup};
use crate::protocol::schema::{
    ApiKey, Direction,
    error_codes::{FENCED_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER},
};

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    Some(match api {
        ApiKey::PRODUCE => asks(&["TopicData.PartitionData.Records"], produce)
            .answers(&["Responses.PartitionResponses.BaseOffset"], produced)
            .despite_errors(),
        ApiKey::LIST_OFFSETS => asks(&["Topics.Partitions.Timestamp"], list_offsets)
            .answers(&["Topics.Partitions.Offset", "Topics.Partitions.OldStyleOffsets"], |it| {
                it.answered_offsets("")
            }),
        ApiKey::OFFSET_FOR_LEADER_EPOCH => names_subjects(&["Topics.Partitions.Partition"])
            .answers(&["Topics.Partitions.EndOffset"], |it| it.answered_offsets("end offset")),
        ApiKey::DELETE_RECORDS => asks(&["Topics.Partitions.Offset"], |it| {
            // -1 stands for the high watermark.
            if it.request.partitions.iter().all(|partition| partition.number >= Some(0)) {
                it.offsets(&it.request.partitions, "before")
            } else {
                it.asked()
            }
        }),
        _ => return None,
    })
}

fn produce(it: Sides<'_>) -> Text {
    match it.request.partitions[..] {
        [] => Text::joined(": ", [it.asked(), records_of(it, &[], it.request)]),
        _ => records_of(it, &it.request.partitions, it.request),
    }
}

fn produced(it: Sides<'_>) -> Text {
    if it.has_failed {
        new_leader(it, &["Responses.PartitionResponses.CurrentLeader.LeaderId"])
    } else {
        it.result(it.answered_offsets("offset"))
    }
}

/// The records of `message`, which are in `partitions`.
pub(super) fn records_of(it: Sides<'_>, partitions: &[Partition], message: &Digest) -> Text {
    let (n, batches) = (it.messages.row.exchange.records, message.batches);
    let count = if batches.has_compressed_message {
        "compressed records".to_owned()
    } else if n > 0 && n == batches.n_markers && !batches.has_data {
        counted(n, "marker")
    } else if it.abbreviates {
        format!("{n} rec")
    } else {
        amount(n as usize, "record")
    };
    let place = if it.detail < Detail::Terse {
        it.partitions(partitions)
    } else {
        it.topics_of(partitions)
    };
    Text::joined(": ", [place, count.into()])
}

/// The leaders to which a refusal points (KIP-951). Their ids are at `paths`.
pub(super) fn new_leader(it: Sides<'_>, paths: Paths) -> Text {
    let has_moved = it
        .messages
        .row
        .index
        .errors(it.messages.row.exchange)
        .iter()
        .any(|code| [NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH].contains(code));
    if !has_moved {
        return Text::default();
    }
    let response = it.messages.read(Direction::Response, paths);
    labelled("leader", paths.iter().flat_map(|path| response.ints(path)))
}

/// The partitions, and the time if it is the same for all. An offset says nothing without its topic,
/// so the narrowest lines lose the time instead.
fn list_offsets(it: Sides<'_>) -> Text {
    if it.abbreviates || it.detail == Detail::Gist && !it.has_failed {
        return Sides { detail: Detail::Terse, ..it }.asked();
    }
    let mut times = it.request.partitions.iter().map(|partition| partition.number);
    let time = times.next().filter(|first| times.all(|other| other == *first)).flatten();
    let time = time.zip(it.request.number_node).map(|(time, node)| {
        let meaning = explain::meaning(&node, &Value::Int64(time), ClusterLookup::default());
        meaning.map_or_else(|| time.to_string(), String::from)
    });
    Text::joined(" ", [it.asked(), time.unwrap_or_default().into()])
}
