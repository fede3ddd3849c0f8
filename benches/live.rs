//! Measures memory, temporary space and packet loss while traffic streams through a live capture.
//!
//! Run `cargo bench --bench live [-- SECONDS RATE CASE...]` on Linux, with a rate such as `200MB/s`.
//! The cases are `dumpcap`, `list`, `records`, `tui`, `pipe` and `idle`; the first four need permission to
//! capture. The traffic stays on the loopback interface.
//!
//! `idle` instead measures the CPU time of the TUI while it watches an idle consumer, and compares it with
//! that of the binary that `BASELINE` names, if it is set. It sends 6,000 exchanges to a terminal of 120x40,
//! and continues at their real pace for a minute: through a pipe, and through a stand-in for dumpcap with a topic
//! id that stays unnamed.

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

use std::{
    collections::HashMap,
    env, fs,
    io::{BufRead, BufReader},
    net::TcpListener,
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::Path,
    process::{Child, Command, Stdio},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use command::{kafscope, number_argument, peak_memory};
use pty::Terminal;
use rustix::process::{Pid, Signal, geteuid, kill_process};
use traffic::stream::{IdleConsumer, Load, Sent, repeated_exchanges};

/// The name and shell command of each case. dumpcap has the arguments that kafscope gives it.
const CASES: [(&str, &str); 5] = [
    ("dumpcap", "dumpcap -i lo -w - -q -B 64 -f \"tcp port $PORT\" >/dev/null"),
    ("list", "\"$KAFSCOPE\" list -i lo --port $PORT"),
    ("records", "\"$KAFSCOPE\" records -i lo --port $PORT --filter 'key == \"k17\"'"),
    ("tui", "\"$KAFSCOPE\" -i lo --port $PORT --window 100M"),
    ("pipe", "\"$KAFSCOPE\" list -"),
];

/// The longest run of the cases other than `list` and `tui`.
const SHORT_SECONDS: u64 = 60;

/// The pipe gets this fraction of the rate, which is still several times as many exchanges.
const PIPE_RATE_DIVISOR: u64 = 10;

/// The exchanges that the TUI has read before it is measured watching an idle consumer.
const N_EARLIER_EXCHANGES: u64 = 6_000;

/// Time for a capture to start, and for the last packets to pass through it.
const SETTLE_TIME: Duration = Duration::from_secs(2);

/// How long a program may take to finish before it is killed.
const TIMEOUT: Duration = Duration::from_secs(30);

fn main() {
    let seconds = number_argument().unwrap_or(600);
    let rate = env::args().find_map(|argument| argument.strip_suffix("MB/s")?.parse().ok());
    let bytes_per_second = rate.unwrap_or(200) * 1_000_000;
    let is_named = |name: &str| env::args().any(|argument| argument == name);
    let runs_all = !CASES.iter().any(|(name, _)| is_named(name)) && !is_named("idle");
    if runs_all || is_named("idle") {
        compare_idle(Duration::from_secs(seconds.min(SHORT_SECONDS)));
    }
    if !geteuid().is_root() {
        println!("Not root: temporary files that are mapped but closed are not counted.");
    }
    let mut dumpcap_loss = None;
    for (name, line) in CASES.into_iter().filter(|case| runs_all || is_named(case.0)) {
        let load = Load {
            bytes_per_second: match name {
                "pipe" => bytes_per_second / PIPE_RATE_DIVISOR,
                _ => bytes_per_second,
            },
            duration: Duration::from_secs(match name {
                "list" | "tui" => seconds,
                _ => seconds.min(SHORT_SECONDS),
            }),
        };
        println!("\n{name}: {line}");
        let Some((sent, log)) = run(name, line, load) else {
            continue;
        };
        let Some(n_dropped) = n_dropped(&log) else {
            if name != "pipe" {
                println!("  drops NOT REPORTED: {log}");
            }
            continue;
        };
        let loss = n_dropped as f64 / (sent.n_bytes as f64 / 1e9);
        let comparison = match dumpcap_loss {
            None => String::new(),
            Some(0.0) => "; dumpcap alone dropped none".to_owned(),
            Some(alone) => format!("; {:.2}x dumpcap alone, target 2x", loss / alone),
        };
        println!("  dropped          {n_dropped} packets, {loss:.1} per GB{comparison}");
        if name == "dumpcap" {
            dumpcap_loss = Some(loss);
        }
    }
}

fn compare_idle(duration: Duration) {
    println!("\nidle: the TUI after {N_EARLIER_EXCHANGES} exchanges of an idle consumer");
    for (name, is_interface) in [("pipe", false), ("-i, unnamed topic", true)] {
        let load = idle_load(&kafscope(), is_interface, duration);
        println!("  {name:<18} {:.1}% of a core", 100.0 * load);
        if let Ok(baseline) = env::var("BASELINE") {
            let other = idle_load(&baseline, is_interface, duration);
            let (percent, ratio) = (100.0 * other, load / other);
            println!("  BASELINE           {percent:.1}%; ratio {ratio:.2}, target 1.2");
        }
    }
}

/// The share of a core that the TUI of `program` uses while an idle consumer is replayed at its real pace.
fn idle_load(program: &str, is_interface: bool, duration: Duration) -> f64 {
    let directory = tempfile::tempdir().unwrap();
    let (pipe, dumpcap) = (directory.path().join("pipe"), directory.path().join("dumpcap"));
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let line = if is_interface {
        fs::write(&dumpcap, format!("#!/bin/sh\nexec cat '{}'", pipe.display())).unwrap();
        fs::set_permissions(&dumpcap, fs::Permissions::from_mode(0o755)).unwrap();
        format!("PATH='{}':$PATH exec '{program}' -i lo", directory.path().display())
    } else {
        format!("exec '{program}' - < '{}'", pipe.display())
    };
    let mut terminal = Terminal::shell(&line, 120, 40);
    let pipe = fs::File::options().write(true).open(pipe).unwrap();
    let mut consumer = IdleConsumer::new(pipe, is_interface);
    while consumer.n_exchanges < N_EARLIER_EXCHANGES {
        consumer.poll();
    }
    thread::sleep(SETTLE_TIME);
    let (start, cpu_before) = (Instant::now(), cpu_time(terminal.pid()));
    while start.elapsed() < duration {
        consumer.poll();
        thread::sleep(IdleConsumer::POLL_INTERVAL);
    }
    let load = (cpu_time(terminal.pid()) - cpu_before).div_duration_f64(start.elapsed());
    terminal.wait_for(&format!("{} exchanges", consumer.n_exchanges));
    terminal.send(":quit!\r");
    assert!(terminal.end().success());
    load
}

/// The user and system time of all threads of a process, which Linux reports in hundredths of a second.
fn cpu_time(pid: u32) -> Duration {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap();
    let fields = stat.rsplit_once(')').unwrap().1.split_whitespace();
    let ticks: u64 = fields.skip(11).take(2).map(|field| field.parse::<u64>().unwrap()).sum();
    Duration::from_millis(10 * ticks)
}

/// Runs a case and prints what it used. Returns the traffic and the program's standard error.
fn run(name: &str, line: &str, load: Load) -> Option<(Sent, String)> {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let directory = tempfile::tempdir().unwrap();
    let log = tempfile::NamedTempFile::new().unwrap();
    let temporary = directory.path().canonicalize().unwrap();
    let line = format!(
        "export PORT={port} KAFSCOPE='{}' TMPDIR='{}'; exec {line} 2>'{}'",
        kafscope(),
        temporary.display(),
        log.path().display()
    );
    let log = || fs::read_to_string(log.path()).unwrap();
    let mut program = match name {
        "tui" => Program::Tui(Terminal::shell(&line, 160, 50)),
        _ => Program::printing(&line),
    };
    let pid = program.pid();
    thread::sleep(SETTLE_TIME);
    if peak_memory(pid).is_none() {
        println!("  NOT MEASURED: {}", log());
        return None;
    }
    let sender = match &mut program {
        Program::Printing(child, _) if name == "pipe" => {
            let pipe = child.stdin.take().unwrap();
            thread::spawn(move || load.short_connections(pipe))
        }
        _ => {
            let exchanges = repeated_exchanges();
            thread::spawn(move || load.produce(exchanges, listener))
        }
    };
    let start = Instant::now();
    let mut samples = Vec::new();
    while !sender.is_finished() && start.elapsed() < load.duration + TIMEOUT {
        samples.extend(sample(pid, &temporary));
        thread::sleep(Duration::from_secs(1));
    }
    thread::sleep(SETTLE_TIME);
    if name != "pipe" && peak_memory(pid).is_none() {
        println!("  ENDED EARLY: {}", log());
        return None;
    }
    let n_rows = program.stop();
    let sent = sender.join().unwrap_or_else(|_| panic!("{}", log()));
    let megabytes = sent.n_bytes / 1_000_000;
    let seconds = load.duration.as_secs();
    let rate = megabytes / seconds;
    let n_exchanges = sent.n_exchanges;
    println!(
        "  sent             {megabytes} MB in {seconds} s, {rate} MB/s, {n_exchanges} exchanges"
    );
    match name {
        "list" | "pipe" => println!("  printed          {n_rows} of {n_exchanges} exchanges"),
        "records" => println!("  printed          {n_rows} of {} records", sent.n_repetitions),
        _ => {}
    }
    let third = samples.len().div_ceil(3);
    for (idx, label) in ["peak memory", "temporary space"].into_iter().enumerate() {
        let [first, last, all] = [&samples[..third], &samples[samples.len() - third..], &samples]
            .map(|part| part.iter().map(|sample| sample[idx]).max().unwrap() >> 20);
        println!("  {label:<16} {first} MiB in the first third, {last} in the last, {all} overall");
    }
    Some((sent, log()))
}

enum Program {
    /// A command, and the thread that counts the lines that it prints.
    Printing(Child, JoinHandle<usize>),
    Tui(Terminal),
}

impl Program {
    fn printing(line: &str) -> Program {
        let mut command = Command::new("sh");
        command.args(["-c", line]).stdin(Stdio::piped());
        let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
        let output = BufReader::new(child.stdout.take().unwrap());
        Program::Printing(child, thread::spawn(|| output.split(b'\n').count()))
    }

    fn pid(&self) -> u32 {
        match self {
            Program::Printing(child, _) => child.id(),
            Program::Tui(terminal) => terminal.pid(),
        }
    }

    /// Ends the program as a user would. Returns the number of rows printed below the header.
    fn stop(self) -> usize {
        match self {
            Program::Printing(mut child, counter) => {
                // A program whose input was taken ends with that input.
                if child.stdin.is_some() {
                    kill_process(Pid::from_child(&child), Signal::INT).unwrap();
                }
                let start = Instant::now();
                while child.try_wait().unwrap().is_none() {
                    if start.elapsed() > TIMEOUT {
                        println!("  KILLED: still running {TIMEOUT:?} after the traffic");
                        child.kill().unwrap();
                        child.wait().unwrap();
                    }
                    thread::sleep(Duration::from_millis(50));
                }
                counter.join().unwrap().saturating_sub(1)
            }
            Program::Tui(mut terminal) => {
                let screen = terminal.first_frame("the screen", |_| true);
                let title = screen.lines().next();
                let status = screen.lines().last();
                for line in title.into_iter().chain(status) {
                    let words: Vec<_> = line.split_whitespace().collect();
                    println!("  on the screen    {}", words.join(" "));
                }
                terminal.send(":quit!\r");
                assert!(terminal.end().success());
                0
            }
        }
    }
}

/// The peak resident memory since the last sample and the current temporary space, in bytes.
fn sample(pid: u32, temporary: &Path) -> Option<[u64; 2]> {
    let memory = peak_memory(pid)? << 10;
    // Resets the peak. This fails for a dumpcap with capabilities, whose peak then accumulates.
    let _ = fs::write(format!("/proc/{pid}/clear_refs"), "5");
    // An unlinked file lives as long as a descriptor or a mapping refers to it.
    let links = ["fd", "map_files"].map(|name| fs::read_dir(format!("/proc/{pid}/{name}")));
    let entries = links.into_iter().chain([fs::read_dir(temporary)]);
    let paths = entries.flatten().flatten().flatten().map(|entry| entry.path());
    let files = paths
        .filter(|path| path.read_link().as_ref().unwrap_or(path).starts_with(temporary))
        .flat_map(fs::metadata);
    let blocks: HashMap<u64, u64> = files.map(|file| (file.ino(), file.blocks())).collect();
    Some([memory, 512 * blocks.values().sum::<u64>()])
}

/// The last count of dropped packets in the standard error of dumpcap or kafscope.
fn n_dropped(log: &str) -> Option<u64> {
    log.lines().rev().find_map(|line| {
        let digits = match line.split_once("received/dropped on interface ") {
            Some((_, rest)) => rest.rsplit_once("': ")?.1.split(['/', ' ']).nth(1)?,
            None => line.split_once(" dropped by the kernel")?.0.rsplit(' ').nth(1)?,
        };
        digits.replace(',', "").parse().ok()
    })
}
