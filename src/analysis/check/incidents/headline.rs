//! The one-line headline of an incident, which says what harm was done.
//!
//! Causes and figures are left to the summary, apart from the number of records that were lost
//! or duplicated. A headline must be true of every incident of its kind.

use super::{
    incident::{Incident, RecordHarm},
    kind::{Impact, IncidentKind::*},
};
use crate::protocol::event::counted;

impl Incident {
    /// The worst harm that the incident or its symptoms did, such as `355 records of orders were
    /// lost`; `None` if the summary serves as the headline. Strings from the wire are not escaped.
    pub(crate) fn headline(&self) -> Option<String> {
        record_harm(self.worse_symptom().unwrap_or(self)).or_else(|| client_harm(self))
    }
}

fn record_harm(incident: &Incident) -> Option<String> {
    if incident.records == RecordHarm::Intact {
        return None;
    }
    let fate = incident.fate_of_records();
    // Only offsets give an exact count of lost records. Refused `acks=0` writes are estimated.
    let is_exact = incident.figure("to_offset").or(incident.figure("batches")).is_some();
    let is_estimate = incident.records == RecordHarm::Lost && !is_exact;
    let figure = incident.figure("records").filter(|_| !is_estimate);
    let records = figure.map_or_else(|| "records".to_owned(), |n| counted(n, "record"));
    let verb = if figure == Some(1) { "was" } else { "were" };
    let topics = &incident.scope.topics;
    Some(match topics.first().filter(|_| topics.len() == 1) {
        Some(topic) => format!("{records} of {topic} {verb} {fate}"),
        None => format!("{records} {verb} {fate}"),
    })
}

/// A subject is omitted where it can be a long list of addresses.
fn client_harm(incident: &Incident) -> Option<String> {
    let subject = &incident.subject;
    Some(match incident.kind {
        Tls => format!("connections of {subject} failed"),
        SecurityMismatch => "connections were rejected".to_owned(),
        AdvertisedListener if incident.impact == Impact::Waste => {
            format!("{subject} may not have reached its brokers")
        }
        AdvertisedListener => "requests did not reach their broker".to_owned(),
        NotForwarded => format!("connections to {subject} failed"),
        SkippedBroker => format!("a broker behind {subject} was not used"),
        AuthFailures => format!("access was denied to {subject}"),
        SaslSessionExpiry | RequestTooLarge | IdleTimeout => {
            format!("requests of {subject} failed")
        }
        BrokerUnavailable => format!("{subject} left clients unserved"),
        SlowBroker => format!("{subject} kept clients waiting"),
        SlowReplication => "writes were acknowledged late".to_owned(),
        Throttled => format!("requests of {subject} were delayed"),
        NetworkStall => "messages were held up in TCP".to_owned(),
        LongWait => "clients waited long for responses".to_owned(),
        OfflinePartition => format!("reads and writes of {subject} were blocked"),
        BrokenGuarantee => format!("responses about {subject} were inconsistent"),
        TransactionTimeout => format!("writes of {subject} failed"),
        ProducerFenced => format!("a producer lost {subject}"),
        UnknownTopic => format!("requests for {subject} failed"),
        StaleLeader => "requests to a former leader failed".to_owned(),
        ProduceFailures => format!("writes to {subject} failed"),
        HangingTransaction => "records were withheld from read_committed consumers".to_owned(),
        OffsetOutOfRange => format!("a consumer lost its position in {subject}"),
        InconsistentAssignors => format!("a member of {subject} could not do its work"),
        StuckConsumer => format!("{subject} got stuck"),
        PollTimeout | SessionTimeout => format!("{subject} lost a member"),
        NonMemberCommits | NoCommits => format!("progress was not saved in {subject}"),
        RebalanceLoop => format!("{subject} kept being interrupted"),
        RebalanceWait => format!("{subject} was held up"),
        PersistentError => match Vec::from_iter(incident.scope.client_ids()).as_slice() {
            [] => "requests failed".to_owned(),
            [only] => format!("requests of client {only} failed"),
            several => format!("requests of {} clients failed", several.len()),
        },
        NoProgress if incident.figure("replaced").is_some() => {
            format!("{subject} had to connect again")
        }
        NoProgress if incident.impact == Impact::Waste => {
            format!("{subject} may have got nothing done")
        }
        NoProgress if incident.figure("timeout_ms").is_some() => {
            format!("requests of {subject} kept timing out")
        }
        NoProgress => format!("{subject} got nothing done"),
        UnreadRecords => format!("{subject} left records waiting"),
        HotPartition => format!("a consumer of {subject} fell behind"),
        ConsumerLag => format!("{subject} fell behind"),
        PartitionerMismatch => format!("per-key order was lost in {subject}"),
        CommitOffByOne => format!("{subject} will repeat records on resuming"),
        AbortedReads => format!("{subject} read uncommitted data"),
        MinBytesWait => format!("records reached {subject} late"),
        LingerWait => format!("records left {subject} late"),
        IdleConsumers => format!("{subject} had capacity unused"),
        ConnectionChurn | MetadataStorm | CommitPerRecord | BusyPolling | TinyBatches => {
            format!("{subject} added load to brokers")
        }
        _ => return None,
    })
}
