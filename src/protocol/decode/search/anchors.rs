//! The values of a request that its response repeats.

use foldhash::HashSet;

use crate::protocol::decode::{Framing, message::request};
use crate::protocol::event::{
    Descend, DynSink, Meaning, Names, Node, Problem, Role, Severity, Shape, Sink, Value,
};
use crate::protocol::schema::{ApiProperty, Catalogue};
use crate::protocol::wire::{BufferId, Span};

/// What a request says about the values of its response.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Anchors {
    pub(in crate::protocol::decode) correlation_id: Option<i32>,
    /// Whether the request was sent with a size prefix, so that its response should have one.
    pub(in crate::protocol::decode) has_size: bool,
    /// Every string and UUID that is not empty.
    texts: HashSet<Vec<u8>>,
    partitions: HashSet<i64>,
    n_partitions: usize,
    /// The roles for which the request names every value that the response may have.
    closed: Vec<Role>,
    /// Whether the request asks for all of something, continues a session or is malformed.
    is_open: bool,
}

impl Anchors {
    pub(crate) fn of(catalogue: &'static Catalogue, framing: Framing<'_>, bytes: &[u8]) -> Anchors {
        let mut anchors = Anchors::default();
        let header = request(catalogue, framing, bytes, &mut DynSink(&mut anchors));
        anchors.correlation_id = header.correlation_id;
        anchors.has_size = framing != Framing::Bare;
        // These responses assign partitions, whichever the request names.
        if anchors.is_open || header.api.is(ApiProperty::Assigning) {
            anchors.closed.clear();
        }
        anchors
    }

    /// The same for every repeat of the request.
    pub(in crate::protocol::decode) fn without_id(&self) -> Anchors {
        Anchors { correlation_id: None, ..self.clone() }
    }

    /// Whether the response may have only the request's values in fields of this role.
    pub(super) fn lists_all(&self, role: Role) -> bool {
        self.closed.contains(&role)
    }

    /// The bits that choose `text` among those of the request; `None` if it is not one of them.
    pub(super) fn text_bits(&self, text: &[u8]) -> Option<f64> {
        self.texts.contains(text).then(|| (self.texts.len() as f64).log2())
    }

    pub(super) fn partition_bits(&self, partition: i64) -> Option<f64> {
        self.partitions.contains(&partition).then(|| (self.partitions.len() as f64).log2())
    }

    /// The number of partitions that the response must have.
    pub(super) fn n_partitions(&self) -> Option<usize> {
        self.lists_all(Role::Partition).then_some(self.n_partitions)
    }
}

impl Sink for Anchors {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.is_open |= matches!(
            (node.shape, node.meaning),
            (Shape::Array { len: None, .. }, Meaning::Null(Names::NullAll))
                | (Shape::Struct { present: true, .. }, Meaning::Null(Names::NullFirst))
        );
        if node.role == Role::Records { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        match value {
            Value::String(text @ [_, ..], _) => self.texts.insert(text.to_vec()),
            Value::Uuid(id) if !id.is_nil() => self.texts.insert(id.into()),
            Value::Int32(partition) if node.role == Role::Partition => {
                self.n_partitions += 1;
                self.partitions.insert(partition.into())
            }
            Value::Int32(1..) => {
                self.is_open |= matches!(
                    node.meaning,
                    Meaning::Number(Names::FetchSessionEpoch | Names::ShareSessionEpoch)
                );
                return;
            }
            _ => return,
        };
        if is_identity(node.role) && !self.lists_all(node.role) {
            self.closed.push(node.role);
        }
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, problem: Problem) {
        self.is_open |= problem.severity == Severity::Error;
    }

    fn wants_content(&self) -> bool {
        false
    }
}

/// Whether fields of this role say what an element is about.
pub(super) fn is_identity(role: Role) -> bool {
    matches!(role, Role::TopicName | Role::TopicId | Role::Partition | Role::GroupId)
}
