//! The account of each client, at the end of `check` and in `stats --by client`.

use std::collections::BTreeSet;

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{SegmentKind, Traffic, lines},
    network_scene::{CLIENT, METADATA, Network, SERVER, metadata},
    program::kafscope,
    random::Random,
    recording::{Recording, recordings},
    sweep::{self, property},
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

fn only_account(traffic: &Traffic) -> Json {
    let rows = traffic.json(&["stats", "--by", "client"]);
    let accounts =
        Vec::from_iter(rows.iter().filter_map(|row| row["activity"].as_array()).flatten());
    assert_eq!(accounts.len(), 1, "{rows:?}");
    accounts[0].clone()
}

#[test]
fn a_client_id_with_two_rows_has_one_account() {
    let mut traffic = Traffic::new();
    let software = json!({"ClientSoftwareName": "lib", "ClientSoftwareVersion": "1"});
    produce(&mut traffic, &[1], None, json!({}));
    traffic.close(1, Direction::Request, SegmentKind::Fin);
    traffic.reopen(1);
    traffic.exchange(1, "shop", ("ApiVersions", 3), &software, &json!({}));
    assert_eq!(traffic.json(&["stats", "--by", "client"]).len(), 1 + 2);
    assert_eq!(only_account(&traffic)["records_accepted"], 1);
}

#[test]
#[ignore = "slow"]
fn requests_and_errors_are_those_of_list() {
    for name in recordings().iter().step_by(14) {
        let pcap = Recording::read(name).to_pcap();
        let exchanges = lines(&kafscope(&["list", "--json", "-"], &pcap));
        for (id, account) in accounts(&pcap) {
            let sent = || exchanges.iter().filter(|row| is_own(row, &id, &account));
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
        }
    }
}

fn is_own(row: &Json, id: &Json, account: &Json) -> bool {
    let (host, _) = row["client"].as_str().unwrap().rsplit_once(':').unwrap();
    row["client_id"] == *id && account["host"] == host
}

#[test]
#[ignore = "slow"]
fn the_counts_of_every_recording_are_those_of_records() {
    let columns =
        "--columns=direction,time,client,client_id,topic,partition,offset,timestamp,outcome,marks";
    let mut n_records = 0;
    for name in sweep::sample(recordings(), 24, &mut Random(8)) {
        let pcap = Recording::read(&name).to_pcap();
        let records = lines(&kafscope(&["records", "--json", columns, "-"], &pcap));
        n_records += records.len();
        for (id, account) in accounts(&pcap) {
            let own = records.iter().filter(|row| is_own(row, &id, &account));
            let (produced, fetched): (Vec<_>, Vec<_>) =
                own.partition(|row| row["direction"] == "produced");
            let context = format!("{name}: {id} {account}");
            assert_writes(&account, &produced, &context);
            assert_reads(&account["fetched"], &fetched, &context);
            assert_no_record_in_pause(&account["produced"], &produced, &context);
            assert_no_record_in_pause(&account["fetched"], &fetched, &context);
        }
    }
    assert!(n_records > 2_000);
}

/// After a truncation, an offset is acknowledged again for a record that is no retry.
fn assert_writes(account: &Json, rows: &[&Json], context: &str) {
    let produced = &account["produced"];
    let n_sent = count(produced, "distinct_records") + count(produced, "repeats");
    assert_eq!([n_sent, count(produced, "records")], [rows.len(); 2], "{context}");
    let acknowledged = rows.iter().filter(|row| row["outcome"] == "acknowledged");
    let mut offsets = BTreeSet::new();
    let stored = acknowledged.filter(|row| offsets.insert(place(row)) || !has_mark(row, "retry"));
    let n_acknowledged = count(account, "records_accepted") + count(account, "records_lost");
    assert_eq!(n_acknowledged, stored.count(), "{context}");
    // `records` does not recognise a retry without idempotence that was batched anew.
    let n_retries = rows.iter().filter(|row| has_mark(row, "retry")).count();
    assert!(count(produced, "repeats") >= n_retries, "{context}");
    let n_failed = rows.iter().filter(|row| row["outcome"] == "failed").count();
    assert!(count(account, "records_refused") <= n_failed, "{context}");
}

