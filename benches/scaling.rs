//! How `list` and `show` grow with the capture: time and peak memory for captures of 10 MB to
//! 10 GB, in one run, and beside them the time of a bare walk, which shows how the machine itself
//! grows with the file.
//!
//! `cargo bench --bench scaling [-- MEGABYTES]`, with the size of the largest capture. The captures
//! are written to `target/bench`, and those of more than a gigabyte are removed again.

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

use std::{
    fs,
    io::Read,
    process::{Command, Stdio},
    time::{Duration, Instant},
};

use command::{least_and_median, measure, time};
use traffic::Workload;

/// Sizes in megabytes.
const SIZES: [u64; 4] = [10, 100, 1_000, 10_000];

/// All sizes take turns so often, and the median counts. The fastest run would favour short ones: a
/// machine that others share is quiet for a second now and then, but not for ten.
const ROUNDS: usize = 5;

/// Runs in a row, of which a round takes the mean. One more in front of them is not counted: it brings
/// the file into the page cache, and has a virtual machine fetch the memory from its host.
fn n_runs(megabytes: u64) -> u32 {
    if megabytes > KEPT { 1 } else { 10 }
}

const KAFSCOPE: &str = env!("CARGO_BIN_EXE_kafscope");

/// What is kept for the next run.
const KEPT: u64 = 1_000;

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
        let round = |_| Vec::from_iter(files.iter().map(|(size, file)| turn(*size, file)));
        let rounds: Vec<_> = (0..ROUNDS).map(round).collect();
        for (nth, (megabytes, file)) in files.iter().enumerate() {
            let median =
                |idx: usize| least_and_median(rounds.iter().map(|round| round[nth][idx]))[1];
            let [list, show, walk] = [0, 1, 2].map(median);
            let memory = measure(1, KAFSCOPE, &["list", file]).memory;
            let each = list / *megabytes as f64;
            println!(
                "{megabytes:>9} {list:>12.0} {each:>9.2} {memory:>12} {show:>12.1} {walk:>12.0}"
            );
            if *megabytes > KEPT {
                fs::remove_file(file).unwrap();
            }
        }
    }
}

/// The times of `list`, of `show` to its first byte and of a bare walk.
fn turn(megabytes: u64, file: &str) -> [Duration; 3] {
    let list = || time(KAFSCOPE, &["list", file]);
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
    let mut command = Command::new(KAFSCOPE);
    let mut child = command
        .args(["show", file, "1"])
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdout.take().unwrap().read_exact(&mut [0]).unwrap();
    let taken = start.elapsed();
    child.wait().unwrap();
    taken
}
