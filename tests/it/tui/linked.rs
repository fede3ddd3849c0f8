//! The screens that link the tree and grid to a layout, TCP segments or a comparison.

use kafscope::internals::{
    schema::{ApiKey, Catalogue, Direction},
    session::{Input, Options, SchemaSummariser, Session as Capture},
    tui::{Effect, EmptySource, Msg, SessionSource},
};
use ratatui::style::Modifier;

use crate::support::{
    tui_session::Session,
    tui_shop::shop,
    tui_tree::{Tui, tree_rows},
};

fn cluster(width: u16, height: u16) -> Tui {
    let inputs = [Input::named("samples/cluster.pcap.zst")];
    let session = Box::leak(Box::new(Capture::open(&inputs, Options::default()).unwrap()));
    session.run(&mut SchemaSummariser::new(Catalogue::current()));
    Tui::on(SessionSource::new(session, Catalogue::current()), width, height)
}

fn paste(tui: &mut Tui, hex: &str) {
    tui.session.send(Msg::Paste(hex.to_owned()));
}

/// The bytes of a grid row that are bold and not selected, as they are without colour.
fn marked_bytes(tui: &Tui, row: u16) -> Vec<u16> {
    let ((_, y), buffer) = (tui.find("\u{20}0  1  2  3  4"), tui.buffer());
    let is_marked = |&n: &u16| buffer[(6 + 3 * n, y + 1 + row)].modifier.contains(Modifier::BOLD);
    (0..16).filter(is_marked).collect()
}

#[test]
fn a_layout_shows_its_facts_and_both_messages_if_they_fit() {
    let mut tui = cluster(200, 50);
    let facts = tui.run("layout DeleteGroups:2").line("key 42");
    for fact in ["flexible 2+", "req v2, resp v1", "req 18 B"] {
        assert!(facts.contains(fact), "{facts}");
    }
    tui.find("layout: DeleteGroupsResponse v2");
    tui.press("r").find("━ layout: DeleteGroupsResponse v2");
    tui.find("layout: DeleteGroupsRequest v2");
    tui.resize(120, 40).lacks("layout: DeleteGroupsRequest v2");
}

#[test]
fn a_layout_has_every_documented_row_and_byte() {
    let mut tui = cluster(200, 50);
    // This gives each message the screen to itself.
    tui.run("layout DeleteGroups:2").press("|");
    for (api, name, version) in [("DeleteTopics", "topics", 6), ("DeleteGroups", "groups", 2)] {
        tui.run(&format!("layout {api}:{version}"));
        for side in ["request", "response"] {
            let path = format!("tests/golden/reference/delete-{name}-{side}-v{version}.tree");
            let documented = std::fs::read_to_string(path).unwrap();
            let rows = documented.lines().filter(|line| line.contains("+-- "));
            let (rows, shown) = (Vec::from_iter(rows), tree_rows(&tui));
            assert_eq!(shown.len(), rows.len());
            for (shown, row) in shown.iter().zip(rows) {
                // Both shorten long descriptions, and they have their columns in different places.
                let [shown, row] = [shown, row].map(|text| {
                    let words: Vec<&str> = text.split_whitespace().collect();
                    words.join(" ").trim_end_matches(['.', '…']).to_owned()
                });
                assert!(shown.contains("B]"), "{shown}");
                assert!(shown.starts_with(&row) || row.starts_with(&shown), "\n{shown}\n{row}");
            }
            tui.press("r");
        }
    }
}

#[test]
fn five_keys_show_a_layout_and_one_more_its_pages() {
    let mut tui = cluster(80, 24);
    tui.press("8").session.enter("/", "DeleteTopics");
    tui.press("<enter> p").find("DeleteTopics v5 request");
    assert!(tui.press("G").line("TimeoutMs").contains("[0x0011, 4B]"));
    tui.find("0000  00 00 00 12 00 14 00 05");
    tui.press("W").find("│ array of string (compact) │");
    tui.press("n").find("v6 request: wire diagram");
    tui.press("r Z").find("v6 response: schema");
    tui.press("N").find("What is DeleteTopics?");
    tui.press("q").find("layout: DeleteTopicsResponse v6");
    tui.press("n").find("there is no further version");
    tui.press("q").assert_selected("DeleteTopics");
}

