//! The list, the tree and the grid show the same thing.

use std::{assert_matches, collections::BTreeMap, ops::Range};

use kafscope::internals::{
    records::Codec,
    schema::Catalogue,
    tui::{Effect, Msg, SessionSource, Task},
};
use ratatui::{crossterm::event::KeyCode, style::Modifier};
use regex::Regex;
use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    full_fetch::full_fetch,
    random::Random,
    sweep::property,
    timed_capture,
    tui_shop::{TIMESTAMP, fetch, orders, produce, shop},
    tui_tree::{Tui, tree_rows},
};

const SIZES: [(u16, u16); 3] = [(80, 24), (120, 40), (200, 50)];

fn sample(name: &str, (width, height): (u16, u16)) -> Tui {
    let session = Box::leak(Box::new(timed_capture::session(format!("samples/{name}").as_ref())));
    Tui::on(SessionSource::new(session, Catalogue::current()), width, height)
}

/// The span in the selected row of the tree.
fn selected_span(tui: &Tui) -> Range<usize> {
    let span = Regex::new(r"0x([0-9a-f]{4,}), ?(\d+)B").unwrap();
    let (buffer, text) = (tui.buffer(), tui.text());
    let found = (0..).zip(text.lines()).find_map(|(y, line)| {
        let found = span.captures(line)?;
        let x = line[..found.get(0)?.start()].chars().count() as u16;
        let at = usize::from_str_radix(&found[1], 16).unwrap();
        let is_selected = buffer[(x, y)].modifier.intersects(Modifier::REVERSED | Modifier::BOLD);
        is_selected.then(|| at..at + found[2].parse::<usize>().unwrap())
    });
    found.unwrap_or_else(|| panic!("{text}"))
}

/// Whether each visible byte is marked, by its offset.
fn grid(tui: &Tui) -> BTreeMap<usize, bool> {
    let row = Regex::new(r"^([0-9a-f]{4,}) ((?:[ \[\]][0-9a-f*]{2})+)").unwrap();
    let (buffer, mut bytes) = (tui.buffer(), BTreeMap::new());
    for (y, line) in (0..).zip(tui.text().lines()) {
        let Some(found) = row.captures(line) else {
            continue;
        };
        let start = usize::from_str_radix(&found[1], 16).unwrap();
        for column in 0..found[2].len() / 3 {
            let x = (found[1].len() + 2 + 3 * column) as u16;
            let cell = &buffer[(x, y)];
            let is_marked = cell.modifier.contains(Modifier::REVERSED);
            bytes.insert(start + column, is_marked);
        }
    }
    bytes
}

/// Presses random keys. After each, the grid marks the selected field and shows all of it that fits.
fn walk(name: &str, size: (u16, u16), random: &mut Random, n_keys: usize) {
    const KEYS: [&str; 14] =
        ["j", "j", "j", "j", "k", "l", "h", "n", "n", "p", "r", "G", "<ctrl-b>", "<tab>"];
    let mut tui = sample(name, size);
    tui.run(["theme dark", "theme light", "theme 16", "theme none"][random.below(4)]);
    tui.run(&(1 + random.below(20)).to_string());
    let mut opening = Some(selected_span(&tui));
    for _ in 0..n_keys {
        let key = KEYS[random.below(KEYS.len())];
        let is_in_list = tui.line("━ ").contains(": exchange ");
        let text = tui.press(key).text();
        if text.contains(" in the capture; r shows") {
            continue;
        }
        let (span, bytes) = (selected_span(&tui), grid(&tui));
        let stays_in_list = tui.line("━ ").contains(": exchange ");
        // From the list, a message may open on a struct, which is not marked.
        if stays_in_list && !bytes.values().any(|&is_marked| is_marked) {
            continue;
        }
        let may_be_new = is_in_list || ["n", "p", "r"].contains(&key);
        // A pane that shrinks can move the opening selection to the subject.
        let is_kept = opening.is_some_and(|before| before == span || key == "<tab>");
        opening = (may_be_new || is_kept).then(|| span.clone());
        for (at, &is_marked) in &bytes {
            assert_eq!(is_marked, span.contains(at), "{key}, byte {at:x}\n{text}");
        }
        let follows_cursor = text.contains("━ bytes") || text.contains("━ decompressed");
        let is_whole = span.clone().all(|at| bytes.contains_key(&at));
        let starts_on_top = bytes.keys().next() == Some(&(span.start & !15));
        // The grid keeps the header in view for a struct on which the message has opened.
        let shows_start = opening.is_some() && bytes.contains_key(&span.start);
        assert!(is_whole || starts_on_top || follows_cursor || shows_start, "{key}\n{text}");
    }
}

