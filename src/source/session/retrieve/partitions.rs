//! Reads what a message says about each of its partitions, without building a tree.

use std::{borrow::Cow, collections::BTreeMap, ops::Range, sync::Arc};

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use super::topic_instances::{TopicInstance, TopicInstances};
use crate::protocol::decode::{request, response};
use crate::protocol::event::{
    Descend, Node, Problem, RejectedAt, Role, Severity, Shape, Sink, Value,
};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::{Catalogue, Direction, secrets::tokens::masked_text};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Endpoint, Exchange, Kind, Session, record_counter::RecordCounter};

/// The rules in which the users of a [`PartitionReader`] differ.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PartitionRules {
    /// Whether to ignore everything after a gap or an error, and all of a misread message. A
    /// conclusion should not rest on it, but a listing should not lose it.
    pub(crate) stops_at_damage: bool,
    /// Whether a bare index in an array is a row, as in AddPartitionsToTxn or a forgotten topic.
    pub(crate) has_bare_indexes: bool,
    /// Whether to read batch headers for [`PartitionRow::n_records`].
    pub(crate) counts_records: bool,
}

/// A partition. Its topic is a number that [`PartitionReader::topic_name`] resolves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Partition {
    pub(crate) topic: usize,
    pub(crate) index: i32,
}

/// The topic of a partition whose topic was not captured.
const NO_TOPIC: usize = usize::MAX;

/// The timestamp with which ListOffsets asks for the log start offset.
const EARLIEST_TIMESTAMP: i64 = -2;

/// The fields of one message. Offsets, times and limits that are negative are `None`.
#[derive(Debug, Default)]
pub(crate) struct PartitionedBody {
    /// The sender, if it is a broker or controller that replicates the partitions.
    pub(crate) replica_id: Option<i32>,
    pub(crate) isolation_level: Option<i64>,
    pub(crate) rack: Option<Box<str>>,
    /// Whether a commit has a negative generation or member epoch.
    pub(crate) lacks_generation: bool,
    pub(crate) member_id: String,
    pub(crate) acks: Option<i64>,
    pub(crate) timeout_ms: Option<i64>,
    pub(crate) max_wait_ms: Option<i64>,
    pub(crate) min_bytes: Option<i64>,
    pub(crate) max_bytes: Option<i64>,
    pub(crate) session_id: Option<i32>,
    pub(crate) session_epoch: Option<i32>,
    pub(crate) group: String,
    pub(crate) transactional_id: Option<Arc<str>>,
    pub(crate) has_records: bool,
    /// In wire order.
    pub(crate) rows: Vec<PartitionRow>,
}

/// The fields of one partition in a message.
#[derive(Clone, Debug, Default)]
pub(crate) struct PartitionRow {
    pub(crate) partition: Partition,
    /// The first code that is not 0, if there are several.
    pub(crate) error: Option<i16>,
    pub(crate) fetch_offset: Option<i64>,
    /// The limit that a fetch sets for this partition.
    pub(crate) max_bytes: Option<i32>,
    pub(crate) committed_offset: Option<i64>,
    /// The offset assigned to a produced batch.
    pub(crate) base_offset: Option<i64>,
    pub(crate) append_time: Option<i64>,
    pub(crate) high_watermark: Option<i64>,
    pub(crate) last_stable_offset: Option<i64>,
    pub(crate) log_start_offset: Option<i64>,
    /// Whether a ListOffsets request asks for the log start offset.
    pub(crate) asks_for_start: bool,
    /// The offset in a ListOffsets response, or the low watermark in a DeleteRecords response.
    pub(crate) listed_offset: Option<i64>,
    pub(crate) leader: Option<i64>,
    /// The leader epoch that a response reports, or that a request expects.
    pub(crate) leader_epoch: Option<i64>,
    /// See [`RecordCounter`].
    pub(crate) n_records: u64,
    /// The size of its batches on the wire.
    pub(crate) record_bytes: u64,
    /// Where they are in the message.
    pub(crate) records: Range<usize>,
    /// The producer id and first offset of each aborted transaction.
    pub(crate) aborted: Vec<(i64, i64)>,
    /// The first offset, last offset and delivery count of each range that a share consumer acquired.
    pub(crate) acquired: Vec<(i64, i64, i16)>,
}

