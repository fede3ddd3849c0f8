//! What the TUI's tables show at 80x24, and where their rows lead.

use std::path::Path;

use kafscope::internals::{
    schema::Catalogue,
    tui::{EmptySource, Exchanges, SessionSource},
};

use crate::support::{filter, recording::Recording, timed_capture, tui_session::Session};

type Tui = Session<SessionSource<'static>>;

fn open(path: &str) -> Tui {
    let session = Box::leak(Box::new(timed_capture::session(Path::new(path))));
    Session::on(SessionSource::new(session, Catalogue::current()), 80, 24)
}

fn incident(name: &str) -> Tui {
    open(&format!("tests/data/incidents/librdkafka-3.9.2-{name}.pcap.zst"))
}

/// The lines of the screen, with single spaces between words.
fn lines(tui: &Session<impl Exchanges>) -> Vec<String> {
    let screen = tui.screen(80, 24).replace(['⟦', '⟧'], "");
    let squeeze = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
    screen.lines().map(squeeze).collect()
}

/// Asserts that one line has all of `parts`, in that order.
#[track_caller]
fn assert_line(tui: &Session<impl Exchanges>, parts: &[&str]) {
    let has_all = |line: &String| {
        let mut parts = parts.iter();
        let rest = parts.try_fold(line.as_str(), |rest, part| Some(rest.split_once(part)?.1));
        rest.is_some()
    };
    let screen = tui.screen(80, 24);
    assert!(lines(tui).iter().any(has_all), "{parts:?}\n{screen}");
}

#[test]
fn two_keys_show_why_a_group_rebalanced() {
    let mut tui = incident("rebalance-loop");
    tui.press("5");
    assert_line(&tui, &["billing-3", "9 8 loop"]);
    tui.press("<enter>");
    assert_line(&tui, &["group billing-3: 8 rebalances"]);
    assert_line(&tui, &["2", "billing-b-3#1 joined", "580.8 ms 2"]);
    tui.press("g j");
    assert_line(&tui, &["cause billing-b-3#1 joined (exchange 41)"]);
    assert_line(&tui, &["rebalance 1 of 8 in a loop"]);
    tui.press("<enter>");
    assert_line(&tui, &["generation 2 of billing-3"]);
    assert_line(&tui, &["41", "JoinGroup"]);
    assert_line(&tui, &["47", "Heartbeat"]);
}

#[test]
fn a_group_event_opens_its_exchange() {
    let mut tui = incident("rebalance-loop");
    tui.press("5 <enter> <tab>");
    assert_line(&tui, &["47 billing-a-3 receives REBALANCE_IN_PROGRESS"]);
    tui.enter("/", "REBALANCE_IN_PROGRESS");
    tui.press("<enter>");
    assert_line(&tui, &["group billing-3"]);
    assert_line(&tui, &["47", "Heartbeat"]);
}

#[test]
fn fenced_transactions_come_first_and_open_their_events() {
    let mut tui = incident("producer-fenced");
    tui.press("6");
    assert_line(&tui, &["41 transactions"]);
    let first = lines(&tui).into_iter().find(|it| it.starts_with("ledger"));
    assert!(first.unwrap().starts_with("ledger-11 9 4 fenced 229.6 ms"));
    tui.press("<enter>");
    assert_line(&tui, &["transaction 9 of ledger-11"]);
    assert_line(&tui, &["56 adds orders-11"]);
    tui.press("<enter>");
    assert_line(&tui, &["67", "EndTxn"]);
}

#[test]
fn an_idempotent_producer_leads_to_its_faults() {
    let mut tui = open("tests/data/incidents/java-4.4.0-produce-failures-three-nodes.pcap.zst");
    tui.press("6");
    assert_line(&tui, &["checkout", "8", "idempotent", "29"]);
    tui.press("<enter>");
    assert_line(&tui, &["6 orders6-1: MESSAGE_TOO_LARGE"]);
    tui.press("<enter>");
    assert_line(&tui, &["faults of producer 8"]);
}

#[test]
fn an_idempotent_producer_without_faults_leads_to_its_requests() {
    let mut tui = open("tests/data/incidents/java-4.4.0-throttled-three-nodes.pcap.zst");
    tui.press("6");
    assert_line(&tui, &["(client ", "idempotent"]);
    tui.press("<enter>");
    assert_line(&tui, &["request: ProduceRequest"]);
}

