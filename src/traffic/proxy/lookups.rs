//! Recognises a client that is told where to connect, and keeps asking or waits instead.
//!
//! A *lookup* is a Metadata request for named topics, or a FindCoordinator, whose response names a
//! leader or coordinator without any error. A client that can reach that broker has no reason to
//! repeat it soon. One that cannot asks again, on the same connection or, if it bootstraps again, on
//! a new one. A Java 3.9 producer asks too seldom for that, and looks like an idle client.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use super::recorder::ClientEnds;
use crate::protocol::decode::{self, Framing};
use crate::protocol::event::{DynSink, FieldSink, Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Catalogue};

/// A healthy client repeats a lookup a few times as it starts.
const MIN_LOOKUPS: usize = 3;
const MIN_PERIOD: Duration = Duration::from_secs(2);

/// A tool that only lists a topic never pauses this long, before or after it asks.
const MIN_STAY: Duration = Duration::from_millis(500);

/// Longer than a client's backoff, and shorter than its periodic refresh.
const MAX_INTERVAL: Duration = Duration::from_secs(15);

/// What a client has used one connection for.
#[derive(Default)]
pub(super) struct Purpose {
    /// Whether the client has sent more than preparatory requests.
    does_work: Arc<AtomicBool>,
    /// Whether the client's latest Metadata request named topics.
    names_topics: AtomicBool,
    last_request: Mutex<Option<Instant>>,
    /// Whether the client has paused between two requests.
    has_stayed: AtomicBool,
}

impl Purpose {
    /// Notes a request, of which `head` is the start.
    pub(super) fn note(&self, api: ApiKey, head: &[u8], now: Instant) {
        let mut last = self.last_request.lock();
        let previous = last.replace(now);
        if previous.is_some_and(|time| now - time >= MIN_STAY) {
            self.has_stayed.store(true, Ordering::Relaxed);
        }
        if !api.is_preliminary() && api != ApiKey::INIT_PRODUCER_ID {
            self.does_work.store(true, Ordering::Relaxed);
        }
        if api != ApiKey::METADATA {
            return;
        }
        let mut names_topics = false;
        let mut read = |node: &Node, _: Value<'_>, _| names_topics |= node.name == "Name";
        let mut sink = FieldSink(Scope::BODY, &mut read);
        let sink = &mut DynSink(&mut sink);
        decode::request(Catalogue::current(), Framing::Sized, head, sink);
        self.names_topics.store(names_topics, Ordering::Relaxed);
    }

    /// The lookup that a response completes, if any.
    pub(super) fn lookup(
        &self,
        frame: &[u8],
        api: ApiKey,
        version: i16,
        now: Instant,
    ) -> Option<Lookup> {
        let min_stay = match api {
            ApiKey::FIND_COORDINATOR => Duration::ZERO,
            ApiKey::METADATA if !self.names_topics.load(Ordering::Relaxed) => return None,
            ApiKey::METADATA if self.has_stayed.load(Ordering::Relaxed) => Duration::ZERO,
            ApiKey::METADATA => MIN_STAY,
            _ => return None,
        };
        let mut has_target = api == ApiKey::FIND_COORDINATOR;
        let mut has_error = false;
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("LeaderId", Value::Int32(0..)) => has_target = true,
            ("ErrorCode", Value::Int16(code)) => has_error |= code != 0,
            _ => {}
        };
        let mut sink = FieldSink(Scope::BODY, &mut read);
        let catalogue = Catalogue::current();
        let sink = &mut DynSink(&mut sink);
        decode::response(catalogue, Framing::Sized, frame, api, version, sink);
        (has_target && !has_error).then(|| Lookup {
            time: now,
            counts_from: now + min_stay,
            does_work: Arc::clone(&self.does_work),
        })
    }
}

/// A lookup, which is judged when its connection has another or ends.
#[derive(Clone)]
pub(super) struct Lookup {
    time: Instant,
    counts_from: Instant,
    does_work: Arc<AtomicBool>,
}

impl Lookup {
    /// Whether the client has stayed, and has used the connection for nothing else.
    fn is_unused(&self, now: Instant) -> bool {
        now >= self.counts_from && !self.does_work.load(Ordering::Relaxed)
    }
}

/// The latest series of unused lookups: its first and last time, and its length.
#[derive(Default)]
pub(super) struct Lookups(Option<(Instant, Instant, usize)>);

impl Lookups {
    /// Takes and counts a connection's `pending` lookup if the client has not used it by `now`.
    /// Returns whether the client keeps asking.
    pub(super) fn judge(&mut self, pending: &mut Option<Lookup>, now: Instant) -> bool {
        if pending.take_if(|lookup| lookup.is_unused(now)).is_none() {
            return false;
        }
        let series = self.0.filter(|&(_, last, _)| now - last <= MAX_INTERVAL);
        let (first, n_lookups) = series.map_or((now, 1), |(first, _, n)| (first, n + 1));
        self.0 = Some((first, now, n_lookups));
        n_lookups >= MIN_LOOKUPS && now - first >= MIN_PERIOD
    }
}

