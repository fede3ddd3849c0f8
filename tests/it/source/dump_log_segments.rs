//! Compares every batch and record of real segments with the output of Kafka's DumpLogSegments.

use std::{
    collections::HashMap,
    env, fs,
    path::{Path, PathBuf},
};

use base64::{
    Engine,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use serde_json::Value as Json;

use crate::support::{program::kafscope, vectors::unhex};

/// `TransactionState` by id.
const TRANSACTION_STATES: [&str; 8] = [
    "Empty",
    "Ongoing",
    "PrepareCommit",
    "PrepareAbort",
    "CompleteCommit",
    "CompleteAbort",
    "Dead",
    "PrepareEpochFence",
];

#[test]
fn batches_and_records_agree_with_the_dumps() {
    let root = env::var_os("DUMPED_LOG_DIR").unwrap_or("tests/data/segments".into());
    let (mut n_files, mut n_batches, mut n_records) = (0, 0, 0);
    for entry in walkdir::WalkDir::new(root) {
        let dump = entry.unwrap().into_path();
        let name = dump.to_str().unwrap();
        if name.contains(".log.dump") || name.contains(".checkpoint.dump") {
            let (batches, records) = compare_file(&name.replace(".dump", ""), &read(&dump));
            (n_files, n_batches, n_records) =
                (n_files + 1, n_batches + batches, n_records + records);
        }
    }
    println!("{n_files} files, {n_batches} batches, {n_records} records");
    assert!(n_files >= 5 && n_records >= 500, "{n_files}, {n_records}");
}

fn read(path: &Path) -> String {
    let mut bytes = fs::read(path).unwrap();
    if path.extension().is_some_and(|extension| extension == "zst") {
        bytes = zstd::decode_all(bytes.as_slice()).unwrap();
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

fn json_lines(args: &[&str]) -> Vec<Json> {
    let run = kafscope(args, "");
    assert_eq!(run.status, 0, "{}", run.stderr);
    let lines = run.stdout.lines();
    lines.map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// Returns the numbers of batches and records.
fn compare_file(path: &str, dump: &str) -> (usize, usize) {
    let dumped: Vec<&str> = dump.split("\nbaseOffset: ").skip(1).collect();
    let rows = json_lines(&["list", "--json", path]);
    assert_eq!(rows.len(), dumped.len(), "{path}");
    let all = format!("1-{}", rows.len());
    let shown = json_lines(&["show", "--json", "--show-secrets", path, &all]);
    let dir = PathBuf::from(path).parent().unwrap().file_name().unwrap().to_owned();
    let is_internal = dir.to_str().unwrap().starts_with("__");
    let mut n_records = 0;
    for ((dumped, row), shown) in dumped.iter().zip(&rows).zip(&shown) {
        let mut lines = dumped.trim_end_matches('\n').split("\n| ");
        let header = format!("baseOffset: {}", lines.next().unwrap());
        compare_header(&members(&header), row, &shown["value"][0]);
        assert_eq!(shown["problems"], serde_json::json!([]), "{path}: {header}");
        let records = shown["value"][0]["records"].as_array().unwrap();
        assert_eq!(records.len(), lines.clone().count(), "{path}: {header}");
        for (idx, (line, record)) in lines.zip(records).enumerate() {
            let content = compare_record(line, record);
            let place = format!("records[0].records[{idx}]");
            let is_same = match record.get("control") {
                Some(_) => is_same_control(content, &place, shown),
                None if is_internal => is_same_structure(content, &place, record, shown),
                None => content == plain_content(record),
            };
            assert!(is_same, "{path}\n{line}\n{record}\n{}", shown["embedded"]);
        }
        n_records += records.len();
    }
    (rows.len(), n_records)
}

/// Parses `name: value name: value`.
fn members(text: &str) -> HashMap<&str, &str> {
    let words: Vec<&str> = text.split(' ').collect();
    let pairs = words.as_chunks::<2>().0.iter();
    pairs.map(|pair| (pair[0].trim_end_matches(':'), pair[1])).collect()
}

fn compare_header(dumped: &HashMap<&str, &str>, row: &Json, batch: &Json) {
    for (theirs, ours) in [
        ("baseOffset", &row["base_offset"]),
        ("lastOffset", &row["last_offset"]),
        ("count", &row["records"]),
        ("baseSequence", &row["base_sequence"]),
        ("producerId", &row["producer_id"]),
        ("producerEpoch", &row["producer_epoch"]),
        ("partitionLeaderEpoch", &row["partition_leader_epoch"]),
        ("isTransactional", &row["transactional"]),
        ("isControl", &row["control"]),
        ("position", &row["position"]),
        ("size", &row["size"]),
        ("magic", &row["magic"]),
        ("crc", &batch["crc"]),
    ] {
        assert_eq!(dumped[theirs], ours.to_string(), "{theirs} of {row}");
    }
    assert_eq!(timestamp(dumped), row["max_timestamp"].to_string());
    assert_eq!(dumped["compresscodec"], row["codec"].as_str().unwrap_or("none"));
}

fn timestamp<'d>(dumped: &HashMap<&str, &'d str>) -> &'d str {
    dumped.get("CreateTime").or(dumped.get("LogAppendTime")).unwrap()
}

/// Compares everything but the key and the value, whose text is returned.
fn compare_record<'l>(line: &'l str, record: &Json) -> &'l str {
    let (head, rest) = line.split_once(" headerKeys: [").unwrap();
    let (header_keys, content) = rest.split_once(']').unwrap();
    let dumped = members(head);
    assert_eq!(dumped["offset"], record["offset"].to_string());
    assert_eq!(timestamp(&dumped), record["timestamp"].to_string());
    for (theirs, ours) in [("keySize", "key"), ("valueSize", "value")] {
        let size = record[ours].as_str().map_or(-1, |hex| hex.len() as i64 / 2);
        assert_eq!(dumped[theirs], size.to_string(), "{line}");
    }
    let headers = record["headers"].as_array().unwrap().iter();
    let keys: Vec<&str> = headers.map(|it| it["key"].as_str().unwrap()).collect();
    assert_eq!(header_keys, keys.join(","), "{line}");
    content
}

