//! Finds topic names and node addresses in the records of `__cluster_metadata`.

use super::{Facts, add_if_new};
use crate::protocol::decode::metadata_log;
use crate::protocol::event::{Descend, DynSink, Node, Problem, Sink, Value};
use crate::protocol::explain::{Cluster, FactCollector};
use crate::protocol::wire::{BufferId, Span};

/// The topic names and node addresses in a segment or snapshot of the metadata log.
pub(crate) fn metadata_log_facts(batches: &[u8]) -> Facts {
    let mut facts = Facts::default();
    read(batches, &Cluster::default(), &mut facts);
    facts
}

/// Adds the names in `batches` that `cluster` does not have yet to `facts`.
pub(super) fn read(batches: &[u8], cluster: &Cluster, facts: &mut Facts) {
    let mut sink = MetadataLogSink { facts, cluster, listener: FactCollector::default() };
    metadata_log(batches, &mut DynSink(&mut sink));
}

struct MetadataLogSink<'d> {
    facts: &'d mut Facts,
    cluster: &'d Cluster,
    listener: FactCollector,
}

impl Sink for MetadataLogSink<'_> {
    fn enter(&mut self, _: &Node, _: BufferId, _: usize) -> Descend {
        self.listener.boundary();
        Descend::Into
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        add_if_new(self.listener.value(node.role, value), self.cluster, self.facts);
    }

    fn leave(&mut self, _: usize) {
        self.listener.boundary();
    }

    fn problem(&mut self, _: Problem) {}
}
