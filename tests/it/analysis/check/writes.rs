//! Whether writes succeeded and stayed; guarantees and declared limits.

use super::*;
use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER},
    random::Random,
    sweep::property,
};

const MS: u64 = 1_000;
const SECOND: u64 = 1_000 * MS;

fn of_kind(traffic: &Traffic, kind: &str) -> Vec<Json> {
    let lines = traffic.json(&["check"]);
    let symptoms = lines.iter().filter_map(|line| line["symptoms"].as_array());
    let all = lines.iter().chain(symptoms.flatten());
    all.filter(|line| line["kind"] == kind).cloned().collect()
}

/// The only incident of a kind, which must have `text` in its message or advice.
#[track_caller]
fn only(traffic: &Traffic, kind: &str, text: &str) -> Json {
    let mut found = of_kind(traffic, kind);
    assert_eq!(found.len(), 1, "{:#?}", traffic.json(&["check"]));
    let words = format!("{} {}", found[0]["message"], found[0]["advice"]);
    assert!(words.contains(text), "{words}");
    found.remove(0)
}

#[track_caller]
fn assert_none(traffic: &Traffic, kind: &str) {
    assert_eq!(of_kind(traffic, kind), [] as [Json; 0]);
}

#[track_caller]
fn assert_intact(traffic: &Traffic) {
    let lines = traffic.json(&["check"]);
    let is_harm =
        |line: &&Json| line["kind"] == "lost-records" || line["kind"] == "broken-guarantee";
    assert_eq!(lines.iter().find(is_harm), None);
}

fn with(mut base: Json, more: Json) -> Json {
    let members = more.as_object().unwrap().clone();
    base.as_object_mut().unwrap().extend(members);
    base
}

/// A batch of five records.
fn batch(header: Json) -> Json {
    with(json!({"records": vec![json!({"value": "61"}); 5]}), header)
}

fn idempotent(sequence: i64) -> Json {
    batch(json!({"producer_id": 7, "producer_epoch": 0, "base_sequence": sequence}))
}

fn produce_request(acks: i16, batch: Json) -> Json {
    json!({"Acks": acks, "TimeoutMs": 30_000, "TopicData": [
        {"Name": "orders", "PartitionData": [{"Records": [batch]}]}]})
}

fn produce_response(partition: Json) -> Json {
    json!({"Responses": [{"Name": "orders", "PartitionResponses": [partition]}]})
}

fn produce(traffic: &mut Traffic, acks: i16, batch: Json, offset: i64) {
    let response = produce_response(json!({"BaseOffset": offset}));
    let request = produce_request(acks, batch);
    traffic.exchange(1, "shop", ("Produce", 9), &request, &response);
}

fn fetch(traffic: &mut Traffic, isolation: i8, partition: Json) {
    let request = json!({"ReplicaId": -1, "MaxWaitMs": 500, "MinBytes": 1, "IsolationLevel": isolation,
        "Topics": [{"Topic": "orders", "Partitions": [{"Partition": 0}]}]});
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
    traffic.exchange(2, "app", ("Fetch", 12), &request, &response);
}

/// Fetches a batch that was written in a leader epoch.
fn read(traffic: &mut Traffic, offset: i64, epoch: i32) {
    let records = [batch(json!({"base_offset": offset, "partition_leader_epoch": epoch}))];
    fetch(traffic, 0, json!({"HighWatermark": offset + 5, "Records": records}));
}

/// Metadata for `orders-0`, whose replicas are brokers 2 and 1. The capture is of broker 1.
fn metadata(traffic: &mut Traffic, leader: i32, epoch: i32, isr: &[i32]) {
    let brokers =
        [1, 2].map(|id| json!({"NodeId": id, "Host": format!("10.0.1.{id}"), "Port": 9092}));
    let partition =
        json!({"LeaderId": leader, "LeaderEpoch": epoch, "ReplicaNodes": [2, 1], "IsrNodes": isr});
    let response =
        json!({"Brokers": brokers, "Topics": [{"Name": "orders", "Partitions": [partition]}]});
    traffic.exchange(1, "shop", ("Metadata", 9), &json!({}), &response);
}

fn acknowledged(acks: i16, offsets: &[i64]) -> Traffic {
    let mut traffic = Traffic::new();
    for &offset in offsets {
        produce(&mut traffic, acks, batch(json!({})), offset);
    }
    traffic
}

