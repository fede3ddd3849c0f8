//! Opens and closes views.

use std::sync::Arc;

use super::App;
use crate::analysis::{
    history::periods::Period, model::ExchangeField, query::conjunction, stats::By,
};
use crate::tui::{
    Effect, PageId, PageText, Pane, Query, Task,
    evidence::EvidenceLink,
    keys::Action,
    message::{MessageId, notes_view},
    reference::{LayoutId, LayoutPage},
    shared::Shared,
    source::records::{RecordId, RecordLocation},
    source::tables::changes::Baseline,
    source::tables::model::{RowTarget, TableId},
    tab::Tab,
    views::{
        Excursion, LayoutView, Link, LinkedView, ListView, RecordsView, Response, TableView,
        TextView, View,
    },
};

impl App {
    /// Does what a view has asked for.
    pub(super) fn respond(&mut self, response: Response) -> Effect {
        match response {
            Response::Effect(effect) => return effect,
            Response::Perform(action) => return self.perform(action),
            Response::Close if self.views.top().borrows_panes() => {
                self.leave_borrowed_panes();
                return self.shared.redecode_if_pending();
            }
            Response::Close => self.views.pop(&mut self.shared),
            Response::Quit if self.is_stacked() => return self.leave_input(),
            Response::Quit => return self.quit(),
            Response::Query(query) => return self.set_query(query),
            Response::Exchange(idx) => self.jump_to(idx),
            Response::Message(id) => self.list_message(id),
            Response::Comment(id, step) => self.jump_to_comment(id, step),
            Response::Record(location) => self.open_record(location),
            Response::Records(filter) => self.show_records(Some(filter)),
            Response::Trace(id) => self.trace_record(id),
            Response::RemovePaste => return self.remove_paste(),
            Response::CloseRecords => self.views.close_records(&mut self.shared),
            Response::ResumeTable => {
                self.views.close_records(&mut self.shared);
                return self.end_excursion();
            }
            Response::Row(target) => return self.open_row(target),
            Response::Page(page) => return self.open_page(page),
            Response::ReplaceWith(page) => {
                self.views.pop(&mut self.shared);
                return self.open_page(page);
            }
            Response::Layout(id, page) => return self.open_layout(id, page),
            Response::Segments(scope) => self.open_linked(Link::segments(scope)),
            Response::Comparison(comparison) => self.open_linked(Link::Comparison(comparison)),
        }
        Effect::None
    }
}

// Tabs.
impl App {
    /// Whether the input has anything for `tab` to show.
    pub(super) fn has_tab(&self, tab: Tab) -> bool {
        match tab {
            Tab::Exchanges | Tab::Reference => true,
            Tab::Records if self.has_pasted_records() => true,
            Tab::Records | Tab::Findings | Tab::Stats => self.shared.has_capture(),
            Tab::Groups | Tab::Transactions | Tab::Connections => {
                self.shared.has_capture() && !self.shared.list.has_batches()
            }
        }
    }

    /// Shows `tab` in place of whatever is on the screen. Evidence stays selected in the exchanges.
    pub(super) fn show_tab(&mut self, tab: Tab) -> Effect {
        if !self.has_tab(tab) {
            self.notify(match tab {
                Tab::Records if !self.views.lists_input() => {
                    "the pasted messages have no records".to_owned()
                }
                _ => format!("the {} tab needs a capture", tab.labels().0),
            });
            return Effect::None;
        }
        if let (Tab::Exchanges, Some(_), Some(id)) =
            (tab, self.views.evidence(), self.content().message)
        {
            self.list_message(id);
            return Effect::None;
        }
        let was_covered = self.covers_panes() || self.views.are_panes_borrowed();
        let (related_row, records) = (self.related_row(tab), self.related_records());
        let was_in_records = self.views.shows_records() || self.can_resume_records();
        self.views.close_covers(&mut self.shared);
        self.views.close_records(&mut self.shared);
        let id = match tab {
            Tab::Exchanges => {
                if !was_covered {
                    self.shared.layout.focus = Pane::Exchanges;
                }
                return Effect::None;
            }
            Tab::Records => {
                if records.is_some() || !was_in_records {
                    self.shared.records.follow_row(records);
                }
                self.show_records(None);
                return Effect::None;
            }
            Tab::Findings => TableId::Findings,
            Tab::Stats => TableId::Stats(By::Api),
            Tab::Groups => TableId::Groups,
            Tab::Transactions => TableId::Transactions,
            Tab::Connections => TableId::Connections,
            Tab::Reference => TableId::Apis,
        };
        let effect = self.open_table(id);
        // From one table to another, each keeps its selection.
        if let Some((pane, id)) = self.views.top().table().zip(related_row)
            && (!was_covered || pane.is_loading(&self.shared.tables))
            && let Some(table) = pane.table_mut(&mut self.shared.tables)
        {
            table.select_id(id);
        }
        effect
    }

