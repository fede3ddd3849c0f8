//! The TUI's first screen: tabs, counts, the sparkline, routine traffic, hints and help.

use kafscope::internals::{
    query::Filter,
    schema::{ApiKey, Catalogue},
    session::{Exchange, Input, Options, SchemaSummariser, Session as Capture},
    tui::{Config, EmptySource, Exchanges, Msg, Query, QueryResult, SessionSource, Theme},
};
use ratatui::{
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers},
    style::{Color, Modifier},
};

use serde_json::Value as Json;

use crate::support::{capture_builder::lines, program::kafscope};
use crate::support::{tui_session::Session, tui_workload::capture};

const STALE_LEADER: &str = "tests/data/incidents/minimal-3.9.2-stale-leader.pcap.zst";
const CLUSTER: &str = "tests/data/captures/kafka0822_cluster.pcap.zst";

fn open(path: &str) -> Capture {
    let capture = Capture::open(&[Input::named(path)], Options::default()).unwrap();
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    capture
}

fn source(capture: &Capture) -> SessionSource<'_> {
    SessionSource::new(capture, Catalogue::current())
}

fn tui(capture: &Capture) -> Session<SessionSource<'_>> {
    Session::on(source(capture), 80, 24)
}

fn set_theme(tui: &mut Session<impl Exchanges>, theme: Theme) {
    let app = std::mem::replace(
        &mut tui.app,
        kafscope::internals::tui::App::new(String::new(), 0, 0, false),
    );
    tui.app = app.configured(Config::default(), theme);
}

/// Row `y` of an 80x24 screen.
fn row(tui: &Session<impl Exchanges>, y: usize) -> String {
    let screen = tui.screen(80, 24).replace(['⟦', '⟧'], "");
    screen.lines().nth(y).unwrap().to_owned()
}

fn column_of(line: &str, text: &str) -> u16 {
    let at = line.find(text).unwrap_or_else(|| panic!("{text}: {line}"));
    line[..at].chars().count() as u16
}

fn matching(capture: &Capture, filter: &str) -> Vec<Exchange> {
    let (filter, index) = (Filter::parse(filter).unwrap(), capture.index());
    let all = index.exchanges();
    all.filter(|it| filter.matches(capture, &index, it)).collect()
}

#[track_caller]
fn assert_has(line: &str, text: &str) {
    assert!(line.contains(text), "{text:?} is not in {line:?}");
}

#[test]
fn tabs_fit_and_switch_by_key_and_click() {
    let mut tui = tui(capture());
    let bar = row(&tui, 0);
    let tabs =
        ["1 exch", "2 rec", "3 findings", "4 stats", "5 groups", "6 txns", "7 conns", "8 ref"];
    let is_current = |tui: &Session<_>, tab| {
        let screen = tui.screen(80, 24);
        screen.lines().next().unwrap().contains(&format!("⟦ {tab}"))
    };
    for tab in tabs.into_iter().rev() {
        tui.press(&tab[..1]);
        assert!(is_current(&tui, tab), "{}", tui.screen(80, 24));
    }
    for tab in tabs {
        tui.click(column_of(&bar, tab), 0);
        assert!(is_current(&tui, tab), "{}", tui.screen(80, 24));
    }
}

#[test]
fn tabs_that_need_a_capture_are_not_shown_without_one() {
    let mut tui = Session::on(EmptySource, 80, 24);
    assert_eq!(row(&tui, 0), " 1 exchanges  8 reference");
    assert_has(&row(&tui, 1), "no capture");
    tui.press("5");
    assert_has(&row(&tui, 21), "the groups tab needs a capture");
}

#[test]
fn the_summary_counts_errors_and_leads_to_them() {
    let capture = open(STALE_LEADER);
    let failed = matching(&capture, "size(errors) > 0");
    let mut tui = tui(&capture);
    let summary = row(&tui, 1);
    assert_has(&summary, &format!(" {} flagged <e>", failed.len()));
    assert_has(&summary, "<3>  stale-leader");
    tui.press("e");
    assert_has(&row(&tui, 2), &format!("exchange {} of", failed[0].n));
    assert_has(&tui.screen(80, 24), "NOT_LEADER_OR");
    // On another tab, the key is a sequence.
    tui.press("4");
    assert_has(&row(&tui, 1), "flagged  ");
    tui.press("] e");
    assert_has(&row(&tui, 2), &format!("exchange {} of", failed[1].n));
}

