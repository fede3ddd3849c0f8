//! Incidents of connections and TCP: unreachable brokers, security protocols, churn and stalls.

use serde_json::{Value as Json, json};

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
    sweep::property,
};

const CLIENT_HELLO: &[u8] = &[22, 3, 1, 0, 200, 1, 0, 0, 196, 3, 3];

#[track_caller]
pub(crate) fn assert_mentions(finding: &Json, text: &str) {
    assert!(finding.to_string().contains(text), "{finding:#}");
}

#[test]
fn a_crash_is_one_incident_for_all_ports_with_the_time_to_recover() {
    let mut net = Network::new();
    let mut survivor = net.bootstrap(1, 9092);
    let mut sockets = [net.bootstrap(2, 9092), net.bootstrap(2, 9094)];
    net.wait(5_000);
    for socket in &mut sockets {
        net.ask(socket, METADATA, &json!({}));
        net.packet(socket, SERVER, "R.", &[]);
    }
    net.refuse(2, 9092, 3);
    net.refuse(2, 9094, 2);
    net.wait(8_500);
    net.exchange(&mut survivor, METADATA, &metadata(&[1], 1));
    net.wait(11_000);
    net.bootstrap(2, 9092);
    let finding = net.only("broker-unavailable");
    assert_eq!(finding["subject"], "broker 2 at 10.0.1.2:9092 and 10.0.1.2:9094");
    let figures = json!({"lost_connections": 2, "failed_attempts": 5, "leader_moves": 1,
        "failover_ms": 9_000, "downtime_ms": 20_000, "min_downtime_ms": 9_000});
    assert_eq!(finding["figures"], figures);
}

#[test]
fn rejected_requests_and_a_brief_refusal_are_not_an_outage() {
    let mut net = Network::new();
    let mut served = net.bootstrap(2, 9092);
    for _ in 0..3 {
        net.wait(1_000);
        let mut socket = net.connect(2, 9092);
        net.close(&mut socket, SERVER);
    }
    net.wait(1_000);
    net.exchange(&mut served, METADATA, &metadata(&[1, 2], 2));
    net.close(&mut served, SERVER);
    net.refuse(2, 9092, 2);
    net.bootstrap(2, 9092);
    net.assert_healthy();
}

#[test]
fn a_frozen_broker_is_unavailable_once_its_partitions_move() {
    let mut net = Network::new();
    let (mut survivor, mut frozen) = (net.bootstrap(1, 9092), net.bootstrap(2, 9092));
    net.ask(&mut frozen, METADATA, &json!({}));
    net.wait(9_000);
    net.exchange(&mut survivor, METADATA, &metadata(&[1], 1));
    assert_eq!(net.only("broker-unavailable")["figures"]["failover_ms"], 9_000);
}

#[test]
fn start_up_idle_close_and_controlled_shutdown_are_not_failures() {
    let mut net = Network::new();
    net.refuse(2, 9092, 5);
    let (mut survivor, mut idle) = (net.bootstrap(1, 9092), net.bootstrap(2, 9092));
    net.wait(600_000);
    net.close(&mut idle, SERVER);
    let mut leaving = net.bootstrap(2, 9092);
    net.wait(2_000);
    net.exchange(&mut survivor, METADATA, &metadata(&[1, 2], 1));
    net.wait(500);
    net.close(&mut leaving, SERVER);
    net.refuse(2, 9092, 5);
    net.assert_healthy();
}

#[test]
fn an_unreached_address_is_misconfigured_unless_its_broker_leaves() {
    let mut net = Network::new();
    let mut socket = net.bootstrap(1, 9092);
    net.refuse(2, 9092, 1);
    net.assert_healthy();
    net.refuse(2, 9092, 3);
    let finding = net.only("advertised-listener");
    assert_mentions(&finding, "client app cannot reach 10.0.1.2:9092");
    assert_eq!(finding["figures"]["failed_attempts"], 4);
    net.wait(5_000);
    net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
    net.only("broker-unavailable");
}

#[test]
fn a_host_name_needs_an_attempt_that_timed_out() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    let brokers = json!({"Brokers": [{"NodeId": 1, "Host": "kafka.internal", "Port": 29092}]});
    net.exchange(&mut socket, METADATA, &brokers);
    let attempt = net.socket(7, 29092);
    net.packet(&mut { attempt }, CLIENT, "S", &[]);
    net.assert_healthy();
    net.wait(1_000);
    net.packet(&mut { attempt }, CLIENT, "S", &[]);
    assert_mentions(&net.only("advertised-listener"), "kafka.internal:29092");
}

