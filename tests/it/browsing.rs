//! The TUI on a real capture: filtering, sorting, search, jumps, views, bookmarks and pastes.

use std::sync::OnceLock;

use kafscope::{
    schema::Catalogue,
    session::{Digest, Input, Options},
    tui::{Bare, Effect, Exchanges, Live, Msg, Status, View},
};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use crate::screens::Session;

pub(crate) fn capture() -> &'static kafscope::session::Session {
    static CAPTURE: OnceLock<kafscope::session::Session> = OnceLock::new();
    CAPTURE.get_or_init(|| {
        let capture = kafscope::session::Session::open(
            &[Input::named("samples/workload.pcap.zst")],
            Options::default(),
        )
        .unwrap();
        capture.run(&mut Digest::new(Catalogue::current()));
        capture
    })
}

pub(crate) fn browser() -> Session<Live<'static>> {
    Session::on(Live::new(capture(), Catalogue::current()), 140, 40)
}

impl Session<Live<'static>> {
    pub(crate) fn heading(&self) -> String {
        let screen = self.screen(140, 40).replace(['⟦', '⟧'], "");
        screen.lines().next().unwrap().trim().to_owned()
    }

    pub(crate) fn shows(&self, text: &str) -> bool {
        self.screen(140, 40).replace(['⟦', '⟧'], "").contains(text)
    }
}

