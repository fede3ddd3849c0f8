//! Outcomes and marks, which come from other messages than the record's own.

use serde_json::json;

use super::{
    Batch, TIME, Traffic, batch, captured_cells, cells, fetch, hex, kafscope, partition, produce,
    produce_bodies,
};
use crate::support::capture_builder::lines;

const TRANSACTIONAL: i16 = 0x10;
const CONTROL: i16 = 0x20;

/// The bytes of `batch` as written by producer `id` in epoch 0.
fn by(id: i64, sequence: i32, attributes: i16, mut batch: Batch) -> Vec<u8> {
    batch.attributes |= attributes;
    let mut bytes = batch.bytes();
    bytes[43..51].copy_from_slice(&id.to_be_bytes());
    bytes[51..53].fill(0);
    bytes[53..57].copy_from_slice(&sequence.to_be_bytes());
    let crc = crc32c::crc32c(&bytes[21..]);
    bytes[17..21].copy_from_slice(&crc.to_be_bytes());
    bytes
}

fn in_transaction(id: i64, offset: i64) -> Vec<u8> {
    by(id, offset as i32, TRANSACTIONAL, batch(offset, &["k"]))
}

fn marker(id: i64, offset: i64, is_commit: bool) -> Vec<u8> {
    let key = [0, 0, 0, is_commit.into()];
    let batch = Batch::new(offset, TIME).record(0, Some(&key), Some(&[0; 6]), &[]);
    by(id, -1, TRANSACTIONAL | CONTROL, batch)
}

#[test]
fn a_produced_record_takes_its_outcome_from_the_response() {
    let mut traffic = Traffic::new();
    produce(&mut traffic, &batch(0, &["a", "b"]).bytes(), json!({"BaseOffset": 7}));
    let appended = json!({"BaseOffset": 9, "LogAppendTimeMs": TIME + 3});
    produce(&mut traffic, &batch(0, &["c"]).bytes(), appended);
    produce(&mut traffic, &batch(0, &["d"]).bytes(), json!({"ErrorCode": 10, "BaseOffset": -1}));
    let expected = json!([
        [7, TIME, false, "acknowledged", null],
        [8, TIME, false, "acknowledged", null],
        [9, TIME + 3, true, "acknowledged", null],
        [null, TIME, false, "failed", "MESSAGE_TOO_LARGE"],
    ]);
    let columns = "offset,timestamp,log_append_time,outcome,error";
    assert_eq!(captured_cells(&traffic, columns), expected);
    for (acks, expected) in [(0, "\tunacknowledged\n"), (1, "\tunknown\n")] {
        let (mut request, response) = produce_bodies(&batch(0, &["a"]).bytes(), json!({}));
        request["Acks"] = acks.into();
        let [sent, _] = Traffic::new().exchange_in_parts(0, 9, &request, &response, 1);
        let run = kafscope(&["records", "-", "--raw", "--columns=offset,outcome"], sent);
        assert_eq!(run.stdout, expected);
    }
}

#[test]
fn retries_are_told_from_equal_records() {
    let (ok, failed) = (json!({"BaseOffset": 0}), json!({"ErrorCode": 6}));
    let plain = batch(0, &["a"]).bytes();
    let later = Batch::new(0, TIME + 1).record(0, None, None, &[]);
    let mut traffic = Traffic::new();
    let mut expected = Vec::new();
    for (records, result, is_retry) in [
        (plain.clone(), &ok, false),
        (plain.clone(), &failed, false),
        (plain.clone(), &ok, true),
        (plain, &ok, false),
        (by(1, 0, 0, batch(0, &["a"])), &ok, false),
        (by(1, 0, 0, batch(0, &["a"])), &ok, true),
        (by(2, 0, 0, batch(0, &["a"])), &ok, false),
        (by(1, 1, 0, batch(0, &["a"])), &failed, false),
        (by(1, 1, 0, later), &ok, false),
        // A sequence number with another record, and the same record with a new timestamp.
        (by(1, 1, 0, batch(0, &["b"])), &ok, false),
        (by(1, 1, 0, Batch::new(0, TIME + 2).record(0, None, None, &[])), &ok, true),
    ] {
        produce(&mut traffic, &records, result.clone());
        expected.push([is_retry]);
    }
    assert_eq!(captured_cells(&traffic, "retry"), json!(expected));
}

#[test]
fn the_cut_last_batch_of_a_fetch_is_not_counted() {
    let whole = batch(0, &["a", "b"]).bytes();
    let next = batch(2, &["c", "d", "e"]).bytes();
    for len in [5, 30, 61, next.len() - 1] {
        let mut traffic = Traffic::new();
        fetch(&mut traffic, -1, 0, &[&whole, &next[..len]].concat(), json!({}));
        fetch(&mut traffic, -1, 2, &next[..len], json!({}));
        let file = traffic.file();
        let path = file.path().to_str().unwrap();
        let listed = lines(&kafscope(&["list", "--json", path], ""));
        assert_eq!([&listed[0]["records"], &listed[1]["records"]], [2, 0], "{len}");
        let rows = lines(&kafscope(&["stats", "--by", "partition", "--json", path], ""));
        assert_eq!(rows.last().unwrap()["records_fetched"], 2, "{rows:?}");
    }
}

