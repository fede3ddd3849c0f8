//! Incidents of rejected and throttled requests: thresholds, numbers and near misses.

use super::*;

const MS: u64 = 1_000;

/// The incidents in a capture, which are the lines with advice.
fn incidents(traffic: &Traffic) -> Vec<Json> {
    let lines = traffic.json(&["check"]).into_iter();
    let is_failure = |line: &Json| line["advice"].is_string() && line["severity"] == "warning";
    lines.filter(is_failure).collect()
}

#[track_caller]
fn assert_none(traffic: &Traffic) {
    assert_eq!(incidents(traffic), [] as [Json; 0]);
}

/// The only incident, which must be of this kind and have `text` in its message.
#[track_caller]
fn only(traffic: &Traffic, kind: &str, text: &str) -> Json {
    let mut found = incidents(traffic);
    assert_eq!(found.len(), 1, "{found:?}");
    let incident = found.remove(0);
    assert_eq!(incident["kind"], kind, "{incident}");
    assert!(incident["message"].as_str().unwrap().contains(text), "{incident}");
    incident
}

/// A batch for topic `orders`.
#[derive(Clone, Copy)]
struct Batch {
    partition: i32,
    n_records: usize,
    sequence: i32,
    producer: (i64, i16),
    transactional_id: Option<&'static str>,
}

const BATCH: Batch =
    Batch { partition: 0, n_records: 1, sequence: 0, producer: (7, 0), transactional_id: None };

fn produce(traffic: &mut Traffic, batch: Batch, error: i16) {
    let records = json!([{"producer_id": batch.producer.0, "producer_epoch": batch.producer.1,
        "base_sequence": batch.sequence, "records": vec![json!({"value": "61"}); batch.n_records]}]);
    let request = json!({"Acks": -1, "TransactionalId": batch.transactional_id, "TopicData": [
        {"Name": "orders", "PartitionData": [{"Index": batch.partition, "Records": records}]}]});
    let response = json!({"Responses": [{"Name": "orders",
        "PartitionResponses": [{"Index": batch.partition, "ErrorCode": error}]}]});
    traffic.exchange(1, "app", ("Produce", 9), &request, &response);
}

/// Repeats a step once a second.
fn each_second(n: usize, mut step: impl FnMut(&mut Traffic)) -> Traffic {
    let mut traffic = Traffic::new();
    for _ in 0..n {
        step(&mut traffic);
        traffic.wait(1_000 * MS);
    }
    traffic
}

#[test]
fn a_final_produce_error_is_reported_at_once() {
    let mut traffic = Traffic::new();
    produce(&mut traffic, BATCH, 87);
    produce(&mut traffic, BATCH, 0);
    let text = "1 of 2 Produce requests failed with INVALID_RECORD for client app";
    let incident = only(&traffic, "produce-failures", text);
    assert_eq!(incident["topics"], json!(["orders"]));
    assert_eq!(traffic.run(&["check"]).status, 1);
}

#[test]
fn a_retriable_produce_error_must_persist() {
    let failing = |n| each_second(n, |traffic| produce(traffic, BATCH, 19));
    assert_none(&failing(3));
    only(&failing(4), "produce-failures", "retries failed for 3 s");
    for (n, next, is_reported) in [
        (30, BATCH, false),
        (31, BATCH, true),
        (4, Batch { partition: 1, ..BATCH }, true),
        (4, Batch { producer: (8, 0), ..BATCH }, true),
    ] {
        let mut traffic = failing(n);
        produce(&mut traffic, next, 0);
        assert_eq!(incidents(&traffic).len(), usize::from(is_reported), "{n}");
    }
}

#[test]
fn sequence_errors_that_a_retry_resolves_are_not_failures() {
    let mut traffic = Traffic::new();
    for error in [6, 45, 45, 0, 46, 59, 0] {
        produce(&mut traffic, BATCH, error);
    }
    assert_none(&traffic);
}

