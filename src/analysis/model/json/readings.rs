//! The `readings` member of a message.

use serde_json::{Value as Json, json};

use crate::message::tree::{NodeId, Reading, Tree};
use crate::protocol::event::{Problem, Shape};

pub(super) fn readings(tree: &Tree) -> Json {
    let describe = |(reading @ Reading { summary, tree, .. }, number): (&Reading, usize)| {
        let root = tree.node(NodeId::ROOT);
        let version = root.and_then(|root| match root.shape {
            Shape::Message { version } | Shape::Body { version } => Some(version),
            _ => None,
        });
        let faults = tree.problems().iter().flat_map(|found| tree.faults_of(&found.problem));
        json!({
            "reading": number,
            "name": root.map(|root| root.name),
            "version": version,
            "summary": summary,
            "repairable": !reading.lacks_repair(),
            "faults": Vec::from_iter(faults.map(fault)),
        })
    };
    tree.readings().iter().zip(1..).map(describe).collect()
}

pub(super) fn fault(fault: &Problem) -> Json {
    json!({"offset": fault.span.at, "size": fault.span.len, "message": fault.message})
}
