//! The unedited output of real tools gives back exactly the bytes that they were given.

use std::{env, fs, process::Command};

use kafscope::internals::schema::Direction;
use serde_json::json;

use crate::support::{
    capture_builder::{Traffic, lines},
    payload::{encoded, hex},
    planted_secrets::framed,
    program::kafscope,
    random::Random,
    sweep,
};

/// Content that resembles comments, hex, omissions, escapes or blank cells.
const PHRASES: [&str; 12] = [
    "12:45 order #17 is ",
    "http://a.b/c ",
    r#"{"quantity":3}"#,
    "... ",
    "dead beef 12 34 ",
    "/* x */",
    "it's $",
    "a\nb\r\n",
    "<a>|</a>",
    "-- 5; %",
    r"\x00\n",
    "                                        ",
];

/// A SyncGroup request whose last field is `data`, which starts at a multiple of 16.
fn request(data: &[u8]) -> Vec<u8> {
    let assignment = json!({"MemberId": "member-1", "Assignment": hex(data)});
    let values = json!({"GroupId": "orders", "MemberId": "member-1", "Assignments": [assignment]});
    let frame = framed(&[
        b"\0\x0e\0\0\0\0\0\x07\0\x0aproducer-1",
        &encoded("SyncGroupRequest", 0, &values),
    ]);
    assert_eq!(frame.len() - data.len(), 64);
    frame
}

/// The first request has each byte value at the start and at the end of a row.
fn requests(random: &mut Random) -> Vec<Vec<u8>> {
    let rows =
        (0..=u8::MAX).rev().flat_map(|byte| [&[byte][..], b"abcdefghijklmn", &[byte]].concat());
    let mut requests = vec![request(&Vec::from_iter(rows))];
    for _ in 0..sweep::size(5, 60) {
        let mut data = b"zz".to_vec();
        (0..=random.below(4))
            .for_each(|_| data.extend(PHRASES[random.below(PHRASES.len())].bytes()));
        let n_random = random.below(2) * random.below(20);
        data.extend(random.bytes(n_random));
        requests.push(request(&data));
    }
    requests
}

/// What `tool` prints for a file with `content`; `None` if it is not installed.
fn dump(tool: &str, options: &str, content: &[u8]) -> Option<Vec<u8>> {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, content).unwrap();
    let mut command = Command::new(tool);
    let Ok(output) =
        command.args(options.split_whitespace()).arg(file.path()).env("LC_ALL", "C").output()
    else {
        assert!(env::var_os("CI").is_none(), "{tool} is required when CI is set");
        return None;
    };
    assert!(!output.stdout.is_empty(), "{tool} {options}: {output:?}");
    Some(output.stdout)
}

fn assert_read_exactly(tool: &str, all_options: &[&str], file_of: fn(&[u8]) -> Vec<u8>) {
    let mut random = Random(16);
    for options in all_options {
        for request in requests(&mut random) {
            let Some(text) = dump(tool, options, &file_of(&request)) else {
                return;
            };
            let run = kafscope(&["decode", "--repair", "--show-secrets", "-"], &text);
            let is_exact = run.status == 0
                && run.stdout.trim() == hex(&request)
                && run.stderr.contains("no repair is needed");
            // `cat -v` prints a caret as it is, and a last line of plain text may be the terminal's.
            let mut plain_end =
                request.iter().rev().take_while(|it| matches!(it, b' '..=b'~' | b'\t' | b'\n'));
            let is_ambiguous = tool == "cat"
                && (request
                    .windows(2)
                    .any(|it| it[0] & 0x7f == b'^' && !it[1].is_ascii_lowercase())
                    || *options != "-A" && plain_end.any(|&it| it == b'\n'));
            // A paste of a final line feed looks like this too, if it lacks the last line break.
            let is_final_mark = request.ends_with(b"$") && run.stderr.contains("the final `$`");
            assert!(
                is_exact
                    || is_final_mark
                    || is_ambiguous && run.stderr.contains("could also be literal text"),
                "{tool} {options}\n{}\n{}",
                String::from_utf8_lossy(&text),
                run.stderr
            );
        }
    }
}

