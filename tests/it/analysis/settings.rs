//! `stats --by settings`: how each client is configured.

use std::{collections::BTreeMap, fs};

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    program::kafscope,
    random::Random,
    tui_tree::Tui,
};

const ROUNDS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/settings");

fn rows(traffic: &Traffic) -> Vec<Json> {
    let mut rows = traffic.json(&["stats", "--by", "settings"]);
    rows.retain(|row| row["type"] == "settings");
    rows
}

fn produce(traffic: &mut Traffic, host: u8, acks: i16, timeout_ms: i64) {
    let request = json!({"Acks": acks, "TimeoutMs": timeout_ms});
    traffic.exchange(host, "app", ("Produce", 9), &request, &json!({}));
}

fn fetch(traffic: &mut Traffic, host: u8, max_bytes: i64) {
    let request = json!({"MaxWaitMs": 500, "MinBytes": 1, "MaxBytes": max_bytes, "ReplicaId": -1});
    traffic.exchange(host, "app", ("Fetch", 12), &request, &json!({}));
}

#[test]
fn stated_settings_equal_the_configs_of_real_clients() {
    let configs = fs::read(format!("{ROUNDS}/configs.json")).unwrap();
    let configs: BTreeMap<String, Vec<Json>> = serde_json::from_slice(&configs).unwrap();
    assert_eq!(configs.len(), 3);
    for (round, clients) in configs {
        let path = format!("{ROUNDS}/{round}.pcap.zst");
        let rows = lines(&kafscope(&["stats", &path, "--by", "settings", "--json"], ""));
        let mut n_compared = 0;
        for client in clients {
            let own = rows.iter().filter(|row| {
                row["client_id"] == client["client_id"]
                    && row["hosts"].as_array().is_some_and(|all| all.contains(&client["host"]))
            });
            for (name, stated) in own.flat_map(|row| row["settings"].as_object().unwrap()) {
                let Some(configured) = client["config"][name].as_str() else { continue };
                // Each static member of a row has its own instance id.
                let ids = stated.as_array().filter(|ids| ids.contains(&json!(configured)));
                if name != "group.instance.id" || ids.is_none() {
                    let stated = stated.as_str().map_or_else(|| stated.to_string(), str::to_owned);
                    assert_eq!(stated, configured, "{round}: {name} of {client}");
                }
                n_compared += 1;
            }
        }
        assert!(n_compared >= 8, "{round}: {n_compared}");
    }
}

#[test]
fn hosts_share_a_row_unless_a_setting_differs() {
    let mut random = Random(175);
    for _ in 0..12 {
        let (mut traffic, mut hosts) = (Traffic::new(), BTreeMap::<_, Vec<_>>::new());
        for host in 1..2 + random.below(8) as u8 {
            let (acks, name) = [(-1, "all"), (-1, "all"), (1, "1")][random.below(3)];
            // A timeout that a library derives from a deadline varies a little.
            produce(&mut traffic, host, acks, 9_995 + random.below(5) as i64);
            hosts.entry(name).or_default().push(format!("10.0.0.{host}"));
        }
        let rows = rows(&traffic);
        assert_eq!(rows.len(), hosts.len());
        for row in &rows {
            assert_eq!(row["hosts"], json!(hosts[row["settings"]["acks"].as_str().unwrap()]));
            assert_eq!(row["differs"], if hosts.len() > 1 { json!(["acks"]) } else { json!([]) });
        }
    }
}

#[test]
fn a_setting_that_only_one_host_shows_is_no_difference() {
    let mut traffic = Traffic::new();
    let join = json!({"ProtocolType": "consumer", "SessionTimeoutMs": 45_000});
    traffic.exchange(1, "app", ("JoinGroup", 5), &join, &json!({}));
    traffic.exchange(2, "app", ("Heartbeat", 2), &json!({}), &json!({}));
    let [row] = &rows(&traffic)[..] else { panic!("one row") };
    assert_eq!(row["hosts"], json!(["10.0.0.1", "10.0.0.2"]));
    assert_eq!(row["settings"]["session.timeout.ms"], 45_000);
    assert_eq!(row["differs"], json!([]));
}

#[test]
fn a_setting_that_the_capture_does_not_show_is_left_out() {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("Heartbeat", 2), &json!({}), &json!({}));
    produce(&mut traffic, 1, 1, 30_000);
    let settings = Vec::from_iter(rows(&traffic).into_iter().map(|row| row["settings"].clone()));
    let expected =
        [json!({"acks": "1", "request.timeout.ms": 30_000}), json!({"group.protocol": "classic"})];
    assert_eq!(settings, expected);
}

#[test]
fn a_limit_that_a_client_varies_is_a_range() {
    let mut traffic = Traffic::new();
    for (host, max_bytes) in [(1, 1_000_000), (1, 4_000_000), (2, 2_000_000)] {
        fetch(&mut traffic, host, max_bytes);
    }
    let [row] = &rows(&traffic)[..] else { panic!("one row") };
    assert_eq!(row["settings"]["fetch.max.bytes"], json!({"min": 1_000_000, "max": 4_000_000}));
    let text = traffic.run(&["stats", "--by", "settings"]).stdout;
    assert!(text.contains("fetch.max.bytes=1000000..4000000"), "{text}");
}