/// A connection with its first lookup.
#[derive(Clone)]
pub(super) struct Waiter {
    pub(super) ends: ClientEnds,
    /// The host that the client was told to connect to.
    pub(super) host: String,
    pub(super) lookup: Lookup,
}

impl Waiter {
    fn has_waited(&self, now: Instant) -> bool {
        self.lookup.is_unused(now) && now - self.lookup.time >= MIN_PERIOD
    }
}

/// Finds a client that stayed after a lookup, and did no work.
#[derive(Default)]
pub(super) struct Waiters {
    open: BTreeMap<ClientEnds, Waiter>,
    /// The latest that had waited when its connection ended.
    closed: Option<Waiter>,
}

impl Waiters {
    pub(super) fn add(&mut self, waiter: Waiter) {
        self.open.entry(waiter.ends).or_insert(waiter);
    }

    pub(super) fn close(&mut self, ends: ClientEnds, now: Instant) {
        if let Some(waiter) = self.open.remove(&ends)
            && waiter.has_waited(now)
        {
            self.closed = Some(waiter);
        }
    }

    pub(super) fn find(&self, now: Instant) -> Option<Waiter> {
        self.closed.iter().chain(self.open.values()).find(|waiter| waiter.has_waited(now)).cloned()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;
    use crate::protocol::encode::{body, request_frame, response_frame};
    use crate::protocol::schema::Direction;
    use Step::*;

    #[derive(Clone, Copy)]
    enum Step {
        AskForTopic,
        AskForMissingTopic,
        AskForAllTopics,
        Request(ApiKey),
        PauseMs(u64),
        Reconnect,
    }

    fn metadata(direction: Direction, values: &Json) -> Vec<u8> {
        let catalogue = Catalogue::current();
        let api = ApiKey::METADATA;
        let body = body(catalogue.api_plan(api, direction, 1).unwrap(), values).unwrap();
        match direction {
            Direction::Request => request_frame(catalogue, api, 1, 0, None, &body),
            Direction::Response => response_frame(catalogue, api, 1, 0, &body),
        }
    }

    /// The lookup, if any, that results from the Metadata exchange of `step`.
    fn ask(purpose: &Purpose, step: Step, now: Instant) -> Option<Lookup> {
        let topics = (!matches!(step, AskForAllTopics)).then(|| json!([{"Name": "t"}]));
        let request = metadata(Direction::Request, &json!({"Topics": topics}));
        purpose.note(ApiKey::METADATA, &request, now);
        let error = if matches!(step, AskForMissingTopic) { 3 } else { 0 };
        let topic = json!({"Name": "t", "ErrorCode": error, "Partitions": [{"LeaderId": 0}]});
        let response = metadata(Direction::Response, &json!({"Topics": [topic]}));
        purpose.lookup(&response, ApiKey::METADATA, 1, now)
    }

    /// Whether a client that repeats `steps` for `n_rounds` is found to keep asking.
    fn keeps_asking(n_rounds: usize, steps: &[Step]) -> bool {
        let mut now = Instant::now();
        let mut lookups = Lookups::default();
        let mut purpose = Purpose::default();
        let mut pending = None;
        let mut is_found = false;
        for step in steps.repeat(n_rounds) {
            match step {
                AskForTopic | AskForMissingTopic | AskForAllTopics => {
                    if let Some(lookup) = ask(&purpose, step, now) {
                        is_found |= lookups.judge(&mut pending, now);
                        pending.get_or_insert(lookup);
                    }
                }
                Request(api) => purpose.note(api, &[], now),
                PauseMs(ms) => now += Duration::from_millis(ms),
                Reconnect => {
                    is_found |= lookups.judge(&mut pending.take(), now);
                    purpose = Purpose::default();
                }
            }
        }
        is_found
    }

    #[test]
    fn finds_a_client_that_waits_or_bootstraps_again() {
        assert!(keeps_asking(7, &[AskForTopic, PauseMs(500)]));
        assert!(keeps_asking(7, &[AskForTopic, PauseMs(500), Reconnect]));
        let hello = Request(ApiKey::API_VERSIONS);
        assert!(keeps_asking(7, &[hello, PauseMs(500), AskForTopic, Reconnect]));
    }

    #[test]
    fn ignores_a_client_that_needs_no_other_broker() {
        assert!(!keeps_asking(7, &[AskForAllTopics, PauseMs(500)]));
        assert!(!keeps_asking(7, &[AskForMissingTopic, PauseMs(500)]));
        assert!(!keeps_asking(7, &[AskForTopic, PauseMs(499), Reconnect, PauseMs(500)]));
        let produce = Request(ApiKey::PRODUCE);
        assert!(!keeps_asking(7, &[AskForTopic, produce, PauseMs(500), Reconnect]));
    }

    #[test]
    fn needs_three_lookups_over_two_seconds_without_a_long_interval() {
        let every = |ms| [AskForTopic, PauseMs(ms), Reconnect];
        assert!(keeps_asking(3, &every(1_000)));
        assert!(!keeps_asking(3, &every(999)));
        assert!(!keeps_asking(2, &every(5_000)));
        assert!(keeps_asking(3, &every(15_000)));
        assert!(!keeps_asking(3, &every(15_001)));
    }
}
