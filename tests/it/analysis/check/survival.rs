//! Findings survive lost packets and partial captures, and are ranked by harm.

use std::{assert_matches, fs, net::IpAddr};

use etherparse::{LaxNetSlice, LaxSlicedPacket, TransportSlice};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    raised::raised,
    random::Random,
    sweep,
};

const RECORDINGS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");
const ABOUT_THE_CAPTURE: [&str; 3] = ["gap", "lost-framing", "snap-cut"];

/// A pcap file, split into its records.
struct Recording {
    header: Vec<u8>,
    records: Vec<Vec<u8>>,
}

impl Recording {
    fn read(name: &str) -> Recording {
        let file =
            zstd::decode_all(&fs::read(format!("{RECORDINGS}/{name}")).unwrap()[..]).unwrap();
        let (header, mut rest) = file.split_at(24);
        let mut records = Vec::new();
        while !rest.is_empty() {
            let len = u32::from_le_bytes(rest[8..12].try_into().unwrap());
            records.push(rest.split_off(..16 + len as usize).unwrap().to_vec());
        }
        let header = header.to_vec();
        Recording { header, records }
    }

    fn keep(&self, is_kept: impl Fn(usize) -> bool) -> Vec<u8> {
        let kept = (0..self.records.len()).filter(|&idx| is_kept(idx));
        let kept = kept.flat_map(|idx| &self.records[idx]);
        self.header.iter().chain(kept).copied().collect()
    }

    /// Drops 5% of the packets in three bursts.
    fn with_drops(&self, random: &mut Random) -> Vec<u8> {
        let len = self.records.len();
        let bursts = [(); 3].map(|()| random.below(len)).map(|at| at..at + len / 60);
        self.keep(|idx| !bursts.iter().any(|burst| burst.contains(&idx)))
    }

    /// The server and the client of a packet. Servers have the lower port.
    fn ends(&self, idx: usize) -> [(u16, IpAddr); 2] {
        let link_header_len = match u16::from_le_bytes([self.header[20], self.header[21]]) {
            1 => 14,
            113 => 16,
            276 => 20,
            _ => 0,
        };
        let packet = LaxSlicedPacket::from_ip(&self.records[idx][16 + link_header_len..]).unwrap();
        let Some(TransportSlice::Tcp(tcp)) = packet.transport else {
            panic!("packet {idx} is not TCP");
        };
        let (from, to): (IpAddr, IpAddr) = match packet.net.unwrap() {
            LaxNetSlice::Ipv4(ip) => {
                (ip.header().source().into(), ip.header().destination().into())
            }
            LaxNetSlice::Ipv6(ip) => {
                (ip.header().source().into(), ip.header().destination().into())
            }
            LaxNetSlice::Arp(_) => panic!("a TCP segment in an ARP packet"),
        };
        let mut ends = [(tcp.source_port(), from), (tcp.destination_port(), to)];
        ends.sort();
        ends
    }
}

#[test]
#[ignore = "slow"]
fn no_part_of_a_healthy_recording_warns() {
    let names = fs::read_dir(RECORDINGS).unwrap();
    let names = names.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names = Vec::from_iter(names.filter(|name| name.contains("-healthy")));
    names.sort();
    assert!(!names.is_empty());
    let (mut random, mut warnings) = (Random(47), Vec::new());
    for name in sweep::sample(names, 7, &mut random) {
        let whole = Recording::read(&name);
        let len = whole.records.len();
        let [server, (_, host)] = whole.ends(random.below(len));
        let parts = [
            ("one broker", whole.keep(|idx| whole.ends(idx)[0] == server)),
            ("one host", whole.keep(|idx| whole.ends(idx)[1].1 == host)),
            ("last half", whole.keep(|idx| idx >= len / 2)),
            ("drops", whole.with_drops(&mut random)),
        ];
        for (part, capture) in parts {
            for [severity, kind, subject] in raised(&capture) {
                if severity != "note" && !ABOUT_THE_CAPTURE.contains(&kind.as_str()) {
                    warnings.push(format!("{name}, {part}: [{kind}] {subject}"));
                }
            }
        }
    }
    assert!(warnings.is_empty(), "{warnings:#?}");
}

#[test]
fn capture_loss_is_one_finding_in_text_and_one_for_each_host_in_json() {
    let whole = Recording::read("sarama-4.4.0-healthy-rolling-restart.pcap.zst");
    let capture = whole.with_drops(&mut Random(1));
    let json = lines(&kafscope(&["check", "-", "--json"], &capture));
    let gaps = Vec::from_iter(json.iter().filter(|line| line["kind"] == "gap"));
    assert!(gaps.len() > 1, "{gaps:#?}");
    assert!(gaps.iter().all(|gap| gap["severity"] == "warning"));
    let text = kafscope(&["check", "-", "--wide"], &capture).stdout;
    let warnings = Vec::from_iter(text.lines().filter(|line| line.contains("[gap]")));
    let expected = format!("[gap] capture: packets from {} hosts", gaps.len());
    assert_matches!(warnings[..], [only] if only.contains(&expected), "{text}");
    assert!(!text.contains("[lost-framing]"), "{text}");
    assert!(!text.contains("note [unanswered]"), "{text}");
}

