//! A message of the reference in the tree and the grid, below the row of its versions.

use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    DONE, Frame, MouseInput, PaneContent, Response, View,
    hints::{self, CLOSE, COPY, EDIT, HELP, NEXT_PREVIOUS, SEARCH},
    loan::Loan,
    panes,
};
use crate::tui::{
    Pane, Step,
    comparison::Operand,
    keys::{Action, Hint},
    layout::ListShare,
    overlay::Help,
    reference::{LayoutId, LayoutPage, MessageLayout, draw_heading, version_at},
    shared::Shared,
    tab::Tab,
};

#[derive(Debug)]
pub(crate) struct LayoutView {
    id: LayoutId,
    loan: Loan,
}

impl LayoutView {
    pub(crate) fn open(id: LayoutId, shared: &mut Shared) -> LayoutView {
        let loan = Loan::take(shared, Pane::Tree);
        shared.edited_layouts.open(id, &mut shared.panes);
        LayoutView { id, loan }
    }

    /// The active message. A click or the key for the next pane can change its side.
    fn id(&self, shared: &Shared) -> LayoutId {
        self.id.on_side(shared.panes.active_side())
    }

    /// Shows another message, and keeps the focus and the zoom.
    pub(crate) fn show(&mut self, id: LayoutId, shared: &mut Shared) {
        if id == self.id.on_side(id.side()) {
            if id.side() != shared.panes.active_side() {
                shared.panes.swap_pair();
            }
            return;
        }
        shared.edited_layouts.close(self.id, &mut shared.panes);
        shared.edited_layouts.open(id, &mut shared.panes);
        self.id = id;
    }

    /// The message whose changes the key for comparisons shows, instead of marking it.
    fn compared_version(&self, shared: &Shared) -> Option<MessageLayout> {
        let is_unmodified = shared.panes.message().is_some_and(|it| it.is_unmodified());
        self.id.message().filter(|it| !it.is_example && is_unmodified && shared.marked.is_none())
    }
}

impl View for LayoutView {
    fn tab(&self) -> Option<Tab> {
        Some(Tab::Reference)
    }

    fn perform(&mut self, action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        if let Some(response) = change(self.id(shared), None, action, shared) {
            return Some(response);
        }
        match action {
            Action::Quit | Action::Earlier => return Some(Response::Close),
            Action::Compare => {
                let Some(id) = self.compared_version(shared) else {
                    return panes::perform(action, shared, frame);
                };
                match id.changes() {
                    Some(page) => return Some(Response::Page(page)),
                    None => shared.notify(format!("{} has only this version", id.api)),
                }
            }
            Action::BothSides => {
                shared.layout.side_by_side = frame.content.is_paired.then_some(false);
                if !frame.content.is_paired && self.panes(shared).is_some_and(|it| !it.is_paired) {
                    shared.notify("the request and the response do not fit together");
                }
            }
            Action::NextHit => panes::find_in_message(Step::Forward, shared),
            Action::PreviousHit => panes::find_in_message(Step::Back, shared),
            Action::Open => shared.layout.focus = Pane::Tree,
            _ => return panes::perform(action, shared, frame),
        }
        DONE
    }

    fn step_back(&mut self, shared: &mut Shared, _: &Frame) -> Option<Response> {
        shared.layout.back().then_some(Response::NONE)
    }

    fn on_mouse(&mut self, input: MouseInput, area: Rect, shared: &mut Shared) -> Response {
        let MouseInput::Click { at, .. } = input else {
            return Response::NONE;
        };
        if at.y != area.y {
            return Response::NONE;
        }
        let chosen = self.id(shared).message().and_then(|id| version_at(id, area, at.x));
        chosen.map_or(Response::NONE, |id| Response::Layout(LayoutId::Message(id), None))
    }

    fn hints(&self, shared: &Shared, _: &Frame) -> Vec<Hint> {
        hints(self.id(shared), shared)
    }

    fn help(&self, shared: &Shared, hints: Vec<Hint>) -> Help {
        panes::help("table", shared, hints)
    }

    fn draw(&self, shared: &Shared, frame: &Frame, buffer: &mut Buffer) {
        draw_heading(shared.draw_context(), self.id(shared), frame.areas.exchanges, buffer);
    }

    fn panes(&self, shared: &Shared) -> Option<PaneContent> {
        let heading_rows = self.id.heading_rows();
        let whole_pair =
            shared.layout.whole_pair(heading_rows, |width| shared.panes.pair_rows(width));
        Some(PaneContent {
            message: None,
            side: shared.panes.active_side(),
            is_captured: false,
            is_paired: whole_pair.is_some(),
            whole_pair,
            is_fitted: true,
            list_share: ListShare::Heading(heading_rows),
            has_list: false,
            ..PaneContent::of_list(shared)
        })
    }

    fn borrows_panes(&self) -> bool {
        true
    }

    fn close(self: Box<Self>, shared: &mut Shared) {
        shared.edited_layouts.close(self.id, &mut shared.panes);
        self.loan.give_back(shared);
    }

    fn has_edits(&self) -> bool {
        self.loan.has_edits()
    }

    fn operand(&self, shared: &Shared) -> Option<Operand> {
        let label = format!("{} of {}", self.id.kind(), shared.panes.message()?.name());
        panes::snapshot(label, shared)
    }
}

/// Handles the keys that go to another message or page of a layout, of which page `open` is shown.
pub(super) fn change(
    id: LayoutId,
    open: Option<LayoutPage>,
    action: Action,
    shared: &mut Shared,
) -> Option<Response> {
    let toggled = |page| if open == Some(page) { None } else { Some(page) };
    let (change, page): (fn(MessageLayout) -> Option<MessageLayout>, _) = match action {
        Action::WireDiagram => return Some(Response::Layout(id, toggled(LayoutPage::WireDiagram))),
        Action::Notes => return Some(Response::Layout(id, toggled(LayoutPage::About))),
        Action::Schema => (Some, toggled(LayoutPage::Schema)),
        Action::Example => (|it| Some(MessageLayout { is_example: !it.is_example, ..it }), None),
        Action::OtherSide => (|it| Some(MessageLayout { side: it.side.other(), ..it }), open),
        Action::NextExchange => (|it| it.at_version(it.version + 1), open),
        Action::PreviousExchange => (|it| it.at_version(it.version - 1), open),
        _ => return None,
    };
    match id.message().map(change) {
        Some(Some(changed)) => return Some(Response::Layout(LayoutId::Message(changed), page)),
        Some(None) => shared.notify("there is no further version"),
        None => shared.notify("a record batch has only this layout, and no schema"),
    }
    DONE
}

/// The hints of a layout and of its pages.
pub(super) fn hints(id: LayoutId, shared: &Shared) -> Vec<Hint> {
    let mut hints = vec![HELP];
    hints.extend(hints::diagnosis(shared));
    let (wire, about): (Hint, Hint) =
        ((&[Action::WireDiagram], "wire"), (&[Action::Notes], "about"));
    match id {
        LayoutId::Message(id) => hints.extend::<[Hint; 7]>([
            (NEXT_PREVIOUS, "version"),
            (&[Action::Compare], "changes"),
            hints::other_side(id.side),
            wire,
            (&[Action::Schema], "schema"),
            (&[Action::Example], if id.is_example { "layout" } else { "example" }),
            about,
        ]),
        LayoutId::RecordBatch => hints.extend([about, wire]),
    }
    hints.extend([EDIT, COPY, SEARCH]);
    hints.extend(hints::within_message(shared));
    hints.push(CLOSE);
    hints
}
