//! Filters and columns read only parts of a key or value, with the results of reading all of it.

use std::{fs, io::Write};

use flate2::{Compression, write::ZlibEncoder};
use proptest::{
    collection::vec, option, prelude::*, sample::select, strategy::ValueTree,
    test_runner::TestRunner,
};
use serde_json::{Value as Json, json};

use super::schema_file;
use crate::support::{
    batch_builder::Batch,
    program::kafscope,
    random::Random,
    sweep::{self, property},
};

const AVRO: (&str, &str) = (
    "node.avsc",
    r#"{"type": "record", "name": "Node", "fields": [
        {"name": "n", "type": "int"}, {"name": "s", "type": "string"},
        {"name": "f", "type": "float"}, {"name": "b", "type": "boolean"},
        {"name": "e", "type": {"type": "enum", "name": "E", "symbols": ["a", "b"]}},
        {"name": "next", "type": ["null", "Node", "long", "double", "bytes"]},
        {"name": "xs", "type": {"type": "array", "items": "Node"}},
        {"name": "m", "type": {"type": "map", "values": "long"}}]}"#,
);

const PROTO: (&str, &str) = (
    "node.proto",
    r#"syntax = "proto3";
    message Node {
        int32 n = 1; string s = 2; Node next = 3; repeated Node xs = 4; map<string, int64> m = 5;
        repeated sint32 ns = 6; oneof choice { bytes b = 7; Node e = 8; float f = 9; }
    }"#,
);

/// The output for `filter`, in which `$` is the key or value, after checking it against a full read.
pub(super) fn select_records(
    schema: Option<(&str, &str)>,
    values: (&str, &[Vec<u8>]),
    filter: &str,
    paths: &[&str],
) -> String {
    select_and_count_skipped(schema, values, filter, paths).0
}

/// How many records a filter could not decide, by reason.
struct Skipped {
    n_unusable: usize,
    n_beyond_limit: usize,
}

fn select_and_count_skipped(
    schema: Option<(&str, &str)>,
    (root, values): (&str, &[Vec<u8>]),
    filter: &str,
    paths: &[&str],
) -> (String, Skipped) {
    let (name, text) = schema.unwrap_or_default();
    let (dir, schema) = schema_file(&format!("schema-{name}"), text);
    let batch = values
        .iter()
        .fold(Batch::new(0, 0), |batch, value| batch.record(0, Some(value), Some(value), &[]));
    let segment = dir.path().join("00000000000000000000.log");
    fs::write(&segment, batch.bytes()).unwrap();
    let columns = paths.iter().map(|path| format!(",{root}{path}"));
    let columns = format!("offset{}", columns.collect::<String>());
    let run = |filter: String| {
        let (filter, flag) = (filter.replace('~', root), format!("--{root}-schema"));
        let mut args = vec!["records", segment.to_str().unwrap(), "--raw"];
        args.extend(["--filter", &filter, "--columns", &columns]);
        args.extend([&*flag, &schema].iter().filter(|_| !name.is_empty()));
        let run = kafscope(&args, "");
        let has_met_limit =
            ["exceeds a limit", "beyond a limit"].iter().any(|it| run.stderr.contains(it));
        assert_eq!(run.status == 2, has_met_limit, "{}", run.stderr);
        // Only a value that is decoded can be ambiguous.
        let notes = run.stderr.lines().filter(|it| !it.contains("without framing"));
        let notes = notes.filter(|it| !it.contains("the results are incomplete"));
        let (skipped, notes): (Vec<_>, Vec<_>) =
            notes.map(str::to_owned).partition(|it| it.contains("--filter: skipped"));
        let count = |reason| {
            let notes = skipped.iter().filter(|it| it.contains(reason));
            notes.flat_map(|it| it.split(' ')).find_map(|word| word.parse().ok()).unwrap_or(0)
        };
        let skipped = Skipped { n_unusable: count("failed"), n_beyond_limit: count("limit") };
        ((run.stdout, notes), skipped)
    };
    // A value in a list is read whole, and the columns then share it.
    let whole = filter.replace('$', "[~_fields][0]");
    let (full, max_skipped) = run(format!("[~_fields, value_fields].size() == 2 && ({whole})"));
    let (early, skipped) = run(filter.replace('$', "~_fields"));
    assert_eq!(early, full, "{filter}");
    // In an array, a missing member can reject a record before a comparison fails.
    if [".all(", ".exists("].iter().any(|it| filter.contains(it)) {
        assert!(skipped.n_unusable <= max_skipped.n_unusable, "{filter}")
    } else {
        assert_eq!(skipped.n_unusable, max_skipped.n_unusable, "{filter}")
    }
    // The members that a filter names can rule out a value that is too deep to read whole.
    assert!(skipped.n_beyond_limit <= max_skipped.n_beyond_limit, "{filter}");
    (full.0, skipped)
}