fn ask_metadata(net: &mut Network, socket: &mut Socket) {
    net.exchange(socket, METADATA, &metadata(&[1, 2], 2));
}

/// Runs `send` without capturing it.
fn uncaptured(net: &mut Network, send: impl FnOnce(&mut Network)) {
    let len = net.file.len();
    send(net);
    net.file.truncate(len);
}

fn kinds(net: &Network) -> Vec<String> {
    let findings = raised(&net.file).into_iter().map(|[_, kind, _]| kind);
    Vec::from_iter(findings.filter(|kind| !ABOUT_THE_CAPTURE.contains(&kind.as_str())))
}

#[test]
fn silence_counts_only_until_another_connection_shows_a_drop() {
    let dropped_at = |second: u64| {
        let mut net = Network::new();
        let (mut waiting, mut busy) = (net.bootstrap(2, 9092), net.bootstrap(1, 9092));
        net.ask(&mut waiting, METADATA, &json!({}));
        net.packet(&mut waiting, SERVER, ".", &[]);
        for now in 0..20 {
            if now == second {
                uncaptured(&mut net, |net| ask_metadata(net, &mut busy))
            } else {
                ask_metadata(&mut net, &mut busy)
            }
            net.wait(1_000);
        }
        kinds(&net)
    };
    assert_eq!(dropped_at(1), [""; 0]);
    assert_eq!(dropped_at(15), ["long-wait"]);
}

#[test]
fn a_host_that_is_no_longer_captured_has_not_stopped_answering() {
    let ended = |is_asked_again: bool| {
        let mut net = Network::new();
        let [mut first, mut second] = [(); 2].map(|()| net.bootstrap(2, 9092));
        let mut other = net.bootstrap(1, 9092);
        net.ask(&mut first, METADATA, &json!({}));
        net.wait(3_000);
        if is_asked_again {
            net.ask(&mut second, METADATA, &json!({}));
        }
        net.wait(10_000);
        ask_metadata(&mut net, &mut other);
        kinds(&net)
    };
    assert_eq!(ended(false), [""; 0]);
    assert_eq!(ended(true), ["long-wait"]);
}

/// A response of 1400 bytes or more.
fn large_metadata() -> Json {
    metadata(&Vec::from_iter(1..=80), 2)
}

/// Two connections in turn get a small response, and then lose `lost`. The capture shows the copies
/// that the broker sends, or else only the end of the response, as at the client.
fn lose_responses(net: &mut Network, lost: &Json, is_at_broker: bool) {
    for _ in 0..2 {
        let mut socket = net.bootstrap(2, 9092);
        let response = net.ask(&mut socket, METADATA, lost);
        let (body, end) = response.split_at(response.len() - 3);
        let mut broker = socket;
        if is_at_broker {
            net.packet(&mut broker, SERVER, ".", body)
        } else {
            uncaptured(net, |net| net.packet(&mut broker, SERVER, ".", body))
        }
        net.packet(&mut broker, SERVER, ".", end);
        for timeout in [200, 400, 800, 1_600] {
            net.wait(timeout);
            if is_at_broker {
                net.packet(&mut { socket }, SERVER, ".", body);
            }
        }
        net.packet(&mut socket, CLIENT, "F.", &[]);
    }
}

fn is_black_hole(net: &Network) -> bool {
    let first = &net.findings()[0];
    assert_eq!(first["kind"], "network-stall");
    first["figures"]["lost_segment_bytes"].is_number()
}

#[test]
fn a_black_hole_needs_large_segments_to_fail_and_only_small_ones_to_pass() {
    for is_at_broker in [true, false] {
        let mut net = Network::new();
        lose_responses(&mut net, &large_metadata(), is_at_broker);
        assert!(is_black_hole(&net));

        let mut socket = net.connect(2, 9092);
        net.exchange(&mut socket, METADATA, &large_metadata());
        net.packet(&mut socket, CLIENT, ".", &[]);
        assert!(!is_black_hole(&net));

        let mut net = Network::new();
        lose_responses(&mut net, &metadata(&[1, 2, 3], 2), is_at_broker);
        assert!(!is_black_hole(&net));
    }
}

