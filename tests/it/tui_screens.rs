//! TUI screen snapshots, and the effects of keys and mouse events.

use std::io::ErrorKind;

use kafscope::{
    decode::{Framing, request, request_as, response},
    encode::{request_frame, response_frame},
    render::ExchangeField as Field,
    schema::{ApiKey, Catalogue},
    session::{Direction, Input, Options, Origin, Reading, SchemaSummariser},
    tree::Builder,
    tui::{
        App, DecodedMessage, Effect, EmptySource, Exchanges, Existing, Msg, Row, SeekOrigin,
        SessionSource, Side, Status, Step, Target, View, ViewText, draw, perform,
    },
};
use ratatui::{
    buffer::Buffer,
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind},
    layout::Rect,
    style::Modifier,
};

use crate::vectors::vectors;

/// Exchanges built from the test vectors of a few APIs.
struct Sample(Vec<[Option<Vec<u8>>; 2]>);

impl Sample {
    fn new() -> Sample {
        let catalogue = Catalogue::current();
        let body = |message: &str, version| {
            vectors()
                .iter()
                .find(|vector| vector.message == message && vector.version == version)
                .map(|vector| vector.body.as_slice())
                .unwrap()
        };
        let mut exchanges = Vec::new();
        for (idx, (api, version)) in [
            ("ApiVersions", 3),
            ("Metadata", 12),
            ("CreateTopics", 7),
            ("Heartbeat", 4),
        ]
        .into_iter()
        .enumerate()
        {
            let key = ApiKey::parse(api).unwrap();
            let id = idx as i32;
            let request = request_frame(
                catalogue,
                key,
                version,
                id,
                Some("console-producer"),
                body(&format!("{api}Request"), version),
            );
            let response = response_frame(
                catalogue,
                key,
                version,
                id,
                body(&format!("{api}Response"), version),
            );
            // The last request is truncated and unanswered.
            if api == "Heartbeat" {
                exchanges.push([Some(request[..request.len() - 3].to_vec()), None]);
            } else {
                exchanges.push([Some(request), Some(response)]);
            }
        }
        Sample(exchanges)
    }

    fn api(&self, idx: usize) -> (ApiKey, i16) {
        let request = self.0[idx][0].as_ref().unwrap();
        let number = |at: usize| i16::from_be_bytes([request[at], request[at + 1]]);
        (ApiKey(number(4)), number(6))
    }
}

impl Exchanges for Sample {
    fn status(&self) -> Status {
        Status {
            len: self.0.len(),
            progress: 1.0,
            ..Status::default()
        }
    }

    fn seek(
        &self,
        from: &SeekOrigin,
        _: Target,
        step: Step,
        _: &dyn Fn() -> bool,
    ) -> Option<(usize, Side)> {
        // Only the last exchange, which is truncated, has a problem.
        let last = self.0.len() - 1;
        (step == Step::Forward && from.idx < last).then_some((last, Side::Request))
    }

    fn view(
        &self,
        _: &View,
        _: Option<&Vec<u32>>,
        _: usize,
        _: &dyn Fn() -> bool,
        _: &mut dyn FnMut(usize),
    ) -> ViewText {
        ViewText::new("remarks", "sample.pcap: packet 9 is cut")
    }

    fn pasted(&self, _: &str) -> Result<Vec<DecodedMessage>, String> {
        Err("no paste".to_owned())
    }

    fn row(&self, idx: usize) -> Option<Row> {
        let (api, version) = self.api(idx);
        let size = |side: usize| {
            self.0[idx][side]
                .as_ref()
                .map_or("-".to_owned(), |bytes| bytes.len().to_string())
        };
        let [n, time] = [(idx + 1).to_string(), format!("10:00:00.00{idx}")];
        let [api, version] = [api.to_string(), version.to_string()];
        let bytes = format!("{}/{}", size(0), size(1));
        let texts = [
            (Field::N, n.as_str()),
            (Field::Time, &time),
            (Field::Connection, "1"),
            (Field::Client, "127.0.0.1:50812"),
            (Field::Server, "127.0.0.1:9092"),
            (Field::Api, &api),
            (Field::Version, &version),
            (Field::ClientId, "console-producer"),
            (Field::Topics, "orders"),
            (Field::Bytes, &bytes),
            (Field::LatencyMs, "1.25 ms"),
        ];
        let with = |row: Row, (field, text)| row.with(field, text);
        let mut row = texts.into_iter().fold(Row::default(), with);
        row.has_request = self.0[idx][0].is_some();
        row.has_response = self.0[idx][1].is_some();
        Some(row)
    }

