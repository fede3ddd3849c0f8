//! The table component of the TUI and the findings table.

use std::io::Write;

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser},
    tui::{Effect, Msg, SessionSource},
};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseEventKind};
use serde_json::json;

use crate::support::{
    capture_builder::Traffic, pty::Terminal, tui_session::Session, tui_workload::capture,
};

type Tui = Session<SessionSource<'static>>;

fn workload() -> Tui {
    Session::on(SessionSource::new(capture(), Catalogue::current()), 80, 24)
}

fn incident(name: &str) -> Tui {
    let path = format!("tests/data/incidents/{name}.pcap.zst");
    let session =
        kafscope::internals::session::Session::open(&[Input::named(&path)], Options::default());
    let session = Box::leak(Box::new(session.unwrap()));
    session.run(&mut SchemaSummariser::new(Catalogue::current()));
    Session::on(SessionSource::new(session, Catalogue::current()), 80, 24)
}

fn squeeze(text: &str) -> String {
    let text = text.replace(['⟦', '⟧'], "");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Asserts that the 80x24 screen has `text`, however it is wrapped and spaced.
#[track_caller]
fn assert_shows(tui: &Tui, text: &str) {
    let screen = tui.screen(80, 24);
    assert!(squeeze(&screen).contains(text), "{text}\n{screen}");
}

/// The screen row of the title bar.
fn title_row(tui: &Tui) -> usize {
    let screen = tui.screen(80, 24);
    screen.lines().position(|line| line.contains('━')).unwrap()
}

fn title(tui: &Tui) -> String {
    squeeze(tui.screen(80, 24).lines().nth(title_row(tui)).unwrap().trim_end_matches('━'))
}

fn selected(tui: &Tui) -> String {
    let screen = tui.screen(80, 24);
    let mut rows = screen.lines().skip(title_row(tui) + 1);
    squeeze(rows.find(|line| line.contains('⟦')).unwrap())
}

/// The screen column at which `text` starts in `row`.
fn column_of(tui: &Tui, row: usize, text: &str) -> u16 {
    let screen = tui.screen(80, 24).replace(['⟦', '⟧'], "");
    let (before, _) = screen.lines().nth(row).unwrap().split_once(text).unwrap();
    before.chars().count() as u16
}

#[test]
fn one_key_shows_the_main_problem_and_another_its_evidence() {
    let mut tui = incident("librdkafka-3.9.2-produce-failures");
    tui.press("3");
    let row = selected(&tui);
    assert!(row.contains("writes to topic orders-22 failed"), "{row}");
    for text in ["Produce requests failed with", " fix ", "Enter evidence"] {
        assert_shows(&tui, text);
    }
    tui.press("<enter>");
    let heading = title(&tui);
    assert!(heading.contains("50 of 50 Produce requests"), "{heading}");
    assert_shows(&tui, "batch_length");
    // Esc leaves the message, and then the evidence.
    tui.press("<enter> <esc>");
    assert_eq!(title(&tui), heading);
    tui.press("<esc>");
    assert_eq!(selected(&tui), row);
    tui.press("1");
    assert!(!title(&tui).contains("produce-failures topic"));
}

#[test]
fn two_keys_show_why_a_group_rebalanced() {
    let mut tui = incident("librdkafka-3.9.2-poll-timeout");
    assert_shows(&tui, "5 groups");
    tui.press("5");
    assert_shows(&tui, "Enter rebalances");
    tui.press("<enter>");
    assert!(title(&tui).contains("rebalance"), "{}", title(&tui));
    assert_shows(&tui, "cause billing-b-1#1 exceeded its poll interval");
    let row = selected(&tui);
    tui.press("<enter>");
    assert!(title(&tui).contains(" in generation "), "{}", title(&tui));
    tui.press("<esc>");
    assert_eq!(selected(&tui), row);
    // An event opens its own exchange.
    tui.press("<tab> j j");
    let row = selected(&tui);
    tui.press("<enter>");
    let exchange = format!("exchange {},", row.split(' ').nth(1).unwrap());
    assert!(title(&tui).contains(&exchange), "{row}\n{}", title(&tui));
    tui.press("<esc> <esc>");
    assert!(title(&tui).starts_with("━ 1 group"), "{}", title(&tui));
}

#[test]
fn rows_sort_by_key_command_and_click() {
    let mut tui = workload();
    tui.press("P");
    let worst = selected(&tui);
    let count = |tui: &Tui| -> u32 { selected(tui).split(' ').nth(1).unwrap().parse().unwrap() };
    tui.press("o o");
    assert_shows(&tui, "count↓");
    let largest = count(&tui);
    tui.press("O");
    assert_shows(&tui, "count↑");
    assert!(count(&tui) < largest);
    tui.press("G");
    assert_eq!(count(&tui), largest);
    let header = title_row(&tui) + 1;
    tui.click(column_of(&tui, header, "kind"), header as u16);
    assert_shows(&tui, "kind↑");
    // The sort column is shown even if it would not fit otherwise.
    tui.enter(":", "sort -first");
    assert_shows(&tui, "first↓");
    tui.enter(":", "sort cuont");
    assert_shows(&tui, "unknown column");
    tui.press("<esc>");
    tui.enter(":", "sort");
    assert_eq!(selected(&tui), worst);
}

#[test]
fn rows_are_searched_clicked_and_kept_across_tabs() {
    let mut tui = workload();
    tui.press("4");
    tui.enter("/", "metadata");
    let row = selected(&tui);
    assert!(row.contains("Metadata"), "{row}");
    tui.enter("/", "no such thing");
    assert_shows(&tui, "no row contains no such thing");
    tui.press("3 4");
    assert_eq!(selected(&tui), row);
    let bar = title_row(&tui) - 1;
    tui.click(column_of(&tui, bar, "client"), bar as u16);
    assert!(title(&tui).contains("row 1 of 14"), "{}", title(&tui));
    tui.mouse(MouseEventKind::ScrollDown, 5, 10);
    assert!(title(&tui).contains("row 4 of"), "{}", title(&tui));
    let second = title_row(&tui) as u16 + 3;
    tui.click(5, second);
    assert!(title(&tui).contains("row 2 of"), "{}", title(&tui));
    tui.click(5, second);
    assert_shows(&tui, "Esc stats");
}

#[test]
fn tables_follow_the_filter_which_a_visit_restores() {
    let mut tui = workload();
    tui.press("3");
    tui.enter("f", "n < 3");
    assert_shows(&tui, "no known incident");
    tui.enter("f", "n > 34");
    assert!(title(&tui).contains("filter n > 34"), "{}", title(&tui));
    tui.enter("/", "unexpected-response");
    tui.press("<enter>");
    assert!(title(&tui).contains("row 1 of 20"), "{}", title(&tui));
    tui.press("<esc> 1");
    assert!(title(&tui).ends_with("of 98 (132 total), filter n > 34"));
    tui.press("3 F");
    assert!(!title(&tui).contains("filter"), "{}", title(&tui));
}

#[test]
fn a_row_lists_the_exchanges_that_it_counts_while_routine_traffic_is_hidden() {
    let mut tui = incident("librdkafka-3.9.2-poll-timeout");
    tui.press("H");
    let hidden = title(&tui);
    tui.press("4");
    tui.enter("/", "Heartbeat");
    let count = selected(&tui).split(' ').nth(2).unwrap().to_owned();
    tui.press("<enter>");
    assert_shows(&tui, &format!(" of {count} "));
    tui.press("<esc> 1");
    let totals = |title: &str| title.split_once(" of ").unwrap().1.to_owned();
    assert_eq!(totals(&title(&tui)), totals(&hidden));
}

#[test]
fn enter_waits_for_a_table_that_is_loading() {
    let mut tui = workload();
    for code in [KeyCode::Char('7'), KeyCode::Enter] {
        let key = KeyEvent::new(code, KeyModifiers::NONE);
        tui.app.update(Msg::Key(key));
        assert_eq!(title(&tui), "━ loading ...");
    }
    tui.carry(Effect::None);
    assert_shows(&tui, "Esc connections");
}

#[test]
#[ignore = "slow"]
fn long_details_can_be_zoomed_and_any_size_draws() {
    let mut tui = incident("librdkafka-3.9.2-produce-failures");
    tui.press("3");
    tui.send(Msg::Resize(40, 16));
    assert!(tui.screen(40, 16).contains("z shows more"));
    assert!(!tui.screen(40, 16).contains("evidence"));
    tui.press("z G");
    assert!(tui.screen(40, 16).contains("evidence"));
    for key in ["<esc>", "4", "z", "5", "6", "7", "8"] {
        tui.press(key);
        for (width, height) in [(0, 0), (1, 1), (3, 30), (20, 5), (200, 50)] {
            tui.send(Msg::Resize(width, height));
            tui.press("G l o");
            tui.click(1, 3);
            tui.buffer(width, height);
        }
    }
}

#[test]
#[ignore = "slow"]
fn live_input_refreshes_a_table_and_keeps_its_selection() {
    let heartbeat = |traffic: &mut Traffic, connection, client| {
        traffic.exchange(connection, client, ("Heartbeat", 4), &json!({}), &json!({}));
    };
    let mut traffic = Traffic::new();
    heartbeat(&mut traffic, 1, "alpha");
    heartbeat(&mut traffic, 1, "alpha");
    heartbeat(&mut traffic, 2, "beta");
    let mut file = tempfile::NamedTempFile::new().unwrap();
    let start = traffic.file();
    file.write_all(&start).unwrap();
    let mut terminal = Terminal::start(&["--follow", file.path().to_str().unwrap()], 80, 24);
    terminal.wait_for("3 exchanges");
    terminal.send("4\t");
    terminal.wait_for("row 1 of 2");
    terminal.send("j");
    terminal.wait_for("updating, row 2 of 2");
    (0..3).for_each(|_| heartbeat(&mut traffic, 3, "gamma"));
    file.write_all(&traffic.file()[start.len()..]).unwrap();
    terminal.wait_for("gamma");
    terminal.wait_for("row 3 of 3");
    terminal.send("qq");
    assert!(terminal.end().success());
}
