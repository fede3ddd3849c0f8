//! The keys that work alike in every tab, and decoded keys and values in the records tab.

use std::fs;

use kafscope::internals::tui::{Effect, SessionSource};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    program::kafscope,
    pty::Terminal,
    tui_session::Session,
    tui_shop::{fetch, hex, shop, source},
};

type Tui = Session<SessionSource<'static>>;

const OFFSETS: &str = "tests/data/segments/__consumer_offsets-0";

/// The records tab at 80x24, with one fetched record for each key and value.
fn records<K: AsRef<[u8]>, V: AsRef<[u8]>>(all: impl IntoIterator<Item = (K, V)>) -> Tui {
    let batch = all.into_iter().fold(Batch::new(0, 0), |batch, (key, value)| {
        batch.record(0, Some(key.as_ref()), Some(value.as_ref()), &[])
    });
    let mut traffic = Traffic::new();
    fetch(&mut traffic, 1, "app", &batch.bytes());
    let mut tui = Session::on(source(&traffic), 80, 24);
    tui.press("2");
    tui
}

#[track_caller]
fn assert_shows(tui: &Tui, text: &str) {
    let screen = tui.screen(80, 24);
    assert!(screen.contains(text), "{text}\n{screen}");
}

/// Starts the TUI in its empty home directory. `$REPO` is the repository.
fn in_home(arguments: &str) -> Terminal {
    Terminal::shell(&format!("REPO=$PWD; cd; kafscope {arguments}"), 80, 24)
}

/// Presses `keys`, and returns the content of the file that they save.
fn saved(terminal: &mut Terminal, keys: &str, name: &str) -> String {
    terminal.send(keys);
    terminal.wait_for(&format!("bytes to {name}"));
    fs::read_to_string(terminal.home().join(name)).unwrap()
}

#[test]
#[ignore = "slow"]
fn a_committed_offset_is_searched_read_and_saved_as_the_command_decodes_it() {
    let mut terminal = in_home(&format!("$REPO/{OFFSETS}"));
    terminal.wait_for("batch 1 of");
    terminal.send("2/commitTimestamp\rv");
    terminal.wait_for("record: Esc closes");
    for member in ["\"group\": \"", "\"partition\": ", "\"commitTimestamp\": "] {
        terminal.wait_for(member);
    }
    terminal.send("q");
    terminal.wait_for("key: {\"group\":");
    let path = fs::canonicalize(OFFSETS).unwrap();
    let printed = |format| kafscope(&["records", path.to_str().unwrap(), format], "").stdout;
    assert_eq!(saved(&mut terminal, "wc\r", "records.csv"), printed("--csv"));
    assert_eq!(saved(&mut terminal, ":save a.json\r", "a.json"), printed("--json"));
    terminal.send("1");
    let batches = saved(&mut terminal, "wc\r", "batches.csv");
    assert!(batches.starts_with("type,n,file,position,size,"), "{batches}");
    let listed = kafscope(&["list", path.to_str().unwrap(), "--json"], "").stdout;
    assert_eq!(saved(&mut terminal, "wn\r", "batches.json"), listed);
}

#[test]
fn schemas_decode_values() {
    let directory = tempfile::tempdir().unwrap();
    let (schema, log) = (directory.path().join("a.avsc"), directory.path().join("0.log"));
    let text = r#"{"type":"record","name":"A","fields":[{"name":"count","type":"int"}]}"#;
    fs::write(&schema, text).unwrap();
    fs::write(&log, Batch::new(0, 0).record(0, None, Some(b"\x0e"), &[]).bytes()).unwrap();
    let arguments = [log.to_str().unwrap(), "--value-schema", schema.to_str().unwrap()];
    let mut terminal = Terminal::start(&arguments, 80, 24);
    terminal.wait_for("batch 1 of");
    terminal.send("2");
    terminal.wait_for("value: {\"count\":7}");
}

/// Selects the first field whose path contains `path`, and copies its value.
fn copy_field(tui: &mut Tui, path: &str) -> String {
    tui.enter(":", &format!("path {path}"));
    match tui.press("y v") {
        Effect::Copy(text) => text,
        _ => panic!("{path}\n{}", tui.screen(80, 24)),
    }
}

