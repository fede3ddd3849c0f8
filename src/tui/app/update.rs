//! Routes each [`Msg`] to its component, and then requests any data that the screen is missing.

use std::sync::Arc;

use ratatui::crossterm::event::KeyEventKind;

use super::App;
use crate::analysis::query::{Column, Filter, Sort};
use crate::tui::{
    DecodedMessage, Effect, Msg, PageId, Pane, Query, QueryResult, Row, Step, Target, Task,
    effect::{RecordReply, TableReply},
    layout::LIST_HEADER_ROWS,
    list::{Hidden, TimeScale},
    message::MessageId,
    search::Scope,
    shared::{Notice, TroubleSeek},
    source::tables::changes::Baseline,
    source::{tables::model::SegmentScope, traffic::TrafficScan},
    tables::InputVersion,
    views::{Link, LinkedView, PaneContent, Response, TableView, TextView},
};

/// From this progress, the indexer is waiting for a followed file to grow.
const CAUGHT_UP: f64 = 0.999;

impl App {
    /// Applies `msg` to the state and returns the next work for the runtime.
    pub fn update(&mut self, msg: Msg) -> Effect {
        let ends_lookup = matches!(msg, Msg::SeekResult(..) | Msg::Searched(_));
        let effect = match self.handle_in_stack(msg) {
            Effect::None if ends_lookup => self.shared.list.resume_query().unwrap_or(Effect::None),
            effect => effect,
        };
        self.finish_update(effect)
    }

    /// The next task that the screen needs besides those of [`Self::update`]. Some fall due as time
    /// passes, so call this regularly, until it returns `None`.
    pub fn next_task(&mut self) -> Option<Task> {
        self.shared.records.set_hides_routine(self.shared.list.hides_routine());
        self.next_records_task()
            .or_else(|| self.shared.search.next_task(self.shared.status.len))
            .or_else(|| self.shared.list.request_info().map(Task::ComputeInfo))
            .or_else(|| self.shared.overlay.as_mut()?.request_transfer().map(Task::ExplainTransfer))
            .or_else(|| {
                self.shared.traffic.request(self.shared.is_indexing()).map(Task::CountTraffic)
            })
            .or_else(|| {
                let names = self.shared.traffic.request_names(self.shared.is_indexing())?;
                Some(Task::ShortenNames(Box::new(names)))
            })
            .or_else(|| self.next_table_task())
    }

    fn next_records_task(&mut self) -> Option<Task> {
        if !self.views.shows_records() {
            return None;
        }
        let area = self.frame().area;
        self.shared.records.next_task(area, self.shared.panes.secrecy())
    }

    fn next_table_task(&mut self) -> Option<Task> {
        let (status, is_growing) = (&self.shared.status, self.shared.is_indexing());
        // Checking a growing index takes a copy of it, so a file is checked only once it is indexed.
        let has_caught_up = !status.is_sized || status.progress >= CAUGHT_UP;
        let is_settled = !is_growing || (self.shared.live.is_live && has_caught_up);
        let activity =
            self.shared.traffic.traffic().map_or(status.revision, |traffic| traffic.activity);
        let input = InputVersion { revision: status.revision, activity, is_growing };
        // Connections that all fail give a warning, but no exchange.
        let has_input = status.len > 0 || status.absence.is_some() || self.shared.live.is_live;
        let shown = self.views.under_text().table().map(|pane| &pane.id);
        self.shared.tables.next_task(shown, input, is_settled && has_input)
    }

    /// Scrolls to the selection and, if there is no `effect`, requests missing data.
    pub(super) fn finish_update(&mut self, effect: Effect) -> Effect {
        self.shared.update_following();
        if !self.shared.layout.wants_pair() {
            self.shared.panes.choice.focused = None;
        }
        self.shared.search.follow_secrecy(&mut self.shared.panes);
        self.shared.search.select_pending_field(&mut self.shared.panes);
        if self.shared.search.pattern().is_none() {
            self.shared.panes.clear_matches();
        }
        if self.shared.layout.focus != Pane::Grid || self.shared.panes.is_editing() {
            self.shared.panes.clear_range();
        }
        if self.views.under_text().panes(&self.shared).is_some_and(|it| !it.has_list) {
            self.shared.layout.leave_list_for(Pane::Tree);
        }
        self.views.list_mut().observe(&self.shared);
        self.prepare_table();
        if let Some(view) = self.views.under_text_mut().downcast_mut::<LinkedView>()
            && let Err(reason) = view.synchronise(&mut self.shared)
        {
            self.shared.notice.get_or_insert(Notice::Text(reason));
            self.leave_borrowed_panes();
        }
        self.scroll_to_selection();
        match effect {
            Effect::None => self.next_request().unwrap_or(Effect::None),
            effect => effect,
        }
    }

