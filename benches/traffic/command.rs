//! Measures the run time and peak memory of a command.

use std::{
    fs,
    process::{Child, Command, Stdio},
    thread,
    time::{Duration, Instant},
};

/// The resources that a command used.
pub struct Measurement {
    pub time: Duration,
    /// Peak resident memory in KiB.
    pub memory: u64,
}

/// The fastest time of `runs` runs, and the peak memory of the first. Only the first run is polled,
/// because polling takes CPU time from a command that uses every core.
pub fn measure(runs: usize, program: &str, args: &[&str]) -> Measurement {
    let mut usage = run_polling_memory(program, args);
    for _ in 1..runs {
        usage.time = usage.time.min(time(program, args));
    }
    usage
}

/// The time of one run.
pub fn time(program: &str, args: &[&str]) -> Duration {
    let start = Instant::now();
    let status = spawn(program, args).wait().unwrap();
    assert!(status.success(), "{program} {args:?}: {status}");
    start.elapsed()
}

/// The minimum and median of `times`, in milliseconds.
pub fn least_and_median(times: impl Iterator<Item = Duration>) -> [f64; 2] {
    let mut times: Vec<Duration> = times.collect();
    times.sort();
    [0, times.len() / 2].map(|idx| 1000.0 * times[idx].as_secs_f64())
}

fn spawn(program: &str, args: &[&str]) -> Child {
    Command::new(program)
        .args(args)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap_or_else(|error| panic!("{program}: {error}"))
}

fn run_polling_memory(program: &str, args: &[&str]) -> Measurement {
    let start = Instant::now();
    let mut child = spawn(program, args);
    let status = format!("/proc/{}/status", child.id());
    let mut memory = 0;
    // The kernel keeps the peak for as long as the process lives.
    loop {
        if let Some(peak) = fs::read_to_string(&status)
            .ok()
            .and_then(|text| peak(&text))
        {
            memory = peak;
        }
        if child.try_wait().unwrap().is_some() {
            break;
        }
        thread::sleep(Duration::from_micros(500));
    }
    Measurement {
        time: start.elapsed(),
        memory,
    }
}

fn peak(status: &str) -> Option<u64> {
    let line = status.lines().find(|line| line.starts_with("VmHWM:"))?;
    line.split_whitespace().nth(1)?.parse().ok()
}
