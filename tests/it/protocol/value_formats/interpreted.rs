//! Connect's envelope, Kafka's serialisers, and the headers of retries and dead letters.

use serde_json::{Value as Json, json};

use super::{batch_with, decoded, embedded, hex, node};
use crate::support::{
    batch_builder::{Batch, Header},
    capture_builder::Traffic,
    program::kafscope,
    random::Random,
    tui_session::Session,
    tui_shop::{fetch, source},
};

const START: [u8; 8] = 1_700_000_000_000_i64.to_be_bytes();
const END: [u8; 8] = 1_700_000_060_000_i64.to_be_bytes();
/// The end of the year 9999, which databases use for "no end".
const LAST_MILLISECOND: i64 = 253_402_300_799_999;
const AS_BYTES: [&str; 2] = ["--value-schema", "bytes"];

fn records(batch: &[u8], flags: &[&str]) -> String {
    let directory = tempfile::tempdir().unwrap();
    let log = directory.path().join("0.log");
    std::fs::write(&log, batch).unwrap();
    let run = kafscope(&[&["records", log.to_str().unwrap()], flags].concat(), "");
    assert_eq!(run.status, 0, "{}", run.stderr);
    run.stdout
}

fn screen(batch: &[u8]) -> String {
    let mut traffic = Traffic::new();
    fetch(&mut traffic, 1, "app", batch);
    let mut tui = Session::on(source(&traffic), 120, 24);
    tui.press("2");
    tui.screen(120, 24)
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "{part} is not in\n{text}");
}

fn envelope(schema: &Json, payload: &Json) -> Vec<u8> {
    batch_with(json!({"schema": schema, "payload": payload}).to_string().as_bytes())
}

fn decimal() -> Json {
    json!({"type": "bytes", "name": "org.apache.kafka.connect.data.Decimal",
           "parameters": {"scale": "2"}, "field": "total"})
}

