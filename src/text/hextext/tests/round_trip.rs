//! Property tests: printed bytes are read back with their positions, and no input causes a panic.

use proptest::prelude::*;

use super::*;

/// Printed text, with the offset at which each byte starts.
struct Printed {
    text: String,
    at: Vec<usize>,
}

impl Printed {
    fn print(
        before: &str,
        bytes: &[u8],
        after: &str,
        put: impl Fn(usize, u8, &mut String),
    ) -> Printed {
        let mut printed = Printed { text: before.to_owned(), at: Vec::new() };
        for (idx, &byte) in bytes.iter().enumerate() {
            let mut piece = String::new();
            put(idx, byte, &mut piece);
            // Separators and marks come before the byte's own first character.
            let skip = piece.rfind([' ', '\n', ',']).map_or(0, |at| at + 1);
            let skip = if piece.ends_with(' ') { 0 } else { skip };
            printed.at.push(printed.text.len() + skip);
            printed.text.push_str(&piece);
        }
        printed.text.push_str(after);
        printed
    }

    fn place(&self, at: usize) -> LineColumn {
        let before = &self.text[..at];
        let line = before.matches('\n').count() as u32 + 1;
        let column = (at - before.rfind('\n').map_or(0, |at| at + 1)) as u32 + 1;
        LineColumn { line, column }
    }
}

/// The notations in which a byte is located at the start of its printed form.
fn literals(bytes: &[u8]) -> Vec<(&'static str, Printed)> {
    let gap = |idx: usize| match idx % 16 {
        0 if idx > 0 => "\n",
        _ => " ",
    };
    let list = |idx: usize| match idx {
        0 => "",
        idx if idx.is_multiple_of(12) => ",\n  ",
        _ => ", ",
    };
    let hex = |sep: fn(usize) -> &'static str| {
        move |idx: usize, byte: u8, to: &mut String| *to += &format!("{}{byte:02x}", sep(idx))
    };
    let escape = |byte: u8| match byte {
        b'a'..=b'z' => char::from(byte).to_string(),
        _ => format!("\\x{byte:02x}"),
    };
    vec![
        (
            "pairs",
            Printed::print(
                "",
                bytes,
                "\n",
                hex(|idx| if idx > 0 && idx % 16 == 0 { "\n" } else { " " }),
            ),
        ),
        ("stream", Printed::print("", bytes, "", hex(|_| ""))),
        (
            "wrapped",
            Printed::print("", bytes, "\n", move |idx, byte, to| {
                *to += &format!(
                    "{}{byte:02x}",
                    if idx % 16 == 0 { gap(idx).trim_matches(' ') } else { "" }
                );
            }),
        ),
        ("quoted", Printed::print("hex = \"", bytes, "\"", hex(|_| ""))),
        (
            "0x",
            Printed::print("uint8_t x[] = { ", bytes, " };", move |idx, byte, to| {
                *to += &format!("{}0x{byte:02x}", list(idx));
            }),
        ),
        (
            "decimal",
            Printed::print("[]byte{", bytes, "}", move |idx, byte, to| {
                *to += &format!("{}{byte}", list(idx));
            }),
        ),
        (
            "signed",
            Printed::print("new byte[] {", bytes, "}", move |idx, byte, to| {
                *to += &format!("{}{}", list(idx), byte as i8);
            }),
        ),
        ("python", Printed::print("b'", bytes, "'", move |_, byte, to| *to += &escape(byte))),
        (
            "unicode",
            Printed::print("'", bytes, "'", |_, byte, to| *to += &format!("\\u{byte:04x}")),
        ),
        (
            "erlang",
            Printed::print("<<", bytes, ">>", |idx, byte, to| {
                *to += &format!("{}{byte}", if idx > 0 { "," } else { "" });
            }),
        ),
    ]
}

/// Prints a dump the way a tool does: `offset`, cells, ASCII column between `edges`.
fn dump(
    bytes: &[u8],
    width: usize,
    offset: impl Fn(usize) -> String,
    group: usize,
    edges: Option<(&str, &str)>,
) -> Printed {
    let mut printed = Printed { text: String::new(), at: Vec::new() };
    for (row, chunk) in bytes.chunks(width).enumerate() {
        printed.text += &offset(row * width);
        let start = printed.text.len();
        for (idx, byte) in chunk.iter().enumerate() {
            if idx % group == 0 {
                printed.text.push(' ');
            }
            printed.at.push(printed.text.len());
            printed.text += &format!("{byte:02x}");
        }
        if let Some((open, close)) = edges {
            let full = width * 2 + width.div_ceil(group);
            while printed.text.len() < start + full {
                printed.text.push(' ');
            }
            let shown =
                chunk.iter().map(|b| if (0x20..0x7f).contains(b) { char::from(*b) } else { '.' });
            printed.text += &format!("  {open}{}{close}", shown.collect::<String>());
        }
        printed.text.push('\n');
    }
    printed
}