fn path() -> impl Strategy<Value = String> {
    let owner = select(&[".next", ".xs[0]", ".xs[1]", ".xs[2]", ".e"][..]);
    let leaves = [
        ".n", ".s", ".f", ".b", ".e", ".next", ".xs", ".xs[1]", ".m", ".m.a", ".ns", ".ns[1]",
        "[0]",
    ];
    (vec(owner, 0..2), select(leaves.to_vec())).prop_map(|(owners, leaf)| owners.concat() + leaf)
}

fn condition() -> impl Strategy<Value = String> {
    let templates = [
        "@ == 1",
        "@ != 'a'",
        "@ > 0",
        "@ != null",
        "@ == 'é'",
        "@.contains('b')",
        "@ in ['61', 'ff', 'next']",
        "@.all(x, x.n >= 1 && !(x.s == 'a') || x.f < 1.5)",
        "@.exists(x, x.xs.all(x, x.n <= $.n))",
        "@.exists(x, x == 'xs' || x.s == 'é')",
        "has(@.n)",
        "size(@) > 1",
        "@ == $.next.n",
        "'a' in @",
        "@.exists(x, x.n == 1)",
        "@.all(x, x != 'a')",
        "@.exists(x, x.xs.exists(x, has(x.next)) || x.n == $.n)",
        "@.filter(x, x.n > 0).exists(x, x.s == 'a')",
        "@[$.n] != null",
        "$['10'] != null",
        "~_error.size() % 2 == 0",
        "~_guess || ~_type == 'object'",
    ];
    let is_negated = select(&["", "", "!"][..]);
    (is_negated, select(templates.to_vec()), path())
        .prop_map(|(not, form, path)| format!("{not}({})", form.replace('@', &format!("${path}"))))
}

/// Values of which some are framed and some damaged.
fn values(valid: BoxedStrategy<Vec<u8>>, prefix: &[u8]) -> impl Strategy<Value = Vec<Vec<u8>>> {
    let prefix = select(vec![Vec::new(), prefix.to_vec()]);
    let damage = option::weighted(0.3, (any::<usize>(), option::weighted(0.8, any::<u8>())));
    let value = (prefix, valid, damage).prop_map(|(prefix, valid, damage)| {
        let mut bytes = [prefix, valid].concat();
        match damage.map(|(at, byte)| (at % (bytes.len() + 1), byte)) {
            Some((at, Some(byte))) if at < bytes.len() => bytes[at] = byte,
            Some((at, _)) => bytes.truncate(at),
            None => {}
        }
        bytes
    });
    vec(value, 80)
}

fn json() -> BoxedStrategy<Vec<u8>> {
    let usual =
        r#"0 1 2 -0 1.0 0.1 1e300 "1e999" null true "a" "é\n" "\ud83d\ude00" 18446744073709551616"#;
    let invalid = r#"1e999 "\ud800" "\udc00x" 01 1. nul [1,]"#;
    let words = |text: &str| select(text.split(' ').map(str::to_owned).collect::<Vec<_>>());
    let nested = (97..103_usize).prop_map(|depth| "[".repeat(depth) + &"]".repeat(depth));
    let scalar = prop_oneof![100 => words(usual), 1 => words(invalid), 1 => nested].boxed();
    let object = move |inner: BoxedStrategy<String>| {
        let member = prop_oneof![
            (words(r"n n \u006e s f b a 10"), scalar.clone()),
            (words("next e m"), inner.clone()),
            (words("xs ns"), vec(inner, 0..4).prop_map(|all| format!("[ {}]", all.join(" ,")))),
        ];
        let member = member.prop_map(|(name, value)| format!("\"{name}\" : {value}\n"));
        let members = vec(member, 0..6);
        members.prop_map(|all| format!("{{{}}}", all.join(", "))).boxed()
    };
    let root = object(object(words(usual).boxed()));
    root.prop_map(String::into_bytes).boxed()
}

