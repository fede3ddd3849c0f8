//! Measures how the time and peak memory of `list` and `show` grow with captures from 10 MB to 10
//! GB. A minimal packet walk is the control for the machine's own scaling.
//! It first times captures with very many topics, clients or lost segments at two sizes, as the median of
//! five interleaved runs.
//!
//! Run `cargo bench --bench scaling [-- MEGABYTES]`, giving the largest size, or `-- shapes [N]` for
//! only the first part, optionally with size N for every shape.
//! Captures are written to `target/bench`; those over 1 GB are deleted afterwards.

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
#[allow(dead_code, reason = "shared with the tests")]
#[path = "../tests/it/support/pty.rs"]
mod pty;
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
use pty::Terminal;
use traffic::{
    Workload,
    shapes::{Operation, SHAPES},
};

/// Sizes in megabytes.
const SIZES: [u64; 4] = [10, 100, 1_000, 10_000];

/// Rounds over all sizes; the median is reported. The minimum would favour short runs, because a
/// shared machine is often idle for one second but rarely for ten.
const ROUNDS: usize = 5;

/// Consecutive runs that a round averages. They follow an untimed warm-up run, which loads
/// the file into the page cache and makes a virtual machine fault in its memory.
fn n_runs(megabytes: u64) -> u32 {
    if megabytes > MAX_CACHED_MEGABYTES { 1 } else { 10 }
}

/// Captures up to this size are kept for the next run.
const MAX_CACHED_MEGABYTES: u64 = 1_000;

fn main() {
    if walk::is_walker() {
        return;
    }
    if std::env::args().any(|argument| argument == "shapes") {
        return compare_shapes(command::number_argument().map(|n| n as usize));
    }
    compare_shapes(None);
    let largest = command::number_argument().unwrap_or(10_000);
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
        let files: Vec<_> =
            sizes.map(|size| (size, workload.file(size, size * 1_000_000))).collect();
        let round =
            |_| files.iter().map(|(size, file)| time_commands(*size, file)).collect::<Vec<_>>();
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

/// Prints the time of each shape at one and ten times its size. A linear cost has a ratio of about
/// 10, and a quadratic one of about 100. `size` replaces each shape's own size.
fn compare_shapes(size: Option<usize>) {
    println!(
        "{:<18} {:<20} {:>7} {:>9} {:>9} {:>6}",
        "shape", "command", "n", "n ms", "10n ms", "ratio"
    );
    for shape in SHAPES {
        let n = size.unwrap_or(shape.n);
        let files = [n, 10 * n].map(|n| shape.file(n));
        let round = |_| files.each_ref().map(|file| time_operation(shape.operation, file));
        let rounds: Vec<_> = (0..ROUNDS).map(round).collect();
        let [small, large] =
            [0, 1].map(|idx| least_and_median(rounds.iter().map(|round| round[idx]))[1]);
        let name = shape.name;
        let command = match shape.operation {
            Operation::Command(line) => line,
            Operation::GroupsTab => "TUI, tab 5",
            Operation::ShortNames => "TUI, short names",
        };
        let ratio = large / small;
        println!("{name:<18} {command:<20} {n:>7} {small:>9.1} {large:>9.1} {ratio:>6.1}");
    }
}

fn time_operation(operation: Operation, file: &str) -> Duration {
    match operation {
        Operation::Command(line) => {
            let args: Vec<_> = line.split(' ').chain([file]).collect();
            time(&kafscope(), &args)
        }
        Operation::GroupsTab => time_groups_tab(file),
        Operation::ShortNames => time_short_names(file),
    }
}

/// The time from starting the TUI until its table of groups shows the `session-timeout` findings.
fn time_groups_tab(file: &str) -> Duration {
    let start = Instant::now();
    let mut terminal = Terminal::shell(&format!("exec '{}' {file}", kafscope()), 200, 50);
    terminal.first_frame("the end of indexing", |screen| {
        let text = screen.contents();
        text.contains("exchange 1 of ") && !text.contains('%')
    });
    terminal.send("5");
    terminal.first_frame("the groups", |screen| {
        let text = screen.contents();
        text.contains(" groups (") && text.contains("session-timeout")
    });
    let elapsed = start.elapsed();
    // Ctrl-C, because `q` only leaves the table.
    terminal.send("\x03");
    assert!(terminal.end().success());
    elapsed
}

/// The time from starting the TUI until the last page of its list has the labels of all names. A
/// name that has none yet is shortened by itself, and keeps `authorizations`, as the status line does.
fn time_short_names(file: &str) -> Duration {
    let start = Instant::now();
    let mut terminal = Terminal::shell(&format!("exec '{}' {file}", kafscope()), 120, 30);
    let is_final_title = |line: &str| line.contains("exchange 1 of ") && line.contains("000 ━");
    terminal.first_frame("all exchanges", |screen| screen.contents().lines().any(is_final_title));
    terminal.send("zG");
    terminal.first_frame("short names", |screen| {
        let text = screen.contents();
        text.contains("000 of ") && text.contains("…49") && text.matches("authoriz").count() <= 1
    });
    let elapsed = start.elapsed();
    terminal.send("\x03");
    assert!(terminal.end().success());
    elapsed
}

/// Times `list`, `show` up to its first byte of output, and the packet walk.
fn time_commands(megabytes: u64, file: &str) -> [Duration; 3] {
    let list = || time(&kafscope(), &["list", file]);
    let n_runs = n_runs(megabytes);
    let mean = |run: &dyn Fn() -> Duration| (0..n_runs).map(|_| run()).sum::<Duration>() / n_runs;
    list();
    [mean(&list), first_output(file), mean(&|| walk::bare_walk(file))]
}

fn first_output(file: &str) -> Duration {
    let start = Instant::now();
    let mut command = Command::new(kafscope());
    let mut child = command.args(["show", file, "1"]).stdout(Stdio::piped()).spawn().unwrap();
    child.stdout.take().unwrap().read_exact(&mut [0]).unwrap();
    let elapsed = start.elapsed();
    child.wait().unwrap();
    elapsed
}