#[test]
#[ignore = "slow"]
fn statistics_fit_errors_and_latencies_and_every_dimension_leads_to_exchanges() {
    let mut tui = incident("hanging-transaction");
    tui.press("4");
    for (heading, n_exchanges) in [
        ("API", 108),
        ("client id", 118),
        ("topic", 217),
        ("server", 118),
        ("host", 253),
        ("error", 5),
        ("time", 31),
    ] {
        assert_line(&tui, &[heading, "p99", "max"]);
        assert_line(&tui, &[&format!(" {n_exchanges} "), " ms"]);
        let depth = if heading == "topic" { 2 } else { 1 };
        tui.press(&vec!["<enter>"; depth].join(" "));
        assert_line(&tui, &["Esc stats"]);
        assert_line(&tui, &["exchange ", &format!(" of {n_exchanges} ")]);
        tui.press(&format!("{}<tab>", "<esc> ".repeat(depth)));
    }
    assert_line(&tui, &["API", "v", "added", "client id"]);
    tui.press("<enter>");
    assert_line(&tui, &["exchange ", " of 1 "]);
    tui.press("<esc> <tab>");
    assert_line(&tui, &["client id", "acks", "idempotence", "hosts"]);
    tui.press("<enter>");
    assert_line(&tui, &["Esc stats"]);
    tui.press(&format!("<esc>{}", " <tab>".repeat(5)));
    assert_line(&tui, &["Tab API client topic broker host error time version producers ▸"]);
    assert_line(&tui, &["API", "p50", "p99", "max", "errors"]);
}

#[test]
fn a_topic_names_its_clients_and_opens_its_partitions_offsets_and_clients() {
    let mut tui = open("samples/cluster.pcap.zst");
    tui.press("4 <tab> <tab>");
    assert_line(&tui, &["topic producers consumers"]);
    assert_line(&tui, &["orders", "checkout", "billing"]);
    tui.enter("/", "orders");
    tui.press("<enter>");
    assert_line(&tui, &["Tab partitions offsets clients"]);
    tui.enter("/", "orders-0");
    tui.press("<enter>");
    assert_line(&tui, &["partition orders-0"]);
    tui.press("<esc> <tab>");
    assert_line(&tui, &["orders-0", "group"]);
    tui.press("<tab>");
    assert_line(&tui, &["orders producer", "checkout"]);
}

#[test]
fn only_unintended_waits_are_coloured() {
    let is_coloured = |tui: &Tui, row: &str| {
        let buffer = tui.buffer(80, 24);
        let lines = buffer.content.chunks(80).filter(|cells| {
            String::from_iter(cells.iter().map(|cell| cell.symbol())).starts_with(row)
        });
        let digits = lines.flatten().filter(|cell| cell.symbol() == ".");
        let colours = Vec::from_iter(digits.map(|cell| cell.fg));
        assert!(!colours.is_empty(), "{}", tui.screen(80, 24));
        colours.iter().any(|colour| *colour != ratatui::style::Color::Reset)
    };
    let mut tui = incident("healthy-long-polls");
    tui.press("4 G");
    assert!(!is_coloured(&tui, "Fetch"));
    let mut tui = open("tests/data/incidents/java-4.4.0-slow-broker.pcap.zst");
    tui.press("4 G");
    assert!(is_coloured(&tui, "Produce"));
    tui.press("<tab> <tab> <tab>");
    assert_line(&tui, &["server local max↓"]);
    assert_line(&tui, &["127.0.0.1:29096 4.55 s"]);
    assert_line(&tui, &["127.0.0.1:19096 8.311 ms"]);
    assert_line(&tui, &["replicated", "exchanges waited", "% broker"]);
}

