//! A broker behind a published port: two taps see each packet, and a relay repeats each message.

use kafscope::internals::{schema::Catalogue, tui::SessionSource};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{lines, values},
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
    sweep::property,
    timed_capture,
    tui_shop::{hex, orders},
    tui_tree::Tui,
};

fn recording(name: &str) -> Vec<u8> {
    let root = env!("CARGO_MANIFEST_DIR");
    std::fs::read(format!("{root}/tests/data/docker/{name}.pcapng.zst")).unwrap()
}

fn json(command: &str, capture: &[u8]) -> Vec<Json> {
    let args = Vec::from_iter(command.split(' ').chain(["-", "--json"]));
    lines(&kafscope(&args, capture))
}

fn n_produced(capture: &[u8]) -> Json {
    json("stats", capture)[0]["records_produced"].clone()
}

fn is_relayed(record: &Json) -> bool {
    record["marks"].as_array().unwrap().contains(&json!("relayed"))
}

#[test]
fn the_bridge_and_the_veth_device_cause_no_retransmission() {
    let capture = recording("lan.any");
    let exchanges = json("list --columns tcp_analysis", &capture);
    assert_eq!(exchanges.len(), 28);
    assert!(exchanges.iter().all(|it| it["tcp_analysis"] == json!([])), "{exchanges:?}");
    let segments = json("show --connection 1", &capture);
    assert_eq!(segments.iter().filter(|it| it["flags"] == json!(["FIN", "ACK"])).count(), 4);
    assert!(segments.iter().all(|it| it["analysis"] == json!([])), "{segments:?}");
}

/// Each request is sent up to twice, and each transmission is captured up to three times.
#[test]
fn only_a_new_transmission_is_a_retransmission() {
    let mut random = Random(144);
    for has_ids in [false, true] {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        let mut expected = Vec::new();
        for nth in 1..60 {
            let [request, response] = net.frames(METADATA, &metadata(&[1], 1));
            let (before, n_transmissions) = (socket, 1 + random.below(2));
            for transmission in 0..n_transmissions {
                net.ip_id = if has_ids { 2 * nth + transmission as u16 } else { 0 };
                // Without ids, only the time tells the two apart.
                net.wait(if has_ids { random.below(2) } else { 1 + random.below(300) } as u64);
                for _ in 0..1 + random.below(3) {
                    socket = before;
                    net.packet(&mut socket, CLIENT, ".", &request);
                    net.wait(if has_ids { random.below(30) as u64 } else { 0 });
                }
            }
            net.packet(&mut socket, SERVER, ".", &response);
            expected.push(if n_transmissions == 2 { json!(["retransmission"]) } else { json!([]) });
        }
        let exchanges = json("list --columns tcp_analysis", &net.file);
        let marks = Vec::from_iter(exchanges.iter().map(|it| it["tcp_analysis"].clone()));
        assert_eq!(marks, expected, "{has_ids}");
        let segments = json("show --connection 1", &net.file);
        let n_flagged = segments.iter().filter(|it| it["analysis"] != json!([])).count();
        assert_eq!(n_flagged, expected.iter().filter(|it| **it != json!([])).count());
    }
}

#[test]
fn a_short_client_counts_once() {
    for (name, n_records) in [("kcat.any", 3), ("script.any", 2)] {
        let capture = recording(name);
        assert_eq!(n_produced(&capture), n_records);
        let mut records = json("records", &capture);
        records.retain(|it| it["direction"] == "produced");
        assert_eq!(records.len(), 2 * n_records);
        for record in records {
            let is_upstream = record["client"].as_str().unwrap().starts_with("172.18.0.1:");
            assert_eq!(is_relayed(&record), is_upstream, "{record}");
        }
        let report = kafscope(&["check", "-"], &capture).stdout;
        assert!(report.contains("captured twice") && !report.contains("at 172.18"), "{report}");
    }
}

