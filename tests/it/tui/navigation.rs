//! The TUI on a real capture: filtering, sorting, search, jumps, views, bookmarks and pastes.

use kafscope::internals::{
    schema::Catalogue,
    tree::TreeBudget,
    tui::{Effect, EmptySource, Exchanges, Msg, PasteRequest, SessionSource, Status},
};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use crate::support::{
    tui_session::Session,
    tui_workload::{capture, workload_tui},
};

#[test]
fn filter_warnings_are_shown() {
    let mut tui = workload_tui();
    let warning = "unknown error name UNKNOWN_TOPIC";
    tui.enter("f", r#"n < 3 || "UNKNOWN_TOPIC" in errors"#);
    assert!(tui.shows(warning), "{}", tui.screen(140, 40));
    tui.enter("f", r#""UNKNOWN_TOPIC" in errors"#);
    assert!(tui.shows("no exchanges match the filter"));
    assert!(tui.shows(warning), "{}", tui.screen(140, 40));
    tui.enter("f", "n < 3");
    assert!(!tui.shows(warning));
}

#[test]
fn packet_without_a_message_points_to_the_nearest_one() {
    let mut tui = workload_tui();
    tui.enter(":", "packet 999999");
    let n_packets = capture().index().n_packets();
    let expected = format!("there is no packet 999999; packets are numbered 1 to {n_packets}");
    assert!(tui.shows(&expected), "{}", tui.screen(140, 40));
    // Packet 1 is part of the TCP handshake.
    tui.enter(":", "packet 1");
    let expected = "packet 1 contains no message; the nearest starts in packet 4 (exchange 1)";
    assert!(tui.shows(expected), "{}", tui.screen(140, 40));
    assert!(tui.shows("segments of connection 1"));
    tui.press("q");
    assert!(tui.heading().ends_with("exchange 1 of 132"));
    tui.enter(":", "error UNKNOWN_TOPIC");
    let screen = tui.screen(140, 40);
    assert!(screen.contains("did you mean UNKNOWN_TOPIC_ID"), "{screen}");
    // The end of the message is visible on a small screen too.
    tui.send(Msg::Resize(60, 14));
    let screen = tui.screen(60, 14);
    assert!(screen.contains("UNKNOWN_TOPIC_OR_PARTITION?"), "{screen}");
    tui.press("<esc>");
    tui.enter(":", "packet 1");
    let screen = tui.screen(60, 14);
    assert!(screen.contains("(exchange 1)"), "{screen}");
}

#[test]
fn filter_narrows_the_list_and_keeps_the_selection() {
    let mut tui = workload_tui();
    tui.press("j j j j j j j j j j j j j j j j");
    assert!(tui.heading().ends_with("exchange 17 of 132"), "{}", tui.heading());
    tui.enter("f", r#"api == "Produce""#);
    let heading = tui.heading();
    assert!(
        heading.ends_with(r#"exchange 17, 1 of 35 (132 total), filter api == "Produce""#),
        "{heading}"
    );
    tui.press("j");
    assert!(tui.heading().contains("exchange 18, 2 of 35"));
    tui.press("F");
    assert!(tui.heading().ends_with("exchange 18 of 132"), "{}", tui.heading());
}

#[test]
fn filter_error_is_underlined_and_the_prompt_stays_open() {
    let mut tui = workload_tui();
    tui.enter("f", r#"apo == "Produce""#);
    for text in ["did you mean api?", "^^^", r#"filter: apo == "Produce""#] {
        assert!(tui.shows(text), "{text}\n{}", tui.screen(140, 40));
    }
    tui.press("<esc>");
    assert!(tui.heading().ends_with("exchange 1 of 132"));
}

#[test]
fn descending_latency_sort_puts_the_slowest_first() {
    let mut tui = workload_tui();
    tui.enter("f", r#"api == "Produce""#);
    tui.enter(":", "sort -latency");
    tui.press("g");
    let heading = tui.heading();
    assert!(heading.contains("sorted by -latency"), "{heading}");
    assert!(heading.contains("1 of 35"), "{heading}");
    let slowest = {
        let index = capture().index();
        let produce =
            index.exchanges().filter(|exchange| exchange.api.is_some_and(|(key, _)| key == 0));
        produce.max_by_key(|exchange| exchange.latency()).unwrap().n
    };
    assert!(heading.contains(&format!("exchange {slowest},")), "{heading}");
}

#[test]
fn prompt_has_history_and_completion() {
    let mut tui = workload_tui();
    tui.enter("f", "records > 3");
    tui.press("f <ctrl-u> <up>");
    assert!(tui.shows("filter: records > 3"));
    tui.press("<ctrl-u> l a t e n c y _ m <tab>");
    assert!(tui.shows("filter: latency_ms"), "{}", tui.screen(140, 40));
}

#[test]
#[ignore = "slow"]
fn search_steps_through_matches_across_messages() {
    let mut tui = workload_tui();
    tui.press("<enter>");
    tui.enter("/", "roundrobin");
    let first = tui.heading();
    assert!(tui.shows(" here, "), "{}", tui.screen(140, 40));
    tui.press(".");
    tui.press(".");
    assert_ne!(tui.heading(), first);
    tui.press(", ,");
    assert_eq!(tui.heading(), first);
    tui.enter("/", "nowhere to be found");
    assert!(tui.shows("not found"), "{}", tui.screen(140, 40));
    tui.enter("/", "0x63 6b ?? 7a 73 74 64");
    assert!(tui.shows("1 of "), "{}", tui.screen(140, 40));
    tui.enter("/", ".errorcode");
    assert!(tui.shows("ErrorCode"), "{}", tui.screen(140, 40));
}

#[test]
fn jumps_go_to_similar_exchanges_and_back() {
    let mut tui = workload_tui();
    tui.enter(":", "17");
    assert!(tui.heading().ends_with("exchange 17 of 132"));
    tui.press("] a");
    assert!(tui.heading().ends_with("exchange 18 of 132"));
    tui.press("] a");
    assert!(tui.heading().ends_with("exchange 23 of 132"));
    tui.press("<ctrl-o>");
    assert!(tui.heading().ends_with("exchange 18 of 132"), "{}", tui.heading());
    tui.press("<ctrl-o> <ctrl-p>");
    assert!(tui.heading().ends_with("exchange 18 of 132"), "{}", tui.heading());
    tui.press("] e");
    assert!(tui.shows("error 6") || tui.shows("response"), "{}", tui.heading());
    tui.enter(":", "999");
    assert!(tui.shows("there is no exchange 999; exchanges are numbered 1 to 132"));
    tui.press("<esc>");
    tui.enter(":", "time 18:14:30");
    assert!(!tui.heading().ends_with("exchange 1 of 132"), "{}", tui.heading());
}

#[test]
fn views_summarise_the_capture_and_link_to_exchanges() {
    let mut tui = workload_tui();
    for (key, texts) in [
        ("S", &["statistics of 132 exchanges", "32 connections", "p99"][..]),
        ("C", &["32 connections", "127.0.0.1:47020"]),
        ("P", &["unexpected-response"]),
        ("U", &["ai-group", "rebalances"]),
        ("N", &["remarks about the capture"]),
        ("A", &["DeleteTopics", "Appends record batches"]),
    ] {
        tui.press(key);
        for text in texts {
            assert!(tui.shows(text), "{key}: {}", tui.screen(140, 40));
        }
        tui.press("<esc>");
    }
    tui.press("P j <enter>");
    assert!(tui.heading().ends_with("expects none, row 1 of 20"));
    tui.press("1");
    assert!(tui.heading().ends_with("exchange 35 of 132"));
    tui.press("C g <enter>");
    let heading = tui.heading();
    assert!(heading.contains("filter connection == 1"), "{heading}");
    // Statistics cover only the filtered exchanges.
    tui.press("S");
    assert!(tui.shows("statistics of 2 exchanges"), "{}", tui.screen(140, 40));
}

/// The row's filter is combined with the filter that the statistics were computed for.
#[test]
fn statistics_rows_apply_a_filter() {
    let mut tui = workload_tui();
    tui.enter("f", r#"version >= 1"#);
    tui.press("S");
    tui.enter("/", "Metadata");
    assert!(tui.shows("Enter exchanges"), "{}", tui.screen(140, 40));
    tui.press("<enter>");
    let heading = tui.heading();
    let filter = r#"filter (version >= 1) && api == "Metadata" && version == "#;
    assert!(heading.contains(filter), "{heading}");
    // Go back and pick another row of the same statistics.
    tui.press("<esc>");
    assert!(tui.shows("━ statistics of "));
    tui.press("<tab> <tab> <tab> <tab> <tab>");
    tui.enter("/", "MEMBER_ID_REQUIRED");
    tui.press("<enter>");
    let heading = tui.heading();
    let filter = r#"(version >= 1) && "MEMBER_ID_REQUIRED" in errors && api == "#;
    assert!(heading.contains(filter), "{heading}");
}

#[test]
fn footer_explains_q_and_ctrl_c_quits_everywhere() {
    let mut tui = workload_tui();
    assert!(tui.shows("q quit"));
    for open in ["S", "?", "P", "y"] {
        tui.press(open);
        // The help and the menu show their own hints.
        if ["S", "P"].contains(&open) {
            assert!(tui.shows("q back"), "{open}");
        }
        assert_eq!(tui.press("<ctrl-c>"), Effect::Quit, "{open}");
        tui.press("<esc>");
        assert!(tui.shows("q quit"), "{open}");
    }
}

#[test]
fn progress_has_a_percentage_only_if_the_size_is_known() {
    let mut tui = workload_tui();
    for (is_sized, expected) in
        [(true, "  indexing 40%, 1 exchange\n"), (false, "  indexing, 1 exchange\n")]
    {
        tui.app.update(Msg::Status(Status {
            len: 1,
            progress: 0.4,
            is_sized,
            ..Status::default()
        }));
        assert!(tui.shows(expected), "{}", tui.screen(140, 40));
    }
}

#[test]
fn a_file_is_not_checked_until_it_is_indexed() {
    for (progress, is_sized) in [(0.999, true), (0.5, false), (1.0, true)] {
        let mut app = kafscope::internals::tui::App::new(String::new(), 80, 24, false);
        app.update(Msg::Status(Status { len: 1, progress, is_sized, ..Status::default() }));
        let tasks = Vec::from_iter(std::iter::from_fn(|| app.next_task()));
        assert_eq!(format!("{tasks:?}").contains("Findings"), progress == 1.0);
    }
}

#[test]
fn view_shows_progress_until_it_is_ready() {
    let mut tui = workload_tui();
    let key = KeyEvent::new(KeyCode::Char('S'), KeyModifiers::NONE);
    let effect = tui.app.update(Msg::Key(key));
    assert!(tui.shows("loading ..."));
    tui.carry(effect);
    assert!(!tui.shows("loading") && tui.shows("statistics of 132 exchanges"));
}

#[test]
fn help_scrolls_to_its_end() {
    let mut tui = workload_tui();
    tui.press("? / <enter>");
    assert!(tui.shows("keys of the") && tui.shows(" to line "));
    tui.press("G");
    assert!(tui.shows("mouse: click selects"));
    tui.press("<ctrl-u>");
    assert!(!tui.shows("mouse: click selects"));
    tui.press("g");
    assert!(tui.shows("keys of the"));
}

#[test]
fn jump_to_an_error_selects_the_error_field() {
    let mut tui = workload_tui();
    tui.press("] e");
    let screen = tui.screen(140, 40);
    let status: Vec<&str> = screen.lines().rev().take(3).collect();
    assert!(status.concat().contains("TOPIC_ALREADY_EXISTS: ck-topic"), "{screen}");
    tui.press("<tab>");
    let screen = tui.screen(140, 40);
    assert!(screen.lines().rev().take(3).any(|line| line.contains("ErrorCode")), "{screen}");
}

#[test]
fn escape_closes_the_inspector_and_returns_to_the_previous_view() {
    let mut tui = workload_tui();
    tui.press("i");
    assert!(tui.shows("swapped"));
    tui.press("<esc>");
    assert!(!tui.shows("swapped"));
    tui.press("P j <enter>");
    tui.press("n <esc>");
    assert!(tui.shows("━ findings"));
    tui.press("4 <enter> <esc>");
    assert!(tui.shows("━ statistics"));
    // Once the list shows something else, Escape no longer returns to the view.
    tui.press("<enter> F <esc>");
    assert!(tui.heading().ends_with(" of 132"), "{}", tui.heading());
}

#[test]
fn clearing_the_filter_keeps_the_sort_order() {
    let mut tui = workload_tui();
    tui.enter(":", "sort -latency");
    tui.enter("f", r#"api == "Produce""#);
    tui.press("j j");
    let number = |heading: String| -> String {
        let (_, after) = heading.split_once("exchange ").unwrap();
        after.split([',', ' ']).next().unwrap().to_owned()
    };
    let here = number(tui.heading());
    tui.press("F");
    let heading = tui.heading();
    assert!(heading.contains("of 132, sorted by -latency"), "{heading}");
    assert_eq!(number(heading), here);
    tui.press("F");
    assert!(tui.heading().ends_with(&format!("exchange {here} of 132")));
}

#[test]
fn layouts_can_be_browsed_without_a_capture() {
    let mut tui = Session::on(EmptySource, 100, 30);
    let effect = tui.app.open_reference();
    tui.carry(effect);
    let screen = tui.screen(100, 30);
    assert!(screen.contains("Appends record batches"), "{screen}");
    tui.enter(":", "layout Fetch:17");
    let screen = tui.screen(100, 30);
    assert!(screen.contains("Fetch v17"), "{screen}");
    tui.press("p");
    assert!(tui.screen(100, 30).contains("Fetch v16"));
    tui.enter(":", "diff DeleteTopics 5 6");
    assert!(tui.screen(100, 30).contains("Topics[].TopicId"));
    tui.enter(":", "error 36");
    assert!(tui.screen(100, 30).contains("TOPIC_ALREADY_EXISTS"));
    tui.press("<esc> <esc> <esc> <esc>");
    assert_eq!(tui.press("q"), Effect::Quit);
}

#[test]
fn paste_opens_as_a_message_and_closes_again() {
    let mut tui = workload_tui();
    let hex =
        "00000023 0014 0006 00000000 0000 00 02 01 00000000000000000000000000000000 00 00000000 00";
    tui.send(Msg::Paste(hex.to_owned()));
    assert!(tui.shows("DeleteTopicsRequest"), "{}", tui.screen(140, 40));
    tui.press("<esc> <esc>");
    assert!(tui.shows("request: ApiVersionsRequest"), "{}", tui.screen(140, 40));
    tui.send(Msg::Paste("no bytes at all".to_owned()));
    assert!(!tui.shows("DeleteTopicsRequest"));
    // While a prompt is open, pasted text goes into it.
    tui.press("f");
    tui.send(Msg::Paste("records > 1".to_owned()));
    assert!(tui.shows("filter: records > 1"));
}

#[test]
fn error_code_is_selected_and_explained() {
    let mut tui = workload_tui();
    tui.enter(":", "7");
    tui.press("<tab> e");
    assert!(tui.shows("response: ProduceResponse"), "{}", tui.screen(140, 40));
    tui.press("E");
    assert!(tui.shows("Topics[0].ErrorCode"), "{}", tui.screen(140, 40));
    tui.press("v");
    assert!(
        tui.shows("No action is needed if the existing topic is as intended"),
        "{}",
        tui.screen(140, 40)
    );
}

#[test]
fn paste_is_labelled_and_diagnosed() {
    let mut tui = workload_tui();
    let text = std::fs::read_to_string("samples/wrong-size.txt").unwrap();
    tui.send(Msg::Paste(text));
    assert!(tui.heading().starts_with("━ pasted: DeleteGroups"), "{}", tui.heading());
    assert!(tui.shows("the last field ends at the last byte"), "{}", tui.screen(140, 40));
}

#[test]
fn bookmarks_have_notes_and_can_be_jumped_to() {
    let mut tui = workload_tui();
    tui.press("j j");
    tui.press("b");
    for c in "odd".chars() {
        tui.press(&c.to_string());
    }
    assert_eq!(tui.press("<enter>"), Effect::SaveBookmarks);
    assert!(tui.shows("note: odd"));
    tui.press("G [ b");
    assert!(tui.heading().ends_with("exchange 3 of 132"), "{}", tui.heading());
    tui.enter(":", "bookmarks");
    assert!(tui.heading().contains("1 of 1 (132 total)"), "{}", tui.heading());
    assert_eq!(tui.press("b"), Effect::SaveBookmarks);
    assert_eq!(tui.app.bookmarks().all().count(), 0);
}

#[test]
fn columns_can_be_chosen_and_header_clicks_sort() {
    let mut tui = workload_tui();
    tui.enter(":", "columns n,api,latency");
    let header = |tui: &Session<SessionSource<'static>>| {
        let screen = tui.screen(140, 40).replace(['⟦', '⟧'], "");
        screen
            .lines()
            .nth(3)
            .unwrap()
            .replace('│', " ")
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(header(&tui), "n API latency");
    tui.enter(":", "columns n,apo");
    assert!(tui.shows("did you mean api?"), "{}", tui.screen(140, 40));
    tui.press("<esc>");
    // Click the header of the second column.
    for ending in ["1 of 132, sorted by api", "1 of 132, sorted by -api", " of 132"] {
        tui.click(6, 3);
        assert!(tui.heading().ends_with(ending), "{}", tui.heading());
    }
    tui.enter(":", "columns");
    assert!(header(&tui).contains("client id"));
}

#[test]
fn search_matches_are_counted_and_marked_across_the_capture() {
    let mut tui = workload_tui();
    tui.press("<enter>");
    tui.enter("/", "roundrobin");
    let screen = tui.screen(140, 40).replace(['⟦', '⟧'], "");
    let status = screen.lines().find(|line| line.contains(" here, ")).unwrap();
    let number = |before: &str, after: &str| -> usize {
        let rest = status.split(before).nth(1).unwrap();
        rest.split(after).next().unwrap().trim().parse().unwrap()
    };
    let (here, all) = (number(" of ", " here"), number(" here, ", " in the capture"));
    assert!(here >= 1 && all > here, "{status}");
    insta::assert_snapshot!("hits_140x40", tui.screen(140, 40));
    // The scrollbar marks only the matches that are out of view, as they are from either end.
    for end in ["g", "G"] {
        tui.enter(":", "1");
        tui.press(end);
        let screen = tui.screen(140, 40);
        let mut list = screen.lines().take_while(|line| !line.contains("request: "));
        assert!(list.any(|line| line.contains('╪')), "{screen}");
    }
    // A new pattern resets the marks.
    tui.enter("/", "nowhere to be found");
    assert!(!tui.shows("╪"), "{}", tui.screen(140, 40));
}

#[test]
fn pasted_packets_open_as_their_messages() {
    let mut tui = workload_tui();
    let text = std::fs::read_to_string("samples/tcpdump.txt").unwrap();
    tui.send(Msg::Paste(text));
    assert!(tui.heading().starts_with("─ pasted message 1 of 2"), "{}", tui.heading());
    assert!(tui.shows("MetadataRequest"));
    tui.press("r");
    assert!(tui.heading().starts_with("─ pasted message 2 of 2"), "{}", tui.heading());
    assert!(tui.shows("MetadataResponse"));
}

/// As in `decode`, the interpretation that yields valid messages wins. Here `\28` is the octal
/// escape `\2` followed by `8`.
#[test]
fn ambiguous_paste_uses_the_interpretation_that_decodes() {
    let text = r#""\0\0\0\26\0\f\0\0\0\0\0\1\0\28x\0\1g\0\0\0\1\0\1m""#;
    let pages = EmptySource.pasted(&PasteRequest::new(text), TreeBudget::WHOLE).unwrap();
    let heartbeat = b"\0\0\0\x16\0\x0c\0\0\0\0\0\x01\0\x028x\0\x01g\0\0\0\x01\0\x01m";
    assert_eq!(pages.len(), 1);
    assert_eq!(*pages[0].tree.buffers()[0].raw_bytes, *heartbeat);
    assert!(pages[0].tree.problems().is_empty());
}

#[test]
fn pasted_log_numbers_point_to_the_decode_command() {
    let mut tui = workload_tui();
    let text = std::fs::read_to_string("samples/broker-log.txt").unwrap();
    tui.send(Msg::Paste(text));
    assert!(tui.shows("`kafscope decode` explains them"));
}

#[test]
fn all_occurrences_of_a_problem_are_reachable() {
    let mut tui = workload_tui();
    tui.press("P j <enter>");
    assert!(tui.shows("response: ProduceResponse"));
    tui.press("G");
    assert!(tui.heading().ends_with("row 20 of 20"));
    tui.press("<esc>");
    assert!(tui.shows("━ findings: "));
}

/// A truncated cell is repeated in full below the table, and a prefix key lists its continuations.
#[test]
fn footer_shows_truncated_lines_and_pending_keys() {
    let mut session = Session::on(SessionSource::new(capture(), Catalogue::current()), 80, 24);
    session.press("P j");
    let screen = session.screen(80, 24);
    assert!(screen.contains("response to a request that expects…"), "{screen}");
    assert!(screen.contains("request that expects none"), "{screen}");
    session.press("<esc> ]");
    let screen = session.screen(80, 24);
    assert!(screen.contains("] ... e with an error, p with a problem"), "{screen}");
}
