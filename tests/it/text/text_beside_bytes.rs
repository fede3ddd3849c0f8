//! Words, comments and frame numbers beside a message do not change its bytes, whether it is valid,
//! cut or has a wrong size. Where they might, the result is a guess.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue},
};
use kafscope::{DecodeOptions, decode_text};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    capture_builder::lines,
    payload::{encoded, hex},
    planted_secrets::framed,
    program::kafscope,
    random::Random,
    sweep,
};

const TEXT_AFTER: [&str; 9] = [
    " # the request",
    " | nc localhost 9092",
    " conn=7 broker=kafka:9092",
    " to broker 3",
    " ok",
    "    ",
    " // a b c d e f g",
    " (sent)",
    " state=closed in 12 ms",
];

fn request(api: &str, version: i16, id: i32, values: &Json) -> Vec<u8> {
    let body = encoded(&format!("{api}Request"), version, values);
    let key = ApiKey::parse(api).unwrap();
    request_frame(Catalogue::current(), key, version, id, Some("billing-4"), &body)
}

fn metadata(id: i32) -> Vec<u8> {
    request("Metadata", 4, id, &json!({"Topics": [{"Name": "invoices"}]}))
}

fn heartbeat(member: &str) -> Vec<u8> {
    request(
        "Heartbeat",
        1,
        7,
        &json!({"GroupId": "potters", "GenerationId": 4, "MemberId": member}),
    )
}

/// A request that ends in a bool, a number, a name, free text or a batch.
fn any_request(random: &mut Random) -> Vec<u8> {
    let id = 2 + random.below(30) as i32;
    let batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"a b"), &[]).bytes();
    match random.below(6) {
        0 => metadata(id),
        1 => request("Metadata", 1, id, &json!({"Topics": [{"Name": "invoices.retry"}]})),
        2 => request("EndTxn", 1, id, &json!({"TransactionalId": "ledger", "ProducerId": 9})),
        3 => heartbeat(["member-0001", "member one"][random.below(2)]),
        4 => {
            let partition =
                json!({"FetchOffset": random.below(1 << 20), "PartitionMaxBytes": 4096});
            let topic = json!({"Topic": "invoices", "Partitions": [partition]});
            request("Fetch", 4, id, &json!({"MaxWaitMs": 500, "Topics": [topic]}))
        }
        _ => {
            let topic = json!({"Name": "invoices", "PartitionData": [{"Records": hex(&batch)}]});
            request("Produce", 7, id, &json!({"Acks": -1, "TopicData": [topic]}))
        }
    }
}

/// The message itself, cut, and with a size that counts itself or is a little off.
fn states(valid: &[u8], random: &mut Random) -> [Vec<u8>; 4] {
    let with_size = |size: usize| [&(size as u32).to_be_bytes(), &valid[4..]].concat();
    let cut = valid[..valid.len() - 1 - random.below(12)].to_vec();
    [valid.to_vec(), cut, with_size(valid.len()), with_size(valid.len() - 7 + 4 * random.below(3))]
}

fn escapes(bytes: &[u8], shows_text: bool) -> String {
    let escape = |&byte: &u8| match byte {
        b' '..=b'~' if shows_text && byte != b'\\' => char::from(byte).to_string(),
        _ => format!("\\x{byte:02x}"),
    };
    bytes.iter().map(escape).collect()
}

fn pairs(bytes: &[u8]) -> String {
    Vec::from_iter(bytes.iter().map(|byte| format!("{byte:02x}"))).join(" ")
}

/// A table of fields of two to nine bytes. One cell may be written in the `marked` form.
fn table(bytes: &[u8], separator: &str, marked: &str, random: &mut Random) -> String {
    let (mut rows, mut rest) = (vec![["field", "bytes", "note"].join(separator)], bytes);
    while !rest.is_empty() {
        let (field, after) = rest.split_at(rest.len().min(2 + random.below(8)));
        let form = if rows.len() == 3 { marked } else { "{}" };
        let (name, cell) = (format!("row {}", random.word()), form.replace("{}", &pairs(field)));
        rows.push([name.as_str(), &cell, "ok"].join(separator));
        rest = after;
    }
    rows.join("\n")
}

fn dump_in_strings(bytes: &[u8], quote: char) -> String {
    let rows = bytes.chunks(16).enumerate().map(|(idx, row)| {
        let groups = Vec::from_iter(row.chunks(2).map(hex)).join(" ");
        let is_shown = |byte: &u8| byte.is_ascii_alphanumeric() || b"#- ".contains(byte);
        let text = row.iter().map(|byte| if is_shown(byte) { char::from(*byte) } else { '.' });
        format!("  {quote}{:08x}: {groups:39}  {}\\n{quote}", 16 * idx, String::from_iter(text))
    });
    format!("var expected =\n{};\n", Vec::from_iter(rows).join(" +\n"))
}