#[test]
fn a_copy_counts_if_its_original_is_not_selected_and_for_its_connection() {
    let capture = recording("script.any");
    let total = |command| json(command, &capture)[0]["exchanges"].clone();
    assert_eq!([total("stats"), total("stats --filter connection==4")], [5, 3]);
    let rows = |by: &str| json(&format!("stats --by {by}"), &capture).len() - 1;
    assert_eq!([rows("connection"), rows("server"), rows("host")], [4, 1, 1]);
    for by in ["topic-clients", "codec", "waits"] {
        let all = json(&format!("stats --by {by}"), &capture);
        assert_eq!(all, json(&format!("stats --by {by} --filter connection%2==1"), &capture));
    }
    assert_eq!(values(&json("stats --timeline", &capture), "lane", "kind"), ["broker"]);
}

#[test]
fn a_wrong_listener_is_one_finding() {
    for (name, severity) in [("name-java.any", "warning"), ("stale.any", "note")] {
        let mut found = json("check", &recording(name));
        found.retain(|it| it["kind"] == "advertised-listener");
        assert_eq!(values(&found, "finding", "severity"), [severity], "{name}");
    }
}

#[test]
fn a_container_that_stops_is_one_broker_and_its_relay_no_client() {
    let report = kafscope(&["check", "tests/data/docker/stopped.any.pcap.zst"], "").stdout;
    assert_eq!(report.matches("shut down: stopped").count(), 1, "{report}");
    assert!(
        report.contains("broker 1 shut down") && report.contains("2 connections lost"),
        "{report}"
    );
    assert!(report.contains("  billing-svc ") && !report.contains("  172.18.0.1 "), "{report}");
}

#[test]
fn localhost_is_explained_to_a_client_in_another_container() {
    let report = kafscope(&["check", "tests/data/docker/localhost.any.pcap.zst"], "").stdout;
    assert!(report.contains("localhost is the client's own container"), "{report}");
    assert!(!report.contains("can route"), "{report}");
}

#[test]
fn a_trace_hides_the_copies_until_they_are_asked_for() {
    let path = format!("{}/tests/data/docker/kcat.any.pcapng.zst", env!("CARGO_MANIFEST_DIR"));
    let session = Box::leak(Box::new(timed_capture::session(path.as_ref())));
    let mut tui = Tui::on(SessionSource::new(session, Catalogue::current()), 160, 40);
    tui.press("2 g J").find("occurrence 2 of 2, relayed hidden");
    tui.press("H").find(" of 4;");
}

#[test]
fn a_client_may_have_the_address_of_the_relay() {
    let report = kafscope(&["check", "-"], recording("address.any")).stdout;
    assert!(report.contains("at 172.18.0.1  wrote 5 records"), "{report}");
}

#[test]
fn localhost_is_one_client_at_an_address_that_was_captured() {
    let hosts = |name| {
        let rows = json("stats --by host", &recording(name));
        Vec::from_iter(rows[1..].iter().map(|row| row["host"].clone()))
    };
    assert_eq!([hosts("python.lo"), hosts("script.any")], [["127.0.0.1"], ["::1"]]);
    let report = kafscope(&["check", "-"], recording("python.lo")).stdout;
    assert!(report.contains("rdkafka  wrote 10 records"), "{report}");
    assert!(!report.contains("read nothing") && !report.contains("no group seen"), "{report}");
    assert_eq!(json("list --filter 127.0.0.1", &recording("python.lo")).len(), 52);
}

#[test]
fn a_new_cluster_repeats_no_write_and_no_generation() {
    let records = json("records", &recording("downup-java.lo"));
    assert!(records.len() > 1 && records.iter().all(|it| it["marks"] == json!([])), "{records:?}");
    let producers = kafscope(&["stats", "-", "--transactions"], recording("downup-java.lo")).stdout;
    assert!(producers.contains("orders") && !producers.contains("used again"), "{producers}");
    let groups = json("stats --groups", &recording("downup.lo"));
    let epochs = values(&groups, "group", "epochs")[0].as_array().unwrap();
    let sizes = epochs.iter().map(|epoch| epoch["members"].as_array().unwrap().len());
    assert_eq!(Vec::from_iter(sizes), [1, 1]);
}

/// A connection on loopback, and another from the bridge.
struct Legs {
    net: Network,
    sockets: [Socket; 2],
    n_records: u32,
}

