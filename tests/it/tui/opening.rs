//! `:open` and pasted paths open what the command line opens, and lose nothing.

use std::{fs, process::Command};

use kafscope::internals::{schema::Catalogue, tui::messages_in};

use crate::support::pty::Terminal;

const TOPICS: &str = "samples/topics.pcap";
const CLUSTER: &str = "samples/cluster.pcap.zst";

fn start() -> Terminal {
    let terminal = Terminal::start(&[], 80, 24);
    terminal.wait_for("paste hex or log lines here, type / and a name, or :open a file");
    terminal
}

fn open_topics() -> Terminal {
    let terminal = Terminal::start(&[TOPICS], 200, 40);
    terminal.wait_for("exchange 1 of 24");
    terminal
}

fn paste(terminal: &mut Terminal, text: &str) {
    terminal.send(&format!("\x1b[200~{text}\x1b[201~"));
}

fn quit(mut terminal: Terminal) {
    terminal.send(":q\r");
    assert!(terminal.end().success());
}

fn make_pipe(terminal: &Terminal, name: &str) {
    let status = Command::new("mkfifo").arg(terminal.home().join(name)).status();
    assert!(status.unwrap().success());
}

#[test]
fn a_capture_replaces_the_start_screen_and_keeps_its_bookmarks() {
    let mut terminal = start();
    let path = terminal.home().join("a.pcap");
    fs::copy(TOPICS, &path).unwrap();
    terminal.send(":open ~/a.pcap\r");
    terminal.wait_for("exchange 1 of 24");
    terminal.send("\x1b");
    terminal.wait_for("exchange 1 of 24");
    terminal.send("jbfirst\r");
    terminal.wait_for("note: first");
    assert!(fs::read_to_string(path.with_extension("pcap.bookmarks")).unwrap().contains("first"));
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn every_kind_of_input_opens() {
    let mut terminal = open_topics();
    let partition = terminal.home().join("orders-0");
    fs::create_dir(&partition).unwrap();
    fs::write(partition.join("00000000000000000000.index"), [0, 0, 0, 5, 0, 0, 0, 9]).unwrap();
    let dump = fs::read("samples/control-batch.hex").unwrap();
    let messages = messages_in(Catalogue::current(), &dump).unwrap();
    let batch = messages[0].tree.buffers()[0].raw_bytes.as_slice();
    fs::write(partition.join("00000000000000000013.log"), batch).unwrap();
    for (path, expected) in [
        ("samples/wrong-size.txt", "DeleteGroupsRequest"),
        ("~/orders-0/00000000000000000000.index", "added the messages of"),
        ("samples/broker-log.txt", "a TLS handshake starts like this"),
        ("samples/tcpdump.txt", "━ tcpdump.txt (Esc goes back)"),
        ("~/orders-0", "batch 1 of 1"),
        ("samples/clus*.zst", "exchange 1 of 74"),
        ("samples/topics.pcap samples/cluster.pcap.zst", "exchange 1 of 98"),
    ] {
        terminal.send(&format!(":open {path}\r"));
        terminal.wait_for(expected);
    }
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_path_opens_however_it_is_pasted() {
    let mut terminal = open_topics();
    fs::copy(CLUSTER, terminal.home().join("it's (1).pcap.zst")).unwrap();
    let home = terminal.home().display().to_string();
    let texts = [
        format!("{home}/it's (1).pcap.zst\n"),
        format!("\"{home}/it's (1).pcap.zst\""),
        format!("'{home}/it'\\''s (1).pcap.zst' "),
        format!("{home}/it\\'s\\ \\(1\\).pcap.zst "),
        format!("file://{home}/it's%20%281%29.pcap.zst\r\n"),
        format!("file://localhost{home}/it%27s%20(1).pcap.zst"),
        "~/it's (1).pcap.zst".to_owned(),
        CLUSTER.to_owned(),
    ];
    for text in texts {
        for is_bracketed in [true, false] {
            if is_bracketed {
                paste(&mut terminal, &text)
            } else {
                terminal.send(&text)
            }
            terminal.wait_for("exchange 1 of 74");
            terminal.send("\x1b");
            terminal.wait_for("exchange 1 of 24");
        }
    }
    quit(terminal);
}

#[test]
fn bytes_after_the_name_of_a_file_are_decoded() {
    let mut terminal = open_topics();
    for (label, n) in ["tests failed", "src/main.rs:12", "/tmp/client.log"].iter().zip(1..) {
        paste(&mut terminal, &format!("{label}\n00 00 00 0a 00 12 00 00 00 00 00 0{n} ff ff"));
        terminal.wait_for(&format!("{n} message"));
    }
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_failure_names_the_file_and_leaves_the_open_capture() {
    let mut terminal = open_topics();
    fs::write(terminal.home().join("notes"), "nothing of interest, really\n").unwrap();
    terminal.send("jj");
    for (path, expected) in [
        ("no such.pcap", "cannot open no such.pcap"),
        ("-", "standard input cannot be opened"),
        ("/dev/tty", "/dev/tty cannot be opened"),
        ("~/notes", "/notes: "),
    ] {
        terminal.send(&format!(":open {path}\r"));
        assert!(terminal.wait_for(expected).contains("exchange 3 of 24"));
    }
    for path in ["/tmp/kafscope/missing", "/no/such.pcap.gz", "missing.pcapng"] {
        paste(&mut terminal, path);
        assert!(terminal.wait_for(&format!("cannot open {path}")).contains("exchange 3 of 24"));
    }
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn edits_wait_below_an_opened_capture() {
    let mut terminal = open_topics();
    terminal.edit_third_request();
    paste(&mut terminal, CLUSTER);
    terminal.wait_for("exchange 1 of 74");
    terminal.send("q");
    terminal.wait_for("6e 00 7f");
    paste(&mut terminal, CLUSTER);
    terminal.wait_for("exchange 1 of 74");
    terminal.send(":q\r");
    assert!(terminal.wait_for("edits will be lost").contains("6e 00 7f"));
    terminal.send("y");
    assert!(terminal.end().success());
}

#[test]
#[ignore = "slow"]
fn traffic_that_arrives_below_an_opened_capture_is_offered_for_saving() {
    // The first 24 bytes are the file header.
    let line = format!(
        "mkfifo $HOME/go; (head -c 24 {TOPICS}; read _ < $HOME/go; tail -c +25 {TOPICS}) | kafscope -"
    );
    let mut terminal = Terminal::shell(&line, 120, 40);
    terminal.wait_for("? help");
    terminal.send(&format!(":open {CLUSTER}\r"));
    terminal.wait_for("exchange 1 of 74");
    fs::write(terminal.home().join("go"), "\n").unwrap();
    terminal.send("3");
    terminal.wait_for("broker 1");
    terminal.send(":q\r");
    terminal.wait_for("save the captured traffic before quitting?");
    terminal.send("n");
    assert!(terminal.end().success());
}

#[test]
fn keys_work_while_a_pipe_blocks_and_esc_cancels() {
    let mut terminal = open_topics();
    make_pipe(&terminal, "silent");
    terminal.send(":open ~/silent\r");
    terminal.wait_for("opening ~/silent; Esc cancels");
    terminal.send("j");
    assert!(terminal.wait_for("exchange 2 of 24").contains("opening ~/silent"));
    terminal.send("\x1b");
    terminal.wait_for("nothing was opened");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn tab_completes_any_file() {
    let mut terminal = start();
    terminal.send(":open samples/clu");
    terminal.wait_for(":open samples/clu");
    // The directory is listed in the background, and until then Tab completes nothing.
    let is_completed = (0..200).any(|_| {
        terminal.send("\t");
        terminal.wait_for(":open samples/clu").contains(":open samples/cluster.pcap.zst")
    });
    assert!(is_completed);
    terminal.send("\r");
    terminal.wait_for("exchange 1 of 74");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_mark_outlives_opening_another_file_and_going_back() {
    let mut terminal = open_topics();
    terminal.wait_for("ApiVersionsRe");
    terminal.send(&format!("X:open {CLUSTER}\r"));
    terminal.wait_for("exchange 1 of 74");
    terminal.wait_for("compares it with exchange 1 of topics.pcap");
    terminal.send(":q\r");
    assert!(terminal.end().success());

    let mut terminal = open_topics();
    terminal.send(&format!(":open {CLUSTER}\r"));
    terminal.wait_for("exchange 1 of 74");
    terminal.wait_for("ApiVersionsRe");
    terminal.send("Xq");
    terminal.wait_for("exchange 1 of 24");
    terminal.send("X");
    terminal.wait_for("exchange 1 of cluster.pcap.zst -> exchange 1: ");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn diff_compares_the_traffic_with_another_capture() {
    let mut terminal = open_topics();
    terminal.send(":diff samples/wrong-size.txt\r");
    terminal.wait_for("wrong-size.txt is not a capture");
    terminal.send(&format!(":diff {CLUSTER}\r"));
    let screen = terminal.wait_for(" changes, row 1 of");
    let expected = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["diff", TOPICS, CLUSTER, "--only", "traffic", "--json"])
        .output();
    let n_changes = expected.unwrap().stdout.iter().filter(|&&byte| byte == b'\n').count();
    assert!(screen.contains(&format!(" {n_changes} changes, ")), "{screen}");
    assert!(screen.contains("this capture, ") && screen.contains("cluster.pcap.zst, "), "{screen}");
    quit(terminal);
}
