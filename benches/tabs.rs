//! Measures how long the TUI takes to show the findings, and then each of tabs 4 to 7, relative to
//! `check`. The targets are 1.5 and 0.5.
//!
//! `cargo bench --bench tabs [-- MEGABYTES]`. The capture is cached in `target/bench`; `CAPTURE` names
//! another.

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
#[path = "traffic/recording.rs"]
mod recording;
mod traffic;

use std::{
    env,
    time::{Duration, Instant},
};

use pty::Terminal;

/// The fastest run, which had the least interference, is reported.
const RUNS: usize = 3;

/// Each step's name, its key, and what the screen has once it is done.
const STEPS: [(&str, &str, &str); 7] = [
    ("findings", "3", "━ findings"),
    ("tab 4", "4", "━ statistics"),
    ("its clients", "\t", "client id"),
    ("its topics", "\t", "producers"),
    ("tab 5", "5", "(lag at the end"),
    ("tab 6", "6", "transaction"),
    ("tab 7", "7", " connections"),
];

fn main() {
    let generated = |_| recording::cluster_capture(command::number_argument().unwrap_or(100));
    let file = env::var("CAPTURE").unwrap_or_else(generated);
    let runs = [(); RUNS]
        .map(|()| (command::time(&command::kafscope(), &["check", &file]), browse(&file)));
    let check = runs.iter().map(|(check, _)| check.as_secs_f64()).fold(f64::MAX, f64::min);
    println!("check        {check:.2} s");
    for (idx, (name, ..)) in STEPS.iter().enumerate() {
        let time = runs.iter().map(|(_, steps)| steps[idx]).min().unwrap().as_secs_f64();
        println!("{name:<12} {time:.2} s  {:.2}", time / check);
    }
}

/// The time of each step. The first includes indexing.
fn browse(file: &str) -> [Duration; STEPS.len()] {
    let mut start = Instant::now();
    let mut terminal = Terminal::shell(&format!("exec '{}' {file}", command::kafscope()), 120, 40);
    terminal.first_frame("the list", |screen| screen.contents().contains("exchange 1 of "));
    let times = STEPS.map(|(name, key, text)| {
        terminal.send(key);
        terminal.first_frame(name, |screen| {
            let contents = screen.contents();
            let title = contents.lines().find(|line| line.starts_with('━')).unwrap_or_default();
            let is_final = !title.contains("loading") && !title.contains("updating");
            let is_in_title = ["3", "6", "7"].contains(&key);
            is_final && if is_in_title { title } else { &contents }.contains(text)
        });
        std::mem::replace(&mut start, Instant::now()).elapsed()
    });
    terminal.send("\x03");
    terminal.end();
    times
}
