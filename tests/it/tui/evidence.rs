//! From a finding to the bytes that prove it.

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser, Session as Capture},
    tui::SessionSource,
};

use serde_json::Value as Json;

use crate::support::{
    recording::{findings_of, recordings_of_every_kind},
    tui_tree::Tui,
};

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");

fn open(path: &str, width: u16, height: u16) -> Tui {
    let capture = Capture::open(&[Input::named(path)], Options::default()).unwrap();
    let capture = Box::leak(Box::new(capture));
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    Tui::on(SessionSource::new(capture, Catalogue::current()), width, height)
}

fn recording(name: &str) -> String {
    format!("{DIRECTORY}/{name}.pcap.zst")
}

#[test]
#[ignore = "slow"]
fn two_enters_select_what_check_names_as_most_telling() {
    let mut names = recordings_of_every_kind(11);
    names.retain(|name| !name.contains("healthy"));
    assert!(names.len() >= 40);
    for name in names {
        let (path, finding) = (format!("{DIRECTORY}/{name}"), &findings_of(&name)[0]);
        let piece = &finding["evidence"][finding["most_telling"].as_u64().unwrap() as usize];
        let mut tui = open(&path, 200, 40);
        tui.press("3 <enter> <enter>");
        let screen = tui.text();
        let subject = finding["subject"].as_str().unwrap();
        assert!(screen.contains(&format!("{subject}: ")), "{path}\n{screen}");
        match (piece["path"].as_str(), piece["packet"].as_u64()) {
            (Some(field), _) => {
                let side = piece["side"].as_str().unwrap();
                let status = Vec::from_iter(screen.lines().skip(34)).concat();
                let is_shown = screen.contains(&format!("━ {side}")) && status.contains(field);
                assert!(is_shown, "{path}: {side} {field}\n{screen}");
            }
            (None, Some(packet)) => tui.assert_selected(&format!("{packet}  {}", hour(piece))),
            (None, None) => panic!("{path}: {piece}"),
        }
    }
}

/// The hour of a piece of evidence, which follows the packet number in a row of segments.
fn hour(piece: &Json) -> &str {
    &piece["time"].as_str().unwrap()[11..14]
}

#[test]
fn only_the_cited_connections_are_listed_and_going_back_retraces_the_way() {
    let mut tui = open(&recording("python-4.4.0-tls-unknown-ca"), 80, 24);
    let listed = tui.press("3 <enter> n").text();
    let mut rows = listed.lines().filter(|line| line.contains("TCP segment"));
    assert!(rows.clone().count() > 1, "{listed}");
    assert!(rows.all(|row| row.contains("fatal alert")), "{listed}");
    tui.press("<enter>").find("segments of connection");
    tui.assert_selected("fatal alert unknown_ca");
    tui.find("15 03 03 00 02 02 30");
    assert_eq!(tui.press("<esc>").text(), listed);
    tui.press("<esc>").find("findings: ");
}

#[test]
fn a_field_stays_selected_among_all_exchanges() {
    let mut tui = open(&recording("librdkafka-3.9.2-hanging-transaction"), 120, 40);
    tui.press("3 <enter> <enter>").assert_selected("+-- LastStableOffset");
    tui.press("r").find("━ request");
    tui.press("r").assert_selected("+-- LastStableOffset");
    tui.press("1").assert_selected("+-- LastStableOffset");
    tui.lacks(" shows");
}

#[test]
fn routine_notes_share_a_row_and_keep_their_evidence() {
    let mut tui = open("samples/slow-consumer.pcap.zst", 120, 40);
    assert_eq!(tui.press("3").text().matches("routine").count(), 1);
    tui.lacks("MEMBER_ID_REQUIRED");
    tui.press("G").find("MEMBER_ID_REQUIRED");
    tui.press("<enter>").find(" shows");
}

#[test]
fn the_other_side_of_a_refused_field_is_its_error() {
    for (name, field) in [
        ("kafkago-4.4.0-persistent-error-session-timeout", "SessionTimeoutMs"),
        ("java-4.4.0-produce-failures-three-nodes", "batch_length"),
    ] {
        let mut tui = open(&recording(name), 120, 40);
        tui.press("3 <enter> <enter>").assert_selected(field);
        tui.press("r").assert_selected("ErrorCode");
        tui.press("r").assert_selected(field);
        // Of later refusals, only the error is listed.
        tui.press("n n").assert_selected("ErrorCode");
        tui.press("r").assert_selected(field);
    }
}