#[test]
#[ignore = "slow"]
fn a_group_shows_the_lag_and_commits_of_stats_offsets() {
    for name in ["consumer-lag", "healthy-catch-up", "healthy-scale-out", "poll-timeout"] {
        let path = format!("tests/data/incidents/librdkafka-3.9.2-{name}.pcap.zst");
        let mut rows = filter::lines(&["stats", &path, "--by=offsets", "--json", "--all"]);
        rows.retain(|row| row["group"].is_string());
        assert!(!rows.is_empty(), "{name}");
        let mut tui = open(&path);
        tui.press("5");
        for row in rows {
            tui.enter("/", row["group"].as_str().unwrap());
            let figures = [&row["committed"]["last"]["offset"], &row["log_end"], &row["lag"]];
            let figures = figures.map(|it| it.as_i64().map_or("?".to_owned(), |n| n.to_string()));
            let partition = format!("{}-{} ", row["topic"].as_str().unwrap(), row["partition"]);
            assert_line(&tui, &[&partition, &figures.join(" ")]);
        }
    }
    let mut tui = incident("consumer-lag");
    tui.press("5");
    assert_line(&tui, &["group lag finding topics"]);
    assert_line(&tui, &[" consumer-lag "]);
    assert_line(&tui, &["↑", " to "]);
    assert_line(&tui, &["traffic", "exchanges", "p50"]);
}

#[test]
fn a_lag_is_approximate_if_packets_were_truncated() {
    let complete = Recording::read("librdkafka-3.9.2-rebalance-loop.pcap.zst");
    let mut truncated = complete.clone();
    truncated.packets.iter_mut().step_by(20).for_each(|packet| packet.frame.truncate(96));
    for (recording, is_marked) in [(complete, false), (truncated, true)] {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, recording.to_pcap()).unwrap();
        let mut tui = open(file.path().to_str().unwrap());
        tui.press("5");
        let lines = lines(&tui);
        assert_eq!(lines.iter().any(|it| it.starts_with("billing-3 ~")), is_marked, "{lines:#?}");
    }
}

#[test]
fn a_retransmission_is_marked_found_and_counted() {
    let mut tui = open("samples/cluster.pcap.zst");
    tui.enter("/", "retrans");
    assert_line(&tui, &["exchange 45 of 74"]);
    assert_line(&tui, &["~45", "3 records"]);
    assert_line(&tui, &["packet 234 retransmission"]);
    tui.press("7");
    assert_line(&tui, &["TCP 1 retransmission"]);
}

#[test]
fn the_reason_of_a_failed_connection_is_whole() {
    let mut tui = open("tests/data/incidents/python-4.4.0-tls-unknown-ca.pcap.zst");
    tui.press("7");
    assert_line(&tui, &["(TLS)", "fatal alert unknown_ca from the client"]);
}

#[test]
#[ignore = "slow"]
fn connections_show_client_ids_errors_and_refusals() {
    let mut tui = incident("produce-failures");
    tui.press("7");
    assert_line(&tui, &["conn client id", "errors ended"]);
    assert_line(&tui, &["checkout", "29"]);
    let mut tui = incident("broker-unavailable");
    tui.press("7");
    assert_line(&tui, &["failed to connect"]);
    tui.enter("/", "refused");
    assert_line(&tui, &["127.0.0.1:", "0 refused"]);
}

#[test]
fn the_reference_needs_no_capture() {
    let mut tui = Session::on(EmptySource, 80, 24);
    tui.press("8");
    assert_line(&tui, &["0 Produce 0-"]);
    tui.press("<enter>");
    assert_line(&tui, &["Produce v"]);
    tui.press("q <tab>");
    assert_line(&tui, &["3 UNKNOWN_TOPIC_OR_PARTITION yes"]);
}

#[test]
fn the_findings_say_what_the_filter_hides() {
    let mut tui = open("samples/slow-consumer.pcap.zst");
    tui.enter("f", "Produce");
    tui.press("3");
    assert_line(&tui, &["the filter hides 1 warning"]);
}

#[test]
fn a_part_of_a_name_is_applied_as_a_pattern() {
    let mut tui = open("samples/cluster.pcap.zst");
    tui.enter("f", "paym");
    assert_line(&tui, &["*paym*"]);
    for word in ["aymen-0", "0.0.1"] {
        let mut tui = open("samples/cluster.pcap.zst");
        tui.enter("f", word);
        assert!(!lines(&tui)[0].contains('*'), "{}", tui.screen(80, 24));
    }
}

#[test]
fn each_role_has_a_column_for_each_setting() {
    let mut tui = open("samples/cluster.pcap.zst");
    tui.press("4");
    for _ in 0..8 {
        tui.press("<tab>");
    }
    assert_line(&tui, &["client id", "acks"]);
    assert_line(&tui, &["checkout", "all"]);
    tui.press("<tab>");
    assert_line(&tui, &["client id", "isolation", "max.wait"]);
    assert_line(&tui, &["billing", "500"]);
}