#[test]
fn the_sparkline_marks_errors_and_the_selection_without_colour() {
    let capture = open(STALE_LEADER);
    let mut tui = Session::on(source(&capture), 240, 24);
    let row = |tui: &Session<_>, y| tui.screen(240, 24).lines().nth(y).unwrap().to_owned();
    set_theme(&mut tui, Theme::Plain);
    let first = column_of(&row(&tui, 1), "◆");
    let error = column_of(&row(&tui, 1), "!");
    tui.press("G");
    assert_has(&row(&tui, 1), "◆ ");
    assert!(first < error);
    tui.click(error, 1);
    assert_eq!(column_of(&row(&tui, 1), "◆"), error);
    let n = matching(&capture, "size(errors) > 0")[0].n;
    assert_has(&row(&tui, 2), &format!("exchange {n} of"));
}

#[test]
#[ignore = "slow"]
fn the_sparkline_is_labelled_cuts_no_finding_and_ignores_the_focus() {
    let capture = open(STALE_LEADER);
    let mut tui = tui(&capture);
    for width in (60..240).step_by(7) {
        tui.send(Msg::Resize(width, 24));
        let summary = |tui: &Session<_>| tui.screen(width, 24).lines().nth(1).unwrap().to_owned();
        let chart = |line: &str| line.split_once("requests ◆").map(|(_, it)| it.to_owned());
        let line = summary(&tui);
        assert_eq!(line.contains('◆'), chart(&line).is_some(), "{line}");
        assert!(width > 160 || !(line.contains('◆') && line.contains('…')), "{line}");
        tui.press("<enter>");
        assert_eq!(chart(&summary(&tui)), chart(&line));
        tui.press("<esc>");
    }
}

#[test]
fn counts_follow_the_index() {
    let capture = Capture::open(&[Input::named(STALE_LEADER)], Options::default()).unwrap();
    let mut tui = tui(&capture);
    assert!(!row(&tui, 1).contains("flagged"));
    assert_has(&row(&tui, 23), "L follow");
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    let expected = format!(" {} flagged", matching(&capture, "size(errors) > 0").len());
    // A repeated scan counts nothing twice.
    for _ in 0..2 {
        tui.send(Msg::Status(source(&capture).status()));
        assert_has(&row(&tui, 1), &expected);
    }
}

#[test]
fn a_healthy_screen_has_no_red_and_a_selection_in_one_colour() {
    let capture = open("tests/data/incidents/librdkafka-3.9.2-healthy-long-polls.pcap.zst");
    let n = matching(&capture, "routine")[0].n;
    for (theme, red) in [
        (Theme::Dark, Color::Indexed(203)),
        (Theme::Light, Color::Indexed(160)),
        (Theme::Sixteen, Color::Red),
    ] {
        let mut tui = tui(&capture);
        set_theme(&mut tui, theme);
        tui.enter("f", &format!("n == {n}"));
        tui.press("o");
        let buffer = tui.buffer(80, 24);
        assert!(buffer.content[2 * 80..].iter().all(|cell| cell.fg != red));
        assert!(buffer[(0, 4)].modifier.contains(Modifier::REVERSED));
        assert!((0..80).all(|x| buffer[(x, 4)].style() == buffer[(0, 4)].style()));
    }
}