/// A sink for messages that name partitions. In all messages that it reads, a topic has the same
/// number, whether they give its name or its id.
#[derive(Debug)]
pub(crate) struct PartitionReader<'s> {
    session: &'s Session,
    cluster: Arc<Cluster>,
    rules: PartitionRules,
    /// `None` if a name is taken to stand for one topic.
    instances: Option<Arc<TopicInstances>>,
    topics: Vec<(Arc<str>, TopicInstance)>,
    by_name: HashMap<Arc<str>, BTreeMap<TopicInstance, usize>>,
    /// By cluster and id.
    by_id: HashMap<(usize, Uuid), usize>,
    /// The topics that are known only by their id.
    unnamed: HashSet<usize>,
    pub(crate) body: PartitionedBody,
    /// The last message, and the ranges of it that were not captured.
    bytes: Cow<'s, [u8]>,
    gaps: Vec<Range<usize>>,
    position: Position,
}

/// The state within one message.
#[derive(Debug, Default)]
struct Position {
    /// The server and the time of the exchange.
    origin: (Endpoint, i64),
    topic: Option<usize>,
    /// Whether the previous field was a topic name, which a nil id does not replace.
    follows_name: bool,
    depth: usize,
    /// The depth of the last row's struct, while it is open.
    row_depth: Option<usize>,
    /// The first fields of an aborted transaction or acquired range.
    producer_id: Option<i64>,
    first_offset: i64,
    last_offset: i64,
    is_damaged: bool,
    /// The depth and length of a `records` field, while it is open.
    records: Option<(usize, usize)>,
    counter: RecordCounter,
}

