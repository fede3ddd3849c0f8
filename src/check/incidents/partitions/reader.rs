//! Reads the per-partition numbers of a message into a reused buffer, skipping its records.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use crate::{
    event::{Descend, Node, Problem, Role, Severity, Shape, Sink, Value},
    explain::{self, Cluster},
    schema::{Catalogue, Direction},
    session::{Exchange, Session},
    wire::{BufferId, Span},
};

/// A partition. Its topic is a number that [`Reader::topic`] resolves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Partition {
    pub(super) topic: usize,
    pub(super) index: i32,
}

/// The fields of one message. Numbers that are absent or negative are `None`.
#[derive(Debug, Default)]
pub(super) struct Body {
    /// Whether the sender is a broker or controller that replicates the partitions.
    pub(super) is_replica: bool,
    pub(super) is_read_committed: bool,
    pub(super) max_wait_ms: Option<i64>,
    pub(super) min_bytes: Option<i64>,
    pub(super) group: String,
    pub(super) has_records: bool,
    pub(super) rows: Vec<Row>,
}

/// The fields of one partition in a message.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Row {
    pub(super) partition: Partition,
    pub(super) error: i16,
    /// The offset that is fetched, committed, or assigned to a produced batch.
    pub(super) offset: Option<i64>,
    pub(super) high_watermark: Option<i64>,
    pub(super) last_stable_offset: Option<i64>,
    pub(super) leader: Option<i64>,
    pub(super) leader_epoch: Option<i64>,
}

/// A sink for Produce, Fetch, ListOffsets, Metadata and offset commits. A topic has the same number
/// whether a message gives its name or its id.
pub(super) struct Reader<'a> {
    session: &'a Session,
    cluster: Arc<Cluster>,
    names: Vec<Box<str>>,
    by_name: HashMap<Box<[u8]>, usize>,
    by_id: HashMap<Uuid, usize>,
    /// The topics that are known only by their id.
    unnamed: HashSet<usize>,
    body: Body,
    topic: Option<usize>,
    depth: usize,
    /// The depth of the last row's struct, while it is open.
    row_depth: Option<usize>,
    /// Whether missing or malformed bytes make the rest of the message unreliable.
    is_stopped: bool,
}