fn the_grid_marks_and_shows_the_selected_field(n_rounds: usize) {
    walk("topics.pcap", (80, 24), &mut Random(1), n_rounds);
}

property!(the_grid_marks_and_shows_the_selected_field, quick: 5, slow: 40);

#[test]
#[ignore = "slow"]
fn the_grid_marks_and_shows_the_selected_field_in_the_samples() {
    let mut random = Random(2);
    for name in ["cluster.pcap.zst", "production.pcap.zst", "workload.pcap.zst"] {
        for size in SIZES.into_iter().chain([(100, 30)]) {
            walk(name, size, &mut random, 200);
        }
    }
}

#[test]
fn the_grid_scrolls_no_further_than_the_field_needs() {
    let mut tui = Tui::open(&shop(), 80, 24);
    tui.run("path base_offset");
    for _ in 0..12 {
        let before = grid(&tui);
        let span = selected_span(tui.press("j"));
        let last = before.keys().last().unwrap().max(&(span.end - 1)) / 16;
        assert_eq!(grid(&tui).keys().last().unwrap() / 16, last, "{}", tui.text());
    }
}

#[test]
fn a_range_of_bytes_is_marked_across_fields() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.run("0x3").press("<shift-right> <shift-right> <shift-right>");
    let marked = grid(&tui).into_iter().filter_map(|(at, is_marked)| is_marked.then_some(at));
    assert_eq!(Vec::from_iter(marked), [3, 4, 5, 6]);
}

#[test]
fn an_exchange_opens_on_its_error_or_else_its_first_record() {
    for (width, height) in SIZES {
        let mut tui = Tui::open(&shop(), width, height);
        for (side, n) in [("request:", 15), ("request:", 17), ("response:", 15), ("response:", 17)]
        {
            assert!(tui.line(side).contains("› orders-2 ›"), "{}", tui.text());
            assert!(tui.line("+-- key ").contains(&format!("order-{n}")), "{}", tui.text());
            assert!(tui.line("+-- value ").contains(&format!("widget {n}")), "{}", tui.text());
            tui.press("j");
        }
        assert!(tui.line("+-- ErrorCode").contains("NOT_LEADER_OR_FOLLOWER"), "{}", tui.text());
    }
}

