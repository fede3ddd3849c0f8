//! A cause comes before its effect, and a later fault hides nothing.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    time::Duration,
};

use etherparse::{PacketBuilder, TcpHeader};
use jiff::Timestamp;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    program::kafscope,
    random::Random,
    recording::{Packet, Recording},
    sweep,
};

/// Recordings in which a group has a fault of its own.
const OF_GROUPS: [&str; 8] = [
    "two-faults/slow-handler",
    "two-faults/frozen-handler",
    "two-faults/earlier-eviction",
    "two-faults/unannounced-eviction",
    "two-faults/killed-together",
    "two-faults/blocked-and-killed",
    "faults/killed-consumer",
    "faults/killed-member",
];

/// Recordings in which a broker or the network fails.
const OF_BROKERS: [&str; 8] = [
    "two-faults/replaced-producer",
    "two-faults/lost-response",
    "two-faults/hung-fetch",
    "faults/split-broker",
    "faults/isolated-broker",
    "faults/reset-client",
    "faults/frozen-broker",
    "faults/blocked-client",
];

/// How long before its cause the first event of a symptom may lie.
const MARGIN: Duration = Duration::from_secs(5);

fn read(name: &str) -> Recording {
    let file = fs::File::open(format!("tests/data/{name}.pcap.zst")).unwrap();
    Recording::of_pcap(&zstd::decode_all(file).unwrap())
}

fn findings(recording: &Recording) -> Vec<Json> {
    lines(&kafscope(&["check", "--json", "-"], recording.to_pcap()))
}

/// The warnings that are no symptoms.
fn warnings(recording: &Recording) -> Vec<Json> {
    let mut findings = findings(recording);
    findings.retain(|it| it["severity"] == "warning" && it.get("cause").is_none());
    findings
}

fn report(name: &str) -> String {
    kafscope(&["check", "--all", &format!("tests/data/two-faults/{name}.pcap.zst")], "").stdout
}

fn time(value: &Json) -> Duration {
    let time: Timestamp = value.as_str().unwrap().parse().unwrap();
    time.as_duration().unsigned_abs()
}

/// The groups that have a warning of their own about something that was over by `end`.
fn troubled_groups(recording: &Recording, end: Duration) -> BTreeSet<String> {
    let warnings = warnings(recording);
    let over =
        warnings.iter().filter(|it| it["end_time"].is_string() && time(&it["end_time"]) <= end);
    let subjects = over.map(|it| it["subject"].as_str().unwrap().to_owned());
    subjects.filter(|subject| subject.starts_with("group ")).collect()
}

/// Returns the number of symptoms.
#[track_caller]
fn assert_causes_come_first(recording: &Recording, label: &str) -> usize {
    let onset = |incident: &Json| time(&incident["periods"][0][0]);
    let mut n_symptoms = 0;
    for cause in warnings(recording) {
        for symptom in cause["symptoms"].as_array().into_iter().flatten() {
            // The evidence of lost records starts at the last good state.
            if symptom["periods"][0].is_array() && symptom["kind"] != "lost-records" {
                assert!(onset(&cause) <= onset(symptom) + MARGIN, "{label}: {cause:#}");
                n_symptoms += 1;
            }
        }
    }
    n_symptoms
}