fn avro(depth: u32) -> BoxedStrategy<Vec<u8>> {
    let scalars = (0..5_u8, select(vec![&b"\0"[..], b"\x02a", b"\x04\xc3\xa9"]), 0..2_u8);
    let scalars =
        scalars.prop_map(|(n, s, bit)| [&[n], s, &[0, 0, 0x80, 0x3f, bit, 2 * bit]].concat());
    let other = select(vec![&b"\0"[..], b"\x04\x02", b"\x06\0\0\0\0\0\0\0\0", b"\x08\x02a"]);
    let other = other.prop_map(<[u8]>::to_vec);
    let map = select(vec![&b"\0"[..], b"\x04\x02a\x02\x02a\x04\0", b"\x01\x06\x02b\0\0"]);
    let (next, elements) = match depth {
        0 => (other.boxed(), Just(Vec::new()).boxed()),
        _ => {
            let node = avro(depth - 1).prop_map(|node| [vec![2], node].concat());
            (prop_oneof![other, node.clone()].boxed(), vec(node, 0..4).boxed())
        }
    };
    // The branch of a node is also the count of a block with one element.
    (scalars, next, elements, map)
        .prop_map(|(scalars, next, xs, map)| {
            [scalars, next, xs.concat(), vec![0], map.to_vec()].concat()
        })
        .boxed()
}

pub(super) fn delimited(number: u8, content: &[u8]) -> Vec<u8> {
    let (low, high) = (content.len() as u8 | 0x80, (content.len() >> 7) as u8);
    [&[number << 3 | 2, low, high], content].concat()
}

fn protobuf(depth: u32) -> BoxedStrategy<Vec<u8>> {
    let plain: [&[u8]; 12] = [
        b"\x08\x01",
        b"\x08\x02",
        b"\x12\x01a",
        b"\x2a\x05\x0a\x01a\x10\x01",
        b"\x30\x02",
        b"\x32\x02\x04\x02",
        b"\x32\0",
        b"\x3a\x01\xff",
        b"\x4d\0\0\x80\x3f",
        // Undeclared fields.
        b"\x50\x01",
        b"\x52\x02\x08\x01",
        b"\x53\x08\x01\x54",
    ];
    let plain = select(plain.to_vec()).prop_map(<[u8]>::to_vec);
    let field = match depth {
        0 => plain.boxed(),
        _ => {
            let message = (select(vec![3, 4, 4, 4, 8]), protobuf(depth - 1));
            prop_oneof![plain, message.prop_map(|(number, node)| delimited(number, &node))].boxed()
        }
    };
    vec(field, 0..7).prop_map(|all| all.concat()).boxed()
}

fn check(schema: Option<(&str, &str)>, values: &[Vec<u8>], query: &Query) {
    let (root, (first, operator, second), (one, other)) = query;
    let filter = format!("{first} {operator} {second}");
    select_records(schema, (root, values), &filter, &[one, other]);
}

type Query = (&'static str, (String, &'static str, String), (String, String));

fn query() -> impl Strategy<Value = Query> {
    let filter = (condition(), select(vec!["||", "||", "&&"]), condition());
    (select(vec!["value", "value", "key"]), filter, (path(), path()))
}

fn assert_agrees_with_a_full_read(
    n_rounds: u32,
    schema: Option<(&str, &str)>,
    values: impl Strategy<Value = Vec<Vec<u8>>>,
) {
    let config = ProptestConfig { max_shrink_iters: 0, ..ProptestConfig::with_cases(n_rounds) };
    proptest!(config, |(values in values, query in query())| check(schema, &values, &query));
}

fn json_agrees_with_a_full_read(n_rounds: u32) {
    assert_agrees_with_a_full_read(n_rounds, None, values(json(), b"\0\0\0\0\x01"));
}

fn avro_agrees_with_a_full_read(n_rounds: u32) {
    assert_agrees_with_a_full_read(n_rounds, Some(AVRO), values(avro(2), b"\0\0\0\0\x01"));
}

fn protobuf_agrees_with_a_full_read(n_rounds: u32) {
    assert_agrees_with_a_full_read(n_rounds, Some(PROTO), values(protobuf(2), b"\0\0\0\0\x01\0"));
}

property!(json_agrees_with_a_full_read, quick: 2, slow: sweep::size(12, 200));
property!(avro_agrees_with_a_full_read, quick: 2, slow: sweep::size(12, 200));
property!(protobuf_agrees_with_a_full_read, quick: 2, slow: sweep::size(12, 200));

