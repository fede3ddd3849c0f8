//! What the TUI's tables save, and the names that the save prompts offer.

use std::{assert_matches, fs, io::ErrorKind, path::Path};

use kafscope::internals::{
    schema::Catalogue,
    tui::{Effect, Msg, SessionSource, Task},
};
use ratatui::crossterm::event::KeyCode;
use regex::Regex;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    program::kafscope,
    random::Random,
    sweep::property,
    timed_capture,
    tui_session::{Session, replies_to},
    tui_shop::{shop, source},
};

type Tui = Session<SessionSource<'static>>;

const CLUSTER: &str = "samples/cluster.pcap.zst";

fn open(path: &str) -> Tui {
    let session = Box::leak(Box::new(timed_capture::session(Path::new(path))));
    Session::on(SessionSource::new(session, Catalogue::current()), 80, 24)
}

/// Saves the listed rows in the format of this extension.
fn saved(tui: &mut Tui, extension: &str) -> String {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join(format!("rows.{extension}"));
    let effect = tui.enter(":", &format!("save {}", path.display()));
    assert_matches!(effect, Effect::Run(Task::Save(_)), "{}", tui.screen(80, 24));
    // The driver only pretends to save, and asks whether to overwrite.
    tui.press("n");
    replies_to(&tui.sample, effect);
    fs::read_to_string(path).unwrap()
}

