//! Search steps as in less, Esc removes the latest layer, and the start screen takes typing.

use std::path::Path;

use kafscope::internals::{
    schema::Catalogue,
    tui::{Effect, EmptySource, Msg, SessionSource},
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
    let effect = session.app.open_reference();
    session.carry(effect);
    session
}

fn type_line(session: &mut Session<EmptySource>, text: &str) {
    text.chars().for_each(|c| drop(session.press(&c.to_string().replace(' ', "<space>"))));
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
#[ignore = "slow"]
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
        let unfiltered = tui.press(tab).press("g").line("━ ");
        tui.session.enter("f", "Fetch");
        assert_ne!(tui.line("━ "), unfiltered);
        assert_eq!(tui.press("<esc> g").line("━ "), unfiltered);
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
        ("fetch 12", "Fetch v12 request"),
        ("Vote:v1", "Vote v1 request"),
        ("joingroup", "JoinGroup v"),
        ("fetch 99", "Fetch has versions"),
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
    for (keys, changes) in [("X", "Fetch v11 -> v12"), ("p X", "Fetch v10 -> v11")] {
        session.press(keys);
        assert_shows(&session, changes);
        session.press("<esc>");
        assert!(!session.screen(120, 40).contains("compares it with"));
    }
    assert_shows(&session, "Fetch v11 request");
    let screen = session.screen(120, 40);
    let (y, strip) = screen.lines().enumerate().find(|(_, line)| line.contains("[11]")).unwrap();
    session.click(strip.find("13").unwrap() as u16, y as u16);
    assert_shows(&session, "Fetch v13 request");
    session.press("X <esc>");
    session.enter(":", "layout Produce:9");
    session.press("X");
    assert_shows(&session, "Produce v8 -> v9");
}

#[test]
fn a_repeated_paste_is_listed_once() {
    let mut session = start_screen();
    for id in ["07", "08", "07"] {
        session.send(Msg::Paste(format!("0000000a00120000000000{id}ffff")));
    }
    assert_shows(&session, "message 1 of 2");
}

#[test]
fn the_start_prompt_takes_letters_wherever_it_shows() {
    let mut session = start_screen();
    for letter in ('a'..='z').chain('A'..='Z').filter(|&letter| letter != 'q') {
        session.press(&format!("{letter} q"));
        assert_shows(&session, &format!("> {letter}q"));
        assert!(!session.screen(120, 40).contains("type / and a name"));
        session.press("<esc>");
    }
    assert_shows(&session, "type / and a name");
    assert!(!session.screen(120, 40).contains("f filter"));
    session.press("<enter>");
    assert!(!session.screen(120, 40).contains("type / and a name"));
}

#[test]
fn the_start_list_narrows_while_typing_and_q_alone_quits() {
    let mut session = start_screen();
    assert_shows(&session, "q quit");
    session.press("e q u o");
    assert_shows(&session, "DescribeQuorum");
    assert!(!session.screen(120, 40).contains("Produce"));
    session.press("<esc>");
    assert_shows(&session, "95 APIs");
    session.press("j <backspace>");
    assert_eq!(session.press("q"), Effect::Quit);
    assert_eq!(start_screen().press("q"), Effect::Quit);
}

#[test]
fn a_malformed_copy_says_so_and_a_second_ctrl_c_quits() {
    let mut session = start_screen();
    type_line(&mut session, "0000000b0012000000000007ffff");
    session.press("y <enter>");
    assert_shows(&session, "not repaired; sent");
    session.press("! y <enter>");
    assert!(!session.screen(120, 40).contains("not repaired"));
    assert_eq!(session.press("<ctrl-c>"), Effect::None);
    assert_eq!(session.press("<ctrl-c>"), Effect::Quit);
}

#[test]
#[ignore = "slow"]
fn esc_removes_a_sort_and_a_filter_in_reverse_order() {
    for (tab, filter, sort) in
        [("1", "Fetch", "-n"), ("2", "offset > 0", "-key"), ("8", "Fetch", "-key")]
    {
        let (filter, sort) = (format!("filter {filter}"), format!("sort {sort}"));
        for commands in [[&filter, &sort], [&sort, &filter]] {
            let mut tui = Tui::open(&shop(), 160, 50);
            tui.press(tab);
            let first_rows = commands.map(|command| {
                let row = tui.press("g").line("━ ");
                tui.run(command);
                row
            });
            for row in first_rows.iter().rev() {
                let restored = tui.press("<esc> g").line("━ ");
                assert!(
                    restored.split_whitespace().take(4).eq(row.split_whitespace().take(4)),
                    "{commands:?}\n{row}\n{restored}"
                );
            }
        }
    }
}

#[test]
fn esc_removes_a_sort_before_an_earlier_search() {
    let mut tui = Tui::open(&shop(), 160, 50);
    search(&mut tui, "order-15").press("o <esc>").find("end search");
    tui.press("<esc>").lacks("end search");
}

#[test]
fn removing_a_paste_keeps_the_edits_of_the_others() {
    let mut session = start_screen();
    for id in ["07", "08", "09"] {
        session.send(Msg::Paste(format!("0000000a00120000000000{id}ffff")));
    }
    session.enter(":", "0xb");
    session.press("c 4 d <esc> p <delete>");
    assert_shows(&session, "message 2 of 2");
    assert_shows(&session, "= 77");
    session.press("1 p d <delete>");
    assert_shows(&session, "(y/n)");
    session.press("n");
    assert_shows(&session, "= 77");
    session.press("<delete> y");
    assert_shows(&session, "type / and a name");
}

#[test]
fn undo_restores_a_whole_byte() {
    let mut session = start_screen();
    session.send(Msg::Paste("0000000a0012000000000063ffff".to_owned()));
    session.enter(":", "0xb");
    for (keys, id) in [("c 4 d", 77), ("u", 99), ("<ctrl-r>", 77), ("1 u 5 8", 88), ("u", 77)] {
        session.press(keys);
        assert_shows(&session, &format!("= {id}"));
    }
}

#[test]
fn ctrl_f_and_ctrl_b_page() {
    let mut tui = Tui::open(&shop(), 160, 50);
    tui.press("<ctrl-f>").find("exchange 5 of 5");
    tui.press("<ctrl-b>").find("exchange 1 of 5");
}
