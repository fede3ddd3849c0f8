//! A client that got nothing done is reported whatever the cause, and healthy look-alikes are not.

use serde_json::json;

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
    sweep::property,
};

const PROXY_HEADER: &[u8] = b"PROXY TCP4 192.0.2.1 10.0.1.1 50000 9092\r\n";

fn check(name: &str) -> (i32, String) {
    let run = kafscope(&["check", &format!("tests/data/network/{name}.pcap.zst")], "");
    (run.status, run.stdout + &run.stderr)
}

/// A connection whose request `closer` ends by closing.
fn cut(net: &mut Network, closer: usize, preamble: &[u8]) {
    let mut socket = net.connect(1, 9092);
    net.packet(&mut socket, CLIENT, ".", preamble);
    net.ask(&mut socket, ("ApiVersions", 2), &json!({}));
    net.close(&mut socket, closer);
}

/// Another host, whose broker works.
fn bystander(net: &mut Network) {
    let mut socket = net.connect_from(2, 7, 9092);
    net.exchange(&mut socket, ("ApiVersions", 2), &json!({}));
}

fn look_up(net: &mut Network, socket: &mut Socket, host: &str) {
    let mut response = metadata(&[1], 1);
    response["Brokers"][0]["Host"] = json!(host);
    net.call(socket, METADATA, &json!({"Topics": [{"Name": "orders"}]}), &response);
}

fn any_mix_of_failures_is_reported_once_it_lasts_unless_the_client_is_answered(n_rounds: usize) {
    let mut random = Random(4);
    for nth in 0..n_rounds {
        let (n_seconds, is_answered) = ([4, 7][nth % 2], nth % 4 > 1);
        let mut net = Network::new();
        bystander(&mut net);
        for _ in 0..n_seconds {
            match random.below(3) {
                2 => net.refuse(1, 9092, 1),
                closer => cut(&mut net, closer, &[]),
            }
            net.wait(1_200);
        }
        if is_answered {
            let mut socket = net.connect(2, 9092);
            net.exchange(&mut socket, METADATA, &metadata(&[2], 2));
        }
        if n_seconds == 7 && !is_answered {
            assert_eq!(net.only("no-progress")["figures"]["connections"], 7);
        } else {
            assert!(net.findings().iter().all(|finding| finding["kind"] == "unanswered"));
        }
    }
}

property!(any_mix_of_failures_is_reported_once_it_lasts_unless_the_client_is_answered, quick: 2, slow: 16);

#[test]
fn a_cause_is_named_only_if_the_bytes_show_it() {
    for (preamble, has_relay) in [(&[][..], false), (PROXY_HEADER, false), (&[], true)] {
        let mut net = Network::new();
        for _ in 0..7 {
            cut(&mut net, SERVER, preamble);
            if has_relay {
                let mut own = net.socket(2, 9092);
                own.ends[CLIENT].0[3] = 9;
                net.packet(&mut own, CLIENT, "S", &[]);
                net.packet(&mut own, SERVER, "R.", &[]);
            }
            net.wait(1_000);
        }
        let finding = net.only("no-progress").to_string();
        assert!(finding.contains("7 connections to 10.0.1.1:9092 in 6 s"), "{finding}");
        assert_eq!(finding.contains("after a PROXY"), !preamble.is_empty(), "{finding}");
        assert_eq!(finding.contains("a relay cannot"), has_relay, "{finding}");
    }
}

#[test]
fn port_probes_other_services_and_one_direction_stay_quiet() {
    let mut net = Network::new();
    bystander(&mut net);
    for _ in 0..10 {
        let mut probe = net.connect(1, 9092);
        net.close(&mut probe, CLIENT);
        net.refuse(1, 5432, 1);
        let mut one_way = net.socket(3, 9092);
        net.packet(&mut one_way, CLIENT, "S", &[]);
        one_way.next[SERVER] += 1;
        net.ask(&mut one_way, ("ApiVersions", 2), &json!({}));
        one_way.next[SERVER] += 20;
        net.packet(&mut one_way, CLIENT, "F.", &[]);
        net.wait(1_000);
    }
    net.assert_healthy();
}

/// The messages of the `no-progress` findings of a capture that has no warning.
#[track_caller]
fn notes(net: &Network) -> Vec<String> {
    let mut findings = lines(&kafscope(&["check", "--json", "-"], &net.file));
    assert!(findings.iter().all(|finding| finding["severity"] == "note"), "{findings:?}");
    findings.retain(|finding| finding["kind"] == "no-progress");
    findings.iter().map(|finding| finding["message"].as_str().unwrap().to_owned()).collect()
}