#[test]
fn logical_types_are_converted_at_any_depth() {
    let time = |name: &str| json!({"type": "int64", "name": name});
    let date = time("org.apache.kafka.connect.data.Date");
    let map = json!({"type": "map", "keys": date, "values": decimal()});
    let variable = json!({"type": "struct", "name": "io.debezium.data.VariableScaleDecimal"});
    for (schema, payload, expected) in [
        (time("org.apache.kafka.connect.data.Timestamp"), json!(1500), "1970-01-01T00:00:01.5Z"),
        (time("io.debezium.time.MicroTimestamp"), json!(-1), "1969-12-31T23:59:59.999999"),
        (time("io.debezium.time.NanoTime"), json!(7), "00:00:00.000000007"),
        (time("io.debezium.time.Time"), json!(-7), "-7"),
        (date.clone(), json!(2_932_896), "9999-12-31"),
        (date.clone(), json!(2_932_897), "2932897"),
        (time("io.debezium.time.Timestamp"), json!(LAST_MILLISECOND), "9999-12-31T23:59:59.999"),
        (decimal(), json!("BOI="), "12.50"),
        (variable, json!({"scale": 3, "value": "BNI="}), "1.234"),
        (map.clone(), json!([[1, "/w=="]]), r#"[["1970-01-02",-0.01]]"#),
        (map, json!({"a": "BNI="}), r#"{"a":12.34}"#),
        (
            json!({"type": "array", "items": decimal()}),
            json!(["BNI=", 1.5, null, "?", ""]),
            r#"[12.34,1.5,null,"?",""]"#,
        ),
        (json!({"type": "object"}), json!(1), r#"{"schema":{"type":"object"},"payload":1}"#),
    ] {
        assert_has(&records(&envelope(&schema, &payload), &[]), &format!(" {expected}\n"));
    }
}

#[test]
fn a_number_keeps_the_digits_that_were_sent() {
    let mut random = Random(8);
    let mut digits = |max: usize| {
        let len = 1 + random.below(max);
        String::from_iter((0..len).map(|_| random.below(10).to_string()))
    };
    let numbers = Vec::from_iter((0..60).map(|_| format!("1{}.{}", digits(18), digits(20))));
    let array = format!("[{}]", numbers.join(","));
    let schema = json!({"type": "array", "items": decimal()});
    let in_envelope = batch_with(format!(r#"{{"schema":{schema},"payload":{array}}}"#).as_bytes());
    assert_has(&records(&in_envelope, &["--wide"]), &format!(" {array}\n"));
    assert_has(&records(&batch_with(array.as_bytes()), &["--wide", "--value-schema=json"]), &array);

    let line = decoded(&batch_with(br#"{"long":1.234567890123456789,"short":0.10}"#), &[]);
    assert_eq!(node(&line["tree"], "long").unwrap()["value"], "1.234567890123456789");
    assert_eq!(node(&line["tree"], "short").unwrap()["value"], 0.1);
    assert!(embedded(&line, "value")[0]["long"].is_f64(), "filters compare the nearest double");
}

#[test]
fn a_guess_that_has_a_rival_stays_bytes() {
    let mut random = Random(7);
    let mut keys = Vec::new();
    for _ in 0..100 {
        let schema_id = 1 + random.below(200_000) as u32;
        keys.push([&[0], &schema_id.to_be_bytes()[..], &random.bytes(3)].concat());
        keys.push((random.below(1_000_000) as f32 / 100.0 + 0.01).to_be_bytes().to_vec());
    }
    let table = |suffix: &[u8]| {
        let add =
            |batch: Batch, key: &Vec<u8>| batch.record(0, Some(&[key, suffix].concat()), None, &[]);
        records(&keys.iter().fold(Batch::new(0, 0), add).bytes(), &["--wide"])
    };
    assert!(!table(b"").contains("guess"), "{}", table(b""));
    let windowed = table(&START);
    for key in keys.iter().filter(|key| str::from_utf8(key).is_err()) {
        assert_has(&windowed, &format!("(guess) 0x{}@2023", hex(key)));
    }
    let line = decoded(&batch_with(&10_f32.to_be_bytes()), &[]);
    assert_has(&line["tree"].to_string(), "int32, or else the float32 10.0");
}

#[test]
fn a_change_event_starts_with_its_row() {
    let row = json!({"type": "struct", "field": "after", "fields": [decimal()]});
    let schema = json!({"type": "struct", "name": "shop.orders.Envelope", "fields": [row]});
    let payload = json!({"before": null, "after": {"total": "BNI="}, "op": "c"});
    let batch = envelope(&schema, &payload);
    assert_has(&screen(&batch), r#"{"after":{"total":12.34},"op":"c","before":null}"#);
    assert_has(&records(&batch, &AS_BYTES), r#" {"schema":"#);
    let line = decoded(&batch, &[]);
    assert_eq!(embedded(&line, "value")[0]["payload"], payload);
    assert_eq!(node(&line["tree"], "total").unwrap()["about"], "12.34");
}

#[test]
fn a_pasted_value_has_the_notes_that_it_has_in_a_record() {
    let named = |name: &str| json!({"type": "int64", "name": name, "field": "total"});
    for (field, value, note) in [
        (decimal(), json!("BNI="), "12.34"),
        (named("org.apache.kafka.connect.data.Date"), json!(1), "1970-01-02"),
        (named("io.debezium.time.NanoTime"), json!(7), "00:00:00.000000007"),
    ] {
        let schema = json!({"type": "struct", "fields": [field]});
        let bytes = json!({"schema": schema, "payload": {"total": value}}).to_string().into_bytes();
        let in_record = decoded(&batch_with(&bytes), &[]);
        assert_eq!(node(&in_record["tree"], "total").unwrap()["about"], note);
        let args = ["decode", "--as", "RecordValue", "--json", "--tree"];
        let pasted: Json = serde_json::from_str(&kafscope(&args, hex(&bytes)).stdout).unwrap();
        assert_eq!(node(&pasted["tree"], "total").unwrap()["about"], note);
    }
}

#[test]
fn serialisers_are_marked_as_guesses_and_text_stays() {
    let uuid = 0x0f8fad5b_d9cb_469f_a165_70867728950e_u128.to_be_bytes();
    let cases: [(&[&[u8]], &str); 10] = [
        (&[&6_i64.to_be_bytes()], "(guess) 6"),
        (&[&(-6_i32).to_be_bytes()], "(guess) -6"),
        (&[&2.5_f64.to_be_bytes()], "(guess) 2.5"),
        (&[&uuid], "(guess) 0f8fad5b-d9cb-469f-a165-70867728950e"),
        (&[b"eu", &START], "(guess) eu@2023-11-14T22:13:20Z"),
        (&[b"\0\0\0\x07", &START], "(guess) 7@2023-11-14T22:13:20Z"),
        (&[b"eu", &START, b"\0\0\0\x02"], "(guess) eu@2023-11-14T22:13:20Z #2"),
        (&[b"eu", &END, &START], "(guess) eu@2023-11-14T22:13:20Z/2023-11-14T22:14:20Z"),
        (&[b"region-0"], "region-0"),
        (&["Zoë".as_bytes()], "Zoë"),
    ];
    let batch = cases.iter().fold(Batch::new(0, 0), |batch, (parts, _)| {
        batch.record(0, Some(&parts.concat()), None, &[])
    });
    let batch = batch.bytes();
    let table = records(&batch, &[]);
    for (_, expected) in cases {
        assert_has(&table, &format!("  {expected}\n"));
    }
    assert!(!records(&batch, &AS_BYTES).contains("guess"));
    assert_has(&screen(&batch), "(guess) eu@2023-11-14T22:13:20Z");
    let line = decoded(&batch, &[]);
    let start = node(&line["tree"], "window_start").unwrap();
    let at = start["offset"].as_u64().unwrap() as usize;
    assert_eq!(hex(&batch[at..at + 8]), hex(&START));
}

#[test]
fn a_retry_shows_its_last_exception_and_its_numbers() {
    let headers: [Header<'_>; 6] = [
        ("kafka_exception-message", Some(b"timed out")),
        ("kafka_exception-message", Some(b"card declined")),
        ("kafka_exception-fqcn", Some(b"Failure")),
        ("retry_topic-attempts", Some(b"\0\0\0\x02")),
        ("retry_topic-backoff-timestamp", Some(&START[2..])),
        ("kafka_original-partition", Some(b"1234")),
    ];
    let batch = Batch::new(0, 0).record(0, None, Some(b"order"), &headers).bytes();
    assert_has(&records(&batch, &[]), "(failed: card declined) order");
    assert_has(&screen(&batch), "(failed: card declined) order");
    assert!(!records(&batch, &AS_BYTES).contains("declined"));
    let table = records(&batch, &["--columns", "headers"]);
    for part in ["attempts=2,", "timestamp=2023-11-14T22:13:20Z,", "partition=1234"] {
        assert_has(&table, part);
    }
    assert_eq!(node(&decoded(&batch, &[])["tree"], "attempts").unwrap()["value"], 2);
}

#[test]
fn a_one_byte_count_of_attempts_is_unsigned() {
    let headers: [Header<'_>; 1] = [("retry_topic-attempts", Some(b"\x80"))];
    let batch = Batch::new(0, 0).record(0, None, Some(b"order"), &headers).bytes();
    assert_has(&records(&batch, &["--columns", "headers"]), "attempts=128");
}

#[test]
#[ignore = "slow"]
fn machine_readable_values_do_not_depend_on_interpretations() {
    let mut random = Random(1);
    let batch = (0..200).fold(Batch::new(0, 0), |batch, idx| {
        let bytes = random.bytes(idx % 17);
        let key = [&bytes[..], &START].concat();
        batch.record(0, Some(&key), Some(&bytes), &[("kafka_original-timestamp", Some(&bytes))])
    });
    let batch = batch.bytes();
    let line = decoded(&batch, &[]);
    assert_eq!(line["value"], decoded(&batch, &AS_BYTES)["value"]);
    assert_eq!(line["embedded"], Json::Null);
    for format in ["--json", "--csv"] {
        let flags = [format, "--columns", "key,value,headers,header.kafka_original-timestamp"];
        assert_eq!(records(&batch, &flags), records(&batch, &[&flags[..], &AS_BYTES].concat()));
    }
}
