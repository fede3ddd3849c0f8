//! Compares the time and peak memory of kafscope and tshark on the same generated captures.
//!
//! Run `cargo bench --bench versus_tshark [-- MEGABYTES [list]]`; `list` omits the slow comparisons
//! of JSON output. `TSHARK` names the program, by default `tshark`. The captures are cached in
//! `target/bench`.
//!
//! kafscope's time is the fastest of several runs. tshark runs once, and its time includes its start.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    unreachable_pub
)]

#[allow(dead_code, reason = "shared with other benchmarks")]
#[path = "traffic/command.rs"]
mod command;
#[allow(dead_code, reason = "shared with other benchmarks")]
#[path = "traffic/recording.rs"]
mod recording;
mod traffic;

use std::{env, fs, process::Command};

use command::{Measurement, kafscope, measure};
use traffic::{Workload, busy::Format};

/// Runs per kafscope command. The fastest, which had the least interference, is reported.
const RUNS: usize = 25;

/// Runs of the full decode, which takes longer.
const SHOW_RUNS: usize = 5;

/// Runs per tshark command; each can take minutes.
const TSHARK_RUNS: usize = 1;

/// How much larger the capture of a busy broker is. It has few messages for its size.
const BUSY_SCALE: u64 = 30;

/// The ports of the brokers and controllers in the recording of a cluster.
const CLUSTER_PORTS: &str = "21092-21195";

fn main() {
    let megabytes = command::number_argument().unwrap_or(20);
    let Ok(version) = Command::new(tshark()).arg("--version").output() else {
        println!("NOT MEASURED: {} is not installed", tshark());
        return;
    };
    let version = String::from_utf8_lossy(&version.stdout);
    println!("{}", version.lines().next().unwrap());
    let ours = measure(RUNS, &kafscope(), &["apis"]).ms();
    let theirs = measure(3, &tshark(), &["--version"]).ms();
    println!("start-up: kafscope apis {ours:.1} ms, tshark --version {theirs:.1} ms");
    let cluster = recording::cluster_capture(megabytes);
    compare_list("cluster", &cluster, CLUSTER_PORTS);
    let busy = Format::Json.capture(BUSY_SCALE * megabytes);
    compare_list("busy", &busy, "9092");
    for workload in Workload::ALL {
        let file = workload.file(megabytes, megabytes << 20);
        compare_list(workload.name(), &file, "9092");
        if !env::args().any(|argument| argument == "list") {
            compare_json(&file);
        }
    }
}

fn compare_list(name: &str, file: &str, ports: &str) {
    let megabytes = fs::metadata(file).unwrap().len() / 1_000_000;
    println!("\n{name}: {megabytes} MB");
    let list = measure(RUNS, &kafscope(), &["list", file]);
    let fields = measure_tshark(file, ports, &["-T", "fields", "-e", "kafka.api_key"]);
    report("list", "tshark -T fields -e kafka.api_key", &list, &fields);
    let chosen = measure(RUNS, &kafscope(), &["list", "--columns", "+date", file]);
    report("list --columns +date", "the same", &chosen, &fields);
}

fn compare_json(file: &str) {
    let list = measure(RUNS, &kafscope(), &["list", "--json", file]);
    let json = measure_tshark(file, "9092", &["-T", "json"]);
    report("list --json", "tshark -T json", &list, &json);
    let full = ["show", "--filter", "true", "--json", file];
    let full = measure(SHOW_RUNS, &kafscope(), &full);
    report("show --filter true --json", "the same", &full, &json);
}

fn measure_tshark(file: &str, ports: &str, output: &[&str]) -> Measurement {
    let decode_as = format!("tcp.port=={ports},kafka");
    let args = [&["-r", file, "-d", &decode_as, "-Y", "kafka"], output].concat();
    let usage = measure(TSHARK_RUNS, &tshark(), &args);
    assert!(usage.is_success, "tshark {args:?} failed");
    usage
}

fn tshark() -> String {
    env::var("TSHARK").unwrap_or_else(|_| "tshark".to_owned())
}

impl Measurement {
    fn ms(&self) -> f64 {
        1000.0 * self.time.as_secs_f64()
    }
}

fn report(ours: &str, theirs: &str, a: &Measurement, b: &Measurement) {
    println!(
        "  kafscope {ours:<36} {:>9.0} ms {:>7} KiB\n  {theirs:<45} {:>9.0} ms {:>7} KiB\n  {:.0} times faster, {:.1} % of the memory",
        a.ms(),
        a.memory,
        b.ms(),
        b.memory,
        b.ms() / a.ms(),
        100.0 * a.memory as f64 / b.memory as f64,
    );
}
