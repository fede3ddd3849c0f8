//! An effect follows its cause: nothing that comes after a FIN explains that FIN.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, metadata, tls_record, tls_session},
    program::kafscope,
    random::Random,
};

/// The reasons that blame nothing which either end sent.
const WITHOUT_CAUSE: [&str; 3] = ["idle", "stale", "unserved"];

/// The packets of a healthy connection, which is encrypted or not.
fn script(net: &mut Network, is_tls: bool) -> Vec<(usize, Vec<u8>)> {
    if is_tls {
        return tls_session(3);
    }
    let offered = json!({"ApiKeys": [{"ApiKey": 3, "MinVersion": 0, "MaxVersion": 9}]});
    let mut packets = Vec::new();
    for (api, response) in [(("ApiVersions", 2), offered), (METADATA, metadata(&[1], 1))] {
        let [request, response] = net.frames(api, &response);
        packets.extend([(CLIENT, request), (SERVER, response)]);
    }
    packets
}

/// Data that would explain a close if it came first.
fn suspect(net: &mut Network, is_tls: bool, kind: usize) -> Vec<u8> {
    if is_tls {
        return tls_record([19, 35, 59, 1_197][kind]);
    }
    let api = [("Produce", 9), ("Produce", 2), ("Metadata", 12), METADATA][kind];
    let [request, _] = net.frames(api, &json!({}));
    request
}

/// Connections that one end closes at a random point, each to a server of its own. With
/// `has_late_data`, the other end goes on sending.
fn closes(seed: u64, has_late_data: bool) -> Network {
    let (mut random, mut net) = (Random(seed), Network::new());
    for broker in 1..=200 {
        let is_tls = random.below(2) == 0;
        let closer = if is_tls { random.below(2) } else { SERVER };
        let mut packets = script(&mut net, is_tls);
        let late = packets.split_off(1 + random.below(packets.len()));
        let mut late = Vec::from_iter(late.into_iter().filter(|(from, _)| *from != closer));
        if random.below(2) == 0 {
            late = vec![(1 - closer, suspect(&mut net, is_tls, random.below(4)))];
        }
        let mut socket = net.connect(broker, 9093);
        for (from, payload) in packets {
            net.wait(2);
            net.packet(&mut socket, from, ".", &payload);
        }
        net.wait([1, 400, 8_000][random.below(3)]);
        net.packet(&mut socket, closer, "F.", &[]);
        net.wait([1, 300, 3_000][random.below(3)]);
        for (from, payload) in late.iter().filter(|_| has_late_data) {
            net.packet(&mut socket, *from, ".", payload);
        }
        net.packet(&mut socket, 1 - closer, "F.", &[]);
    }
    net
}

fn endings(net: &Network) -> Vec<Json> {
    let args = ["stats", "--by", "endings", "--all", "--json", "-"];
    let mut endings = lines(&kafscope(&args, &net.file));
    endings.sort_by_key(|ending| ending["connection"].as_u64());
    endings
}

#[test]
fn no_packet_after_a_fin_is_given_as_its_cause() {
    for seed in 1..=3 {
        let (with, without) = (endings(&closes(seed, true)), endings(&closes(seed, false)));
        assert_eq!([with.len(), without.len()], [200; 2]);
        let has_cause = |ending: &&Json| {
            ending["reason"].as_str().is_some_and(|reason| !WITHOUT_CAUSE.contains(&reason))
        };
        assert!(without.iter().any(|ending| has_cause(&ending)));
        for (ending, other) in with.iter().zip(&without) {
            let is_login =
                ending["message"].as_str().is_some_and(|it| it.contains("TLS handshake"));
            if has_cause(&ending) || is_login {
                assert_eq!(ending["message"], other["message"], "seed {seed}: {ending}");
            }
        }
    }
}

#[test]
fn a_close_after_a_login_counts_even_if_the_client_writes_again() {
    for (pause_ms, is_failure) in [(100, true), (8_000, false)] {
        let mut net = Network::new();
        for _ in 0..7 {
            let mut socket = net.connect(1, 9093);
            for (from, payload) in tls_session(3) {
                net.packet(&mut socket, from, ".", &payload);
            }
            net.wait(pause_ms);
            net.packet(&mut socket, SERVER, "F.", &[]);
            net.wait(1_500);
            net.packet(&mut socket, CLIENT, ".", &tls_record(59));
        }
        assert_eq!(net.findings().len(), usize::from(is_failure), "{pause_ms} ms");
    }
}
