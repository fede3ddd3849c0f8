//! The one analysis of a whole capture that all tables share. A filter selects from its results.

use std::{collections::BTreeMap, sync::Arc};

use super::TableInput;
use crate::analysis::check::{
    ClusterSummary, Coverage, Entry, Extent, Options, check_beside, timeline::spans, verdicts,
};
use crate::analysis::history::{History, brokers::BrokerEvent, endings::Endings, groups::Group};
use crate::analysis::stats::{
    GroupOffsets,
    clients::Clients,
    group_offsets,
    timeline::{LagScope, Timeline},
};
use crate::analysis::trouble::Correction;
use crate::output::render::{clients::RowAccounts, cluster_lines};
use crate::source::session::Exchange;

/// What the tables need of the history, which cannot be kept because it borrows the index.
pub(super) struct Analysis {
    pub findings: Findings,
    pub correction: Correction,
    pub groups: Arc<[Group]>,
    pub group_offsets: Vec<GroupOffsets>,
    /// By client id, each host with a summary of what the client did there.
    pub clients: BTreeMap<String, Vec<(String, String)>>,
}

/// The result of `check` for some exchanges.
pub(super) struct Findings {
    pub entries: Arc<[Entry]>,
    pub timeline: Option<Timeline>,
    /// What happened to the cluster.
    pub cluster: Vec<String>,
    pub events: Vec<BrokerEvent>,
    pub coverage: Coverage,
    pub(super) selects_nothing: bool,
}

impl Analysis {
    /// Analyses all exchanges of `input`, or waits for the thread that is doing so.
    pub(super) fn of(input: TableInput<'_>) -> Arc<Analysis> {
        let TableInput { session, index, stop, .. } = input;
        // Asking the filter reports the progress.
        let all = |exchange: &Exchange| (input.keep)(exchange) || !stop();
        session.derive_unless(index, stop, || {
            let mut parts = Default::default();
            let whole = TableInput { keep: &all, filter: None, ..input };
            let endings = Endings::of(session, index);
            let (findings, history) = Findings::beside(whole, &endings, |history| {
                history.store_inferences();
                let clients = RowAccounts::new(&Clients::of(history, &|_| true)).summaries();
                parts = (history.groups().into(), group_offsets(history), clients);
            });
            let (groups, group_offsets, clients) = parts;
            let verdicts =
                session.derive_unless(index, stop, || verdicts(&history, &findings.entries));
            let correction = Correction::of(session, index, &verdicts);
            Analysis { findings, correction, groups, group_offsets, clients }
        })
    }
}

impl Findings {
    /// Checks the exchanges that `input` selects.
    pub(super) fn of(input: TableInput<'_>) -> Findings {
        Findings::beside(input, &Endings::of(input.session, input.index), |_| {}).0
    }

    /// Also calls `beside` while the detectors run.
    fn beside<'a>(
        input: TableInput<'a>,
        endings: &'a Endings<'a>,
        beside: impl FnOnce(&History<'a>) + Send,
    ) -> (Findings, History<'a>) {
        let TableInput { session, index, keep, .. } = input;
        let options = Options { extent: Extent::All, slow: None };
        let focus = input.filter.map_or_default(|filter| filter.focus(session, index));
        let (entries, history) =
            check_beside(session, index, endings, keep, &focus, options, beside);
        let timeline =
            Timeline::of(&history, keep, spans(&entries), LagScope::Group).map(|mut timeline| {
                // Each span must have the index of its row, and routine notes share the last row.
                let mut entries = entries.iter();
                timeline.spans.retain(|_| entries.next().is_some_and(|entry| !entry.is_routine()));
                timeline
            });
        let coverage = Coverage::of(&history);
        let summary = ClusterSummary::of(&history, keep, &focus);
        let (cluster, events) = (cluster_lines(&summary, Extent::All), summary.events);
        let selects_nothing = !index.is_empty() && !index.exchanges().any(|it| keep(&it));
        (
            Findings {
                entries: entries.into(),
                timeline,
                cluster,
                events,
                coverage,
                selects_nothing,
            },
            history,
        )
    }
}
