//! Collects the few values of a message that its line of `info` may name, without building a tree.

use std::{ops::Range, sync::Arc};

use uuid::Uuid;

use super::phrases::shortened;
use crate::analysis::model::ExchangeFields;
use crate::protocol::event::{Descend, Meaning, Node, Problem, Role, Shape, Sink, Value};
use crate::protocol::explain::{self, Cluster, ClusterLookup};
use crate::protocol::schema::{ApiKey, Direction};
use crate::protocol::wire::{BufferId, Span};

/// The most fields inside arrays that are kept. A line names only the first few.
const MAX_NESTED_FIELDS: usize = 64;

/// The characters that are shown of a topic id without a name.
const ID_CHARS: usize = 8;

/// Arrays of which only the length matters, unless they may hold an error code.
const COUNTED: [&str; 11] = [
    "AbortedTransactions",
    "ApiKeys",
    "Assignments",
    "Brokers",
    "FinalizedFeatures",
    "ForgottenTopicsData",
    "IsrNodes",
    "Protocols",
    "ReplicaNodes",
    "SupportedFeatures",
    "Synonyms",
];

/// The strings that name a struct with an error code, besides its topic.
const SUBJECTS: [&str; 4] = ["GroupId", "Key", "ResourceName", "TransactionalId"];

/// What a message says, up to its first gap and without its secrets. It is empty if the message is
/// missing or misread.
#[derive(Default)]
pub(super) struct Digest {
    pub is_whole: bool,
    /// In wire order. An element of an array has the name of that array.
    pub fields: Vec<Field>,
    /// The text of all strings in `fields`.
    text: String,
    pub topics: Vec<String>,
    pub partitions: Vec<Partition>,
    pub failures: Vec<Failure>,
}

pub(super) struct Field {
    pub name: &'static str,
    pub role: Role,
    pub is_nested: bool,
    pub datum: Datum,
}

pub(super) enum Datum {
    /// With its name, if it is a flag, a type of resource or a time.
    Int(i64, Option<String>),
    Text(Range<usize>),
    /// The length of an array; `None` if it is null.
    Len(Option<u32>),
}

#[derive(Clone, Copy)]
pub(super) struct Partition {
    /// An index into the topics.
    pub topic: Option<usize>,
    pub index: i32,
    pub has_records: bool,
}

/// The occurrences of one error code.
pub(super) struct Failure {
    pub code: i16,
    /// The partition, topic or other subject of the first; empty for the whole request.
    pub subject: String,
    pub count: usize,
}

impl Digest {
    pub(super) fn of(
        row: ExchangeFields<'_>,
        direction: Direction,
        max_name_chars: usize,
    ) -> Digest {
        let ExchangeFields { session, index, exchange } = row;
        let message = exchange.message(direction);
        let Some(message) = message.filter(|_| !session.is_misread(exchange, direction)) else {
            return Digest::default();
        };
        let gap = (!message.is_fully_captured())
            .then(|| session.frame(message).missing.first().map_or(0, |gap| gap.start));
        let is_response = direction == Direction::Response;
        let mut reader = Reader {
            digest: Digest::default(),
            cluster: None,
            row,
            max_name_chars,
            end: gap.unwrap_or(usize::MAX),
            wants_errors: is_response && !index.errors(exchange).is_empty(),
            wants_content: is_response && exchange.api_key() == ApiKey::SYNC_GROUP,
            levels: Vec::with_capacity(8),
        };
        let decoded = session.decode_masked(exchange, direction, &mut reader);
        let is_whole = gap.is_none() && decoded.is_some_and(|it| it.plan.is_some());
        Digest { is_whole, ..reader.digest }
    }

    /// The first field with this name, if it is a number.
    pub(super) fn int(&self, name: &str) -> Option<i64> {
        self.ints(name).next().map(|(number, _)| number)
    }

    /// The numbers in the fields with this name, and what they stand for.
    pub(super) fn ints(&self, name: &str) -> impl Iterator<Item = (i64, Option<&str>)> {
        self.named(name).filter_map(|datum| match datum {
            Datum::Int(number, meaning) => Some((*number, meaning.as_deref())),
            _ => None,
        })
    }

