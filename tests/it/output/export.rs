//! `export` to HTML, Markdown, SVG, JSON, CSV and capture files.

use std::{fs, path::Path};

use serde_json::Value as Json;

use crate::support::{
    export::{HOSTILE, capture, export, request},
    html_checker::{Element, elements},
    program::{Run, kafscope},
};

const TOPICS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
const WORKLOAD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/workload.pcap.zst");
const MALFORMED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/malformed.pcap");
const WRONG_SIZE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/wrong-size.txt");
const EXCHANGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/request-and-response.txt");
const LOGIN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/sasl-plain.hex");

fn temp_path(name: &str) -> (tempfile::TempDir, String) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(name).to_str().unwrap().to_owned();
    (dir, path)
}

fn by_class<'e>(elements: &'e [Element], class: &str) -> Vec<&'e Element> {
    let has_class = |element: &&Element| {
        let classes = element.attributes.get("class");
        classes.is_some_and(|classes| classes.split(' ').any(|c| c == class))
    };
    elements.iter().filter(has_class).collect()
}

#[test]
fn empty_table_has_a_header() {
    let (_dir, path) = temp_path("exchanges.csv");
    for columns in [[].as_slice(), &["--columns", "n,api,topics"]] {
        let header = export(&[&[TOPICS], columns, &["--format", "csv"]].concat(), "");
        let header = header.lines().next().unwrap().to_owned() + "\n";
        let none = ["export", TOPICS, "--filter", "api == 'Fetch'", "-o", &path];
        let run = kafscope(&[&none, columns].concat(), "");
        assert_eq!(run.status, 1);
        assert!(run.stderr.contains("no exchanges match the filter (24 total)"));
        assert_eq!(fs::read_to_string(&path).unwrap().replace('\r', ""), header);
    }
}

#[test]
#[ignore = "slow"]
fn pages_are_well_formed_and_link_bytes_and_fields() {
    for args in [
        &[TOPICS][..],
        &[TOPICS, "7"],
        &[TOPICS, "7", "--response"],
        &[WORKLOAD, "20-40", "--wide"],
        &[MALFORMED, "--messages", "all"],
        &[WRONG_SIZE],
        &[EXCHANGE],
        &[LOGIN],
    ] {
        let page = export(&[args, &["--format", "html"]].concat(), "");
        assert!(page.starts_with("<!DOCTYPE html>\n<html lang=\"en\">"));
        let all = elements(&page);
        let n_trees = by_class(&all, "tree").len();
        assert!(n_trees > 0);
        // Every run of bytes is a link to its row.
        for run in by_class(&all, "b") {
            assert_eq!(run.name, "a", "{run:?}");
        }
        assert_eq!(by_class(&all, "message").len(), n_trees);
        let has_heading = |name: &str| all.iter().any(|element| element.name == name);
        assert!(has_heading("h1") && has_heading("title") && has_heading("main"));
    }
}

#[test]
fn single_message_page_uses_short_ids() {
    let page = export(&[WRONG_SIZE, "--format", "html"], "");
    let all = elements(&page);
    let row = all.iter().find(|e| e.attributes.get("id").is_some_and(|id| id == "n2"));
    let classes = &row.unwrap().attributes["class"];
    assert_eq!(classes, "d2 frame has-error");
    let problems = by_class(&all, "problems");
    assert_eq!(problems.len(), 1);
    assert!(page.contains("the last field ends at the last byte"));
    assert!(page.contains("(line 2, column 12)"));
    assert_eq!(by_class(&all, "b")[0].attributes["class"], "b frame has-error");
}

