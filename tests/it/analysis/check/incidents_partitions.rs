//! Incidents in how clients write to and read from partitions: thresholds, figures and near misses.

use super::*;
use crate::support::random::Random;

const MS: u64 = 1_000;
const TOPIC_ID: &str = "00000000-0000-0000-0000-000000000abc";

fn incidents(traffic: &Traffic, kind: &str) -> Vec<Json> {
    let found = traffic.json(&["check"]).into_iter();
    found.filter(|line| line["kind"] == kind).collect()
}

#[track_caller]
fn only(traffic: &Traffic, kind: &str) -> Json {
    let mut found = incidents(traffic, kind);
    assert_eq!(found.len(), 1, "{found:#?}");
    found.remove(0)
}

#[track_caller]
fn assert_none(traffic: &Traffic, kind: &str) {
    assert_eq!(incidents(traffic, kind), [] as [Json; 0]);
}

/// Calls `step` with 0, 1, 2 and so on, `times` times, at intervals of `period_ms`.
fn repeat(traffic: &mut Traffic, times: i64, period_ms: u64, step: impl Fn(&mut Traffic, i64)) {
    for at in 0..times {
        let next = traffic.now + period_ms * MS;
        step(traffic, at);
        traffic.now = traffic.now.max(next);
    }
}

fn merged(mut base: Json, more: &Json) -> Json {
    let members = more.as_object().unwrap().clone();
    base.as_object_mut().unwrap().extend(members);
    base
}

/// A Fetch of `orders-0` on connection 1, with `settings` and the partition's part of the response.
fn fetch(traffic: &mut Traffic, settings: &Json, offset: i64, partition: Json) {
    let request = json!({"ReplicaId": -1, "MaxWaitMs": 500, "MinBytes": 1, "Topics": [
        {"Topic": "orders", "Partitions": [{"Partition": 0, "FetchOffset": offset}]}]});
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
    let request = merged(request, settings);
    traffic.exchange(1, "app", ("Fetch", 12), &request, &response);
}

fn fetch_at(traffic: &mut Traffic, offset: i64, end: i64) {
    let partition = json!({"HighWatermark": end, "LastStableOffset": end});
    fetch(traffic, &json!({}), offset, partition);
}

fn commit(traffic: &mut Traffic, offset: i64) {
    let request = json!({"GroupId": "billing", "Topics": [
        {"Name": "orders", "Partitions": [{"CommittedOffset": offset}]}]});
    traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &json!({}));
}

/// A Produce to `orders-0` on connection 2, with the partition's part of the response.
fn produce(traffic: &mut Traffic, settings: &Json, batch: Json, partition: Json) {
    let request = json!({"Acks": -1, "TopicData": [
        {"Name": "orders", "PartitionData": [{"Records": [batch]}]}]});
    let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [partition]}]});
    let request = merged(request, settings);
    traffic.exchange(2, "shop", ("Produce", 10), &request, &response);
}

fn batch(records: usize, bytes: usize) -> Json {
    json!({"records": vec![json!({"value": "61".repeat(bytes)}); records]})
}

/// One fetch per second, with the position and the end of the log as functions of the second.
fn consumer(seconds: i64, offsets: impl Fn(i64) -> (i64, i64)) -> Traffic {
    let mut traffic = Traffic::new();
    repeat(&mut traffic, seconds, 1_000, |traffic, second| {
        let (position, end) = offsets(second);
        fetch_at(traffic, position, end);
    });
    traffic
}

#[test]
fn growing_distance_from_fetch_offset_is_lag() {
    let found = only(&consumer(31, |s| (20 * s, 100 * (s + 1))), "consumer-lag");
    assert_eq!(found["subject"], "client app");
    assert_eq!(found["topics"], json!(["orders"]));
    let figures = &found["figures"];
    assert_eq!(figures["peak_lag"], 2_400);
    assert_eq!(figures["produced_per_second"], 100);
    assert_eq!(figures["consumed_per_second"], 20);
}

