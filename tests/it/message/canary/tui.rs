//! Searches the TUI's screens, copies and saves. The choices of copying and saving are read from the
//! menus on the screen.

use std::sync::LazyLock;

use kafscope::internals::{
    schema::{Catalogue, Direction},
    session::Session as Capture,
    tui::{Effect, SessionSource},
};
use memchr::memmem;
use regex::Regex;

use super::ways_in::{Input, Way, capture};
use super::{Leaks, commands::written, planting::Planted, search::Search};
use crate::support::{
    payload::hex, pty::Terminal, timed_capture, tui_session::replies_to, tui_tree::Tui,
};

const SIZE: (u16, u16) = (130, 40);

/// The save menu's name for a recording.
const RECORDING: &str = "all packets";

/// Shows, copies and saves the secret's field, its message, its exchange and its record.
pub(super) fn browse(planted: &Planted, leaks: &mut Leaks) {
    let mut probe = Probe::new(planted, leaks);
    for place in probe.places() {
        let mut tui = probe.open(place);
        probe.look(&tui, place, "");
        probe.copy_each_way(&mut tui, place);
        probe.save_each_way(&mut tui, place);
    }
    let mut tui = probe.open(Place::Field);
    let screen = tui.press("s v").text();
    assert!(!probe.search.find(screen.as_bytes()).is_empty(), "`s` reveals nothing:\n{screen}");
}

/// Presses each key but `s`, and then Enter for the details of what it opened.
pub(super) fn press_every_key(planted: &Planted, leaks: &mut Leaks) {
    let mut probe = Probe::new(planted, leaks);
    for place in [Place::Field, Place::Paste] {
        for key in ('!'..='~').filter(|&key| key != 's').map(String::from) {
            let mut tui = probe.open(place);
            probe.look(tui.press(&key), place, &key);
            probe.look(tui.press("<enter>"), place, &key);
        }
    }
}

/// Where the focus is.
#[derive(Clone, Copy, Debug)]
enum Place {
    List,
    Records,
    /// The field that holds the secret.
    Field,
    /// That field in a pasted message.
    Paste,
}

struct Probe<'a> {
    planted: &'a Planted,
    capture: &'static Capture,
    search: Search,
    leaks: &'a mut Leaks,
    _input: Input,
}