fn assert_reads(fetched: &Json, rows: &[&Json], context: &str) {
    // `records` also lists what precedes the end of a response that was cut off.
    let is_right = |member, n_listed| {
        let n_counted = count(fetched, member);
        n_counted == n_listed || fetched["lower_bound"] == true && n_counted < n_listed
    };
    assert!(is_right("records", rows.len()), "{context}");
    if fetched["partitions"].is_null() {
        return;
    }
    let wanted = rows.iter().filter(|row| !has_mark(row, "control") && !has_mark(row, "skipped"));
    // The timestamp tells apart the records that had one offset before and after a truncation.
    let distinct: BTreeSet<_> =
        wanted.clone().map(|row| (place(row), row["timestamp"].as_i64())).collect();
    assert_eq!(count(fetched, "distinct_records"), distinct.len(), "{context}");
    assert!(is_right("repeats", wanted.count() - distinct.len()), "{context}");
    let partitions: BTreeSet<_> =
        distinct.iter().map(|((topic, index, _), _)| (topic, index)).collect();
    assert_eq!(fetched["partitions"], partitions.len(), "{context}");
}

fn assert_no_record_in_pause(transfer: &Json, rows: &[&Json], context: &str) {
    let pause = &transfer["longest_pause"];
    let is_in_pause = |time: &str| {
        pause["start"].as_str().is_some_and(|start| start < time)
            && pause["end"].as_str().is_none_or(|end| time < end)
    };
    assert!(!rows.iter().map(|row| row["time"].as_str().unwrap()).any(is_in_pause), "{context}");
}

fn count(object: &Json, member: &str) -> usize {
    object[member].as_u64().unwrap_or(0) as usize
}

fn place(row: &Json) -> (Option<&str>, Option<i64>, Option<i64>) {
    (row["topic"].as_str(), row["partition"].as_i64(), row["offset"].as_i64())
}

fn has_mark(row: &Json, mark: &str) -> bool {
    row["marks"].as_array().unwrap().iter().any(|own| own == mark)
}

/// Sends a batch to `orders-0`. The timestamp is that of the attempt, as in KafkaJS.
fn produce(traffic: &mut Traffic, values: &[usize], sequence: Option<usize>, result: Json) {
    let records =
        Json::from_iter(values.iter().map(|value| json!({"value": format!("{value:04x}")})));
    let mut batch = json!({"base_timestamp": traffic.now / 1_000, "records": records});
    if let Some(sequence) = sequence {
        batch["producer_id"] = 7.into();
        batch["producer_epoch"] = 0.into();
        batch["base_sequence"] = sequence.into();
    }
    let request = json!({"Acks": -1, "TopicData": [
        {"Name": "orders", "PartitionData": [{"Records": [batch]}]}]});
    let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [result]}]});
    traffic.exchange(1, "shop", ("Produce", 9), &request, &response);
    traffic.wait(200_000);
}

#[test]
#[ignore = "slow"]
fn a_record_counts_once_however_it_is_retried() {
    for seed in 1..=10 {
        let mut random = Random(seed);
        let mut traffic = Traffic::new();
        let (mut n_written, mut n_refused, mut n_lost) = (0, 0, 0);
        for round in 0..12 {
            let values = Vec::from_iter((0..=random.below(3)).map(|nth| 10 * round + nth));
            let sequence = (seed % 2 == 0).then_some(n_written);
            for _ in 0..random.below(3) {
                produce(&mut traffic, &values, sequence, json!({"ErrorCode": 6}));
            }
            if seed > 4 && random.below(5) == 0 {
                produce(&mut traffic, &values, sequence, json!({"ErrorCode": 87}));
                n_refused += values.len();
                continue;
            }
            let stored = json!({"BaseOffset": n_written});
            produce(&mut traffic, &values, sequence, stored.clone());
            n_written += values.len();
            if sequence.is_some() && random.below(2) == 0 {
                let is_lost = seed > 4 && random.below(2) == 0;
                let again = values.iter().map(|value| value + 5 * usize::from(is_lost));
                for _ in 0..=round % 3 {
                    produce(&mut traffic, &Vec::from_iter(again.clone()), sequence, stored.clone());
                }
                n_lost += values.len() * usize::from(is_lost);
            }
        }
        let account = &only_account(&traffic);
        let fates = ["records_accepted", "records_refused", "records_lost"];
        assert_eq!(
            fates.map(|fate| count(account, fate)),
            [n_written, n_refused, n_lost],
            "{seed}"
        );
        assert_eq!(
            account["produced"]["distinct_records"],
            n_written + n_refused + n_lost,
            "{seed}"
        );
        let start = match n_refused + n_lost {
            0 => format!("wrote {n_written} records"),
            n_failed => format!("wrote {n_written} of {} records", n_written + n_failed),
        };
        assert!(account["message"].as_str().unwrap().starts_with(&start), "{account}");
        let findings = traffic.json(&["check"]);
        let loss = findings.iter().find(|finding| finding["kind"] == "lost-records");
        assert_eq!(loss.map_or(0, |loss| count(&loss["figures"], "records")), n_lost, "{seed}");
    }
}