#[test]
#[ignore = "slow"]
fn every_version_of_every_api_has_a_layout_and_an_example() {
    let mut tui = cluster(80, 24);
    for api in ApiKey::all() {
        let definition = Catalogue::current().api(api, Direction::Request).unwrap();
        let version = definition.newest();
        tui.run(&format!("layout {api}")).find(&format!("[{version}]"));
        tui.find(&format!("layout: {}", definition.name));
        tui.press("r Y").find("example: ");
    }
}

#[test]
fn the_example_can_be_edited_and_copied_and_keeps_its_edits() {
    let mut tui = cluster(120, 40);
    tui.run("layout DeleteTopics:5").press("Y").run("path correlation_id");
    tui.press("c 0 0 0 0 0 0 2 a <esc>");
    assert!(tui.line("+-- correlation_id").contains("= 42"));
    tui.press("n q").run("layout DeleteTopics:5").press("Y");
    tui.run("path correlation_id").find(", edited");
    assert_eq!(tui.session.press("y v"), Effect::Copy("42".to_owned()));
    assert_eq!(tui.press("q").session.press("q"), Effect::None);
}

#[test]
fn two_keys_find_the_retransmitted_packet() {
    let mut tui = cluster(80, 24);
    tui.press("7 K").assert_selected("239  10.2 ms");
    assert!(tui.line("239  10.2 ms").contains("retransmission response 45 010c-010e"));
    // It carries the last three bytes of a response.
    tui.find("00 00│00 00 00");
    tui.press("q").find("connections");
}

#[test]
fn a_segment_marks_its_bytes_and_a_byte_selects_its_segment() {
    let mut tui = cluster(80, 24);
    tui.press("7 K k k k").assert_selected("234 323.5 ms");
    assert_eq!(marked_bytes(&tui, 0).len(), 16);
    tui.press("<tab>").run("offset 0x50");
    tui.press("<esc> <esc>").assert_selected("235 0.068 ms");
    tui.press("<enter>").find("response: FetchResponse");
    tui.press("K").find("response 45 0000-0049");
    tui.press("K").find("42 segments of connection 11");
}

#[test]
fn a_packet_without_a_message_opens_its_connection() {
    let mut tui = cluster(80, 24);
    tui.run("packet 2").assert_selected("SYN,ACK");
}

#[test]
fn three_keys_compare_two_exchanges() {
    let mut tui = cluster(80, 24);
    tui.press("X j j").find("compares it with exchange 1");
    tui.press("X").find("exchange 1 -> exchange 3: 1 difference");
    assert!(tui.line("≠-- correlation_id").contains("= 0"));
    assert_eq!(marked_bytes(&tui, 0), [11]);
    assert!(tui.press("X").line("≠-- correlation_id").contains("= 2"));
    tui.press("r").find("exchange 1: ApiVersionsResponse");
    tui.press("q").find("exchange 3 of 74");
}

#[test]
fn a_comparison_starts_on_the_side_that_was_marked() {
    let mut tui = cluster(120, 40);
    // Exchange 6 failed, so it opens on its response.
    tui.run("4").press("X").run("6").press("X").find("exchange 4: CreateTopicsRequest");
    tui.find("ReplicationFactor");
    tui.press("r").find("exchange 4: CreateTopicsResponse");
    tui.press("q X").run("4").press("X").find("exchange 6: CreateTopicsResponse");
}

#[test]
fn error_names_are_whole_before_times_have_microseconds() {
    let mut tui = cluster(120, 40);
    tui.run("6").find("TOPIC_ALREADY_EXISTS");
    assert!(tui.line("13:07:52.084").contains("INVALID_REPLICATION_FACTOR"), "{}", tui.text());
}

#[test]
fn a_wide_comparison_moves_both_trees_and_follows_the_cursor() {
    let mut tui = cluster(200, 50);
    tui.run("diff 18 20").find("13 differences");
    assert!(tui.line("exchange 18: ").contains("exchange 20: "));
    tui.session.enter("/", "value.item");
    assert!(tui.line("= \"webcam\"").contains("≠-- item"));
    tui.press("<tab>").run("path records_count").find("row 8 of 13");
    tui.run("diff 18 99").find("there is no exchange 99");
}

