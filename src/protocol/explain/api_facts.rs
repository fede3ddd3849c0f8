//! The purpose, callers and version history of each API, embedded from `apis/*.json`.
//!
//! The text is original to this project. A release or KIP is omitted where it is uncertain. Wire
//! layouts are in the message definitions.

use std::sync::OnceLock;

use serde::Deserialize;

use crate::protocol::schema::ApiKey;

/// The reference documentation of one API.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApiFacts {
    /// The API name, such as `Fetch`.
    pub api: String,
    /// One short sentence.
    pub summary: String,
    /// A paragraph on what the API does and its common pitfalls.
    pub purpose: String,
    /// Client methods, tools or nodes that send the request, most common first.
    pub callers: Vec<String>,
    /// The Kafka release that introduced the API.
    pub since: Option<String>,
    /// The Kafka release that removed the API.
    pub removed: Option<String>,
    /// The KIPs that changed the API, in ascending order.
    pub kips: Vec<KipFact>,
    /// Every version ever released, in ascending order.
    pub versions: Vec<VersionFact>,
    /// Notes that apply to several versions.
    pub history: Option<String>,
}

/// A Kafka Improvement Proposal (KIP) that changed an API.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KipFact {
    /// The KIP number.
    pub kip: u16,
    /// The change, as a phrase that follows the number: `KIP-405` `adds tiered storage`.
    pub what: String,
}

/// The changes in one version of an API.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct VersionFact {
    /// The API version.
    pub version: i16,
    /// The first Kafka release in which this version was stable.
    pub kafka: Option<String>,
    /// The KIP that introduced this version.
    pub kip: Option<u16>,
    /// The changes, in full sentences.
    pub what: String,
}

impl ApiFacts {
    /// The KIPs that changed the API or introduced one of its versions.
    pub(crate) fn kip_numbers(&self) -> impl Iterator<Item = u16> {
        self.kips.iter().map(|it| it.kip).chain(self.versions.iter().filter_map(|it| it.kip))
    }
}

impl VersionFact {
    /// The release and KIP, such as `Kafka 2.8, KIP-516`; empty if neither is known.
    pub fn source(&self) -> String {
        let release = self.kafka.as_ref().map(|release| format!("Kafka {release}"));
        let kip = self.kip.map(|kip| format!("KIP-{kip}"));
        let known: Vec<String> = release.into_iter().chain(kip).collect();
        known.join(", ")
    }
}

/// The documentation of `api`, or `None` if it is not in the embedded release.
pub fn api_facts(api: ApiKey) -> Option<&'static ApiFacts> {
    static FACTS: OnceLock<Vec<Option<ApiFacts>>> = OnceLock::new();
    let facts = FACTS.get_or_init(|| {
        // A file that fails to parse is skipped here and caught by the tests.
        let all: Vec<ApiFacts> =
            FILES.iter().filter_map(|text| serde_json::from_str(text).ok()).collect();
        let mut slots = Vec::new();
        for facts in all {
            let Some(api) = ApiKey::parse(&facts.api) else {
                continue;
            };
            let idx = usize::try_from(api.0).unwrap_or_default();
            if slots.len() <= idx {
                slots.resize_with(idx + 1, || None);
            }
            if let Some(slot) = slots.get_mut(idx) {
                *slot = Some(facts);
            }
        }
        slots
    });
    facts.get(usize::try_from(api.0).ok()?)?.as_ref()
}

macro_rules! files {
    ($($name:literal)*) => {
        const FILES: &[&str] = &[
            $(include_str!(concat!("apis/", $name, ".json")),)*
        ];
    };
}