#[test]
fn healed_errors_are_one_statement_with_their_cause() {
    let pcap = Recording::read("java-4.4.0-healthy-broker-shutdown.pcap.zst").to_pcap();
    let listed = section(&pcap, &[]);
    assert!(listed[0].starts_with("broker ") && listed[0].contains("every retry"), "{listed:#?}");
    assert!(!listed[1..].concat().contains(" got "), "{listed:#?}");
    assert!(kafscope(&["stats", "--by", "client", "-"], &pcap).stdout.contains(" got "));
}

#[test]
fn an_error_is_healed_only_by_a_success_for_its_partition() {
    for (served, is_healed) in [(0, true), (1, false)] {
        let mut traffic = Traffic::new();
        for (index, code) in [(0, 6), (served, 0)] {
            let partitions = json!([{"PartitionIndex": index, "ErrorCode": code}]);
            let response = json!({"Responses": [{"Topic": "orders", "Partitions": partitions}]});
            traffic.exchange(1, "app", ("Fetch", 12), &json!({"ReplicaId": -1}), &response);
        }
        let account = &only_account(&traffic);
        assert_eq!(account["errors"][0]["healed"], is_healed);
        assert_eq!(account["message"].as_str().unwrap().contains("NOT_LEADER"), !is_healed);
    }
}

#[test]
fn records_that_differ_only_in_a_header_are_not_retries() {
    for (ids, n_lost) in [(["01", "01"], 0), (["01", "02"], 1)] {
        let mut traffic = Traffic::new();
        for id in ids {
            let batch = json!({"producer_id": 7, "producer_epoch": 0, "base_sequence": 0,
                "records": [{"value": "00", "headers": [{"key": "ce_id", "value": id}]}]});
            let request = json!({"Acks": -1, "TopicData": [
                {"Name": "orders", "PartitionData": [{"Records": [batch]}]}]});
            let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [{}]}]});
            traffic.exchange(1, "shop", ("Produce", 9), &request, &response);
        }
        assert_eq!(count(&only_account(&traffic), "records_lost"), n_lost);
    }
}

#[test]
fn a_line_starts_with_what_the_client_did_not_achieve() {
    let find = ("FindCoordinator", 3);
    for (requests, key_type, start) in [
        (&[METADATA][..], 0, "wrote nothing and read nothing"),
        (&[find], 0, "had not yet joined its group"),
        (&[find], 1, "wrote nothing"),
        (&[find, ("DescribeGroups", 3)], 0, "sent "),
        (&[find, ("JoinGroup", 5)], 0, "read nothing"),
    ] {
        let mut traffic = Traffic::new();
        for &api in requests {
            let request = if api == find { json!({"KeyType": key_type}) } else { json!({}) };
            traffic.exchange(1, "app", api, &request, &json!({}));
        }
        let account = &only_account(&traffic);
        assert!(account["message"].as_str().unwrap().starts_with(start), "{account}");
    }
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
            for claim in
                ["none", "nothing", "never", " refused", "went back", "unanswered", " into "]
            {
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
    let brief = "app never joined its group; closed 4 connections 2 s into JoinGroup";
    assert_eq!(section(&net.file, &[]), [brief]);
    let full = kafscope(&["stats", "--by", "client", "-"], &net.file).stdout;
    assert!(full.contains("connected 4 times"), "{full}");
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

#[test]
fn records_without_acks_are_counted_beside_the_written_ones() {
    let mut traffic = Traffic::new();
    let request = |topic, acks| {
        let records = json!([{"records": [{"value": "00"}]}]);
        json!({"Acks": acks, "TopicData": [{"Name": topic, "PartitionData": [{"Records": records}]}]})
    };
    let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [{}]}]});
    traffic.ask(1, "shop", ("Produce", 7), &request("clicks", 0));
    for _ in 0..2 {
        traffic.exchange(1, "shop", ("Produce", 7), &request("orders", 1), &response);
    }
    let summary = section(&traffic.file(), &[]).join(" ");
    assert!(summary.contains("wrote 2 records and sent 1 with acks=0 to "), "{summary}");

    let mut traffic = Traffic::new();
    traffic.exchange(1, "shop", ("Produce", 7), &request("orders", 0), &response);
    let summary = section(&traffic.file(), &[]).join(" ");
    assert!(summary.contains("wrote 1 record to "), "{summary}");
}

