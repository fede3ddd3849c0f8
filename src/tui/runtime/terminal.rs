//! Takes over the terminal, and restores it on exit, suspension and panic.

use std::{
    io::{self, Stdout, Write},
    panic, thread,
};

use ratatui::{
    Terminal,
    backend::CrosstermBackend,
    buffer::Buffer,
    crossterm::{
        cursor,
        event::{
            DisableBracketedPaste, DisableMouseCapture, EnableBracketedPaste, EnableMouseCapture,
        },
        execute,
        terminal::{EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode, enable_raw_mode},
    },
    layout::{Position, Rect, Size},
};

use super::input::Input;
use crate::platform::{self, signals};
use crate::tui::export::osc52::{self, Multiplexer};

/// Holds the terminal in raw mode on the alternate screen, and restores it when dropped.
pub(super) struct TerminalGuard {
    pub(super) terminal: Terminal<CrosstermBackend<Stdout>>,
    pub(super) input: Input,
}

impl TerminalGuard {
    pub(super) fn take() -> io::Result<TerminalGuard> {
        let hook = panic::take_hook();
        let screen = thread::current().id();
        panic::set_hook(Box::new(move |info| {
            // A panic on another thread is reported inside the TUI, which keeps running.
            if thread::current().id() == screen {
                restore();
                hook(info);
            }
        }));
        let taken = enter().and_then(|()| Terminal::new(CrosstermBackend::new(io::stdout())));
        match taken {
            Ok(terminal) => Ok(TerminalGuard { terminal, input: Input::default() }),
            Err(error) => {
                restore();
                Err(error)
            }
        }
    }

    /// Shows what `draw` puts into an empty buffer.
    pub(super) fn draw(&mut self, draw: impl FnOnce(&mut Buffer)) -> io::Result<()> {
        #[cfg(windows)]
        if !platform::enable_escape_sequences() {
            let mut buffer = Buffer::empty(self.terminal.size()?.into());
            draw(&mut buffer);
            return platform::legacy_console::paint(&buffer);
        }
        self.terminal.draw(|frame| draw(frame.buffer_mut())).map(drop)
    }

    /// Puts `text` on the terminal's clipboard.
    pub(super) fn copy(&mut self, text: &str) -> io::Result<()> {
        let mut out = io::stdout();
        out.write_all(osc52::sequence(text, Multiplexer::detect()).as_bytes())?;
        out.flush()
    }

    /// Restores the terminal and suspends the process until the shell resumes it.
    pub(super) fn suspend(&mut self) -> io::Result<()> {
        restore();
        signals::suspend()?;
        enter()
    }

    /// Clears the screen to force a full redraw. Avoids querying the terminal, which may not reply.
    pub(super) fn reset(&mut self, size: Size) -> io::Result<()> {
        if !platform::enable_escape_sequences() {
            return Ok(());
        }
        self.terminal.resize(Rect::from((Position::ORIGIN, size)))
    }
}

/// Enables raw mode, the alternate screen, mouse capture and bracketed paste.
fn enter() -> io::Result<()> {
    enable_raw_mode()?;
    #[cfg(windows)]
    if !platform::enable_escape_sequences() {
        return platform::legacy_console::enter();
    }
    execute!(io::stdout(), EnterAlternateScreen, EnableMouseCapture, EnableBracketedPaste)
}

impl Drop for TerminalGuard {
    fn drop(&mut self) {
        restore();
    }
}

pub(super) fn restore() {
    let _ = leave();
    let _ = disable_raw_mode();
}

fn leave() -> io::Result<()> {
    #[cfg(windows)]
    if !platform::enable_escape_sequences() {
        return platform::legacy_console::leave();
    }
    execute!(
        io::stdout(),
        DisableBracketedPaste,
        DisableMouseCapture,
        LeaveAlternateScreen,
        cursor::Show
    )
}
