//! One version of a request or response in the reference.

use super::LayoutPage;
use crate::output::render::{Palette, WireBoxes, framed_tree, layout_tree, notations, schema_text};
use crate::protocol::encode::example_frame;
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::tui::{
    DecodedMessage, PageId, PageText, Side,
    message::OpenMessage,
    source::{record_link, reference_page},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct MessageLayout {
    pub api: ApiKey,
    pub version: i16,
    pub side: Side,
    /// Whether it is the plausible example, and not the smallest legal instance.
    pub is_example: bool,
}

impl MessageLayout {
    pub(crate) fn new(api: ApiKey, version: i16, side: Side) -> MessageLayout {
        MessageLayout { api, version, side, is_example: false }
    }

    /// The layout of the same API and direction as `message`, if the reference has one.
    pub(crate) fn of(message: &OpenMessage) -> Option<MessageLayout> {
        let decoded = message.decoded.as_ref()?;
        let side = match decoded.direction {
            Direction::Request => Side::Request,
            Direction::Response => Side::Response,
        };
        MessageLayout::new(decoded.api, decoded.version, side).at_version(decoded.version)
    }

    /// The same message at `version`, if that has ever existed.
    pub(crate) fn at_version(self, version: i16) -> Option<MessageLayout> {
        let exists = self.versions().contains(&version);
        exists.then_some(MessageLayout { version, ..self })
    }

    /// The changes in this version. For the first, they are those in the next.
    pub(crate) fn changes(self) -> Option<PageId> {
        let from = self.at_version(self.version - 1).unwrap_or(self);
        let to = from.at_version(from.version + 1)?;
        Some(PageId::Diff(self.api, from.version, to.version))
    }

    pub(crate) fn page_id(self) -> PageId {
        PageId::Layout(self.api, self.version)
    }

    pub(super) fn page(self, page: LayoutPage, boxes: WireBoxes, width: usize) -> PageText {
        let (catalogue, direction) = (Catalogue::current(), self.direction());
        let plan = catalogue.api_plan(self.api, direction, self.version);
        let mut text = String::new();
        let title = |name| format!("{} v{} {}: {name}", self.api, self.version, self.side.name());
        // Writing to a `String` cannot fail.
        match (page, plan) {
            (LayoutPage::About, _) | (_, None) => {
                reference_page(&self.page_id(), width).unwrap_or_default()
            }
            (LayoutPage::WireDiagram, _) => {
                let _ = boxes.message(&mut text, self.api, direction, self.version);
                let mut page = PageText::wrapped(title("wire diagram"), &text, width);
                page.lines.splice(0..0, record_link(self.api, self.version));
                page
            }
            (LayoutPage::Schema, Some(plan)) => {
                let _ = notations(&mut text, plan, Palette::Ansi);
                text.push('\n');
                text.push_str(&schema_text(catalogue, plan.name));
                PageText::plain(title("schema"), &text)
            }
        }
    }

    pub(super) fn versions(self) -> Vec<i16> {
        let definition = Catalogue::current().api(self.api, self.direction());
        definition.map_or_else(Vec::new, |it| it.ever.iter().collect())
    }

    fn direction(self) -> Direction {
        match self.side {
            Side::Request => Direction::Request,
            Side::Response => Direction::Response,
        }
    }

    pub(super) fn decode(self) -> Option<DecodedMessage> {
        let (catalogue, direction) = (Catalogue::current(), self.direction());
        let (tree, decoded) = if self.is_example {
            let plan = catalogue.api_plan(self.api, direction, self.version)?;
            let frame = example_frame(catalogue, plan)?;
            framed_tree(catalogue, self.api, direction, self.version, frame)
        } else {
            layout_tree(catalogue, self.api, direction, self.version)?
        };
        Some(DecodedMessage {
            tree,
            decoded: Some(decoded),
            origins: Vec::new(),
            files: Vec::new(),
            comments: Vec::new(),
        })
    }
}
