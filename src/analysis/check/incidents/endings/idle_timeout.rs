//! `idle-timeout`: a firewall, NAT or load balancer forgets idle connections without closing them.

use super::{group, incident};
use crate::analysis::check::{
    evidence::{SegmentRef, Sign},
    incidents::{
        incident::Incident, kind::IncidentKind, phrases::duration, settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    endings::{Link, Outcome, Reason},
};
use crate::protocol::event::{MILLISECOND, SECOND, counted};
use crate::protocol::schema::Direction;
use crate::source::session::Close;

pub(super) fn detect(traffic: &Traffic<'_>, links: &[Link<'_>]) -> Vec<Incident> {
    let by_host = group(links, |link| {
        let is_suspect = link.ending.reason == Some(Reason::Stale)
            || link.ending.reason.is_none() && link.ending.outcome == Outcome::Abandoned;
        (is_suspect || survived(link).is_some()).then(|| link.client(traffic).address)
    });
    let hosts = by_host.values();
    hosts.filter_map(|links| of_host(traffic, links)).collect()
}

fn survived(link: &Link<'_>) -> Option<i64> {
    match link.ending.reason? {
        Reason::IdleTimeout(survived) => Some(survived),
        _ => None,
    }
}

/// The silence that preceded the lost request.
fn idleness(link: &Link<'_>) -> Option<Absence> {
    let (sent, idle) = link.ending.sent.zip(link.ending.idle)?;
    Some(Absence {
        period: sent.saturating_sub(idle)..sent,
        // A host that was idle from the start has not been seen before.
        client: (!link.ending.is_idle_partial).then_some(link.connection.client.addr),
        server: Some(link.connection.server),
    })
}

/// `suspects` include connections that failed alike, but prove nothing.
fn of_host(traffic: &Traffic<'_>, suspects: &[&Link<'_>]) -> Option<Incident> {
    let links = Vec::from_iter(suspects.iter().copied().filter(|link| survived(link).is_some()));
    // A broker's own FIN can cross a request, and encrypted data may not be one.
    let is_proof = |link: &&Link<'_>| {
        link.ending.pending.is_some() && link.ending.outcome != Outcome::Server(Close::Fin)
    };
    (links.len() > 1 || links.iter().any(is_proof)).then_some(())?;
    let exact = links.iter().filter(|link| !link.ending.is_idle_partial);
    let upper = exact.filter_map(|link| link.ending.idle).min();
    let lower = links.iter().filter_map(|link| survived(link));
    let lower = lower.filter(|&lower| upper.is_none_or(|upper| lower < upper)).max().unwrap_or(0);
    let bounds = match upper.map(duration) {
        Some(upper) if lower >= SECOND => {
            format!("; the idle limit is between {} and {upper}", duration(lower))
        }
        Some(upper) => format!("; the idle limit is below {upper}"),
        None => "; they were idle when the capture began, so the limit is unknown".to_owned(),
    };
    let effect = |link: &Link<'_>| match link.ending.outcome {
        Outcome::Abandoned => "was retransmitted and never acknowledged",
        Outcome::Server(Close::Reset) => "got a reset",
        _ => "got a FIN",
    };
    let mut figures =
        vec![("connections", links.len() as i64), ("survived_idle_ms", lower / MILLISECOND)];
    figures.extend(upper.map(|upper| ("failed_idle_ms", upper / MILLISECOND)));
    let library = traffic.library(links.iter().map(|link| link.n));
    Some(Incident {
        summary: format!(
            "lost {} that had been idle: the next request {}, while the broker served other connections{bounds}",
            counted(links.len(), "connection"),
            effect(links.first()?),
        ),
        advice: format!(
            "raise the idle timeout of the load balancer, firewall or NAT on the path, or send TCP \
             keep-alives more often than that{}",
            library.mention(", or close idle connections sooner with ", Setting::IdleTimeout),
        ),
        figures,
        absences: links.iter().filter_map(|link| idleness(link)).collect(),
        explained_connections: suspects.iter().map(|link| link.n).collect(),
        ..incident(traffic, IncidentKind::IdleTimeout, &links, |link| {
            let segment = match (link.ending.outcome, link.ending.sent) {
                (Outcome::Abandoned, Some(sent)) => {
                    SegmentRef::next(link.n, Sign::Retransmission, Direction::Request, sent)
                }
                _ => link.failure(),
            };
            let idle = link.ending.idle.map(|idle| format!("after {} idle, ", duration(idle)));
            (segment, format!("{}the request {}", idle.unwrap_or_default(), effect(link)))
        })
    })
}
