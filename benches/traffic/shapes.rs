//! Small captures with very many of one thing, which expose costs that grow faster than the input.

use std::fs;

use kafscope::internals::schema::Direction::{Request, Response};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Capture, Exchange, fetch};

/// A kind of capture and the operation that it stresses.
pub struct Shape {
    pub name: &'static str,
    pub operation: Operation,
    /// How many topics, clients, groups or responses the smaller capture has.
    pub n: usize,
    write: fn(&mut Capture, usize),
}

/// What is timed on a capture.
#[derive(Clone, Copy)]
pub enum Operation {
    /// A command line, to which the path of the capture is appended.
    Command(&'static str),
    /// Starting the TUI and opening its table of groups.
    GroupsTab,
    /// Starting the TUI until its list has short names.
    ShortNames,
}

const CHECK: Operation = Operation::Command("check");
const LIST: Operation = Operation::Command("list");
const TIMELINE: Operation = Operation::Command("stats --timeline");
const HTML: Operation = Operation::Command("export --format html");

pub const SHAPES: [Shape; 10] = [
    Shape { name: "unknown-topics", operation: CHECK, n: 1_000, write: unknown_topics },
    Shape { name: "throttled-clients", operation: CHECK, n: 5_000, write: throttled_clients },
    Shape { name: "lossy-responses", operation: LIST, n: 4_000, write: lossy_responses },
    Shape { name: "leaderless-topics", operation: HTML, n: 1_000, write: leaderless_topics },
    Shape { name: "altered-topics", operation: CHECK, n: 1_000, write: altered_topics },
    Shape { name: "inferred-names", operation: CHECK, n: 1_000, write: inferred_names },
    Shape { name: "joining-members", operation: CHECK, n: 2_000, write: joining_members },
    Shape { name: "evicted-groups", operation: TIMELINE, n: 2_000, write: evicted_groups },
    Shape {
        name: "evicted-groups",
        operation: Operation::GroupsTab,
        n: 1_000,
        write: evicted_groups,
    },
    // The benchmark waits for a count of whole thousands.
    Shape { name: "long-names", operation: Operation::ShortNames, n: 2_000, write: long_names },
];

impl Shape {
    /// Writes a capture with `n` topics, clients, groups or responses, and returns its path.
    pub fn file(&self, n: usize) -> String {
        let file = format!("target/bench/{}-{n}.pcap", self.name);
        fs::create_dir_all("target/bench").unwrap();
        (self.write)(&mut Capture::create(&file), n);
        file
    }
}

/// One client asks for `n` topics that do not exist, once a second.
fn unknown_topics(capture: &mut Capture, n: usize) {
    let names = || (0..n).map(|idx| format!("topic-{idx}"));
    let asked: Vec<_> = names().map(|name| json!({"Name": name})).collect();
    let unknown: Vec<_> = names().map(|name| json!({"Name": name, "ErrorCode": 3})).collect();
    let request = json!({"Topics": asked});
    let response = json!({"Topics": unknown});
    let metadata = Exchange::new("Metadata", 9, &request, &response);
    for id in 0..12 {
        send_exchange(capture, 0, id, &metadata);
        capture.elapsed += 1_000_000;
    }
}

/// `n` client ids are throttled once each.
fn throttled_clients(capture: &mut Capture, n: usize) {
    let response = json!({"ThrottleTimeMs": 1_500});
    let produce = Exchange::new("Produce", 9, &json!({"Acks": 1}), &response);
    for connection in 0..n {
        let request = produce.request_from(&format!("producer-{connection}"), 1);
        capture.send(connection, Request, &request);
        capture.send(connection, Response, &produce.response(1));
    }
}

/// `n` client ids that differ in the middle send one request each.
fn long_names(capture: &mut Capture, n: usize) {
    let versions = Exchange::new("ApiVersions", 0, &json!({}), &json!({}));
    for idx in 0..n {
        let service = ["ledger-writer", "fraud-scoring", "settlement", "notifier"][idx % 4];
        let (team, instance) = (idx / 4 % 50, idx / 200);
        let name = format!("consumer-prod.team{team}.{service}.shard{instance}.authorizations");
        capture.send(0, Request, &versions.request_from(&name, idx as i32));
        capture.send(0, Response, &versions.response(idx as i32));
    }
}

/// Each of `n` Fetch responses on one connection lacks one of its first three segments.
fn lossy_responses(capture: &mut Capture, n: usize) {
    const SEGMENT_BYTES: usize = 200;
    let fetch = fetch(600);
    for id in 0..n {
        capture.send(0, Request, &fetch.request(id as i32));
        for (idx, segment) in fetch.response(id as i32).chunks(SEGMENT_BYTES).enumerate() {
            if idx == id % 3 {
                capture.next.get_mut(&0).unwrap()[1] += segment.len() as u32;
            } else {
                capture.send(0, Response, segment);
            }
        }
    }
}

/// `n` topics lose their leader, so each Metadata response is evidence for `n` findings.
fn leaderless_topics(capture: &mut Capture, n: usize) {
    for id in 0..4 {
        let (leader, error) = if id == 0 { (1, 0) } else { (-1, 5) };
        let topics = array(n, |idx| {
            json!({"Name": format!("topic-{idx}"), "Partitions": [
                {"ErrorCode": error, "LeaderId": leader, "ReplicaNodes": [1], "IsrNodes": [1]}]})
        });
        let brokers = json!([{"NodeId": 1, "Host": "10.1.0.1", "Port": 9092}]);
        let response = json!({"Brokers": brokers, "Topics": topics});
        let metadata = Exchange::new("Metadata", 4, &json!({"Topics": null}), &response);
        send_exchange(capture, 0, id, &metadata);
        capture.elapsed += 5_000_000;
    }
}

/// One IncrementalAlterConfigs request changes a setting of `n` topics.
fn altered_topics(capture: &mut Capture, n: usize) {
    let topic = |idx| json!({"ResourceType": 2, "ResourceName": format!("topic-{idx}")});
    let resources = array(n, |idx| {
        let mut resource = topic(idx);
        resource["Configs"] = json!([{"Name": "retention.ms", "Value": "1000"}]);
        resource
    });
    let request = json!({"Resources": resources});
    let response = json!({"Responses": array(n, topic)});
    send_exchange(capture, 0, 0, &Exchange::new("IncrementalAlterConfigs", 0, &request, &response));
}

/// A consumer fetches `n` topics by id and commits the same offsets by name, from which the names
/// are inferred. `n` throttled producers add a finding each.
fn inferred_names(capture: &mut Capture, n: usize) {
    for round in 1..=3 {
        let offset = |idx: usize| 100 * idx + 10 * round as usize;
        let fetched = array(
            n,
            |idx| json!({"TopicId": topic_id(idx), "Partitions": [{"FetchOffset": offset(idx)}]}),
        );
        let request = json!({"MaxWaitMs": 500, "MinBytes": 1, "Topics": fetched});
        send_exchange(capture, n, 2 * round, &Exchange::new("Fetch", 13, &request, &json!({})));
        let committed = array(
            n,
            |idx| json!({"Name": format!("topic-{idx}"), "Partitions": [{"CommittedOffset": offset(idx)}]}),
        );
        let request = json!({"GroupId": "orders", "GenerationIdOrMemberEpoch": 1,
            "MemberId": "member-1", "Topics": committed});
        let commit = Exchange::new("OffsetCommit", 8, &request, &json!({}));
        send_exchange(capture, n, 2 * round + 1, &commit);
    }
    throttled_clients(capture, n);
}

/// `n` members join one KIP-848 group. Each gets one partition and raises the group's epoch.
fn joining_members(capture: &mut Capture, n: usize) {
    for idx in 0..n {
        let member = format!("member-{idx}");
        let request = json!({"GroupId": "orders", "MemberId": member, "RebalanceTimeoutMs": 300_000,
            "SubscribedTopicNames": ["orders"], "TopicPartitions": []});
        let response = json!({"MemberId": member, "MemberEpoch": idx + 1,
            "HeartbeatIntervalMs": 5_000,
            "Assignment": {"TopicPartitions": [{"TopicId": topic_id(0), "Partitions": [idx]}]}});
        let heartbeat = Exchange::new("ConsumerGroupHeartbeat", 1, &request, &response);
        send_exchange(capture, idx, 0, &heartbeat);
    }
}

/// The only member of each of `n` groups commits an offset, then exceeds its session timeout.
fn evicted_groups(capture: &mut Capture, n: usize) {
    for idx in 0..n {
        let group = format!("group-{idx}");
        let request = json!({"GroupId": group, "SessionTimeoutMs": 10_000,
            "RebalanceTimeoutMs": 300_000, "ProtocolType": "consumer"});
        let response = json!({"GenerationId": 1, "Leader": "member-1", "MemberId": "member-1"});
        send_exchange(capture, idx, 0, &Exchange::new("JoinGroup", 2, &request, &response));
        let request = json!({"GroupId": group, "GenerationId": 1, "MemberId": "member-1"});
        send_exchange(capture, idx, 1, &Exchange::new("SyncGroup", 1, &request, &json!({})));
        let topics = json!([{"Name": format!("topic-{idx}"), "Partitions": [{}]}]);
        let request = json!({"GroupId": group, "GenerationIdOrMemberEpoch": 1,
            "MemberId": "member-1", "Topics": topics});
        let commit = Exchange::new("OffsetCommit", 8, &request, &json!({"Topics": topics}));
        send_exchange(capture, idx, 2, &commit);
    }
    capture.elapsed += 15_000_000;
    let unknown_member = json!({"ErrorCode": 25});
    for idx in 0..n {
        let group = format!("group-{idx}");
        let request = json!({"GroupId": group, "GenerationId": 1, "MemberId": "member-1"});
        send_exchange(capture, idx, 3, &Exchange::new("Heartbeat", 4, &request, &unknown_member));
    }
}

fn send_exchange(capture: &mut Capture, connection: usize, id: i32, exchange: &Exchange) {
    capture.send(connection, Request, &exchange.request(id));
    capture.send(connection, Response, &exchange.response(id));
}

fn array(n: usize, element: impl Fn(usize) -> Value) -> Value {
    (0..n).map(element).collect()
}

fn topic_id(idx: usize) -> String {
    Uuid::from_u64_pair(1, idx as u64).to_string()
}
