//! Parquet export, read back with an independent reader.

use std::{fs, path::Path};

use serde_json::{Map, Value as Json, json};

use crate::support::{
    export::{HOSTILE, capture, request},
    parquet::table,
    program::kafscope,
};

const TOPICS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
const WORKLOAD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/workload.pcap.zst");

/// Default columns that the JSON output does not have.
const ADDED: [&str; 2] = ["time", "bytes"];

/// Members that the JSON output omits when they have these default values.
const OPTIONAL: [(&str, Json); 5] = [
    ("topics_cut", Json::Bool(false)),
    ("tls", Json::Null),
    ("client_host", Json::Null),
    ("server_host", Json::Null),
    ("proxied_client", Json::Null),
];

fn lines(args: &[&str], input: impl AsRef<[u8]>) -> Vec<Map<String, Json>> {
    let run = kafscope(args, input);
    let lines = run.stdout.lines();
    lines.map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The JSON line that corresponds to a row.
fn as_line(row: &Json) -> Map<String, Json> {
    let mut line = row.as_object().unwrap().clone();
    line.retain(|name, _| !ADDED.contains(&name.as_str()));
    for (name, default) in OPTIONAL {
        assert!(line.contains_key(name), "{name}");
        if line[name] == default {
            line.remove(name);
        }
    }
    for problem in line["problems"].as_array_mut().unwrap() {
        let problem = problem.as_object_mut().unwrap();
        problem.retain(|name, value| name != "buffer" || !value.is_null());
    }
    line.insert("type".to_owned(), "exchange".into());
    line
}

/// Compares every cell with the output of `list --json`; returns the row count.
fn assert_matches_json(path: &str) -> usize {
    let mut lines = lines(&["list", "--json", path], "");
    // In Parquet, only the message of a diagnosis states its faults and whether it is a guess.
    for problem in lines.iter_mut().flat_map(|line| line["problems"].as_array_mut().unwrap()) {
        problem.as_object_mut().unwrap().retain(|name, _| name != "confidence" && name != "faults");
    }
    // Only JSON marks partial figures.
    lines.iter_mut().for_each(|line| line.retain(|name, _| !name.ends_with("_partial")));
    let (_, table) = table(&[path], "");
    assert_eq!(lines.len(), table.rows.len(), "{path}");
    for (line, row) in lines.iter().zip(&table.rows) {
        assert_eq!(as_line(row), *line, "{path}");
        let sides = || [&line["request"], &line["response"]].into_iter();
        let sizes = sides().filter_map(|side| side["size"].as_u64());
        assert_eq!(row["bytes"], json!(sizes.sum::<u64>()), "{path}");
        let mut times = sides().map(|side| &side["time"]);
        assert!(times.any(|time| *time == row["time"]), "{path}");
    }
    lines.len()
}

#[test]
#[ignore = "slow"]
fn every_cell_matches_the_json_output() {
    let mut n_rows = 0;
    for dir in ["samples", "tests/data/captures"] {
        let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join(dir);
        for entry in fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            let name = path.to_str().unwrap();
            if name.contains(".pcap") {
                n_rows += assert_matches_json(name);
            }
        }
    }
    assert!(n_rows > 1_000, "{n_rows}");
}