#[test]
fn marks_replica_fetches_and_records_that_the_consumer_discards() {
    let records = batch(4, &["a", "b"]).bytes();
    let mut traffic = Traffic::new();
    fetch(&mut traffic, 2, 4, &records, json!({}));
    fetch(&mut traffic, -1, 5, &records, json!({}));
    let acquired = json!([{"FirstOffset": 4, "LastOffset": 4, "DeliveryCount": 3}]);
    let partition = json!({"Records": hex(&records), "AcquiredRecords": acquired});
    let response = json!({"Responses": [{"Partitions": [partition]}]});
    traffic.exchange(78, 1, &json!({}), &response, 1);
    let expected = json!([
        [["replica"], 2, null],
        [["replica"], 2, null],
        [["skipped"], null, null],
        [[], null, null],
        [[], null, 3],
        [["skipped"], null, null],
    ]);
    assert_eq!(captured_cells(&traffic, "marks,replica_id,delivery_count"), expected);
}

#[test]
fn markers_decide_which_stored_records_are_aborted() {
    let log = [
        in_transaction(1, 0),
        in_transaction(2, 1),
        marker(1, 2, false),
        marker(2, 3, true),
        in_transaction(1, 4),
        // The missing offsets may have held a commit marker.
        marker(1, 9, false),
    ];
    let (_root, dir) = partition("orders-0", &log.concat());
    let expected = json!([
        [["aborted"], null],
        [[], null],
        [["control"], "abort"],
        [["control"], "commit"],
        [[], null],
        [["control"], "abort"],
    ]);
    assert_eq!(cells(&dir, "marks,control_type", &[]), expected);
    let table = super::run(&dir, &["--filter=offset == 3"]).stdout;
    assert!(table.ends_with("control       commit\n"), "{table}");
}

#[test]
fn an_abort_marks_every_row_of_the_record() {
    let fetched = in_transaction(1, 5);
    for evidence in ["none", "commit", "EndTxn", "marker", "list"] {
        let mut traffic = Traffic::new();
        produce(&mut traffic, &in_transaction(1, 0), json!({"BaseOffset": 5}));
        fetch(&mut traffic, 2, 5, &fetched, json!({}));
        match evidence {
            "commit" | "EndTxn" => {
                let request = json!({"ProducerId": 1, "Committed": evidence == "commit"});
                traffic.exchange(26, 3, &request, &json!({}), 1);
            }
            "marker" => fetch(&mut traffic, 2, 6, &marker(1, 6, false), json!({})),
            "list" => {
                let list = json!({"AbortedTransactions": [{"ProducerId": 1, "FirstOffset": 5}]});
                let records = [fetched.clone(), marker(1, 6, false), in_transaction(1, 7)];
                fetch(&mut traffic, -1, 5, &records.concat(), list);
            }
            _ => {}
        }
        for row in captured_cells(&traffic, "offset,aborted").as_array().unwrap() {
            let is_aborted = row[0] == 5 && !matches!(evidence, "none" | "commit");
            assert_eq!(row[1], is_aborted, "{evidence}: {row}");
        }
    }
}

fn end_txn(traffic: &mut Traffic, version: i16, is_commit: bool) {
    let request = json!({"ProducerId": 1, "Committed": is_commit});
    traffic.exchange(26, version, &request, &json!({}), 1);
}

/// Produces one transactional record, which the broker appends at `offset`.
fn produce_at(traffic: &mut Traffic, offset: i64) {
    let records = in_transaction(1, offset);
    produce(traffic, &records, json!({"BaseOffset": offset}));
}

fn aborted_offsets(traffic: &Traffic) -> (String, String) {
    let file = traffic.file();
    let args = ["--filter=aborted", "--raw", "--columns=offset"];
    let run = super::run(file.path().to_str().unwrap(), &args);
    (run.stdout, run.stderr)
}

#[test]
fn an_abort_does_not_reach_back_past_a_gap() {
    let mut traffic = Traffic::new();
    produce_at(&mut traffic, 0);
    traffic.uncaptured(|traffic| end_txn(traffic, 3, true));
    produce_at(&mut traffic, 2);
    end_txn(&mut traffic, 3, false);
    let (offsets, notes) = aborted_offsets(&traffic);
    assert_eq!(offsets, "2\n");
    let doubt = "exchange 1, orders-0: a batch is not marked as aborted, but may be";
    assert!(notes.contains(doubt), "{notes}");

    // The marker removes the doubt.
    fetch(&mut traffic, -1, 1, &marker(1, 1, true), json!({}));
    let (offsets, notes) = aborted_offsets(&traffic);
    assert_eq!(offsets, "2\n");
    assert!(!notes.contains(doubt), "{notes}");
}

