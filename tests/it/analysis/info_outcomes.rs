//! Exchanges with different outcomes have different lines of `info`.

use serde_json::{Value as Json, json};

use super::info::info_of;
use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, Network, SERVER},
    program::kafscope,
    random::Random,
};

const TRANSACTIONAL: u16 = 16;
const CONTROL: u16 = 32;

/// The line for a Fetch of orders-0 from offset 100, with this `answer` for the partition.
fn fetch(isolation_level: u8, mut answer: Json) -> String {
    let wanted = json!([{"Topic": "orders", "Partitions": [{"FetchOffset": 100}]}]);
    let request = json!({"IsolationLevel": isolation_level, "SessionEpoch": -1, "Topics": wanted});
    for (field, value) in
        [("HighWatermark", json!(100)), ("LastStableOffset", json!(100)), ("Records", json!(""))]
    {
        answer.as_object_mut().unwrap().entry(field).or_insert(value);
    }
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [answer]}]});
    info_of(("Fetch", 12), &request, &response).replace("orders-0 from 100 → ", "")
}

fn batch(producer_id: usize, offset: usize, n_records: usize, attributes: u16) -> Json {
    json!({
        "base_offset": offset,
        "attributes": attributes,
        "producer_id": producer_id,
        "producer_epoch": 0,
        "base_sequence": 0,
        "records": vec![json!({"value": "76"}); n_records],
    })
}

fn marker(producer_id: usize, offset: usize, commits: bool) -> Json {
    let mut marker = batch(producer_id, offset, 1, TRANSACTIONAL | CONTROL);
    let key = format!("{:08x}", u8::from(commits));
    marker["records"] = json!([{"key": key, "value": "000000000000"}]);
    marker
}

/// A write of one record to each partition of `orders`, which gets these `results`.
fn produce(results: &[Json]) -> [Json; 2] {
    let data =
        (0..results.len()).map(|index| json!({"Index": index, "Records": [batch(7, 0, 1, 0)]}));
    [
        json!({"Acks": -1, "TopicData": [{"Name": "orders", "PartitionData": Vec::from_iter(data)}]}),
        json!({"Responses": [{"Name": "orders", "PartitionResponses": results}]}),
    ]
}

/// The line for ACLs on the topics `t0`, `t1` and so on.
fn create_acls(allows: &[bool], codes: &[i16]) -> String {
    let creations = allows.iter().enumerate().map(|(n, &allows)| {
        json!({
            "ResourceType": 2,
            "ResourceName": format!("t{n}"),
            "ResourcePatternType": 3,
            "Principal": "User:app",
            "Host": "*",
            "Operation": 3,
            "PermissionType": if allows { 3 } else { 2 },
        })
    });
    let results = Vec::from_iter(codes.iter().map(|code| json!({"ErrorCode": code})));
    let request = json!({"Creations": Vec::from_iter(creations)});
    info_of(("CreateAcls", 3), &request, &json!({"Results": results}))
}

#[test]
fn an_empty_fetch_says_why() {
    let position = json!({"Epoch": 3, "EndOffset": 90});
    for (isolation_level, answer, info) in [
        (1, json!({}), "no records"),
        (1, json!({"HighWatermark": 900}), "no records, open transaction at 100"),
        (0, json!({"HighWatermark": 900}), "no records"),
        (1, json!({"LastStableOffset": -1}), "no records"),
        (0, json!({"PreferredReadReplica": 0}), "no records, read from replica 0"),
        (0, json!({"DivergingEpoch": position}), "no records, log diverged"),
        (0, json!({"SnapshotId": position}), "no records, needs a snapshot"),
    ] {
        assert_eq!(fetch(isolation_level, answer), info);
    }
}

#[test]
fn the_smallest_response_with_a_reason_is_read() {
    let partition = json!({"HighWatermark": 9, "LastStableOffset": 0, "Records": ""});
    let response = json!({"Responses": [{"Topic": "t", "Partitions": [partition]}]});
    for version in [4, 12] {
        let info = info_of(("Fetch", version), &json!({"IsolationLevel": 1}), &response);
        assert!(info.ends_with("no records, open transaction in t-0 at 0"), "{info}");
    }
}

#[test]
fn only_the_records_of_aborted_transactions_are_counted_as_dropped() {
    let mut random = Random(104);
    for _ in 0..8 {
        let (mut batches, mut aborted, mut offset, mut n_aborted) =
            (Vec::new(), Vec::new(), 100, 0);
        for _ in 0..=random.below(4) {
            // Two producers with interleaved transactions.
            let outcomes = [7, 8].map(|id| (id, 1 + random.below(3), random.below(2) == 0));
            for (id, n_records, commits) in outcomes {
                batches.push(batch(id, offset, n_records, TRANSACTIONAL));
                if !commits {
                    aborted.push(json!({"ProducerId": id, "FirstOffset": offset}));
                    n_aborted += n_records;
                }
                offset += n_records;
            }
            for (id, _, commits) in outcomes {
                batches.push(marker(id, offset, commits));
                offset += 1;
            }
        }
        let n_markers = batches.len() / 2;
        let dropped = if n_aborted > 0 { format!("{n_aborted} aborted, ") } else { String::new() };
        let info = fetch(1, json!({"Records": batches, "AbortedTransactions": aborted}));
        assert_eq!(info, format!("{} records ({dropped}{n_markers} markers)", offset - 100));
    }
}

