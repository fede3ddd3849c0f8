//! The APIs that describe a cluster, and those between its brokers and controllers.

use super::{Entry, admin::with_brokers, answers, asks, names_subjects};
use crate::analysis::history::fields::Fields;
use crate::analysis::query::info::phrases::{Detail, Sides, listed, numbered, or, when};
use crate::protocol::event::{Text, counted};
use crate::protocol::schema::ApiKey;

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    let broker = || asks(&["BrokerId"], |it| numbered("broker", it.request.int("BrokerId")));
    Some(match api {
        ApiKey::API_VERSIONS => {
            asks(&["ClientSoftwareName", "ClientSoftwareVersion"], |Sides { request, .. }| {
                let version = request.text("ClientSoftwareVersion");
                Text::joined(" ", [request.text("ClientSoftwareName"), version])
            })
            .answers(&["ApiKeys"], |it| it.optional(it.count("ApiKeys", "API")))
        }
        ApiKey::METADATA => {
            asks(&["Topics.Name"], metadata).answers(&["Brokers", "Topics.Partitions"], cluster)
        }
        ApiKey::DESCRIBE_TOPIC_PARTITIONS => asks(&["Topics.Name"], |it| {
            if it.request.topics.is_empty() { "all topics".into() } else { it.asked() }
        })
        .answers(&["Topics.Partitions"], |it| it.count("Topics.Partitions", "partition")),
        ApiKey::DESCRIBE_CLUSTER => answers(&["EndpointType", "Brokers"], |it| {
            let endpoints = or(it.response.text("EndpointType"), "brokers");
            it.count("Brokers", endpoints.as_str().strip_suffix('s').unwrap_or("node"))
        }),
        ApiKey::GET_TELEMETRY_SUBSCRIPTIONS => {
            answers(&["RequestedMetrics"], |it| it.count("RequestedMetrics", "metric subscription"))
        }
        ApiKey::PUSH_TELEMETRY => asks(&["Terminating"], |it| {
            when(it.request.is_set("Terminating"), "the client is terminating")
        }),
        ApiKey::BROKER_HEARTBEAT => {
            asks(&["BrokerId", "CurrentMetadataOffset", "WantShutDown"], heartbeat)
                .answers(&["IsCaughtUp", "IsFenced", "ShouldShutDown"], broker_state)
        }
        ApiKey::BROKER_REGISTRATION => broker()
            .answers(&["BrokerEpoch"], |it| numbered("epoch", it.response.int("BrokerEpoch"))),
        ApiKey::UNREGISTER_BROKER | ApiKey::ASSIGN_REPLICAS_TO_DIRS => broker(),
        ApiKey::CONTROLLED_SHUTDOWN => broker().answers(&["RemainingPartitions"], |it| {
            it.count("RemainingPartitions", "remaining partition")
        }),
        ApiKey::ALLOCATE_PRODUCER_IDS => broker().answers(&["ProducerIdStart"], |it| {
            numbered("producer ids from", it.response.int("ProducerIdStart"))
        }),
        ApiKey::CONTROLLER_REGISTRATION | ApiKey::UNREGISTER_CONTROLLER => {
            asks(&["ControllerId"], |it| numbered("controller", it.request.int("ControllerId")))
        }
        ApiKey::ADD_RAFT_VOTER | ApiKey::REMOVE_RAFT_VOTER | ApiKey::UPDATE_RAFT_VOTER => {
            asks(&["VoterId"], |it| numbered("voter", it.request.int("VoterId")))
        }
        ApiKey::VOTE => {
            let paths = &[
                "Topics.Partitions.ReplicaId",
                "Topics.Partitions.ReplicaEpoch",
                "Topics.Partitions.PreVote",
            ];
            asks(paths, vote).answers(&["Topics.Partitions.VoteGranted"], |it| {
                let rows = it.response.rows("Topics.Partitions").into_iter();
                let votes = rows.filter_map(|row| row.flag("VoteGranted"));
                listed(votes.map(|is_granted| if is_granted { "granted" } else { "refused" }))
            })
        }
        ApiKey::BEGIN_QUORUM_EPOCH | ApiKey::END_QUORUM_EPOCH => {
            asks(&["Topics.Partitions.LeaderId", "Topics.Partitions.LeaderEpoch"], |it| {
                leader(it.request.rows("Topics.Partitions"))
            })
        }
        ApiKey::DESCRIBE_QUORUM => names_subjects(&["Topics.Partitions.PartitionIndex"])
            .answers(&["Topics.Partitions.LeaderId", "Topics.Partitions.LeaderEpoch"], |it| {
                leader(it.response.rows("Topics.Partitions"))
            }),
        ApiKey::ALTER_PARTITION => asks(
            &["Topics.Partitions.NewIsr", "Topics.Partitions.NewIsrWithEpochs.BrokerId"],
            |it| with_brokers(it, &it.request.partitions, "ISR"),
        ),
        ApiKey::FETCH_SNAPSHOT => names_subjects(&["Topics.Partitions.Partition"]),
        ApiKey::LEADER_AND_ISR | ApiKey::UPDATE_METADATA => names_subjects(&[
            "UngroupedPartitionStates.PartitionIndex",
            "TopicStates.PartitionStates.PartitionIndex",
        ]),
        ApiKey::STOP_REPLICA => names_subjects(&[
            "UngroupedPartitions.PartitionIndex",
            "Topics.PartitionIndexes",
            "TopicStates.PartitionStates.PartitionIndex",
        ]),
        _ => return None,
    })
}