/// The order in which the two connections carry their requests and responses.
type Order = [(usize, usize); 4];
const RELAYED: Order = [(0, CLIENT), (1, CLIENT), (1, SERVER), (0, SERVER)];
const RETRIED: Order = [(0, CLIENT), (0, SERVER), (1, CLIENT), (1, SERVER)];

impl Legs {
    fn new(first_host: [u8; 4]) -> Legs {
        let mut net = Network::new();
        let mut sockets = [net.socket(1, 9092), net.socket(1, 9092)];
        sockets[0].ends = [(first_host, 50_000), (first_host, 9092)];
        for socket in &mut sockets {
            net.packet(socket, CLIENT, "S", &[]);
            net.packet(socket, SERVER, "S.", &[]);
        }
        Legs { net, sockets, n_records: 0 }
    }

    /// A Produce request with a new record, and its response.
    fn frames(&mut self, error: i16) -> [Vec<u8>; 2] {
        let n = self.n_records;
        self.n_records += 1;
        let partition = json!({"Records": hex(&orders(0, n..n + 1).bytes())});
        let request =
            json!({"Acks": -1, "TopicData": [{"Name": "orders", "PartitionData": [partition]}]});
        let partition = json!({"BaseOffset": n, "ErrorCode": error});
        let response =
            json!({"Responses": [{"Name": "orders", "PartitionResponses": [partition]}]});
        self.net.encode(("Produce", 9), &request, &response)
    }

    fn send(&mut self, order: &[(usize, usize)], frames: [&[Vec<u8>; 2]; 2]) {
        for &(leg, from) in order {
            self.net.wait(1);
            self.net.packet(&mut self.sockets[leg], from, ".", &frames[leg][from]);
        }
    }

    fn write(&mut self, order: Order, error: i16) {
        let frames = self.frames(error);
        self.send(&order, [&frames; 2]);
    }
}

/// The first exchanges of the connections are equal, and the others are their own.
fn a_relay_needs_enough_equal_exchanges_within_each_other(n_rounds: usize) {
    let mut random = Random(4);
    for _ in 0..n_rounds {
        let (n_equal, n_own) = (1 + random.below(10), random.below(2) * random.below(5));
        let (is_loopback, is_retry) = (random.below(3) > 0, random.below(4) == 0);
        let mut legs = Legs::new(if is_loopback { [127, 0, 0, 1] } else { [10, 0, 0, 7] });
        for _ in 0..n_equal {
            legs.write(if is_retry { RETRIED } else { RELAYED }, 0);
        }
        for _ in 0..n_own {
            let frames = [legs.frames(0), legs.frames(0)];
            legs.send(&RELAYED, frames.each_ref());
        }
        let is_relay = !is_retry && n_equal >= if is_loopback { 2 } else { 8 } && n_own == 0;
        let n_copies = if is_relay { n_equal } else { 0 };
        let case = format!("{n_equal} {n_own} {is_loopback} {is_retry}");
        assert_eq!(n_produced(&legs.net.file), 2 * (n_equal + n_own) - n_copies, "{case}");
        let records = json("records", &legs.net.file);
        assert_eq!(records.iter().filter(|it| is_relayed(it)).count(), n_copies, "{case}");
    }
}

property!(a_relay_needs_enough_equal_exchanges_within_each_other, quick: 3, slow: 40);

/// The exchanges after a lost segment are numbered late.
#[test]
#[ignore = "slow"]
fn a_packet_that_is_lost_on_either_leg_doubles_no_total() {
    for (lost_write, lost_packet) in
        (0..6).flat_map(|write| (0..4).map(move |packet| (write, packet)))
    {
        let mut legs = Legs::new([127, 0, 0, 1]);
        for (write, frames) in Vec::from_iter((0..6).map(|_| legs.frames(0))).iter().enumerate() {
            for (packet, step) in RELAYED.into_iter().enumerate() {
                let len = legs.net.file.len();
                legs.send(&[step], [frames; 2]);
                if (write, packet) == (lost_write, lost_packet) {
                    legs.net.file.truncate(len);
                }
            }
        }
        assert_eq!(n_produced(&legs.net.file), 6, "{lost_write} {lost_packet}");
        let mut records = json("records", &legs.net.file);
        assert!(records.iter().all(|it| is_relayed(it) || it["marks"] == json!([])), "{records:?}");
        records.retain(|it| !is_relayed(it));
        assert_eq!(records.len(), 6, "{lost_write} {lost_packet}");
    }
}