    /// The first string with this name; empty if there is none.
    pub(super) fn text(&self, name: &str) -> &str {
        self.texts(name).next().unwrap_or_default()
    }

    pub(super) fn texts(&self, name: &str) -> impl Iterator<Item = &str> {
        self.named(name).filter_map(|datum| self.text_of(datum))
    }

    pub(super) fn text_of(&self, datum: &Datum) -> Option<&str> {
        match datum {
            Datum::Text(range) => self.text.get(range.clone()),
            _ => None,
        }
    }

    /// The length of the first array with this name; `None` if that is null or absent.
    pub(super) fn len(&self, name: &str) -> Option<usize> {
        let first = self.named(name).find_map(|datum| match datum {
            Datum::Len(len) => Some(*len),
            _ => None,
        });
        first.flatten().map(|len| len as usize)
    }

    /// A partition as Kafka writes it, such as `orders-0`.
    pub(super) fn label(&self, partition: Partition) -> String {
        match partition.topic.and_then(|idx| self.topics.get(idx)) {
            Some(topic) => format!("{topic}-{}", partition.index),
            None => format!("partition {}", partition.index),
        }
    }

    /// What a message that is cut begins with.
    pub(super) fn first_subject(&self) -> String {
        let partition = self.partitions.first().map(|&first| self.label(first));
        let group = Some(self.text("GroupId").to_owned()).filter(|group| !group.is_empty());
        let first = group.or(partition).or_else(|| self.topics.first().cloned());
        first.map(|subject| subject + ", …").unwrap_or_default()
    }

    fn named(&self, name: &str) -> impl Iterator<Item = &Datum> {
        self.fields.iter().filter(move |field| field.name == name).map(|field| &field.datum)
    }
}

struct Reader<'a> {
    digest: Digest,
    row: ExchangeFields<'a>,
    max_name_chars: usize,
    cluster: Option<Arc<Cluster>>,
    /// The offset of the first gap.
    end: usize,
    wants_errors: bool,
    wants_content: bool,
    levels: Vec<Level>,
}

/// An open compound. It has the topic and partition of those around it, until it names its own.
#[derive(Clone, Default)]
struct Level {
    name: &'static str,
    is_nested: bool,
    has_own_topic: bool,
    topic: Option<usize>,
    partition: Option<usize>,
    subject: Option<Range<usize>>,
    error: Option<i16>,
}

impl Reader<'_> {
    fn add(&mut self, name: &'static str, role: Role, datum: impl FnOnce(&mut String) -> Datum) {
        let is_nested = self.levels.last().is_some_and(|level| level.is_nested);
        if !is_nested || self.digest.fields.len() < MAX_NESTED_FIELDS {
            let datum = datum(&mut self.digest.text);
            self.digest.fields.push(Field { name, role, is_nested, datum });
        }
    }

    /// Starts a topic, unless this struct has named it already.
    fn add_topic(&mut self, node: &Node, name: String) {
        let Some(level) = self.levels.last_mut() else {
            return;
        };
        let topics = &mut self.digest.topics;
        match topics.last_mut().filter(|_| level.has_own_topic && node.index.is_none()) {
            Some(last) if node.role == Role::TopicName => *last = name,
            Some(_) => {}
            None => topics.push(name),
        }
        (level.has_own_topic, level.topic) = (true, topics.len().checked_sub(1));
    }

    fn topic_of(&mut self, id: Uuid) -> String {
        let cluster = self.cluster.get_or_insert_with(|| self.row.session.cluster());
        match cluster.topic(id) {
            Some(name) => shortened(name.to_owned(), self.max_name_chars),
            None => shortened(explain::base64(id), ID_CHARS + 1),
        }
    }
}