fn metadata(it: Sides<'_>) -> Text {
    match (it.request.len("Topics"), it.messages.row.exchange.api) {
        // Version 0 has no null array.
        (None, _) | (Some(0), Some((_, 0))) => "all topics".into(),
        (Some(0), _) => "no topics".into(),
        _ => it.asked(),
    }
}

fn cluster(it: Sides<'_>) -> Text {
    let count =
        |path, noun| it.response.len(path).filter(|&n| n > 0).map_or_default(|n| counted(n, noun));
    let (brokers, partitions) =
        (count("Brokers", "broker"), count("Topics.Partitions", "partition"));
    if it.request.topics.is_empty() {
        Text::joined(
            ", ",
            [brokers.into(), count("Topics", "topic").into(), it.optional(partitions)],
        )
    } else {
        // The topic is the news.
        Text::joined(", ", [it.optional(brokers), it.down_to(Detail::Brief, partitions)])
    }
}

fn heartbeat(Sides { request, .. }: Sides<'_>) -> Text {
    let broker = numbered("broker", request.int("BrokerId"));
    let offset = numbered("at offset", request.int("CurrentMetadataOffset"));
    let shutdown = when(request.is_set("WantShutDown"), "wants to shut down");
    Text::joined(", ", [Text::joined(" ", [broker, offset]), shutdown])
}

fn broker_state(Sides { response, .. }: Sides<'_>) -> Text {
    let progress = if response.is_set("IsCaughtUp") { "caught up" } else { "behind" };
    let fenced = when(response.is_set("IsFenced"), "fenced");
    let shutdown = when(response.is_set("ShouldShutDown"), "may shut down");
    Text::joined(", ", [shutdown, fenced, progress.into()])
}

fn vote(it: Sides<'_>) -> Text {
    listed(it.request.rows("Topics.Partitions").into_iter().map(|row| {
        let kind = when(row.flag("PreVote") == Some(true), "pre-vote");
        let replica = numbered("for replica", row.int("ReplicaId"));
        Text::joined(" ", [kind, replica, numbered("in epoch", row.int("ReplicaEpoch"))])
    }))
}

fn leader(partitions: Vec<&Fields>) -> Text {
    listed(partitions.into_iter().map(|row| {
        let leader = or(numbered("leader", row.int("LeaderId")), "no leader");
        Text::joined(" ", [leader, numbered("in epoch", row.int("LeaderEpoch"))])
    }))
}
