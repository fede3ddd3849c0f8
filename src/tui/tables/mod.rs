//! The tables of findings, statistics, groups, transactions, connections and the reference: their
//! data, the tasks that build them, and the pane that shows one.
//!
//! Closed tables are kept for a while, so that switching tabs is instant and keeps the selection.

mod bars;
mod baseline;
mod details;
mod listing;
mod open_table;
mod order;
mod pane;
mod refresh;
mod screen;

use std::time::Instant;

use super::{
    Task,
    effect::TableReply,
    list::Unit,
    source::tables::{
        changes::{Baseline, nothing},
        findings::FindingsSummary,
        model::{ExchangeSet, TableId},
    },
    timeline::TimelineView,
};
use crate::analysis::history::periods::Period;
use crate::analysis::query::conjunction;
use crate::analysis::stats::timeline::Timeline;
use baseline::BaselineChoice;
use listing::Listing;

pub(super) use open_table::OpenTable;
pub(super) use pane::{TablePane, centre_cursor};
pub(super) use refresh::InputVersion;

/// Maximum number of tables that are kept.
const MAX_KEPT: usize = 16;

/// The recent tables, and the findings, which are built whether or not they are open.
#[derive(Debug, Default)]
pub(super) struct Tables {
    /// What the exchange list holds.
    pub unit: Unit,
    /// Whether Enter was pressed while the shown table was loading.
    pub is_open_deferred: bool,
    /// The exchange filter, which all tables of the capture follow.
    filter: String,
    /// The same without routine traffic, if that is hidden.
    non_routine_filter: Option<String>,
    baseline: BaselineChoice,
    /// Oldest first.
    kept: Vec<OpenTable>,
    findings: Option<FindingsSummary>,
    /// The exchanges that Enter on the timeline has asked for.
    listing: Option<Listing>,
    last_ticket: u64,
}

impl Tables {
    /// Table `id` for the current filter, if it has been opened.
    fn get(&self, id: &TableId) -> Option<&OpenTable> {
        self.kept.get(self.position(id)?)
    }

    fn get_mut(&mut self, id: &TableId) -> Option<&mut OpenTable> {
        let idx = self.position(id)?;
        self.kept.get_mut(idx)
    }

    /// Adds table `id` for the current filter, unless it is kept. The `stacked` ones are not evicted.
    pub(super) fn open(&mut self, id: &TableId, stacked: &[&TableId]) {
        if self.position(id).is_some() {
            return;
        }
        if self.kept.len() >= MAX_KEPT {
            let is_needed = |it: &OpenTable| {
                is_summarised(it)
                    || (stacked.contains(&&it.id) && it.filter == self.filter_for(&it.id))
            };
            if let Some(oldest) = self.kept.iter().position(|it| !is_needed(it)) {
                self.kept.remove(oldest);
            }
        }
        self.kept.push(OpenTable::new(id.clone(), self.filter_for(id).to_owned()));
    }

    pub(super) fn forget(&mut self, id: &TableId) {
        self.kept.retain(|table| table.id != *id);
    }

    /// Makes the tables describe the exchanges that match `filter`. Returns whether that is a change.
    pub(super) fn set_filter(&mut self, filter: &str, hides_routine: bool) -> bool {
        if self.filter == filter && self.non_routine_filter.is_some() == hides_routine {
            return false;
        }
        filter.clone_into(&mut self.filter);
        self.non_routine_filter = hides_routine.then(|| conjunction(filter, "!routine"));
        true
    }

    /// Makes the table of changes compare the `marked` period within `filter`. Without one, the table
    /// says that `key` marks it.
    pub(super) fn prepare_changes(&mut self, marked: Option<Period>, filter: String, key: &str) {
        let hides_routine = self.non_routine_filter.is_some();
        self.baseline.filter =
            if hides_routine { conjunction(&filter, "!routine") } else { filter };
        if self.baseline.mark(marked) {
            self.forget(&TableId::Changes);
        }
        if self.baseline.baseline().is_none() && self.position(&TableId::Changes).is_none() {
            let mut table = OpenTable::new(TableId::Changes, self.baseline.filter.clone());
            table.set_data(nothing(format!(
                ":diff TIME compares the traffic before and after a time, and :diff FILE with another \
                 capture. To compare a period with the time before it, press {key} at each of its ends \
                 in tab 1."
            )));
            self.kept.push(table);
        }
    }

    /// Makes the table of changes compare around a time, or with another capture.
    pub(super) fn compare_with(&mut self, baseline: Baseline) {
        self.baseline.named = Some(baseline);
        self.forget(&TableId::Changes);
    }

    fn position(&self, id: &TableId) -> Option<usize> {
        self.kept.iter().position(|table| table.id == *id && table.filter == self.filter_for(id))
    }

