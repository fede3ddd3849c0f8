//! Bytes that were copied from a tracer, an editor or a log line.

use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    payload::{encoded, hex},
    planted_secrets::framed,
    program::{decoded_items, kafscope},
    random::Random,
    sweep,
};

fn escaped(bytes: &[u8]) -> String {
    let escape = |&byte: &u8| {
        if byte.is_ascii_graphic() {
            char::from(byte).to_string()
        } else {
            format!("\\x{byte:02X}")
        }
    };
    bytes.iter().map(escape).collect()
}

#[test]
fn a_closing_bracket_is_data_only_if_the_size_counts_it() {
    for topic in ["invoices", "invoices[0]"] {
        let body = encoded("MetadataRequest", 1, &json!({"Topics": [{"Name": topic}]}));
        let frame = framed(&[b"\0\x03\0\x01\0\0\0\x06\0\x04till", &body]);
        let escapes = escaped(&frame);
        let mut texts = vec![
            format!("msg:[{escapes}]"),
            format!("msg=({escapes}), fd=9"),
            format!("msg: {escapes}"),
        ];
        texts.extend(topic.ends_with(']').then(|| format!("msg:[{escapes}")));
        for text in texts {
            let run = kafscope(&["decode", "--repair"], &text);
            assert_eq!((run.stdout.trim(), run.status), (hex(&frame).as_str(), 0), "{text}");
            assert!(!run.stderr.contains("repaired"), "{text}: {}", run.stderr);
        }
    }
}

fn as_vim_shows(bytes: &[u8]) -> String {
    let shown = |&byte: &u8| match byte {
        b'\n' | b'\t' => char::from(byte).to_string(),
        0..0x20 | 0x7f => format!("^{}", char::from(byte ^ 0x40)),
        0x80..0xa0 => format!("<{byte:02x}>"),
        _ => char::from(byte).to_string(),
    };
    bytes.iter().map(shown).collect::<String>() + "\n"
}

fn a_segment_from_vim_has_its_records(n_rounds: usize) {
    let mut random = Random(41);
    for _ in 0..n_rounds {
        let values = Vec::from_iter((0..=random.below(3)).map(|_| random.word()));
        let batch = |(offset, value): (i64, &String)| {
            Batch::new(offset, 1_799_000_000_000 + offset * 977)
                .record(0, None, Some(value.as_bytes()), &[])
                .bytes()
        };
        let segment = Vec::from_iter((0..).zip(&values).flat_map(batch));
        // vim shows these exactly like a control character, such as `^A` and `^^`.
        if segment.array_windows().any(|pair| matches!(pair, [b'^', b'?'..=b'_' | ..0x20 | 0x7f])) {
            continue;
        }
        let text = as_vim_shows(&segment);
        assert_eq!(kafscope(&["decode", "--repair"], &text).stdout.trim(), hex(&segment), "{text}");
    }
}
sweep::property!(a_segment_from_vim_has_its_records, quick: 10, slow: 200);

#[test]
fn carets_beside_utf8_or_on_several_lines_keep_their_meaning() {
    let request = |id| format!("^@^@^@^O^@^R^@^@^@^@^@{id}^@^Ecafé");
    let items = decoded_items(&[], format!("{}\n{}\n", request("^A"), request("^B")));
    assert_eq!(Vec::from_iter(items.iter().map(|it| &it["client_id"])), ["café", "café"]);
}

#[test]
#[ignore = "slow"]
fn a_large_fetch_may_end_in_a_cut_batch() {
    let batch = |n: i64| {
        (0..500)
            .fold(Batch::new(n * 500, 1_799_000_000_000), |it, _| {
                it.record(0, None, Some(b"21.5"), &[])
            })
            .bytes()
    };
    let mut records = Vec::from_iter((0..30).flat_map(batch));
    records.truncate(records.len() - 100);
    let partitions = json!([{"HighWatermark": 20_000, "Records": hex(&records)}]);
    let body = encoded(
        "FetchResponse",
        11,
        &json!({"Responses": [{"Topic": "sensors", "Partitions": partitions}]}),
    );
    let frame = framed(&[&[0, 0, 0, 9], &body]);
    assert!(kafscope(&["decode", "--only", "tree"], &frame).stdout.starts_with("FetchResponse"));
    assert!(
        kafscope(&["decode", "--only", "tree"], &frame[5_000..]).stdout.contains("RecordBatch[0]")
    );
}

#[test]
fn a_logged_number_has_only_the_encodings_that_its_line_proves() {
    let explained = |line: &str| kafscope(&["decode"], line).stdout;
    let field = explained("Error reading byte array of 58 byte(s): only 17 byte(s) available");
    for form in ["00 3a as an int16", "00 00 00 3a as an int32", "3b as a compact length"] {
        assert!(field.contains(form), "{field}");
    }
    assert!(
        explained("Invalid receive (size = 369295616 larger than 104857600)")
            .contains("is 16 03 01 00 ")
    );
    assert!(explained("Our best guess of the apiKey is: 115").contains("SASL PLAIN"));
    for key in [75, 200] {
        assert!(!explained(&format!("Our best guess of the apiKey is: {key}")).contains("SASL"));
    }
}

#[test]
fn vim_shows_a_length_of_ten_as_a_line_break_and_a_word_stays_utf8() {
    let topic = |paste: &str| decoded_items(&[], paste)[0].clone();
    let broken = topic("^@^@^@^_^@^C^@^D^@^@^@é^@^Dtill^@^@^@^A^@\ninvoices-1^A\n");
    assert_eq!(broken["value"]["Topics"][0]["Name"], "invoices-1");
    let counted = topic("^@^@^@^]^@^C^@^D^@^@^@^F^@^Dtill^@^@^@^A^@^Hcafé-ord^A\n");
    assert!(counted["problems"].to_string().contains("characters"), "{counted}");
}