files! {
    "AddOffsetsToTxn"
    "AddPartitionsToTxn"
    "AddRaftVoter"
    "AllocateProducerIds"
    "AlterClientQuotas"
    "AlterConfigs"
    "AlterPartition"
    "AlterPartitionReassignments"
    "AlterReplicaLogDirs"
    "AlterShareGroupOffsets"
    "AlterUserScramCredentials"
    "ApiVersions"
    "AssignReplicasToDirs"
    "BeginQuorumEpoch"
    "BrokerHeartbeat"
    "BrokerRegistration"
    "ConsumerGroupDescribe"
    "ConsumerGroupHeartbeat"
    "ControlledShutdown"
    "ControllerRegistration"
    "CreateAcls"
    "CreateDelegationToken"
    "CreatePartitions"
    "CreateTopics"
    "DeleteAcls"
    "DeleteGroups"
    "DeleteRecords"
    "DeleteShareGroupOffsets"
    "DeleteShareGroupState"
    "DeleteTopics"
    "DescribeAcls"
    "DescribeClientQuotas"
    "DescribeCluster"
    "DescribeConfigs"
    "DescribeDelegationToken"
    "DescribeGroups"
    "DescribeLogDirs"
    "DescribeProducers"
    "DescribeQuorum"
    "DescribeShareGroupOffsets"
    "DescribeTopicPartitions"
    "DescribeTransactions"
    "DescribeUserScramCredentials"
    "ElectLeaders"
    "EndQuorumEpoch"
    "EndTxn"
    "Envelope"
    "ExpireDelegationToken"
    "Fetch"
    "FetchSnapshot"
    "FindCoordinator"
    "GetTelemetrySubscriptions"
    "Heartbeat"
    "IncrementalAlterConfigs"
    "InitProducerId"
    "InitializeShareGroupState"
    "JoinGroup"
    "LeaderAndIsr"
    "LeaveGroup"
    "ListConfigResources"
    "ListGroups"
    "ListOffsets"
    "ListPartitionReassignments"
    "ListTransactions"
    "Metadata"
    "OffsetCommit"
    "OffsetDelete"
    "OffsetFetch"
    "OffsetForLeaderEpoch"
    "Produce"
    "PushTelemetry"
    "ReadShareGroupState"
    "ReadShareGroupStateSummary"
    "RemoveRaftVoter"
    "RenewDelegationToken"
    "SaslAuthenticate"
    "SaslHandshake"
    "ShareAcknowledge"
    "ShareFetch"
    "ShareGroupDescribe"
    "ShareGroupHeartbeat"
    "StopReplica"
    "StreamsGroupDescribe"
    "StreamsGroupHeartbeat"
    "StreamsGroupTopologyDescriptionUpdate"
    "SyncGroup"
    "TxnOffsetCommit"
    "UnregisterBroker"
    "UnregisterController"
    "UpdateFeatures"
    "UpdateMetadata"
    "UpdateRaftVoter"
    "Vote"
    "WriteShareGroupState"
    "WriteTxnMarkers"
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{Catalogue, Direction, Versions};

    #[test]
    fn every_api_documents_every_version() {
        let catalogue = Catalogue::current();
        for api in ApiKey::all() {
            let facts = api_facts(api).unwrap_or_else(|| panic!("{api} has no facts"));
            let ever = [Direction::Request, Direction::Response]
                .map(|direction| catalogue.api(api, direction).unwrap().ever)
                .into_iter()
                .fold(Versions::NONE, Versions::hull);
            let documented = facts.versions.iter().map(|fact| fact.version);
            assert!(documented.eq(ever.iter()), "{api}");
        }
    }

    #[test]
    fn descriptions_are_ascii_sentences() {
        for api in ApiKey::all() {
            let facts = api_facts(api).unwrap();
            let versions = facts.versions.iter().map(|fact| &fact.what);
            let sentences =
                [&facts.summary, &facts.purpose].into_iter().chain(&facts.history).chain(versions);
            for sentence in sentences {
                assert!(sentence.ends_with('.') && sentence.is_ascii(), "{api}: {sentence}");
            }
            assert!(facts.summary.len() <= 90, "{api}: {}", facts.summary);
            assert!(!facts.callers.is_empty(), "{api}");
            assert!(facts.kips.is_sorted_by_key(|fact| fact.kip), "{api}");
        }
    }

    #[test]
    fn source_lists_release_and_kip_if_known() {
        let fact = |kafka: Option<&str>, kip| VersionFact {
            version: 0,
            kafka: kafka.map(str::to_owned),
            kip,
            what: String::new(),
        };
        assert_eq!(fact(Some("2.8"), Some(516)).source(), "Kafka 2.8, KIP-516");
        assert_eq!(fact(None, Some(516)).source(), "KIP-516");
        assert_eq!(fact(None, None).source(), "");
    }
}
