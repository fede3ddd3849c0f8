//! Runs the program in a pseudo-terminal and emulates the screen.
//!
//! Tests send keys as a terminal would and assert on what a user would see.

use std::{
    io::{Read, Write},
    num::NonZeroU16,
    path::Path,
    sync::{Arc, Condvar, Mutex},
    thread,
    time::{Duration, Instant},
};

use base64::{Engine, engine::general_purpose::STANDARD};
use portable_pty::{Child, CommandBuilder, ExitStatus, MasterPty, PtySize, native_pty_system};
use vt100::{MouseProtocolMode, Parser, Screen};

/// How long to wait before a test fails.
const TIMEOUT: Duration = Duration::from_secs(30);

/// How long an awaited screen must last, so that a test cannot come to depend on a passing one.
const SETTLE_TIME: Duration = Duration::from_millis(50);

/// A terminal in which a program runs.
pub(crate) struct Terminal {
    child: Box<dyn Child + Send + Sync>,
    master: Box<dyn MasterPty + Send>,
    keys: Keyboard,
    shared: Arc<SharedScreen>,
    /// An initially empty home directory for configuration and history.
    home: tempfile::TempDir,
}

/// The program's input: keys and replies from the terminal.
type Keyboard = Arc<Mutex<Box<dyn Write + Send>>>;

/// The primary device attributes query (DA1), which every terminal answers.
const DA1_QUERY: &[u8] = b"\x1b[c";

const DA1_REPLY: &[u8] = b"\x1b[?62c";

/// Hides the cursor, which ratatui does after each frame that has no prompt.
const FRAME_END: &str = "\x1b[?25l";

/// The emulated screen, shared with the thread that reads the program's output.
struct SharedScreen {
    parser: Mutex<Parser>,
    /// Everything that the program has written.
    output: Mutex<Vec<u8>>,
    updated: Condvar,
}

fn size(columns: u16, rows: u16) -> PtySize {
    PtySize { rows, cols: columns, ..PtySize::default() }
}

fn cells(n: u16) -> NonZeroU16 {
    NonZeroU16::new(n).expect("a terminal has cells")
}

impl Terminal {
    /// Starts the program in a terminal of the given size.
    pub(crate) fn start(args: &[&str], columns: u16, rows: u16) -> Terminal {
        let mut command = CommandBuilder::new(env!("CARGO_BIN_EXE_kafscope"));
        command.args(args);
        Terminal::run(command, columns, rows)
    }

    /// Runs a shell command with the built `kafscope` on `PATH`.
    pub(crate) fn shell(line: &str, columns: u16, rows: u16) -> Terminal {
        let program = Path::new(env!("CARGO_BIN_EXE_kafscope"));
        let dir = program.parent().expect("a directory").display();
        let mut command = CommandBuilder::new("sh");
        command.args(["-c", line]);
        let path = std::env::var("PATH").unwrap_or_default();
        command.env("PATH", format!("{dir}:{path}"));
        Terminal::run(command, columns, rows)
    }

    fn run(mut command: CommandBuilder, columns: u16, rows: u16) -> Terminal {
        let home = tempfile::tempdir().expect("a directory");
        command.cwd(env!("CARGO_MANIFEST_DIR"));
        command.env("TERM", "xterm-256color");
        command.env("HOME", home.path());
        for variable in ["XDG_STATE_HOME", "XDG_CONFIG_HOME", "NO_COLOR"] {
            command.env_remove(variable);
        }
        let pair = native_pty_system().openpty(size(columns, rows)).expect("a pseudo-terminal");
        let child = pair.slave.spawn_command(command).expect("the program");
        let mut output = pair.master.try_clone_reader().expect("a pty reader");
        let shared = Arc::new(SharedScreen {
            parser: Mutex::new(Parser::new(cells(rows), cells(columns), 0)),
            output: Mutex::default(),
            updated: Condvar::new(),
        });
        let screen = Arc::clone(&shared);
        let keys: Keyboard = Arc::new(Mutex::new(pair.master.take_writer().expect("a pty writer")));
        let keyboard = Arc::clone(&keys);
        thread::spawn(move || {
            let mut bytes = [0; 1 << 16];
            // On some systems the read fails when the program exits.
            while let Ok(n @ 1..) = output.read(&mut bytes) {
                let new = &bytes[..n];
                if new.windows(DA1_QUERY.len()).any(|part| part == DA1_QUERY) {
                    let mut keyboard = keyboard.lock().unwrap();
                    // The program may have exited already.
                    let _ = keyboard.write_all(DA1_REPLY);
                }
                screen.output.lock().unwrap().extend_from_slice(new);
                screen.parser.lock().unwrap().process(new);
                screen.updated.notify_all();
            }
        });
        Terminal { child, keys, master: pair.master, shared, home }
    }

    /// The program's home directory.
    pub(crate) fn home(&self) -> &Path {
        self.home.path()
    }

    /// Whether the program has written `text`, even if it is no longer on the screen.
    pub(crate) fn has_written(&self, text: &str) -> bool {
        String::from_utf8_lossy(&self.shared.output.lock().unwrap()).contains(text)
    }

