//! Decides which side of an exchange is shown.

use std::collections::{HashMap, HashSet};

use super::cache::MessageId;

use crate::analysis::model::ExchangeField;
use crate::tui::{Row, Side};

/// What the user has chosen to look at.
#[derive(Debug, Default)]
pub(crate) struct SideChoice {
    /// The message that the user was led to, until another exchange is opened.
    pinned: Option<MessageId>,
    /// The side that the user has chosen for each API.
    sides: HashMap<String, Side>,
    /// The side of a pair that the user has moved the focus to. An error still takes the focus.
    pub focused: Option<Side>,
    /// The APIs in whose messages the user has selected a field.
    apis_with_field: HashSet<String>,
    /// The last exchange whose request was valid. If it has a problem, that is in its response.
    pub(in crate::tui::message) valid_request: Option<usize>,
}

impl SideChoice {
    /// The side to show for exchange `idx`. The user's choice comes first, then an error, and then
    /// the records. While there is no row, as when a new filter runs, message `open` keeps its side.
    pub(crate) fn side_for(
        &self,
        idx: Option<usize>,
        row: Option<&Row>,
        open: Option<MessageId>,
    ) -> Side {
        if row.is_some_and(|row| row.has_response && !row.has_request) {
            return Side::Response;
        }
        if let Some((_, side)) = self.pinned.filter(|&(pinned, _)| Some(pinned) == idx) {
            return side;
        }
        let Some(row) = row else {
            let open = open.filter(|&(open, _)| idx.is_none_or(|idx| idx == open));
            return open.map_or(Side::Request, |(_, side)| side);
        };
        if let Some(&side) = self.sides.get(row.text(ExchangeField::Api)) {
            return side;
        }
        let is_about_response = if row.has_error_code() {
            true
        } else if row.has_problems {
            self.valid_request == idx
        } else {
            self.focused.map_or(row.has_fetched_records, |side| side == Side::Response)
        };
        if row.has_response && is_about_response { Side::Response } else { Side::Request }
    }

    /// Shows this side of this exchange, even if the other has an error.
    pub(crate) fn pin(&mut self, id: MessageId) {
        self.pinned = Some(id);
    }

    pub(crate) fn unpin(&mut self) {
        self.pinned = None;
    }

    /// Shows `side` of every exchange that has the API of `row`.
    pub(crate) fn choose_side(&mut self, row: &Row, side: Side) {
        self.sides.insert(row.text(ExchangeField::Api).to_owned(), side);
    }

    /// Moves the focus within a pair, and with it any side that was chosen for the API of `row`.
    pub(crate) fn focus(&mut self, row: &Row, side: Side) {
        self.focused = Some(side);
        if let Some(chosen) = self.sides.get_mut(row.text(ExchangeField::Api)) {
            *chosen = side;
        }
    }

    /// Makes exchanges open on their errors and records again.
    pub(crate) fn follow_errors(&mut self) {
        self.sides.clear();
        self.apis_with_field.clear();
    }

    /// Keeps the field selected in message `id` for other exchanges of its API.
    pub(in crate::tui::message) fn choose_field(&mut self, id: MessageId, api: String) {
        self.pin(id);
        self.sides.insert(api.clone(), id.1);
        self.apis_with_field.insert(api);
    }

    pub(in crate::tui::message) fn has_field(&self, api: &str) -> bool {
        self.apis_with_field.contains(api)
    }

    pub(in crate::tui::message) fn is_pinned(&self, idx: usize) -> bool {
        self.pinned.is_some_and(|(pinned, _)| pinned == idx)
    }

    /// Records that exchange `idx` has been opened, which ends the pin of any other.
    pub(in crate::tui::message) fn arrive_at(&mut self, idx: usize) {
        self.pinned.take_if(|(pinned, _)| *pinned != idx);
    }
}
