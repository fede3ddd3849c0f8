//! Help examples, suggestions for typos, and spellings that the commands share.

use std::{fs, path::Path, process::Command};

use crate::support::program::{Run, kafscope};

fn run(line: &str) -> Run {
    let capture = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
    let words = line.split_whitespace();
    let args = words.map(|word| if word == "FILE" { capture } else { word });
    kafscope(&args.collect::<Vec<_>>(), "")
}

/// The command lines in the examples of a help page.
fn examples(help: &str) -> Vec<String> {
    let page = run(help).stdout;
    let (start, rest) = page.split_once("\nExamples:\n").expect(help);
    assert!(!start.contains("Options:"), "{page}");
    let examples = rest.lines().take_while(|line| line.is_empty() || line.starts_with(' '));
    assert!(examples.clone().all(|line| line.len() <= 80), "{page}");
    let lines = examples.map(str::trim);
    let lines = lines.filter(|line| !line.starts_with('#') && line.contains("kafscope "));
    lines.map(str::to_owned).collect()
}

/// Every command, according to the completion script.
fn commands() -> Vec<String> {
    let script = run("completions fish").stdout;
    let lines = script.lines().filter(|line| line.contains("__fish_kafscope_needs_command\" -a"));
    let names = lines.filter_map(|line| line.split(" -a \"").nth(1)?.split('"').next());
    let names: Vec<String> = names.filter(|name| *name != "help").map(String::from).collect();
    assert!(names.len() >= 17, "{names:?}");
    names
}

