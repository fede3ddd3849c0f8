//! The credentials in Kafka Connect's config topic are masked, whatever the topic is called.

use kafscope::internals::{
    encode::{body, request_frame},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
    tui::Msg,
};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    program::kafscope,
    random::Random,
    sweep,
    tui_session::Session,
    tui_shop::{hex, produce, source},
    tui_tree::Tui,
};

const SECRET: &str = "ZZZZZZZZZZZZ";

fn batch(key: &str, value: &str) -> Batch {
    Batch::new(0, 0).record(0, Some(key.as_bytes()), Some(value.as_bytes()), &[])
}

fn fetched(records: &[u8]) -> Traffic {
    let hex = hex(records);
    let response = json!({"Responses": [{"Topic": "any", "Partitions": [{"Records": hex}]}]});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "worker", ("Fetch", 11), &json!({}), &response);
    traffic
}

fn config() -> String {
    json!({"properties": {"name": "cdc", "connection.url": SECRET}}).to_string()
}

/// A config of about 3 KB, with the password at a random place after its first kilobyte. It may have
/// white space, as when a script has restored it.
fn large_config(random: &mut Random) -> String {
    let before = 1_000 + random.below(1_500);
    let configs = json!({
        "connector.class": "PostgresConnector",
        "table.include.list": "t".repeat(before),
        "database.password": SECRET,
        "column.exclude.list": "c".repeat(3_000 - before),
    });
    let config = json!({"properties": configs});
    match random.below(3) {
        0 => config.to_string(),
        1 => config.to_string().replace("\":", "\": ").replace("\",", "\", "),
        _ => format!("{config:#}"),
    }
}

fn produce_request(records: &[u8]) -> Vec<u8> {
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(ApiKey(0), Direction::Request, 7).unwrap();
    let partitions = json!([{"Records": hex(records)}]);
    let values = json!({"Acks": 1, "TopicData": [{"Name": "any", "PartitionData": partitions}]});
    request_frame(catalogue, ApiKey(0), 7, 100, Some("worker"), &body(plan, &values).unwrap())
}

fn leaks(text: &str) -> bool {
    ["ZZZZ", "5a5a5a", "5a 5a 5a"].iter().any(|form| text.contains(form))
}