fn capture(request: &[u8]) -> Vec<u8> {
    let mut traffic = Traffic::new();
    traffic.send(1, Direction::Request, request);
    traffic.file()
}

#[test]
#[ignore = "slow"]
fn dumps_of_a_message_are_read_exactly() {
    let od = [
        "-tx1 -td4",
        "-tx1 -td4 --endian=big",
        "-tx1z -tu1z",
        "",
        "-b",
        "-c",
        "-x",
        "-d",
        "-tx1",
        "-Ax -tx1z",
        "-Ad -tu1",
        "-Ax -c",
        "-w8 -c",
        "-w32 -c",
        "-tx4",
        "-An -v -tx1",
        "-An -v -c",
        "-tx1 -c",
        "-c -tx1",
        "-xc",
        "-bc",
        "-An -v -tx1 -c",
    ];
    assert_read_exactly("od", &od, <[u8]>::to_vec);
    assert_read_exactly("hexdump", &["", "-C", "-c", "-b", "-x", "-d", "-o"], <[u8]>::to_vec);
    assert_read_exactly(
        "xxd",
        &["", "-p", "-i", "-u", "-g1", "-e", "-b", "-a", "-c32"],
        <[u8]>::to_vec,
    );
    assert_read_exactly("cat", &["-v", "-vt", "-A"], <[u8]>::to_vec);
}

#[test]
#[ignore = "slow"]
fn dumps_of_a_capture_are_read_exactly() {
    assert_read_exactly("ngrep", &["-x -I", "-q -t -x -I"], capture);
    assert_read_exactly("tcpdump", &["-n -X -r", "-n -XX -r", "-n -x -r", "-n -v -X -r"], capture);
}

fn assert_data_is_read(tool: &str, options: &str, data: &[u8]) {
    let request = request(data);
    let Some(text) = dump(tool, options, &request) else { return };
    let run = kafscope(&["decode", "--repair", "-"], &text);
    assert_eq!((run.status, run.stdout.trim()), (0, &*hex(&request)), "{options}: {}", run.stderr);
}

#[test]
#[ignore = "slow"]
fn rows_of_spaces_are_read_in_two_formats() {
    for options in ["-c -tx1", "-v -c -tx1", "-cb", "-c -tu1", "-An -v -tx1 -c"] {
        for n_spaces in [1, 16, 23, 56, 82] {
            assert_data_is_read("od", options, &vec![b' '; n_spaces]);
        }
    }
}

#[test]
#[ignore = "slow"]
fn data_may_resemble_offsets_hex_or_a_comment() {
    // In octal, these rows start with 16 and 31.
    assert_data_is_read("od", "-An -v -tx1 -c", b"zzzzzzzzzzzzzzzz zzzzzzzzzzzzzzz7zzz");
    assert_data_is_read("xxd", "-c32", b"12 34 dead beef 12 34 \x16");
    assert_data_is_read("cat", "-v", b"zz\n-- 5\xed");
}

/// `frame` with a size that counts itself.
fn with_wrong_size(frame: &[u8]) -> Vec<u8> {
    [&(frame.len() as u32).to_be_bytes(), &frame[4..]].concat()
}

