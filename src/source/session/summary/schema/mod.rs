//! The default summariser, which extracts the facts that `list` shows using the message schemas.
//!
//! Well-formed messages take a fast path ([`Plan::survey`]); all others go through the decoder.

mod body;
mod metadata_log;

use std::{
    collections::{HashMap, hash_map::Entry},
    hash::BuildHasher,
    ops::Range,
};

use uuid::Uuid;

use super::{Facts, Summariser};
use crate::protocol::decode::{
    Framing, broker_rejects_records, count_records, count_records_in_pieces, only_response,
    request, response,
};
use crate::protocol::event::{
    Descend, Node, Problem, RejectedAt, Role, Severity, Shape, Sink, Value,
};
use crate::protocol::explain::{Cluster, ClusterFact, FactCollector};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan, Surveyor};
use crate::protocol::wire::{BufferId, Pieces, Span};
use crate::source::session::record_counter::RecordCounter;
use crate::traffic::kafka::RequestHeader;
use body::{BodyLocator, CORRELATION_ID_END, is_complete_frame, is_size_of};
pub(crate) use metadata_log::metadata_log_facts;

/// Extracts topics, error codes, cluster metadata and problem counts by decoding each message once.
///
/// A topic that a message identifies by id (KIP-516) is listed by name once any message in the
/// capture has contained both, and by its id in base64 until then.
#[derive(Debug)]
pub struct SchemaSummariser {
    catalogue: &'static Catalogue,
    bodies: BodyLocator,
    cluster: Cluster,
    listener: FactCollector,
    /// For responses without a request, the API and version if exactly one fits. The key is a hash
    /// of the bytes after the correlation id, since most such responses repeat.
    orphans: HashMap<u64, Option<(ApiKey, i16)>>,
    /// The remaining part of [`ORPHAN_BUDGET_BYTES`].
    orphan_budget: usize,
}

/// Bounds the bytes of distinct responses without a request that are tried against every schema.
/// That is a hundred times slower than decoding a known API, and a capture may contain nothing
/// else.
const ORPHAN_BUDGET_BYTES: usize = 2 << 20;

/// The minimum charge against that budget, to cover the fixed cost per response.
const MIN_ORPHAN_COST: usize = 100;

impl SchemaSummariser {
    /// A summariser that uses the schemas in `catalogue`.
    pub fn new(catalogue: &'static Catalogue) -> SchemaSummariser {
        SchemaSummariser {
            catalogue,
            bodies: BodyLocator::new(catalogue),
            cluster: Cluster::default(),
            listener: FactCollector::default(),
            orphans: HashMap::new(),
            orphan_budget: ORPHAN_BUDGET_BYTES,
        }
    }

    /// A summariser that starts with the names in `cluster`.
    pub(crate) fn with_cluster(
        catalogue: &'static Catalogue,
        cluster: Cluster,
    ) -> SchemaSummariser {
        SchemaSummariser { cluster, ..SchemaSummariser::new(catalogue) }
    }

    fn sink<'d>(&'d mut self, facts: &'d mut Facts) -> FactSink<'d> {
        self.listener.clear();
        FactSink {
            facts,
            cluster: &self.cluster,
            listener: &mut self.listener,
            is_metadata_log: false,
            counter: RecordCounter::default(),
        }
    }