fn plain_content(record: &Json) -> String {
    let part = |label: &str, member: &str| {
        let bytes = unhex(record[member].as_str()?);
        Some(format!(" {label}: {}", String::from_utf8_lossy(&bytes)))
    };
    let parts = [part("key", "key"), part("payload", "value")];
    parts.into_iter().flatten().collect()
}

/// The structure that was decoded from the bytes field at `path`.
fn embedded<'j>(shown: &'j Json, path: &str) -> Option<&'j Json> {
    let mut all = shown["embedded"].as_array()?.iter();
    all.find(|found| found["path"] == path)
}

fn is_same_control(content: &str, place: &str, shown: &Json) -> bool {
    let path = format!("{place}.value");
    let value = &embedded(shown, &path).unwrap()["value"];
    if let Some(start) = content.find('{') {
        let dumped = serde_json::from_str(&content[start..]).unwrap();
        return is_same(&dumped, value, &path, shown);
    }
    let key = &embedded(shown, &format!("{place}.key")).unwrap()["value"];
    let marker = ["ABORT", "COMMIT"][key["type"].as_u64().unwrap() as usize];
    let epoch = &value["CoordinatorEpoch"];
    content == format!(" endTxnMarker: {marker} coordinatorEpoch: {epoch}")
}

fn is_same_structure(content: &str, place: &str, record: &Json, shown: &Json) -> bool {
    let (key, value) = content.split_once(" payload: ").unwrap();
    let is_same_part = |part: &str, text: &str| {
        let (path, dumped) =
            (format!("{place}.{part}"), serde_json::from_str::<Json>(text).unwrap());
        let name = |text: &Json| text.as_str().unwrap().replace('_', "").to_lowercase();
        embedded(shown, &path).is_some_and(|found| {
            let version = dumped["version"].to_string().replace('"', "");
            let is_metadata = part == "value" && dumped.get("type").is_some();
            (part == "key" || found["version"].as_i64() == version.parse().ok())
                && (!is_metadata || name(&dumped["type"]) == name(&found["as"]))
                && is_same(&dumped["data"], &found["value"], &path, shown)
        })
    };
    let is_same_value = match value {
        "<DELETE>" => record["value"].is_null(),
        value => is_same_part("value", value),
    };
    let key = key.strip_prefix(" key: ");
    is_same_value && key.is_none_or(|key| is_same_part("key", key))
}

/// Whether `ours`, the value at `path`, has everything in `theirs`. The tool omits some fields
/// that have their default value.
fn is_same(theirs: &Json, ours: &Json, path: &str, shown: &Json) -> bool {
    match (theirs, ours) {
        (Json::Object(theirs), Json::Object(ours)) => theirs.iter().all(|(name, theirs)| {
            let mut ours = ours.iter();
            ours.any(|(key, ours)| {
                key.eq_ignore_ascii_case(name)
                    && is_same(theirs, ours, &format!("{path}.{key}"), shown)
            })
        }),
        (Json::Array(theirs), Json::Array(ours)) => {
            let mut pairs = theirs.iter().zip(ours).enumerate();
            theirs.len() == ours.len()
                && pairs.all(|(idx, (a, b))| is_same(a, b, &format!("{path}[{idx}]"), shown))
        }
        // A subscription or an assignment.
        (Json::Object(_), Json::String(_)) => {
            embedded(shown, path).is_some_and(|found| is_same(theirs, &found["value"], path, shown))
        }
        (Json::String(state), Json::Number(id)) => {
            TRANSACTION_STATES.get(id.as_u64().unwrap() as usize) == Some(&state.as_str())
        }
        // Bytes or a UUID.
        (Json::String(theirs), Json::String(ours)) if theirs != ours => {
            let bytes = STANDARD.decode(theirs).or(URL_SAFE_NO_PAD.decode(theirs));
            bytes.is_ok_and(|bytes| bytes == unhex(&ours.replace('-', "")))
        }
        _ => theirs == ours,
    }
}
