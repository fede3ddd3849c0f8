//! End-to-end tests of the TUI in a pseudo-terminal.

use std::process::Command;

use crate::support::pty::Terminal;

const TOPICS: &str = "samples/topics.pcap";

/// Opens the sample capture and waits for its exchange list.
fn open(columns: u16, rows: u16) -> Terminal {
    let terminal = Terminal::start(&[TOPICS], columns, rows);
    terminal.wait_for("exchange 1 of 24");
    terminal
}

#[test]
fn restores_the_terminal_on_quit() {
    for keys in ["q", ":q\r"] {
        let mut terminal = open(80, 24);
        terminal.send(keys);
        assert!(terminal.end().success());
    }
}

/// Exchange 70 is a Fetch with records, below the first screen of the list. The start is repeated
/// because the worker thread races with the event loop.
#[test]
#[ignore = "slow"]
fn the_exchange_of_the_command_line_opens_with_its_row_and_on_its_final_side() {
    for _ in 0..5 {
        let mut terminal = Terminal::start(&["samples/cluster.pcap.zst", "70"], 120, 40);
        terminal.wait_for("response: FetchResponse");
        let mut frames = terminal.frames();
        frames.retain(|frame| frame.contains("exchange 70 of"));
        assert!(!frames.is_empty());
        for frame in frames {
            assert!(frame.contains("99/1058"), "the row is missing:\n{frame}");
            assert!(frame.contains("━ response") && !frame.contains("FetchRequest"), "{frame}");
        }
        terminal.send("q");
        assert!(terminal.end().success());
    }
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn restores_the_terminal_on_a_signal() {
    for signal in ["TERM", "HUP", "INT"] {
        let terminal = open(80, 24);
        let pid = terminal.pid().to_string();
        let sent = Command::new("kill").args(["-s", signal, &pid]).status();
        assert!(sent.unwrap().success());
        assert!(!terminal.end().success(), "{signal}");
    }
}

/// Truncating a memory-mapped capture raises SIGBUS.
#[cfg(unix)]
#[test]
fn restores_the_terminal_on_sigbus() {
    let terminal = open(80, 24);
    let pid = terminal.pid().to_string();
    let sent = Command::new("kill").args(["-s", "BUS", &pid]).status();
    assert!(sent.unwrap().success());
    assert_eq!(terminal.end().exit_code(), 2);
}

/// A filter that takes more than a minute per exchange, which is longer than the tests wait.
fn slow_filter() -> String {
    let open = (0..9).map(|n| format!("[0,1,2,3,4,5,6,7,8,9].all(x{n}, "));
    format!("{}n > 0{}", open.collect::<String>(), ")".repeat(9))
}

#[test]
#[ignore = "slow"]
fn exit_does_not_wait_for_a_slow_filter() {
    for keys in ["q", "\x03", ""] {
        let mut terminal = open(100, 30);
        terminal.send(&format!("f{}\r", slow_filter()));
        terminal.wait_for("scanning exchanges");
        match keys {
            "" => {
                let pid = terminal.pid().to_string();
                let sent = Command::new("kill").args(["-s", "TERM", &pid]).status();
                assert!(sent.unwrap().success());
            }
            keys => terminal.send(keys),
        }
        assert_eq!(terminal.end().success(), !keys.is_empty());
    }
}

#[test]
fn redraws_after_extreme_resizes() {
    let mut terminal = open(120, 40);
    terminal.send("j");
    terminal.wait_for("MetadataRequest v");
    for (columns, rows) in [(20, 5), (1, 1), (80, 24), (200, 50), (3, 60)] {
        terminal.resize(columns, rows);
        terminal.send("kj");
    }
    terminal.resize(120, 40);
    // Keys may arrive before the resizes, leaving the list scrolled for an earlier size.
    terminal.wait_for("6 transactions");
    terminal.send("kj");
    // All panes are back, with no leftovers from other sizes.
    terminal.wait("screen of this size", |screen| {
        let contents = screen.contents();
        let parts = [
            "exchange 2 of 24",
            "▸\n  1  17:52:33.943  ApiVersions",
            "request: MetadataRequest v12",
            "\n0000  00 00 00 17 00 03 00 0c",
            "\n? help  Enter open",
        ];
        parts.iter().all(|part| contents.contains(part))
    });
    terminal.send("q");
    assert!(terminal.end().success());
}

#[test]
fn clicks_select_a_row_and_a_field() {
    let mut terminal = open(120, 40);
    let row = terminal.position("GetTelemetrySubs");
    terminal.click(row);
    terminal.wait_for("GetTelemetrySubscriptionsRequest");
    let field = terminal.position("correlation_id");
    terminal.click(field);
    terminal.wait("the path of the field in the status", |screen| {
        let contents = screen.contents();
        let mut last = contents.lines().rev().take(3);
        last.any(|line| line.contains("correlation_id"))
    });
    terminal.send("q");
    assert!(terminal.end().success());
}

#[test]
fn a_paste_opens_as_a_message() {
    let mut terminal = open(120, 40);
    // A DeleteTopics request of version 6 that names one topic, "a".
    let hex = "0000 0025 0014 0006 0000 0007 0001 63 00 02 02 61 \
               0000000000000000 0000000000000000 00 000003e8 00";
    terminal.send(&format!("\x1b[200~{hex}\x1b[201~"));
    terminal.wait_for("DeleteTopicsRequest");
    terminal.send(":q!\r");
    assert!(terminal.end().success());
}

#[test]
#[ignore = "slow"]
fn hex_and_raw_files_open_like_pasted_messages() {
    let dir = tempfile::tempdir().unwrap();
    let raw = dir.path().join("raw");
    let hex = "000000250014000600000007000163000202610000000000000000000000000000000000000003e800";
    let digits = hex.as_bytes().chunks(2);
    let bytes: Vec<u8> =
        digits.map(|pair| u8::from_str_radix(str::from_utf8(pair).unwrap(), 16).unwrap()).collect();
    std::fs::write(&raw, bytes).unwrap();
    for (path, message) in [
        ("samples/wrong-size.txt", "DeleteGroupsRequest"),
        ("samples/request-and-response.txt", "request-and-response.txt: message 1 of 2"),
        (raw.to_str().unwrap(), "DeleteTopicsRequest"),
    ] {
        let mut terminal = Terminal::start(&[path], 120, 40);
        terminal.wait_for(message);
        terminal.send("q");
        assert!(terminal.end().success(), "{path}");
    }
}

#[test]
#[ignore = "slow"]
fn every_paste_opens_in_the_tui() {
    for (input, expected) in [
        ("samples/heartbeat-body.hex", "heartbeat-body.hex: HeartbeatRequest"),
        ("samples/control-batch.hex", "control-batch.hex: records"),
        ("0000000a0012000000000001ffff", "command line: ApiVersionsRequest"),
    ] {
        let mut terminal = Terminal::start(&[input], 120, 40);
        terminal.wait_for(expected);
        terminal.send("q");
        assert!(terminal.end().success(), "{input}");
    }
}

#[test]
fn input_without_bytes_is_printed_like_decode() {
    let terminal = Terminal::start(&["samples/broker-log.txt"], 120, 40);
    terminal.wait_for("a TLS handshake starts like this");
    assert!(terminal.end().success());
}

#[test]
#[ignore = "slow"]
fn a_failed_save_keeps_the_file_name_for_editing() {
    let mut terminal = open(120, 40);
    let home = terminal.home().to_owned();
    // Saving needs a loaded message, and the focus outside the list.
    terminal.wait_for("request: ApiVersionsRequest");
    terminal.send("\tw\x15~/none/a.txt\r");
    terminal.wait_for("cannot write");
    terminal.wait_for("none/a.txt: ");
    terminal.send("\x15~/a.txt\r");
    terminal.wait_for("saved ");
    assert!(home.join("a.txt").is_file());
    terminal.send("q");
    assert!(terminal.end().success());
}

#[test]
#[ignore = "slow"]
fn shows_exchanges_as_they_arrive_on_a_pipe() {
    let line =
        format!("(head -c 3000 {TOPICS}; read _ < $HOME/go; tail -c +3001 {TOPICS}) | kafscope -");
    let fifo = "mkfifo $HOME/go; ";
    let mut terminal = Terminal::shell(&format!("{fifo}{line}"), 100, 30);
    let early = terminal.wait_for("ApiVersions");
    assert!(!early.contains("of 24"), "{early}");
    std::fs::write(terminal.home().join("go"), "\n").unwrap();
    terminal.wait_for("exchange 24 of 24, following");
    terminal.send("q");
    terminal.wait_for("save the captured traffic before quitting?");
    terminal.send("n");
    assert!(terminal.end().success());
}

#[test]
fn the_color_flag_wins_over_no_color() {
    for (flag, is_coloured) in [("always", true), ("auto", false)] {
        let line = format!("NO_COLOR=1 kafscope {TOPICS} --color {flag}");
        let terminal = Terminal::shell(&line, 80, 24);
        terminal.wait("the list in the right colours", |screen| {
            let cells = (0..24).flat_map(|row| (0..80).filter_map(move |it| screen.cell(row, it)));
            let has_colour = cells.map(vt100::Cell::fgcolor).any(|it| it != vt100::Color::Default);
            screen.contents().contains("exchange 1 of 24") && has_colour == is_coloured
        });
    }
}
