//! Finds why records were deleted unread, where the capture shows that a short retention is not the
//! whole reason.

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{requests::wording::timestamp_unit, traffic::Traffic},
};
use crate::analysis::history::{
    offsets::{Position, latest, partition_of, visit_records},
    topology::AdminOperation,
};
use crate::protocol::event::{DAY, MILLISECOND, counted};
use crate::source::session::{Exchange, Partition};

/// Records that are a day old when they are written lose a noticeable part of their retention,
/// which is 7 days by default. Clocks and time zones account for less.
const MIN_AGE: i64 = DAY;

pub(super) struct EarlyDeletion {
    /// What the capture shows, as a clause for the summary.
    pub(super) fact: String,
    pub(super) advice: &'static str,
    pub(super) evidence: Option<Evidence>,
}

/// Explains why the log of a partition starts after the position that a consumer had. `resumed` is
/// the fetch with which the consumer went on.
pub(super) fn explain(
    traffic: &Traffic<'_>,
    partition: Partition,
    resumed: Position,
) -> Option<EarlyDeletion> {
    let fetch = traffic.index.exchange(resumed.n as usize)?;
    on_request(traffic, partition, &fetch).or_else(|| by_timestamp(traffic, partition, &fetch))
}

fn on_request(
    traffic: &Traffic<'_>,
    partition: Partition,
    fetch: &Exchange,
) -> Option<EarlyDeletion> {
    let offsets = traffic.history.offsets();
    let topic = offsets.reader.topic(partition);
    let action = traffic.history.topology.actions.iter().rfind(|action| {
        action.operation == AdminOperation::DeleteRecords
            && action.time < fetch.time()
            && action.cluster == offsets.cluster(partition)
            && *action.name == *topic
    })?;
    let request = traffic.index.exchange(action.n as usize)?;
    let fact =
        format!("{} had removed records of the topic with DeleteRecords", traffic.client(&request));
    let field = FieldRef::request(&["Offset"]).in_partition(topic, partition.index);
    Some(EarlyDeletion {
        evidence: Some(Evidence::field(&request, field, fact.clone())),
        fact,
        advice: "delete records only up to the lowest offset that the topic's groups have committed",
    })
}

/// Dates the last batch that was written before the fetch or, without one, the next that was read.
fn by_timestamp(
    traffic: &Traffic<'_>,
    partition: Partition,
    fetch: &Exchange,
) -> Option<EarlyDeletion> {
    let offsets = traffic.history.offsets();
    let server = fetch.server();
    let log = offsets.logs.get(&((server.addr, server.port), partition));
    let written = log.and_then(|log| latest(&log.appends, fetch.time()));
    let sample = written.or_else(|| {
        let deliveries = &offsets.readings.get(&(fetch.connection, partition))?.deliveries;
        deliveries.iter().map(|delivery| delivery.end).find(|end| end.time >= fetch.time())
    })?;
    let mut newest = None;
    visit_records(traffic.session, traffic.index, sample.n, |record| {
        if partition_of(&offsets.reader, record) == Some(partition) {
            newest = newest.max(record.timestamp);
        }
    });
    // A broker dates a segment without timestamps by its file.
    let timestamp = newest.filter(|&timestamp| timestamp >= 0)?;
    let age = sample.time.saturating_sub(timestamp.saturating_mul(MILLISECOND));
    if age < MIN_AGE || has_append_time(traffic, sample.n) {
        return None;
    }
    let fact = match timestamp_unit(timestamp, sample.time) {
        Some(unit) => format!("the records' timestamps are in {unit}, which dates them in 1970"),
        None if written.is_some() => format!(
            "the records' timestamps were {} old when they were written",
            counted(age / DAY, "day")
        ),
        // Fetched records may simply have been in the log for that long.
        None => return None,
    };
    let side = if written.is_some() { FieldRef::request } else { FieldRef::response };
    let field = side(&["max_timestamp", "timestamp"])
        .in_batch()
        .in_partition(offsets.reader.topic(partition), partition.index);
    Some(EarlyDeletion {
        evidence: traffic.cite(sample.n, field, fact.clone()),
        fact,
        advice: "give records the current time in milliseconds, or set the topic's \
                 message.timestamp.type=LogAppendTime, since brokers expire records by their \
                 timestamps",
    })
}

/// Whether exchange `n` is a write whose timestamps the broker replaced.
fn has_append_time(traffic: &Traffic<'_>, n: u32) -> bool {
    let response =
        traffic.index.exchange(n as usize).and_then(|exchange| traffic.response(&exchange));
    response
        .iter()
        .flat_map(|response| response.rows("Responses"))
        .flat_map(|topic| topic.rows("PartitionResponses"))
        .any(|row| row.int("LogAppendTimeMs") > Some(0))
}