#[test]
fn routine_traffic_is_healthy_background_traffic() {
    let cluster = open(CLUSTER);
    let healthy = r#"error == "" && response != null"#;
    let replicated = format!(r#"api == "Fetch" && request.body.ReplicaId >= 0 && {healthy}"#);
    assert!(!matching(&cluster, &format!("{replicated} && records > 0")).is_empty());
    assert_eq!(matching(&cluster, &format!("{replicated} && !routine")), []);
    let consumed = r#"api == "Fetch" && records > 0 && request.body.ReplicaId < 0"#;
    for capture in [&cluster, capture()] {
        for never in [consumed, r#"error != """#, r#"api in ["Produce", "Metadata"]"#] {
            assert_eq!(matching(capture, &format!("routine && {never}")), []);
        }
    }
    let groups = open("tests/data/incidents/java-4.4.0-poll-timeout-kip848.pcap.zst");
    let count = |filter| {
        let filter = format!(r#"api == "ConsumerGroupHeartbeat" && {filter}"#);
        matching(&groups, &filter).len()
    };
    assert!(count("routine") > 0 && count("request.body.MemberEpoch <= 0") > 0);
    assert_eq!(count("routine && request.body.MemberEpoch <= 0"), 0);
    assert_eq!(count("routine && size(response.body.Assignment.TopicPartitions) > 0"), 0);
}

#[test]
#[ignore = "slow"]
fn one_key_hides_routine_traffic_under_any_filter() {
    let capture = open(CLUSTER);
    let mut tui = tui(&capture);
    // All of these requests have a removed version. Only the few that `check` lists stay.
    let listed = lines(&kafscope(&["check", "--json", CLUSTER], ""));
    let warnings = listed.iter().filter(|finding| finding["severity"] == "warning");
    let cited =
        Json::from_iter(warnings.flat_map(|it| it["exchanges"].as_array().unwrap().clone()));
    let hidden = format!("routine && !(n in {cited})");
    let (routine, total) = (matching(&capture, &hidden), capture.index().len());
    assert!(routine.len() > 100);
    tui.press("H");
    assert_has(&row(&tui, 1), &format!("{} routine hidden <H>", routine.len()));
    assert_has(&row(&tui, 2), &format!("of {} ({total} total)", total - routine.len()));
    tui.enter("f", "n > 50");
    tui.press("o");
    let n_listed = matching(&capture, &format!("n > 50 && !({hidden})")).len();
    assert_has(&row(&tui, 2), &format!(" 1 of {n_listed} ({total} total), filter n > 50"));
    tui.press("F F");
    assert_has(&row(&tui, 2), &format!("of {} ({total} total)", total - routine.len()));
    tui.enter(":", &routine[3].n.to_string());
    assert_has(&row(&tui, 2), &format!("exchange {} of {total}", routine[3].n));
    assert!(!row(&tui, 1).contains("hidden"));
}

/// On live input, a long poll is first examined before its response makes it routine.
#[test]
fn a_resumed_query_re_examines_exchanges_that_were_pending() {
    let capture = open(CLUSTER);
    let poll = matching(&capture, "routine").into_iter().find(|poll| {
        let next = capture.index().exchange(poll.n as usize + 1).unwrap();
        poll.response.unwrap().time > next.time()
    });
    let n = poll.unwrap().n;
    let query = Query { filter: format!("n == {n} && !routine"), ..Query::default() };
    let mut result =
        QueryResult { members: vec![n - 1].into(), examined: n as usize + 1, done: true };
    let so_far = result.clone();
    let resumed = source(&capture).run_query(&query, so_far, &|| false, &mut |it| result = it);
    assert!(resumed.is_ok() && result.members.is_empty());
}

#[test]
fn the_slowest_produce_is_four_keys_away() {
    let produces = matching(capture(), r#"api == "Produce""#);
    assert!(produces.iter().all(|it| it.api.unwrap().0 == ApiKey::PRODUCE.0));
    let slowest = produces.iter().max_by_key(|it| it.latency()).unwrap();
    let mut tui = tui(capture());
    assert_eq!(
        row(&tui, 23),
        "? help  Enter open  r response  f filter  / search  w save  z maximise  q quit"
    );
    tui.press("f");
    assert_has(&row(&tui, 23), "Produce,");
    tui.press("p r o d u c e <enter>");
    tui.press("o");
    assert_has(&row(&tui, 2), &format!("exchange {}, 1 of {}", slowest.n, produces.len()));
    assert_has(&row(&tui, 23), "Enter open");
    tui.press("<enter>");
    assert_has(&tui.screen(80, 24), "━ request: ProduceRequest");
}

#[test]
fn a_seek_does_not_abandon_the_running_query() {
    let mut tui = tui(capture());
    // The seek cancels the query, whose effect is therefore never performed.
    let key = KeyEvent::new(KeyCode::Char('H'), KeyModifiers::NONE);
    tui.app.update(Msg::Key(key));
    assert_has(&row(&tui, 3), "scanning exchanges");
    tui.press("e");
    let n_listed = matching(capture(), "!routine").len();
    assert_has(&row(&tui, 2), &format!("of {n_listed} ("));
}

#[test]
fn bare_names_are_filters() {
    let capture = open(STALE_LEADER);
    let produce = matching(&capture, r#"api == "Produce""#)[0];
    let topic = capture.index().topics(&produce).next().unwrap().to_owned();
    let mut tui = Session::on(source(&capture), 200, 24);
    for (word, filter) in [
        (topic.as_str(), format!("{topic:?} in topics")),
        ("not_leader_or_follower", r#""NOT_LEADER_OR_FOLLOWER" in errors"#.to_owned()),
        ("routine", "routine".to_owned()),
    ] {
        tui.enter("f", word);
        assert_has(&tui.screen(200, 24), &format!(", filter {filter}"));
    }
}

#[test]
fn stalled_responses_are_marked_and_explained() {
    let capture = open("samples/malformed.pcap");
    let mut tui = tui(&capture);
    tui.enter("f", "latency_last_ms > 2.0 * latency_ms + 20.0");
    assert_has(&row(&tui, 4), "ms+");
    assert_has(&row(&tui, 21), ": receiving ");
    tui.enter("f", "latency_last_ms == latency_ms");
    assert!(!tui.screen(80, 24).contains("ms+"));
}

#[test]
fn slowest_first_counts_the_time_to_the_last_byte() {
    let capture = open("samples/malformed.pcap");
    let index = capture.index();
    let slowest = |time: fn(&Exchange) -> Option<i64>| index.exchanges().max_by_key(time).unwrap();
    let (stalled, late) = (slowest(Exchange::latency_to_last), slowest(Exchange::latency));
    assert_ne!(stalled.n, late.n);
    let mut tui = tui(&capture);
    tui.press("o");
    assert_has(&row(&tui, 2), &format!("exchange {}, 1 of", stalled.n));
    assert_has(&row(&tui, 3), "to last");
    let millis = stalled.latency_to_last().unwrap() as f64 / 1e6;
    assert_has(&row(&tui, 4), &format!("{millis:.1} ms+"));
    tui.press("o");
    assert_has(&row(&tui, 3), "latency");
}

#[test]
fn rows_that_match_the_search_are_highlighted() {
    let mut tui = tui(capture());
    set_theme(&mut tui, Theme::Dark);
    tui.enter("f", r#"api in ["ApiVersions", "Produce"]"#);
    tui.enter("/", ".ApiKeys");
    tui.press("<tab> <tab>");
    let buffer = tui.buffer(80, 24);
    let mut seen = [false; 2];
    for y in (4..9).filter(|&y| !buffer[(0, y)].modifier.contains(Modifier::REVERSED)) {
        let is_match = row(&tui, y.into()).contains("ApiVersions");
        assert_eq!(buffer[(0, y)].bg == Color::Indexed(58), is_match, "row {y}");
        seen[usize::from(is_match)] = true;
    }
    assert_eq!(seen, [true; 2], "{}", tui.screen(80, 24));
}

#[test]
fn help_is_searchable() {
    let mut tui = tui(capture());
    tui.press("?");
    assert_has(&tui.screen(80, 24), "/ searches");
    // `q` is text while the search is being typed.
    tui.press("/ r e q u e s t <space> s i d e <enter>");
    let screen = tui.screen(80, 24);
    assert_has(&screen, "show request and response side by side");
    assert!(!screen.contains("open the selection"), "{screen}");
    tui.press("<esc>");
    assert_has(&tui.screen(80, 24), "open the selection");
    tui.press("<esc>");
    assert!(!tui.screen(80, 24).contains("open the selection"));
}
