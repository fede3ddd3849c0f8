//! The tab bar: each view with its key, abbreviated as far as the width requires.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use crate::tui::{
    keys::Action,
    tab::Tab,
    widgets::{DrawContext, text_at},
};

/// The order in which labels are abbreviated.
const ABBREVIATION_ORDER: [Tab; 6] = [
    Tab::Transactions,
    Tab::Connections,
    Tab::Reference,
    Tab::Exchanges,
    Tab::Records,
    Tab::Findings,
];

/// The state that the tab bar displays.
pub(crate) struct TabBar {
    pub current: Tab,
    /// The tabs that apply to the input.
    pub tabs: Vec<Tab>,
    /// Replaces the label of the first tab when it lists something other than exchanges.
    pub list_label: Option<&'static str>,
}

/// One tab as it is drawn: a space, the key, a space and the label.
struct Item {
    tab: Tab,
    key: String,
    label: &'static str,
}

impl Item {
    fn width(&self) -> u16 {
        let parts = [self.key.as_str(), self.label].into_iter();
        let widths = parts.filter(|it| !it.is_empty()).map(|it| it.width() + 1);
        u16::try_from(widths.sum::<usize>() + 1).unwrap_or(u16::MAX)
    }
}

impl TabBar {
    pub(crate) fn draw(&self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
        let mut x = 0_u16;
        for item in self.items(ui, area.width) {
            let (key, label) = if item.tab == self.current {
                (ui.theme.current_tab(), ui.theme.current_tab())
            } else {
                (ui.theme.key(), Style::new())
            };
            let mut end = text_at(buffer, area, x, 0, " ", label);
            for (text, style) in [(item.key.as_str(), key), (item.label, label)] {
                if !text.is_empty() {
                    end = text_at(buffer, area, end, 0, text, style);
                    end = text_at(buffer, area, end, 0, " ", label);
                }
            }
            x = x.saturating_add(item.width());
        }
    }

    /// The tab in column `x` of a bar that is `width` cells wide.
    pub(crate) fn tab_at(&self, ui: DrawContext<'_>, width: u16, x: u16) -> Option<Tab> {
        let mut end = 0_u16;
        let item = self.items(ui, width).into_iter().find(|item| {
            end = end.saturating_add(item.width());
            x < end
        });
        item.map(|item| item.tab)
    }

    /// The tabs, with labels abbreviated and then dropped from the right until they fit `width`.
    fn items(&self, ui: DrawContext<'_>, width: u16) -> Vec<Item> {
        let mut items = Vec::from_iter(self.tabs.iter().map(|&tab| Item {
            tab,
            key: ui.keymap.name_of(Action::Tab(tab)),
            label: self.own_label(tab).unwrap_or(tab.labels().0),
        }));
        let abbreviated = ABBREVIATION_ORDER
            .into_iter()
            .filter(|&tab| self.own_label(tab).is_none())
            .map(|tab| (tab, tab.labels().1));
        let others = Tab::ALL.into_iter().rev().filter(|&it| it != self.current);
        for (tab, label) in abbreviated.chain(others.map(|tab| (tab, ""))) {
            // The last tab can do without its trailing space.
            if items.iter().map(Item::width).sum::<u16>() <= width.saturating_add(1) {
                break;
            }
            if let Some(item) = items.iter_mut().find(|item| item.tab == tab) {
                item.label = label;
            }
        }
        items
    }

    fn own_label(&self, tab: Tab) -> Option<&'static str> {
        self.list_label.filter(|_| tab == Tab::Exchanges)
    }
}
