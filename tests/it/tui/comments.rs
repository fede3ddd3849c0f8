//! Writing, finding and saving comments in the TUI.

use std::{fs, path::Path};

use kafscope::internals::{
    encode::{request_frame, response_frame},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
    tui::{Config, Effect, Theme},
};
use ratatui::style::Modifier;
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    payload::hex,
    program::decoded_items,
    pty::Terminal,
    random::{Random, api_plans, example_body},
    sweep,
    tui_tree::Tui,
};

const COMMENTED: &str = include_str!("../../../samples/commented.hex");
const HEARTBEAT: &str = "0000001d000c0000000000010003617070000762696c6c696e670000000100016d";
const LOGIN: &str = include_str!("../../../samples/sasl-plain.hex");
const QUESTION: &str = "unsaved comments or edits will be lost";

/// What a careless reader of the saved form would take for bytes, a label or its own syntax.
const AWKWARD_TEXTS: [&str; 12] = [
    "00 12 00 03",
    "deadbeef",
    "Metadata response v12",
    "RecordBatch",
    "response",
    "kafscope pastes 1",
    "[0x0002, 3B] not a range",
    "secret [0x0000, 4B]",
    "... 12 bytes",
    "# two // markers /* */",
    "größe → 大小",
    "```",
];

fn write(tui: &mut Tui, text: &str) {
    tui.session.enter(";", text);
}

#[test]
fn the_comments_of_a_paste_are_at_their_fields() {
    let mut tui = Tui::pasted(COMMENTED, 120, 40);
    assert!(tui.line("client_id").contains("; group id"), "{}", tui.text());
    assert!(tui.line("GroupId").contains("; client id"), "{}", tui.text());
    let is_underlined = |tui: &mut Tui| {
        tui.run("theme dark").cell("62 69 6c").modifier.contains(Modifier::UNDERLINED)
    };
    assert!(is_underlined(&mut tui) && !is_underlined(&mut Tui::pasted(HEARTBEAT, 120, 40)));
}

#[test]
fn a_comment_is_written_edited_and_removed() {
    let mut tui = Tui::pasted(HEARTBEAT, 120, 40);
    write(tui.run("path GroupId"), "as configured");
    tui.press("; ! <enter>");
    assert!(tui.line("GroupId").contains("; as configured!"), "{}", tui.text());
    assert_eq!(tui.session.press("q"), Effect::None);
    tui.find(QUESTION);
    write(tui.press("n"), "");
    tui.lacks("as configured");
    tui.press("b").find("; writes one");
}

#[test]
fn comments_are_visited_found_and_listed() {
    let mut tui = Tui::pasted(&format!("{HEARTBEAT}\n{HEARTBEAT}"), 120, 40);
    write(tui.run("1").run("path MemberId"), "first");
    write(tui.run("2").run("path GroupId"), "second");
    tui.press("[ b").find("pasted message 1 of 2");
    assert_eq!(tui.copied("p"), "MemberId");
    tui.press("] b").find("pasted message 2 of 2");
    assert_eq!(tui.copied("p"), "GroupId");
    tui.session.enter("/", "first");
    tui.find("pasted message 1 of 2");
    tui.run("bookmarks").find("1  MemberId  ; first");
    tui.find("2  GroupId  ; second");
}

#[test]
fn a_comment_moves_with_its_bytes() {
    let mut tui = Tui::pasted(COMMENTED, 120, 40);
    tui.run("path GroupId").run("set invoicing");
    assert!(tui.line("GroupId").contains("; client id"), "{}", tui.text());
    assert!(tui.copied("s").contains("\n00 01 6d  # member id\n"));
    let undone = tui.press("u").copied("s");
    assert_eq!(undone, Tui::pasted(COMMENTED, 120, 40).copied("s"));
}

