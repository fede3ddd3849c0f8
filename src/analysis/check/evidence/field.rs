//! Describes a field by its name and its enclosing structs, such as "`ErrorCode` in partition 2 of
//! topic orders". Unlike a path, such a description is valid in every version of a message.

use std::sync::Arc;

use super::Place;
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Code, Role, Shape, Value};
use crate::protocol::schema::Direction;
use crate::protocol::wire::{BufferId, Span};
use crate::source::record_scan::record_node;
use crate::source::session::Exchange;

/// The names that a field has in different APIs or versions, the preferred one first.
type Names = &'static [&'static str];

/// The type of the control record that aborts a transaction.
const ABORT: i64 = 0;

/// A field of a request, a response or a stored batch.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct FieldRef {
    side: Direction,
    /// The selectors of the structs that enclose the field, outermost first.
    within: Vec<Within>,
    target: Target,
}

/// Selects structs by one of their fields.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Within {
    /// The struct of a topic, selected by topic name or topic id.
    Topic(Arc<str>),
    Partition(i32),
    Group(Arc<str>),
    Int(Names, i64),
    /// Every batch, or entry of a message set.
    Batches,
    /// The batch or entry at this position in a partition's records.
    Batch(u32),
    /// The record at this position in the message.
    Record(u32),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Target {
    /// The first field with one of these names, preferring a field that is neither null nor an
    /// empty array. An empty list of names selects the enclosing struct.
    Named(Names),
    /// The field with one of these names and this value, which may be inside a record batch. If no
    /// field has the value, the name alone decides.
    Holding(Names, i64),
    /// The type of a control record that aborts a transaction.
    AbortMarker,
    /// The error code field with this value; `None` selects the first non-zero error code.
    Error(Option<i16>),
    /// The field at which the decoder reported a problem with this code, preferably at this span.
    Problem(Code, Option<Span>),
}

impl FieldRef {
    fn new(side: Direction, target: Target) -> FieldRef {
        FieldRef { side, within: Vec::new(), target }
    }

    /// A field of the request, or of a batch in a log segment.
    pub(in crate::analysis::check) fn request(names: Names) -> FieldRef {
        FieldRef::new(Direction::Request, Target::Named(names))
    }

    pub(in crate::analysis::check) fn response(names: Names) -> FieldRef {
        FieldRef::new(Direction::Response, Target::Named(names))
    }

    /// The response field that has one of these names and holds `value`.
    pub(in crate::analysis::check) fn holding(names: Names, value: i64) -> FieldRef {
        FieldRef::new(Direction::Response, Target::Holding(names, value))
    }

    pub(in crate::analysis::check) fn abort_marker() -> FieldRef {
        FieldRef::new(Direction::Response, Target::AbortMarker).in_batch()
    }

    /// The response field with this error code; `None` selects the first non-zero error code.
    pub(in crate::analysis::check) fn error(code: impl Into<Option<i16>>) -> FieldRef {
        FieldRef::new(Direction::Response, Target::Error(code.into()))
    }

    pub(in crate::analysis::check) fn problem(
        side: Direction,
        code: Code,
        span: Option<Span>,
    ) -> FieldRef {
        FieldRef::new(side, Target::Problem(code, span))
    }

    /// The field to cite if a whole exchange is the evidence: the request's API key, or the
    /// response's correlation id if the request was not captured.
    pub(in crate::analysis::check) fn identity(exchange: &Exchange) -> FieldRef {
        match exchange.request {
            Some(_) => FieldRef::request(&["request_api_key"]),
            None => FieldRef::response(&["correlation_id"]),
        }
    }

    pub(in crate::analysis::check) fn in_topic(self, topic: impl Into<Arc<str>>) -> FieldRef {
        self.enclosed(Within::Topic(topic.into()))
    }

    pub(in crate::analysis::check) fn in_partition(
        self,
        topic: impl Into<Arc<str>>,
        partition: i32,
    ) -> FieldRef {
        self.enclosed(Within::Partition(partition)).in_topic(topic)
    }

    /// Restricts the search for the field to one group, in messages that list several groups.
    pub(in crate::analysis::check) fn in_group(self, id: impl Into<Arc<str>>) -> FieldRef {
        self.enclosed(Within::Group(id.into()))
    }

    /// Restricts the search for the field to the struct that has an integer field with this value,
    /// such as a node id or producer id.
    pub(in crate::analysis::check) fn beside_int(
        self,
        names: Names,
        value: impl Into<i64>,
    ) -> FieldRef {
        self.inside(Within::Int(names, value.into()))
    }