fn a_connection_on_loopback_joins_another_address_only_if_it_bootstraps_that(n_rounds: usize) {
    let (local, broker) = ([127, 0, 0, 1], [10, 0, 1, 1]);
    let open = |net: &mut Network, address| {
        let mut socket = net.socket(1, 9092);
        (socket.ends[CLIENT].0, socket.ends[SERVER].0) = (address, address);
        net.packet(&mut socket, CLIENT, "S", &[]);
        net.packet(&mut socket, SERVER, "S.", &[]);
        net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
        socket
    };
    let mut random = Random(5);
    for _ in 0..n_rounds {
        let [does_work, is_followed, is_soon, keeps_asking] =
            [(); 4].map(|()| random.below(2) == 0);
        let mut net = Network::new();
        open(&mut net, broker);
        let mut socket = open(&mut net, local);
        net.wait(if is_soon { random.below(2_500) } else { 4_000 + random.below(60_000) } as u64);
        if is_followed {
            open(&mut net, broker);
        }
        net.exchange(&mut socket, if does_work { ("Heartbeat", 3) } else { METADATA }, &json!({}));
        for _ in 0..if keeps_asking { 12 } else { 0 } {
            net.exchange(&mut socket, METADATA, &json!({}));
        }
        let is_one = is_followed && (is_soon || !keeps_asking) && !does_work;
        assert_eq!(accounts(&net.file).len(), if is_one { 1 } else { 2 });
    }
}

property!(a_connection_on_loopback_joins_another_address_only_if_it_bootstraps_that, quick: 3, slow: 64);

#[test]
fn a_healthy_client_hides_no_failing_one_with_its_id_on_loopback() {
    for (name, kind) in [("paused", "[unread-records]"), ("tunnel", "[advertised-listener]")] {
        let report = kafscope(&["check", &format!("tests/data/faults/{name}.pcap.zst")], "");
        assert!(report.status == 1 && report.stdout.contains(kind), "{}", report.stdout);
    }
}

#[test]
fn only_the_own_address_of_a_broker_joins_a_client_on_loopback() {
    let (local, broker, pod) = ([127, 0, 0, 1], [10, 0, 1, 1], [10, 0, 0, 7]);
    for (others, expected) in [
        (&[broker][..], &["10.0.1.1"][..]),
        (&[pod], &["10.0.0.7", "127.0.0.1"]),
        (&[pod, broker], &["10.0.0.7", "10.0.1.1"]),
    ] {
        let mut net = Network::new();
        for &source in [local].iter().chain(others) {
            let mut socket = net.socket(1, 9092);
            socket.ends[CLIENT].0 = source;
            socket.ends[SERVER].0 = if source == local { local } else { broker };
            net.packet(&mut socket, CLIENT, "S", &[]);
            net.packet(&mut socket, SERVER, "S.", &[]);
            net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
            net.wait(100);
        }
        let accounts = accounts(&net.file);
        let mut hosts = Vec::from_iter(accounts.iter().map(|(_, it)| it["host"].as_str().unwrap()));
        hosts.sort_unstable();
        assert_eq!(hosts, expected);
    }
}
