//! `records` and `check` agree on which records were sent again, and on what became of a timeout.

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{SegmentKind, Traffic, lines},
    program::kafscope,
    random::Random,
    recording::{DIRECTORY, incidents_of},
    sweep::property,
};

const SECOND: u64 = 1_000_000;

/// Sends a batch. Without a result, the connection is replaced.
fn produce(traffic: &mut Traffic, partition: i32, batch: Json, result: Option<Json>) {
    let request = json!({"Acks": -1, "TopicData": [
        {"Name": "orders", "PartitionData": [{"Index": partition, "Records": [batch]}]}]});
    let pending = traffic.ask(1, "shop", ("Produce", 9), &request);
    traffic.wait(1_000);
    if let Some(mut result) = result {
        result["Index"] = json!(partition);
        let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [result]}]});
        traffic.answer(&pending, &response);
    } else {
        reconnect(traffic);
    }
    traffic.wait(SECOND / 5);
}

fn reconnect(traffic: &mut Traffic) {
    traffic.close(1, Direction::Request, SegmentKind::Fin);
    traffic.close(1, Direction::Response, SegmentKind::Fin);
    traffic.reopen(1);
}

fn batch(values: &[usize], timestamp: u64) -> Json {
    let records = values.iter().map(|value| json!({"value": format!("{value:04x}")}));
    json!({"producer_id": -1, "base_timestamp": timestamp, "records": Vec::from_iter(records)})
}

fn marks(traffic: &Traffic) -> Vec<bool> {
    let rows = traffic.json(&["records", "--columns", "retry"]);
    rows.iter().map(|row| row["retry"] == true).collect()
}

#[test]
fn the_duplicates_of_a_real_client_have_the_mark() {
    let name = "kafkajs-4.4.0-duplicate-writes.pcap.zst";
    let finding = incidents_of(name).find(|it| it["kind"] == "duplicate-writes").unwrap();
    let path = format!("{DIRECTORY}/{name}");
    let rows = lines(&kafscope(&["records", &path, "--json", "--filter", "retry"], ""));
    assert_eq!(finding["figures"]["records"], 25);
    assert_eq!(rows.len(), 25);
}

/// A retry may have new timestamps, and share its batch with new records.
fn exactly_the_records_that_were_sent_before_have_the_mark(n_rounds: u64) {
    for seed in 0..n_rounds {
        let (mut random, mut traffic) = (Random(seed), Traffic::new());
        let (mut expected, mut n_duplicated, mut end) = (Vec::new(), 0, 1);
        let renews_timestamps = seed % 2 == 0;
        produce(&mut traffic, 0, batch(&[0], 0), Some(json!({"BaseOffset": 0})));
        expected.push(false);
        for round in 1..12 {
            let mut values = Vec::from_iter((0..=random.below(3)).map(|nth| 10 * round + nth));
            let mut timestamp = traffic.now / 1_000;
            // The result of the first attempt, and whether it was stored.
            let (result, is_stored) = match random.below(5) {
                0 => (None, true),
                1 => (None, false),
                2 => (Some(json!({"ErrorCode": 7})), true),
                3 => (Some(json!({"ErrorCode": 19})), false),
                _ => (Some(json!({"BaseOffset": end})), true),
            };
            let is_acknowledged = result.as_ref().is_some_and(|it| it["BaseOffset"].is_number());
            produce(&mut traffic, 0, batch(&values, timestamp), result);
            expected.extend(vec![false; values.len()]);
            end += if is_stored { values.len() } else { 0 };
            if is_acknowledged {
                continue;
            }
            n_duplicated += if is_stored { values.len() } else { 0 };
            expected.extend(vec![true; values.len()]);
            if renews_timestamps {
                timestamp = traffic.now / 1_000;
                values.push(10 * round + 9);
                expected.push(false);
            }
            produce(&mut traffic, 0, batch(&values, timestamp), Some(json!({"BaseOffset": end})));
            end += values.len();
        }
        assert_eq!(marks(&traffic), expected, "seed {seed}");
        assert_eq!(traffic.json(&["stats", "--by=offsets"])[0]["duplicated"], n_duplicated);
    }
}