#[test]
fn tls_to_a_plaintext_port_needs_no_kafka_exchange() {
    let rejected = |port, n| {
        let mut net = Network::new();
        for _ in 0..n {
            let mut socket = net.connect(1, port);
            net.packet(&mut socket, CLIENT, ".", CLIENT_HELLO);
            net.close(&mut socket, SERVER);
        }
        net
    };
    assert_mentions(&rejected(9092, 2).only("security-mismatch"), "TLS to a plaintext port");
    rejected(9092, 1).assert_healthy();
    rejected(443, 5).assert_healthy();
}

#[test]
fn a_server_that_answers_in_text_never_spoke_kafka() {
    let http = b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n";
    for (n_answered, expected) in [(0, "answers in HTTP"), (1, "stopped being valid")] {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        for _ in 0..n_answered {
            net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
        }
        net.ask(&mut socket, METADATA, &json!({}));
        net.packet(&mut socket, SERVER, ".", http);
        net.close(&mut socket, SERVER);
        assert_mentions(&net.findings()[0], expected);
    }
}

#[test]
fn a_tls_alert_in_reply_to_plaintext_is_a_mismatch() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9093);
    net.ask(&mut socket, ("ApiVersions", 2), &json!({}));
    net.packet(&mut socket, SERVER, ".", &[21, 3, 3, 0, 2, 2, 80]);
    net.close(&mut socket, SERVER);
    assert_mentions(&net.only("security-mismatch"), "plaintext to a TLS port");
}

#[test]
fn a_close_after_api_versions_means_sasl_only_if_the_version_is_supported() {
    let closed = |max_version| {
        let mut net = Network::new();
        let versions =
            json!({"ApiKeys": [{"ApiKey": 3, "MinVersion": 0, "MaxVersion": max_version}]});
        for _ in 0..2 {
            let mut socket = net.connect(1, 9092);
            net.exchange(&mut socket, ("ApiVersions", 2), &versions);
            net.ask(&mut socket, METADATA, &json!({}));
            net.close(&mut socket, SERVER);
        }
        net
    };
    assert_mentions(&closed(9).only("security-mismatch"), "no SASL on a SASL port");
    closed(8).only("unanswered");
}

#[test]
fn sasl_on_a_plaintext_port_is_a_mismatch() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    net.exchange(&mut socket, ("SaslHandshake", 1), &json!({"ErrorCode": 34}));
    assert_mentions(&net.only("security-mismatch"), "use PLAINTEXT, by setting security.protocol");
}

#[test]
fn churn_needs_many_successive_connections() {
    let reconnecting = |n, pause| {
        let mut net = Network::new();
        for _ in 0..n {
            let mut socket = net.bootstrap(1, 9092);
            net.wait(20);
            net.close(&mut socket, CLIENT);
            net.wait(pause);
        }
        net
    };
    let figures =
        json!({"connections": 15, "requests": 15, "duration_ms": 14_020, "median_lifetime_ms": 20});
    assert_eq!(reconnecting(15, 980).only("connection-churn")["figures"], figures);
    reconnecting(14, 980).assert_healthy();
    reconnecting(15, 10_000).assert_healthy();

    let mut net = Network::new();
    let mut concurrent: Vec<Socket> = (0..30).map(|_| net.bootstrap(1, 9092)).collect();
    net.wait(100);
    concurrent.iter_mut().for_each(|socket| net.close(socket, CLIENT));
    net.assert_healthy();
}

/// 25 responses whose size prefix is acknowledged after `ack_ms`; the rest follows `then_ms` later.
fn split_responses(ack_ms: u64, then_ms: u64, window: u16) -> Network {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    for _ in 0..25 {
        let response = net.ask(&mut socket, METADATA, &metadata(&[1], 1));
        net.packet(&mut socket, SERVER, ".", &response[..4]);
        net.wait(ack_ms);
        net.packet(&mut Socket { window, ..socket }, CLIENT, ".", &[]);
        net.wait(then_ms);
        net.packet(&mut socket, CLIENT, ".", &[]);
        net.packet(&mut socket, SERVER, ".", &response[4..]);
        net.wait(1_000);
    }
    net
}

#[test]
fn a_stall_within_a_response_is_attributed_to_its_cause() {
    let nagle = split_responses(40, 0, 500).only("network-stall");
    assert_mentions(&nagle, "25 responses stalled for about 40 ms");
    assert_mentions(&nagle, "TCP_NODELAY in the broker");
    let full = split_responses(0, 300, 0).only("network-stall");
    assert_mentions(&full, "the client stopped reading");
    assert_eq!(full["figures"]["lost_ms"], 7_500);
    // The broker is slow to write the rest, with or without a delayed ACK.
    split_responses(0, 300, 500).assert_healthy();
    split_responses(40, 300, 500).assert_healthy();
}

