//! No pasted byte is dropped: valid messages with every byte value are read back from the notations
//! in which a character or a row can be mistaken for text.

use kafscope::{DecodeOptions, Message, decode_text};
use serde_json::Value as Json;

use crate::support::{
    batch_builder::Batch, capture_builder::lines, program::kafscope, random::Random, sweep,
};

/// Characters that separate, quote, escape or start a comment in some notation.
const DOUBTFUL: &[u8] = b" #'\"`/*%\\.;-x0\0";

const NAMES: [&str; 11] =
    ["size", "key", "version", "id", "client", "group", "epoch", "member", "count", "to", "data"];

type Fields = Vec<Vec<u8>>;

fn string(text: &str) -> Vec<u8> {
    [&(text.len() as u16).to_be_bytes(), text.as_bytes()].concat()
}

fn int32(value: usize) -> Vec<u8> {
    (value as u32).to_be_bytes().to_vec()
}

fn sized(mut fields: Fields) -> Fields {
    fields.insert(0, int32(fields.concat().len()));
    fields
}

/// A SyncGroup request that has `byte` in a number, and among its last bytes.
fn request(random: &mut Random, byte: u8) -> Fields {
    let mut data = vec![byte];
    for _ in 0..random.below(6) {
        data.insert(random.below(data.len() + 1), DOUBTFUL[random.below(DOUBTFUL.len())]);
    }
    sized(vec![
        vec![0, 14],
        vec![0, 1],
        int32(2 + random.below(300)),
        string("dock-2"),
        string("stevedores"),
        int32(byte.into()),
        string("dock-2-aa"),
        int32(1),
        string("dock-2-aa"),
        [int32(data.len()), data].concat(),
    ])
}

fn hex(bytes: &[u8], prefix: &str, separator: &str) -> String {
    Vec::from_iter(bytes.iter().map(|byte| format!("{prefix}{byte:02x}"))).join(separator)
}

fn escapes(bytes: &[u8]) -> String {
    let escape = |&byte: &u8| match byte {
        b'\\' => "\\\\".to_owned(),
        b' '..=b'~' => char::from(byte).to_string(),
        _ => format!("\\x{byte:02x}"),
    };
    bytes.iter().map(escape).collect()
}

fn table(fields: &Fields, quote: &str) -> String {
    let rows = NAMES.iter().zip(fields).map(|(name, field)| {
        format!("| {name} | {} | {quote}{}{quote} |\n", field[field.len() - 1], hex(field, "", " "))
    });
    format!("By hand:\n\n| Field | Value | Bytes |\n|---|---|---|\n{}", String::from_iter(rows))
}

fn notations(random: &mut Random, fields: &Fields) -> [String; 5] {
    let bytes = fields.concat();
    let mark = ["%", "%%", "#", "//", ";;", "--"][random.below(6)];
    let rows = bytes.chunks(8 + random.below(12));
    let rows = rows.map(|row| Vec::from_iter(row.iter().map(u8::to_string)).join(","));
    let binary = Vec::from_iter(rows).join(&format!(",\n{mark}   "));
    let short = fields.iter().filter(|field| field.len() < 12);
    let comments = short.map(|field| format!("//   field -> {}\n", hex(field, "", " ")));
    let elements = fields.iter().map(|field| format!("    {},\n", hex(field, "0x", ", ")));
    [
        format!("It sends this:\n\n{}{}\n", ["", "sent "][random.below(2)], escapes(&bytes)),
        table(fields, ["", "`"][random.below(2)]),
        format!("Bin = build(Request),\n{mark} <<{binary}>>\n"),
        format!(
            "$ tshark -Y \"tcp.payload contains 64:6f:63:6b:2d:32:00:01\" -T fields -e ip.src -e \
             tcp.payload\n192.0.2.{}\t{}\n",
            random.below(256),
            hex(&bytes, "", ""),
        ),
        format!(
            "{}const request = [_]u8{{\n{}}};\n",
            String::from_iter(comments),
            String::from_iter(elements),
        ),
    ]
}

#[test]
#[ignore = "slow"]
fn every_byte_value_is_read_back() {
    let mut random = Random(98);
    for byte in (0..=u8::MAX).cycle().take(256 * sweep::size(1, 3)) {
        let fields = request(&mut random, byte);
        for text in notations(&mut random, &fields) {
            let paste = decode_text(&text, &DecodeOptions::new()).unwrap();
            let mut found = Vec::from_iter(paste.messages.iter().map(Message::bytes));
            // tshark's filter is an unrecognised item if the address ends in the frame's length.
            found.retain(|bytes| **bytes != *b"dock-2\0\x01");
            assert_eq!(found, [fields.concat()], "{text}");
        }
    }
}

fn messages(text: &str) -> Vec<Json> {
    let mut found = lines(&kafscope(&["decode", "--json", "-"], text));
    found.retain(|line| line["type"] == "message");
    found
}

fn confidence(message: &Json) -> &Json {
    let mut problems = message["problems"].as_array().unwrap().iter();
    &problems.find(|problem| problem["code"] == "diagnosis").unwrap()["confidence"]
}

