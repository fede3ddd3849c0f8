//! Colour themes. Without colour, bold and reverse video still show everything essential.

use ratatui::style::{Color, Modifier, Style};

use super::{
    colour::{Rgb, TerminalColours, darker, lighter, mix},
    suggest::unknown_name,
};
use crate::protocol::event::{Section, Severity};
use crate::protocol::schema::ApiFamily;

/// The percentages of a region's colour in the backgrounds of two neighbouring fields.
const TINTS: (u16, u16) = (15, 30);

/// A colour theme.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// Light colours from the 256-colour palette, for a dark background.
    Dark,
    /// Dark colours from the 256-colour palette, for a light background.
    Light,
    /// The 16 ANSI colours, so that the terminal's own scheme applies, but not its dark blue.
    Sixteen,
    /// No colour, as with `NO_COLOR`.
    #[default]
    Plain,
}

impl Theme {
    /// All themes, in the order that `next-theme` cycles through them.
    pub(super) const ALL: [Theme; 4] = [Theme::Dark, Theme::Light, Theme::Sixteen, Theme::Plain];

    /// The name used in `config.toml` and by `:theme`.
    pub(super) fn name(self) -> &'static str {
        match self {
            Theme::Dark => "dark",
            Theme::Light => "light",
            Theme::Sixteen => "16",
            Theme::Plain => "none",
        }
    }

    pub(super) fn parse(name: &str) -> Result<Theme, String> {
        let found = Theme::ALL.into_iter().find(|theme| theme.name() == name);
        found.ok_or_else(|| unknown_name("theme", name, Theme::ALL.into_iter().map(Theme::name)))
    }

    /// The next theme, wrapping around.
    pub(super) fn next(self) -> Theme {
        let rest = Theme::ALL.into_iter().skip_while(|&theme| theme != self);
        rest.skip(1).chain(Theme::ALL).next().unwrap_or(self)
    }

    pub(super) fn section(self, section: Section) -> Style {
        // Each shade has enough contrast on its theme's background; a test checks this.
        let (dark, light, sixteen) = match section {
            Section::Frame => (246, 242, Color::DarkGray),
            Section::Header => (75, 25, Color::LightBlue),
            Section::Request => (114, 28, Color::Green),
            Section::Response => (80, 30, Color::Cyan),
            Section::RecordBatch => (221, 94, Color::Yellow),
            Section::Record => (176, 90, Color::Magenta),
            Section::TaggedFields => (147, 61, Color::LightMagenta),
        };
        let style = self.colour(dark, light, sixteen);
        match (self, section) {
            // Many schemes barely tell its colour from that of a record.
            (Theme::Sixteen, Section::TaggedFields) => style.add_modifier(Modifier::ITALIC),
            _ => style,
        }
    }

    /// The bytes of a section in the grid. Without colour, bold is for errors, dim for doubts and an
    /// underline for every other field, so only italics can set a section apart from its neighbours.
    pub(super) fn region(self, section: Section) -> Style {
        match (self, section) {
            (Theme::Plain, Section::Header | Section::RecordBatch | Section::TaggedFields) => {
                Style::new().add_modifier(Modifier::ITALIC)
            }
            _ => self.section(section),
        }
    }

    /// Maps an ANSI colour to this theme's shade of it.
    pub(super) fn ansi(self, colour: Color) -> Style {
        match colour {
            Color::Red => self.error().remove_modifier(Modifier::BOLD),
            Color::Green => self.section(Section::Request),
            Color::Yellow => self.section(Section::RecordBatch),
            Color::Blue => self.section(Section::Header),
            Color::Magenta => self.section(Section::Record),
            Color::Cyan => self.section(Section::Response),
            _ => Style::new(),
        }
    }

    /// Bookmarks and search results.
    pub(super) fn mark(self) -> Style {
        self.ansi(Color::Yellow).add_modifier(Modifier::BOLD | Modifier::UNDERLINED)
    }

    /// A list row that contains a search match.
    pub(super) fn matching_row(self) -> Style {
        let bold = Style::new().add_modifier(Modifier::BOLD);
        match self {
            Theme::Dark => Style::new().bg(Color::Indexed(58)),
            Theme::Light => Style::new().bg(Color::Indexed(229)),
            Theme::Sixteen => bold.fg(Color::LightYellow),
            Theme::Plain => bold,
        }
    }

    /// Secondary text: types, offsets and descriptions.
    pub(super) fn dim(self) -> Style {
        self.colour(246, 242, Color::DarkGray)
    }

    /// Fields and bytes that may not be what the sender meant.
    pub(super) fn unreliable(self) -> Style {
        match self {
            Theme::Plain => Style::new().add_modifier(Modifier::DIM),
            _ => self.dim().add_modifier(Modifier::ITALIC),
        }
    }

    /// What a person has written on some bytes.
    pub(super) fn comment(self) -> Style {
        self.colour(218, 125, Color::LightGreen).add_modifier(Modifier::ITALIC)
    }

    /// Separators and scrollbar tracks.
    pub(super) fn faint(self) -> Style {
        self.colour(239, 250, Color::DarkGray)
    }

    /// Something suspicious that is not an error.
    pub(super) fn warning(self) -> Style {
        self.colour(220, 130, Color::Yellow).add_modifier(Modifier::BOLD)
    }

    /// Feedback and progress.
    pub(super) fn notice(self) -> Style {
        self.ansi(Color::Cyan).add_modifier(Modifier::BOLD)
    }

    /// A problem or finding of this severity.
    pub(super) fn severity(self, severity: Severity) -> Style {
        match severity {
            Severity::Error => self.error(),
            Severity::Warning => self.warning(),
            _ => self.notice(),
        }
    }

    /// Errors. Nothing else is red.
    pub(super) fn error(self) -> Style {
        self.colour(203, 160, Color::Red).add_modifier(Modifier::BOLD)
    }

    /// The name of an API. Red and yellow are reserved for trouble.
    pub(super) fn family(self, family: ApiFamily) -> Style {
        match family {
            ApiFamily::Write => self.section(Section::Request),
            ApiFamily::Read => self.section(Section::Response),
            ApiFamily::Group => self.section(Section::Record),
            ApiFamily::Transaction => self.section(Section::TaggedFields),
            ApiFamily::Routine => self.dim(),
            ApiFamily::Administration => Style::new(),
        }
    }

    /// The colour of the selection, of the focused pane's title, and of bars.
    pub(super) fn accent(self) -> Style {
        self.colour(110, 25, Color::LightBlue)
    }

    /// The text of a pane's title.
    pub(super) fn title(self, focused: bool) -> Style {
        if focused { self.accent().add_modifier(Modifier::BOLD) } else { self.dim() }
    }

    /// The line that a pane's title interrupts.
    pub(super) fn rule(self, focused: bool) -> Style {
        if focused { self.accent() } else { self.faint() }
    }

    /// The background of a scrollbar whose content scrolls.
    pub(super) fn track(self) -> Option<Color> {
        self.colour(236, 253, Color::Reset).fg
    }

    /// The selected row of the focused pane. It replaces every other style of the cells that it is
    /// applied to.
    pub(super) fn selection(self) -> Style {
        Style::reset().patch(self.colour(110, 25, Color::Reset)).add_modifier(Modifier::REVERSED)
    }

    /// A cell of the selected row of another pane, whose text has the colour `text`.
    pub(super) fn muted_selection(self, text: Color, terminal: TerminalColours) -> Style {
        let style = Style::reset().add_modifier(Modifier::BOLD);
        let Some(Color::Indexed(accent)) = self.accent().fg else {
            return style.add_modifier(Modifier::UNDERLINED);
        };
        let background = match self.ground(terminal) {
            Some(ground) => Some(mix(accent, 22, ground)),
            None => self.colour(237, 253, Color::Reset).fg,
        };
        let fg = if self.dim().fg == Some(text) { Color::Reset } else { text };
        Style { bg: background, ..self.legible(style.fg(fg)) }
    }

    /// The tab that is on the screen.
    pub(super) fn current_tab(self) -> Style {
        self.selection().add_modifier(Modifier::BOLD)
    }

    /// The name of a key in a hint.
    pub(super) fn key(self) -> Style {
        self.colour(75, 25, Color::Cyan).add_modifier(Modifier::BOLD)
    }

    fn colour(self, dark: u8, light: u8, sixteen: Color) -> Style {
        match self {
            Theme::Dark => Style::new().fg(Color::Indexed(dark)),
            Theme::Light => Style::new().fg(Color::Indexed(light)),
            Theme::Sixteen => Style::new().fg(sixteen),
            Theme::Plain => Style::new(),
        }
    }
}