    /// The filter for the records of a transaction or producer that the user has selected or opened.
    fn related_records(&self) -> Option<String> {
        let table = self.views.top().table()?.table(&self.shared.tables)?;
        // The table starts on its first row, which the user has not chosen.
        if table.id == TableId::Transactions && !table.has_chosen_row {
            return None;
        }
        table.selected()?.records.clone()
    }

    /// The id of the row in the table of `tab` that is about the message on the screen.
    fn related_row(&self, tab: Tab) -> Option<String> {
        let field = match tab {
            Tab::Findings => return Some(self.citation()?.finding.row_id.clone()),
            Tab::Reference if !self.views.lists_input() => {
                return self.views.top().reference_row(&self.shared);
            }
            Tab::Reference => ExchangeField::Api,
            Tab::Connections => ExchangeField::Connection,
            _ => return None,
        };
        // The list starts on the first exchange, which the user has not chosen.
        if self.shared.list.selected_exchange() == Some(0)
            && self.shared.layout.focus == Pane::Exchanges
        {
            return None;
        }
        Some(self.shared.list.selected_row()?.text(field).to_owned())
    }
}

// The exchange list.
impl App {
    /// Selects an exchange and records the jump.
    pub(super) fn jump_to(&mut self, idx: usize) {
        self.views.return_panes(&mut self.shared);
        self.views.close_pastes(&mut self.shared);
        self.shared.jump_to(idx);
    }

    /// Like [`Self::jump_to`], but shows this side even if the other has an error.
    pub(super) fn jump_to_side(&mut self, id: MessageId) {
        self.jump_to(id.0);
        self.shared.panes.choice.pin(id);
    }

    /// Like [`Self::jump_to_side`], and also selects the worst problem in the message.
    pub(super) fn jump_to_problem(&mut self, id: MessageId) {
        self.jump_to_side(id);
        self.shared.panes.choice.follow_errors();
        self.shared.panes.jump_to_problem_on_open();
        if self.shared.panes.loaded() == Some(id) {
            self.shared.panes.apply_pending_jump();
        }
    }

    /// Shows message `id` in the exchange list, with the same bytes selected.
    fn list_message(&mut self, id: MessageId) {
        let span = self.shared.panes.message().map(|it| it.span());
        self.views.close_covers(&mut self.shared);
        self.views.close_records(&mut self.shared);
        self.jump_to_side(id);
        self.shared.panes.jump_on_open(span);
        if self.shared.panes.loaded() == Some(id) {
            self.shared.panes.apply_pending_jump();
        }
        self.shared.layout.focus = Pane::Tree;
    }

    /// Shows the exchange list with a new filter or sort order.
    pub(super) fn set_query(&mut self, query: Query) -> Effect {
        self.views.close_pastes(&mut self.shared);
        let is_all = query.is_all();
        let effect = self.shared.list.set_query(query);
        // Any other query updates the marks when its results arrive.
        if is_all {
            self.shared.search.update_list_marks(&self.shared.list);
        }
        effect
    }
}

// Tables.
impl App {
    /// Shows a table in place of any other.
    pub(super) fn open_table(&mut self, id: TableId) -> Effect {
        self.views.close_covers(&mut self.shared);
        // A table follows the user's filter, which a fixed set of exchanges has displaced.
        let is_displaced =
            self.shared.list.subset_label().is_some() && self.table_to_resume().is_some();
        let effect = if is_displaced { self.end_excursion() } else { Effect::None };
        self.views.close_tables(&mut self.shared);
        self.shared.tables.blur_timelines();
        self.views.push(TableView::new(id));
        self.prepare_table();
        effect
    }