#[test]
fn a_value_beyond_a_limit_is_counted_if_it_could_match() {
    let mut random = Random(4);
    let deep = format!(r#""deep": {}{}"#, "[".repeat(102), "]".repeat(102));
    let numbers = Vec::from_iter((0..40).map(|_| random.below(3)));
    let values = Vec::from_iter(numbers.iter().map(|n| {
        let mut members = [format!(r#""n": {n}"#), deep.clone()];
        members.rotate_left(random.below(2));
        format!("{{{}}}", members.join(",")).into_bytes()
    }));
    let n_matches = numbers.iter().filter(|&&n| n == 1).count();
    for filter in ["$.n == 1", "!($.n != 1)", "$.n > 0 && $.n < 2"] {
        let (rows, skipped) = select_and_count_skipped(None, ("value", &values), filter, &[]);
        assert_eq!((&*rows, skipped.n_beyond_limit), ("", n_matches), "{filter}");
    }
}

/// These conditions are simple enough to reject a record before the rest of it is read.
#[test]
#[ignore = "slow"]
fn early_rejection_selects_the_same_records() {
    let mut runner = TestRunner::deterministic();
    for (schema, valid, prefix) in
        [(AVRO, avro(2), &b"\0\0\0\0\x01"[..]), (PROTO, protobuf(2), b"\0\0\0\0\x01\0")]
    {
        let values =
            vec(values(valid, prefix), 5).new_tree(&mut runner).unwrap().current().concat();
        for filter in [
            "$.n == 1",
            "$.n == 0 && $.s != 'a'",
            "$.next.n >= 1 || $.next == 1",
            "$.next == null || $.b == 'ff'",
            "$.e == 'b' || $.e.n == 0 || $.f > 0.5",
            "$.m.a == 2 || $.ns[1] == 1 || $['10'] == 1",
            "$.xs[1].n > 0",
            "$.xs.all(x, x.n > 0)",
            "!$.xs.exists(x, x.next.n < 1 || x.xs.all(y, y.s == 'a'))",
        ] {
            let rows = select_records(Some(schema), ("value", &values), filter, &[]);
            assert!((1..values.len()).contains(&rows.lines().count()), "{} {filter}", schema.0);
        }
    }
}

const MIXED_TYPES: &[u8] = br#"{"n": 1, "s": "a", "xs": [{"s": "a"}]}"#;

#[test]
#[ignore = "slow"]
fn a_record_counts_as_skipped_if_a_failed_comparison_could_select_it() {
    let values = [MIXED_TYPES.to_vec()];
    let count = |filter: String| {
        select_and_count_skipped(None, ("value", &values), &filter, &[]).1.n_unusable
    };
    for failed in ["$.s < 2", "$.xs.all(x, x.s < 2)"] {
        // The counts with `||` and with `&&`.
        for (other, plain, negated) in [
            ("$.n == 1", [0, 1], [0, 1]),
            ("$.n == 2", [1, 0], [1, 0]),
            ("$.absent == 1", [1, 0], [0, 1]),
        ] {
            for (left, right) in [(failed, other), (other, failed)] {
                let junctions = ["||", "&&"].map(|operator| format!("{left} {operator} {right}"));
                assert_eq!(junctions.clone().map(count), plain, "{junctions:?}");
                let negations = junctions.map(|junction| format!("!({junction})"));
                assert_eq!(negations.clone().map(count), negated, "{negations:?}");
            }
        }
        assert_eq!(count(format!("({failed} || $.n == 1) && $.absent == 1")), 0, "{failed}");
    }
}

/// A filter of [`MIXED_TYPES`], and the results that it could have if each failed comparison were
/// true or false. `None` stands for a missing member.
fn filter_with_results() -> impl Strategy<Value = (String, Vec<Option<bool>>)> {
    let conditions = select(vec![
        ("$.n == 1", vec![Some(true)]),
        ("$.n == 2", vec![Some(false)]),
        ("$.absent == 1", vec![None]),
        ("$.s < 2", vec![Some(true), Some(false)]),
        ("$.xs.all(x, x.s < 2)", vec![Some(true), Some(false)]),
    ]);
    let conditions = conditions.prop_map(|(text, results)| (text.to_owned(), results));
    conditions.prop_recursive(3, 8, 2, |inner| {
        let negation = inner.clone().prop_map(|(text, results)| {
            (format!("!({text})"), results.iter().map(|result| result.map(|it| !it)).collect())
        });
        let junction = (inner.clone(), any::<bool>(), inner).prop_map(|(left, is_or, right)| {
            let apply = |(&one, &other): (&Option<bool>, &Option<bool>)| {
                if [one, other].contains(&Some(is_or)) { Some(is_or) } else { one.and(other) }
            };
            let pairs = left.1.iter().flat_map(|one| right.1.iter().map(move |other| (one, other)));
            let operator = if is_or { "||" } else { "&&" };
            (format!("({} {operator} {})", left.0, right.0), pairs.map(apply).collect())
        });
        prop_oneof![1 => negation, 3 => junction]
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    #[ignore = "slow"]
    fn a_record_is_skipped_if_only_some_results_select_it((filter, results) in filter_with_results()) {
        let values = [MIXED_TYPES.to_vec()];
        let n_skipped = select_and_count_skipped(None, ("value", &values), &filter, &[]).1.n_unusable;
        let selects = |result: &Option<bool>| *result == Some(true);
        let is_undecided = results.iter().any(selects) && !results.iter().all(selects);
        prop_assert_eq!(n_skipped, usize::from(is_undecided), "{}", filter);
    }
}

#[test]
#[ignore = "slow"]
fn a_fault_in_skipped_json_makes_the_value_undecodable() {
    let nested = |depth| ("[".repeat(depth) + &"]".repeat(depth)).into_bytes();
    let zeros = |n| format!("[{}0]", "0,".repeat(n)).into_bytes();
    let mut skipped = vec![nested(100), zeros(499_996), nested(101), zeros(499_997)];
    let long = "9".repeat(309);
    let faults: [&[u8]; 8] = [
        long.as_bytes(),
        b"[-1.5E+0400]",
        br#"["1e999", "\uDBFF"]"#,
        b"\"\xff\"",
        br#""\ud800""#,
        br#"{"\udc00":0}"#,
        b"1e999",
        b"1x",
    ];
    skipped.extend(faults.map(<[u8]>::to_vec));
    let value = |skipped: Vec<u8>| [br#"{"n":1,"z":"#, &*skipped, b"}"].concat();
    let values: Vec<_> = skipped.into_iter().map(value).collect();
    assert_eq!(select_records(None, ("value", &values), "$.n == 1", &[]), "0\n1\n");
}

#[test]
fn nesting_in_skipped_fields_has_the_same_limit() {
    let avro = |depth| {
        let head = b"\x02\0\0\0\0\0\0\0\x02".repeat(depth);
        [head, b"\x02\0\0\0\0\0\0\0\0".to_vec(), vec![0; 2 * depth + 2]].concat()
    };
    let values = [avro(99), avro(100)];
    assert_eq!(select_records(Some(AVRO), ("value", &values), "$.n == 1", &[]), "0\n");
    let protobuf = |depth| (0..depth).fold(vec![8, 1], |inner, _| delimited(3, &inner));
    let values = [protobuf(100), protobuf(101)];
    assert_eq!(select_records(Some(PROTO), ("value", &values), "$.n == 0", &[]), "0\n");
}

#[test]
fn merged_messages_number_their_elements_together() {
    let part = |n| delimited(3, &[delimited(4, &[8, n]), delimited(4, &[8, n + 1])].concat());
    let values = [[part(1), part(3)].concat()];
    let filter = "$.next.xs[2].n == 3";
    let rows = select_records(Some(PROTO), ("value", &values), filter, &[".next.xs[3].n"]);
    assert_eq!(rows, "0\t4\n");
}

#[test]
fn ambiguous_framing_is_decided_by_all_fields() {
    let schema = r#"{"type": "record", "name": "R", "fields": [
        {"name": "n", "type": "int"}, {"name": "a", "type": "int"}, {"name": "b", "type": "int"},
        {"name": "c", "type": "int"}, {"name": "s", "type": "string"}]}"#;
    // Without framing, `s` has control characters.
    let values = [b"\0\0\0\0\x0c\x02\x02\x02\x02\x02a".to_vec()];
    let rows = select_records(Some(("r.avsc", schema)), ("value", &values), "$.n == 1", &[".n"]);
    assert_eq!(rows, "0\t1\n");
}

const TEXTS_AVRO: (&str, &str) = (
    "texts.avsc",
    r#"{"type": "record", "name": "Texts", "fields": [
        {"name": "status", "type": {"type": "enum", "name": "S", "symbols": ["SHIPPED"]}},
        {"name": "blob", "type": "bytes"}, {"name": "ratio", "type": "float"},
        {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}},
        {"name": "id", "type": {"type": "fixed", "name": "U", "size": 16, "logicalType": "uuid"}},
        {"name": "note", "type": "string"}]}"#,
);

const TEXTS_PROTO: (&str, &str) = (
    "texts.proto",
    r#"syntax = "proto3";
    enum Status { PENDING = 0; SHIPPED = 1; }
    message Texts {
        Status status = 1; Status absent = 2; bytes blob = 3; map<int32, string> names = 4;
        map<bool, string> flags = 5; string note = 6;
    }"#,
);

/// The path and the text of every string in `json`, and of every member name.
fn texts(json: &Json, path: &str, found: &mut Vec<(String, String, bool)>) {
    match json {
        Json::String(text) => found.push((path.to_owned(), text.clone(), false)),
        Json::Array(all) => {
            all.iter().enumerate().for_each(|(idx, it)| texts(it, &format!("{path}[{idx}]"), found))
        }
        Json::Object(members) => {
            for (name, member) in members {
                found.push((path.to_owned(), name.clone(), true));
                texts(member, &format!("{path}[{}]", json!(name)), found);
            }
        }
        _ => {}
    }
}

/// A search of the bytes comes first, and must not hide a text that they do not store literally.
#[test]
#[ignore = "slow"]
fn any_part_of_any_decoded_text_finds_its_record() {
    let json =
        br#"{"caf\u00e9": ["line\nbreak", "a\/b", "\u006frder-17", "\ud83d\ude00"], "q": "\"q\""}"#;
    let mut zlib = ZlibEncoder::new([&[3, 5][..], &[7; 16]].concat(), Compression::best());
    zlib.write_all(br#"{"note": "zipped zipped zipped zipped"}"#).unwrap();
    let avro = [&b"\0\x06\xca\xfe\x17\0\0\xc0\x7f\x14"[..], &[0x11; 10], &[0xab; 16], b"\x0aplain"]
        .concat();
    let proto = b"\x08\x01\x1a\x02\xca\xfe\x22\x06\x08\xb9\x60\x12\x01x\x2a\x02\x08\x01\x32\x05plain\x52\x02\xbe\xef";
    let mut random = Random(50);
    for (schema, value) in [
        (None, json.to_vec()),
        (None, zlib.finish().unwrap()),
        (None, [&b"\0\0\0\0\x01\0"[..], proto].concat()),
        (Some(TEXTS_AVRO), avro),
        (Some(TEXTS_PROTO), proto.to_vec()),
    ] {
        let values = [value];
        let select = |filter: &str, paths: &[&str]| {
            select_records(schema, ("value", &values), filter, paths)
        };
        let row = select("$ != null", &["_fields"]);
        let fields: Json = serde_json::from_str(row.split_once('\t').expect(&row).1).unwrap();
        let mut found = Vec::new();
        texts(&fields, "$", &mut found);
        assert!(found.len() >= 2, "{fields}");
        for (path, text, is_name) in found {
            let part: String =
                text.chars().skip(random.below(text.chars().count().max(1))).collect();
            let (text, part) = (json!(text), json!(part));
            let filter = if is_name {
                format!("{text} in {path} && {path}.exists(k, k.contains({part}))")
            } else {
                format!("{path} == {text} && {path}.endsWith({part})")
            };
            assert_eq!(select(&filter, &[]), "0\n", "{filter}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn quantifiers_compare_like_the_evaluator() {
    let scalars = r#"1 2 2.0 2.5 -0.0 9007199254740993 9007199254740992.0 18446744073709551615 "2" "é" null true [] {}"#;
    let scalars = Vec::from_iter(scalars.split(' '));
    let pairs = scalars.iter().flat_map(|a| scalars.iter().map(move |b| (a, b)));
    let values = pairs.map(|(a, b)| format!(r#"{{"n": {a}, "xs": [{{"n": {b}}}, {{"n": 2}}]}}"#));
    let values = Vec::from_iter(values.map(String::into_bytes));
    for operator in ["==", "!=", "<", ">="] {
        for filter in [
            "$.xs.all(x, x.n ? $.n)",
            "!$.xs.exists(x, x.n ? 2.5 && $.n ? 'b')",
            "$.xs.exists(x, !(2 ? x.n))",
        ] {
            select_records(None, ("value", &values), &filter.replace('?', operator), &[]);
        }
    }
}