#[test]
fn lag_that_is_brief_constant_or_shrinking_is_healthy() {
    type Offsets = fn(i64) -> (i64, i64);
    let cases: [(i64, Offsets); 5] = [
        (8, |s| (20 * s, 100 * s)),
        (40, |s| (100 * s, 5_000 + 100 * s + s / 4)),
        (40, |s| (200 * s, 10_000 + 100 * s)),
        // A rising rate with which the consumer keeps up.
        (40, |s| (10 * s * s, 10 * (s + 2) * (s + 2))),
        // A seek to the beginning.
        (40, |s| (200 * (s % 30), 200 * s)),
    ];
    for (seconds, offsets) in cases {
        assert_none(&consumer(seconds, offsets), "consumer-lag");
    }
}

#[test]
fn a_burst_from_which_the_consumer_recovers_is_a_note_with_its_end() {
    for (seconds, end) in [(50, "its last captured lag is 350"), (60, "it had caught up")] {
        let traffic = consumer(seconds, |s| ((50 * s).min(2_800), 200 * s.min(14)));
        let found = only(&traffic, "consumer-lag");
        assert_eq!(found["severity"], "note");
        assert!(found["message"].as_str().unwrap().contains(end), "{found}");
    }
}

#[test]
fn prefetching_consumer_lags_in_its_commits() {
    let processing = |per_second: i64| {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, 21, 1_000, |traffic, second| {
            fetch_at(traffic, 100 * second, 100 * (second + 1));
            if second > 0 && second % 5 == 0 {
                commit(traffic, per_second * second);
            }
        });
        traffic
    };
    let found = only(&processing(20), "consumer-lag");
    assert_eq!(found["subject"], "group billing");
    assert_eq!(found["figures"]["initial_lag"], 500);
    assert_eq!(found["figures"]["peak_lag"], 1_700);
    assert_none(&processing(100), "consumer-lag");
}

#[test]
fn fetches_by_id_are_matched_with_commits_by_name_without_metadata() {
    let processing = |per_second: i64, ids: &[&str]| {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, 21, 1_000, |traffic, second| {
            for id in ids {
                let request = json!({"MaxWaitMs": 500, "MinBytes": 1, "Topics": [
                    {"TopicId": id, "Partitions": [{"FetchOffset": 100 * second}]}]});
                let end = 100 * (second + 1);
                let response = json!({"Responses": [{"TopicId": id, "Partitions": [
                    {"HighWatermark": end, "LastStableOffset": end}]}]});
                traffic.exchange(1, "app", ("Fetch", 16), &request, &response);
            }
            if second > 0 && second % 5 == 0 {
                commit(traffic, per_second * second);
            }
        });
        traffic
    };
    let ids = ["00000000-0000-0000-0000-0000000000a1", "00000000-0000-0000-0000-0000000000a2"];
    let found = only(&processing(20, &ids[..1]), "consumer-lag");
    assert_eq!(found["topics"], json!(["orders"]));
    assert_eq!(found["figures"]["peak_lag"], 1_700);
    assert_none(&processing(100, &ids[..1]), "consumer-lag");
    // Either id could be the committed topic.
    assert_none(&processing(20, &ids), "consumer-lag");
}

#[test]
fn lag_is_summed_when_partitions_are_processed_in_turn() {
    let producing = |per_second: i64| {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, 21, 1_000, |traffic, second| {
            let end = |second: i64| 500 + per_second * second;
            let offset = if second == 0 { 0 } else { end(second - 1) };
            let asked = [0, 1, 2, 3].map(|at| json!({"Partition": at, "FetchOffset": offset}));
            let got =
                [0, 1, 2, 3].map(|at| json!({"PartitionIndex": at, "HighWatermark": end(second)}));
            let request = json!({"ReplicaId": -1, "MaxWaitMs": 500, "MinBytes": 1,
                "Topics": [{"Topic": "orders", "Partitions": asked}]});
            let response = json!({"Responses": [{"Topic": "orders", "Partitions": got}]});
            traffic.exchange(1, "app", ("Fetch", 12), &request, &response);
            if second > 0 && second % 5 == 0 {
                let done = json!({"PartitionIndex": second / 5 - 1, "CommittedOffset": 500});
                let request = json!({"GroupId": "billing",
                    "Topics": [{"Name": "orders", "Partitions": [done]}]});
                traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &json!({}));
            }
        });
        traffic
    };
    let found = only(&producing(100), "consumer-lag");
    assert_eq!(found["figures"]["partitions"], 4);
    assert_eq!(found["figures"]["consumed_per_second"], 100);
    assert_none(&producing(10), "consumer-lag");
}

