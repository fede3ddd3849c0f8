//! Drives the TUI and reads the rows of its object tree.

use std::{fs, path::Path};

use kafscope::internals::{
    schema::Catalogue,
    tui::{Effect, Msg, SessionSource},
};
use ratatui::{
    buffer::{Buffer, Cell},
    crossterm::event::KeyCode,
    style::Modifier,
};

use crate::support::{
    capture_builder::Traffic,
    tui_session::{Session, replies_to},
    tui_shop::source,
};

/// A TUI that knows its size.
pub(crate) struct Tui {
    pub session: Session<SessionSource<'static>>,
    size: (u16, u16),
}

impl Tui {
    pub(crate) fn open(traffic: &Traffic, width: u16, height: u16) -> Tui {
        Tui::on(source(traffic), width, height)
    }

    pub(crate) fn on(source: SessionSource<'static>, width: u16, height: u16) -> Tui {
        Tui { session: Session::on(source, width, height), size: (width, height) }
    }

    /// A TUI in which `text` has been pasted.
    pub(crate) fn pasted(text: &str, width: u16, height: u16) -> Tui {
        let source = SessionSource::new(super::tui_workload::capture(), Catalogue::current());
        let mut tui = Tui::on(source, width, height);
        tui.paste(text);
        tui
    }

    /// Moves the focus from the tree to the grid, and selects `len` bytes from offset `at`.
    pub(crate) fn select_bytes(&mut self, at: usize, len: usize) -> &mut Tui {
        if !self.run(&format!("{at:#x}")).text().contains("━ bytes") {
            self.press("<tab>").find("━ bytes");
        }
        self.press(&"<shift-right> ".repeat(len - 1))
    }

    /// What `y` and then `key` copy.
    #[track_caller]
    pub(crate) fn copied(&mut self, key: &str) -> String {
        match self.session.press(&format!("y {key}")) {
            Effect::Copy(text) => text.to_string(),
            _ => panic!("nothing was copied:\n{}", self.text()),
        }
    }

    /// Really saves to `file`, and returns its text.
    #[track_caller]
    pub(crate) fn save(&mut self, file: &Path) -> String {
        self.press(":").paste(&format!("save {}", file.display()));
        let effect = self.session.app.update(Msg::Key(KeyCode::Enter.into()));
        for reply in replies_to(&self.session.sample, effect) {
            self.session.send(reply);
        }
        fs::read_to_string(file).unwrap_or_else(|_| panic!("nothing was saved:\n{}", self.text()))
    }

    pub(crate) fn press(&mut self, keys: &str) -> &mut Tui {
        self.session.press(keys);
        self
    }

    pub(crate) fn resize(&mut self, width: u16, height: u16) -> &mut Tui {
        self.size = (width, height);
        self.session.send(Msg::Resize(width, height));
        self
    }

    pub(crate) fn run(&mut self, command: &str) -> &mut Tui {
        self.session.enter(":", command);
        self
    }

    pub(crate) fn paste(&mut self, text: &str) -> &mut Tui {
        self.session.send(Msg::Paste(text.to_owned()));
        self
    }

    pub(crate) fn buffer(&self) -> Buffer {
        self.session.buffer(self.size.0, self.size.1)
    }

    pub(crate) fn text(&self) -> String {
        let screen = self.session.screen(self.size.0, self.size.1);
        screen.replace(['⟦', '⟧'], "")
    }

    /// The column and row at which `text` first appears.
    #[track_caller]
    pub(crate) fn find(&self, text: &str) -> (u16, u16) {
        let screen = self.text();
        let found = screen.lines().enumerate().find_map(|(y, line)| {
            let x = line[..line.find(text)?].chars().count();
            Some((x as u16, y as u16))
        });
        found.unwrap_or_else(|| panic!("{text}\n{screen}"))
    }

    #[track_caller]
    pub(crate) fn line(&self, text: &str) -> String {
        let y = usize::from(self.find(text).1);
        self.text().lines().nth(y).unwrap().to_owned()
    }

    #[track_caller]
    pub(crate) fn cell(&self, text: &str) -> Cell {
        self.buffer()[self.find(text)].clone()
    }

    #[track_caller]
    pub(crate) fn lacks(&self, text: &str) {
        assert!(!self.text().contains(text), "{text}\n{}", self.text());
    }

    #[track_caller]
    pub(crate) fn assert_selected(&self, text: &str) {
        let is_selected = self.cell(text).modifier.contains(Modifier::REVERSED);
        assert!(is_selected, "{text}\n{}", self.text());
    }
}

/// The rows of the tree, without the scrollbar.
pub(crate) fn tree_rows(tui: &Tui) -> Vec<String> {
    let text = tui.text();
    let rows = text.lines().filter(|line| line.contains("+-"));
    rows.map(|row| row.trim_end_matches(['│', '┃', '!', '╬', '╪', ' ']).to_owned()).collect()
}