#[test]
fn a_follower_is_no_consumer() {
    let mut traffic = Traffic::new();
    let request = json!({"MaxWaitMs": 500, "MaxBytes": 1_000, "ReplicaId": 2});
    traffic.exchange(1, "broker-2-fetcher-0", ("Fetch", 12), &request, &json!({}));
    assert_eq!(rows(&traffic), [] as [Json; 0]);
}

#[test]
fn the_details_of_a_client_add_the_names_of_its_library() {
    let mut traffic = Traffic::new();
    let request = json!({"Acks": 1, "TimeoutMs": 10_000});
    traffic.exchange(1, "sarama", ("Produce", 7), &request, &json!({}));
    let own = "acks=1 (from Producer.RequiredAcks)";
    assert!(traffic.run(&["stats", "--by", "client"]).stdout.contains(own));
    assert!(!traffic.run(&["stats", "--by", "settings"]).stdout.contains("Producer."));
    Tui::open(&traffic, 120, 40).press("4 <tab>").line(own);
}

#[test]
fn the_table_marks_the_drift_at_80_columns() {
    let mut traffic = Traffic::new();
    (1..=3).for_each(|host| produce(&mut traffic, host, -1, 30_000));
    produce(&mut traffic, 4, 1, 30_000);
    let mut tui = Tui::open(&traffic, 80, 24);
    tui.press("4 <tab> <tab> <tab> <tab> <tab> <tab> <tab> <tab>");
    assert!(tui.line("10.0.0.4").contains(" *1 "), "{}", tui.text());
}

#[test]
fn a_snap_length_changes_no_stated_value() {
    let whole = zstd::decode_all(&fs::read("samples/cluster.pcap.zst").unwrap()[..]).unwrap();
    let stated = |capture: &[u8]| {
        let rows = lines(&kafscope(&["stats", "-", "--by", "settings", "--json"], capture));
        let rows = rows.iter().filter(|row| row["type"] == "settings");
        BTreeMap::from_iter(rows.flat_map(|row| {
            let key = |name| format!("{} {} {name}", row["client_id"], row["role"]);
            row["settings"].as_object().unwrap().iter().map(move |it| (key(it.0), it.1.clone()))
        }))
    };
    let truth = stated(&whole);
    for snap_length in [112, 128, 160, 200] {
        let (mut cut, mut rest) = (whole[..24].to_vec(), &whole[24..]);
        while let Some((header, later)) = rest.split_first_chunk::<16>() {
            let len = u32::from_le_bytes(header[8..12].try_into().unwrap());
            let kept = len.min(snap_length);
            cut.extend(
                [&header[..8], &kept.to_le_bytes(), &header[12..], &later[..kept as usize]]
                    .concat(),
            );
            rest = &later[len as usize..];
        }
        let found = stated(&cut);
        assert!(!found.is_empty());
        for (name, value) in found {
            assert!(
                truth.get(&name).is_none_or(|it| *it == value),
                "{snap_length} {name}: {value}"
            );
        }
    }
}

#[test]
fn a_value_that_another_setting_fills_says_so() {
    let mut traffic = Traffic::new();
    let join = json!({"ProtocolType": "consumer", "RebalanceTimeoutMs": 10_000});
    traffic.exchange(1, "app", ("JoinGroup", 5), &join, &json!({}));
    let text = traffic.run(&["stats", "--by", "settings"]).stdout;
    assert!(text.contains("max.poll.interval.ms=10000 (as sent)"), "{text}");
    assert_eq!(rows(&traffic)[0]["as_sent"], json!(["max.poll.interval.ms"]));
}

#[test]
fn a_writer_of_kafka_go_is_known_by_its_timeout() {
    for (client, timeout_ms, is_writer) in
        [("", 4_999, true), ("", 5_000, false), ("app", 4_999, false)]
    {
        let mut traffic = Traffic::new();
        let request = json!({"Acks": 1, "TimeoutMs": timeout_ms});
        traffic.exchange(1, client, ("Produce", 8), &request, &json!({}));
        let text = traffic.run(&["stats", "--by", "client"]).stdout;
        assert_eq!(text.contains("Writer.WriteTimeout"), is_writer, "{text}");
    }
}

#[test]
fn a_limit_that_librdkafka_has_doubled_is_no_difference() {
    for (client, limit, n_rows) in
        [("rdkafka", 4 << 20, 1), ("rdkafka", 3 << 20, 2), ("kgo", 4 << 20, 2)]
    {
        let mut traffic = Traffic::new();
        for (host, limit) in [(1, 1 << 20), (2, limit)] {
            let topics = json!([{"Topic": "orders", "Partitions": [{"PartitionMaxBytes": limit}]}]);
            let request =
                json!({"MaxWaitMs": 500, "MaxBytes": 9_000_000, "ReplicaId": -1, "Topics": topics});
            traffic.exchange(host, client, ("Fetch", 12), &request, &json!({}));
        }
        assert_eq!(rows(&traffic).len(), n_rows, "{client} {limit}");
    }
}

#[test]
fn hosts_that_differ_in_one_role_share_no_row() {
    let mut traffic = Traffic::new();
    let join = json!({"ProtocolType": "consumer", "SessionTimeoutMs": 45_000});
    traffic.exchange(1, "app", ("JoinGroup", 5), &join, &json!({}));
    traffic.exchange(2, "app", ("Heartbeat", 2), &json!({}), &json!({}));
    fetch(&mut traffic, 1, 1_000_000);
    fetch(&mut traffic, 2, 3_000_000);
    assert!(rows(&traffic).iter().all(|row| row["hosts"].as_array().unwrap().len() == 1));
}