    fn message(&self, idx: usize, side: Side) -> Option<DecodedMessage> {
        let (api, version) = self.api(idx);
        let bytes = self.0[idx][side as usize].clone()?;
        let catalogue = Catalogue::current();
        let (tree, decoded) = Builder::build(bytes, |bytes, sink| match side {
            Side::Request => request(catalogue, Framing::Sized, bytes, sink),
            Side::Response => response(catalogue, Framing::Sized, bytes, api, version, sink),
        });
        // Pretend that the message arrived in two packets.
        let half = tree.buffers()[0].bytes.len() / 2;
        let origin = |range: std::ops::Range<usize>, packet| Origin {
            offset: 1000 * packet + range.start as u64,
            range,
            packet,
            packet_in_file: packet,
            time: 1_793_000_000_000_000_000,
            ..Origin::default()
        };
        let len = tree.buffers()[0].bytes.len();
        Some(DecodedMessage {
            tree,
            decoded: Some(decoded),
            origins: vec![origin(0..half, 4), origin(half..len, 6)],
            files: vec!["sample.pcap".to_owned()],
        })
    }

    fn reread(
        &self,
        idx: Option<usize>,
        side: Side,
        bytes: &[u8],
        reading: &Reading,
    ) -> Option<DecodedMessage> {
        let (api, version) = self.api(idx?);
        let catalogue = Catalogue::current();
        let (direction, api, version) = match reading {
            Reading::Captured if side == Side::Request => (Direction::Request, api, version),
            Reading::Captured => (Direction::Response, api, version),
            Reading::Message {
                direction,
                api,
                version,
            } => (*direction, *api, *version),
            Reading::Structure { .. } => return None,
        };
        let (tree, decoded) =
            Builder::build(bytes.to_vec(), |bytes, sink| match (direction, reading) {
                (Direction::Request, Reading::Captured) => {
                    request(catalogue, Framing::Sized, bytes, sink)
                }
                (Direction::Request, _) => {
                    request_as(catalogue, Framing::Sized, bytes, api, version, sink)
                }
                (Direction::Response, _) => {
                    response(catalogue, Framing::Sized, bytes, api, version, sink)
                }
            });
        Some(DecodedMessage {
            tree,
            decoded: Some(decoded),
            origins: Vec::new(),
            files: Vec::new(),
        })
    }

    fn title(&self) -> String {
        "sample.pcap".to_owned()
    }
}

/// Drives the TUI, performing its effects synchronously.
pub(crate) struct Session<E> {
    pub(crate) app: App,
    sample: E,
}

impl Session<Sample> {
    fn new(width: u16, height: u16) -> Session<Sample> {
        Session::on(Sample::new(), width, height)
    }
}

impl<E: Exchanges> Session<E> {
    pub(crate) fn on(sample: E, width: u16, height: u16) -> Session<E> {
        let app = App::new(sample.title(), width, height, true);
        let mut session = Session { app, sample };
        let status = session.sample.status();
        session.send(Msg::Status(status));
        session
    }

    pub(crate) fn send(&mut self, msg: Msg) -> Effect {
        let effect = self.app.update(msg);
        self.carry(effect)
    }

    /// Performs an effect and all follow-up effects.
    pub(crate) fn carry(&mut self, first: Effect) -> Effect {
        let mut effect = first.clone();
        let mut replies = std::collections::VecDeque::new();
        loop {
            // Pretend that the file already exists.
            if let Effect::Save(saving) = &effect {
                let name = saving.name.clone();
                let result = match saving.existing {
                    Existing::Keep => Err(ErrorKind::AlreadyExists.into()),
                    Existing::Replace => Ok(7),
                };
                replies.push_back(Msg::Saved { name, result });
                effect = Effect::None;
            }
            perform(
                &self.sample,
                std::mem::replace(&mut effect, Effect::None),
                &|| false,
                &mut |reply| replies.push_back(reply),
            );
            match replies.pop_front() {
                Some(reply) => effect = self.app.update(reply),
                None => break,
            }
        }
        let (first_row, wanted) = self.app.wanted_rows();
        let rows = wanted.into_iter().filter_map(|idx| self.sample.row(idx));
        let rows = rows.collect();
        effect = self.app.update(Msg::Rows {
            first: first_row,
            rows,
        });
        // Load the message of a newly fetched row, and the other side of its exchange.
        while effect != Effect::None {
            let mut replies = Vec::new();
            perform(&self.sample, effect, &|| false, &mut |reply| {
                replies.push(reply);
            });
            effect = Effect::None;
            for reply in replies {
                effect = self.app.update(reply);
            }
        }
        if let Some(task) = self.app.next_task() {
            let mut outputs = Vec::new();
            task.perform(&self.sample, &|| false, &mut |output| outputs.push(output));
            for output in outputs {
                let effect = self.app.apply_output(output);
                self.carry(effect);
            }
        }
        first
    }