    /// The fast path: extracts the facts from a well-formed body. Returns `false` for any other.
    #[inline(always)]
    fn try_fast_path(
        &mut self,
        body: Option<(&'static Plan, &[u8])>,
        direction: Direction,
        facts: &mut Facts,
    ) -> bool {
        let Some((plan, body)) = body else {
            return false;
        };
        self.run_scanner(plan, direction, facts, |scanner| plan.survey(body, scanner))
    }

    /// The fast path for a body that spans several packets.
    fn try_fast_path_in_pieces(
        &mut self,
        body: Option<(&'static Plan, Pieces<'_>)>,
        direction: Direction,
        facts: &mut Facts,
    ) -> bool {
        body.is_some_and(|(plan, body)| {
            self.run_scanner(plan, direction, facts, |scanner| plan.survey_in_pieces(body, scanner))
        })
    }

    #[inline(always)]
    fn run_scanner(
        &mut self,
        plan: &'static Plan,
        direction: Direction,
        facts: &mut Facts,
        scan: impl FnOnce(&mut FactScanner<'_>) -> Option<()>,
    ) -> bool {
        let is_done = scan(&mut FactScanner { sink: self.sink(facts), plan, direction }).is_some();
        if !is_done {
            facts.clear();
        }
        is_done
    }

    #[inline(always)]
    fn read_response(&mut self, api: ApiKey, version: i16, frame: &[u8], facts: &mut Facts) {
        let catalogue = self.catalogue;
        let body = self.bodies.response(api, version, frame);
        if !self.try_fast_path(body, Direction::Response, facts) {
            let mut sink = self.sink(facts);
            response(catalogue, framing(frame), frame, api, version, &mut sink);
            discard_unreliable_throttle(facts);
        }
    }

    /// Remembers the cluster metadata in a message for later messages.
    fn learn(&mut self, facts: &Facts) {
        for fact in facts.names() {
            self.cluster.learn(fact);
        }
    }
}

impl Summariser for SchemaSummariser {
    fn request(&mut self, head: &RequestHeader, frame: &[u8], facts: &mut Facts) {
        let catalogue = self.catalogue;
        let body = self.bodies.request(head, frame);
        if !self.try_fast_path(body, Direction::Request, facts) {
            request(catalogue, framing(frame), frame, &mut self.sink(facts));
        }
        self.learn(facts);
    }

    fn response(&mut self, api_key: i16, version: i16, frame: &[u8], facts: &mut Facts) {
        self.read_response(ApiKey(api_key), version, frame, facts);
        self.learn(facts);
    }

    fn with_holes(
        &mut self,
        direction: Direction,
        (api_key, version): (i16, i16),
        frame: &[u8],
        gaps: &[Range<usize>],
        facts: &mut Facts,
    ) {
        let (catalogue, framing) = (self.catalogue, Framing::Cut { holes: gaps });
        let sink = &mut self.sink(facts);
        match direction {
            Direction::Request => request(catalogue, framing, frame, sink),
            Direction::Response => {
                response(catalogue, framing, frame, ApiKey(api_key), version, sink)
            }
        };
        discard_unreliable_throttle(facts);
        self.learn(facts);
    }

    fn request_in_pieces(
        &mut self,
        head: &RequestHeader,
        frame: Pieces<'_>,
        facts: &mut Facts,
    ) -> bool {
        let body = self.bodies.request_plan(head).and_then(|plan| {
            let size = { frame }.array()?;
            let mut body = frame;
            body.take(head.body_at as usize)?;
            is_size_of(size, frame.len()).then_some((plan, body))
        });
        let is_done = self.try_fast_path_in_pieces(body, Direction::Request, facts);
        self.learn(facts);
        is_done
    }

    fn response_in_pieces(
        &mut self,
        api_key: i16,
        version: i16,
        frame: Pieces<'_>,
        facts: &mut Facts,
    ) -> bool {
        let body = { frame }.array::<{ CORRELATION_ID_END + 1 }>().and_then(|front| {
            let (plan, body_at) = self.bodies.response_plan(ApiKey(api_key), version, &front)?;
            let mut body = frame;
            body.take(body_at)?;
            is_size_of(*front.first_chunk()?, frame.len()).then_some((plan, body))
        });
        let is_done = self.try_fast_path_in_pieces(body, Direction::Response, facts);
        self.learn(facts);
        is_done
    }

    fn orphan(&mut self, frame: &[u8], facts: &mut Facts) {
        if !is_complete_frame(frame) {
            return;
        }
        let hash = self.orphans.hasher().hash_one(frame.get(CORRELATION_ID_END..));
        let left = self.orphan_budget.checked_sub(frame.len().max(MIN_ORPHAN_COST));
        let only = match (self.orphans.entry(hash), left) {
            (Entry::Occupied(known), _) => *known.get(),
            (Entry::Vacant(_), None) => None,
            (Entry::Vacant(new), Some(left)) => {
                self.orphan_budget = left;
                *new.insert(only_response(self.catalogue, Framing::Sized, frame))
            }
        };
        if let Some((api, version)) = only {
            self.read_response(api, version, frame, facts);
            // The API is only a guess, so report no more than topics and errors.
            facts.keep_topics_and_errors();
        }
    }
}

/// In a malformed response, the throttle time may have been read from another field.
fn discard_unreliable_throttle(facts: &mut Facts) {
    if facts.problems > 0 {
        facts.throttle_ms = 0;
    }
}

/// A frame shorter than its size prefix was truncated by the capture; framing has already accepted
/// the size.
fn framing(frame: &[u8]) -> Framing<'static> {
    let size = frame.first_chunk().copied().map(u32::from_be_bytes);
    match size {
        Some(size) if frame.len() - 4 < size as usize => Framing::Cut { holes: &[] },
        _ => Framing::Sized,
    }
}

/// Adds `fact` unless it is already known. After a decoding problem any value may be garbage, so
/// nothing is added.
fn add_if_new(fact: Option<ClusterFact<'_>>, cluster: &Cluster, facts: &mut Facts) {
    if let Some(fact) = fact.filter(|&fact| cluster.would_learn(fact))
        && facts.problems == 0
    {
        facts.name(fact);
    }
}

/// A sink that collects facts from fields according to their roles.
struct FactSink<'d> {
    facts: &'d mut Facts,
    cluster: &'d Cluster,
    listener: &'d mut FactCollector,
    /// Whether the most recent topic is `__cluster_metadata`.
    is_metadata_log: bool,
    counter: RecordCounter,
}

/// Collects the same facts on the fast path.
struct FactScanner<'d> {
    sink: FactSink<'d>,
    plan: &'static Plan,
    direction: Direction,
}

