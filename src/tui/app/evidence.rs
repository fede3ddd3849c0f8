//! Goes from a finding to its evidence, and from there to a field or a TCP segment.

use std::sync::Arc;

use super::{App, Subject};
use crate::analysis::check::Pointer;
use crate::tui::{
    Pane,
    evidence::EvidenceLink,
    source::tables::{
        evidence::EvidenceList,
        model::{SegmentScope, TableData, TableId},
    },
};

impl App {
    /// Lists `list` above the tree and the grid, and selects the piece at index `row`.
    pub(super) fn open_evidence(&mut self, list: Arc<EvidenceList>, row: usize) {
        let data = TableData { initial_row: Some(row), ..list.table() };
        let link = EvidenceLink::new(list, row);
        self.start_detour(Subject::Evidence(link), Pane::Exchanges);
        self.tables.push(TableId::Evidence);
        if let Some(table) = self.tables.top_mut() {
            table.set_data(data);
        }
    }

    /// Moves to the segment or the field of the selected piece.
    pub(super) fn open_piece(&mut self) {
        match self.cited_segment() {
            Some(scope) => self.open_segments(scope),
            None => self.layout.focus = Pane::Tree,
        }
    }

    /// The TCP segment that the selected piece points at.
    pub(super) fn cited_segment(&self) -> Option<SegmentScope> {
        match self.evidence()?.piece()?.evidence.pointer {
            Pointer::Segment(segment) => Some(SegmentScope::Evidence(segment)),
            Pointer::Field(_) => None,
        }
    }

    pub(super) fn switch_evidence_side(&mut self) {
        let has_sides = !self.list.has_batches();
        if let Some(Subject::Evidence(link)) = self.subject_mut().filter(|_| has_sides) {
            link.switch_side();
        }
    }
}
