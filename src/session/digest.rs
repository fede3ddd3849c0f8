//! What `list` shows of a message's content, found while its bytes are at hand for indexing.

mod bodies;
mod log_names;

use std::{
    collections::{HashMap, hash_map::Entry},
    hash::BuildHasher,
    ops::Range,
};

use uuid::Uuid;

use super::{Facts, RequestHead, Summariser};
use crate::{
    decode::{
        Framing, are_refused, count_records, count_records_in_pieces, only_response, request,
        response,
    },
    event::{Descend, Node, Problem, Role, Severity, Shape, Sink, Value},
    explain::{Cluster, Fact, Listener},
    schema::{ApiKey, Catalogue, Direction, Plan, Surveyor},
    wire::{BufferId, Pieces, Span},
};
use bodies::{BEFORE_REST, Bodies, is_size_of, is_whole};
pub(super) use log_names::metadata_log_facts;

/// Finds topics, error codes, names and problems by decoding each message once into a sink that
/// keeps nothing else. Messages that name a topic by its id are listed under the name, once any
/// message of the capture had both (KIP-516), and under the id in base64 until then.
#[derive(Debug)]
pub struct Digest {
    catalogue: &'static Catalogue,
    bodies: Bodies,
    cluster: Cluster,
    listener: Listener,
    /// API and version of responses without request, where only one API can have sent them, by a
    /// hash of what follows their correlation id: most are like one before.
    orphans: HashMap<u64, Option<(ApiKey, i16)>>,
    /// Bytes of responses without request that may still be held against all definitions.
    orphans_left: usize,
}

/// So many bytes of different responses without request are held against all definitions: that
/// takes a hundred times as long as to read one of which the API is known, and a capture may have
/// nothing else.
const ORPHANS: usize = 2 << 20;

/// As many bytes as the shortest take time for.
const LEAST_ORPHAN: usize = 100;

impl Digest {
    /// A digest by the definitions of `catalogue`.
    pub fn new(catalogue: &'static Catalogue) -> Digest {
        Digest {
            catalogue,
            bodies: Bodies::new(catalogue),
            cluster: Cluster::default(),
            listener: Listener::default(),
            orphans: HashMap::new(),
            orphans_left: ORPHANS,
        }
    }

    /// A digest that starts with the names in `cluster`.
    pub(super) fn knowing(catalogue: &'static Catalogue, cluster: Cluster) -> Digest {
        Digest {
            cluster,
            ..Digest::new(catalogue)
        }
    }

    fn picker<'d>(&'d mut self, facts: &'d mut Facts) -> Picker<'d> {
        self.listener.clear();
        Picker {
            facts,
            cluster: &self.cluster,
            listener: &mut self.listener,
            is_metadata_log: false,
        }
    }