// The bytes of the grid.
impl Theme {
    /// A byte with the colour `text`. Every other field is `odd`, and has the stronger tint. Without
    /// tints, it has a grey stripe or an underline.
    pub(super) fn field(self, text: Style, is_odd: bool, terminal: TerminalColours) -> Style {
        if let (Some(Color::Indexed(index)), Some(ground)) = (text.fg, self.ground(terminal)) {
            let percent = if is_odd { TINTS.1 } else { TINTS.0 };
            // A fault keeps its full colour, and so needs the darker background.
            if self.is_trouble(text) {
                return text.bg(mix(index, TINTS.0, ground));
            }
            return self.legible(text).bg(mix(index, percent, ground));
        }
        if !is_odd {
            return text;
        }
        match self {
            Theme::Dark => self.legible(text).bg(Color::Indexed(237)),
            Theme::Light => self.legible(text).bg(Color::Indexed(254)),
            Theme::Sixteen | Theme::Plain => text.add_modifier(Modifier::UNDERLINED),
        }
    }

    /// A selected byte, which otherwise has the style `own`. The fields of a selection alternate
    /// between the accent and a second shade.
    pub(super) fn selected_byte(self, own: Style, is_second_shade: bool) -> Style {
        let style = match self {
            Theme::Sixteen | Theme::Plain => return own.add_modifier(Modifier::REVERSED),
            Theme::Dark | Theme::Light => self.selection().add_modifier(Modifier::BOLD),
        };
        if is_second_shade { style.patch(self.colour(67, 31, Color::Reset)) } else { style }
    }

