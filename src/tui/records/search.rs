//! The state of a search for a key or value in the records view. It visits the records with exactly
//! that key first, and then the other matches.

use std::sync::Arc;

use super::list::RecordList;
use crate::tui::{
    Pattern, Step,
    source::records::{Hits, RecordIndex},
    task::RecordRequest,
};

#[derive(Debug, Default)]
pub(super) struct RecordSearch {
    pattern: Option<Pattern>,
    /// The matches, and the index whose rows they are.
    found: Option<(Hits, Arc<RecordIndex>)>,
    /// Whether no match of this pattern has been selected yet.
    is_new: bool,
    state: State,
}

#[derive(Debug, Default)]
enum State {
    #[default]
    Idle,
    /// Waiting for the list to be scanned.
    Wanted(Step),
    Running {
        ticket: u64,
        step: Step,
        n_searched: usize,
        index: Arc<RecordIndex>,
    },
}

impl RecordSearch {
    pub(super) fn new(pattern: Pattern) -> RecordSearch {
        RecordSearch {
            pattern: Some(pattern),
            found: None,
            is_new: true,
            state: State::Wanted(Step::Forward),
        }
    }

    /// Selects the next match, searching first if the list has changed. Returns any notice.
    pub(super) fn step(&mut self, step: Step, list: &mut RecordList) -> Option<String> {
        match (&self.pattern, &self.found) {
            (None, _) => return Some("no search pattern; / starts a search".to_owned()),
            (_, Some((_, index))) if Arc::ptr_eq(index, &list.index) => {
                return self.select(step, list);
            }
            _ if matches!(self.state, State::Idle) => self.state = State::Wanted(step),
            _ => {}
        }
        None
    }

    /// Ignores the result of the running search. Returns false if there is none.
    pub(super) fn cancel(&mut self) -> bool {
        !matches!(std::mem::take(&mut self.state), State::Idle)
    }

    /// Number of records searched, while a search is running.
    pub(super) fn progress(&self) -> Option<usize> {
        match self.state {
            State::Idle => None,
            State::Wanted(_) => Some(0),
            State::Running { n_searched, .. } => Some(n_searched),
        }
    }

    pub(super) fn request(&mut self, ticket: u64, list: &RecordList) -> Option<RecordRequest> {
        let (&State::Wanted(step), None) = (&self.state, list.progress()) else {
            return None;
        };
        let request = RecordRequest::Search(Arc::clone(&list.index), self.pattern.clone()?);
        self.state = State::Running { ticket, step, n_searched: 0, index: Arc::clone(&list.index) };
        Some(request)
    }

    pub(super) fn set_progress(&mut self, from_ticket: u64, n: usize) {
        if let State::Running { ticket, n_searched, .. } = &mut self.state
            && *ticket == from_ticket
        {
            *n_searched = n;
        }
    }

    /// Stores the matches, selects one, and returns any notice.
    pub(super) fn finish(
        &mut self,
        from_ticket: u64,
        hits: Hits,
        list: &mut RecordList,
    ) -> Option<String> {
        match &self.state {
            &State::Running { ticket, step, ref index, .. } if ticket == from_ticket => {
                self.found = Some((hits, Arc::clone(index)));
                self.state = State::Idle;
                self.select(step, list)
            }
            _ => None,
        }
    }

    fn select(&mut self, step: Step, list: &mut RecordList) -> Option<String> {
        let (Hits { exact, others, skipped }, index) = self.found.as_ref()?;
        let (n_exact, len) = (exact.len(), exact.len() + others.len());
        if len == 0 {
            let scope = if index.n_records() > index.len() {
                " within the sort limit".to_owned()
            } else {
                list.overview
                    .hidden()
                    .map_or_default(|kinds| format!("; {kinds} records are hidden"))
            };
            return Some(skipped.qualify(&format!("no key or value matches{scope}"), None));
        }
        // Live input may have moved the rows since the search started.
        let from = list.selected_id().map_or(0, |id| index.row_of(id));
        // The position of the selected row among the hits, or else of the next one.
        let at = match (exact.binary_search(&from), others.binary_search(&from)) {
            (_, Ok(at)) => Ok(n_exact + at),
            (_, at) if exact.is_empty() => at,
            (at, _) => at,
        };
        let (at, wrap) = match (step, at) {
            _ if self.is_new && n_exact > 0 => (0, ""),
            (Step::Forward, Ok(at)) if at + 1 < len => (at + 1, ""),
            (Step::Forward, Err(at)) if at < len => (at, ""),
            (Step::Forward, _) => (0, "; search wrapped to the start"),
            (Step::Back, Ok(0) | Err(0)) => (len - 1, "; search wrapped to the end"),
            (Step::Back, Ok(at) | Err(at)) => (at - 1, ""),
        };
        self.is_new = false;
        let row = exact.get(at).or_else(|| others.get(at - n_exact))?;
        list.centre_on(index.get(*row)?);
        Some(match (len, n_exact) {
            (1, _) => "this is the only match".to_owned(),
            (_, 0) => format!("match {} of {len}{wrap}", at + 1),
            _ => format!("match {} of {len} ({n_exact} with exactly this key){wrap}", at + 1),
        })
    }
}
