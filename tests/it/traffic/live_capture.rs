//! `--interface`, with fake capture programs that replay a sample or fail like the real ones.

use std::{
    fs,
    io::{BufRead, BufReader, Read},
    os::unix::fs::{PermissionsExt, symlink},
    path::PathBuf,
    process::{Child, Command, Stdio},
    sync::Arc,
    thread,
    time::{Duration, Instant},
};

use serde_json::json;

use crate::support::{
    capture_builder::Traffic, network_scene::Network, program::Run, pty::Terminal,
    tui_shop::fetch_request,
};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const TOPICS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");

/// Keeps a script alive without output, for a bounded time.
pub(super) const IDLE: &str = "sleep 60 & while kill -0 $! 2>/dev/null; do wait; done";

const DUMPCAP_DENIED: &str = r#"echo "Capturing on 'Loopback: lo'
dumpcap: You do not have permission to capture on device \"lo\".
(socket: Operation not permitted)" >&2; exit 1"#;

/// A directory that is the entire `PATH`.
pub(super) struct Programs(tempfile::TempDir);

impl Programs {
    pub(super) fn new(scripts: &[(&str, &str)]) -> Programs {
        let programs = Programs(tempfile::tempdir().unwrap());
        for (name, script) in scripts {
            let launcher = format!("{ROOT}/tests/data/fake-program");
            symlink(launcher, programs.path(name)).unwrap();
            fs::write(programs.path(&format!("{name}.sh")), script).unwrap();
        }
        programs
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        let text = fs::read_to_string(self.path(name)).unwrap();
        text.trim().to_owned()
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
        command
            .args(line.split(' '))
            .env("PATH", self.0.path())
            .current_dir(self.0.path())
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    fn spawn(&self, line: &str) -> Child {
        self.command(line).spawn().unwrap()
    }

    pub(super) fn run(&self, line: &str) -> Run {
        finish(self.spawn(line))
    }

    pub(super) fn terminal(&self, arguments: &str) -> Terminal {
        let (dir, program) = (self.0.path().display(), env!("CARGO_BIN_EXE_kafscope"));
        let line = format!("cd '{dir}'; PATH='{dir}' exec '{program}' {arguments}");
        Terminal::shell(&line, 80, 24)
    }

    /// Waits until the program has ended. An orphan may remain as a zombie.
    fn assert_ends(&self, name: &str) {
        let stat = format!("/proc/{}/stat", self.read(&format!("{name}.pid")));
        let deadline = Instant::now() + Duration::from_secs(30);
        while fs::read_to_string(&stat).is_ok_and(|text| !text.contains(") Z ")) {
            assert!(Instant::now() < deadline, "{name} is still running");
            thread::sleep(Duration::from_millis(10));
        }
    }
}

fn finish(child: Child) -> Run {
    let output = child.wait_with_output().unwrap();
    Run {
        stdout: String::from_utf8(output.stdout).unwrap(),
        stderr: String::from_utf8(output.stderr).unwrap(),
        status: output.status.code().expect("an exit status"),
    }
}

fn signal(name: &str, pid: u32) {
    let kill = Command::new("kill").args(["-s", name, &pid.to_string()]).status();
    assert!(kill.unwrap().success());
}

/// Reads lines until one contains `text`.
fn read_until(from: impl Read, text: &str) {
    let mut lines = BufReader::new(from).lines();
    assert!(lines.any(|line| line.unwrap().contains(text)), "no {text}");
}

/// A dumpcap that replays the sample, and reports drops when it is terminated.
fn dumpcap(n_dropped: u32) -> String {
    let statistics = format!(
        "Packets received/dropped on interface 'Loopback: lo': 90/{n_dropped} \
         (pcap:{n_dropped}/dumpcap:0/flushed:0/ps_ifdrop:0) (100.0%)"
    );
    format!("stop() {{ echo \"{statistics}\" >&2; exit; }}; trap stop TERM; cat {TOPICS}; {IDLE}")
}

/// A tcpdump that replays the sample, and reports drops on request and when it is terminated.
fn tcpdump() -> String {
    format!(
        "trap 'echo tcpdump: 5 packets captured, 17 packets received by filter, 7 packets dropped \
         by kernel >&2' USR1; trap 'echo 9 packets dropped by kernel >&2; exit' TERM; \
         cat {TOPICS}; {IDLE}"
    )
}

#[test]
#[ignore = "slow"]
fn list_stops_the_program_at_the_limit_and_keeps_the_packets() {
    let programs = Programs::new(&[("dumpcap", &dumpcap(3)), ("tcpdump", "exit 1")]);
    let run = programs.run("list -i lo --port 19092 --port 9093 --limit 2 -w kept.pcap");
    assert_eq!((run.status, run.stdout.lines().count()), (0, 3));
    let filter = "tcp port 19092 or tcp port 9093";
    let arguments = format!("-i lo -w - -q -B 64 -f {filter}");
    assert_eq!(programs.read("dumpcap.args"), arguments);
    for expected in [filter, "warning: 3 packets dropped by the kernel"] {
        assert!(run.stderr.contains(expected), "{}", run.stderr);
    }
    assert!(fs::read(programs.path("kept.pcap")).unwrap() == fs::read(TOPICS).unwrap());
    programs.assert_ends("dumpcap");
}

#[test]
#[ignore = "slow"]
fn tcpdump_is_the_fallback_and_reports_drops_while_running() {
    let programs = Programs::new(&[("dumpcap", DUMPCAP_DENIED), ("tcpdump", &tcpdump())]);
    let mut child = programs.spawn("-i lo");
    let stderr = child.stderr.as_mut().unwrap();
    read_until(stderr, "7 packets dropped by the kernel so far");
    signal("INT", child.id());
    let run = finish(child);
    assert_eq!((run.status, run.stdout.lines().count()), (0, 25));
    assert!(run.stderr.contains("9 packets dropped"), "{}", run.stderr);
    assert_eq!(
        programs.read("tcpdump.args"),
        "-i lo -w - -U --immediate-mode -B 65536 tcp and not port 22"
    );
    programs.assert_ends("tcpdump");
}

#[test]
#[ignore = "slow"]
fn an_interrupt_does_not_discard_packets_that_have_arrived() {
    let programs = Programs::new(&[("dumpcap", &format!("cat sample; echo >sent; {IDLE}"))]);
    let sample = fs::read(TOPICS).unwrap();
    // Packets of another protocol keep the indexer busy, and the last packet is incomplete.
    let mut padding = [&sample[24..32], &[60, 0, 0, 0, 60, 0, 0, 0]].concat();
    padding.resize(16 + 60, 0);
    let (header, packets) = sample.split_at(24);
    let content = [header, &padding.repeat(300_000), packets, &padding[..20]].concat();
    fs::write(programs.path("sample"), content).unwrap();
    let mut child = programs.spawn("list -i lo");
    read_until(child.stderr.as_mut().unwrap(), "capturing on lo");
    let deadline = Instant::now() + Duration::from_secs(30);
    while !programs.path("sent").exists() || !handles_sigint(child.id()) {
        assert!(Instant::now() < deadline, "the sample was not read");
        thread::sleep(Duration::from_millis(10));
    }
    signal("INT", child.id());
    let run = finish(child);
    assert_eq!((run.status, run.stdout.lines().count()), (0, 25));
}

fn handles_sigint(pid: u32) -> bool {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
    u128::from_str_radix(mask.unwrap().trim(), 16).unwrap() & 0b10 != 0
}

#[test]
#[ignore = "slow"]
fn records_are_captured() {
    let sample = fs::read(format!("{ROOT}/samples/workload.pcap.zst")).unwrap();
    let programs = Programs::new(&[("tcpdump", &format!("cat sample; {IDLE}"))]);
    let packets = zstd::decode_all(sample.as_slice()).unwrap();
    fs::write(programs.path("sample"), packets).unwrap();
    let run = programs.run("records -i lo --limit 1 --raw --columns key");
    assert_eq!((run.status, run.stdout.as_str()), (0, "key-1\n"));
    assert!(run.stderr.contains("tcpdump did not report dropped"));
    let run = programs.run("records -i lo -w same --parquet ./same");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("refusing to overwrite"));
}