#[test]
fn lag_names_only_the_partitions_that_are_behind() {
    let mut random = Random(5);
    for _ in 0..4 {
        let behind = random.below(6) as i64;
        let position = |at: i64, second: i64| if at == behind { 2 * second } else { 20 * second };
        let mut traffic = Traffic::new();
        repeat(&mut traffic, 40, 1_000, |traffic, second| {
            let rows = |row: &dyn Fn(i64) -> Json| Vec::from_iter((0..6).map(row));
            let asked = rows(&|at| json!({"Partition": at, "FetchOffset": position(at, second)}));
            let got = rows(&|at| json!({"PartitionIndex": at, "HighWatermark": 20 * second}));
            let done =
                rows(&|at| json!({"PartitionIndex": at, "CommittedOffset": position(at, second)}));
            let request =
                json!({"ReplicaId": -1, "Topics": [{"Topic": "orders", "Partitions": asked}]});
            let response = json!({"Responses": [{"Topic": "orders", "Partitions": got}]});
            traffic.exchange(1, "app", ("Fetch", 12), &request, &response);
            let request =
                json!({"GroupId": "billing", "Topics": [{"Name": "orders", "Partitions": done}]});
            traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &json!({}));
        });
        let message = only(&traffic, "consumer-lag")["message"].to_string();
        let fact = format!("behind on orders-{behind}: it reads 2 of up to 20 records");
        assert!(message.contains(&fact), "{message}");
    }
}

#[test]
fn a_codec_is_suspected_only_if_the_client_never_got_past_it() {
    // The codec of the earlier batches, and the first offset of the one with the stuck record.
    for (earlier, base, is_suspect) in
        [(0, 20, true), (1, 20, true), (3, 20, false), (0, 18, false)]
    {
        let mut traffic = Traffic::new();
        let receive = |traffic: &mut Traffic, offset: i64, base: i64, codec: i16| {
            let batch = merged(batch(10, 4), &json!({"base_offset": base, "attributes": codec}));
            let partition =
                json!({"HighWatermark": 99, "LastStableOffset": 99, "Records": [batch]});
            fetch(traffic, &json!({}), offset, partition);
        };
        repeat(&mut traffic, 2, 100, |traffic, nth| receive(traffic, 10 * nth, 10 * nth, earlier));
        commit(&mut traffic, 20);
        repeat(&mut traffic, 12, 2_000, |traffic, _| receive(traffic, 20, base, 3));
        let found = only(&traffic, "stuck-consumer");
        assert_eq!(found["figures"]["record_offset"], 20);
        for claim in ["supports this codec", "is the first in a"] {
            assert_eq!(found.to_string().contains(claim), is_suspect, "{found}");
        }
    }
}

#[test]
fn a_group_that_starts_over_names_only_a_record_that_differs() {
    for (stored, odd_value, named) in
        [(-1, "7b7d", None), (-1, "ff", Some(4)), (0, "7b7d", Some(0))]
    {
        let mut traffic = Traffic::new();
        let mut records = vec![json!({"value": "7b7d"}); 10];
        records[4] = json!({"value": odd_value});
        repeat(&mut traffic, 12, 2_000, |traffic, _| {
            traffic.exchange(
                1,
                "app",
                ("Heartbeat", 4),
                &json!({"GroupId": "billing"}),
                &json!({}),
            );
            let request = json!({"GroupId": "billing", "Topics": [
                {"Name": "orders", "PartitionIndexes": [0]}]});
            let response = json!({"Topics": [{"Name": "orders", "Partitions": [{"CommittedOffset": stored}]}]});
            traffic.exchange(1, "app", ("OffsetFetch", 7), &request, &response);
            let batches = json!([{"records": records}]);
            let partition =
                json!({"HighWatermark": 99, "LastStableOffset": 99, "Records": batches});
            fetch(traffic, &json!({}), 0, partition);
        });
        let found = only(&traffic, "stuck-consumer");
        assert_eq!(found["figures"]["record_offset"].as_i64(), named, "{found}");
        assert_eq!(found.to_string().contains("starts over"), stored < 0, "{found}");
    }
}

