//! The screens of a recording with long names, many partitions and a start in mid-stream.

use std::{collections::BTreeSet, fs};

use kafscope::internals::{schema::Catalogue, tui::SessionSource};
use regex::Regex;
use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    network_scene::{CLIENT, METADATA, Network, SERVER},
    program::kafscope,
    pty::Terminal,
    timed_capture,
    tui_tree::{Tui, tree_rows},
};

const SAMPLE: &str = "samples/production.pcap.zst";

fn open(width: u16, height: u16) -> Tui {
    assert!(fs::metadata(SAMPLE).unwrap().len() < 150_000);
    let session = Box::leak(Box::new(timed_capture::session(SAMPLE.as_ref())));
    Tui::on(SessionSource::new(session, Catalogue::current()), width, height)
}

/// Tabs 2 to 7, the list and the tree, as the program shows them once it has inferred the names.
fn screens(width: u16, height: u16) -> Vec<String> {
    let mut terminal = Terminal::start(&[SAMPLE], width, height);
    terminal.wait_for("got stuck");
    // Labels arrive after the rows, so a step also waits for a shortened name.
    let steps: [(&str, &[&str]); 9] = [
        ("4\t\t", &["row 1 of 9", "captures.v2?", "…x2k4q"]),
        (
            "\x1b[Z",
            &[
                "row 1 of 12",
                if width < 120 { "…fraud-scoring" } else { "…payments.fraud-scoring" },
            ],
        ),
        ("5", &["5 groups", "lag at end", "…notification"]),
        ("6", &["3 transactions", "…v2? 0-6"]),
        ("7", &["56 connections", "…retry-scheduler"]),
        ("3", &["findings: 1 warning, ", "loses that record", "group …ledger-writer"]),
        // An OffsetCommit for 20 partitions.
        ("1:643\r", &["exchange 643 of 863", "request: OffsetCommit", "packet 3713", "v2?: 5 rec"]),
        ("\tz", &["━ request", "39 at 4170451924"]),
        ("z2", &["record 1392 of 1910", "key: merchant", "644 23:11:17.600", "…authorizati…v2?"]),
    ];
    let grid_row = Regex::new(r"(?m)^[0-9a-f]{4}  [0-9a-f]{2} ").unwrap();
    let screens = steps.map(|(keys, texts)| {
        terminal.send(keys);
        let text = terminal.wait(keys, |screen| {
            let contents = screen.contents();
            // The tree has its texts before it is zoomed, too.
            let awaits_zoom = keys.ends_with('z') && grid_row.is_match(&contents);
            !awaits_zoom && texts.iter().all(|text| contents.contains(text))
        });
        Vec::from_iter(text.lines().map(str::trim_end)).join("\n")
    });
    screens.into()
}

#[test]
#[ignore = "slow"]
fn screens_at_80_columns() {
    insta::assert_snapshot!(screens(80, 24).join("\n\n"));
}

#[test]
#[ignore = "slow"]
fn screens_at_120_columns() {
    insta::assert_snapshot!(screens(120, 30).join("\n\n"));
}