fn notations(bytes: &[u8], random: &mut Random) -> Vec<String> {
    let after = |random: &mut Random| TEXT_AFTER[random.below(TEXT_AFTER.len())];
    let number = 10_usize.pow(random.below(5) as u32) * (1 + random.below(9)) + random.below(9);
    let separator = [" | ", "\t", ",", ";"][random.below(4)];
    let marked = ["{}", "**{}**", "{} (4)", "{} is wrong"][random.below(4)];
    let prefix = format!("2026-03-02T10:11:12.136+00:00 10.1.2.{} app[3458]:", random.below(256));
    vec![
        format!("DEBUG sent {}{}", escapes(bytes, true), after(random)),
        format!("{}{}", escapes(bytes, false), after(random)),
        format!("{number}{}{}", ["\t", ",", " ", "    "][random.below(4)], hex(bytes)),
        format!("{number}\t0.{number}\t10.1.2.7\t{}", hex(bytes)),
        table(bytes, separator, marked, random),
        dump_in_strings(bytes, ['\'', '"', '`'][random.below(3)]),
        format!("{prefix} cannot parse b'{}'\n{prefix} Traceback:\n", escapes(bytes, false)),
    ]
}

fn decoded_bytes(text: &str) -> Vec<u8> {
    let paste =
        decode_text(text, &DecodeOptions::new()).unwrap_or_else(|it| panic!("{it}: {text}"));
    paste.messages.iter().flat_map(|message| message.bytes().into_owned()).collect()
}

fn messages(text: &str) -> Vec<Json> {
    let mut found = lines(&kafscope(&["decode", "--json", "-"], text));
    found.retain(|line| line["type"] == "message");
    found
}

/// Whether nothing is diagnosed with confidence, a note points at the text, and `--repair` fails.
fn is_guess(text: &str) -> bool {
    let found = messages(text);
    let mut problems = found.iter().flat_map(|it| it["problems"].as_array().unwrap());
    problems.all(|problem| problem["confidence"] != "high")
        && !decode_text(text, &DecodeOptions::new()).unwrap().notes.is_empty()
        && kafscope(&["decode", "--repair", "-"], text).status == 1
}