    /// Shows what has changed between another capture and this one.
    pub(super) fn show_changes(&mut self, baseline: Baseline) -> Effect {
        // The table first takes note of a marked period, which would otherwise replace the baseline.
        let effect = self.open_table(TableId::Changes);
        self.shared.tables.compare_with(baseline);
        effect
    }

    /// Opens table `id`, or closes the tables if the top one was reached from it.
    pub(super) fn toggle_table(&mut self, id: TableId) -> Effect {
        if !self.views.top().is::<TableView>() || self.first_table() != Some(&id) {
            return self.open_table(id);
        }
        self.views.close_tables(&mut self.shared);
        Effect::None
    }

    /// The table from which the shown one was reached.
    pub(super) fn first_table(&self) -> Option<&TableId> {
        let first = self.views.all::<TableView>().last()?;
        self.views.under_text().is::<TableView>().then_some(&first.pane.id)
    }

    /// Makes the shown table follow the filter of the exchanges, and adds it to those that are built.
    pub(super) fn prepare_table(&mut self) {
        let Some(pane) = self.views.under_text().table() else {
            return;
        };
        let Shared { tables, list, keymap, .. } = &mut self.shared;
        let is_changed = tables.set_filter(&list.query().filter, list.hides_routine());
        if pane.id == TableId::Changes {
            let marked = list.time_range().as_ref().map(Period::from);
            let key = keymap.name_of(Action::MarkTime).to_string();
            tables.prepare_changes(marked, list.filter_without_range(), &key);
        }
        let stacked = Vec::from_iter(self.views.all::<TableView>().map(|view| &view.pane.id));
        tables.open(&pane.id, &stacked);
        if is_changed {
            self.end_table_zoom();
        }
    }

    fn end_table_zoom(&mut self) {
        self.views.all_mut::<TableView>().for_each(|view| view.pane.end_zoom());
    }

    /// Gives the list the query that it had before it showed the exchanges of a row.
    fn end_excursion(&mut self) -> Effect {
        let previous = self.views.excursion().map(|it| it.previous.clone());
        self.views.end_excursion(&mut self.shared);
        previous.map_or(Effect::None, |query| self.shared.list.leave_subset(query))
    }

    fn open_row(&mut self, target: RowTarget) -> Effect {
        let (tab, previous) = (self.views.tab(), self.shared.list.query().clone());
        let (effect, filter) = match target {
            RowTarget::Table(TableId::Segments(scope)) => {
                return self.respond(Response::Segments(scope));
            }
            RowTarget::Table(id) => {
                self.end_table_zoom();
                self.views.push(TableView::in_tab(id, tab));
                return Effect::None;
            }
            RowTarget::Evidence(list) => {
                let row = list.primary_idx;
                self.open_linked(Link::Evidence(EvidenceLink::new(list, row)));
                return Effect::None;
            }
            RowTarget::Page(page) => return self.open_page(page),
            RowTarget::Filter(filter) => {
                let filter = conjunction(&previous.filter, &filter);
                let query = self.shared.list.with_filter(filter.clone());
                (self.set_query(query), Some(filter))
            }
            RowTarget::Exchanges(set) => {
                self.views.close_pastes(&mut self.shared);
                let effect = self.shared.list.show_subset(set.label, set.members, set.selected);
                if let (Some(idx), Some(side)) =
                    (self.shared.list.selected_exchange(), set.problem_side)
                {
                    self.jump_to_problem((idx, side));
                }
                self.shared.search.update_list_marks(&self.shared.list);
                (effect, None)
            }
        };
        self.views.close_records(&mut self.shared);
        self.views.push(ListView::OfRow(Excursion { tab, previous, filter }));
        self.shared.layout.focus = Pane::Exchanges;
        effect
    }
}

