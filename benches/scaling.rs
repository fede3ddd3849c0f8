//! Measures how the time and peak memory of `list` and `show` grow with captures from 10 MB to 10
//! GB. A minimal packet walk is the control for the machine's own scaling.
//!
//! Run `cargo bench --bench scaling [-- MEGABYTES]`, giving the largest size. Captures are written
//! to `target/bench`; those over 1 GB are deleted afterwards.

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
#[path = "traffic/walk.rs"]
mod walk;

use std::{
    fs,
    io::Read,
    process::{Command, Stdio},
    time::{Duration, Instant},
};

use command::{kafscope, least_and_median, measure, time};
use traffic::Workload;

/// Sizes in megabytes.
const SIZES: [u64; 4] = [10, 100, 1_000, 10_000];

/// Rounds over all sizes; the median is reported. The minimum would favour short runs, because a
/// shared machine is often idle for one second but rarely for ten.
const ROUNDS: usize = 5;

/// Consecutive runs that a round averages. They follow an untimed warm-up run, which loads
/// the file into the page cache and makes a virtual machine fault in its memory.
fn n_runs(megabytes: u64) -> u32 {
    if megabytes > MAX_CACHED_MEGABYTES {
        1
    } else {
        10
    }
}

/// Captures up to this size are kept for the next run.
const MAX_CACHED_MEGABYTES: u64 = 1_000;

fn main() {
    if walk::is_walker() {
        return;
    }
    let largest = std::env::args()
        .skip(1)
        .find_map(|argument| argument.parse().ok())
        .unwrap_or(10_000);
    for workload in Workload::ALL {
        println!(
            "\n{}\n{:>9} {:>12} {:>9} {:>12} {:>12} {:>12}",
            workload.name(),
            "MB",
            "list ms",
            "ms/MB",
            "KiB",
            "show 1 ms",
            "bare walk ms"
        );
        let sizes = SIZES.into_iter().filter(|&size| size <= largest);
        let files: Vec<_> = sizes
            .map(|size| (size, workload.file(size, size * 1_000_000)))
            .collect();
        let round = |_| Vec::from_iter(files.iter().map(|(size, file)| time_commands(*size, file)));
        let rounds: Vec<_> = (0..ROUNDS).map(round).collect();
        for (nth, (megabytes, file)) in files.iter().enumerate() {
            let median =
                |idx: usize| least_and_median(rounds.iter().map(|round| round[nth][idx]))[1];
            let [list, show, walk] = [0, 1, 2].map(median);
            let memory = measure(1, &kafscope(), &["list", file]).memory;
            let each = list / *megabytes as f64;
            println!(
                "{megabytes:>9} {list:>12.0} {each:>9.2} {memory:>12} {show:>12.1} {walk:>12.0}"
            );
            if *megabytes > MAX_CACHED_MEGABYTES {
                fs::remove_file(file).unwrap();
            }
        }
    }
}

/// Times `list`, `show` up to its first byte of output, and the packet walk.
fn time_commands(megabytes: u64, file: &str) -> [Duration; 3] {
    let list = || time(&kafscope(), &["list", file]);
    let n_runs = n_runs(megabytes);
    let mean = |run: &dyn Fn() -> Duration| (0..n_runs).map(|_| run()).sum::<Duration>() / n_runs;
    list();
    [
        mean(&list),
        first_output(file),
        mean(&|| walk::bare_walk(file)),
    ]
}

fn first_output(file: &str) -> Duration {
    let start = Instant::now();
    let mut command = Command::new(kafscope());
    let mut child = command
        .args(["show", file, "1"])
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdout.take().unwrap().read_exact(&mut [0]).unwrap();
    let elapsed = start.elapsed();
    child.wait().unwrap();
    elapsed
}
