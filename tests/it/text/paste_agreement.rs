//! `decode`, `export`, `diff` and the TUI give the same result for a paste, with and without the
//! flags that state its type.

use kafscope::internals::{
    schema::Catalogue,
    tui::{Effect, EmptySource, Msg, messages_in},
};
use serde_json::Value as Json;

use crate::support::{
    program::{Run, kafscope},
    tui_session::Session,
};

const REQUEST: &str = "00000015 000c 0000 00000006 0001 62 0001 67 00000001 0001 6d";
const BARE_REQUEST: &str = "000c 0000 00000006 0001 62 0001 67 00000001 0001 6d";
const BODY: &str = include_str!("../../../samples/heartbeat-body.hex");
const RESPONSE: &str = include_str!("../../../samples/list-groups-response.hex");
const BATCH: &str = include_str!("../../../samples/control-batch.hex");
/// A size-prefixed SASL/PLAIN token for user `bob` with password `secret`.
const TOKEN: &str = "0000000b 00 626f62 00 736563726574";
const BARE_TOKEN: &str = "00 61 6c 69 63 65 00 73 65 63 72 65 74";
/// The key of a committed offset: group `g`, topic `t`, partition 2.
const STORED_KEY: &str = "0001 0001 67 0001 74 00000002";

const CASES: [(&str, &str); 17] = [
    (REQUEST, ""),
    (BARE_REQUEST, ""),
    (BODY, ""),
    (RESPONSE, ""),
    (BATCH, ""),
    (TOKEN, ""),
    (BARE_TOKEN, ""),
    ("47 45 54 20 2f 20 48 54 54 50 2f 31 2e 31 0d 0a 0d 0a", ""),
    (BATCH, "--as RecordBatch"),
    (BARE_TOKEN, "--as SaslToken"),
    (STORED_KEY, "--as OffsetCommitKey"),
    (BODY, "--as HeartbeatRequest:3"),
    (BODY, "--request --api Heartbeat --version 3"),
    (REQUEST, "--request --api Heartbeat --version 1"),
    (BARE_REQUEST, "--request --api=12 --version=2"),
    (RESPONSE, "--response --api ListGroups --version 4"),
    (RESPONSE, "--response --api Fetch --version 0"),
];

fn words(line: &str) -> Vec<&str> {
    line.split_whitespace().collect()
}

fn pasted(text: &str, width: u16, height: u16) -> Session<EmptySource> {
    let mut session = Session::on(EmptySource, width, height);
    session.send(Msg::Paste(text.to_owned()));
    session
}

/// The screen as one line of words.
fn screen_text(session: &Session<EmptySource>, width: u16, height: u16) -> String {
    words(&session.screen(width, height).replace(['⟦', '⟧'], "")).join(" ")
}

fn first_json(stdout: &str) -> Json {
    serde_json::from_str(stdout.lines().next().unwrap()).unwrap()
}

/// Runs `command` with the flags on the text of a case.
fn run(command: &str, (text, flags): (&str, &str)) -> Run {
    let run = kafscope(&[words(command), words(flags)].concat(), text);
    assert_eq!(run.status, 0, "{command} {flags} {text}: {}{}", run.stdout, run.stderr);
    run
}

fn pasted_as((text, flags): (&str, &str)) -> Session<EmptySource> {
    let mut session = pasted(text, 200, 60);
    if !flags.is_empty() {
        session.enter("a", flags);
    }
    session
}

#[test]
#[ignore = "slow"]
fn export_gives_the_json_of_decode() {
    for case in CASES {
        let [decoded, exported] =
            ["decode --json", "export - --format json"].map(|it| first_json(&run(it, case).stdout));
        assert_eq!(exported, decoded, "{case:?}");
    }
}

