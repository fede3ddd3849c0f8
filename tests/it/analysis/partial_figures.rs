//! A figure from a capture that lacks bytes is either right or marked.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    network_scene::{CLIENT, METADATA, Network, SERVER, metadata, tls_session},
    program::kafscope,
    random::Random,
    recording::{Recording, recordings},
    sweep::{self, property},
};
#[cfg(unix)]
use crate::support::{pty::Terminal, tls_fixtures::stored};

const ZSTD: i16 = 4;

const TABLES: &str = "api,client,host,broker,topic,partition,group,topic-clients,codec";

/// The members that identify a row. Rows that differ only in software or group are added up,
/// because those names may be among the missing bytes.
const KEY: [&str; 12] = [
    "type",
    "by",
    "api",
    "version",
    "client_id",
    "host",
    "server",
    "topic",
    "partition",
    "role",
    "codec",
    "kind",
];

const SUMS: [&str; 12] = [
    "exchanges",
    "request_bytes",
    "response_bytes",
    "record_bytes",
    "records_produced",
    "records_fetched",
    "records_accepted",
    "records_failed",
    "errors",
    "batches",
    "records",
    "bytes",
];

/// The value of each sum and whether it is marked, by row and member.
type Figures = BTreeMap<(String, &'static str), (u64, bool)>;

fn figures(recording: &Recording) -> Figures {
    let mut figures = Figures::new();
    for row in lines(&kafscope(&["stats", "--json", "--by", TABLES, "-"], recording.to_pcap())) {
        // A response without its request belongs to no API, and its row is only approximate.
        if row["by"] == "api" && row["api"].is_null() {
            continue;
        }
        let mut key = KEY.map(|member| row[member].to_string()).join(" ");
        if row["by"] == "group" {
            key += &row["group"].to_string();
        }
        for member in SUMS {
            if let Some(value) = row[member].as_u64() {
                let figure = figures.entry((key.clone(), member)).or_default();
                figure.0 += value;
                figure.1 |= row[format!("{member}_partial")] == true;
            }
        }
    }
    figures
}

#[derive(Clone, Copy, Debug)]
enum Damage {
    SnapLength(usize),
    /// Some packets lack their last bytes.
    Truncation,
    /// Some packets are missing, but not the first or last with data of their stream.
    Drops,
}

fn damaged(mut recording: Recording, damage: Damage, random: &mut Random) -> Recording {
    let stream = |frame: &[u8]| frame[26..38].to_vec();
    let payload_len = |frame: &[u8]| frame.len() - 34 - 4 * usize::from(frame[46] >> 4);
    let mut inner: BTreeMap<Vec<u8>, Vec<usize>> = BTreeMap::new();
    for (idx, packet) in recording.packets.iter().enumerate() {
        if packet.frame.len() > 54 && packet.frame[23] == 6 && payload_len(&packet.frame) > 0 {
            inner.entry(stream(&packet.frame)).or_default().push(idx);
        }
    }
    let inner = inner.values().flat_map(|all| all.get(1..all.len() - 1).unwrap_or_default());
    let hit: BTreeSet<usize> = inner.copied().filter(|_| random.below(30) == 0).collect();
    let mut indexes = 0..;
    recording.packets.retain_mut(|packet| {
        let (is_hit, frame) = (hit.contains(&indexes.next().unwrap()), &mut packet.frame);
        match damage {
            Damage::SnapLength(len) => frame.truncate(len),
            Damage::Truncation if is_hit => {
                frame.truncate(frame.len() - 1 - random.below(payload_len(frame)));
            }
            Damage::Truncation => {}
            Damage::Drops => return !is_hit,
        }
        true
    });
    recording
}

fn each_count_is_exact_or_a_marked_bound(n_rounds: usize) {
    let mut random = Random(1);
    let (mut n_marked, mut failures) = (0, Vec::new());
    for name in sweep::sample(recordings(), n_rounds, &mut random) {
        let recording = Recording::read(&name);
        let complete = figures(&recording);
        assert!(complete.values().all(|&(_, is_marked)| !is_marked), "{name}");
        let snap_length = Damage::SnapLength(96 << random.below(3));
        for damage in [snap_length, Damage::Truncation, Damage::Drops] {
            let partial = damaged(recording.clone(), damage, &mut random);
            for (key, (value, is_marked)) in figures(&partial) {
                // A row of an unresolved topic id or of an unknown client has no counterpart.
                let Some(&(truth, _)) = complete.get(&key) else { continue };
                // The loss of a whole request may split the next exchange, whose count then has a `~`.
                let is_bound =
                    value <= truth || matches!((damage, key.1), (Damage::Drops, "exchanges"));
                let is_honest = value == truth || is_marked && is_bound;
                if !is_honest {
                    failures
                        .push(format!("{name} with {damage:?}: {key:?} is {value}, not {truth}"));
                }
                n_marked += usize::from(is_marked);
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(n_marked > 10 * n_rounds, "{n_marked}");
}

property!(each_count_is_exact_or_a_marked_bound, quick: 1, slow: 10);

fn a_capture_that_only_starts_and_ends_in_the_traffic_has_no_mark(n_rounds: usize) {
    let mut random = Random(7);
    for name in sweep::sample(recordings(), n_rounds, &mut random) {
        let mut recording = Recording::read(&name);
        let n_packets = recording.packets.len();
        recording.packets.truncate(n_packets - random.below(n_packets / 3));
        recording.packets.drain(..random.below(n_packets / 3));
        let marked = figures(&recording).into_iter().find(|(_, (_, is_marked))| *is_marked);
        // A start within a large message skips the rest of it, which is marked.
        let skips = || kafscope(&["check", "-"], recording.to_pcap()).stdout.contains("% skipped");
        assert!(marked.is_none() || skips(), "{name}: {marked:?}");
    }
}

property!(a_capture_that_only_starts_and_ends_in_the_traffic_has_no_mark, quick: 1, slow: 6);

fn produce(n_records: usize, codec: i16) -> Json {
    let records = vec![json!({"value": "61".repeat(200)}); n_records];
    json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [
        {"Records": [{"attributes": codec, "records": records}]}]}]})
}

