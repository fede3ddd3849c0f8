//! The leader and replicas in the rows of partitions.

use serde_json::{Value as Json, json};

use crate::support::{program::kafscope, random::Random, timed_capture::Traffic};

const METADATA: i16 = 3;

fn partition(index: usize, leader: i64, epoch: usize, isr: &[i64]) -> Json {
    json!({"PartitionIndex": index, "LeaderId": leader, "LeaderEpoch": epoch,
        "ReplicaNodes": [1, 2, 3], "IsrNodes": isr})
}

/// A capture with a Metadata response for each list of partitions, one second apart.
fn capture(responses: &[Vec<Json>]) -> tempfile::NamedTempFile {
    let mut traffic = Traffic::new();
    for partitions in responses {
        let response = json!({"Topics": [{"Name": "orders", "Partitions": partitions}]});
        traffic.exchange(METADATA, 9, &json!({}), &response, 1_000);
    }
    traffic.file()
}

fn run(file: &tempfile::NamedTempFile, command: &str, flags: &[&str]) -> String {
    kafscope(&[&[command, file.path().to_str().unwrap()], flags].concat(), "").stdout
}

fn lines(text: &str) -> Vec<Json> {
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn idle_partitions_are_listed_only_in_trouble_and_the_worst_first() {
    let file = capture(&[vec![
        partition(0, 1, 0, &[1, 2, 3]),
        partition(1, 2, 0, &[2, 3]),
        partition(2, -1, 1, &[3]),
    ]]);
    let text = run(&file, "stats", &["--by", "partition"]);
    let rows = text.lines().filter(|line| line.contains("orders-"));
    let rows = Vec::from_iter(rows.map(|row| Vec::from_iter(row.split_whitespace().take(4))));
    assert_eq!(
        rows,
        [["orders-2", "offline", "1,2,3", "3"], ["orders-1", "under-replicated", "2", "1,2,3"]]
    );
}

#[test]
#[ignore = "slow"]
fn a_row_has_the_highest_leader_epoch_up_to_the_time() {
    let mut random = Random(7);
    for _ in 0..20 {
        // Brokers that lag behind answer with earlier epochs.
        let epochs = Vec::from_iter((0..6).map(|_| random.below(5)));
        let leader = |epoch: usize| 1 + epoch as i64 % 3;
        let response = |&epoch: &usize| vec![partition(0, leader(epoch), epoch, &[leader(epoch)])];
        let file = capture(&Vec::from_iter(epochs.iter().map(response)));
        let n_before = 1 + random.below(epochs.len() - 1);
        let exchanges = lines(&run(&file, "list", &["--json"]));
        let until = exchanges[n_before]["request"]["time"].as_str().unwrap();
        let rows = lines(&run(&file, "stats", &["--by", "partition", "--json", "--until", until]));
        let highest = *epochs[..n_before].iter().max().unwrap();
        let replication = &rows[1]["replication"];
        assert_eq!(replication["leader_epoch"], highest, "{epochs:?} {n_before}");
        assert_eq!(replication["leader"], leader(highest));
        assert!(replication["time"].as_str().unwrap() < until);
    }
}

#[test]
fn a_topic_that_metadata_denies_loses_its_past() {
    let topic = |partitions: &[Json], error: i16| json!({"Topics": [{"Name": "orders", "ErrorCode": error, "Partitions": partitions}]});
    let mut traffic = Traffic::new();
    let mut leaders_after = |response: Json| {
        traffic.exchange(METADATA, 9, &json!({}), &response, 1_000);
        let rows = lines(&run(&traffic.file(), "stats", &["--by", "partition", "--json"]));
        Json::from_iter(rows[1..].iter().map(|row| row["replication"]["leader"].clone()))
    };
    assert_eq!(leaders_after(topic(&[partition(0, 2, 9, &[2])], 0)), json!([2]));
    assert_eq!(leaders_after(topic(&[], 3)), json!([]));
    assert_eq!(leaders_after(topic(&[partition(0, 1, 0, &[1])], 0)), json!([1]));
}
