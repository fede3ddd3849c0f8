//! The `info` column of the list, and what sets trouble apart from routine.

use std::collections::BTreeSet;

use kafscope::internals::{schema::Catalogue, tui::SessionSource};
use ratatui::style::Modifier;
use regex::Regex;
use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    sound_answers::acknowledgement,
    timed_capture,
    tui_shop::{hex, orders},
    tui_tree::Tui,
};

fn production(width: u16, height: u16) -> Tui {
    let session = timed_capture::session("samples/production.pcap.zst".as_ref());
    Tui::on(SessionSource::new(Box::leak(Box::new(session)), Catalogue::current()), width, height)
}

fn headings(tui: &Tui) -> Vec<String> {
    let line = tui.line("API").replace("time UTC", "time").replace("client id", "client_id");
    let titles = line.trim_end_matches([' ', '▸']).split_whitespace();
    titles.map(|title| title.replace("client_id", "client id")).collect()
}

/// A write, a commit and an abort, a heartbeat, a harmless error and a real one.
fn mixed() -> Traffic {
    let mut traffic = Traffic::new();
    let data =
        json!([{"Name": "orders", "PartitionData": [{"Records": hex(&orders(0, 0..2).bytes())}]}]);
    let request = json!({"Acks": 1, "TopicData": data});
    traffic.exchange(1, "app", ("Produce", 9), &request, &acknowledgement(&request, 0));
    for is_commit in [true, false] {
        let request = json!({"TransactionalId": "tx", "Committed": is_commit});
        traffic.exchange(1, "app", ("EndTxn", 3), &request, &json!({}));
    }
    for code in [0, 27, 25] {
        let response = json!({"ErrorCode": code});
        traffic.exchange(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}), &response);
    }
    traffic
}

#[test]
#[ignore = "slow"]
fn the_number_of_records_is_on_the_screen_at_every_width() {
    let mut tui = production(80, 40);
    tui.press("z").session.enter("f", "records > 0 && error == ''");
    let count = Regex::new(r"\b\d+ (rec|marker)").unwrap();
    for width in (80..=250).step_by(5) {
        let text = tui.resize(width, 40).text();
        assert!(text.lines().skip(4).take(30).all(|row| count.is_match(row)), "{text}");
        let headings = headings(&tui);
        assert!(["v", "client id", "info"].iter().all(|it| headings.contains(&it.to_string())));
        let width_of_info = tui.line("API").rsplit('│').next().unwrap().len();
        assert!(
            width_of_info >= if headings.contains(&"topics".into()) { 80 } else { 21 },
            "{text}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_status_lines_have_the_selected_info_and_a_jump_centres_its_row() {
    let mut tui = production(80, 24);
    tui.press("z").run("643");
    let rows = Vec::from_iter(tui.text().lines().map(str::to_owned));
    assert!(rows[12].starts_with(" 643 "), "{rows:#?}");
    let status = format!("{} {}", rows[21].trim_end(), rows[22].trim_end());
    assert!(
        status.contains("ledger-writer.authorizations: ") && status.contains("20 partitions"),
        "{status}"
    );
    assert!(
        status.ends_with("consumer-prod.payments.ledger-writer.authorizations-2  packet 3713"),
        "{status}"
    );
    // The name that the full line has twice.
    let status = tui.run("150").line("5 partitions: 6 records");
    assert!(status.starts_with("prod.eu-west-1.payments.captures.v2 (inferred), "), "{status}");
}

#[test]
fn an_added_column_stays_visible() {
    let mut tui = Tui::open(&mixed(), 80, 24);
    assert!(!headings(&tui).contains(&"server".into()));
    assert!(headings(tui.run("columns +server")).contains(&"server".into()));
    assert!(headings(tui.run("columns +topics")).contains(&"topics".into()));
}

#[test]
fn a_match_in_the_row_keeps_the_focus_in_the_list() {
    let mut tui = Tui::open(&mixed(), 80, 24);
    tui.session.enter("/", "abort tx");
    assert!(tui.line("exchange 3 of 6").starts_with('━'));
    tui.press("<esc>").session.enter("/", "orders");
    assert!(tui.line("exchange 1 of 6").starts_with('━'));
}

#[test]
fn only_trouble_is_emphasised() {
    let tui = Tui::open(&mixed(), 120, 40);
    let is_bold = |code| tui.cell(code).modifier.contains(Modifier::BOLD);
    assert!(is_bold("UNKNOWN_MEMBER_ID") && !is_bold("REBALANCE_IN_PROGRESS"));
}

#[test]
fn the_second_level_hides_successful_work_in_the_list_only() {
    let mut tui = Tui::open(&mixed(), 120, 40);
    tui.press("H").find(" of 5 (6 total)");
    tui.press("H").find(" of 2 (6 total)");
    tui.find("abort tx");
    tui.press("4").find("statistics of 5 exchanges");
    tui.press("1 H").find(" of 6");
    tui.lacks("(6 total)");
    tui.press("4 H H").find("statistics of 6 exchanges");
}

#[test]
#[ignore = "slow"]
fn a_topic_has_one_label_and_comes_before_its_count() {
    let mut tui = production(80, 60);
    tui.press("z").session.enter("f", "api == 'Produce'");
    let label = Regex::new(r"ms +(\S*charge\S*?)(-\d+)?: \d+ rec").unwrap();
    for width in (80..=200).step_by(8) {
        let text = tui.resize(width, 60).text();
        let labels = BTreeSet::from_iter(label.captures_iter(&text).map(|it| it[1].to_owned()));
        let n_short = labels.iter().filter(|label| label.contains('…')).count();
        assert!(!labels.is_empty() && n_short <= 1, "{text}");
    }
}

#[test]
fn an_offset_keeps_its_topic_at_80_columns() {
    let mut traffic = Traffic::new();
    for topic in ["prod.eu-west-1.payments.captures.v2", "prod.eu-west-1.payments.refunds.v2"] {
        let topics = |partition| json!({"Topics": [{"Name": topic, "Partitions": [partition]}]});
        let request = topics(json!({"PartitionIndex": 1, "Timestamp": -1}));
        let response = topics(json!({"PartitionIndex": 1, "Offset": 3}));
        traffic.exchange(1, "app", ("ListOffsets", 1), &request, &response);
    }
    let tui = Tui::open(&traffic, 80, 24);
    tui.find("…captures.v2-1 → 3");
    tui.find("…refunds.v2-1 → 3");
}
