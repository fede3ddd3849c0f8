//! Plants the mistakes of encoders in real messages, in every element or in one.
//!
//! `tests/data/real-exchanges.jsonl.zst` has exchanges of real clients and Apache Kafka, without
//! their size prefixes.

use std::{fs::File, ops::RangeBounds};

use kafscope::internals::{
    decode::{DecodeAs, Framing, Premises, Subject, diagnose, request, response},
    encode::body,
    event::{Descend, Node, Prefix, Problem, Role, Section, Severity, Shape, Sink, Value},
    schema::{ApiKey, Catalogue, Direction},
    wire::{BufferId, Span},
};
use kafscope::{DecodeOptions, decode_bytes};
use serde_json::Value as Json;

use crate::support::{
    payload::hex,
    program::{Run, kafscope},
    random::Random,
    vectors::unhex,
};

#[derive(Clone)]
pub(crate) struct Message {
    claim: DecodeAs,
    pub(crate) frame: Vec<u8>,
    /// The frame of the request that a response is pasted after.
    pub(crate) request: Option<Vec<u8>>,
}

/// A value, a count or a tagged-field count in the body.
#[derive(Clone)]
pub(crate) struct Leaf {
    /// The names of the fields that lead to it, which are the same in every element.
    pub(crate) path: Vec<&'static str>,
    span: Span,
    pub(crate) kind: Kind,
    pub(crate) value: String,
    pub(crate) is_element: bool,
    role: Role,
    integer: Option<i64>,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Kind {
    Integer,
    /// A string, bytes or a count: the length, and the widths of its prefix now and if not compact.
    Prefixed {
        length: usize,
        width: usize,
        fixed: usize,
    },
    TagCount,
    Other,
}

#[derive(Default)]
pub(crate) struct Leaves {
    pub(crate) found: Vec<Leaf>,
    open: Vec<Node>,
    pub(crate) has_errors: bool,
}

impl Sink for Leaves {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.open.push(*node);
        Descend::Into
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        let is_in_body = self.open.iter().any(|open| matches!(open.shape, Shape::Body { .. }));
        let length_width = |prefix, fixed| if prefix == Prefix::Compact { 1 } else { fixed };
        let is_nested = matches!(node.section, Section::Record | Section::RecordBatch)
            || span.buffer != BufferId::FRAME
            || self.open.iter().any(|open| matches!(open.shape, Shape::TaggedFields { .. }));
        let kind = match (node.role, value) {
            _ if !is_in_body => return,
            _ if is_nested => Kind::Other,
            (Role::TaggedCount, _) => Kind::TagCount,
            (Role::Length { count: length } | Role::Size { bytes: length }, _) => {
                Kind::Prefixed { length: length as usize, width: span.len, fixed: 4 }
            }
            (_, Value::String(text, prefix)) if text.len() < 100 => {
                Kind::Prefixed { length: text.len(), width: length_width(prefix, 2), fixed: 2 }
            }
            (_, Value::Bytes(bytes, _)) => {
                Kind::Prefixed { length: bytes.len(), width: span.len - bytes.len(), fixed: 4 }
            }
            (_, Value::Int8(_) | Value::Int16(_) | Value::Int32(_) | Value::Int64(_)) => {
                Kind::Integer
            }
            _ => Kind::Other,
        };
        let fields = self.open.iter().chain([node]).skip(2).filter(|node| node.index.is_none());
        let integer = match value {
            Value::Int16(number) => Some(number.into()),
            Value::Int32(number) => Some(number.into()),
            Value::Int64(number) => Some(number),
            _ => None,
        };
        let value = match (node.role, value) {
            (Role::TaggedCount, _) => String::new(),
            (Role::Length { count: length } | Role::Size { bytes: length }, _) => {
                length.to_string()
            }
            (_, Value::String(bytes, _) | Value::Bytes(bytes, _)) => format!("{bytes:?}"),
            (_, Value::Null(_)) => "null".to_owned(),
            _ => format!("{value:?}"),
        };
        let mut path: Vec<&str> = fields.map(|node| node.name).collect();
        if matches!(node.role, Role::Length { .. } | Role::Size { .. }) {
            *path.last_mut().unwrap() = "";
        }
        let is_element = node.index.is_some();
        self.found.push(Leaf { path, span, kind, value, is_element, role: node.role, integer });
    }

    fn leave(&mut self, _: usize) {
        self.open.pop();
    }

    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, problem: Problem) {
        self.has_errors |= problem.severity == Severity::Error;
    }
}

impl Leaf {
    fn name(&self) -> &'static str {
        self.path.iter().rfind(|name| !name.is_empty()).unwrap()
    }
}

impl Message {
    fn of_request(frame: Vec<u8>) -> Message {
        Message { claim: DecodeAs::Requests, frame, request: None }
    }