#[test]
fn only_retransmissions_after_a_timeout_are_stalls() {
    let repeated = |delay, is_acknowledged| {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        for _ in 0..12 {
            let [request, response] = net.frames(METADATA, &metadata(&[1], 1));
            let mut copy = socket;
            net.packet(&mut socket, CLIENT, ".", &request);
            if is_acknowledged {
                net.packet(&mut socket, SERVER, ".", &[]);
            }
            net.wait(delay);
            net.packet(&mut copy, CLIENT, ".", &request);
            net.packet(&mut socket, SERVER, ".", &response);
            net.wait(1_000);
        }
        net
    };
    let figures = json!({"stalls": 12, "connections": 1, "lost_ms": 2_448, "longest_ms": 204});
    assert_eq!(repeated(204, false).only("network-stall")["figures"], figures);
    // Tail-loss probes, and copies from an interface whose clock differs.
    repeated(40, false).assert_healthy();
    repeated(204, true).assert_healthy();
}

/// Sends a SYN to broker 2, and again a second later.
fn time_out(net: &mut Network) {
    let attempt = net.socket(2, 9092);
    net.packet(&mut { attempt }, CLIENT, "S", &[]);
    net.wait(1_000);
    net.packet(&mut { attempt }, CLIENT, "S", &[]);
}

fn a_broker_that_serves_another_host_has_not_gone_down(n_rounds: usize) {
    let mut random = Random(2);
    for round in 0..n_rounds {
        let is_serving = round % 2 == 0;
        let is_refused = round % 4 < 2;
        let mut net = Network::new();
        // A path can be blocked from the start, or after the host has used it.
        net.bootstrap(if is_serving && round < 4 { 1 } else { 2 }, 9092);
        let mut other = net.socket(2, 9092);
        other.ends[CLIENT].0 = [10, 0, 0, 2];
        net.exchange(&mut other, METADATA, &metadata(&[1, 2], 2));
        for _ in 0..3 + random.below(10) {
            if is_refused {
                net.refuse(2, 9092, 1)
            } else {
                time_out(&mut net)
            }
            net.wait(500 + random.below(2_000) as u64);
            if is_serving {
                net.exchange(&mut other, METADATA, &metadata(&[1, 2], 2));
            }
        }
        if is_serving {
            let subject = "path from 10.0.0.1 to broker 2 at 10.0.1.2:9092";
            assert_eq!(net.only("network-stall")["subject"], subject);
        } else {
            assert_mentions(&net.only("broker-unavailable"), "went down");
        }
    }
}

property!(a_broker_that_serves_another_host_has_not_gone_down, quick: 2, slow: 8);

#[test]
fn the_failed_attempts_of_the_only_host_do_not_prove_a_crash() {
    let mut net = Network::new();
    net.bootstrap(2, 9092);
    (0..3).for_each(|_| time_out(&mut net));
    let finding = net.only("broker-unavailable");
    assert_mentions(&finding, "was unreachable from 10.0.0.1");
    assert_mentions(&finding, "no other host's traffic");
    let report = kafscope(&["check", "-"], &net.file).stdout;
    assert!(report.contains("(3 s); traffic to 1 of 2"), "{report}");

    let mut net = Network::new();
    let mut survivor = net.bootstrap(2, 9092);
    net.refuse(2, 9092, 20);
    net.wait(2_000);
    net.exchange(&mut survivor, METADATA, &metadata(&[1, 2], 2));
    assert_mentions(&net.only("broker-unavailable"), "accepted no connections");
}

#[test]
fn a_close_on_api_versions_suggests_an_old_broker_only_if_all_requests_are_old() {
    for version in [0, 1] {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        net.exchange(&mut socket, ("Metadata", version), &json!({}));
        net.ask(&mut socket, ("ApiVersions", 0), &json!({}));
        net.close(&mut socket, SERVER);
        assert_eq!(net.only("unanswered").to_string().contains("before 0.10"), version == 0);
    }
}

#[test]
fn a_syn_that_got_an_ack_of_an_earlier_connection_was_not_lost() {
    let mut net = Network::new();
    let mut socket = net.socket(1, 9092);
    let mut earlier = Socket { next: [40, 7], ..socket };
    net.packet(&mut { socket }, CLIENT, "S", &[]);
    net.packet(&mut earlier, SERVER, ".", &[]);
    net.packet(&mut earlier, CLIENT, "R", &[]);
    net.wait(1_000);
    for (from, flags) in [(CLIENT, "S"), (SERVER, "S."), (CLIENT, ".")] {
        net.packet(&mut socket, from, flags, &[]);
    }
    net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
    net.assert_healthy();
}