#[test]
fn failures_to_start_name_the_fix_and_leave_no_file() {
    let fails = |message: &str| format!("echo \"{message}\" >&2; exit 1");
    let denied = "tcpdump: lo: You don't have permission to perform this capture on that device";
    let cases = [
        ("other", String::new(), "sudo apt install tcpdump"),
        ("dumpcap", DUMPCAP_DENIED.to_owned(), "sudo setcap cap_net_raw"),
        ("tcpdump", fails(denied), "sudo setcap cap_net_raw"),
        ("tcpdump", fails("tcpdump: lo: No such device exists"), "there is no interface lo; "),
        ("dumpcap", fails("dumpcap: There is no device named lo."), "dumpcap -D lists"),
        ("tcpdump", fails("tcpdump: lo: That device is not up"), "sudo ip link set lo up"),
        ("tcpdump", fails("tcpdump: out of memory"), "cannot capture on lo: out of memory"),
        ("dumpcap", "exit 7".to_owned(), "exit status: 7"),
    ];
    for (name, script, expected) in cases {
        let programs = Programs::new(&[(name, &script)]);
        let run = programs.run("list -i lo -w kept.pcap");
        assert_eq!((run.status, run.stderr.lines().count()), (2, 1));
        assert!(run.stderr.contains(expected), "{}", run.stderr);
        assert!(!expected.contains("setcap") || run.stderr.contains("--proxy"), "{}", run.stderr);
        assert!(!programs.path("kept.pcap").exists());
    }
    // The message stays on the normal screen.
    let programs = Programs::new(&[("dumpcap", DUMPCAP_DENIED)]);
    let terminal = programs.terminal("-i lo");
    terminal.wait_for("dumpcap has no permission");
    assert_eq!(terminal.end().exit_code(), 2);
}

