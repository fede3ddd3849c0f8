//! Selecting a field by searching or a range of bytes in the grid, and copying the selection.

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser, Session as Capture},
    tree::TreeBudget,
    tui::{Effect, EmptySource, Exchanges, Msg, Pattern, SessionSource, Side, messages_in},
};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEventKind};

use crate::support::{random::Random, sweep::property, tui_session::Session};

/// A DeleteTopics v6 request.
const DELETE: &str =
    "000000250014000600000007000163000202610000000000000000000000000000000000000003e800";

const PARTITION: &str = "TopicData[0].PartitionData[0]";

fn cluster() -> Capture {
    let inputs = [Input::named("samples/cluster.pcap.zst")];
    let capture = Capture::open(&inputs, Options::default()).unwrap();
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    capture
}

/// Opens a Produce request with a compressed batch of two records.
fn produce(capture: &Capture) -> Session<SessionSource<'_>> {
    let mut tui = Session::on(SessionSource::new(capture, Catalogue::current()), 120, 40);
    tui.enter(":", "44");
    tui.press("<enter>");
    tui
}

fn pasted(text: &str) -> Session<EmptySource> {
    let mut tui = Session::on(EmptySource, 120, 40);
    tui.send(Msg::Paste(text.to_owned()));
    tui
}

fn text(tui: &Session<impl Exchanges>) -> String {
    tui.screen(120, 40).replace(['⟦', '⟧'], "")
}

#[track_caller]
fn copied(tui: &mut Session<impl Exchanges>, keys: &str) -> String {
    match tui.press(keys) {
        Effect::Copy(text) => text,
        other => panic!("{other:?}\n{}", text(tui)),
    }
}

