//! TUI screen snapshots, and the effects of keys and mouse events.

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser},
    tui::{Effect, EmptySource, Exchanges, Msg, SessionSource},
};
use ratatui::crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};

use crate::support::tui_session::{Sample, Session};

#[test]
fn screens_of_all_sizes() {
    for (width, height) in [(80, 24), (120, 40), (200, 50), (20, 5)] {
        let mut session = Session::new(width, height);
        insta::assert_snapshot!(
            format!("exchanges_{width}x{height}"),
            session.screen(width, height)
        );
        session.press("j j <enter> j j j");
        insta::assert_snapshot!(format!("tree_{width}x{height}"), session.screen(width, height));
        session.press("<tab> <right> <right>");
        insta::assert_snapshot!(format!("grid_{width}x{height}"), session.screen(width, height));
        session.press("?");
        insta::assert_snapshot!(format!("help_{width}x{height}"), session.screen(width, height));
    }
}

#[test]
fn tree_and_grid_selections_are_linked() {
    let mut session = Session::new(200, 50);
    session.press("<enter> g");
    assert!(session.status().starts_with("ApiVersionsRequest"), "{}", session.status());
    session.press("<tab>");
    // The grid's cursor is on the first byte of the message; its fourth is still the size.
    session.press("l l l");
    assert!(session.status().starts_with("Frame.size"), "{}", session.status());
    session.press("l");
    let status = session.status();
    assert!(status.starts_with("RequestHeader.request_api_key"), "{status}");
    session.press("<esc> j j");
    let status = session.status();
    assert!(status.starts_with("RequestHeader.correlation_id  [0x0008, 4B]"), "{status}");
}

#[test]
fn a_click_selects_the_field_under_it() {
    let mut session = Session::new(200, 50);
    let screen = session.screen(200, 50);
    let (row, line) =
        screen.lines().enumerate().find(|(_, line)| line.contains("+-- correlation_id  ")).unwrap();
    let column = line.chars().position(|c| c == 'c').unwrap();
    session.click(column as u16, row as u16);
    assert!(session.status().starts_with("RequestHeader.correlation_id"), "{}", session.status());
    // The first byte in the grid's first row belongs to the frame.
    let screen = session.screen(200, 50);
    let (row, line) =
        screen.lines().enumerate().find(|(_, line)| line.contains("0000  00")).unwrap();
    let column = line
        .replace(['⟦', '⟧'], "")
        .chars()
        .collect::<String>()
        .find("0000  00")
        .map(|at| line.replace(['⟦', '⟧'], "")[..at].chars().count() + 6);
    session.click(column.unwrap() as u16, row as u16);
    assert!(session.status().starts_with("Frame.size"), "{}", session.status());
}

#[test]
fn jumps_to_the_problem_of_a_truncated_message() {
    let mut session = Session::new(200, 50);
    session.press("G <enter>");
    assert!(session.status().starts_with("Frame.size"), "{}", session.status());
    let screen = session.screen(200, 50);
    assert!(screen.contains("error [0x0000, 4B]: "), "{screen}");
    session.press("r");
    assert!(session.screen(200, 50).contains("no response in the capture"));
}

#[test]
fn jumps_to_problems_from_the_list() {
    let mut session = Session::new(200, 50);
    session.press("e");
    assert!(session.screen(200, 50).contains("exchange 4 of 4"));
    session.press("e");
    assert!(session.status().starts_with("no further exchange"), "{}", session.status());
    session.press("N");
    assert!(session.screen(200, 50).contains("packet 9 is cut"), "{}", session.screen(200, 50));
    session.press("<esc> g <enter> e");
    assert!(session.status().starts_with("Frame.size"), "{}", session.status());
}

#[test]
fn the_inspector_fits_at_every_size() {
    for (width, height) in [(80, 24), (200, 50), (140, 40)] {
        let mut session = Session::new(width, height);
        session.press("<enter> g j j i");
        insta::assert_snapshot!(
            format!("inspector_{width}x{height}"),
            session.screen(width, height)
        );
    }
}

