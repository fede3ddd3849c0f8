//! Measures the run time and peak memory of a command.

use std::{
    env, fs,
    process::{Child, Command, ExitStatus, Stdio},
    thread,
    time::{Duration, Instant},
};

/// The resources that a command used.
pub struct Measurement {
    pub time: Duration,
    /// Peak resident memory in KiB.
    pub memory: u64,
    /// Whether the exit status was 0.
    pub is_success: bool,
}

/// The binary to measure: `$KAFSCOPE`, or else the one that Cargo built.
pub fn kafscope() -> String {
    env::var("KAFSCOPE").unwrap_or_else(|_| env!("CARGO_BIN_EXE_kafscope").to_owned())
}

/// The first argument of the benchmark that is a number.
pub fn number_argument() -> Option<u64> {
    env::args().skip(1).find_map(|argument| argument.parse().ok())
}

/// Whether a program is installed and exits with status 0.
pub fn succeeds(program: &str, args: &[&str]) -> bool {
    let output = Command::new(program).args(args).output();
    output.is_ok_and(|output| output.status.success())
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
    ensure_ran(program, args, status);
    start.elapsed()
}

/// Status 1 is a result: no matches, or findings.
fn ensure_ran(program: &str, args: &[&str], status: ExitStatus) {
    assert!(matches!(status.code(), Some(0 | 1)), "{program} {args:?}: {status}");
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
    let mut memory = 0;
    // The kernel keeps the peak for as long as the process lives.
    let exit = loop {
        memory = peak_memory(child.id()).unwrap_or(memory);
        if let Some(exit) = child.try_wait().unwrap() {
            break exit;
        }
        thread::sleep(Duration::from_micros(500));
    };
    ensure_ran(program, args, exit);
    Measurement { time: start.elapsed(), memory, is_success: exit.success() }
}

/// The peak resident memory of a running process, in KiB.
pub fn peak_memory(pid: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find(|line| line.starts_with("VmHWM:"))?;
    line.split_whitespace().nth(1)?.parse().ok()
}