    /// A byte with a comment, which otherwise has the style `own`. With few colours, every other field
    /// is underlined too, so its colour or weight must tell.
    pub(super) fn commented_byte(self, own: Style) -> Style {
        let style = match self {
            Theme::Dark | Theme::Light => own,
            Theme::Sixteen | Theme::Plain => own.patch(self.comment()).add_modifier(Modifier::BOLD),
        };
        style.add_modifier(Modifier::UNDERLINED)
    }

    /// A selected byte with a fault, which has the colour `text`.
    pub(super) fn selected_fault(self, text: Style) -> Style {
        Style::reset().patch(text).add_modifier(Modifier::REVERSED)
    }

    /// A byte of a TCP segment, or one that differs from another message.
    pub(super) fn highlighted_byte(self, text: Style) -> Style {
        // The colour of a fault is the weakest, and takes two steps.
        let text = if self.is_trouble(text) { self.legible(text) } else { text };
        self.legible(text).patch(self.matching_row())
    }

    /// The colour that tints are mixed into; `None` if the theme or the terminal has no tints.
    fn ground(self, terminal: TerminalColours) -> Option<Rgb> {
        let usual = match self {
            Theme::Dark => [22; 3],
            Theme::Light => [255; 3],
            Theme::Sixteen | Theme::Plain => return None,
        };
        terminal.has_24_bits.then(|| terminal.background.unwrap_or(usual))
    }

    fn is_trouble(self, text: Style) -> bool {
        [self.error().fg, self.warning().fg].contains(&text.fg)
    }

