//! `request-too-large`: the broker closes the connection when it reads the size of a request.

use super::{group, incident};
use crate::analysis::check::{
    evidence::{FieldRef, Pointer},
    incidents::{incident::Incident, kind::IncidentKind, traffic::Traffic},
};
use crate::analysis::history::endings::{Link, Reason};
use crate::protocol::event::counted;

/// The size prefix does not count towards `socket.request.max.bytes`.
const PREFIX_LEN: u32 = 4;

pub(super) fn detect(traffic: &Traffic<'_>, links: &[Link<'_>]) -> Vec<Incident> {
    let by_host = group(links, |link| accepted(link).map(|_| link.client(traffic).address));
    let hosts = by_host.values();
    hosts.filter_map(|links| of_host(traffic, links)).collect()
}

fn accepted(link: &Link<'_>) -> Option<u32> {
    match link.ending.reason? {
        Reason::TooLarge(accepted) => Some(accepted.saturating_sub(PREFIX_LEN)),
        _ => None,
    }
}

fn of_host(traffic: &Traffic<'_>, links: &[&Link<'_>]) -> Option<Incident> {
    let request = |link: &Link<'_>| link.last_exchange()?.request;
    // One close after a whole request has many causes.
    let is_cut = |link: &&Link<'_>| request(link).is_some_and(|it| it.ended.is_some());
    (links.len() > 1 || links.iter().any(is_cut)).then_some(())?;
    let size = |link: &Link<'_>| request(link).map_or(0, |it| it.size.saturating_sub(PREFIX_LEN));
    let rejected = links.iter().map(|link| size(link)).min()?;
    let accepted = links.iter().filter_map(|link| accepted(link)).max()?;
    let comparison = match accepted {
        0 => String::new(),
        _ => format!("; the largest that it answered had {accepted} bytes"),
    };
    let mut incident = incident(traffic, IncidentKind::RequestTooLarge, links, |link| {
        (link.failure(), format!("closed on a request of {} bytes", size(link)))
    });
    for piece in incident.evidence.iter_mut().filter(|piece| piece.n.is_some()) {
        piece.pointer = Pointer::Field(FieldRef::request(&["size"]));
    }
    Some(Incident {
        summary: format!(
            "the broker closed {} on a request of {rejected} bytes or more{comparison}",
            counted(links.len(), "connection"),
        ),
        advice: format!(
            "send smaller records and batches, or raise socket.request.max.bytes on the brokers \
             (or the limit of a proxy) to at least {}",
            links.iter().map(|link| size(link)).max()?,
        ),
        figures: vec![
            ("connections", links.len() as i64),
            ("rejected_bytes", rejected.into()),
            ("accepted_bytes", accepted.into()),
        ],
        telling: links.iter().position(|link| size(link) == rejected),
        ..incident
    })
}
