//! Every retry has the mark and every duplicate is counted, however many requests are in flight.

use std::collections::{HashSet, VecDeque};

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    capture_builder::{PendingRequest, SegmentKind, Traffic, lines},
    payload::hex,
    program::kafscope,
    random::Random,
    sweep,
};

const MS: u64 = 1_000;

/// A batch of one record.
#[derive(Clone, Copy)]
struct Write {
    partition: usize,
    id: usize,
    timestamp: u64,
}

/// A producer without idempotence, its broker, and the truth.
struct Scene {
    traffic: Traffic,
    random: Random,
    renews_timestamps: bool,
    in_flight: VecDeque<(Write, PendingRequest)>,
    sent: HashSet<usize>,
    marks: Vec<bool>,
    logs: [Vec<usize>; 2],
}

impl Scene {
    fn new(seed: u64) -> Scene {
        Scene {
            traffic: Traffic::new(),
            random: Random(seed),
            renews_timestamps: seed.is_multiple_of(3),
            in_flight: VecDeque::new(),
            sent: HashSet::new(),
            marks: Vec::new(),
            logs: Default::default(),
        }
    }

    fn send(&mut self, write: Write) {
        let batch = Batch::new(0, write.timestamp as i64);
        let batch = batch.record(0, None, Some(write.id.to_string().as_bytes()), &[]);
        let pending = ask(&mut self.traffic, 1, write.partition, &batch);
        self.in_flight.push_back((write, pending));
        self.marks.push(!self.sent.insert(write.id));
    }

    fn send_new(&mut self, n: usize, interval: u64) {
        for _ in 0..n {
            let (id, timestamp) = (self.sent.len(), self.traffic.now / MS);
            self.send(Write { partition: id % 2, id, timestamp });
            self.traffic.wait(interval);
        }
    }

    /// Stores the oldest request unless `error` prevents that, and answers it.
    fn answer(&mut self, error: i16) -> Write {
        let (write, pending) = self.in_flight.pop_front().unwrap();
        let log = &mut self.logs[write.partition];
        let offset = if error == 0 { log.len() as i64 } else { -1 };
        log.extend(matches!(error, 0 | 7).then_some(write.id));
        answer(&mut self.traffic, &pending, write.partition, error, offset);
        write
    }

    fn answer_all(&mut self) {
        while !self.in_flight.is_empty() {
            self.answer(0);
        }
    }

    /// Fills the window with `depth` requests, and lets one fault happen to them.
    fn fail(&mut self, depth: usize) {
        let mut failed = Vec::new();
        let n_faults = if self.renews_timestamps { 2 } else { 3 };
        match self.random.below(n_faults) {
            // The broker stalls, and then refuses the first request or lets it time out.
            0 => {
                self.send_new(depth, 40_000 * MS / depth as u64);
                let error = [7, 19][self.random.below(2)];
                failed.push(self.answer(error));
                self.answer_all();
            }
            // The client gives up on a broker that has stored none.
            1 => {
                self.send_new(depth, 60_000 * MS / depth as u64);
                failed.extend(self.in_flight.drain(..).map(|(write, _)| write));
                self.reconnect();
            }
            // A relay is cut with the responses that it holds.
            _ => {
                for _ in 0..depth {
                    self.send_new(1, 5 * MS);
                    failed.push(self.answer(0));
                }
                self.reconnect();
            }
        }
        self.traffic.wait(100 * MS);
        for mut write in failed {
            if self.renews_timestamps {
                write.timestamp = self.traffic.now / MS;
            }
            self.send(write);
            self.traffic.wait(2 * MS);
            self.answer_all();
        }
    }

    fn reconnect(&mut self) {
        self.traffic.close(1, Direction::Request, SegmentKind::Reset);
        self.traffic.reopen(1);
    }

    fn write_healthily(&mut self) {
        for _ in 0..2 + self.random.below(40) {
            self.send_new(1, MS);
            self.answer_all();
            self.traffic.wait(20 * MS);
        }
    }
}