#[test]
fn a_gap_does_not_matter_if_each_transaction_has_its_own_epoch() {
    let mut traffic = Traffic::new();
    produce_at(&mut traffic, 0);
    traffic.uncaptured(|traffic| produce_at(traffic, 1));
    end_txn(&mut traffic, 5, false);
    assert_eq!(aborted_offsets(&traffic).0, "0\n");
}

#[test]
fn a_commit_marker_ends_a_transaction_wherever_it_is_fetched() {
    let committed = [in_transaction(1, 0), marker(1, 3, true)];
    let filler = batch(1, &["a", "b"]).bytes();
    let with_batch = [&committed[0][..], &filler, &committed[1]].concat();
    for (offset, records) in [(0, &with_batch), (3, &committed[1])] {
        for fetch_step in 0..4 {
            let mut traffic = Traffic::new();
            for step in 0..4 {
                if step == fetch_step {
                    fetch(&mut traffic, -1, offset, records, json!({}));
                }
                match step {
                    0 => produce_at(&mut traffic, 0),
                    1 => produce_at(&mut traffic, 4),
                    2 => end_txn(&mut traffic, 3, false),
                    _ => {}
                }
            }
            assert_eq!(aborted_offsets(&traffic).0, "4\n", "{offset} {fetch_step}");
        }
    }
}

#[test]
fn a_marker_that_cannot_be_read_still_ends_a_transaction() {
    let commit = marker(1, 1, true);
    let mut traffic = Traffic::new();
    let cut = [&in_transaction(1, 0), &commit[..62]].concat();
    fetch(&mut traffic, -1, 0, &cut, json!({}));
    let later = [in_transaction(1, 2), marker(1, 3, false)].concat();
    fetch(&mut traffic, -1, 2, &later, json!({}));
    assert_eq!(aborted_offsets(&traffic).0, "2\n");
}

#[test]
fn a_fetch_session_keeps_the_offsets_that_its_requests_omit() {
    let exchange = |traffic: &mut Traffic, (id, epoch), offset: Option<i64>, records: &[u8]| {
        let topic = |offset| json!({"Topic": "orders", "Partitions": [{"FetchOffset": offset}]});
        let topics = Vec::from_iter(offset.map(topic));
        let request = json!({"SessionId": id, "SessionEpoch": epoch, "Topics": topics});
        let topic = json!({"Topic": "orders", "Partitions": [{"Records": hex(records)}]});
        let response = json!({"SessionId": 7, "Responses": [topic]});
        traffic.exchange(1, 12, &request, &response, 1);
    };
    let records = batch(100, &["a", "b", "c"]).bytes();
    for (steps, expected) in [
        (&[((0, 0), Some(102))][..], [true, true, false]),
        (&[((0, 0), Some(102)), ((7, 1), None)], [true, true, false]),
        (&[((0, 0), Some(102)), ((7, 1), Some(101))], [true, false, false]),
        // The capture starts after the session.
        (&[((7, 40), Some(101))], [true, false, false]),
        // The missing request may have had another offset.
        (&[((0, 0), Some(102)), ((7, 2), None)], [false; 3]),
        (&[((8, 1), Some(102))], [false; 3]),
    ] {
        let (mut traffic, mut next_epoch) = (Traffic::new(), 0);
        for &(session, offset) in steps {
            exchange(&mut traffic, session, offset, &[]);
            next_epoch = session.1 + 1;
        }
        exchange(&mut traffic, (7, next_epoch), None, &records);
        let expected = json!(expected.map(|is_skipped| [is_skipped]));
        assert_eq!(captured_cells(&traffic, "skipped"), expected, "{steps:?}");
    }
}

#[test]
fn the_table_names_the_type_of_a_metadata_record() {
    let remove_topic = [&[1, 9, 0][..], &[7; 16], &[0]].concat();
    let batch = Batch::new(0, TIME).record(0, None, Some(&remove_topic), &[]);
    let batch = batch.record(0, None, Some(&[1, 20, 0, 0]), &[]);
    let (_root, dir) = partition("__cluster_metadata-0", &batch.bytes());
    let table = super::run(&dir, &[]).stdout;
    assert!(table.contains("RemoveTopicRecord {\"TopicId\":"), "{table}");
    assert!(table.contains("NoOpRecord {}"), "{table}");
    let types = json!([["RemoveTopicRecord"], ["NoOpRecord"]]);
    assert_eq!(cells(&dir, "value_type", &[]), types);
}