#[test]
fn shows_request_and_response_side_by_side() {
    let mut session = Session::new(200, 50);
    session.press("| j <enter>");
    insta::assert_snapshot!("pair_200x50", session.screen(200, 50));
    // Each side keeps its selection when the focus moves.
    session.press("g j j j j j");
    let request = session.status();
    assert!(request.starts_with("RequestHeader.request_api_version"), "{request}");
    session.press("<tab> <tab>");
    assert!(session.status().starts_with("Topics[0].ErrorCode"), "{}", session.status());
    session.press("r");
    assert_eq!(session.status(), request);
    // The wheel scrolls the tree under the pointer; a click focuses it.
    let wheel =
        |kind| Msg::Mouse(MouseEvent { kind, column: 150, row: 12, modifiers: KeyModifiers::NONE });
    session.send(wheel(MouseEventKind::ScrollDown));
    assert_eq!(session.status(), request);
    session.send(wheel(MouseEventKind::Down(MouseButton::Left)));
    assert!(session.screen(200, 50).contains("━ response: MetadataResponse"));
    session.press("r");
    assert_eq!(session.status(), request);
    // Both sides follow a move to the previous exchange.
    session.press("p");
    let screen = session.screen(200, 50);
    assert!(screen.contains("request: ApiVersionsRequest"), "{screen}");
    assert!(screen.contains("response: ApiVersionsResponse"), "{screen}");
    // A narrower screen shows one of them.
    session.send(Msg::Resize(120, 40));
    let screen = session.screen(120, 40);
    assert!(!screen.contains("response: ApiVersionsResponse"), "{screen}");
}

/// The first screen row that contains `text`.
fn row_of<E: Exchanges>(session: &Session<E>, text: &str) -> usize {
    let screen = session.screen(100, 40);
    screen
        .lines()
        .position(|line| line.contains(text))
        .unwrap_or_else(|| panic!("{text}: {screen}"))
}

#[test]
fn panes_resize_by_keys_and_mouse() {
    let mut session = Session::new(100, 40);
    session.press("<enter>");
    let grid = row_of(&session, "bytes (");
    session.press("+");
    assert_eq!(row_of(&session, "bytes ("), grid + 2);
    session.press("- -");
    assert_eq!(row_of(&session, "bytes ("), grid - 2);
    let mouse = |kind, row: usize| {
        Msg::Mouse(MouseEvent { kind, column: 50, row: row as u16, modifiers: KeyModifiers::NONE })
    };
    session.send(mouse(MouseEventKind::Down(MouseButton::Left), grid - 2));
    session.send(mouse(MouseEventKind::Drag(MouseButton::Left), grid + 1));
    session.send(mouse(MouseEventKind::Up(MouseButton::Left), grid + 1));
    assert_eq!(row_of(&session, "bytes ("), grid + 1);
    let tree = row_of(&session, "request: ");
    session.send(mouse(MouseEventKind::Down(MouseButton::Left), tree));
    session.send(mouse(MouseEventKind::Drag(MouseButton::Left), tree + 3));
    assert_eq!(row_of(&session, "request: "), tree + 3);
    // No pane shrinks to zero height.
    for _ in 0..40 {
        session.press("+");
    }
    session.screen(100, 40);
}