impl<'a> Probe<'a> {
    fn new(planted: &'a Planted, leaks: &'a mut Leaks) -> Probe<'a> {
        let input = capture(std::slice::from_ref(planted));
        let capture = Box::leak(Box::new(timed_capture::session(input.args[0].as_ref())));
        Probe { planted, capture, search: Search::new(&input.canaries), leaks, _input: input }
    }

    fn places(&self) -> Vec<Place> {
        let mut places = vec![Place::List, Place::Field];
        if self.planted.batch.is_some() {
            places.push(Place::Records);
        }
        places
    }

    fn source(&self) -> SessionSource<'static> {
        SessionSource::new(self.capture, Catalogue::current())
    }

    fn open(&self, place: Place) -> Tui {
        let mut tui = Tui::on(self.source(), SIZE.0, SIZE.1);
        tui.press("G");
        let find = |frame: &[u8]| memmem::find(frame, &self.planted.canary.secret);
        let mut frames = self.planted.frames.iter().rev();
        let (direction, at) = frames.find_map(|(side, frame)| Some((side, find(frame)?))).unwrap();
        match place {
            Place::List => return tui,
            Place::Records => {
                tui.press("2");
                return tui;
            }
            Place::Field => {}
            Place::Paste => {
                let frames = self.planted.frames.iter().map(|(_, frame)| hex(frame));
                tui.paste(&String::from_iter(frames));
            }
        }
        let shows_response = tui.text().contains("Response v");
        if shows_response != (*direction == Direction::Response) {
            tui.press("r");
        }
        tui.run(&format!("{at:#x}"));
        tui
    }

    fn look(&mut self, tui: &Tui, place: Place, keys: &str) {
        self.note(tui.text().as_bytes(), &format!("the screen of {place:?} after `{keys}`"));
    }

    fn note(&mut self, output: &[u8], place: &str) {
        self.leaks.note(self.search.find(output), &format!("TUI: {place}"));
    }

    fn copy_each_way(&mut self, tui: &mut Tui, place: Place) {
        let mut n_copies = 0;
        for (key, label) in self.menu(tui, place, "y") {
            if let Effect::Copy(text) = tui.session.press(&format!("y {key}")) {
                self.note(text.as_bytes(), &format!("a copy of {label} in {place:?}"));
                n_copies += 1;
            }
        }
        assert!(n_copies > 0, "nothing was copied:\n{}", tui.text());
    }

    fn save_each_way(&mut self, tui: &mut Tui, place: Place) {
        if matches!(place, Place::Field) {
            // Without a key or value, `w` asks for the message's name at once.
            for name in ["out.bin", "out.txt", "out.html"] {
                let content = self.save(tui, ":", "save ", name);
                self.note(&content, &format!("the message as {name}"));
            }
            return;
        }
        for (key, label) in self.menu(tui, place, "w") {
            let name = match key.as_str() {
                "c" => "out.csv",
                "n" => "out.json",
                "m" => "out.txt",
                "v" => "out.bin",
                _ => "out.pcap",
            };
            let content = self.save(&mut self.open(place), &format!("w {key}"), "", name);
            if label == RECORDING {
                assert!(!self.search.find(&content).is_empty(), "the recording is not raw");
            } else {
                self.note(&content, &format!("a save of {label} in {place:?}"));
            }
        }
    }

    /// The key and label of each row of the menu that `opener` opens.
    fn menu(&mut self, tui: &mut Tui, place: Place, opener: &str) -> Vec<(String, String)> {
        static ROW: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"│(\S)  (\S[^│]*)│").unwrap());
        self.look(tui.press(opener), place, opener);
        let screen = tui.text();
        let rows = ROW.captures_iter(&screen).map(|it| (it[1].to_owned(), it[2].trim().to_owned()));
        let rows = Vec::from_iter(rows);
        assert!(!rows.is_empty(), "no menu:\n{screen}");
        tui.press("<esc>");
        rows
    }

    /// What is written after `keys` open a prompt, and it gets a file of this `name`.
    fn save(&self, tui: &mut Tui, keys: &str, prefix: &str, name: &str) -> Vec<u8> {
        let dir = tempfile::tempdir().unwrap();
        tui.session.press(&format!("{keys} <ctrl-u>"));
        tui.paste(&format!("{prefix}{}", dir.path().join(name).display()));
        let effect = tui.session.press("<enter>");
        // The driver only pretends to save, and asks whether to overwrite.
        tui.press("<esc>");
        replies_to(&self.source(), effect);
        let content = written(dir.path());
        // Neither exact bytes nor the packets of a compressed secret can be masked.
        let may_be_refused =
            name == "out.bin" || (name == "out.pcap" && self.planted.is_compressed);
        assert!(may_be_refused || !content.is_empty(), "`{keys}` saved no {name}:\n{}", tui.text());
        content
    }
}

/// Shows, copies and saves the first message of an input that only the program can open.
pub(super) fn in_terminal(input: &Input, leaks: &mut Leaks) {
    let dir = tempfile::tempdir().unwrap();
    let args = Vec::from_iter(input.args.iter().map(String::as_str));
    let mut terminal = Terminal::start(&args, 160, 70);
    terminal.wait_for("** ** ** **");
    let mut saves = vec![("", "out.txt"), ("", "out.html"), ("", "out.json")];
    if input.way == Way::Tls {
        saves.extend([("--listed ", "listed.pcapng"), ("--redact ", "redacted.pcapng")]);
    }
    for (flag, name) in saves {
        let path = dir.path().join(name);
        terminal.send(&format!(":save {flag}{}\r", path.display()));
        terminal.wait_for(&format!("bytes to {}", path.display()));
    }
    terminal.send("\tyt");
    let search = Search::new(input.canaries.iter().chain(&input.keys));
    for (what, output) in [
        ("a copy", terminal.copied().into_bytes()),
        ("a screen", terminal.frames().concat().into_bytes()),
        ("a save", written(dir.path())),
    ] {
        leaks.note(search.find(&output), &format!("TUI on a {}: {what}", input.name));
    }
    terminal.send("\x03");
    assert!(terminal.end().success());
}
