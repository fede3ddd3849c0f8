//! Tests the guard alone, on readings that lack some of their text.

use base64::{Engine, engine::general_purpose::STANDARD};
use proptest::prelude::*;

use super::*;
use crate::text::paste::reading::interpret::parse_bytes;

const LOG_LINES: [&str; 8] = [
    "[2026-03-02 10:11:12,136] INFO [GroupCoordinator 10]: Stabilized group readers generation 12",
    "Mar 02 10:11:12 broker-1 kafka[3458]: isr=[10, 11, 12] leader=10 offset=00000000000000001234",
    "DEBUG wrote 61 bytes to 10.1.2.3:9092",
    "10 partitions added",
    "trace_id=4bf92f3577b34da6 crc=0x1c2d3e4f",
    "Traceback",
    "InvalidRequestException",
    "// 00 00 00 01 would be right",
];

/// The fields of a Heartbeat request, with a size that is `size_error` too large.
fn fields(member: &str, size_error: usize) -> Vec<(&'static str, Vec<u8>)> {
    let string = |text: &str| [&(text.len() as u16).to_be_bytes(), text.as_bytes()].concat();
    let mut fields = vec![
        ("api key", vec![0, 12]),
        ("version", vec![0, 1]),
        ("correlation id", vec![0, 0, 1, 55]),
        ("client id", string("shop")),
        ("group", string("invoices.retry.eu")),
        ("generation", vec![0, 0, 0, 9]),
        ("member", string(member)),
    ];
    let size = fields.iter().map(|(_, bytes)| bytes.len()).sum::<usize>() + size_error;
    fields.insert(0, ("size", (size as u32).to_be_bytes().to_vec()));
    fields
}

fn joined(bytes: &[u8], separator: &str, write: fn(u8) -> String) -> String {
    Vec::from_iter(bytes.iter().copied().map(write)).join(separator)
}

fn hex(bytes: &[u8], separator: &str) -> String {
    joined(bytes, separator, |byte| format!("{byte:02x}"))
}

/// The message in notations that take several lines.
fn pastes(fields: &[(&str, Vec<u8>)]) -> Vec<String> {
    let bytes = Vec::from_iter(fields.iter().flat_map(|(_, bytes)| bytes).copied());
    let rows = |write: &dyn Fn(usize, &[u8]) -> String| {
        let rows = bytes.chunks(16).enumerate().map(|(idx, row)| write(16 * idx, row));
        Vec::from_iter(rows).join("\n")
    };
    let table = |form: &str| {
        let rows = fields.iter().map(|(name, bytes)| {
            let row = form.replace("NAME", name).replace("HEX", &hex(bytes, " "));
            row.replace("LEN", &bytes.len().to_string())
        });
        Vec::from_iter(rows).join("\n")
    };
    let ascii = |row: &[u8]| {
        joined(row, "", |byte| if byte.is_ascii_graphic() { byte.into() } else { '.' }.to_string())
    };
    let base64 = STANDARD.encode(&bytes);
    let base64 = base64.as_bytes().chunks(32).map(String::from_utf8_lossy);
    vec![
        rows(&|_, row| hex(row, " ")),
        rows(&|_, row| hex(row, "")),
        rows(&|_, row| hex(row, ":")),
        rows(&|_, row| format!("DEBUG kafka.conn - {}", hex(row, " "))),
        rows(&|at, row| format!("{at:08x}  {:47}  |{}|", hex(row, " "), ascii(row))),
        rows(&|_, row| joined(row, " ", |byte| format!("0x{byte:02x},"))),
        rows(&|_, row| joined(row, " ", |byte| format!("{byte},"))),
        rows(&|_, row| format!("b'{}'", joined(row, "", |byte| format!("\\x{byte:02x}")))),
        Vec::from_iter(base64).join("\n"),
        table("HEX | NAME"),
        table("| NAME | LEN | HEX |"),
        table("NAME\tHEX"),
        table("NAME, HEX, LEN"),
        table("NAME: HEX"),
        table("HEX // NAME"),
    ]
}

/// The likeliest reading of `text`, as one part.
fn reading(text: &str) -> ParsedBytes {
    let mut parsed = parse_bytes(Catalogue::current(), text.as_bytes()).unwrap().swap_remove(0);
    let placed = parsed.parts.iter().flat_map(|part| part.places.iter().zip(&part.bytes));
    let (places, bytes) = placed.unzip();
    parsed.parts = vec![Part { places, bytes, ..Part::default() }];
    parsed
}

