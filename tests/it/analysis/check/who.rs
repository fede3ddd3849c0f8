//! A finding names the hosts at fault, and equal findings about one client id are one.

use std::collections::BTreeSet;

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    network_scene::{CLIENT, METADATA, Network, metadata},
    program::kafscope,
    random::Random,
    recording::{Recording, incidents},
};

/// The text of the first `who:` line, if the report has one.
fn who(capture: &[u8]) -> Option<String> {
    let report = kafscope(&["check", "-"], capture).stdout;
    report.lines().find_map(|line| Some(line.strip_prefix("  who:")?.trim().to_owned()))
}

/// Each of `hosts` opens 20 connections for one lookup. Host 99 has the same id, and keeps its own.
fn churn(hosts: &[u8], response: &Json, topic: impl Fn(u8) -> &'static str) -> Network {
    let mut net = Network::new();
    let mut steady = net.connect_from(99, 1, 9092);
    for _ in 0..20 {
        net.exchange(&mut steady, ("ApiVersions", 0), &json!({}));
        for &host in hosts {
            let mut socket = net.connect_from(host, 1, 9092);
            let mut response = response.clone();
            response["Topics"][0]["Name"] = topic(host).into();
            net.exchange(&mut socket, METADATA, &response);
            net.wait(10);
            net.close(&mut socket, CLIENT);
        }
        net.wait(900);
    }
    net
}

#[test]
fn equal_findings_have_all_their_hosts_and_no_other() {
    let mut random = Random(11);
    for _ in 0..5 {
        let hosts =
            BTreeSet::from_iter((0..2 + random.below(6)).map(|_| 1 + random.below(90) as u8));
        let hosts = Vec::from_iter(hosts);
        let finding = churn(&hosts, &metadata(&[1], 1), |_| "orders").only("connection-churn");
        let named =
            finding["hosts"].as_array().unwrap().iter().map(|it| it.as_str().unwrap().to_owned());
        let expected = hosts.iter().map(|host| format!("10.0.0.{host}"));
        assert_eq!(BTreeSet::from_iter(named), BTreeSet::from_iter(expected));
        assert_eq!(finding["figures"]["connections"], 20 * hosts.len());
        assert_eq!(finding["figures"].get("metadata_bytes"), None);
    }
}

#[test]
fn the_line_has_three_hosts_and_counts_the_others() {
    let net = churn(&[1, 2, 3, 4, 5], &metadata(&[1], 1), |_| "orders");
    assert_eq!(who(&net.file).unwrap(), "app at 10.0.0.1, 10.0.0.2, 10.0.0.3 and 2 more");
    let page = kafscope(&["export", "--format", "html", "-"], &net.file).stdout;
    assert!(page.contains("app at 10.0.0.1, 10.0.0.2, 10.0.0.3"));
}

#[test]
fn applications_that_only_share_a_default_id_stay_apart() {
    let net =
        churn(&[1, 2, 3], &metadata(&[1], 1), |host| if host == 3 { "audit" } else { "orders" });
    let hosts = Vec::from_iter(net.findings().iter().map(|finding| finding["hosts"].to_string()));
    let expected = [r#"["10.0.0.1","10.0.0.2"]"#, r#"["10.0.0.3"]"#].map(str::to_owned);
    assert_eq!(BTreeSet::from_iter(hosts), expected.into());
}

#[test]
fn churn_says_what_much_metadata_costs() {
    let mut response = metadata(&[1], 1);
    let partitions = json!([{"LeaderId": 1}]);
    let unused =
        (0..500).map(|n| json!({"Name": format!("prod.unused.{n:024}"), "Partitions": partitions}));
    response["Topics"].as_array_mut().unwrap().extend(unused);
    let mut net = churn(&[1, 2], &response, |_| "orders");
    let finding = net.only("connection-churn");
    let [_, frame] = net.frames(METADATA, &response);
    assert_eq!(finding["figures"]["metadata_bytes"], 40 * frame.len());
    let message = finding["message"].as_str().unwrap();
    assert!(message.contains("have 1.4 MB, 99% of the capture's traffic"), "{message}");
}

#[test]
fn a_rebalance_loop_names_the_member_that_keeps_leaving() {
    let recording = Recording::read("librdkafka-3.9.2-rebalance-loop.pcap.zst")
        .with_client_at("billing-a-3", [10, 9, 0, 1])
        .with_client_at("billing-b-3", [10, 9, 0, 2]);
    assert_eq!(who(&recording.to_pcap()).unwrap(), "billing-b-3 at 10.9.0.2");
}

#[test]
fn lag_names_the_consumer_and_not_the_producer() {
    let recording = Recording::read("librdkafka-3.9.2-consumer-lag.pcap.zst")
        .with_client_at("checkout-7", [10, 9, 0, 1])
        .with_client_at("billing-7", [10, 9, 0, 2]);
    assert_eq!(who(&recording.to_pcap()).unwrap(), "billing-7 at 10.9.0.2");
}

#[test]
fn a_shared_quota_names_the_largest_sender_first_or_alone() {
    assert_eq!(who_shares_quota(300), "app at 10.0.0.2, 10.0.0.3, 10.0.0.1");
    assert_eq!(who_shares_quota(5_000), "app at 10.0.0.2");
}

#[test]
fn the_size_of_throttled_fetches_names_no_culprit() {
    let mut traffic = Traffic::new();
    for _ in 0..20 {
        for (host, n_partitions) in [(1, 1), (2, 40)] {
            let partitions = Vec::from_iter((0..n_partitions).map(|it| json!({"Partition": it})));
            let request = json!({"Topics": [{"Topic": "orders", "Partitions": partitions}]});
            traffic.exchange(host, "app", ("Fetch", 11), &request, &json!({"ThrottleTimeMs": 900}));
        }
        traffic.wait(1_000_000);
    }
    assert_eq!(who(&traffic.file()).unwrap(), "app at 10.0.0.2, 10.0.0.1");
}

fn who_shares_quota(largest: usize) -> String {
    let mut traffic = Traffic::new();
    for _ in 0..20 {
        for (host, len) in [(1, 10), (2, largest), (3, 100)] {
            let records = json!([{"records": [{"value": "61".repeat(len)}]}]);
            let topics = json!([{"Name": "orders", "PartitionData": [{"Records": records}]}]);
            let responses = json!([{"Name": "orders", "PartitionResponses": [{}]}]);
            let response = json!({"Responses": responses, "ThrottleTimeMs": 900});
            traffic.exchange(
                host,
                "app",
                ("Produce", 9),
                &json!({"Acks": 1, "TopicData": topics}),
                &response,
            );
        }
        traffic.wait(1_000_000);
    }
    who(&traffic.file()).unwrap()
}

#[test]
fn the_only_client_host_is_named_only_in_json() {
    // As on loopback, or behind NAT.
    let recording = Recording::read("librdkafka-3.9.2-rebalance-loop.pcap.zst");
    let behind_nat = ["billing-a-3", "billing-b-3"]
        .iter()
        .fold(recording.clone(), |it, id| it.with_client_at(id, [10, 9, 0, 1]));
    assert_eq!(who(&recording.to_pcap()), None);
    assert_eq!(who(&behind_nat.to_pcap()), None);
    assert_eq!(incidents(&["-"], behind_nat.to_pcap())[0]["hosts"], json!(["10.9.0.1"]));
}
