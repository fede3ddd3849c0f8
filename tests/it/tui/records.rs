//! The records view of the TUI, and filters derived from a record.

use std::{io::Write, path::Path};

use kafscope::internals::{
    records::Codec,
    schema::Catalogue,
    tui::{App, Config, Effect, Exchanges, Msg, SessionSource, Theme, perform},
};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use serde_json::json;

use crate::support::{
    batch_builder::{Batch, compress, message},
    capture_builder::Traffic,
    pty::Terminal,
    timed_capture,
    tui_session::Session,
    tui_shop::{TIMESTAMP, fetch_request, fetch_response, hex, orders, produce, shop, source},
};

type Tui = Session<SessionSource<'static>>;

fn open(traffic: &Traffic) -> Tui {
    Session::on(source(traffic), 140, 40)
}

/// The first selected row below the title bars, with single spaces between its cells.
#[track_caller]
fn selected(tui: &Tui) -> String {
    let screen = tui.screen(140, 40);
    let mut rows = screen.lines().skip(2).filter(|line| line.contains('⟦') && !line.contains('━'));
    let row = rows.next().unwrap_or_else(|| panic!("{screen}"));
    let row = row.replace(['⟦', '⟧'], "");
    row.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The title without the values that all records share.
fn position(tui: &Tui) -> String {
    tui.heading().split(';').next().unwrap().to_owned()
}

#[track_caller]
fn assert_shows(tui: &Tui, text: &str) {
    assert!(tui.shows(text), "{text}\n{}", tui.screen(140, 40));
}

#[track_caller]
fn assert_selected(tui: &Tui, text: &str) {
    assert!(selected(tui).contains(text), "{text}\n{}", tui.screen(140, 40));
}

#[test]
fn fits_small_and_large_screens() {
    for (width, height) in [(80, 24), (200, 50), (40, 12)] {
        let mut tui = Session::on(source(&shop()), width, height);
        tui.press("R j j");
        let screen = tui.screen(width, height);
        assert!(!screen.contains(['\x1b', '\u{202e}']), "{screen}");
        insta::assert_snapshot!(format!("records_{width}x{height}"), screen);
    }
    for (width, height) in [(0, 0), (1, 1), (3, 60), (20, 2), (20, 5)] {
        let mut tui = Session::on(source(&shop()), width, height);
        tui.press("R G l J <enter> <esc>");
        tui.screen(width, height);
        tui.send(Msg::Resize(140, 40));
        assert!(tui.heading().contains("record"), "{width}x{height}");
    }
}

#[test]
fn key_and_command_open_the_view_at_the_selected_exchange() {
    let mut tui = open(&shop());
    assert!(tui.screen(140, 40).contains("2 records"));
    tui.press("j j");
    tui.press("2");
    assert_eq!(position(&tui), "━ records: record 6 of 15");
    assert_selected(&tui, "fetched billing 100 order-15");
    tui.press("j q");
    assert!(tui.heading().ends_with("exchange 3 of 5"));
    tui.press("R");
    assert_selected(&tui, "101 order-16");
    // Another view opens over it.
    tui.press("S q");
    assert_selected(&tui, "101 order-16");
    tui.enter(":", "1");
    assert!(tui.heading().ends_with("exchange 1 of 5"));
}

#[test]
fn enter_opens_the_record_in_its_message_and_escape_returns() {
    let mut tui = open(&shop());
    tui.press("R");
    for (moves, path, key) in [
        ("j", "TopicData[0].PartitionData[0].Records[0].records[1]  [0x", "order-16"),
        ("j j", "TopicData[0].PartitionData[0].Records[0].records[1]  [1:0x", "order-18"),
        ("j j j j j j", "Responses[0].Partitions[0].Records[1].records[2]  [1:0x", "order-19"),
    ] {
        tui.press(moves);
        let row = selected(&tui);
        tui.press("<enter>");
        assert_shows(&tui, path);
        assert_shows(&tui, &format!("\"{key}\""));
        assert_shows(&tui, "Esc records");
        tui.press("<esc>");
        assert_eq!(selected(&tui), row);
    }
    tui.click(5, 4);
    assert_selected(&tui, "100 order-15");
    tui.click(5, 4);
    assert_shows(&tui, "Records[0].records[0]  [0x");
}

#[test]
fn enter_opens_the_other_side_of_a_pair() {
    let mut tui = Session::on(source(&shop()), 200, 50);
    tui.press("j j R j <enter>");
    let screen = tui.screen(200, 50);
    let path = "Responses[0].Partitions[0].Records[0].records[1]  [0x";
    assert!(screen.contains(path), "{screen}");
}

#[test]
fn trace_visits_the_produce_and_each_fetch() {
    let mut tui = open(&shop());
    tui.press("R j j j J");
    assert_eq!(position(&tui), "━ record trace: occurrence 2 of 3");
    for client in ["later billing", "later audit", "produced shop"] {
        assert_selected(&tui, &format!("{client} 103 order-18"));
        tui.press("J");
    }
    // From the record in the tree, the trace continues with the next occurrence.
    tui.press("<enter> j j J");
    assert_selected(&tui, "later audit 103 order-18");
    tui.press("<esc>");
    assert_eq!(position(&tui), "━ records: record 4 of 15");
}

#[test]
fn trace_starts_from_a_record_in_the_tree() {
    let mut tui = open(&shop());
    tui.press("r J");
    assert_shows(&tui, "select a record");
    tui.press("G k");
    tui.enter(":", "path records[2].value");
    tui.press("J");
    assert_eq!(position(&tui), "━ record trace: occurrence 1 of 3");
    assert_selected(&tui, "produced shop 104 order-19");
    tui.press("<esc>");
    assert_shows(&tui, "records[2].value  [1:0x");
}

#[test]
fn rejected_record_is_traced_only_to_itself() {
    let mut tui = open(&shop());
    tui.press("R G J");
    assert_eq!(position(&tui), "━ record trace: occurrence 1 of 1");
    assert_selected(&tui, "NOT_LEADER");
}

#[test]
fn search_finds_keys_and_values_and_wraps() {
    let mut tui = open(&shop());
    tui.press("R");
    tui.enter("/", "WIDGET");
    assert_shows(&tui, "no key or value matches");
    tui.enter("/", "widget 16");
    assert_selected(&tui, "produced shop 101");
    tui.press(".");
    assert_selected(&tui, "fetched billing 101");
    tui.press(".");
    assert_shows(&tui, "search wrapped to the start");
    tui.enter("/", "order-19");
    tui.press(",");
    assert_selected(&tui, "fetched audit 104");
    tui.enter("/", "0xff00");
    assert_eq!(position(&tui), "━ records: record 14 of 15");
}

#[test]
fn filter_selects_records() {
    let mut tui = open(&shop());
    let heading = r#"━ records: record 1 of 3, filter key == "order-17""#;
    // The prompt of the exchange list passes a record filter on.
    tui.enter("f", r#"key == "order-17""#);
    assert_eq!(position(&tui), heading);
    tui.press("j F");
    assert_eq!(position(&tui), "━ records: record 8 of 15");
    tui.press("= <enter>");
    assert_eq!(position(&tui), heading);
    tui.press("f <ctrl-u> t o p <tab> = = <tab>");
    assert_shows(&tui, r#"record filter: topic=="orders""#);
    tui.press("<esc>");
    tui.enter("f", "kye == 1");
    assert_shows(&tui, "record filter: kye == 1");
    tui.press("<esc>");
    tui.enter(":", "filter offset > 1000");
    assert_shows(&tui, "no records match the filter");
    tui.press("<enter> J = q");
    tui.press("2");
    tui.enter(":", r#"filter client_id == "audit""#);
    assert!(tui.heading().contains("record 1 of 3"));
    // Binary and null keys.
    for moves in ["F G", "F G k"] {
        tui.press(moves);
        tui.press("= <enter>");
        assert!(tui.heading().contains("record 1 of 1"), "{}", tui.screen(140, 40));
    }
}

#[test]
#[ignore = "slow"]
fn filter_from_a_field_matches_any_record() {
    let mut traffic = shop();
    let inner =
        [(0, b"old-a"), (1, b"old-b")].map(|(n, key)| message(n, 0, Some(1), Some(key), None));
    let wrapper = message(1, 1, Some(1), None, Some(&compress(Codec::Gzip, &inner.concat())));
    produce(&mut traffic, 2, &inner.concat(), 200, 0);
    produce(&mut traffic, 2, &wrapper, 202, 0);
    let long = Batch::new(0, TIMESTAMP).record(0, Some(b"cafe"), Some(&[b'x'; 1000]), &[]);
    produce(&mut traffic, 9, &long.bytes(), 204, 0);
    let mut tui = open(&traffic);
    for (exchange, path, expected) in [
        ("1", "records[1].key", "exchange 1, 1 of 1 (8 total)"),
        ("2", "records[2].value", "exchange 2, 1 of 1 (8 total)"),
        ("2", "records[1]", "exchange 2, 1 of 1 (8 total)"),
        ("2", "records[1].headers[0].value", "exchange 2, 1 of 1 (8 total)"),
        ("5", "records[0].key", "exchange 5, 1 of 1 (8 total)"),
        ("5", "records[0].value", "exchange 5, 1 of 1 (8 total)"),
        ("5", "records[1].key", "exchange 5, 1 of 1 (8 total)"),
        ("6", "Records[1].key", "exchange 6, 1 of 2 (8 total)"),
        ("7", "value[1].key", "exchange 7, 2 of 2 (8 total)"),
        ("8", "records[0].key", "exchange 8, 1 of 1 (8 total)"),
        ("8", "records[0].value", "exchange 8, 1 of 1 (8 total)"),
    ] {
        tui.press("F");
        tui.enter(":", exchange);
        tui.enter(":", &format!("path {path}"));
        tui.press("= <enter>");
        assert_shows(&tui, expected);
    }
    // The record is in the second batch of one response, and in the first of another.
    tui.press("F");
    tui.enter(":", "4");
    tui.enter(":", "path records[0].key");
    tui.press("=");
    assert_shows(&tui, r#"b.records.exists(r, r.key == "order-17")"#);
    tui.press("<enter>");
    assert_shows(&tui, "exchange 4, 2 of 2 (8 total)");
}

#[test]
fn keys_do_not_wait_for_the_scan() {
    let source = source(&shop());
    let mut tui = open(&shop());
    let key = |code| Msg::Key(KeyEvent::new(code, KeyModifiers::NONE));
    assert_eq!(tui.app.update(key(KeyCode::Char('R'))), Effect::None);
    assert_eq!(position(&tui), "━ records, scanning 0%");
    let scan = tui.app.next_task().unwrap();
    assert!(tui.app.next_task().is_none());
    // The output of a superseded scan is ignored.
    tui.enter("f", "offset == 100");
    perform(&source, scan, &|| false, &mut |reply| drop(tui.app.update(reply)));
    assert!(tui.heading().contains("record 1 of 2"));
    // Enter takes effect once its row has loaded.
    tui.app.update(key(KeyCode::Char('F')));
    tui.app.update(key(KeyCode::Enter));
    tui.carry(Effect::None);
    assert_shows(&tui, "Records[0].records[0]  [0x");
}

#[test]
fn rows_far_apart_load_on_demand() {
    let mut traffic = Traffic::new();
    for n in 0..20 {
        let batch = orders(0, n * 250..(n + 1) * 250);
        produce(&mut traffic, 9, &batch.bytes(), i64::from(n) * 250, 0);
    }
    let mut tui = open(&traffic);
    tui.press("R G");
    assert_selected(&tui, "4999 order-4999");
    tui.enter("/", "order-2750");
    assert_eq!(position(&tui), "━ records: record 2751 of 5000");
    tui.press("k");
    assert_selected(&tui, "2749 order-2749");
}

#[test]
fn configured_keys_take_precedence() {
    let source = source(&shop());
    let config = Config::read("config.toml", "[keys]\nshow-stats = \"R\"\ndown = \"J\"\n");
    let mut tui = open(&shop());
    tui.app = App::new(source.title(), 140, 40, true).configured(config, Theme::Plain);
    tui.send(Msg::Status(source.status()));
    assert!(!tui.shows("is bound to both") && !tui.shows("R records"));
    tui.press("J");
    assert!(tui.heading().ends_with("exchange 2 of 5"));
    tui.press("2");
    assert!(tui.heading().contains("record 3 of 15"));
}

#[test]
#[ignore = "slow"]
fn records_of_a_log_segment() {
    let dir = tempfile::tempdir().unwrap();
    let partition = dir.path().join("orders-2");
    std::fs::create_dir(&partition).unwrap();
    let batches = [orders(0, 0..2), orders(2, 2..5).compressed(Codec::Zstd)];
    let log = batches.map(|batch| batch.bytes()).concat();
    std::fs::write(partition.join("00000000000000000000.log"), log).unwrap();
    let mut terminal = Terminal::start(&[partition.to_str().unwrap()], 120, 40);
    terminal.wait_for("2 batches");
    terminal.send("R");
    terminal.wait_for("record 1 of 5");
    terminal.wait_for("stored");
    terminal.send(":filter key == \"order-3\"\r");
    terminal.wait_for("record 1 of 1");
    terminal.send("\r");
    terminal.wait_for("records[1]  [1:0x");
    terminal.send("q");
    terminal.wait_for("record 1 of 1");
    terminal.send("qq");
    assert!(terminal.end().success());
}

/// The records of a late response are listed at its time.
#[test]
#[ignore = "slow"]
fn live_input_adds_records() {
    let mut traffic = Traffic::new();
    let pending = traffic.ask(2, "billing", ("Fetch", 12), &fetch_request());
    produce(&mut traffic, 9, &orders(0, 0..2).bytes(), 100, 0);
    let mut file = tempfile::NamedTempFile::new().unwrap();
    let start = traffic.file();
    file.write_all(&start).unwrap();
    let mut terminal = Terminal::start(&["--follow", file.path().to_str().unwrap()], 80, 24);
    terminal.wait_for("2 exchanges");
    terminal.send("R");
    terminal.wait_for("record 2 of 2, following");
    terminal.send("k");
    terminal.wait_for("record 1 of 2");
    terminal.wait_for("101 order-1");
    traffic.answer(&pending, &fetch_response(&orders(100, 0..2).bytes()));
    produce(&mut traffic, 9, &orders(0, 2..3).bytes(), 102, 0);
    file.write_all(&traffic.file()[start.len()..]).unwrap();
    terminal.wait_for("record 1 of 5");
    terminal.wait_for("102 order-2");
    terminal.wait_for("billing");
    terminal.send("L");
    terminal.wait_for("record 5 of 5, following");
    terminal.send("qq");
    assert!(terminal.end().success());
}

/// The keys `order-N` on the screen, as their numbers, from top to bottom.
fn order_numbers(tui: &Tui) -> Vec<u32> {
    let screen = tui.screen(140, 40);
    let rows = screen.lines().filter(|line| !line.contains("key: "));
    let numbers = rows.filter_map(|row| row.split_once("order-")?.1.get(..2)?.parse().ok());
    numbers.collect()
}

#[test]
fn sorts_by_a_column_with_null_keys_last() {
    let mut tui = open(&shop());
    tui.press("R");
    let captured = order_numbers(&tui);
    tui.enter(":", "sort key");
    assert_shows(&tui, "key↑");
    let ascending = [15, 15, 16, 16, 17, 17, 17, 18, 18, 18, 19, 19, 19];
    assert_eq!(order_numbers(&tui), ascending);
    tui.press("O");
    assert_shows(&tui, "key↓");
    assert!(order_numbers(&tui).iter().eq(ascending.iter().rev()));
    tui.press("G");
    assert_selected(&tui, "null null");
    // A filter keeps the order.
    tui.enter("f", "offset < 102");
    assert_eq!(order_numbers(&tui), [16, 16, 15, 15]);
    tui.press("F");
    tui.enter(":", "sort");
    assert_eq!(order_numbers(&tui), captured);
    tui.press("o");
    assert_shows(&tui, "exchange↓");
    assert_selected(&tui, "null null");
    tui.enter(":", "sort ofset");
    assert_shows(&tui, "did you mean offset?");
}

#[test]
fn searches_a_sorted_list_in_its_order() {
    let mut tui = open(&shop());
    tui.press("R");
    tui.enter(":", "sort client");
    tui.enter("/", "order-18");
    assert_selected(&tui, "audit");
    tui.press(".");
    assert_selected(&tui, "billing");
    tui.press(", ,");
    assert_selected(&tui, "shop");
    tui.press("<enter>");
    assert_shows(&tui, "order-18");
    assert!(!tui.heading().contains("records:"));
}

#[test]
fn three_visible_keys_find_a_record_by_key_at_80x24() {
    let mut tui = Session::on(source(&shop()), 80, 24);
    assert!(tui.screen(80, 24).contains("2 records"));
    tui.press("2");
    assert!(tui.screen(80, 24).contains("/ search"));
    tui.enter("/", "order-19");
    assert_selected(&tui, "order-19");
}

#[test]
fn shared_values_are_in_the_title_and_microseconds_go_first() {
    for (width, time) in [(140, "12:00:00.002000 "), (70, "12:00:00.002 ")] {
        let mut tui = Session::on(source(&shop()), width, 24);
        tui.press("2");
        let screen = tui.screen(width, 24);
        assert!(screen.contains("; topic orders, partition 2"), "{screen}");
        assert_eq!(screen.matches("orders").count(), 2, "{screen}");
        assert!(screen.contains(time), "{screen}");
    }
}

#[test]
fn a_trace_is_in_time_order_and_shows_the_delay() {
    let capture = timed_capture::session(Path::new("samples/cluster.pcap.zst"));
    let mut tui = Session::on(SessionSource::new(&capture, Catalogue::current()), 140, 40);
    tui.press("2");
    tui.enter("/", "order-1007");
    tui.press("J");
    let screen = tui.screen(140, 40);
    let fetch = screen.find("fetched 85.2 ms later").expect(&screen);
    assert!(screen.find("produced").unwrap() < fetch, "{screen}");
}

#[test]
fn routine_records_start_hidden_unless_there_are_no_others() {
    let with_metadata_log = |mut traffic: Traffic| {
        let partition = json!({"Records": hex(&orders(0, 0..2).bytes())});
        let topic = json!({"Topic": "__cluster_metadata", "Partitions": [partition]});
        let response = json!({"Responses": [topic]});
        traffic.exchange(9, "raft", ("Fetch", 12), &fetch_request(), &response);
        let mut tui = open(&traffic);
        tui.press("2");
        tui
    };
    let mut tui = with_metadata_log(shop());
    assert_eq!(position(&tui), "━ records: record 1 of 15, routine hidden");
    tui.press("H");
    assert_eq!(position(&tui), "━ records: record 1 of 17");
    let tui = with_metadata_log(Traffic::new());
    assert_eq!(position(&tui), "━ records: record 1 of 2");
}

#[test]
fn width_goes_to_values_and_to_what_tells_topics_apart() {
    let mut traffic = Traffic::new();
    let value = "v".repeat(300);
    for (nth, topic) in ["status", "offsets"].iter().cycle().take(30).enumerate() {
        let headers = [("trace", Some(value.as_bytes()))];
        let headers = if nth == 29 { &headers[..] } else { &[] };
        let batch = Batch::new(0, 0).record(0, Some(b"k"), Some(value.as_bytes()), headers);
        let partition = json!({"Index": 0, "Records": hex(&batch.bytes())});
        let name = format!("a-long-prefix-that-all-topics-of-the-cluster-share-{topic}");
        let request =
            json!({"Acks": 1, "TopicData": [{"Name": name, "PartitionData": [partition]}]});
        traffic.exchange(1, "shop", ("Produce", 9), &request, &json!({}));
    }
    let mut tui = Session::on(source(&traffic), 140, 24);
    tui.press("2");
    let screen = tui.screen(140, 24);
    let row = screen.lines().nth(5).unwrap();
    assert!(row.contains("-offsets") && row.contains(&value[..30]), "{screen}");
}
