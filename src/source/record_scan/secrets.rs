//! Masks the credentials in records of the metadata log and of Connect's config topic, by the rules of
//! the object tree.

use crate::message::tree::Builder;
use crate::protocol::decode::structure;
use crate::protocol::event::Topic;
use crate::protocol::payload::{self, ContentFormat};
use crate::protocol::schema::{connect_secrets, secrets::is_secret_metadata_record};
use crate::protocol::wire::{BufferId, Span};

/// A copy of a data record's value with asterisks for its secret bytes; `None` if it has none.
#[inline]
pub(super) fn masked(topic: Topic, key: Option<&[u8]>, value: &[u8]) -> Option<Vec<u8>> {
    let has_secret_fields = is_secret_metadata_record(value);
    if topic != Topic::ClusterMetadata && !has_secret_fields {
        return masked_connect_config(key?, value);
    }
    match payload::value(topic, None, value) {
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

#[inline]
fn masked_connect_config(key: &[u8], value: &[u8]) -> Option<Vec<u8>> {
    let mut copy = None;
    for range in connect_secrets::secret_ranges(key, value) {
        copy.get_or_insert_with(|| value.to_vec()).get_mut(range)?.fill(b'*');
    }
    copy
}