fn assert_text_changes_no_bytes(n_messages: usize) {
    let mut random = Random(102);
    let mut failures = Vec::new();
    for _ in 0..n_messages {
        for bytes in states(&any_request(&mut random), &mut random) {
            for text in notations(&bytes, &mut random) {
                let (found, is_heartbeat) = (decoded_bytes(&text), bytes[5] == 12);
                // Text that is exactly the rest of a member id cannot be told from it.
                let is_member_id = is_heartbeat
                    && found.len() > bytes.len()
                    && text.as_bytes().ends_with(&found[bytes.len()..]);
                // A Produce request can be cut in or after the words of its record.
                let ends_in_words =
                    is_heartbeat || bytes.ends_with(b"a b") || bytes.ends_with(b"a ");
                let may_be_guess =
                    ends_in_words && text.contains("\\x") || text.contains("is wrong");
                if found != bytes && !is_member_id && !(may_be_guess && is_guess(&text)) {
                    failures.push(text);
                }
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

#[test]
#[ignore = "slow"]
fn text_beside_a_message_changes_no_byte() {
    assert_text_changes_no_bytes(2);
}

#[test]
#[ignore = "slow"]
fn text_beside_many_messages_changes_no_byte() {
    assert_text_changes_no_bytes(sweep::size(16, 160));
}

#[test]
#[ignore = "slow"]
fn spaces_in_the_last_string_are_data() {
    for member in ["member one", " lead", "a member id of thirty-two bytes."] {
        let (bytes, text) = (heartbeat(member), escapes(&heartbeat(member), true));
        assert_eq!(kafscope(&["decode", "--repair", "-"], &text).status, 0, "{text}");
        assert_eq!(decoded_bytes(&text), bytes);
        // The string may as well be cut, and completed by the words of a log line.
        let logged = format!("{text} to broker 3");
        assert!(decoded_bytes(&logged) == bytes && is_guess(&logged), "{logged}");
        // A repair of the size must not shorten the string.
        let with_wrong_size = text.replacen("\\x00\\x00\\x00", "\\x00\\x00\\x01", 1);
        assert!(is_guess(&with_wrong_size), "{with_wrong_size}");
    }
}

#[test]
fn an_ellipsis_of_the_missing_length_stays_a_gap() {
    let bytes = metadata(7);
    for (n_cut, form) in
        [(3, "{}..."), (4, "{} ..."), (12, "{}... (12 more bytes)"), (3, "b'{}...'")]
    {
        let cut = &bytes[..bytes.len() - n_cut];
        let text = form.replace("{}", &escapes(cut, true));
        assert_eq!(decoded_bytes(&text), cut, "{text}");
        assert!(kafscope(&["decode", "-"], &text).stderr.contains("missing here"), "{text}");
    }
    let loading = heartbeat("loading...");
    assert_eq!(decoded_bytes(&format!("b'{}'", escapes(&loading, true))), loading);
}

#[test]
fn each_row_of_a_table_may_be_a_request() {
    for separator in [" | ", "\t", ",", ";"] {
        let row =
            |id| format!("10:11:1{id}{separator}10.1.2.{id}{separator}{}", hex(&metadata(id)[4..]));
        let text = [7, 8, 9].map(row).join("\n");
        let found = messages(&text);
        let ids = Vec::from_iter(found.iter().map(|it| it["correlation_id"].as_i64().unwrap()));
        assert_eq!(ids, [7, 8, 9], "{text}");
        assert!(found.iter().all(|it| it["problems"] == json!([])), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_table_keeps_a_last_row_of_one_byte() {
    let valid = heartbeat("member one");
    let with_wrong_size = [&[0, 0, 0, valid[3] + 1], &valid[4..]].concat();
    for bytes in [&valid[..], &valid[..valid.len() - 2], &with_wrong_size] {
        let (fields, last) = bytes.split_at(bytes.len() - 1);
        for form in ["NAME | HEX | ok", "| NAME | HEX |", "HEX | NAME", "NAME\tHEX", "NAME,HEX,ok"]
        {
            let row = |(cell, name)| {
                form.replace("HEX", &pairs(cell)).replace("NAME", &format!("row {name}"))
            };
            let rows = Vec::from_iter(fields.chunks(6).chain([last]).zip('g'..).map(row));
            let text = format!("{form}\n{}", rows.join("\n"));
            assert_eq!(decoded_bytes(&text), bytes, "{text}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn doubtful_text_makes_a_guess_of_the_diagnosis_of_any_type() {
    let mut wrong_batch =
        Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"a b"), &[]).bytes();
    wrong_batch[11] += 12;
    let mut wrong_request = heartbeat("member one");
    wrong_request[3] += 4;
    let mut body = encoded("MetadataRequest", 4, &json!({"Topics": [{"Name": "invoices.retry"}]}));
    body[3] += 1;
    let cases: [(&[&str], &[u8]); 6] = [
        (&[], &wrong_batch),
        (&["--topic", "invoices"], &wrong_batch),
        (&["--as", "RecordBatch"], &wrong_batch),
        (&[], &wrong_request),
        (&["--request", "--api", "Heartbeat", "--version", "1"], &wrong_request),
        (&["--as", "MetadataRequest:4"], &body),
    ];
    for (flags, bytes) in cases {
        for (extra_row, confidence) in [("", "high"), ("z,00 01 is wrong\n", "low")] {
            let rows =
                bytes.chunks(4).zip('g'..).map(|(row, name)| format!("{name},{}\n", pairs(row)));
            let mut rows = Vec::from_iter(rows);
            rows.insert(2, extra_row.to_owned());
            let found =
                lines(&kafscope(&[&["decode", "--json", "-"], flags].concat(), rows.concat()));
            let mut problems = found[0]["problems"].as_array().unwrap().iter();
            let diagnosis = problems.find(|problem| problem["code"] == "diagnosis");
            assert_eq!(diagnosis.unwrap()["confidence"], confidence, "{flags:?}: {found:?}");
        }
    }
}

#[test]
fn groups_of_hex_are_not_the_columns_of_a_table() {
    let bytes = metadata(7);
    for (separator, width) in [(",", 2), ("\t", 2), (", ", 4), (";", 8), (" ", 12), ("\t", 16)] {
        for bytes in [&bytes[..], &bytes[4..], &bytes[..32]] {
            let row = |row: &[u8]| Vec::from_iter(row.chunks(width).map(hex)).join(separator);
            let text = Vec::from_iter(bytes.chunks(2 * width.max(4)).map(row)).join("\n");
            assert_eq!(decoded_bytes(&text), bytes, "{text}");
        }
    }
}

#[test]
fn times_and_numbers_are_not_a_column_of_hex() {
    let rows =
        ["[2026-01-02 09:14:02,311] WARN closed", "00:14:02\tWARN\tclosed", "orders,1000,2000"];
    for row in rows {
        let text = format!("{row}\n{row}\n{row}\n{}\n{row}\n", pairs(&metadata(7)[..30]));
        assert_eq!(decoded_bytes(&text), metadata(7)[..30], "{text}");
    }
}

#[test]
fn a_request_of_an_unknown_api_claims_its_response() {
    let private =
        framed(&[b"\x27\x10\0\x02\0\0\0\x0c\0\x07admin-1\0\x02\x09invoices\x02\0\0\0\0\0\0\0"]);
    for (id, is_claimed) in [(12, true), (13, false)] {
        let response = framed(&[&[0, 0, 0, id], &[0, 0, 0, 0, 0, 0, 0, 1, 0]]);
        let found = messages(&format!("{}\n\n{}", hex(&private), hex(&response)));
        assert_eq!(found[1]["api_key"] == 10_000, is_claimed, "{found:?}");
    }
}

#[test]
fn an_answered_request_is_only_a_hint() {
    let response = |api: &str, version, values: &Json| {
        let body = encoded(&format!("{api}Response"), version, values);
        response_frame(Catalogue::current(), ApiKey::parse(api).unwrap(), version, 7, &body)
    };
    let answer = response("Metadata", 4, &json!({"Topics": [{"Name": "invoices"}]}));
    let third = |bytes: &[u8]| {
        messages(&[&metadata(7), &answer, bytes].map(hex).join("\n\n")).swap_remove(2)
    };
    let deleted = response("DeleteGroups", 1, &json!({"Results": [{"GroupId": "potters"}]}));
    let other = third(&deleted);
    assert_eq!(other["identification"]["confidence"], "low");
    let readings = other["readings"].to_string();
    assert!(readings.contains("DeleteGroups") && readings.contains("Metadata"), "{other}");

    let tree = kafscope(
        &["decode", "-"],
        [&metadata(7), &answer, &deleted].map(|it| hex(it)).join("\n\n"),
    );
    assert!(tree.stdout.contains("guessed type") && !tree.stdout.contains("paste its request"));

    let second_attempt = third(&framed(&[&answer[4..8], &answer[12..]]));
    assert_eq!(second_attempt["api"], "Metadata");
    assert_eq!(second_attempt["identification"]["confidence"], "high");
}

#[test]
fn an_actual_response_is_repaired_after_the_expected_one() {
    let asked = request(
        "ApiVersions",
        4,
        311,
        &json!({"ClientSoftwareName": "shop", "ClientSoftwareVersion": "1.0"}),
    );
    let body = encoded(
        "ApiVersionsResponse",
        4,
        &json!({"ApiKeys": [{"ApiKey": 1, "MaxVersion": 12}], "ThrottleTimeMs": 500}),
    );
    let expected = framed(&[&[0, 0, 1, 55], &body]);
    // Without a tag byte, it is exactly a response of another API.
    let [weak, convincing] =
        [expected.len() - 1, 17].map(|at| framed(&[&expected[4..at], &expected[at + 1..]]));
    for responses in [[&expected, &weak], [&expected, &convincing], [&weak, &expected]] {
        let text = [&asked, responses[0], responses[1]].map(|it| hex(it)).join("\n\n");
        let run = kafscope(&["decode", "--repair", "-"], text);
        assert_eq!(run.status, 0, "{}", run.stderr);
        assert_eq!(Vec::from_iter(run.stdout.lines().skip(1)), [hex(&expected), hex(&expected)]);
    }
}

#[test]
fn an_empty_subscription_does_not_prevent_another_repair() {
    let join =
        request("JoinGroup", 2, 7, &json!({"GroupId": "potters", "ProtocolType": "consumer"}));
    let group = json!({"ProtocolName": "range", "Leader": "m-1", "MemberId": "m-1", "Members": [{"MemberId": "m-1"}]});
    let valid = framed(&[&[0, 0, 0, 7], &encoded("JoinGroupResponse", 2, &group)]);
    let mut broken = valid.clone();
    broken[3] += 4;
    let repair = |bytes| {
        kafscope(&["decode", "--repair", "-"], [&join, bytes].map(|it| hex(it)).join("\n\n"))
    };
    assert_eq!(repair(&broken).stdout.lines().nth(1), Some(hex(&valid).as_str()));
    assert_eq!(repair(&valid).status, 1);
}
