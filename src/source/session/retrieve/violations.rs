//! Holds the response of an exchange against the rules of its API.

use std::hash::BuildHasher;

use foldhash::fast::FixedState;

use super::frame::{BODY_AT, CLIENT_ID_AT};
use crate::protocol::decode::Framing;
use crate::protocol::rules::{Encoded, Violation, has_rules, violations};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Session, Status};

impl Session {
    /// The rules that the response breaks, without building its tree.
    pub(crate) fn violations(&self, exchange: &Exchange) -> Vec<Violation> {
        let (Some((key, version)), Some(response)) = (exchange.api, &exchange.response) else {
            return Vec::new();
        };
        let layout = (ApiKey(key), exchange.response_version.unwrap_or(version));
        let frame = self.frame(response);
        self.violations_of(exchange, layout, (frame.framing(), &frame.bytes))
    }

    /// The rules that `response` breaks as the answer in `exchange`. The request counts only if it
    /// is certain that the response answers it.
    pub(super) fn violations_of(
        &self,
        exchange: &Exchange,
        layout: (ApiKey, i16),
        response: Encoded<'_>,
    ) -> Vec<Violation> {
        if !exchange.is_judged() {
            return Vec::new();
        }
        let is_paired = matches!(exchange.status, Status::Answered | Status::Late);
        let request = exchange.request.filter(|request| is_paired && !request.has_reused_id);
        let frame = request.map(|request| self.frame(&request));
        let request = frame.as_ref().map(|frame| (frame.framing(), &*frame.bytes));
        let hash = metadata_hash(layout, response, request);
        if hash.is_some_and(|hash| self.sound_metadata.lock().contains(&hash)) {
            return Vec::new();
        }
        let found = violations(layout, response, request);
        if let Some(hash) = hash
            && found.is_empty()
        {
            self.sound_metadata.lock().insert(hash);
        }
        found
    }
}

/// A hash of a Metadata exchange without its correlation ids; `None` for any other API.
fn metadata_hash(
    (api, version): (ApiKey, i16),
    (framing, response): Encoded<'_>,
    request: Option<Encoded<'_>>,
) -> Option<u64> {
    if api != ApiKey::METADATA || framing != Framing::Sized {
        return None;
    }
    // The TUI can edit the size, and no rule applies to a malformed response.
    let size = response.first_chunk::<4>();
    let request = request.map(|(_, bytes)| bytes.get(CLIENT_ID_AT..));
    Some(FixedState::default().hash_one((version, request, size, response.get(BODY_AT..))))
}

impl Exchange {
    /// Whether any rule can apply to its response.
    pub(crate) fn is_judged(&self) -> bool {
        self.response.is_some() && has_rules(self.api_key()) && self.is_fully_captured()
    }
}
