//! Masks the credentials in records of the metadata log and of Kafka Connect, by the rules of
//! the object tree.

use std::ops::Range;

use crate::message::tree::{Builder, has_added_credentials};
use crate::protocol::decode::structure;
use crate::protocol::event::Topic;
use crate::protocol::payload::{self, ContentFormat};
use crate::protocol::schema::secrets::{
    connect, is_secret_metadata_record, metadata, secret_fields,
};
use crate::protocol::wire::{BufferId, Span};

/// A copy of a data record's value with asterisks for its secret bytes; `None` if it has none. `topic`
/// is `None` if it is unknown.
#[inline]
pub(super) fn masked(topic: Option<Topic>, key: Option<&[u8]>, value: &[u8]) -> Option<Vec<u8>> {
    let has_secret_fields = is_secret_metadata_record(value)
        || topic.is_none() && metadata::starts_secret_record(value);
    let topic = topic.unwrap_or_default();
    let has_secret_fields = has_secret_fields || has_added_credential(topic, key, value);
    if topic != Topic::ClusterMetadata && !has_secret_fields {
        return with_asterisks(value, connect::secret_ranges(key?, value));
    }
    match payload::value(topic, key, value) {
        ContentFormat::Structure(_) if !has_secret_fields => None,
        ContentFormat::Structure(found) => {
            let (tree, ()) = Builder::build(value.to_vec(), |bytes, sink| {
                structure(found.plan, found.lead, bytes, sink);
            });
            let all = Span::new(BufferId::FRAME, 0, value.len());
            (!tree.hidden().is_empty()).then(|| tree.masked(all).into_owned())
        }
        // The secret fields cannot be located.
        _ => (!value.is_empty()).then(|| vec![b'*'; value.len()]),
    }
}

/// Whether a loaded definition gives this record of an internal topic a credential.
#[inline]
fn has_added_credential(topic: Topic, key: Option<&[u8]>, value: &[u8]) -> bool {
    has_added_credentials()
        && matches!(payload::value(topic, key, value),
            ContentFormat::Structure(found) if secret_fields(found.plan.name).is_some())
}

/// A copy of `buffer` with asterisks for the secrets of any metadata record that starts in the key or
/// the value of a record that may be misread; `None` if there are none.
#[cold]
pub(super) fn masked_misread(
    buffer: &[u8],
    key_and_value: [&Option<Range<usize>>; 2],
) -> Option<Vec<u8>> {
    let payloads = key_and_value.into_iter().flatten();
    // The first byte of a metadata record may have been read as the length.
    let searched = payloads.map(|it| it.start.saturating_sub(1)..it.end);
    let ranges = searched.flat_map(|it| metadata::secret_ranges(buffer, it));
    with_asterisks(buffer, ranges.collect())
}

#[inline]
fn with_asterisks(value: &[u8], ranges: Vec<Range<usize>>) -> Option<Vec<u8>> {
    let mut copy = None;
    for range in ranges {
        copy.get_or_insert_with(|| value.to_vec()).get_mut(range)?.fill(b'*');
    }
    copy
}
