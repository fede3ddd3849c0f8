//! The open views, from the exchange list at the bottom to the one on the screen.

use super::{
    Excursion, LinkedView, ListView, MessageList, PaneContent, PastesView, RecordsView, TableView,
    TextView, View,
};
use crate::tui::{evidence::EvidenceLink, layers::Place, pastes::Pastes, shared::Shared, tab::Tab};

#[derive(Debug, Default)]
pub(crate) struct ViewStack {
    bottom: ListView,
    above: Vec<Box<dyn View>>,
}

// Looking at views.
impl ViewStack {
    pub(crate) fn top(&self) -> &dyn View {
        self.above.last().map_or(&self.bottom, Box::as_ref)
    }

    pub(crate) fn top_mut(&mut self) -> &mut dyn View {
        self.above.last_mut().map_or(&mut self.bottom, Box::as_mut)
    }

    /// The view that closing every text page would show.
    pub(crate) fn under_text(&self) -> &dyn View {
        self.iter().find(|view| !view.is::<TextView>()).unwrap_or(&self.bottom)
    }

    pub(crate) fn under_text_mut(&mut self) -> &mut dyn View {
        let found = self.above.iter_mut().rfind(|view| !view.is::<TextView>());
        found.map_or(&mut self.bottom, Box::as_mut)
    }

    /// The views above the bottom one, from the top.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &dyn View> {
        self.above.iter().rev().map(Box::as_ref)
    }

    /// The views of one kind, from the top.
    pub(crate) fn all<T: View>(&self) -> impl Iterator<Item = &T> {
        self.iter().filter_map(|view| view.downcast())
    }

    pub(crate) fn all_mut<T: View>(&mut self) -> impl Iterator<Item = &mut T> {
        self.above.iter_mut().rev().filter_map(|view| view.downcast_mut())
    }

    pub(crate) fn has<T: View>(&self) -> bool {
        self.all::<T>().next().is_some()
    }

    /// The pasted messages while those are listed, and otherwise the exchanges.
    pub(crate) fn list(&self) -> &dyn MessageList {
        match self.all::<PastesView>().next() {
            Some(pastes) => pastes,
            None => &self.bottom,
        }
    }

    pub(crate) fn list_mut(&mut self) -> &mut dyn MessageList {
        match self.above.iter_mut().find_map(|view| view.downcast_mut::<PastesView>()) {
            Some(pastes) => pastes,
            None => &mut self.bottom,
        }
    }

    pub(crate) fn pastes_mut(&mut self) -> Option<&mut Pastes> {
        self.all_mut::<PastesView>().next().map(|view| &mut view.pastes)
    }

    /// Whether [`Self::list`] has the messages of the input.
    pub(crate) fn lists_input(&self) -> bool {
        self.list().pastes().is_none()
    }

    /// Whether a view lies between the top one and the exchange list.
    pub(crate) fn has_view_below(&self) -> bool {
        self.above.len() > 1
    }

    pub(crate) fn tab(&self) -> Tab {
        self.top().tab().or(self.under_text().tab()).unwrap_or(Tab::Exchanges)
    }

    pub(crate) fn place(&self) -> Place {
        let steps = self.iter().take_while(|view| view.is::<TextView>() || view.is::<TableView>());
        Place { kind: self.top().type_id(), tab: self.tab(), depth: steps.count() }
    }

    /// What the tree and the grid show, even if they are covered.
    pub(crate) fn panes(&self, shared: &Shared) -> PaneContent {
        let content = self.iter().find_map(|view| view.panes(shared));
        content.unwrap_or_else(|| PaneContent::of_list(shared))
    }

    pub(crate) fn are_panes_borrowed(&self) -> bool {
        self.iter().any(View::borrows_panes)
    }

    /// The evidence that is listed, or from which the top view was opened.
    pub(crate) fn evidence(&self) -> Option<&EvidenceLink> {
        self.all::<LinkedView>().find_map(LinkedView::evidence)
    }

    /// The evidence from which the top view was opened.
    pub(crate) fn evidence_below(&self) -> Option<&EvidenceLink> {
        let mut borrowers = self.iter().filter(|view| view.borrows_panes());
        borrowers.nth(1)?.downcast::<LinkedView>()?.evidence()
    }

    /// The exchange for whose record the records were left.
    pub(crate) fn record_visit(&self) -> Option<usize> {
        self.all::<ListView>().find_map(|view| match view {
            ListView::OfRecord(idx) => Some(*idx),
            _ => None,
        })
    }

    /// Whether the records are open, and have not been left for a message.
    pub(crate) fn shows_records(&self) -> bool {
        self.has::<RecordsView>() && self.record_visit().is_none()
    }

    /// The visit to the exchanges of a table's row.
    pub(crate) fn excursion(&self) -> Option<&Excursion> {
        self.all::<ListView>().find_map(|view| match view {
            ListView::OfRow(excursion) => Some(excursion),
            _ => None,
        })
    }
}