    /// Computes the cells again, and runs the query again if its result depends on topic names.
    pub(in crate::tui) fn repeat_query(&mut self) -> Option<Effect> {
        self.shared.list.columns.forget_cells();
        let query = self.shared.list.query().clone();
        let is_affected = !query.sort.is_empty()
            || Filter::parse(&query.filter).is_ok_and(|filter| filter.depends_on_names());
        if !is_affected {
            return self.next_request();
        }
        self.shared.notice = None;
        Some(self.set_query(query))
    }

    /// Computes again the cells and the query that are final only once indexing has ended.
    pub(in crate::tui) fn refresh_provisional(&mut self) -> Option<Effect> {
        let is_provisional =
            |name: &str| Column::named(name).is_ok_and(|column| column.is_provisional());
        if self.shared.list.columns.computed_names().iter().any(|name| is_provisional(name)) {
            self.shared.list.columns.forget_cells();
        }
        let query = self.shared.list.query().clone();
        let is_affected = Sort::parse(&query.sort).is_ok_and(|sort| sort.is_provisional())
            || Filter::parse(&query.filter).is_ok_and(|filter| filter.is_provisional());
        is_affected.then(|| self.set_query(query))
    }

    pub(super) fn handle(&mut self, msg: Msg) -> Effect {
        match msg {
            Msg::Key(event) if event.kind == KeyEventKind::Release => {}
            Msg::Key(event) => {
                self.grow_clicked_pane();
                return self.on_key(event);
            }
            Msg::Mouse(event) => return self.on_mouse(event),
            Msg::Paste(text) => {
                self.shared.layout.follow_focus();
                self.shared.notice = None;
                self.shared.overlay = None;
                match &mut self.shared.prompt {
                    Some(prompt) => prompt.insert(&text),
                    None => return Effect::Run(Task::Decode(self.paste_request(text))),
                }
            }
            Msg::Resize(width, height) => self.shared.layout.size = (width, height),
            Msg::Status(status) => {
                self.shared.status = status;
                self.shared.records.invalidate();
                self.shared.traffic.invalidate();
                return self.update_list();
            }
            Msg::Rows { first, rows } => self.on_rows(first, rows),
            Msg::QueryResult { query, result } => return self.on_query_result(&query, result),
            Msg::InvalidQuery(error) => self.notify(error.to_string()),
            Msg::Cells { names, cells } => self.shared.list.columns.store_cells(&names, cells),
            Msg::Opened { idx, side, message } => {
                return self.on_opened((idx, side), message.map(|message| *message));
            }
            Msg::Reread { id, bytes, message } => {
                if let Some(message) = message {
                    self.shared.panes.set_redecoded(id, &bytes, *message);
                }
            }
            Msg::Pasted(Ok(messages)) => {
                // It may have been opened on the old message while the new one was being decoded.
                self.shared.overlay = None;
                self.views.return_panes(&mut self.shared);
                self.inputs.conversation = None;
                self.shared.layout.focus = Pane::Tree;
                let effect = self.open_pasted(|pastes| {
                    let n_messages = messages.len();
                    let first = pastes.append(messages);
                    pastes.first_faulty(first..first + n_messages)
                });
                if let Some(message) = self.shared.panes.message_mut() {
                    message.select_blamed_or_root();
                }
                return effect;
            }
            Msg::PastedConversation(input) => {
                self.inputs.conversation = Some(Arc::new(input));
                self.open_conversation();
            }
            Msg::PastedPaths(text) => return self.open_paths(text),
            Msg::LogNumbers(lines) => self.explain_numbers(&lines),
            Msg::Baseline(capture) => {
                return self.show_changes(Baseline::Capture(Arc::new(capture)));
            }
            Msg::FileOpened { name, paths, messages } => {
                return self.show_file(&name, paths, messages);
            }
            Msg::SeekResult(target, Ok(id)) if target.is_problem() => {
                self.jump_to_problem(id);
                if target == Target::Trouble && self.shared.trouble_seek == TroubleSeek::Latest {
                    self.notify("no flagged exchange follows; this is the latest");
                }
            }
            Msg::SeekResult(Target::Packet(_), Ok(id)) => self.jump_to_side(id),
            Msg::SeekResult(_, Ok((idx, _))) => self.jump_to(idx),
            Msg::SeekResult(Target::Packet(packet), Err(error)) if self.shared.has_packets() => {
                self.notify(error);
                self.open_linked(Link::segments(SegmentScope::Packet(packet)));
            }
            Msg::SeekResult(Target::Trouble, Err(error)) => {
                if let Some(effect) = self.shared.seek_latest_trouble() {
                    return effect;
                }
                if self.shared.layout.focus != Pane::Exchanges {
                    self.shared.restart_problems(Step::Forward);
                }
                self.notify(error);
            }
            Msg::Pasted(Err(error)) | Msg::OpenFailed(error) | Msg::SeekResult(_, Err(error)) => {
                self.notify(error)
            }
            // These belong to an earlier search of the messages.
            Msg::Searching(_) | Msg::Searched(_) | Msg::Counted(..)
                if self.shared.search.scope() == Scope::Rows => {}
            Msg::Searching(n_searched) => self.shared.search.set_progress(Some(n_searched)),
            Msg::Searched(hit) => return self.on_hit(hit),
            Msg::SearchedPasted(hit) => return self.on_pasted_hit(hit),
            Msg::Counted(pattern, count) => {
                self.shared.search.add_count(&pattern, count, &self.shared.list)
            }
            Msg::Matches { idx, side, pattern, spans } => {
                self.shared.search.set_matches(&mut self.shared.panes, (idx, side), pattern, spans);
            }
            Msg::Values(values) => {
                self.shared.completer.set_values(values);
                if self.shows_exchanges() {
                    self.shared.show_filter_examples();
                }
                return self.resolve_names();
            }
            Msg::Directory(directory, names) => self.shared.completer.set_listing(directory, names),
            Msg::PageText(page, mut text) => {
                if page == PageId::Notes {
                    self.add_input_notes(&mut text);
                }
                self.set_page_text(&page, text);
            }
            Msg::Saving(n_bytes) => self.shared.saver.set_progress(n_bytes),
            Msg::Saved { name, result } => return self.on_saved(&name, result),
            Msg::Records(ticket, reply) => return self.on_record_reply(ticket, reply),
            Msg::RowSearch(ticket, reply) => return self.on_row_search(ticket, reply),
            Msg::Table(ticket, reply) => return self.on_table_reply(ticket, reply),
            Msg::Traffic(scan) => self.on_traffic(scan),
            Msg::Names(names) => self.shared.traffic.set_names(names),
            Msg::Info(rows) => self.shared.list.columns.store_info(rows),
            Msg::Transfer(transfer, summary) => {
                if let Some(overlay) = &mut self.shared.overlay {
                    overlay.set_transfer(&transfer, &summary);
                }
            }
            Msg::Failed(reason) => {
                self.shared.saver.abort();
                self.notify(reason);
            }
        }
        Effect::None
    }