#[test]
fn invalid_arguments_start_no_program() {
    let programs = Programs::new(&[("dumpcap", &dumpcap(0))]);
    fs::write(programs.path("old.pcap"), "precious").unwrap();
    for (line, expected) in [
        ("list -i lo -w old.pcap", "old.pcap exists"),
        ("list -i lo -w none/a.pcap", "cannot write none/a.pcap"),
        ("list -i lo -w -", "--write needs a file"),
        ("list -i lo old.pcap", "cannot be used with"),
        ("list old.pcap -w new.pcap", "--write"),
        ("-w new.pcap", "--interface"),
        ("check old.pcap --duration 5", "cannot be used with"),
        ("check -i lo --duration soon", "expected a positive time"),
        ("list -i lo --rotate-size 1M", "--write"),
        ("list -i lo --window 1M", "expected at least 4M"),
        ("list -i lo --filter api==", "--filter"),
        ("-i lo apis", "--interface must come after the command"),
    ] {
        let run = programs.run(line);
        assert_eq!(run.status, 2, "{line}");
        assert!(run.stderr.contains(expected), "{line}: {}", run.stderr);
    }
    assert_eq!(programs.read("old.pcap"), "precious");
    assert!(!programs.path("dumpcap.pid").exists());
}

#[test]
fn a_failure_while_capturing_is_an_error_after_the_rows() {
    let script = format!("cat {TOPICS}; echo tcpdump: The interface disappeared >&2; exit 1");
    let run = Programs::new(&[("tcpdump", &script)]).run("list -i lo");
    assert_eq!((run.status, run.stdout.lines().count()), (2, 25));
    let expected = "kafscope: tcpdump stopped: The interface disappeared\n";
    assert!(run.stderr.ends_with(expected), "{}", run.stderr);

    let programs = Programs::new(&[("dumpcap", &dumpcap(0))]);
    let run = programs.run("list -i lo -w /dev/full");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("cannot write /dev/full"), "{}", run.stderr);
    programs.assert_ends("dumpcap");
}

#[test]
#[ignore = "slow"]
fn sigterm_ends_the_capture_normally() {
    for command in ["list", "check", "stats", "records --parquet out.parquet"] {
        let programs = Programs::new(&[("dumpcap", &dumpcap(0))]);
        let expected = programs.run(&format!("{command} {TOPICS}"));
        let mut child = programs.spawn(&format!("{command} -i lo -w kept.pcap"));
        read_until(child.stderr.as_mut().unwrap(), "Ctrl-C stops");
        let (sample, deadline) =
            (fs::read(TOPICS).unwrap(), Instant::now() + Duration::from_secs(30));
        while fs::read(programs.path("kept.pcap")).unwrap() != sample {
            assert!(Instant::now() < deadline, "{command}: packets are missing");
            thread::sleep(Duration::from_millis(10));
        }
        signal("TERM", child.id());
        let run = finish(child);
        assert_eq!(run.status, expected.status, "{command}: {}", run.stderr);
        assert_eq!(run.stdout.lines().count(), expected.stdout.lines().count());
        assert!(run.stderr.contains("wrote the packets"), "{}", run.stderr);
    }
}

