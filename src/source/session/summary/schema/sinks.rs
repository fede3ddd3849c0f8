//! Collects the facts of a message from the decoder's events, or from a survey.

use uuid::Uuid;

use super::{Facts, add_if_new, content, metadata_log};
use crate::protocol::decode::{broker_rejects_records, count_records, count_records_in_pieces};
use crate::protocol::event::{
    Descend, Node, Problem, RejectedAt, Role, Section, Severity, Shape, Sink, Value,
};
use crate::protocol::explain::{Cluster, FactCollector};
use crate::protocol::schema::{Direction, FieldContent, OtherFieldKind, Plan, Surveyor};
use crate::protocol::wire::{BufferId, Pieces, Span};
use crate::source::session::{
    config_topics::ConfigTopics,
    record_counter::{RecordCounter, UnreadBytes},
};

/// A sink that collects facts from fields according to their roles.
pub(super) struct FactSink<'d> {
    pub(super) facts: &'d mut Facts,
    pub(super) cluster: &'d Cluster,
    pub(super) listener: &'d mut FactCollector,
    /// Whether the most recent topic is `__cluster_metadata`.
    pub(super) is_metadata_log: bool,
    pub(super) counter: RecordCounter,
    pub(super) unread: UnreadBytes,
    pub(super) config_topics: ConfigTopics,
}

/// Collects the same facts on the fast path.
pub(super) struct FactScanner<'d> {
    pub(super) sink: FactSink<'d>,
    pub(super) plan: &'static Plan,
    pub(super) direction: Direction,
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

    #[cold]
    fn accepts_unknown_tag(&self, tag: u32) -> bool {
        self.plan.other_fields().iter().all(|other| other.kind != OtherFieldKind::Tagged(tag))
    }

    #[inline(never)]
    fn accepts_content(&self, inside: FieldContent, bytes: &[u8]) -> bool {
        content::is_plainly_valid(inside, bytes)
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
        self.unread.enter(node.role);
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

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        self.unread.value(node.role, span, self.counter);
        let n_records = self.counter.value(node.role, value);
        self.facts.records = self.facts.records.saturating_add(n_records);
        let is_resource =
            node.section == Section::Request && self.config_topics.is_name(node, value);
        match (node.role, value) {
            (_, Value::String(name @ [_, ..], _)) if is_resource => _ = self.facts.topic(name),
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
        self.unread.leave();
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
