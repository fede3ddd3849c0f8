//! The documented layouts, reproduced exactly.

use crate::support::program::kafscope;

const PAGES: [(&str, &str, &str, &str); 4] = [
    ("delete-groups-request-v2", "DeleteGroups", "2", "--request"),
    ("delete-groups-response-v2", "DeleteGroups", "2", "--response"),
    ("delete-topics-request-v6", "DeleteTopics", "6", "--request"),
    ("delete-topics-response-v6", "DeleteTopics", "6", "--response"),
];

fn golden(name: &str) -> String {
    let dir = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden/reference");
    std::fs::read_to_string(format!("{dir}/{name}")).unwrap()
}

#[test]
fn layouts_match_the_reference() {
    for (page, api, version, direction) in PAGES {
        let part = |part: &str| {
            kafscope(&["layout", api, "--version", version, direction, "--only", part], "").stdout
        };
        assert_eq!(part("tree"), golden(&format!("{page}.tree")), "{page}");
        assert_eq!(part("hex"), golden(&format!("{page}.hex")), "{page}");
    }
}

#[test]
fn decoded_reference_bytes_differ_only_in_what_is_untrue_of_them() {
    for (page, api, version, direction) in PAGES {
        let hex = golden(&format!("{page}.hex"));
        let mut args = vec!["decode", "--only", "tree", direction];
        if direction == "--response" {
            args.extend(["--api", api, "--version", version]);
        }
        let tree = kafscope(&args, &hex).stdout;
        let documented = golden(&format!("{page}.tree"))
            .replace("one sample element follows", "1 element follows")
            .replace(", patched after encoding", "");
        assert_eq!(tree, documented, "{page}");
    }
}

#[test]
fn an_unknown_layout_is_a_one_line_error() {
    for args in [&["layout"][..], &["layout", "Fetch", "--version", "99"], &["nonsense"]] {
        let run = kafscope(args, "");
        assert_eq!((run.status, run.stderr.lines().count()), (2, 1), "{}", run.stderr);
        assert_eq!(run.stdout, "");
    }
}

/// The lines of the documented diagram, with its tagged field marked and where it is sent.
fn documented_diagram() -> Vec<String> {
    let documented = golden("create-topics-response-v7.wire");
    let mut lines = Vec::from_iter(documented.lines().map(str::to_owned));
    let field = lines.iter().position(|line| line.starts_with("TopicConfigErrorCode")).unwrap();
    let field = lines.remove(field).replace(" int16", " tag 0: int16");
    let configs = lines.iter().position(|line| line.starts_with("Configs")).unwrap();
    lines.insert(configs + 2, field);
    lines
}

/// The reference has no indentation.
#[test]
fn the_wire_diagram_matches_the_reference() {
    let run =
        kafscope(&["layout", "CreateTopics", "--version", "7", "--response", "--only", "wire"], "");
    let (diagram, notes) = run.stdout.split_once("\n\n").unwrap();
    let lines: Vec<&str> = diagram.lines().map(str::trim_start).collect();
    assert_eq!(lines, documented_diagram());
    assert_eq!(
        notes,
        "TopicConfigErrorCode of CreatableTopicResult is a tagged field (tag 0), sent \
         only if it differs from its default\n"
    );
}

#[test]
fn the_schema_notation_matches_the_reference() {
    let args = ["schema", "CreateTopicsResponse:7", "--notation"];
    let run = kafscope(&args, "");
    // The reference has the tagged field where it is defined, and does not mark it.
    let documented = golden("create-topics-response-v7.notation")
        .replace("      \"TopicConfigErrorCode\": int16,\n", "")
        .replace("}]?\n", "}]?,\n      \"TopicConfigErrorCode\": (tag 0) int16\n");
    assert_eq!(run.stdout, format!("CreateTopicsResponse v7\n{documented}"));
}

#[test]
fn a_page_starts_with_the_purpose_and_labels_nested_structs() {
    let args = ["layout", "CreateTopics", "--version", "7", "--response"];
    let page = kafscope(&args, "").stdout;
    assert!(page.starts_with("CreateTopics\n\nWhat is CreateTopics?\n"));
    let (_, diagram) = page.split_once("Wire Diagram\n\n").unwrap();
    let diagram = diagram.split("\n\n").next().unwrap();
    for nested in [
        "\ntagged var\nEach element of Topics:\n  Name ",
        " tag 0: int16 · 2B\n  Each element of Configs:\n    Name ",
    ] {
        assert!(diagram.contains(nested), "{diagram}");
    }
    let rows = diagram.lines().map(str::trim_start);
    let rows: Vec<&str> = rows.filter(|row| !row.ends_with(':')).collect();
    assert_eq!(rows, documented_diagram());
}
