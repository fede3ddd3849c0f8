//! Reads the fields at given paths of a message into a [`Digest`], without building a tree.
//!
//! A path is the names of fields with dots between them, as in `Topics.Partitions.FetchOffset`. Each
//! struct on a path also gives its topic and partition, and an int64 of a partition is its number. Of
//! an array of structs at the end of a path, only the length is read.

use super::digest::{Digest, Partition};
use crate::analysis::history::fields::FieldCollector;
use crate::analysis::model::ExchangeFields;
use crate::protocol::event::{Descend, Meaning, Node, Prefix, Problem, Role, Shape, Sink, Value};
use crate::protocol::explain::{self, ClusterLookup};
use crate::protocol::records::Attributes;
use crate::protocol::schema::{ApiKey, Direction};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::results::{Compound, FORWARDED_FIELDS, Subject, Subjects, TopicNames};

/// At most 32 paths.
pub(super) type Paths = &'static [&'static str];

/// The longest encoding of an array's length.
const MAX_LENGTH_BYTES: usize = 5;

/// The two messages of an exchange, or those in its envelopes.
#[derive(Clone, Copy)]
pub(super) struct Messages<'a> {
    pub row: ExchangeFields<'a>,
}

impl Messages<'_> {
    /// All topics, partitions and other subjects.
    pub(super) fn subjects(self, direction: Direction) -> Digest {
        let ExchangeFields { session, index, exchange, .. } = self.row;
        let Subjects { is_whole, topics, partitions, names, .. } =
            session.subjects(index, exchange, direction).unwrap_or_default();
        let partitions = partitions.into_iter().map(|(topic, index)| Partition::new(topic, index));
        Digest { is_whole, topics, partitions: partitions.collect(), names, ..Digest::default() }
            .sorted()
    }

    pub(super) fn forwarded_api(self) -> Option<ApiKey> {
        self.read(Direction::Request, &[]).forwarded_api
    }

    pub(super) fn read(self, direction: Direction, paths: Paths) -> Digest {
        self.digest(direction, paths, true)
    }

    /// Reads only the lengths of the arrays on the paths.
    pub(super) fn lengths(self, direction: Direction, paths: Paths) -> Digest {
        self.digest(direction, paths, false)
    }

    fn digest(self, direction: Direction, paths: Paths, wants_values: bool) -> Digest {
        let ExchangeFields { session, index, exchange, .. } = self.row;
        let message = exchange.message(direction);
        let Some(message) = message.filter(|_| !session.is_misread(exchange, direction)) else {
            return Digest::default();
        };
        let gap = session.first_gap(message);
        let api = exchange.api_key();
        let mut reader = Reader {
            topic_names: TopicNames::new(session, index),
            direction,
            paths,
            wants_values,
            end: gap.unwrap_or(usize::MAX),
            wants_content: [ApiKey::ENVELOPE, ApiKey::SYNC_GROUP, ApiKey::SASL_AUTHENTICATE]
                .contains(&api),
            is_outside: api == ApiKey::ENVELOPE,
            is_skipping: false,
            is_batch_whole: false,
            has_malformed_content: false,
            levels: Vec::with_capacity(8),
            fields: FieldCollector::default(),
            digest: Digest::default(),
        };
        let decoded = session.decode_masked(exchange, direction, &mut reader);
        if reader.has_malformed_content || reader.is_outside {
            return Digest::default();
        }
        let is_whole = gap.is_none() && decoded.is_some_and(|it| it.plan.is_some());
        Digest { is_whole, fields: reader.fields.finish(), ..reader.digest }.sorted()
    }
}

struct Reader<'a> {
    topic_names: TopicNames<'a>,
    direction: Direction,
    paths: Paths,
    wants_values: bool,
    /// The offset of the first gap.
    end: usize,
    wants_content: bool,
    /// Whether the message is an envelope whose content has not begun.
    is_outside: bool,
    /// Whether the innermost compound is skipped, and so has no level.
    is_skipping: bool,
    is_batch_whole: bool,
    has_malformed_content: bool,
    levels: Vec<Level>,
    fields: FieldCollector,
    digest: Digest,
}

/// An open compound.
struct Level {
    compound: Compound,
    place: Place,
    /// Whether `Reader::fields` has it. An element is passed on only once it has a value.
    is_collected: bool,
}