#[test]
fn copies_the_selection_in_the_chosen_notation() {
    let mut session = Session::new(120, 40);
    session.press("<enter> g j j j j j j y");
    insta::assert_snapshot!("copy_120x40", session.screen(120, 40));
    let starts_with =
        |effect, start| matches!(effect, Effect::Copy(text) if text.starts_with(start));
    assert!(starts_with(session.press("g"), "[]byte{\n    0x00, 0x00, 0x00, 0x"));
    assert_eq!(session.press("y p"), Effect::Copy("RequestHeader.correlation_id".to_owned()));
    // Select the third entry with the arrow key.
    assert_eq!(
        session.press("y <down> <down> <enter>"),
        Effect::Copy("RequestHeader.correlation_id".to_owned())
    );
    assert_eq!(session.press("y <esc>"), Effect::None);
    assert_eq!(session.press("<tab> y h"), Effect::Copy("00000000".to_owned()));
    // A click on a row of the menu.
    session.press("y");
    let screen = session.screen(120, 40);
    let mut rows = screen.lines();
    let row = rows.position(|line| line.contains("message as a Java literal")).unwrap();
    let effect = session.app.update(Msg::Mouse(MouseEvent {
        kind: MouseEventKind::Down(MouseButton::Left),
        column: 60,
        row: row as u16,
        modifiers: KeyModifiers::NONE,
    }));
    assert!(starts_with(effect, "new byte[] {\n    0x00, 0x00, 0x00, "));
}

#[test]
fn asks_before_overwriting_a_file() {
    let mut session = Session::new(100, 40);
    session.press("<enter> w");
    let last = |session: &Session<Sample>| {
        let screen = session.screen(100, 40);
        let line = screen.lines().last().unwrap().replace(['⟦', '⟧'], "");
        line.trim_end().to_owned()
    };
    assert!(last(&session).contains("1-ApiVersions-3-request.txt"), "{}", last(&session));
    session.press("<enter>");
    assert!(last(&session).contains("exists; overwrite?"), "{}", last(&session));
    session.press("y");
    let screen = session.screen(100, 40);
    assert!(screen.contains("saved 7 bytes"), "{screen}");
    session.press("w <ctrl-u> a <enter>");
    assert!(session.screen(100, 40).contains("must end in .bin"));
}

#[test]
fn editing_a_byte_updates_the_tree() {
    let mut session = Session::new(160, 50);
    session.press("<enter> g j j j j j");
    // The version's low byte.
    session.press("c <right> 0 2");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest v2"), "{screen}");
    assert!(screen.contains("edited"), "{screen}");
    insta::assert_snapshot!("edited_160x50", screen);
    session.press("<esc> u");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest v3"), "{screen}");
    assert!(!screen.contains("edited"), "{screen}");
    session.press("<ctrl-r>");
    // Edits survive a visit to another exchange.
    session.press("n p");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest v2"), "{screen}");
    assert!(screen.contains("edited"), "{screen}");
}

#[test]
fn bytes_are_inserted_deleted_and_typed_as_text() {
    let mut session = Session::new(160, 50);
    let title = |session: &Session<Sample>| {
        let screen = session.screen(160, 50);
        let line = screen.lines().find(|line| line.contains("bytes (")).unwrap();
        line.split("bytes (").nth(1).unwrap().split(')').next().unwrap().to_owned()
    };
    session.press("<enter> g c");
    let len: usize = title(&session).parse().unwrap();
    session.press("i i");
    assert_eq!(title(&session), (len + 2).to_string());
    session.press("x +");
    assert_eq!(title(&session), (len + 2).to_string());
    session.press("<backspace>");
    assert_eq!(title(&session), (len + 1).to_string());
    session.press("<tab> K u");
    let screen = session.screen(160, 50).replace(['⟦', '⟧'], "");
    assert!(screen.contains("|Ku"), "{screen}");
    session.press("<esc> u u u u u u u");
    assert_eq!(title(&session), len.to_string());
    assert!(!session.screen(160, 50).contains("edited"));
}

#[test]
fn decodes_a_message_as_another_version() {
    let mut session = Session::new(160, 50);
    session.press("j <enter> r a");
    let screen = session.screen(160, 50);
    assert!(screen.contains("Metadata 12 response"), "{screen}");
    session.press("<ctrl-u> m e t a d a t a <space> 9 <enter>");
    let screen = session.screen(160, 50);
    assert!(screen.contains("MetadataResponse v9"), "{screen}");
    assert!(screen.contains("reinterpreted"), "{screen}");
    session.press("a <ctrl-u> n o n e <space> 9 <enter>");
    assert!(session.screen(160, 50).contains("none: unknown API name"));
    session.press("a <ctrl-u> c a p t u r e d <enter>");
    assert!(!session.screen(160, 50).contains("reinterpreted"));
}

