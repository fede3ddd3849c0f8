//! Finds which partitions the missing part of a response may concern. The lengths of its arrays exclude
//! the others: a response with one topic says nothing about a second.

use crate::protocol::event::{Descend, Node, Problem, Role, Shape, Sink, Value};
use crate::protocol::schema::Direction;
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::results::Target;
use crate::source::session::{Exchange, Session};

/// What a response declares beyond its last captured topic and partition.
#[derive(Default)]
pub(super) struct CutRows {
    /// For each open node, the number of elements that it has yet to enter, if it is an array.
    open: Vec<Option<u32>>,
    /// `None` if the response was cut before the first.
    n_more_topics: Option<u32>,
    /// Of the last topic; `None` if it was cut before the first.
    n_more_partitions: Option<u32>,
    /// Whether the last partition lacks its error code.
    awaits_code: bool,
}

impl CutRows {
    pub(super) fn of(session: &Session, exchange: &Exchange) -> CutRows {
        let mut rows = CutRows::default();
        session.raw_decode_dyn(exchange, Direction::Response, &mut rows);
        rows
    }

    /// Whether the result for `target` may be in the missing part. `last` has the last captured result.
    pub(super) fn may_have(&self, target: &Target, last: Option<&Target>) -> bool {
        match (target.partition, self.n_more_topics, self.n_more_partitions) {
            (Some(_), Some(0), Some(n_more)) if !self.awaits_code => {
                n_more > 0 && last.is_none_or(|last| last.topic == target.topic)
            }
            _ => true,
        }
    }

    fn n_more_elements(&self) -> Option<u32> {
        self.open.iter().rev().find_map(|&n_more| n_more)
    }
}

impl Sink for CutRows {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        if let (Some(_), Some(Some(n_more))) = (node.index, self.open.last_mut()) {
            *n_more = n_more.saturating_sub(1);
        }
        self.open.push(match node.shape {
            Shape::Array { len, .. } => len,
            _ => None,
        });
        if node.role == Role::Records { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, node: &Node, _: Value<'_>, _: Span) {
        match node.role {
            Role::TopicName | Role::TopicId => {
                (self.n_more_topics, self.n_more_partitions) = (self.n_more_elements(), None);
            }
            Role::Partition => {
                (self.n_more_partitions, self.awaits_code) = (self.n_more_elements(), true);
            }
            Role::ErrorCode => self.awaits_code = false,
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {
        self.open.pop();
    }

    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, _: Problem) {}
}
