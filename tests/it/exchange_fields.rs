//! Columns, filters, sort keys, help and documentation agree on the fields of an exchange.

use std::fs;

use kafscope::{
    query::{Filter, Sort, column_names},
    render::{ExchangeField as Field, FieldType, Presence},
};
use serde_json::{Map, Value as Json};

use crate::{
    filter::{CAPTURES, lines, matching_numbers, path},
    program::kafscope,
    timed_capture::session,
};

/// Appends filter expressions that must be true if `field` has this value.
fn true_expressions(field: Field, value: &Json, all: &mut Vec<String>) {
    let name = field.name();
    match (field.ty(), value) {
        (_, Json::Null) => all.push(format!("{name} == null")),
        (FieldType::Time, time) => {
            // JSON timestamps have microsecond precision.
            all.push(format!("{name} >= timestamp({time})"));
            all.push(format!("{name} < timestamp({time}) + duration(\"1us\")"));
        }
        (FieldType::Problems, list) => {
            let len = list.as_array().unwrap().len();
            all.push(format!("{name}.size() == {len}"));
        }
        (FieldType::Group(_) | FieldType::Message(_), _) => all.push(format!("{name} != null")),
        (FieldType::Int | FieldType::Millis, value) => {
            assert!(value.is_i64(), "{name}: {value}");
            all.push(format!("{name} == {value}"));
        }
        (_, value) => all.push(format!("{name} == {value}")),
    }
}

#[test]
fn field_is_the_same_in_json_columns_and_filters() {
    let captures = CAPTURES.into_iter().chain(["samples/tls.pcapng"]);
    for capture in captures {
        let capture = path(capture);
        let name = capture.to_str().unwrap();
        let session = session(&capture);
        let names: Vec<&str> = Field::ALL.iter().map(|field| field.name()).collect();
        let chosen = lines(&["list", "--json", name, "--columns", &names.join(",")]);
        let full = lines(&["list", "--json", name]);
        assert_eq!(chosen.len(), full.len());
        for (chosen, full) in chosen.iter().zip(&full).step_by(9) {
            let mut line = Map::new();
            let mut all = Vec::new();
            for &field in Field::ALL {
                let value = &chosen[field.name()];
                let is_present = match field.presence() {
                    Presence::Line => true,
                    Presence::Sometimes => !value.is_null() && *value != Json::Bool(false),
                    Presence::Inside | Presence::Asked => false,
                };
                if is_present {
                    line.insert(field.name().to_owned(), value.clone());
                }
                for member in field.ty().members() {
                    let inside = value.get(member.part()).unwrap_or(&Json::Null);
                    assert_eq!(*inside, chosen[member.name()], "{}", member.name());
                }
                // Members of an absent object cannot be compared.
                let (root, _) = field.name().split_once('.').unwrap_or(("n", ""));
                if field != Field::Type && !chosen[root].is_null() {
                    true_expressions(field, value, &mut all);
                }
            }
            assert_eq!(Json::Object(line), *full);
            let n = full["n"].as_u64().unwrap() as u32;
            for one in &all {
                assert!(matching_numbers(&session, one).contains(&n), "{n}: {one}");
            }
        }
    }
}

#[test]
fn every_field_is_a_column_a_sort_key_and_documented() {
    let read = |name| fs::read_to_string(path(name)).unwrap();
    let (json, filter) = (read("docs/JSON.md"), read("docs/FILTER.md"));
    let help = kafscope(&["list", "--help"], "").stdout;
    let words = help.split(|c: char| !(c.is_ascii_alphanumeric() || c == '_' || c == '.'));
    let words: Vec<&str> = words.map(|word| word.trim_end_matches('.')).collect();
    for &field in Field::ALL {
        let name = field.name();
        assert!(Sort::parse(name).is_ok(), "{name}");
        assert!(Sort::parse(field.short()).is_ok(), "{name}");
        assert!(words.contains(&field.short()), "{name} is not in the help");
        let is_known = |document: &str| {
            // Response members are documented by their request counterparts.
            let same = name.replace("response.", "request.");
            document.contains(&format!("`{same}`"))
                || document.contains(&format!("`.{}`", field.part()))
        };
        assert!(
            is_known(&json) || json.contains(&format!("\"{name}\"")),
            "{name}"
        );
        if field != Field::Type {
            assert!(is_known(&filter), "{name}");
            assert!(Filter::parse(&format!("{name} == null")).is_ok(), "{name}");
        }
    }
    assert_eq!(column_names().count(), Field::ALL.len());
    assert!(Filter::parse("type == \"exchange\"").is_err());
}

#[test]
fn duplicate_column_appears_once() {
    let capture = path("samples/topics.pcap");
    let capture = capture.to_str().unwrap();
    for list in ["n,n", "n,time,-time,+n", "n, n "] {
        let run = kafscope(&["list", capture, "--columns", list, "--json"], "");
        assert_eq!(run.stdout.lines().next(), Some("{\"n\":1}"), "{list}");
    }
    let default = kafscope(&["list", capture], "").stdout;
    let same = kafscope(&["list", capture, "--columns", "+latency_ms"], "").stdout;
    assert_eq!(same, default);
    for list in ["", " ", "n,", "+"] {
        let run = kafscope(&["list", capture, "--columns", list], "");
        let expected = "missing column name";
        assert!(run.stderr.contains(expected), "{list:?}: {}", run.stderr);
    }
}

#[test]
fn impossible_error_values_are_explained() {
    let capture = path("samples/topics.pcap");
    let capture = capture.to_str().unwrap();
    for (filter, expected) in [
        (
            "error in [\"nope\"]",
            "the error column never contains nope",
        ),
        ("\"nope\" in errors", "unknown error name nope"),
        ("error == \"NONE\"", "errors.size() == 0"),
        ("\"NONE\" in errors", "errors.size() == 0"),
    ] {
        let run = kafscope(&["list", capture, "--filter", filter], "");
        assert!(run.stderr.contains(expected), "{filter}: {}", run.stderr);
        assert!(!run.stderr.contains("did you mean NONE"), "{}", run.stderr);
    }
}
