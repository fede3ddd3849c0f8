//! What failed when a broker served nobody, and who merely suffered from it.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, cluster, metadata},
    program::kafscope,
    random::Random,
    sweep::property,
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
#[ignore = "slow"]
fn a_recorded_fault_is_one_warning_about_what_failed() {
    for (name, kind, subject, advice) in [
        ("split-broker", "broker-unavailable", "broker 1 ", "connections to the controllers"),
        ("isolated-broker", "broker-unavailable", "broker 1 ", "its host does not answer"),
        ("isolated-leader", "broker-unavailable", "broker 1 ", "its host does not answer"),
        ("lost-replies", "network-stall", "broker 2 ", "may also have been down"),
        ("reset-client", "network-stall", "from 10.1.0.12 ", "firewall"),
        ("blocked-client", "network-stall", "from 10.1.0.1", "firewall"),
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

/// Broker 1 serves nobody for `seconds`, while brokers 2 and 3 go on. If its host `Ignores` the client,
/// that may also try to connect again.
fn failure(host: Host, listing: Listing, seconds: usize, reconnects: bool) -> Network {
    let (mut net, sockets) = cluster(3);
    let [mut failing, mut other, _] = sockets[..] else { panic!() };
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
            Listing::Dropped if second > 8 => metadata(&[2, 3], 2),
            _ => metadata(&[1, 2, 3], 1),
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

fn the_verdict_follows_from_the_reaction_of_the_host_and_the_listing(n_rounds: usize) {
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
    for (host, listing, kind, advice) in table.repeat(n_rounds) {
        let seconds = 13 + random.below(20);
        let found = failure(host, listing, seconds, false).only(kind);
        assert!(says(&found, "advice", advice), "{host:?} {listing:?} {seconds} s: {found:#}");
        assert_eq!(says(&found, "advice", "may also"), (host, listing) == (Ignores, Unknown));
    }
}

property!(the_verdict_follows_from_the_reaction_of_the_host_and_the_listing, quick: 1, slow: 3);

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

fn a_listing_counts_only_while_most_brokers_work(n_rounds: usize) {
    let mut random = Random(11);
    for _ in 0..n_rounds {
        let n_brokers = 2 + random.below(5);
        let n_failed = 1 + random.below(n_brokers - 1);
        let (mut net, mut sockets) = cluster(n_brokers);
        let (failed, working) = sockets.split_at_mut(n_failed);
        failed.iter_mut().for_each(|socket| net.close(socket, SERVER));
        for _ in 0..14 + random.below(10) {
            (1..=n_failed).for_each(|broker| net.refuse(broker as u8, 9092, 1));
            net.wait(900);
            let all = Vec::from_iter(1..=n_brokers as i32);
            net.exchange(&mut working[0], METADATA, &metadata(&all, 1));
        }
        let mut outages = net.findings();
        outages.retain(|it| it["kind"] == "broker-unavailable");
        assert!(!outages.is_empty(), "{n_failed} of {n_brokers}");
        for outage in outages {
            let is_kept = says(&outage, "advice", "probably kept running");
            assert_eq!(is_kept, n_failed * 2 < n_brokers, "{n_failed} of {n_brokers}: {outage:#}");
        }
    }
}

property!(a_listing_counts_only_while_most_brokers_work, quick: 2, slow: 24);

#[test]
fn brokers_that_were_killed_with_their_quorum_have_not_kept_running() {
    let report = kafscope(&["check", "tests/data/faults/quorum-lost.pcap.zst"], "").stdout;
    assert!(report.contains("its process ended") && !report.contains("kept running"), "{report}");
}

fn a_blocked_host_makes_no_broker_unavailable(n_rounds: usize) {
    let mut random = Random(13);
    for _ in 0..n_rounds {
        let (mut net, mut sockets) = cluster(1);
        let mut served = net.connect_from(77, 1, 9092);
        let seconds = 6 + random.below(20);
        net.packet(&mut sockets[0], SERVER, "R.", &[]);
        // Connections from before the capture first appear among the refusals.
        let appearances = [(); 3].map(|()| random.below(seconds));
        for second in 0..seconds {
            net.refuse(1, 9092, 1 + random.below(3));
            if appearances.contains(&second) {
                let mut older = net.socket(1, 9092);
                let [request, _] = net.frames(METADATA, &json!({}));
                net.packet(&mut older, CLIENT, ".", &request);
                net.packet(&mut older, SERVER, "R", &[]);
            }
            net.wait(700);
            net.exchange(&mut served, METADATA, &metadata(&[1], 1));
        }
        let found = net.findings();
        assert!(found.iter().all(|it| it["kind"] != "broker-unavailable"), "{found:#?}");
        assert!(found.iter().any(|it| it["kind"] == "network-stall"), "{found:#?}");
    }
}

property!(a_blocked_host_makes_no_broker_unavailable, quick: 2, slow: 24);

#[test]
#[ignore = "slow"]
fn one_close_is_no_shutdown_while_other_connections_stay_open() {
    let mut random = Random(17);
    for _ in 0..16 {
        let (n_idle, closes_all) = (1 + random.below(5), random.below(2) == 0);
        let (mut net, mut sockets) = cluster(1);
        let mut idle = Vec::from_iter((0..n_idle).map(|_| net.bootstrap(1, 9092)));
        let redirect =
            json!({"Responses": [{"Name": "orders", "PartitionResponses": [{"ErrorCode": 6}]}]});
        net.call(&mut sockets[0], ("Produce", 8), &json!({"Acks": 1}), &redirect);
        net.wait(100 + random.below(3_000) as u64);
        net.close(&mut sockets[0], SERVER);
        if closes_all {
            idle.iter_mut().for_each(|socket| net.close(socket, SERVER));
        }
        net.wait(5_000);
        net.bootstrap(2, 9092);
        let endings = lines(&kafscope(&["stats", "--by", "endings", "--json", "-"], &net.file));
        let n_shut_down = endings.iter().filter(|it| it["reason"] == "shutdown").count();
        assert_eq!(n_shut_down, if closes_all { 1 + n_idle } else { 0 });
    }
}

#[test]
fn a_frozen_broker_has_not_shut_down() {
    let report = kafscope(&["check", "tests/data/faults/false-shutdown.pcap.zst"], "").stdout;
    assert!(
        report.contains("broker 2 was unavailable") && !report.contains("shut down"),
        "{report}"
    );
}

#[test]
fn only_a_member_whose_connection_ended_has_stopped() {
    for (name, has_stopped) in [("killed-consumer", false), ("running-consumer", false)] {
        let report =
            kafscope(&["check", "--all", &format!("tests/data/faults/{name}.pcap.zst")], "");
        let words = ["stopped without leaving", "fell silent in the group"];
        let found = words.map(|words| report.stdout.contains(words));
        assert_eq!(found, [has_stopped, !has_stopped], "{}", report.stdout);
    }
}

#[test]
fn a_frozen_broker_with_two_ports_is_one_stall() {
    let found = warning("frozen-ports");
    assert!(
        says(&found, "subject", ":9091 and ") && says(&found, "advice", "so look for a pause"),
        "{found:#}"
    );
}
