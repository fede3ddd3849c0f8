//! The colours and rules of the screens, and the small habits that they invite.

use std::collections::HashSet;

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser, Session},
    tui::{SessionSource, TerminalColours},
};
use ratatui::style::{Color, Modifier};

use crate::support::tui_tree::Tui;

/// An OffsetCommit v8 request whose two partitions lack CommittedLeaderEpoch.
const UNCERTAIN: &str = "00000047000800080000000700046d696e65000862696c6c696e6700000003046d2d31000207\
    6f7264657273030000000000000000000003e801000000000100000000000003e901000000";

fn sample(width: u16, height: u16) -> Tui {
    open(&["samples/cluster.pcap.zst"], width, height)
}

fn open(paths: &[&str], width: u16, height: u16) -> Tui {
    let inputs = Vec::from_iter(paths.iter().map(|path| Input::named(*path)));
    let session = Session::open(&inputs, Options::default());
    let session = Box::leak(Box::new(session.unwrap()));
    session.run(&mut SchemaSummariser::new(Catalogue::current()));
    let mut tui = Tui::on(SessionSource::new(session, Catalogue::current()), width, height);
    tui.session.app.set_terminal_colours(TerminalColours { has_24_bits: true, background: None });
    tui.run("theme dark");
    tui
}

/// The colour behind the cell at a position.
fn ground(tui: &Tui, at: (u16, u16)) -> Color {
    let cell = &tui.buffer()[at];
    if cell.modifier.contains(Modifier::REVERSED) { cell.fg } else { cell.bg }
}

/// The position of a byte in a grid that starts at 0000.
fn byte(tui: &Tui, at: u16) -> (u16, u16) {
    (6 + 3 * (at % 16), tui.find("0000  00").1 + at / 16)
}

#[test]
#[ignore = "slow"]
fn the_selected_bytes_have_the_colour_of_their_row_and_each_region_has_two_tints() {
    for theme in ["theme dark", "theme light"] {
        let mut tui = sample(120, 40);
        tui.run(theme).run("43").run("path Acks");
        assert_eq!(ground(&tui, byte(&tui, 0x18)), ground(&tui, tui.find("+-- Acks")));
        let tints = [4, 6, 0x1a, 0x1e, 0x36, 0x3e].map(|at| ground(&tui, byte(&tui, at)));
        assert!(tints.iter().all(|tint| matches!(tint, Color::Rgb(..))), "{tints:?}");
        assert_eq!(HashSet::from(tints).len(), 6);
        let gap_before = |at| ground(&tui, (byte(&tui, at).0 - 1, byte(&tui, at).1));
        assert_eq!((gap_before(5), gap_before(6)), (tints[0], Color::Reset));
    }
}

#[test]
fn the_fields_of_a_selection_alternate_from_the_accent() {
    let mut tui = sample(120, 40);
    tui.run("43").run("path request_api_key").press("k");
    let row = ground(&tui, tui.find("+-- RequestHeader"));
    let shades = [4, 6, 8].map(|at| ground(&tui, byte(&tui, at)));
    assert!(shades[0] == row && shades[1] != row && shades[2] == row, "{shades:?}");
}

#[test]
fn the_first_screen_has_the_whole_tree_and_aligned_sizes() {
    let tui = sample(120, 40);
    for text in
        ["━ cluster.pcap.zst: exchange 1 of 74 ━", "time UTC", "[0x0000, 51B]", "[0x0032, 1B]"]
    {
        tui.find(text);
    }
    let slashes = ["/880", "/85", "/2541"].map(|size| tui.find(size).0);
    assert_eq!(slashes, [slashes[0]; 3]);
    assert_ne!(tui.cell("Metadata").fg, tui.cell("CreateTopics").fg);
}

#[test]
fn a_grid_opens_at_its_first_row_or_at_that_of_the_selection() {
    let mut tui = sample(80, 24);
    tui.find("0000  00");
    tui.run("43").run("path base_offset").run("44");
    let first_row = tui.find("0  1  2  3").1 + 1;
    assert!(
        tui.text().lines().nth(first_row.into()).unwrap().starts_with("0030 "),
        "{}",
        tui.text()
    );
}

#[test]
fn a_paste_states_its_fault_once_and_the_notes_have_the_rest() {
    let mut tui = sample(120, 40);
    tui.paste(UNCERTAIN).find("possibly one of these");
    tui.lacks("fault [");
    tui.lacks("strict receiver");
    tui.press("N").find("fault [0x0039, 0B]");
    tui.find("strict receiver");
}

#[test]
fn a_wide_paste_has_the_cut_descriptions_beside_its_grid() {
    let mut tui = sample(200, 50);
    let (x, y) = tui.paste(UNCERTAIN).find("GroupInstanceId  Static membership ID");
    assert!(x > 72 && y > tui.find("bytes (75)").1);
}

#[test]
fn json_beside_the_grid_is_indented() {
    let mut tui = sample(120, 40);
    assert!(tui.run("18").line(r#""order": 1004,"#).ends_with("1004,"));
}

#[test]
fn the_reference_keeps_its_names_and_finds_a_kip() {
    let mut tui = sample(80, 24);
    tui.press("8 l l l").find("ListOffsets");
    tui.run("filter KIP-320").find("OffsetCommit");
    tui.lacks("SaslHandshake");
}

#[test]
#[ignore = "slow"]
fn the_records_tab_follows_a_chosen_transaction() {
    let mut tui = sample(120, 40);
    tui.press("6 j <enter> 2").find("record 1 of 4");
    tui.find("order-1005");
    tui.press("1 2").lacks("filter transactional_id");
    tui.press("6 G 2").find("filter producer_id == ");
    let mut tui = sample(120, 40);
    tui.press("2").run("filter partition == 1").press("6 j 2").find("filter transactional_id");
    tui.press("1 2").find("filter partition == 1");
    sample(120, 40).press("6 2").lacks("filter transactional_id");
}

#[test]
fn aligned_sizes_hide_no_column() {
    let tui = open(&["samples/slow-consumer.pcap.zst"], 120, 40);
    assert!(tui.line("client id").contains("broker"));
}

#[test]
fn files_of_one_name_keep_their_folders_in_the_title() {
    let directory = tempfile::tempdir().unwrap();
    let paths = ["a", "b"].map(|folder| {
        let path = directory.path().join(folder).join("k.pcap");
        std::fs::create_dir(path.parent().unwrap()).unwrap();
        std::fs::copy("samples/topics.pcap", &path).unwrap();
        path.display().to_string()
    });
    let title = format!(" a{0}k.pcap, b{0}k.pcap", std::path::MAIN_SEPARATOR);
    open(&[&paths[0], &paths[1]], 120, 40).find(&title);
}

#[test]
#[ignore = "slow"]
fn commands_take_what_the_screen_shows() {
    let mut tui = sample(120, 40);
    tui.run("time 2001-01-01T23:00:00Z").find("exchange 1 of 74");
    tui.run("43").run("path Acks").press("t <esc>");
    for (title, name) in [("Acks", "Acks"), ("-client id", "-client_id"), ("time UTC", "time")] {
        let title_row = tui.run(&format!("sort {title}")).line("sorted by");
        assert!(title_row.trim_end_matches(['━', ' ']).ends_with(name), "{title_row}");
    }
    tui.press("4").run("sort -resp B").find("resp B↓");
}
