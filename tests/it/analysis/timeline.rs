//! The lanes of `stats --timeline`, and the tables that `--by` selects.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, N_SECONDS, Network, SERVER, cluster, stall},
    program::kafscope,
    random::Random,
    recording::{DIRECTORY, recordings},
    sweep,
};

const LAG: &str = "tests/data/incidents/librdkafka-3.9.2-consumer-lag.pcap.zst";

/// The lines of one type, with a bucket for each second.
fn timeline(net: &Network, wanted: &str) -> Vec<Json> {
    let args = ["stats", "--timeline", "--json", "--buckets", "30", "-"];
    let mut all = lines(&kafscope(&args, &net.file));
    all.retain(|line| line["type"] == wanted);
    all
}

fn raised(lane: &Json) -> Vec<usize> {
    let values = lane["values"].as_array().unwrap().iter().enumerate();
    let raised = values.filter(|(_, value)| value.as_f64() > Some(100.0));
    raised.map(|(bucket, _)| bucket).collect()
}

#[test]
#[ignore = "slow"]
fn a_stall_raises_only_its_broker_for_as_long_as_it_lasts_and_puts_it_first() {
    let mut random = Random(48);
    for _ in 0..12 {
        let n_brokers = 2 + random.below(60);
        let stalled = 1 + random.below(n_brokers);
        let (start, length) = (2 + random.below(20), 4 + random.below(20));
        let lanes = timeline(&stall(n_brokers, stalled, start, length), "lane");
        assert_eq!(lanes.len(), n_brokers);
        assert_eq!(lanes[0]["id"], stalled);
        // Buckets are a nanosecond longer than a second.
        let expected = Vec::from_iter(start - 1..(start + length).min(N_SECONDS));
        assert_eq!(raised(&lanes[0]), expected, "{start} {length}");
        assert!(lanes[1..].iter().all(|lane| raised(lane).is_empty()));
    }
}

#[test]
fn a_join_and_the_requests_queued_behind_it_raise_nothing() {
    let (mut net, mut sockets) = cluster(1);
    let socket = &mut sockets[0];
    let apis = [("JoinGroup", 5), ("ApiVersions", 0), ("ApiVersions", 0)];
    let responses = apis.map(|api| net.ask(socket, api, &json!({})));
    net.wait(20_000);
    net.packet(socket, SERVER, ".", &responses.concat());
    let lanes = timeline(&net, "lane");
    let broker = lanes.iter().find(|lane| lane["kind"] == "broker").unwrap();
    assert_eq!(broker["values"], json!(vec![0.0; 30]));
}

#[test]
fn lost_packets_are_a_capture_gap_that_shows_without_colour() {
    let (mut net, mut sockets) = cluster(1);
    for second in 0..=N_SECONDS {
        let captured = net.file.len();
        net.exchange(&mut sockets[0], ("ApiVersions", 0), &json!({}));
        net.packet(&mut sockets[0], CLIENT, ".", &[]);
        if (10..15).contains(&second) {
            net.file.truncate(captured);
        }
        net.wait(1_000);
    }
    let lanes = timeline(&net, "lane");
    assert_eq!(lanes[0]["blind"].as_array().unwrap().len(), 1, "{lanes:?}");
    let text = kafscope(&["stats", "--timeline", "--buckets", "30", "-"], &net.file).stdout;
    let lane = text.lines().find(|line| line.contains("broker 1")).unwrap();
    assert!((5..=8).contains(&lane.matches(['?', '░']).count()), "{text}");
    assert!(text.contains("capture incomplete"), "{text}");
}

#[test]
fn a_group_lane_peaks_at_the_lag_that_the_offsets_give() {
    let all = lines(&kafscope(&["stats", "--timeline", "--json", LAG], ""));
    let first = all.iter().find(|line| line["type"] == "lane").unwrap();
    assert_eq!((&first["kind"], &first["findings"]), (&json!("group"), &json!([1])));
    let values = first["values"].as_array().unwrap().iter();
    let peak = values.filter_map(Json::as_i64).max().unwrap();
    let offsets = lines(&kafscope(&["stats", "--by=lag", "--json", LAG], ""));
    let last: i64 = offsets.iter().filter_map(|line| line["lag"].as_i64()).sum();
    assert!((last..2 * last).contains(&peak), "{peak} {last}");
}

#[test]
fn a_capture_in_which_no_time_passes_has_no_lanes() {
    let (net, _) = cluster(2);
    let run = kafscope(&["stats", "--timeline", "-"], &net.file);
    assert_eq!((run.status, run.stdout.as_str()), (1, ""));
    assert!(run.stderr.contains("same timestamp"), "{}", run.stderr);
}