#[test]
fn small_exports_match_their_snapshots() {
    let page = export(&["-", "--format", "html"], "00 12 00 00 00 00 00 07 00 01 3c");
    let body = page.split("<body>\n").nth(1).unwrap();
    let body = body.split("<script>").next().unwrap();
    insta::assert_snapshot!("export_page", body);
    let svg = export(&["-", "--format", "svg"], "00 12 00 00 00 00 00 07 00 01 3c");
    let lines = svg.split("</style>\n").nth(1).unwrap();
    insta::assert_snapshot!("export_picture", lines);
    let markdown = export(&["-", "--format", "markdown"], "00 12 00 00 00 00 00 07 00 01 3c");
    insta::assert_snapshot!("export_markdown", markdown);
}

#[test]
fn a_page_may_run_its_own_script_and_nothing_else() {
    let page = export(&[WRONG_SIZE, "--format", "html"], "");
    let all = elements(&page);
    let policy = all
        .iter()
        .find(|e| e.attributes.get("http-equiv").is_some_and(|v| v == "Content-Security-Policy"))
        .unwrap();
    let policy = &policy.attributes["content"];
    assert!(policy.starts_with("default-src 'none'; "), "{policy}");
    assert!(!policy.contains("unsafe"), "{policy}");
    for (name, directive) in [("script", "script-src"), ("style", "style-src")] {
        let found: Vec<_> = all.iter().filter(|element| element.name == name).collect();
        assert_eq!(found.len(), 1, "{name}");
        let hash = sha256(&found[0].text);
        assert!(policy.contains(&format!("{directive} 'sha256-{hash}'")), "{policy}");
    }
}

fn sha256(text: &str) -> String {
    use base64::Engine;
    use sha2::Digest;
    base64::engine::general_purpose::STANDARD.encode(sha2::Sha256::digest(text))
}

#[test]
fn hostile_names_are_text_in_every_format() {
    let frame = request(HOSTILE.as_bytes());
    let (_dir, path) = temp_path("hostile.pcap");
    fs::write(&path, capture(&[request(HOSTILE.as_bytes()), request(b"bad\xff\xfe`utf8")]))
        .unwrap();
    for (args, input) in [(&["-"][..], &frame[..]), (&[&path], &[])] {
        let page = export(&[args, &["--format", "html", "--wide"]].concat(), input);
        let all = elements(&page);
        assert_eq!(all.iter().filter(|e| e.name == "script").count(), 1);
        assert!(page.contains("&lt;script&gt;document.title=&#39;pwned&#39;"), "{page}");
        let svg = export(&[args, &["--format", "svg"]].concat(), input);
        let all = elements(&svg);
        assert!(all.iter().all(|element| element.name != "script"));
        let markdown = export(&[args, &["--format", "markdown"]].concat(), input);
        assert_captured_text_is_code(&markdown);
        let json = export(&[args, &["--format", "json"]].concat(), input);
        for line in json.lines() {
            assert!(line.chars().all(|c| !c.is_control() && c != '\u{202e}'));
            serde_json::from_str::<Json>(line).unwrap();
        }
    }
    let table = export(&[&path, "--format", "csv", "--columns", "n,topics,client"], "");
    assert_eq!(table.lines().next().unwrap().trim_end(), "n,topics,client");
    assert!(table.contains("\r\n1,\"'=1+1<script>"), "{table}");
    assert!(table.chars().all(|c| !c.is_control() || c == '\r' || c == '\n'));
    assert_eq!(table.lines().count(), 3);
}

/// Asserts that no captured text appears outside Markdown code spans and blocks.
fn assert_captured_text_is_code(markdown: &str) {
    let mut fence: Option<String> = None;
    for line in markdown.lines() {
        let ticks: String = line.chars().take_while(|&c| c == '`').collect();
        match &fence {
            Some(open) if *open == line => fence = None,
            Some(_) => {}
            None if ticks.len() >= 3 && line.ends_with("text") => fence = Some(ticks),
            None => {
                // A code span closes with as many backticks as it opens with.
                let mut rest = line;
                let mut plain = String::new();
                while let Some(at) = rest.find('`') {
                    plain.push_str(&rest[..at]);
                    let n = rest[at..].chars().take_while(|&c| c == '`').count();
                    let after = &rest[at + n..];
                    rest = after.split_once(&"`".repeat(n)).expect("closing backticks").1;
                }
                plain.push_str(rest);
                for forbidden in ["<", "script", "@", "\\", "'"] {
                    assert!(!plain.contains(forbidden), "{forbidden} in {plain}");
                }
            }
        }
    }
    assert_eq!(fence, None);
}