#[test]
fn followers_neither_lag_nor_poll_busily() {
    for (replica, expected) in [(-1, 1), (2, 0)] {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, 400, 40, |traffic, at| {
            let request = json!({"ReplicaState": {"ReplicaId": replica}, "MaxWaitMs": 10,
                "MinBytes": 1, "Topics": [
                    {"TopicId": TOPIC_ID, "Partitions": [{"FetchOffset": at}]}]});
            let response = json!({"Responses": [
                {"TopicId": TOPIC_ID, "Partitions": [{"HighWatermark": 9 * at}]}]});
            traffic.exchange(1, "app", ("Fetch", 15), &request, &response);
        });
        assert_eq!(incidents(&traffic, "consumer-lag").len(), expected);
        assert_eq!(incidents(&traffic, "busy-polling").len(), expected);
    }
}

fn write_in_transaction(traffic: &mut Traffic, offset: i64) {
    let transactional = json!({"attributes": 0x10, "producer_id": 7, "producer_epoch": 0,
        "base_sequence": offset - 48});
    let batch = merged(batch(1, 1), &transactional);
    let settings = json!({"TransactionalId": "pay-1"});
    produce(traffic, &settings, batch, json!({"BaseOffset": offset}));
}

fn fetch_committed(traffic: &mut Traffic, stable: i64, high: i64) {
    let partition = json!({"HighWatermark": high, "LastStableOffset": stable});
    fetch(traffic, &json!({"IsolationLevel": 1}), stable, partition);
}

fn block(traffic: &mut Traffic, seconds: i64) {
    repeat(traffic, seconds + 1, 1_000, |traffic, second| {
        fetch_committed(traffic, 50, 51 + 10 * second);
    });
}

#[test]
fn transaction_hangs_after_the_default_timeout() {
    let open_for = |seconds| {
        let mut traffic = Traffic::new();
        write_in_transaction(&mut traffic, 50);
        block(&mut traffic, seconds);
        traffic
    };
    assert_none(&open_for(59), "hanging-transaction");
    let traffic = open_for(61);
    let found = only(&traffic, "hanging-transaction");
    assert_eq!(found["transactional_ids"], json!(["pay-1"]));
    assert_eq!(found["client_ids"], json!(["app", "shop"]));
    let figures = json!({"partitions": 1, "last_stable_offset": 50, "high_watermark": 661,
        "duration_ms": 61_000, "producer_id": 7});
    assert_eq!(found["figures"], figures);
    assert_none(&traffic, "consumer-lag");
}

#[test]
fn a_hanging_transaction_has_an_age_and_names_the_group_that_it_holds_back() {
    let path = "tests/data/incidents/librdkafka-3.9.2-hanging-transaction.pcap.zst";
    let found = lines(&kafscope(&["check", "--json", path], ""));
    assert_eq!(found[0]["kind"], "hanging-transaction");
    let group = found[0]["groups"][0].as_str().unwrap();
    let timeline = kafscope(&["stats", "--timeline", path], "").stdout;
    assert!(timeline.contains(&format!("! group {group} ")), "{timeline}");
    let transactions = kafscope(&["stats", "--transactions", path], "").stdout;
    let open = transactions.lines().find(|line| line.contains(" open")).unwrap();
    assert!(open.contains(" s when the capture ends"), "{open}");
}

#[test]
fn abandoned_transaction_is_reported_sooner() {
    for (seconds, expected) in [(8, 0), (12, 1)] {
        let mut traffic = Traffic::new();
        write_in_transaction(&mut traffic, 50);
        traffic.close(2, Direction::Request, SegmentKind::Fin);
        block(&mut traffic, seconds);
        assert_eq!(incidents(&traffic, "hanging-transaction").len(), expected);
    }
}

#[test]
fn silence_is_judged_against_the_earlier_transactions_of_the_producer() {
    for (usual_ms, expected) in [(1_000, 1), (10_000, 0)] {
        let mut traffic = Traffic::new();
        write_in_transaction(&mut traffic, 48);
        let end = json!({"TransactionalId": "pay-1", "ProducerId": 7, "Committed": true});
        traffic.exchange(2, "shop", ("EndTxn", 3), &end, &json!({}));
        write_in_transaction(&mut traffic, 49);
        traffic.wait(usual_ms * MS);
        traffic.exchange(2, "shop", ("EndTxn", 3), &end, &json!({}));
        write_in_transaction(&mut traffic, 50);
        block(&mut traffic, 15);
        assert_eq!(incidents(&traffic, "hanging-transaction").len(), expected);
    }
}

