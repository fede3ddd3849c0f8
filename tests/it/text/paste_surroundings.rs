//! A message decodes the same between any log lines, next to any other notation, and in any number
//! of pieces.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value as Json, json};

use crate::support::{program::kafscope, sweep};

/// Log lines, in which `#` stands for a decimal digit and `%` for a hex digit.
const LOG_LINES: [&str; 28] = [
    "topic id AAAAAAAAAAAAAAAAAAAAAA",
    "rolled segment 0000000000000000####",
    "[check] id #####",
    "correlation_id: 1########",
    "1####",
    "%%%%%%%%-%%%%-4%%%-a%%%-%%%%%%%%%%%%",
    "member %%%%%%%%-%%%%-4%%%-b%%%-%%%%%%%%%%%% joined",
    "trace=%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%% span=%%%%%%%%%%%%%%%%",
    "channel [id: 0x5%%%%%%%, L:/192.0.2.#:4####] closed",
    "buffer at 0x00007f%%%%%%%%%%",
    "assigned [0, 1, 2, 3, 4, 1#]",
    "offsets [1####, 2####]",
    "Added 1# partitions",
    "1# partitions added",
    "0 errors",
    "dead beef cafe face",
    "2026-03-02 12:0#:3#,### INFO accepted",
    "Dec 05 09:00:0# host broker[1###]: listening on port 9092",
    "10.0.0.1#:5####",
    "17983269##.### acked 0 5 customer-1#",
    "read 1# bytes",
    "size = 1###",
    "it's done",
    "waiting...",
    "link 02:42:ac:11:00:%%",
    "Request { api_key: 18, version: 4, id: 1##### }",
    "$ ./broker --port 9092",
    "exit status 1",
];

/// Writes bytes as text.
type Notation = fn(&[u8]) -> String;

const NOTATIONS: [Notation; 12] = [
    |bytes| rows(bytes, |at, row| format!("{at:08x}  {:<47}  |{}|", hex(row, " "), ascii(row))),
    |bytes| {
        rows(bytes, |at, row| format!("[net] {at:04x} | {:<47} | {}", hex(row, " "), ascii(row)))
    },
    |bytes| rows(bytes, |at, row| format!("{at:07o} {}", hex(row, " "))),
    |bytes| rows(bytes, |_, row| hex(row, " ")),
    |bytes| format!("DEBUG sending {}", hex(bytes, "")),
    |bytes| format!("DEBUG sending {}", hex(bytes, ":")),
    |bytes| format!("DEBUG sending {}", python(bytes)),
    |bytes| format!("DEBUG sending [{}]", decimal(bytes, " ")),
    |bytes| format!("DEBUG sending {bytes:?}"),
    |bytes| format!("Packet = <<{}>>", decimal(bytes, ",")),
    |bytes| format!("payload: {}", STANDARD.encode(bytes)),
    |bytes| {
        let elements = rows(bytes, |_, row| format!("  0x{},", hex(row, ", 0x")));
        format!("char frame[] = {{\n{elements}\n}};")
    },
];

/// Ways to write a message in pieces: the opening, one piece, the separator and the end.
const CONTAINERS: [(&str, Notation, &str, &str); 4] = [
    ("[", |piece| format!("<<{}>>", decimal(piece, ", ")), ",\n ", "]"),
    ("chunks = [", python, ", ", "]"),
    ("[][]byte{\n", |piece| format!("[]byte{{{}}}", decimal(piece, ", ")), ",\n", ",\n}"),
    ("", |piece| format!("write({})", python(piece)), "\n", ""),
];