#[test]
fn an_acknowledgement_below_an_earlier_one_means_lost_records() {
    let offsets = [100, 105, 110, 105, 110];
    let found = only(&acknowledged(1, &offsets), "lost-records", "acks=all");
    let figures = json!({"records": 10, "partitions": 1, "from_offset": 115, "to_offset": 105});
    assert_eq!(found["figures"], figures);
    only(&acknowledged(-1, &offsets), "lost-records", "unclean.leader.election");
}

#[test]
fn a_log_that_starts_again_may_be_a_new_topic_unless_a_leader_was_elected() {
    assert_intact(&acknowledged(-1, &[100, 105, 0, 5]));
    assert_intact(&acknowledged(-1, &[100, 105, 20, 25]));
    let mut traffic = Traffic::new();
    metadata(&mut traffic, 1, 3, &[1]);
    produce(&mut traffic, -1, batch(json!({})), 100);
    metadata(&mut traffic, 2, 4, &[2]);
    metadata(&mut traffic, 1, 5, &[1]);
    produce(&mut traffic, -1, batch(json!({})), 0);
    let found = only(&traffic, "lost-records", "broker 1 became its leader although");
    assert_eq!(found["figures"]["records"], 105);
}

/// Producers overlap, their responses are reordered, and the idempotent one repeats its last
/// batches. Only a truncation is reported, and always.
fn concurrent_writes_and_retries_lose_nothing_but_a_truncation_does(n_rounds: u64) {
    for seed in 0..n_rounds {
        let (mut random, mut traffic) = (Random(seed + 1), Traffic::new());
        let (mut end, mut stored) = (1_000, Vec::new());
        let truncation = (seed % 2 == 1).then(|| 5 + random.below(5));
        for round in 0..12 {
            if truncation == Some(round) {
                end -= 5 * (4 + random.below(8) as i64);
                stored.iter_mut().for_each(|offset| *offset = -1);
            }
            let mut waiting = Vec::new();
            for connection in 1..=3 {
                let sent = match connection {
                    1 => idempotent(5 * stored.len() as i64),
                    _ => batch(json!({})),
                };
                stored.extend((connection == 1).then_some(end));
                let request = produce_request(-1, sent);
                waiting.push((traffic.ask(connection, "shop", ("Produce", 9), &request), end));
                traffic.wait(MS);
                end += 5;
            }
            while !waiting.is_empty() {
                let (request, offset) = waiting.swap_remove(random.below(waiting.len()));
                traffic.answer(&request, &produce_response(json!({"BaseOffset": offset})));
                traffic.wait(MS);
            }
            let retried = stored.len().saturating_sub(random.below(6));
            for (batch_idx, &offset) in stored.iter().enumerate().skip(retried) {
                if offset >= 0 {
                    produce(&mut traffic, -1, idempotent(5 * batch_idx as i64), offset);
                }
            }
        }
        let found = of_kind(&traffic, "lost-records");
        assert_eq!(found.len(), usize::from(truncation.is_some()), "seed {seed}");
    }
}

property!(concurrent_writes_and_retries_lose_nothing_but_a_truncation_does, quick: 2, slow: 12);

#[test]
fn a_new_idempotent_producer_shows_a_truncation_by_more_batches_than_it_can_retry() {
    for (n_batches, n_incidents) in [(5, 0), (6, 1)] {
        let mut traffic = acknowledged(-1, &[100, 200]);
        for nth in 0..n_batches {
            produce(&mut traffic, -1, idempotent(5 * nth), 120 + 5 * nth);
        }
        assert_eq!(of_kind(&traffic, "lost-records").len(), n_incidents);
    }
}

#[test]
fn the_order_of_different_hosts_is_not_trusted() {
    let mut traffic = acknowledged(-1, &[100, 110]);
    let request = produce_request(-1, batch(json!({})));
    let response = produce_response(json!({"BaseOffset": 105}));
    traffic.exchange(3, "proxy", ("Produce", 9), &request, &response);
    assert_intact(&traffic);
}

#[test]
fn a_high_watermark_may_lag_but_not_grow_again_from_below() {
    let watermarks = |all: &[i64]| {
        let mut traffic = Traffic::new();
        for high in all {
            fetch(&mut traffic, 0, json!({"HighWatermark": high}));
        }
        traffic
    };
    assert_intact(&watermarks(&[100, 200, 190, 190, 200, 210]));
    only(&watermarks(&[100, 200, 150, 160]), "lost-records", "from offset 200 to 150");
}