#[test]
#[ignore = "slow"]
fn the_tui_copies_the_values_and_problems_of_decode() {
    let messages = |json: &Json| -> Vec<Json> {
        let problems = json["problems"].as_array().unwrap().iter();
        problems.map(|problem| problem["message"].clone()).collect()
    };
    for case in CASES {
        let expected = first_json(&run("decode --json", case).stdout);
        let Effect::Copy(copied) = pasted_as(case).press("y n") else {
            panic!("{case:?}: nothing was copied");
        };
        let copied: Json = serde_json::from_str(&copied).unwrap();
        for member in ["kind", "name", "api", "version", "size", "value", "header", "body"] {
            assert_eq!(copied[member], expected[member], "{case:?}: {member}");
        }
        assert_eq!(messages(&copied), messages(&expected), "{case:?}");
    }
}

#[test]
#[ignore = "slow"]
fn the_tui_shows_the_notes_of_decode() {
    for case in CASES {
        let screen = screen_text(&pasted_as(case), 200, 60);
        for note in run("decode --json", case).stderr.lines() {
            let (_, end) = note.rsplit_once(": ").unwrap_or(("", note));
            assert!(screen.contains(&words(end).join(" ")), "{note}: {screen}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn diff_gives_the_notes_of_decode_and_finds_a_paste_equal_to_its_hex() {
    for case in CASES {
        let messages = messages_in(Catalogue::current(), case.0.as_bytes()).unwrap();
        let frames = messages.iter().flat_map(|it| it.tree.buffers()[0].raw_bytes.iter());
        let hex: String = frames.map(|byte| format!("{byte:02x}")).collect();
        let notes = run(&format!("diff {hex} -"), case).stderr;
        assert!(notes.contains(&run("decode --json", case).stderr), "{case:?}: {notes}");
    }
}

#[test]
fn notes_are_readable_on_a_small_screen() {
    let note = kafscope(&["decode"], RESPONSE).stderr;
    let note = words(note.lines().next().unwrap())[1..].join(" ");
    // The TUI names no flags.
    let note = regex::Regex::new(r" \(--[^)]*\)").unwrap().replace_all(&note, "").into_owned();
    let mut session = pasted(RESPONSE, 80, 24);
    let screen = screen_text(&session, 80, 24);
    assert!(screen.contains(&note), "{screen}");
    assert!(screen.contains("00 00 00 26"), "{screen}");
    session.press("N");
    let screen = screen_text(&session, 80, 24);
    assert!(screen.contains("notes about this message"), "{screen}");
    assert!(screen.contains(&note), "{screen}");
}

#[test]
fn the_legend_does_not_call_a_bare_token_a_response() {
    let screen = screen_text(&pasted(BARE_TOKEN, 120, 40), 120, 40);
    assert!(!screen.contains("response body"), "{screen}");
    let printed = kafscope(&["decode"], BARE_TOKEN).stdout;
    assert!(printed.contains("\nSaslToken 0000-"), "{printed}");
}

#[test]
fn a_token_stays_masked_whatever_is_typed_into_it() {
    for (text, flags, separator) in [(TOKEN, "captured", "8"), (BARE_TOKEN, "SaslToken", "6")] {
        let mut session = pasted(text, 120, 40);
        session.enter("a", flags);
        for offset in [separator, "4", "3", "0"] {
            session.enter(":", &format!("offset {offset}"));
            session.press("c 7 f <esc>");
            let screen = screen_text(&session, 120, 40);
            assert!(screen.contains("SaslToken"), "{screen}");
            assert!(!screen.contains("cret") && !screen.contains("63 72"), "{screen}");
        }
    }
}

#[test]
fn decode_as_accepts_and_completes_the_names_of_the_command_line() {
    let mut session = pasted(BATCH, 120, 40);
    for line in ["RecordBatch", "recordbatch:2@0", "`--as MessageSet`"] {
        session.enter("a", "Metadata 1");
        assert!(screen_text(&session, 120, 40).contains("pasted: MetadataRequest"));
        session.enter("a", line);
        let screen = screen_text(&session, 120, 40);
        assert!(screen.contains("records records = 78 bytes [0x0000, 78B]"), "{screen}");
    }
    let mut session = pasted(&format!("ffff {STORED_KEY}"), 120, 40);
    session.enter("a", "OffsetCommitKey@2");
    let screen = screen_text(&session, 120, 40);
    assert!(screen.contains("pasted: OffsetCommitKey"), "{screen}");
    for (keys, completed) in [
        ("R e c o r d B <tab>", "as: RecordBatch"),
        ("- - a s <space> S a s l T <tab>", "as: --as SaslToken"),
        ("- - r e s <tab> - - a p <tab> H e a r t <tab>", "as: --response --api Heartbeat"),
    ] {
        session.press(&format!("a <ctrl-u> {keys}"));
        let screen = screen_text(&session, 120, 40);
        assert!(screen.contains(completed), "{screen}");
        session.press("<esc>");
    }
}

#[test]
fn a_stated_request_overrides_and_reports_its_header() {
    let decode = |text: &str| {
        let args = words("decode --json --request --api Heartbeat --version 0");
        first_json(&kafscope(&args, text).stdout)
    };
    for text in [REQUEST, BARE_REQUEST, "0001 67 00000001 0001 6d"] {
        let json = decode(text);
        assert_eq!(json["api"], "Heartbeat", "{text}");
        assert_eq!(json["problems"], serde_json::json!([]), "{text}");
    }
    for text in [REQUEST, BARE_REQUEST] {
        let json = decode(&text.replace("000c 0000", "0304 0009"));
        assert_eq!(json["api"], "Heartbeat", "{text}");
        assert_eq!(json["problems"].as_array().unwrap().len(), 1, "{json}");
        let message = json["problems"][0]["message"].as_str().unwrap();
        assert!(message.ends_with("v9, but the request is decoded as Heartbeat v0"));
    }
    let json = decode(&REQUEST.replace("00000015", "00000019"));
    assert_eq!(json["problems"][0]["code"], "frame-size", "{json}");
}

#[test]
#[ignore = "slow"]
fn hex_is_an_argument_but_a_missing_file_is_not_hex() {
    let expected = kafscope(&["decode"], REQUEST).stdout;
    let joined = REQUEST.replace(' ', "");
    for hex in [vec![REQUEST], vec![joined.as_str()], words(REQUEST)] {
        for command in [vec!["decode"], vec![]] {
            assert_eq!(kafscope(&[command, hex.clone()].concat(), "").stdout, expected);
        }
        let export = kafscope(&[words("export --format json"), hex].concat(), "");
        assert_eq!(first_json(&export.stdout)["api"], "Heartbeat");
    }
    let diff = kafscope(&["diff", REQUEST, &REQUEST.replace("6d", "6e")], "");
    assert!(diff.stdout.contains("MemberId"), "{}", diff.stdout);
    for name in ["facade", "20241225", "0001", "00000000000000000000.log"] {
        for args in [vec!["decode", name], vec![name], vec!["diff", REQUEST, name]] {
            let run = kafscope(&args, "");
            assert_eq!(run.status, 2, "{args:?}");
            assert!(run.stderr.to_lowercase().contains("no such file"), "{}", run.stderr);
        }
    }
    let two_files = kafscope(&["decode", "Cargo.toml", "00000015"], "");
    assert!(two_files.stderr.contains("unexpected argument"));
}

#[test]
fn an_existing_file_wins_over_hex() {
    let directory = tempfile::tempdir().unwrap();
    let name = "0000000a0012000000000001ffff";
    std::fs::write(directory.path().join(name), REQUEST).unwrap();
    let output = std::process::Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["decode", name])
        .current_dir(directory.path())
        .output()
        .unwrap();
    assert!(output.stdout.starts_with(b"HeartbeatRequest"));
}