impl<'s> PartitionReader<'s> {
    pub(crate) fn new(session: &'s Session, rules: PartitionRules) -> PartitionReader<'s> {
        PartitionReader {
            session,
            cluster: session.cluster(),
            rules,
            instances: None,
            topics: Vec::new(),
            by_name: HashMap::default(),
            by_id: HashMap::default(),
            unnamed: HashSet::default(),
            body: PartitionedBody::default(),
            bytes: Cow::default(),
            gaps: Vec::new(),
            position: Position::default(),
        }
    }

    /// Gives different numbers to topics that only share a name.
    pub(crate) fn distinguishing(mut self, instances: &Arc<TopicInstances>) -> Self {
        self.instances = (!instances.is_trivial()).then(|| Arc::clone(instances));
        self
    }

    /// Reads one message. The body is empty if it was not captured.
    pub(crate) fn read(&mut self, exchange: &Exchange, direction: Direction) -> &PartitionedBody {
        let mut rows = std::mem::take(&mut self.body).rows;
        rows.clear();
        (self.body.rows, self.position) = (rows, Position::default());
        self.position.origin = (exchange.server(), exchange.time());
        let is_ignored = self.rules.stops_at_damage && self.session.is_misread(exchange, direction);
        let api = exchange.api.filter(|_| exchange.kind == Kind::Api && !is_ignored);
        if let Some(((_, version), message)) = api.zip(exchange.message(direction)) {
            let (catalogue, api) = (Catalogue::current(), exchange.api_key());
            let frame = self.session.frame(message);
            let (framing, bytes) = (frame.framing(), &frame.bytes);
            let session = self.session;
            match direction {
                // A secret of a malformed message can be read as a name.
                _ if exchange.problems > 0 => session.decode_masked(exchange, direction, self),
                Direction::Request => Some(request(catalogue, framing, bytes, self)),
                Direction::Response => {
                    Some(response(catalogue, framing, bytes, api, version, self))
                }
            };
            (self.bytes, self.gaps) = (frame.bytes, frame.missing);
        }
        &self.body
    }

    /// The batches of a row of the last message, up to the first gap.
    pub(crate) fn records(&self, row: &PartitionRow) -> &[u8] {
        let end = row.records.end.min(self.gaps.first().map_or(self.bytes.len(), |gap| gap.start));
        self.bytes.get(row.records.start..end).unwrap_or_default()
    }

    /// The last message, and the ranges of it that were not captured.
    pub(crate) fn frame(&self) -> (&[u8], &[Range<usize>]) {
        (&self.bytes, &self.gaps)
    }

    /// The name of a partition's topic, or else its id in base64; `None` if neither was captured.
    pub(crate) fn topic_name(&self, partition: Partition) -> Option<&Arc<str>> {
        self.topics.get(partition.topic).map(|(name, _)| name)
    }

    /// Like [`Self::topic_name`], but empty in place of `None`.
    pub(crate) fn topic(&self, partition: Partition) -> &str {
        self.topic_name(partition).map_or("", AsRef::as_ref)
    }

    /// Which of the topics with its name a topic number stands for.
    pub(crate) fn instance(&self, topic: usize) -> TopicInstance {
        let topic = self.topics.get(topic);
        topic.map_or_default(|&(_, instance)| instance)
    }

    /// The partition with this topic name and index, if a message has named the topic.
    pub(crate) fn partition(&self, topic: Option<&str>, index: i32) -> Option<Partition> {
        self.partition_at(self.position.origin, topic, index)
    }

    /// Like [`Self::partition`], for a name that was used with a certain server at a certain time.
    pub(crate) fn partition_at(
        &self,
        origin: (Endpoint, i64),
        topic: Option<&str>,
        index: i32,
    ) -> Option<Partition> {
        let topic = match topic {
            Some(name) => self.number(name, self.instance_named(origin, name))?,
            None => NO_TOPIC,
        };
        Some(Partition { topic, index })
    }

    /// The number of a topic, if a message has named it.
    pub(crate) fn number(&self, name: &str, instance: TopicInstance) -> Option<usize> {
        self.by_name.get(name)?.get(&instance).copied()
    }

    /// Whether the topic is known only by its id.
    pub(crate) fn is_unnamed(&self, topic: usize) -> bool {
        self.unnamed.contains(&topic)
    }

    /// The numbers of the topics that a message has given by id.
    pub(crate) fn topics_with_ids(&self) -> HashSet<usize> {
        self.by_id.values().copied().collect()
    }

    /// From now on, reads each topic whose number is a key of `links` as the topic that it maps to.
    pub(crate) fn merge_topics(&mut self, links: &BTreeMap<usize, usize>) {
        let by_name = self.by_name.values_mut().flat_map(BTreeMap::values_mut);
        for number in by_name.chain(self.by_id.values_mut()) {
            *number = links.get(number).copied().unwrap_or(*number);
        }
    }

    fn instance_named(&self, (server, time): (Endpoint, i64), name: &str) -> TopicInstance {
        let instances = self.instances.as_ref();
        let named = instances.map(|all| all.named(all.cluster_of(server, time), name, time));
        named.unwrap_or_default()
    }

    fn number_of_name(&mut self, name: &str) -> usize {
        self.number_of(name, self.instance_named(self.position.origin, name))
    }

    fn number_of(&mut self, name: &str, instance: TopicInstance) -> usize {
        if let Some(number) = self.number(name, instance) {
            return number;
        }
        let (name, number) = (Arc::<str>::from(name), self.topics.len());
        let numbers = self.by_name.entry(Arc::clone(&name)).or_default();
        numbers.insert(instance, number);
        self.topics.push((name, instance));
        number
    }

    fn number_of_id(&mut self, id: Uuid) -> usize {
        let (server, time) = self.position.origin;
        let cluster = self.instances.as_ref().map(|all| all.cluster_of(server, time));
        let key = (cluster.unwrap_or(0), id);
        if let Some(&number) = self.by_id.get(&key) {
            return number;
        }
        let name = self.cluster.topic_or_id(id);
        let number = match self.instances.as_ref().and_then(|all| all.by_id.get(&key)) {
            Some(&instance) => self.number_of(&name, instance),
            None => self.number_of_name(&name),
        };
        self.by_id.insert(key, number);
        if self.cluster.topic(id).is_none() {
            self.unnamed.insert(number);
        }
        number
    }

    fn row(&mut self) -> Option<&mut PartitionRow> {
        let is_ignored = self.rules.stops_at_damage && self.position.is_damaged;
        let is_open = self.position.row_depth.is_some() && !is_ignored;
        self.body.rows.last_mut().filter(|_| is_open)
    }

    fn integer(&mut self, name: &str, int: i64) {
        let known = (int >= 0).then_some(int);
        let (body, position) = (&mut self.body, &mut self.position);
        match (name, position.row_depth.and(body.rows.last_mut())) {
            ("FetchOffset", Some(row)) => row.fetch_offset = known,
            ("PartitionMaxBytes", Some(row)) => row.max_bytes = known.map(|n| n as i32),
            ("CommittedOffset", Some(row)) => row.committed_offset = known,
            ("BaseOffset", Some(row)) => row.base_offset = known,
            ("LogAppendTimeMs", Some(row)) => row.append_time = known,
            ("HighWatermark", Some(row)) => row.high_watermark = known,
            ("LastStableOffset", Some(row)) => row.last_stable_offset = known,
            ("LogStartOffset", Some(row)) => row.log_start_offset = known,
            ("Timestamp", Some(row)) => row.asks_for_start = int == EARLIEST_TIMESTAMP,
            ("Offset" | "LowWatermark", Some(row)) => row.listed_offset = known,
            ("LeaderId", Some(row)) => row.leader = known,
            ("LeaderEpoch" | "CurrentLeaderEpoch", Some(row)) => row.leader_epoch = known,
            ("ProducerId", Some(_)) => position.producer_id = Some(int),
            ("FirstOffset", Some(row)) => {
                position.first_offset = int;
                let aborted = position.producer_id.take().map(|id| (id, int));
                row.aborted.extend(aborted);
            }
            ("LastOffset", Some(_)) => position.last_offset = int,
            ("DeliveryCount", Some(row)) => {
                let range = (position.first_offset, position.last_offset, int as i16);
                row.acquired.push(range);
            }
            ("ReplicaId", None) => body.replica_id = known.map(|id| id as i32),
            ("IsolationLevel", None) => body.isolation_level = known,
            ("Acks", None) => body.acks = Some(int),
            ("GenerationIdOrMemberEpoch", None) => body.lacks_generation = int < 0,
            ("MaxWaitMs", None) => body.max_wait_ms = known,
            ("MinBytes", None) => body.min_bytes = known,
            ("MaxBytes", None) => body.max_bytes = known,
            ("TimeoutMs", None) => body.timeout_ms = known,
            ("SessionId", None) => body.session_id = Some(int as i32),
            ("SessionEpoch", None) => body.session_epoch = Some(int as i32),
            _ => {}
        }
    }
}

impl Sink for PartitionReader<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.position.depth += 1;
        self.position.counter.enter(node.role);
        let is_wanted = match (node.role, node.shape) {
            (Role::Records, Shape::Content { len, .. }) => {
                self.body.has_records |= len > 0;
                self.position.records = Some((self.position.depth, len));
                if let Some(row) = self.row() {
                    row.record_bytes += len as u64;
                }
                self.rules.counts_records
            }
            (Role::Batch | Role::Message, _) => true,
            (_, Shape::Array { of: "int32", .. }) => self.rules.has_bare_indexes,
            (_, Shape::Array { of: "Record", .. }) => false,
            (_, Shape::Frame | Shape::Header { .. } | Shape::Content { .. }) => false,
            _ => true,
        };
        if is_wanted { Descend::Into } else { Descend::Skip }
    }

    // Each caller has one type of value, so inlining leaves few of the arms.
    #[inline(always)]
    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        let follows_name = std::mem::take(&mut self.position.follows_name);
        if let n_records @ 1.. = self.position.counter.value(node.role, value)
            && let Some(row) = self.row()
        {
            row.n_records += u64::from(n_records);
        }
        match (node.role, value) {
            _ if self.rules.stops_at_damage && self.position.is_damaged => {}
            (Role::NotCaptured | Role::Undecoded, _) => self.position.is_damaged = true,
            (Role::Length { .. } | Role::Encoding, _) => {}
            (Role::TopicName, Value::String(name, _)) => {
                self.position.topic = Some(self.number_of_name(&masked_text(name)));
                self.position.follows_name = true;
            }
            (Role::TopicId, Value::Uuid(id)) if !(id.is_nil() && follows_name) => {
                self.position.topic = Some(self.number_of_id(id));
            }
            (Role::GroupId, Value::String(group, _)) => {
                self.body.group.push_str(&masked_text(group));
            }
            (Role::TransactionalId, Value::String(id, _)) if !id.is_empty() => {
                self.body.transactional_id = Some(masked_text(id).into());
            }
            (Role::Partition, Value::Int32(index)) => {
                let topic = self.position.topic.unwrap_or(NO_TOPIC);
                self.position.row_depth = Some(self.position.depth);
                self.body.rows.push(PartitionRow {
                    partition: Partition { topic, index },
                    ..PartitionRow::default()
                });
            }
            (Role::ErrorCode, Value::Int16(code)) => {
                if let Some(row) = self.row().filter(|row| !row.has_error()) {
                    row.error = Some(code);
                }
            }
            (_, Value::Bytes([_, ..], _)) if node.name == "Records" => self.body.has_records = true,
            (_, Value::String(rack, _)) if node.name == "RackId" => {
                self.body.rack = Some(masked_text(rack).into());
            }
            (_, Value::String(id, _)) if node.name == "MemberId" => {
                self.body.member_id = masked_text(id).into();
            }
            (_, Value::Int8(int)) => self.integer(node.name, int.into()),
            (_, Value::Int16(int)) => self.integer(node.name, int.into()),
            (_, Value::Int32(int)) => self.integer(node.name, int.into()),
            (_, Value::Int64(int)) => self.integer(node.name, int),
            _ => {}
        }
    }

    fn leave(&mut self, end: usize) {
        let depth = self.position.depth;
        if let Some((_, len)) = self.position.records.take_if(|(at, _)| *at == depth)
            && let Some(row) = self.row()
        {
            row.records = end.saturating_sub(len)..end;
        }
        let position = &mut self.position;
        position.depth = position.depth.saturating_sub(1);
        position.row_depth = position.row_depth.filter(|&depth| depth <= position.depth);
    }

    // Embedded structures do not refer to this exchange's partitions.
    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, problem: Problem) {
        self.position.counter.problem(&problem);
        self.position.is_damaged |= problem.severity == Severity::Error;
    }

    // The fields are intact, and the response says whether the records were appended.
    fn rejection(&mut self, _: RejectedAt, _: Problem) {}
}