#[test]
fn every_output_masks_them_unless_asked() {
    let session_key = json!({"key": SECRET, "algorithm": "HmacSHA256"}).to_string();
    let whole = batch("connector-cdc", &config()).bytes();
    let records = [
        whole.clone(),
        batch("task-cdc-0", &config()).compressed(Codec::Lz4).bytes(),
        batch("session-key", &session_key).bytes(),
        batch("task-cdc-1", &format!(r#"{{"schema":null,"payload":{}}}"#, config())).bytes(),
        batch("task-cdc-2", config().trim_end_matches('}')).bytes(),
        whole[..whole.len() - 3].to_vec(),
    ];
    let traffic = fetched(&records.concat());
    for command in [
        "records",
        "records --json",
        "records --csv",
        "show --filter true --wide",
        "show --filter true --json",
        "export --format markdown",
        "export --format html",
    ] {
        let mut args: Vec<&str> = command.split(' ').collect();
        let masked = traffic.run(&args);
        assert!(masked.stdout.contains("cdc"), "{command}: {}", masked.stderr);
        assert!(!leaks(&masked.stdout), "{command}: {}", masked.stdout);
        args.push("--show-secrets");
        assert!(leaks(&traffic.run(&args).stdout), "{command}");
    }
}

#[test]
fn raw_output_omits_a_masked_record_and_exits_with_2() {
    let batches = [batch("connector-cdc", &config()), batch("commit-cdc", "{}")];
    let traffic = fetched(&batches.map(|batch| batch.bytes()).concat());
    let run = traffic.run(&["records", "--raw"]);
    assert_eq!((run.status, run.stdout.as_str()), (2, "{}\n"));
    assert!(run.stderr.contains("omitted 1 record"), "{}", run.stderr);
    let run = traffic.run(&["records", "--raw", "--columns", "key"]);
    assert_eq!((run.status, run.stdout.as_str()), (0, "connector-cdc\ncommit-cdc\n"));
    let run = traffic.run(&["records", "--raw", "--show-secrets"]);
    assert_eq!((run.status, run.stdout), (0, config() + "\n{}\n"));
}

#[test]
fn filters_see_only_public_configs() {
    let traffic = fetched(&batch("connector-cdc", &config()).bytes());
    for (name, value, n_rows) in [("name", "cdc", 1), ("connection.url", SECRET, 0)] {
        let condition = format!("value.properties['{name}'] == '{value}'");
        assert_eq!(traffic.json(&["records", "--filter", &condition]).len(), n_rows);
        assert_eq!(traffic.json(&["records", "--show-secrets", "--filter", &condition]).len(), 1);
        let embedded = format!("embedded.exists(e, e.{condition})");
        assert_eq!(traffic.json(&["list", "--filter", &embedded]).len(), n_rows);
    }
}

#[test]
fn any_plugin_config_is_masked_and_other_records_are_not() {
    let mut random = Random(58);
    let mut records = Vec::new();
    let mut expected = Vec::new();
    for _ in 0..50 {
        let name = format!("plugin.{}", random.word());
        let secret = json!(String::from_utf8_lossy(&random.bytes(12)));
        let mask = json!("*".repeat(secret.to_string().len() - 2));
        let config = |value: &Json| json!({"properties": {&name: value, "topics": "a", "b": null}});
        let document = json!({"id": 1, "properties": {&name: secret}});
        for (key, value, shown) in [
            ("connector-a", config(&secret), config(&mask)),
            ("order-1", config(&secret), config(&secret)),
            ("task-1", document.clone(), document),
        ] {
            records.extend(batch(key, &value.to_string()).bytes());
            expected.push(shown);
        }
    }
    let rows = fetched(&records).json(&["records", "--columns", "value_fields"]);
    let shown: Vec<Json> = rows.iter().map(|row| row["value_fields"].clone()).collect();
    assert_eq!(shown, expected);
}

#[test]
#[ignore = "slow"]
fn no_lost_packet_or_omitted_part_reveals_them() {
    let mut random = Random(65);
    let mut n_revealed_on_request = 0;
    let n_losses = sweep::size(24, 100);
    for _ in 0..n_losses {
        let frame = produce_request(&batch("connector-cdc", &large_config(&mut random)).bytes());
        // The shortest loss may begin before the record's key; the longest is a snap length.
        let start = 40 + [random.below(100), random.below(frame.len() - 40)][random.below(2)];
        let end = frame.len().min(start + 1 + random.below(900));
        let mut traffic = fetched(&[]);
        traffic.send(1, Direction::Request, &frame[..start]);
        traffic.lose(1, Direction::Request, (end - start) as u32);
        traffic.send(1, Direction::Request, &frame[end..]);
        traffic.exchange(1, "worker", ("ApiVersions", 0), &json!({}), &json!({}));
        let paste = format!("{} ... {}", hex(&frame[..start]), hex(&frame[end..]));
        for output in [
            traffic.run(&["show", "--filter", "true", "--wide"]),
            traffic.run(&["export", "--format", "json"]),
            traffic.run(&["records", "--raw"]),
            kafscope(&["decode", "--wide"], &paste),
        ] {
            assert!(!leaks(&output.stdout), "without {start}..{end}: {}", output.stdout);
        }
        let shown = traffic.run(&["show", "--filter", "true", "--wide", "--show-secrets"]);
        n_revealed_on_request += usize::from(leaks(&shown.stdout));
    }
    assert!(2 * n_revealed_on_request >= n_losses, "{n_revealed_on_request}");
}

#[test]
#[ignore = "slow"]
fn no_wrong_length_reveals_them() {
    let value = json!({"properties": {"a": "b".repeat(60), "connection.url": SECRET}}).to_string();
    let records = batch("connector-cdc", &value).bytes();
    let key_at = memchr::memmem::find(&records, b"connector-").unwrap();
    // The lowest bytes of the lengths of the batch, the record, the key and the value.
    for at in [11, 61, key_at - 1, key_at + "connector-cdc".len()] {
        for change in [-60, -18, -4, -2, 2, 4, 18] {
            let mut records = records.clone();
            records[at] = records[at].wrapping_add_signed(change);
            let crc = crc32c::crc32c(&records[21..]);
            records[17..21].copy_from_slice(&crc.to_be_bytes());
            let paste = hex(&produce_request(&records));
            for command in
                [&["decode", "--wide"][..], &["decode", "--json"], &["records", "--wide"]]
            {
                let output = kafscope(&[command, &["-"]].concat(), &paste).stdout;
                assert!(!leaks(&output), "{change} at {at}: {output}");
            }
            assert!(leaks(&kafscope(&["decode", "--wide", "--show-secrets"], &paste).stdout));
        }
    }
}

#[test]
fn values_that_only_contain_the_start_of_a_config_stay_visible() {
    for value in
        ["\0\0\0\0\x07{\"properties\":{\"a\":\"ZZZZ\"}}", r#"[{"properties":{"a":"ZZZZ"}}]"#]
    {
        let traffic = fetched(&batch("task-18", value).bytes());
        assert!(leaks(&traffic.run(&["records", "--raw"]).stdout), "{value}");
    }
}

#[test]
fn decoding_as_something_else_reveals_nothing() {
    let frame = produce_request(&batch("connector-cdc", &config()).bytes());
    let value_at = memchr::memmem::find(&frame, b"{\"prop").unwrap();
    for interpretation in [
        format!("RecordBatch@{value_at}"),
        format!("ApiVersionsRequest:0@{value_at}"),
        "Metadata 1 request".to_owned(),
    ] {
        let mut session = Session::on(source(&fetched(&[])), 160, 120);
        let effect = session.app.update(Msg::Paste(hex(&frame)));
        session.carry(effect);
        session.enter(":", &format!("as {interpretation}"));
        let screen = session.screen(160, 120);
        assert!(screen.contains("****") && !leaks(&screen), "{interpretation}: {screen}");
    }
}

#[test]
fn they_are_neither_compared_nor_saved_unless_shown() {
    let values = [config(), config().replace(SECRET, "ZZZZZZYYYYYY")];
    let mut traffic = Traffic::new();
    for value in values {
        produce(&mut traffic, 9, &batch("connector-cdc", &value).bytes(), 0, 0);
    }
    for flag in ["--request", "--wide", "--json", "--show-secrets"] {
        let output = kafscope(&["diff", "-", "1", "2", flag], traffic.file()).stdout;
        assert_eq!(leaks(&output), flag == "--show-secrets", "{output}");
    }
    let mut tui = Tui::open(&traffic, 120, 40);
    tui.press("<enter> w v").find("show secrets first");
    tui.press("s w v").find("save as: 1-value.bin");
}

#[test]
#[ignore = "slow"]
fn a_cut_batch_hides_a_config_with_white_space() {
    let mut random = Random(66);
    for _ in 0..12 {
        let records = batch("connector-cdc", &large_config(&mut random)).bytes();
        let traffic = fetched(&records[..records.len() - 1 - random.below(300)]);
        for format in ["--wide", "--hex"] {
            assert!(!leaks(&traffic.run(&["show", "--filter", "true", format]).stdout), "{format}");
            assert!(leaks(
                &traffic.run(&["show", "--filter", "true", format, "--show-secrets"]).stdout
            ));
        }
    }
}

#[test]
fn a_status_record_loses_its_trace_and_nothing_else() {
    let status = |trace: &str| json!({"state": "FAILED", "trace": trace, "worker_id": "w1:8083", "generation": 3});
    let with_schema = |trace: &str| json!({"schema": {"type": "struct"}, "payload": status(trace)});
    let order = json!({"state": "PAID", "trace": SECRET});
    let masked = "*".repeat(SECRET.len());
    for (key, sent, expected) in [
        ("status-task-cdc-0", status(SECRET), status(&masked)),
        ("status-connector-cdc", with_schema(SECRET), with_schema(&masked)),
        ("status-task-17", order.clone(), order),
        ("job-17", status(SECRET), status(SECRET)),
    ] {
        let traffic = fetched(&batch(key, &format!("{sent:#}")).bytes());
        assert_eq!(traffic.json(&["records"])[0]["value"], format!("{expected:#}"), "{key}");
        let shown = traffic.run(&["show", "--filter", "true", "--json"]).stdout;
        assert_eq!(shown.contains(&hex(SECRET.as_bytes())), sent == expected, "{key}");
    }
}