    /// Searches for the field inside record batches, which are skipped by default.
    pub(in crate::analysis::check) fn in_batch(self) -> FieldRef {
        self.inside(Within::Batches)
    }

    pub(in crate::analysis::check) fn in_nth_batch(self, nth: u32) -> FieldRef {
        self.inside(Within::Batch(nth))
    }

    /// Restricts the search for the field to one record, given by its position in the message.
    pub(in crate::analysis::check) fn in_record(self, ordinal: u32) -> FieldRef {
        self.inside(Within::Record(ordinal))
    }

    /// Restricts the search for the field to the group, topic and partition of a field in the
    /// exchange's other message.
    pub(super) fn beside(mut self, other: &FieldRef) -> FieldRef {
        let shared = other.within.iter().filter(|within| {
            matches!(within, Within::Group(_) | Within::Topic(_) | Within::Partition(_))
        });
        self.within = shared.cloned().chain(self.within).collect();
        self
    }

    /// Whether the field is described as part of one topic.
    pub(super) fn is_in_topic(&self) -> bool {
        self.within.iter().any(|within| matches!(within, Within::Topic(_)))
    }

    /// The topic and index of the partition that the field is described as part of.
    pub(super) fn partition(&self) -> Option<(&str, i32)> {
        self.within.windows(2).find_map(|pair| match pair {
            [Within::Topic(topic), Within::Partition(index)] => Some((&**topic, *index)),
            _ => None,
        })
    }

    /// The error code that this describes in a response with `codes`; `None` for any other field.
    pub(super) fn error_code(&self, codes: &[i16]) -> Option<i16> {
        match self.target {
            Target::Error(wanted) => wanted.or(codes.first().copied()),
            _ => None,
        }
    }

    fn enclosed(mut self, within: Within) -> FieldRef {
        self.within.insert(0, within);
        self
    }

    fn inside(mut self, within: Within) -> FieldRef {
        self.within.push(within);
        self
    }

    /// Whether the field is in the request or the response.
    pub(crate) fn side(&self) -> Direction {
        self.side
    }

    /// Finds the field in a decoded message. If the message lacks the field, because of its version
    /// or missing bytes, returns the innermost enclosing struct. `None` only for an empty tree.
    pub(crate) fn find(&self, tree: &Tree) -> Option<NodeId> {
        self.find_with(tree, &StructIndex::default())
    }

    pub(super) fn find_with(&self, tree: &Tree, structs: &StructIndex) -> Option<NodeId> {
        let mut scopes = vec![tree.nodes().next()?];
        for (depth, within) in self.within.iter().enumerate() {
            let known = structs.0.get(within).filter(|_| depth == 0).cloned();
            match known.or_else(|| within.narrow(tree, &scopes)) {
                Some(inner) if inner.is_empty() => {
                    // A response that rejects a whole request or topic may omit the partitions, so
                    // the error code of the enclosing struct is cited.
                    let error = matches!(self.target, Target::Error(_));
                    let found = error.then(|| self.target.find(tree, &scopes)).flatten();
                    return found.or_else(|| nearest(tree, &scopes));
                }
                Some(inner) => scopes = inner,
                None => {}
            }
        }
        let anywhere = || match self.target {
            Target::Error(_) => self.target.find(tree, &[NodeId::ROOT]),
            _ => None,
        };
        self.target.find(tree, &scopes).or_else(anywhere).or_else(|| nearest(tree, &scopes))
    }

    /// The deferred batch of `tree` that must be open for the field to be found.
    pub(crate) fn batch(&self, tree: &Tree) -> Option<NodeId> {
        if !tree.is_outline() {
            return None;
        }
        let split = self.within.iter().position(|within| *within == Within::Batches);
        let (outer, inner) = self.within.split_at(split.unwrap_or(self.within.len()));
        let scopes = narrowed(tree, outer, NodeId::ROOT);
        let is_held =
            matches!(self.target, Target::Holding(..)) && !self.target.is_in(tree, &scopes);
        if split.is_none() && !is_held {
            return self.find(tree).filter(|&id| tree.deferred(id).is_some());
        }
        let has_field = |tree: &Tree, batch| self.target.is_in(tree, &narrowed(tree, inner, batch));
        subtrees(tree, &scopes).filter(|&id| tree.is_entry(id)).find(|&id| {
            match tree.opaque_batch_tree(id) {
                Some(part) => has_field(&part.tree, part.node),
                None => has_field(tree, id),
            }
        })
    }

    /// The side and path of the field that [`Self::find`] finds.
    pub(super) fn place(&self, tree: &Tree, structs: &StructIndex) -> Option<Place> {
        Some(Place::Field { side: self.side, path: tree.path(self.find_with(tree, structs)?) })
    }
}

