//! `lost-records` with `acks=0`: a broker can refuse such a write only by closing the connection.

use std::collections::BTreeSet;

use super::{group, incident};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef, SegmentRef},
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, phrases::list, settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Subject,
    endings::{Reason, TcpConnection},
};
use crate::protocol::event::{MILLISECOND, SECOND, counted, times};
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Partition, PartitionReader, PartitionRules};

/// Requests that arrive within this time of the last one are a burst. The broker may have refused any
/// of them, and reads none after that.
const BURST: i64 = MILLISECOND;

/// How long before a write, and how long after it, Metadata may show the leader change that made the
/// broker refuse it. A client that was disconnected asks for Metadata at once.
const MOVE_WINDOW: (i64, i64) = (60 * SECOND, 5 * SECOND);

/// Reports one incident per client.
pub(super) fn detect(traffic: &Traffic<'_>, connections: &[TcpConnection<'_>]) -> Vec<Incident> {
    if !connections.iter().any(is_refused) {
        return Vec::new();
    }
    let by_client = group(connections, |connection| {
        let has_such_writes = connection.exchanges().any(|exchange| is_unacknowledged(&exchange));
        has_such_writes.then(|| connection.client(traffic))
    });
    by_client.values().filter_map(|connections| of_client(traffic, connections)).collect()
}

fn is_refused(connection: &TcpConnection<'_>) -> bool {
    connection.ending.reason == Some(Reason::RefusedWrite)
}

fn is_unacknowledged(exchange: &Exchange) -> bool {
    !exchange.answered && exchange.records > 0
}

/// Whether the broker that got `write` lost the leadership of one of its partitions at about that time.
fn is_for_former_leader(traffic: &Traffic<'_>, write: &Exchange) -> bool {
    let (topology, time, (before, after)) = (&traffic.history.topology, write.time(), MOVE_WINDOW);
    let broker = topology.broker_of(write.connection, write.server(), time);
    let rules = PartitionRules::default();
    let mut reader = PartitionReader::new(traffic.session, rules);
    let rows = &reader.read(write, Direction::Request).rows;
    let written = Vec::from_iter(rows.iter().map(|row| row.partition));
    let moves = topology.moves_from(time.saturating_sub(before)).iter();
    moves.take_while(|moved| moved.time - time < after).any(|moved| {
        let is_moved =
            |&it: &Partition| (reader.topic(it), it.index) == moved.partition.name_and_index();
        Some(moved.from) == broker && written.iter().any(is_moved)
    })
}

fn of_client(traffic: &Traffic<'_>, all: &[&TcpConnection<'_>]) -> Option<Incident> {
    let connections: Vec<_> =
        all.iter().copied().filter(|connection| is_refused(connection)).collect();
    let mut refused = Vec::new();
    let (mut unread, mut in_burst) = (Vec::new(), Vec::new());
    let arrival = |exchange: &Exchange| exchange.request.map_or(0, |sent| sent.last_time);
    let mut accepted_bytes = 0;
    let size = |exchange: &Exchange| exchange.request.map_or(0, |sent| sent.size);
    for connection in all {
        let last = connection.last_unacknowledged();
        refused.extend(last.filter(|_| is_refused(connection)));
        for exchange in connection.exchanges().filter(is_unacknowledged) {
            match last {
                Some(last) if exchange.n > last.n && is_refused(connection) => {
                    unread.push(exchange)
                }
                Some(last) if exchange.n >= last.n => {}
                Some(last)
                    if is_refused(connection) && arrival(&last) - arrival(&exchange) < BURST =>
                {
                    in_burst.push(exchange)
                }
                _ => accepted_bytes = accepted_bytes.max(size(&exchange)),
            }
        }
    }
    // A single close has many possible causes, so it counts only if further writes were lost after
    // it, or if a burst went to a former leader.
    let is_misdirected = || in_burst.iter().any(|write| is_for_former_leader(traffic, write));
    if refused.len() <= 1 && unread.is_empty() && !is_misdirected() {
        return None;
    }
    let lost = || refused.iter().chain(&unread).chain(&in_burst);
    let records: i64 = lost().map(|exchange| i64::from(exchange.records)).sum();
    let scope = traffic.scope(lost());
    let mut summary = format!(
        "lost {} {} sent with acks=0: a broker closed the connection after a Produce \
         request for {} {}, which is how it refuses such a write",
        if in_burst.is_empty() { "about" } else { "up to" },
        counted(records, "record"),
        list(&scope.topics),
        times(refused.len()),
    );
    let library = traffic.library(connections.iter().map(|connection| connection.n));
    let mut advice = format!(
        "ask for acknowledgements{}, so that the producer learns of the error",
        library.mention(" with ", Setting::AcksAll),
    );
    let refused_bytes = refused.iter().map(size).min()?;
    // Size is blamed only if every refused request is over twice as large as any accepted request,
    // so that a chance difference is not taken for a limit.
    if accepted_bytes > 0 && refused_bytes / 2 > accepted_bytes {
        summary += &format!(
            "; those requests had {refused_bytes} bytes or more, and the others at most \
             {accepted_bytes}"
        );
        advice += "; keep batches below the topic's max.message.bytes, or raise it";
    } else {
        advice +=
            "; the broker logs it as \"Closing connection due to error during produce request\"";
    }
    let cite = |exchange, detail: &str| {
        Evidence::field(exchange, FieldRef::request(&["Acks"]), detail.to_owned())
    };
    let closes = refused.iter().map(|exchange| {
        cite(exchange, "the broker closed the connection in reply")
            .shown_by(SegmentRef::close(exchange.connection))
    });
    let late = unread
        .iter()
        .map(|exchange| cite(exchange, "sent after the broker had closed the connection"));
    let early =
        in_burst.iter().map(|exchange| cite(exchange, "arrived together with the last write"));
    let evidence = closes.chain(late).chain(early).collect();
    let onset = refused.iter().map(Exchange::time).min()?;
    let topology = &traffic.history.topology;
    let topics = refused.iter().flat_map(|exchange| {
        let names = traffic.index.topics(exchange);
        let cluster = topology.cluster_of(exchange);
        names.map(move |name| Subject::Topic(topology.topic(cluster, name, onset)))
    });
    let subjects: Vec<_> = topics.collect::<BTreeSet<_>>().into_iter().collect();
    let incident = Incident {
        summary,
        advice,
        scope,
        evidence,
        figures: vec![(Figure::Records, records), (Figure::Connections, connections.len() as i64)],
        ..incident(traffic, IncidentKind::LostRecords, &connections, |connection| {
            (connection.failure(), String::new())
        })
    };
    let incident = incident.naming_exchange(refused.first()?.n);
    Some(incident.after_last_change(traffic, &subjects, onset))
}