/// The part of an example that a test can run: no other program but `echo`, and no redirection.
/// Examples that capture, wait or take long are only parsed.
fn runnable(example: &str) -> String {
    let stages = example.split(" | ");
    let stages = stages.filter(|stage| stage.starts_with("kafscope ") || stage.starts_with("echo"));
    let mut line = stages.collect::<Vec<_>>().join(" | ");
    if line.contains(" completions ") {
        line.truncate(line.find('>').unwrap_or(line.len()));
    }
    let is_only_parsed = |word| matches!(word, "-i" | "-" | "--follow" | "site");
    if line.split(' ').any(is_only_parsed) {
        line += " --help";
    }
    line
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn every_command_has_examples_that_work() {
    let dir = tempfile::tempdir().unwrap();
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("samples");
    for (sample, name) in [
        ("topics.pcap", "kafka.pcap"),
        ("topics.pcap", "before.pcap"),
        ("topics.pcap", "after.pcap"),
        ("delete-topics-request.hex", "request.hex"),
    ] {
        fs::copy(samples.join(sample), dir.path().join(name)).unwrap();
    }
    let programs = Path::new(env!("CARGO_BIN_EXE_kafscope")).parent().unwrap();
    for name in commands().iter().map(String::as_str).chain([""]) {
        let [brief, all] = ["-h", "--help"].map(|flag| examples(&format!("{name} {flag}")));
        assert!(!brief.is_empty() && all.starts_with(&brief), "{name}");
        for example in all {
            assert!(example.contains(&format!("kafscope {name}")), "{example}");
            let output = Command::new("/bin/sh")
                .args(["-c", &runnable(&example)])
                .env("PATH", programs)
                .current_dir(&dir)
                .output()
                .unwrap();
            let stderr = String::from_utf8_lossy(&output.stderr);
            let has_run = matches!(output.status.code(), Some(0 | 1));
            assert!(has_run, "{example}: {stderr}");
        }
    }
}

#[test]
fn the_proxy_is_an_option_and_no_command() {
    for line in ["proxy", "proxy localhost:9092"] {
        assert!(run(line).stderr.contains("did you mean --proxy HOST:PORT?"), "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn typos_get_a_suggestion_and_the_right_help_page() {
    for (line, meant, command) in [
        ("stat FILE", "stats", "stats"),
        ("lsit FILE --columns n", "list", "list"),
        ("--color never chekc FILE", "check", "check"),
        ("groups FILE", "stats --groups", "stats"),
        ("a.pcap list", "list a.pcap", "list"),
        ("Produce", "layout Produce", "layout"),
        ("list FILE --filtr x", "--filter", "list"),
        ("list FILE --colour=never", "--color", "list"),
        ("list FILE --top 3", "--limit", "list"),
        ("export FILE --json", "--format json", "export"),
        ("connections FILE", "stats --by endings", "stats"),
        ("stats FILE --by api,topci", "topic", "stats"),
        ("stats FILE --sort -latncy", "latency", "stats"),
        ("check FILE --fail-on warn", "warning", "check"),
    ] {
        let run = run(line);
        let end = format!("; did you mean {meant}? (see kafscope {command} --help)\n");
        assert!(run.stderr.ends_with(&end), "{line}: {}", run.stderr);
        assert_eq!((run.status, run.stderr.lines().count()), (2, 1), "{line}");
    }
    let elsewhere = run("list FILE --redact").stderr;
    assert!(elsewhere.ends_with("an option of export; see kafscope list --help\n"));
    for line in ["stats.pcap", "ff ff ff ff", "src", "FILE --by api"] {
        assert!(!run(line).stderr.contains("no such command"), "{line}");
    }
}

#[test]
fn commands_share_their_spellings() {
    let response = "decode --response 0000000600000001001b --api";
    for (one, other) in [
        ("stats FILE --sort -latency --limit 3", "stats FILE --sort latency --top 3"),
        ("stats FILE --sort bytes:desc", "stats FILE --sort bytes"),
        ("schema Produce --version 9", "schema Produce:9"),
        ("schema Produce 9", "schema Produce:9"),
        ("layout DeleteTopics 5", "layout DeleteTopics --version 5"),
        ("example Heartbeat v1", "example Heartbeat:1"),
        ("layout Heartbeat --version v1", "layout Heartbeat:1"),
        (&format!("{response} Heartbeat:0"), &format!("{response} Heartbeat --version 0")),
    ] {
        let (first, second) = (run(one), run(other));
        assert_eq!(first.status, 0, "{one}: {}", first.stderr);
        assert_eq!(first.stdout, second.stdout, "{one}");
    }
    let conflict = run("schema Produce:8 --version 9").stderr;
    assert!(conflict.contains("contradicts version 9"), "{conflict}");
}

#[test]
#[ignore = "slow"]
fn brief_help_fits_a_screen_and_the_full_help_has_the_rest() {
    let page = |args: &[&str], columns: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
        let output = command.args(args).env("COLUMNS", columns).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    for columns in ["80", "100"] {
        let program = page(&["-h"], columns);
        assert!(program.lines().count() <= 50, "{program}");
        for name in commands() {
            assert!(program.contains(&format!("\n  {name} ")), "{name}");
            let brief = page(&[&name, "-h"], columns);
            assert!(brief.lines().count() <= 40, "{brief}");
        }
    }
    let full = page(&["check", "--help"], "100");
    let order = ["Examples:", "--fail-on <", "Input:", "--keylog", "Live capture:", "--key-schema"];
    let positions = order.map(|text| full.find(text).expect(text));
    assert!(positions.is_sorted(), "{full}");
}

#[test]
#[ignore = "slow"]
fn topic_and_key_select_from_a_capture() {
    let capture = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/cluster.pcap.zst");
    let of_topic = r#""orders" in topics"#;
    let cases: [(&[&str], &[&str], &str); 6] = [
        (&["list"], &["--topic", "orders"], of_topic),
        (&["stats"], &["--topic", "orders"], of_topic),
        (&["show"], &["--topic", "orders"], of_topic),
        (&["export", "--format", "csv"], &["--topic", "orders"], of_topic),
        (&["records"], &["--topic", "orders"], r#"topic == "orders""#),
        (
            &["records"],
            &["--key", "order-1004", "--filter", r#"api == "Fetch" || offset < 0"#],
            r#"key == "order-1004" && api == "Fetch""#,
        ),
    ];
    for (command, options, filter) in cases {
        let run = |options: &[&str]| kafscope(&[command, &[capture], options].concat(), "");
        let selected = run(options);
        assert_eq!(selected.status, 0, "{command:?}: {}", selected.stderr);
        assert_eq!(selected.stdout, run(&["--filter", filter]).stdout);
        assert_ne!(selected.stdout, run(&[]).stdout, "{command:?}");
    }
}

#[test]
fn a_period_without_exchanges_names_that_of_the_capture() {
    let first = run("list FILE --columns time --limit 1").stdout;
    let start = &first.lines().nth(1).unwrap()[..8];
    for command in ["list", "stats", "show", "export --format csv"] {
        for period in ["--until 2001-01-01", &format!("--since {start} --until {start}.000001")] {
            let stderr = run(&format!("{command} FILE {period}")).stderr;
            assert!(stderr.contains("UTC") && stderr.contains(start), "{stderr}");
        }
    }
    assert!(!run("list FILE --filter n==0").stderr.contains("UTC"));
}

#[test]
fn error_explains_a_kind_of_finding() {
    let explained = run("error poll-timeout");
    assert_eq!(explained.status, 0, "{}", explained.stderr);
    assert!(explained.stdout.contains("poll"), "{}", explained.stdout);
    let confirmation = r#"to confirm   Run "kafscope stats --groups"."#;
    assert!(explained.stdout.contains(confirmation), "{}", explained.stdout);
    assert!(run("error poll-timeou").stderr.contains("did you mean poll-timeout?"));
}

#[test]
fn a_pipe_needs_no_dash() {
    for file in ["samples/topics.pcap", "samples/delete-topics-request.hex"] {
        let input = fs::read(file).unwrap();
        let (bare, dashed) = (kafscope(&[], &input), kafscope(&["-"], &input));
        assert_eq!((bare.status, bare.stdout), (0, dashed.stdout));
    }
    assert!(kafscope(&[], "").stderr.contains("expected a capture or a command"));
}

#[test]
fn open_and_a_short_version_flag_get_their_equivalents() {
    let stderr = kafscope(&["open", "samples/topics.pcap"], "").stderr;
    assert!(stderr.contains("did you mean kafscope samples/topics.pcap?"), "{stderr}");
    assert!(kafscope(&["-v"], "").stderr.contains("did you mean --version?"));
}

#[test]
fn the_manual_describes_every_option_of_every_command() {
    let manual = run("man").stdout.replace("\\-", "-");
    assert!(!manual.contains("(1)"));
    let mut sections = manual.split("\n.SS ");
    let shared = sections.next().unwrap();
    for command in commands() {
        let title = format!("\"kafscope {command}\"");
        let own = sections.clone().find(|section| section.starts_with(&title)).expect(&command);
        let help = run(&format!("{command} --help")).stdout;
        let headings =
            help.lines().filter(|it| it.starts_with("  -") || it.starts_with("      --"));
        for option in headings.filter_map(|it| it.split(' ').find(|word| word.starts_with("--"))) {
            let name = format!("\\fB{}\\fR", option.trim_end_matches('.'));
            let mut entries = [shared, own].into_iter().flat_map(|it| it.split(".TP\n").skip(1));
            let is_described = entries.any(|entry| {
                let (heading, text) = entry.split_once('\n').unwrap();
                heading.contains(&name) && text.starts_with(|c: char| c != '.' && c != '\n')
            });
            assert!(is_described, "{command} {option}");
        }
    }
}

#[test]
fn the_main_page_is_short_and_the_manual_page_has_the_whole_text() {
    let [help, manual] = ["--help", "man"].map(|word| kafscope(&[word], "").stdout);
    assert!(help.lines().count() <= 120, "{help}");
    for option in ["--keylog", "--rotate-size", "--tls-ca", "--schema-registry"] {
        assert!(help.contains(option), "{option}");
    }
    assert!(manual.contains("KAFSCOPE_TLS_CA_PASSWORD"));
    assert_eq!(kafscope(&["help"], "").stdout, help);
}

#[test]
fn a_layout_is_that_of_the_side_or_the_structure_that_is_named() {
    let layout = |args: &[&str]| kafscope(&[&["layout"], args].concat(), "");
    assert_eq!(layout(&["FetchResponse"]).stdout, layout(&["Fetch", "--response"]).stdout);
    assert_eq!(layout(&["FetchResponse", "--request"]).status, 2);
    let notation = layout(&["SyncGroupResponse", "--only", "notation"]).stdout;
    assert!(notation.contains("bytes (ConsumerProtocolAssignment)"), "{notation}");
    let hex = layout(&["ConsumerProtocolAssignment", "1", "--only", "hex"]).stdout;
    assert!(hex.replace(' ', "").starts_with("0001"), "{hex}");
}