fn ask(traffic: &mut Traffic, connection: u8, partition: usize, batch: &Batch) -> PendingRequest {
    let partition = json!({"Index": partition, "Records": hex(&batch.bytes())});
    let request =
        json!({"Acks": -1, "TopicData": [{"Name": "orders", "PartitionData": [partition]}]});
    traffic.ask(connection, "shop", ("Produce", 9), &request)
}

fn answer(
    traffic: &mut Traffic,
    pending: &PendingRequest,
    partition: usize,
    error: i16,
    offset: i64,
) {
    let result = json!({"Index": partition, "ErrorCode": error, "BaseOffset": offset});
    traffic.answer(
        pending,
        &json!({"Responses": [{"Name": "orders", "PartitionResponses": [result]}]}),
    );
}

fn marks(traffic: &Traffic) -> Vec<bool> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, traffic.file()).unwrap();
    let run =
        kafscope(&["records", file.path().to_str().unwrap(), "--json", "--columns=retry"], "");
    lines(&run).iter().map(|row| row["retry"] == true).collect()
}

fn incident(traffic: &Traffic, kind: &str) -> Option<Json> {
    let lines = traffic.json(&["check", "--all"]);
    let symptoms = lines.iter().filter_map(|line| line["symptoms"].as_array()).flatten();
    lines.iter().chain(symptoms).find(|line| line["kind"] == kind).cloned()
}

#[test]
#[ignore = "slow"]
fn the_marks_and_the_duplicates_equal_the_truth() {
    for seed in 1..sweep::size(13, 100) {
        let mut scene = Scene::new(seed);
        scene.write_healthily();
        for _ in 0..3 {
            let limit = [5, 150, 2000][scene.random.below(3)];
            let depth = 1 + scene.random.below(limit);
            scene.fail(depth);
            scene.write_healthily();
        }
        assert!(marks(&scene.traffic) == scene.marks, "seed {seed}");
        let piped = scene.traffic.json(&["records", "--columns=retry"]);
        assert!(piped.iter().map(|row| row["retry"] == true).eq(scene.marks), "seed {seed}");
        let n_duplicates = scene.logs.iter().map(Vec::len).sum::<usize>() - scene.sent.len();
        let found = incident(&scene.traffic, "duplicate-writes");
        let n_found = found.map_or(json!(0), |it| it["figures"]["records"].clone());
        assert_eq!(n_found, n_duplicates, "seed {seed}");
    }
}

fn one_record(timestamp: i64) -> Batch {
    Batch::new(0, timestamp).record(0, None, Some(b"paid"), &[])
}

#[test]
fn an_equal_record_does_not_keep_the_mark_of_the_real_retry() {
    let mut traffic = Traffic::new();
    for (timestamp, error) in [(1000, 19), (1001, 0), (1000, 0)] {
        let pending = ask(&mut traffic, 1, 0, &one_record(timestamp));
        answer(&mut traffic, &pending, 0, error, 0);
        traffic.wait(50 * MS);
    }
    assert_eq!(marks(&traffic), [false, false, true]);
}

#[test]
fn another_address_retries_only_what_failed_or_was_cut_off() {
    let is_retry = |error: Option<i16>, close: Option<SegmentKind>, timestamp| {
        let mut traffic = Traffic::new();
        let pending = ask(&mut traffic, 1, 0, &one_record(1000));
        error.inspect(|&error| answer(&mut traffic, &pending, 0, error, 0));
        traffic.wait(500 * MS);
        close.inspect(|&kind| traffic.close(1, Direction::Request, kind));
        traffic.wait(100 * MS);
        let pending = ask(&mut traffic, 2, 0, &one_record(timestamp));
        answer(&mut traffic, &pending, 0, 0, 1);
        marks(&traffic)[1]
    };
    assert!(is_retry(Some(19), None, 1000) && !is_retry(Some(19), None, 1600));
    assert!(is_retry(None, Some(SegmentKind::Fin), 1000) && !is_retry(None, None, 1000));
    assert!(is_retry(Some(0), Some(SegmentKind::Reset), 1000));
    assert!(!is_retry(Some(0), Some(SegmentKind::Fin), 1000) && !is_retry(Some(0), None, 1000));
}

