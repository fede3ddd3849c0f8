//! `problems` has what `check` finds in records, although their batch has a valid CRC.

use serde_json::Value as Json;

use crate::support::{
    batch_builder::Batch,
    capture_builder::{Traffic, lines},
    parquet::table,
    random::{CODECS, Random},
    tui_shop::{TIMESTAMP, fetch, produce, shop},
};

const FILTER: [&str; 2] = ["--filter", "problems.size() > 0"];

/// A batch whose last record has a key that is longer than the record, if `is_malformed`.
fn batch(n_before: usize, is_malformed: bool, value: &[u8]) -> Batch {
    let mut batch = Batch::new(0, TIMESTAMP);
    for _ in 0..n_before {
        batch = batch.record(0, None, Some(value), &[]);
    }
    batch = batch.record(0, Some(b"key"), None, &[]);
    if is_malformed {
        let key_length_at = batch.records.len() - 6;
        batch.records[key_length_at] = 60;
    }
    batch
}

/// The numbers of the exchanges that are listed with a problem.
fn with_problems(rows: &[Json]) -> Vec<u64> {
    let rows = rows.iter().filter(|row| row["n"].is_u64() && row["problems"][0].is_object());
    rows.map(|row| row["n"].as_u64().unwrap()).collect()
}

#[test]
#[ignore = "slow"]
fn filter_column_and_sort_key_find_the_malformed_records() {
    let (mut traffic, mut random, mut malformed) = (Traffic::new(), Random(9), Vec::new());
    // A malformed batch inside a value is only data.
    let look_alike = batch(0, true, b"").bytes();
    for n in 1..=16 {
        let is_malformed = random.below(2) == 0;
        let mut batch = batch(random.below(3), is_malformed, &look_alike);
        if let Some(&codec) = CODECS.get(random.below(6)) {
            batch = batch.compressed(codec);
        }
        match random.below(2) {
            0 => produce(&mut traffic, 9, &batch.bytes(), 0, 0),
            _ => fetch(&mut traffic, 2, "reader", &batch.bytes()),
        }
        malformed.extend(is_malformed.then_some(n));
    }
    assert!((4..=12).contains(&malformed.len()));
    let list = |args: &[&str]| traffic.json(&[&["list"], args].concat());
    let filtered = list(&FILTER);
    assert_eq!(filtered.len(), malformed.len());
    assert_eq!(with_problems(&filtered), malformed);
    assert_eq!(with_problems(&list(&["--columns", "n,problems"])), malformed);
    assert_eq!(list(&["--filter", "problems == []"]).len(), 16 - malformed.len());
    assert_eq!(list(&["--filter", "problems.exists(p, p.code == 'short')"]), filtered);
    let sorted = list(&["--sort", "-problems", "--columns", "n,problems"]);
    assert_eq!(with_problems(&sorted[..malformed.len()]).len(), malformed.len());

    let export = [&["export", "--format", "json"], &FILTER[..]].concat();
    assert_eq!(with_problems(&lines(&traffic.run(&export))), malformed);
    let (_, parquet) = table(&[&["-"], &FILTER[..]].concat(), traffic.file());
    assert_eq!(with_problems(&parquet.rows), malformed);
    // The default line leaves records undecoded.
    assert!(with_problems(&list(&[])).is_empty());
}

#[test]
fn valid_records_have_no_problem_even_if_they_are_rejected() {
    let traffic = shop();
    assert_eq!(traffic.json(&["list", "--filter", "problems == []"]), traffic.json(&["list"]));
}

#[test]
#[ignore = "slow"]
fn a_malformed_record_is_found_among_too_many_for_one_tree() {
    let mut traffic = Traffic::new();
    for is_malformed in [false, true] {
        let batches = [false, is_malformed].map(|it| batch(60_000, it, b"").compressed(CODECS[3]));
        fetch(&mut traffic, 2, "reader", &batches.map(|it| it.bytes()).concat());
    }
    assert_eq!(with_problems(&traffic.json(&["list", FILTER[0], FILTER[1]])), [2]);
}