#[test]
#[ignore = "slow"]
fn a_sequence_error_for_the_oldest_batch_is_final_unless_the_library_retries_it() {
    let at = |sequence| Batch { sequence, ..BATCH };
    let bumped = Batch { producer: (7, 1), ..BATCH };
    let next_transaction = Batch { producer: (7, 1), ..TRANSACTIONAL };
    let cases: [(_, &[_], _); 10] = [
        ("librdkafka", &[(at(0), 0), (at(1), 45)], true),
        ("librdkafka", &[(at(1), 6), (at(2), 45), (at(1), 45)], true),
        ("librdkafka", &[(at(1), 6), (at(2), 45)], false),
        ("librdkafka", &[(at(2), 45), (at(1), 0)], false),
        ("sarama", &[(at(1), 45), (bumped, 0)], true),
        ("apache-kafka-java", &[(at(1), 45)], false),
        ("apache-kafka-java", &[(TRANSACTIONAL, 45), (next_transaction, 0)], true),
        ("kgo", &[(at(1), 45)], false),
        ("", &[(at(1), 45)], true),
        ("", &[(at(1), 45), (bumped, 0)], false),
    ];
    for (nth, (software, batches, is_final)) in cases.into_iter().enumerate() {
        let mut traffic = Traffic::new();
        let request = json!({"ClientSoftwareName": software});
        traffic.exchange(1, "app", ("ApiVersions", 3), &request, &json!({}));
        for &(batch, error) in batches {
            produce(&mut traffic, batch, error);
        }
        if batches.last().is_some_and(|&(_, error)| error != 0) {
            // The retry may still come.
            assert_none(&traffic);
            traffic.wait(3_000_000);
            traffic.exchange(2, "other", ("ApiVersions", 3), &json!({}), &json!({}));
        }
        assert_eq!(incidents(&traffic).len(), usize::from(is_final), "case {nth}");
        if is_final {
            only(&traffic, "produce-failures", "OUT_OF_ORDER_SEQUENCE_NUMBER");
        }
    }
}

#[test]
fn only_the_java_producer_splits_an_oversized_batch() {
    let rejected = |software: &str, n_records| {
        let mut traffic = Traffic::new();
        let request = json!({"ClientSoftwareName": software, "ClientSoftwareVersion": "1"});
        traffic.exchange(1, "app", ("ApiVersions", 3), &request, &json!({}));
        produce(&mut traffic, Batch { n_records, ..BATCH }, 10);
        produce(&mut traffic, BATCH, 0);
        traffic
    };
    assert_none(&rejected("apache-kafka-java", 2));
    only(&rejected("apache-kafka-java", 1), "produce-failures", "MESSAGE_TOO_LARGE");
    only(&rejected("librdkafka", 2), "produce-failures", "MESSAGE_TOO_LARGE");
}

fn metadata(traffic: &mut Traffic, (connection, client): (u8, &str), error: i16) {
    let request = json!({"Topics": [{"Name": "orders"}]});
    let response = json!({"Topics": [{"Name": "orders", "ErrorCode": error}]});
    traffic.exchange(connection, client, ("Metadata", 9), &request, &response);
}

fn asking_for_unknown_topic(n: usize) -> Traffic {
    each_second(n, |traffic| metadata(traffic, (1, "app"), 3))
}

#[test]
fn an_unknown_topic_is_one_incident_for_all_clients() {
    let traffic = each_second(5, |traffic| {
        metadata(traffic, (1, "a"), 3);
        metadata(traffic, (2, "b"), 3);
    });
    let incident = only(&traffic, "unknown-topic", "clients a and b");
    assert_eq!(incident["subject"], "topic orders");
    assert_eq!(incident["figures"]["failed_requests"], 10);
}

#[test]
fn probing_for_a_topic_is_not_an_incident() {
    let mut traffic = Traffic::new();
    for _ in 0..2 {
        metadata(&mut traffic, (1, "admin"), 3);
        metadata(&mut traffic, (1, "admin"), 3);
        traffic.wait(60_000 * MS);
    }
    assert_none(&traffic);
}

#[test]
fn a_topic_that_is_being_created_or_was_deleted_gets_30_seconds() {
    for (n, n_incidents) in [(10, 0), (31, 1)] {
        for observer in [(1, "app"), (2, "other")] {
            let mut traffic = asking_for_unknown_topic(n);
            metadata(&mut traffic, observer, 0);
            assert_eq!(incidents(&traffic).len(), n_incidents);
        }
        let mut is_deleted = false;
        let traffic = each_second(n, |traffic| {
            if !std::mem::replace(&mut is_deleted, true) {
                let request = json!({"TopicNames": ["orders"]});
                let response = json!({"Responses": [{"Name": "orders"}]});
                traffic.exchange(2, "admin", ("DeleteTopics", 4), &request, &response);
            }
            metadata(traffic, (1, "app"), 3);
        });
        assert_eq!(incidents(&traffic).len(), n_incidents);
    }
}