#[test]
fn secrets_stay_hidden_unless_they_are_asked_for() {
    for format in ["html", "markdown", "svg", "json"] {
        let args = [LOGIN, "--format", format];
        let shown = export(&[&args[..], &["--show-secrets"]].concat(), "");
        assert!(shown.contains("correct-horse"), "{format}: {shown}");
        let hidden = export(&args, "");
        assert!(!hidden.contains("correct-horse"), "{format}");
        assert!(!hidden.contains("72 65 63 74 2d"), "{format}");
        assert!(!hidden.contains("726563742d"), "{format}");
    }
}

/// The exchanges of a capture, without exchange, connection and packet numbers.
fn listed(path: &str) -> Vec<Json> {
    let run = kafscope(&["list", "--json", path], "");
    let lines = run.stdout.lines().map(|line| {
        let mut line: Json = serde_json::from_str(line).unwrap();
        line["n"] = Json::Null;
        line["connection"] = Json::Null;
        for side in ["request", "response"] {
            if line[side].is_object() {
                line[side]["packet"] = Json::Null;
            }
        }
        line
    });
    lines.collect()
}

#[test]
#[ignore = "slow"]
fn exported_capture_has_the_same_exchanges() {
    let all = listed(TOPICS);
    let (_dir, path) = temp_path("some.pcap");
    for (args, expected) in [
        (&[][..], all.clone()),
        (&["7"], vec![all[6].clone()]),
        (&["1-2", "24"], vec![all[0].clone(), all[1].clone(), all[23].clone()]),
        (&["3-20"], all[2..20].to_vec()),
        (
            &["--filter", "errors.size() > 0 && api == \"CreateTopics\""],
            vec![all[6].clone(), all[18].clone(), all[22].clone()],
        ),
    ] {
        export(&[&[TOPICS], args, &["--force", "--output", &path]].concat(), "");
        assert_eq!(listed(&path), expected, "{args:?}");
    }
    for n in 1..=all.len() {
        export(&[TOPICS, &n.to_string(), "--force", "-o", &path], "");
        assert_eq!(listed(&path), [all[n - 1].clone()], "{n}");
    }
}

#[test]
fn embedded_tls_secrets_are_exported_on_request() {
    let tls = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/tls.pcapng");
    let (_dir, path) = temp_path("some.pcapng");
    let run = kafscope(&["export", tls, "2", "-o", &path], "");
    assert!(run.stderr.contains("--show-secrets"), "{}", run.stderr);
    assert!(listed(&path).is_empty());
    export(&[tls, "2", "-o", &path, "--force", "--show-secrets"], "");
    // The entire connection is exported, because TLS records are decrypted in sequence.
    assert_eq!(listed(&path), listed(tls)[..2]);
}