/// The program is idle, so SIGPIPE cannot end it, and it ignores SIGTERM.
#[test]
#[ignore = "slow"]
fn the_program_ends_when_kafscope_is_killed() {
    // Under nohup, kafscope would inherit an ignored SIGHUP. exec resets a signal that has a handler
    // to its default action. kafscope installs its own handlers for SIGINT, SIGTERM and SIGBUS.
    signal_hook::flag::register(signal_hook::consts::SIGHUP, Arc::default()).unwrap();
    let script = format!("trap '' TERM; cat {TOPICS}; exec sleep 60");
    for name in ["KILL", "HUP", "BUS"] {
        let programs = Programs::new(&[("dumpcap", &script)]);
        let mut child = programs.spawn("list -i lo");
        read_until(child.stdout.as_mut().unwrap(), "rdkafka");
        signal(name, child.id());
        assert!(!child.wait().unwrap().success());
        programs.assert_ends("dumpcap");
    }
}

#[test]
#[ignore = "slow"]
fn the_program_ends_when_the_output_is_closed() {
    let programs = Programs::new(&[("dumpcap", &dumpcap(0))]);
    let mut child = programs.spawn("list -i lo");
    drop(child.stdout.take());
    let run = finish(child);
    assert_eq!(run.status, 0);
    assert!(run.stderr.contains(": 0 packets dropped"), "{}", run.stderr);
    programs.assert_ends("dumpcap");
}

#[test]
#[ignore = "slow"]
fn a_poll_appears_when_the_interface_falls_silent() {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "reader", ("Heartbeat", 4), &json!({}), &json!({}));
    traffic.ask(1, "reader", ("Fetch", 12), &fetch_request());
    let script = format!("cat poll.pcap; {IDLE}");
    let programs = Programs::new(&[("dumpcap", &script)]);
    fs::write(programs.path("poll.pcap"), traffic.file()).unwrap();
    let mut terminal = programs.terminal("-i lo");
    terminal.wait_for("exchange 2, 1 of 1 (2 total)");
    terminal.wait_for("no response");
    terminal.send(":quit!\r");
    assert!(terminal.end().success());
}

#[test]
#[ignore = "slow"]
fn the_tui_follows_shows_drops_and_offers_to_save() {
    let programs = Programs::new(&[("tcpdump", &tcpdump())]);
    let mut terminal = programs.terminal("-i lo");
    terminal.wait_for("exchange 24 of 24, following");
    terminal.wait_for("interface lo");
    terminal.wait_for("no known incident <3>");
    terminal.wait_for("7 packets dropped by the kernel");
    terminal.send("k");
    terminal.wait_for("exchange 23 of 24");
    terminal.wait_for("L follow");
    terminal.send("q");
    terminal.wait_for("save the captured traffic before quitting?");
    terminal.send("\x03qy\r");
    terminal.wait_for("9 packets dropped by the kernel");
    assert!(terminal.end().success());
    let saved = programs.run("list kafka.pcap").stdout;
    assert_eq!(saved, programs.run(&format!("list {TOPICS}")).stdout);
    programs.assert_ends("tcpdump");
}

#[test]
fn the_tui_warns_of_failed_connections_without_any_exchange() {
    let mut net = Network::new();
    net.refuse(1, 9092, 20);
    let programs = Programs::new(&[("tcpdump", &format!("cat refused.pcap; {IDLE}"))]);
    fs::write(programs.path("refused.pcap"), &net.file).unwrap();
    let terminal = programs.terminal("-i lo");
    terminal.wait_for("1 warning");
    terminal.wait_for("waiting for Kafka messages");
}

#[test]
#[ignore = "slow"]
fn the_tui_protects_the_written_file_and_quits_without_asking() {
    let programs = Programs::new(&[("dumpcap", &dumpcap(0))]);
    let mut terminal = programs.terminal("-i lo -w kept.pcap --filter 'errors.size() > 0'");
    terminal.wait_for("exchange 23, 4 of 4 (24 total)");
    terminal.send(":save kept.pcap\r");
    terminal.wait_for("refusing to overwrite");
    terminal.send("\x03q");
    assert!(terminal.end().success());
    assert!(fs::read(programs.path("kept.pcap")).unwrap() == fs::read(TOPICS).unwrap());
}