#[test]
fn by_prints_each_named_table() {
    let output = |args: &[&str]| kafscope(&[&["stats", LAG], args].concat(), "").stdout;
    let mut all = Vec::new();
    for table in ["waits", "offsets", "topic-clients", "endings"] {
        let printed = output(&["--by", table]);
        assert!(!printed.is_empty());
        all.push(printed);
    }
    all.insert(0, output(&["--by", "server"]));
    let by = "broker,waits,offsets,topic-clients,endings";
    assert_eq!(output(&["--by", by]), all.join("\n"));
}

#[test]
fn equal_waits_are_drawn_equally_high_on_a_stated_scale() {
    let (mut net, mut sockets) = cluster(2);
    let apis = [("OffsetCommit", 7), ("ApiVersions", 0)];
    let held = [0, 1].map(|nth| net.ask(&mut sockets[nth], apis[nth], &json!({})));
    net.wait(8_000);
    for (socket, response) in sockets.iter_mut().zip(held) {
        net.packet(socket, SERVER, ".", &response);
    }
    let text = kafscope(&["stats", "--timeline", "-"], &net.file).stdout;
    assert!(text.contains("full bar") && text.contains(" = 8.00 s wait"), "{text}");
    for label in ["broker 1", "broker 2"] {
        let lane = text.lines().find(|line| line.contains(label)).unwrap();
        assert!(lane.matches(['█', '8']).count() > 20 && lane.ends_with("8.00 s"), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn list_and_the_timeline_agree_on_the_brokers_of_every_recording() {
    let mut n_compared = 0;
    for name in sweep::sample(recordings(), 20, &mut Random(7)) {
        let path = format!("{DIRECTORY}/{name}");
        let mut lanes = lines(&kafscope(&["stats", "--timeline", "--json", &path], ""));
        lanes.retain(|line| line["type"] == "lane");
        let has_lane = |kind: &str, id: &Json| {
            lanes.iter().any(|lane| lane["kind"] == kind && lane["id"] == *id)
        };
        for row in lines(&kafscope(&["list", "--json", "--columns", "server,broker", &path], "")) {
            let has_id = !row["broker"].is_null();
            assert_eq!(has_lane("broker", &row["broker"]), has_id, "{path}: {row}");
            // Unlike `list`, the history identifies a broker by the partitions that it serves.
            let is_inferred = path.contains("host-names");
            assert_eq!(
                has_lane("server", &row["server"]),
                !has_id && !is_inferred,
                "{path}: {row}"
            );
            n_compared += 1;
        }
    }
    assert!(n_compared > 1_000);
}

#[test]
fn refused_writes_are_marked_in_the_lane_of_their_client_and_blame_no_broker() {
    let path = "tests/data/incidents/librdkafka-3.9.2-produce-failures.pcap.zst";
    let all = lines(&kafscope(&["stats", "--timeline", "--json", path], ""));
    assert!(all.iter().all(|line| line["type"] != "lane" || line["findings"] == json!([])));
    let lanes = all[0]["client_lanes"].as_array().unwrap();
    assert!(!lanes.is_empty());
    let exchanges = lines(&kafscope(&["list", "--json", path], ""));
    for lane in lanes {
        assert_eq!(lane["kind"], "client");
        let failed = exchanges
            .iter()
            .filter(|row| row["client_id"] == lane["id"] && row["errors"] != json!([]));
        let marks = lane["exchange_marks"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|mark| mark["kind"] == "error");
        assert_eq!(
            marks.map(|mark| &mark["exchange"]).collect::<Vec<_>>(),
            failed.map(|row| &row["n"]).collect::<Vec<_>>()
        );
    }
}

#[test]
fn flat_lanes_are_folded_unless_all_are_asked_for() {
    let net = stall(6, 2, 10, 8);
    let folded = kafscope(&["stats", "--timeline", "-"], &net.file).stdout;
    assert!(folded.contains("5 more, quiet") && !folded.contains("broker 6"), "{folded}");
    let all = kafscope(&["stats", "--timeline", "--all", "-"], &net.file).stdout;
    assert!(!all.contains("more, quiet") && all.contains("broker 6"), "{all}");
}

#[test]
#[ignore = "slow"]
fn a_filter_crops_the_lag_of_a_group_but_does_not_lower_it() {
    let path = format!("{DIRECTORY}/sarama-4.4.0-unread-records-queue-full.pcap.zst");
    let peak = |flags: &[&str]| {
        let all =
            lines(&kafscope(&[&["stats", "--timeline", "--json", &path], flags].concat(), ""));
        let lane = all.iter().find(|line| line["measure"] == "lag").unwrap();
        lane["values"].as_array().unwrap().iter().filter_map(Json::as_i64).max().unwrap()
    };
    // One partition has no commit after 07:55:09, and 599 of its records wait.
    for flags in [&[][..], &["--since", "07:55:20"], &["--filter", "fleet-prices-service"]] {
        assert!(peak(flags) >= 599, "{flags:?}: {}", peak(flags));
    }
}
