//! Asks the terminal for its background colour, which decides the theme and is mixed into tints.
//!
//! The colour query (OSC 11) is followed by a device attributes query (DA1), which every terminal
//! answers, so one that ignores the first causes no delay. The replies are read byte by byte, so
//! that keys typed after them reach the event loop. This is why terminal-colorsaurus is not used:
//! it reads the reply itself, and can swallow keys typed at start-up.

use std::{
    env,
    io::{self, Read, Write},
    thread,
    time::{Duration, Instant},
};

use crate::platform;
use crate::tui::{
    TerminalColours, Theme,
    colour::{Rgb, is_light},
};

/// OSC 11 (background colour), then DA1 (device attributes).
const QUERY: &[u8] = b"\x1b]11;?\x07\x1b[c";

/// How long to wait for the replies; enough for an intercontinental connection.
const TIMEOUT: Duration = Duration::from_millis(500);

/// Time between two reads while waiting.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Maximum total length of the replies.
const MAX_REPLY_LEN: usize = 256;

/// Parts of `TERM` that show a terminal to have at least 256 colours.
const CAPABLE_TERMS: [&str; 7] =
    ["256color", "direct", "ghostty", "kitty", "alacritty", "foot", "wezterm"];

/// The `chosen` theme, or else the one that suits the terminal, which must already be in raw mode.
pub(super) fn detect(chosen: Option<Theme>) -> (Theme, TerminalColours) {
    let term = env::var("TERM").unwrap_or_default();
    let is_set = |name| env::var_os(name).is_some_and(|value| !value.is_empty());
    // SSH passes on only TERM, and Windows Terminal sets neither that nor COLORTERM.
    let has_256_colours = is_set("COLORTERM")
        || is_set("WT_SESSION")
        || CAPABLE_TERMS.iter().any(|part| term.contains(part));
    if !has_256_colours {
        return (chosen.unwrap_or(Theme::Sixteen), TerminalColours::default());
    }
    // GNU screen passes COLORTERM on, but reads the parts of a 24-bit colour as attributes.
    let has_24_bits = anstyle_query::truecolor() && !is_set("STY");
    let reply = if has_24_bits || chosen.is_none() { query_terminal().ok() } else { None };
    let background = reply.and_then(|reply| reported_background(&reply));
    // COLORFGBG is set once, and so outlives a change of the terminal's colours.
    let stated = || is_light_colorfgbg(&env::var("COLORFGBG").ok()?);
    let theme = chosen.unwrap_or_else(|| theme_for(background.map(is_light).or_else(stated)));
    (theme, TerminalColours { has_24_bits, background })
}

fn theme_for(is_light: Option<bool>) -> Theme {
    match is_light {
        Some(true) => Theme::Light,
        Some(false) => Theme::Dark,
        // The terminal's own palette is readable on any background.
        None => Theme::Sixteen,
    }
}

/// Sends the queries and returns the bytes received before the timeout.
fn query_terminal() -> io::Result<Vec<u8>> {
    // Keys that were typed ahead move to the event queue, so that they are not read as a reply.
    crossterm::event::poll(POLL_INTERVAL)?;
    let mut terminal = platform::open_terminal()?;
    terminal.write_all(QUERY)?;
    let mut deadline = Instant::now() + TIMEOUT;
    let mut reply = Vec::new();
    let mut byte = [0];
    while Instant::now() < deadline && reply.len() < MAX_REPLY_LEN && !is_complete(&reply) {
        match terminal.read(&mut byte) {
            Ok(1) => {
                reply.extend(byte);
                // The rest of a reply that has begun would be read as keys.
                deadline = deadline.max(Instant::now() + TIMEOUT / 5);
            }
            Ok(_) => break,
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => thread::sleep(POLL_INTERVAL),
            Err(error) => return Err(error),
        }
    }
    Ok(reply)
}

/// Whether the DA1 reply, `ESC [ ? ... c`, has arrived.
fn is_complete(reply: &[u8]) -> bool {
    let start = reply.windows(3).position(|three| three == b"\x1b[?");
    start.and_then(|start| reply.get(start..)).is_some_and(|rest| rest.contains(&b'c'))
}

/// The colour in a reply such as `ESC ] 11 ; rgb:ffff/ffff/ffff`.
fn reported_background(reply: &[u8]) -> Option<Rgb> {
    let text = String::from_utf8_lossy(reply);
    let (_, colour) = text.split_once("]11;rgb:")?;
    let end = colour.find(['\x07', '\x1b']).unwrap_or(colour.len());
    let mut parts = colour.get(..end)?.split('/').map(|digits| {
        let max = 16_u32.checked_pow(u32::try_from(digits.len()).ok()?)?.checked_sub(1)?;
        let value = u32::from_str_radix(digits, 16).ok()?;
        u8::try_from((u64::from(value) * 255).checked_div(max.into())?).ok()
    });
    Some([parts.next()??, parts.next()??, parts.next()??])
}

/// Whether `COLORFGBG`, such as `15;0`, names a light background among the 16 ANSI colours.
fn is_light_colorfgbg(value: &str) -> Option<bool> {
    let background: u8 = value.rsplit(';').next()?.parse().ok()?;
    Some(matches!(background, 7 | 9..=15))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_the_background_colour_reply() {
        let white = b"\x1b]11;rgb:ffff/ffff/ffff\x07\x1b[?62;c";
        assert!(is_complete(white));
        assert_eq!(reported_background(white), Some([255; 3]));
        let dark = b"\x1b]11;rgb:1e/1e/2e\x1b\\\x1b[?1;2c";
        assert_eq!(reported_background(dark), Some([0x1e, 0x1e, 0x2e]));
        assert_eq!(reported_background(b"\x1b[?1;2c"), None);
        assert_eq!(reported_background(b"\x1b]11;rgb://\x07"), None);
        assert!(!is_complete(b"\x1b]11;rgb:cccc/cccc/cccc\x07"));
        assert!(!is_complete(b"\x1b[?1;2"));
    }

    #[test]
    fn colorfgbg_has_the_background_last() {
        assert_eq!(is_light_colorfgbg("15;0"), Some(false));
        assert_eq!(is_light_colorfgbg("0;default;15"), Some(true));
        assert_eq!(is_light_colorfgbg("default"), None);
    }
}
