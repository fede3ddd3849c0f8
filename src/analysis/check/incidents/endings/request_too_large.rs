//! `request-too-large`: the broker closes the connection when it reads the size of a request.

use super::{group, incident};
use crate::analysis::check::{
    evidence::{FieldRef, Pointer},
    incidents::{figure::Figure, incident::Incident, kind::IncidentKind, traffic::Traffic},
};
use crate::analysis::history::endings::{Reason, TcpConnection};
use crate::protocol::event::counted;

/// The size prefix does not count towards `socket.request.max.bytes`.
const PREFIX_LEN: u32 = 4;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &[TcpConnection<'_>]) -> Vec<Incident> {
    let by_host = group(connections, |connection| {
        accepted(connection).map(|_| connection.client(traffic).address)
    });
    by_host.values().filter_map(|connections| of_host(traffic, connections)).collect()
}

fn accepted(connection: &TcpConnection<'_>) -> Option<u32> {
    match connection.ending.reason? {
        Reason::TooLarge(accepted) => Some(accepted.saturating_sub(PREFIX_LEN)),
        _ => None,
    }
}

fn of_host(traffic: &Traffic<'_>, connections: &[&TcpConnection<'_>]) -> Option<Incident> {
    let request = |connection: &TcpConnection<'_>| connection.last_exchange()?.request;
    // A close after a whole request has many possible causes, so it must occur twice. One close in
    // the middle of a request is enough.
    let is_cut = |connection: &&TcpConnection<'_>| {
        request(connection).is_some_and(|request| request.ended.is_some())
    };
    if connections.len() <= 1 && !connections.iter().any(is_cut) {
        return None;
    }
    let size = |connection: &TcpConnection<'_>| {
        request(connection).map_or(0, |request| request.size.saturating_sub(PREFIX_LEN))
    };
    let rejected = connections.iter().map(|connection| size(connection)).min()?;
    let accepted = connections.iter().filter_map(|connection| accepted(connection)).max()?;
    let comparison = match accepted {
        0 => String::new(),
        _ => format!("; the largest that it answered had {accepted} bytes"),
    };
    let mut incident =
        incident(traffic, IncidentKind::RequestTooLarge, connections, |connection| {
            (connection.failure(), format!("closed on a request of {} bytes", size(connection)))
        });
    for piece in incident.evidence.iter_mut().filter(|piece| piece.n.is_some()) {
        piece.pointer = Pointer::Field(FieldRef::request(&["size"]));
    }
    Some(Incident {
        summary: format!(
            "the broker closed {} on a request of {rejected} bytes or more{comparison}",
            counted(connections.len(), "connection"),
        ),
        advice: format!(
            "send smaller records and batches, or raise socket.request.max.bytes on the brokers \
             (or the limit of a proxy) to at least {}",
            connections.iter().map(|connection| size(connection)).max()?,
        ),
        figures: vec![
            (Figure::Connections, connections.len() as i64),
            (Figure::RejectedBytes, rejected.into()),
            (Figure::AcceptedBytes, accepted.into()),
        ],
        primary: connections.iter().position(|connection| size(connection) == rejected),
        ..incident
    })
}
