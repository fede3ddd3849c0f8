//! The state of a search for a key or value in the records view.

use std::sync::Arc;

use super::list::{Anchor, RecordList};
use crate::tui::{Pattern, Step, source::records::RecordId, task::TaskRequest};

#[derive(Debug, Default)]
pub(super) struct RecordSearch {
    pub pattern: Option<Pattern>,
    state: State,
}

#[derive(Clone, Copy, Debug, Default)]
enum State {
    #[default]
    Idle,
    /// Not yet requested.
    Wanted(Step),
    Running {
        ticket: u64,
        step: Step,
        n_searched: usize,
        /// Whether the list was still being scanned when the search started.
        is_partial: bool,
    },
    /// Nothing matched in a partial list, so the search is repeated after the scan.
    Waiting(Step),
}

impl RecordSearch {
    /// Looks for the next match. Returns false if there is no pattern.
    pub(super) fn start(&mut self, step: Step) -> bool {
        if self.pattern.is_some() {
            self.state = State::Wanted(step);
        }
        self.pattern.is_some()
    }

    /// Ignores the result of the running search. Returns false if there is none.
    pub(super) fn cancel(&mut self) -> bool {
        !matches!(std::mem::take(&mut self.state), State::Idle)
    }

    /// Number of records searched, while a search is running.
    pub(super) fn progress(&self, list: &RecordList) -> Option<usize> {
        match self.state {
            State::Idle => None,
            State::Wanted(_) => Some(0),
            State::Running { n_searched, .. } => Some(n_searched),
            State::Waiting(_) => Some(list.index.len()),
        }
    }

    pub(super) fn request(&mut self, ticket: u64, list: &RecordList) -> Option<TaskRequest> {
        let is_partial = list.progress().is_some();
        let step = match self.state {
            State::Wanted(step) => step,
            State::Waiting(step) if !is_partial => step,
            _ => return None,
        };
        let pattern = self.pattern.clone()?;
        self.state = State::Running {
            ticket,
            step,
            n_searched: 0,
            is_partial,
        };
        Some(TaskRequest::Search {
            index: Arc::clone(&list.index),
            from: list.table.selected().unwrap_or(0),
            pattern,
            step,
        })
    }

    pub(super) fn set_progress(&mut self, from_ticket: u64, n: usize) {
        if let State::Running {
            ticket, n_searched, ..
        } = &mut self.state
            && *ticket == from_ticket
        {
            *n_searched = n;
        }
    }

    /// Selects the record that was found, and returns any notice.
    pub(super) fn finish(
        &mut self,
        from_ticket: u64,
        found: Option<RecordId>,
        list: &mut RecordList,
    ) -> Option<String> {
        let (step, is_partial) = match self.state {
            State::Running {
                ticket,
                step,
                is_partial,
                ..
            } if ticket == from_ticket => (step, is_partial),
            _ => return None,
        };
        self.state = State::Idle;
        let Some(id) = found else {
            if is_partial {
                self.state = State::Waiting(step);
                return None;
            }
            let scope = match list.index.n_records() > list.index.len() {
                true => " within the sort limit",
                false => "",
            };
            return Some(format!("no key or value matches{scope}"));
        };
        let (from, to) = (list.table.selected()?, list.index.row_of(id));
        list.table.select(to);
        list.anchor = Anchor::Cursor;
        let notice = match step {
            _ if to == from => "this is the only match",
            Step::Forward if to < from => "search wrapped to the start",
            Step::Back if to > from => "search wrapped to the end",
            _ => return None,
        };
        Some(notice.to_owned())
    }
}
