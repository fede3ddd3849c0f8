//! Performs each task of the table in `docs/TUI.md` in a terminal, with the keys that it lists.

use serde_json::{Value as Json, json};

use crate::support::{encoder_bugs::bugs, program::kafscope, pty::Terminal};

const CLUSTER: &str = "samples/cluster.pcap.zst";

#[test]
#[ignore = "slow"]
fn every_documented_task_works() {
    let manual = include_str!("../../../docs/TUI.md");
    let rows = manual.lines().skip_while(|line| *line != "| Task | Keys |").skip(2);
    let rows: Vec<&str> = rows.take_while(|line| !line.is_empty()).collect();
    let tasks: [fn(&str) -> Terminal; 8] = [
        see_finding,
        share_finding,
        see_group,
        find_record,
        open_slowest,
        repair,
        comment,
        see_layout,
    ];
    assert_eq!(rows.len(), tasks.len());
    for (row, task) in rows.into_iter().zip(tasks) {
        let mut terminal = task(row.split('|').nth(2).unwrap().trim());
        // After a repair or a comment, `y` confirms that it is lost.
        terminal.send("\x03y");
        terminal.end();
    }
}

/// Opens a capture from an empty directory, and waits until the header has its `verdict`.
fn open(capture: &str, verdict: &str) -> Terminal {
    let line = format!("REPO=$PWD; cd; exec kafscope \"$REPO/{capture}\"");
    let terminal = Terminal::shell(&line, 120, 30);
    terminal.wait_for(verdict);
    terminal
}

fn cluster() -> Terminal {
    open(CLUSTER, "no known incident")
}

/// Types the keys of a row, and after each waits for its text in `shown`.
fn follow(mut terminal: Terminal, keys: &str, shown: &[&str]) -> Terminal {
    assert_eq!(keys.split(", ").count(), shown.len(), "{keys}");
    for (key, text) in keys.split(", ").zip(shown) {
        terminal.send(match key.trim_matches('`') {
            "Enter" => "\r",
            "the key" => "order-1005",
            "the text" => "as configured",
            "its name" => "JoinGroup",
            key => key,
        });
        terminal.wait_for(text);
    }
    terminal
}

fn see_finding(keys: &str) -> Terminal {
    let shown = ["row 1 of 3", "38 (INVALID_REPLICATION_FACTOR)", "Topics[0].ErrorCode"];
    let mut terminal = follow(cluster(), keys, &shown);
    terminal.send("yv");
    assert_eq!(terminal.copied(), "38");
    terminal
}

fn share_finding(keys: &str) -> Terminal {
    let shown = ["row 1 of 3", "redacted: this finding", "save as:", "without record data"];
    let terminal = follow(cluster(), keys, &shown);
    let excerpt = terminal.home().join("redacted.pcap");
    let report = kafscope(&["check", "--json", excerpt.to_str().unwrap()], "").stdout;
    assert!(report.contains("INVALID_REPLICATION_FACTOR"), "{report}");
    terminal
}

fn see_group(keys: &str) -> Terminal {
    let terminal = open("samples/slow-consumer.pcap.zst", "1 warning");
    follow(terminal, keys, &["0 poll-timeout", "exceeded its poll interval (exchange 36)"])
}

fn find_record(keys: &str) -> Terminal {
    let shown = ["record 1 of 51", "/", "order-1005", "4 with exactly this key"];
    let mut terminal = follow(cluster(), keys, &shown);
    terminal.wait_for("key: order-1005");
    terminal.send("y");
    terminal.wait_for("Esc closes");
    terminal.send("v");
    let value: Json = serde_json::from_str(&terminal.copied()).unwrap();
    assert_eq!(value, json!({"order": 1005, "item": "keyboard", "quantity": 1}));
    terminal
}

fn open_slowest(keys: &str) -> Terminal {
    let shown = [
        "filter",
        "Produce",
        "of 9 (74 total)",
        "exchange 51, 1 of 9",
        "━ request: ProduceRequest",
    ];
    follow(cluster(), keys, &shown)
}

fn repair(keys: &str) -> Terminal {
    let bug = bugs().iter().find(|bug| bug.name == "metadata-v4-no-throttle-no-cluster").unwrap();
    let mut terminal = Terminal::start(&[], 80, 24);
    terminal.wait_for("Produce");
    terminal.send(&format!("\x1b[200~{}\x1b[201~", bug.input.join("\n")));
    terminal.wait_for("ThrottleTimeMs");
    let terminal = follow(terminal, keys, &["repaired", "message as hex", "clipboard"]);

    // The response gains a null ClusterId, a ThrottleTimeMs of 0, and six bytes in its size.
    let mut expected = bug.input[1].clone();
    expected.insert_str(2 * 0x4a, "ffff");
    expected.insert_str(2 * 0x08, "00000000");
    expected.replace_range(..8, "000000ce");
    assert_eq!(terminal.copied(), expected);
    terminal
}

fn see_layout(keys: &str) -> Terminal {
    let shown = ["ListOffsets", "/", "JoinGroup", "JoinGroup", "layout: JoinGroupRequest"];
    follow(cluster(), keys, &shown)
}

fn comment(keys: &str) -> Terminal {
    let terminal = open("samples/wrong-size.txt", "DeleteGroupsRequest");
    follow(terminal, keys, &["comment", "as configured", "; as configured"])
}
