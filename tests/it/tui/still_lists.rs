//! The columns of the exchange list and of the records stay in place.

use std::path::Path;

use kafscope::internals::{
    schema::Catalogue,
    tui::{Msg, SessionSource},
};

use crate::support::{
    capture_builder::Traffic,
    sweep, timed_capture,
    tui_session::Session,
    tui_shop::{orders, produce, source},
};

type Tui = Session<SessionSource<'static>>;

const CLUSTER: &str = "samples/cluster.pcap.zst";
const SPRING: &str = "tests/data/applications/spring-retry.pcap.zst";
const STREAMS: &str = "tests/data/applications/streams.pcap.zst";

const HEIGHT: u16 = 24;
const HEADER_ROW: u16 = 3;

/// Both tabs of each capture.
fn lists() -> impl Iterator<Item = Tui> {
    let tabs = [CLUSTER, SPRING, STREAMS].into_iter().flat_map(|path| [(path, "1"), (path, "2")]);
    tabs.map(|(path, tab)| open(path, tab))
}

fn open(path: &str, tab: &str) -> Tui {
    let capture = Box::leak(Box::new(timed_capture::session(Path::new(path))));
    let mut tui = Session::on(SessionSource::new(capture, Catalogue::current()), 120, HEIGHT);
    tui.press(tab);
    tui
}

/// The lines of the screen from the column headers on.
fn lines(tui: &Tui, width: u16) -> Vec<String> {
    let screen = tui.screen(width, HEIGHT).replace(['⟦', '⟧'], "");
    screen.lines().skip(HEADER_ROW.into()).map(str::to_owned).collect()
}

/// The column headers without a sort arrow.
fn header(tui: &Tui, width: u16) -> String {
    lines(tui, width)[0].replace(['↑', '↓'], " ").trim_end().to_owned()
}

fn titles(tui: &Tui, width: u16) -> Vec<String> {
    let header =
        header(tui, width).replace("client id", "client_id").replace(" UTC", "").replace('▸', " ");
    let titles = header.split_whitespace().map(|title| match title {
        "exchange" => "n",
        "partition" => "p",
        "direction" => "dir",
        title => title,
    });
    titles.map(str::to_owned).collect()
}

#[test]
#[ignore = "slow"]
fn scrolling_changes_no_column() {
    for mut tui in lists() {
        for width in [60, 80, 120, 160, 200] {
            tui.send(Msg::Resize(width, HEIGHT));
            let first = header(&tui, width);
            let pages = ["<ctrl-u>"; 12].into_iter();
            for key in ["G"].into_iter().chain(pages).chain(["g", "j"]) {
                tui.press(key);
                assert_eq!(header(&tui, width), first, "{key} at {width}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn sorting_changes_no_column() {
    for (tab, width) in [("1", 80), ("1", 120), ("1", 160), ("2", 80), ("2", 120), ("2", 160)] {
        let mut tui = open(CLUSTER, tab);
        tui.send(Msg::Resize(width, HEIGHT));
        let (first, row) = (titles(&tui, width), lines(&tui, width).remove(1));
        for x in (0..width).step_by(5) {
            tui.click(x, HEADER_ROW);
            tui.enter(":", "");
            assert_eq!(titles(&tui, width), first, "tab {tab}, column {x} of {width}");
            let time_at = |row: &str| row.find("13:07");
            assert_eq!(time_at(&lines(&tui, width)[1]), time_at(&row));
        }
    }
}

#[test]
fn the_sort_column_is_never_hidden() {
    for (tab, column) in [("1", "bytes"), ("2", "client")] {
        let mut tui = open(CLUSTER, tab);
        tui.send(Msg::Resize(70, HEIGHT));
        assert!(!titles(&tui, 70).contains(&column.to_owned()));
        tui.enter(":", &format!("sort -{column}"));
        assert!(titles(&tui, 70).contains(&column.to_owned()), "{}", tui.screen(70, HEIGHT));
    }
}

#[test]
#[ignore = "slow"]
fn a_wider_terminal_keeps_every_column_and_microseconds_come_last() {
    for mut tui in lists() {
        let mut before = Vec::new();
        for width in (60..260).step_by(sweep::step(3)) {
            tui.send(Msg::Resize(width, HEIGHT));
            let (now, lines) = (titles(&tui, width), lines(&tui, width));
            assert!(before.iter().all(|it| now.contains(it)), "{width}: {before:?}, {now:?}");
            let time = lines[1].split_whitespace().nth(1).unwrap();
            if time.len() == "00:00:00.000000".len() && time.contains(':') {
                assert!(!lines[..4].concat().contains(['…', '▸']), "{width}: {lines:#?}");
            }
            before = now;
        }
    }
}

#[test]
fn records_are_in_time_order_and_show_the_time() {
    let mut tui = open(SPRING, "2");
    tui.press("g");
    for width in [80, 120] {
        tui.send(Msg::Resize(width, HEIGHT));
        let lines = lines(&tui, width);
        assert!(lines[0].contains("time UTC↑"), "{lines:#?}");
        let times = lines[1..16].iter().map(|line| line.split_whitespace().nth(1).unwrap());
        assert!(times.is_sorted(), "{lines:#?}");
        assert!(lines[1].contains("produced"), "{lines:#?}");
    }
}

#[test]
#[ignore = "slow"]
fn more_records_than_can_be_sorted_are_all_listed() {
    let mut traffic = Traffic::new();
    let batch = orders(0, 0..1_000).bytes();
    for n in 0..101 {
        produce(&mut traffic, 9, &batch, n * 1_000, 0);
    }
    let mut tui = Session::on(source(&traffic), 120, HEIGHT);
    tui.press("2");
    let first = header(&tui, 120);
    tui.press("G");
    let screen = tui.screen(120, HEIGHT);
    assert!(screen.contains("record 101000 of 101000;") && !screen.contains('↑'), "{screen}");
    assert!(screen.contains(" 100999 "), "{screen}");
    assert_eq!(header(&tui, 120), first);
}

#[test]
fn a_few_long_values_do_not_cut_the_clients_on_a_wide_screen() {
    let mut tui = open(SPRING, "2");
    tui.send(Msg::Resize(200, HEIGHT));
    let rows = lines(&tui, 200)[1..16].join("\n");
    assert!(rows.contains(" webhooks-service-producer-1 ") && !rows.contains("…worker"), "{rows}");
    assert!(rows.contains("partner busy for order 128)"), "{rows}");
}