#[test]
fn a_slow_broker_is_described_by_its_stalls() {
    let mut net = Network::new();
    let mut socket = net.bootstrap(2, 9092);
    for millis in [5_600, 6_100] {
        let response = net.ask(&mut socket, METADATA, &metadata(&[1, 2], 2));
        net.wait(1);
        net.packet(&mut socket, SERVER, ".", &[]);
        net.wait(millis);
        net.packet(&mut socket, SERVER, ".", &response);
        net.wait(10_000);
    }
    let slow = net.only("slow-broker");
    let message = slow["message"].as_str().unwrap();
    assert!(message.starts_with("stalled twice, for about 6 s each."), "{message}");
}

#[test]
fn a_long_poll_is_no_delay_if_its_acknowledgment_was_missed() {
    let whole = Recording::read("java-4.4.0-healthy-idle-three-nodes.pcap.zst");
    let bare_ack_len = whole.records.iter().map(Vec::len).min().unwrap();
    let is_kept =
        |idx: usize| idx < whole.records.len() / 3 || whole.records[idx].len() > bare_ack_len;
    let mut found = raised(&whole.keep(is_kept));
    found.retain(|[_, kind, _]| !ABOUT_THE_CAPTURE.contains(&kind.as_str()));
    assert!(found.is_empty(), "{found:?}");
}

/// The incidents in several unrelated recordings, read as one capture.
fn ranked(names: &[&str]) -> Vec<String> {
    let paths = Vec::from_iter(names.iter().map(|name| format!("{RECORDINGS}/{name}.pcap.zst")));
    let paths = paths.iter().map(String::as_str);
    let args = Vec::from_iter(["check", "--json"].into_iter().chain(paths));
    let mut found = lines(&kafscope(&args, ""));
    found.retain(|line| line["figures"].is_object());
    Vec::from_iter(found.iter().map(|line| line["kind"].as_str().unwrap().to_owned()))
}

#[test]
fn harm_to_records_comes_before_outages_failures_and_delays() {
    let found = ranked(&[
        "java-4.4.0-throttled-three-nodes",
        "java-4.4.0-produce-failures-three-nodes",
        "kafkajs-4.4.0-idle-timeout-reset",
        "kafkajs-4.4.0-duplicate-writes",
    ]);
    let expected = ["duplicate-writes", "idle-timeout", "produce-failures", "throttled"];
    assert_eq!(found, expected);
}

#[test]
fn notes_are_ordered_by_their_share_of_a_clients_traffic() {
    let found = ranked(&["java-4.4.0-producer-leak", "librdkafka-4.4.0-busy-polling"]);
    assert_eq!(found, ["busy-polling", "producer-leak"]);
}

#[test]
fn a_failure_is_not_the_symptom_of_a_later_stall() {
    let failing_from = |first_second: u64| {
        let mut net = Network::new();
        let (mut failing, mut slow) = (net.bootstrap(1, 9092), net.bootstrap(2, 9092));
        let mut pending = Vec::new();
        for second in 0..40 {
            if second == 15 {
                pending = net.ask(&mut slow, METADATA, &metadata(&[1, 2], 2));
                net.wait(1);
                net.packet(&mut slow, SERVER, ".", &[]);
            }
            if second >= first_second {
                let unavailable = json!({"ErrorCode": 15});
                net.exchange(&mut failing, ("FindCoordinator", 3), &unavailable);
            }
            net.wait(1_000);
        }
        net.packet(&mut slow, SERVER, ".", &pending);
        kinds(&net)
    };
    assert_eq!(failing_from(15), ["slow-broker"]);
    assert_eq!(failing_from(0), ["slow-broker", "persistent-error"]);
}

#[test]
fn a_cause_names_the_records_that_its_effect_lost() {
    let path = format!("{RECORDINGS}/java-4.4.0-broker-unavailable-unclean-election.pcap.zst");
    let first = lines(&kafscope(&["check", "--json", &path], "")).remove(0);
    let symptoms = first["symptoms"].as_array().unwrap();
    let loss = symptoms.iter().find(|it| it["kind"] == "lost-records").unwrap();
    for member in ["message", "advice"] {
        let text = first[member].as_str().unwrap();
        assert!(text.contains(loss[member].as_str().unwrap()), "{text}");
    }
}

#[test]
fn a_brief_connection_without_its_handshake_shows_that_packets_were_dropped() {
    for has_handshake in [true, false] {
        let mut net = Network::new();
        let mut steady = net.bootstrap(1, 9092);
        let mut waiting = net.connect(2, 9092);
        net.ask(&mut waiting, METADATA, &json!({}));
        net.packet(&mut waiting, SERVER, ".", &[]);
        net.wait(200);
        let mut brief = if has_handshake { net.connect(1, 9092) } else { net.socket(1, 9092) };
        for _ in 0..2 {
            net.exchange(&mut brief, METADATA, &metadata(&[1, 2], 2));
        }
        net.close(&mut brief, CLIENT);
        net.wait(10_000);
        net.exchange(&mut steady, METADATA, &metadata(&[1, 2], 2));
        assert_eq!(net.findings().is_empty(), !has_handshake);
    }
}
