//! An exchange as a coordinator sees it.

use super::Moment;
use crate::analysis::history::fields::{Fields, fields};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Session};

/// A decoded request, and its response if that was captured.
pub(super) struct GroupExchange<'s> {
    pub(super) index: &'s Index,
    pub(super) exchange: Exchange,
    /// When the broker read the request.
    pub(super) read: Moment,
    pub(super) request: Fields,
    /// `None` also if the error codes are all that matters of it.
    pub(super) response: Option<Fields>,
    pub(super) errors: Vec<i16>,
}

impl<'s> GroupExchange<'s> {
    pub(super) fn of(session: &Session, index: &'s Index, exchange: Exchange) -> Option<Self> {
        let request = fields(session, &exchange, Direction::Request)?;
        // Heartbeats and commits are frequent, and the index has their error codes.
        let is_frequent = matches!(exchange.api_key(), ApiKey::HEARTBEAT | ApiKey::OFFSET_COMMIT);
        let (response, errors) = if is_frequent && exchange.is_looked_into {
            (None, index.sent_errors(&exchange).to_vec())
        } else {
            let response = fields(session, &exchange, Direction::Response);
            let errors = response.as_ref().map_or_default(Fields::errors);
            (response, errors)
        };
        let previous = index.served_before(&exchange).and_then(|previous| previous.response);
        let answered = exchange.response.map_or(i64::MAX, |response| response.time);
        let free = previous.map_or(i64::MIN, |previous| previous.time.min(answered));
        let read = Moment::new(exchange.time().max(free), exchange.n);
        Some(GroupExchange { index, exchange, read, request, response, errors })
    }

    pub(super) fn api(&self) -> ApiKey {
        self.exchange.api_key()
    }

    /// The response, and when it was sent.
    pub(super) fn answer(&self) -> Option<(&Fields, Moment)> {
        Some((self.response.as_ref()?, Moment::new(self.exchange.response?.time, self.exchange.n)))
    }

    /// Whether the broker answered without an error.
    pub(super) fn is_accepted(&self) -> bool {
        self.exchange.response.is_some() && self.errors.is_empty()
    }

    /// A text of the response, or else of the request; `None` if it is empty in both.
    pub(super) fn text(&self, name: &str) -> Option<&str> {
        let messages = self.response.iter().chain([&self.request]);
        messages.filter_map(|message| message.text(name)).find(|text| !text.is_empty())
    }

    /// The id of the sender, which the response may assign; empty if it has none.
    pub(super) fn member_id(&self) -> &str {
        self.text("MemberId").unwrap_or_default()
    }
}

pub(super) fn non_empty(text: Option<&str>) -> Option<Box<str>> {
    text.filter(|text| !text.is_empty()).map(Into::into)
}