/// The structs of a message by topic and by group, so that finding a field for each of thousands of
/// topics takes linear time.
#[derive(Default)]
pub(super) struct StructIndex(foldhash::HashMap<Within, Vec<NodeId>>);

impl StructIndex {
    pub(super) fn of(tree: &Tree) -> StructIndex {
        let mut structs = StructIndex::default();
        for key in fields(tree, &[NodeId::ROOT]) {
            let text = |bytes| Arc::from(String::from_utf8_lossy(bytes));
            let selector = match (tree.node(key).map(|node| node.role), tree.value(key)) {
                (Some(Role::TopicName), Some(Value::String(name, _))) => Within::Topic(text(name)),
                (Some(Role::GroupId), Some(Value::String(id, _))) => Within::Group(text(id)),
                (Some(Role::TopicId), Some(Value::Uuid(id))) => {
                    let name = tree.cluster().topic(id);
                    Within::Topic(name.map_or_else(|| id.to_string().into(), Arc::from))
                }
                _ => continue,
            };
            structs.0.entry(selector).or_default().extend(owner(tree, key));
        }
        structs
    }
}

impl Within {
    /// The structs below `scopes` that match this selector. Returns `None` if the message has no
    /// field to select by there, such as a group id.
    fn narrow(&self, tree: &Tree, scopes: &[NodeId]) -> Option<Vec<NodeId>> {
        let is_batch = |id: &NodeId| {
            tree.node(*id).is_some_and(|node| matches!(node.role, Role::Batch | Role::Message))
        };
        let mut selected = Vec::new();
        let mut undecided = Vec::new();
        match self {
            Within::Batches => selected.extend(subtrees(tree, scopes).filter(is_batch)),
            &Within::Batch(nth) => {
                let first = subtrees(tree, scopes).find(is_batch)?;
                selected
                    .extend(tree.children(tree.parent(first)?).filter(is_batch).nth(nth as usize));
            }
            &Within::Record(ordinal) => selected.extend(record_node(tree, ordinal)),
            _ => {
                let mut keys = fields(tree, scopes).filter(|&id| self.is_key(tree, id)).peekable();
                keys.peek()?;
                for key in keys {
                    match self.matches(tree, key) {
                        Some(true) => selected.extend(owner(tree, key)),
                        Some(false) => {}
                        None => undecided.extend(owner(tree, key)),
                    }
                }
            }
        }
        Some(if selected.is_empty() { undecided } else { selected })
    }

    fn is_key(&self, tree: &Tree, id: NodeId) -> bool {
        tree.value(id).is_some()
            && tree.node(id).is_some_and(|node| match self {
                Within::Topic(_) => matches!(node.role, Role::TopicName | Role::TopicId),
                Within::Partition(_) => node.role == Role::Partition,
                Within::Group(_) => node.role == Role::GroupId,
                Within::Int(names, _) => names.contains(&node.name),
                Within::Batches | Within::Batch(_) | Within::Record(_) => false,
            })
    }

    /// Whether the field `key` has the selected value. Returns `None` for a topic id without a
    /// known name, which may be the selected topic if that topic's name was inferred.
    fn matches(&self, tree: &Tree, key: NodeId) -> Option<bool> {
        Some(match (self, tree.value(key)?) {
            (Within::Topic(topic), Value::Uuid(id)) => {
                id.to_string() == **topic || tree.cluster().topic(id)? == &**topic
            }
            (Within::Topic(text) | Within::Group(text), Value::String(bytes, _)) => {
                String::from_utf8_lossy(bytes) == **text
            }
            (&Within::Partition(partition), value) => int(value) == Some(partition.into()),
            (&Within::Int(_, wanted), value) => int(value) == Some(wanted),
            _ => false,
        })
    }
}

/// The structs at or below `scope` that all of `selectors` select.
fn narrowed(tree: &Tree, selectors: &[Within], scope: NodeId) -> Vec<NodeId> {
    let selectors = selectors.iter().filter(|within| **within != Within::Batches);
    selectors.fold(vec![scope], |scopes, within| within.narrow(tree, &scopes).unwrap_or(scopes))
}

impl Target {
    /// Whether `scopes` have the field itself, and not only one of its name.
    fn is_in(self, tree: &Tree, scopes: &[NodeId]) -> bool {
        self.find(tree, scopes).is_some_and(|id| match self {
            Target::Holding(_, value) => tree.value(id).and_then(int) == Some(value),
            _ => true,
        })
    }

