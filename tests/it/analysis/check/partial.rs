//! A partial view of the traffic neither invents a finding nor withdraws one that it cannot refute.

use serde_json::{Value as Json, json};

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
    recording::{Recording, incidents, incidents_of, recordings},
    sweep,
};

const NOT_LEADER_OR_FOLLOWER: i16 = 6;

fn write(net: &mut Network, socket: &mut Socket, error: i16) {
    let request = json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [
        {"Records": [{"records": [{"value": "00"}]}]}]}]});
    let response = json!({"Responses": [
        {"Name": "orders", "PartitionResponses": [{"ErrorCode": error}]}]});
    net.call(socket, ("Produce", 9), &request, &response);
    net.wait(300);
}

fn report(capture: &[u8]) -> String {
    kafscope(&["check", "-"], capture).stdout
}

#[test]
fn a_leader_that_leaves_and_returns_may_reject_writes_briefly() {
    for n_rejections in [5, 30] {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        net.exchange(&mut socket, METADATA, &metadata(&[1, 2], 1));
        write(&mut net, &mut socket, NOT_LEADER_OR_FOLLOWER);
        net.exchange(&mut socket, METADATA, &metadata(&[1, 2], 2));
        net.wait(35_000);
        for _ in 0..n_rejections {
            write(&mut net, &mut socket, NOT_LEADER_OR_FOLLOWER);
        }
        write(&mut net, &mut socket, 0);
        if n_rejections == 5 {
            net.assert_healthy();
        } else {
            net.only("stale-leader");
        }
    }
}

#[test]
fn a_lost_fin_is_not_another_protocol() {
    let mut net = Network::new();
    net.bootstrap(1, 9092);
    let mut socket = net.connect(1, 9092);
    net.packet(&mut socket, CLIENT, "F.", &[]);
    let len = net.file.len();
    net.packet(&mut socket, SERVER, "F.", &[]);
    net.file.truncate(len);
    net.packet(&mut socket, CLIENT, ".", &[]);
    let report = report(&net.file);
    assert!(report.contains("examined") && !report.contains("[not-kafka]"), "{report}");
}

#[test]
fn only_librdkafkas_padding_is_tolerated_without_a_response() {
    for n_extra in [2, 3] {
        let mut net = Network::new();
        let mut socket = net.bootstrap(1, 9092);
        // Metadata 13 with an empty client id and a null array of topics.
        let mut request = vec![0, 0, 0, 15 + n_extra, 0, 3, 0, 13, 0, 0, 0, 9];
        request.resize(19 + usize::from(n_extra), 0);
        net.packet(&mut socket, CLIENT, ".", &request);
        let expected = if n_extra == 3 { "note [irregular]" } else { "error [malformed]" };
        assert!(report(&net.file).contains(expected), "{}", report(&net.file));
    }
}

#[test]
fn a_window_inside_a_wait_keeps_it() {
    let pcap = Recording::read("kafkajs-4.4.0-rebalance-wait.pcap.zst").to_pcap();
    let report = report(&pcap);
    let when = report.lines().find(|line| line.contains("when:")).unwrap();
    let (_, end) = when.rsplit_once(' ').unwrap();
    let (last_second, _) = end.split_once('.').unwrap();
    let until = format!("{last_second}.001");
    let found = incidents(&["--since", last_second, "--until", &until, "-"], &pcap);
    assert!(found.iter().any(|incident| incident["kind"] == "rebalance-wait"), "{found:#?}");
}

#[test]
fn a_snap_length_does_not_make_a_consumer_stop_fetching() {
    let mut recording = Recording::read("librdkafka-4.4.0-stuck-consumer-large-response.pcap.zst");
    for packet in &mut recording.packets {
        packet.frame.truncate(1_500);
    }
    let report = report(&recording.to_pcap());
    assert!(report.contains("[snap-cut]") && !report.contains("stopped fetching"), "{report}");
}

#[test]
#[ignore = "slow"]
fn a_packet_lost_before_a_members_last_request_cannot_hide_its_leave() {
    let whole = Recording::read("kafkajs-4.4.0-rebalance-wait.pcap.zst");
    for lost_idx in 20..40 {
        let mut lossy = whole.clone();
        lossy.packets.remove(lost_idx);
        assert!(report(&lossy.to_pcap()).contains("[rebalance-wait]"), "{lost_idx}");
    }
}

fn warnings(args: &[&str], input: &[u8]) -> Vec<Json> {
    let mut found = incidents(args, input);
    found.retain(|incident| incident["severity"] != "note");
    found
}

fn warnings_in(name: &str) -> Vec<Json> {
    warnings(&[&format!("tests/data/partial/{name}.pcap.zst")], &[])
}

#[test]
fn cut_fetches_may_have_delivered_records() {
    for name in ["topic-ids-s200", "backlog-s200"] {
        assert_eq!(warnings_in(name), [] as [Json; 0], "{name}");
    }
}

#[test]
fn a_frozen_follower_is_not_blamed_on_its_leader() {
    assert_eq!(warnings_in("frozen-follower")[0]["kind"], "slow-replication");
}

#[test]
fn a_stop_after_a_silence_has_no_known_cause() {
    let advice = warnings_in("one-pod")[0]["advice"].to_string();
    assert!(advice.contains("does not show how it stopped"), "{advice}");
}

fn snapped(name: &str, snap_length: usize) -> Vec<u8> {
    let mut recording = Recording::read(name);
    recording.packets.iter_mut().for_each(|packet| packet.frame.truncate(snap_length));
    recording.to_pcap()
}

#[test]
fn an_error_that_a_snap_length_leaves_visible_is_still_reported() {
    for (name, kind) in [
        ("librdkafka-3.9.2-produce-failures.pcap.zst", "produce-failures"),
        ("kafkago-4.4.0-no-commits.pcap.zst", "no-commits"),
    ] {
        assert!(
            warnings(&["-"], &snapped(name, 200)).iter().any(|it| it["kind"] == kind),
            "{name}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn no_snap_length_accuses_a_healthy_client() {
    let mut random = Random(145);
    let mut names = recordings();
    names.retain(|name| incidents_of(name).all(|incident| incident["severity"] == "note"));
    assert!(names.len() > 15);
    for name in names {
        for _ in 0..sweep::size(2, 10) {
            let snap_length = 100 + random.below(400);
            let found = warnings(&["-"], &snapped(&name, snap_length));
            assert_eq!(found, [] as [Json; 0], "{name} at {snap_length}");
        }
    }
}

#[test]
fn a_cut_response_hides_only_the_partitions_that_it_may_have() {
    for (other_topics, is_reported) in [(&["events"][..], true), (&["events", "orders"], false)] {
        let mut net = Network::new();
        let mut socket = net.bootstrap(1, 9092);
        for _ in 0..40 {
            write(&mut net, &mut socket, 19);
            let rows = Vec::from_iter((0..8).map(|index| json!({"Index": index})));
            let topics =
                other_topics.iter().map(|it| json!({"Name": it, "PartitionResponses": rows}));
            let response = json!({"Responses": Vec::from_iter(topics)});
            net.call(&mut socket, ("Produce", 9), &json!({"Acks": 1}), &response);
        }
        let mut recording = Recording::of_pcap(&net.file);
        recording.packets.iter_mut().for_each(|packet| packet.frame.truncate(200));
        assert_eq!(!warnings(&["-"], &recording.to_pcap()).is_empty(), is_reported);
    }
}