#[test]
fn a_field_of_the_tree_is_viewed_and_copied_as_its_value() {
    let value = r#"{"price":1.50,"parts":[{"id":123456789012345678901,"size":"XL"}]}"#;
    let mut tui = records([(&b"order-1"[..], value), (b"\x01\x14", r#"{"d":{"a":1},"d":{}}"#)]);
    tui.press("<enter>");
    for (path, expected) in [
        ("[0].key", "order-1"),
        ("[1].key", "0114"),
        ("[1].value.d", r#"{"a":1}"#),
        ("value.price", "1.5"),
        ("parts[0].size", "XL"),
        ("[0].headers", "[]"),
        ("[0].value", value),
    ] {
        assert_eq!(copy_field(&mut tui, path), expected, "{path}");
    }
    tui.press("v");
    assert_shows(&tui, r#"│  "price": 1.50,"#);
    tui.press("q");
    assert!(copy_field(&mut tui, "value.parts").contains("123456789012345678901"));

    let mut json = |path| serde_json::from_str::<Json>(&copy_field(&mut tui, path)).unwrap();
    assert_eq!(json("parts[0]")["size"], "XL");
    let topics = json("Responses");
    let batch = &topics[0]["Partitions"][0]["Records"][0];
    assert_eq!(batch["records"][1]["key"], "0114");
    assert_eq!(json("Records[0]"), *batch);
    assert_eq!(json("Responses[0].Partitions[0].Records[0].records")[1]["key"], "\u{1}\u{14}");
}

#[test]
#[ignore = "slow"]
fn a_record_of_the_tree_is_copied_as_the_records_command_prints_it() {
    let directory = tempfile::tempdir().unwrap();
    let log = directory.path().join("0.log");
    let avro = r#"{"type":"record","name":"A","fields":[{"name":"count","type":"int"}]}"#;
    let protobuf = r#"syntax = "proto3"; message A { int32 count = 1; }"#;
    for (name, text, value) in
        [("a.avsc", avro, &b"\x90\x03"[..]), ("a.proto", protobuf, b"\x08\xc8\x01")]
    {
        let schema = directory.path().join(name);
        fs::write(&schema, text).unwrap();
        let headers = [("source", Some(&b"web"[..])), ("trace", Some(b"\xff")), ("none", None)];
        fs::write(&log, Batch::new(0, 0).record(0, Some(b"k"), Some(value), &headers).bytes())
            .unwrap();
        let arguments = [log.to_str().unwrap(), "--value-schema", schema.to_str().unwrap()];
        let copy = |path| {
            let mut terminal = Terminal::start(&arguments, 80, 24);
            terminal.wait_for("base_offset");
            terminal.send(&format!(":path {path}\r"));
            terminal.wait_for(&format!("{path}  ["));
            terminal.send("yv");
            serde_json::from_str::<Json>(&terminal.copied()).unwrap()
        };
        assert_eq!(copy("value.count"), 200);
        assert_eq!(copy("[0].value"), json!({"count": 200}));

        let printed = kafscope(&[&["records", "--json"], &arguments[..]].concat(), "").stdout;
        let (printed, copied) =
            (serde_json::from_str::<Json>(&printed).unwrap(), copy(".records[0]"));
        for member in ["offset", "key", "value", "headers", "value_fields"] {
            assert_eq!(copied.get(member), Some(&printed[member]), "{name}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn deeply_nested_siblings_line_up_at_every_width() {
    let value = format!(r#"{}{{"z":1,"zebra_crossing":2}}{}"#, r#"{"n":"#.repeat(8), "}".repeat(8));
    let mut traffic = Traffic::new();
    fetch(
        &mut traffic,
        1,
        "app",
        &Batch::new(0, 0).record(0, None, Some(value.as_bytes()), &[]).bytes(),
    );
    for width in (60..=160).step_by(5) {
        let mut tui = Session::on(source(&traffic), width, 70);
        tui.press("2");
        tui.press("<enter>");
        tui.enter(":", "path zebra");
        let screen = tui.screen(width, 70).replace('⟦', "");
        let column = |name: &str| {
            let before =
                screen.lines().rev().find_map(|line| line.split_once(&format!("+-- {name}")));
            before.expect(&screen).0.chars().count()
        };
        assert_eq!(column("z "), column("zebra"), "{screen}");
        assert!(column("n ") < column("z "), "{screen}");
    }
}

#[test]
fn values_are_viewed_and_copied_in_full() {
    let long = format!(r#"{{"a":[1.50,{{}}],"b":"\"{{\\","c":"{}end"}}"#, "x".repeat(600));
    let mut tui = records([(&b"\x01\x14"[..], long.as_bytes())]);
    assert_shows(&tui, "key: 0x0114");
    tui.press("v");
    for line in ["   1.50,", "   {}", r#" "b": "\"{\\","#, "end\""] {
        assert_shows(&tui, line);
    }
    assert_eq!(tui.press("q y v"), Effect::Copy(long.clone()));
    assert_eq!(tui.press("y K"), Effect::Copy("0x0114".to_owned()));
    let Effect::Copy(line) = tui.press("y <enter>") else {
        panic!("{}", tui.screen(80, 24));
    };
    assert_eq!(serde_json::from_str::<Json>(&line).unwrap()["value"], long);
}

#[test]
fn search_visits_exact_keys_first_and_centres_them() {
    let key = |n| format!("k-{}", if n % 50 == 40 { 2 } else { n + 200 });
    let mut tui = records((0..100).map(|n| (key(n), "")));
    tui.enter("/", "k-2");
    assert_shows(&tui, "record 41 of 100");
    assert_shows(&tui, "match 1 of 100 (2 with exactly this key)");
    let screen = tui.screen(80, 24);
    let row = screen.lines().position(|it| it.contains('⟦') && it.contains("k-2 "));
    assert!((10..14).contains(&row.unwrap()), "{screen}");
    for (key, record) in [(".", 91), (".", 1), (",", 91), (", ,", 100)] {
        tui.press(key);
        assert_shows(&tui, &format!("record {record} of 100"));
    }
    for (word, count) in [("k-2", 2), ("orders", 100)] {
        tui.enter("f", word);
        assert_shows(&tui, &format!("record 1 of {count},"));
    }
}

#[test]
fn every_tab_views_and_copies_its_row() {
    let mut tui = Session::on(source(&shop()), 80, 24);
    for tab in ["1", "2", "3", "4", "7", "8"] {
        tui.press(&format!("{tab} v"));
        assert_shows(&tui, ": Esc closes");
        let Effect::Copy(line) = tui.press("q y <enter>") else {
            panic!("{}", tui.screen(80, 24));
        };
        let row: Json = serde_json::from_str(&line).unwrap();
        assert!(row.as_object().unwrap().len() > 3, "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn the_reference_is_filtered_by_text_and_saved() {
    let mut terminal = in_home("$REPO/samples/topics.pcap");
    terminal.wait_for("of 24");
    terminal.send("8");
    terminal.wait_for("Produce  ");
    terminal.send("fdeletetopics\r");
    terminal.wait_for("containing deletetopics, row 1 of 1");
    let row: Json = serde_json::from_str(&saved(&mut terminal, "wn\r", "reference.json")).unwrap();
    assert_eq!((&row["api_key"], &row["api"]), (&20.into(), &"DeleteTopics".into()));
    terminal.send("F:error 3\r");
    terminal.wait_for("UNKNOWN_TOPIC_OR_PARTITION");
    let text = saved(&mut terminal, "wt\r", "reference.txt");
    assert!(text.contains("UNKNOWN_TOPIC_OR_PARTITION") && !text.contains('\x1b'));
    terminal.send("1");
    let printed = kafscope(&["list", "samples/topics.pcap", "--json"], "").stdout;
    assert_eq!(saved(&mut terminal, "wn\r", "exchanges.json"), printed);
    let csv = saved(&mut terminal, "wc\r", "exchanges.csv");
    assert_eq!(csv.lines().count(), 25);
}

#[test]
fn routine_traffic_is_hidden_in_records_and_tables() {
    let mut traffic = shop();
    let batch = Batch::new(0, 0).record(0, None, Some(b"v"), &[]).bytes();
    for (connection, replica, topic) in [(4, 1, "orders"), (5, -1, "__cluster_metadata")] {
        let topics = json!([{"Topic": topic, "Partitions": [{"Partition": 0}]}]);
        let request = json!({"ReplicaId": replica, "Topics": topics});
        let partitions = json!([{"PartitionIndex": 0, "Records": hex(&batch)}]);
        let response = json!({"Responses": [{"Topic": topic, "Partitions": partitions}]});
        traffic.exchange(connection, "follower", ("Fetch", 12), &request, &response);
    }
    let mut tui = Session::on(source(&traffic), 80, 24);
    tui.press("2 j");
    assert_shows(&tui, "record 2 of 15, routine hidden");
    tui.press("H");
    assert_shows(&tui, "record 2 of 17");
    tui.press("H");
    assert_shows(&tui, "record 2 of 15, routine hidden");
    tui.press("7");
    assert_shows(&tui, "filter !routine, row 1 of 4");
    tui.press("H");
    assert_shows(&tui, "row 1 of 5");
}

#[test]
fn general_keys_work_on_the_list_of_batches() {
    let mut terminal = Terminal::start(&[OFFSETS], 80, 24);
    terminal.wait_for("batch 1 of");
    for (keys, expected) in
        [("V", "nothing has been pasted"), ("R", "record 1 of"), ("RA", "Produce")]
    {
        terminal.send(keys);
        terminal.wait_for(expected);
    }
}
