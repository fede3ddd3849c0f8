//! Habits from Wireshark: measuring time, filtering by a field, and keeping one's place.

use kafscope::internals::{
    schema::Catalogue,
    tui::{App, Config, Exchanges, Msg, SessionSource, Theme},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    pty::Terminal,
    random::Random,
    timed_capture,
    tui_shop::{fetch, orders, shop, source},
    tui_tree::Tui,
};

const SAMPLE: &str = "samples/production.pcap.zst";

fn production(width: u16, height: u16) -> Tui {
    let session = Box::leak(Box::new(timed_capture::session(SAMPLE.as_ref())));
    Tui::on(SessionSource::new(session, Catalogue::current()), width, height)
}

/// Lookups that take 1 ms. Each but the first starts so many milliseconds after the last response.
fn lookups(pauses: &[u64]) -> Traffic {
    let mut traffic = Traffic::new();
    for pause in [1].iter().chain(pauses) {
        traffic.wait((pause - 1) * 1_000);
        traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    }
    traffic
}

#[test]
fn one_key_cycles_the_time_column() {
    let mut tui = Tui::open(&lookups(&[999, 249, 1_999]), 120, 40);
    let times = |tui: &Tui| {
        let text = tui.text();
        let rows = text.lines().filter(|line| line.contains("ApiVersions  "));
        Vec::from_iter(rows.map(|row| row.split_whitespace().nth(1).unwrap().to_owned())).join(" ")
    };
    tui.press("z j j");
    assert_eq!(times(tui.press("@")), "0.000000 1.000000 1.250000 3.250000");
    assert_eq!(times(tui.press("@ j")), "-1.250000 -0.250000 0.000000 2.000000");
    tui.find("from 3  ");
    assert_eq!(times(tui.press("@")), "0.000000 1.000000 0.250000 2.000000");
    tui.session.enter("f", "n != 3");
    assert_eq!(times(&tui), "0.000000 1.000000 2.250000");
    assert!(times(tui.press("@")).starts_with("12:00:00.000"));
}

#[test]
fn the_first_visible_row_has_its_delta_too() {
    let mut tui = Tui::open(&lookups(&[99; 60]), 120, 20);
    tui.press("z @ @ @ G").lacks("0.000000");
}

#[test]
fn a_binding_of_the_time_key_wins() {
    let config = Config::read("c", "[keys]\nbottom = \"@\"");
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.session.app = App::new(String::new(), 120, 40, true).configured(config, Theme::Dark);
    tui.session.send(Msg::Status(source(&shop()).status()));
    tui.press("@").find("exchange 5 of 5");
    tui.lacks("elapsed");
}

#[test]
fn idle_time_runs_from_the_previous_response_if_nothing_is_pending() {
    let mut traffic = lookups(&[500, 20]);
    let first = traffic.ask(1, "app", ("ApiVersions", 0), &json!({}));
    let pipelined = traffic.ask(1, "app", ("ApiVersions", 0), &json!({}));
    [first, pipelined].iter().for_each(|pending| traffic.answer(pending, &json!({})));
    let column = |args: &[&str], name: &str| {
        let rows = traffic.json(&[&["list", "--columns", "n,idle_ms"], args].concat());
        Json::from_iter(rows.iter().map(|row| row[name].as_f64()))
    };
    assert_eq!(column(&[], "idle_ms"), json!([null, 500.0, 20.0, 1.0, null]));
    assert_eq!(column(&["--filter", "idle_ms > 10", "--sort", "idle_ms"], "n"), json!([3.0, 2.0]));
    assert_eq!(traffic.json(&["list"])[1].get("idle_ms"), None);
}

