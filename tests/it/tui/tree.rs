//! The object tree and hex grid: column widths, summaries, errors, pairs and shading.

use kafscope::internals::{
    schema::Catalogue,
    tui::{App, Config, Exchanges, Msg, SessionSource, Theme},
};
use ratatui::style::{Color, Modifier};
use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    random::Random,
    sweep,
    tui_shop::{shop, source},
    tui_tree::{Tui, tree_rows},
    tui_workload::capture,
};

const ERROR: &str = "+-- ErrorCode";

#[test]
fn the_tree_has_the_rows_and_columns_of_printed_output() {
    let mut traffic = Traffic::new();
    let request = json!({"Topics": [{"Name": "orders"}], "TimeoutMs": 30000});
    traffic.exchange(1, "c", ("DeleteTopics", 6), &request, &json!({}));
    let printed =
        traffic.run(&["show", "--filter=true", "--request", "--only", "tree", "--wide"]).stdout;
    let printed = Vec::from_iter(printed.lines().filter(|line| line.contains("+-- ")));
    let shown = tree_rows(&Tui::open(&traffic, 200, 50));
    assert_eq!(shown.len(), printed.len());
    for (shown, printed) in shown.iter().zip(printed) {
        // Every cell appears, in the same order. The TUI adds summaries, also in place of `= struct`.
        let mut rest = shown.as_str();
        let cells = printed.split("  ").map(str::trim);
        for cell in cells.filter(|&cell| cell != "= struct") {
            // A long description ends at the edge of the pane.
            let cell = cell.get(..40).unwrap_or(cell);
            let at = rest.find(cell);
            rest = &rest[at.unwrap_or_else(|| panic!("{cell}\n{shown}")) + cell.len()..];
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_wider_terminal_never_shows_fewer_columns() {
    let mut n_columns = 0;
    for width in (60..=340).step_by(2) {
        let mut tui = Tui::open(&shop(), width, 90);
        tui.run("5").press("<enter> g");
        let rows = tree_rows(&tui);
        assert!(rows.len() > 10 && rows.iter().all(|row| row.contains("B]")), "{}", tui.text());
        let has = |text: &str| rows.iter().any(|row| row.contains(text));
        let (has_types, has_descriptions) = (has(" int16 "), has("length-delimited"));
        assert!((has_types || width < 80) && (has_descriptions || width < 172), "{}", tui.text());
        let n = usize::from(has_types) + usize::from(has_descriptions);
        assert!(n >= n_columns, "{}", tui.text());
        n_columns = n;
    }
}

#[test]
fn the_description_key_has_an_effect_at_every_width() {
    for width in [60, 80, 120, 200] {
        let mut tui = Tui::open(&shop(), width, 40);
        let is_described = |tui: &Tui| tui.text().contains("length-delimited");
        let is_below = |tui: &Tui| !tui.line("length-delimited").contains("Frame");
        assert_eq!(is_described(tui.press("<enter> g")), width >= 200);
        assert!(is_below(tui.press("m")), "{}", tui.text());
        assert!(tree_rows(&tui).iter().all(|row| row.contains("B]")));
        assert_eq!(is_described(tui.press("m")), width >= 200, "{}", tui.text());
        assert!(width < 200 || !is_below(&tui), "{}", tui.text());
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
    let line = tui.run("path Index").line("+-- Index");
    assert!(line.starts_with("[0x") && !line.contains("= 2"), "{line}");
}

#[test]
fn records_and_batches_are_summarised() {
    let mut tui = Tui::open(&shop(), 200, 60);
    tui.run("3").press("<enter> z g");
    tui.find("offsets 100-101, 2 records, uncompressed");
    tui.find(r#"key="order-15" value={"item":"widget 15"}"#);
    assert!(tui.line("PartitionData[0]").contains(" partition 2 "));
    tui.run("path Partitions[0].Records[1]").press("h");
    let line = tui.line("▸ RecordBatch[1]");
    assert!(line.contains("offsets 102-104, 3 records, gzip"), "{line}");
    // Control characters never reach the terminal.
    tui.run("5").press("r");
    tui.run("path records[0]").find(r#"key=0xff00 value="\u{1b}[2J\u{202e}\n""#);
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
    assert!(tui.line("▸ PartitionData[496]").contains(" partition 496 "));
    let summary = "500 elements: partition 497 NOT_LEADER_OR_FOLLOWER (+2";
    tui.run("path Responses[0].Partitions").press("h k");
    assert_eq!(tui.cell(summary).fg, Color::Red);
    tui.find("orders-497 NOT_LEADER_OR_FOLLOWER (+2 more)");
}

#[test]
fn the_summary_of_a_partition_has_its_leader_and_isr() {
    let mut traffic = Traffic::new();
    let partition = json!({"PartitionIndex": 308, "LeaderId": 2, "ReplicaNodes": [1, 2, 3], "IsrNodes": [2, 3]});
    let topics = json!({"Topics": [{"Name": "orders", "Partitions": [partition]}]});
    traffic.exchange(1, "c", ("Metadata", 12), &json!({}), &topics);
    let mut tui = Tui::open(&traffic, 120, 50);
    tui.press("<enter> r").find("partition 308 leader=2 isr=2,3");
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
    let mut tui = Tui::open(&shop(), 200, 50);
    tui.run("5").press("<enter>");
    let (buffer, (_, y)) = (tui.buffer(), tui.find(ERROR));
    assert!((0..110).all(|x| buffer[(x, y)].style() == buffer[(0, y)].style()));
    tui.press("j");
    assert_eq!(tui.cell("6 (NOT_LEADER_OR_FOLLOWER)").fg, Color::Red);
    assert_eq!(tui.cell("orders-2 NOT_LEADER_OR_FOLLOWER").fg, Color::Red);
    tui.run("1");
    assert_ne!(tui.cell("ErrorCode").fg, Color::Red);
}

#[test]
fn a_failed_exchange_shows_its_error_unless_the_user_chose_otherwise() {
    let mut tui = Tui::open(&shop(), 80, 24);
    tui.press("G").find(ERROR);
    tui.press("g").find("request: Produce");
    // A chosen side stays, until Enter asks for the error.
    tui.press("r r G").find("request: Produce");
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
    let (title, grid) = (tui.find("━ request").1, tui.find(" decompressed (").1);
    let screen = tui.session.screen(120, 40);
    let is_hit = |line: &str| line.starts_with('⟦') && line.contains(r#""order-18""#);
    let row = screen.lines().position(is_hit).unwrap() as u16;
    assert!(row.abs_diff((title + grid) / 2) <= 1, "{screen}");
    tui.session.enter("/", "0x04 ff 00");
    tui.find("exchange 5 of 5");
    tui.find("━ request: Produce");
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
    assert!(tui.press("i").find("┌ at 0x0007").0 < 100);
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
    tui.find("━ request: Produce");
}

#[test]
fn neighbouring_fields_differ_in_every_theme() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.run("path Frame.size");
    for theme in ["dark", "light", "16", "none"] {
        let (x, y) = tui.run(&format!("theme {theme}")).find("0000  00 00");
        let buffer = tui.buffer();
        let style = |byte: u16| buffer[(x + 6 + 3 * byte, y)].style();
        // The API key, the API version and the correlation id are all in the header.
        assert_eq!((style(4), style(6), style(8)), (style(5), style(7), style(11)));
        assert!(style(5) != style(6) && style(7) != style(8), "{theme}");
    }
}

/// The focused tree without its title and scrollbar.
fn tree_pane(tui: &Tui) -> Vec<String> {
    let (text, top) = (tui.text(), tui.find("━ ").1 + 1);
    let is_grid = |line: &str| line.starts_with("─ bytes (") || line.starts_with("─ decompressed ");
    let lines = text.lines().skip(top.into());
    let lines = lines.take_while(|line| !is_grid(line));
    let trimmed = |line: &str| line.trim_end_matches(['│', '┃', '!', '╬', ' ']).to_owned();
    lines.map(trimmed).collect()
}

/// The indentation of a row; `None` for a line that is not a row.
fn indentation(line: &str) -> Option<usize> {
    let rest = line.trim_start_matches(['|', ' ']);
    (rest.starts_with("+-") || rest.starts_with("…-")).then(|| line.len() - rest.len())
}

/// The location that ends a row or follows a path: `[0x0004, 2B]`.
fn place(line: &str) -> Option<&str> {
    let end = line.find("B]")? + 2;
    Some(&line[line[..end].rfind('[')?..end])
}

/// The text below the grid, on one line.
fn status(tui: &Tui) -> String {
    let text = tui.text();
    let lines = Vec::from_iter(text.lines());
    let last = &lines[lines.len() - 3..lines.len() - 1];
    last.join(" ")
}

/// Calls `check` with the focus in the tree, for seeded sizes, messages, folds and selections.
fn for_any_selection(seed: u64, mut check: impl FnMut(&mut Tui, &mut Random)) {
    let mut random = Random(seed);
    let workload = SessionSource::new(capture(), Catalogue::current());
    for source in [source(&shop()), workload] {
        let n_exchanges = source.status().len;
        let mut tui = Tui::on(source, 80, 24);
        for _ in 0..sweep::size(20, 50) {
            tui.resize(60 + random.below(180) as u16, 20 + random.below(40) as u16);
            tui.run(&(1 + random.below(n_exchanges)).to_string());
            for _ in 0..2 {
                if !tui.line("━ ").starts_with("━ re") {
                    tui.press("<tab>");
                }
            }
            for _ in 0..random.below(8) {
                let keys =
                    ["r", "G", "g", "j j j j j", "G k k k k k k k k k", "h", "l", "m", "* *"];
                tui.press(keys[random.below(keys.len())]);
            }
            if !tui.press("j").text().contains(" in the capture;") {
                check(&mut tui, &mut random);
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_row_has_its_offset_and_a_type_from_80_columns() {
    let mut n_numbers = 0;
    for_any_selection(1, |tui, _| {
        let has_types = tui.buffer().area.width >= 80;
        for row in tree_pane(tui).iter().filter(|line| indentation(line).is_some()) {
            assert!(place(row).is_some(), "{row}\n{}", tui.text());
            if has_types && row.contains("+-- length ") {
                n_numbers += 1;
                let (before_value, _) = row.split_once(" = ").unwrap();
                assert!(before_value.contains("int"), "{row}\n{}", tui.text());
            }
        }
    });
    assert!(n_numbers > 10, "{n_numbers}");
}

#[test]
#[ignore = "slow"]
fn the_title_names_the_ancestors_of_the_selection() {
    let mut random = Random(3);
    let mut tui = Tui::open(&shop(), 80, 24);
    tui.run("3").press("<enter>");
    for _ in 0..80 {
        tui.resize(100 + random.below(140) as u16, 20 + random.below(30) as u16);
        let (batch, base_offset, n_records) = [(0, 100, 2), (1, 102, 3)][random.below(2)];
        let record = random.below(n_records);
        let field = ["key", "value.item", "headers[0].value"][random.below(3)];
        tui.run(&format!("path Records[{batch}].records[{record}].{field}"));
        let ancestors = format!("› offset {}, {} of {n_records}", base_offset + record, record + 1);
        assert!(tui.line("━ response").contains(&ancestors), "{ancestors}\n{}", tui.text());
    }
}

#[test]
#[ignore = "slow"]
fn a_click_selects_the_row_under_the_pointer_and_moves_nothing() {
    let (mut n_screens, mut n_clicks) = (0, 0);
    for_any_selection(4, |tui, random| {
        n_screens += 1;
        // The focused pane grows, which can leave the tree without a row to click.
        let title = tui.line("━ ").replace('━', "");
        for _ in 0..random.below(3) {
            tui.press("<tab>");
        }
        let text = tui.text();
        let Some(top) = text.lines().position(|line| line.contains(title.trim())) else {
            return;
        };
        let rows = text.lines().enumerate().skip(top + 1);
        let rows = Vec::from_iter(rows.filter(|(_, line)| indentation(line).is_some()));
        let Some(&(y, row)) = rows.get(random.below(rows.len().max(1))) else {
            return;
        };
        tui.session.click(random.below(50) as u16, y as u16);
        let is_selected = tui.buffer()[(0, y as u16)].modifier.contains(Modifier::REVERSED);
        let clicked = tui.text().lines().nth(y).unwrap().to_owned();
        assert!(is_selected && place(&clicked) == place(row), "{y}\n{text}{}", tui.text());
        n_clicks += 1;
    });
    assert!(n_clicks > n_screens / 2, "only {n_clicks} of {n_screens} screens had a row to click");
}

#[test]
#[ignore = "slow"]
fn the_smallest_screens_can_be_drawn_and_clicked() {
    for_any_selection(5, |tui, random| {
        let (width, height) = (1 + random.below(45) as u16, 1 + random.below(14) as u16);
        tui.resize(width, height).press("m j <tab>");
        tui.session.click(random.below(width.into()) as u16, random.below(height.into()) as u16);
        assert_eq!(tui.text().lines().count(), usize::from(height));
        assert_eq!(tui.resize(1, 1).press("m k").text().lines().count(), 1);
    });
}

#[test]
fn the_focused_pane_grows_unless_the_user_has_sized_it() {
    for (width, height) in [(80, 24), (120, 40), (200, 50)] {
        let workload = SessionSource::new(capture(), Catalogue::current());
        let mut tui = Tui::on(workload, width, height);
        let heights = |tui: &Tui| {
            let (tree, grid) = (tui.find("request: ").1, tui.find("decompressed (").1);
            [tree - 2, grid - tree, height - grid]
        };
        tui.run("23").press("<esc> <esc>");
        let by_focus = [(); 3].map(|()| (heights(&tui), tui.press("<tab>")).0);
        for (pane, other) in [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)] {
            assert!(by_focus[pane][pane] > by_focus[other][pane], "{by_focus:?}");
        }
        // The list keeps its title, its header and three rows.
        assert!(by_focus[1][0] >= 5, "{by_focus:?}");
        let chosen = heights(tui.press("-"))[0];
        assert_eq!(heights(tui.press("<tab>"))[0], chosen);
    }
}

#[test]
fn the_punctuation_of_json_has_no_rows_and_selects_its_object() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.run("path value.item").lacks("syntax");
    tui.press("<tab> h").find("[7b]");
    assert!(status(&tui).contains("records[0].value  ["), "{}", tui.text());
    tui.lacks("syntax");
    // Unfolding everything and folding it again is not put off by the rows that are left out.
    tui.press("<esc> *").lacks("Record[0]");
}

#[test]
fn the_selected_field_is_shown_whole() {
    let name = "0123456789".repeat(15);
    let mut traffic = Traffic::new();
    let request = json!({"Topics": [{"Name": name}]});
    traffic.exchange(1, "c", ("DeleteTopics", 6), &request, &json!({}));
    let mut tui = Tui::open(&traffic, 200, 50);
    let y = tui.run("path Topics[0].Name").find("D  E  F").1;
    let x = tui.line("D  E  F").find("Name  string").unwrap();
    let text = tui.text();
    let lines = text.lines().skip(usize::from(y) + 1).take(3);
    let beside = String::from_iter(lines.flat_map(|line| line.chars().skip(x)));
    assert!(beside.starts_with(&format!("\"{name}\"")), "{text}");
    assert!(tui.line("+-- Name").contains("The topic name."), "{text}");
    let narrow = tui.resize(80, 24).text();
    assert!(narrow.replace('\n', "").contains(&name), "{narrow}");
}
