//! Outcomes and marks, which come from other messages than the record's own.

use serde_json::json;

use super::{
    Batch, TIME, Traffic, batch, captured_cells, cells, fetch, hex, kafscope, partition, produce,
    produce_bodies,
};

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
    produce(
        &mut traffic,
        &batch(0, &["a", "b"]).bytes(),
        json!({"BaseOffset": 7}),
    );
    let appended = json!({"BaseOffset": 9, "LogAppendTimeMs": TIME + 3});
    produce(&mut traffic, &batch(0, &["c"]).bytes(), appended);
    produce(
        &mut traffic,
        &batch(0, &["d"]).bytes(),
        json!({"ErrorCode": 10, "BaseOffset": -1}),
    );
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
    ] {
        produce(&mut traffic, &records, result.clone());
        expected.push([is_retry]);
    }
    assert_eq!(captured_cells(&traffic, "retry"), json!(expected));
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
    assert_eq!(
        captured_cells(&traffic, "marks,replica_id,delivery_count"),
        expected
    );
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
        produce(
            &mut traffic,
            &in_transaction(1, 0),
            json!({"BaseOffset": 5}),
        );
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
        for row in captured_cells(&traffic, "offset,aborted")
            .as_array()
            .unwrap()
        {
            let is_aborted = row[0] == 5 && !matches!(evidence, "none" | "commit");
            assert_eq!(row[1], is_aborted, "{evidence}: {row}");
        }
    }
}