impl Surveyor for FactScanner<'_> {
    #[inline(always)]
    fn boundary(&mut self) {
        if self.plan.describes_cluster() {
            self.sink.listener.boundary();
        }
    }

    #[inline(always)]
    fn topic(&mut self, name: &[u8]) -> Option<()> {
        if self.plan.describes_cluster() {
            return self.sink.checked_topic(name);
        }
        self.sink.list_topic(name)
    }

    #[inline(never)]
    fn topic_id(&mut self, id: Uuid) {
        self.sink.topic_id(id);
    }

    fn node(&mut self, node: i32) {
        self.sink.listener.node(node);
    }

    #[inline(never)]
    fn host(&mut self, host: &str) {
        self.sink.host(host);
    }

    #[inline(never)]
    fn port(&mut self, port: i64) {
        self.sink.port(port);
    }

    fn error(&mut self, code: i16) {
        self.sink.facts.error(code);
    }

    fn throttle(&mut self, ms: i32) {
        self.sink.facts.throttle_ms = ms;
    }

    fn records_in_pieces(&mut self, pieces: Pieces<'_>) -> Option<()> {
        if self.sink.is_metadata_log {
            return None;
        }
        let n_records = count_records_in_pieces(self.plan, pieces)?;
        let facts = &mut self.sink.facts;
        facts.records = facts.records.saturating_add(n_records);
        self.sink.listener.boundary();
        Some(())
    }

    #[inline(never)]
    fn records(&mut self, bytes: &[u8]) {
        let n_records = count_records(self.direction, bytes, &mut self.sink);
        let facts = &mut self.sink.facts;
        facts.records = facts.records.saturating_add(n_records);
        facts.has_invalid_records |= broker_rejects_records(self.plan, bytes);
        self.sink.listener.boundary();
        if self.sink.is_metadata_log {
            metadata_log::read(bytes, self.sink.cluster, self.sink.facts);
        }
    }
}

impl FactSink<'_> {
    fn topic(&mut self, name: &str) {
        self.list_topic(name.as_bytes());
        add_if_new(self.listener.topic(name), self.cluster, self.facts);
    }

    #[inline(never)]
    fn checked_topic(&mut self, name: &[u8]) -> Option<()> {
        str::from_utf8(name).ok().map(|name| self.topic(name))
    }

    /// Adds a topic name that is not accompanied by an id; `None` if it is not UTF-8.
    #[inline(always)]
    fn list_topic(&mut self, name: &[u8]) -> Option<()> {
        self.is_metadata_log = name == Cluster::METADATA_LOG.as_bytes();
        self.facts.topic(name)
    }

    fn topic_id(&mut self, id: Uuid) {
        if id.is_nil() {
            return;
        }
        self.is_metadata_log = id == Cluster::METADATA_LOG_ID;
        match self.listener.topic_id(id) {
            None => match self.cluster.topic(id) {
                Some(name) => _ = self.facts.topic(name.as_bytes()),
                None => self.facts.unnamed_topic(id),
            },
            fact => add_if_new(fact, self.cluster, self.facts),
        }
    }

    fn host(&mut self, host: &str) {
        add_if_new(self.listener.host(host), self.cluster, self.facts);
    }

    fn port(&mut self, port: i64) {
        add_if_new(self.listener.port(port), self.cluster, self.facts);
    }
}

impl Sink for FactSink<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.listener.boundary();
        self.counter.enter(node.role);
        if matches!(node.role, Role::Records | Role::Batch | Role::Message) {
            return Descend::Into;
        }
        match node.shape {
            Shape::Array { of: "Record", .. } => Descend::Skip,
            // Arrays of numbers and ids contain no facts.
            Shape::Array { of, .. } if of != "string" && !starts_upper(of) => Descend::Skip,
            Shape::Frame | Shape::Header { .. } | Shape::Content { .. } => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        let n_records = self.counter.value(node.role, value);
        self.facts.records = self.facts.records.saturating_add(n_records);
        match (node.role, value) {
            (Role::TopicName, Value::String(name, _)) => {
                self.topic(&String::from_utf8_lossy(name));
            }
            (Role::TopicId, Value::Uuid(id)) => self.topic_id(id),
            (Role::BrokerId, Value::Int32(node)) => self.listener.node(node),
            (Role::Host, Value::String(host, _)) => self.host(&String::from_utf8_lossy(host)),
            (Role::Port, Value::Int32(port)) => self.port(port.into()),
            (Role::Port, Value::Uint16(port)) => self.port(port.into()),
            (Role::ErrorCode, Value::Int16(code)) => self.facts.error(code),
            (Role::Throttle, Value::Int32(ms)) => self.facts.throttle_ms = ms,
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {
        self.listener.boundary();
    }

    // Lists do not show decoded content, and decoding it costs more than everything else.
    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, problem: Problem) {
        self.counter.problem(&problem);
        if problem.severity > Severity::Note {
            self.facts.problems += 1;
        }
    }

    fn rejection(&mut self, stage: RejectedAt, _: Problem) {
        self.facts.has_invalid_records |= stage == RejectedAt::Validation;
    }
}

fn starts_upper(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_uppercase())
}

#[cfg(test)]
mod tests;
