//! The alternating styles that distinguish neighbouring fields in the hex grid.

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
    let style = field_style(theme, owner);
    match &message.blame {
        // The underline marks the fault in a terminal without colours.
        Some(blame) if blame.span.contains(message.buffer(), at) => {
            style.patch(theme.error()).add_modifier(Modifier::UNDERLINED)
        }
        _ if message.is_misread(owner.node) => style.patch(theme.unreliable()),
        _ if owner.is_error => style.patch(theme.error()),
        _ => style,
    }
}

/// The colour of a field's section. Every other field has a stronger shade on a band, or an
/// underline in a theme without shades.
fn field_style(theme: Theme, owner: ByteOwner) -> Style {
    let section = theme.section(owner.section);
    match theme {
        _ if owner.ordinal.is_multiple_of(2) => section,
        Theme::Dark => shaded(section, lighter).bg(Color::Indexed(237)),
        Theme::Light => shaded(section, darker).bg(Color::Indexed(254)),
        Theme::Sixteen | Theme::Plain => section.add_modifier(Modifier::UNDERLINED),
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