impl PartitionedBody {
    pub(crate) fn is_read_committed(&self) -> bool {
        self.isolation_level == Some(1)
    }

    pub(crate) fn has_rack(&self) -> bool {
        self.rack.as_ref().is_some_and(|rack| !rack.is_empty())
    }
}

impl PartitionRow {
    pub(crate) fn has_error(&self) -> bool {
        self.error.is_some_and(|code| code != 0)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;
    use crate::protocol::decode::Framing;
    use crate::protocol::encode::{self, request_frame};
    use crate::protocol::schema::ApiKey;
    use crate::source::session::{Capture, Options};

    fn frame(api: ApiKey, version: i16, values: &Json) -> Vec<u8> {
        let catalogue = Catalogue::current();
        let plan = catalogue.api_plan(api, Direction::Request, version);
        let body = encode::body(plan.unwrap(), values).unwrap();
        request_frame(catalogue, api, version, 1, None, &body)
    }

    /// The label and number of records of each row.
    fn rows(frame: &[u8], rules: PartitionRules) -> Vec<String> {
        let file = include_bytes!(concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap"));
        let capture = Capture::from_bytes(vec![file.to_vec()]).unwrap();
        let session = Session::new(capture, Options::default());
        let mut reader = PartitionReader::new(&session, rules);
        request(Catalogue::current(), Framing::Sized, frame, &mut reader);
        let text = |row: &PartitionRow| {
            let topic = reader.topic(row.partition);
            format!("{topic}-{}:{}", row.partition.index, row.n_records)
        };
        reader.body.rows.iter().map(text).collect()
    }

    #[test]
    fn forgotten_partitions_are_rows_only_with_bare_indexes() {
        let values = json!({
            "Topics": [{"Topic": "a", "Partitions": [{"Partition": 1}]}],
            "ForgottenTopicsData": [{"Topic": "b", "Partitions": [2]}],
        });
        let fetch = frame(ApiKey::FETCH, 11, &values);
        let mut rules = PartitionRules::default();
        assert_eq!(rows(&fetch, rules), ["a-1:0"]);
        rules.has_bare_indexes = true;
        assert_eq!(rows(&fetch, rules), ["a-1:0", "b-2:0"]);
    }

    #[test]
    fn records_are_counted_and_damage_ends_a_message_only_on_request() {
        let batches = json!([{"records": [{"value": "ee"}, {"value": "ff"}]}]);
        let partitions = [0, 1].map(|index| json!({"Index": index, "Records": batches}));
        let values = json!({"TopicData": [{"Name": "a", "PartitionData": partitions}]});
        let mut produce = frame(ApiKey::PRODUCE, 7, &values);
        // The CRC of the first batch no longer matches.
        *produce.iter_mut().find(|byte| **byte == 0xee).unwrap() = 0;
        let mut rules = PartitionRules::default();
        assert_eq!(rows(&produce, rules), ["a-0:0", "a-1:0"]);
        rules.counts_records = true;
        assert_eq!(rows(&produce, rules), ["a-0:2", "a-1:2"]);
        rules.stops_at_damage = true;
        assert_eq!(rows(&produce, rules).len(), 1);
    }
}