    fn filter_for(&self, id: &TableId) -> &str {
        match id {
            _ if id.is_reference() || id.is_linked() => "",
            // An incident may have only routine exchanges as its evidence.
            TableId::Findings => &self.filter,
            TableId::Changes => &self.baseline.filter,
            _ => self.non_routine_filter.as_ref().unwrap_or(&self.filter),
        }
    }
}

/// Whether `table` has the findings of the whole input.
fn is_summarised(table: &OpenTable) -> bool {
    table.id == TableId::Findings && table.filter.is_empty()
}

// Background work.
impl Tables {
    /// The findings of the whole input; `None` until they have been computed.
    pub(super) fn findings(&self) -> Option<&FindingsSummary> {
        self.findings.as_ref()
    }

    /// The next build that is due: of the table on the screen or, if `wants_findings`, of the
    /// findings.
    pub(super) fn next_task(
        &mut self,
        shown: Option<&TableId>,
        input: InputVersion,
        wants_findings: bool,
    ) -> Option<Task> {
        if let Some(task) = self.listing.as_mut().and_then(Listing::task) {
            return Some(task);
        }
        if wants_findings && !self.kept.iter().any(is_summarised) {
            let findings = OpenTable::new(TableId::Findings, String::new());
            self.kept.push(findings);
        }
        // The findings of log segments come from the files, not from the index.
        let is_fixed = |table: &OpenTable| {
            table.id.is_reference() || (self.unit == Unit::Batch && is_summarised(table))
        };
        let findings = self.kept.iter().position(is_summarised);
        let wanted = [shown.and_then(|id| self.position(id)), findings.filter(|_| wants_findings)];
        let (now, baseline) = (Instant::now(), self.baseline.baseline());
        let is_built =
            |id: &TableId| !id.is_supplied() && (*id != TableId::Changes || baseline.is_some());
        let (idx, version) = wanted.into_iter().flatten().find_map(|idx| {
            let table = self.kept.get(idx).filter(|it| is_built(&it.id))?;
            let version = if is_fixed(table) {
                InputVersion::default()
            } else if table.id == TableId::Findings {
                input
            } else {
                // The other tables count idle traffic.
                InputVersion { activity: input.revision, ..input }
            };
            table.refresh.is_due(version, now).then_some((idx, version))
        })?;
        if Some(idx) != findings {
            // They share a lane.
            let others = self.kept.iter_mut().filter(|table| !is_summarised(table));
            others.for_each(|table| table.refresh.cancel());
        }
        self.last_ticket += 1;
        let table = self.kept.get_mut(idx)?;
        table.refresh.start(self.last_ticket, version, now);
        let (id, filter) = (table.id.clone(), table.filter.clone());
        let baseline = if id == TableId::Changes { baseline } else { None };
        Some(Task::BuildTable { ticket: self.last_ticket, id, filter, baseline })
    }

    /// Applies the output of a build, unless it has been superseded.
    pub(super) fn apply(&mut self, ticket: u64, reply: TableReply) {
        if let (Some(listing), TableReply::Selected(numbers)) = (&mut self.listing, &reply) {
            return listing.apply(ticket, numbers);
        }
        let mut kept = self.kept.iter_mut();
        let Some(table) = kept.find(|table| table.refresh.is_running(ticket)) else {
            return;
        };
        match reply {
            TableReply::Progress(n) => table.progress = n,
            TableReply::Selected(_) => {}
            TableReply::Built(built) => {
                table.set_data(built.data);
                let previous = table.timeline.take();
                table.timeline = built.timeline.map(|new| TimelineView::new(new, previous));
                table.refresh.finish(Instant::now());
                if is_summarised(table) {
                    self.findings = built.findings;
                }
            }
        }
    }
}

// The timeline of the findings.
impl Tables {
    /// That of the whole input; `None` until it has been computed.
    pub(super) fn timeline(&self) -> Option<&Timeline> {
        let table = self.kept.iter().find(|table| is_summarised(table))?;
        table.timeline.as_ref().map(TimelineView::timeline)
    }

    /// Gives the focus back to the rows.
    pub(super) fn blur_timelines(&mut self) {
        let views = self.kept.iter_mut().filter_map(|table| table.timeline.as_mut());
        views.for_each(TimelineView::blur);
    }

    /// Starts to find the exchanges under the cursor, which [`Self::take_listing`] then returns.
    pub(super) fn request_listing(&mut self, id: &TableId, width: u16) {
        self.last_ticket += 1;
        self.listing = self.get(id).and_then(|table| {
            let cursor = table.timeline.as_ref()?.selection(width);
            Some(Listing::new(self.last_ticket, cursor, table.filter.clone()))
        });
    }

    pub(super) fn take_listing(&mut self) -> Option<ExchangeSet> {
        self.listing.as_mut()?.found.take()
    }
}
