//! The status line of a slow command. Late input makes the commands slow on any machine.

use crate::support::pty::Terminal;

const LATE_INPUT: &str = "(sleep 2; cat samples/malformed.pcap)";

#[test]
#[ignore = "slow"]
fn a_slow_command_shows_a_status_line_and_erases_it_before_its_result() {
    for (command, result) in [
        ("check -", "exchanges on"),
        ("export - --redact --format markdown > /dev/null", "redaction removed"),
    ] {
        let line = format!("{LATE_INPUT} | kafscope {command}; echo ended");
        let terminal = Terminal::shell(&line, 200, 200);
        let screen = terminal.wait_for("ended");
        assert!(terminal.has_written("running for "), "{command}");
        assert!(screen.contains(result) && !screen.contains("running for"), "{command}: {screen}");
    }
}

#[test]
fn a_background_job_shows_no_progress() {
    let line = format!("set -m; {LATE_INPUT} | kafscope check - & wait; echo ended");
    let terminal = Terminal::shell(&line, 200, 200);
    terminal.wait_for("ended");
    assert!(terminal.has_written("exchanges on"));
    assert!(!terminal.has_written("running for ") && !terminal.has_written("indexing"));
}

#[test]
#[ignore = "slow"]
fn a_pipe_gets_no_status_line() {
    for pipe in ["2>&1 | cat", "| cat"] {
        let line = format!("{LATE_INPUT} | kafscope check - {pipe}; echo ended");
        let terminal = Terminal::shell(&line, 200, 200);
        terminal.wait_for("ended");
        assert!(terminal.has_written("exchanges on") && !terminal.has_written("running for "));
    }
}