/// Each message is lost on one leg at most, and one write fails.
fn totals_have_each_message_that_either_leg_has(n_rounds: usize) {
    let mut random = Random(151);
    for _ in 0..n_rounds {
        let mut files = [(); 2].map(|()| Legs::new([127, 0, 0, 1]));
        let (failed, mut losses) = (random.below(23), Vec::new());
        for write in 0..24 {
            // The first exchanges show the relay, and the last one that the others were answered.
            let may_be_lost = (16..23).contains(&write) || write == failed;
            let lost = if may_be_lost { random.below(6) } else { 4 };
            losses.push(lost);
            for (is_lossy, legs) in [false, true].into_iter().zip(&mut files) {
                let frames = legs.frames(if write == failed { 10 } else { 0 });
                for (packet, step) in RELAYED.into_iter().enumerate() {
                    let len = legs.net.file.len();
                    legs.send(&[step], [&frames; 2]);
                    if is_lossy && packet == lost {
                        legs.net.file.truncate(len);
                    }
                }
            }
        }
        let [whole, lossy] = files.map(|legs| {
            let rows = json("stats --by host", &legs.net.file);
            let names = [
                "host",
                "exchanges",
                "records_produced",
                "errors",
                "request_bytes",
                "response_bytes",
            ];
            Vec::from_iter(rows.iter().map(|row| names.map(|name| row[name].clone())))
        });
        assert_eq!(whole[1][..4], [json!("127.0.0.1"), json!(24), json!(24), json!(1)]);
        assert_eq!(lossy, whole, "{losses:?}");
    }
}

property!(totals_have_each_message_that_either_leg_has, quick: 2, slow: 12);

#[test]
fn a_response_that_the_relay_keeps_leaves_its_request_unanswered() {
    let mut legs = Legs::new([127, 0, 0, 1]);
    (0..3).for_each(|_| legs.write(RELAYED, 0));
    // The capture has lost an earlier response, which was delivered.
    let frames = legs.frames(0);
    legs.send(&RELAYED[..3], [&frames; 2]);
    let len = legs.net.file.len();
    legs.send(&RELAYED[3..], [&frames; 2]);
    legs.net.file.truncate(len);
    legs.write(RELAYED, 0);
    let frames = legs.frames(0);
    legs.send(&RELAYED[..3], [&frames; 2]);
    legs.net.wait(30_000);
    legs.net.close(&mut legs.sockets[0], CLIENT);
    let total = &json("stats", &legs.net.file)[0];
    assert_eq!([&total["exchanges"], &total["unanswered"]], [6, 1], "{total}");
}

/// Both connections start with the same exchanges, and then write without waiting for a response.
fn writes_without_acks_are_copies_only_if_all_are_equal(n_rounds: usize) {
    let mut random = Random(152);
    for is_relay in [true, false].into_iter().cycle().take(n_rounds) {
        let mut legs = Legs::new([127, 0, 0, 1]);
        for _ in 0..2 + random.below(3) {
            let frames = legs.net.frames(METADATA, &metadata(&[1], 1));
            legs.send(&RELAYED, [&frames; 2]);
        }
        let n_writes = 1 + random.below(30);
        let (first_own, has_one_id) = (random.below(n_writes), random.below(2) == 0);
        for write in 0..n_writes {
            let frames = [0, 1].map(|leg| {
                let n =
                    if is_relay || write < first_own { write } else { write + 100 * leg } as u32;
                let partition = json!({"Records": hex(&orders(0, n..n + 1).bytes())});
                let topics = [json!({"Name": "orders", "PartitionData": [partition]})];
                let request = json!({"Acks": 0, "TopicData": topics});
                let mut frames = legs.net.encode(("Produce", 9), &request, &json!({}));
                let id = if has_one_id { 1_000 } else { 1_000 + write as i32 };
                frames[CLIENT][8..12].copy_from_slice(&id.to_be_bytes());
                frames
            });
            legs.send(&RELAYED[..2], frames.each_ref());
        }
        let n_copies = if is_relay { n_writes } else { 0 };
        let case = format!("{is_relay} {n_writes} {first_own} {has_one_id}");
        assert_eq!(n_produced(&legs.net.file), 2 * n_writes - n_copies, "{case}");
        let records = json("records", &legs.net.file);
        assert_eq!(records.iter().filter(|it| is_relayed(it)).count(), n_copies, "{case}");
        let report = kafscope(&["check", "-"], &legs.net.file).stdout;
        assert_eq!(report.contains("captured twice"), is_relay, "{case}");
    }
}