    fn find(self, tree: &Tree, scopes: &[NodeId]) -> Option<NodeId> {
        let is_named =
            |id, names: &[&str]| tree.node(id).is_some_and(|node| names.contains(&node.name));
        let int_at = |id| tree.value(id).and_then(int);
        match self {
            Target::Named(names) => {
                let named = |&name: &&str| fields(tree, scopes).find(|&id| is_named(id, &[name]));
                let mut found = names.iter().filter_map(named);
                found.clone().find(|&id| !is_empty(tree, id)).or_else(|| found.next())
            }
            Target::Holding(names, value) => subtrees(tree, scopes)
                .find(|&id| is_named(id, names) && int_at(id) == Some(value))
                .or_else(|| Target::Named(names).find(tree, scopes)),
            Target::AbortMarker => subtrees(tree, scopes).find(|&id| {
                tree.node(id).is_some_and(|node| node.role == Role::ControlType)
                    && int_at(id) == Some(ABORT)
            }),
            Target::Error(wanted) => fields(tree, scopes).find(|&id| {
                let code = int_at(id).unwrap_or(0);
                tree.node(id).is_some_and(|node| node.role == Role::ErrorCode)
                    && wanted.map_or(code != 0, |wanted| code == i64::from(wanted))
            }),
            Target::Problem(code, span) => {
                let mut same_code =
                    tree.problems().iter().filter(|found| found.problem.code == code);
                // A streaming decode gives the highest id to all buffers beyond it.
                let streamed = |span: Span| {
                    let id = u16::try_from(tree.buffer_number(span.buffer)).unwrap_or(u16::MAX);
                    Span { buffer: BufferId(id), ..span }
                };
                let exact = same_code.clone().find(|it| Some(streamed(it.problem.span)) == span);
                let found = exact.or_else(|| same_code.next())?;
                let Span { buffer, at, .. } = found.problem.span;
                // If a message ends early at its top level, its last field is cited.
                let enclosing = || Some(found.node).filter(|&id| !tree.path(id).is_empty());
                tree.at(buffer, at)
                    .or_else(enclosing)
                    .or_else(|| tree.at(buffer, at.checked_sub(1)?))
            }
        }
    }
}

fn subtrees<'t>(tree: &'t Tree, scopes: &'t [NodeId]) -> impl Iterator<Item = NodeId> + 't {
    let subtree = |&scope: &NodeId| std::iter::once(scope).chain(tree.descendants(scope));
    scopes.iter().flat_map(subtree)
}

/// The nodes below `scopes` in wire order, without the content of records fields.
fn fields<'t>(tree: &'t Tree, scopes: &'t [NodeId]) -> impl Iterator<Item = NodeId> + 't {
    scopes.iter().flat_map(move |&scope| {
        let end = tree.after(scope);
        let next = move |&id: &NodeId| match tree.node(id)?.role {
            Role::Records => tree.after(id),
            _ => tree.children(id).next().or_else(|| tree.after(id)),
        };
        std::iter::successors(tree.children(scope).next(), next)
            .take_while(move |&id| Some(id) != end)
    })
}

/// The struct that contains a field. An array element, such as a topic name in a list of names, is
/// returned itself.
fn owner(tree: &Tree, field: NodeId) -> Option<NodeId> {
    if tree.node(field)?.index.is_some() {
        return Some(field);
    }
    tree.ancestors(field).find(|&id| {
        let shape = tree.node(id).map(|node| node.shape);
        !matches!(shape, Some(Shape::TaggedFields { .. } | Shape::TaggedField { .. }))
    })
}

/// The node to cite in place of a missing field: the first enclosing struct. If that is the whole
/// message, its API key or correlation id is cited.
fn nearest(tree: &Tree, scopes: &[NodeId]) -> Option<NodeId> {
    let scope = *scopes.first()?;
    if !tree.path(scope).is_empty() {
        return Some(scope);
    }
    let identity = Target::Named(&["request_api_key", "correlation_id"]);
    identity
        .find(tree, &[NodeId::ROOT])
        .or_else(|| tree.nodes().rfind(|&id| tree.value(id).is_some()))
        .or(Some(scope))
}

fn is_empty(tree: &Tree, id: NodeId) -> bool {
    let shape = tree.node(id).map(|node| node.shape);
    matches!(tree.value(id), Some(Value::Null(_)))
        || matches!(shape, Some(Shape::Array { len: None | Some(0), .. }))
}

fn int(value: Value<'_>) -> Option<i64> {
    match value {
        Value::Int8(int) => Some(int.into()),
        Value::Int16(int) => Some(int.into()),
        Value::Int32(int) => Some(int.into()),
        Value::Int64(int) => Some(int),
        _ => None,
    }
}
