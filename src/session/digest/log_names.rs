//! Finds topic names and node addresses in the records of `__cluster_metadata`.

use super::note;
use crate::{
    decode::metadata_log,
    event::{Descend, Node, Problem, Sink, Value},
    explain::{Cluster, Listener},
    session::Facts,
    wire::{BufferId, Span},
};

/// Everything that a segment or snapshot of the metadata log names.
pub(in crate::session) fn metadata_log_facts(batches: &[u8]) -> Facts {
    let mut facts = Facts::default();
    read(batches, &Cluster::default(), &mut facts);
    facts
}

/// Adds to `facts` what `batches` name and `cluster` lacks.
pub(super) fn read(batches: &[u8], cluster: &Cluster, facts: &mut Facts) {
    let mut sink = LogNames {
        facts,
        cluster,
        listener: Listener::default(),
    };
    metadata_log(batches, &mut sink);
}

struct LogNames<'d> {
    facts: &'d mut Facts,
    cluster: &'d Cluster,
    listener: Listener,
}

impl Sink for LogNames<'_> {
    fn enter(&mut self, _: &Node, _: BufferId, _: usize) -> Descend {
        self.listener.boundary();
        Descend::Into
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        note(
            self.listener.value(node.role, value),
            self.cluster,
            self.facts,
        );
    }

    fn leave(&mut self, _: usize) {
        self.listener.boundary();
    }

    fn problem(&mut self, _: Problem) {}
}