fn answered_lookups_are_a_note_at_any_pace(n_rounds: usize) {
    let mut random = Random(85);
    for _ in 0..n_rounds {
        let (n_lookups, reconnects) = ([2, 4, 9, 10, 30][random.below(5)], random.below(2) == 0);
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        for _ in 0..n_lookups {
            look_up(&mut net, &mut socket, "kafka");
            net.wait(2_000 + random.below(4_000) as u64);
            if reconnects {
                net.close(&mut socket, CLIENT);
                socket = net.connect(1, 9092);
            }
        }
        let notes = notes(&net);
        assert_eq!(notes.len(), usize::from(n_lookups >= if reconnects { 3 } else { 10 }));
        assert!(notes.iter().all(|note| note.contains("An idle client")), "{notes:?}");
    }
}

property!(answered_lookups_are_a_note_at_any_pace, quick: 2, slow: 12);

#[test]
fn a_port_number_alone_is_a_note_if_the_brokers_are_elsewhere() {
    for (host, is_warning) in [(1, false), (7, true)] {
        let mut net = Network::new();
        bystander(&mut net);
        for _ in 0..7 {
            net.refuse(host, 9093, 1);
            net.wait(1_000);
        }
        if is_warning {
            assert_eq!(net.only("no-progress")["figures"]["connections"], 7)
        } else {
            assert!(notes(&net)[0].contains("Only its port"))
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_handshake_that_never_completes_is_one_failed_connection_from_either_side() {
    // What the capture has of each attempt.
    let views: [&[(usize, &str)]; 4] = [
        &[(CLIENT, "S")],
        &[(SERVER, "S.")],
        &[(CLIENT, "S"), (SERVER, "S.")],
        &[(CLIENT, "S"), (SERVER, "S."), (CLIENT, "R")],
    ];
    for (packets, completes) in views.into_iter().flat_map(|it| [(it, false), (it, true)]) {
        let mut net = Network::new();
        let mut first = net.socket(1, 9092);
        let mut socket = first;
        for pause in [1_000, 2_000, 4_000, 0] {
            first.next[SERVER] += if packets.len() == 3 { 70_000_000 } else { 0 };
            socket = first;
            socket.next[CLIENT] += u32::from(packets[0].0 == SERVER);
            let n_sent = if completes && pause == 0 { 2 } else { 3 };
            for &(from, flags) in packets.iter().take(n_sent) {
                net.packet(&mut socket, from, flags, &[]);
            }
            net.wait(pause);
        }
        if completes {
            net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
        }
        let endings = lines(&kafscope(&["stats", "--by", "endings", "--json", "-"], &net.file));
        let ended = Vec::from_iter(endings.iter().map(|it| it["ended"].as_str().unwrap()));
        assert_eq!(ended, [if completes { "open" } else { "timed-out" }], "{packets:?}");
        assert_eq!(net.findings().iter().any(|it| it["kind"] == "no-progress"), !completes);
    }
}

#[test]
fn a_client_that_keeps_giving_up_gets_both_figures_but_one_that_stops_or_restarts_does_not() {
    for (n_fetches, restarts) in [(1, false), (2, false), (5, true), (3, false), (8, false)] {
        let mut net = Network::new();
        for _ in 0..n_fetches {
            let mut socket = net.bootstrap(1, 9092);
            if restarts {
                net.exchange(&mut socket, ("ListOffsets", 7), &json!({}));
            }
            let [fetch, _] = net.encode(("Fetch", 12), &json!({"MaxWaitMs": 10_000}), &json!({}));
            net.packet(&mut socket, CLIENT, ".", &fetch);
            net.packet(&mut socket, SERVER, ".", &[]);
            net.wait(3_000);
            net.close(&mut socket, CLIENT);
            net.wait(100);
        }
        if n_fetches < 3 || restarts {
            assert!(notes(&net).is_empty());
        } else {
            let figures = &net.only("no-progress")["figures"];
            assert_eq!([&figures["timeout_ms"], &figures["allowed_ms"]], [3_000, 10_000]);
        }
    }
}

#[test]
fn localhost_is_healthy_if_the_port_is_forwarded() {
    let mut net = Network::new();
    let (mut bootstrap, mut local) = (net.connect(1, 9092), net.socket(1, 9092));
    local.ends.iter_mut().for_each(|end| end.0 = [127, 0, 0, 1]);
    for nth in 0..12 {
        look_up(&mut net, &mut bootstrap, "localhost");
        net.exchange(&mut local, ("ListOffsets", 7), &json!({}));
        net.wait(200 << (nth % 5));
    }
    net.assert_healthy();
}

#[test]
#[ignore = "slow"]
fn recordings_lead_with_their_cause_or_else_the_outcome() {
    for (name, kind, fact) in [
        ("bootstrap-dropped", "no-progress", "2 timed out"),
        ("hairpin-librdkafka", "no-progress", "1 timed out. The server answered the SYN"),
        ("listener-full-librdkafka", "no-progress", "max.connections"),
        ("empty-balancer-tls", "no-progress", "closed by the server"),
        ("tls-without-sasl", "no-progress", "requires SASL"),
        ("tls-wrong-password", "no-progress", "soon after the TLS handshake"),
        ("tls-black-hole-librdkafka", "network-stall", "MTU"),
        ("fetch-timeout-sarama", "no-progress", "3 s after each request, although MaxWaitMs"),
        ("join-timeout-sarama", "rebalance-wait", "waited 36 s"),
        ("sidecar-unreachable-port", "advertised-listener", "17 connection attempts"),
        ("localhost-kafkajs", "advertised-listener", "the client's own host"),
        ("sidecar-unreachable", "advertised-listener", "17 connection attempts"),
        ("mesh-broken", "tls", "internal_error"),
        ("join-cut", "rebalance-wait", "waited 29 s"),
        ("sidecar-refused", "produce-failures", " 1 of "),
        ("connect-timeout-kafkajs", "no-progress", "closed by the client. The server accepted"),
        ("scram-nonce-kcat", "auth-failures", "upgrade librdkafka to 2.6.1"),
    ] {
        let (status, report) = check(name);
        assert!(report.starts_with(&format!("warning [{kind}]")), "{name}: {report}");
        assert_eq!((status, report.matches("warning [").count()), (1, 1), "{name}: {report}");
        assert!(report.contains(fact), "{name}: {report}");
        // Only there may a key log still show requests.
        assert_eq!(report.contains("no Kafka"), name.contains("black-hole"), "{name}: {report}");
    }
}

#[test]
fn recordings_without_a_failed_packet_have_no_warning() {
    for (name, note) in [
        ("unresolvable-kafkajs", Some("25 times")),
        ("two-probes-kafkajs", Some("An idle client")),
        ("short-tls-clients", None),
        ("short-sasl-clients", None),
        ("impatient-tls-clients", None),
        ("idle-tls-closed", None),
        ("consumer-jobs", None),
        ("draining-job-franz-go", None),
        ("certificate-monitor-nagios", None),
        ("certificate-monitor-openssl", None),
        ("https-post-to-connect", Some("Only its port or name")),
    ] {
        let (_, report) = check(name);
        assert!(!report.contains("warning"), "{name}: {report}");
        assert_eq!(report.contains("[no-progress]"), note.is_some(), "{name}: {report}");
        assert!(note.is_none_or(|note| report.contains(note)), "{name}: {report}");
    }
}

#[test]
fn recordings_get_the_facts_that_they_show_and_no_others() {
    for (name, fact, is_shown) in [
        ("tls-idle-dropped-librdkafka", "idle timeout", true),
        ("tls-black-hole-librdkafka", "idle timeout", false),
        ("topic-ends-in-blank-java", "\"orders-20022 \"", true),
        ("connect-timeout-kafkajs", "certificate", false),
        ("headers-only", "[snap-cut]", true),
        ("headers-only", "[slow-broker]", false),
        ("headers-only", "[long-wait]", false),
    ] {
        let (_, report) = check(name);
        assert_eq!(report.contains(fact), is_shown, "{name}: {report}");
    }
}

#[test]
fn a_job_that_receives_records_or_closes_its_session_has_not_timed_out() {
    let records = json!([{"records": [{}]}]);
    let found = json!({"Responses": [{"Topic": "orders", "Partitions": [{"Records": records}]}]});
    for (request, response, is_job) in [
        (json!({"Topics": [{"Topic": "orders", "Partitions": [{}]}]}), found, true),
        (json!({"SessionId": 7, "SessionEpoch": -1}), json!({}), true),
        (json!({"SessionId": 0, "SessionEpoch": -1}), json!({}), false),
        (json!({"SessionId": 7, "SessionEpoch": 0}), json!({}), false),
    ] {
        let mut net = Network::new();
        for _ in 0..5 {
            let mut socket = net.bootstrap(1, 9092);
            net.call(&mut socket, ("Fetch", 12), &request, &response);
            let [fetch, _] = net.encode(("Fetch", 12), &json!({"MaxWaitMs": 10_000}), &json!({}));
            net.packet(&mut socket, CLIENT, ".", &fetch);
            net.packet(&mut socket, SERVER, ".", &[]);
            net.wait(3_000);
            net.close(&mut socket, CLIENT);
            net.wait(100);
        }
        assert_eq!(net.findings().is_empty(), is_job, "{request}");
    }
}

#[test]
fn a_tls_error_after_the_client_has_left_the_proxy_is_no_failure() {
    let run = kafscope(&["check", "tests/data/network/proxy-short-clients.pcapng.zst"], "");
    assert_eq!(run.status, 0, "{}", run.stdout);
}

#[test]
fn a_healthy_mesh_is_quiet() {
    for name in ["mesh-client", "mesh-broker", "sidecar-port-9092"] {
        let (status, report) = check(name);
        assert_eq!(status, 0, "{name}: {report}");
        assert_eq!(
            report.contains("capture its port too"),
            name.starts_with("sidecar"),
            "{report}"
        );
    }
}