fn accepted() -> Json {
    json!({"Responses": [{"Name": "orders", "PartitionResponses": [{}]}]})
}

#[test]
fn a_latency_is_an_upper_bound_if_the_last_packet_of_its_request_was_dropped() {
    for lost in [1, 2] {
        let mut net = Network::new();
        let mut socket = net.bootstrap(1, 9092);
        let [request, response] = net.encode(("Produce", 9), &produce(9, 0), &accepted());
        for (nth, part) in request.chunks(request.len().div_ceil(3)).enumerate() {
            net.wait(10);
            let len = net.file.len();
            net.packet(&mut socket, CLIENT, ".", part);
            if nth == lost {
                net.file.truncate(len);
            }
        }
        net.wait(5);
        net.packet(&mut socket, SERVER, ".", &response);
        let row = &lines(&kafscope(&["list", "--json", "-"], &net.file))[1];
        let piped = kafscope(&["list", "-"], &net.file);
        assert!(!piped.stdout.contains('≤') && piped.stdout.contains("5.0"), "{}", piped.stdout);
        assert_eq!(piped.stderr.matches("figures are partial").count(), usize::from(lost == 2));
        let text = kafscope(&["export", "-", "--format=markdown"], &net.file).stdout;
        if lost == 2 {
            assert_eq!((&row["latency_ms"], &row["latency_partial"]), (&json!(15.0), &json!(true)));
            assert!(text.contains("≤15.0 ms"), "{text}");
        } else {
            assert_eq!((&row["latency_ms"], &row["latency_partial"]), (&json!(5.0), &Json::Null));
            assert!(!text.contains('≤'), "{text}");
        }
    }
}

#[test]
fn a_batch_that_was_never_sent_whole_is_not_counted_for_its_client() {
    let mut net = Network::new();
    let mut socket = net.bootstrap(1, 9092);
    net.call(&mut socket, ("Produce", 9), &produce(3, 0), &accepted());
    let [request, _] = net.encode(("Produce", 9), &produce(9, 0), &accepted());
    net.packet(&mut socket, CLIENT, ".", &request[..500]);
    net.close(&mut socket, SERVER);
    let args = ["stats", "--json", "--by", "topic-clients,codec", "-"];
    let rows = lines(&kafscope(&args, &net.file));
    let counts = Vec::from_iter(rows.iter().map(|row| (&row["records"], &row["records_partial"])));
    assert_eq!(counts, [(&json!(3), &Json::Null); 2]);
}

