//! Tells a member that stopped by itself from one that a failing broker held up.

use std::net::IpAddr;

use foldhash::HashMap;

use super::evidence::client;
use crate::analysis::check::incidents::{incident::Incident, kind::IncidentKind, traffic::Traffic};
use crate::analysis::history::{
    ClientActivity,
    defaults::{MIN_SESSION_TIMEOUT, RETRY_BACKOFF_MAX},
    groups::Member,
    periods::Period,
};
use crate::protocol::event::MILLISECOND;

/// Knows the activity of the clients that it has been asked about.
#[derive(Default)]
pub(super) struct Idleness(HashMap<(String, Option<IpAddr>), ClientActivity>);

/// Takes the members out of each outage's scope that never tried to reach a broker when it began, so that
/// it does not explain their silence.
pub(in crate::analysis::check::incidents) fn release_bystanders(
    incidents: &mut [Incident],
    traffic: &Traffic<'_>,
) {
    let mut idleness = Idleness::default();
    for outage in incidents.iter_mut().filter(|it| it.kind == IncidentKind::BrokerUnavailable) {
        let periods = outage.periods();
        for member in traffic.history.groups().iter().flat_map(|group| &group.members) {
            if let Some(client) = client(member).filter(|it| outage.scope.clients.contains(it))
                && periods.iter().all(|period| idleness.stops_at(traffic, member, period.start))
            {
                outage.scope.clients.remove(&client);
            }
        }
    }
}

impl Idleness {
    /// Whether the client of a member did nothing from just after `time`, for longer than the time between
    /// two heartbeats.
    pub(super) fn stops_at(&mut self, traffic: &Traffic<'_>, member: &Member, time: i64) -> bool {
        let Some((id, Some(host))) = client(member) else { return false };
        let session = member.session_timeout_ms.unwrap_or(0).saturating_mul(MILLISECOND);
        let start = time.saturating_add(RETRY_BACKOFF_MAX);
        let period = Period::new(start, start.saturating_add(MIN_SESSION_TIMEOUT.max(session / 2)));
        let is_watched = traffic.index.times().is_some_and(|(_, end)| period.end <= end);
        let activity = self.0.entry((id, Some(host))).or_insert_with_key(|(id, _)| {
            ClientActivity::of(&traffic.history, host, |it| it.client(traffic).id == id)
        });
        is_watched && activity.longest_idle(&traffic.history, period) >= period.length()
    }
}