impl<'a> Reader<'a> {
    pub(super) fn new(session: &'a Session) -> Reader<'a> {
        Reader {
            session,
            cluster: session.cluster(),
            names: Vec::new(),
            by_name: HashMap::default(),
            by_id: HashMap::default(),
            unnamed: HashSet::default(),
            body: Body::default(),
            topic: None,
            depth: 0,
            row_depth: None,
            is_stopped: false,
        }
    }

    /// Reads one message as far as it is intact. The body is empty if it was not captured.
    pub(super) fn read(&mut self, exchange: &Exchange, direction: Direction) -> &Body {
        let Body {
            mut group,
            mut rows,
            ..
        } = std::mem::take(&mut self.body);
        group.clear();
        rows.clear();
        (self.body.group, self.body.rows) = (group, rows);
        (self.topic, self.depth, self.row_depth, self.is_stopped) = (None, 0, None, false);
        let session = self.session;
        session.decode_into(Catalogue::current(), exchange, direction, self);
        &self.body
    }

    /// The name of a partition's topic, or its id in base64 if the name is unknown.
    pub(super) fn topic(&self, partition: Partition) -> &str {
        self.names.get(partition.topic).map_or("", AsRef::as_ref)
    }

    /// A partition as Kafka writes it, e.g. `orders-0`.
    pub(super) fn label(&self, partition: Partition) -> String {
        format!("{}-{}", self.topic(partition), partition.index)
    }

    /// Whether the topic is known only by its id.
    pub(super) fn is_unnamed(&self, topic: usize) -> bool {
        self.unnamed.contains(&topic)
    }

    /// Gives the topic `unnamed` the name of the topic `named`, whose number is no longer used.
    pub(super) fn merge_topics(&mut self, unnamed: usize, named: usize) {
        if let Some(name) = self.names.get(named).cloned()
            && let Some(slot) = self.names.get_mut(unnamed)
        {
            self.by_name.insert(name.as_bytes().into(), unnamed);
            *slot = name;
        }
    }

    fn number_of_name(&mut self, name: &[u8]) -> usize {
        if let Some(&number) = self.by_name.get(name) {
            return number;
        }
        self.by_name.insert(name.into(), self.names.len());
        self.names.push(String::from_utf8_lossy(name).into());
        self.names.len() - 1
    }

    fn number_of_id(&mut self, id: Uuid) -> usize {
        if let Some(&number) = self.by_id.get(&id) {
            return number;
        }
        let name = self.cluster.topic(id).map(str::to_owned);
        let name = name.unwrap_or_else(|| explain::base64(id));
        let number = self.number_of_name(name.as_bytes());
        self.by_id.insert(id, number);
        if self.cluster.topic(id).is_none() {
            self.unnamed.insert(number);
        }
        number
    }

    fn integer(&mut self, name: &str, int: i64) {
        let known = (int >= 0).then_some(int);
        let row = self.row_depth.and(self.body.rows.last_mut());
        match (name, row) {
            ("FetchOffset" | "CommittedOffset" | "BaseOffset", Some(row)) => row.offset = known,
            ("HighWatermark", Some(row)) => row.high_watermark = known,
            ("LastStableOffset", Some(row)) => row.last_stable_offset = known,
            ("LeaderId", Some(row)) => row.leader = known,
            ("LeaderEpoch", Some(row)) => row.leader_epoch = known,
            ("ReplicaId", None) => self.body.is_replica = known.is_some(),
            ("IsolationLevel", None) => self.body.is_read_committed = int == 1,
            ("MaxWaitMs", None) => self.body.max_wait_ms = known,
            ("MinBytes", None) => self.body.min_bytes = known,
            _ => {}
        }
    }
}

impl Sink for Reader<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.depth += 1;
        match node.shape {
            Shape::Content { len, .. } => {
                self.body.has_records |= node.role == Role::Records && len > 0;
                Descend::Skip
            }
            Shape::Frame | Shape::Header { .. } => Descend::Skip,
            Shape::Array { of: "int32", .. } => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        match (node.role, value) {
            _ if self.is_stopped => {}
            (Role::NotCaptured | Role::Undecoded, _) => self.is_stopped = true,
            (Role::Length { .. } | Role::Encoding, _) => {}
            (Role::TopicName, Value::String(name, _)) => {
                self.topic = Some(self.number_of_name(name));
            }
            (Role::TopicId, Value::Uuid(id)) if !id.is_nil() => {
                self.topic = Some(self.number_of_id(id));
            }
            (Role::GroupId, Value::String(group, _)) => {
                self.body.group.push_str(&String::from_utf8_lossy(group));
            }
            (Role::Partition, Value::Int32(index)) => {
                if let Some(topic) = self.topic {
                    self.row_depth = Some(self.depth);
                    self.body.rows.push(Row {
                        partition: Partition { topic, index },
                        ..Row::default()
                    });
                }
            }
            (Role::ErrorCode, Value::Int16(code)) => {
                if let Some(row) = self.row_depth.and(self.body.rows.last_mut()) {
                    row.error = code;
                }
            }
            (_, Value::Bytes([_, ..], _)) if node.name == "Records" => self.body.has_records = true,
            (_, Value::Int8(int)) => self.integer(node.name, int.into()),
            (_, Value::Int32(int)) => self.integer(node.name, int.into()),
            (_, Value::Int64(int)) => self.integer(node.name, int),
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {
        self.depth = self.depth.saturating_sub(1);
        self.row_depth = self.row_depth.filter(|&depth| depth <= self.depth);
    }

    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, problem: Problem) {
        self.is_stopped |= problem.severity == Severity::Error;
    }
}