#[test]
fn a_large_response_opens_on_its_first_record() {
    let tui = Tui::open(&full_fetch("last"), 80, 24);
    assert!(tui.line("+-- value ").contains(r#"{"id":0"#), "{}", tui.text());
}

#[test]
fn a_key_with_many_fields_leaves_room_for_the_value() {
    let key = br#"{"a":1,"b":2,"c":3,"d":4,"e":5,"f":6}"#;
    let batch = Batch::new(0, TIMESTAMP).record(0, Some(key), Some(b"paid"), &[]);
    let mut traffic = Traffic::new();
    produce(&mut traffic, 9, &batch.compressed(Codec::Lz4).bytes(), 0, 0);
    let tui = Tui::open(&traffic, 80, 24);
    assert!(tui.line("▸ key ").contains(r#"{"a":1,"#), "{}", tui.text());
    assert!(tui.line("+-- value ").contains("paid"), "{}", tui.text());
}

#[test]
fn a_response_stays_open_while_a_new_filter_runs() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.press("j j").find("response: FetchResponse");
    tui.press("f n > 1");
    let app = &mut tui.session.app;
    let query = app.update(Msg::Key(KeyCode::Enter.into()));
    assert_matches!(query, Effect::Run(Task::Query { .. }));
    let (first, wanted) = app.wanted_rows();
    assert!(wanted.is_empty(), "{wanted:?}");
    app.update(Msg::Rows { first, rows: Vec::new() });
    tui.find("response: FetchResponse");
    tui.session.carry(query);
    tui.find("response: FetchResponse");
}

#[test]
fn a_chosen_side_holds_only_for_its_api() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.run("3").press("r j").find("request: Fetch");
    tui.press("j").find("response: Produce");
    tui.run("1").press("r j").find("response: Produce");
    tui.press("j").find("request: Fetch");
}

#[test]
fn a_chosen_field_outlasts_a_message_that_lacks_it() {
    let mut traffic = Traffic::new();
    for records in [orders(0, 1..2).bytes(), Vec::new(), orders(1, 2..3).bytes()] {
        fetch(&mut traffic, 1, "billing", &records);
    }
    let mut tui = Tui::open(&traffic, 120, 40);
    tui.run("path base_offset").press("n n").assert_selected("base_offset");
}

#[test]
fn errors_and_timestamps_are_whole_in_straight_columns() {
    let mut traffic = shop();
    let response = json!({"Topics": [{"Name": "orders", "ErrorCode": 44}, {"ErrorCode": 45}]});
    traffic.exchange(1, "admin", ("CreateTopics", 5), &json!({}), &response);
    traffic.exchange(1, "admin", ("Heartbeat", 4), &json!({}), &json!({"ErrorCode": 73}));
    let mut tui = Tui::open(&traffic, 80, 24);
    assert!(tui.run("6").line("+-- ErrorCode").contains("= 44 (POLICY_VIOLATION)"));
    let columns =
        tree_rows(&tui).into_iter().map(|row| row.split("[0x").next().unwrap().chars().count());
    assert_eq!(columns.clone().min(), columns.max());
    assert!(tui.run("7").line("+-- ErrorCode").contains(" TOPIC_DELETION_DISABLED "));
    tui.resize(120, 40).run("1").run("path base_timestamp");
    assert!(tui.line("+-- base_timestamp").contains("T12:00:00.000Z)"), "{}", tui.text());
    assert!(tui.run("path client_id").line("+-- client_id").contains(" string "), "{}", tui.text());
}

#[test]
fn a_search_from_the_list_finds_rows_and_keeps_the_focus() {
    let mut tui = Tui::open(&shop(), 120, 40);
    for (text, n) in
        [("Fetch", 3), ("audit", 4), ("not_leader", 5), ("5 records", 3), ("Produce", 5)]
    {
        tui.session.enter("/", text);
        assert!(tui.line(&format!("exchange {n} of 5")).starts_with('━'), "{}", tui.text());
    }
    tui.press("n").find("1 of 3 matching rows");
    tui.find("search wrapped");
    tui.press("N N").find("exchange 2 of 5");
}

#[test]
fn a_search_without_a_matching_row_says_so_and_searches_the_messages() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.session.enter("/", "order-18");
    tui.find("no row matches");
    tui.assert_selected("= \"order-18\"");
    // From the tree, the rows do not come first.
    tui.session.enter("/", "audit");
    tui.assert_selected("= \"audit\"");
}

#[test]
fn quitting_a_record_returns_to_its_tab() {
    let mut tui = Tui::open(&shop(), 120, 40);
    let records = tui.press("2").text();
    tui.press("<enter>").find("q back");
    assert_eq!(tui.press("q").text(), records);
}

#[test]
fn a_bare_time_is_a_command() {
    let [bare, named] = ["13:07:54", "time 13:07:54"]
        .map(|command| sample("cluster.pcap.zst", (120, 40)).run(command).text());
    assert_eq!(bare, named);
    assert!(!bare.contains("exchange 1 of"), "{bare}");
}

#[test]
fn the_grid_offers_the_inspector() {
    Tui::open(&shop(), 80, 24).press("<enter> <tab>").find("i inspect");
}

#[test]
fn an_offset_is_in_the_frame_until_the_user_moves_in_decompressed_data() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.run("2").run("0x4").find("RequestHeader.request_api_key");
    tui.press("d").run("0x5").find("records[0].key  [1:");
}

#[test]
fn a_field_that_was_searched_for_stays_selected() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.session.enter("/", ".HighWatermark");
    tui.press("<esc> n").assert_selected("+-- HighWatermark");
    tui.find("exchange 4 of 5");
}

#[test]
fn a_folded_value_stays_folded_and_a_compressed_message_can_be_edited() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.run("2").press("<enter> h n p").find("▸ value");
    tui.press("c").find("editing");
}

#[test]
fn the_name_of_an_api_does_not_match_part_of_a_word() {
    let mut tui = sample("cluster.pcap.zst", (80, 24));
    for (text, title) in
        [("Produc", "InitProducerIdRequest"), ("Produce", "request: ProduceRequest")]
    {
        tui.session.enter("/", text);
        tui.find(title);
    }
}

#[test]
fn the_focus_stays_on_its_side_of_a_pair() {
    let mut tui = Tui::open(&shop(), 200, 50);
    tui.press("| <enter> r n").find("━ response: Produce");
    tui.press("| p").find("━ request: Produce");
}

#[test]
fn decoding_again_keeps_the_first_record() {
    Tui::open(&shop(), 80, 24).press("j <enter> a <enter>").assert_selected("+-- value ");
}