    /// Types keys.
    pub(crate) fn send(&mut self, keys: &str) {
        let mut keyboard = self.keys.lock().unwrap();
        keyboard.write_all(keys.as_bytes()).expect("keys");
        keyboard.flush().expect("keys");
    }

    pub(crate) fn resize(&self, columns: u16, rows: u16) {
        let mut parser = self.shared.parser.lock().unwrap();
        parser.set_size(cells(rows), cells(columns));
        self.master.resize(size(columns, rows)).expect("a size");
    }

    /// Waits until the screen satisfies the predicate for [`SETTLE_TIME`] and returns its text.
    ///
    /// # Panics
    /// On timeout, printing the screen.
    pub(crate) fn wait(&self, what: &str, predicate: impl Fn(&Screen) -> bool) -> String {
        self.first_frame(what, &predicate);
        thread::sleep(SETTLE_TIME);
        self.first_frame(what, &predicate)
    }

    /// Like [`Self::wait`], but returns at once, for measurements.
    pub(crate) fn first_frame(&self, what: &str, predicate: impl Fn(&Screen) -> bool) -> String {
        let end = Instant::now() + TIMEOUT;
        let mut parser = self.shared.parser.lock().unwrap();
        while !predicate(parser.screen()) {
            let left = end.saturating_duration_since(Instant::now());
            if left.is_zero() {
                let contents = parser.screen().contents();
                drop(parser);
                panic!("timed out waiting for {what}; screen:\n{contents}");
            }
            parser = self.shared.updated.wait_timeout(parser, left).unwrap().0;
        }
        parser.screen().contents()
    }

    /// Waits until `text` is on the screen and returns the screen's text.
    pub(crate) fn wait_for(&self, text: &str) -> String {
        self.wait(text, |screen| screen.contents().contains(text))
    }

    /// The text of every frame that the program has drawn, if the terminal has not been resized.
    pub(crate) fn frames(&self) -> Vec<String> {
        let (rows, columns) = self.shared.parser.lock().unwrap().screen().size();
        let mut parser = Parser::new(rows, columns, 0);
        let output = self.shared.output.lock().unwrap();
        let output = String::from_utf8_lossy(&output);
        let frames = output.split_inclusive(FRAME_END).filter(|it| it.ends_with(FRAME_END));
        let replay = |frame: &str| {
            parser.process(frame.as_bytes());
            parser.screen().contents()
        };
        frames.map(replay).collect()
    }

    /// Waits until the program has set the clipboard with OSC 52, and returns its latest text.
    pub(crate) fn copied(&self) -> String {
        let clipboard = || {
            let output = self.shared.output.lock().unwrap();
            let output = String::from_utf8_lossy(&output);
            let (encoded, _) = output.rsplit_once("\x1b]52;c;")?.1.split_once('\x07')?;
            String::from_utf8(STANDARD.decode(encoded).ok()?).ok()
        };
        self.first_frame("a copy", |_| clipboard().is_some());
        clipboard().expect("a copy")
    }

    /// The column and row at which `text` starts, 1-based as in mouse reports.
    pub(crate) fn position(&self, text: &str) -> (usize, usize) {
        let screen = self.wait_for(text);
        let found = screen.lines().enumerate().find_map(|(row, line)| {
            let before = line.split_once(text)?.0;
            Some((before.chars().count() + 1, row + 1))
        });
        found.expect("on one line")
    }

    /// Clicks the left mouse button at a position.
    pub(crate) fn click(&mut self, (column, row): (usize, usize)) {
        self.send(&format!("\x1b[<0;{column};{row}M\x1b[<0;{column};{row}m"));
    }

    /// Changes a byte of `samples/topics.pcap`. Only a message that has been loaded can be edited.
    pub(crate) fn edit_third_request(&mut self) {
        for title in ["request: MetadataRequest", "request: ApiVersionsRequest"] {
            self.send("j");
            self.wait_for(title);
        }
        self.send("\t\tc7f");
        self.wait_for("6e 00 7f");
    }

    /// The process id of the program.
    pub(crate) fn pid(&self) -> u32 {
        self.child.process_id().expect("a process")
    }

    /// Waits for the program to exit, asserts that it restored the terminal, and returns its
    /// status.
    pub(crate) fn end(mut self) -> ExitStatus {
        let end = Instant::now() + TIMEOUT;
        let status = loop {
            if let Some(status) = self.child.try_wait().expect("a status") {
                break status;
            }
            if Instant::now() > end {
                self.child.kill().expect("the program can be killed");
                panic!("timed out waiting for the program to exit");
            }
            thread::sleep(Duration::from_millis(5));
        };
        self.wait("the terminal to be restored", is_restored);
        status
    }
}

fn is_restored(screen: &Screen) -> bool {
    !screen.alternate_screen()
        && !screen.hide_cursor()
        && !screen.bracketed_paste()
        && screen.mouse_protocol_mode() == MouseProtocolMode::None
}