fn shift(tui: &mut Session<impl Exchanges>, code: KeyCode) {
    tui.send(Msg::Key(KeyEvent::new(code, KeyModifiers::SHIFT)));
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[test]
#[ignore = "slow"]
fn a_field_search_stops_on_the_row_that_it_names() {
    let capture = cluster();
    let frame = copied(&mut produce(&capture), "y m");
    let batch = format!("{PARTITION}.Records[0]");
    for (pattern, path, count) in [
        (".Records", format!("{PARTITION}.Records"), "1 of 3"),
        (".TopicData", "TopicData".to_owned(), "1 of 1"),
        (".topicdata[0]", "TopicData[0]".to_owned(), "1 of 1"),
        (".RecordBatch", batch.clone(), "1 of 1"),
        (".RecordBatch[0]", batch.clone(), "1 of 1"),
        (".Records[0].crc", format!("{batch}.crc"), "1 of 1"),
        (".RecordBatch[0].crc", format!("{batch}.crc"), "1 of 1"),
        (".PartitionData[0].Ind", format!("{PARTITION}.Index"), "1 of 1"),
        ("RecordBatch", batch.clone(), "1 of 1"),
        ("RecordBatch[0]", batch.clone(), "1 of 1"),
    ] {
        for is_pasted in [false, true] {
            let mut tui = produce(&capture);
            if is_pasted {
                tui.send(Msg::Paste(frame.clone()));
            }
            tui.enter("/", pattern);
            assert!(text(&tui).contains(&format!("{count} here")), "{pattern}\n{}", text(&tui));
            assert_eq!(copied(&mut tui, "y p"), path, "{pattern}");
        }
    }
    let mut tui = produce(&capture);
    tui.enter("/", ".RecordBatch");
    assert_eq!(copied(&mut tui, "y h").len(), 2 * 173);
}

#[test]
fn text_in_the_bytes_is_not_taken_for_a_name() {
    let capture = cluster();
    let mut tui = produce(&capture);
    // zstd stores these letters as they are, and the value has a field of this name.
    tui.enter("/", "order");
    let paths = [copied(&mut tui, "y p"), copied(&mut tui, "n y p")];
    assert!(paths[0].ends_with(".TopicId") && paths[1].ends_with(".key"), "{paths:?}");
    tui.enter("/", ".order");
    let path = copied(&mut tui, "y p");
    assert!(path.ends_with(".value.order"), "{path}");
    tui.enter("/", "NoSuchName");
    assert!(text(&tui).contains("not found in 74 exchanges"), "{}", text(&tui));
}

/// Rows that start at one byte, and rows in decompressed buffers, are all visited.
#[test]
#[ignore = "slow"]
fn stepping_visits_each_match_once_in_the_order_of_the_rows() {
    let capture = cluster();
    let source = SessionSource::new(&capture, Catalogue::current());
    let tree = source.message(43, Side::Request, TreeBudget::WHOLE).unwrap().tree;
    let names: Vec<&str> = tree.nodes().map(|id| tree.node(id).unwrap().name).collect();
    let mut random = Random(6);
    let mut patterns = vec![".record".to_owned(), ".tagged".to_owned(), ".data".to_owned()];
    patterns.extend((0..8).map(|_| format!(".{}", names[random.below(names.len())])));
    for pattern in patterns {
        let spans = Pattern::parse(&pattern).unwrap().find_all(&tree);
        let mut tui = produce(&capture);
        tui.enter("/", &pattern);
        let n = spans.len();
        let forward = (0..n).map(|idx| (idx, if idx + 1 < n { "." } else { "" }));
        for (idx, key) in forward.chain((0..n).rev().map(|idx| (idx, ","))) {
            let position = format!("{} of {n} here", idx + 1);
            assert!(text(&tui).contains(&position), "{pattern}: {position}\n{}", text(&tui));
            assert_eq!(copied(&mut tui, "y h"), hex(tree.raw_bytes(spans[idx])), "{pattern} {idx}");
            tui.press(key);
        }
    }
}

#[test]
fn a_field_search_goes_on_to_the_field_in_the_next_message() {
    let capture = cluster();
    let mut tui = produce(&capture);
    tui.enter("/", ".TopicData");
    tui.press(".");
    assert!(!text(&tui).contains("exchange 44 of 74"), "{}", text(&tui));
    assert_eq!(copied(&mut tui, "y p"), "TopicData");
    tui.press(",");
    assert!(text(&tui).contains("exchange 44 of 74"), "{}", text(&tui));
    assert_eq!(copied(&mut tui, "y p"), "TopicData");
}

fn shift_and_the_arrows_select_from_the_anchor_to_the_cursor(n_rounds: usize) {
    let mut random = Random(12);
    let last = DELETE.len() / 2 - 1;
    for _ in 0..n_rounds {
        let mut tui = pasted(DELETE);
        let anchor = random.below(last + 1);
        tui.enter(":", &format!("offset {anchor}"));
        tui.press("<tab>");
        let mut cursor = anchor;
        for _ in 0..6 {
            let moves =
                [(KeyCode::Left, -1), (KeyCode::Right, 1), (KeyCode::Up, -16), (KeyCode::Down, 16)];
            let (code, by) = moves[random.below(4)];
            shift(&mut tui, code);
            cursor = cursor.saturating_add_signed(by).min(last);
            let (start, end) = (anchor.min(cursor), anchor.max(cursor) + 1);
            let title = format!("[0x{start:04x}, {}B] selected", end - start);
            assert!(text(&tui).contains(&title), "{title}\n{}", text(&tui));
            assert_eq!(copied(&mut tui, "y <enter>"), DELETE[2 * start..2 * end]);
        }
        tui.press(["<left>", "<esc>", "<tab>", "c"][random.below(4)]);
        assert!(!text(&tui).contains("B] selected"), "{}", text(&tui));
    }
}

property!(shift_and_the_arrows_select_from_the_anchor_to_the_cursor, quick: 2, slow: 20);

#[test]
fn dragging_selects_bytes_even_beyond_the_grid() {
    let mut tui = pasted(DELETE);
    let row = text(&tui).lines().position(|line| line.starts_with("0000  00 00 00 25")).unwrap();
    let row = row as u16;
    let column = |byte: u16| 6 + 3 * byte;
    let drag = MouseEventKind::Drag(MouseButton::Left);
    tui.click(column(4), row);
    tui.mouse(drag, column(4) + 1, row);
    assert!(!text(&tui).contains("B] selected"));
    for (x, y, bytes) in
        [(column(7), row, 4..8), (column(1), row + 1, 4..18), (0, 0, 0..5), (119, 39, 4..41)]
    {
        tui.mouse(drag, x, y);
        assert_eq!(copied(&mut tui, "y h"), DELETE[2 * bytes.start..2 * bytes.end]);
    }
    tui.mouse(MouseEventKind::Up(MouseButton::Left), 119, 39);
    assert!(text(&tui).contains("[0x0004, 37B] selected"));
    tui.click(column(5), row);
    assert_eq!(copied(&mut tui, "y h"), "0014");
}

#[test]
fn a_range_that_touches_a_secret_is_not_copied() {
    let mut tui = pasted(&format!("00000018002400000000000700016100000009{}", hex(b"\0u\0hunter")));
    tui.enter(":", "offset 0");
    tui.press("<tab>");
    shift(&mut tui, KeyCode::Right);
    assert_eq!(copied(&mut tui, "y h"), "0000");
    shift(&mut tui, KeyCode::Down);
    shift(&mut tui, KeyCode::Down);
    for keys in ["y h", "y C", "y Y"] {
        assert_eq!(tui.press(keys), Effect::None);
        assert!(text(&tui).contains("contains a secret"), "{}", text(&tui));
    }
}

#[test]
fn no_field_around_a_secret_reveals_it() {
    let mut tui = pasted(&format!("00000018002400000000000700016100000009{}", hex(b"\0u\0hunter")));
    tui.enter(":", "path AuthBytes");
    assert!(copied(&mut tui, "y v").contains(r#""password":"***""#));
    tui.press("g");
    for _ in 0..16 {
        let copy = tui.press("y v");
        tui.press("v");
        let seen = format!("{copy:?}{}", text(&tui));
        assert!(!seen.contains("hunter") && !seen.contains(&hex(b"hunter")), "{seen}");
        tui.press("q j");
    }
    assert_eq!(tui.press("y v"), Effect::None, "the last row is the password");
}

#[test]
fn a_short_field_is_a_literal_on_one_line() {
    let mut tui = pasted(DELETE);
    tui.enter("/", ".TimeoutMs");
    for (keys, literal) in [
        ("y h", "000003e8"),
        ("y C", "{ 0x00, 0x00, 0x03, 0xe8 }"),
        ("y G", "[]byte{0x00, 0x00, 0x03, 0xe8}"),
        ("y R", "[0x00u8, 0x00u8, 0x03u8, 0xe8u8]"),
        ("y A", "new byte[] { 0x00, 0x00, 0x03, (byte) 0xe8 }"),
        ("y Y", r#"b"\x00\x00\x03\xe8""#),
    ] {
        assert_eq!(copied(&mut tui, keys), literal);
    }
}

#[test]
#[ignore = "slow"]
fn long_literals_are_wrapped_and_paste_back() {
    let capture = cluster();
    let mut tui = produce(&capture);
    tui.enter("/", ".RecordBatch");
    for (hex_keys, letters) in [("y m", "cgray"), ("y h", "CGRAY")] {
        let expected = copied(&mut tui, hex_keys);
        for letter in letters.chars() {
            let literal = copied(&mut tui, &format!("y {letter}"));
            assert!(literal.lines().all(|line| line.len() <= 110), "{literal}");
            let messages = messages_in(Catalogue::current(), literal.as_bytes()).unwrap();
            assert_eq!(hex(&messages[0].tree.buffers()[0].raw_bytes), expected, "{literal}");
        }
    }
}

#[test]
fn typing_replaces_the_default_of_decode_as_and_an_arrow_keeps_it() {
    let mut tui = pasted(DELETE);
    tui.press("a M e t");
    assert!(text(&tui).trim_end().ends_with("decode as: Met"), "{}", text(&tui));
    tui.press("<esc> a");
    tui.send(Msg::Paste("Fetch 4".to_owned()));
    assert!(text(&tui).trim_end().ends_with("decode as: Fetch 4"), "{}", text(&tui));
    tui.press("<esc> a <right> s");
    assert!(text(&tui).contains("decode as: DeleteTopics 6 requests"), "{}", text(&tui));
}

#[test]
fn a_paste_closes_the_box_of_the_old_message() {
    for key in ["v", "y"] {
        let mut tui = pasted(DELETE);
        tui.press(key);
        assert!(text(&tui).contains('└'), "{}", text(&tui));
        tui.send(Msg::Paste(format!("00000029{}", &DELETE[8..])));
        tui.press("!");
        assert!(text(&tui).contains("repaired"), "{}", text(&tui));
    }
}
