//! Decides which side of an exchange is shown, and whether its error is selected.
//!
//! A failed exchange shows its error unless the user has chosen to look at something else.

use std::collections::HashSet;

use super::cache::MessageId;
use crate::analysis::model::ExchangeField;
use crate::tui::{Row, Side};

/// What the user has chosen to look at.
#[derive(Debug, Default)]
pub(crate) struct SideChoice {
    /// The side shown for an exchange without an error.
    pub side: Side,
    /// Whether `side` also applies to failed exchanges.
    is_side_chosen: bool,
    /// The APIs in whose messages the user has selected a field.
    apis_with_field: HashSet<String>,
    /// The exchange for which `side` was asked for explicitly.
    pinned: Option<usize>,
    /// The last exchange whose request was valid. If it has a problem, that is in its response.
    pub(super) valid_request: Option<usize>,
}

impl SideChoice {
    /// The side to show for exchange `idx`, whose row may not have been loaded yet.
    pub(crate) fn side_for(&self, idx: Option<usize>, row: Option<&Row>) -> Side {
        let Some(row) = row else {
            return self.side;
        };
        let is_chosen = self.is_side_chosen
            || self.pinned == idx
            || self.has_field(row.text(ExchangeField::Api));
        let has_failed = row.has_error_code() || row.has_problems && self.valid_request == idx;
        if row.has_response && (!row.has_request || has_failed && !is_chosen) {
            Side::Response
        } else {
            self.side
        }
    }

    /// Shows this side of this exchange, even if the other has an error.
    pub(crate) fn pin(&mut self, (idx, side): MessageId) {
        (self.pinned, self.side) = (Some(idx), side);
    }

    /// Makes `side` the usual one, and ends any pin.
    pub(crate) fn prefer(&mut self, side: Side) {
        (self.pinned, self.side) = (None, side);
    }

    /// Shows `side` of every exchange.
    pub(crate) fn choose_side(&mut self, side: Side) {
        (self.side, self.is_side_chosen) = (side, true);
    }

    /// Makes failed exchanges show their errors again.
    pub(crate) fn follow_errors(&mut self) {
        self.is_side_chosen = false;
        self.apis_with_field.clear();
    }

    /// Keeps the field selected in message `id` for other exchanges of its API.
    pub(super) fn choose_field(&mut self, id: MessageId, api: String) {
        self.pin(id);
        self.apis_with_field.insert(api);
    }

    pub(super) fn has_field(&self, api: &str) -> bool {
        self.apis_with_field.contains(api)
    }

    pub(super) fn is_pinned(&self, idx: usize) -> bool {
        self.pinned == Some(idx)
    }

    /// Records that exchange `idx` has been opened, which ends the pin of any other.
    pub(super) fn arrive_at(&mut self, idx: usize) {
        self.pinned.take_if(|pinned| *pinned != idx);
    }
}