#[test]
#[ignore = "slow"]
fn truncated_packets_are_counted_beyond_the_listed_notes() {
    let mut traffic = Traffic::new();
    traffic.n_cut = 2;
    for _ in 0..10_050 {
        traffic.exchange(1, "app", ("ApiVersions", 3), &json!({}), &json!({}));
    }
    let findings = traffic.json(&["check"]);
    let cut = findings.iter().find(|finding| finding["kind"] == "snap-cut").unwrap();
    assert_eq!(cut["count"], 10_050);
}

#[test]
fn the_table_of_codecs_has_batch_sizes_and_the_compression_ratio() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
    for codec in [0, ZSTD, ZSTD, 0] {
        net.call(&mut socket, ("Produce", 9), &produce(10, codec), &accepted());
    }
    let rows = lines(&kafscope(&["stats", "--json", "--by", "codec", "-"], &net.file));
    let [plain, compressed] = &rows[..] else { panic!("{rows:?}") };
    assert_eq!((&plain["codec"], &compressed["codec"]), (&json!("none"), &json!("zstd")));
    for row in [plain, compressed] {
        assert_eq!((&row["batches"], &row["records_per_batch"]), (&json!(2), &json!(10.0)));
        let ratio = plain["bytes"].as_f64().unwrap() / row["bytes"].as_f64().unwrap();
        assert!((row["compression_ratio"].as_f64().unwrap() - ratio).abs() < 0.01, "{row}");
    }
}

#[test]
#[ignore = "slow"]
fn only_encrypted_requests_to_a_broker_mark_the_figures_of_their_host() {
    for (host, port, n_requests, expected) in [
        (1, 9093, 2, (true, true)),
        (7, 9093, 2, (true, false)),
        (1, 443, 2, (false, false)),
        (1, 9093, 0, (false, false)),
    ] {
        let mut net = Network::new();
        let mut socket = net.bootstrap(1, 9092);
        net.call(&mut socket, ("Produce", 9), &produce(3, 0), &accepted());
        let mut encrypted = net.connect_from(host, 1, port);
        for (from, bytes) in tls_session(n_requests) {
            net.packet(&mut encrypted, from, ".", &bytes);
        }
        let is_marked = |by| {
            let rows = lines(&kafscope(&["stats", "--json", "--by", by, "-"], &net.file));
            rows.iter().any(|row| row["by"] == by && row["records_produced_partial"] == true)
        };
        assert_eq!(
            (is_marked("topic"), is_marked("client")),
            expected,
            "{host} {port} {n_requests}"
        );
        #[cfg(unix)]
        {
            let directory = tempfile::tempdir().unwrap();
            let file = stored(directory.path(), "capture.pcap", &net.file);
            let terminal = Terminal::start(&[&file], 80, 24);
            let screen =
                terminal.wait_for(if expected.0 { "% encrypted" } else { "no known incident" });
            assert_ne!(
                screen.contains("% encrypted"),
                screen.contains("no known incident"),
                "{screen}"
            );
        }
    }
}

#[test]
#[cfg(unix)]
fn list_marks_a_count_only_in_a_terminal() {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", METADATA, &json!({}), &json!({}));
    let mut request = produce(2, 0);
    let topic = request["TopicData"][0].clone();
    request["TopicData"] = json!([topic, {"Name": "a-topic-beyond-the-snap-length", "PartitionData": topic["PartitionData"]}]);
    traffic.n_cut = crate::support::payload::encoded("ProduceRequest", 9, &request).len() / 2;
    traffic.exchange(1, "app", ("Produce", 9), &request, &accepted());
    let piped = traffic.run(&["list", "--columns=records"]);
    assert_eq!(piped.stdout.split_whitespace().last(), Some("2"));
    assert_eq!(piped.stderr.matches("figures are partial").count(), 1);
    assert!(!traffic.run(&["list", "--columns=n"]).stderr.contains("figures are partial"));
    let directory = tempfile::tempdir().unwrap();
    let file = stored(directory.path(), "capture.pcap", &traffic.file());
    Terminal::start(&["list", "--columns=records", &file], 80, 24).wait_for("≥2");
}
