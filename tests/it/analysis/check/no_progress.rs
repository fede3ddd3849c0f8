//! A client that got nothing done is reported whatever the cause, and healthy look-alikes are not.

use serde_json::json;

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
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

#[test]
fn any_mix_of_failures_is_reported_once_it_lasts_unless_the_client_is_answered() {
    let mut random = Random(4);
    for nth in 0..16 {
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

#[test]
fn lookups_with_a_backoff_are_reported_and_a_monitor_is_not() {
    for (n_lookups, backs_off) in [(10, true), (9, true), (30, false)] {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        for nth in 0..n_lookups {
            look_up(&mut net, &mut socket, "kafka");
            net.wait(if backs_off { 200 << (nth % 5) } else { 1_000 });
        }
        match n_lookups {
            10 => assert_eq!(net.only("no-progress")["figures"]["lookups"], 10),
            _ => net.assert_healthy(),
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
fn recordings_lead_with_their_cause_or_else_the_outcome() {
    for (name, kind, fact) in [
        ("bootstrap-dropped", "no-progress", "2 timed out"),
        ("unresolvable-kafkajs", "no-progress", "25 times"),
        ("localhost-kafkajs", "advertised-listener", "the client's own host"),
        ("sidecar-unreachable", "advertised-listener", "17 connection attempts"),
        ("mesh-broken", "tls", "internal_error"),
        ("join-cut", "rebalance-wait", "waited 29 s"),
        ("sidecar-refused", "produce-failures", " 1 of "),
    ] {
        let (status, report) = check(name);
        assert!(report.starts_with(&format!("warning [{kind}]")), "{name}: {report}");
        assert_eq!((status, report.matches("warning [").count()), (1, 1), "{name}: {report}");
        assert!(report.contains(fact) && !report.contains("no Kafka"), "{name}: {report}");
    }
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
