//! Long numbers in filters, columns and sort orders, checked against integer arithmetic.

use std::{cmp::Ordering, fs};

use serde_json::{Value as Json, json};
use tempfile::TempDir;

use super::{TIME, cells, partition, run};
use crate::support::{batch_builder::Batch, random::Random};

/// The unscaled value of 1 in a `decimal(38,18)`.
const ONE: i128 = 10_i128.pow(18);

fn stored(values: &[impl AsRef<[u8]>]) -> (TempDir, String) {
    let batch = values
        .iter()
        .fold(Batch::new(0, TIME), |batch, value| batch.record(0, None, Some(value.as_ref()), &[]));
    partition("payments-0", &batch.bytes())
}

fn decimal(unscaled: i128) -> String {
    let sign = if unscaled < 0 { "-" } else { "" };
    format!("{sign}{}.{:018}", unscaled.abs() / ONE, unscaled.abs() % ONE)
}

/// Groups of five neighbours, which often round to the same double.
fn amounts() -> Vec<i128> {
    let mut random = Random(7);
    let mut centres = vec![0, 100 * ONE, (1 << 53) * ONE, (1 << 64) * ONE, -(1 << 63) * ONE];
    for n_digits in [16, 21, 29, 37] {
        let size = (0..n_digits).fold(0, |sum, _| sum * 10 + random.below(10) as i128);
        centres.push(if random.below(2) == 0 { size } else { -size });
    }
    centres.iter().flat_map(|centre| [0, 1, ONE, -1, -ONE].map(|step| centre + step)).collect()
}

/// Each record of `dir` has its amount in `a`, and as the only element of `list`.
fn assert_exact(dir: &str, options: &[&str], amounts: &[i128]) {
    let offsets = |flag, text: &str| cells(dir, "offset", &[options, &[flag, text]].concat());
    let rows = |offsets: Vec<usize>| Json::from_iter(offsets.into_iter().map(|n| json!([n])));
    for &bound in amounts.iter().step_by(5) {
        let literal = match i64::try_from(bound / ONE) {
            Ok(whole) if bound % ONE == 0 => whole.to_string(),
            _ => decimal(bound),
        };
        for (template, accepts) in [
            ("value.a > N", Ordering::is_gt as fn(Ordering) -> bool),
            ("N >= value.a", Ordering::is_le),
            ("value.a in [N, 7.5]", Ordering::is_eq),
            ("!(N in value.list)", Ordering::is_ne),
            ("value.list.exists(x, x < N)", Ordering::is_lt),
            ("value.list[0] == N", Ordering::is_eq),
        ] {
            let filter = format!("({})", template.replace('N', &literal));
            let expected = (0..amounts.len()).filter(|&n| accepts(amounts[n].cmp(&bound)));
            assert_eq!(offsets("--filter", &filter), rows(expected.collect()), "{filter}");
        }
    }
    let mut sorted = Vec::from_iter(0..amounts.len());
    sorted.sort_by_key(|&n| amounts[n]);
    assert_eq!(offsets("--sort", "value.a"), rows(sorted));
}

#[test]
#[ignore = "slow"]
fn json_numbers_compare_and_sort_exactly() {
    let amounts = amounts();
    let values = amounts.iter().map(|&amount| {
        let number = match (amount % ONE, amount % 3) {
            (0, _) => (amount / ONE).to_string(),
            (_, 0) => format!("{amount}E-18"),
            _ => decimal(amount),
        };
        format!(r#"{{"a":{number},"list":[{number}]}}"#)
    });
    let (_root, dir) = stored(&Vec::from_iter(values));
    assert_exact(&dir, &[], &amounts);
}

#[test]
#[ignore = "slow"]
fn avro_decimals_compare_and_sort_exactly() {
    let amounts = amounts();
    let values = amounts.iter().map(|amount| {
        // Lengths and counts are zigzag varints: 32 is 16 bytes, and 2 is one element.
        let bytes = amount.to_be_bytes();
        [&[32][..], &bytes, &[2, 32], &bytes, &[0]].concat()
    });
    let (root, dir) = stored(&Vec::from_iter(values));
    let ty = json!({"type": "bytes", "logicalType": "decimal", "precision": 38, "scale": 18});
    let schema = json!({"type": "record", "name": "Payment", "fields": [
        {"name": "a", "type": ty},
        {"name": "list", "type": {"type": "array", "items": ty}},
    ]});
    let path = root.path().join("payment.avsc");
    fs::write(&path, schema.to_string()).unwrap();
    assert_exact(&dir, &["--value-schema", path.to_str().unwrap()], &amounts);
}

const LONG: &str =
    r#"{"id":18446744073709551615,"wei":51234567890123456789,"o":{"price":-99999999999999.99}}"#;

#[test]
fn columns_keep_digits_and_json_types() {
    let (_root, dir) = stored(&[LONG]);
    let json = run(&dir, &["--json", "--columns=value.wei,value.o"]).stdout;
    let expected = r#"{"value.wei":"51234567890123456789","value.o":{"price":-99999999999999.99}}"#;
    assert_eq!(json.trim(), expected);
    for format in ["--csv", "--wide"] {
        let text = run(&dir, &[format, "--columns=value.o.price"]).stdout;
        assert_eq!(text.lines().last().unwrap().trim(), "-99999999999999.99");
    }
}

#[test]
fn long_numbers_also_work_as_strings_and_doubles() {
    let (_root, dir) = stored(&[LONG]);
    for filter in [
        "value.wei == '51234567890123456789' && '51234567890123456789' == value.wei",
        "value.wei in ['1', '51234567890123456789'] && value.wei > '5' && '6' > value.wei",
        "value.wei.startsWith('512') && value.wei.matches('789$') && size(value.wei) == 20",
        "type(value.wei) == string && (value.wei + 'x').endsWith('9x')",
        "string(value.wei).endsWith('789') && double(value.wei) > 5e19",
        "value.wei / 1e18 > 51.0 && 2.0 * value.o.price < 0.0 && int(value.o.price) < 0",
        "value.wei > value.id && double(value.o.price) < 0.0",
    ] {
        assert_eq!(cells(&dir, "offset", &["--filter", filter]), json!([[0]]), "{filter}");
    }
}

#[test]
fn the_correction_of_a_long_literal_matches() {
    let (_root, dir) = stored(&[LONG]);
    for filter in [
        "value.id == 18446744073709551615",
        "value.wei == 51234567890123456789",
        "value.wei in [1, 51234567890123456789]",
        "value.o.price = -99999999999999.99",
    ] {
        let error = run(&dir, &["--filter", filter]).stderr;
        let hint = error.lines().find_map(|line| line.split_once("try: ")).expect(&error).1;
        assert_eq!(cells(&dir, "offset", &["--filter", hint]), json!([[0]]), "{hint}");
    }
}

#[test]
fn impossible_comparisons_are_counted_but_missing_values_are_not() {
    let values = ["150", "\"150\"", "[1]", "null", "5"];
    let (_root, dir) = stored(&values.map(|a| format!(r#"{{"a":{a},"list":[{a}]}}"#)));
    for filter in ["value.a > 100", "value.list.exists(x, x > 100)", "value.a * 2 > 100"] {
        for format in ["--json", "--wide"] {
            let notes = run(&dir, &[format, "--filter", filter]).stderr;
            assert!(notes.contains("skipped 2 records"), "{filter}: {notes}");
        }
    }
    for filter in ["value.b > 100", "value.a > 100 || offset >= 0", "value.a > 100 && offset < 1"] {
        assert!(!run(&dir, &["--filter", filter]).stderr.contains("skipped"), "{filter}");
    }
}