#[test]
fn hanging_transaction_is_found_without_its_producer() {
    let mut traffic = Traffic::new();
    block(&mut traffic, 61);
    let found = only(&traffic, "hanging-transaction");
    assert_eq!(found["subject"], "topic orders");

    let mut traffic = Traffic::new();
    let first = merged(batch(1, 1), &json!({"base_offset": 50, "producer_id": 7}));
    let partition = json!({"HighWatermark": 51, "LastStableOffset": 50, "Records": [first]});
    fetch(&mut traffic, &json!({}), 50, partition);
    block(&mut traffic, 61);
    let found = only(&traffic, "hanging-transaction");
    assert_eq!(found["subject"], "producer 7");
}

#[test]
fn active_and_overlapping_transactions_are_healthy() {
    let mut active = Traffic::new();
    repeat(&mut active, 20, 5_000, |traffic, at| {
        write_in_transaction(traffic, 50 + at);
        fetch_committed(traffic, 50, 51 + at);
    });
    assert_none(&active, "hanging-transaction");
    let mut overlapping = Traffic::new();
    repeat(&mut overlapping, 40, 5_000, |traffic, at| {
        fetch_committed(traffic, at / 4, 5 + at);
    });
    // Only the transaction from before the capture is mentioned.
    let found = only(&overlapping, "hanging-transaction");
    assert_eq!(found["severity"], "note");
    assert_eq!(found["figures"]["last_stable_offset"], 0);
}

#[test]
#[ignore = "slow"]
fn tiny_batches_need_a_high_rate_of_small_single_records() {
    let producer = |times, period_ms, records, bytes| {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, times, period_ms, |traffic, _| {
            produce(traffic, &json!({}), batch(records, bytes), json!({}));
        });
        traffic
    };
    let found = only(&producer(400, 10, 1, 10), "tiny-batches");
    assert_eq!(found["subject"], "client shop");
    assert_eq!(found["figures"]["records"], 400);
    assert_eq!(found["figures"]["requests_per_second"], 100);
    assert_none(&producer(200, 40, 1, 10), "tiny-batches");
    assert_none(&producer(200, 10, 1, 10), "tiny-batches");
    assert_none(&producer(200, 18, 3, 10), "tiny-batches");
    assert_none(&producer(200, 18, 1, 9_000), "tiny-batches");
}

#[test]
fn busy_polling_needs_empty_fetches_that_the_client_causes() {
    let poller = |settings: Json, period_ms, partition: Json| {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, 150, period_ms, |traffic, _| {
            fetch(traffic, &settings, 0, partition.clone());
        });
        traffic
    };
    let short = || json!({"MaxWaitMs": 25});
    let found = only(&poller(short(), 25, json!({})), "busy-polling");
    assert_eq!(found["figures"]["requests"], 150);
    assert_eq!(found["figures"]["max_wait_ms"], 25);
    let found = only(&poller(json!({"MinBytes": 0}), 25, json!({})), "busy-polling");
    assert!(found["advice"].as_str().unwrap().contains("fetch.min.bytes"));
    assert_none(&poller(short(), 100, json!({})), "busy-polling");
    let records = json!({"Records": [batch(1, 1)]});
    assert_none(&poller(short(), 25, records), "busy-polling");
    assert_none(&poller(short(), 25, json!({"ErrorCode": 6})), "busy-polling");
}

#[test]
fn metadata_storm_needs_repeated_successful_requests() {
    let client = |period_ms, topics: i64, error: i16| {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, 51, period_ms, |traffic, at| {
            let name = format!("topic-{}", at % topics);
            let request = json!({"Topics": [{"Name": name}]});
            let response = json!({"Topics": [{"Name": name, "ErrorCode": error}]});
            traffic.exchange(1, "app", ("Metadata", 9), &request, &response);
        });
        traffic
    };
    let found = only(&client(100, 1, 0), "metadata-storm");
    assert_eq!(found["figures"]["requests"], 50);
    assert_eq!(found["figures"]["requests_per_second"], 10);
    assert_none(&client(250, 1, 0), "metadata-storm");
    assert_none(&client(10, 1, 0), "metadata-storm");
    assert_none(&client(100, 51, 0), "metadata-storm");
    assert_none(&client(100, 1, 5), "metadata-storm");
}

