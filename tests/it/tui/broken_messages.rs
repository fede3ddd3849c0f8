//! A malformed message opens on its first fault, and is shown as its diagnosis reads it.

use kafscope::internals::{schema::Direction, tui::Effect};
use ratatui::style::{Color, Modifier};

use crate::support::{
    capture_builder::Traffic,
    encoder_bugs::bugs,
    tui_shop::{shop, source},
    tui_tree::Tui,
};

/// Produce v9. The length of the topic name, at 0x001a, is 6 instead of 7.
const SHORT_NAME: &str =
    "00000024000000090000000000016100000001000003e802066f7264657273020000000000000000";

const VALID: &str =
    "000000230014000600000000000000020100000000000000000000000000000000000000000000";

/// Metadata v4, and a response that lacks `ThrottleTimeMs` at 0x0008 and `ClusterId` at 0x002b.
const PAIR: [&str; 2] = [
    "00000010 0003 0004 00000038 0001 61 ffffffff 00",
    "00000061 00000038 00000001 00000001 0013 6d696c6c2d312e6578616d706c652e74657374 00002384 ffff \
     00000001 00000001 0000 000f 6c6f6f6d2d6f72646572732d657532 00 \
     00000001 0000 00000000 00000001 00000001 00000001 00000001 00000001",
];

fn pair() -> String {
    PAIR.join("\n").replace(' ', "")
}

fn copied(tui: &mut Tui, keys: &str) -> String {
    match tui.session.press(keys) {
        Effect::Copy(text) => text,
        other => panic!("{other:?}\n{}", tui.text()),
    }
}

fn pasted(text: &str, width: u16, height: u16) -> Tui {
    let mut tui = Tui::on(source(&shop()), width, height);
    tui.paste(text);
    tui
}

