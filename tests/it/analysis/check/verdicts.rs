//! What failed when a broker served nobody, and who merely suffered from it.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, cluster, metadata},
    program::kafscope,
    random::Random,
};

/// The only warning of a recorded fault.
#[track_caller]
fn warning(name: &str) -> Json {
    let path = format!("tests/data/faults/{name}.pcap.zst");
    let mut findings = lines(&kafscope(&["check", "--json", &path], ""));
    findings.retain(|it| it["severity"].as_str().is_some_and(|severity| severity != "note"));
    assert_eq!(findings.len(), 1, "{name}: {findings:#?}");
    findings.remove(0)
}

fn says(finding: &Json, member: &str, words: &str) -> bool {
    finding[member].as_str().unwrap().contains(words)
}

fn symptom<'j>(finding: &'j Json, kind: &str) -> Option<&'j Json> {
    finding["symptoms"].as_array()?.iter().find(|it| it["kind"] == kind)
}

#[test]
fn a_recorded_fault_is_one_warning_about_what_failed() {
    for (name, kind, subject, advice) in [
        ("split-broker", "broker-unavailable", "broker 1 ", "connections to the controllers"),
        ("isolated-broker", "broker-unavailable", "broker 1 ", "its host does not answer"),
        ("isolated-leader", "broker-unavailable", "broker 1 ", "its host does not answer"),
        ("lost-replies", "network-stall", "broker 2 ", "may also have been down"),
        ("reset-client", "network-stall", "from 10.1.0.12 ", "firewall"),
        ("frozen-broker", "slow-broker", "broker 3 ", "garbage collection"),
        ("killed-consumer", "rebalance-wait", "payments-8-readers", "close the consumer"),
        ("killed-member", "rebalance-wait", "payments-32-readers", "close the consumer"),
        ("deleted-topic", "unknown-topic", "orders-30", "deleted"),
    ] {
        let found = warning(name);
        assert_eq!(found["kind"], kind, "{name}");
        assert!(says(&found, "subject", subject) && says(&found, "advice", advice), "{found:#}");
        assert!(symptom(&found, "session-timeout").is_none(), "{found:#}");
        assert_eq!(symptom(&found, "poll-timeout").is_some(), name == "deleted-topic");
    }
}

#[test]
fn a_batch_between_acknowledged_sequence_numbers_is_not_dropped() {
    let report = kafscope(&["check", "tests/data/faults/isolated-broker.pcap.zst"], "").stdout;
    assert!(report.contains("broker 1 was unavailable"), "{report}");
    assert!(!report.contains("not sent again"), "{report}");
}

#[test]
fn a_truncation_counts_its_acknowledged_records() {
    let outage = warning("isolated-leader");
    let lost = symptom(&outage, "lost-records").unwrap();
    let figures = ["records", "from_offset", "to_offset"].map(|name| lost["figures"][name].clone());
    assert_eq!(figures, [10, 54, 36]);
    assert!(says(lost, "message", "at least 10 records"), "{lost:#}");
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Host {
    Acknowledges,
    Ignores,
    Refuses,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Listing {
    Unknown,
    Kept,
    Dropped,
}

/// Sends the last request of `socket` again.
fn retransmit(net: &mut Network, socket: &mut Socket, request: &[u8]) {
    socket.next[CLIENT] -= request.len() as u32;
    net.packet(socket, CLIENT, ".", request);
}

/// Broker 1 serves nobody for `seconds`, while broker 2 goes on. If its host `Ignores` the client, that
/// may also try to connect again.
fn failure(host: Host, listing: Listing, seconds: usize, reconnects: bool) -> Network {
    let (mut net, sockets) = cluster(2);
    let [mut failing, mut other] = sockets[..] else { panic!() };
    let write = json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [{}]}]});
    let written = json!({"Responses": [{"Name": "orders", "PartitionResponses": [{}]}]});
    net.call(&mut failing, ("Produce", 8), &write, &written);
    net.wait(500);
    let [request, response] = net.frames(("ApiVersions", 0), &json!({}));
    net.packet(&mut failing, CLIENT, ".", &request);
    net.wait(1);
    match host {
        Host::Acknowledges => net.packet(&mut failing, SERVER, ".", &[]),
        Host::Ignores => {}
        Host::Refuses => net.packet(&mut failing, SERVER, "R.", &[]),
    }
    for second in 1..=seconds {
        net.wait(900);
        match host {
            Host::Acknowledges => net.wait(100),
            Host::Refuses => net.refuse(1, 9092, 1),
            Host::Ignores => {
                net.wait(100);
                retransmit(&mut net, &mut failing, &request);
            }
        }
        if host == Host::Ignores && reconnects && second < seconds {
            let attempt = net.socket(1, 9092);
            for _ in 0..2 {
                net.packet(&mut { attempt }, CLIENT, "S", &[]);
                net.wait(1_000);
            }
        }
        let view = match listing {
            Listing::Unknown => continue,
            Listing::Dropped if second > 8 => metadata(&[2], 2),
            _ => metadata(&[1, 2], 1),
        };
        net.exchange(&mut other, METADATA, &view);
    }
    if host == Host::Refuses || reconnects {
        failing = net.connect(1, 9092);
        net.exchange(&mut failing, ("ApiVersions", 0), &json!({}));
    } else {
        net.packet(&mut failing, SERVER, ".", &response);
    }
    net
}

