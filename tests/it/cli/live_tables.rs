//! On a terminal, the tables of live input are sized for the rows to come.

use std::collections::BTreeSet;

use kafscope::internals::explain::ErrorCode;
use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    live_terminal::LiveTerminal,
    tui_shop::{TIMESTAMP, fetch_request, fetch_response, produce},
};

fn batch(key: Option<&str>, value: &str) -> Vec<u8> {
    let batch = Batch::new(0, TIMESTAMP);
    batch.record(0, key.map(str::as_bytes), Some(value.as_bytes()), &[]).bytes()
}

/// The columns at which `text` starts in the lines of a screen.
fn positions(screen: &str, text: &str) -> BTreeSet<usize> {
    screen.lines().filter_map(|line| Some(line.split_once(text)?.0.chars().count())).collect()
}

#[test]
#[ignore = "slow"]
fn list_keeps_its_widths_and_names_every_error() {
    let errors = Vec::from_iter((1..200).filter_map(|code| Some((code, ErrorCode(code).name()?))));
    for width in [80, 120, 200] {
        let mut traffic = Traffic::new();
        traffic.exchange(1, "a", ("Metadata", 1), &json!({}), &json!({}));
        let mut terminal = LiveTerminal::start("list", width, 200);
        let first = terminal.feed(&traffic).wait_for("Metadata");
        for &(code, _) in &errors {
            produce(&mut traffic, 10, &batch(None, "v"), -1, code);
        }
        let screen = terminal.feed(&traffic).wait_for(errors.last().unwrap().1);
        assert_eq!(screen.lines().count(), errors.len() + 2, "{screen}");
        assert_eq!(positions(&screen, "Produce"), positions(&first, "API"), "{screen}");
        for (line, (_, name)) in screen.lines().skip(2).zip(&errors) {
            assert_eq!(positions(line, name), positions(&first, "info"), "{line}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn among_chosen_columns_the_error_comes_first() {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "a", ("Metadata", 1), &json!({}), &json!({}));
    let arguments = "list --columns n,client,server,api,topics,errors";
    let mut terminal = LiveTerminal::start(arguments, 100, 24);
    terminal.feed(&traffic).wait_for("Metadata");
    produce(&mut traffic, 10, &batch(None, "v"), -1, 14);
    terminal.feed(&traffic).wait_for("COORDINATOR_LOAD_IN_PROGRESS");
}

#[test]
#[ignore = "slow"]
fn an_added_column_displaces_no_error() {
    let mut traffic = Traffic::new();
    produce(&mut traffic, 10, &batch(None, &"v".repeat(777)), -1, 10);
    let mut terminal = LiveTerminal::start("list --columns +server", 120, 24);
    terminal.feed(&traffic).wait_for("MESSA");
    let mut terminal = LiveTerminal::start("records --columns +value_size", 160, 24);
    assert!(terminal.feed(&traffic).wait_for("MESSAGE_TOO_LARGE").contains(" 777"));
}

#[test]
#[ignore = "slow"]
fn records_leave_the_room_to_the_value_and_are_in_time_order() {
    for width in [80, 120, 200] {
        let mut traffic = Traffic::new();
        produce(&mut traffic, 9, &batch(None, "hi"), 0, 0);
        let mut terminal = LiveTerminal::start("records", width, 40);
        let first = terminal.feed(&traffic).wait_for("hi");

        let poll = traffic.ask(2, "reader", ("Fetch", 12), &fetch_request());
        let event = batch(Some("k1"), "This is my second event");
        produce(&mut traffic, 9, &event, 123_456, 0);
        traffic.answer(&poll, &fetch_response(&event));
        produce(&mut traffic, 9, &batch(None, "refused"), -1, 53);
        produce(&mut traffic, 9, &batch(Some("customer-4711-emea"), "last"), 1, 0);
        let screen = terminal.feed(&traffic).wait_for("last");
        let lines = Vec::from_iter(screen.lines());
        let [_, _, produced, fetched, refused, keyed] = lines[..] else { panic!("{screen}") };
        for (line, direction) in [(produced, "produced"), (fetched, "fetched")] {
            assert!(line.contains(direction), "{screen}");
            assert_eq!(positions(line, "This is my second event"), positions(&first, "value"));
        }
        assert!(refused.ends_with("TRANSACTIONAL_ID_AUTHORIZATION_FAILED"), "{screen}");
        assert!(keyed.contains("customer-4711-emea"), "{screen}");
    }
}

#[test]
#[ignore = "slow"]
fn list_names_the_first_problem_of_a_malformed_message() {
    let mut terminal = LiveTerminal::start("list", 100, 200);
    terminal.feed_file(&std::fs::read("samples/malformed.pcap").unwrap());
    let screen = terminal.wait_for("  response: ");
    let rows = Vec::from_iter(screen.lines());
    let at = rows.iter().position(|row| row.starts_with("  response: ")).unwrap();
    assert!(rows[at - 1].contains("malformed"), "{screen}");
}