    /// Presses space-separated keys; special keys are named in angle brackets.
    pub(crate) fn press(&mut self, keys: &str) -> Effect {
        let mut last = Effect::None;
        for key in keys.split(' ') {
            let (code, modifiers) = match key {
                "<tab>" => (KeyCode::Tab, KeyModifiers::NONE),
                "<enter>" => (KeyCode::Enter, KeyModifiers::NONE),
                "<esc>" => (KeyCode::Esc, KeyModifiers::NONE),
                "<right>" => (KeyCode::Right, KeyModifiers::NONE),
                "<down>" => (KeyCode::Down, KeyModifiers::NONE),
                "<left>" => (KeyCode::Left, KeyModifiers::NONE),
                "<backspace>" => (KeyCode::Backspace, KeyModifiers::NONE),
                "<up>" => (KeyCode::Up, KeyModifiers::NONE),
                "<space>" => (KeyCode::Char(' '), KeyModifiers::NONE),
                "<ctrl-o>" => (KeyCode::Char('o'), KeyModifiers::CONTROL),
                "<ctrl-p>" => (KeyCode::Char('p'), KeyModifiers::CONTROL),
                "<ctrl-u>" => (KeyCode::Char('u'), KeyModifiers::CONTROL),
                "<ctrl-r>" => (KeyCode::Char('r'), KeyModifiers::CONTROL),
                "<ctrl-z>" => (KeyCode::Char('z'), KeyModifiers::CONTROL),
                "<shift-right>" => (KeyCode::Right, KeyModifiers::SHIFT),
                "<shift-left>" => (KeyCode::Left, KeyModifiers::SHIFT),
                "<ctrl-c>" => (KeyCode::Char('c'), KeyModifiers::CONTROL),
                key => (
                    KeyCode::Char(key.chars().next().unwrap()),
                    KeyModifiers::NONE,
                ),
            };
            last = self.send(Msg::Key(KeyEvent::new(code, modifiers)));
        }
        last
    }

    /// Opens a prompt with `key`, types `line` and presses Enter.
    pub(crate) fn enter(&mut self, key: &str, line: &str) -> Effect {
        self.press(key);
        self.press("<ctrl-u>");
        for c in line.chars() {
            let event = KeyEvent::new(KeyCode::Char(c), KeyModifiers::NONE);
            self.send(Msg::Key(event));
        }
        self.press("<enter>")
    }

    pub(crate) fn click(&mut self, column: u16, row: u16) {
        self.mouse(MouseEventKind::Down(MouseButton::Left), column, row);
    }

    pub(crate) fn mouse(&mut self, kind: MouseEventKind, column: u16, row: u16) {
        self.send(Msg::Mouse(MouseEvent {
            kind,
            column,
            row,
            modifiers: KeyModifiers::NONE,
        }));
    }

    pub(crate) fn buffer(&self, width: u16, height: u16) -> Buffer {
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        draw(&self.app, &mut buffer);
        buffer
    }

    /// The screen as text, with reverse-video (selected) cells in `⟦⟧`.
    pub(crate) fn screen(&self, width: u16, height: u16) -> String {
        let buffer = self.buffer(width, height);
        let mut text = String::new();
        for y in 0..height {
            let mut line = String::new();
            let mut reversed = false;
            for x in 0..width {
                let cell = &buffer[(x, y)];
                if cell.modifier.contains(Modifier::REVERSED) != reversed {
                    reversed = !reversed;
                    line.push(if reversed { '⟦' } else { '⟧' });
                }
                line.push_str(cell.symbol());
            }
            if reversed {
                line.push('⟧');
            }
            text.push_str(line.trim_end());
            text.push('\n');
        }
        text
    }

    fn status(&self) -> String {
        let (width, height) = (200, 50);
        self.screen(width, height)
            .lines()
            .nth(usize::from(height) - 3)
            .unwrap()
            .to_owned()
    }
}

