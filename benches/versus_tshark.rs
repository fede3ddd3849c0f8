//! kafscope beside tshark and beside a bare walk on the same generated captures, in one run: time,
//! peak memory, ratios.
//!
//! `cargo bench --bench versus_tshark [-- MEGABYTES]`; tshark must be installed. The captures are
//! written to `target/bench` once and kept. The bare walk finds the packets with pcap-parser and the
//! TCP payload in each of them with etherparse, in a process of its own, and does nothing else.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    unreachable_pub
)]

#[path = "traffic/command.rs"]
mod command;
mod traffic;
#[path = "traffic/walk.rs"]
mod walk;

use std::fs;

use command::{Taken, least_and_median, measure, time};
use traffic::Workload;

/// Runs of each command; the fastest counts, as the one least disturbed.
const RUNS: usize = 25;

/// Runs of the commands that take minutes.
const SLOW_RUNS: usize = 1;

fn main() {
    if walk::is_walker() {
        return;
    }
    let megabytes = std::env::args()
        .skip(1)
        .find_map(|argument| argument.parse().ok())
        .unwrap_or(250);
    let kafscope = env!("CARGO_BIN_EXE_kafscope");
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
        beside_walk(kafscope, &file);
        let tshark = |more: &[&str], runs| {
            let args = ["-r", &file, "-d", "tcp.port==9092,kafka", "-Y", "kafka"];
            measure(runs, "tshark", &[&args, more].concat())
        };
        let fields = tshark(&["-T", "fields", "-e", "kafka.api_key"], SLOW_RUNS);
        report("list", "tshark -T fields -e kafka.api_key", &list, &fields);
        let chosen = measure(RUNS, kafscope, &["list", "--columns", "+date", &file]);
        report("list --columns +date", "the same", &chosen, &fields);
        let list = measure(RUNS, kafscope, &["list", "--json", &file]);
        let json = tshark(&["-T", "json"], SLOW_RUNS);
        report("list --json", "tshark -T json", &list, &json);
    }
}

/// In turns, so that both meet the same states of a machine that others share.
fn beside_walk(kafscope: &str, file: &str) {
    let turn = |_| [time(kafscope, &["list", file]), walk::bare_walk(file)];
    let turns: Vec<_> = (0..RUNS).map(turn).collect();
    let [list, walk] = [0, 1].map(|idx| least_and_median(turns.iter().map(|turn| turn[idx])));
    for (idx, name) in ["fastest", "median"].into_iter().enumerate() {
        let (list, walk) = (list[idx], walk[idx]);
        let ratio = list / walk;
        println!("  {name}: list {list:.0} ms, bare walk {walk:.0} ms, {ratio:.1} times as long");
    }
}

impl Taken {
    fn ms(&self) -> f64 {
        1000.0 * self.time.as_secs_f64()
    }
}

fn report(ours: &str, theirs: &str, a: &Taken, b: &Taken) {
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
