//! Merges each recording with a copy from another cluster, which has the same topics, groups, client
//! ids and producer ids. Every result must then appear twice.

use std::{assert_matches, collections::BTreeMap, fs, time::Duration};

use serde_json::Value;

use crate::support::{
    program::kafscope,
    random::Random,
    recording::{Recording, recordings, recordings_of_every_kind},
    sweep,
};

/// How often each result appears.
type Counts = BTreeMap<String, usize>;

#[test]
#[ignore = "slow"]
fn every_incident_is_found_in_both_clusters() {
    assert_doubled(&recordings_of_every_kind(4), incidents);
}

#[test]
#[ignore = "slow"]
fn records_have_the_same_marks_in_both_clusters() {
    assert_doubled(&sweep::sample(recordings(), 20, &mut Random(5)), marks);
}

#[test]
#[ignore = "slow"]
fn transactions_and_producers_are_the_same_in_both_clusters() {
    let mut names = recordings();
    names.retain(|name| name.contains("transaction") || name.contains("producer-fenced"));
    assert_doubled(&names, transactions);
}

#[test]
#[ignore = "slow"]
fn a_broker_with_a_host_name_belongs_to_the_cluster_of_its_clients() {
    let mut recording = Recording::read("java-4.4.0-producer-fenced-three-nodes.pcap.zst");
    recording.replace("127.0.0.1", "kafka.lab");
    for results in [marks, transactions] {
        assert_eq!(results(&with_copy(&recording)), twice(results(&recording)));
    }
    // One broker of this recording answers no Metadata request.
    assert_doubled(&["librdkafka-4.4.0-stuck-consumer-large-response.pcap.zst".into()], incidents);
}

fn assert_doubled(names: &[String], results: fn(&Recording) -> Counts) {
    let mut failures = Vec::new();
    let mut n_results = 0;
    for name in names {
        let recording = Recording::read(name);
        let expected = twice(results(&recording));
        let found = results(&with_copy(&recording));
        n_results += expected.len();
        // Without cluster ids, both copies may be one cluster. Incidents may then merge, and equal
        // batches may be retries, but no kind of result may disappear.
        let is_right = if recording.cluster_ids().is_empty() {
            expected.keys().all(|result| found.contains_key(result))
        } else {
            found == expected
        };
        if !is_right {
            failures.push(format!("{name}: expected {expected:?}, found {found:?}"));
        }
    }
    assert!(n_results > 0);
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The delay of the copy interleaves the requests of the two clusters. It is short because
/// `linger-wait` compares the times of packets with the timestamps of records.
fn with_copy(recording: &Recording) -> Recording {
    recording
        .clone()
        .with_other_addresses()
        .with_other_cluster_ids()
        .delayed(Duration::from_millis(2))
        .merged(recording.clone())
}

/// The kind of each incident, with the kinds of the incidents that it caused.
fn incidents(recording: &Recording) -> Counts {
    let lines = json_lines(&["check"], recording);
    count(lines.iter().filter(|line| line["figures"].is_object()).map(|incident| {
        let kinds: Vec<_> = [incident]
            .into_iter()
            .chain(incident["symptoms"].as_array().into_iter().flatten())
            .map(|finding| finding["kind"].as_str().unwrap())
            .collect();
        kinds.join(", ")
    }))
}

fn marks(recording: &Recording) -> Counts {
    let rows = output(&["records", "--raw", "--columns", "marks"], recording);
    count(rows.lines().map(str::to_owned))
}

/// The outcomes and sizes of each id's transactions, and the sequence faults of each producer.
fn transactions(recording: &Recording) -> Counts {
    count(json_lines(&["stats", "--transactions"], recording).iter().map(|line| {
        let outcomes: Vec<_> = line["transactions"]
            .as_array()
            .into_iter()
            .flatten()
            .map(|transaction| format!("{} {}", transaction["outcome"], transaction["records"]))
            .collect();
        format!("{} {outcomes:?} {:?}", line["type"], line["faults"].as_array().map(Vec::len))
    }))
}

fn json_lines(args: &[&str], recording: &Recording) -> Vec<Value> {
    let text = output(&[args, &["--json"]].concat(), recording);
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn output(args: &[&str], recording: &Recording) -> String {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, recording.to_pcap()).unwrap();
    let run = kafscope(&[args, &[file.path().to_str().unwrap()]].concat(), "");
    assert_matches!(run.status, 0 | 1, "{}", run.stderr);
    run.stdout
}

fn count(results: impl Iterator<Item = String>) -> Counts {
    let mut counts = Counts::new();
    for result in results {
        *counts.entry(result).or_default() += 1;
    }
    counts
}

fn twice(counts: Counts) -> Counts {
    counts.into_iter().map(|(result, count)| (result, 2 * count)).collect()
}