#[test]
fn a_later_leader_epoch_cannot_have_offsets_that_were_read() {
    let reading = |then: &dyn Fn(&mut Traffic)| {
        let mut traffic = Traffic::new();
        read(&mut traffic, 100, 3);
        read(&mut traffic, 105, 3);
        then(&mut traffic);
        traffic
    };
    let epoch_end = |epoch: i32, end: i64| {
        let topics =
            |partition| json!({"Topics": [{"Topic": "orders", "Partitions": [partition]}]});
        let [request, response] =
            [json!({"LeaderEpoch": epoch}), json!({"EndOffset": end})].map(topics);
        reading(&|traffic| {
            traffic.exchange(2, "app", ("OffsetForLeaderEpoch", 4), &request, &response)
        })
    };
    assert_intact(&reading(&|traffic| read(traffic, 110, 4)));
    assert_intact(&reading(&|traffic| read(traffic, 100, 3)));
    assert_intact(&epoch_end(3, 110));
    assert_intact(&epoch_end(2, 100));
    let text = "from offset 110 to 105";
    only(&reading(&|traffic| read(traffic, 105, 4)), "lost-records", text);
    only(&epoch_end(3, 105), "lost-records", text);
}

/// Sends writes with `acks=0` on three connections, which `closer` ends after a large one.
fn unacknowledged_writes(closer: Direction, delay: u64) -> Traffic {
    let mut traffic = Traffic::new();
    for connection in 1..=3 {
        let versions = json!({"ApiKeys": [{"ApiKey": 0, "MinVersion": 3, "MaxVersion": 9}]});
        traffic.exchange(1, "shop", ("ApiVersions", 0), &json!({}), &versions);
        for bytes in [10, 5_000] {
            let sent = json!({"records": [{"value": "61".repeat(bytes)}]});
            traffic.ask(1, "shop", ("Produce", 9), &produce_request(0, sent));
            traffic.wait(MS);
        }
        if connection < 3 {
            traffic.wait(delay);
            traffic.close(1, closer, SegmentKind::Reset);
            traffic.wait(100 * MS);
            traffic.reopen(1);
        }
    }
    traffic
}

#[test]
fn a_close_after_a_write_with_acks_zero_loses_it() {
    let traffic = unacknowledged_writes(Direction::Response, MS);
    let found = only(&traffic, "lost-records", "acks=0");
    assert_eq!(found["figures"], json!({"records": 2, "connections": 2}));
    assert_none(&traffic, "security-mismatch");
    assert_intact(&unacknowledged_writes(Direction::Request, MS));
    assert_intact(&unacknowledged_writes(Direction::Response, 600 * SECOND));
}

#[test]
fn a_limit_of_the_log_may_be_out_of_step_for_one_response() {
    let records = [batch(json!({"base_offset": 100}))];
    for (isolation, excess, text) in [
        (0, json!({"LastStableOffset": 105}), "last stable offset 105, above"),
        (0, json!({"LogStartOffset": 105}), "log start offset 105, above"),
        (0, json!({"Records": records}), "past the high watermark 100"),
        (
            1,
            json!({"HighWatermark": 200, "LastStableOffset": 100, "Records": records}),
            "past the last stable offset 100",
        ),
    ] {
        let followed_by = |limit: i64| {
            let mut traffic = Traffic::new();
            let first = with(json!({"HighWatermark": 100}), excess.clone());
            fetch(&mut traffic, isolation, first);
            let high = if isolation == 1 { 200 } else { limit };
            fetch(
                &mut traffic,
                isolation,
                json!({"HighWatermark": high, "LastStableOffset": limit}),
            );
            traffic
        };
        assert_intact(&followed_by(105));
        only(&followed_by(100), "broken-guarantee", text);
    }
}

#[test]
fn a_high_watermark_that_always_trails_the_records_is_broken() {
    for (n_fetches, n_incidents) in [(9, 0), (10, 1)] {
        let mut traffic = Traffic::new();
        for offset in (0..n_fetches).map(|nth| 5 * nth) {
            let records = [batch(json!({"base_offset": offset}))];
            fetch(&mut traffic, 0, json!({"HighWatermark": offset + 4, "Records": records}));
        }
        assert_eq!(of_kind(&traffic, "broken-guarantee").len(), n_incidents);
    }
}

