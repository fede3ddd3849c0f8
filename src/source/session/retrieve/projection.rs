//! Decodes only the fields of a message that a caller will read.
//!
//! Invariant: every projected field has the same value, and the same masking, as in the full tree.
//!
//! Other structs, arrays and records are skipped without being decompressed. Messages with secret
//! or renamed fields are decoded in full, and so are the responses that may quote a secret.

use std::{collections::BTreeMap, sync::Arc};

use uuid::Uuid;

use crate::message::tree::{Builder, Tree, TreeBudget};
use crate::protocol::decode::{request, response};
use crate::protocol::event::{
    Descend, Node, Problem, RecordSet, RejectedAt, Role, Shape, Sink, Value,
};
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, Plan, Rename,
    secrets::{may_quote_secrets, secret_fields},
};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Exchange, Kind, Session};

/// The fields to keep of a value, by name. The projection of an array applies to each element. The
/// default keeps the value itself but none of its fields.
#[derive(Clone, Debug, Default)]
pub(crate) struct Projection {
    is_whole: bool,
    /// Whether the value's entries are counted or iterated over.
    is_enumerated: bool,
    members: BTreeMap<Box<str>, Projection>,
}

static WHOLE: Projection =
    Projection { is_whole: true, is_enumerated: false, members: BTreeMap::new() };

impl Projection {
    /// The projection that keeps everything.
    pub(crate) fn whole() -> &'static Projection {
        &WHOLE
    }

    /// Keeps the value at `path`, and returns its projection.
    pub(crate) fn keep(&mut self, path: &[String]) -> &mut Projection {
        path.iter().fold(self, |parent, name| {
            // Synthetic members, such as `_undecoded`, depend on all of their siblings.
            parent.is_whole |= name.starts_with('_');
            parent.members.entry(name.as_str().into()).or_default()
        })
    }

    pub(crate) fn is_whole(&self) -> bool {
        self.is_whole
    }

    /// Keeps all fields, at any depth.
    pub(crate) fn keep_whole(&mut self) {
        self.is_whole = true;
    }

    /// Keeps all entries: the fields of a struct, or the (projected) elements of an array.
    pub(crate) fn keep_entries(&mut self) {
        self.is_enumerated = true;
    }

    /// The projection of a field of a struct; `None` if the field is not kept.
    pub(crate) fn member(&self, name: &str) -> Option<&Projection> {
        if self.is_whole {
            return Some(self);
        }
        self.members.get(name)
    }

    /// The projection of a value that turns out to be a struct rather than an array.
    pub(crate) fn of_struct(&self) -> &Projection {
        if self.is_enumerated { &WHOLE } else { self }
    }
}

impl Session {
    /// Decodes a message into a tree whose body has at least the fields in `projection`, or
    /// its outline. Returns
    /// `None` if the message was not captured.
    pub(crate) fn decode_projected(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        projection: &Projection,
    ) -> Option<Tree> {
        let can_prune = |&(key, version): &(i16, i16)| {
            let plan = catalogue.api_plan(ApiKey(key), direction, version);
            exchange.kind == Kind::Api
                && !self.is_redacting
                && !projection.is_whole
                && !may_quote_secrets(ApiKey(key))
                && plan.is_some_and(has_independent_fields)
        };
        let Some((key, version)) = exchange.api.filter(can_prune) else {
            return Some(
                self.decode_message(catalogue, exchange, direction, TreeBudget::USUAL)?.tree,
            );
        };
        let mut frame = self.frame(exchange.message(direction)?);
        let bytes = std::mem::take(&mut frame.bytes).into_owned();
        let framing = frame.framing();
        let (tree, _) = Builder::with_cluster(self.cluster()).decode_within(
            TreeBudget::USUAL,
            bytes,
            |bytes, builder| {
                let sink = &mut Pruner {
                    builder,
                    body: projection,
                    open: Vec::with_capacity(TYPICAL_DEPTH),
                };
                match direction {
                    Direction::Request => request(catalogue, framing, bytes, sink),
                    Direction::Response => {
                        response(catalogue, framing, bytes, ApiKey(key), version, sink)
                    }
                }
            },
        );
        Some(tree)
    }
}