#[test]
fn extreme_and_hostile_values_round_trip() {
    let mut other = request("日本 \"a\",b\n".as_bytes());
    // Extreme correlation ids, a client id that is not UTF-8, and a null client id.
    other[8..12].copy_from_slice(&i32::MIN.to_be_bytes());
    other[14..16].copy_from_slice(b"\xff\x00");
    let mut anonymous = request(b"");
    anonymous.splice(12..16, [0xff, 0xff]);
    anonymous[3] -= 2;
    anonymous[8..12].copy_from_slice(&i32::MAX.to_be_bytes());
    let bytes = capture(&[request(HOSTILE.as_bytes()), other, anonymous]);
    let lines = lines(&["list", "--json", "-"], &bytes);
    let (run, table) = table(&["-"], &bytes);
    assert_eq!(run.status, 0, "{}", run.stderr);
    let rows: Vec<_> = table.rows.iter().map(as_line).collect();
    assert_eq!(rows, lines);
    assert_eq!(table.rows[0]["topics"], json!([HOSTILE]));
    assert_eq!(table.rows[1]["correlation_id"], i32::MIN);
    assert_eq!(table.rows[1]["client_id"], "\u{fffd}\0");
    assert_eq!(table.rows[1]["topics"], json!(["日本 \"a\",b\n"]));
    assert_eq!(table.rows[2]["correlation_id"], i32::MAX);
    for name in ["client_id", "response", "latency_ms", "throttle_ms"] {
        assert!(table.rows[2][name].is_null(), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn selected_columns_are_typed() {
    let columns = "n,request.time,request,latency,body.Topics[].Name,body.ThrottleTimeMs,\
                   response.body.Topics[0].ErrorCode,body.ValidateOnly,body.GenerationId,\
                   body.MemberId,body.Topics,request.body.Topics[0],problems";
    let (_, selected) = table(&[TOPICS, "--columns", columns], "");
    insta::assert_snapshot!("parquet_schema", selected.schema);
    for path in [TOPICS, WORKLOAD] {
        let (_, selected) = table(&[path, "--columns", &format!("{columns},n")], "");
        let args = ["export", path, "--format", "json", "--columns", columns];
        let lines = lines(&args, "");
        assert_eq!(lines.len(), selected.rows.len());
        for (line, row) in lines.iter().zip(&selected.rows) {
            assert_eq!(row.as_object().unwrap().len(), line.len());
            for (name, cell) in row.as_object().unwrap() {
                let as_text = |json: &Json| match json {
                    Json::Null => Json::Null,
                    json => json.to_string().into(),
                };
                let is_text = name.ends_with("Topics") || name.ends_with("Topics[0]");
                let expected = match &line[name] {
                    Json::Array(list) if is_text => list.iter().map(as_text).collect(),
                    one @ Json::Object(_) if is_text => as_text(one),
                    // The field occurs in requests and responses, so the column is always a list.
                    Json::Null if cell.is_array() => json!([]),
                    one if cell.is_array() && !one.is_array() => json!([one]),
                    other => other.clone(),
                };
                assert_eq!(*cell, expected, "{name} of {}", line["n"]);
            }
        }
    }
    // `+` and `-` modify the default columns.
    let (_, changed) = table(&[TOPICS, "--columns", "+body.ThrottleTimeMs,-kind"], "");
    let row = changed.rows[0].as_object().unwrap();
    assert!(row.contains_key("problems") && !row.contains_key("kind"));
    assert_eq!(row.keys().next_back().unwrap(), "body.ThrottleTimeMs");
    let wrong = kafscope(&["export", TOPICS, "--format", "parquet", "--columns", "nn"], "");
    assert_eq!((wrong.status, wrong.stdout.as_str()), (2, ""));
    assert!(wrong.stderr.contains("unknown column nn"));
}

#[test]
fn rows_follow_filter_sort_and_limit() {
    let args = [
        "--filter",
        "api == 'CreateTopics' || api == 'DeleteTopics'",
        "--sort=-latency",
        "--limit",
        "4",
    ];
    let numbers = |rows: &[Json]| rows.iter().map(|row| row["n"].clone()).collect::<Vec<_>>();
    let (_, table) = table(&[&[TOPICS][..], &args].concat(), "");
    let lines = lines(&[&["list", "--json", "--columns", "n", TOPICS][..], &args].concat(), "");
    let expected: Vec<Json> = lines.iter().map(|line| line["n"].clone()).collect();
    assert_eq!(numbers(&table.rows), expected);
    assert_eq!(expected.len(), 4);
    assert!(!expected.is_sorted_by_key(|n| n.as_u64()));
}

#[test]
fn an_empty_file_has_the_full_schema() {
    let (full, some) = table(&[TOPICS], "");
    let (run, none) = table(&[TOPICS, "--filter", "api == 'Fetch'"], "");
    assert_eq!((full.status, run.status), (0, 1));
    assert!(run.stderr.contains("no exchanges match the filter (24 total)"));
    let (empty_run, empty_capture) = table(&["-"], capture(&[]));
    assert_eq!(empty_run.status, 1, "{}", empty_run.stderr);
    for empty in [none, empty_capture] {
        assert!(empty.rows.is_empty());
        assert_eq!(empty.schema, some.schema);
    }
}

#[test]
#[ignore = "slow"]
fn large_exports_use_several_row_groups() {
    let requests = vec![request(b"orders"); 70_000];
    let (_, table) = table(&["-", "--columns", "n,topics,client_id"], capture(&requests));
    assert_eq!(table.groups.len(), 2, "{:?}", table.groups);
    for (idx, row) in table.rows.iter().enumerate() {
        assert_eq!(*row, json!({"n": idx + 1, "topics": ["orders"], "client_id": "me"}));
    }
}

#[test]
#[cfg(target_os = "linux")]
fn write_errors_are_reported_in_one_line() {
    let run = kafscope(&["export", TOPICS, "--format", "parquet", "-o", "/dev/full"], "");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("No space left on device"), "{}", run.stderr);
    assert_eq!(run.stderr.lines().count(), 1, "{}", run.stderr);
    let run = kafscope(&["export", TOPICS, "-o", "/nowhere/a.parquet"], "");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("cannot write /nowhere/a.parquet"), "{}", run.stderr);
}
