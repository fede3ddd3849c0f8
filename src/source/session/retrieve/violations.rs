//! Holds the response of an exchange against the rules of its API.

use std::hash::BuildHasher;

use foldhash::{HashSet, fast::FixedState};
use parking_lot::Mutex;

use super::frame::{BODY_AT, without_id};
use crate::protocol::decode::Framing;
use crate::protocol::rules::{Encoded, Violation, has_rules, violations};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Session, Status};

/// Hashing more of a message with records takes longer than judging it, which skips them.
const MAX_HASHED_RECORDS_LEN: usize = 8 << 10;

/// Bounds the memory of [`SoundExchanges`] to about 20 MB.
const MAX_SOUND_EXCHANGES: usize = 1 << 20;

/// The hashes of exchanges that break no rule. Idle clients repeat their exchanges, and so does each
/// excerpt of a capture.
#[derive(Debug, Default)]
pub(in crate::source::session) struct SoundExchanges(Mutex<HashSet<u64>>);

impl SoundExchanges {
    fn contains(&self, hash: u64) -> bool {
        self.0.lock().contains(&hash)
    }

    fn insert(&self, hash: u64) {
        let mut hashes = self.0.lock();
        if hashes.len() == MAX_SOUND_EXCHANGES {
            hashes.clear();
        }
        hashes.insert(hash);
    }
}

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
        let hash = exchange_hash(layout, response, request);
        if hash.is_some_and(|hash| self.sound_exchanges.contains(hash)) {
            return Vec::new();
        }
        let found = violations(layout, response, request);
        if let Some(hash) = hash
            && found.is_empty()
        {
            self.sound_exchanges.insert(hash);
        }
        found
    }
}

/// A hash of a whole exchange without its correlation ids; `None` if it has many records.
fn exchange_hash(
    (api, version): (ApiKey, i16),
    response: Encoded<'_>,
    request: Option<Encoded<'_>>,
) -> Option<u64> {
    let max_len =
        if api.records_direction().is_some() { MAX_HASHED_RECORDS_LEN } else { usize::MAX };
    let mut messages = request.into_iter().chain([response]);
    if messages.any(|(framing, bytes)| framing != Framing::Sized || bytes.len() > max_len) {
        return None;
    }
    // The TUI can edit the size, and no rule applies to a malformed response.
    let (size, body) = (response.1.first_chunk::<4>(), response.1.get(BODY_AT..));
    let request = request.map(|(_, bytes)| without_id(bytes));
    Some(FixedState::default().hash_one((api, version, request, size, body)))
}

impl Exchange {
    /// Whether any rule can apply to its response.
    pub(crate) fn is_judged(&self) -> bool {
        self.response.is_some() && has_rules(self.api_key()) && self.is_fully_captured()
    }
}