property!(exactly_the_records_that_were_sent_before_have_the_mark, quick: 2, slow: 12);

#[test]
fn an_equal_record_in_another_partition_does_not_take_the_mark() {
    let mut traffic = Traffic::new();
    produce(&mut traffic, 0, batch(&[1], 5), Some(json!({"ErrorCode": 19})));
    produce(&mut traffic, 1, batch(&[1], 5), Some(json!({})));
    produce(&mut traffic, 0, batch(&[1], 5), Some(json!({})));
    produce(&mut traffic, 0, batch(&[1], 5), Some(json!({"BaseOffset": 1})));
    assert_eq!(marks(&traffic), [false, false, true, false]);
}

#[test]
fn a_later_acknowledgement_settles_a_first_batch_only_under_one_leader() {
    let n_accepted = |first: Option<Json>, between: &dyn Fn(&mut Traffic)| {
        let numbered = |sequence: usize| {
            let mut batch = batch(&[sequence], 5);
            batch["producer_id"] = json!(7);
            batch["producer_epoch"] = json!(0);
            batch["base_sequence"] = json!(sequence);
            batch
        };
        let mut traffic = Traffic::new();
        metadata(&mut traffic, 1);
        produce(&mut traffic, 0, numbered(0), first);
        between(&mut traffic);
        produce(&mut traffic, 0, numbered(1), Some(json!({"BaseOffset": 1})));
        traffic.json(&["stats", "--by=client"])[1]["activity"][0]["records_accepted"].clone()
    };
    let timeout = || Some(json!({"ErrorCode": 7}));
    assert_eq!(n_accepted(timeout(), &|traffic| metadata(traffic, 1)), 2);
    assert_eq!(n_accepted(timeout(), &|traffic| metadata(traffic, 3)), 1);
    // A request without a response may never have reached the broker.
    assert_eq!(n_accepted(None, &|_| {}), 1);
}

fn metadata(traffic: &mut Traffic, leader_epoch: i32) {
    let response = json!({"Brokers": [{"NodeId": 1, "Host": "10.0.1.1", "Port": 9092}], "Topics": [
        {"Name": "orders", "Partitions": [{"LeaderId": 1, "LeaderEpoch": leader_epoch}]}]});
    traffic.exchange(1, "shop", ("Metadata", 9), &json!({}), &response);
}

#[test]
fn a_retry_after_a_long_outage_has_the_mark() {
    let mut traffic = Traffic::new();
    produce(&mut traffic, 0, batch(&[1], 5), None);
    traffic.wait(280 * SECOND);
    produce(&mut traffic, 0, batch(&[1], 5), Some(json!({})));
    assert_eq!(marks(&traffic), [false, true]);
}

#[test]
#[ignore = "slow"]
fn retries_follow_the_library() {
    for (name, n_duplicated, n_retries) in [
        ("js-leader", 4, 9),
        ("js-keyless", 1, 1),
        ("js-backoff", 1, 1),
        ("no-retries", 0, 0),
        ("with-retries", 1, 1),
    ] {
        let path = format!("tests/data/retries/{name}.pcap.zst");
        let findings = lines(&kafscope(&["check", "--json", "--all", &path], ""));
        let symptoms = findings.iter().filter_map(|it| it["symptoms"].as_array()).flatten();
        let all = findings.iter().chain(symptoms).filter(|it| it["kind"] == "duplicate-writes");
        let n_found: u64 = all.map(|it| it["figures"]["records"].as_u64().unwrap()).sum();
        let marked = kafscope(&["records", &path, "--json", "--filter", "retry"], "");
        assert_eq!((n_found, marked.stdout.lines().count()), (n_duplicated, n_retries), "{name}");
    }
    let report = kafscope(&["check", "tests/data/retries/js-leader.pcap.zst"], "").stdout;
    assert!(report.contains("wrote 189 records"), "{report}");
}

