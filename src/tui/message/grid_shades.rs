//! The styles of the bytes in the hex grid: bands that distinguish neighbouring fields, and the marks
//! on top of them.

use ratatui::style::{Color, Modifier, Style};

use super::{leaf_index::ByteOwner, open_message::OpenMessage};
use crate::tui::Theme;

/// The style of byte `at` of the message's current buffer.
pub(super) fn byte_style(
    theme: Theme,
    message: &OpenMessage,
    at: usize,
    owner: ByteOwner,
) -> Style {
    let style = banded(theme, theme.region(owner.section), owner);
    if message.faults.has_byte(message.buffer(), at) {
        // Bold and underlined bytes stand out in a terminal without colours.
        style.patch(message.fault_style(theme)).add_modifier(Modifier::UNDERLINED)
    } else if message.is_undecoded(owner.node) {
        // The terminal's own colours are legible in every theme, and belong to no section.
        Style::new()
    } else if message.is_doubtful(owner.node) {
        banded(theme, theme.unreliable(), owner)
    } else if owner.is_error {
        style.patch(theme.error())
    } else {
        style
    }
}

/// A byte of the selection, at any length. It keeps its hue, in a shade that is legible there.
pub(super) fn selected(theme: Theme, style: Style) -> Style {
    match theme {
        Theme::Dark => legible(theme, style).bg(Color::Indexed(24)),
        Theme::Light => legible(theme, style).bg(Color::Indexed(117)),
        Theme::Sixteen | Theme::Plain => style.add_modifier(Modifier::REVERSED),
    }
}

/// A byte of a TCP segment, or one that differs from another message.
pub(super) fn highlighted(theme: Theme, style: Style) -> Style {
    legible(theme, style).patch(theme.matching_row())
}

/// The colour of `style` for a tinted background. That of a fault is the weakest, and takes two steps.
fn legible(theme: Theme, style: Style) -> Style {
    let shade = match theme {
        Theme::Dark => lighter,
        Theme::Light => darker,
        Theme::Sixteen | Theme::Plain => return style,
    };
    let is_fault = [theme.error().fg, theme.warning().fg].contains(&style.fg);
    let once = shaded(style, shade);
    if is_fault { shaded(once, shade) } else { once }
}

/// Gives every other field a stronger shade on a band, or an underline in a theme without shades.
fn banded(theme: Theme, colour: Style, owner: ByteOwner) -> Style {
    match theme {
        _ if owner.ordinal.is_multiple_of(2) => colour,
        Theme::Dark => shaded(colour, lighter).bg(Color::Indexed(237)),
        Theme::Light => shaded(colour, darker).bg(Color::Indexed(254)),
        Theme::Sixteen | Theme::Plain => colour.add_modifier(Modifier::UNDERLINED),
    }
}

fn shaded(style: Style, shade: fn(u8) -> u8) -> Style {
    match style.fg {
        Some(Color::Indexed(index)) => style.fg(Color::Indexed(shade(index))),
        _ => style,
    }
}

fn lighter(index: u8) -> u8 {
    in_cube(index, |level| (level + 1).min(5)).unwrap_or(index.saturating_add(5))
}

fn darker(index: u8) -> u8 {
    // No component falls to zero, which would change the hue.
    let level = |level: u8| if level > 1 { level - 1 } else { level };
    in_cube(index, level).unwrap_or(index.saturating_sub(5))
}

/// Changes each component of a colour in the palette's 6x6x6 cube; `None` for a grey.
fn in_cube(index: u8, change: fn(u8) -> u8) -> Option<u8> {
    let n = index.checked_sub(16).filter(|&n| n < 216)?;
    Some(16 + 36 * change(n / 36) + 6 * change(n / 6 % 6) + change(n % 6))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::theme::tests::{contrast, text_styles};

    #[test]
    fn the_selection_is_stronger_than_a_band_and_its_digits_are_legible() {
        let odd = ByteOwner { ordinal: 1, ..ByteOwner::default() };
        for (theme, ground) in [(Theme::Dark, 16), (Theme::Light, 231)] {
            let strength = |style: Style| contrast(style.fg(Color::Indexed(ground)));
            for plain in text_styles(theme) {
                let band = banded(theme, plain, odd);
                assert!(strength(selected(theme, band)) > 1.2 * strength(band));
                assert!(contrast(selected(theme, plain)) >= 3.7, "{theme:?} {plain:?}");
            }
        }
    }
}