/// The lines that are doubted if `text` is read without the bytes that `is_removed` selects.
fn doubted_lines(text: &str, is_removed: impl Fn(LineColumn) -> bool) -> Vec<u32> {
    let mut parsed = reading(text);
    let part = &mut parsed.parts[0];
    let kept = part.places.iter().zip(&part.bytes).filter(|(place, _)| !is_removed(**place));
    (part.places, part.bytes) = kept.unzip();
    doubted_lines_of(text, parsed)
}

fn doubted_lines_of(text: &str, mut parsed: ParsedBytes) -> Vec<u32> {
    doubt_skipped_text(Catalogue::current(), text.as_bytes(), PasteOptions::default(), &mut parsed);
    parsed.doubts.iter().map(|doubt| doubt.place().unwrap().line).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(12))]

    #[test]
    fn a_line_that_is_not_read_is_doubted(
        member in "member-[a-z0-9]{1,16}",
        size_error in prop_oneof![Just(0), Just(4)],
        line in any::<prop::sample::Index>(),
    ) {
        for text in pastes(&fields(&member, size_error)) {
            let line = 1 + line.index(text.lines().count()) as u32;
            prop_assert_eq!(doubted_lines(&text, |place| place.line == line), [line], "{}", text);
        }
    }

    #[test]
    fn a_cell_that_is_not_read_is_doubted(
        member in "member-[a-z0-9]{1,16}",
        separator in prop::sample::select(&[" ", " | ", "\t", ", "][..]),
        idx in 0..8_usize,
    ) {
        let cells = fields(&member, 0).into_iter().map(|(_, bytes)| hex(&bytes, " "));
        let cells = Vec::from_iter(cells);
        let rows = Vec::from_iter(cells.chunks(2).map(|row| row.join(separator)));
        let line = 1 + idx as u32 / 2;
        let second_column = 1 + cells[idx - idx % 2].len() as u32;
        let is_removed =
            |place: LineColumn| place.line == line && (place.column > second_column) == (idx % 2 == 1);
        prop_assert_eq!(doubted_lines(&rows.join("\n"), is_removed), [line], "{:?}", rows);
    }

    #[test]
    fn a_broken_message_that_is_read_whole_is_not_doubted(
        member in "member-[a-z0-9]{1,16}",
        above in prop::sample::select(&LOG_LINES[..]),
        below in prop::sample::select(&LOG_LINES[..]),
    ) {
        for text in pastes(&fields(&member, 4)) {
            let mut parsed = reading(&text);
            parsed.parts[0].places.iter_mut().for_each(|place| place.line += 1);
            let logged = format!("{above}\n{text}\n{below}");
            // An id in the column of the bytes could be more of them.
            let has_id = |line| logged.lines().nth(line as usize - 1).unwrap().contains("trace_id");
            prop_assert!(doubted_lines_of(&logged, parsed).into_iter().all(has_id), "{}", logged);
        }
    }
}

#[test]
fn a_valid_frame_outweighs_a_line_beside_it() {
    let frame = &pastes(&fields("member-1", 0))[0];
    let n_lines = frame.lines().count() as u32;
    let text = format!("{frame}\n00 01 6f");
    assert_eq!(doubted_lines(&text, |place| place.line > n_lines), [0; 0]);
}

#[test]
fn offsets_rulers_and_restated_values_are_explained() {
    let fields = fields("member-1", 4);
    let ruler = hex(&Vec::from_iter(0..16), " ");
    let (mut rows, mut at) = (vec![ruler], 0);
    for (_, bytes) in &fields {
        rows.push(format!("{at:02x} | {} | {}", hex(bytes, " "), hex(bytes, " ")));
        at += bytes.len();
    }
    rows.push(format!("{at:02x}"));
    let mut part = Part::default();
    for ((_, bytes), line) in fields.iter().zip(2..) {
        part.bytes.extend(bytes);
        part.places
            .extend((0..bytes.len() as u32).map(|idx| LineColumn { line, column: 6 + 3 * idx }));
    }
    let doubted = |rows: &[String]| {
        let parsed = ParsedBytes { parts: vec![part.clone()], ..reading("00 12 00 00") };
        doubted_lines_of(&rows.join("\n"), parsed)
    };
    // Two digits after the last row may be the final offset, or a byte.
    assert_eq!(doubted(&rows), [10]);
    rows.pop();
    assert_eq!(doubted(&rows), [0; 0]);
    rows[3] += " 7f";
    assert_eq!(doubted(&rows), [4]);
}