#[test]
fn a_message_with_a_secret_is_named_and_stays_unsaved() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("work.hex");
    let mut tui = Tui::pasted(HEARTBEAT, 200, 40);
    write(&mut tui, "kept");
    tui.save(&file);
    assert_eq!(tui.session.press("q"), Effect::Quit);
    write(tui.paste(LOGIN), "on the login");
    fs::remove_file(&file).unwrap();
    let saved = tui.save(&file);
    tui.find("without message 2, which has a secret");
    assert!(saved.contains("kept") && !saved.contains("Sasl"), "{saved}");
    assert_eq!(tui.session.press("q"), Effect::None);
    tui.find(QUESTION);
}

#[test]
fn a_configuration_keeps_its_own_semicolon() {
    let mut tui = Tui::pasted(HEARTBEAT, 120, 40);
    let config = Config::read("config.toml", "keys.quit = ';'\nkeys.zoom = '$'");
    tui.session.app = tui.session.app.configured(config, Theme::Plain);
    tui.lacks("config.toml");
    assert_eq!(tui.session.press(";"), Effect::Quit);
}

/// The bytes of a few messages, of which some are malformed, guessed or compressed.
fn random_paste(random: &mut Random) -> String {
    let catalogue = Catalogue::current();
    let plans = Vec::from_iter(api_plans(Direction::Request));
    let plan = plans[random.below(plans.len())];
    let (api, version) = (ApiKey(plan.api_key.unwrap()), plan.version);
    let answer = catalogue.api_plan(api, Direction::Response, version).unwrap();
    let mut request = request_frame(catalogue, api, version, 7, Some("app"), &example_body(plan));
    let mut response = response_frame(catalogue, api, version, 7, &example_body(answer));
    let (n_request, n_response) = (request.len(), response.len());
    match random.below(8) {
        0 => request.truncate(n_request - 1 - random.below(3)),
        1 => response[8 + random.below(n_response - 8)] ^= 0xff,
        2 => request.insert(12 + random.below(n_request - 12), 0x7f),
        3 => return hex(&response),
        4 => return hex(&request[4..]),
        5 => {
            let batch = Batch::new(0, 1_790_000_000_000).record(0, None, Some(b"payload"), &[]);
            return hex(&batch.compressed(Codec::Gzip).bytes());
        }
        _ => {}
    }
    format!("// request\n{}\n// response\n{}\n", hex(&request), hex(&response))
}

/// The JSON and the bytes of each message, without what only says where it was pasted.
fn contents(tui: &mut Tui, n_messages: usize) -> Vec<(Json, String)> {
    let content = |nth: usize| {
        let it: Json = serde_json::from_str(&tui.run(&nth.to_string()).copied("n")).unwrap();
        let members = ["kind", "api", "name", "version", "size", "value", "field_comments"];
        let is_guess = tui.copied("t").contains("guessed type");
        (json!([members.map(|member| &it[member]), is_guess]), tui.copied("m"))
    };
    (1..=n_messages).map(content).collect()
}

fn saving_and_opening_keeps_everything(n_rounds: usize) {
    let (mut random, directory) = (Random(21), tempfile::tempdir().unwrap());
    for round in 0..n_rounds {
        let paste = random_paste(&mut random);
        let items = decoded_items(&[], &paste);
        let mut tui = Tui::pasted(&paste, 120, 40);
        tui.press("s");
        for (item, nth) in items.iter().zip(1..) {
            let size = item["size"].as_u64().unwrap() as usize;
            tui.run(&format!("{nth}"));
            for _ in 0..4 {
                // Short ranges near the start overlap and nest often.
                let at = random.below(size.min([8, 1000][round % 2]));
                tui.select_bytes(at, 1 + random.below(9));
                write(&mut tui, AWKWARD_TEXTS[random.below(AWKWARD_TEXTS.len())]);
            }
            if random.below(3) == 0 {
                // This empties a range, or moves it.
                tui.run(&format!("{:#x}", random.below(size))).press("c x x <esc>");
            }
            if item["name"] == "RecordBatch" {
                write(tui.run("path records[0].value"), "decompressed");
            }
        }
        let saved = tui.save(&directory.path().join(format!("{round}.hex")));
        assert_eq!(tui.session.press("q"), Effect::Quit, "{paste}");
        let mut opened = Tui::pasted(&saved, 120, 40);
        let expected = contents(&mut tui, items.len());
        assert!(expected.iter().all(|(json, _)| json[0][6].is_array()), "{paste}\n{saved}");
        assert_eq!(contents(opened.press("s"), items.len()), expected, "{paste}\n{saved}");
        // A response that is decoded after its request also masks what it quotes of that.
        let again = opened.save(&directory.path().join(format!("{round}-again.hex")));
        let kept = again.lines().filter(|it| !it.starts_with("# secret") || saved.contains(it));
        assert!(kept.eq(saved.lines()), "{saved}\n{again}");
    }
}
sweep::property!(saving_and_opening_keeps_everything, quick: 3, slow: 400);

