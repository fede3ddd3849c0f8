//! The handling of standard input, signals and bad input.

use crate::support::program::kafscope;

#[test]
fn lists_a_piped_capture_without_a_subcommand() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
    let run = kafscope(&["-"], std::fs::read(path).unwrap());
    assert_eq!((run.status, run.stdout.lines().count()), (0, 25), "{}", run.stderr);
}

#[test]
fn json_escapes_terminal_control_characters() {
    let client_id = "\u{7f}\u{9b}31m\u{202e}日\u{1b}[2J";
    let mut frame = vec![0, 18, 0, 0, 0, 0, 0, 1, 0, client_id.len() as u8];
    frame.extend(client_id.bytes());
    let run = kafscope(&["decode", "--json", "--tree"], frame);
    assert!(run.stdout.trim_end().chars().all(|c| !c.is_control()));
    assert!(!run.stdout.contains('\u{202e}'));
    let line: serde_json::Value = serde_json::from_str(&run.stdout).unwrap();
    assert_eq!(line["client_id"], client_id);
}

/// Live input from a pipe, and signals.
#[cfg(unix)]
mod live {
    use std::{
        io::{BufRead, BufReader, Read, Write},
        process::{Command, Stdio},
        time::{Duration, Instant},
    };

    use serde_json::json;

    use crate::support::timed_capture::Traffic;

    #[test]
    #[ignore = "slow"]
    fn lists_exchanges_as_they_arrive_on_a_pipe() {
        for (json, first) in [(false, " n  time"), (true, "{\"type\":\"exchange\"")] {
            let path = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
            let capture = std::fs::read(path).unwrap();
            let mut child = Command::new(env!("CARGO_BIN_EXE_kafscope"))
                .args(["list", "-"])
                .args(json.then_some("--json"))
                .stdin(Stdio::piped())
                .stdout(Stdio::piped())
                .spawn()
                .unwrap();
            // Write half of the capture and keep the pipe open.
            let mut stdin = child.stdin.take().unwrap();
            stdin.write_all(&capture[..capture.len() / 2]).unwrap();
            stdin.flush().unwrap();
            let mut stdout = BufReader::new(child.stdout.take().unwrap());
            let mut line = String::new();
            stdout.read_line(&mut line).unwrap();
            assert!(line.starts_with(first), "{line}");
            for _ in 0..3 {
                line.clear();
                stdout.read_line(&mut line).unwrap();
                assert!(line.contains("ApiVersions") || line.contains("Metadata"), "{line}");
            }
            let begin = Instant::now();
            let interrupt =
                Command::new("kill").args(["-INT", &child.id().to_string()]).status().unwrap();
            assert!(interrupt.success());
            let mut rest = String::new();
            stdout.read_to_string(&mut rest).unwrap();
            assert!(child.wait().unwrap().success());
            assert!(begin.elapsed() < Duration::from_secs(20));
            drop(stdin);
        }
    }

    /// Reading a memory-mapped file that was truncated raises SIGBUS.
    #[test]
    fn sigbus_is_reported_as_a_truncated_capture() {
        let mut child = Command::new(env!("CARGO_BIN_EXE_kafscope"))
            .args(["list", "-"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut stdin = child.stdin.take().unwrap();
        let mut traffic = Traffic::new();
        let (request, response) = (json!({}), json!({"ErrorCode": 35}));
        for piece in traffic.exchange_in_parts(18, 0, &request, &response, 0) {
            stdin.write_all(&piece).unwrap();
        }
        let mut stdout = BufReader::new(child.stdout.take().unwrap());
        let mut line = String::new();
        stdout.read_line(&mut line).unwrap();
        let id = child.id().to_string();
        let sent = Command::new("kill").args(["-s", "BUS", &id]).status();
        assert!(sent.unwrap().success());
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), Some(2));
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert!(stderr.contains("truncated while being read"), "{stderr}");
        drop(stdin);
    }

