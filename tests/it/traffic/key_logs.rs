//! Key logs that are written during a live capture, and those that name sessions by their id.

use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};
use std::{fs, sync::mpsc, thread, time::Duration};

use crate::support::{
    program::kafscope,
    tls_fixtures::{fixture, fixture_path, stored},
};

/// A pcap file without the Ethernet frames that have a FIN or RST over IPv4.
fn left_open(pcap: &[u8]) -> Vec<u8> {
    let (mut out, mut rest) = (pcap[..24].to_vec(), &pcap[24..]);
    while !rest.is_empty() {
        let len = u32::from_le_bytes(rest[8..12].try_into().unwrap());
        let (record, after) = rest.split_at(16 + len as usize);
        if record[16 + 14 + 20 + 13] & 5 == 0 {
            out.extend(record);
        }
        rest = after;
    }
    out
}

/// Pipes `pcap` in, writes each of `versions` over the key log, and waits for `n_rows` rows while
/// the pipe is still open.
fn expect_rows(pcap: &[u8], first: Option<&[u8]>, versions: &[&[u8]], n_rows: usize) {
    let dir = tempfile::tempdir().unwrap();
    let keys = dir.path().join("keys");
    first.inspect(|text| fs::write(&keys, text).unwrap());
    let mut child = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["list", "-", "--json", "--keylog"])
        .arg(&keys)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let (sender, rows) = mpsc::channel();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    thread::spawn(move || lines.try_for_each(|line| sender.send(line.unwrap())));
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(pcap).unwrap();
    for text in versions {
        thread::sleep(Duration::from_millis(200));
        fs::write(&keys, text).unwrap();
    }
    for _ in 0..n_rows {
        rows.recv_timeout(Duration::from_secs(60)).unwrap();
    }
    drop(stdin);
    assert!(child.wait().unwrap().success());
}

#[test]
#[ignore = "slow"]
fn idle_connections_are_decrypted_when_their_lines_appear() {
    let (pcap, keys) = (fixture("tls13_kafka.pcap"), fixture("tls13.keylog"));
    let text = String::from_utf8(keys.clone()).unwrap();
    let lines = text.split_inclusive('\n');
    let handshakes = String::from_iter(lines.filter(|line| line.contains("HANDSHAKE")));
    expect_rows(&left_open(&pcap), None, &[handshakes.as_bytes(), &keys], 114);
}

#[test]
#[ignore = "slow"]
fn a_key_log_may_be_replaced_by_a_longer_or_shorter_one() {
    let pcap = left_open(&fixture("tls12_resumed.pcap"));
    let keys = fixture("tls12_resumed.keylog");
    expect_rows(&pcap, Some(b"# old\n"), &[&keys], 3);
    expect_rows(&pcap, Some(&fixture("tls13.keylog")), &[&keys], 3);
}

#[test]
#[ignore = "slow"]
fn only_live_input_accepts_a_missing_or_empty_key_log() {
    let dir = tempfile::tempdir().unwrap();
    let empty = stored(dir.path(), "empty", b"");
    let name = "tls12_resumed.pcap";
    for (keys, note, error) in [
        ("no-such.log", "never appeared", "cannot read no-such.log"),
        (&empty, "stayed empty", "no secrets found"),
    ] {
        let live = kafscope(&["list", "-", "--keylog", keys], fixture(name));
        let note = format!("{keys} ({note}): no secrets for 3 of 3 TLS sessions");
        assert!(live.status != 2 && live.stderr.contains(&note), "{}", live.stderr);
        let file = kafscope(&["list", &fixture_path(name), "--keylog", keys], "");
        assert!(file.status == 2 && file.stderr.contains(error), "{}", file.stderr);
    }
    let plain = fixture("midstream_tansu.pcap");
    let run = kafscope(&["list", "-", "--keylog", "no-such.log"], plain);
    assert!(run.stderr.contains("no-such.log (never appeared): no secrets were read"));
}

#[test]
fn a_session_id_line_decrypts_resumed_sessions_and_is_exported() {
    let dir = tempfile::tempdir().unwrap();
    let other = format!("RSA Session-ID:{} Master-Key:{}\n", "1f".repeat(32), "5e".repeat(48));
    let line = fixture("tls12_resumed.keylog");
    let text = [other.as_bytes(), line.trim_ascii_end()].concat();
    let (keys, pcap) = (stored(dir.path(), "keys", &text), "tls12_resumed.pcap");
    let (path, out) = (fixture_path(pcap), dir.path().join("out.pcapng"));
    for input in [&path, "-"] {
        let run = kafscope(&["list", input, "--json", "--keylog", &keys], fixture(pcap));
        assert_eq!((run.stdout.lines().count(), run.stderr.as_str()), (3, ""));
    }
    let out = out.to_str().unwrap();
    let run = kafscope(&["export", &path, "3", "--keylog", &keys, "--show-secrets", "-o", out], "");
    assert_eq!(run.status, 0, "{}", run.stderr);
    assert_eq!(kafscope(&["list", out, "--json"], "").stdout.lines().count(), 1);
    assert!(!String::from_utf8_lossy(&fs::read(out).unwrap()).contains("5e5e5e"));
}

#[test]
fn a_short_master_key_is_reported() {
    let dir = tempfile::tempdir().unwrap();
    let keys = stored(dir.path(), "keys", b"RSA Session-ID:AB Master-Key:CDEF\n");
    let run = kafscope(&["list", &fixture_path("tls12_resumed.pcap"), "--keylog", &keys], "");
    let expected = "line 1: found a secret of 4 characters for Master-Key, expected 96";
    assert!(run.status == 2 && run.stderr.contains(expected), "{}", run.stderr);
}

#[test]
fn several_key_logs_are_combined_and_each_names_its_own_bad_line() {
    let dir = tempfile::tempdir().unwrap();
    let text = String::from_utf8(fixture("tls13.keylog")).unwrap();
    let (client, server): (Vec<_>, Vec<_>) =
        text.lines().partition(|line| line.starts_with("CLIENT"));
    let first = stored(dir.path(), "first.keys", client.join("\n").as_bytes());
    let second =
        stored(dir.path(), "second.keys", format!("oops\n{}", server.join("\n")).as_bytes());
    let idle = stored(dir.path(), "idle.keys", b"");
    let capture = fixture_path("tls13_kafka.pcap");
    let run = kafscope(
        &["list", &capture, "--json", "--keylog", &first, "--keylog", &idle, "--keylog", &second],
        "",
    );
    let whole = stored(dir.path(), "whole.keys", text.as_bytes());
    assert_eq!(run.stdout, kafscope(&["list", &capture, "--json", "--keylog", &whole], "").stdout);
    assert_eq!(run.stdout.lines().count(), 114);
    assert!(
        run.stderr.contains("second.keys, line 1:") && !run.stderr.contains("first"),
        "{}",
        run.stderr
    );
}
