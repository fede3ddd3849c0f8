//! Recognises a client that is told where to connect, and keeps asking instead.
//!
//! A *lookup* is a Metadata request for named topics, or a FindCoordinator, whose response names a
//! leader or coordinator without any error. A client that can reach that broker has no reason to
//! repeat it soon. One that cannot asks again, on the same connection or, if it bootstraps again, on
//! a new one.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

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

/// What a client sends to any broker before it turns to its leaders or coordinator.
const PREPARATORY: [ApiKey; 8] = [
    ApiKey::API_VERSIONS,
    ApiKey::SASL_HANDSHAKE,
    ApiKey::SASL_AUTHENTICATE,
    ApiKey::METADATA,
    ApiKey::FIND_COORDINATOR,
    ApiKey::INIT_PRODUCER_ID,
    ApiKey::GET_TELEMETRY_SUBSCRIPTIONS,
    ApiKey::PUSH_TELEMETRY,
];

/// What a client has used one connection for.
#[derive(Default)]
pub(super) struct Purpose {
    /// Whether it has sent more than preparatory requests.
    does_work: Arc<AtomicBool>,
    /// Whether its latest Metadata request named topics.
    names_topics: AtomicBool,
    last_request: Mutex<Option<Instant>>,
    /// Whether it has paused between two requests.
    has_stayed: AtomicBool,
}

impl Purpose {
    /// Notes a request, of which `head` is the start.
    pub(super) fn note(&self, api: ApiKey, head: &[u8]) {
        let mut last = self.last_request.lock().unwrap_or_else(PoisonError::into_inner);
        let previous = last.replace(Instant::now());
        if previous.is_some_and(|time| time.elapsed() >= MIN_STAY) {
            self.has_stayed.store(true, Ordering::Relaxed);
        }
        if !PREPARATORY.contains(&api) {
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
    pub(super) fn lookup(&self, frame: &[u8], (api, version): (ApiKey, i16)) -> Option<Lookup> {
        let min_stay = match api {
            ApiKey::FIND_COORDINATOR => Duration::ZERO,
            ApiKey::METADATA if !self.names_topics.load(Ordering::Relaxed) => return None,
            ApiKey::METADATA if self.has_stayed.load(Ordering::Relaxed) => Duration::ZERO,
            ApiKey::METADATA => MIN_STAY,
            _ => return None,
        };
        let (mut has_target, mut has_error) = (api == ApiKey::FIND_COORDINATOR, false);
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("LeaderId", Value::Int32(0..)) => has_target = true,
            ("ErrorCode", Value::Int16(code)) => has_error |= code != 0,
            _ => {}
        };
        let mut sink = FieldSink(Scope::BODY, &mut read);
        let (catalogue, sink) = (Catalogue::current(), &mut DynSink(&mut sink));
        decode::response(catalogue, Framing::Sized, frame, api, version, sink);
        (has_target && !has_error).then(|| Lookup {
            counts_from: Instant::now() + min_stay,
            does_work: Arc::clone(&self.does_work),
        })
    }
}

/// A lookup, which is judged when its connection has another or ends.
pub(super) struct Lookup {
    counts_from: Instant,
    does_work: Arc<AtomicBool>,
}

impl Lookup {
    /// Whether the client has stayed, and has used the connection for nothing else.
    pub(super) fn is_unused(&self) -> bool {
        Instant::now() >= self.counts_from && !self.does_work.load(Ordering::Relaxed)
    }
}

/// The latest series of unused lookups: its first and last time, and its length.
#[derive(Default)]
pub(super) struct Lookups(Option<(Instant, Instant, usize)>);

impl Lookups {
    /// Counts a lookup. Returns whether the client keeps asking.
    pub(super) fn add(&mut self) -> bool {
        let now = Instant::now();
        let series = self.0.filter(|&(_, last, _)| now - last <= MAX_INTERVAL);
        let (first, n_lookups) = series.map_or((now, 1), |(first, _, n)| (first, n + 1));
        self.0 = Some((first, now, n_lookups));
        n_lookups >= MIN_LOOKUPS && now - first >= MIN_PERIOD
    }
}
