//! The TUI does with a paste what the commands do with the same text, with or without bracketed
//! paste.

use std::{fs, process::Command};

use crate::support::pty::Terminal;

const TOPICS: &str = "samples/topics.pcap";

/// A magic 0 message set with the key `k1` and the value `hello`.
const BATCH: &str = "0000000000000007 00000015 71ef5770 00 00 00000002 6b31 00000005 68656c6c6f";

fn produce() -> String {
    format!(
        "0000004a 0000 0000 00000009 0001 63 0001 000003e8 00000001 0006 6f7264657273 00000001 \
         00000002 00000021 {BATCH}"
    )
}

fn sample(name: &str) -> String {
    fs::read_to_string(format!("samples/{name}")).unwrap()
}

fn start() -> Terminal {
    let terminal = Terminal::start(&[], 160, 40);
    terminal.wait_for("paste hex or log lines here");
    terminal
}

fn open_capture() -> Terminal {
    let terminal = Terminal::start(&[TOPICS], 160, 40);
    terminal.wait_for("exchange 1 of 24");
    terminal
}

fn paste(terminal: &mut Terminal, text: &str) {
    terminal.send(&format!("\x1b[200~{text}\x1b[201~"));
}

fn quit(mut terminal: Terminal) {
    terminal.send(":q!\r");
    assert!(terminal.end().success());
}

#[test]
fn a_dump_file_opens_as_a_capture() {
    let mut terminal = Terminal::start(&["samples/tcpdump.txt"], 160, 40);
    let screen = terminal.wait_for("0.163 ms");
    assert!(screen.contains("━ tcpdump.txt"), "{screen}");
    terminal.send("7");
    terminal.wait_for("127.0.0.1:54628");
    terminal.send("N");
    terminal.wait_for("the dump has no dates");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_pasted_conversation_is_stacked_on_the_open_capture() {
    let mut terminal = open_capture();
    terminal.edit_third_request();
    paste(&mut terminal, &sample("tcpdump.txt"));
    terminal.wait_for("pasted capture");
    terminal.wait_for("0.163 ms");
    terminal.send("\x1b");
    terminal.wait_for("exchange 3 of 24");
    terminal.wait_for("6e 00 7f");
    terminal.send("\x1b");
    terminal.wait("the end of editing", |it| !it.contents().contains("redo"));
    terminal.send("V");
    terminal.wait_for("pasted capture");
    terminal.send(":q\r");
    terminal.wait_for("edits will be lost");
    terminal.send("y");
    assert!(terminal.end().success());
}

#[test]
#[ignore = "slow"]
fn pasted_messages_and_batches_have_records() {
    let fetched = format!(
        "00000047 00000009 00000001 0006 6f7264657273 00000001 00000002 0000 0000000000000008 \
         00000021 {BATCH}"
    );
    let mut terminal = start();
    for text in [fetched, produce(), BATCH.to_owned()] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
        let file = terminal.home().join("paste.txt");
        fs::write(&file, &text).unwrap();
        let output = command.args(["records", "--raw"]).arg(file).output();
        let output = output.unwrap();
        assert_eq!(output.stdout, b"hello\n", "{output:?}");

        paste(&mut terminal, &text);
        terminal.wait_for("6b 31");
        terminal.send("2");
        terminal.wait("the records", |it| {
            let screen = it.contents();
            screen.contains("hello") && !screen.contains("pasted: ")
        });
        terminal.send("\x1b");
        terminal.wait_for("pasted: ");
    }
    quit(terminal);
}

#[test]
fn log_lines_are_explained() {
    let mut terminal = open_capture();
    terminal.send(&sample("broker-log.txt"));
    let screen = terminal.wait_for("a TLS handshake starts like this");
    assert!(screen.contains("Metadata has versions 0-"), "{screen}");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_burst_of_data_is_a_paste() {
    let mut terminal = open_capture();
    let texts = [
        sample("delete-topics-request.hex"),
        sample("wrong-size.txt").replace('\n', "\r\n"),
        "frame = b'\\0\\0\\0\\n\\0\\x12\\0\\0\\0\\0\\0\\1\\xff\\xff'".to_owned(),
        "AAAACgASAAAAAAAC//8=\r".to_owned(),
    ];
    for (text, n) in texts.iter().zip(1..) {
        terminal.send(text);
        // A single message has no list.
        let title =
            if n == 1 { "pasted: ".to_owned() } else { format!("pasted message {n} of {n}") };
        terminal.wait_for(&title);
    }
    terminal.send(&sample("tcpdump.txt").replace('\n', "\r"));
    terminal.wait_for("pasted capture");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_burst_of_keys_is_not_a_paste() {
    let mut terminal = open_capture();
    terminal.send("jjjjjjjjjjjjjjjjjjjjkkkk");
    terminal.wait_for("exchange 17 of 24");
    terminal.send("/0x00 11 22 33 44 55 66 77 88 99\r");
    terminal.wait_for("not found");
    terminal.send("fcorrelation_id != 1234567890123456 && n == 3\r");
    terminal.wait_for("n == 3");
    terminal.send("F:decode 0000000a0012000000000001ffff\r");
    terminal.wait_for("1 message, no problems");
    quit(terminal);
}

#[test]
fn hex_can_be_typed_on_the_start_screen() {
    let mut terminal = start();
    terminal.send("0");
    terminal.wait_for("> 0");
    terminal.send("000000a0012000000000001ffff\r");
    terminal.wait_for("ApiVersionsRequest");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn the_summary_tells_what_was_understood_and_follows_edits() {
    let mut terminal = start();
    let unknown = "000000010000003c00000000000900010000000d00020000000700030000000c";
    paste(&mut terminal, unknown);
    let screen = terminal.wait_for("1 paste not recognised; a decodes it");
    assert!(screen.contains("press a and name it"), "{screen}");
    quit(terminal);

    let mut terminal = Terminal::start(&["samples/wrong-size.txt"], 160, 40);
    terminal.wait_for("1 message, with a problem");
    terminal.send("\tlllc1e");
    terminal.wait_for("1 message, no problems");
    terminal.send("\x1b");
    terminal.wait("the end of editing", |it| !it.contents().contains("redo"));
    quit(terminal);
}
