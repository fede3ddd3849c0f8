//! Drives the TUI without a terminal, and performs its effects synchronously.

use std::io::ErrorKind;

use kafscope::internals::{
    annotate::Interpretation,
    decode::{Framing, request, request_as, response},
    encode::{request_frame, response_frame},
    model::ExchangeField as Field,
    schema::{ApiKey, Catalogue},
    session::{Direction, Origin},
    tree::{Builder, TreeBudget},
    tui::{
        App, DecodedMessage, Effect, Exchanges, Existing, Msg, PageText, PasteRequest,
        RereadRequest, Row, SeekOrigin, Side, Status, Step, Target, Task, draw, perform,
    },
};
use ratatui::{
    buffer::Buffer,
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind},
    layout::Rect,
    style::Modifier,
};

use crate::support::vectors::vectors;

/// Exchanges built from the test vectors of a few APIs.
pub(crate) struct Sample(Vec<[Option<Vec<u8>>; 2]>);

impl Sample {
    pub(crate) fn new() -> Sample {
        let catalogue = Catalogue::current();
        let body = |message: &str, version| {
            vectors()
                .iter()
                .find(|vector| vector.message == message && vector.version == version)
                .map(|vector| vector.body.as_slice())
                .unwrap()
        };
        let mut exchanges = Vec::new();
        for (idx, (api, version)) in
            [("ApiVersions", 3), ("Metadata", 12), ("CreateTopics", 7), ("Heartbeat", 4)]
                .into_iter()
                .enumerate()
        {
            let key = ApiKey::parse(api).unwrap();
            let id = idx as i32;
            let mut request = request_frame(
                catalogue,
                key,
                version,
                id,
                Some("console-producer"),
                body(&format!("{api}Request"), version),
            );
            if key == ApiKey::API_VERSIONS {
                // Brokers reject the underscore in the vector's software name.
                *request.iter_mut().find(|byte| **byte == b'_').unwrap() = b'-';
            }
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
        Status { len: self.0.len(), progress: 1.0, ..Status::default() }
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

    fn notes(&self, _: usize) -> PageText {
        PageText::plain("remarks", "sample.pcap: packet 9 is cut")
    }

    fn pasted(
        &self,
        _: &PasteRequest,
        _: TreeBudget<'static>,
    ) -> Result<Vec<DecodedMessage>, String> {
        Err("no paste".to_owned())
    }

    fn row(&self, idx: usize) -> Option<Row> {
        let (api, version) = self.api(idx);
        let size = |side: usize| {
            self.0[idx][side].as_ref().map_or("-".to_owned(), |bytes| bytes.len().to_string())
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

    fn message(&self, idx: usize, side: Side, _: TreeBudget<'_>) -> Option<DecodedMessage> {
        let (api, version) = self.api(idx);
        let bytes = self.0[idx][side as usize].clone()?;
        let catalogue = Catalogue::current();
        let (tree, decoded) = Builder::build(bytes, |bytes, sink| match side {
            Side::Request => request(catalogue, Framing::Sized, bytes, sink),
            Side::Response => response(catalogue, Framing::Sized, bytes, api, version, sink),
        });
        // Pretend that the message arrived in two packets.
        let half = tree.buffers()[0].raw_bytes.len() / 2;
        let origin = |range: std::ops::Range<usize>, packet| Origin {
            offset: 1000 * packet + range.start as u64,
            range,
            packet,
            packet_in_file: packet,
            time: 1_793_000_000_000_000_000,
            ..Origin::default()
        };
        let len = tree.buffers()[0].raw_bytes.len();
        Some(DecodedMessage {
            comments: Vec::new(),
            tree,
            decoded: Some(decoded),
            origins: vec![origin(0..half, 4), origin(half..len, 6)],
            files: vec!["sample.pcap".to_owned()],
        })
    }

    fn reread(&self, reread: &RereadRequest, _: TreeBudget<'static>) -> Option<DecodedMessage> {
        let RereadRequest { id, bytes, interpretation, .. } = reread;
        let (idx, side) = (*id)?;
        let (api, version) = self.api(idx);
        let catalogue = Catalogue::current();
        let (direction, api, version) = match interpretation {
            Interpretation::Captured if side == Side::Request => (Direction::Request, api, version),
            Interpretation::Captured => (Direction::Response, api, version),
            Interpretation::Message { direction, api, version } => (*direction, *api, *version),
            _ => return None,
        };
        let (tree, decoded) =
            Builder::build(bytes.to_vec(), |bytes, sink| match (direction, interpretation) {
                (Direction::Request, Interpretation::Captured) => {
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
            comments: Vec::new(),
        })
    }

    fn title(&self) -> String {
        "sample.pcap".to_owned()
    }
}

/// Performs the task of `effect`, if it has one. A paste is always decoded as messages, because only
/// the event loop can open another input.
pub(crate) fn replies_to(source: &dyn Exchanges, effect: Effect) -> Vec<Msg> {
    let mut replies = Vec::new();
    match effect {
        Effect::Run(Task::Decode(paste)) => {
            replies.push(Msg::Pasted(source.pasted(&paste, TreeBudget::USUAL)))
        }
        Effect::Run(task) => perform(source, task, &|| false, &mut |reply| replies.push(reply)),
        _ => {}
    }
    replies
}

/// Drives the TUI, performing its effects synchronously.
pub(crate) struct Session<E> {
    pub(crate) app: App,
    pub(crate) sample: E,
}

impl Session<Sample> {
    pub(crate) fn new(width: u16, height: u16) -> Session<Sample> {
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
            if let Effect::Run(Task::Save(saving)) = &effect {
                let name = saving.name.clone();
                let result = match saving.existing {
                    Existing::Keep => Err(ErrorKind::AlreadyExists.into()),
                    Existing::Replace => Ok(7),
                };
                replies.push_back(Msg::Saved { name, result });
                effect = Effect::None;
            }
            replies.extend(replies_to(&self.sample, effect));
            match replies.pop_front() {
                Some(reply) => effect = self.app.update(reply),
                None => break,
            }
        }
        let (first_row, wanted) = self.app.wanted_rows();
        let rows = wanted.into_iter().filter_map(|idx| self.sample.row(idx));
        let rows = rows.collect();
        effect = self.app.update(Msg::Rows { first: first_row, rows });
        // Load the message of a newly fetched row, and the other side of its exchange.
        while effect != Effect::None {
            let replies = replies_to(&self.sample, effect);
            effect = Effect::None;
            for reply in replies {
                effect = self.app.update(reply);
            }
        }
        if let Some(task) = self.app.next_task() {
            for reply in replies_to(&self.sample, Effect::Run(task)) {
                let effect = self.app.update(reply);
                self.carry(effect);
            }
        }
        first
    }

    /// Presses space-separated keys; special keys are named in angle brackets.
    pub(crate) fn press(&mut self, keys: &str) -> Effect {
        let mut last = Effect::None;
        for key in keys.split_whitespace() {
            let (code, modifiers) = match key {
                "<tab>" => (KeyCode::Tab, KeyModifiers::NONE),
                "<backtab>" => (KeyCode::BackTab, KeyModifiers::SHIFT),
                "<enter>" => (KeyCode::Enter, KeyModifiers::NONE),
                "<esc>" => (KeyCode::Esc, KeyModifiers::NONE),
                "<right>" => (KeyCode::Right, KeyModifiers::NONE),
                "<down>" => (KeyCode::Down, KeyModifiers::NONE),
                "<left>" => (KeyCode::Left, KeyModifiers::NONE),
                "<backspace>" => (KeyCode::Backspace, KeyModifiers::NONE),
                "<delete>" => (KeyCode::Delete, KeyModifiers::NONE),
                "<ctrl-b>" => (KeyCode::Char('b'), KeyModifiers::CONTROL),
                "<ctrl-c>" => (KeyCode::Char('c'), KeyModifiers::CONTROL),
                "<ctrl-f>" => (KeyCode::Char('f'), KeyModifiers::CONTROL),
                "<up>" => (KeyCode::Up, KeyModifiers::NONE),
                "<space>" => (KeyCode::Char(' '), KeyModifiers::NONE),
                "<ctrl-o>" => (KeyCode::Char('o'), KeyModifiers::CONTROL),
                "<ctrl-p>" => (KeyCode::Char('p'), KeyModifiers::CONTROL),
                "<ctrl-u>" => (KeyCode::Char('u'), KeyModifiers::CONTROL),
                "<ctrl-r>" => (KeyCode::Char('r'), KeyModifiers::CONTROL),
                "<ctrl-z>" => (KeyCode::Char('z'), KeyModifiers::CONTROL),
                "<shift-right>" => (KeyCode::Right, KeyModifiers::SHIFT),
                "<shift-left>" => (KeyCode::Left, KeyModifiers::SHIFT),
                key => (KeyCode::Char(key.chars().next().unwrap()), KeyModifiers::NONE),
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
        self.send(Msg::Mouse(MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE }));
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

    pub(crate) fn status(&self) -> String {
        let (width, height) = (200, 50);
        self.screen(width, height).lines().nth(usize::from(height) - 3).unwrap().to_owned()
    }
}
