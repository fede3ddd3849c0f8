//! Compares the time and peak memory of kafscope and tshark on the same generated captures.
//!
//! Run `cargo bench --bench versus_tshark [-- MEGABYTES]` with tshark installed. The captures are
//! cached in `target/bench`.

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
mod traffic;

use std::fs;

use command::{Measurement, measure};
use traffic::Workload;

/// Runs per kafscope command. The fastest, which had the least interference, is reported.
const RUNS: usize = 25;

/// Runs of the full decode, which takes longer.
const SHOW_RUNS: usize = 5;

/// Runs per tshark command; each can take minutes.
const TSHARK_RUNS: usize = 1;

fn main() {
    let megabytes = std::env::args()
        .skip(1)
        .find_map(|argument| argument.parse().ok())
        .unwrap_or(20);
    let kafscope = &command::kafscope();
    let start = measure(RUNS, kafscope, &["apis"]);
    println!("start-up: kafscope apis {:.1} ms", start.ms());
    for workload in Workload::ALL {
        let file = workload.file(megabytes, megabytes << 20);
        println!(
            "\n{}: {} MB",
            workload.name(),
            fs::metadata(&file).unwrap().len() >> 20
        );
        let list = measure(RUNS, kafscope, &["list", &file]);
        let tshark = |more: &[&str], runs| {
            let args = ["-r", &file, "-d", "tcp.port==9092,kafka", "-Y", "kafka"];
            measure(runs, "tshark", &[&args, more].concat())
        };
        let fields = tshark(&["-T", "fields", "-e", "kafka.api_key"], TSHARK_RUNS);
        report("list", "tshark -T fields -e kafka.api_key", &list, &fields);
        let chosen = measure(RUNS, kafscope, &["list", "--columns", "+date", &file]);
        report("list --columns +date", "the same", &chosen, &fields);
        let list = measure(RUNS, kafscope, &["list", "--json", &file]);
        let json = tshark(&["-T", "json"], TSHARK_RUNS);
        report("list --json", "tshark -T json", &list, &json);
        let full = ["show", "--filter", "true", "--json", &file];
        let full = measure(SHOW_RUNS, kafscope, &full);
        report("show --filter true --json", "the same", &full, &json);
    }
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