    /// Slow responses matter most in a live capture.
    #[test]
    #[ignore = "slow"]
    fn a_late_response_is_still_listed() {
        let mut traffic = Traffic::new();
        let (request, response) = (json!({}), json!({"ErrorCode": 35}));
        let sent = traffic.exchange_in_parts(18, 0, &request, &response, 2500);
        for filter in [None, Some("latency_ms > 2000.0")] {
            let mut child = Command::new(env!("CARGO_BIN_EXE_kafscope"))
                .args(["list", "-", "--json"])
                .args(filter.into_iter().flat_map(|filter| ["--filter", filter]))
                .stdin(Stdio::piped())
                .stdout(Stdio::piped())
                .spawn()
                .unwrap();
            let mut stdin = child.stdin.take().unwrap();
            stdin.write_all(&sent[0]).unwrap();
            let mut stdout = BufReader::new(child.stdout.take().unwrap());
            let mut line = String::new();
            if filter.is_none() {
                stdout.read_line(&mut line).unwrap();
                assert!(line.contains("\"unanswered\""), "{line}");
            } else {
                // Longer than a row is held back for its response.
                std::thread::sleep(Duration::from_millis(1500));
            }
            stdin.write_all(&sent[1]).unwrap();
            line.clear();
            stdout.read_line(&mut line).unwrap();
            assert!(line.contains("\"n\":1,"), "{line}");
            assert!(line.contains("\"answered\""), "{line}");
            drop(stdin);
            line.clear();
            stdout.read_to_string(&mut line).unwrap();
            assert_eq!(line, "");
            assert!(child.wait().unwrap().success());
        }
    }
}

#[test]
fn detects_the_input_type_without_a_subcommand() {
    let capture = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
    let listed = kafscope(&[capture], "");
    assert!(listed.stdout.contains("CreateTopics"));
    let piped = kafscope(&["-"], std::fs::read(capture).unwrap());
    assert_eq!(piped.stdout, listed.stdout);
    let pasted = kafscope(&["-"], "00 12 00 00 00 00 00 01 ff ff");
    assert!(pasted.stdout.starts_with("ApiVersionsRequest"));
    let twice = kafscope(&["list", "-", "-"], std::fs::read(capture).unwrap());
    assert_eq!(
        (twice.status, twice.stderr.as_str()),
        (2, "kafscope: standard input is given more than once but can only be read once\n")
    );
}

#[test]
fn numbers_in_logs_are_printed_as_json() {
    let log = "received size 369295616 from client\n";
    let run = kafscope(&["decode", "--json"], log);
    let line: serde_json::Value = serde_json::from_str(&run.stdout).unwrap();
    assert_eq!(line["type"], "number");
    assert_eq!(line["bytes"], "16030100");
    assert_eq!(line["guess"], "a TLS handshake");
}

#[test]
#[ignore = "slow"]
fn the_number_of_warnings_is_limited() {
    let paste = "[]byte{0x00, 0x03, 0x00}\n".repeat(50) + &"0x00, ..., ".repeat(50);
    let run = kafscope(&["decode", "--only", "tree"], paste);
    assert!(run.stderr.lines().count() <= 33, "{}", run.stderr);
    let paste = "0x00, ..., ".repeat(50);
    let run = kafscope(&["decode", "--only", "tree"], paste);
    assert!(run.stderr.ends_with("further notes omitted\n"));
    assert_eq!(run.stderr.lines().count(), 33);
}

#[test]
fn read_errors_name_the_file() {
    let error = |path| kafscope(&["decode", path], "").stderr;
    assert!(error("no-such-file").starts_with("kafscope: cannot read no-such-file: "));
    assert_eq!(error("samples"), "kafscope: samples is a directory, expected a file\n");
}

#[test]
fn recognises_a_hex_dump_of_a_capture() {
    let capture = std::fs::read("samples/topics.pcap").unwrap();
    let pairs: Vec<String> = capture.iter().map(|byte| format!("{byte:02x}")).collect();
    let rows = pairs.chunks(16).enumerate();
    let dump: String =
        rows.map(|(idx, row)| format!("{:08x}: {}\n", 16 * idx, row.join(" "))).collect();
    for paste in [dump, pairs.concat()] {
        let run = kafscope(&["decode"], paste);
        assert_eq!(run.status, 2);
        let expected =
            "kafscope: standard input: input is a hex dump of a pcap capture, not of a message";
        assert!(run.stderr.starts_with(expected), "{}", run.stderr);
    }
}

#[cfg(unix)]
#[test]
fn rejects_endless_input() {
    let run = kafscope(&["decode", "/dev/zero"], "");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("is larger than the limit"), "{}", run.stderr);
}