#[test]
#[ignore = "slow"]
fn rows_have_distinct_labels_and_whole_addresses_at_every_width() {
    let cut_address = Regex::new(r"\d\.\d+\.[\d.]*(:\d*)?…").unwrap();
    let mut tui = open(80, 60);
    for (keys, heading, n_rows) in
        [("4 <tab>", "client", 11), ("<tab>", "topic", 13), ("5", "group", 5), ("7", "conn", 0)]
    {
        tui.press(keys);
        for width in (60..=200).step_by(7) {
            let text = tui.resize(width, 60).text();
            assert!(!cut_address.is_match(&text), "{text}");
            let rows = text.lines().skip_while(|line| !line.starts_with(heading)).skip(1);
            let labels = rows.take(n_rows).filter_map(|row| row.split(' ').next());
            assert_eq!(BTreeSet::from_iter(labels).len(), n_rows, "{text}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_filter_changes_no_label_and_the_details_have_the_whole_name() {
    let mut tui = open(80, 24);
    let label = |tui: &Tui| {
        let text = tui.text();
        let row = text.lines().find(|row| row.starts_with("…fraud"));
        row.unwrap().split(' ').next().unwrap().to_owned()
    };
    let before = label(tui.press("5"));
    tui.session.enter("f", "prod.payments.fraud-scoring.authorizations");
    tui.lacks("ledger-writer…   ");
    assert_eq!(label(&tui), before);
    tui.find("group    prod.payments.fraud-scoring.authorizations");
}

#[test]
#[ignore = "slow"]
fn an_idempotent_producer_does_not_shorten_the_transactional_ids() {
    let mut tui = open(80, 24);
    tui.press("6").find("settlement-builder…0 ");
    assert!(tui.line("x2k4q) ").starts_with("(client pay"), "{}", tui.text());
}

#[test]
#[ignore = "slow"]
fn the_details_of_a_connection_name_its_client_once() {
    let mut tui = open(120, 40);
    tui.press("7 g");
    // The sixth and seventh share their client id with another host.
    for _ in 0..8 {
        let text = tui.press("j").text();
        assert_eq!(text.lines().filter(|line| line.starts_with("client id")).count(), 1, "{text}");
    }
}

fn commit_rows(n_partitions: usize, width: u16) -> Vec<String> {
    let partition = |n| json!({"PartitionIndex": 30 + n, "CommittedOffset": 4_185_219_830 + n});
    let partitions = Vec::from_iter((0..n_partitions).map(partition));
    let request = json!({"GroupId": "g", "Topics": [{"Name": "orders", "Partitions": partitions}]});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &json!({}));
    tree_rows(Tui::open(&traffic, width, 70).press("<tab> z"))
}

#[test]
fn one_of_many_partitions_is_a_row_with_its_index_and_facts() {
    for (width, summary) in [(80, " #37 at 4185219837 "), (120, " partition 37 at 4185219837 ")] {
        let rows = commit_rows(8, width);
        assert!(rows.iter().any(|row| row.contains(summary)), "{rows:#?}");
        assert!(
            !rows.iter().any(|row| row.contains("orders-3") || row.contains("+-- CommittedOffset"))
        );
    }
    assert!(commit_rows(8, 200).iter().any(|row| row.contains("Partitions=[30-37]")));
    assert!(commit_rows(4, 120).iter().any(|row| row.contains("+-- CommittedOffset")));
}

#[test]
#[ignore = "slow"]
fn record_keys_are_whole_before_the_client_is() {
    let mut tui = open(200, 20);
    let whole_key = Regex::new(r" merchant-eu-\d+:payment-\d+ ").unwrap();
    let text = tui.press("2").text();
    assert!(whole_key.is_match(&text) && !text.contains("merchant-eu-004…"), "{text}");
}

#[test]
#[ignore = "slow"]
fn record_keys_differ_at_every_width() {
    let key = Regex::new(r" (merchant\S*|…[^ @]*\d{8}) ").unwrap();
    let mut tui = open(80, 30);
    for keys in ["2", "l l l"] {
        tui.press(keys);
        for width in (60..=200).step_by(7) {
            let text = tui.resize(width, 30).text();
            let rows = text.lines().skip(4).take(20);
            let cells = BTreeSet::from_iter(rows.filter_map(|row| Some(key.find(row)?.as_str())));
            assert!(cells.len() > 1, "{text}");
        }
    }
}

#[test]
fn the_tree_has_a_topic_before_its_flags_and_no_label_in_quotes() {
    let topic = "us-east-1.prod.checkout.merchant-settlement-events.v3";
    let response = json!({"Topics": [{"Name": topic, "Partitions": [{"LeaderId": 1}]}]});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("Metadata", 9), &json!({"Topics": null}), &response);
    // A name may lose its start, but nothing else.
    let quoted_label = Regex::new(r#""[^"]+…[^"]*""#).unwrap();
    let mut tui = Tui::open(&traffic, 80, 70);
    // The column of descriptions would leave no room for the flags.
    tui.press("r <tab> z m");
    let mut n_with_flags = 0;
    for width in (80..=260).step_by(6) {
        let rows = tree_rows(tui.resize(width, 70));
        for row in &rows {
            let has_flag = row.contains("IsInternal=");
            assert!(!quoted_label.is_match(row) && (!has_flag || row.contains(topic)), "{row}");
            n_with_flags += usize::from(has_flag);
        }
    }
    assert!(n_with_flags > 0);
}

#[test]
fn a_cell_gives_up_details_before_names_and_names_before_results() {
    let (group, topic) = ("catalog.account-indexer", "prod.eu-west-1.loyalty.points-acrued.v1");
    let mut traffic = Traffic::new();
    let heartbeat = json!({"GroupId": group, "GenerationId": 12});
    traffic.exchange(1, "app", ("Heartbeat", 4), &heartbeat, &json!({}));
    let unknown = json!({"Topics": [{"Name": topic, "ErrorCode": 3}]});
    traffic.exchange(1, "app", ("Metadata", 9), &json!({"Topics": [{"Name": topic}]}), &unknown);
    let partitions = [0, 1].map(|index| json!({"Partition": index}));
    let topics = ["audit", "orders"].map(|name| json!({"Topic": name, "Partitions": partitions}));
    let fetch = json!({"SessionId": 7, "SessionEpoch": 1, "Topics": topics});
    traffic.exchange(1, "app", ("Fetch", 12), &fetch, &json!({"SessionId": 7}));
    let mut tui = Tui::open(&traffic, 80, 24);
    tui.press("z");
    for width in (80..=200).step_by(3) {
        tui.resize(width, 24);
        assert!(tui.line("Heartbeat").contains(group), "{}", tui.text());
        assert!(tui.line("Fetch").contains("audit, orders"), "{}", tui.text());
        assert!(width < 120 || tui.line("Metadata").contains("v1"), "{}", tui.text());
    }
}

#[test]
fn a_pasted_error_opens_on_its_code_and_the_help_has_a_legend() {
    let mut tui = Tui::open(&Traffic::new(), 80, 24);
    tui.paste("0000001600000005000000000000000100066f72646572730049").assert_selected("ErrorCode");
    tui.resize(120, 80).press("?").find("the offset and size of a field");
}

#[test]
fn the_bytes_of_a_connection_displace_only_a_long_client_id() {
    for client_id in ["app", "consumer-prod.payments.ledger-writer.authorizations-2"] {
        let mut traffic = Traffic::new();
        for _ in 0..30 {
            traffic.exchange(1, client_id, ("ApiVersions", 0), &json!({}), &json!({}));
        }
        traffic.ask(1, client_id, ("ApiVersions", 0), &json!({}));
        let mut tui = Tui::open(&traffic, 80, 24);
        tui.press("7");
        for width in (70..=130).step_by(2) {
            let heading = tui.resize(width, 24).line("conn ");
            let has_bytes = heading.contains("sent B");
            assert!(!has_bytes || heading.contains("unans"), "{heading}");
            assert!(!has_bytes || client_id != "app" || heading.contains("duration"), "{heading}");
            assert!(has_bytes || width < 120, "{heading}");
        }
    }
}

/// The heading of tab 7 with room for one address, after `add` has extended a busy broker's traffic.
fn heading_of_connections(add: fn(&mut Network)) -> String {
    let mut net = Network::new();
    for broker in [1; 30].into_iter().chain([2]) {
        net.bootstrap(broker, 9092);
    }
    add(&mut net);
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, net.file).unwrap();
    let session = Box::leak(Box::new(timed_capture::session(file.path())));
    let mut tui = Tui::on(SessionSource::new(session, Catalogue::current()), 120, 24);
    tui.press("7");
    let mut headings =
        (40..120).rev().map(|width| tui.resize(width, 24).line("conn ").replace("client id", ""));
    headings.find(|it| it.contains("client") != it.contains("server")).unwrap()
}

#[test]
#[ignore = "slow"]
fn the_server_displaces_the_client_only_if_it_tells_a_failure_apart() {
    let probe = heading_of_connections(|net| {
        let mut socket = net.connect(2, 9092);
        net.close(&mut socket, CLIENT);
    });
    assert!(probe.contains("client"), "{probe}");
    let refused = heading_of_connections(|net| net.refuse(2, 9092, 1));
    assert!(refused.contains("server"), "{refused}");
    let dropped = heading_of_connections(|net| {
        let mut socket = net.connect(2, 9092);
        net.packet(&mut socket, SERVER, "R.", &[]);
    });
    assert!(dropped.contains("server"), "{dropped}");
    let wrong_port = heading_of_connections(|net| {
        let mut socket = net.connect(1, 8082);
        net.ask(&mut socket, METADATA, &json!({}));
    });
    assert!(wrong_port.contains("server"), "{wrong_port}");
}

#[test]
fn spare_width_goes_to_a_client_id_before_gaps_and_headings() {
    let client_id = "orders-enricher-StreamThread-2";
    let mut traffic = Traffic::new();
    traffic.exchange(1, client_id, ("ApiVersions", 0), &json!({}), &json!({}));
    let mut tui = Tui::open(&traffic, 122, 24);
    tui.press("7");
    for width in 122..150 {
        assert!(tui.resize(width, 24).line("open").contains(client_id), "{}", tui.text());
    }
}

#[test]
#[ignore = "slow"]
fn a_filter_at_the_start_finds_what_is_summarised_late() {
    let filter = "errors.size() > 0";
    let n_matches =
        kafscope(&["list", SAMPLE, "--filter", filter, "--json"], "").stdout.lines().count();
    for _ in 0..5 {
        Terminal::start(&[SAMPLE, "--filter", filter], 120, 30)
            .wait_for(&format!(" of {n_matches} (863 total)"));
    }
}
