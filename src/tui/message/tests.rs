//! Test fixtures: Metadata responses of any size.

use super::OpenMessage;
use crate::message::tree::{Builder, NodeId, Tree};
use crate::protocol::decode::{Framing, response};
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::tui::DecodedMessage;

/// A Metadata v0 response with `n` topics of three partitions each.
fn decoded(n: usize) -> DecodedMessage {
    let mut body = vec![0, 0, 0, 7, 0, 0, 0, 0];
    body.extend((n as u32).to_be_bytes());
    for topic in 0..n {
        let name = format!("topic-{topic}");
        body.extend([0, 0, 0, name.len() as u8]);
        body.extend(name.as_bytes());
        body.extend([0, 0, 0, 3]);
        for partition in 0..3 {
            body.extend([0, 0, 0, 0, 0, partition, 0, 0, 0, 1]);
            body.extend([0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1]);
        }
    }
    let mut frame = (body.len() as u32).to_be_bytes().to_vec();
    frame.append(&mut body);
    let catalogue = Catalogue::current();
    let metadata = ApiKey::parse("Metadata").unwrap();
    let (tree, decoded) = Builder::build(frame, |bytes, sink| {
        response(catalogue, Framing::Sized, bytes, metadata, 0, sink)
    });
    assert!(!tree.has_errors());
    DecodedMessage {
        tree,
        decoded: Some(decoded),
        origins: Vec::new(),
        files: Vec::new(),
        comments: Vec::new(),
    }
}

pub(crate) fn metadata(n: usize) -> Tree {
    decoded(n).tree
}

pub(crate) fn open(n: usize) -> OpenMessage {
    OpenMessage::new(decoded(n))
}

/// The visible rows, computed by visiting every node.
pub(super) fn slow_rows(tree: &Tree, is_unfolded: impl Fn(NodeId) -> bool) -> Vec<NodeId> {
    tree.nodes()
        .filter(|&id| {
            let mut ancestors = std::iter::successors(tree.parent(id), |&id| tree.parent(id));
            ancestors.all(&is_unfolded)
        })
        .collect()
}