#[test]
#[ignore = "slow"]
fn a_final_offset_casts_no_doubt_on_the_next_dump() {
    let mut random = Random(33);
    for (tool, options, n_skipped) in [
        ("hexdump", "-C", 0),
        ("od", "-tx1", 0),
        ("od", "-Ax -tx1z", 0),
        ("od", "-c", 0),
        ("hexdump", "-C -s 66", 66),
        ("od", "-Ax -tx1z -j 66", 66),
    ] {
        let dump = |frame: &[u8]| dump(tool, options, &[&vec![0; n_skipped], frame].concat());
        let drawn = (0..sweep::size(2, 10)).map(|_| [random.below(32), random.below(32)]);
        // The last rows of 80 equal bytes are printed as an asterisk.
        for [first_len, second_len] in drawn.chain([[80, 4]]) {
            let first = request(&vec![b'x'; first_len]);
            let second = request(&vec![b'y'; second_len]);
            let Some(mut text) = dump(&first) else { return };
            text.extend(dump(&with_wrong_size(&second)).unwrap());
            let run = kafscope(&["decode", "--repair", "-"], &text);
            let expected = format!("{}\n{}\n", hex(&first), hex(&second));
            assert_eq!((run.status, run.stdout), (0, expected), "{options}: {}", run.stderr);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_wrong_size_loses_no_end_of_a_dump() {
    let mut random = Random(32);
    for options in ["-c", "-Ax -c", "-c -tx1", "-Ad -v -c -tx1", "-tx1 -c", "-cb", "-xc"] {
        for _ in 0..sweep::size(4, 16) {
            let mut data = vec![b'z'; 16 * random.below(16)];
            data.extend(vec![b" x"[random.below(2)]; 1 + random.below(34)]);
            let request = request(&data);
            let Some(text) = dump("od", options, &with_wrong_size(&request)) else { return };
            let run = kafscope(&["decode", "--repair", "-"], &text);
            let text = String::from_utf8_lossy(&text);
            assert_eq!(
                (run.status, run.stdout.trim()),
                (0, &*hex(&request)),
                "{text}{}",
                run.stderr
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn line_breaks_do_not_complete_a_truncated_message() {
    // The topic `orders` lacks its last letter.
    let one_line = "^@^@^@^Z^@^C^@^A^@^@^@^\\^@^Dshop^@^@^@^A^@^Forder";
    let two_lines = "^@^@^@ ^@^C^@^A^@^@^@^\\^@$\nproducer-1^@^@^@^A^@^Forder";
    for text in [one_line, two_lines] {
        for after in ["\n", "\n# ^@ is a NUL\n"] {
            for line_break in ["\n", "\r\n"] {
                let repair = |letter| {
                    let paste = format!("{text}{letter}{after}").replace('\n', line_break);
                    kafscope(&["decode", "--repair", "-"], paste).status
                };
                assert_eq!((repair("s"), repair("")), (0, 1), "{text}{after}{line_break:?}");
            }
        }
    }
}

#[test]
fn short_offsets_are_set_apart_by_their_gap() {
    let text = "00  00 00 00 18 00 0c 00 00 00 00 00 07 00 04 73 68\n\
                10  6f 70 00 01 67 00 00 00 03 00 01 6d\n\n\
                00  00 00 00 06 00 00 00 07 00 00\n\n\
                00  00 00 00 06 00 00 00 08 00 00\n";
    let run = kafscope(&["decode", "--repair", "-"], text);
    assert_eq!((run.status, run.stdout.lines().count()), (0, 3), "{}", run.stderr);
}

#[test]
fn the_end_of_a_pasted_line_is_not_its_last_byte() {
    let text = "^@^@^@^X^@^L^@^@^@^@^@^G^@^Dshop^@^Ag^@^@^@^C^@^Am^@^@^@^F^@^@^@^G^@";
    let repair = |end| kafscope(&["decode", "--repair", "-"], format!("{text}{end}"));
    for end in ["$", "$\n", "$\r\n"] {
        assert_eq!(repair(end).stdout.lines().last(), Some("0000000600000007000a"), "{end:?}");
    }
    // Without the mark, the line break may be the terminal's.
    for end in ["\n", "\r\n"] {
        assert_eq!(repair(end).status, 1, "{end:?}");
    }
}

#[test]
#[ignore = "slow"]
fn stray_bytes_hide_no_message() {
    let mut random = Random(8);
    let frames = Vec::from_iter((100..120_i32).flat_map(|id| {
        let id = id.to_be_bytes();
        [
            framed(&[b"\0\x0c\0\0", &id, b"\0\x04shop\0\x01g\0\0\0\x03\0\x01m"]),
            framed(&[&id, b"\0\0"]),
        ]
    }));
    for stray in [&b"\0\0\0"[..], b"\n", b"\0", b"\xff\x17 rest of a message"] {
        for at in [frames.len(), 1 + random.below(frames.len() - 1)] {
            let text = hex(&[&frames[..at].concat(), stray, &frames[at..].concat()].concat());
            let found = lines(&kafscope(&["decode", "--json", "-"], &text));
            let faulty = found.iter().filter(|it| it["problems"] != json!([]));
            assert_eq!((found.len(), faulty.count()), (40, 1), "{text}");
            assert!(found.iter().all(|it| it["api"] == "Heartbeat"), "{text}");
        }
    }
}

#[test]
fn only_gdb_omits_the_last_zero() {
    let string =
        r#""\000\000\000\031\000\022\000\003\000\000\000\001\000\004shop\000\005demo\0041.0""#;
    for (name, is_restored) in [("$12", true), ("frame12", false)] {
        let run = kafscope(&["decode", "-"], format!("{name} = {string}"));
        assert_eq!(
            (!run.stdout.contains("error ["), run.stderr.contains("restored a final zero")),
            (is_restored, is_restored)
        );
    }
}

#[test]
fn a_wrong_size_gets_no_zero_from_gdb() {
    let text = r#"$1 = "\000\000\000\033\000*\000\000\000\000\000\a\000\004shop\000\000\000\001\000\006orders""#;
    let notes = kafscope(&["decode", "--repair", "-"], text).stderr;
    assert!(notes.contains("the size prefix is 27, expected 26"), "{notes}");
    assert!(notes.contains("may have omitted") && !notes.contains("restored"), "{notes}");
}

#[test]
fn a_cut_name_gets_no_zero_from_gdb() {
    let text = r#"$1 = "\000\000\000\032\000*\000\000\000\000\000\a\000\004shop\000\000\000\001\000\006order""#;
    let run = kafscope(&["decode", "-"], text);
    assert!(run.stdout.contains("1 missing") && !run.stderr.contains("restored"), "{}", run.stdout);
}

#[test]
fn the_length_of_a_packet_is_not_a_size() {
    let summary = "14:13:20.000000 IP 10.0.0.1.40112 > 10.0.0.2.9092: Flags [P.], seq 1:31, win 512, length 30";
    let run = kafscope(&["decode", "-"], summary);
    assert!(run.stdout.is_empty() && run.stderr.contains("tcpdump -X"), "{}", run.stderr);
    let both =
        kafscope(&["decode", "-"], format!("{summary}\nInvalid receive (size = 1195725856)"))
            .stdout;
    assert!(both.contains("GET") && !both.contains("00 00 00 1e"), "{both}");
}

#[test]
#[ignore = "slow"]
fn text_around_a_dump_is_not_data() {
    let start = r#"^@^@^@"^@*^@^@^@^@^@^G^@^Dshop^@^@^@^B^@^Forders^@^F"#;
    let repair = |text: String| kafscope(&["decode", "--repair", "-"], text);
    for end in ["pay-v\n", "pay\n$ ", "p\nme$ ", "pa\n```\n"] {
        assert!(!repair(format!("{start}{end}")).stderr.contains("no repair is needed"), "{end}");
    }
    let wrong_size = repair(format!("{}a # 17", start.replace('"', "&")));
    assert!(wrong_size.stdout.trim().ends_with(&hex(b"a # 17")), "{}", wrong_size.stdout);
    let bare = "00 2a 00 00 00 00 00 07 00 04 73 68 6f 70 00 00 00 01 00 03 70 61 79";
    assert_eq!(repair(format!("0x7ffd12345678\n{bare}\n")).status, 0);
}
