//! The object tree and hex grid: column widths, summaries, errors, pairs and shading.

use kafscope::tui::{App, Config, Exchanges, Msg, Theme};
use ratatui::style::Color;
use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    tui_shop::{shop, source},
    tui_tree::{Tui, tree_rows},
};

const ERROR: &str = "6 (NOT_LEADER_OR_FOLLOWER)";

#[test]
fn the_tree_has_the_rows_and_columns_of_printed_output() {
    let mut traffic = Traffic::new();
    let request = json!({"Topics": [{"Name": "orders"}], "TimeoutMs": 30000});
    traffic.exchange(1, "c", ("DeleteTopics", 6), &request, &json!({}));
    let printed = traffic
        .run(&[
            "show",
            "--filter=true",
            "--request",
            "--only",
            "tree",
            "--wide",
        ])
        .stdout;
    let printed = Vec::from_iter(printed.lines().filter(|line| line.contains("+-- ")));
    let shown = tree_rows(&Tui::open(&traffic, 200, 50));
    assert_eq!(shown.len(), printed.len());
    for (shown, printed) in shown.iter().zip(printed) {
        // Every cell appears, in the same order. The TUI adds summaries, also in place of `= struct`.
        let mut rest = shown.as_str();
        let cells = printed.split("  ").map(str::trim);
        for cell in cells.filter(|&cell| cell != "= struct") {
            let at = rest.find(cell);
            rest = &rest[at.unwrap_or_else(|| panic!("{cell}\n{shown}")) + cell.len()..];
        }
    }
}

#[test]
fn a_wider_terminal_never_shows_fewer_columns() {
    let mut n_columns = 0;
    for width in (60..=340).step_by(2) {
        let mut tui = Tui::open(&shop(), width, 90);
        tui.run("5").press("<enter> g");
        let rows = tree_rows(&tui);
        assert!(
            rows.len() > 10 && rows.iter().all(|row| row.contains("B]")),
            "{}",
            tui.text()
        );
        let has = |text: &str| rows.iter().any(|row| row.contains(text));
        let (has_types, has_descriptions) = (has(" int16 "), has("length-delimited"));
        assert!(
            (has_types || width < 130) && (has_descriptions || width < 160),
            "{}",
            tui.text()
        );
        let n = usize::from(has_types) + usize::from(has_descriptions);
        assert!(n >= n_columns, "{}", tui.text());
        n_columns = n;
    }
}

#[test]
fn the_description_key_has_an_effect_at_every_width() {
    for width in [60, 80, 120, 200] {
        let mut tui = Tui::open(&shop(), width, 40);
        let is_described = |tui: &Tui| tui.line("Frame  ").contains("length-delimited");
        let at_first = is_described(tui.press("<enter> g"));
        assert_eq!(at_first, width == 200);
        assert_eq!(is_described(tui.press("m")), !at_first, "{}", tui.text());
        assert!(tree_rows(&tui).iter().all(|row| row.contains("B]")));
        assert_eq!(is_described(tui.press("m")), at_first, "{}", tui.text());
    }
}

#[test]
fn offsets_stay_visible_beside_a_long_value() {
    for width in [80, 120, 200] {
        let mut tui = Tui::open(&shop(), width, 40);
        let line = tui.run("5").press("<enter>").line("BaseOffset");
        assert!(line.contains("[0x"), "{}", tui.text());
        tui.find(ERROR);
    }
}

#[test]
fn configured_columns_keep_their_order() {
    let config = Config::read("c", "[columns]\ntree = [\"place\", \"name\"]");
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.session.app = App::new(String::new(), 120, 40, true).configured(config, Theme::Dark);
    tui.session.send(Msg::Status(source(&shop()).status()));
    let line = tui.line("Acks");
    assert!(line.starts_with("[0x") && !line.contains("-1"), "{line}");
}