fn fetch(traffic: &mut Traffic, replica: i32, offset: i64, error: i16) {
    let request = json!({"ReplicaId": replica, "MaxWaitMs": 500, "Topics": [
        {"Topic": "orders", "Partitions": [{"Partition": 2, "FetchOffset": offset}]}]});
    let response = json!({"Responses": [
        {"Topic": "orders", "Partitions": [{"PartitionIndex": 2, "ErrorCode": error}]}]});
    traffic.exchange(1, "app", ("Fetch", 12), &request, &response);
}

#[test]
fn a_missing_partition_is_an_incident_only_for_consumers() {
    let fetching = |replica| each_second(5, |traffic| fetch(traffic, replica, 0, 3));
    only(&fetching(-1), "unknown-topic", "for partition 2");
    assert_none(&fetching(3));
}

#[test]
fn an_offset_reset_is_reported_with_its_distance() {
    let resuming = |replica, offset: Option<i64>| {
        let mut traffic = Traffic::new();
        fetch(&mut traffic, replica, 100, 1);
        if let Some(offset) = offset {
            fetch(&mut traffic, replica, offset, 0);
        }
        traffic
    };
    let kind = "offset-out-of-range";
    only(&resuming(-1, None), kind, "offset 100 of partition 2; no later fetch");
    only(&resuming(-1, Some(350)), kind, "skipped 250 offsets");
    only(&resuming(-1, Some(40)), kind, "went back 60 offsets");
    assert_none(&resuming(-1, Some(100)));
    assert_none(&resuming(3, Some(350)));
}

/// Logs in on a new connection. `steps` are the errors of the handshake and what follows it.
fn log_in(traffic: &mut Traffic, connection: u8, steps: &[i16]) {
    let request = json!({"Mechanism": "SCRAM-SHA-256"});
    let response = json!({"ErrorCode": steps[0], "Mechanisms": ["PLAIN"]});
    traffic.exchange(connection, "app", ("SaslHandshake", 1), &request, &response);
    for error in &steps[1..] {
        let response = json!({"ErrorCode": error});
        traffic.exchange(connection, "app", ("SaslAuthenticate", 1), &json!({}), &response);
    }
}

#[test]
fn a_failed_login_is_final_unless_a_later_one_succeeds() {
    let logins = |all: &[&[i16]]| {
        let mut traffic = Traffic::new();
        for steps in all {
            log_in(&mut traffic, 1, steps);
        }
        traffic
    };
    let text = "SASL SCRAM-SHA-256 authentication failed once";
    only(&logins(&[&[0, 0, 58]]), "auth-failures", text);
    only(&logins(&[&[33]]), "auth-failures", "the listener offers PLAIN");
    assert_none(&logins(&[&[33], &[0, 0]]));
}

#[test]
fn a_raw_token_is_rejected_by_closing_the_connection() {
    let closed_by = |side| {
        let mut traffic = Traffic::new();
        let (request, response) = (json!({"Mechanism": "PLAIN"}), json!({"Mechanisms": ["PLAIN"]}));
        traffic.exchange(1, "app", ("SaslHandshake", 0), &request, &response);
        traffic.send(1, Direction::Request, b"\0\0\0\x0b\0user\0wrong");
        traffic.close(1, side, SegmentKind::Fin);
        traffic
    };
    let incident = only(&closed_by(Direction::Response), "auth-failures", "closed the connection");
    assert_eq!(incident["client_ids"], json!(["app"]));
    let advice = incident["advice"].as_str().unwrap();
    assert!(["credentials", "proxy", "SaslHandshake v1"].iter().all(|it| advice.contains(it)));
    assert_none(&closed_by(Direction::Request));

    // The server answers another client's raw token, so it supports them.
    let mut traffic = closed_by(Direction::Response);
    traffic.exchange(2, "other", ("SaslHandshake", 0), &json!({"Mechanism": "PLAIN"}), &json!({}));
    traffic.send(2, Direction::Request, b"\0\0\0\x0b\0user\0right");
    traffic.send(2, Direction::Response, b"\0\0\0\0");
    let incident = only(&traffic, "auth-failures", "closed the connection");
    assert!(incident["advice"].as_str().unwrap().starts_with("correct the credentials"));
}