#[test]
#[ignore = "slow"]
fn beyond_the_limit_a_count_is_a_lower_bound_and_no_record_is_called_abandoned() {
    const N_RECORDS: usize = 2_000;
    let batches = Vec::from_iter((0..175).map(|nth| {
        let values = (0..N_RECORDS).map(|idx| (nth * N_RECORDS + idx).to_string());
        values.fold(Batch::new(0, 1000), |batch, value| {
            batch.record(0, None, Some(value.as_bytes()), &[])
        })
    }));
    let mut traffic = Traffic::new();
    let mut write = |batch: &Batch, error, offset| {
        let pending = ask(&mut traffic, 1, 0, batch);
        answer(&mut traffic, &pending, 0, error, offset);
        traffic.wait(10 * MS);
    };
    write(&one_record(1000), 0, 0);
    for (nth, batch) in batches.iter().enumerate() {
        write(batch, if nth == 0 { 7 } else { 19 }, -1);
    }
    for (nth, batch) in batches.iter().enumerate() {
        write(batch, 0, (1 + (nth + 1) * N_RECORDS) as i64);
    }
    traffic.wait(60_000 * MS);
    traffic.exchange(1, "shop", ("ApiVersions", 0), &json!({}), &json!({}));
    let report = traffic.run(&["check", "--all", "--wide"]).stdout;
    assert!(report.contains("stored at least 2000 records twice"), "{report}");
    assert!(!report.contains("not sent again"), "{report}");
}

#[test]
fn a_burst_without_acknowledgements_is_lost_if_a_former_leader_closes_on_it() {
    let lost = |interval: u64, next_leader: i32| {
        let mut traffic = Traffic::new();
        let partition = json!({"Records": hex(&one_record(1000).bytes())});
        let request =
            json!({"Acks": 0, "TopicData": [{"Name": "orders", "PartitionData": [partition]}]});
        let metadata = |leader: i32| {
            let broker = |id, host| json!({"NodeId": id, "Host": host, "Port": 9092});
            let partition = json!({"LeaderId": leader, "LeaderEpoch": leader});
            json!({"Brokers": [broker(1, "10.0.1.1"), broker(2, "10.9.9.9")],
                "Topics": [{"Name": "orders", "Partitions": [partition]}]})
        };
        traffic.exchange(1, "shop", ("Metadata", 9), &json!({}), &metadata(1));
        for _ in 0..6 {
            traffic.wait(interval);
            traffic.ask(1, "shop", ("Produce", 9), &request);
        }
        traffic.wait(5 * MS);
        traffic.close(1, Direction::Response, SegmentKind::Fin);
        traffic.wait(100 * MS);
        traffic.exchange(2, "shop", ("Metadata", 9), &json!({}), &metadata(next_leader));
        incident(&traffic, "lost-records")
    };
    assert!(lost(10, 2).unwrap()["message"].as_str().unwrap().contains("up to 6 records"));
    assert_eq!((lost(100 * MS, 2), lost(10, 1)), (None, None));
}

#[test]
fn a_job_with_event_times_that_is_run_again_retries_nothing() {
    let n_marks = |pause: u64| {
        let mut traffic = Traffic::new();
        for run in 0..2 {
            for row in 0..20 {
                let pending = ask(&mut traffic, 1, 0, &one_record(1000 + row * 60_000));
                answer(&mut traffic, &pending, 0, 0, run * 20 + row);
                traffic.wait(50 * MS);
            }
            traffic.close(1, Direction::Request, SegmentKind::Fin);
            traffic.wait(pause);
            traffic.reopen(1);
        }
        marks(&traffic).into_iter().filter(|&is_retry| is_retry).count()
    };
    assert_eq!((n_marks(60_000 * MS), n_marks(100 * MS)), (0, 20));
}