    /// Takes the facts from a body that is beyond doubt; `false` if it is not.
    #[inline(always)]
    fn survey(
        &mut self,
        body: Option<(&'static Plan, &[u8])>,
        direction: Direction,
        facts: &mut Facts,
    ) -> bool {
        let Some((plan, body)) = body else {
            return false;
        };
        self.survey_by(plan, direction, facts, |survey| plan.survey(body, survey))
    }

    /// The same of one in pieces.
    fn survey_in_pieces(
        &mut self,
        body: Option<(&'static Plan, Pieces<'_>)>,
        direction: Direction,
        facts: &mut Facts,
    ) -> bool {
        body.is_some_and(|(plan, body)| {
            self.survey_by(plan, direction, facts, |survey| {
                plan.survey_in_pieces(body, survey)
            })
        })
    }

    #[inline(always)]
    fn survey_by(
        &mut self,
        plan: &'static Plan,
        direction: Direction,
        facts: &mut Facts,
        survey: impl FnOnce(&mut Survey<'_>) -> Option<()>,
    ) -> bool {
        let is_done = survey(&mut Survey {
            picker: self.picker(facts),
            plan,
            direction,
        })
        .is_some();
        if !is_done {
            facts.clear();
        }
        is_done
    }

    #[inline(always)]
    fn read_response(&mut self, api: ApiKey, version: i16, frame: &[u8], facts: &mut Facts) {
        let catalogue = self.catalogue;
        let body = self.bodies.response(api, version, frame);
        if !self.survey(body, Direction::Response, facts) {
            let mut sink = self.picker(facts);
            response(catalogue, framing(frame), frame, api, version, &mut sink);
            doubt_throttle(facts);
        }
    }

    /// Remembers what the message names, for those that come later.
    fn learn(&mut self, facts: &Facts) {
        for fact in facts.names() {
            self.cluster.learn(fact);
        }
    }
}

impl Summariser for Digest {
    fn request(&mut self, head: &RequestHead, frame: &[u8], facts: &mut Facts) {
        let catalogue = self.catalogue;
        let body = self.bodies.request(head, frame);
        if !self.survey(body, Direction::Request, facts) {
            request(catalogue, framing(frame), frame, &mut self.picker(facts));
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
        holes: &[Range<usize>],
        facts: &mut Facts,
    ) {
        let (catalogue, cut) = (self.catalogue, Framing::Cut { holes });
        let sink = &mut self.picker(facts);
        match direction {
            Direction::Request => request(catalogue, cut, frame, sink),
            Direction::Response => response(catalogue, cut, frame, ApiKey(api_key), version, sink),
        };
        doubt_throttle(facts);
        self.learn(facts);
    }

    fn request_in_pieces(
        &mut self,
        head: &RequestHead,
        frame: Pieces<'_>,
        facts: &mut Facts,
    ) -> bool {
        let body = self.bodies.request_plan(head).and_then(|plan| {
            let size = { frame }.array()?;
            let mut body = frame;
            body.take(head.body_at as usize)?;
            is_size_of(size, frame.len()).then_some((plan, body))
        });
        let is_done = self.survey_in_pieces(body, Direction::Request, facts);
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
        let body = { frame }.array::<{ BEFORE_REST + 1 }>().and_then(|front| {
            let (plan, body_at) = self
                .bodies
                .response_plan(ApiKey(api_key), version, &front)?;
            let mut body = frame;
            body.take(body_at)?;
            is_size_of(*front.first_chunk()?, frame.len()).then_some((plan, body))
        });
        let is_done = self.survey_in_pieces(body, Direction::Response, facts);
        self.learn(facts);
        is_done
    }

    fn orphan(&mut self, frame: &[u8], facts: &mut Facts) {
        if !is_whole(frame) {
            return;
        }
        let hash = self.orphans.hasher().hash_one(frame.get(BEFORE_REST..));
        let left = self.orphans_left.checked_sub(frame.len().max(LEAST_ORPHAN));
        let only = match (self.orphans.entry(hash), left) {
            (Entry::Occupied(known), _) => *known.get(),
            (Entry::Vacant(_), None) => None,
            (Entry::Vacant(new), Some(left)) => {
                self.orphans_left = left;
                *new.insert(only_response(self.catalogue, Framing::Sized, frame))
            }
        };
        if let Some((api, version)) = only {
            self.read_response(api, version, frame, facts);
            // What may be is not told as what is.
            facts.keep_topics_and_errors();
        }
    }
}

/// In a response that does not fit its definition the time may have been read from any other field.
fn doubt_throttle(facts: &mut Facts) {
    if facts.problems > 0 {
        facts.throttle_ms = 0;
    }
}

/// A frame that ends early is one that the capture cut; an earlier layer took its size as true.
fn framing(frame: &[u8]) -> Framing<'static> {
    let size = frame.first_chunk().copied().map(u32::from_be_bytes);
    match size {
        Some(size) if frame.len() - 4 < size as usize => Framing::Cut { holes: &[] },
        _ => Framing::Sized,
    }
}

/// Keeps `fact`, unless an earlier message had it. Behind what is no longer what the message claims
/// to be, anything could be named.
fn note(fact: Option<Fact<'_>>, cluster: &Cluster, facts: &mut Facts) {
    if let Some(fact) = fact.filter(|&fact| cluster.lacks(fact))
        && facts.problems == 0
    {
        facts.name(fact);
    }
}

/// The sink: picks fields by their roles.
struct Picker<'d> {
    facts: &'d mut Facts,
    cluster: &'d Cluster,
    listener: &'d mut Listener,
    /// Whether the topic that was named last is `__cluster_metadata`.
    is_metadata_log: bool,
}

/// Takes the same from a survey.
struct Survey<'d> {
    picker: Picker<'d>,
    plan: &'static Plan,
    direction: Direction,
}