#[test]
fn the_batches_of_a_log_ascend_and_an_idempotent_one_is_stored_once() {
    let delivered = |batches: [(i64, i64); 2]| {
        let mut traffic = Traffic::new();
        let records = batches
            .map(|(offset, sequence)| with(idempotent(sequence), json!({"base_offset": offset})));
        for _ in 0..2 {
            fetch(&mut traffic, 0, json!({"HighWatermark": 200, "Records": records}));
        }
        traffic
    };
    assert_intact(&delivered([(100, 0), (105, 5)]));
    only(&delivered([(100, 0), (103, 5)]), "broken-guarantee", "offset 103 after 104");
    only(&delivered([(100, 5), (105, 5)]), "broken-guarantee", "at offsets 100 and 105");
}

#[test]
fn an_offset_is_given_once_in_a_leader_epoch() {
    let mut traffic = Traffic::new();
    metadata(&mut traffic, 1, 3, &[1, 2]);
    for offset in [100, 105, 105] {
        produce(&mut traffic, -1, batch(json!({})), offset);
    }
    traffic.wait(60 * SECOND);
    metadata(&mut traffic, 1, 3, &[1, 2]);
    only(&traffic, "broken-guarantee", "within one leader epoch");
    assert_none(&traffic, "lost-records");
}

#[test]
fn offset_fetch_returns_the_last_commit() {
    let resuming = |commits: &[i64], connection: u8, offset: i64| {
        let mut traffic = Traffic::new();
        let topics =
            |offset| json!([{"Name": "orders", "Partitions": [{"CommittedOffset": offset}]}]);
        for &offset in commits {
            let request = json!({"GroupId": "g", "Topics": topics(offset)});
            traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &json!({}));
        }
        let response = json!({"Topics": topics(offset)});
        traffic.exchange(
            connection,
            "app",
            ("OffsetFetch", 7),
            &json!({"GroupId": "g"}),
            &response,
        );
        traffic
    };
    only(&resuming(&[10, 20], 1, 10), "broken-guarantee", "10 after it had accepted 20");
    assert_intact(&resuming(&[10, 20], 1, 20));
    assert_intact(&resuming(&[10, 20, 10], 1, 10));
    // A client outside the capture may have moved the group.
    assert_intact(&resuming(&[10, 20], 1, 0));
    assert_intact(&resuming(&[10, 20], 2, 10));
}

/// Three connections that log in and send a request each second; the broker closes them at these
/// ages.
fn sasl_sessions(version: i16, ages: [u64; 3]) -> Vec<Json> {
    let mut net = Network::new();
    for age in ages {
        let mut socket = net.connect(1, 9092);
        net.exchange(&mut socket, ("SaslHandshake", 1), &json!({}));
        let response = match version {
            0 => json!({}),
            _ => json!({"SessionLifetimeMs": 9_500}),
        };
        net.exchange(&mut socket, ("SaslAuthenticate", version), &response);
        for _ in 1..age {
            net.wait(1_000);
            net.exchange(&mut socket, METADATA, &json!({}));
        }
        net.wait(1_000);
        net.ask(&mut socket, METADATA, &json!({}));
        net.close(&mut socket, SERVER);
    }
    let mut socket = net.connect(1, 9092);
    net.exchange(&mut socket, METADATA, &json!({}));
    net.close(&mut socket, CLIENT);
    let mut findings = net.findings();
    findings.retain(|line| line["kind"] == "sasl-session-expiry");
    findings
}

#[test]
fn a_close_at_the_first_request_after_the_session_lifetime_is_its_expiry() {
    let figures = |found: Vec<Json>| found.first().map(|line| line["figures"].clone());
    let expected = json!({"connections": 1, "session_lifetime_ms": 9_500});
    assert_eq!(figures(sasl_sessions(1, [9, 10, 12])), Some(expected));
    let inferred = json!({"connections": 3, "session_lifetime_ms": 10_000});
    assert_eq!(figures(sasl_sessions(0, [10, 10, 10])), Some(inferred));
    assert_eq!(figures(sasl_sessions(0, [8, 10, 12])), None);
}

