//! Decides what each byte of the hex grid is: part of a field, a fault, highlighted or selected.

use ratatui::style::{Modifier, Style};

use crate::protocol::wire::Span;
use crate::tui::message::open::{leaf_index::ByteOwner, open_message::OpenMessage};
use crate::tui::{Pane, Theme, widgets::DrawContext};

/// The styles of the bytes in a message's current buffer.
pub(super) struct Shades<'a> {
    ui: DrawContext<'a>,
    message: &'a OpenMessage,
    selected: Span,
    /// The ordinal of the first selected field, which has the accent colour.
    first_ordinal: usize,
    is_commented: Box<dyn Fn(usize) -> bool>,
}

impl<'a> Shades<'a> {
    pub(in crate::tui::message) fn new(
        mut ui: DrawContext<'a>,
        message: &'a OpenMessage,
    ) -> Shades<'a> {
        // The tint of a batch would pass for a highlight.
        ui.colours.has_24_bits &= !message.highlights.is_linked();
        let selected = selected_span(message, ui.focus).unwrap_or_default();
        let first = message.leaves.owners(&message.tree, selected.buffer, selected.at, 1);
        let first_ordinal = first.first().map_or(0, |owner| owner.ordinal);
        let is_commented = Box::new(message.tree.commented_bytes(message.buffer()));
        Shades { ui, message, selected, first_ordinal, is_commented }
    }

    /// The style of byte `at`.
    pub(in crate::tui::message) fn byte(&self, at: usize, owner: ByteOwner) -> Style {
        if self.ui.focus == Pane::Grid && at == self.message.byte {
            let cursor = Modifier::REVERSED | Modifier::UNDERLINED | Modifier::BOLD;
            return self.own(at, owner).add_modifier(cursor);
        }
        let style = self.marked(at, owner, self.is_selected(at));
        self.underlined(style, (self.is_commented)(at) && !self.is_faulty(at))
    }

    /// The style of the gap between byte `at` and the one to its left, whose owner is `previous`.
    pub(super) fn gap(&self, at: usize, owner: ByteOwner, previous: ByteOwner) -> Style {
        let Shades { ui, message, .. } = self;
        // The gap between two selected bytes is marked, so that the selection is one block.
        let is_joined = self.is_selected(at) && self.is_selected(at - 1);
        if previous == owner {
            let is_commented = (self.is_commented)(at) && (self.is_commented)(at - 1);
            self.underlined(self.marked(at, owner, is_joined), is_commented && !self.is_faulty(at))
        } else if is_joined {
            ui.theme.selected_byte(ui.theme.section(owner.section), self.has_second_shade(owner))
        } else if message.highlights.has_byte(message.buffer(), at) {
            ui.theme.matching_row()
        } else {
            Style::new()
        }
    }

    fn underlined(&self, style: Style, is_commented: bool) -> Style {
        if is_commented { self.ui.theme.commented_byte(style) } else { style }
    }

    fn is_selected(&self, at: usize) -> bool {
        self.selected.contains(self.message.buffer(), at)
    }

    fn has_second_shade(&self, owner: ByteOwner) -> bool {
        !owner.ordinal.abs_diff(self.first_ordinal).is_multiple_of(2)
    }

    fn marked(&self, at: usize, owner: ByteOwner, is_selected: bool) -> Style {
        let (Shades { ui, message, .. }, own) = (self, self.own(at, owner));
        if !is_selected {
            let is_highlighted = message.highlights.has_byte(message.buffer(), at);
            let highlighted = || ui.theme.highlighted_byte(self.text(at, owner));
            return if is_highlighted { highlighted() } else { own };
        }
        // A selected error code has the colour of its row, but one within a struct must stand out.
        let is_trouble = self.is_faulty(at) || owner.is_error && owner.node != message.selected();
        if is_trouble && matches!(ui.theme, Theme::Dark | Theme::Light) {
            ui.theme.selected_fault(self.text(at, owner))
        } else {
            ui.theme.selected_byte(own, self.has_second_shade(owner))
        }
    }

    fn is_faulty(&self, at: usize) -> bool {
        self.message.faults.has_byte(self.message.buffer(), at)
    }

    /// The style of a byte that is not marked.
    fn own(&self, at: usize, owner: ByteOwner) -> Style {
        if self.message.is_undecoded(owner.node) && !self.is_faulty(at) {
            // The terminal's own colours are legible in every theme, and belong to no section.
            return Style::new();
        }
        self.ui.theme.field(self.text(at, owner), !owner.ordinal.is_multiple_of(2), self.ui.colours)
    }

    /// The style of a byte's digits, without a background.
    fn text(&self, at: usize, owner: ByteOwner) -> Style {
        let (theme, message) = (self.ui.theme, self.message);
        let region = theme.region(owner.section);
        if self.is_faulty(at) {
            // Bold and underlined bytes stand out in a terminal without colours.
            region.patch(message.fault_style(theme)).add_modifier(Modifier::UNDERLINED)
        } else if message.is_undecoded(owner.node) {
            Style::new()
        } else if message.is_doubtful(owner.node) {
            theme.unreliable()
        } else if owner.is_error {
            region.patch(theme.error())
        } else {
            region
        }
    }
}

/// The bytes that look selected. While a list has the focus, the tree's selection yields to the
/// segment or difference that the list marks, and a struct that the user has not chosen is unmarked.
fn selected_span(message: &OpenMessage, focus: Pane) -> Option<Span> {
    let yields = message.is_at_opening_struct() || message.highlights.is_linked();
    if focus == Pane::Exchanges && yields { message.range() } else { message.marked_span() }
}