#[test]
#[ignore = "slow"]
fn log_lines_change_nothing() {
    let mut random = Random(1);
    for notation in NOTATIONS {
        for size_error in [0, 4] {
            let alone = notation(&random.heartbeat(size_error));
            let expected = decoded(&alone);
            assert_eq!(expected[0][0], "Heartbeat", "{alone}");
            for _ in 0..sweep::size(1, 4) {
                let paste = format!("{}\n{alone}\n{}\n", random.log(), random.log());
                assert_eq!(decoded(&paste), expected, "{paste}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn an_address_above_the_bytes_is_not_their_start() {
    let mut random = Random(4);
    for notation in NOTATIONS {
        let alone = notation(&random.heartbeat(0));
        let paste = format!("buffer at 0x00007f41{:08x}\n{alone}\n", random.below(1 << 31));
        assert_eq!(decoded(&paste), decoded(&alone), "{paste}");
    }
}

#[test]
#[ignore = "slow"]
fn numbers_in_a_log_line_are_not_a_malformed_message() {
    let mut random = Random(12);
    for _ in 0..sweep::size(6, 20) {
        let alone = NOTATIONS[4](&random.heartbeat(0));
        let tasks = Vec::from_iter((0..6).map(|idx| format!("{}_{}", idx / 4, random.below(4))));
        let paste = format!("assigned active {{consumer=[{}]}}\n{alone}\n", tasks.join(", "));
        assert_eq!(decoded(&paste), decoded(&alone), "{paste}");
    }
}

#[test]
#[ignore = "slow"]
fn splitting_changes_nothing() {
    let mut random = Random(2);
    for (opening, notation, separator, end) in CONTAINERS {
        for (size_error, start) in [(0, 0), (0, 4), (4, 0)] {
            let message = random.heartbeat(size_error).split_off(start);
            let expected = decoded(&hex(&message, " "));
            for _ in 0..sweep::size(1, 3) {
                let pieces: Vec<String> =
                    message.chunks(2 + random.below(12)).map(notation).collect();
                let paste = format!("{opening}{}{end}\n", pieces.join(separator));
                assert_eq!(decoded(&paste), expected, "{paste}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn separate_messages_are_not_joined() {
    let mut random = Random(3);
    for size_errors in [[0, 0], [0, 4], [4, 0], [4, 4]] {
        let messages = size_errors.map(|size_error| python(&random.heartbeat(size_error)));
        let expected = messages.each_ref().map(|text| decoded(text)[0].clone());
        let paste = format!("sent {}\nsent {}\n", messages[0], messages[1]);
        assert_eq!(decoded(&paste), expected, "{paste}");
    }
}

#[test]
fn one_note_names_the_lines_that_were_read() {
    let dump = NOTATIONS[1](&[
        0, 0, 0, 25, 0, 12, 0, 0, 0, 0, 0, 6, 0, 1, 98, 0, 1, 103, 0, 0, 0, 1, 0, 1, 109,
    ]);
    let run = kafscope(&["decode"], format!("{dump}\n[check] id 52114\n"));
    let note = "read the bytes in lines 1-2 and";
    assert!(run.stderr.contains(note), "{}", run.stderr);
    assert_eq!(run.stderr.matches("read the bytes").count(), 1);
    assert!(!run.stderr.contains("missing"), "{}", run.stderr);
}

#[test]
fn mistakes_and_gaps_in_the_bytes_are_still_reported() {
    let message = Random(5).heartbeat(0);
    let paste = format!("sent\n{}\nsent\n00 00 00 0g 00 12 00 00\n", hex(&message, " "));
    let run = kafscope(&["decode"], paste);
    assert!(run.stderr.contains("line 4"), "{}", run.stderr);

    let paste = format!("id 52114\n{}\n...\nid 52115\n", NOTATIONS[0](&message[..32]));
    let run = kafscope(&["decode"], paste);
    assert!(run.stderr.contains("bytes are missing"), "{}", run.stderr);
}

#[test]
fn ids_neither_hide_a_logged_size_nor_are_one() {
    let log = "channel [id: 0x5be1c07a] failed\nInvalid receive (size = 352518912 larger than 100)";
    assert!(kafscope(&["decode"], log).stdout.contains("TLS alert"));

    let run = kafscope(&["decode"], "Sent HeartbeatRequest (v3, 88 bytes @ 0, CorrId 5521)");
    assert!(run.stdout.contains("5521 (correlation id)"), "{}", run.stdout);
    assert!(!run.stdout.contains("(size)"), "{}", run.stdout);
}

#[test]
#[ignore = "slow"]
fn every_pair_of_notations_yields_both_messages() {
    let mut random = Random(6);
    for first in NOTATIONS {
        for second in NOTATIONS {
            let texts = [first(&random.heartbeat(0)), second(&random.heartbeat(0))];
            let paste = texts.join(["\n", "\n\n", "\n// next\n"][random.below(3)]);
            let decoded = kafscope::decode_text(&paste, &kafscope::DecodeOptions::new()).unwrap();
            let apis: Vec<Json> =
                decoded.messages.iter().map(|message| message.to_json()["api"].clone()).collect();
            assert_eq!(apis, ["Heartbeat"; 2], "{paste}");
        }
    }
}

#[test]
fn skipped_bytes_are_named_with_their_line_and_fail_a_repair() {
    let request = python(&Random(7).heartbeat(0));
    let text = format!("{request}\n93 01 fe 10 8f 02 c4 d1 9a\n");
    let run = kafscope(&["decode"], &text);
    assert!(run.stderr.contains("skipped the bytes in line 2"), "{}", run.stderr);
    let statuses = [text, request].map(|text| kafscope(&["decode", "--repair"], text).status);
    assert_eq!(statuses, [1, 0]);
}

#[test]
fn the_offsets_and_ascii_column_of_a_dump_are_not_skipped_bytes() {
    let message = [&Random(11).heartbeat(0)[..32], b"e1"].concat();
    let run = kafscope(&["decode"], format!("{}\n00000022\n", NOTATIONS[0](&message)));
    assert!(run.stdout.contains("HeartbeatRequest"), "{}", run.stdout);
    assert!(!run.stderr.contains("skipped"), "{}", run.stderr);
}

#[test]
#[ignore = "slow"]
fn headings_separate_messages_but_not_fields() {
    let mut random = Random(8);
    for size_errors in [[0, 0], [0, 4], [4, 0], [4, 4]] {
        let texts = size_errors.map(|size_error| hex(&random.heartbeat(size_error), " "));
        let expected = texts.each_ref().map(|text| decoded(text)[0].clone());
        let paste = format!("// request 1\n{}\n// request 2\n{}\n", texts[0], texts[1]);
        assert_eq!(decoded(&paste), expected, "{paste}");

        let (header, body) = texts[0].split_at(3 * (8 + random.below(16)));
        let paste = format!("// header\n{header}\n// HeartbeatRequest\n{body}\n");
        assert_eq!(decoded(&paste), expected[..1], "{paste}");
    }
}

#[test]
#[ignore = "slow"]
fn a_node_buffer_is_hex_and_printable_bytes_are_named() {
    let mut random = Random(9);
    for _ in 0..8 {
        let word: String = (0..12).map(|_| char::from(b'a' + random.below(26) as u8)).collect();
        for (name, text) in [("JSON", json!({ "kiln": word }).to_string()), ("text", word)] {
            let paste = format!("<Buffer {}>", hex(text.as_bytes(), " "));
            let item: Json =
                serde_json::from_str(&kafscope(&["decode", "--json"], paste).stdout).unwrap();
            assert_eq!(item["name"], name);
            assert_eq!(item["value"]["_undecoded"], hex(text.as_bytes(), ""));
        }
    }
}

#[cfg(unix)]
#[test]
fn a_terminal_is_asked_for_the_paste() {
    let mut terminal = crate::support::pty::Terminal::start(&["decode"], 120, 60);
    terminal.wait_for("paste bytes, then Ctrl-D");
    terminal.send(&format!("{}\n\x04", hex(&Random(10).heartbeat(0), " ")));
    terminal.wait_for("HeartbeatRequest");
}

/// The API, values and problem codes of each item in the best interpretation.
fn decoded(text: &str) -> Vec<Json> {
    let run = kafscope(&["decode", "--json"], text);
    assert!(!run.stderr.contains("missing"), "{text}\n{}", run.stderr);
    let lines = run.stdout.lines().map(|line| serde_json::from_str(line).unwrap());
    let items = lines.take_while(|line: &Json| line["type"] != "reading");
    let summary = |item: Json| {
        let problems = item["problems"].as_array().into_iter().flatten();
        let codes: Vec<&Json> = problems.map(|problem| &problem["code"]).collect();
        json!([item["api"], item["size"], item["client_id"], item["value"], codes])
    };
    items.map(summary).collect()
}

fn rows(bytes: &[u8], write: fn(usize, &[u8]) -> String) -> String {
    let rows = bytes.chunks(16).enumerate();
    let rows: Vec<String> = rows.map(|(idx, row)| write(16 * idx, row)).collect();
    rows.join("\n")
}

fn hex(bytes: &[u8], separator: &str) -> String {
    let pairs: Vec<String> = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    pairs.join(separator)
}

fn decimal(bytes: &[u8], separator: &str) -> String {
    let numbers: Vec<String> = bytes.iter().map(u8::to_string).collect();
    numbers.join(separator)
}

fn python(bytes: &[u8]) -> String {
    format!("b'{}'", bytes.escape_ascii())
}

fn ascii(bytes: &[u8]) -> String {
    let shown = |&byte: &u8| {
        if byte.is_ascii_graphic() { char::from(byte) } else { '.' }
    };
    bytes.iter().map(shown).collect()
}

/// A linear congruential generator.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % limit
    }

    /// A Heartbeat v1 request whose size prefix is `size_error` too large.
    fn heartbeat(&mut self, size_error: usize) -> Vec<u8> {
        let mut content = vec![0, 12, 0, 1];
        for names in [&["client", "readers"][..], &["member"]] {
            content.extend((self.below(100_000) as u32).to_be_bytes());
            for name in names {
                let text = format!("{name}-{}", self.below(1000));
                content.extend([0, text.len() as u8]);
                content.extend(text.bytes());
            }
        }
        let size = (content.len() + size_error) as u32;
        [&size.to_be_bytes()[..], &content].concat()
    }

    /// Two log lines.
    fn log(&mut self) -> String {
        let lines = [(); 2].map(|()| LOG_LINES[self.below(LOG_LINES.len())]);
        let fill = |c| match c {
            '#' => char::from(b"0123456789"[self.below(10)]),
            '%' => char::from(b"0123456789abcdef"[self.below(16)]),
            _ => c,
        };
        lines.join("\n").chars().map(fill).collect()
    }
}