impl Sink for Reader<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, at: usize) -> Descend {
        let is_wanted = match (node.role, node.shape) {
            _ if at >= self.end => false,
            (Role::Records, shape) => {
                let has_records = matches!(shape, Shape::Content { len: 1.., .. });
                self.digest
                    .partitions
                    .last_mut()
                    .into_iter()
                    .for_each(|it| it.has_records = has_records);
                false
            }
            (_, Shape::Frame | Shape::Header { .. }) => false,
            (_, Shape::Array { len, .. }) => {
                // A length has at most five bytes.
                if at + 5 <= self.end {
                    self.add(node.name, Role::Plain, |_| Datum::Len(len));
                }
                self.wants_errors || !COUNTED.contains(&node.name)
            }
            _ => true,
        };
        let outer = self.levels.last().cloned().unwrap_or_default();
        self.levels.push(Level {
            name: node.name,
            is_nested: outer.is_nested || matches!(node.shape, Shape::Array { .. }),
            has_own_topic: false,
            error: None,
            ..outer
        });
        if is_wanted { Descend::Into } else { Descend::Skip }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        let Some(level) = self.levels.last_mut().filter(|_| span.end() <= self.end) else {
            return;
        };
        let name = if node.index.is_some() { level.name } else { node.name };
        let max_chars = self.max_name_chars;
        let text = |bytes| shortened(String::from_utf8_lossy(bytes).into_owned(), max_chars);
        let number = match (node.role, value) {
            (Role::Length { .. } | Role::Size { .. } | Role::Encoding, _) => return,
            (Role::TaggedCount | Role::Throttle | Role::Secret, _) => return,
            (Role::ErrorCode, Value::Int16(code)) => {
                level.error = level.error.or(Some(code).filter(|&code| code != 0));
                return;
            }
            (Role::TopicName, Value::String(topic, _)) => return self.add_topic(node, text(topic)),
            (Role::TopicId, Value::Uuid(id)) if !id.is_nil() => {
                let topic = self.topic_of(id);
                return self.add_topic(node, topic);
            }
            (Role::Partition, Value::Int32(index)) => {
                level.partition = Some(self.digest.partitions.len());
                let partition = Partition { topic: level.topic, index, has_records: false };
                return self.digest.partitions.push(partition);
            }
            (_, Value::Bytes([_, ..], _)) if name == "Records" => {
                return self
                    .digest
                    .partitions
                    .last_mut()
                    .into_iter()
                    .for_each(|it| it.has_records = true);
            }
            // No line names the value of a config.
            (_, Value::String(..)) if name == "Value" => return,
            (_, Value::String(string, _)) => {
                let push = |all: &mut String| {
                    let start = all.len();
                    all.push_str(&text(string));
                    start..all.len()
                };
                if self.wants_errors && SUBJECTS.contains(&name) {
                    level.subject = Some(push(&mut self.digest.text));
                }
                return self.add(name, node.role, |all| Datum::Text(push(all)));
            }
            (_, Value::Bool(flag)) => {
                return self
                    .add(name, node.role, |_| Datum::Int(flag.into(), Some(flag.to_string())));
            }
            (_, Value::Int8(number)) => number.into(),
            (_, Value::Int16(number)) => number.into(),
            (_, Value::Int32(number)) => number.into(),
            (_, Value::Int64(number)) => number,
            _ => return,
        };
        let has_meaning = matches!(name, "ResourceType" | "Timestamp")
            && matches!(node.meaning, Meaning::Choice(_) | Meaning::Time(_));
        self.add(name, node.role, |_| {
            let meaning =
                has_meaning.then(|| explain::meaning(node, &value, ClusterLookup::default()));
            Datum::Int(number, meaning.flatten().map(String::from))
        });
    }

    fn leave(&mut self, _: usize) {
        let Some(Level { error: Some(code), topic, partition, subject, .. }) = self.levels.pop()
        else {
            return;
        };
        let digest = &mut self.digest;
        if let Some(failure) = digest.failures.iter_mut().find(|failure| failure.code == code) {
            failure.count += 1;
            return;
        }
        let partition = partition.and_then(|idx| digest.partitions.get(idx));
        let topic = topic.and_then(|idx| digest.topics.get(idx)).map(String::as_str);
        let name = topic.or_else(|| digest.text.get(subject?)).unwrap_or_default();
        let subject = partition.map_or_else(|| name.to_owned(), |&it| digest.label(it));
        digest.failures.push(Failure { code, subject, count: 1 });
    }

    fn problem(&mut self, _: Problem) {}

    fn wants_content(&self) -> bool {
        self.wants_content
    }

    fn keeps_nodes(&self) -> bool {
        false
    }
}