#[test]
fn a_record_is_as_old_as_its_message_is_later_than_its_timestamp() {
    let mut traffic = Traffic::new();
    for (wait, key) in [(250_000, 0), (4_000_000, 1)] {
        traffic.wait(wait);
        fetch(&mut traffic, 1, "app", &orders(0, key..key + 1).bytes());
    }
    let old = traffic.json(&["records", "--columns", "key,age_ms", "--filter", "age_ms > 1000"]);
    assert_eq!(old, [json!({"key": "order-1", "age_ms": 4_253})]);
    assert_eq!(traffic.json(&["records"])[0].get("age_ms"), None);
    let mut tui = Tui::open(&traffic, 120, 20);
    tui.press("2").lacks("age_ms");
    tui.run("sort -age_ms");
    assert!(tui.find(" 4253").1 < tui.find(" 251").1);
}

#[test]
fn a_field_in_an_array_matches_any_element() {
    let mut random = Random(2);
    let mut traffic = Traffic::new();
    let lists = Vec::from_iter((0..20).map(|_| [(); 3].map(|()| random.below(8))));
    for list in &lists {
        let partitions = list.map(|index| json!({"Partition": index}));
        let request = json!({"Topics": [{"Topic": "orders", "Partitions": partitions}]});
        traffic.exchange(1, "app", ("Fetch", 12), &request, &json!({}));
    }
    let mut tui = Tui::open(&traffic, 200, 50);
    tui.run("path Partitions[1].Partition").press("= <enter>");
    let n_matching = lists.iter().filter(|list| list.contains(&lists[0][1])).count();
    tui.find(&format!(
        " of {n_matching} (20 total), filter body.Topics.exists(t, t.Partitions.exists(p, "
    ));
}

#[test]
#[ignore = "slow"]
fn a_filter_without_matches_keeps_the_place_and_a_time_keeps_what_is_hidden() {
    let mut tui = production(120, 40);
    tui.run("500").session.enter("f", "n < 0");
    tui.press("F").find("exchange 500 of 863");
    tui.press("H H").run("time 23:11:15").find("exchange 406, 3 of 6");
}

#[test]
fn the_frame_fields_of_wireshark_get_corrections() {
    let error = |filter| shop().run(&["list", "--filter", filter]).stderr;
    assert!(error("frame.number == 7").contains("request.packet == 7 || response.packet == 7"));
    assert!(error("frame.number > 7").contains("packet > 7"));
}

#[test]
#[ignore = "slow"]
fn a_message_opens_on_its_subject_unless_its_body_fits() {
    let session = &*Box::leak(Box::new(timed_capture::session(SAMPLE.as_ref())));
    let source = || SessionSource::new(session, Catalogue::current());
    let mut tui = Tui::on(source(), 80, 24);
    // The analysis has inferred the names, which changes the status.
    tui.session.send(Msg::Status(source().status()));
    let title = tui.run("150").press("r").find(" request: FetchRequest").1;
    assert_eq!(tui.find("FetchTopic[0]").1, title + 1);
    assert!(tui.line("FetchTopic[0]").contains("captures.v2?"));
    tui.find("#18 from 690927384");
    production(120, 90).run("150").press("r").find("MaxWaitMs");
}

#[test]
#[ignore = "slow"]
fn a_small_screen_has_what_who_and_fix_before_the_timeline() {
    let mut tui = production(80, 24);
    tui.press("3").find("what      group prod.payments.ledger-writer.authorizations");
    tui.find("10.142.119.243");
    tui.find("loses that record");
    tui.resize(120, 40).find(" timeline; ");
}

#[test]
#[cfg(unix)]
fn the_pastes_under_an_opened_file_are_not_denied() {
    let mut terminal = Terminal::start(&[], 120, 40);
    terminal.wait_for("no capture");
    terminal.send("\x1b[200~0000000a001200000000000100 00\x1b[201~");
    terminal.wait_for("ApiVersionsRequest");
    terminal.send(":open samples/topics.pcap\r");
    terminal.wait_for("exchange 1 of 24");
    terminal.send("V");
    terminal.wait_for("the pastes are under this input");
}
