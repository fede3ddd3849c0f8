//! A paste keeps its comments, and saved pastes open as they were saved.

use serde_json::{Value as Json, json};

use crate::support::program::{decoded_items, kafscope};

const HEAD: &str = "00 00 00 1d 00 0c 00 00 00 00 00 01 00 03 61 70 70";
const GROUP: &str = "00 07 62 69 6c 6c 69 6e 67";
const TAIL: &str = "00 00 00 01 00 01 6d";

/// The path and the text of each comment in `paste`.
fn comments(args: &[&str], paste: &str) -> Json {
    let items = decoded_items(args, paste);
    let all = items.iter().flat_map(|it| it["field_comments"].as_array()).flatten();
    all.map(|it| json!([it["path"], it["text"]])).collect()
}

fn with_group_comment(text: &str) -> String {
    format!("{HEAD}\n{GROUP}  // {text}\n{TAIL}\n")
}

#[test]
fn each_notation_keeps_its_comments() {
    let list = |bytes: &str| String::from_iter(bytes.split(' ').map(|it| format!("0x{it}, ")));
    let escaped = |bytes: &str| format!("b'\\x{}'", bytes.replace(' ', "\\x"));
    for paste in [
        with_group_comment("the group"),
        format!("{HEAD}\r\n{GROUP} ; the group\r\n{TAIL}\r\n"),
        format!("{HEAD}\n# the group\n{GROUP}\n{TAIL}"),
        format!("[]byte{{\n{}\n{} /* the group */\n{}\n}}", list(HEAD), list(GROUP), list(TAIL)),
        format!("(\n{}\n{}  # the group\n{}\n)", escaped(HEAD), escaped(GROUP), escaped(TAIL)),
        format!(
            "0000  {}\n0010  70\n0011  {GROUP}  # the group\n001a  {TAIL}",
            HEAD.strip_suffix(" 70").unwrap()
        ),
    ] {
        assert_eq!(comments(&[], &paste), json!([["GroupId", "the group"]]), "{paste}");
    }
}

#[test]
fn the_names_of_fields_are_comments() {
    let expected =
        json!([["Frame.size", "head"], ["GroupId", "the group"], ["GenerationId", "rest"]]);
    assert_eq!(comments(&[], &format!("head: {HEAD}\nthe group: {GROUP}\nrest: {TAIL}")), expected);
}

#[test]
fn an_ascii_column_and_the_text_of_a_log_are_no_comments() {
    for paste in [
        "00000000: 0000 001d 000c 0000 0000 0001 0003 6170  ..............ap\n\
         00000010: 7000 0762 696c 6c69 6e67 0000 0001 0001  p..billing......\n\
         00000020: 6d                                       m"
            .to_owned(),
        format!("10:00:01 DEBUG sent {HEAD} {GROUP} {TAIL} to broker 1"),
    ] {
        let items = decoded_items(&[], &paste);
        assert_eq!(items[0]["value"]["GroupId"], "billing");
        assert!(items[0].get("field_comments").is_none(), "{paste}");
    }
}

#[test]
fn every_format_has_a_comment_as_text() {
    let paste = with_group_comment("<b>x</b>\u{1b}[2J");
    let output = |args: &[&str]| kafscope(args, &paste).stdout;
    assert!(output(&["decode"]).contains("; <b>x</b>"));
    assert!(output(&["export", "-", "--format", "markdown"]).contains("; <b>x</b>"));
    for format in ["html", "svg"] {
        let page = output(&["export", "-", "--format", format]);
        assert!(page.contains("; &lt;b&gt;x&lt;/b&gt;") && !page.contains("<b>x"), "{format}");
    }
    assert!(!output(&["decode", "--wide"]).contains('\u{1b}'));
}

#[test]
#[ignore = "slow"]
fn credentials_in_a_comment_are_masked() {
    for (text, shown) in [
        ("ssl.key.password = two words", "ssl.key.password = ***"),
        ("see https://ops:hunter2@registry/", "see https://***"),
        ("Authorization: Bearer hunter2", "Authorization: ***"),
        ("run with --password hunter2", "run with --password ***"),
        ("curl -s -u ops:hunter2 localhost", "curl -s -u ***"),
        ("curl --user 'ops:hunter2'", "curl --user ***"),
        ("curl --user-agent a:b", "curl --user-agent a:b"),
        ("docker run -u 1000:1000 app", "docker run -u 1000:1000 app"),
        ("private_key: hunter2", "private_key: ***"),
        ("db.pass=hunter2", "db.pass=***"),
        ("userPwd: hunter2", "userPwd: ***"),
        ("first pass: fine, ticket: 12", "first pass: fine, ticket: 12"),
        ("request_api_key: 12, bypass: no", "request_api_key: 12, bypass: no"),
        ("the password comes later", "the password comes later"),
    ] {
        let paste = with_group_comment(text);
        assert_eq!(comments(&[], &paste), json!([["GroupId", shown]]));
        assert_eq!(comments(&["--show-secrets"], &paste), json!([["GroupId", text]]));
    }
}

#[test]
fn a_saved_file_that_was_damaged_is_an_error_with_its_place() {
    for (text, place) in [
        ("# kafscope pastes 1\n# Heartbeat request v0\n00 0g\n", "line 3, column 4"),
        ("# kafscope pastes 2\n00 00\n", "a later release"),
    ] {
        let run = kafscope(&["decode"], text);
        assert!(run.status == 2 && run.stderr.contains(place), "{}", run.stderr);
    }
}

#[test]
fn saved_pastes_are_read_from_a_message_that_quotes_them() {
    let saved =
        format!("# kafscope pastes 1\n# Heartbeat request v0\n{HEAD}\n{GROUP} # mine\n{TAIL}");
    let quoted = format!("Hi, this is from 3.9:\n```text\n{saved}\n```\nThanks\n");
    assert_eq!(comments(&[], &quoted), json!([["GroupId", "mine"]]));
    let run = kafscope(&["decode"], format!("{quoted}and 0x00, 0x00, 0x00, 0x06\n"));
    assert!(run.status == 2 && run.stderr.contains("line 10"), "{}", run.stderr);
}
