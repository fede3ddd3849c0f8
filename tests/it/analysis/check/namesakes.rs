//! Findings about one client id merge only if one fix serves them all, and after the filter.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    network_scene::{CLIENT, Network, SERVER},
    program::kafscope,
    random::Random,
    recording::incidents,
    sweep::property,
};

const SECOND: u64 = 1_000_000;

/// The client on `host` receives `n_records` from `offset` of a partition whose log ends at `end`.
fn fetch(traffic: &mut Traffic, host: u8, partition: i32, [offset, n_records, end]: [usize; 3]) {
    let request = json!({"ReplicaId": -1, "MaxWaitMs": 500, "MinBytes": 1, "Topics": [
        {"Topic": "orders", "Partitions": [{"Partition": partition, "FetchOffset": offset}]}]});
    let batch = json!({"base_offset": offset, "records": vec![json!({}); n_records]});
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [{"Records": [batch],
        "PartitionIndex": partition, "HighWatermark": end, "LastStableOffset": end}]}]});
    traffic.exchange(host, "sarama", ("Fetch", 4), &request, &response);
}

/// Of 50 records per second, each host reads its share in every `step`-th second.
fn lagging(consumers: &[(u8, usize)]) -> Traffic {
    let mut traffic = Traffic::new();
    for second in 0..60 {
        for &(host, step) in consumers.iter().filter(|(_, step)| second % step == 0) {
            fetch(&mut traffic, host, 0, [second / step * 30, 30, 50 + 50 * second]);
        }
        traffic.wait(SECOND);
    }
    traffic
}

fn the_host_that_is_furthest_behind_leads_and_a_filter_gives_each_its_own_figures(n_rounds: usize) {
    let mut random = Random(6);
    for _ in 0..n_rounds {
        let mut hosts = vec![1, 2, 3];
        let consumers = [1, 2, 4].map(|step| (hosts.swap_remove(random.below(hosts.len())), step));
        let capture = lagging(&consumers).file();
        let own = consumers.map(|(host, _)| {
            let address = format!("10.0.0.{host}");
            let found = incidents(&["-", "--filter", &address], &capture);
            assert_eq!((found.len(), &found[0]["hosts"]), (1, &json!([address])));
            found[0].clone()
        });
        assert!(own.is_sorted_by_key(|it| it["figures"]["peak_lag"].as_i64()), "{own:#?}");
        let all = incidents(&["-"], &capture);
        assert_eq!((all.len(), &all[0]["figures"]), (1, &own[2]["figures"]));
        assert_eq!(
            all[0]["hosts"],
            Json::from_iter(own.iter().rev().map(|it| it["hosts"][0].clone()))
        );
    }
}

property!(the_host_that_is_furthest_behind_leads_and_a_filter_gives_each_its_own_figures, quick: 1, slow: 2);

#[test]
fn consumers_of_different_groups_stay_apart_although_their_fetches_name_none() {
    for (other_group, n_findings) in [("billing", 1), ("search", 2)] {
        let mut traffic = Traffic::new();
        for (host, group) in [(1, "billing"), (2, other_group)] {
            let request = json!({"GroupId": group, "MemberId": host.to_string()});
            traffic.exchange(host, "sarama", ("Heartbeat", 4), &request, &json!({}));
        }
        for _ in 0..600 {
            for host in [1, 2] {
                let request = json!({"ReplicaId": -1, "MaxWaitMs": 0});
                traffic.exchange(host, "sarama", ("Fetch", 4), &request, &json!({}));
            }
            traffic.wait(SECOND / 100);
        }
        let found = incidents(&["-"], traffic.file());
        assert_eq!(
            Vec::from_iter(found.iter().map(|it| &it["kind"])),
            vec!["busy-polling"; n_findings]
        );
    }
}

#[test]
fn stuck_consumers_are_one_finding_only_at_the_same_record() {
    for (partition, offset, n_findings) in [(0, 4711, 1), (1, 4711, 2), (0, 9876, 2)] {
        let mut traffic = Traffic::new();
        for second in 0..30 {
            fetch(&mut traffic, 1, 0, [4711, 5, 10_000 + second]);
            fetch(&mut traffic, 2, partition, [offset, 5, 10_000 + second]);
            traffic.wait(SECOND);
        }
        let report = traffic.run(&["check"]).stdout;
        assert_eq!(report.matches("[stuck-consumer]").count(), n_findings, "{report}");
        assert!(report.contains("offset 4711 of orders-0"), "{report}");
        assert!(report.contains(&format!("offset {offset} of orders-{partition}")), "{report}");
    }
}

/// The client on `host` gives up a request four times, each after 1 s.
fn give_up(net: &mut Network, host: u8, api: (&str, i16), group: &str) {
    for _ in 0..4 {
        let mut socket = net.connect_from(host, 1, 9092);
        net.exchange(&mut socket, ("ApiVersions", 0), &json!({}));
        let [request, _] = net.encode(api, &json!({"GroupId": group}), &json!({}));
        net.packet(&mut socket, CLIENT, ".", &request);
        net.packet(&mut socket, SERVER, ".", &[]);
        net.wait(1_000);
        net.close(&mut socket, CLIENT);
        net.wait(300);
    }
}

const OFFSET_FETCH: (&str, i16) = ("OffsetFetch", 7);

#[test]
fn timeouts_are_one_finding_only_with_the_same_api_and_group() {
    for (api, group, n_findings) in [
        (OFFSET_FETCH, "billing", 1),
        (OFFSET_FETCH, "search", 2),
        (("LeaveGroup", 1), "billing", 2),
    ] {
        let mut net = Network::new();
        give_up(&mut net, 1, OFFSET_FETCH, "billing");
        give_up(&mut net, 2, api, group);
        let findings = net.findings();
        assert_eq!(findings.len(), n_findings, "{findings:#?}");
        let operation = format!("{} for group {group} was given up", api.0);
        assert!(findings.iter().any(|it| it["message"].as_str().unwrap().contains(&operation)));
    }
}

#[test]
fn the_time_between_the_failures_of_two_hosts_is_quiet() {
    let mut net = Network::new();
    give_up(&mut net, 1, OFFSET_FETCH, "billing");
    let mut steady = net.connect_from(99, 1, 9092);
    for _ in 0..60 {
        net.wait(10_000);
        net.exchange(&mut steady, ("ApiVersions", 0), &json!({}));
    }
    give_up(&mut net, 2, OFFSET_FETCH, "billing");
    net.only("no-progress");
    for (since, until, status) in
        [("12:00", "12:03", 1), ("12:03", "12:07", 0), ("12:07", "12:11", 1)]
    {
        let run = kafscope(&["check", "-", "--since", since, "--until", until], &net.file);
        assert_eq!(run.status, status, "{since}: {}", run.stdout);
    }
}

#[test]
fn merged_findings_keep_their_separate_periods() {
    let mut traffic = Traffic::new();
    for host in [1, 2] {
        for second in 0..30 {
            fetch(&mut traffic, host, 0, [4711, 5, 10_000 + second]);
            traffic.wait(SECOND);
        }
        traffic.wait(300 * SECOND);
    }
    let found = incidents(&["-"], traffic.file());
    assert_eq!((found.len(), found[0]["periods"].as_array().unwrap().len()), (1, 2));
}