#[test]
#[ignore = "slow"]
fn each_fault_is_one_warning_with_its_own_cause() {
    for (name, expected) in [
        ("slow-handler", &["poll-timeout"][..]),
        ("frozen-handler", &["session-timeout"]),
        ("earlier-eviction", &["broker-unavailable", "session-timeout"]),
        ("unannounced-eviction", &["broker-unavailable", "session-timeout"]),
        ("killed-together", &["broker-unavailable", "rebalance-wait"]),
        ("blocked-and-killed", &["network-stall", "rebalance-wait"]),
        ("replaced-producer", &["network-stall"]),
        ("locked-out", &["auth-failures"]),
        ("lost-fetch", &["long-wait"]),
        ("lost-response", &["network-stall"]),
        ("queued-expiry", &["broker-unavailable"]),
        ("late-restart", &[]),
        ("blocked-commit", &["network-stall"]),
        ("frozen-member", &["broker-unavailable", "session-timeout"]),
        ("stale-ack", &["broker-unavailable", "rebalance-wait"]),
        ("killed-producer", &["broker-unavailable", "hanging-transaction"]),
        ("given-up", &["broker-unavailable"]),
    ] {
        let found = warnings(&read(&format!("two-faults/{name}")));
        let kinds = Vec::from_iter(found.iter().map(|it| it["kind"].as_str().unwrap()));
        assert_eq!(kinds, expected, "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn a_symptom_says_what_the_packets_show() {
    for (name, truth, falsehood) in [
        ("replaced-producer", "aborted 1 transaction with 3 records", "two producers"),
        ("lost-response", "Fetch took 27 s (network 13 s", "broker 27 s"),
        ("blocked-and-killed", "fell silent until it was evicted", "stays in the group"),
        ("hung-fetch", "until one fails with FENCED_LEADER_EPOCH", "fetches fail with"),
        ("queued-expiry", "sent a request in time", "use a client library"),
        ("early-response", "note [unexpected-response]", "symptom:  [unexpected-response]"),
        ("frozen-member", "an older connection outlived", "kept serving"),
        ("blocked-commit", "held up in TCP", "slow-replication"),
        ("stale-ack", "stopped answering", "duplicate"),
        ("given-up", "1 record possibly lost", "every retry succeeded"),
        ("late-commit", "[transaction-timeout]", "two producers"),
    ] {
        let report = report(name);
        assert!(report.contains(truth) && !report.contains(falsehood), "{name}: {report}");
    }
}

#[test]
#[ignore = "slow"]
fn a_longer_capture_keeps_the_warning_of_a_group() {
    let mut random = Random(11);
    let mut n_warnings = 0;
    for name in OF_GROUPS {
        let whole = read(name);
        let groups = troubled_groups(&whole, Duration::MAX);
        for _ in 0..sweep::size(8, 60) {
            let mut cut = whole.clone();
            cut.packets.truncate(1 + random.below(whole.packets.len()));
            let end = cut.packets.last().unwrap().time;
            let earlier = troubled_groups(&cut, end - Duration::from_secs(1));
            assert!(earlier.is_subset(&groups), "{name}, {} packets", cut.packets.len());
            n_warnings += earlier.len();
            assert_causes_come_first(&cut, name);
        }
    }
    assert!(n_warnings > 0);
}

/// Moves both to the future, where the second begins `pause` after the first has ended.
fn in_sequence([first, second]: [Recording; 2], pause: Duration) -> Recording {
    let (end, start) = (first.packets.last().unwrap().time, second.packets[0].time);
    let first = first.delayed(start.saturating_sub(end));
    first.merged(second.delayed(end.saturating_sub(start) + pause))
}

#[test]
fn a_later_cluster_at_the_same_addresses_hides_no_eviction() {
    let parts = ["two-faults/earlier-eviction", "faults/frozen-broker"].map(read);
    let groups = troubled_groups(&parts[0], Duration::MAX);
    let both = in_sequence(parts, Duration::from_millis(1_510));
    assert_eq!(groups.len(), 1);
    assert!(groups.is_subset(&troubled_groups(&both, Duration::MAX)));
}

#[test]
fn a_stall_does_not_explain_a_request_that_was_already_overdue() {
    let parts = ["two-faults/killed-together", "two-faults/lost-response"].map(read);
    let both = in_sequence(parts, Duration::from_millis(140));
    assert!(assert_causes_come_first(&both, "killed-together, lost-response") > 0);
}

#[test]
#[ignore = "slow"]
fn a_later_fault_of_the_same_hosts_explains_nothing_earlier() {
    let mut random = Random(12);
    let mut n_symptoms = 0;
    for _ in 0..sweep::size(16, 128) {
        let names = [OF_GROUPS, OF_BROKERS].map(|names| names[random.below(names.len())]);
        let [first, second] = names.map(read);
        let groups = troubled_groups(&first, Duration::MAX);
        assert!(!groups.is_empty(), "{names:?}");
        let pause = Duration::from_millis(random.below(5_000) as u64);
        let both = in_sequence([first, second], pause);
        assert!(groups.is_subset(&troubled_groups(&both, Duration::MAX)), "{names:?}, {pause:?}");
        n_symptoms += assert_causes_come_first(&both, &format!("{names:?}, {pause:?}"));
    }
    assert!(n_symptoms > 0);
}

/// The kinds of incident that the manual lists as warnings.
fn kinds_of_warning() -> BTreeSet<String> {
    let manual = fs::read_to_string("docs/FINDINGS.md").unwrap();
    let (_, tables) = manual.split_once("### Connecting").unwrap();
    let (tables, _) = tables.split_once("### Notes").unwrap();
    let kinds = tables.lines().filter_map(|line| line.strip_prefix("| `")?.split_once('`'));
    kinds.map(|(kind, _)| kind.to_owned()).collect()
}

/// The recordings of Ethernet frames, by each kind of warning that they have.
fn recordings_by_warning() -> BTreeMap<String, Vec<(String, Recording)>> {
    let mut by_kind: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for folder in ["incidents", "faults", "two-faults", "offsets", "network"] {
        for path in glob::glob(&format!("tests/data/{folder}/*.pcap.zst")).unwrap().flatten() {
            let file = zstd::decode_all(fs::File::open(&path).unwrap()).unwrap();
            let Some(recording) = Recording::try_of_pcap(&file) else { continue };
            for kind in warned_kinds(&recording) {
                by_kind
                    .entry(kind)
                    .or_default()
                    .push((path.display().to_string(), recording.clone()));
            }
        }
    }
    by_kind
}

fn warned_kinds(recording: &Recording) -> BTreeSet<String> {
    warnings(recording).iter().map(|it| it["kind"].as_str().unwrap().to_owned()).collect()
}

/// A broker whose last stable offset stays above its high watermark.
fn broken_guarantee() -> Recording {
    let mut traffic = Traffic::new();
    let request = json!({"ReplicaId": -1, "Topics": [{"Topic": "orders", "Partitions": [{}]}]});
    let partition = json!({"HighWatermark": 100, "LastStableOffset": 105});
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
    for _ in 0..3 {
        traffic.exchange(2, "app", ("Fetch", 12), &request, &response);
    }
    Recording::of_pcap(&traffic.file())
}

/// Some warnings need their trouble to last until the capture ends, so that any later traffic ends them.
/// A fault must hide no more than one healthy exchange at its end does.
#[test]
#[ignore = "slow"]
fn a_later_fault_hides_no_kind_of_warning() {
    let (mut random, mut by_kind) = (Random(13), recordings_by_warning());
    by_kind.insert("broken-guarantee".to_owned(), vec![("built".to_owned(), broken_guarantee())]);
    let mut hidden = Vec::new();
    // Only the proxy records that kind, and the next test has it.
    for kind in kinds_of_warning().into_iter().filter(|kind| kind != "not-forwarded") {
        let mut n_tried = 0;
        for (name, first) in by_kind.remove(&kind).unwrap_or_default() {
            let later = OF_BROKERS[random.below(OF_BROKERS.len())];
            let pause = Duration::from_millis(random.below(5_000) as u64);
            let end = first.packets.last().unwrap().time.max(read(later).packets[0].time);
            let is_first = |it: &Json| it["kind"] == kind && time(&it["periods"][0][0]) <= end;
            let times = Vec::from_iter(read(later).packets.iter().map(|packet| packet.time));
            let length = times[times.len() - 1] - times[0];
            let mut healthy = Traffic::new();
            healthy.exchange(200, "bystander", ("ApiVersions", 0), &json!({}), &json!({}));
            let healthy = Recording::of_pcap(&healthy.file());
            let prolonged = in_sequence([first.clone(), healthy], pause + length);
            let both = in_sequence([first, read(later)], pause);
            if warnings(&both).iter().any(is_first) {
                n_tried += 1;
            } else if warned_kinds(&prolonged).contains(&kind) {
                hidden.push(format!("{later} after {pause:?} hides {kind} of {name}"));
            }
            if n_tried == sweep::size(2, usize::MAX) {
                break;
            }
        }
        hidden.extend((n_tried == 0).then(|| format!("no recording keeps {kind}")));
    }
    assert!(hidden.is_empty(), "{hidden:#?}");
}

#[test]
#[ignore = "slow"]
fn a_later_fault_hides_no_failure_of_the_proxy() {
    let proxy = "tests/compat/fixtures/d0e166e7/proxy.pcapng";
    let end = time(&lines(&kafscope(&["check", "--json", proxy], ""))[0]["periods"][0][1]);
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("later.pcap");
    for name in OF_BROKERS {
        let mut later = read(name);
        let (start, resumed) = (later.packets[0].time, end + Duration::from_secs(1));
        later.packets.iter_mut().for_each(|packet| packet.time = packet.time - start + resumed);
        fs::write(&path, later.to_pcap()).unwrap();
        let report = kafscope(&["check", proxy, path.to_str().unwrap()], "").stdout;
        assert!(report.contains("warning [not-forwarded]"), "{name}: {report}");
    }
}

#[test]
fn an_idle_connection_of_its_host_is_no_sign_that_a_client_lives() {
    let handshake = |server, port| {
        [(false, 0, 0x02), (true, 0, 0x12), (false, 1, 0x10)].map(|(is_reply, seq, flags)| {
            let mut ends = [([10, 1, 0, 11], 61_000), (server, port)];
            ends.rotate_left(usize::from(is_reply));
            let mut tcp = TcpHeader::new(ends[0].1, ends[1].1, seq, 65_000);
            (tcp.syn, tcp.ack) = (flags & 0x02 != 0, flags & 0x10 != 0);
            tcp.acknowledgment_number = 1;
            let mut frame = Vec::new();
            let packet = PacketBuilder::ethernet2([2; 6], [4; 6]).ipv4(ends[0].0, ends[1].0, 64);
            packet.tcp_header(tcp).write(&mut frame, &[]).unwrap();
            frame
        })
    };
    for (server, port) in [([10, 2, 1, 2], 9094), ([10, 9, 9, 9], 5432)] {
        let mut recording = read("two-faults/killed-producer");
        let [start, end] = [0, recording.packets.len() - 1].map(|at| recording.packets[at].time);
        let [syn, syn_ack, ack] = handshake(server, port);
        let opening = [syn, syn_ack, ack.clone()].map(|frame| Packet::new(start, frame));
        recording.packets.splice(..0, opening);
        recording.packets.push(Packet::new(end, ack));
        assert!(warned_kinds(&recording).contains("hanging-transaction"), "{port}");
    }
}
