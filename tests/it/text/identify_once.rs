//! A pasted frame has one type, which the text may state and earlier pastes do not disturb.

use kafscope::{DecodeOptions, Message, Value, decode_text};
use serde_json::Value as Json;

use crate::support::{
    payload::hex, planted_mistakes::real_messages, program::kafscope, random::Random, sweep,
};

const API_VERSIONS: &str = "0000000f001200000000000600056465706f74";

/// A Metadata v1 request with the correlation id 1,000,007, and the body of its response.
const METADATA: [&str; 2] = [
    "0000000f 0003 0001 000f4247 0001 63 00000000",
    "00000001 00000001 0005 6b61666b61 00002384 ffff 00000001 00000000",
];

fn messages(paste: &str) -> Vec<Message> {
    decode_text(paste, &DecodeOptions::new()).unwrap().messages
}

fn items(paste: &str) -> Vec<Json> {
    messages(paste).iter().map(Message::to_json).collect()
}

fn list(bytes: &[u8]) -> String {
    format!("{bytes:?}\n")
}

fn is_diagnosed(item: &Json) -> bool {
    item["problems"].as_array().unwrap().iter().any(|problem| problem["code"] == "diagnosis")
}

#[test]
#[ignore = "slow"]
fn an_unrelated_paste_never_changes_the_type_of_a_valid_message() {
    let mut random = Random(86);
    let all = real_messages();
    let mut pairs = Vec::from_iter(all.chunks(2));
    pairs.retain(|pair| pair.iter().all(|it| (24..300).contains(&it.frame.len())));
    for pair in sweep::sample(pairs.clone(), 16, &mut random) {
        let other = &pairs[random.below(pairs.len())][1].frame;
        // A body, a response without its size, or a cut one.
        let unrelated = match random.below(3) {
            0 => list(&other[8..]),
            1 => list(&other[4..]),
            _ => list(&other[..20]).replace(']', ", ...]"),
        };
        let (request, response) = (list(&pair[0].frame), list(&pair[1].frame));
        for valid in [request + &response, response, list(&pair[1].frame[8..])] {
            let types = |paste: &str| {
                let ty = |it: &Json| ["kind", "api", "name", "size"].map(|key| it[key].clone());
                Vec::from_iter(items(paste).iter().map(ty))
            };
            let (alone, together) = (types(&valid), types(&format!("{unrelated}{valid}")));
            let is_recognised = alone.iter().all(|ty| ty[0] != "data");
            assert!(together.ends_with(&alone) || !is_recognised, "{unrelated}{valid}");
        }
    }
}

#[test]
fn a_size_alone_or_a_cut_response_is_no_request_for_certain() {
    let join = "<Buffer 00 00 00 bb 00 00 00 03 00 00 00 00 00 00 00 00 00 01 00 05 72 61 6e 67 65 ... 166 more bytes>";
    let sizes = (1..20).map(|size| format!("00 00 00 {size:02x}"));
    for paste in sizes.chain([join.to_owned()]) {
        let item = &items(&paste)[0];
        assert!(
            item["kind"] != "request" || item["identification"]["confidence"] == "low",
            "{item}"
        );
    }
}

#[test]
fn the_text_names_a_type_only_if_the_bytes_are_exactly_that() {
    let is_heartbeat = |paste: &str| items(paste).last().unwrap()["name"] == "HeartbeatResponse";
    let body = "[]byte{0, 0, 0, 0, 0, 27}";
    for text in [
        "[Connection] Response Heartbeat(key: 12, version: 3) of producer-1: ",
        "func TestHeartbeatResponseV3() {\nwant := ",
    ] {
        assert!(is_heartbeat(&format!("{text}{body}")), "{text}");
        assert!(!is_heartbeat(&format!("{text}[]byte{{0, 0, 0, 0, 0, 0, 27}}")), "{text}");
        assert!(!is_heartbeat(&format!("{text}\n// The next request:\n{body}")), "{text}");
        assert_eq!(items(&format!("{text}\n{API_VERSIONS}"))[0]["api"], "ApiVersions");
    }
}

#[test]
fn a_structure_that_ends_at_omitted_bytes_has_no_fault() {
    let start = "0,1, 0,0,0,1, 0,6,111,114,100,101,114,115, 0,0,0,48, 0,0,0,0, 0,0,0,1, 0,0,0,2";
    for paste in [format!("[{start}, ...]"), format!("[{start},"), format!("<<{start}")] {
        for args in
            [&["decode", "--json"][..], &["decode", "--json", "--as", "ConsumerProtocolAssignment"]]
        {
            let item: Json = kafscope(args, &paste).stdout.parse().unwrap();
            assert!(!is_diagnosed(&item), "{paste}");
        }
    }
}