property!(writes_without_acks_are_copies_only_if_all_are_equal, quick: 2, slow: 12);

#[test]
fn an_error_on_both_legs_is_reported_once() {
    let mut legs = Legs::new([127, 0, 0, 1]);
    [0, 0, 10].into_iter().for_each(|error| legs.write(RELAYED, error));
    let total = &json("stats", &legs.net.file)[0];
    assert_eq!([&total["exchanges"], &total["errors"]], [3, 1], "{total}");
    let report = kafscope(&["check", "-", "--all"], &legs.net.file).stdout;
    assert!(report.contains("exchange 5") && !report.contains("exchange 6"), "{report}");
}

#[cfg(unix)]
mod live {
    use super::*;
    use crate::support::live_terminal::LiveTerminal;

    #[test]
    #[ignore = "slow"]
    fn the_tui_hides_a_copy_unless_it_has_trouble_of_its_own() {
        let mut terminal = LiveTerminal::start("", 120, 40);
        let mut legs = Legs::new([127, 0, 0, 1]);
        legs.write(RELAYED, 0);
        terminal.feed_file(&legs.net.file).wait_for("exchange 2 of 2");
        legs.write(RELAYED, 0);
        terminal.feed_file(&legs.net.file).wait_for("2 of 2 (4 total)");
        terminal.wait_for("routine and relayed hidden");
        // The response reaches the relay before the client.
        let frames = legs.frames(10);
        legs.send(&RELAYED[..3], [&frames; 2]);
        terminal.feed_file(&legs.net.file).wait_for("4 of 4 (6 total)");
        legs.send(&RELAYED[3..], [&frames; 2]);
        terminal.feed_file(&legs.net.file).wait_for("3 of 3 (6 total)");
        terminal.wait_for("1 flagged");
        // The relay sends its request twice.
        let frames = legs.frames(0);
        let before = legs.sockets[1];
        legs.send(&RELAYED[..2], [&frames; 2]);
        legs.net.wait(250);
        legs.sockets[1] = before;
        legs.send(&RELAYED[1..], [&frames; 2]);
        terminal.feed_file(&legs.net.file).wait_for("5 of 5 (8 total)");
        terminal.send("2");
        terminal.wait_for("of 5, relayed hidden");
        terminal.send("H");
        terminal.wait_for("record 8 of 8");
    }

    #[test]
    #[ignore = "slow"]
    fn rows_are_kept_and_the_relay_is_explained_once_while_the_input_is_open() {
        for command in ["list", "records"] {
            let mut terminal = LiveTerminal::start(command, 200, 40);
            let mut legs = Legs::new([127, 0, 0, 1]);
            legs.write(RELAYED, 0);
            terminal.feed_file(&legs.net.file).wait_for("orders");
            legs.write(RELAYED, 0);
            terminal.feed_file(&legs.net.file).wait_for("captured twice");
            legs.write(RELAYED, 10);
            terminal.feed_file(&legs.net.file);
            let screen =
                terminal.wait("both legs", |it| it.contents().matches("MESSAGE_TOO").count() == 2);
            assert_eq!(screen.matches("captured twice").count(), 1, "{screen}");
        }
    }
}