#[test]
#[ignore = "slow"]
fn key_log_secrets_are_embedded_on_request() {
    let dir = tempfile::tempdir().unwrap();
    let decompressed = |name: &str| {
        let root = env!("CARGO_MANIFEST_DIR");
        let compressed = fs::read(format!("{root}/tests/data/captures/{name}.zst")).unwrap();
        let path = dir.path().join(name);
        fs::write(&path, zstd::decode_all(&compressed[..]).unwrap()).unwrap();
        path.to_str().unwrap().to_owned()
    };
    for (tls, keylog) in
        [("tls12_kafka.pcap", "tls12.keylog"), ("tls13_kafka.pcap", "tls13.keylog")]
    {
        let (tls, keylog) = (decompressed(tls), decompressed(keylog));
        let all = kafscope(&["list", "--json", "--keylog", &keylog, &tls], "").stdout;
        let path = dir.path().join("some.pcapng");
        let path = path.to_str().unwrap();
        let args = ["export", &tls, "1", "--keylog", &keylog, "--force", "-o", path];
        let run = kafscope(&args, "");
        assert!(run.stderr.contains("--show-secrets"), "{}", run.stderr);
        assert!(listed(path).is_empty());
        export(&[&args[1..], &["--show-secrets"]].concat(), "");
        let all: Vec<Json> = all.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        let of_first = all.iter().filter(|line| line["connection"] == all[0]["connection"]);
        assert_eq!(listed(path).len(), of_first.count());
        // Secrets of other connections are not exported.
        let (small, log) = (fs::read(path).unwrap(), fs::read(&keylog).unwrap());
        let randoms = |text: &[u8]| -> std::collections::HashSet<String> {
            let text = String::from_utf8_lossy(text).into_owned();
            let words = text.lines().filter_map(|line| line.split(' ').nth(1));
            let randoms = words.filter(|word| word.len() == 64);
            randoms.map(str::to_owned).collect()
        };
        let known = randoms(&log);
        let kept = known.iter().filter(|random| {
            let mut windows = small.windows(64);
            windows.any(|window| window == random.as_bytes())
        });
        assert_eq!(kept.count(), 1, "{tls}");
    }
}

#[test]
fn json_and_csv_follow_the_documented_format() {
    let json = export(&[TOPICS, "7", "--format", "json"], "");
    let lines: Vec<Json> = json.lines().map(|l| serde_json::from_str(l).unwrap()).collect();
    let kinds: Vec<_> = lines.iter().map(|line| (&line["type"], &line["kind"])).collect();
    assert_eq!(
        kinds,
        [
            (&"exchange".into(), &"api".into()),
            (&"message".into(), &"request".into()),
            (&"message".into(), &"response".into()),
        ] as [(&Json, &Json); 3]
    );
    assert_eq!(lines[0]["n"], 7);
    let columns = ["--format", "json", "--columns", "n,api", "--limit", "2", "--sort", "-n"];
    let json = export(&[&[TOPICS], &columns[..]].concat(), "");
    assert_eq!(
        json,
        "{\"n\":24,\"api\":\"GetTelemetrySubscriptions\"}\n{\"n\":23,\"api\":\"CreateTopics\"}\n"
    );
    let csv = export(&[TOPICS, "7", "15", "--format", "csv", "--columns", "+body.TimeoutMs"], "");
    assert_eq!(
        csv,
        "n,time,connection,client,server,api,version,client_id,topics,bytes,latency_ms,errors,body.TimeoutMs\r\n\
         7,2026-11-29T17:52:33.963692Z,2,127.0.0.1:54636,127.0.0.1:19092,CreateTopics,4,ck-admin,ck-topic,121,0.221,TOPIC_ALREADY_EXISTS,\r\n\
         15,2026-11-29T17:52:34.276873Z,3,127.0.0.1:54648,127.0.0.1:19092,Metadata,6,kafkajs-lab,\"[\"\"bad topic/..\"\",\"\"ck-dry\"\",\"\"ck-topic\"\",\"\"java-topic-hs\"\"]\",375,10.896,,\r\n"
    );
}

#[test]
fn message_limit_is_reported_and_can_be_lifted() {
    let page = |args: &[&str]| -> (Run, usize) {
        let run = kafscope(&[&["export", TOPICS, "--format", "html"], args].concat(), "");
        let n = by_class(&elements(&run.stdout), "exchange").len();
        (run, n)
    };
    let (run, n) = page(&["--messages", "3"]);
    assert_eq!(n, 3);
    let expected =
        "messages of 21 more exchanges omitted; use --messages all to export all of them";
    assert_eq!(run.stderr, format!("kafscope: {expected}\n"));
    assert!(run.stdout.contains(expected));
    let rows = run.stdout.matches("<tr id=\"row").count();
    assert_eq!(rows, 24, "the list should include every exchange");
    let (run, n) = page(&["--messages", "all"]);
    assert_eq!((n, run.stderr.as_str()), (24, ""));
    let long = kafscope(&["export", TOPICS, "--format", "markdown"], "");
    assert!(long.stderr.contains("a GitHub issue allows 65536"), "{}", long.stderr);
}

