//! Real faults that look like harmless markers, deletions or commits of members.

use serde_json::{Value as Json, json};

use crate::support::{capture_builder::Traffic, random::Random};

fn records(offset: i64) -> Json {
    json!({"base_offset": offset, "producer_id": -1, "records": vec![json!({"value": "00"}); 10]})
}

fn fetch(traffic: &mut Traffic, offset: i64, [start, end]: [i64; 2], batch: Json) {
    let request = json!({"ReplicaId": -1,
        "Topics": [{"Topic": "orders", "Partitions": [{"FetchOffset": offset}]}]});
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [{
        "LogStartOffset": start, "HighWatermark": end, "LastStableOffset": end, "Records": [batch]}]}]});
    traffic.exchange(1, "app", ("Fetch", 12), &request, &response);
    traffic.wait(500_000);
}

fn commit(traffic: &mut Traffic, connection: u8, (member, epoch): (&str, i32), offset: i64) {
    let request = json!({"GroupId": "readers", "MemberId": member, "GenerationIdOrMemberEpoch": epoch,
        "Topics": [{"Name": "orders", "Partitions": [{"CommittedOffset": offset}]}]});
    let response = json!({"Topics": [{"Name": "orders", "Partitions": [{}]}]});
    traffic.exchange(connection, "app", ("OffsetCommit", 9), &request, &response);
}

fn has(traffic: &Traffic, kind: &str) -> bool {
    traffic.json(&["check"]).iter().any(|line| line["kind"] == kind)
}

#[test]
#[ignore = "slow"]
fn a_consumer_is_stuck_at_a_marker_only_if_records_follow_it() {
    let mut random = Random(3);
    for _ in 0..12 {
        let n_behind = [0, 2 + random.below(500) as i64][random.below(2)];
        let mut traffic = Traffic::new();
        let marker = json!({"base_offset": 10, "attributes": 0x30, "producer_id": 7,
            "records": [{"key": "00000001", "value": "000000000000"}]});
        for _ in 0..80 + random.below(40) {
            fetch(&mut traffic, 10, [0, 11 + n_behind], marker.clone());
        }
        assert_eq!(has(&traffic, "stuck-consumer"), n_behind > 0, "{n_behind}");
    }
}

#[test]
fn the_start_of_a_former_log_hides_no_records() {
    let mut traffic = Traffic::new();
    fetch(&mut traffic, 1_000, [1_000, 1_010], records(1_000));
    traffic.wait(10_000_000);
    (0..80).for_each(|_| fetch(&mut traffic, 10, [0, 50], records(10)));
    assert!(has(&traffic, "stuck-consumer"));
}

#[test]
fn only_the_id_of_a_member_makes_a_commit_its_own() {
    for (id, is_reset) in [("", true), ("made-up", true), ("member", false)] {
        let mut traffic = Traffic::new();
        for offset in [0, 10] {
            fetch(&mut traffic, offset, [0, 500], records(offset));
            commit(&mut traffic, 1, ("member", 3), offset + 10);
        }
        commit(&mut traffic, 2, (id, -1), 400);
        assert_eq!(has(&traffic, "skipped-records"), is_reset, "{id}");
    }
}