fn dumps(bytes: &[u8]) -> Vec<(&'static str, Printed)> {
    vec![
        ("xxd", dump(bytes, 16, |at| format!("{at:08x}:"), 2, Some(("", "")))),
        ("xxd -c 10 -g 1", dump(bytes, 10, |at| format!("{at:08x}:"), 1, Some(("", "")))),
        ("hexdump -C", dump(bytes, 16, |at| format!("{at:08x} "), 1, Some(("|", "|")))),
        ("od -t x1z", dump(bytes, 16, |at| format!("{at:07o}"), 1, Some((">", "<")))),
        ("tcpdump -X", dump(bytes, 16, |at| format!("\t0x{at:04x}: "), 2, Some(("", "")))),
        ("tcpdump -x", dump(bytes, 16, |at| format!("\t0x{at:04x}: "), 2, None)),
        ("Wireshark", dump(bytes, 16, |at| format!("{at:04x}  "), 1, Some((" ", "")))),
        ("nc -x", dump(bytes, 16, |at| format!("[{at:04x}]  "), 1, Some((" ", "$")))),
        ("columns", dump(bytes, 16, |at| format!("[io] {at:04x} |"), 1, Some(("| ", "")))),
    ]
}

/// Bytes that look like messages: zeros, letters that are hex digits, some of everything.
fn message() -> impl Strategy<Value = Vec<u8>> {
    let byte =
        prop_oneof![Just(0u8), Just(0xff), b'a'..=b'f', b'0'..=b'9', Just(b' '), any::<u8>()];
    prop::collection::vec(byte, 9..80).prop_map(|mut bytes| {
        // Start like a size prefix, which also keeps `1234` from being read as a number.
        bytes.splice(0..0, [0, 0]);
        bytes
    })
}

#[track_caller]
fn assert_round_trip(name: &str, printed: &Printed, bytes: &[u8]) {
    let candidate = best(&printed.text);
    assert_eq!(candidate.bytes(), bytes, "{name} as {}:\n{}", candidate.notation, printed.text);
    let places = candidate.parts.iter().flat_map(|part| &part.places);
    for (place, &at) in places.zip(&printed.at) {
        assert_eq!(*place, printed.place(at), "{name}:\n{}", printed.text);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 200,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    #[ignore = "slow"]
    fn literals_round_trip(bytes in message()) {
        for (name, printed) in literals(&bytes) {
            assert_round_trip(name, &printed, &bytes);
        }
    }

    #[test]
    fn dumps_round_trip(bytes in message()) {
        for (name, printed) in dumps(&bytes) {
            assert_round_trip(name, &printed, &bytes);
        }
    }

    #[test]
    fn arbitrary_input_does_not_panic(text in "[ -~\n\t\u{fffd}é]{0,400}", bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        let _ = read(text.as_bytes());
        let _ = read(&bytes);
    }

    #[test]
    fn random_syntax_fragments_yield_consistent_parts(pieces in prop::collection::vec(
        prop::sample::select(vec![
            "<<", ">>", "0x", "\\x", "\\u", "'", "\"", "b'", "00", " ", "\n", ",", "...", "//", "/*", "*/", "#",
            "0000", ":", "|", "*\n", "(byte)", "[", "]", "-1", "\u{1b}[0m", "::", "size(", "=", "AAAA", "\\", "f",
            "0000000", "00000010", "é", "\u{fffd}", "ffffffffffffffff", "9999999999999999999999",
        ]),
        0..60,
    )) {
        let text = pieces.concat();
        if let ParseOutcome::Bytes(candidates) = read(text.as_bytes()) {
            prop_assert!(!candidates.is_empty());
            for part in candidates.iter().flat_map(|candidate| &candidate.parts) {
                prop_assert_eq!(part.bytes.len(), part.places.len());
                prop_assert!(!part.bytes.is_empty());
                prop_assert!(part.holes.iter().all(|hole| hole.at <= part.bytes.len()));
                prop_assert!(part.notes.iter().all(|note| note.end <= part.bytes.len()));
            }
        }
    }
}
