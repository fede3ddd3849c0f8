//! The account of each client, at the end of `check` and in `stats --by client`.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, metadata},
    program::kafscope,
    random::Random,
    recording::{Recording, recordings},
};

/// The lines of `check` after the heading of the clients.
fn section(pcap: &[u8], options: &[&str]) -> Vec<String> {
    let text = kafscope(&[&["check", "-"], options].concat(), pcap).stdout;
    let lines = text.lines().skip_while(|line| !line.starts_with("clients")).skip(1);
    lines.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

/// Each account with its client id.
fn accounts(pcap: &[u8]) -> Vec<(Json, Json)> {
    let mut accounts = Vec::new();
    for row in lines(&kafscope(&["stats", "--by", "client", "--json", "-"], pcap)) {
        for account in row["activity"].as_array().into_iter().flatten() {
            accounts.push((row["client_id"].clone(), account.clone()));
        }
    }
    accounts
}

#[test]
fn the_figures_are_those_of_list_and_records() {
    let mut n_records = 0;
    for name in recordings().iter().step_by(7) {
        let pcap = Recording::read(name).to_pcap();
        let exchanges = lines(&kafscope(&["list", "--json", "-"], &pcap));
        let records = lines(&kafscope(&["records", "--json", "-"], &pcap));
        for (id, account) in accounts(&pcap) {
            let host = format!("{}:", account["host"].as_str().unwrap());
            let is_own = |row: &&Json| {
                row["client_id"] == id && row["client"].as_str().unwrap().starts_with(&host)
            };
            let sent = || exchanges.iter().filter(is_own);
            for (api, count) in account["requests"].as_object().unwrap() {
                assert_eq!(*count, sent().filter(|row| row["api"] == *api).count(), "{name}");
            }
            for error in account["errors"].as_array().unwrap() {
                let failed = sent().filter(|row| {
                    let mut errors = row["errors"].as_array().unwrap().iter();
                    row["api"] == error["api"] && errors.any(|own| *own == error["name"])
                });
                assert_eq!(error["count"], failed.count(), "{name}: {error}");
            }
            for direction in ["produced", "fetched"] {
                let own = records.iter().filter(is_own).filter(|row| row["direction"] == direction);
                let listed = own.clone().count() as u64;
                let transfer = &account[direction];
                let counted = transfer["records"].as_u64().unwrap_or(0);
                if transfer["includes_markers"] == true {
                    assert!(counted >= listed, "{name}: {account}");
                } else if transfer["lower_bound"] == true {
                    assert!(counted <= listed, "{name}: {account}");
                } else {
                    assert_eq!(counted, listed, "{name}: {account}");
                }
                n_records += listed;
                let pause = &transfer["longest_pause"];
                let is_in_pause = |time: &str| {
                    pause["start"].as_str().is_some_and(|start| start < time)
                        && pause["end"].as_str().is_none_or(|end| time < end)
                };
                assert!(!own.map(|row| row["time"].as_str().unwrap()).any(is_in_pause), "{name}");
            }
        }
    }
    assert!(n_records > 1_000);
}

#[test]
fn missing_packets_invent_no_pause_rewind_or_count() {
    let whole = Recording::read("go-4.4.0-healthy-three-nodes.pcap.zst");
    let truth = accounts(&whole.to_pcap());
    let mut random = Random(57);
    for _ in 0..4 {
        let mut lossy = whole.clone();
        lossy.packets.retain(|_| random.below(10) > 0);
        let found = accounts(&lossy.to_pcap());
        assert!(!found.is_empty());
        for (id, account) in found {
            let (_, real) = truth.iter().find(|(other, _)| *other == id).unwrap();
            let says = |account: &Json, text| account["message"].as_str().unwrap().contains(text);
            for claim in ["none", "nothing", "no records", "went back", "unanswered", " into "] {
                assert!(says(real, claim) || !says(&account, claim), "{account}\n{real}");
            }
            for direction in ["produced", "fetched"] {
                let is_same = account[direction]["records"] == real[direction]["records"];
                assert!(is_same || account["incomplete"] == true, "{account}\n{real}");
            }
        }
    }
}

#[test]
fn a_filter_selects_clients_and_changes_no_account() {
    let pcap = Recording::read("librdkafka-3.9.2-consumer-lag.pcap.zst").to_pcap();
    let all = section(&pcap, &[]);
    let members = section(&pcap, &["--filter", "api == 'Heartbeat'"]);
    assert!((1..all.len()).contains(&members.len()), "{members:?} {all:?}");
    assert!(members.iter().all(|line| all.contains(line)), "{members:?} {all:?}");
}

#[test]
fn a_request_is_abandoned_even_if_the_broker_responds_after_the_close() {
    let mut net = Network::new();
    for _ in 0..4 {
        let mut socket = net.connect(1, 9092);
        net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
        let response = net.ask(&mut socket, ("JoinGroup", 5), &json!({}));
        net.wait(2_000);
        net.packet(&mut socket, CLIENT, "F.", &[]);
        net.wait(1_000);
        net.packet(&mut socket, SERVER, ".", &response);
    }
    let line = section(&net.file, &[]).concat();
    for fact in ["fetched nothing", "closed 4 connections 2 s into JoinGroup", "connected 4 times"]
    {
        assert!(line.contains(fact), "{line}");
    }
}

#[test]
fn check_lists_ten_clients_with_the_unusual_first() {
    let mut net = Network::new();
    for host in 100..114 {
        let mut socket = net.socket(1, 9092);
        socket.ends[CLIENT].0 = [10, 9, 9, host];
        net.packet(&mut socket, CLIENT, "S", &[]);
        net.packet(&mut socket, SERVER, "S.", &[]);
        let api = if host == 112 { ("InitProducerId", 1) } else { METADATA };
        net.exchange(&mut socket, api, &json!({}));
    }
    let listed = section(&net.file, &[]);
    assert!(listed[0].contains("10.9.9.112 wrote nothing"), "{listed:#?}");
    assert_eq!(listed[10..], ["and 4 more clients (stats --by client --all)"]);
}
