//! Search steps as in less, Esc removes the latest layer, and the start screen takes typing.

use std::path::Path;

use kafscope::{
    schema::Catalogue,
    tui::{EmptySource, Msg, SessionSource, View},
};

use crate::support::{timed_capture, tui_session::Session, tui_shop::shop, tui_tree::Tui};

fn cluster() -> Tui {
    let session =
        Box::leak(Box::new(timed_capture::session(Path::new("samples/cluster.pcap.zst"))));
    Tui::on(SessionSource::new(session, Catalogue::current()), 160, 50)
}

fn search<'a>(tui: &'a mut Tui, text: &str) -> &'a mut Tui {
    tui.session.enter("/", text);
    tui
}

fn start_screen() -> Session<EmptySource> {
    let mut session = Session::on(EmptySource, 120, 40);
    let effect = session.app.open_view(View::Apis);
    session.carry(effect);
    session
}

fn type_line(session: &mut Session<EmptySource>, text: &str) {
    text.chars().for_each(|c| drop(session.press(&c.to_string())));
    session.press("<enter>");
}

#[track_caller]
fn assert_shows(session: &Session<EmptySource>, text: &str) {
    let screen = session.screen(120, 40).replace(['⟦', '⟧'], "");
    assert!(screen.contains(text), "{text}\n{screen}");
}

#[test]
fn n_steps_through_matches_until_esc() {
    let mut tui = Tui::open(&shop(), 160, 50);
    search(&mut tui, "order-15").find("exchange 1 of 5");
    tui.find("n/N match  Esc end search");
    tui.press("n").find("exchange 3 of 5");
    tui.press("N").find("exchange 1 of 5");
    tui.press("<esc>").lacks("in the capture");
    tui.lacks("end search");
    tui.press("n").find("exchange 2 of 5");
    search(&mut tui, "").find("exchange 3 of 5");
    tui.press("<esc> . N").find("exchange 3 of 5");
}

#[test]
fn a_search_keeps_to_its_screen() {
    let mut tui = Tui::open(&shop(), 160, 50);
    search(tui.press("2"), "order-17").press("n").find("match 2 of 3");
    search(tui.press("8"), "ListOffsets").press("<enter> p p n");
    tui.find("ListOffsets v");
    tui.lacks("end search");
}

#[test]
fn search_finds_what_the_tree_shows() {
    let mut tui = cluster();
    search(&mut tui, "order-1005").assert_selected("= \"order-1005\"");
    search(&mut tui, "TOPIC_ALREADY_EXISTS").find("exchange 5 of");
    tui.assert_selected("ErrorCode ");
    search(tui.run("44"), "orders").find("exchange 44 of");
    tui.assert_selected("TopicId ");
    search(&mut tui, "30000").assert_selected("TimeoutMs ");
}

#[test]
fn esc_removes_the_latest_layer() {
    let mut tui = Tui::open(&shop(), 160, 50);
    tui.session.enter("f", "Fetch");
    tui.press("I").find("filter connection == ");
    search(&mut tui, "order-17").find("end search");
    tui.press("<esc>").lacks("end search");
    tui.press("<esc>").find("filter connection == ");
    tui.press("<esc>").find("filter api == ");
    tui.press("<esc>").lacks(", filter ");
    for tab in ["2", "4", "8"] {
        let unfiltered = tui.press(tab).press("g").line("▌");
        tui.session.enter("f", "Fetch");
        assert_ne!(tui.line("▌"), unfiltered);
        assert_eq!(tui.press("<esc> g").line("▌"), unfiltered);
    }
}

#[test]
fn typing_replaces_a_filter_and_a_space_extends_it() {
    let mut tui = Tui::open(&shop(), 160, 50);
    tui.session.enter("f", "Fetch");
    tui.press("f <space> & &").find("filter: api == \"Fetch\" &&");
    tui.press("<esc> f a u d i t <enter>").find("filter client_id == \"audit\"");
}

#[test]
fn the_start_screen_takes_names_and_hex_and_stays_on_esc() {
    for (typed, expected) in [
        ("Metadata", "Metadata v"),
        ("OffsetFetch", "OffsetFetch v"),
        ("NOT_CONTROLLER", "error 41"),
        ("Share", "ShareFetch"),
        ("0000000a0012000000000007ffff", "ApiVersions"),
    ] {
        let mut session = start_screen();
        let before = session.screen(120, 40);
        session.press("<esc>");
        assert_eq!(session.screen(120, 40), before);
        type_line(&mut session, typed);
        assert_shows(&session, expected);
        assert_ne!(session.screen(120, 40), before);
    }
}

#[test]
fn comparing_layouts_shows_the_version_diff() {
    let mut session = start_screen();
    session.enter(":", "layout Fetch:12");
    assert_shows(&session, "X changes");
    for keys in ["X X", "X p X"] {
        session.press(keys);
        assert_shows(&session, "Fetch v11 -> v12");
        session.press("<esc>");
    }
    assert_shows(&session, "Fetch v11 request");
    let screen = session.screen(120, 40);
    let (y, strip) = screen.lines().enumerate().find(|(_, line)| line.contains("[11]")).unwrap();
    session.click(strip.find("13").unwrap() as u16, y as u16);
    assert_shows(&session, "Fetch v13 request");
}

#[test]
fn a_repeated_paste_is_listed_once() {
    let mut session = start_screen();
    for id in ["07", "08", "07"] {
        session.send(Msg::Paste(format!("0000000a00120000000000{id}ffff")));
    }
    assert_shows(&session, "message 1 of 2");
}