#[test]
fn the_verdict_follows_from_the_reaction_of_the_host_and_the_listing() {
    use {Host::*, Listing::*};
    let table = [
        (Acknowledges, Unknown, "slow-broker", "garbage collection"),
        (Acknowledges, Kept, "slow-broker", "garbage collection"),
        (Acknowledges, Dropped, "broker-unavailable", "garbage collection"),
        (Ignores, Unknown, "network-stall", "may also have been down"),
        (Ignores, Kept, "network-stall", "find the hop"),
        (Ignores, Dropped, "broker-unavailable", "the cluster lost it too"),
        (Refuses, Unknown, "broker-unavailable", "unless a firewall"),
        (Refuses, Kept, "broker-unavailable", "probably kept running"),
        (Refuses, Dropped, "broker-unavailable", "its partitions, so look in its log"),
    ];
    let mut random = Random(7);
    for (host, listing, kind, advice) in table.repeat(3) {
        let seconds = 13 + random.below(20);
        let found = failure(host, listing, seconds, false).only(kind);
        assert!(says(&found, "advice", advice), "{host:?} {listing:?} {seconds} s: {found:#}");
        assert_eq!(says(&found, "advice", "may also"), (host, listing) == (Ignores, Unknown));
    }
}

#[test]
fn a_brief_loss_does_not_explain_a_long_stall() {
    let (mut net, mut sockets) = cluster(1);
    let mut lossy = net.bootstrap(1, 9092);
    let held = net.ask(&mut sockets[0], ("ApiVersions", 0), &json!({}));
    net.packet(&mut sockets[0], SERVER, ".", &[]);
    let [request, response] = net.frames(("ApiVersions", 0), &json!({}));
    net.packet(&mut lossy, CLIENT, ".", &request);
    for millis in [200, 400, 800] {
        net.wait(millis);
        retransmit(&mut net, &mut lossy, &request);
    }
    net.packet(&mut lossy, SERVER, ".", &[]);
    net.wait(18_000);
    net.packet(&mut sockets[0], SERVER, ".", &held);
    net.packet(&mut lossy, SERVER, ".", &response);
    net.only("slow-broker");
}

#[test]
fn attempts_that_time_out_blame_the_path_while_the_broker_is_listed() {
    let found = failure(Host::Ignores, Listing::Kept, 12, true).only("network-stall");
    assert!(says(&found, "message", "that the cluster still listed"), "{found:#}");
    let found = failure(Host::Ignores, Listing::Unknown, 12, true).only("broker-unavailable");
    assert!(says(&found, "advice", "that host and the network path"), "{found:#}");
}

#[test]
fn a_listing_before_the_cluster_could_drop_the_broker_settles_nothing() {
    let found = failure(Host::Refuses, Listing::Kept, 9, false).only("broker-unavailable");
    assert!(says(&found, "advice", "unless a firewall"), "{found:#}");
}
