//! Views tell apart the hosts that share a client id, and a topic is charged only its own bytes.

use std::assert_matches;

use kafscope::internals::tui::{Effect, Msg, Task};
use ratatui::crossterm::event::KeyCode;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    random::Random,
    tui_shop::{fetch, hex, orders},
    tui_tree::Tui,
};

/// The hosts 10.0.0.1 and 10.0.0.12 are both `sarama`, and 10.0.0.3 is `audit`.
fn pods() -> Traffic {
    let mut traffic = Traffic::new();
    for (host, id) in [(1, "sarama"), (12, "sarama"), (12, "sarama"), (3, "audit")] {
        fetch(&mut traffic, host, id, &orders(0, 0..1).bytes());
    }
    traffic
}

fn rows(traffic: &Traffic, args: &[&str]) -> Vec<Json> {
    let mut rows = traffic.json(&[&["stats", "--by"], args].concat());
    rows.retain(|row| row["by"] == args[0]);
    rows
}

#[test]
fn each_client_address_has_a_row() {
    let brief = |row: &Json| format!("{} {}", row["host"].as_str().unwrap(), row["exchanges"]);
    let mut hosts = Vec::from_iter(rows(&pods(), &["host"]).iter().map(brief));
    hosts.sort();
    assert_eq!(hosts, ["10.0.0.1 1", "10.0.0.12 2", "10.0.0.3 1"]);
    let mut tui = Tui::open(&pods(), 120, 40);
    tui.press("4 <tab> <tab> <tab> <tab>");
    assert!(tui.line("10.0.0.3").contains("audit"));
}

#[test]
fn an_address_selects_either_end_and_no_longer_address() {
    let count = |address| pods().json(&["list", "--filter", address]).len();
    assert_eq!(["10.0.0.1", "10.0.0.12", "10.0.1.1"].map(count), [1, 2, 4]);
}

#[test]
fn only_a_shared_id_has_its_host() {
    for tab in ["1", "2", "7"] {
        let mut tui = Tui::open(&pods(), 140, 40);
        tui.press(tab);
        tui.find("sarama@…0.1 ");
        tui.find("sarama@…0.12");
        tui.lacks("audit@");
    }
    assert!(!Tui::open(&pods(), 100, 40).line("12:00:00.000").contains('@'));
}

#[test]
fn a_name_entered_before_the_names_are_known_is_looked_up_later() {
    let mut tui = Tui::open(&pods(), 120, 40);
    // The request for the names is not carried out.
    let effect = tui.session.app.update(Msg::Key(KeyCode::Char('f').into()));
    assert_matches!(effect, Effect::Run(Task::CollectValues));
    tui.session.enter("", "audit");
    tui.lacks("unknown variable");
    tui.lacks("sarama");
    tui.find("client_id == \"audit\"");
}

/// Fetches that each name all topics, of which topic `tN` has `n_records[N]` records.
fn fetches(n_records: &[u32]) -> (Traffic, Vec<usize>) {
    let batch = |&n: &u32| if n == 0 { Vec::new() } else { orders(0, 0..n).bytes() };
    let batches = Vec::from_iter(n_records.iter().map(batch));
    let topics = |partition: &dyn Fn(&[u8]) -> Json| {
        let topic = |(n, batch): (usize, &Vec<u8>)| json!({"Topic": format!("t{n}"), "Partitions": [partition(batch)]});
        Json::from_iter(batches.iter().enumerate().map(topic))
    };
    let request = json!({"Topics": topics(&|_| json!({}))});
    let response = json!({"Responses": topics(&|batch| json!({"Records": hex(batch)}))});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "mirror", ("Fetch", 12), &request, &response);
    (traffic, batches.iter().map(Vec::len).collect())
}

#[test]
fn a_topic_has_and_sorts_by_the_bytes_of_its_own_batches() {
    let mut random = Random(3);
    for _ in 0..5 {
        let (traffic, lens) = fetches(&[(); 6].map(|()| random.below(4) as u32 * 10));
        let rows = rows(&traffic, &["topic", "--sort", "bytes"]);
        assert_eq!(rows.len(), lens.len());
        for row in &rows {
            let n: usize = row["topic"].as_str().unwrap()[1..].parse().unwrap();
            assert_eq!(row["record_bytes"], lens[n]);
            assert!(row["response_bytes"].as_u64() > Some(lens.iter().sum::<usize>() as u64));
        }
        assert!(rows.iter().rev().is_sorted_by_key(|row| row["record_bytes"].as_u64()));
    }
}

#[test]
fn a_bare_topic_leaves_other_topics_out_of_text_only() {
    let (traffic, _) = fetches(&[1, 0, 5]);
    for by in ["topic", "partition"] {
        let text = traffic.run(&["stats", "--by", by, "--filter", "t2"]).stdout;
        assert!(text.contains("t2") && !text.contains("t0"), "{text}");
        assert_eq!(rows(&traffic, &[by, "--filter", "t2"]).len(), 3);
    }
    let mut tui = Tui::open(&traffic, 120, 40);
    tui.session.enter("f", "t2");
    tui.press("4 <tab> <tab>").find("row 1 of 1");
}
