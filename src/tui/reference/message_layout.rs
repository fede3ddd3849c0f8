//! One version of a request or response in the reference.

use super::LayoutPage;
use crate::output::render::{
    Palette, WireBoxes, framed_tree, layout_tree, notations, schema_text, smallest_frame,
};
use crate::protocol::encode::example_frame;
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, request_header_version, response_header_version,
};
use crate::tui::{
    DecodedMessage, PageId, PageText, Side,
    message::OpenMessage,
    source::{content_links, reference_page},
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
                page.lines.splice(0..0, content_links(self.api, self.version));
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

    /// What the documented page opens with: the key, the flexible versions, the headers and the sizes.
    pub(super) fn facts(self) -> Option<[(&'static str, String); 4]> {
        let catalogue = Catalogue::current();
        let [request, response] = [Direction::Request, Direction::Response].map(|direction| {
            let definition = catalogue.api(self.api, direction)?;
            let frame = if self.is_example {
                example_frame(catalogue, catalogue.api_plan(self.api, direction, self.version)?)
            } else {
                smallest_frame(catalogue, self.api, direction, self.version)
            };
            Some((definition, frame?.len()))
        });
        let ((request, request_len), (response, response_len)) = request.zip(response)?;
        let request_header = request_header_version(request, self.version);
        let response_header = response_header_version(response, self.version);
        Some([
            ("key", self.api.0.to_string()),
            ("flexible", request.flexible.to_string()),
            ("headers", format!("req v{request_header}, resp v{response_header}")),
            ("sizes", format!("req {request_len} B, resp {response_len} B")),
        ])
    }

    pub(super) fn versions(self) -> Vec<i16> {
        let definition = Catalogue::current().api(self.api, self.direction());
        definition.map_or_default(|it| it.ever.iter().collect())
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