    pub(crate) fn api_and_version(&self) -> (ApiKey, i16) {
        let int16 = |at: usize| i16::from_be_bytes([self.frame[at], self.frame[at + 1]]);
        match self.claim {
            DecodeAs::Requests => (ApiKey(int16(4)), int16(6)),
            DecodeAs::Responses { api, version } => (api, version),
        }
    }

    pub(crate) fn leaves(&self) -> Leaves {
        let (catalogue, mut leaves) = (Catalogue::current(), Leaves::default());
        match self.claim {
            DecodeAs::Requests => request(catalogue, Framing::Sized, &self.frame, &mut leaves),
            DecodeAs::Responses { api, version } => {
                response(catalogue, Framing::Sized, &self.frame, api, version, &mut leaves)
            }
        };
        leaves
    }

    pub(crate) fn with_frame(&self, frame: Vec<u8>) -> Message {
        Message { frame, ..self.clone() }
    }

    /// The message with the bytes of each span replaced, and its size updated.
    fn edited(&self, mut edits: Vec<(Span, Vec<u8>)>) -> Message {
        let mut frame = self.frame.clone();
        edits.sort_by_key(|(span, _)| span.at);
        for (span, bytes) in edits.into_iter().rev() {
            frame.splice(span.at..span.end(), bytes);
        }
        self.with_frame(sized(&frame[4..]))
    }

    /// The message and its request with the ids, partitions, epochs and offsets of a large, old
    /// cluster. Each kind grows by a constant, so that equal values stay equal.
    pub(crate) fn in_production(&self) -> Message {
        let enlarge = |leaf: &Leaf| {
            let number = leaf.integer.filter(|number| (0..1 << 30).contains(number))?;
            let bytes = integer(number as usize + self.growth(leaf)?, leaf.span.len);
            (leaf.span.buffer == BufferId::FRAME).then_some((leaf.span, bytes))
        };
        let edits = self.leaves().found.iter().filter_map(enlarge).collect();
        let request = self.request.clone().map(|it| Message::of_request(it).in_production().frame);
        Message { request, ..self.edited(edits) }
    }

    /// The message and its request with `n` partitions for each topic, each with its own offsets.
    /// `None` if it lists no partitions.
    pub(crate) fn with_partitions(&self, n: usize) -> Option<Message> {
        let (api, version) = self.api_and_version();
        let (direction, options) = match self.claim {
            DecodeAs::Requests => (Direction::Request, DecodeOptions::new()),
            _ => (Direction::Response, DecodeOptions::new().response(&api.to_string(), version)),
        };
        let json = decode_bytes(&self.frame, &options).unwrap().messages[0].to_json();
        let mut value = json["value"].clone();
        repeat_partitions(&mut value, n);
        let plan = Catalogue::current().api_plan(api, direction, version).unwrap();
        let [before, after] = [&json["value"], &value].map(|value| body(plan, value).ok());
        let header = self.frame[4..].strip_suffix(before?.as_slice())?;
        let request = self.request.clone().map(Message::of_request);
        let request = request.map(|it| it.with_partitions(n).unwrap_or(it).frame);
        let frame = sized(&[header, &after?].concat());
        (value != json["value"]).then_some(Message { claim: self.claim, frame, request })
    }

    /// The message with `rewrite` made at `path` in the chosen `elements`, if that breaks it.
    pub(crate) fn with_mistake(
        &self,
        path: &[&str],
        elements: impl RangeBounds<usize>,
        rewrite: Rewrite,
    ) -> Option<Planted> {
        let mut sent = self.leaves().found;
        let all = sent.iter().filter(|leaf| leaf.path == path).enumerate();
        let site = Vec::from_iter(all.filter(|(idx, _)| elements.contains(idx)).map(|it| it.1));
        let edits = site.iter().map(|leaf| self.edit(leaf, rewrite)).collect::<Option<Vec<_>>>()?;
        let leaf = (*site.first()?).clone();
        if is_integer(&leaf) && edits[0].1.is_empty() {
            sent.retain(|leaf| leaf.path != path);
        }
        let broken = self.edited(edits);
        broken.leaves().has_errors.then(|| Planted { broken, sent, fields: vec![leaf.name()] })
    }

    fn edit(&self, leaf: &Leaf, rewrite: Rewrite) -> Option<(Span, Vec<u8>)> {
        let bytes =
            (leaf.kind != Kind::Other).then(|| &self.frame[leaf.span.at..leaf.span.end()])?;
        Some((leaf.span, rewrite(leaf, bytes).filter(|rewritten| rewritten != bytes)?))
    }

