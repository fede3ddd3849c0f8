//! Describes the connections that have not finished, so that live input can be examined.

use foldhash::HashSet;

use super::{Reassembler, Slot};
use crate::traffic::flow::{Both, FlowId, StreamStats, pairs::Sender, timeline::Timeline};

/// The state of a connection that has not finished.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OpenFlow {
    pub(crate) id: FlowId,
    /// As if the capture ended here, except that pending bytes are not counted.
    pub(crate) counts: Both<StreamStats>,
    /// Whether data is held back until a hole is filled.
    pub(crate) is_stalled: bool,
}

impl Reassembler {
    /// The timelines of the open connections, as if the capture ended here.
    pub(crate) fn open_timelines(&self) -> Vec<(FlowId, Timeline)> {
        let slots = self.flows.indexes().zip(self.flows.as_slice());
        let timelines = slots.filter_map(|(idx, slot)| match slot {
            Slot::Live(flow) => {
                Some((FlowId(idx), flow.recorder.clone().finish(&flow.counts_with_holes())))
            }
            _ => None,
        });
        timelines.collect()
    }

    pub(crate) fn open_flows(&self) -> impl Iterator<Item = OpenFlow> {
        self.flows.indexes().filter_map(|idx| self.open_flow(FlowId(idx)))
    }

    /// The open connections of `senders`, each once.
    pub(crate) fn open_flows_of(&self, senders: &[Sender]) -> impl Iterator<Item = OpenFlow> {
        let runs = senders.chunk_by(|a, b| a.pair == b.pair);
        let ids: HashSet<FlowId> = runs.filter_map(|run| self.current(*run.first()?)).collect();
        ids.into_iter().filter_map(|id| self.open_flow(id))
    }

    fn open_flow(&self, id: FlowId) -> Option<OpenFlow> {
        let Slot::Live(flow) = self.flows.get(id.idx())? else {
            return None;
        };
        Some(OpenFlow { id, counts: flow.counts_with_holes(), is_stalled: flow.is_stalled() })
    }
}
