//! What happened to the cluster, with which a report starts: its restarts and outages, and the clients
//! that did not get through them.

use std::collections::BTreeSet;

use crate::analysis::history::{
    ExchangeFilter, History,
    brokers::{BrokerEvent, may_be_same_cluster},
    error_fates::{Failure, RunEnd},
    focus::Focus,
    offsets::ClientKey,
    periods::Period,
};
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::Exchange;

/// From this version, AddPartitionsToTxn is sent by brokers (KIP-890).
const FIRST_VERIFYING_VERSION: i16 = 4;

#[derive(Default)]
pub(crate) struct ClusterSummary<'a> {
    pub(crate) events: Vec<BrokerEvent>,
    /// The producers whose transaction ended in a fatal error during an event, and those errors.
    pub(crate) failed: BTreeSet<ClientKey<'a>>,
    pub(crate) fatal_codes: BTreeSet<i16>,
    /// The producers that did not send refused records again during an event.
    pub(crate) dropped: BTreeSet<ClientKey<'a>>,
}

impl<'a> ClusterSummary<'a> {
    /// The events in the window of `focus`, and the clients whose last failure `keep` selects.
    pub(crate) fn of(history: &History<'a>, keep: ExchangeFilter<'_>, focus: &Focus<'_>) -> Self {
        let examined = history.examined_period().unwrap_or(Period::ALWAYS);
        let events = history.brokers().events.iter();
        let events = events.filter(|it| focus.is_in_window(it.absence().intersection(examined)));
        let mut summary = ClusterSummary { events: events.cloned().collect(), ..Self::default() };
        for run in history.error_fates().runs().iter().filter(|run| run.end >= RunEnd::Abandoned) {
            let Some(last) = run.failures.last() else { continue };
            let Some(exchange) = history.index.exchange(last.n as usize) else { continue };
            if run.end == RunEnd::Fatal && !has_lost_transaction(last, &exchange) {
                continue;
            }
            let cluster = history.topology.cluster_of(&exchange);
            let is_during = |event: &BrokerEvent| {
                may_be_same_cluster(event.cluster, cluster)
                    && event.aftermath().contains(last.answered)
            };
            if !summary.events.iter().any(is_during) || !keep(&exchange) {
                continue;
            }
            let client = ClientKey::of(history.index, &exchange);
            if run.end == RunEnd::Abandoned {
                summary.dropped.insert(client);
            } else {
                summary.failed.insert(client);
                summary.fatal_codes.insert(last.code);
            }
        }
        summary
    }
}

/// Whether a coordinator told a producer that its transaction is gone, as a long delay can make it do.
/// After such an error in a write, the producer can still abort and go on.
fn has_lost_transaction(failure: &Failure, exchange: &Exchange) -> bool {
    let is_from_producer = match failure.api {
        ApiKey::END_TXN | ApiKey::ADD_OFFSETS_TO_TXN | ApiKey::TXN_OFFSET_COMMIT => true,
        ApiKey::ADD_PARTITIONS_TO_TXN => {
            exchange.api.is_some_and(|(_, it)| it < FIRST_VERIFYING_VERSION)
        }
        _ => false,
    };
    is_from_producer
        && matches!(failure.code, PRODUCER_FENCED | INVALID_PRODUCER_EPOCH | INVALID_TXN_STATE)
}