/// A node's position among the paths.
#[derive(Clone, Copy)]
struct Place {
    /// A bit for each path that leads through it.
    paths: u32,
    /// Where the name of its child starts in those paths.
    child_at: usize,
}

impl Place {
    const BODY: Place = Place { paths: u32::MAX, child_at: 0 };
}

impl Reader<'_> {
    fn paths_through(&self, place: Place) -> impl Iterator<Item = (usize, &'static str)> {
        let paths = self.paths.iter().copied().enumerate();
        paths.filter(move |(bit, _)| place.paths >> bit & 1 == 1)
    }

    /// The place of `node` in the innermost compound.
    fn place_of(&self, node: &Node) -> Place {
        let outer = self.levels.last().map_or(Place::BODY, |level| level.place);
        let is_wrapper = matches!(
            node.shape,
            Shape::Message { .. }
                | Shape::Body { .. }
                | Shape::TaggedFields { .. }
                | Shape::TaggedField { .. }
        );
        if is_wrapper || node.index.is_some() {
            return outer;
        }
        let name_end = outer.child_at + node.name.len();
        let mut place = Place { paths: 0, child_at: name_end + 1 };
        for (bit, path) in self.paths_through(outer) {
            let leads_here = matches!(path.as_bytes().get(name_end), None | Some(b'.'))
                && path.as_bytes().get(outer.child_at..name_end) == Some(node.name.as_bytes());
            place.paths |= u32::from(leads_here) << bit;
        }
        place
    }

    /// Counts an array on a path, and returns whether its elements are wanted.
    fn array(&mut self, place: Place, element: &str, len: Option<u32>) -> bool {
        let Some((_, path)) = self.paths_through(place).max_by_key(|(_, path)| path.len()) else {
            return false;
        };
        let own_path = path.get(..place.child_at - 1).unwrap_or_default();
        let lengths = &mut self.digest.lengths;
        match (lengths.iter_mut().find(|(path, _)| *path == own_path), len) {
            (_, None) => {}
            (Some((_, total)), Some(len)) => *total += len as usize,
            (None, Some(len)) => lengths.push((own_path, len as usize)),
        }
        path.len() > own_path.len() || element.starts_with(char::is_lowercase)
    }

    /// Passes the open compounds to the collector.
    fn collect_levels(&mut self) {
        for level in self.levels.iter_mut().filter(|level| !level.is_collected) {
            level.is_collected = true;
            self.fields.enter(&level.compound.node, BufferId::FRAME, 0);
        }
    }

    fn collect(&mut self, node: &Node, value: Value<'_>, span: Span) {
        let text = match (value, node.meaning) {
            (Value::Int8(_) | Value::Bool(_), Meaning::Choice(_)) => {
                explain::meaning(node, &value, ClusterLookup::default()).map(String::from)
            }
            (Value::Float64(number), _) => Some(number.to_string()),
            _ => None,
        };
        let value = text.as_ref().map_or(value, |it| Value::String(it.as_bytes(), Prefix::None));
        self.collect_levels();
        self.fields.value(node, value, span);
    }

    /// Reads a leaf that says what its struct is about. Returns whether it is part of a partition.
    fn read_subject(&mut self, node: &Node, value: Value<'_>) -> bool {
        let level = self.levels.last_mut();
        match level.and_then(|level| level.compound.read(node, value, &mut self.topic_names)) {
            Some(Subject::Partition(topic, index)) => {
                self.digest.partitions.push(Partition::new(topic, index));
                return true;
            }
            Some(Subject::Topic(topic)) => self.digest.topics.push(topic),
            _ => {}
        }
        false
    }

    /// The partition that the innermost compound belongs to.
    fn partition(&mut self) -> Option<&mut Partition> {
        let is_in_partition =
            matches!(self.levels.last()?.compound.subject, Subject::Partition(..));
        self.digest.partitions.last_mut().filter(|_| is_in_partition)
    }

    /// Whether to enter a compound. Notes what its node tells, such as the length of an array.
    fn is_wanted(&mut self, node: &Node, place: Place, at: usize) -> bool {
        let outer = self.levels.last().map(|level| level.compound.node.role);
        let batches = &mut self.digest.batches;
        match (node.role, node.shape) {
            _ if at >= self.end => false,
            // Only a response has markers.
            (Role::Batch, _) => self.direction == Direction::Response,
            (Role::Message, _) => !batches.has_compressed_message,
            (role, _) if matches!(outer, Some(Role::Batch | Role::Message)) => {
                batches.has_compressed_message |=
                    role == Role::Compressed && outer == Some(Role::Message);
                false
            }
            (Role::Records, Shape::Content { len, .. }) => {
                self.partition().into_iter().for_each(|it| it.has_records = len > 0);
                place.paths != 0
            }
            (_, Shape::Frame) => false,
            // Only a forwarded header is inside a body.
            (_, Shape::Header { .. }) => self.wants_content && self.levels.len() > 1,
            (_, Shape::Array { of, len }) => {
                if len.is_some()
                    && place.paths != 0
                    && let Some(partition) = self.partition()
                {
                    partition.brokers.get_or_insert_default();
                }
                (self.end == usize::MAX || at + MAX_LENGTH_BYTES <= self.end)
                    && self.array(place, of, len)
            }
            _ => place.paths != 0,
        }
    }
}

