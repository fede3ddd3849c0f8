//! Attributes the error codes of a response to its topics.
//!
//! A code concerns the topic whose struct encloses it, and the topics within the struct that has it.
//! That of the body concerns every topic.

use std::{collections::HashSet, sync::Arc};

use crate::protocol::event::{Descend, Node, Problem, Role, Shape, Sink, Value};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::Direction;
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{ConfigTopics, Exchange, Session};

/// The topics that have an error, as the index lists them; `None` if the request failed as a whole, or
/// its response cannot be read.
pub(super) fn failed_topics(session: &Session, exchange: &Exchange) -> Option<HashSet<String>> {
    let mut sink = ErrorSink { cluster: session.cluster(), ..ErrorSink::default() };
    session.decode_masked(exchange, Direction::Response, &mut sink)?;
    (sink.has_any && !sink.has_failed_whole).then_some(sink.failed)
}

#[derive(Default)]
struct ErrorSink {
    cluster: Arc<Cluster>,
    config_topics: ConfigTopics,
    /// The compounds that are open.
    levels: Vec<Level>,
    /// All topics so far.
    topics: Vec<String>,
    failed: HashSet<String>,
    has_any: bool,
    has_failed_whole: bool,
}

#[derive(Default)]
struct Level {
    is_body: bool,
    /// The number of topics before it.
    n_earlier: usize,
    has_topic: bool,
    has_error: bool,
    has_inner_error: bool,
}

impl Sink for ErrorSink {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        let is_body = matches!(node.shape, Shape::Body { .. });
        self.levels.push(Level { is_body, n_earlier: self.topics.len(), ..Level::default() });
        if node.role == Role::Records { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        let is_name = self.config_topics.is_name(node, value) || node.role == Role::TopicName;
        let Some(level) = self.levels.last_mut() else {
            return;
        };
        let topic = match (node.role, value) {
            (_, Value::String(name, _)) if is_name => String::from_utf8_lossy(name).into_owned(),
            (Role::TopicId, Value::Uuid(id)) => self.cluster.topic_or_id(id),
            (Role::ErrorCode, Value::Int16(code)) => {
                level.has_error |= code != 0;
                return;
            }
            _ => return,
        };
        level.has_topic = true;
        self.topics.push(topic);
    }

    fn leave(&mut self, _: usize) {
        let Some(level) = self.levels.pop() else {
            return;
        };
        self.has_any |= level.has_error;
        self.has_failed_whole |= level.is_body && level.has_error;
        if level.has_error || level.has_topic && level.has_inner_error {
            self.failed.extend(self.topics.drain(level.n_earlier..));
        }
        if let Some(outer) = self.levels.last_mut() {
            outer.has_inner_error |= level.has_error || level.has_inner_error;
        }
    }

    fn problem(&mut self, _: Problem) {}

    fn wants_content(&self) -> bool {
        false
    }
}