// Pages, and the views that borrow the tree and the grid.
impl App {
    /// Opens a page and returns the effect that renders it.
    pub(super) fn open_page(&mut self, page: PageId) -> Effect {
        // A link to the record batch leads to its text, from which Back returns to the API.
        let is_aside = matches!(page, PageId::Encoding(_)) && self.views.top().is::<TextView>();
        if !is_aside && let Some(id) = LayoutId::of_page(&page) {
            return self.open_layout(id, None);
        }
        self.views.push(TextView::new(page.clone()));
        // The exchange list stands for the whole capture, which has notes of its own.
        let is_on_message =
            !self.views.lists_input() || self.shared.layout.focus != Pane::Exchanges;
        let width = self.shared.layout.size.0;
        match self.shared.noted_tree() {
            Some(tree) if page == PageId::Notes && is_on_message => {
                self.set_page_text(&page, notes_view(tree, width));
                Effect::None
            }
            _ => Effect::Run(Task::RenderPage { view: page, width: width.into() }),
        }
    }

    pub(super) fn set_page_text(&mut self, page: &PageId, text: PageText) {
        if let Some(view) = self.views.all_mut::<TextView>().find(|it| it.pager.page == *page) {
            view.pager.set_text(text);
        }
    }

    /// Shows a message of the reference, and over it `page`.
    pub(super) fn open_layout(&mut self, id: LayoutId, page: Option<LayoutPage>) -> Effect {
        if let Some(view) = self.views.under_text_mut().downcast_mut::<LayoutView>() {
            view.show(id, &mut self.shared);
            self.views.pop_until(&mut self.shared, <dyn View>::is::<LayoutView>);
        } else {
            self.free_panes();
            self.views.push(LayoutView::open(id, &mut self.shared));
        }
        if let Some(page) = page {
            self.views.push(TextView::of_layout(id, page, self.shared.layout.size.0));
        }
        self.shared.redecode_if_pending()
    }

    pub(super) fn open_linked(&mut self, link: Link) {
        self.free_panes();
        let has_evidence = matches!(link, Link::Evidence(_)) || self.views.evidence().is_some();
        let tab = if has_evidence { Tab::Findings } else { Tab::Exchanges };
        self.views.push(LinkedView::open(link, tab, &mut self.shared));
    }

    /// Closes the view that has borrowed the panes, unless it is evidence, to which the next returns.
    fn free_panes(&mut self) {
        self.end_table_zoom();
        if self.views.evidence().is_none() {
            return self.views.return_panes(&mut self.shared);
        }
        self.views.pop_until(&mut self.shared, |view| {
            view.downcast().and_then(LinkedView::evidence).is_some()
        });
    }

    /// Closes the view that has borrowed the panes. Evidence below it starts again at its row.
    pub(super) fn leave_borrowed_panes(&mut self) {
        let below = self.views.evidence_below();
        let evidence = below.map(|it| EvidenceLink::new(Arc::clone(&it.list), it.row));
        self.views.return_panes(&mut self.shared);
        if let Some(link) = evidence {
            self.open_linked(Link::Evidence(link));
        }
    }
}

// Records.
impl App {
    /// Opens the records, with a new filter if one is given.
    pub(super) fn show_records(&mut self, filter: Option<String>) {
        self.views.return_panes(&mut self.shared);
        if self.has_pasted_records() {
            return self.show_pasted_records(filter);
        }
        if !self.shared.has_capture() {
            return self.notify("cannot list records: no capture or log segment is open");
        }
        self.views.close_covers(&mut self.shared);
        let Shared { records, list, .. } = &mut self.shared;
        match filter {
            Some(filter) => records.set_filter(filter),
            None => records.show(list.selected_exchange().unwrap_or(0), list.follows),
        }
        self.views.close_records(&mut self.shared);
        self.views.push(RecordsView);
    }

    /// Lists every occurrence of a record. From a record that was opened, the trace leads back to the
    /// records, and otherwise to the message.
    fn trace_record(&mut self, id: RecordId) {
        if self.can_resume_records() {
            self.views.pop(&mut self.shared);
        } else if !self.views.shows_records() {
            self.views.close_records(&mut self.shared);
        }
        if !self.shared.records.is_tracing() {
            self.views.push(RecordsView);
        }
        self.shared.records.trace(id);
    }

    /// Shows a record in its message.
    fn open_record(&mut self, RecordLocation { id, side }: RecordLocation) {
        let RecordId { idx, nth } = id;
        self.jump_to_side((idx, side));
        self.shared.records.cancel_search();
        self.views.push(ListView::OfRecord(idx));
        self.shared.panes.jump_to_record((idx, side), nth);
        self.shared.layout.focus = Pane::Tree;
    }
}
