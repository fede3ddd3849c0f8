//! Compares the commands that decode messages with `list` on real cluster traffic, and `records`
//! with Kafka's DumpLogSegments on a log segment, and broken messages with correct ones.
//!
//! Run `cargo bench --bench commands [-- MEGABYTES]`. `KAFKA_CLASSPATH` names Kafka's jars if
//! `tests/interop` has not downloaded them. The inputs are cached in `target/bench`.
//! `-- broken` measures only the broken messages, also with the binary that `BASELINE` names.
//! With `CAPTURE=FILE`, it only compares the commands with `list`, on that capture, which needs a finding.
//!
//! Each repetition of the recording has its own cluster id, addresses and times. A time is the fastest of
//! five runs, with the output discarded. Like every benchmark that runs a command, it measures the binary
//! that `KAFSCOPE` names, if it is set.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    unreachable_pub
)]

#[path = "messages/broken.rs"]
mod broken;
#[allow(dead_code, reason = "shared with other benchmarks")]
#[path = "traffic/command.rs"]
mod command;
#[path = "traffic/recording.rs"]
mod recording;
mod traffic;

use std::{env, fs};

use command::{Measurement, kafscope, measure, succeeds};

/// Runs per kafscope command. The fastest, which had the least interference, is reported.
const RUNS: usize = 5;

const FILTERS: [(&str, &str); 4] = [
    ("a field of Fetch requests", "body.MaxWaitMs > 1000"),
    ("a field of most responses", "body.ThrottleTimeMs > 0"),
    (
        "a field of each partition",
        "response.body.Responses.exists(t, t.Partitions.exists(p, p.HighWatermark > 1000))",
    ),
    (
        "a key of fetched records",
        "response.body.Responses.exists(t, t.Partitions.exists(p, \
         p.Records.exists(b, b.records.exists(r, r.key == 'key-1'))))",
    ),
];

const COMMANDS: [&str; 8] = [
    "list --columns +info",
    "show --filter true --json",
    "stats",
    "stats --timeline",
    "check",
    "records",
    "export --format pcap",
    "export --format pcap --finding 1 --redact",
];

/// The main class in current and in older releases.
const DUMP_CLASSES: [&str; 2] =
    ["org.apache.kafka.tools.DumpLogSegments", "kafka.tools.DumpLogSegments"];

fn main() {
    if let Ok(capture) = env::var("CAPTURE") {
        return versus_list(&capture);
    }
    let megabytes = command::number_argument().unwrap_or(100);
    broken::versus_correct();
    if env::args().any(|argument| argument == "broken") {
        return;
    }
    versus_list(&recording::cluster_capture(megabytes));
    check_small_requests(megabytes);
    versus_dump_log_segments(megabytes);
}

/// The worst case for `check`: every message is decoded, and `list` has little to do.
fn check_small_requests(megabytes: u64) {
    let file = traffic::Workload::SmallRequests.file(megabytes, megabytes * 1_000_000);
    let [list, check] = ["list", "check"].map(|name| measure(RUNS, &kafscope(), &[name, &file]));
    println!("\nsmall requests, {megabytes} MB\n{}", row("list", &list));
    let ratio = check.time.div_duration_f64(list.time);
    println!("{} {ratio:>6.1}x", row("check", &check));
}

fn versus_list(file: &str) {
    let run = |args: &[&str]| measure(RUNS, &kafscope(), &[args, &[file]].concat());
    println!("{file}: time and peak memory, and their ratios to list");
    let list = run(&["list"]);
    let report = |name: &str, usage: &Measurement| {
        let time = usage.time.div_duration_f64(list.time);
        let memory = usage.memory as f64 / list.memory as f64;
        println!("{} {time:>6.1}x {memory:>5.1}x", row(name, usage));
    };
    report("list", &list);
    for (name, filter) in FILTERS {
        let usage = run(&["list", "--filter", filter]);
        report(&format!("list --filter: {name}"), &usage);
    }
    for command in COMMANDS {
        report(command, &run(&Vec::from_iter(command.split(' '))));
    }
    report("diff with itself", &run(&["diff", file]));
}

fn versus_dump_log_segments(megabytes: u64) {
    let file = recording::log_segment(megabytes);
    println!("\nlog segment of small records, {megabytes} MB");
    let dump = dump_log_segments(&file);
    match &dump {
        Some(dump) => println!("{}", row("DumpLogSegments --print-data-log", dump)),
        None => println!(
            "  DumpLogSegments NOT MEASURED: it needs java, and KAFKA_CLASSPATH with the \
             kafka-tools jar and its dependencies"
        ),
    }
    for command in ["records", "records --json"] {
        let args: Vec<_> = command.split(' ').chain([file.as_str()]).collect();
        let usage = measure(RUNS, &kafscope(), &args);
        let ratio = dump.as_ref().map_or(String::new(), |dump| {
            format!(" {:>6.1}x faster", dump.time.div_duration_f64(usage.time))
        });
        println!("{}{ratio}", row(command, &usage));
    }
}

/// Runs DumpLogSegments once; `None` if it is not installed.
fn dump_log_segments(file: &str) -> Option<Measurement> {
    let class_paths = match env::var("KAFKA_CLASSPATH") {
        Ok(class_path) => vec![class_path],
        Err(_) => downloaded_class_paths(),
    };
    let mut candidates = class_paths
        .iter()
        .flat_map(|class_path| DUMP_CLASSES.map(|class| ["-cp", class_path.as_str(), class]));
    let tool = candidates.find(|tool| succeeds("java", &[&tool[..], &["--version"]].concat()))?;
    let args = [&tool[..], &["--print-data-log", "--files", file]].concat();
    let usage = measure(1, "java", &args);
    assert!(usage.is_success, "java {args:?} failed");
    Some(usage)
}

/// The jars of each release that the interoperability test has downloaded.
fn downloaded_class_paths() -> Vec<String> {
    let releases = fs::read_dir("target/interop").into_iter().flatten().flatten();
    releases.map(|release| format!("{}/libs/*", release.path().display())).collect()
}

fn row(name: &str, usage: &Measurement) -> String {
    let ms = usage.time.as_millis();
    let mib = usage.memory >> 10;
    format!("  {name:<42} {ms:>7} ms {mib:>5} MiB")
}
