//! The summary line, the 16-colour theme, time ranges, filters from one key, and usage advice.

use std::collections::HashSet;

use kafscope::internals::{
    query::Filter,
    schema::Catalogue,
    session::{Exchange, Input, Options, SchemaSummariser, Session as Capture},
    tui::{App, Config, EmptySource, Msg, SessionSource, Theme},
};
use ratatui::{
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEventKind},
    style::Color,
};

use crate::support::{program::kafscope, tui_session::Session};

const CLUSTER: &str = "samples/cluster.pcap.zst";
const MALFORMED: &str = "samples/malformed.pcap";

type Tui<'c> = Session<SessionSource<'c>>;

fn open(path: &str) -> Capture {
    let capture = Capture::open(&[Input::named(path)], Options::default()).unwrap();
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    capture
}

fn tui(capture: &Capture, width: u16) -> Tui<'_> {
    Session::on(SessionSource::new(capture, Catalogue::current()), width, 24)
}

fn row(tui: &Tui<'_>, width: u16, y: usize) -> String {
    let screen = tui.screen(width, 24).replace(['⟦', '⟧'], "");
    screen.lines().nth(y).unwrap().trim_end_matches('━').trim_end().to_owned()
}

fn matching(capture: &Capture, filter: &str) -> Vec<u32> {
    let (filter, index) = (Filter::parse(filter).unwrap(), capture.index());
    let matches = |it: &Exchange| filter.matches(capture, &index, it);
    index.exchanges().filter(matches).map(|it| it.n).collect()
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "{part:?} is not in {text:?}");
}

fn is_red(tui: &Tui<'_>, y: u16) -> bool {
    let buffer = tui.buffer(80, 24);
    (0..80).any(|x| buffer[(x, y)].fg == Color::Red)
}

#[test]
fn the_summary_alarms_only_with_warnings_or_errors() {
    let healthy = open(CLUSTER);
    assert!(!matching(&healthy, "size(errors) > 0").is_empty());
    let mut calm = tui(&healthy, 80);
    assert_has(&row(&calm, 80, 1), "2 flagged <e>  no known incident <3>");
    assert!(!is_red(&calm, 1));
    calm.press("4");
    assert!(!row(&calm, 80, 1).contains(']'));

    let broken = open(MALFORMED);
    let alarmed = tui(&broken, 80);
    let expected = " 9 flagged, 8 malformed <e>  3 errors <3>";
    assert_has(&row(&alarmed, 80, 1), expected);
    assert!(is_red(&alarmed, 1));
}