#[test]
fn a_compared_element_with_another_key_marks_only_the_bytes_that_tell() {
    let mut tui = cluster(200, 50);
    // CreateTopics requests for one partition of `a`, and for two of `b`.
    for topic in ["0001 61 00000001", "0001 62 00000002"] {
        let header = "00000023 0013 0000 00000001 0000";
        paste(&mut tui, &format!("{header} 00000001 {topic} 0001 00000000 00000000 00000064"));
    }
    tui.run("diff 1 2").find("paste 1 -> paste 2: 3 differences");
    assert_eq!(marked_bytes(&tui, 1), [2, 3, 4, 8]);
}

#[test]
fn pastes_are_compared_with_each_other_and_with_a_layout() {
    let mut tui = cluster(120, 40);
    paste(&mut tui, "0000000a 0012 0000 00000001 0000");
    paste(&mut tui, "0000000b 0012 0000 00000001 0001 61");
    tui.run("diff 1 2").find("paste 1 -> paste 2: 1 difference");
    tui.press("q X").run("layout ApiVersions:0").press("X");
    tui.find("paste 2 -> layout of ApiVersions 0 request: 2 differences");
}

#[test]
#[ignore = "slow"]
fn general_keys_work_on_every_screen() {
    // Each screen, the keys that lead there, and the keys to which it gives another meaning.
    let screens = [
        ("exchanges", "g", ""),
        ("message", "<enter>", ""),
        ("pastes", "V", ""),
        ("table", "S", ""),
        ("records", "R", "R"),
        ("pager", "N", "N"),
        ("pager over pastes", "V N", "N"),
        ("layout", "Y", "N"),
        ("wire diagram", "W", "N"),
        ("schema", "Z", "N"),
        ("segments", "K", ""),
        ("comparison", "X j X g", ""),
    ];
    let traffic = shop();
    let after = |keys: &str| {
        let mut tui = Tui::open(&traffic, 140, 40);
        paste(&mut tui, "0000000a 0012 0000 00000001 0000");
        tui.press("1 <esc>").find("exchange 1 of");
        tui.press(keys);
        tui
    };
    // The first word of its heading identifies a view.
    let view_after = |keys: &str| {
        let heading = after(keys).session.heading();
        let mut words = heading.split(|c: char| !c.is_alphabetic());
        words.find(|word| !word.is_empty()).unwrap().to_owned()
    };
    for (screen, path, own_keys) in screens {
        assert_eq!(after(path).session.press("<ctrl-z>"), Effect::Suspend, "{screen}");
        for key in ["R", "V", "N", "C"] {
            let shown = view_after(&format!("{path} {key}"));
            let is_general = shown == view_after(key);
            assert_eq!(is_general, !own_keys.contains(key), "{key} in {screen}: {shown}");
        }
    }
    assert_eq!(after("?").session.press("<ctrl-z>"), Effect::Suspend);
}

#[test]
fn general_keys_work_on_the_start_screen() {
    let start = || Session::on(EmptySource, 120, 40);
    assert_eq!(start().press("<ctrl-z>"), Effect::Suspend);
    for (key, expected) in [
        ("R", "cannot list records"),
        ("V", "hex, a path"),
        ("N", "no capture is open"),
        ("A", "ApiVersions"),
    ] {
        let mut tui = start();
        tui.press(key);
        let screen = tui.screen(120, 40);
        assert!(screen.contains(expected), "{key}\n{screen}");
    }
}

#[test]
fn returning_to_the_pastes_keeps_the_selected_one() {
    let mut tui = Tui::open(&shop(), 140, 40);
    paste(&mut tui, "0000000a 0012 0000 00000001 0000");
    paste(&mut tui, "0000000b 0012 0000 00000001 0001 61");
    let selected = tui.session.heading();
    for keys in ["N V", "S V", "Y V"] {
        assert_eq!(tui.press(keys).session.heading(), selected, "{keys}");
    }
    assert_ne!(tui.press("V").session.heading(), selected);
}
