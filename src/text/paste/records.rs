//! Turns decoded items into the input that the record scanner reads: messages become a capture, and
//! standalone batches a log segment.

use std::io;

use super::{
    captured::dump_capture::DumpCapture,
    metadata_log::{METADATA_NOTE, is_metadata_log},
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::decode::Decoded;
use crate::protocol::event::Role;
use crate::source::log_segment::{Logs, METADATA_TOPIC, SegmentFile};
use crate::traffic::capture::MappedFile;

/// An item's tree, and its header if it is a request or response.
pub(crate) type DecodedItem<'a> = (&'a Tree, Option<&'a Decoded>);

/// The records of a paste.
#[derive(Debug)]
pub(crate) enum PastedRecords {
    Messages(DumpCapture),
    Batches(Logs),
}

impl PastedRecords {
    /// Returns `None` if no item has records. Messages take precedence over standalone batches.
    pub(crate) fn of(
        items: &[DecodedItem<'_>],
        name: &str,
        topic: Option<&str>,
    ) -> io::Result<Option<PastedRecords>> {
        let batches = items.iter().filter(|(tree, _)| is_batches(tree));
        let batches: Vec<&Tree> = batches.map(|(tree, _)| *tree).collect();
        let messages = items.iter().filter_map(|&(tree, it)| Some((tree, it?)));
        if messages.clone().any(|(tree, _)| has_records(tree)) {
            let mut capture = DumpCapture::of_messages(messages)?;
            if !batches.is_empty() {
                let note = "batches outside the messages are not listed; give them separately";
                capture.notes.push(note.to_owned());
            }
            return Ok(Some(PastedRecords::Messages(capture)));
        }
        if batches.is_empty() {
            return Ok(None);
        }
        let frames = batches.iter().filter_map(|tree| tree.buffers().first());
        let bytes = frames.flat_map(|frame| frame.raw_bytes.iter().copied());
        let segment =
            SegmentFile { path: name.into(), content: MappedFile::in_memory(bytes.collect()) };
        let is_metadata = topic.is_none() && batches.iter().all(|tree| is_metadata_log(tree));
        let topic = if is_metadata { Some(METADATA_TOPIC) } else { topic };
        let mut logs = Logs::new(name.to_owned(), vec![segment], topic);
        logs.notes.extend(is_metadata.then(|| METADATA_NOTE.to_owned()));
        Ok(Some(PastedRecords::Batches(logs)))
    }
}

/// Whether `tree` consists of standalone batches.
pub(crate) fn is_batches(tree: &Tree) -> bool {
    tree.node(NodeId::ROOT).is_some_and(|root| root.role == Role::Records)
}

/// Whether `tree` has a record batch or a message set entry.
pub(crate) fn has_records(tree: &Tree) -> bool {
    let mut nodes = tree.nodes().filter_map(|id| tree.node(id));
    nodes.any(|node| matches!(node.role, Role::Batch | Role::Message))
}