#[test]
fn equal_records_with_a_rounded_timestamp_are_new_after_a_reconnect() {
    let mut traffic = Traffic::new();
    let click = one_record((traffic.now / MS) as i64);
    for nth in 0..90 {
        let pending = ask(&mut traffic, 1, 0, &click);
        answer(&mut traffic, &pending, 0, 0, nth);
        traffic.wait(100 * MS);
        if nth % 30 == 29 {
            traffic.close(1, Direction::Request, SegmentKind::Fin);
            traffic.reopen(1);
        }
    }
    assert!(!marks(&traffic).contains(&true));
}

#[test]
fn equal_records_after_abandoned_ones_are_new() {
    let mut traffic = Traffic::new();
    for nth in 0..300 {
        let ping = one_record((traffic.now / MS) as i64);
        let pending = ask(&mut traffic, 1, 0, &ping);
        match nth {
            0..99 => {}
            99 => {
                traffic.close(1, Direction::Request, SegmentKind::Fin);
                traffic.reopen(1);
            }
            _ => answer(&mut traffic, &pending, 0, 0, nth),
        }
        traffic.wait(100 * MS);
    }
    assert!(!marks(&traffic).contains(&true));
}

#[test]
fn a_partition_that_is_far_behind_hides_no_retry_of_another() {
    let mut traffic = Traffic::new();
    let now = (traffic.now / MS) as i64;
    let writes = Vec::from_iter((0..20).map(|nth| (nth % 2, now + nth - nth % 2 * 60_000)));
    for (round, writes) in [&writes[..], &writes[16..]].into_iter().enumerate() {
        for &(partition, timestamp) in writes {
            let pending = ask(&mut traffic, 1, partition as usize, &one_record(timestamp));
            answer(&mut traffic, &pending, partition as usize, 0, round as i64);
            traffic.wait(50 * MS);
        }
        traffic.close(1, Direction::Request, SegmentKind::Reset);
        traffic.reopen(1);
    }
    assert_eq!(marks(&traffic)[20..], [true; 4]);
}

#[test]
fn a_duplicate_after_a_handover_is_a_note() {
    let mut traffic = Traffic::new();
    for (error, offset) in [(6, -1), (0, 11)] {
        let pending = ask(&mut traffic, 1, 0, &one_record(1000));
        answer(&mut traffic, &pending, 0, error, offset);
        traffic.wait(100 * MS);
    }
    let mut stored = one_record(1000);
    stored.base_offset = 10;
    let request = json!({"ReplicaId": -1, "Topics": [{"Topic": "orders", "Partitions": [{"FetchOffset": 10}]}]});
    let partition = json!({"HighWatermark": 12, "Records": hex(&stored.bytes())});
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
    traffic.exchange(2, "app", ("Fetch", 12), &request, &response);
    let found = incident(&traffic, "duplicate-writes").unwrap();
    assert_eq!((&found["severity"], &found["figures"]["records"]), (&json!("note"), &json!(1)));
}

#[test]
fn the_duplicates_of_a_real_producer_behind_a_cut_relay_are_all_counted() {
    let path = "tests/data/faults/cut-relay.pcap.zst";
    let finding = &lines(&kafscope(&["check", path, "--json"], ""))[0];
    assert_eq!(finding["figures"]["records"], 28, "{finding}");
}

#[test]
fn a_transaction_that_its_coordinator_aborted_has_no_records_to_skip() {
    for name in ["restart-abort", "timeout-abort"] {
        let report = kafscope(&["check", &format!("tests/data/faults/{name}.pcap.zst")], "").stdout;
        assert!(report.contains("wrote 5 records") && !report.contains("skipped"), "{report}");
    }
}