impl Surveyor for Survey<'_> {
    #[inline(always)]
    fn boundary(&mut self) {
        if self.plan.describes_cluster() {
            self.picker.listener.boundary();
        }
    }

    #[inline(always)]
    fn topic(&mut self, name: &[u8]) -> Option<()> {
        if self.plan.describes_cluster() {
            return self.picker.checked_topic(name);
        }
        self.picker.list_topic(name)
    }

    #[inline(never)]
    fn topic_id(&mut self, id: Uuid) {
        self.picker.topic_id(id);
    }

    fn node(&mut self, node: i32) {
        self.picker.listener.node(node);
    }

    #[inline(never)]
    fn host(&mut self, host: &str) {
        self.picker.host(host);
    }

    #[inline(never)]
    fn port(&mut self, port: i64) {
        self.picker.port(port);
    }

    fn error(&mut self, code: i16) {
        self.picker.facts.error(code);
    }

    fn throttle(&mut self, ms: i32) {
        self.picker.facts.throttle_ms = ms;
    }

    fn records_in_pieces(&mut self, pieces: Pieces<'_>) -> Option<()> {
        if self.picker.is_metadata_log {
            return None;
        }
        let n_records = count_records_in_pieces(self.plan, pieces)?;
        let facts = &mut self.picker.facts;
        facts.records = facts.records.saturating_add(n_records);
        self.picker.listener.boundary();
        Some(())
    }

    #[inline(never)]
    fn records(&mut self, bytes: &[u8]) {
        let n_records = count_records(self.direction, bytes, &mut self.picker);
        let facts = &mut self.picker.facts;
        facts.records = facts.records.saturating_add(n_records);
        facts.problems += u32::from(are_refused(self.plan, bytes));
        self.picker.listener.boundary();
        if self.picker.is_metadata_log {
            log_names::read(bytes, self.picker.cluster, self.picker.facts);
        }
    }
}

impl Picker<'_> {
    fn topic(&mut self, name: &str) {
        self.list_topic(name.as_bytes());
        note(self.listener.topic(name), self.cluster, self.facts);
    }

    #[inline(never)]
    fn checked_topic(&mut self, name: &[u8]) -> Option<()> {
        str::from_utf8(name).ok().map(|name| self.topic(name))
    }

    /// Takes a name beside which no id stands; `None` if it is no UTF-8.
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
            fact => note(fact, self.cluster, self.facts),
        }
    }

    fn host(&mut self, host: &str) {
        note(self.listener.host(host), self.cluster, self.facts);
    }

    fn port(&mut self, port: i64) {
        note(self.listener.port(port), self.cluster, self.facts);
    }
}

impl Sink for Picker<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.listener.boundary();
        match node.role {
            Role::Records | Role::Batch => return Descend::Into,
            // A compressed set counts as one message; to know better it would be decompressed.
            Role::Message => {
                self.facts.records = self.facts.records.saturating_add(1);
                return Descend::Into;
            }
            _ => {}
        }
        match node.shape {
            Shape::Array { of: "Record", .. } => Descend::Skip,
            // Numbers and ids in rows have no role that matters here.
            Shape::Array { of, .. } if of != "string" && !starts_upper(of) => Descend::Skip,
            Shape::Frame | Shape::Header { .. } | Shape::Content { .. } => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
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
            (Role::RecordsCount, Value::Int32(count)) => {
                let count = u32::try_from(count).unwrap_or(0);
                self.facts.records = self.facts.records.saturating_add(count);
            }
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {
        self.listener.boundary();
    }

    // A list shows nothing of it, and to look costs more than all the rest.
    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, problem: Problem) {
        if problem.severity > Severity::Note {
            self.facts.problems += 1;
        }
    }
}

fn starts_upper(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_uppercase())
}

#[cfg(test)]
mod tests;