/// The screen as one line of words.
fn words(tui: &Tui) -> String {
    tui.text().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn the_blamed_byte_is_selected_and_red_in_the_tree_and_the_grid() {
    for (width, height) in [(80, 24), (120, 40), (200, 50)] {
        let tui = pasted(SHORT_NAME, width, height);
        tui.assert_selected("+-- Name");
        assert_eq!(tui.cell("+-- Name").fg, Color::Red);
        let (x, y) = tui.find("06");
        let (buffer, grid) = (tui.buffer(), tui.find("0010  ").1);
        let red: Vec<u16> =
            (0..16).filter(|n| buffer[(6 + 3 * n, grid)].fg == Color::Red).collect();
        assert_eq!(red, [8], "{x} {y}\n{}", tui.text());
    }
}

/// The columns of the red cells in the grid's row at `label`.
fn red_cells(tui: &Tui, label: &str) -> Vec<u16> {
    let (buffer, y) = (tui.buffer(), tui.find(label).1);
    (0..55).filter(|&x| buffer[(x, y)].fg == Color::Red).collect()
}

#[test]
fn a_missing_last_field_has_a_red_row_and_a_mark_after_the_last_byte() {
    let broken = "000000220014000600000000000000020100000000000000000000000000000000000000002a";
    for (width, height) in [(80, 40), (120, 40), (160, 50)] {
        let mut tui = pasted(broken, width, height);
        let row = tui.line("  missing  ");
        assert!(row.starts_with("  ") && row.contains("+-- tagged_fields"), "{}", tui.text());
        assert!(row.contains("[0x0026, 0B]"), "{row}");
        assert_eq!(tui.cell("missing  ").fg, Color::Red);
        tui.assert_selected("missing  ");
        assert_ne!(tui.cell("+-- TimeoutMs").fg, Color::Red);
        assert!(tui.line("0020 ").contains("2a^"), "{}", tui.text());
        assert_eq!(red_cells(&tui, "0020 "), [23]);
        tui.press("k").assert_selected("+-- TimeoutMs");
        assert_ne!(tui.cell("= 42").fg, Color::Red);
        tui.press("j").assert_selected("missing  ");
    }
}

#[test]
fn a_missing_field_has_neither_the_value_nor_the_bytes_of_the_next() {
    // DeleteGroups 2 without the tagged fields of its header.
    let tui = pasted("00000010 002a 0002 00000007 0002 6d65 02 02 67 00", 120, 40);
    let row = tui.line("  missing  ");
    assert!(row.contains("[0x0010, 0B]") && !row.contains('='), "{}", tui.text());
    assert!(tui.line("0010 ").starts_with("0010 ^02"), "{}", tui.text());
    assert_eq!(red_cells(&tui, "0010 "), [5]);
    assert!(!tui.text().contains("2 fields"), "{}", tui.text());
}

#[test]
fn the_whole_diagnosis_is_on_the_smallest_screen() {
    let tui = pasted(SHORT_NAME, 80, 24);
    let diagnosis = "the length of Name is written as 6, expected 7";
    assert!(words(&tui).contains(diagnosis), "{}", tui.text());
    tui.lacks("v more");
}

#[test]
fn only_the_strict_reading_is_dimmed_after_a_sure_fault() {
    let mut tui = pasted(SHORT_NAME, 120, 40);
    assert_eq!(tui.cell("PartitionData  ").fg, tui.cell("TimeoutMs").fg);
    tui.press("a <enter>");
    assert_eq!(tui.cell("PartitionData  ").fg, Color::DarkGray);
    assert_ne!(tui.cell("TimeoutMs").fg, Color::DarkGray);

    // The fields after a wrong size prefix were read correctly.
    let tui = pasted(&std::fs::read_to_string("samples/wrong-size.txt").unwrap(), 120, 40);
    assert_eq!(tui.cell("+-- size").fg, Color::Red);
    assert_ne!(tui.cell("GroupsNames").fg, Color::DarkGray);
}

#[test]
#[ignore = "slow"]
fn a_pasted_or_captured_pair_opens_on_the_fault_in_its_response() {
    let mut traffic = Traffic::new();
    for (direction, hex) in
        [Direction::Request, Direction::Response].into_iter().zip(pair().lines())
    {
        let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        traffic.send(1, direction, &Vec::from_iter((0..hex.len()).step_by(2).map(byte)));
    }
    for (width, height) in [(80, 24), (120, 40)] {
        let mut captured = Tui::open(&traffic, width, height);
        captured.press("<enter>");
        for mut tui in [pasted(&pair(), width, height), captured] {
            tui.assert_selected("+-- ThrottleTimeMs");
            assert_eq!(tui.cell("fault [0x0008").fg, Color::Red);
            // The small screen gives these lines to the tree.
            if height > 24 {
                assert_eq!(tui.cell("versions 3+ have it").fg, Color::Red);
            }
            tui.lacks("a strict receiver fails");
            tui.lacks("! malformed");
            tui.press("N").find("a strict receiver fails");
            tui.press("q");
            tui.press("e").assert_selected("+-- ClusterId");
            tui.press("e").assert_selected("+-- ThrottleTimeMs");
            tui.press("r").lacks("+-- ThrottleTimeMs");
            tui.press("e").assert_selected("+-- ThrottleTimeMs");
            tui.session.enter("/", "9092");
            tui.assert_selected("+-- NodeId");
        }
    }
}

#[test]
fn the_problem_keys_visit_every_problem_of_every_paste() {
    let mut tui = pasted(SHORT_NAME, 120, 40);
    tui.paste(&pair());
    for (key, rows) in [
        ("e", ["ClusterId", "Name", "Records", "Throttle"]),
        ("E", ["Records", "Name", "ClusterId", "Throttle"]),
    ] {
        for row in rows {
            tui.press(key).assert_selected(&format!("+-- {row}"));
        }
    }
}

#[test]
fn copies_follow_the_tree_except_for_the_value_in_json() {
    let mut tui = pasted(&pair(), 120, 40);
    assert_eq!(tui.session.press("y v"), Effect::None, "a missing field has no value");
    assert_eq!(copied(&mut tui, "y m"), PAIR[1].replace(' ', ""));
    assert!(copied(&mut tui, "y t").contains("= 9092"));
    let json: serde_json::Value = serde_json::from_str(&copied(&mut tui, "y n")).unwrap();
    assert!(!json["value"].to_string().contains("9092"), "{json}");
    assert!(json["recovered"].to_string().contains("9092"), "{json}");
    assert!(!copied(&mut tui, "a <enter> y t").contains("= 9092"));
    tui.session.enter("a", "captured");
    assert!(copied(&mut tui, "y t").contains("= 9092"));
}

#[test]
fn undecoded_bytes_have_the_colours_of_the_terminal_in_every_theme() {
    let mut tui = pasted(&pair(), 120, 40);
    tui.press("a <enter>");
    for theme in ["dark", "light", "16", "none"] {
        let cell = tui.run(&format!("theme {theme}")).cell("6c 6f 6f");
        assert_eq!(
            (cell.fg, cell.bg, cell.modifier),
            (Color::Reset, Color::Reset, Modifier::empty())
        );
    }
}

#[test]
fn a_secret_is_masked_in_both_readings() {
    // SaslAuthenticate v2 without the tagged fields of its header. The password is "hunter".
    let mut tui = pasted("0000001600240002000000070001610a00750068756e74657200", 120, 40);
    tui.assert_selected("missing  ");
    for _ in ["recovered", "strict"] {
        for text in [tui.text(), copied(&mut tui, "y t"), copied(&mut tui, "y n")] {
            assert!(
                !text.contains("hunter") && !text.replace(' ', "").contains("68756e"),
                "{text}"
            );
        }
        assert_eq!(tui.session.press("y m"), Effect::None);
        tui.session.enter("/", "0x756e");
        tui.find("not found");
        tui.press("a <enter>");
    }
}

#[test]
fn the_list_of_several_messages_gives_the_diagnosis() {
    let tui = pasted(&format!("{VALID}\n\n{SHORT_NAME}\n"), 120, 40);
    assert!(tui.line("2  ProduceRequest").contains("the length of Name"), "{}", tui.text());
}

#[test]
fn a_valid_message_has_no_list_and_no_highlighted_bytes() {
    let tui = pasted(VALID, 120, 40);
    tui.lacks("1 of 1");
    let (buffer, top) = (tui.buffer(), tui.find("0000  00").1);
    for (x, y) in (top..top + 3).flat_map(|y| (6..53).map(move |x| (x, y))) {
        let cell = &buffer[(x, y)];
        assert!(!cell.modifier.contains(Modifier::REVERSED) && cell.fg != Color::Red, "{x}, {y}");
    }
}

#[test]
fn only_the_rows_of_a_guess_are_dimmed() {
    for (name, is_guess) in
        [("metadata-v7-no-leader-epoch", true), ("metadata-v4-no-throttle-no-cluster", false)]
    {
        let bug = bugs().iter().find(|bug| bug.name == name).unwrap();
        let mut tui = Tui::open(&Traffic::new(), 160, 100);
        tui.paste(&bug.input.join("\n")).run("path IsrNodes").press("g");
        assert_eq!(tui.text().contains("low confidence"), is_guess);
        let is_dimmed = |name| tui.cell(name).modifier.intersects(Modifier::DIM | Modifier::ITALIC);
        assert_eq!(
            [is_dimmed("Brokers  "), is_dimmed("IsrNodes  ")],
            [false, is_guess],
            "{}",
            tui.text()
        );
    }
}