    /// Brings the list up to date with the index, and returns the effect that resumes its query.
    pub(in crate::tui) fn update_list(&mut self) -> Effect {
        match self.shared.list.set_total(self.shared.status.len) {
            // It would cancel a running search.
            Some(resume) if self.shared.search.progress().is_none() => resume,
            _ => Effect::None,
        }
    }

    pub(super) fn scroll_to_selection(&mut self) {
        let content = self.content();
        if let (Some(wanted), true) = (content.message, content.is_captured) {
            self.shared.panes.settle(wanted);
        }
        self.show_stored_comments();
        let frame = self.frame();
        let shared = &mut self.shared;
        if !self.views.are_panes_borrowed() {
            let height = usize::from(frame.areas.exchanges.height);
            shared.list.scroll_to_selection(height.saturating_sub(LIST_HEADER_ROWS));
        }
        shared.panes.scroll_to_cursor(&frame.areas, shared.layout.focus);
        shared.records.scroll_to_cursor(frame.area);
        self.views.under_text_mut().scroll_to_selection(shared, &frame);
        if self.views.top().is::<TextView>() {
            self.views.top_mut().scroll_to_selection(shared, &frame);
        }
    }

    /// The most urgent request for missing data. The others follow on later updates.
    fn next_request(&mut self) -> Option<Effect> {
        let PaneContent { message, is_paired, is_captured, .. } = self.content();
        let linked = self.views.under_text_mut().downcast_mut::<LinkedView>();
        if let Some(comparison) = linked.and_then(LinkedView::comparison_mut) {
            let request = comparison.next_request();
            return request.map(|(idx, side)| Effect::Run(Task::Open { idx, side }));
        }
        if is_captured && let Some((idx, side)) = self.shared.panes.next_request(message, is_paired)
        {
            return Some(Effect::Run(Task::Open { idx, side }));
        }
        self.shared
            .completer
            .request_values(self.shared.status.revision)
            .or_else(|| self.request_names())
            .or_else(|| self.shared.completer.request_listing(self.shared.prompt.as_ref()?))
            .or_else(|| {
                is_captured
                    .then(|| self.shared.search.request_matches(&self.shared.panes, is_paired))?
            })
            .or_else(|| self.shared.list.request_cells())
            .or_else(|| self.shared.search.request_count(self.shared.status.len))
    }