    fn growth(&self, leaf: &Leaf) -> Option<usize> {
        const EPOCHS: usize = 417;
        const OFFSETS: usize = 48_213_977_105;
        let is_response = self.claim != DecodeAs::Requests;
        let api = self.api_and_version().0.to_string();
        let lists_all_partitions =
            matches!(api.as_str(), "Metadata" | "DescribeTopicPartitions" | "CreateTopics");
        match (leaf.role, leaf.name()) {
            (Role::Length { .. } | Role::Size { .. }, _) => None,
            (Role::BrokerId, _) => Some(10_100),
            (Role::Partition, _) if !lists_all_partitions => Some(300),
            // The broker sets these fields of a batch, and the CRC does not cover them.
            (_, "base_offset" | "offset") if is_response => Some(OFFSETS),
            (_, "partition_leader_epoch") if is_response => Some(EPOCHS),
            // Epoch 0 opens a session or joins a group.
            (_, "SessionEpoch" | "ShareSessionEpoch" | "MemberEpoch")
                if leaf.integer == Some(0) =>
            {
                None
            }
            (_, name) if name.ends_with("Epoch") || name == "GenerationId" => Some(EPOCHS),
            (_, name) if name.ends_with("Offset") || name.ends_with("Watermark") => Some(OFFSETS),
            _ => None,
        }
    }

    /// The same bytes under another version, without a request.
    pub(crate) fn relabelled(&self, by: i16) -> Message {
        let mut message = Message { request: None, ..self.clone() };
        match &mut message.claim {
            DecodeAs::Requests => message.frame[7] = message.frame[7].wrapping_add(by as u8),
            DecodeAs::Responses { version, .. } => *version += by,
        }
        message
    }

    pub(crate) fn has_known_version(&self) -> bool {
        let (api, version) = self.api_and_version();
        Catalogue::current().plan(&format!("{api}Request"), version).is_some()
    }

    pub(crate) fn diagnosis(&self) -> Option<String> {
        let subject = Subject::Message(self.claim, Framing::Sized);
        let repairs = diagnose(Catalogue::current(), subject, Premises::default(), &self.frame);
        repairs.into_iter().next().map(|repair| repair.message)
    }

    /// Runs `decode --repair`, and returns the command too.
    pub(crate) fn repair(&self) -> (Run, String) {
        let flags = match self.claim {
            _ if self.request.is_some() => String::new(),
            DecodeAs::Requests => "--request".to_owned(),
            DecodeAs::Responses { api, version } => {
                format!("--response --api {api} --version {version}")
            }
        };
        let frames = self.request.iter().chain([&self.frame]);
        let text = Vec::from_iter(frames.map(|frame| hex(frame))).join("\n");
        let command = format!("decode --repair --show-secrets {flags}");
        let args: Vec<&str> = command.split_whitespace().collect();
        (kafscope(&args, &text), format!("{command} <<< '{text}'"))
    }
}

/// Replaces each list of partitions with `n` copies of its first element.
fn repeat_partitions(value: &mut Json, n: usize) {
    const NAMES: [&str; 5] =
        ["Index", "Partition", "PartitionIndex", "PartitionIndexes", "Partitions"];
    let copy = |first: &Json, partition: usize| {
        let mut copy = first.clone();
        for (name, member) in copy.as_object_mut().into_iter().flatten() {
            match member.as_u64() {
                Some(_) if NAMES.contains(&name.as_str()) => *member = partition.into(),
                Some(offset) if name.ends_with("Offset") || name.ends_with("Watermark") => {
                    *member = (offset + Random(partition as u64).below(200) as u64).into();
                }
                _ => {}
            }
        }
        if first.is_number() { partition.into() } else { copy }
    };
    for (name, member) in value.as_object_mut().into_iter().flatten() {
        let first = member.get(0).cloned().unwrap_or_default();
        let is_index = first.is_number() && NAMES.contains(&name.as_str());
        if is_index || NAMES.iter().any(|&name| first[name].is_number()) {
            *member = (0..n).map(|partition| copy(&first, partition)).collect();
        } else {
            member.as_array_mut().into_iter().flatten().for_each(|it| repeat_partitions(it, n));
        }
    }
}

pub(crate) fn sized(content: &[u8]) -> Vec<u8> {
    [&(content.len() as u32).to_be_bytes(), content].concat()
}

pub(crate) fn real_messages() -> Vec<Message> {
    let text =
        zstd::decode_all(File::open("tests/data/real-exchanges.jsonl.zst").unwrap()).unwrap();
    let exchanges = serde_json::Deserializer::from_slice(&text).into_iter::<Json>();
    let mut messages = Vec::new();
    for exchange in exchanges.map(Result::unwrap) {
        let [request, response] =
            ["request", "response"].map(|side| unhex(exchange[side].as_str().unwrap()));
        let request = Message::of_request(sized(&request));
        let (api, version) = request.api_and_version();
        let response = Message {
            claim: DecodeAs::Responses { api, version },
            frame: sized(&response),
            request: Some(request.frame.clone()),
        };
        messages.extend([request, response]);
    }
    messages.retain(|message| !message.leaves().has_errors && message.diagnosis().is_none());
    messages
}

