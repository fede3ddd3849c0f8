//! Values that outgrow a row can be read, compared and filtered.

use std::assert_matches;

use serde_json::json;

use crate::support::{
    capture_builder::lines,
    program::{Run, kafscope},
    random::Random,
    tui_shop::{hex, produced},
};

fn diff<V: AsRef<[u8]>>(values: [V; 2], flags: &[&str]) -> Run {
    kafscope(&[&["diff", "-", "1", "2", "--request"], flags].concat(), produced(&values).file())
}

/// The paths, below the value, of the fields that differ.
fn changed_fields(values: [&str; 2]) -> Vec<String> {
    let lines = lines(&diff(values, &["--json"]));
    let line = lines.iter().find(|it| it["path"].as_str().unwrap().ends_with(".value")).unwrap();
    let paths =
        line["fields"].as_array().into_iter().flatten().map(|it| it["path"].as_str().unwrap());
    paths.map(|path| path.split_once(".value").unwrap().1.to_owned()).collect()
}

#[test]
fn text_with_line_breaks_is_text() {
    let traffic = produced(&["<a>\r\n\t\x1b[1m</a>", "a\0b", "\n"]);
    let shown = traffic.run(&["show", "--filter=true", "--only=tree"]).stdout;
    assert!(shown.contains("= 0x0a "), "{shown}");
    assert!(
        shown.contains(r#"= "<a>\r\n\t\u{1b}[1m</a>""#) && shown.contains("= 0x610062"),
        "{shown}"
    );
}

#[test]
fn diff_names_the_changed_fields_of_a_decoded_value() {
    let values =
        ["north", "south"].map(|it| json!({"pad": "x".repeat(300), "owner": it}).to_string());
    let text = diff(values, &[]).stdout;
    assert!(text.contains(r#".value.owner  "north" -> "south""#), "{text}");
    assert_eq!(changed_fields([r#"{"a":1,"b":2}"#, r#"{"b":3,"a":1}"#]), [".b"]);
    assert_eq!(changed_fields([r#"{"a":1}"#, r#"{"b":1}"#]), [".b", ".a"]);
    assert_eq!(changed_fields([r#"{"a":["x","y"]}"#, r#"{"a":["y","x"]}"#]), [".a[0]", ".a[1]"]);
    assert_eq!(changed_fields([r#"{"a":[1,2,3,4]}"#, r#"{"a":[2,3,4,5]}"#]), [".a[0]", ".a[3]"]);
    assert_eq!(changed_fields([r#"{"a":[0,0,0,0]}"#, r#"{"a":[0,5,0,0]}"#]), [".a[1]"]);
    assert!(changed_fields([r#"{"a":1}"#, r#"{ "a": 1 }"#]).is_empty());
}

#[test]
fn diff_shows_the_content_of_an_object_that_one_value_lacks() {
    let values = [r#"{"a":null,"b":[]}"#, r#"{"a":{"city":"Oslo","n":[1,2]},"b":{}}"#];
    let text = diff(values, &[]).stdout;
    assert!(text.contains(r#".a  null -> {city: "Oslo", n: [1, 2]}"#), "{text}");
    assert!(text.contains(".b  [] -> {}"), "{text}");
    let text = diff(["[]", "{}"], &[]).stdout;
    assert!(text.lines().any(|it| it.contains(r#""[]""#) && it.contains(r#""{}""#)), "{text}");
    assert!(diff(values, &["--json"]).stdout.contains(r#"{city: \"Oslo\""#));
}

#[test]
fn an_inserted_object_is_one_change() {
    let mut random = Random(3);
    for len in 1..12 {
        let mut items = Vec::from_iter((0..len).map(|id| json!({"id": id, "tags": ["a"]})));
        let (was, at) = (json!({"items": items}).to_string(), random.below(len + 1));
        items.insert(at, json!({"id": 99, "tags": []}));
        let is = json!({"items": items}).to_string();
        assert_eq!(changed_fields([&was, &is]), [format!(".items[{at}]")]);
    }
}

#[test]
fn each_repeated_field_is_compared_alone_and_a_map_has_no_order() {
    let directory = tempfile::tempdir().unwrap();
    let schema = directory.path().join("m.proto");
    let fields = "map<string, int32> m = 1; repeated string a = 2; repeated string b = 3;";
    std::fs::write(&schema, format!("syntax = \"proto3\"; message M {{ {fields} }}")).unwrap();
    let (x, y) = ("\n\x05\n\x01x\x10\x01", "\n\x05\n\x01y\x10\x02");
    let values = [format!("{x}{y}\x1a\x01q"), format!("{y}{x}\x12\x01p\x1a\x01q")];
    let text = diff(values, &["--value-schema", schema.to_str().unwrap()]).stdout;
    let changes = Vec::from_iter(text.lines().filter(|line| line.contains(".value")));
    assert_matches!(changes[..], [it] if it.starts_with('+') && it.contains("\"p\""), "{text}");
}

#[test]
fn a_wide_diff_shows_every_change_of_a_long_text() {
    let values = ["north", "south"].map(|it| format!("{it}{}{it}", "x".repeat(6_000)));
    assert!(diff(values, &["--wide"]).stdout.contains("xsouth"));
}

#[test]
fn diff_shows_the_first_difference_wherever_it_is() {
    let mut random = Random(5);
    for n in 0..16 {
        let (before, after) = (random.below(5 << (n / 2)), random.below(100));
        let filler = if n % 2 == 0 { "é" } else { "\0" };
        let values =
            ["NO", "SO"].map(|it| [filler.repeat(before), filler.repeat(after + 1)].join(it));
        let text = diff(values, &[]).stdout;
        let line = text.lines().find(|line| line.contains(".value ")).unwrap();
        for change in ["NO", "SO"] {
            let shown = if n % 2 == 0 { change.to_owned() } else { hex(change.as_bytes()) };
            assert!(line.contains(&shown) && !line.contains("\\x") && line.len() < 500, "{line}");
        }
    }
}

#[test]
fn a_filter_reports_the_values_beyond_a_limit() {
    let deep = format!(r#"{{"a":1,"b":{}{}}}"#, "[".repeat(200), "]".repeat(200));
    let traffic = produced(&[deep.as_str(), r#"{"a":1}"#, r#"{"a":1,"#]);
    let errors = traffic.run(&["records", "--raw", "--columns=value_error"]).stdout;
    assert!(
        errors.starts_with("JSON nesting exceeds") && errors.contains("\ninvalid JSON"),
        "{errors}"
    );
    for filter in ["value.a == 1", "has(value.b)", "value.b.exists(it, it != null)"] {
        let stderr = traffic.run(&["records", "--filter", filter]).stderr;
        assert!(
            stderr.contains("skipped 1 record with a batch, key or value that exceeds"),
            "{filter}: {stderr}"
        );
    }
    assert!(
        !traffic.run(&["records", "--filter", "value_error == null"]).stderr.contains("skipped")
    );
    let stderr = traffic.run(&["list", "--filter", "embedded.exists(e, e.value.a == 1)"]).stderr;
    assert!(stderr.contains("skipped 1 exchange with a batch, key or value"), "{stderr}");
}

#[test]
#[ignore = "slow"]
fn a_cut_tree_has_the_headers_after_a_large_value() {
    let traffic = produced(&[json!(vec![0; 60_000]).to_string()]);
    let shown = traffic.run(&["show", "--filter=true", "--only=tree"]).stdout;
    assert!(shown.contains("use --wide") && shown.contains("\"4bf9\""));
}
