//! Columns, filters, sort keys, help and documentation agree on the fields of an exchange.

use std::fs;

use kafscope::{
    query::{Filter, Selection, Sort, column_names, complete_path, filter_names},
    render::{ExchangeField as Field, FieldType, Presence},
    schema::Catalogue,
    tui::SessionSource,
};
use serde_json::{Map, Value as Json};

use crate::support::{
    filter::{CAPTURES, lines, matching_numbers, path},
    parquet::table,
    program::kafscope,
    timed_capture::session,
    tui_session::Session,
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

/// A capture in which every computed field has a value.
const CLUSTER: &str = "samples/cluster.pcap.zst";

/// The short name of each computed field.
fn computed_fields() -> Vec<String> {
    let mut names = complete_path("");
    names.retain(|name| !name.ends_with('.'));
    names
}

/// The member name of each computed field, in the same order.
fn computed_members() -> Vec<&'static str> {
    let others = ["error", "routine", "body", "embedded"];
    let names = filter_names().filter(|name| Field::named(name).is_none());
    let members: Vec<&str> = names.filter(|name| !others.contains(name)).collect();
    assert_eq!(members.len(), computed_fields().len());
    assert!(members.contains(&"group") && members.contains(&"wait_ms"));
    members
}

/// The value that an exchange is sorted by: the first element, if `value` is a list.
fn first(value: &Json) -> &Json {
    match value {
        Json::Array(_) => &value[0],
        _ => value,
    }
}

#[test]
fn computed_field_is_the_same_in_json_csv_parquet_filters_and_sorting() {
    let columns = computed_fields().join(",");
    let members = computed_members();
    let session = session(&path(CLUSTER));
    let rows = lines(&["list", CLUSTER, "--json", "--columns", &columns]);
    assert_eq!(table(&[CLUSTER, "--columns", &columns], "").1.rows, rows);

    let csv = kafscope(
        &["export", CLUSTER, "--format=csv", "--columns", &columns],
        "",
    )
    .stdout;
    let cell = |value: &Json| match value {
        Json::Null => String::new(),
        Json::String(text) => text.clone(),
        Json::Array(list) => Vec::from_iter(list.iter().filter_map(Json::as_str)).join(" "),
        _ => value.to_string(),
    };
    let mut expected = vec![members.join(",")];
    for row in &rows {
        expected.push(Vec::from_iter(members.iter().map(|&name| cell(&row[name]))).join(","));
    }
    assert_eq!(Vec::from_iter(csv.lines()), expected);

    for (short, name) in computed_fields().iter().zip(members) {
        let value = |n: usize| first(&rows[n - 1][name]);
        let mut sorted = Vec::from_iter(1..=rows.len());
        let key = |n| (value(n).is_null(), value(n).as_f64(), value(n).as_str());
        sorted.sort_by(|&left, &right| key(left).partial_cmp(&key(right)).unwrap());
        let largest = sorted
            .iter()
            .map(|&n| value(n))
            .rfind(|value| !value.is_null());
        let largest = largest.unwrap_or_else(|| panic!("the sample has no {name}"));
        let has_largest = |n: &usize| match &rows[n - 1][name] {
            Json::Array(list) => list.contains(largest),
            value => value == largest,
        };
        let matching = Vec::from_iter((1..=rows.len()).filter(has_largest));
        for spelling in [short, name] {
            let numbers = |filter, sort| {
                let selection = Selection {
                    filter,
                    sort,
                    limit: None,
                };
                selection.numbers(&session, &session.index())
            };
            let sort = Sort::parse(spelling).unwrap();
            assert_eq!(numbers(None, Some(sort)), sorted, "{spelling}");
            // Ids are compared like a single string, and other lists are searched.
            let filter = Filter::parse(&format!("{spelling} == {largest}"))
                .or_else(|_| Filter::parse(&format!("{largest} in {spelling}")));
            assert_eq!(numbers(Some(filter.unwrap()), None), matching, "{spelling}");
        }
    }
}

#[test]
fn computed_field_is_documented_completed_and_shown_in_the_tui() {
    let session = session(&path(CLUSTER));
    let manual = fs::read_to_string(path("docs/FILTER.md")).unwrap();
    let help = kafscope(&["list", "--help"], "").stdout;
    let words = Vec::from_iter(help.split(|c: char| !(c.is_ascii_alphanumeric() || c == '_')));
    for (short, name) in computed_fields().iter().zip(computed_members()) {
        assert!(
            words.contains(&short.as_str()),
            "{short} is not in the help"
        );
        assert!(manual.contains(&format!("`{name}`")), "{name}");

        let (columns, sort) = (format!("n,{short}"), format!("-{short}"));
        let args = ["list", CLUSTER, "--columns", &columns, "--sort", &sort];
        let list = kafscope(&args, "").stdout;
        let mut tui = Session::on(SessionSource::new(&session, Catalogue::current()), 140, 40);
        tui.enter(":", &format!("columns {columns}"));
        tui.enter(":", &format!("sort {sort}"));
        let screen = tui.screen(140, 40).replace(['⟦', '⟧'], "");
        let top = Vec::from_iter(list.lines().nth(1).unwrap().split_whitespace());
        let shown = screen.lines().nth(4).unwrap().split_whitespace();
        assert!(top.len() > 1, "{list}");
        assert_eq!(Vec::from_iter(shown.take(top.len())), top, "{screen}");

        for (command, word) in [
            ("columns", short.as_str()),
            ("sort", short),
            ("filter", name),
        ] {
            let typed = format!(":{command} {}", &word[..word.len() - 1]);
            for key in typed.chars() {
                tui.press(&key.to_string().replace(' ', "<space>"));
            }
            tui.press("<tab>");
            let screen = tui.screen(140, 40).replace(['⟦', '⟧'], "");
            let prompt = screen.lines().last().unwrap();
            assert!(
                prompt.starts_with(&format!(":{command} {word}")),
                "{screen}"
            );
            tui.press("<esc>");
        }
    }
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