#[test]
fn records_and_batches_are_summarised() {
    let mut tui = Tui::open(&shop(), 120, 60);
    tui.run("3").press("r <enter> z");
    tui.find("offsets 100-101, 2 records, uncompressed");
    tui.find(r#"key="order-15" value={"item":"widget 15"}"#);
    assert!(tui.line("PartitionData[0]").contains(" orders-2"));
    tui.run("path Partitions[0].Records[1]").press("h");
    let line = tui.line("▸ RecordBatch[1]");
    assert!(line.contains("offsets 102-104, 3 records, gzip"), "{line}");
    // Bytes that are not text never reach the terminal.
    tui.run("5").press("r");
    tui.run("path records[0]").find("key=0xff00 value=0x1b5b");
}

#[test]
fn summaries_name_topics_by_id_and_count_errors() {
    let id = "00000000-0000-0000-0000-00000000002a";
    let mut traffic = Traffic::new();
    let topics = json!({"Topics": [{"Name": "orders", "TopicId": id}]});
    traffic.exchange(1, "c", ("Metadata", 12), &json!({}), &topics);
    let partitions = (0..500).map(|n| json!({"PartitionIndex": n, "ErrorCode": 6 * (n / 497)}));
    let partitions: Vec<_> = partitions.collect();
    let response = json!({"Responses": [{"TopicId": id, "Partitions": partitions}]});
    traffic.exchange(1, "c", ("Fetch", 13), &json!({}), &response);
    let mut tui = Tui::open(&traffic, 200, 40);
    tui.press("j <enter>").assert_selected(ERROR);
    assert!(tui.line("▸ PartitionData[496]").contains(" orders-496"));
    let summary = "500 elements: orders-497 NOT_LEADER_OR_FOLLOWER (+2 more)";
    tui.run("path Responses[0].Partitions").press("h k");
    assert_eq!(tui.cell(summary).fg, Color::Red);
}

#[test]
fn summaries_mask_secrets() {
    let mut traffic = Traffic::new();
    let config = json!({"Name": "ssl.key.password", "Value": "hunter2"});
    let request = json!({"Resources": [{"ResourceName": "1", "Configs": [config]}]});
    traffic.exchange(1, "c", ("AlterConfigs", 2), &request, &json!({}));
    let mut tui = Tui::open(&traffic, 200, 40);
    tui.press("<enter> z").run("path Configs[0]").press("h");
    tui.find(r#"Name="ssl.key.password" Value=***"#);
    tui.lacks("hunter2");
    tui.press("s").find(r#"Value="hunter2""#);
}

#[test]
fn errors_are_red_and_the_selection_has_one_colour() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.run("5").press("<enter>");
    let (buffer, (_, y)) = (tui.buffer(), tui.find(ERROR));
    assert!((0..110).all(|x| buffer[(x, y)].style() == buffer[(0, y)].style()));
    tui.press("j");
    assert_eq!(tui.cell(ERROR).fg, Color::Red);
    assert_eq!(tui.cell("orders-2 NOT_LEADER_OR_FOLLOWER").fg, Color::Red);
    tui.press("p");
    assert_ne!(tui.cell("ErrorCode").fg, Color::Red);
}

#[test]
fn a_failed_exchange_shows_its_error_unless_the_user_chose_otherwise() {
    let mut tui = Tui::open(&shop(), 80, 24);
    tui.press("G").find(ERROR);
    tui.press("k").find("request: Fetch");
    // A chosen side stays, until Enter asks for the error.
    tui.press("r r j").find("request: Produce");
    tui.press("<enter>").assert_selected(ERROR);
    // Within the exchange, Enter returns to where the user was.
    tui.press("r <esc> <enter>").find("request: Produce");

    let mut tui = Tui::open(&shop(), 80, 24);
    tui.run("path Acks").run("5").find("request: Produce");
    tui.run("1").press("<esc> e <enter>").assert_selected(ERROR);
}

#[test]
fn a_search_hit_is_centred_even_in_the_request_of_a_failed_exchange() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.session.enter("/", "order-18");
    let (title, grid) = (tui.find("▌request").1, tui.find(" decompressed (").1);
    let screen = tui.session.screen(120, 40);
    let is_hit = |line: &str| line.starts_with('⟦') && line.contains(r#""order-18""#);
    let row = screen.lines().position(is_hit).unwrap() as u16;
    assert!(row.abs_diff((title + grid) / 2) <= 1, "{screen}");
    tui.session.enter("/", "0x04 ff 00");
    tui.find("exchange 5 of 5");
    tui.find("▌request: Produce");
}

#[test]
fn a_wide_screen_has_a_grid_for_each_side() {
    let mut tui = Tui::open(&shop(), 200, 50);
    tui.press("|");
    let (left, right) = (tui.find("request body"), tui.find("response body"));
    assert!(left.0 < 100 && right.0 > 100 && left.1 == right.1);
    // A click in the other grid selects its byte, which can be inspected and edited.
    tui.session.click(100 + 6 + 3 * 7, right.1 + 2);
    tui.find("correlation_id  [0x0004");
    assert!(tui.press("i").find("▌at 0x0007").0 < 100);
    tui.press("i c 7 f <esc>").find(", edited");
    // The edit survives leaving the exchange, whichever side is active.
    tui.press("r n").lacks(", edited");
    assert!(tui.press("p").find(", edited").0 > 100);
    tui.find(" 127 ");
    tui.press("|").lacks("response: Produce");
}

#[test]
fn the_sides_of_a_pair_stay_in_place_around_a_failed_exchange() {
    let mut tui = Tui::open(&shop(), 200, 50);
    tui.press("|");
    for (key, api) in [("G", "Produce"), ("k", "Fetch"), ("j", "Produce")] {
        assert!(tui.press(key).find(&format!("request: {api}")).0 < 100);
        assert!(tui.find(&format!("response: {api}")).0 >= 100);
    }
    tui.press("<enter>").assert_selected(ERROR);
    // A hit on the inactive side activates it.
    tui.session.enter("/", "0x04 ff 00");
    tui.find("▌request: Produce");
}

#[test]
fn neighbouring_fields_differ_in_every_theme() {
    let mut tui = Tui::open(&shop(), 120, 40);
    for theme in ["dark", "light", "16", "none"] {
        let (x, y) = tui.run(&format!("theme {theme}")).find("0000  00 00");
        let buffer = tui.buffer();
        let style = |byte: u16| buffer[(x + 6 + 3 * byte, y)].style();
        // The API key, the API version and the correlation id are all in the header.
        assert_eq!(
            (style(4), style(6), style(8)),
            (style(5), style(7), style(11))
        );
        assert!(style(5) != style(6) && style(7) != style(8), "{theme}");
    }
}