    /// The colour of `text` for a shaded background.
    fn legible(self, text: Style) -> Style {
        match (self, text.fg) {
            (Theme::Dark, Some(Color::Indexed(index))) => text.fg(Color::Indexed(lighter(index))),
            (Theme::Light, Some(Color::Indexed(index))) => text.fg(Color::Indexed(darker(index))),
            _ => text,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::colour::rgb;

    #[test]
    fn next_cycles_through_all_themes() {
        let mut theme = Theme::Dark;
        let mut seen = Vec::new();
        for _ in Theme::ALL {
            seen.push(theme);
            theme = theme.next();
        }
        assert_eq!(seen, Theme::ALL);
        assert_eq!(theme, Theme::Dark);
    }

    #[test]
    fn text_contrasts_with_the_background() {
        for (theme, background) in [(Theme::Dark, [0; 3]), (Theme::Light, [255; 3])] {
            let selected = [false, true].map(|shade| theme.selected_byte(Style::new(), shade));
            let others = [theme.accent(), theme.selection(), theme.selected_fault(theme.error())];
            for style in [&text_styles(theme)[..], &selected, &others].concat() {
                let contrast = contrast(style, background);
                assert!(contrast >= 4.0, "{theme:?} {style:?}: {contrast}");
            }
        }
    }

    #[test]
    fn text_contrasts_with_every_shade_behind_it() {
        let grounds = [
            (Theme::Dark, [[0; 3], [22; 3], [40, 42, 54]]),
            (Theme::Light, [[255; 3], [250; 3], [253, 246, 227]]),
        ];
        for (theme, ground) in grounds.into_iter().flat_map(|(it, all)| all.map(|one| (it, one))) {
            for (text, has_24_bits) in
                text_styles(theme).into_iter().flat_map(|it| [(it, false), (it, true)])
            {
                let terminal = TerminalColours { has_24_bits, background: Some(ground) };
                let mut styles =
                    vec![theme.field(text, true, terminal), theme.highlighted_byte(text)];
                styles.extend(has_24_bits.then(|| theme.field(text, false, terminal)));
                styles.push(theme.muted_selection(text.fg.unwrap(), terminal));
                for style in styles.into_iter().filter(|style| style.fg != Some(Color::Reset)) {
                    let contrast = contrast(style, ground);
                    assert!(contrast >= 3.0, "{theme:?} {ground:?} {style:?}: {contrast}");
                }
            }
        }
    }

    #[test]
    fn the_selection_is_stronger_than_any_shade() {
        for (theme, ground) in [(Theme::Dark, [22; 3]), (Theme::Light, [255; 3])] {
            let strength = |colour| contrast(Style { fg: colour, ..Style::new() }, ground);
            let weakest = strength(theme.selected_byte(Style::new(), true).fg);
            for (text, has_24_bits) in
                text_styles(theme).into_iter().flat_map(|it| [(it, false), (it, true)])
            {
                let terminal = TerminalColours { has_24_bits, background: None };
                assert!(weakest > 1.5 * strength(theme.field(text, true, terminal).bg), "{text:?}");
            }
        }
    }

    fn text_styles(theme: Theme) -> Vec<Style> {
        let sections = crate::output::render::LEGEND.map(|section| theme.section(section));
        [&sections[..], &[theme.dim(), theme.error(), theme.warning(), theme.comment()]].concat()
    }

    /// The contrast ratio of WCAG 2, in a terminal with the background `ground`.
    fn contrast(style: Style, ground: Rgb) -> f64 {
        let [text, ground] = [style.fg, style.bg].map(|colour| match colour {
            Some(Color::Indexed(index)) => luminance(rgb(index)),
            Some(Color::Rgb(red, green, blue)) => luminance([red, green, blue]),
            _ => luminance(ground),
        });
        (text.max(ground) + 0.05) / (text.min(ground) + 0.05)
    }

    fn luminance(parts: Rgb) -> f64 {
        let [red, green, blue] = parts.map(|level| {
            let part = f64::from(level) / 255.0;
            if part <= 0.04045 { part / 12.92 } else { ((part + 0.055) / 1.055).powf(2.4) }
        });
        0.2126 * red + 0.7152 * green + 0.0722 * blue
    }
}