/// Whether a field can be read without the others. Masking depends on a secret's siblings, and a
/// renamed field appears under two names.
fn has_independent_fields(plan: &Plan) -> bool {
    secret_fields(plan.name).is_none() && Rename::of(plan.name).next().is_none()
}

/// Enough for the headers of a record in a Fetch response.
const TYPICAL_DEPTH: usize = 16;

/// Passes the events of projected fields to a tree builder, and has the decoder skip the others.
struct Pruner<'p> {
    builder: &'p mut Builder,
    body: &'p Projection,
    /// The open compounds, outermost first.
    open: Vec<Scope<'p>>,
}

/// Which children of an open compound are kept.
#[derive(Clone, Copy)]
enum Scope<'p> {
    /// The compound is not in the tree.
    Skipped,
    Whole,
    /// Only the body.
    Message,
    /// The projected fields of a struct, or of its tagged fields section.
    Fields(&'p Projection),
    /// All elements of an array, or all batches.
    Elements(&'p Projection),
    /// The one field inside a tagged field.
    Tagged(&'p Projection),
    /// The header of a batch, and its records only if they are projected.
    Batch(&'p Projection),
}

impl<'p> Pruner<'p> {
    fn scope_of(&self, node: &Node) -> Scope<'p> {
        let Some(&parent) = self.open.last() else {
            return Scope::Message;
        };
        let projection = match (parent, node.shape) {
            (Scope::Whole, _) => return Scope::Whole,
            (Scope::Message, Shape::Body { .. }) => return Scope::Fields(self.body),
            (Scope::Message | Scope::Skipped, _) => None,
            (Scope::Fields(_), Shape::TaggedFields { .. }) => return parent,
            (Scope::Fields(fields), _) => fields.member(node.name),
            (Scope::Batch(batch), _) => batch.member(node.name).map(|_| &WHOLE),
            (Scope::Elements(projection) | Scope::Tagged(projection), _) => Some(projection),
        };
        let Some(projection) = projection else {
            return Scope::Skipped;
        };
        let is_element = matches!(parent, Scope::Elements(_));
        match (node.role, node.shape) {
            _ if projection.is_whole => Scope::Whole,
            (Role::Records, _) | (_, Shape::Array { .. }) => Scope::Elements(projection),
            (Role::Batch, _) => Scope::Batch(projection),
            (Role::Message, _) => Scope::Whole,
            (_, Shape::TaggedField { .. }) => Scope::Tagged(projection),
            (_, Shape::Struct { .. }) if is_element => Scope::Fields(projection),
            (_, Shape::Struct { .. }) => Scope::Fields(projection.of_struct()),
            _ => Scope::Whole,
        }
    }
}

impl Sink for Pruner<'_> {
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        let scope = self.scope_of(node);
        self.open.push(scope);
        match scope {
            Scope::Skipped => Descend::Skip,
            _ => self.builder.enter(node, buffer, at),
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        let is_kept = match self.open.last() {
            Some(Scope::Message) => false,
            // The topic and the partition decide how records are decoded and masked.
            Some(Scope::Fields(fields)) => {
                fields.member(node.name).is_some()
                    || matches!(node.role, Role::TopicName | Role::TopicId | Role::Partition)
            }
            _ => true,
        };
        if is_kept {
            self.builder.value(node, value, span);
        }
    }

    fn leave(&mut self, at: usize) {
        if !matches!(self.open.pop(), Some(Scope::Skipped)) {
            self.builder.leave(at);
        }
    }

    fn problem(&mut self, problem: Problem) {
        self.builder.problem(problem);
    }

    fn rejection(&mut self, stage: RejectedAt, problem: Problem) {
        self.builder.rejection(stage, problem);
    }

    fn buffer(&mut self, buffer: BufferId, source: Span, bytes: &Arc<Vec<u8>>) {
        self.builder.buffer(buffer, source, bytes);
    }

    fn record_set(&mut self, describe: &dyn Fn() -> RecordSet) {
        // Deferring a batch decompresses it, which its header alone does not need.
        let has_records = match self.open.last() {
            Some(Scope::Elements(batch)) => batch.member("records").is_some(),
            scope => matches!(scope, Some(Scope::Whole)),
        };
        if has_records {
            self.builder.record_set(describe);
        }
    }

    fn topic_name(&self, id: Uuid) -> Option<&str> {
        self.builder.topic_name(id)
    }
}