#[test]
fn filter_warnings_are_shown() {
    let mut browser = browser();
    let warning = "no exchange has the error UNKNOWN_TOPIC";
    browser.enter("f", r#"n < 3 || "UNKNOWN_TOPIC" in errors"#);
    assert!(browser.shows(warning), "{}", browser.screen(140, 40));
    browser.enter("f", r#""UNKNOWN_TOPIC" in errors"#);
    assert!(browser.shows("the filter takes none"));
    assert!(browser.shows(warning), "{}", browser.screen(140, 40));
    browser.enter("f", "n < 3");
    assert!(!browser.shows(warning));
}

#[test]
fn packet_without_a_message_points_to_the_nearest_one() {
    let mut browser = browser();
    browser.enter(":", "packet 999999");
    let n_packets = capture().index().n_packets();
    let expected = format!("there is no packet 999999; they go from 1 to {n_packets}");
    assert!(browser.shows(&expected), "{}", browser.screen(140, 40));
    // Packet 1 is part of the TCP handshake.
    browser.enter(":", "packet 1");
    let expected = "packet 1 holds no message; the nearest begins in packet 4, in exchange 1";
    assert!(browser.shows(expected), "{}", browser.screen(140, 40));
    assert!(browser.heading().ends_with("exchange 1 of 132"));
    browser.enter(":", "error UNKNOWN_TOPIC");
    let screen = browser.screen(140, 40);
    assert!(screen.contains("did you mean UNKNOWN_TOPIC_ID"), "{screen}");
    // The end of the message is visible on a small screen too.
    browser.send(Msg::Resize(60, 14));
    let screen = browser.screen(60, 14);
    assert!(screen.contains("UNKNOWN_TOPIC_OR_PARTITION?"), "{screen}");
    browser.press("<esc>");
    browser.enter(":", "packet 1");
    let screen = browser.screen(60, 14);
    assert!(screen.contains("in exchange 1"), "{screen}");
}

#[test]
fn filter_narrows_the_list_and_keeps_the_selection() {
    let mut browser = browser();
    browser.press("j j j j j j j j j j j j j j j j");
    assert!(
        browser.heading().ends_with("exchange 17 of 132"),
        "{}",
        browser.heading()
    );
    browser.enter("f", r#"api == "Produce""#);
    let heading = browser.heading();
    assert!(
        heading.ends_with(r#"exchange 17, 1 of 35 of 132, filter api == "Produce""#),
        "{heading}"
    );
    browser.press("j");
    assert!(browser.heading().contains("exchange 18, 2 of 35"));
    browser.press("F");
    assert!(
        browser.heading().ends_with("exchange 18 of 132"),
        "{}",
        browser.heading()
    );
}

#[test]
fn filter_error_is_underlined_and_the_prompt_stays_open() {
    let mut browser = browser();
    browser.enter("f", r#"apo == "Produce""#);
    for text in ["did you mean api?", "^^^", r#"filter: apo == "Produce""#] {
        assert!(browser.shows(text), "{text}\n{}", browser.screen(140, 40));
    }
    browser.press("<esc>");
    assert!(browser.heading().ends_with("exchange 1 of 132"));
}

#[test]
fn descending_latency_sort_puts_the_slowest_first() {
    let mut browser = browser();
    browser.enter("f", r#"api == "Produce""#);
    browser.enter(":", "sort -latency");
    browser.press("g");
    let heading = browser.heading();
    assert!(heading.contains("by -latency"), "{heading}");
    assert!(heading.contains("1 of 35"), "{heading}");
    let slowest = {
        let index = capture().index();
        let produce = index
            .exchanges()
            .filter(|exchange| exchange.api.is_some_and(|(key, _)| key == 0));
        produce.max_by_key(|exchange| exchange.latency()).unwrap().n
    };
    assert!(
        heading.contains(&format!("exchange {slowest},")),
        "{heading}"
    );
}

#[test]
fn prompt_has_history_and_completion() {
    let mut browser = browser();
    browser.enter("f", "records > 3");
    browser.press("f <ctrl-u> <up>");
    assert!(browser.shows("filter: records > 3"));
    browser.press("<ctrl-u> l a t e n c y _ m <tab>");
    assert!(
        browser.shows("filter: latency_ms"),
        "{}",
        browser.screen(140, 40)
    );
}

#[test]
fn search_steps_through_matches_across_messages() {
    let mut browser = browser();
    browser.enter("/", "roundrobin");
    let first = browser.heading();
    assert!(browser.shows(" here, "), "{}", browser.screen(140, 40));
    browser.press(".");
    browser.press(".");
    assert_ne!(browser.heading(), first);
    browser.press(", ,");
    assert_eq!(browser.heading(), first);
    browser.enter("/", "nowhere to be found");
    assert!(browser.shows("not found"), "{}", browser.screen(140, 40));
    browser.enter("/", "0x63 6b ?? 7a 73 74 64");
    assert!(browser.shows("1 of "), "{}", browser.screen(140, 40));
    browser.enter("/", ".errorcode");
    assert!(browser.shows("ErrorCode"), "{}", browser.screen(140, 40));
}

#[test]
fn jumps_go_to_similar_exchanges_and_back() {
    let mut browser = browser();
    browser.enter(":", "17");
    assert!(browser.heading().ends_with("exchange 17 of 132"));
    browser.press("] a");
    assert!(browser.heading().ends_with("exchange 18 of 132"));
    browser.press("] a");
    assert!(browser.heading().ends_with("exchange 23 of 132"));
    browser.press("<ctrl-o>");
    assert!(
        browser.heading().ends_with("exchange 18 of 132"),
        "{}",
        browser.heading()
    );
    browser.press("<ctrl-o> <ctrl-p>");
    assert!(
        browser.heading().ends_with("exchange 18 of 132"),
        "{}",
        browser.heading()
    );
    browser.press("] e");
    assert!(
        browser.shows("error 6") || browser.shows("response"),
        "{}",
        browser.heading()
    );
    browser.enter(":", "999");
    assert!(browser.shows("there is no exchange 999; they go from 1 to 132"));
    browser.press("<esc>");
    browser.enter(":", "time 18:14:30");
    assert!(
        !browser.heading().ends_with("exchange 1 of 132"),
        "{}",
        browser.heading()
    );
}

#[test]
fn views_summarise_the_capture_and_link_to_exchanges() {
    let mut browser = browser();
    for (key, texts) in [
        (
            "S",
            &["132 exchanges on 32 connections", "exchanges per"][..],
        ),
        ("C", &["32 connections", "127.0.0.1:46902"]),
        ("P", &["unexpected-response"]),
        ("U", &["group ai-group"]),
        ("N", &["remarks on the capture"]),
        ("A", &["DeleteTopics", "Deletes topics"]),
    ] {
        browser.press(key);
        for text in texts {
            assert!(browser.shows(text), "{key}: {}", browser.screen(140, 40));
        }
        browser.press("<esc>");
    }
    browser.press("P <enter>");
    assert!(
        browser.heading().ends_with("exchange 35 of 132"),
        "{}",
        browser.heading()
    );
    browser.press("C j <enter>");
    let heading = browser.heading();
    assert!(heading.contains("filter connection == 1"), "{heading}");
    // Statistics cover only the filtered exchanges.
    browser.press("S");
    assert!(
        browser.shows("of 2 filtered exchanges"),
        "{}",
        browser.screen(140, 40)
    );
}

/// The row's filter is combined with the filter that the statistics were computed for.
#[test]
fn statistics_rows_apply_a_filter() {
    let mut browser = browser();
    browser.enter("f", r#"version >= 1"#);
    browser.press("S");
    assert!(!browser.shows("Enter filter by this"));
    browser.enter("/", "  Metadata");
    assert!(
        browser.shows("Enter filter by this"),
        "{}",
        browser.screen(140, 40)
    );
    browser.press("<enter>");
    let heading = browser.heading();
    let filter = r#"filter (version >= 1) && api == "Metadata" && version == "#;
    assert!(heading.contains(filter), "{heading}");
    // Go back and pick another row of the same statistics.
    browser.press("<esc>");
    assert!(browser.heading().starts_with("statistics of "));
    browser.enter("/", "MEMBER_ID_REQUIRED");
    browser.press("<enter>");
    let heading = browser.heading();
    let filter = r#"(version >= 1) && "MEMBER_ID_REQUIRED" in errors && api == "#;
    assert!(heading.contains(filter), "{heading}");
}

#[test]
fn footer_explains_q_and_ctrl_c_quits_everywhere() {
    let mut browser = browser();
    assert!(browser.shows("q quit"));
    for open in ["S", "?", "P", "y"] {
        browser.press(open);
        // The help and the menu show their own hints.
        if ["S", "P"].contains(&open) {
            assert!(browser.shows("q back   Ctrl-c quit"), "{open}");
        }
        assert_eq!(browser.press("<ctrl-c>"), Effect::Quit, "{open}");
        browser.press("<esc>");
        assert!(browser.shows("q quit"), "{open}");
    }
}

#[test]
fn progress_has_a_percentage_only_if_the_size_is_known() {
    let mut browser = browser();
    for (is_sized, expected) in [
        (true, "  indexing 40 %, 1 exchange\n"),
        (false, "  indexing, 1 exchange\n"),
    ] {
        browser.app.update(Msg::Status(Status {
            len: 1,
            progress: 0.4,
            is_sized,
            ..Status::default()
        }));
        assert!(browser.shows(expected), "{}", browser.screen(140, 40));
    }
}

#[test]
fn view_shows_progress_until_it_is_ready() {
    let mut browser = browser();
    let key = KeyEvent::new(KeyCode::Char('S'), KeyModifiers::NONE);
    let effect = browser.app.update(Msg::Key(key));
    browser.app.update(Msg::Showing(View::Stats, 57));
    assert!(browser.shows("at exchange 57 of 132"));
    browser.carry(effect);
    assert!(!browser.shows("at exchange") && browser.shows("132 exchanges on 32 connections"));
    let live = Live::new(capture(), Catalogue::current());
    let mut numbers = Vec::new();
    live.view(&View::Stats, None, 80, &|| false, &mut |n| numbers.push(n));
    assert_eq!(numbers.last(), Some(&132));
    live.view(&View::Stats, None, 80, &|| true, &mut |n| {
        panic!("progress {n} reported after cancellation")
    });
}

#[test]
fn help_scrolls_to_its_end() {
    let mut browser = browser();
    browser.press("?");
    assert!(browser.shows("everywhere") && browser.shows(" to line "));
    browser.press("G");
    assert!(browser.shows("mouse: click selects"));
    // Lines that fit the screen are not truncated.
    assert!(browser.shows("what config.toml calls the keys"));
    browser.press("<ctrl-u>");
    assert!(!browser.shows("mouse: click selects"));
    browser.press("g");
    assert!(browser.shows("everywhere"));
}

#[test]
fn jump_to_an_error_selects_the_error_field() {
    let mut browser = browser();
    browser.press("] e");
    let screen = browser.screen(140, 40);
    let status: Vec<&str> = screen.lines().rev().take(3).collect();
    assert!(status.concat().contains("ErrorCode"), "{screen}");
}

#[test]
fn escape_closes_the_inspector_and_returns_to_the_previous_view() {
    let mut browser = browser();
    browser.press("i");
    assert!(browser.shows("swapped"));
    browser.press("<esc>");
    assert!(!browser.shows("swapped"));
    browser.press("P <enter>");
    assert!(browser.heading().ends_with("exchange 35 of 132"));
    browser.press("<esc>");
    assert!(
        browser.heading().starts_with("problems"),
        "{}",
        browser.heading()
    );
    // After moving to another exchange, Escape no longer returns to the view.
    browser.press("<enter> n <esc>");
    assert!(browser.heading().ends_with("exchange 36 of 132"));
}

#[test]
fn clearing_the_filter_keeps_the_sort_order() {
    let mut browser = browser();
    browser.enter(":", "sort -latency");
    browser.enter("f", r#"api == "Produce""#);
    browser.press("j j");
    let number = |heading: String| -> String {
        let (_, after) = heading.split_once("exchange ").unwrap();
        after.split([',', ' ']).next().unwrap().to_owned()
    };
    let here = number(browser.heading());
    browser.press("F");
    let heading = browser.heading();
    assert!(heading.contains("of 132, by -latency"), "{heading}");
    assert_eq!(number(heading), here);
    browser.press("F");
    assert!(
        browser
            .heading()
            .ends_with(&format!("exchange {here} of 132"))
    );
}

#[test]
fn layouts_can_be_browsed_without_a_capture() {
    let mut browser = Session::on(Bare, 100, 30);
    let effect = browser.app.begin_with(View::Apis);
    browser.carry(effect);
    let screen = browser.screen(100, 30);
    assert!(screen.contains("Appends record batches"), "{screen}");
    browser.enter(":", "layout Fetch:17");
    let screen = browser.screen(100, 30);
    assert!(screen.contains("Fetch v17"), "{screen}");
    browser.press("p");
    assert!(browser.screen(100, 30).contains("Fetch v16"));
    browser.enter(":", "diff DeleteTopics 5 6");
    assert!(browser.screen(100, 30).contains("Topics[].TopicId"));
    browser.enter(":", "error 36");
    assert!(browser.screen(100, 30).contains("TOPIC_ALREADY_EXISTS"));
    browser.press("<esc> <esc> <esc> <esc>");
    assert_eq!(browser.press("q"), Effect::Quit);
}

#[test]
fn paste_opens_as_a_message_and_closes_again() {
    let mut browser = browser();
    let hex =
        "00000023 0014 0006 00000000 0000 00 02 01 00000000000000000000000000000000 00 00000000 00";
    browser.send(Msg::Paste(hex.to_owned()));
    assert!(
        browser.shows("DeleteTopicsRequest"),
        "{}",
        browser.screen(140, 40)
    );
    browser.press("<esc> <esc>");
    assert!(
        browser.shows("request: ApiVersionsRequest"),
        "{}",
        browser.screen(140, 40)
    );
    browser.send(Msg::Paste("no bytes at all".to_owned()));
    assert!(!browser.shows("DeleteTopicsRequest"));
    // While a prompt is open, pasted text goes into it.
    browser.press("f");
    browser.send(Msg::Paste("records > 1".to_owned()));
    assert!(browser.shows("filter: records > 1"));
}

#[test]
fn error_code_is_selected_and_explained() {
    let mut browser = browser();
    browser.enter(":", "7");
    browser.press("r <tab> e");
    assert!(
        browser.shows("Topics[0].ErrorCode"),
        "{}",
        browser.screen(140, 40)
    );
    browser.press("v");
    assert!(
        browser.shows("Nothing, if the topic is as wanted"),
        "{}",
        browser.screen(140, 40)
    );
}

#[test]
fn paste_is_labelled_and_diagnosed() {
    let mut browser = browser();
    let text = std::fs::read_to_string("samples/wrong-size.txt").unwrap();
    browser.send(Msg::Paste(text));
    assert!(
        browser.heading().starts_with("pasted message 1 of 1"),
        "{}",
        browser.heading()
    );
    browser.press("e");
    assert!(
        browser.shows("everything but the size fits"),
        "{}",
        browser.screen(140, 40)
    );
}

#[test]
fn bookmarks_have_notes_and_can_be_jumped_to() {
    let mut browser = browser();
    browser.press("j j");
    browser.press("b");
    for c in "odd".chars() {
        browser.press(&c.to_string());
    }
    assert_eq!(browser.press("<enter>"), Effect::Keep);
    assert!(browser.shows("note: odd"));
    browser.press("G [ b");
    assert!(
        browser.heading().ends_with("exchange 3 of 132"),
        "{}",
        browser.heading()
    );
    browser.enter(":", "bookmarks");
    assert!(
        browser.heading().contains("1 of 1 of 132"),
        "{}",
        browser.heading()
    );
    assert_eq!(browser.press("b"), Effect::Keep);
    assert_eq!(browser.app.bookmarks().all().count(), 0);
}

#[test]
fn columns_can_be_chosen_and_header_clicks_sort() {
    let mut browser = browser();
    browser.enter(":", "columns n,api,latency");
    let header = |browser: &Session<Live<'static>>| {
        let screen = browser.screen(140, 40).replace(['⟦', '⟧'], "");
        screen
            .lines()
            .nth(1)
            .unwrap()
            .replace('│', " ")
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(header(&browser), "n API latency");
    browser.enter(":", "columns n,apo");
    assert!(
        browser.shows("did you mean api?"),
        "{}",
        browser.screen(140, 40)
    );
    browser.press("<esc>");
    // Click the header of the second column.
    for ending in ["1 of 132, by api", "1 of 132, by -api", " of 132"] {
        browser.click(6, 1);
        assert!(browser.heading().ends_with(ending), "{}", browser.heading());
    }
    browser.enter(":", "columns");
    assert!(header(&browser).contains("client id"));
}

#[test]
fn search_matches_are_counted_and_marked_across_the_capture() {
    let mut browser = browser();
    browser.enter("/", "roundrobin");
    let screen = browser.screen(140, 40).replace(['⟦', '⟧'], "");
    let status = screen
        .lines()
        .find(|line| line.contains(" here, "))
        .unwrap();
    let number = |before: &str, after: &str| -> usize {
        let rest = status.split(before).nth(1).unwrap();
        rest.split(after).next().unwrap().trim().parse().unwrap()
    };
    let (here, all) = (
        number(" of ", " here"),
        number(" here, ", " in the capture"),
    );
    assert!(here >= 1 && all > here, "{status}");
    // Marked in the list, the tree and the grid.
    assert!(screen.matches('◆').count() > 2, "{screen}");
    insta::assert_snapshot!("hits_140x40", browser.screen(140, 40));
    // A new pattern resets the marks.
    browser.enter("/", "nowhere to be found");
    assert!(!browser.shows("◆"), "{}", browser.screen(140, 40));
}

#[test]
fn pasted_packets_open_as_their_messages() {
    let mut browser = browser();
    let text = std::fs::read_to_string("samples/tcpdump.txt").unwrap();
    browser.send(Msg::Paste(text));
    assert!(
        browser.heading().starts_with("pasted message 1 of 2"),
        "{}",
        browser.heading()
    );
    assert!(browser.shows("MetadataRequest"));
    browser.press("r");
    assert!(
        browser.heading().starts_with("pasted message 2 of 2"),
        "{}",
        browser.heading()
    );
    assert!(browser.shows("MetadataResponse"));
}

/// As in `decode`, the interpretation that yields valid messages wins. Here `\28` is the octal
/// escape `\2` followed by `8`.
#[test]
fn ambiguous_paste_uses_the_interpretation_that_decodes() {
    let text = r#""\0\0\0\26\0\f\0\0\0\0\0\1\0\28x\0\1g\0\0\0\1\0\1m""#;
    let pages = Bare.pasted(text).unwrap();
    let heartbeat = b"\0\0\0\x16\0\x0c\0\0\0\0\0\x01\0\x028x\0\x01g\0\0\0\x01\0\x01m";
    assert_eq!(pages.len(), 1);
    assert_eq!(*pages[0].tree.buffers()[0].bytes, *heartbeat);
    assert!(pages[0].tree.problems().is_empty());
}

#[test]
fn pasted_log_numbers_point_to_the_decode_command() {
    let mut browser = browser();
    let text = std::fs::read_to_string("samples/broker-log.txt").unwrap();
    browser.send(Msg::Paste(text));
    assert!(browser.shows("kafscope decode explains them"));
}

/// A frequent problem lists only its first occurrences until Enter is pressed.
#[test]
fn all_occurrences_of_a_problem_are_reachable() {
    let mut browser = browser();
    browser.press("P j j j j j j j j");
    assert!(
        browser.shows("and 12 more: Enter lists all 20"),
        "{}",
        browser.screen(140, 40)
    );
    browser.press("<enter>");
    assert!(browser.heading().starts_with("unexpected-response: all 20"));
    let listed = browser
        .screen(140, 40)
        .matches("[unexpected-response]")
        .count();
    assert_eq!(listed, 20);
    browser.press("G <enter>");
    assert!(browser.shows("response: ProduceResponse"));
    // Back through both views.
    browser.press("<esc>");
    assert!(browser.heading().starts_with("unexpected-response: all 20"));
    browser.press("<esc>");
    assert!(browser.heading().starts_with("problems: "));
}

/// A truncated line is repeated in full below the view, and a prefix key lists its continuations.
#[test]
fn footer_shows_truncated_lines_and_pending_keys() {
    let mut session = Session::on(Live::new(capture(), Catalogue::current()), 80, 24);
    session.press("P");
    let screen = session.screen(80, 24);
    assert!(screen.contains("asks for n…"), "{screen}");
    assert!(screen.contains("→ scrolls"), "{screen}");
    let bottom = screen.lines().skip(21).collect::<Vec<&str>>().join(" ");
    assert!(bottom.contains("asks for none"), "{screen}");
    session.press("<esc> ]");
    let screen = session.screen(80, 24);
    assert!(
        screen.contains("] ... e with an error, p with a problem"),
        "{screen}"
    );
}