#[test]
fn the_field_view_shows_the_full_value() {
    let mut session = Session::new(80, 24);
    session.press("<enter> g j j j j j j j v");
    let screen = session.screen(80, 24);
    assert!(screen.contains("console-producer"), "{screen}");
    insta::assert_snapshot!("field_80x24", screen);
}

#[test]
#[ignore = "slow"]
fn draws_and_quits_at_every_size() {
    for width in [0, 1, 3, 20, 81] {
        for height in [0, 1, 2, 5, 7, 25] {
            let mut session = Session::new(width, height);
            for keys in [
                "<enter>",
                "z",
                "<tab>",
                "*",
                "?",
                "?",
                "m",
                "G",
                "r",
                "i",
                "|",
                "+ > <",
                "v",
                "<esc>",
                "y",
                "<esc>",
                "w",
                "<esc>",
                "a",
                "<esc>",
                "c 1 2 i x",
                "<esc>",
                "<esc> <esc>",
            ] {
                session.press(keys);
                session.buffer(width, height);
            }
            session.send(Msg::Resize(80, 24));
            session.buffer(80, 24);
            // Quitting asks for confirmation if the grid was visible and bytes were edited.
            let quits = session.press("q") == Effect::Quit;
            assert!(quits || session.press("y") == Effect::Quit);
            let quits = session.press("<ctrl-c>") == Effect::Quit;
            assert!(quits || session.press("y") == Effect::Quit);
        }
    }
}

/// The terminal can shrink between a resize event and the next draw.
#[test]
fn draws_into_a_buffer_smaller_than_the_last_known_size() {
    let mut session = Session::new(120, 40);
    session.press("?");
    for (width, height) in [(119, 39), (80, 24), (120, 1), (1, 40), (1, 1), (0, 0)] {
        session.buffer(width, height);
    }
}

#[test]
fn switches_between_compressed_and_decompressed_bytes() {
    let capture = kafscope::internals::session::Session::open(
        &[Input::named("samples/workload.pcap.zst")],
        Options::default(),
    )
    .unwrap();
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    let live = SessionSource::new(&capture, Catalogue::current());
    let mut session = Session::on(live, 200, 50);
    session.press(&format!("{}<enter> g", "j ".repeat(22)));
    assert!(session.screen(200, 50).contains("bytes (284)  d: decompressed"));
    session.press("d");
    assert!(session.screen(200, 50).contains("decompressed (721)"));
    assert!(session.status().contains("[1:0x0000, 721B]"));
    session.press("x");
    let status = session.status();
    assert!(status.contains("records.compressed  [0x006b, 174B]"), "{status}");
    session.press("x");
    assert!(session.status().contains("[1:0x0000, 721B]"));
    // Decompressed bytes cannot be edited.
    session.press("c");
    assert!(session.status().contains("decompressed data cannot be edited"));
    session.press("x c 0 0");
    assert!(session.screen(200, 50).contains("edited"));
}

#[test]
fn a_pasted_message_can_be_edited() {
    let mut session = Session::on(EmptySource, 160, 50);
    let paste = "00000014 0012 0003 00000007 0001 61 00 0561626364 0431323300";
    let effect = session.app.update(Msg::Paste(paste.to_owned()));
    session.carry(effect);
    session.press("<esc> <esc>");
    let effect = session.app.update(Msg::Paste(paste.to_owned()));
    session.carry(effect);
    session.press("g j j j j j c <right> 0 2 <esc>");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest v2"), "{screen}");
    assert!(screen.contains("edited"), "{screen}");
    session.press("u");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest v3"), "{screen}");
}