    fn on_record_reply(&mut self, ticket: u64, reply: RecordReply) -> Effect {
        if let Some(notice) = self.shared.records.apply(ticket, reply) {
            self.notify(notice);
        }
        let deferred =
            if self.views.shows_records() { self.shared.records.take_deferred() } else { None };
        deferred.map_or(Effect::None, |action| self.perform(action))
    }

    fn on_table_reply(&mut self, ticket: u64, reply: TableReply) -> Effect {
        let correction =
            |app: &App| app.shared.tables.findings().map_or_default(|it| it.correction);
        let before = correction(self);
        self.shared.tables.apply(ticket, reply);
        let relisting =
            (correction(self) != before).then(|| self.shared.list.apply_findings()).flatten();
        let response = match self.views.top().downcast::<TableView>() {
            Some(view) if self.shared.tables.is_open_deferred => view.open_row(&mut self.shared),
            _ => {
                self.shared.tables.is_open_deferred = false;
                Response::Effect(Effect::None)
            }
        };
        match self.respond(response) {
            // A search that is running resumes the query when it ends.
            Effect::None if self.shared.search.progress().is_none() => {
                relisting.unwrap_or(Effect::None)
            }
            effect => effect,
        }
    }

    fn on_traffic(&mut self, scan: Box<TrafficScan>) {
        self.shared.list.shared_ids = Arc::clone(&scan.shared_ids);
        self.shared.records.shared_ids = Arc::clone(&scan.shared_ids);
        self.shared.panes.tree_options.inferred_names = Arc::clone(&scan.inferred_names);
        self.shared.traffic.finish(scan);
        if let Some(traffic) = self.shared.traffic.traffic() {
            self.shared.list.set_widest(traffic.widest.clone());
            let (start, duration) = traffic.since_first_packet().unwrap_or_default();
            self.shared.list.time_scale = TimeScale { start, duration };
        }
    }

    fn on_rows(&mut self, first: usize, rows: Vec<Row>) {
        self.shared.list.set_rows(first, rows);
        if let (Some(idx), Some(row)) =
            (self.shared.list.selected_exchange(), self.shared.list.selected_row())
        {
            self.shared.panes.check_row(idx, row);
        }
    }

    fn on_query_result(&mut self, query: &Query, result: QueryResult) -> Effect {
        // The index grew while the result was being computed, and may not change again.
        let is_outdated = result.done && result.examined < self.shared.status.len;
        let is_empty = self.shared.list.set_result(query, result);
        if is_empty && !self.views.are_panes_borrowed() && self.views.lists_input() {
            self.shared.panes.clear();
        } else if self.shared.list.len() > 0 {
            // Later exchanges have matched.
            self.shared.notice.take_if(|it| matches!(it, Notice::EmptyList(_)));
        }
        let is_chosen = self.shared.list.hidden() != Hidden::RoutineByDefault;
        if is_empty && is_chosen && !is_outdated && self.shared.status.len > 0 {
            let notice = if self.shared.list.hides_routine() {
                "no exchanges to list, apart from any routine traffic"
            } else {
                "no exchanges match the filter; F shows all"
            };
            let filter = Filter::parse(&query.filter).ok();
            let text = match filter.and_then(|filter| self.filter_warning(&filter)) {
                Some(warning) => format!("{notice}; {warning}"),
                None => notice.to_owned(),
            };
            self.shared.notice = Some(Notice::EmptyList(text));
        }
        self.shared.search.update_list_marks(&self.shared.list);
        let resumed = is_outdated.then(|| self.shared.list.set_total(self.shared.status.len));
        resumed.flatten().unwrap_or(Effect::None)
    }

    fn on_opened(&mut self, id: MessageId, message: Option<DecodedMessage>) -> Effect {
        if let Some(view) = self.views.under_text_mut().downcast_mut::<LinkedView>()
            && let Some(comparison) = view.comparison_mut()
        {
            if comparison.accept(id, message) {
                view.fill(&mut self.shared);
            }
            return Effect::None;
        }
        let is_wanted = self.content().message == Some(id);
        let row = self.shared.list.selected_row().filter(|_| !self.views.are_panes_borrowed());
        if !is_wanted && self.content().is_paired && self.shared.panes.other_side_id() == Some(id) {
            self.shared.panes.discard_request(id);
            if let Some(edited) = self.shared.panes.open_other(id, message) {
                return Effect::Run(Task::Reread(edited.reread_request(Some(id))));
            }
        } else if !is_wanted || !self.content().is_captured {
            // The selection moved while the message was being decoded.
            self.shared.panes.discard_request(id);
        } else if self.shared.panes.open(id, message, row) {
            return self.shared.redecode();
        }
        Effect::None
    }
}
