//! Notes and separators change nothing: an annotated message is repaired as its plain hex is.

use crate::support::{
    capture_builder::lines, payload::hex, program::kafscope, random::Random, sweep,
};

/// A field's name, bytes and value.
type Field = (&'static str, Vec<u8>, String);

/// The cells of each line.
type Table = Vec<Vec<String>>;

fn number(name: &'static str, len: usize, value: i64) -> Field {
    (name, value.to_be_bytes()[8 - len..].to_vec(), value.to_string())
}

fn string(name: &'static str, text: &str) -> Field {
    let bytes = [&(text.len() as u16).to_be_bytes(), text.as_bytes()].concat();
    (name, bytes, format!("\"{text}\""))
}

/// A request with a right size, a size that counts itself, and none.
fn requests(random: &mut Random) -> [Vec<Field>; 3] {
    // The hex of `readers` and `v2` has no letters.
    let words = ["invoices", "retry", "readers", "eu", "v2", "status"];
    let mut name = || [0; 3].map(|_| words[random.below(words.len())]).join(".");
    let (first, second) = (name(), name());
    let value = random.below(90) as i64;
    let (key, body) = if random.below(2) == 0 {
        (
            12,
            vec![
                string("group", &first),
                number("generation", 4, value),
                string("member", &second),
            ],
        )
    } else {
        let topic = [number("replica", 4, -1), number("topics", 4, 1), string("topic", &first)];
        let partition =
            [number("partitions", 4, 1), number("partition", 4, value), number("timestamp", 8, -2)];
        (2, [topic, partition].concat())
    };
    let header = vec![
        number("api key", 2, key),
        number("version", 2, 1),
        number("correlation id", 4, 1 + random.below(900) as i64),
        string("client id", "shop"),
    ];
    let fields = [header, body].concat();
    let size = fields.iter().map(|(_, bytes, _)| bytes.len() as i64).sum();
    let sized = |size| [vec![number("size", 4, size)], fields.clone()].concat();
    [sized(size), sized(size + 4), fields.clone()]
}

fn pairs(bytes: &[u8]) -> String {
    Vec::from_iter(bytes.chunks(1).map(hex)).join(" ")
}

fn tables(fields: &[Field], random: &mut Random) -> Vec<Table> {
    let each = |row: &dyn Fn(usize, &Field) -> Vec<String>| -> Table {
        fields.iter().enumerate().map(|(idx, field)| row(idx, field)).collect()
    };
    let noted = |bytes: &[u8], note: Option<&str>| {
        Vec::from_iter([pairs(bytes)].into_iter().chain(note.map(str::to_owned)))
    };
    let without_note =
        |bare: usize| each(&|idx, (name, bytes, _)| noted(bytes, (idx != bare).then_some(name)));
    let width = [4, 8, 16][random.below(3)];
    let wrapped = fields.iter().flat_map(|(name, bytes, _)| {
        bytes.chunks(width).enumerate().map(|(idx, row)| noted(row, (idx == 0).then_some(name)))
    });
    let contiguous = |fields: &[Field]| fields.iter().map(|(_, bytes, _)| hex(bytes)).collect();
    vec![
        each(&|_, (name, bytes, value)| vec![name.to_string(), pairs(bytes), value.clone()]),
        each(&|_, (name, bytes, value)| {
            let text = if value.starts_with('"') { value.as_str() } else { "" };
            vec![name.to_string(), format!("{} {text}", pairs(bytes))]
        }),
        each(&|idx, (_, bytes, _)| noted(bytes, (idx + 1 < fields.len()).then_some(""))),
        without_note(0),
        without_note(fields.len() - 1),
        without_note(random.below(fields.len())),
        wrapped.collect(),
        vec![vec![contiguous(&fields[..5]), contiguous(&fields[5..])]],
    ]
}

fn repaired(text: &str) -> (i32, String) {
    let run = kafscope(&["decode", "--repair", "-"], text);
    (run.status, run.stdout)
}

/// Asserts that unread text makes the repair a guess, which gives `expected` once it is chosen.
fn assert_guessed(text: &str, expected: &str) {
    let run = kafscope(&["decode", "--repair", "-"], text);
    assert!(run.status == 1 && run.stderr.contains("may be data too"), "{text}\n{}", run.stderr);
    assert_eq!(
        kafscope(&["decode", "--repair", "--reading=1", "-"], text).stdout,
        expected,
        "{text}"
    );
}

fn assert_notes_change_nothing(n_requests: usize) {
    let mut random = Random(112);
    let mut failures = Vec::new();
    for _ in 0..n_requests {
        for fields in requests(&mut random) {
            let bytes = Vec::from_iter(fields.iter().flat_map(|(_, bytes, _)| bytes).copied());
            let expected = repaired(&hex(&bytes));
            assert_eq!(expected.0, 0, "{}", hex(&bytes));
            let (start, end) = bytes.split_at(bytes.len() - 1 - random.below(7));
            let mut texts = vec![format!("{} {}", hex(start), hex(end))];
            for table in tables(&fields, &mut random) {
                let separator = [" | ", "\t", ", ", "; ", "\t\t"][random.below(5)];
                texts.push(Vec::from_iter(table.iter().map(|row| row.join(separator))).join("\n"));
            }
            let aligned = fields.iter().map(|(name, bytes, value)| {
                format!("{name}{}{}\t{value}", "\t".repeat(2 - name.len() / 8), pairs(bytes))
            });
            texts.push(Vec::from_iter(aligned).join("\n"));
            failures.extend(texts.into_iter().filter(|text| repaired(text) != expected));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

#[test]
#[ignore = "slow"]
fn notes_and_separators_change_no_repair() {
    assert_notes_change_nothing(1);
}

#[test]
#[ignore = "slow"]
fn notes_and_separators_change_no_repair_of_many_requests() {
    assert_notes_change_nothing(sweep::size(8, 80));
}

#[test]
#[ignore = "slow"]
fn a_row_that_cannot_be_read_stops_the_repair() {
    let [_, fields, _] = requests(&mut Random(1));
    let rows =
        Vec::from_iter(fields.iter().map(|(name, bytes, _)| format!("{name} | {}", pairs(bytes))));
    for row in [
        "extra | 2e 65 75 is wrong",
        "suffix | see below",
        "rest | 2e 65 7",
        "cont. 2e 78",
        "00 06 expected",
        r#"rest | 00 02 "eu""#,
    ] {
        let text = format!("{}\n{row}\n{}", rows[..6].join("\n"), rows[6..].join("\n"));
        let run = kafscope(&["decode", "--repair", "-"], &text);
        assert_eq!((run.status, run.stdout.as_str()), (1, ""), "{text}");
        assert!(run.stderr.contains(":7:") && run.stderr.contains("may be data"), "{}", run.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn numbers_and_names_beside_a_message_are_not_bytes() {
    let [valid, wrong_size, _] = requests(&mut Random(1));
    let bytes = |fields: &[Field]| Vec::from_iter(fields.iter().flat_map(|it| &it.1).copied());
    let rows = |fields: &[Field]| {
        Vec::from_iter(
            fields.iter().map(|(name, bytes, _)| format!("{:60} | {name}", pairs(bytes))),
        )
    };
    let noted = |note: &str| {
        let rows = rows(&wrong_size);
        format!("{}\n{note}\n{}", rows[..3].join("\n"), rows[3..].join("\n"))
    };
    let broken = bytes(&wrong_size);
    let texts = [
        noted("^^^^^ 01"),
        noted("^^^^^ 06"),
        noted("expected 00 06"),
        noted("should be 00 06"),
        format!("{}\n... | ...", rows(&wrong_size).join("\n")),
        noted("(none) | tagged fields"),
        format!(
            "send(new byte[] {{{}}},\n    0, 30);",
            format!("{broken:?}").trim_matches(['[', ']'])
        ),
    ];
    for text in texts {
        assert_eq!(repaired(&text), (0, hex(&bytes(&valid)) + "\n"), "{text}");
    }
    for text in [
        noted(&format!("{:63}01", "")),
        noted("0x01"),
        format!("{}\n{}", pairs(&broken), rows(&wrong_size).join("\n")),
        format!("{}\n4bf92f35", rows(&wrong_size).join("\n")),
        format!("4 {} 9092", hex(&broken)),
        format!("{} 9092", hex(&broken)),
        format!("13\t{}\n14\t", hex(&broken)),
    ] {
        assert_guessed(&text, &(hex(&bytes(&valid)) + "\n"));
    }
}

#[test]
#[ignore = "slow"]
fn values_that_make_up_a_wrong_size_are_not_bytes() {
    // Read as hex, the values 57, 12, 63 and 25 are the four bytes that the size has too many.
    let fields = [
        number("size", 4, 57),
        number("api key", 2, 12),
        number("version", 2, 1),
        number("correlation id", 4, 63),
        string("client id", "shop"),
        string("group", "audit.readers.v2"),
        number("generation", 4, 25),
        string("member", "audit.ledger.v2"),
    ];
    let rows =
        fields.iter().map(|(name, bytes, value)| format!("{name}, {}, {value}\n", pairs(bytes)));
    let found = lines(&kafscope(&["decode", "--json", "-"], String::from_iter(rows)));
    assert!(found.len() == 1 && found[0]["value"]["GenerationId"] == 25, "{found:?}");
}

#[test]
fn notes_about_missing_bytes_are_believed() {
    let [valid, wrong_size, _] = requests(&mut Random(1));
    let rows = |fields: &[Field]| {
        String::from_iter(
            fields.iter().map(|(name, bytes, _)| format!("{} | {name}\n", pairs(bytes))),
        )
    };
    assert_eq!(repaired(&(rows(&wrong_size) + "... | 4 bytes omitted")), (1, String::new()));
    for note in ["^^^^^ 00 01 missing here", "00 01 should be here"] {
        let text = format!("{}{note}\n{}", rows(&valid[..2]), rows(&valid[3..]));
        let run = kafscope(&["decode", "--repair", "-"], &text);
        assert!(!run.stderr.contains("no repair is needed"), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_port_does_not_complete_a_cut_name() {
    let cut = "00000019000300010000000700036170700000000100066f726465";
    for separator in [",", "\t", " "] {
        assert_eq!(repaired(&format!("{cut}{separator}9092")), (1, String::new()));
    }
    for n_rows in [1, 2] {
        assert_eq!(repaired(&format!("{cut}\t5432\n").repeat(n_rows)), (1, String::new()));
    }
    assert_eq!(repaired(&format!("{cut} 7273")), (0, format!("{cut}7273\n")));
}

#[test]
fn a_word_that_would_complete_a_topic_name_is_only_pointed_out() {
    let text = r"\x00\x00\x00\x1b\x00\x03\x00\x01\x00\x00\x00\x07\x00\x03app\x00\x00\x00\x01\x00\x08my topic";
    let run = kafscope(&["decode", "--json", "-"], text);
    assert!(
        !run.stdout.contains("my topic") && run.stderr.contains("may be data"),
        "{}",
        run.stderr
    );
    assert_eq!(repaired(text).0, 1);
}

#[test]
fn a_bar_in_an_ascii_column_makes_no_table() {
    let text = "00 0c 00 01 00 00 00 7c 00 04 73 68 6f 70 00 02  .......|..shop..\n\
                65 75 00 00 00 09 00 02 6d 31                    eu......m1";
    let expected = "000c00010000007c000473686f70000265750000000900026d31\n";
    assert_eq!(repaired(text), (0, expected.to_owned()));
}

#[test]
fn a_message_below_a_table_is_no_doubt() {
    let [valid, wrong_size, _] = requests(&mut Random(1));
    let rows = wrong_size.iter().map(|(name, bytes, _)| format!("{} | {name}\n", pairs(bytes)));
    let next = Vec::from_iter(valid.iter().flat_map(|it| &it.1).copied());
    let text = String::from_iter(rows) + &pairs(&next);
    assert_eq!(repaired(&text), (0, format!("{0}\n{0}\n", hex(&next))), "{text}");
}

#[test]
fn an_omission_in_a_table_is_a_gap() {
    let [fields, ..] = requests(&mut Random(1));
    for (separator, marker) in [(" | ", "..."), ("\t", "..."), (" | ", "rest | [snip]")] {
        let rows =
            fields[..6].iter().map(|(name, bytes, _)| format!("{name}{separator}{}", pairs(bytes)));
        let text = format!("{}\n{marker}", Vec::from_iter(rows).join("\n"));
        let run = kafscope(&["decode", "--json", "-"], &text);
        assert!(
            run.stdout.contains("missing here") || run.stderr.contains("missing here"),
            "{text}"
        );
        assert!(!lines(&run).iter().any(|line| line.to_string().contains("diagnosis")), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_row_whose_note_sounds_like_a_correction_keeps_its_bytes() {
    for fields in requests(&mut Random(3)) {
        let bytes = Vec::from_iter(fields.iter().flat_map(|it| &it.1).copied());
        for note in ["here", "expected 00 00", "should be 00 06", "expected", "missing"] {
            for noted in 1..fields.len() {
                let mut rows = Vec::from_iter(fields.iter().map(|it| pairs(&it.1)));
                rows[noted] += &format!(" {note}");
                let (text, expected) = (rows.join("\n"), repaired(&hex(&bytes)));
                let found = repaired(&text);
                assert!(found == expected || found == (1, String::new()), "{text}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn values_sections_quoted_names_and_times_change_no_repair() {
    let [_, wrong_size, no_size] = requests(&mut Random(1));
    for fields in [wrong_size, no_size] {
        let bytes = Vec::from_iter(fields.iter().flat_map(|it| &it.1).copied());
        let rows = |row: &dyn Fn(&Field) -> String| Vec::from_iter(fields.iter().map(row));
        let table = rows(&|(name, bytes, _)| format!("| {name} | {} | |", pairs(bytes)));
        let values =
            rows(&|(name, bytes, value)| format!("{name} | {}\n    {value}", pairs(bytes)));
        let texts = [
            values.join("\n"),
            format!("{}\n{}", table.join("\n"), bytes.len()),
            format!("20261103\n{}", rows(&|it| format!("{},{}", it.0, hex(&it.1))).join("\n")),
            format!("{}\n| body | ... | |\n{}", table[..5].join("\n"), table[5..].join("\n")),
            rows(&|(name, bytes, _)| format!("{} \"{name}\"", pairs(bytes))).join("\n"),
            format!("{}\n10:11:13", pairs(&bytes).replace(' ', ":")),
        ];
        let expected = repaired(&hex(&bytes));
        for (idx, text) in texts.iter().enumerate() {
            // The first three have lone numbers.
            if idx < 3 && fields[0].0 == "size" {
                assert_guessed(text, &expected.1);
            } else {
                assert_eq!(repaired(text), expected, "{text}");
            }
        }
    }
}

/// A Metadata v4 request whose size prefix is `excess` too large.
fn metadata_request(topic: &str, excess: i64) -> Vec<Field> {
    vec![
        number("size", 4, 20 + topic.len() as i64 + excess),
        number("api", 2, 3),
        number("version", 2, 4),
        number("correlation id", 4, 14),
        string("client id", "app"),
        number("topics", 4, 1),
        string("topic", topic),
        number("auto-create", 1, 0),
    ]
}

#[test]
#[ignore = "slow"]
fn a_note_that_fits_by_chance_changes_no_repair() {
    for excess in [-1, 0, 1, 4] {
        let fields = metadata_request("orders", excess);
        let rows = |row: &dyn Fn(&Field) -> String| Vec::from_iter(fields.iter().map(row));
        let plain = rows(&|it| pairs(&it.1)).join("\n");
        let table = rows(&|it| format!("{} | {}", it.0, pairs(&it.1)));
        for text in [
            format!("{plain} missing"),
            format!("{plain} missing here"),
            format!("{}\n14\n{}", table[..4].join("\n"), table[4..].join("\n")),
            // The API key and the correlation id equal the lengths of their names.
            rows(&|it| format!("{} \"{}\"", pairs(&it.1), it.0)).join("\n"),
        ] {
            assert_eq!(repaired(&text), repaired(&plain), "{text}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_last_line_that_may_be_the_total_or_the_end_of_a_name_changes_no_name() {
    // The totals from 30 to 39 are the hex of a digit.
    for total in 30..40 {
        let sizes = [0, total - 5, total - 4, total - 3, total - 2, total, total + 1];
        for size in sizes.map(Some).into_iter().chain([None]) {
            let len = total - if size.is_some() { 23 } else { 19 };
            let topic = format!("{}{}", &"invoices.retry.eu.west"[..len], total % 10);
            let mut fields = metadata_request(&topic, 0);
            fields.pop();
            fields[2] = number("version", 2, 1);
            fields.splice(..1, size.map(|size| number("size", 4, size as i64)));
            let plain = String::from_iter(fields.iter().map(|it| hex(&it.1)));
            fields.last_mut().unwrap().1.pop();
            let rows = fields.iter().map(|it| format!("{} | {}\n", it.0, pairs(&it.1)));
            let text = format!("{}{total}", String::from_iter(rows));
            // The size then says that the line is a total, and the length that it is a character.
            let is_contradictory = size == Some(total) || size == Some(total - 4);
            let expected = if is_contradictory { (1, String::new()) } else { repaired(&plain) };
            assert_eq!(repaired(&text), expected, "{text}");
        }
    }
}

fn table_rows(fields: &[Field]) -> Vec<String> {
    Vec::from_iter(fields.iter().map(|it| format!("{} | {}", it.0, pairs(&it.1))))
}

#[test]
#[ignore = "slow"]
fn a_number_after_the_end_that_the_size_states_completes_no_name() {
    let mut fields = metadata_request("orders", 3);
    fields.pop();
    fields[2] = number("version", 2, 1);
    fields[6].1[1] += 1;
    for stray in 30..80 {
        let text = format!("{}\n{stray}", table_rows(&fields).join("\n"));
        assert_eq!(repaired(&text), (1, String::new()), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_total_below_the_size_or_the_table_makes_the_repair_a_guess() {
    let mut random = Random(5);
    for excess in [-3, -1, 2, 4, 9] {
        let fields = metadata_request(&"t".repeat(3 + random.below(60)), excess);
        let rows = table_rows(&fields);
        let total: usize = fields.iter().map(|it| it.1.len()).sum();
        let expected = repaired(&rows.join("\n"));
        for (at, stated) in
            [1, rows.len()].into_iter().flat_map(|at| [(at, total), (at, total - 4)])
        {
            let text = [&rows[..at], &[stated.to_string()], &rows[at..]].concat().join("\n");
            assert_guessed(&text, &expected.1);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_wrapped_end_that_the_size_excludes_is_doubted() {
    let cases = [(3, 1), (2, 2), (-1, 1), (-2, 2)];
    for ((excess, n_wrapped), space) in cases.into_iter().flat_map(|it| [(it, ""), (it, " ")]) {
        let mut fields = metadata_request("payments", excess - 1);
        fields.pop();
        fields[2] = number("version", 2, 1);
        let wrapped = fields[6].1.split_off(10 - n_wrapped);
        let rows =
            fields.iter().map(|it| format!("{} | {}\n", it.0, pairs(&it.1).replace(' ', space)));
        let text = String::from_iter(rows) + &hex(&wrapped);
        let run = kafscope(&["decode", "--repair", "-"], &text);
        assert_eq!((run.status, run.stdout.as_str()), (1, ""), "{text}");
        assert!(run.stderr.contains(":8:1: this text may be data"), "{text}\n{}", run.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn a_size_below_the_first_row_leaves_the_message_readable() {
    let rows = table_rows(&metadata_request("orders", 4));
    for (rows, stated) in [(&rows[..], 21), (&rows[1..], 26), (&rows[1..], 30)] {
        let text = format!("{}\n{stated}\n{}", rows[0], rows[1..].join("\n"));
        let found = lines(&kafscope(&["decode", "--json", "-"], &text));
        assert_eq!(found[0]["value"]["Topics"][0]["Name"], "orders", "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_body_keeps_a_wrapped_digit_that_resembles_a_total_or_an_offset() {
    for len in 12..24 {
        let member = "consumer-abcdefghijklmnop-".as_bytes()[..len].to_vec();
        let fields = [
            string("group", "grp"),
            number("generation", 4, 3),
            number("length", 2, len as i64 + 1),
            ("member", member, String::new()),
        ];
        let whole = String::from_iter(fields.iter().map(|it| hex(&it.1))) + "31\n";
        let rows = fields.iter().zip([0, 5, 9, 11]);
        let offsets = rows.clone().map(|(it, at)| format!("{at} | {} | {}\n", pairs(&it.1), it.0));
        let values = rows.map(|(it, at)| format!("{} | {} | {}\n", it.0, pairs(&it.1), at + 10));
        for text in [String::from_iter(offsets) + "31", String::from_iter(values) + "31"] {
            let run = kafscope(&["decode", "--repair", "--as", "HeartbeatRequest:0", "-"], &text);
            assert!(run.stdout == whole || run.status == 1 && run.stdout.is_empty(), "{text}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_lone_number_that_may_be_a_byte_makes_the_repair_a_guess() {
    // The length of the client id or of the topic is one too high.
    for (topic, wrong_idx) in [("orders", 6), ("orders", 4), ("payments.eu", 4)] {
        let mut fields = metadata_request(topic, -1);
        fields.pop();
        fields[2] = number("version", 2, 1);
        fields[wrong_idx].1[1] += 1;
        let bytes = Vec::from_iter(fields.iter().flat_map(|it| &it.1).copied());
        let dump = bytes.chunks(16).zip(0..).map(|(row, idx)| format!("{idx}0  {}\n", pairs(row)));
        let expected = repaired(&hex(&bytes));
        assert_eq!(expected.0, 0);
        for text in [
            format!("{}{:x}", String::from_iter(dump), bytes.len()),
            format!("{}\n{}", table_rows(&fields).join("\n"), bytes.len()),
            format!("14\t{}\n16\t{}\n18\t\n", hex(&bytes[..16]), hex(&bytes[16..])),
            format!("14\t{}\n15\t\n16\t{}\n", hex(&bytes[..16]), hex(&bytes[16..])),
            format!("|  98 | {} |\n|  99 | |\n| 100 | {} |", hex(&bytes[..16]), hex(&bytes[16..])),
            format!("| 14 | {} |\n| 16 | {} |\n| 18 | |", hex(&bytes[..16]), hex(&bytes[16..])),
        ] {
            assert_guessed(&text, &expected.1);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_wrapped_byte_in_a_numbered_table_is_no_empty_packet() {
    let (head, tail) = ("00000018000300010000000700036170", "700000000100066f72646572");
    for text in [
        format!("| 0000 | {head} |\n| 0010 | {tail} |\n| | 73 |"),
        format!("| 14 | {head} |\n| 16 | {tail} |\n| | 73 |"),
        format!("| 14 | {head} |\n| 16 | {tail} |\n73 |"),
        format!("1\theader\t{head}\n2\ttopic\t{tail}\n73\t"),
        format!("0000  {head} ; header\n0010  {tail} ; topic\n73 ; continued"),
    ] {
        let (status, bytes) = repaired(&text);
        assert!(status == 1 || bytes.ends_with("7273\n"), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn no_repair_drops_an_unread_row() {
    let mut random = Random(30);
    for excess in [-20, 0, 4] {
        let mut fields = metadata_request(&format!("billing-{}", random.word()), excess - 1);
        fields.pop();
        fields[2] = number("version", 2, 1);
        let expected = repaired(&String::from_iter(fields.iter().map(|it| hex(&it.1))));
        let notes =
            fields.iter().map(|it| format!("{} - {} ({} bytes)\n", hex(&it.1), it.0, it.1.len()));
        let notes = String::from_iter(notes);
        let last = fields[6].1.pop().unwrap();
        for text in [notes, format!("{}\n{last:#04x}", table_rows(&fields).join("\n"))] {
            let found = repaired(&text);
            assert!(found == expected || found == (1, String::new()), "{text}");
        }
    }
}