#[test]
fn a_request_before_the_capture_is_not_red() {
    let capture = open("tests/data/incidents/java-4.4.0-healthy-midstream-three-nodes.pcap.zst");
    let mut tui = tui(&capture, 80);
    tui.enter("f", r#"error == "request not captured""#);
    // The selection has no colour.
    tui.press("j");
    assert_has(&row(&tui, 80, 4), "Fetch?");
    assert!(!is_red(&tui, 4));
}

#[test]
fn sixteen_colours_have_no_dark_blue() {
    let capture = open(MALFORMED);
    let mut tui = tui(&capture, 200);
    for keys in ["j", "e", "b <enter>", "3", "4", "8", "?"] {
        tui.press(keys);
        for cell in tui.buffer(200, 24).content {
            assert_ne!(cell.fg, Color::Blue, "{keys}: {cell:?}");
        }
    }
}

#[test]
fn the_theme_key_names_the_theme_on_every_tab() {
    let capture = open(CLUSTER);
    let mut tui = tui(&capture, 80);
    for (tab, theme) in [("1", "none"), ("2", "dark"), ("3", "light"), ("8", "16")] {
        tui.press(tab);
        tui.send(Msg::Key(KeyEvent::new(KeyCode::Char('t'), KeyModifiers::CONTROL)));
        assert_has(&tui.screen(80, 24), &format!("theme: {theme}"));
    }
}

#[test]
fn times_of_day_compare_across_midnight() {
    let capture = open(MALFORMED);
    for (time, condition, expected) in [
        ("01T13:07:53.5", r#"T > "13:07:53" && T < "13:07:54""#, true),
        ("01T13:07:54", r#"T > "13:07:53" && T < "13:07:54""#, false),
        ("01T13:07:53.5", r#"T == "13:07:53" && T == "13:07""#, true),
        ("01T13:07:53.5", r#"T != "13:07:53.4" && "9:00" < T"#, true),
        ("01T13:07:53", r#"T >= "00:00" && T <= "23:59:59""#, true),
        ("02T00:00:30", r#"T > "23:59""#, true),
        ("01T23:58:00", r#"T < "00:01""#, true),
        ("01T23:58:00", r#"T > "00:01""#, false),
        ("01T23:59:30", r#"T > "23:59" && n > 0 && T < "00:01""#, true),
        ("02T00:00:30", r#"T < "00:01" && T > "23:59""#, true),
        ("02T00:01:30", r#"T > "23:59" && T < "00:01""#, false),
    ] {
        let filter = condition.replace('T', "t");
        let filter = format!(r#"[timestamp("2026-11-{time}Z")].exists(t, {filter})"#);
        assert_eq!(!matching(&capture, &filter).is_empty(), expected, "{filter}");
    }
    let error = Filter::parse(r#"time > "24:30""#).err().unwrap();
    assert_has(&error.to_string(), "expected a time of day");
}

#[test]
fn since_and_until_select_a_period() {
    let run = |line: String| kafscope(&line.split(' ').collect::<Vec<_>>(), "");
    let period = "--since 18:08:50.612527 --until 18:08:50.700201";
    let listed = |options: &str| {
        let list = run(format!("list {MALFORMED} --columns n {options}")).stdout;
        list.split_whitespace().skip(1).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(listed(period), "6 7");
    assert_eq!(listed(&format!("{period} --filter n==1||n==7")), "7");
    assert_eq!(listed("--until 2000-01-01"), "");
    assert_has(&run(format!("check {MALFORMED} {period}")).stdout, "exchanges 6, 7");
    assert_has(&run(format!("list {MALFORMED} --since noon")).stderr, "expected a time");

    let records = |options: &str| {
        let run = run(format!("records {CLUSTER} --json {options}"));
        run.stdout.lines().count()
    };
    let (early, late) = (records("--until 13:07:54"), records("--since 13:07:54"));
    assert!(early > 0 && late > 0 && early + late == records("--wide"));
    assert_eq!(records("--filter timestamp>='13:07:54'"), late);
}

#[test]
fn tab_accepts_the_corrected_filter() {
    let capture = open(CLUSTER);
    let mut tui = tui(&capture, 200);
    for (key, typed) in [("f", "api = Produce"), (":", "filter api = Produce")] {
        tui.enter(key, typed);
        assert_has(&tui.screen(200, 24), "Tab accepts it");
        tui.press("<tab> <enter>");
        assert_has(&row(&tui, 200, 2), r#"filter api == "Produce""#);
        tui.press("F");
    }
}

#[test]
fn two_marks_or_a_drag_select_a_time_range() {
    let capture = open(MALFORMED);
    let mut tui = tui(&capture, 200);
    let filter = |tui: &Tui<'_>| {
        let title = row(tui, 200, 2);
        title.split_once(", filter ").unwrap().1.trim().to_owned()
    };
    tui.press("j j j j j j M k k");
    assert_has(&row(&tui, 200, 2), "marked 18:08:50.655977");
    tui.press("M");
    assert_eq!(matching(&capture, &filter(&tui)), [5, 6, 7]);

    // A drag replaces the range, and the two halves of the sparkline cover the capture.
    tui.enter("f", "n > 1");
    let mut listed = Vec::new();
    for (from, to) in [(160, 0), (161, 199)] {
        tui.click(from, 1);
        tui.mouse(MouseEventKind::Drag(MouseButton::Left), to, 3);
        tui.mouse(MouseEventKind::Up(MouseButton::Left), to, 3);
        let half = matching(&capture, &filter(&tui));
        assert!(!half.is_empty());
        listed.extend(half);
    }
    assert_eq!(listed, matching(&capture, "n > 1"));
}

#[test]
fn one_key_lists_a_connection_and_returns() {
    let capture = open(MALFORMED);
    let mut tui = tui(&capture, 200);
    tui.enter("f", "n in [6, 15]");
    // From a filter, a sorted filter, and a cell of the timeline.
    for keys in ["g", "o G", "F F 3 <tab> <enter>", "o G"] {
        tui.press(keys);
        let before = row(&tui, 200, 2);
        tui.press("I");
        assert_has(&row(&tui, 200, 2), "filter connection == ");
        tui.press("I");
        assert_eq!(row(&tui, 200, 2), before, "{keys}");
    }
}

#[test]
fn new_keys_yield_to_an_existing_configuration() {
    let capture = open(MALFORMED);
    let mut tui = tui(&capture, 200);
    let config = Config::read("config.toml", "[keys]\nbottom = \"M\"\ntop = \"I\"\n");
    let app = std::mem::replace(&mut tui.app, App::new(String::new(), 0, 0, false));
    tui.app = app.configured(config, Theme::Plain);
    tui.press("M");
    assert_has(&row(&tui, 200, 2), "exchange 21 of 21");
    tui.press("I");
    assert_has(&row(&tui, 200, 2), "exchange 1 of 21");
}

/// Tries every row of both messages of the exchanges that `selection` matches, one per API.
fn check_filters_from_fields(path: &str, selection: &str) -> HashSet<String> {
    const WIDTH: u16 = 240;
    const MAX_ROWS: usize = 40;
    let capture = open(path);
    let (mut kinds, mut filters) = (HashSet::new(), HashSet::new());
    for n in matching(&capture, selection) {
        let exchange = capture.index().exchange(n as usize).unwrap();
        if !kinds.insert(exchange.api.map(|(key, _)| key)) {
            continue;
        }
        let mut seen = HashSet::new();
        for side in ["<enter>", "<enter> r"] {
            let mut tui = Session::on(SessionSource::new(&capture, Catalogue::current()), WIDTH, 8);
            tui.enter(":", &n.to_string());
            tui.press(side);
            tui.press("g");
            for step in ["l", "j"].repeat(MAX_ROWS) {
                tui.press("=");
                let screen = tui.screen(WIDTH, 8).replace(['⟦', '⟧'], "");
                let line = screen.lines().last().unwrap().strip_prefix("filter: ");
                // The prompt shows a backslash as two.
                seen.insert(line.expect(&screen).trim().replace(r"\\", r"\"));
                tui.press(&format!("<esc> {step}"));
            }
        }
        for text in seen {
            let filter = Filter::parse(&text).unwrap_or_else(|error| panic!("{text}: {error}"));
            let is_match = filter.matches(&capture, &capture.index(), &exchange);
            assert!(is_match, "{path}, exchange {n}: {text}");
            filters.insert(text);
        }
    }
    filters
}

#[test]
#[ignore = "slow"]
fn a_filter_from_any_field_matches_its_message() {
    let apis = r#"api in ["CreateTopics", "JoinGroup"] || api == "Produce" && records > 0"#;
    let filters = check_filters_from_fields(CLUSTER, apis);
    assert!(filters.contains("body.Topics.exists(t, t.Configs.size() == 0)"));
    for part in ["TopicId == \"", "r.key == ", "Records.exists(x, x.magic == 2)", " == null"] {
        assert!(filters.iter().any(|it| it.contains(part)), "{part}: {filters:#?}");
    }
    check_filters_from_fields(MALFORMED, "n == 6");
    check_filters_from_fields(
        "tests/data/captures/kafka0822_cluster.pcap.zst",
        "api == 'Produce' && records > 0",
    );
}

#[test]
fn usage_mistakes_get_the_working_command() {
    for (line, advice) in [
        ("list FILE --port 9092", "Kafka servers are on ports 21092 and 21192"),
        ("records FILE --partition=2", "--filter 'partition == 2'?"),
        ("list FILE --client-id app", r#"--filter 'client_id == "app"'?"#),
        ("list FILE --format csv", "mean export --format csv?"),
        ("list FILE --parquet", "mean export --format parquet?"),
        ("list FILE --format json", "mean --json?"),
        ("records FILE --format csv", "mean --csv?"),
        ("-r FILE", "omit it"),
        ("show -r FILE", "omit it"),
    ] {
        let line = line.replace("FILE", CLUSTER);
        assert_has(&kafscope(&line.split(' ').collect::<Vec<_>>(), "").stderr, advice);
    }
    for (command, applies) in [("error", false), ("apis", false), ("records", true)] {
        let help = kafscope(&[command, "--help"], "").stdout;
        assert_eq!(help.contains("--schema-registry"), applies, "{command}");
    }
    for args in [["--value-schema=json", "error", "3"], ["error", "3", "--value-schema=json"]] {
        assert_eq!(kafscope(&args, "").status, 0);
    }
}

#[test]
fn only_the_keys_of_the_first_release_conflict_with_a_configuration() {
    let conflicts = |action: &str, key: char| {
        let config = Config::read("config.toml", &format!("[keys]\n{action} = \"{key}\"\n"));
        let mut tui = Session::on(EmptySource, 200, 24);
        tui.app = App::new(String::new(), 200, 24, false).configured(config, Theme::Plain);
        tui.screen(200, 24).contains("is bound to both")
    };
    for action in ["bottom", "records", "wire-diagram", "mark-time"] {
        for key in "RJHKXWZYIM12345678".chars() {
            assert!(!conflicts(action, key), "{action} = {key}");
        }
        for key in "qSCUTPANVf".chars() {
            assert!(conflicts(action, key), "{action} = {key}");
        }
    }
}

#[test]
fn hex_pairs_are_found_as_bytes_and_as_text() {
    let capture = open(CLUSTER);
    let found = |pattern| {
        let mut tui = tui(&capture, 120);
        tui.enter("/", pattern);
        row(&tui, 120, 2)
    };
    assert_eq!(found("00 00 75 30"), found("0x00007530"));
    assert_ne!(found("00 00 75 30"), found("0xdeadbeef"));

    // The client id is the text "ab cd".
    let request = b"0000000f001200000000000100056162206364";
    let messages = kafscope::internals::tui::messages_in(Catalogue::current(), request).unwrap();
    for text in ["ab cd", "61 62", "61 ?? 20"] {
        let spans =
            kafscope::internals::tui::Pattern::parse(text).unwrap().find_all(&messages[0].tree);
        assert_eq!(Vec::from_iter(spans.iter().map(|span| span.at)), [14], "{text}");
    }
}

#[test]
fn the_summary_of_a_paste_counts_error_codes() {
    for (codes, summary) in [
        (&[0][..], "1 message, no problems"),
        (&[27], "1 message, with an error code"),
        (&[0, 27], "2 messages, 1 with an error code"),
    ] {
        let mut tui = Session::on(EmptySource, 120, 24);
        for code in codes {
            let flags = "--response --api Heartbeat --version 0";
            tui.send(Msg::Paste(format!("{flags}\n0000000600000001{code:04x}")));
        }
        assert_has(&tui.screen(120, 24), summary);
    }
}

#[test]
fn decode_refers_a_compressed_capture_to_list() {
    let run = kafscope(&["decode", CLUSTER], "");
    assert_has(&run.stderr, "use `kafscope list`");
    assert_eq!(
        (run.stdout.as_str(), run.status),
        ("", kafscope(&["decode", MALFORMED], "").status)
    );
}
