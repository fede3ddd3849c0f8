//! `--as Record`: records of magic 2 without their batch.

use serde_json::json;

use crate::support::{
    batch_builder::Batch, capture_builder::lines, payload::hex, program::kafscope,
};

/// The records of a batch with this key and value in each of two, without its header.
fn records(key: &[u8], value: &[u8]) -> Vec<u8> {
    let batch = Batch::new(40, 1_700_000_000_000).record(0, Some(key), Some(value), &[]);
    batch.record(5, None, Some(value), &[]).bytes().split_off(61)
}

#[test]
fn records_have_their_deltas_but_no_offset_or_time() {
    let text = hex(&records(b"order-17", br#"{"paid":true}"#));
    let found = lines(&kafscope(&["decode", "--as", "Record", "--json", "-"], &text));
    let [first, second] = &found[0]["value"]["Record"].as_array().unwrap()[..] else {
        panic!("{found:?}");
    };
    assert_eq!((&first["key"], &first["offset_delta"]), (&json!(hex(b"order-17")), &json!(0)));
    assert_eq!((&second["key"], &second["offset_delta"]), (&json!(null), &json!(1)));
    assert_eq!(found[0]["problems"], json!([]));
    let tree =
        kafscope(&["decode", "--as", "Record", "--only", "tree", "--wide", "-"], &text).stdout;
    assert!(
        tree.contains("paid") && !tree.contains("1970") && !tree.contains("offset 0"),
        "{tree}"
    );
}

#[test]
fn a_malformed_record_is_reported_and_not_repaired() {
    let mut bytes = records(b"order-17", b"paid");
    bytes[0] += 2;
    let run = kafscope(&["decode", "--as", "Record", "--repair", "-"], hex(&bytes));
    assert_eq!((run.status, run.stdout.as_str()), (1, ""));
    assert!(run.stderr.contains("record length is 19, but its content ends"), "{}", run.stderr);
}

#[test]
fn the_type_is_suggested_only_for_exact_records_and_never_guessed() {
    let bytes = records(b"order-17", b"paid in full");
    for (bytes, is_suggested) in [(&bytes[..], true), (&bytes[..bytes.len() - 1], false)] {
        let run = kafscope(&["decode", "-"], hex(bytes));
        assert!(run.stderr.contains("not recognised as Kafka"), "{}", run.stderr);
        assert_eq!(run.stderr.contains("--as Record decodes"), is_suggested, "{}", run.stderr);
    }
}

#[test]
fn the_secret_of_a_connector_is_masked() {
    let value =
        br#"{"properties":{"connector.class":"Jdbc","connection.password":"hunter2hunter2"}}"#;
    let bytes = records(b"connector-billing", value);
    let first = hex(&bytes[..bytes.len() - value.len() - 9]);
    let decode = |flags: &[&str]| {
        kafscope(&[&["decode", "--as", "Record", "--wide", "-"], flags].concat(), &first).stdout
    };
    assert!(decode(&["--show-secrets"]).contains("hunter2"));
    assert!(!decode(&[]).contains("hunter2"));
}

#[test]
#[ignore = "slow"]
fn a_first_or_last_line_that_is_written_like_the_others_is_data() {
    let fields = ["3e", "00", "00", "00", "01", "14", "76 61 6c 76 65 20 6f 70 65 6e", "02"];
    let fields = [&fields[..], &["0c 73 6f 75 72 63 65", "0e 67 61 74 65 77 61", "79"]].concat();
    let styles: [fn(&str) -> String; 4] = [
        |field| format!("{field}\n"),
        |field| format!("{field:30}# field\n"),
        |field| format!("    {field} // part\n"),
        |field| format!("{field:32}its use\n"),
    ];
    for style in styles {
        let paste = String::from_iter(fields.iter().map(|field| style(field)));
        let output = kafscope(&["decode"], &paste).stdout;
        assert!(output.contains("[0x0000, 32B]") && !output.contains("SchemaReg"), "{output}");
    }
}

#[test]
fn a_correct_size_shows_that_such_a_line_is_no_data() {
    let fields = ["37", "00 00 00 0b", "00 12", "00 00", "00 00 00 01", "00 01 63"];
    let paste = String::from_iter(fields.map(|field| format!("{field:12}# step\n")));
    let output = kafscope(&["decode"], &paste);
    assert!(
        output.stdout.contains("ApiVersionsRequest") && output.status == 0,
        "{}",
        output.stdout
    );
}

#[test]
fn a_printed_length_or_a_port_beside_a_message_is_no_data() {
    for paste in [
        "length: 13\nkey: 00 12\nversion: 00 00\nid: 00 00 00 01\nclient: 00 03 61 70 70",
        "9092\n00 12 00 00 00 00 00 01\n00 03 61 70 70",
        "00 12 00 00 00 00 00 01\n00 03 61 70 70\n9092",
    ] {
        let output = kafscope(&["decode"], paste).stdout;
        assert!(
            output.contains("ApiVersionsRequest") && output.contains("[0x0000, 13B]"),
            "{output}"
        );
    }
}
