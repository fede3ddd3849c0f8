//! Words the restarts and outages of brokers, one line each.

use std::collections::BTreeSet;

use crate::analysis::check::{ClusterSummary, Extent};
use crate::analysis::history::{
    brokers::{Broker, BrokerEvent, BrokerState},
    offsets::ClientKey,
};
use crate::analysis::model::{escape_unquoted, timestamp};
use crate::protocol::event::{Text, counted};
use crate::protocol::explain::ErrorCode;

/// Without `--all`, further events and clients are counted.
const LISTED_EVENTS: usize = 12;
const LISTED_CLIENTS: usize = 5;

/// The escaped lines with which a report starts; none if nothing happened to any broker.
pub(crate) fn cluster_lines(summary: &ClusterSummary<'_>, extent: Extent) -> Vec<String> {
    let limit = |usual| if extent == Extent::All { usize::MAX } else { usual };
    let mut lines =
        Vec::from_iter(summary.events.iter().take(limit(LISTED_EVENTS)).map(event_text));
    if let n_more @ 1.. = summary.events.len() - lines.len() {
        lines.push(format!("and {} (listed by --all)", counted(n_more, "more event")));
    }
    let listed = |clients: &BTreeSet<ClientKey<'_>>| {
        let names = clients.iter().map(|client| match client.address {
            Some(address) if !client.id.is_empty() => format!("{} at {address}", client.id),
            _ => client.to_string(),
        });
        escape_unquoted(&Text::list(limit(LISTED_CLIENTS), names))
    };
    if !summary.failed.is_empty() {
        let codes =
            Text::joined(", ", summary.fatal_codes.iter().map(|&it| ErrorCode(it).to_string()));
        lines.push(format!("fatal errors meanwhile: {} ({codes})", listed(&summary.failed)));
    }
    if !summary.dropped.is_empty() {
        lines.push(format!(
            "unacknowledged records were not sent again: {}",
            listed(&summary.dropped)
        ));
    }
    lines
}

/// E.g. `broker 1 restarted: stopped at 01:17:44, back by 01:18:21, leading by 01:18:28`. A state
/// that shows only when somebody asks may have begun earlier, and so has `by`.
pub(super) fn event_text(event: &BrokerEvent) -> String {
    let broker = match event.broker {
        Broker::Node(node) => format!("broker {}", node.id),
        Broker::At(server) => format!("the broker at {server}"),
    };
    let has = |state| event.time_of(state).is_some();
    let verb = if has(BrokerState::Silent) {
        "was unavailable"
    } else if event.is_controlled() {
        if has(BrokerState::Back) { "restarted" } else { "shut down" }
    } else if event.has_left {
        "left"
    } else {
        "was absent"
    };
    let mut states = Vec::from_iter(&event.states);
    // A narrow line should keep both ends of an outage.
    let is_detail = |state| state == BrokerState::Unlisted && has(BrokerState::Silent);
    states.sort_by_key(|&(&state, time)| (is_detail(state), time));
    let states = states.into_iter().filter_map(|(state, &time)| {
        let words = match state {
            BrokerState::HandingOver => return None,
            BrokerState::Stopped => "stopped at",
            BrokerState::Silent => "silent by",
            BrokerState::Unlisted if event.is_controlled() => return None,
            BrokerState::Unlisted => "not in Metadata at",
            BrokerState::Back if event.has_left => "back by",
            BrokerState::Back => "listed by",
            BrokerState::LeadingAgain => "leading by",
        };
        Some(format!("{words} {}", timestamp(time).strftime("%T")))
    });
    format!("{broker} {verb}: {}", Text::joined(", ", states))
}