#[test]
fn output_file_is_written_atomically() {
    let (dir, path) = temp_path("topics.pcap");
    fs::copy(TOPICS, &path).unwrap();
    export(&[TOPICS, "7", "--force", "--output", &path], "");
    assert_eq!(listed(&path).len(), 1);
    let run = kafscope(&["export", TOPICS, "99", "--force", "--output", &path], "");
    assert_eq!(run.status, 1, "{}", run.stderr);
    assert_eq!(listed(&path).len(), 1);
    let names: Vec<_> = fs::read_dir(dir.path()).unwrap().collect();
    assert_eq!(names.len(), 1, "{names:?}");
    let run = kafscope(&["export", &path, "-o", "no-such-folder/a.html"], "");
    assert!(run.stderr.starts_with("kafscope: cannot write no-such-folder/a.html: "));
    assert_eq!(run.status, 2);
    assert!(!Path::new("no-such-folder").exists());
}

#[test]
fn incompatible_options_are_reported() {
    for (args, expected) in [
        (&[TOPICS][..], "--format"),
        (&[TOPICS, "-o", "x.doc"], "x.doc: cannot infer the format from the file name"),
        (&[WRONG_SIZE, "3", "--format", "html"], "exchange numbers apply only to captures"),
        (
            &[WRONG_SIZE, "--format", "csv"],
            "only captures can be exported as CSV, Parquet or packets",
        ),
        (&[WRONG_SIZE, "--format", "html", "--response"], "requires --api"),
        (
            &[TOPICS, "--format", "html", "--as", "RecordBatch"],
            "apply only to hex text or raw bytes, not to captures",
        ),
        (&[TOPICS, "--format", "html", "--sort", "nothing"], "--sort"),
    ] {
        let run = kafscope(&[&["export"], args].concat(), "");
        assert_eq!(run.status, 2, "{args:?}");
        assert!(run.stderr.contains(expected), "{args:?}: {}", run.stderr);
        assert_eq!(run.stdout, "");
    }
}

#[test]
#[ignore = "slow"]
fn evidence_links_to_its_field_or_names_its_packet() {
    let page = |name: &str, flags: &[&str]| {
        let path = format!("tests/data/incidents/{name}.pcap.zst");
        export(&[&[path.as_str(), "--format", "html"], flags].concat(), "")
    };
    let one_message = ["--finding", "1", "--messages", "1"];
    for flags in [&[][..], &["--redact"], &one_message] {
        let all = elements(&page("librdkafka-3.9.2-produce-failures", flags));
        let link = all.iter().find(|it| it.name == "a").unwrap();
        assert!(link.text.ends_with(".batch_length"), "{flags:?}: {link:?}");
        let id = link.attributes["href"].strip_prefix('#');
        let row = all.iter().skip_while(|it| it.attributes.get("id").map(String::as_str) != id);
        let texts: Vec<&str> = row.take(3).map(|it| it.text.as_str()).collect();
        assert_eq!(texts, ["", "", "batch_length"], "{flags:?}");
    }
    let all = elements(&page("librdkafka-3.9.2-advertised-listener", &[]));
    let mut texts = all.iter().map(|it| &it.text);
    assert!(texts.any(|text| text.starts_with("connection ") && text.contains(", packet ")));
}

#[test]
fn grids_mark_missing_bytes_with_a_caret() {
    for format in ["html", "svg"] {
        let carets = |sample| {
            kafscope(&["export", sample, "--format", format], "").stdout.matches(">^<").count()
        };
        assert_eq!([carets("samples/two-faults.txt"), carets(EXCHANGE)], [1, 0], "{format}");
    }
}