#[test]
fn a_variable_or_an_expression_among_pieces_is_omitted_bytes() {
    for paste in [
        r#"<<20:32, 18:16, 0:16, (1 + 2):32, 5:16, "depot">>"#,
        r#"b"\x00\x00\x00\x14\x00\x12\x00\x00" + pack(id) + b"\x00\x05depot""#,
        "req = \"\\x00\\x00\\x00\\x14\\x00\\x12\\x00\\x00\"\nreq << id\nreq << \"\\x00\\x05depot\"",
    ] {
        let run = kafscope(&["decode"], paste);
        assert!(run.stderr.contains("missing here, before byte 8"), "{paste}: {}", run.stderr);
    }
}

#[test]
fn a_log_with_a_nul_is_text_but_a_plain_token_is_not() {
    assert_eq!(
        items(&format!("peer closed, last byte: \0\nsent: {API_VERSIONS}\n"))[0]["api"],
        "ApiVersions"
    );
    let run = kafscope(&["decode"], "administrator-of-orders\0alice\0wonderland-42\n");
    assert!(!(run.stdout + &run.stderr).contains("wonderland"));
}

#[test]
fn any_notation_is_an_argument_and_a_missing_file_is_not() {
    let bytes = "0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, 255, 255";
    let escaped = r"b'\x00\x00\x00\n\x00\x12\x00\x00\x00\x00\x00\x07\xff\xff'";
    for argument in
        ["AAAACgASAAAAAAAH//8=", &format!("[{bytes}]"), &format!("<<{bytes}>>"), escaped]
    {
        assert!(
            kafscope(&["decode", argument], "").stdout.starts_with("ApiVersions"),
            "{argument}"
        );
    }
    for name in ["capture[1]", "dump (2)", "AAPL", "data/captures/missing1", "date=2026"] {
        let run = kafscope(&["decode", name], "");
        assert!(run.status == 2 && run.stderr.contains("os error 2"), "{name}: {}", run.stderr);
    }
}

#[test]
fn a_logged_size_is_real_only_near_its_limit() {
    for (size, is_real) in [(100_000_052, true), (352_518_912, false), (1_213_486_160, false)] {
        let run = kafscope(&["decode"], format!("Invalid response size {size} (0..100000000)"));
        assert_eq!(run.stdout.contains("a real size"), is_real, "{}", run.stdout);
    }
}

#[test]
fn an_array_of_messages_is_encoded() {
    let message =
        r#"{"api": "Heartbeat", "kind": "response", "version": 0, "value": {"ErrorCode": 27}}"#;
    let run = kafscope(&["encode", "--hex"], format!("[{message}, {message}]"));
    assert_eq!(run.stdout, "0000000600000000001b\n".repeat(2));
}

#[test]
fn a_missing_or_repeated_correlation_id_is_repaired() {
    let [request, body] = METADATA;
    for (header, fault) in [
        ("0000001d", "correlation_id of ResponseHeader is missing"),
        ("00000025 000f4247 000f4247", "written twice"),
    ] {
        let run = kafscope(
            &["decode", "--repair"],
            format!("{request}\n\n{header} {body}").replace(' ', ""),
        );
        assert!(run.stderr.contains(fault), "{}", run.stderr);
        assert_eq!(
            run.stdout.lines().nth(1).unwrap(),
            format!("00000021000f4247{body}").replace(' ', "")
        );
    }
}

#[test]
fn an_answered_probe_of_api_versions_stays_as_it_is() {
    let request = "000000230012674a4f74d28b00096b61666b612d636c69000a6b61666b612d636c6904302e3100";
    let run = kafscope(
        &["decode", "--repair", "--reading", "1"],
        format!("{request}\n000000064f74d28b0023"),
    );
    assert_eq!(run.stdout.lines().next(), Some(request), "{}", run.stderr);
}

#[test]
fn each_reading_has_its_own_values() {
    let paste = "00000036002500000000012b000a66657272792d6465736b0000000166657272792d63726f7373696e67730000000000070000000000003a9800";
    let readings = messages(paste)[0].readings();
    let name = |message: &Message| {
        let field = message.recovered_fields().find(|it| it.path() == "Topics[0].Name");
        let Some(Value::String(name)) = field.unwrap().value() else { panic!() };
        name.into_owned()
    };
    let names = Vec::from_iter(readings.iter().map(|reading| name(&reading.message)));
    assert_eq!((&*names[0], &*names[2]), ("ferry-crossings", "rry-crossings"));
    assert!(readings.iter().all(|it| hex(&it.message.bytes()) == paste));
}

#[test]
fn a_ruler_that_was_copied_as_a_column_is_no_bytes() {
    let ruler = String::from_iter((0..16).map(|column| format!("{column:X}\n")));
    let run = kafscope(&["decode"], format!("Request\n{ruler}0000\n0010\nfields\n"));
    assert!(run.status == 2 && run.stderr.contains("only the ruler"), "{}", run.stderr);
}
