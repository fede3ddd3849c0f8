//! Applying a diagnosis, and copying the result.

use kafscope::internals::{
    encode::{body, request_frame},
    schema::{ApiKey, Catalogue, Direction},
    tui::{Effect, EmptySource, Msg},
};
use serde_json::json;

use crate::support::{batch_builder::Batch, program::kafscope, tui_session::Session};

/// ApiVersions v3 from client `a`, software `ab` in version `12`.
const VALID: &str = "0000001300120003000000070001610003616203313200";

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn pasted(text: &str) -> Session<EmptySource> {
    let mut session = Session::on(EmptySource, 80, 24);
    let effect = session.app.update(Msg::Paste(text.to_owned()));
    session.carry(effect);
    session
}

fn copied(session: &mut Session<EmptySource>, keys: &str) -> String {
    match session.press(keys) {
        Effect::Copy(text) => text,
        other => panic!("{other:?}\n{}", session.screen(80, 24)),
    }
}

/// Both front ends turn `broken` into `valid`.
#[track_caller]
fn assert_repairs(flags: &str, broken: &str, valid: &str) {
    let command = format!("decode --repair {flags}");
    let run = kafscope(&Vec::from_iter(command.split_whitespace()), broken);
    assert_eq!((run.status, run.stdout.trim()), (0, valid), "{}", run.stderr);
    assert!(run.stderr.contains("repaired: "), "{}", run.stderr);
    let mut session = pasted(format!("{flags}\n{broken}").trim());
    session.press("!");
    assert_eq!(copied(&mut session, "y <enter>"), valid);
    assert_eq!(copied(&mut session, "u y <enter>"), broken);
    assert_eq!(copied(&mut session, "! u y <enter>"), broken);
}

#[test]
#[ignore = "slow"]
fn mistakes_in_the_frame_and_the_body_are_repaired() {
    for broken in [
        // The size counts itself, is little-endian, is there twice, and ends before a newline.
        "0000001700120003000000070001610003616203313200",
        "1300000000120003000000070001610003616203313200",
        "000000170000001300120003000000070001610003616203313200",
        "00000013001200030000000700016100036162033132000a",
        // Everything is little-endian.
        "1300000012000300070000000100610003616203313200",
        // The body is not flexible, has C strings, or lacks its last byte.
        "000000140012000300000007000161000002616200023132",
        "00000015001200030000000700016100036162000331320000",
        "00000012001200030000000700016100036162033132",
    ] {
        assert_repairs("--request", broken, VALID);
    }
}

fn produce(batches: &[u8]) -> Vec<u8> {
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(ApiKey::PRODUCE, Direction::Request, 9);
    let partition = json!({ "Index": 0, "Records": hex(batches) });
    let topic = json!({ "Name": "orders", "PartitionData": [partition] });
    let value = json!({ "Acks": 1, "TimeoutMs": 1000, "TopicData": [topic] });
    let body = body(plan.unwrap(), &value).unwrap();
    request_frame(catalogue, ApiKey::PRODUCE, 9, 7, Some("shop"), &body)
}

#[test]
fn batches_are_repaired_with_their_crcs_and_enclosing_lengths() {
    let batch = || Batch::new(0, 1_700_000_000_000).record(0, Some(b"k"), Some(b"value"), &[]);
    let valid = batch().bytes();
    let with_byte = |at: usize, byte: u8| [&valid[..at], &[byte], &valid[at + 1..]].concat();
    let mut no_header_count = batch();
    no_header_count.records.pop();
    no_header_count.records[0] -= 2;
    let wrong_crc = with_byte(18, !valid[18]);
    let wrong_length = with_byte(11, valid[11] + 4);
    for broken in [&wrong_crc, &wrong_length, &no_header_count.bytes()] {
        assert_repairs("--as RecordBatch", &hex(broken), &hex(&valid));
        assert_repairs("--request", &hex(&produce(broken)), &hex(&produce(&valid)));
    }
    let both = [no_header_count.bytes(), wrong_crc].concat();
    assert_repairs("--as RecordBatch", &hex(&both), &hex(&valid.repeat(2)));
}

#[test]
fn several_messages_are_repaired_or_kept() {
    let content = &VALID[8..];
    for size in ["00000017", "0000002a"] {
        let run = kafscope(&["decode", "--repair"], format!("{size}{content}\n{VALID}"));
        assert_eq!(run.stdout.replace('\n', ""), VALID.repeat(2), "{}", run.stderr);
        let again = kafscope(&["decode", "--fail-on", "warning"], run.stdout);
        assert_eq!((run.status, again.status), (0, 0));
    }
    let run = kafscope(&["decode", "--repair"], VALID);
    assert_eq!((run.status, run.stdout.trim()), (0, VALID));
}

#[test]
fn an_unknown_or_ambiguous_repair_is_refused() {
    // A truncated message, and a Metadata request without its body.
    for (broken, reason) in [
        (&VALID[..VALID.len() - 6], "no repair is known"),
        ("0000000b0003000100000007000161", "would have to make up"),
    ] {
        let run = kafscope(&["decode", "--repair", "--request"], broken);
        assert_eq!((run.status, run.stdout.as_str()), (1, ""), "{}", run.stderr);
        assert!(run.stderr.contains(reason), "{}", run.stderr);
        let mut session = pasted(&format!("--request\n{broken}"));
        let can_be_chosen = run.stderr.contains("--reading N");
        assert_eq!(session.screen(80, 24).contains("! repair"), can_be_chosen);
        session.press("!");
        let screen = session.screen(80, 24);
        assert!(screen.contains(reason) && !screen.contains("edited"), "{screen}");
    }
}

#[test]
fn secrets_are_printed_only_on_request() {
    let content = format!("002400000000000700016100000009{}", hex(b"\0u\0hunter"));
    let valid = format!("00000018{content}");
    for input in [valid.clone(), format!("0000001c{content}")] {
        let run = kafscope(&["decode", "--repair"], &input);
        assert_eq!((run.status, run.stdout.as_str()), (1, ""));
        assert!(run.stderr.contains("--show-secrets"), "{}", run.stderr);
        let run = kafscope(&["decode", "--repair", "--show-secrets"], &input);
        assert_eq!(run.stdout.trim(), valid);
        assert_eq!(pasted(&input).press("y <enter>"), Effect::None);
    }
}

#[test]
fn the_footer_leads_from_the_diagnosis_to_a_copy() {
    let mut session = pasted(&format!("00000017{}", &VALID[8..]));
    let footer =
        |session: &Session<EmptySource>| session.screen(80, 24).lines().last().unwrap().to_owned();
    assert!(footer(&session).contains("! repair  y copy") && footer(&session).contains("w save"));
    session.press("!");
    let screen = session.screen(80, 24);
    assert!(screen.contains("00 00 00 13"), "{screen}");
    assert!(!footer(&session).contains("! repair"));
    assert!(copied(&mut session, "y c").starts_with("{\n    0x00, 0x00, 0x00, 0x13, 0x00, 0x12,"));
    assert_eq!(copied(&mut session, "y h"), "00000013");
}
