//! Measures how the TUI opens, unfolds and searches one large Fetch response. The outline is to appear
//! within twice the time of `check` plus 100 ms, and a batch within 200 ms. A search for the last key is
//! to take at most twice the time of `records`, and memory at most 150 MiB plus six times the message.
//!
//! A time is the fastest of three runs. A search reads the records twice, for the outline and for the text.
//! The first 200 bytes of sixty responses are read too, whose declared size must not affect the time.
//!
//! `cargo bench --bench full_fetch`. The captures are cached in `target/bench`.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    dead_code,
    unreachable_pub
)]

#[path = "traffic/command.rs"]
mod command;
#[path = "../tests/it/support/pty.rs"]
mod pty;
mod traffic;

use std::time::{Duration, Instant};

use pty::Terminal;
use traffic::full_fetch::{self, LAST_KEY};

/// The fastest run, which had the least interference, is reported.
const RUNS: usize = 3;

struct Run {
    check: Duration,
    records: Duration,
    outline: Duration,
    unfold: Duration,
    search: Duration,
    /// Peak resident memory in KiB.
    memory: u64,
}

fn main() {
    println!("response     outline  to target   unfold   search  to records   memory  to target");
    for (megabytes, is_compressed) in [(5, false), (5, true), (50, false), (50, true)] {
        let file = full_fetch::capture(megabytes, is_compressed);
        let runs = [(); RUNS].map(|()| run(&file));
        let least = |time: fn(&Run) -> Duration| runs.iter().map(time).min().unwrap().as_secs_f64();
        let (outline, unfold) = (least(|run| run.outline), least(|run| run.unfold));
        let search = least(|run| run.search);
        let memory = runs.iter().map(|run| run.memory).max().unwrap() as f64 / 1024.0;
        println!(
            "{megabytes:2} MB {:<5} {outline:6.2} s {:10.2} {unfold:6.2} s {search:6.2} s {:11.2} {memory:4.0} MiB {:10.2}",
            if is_compressed { "lz4" } else { "" },
            outline / (2.0 * least(|run| run.check) + 0.1),
            search / least(|run| run.records),
            memory / (150.0 + 6.0 * megabytes as f64),
        );
    }
    compare_headers();
}

/// With equal captured bytes, responses that claim ten times the size are to take at most twice the time.
fn compare_headers() {
    println!("\nheaders only      5 MB     50 MB  ratio");
    let files = [5, 50].map(full_fetch::headers);
    let redact = ["export", "--redact", "--force", "-o", "target/bench/redacted.pcap"];
    for args in [&["check"][..], &redact] {
        let [small, large] = files.each_ref().map(|file| {
            let run = |_| command::time(&command::kafscope(), &[args, &[file]].concat());
            command::least_and_median((0..RUNS).map(run))[0]
        });
        println!("{:<12} {small:6.1} ms {large:6.1} ms {:6.2}", args[0], large / small);
    }
}

fn run(file: &str) -> Run {
    let time = |args: &[&str]| command::time(&command::kafscope(), args);
    let check = time(&["check", file]);
    let records = time(&["records", file, "--filter", &format!("key == '{LAST_KEY}'")]);
    let mut terminal = open(file);
    let outline = press(&mut terminal, "j", "response: FetchResponse");
    press(&mut terminal, ":path Responses[0].Partitions[9].Records\r", "▸ Records");
    press(&mut terminal, "ljj", "RecordBatch[0]");
    let unfold = press(&mut terminal, "lj", "base_offset");
    let memory = close(terminal);
    let mut terminal = open(file);
    let search = press(&mut terminal, &format!("/{LAST_KEY}\r"), &format!("\"{LAST_KEY}\""));
    Run { check, records, outline, unfold, search, memory: memory.max(close(terminal)) }
}

fn open(file: &str) -> Terminal {
    let terminal = Terminal::shell(&format!("exec '{}' {file}", command::kafscope()), 120, 40);
    terminal.wait_for("request: ApiVersionsRequest");
    terminal
}

/// The time from typing `keys` until `text` is on the screen.
fn press(terminal: &mut Terminal, keys: &str, text: &str) -> Duration {
    let start = Instant::now();
    terminal.send(keys);
    terminal.first_frame(text, |screen| screen.contents().contains(text));
    start.elapsed()
}

/// Ends the program, and returns its peak memory.
fn close(mut terminal: Terminal) -> u64 {
    let memory = command::peak_memory(terminal.pid()).unwrap_or(0);
    terminal.send("\x03");
    terminal.end();
    memory
}