// Opening and closing views.
impl ViewStack {
    pub(crate) fn push(&mut self, view: impl View) {
        self.above.push(Box::new(view));
    }

    /// Closes the top view, unless it is the last.
    pub(crate) fn pop(&mut self, shared: &mut Shared) {
        if let Some(view) = self.above.pop() {
            view.close(shared);
        }
    }

    /// Closes views until the top one `is_kept`.
    pub(crate) fn pop_until(&mut self, shared: &mut Shared, is_kept: impl Fn(&dyn View) -> bool) {
        while !self.above.is_empty() && !is_kept(self.top()) {
            self.pop(shared);
        }
    }

    /// Closes every view of one kind, wherever it is.
    pub(crate) fn close<T: View>(&mut self, shared: &mut Shared) {
        self.close_where(shared, <dyn View>::is::<T>);
    }

    /// Closes the views that have borrowed the tree and the grid, and all above them.
    pub(crate) fn return_panes(&mut self, shared: &mut Shared) {
        while self.are_panes_borrowed() {
            self.pop(shared);
        }
    }

    /// The list of pasted messages, which is opened unless it is open already.
    pub(crate) fn open_pastes(&mut self, shared: &mut Shared) -> Option<&mut PastesView> {
        if !self.has::<PastesView>() {
            self.push(PastesView::open(shared));
        }
        self.all_mut().next()
    }

    pub(crate) fn close_pastes(&mut self, shared: &mut Shared) {
        self.close::<PastesView>(shared);
    }

    /// Closes the records, and ends a visit to one of them.
    pub(crate) fn close_records(&mut self, shared: &mut Shared) {
        self.close::<RecordsView>(shared);
        self.close_where(shared, |view| matches!(view.downcast(), Some(ListView::OfRecord(_))));
    }

    /// Closes the tables, and ends a visit to the exchanges of a row.
    pub(crate) fn close_tables(&mut self, shared: &mut Shared) {
        self.close::<TableView>(shared);
        self.end_excursion(shared);
    }

    pub(crate) fn end_excursion(&mut self, shared: &mut Shared) {
        self.close_where(shared, |view| matches!(view.downcast(), Some(ListView::OfRow(_))));
    }

    /// Closes all but the lists of exchanges, pastes and records, and the tables that wait for Back.
    pub(crate) fn close_covers(&mut self, shared: &mut Shared) {
        self.return_panes(shared);
        self.close::<TextView>(shared);
        if self.excursion().is_none() {
            self.close::<TableView>(shared);
        }
    }

    fn close_where(&mut self, shared: &mut Shared, is_closed: impl Fn(&dyn View) -> bool) {
        while let Some(idx) = self.above.iter().rposition(|view| is_closed(view.as_ref())) {
            self.above.remove(idx).close(shared);
        }
    }
}