#[test]
fn a_close_on_a_version_that_the_broker_does_not_offer_is_explained() {
    for (max, is_explained) in [(8, true), (9, false)] {
        let mut traffic = Traffic::new();
        let versions = json!({"ApiKeys": [{"ApiKey": 3, "MinVersion": 0, "MaxVersion": max}]});
        traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &versions);
        traffic.exchange(1, "app", ("Metadata", 8), &json!({}), &json!({}));
        traffic.ask(1, "app", ("Metadata", 9), &json!({}));
        traffic.close(1, Direction::Response, SegmentKind::Fin);
        let found = only(&traffic, "unanswered", "closed the connection");
        let message = found["message"].as_str().unwrap();
        assert_eq!(message.contains("ApiVersions"), is_explained, "{message}");
    }
}

fn init_transactions(traffic: &mut Traffic, timeout_ms: i32, error: i16) {
    let request =
        json!({"TransactionalId": "tx", "TransactionTimeoutMs": timeout_ms, "ProducerId": -1});
    let response = json!({"ErrorCode": error, "ProducerId": 7});
    traffic.exchange(1, "shop", ("InitProducerId", 4), &request, &response);
}

fn transaction(timeout_ms: Option<i32>, seconds: u64, error: i16) -> Traffic {
    let mut traffic = Traffic::new();
    if let Some(ms) = timeout_ms {
        init_transactions(&mut traffic, ms, 0);
    }
    let request = json!({"V3AndBelowTransactionalId": "tx", "V3AndBelowProducerId": 7,
        "V3AndBelowTopics": [{"Name": "orders", "Partitions": [0]}]});
    traffic.exchange(1, "shop", ("AddPartitionsToTxn", 3), &request, &json!({}));
    traffic.wait(seconds * SECOND);
    let request = json!({"TransactionalId": "tx", "ProducerId": 7, "Committed": true});
    traffic.exchange(1, "shop", ("EndTxn", 3), &request, &json!({"ErrorCode": error}));
    traffic
}

#[test]
fn a_transaction_that_is_rejected_after_its_timeout_has_timed_out() {
    let kind = "transaction-timeout";
    for error in [47, 48, 90] {
        let traffic = transaction(Some(5_000), 6, error);
        only(&traffic, kind, "with a timeout of 5 s");
        assert_eq!(traffic.json(&["check"])[0]["kind"], kind);
    }
    only(&transaction(None, 61, 90), kind, "the default timeout");
    assert_none(&transaction(Some(5_000), 4, 90), kind);
    assert_none(&transaction(Some(5_000), 6, 0), kind);
    assert_none(&transaction(None, 59, 90), kind);
}

#[test]
fn a_refused_transaction_timeout_is_named() {
    let mut traffic = Traffic::new();
    init_transactions(&mut traffic, 3_600_000, 50);
    only(&traffic, "transaction-timeout", "timeout of 60 min");
}

#[test]
fn a_denied_description_harms_nobody() {
    let mut traffic = Traffic::new();
    let response = json!({"ErrorCode": 31});
    traffic.exchange(1, "dashboard", ("DescribeAcls", 2), &json!({}), &response);
    assert_none(&traffic, "auth-failures");
}

#[test]
fn a_refused_batch_is_compared_with_what_was_declared() {
    let microseconds = 1_793_016_000_000_000_i64;
    for (code, header, text) in [
        (10, json!({}), "max.message.bytes is 64"),
        (19, json!({}), "lower min.insync.replicas to 2"),
        (7, json!({}), "TimeoutMs of 30 s"),
        (32, json!({"base_timestamp": microseconds}), "in microseconds"),
        (87, json!({}), "5 of 5 records without a key"),
    ] {
        let mut traffic = Traffic::new();
        metadata(&mut traffic, 1, 0, &[1, 2]);
        let configs = json!([{"Name": "max.message.bytes", "Value": "64"},
            {"Name": "min.insync.replicas", "Value": "3"}]);
        let response =
            json!({"Results": [{"ResourceType": 2, "ResourceName": "orders", "Configs": configs}]});
        traffic.exchange(1, "rdkafka", ("DescribeConfigs", 4), &json!({}), &response);
        for _ in 0..5 {
            let request = produce_request(-1, batch(header.clone()));
            let pending = traffic.ask(3, "rdkafka", ("Produce", 9), &request);
            traffic.wait(if code == 7 { 30 * SECOND } else { MS });
            let partition = json!({"ErrorCode": code, "ErrorMessage": "message without key"});
            traffic.answer(&pending, &produce_response(partition));
            traffic.wait(SECOND);
        }
        only(&traffic, "produce-failures", text);
    }
}

