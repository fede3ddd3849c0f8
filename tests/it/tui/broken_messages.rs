//! A malformed message opens on the byte that its diagnosis blames.

use ratatui::style::{Color, Modifier};

use crate::support::{
    tui_shop::{shop, source},
    tui_tree::Tui,
};

/// Produce v9. The length of the topic name, at 0x001a, is 6 instead of 7.
const SHORT_NAME: &str =
    "00000024000000090000000000016100000001000003e802066f7264657273020000000000000000";

const VALID: &str =
    "000000230014000600000000000000020100000000000000000000000000000000000000000000";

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
fn only_what_was_decoded_after_the_blamed_byte_is_dimmed() {
    let tui = pasted(SHORT_NAME, 120, 40);
    assert_eq!(tui.cell("PartitionData  ").fg, Color::DarkGray);
    assert_ne!(tui.cell("TimeoutMs").fg, Color::DarkGray);

    // The fields after a wrong size prefix were read correctly.
    let tui = pasted(&std::fs::read_to_string("samples/wrong-size.txt").unwrap(), 120, 40);
    assert_eq!(tui.cell("+-- size").fg, Color::Red);
    assert_ne!(tui.cell("GroupsNames").fg, Color::DarkGray);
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
