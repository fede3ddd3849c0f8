//! Filters that are decided without a full read, or without the CEL evaluator, select the same records.

use super::projection::{delimited, select_records};
use crate::support::{random::Random, sweep};

const N_VALUES: usize = 500;

fn word(random: &mut Random, words: &'static str) -> &'static str {
    let words: Vec<_> = words.split_whitespace().collect();
    words[random.below(words.len())]
}

fn space(random: &mut Random) -> &'static str {
    ["", "", " ", "\r\n\t"][random.below(4)]
}

fn scalar(random: &mut Random) -> String {
    let words = match random.below(12) {
        0 => r#""\\" "\"n\":1" "\u0061" "\\\"}""#,
        1 | 2 => r#""a" "n" "xs" "]," "{" null true -0 1.0 25e-1 18446744073709551616 [] {}"#,
        3 => return format!("\"{}\"", "long".repeat(20)),
        _ => "0 1 2",
    };
    word(random, words).to_owned()
}

fn array(random: &mut Random, depth: usize) -> String {
    let elements = (0..random.below(4)).map(|_| {
        let element = if random.below(4) == 0 { scalar(random) } else { object(random, depth) };
        [space(random), &element, space(random)].concat()
    });
    format!("[{}{}]", elements.collect::<Vec<_>>().join(","), space(random))
}

/// An object whose member names are often repeated, and sometimes escaped.
fn object(random: &mut Random, depth: usize) -> String {
    let members = (0..random.below(6)).map(|_| {
        let (names, value) = match random.below(12) {
            0..3 if depth > 0 => (r"xs xs xs xs x\u0073", array(random, depth - 1)),
            3 | 4 if depth > 0 => ("next next next xs", object(random, depth - 1)),
            5 => (r#"\u006e \n \"n a\/b a/b nn xs next"#, scalar(random)),
            _ => ("n n s", scalar(random)),
        };
        let name = format!("\"{}\"", word(random, names));
        ["", &name, ":", &value, ""].join(space(random))
    });
    format!("{{{}}}", members.collect::<Vec<_>>().join(","))
}

/// JSON that may be framed, and may be malformed.
fn value(random: &mut Random) -> Vec<u8> {
    let text = if random.below(10) == 0 { array(random, 1) } else { object(random, 2) };
    let prefix = ["", "", "\n", "\0\0\0\0\x01"][random.below(4)];
    let mut bytes = [prefix, &text].concat().into_bytes();
    let at = random.below(bytes.len());
    let stray = b"\"\\{}[],:1\xff"[random.below(10)];
    match random.below(12) {
        0 => bytes.truncate(at),
        1 => bytes[at] = stray,
        2 => bytes.push(stray),
        _ => {}
    }
    bytes
}

#[test]
#[ignore = "slow"]
fn early_rejection_of_json_agrees_with_a_full_read() {
    let conditions = [
        "$.n == 1",
        "1.5 > $.next.n",
        "$.n != $.s",
        "$.s >= 'a' || $['a/b'] == 1",
        "$.n == null || $.s == true",
        "$.n in [0, 2] && offset > 9",
        "$.xs[1].n % 2 == 0",
        "has($.n) && $.n == 1",
        "has($.next.n) ? $.n == 1 : $.s == 1",
        "$.n == 1 || ~_error != null",
        "$ == null || $.n == 1",
        "$.n == 1 && $.s != 1",
        "$.all(x, x.n > 0)",
        "$.xs.all(x, x.n != 1)",
        "$.xs.exists(x, x == 'n' || !(x.n < 2 && x.s == 0))",
        "$.xs.exists(x, x.xs.all(x, x.n <= $.n))",
        "[1, 2].exists(x, x == $.n)",
    ];
    let mut random = Random(1);
    for condition in conditions {
        let values: Vec<_> = (0..N_VALUES).map(|_| value(&mut random)).collect();
        let root = word(&mut random, "key value value");
        let schema = (random.below(4) == 0).then_some(("any.json", r#"{"type": "object"}"#));
        let filters = vec![condition.to_owned(), format!("!({condition})")];
        for filter in sweep::sample(filters, 1, &mut random) {
            let n_selected = select_records(schema, (root, &values), &filter, &[]).lines().count();
            assert!((1..N_VALUES).contains(&n_selected), "{filter} selects {n_selected}");
        }
    }
}

#[test]
fn binary_data_that_starts_like_json_is_decoded() {
    let schema = ("s.proto", r#"syntax = "proto3"; message M { string s = 1; int32 n = 2; }"#);
    // The tag of `s` is a line feed, and its length is a brace.
    let values = [format!("\n{{{:123}\x10\x01", r#""n": 2}"#).into_bytes()];
    assert_eq!(select_records(Some(schema), ("value", &values), "$.n == 1", &[]), "0\n");
}

#[test]
fn quantifiers_see_the_defaults_of_omitted_protobuf_fields() {
    let schema = r#"syntax = "proto3";
        message M { repeated M xs = 1; int32 n = 2; string s = 3; float f = 4; E e = 5; optional int32 o = 6; }
        enum E { NEW = 0; OLD = 1; }"#;
    let items: [&[u8]; 8] = [
        b"",
        b"\x0a\0",
        b"\x10\x01",
        b"\x1a\x01a",
        b"\x25\0\0\x80\x3f",
        b"\x28\x01",
        b"\x30\0",
        b"\x10\0\x10\x01",
    ];
    let values = items.map(|item| delimited(1, item));
    for (filter, offsets) in [
        ("$.xs.all(x, x.n == $.n && x.s == '' && x.f < 0.5 && x.e == 'NEW')", "0\n1\n6\n"),
        ("$.n == 0 && !$.xs.all(x, x.xs.all(y, y.n > 0))", "1\n"),
        ("$.xs.exists(x, x.o == 0)", "6\n"),
    ] {
        let selected = select_records(Some(("m.proto", schema)), ("value", &values), filter, &[]);
        assert_eq!(selected, offsets, "{filter}");
    }
}
