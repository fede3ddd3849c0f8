//! Tab completion in the TUI. Filters are completed with values of the right type from the capture.

use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use kafscope::internals::tui::Msg;

use crate::support::tui_workload::workload_tui;

/// The filter after one Tab, and the number of candidates.
fn completed(filter: &str) -> (String, usize) {
    let mut tui = workload_tui();
    tui.press("f");
    for c in filter.chars() {
        let event = KeyEvent::new(KeyCode::Char(c), KeyModifiers::NONE);
        tui.send(Msg::Key(event));
    }
    tui.press("<tab>");
    let screen = tui.screen(140, 40).replace(['⟦', '⟧'], "");
    let lines: Vec<&str> = screen.lines().map(str::trim_end).collect();
    let line = lines.last().unwrap().trim_start_matches("filter: ").to_owned();
    let candidates = lines[lines.len() - 2].split_once(": ");
    let count = candidates.and_then(|(count, _)| count.split_once(" of "));
    (line, count.map_or(0, |(_, n)| n.parse().unwrap_or(0)))
}

#[test]
#[ignore = "slow"]
fn candidates_come_from_the_capture() {
    assert_eq!(completed("api == \"Jo").0, "api == \"JoinGroup\"");
    assert_eq!(completed("client_id == \"ck-lo").0, "client_id == \"ck-longpoll\"");
    assert_eq!(
        completed("topics.exists(t, t == \"no-").0,
        "topics.exists(t, t == \"no-such-topic-ck\""
    );
    assert_eq!(completed("\"TOPIC_A").0, "\"TOPIC_ALREADY_EXISTS\"");
    assert_eq!(completed("error == \"MEM").0, "error == \"MEMBER_ID_REQUIRED\"");
    // Without the opening quote.
    assert_eq!(completed("api == Find").0, "api == \"FindCoordinator\"");
    // A valid value is offered even if it does not occur in the capture.
    assert_eq!(completed("api == \"deletet").0, "api == \"DeleteTopics\"");
}

#[test]
fn candidates_match_the_operand_type() {
    let (line, n) = completed("api_key == \"Jo");
    assert_eq!((line.as_str(), n), ("api_key == \"Jo", 0));
    assert_eq!(completed("records > 1 && api_key == 1").0, "records > 1 && api_key == 18");
    assert_eq!(completed("latency_ms > \"").1, 0);
    assert_eq!(completed("status == \"answ").0, "status == \"answered\"");
}

#[test]
fn command_arguments_are_completed() {
    let mut tui = workload_tui();
    for (typed, expected) in [
        ("theme li", ":theme light"),
        ("as DeleteTop", ":as DeleteTopics"),
        ("as DeleteTopics 6 resp", ":as DeleteTopics 6 response"),
        ("layout DeleteTopics:", ":layout DeleteTopics:6"),
        ("diff DeleteTopics 5 ", ":diff DeleteTopics 5 6"),
    ] {
        tui.press(":");
        for c in typed.chars() {
            let event = KeyEvent::new(KeyCode::Char(c), KeyModifiers::NONE);
            tui.send(Msg::Key(event));
        }
        tui.press("<tab>");
        let screen = tui.screen(140, 40).replace(['⟦', '⟧'], "");
        assert_eq!(screen.lines().last().unwrap().trim_end(), expected);
        tui.press("<esc>");
    }
}

#[test]
fn field_paths_are_completed_and_no_match_is_reported() {
    let mut tui = workload_tui();
    tui.press(": p a t h <space> r e q u e s t h <tab>");
    let line = |tui: &crate::support::tui_session::Session<_>| {
        let screen = tui.screen(140, 40).replace(['⟦', '⟧'], "");
        screen.lines().last().unwrap().trim_end().to_owned()
    };
    assert_eq!(line(&tui), ":path RequestHeader");
    tui.press("<tab>");
    assert_eq!(line(&tui), ":path RequestHeader.request_api_key");
    tui.press("<enter>");
    assert!(tui.shows("RequestHeader.request_api_key"));
    tui.press(": p a t h <space> z z <tab>");
    assert!(tui.shows("no completions"));
    tui.press("q");
    assert!(!tui.shows("no completions"));
}

#[test]
fn file_names_are_completed() {
    let mut tui = workload_tui();
    tui.press(": s a v e <space> s a m p l e s / b r o k e r <tab>");
    assert!(tui.shows(":save samples/broker-log.txt"), "{}", tui.screen(140, 40));
    tui.press("<esc> <enter> w <ctrl-u> s a m <tab>");
    assert!(tui.shows("save as: samples/"), "{}", tui.screen(140, 40));
}