fn rows(tui: &mut Tui) -> Vec<Json> {
    saved(tui, "json").lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The fields of each line.
fn csv(tui: &mut Tui) -> Vec<Vec<String>> {
    let field = Regex::new(r#",(?:"((?:[^"]|"")*)"|([^,]*))"#).unwrap();
    let fields = |line: &str| {
        let line = format!(",{line}");
        let texts = field.captures_iter(&line).map(|it| it.extract::<1>().1[0]);
        texts.map(|text| text.replace("\"\"", "\"")).collect()
    };
    saved(tui, "csv").lines().map(fields).collect()
}

#[test]
#[ignore = "slow"]
fn rows_have_the_members_that_the_command_prints() {
    let stats = |by| vec!["stats", CLUSTER, "--all", "--by", by];
    for (keys, command, omitted) in [
        ("4", stats("api"), ""),
        ("4 <tab>", stats("client"), "activity"),
        ("4 <tab> <tab> <tab>", stats("server"), ""),
        ("4 <tab> <tab> <tab> <tab>", stats("host"), ""),
        ("4 <tab> <tab> <tab> <tab> <tab>", stats("error"), ""),
        ("5", vec!["stats", CLUSTER, "--groups"], "epochs"),
        ("7", stats("endings"), ""),
        ("8", vec!["apis"], ""),
    ] {
        let mut tui = open(CLUSTER);
        tui.press(keys);
        let saved = rows(&mut tui);
        let mut printed = lines(&kafscope(&[&command[..], &["--json"]].concat(), ""));
        printed.retain(|line| line["type"] == saved[0]["type"] && line["by"] == saved[0]["by"]);
        assert_eq!(printed.len(), saved.len(), "{command:?}");
        for line in printed {
            let members = line.as_object().unwrap().iter().filter(|(name, _)| *name != omitted);
            let is_same = |row: &Json| members.clone().all(|(name, value)| row[name] == *value);
            assert!(saved.iter().any(is_same), "{command:?}: {line}\n{}", saved[0]);
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_table_saves_values_in_both_formats() {
    let screen_text = Regex::new(r"^[≥~>]?[\d.]+ (µs|ms|s|kB|MB|addresses)$|^[≥~]\d|…").unwrap();
    let topic = "4 <tab> <tab> <enter>";
    let fenced = "tests/data/incidents/java-4.4.0-producer-fenced-three-nodes.pcap.zst";
    for (path, keys, line_type, number) in [
        (fenced, "3", "finding", "count"),
        (fenced, "3 <enter>", "evidence", "connection"),
        (CLUSTER, "4 <tab> <tab>", "stats", "record_bytes"),
        (CLUSTER, "4 <tab> <tab> <tab>", "stats", "local_max_ms"),
        (CLUSTER, "4 <tab> <tab> <tab> <tab> <tab> <tab>", "stats", "width_ms"),
        (CLUSTER, topic, "stats", "record_bytes"),
        (CLUSTER, &format!("{topic} <tab>"), "offsets", "partition"),
        (CLUSTER, &format!("{topic} <tab> <tab>"), "topic-client", "bytes"),
        (CLUSTER, &format!("{topic} <tab> <tab> <tab>"), "codec", "bytes"),
        (CLUSTER, "5", "group", "member_count"),
        (CLUSTER, "5 <enter>", "rebalance", "epoch"),
        (CLUSTER, "5 <enter> <tab>", "group-event", "n"),
        (fenced, "6", "transaction", "producer_id"),
        (fenced, "6 <enter>", "transaction-event", "n"),
        (CLUSTER, "7", "ending", "sent_bytes"),
        (CLUSTER, "8 <tab>", "error", "code"),
        (CLUSTER, "K", "tcp-segment", "seq"),
    ] {
        let mut tui = open(path);
        tui.press(keys);
        let (rows, csv) = (rows(&mut tui), csv(&mut tui));
        let is_expected = |row: &Json| row["type"] == line_type && row[number].is_number();
        assert!(rows.iter().any(is_expected), "{keys}: {}", rows[0]);
        assert_eq!(csv.len(), rows.len() + 1, "{keys}");
        for (row, fields) in rows.iter().zip(&csv[1..]) {
            assert!(row["type"].is_string(), "{keys}: {row}");
            assert_eq!(fields.len(), csv[0].len(), "{keys}");
            for (column, field) in csv[0].iter().zip(fields) {
                assert!(!screen_text.is_match(field), "{keys}: {column} is {field}");
                match column.split('.').fold(row, |value, name| &value[name]) {
                    Json::Null => assert_eq!(field, "", "{keys}: {column}"),
                    Json::Number(value) => {
                        let difference = field.parse::<f64>().unwrap() - value.as_f64().unwrap();
                        assert!(difference.abs() < 1e-6, "{keys}: {column}");
                    }
                    value => assert!(!value.is_object(), "{keys}: {column}"),
                }
            }
        }
    }
}

/// Metadata exchanges from one host, one more for each client id than for the one before it.
fn clients(ids: &[String]) -> Tui {
    let mut traffic = Traffic::new();
    for (n_earlier, id) in ids.iter().enumerate() {
        for _ in 0..=n_earlier {
            traffic.exchange(n_earlier as u8 + 1, id, ("Metadata", 12), &json!({}), &json!({}));
        }
    }
    Session::on(source(&traffic), 80, 24)
}

fn names_and_lists_stay_whole_and_rows_keep_their_order(n_rounds: usize) {
    let mut random = Random(7);
    for _ in 0..n_rounds {
        let mut ids = ["17", "-3", "1.05 MB", "=1+1", "a,\"b\""].map(str::to_owned).to_vec();
        ids.extend((0..6).map(|_| format!("{}.{}", "payments".repeat(9), random.word())));
        let n_rotated = random.below(ids.len());
        ids.rotate_left(n_rotated);
        let mut tui = clients(&ids);
        let column =
            |tui: &mut Tui| Json::from_iter(rows(tui).iter().map(|it| it["client_id"].clone()));
        tui.press("4 <tab>");
        assert_eq!(column(&mut tui), json!(Vec::from_iter(ids.iter().rev())));
        tui.enter(":", "sort exchanges");
        assert_eq!(column(&mut tui), json!(ids));

        let csv = csv(&mut tui);
        let idx = csv[0].iter().position(|name| name == "client_id").unwrap();
        for (id, fields) in ids.iter().zip(&csv[1..]) {
            let escape = if id.starts_with(['=', '-']) { "'" } else { "" };
            assert_eq!(fields[idx], format!("{escape}{id}"));
        }

        tui.press("<tab> <tab> <tab>");
        let hosts = rows(&mut tui);
        let listed = hosts.iter().flat_map(|host| host["client_ids"].as_array().unwrap());
        let mut listed = Vec::from_iter(listed.map(|id| id.as_str().unwrap()));
        listed.sort_unstable();
        ids.sort();
        assert_eq!(listed, ids);
    }
}

property!(names_and_lists_stay_whole_and_rows_keep_their_order, quick: 1, slow: 3);

#[test]
fn a_difference_has_its_whole_values() {
    let ids = ["a", "b"].map(|end| "payments".repeat(30) + end);
    let mut tui = clients(&ids);
    tui.press("X j X");
    let rows = rows(&mut tui);
    let row = rows.iter().find(|row| row["path"].to_string().contains("client_id")).unwrap();
    for (side, id) in ["from", "to"].into_iter().zip(ids) {
        assert!(row[side]["value"].as_str().unwrap().contains(&id), "{row}");
    }
}

#[test]
fn saved_differences_have_secrets_only_while_they_are_shown() {
    let mut traffic = Traffic::new();
    for (connection, password) in [(1, "s3cret-one"), (2, "s3cret-two")] {
        let configs = json!([{"Name": "ssl.key.password", "Value": password}]);
        let request = json!({"Resources": [{"ResourceType": 4, "Configs": configs}]});
        traffic.exchange(connection, "admin", ("AlterConfigs", 2), &request, &json!({}));
    }
    let mut tui = Session::on(source(&traffic), 80, 24);
    tui.press("s X j X");
    assert!(saved(&mut tui, "json").contains("s3cret-two"));
    tui.press("s");
    let hidden = saved(&mut tui, "json") + &tui.screen(80, 24);
    assert!(!hidden.contains("s3cret"), "{hidden}");
}

#[test]
fn a_typed_name_replaces_the_offered_one() {
    for (keys, extension) in
        [("4 w c", "csv"), ("7 w n", "json"), ("<enter> w m", "txt"), ("2 <enter> w v", "bin")]
    {
        let name_after = |typed: &str| {
            let mut tui = Session::on(source(&shop()), 80, 24);
            tui.press(keys);
            match tui.press(&format!("{typed} <enter>")) {
                Effect::Run(Task::Save(request)) => request.name,
                _ => panic!("{keys} {typed}\n{}", tui.screen(80, 24)),
            }
        };
        let (offered, name) = (name_after(""), format!("a.{extension}"));
        assert!(offered.ends_with(extension) && offered != name, "{offered}");
        assert_eq!(name_after(&Vec::from_iter(name.chars().map(String::from)).join(" ")), name);
        let edit = "<left> ".repeat(extension.len() + 1) + "2";
        assert_eq!(name_after(&edit), offered.replace('.', "2."));
    }
}

#[test]
fn typing_continues_a_name_that_could_not_be_saved() {
    let mut tui = Session::on(source(&shop()), 80, 24);
    tui.press("4 w c a . c s v");
    tui.app.update(Msg::Key(KeyCode::Enter.into()));
    tui.send(Msg::Saved { name: "a.csv".to_owned(), result: Err(ErrorKind::NotFound.into()) });
    let effect = tui.press(". c s v <enter>");
    assert_matches!(effect, Effect::Run(Task::Save(request)) if request.name == "a.csv.csv");
}

#[test]
fn a_whole_body_is_saved_by_its_name() {
    let mut traffic = Traffic::new();
    for api in [("Metadata", 12), ("Heartbeat", 4)] {
        traffic.exchange(1, "app", api, &json!({}), &json!({}));
    }
    let mut tui = Session::on(source(&traffic), 80, 24);
    tui.press("X j X");
    let rows = rows(&mut tui);
    let body = rows.iter().find(|row| row["path"] == "MetadataRequest").unwrap();
    assert!(body["to"].is_null() && body.get("fields").is_none(), "{body}");
}

#[test]
#[ignore = "slow"]
fn inferred_names_are_saved_and_marked() {
    let mut tui = open("samples/production.pcap.zst");
    let name = "prod.eu-west-1.payments.captures.v2";
    for keys in ["5", "6"] {
        tui.press(keys);
        let rows = rows(&mut tui);
        let partitions = rows.iter().filter_map(|row| row["partitions"].as_array()).flatten();
        let named = Vec::from_iter(partitions.filter(|it| it["topic"] == name));
        assert!(named.iter().any(|it| it["topic_inferred"] == true), "{keys}");
        assert!(named.iter().all(|it| it["partition"].is_number()), "{keys}");
        for row in rows.iter().filter(|row| row["type"] == "group") {
            let members = row["members"].as_array().unwrap();
            let owners = row["partitions"].as_array().unwrap().iter().map(|it| &it["member_id"]);
            for id in owners.filter(|id| !id.is_null()) {
                assert!(members.iter().any(|member| member["member_id"] == *id), "{id}");
            }
        }
    }
}
