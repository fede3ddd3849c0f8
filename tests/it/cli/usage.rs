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
    let (_, examples) = page.split_once("\nExamples:\n").expect(help);
    assert!(examples.lines().all(|line| line.len() <= 80), "{examples}");
    let lines = examples.lines().map(str::trim);
    let lines = lines.filter(|line| !line.starts_with('#') && line.contains("kafscope "));
    lines.map(str::to_owned).collect()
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
fn every_command_has_examples_that_work() {
    let dir = tempfile::tempdir().unwrap();
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("samples");
    for (sample, name) in [
        ("topics.pcap", "kafka.pcap"),
        ("delete-topics-request.hex", "request.hex"),
    ] {
        fs::copy(samples.join(sample), dir.path().join(name)).unwrap();
    }
    let programs = Path::new(env!("CARGO_BIN_EXE_kafscope")).parent().unwrap();
    let help = run("--help").stdout;
    let list = help.split("Commands:\n").nth(1).unwrap();
    let rows = list.lines().take_while(|row| !row.is_empty());
    let names = rows.filter_map(|row| row[2..].split(' ').next());
    let names: Vec<&str> = names.filter(|name| !matches!(*name, "" | "help")).collect();
    assert!(names.len() >= 17, "{names:?}");
    for name in names.into_iter().chain([""]) {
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
        ("layout Produce 9", "--version 9", "layout"),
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
        (
            "stats FILE --sort -latency --limit 3",
            "stats FILE --sort latency --top 3",
        ),
        ("stats FILE --sort bytes:desc", "stats FILE --sort bytes"),
        ("schema Produce --version 9", "schema Produce:9"),
        ("layout Heartbeat --version v1", "layout Heartbeat:1"),
        (
            &format!("{response} Heartbeat:0"),
            &format!("{response} Heartbeat --version 0"),
        ),
    ] {
        let (first, second) = (run(one), run(other));
        assert_eq!(first.status, 0, "{one}: {}", first.stderr);
        assert_eq!(first.stdout, second.stdout, "{one}");
    }
    let conflict = run("schema Produce:8 --version 9").stderr;
    assert!(conflict.contains("contradicts --version 9"), "{conflict}");
}