#[test]
fn a_write_says_its_throttling_and_its_new_leader() {
    let [request, mut response] = produce(&[json!({"BaseOffset": 5})]);
    response["ThrottleTimeMs"] = json!(9000);
    let info = info_of(("Produce", 10), &request, &response);
    assert_eq!(info, "orders-0: 1 record → offset 5; throttled 9 s");
    for (leader, hint) in [(2, " → leader 2"), (-1, "")] {
        let moved =
            json!({"ErrorCode": 6, "CurrentLeader": {"LeaderId": leader, "LeaderEpoch": 8}});
        let [request, response] = produce(&[moved]);
        let info = info_of(("Produce", 10), &request, &response);
        assert_eq!(info, format!("NOT_LEADER_OR_FOLLOWER: orders-0: 1 record{hint}"));
    }
}

#[test]
fn a_change_of_replicas_has_the_brokers() {
    let replicas = [json!([4, 5]), json!(null), json!([4, 5]), json!([5, 4])];
    let partitions =
        replicas.iter().enumerate().map(|(n, it)| json!({"PartitionIndex": n, "Replicas": it}));
    let request = json!({"Topics": [{"Name": "t", "Partitions": Vec::from_iter(partitions)}]});
    assert_eq!(
        info_of(("AlterPartitionReassignments", 0), &request, &json!({})),
        "t 0,2 to replicas 4,5, t-3 to replicas 5,4, cancel t-1"
    );
    let request = json!({"Topics": [{"TopicName": "t", "Partitions": [{"NewIsr": [1, 3]}]}]});
    assert_eq!(info_of(("AlterPartition", 1), &request, &json!({})), "t-0 to ISR 1,3");
}

#[test]
fn a_code_concerns_the_struct_that_holds_it() {
    let request = json!({"Topics": [{"Name": "orders", "NumPartitions": 3}]});
    let response = json!({"Topics": [{"Name": "orders", "TopicConfigErrorCode": 29}]});
    assert_eq!(
        info_of(("CreateTopics", 7), &request, &response),
        "TOPIC_AUTHORIZATION_FAILED: configs of orders; orders (3 partitions)"
    );
    let response = json!({"Results": [{"LogDir": "/one"}, {"LogDir": "/two", "ErrorCode": 56}]});
    assert_eq!(
        info_of(("DescribeLogDirs", 4), &json!({"Topics": null}), &response),
        "KAFKA_STORAGE_ERROR: /two; all partitions"
    );
    let both = "allow User:app read on topic t0, allow User:app read on topic t1";
    assert_eq!(create_acls(&[true; 2], &[42, 42]), format!("INVALID_REQUEST: {both}"));
    assert_eq!(
        create_acls(&[true; 2], &[0, 42]),
        format!("INVALID_REQUEST: allow User:app read on topic t1; {both}")
    );
}

#[test]
fn a_code_in_a_malformed_response_has_no_subject() {
    let mut net = Network::new();
    let mut socket = net.bootstrap(1, 9092);
    let [request, response] = produce(&[json!({}), json!({"Index": 1, "ErrorCode": 19})]);
    let [request, mut response] = net.encode(("Produce", 10), &request, &response);
    response.truncate(response.len() - 3);
    response[3] -= 3;
    net.packet(&mut socket, CLIENT, ".", &request);
    net.packet(&mut socket, SERVER, ".", &response);
    let rows = lines(&kafscope(&["list", "-", "--json", "--columns", "info"], &net.file[..]));
    assert_eq!(
        rows.last().unwrap()["info"],
        "NOT_ENOUGH_REPLICAS; malformed; orders 0-1: 2 records"
    );
}

#[test]
fn more_hides_no_verb() {
    assert_eq!(
        create_acls(&[true, false, false, false], &[0; 4]),
        "allow User:app read on topic t0, deny User:app read on topic t1 and 2 more"
    );
    let batches = json!([{"LastOffset": 3, "AcknowledgeTypes": [0, 1, 2, 3]}]);
    let topics = json!([{"Partitions": [{"AcknowledgementBatches": batches}]}]);
    let info =
        info_of(("ShareAcknowledge", 1), &json!({"GroupId": "g", "Topics": topics}), &json!({}));
    assert!(info.ends_with("accept, gap, reject, release"), "{info}");
}

#[test]
fn names_are_shortened_before_a_fact_is_left_out() {
    let mut random = Random(200);
    for _ in 0..10 {
        let [group, topic] = ["g", "t"].map(|letter| letter.repeat(1 + random.below(249)));
        let offsets =
            (0..3).map(|n| json!({"PartitionIndex": n, "CommittedOffset": 4_185_219_837_i64 + n}));
        let topics = json!([{"Name": topic, "Partitions": Vec::from_iter(offsets)}]);
        let info =
            info_of(("OffsetCommit", 8), &json!({"GroupId": group, "Topics": topics}), &json!({}));
        assert!(info.starts_with('g') && info.chars().count() <= 200, "{info}");
        assert!(info.ends_with("t 0@4185219837 1@4185219838 2@4185219839"), "{info}");
    }
}