#[test]
fn spaces_between_escapes_stay_separators() {
    let fields = request(&mut Random(1), 7);
    let by_field = Vec::from_iter(fields.iter().map(|field| hex(field, "\\x", ""))).join(" ");
    for text in [hex(&fields.concat(), "\\x", " "), by_field] {
        let run = kafscope(&["decode", "--repair", "-"], &text);
        assert_eq!(run.stdout, hex(&fields.concat(), "", "") + "\n", "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_diagnosis_is_a_guess_while_a_space_is_in_doubt() {
    for (generation, is_doubtful) in [(7, false), (b' ', true)] {
        let mut fields = request(&mut Random(1), 7);
        // Either way, the size prefix is wrong.
        (fields[0], fields[6]) = (int32(200), int32(generation.into()));
        fields[10] = int32(0);
        let text = escapes(&fields.concat());
        assert_eq!(*confidence(&messages(&text)[0]) == "low", is_doubtful, "{text}");
        assert_eq!(kafscope(&["decode", "--repair", "-"], &text).stdout.is_empty(), is_doubtful);
    }
}

#[test]
#[ignore = "slow"]
fn a_table_without_a_size_prefix_keeps_its_short_rows() {
    let key = vec![vec![0, 1], string("stevedores"), string("manifests"), int32(3)];
    let with_equal_names = table(&key, "`").replace("| version |", "| key |");
    for text in [table(&key, ""), table(&key, "`"), with_equal_names] {
        let found = messages(&text);
        assert_eq!((found.len(), &found[0]["name"]), (1, &"OffsetCommitKey".into()), "{found:?}");
    }
}

#[test]
fn a_frame_outweighs_the_name_of_its_request_but_a_body_does_not() {
    let body = hex(&[string("stevedores"), string("dock-2-aa")].concat(), "", "");
    for (digits, kind) in [("0000000a00000009000000000019", "response"), (&body, "request")] {
        let found = messages(&format!("after LeaveGroupRequest v1: {digits}"));
        assert_eq!(found[0]["kind"], kind);
    }
}

#[test]
fn a_named_body_is_not_split_at_its_zeros() {
    for label in ["InitProducerIdResponse v1 body", "InitProducerId response"] {
        let found = messages(&format!("{label}: 00 00 00 00 00 0e {}", ["ff"; 10].join(" ")));
        assert_eq!((found.len(), &found[0]["value"]["ErrorCode"]), (1, &14.into()), "{found:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_whole_response_after_any_cut_of_its_request_is_decoded() {
    let header = [vec![0, 0, 0, 3], int32(21), string("producer-1"), vec![0xff; 4], int32(30_000)];
    let request = [int32(239), header.concat(), int32(1), string("manifests"), int32(1)].concat();
    let partition = [int32(0), vec![0, 6], vec![0xff; 16]].concat();
    let topic = [int32(1), string("manifests"), int32(1), partition].concat();
    let response = sized(vec![int32(21), topic, int32(0)]).concat();
    for len in 12..request.len() {
        let text = format!("{} ...\n\n{}", hex(&request[..len], "", " "), hex(&response, "", " "));
        let found = messages(&text);
        let kinds = Vec::from_iter(found.iter().map(|it| format!("{} {}", it["api"], it["kind"])));
        assert_eq!(kinds, [r#""Produce" "request""#, r#""Produce" "response""#], "{text}");
    }
}

#[test]
fn the_last_field_after_a_gap_is_no_message() {
    let fields = request(&mut Random(1), 7);
    let last = [int32(20), b"assigned to dock-2-a".to_vec()].concat();
    let text = format!("{} ... {}", hex(&fields[..6].concat(), "", " "), hex(&last, "", " "));
    assert_eq!(messages(&text)[1]["name"], "bytes behind a gap");
}

#[test]
fn only_a_consumer_group_needs_subscriptions() {
    for (protocol_type, n_problems) in [("consumer", 1), ("sr", 0)] {
        let [id, member] = [int32(4), string("dock-2-aa")];
        let header = [vec![0, 11, 0, 0], id.clone(), string("dock-2")].concat();
        let protocols = [int32(1), string("range"), int32(0)].concat();
        let join = [string("stevedores"), int32(45_000), member.clone(), string(protocol_type)];
        let group = [vec![0, 0], int32(1), string("range"), member.clone(), member.clone()];
        let members = [int32(1), member, int32(0)].concat();
        let pair = [vec![header, join.concat(), protocols], vec![id, group.concat(), members]];
        let found = messages(&pair.map(|it| hex(&sized(it).concat(), "", "")).join("\n\n"));
        assert_eq!(found[1]["problems"].as_array().unwrap().len(), n_problems, "{found:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_valid_batch_confirms_a_produce_request_without_a_client_id() {
    let batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"hello"), &[]).bytes();
    let partition = [int32(0), int32(batch.len()), batch.clone()].concat();
    let repaired = |fields: Fields| {
        kafscope(&["decode", "--repair", "-"], hex(&sized(fields).concat(), "", "")).stdout
    };
    let header = [vec![0, 0, 0, 3], int32(21), string(""), vec![0xff; 4], int32(30_000)].concat();
    let mut fields = vec![header, int32(1), string("manifests"), int32(1), partition];
    let valid = hex(&sized(fields.clone()).concat(), "", "") + "\n";
    fields.remove(3);
    assert_eq!(repaired(fields), valid);

    // A Fetch response starts with zeros and has a batch too.
    let topic = [int32(3), int32(0), int32(1), string("manifests")].concat();
    let partition = [int32(0), vec![0; 18], int32(0), int32(batch.len()), batch].concat();
    let response = hex(&sized(vec![topic, partition]).concat(), "", "");
    assert_ne!(messages(&response)[0]["kind"], "request");
}