fn open(capture: &Path) -> Terminal {
    let terminal = Terminal::start(&[capture.to_str().unwrap(), "7"], 160, 50);
    terminal.wait_for("ThrottleTimeMs");
    terminal
}

#[test]
fn two_windows_keep_their_comments_on_a_capture() {
    let directory = tempfile::tempdir().unwrap();
    let capture = directory.path().join("a.pcap");
    fs::copy("samples/topics.pcap", &capture).unwrap();
    let windows =
        [(open(&capture), "ThrottleTimeMs", "too long"), (open(&capture), "Topics", "<one>")];
    for (mut window, path, text) in windows {
        window.send(&format!(":path {path}\r;{text}\r"));
        window.wait_for(&format!("; {text}"));
        window.send("q");
        assert!(window.end().success());
    }
    let mut terminal = open(&capture);
    terminal.wait_for("; too long");
    for (name, expected) in [("a.txt", "; <one>"), ("a.html", "; &lt;one&gt;")] {
        let file = directory.path().join(name);
        terminal.send(&format!(":save {}\r", file.display()));
        terminal.wait_for(&format!("bytes to {}", file.display()));
        assert!(fs::read_to_string(file).unwrap().contains(expected), "{name}");
    }
    terminal.send("g:1\r/too long\r");
    terminal.wait_for("7 of");
}

#[test]
fn quitting_a_pipe_asks_about_its_comments() {
    let mut terminal = Terminal::shell("cat samples/topics.pcap | kafscope - 7", 160, 50);
    terminal.wait_for("ThrottleTimeMs");
    terminal.send(":path ThrottleTimeMs\r;too long\r");
    terminal.wait_for("; too long");
    terminal.send("qn");
    terminal.wait_for(QUESTION);
}

#[test]
fn a_comment_beside_a_secret_is_hidden_at_once() {
    let mut tui = Tui::pasted(LOGIN, 200, 40);
    write(tui.run("0x04"), "is correct-horse");
    tui.lacks("correct-horse");
    tui.press("s").find("correct-horse");
}

#[test]
#[ignore = "slow"]
fn a_window_does_not_replace_the_pastes_that_another_has_saved() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("work.hex");
    Tui::pasted(HEARTBEAT, 200, 40).save(&file);
    let mut windows = [(); 2].map(|()| Terminal::start(&[file.to_str().unwrap()], 200, 40));
    windows.iter().for_each(|window| drop(window.wait_for("GroupId")));
    let save = format!(":save {}\r", file.display());
    for text in ["first", " again"] {
        windows[0].send(&format!(";{text}\r{save}"));
        windows[0].wait_for("overwrite?");
        windows[0].send("y");
        windows[0].wait("the save", |_| fs::read_to_string(&file).unwrap().contains(text));
        windows[0].wait_for("saved");
    }
    windows[1].send(&format!(";second\r{save}"));
    windows[1].wait_for("has changed since it was opened");
}