/// Two producers send six keys twice, each to the partition that `partition` gives for the
/// producer, the key and the round.
fn keyed_writes(key_prefix: &str, partition: impl Fn(u8, u8, u8) -> u8) -> Traffic {
    let mut traffic = Traffic::new();
    for (round, key, producer) in (0..24).map(|nth| (nth / 12, nth / 2 % 6, 1 + nth % 2)) {
        let bytes = match key_prefix {
            "2a" => key_prefix.repeat(1 + usize::from(key)),
            _ => format!("{key_prefix}3{key}"),
        };
        let request = json!({"Acks": -1, "TopicData": [{"Name": "orders", "PartitionData": [
            {"Index": partition(producer, key, round), "Records": [{"records": [{"key": bytes}]}]}]}]});
        traffic.exchange(producer, &format!("p{producer}"), ("Produce", 9), &request, &json!({}));
    }
    traffic
}

#[test]
fn producers_must_agree_on_the_partition_of_a_key() {
    let kind = "partitioner-mismatch";
    let differing = |n_keys| move |producer, key, _| if key < n_keys { producer } else { 0 };
    let found = only(&keyed_writes("6b", differing(3)), kind, "such as 'k0'");
    assert_eq!(found["figures"], json!({"keys": 3, "shared_keys": 6}));
    assert_none(&keyed_writes("6b", differing(2)), kind);
    // Masked keys.
    assert_none(&keyed_writes("2a", differing(6)), kind);
}

#[test]
fn one_producer_must_keep_a_key_in_one_partition() {
    let kind = "partitioner-mismatch";
    let spreading = |n_keys| move |_, key, round| if key < n_keys { round } else { 0 };
    let found = only(&keyed_writes("6b", spreading(3)), kind, "it sent to partitions 0 and 1");
    assert_eq!(found["figures"], json!({"keys": 3, "shared_keys": 6}));
    assert_none(&keyed_writes("6b", spreading(2)), kind);
}

#[test]
fn a_refused_sequence_number_is_the_producers_fault_unless_it_is_the_next() {
    for (sequence, text) in [(5, "unclean"), (3, "although 5 follows"), (7, "although 5 follows")] {
        let mut traffic = Traffic::new();
        produce(&mut traffic, -1, idempotent(0), 100);
        let request = produce_request(-1, idempotent(sequence));
        let response = produce_response(json!({"ErrorCode": 45}));
        traffic.exchange(1, "shop", ("Produce", 9), &request, &response);
        traffic.close(1, Direction::Request, SegmentKind::Fin);
        only(&traffic, "produce-failures", text);
    }
}

#[test]
fn only_a_record_that_is_made_before_the_pause_has_lingered() {
    let sending = |pause_ms: u64, is_made_before: bool| {
        let mut traffic = Traffic::new();
        for offset in 0..12 {
            let before = traffic.now;
            traffic.wait(pause_ms * MS);
            let made = if is_made_before { before } else { traffic.now };
            let sent = json!({"base_timestamp": made / MS, "records": [{"value": "61"}]});
            produce(&mut traffic, -1, sent, offset);
        }
        traffic
    };
    only(&sending(500, true), "linger-wait", "waited about 501 ms");
    assert_none(&sending(500, false), "linger-wait");
    assert_none(&sending(30, true), "linger-wait");
}

#[test]
fn the_first_finding_of_a_recording_names_its_harm_and_remedy() {
    let data = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");
    for (name, text) in [
        ("kafkajs-4.4.0-duplicate-writes", "which needs acks: -1 in send()"),
        ("kafkago-4.4.0-lost-records-acks-zero", "max.message.bytes"),
        ("java-4.4.0-broker-unavailable-unclean-election", "lost up to 355 records"),
        // The broker acknowledges writes with acks=1 when it wakes, although it has been replaced.
        ("java-4.4.0-broker-unavailable-frozen", "lost 23 records"),
    ] {
        let file = format!("{data}/{name}.pcap.zst");
        let first = lines(&kafscope(&["check", "--json", &file], "")).remove(0);
        let words = format!("{} {}", first["message"], first["advice"]);
        assert!(words.contains(text), "{name}: {words}");
    }
}