/// Rewrites one leaf; `None` if the mistake cannot be made there.
pub(crate) type Rewrite = fn(&Leaf, &[u8]) -> Option<Vec<u8>>;

fn with_prefix(
    leaf: &Leaf,
    bytes: &[u8],
    prefix: impl Fn(usize, usize) -> Vec<u8>,
) -> Option<Vec<u8>> {
    let Kind::Prefixed { length, width, fixed } = leaf.kind else {
        return None;
    };
    Some([&prefix(length, fixed), &bytes[width..]].concat())
}

fn integer(value: usize, width: usize) -> Vec<u8> {
    value.to_be_bytes()[8 - width..].to_vec()
}

fn is_integer(leaf: &Leaf) -> bool {
    leaf.kind == Kind::Integer
}

/// Each mistake, with the least share of diagnoses that must start by naming the field. Runs of
/// zeros often leave open which field is missing or too wide.
pub(crate) const MISTAKES: [(&str, Rewrite, f64); 9] = [
    ("field missing", |leaf, _| (is_integer(leaf) && !leaf.is_element).then(Vec::new), 0.5),
    ("length missing", |leaf, bytes| with_prefix(leaf, bytes, |_, _| Vec::new()), 0.6),
    ("int16 length", |leaf, bytes| with_prefix(leaf, bytes, |length, _| integer(length, 2)), 0.7),
    ("int32 length", |leaf, bytes| with_prefix(leaf, bytes, |length, _| integer(length, 4)), 0.8),
    (
        "one-byte length of n+1",
        |leaf, bytes| with_prefix(leaf, bytes, |length, _| integer(length + 1, 1)),
        0.8,
    ),
    (
        "narrow integer",
        |leaf, bytes| {
            let (high, low) = bytes.split_at(bytes.len() / 2);
            let sign = if *low.first()? < 0x80 { 0 } else { 0xff };
            (is_integer(leaf) && bytes.len() >= 4 && high.iter().all(|&byte| byte == sign))
                .then(|| low.to_vec())
        },
        0.4,
    ),
    (
        "wide integer",
        |leaf, bytes| {
            let sign = if *bytes.first()? < 0x80 { 0 } else { 0xff };
            let high = vec![sign; bytes.len()];
            (is_integer(leaf) && bytes.len() < 8).then(|| [&high, bytes].concat())
        },
        0.4,
    ),
    (
        "unknown field",
        |leaf, bytes| is_integer(leaf).then(|| [&[0, 0, 0x30, 0x39], bytes].concat()),
        0.4,
    ),
    ("no tagged fields", |leaf, _| (leaf.kind == Kind::TagCount).then(Vec::new), 0.0),
];

/// A message that no longer decodes.
pub(crate) struct Planted {
    pub(crate) broken: Message,
    /// The leaves that it still has.
    pub(crate) sent: Vec<Leaf>,
    /// The field of each mistake.
    pub(crate) fields: Vec<&'static str>,
}

/// Plants each of `rewrites` at a different random field of one random message, if any has
/// enough fields.
pub(crate) fn plant(
    messages: &[Message],
    random: &mut Random,
    rewrites: &[Rewrite],
) -> Option<Planted> {
    (0..1000).find_map(|_| plant_in(&messages[random.below(messages.len())], random, rewrites))
}

fn plant_in(message: &Message, random: &mut Random, rewrites: &[Rewrite]) -> Option<Planted> {
    let mut sent = message.leaves().found;
    let mut intact = sent.clone();
    let (mut edits, mut fields) = (Vec::new(), Vec::new());
    for rewrite in rewrites {
        let edit = |leaf: &Leaf| message.edit(leaf, *rewrite);
        let candidates: Vec<&Leaf> = intact.iter().filter(|leaf| edit(leaf).is_some()).collect();
        let chosen = (*candidates.get(random.below(candidates.len().max(1)))?).clone();
        let site = intact.iter().filter(|leaf| leaf.path == chosen.path);
        edits.push(site.map(edit).collect::<Option<Vec<_>>>()?);
        intact.retain(|leaf| leaf.path != chosen.path);
        if is_integer(&chosen) && edit(&chosen)?.1.is_empty() {
            sent.retain(|leaf| leaf.path != chosen.path);
        }
        fields.push(chosen.name());
    }
    // Two mistakes can cancel out, and nothing can tell the result from a correct message.
    for (idx, one) in edits.iter().enumerate() {
        let mut pairs = edits[..idx].iter().map(|other| [&one[..], other].concat());
        if pairs.any(|pair| !message.edited(pair).leaves().has_errors) {
            return None;
        }
    }
    let broken = message.edited(edits.concat());
    broken.leaves().has_errors.then_some(Planted { broken, sent, fields })
}
