//! Runs the TUI in a pseudo-terminal on a capture with millions of exchanges. Measures the time to
//! the first screen, key-to-screen latency during and after indexing, and peak memory.
//!
//! `cargo bench --bench terminal [-- MEGABYTES]`. The capture is cached in `target/bench`. A key
//! counts as handled when a terminal emulator sees the exchange number change.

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
use traffic::Workload;

/// Terminal sizes, as columns and rows.
const SIZES: [(u16, u16); 3] = [(80, 24), (120, 40), (200, 50)];

/// Key presses per measurement.
const KEYS: usize = 200;

fn main() {
    let megabytes = command::number_argument().unwrap_or(1_000);
    let file = Workload::SmallRequests.file(megabytes, megabytes * 1_000_000);
    for (columns, rows) in SIZES {
        let start = Instant::now();
        let line = format!("exec '{}' {file}", command::kafscope());
        let mut terminal = Terminal::shell(&line, columns, rows);
        terminal.first_frame("the list", |screen| screen.contents().contains("exchange 1 of "));
        println!("\n{columns}x{rows}: first screen {}", ms(start.elapsed()));
        report("while indexing", key_latencies(&mut terminal, "j"));
        terminal.first_frame("end of indexing", |screen| {
            !screen.contents().contains(" MB of ") && !screen.contents().contains('%')
        });
        println!("  indexed after {}", ms(start.elapsed()));
        report("down", key_latencies(&mut terminal, "j"));
        report("up", key_latencies(&mut terminal, "k"));
        report("page down", key_latencies(&mut terminal, "\x1b[6~"));
        let peak = command::peak_memory(terminal.pid());
        terminal.send("q");
        assert!(terminal.end().success());
        if let Some(peak) = peak {
            println!("  peak memory {} MiB", peak >> 10);
        }
    }
}

/// The time that each press of `key` takes to change the exchange number.
fn key_latencies(terminal: &mut Terminal, key: &str) -> Vec<Duration> {
    let mut before = exchange_number(&terminal.wait_for("exchange "));
    (0..KEYS)
        .map(|_| {
            let start = Instant::now();
            terminal.send(key);
            let after = terminal.first_frame("another exchange", |screen| {
                exchange_number(&screen.contents()) != before
            });
            let latency = start.elapsed();
            before = exchange_number(&after);
            latency
        })
        .collect()
}

/// The number of the exchange in the title.
fn exchange_number(screen: &str) -> String {
    let title = screen.split_once("exchange ").map_or("", |(_, rest)| rest);
    title.split(' ').next().unwrap_or_default().to_owned()
}

fn report(label: &str, mut times: Vec<Duration>) {
    times.sort();
    let last = times.len() - 1;
    println!(
        "  {label:<16} median {}, p99 {}, slowest {}",
        ms(times[last / 2]),
        ms(times[last * 99 / 100]),
        ms(times[last])
    );
}

fn ms(time: Duration) -> String {
    format!("{:.1} ms", time.as_secs_f64() * 1e3)
}
