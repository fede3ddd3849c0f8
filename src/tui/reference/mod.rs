//! The documented layouts of the protocol reference, which open in the tree and the grid like any
//! other message, and the text pages that accompany them.

mod draw;
mod message_layout;

use std::collections::HashMap;

use super::{
    DecodedMessage, PageText, Side,
    message::{MessagePanes, OpenMessage},
    source::reference_page,
};
use crate::analysis::model::Wording;
use crate::output::render::{
    Glyphs, Palette, WireBoxes,
    encodings::{Encoding, batch_diagram, batch_tree},
};
use crate::tui::PageId;

pub(super) use draw::{draw_heading, version_at};
pub(super) use message_layout::MessageLayout;

/// Identifies the bytes of a layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum LayoutId {
    Message(MessageLayout),
    RecordBatch,
}

/// A text page about a layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LayoutPage {
    WireDiagram,
    Schema,
    /// Everything that `kafscope layout` prints: the purpose, errors and history, too.
    About,
}

/// The messages of the reference that have been edited and are not on the screen.
#[derive(Debug, Default)]
pub(super) struct EditedLayouts(HashMap<LayoutId, OpenMessage>);

impl LayoutId {
    /// The layout that `page` is about, if it is about one.
    pub(super) fn of_page(page: &PageId) -> Option<LayoutId> {
        match *page {
            PageId::Layout(api, version) => {
                Some(LayoutId::Message(MessageLayout::new(api, version, Side::Request)))
            }
            PageId::Encoding(Encoding::RecordBatch) => Some(LayoutId::RecordBatch),
            _ => None,
        }
    }

    pub(super) fn message(self) -> Option<MessageLayout> {
        match self {
            LayoutId::Message(message) => Some(message),
            LayoutId::RecordBatch => None,
        }
    }

    pub(super) fn side(self) -> Side {
        self.message().map_or(Side::Request, |it| it.side)
    }

    pub(super) fn on_side(self, side: Side) -> LayoutId {
        self.message().map_or(self, |it| LayoutId::Message(MessageLayout { side, ..it }))
    }

    /// The title, and for a message its facts.
    pub(super) fn heading_rows(self) -> u16 {
        1 + u16::from(self.message().is_some())
    }

    pub(super) fn kind(self) -> &'static str {
        if self.message().is_some_and(|it| it.is_example) { "example" } else { "layout" }
    }

    pub(super) fn page_id(self) -> PageId {
        self.message().map_or(PageId::Encoding(Encoding::RecordBatch), MessageLayout::page_id)
    }

    pub(super) fn page(self, page: LayoutPage, width: usize) -> PageText {
        let columns = PageText::line_width(width);
        let boxes = WireBoxes { columns, glyphs: Glyphs::Unicode, palette: Palette::Ansi };
        match (self, page) {
            (LayoutId::Message(message), _) => message.page(page, boxes, width),
            (LayoutId::RecordBatch, LayoutPage::WireDiagram) => {
                let mut text = String::new();
                // Writing to a `String` cannot fail.
                let _ = batch_diagram().write(&mut text, Some(boxes), Palette::Ansi);
                PageText::wrapped("RecordBatch: wire diagram", &text, width)
            }
            (LayoutId::RecordBatch, _) => {
                reference_page(&self.page_id(), width).unwrap_or_default()
            }
        }
    }

    fn decode(self) -> Option<DecodedMessage> {
        match self {
            LayoutId::Message(message) => message.decode(),
            LayoutId::RecordBatch => Some(DecodedMessage {
                tree: batch_tree(),
                decoded: None,
                origins: Vec::new(),
                files: Vec::new(),
                comments: Vec::new(),
            }),
        }
    }
}

impl EditedLayouts {
    /// Shows message `id` in `panes` with the other side of its API, both with any earlier edits.
    pub(super) fn open(&mut self, id: LayoutId, panes: &mut MessagePanes) {
        let first = self.take(id.on_side(Side::Request), panes);
        let second = id.message().and_then(|_| self.take(id.on_side(Side::Response), panes));
        match (first, second) {
            (Some(request), Some(response)) => {
                panes.open_pair(request, response);
                if id.side() == Side::Response {
                    panes.swap_pair();
                }
                panes.apply_pending_jump();
            }
            (only, _) => panes.open_pasted(only),
        }
    }

    fn take(&mut self, id: LayoutId, panes: &MessagePanes) -> Option<OpenMessage> {
        self.0.remove(&id).or_else(|| {
            let mut message = panes.prepare_unfolded(id.decode()?);
            message.label = Some(id.kind().to_owned());
            if id.message().is_some_and(|it| !it.is_example) {
                message.unedited_wording = Wording::Sample;
            }
            Some(message)
        })
    }

    /// Takes the messages of `id` out of `panes`, and keeps those that have been edited.
    pub(super) fn close(&mut self, id: LayoutId, panes: &mut MessagePanes) {
        for (side, message) in panes.take_pair() {
            let edited = message.filter(|it| !it.is_unmodified());
            self.0.extend(edited.map(|message| (id.on_side(side), message)));
        }
    }

    pub(super) fn has_edits(&self) -> bool {
        self.0.values().any(OpenMessage::is_edited)
    }
}