/// Tells the producer who leads `orders-0`. The captured broker is node 1, advertised as `host`.
fn announce(traffic: &mut Traffic, host: &str, leader: i32, epoch: i32) {
    let response = json!({
        "Brokers": [{"NodeId": 1, "Host": host, "Port": 9092},
            {"NodeId": 2, "Host": "10.0.1.2", "Port": 9092}],
        "Topics": [{"Name": "orders", "Partitions": [{"LeaderId": leader, "LeaderEpoch": epoch}]}]});
    traffic.exchange(2, "shop", ("Metadata", 9), &json!({}), &response);
}

fn reject(traffic: &mut Traffic, times: i64, period_ms: u64, hint: Option<(i32, i32)>) {
    let (leader, epoch) = hint.unwrap_or((-1, -1));
    repeat(traffic, times, period_ms, |traffic, _| {
        let partition =
            json!({"ErrorCode": 6, "CurrentLeader": {"LeaderId": leader, "LeaderEpoch": epoch}});
        produce(traffic, &json!({}), batch(1, 1), partition);
    });
}

#[test]
fn ignoring_metadata_or_a_hint_is_a_stale_leader() {
    for host in ["10.0.1.1", "kafka-1.example"] {
        for hint in [None, Some((2, 1))] {
            let mut traffic = Traffic::new();
            announce(&mut traffic, host, 1, 0);
            reject(&mut traffic, 1, 0, hint);
            if hint.is_none() {
                announce(&mut traffic, host, 2, 1);
            }
            reject(&mut traffic, 5, 200, hint);
            let found = only(&traffic, "stale-leader");
            assert_eq!(found["figures"]["requests"], 4, "{host} {hint:?}");
            assert_eq!(found["brokers"], json!(["10.0.1.1:9092"]));
        }
    }
}

#[test]
fn rejections_that_the_client_could_not_avoid_are_not_stale() {
    let cases: [fn(&mut Traffic, &str); 4] = [
        // The requests were already in flight when the leader changed.
        |traffic, _| reject(traffic, 6, 10, Some((2, 1))),
        // The producer never learned of the new leader.
        |traffic, _| reject(traffic, 6, 200, None),
        // The producer learned of the new leader, but then received outdated Metadata.
        |traffic, host| {
            reject(traffic, 1, 0, Some((2, 1)));
            announce(traffic, host, 1, 0);
            reject(traffic, 6, 200, None);
        },
        // The new leader does not know yet that it leads.
        |traffic, host| {
            announce(traffic, host, 2, 1);
            announce(traffic, host, 1, 2);
            reject(traffic, 6, 200, Some((2, 1)));
        },
    ];
    for host in ["10.0.1.1", "kafka-1.example"] {
        for case in cases {
            let mut traffic = Traffic::new();
            announce(&mut traffic, host, 1, 0);
            case(&mut traffic, host);
            assert_none(&traffic, "stale-leader");
        }
    }
}

#[test]
fn pipelined_requests_are_one_attempt_at_a_persistent_error() {
    let failing = |n_attempts: i64, n_pipelined: i64| {
        let mut traffic = Traffic::new();
        repeat(&mut traffic, n_attempts, 10_000, |traffic, _| {
            repeat(traffic, n_pipelined, 1, |traffic, _| {
                let request = json!({"Key": "billing"});
                let unavailable = json!({"ErrorCode": 15});
                traffic.exchange(1, "app", ("FindCoordinator", 3), &request, &unavailable);
            });
        });
        traffic
    };
    for n_pipelined in 1..=5 {
        assert_none(&failing(2, n_pipelined), "persistent-error");
        let found = only(&failing(3, n_pipelined), "persistent-error");
        assert_eq!(found["figures"]["failed_requests"], 3 * n_pipelined);
    }
}
