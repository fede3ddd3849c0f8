//! Commands that spread large batches over threads give their results in input order.

use std::fs;

use kafscope::internals::records::Codec;
use parquet::{
    file::reader::{FileReader, SerializedFileReader},
    record::{Field, RowAccessor},
};
use serde_json::json;

use crate::support::{
    batch_builder::{Batch, CODECS},
    capture_builder::{Traffic, lines, values},
    payload::hex,
    planted_secrets::export,
    program::kafscope,
    sound_answers::acknowledgement,
};

/// With 10 records each, enough for several chunks of work.
const N_BATCHES: u64 = 24;

/// About 3 KB that do not compress, or null for every seventh record.
fn value(offset: u64) -> Option<Vec<u8>> {
    let mut state = offset;
    let next = |_| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 56) as u8
    };
    (offset % 7 != 3).then(|| (0..3_000 + offset).map(next).collect())
}

/// Batches in all codecs. Every record has two headers with the start of its value.
fn batches() -> Vec<Batch> {
    let batch = |(n, codec): (u64, Codec)| {
        let empty = Batch::new(n as i64 * 10, 1_700_000_000_000);
        let batch = (n * 10..n * 10 + 10).fold(empty, |batch, offset| {
            let value = value(offset);
            let start = value.as_ref().map(|value| &value[..1_500]);
            batch.record(0, None, value.as_deref(), &[("a", start), ("b", start)])
        });
        batch.compressed(codec)
    };
    (0..N_BATCHES).zip(CODECS.into_iter().cycle()).map(batch).collect()
}

fn capture(batches: &[Batch]) -> Traffic {
    let mut traffic = Traffic::new();
    for (n, batch) in batches.iter().enumerate() {
        let partitions = json!([{"Records": hex(&batch.bytes())}]);
        let request = json!({"Acks": 1, "TopicData": [{"Name": format!("t{n}"), "PartitionData": partitions}]});
        traffic.exchange(1, "app", ("Produce", 9), &request, &acknowledgement(&request, 0));
    }
    traffic
}

#[test]
fn a_truncated_zstd_frame_is_found_and_does_not_affect_later_batches() {
    let mut batches = batches();
    for n in [4, 12, 20] {
        let records = &mut batches[n - 1].records;
        records.truncate(records.len() - 9);
    }
    let found = capture(&batches).json(&["check"]);
    let exchanges = values(&found, "finding", "exchanges");
    assert!(
        !exchanges.is_empty() && exchanges.iter().all(|it| **it == json!([4, 12, 20])),
        "{found:?}"
    );

    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("00000000000000000000.log");
    fs::write(&path, Vec::from_iter(batches.iter().flat_map(Batch::bytes))).unwrap();
    let found = lines(&kafscope(&["check", "--json", path.to_str().unwrap()], ""));
    let numbers = values(&found, "finding", "batches");
    assert!(
        !numbers.is_empty() && numbers.iter().all(|it| **it == json!([4, 12, 20])),
        "{found:?}"
    );
}

#[test]
fn redaction_keeps_the_order_and_sizes_of_all_records() {
    let original = capture(&batches()).file();
    let (redacted, stderr) = export(&original, "pcap", &["--redact"]);
    assert!(stderr.contains("206 record values, 412 header values"), "{stderr}");
    let rows = |capture: &[u8]| {
        let columns = "--columns=exchange,topic,value_size,marks";
        lines(&kafscope(&["records", "-", "--json", columns], capture))
    };
    assert_eq!(rows(&original).len(), 240);
    assert_eq!(rows(&redacted), rows(&original));
}

#[test]
fn parquet_has_every_record_in_order_across_row_groups() {
    // 48 MiB of values, so that a buffer is used for more than one row group on two cores.
    let value = |n: usize| vec![n as u8; (1 << 20) + n];
    let batch = |n| {
        let batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(&value(n)), &[]);
        batch.record(0, None, None, &[]).compressed(Codec::Zstd)
    };
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("records.parquet");
    let args = ["--columns=topic,value,group", "--parquet", path.to_str().unwrap()];
    capture(&Vec::from_iter((0..48).map(batch))).run(&[&["records"], &args[..]].concat());
    let reader = SerializedFileReader::new(fs::File::open(&path).unwrap()).unwrap();
    assert!(reader.num_row_groups() >= 3);
    assert_eq!(reader.metadata().file_metadata().num_rows(), 96);
    for (idx, row) in reader.get_row_iter(None).unwrap().enumerate() {
        let (row, n) = (row.unwrap(), idx / 2);
        assert_eq!(*row.get_string(0).unwrap(), format!("t{n}"));
        let expected = (idx % 2 == 0).then(|| value(n));
        assert!(row.get_bytes(1).ok().map(|it| it.data()) == expected.as_deref(), "row {idx}");
        assert_eq!(row.into_columns()[2].1, Field::Null);
    }
}
