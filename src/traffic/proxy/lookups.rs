//! Recognises a client that is told where to connect, and keeps asking instead.
//!
//! A *lookup* is a Metadata request for named topics, or a FindCoordinator, whose response names a
//! leader or coordinator without any error. A client that can reach that broker has no reason to
//! repeat it soon.

use std::time::{Duration, Instant};

use crate::protocol::decode::{self, Framing};
use crate::protocol::event::{DynSink, FieldSink, Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Catalogue};

/// A healthy client repeats a lookup a few times as it starts.
const MIN_LOOKUPS: usize = 4;
const MIN_PERIOD: Duration = Duration::from_secs(2);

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
#[derive(Clone, Copy, Default)]
pub(super) struct Purpose {
    /// Whether it has sent more than preparatory requests.
    does_work: bool,
    /// Whether its latest Metadata request named topics.
    names_topics: bool,
}

impl Purpose {
    /// Notes a request, of which `head` is the start.
    pub(super) fn note(&mut self, api: ApiKey, head: &[u8]) {
        self.does_work |= !PREPARATORY.contains(&api);
        if api != ApiKey::METADATA || self.does_work {
            return;
        }
        self.names_topics = false;
        let mut read = |node: &Node, _: Value<'_>, _| self.names_topics |= node.name == "Name";
        let mut sink = FieldSink(Scope::BODY, &mut read);
        let sink = &mut DynSink(&mut sink);
        decode::request(Catalogue::current(), Framing::Sized, head, sink);
    }

    /// Whether a response completes a lookup, on a connection that has served nothing else.
    pub(super) fn is_lookup(self, frame: &[u8], (api, version): (ApiKey, i16)) -> bool {
        let asks = api == ApiKey::FIND_COORDINATOR || api == ApiKey::METADATA && self.names_topics;
        if self.does_work || !asks {
            return false;
        }
        let (mut has_target, mut has_error) = (api == ApiKey::FIND_COORDINATOR, false);
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("LeaderId", Value::Int32(0..)) => has_target = true,
            ("ErrorCode", Value::Int16(code)) => has_error |= code != 0,
            _ => {}
        };
        let mut sink = FieldSink(Scope::BODY, &mut read);
        let (catalogue, sink) = (Catalogue::current(), &mut DynSink(&mut sink));
        decode::response(catalogue, Framing::Sized, frame, api, version, sink);
        has_target && !has_error
    }
}

/// The latest series of lookups on a connection: its first and last time, and its length.
#[derive(Default)]
pub(super) struct Lookups(Option<(Instant, Instant, usize)>);

impl Lookups {
    /// Counts a lookup. Returns whether the client keeps asking.
    pub(super) fn add(&mut self, now: Instant) -> bool {
        let series = self.0.filter(|&(_, last, _)| now - last <= MAX_INTERVAL);
        let (first, n_lookups) = series.map_or((now, 1), |(first, _, n)| (first, n + 1));
        self.0 = Some((first, now, n_lookups));
        n_lookups >= MIN_LOOKUPS && now - first >= MIN_PERIOD
    }
}