#[test]
#[ignore = "slow"]
fn check_and_stats_report_after_the_duration_or_an_interrupt() {
    let programs = Programs::new(&[("dumpcap", &dumpcap(0))]);
    for command in ["check", "stats"] {
        let expected = programs.run(&format!("{command} {TOPICS} --json"));
        let timed = programs.run(&format!("{command} -i lo --duration 1s --json"));
        let mut child = programs.spawn(&format!("{command} -i lo --json"));
        read_until(child.stderr.as_mut().unwrap(), "Ctrl-C stops");
        thread::sleep(Duration::from_millis(300));
        signal("INT", child.id());
        for run in [timed, finish(child)] {
            assert!(!run.stdout.is_empty() && run.stderr.contains("0 packets dropped"));
            assert_eq!((run.status, &run.stdout), (expected.status, &expected.stdout));
        }
    }
}

#[test]
#[ignore = "slow"]
fn losses_are_in_the_reports_themselves() {
    let failing = format!("cat {TOPICS}; echo dumpcap: The interface disappeared >&2; exit 1");
    for (script, expected, status) in [
        (dumpcap(3), "3 packets dropped by the kernel", 0),
        (failing, "UTC was recorded: dumpcap stopped: The interface", 2),
    ] {
        let programs = Programs::new(&[("dumpcap", &script)]);
        for command in ["check --wide", "check --json", "stats", "stats --json"] {
            let run = programs.run(&format!("{command} -i lo --duration 0.2"));
            assert!(run.stdout.contains(expected), "{command}: {}", run.stdout);
            assert!(run.status == status || command.starts_with("stats"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_pcapng_file_keeps_the_number_of_dropped_packets() {
    let programs = Programs::new(&[("tcpdump", &tcpdump())]);
    let mut terminal = programs.terminal("-i lo");
    terminal.wait_for("exchange 24 of 24");
    terminal.wait_for("7 packets dropped by the kernel");
    terminal.send("qy\x15k.pcapng\r");
    assert!(terminal.end().success());
    let assert_dropped = |expected: &str| {
        let run = programs.run("check --json k.pcapng");
        assert!(run.status == 0 && run.stdout.contains(expected), "{}", run.stdout);
    };
    assert_dropped("\"7 packets dropped");

    let mut bytes = fs::read(programs.path("k.pcapng")).unwrap();
    // Interface statistics are cumulative, and the file has no second interface.
    for (interface, n_dropped) in [(0, 9), (0, 11), (1, 100)] {
        let words = [5, 40, interface, 0, 0, (8 << 16) | 5, n_dropped, 0, 0, 40];
        bytes.extend(words.into_iter().flat_map(u32::to_le_bytes));
    }
    fs::write(programs.path("k.pcapng"), bytes).unwrap();
    assert_dropped("\"11 packets dropped");
}

/// dumpcap delivers a packet up to 250 ms late, and completes its output when it is ended.
#[test]
#[ignore = "slow"]
fn every_command_gets_the_packets_that_the_program_delivers_last() {
    let script = format!("trap 'tail -c +25 {TOPICS}; exit' TERM; head -c 24 {TOPICS}; {IDLE}");
    for command in ["list --json", "check --json", "stats --json"] {
        let programs = Programs::new(&[("dumpcap", &script)]);
        let expected = programs.run(&format!("{command} {TOPICS}"));
        let mut child = programs.spawn(&format!("{command} -i lo"));
        read_until(child.stderr.as_mut().unwrap(), "Ctrl-C stops");
        signal("INT", child.id());
        let run = finish(child);
        let n_lines = |run: &Run| run.stdout.lines().count();
        assert_eq!(n_lines(&run), n_lines(&expected), "{command}: {}", run.stderr);
    }
}

#[test]
fn a_later_rotation_continues_the_numbers_and_keeps_earlier_files() {
    let programs = Programs::new(&[("dumpcap", &format!("cat {TOPICS}"))]);
    let others = ["k2_00003.pcap", "k2_00007.pcap", "k2_00050.txt", "k2_60.pcap"];
    for name in others {
        fs::write(programs.path(name), "precious").unwrap();
    }
    let run = programs.run("list -i lo -w k2.pcap --rotate-size 2K --rotate-files 2");
    assert_eq!(run.status, 0, "{}", run.stderr);
    assert!(run.stderr.contains("starts at k2_00008.pcap"), "{}", run.stderr);
    for name in others {
        assert_eq!(programs.read(name), "precious");
    }
    let paths = (8..50).map(|number| programs.path(&format!("k2_{number:05}.pcap")));
    let modes = paths.flat_map(fs::metadata).map(|it| it.permissions().mode() & 0o777);
    assert_eq!(Vec::from_iter(modes), [0o600; 2]);
}

#[test]
#[ignore = "slow"]
fn a_capture_filter_replaces_the_one_for_ports() {
    let programs = Programs::new(&[("dumpcap", &dumpcap(0))]);
    programs.run("list -i lo --port 19092 --capture-filter udp --limit 1");
    assert_eq!(programs.read("dumpcap.args"), "-i lo -w - -q -B 64 -f udp");
    let script = "echo \"tcpdump: can't parse filter expression: syntax error\" >&2; exit 1";
    let run = Programs::new(&[("tcpdump", script)]).run("list -i lo --capture-filter (");
    assert!(run.stderr.contains("rejects the capture filter"), "{}", run.stderr);
}

#[test]
fn rotated_files_are_whole_captures_with_every_packet() {
    let pcapng = Programs::new(&[]);
    pcapng.run(&format!("export {TOPICS} -o k.pcapng"));
    for original in [PathBuf::from(TOPICS), pcapng.path("k.pcapng")] {
        let programs = Programs::new(&[("dumpcap", &format!("cat {}", original.display()))]);
        let run = programs.run("list -i lo -w k.cap --rotate-size 2K");
        assert!(run.stderr.contains("files from k_00001.cap to k_0"), "{}", run.stderr);
        assert!(fs::metadata(programs.path("k_00002.cap")).unwrap().len() <= 2048);
        let expected = programs.run(&format!("list {}", original.display())).stdout;
        assert_eq!(programs.run("list k_*.cap").stdout, expected);

        programs.run("list -i lo -w r.cap --rotate-size 2K --rotate-files 2");
        let names = fs::read_dir(programs.0.path()).unwrap().map(|it| it.unwrap().file_name());
        let kept = names.filter(|name| name.to_str().unwrap().starts_with("r_"));
        assert!(kept.count() == 2 && !programs.path("r_00001.cap").exists());
    }
}

#[test]
#[ignore = "slow"]
fn the_file_gets_every_packet_while_output_is_blocked() {
    let sample = fs::read(TOPICS).unwrap();
    let mut packet =
        [&sample[24..32], &60_000_u32.to_le_bytes(), &60_000_u32.to_le_bytes()].concat();
    packet.resize(16 + 60_000, 0);
    let programs = Programs::new(&[("dumpcap", "cat big.pcap; touch written")]);
    let capture = [sample, packet.repeat(800)].concat();
    fs::write(programs.path("big.pcap"), &capture).unwrap();
    // A full pipe blocks the first row.
    let (mut reader, mut writer) = std::io::pipe().unwrap();
    std::io::Write::write_all(&mut writer, &[b'\n'; 1 << 16]).unwrap();
    let mut command = programs.command("list -i lo -w kept.pcap --window 4M");
    let child = command.stdout(writer).spawn().unwrap();
    drop(command);
    let deadline = Instant::now() + Duration::from_secs(30);
    while !programs.path("written").exists() {
        assert!(Instant::now() < deadline, "the capture program is blocked");
        thread::sleep(Duration::from_millis(10));
    }
    reader.read_to_end(&mut Vec::new()).unwrap();
    let stderr = finish(child).stderr;
    assert!(stderr.contains("packets only written to the file"), "{stderr}");
    assert!(fs::read(programs.path("kept.pcap")).unwrap() == capture);
}

#[test]
#[ignore = "slow"]
fn a_program_that_ends_by_itself_has_the_last_word() {
    let script = format!(
        "echo 'dumpcap: a warning' >&2; cat {TOPICS}; echo 'dumpcap: br0 is no longer attached' >&2; \
         echo 'Packets captured: 90' >&2"
    );
    let programs = Programs::new(&[("dumpcap", &script)]);
    let reason = "dumpcap stopped: br0 is no longer attached";
    let run = programs.run("list -i br0");
    assert_eq!((run.status, run.stdout.lines().count()), (2, 25));
    assert!(run.stderr.contains(reason), "{}", run.stderr);
    let mut terminal = programs.terminal("-i br0");
    terminal.wait_for("exchange 24 of 24");
    let screen = terminal.wait_for("dumpcap stopped: br0");
    assert!(!screen.contains("following"), "{screen}");
    terminal.send(":quit!\r");
    terminal.end();
    let script =
        format!("echo 'tcpdump: WARNING: not promiscuous\nlistening on any' >&2; cat {TOPICS}");
    assert_eq!(Programs::new(&[("tcpdump", &script)]).run("list -i any").status, 0);
}