#[test]
fn screens_of_all_sizes() {
    for (width, height) in [(80, 24), (120, 40), (200, 50), (20, 5)] {
        let mut session = Session::new(width, height);
        insta::assert_snapshot!(
            format!("exchanges_{width}x{height}"),
            session.screen(width, height)
        );
        session.press("j j <enter> j j j");
        insta::assert_snapshot!(
            format!("tree_{width}x{height}"),
            session.screen(width, height)
        );
        session.press("<tab> <right> <right>");
        insta::assert_snapshot!(
            format!("grid_{width}x{height}"),
            session.screen(width, height)
        );
        session.press("?");
        insta::assert_snapshot!(
            format!("help_{width}x{height}"),
            session.screen(width, height)
        );
    }
}

#[test]
fn tree_and_grid_selections_are_linked() {
    let mut session = Session::new(200, 50);
    session.press("<enter> g");
    assert!(
        session.status().starts_with("ApiVersionsRequest"),
        "{}",
        session.status()
    );
    session.press("<tab>");
    // The grid's cursor is on the first byte of the message; its fourth is still the size.
    session.press("l l l");
    assert!(
        session.status().starts_with("Frame.size"),
        "{}",
        session.status()
    );
    session.press("l");
    let status = session.status();
    assert!(
        status.starts_with("RequestHeader.request_api_key"),
        "{status}"
    );
    session.press("<esc> j j");
    let status = session.status();
    assert!(
        status.starts_with("RequestHeader.correlation_id  [0x0008, 4B]"),
        "{status}"
    );
}

#[test]
fn a_click_selects_the_field_under_it() {
    let mut session = Session::new(200, 50);
    let screen = session.screen(200, 50);
    let (row, line) = screen
        .lines()
        .enumerate()
        .find(|(_, line)| line.contains("+-- correlation_id  "))
        .unwrap();
    let column = line.chars().position(|c| c == 'c').unwrap();
    session.click(column as u16, row as u16);
    assert!(
        session.status().starts_with("RequestHeader.correlation_id"),
        "{}",
        session.status()
    );
    // The first byte in the grid's first row belongs to the frame.
    let (row, line) = screen
        .lines()
        .enumerate()
        .find(|(_, line)| line.contains("0000  00"))
        .unwrap();
    let column = line
        .replace(['⟦', '⟧'], "")
        .chars()
        .collect::<String>()
        .find("0000  00")
        .map(|at| line.replace(['⟦', '⟧'], "")[..at].chars().count() + 6);
    session.click(column.unwrap() as u16, row as u16);
    assert!(
        session.status().starts_with("Frame.size"),
        "{}",
        session.status()
    );
}

#[test]
fn jumps_to_the_problem_of_a_truncated_message() {
    let mut session = Session::new(200, 50);
    session.press("G <enter> e");
    assert!(
        session.status().starts_with("[0x0000, 4B]  error: "),
        "{}",
        session.status()
    );
    session.press("r");
    assert!(
        session
            .screen(200, 50)
            .contains("no response in the capture")
    );
}

