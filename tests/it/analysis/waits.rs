//! Where the time of an exchange went, and the findings about slow brokers.

use kafscope::internals::{
    encode::{body, request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
    sweep::property,
};

const PARTS: &str = "sending network queue throttle intended broker unknown receiving";
const RECORDINGS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");
const PRODUCE: (&str, i16) = ("Produce", 9);
const FETCH: (&str, i16) = ("Fetch", 12);

fn waits(capture: &[u8]) -> Vec<Json> {
    let columns = format!("wait,wait_{}", PARTS.replace(' ', ",wait_"));
    let args = ["list", "-", "--json", "--sort", "n", "--columns", &columns];
    lines(&kafscope(&args, capture))
}

/// The parts of the last exchange that are not zero or null, in milliseconds.
fn split(net: &Network) -> String {
    let row = waits(&net.file).pop().unwrap();
    let parts = PARTS.split(' ').filter_map(|name| {
        let ms = row[format!("wait_{name}_ms")].as_f64()?;
        (ms != 0.0).then(|| format!("{name} {ms}"))
    });
    parts.collect::<Vec<_>>().join(", ")
}

/// A connection whose handshake takes 2 ms, and that has been served.
fn connect(net: &mut Network, broker: u8) -> Socket {
    connect_from(net, 1, broker)
}

/// Like [`connect`], from the client at 10.0.0.`host`.
fn connect_from(net: &mut Network, host: u8, broker: u8) -> Socket {
    let mut socket = net.socket(broker, 9092);
    socket.ends[CLIENT].0[3] = host;
    net.packet(&mut socket, CLIENT, "S", &[]);
    net.wait(2);
    net.packet(&mut socket, SERVER, "S.", &[]);
    net.packet(&mut socket, CLIENT, ".", &[]);
    net.exchange(&mut socket, METADATA, &metadata(&[1, 2], 2));
    net.wait(10);
    socket
}

/// Sends a request, which is acknowledged after 2 ms; returns the response without sending it.
fn ask(
    net: &mut Network,
    socket: &mut Socket,
    (api, version): (&str, i16),
    bodies: [Json; 2],
) -> Vec<u8> {
    let catalogue = Catalogue::current();
    let api = ApiKey::parse(api).unwrap();
    let plan = |direction| catalogue.api_plan(api, direction, version).unwrap();
    let request = body(plan(Direction::Request), &bodies[0]).unwrap();
    let response = body(plan(Direction::Response), &bodies[1]).unwrap();
    let id = net.file.len() as i32;
    let request = request_frame(catalogue, api, version, id, Some("app"), &request);
    net.packet(socket, CLIENT, ".", &request);
    net.wait(2);
    net.packet(socket, SERVER, ".", &[]);
    response_frame(catalogue, api, version, id, &response)
}

fn produce(net: &mut Network, socket: &mut Socket, acks: i16) -> Vec<u8> {
    ask(net, socket, PRODUCE, [json!({"Acks": acks}), json!({})])
}

fn answer(net: &mut Network, socket: &mut Socket, after_ms: u64, response: &[u8]) {
    net.wait(after_ms);
    net.packet(socket, SERVER, ".", response);
}

#[test]
#[ignore = "slow"]
fn the_parts_add_up_in_every_exchange_of_real_recordings() {
    let names = [
        "librdkafka-3.9.2-network-stall-lost-requests",
        "librdkafka-3.9.2-throttled",
        "java-4.4.0-healthy-midstream-three-nodes",
        "java-4.4.0-slow-broker",
    ];
    for name in names {
        let mut rows = waits(&std::fs::read(format!("{RECORDINGS}/{name}.pcap.zst")).unwrap());
        rows.retain(|row| !row["wait_ms"].is_null());
        assert!(rows.len() > 20, "{name}");
        let nanos = |value: &Json| (value.as_f64().unwrap_or(0.0) * 1e6).round() as i64;
        for row in rows {
            let parts = PARTS.split(' ').map(|part| nanos(&row[format!("wait_{part}_ms")]));
            assert!(parts.clone().all(|part| part >= 0), "{name}: {row}");
            assert_eq!(parts.sum::<i64>(), nanos(&row["wait_ms"]), "{name}: {row}");
        }
        let path = format!("{RECORDINGS}/{name}.pcap.zst");
        let filter = "response.time - request.time - duration(string(wait_ms - wait_receiving_ms) \
                      + 'ms') > duration('1us') || wait_ms < latency_last_ms";
        assert_eq!(kafscope(&["list", &path, "--filter", filter], "").status, 1);
    }
}

#[test]
fn a_request_queues_behind_a_long_poll_and_a_throttle() {
    let mut net = Network::new();
    let mut socket = connect(&mut net, 1);
    let bodies = [json!({"MaxWaitMs": 500}), json!({"ThrottleTimeMs": 100})];
    let fetched = ask(&mut net, &mut socket, FETCH, bodies);
    answer(&mut net, &mut socket, 507, &fetched[..4]);
    answer(&mut net, &mut socket, 3, &fetched[4..]);
    assert_eq!(split(&net), "network 2, intended 500, broker 7, receiving 3");

    let bodies = [json!({"MaxWaitMs": 9_000}), json!({"ThrottleTimeMs": 100})];
    let fetched = ask(&mut net, &mut socket, FETCH, bodies);
    let produced = produce(&mut net, &mut socket, 1);
    answer(&mut net, &mut socket, 8_000, &fetched);
    answer(&mut net, &mut socket, 105, &produced);
    assert_eq!(split(&net), "network 2, queue 8000, throttle 100, broker 5");
    net.assert_healthy();
    let filter = ["list", "-", "--json", "--filter", "wait_queue > 7999.5"];
    assert_eq!(lines(&kafscope(&filter, &net.file))[0]["n"], 4);
}

#[test]
fn only_acknowledgments_separate_the_network_from_the_broker() {
    let waited = |has_handshake, ack_ms: Option<u64>| {
        let mut net = Network::new();
        let mut socket = if has_handshake { connect(&mut net, 1) } else { net.socket(1, 9092) };
        let response = net.ask(&mut socket, METADATA, &metadata(&[1], 1));
        if let Some(ms) = ack_ms {
            answer(&mut net, &mut socket, ms, &[]);
        }
        answer(&mut net, &mut socket, 900 - ack_ms.unwrap_or(0), &response);
        split(&net)
    };
    assert_eq!(waited(true, Some(200)), "network 2, broker 898");
    assert_eq!(waited(true, Some(800)), "network 800, broker 100");
    assert_eq!(waited(true, None), "network 2, unknown 898");
    assert_eq!(waited(false, Some(5)), "network 5, broker 895");
    assert_eq!(waited(false, Some(40)), "broker 860, unknown 40");
    assert_eq!(waited(false, None), "unknown 900");
}

/// Broker 2 answers a write after `ms`, and with `is_responsive` another request halfway.
fn stalled(acks: i16, ms: u64, is_responsive: bool) -> Network {
    let mut net = Network::new();
    let mut writer = connect(&mut net, 2);
    let mut other = connect(&mut net, 2);
    let response = produce(&mut net, &mut writer, acks);
    net.wait(ms / 2);
    if is_responsive {
        net.exchange(&mut other, METADATA, &metadata(&[1, 2], 2));
    }
    answer(&mut net, &mut writer, ms / 2, &response);
    net
}

#[test]
fn a_long_wait_is_attributed_only_as_far_as_the_evidence_goes() {
    let slow = stalled(1, 3_000, false).only("slow-broker");
    assert_eq!(slow["subject"], "broker 2 at 10.0.1.2:9092");
    assert_eq!(slow["figures"]["longest_ms"], 3_000);
    stalled(-1, 3_000, true).only("slow-replication");
    let unnamed = stalled(-1, 5_000, false).only("long-wait").to_string();
    assert!(unnamed.contains("Produce took 5 s (broker 5 s)"), "{unnamed}");
    for (acks, ms, is_responsive) in [(1, 2_900, false), (-1, 2_900, true), (-1, 4_900, false)] {
        stalled(acks, ms, is_responsive).assert_healthy();
    }
}

#[test]
fn a_leader_change_excuses_a_short_wait_and_proves_a_long_one_a_failure() {
    let moved = |ms, brokers: &[i32]| {
        let mut net = stalled(1, ms, false);
        let mut socket = net.connect(1, 9092);
        net.exchange(&mut socket, METADATA, &metadata(brokers, 1));
        net
    };
    moved(6_000, &[1, 2]).assert_healthy();
    moved(8_000, &[1, 2]).only("slow-broker");
    moved(8_000, &[1]).only("broker-unavailable");
}

#[test]
fn writes_that_are_never_answered_do_not_prove_slow_replication() {
    let mut net = Network::new();
    let mut writer = connect(&mut net, 2);
    let mut other = connect(&mut net, 2);
    produce(&mut net, &mut writer, -1);
    for _ in 0..6 {
        net.wait(1_000);
        net.exchange(&mut other, METADATA, &metadata(&[1, 2], 2));
    }
    net.close(&mut writer, CLIENT);
    assert_eq!(net.only("long-wait")["figures"]["unanswered"], 1);
}

#[test]
fn a_steady_slowdown_needs_a_faster_broker_or_an_earlier_faster_period() {
    let served = |phases: [(u8, u64); 2]| {
        let mut net = Network::new();
        for (broker, ms) in phases {
            let mut socket = connect(&mut net, broker);
            for _ in 0..20 {
                let response = produce(&mut net, &mut socket, 1);
                answer(&mut net, &mut socket, ms, &response);
            }
        }
        net
    };
    served([(2, 5), (2, 400)]).only("slow-broker");
    let compared = served([(1, 5), (2, 400)]).only("slow-broker");
    assert_eq!(compared["subject"], "broker 2 at 10.0.1.2:9092");
    served([(1, 400), (2, 400)]).assert_healthy();
    served([(2, 400), (2, 5)]).assert_healthy();
}

#[test]
fn the_table_keeps_replicated_writes_apart() {
    let run = kafscope(&["stats", "-", "--by=waits", "--json"], stalled(-1, 3_000, true).file);
    let mut rows = lines(&run);
    rows.retain(|row| row["type"] == "waits");
    let figures = |row: &Json| json!([row["requests"], row["exchanges"], row["wait_broker_ms"]]);
    let expected = [json!(["other", 3, 0.0]), json!(["replicated", 1, 3_000.0])];
    assert_eq!(rows.iter().map(figures).collect::<Vec<_>>(), expected);
}

#[test]
fn the_timeline_and_the_findings_both_excuse_throttling() {
    for (throttle_ms, broker_ms) in [(0, 4_000), (6_000, 4_000), (6_000, 10)] {
        let mut net = Network::new();
        let mut socket = connect(&mut net, 1);
        let bodies = [json!({"Acks": 1}), json!({"ThrottleTimeMs": throttle_ms})];
        let throttled = ask(&mut net, &mut socket, PRODUCE, bodies);
        answer(&mut net, &mut socket, 1, &throttled);
        net.wait(throttle_ms / 2);
        let response = produce(&mut net, &mut socket, 1);
        answer(&mut net, &mut socket, throttle_ms / 2 + broker_ms, &response);

        let timeline = lines(&kafscope(&["stats", "--timeline", "--json", "-"], &net.file));
        let lane = timeline.iter().find(|line| line["kind"] == "broker").unwrap();
        let peak =
            lane["values"].as_array().unwrap().iter().filter_map(Json::as_f64).fold(0.0, f64::max);
        assert!((peak - broker_ms as f64).abs() < 5.0, "{lane}");
        assert_eq!(json!(net.findings()).to_string().contains("slow-broker"), broker_ms > 3_000);
    }
}

#[test]
fn a_broker_is_not_blamed_while_it_serves_the_same_requests_of_another_host() {
    let mut random = Random(7);
    for (acks, other_acks, kind) in
        [(1, 1, "long-wait"), (-1, -1, "long-wait"), (-1, 1, "slow-replication")]
    {
        let mut net = Network::new();
        let mut slow = connect_from(&mut net, 1, 2);
        let mut other = connect_from(&mut net, 2, 2);
        let held = produce(&mut net, &mut slow, acks);
        for _ in 0..6 + random.below(20) {
            let response = produce(&mut net, &mut other, other_acks);
            answer(&mut net, &mut other, random.below(200) as u64, &response);
            net.wait(1_000);
        }
        answer(&mut net, &mut slow, 0, &held);
        let finding = net.only(kind).to_string();
        let is_comparable = acks == other_acks;
        assert_eq!(finding.contains("path from 10.0.0.1 to broker 2"), is_comparable, "{finding}");
        assert_eq!(finding.contains("No comparable request"), !is_comparable, "{finding}");
    }
}

#[test]
fn a_response_that_tcp_holds_back_is_network_time() {
    for (ms_after_ack, expected) in [(0, "network 4002"), (900, "network 2, broker 4900")] {
        let mut net = Network::new();
        let mut socket = connect(&mut net, 1);
        let first = produce(&mut net, &mut socket, -1);
        let second = produce(&mut net, &mut socket, -1);
        let mut retransmitter = socket;
        answer(&mut net, &mut socket, 0, &first);
        answer(&mut net, &mut retransmitter, 300, &first);
        net.wait(3_700);
        net.packet(&mut socket, CLIENT, ".", &[]);
        answer(&mut net, &mut socket, ms_after_ack, &second);
        assert_eq!(split(&net), expected);
    }
}

#[test]
fn a_request_that_is_still_being_sent_does_not_wait_for_the_broker() {
    let mut net = Network::new();
    let mut socket = connect(&mut net, 1);
    let [request, _] = net.frames(METADATA, &json!({}));
    net.packet(&mut socket, CLIENT, ".", &request[..19]);
    answer(&mut net, &mut socket, 2, &[]);
    net.wait(12_000);
    net.packet(&mut socket, CLIENT, ".", &request[19..20]);
    answer(&mut net, &mut socket, 2, &[]);
    let report = kafscope(&["check", "--all", "-"], &net.file).stdout;
    assert!(report.contains("the request was still being sent"), "{report}");
    net.wait(20_000);
    net.close(&mut socket, CLIENT);
    let finding = net.only("long-wait").to_string();
    assert!(finding.contains("(sending 32 s)"), "{finding}");
}

#[test]
fn a_leader_change_in_another_cluster_excuses_no_wait() {
    let mut net = Network::new();
    let mut sockets = [connect(&mut net, 2), net.connect(7, 9092)];
    let mut describe = |net: &mut Network, cluster: usize, leader| {
        let mut response = metadata(&[[1, 2], [7, 8]][cluster], leader);
        response["ClusterId"] = json!(format!("cluster-{cluster}"));
        net.exchange(&mut sockets[cluster], METADATA, &response);
    };
    describe(&mut net, 0, 2);
    describe(&mut net, 1, 7);
    describe(&mut net, 1, 8);
    let response = produce(&mut net, &mut sockets[0], 1);
    answer(&mut net, &mut sockets[0], 6_000, &response);
    net.only("slow-broker");
}

/// The milliseconds of a part of the wait in a row of [`waits`].
fn part(row: &Json, name: &str) -> u64 {
    row[format!("wait_{name}_ms")].as_f64().unwrap_or(0.0).round() as u64
}

/// The path is seen to work until a second request is acknowledged. A third is retransmitted in vain.
fn a_blocked_path_is_not_the_time_of_the_broker(n_rounds: u64) {
    for seed in 0..n_rounds {
        let mut random = Random(seed);
        let [working, unseen, blocked] = [(); 3].map(|()| 300 + random.below(9_000) as u64);
        let mut net = Network::new();
        let mut socket = connect(&mut net, 1);
        let first = produce(&mut net, &mut socket, -1);
        net.wait(working);
        produce(&mut net, &mut socket, -1);
        net.wait(unseen);
        let [third, _] = net.frames(METADATA, &metadata(&[1], 1));
        let unacknowledged = socket;
        for pause in [blocked, 2] {
            socket = unacknowledged;
            net.packet(&mut socket, CLIENT, ".", &third);
            net.wait(pause);
        }
        net.packet(&mut socket, SERVER, ".", &first);
        let parts = ["broker", "unknown", "network"].map(|name| part(&waits(&net.file)[1], name));
        assert_eq!(parts, [working + 2, unseen, blocked + 4], "seed {seed}");
    }
}

property!(a_blocked_path_is_not_the_time_of_the_broker, quick: 2, slow: 30);

/// Every tenth request has a bare ACK, and the others are acknowledged by their responses.
fn a_delay_belongs_to_the_network_only_if_bare_acks_are_late(n_rounds: u64) {
    for seed in 0..n_rounds {
        let mut random = Random(seed);
        let (delay, is_in_path) = (12 + random.below(20) as u64, seed % 2 == 0);
        let mut net = Network::new();
        let mut socket = connect(&mut net, 1);
        let mut expected = Vec::new();
        for nth in 0..120 {
            let added = if (40..80).contains(&nth) { delay } else { 0 };
            let [network, broker] = if is_in_path { [2 + added, 1] } else { [2, 1 + added] };
            let response = net.ask(&mut socket, METADATA, &metadata(&[1], 1));
            net.wait(network);
            if nth % 10 == 9 {
                net.packet(&mut socket, SERVER, ".", &[]);
            }
            answer(&mut net, &mut socket, broker, &response);
            net.wait(100);
            expected.push([network, broker]);
        }
        let rows = waits(&net.file);
        let found = rows.iter().skip(1).map(|row| ["network", "broker"].map(|it| part(row, it)));
        assert_eq!(Vec::from_iter(found), expected, "seed {seed}");
    }
}

property!(a_delay_belongs_to_the_network_only_if_bare_acks_are_late, quick: 2, slow: 20);

#[test]
fn the_ack_of_a_tail_loss_probe_is_no_longer_round_trip() {
    let mut net = Network::new();
    let mut socket = connect(&mut net, 1);
    for _ in 0..8 {
        let [request, response] = net.frames(METADATA, &metadata(&[1], 1));
        let before = socket;
        for pause in [10, 2] {
            socket = before;
            net.packet(&mut socket, CLIENT, ".", &request);
            net.wait(pause);
        }
        net.packet(&mut socket, SERVER, ".", &[]);
        answer(&mut net, &mut socket, 6, &response);
        net.wait(100);
    }
    assert_eq!(split(&net), "network 2, broker 16");
}