#[test]
fn a_weak_match_is_a_retry_only_for_a_library_that_makes_it() {
    // The client id, the partition of the equal record with a new timestamp, and whether it is a retry.
    for (client, partition, is_retry) in [
        ("kafkajs", 1, true),
        ("shop", 1, false),
        ("shop", 0, true),
        ("sarama", 0, true),
        ("rdkafka", 0, false),
    ] {
        let mut traffic = Traffic::new();
        for (partition, timestamp, code) in [(0, 5, 19), (partition, 6, 0)] {
            let request = json!({"Acks": -1, "TopicData": [{"Name": "orders", "PartitionData": [
                {"Index": partition, "Records": [batch(&[1], timestamp)]}]}]});
            let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [
                {"Index": partition, "ErrorCode": code}]}]});
            traffic.exchange(1, client, ("Produce", 7), &request, &response);
        }
        assert_eq!(marks(&traffic), [false, is_retry], "{client} {partition}");
    }
}

fn n_possibly_lost(traffic: &Traffic) -> u64 {
    let findings = traffic.json(&["check"]);
    let symptoms = findings.iter().filter_map(|it| it["symptoms"].as_array()).flatten();
    let failures = findings.iter().chain(symptoms).filter(|it| it["kind"] == "produce-failures");
    failures.map(|it| it["figures"]["records"].as_u64().unwrap()).sum()
}

fn only_records_that_were_given_up_are_possibly_lost(n_rounds: u64) {
    for seed in 0..n_rounds {
        let (mut random, mut traffic) = (Random(seed), Traffic::new());
        let (mut n_given_up, mut end) = (0, 0);
        let mut write = |traffic: &mut Traffic, batch: Json| {
            let n_records = batch["records"].as_array().unwrap().len();
            produce(traffic, 0, batch.clone(), Some(json!({"BaseOffset": end})));
            end += n_records;
        };
        for round in 1..8 {
            let values = Vec::from_iter((0..=random.below(3)).map(|nth| 10 * round + nth));
            let unanswered = batch(&values, traffic.now / 1_000);
            produce(&mut traffic, 0, unanswered.clone(), None);
            match random.below(3) {
                0 => write(&mut traffic, unanswered),
                1 => {
                    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [
                        {"Records": [unanswered]}]}]});
                    traffic.exchange(2, "reader", ("Fetch", 12), &json!({}), &response);
                }
                _ => n_given_up += values.len() as u64,
            }
            let next = batch(&[10 * round + 9], traffic.now / 1_000);
            write(&mut traffic, next);
        }
        traffic.wait(3 * SECOND);
        write(&mut traffic, batch(&[0], 5));
        // The capture ends before this one can be sent again.
        produce(&mut traffic, 0, batch(&[1], 6), None);
        assert_eq!(n_possibly_lost(&traffic), n_given_up, "seed {seed}");
    }
}

property!(only_records_that_were_given_up_are_possibly_lost, quick: 2, slow: 20);

#[test]
fn a_retry_may_be_in_a_gap_or_at_another_broker() {
    let n_lost = |between: &dyn Fn(&mut Traffic)| {
        let mut traffic = Traffic::new();
        produce(&mut traffic, 0, batch(&[1], 5), None);
        metadata(&mut traffic, 1);
        between(&mut traffic);
        for nth in 0..20 {
            produce(&mut traffic, 0, batch(&[2 + nth], 6), Some(json!({"BaseOffset": nth})));
        }
        n_possibly_lost(&traffic)
    };
    assert_eq!(n_lost(&|_| {}), 1);
    assert_eq!(n_lost(&|traffic| traffic.lose(1, Direction::Request, 120)), 0);
    let away = |traffic: &mut Traffic| {
        let brokers =
            [1, 2].map(|id| json!({"NodeId": id, "Host": format!("10.0.1.{id}"), "Port": 9092}));
        traffic.exchange(1, "shop", ("Metadata", 9), &json!({}), &json!({"Brokers": brokers}));
        traffic.wait(20 * SECOND);
    };
    assert_eq!(n_lost(&away), 0);
}
