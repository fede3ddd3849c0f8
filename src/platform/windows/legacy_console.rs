//! Draws in 16 colours on a console that does not interpret escape sequences, such as the legacy
//! console and Wine's.

use std::{
    fs::File,
    io::{self, Write},
    os::windows::io::AsRawHandle,
    sync::OnceLock,
};

use crossterm::{Command, cursor, event, terminal};
use ratatui::{
    buffer::{Buffer, Cell},
    style::{Color, Modifier},
};
use windows_sys::Win32::System::Console::{
    CHAR_INFO, CHAR_INFO_0, COORD, SMALL_RECT, SetConsoleActiveScreenBuffer, WriteConsoleOutputW,
};

/// In the order of the console's character attributes.
#[rustfmt::skip]
const COLOURS: [Color; 16] = {
    use Color::*;
    [Black, Blue, Green, Cyan, Red, Magenta, Yellow, Gray,
     DarkGray, LightBlue, LightGreen, LightCyan, LightRed, LightMagenta, LightYellow, White]
};

pub(crate) fn enable_escape_sequences() -> bool {
    static ARE_INTERPRETED: OnceLock<bool> = OnceLock::new();
    *ARE_INTERPRETED.get_or_init(|| {
        crossterm::ansi_support::supports_ansi() && !prints_escape_sequences().unwrap_or(false)
    })
}

/// A console may accept the mode for escape sequences and still print them.
fn prints_escape_sequences() -> io::Result<bool> {
    const RESET: &[u8; 3] = b"\x1b[m";
    let (column, row) = cursor::position()?;
    io::stdout().write_all(RESET)?;
    io::stdout().flush()?;
    let is_printed = cursor::position()? == (column + RESET.len() as u16, row);
    if is_printed {
        cursor::MoveTo(column, row).execute_winapi()?;
        terminal::Clear(terminal::ClearType::UntilNewLine).execute_winapi()?;
    }
    Ok(is_printed)
}

/// Switches to a screen buffer of its own.
pub(crate) fn enter() -> io::Result<()> {
    terminal::EnterAlternateScreen.execute_winapi()?;
    event::EnableMouseCapture.execute_winapi()?;
    cursor::Hide.execute_winapi()
}

pub(crate) fn leave() -> io::Result<()> {
    // Wine does not redraw the previous buffer.
    terminal::Clear(terminal::ClearType::All).execute_winapi()?;
    // crossterm's `LeaveAlternateScreen` selects the buffer that is already active.
    // SAFETY: the handle of standard output stays open.
    #[allow(unsafe_code)]
    let _ = unsafe { SetConsoleActiveScreenBuffer(io::stdout().as_raw_handle()) };
    event::DisableMouseCapture.execute_winapi()?;
    cursor::Show.execute_winapi()
}

/// Replaces the content of the active screen buffer.
pub(crate) fn paint(buffer: &Buffer) -> io::Result<()> {
    let screen = File::options().read(true).write(true).open("CONOUT$")?;
    let cells = Vec::from_iter(buffer.content.iter().map(character_info));
    let size = COORD {
        X: i16::try_from(buffer.area.width).map_err(io::Error::other)?,
        Y: i16::try_from(buffer.area.height).map_err(io::Error::other)?,
    };
    let mut region = SMALL_RECT { Right: size.X - 1, Bottom: size.Y - 1, ..SMALL_RECT::default() };
    let (screen, origin) = (screen.as_raw_handle(), COORD::default());
    // SAFETY: the handle is open, and a buffer has a cell for each position of its area.
    #[allow(unsafe_code)]
    match unsafe { WriteConsoleOutputW(screen, cells.as_ptr(), size, origin, &mut region) } {
        0 => Err(io::Error::last_os_error()),
        _ => Ok(()),
    }
}

fn character_info(cell: &Cell) -> CHAR_INFO {
    let attribute = |colour| COLOURS.iter().position(|&it| it == colour);
    let (text, background) = (attribute(cell.fg).unwrap_or(7), attribute(cell.bg).unwrap_or(0));
    let attributes = if cell.modifier.contains(Modifier::REVERSED) {
        text << 4 | background
    } else {
        background << 4 | text
    };
    let character = cell.symbol().chars().next().unwrap_or(' ');
    CHAR_INFO {
        Char: CHAR_INFO_0 { UnicodeChar: u16::try_from(character).unwrap_or(0xfffd) },
        Attributes: attributes as u16,
    }
}
