//! The one-line headline of an incident, which says what harm was done.
//!
//! Causes and figures are left to the summary, apart from the number of records that were lost
//! or duplicated. A headline must be true of every incident of its kind.

use super::{
    figure::Figure,
    incident::{Incident, RecordHarm},
    kind::{Impact, IncidentKind::*},
};
use crate::protocol::event::{Text, counted};

impl Incident {
    /// The worst harm that the incident or its symptoms did, such as `355 records of orders were
    /// lost`; `None` if the summary serves as the headline. Strings from the wire are not escaped.
    pub(crate) fn headline(&self) -> Option<Text> {
        match (client_harm(self), record_harm(self.worse_symptom().unwrap_or(self))) {
            (Some(outage), Some(records)) if self.kind == BrokerUnavailable => {
                Some(records + " when " + outage)
            }
            (clients, records) => records.or(clients),
        }
    }
}

fn record_harm(incident: &Incident) -> Option<Text> {
    if incident.records == RecordHarm::Intact {
        return None;
    }
    let fate = incident.fate_of_records();
    // Only offsets give a count of lost records. Refused `acks=0` writes are estimated.
    let is_exact = incident.figure(Figure::ToOffset).or(incident.figure(Figure::Batches)).is_some();
    let is_estimate = incident.records == RecordHarm::Lost && !is_exact;
    let figure = incident.figure(Figure::Records).filter(|_| !is_estimate);
    let records = figure.map_or_else(
        || "records".to_owned(),
        |n| format!("{}{}", incident.bound, counted(n, "record")),
    );
    let verb = if figure == Some(1) { "was" } else { "were" };
    let topics = &incident.scope.topics;
    Some(match topics.first().filter(|_| topics.len() == 1) {
        Some(topic) => Text::from(records) + " of " + Text::name(topic) + format!(" {verb} {fate}"),
        None => format!("{records} {verb} {fate}").into(),
    })
}

/// A subject is omitted where it can be a long list of addresses.
fn client_harm(incident: &Incident) -> Option<Text> {
    let subject = incident.subject.clone();
    Some(match incident.kind {
        Tls => "connections of " + subject + " failed",
        SecurityMismatch => "connections were rejected".into(),
        AdvertisedListener if incident.impact == Impact::Waste => {
            subject + " may not have reached its brokers"
        }
        AdvertisedListener => "requests did not reach their broker".into(),
        NotForwarded => "connections to " + subject + " failed",
        SkippedBroker => "a broker behind " + subject + " was not used",
        AuthFailures => "access was denied to " + subject,
        SaslSessionExpiry | RequestTooLarge | IdleTimeout => "requests of " + subject + " failed",
        BrokerUnavailable => subject + " left clients unserved",
        SlowBroker => subject + " kept clients waiting",
        SlowReplication => "writes were acknowledged late".into(),
        Throttled => "requests of " + subject + " were delayed",
        NetworkStall if incident.figure(Figure::FailedAttempts).is_some() => {
            "connections could not be opened".into()
        }
        NetworkStall => "messages were held up in TCP".into(),
        LongWait => "clients waited long for responses".into(),
        OfflinePartition => "reads and writes of " + subject + " were blocked",
        BrokenGuarantee => "responses about " + subject + " were inconsistent",
        TransactionTimeout => "writes of " + subject + " failed",
        ProducerFenced => "a producer lost " + subject,
        UnknownTopic => "requests for " + subject + " failed",
        StaleLeader => "requests to a former leader failed".into(),
        ProduceFailures => "writes to " + subject + " failed",
        HangingTransaction => "records were withheld from read_committed consumers".into(),
        OffsetOutOfRange => "a consumer lost its position in " + subject,
        InconsistentAssignors => "a member of " + subject + " could not do its work",
        StuckConsumer => subject + " got stuck",
        PollTimeout | SessionTimeout => subject + " lost a member",
        NonMemberCommits | NoCommits => "progress was not saved in " + subject,
        RebalanceLoop => subject + " kept being interrupted",
        RebalanceWait => subject + " was held up",
        PersistentError => match Vec::from_iter(incident.scope.client_ids()).as_slice() {
            [] => "requests failed".into(),
            [only] => "requests of " + Text::named("client", only) + " failed",
            several => format!("requests of {} clients failed", several.len()).into(),
        },
        NoProgress if incident.figure(Figure::Replaced).is_some() => {
            subject + " had to connect again"
        }
        NoProgress if incident.figure(Figure::BeforeService).is_some() => {
            subject + " had to wait for a broker"
        }
        NoProgress if incident.impact == Impact::Waste => subject + " may have got nothing done",
        NoProgress if incident.figure(Figure::TimeoutMs).is_some() => {
            "requests of " + subject + " kept timing out"
        }
        NoProgress => subject + " got nothing done",
        UnreadRecords => subject + " left records waiting",
        HotPartition => "a consumer of " + subject + " fell behind",
        ConsumerLag => subject + " fell behind",
        PartitionerMismatch => "per-key order was lost in " + subject,
        CommitOffByOne => subject + " will repeat records on resuming",
        AbortedReads => subject + " read uncommitted data",
        MinBytesWait => "records reached " + subject + " late",
        LingerWait => "records left " + subject + " late",
        IdleConsumers => subject + " had capacity unused",
        ConnectionChurn | MetadataStorm | CommitPerRecord | BusyPolling | TinyBatches => {
            subject + " added load to brokers"
        }
        _ => return None,
    })
}
