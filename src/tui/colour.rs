//! Arithmetic on colours, and what the terminal says about its own.

use ratatui::style::Color;

/// The red, green and blue parts of a colour.
pub(super) type Rgb = [u8; 3];

/// What the terminal can show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TerminalColours {
    pub has_24_bits: bool,
    /// `None` if the terminal did not report it.
    pub background: Option<[u8; 3]>,
}

/// The parts of an entry of the 256-colour palette, other than the first 16.
pub(super) fn rgb(index: u8) -> Rgb {
    let Some(n) = cube_position(index) else {
        return [8 + 10 * index.saturating_sub(232); 3];
    };
    [n / 36, n / 6 % 6, n % 6].map(|level| if level == 0 { 0 } else { 55 + 40 * level })
}

/// Mixes `percent` of the palette entry `index` into `ground`.
pub(super) fn mix(index: u8, percent: u16, ground: Rgb) -> Color {
    let mut parts = ground;
    for (part, colour) in parts.iter_mut().zip(rgb(index)) {
        let sum = u16::from(colour) * percent + u16::from(*part) * (100 - percent);
        *part = u8::try_from(sum / 100).unwrap_or(u8::MAX);
    }
    let [red, green, blue] = parts;
    Color::Rgb(red, green, blue)
}

/// Whether dark text is easier to read on this background than light text.
pub(super) fn is_light([red, green, blue]: Rgb) -> bool {
    0.299 * f64::from(red) + 0.587 * f64::from(green) + 0.114 * f64::from(blue) > 127.5
}

/// The palette entry that is one step lighter.
pub(super) fn lighter(index: u8) -> u8 {
    in_cube(index, |level| (level + 1).min(5)).unwrap_or(index.saturating_add(5))
}

/// The palette entry that is one step darker.
pub(super) fn darker(index: u8) -> u8 {
    // No component falls to zero, which would change the hue.
    let level = |level: u8| if level > 1 { level - 1 } else { level };
    in_cube(index, level).unwrap_or(index.saturating_sub(5))
}

/// Changes each component of a colour in the palette's 6x6x6 cube; `None` for a grey.
fn in_cube(index: u8, change: fn(u8) -> u8) -> Option<u8> {
    let n = cube_position(index)?;
    Some(16 + 36 * change(n / 36) + 6 * change(n / 6 % 6) + change(n % 6))
}

fn cube_position(index: u8) -> Option<u8> {
    index.checked_sub(16).filter(|&n| n < 216)
}
