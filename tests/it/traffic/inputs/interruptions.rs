//! Another process changes an open capture, or stops reading the output.

use std::{
    fs,
    io::{Read, Write},
    net::{TcpListener, TcpStream},
    path::Path,
    process::{Child, Command, Stdio},
    sync::mpsc,
    thread,
    time::Duration,
};

use serde_json::json;

use crate::support::{batch_builder::Batch, capture_builder::Traffic, payload::hex, pty::Terminal};

/// A capture with more records than a pipe holds.
fn capture() -> tempfile::NamedTempFile {
    let mut traffic = Traffic::new();
    let batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(&[b'x'; 1000]), &[]).bytes();
    let topic = json!({"Name": "orders", "PartitionData": [{"Records": hex(&batch)}]});
    let request = json!({"Acks": 1, "TopicData": [topic]});
    for _ in 0..3000 {
        traffic.exchange(1, "shop", ("Produce", 7), &request, &json!({}));
    }
    let mut file = tempfile::NamedTempFile::with_suffix(".pcap").unwrap();
    file.write_all(&traffic.file()).unwrap();
    file
}

/// Starts a command, and waits for its first byte.
fn start(args: &[&str], capture: &Path) -> Child {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
    command.args(args).arg(capture).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    child.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    child
}

#[test]
#[ignore = "slow"]
fn a_capture_that_is_truncated_while_it_is_open_is_an_error() {
    let file = capture();
    let child = start(&["records", "--json"], file.path());
    file.as_file().set_len(24).unwrap();
    let output = child.wait_with_output().unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(2), "{stderr}");
    assert!(stderr.contains("truncated while being read"), "{stderr}");
}

#[test]
#[ignore = "slow"]
fn the_tui_says_that_its_capture_was_overwritten() {
    let file = capture();
    let mut terminal = Terminal::start(&[file.path().to_str().unwrap()], 120, 40);
    terminal.wait_for("of 3000");
    overwrite(file.path());
    terminal.send("j");
    terminal.wait_for("overwritten while being read");
    terminal.send("q");
    assert_eq!(terminal.end().exit_code(), 2);
}

/// A new recording starts with another timestamp.
fn overwrite(capture: &Path) {
    let mut head = fs::read(capture).unwrap();
    head[24] ^= 1;
    fs::OpenOptions::new().write(true).open(capture).unwrap().write_all(&head[..32]).unwrap();
}

/// The worker waits for a Schema Registry that never answers.
#[test]
#[ignore = "slow"]
fn a_busy_worker_changes_neither_the_message_nor_the_status_of_the_tui() {
    let write = |value: &[u8]| {
        let batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(value), &[]).bytes();
        let topic = json!({"Name": "orders", "PartitionData": [{"Records": hex(&batch)}]});
        let mut traffic = Traffic::new();
        let request = json!({"Acks": 1, "TopicData": [topic]});
        for _ in 0..2 {
            traffic.exchange(1, "shop", ("Produce", 7), &request, &json!({}));
        }
        let mut file = tempfile::NamedTempFile::with_suffix(".pcap").unwrap();
        file.write_all(&traffic.file()).unwrap();
        file
    };
    for (is_stacked, is_signalled) in [(false, false), (true, false), (false, true)] {
        let (plain, with_schema) = (write(b"plain"), write(b"\0\0\0\0\x07\x02a"));
        let first = if is_stacked { &plain } else { &with_schema };
        let registry = TcpListener::bind("127.0.0.1:0").unwrap();
        let line = format!(
            "KAFSCOPE_SCHEMA_REGISTRY_TIMEOUT=3600 exec kafscope {} --schema-registry http://{}",
            first.path().display(),
            registry.local_addr().unwrap()
        );
        let mut terminal = Terminal::shell(&line, 200, 40);
        terminal.wait_for("of 2");
        let mut requests = Vec::new();
        if !is_stacked {
            requests.push(accept(&registry));
        }
        overwrite(first.path());
        terminal.send("2");
        terminal.wait_for("overwritten while being read");
        if is_stacked {
            terminal.send(&format!(":open {}\r", with_schema.path().display()));
            requests.push(accept(&registry));
        }
        if is_signalled {
            Command::new("kill").arg(terminal.pid().to_string()).status().unwrap();
            assert_eq!(terminal.end().exit_code(), 143);
        } else {
            terminal.send("\x03");
            terminal.wait("the message", |screen| {
                !screen.alternate_screen() && screen.contents().contains("not read completely")
            });
            assert_eq!(terminal.end().exit_code(), 2, "{is_stacked}");
        }
    }
}

fn accept(listener: &TcpListener) -> TcpStream {
    let (listener, (sender, receiver)) = (listener.try_clone().unwrap(), mpsc::channel());
    thread::spawn(move || sender.send(listener.accept().unwrap().0));
    receiver.recv_timeout(Duration::from_secs(60)).unwrap()
}

#[test]
fn a_closed_pipe_ends_a_json_export_quietly() {
    let file = capture();
    let mut child = start(&["export", "--format", "json"], file.path());
    drop(child.stdout.take());
    let output = child.wait_with_output().unwrap();
    assert_eq!((output.status.code(), &output.stderr[..]), (Some(0), &b""[..]));
}