#[test]
fn a_denied_operation_names_its_resource_and_explains_the_failed_produce() {
    let mut traffic = Traffic::new();
    produce(&mut traffic, BATCH, 29);
    let incident = only(&traffic, "auth-failures", "denied access to topic orders");
    assert_eq!(incident["symptoms"][0]["kind"], "produce-failures");

    let mut traffic = Traffic::new();
    heartbeat(&mut traffic, 30);
    let incident = only(&traffic, "auth-failures", "denied access to group g");
    assert_eq!(incident["groups"], json!(["g"]));
    // The ACL has reached the broker.
    heartbeat(&mut traffic, 0);
    assert_none(&traffic);
}

fn init_producer(traffic: &mut Traffic, (connection, client): (u8, &str), epoch: i16, error: i16) {
    let request = json!({"TransactionalId": "tx", "ProducerId": -1, "ProducerEpoch": -1});
    let response = json!({"ErrorCode": error, "ProducerId": 7, "ProducerEpoch": epoch});
    traffic.exchange(connection, client, ("InitProducerId", 4), &request, &response);
}

fn abort(traffic: &mut Traffic, error: i16) {
    let request = json!({"TransactionalId": "tx", "ProducerId": 7, "ProducerEpoch": 0});
    traffic.exchange(1, "app", ("EndTxn", 3), &request, &json!({"ErrorCode": error}));
}

const TRANSACTIONAL: Batch = Batch { transactional_id: Some("tx"), ..BATCH };

#[test]
fn a_second_producer_fences_the_first_from_its_first_attempt() {
    let mut traffic = Traffic::new();
    init_producer(&mut traffic, (1, "app"), 0, 0);
    init_producer(&mut traffic, (2, "twin"), -1, 51);
    produce(&mut traffic, TRANSACTIONAL, 47);
    init_producer(&mut traffic, (2, "twin"), 2, 0);
    let incident = only(&traffic, "producer-fenced", "client twin fenced client app");
    assert_eq!(incident["transactional_ids"], json!(["tx"]));
    assert_eq!(incident["symptoms"][0]["kind"], "produce-failures");
}

#[test]
fn an_old_epoch_in_an_offset_commit_ends_the_producer() {
    let mut traffic = Traffic::new();
    let request = json!({"TransactionalId": "tx", "GroupId": "g", "ProducerId": 7});
    let response = json!({"Topics": [{"Name": "orders", "Partitions": [{"ErrorCode": 47}]}]});
    traffic.exchange(1, "app", ("TxnOffsetCommit", 3), &request, &response);
    only(&traffic, "producer-fenced", "client app was fenced");
}

#[test]
fn restarts_and_timeouts_are_not_two_producers() {
    let mut traffic = Traffic::new();
    init_producer(&mut traffic, (1, "app"), 0, 0);
    init_producer(&mut traffic, (2, "app"), 1, 0);
    assert_none(&traffic);

    let timed_out = |error| {
        let mut traffic = Traffic::new();
        init_producer(&mut traffic, (1, "app"), 0, 0);
        produce(&mut traffic, TRANSACTIONAL, 47);
        abort(&mut traffic, error);
        init_producer(&mut traffic, (2, "app"), 2, 0);
        traffic
    };
    only(&timed_out(0), "produce-failures", "INVALID_PRODUCER_EPOCH");
    let incident = only(&timed_out(90), "producer-fenced", "timed out");
    assert_eq!(incident["figures"]["takeovers"], 0);
}

#[test]
fn overlapping_throttle_times_count_once() {
    let throttled = |api, ms: i32| {
        let mut traffic = Traffic::new();
        for connection in 1..=3 {
            let response = json!({"ThrottleTimeMs": ms});
            traffic.exchange(connection, "app", api, &json!({"Topics": []}), &response);
        }
        traffic
    };
    assert_none(&throttled(("Fetch", 12), 900));
    for (api, quota) in [
        (("Fetch", 12), "consumer_byte_rate"),
        (("Metadata", 9), "request_percentage"),
        (("CreateTopics", 5), "controller_mutation_rate"),
    ] {
        let incident = only(&throttled(api, 2_000), "throttled", "3 responses");
        assert_eq!(incident["figures"]["throttled_ms"], 2_004);
        assert!(incident["advice"].as_str().unwrap().contains(quota));
    }
}