#[test]
fn jumps_to_problems_from_the_list() {
    let mut session = Session::new(200, 50);
    session.press("e");
    assert!(session.screen(200, 50).contains("exchange 4 of 4"));
    session.press("e");
    assert!(
        session.status().starts_with("no further exchange"),
        "{}",
        session.status()
    );
    session.press("N");
    assert!(session.screen(200, 50).contains("packet 9 is cut"));
    session.press("<esc> g <enter> e");
    assert!(
        session.status().starts_with("this message has no problems"),
        "{}",
        session.status()
    );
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
    assert!(
        request.starts_with("RequestHeader.request_api_version"),
        "{request}"
    );
    session.press("<tab> <tab>");
    assert!(
        session.status().starts_with("Topics[0].ErrorCode"),
        "{}",
        session.status()
    );
    session.press("r");
    assert_eq!(session.status(), request);
    // The wheel scrolls the tree under the pointer; a click focuses it.
    let wheel = |kind| {
        Msg::Mouse(MouseEvent {
            kind,
            column: 150,
            row: 12,
            modifiers: KeyModifiers::NONE,
        })
    };
    session.send(wheel(MouseEventKind::ScrollDown));
    assert_eq!(session.status(), request);
    session.send(wheel(MouseEventKind::Down(MouseButton::Left)));
    assert!(
        session
            .screen(200, 50)
            .contains("▌response: MetadataResponse")
    );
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
    assert!(
        !screen.contains("response: ApiVersionsResponse"),
        "{screen}"
    );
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
        Msg::Mouse(MouseEvent {
            kind,
            column: 50,
            row: row as u16,
            modifiers: KeyModifiers::NONE,
        })
    };
    session.send(mouse(MouseEventKind::Down(MouseButton::Left), grid - 2));
    session.send(mouse(MouseEventKind::Drag(MouseButton::Left), grid + 5));
    session.send(mouse(MouseEventKind::Up(MouseButton::Left), grid + 5));
    assert_eq!(row_of(&session, "bytes ("), grid + 5);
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
    assert_eq!(
        session.press("g"),
        Effect::Copy("[]byte{0x00, 0x00, 0x00, 0x00}".to_owned())
    );
    assert_eq!(
        session.press("y p"),
        Effect::Copy("RequestHeader.correlation_id".to_owned())
    );
    // Select the second entry with the arrow key.
    assert_eq!(
        session.press("y <down> <enter>"),
        Effect::Copy("RequestHeader.correlation_id".to_owned())
    );
    assert_eq!(session.press("y <esc>"), Effect::None);
    assert_eq!(
        session.press("<tab> y <down> <down> <enter>"),
        Effect::Copy("00000000".to_owned())
    );
    // A click on a row of the menu.
    session.press("y");
    let screen = session.screen(120, 40);
    let mut rows = screen.lines();
    let row = rows
        .position(|line| line.contains("bytes as a Java literal"))
        .unwrap();
    let effect = session.app.update(Msg::Mouse(MouseEvent {
        kind: MouseEventKind::Down(MouseButton::Left),
        column: 60,
        row: row as u16,
        modifiers: KeyModifiers::NONE,
    }));
    assert_eq!(
        effect,
        Effect::Copy("new byte[] { 0x00, 0x00, 0x00, 0x00 }".to_owned())
    );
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
    assert!(
        last(&session).contains("1-ApiVersions-3-request.txt"),
        "{}",
        last(&session)
    );
    session.press("<enter>");
    assert!(
        last(&session).contains("exists; overwrite?"),
        "{}",
        last(&session)
    );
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
    assert!(screen.contains("ApiVersionsRequest message v2"), "{screen}");
    assert!(screen.contains("edited"), "{screen}");
    insta::assert_snapshot!("edited_160x50", screen);
    session.press("<esc> u u");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest message v3"), "{screen}");
    assert!(!screen.contains("edited"), "{screen}");
    session.press("<ctrl-r> <ctrl-r>");
    // Edits survive a visit to another exchange.
    session.press("n p");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest message v2"), "{screen}");
    assert!(screen.contains("edited"), "{screen}");
}

#[test]
fn bytes_are_inserted_deleted_and_typed_as_text() {
    let mut session = Session::new(160, 50);
    let title = |session: &Session<Sample>| {
        let screen = session.screen(160, 50);
        let line = screen
            .lines()
            .find(|line| line.contains("bytes ("))
            .unwrap();
        line.split("bytes (")
            .nth(1)
            .unwrap()
            .split(')')
            .next()
            .unwrap()
            .to_owned()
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
    assert!(screen.contains("MetadataResponse message v9"), "{screen}");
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
    let capture = kafscope::session::Session::open(
        &[Input::named("samples/workload.pcap.zst")],
        Options::default(),
    )
    .unwrap();
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    let live = SessionSource::new(&capture, Catalogue::current());
    let mut session = Session::on(live, 200, 50);
    session.press(&format!("{}<enter>", "j ".repeat(22)));
    assert!(
        session
            .screen(200, 50)
            .contains("bytes (284)  d: decompressed")
    );
    session.press("d");
    assert!(session.screen(200, 50).contains("decompressed (721)"));
    assert!(session.status().contains("[1:0x0000, 721B]"));
    session.press("x");
    let status = session.status();
    assert!(
        status.contains("records.compressed  [0x006b, 174B]"),
        "{status}"
    );
    session.press("x");
    assert!(session.status().contains("[1:0x0000, 721B]"));
    // Decompressed bytes cannot be edited.
    session.press("c");
    assert!(
        session
            .status()
            .contains("decompressed data cannot be edited")
    );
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
    assert!(screen.contains("ApiVersionsRequest message v2"), "{screen}");
    assert!(screen.contains("edited"), "{screen}");
    session.press("u u");
    let screen = session.screen(160, 50);
    assert!(screen.contains("ApiVersionsRequest message v3"), "{screen}");
}