impl Sink for Reader<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, at: usize) -> Descend {
        let is_forwarded = self.is_outside && FORWARDED_FIELDS.contains(&node.name);
        self.is_outside &= !is_forwarded;
        let place = if is_forwarded { Place::BODY } else { self.place_of(node) };
        self.is_skipping = !is_forwarded && !self.is_wanted(node, place, at);
        if self.is_skipping {
            return Descend::Skip;
        }
        // The content of an envelope takes the place of its body.
        let shape = if is_forwarded { Shape::Body { version: 0 } } else { node.shape };
        let outer = self.levels.last().map(|level| &level.compound);
        let compound = Compound::new(Node { shape, ..*node }, outer);
        self.levels.push(Level { compound, place, is_collected: false });
        // An empty array says something too.
        if matches!(shape, Shape::Array { len: Some(0), .. }) {
            self.collect_levels();
        }
        Descend::Into
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        if !self.wants_values {
            return;
        }
        let is_layout = matches!(
            node.role,
            Role::Length { .. } | Role::Size { .. } | Role::Encoding | Role::TaggedCount
        );
        let outer = self.levels.last().map(|level| &level.compound.node);
        let Some(outer) = outer.map(|node| (node.role, node.shape)) else {
            return;
        };
        if is_layout || node.role == Role::Secret || self.is_outside || span.end() > self.end {
            return;
        }
        match (outer, value) {
            ((_, Shape::Header { .. }), Value::Int16(key)) if node.role == Role::ApiKey => {
                self.digest.forwarded_api = Some(ApiKey(key));
            }
            ((Role::Batch, _), Value::Uint32(_)) => {
                self.is_batch_whole = matches!(node.role, Role::Checksum { computed: Some(_) });
            }
            ((Role::Batch, _), Value::Int16(bits)) if node.name == "attributes" => {
                match Attributes(bits) {
                    it if it.is_control() && it.is_transactional() => {
                        self.digest.batches.n_markers += u32::from(self.is_batch_whole);
                    }
                    _ => self.digest.batches.has_data = true,
                }
            }
            ((Role::Batch | Role::Message | Role::Records, _) | (_, Shape::Header { .. }), _) => {}
            _ if self.read_subject(node, value) => {}
            _ if self.place_of(node).paths == 0 => {}
            _ => match (self.partition(), value) {
                (Some(partition), Value::Int64(number)) => {
                    match partition.number {
                        None => partition.number = Some(number),
                        Some(_) => partition.next_number = partition.next_number.or(Some(number)),
                    }
                    self.digest.number_node.get_or_insert(*node);
                }
                (Some(partition), Value::Int32(id))
                    if node.index.is_some() || node.name == "BrokerId" =>
                {
                    partition.brokers.get_or_insert_default().push(id);
                }
                // It stands for no broker or epoch, and most partitions have it.
                (Some(_), Value::Int32(-1)) => {}
                _ => self.collect(node, value, span),
            },
        }
    }

    fn leave(&mut self, at: usize) {
        let is_skipped = std::mem::take(&mut self.is_skipping);
        let Some(level) = self.levels.pop_if(|_| !is_skipped) else {
            return;
        };
        if level.is_collected {
            self.fields.leave(at);
        }
        self.digest.topics.extend(level.compound.into_own_topic());
    }

    fn problem(&mut self, problem: Problem) {
        self.has_malformed_content |= self.wants_content && problem.is_malformed_content();
    }

    fn wants_content(&self) -> bool {
        self.wants_content
    }

    fn keeps_nodes(&self) -> bool {
        false
    }
}
