//! Plants every kind of mistake in real messages, in every element as an encoder would. The
//! diagnosis should name the field, and a repair must keep every value that was sent, or decline.
//!
//! `tests/data/real-exchanges.jsonl.zst` has exchanges of real clients and Apache Kafka, without
//! their size prefixes.

use std::{collections::BTreeMap, fs::File};

use kafscope::{
    decode::{DecodeAs, Framing, Subject, diagnose, request, response},
    event::{Descend, Node, Prefix, Problem, Role, Section, Severity, Shape, Sink, Value},
    schema::{ApiKey, Catalogue},
    wire::{BufferId, Span},
};
use serde_json::Value as Json;

use crate::support::{
    program::{Run, kafscope},
    random::Random,
    sweep,
    vectors::unhex,
};

#[derive(Clone)]
struct Message {
    claim: DecodeAs,
    frame: Vec<u8>,
}

/// A value, a count or a tagged-field count in the body.
#[derive(Clone)]
struct Leaf {
    /// The names of the fields that lead to it, which are the same in every element.
    path: Vec<&'static str>,
    span: Span,
    kind: Kind,
    value: String,
    is_element: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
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
struct Leaves {
    found: Vec<Leaf>,
    open: Vec<Node>,
    has_errors: bool,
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
        self.found.push(Leaf { path, span, kind, value, is_element: node.index.is_some() });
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
    fn leaves(&self) -> Leaves {
        let (catalogue, mut leaves) = (Catalogue::current(), Leaves::default());
        match self.claim {
            DecodeAs::Requests => request(catalogue, Framing::Sized, &self.frame, &mut leaves),
            DecodeAs::Responses { api, version } => {
                response(catalogue, Framing::Sized, &self.frame, api, version, &mut leaves)
            }
        };
        leaves
    }

    /// The message with each of `leaves` rewritten, if `rewrite` accepts them all.
    fn with(
        &self,
        leaves: &[&Leaf],
        rewrite: impl Fn(&Leaf, &[u8]) -> Option<Vec<u8>>,
    ) -> Option<Message> {
        let mut content = self.frame[4..].to_vec();
        for leaf in leaves.iter().rev() {
            let range = leaf.span.at - 4..leaf.span.end() - 4;
            let bytes = rewrite(leaf, &content[range.clone()])?;
            content.splice(range, bytes);
        }
        Some(Message { claim: self.claim, frame: sized(&content) })
    }

    /// The same bytes under another version.
    fn relabelled(&self, by: i16) -> Message {
        let mut message = self.clone();
        match &mut message.claim {
            DecodeAs::Requests => message.frame[7] = message.frame[7].wrapping_add(by as u8),
            DecodeAs::Responses { version, .. } => *version += by,
        }
        message
    }

    fn has_known_version(&self) -> bool {
        let (api, version) = match self.claim {
            DecodeAs::Requests => api_and_version(&self.frame[4..]),
            DecodeAs::Responses { api, version } => (api, version),
        };
        Catalogue::current().plan(&format!("{api}Request"), version).is_some()
    }

    fn diagnosis(&self) -> Option<String> {
        let subject = Subject::Message(self.claim, Framing::Sized);
        let repairs = diagnose(Catalogue::current(), subject, &self.frame);
        repairs.into_iter().next().map(|repair| repair.message)
    }

    /// Runs `decode --repair`, and returns the command too.
    fn repair(&self) -> (Run, String) {
        let flags = match self.claim {
            DecodeAs::Requests => "--request".to_owned(),
            DecodeAs::Responses { api, version } => {
                format!("--response --api {api} --version {version}")
            }
        };
        let text: String = self.frame.iter().map(|byte| format!("{byte:02x}")).collect();
        let command = format!("decode --repair --show-secrets {flags}");
        let args: Vec<&str> = command.split(' ').collect();
        (kafscope(&args, &text), format!("{command} {text}"))
    }
}

fn sized(content: &[u8]) -> Vec<u8> {
    [&(content.len() as u32).to_be_bytes(), content].concat()
}

fn api_and_version(request: &[u8]) -> (ApiKey, i16) {
    let int16 = |at: usize| i16::from_be_bytes([request[at], request[at + 1]]);
    (ApiKey(int16(0)), int16(2))
}

fn real_messages() -> Vec<Message> {
    let text =
        zstd::decode_all(File::open("tests/data/real-exchanges.jsonl.zst").unwrap()).unwrap();
    let exchanges = serde_json::Deserializer::from_slice(&text).into_iter::<Json>();
    let mut messages = Vec::new();
    for exchange in exchanges.map(Result::unwrap) {
        let [request, response] =
            ["request", "response"].map(|side| unhex(exchange[side].as_str().unwrap()));
        let (api, version) = api_and_version(&request);
        messages.push(Message { claim: DecodeAs::Requests, frame: sized(&request) });
        messages
            .push(Message { claim: DecodeAs::Responses { api, version }, frame: sized(&response) });
    }
    messages.retain(|message| !message.leaves().has_errors && message.diagnosis().is_none());
    messages
}

/// Rewrites one leaf; `None` if the mistake cannot be made there.
type Rewrite = fn(&Leaf, &[u8]) -> Option<Vec<u8>>;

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
const MISTAKES: [(&str, Rewrite, f64); 9] = [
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

#[derive(Debug, Default)]
struct Score {
    n_named: usize,
    n_diagnosed: usize,
    n_repaired: usize,
    /// The commands whose result has other values than were sent.
    harmful: Vec<String>,
}

impl Score {
    /// Repairs `broken`, whose values are `sent`. It may drop fields only if it reports them.
    fn add_repair(&mut self, broken: &Message, sent: &[Leaf]) {
        let (run, command) = broken.repair();
        if run.status != 0 {
            assert!(run.stderr.contains("is not printed: "), "{command}\n{}", run.stderr);
            return;
        }
        self.n_repaired += 1;
        let repaired = Message { claim: broken.claim, frame: unhex(run.stdout.trim()) }.leaves();
        assert!(!repaired.has_errors, "{command}");
        let is_reported = |leaf: &Leaf| {
            leaf.path.iter().any(|name| run.stderr.contains(&format!("({name} = ")))
                && !repaired.found.iter().any(|kept| kept.path == leaf.path)
        };
        let is_new = |leaf: &Leaf| !sent.iter().any(|sent| sent.path == leaf.path);
        let values = |leaves: &[Leaf], is_exempt: &dyn Fn(&Leaf) -> bool| -> Vec<String> {
            let kept = leaves.iter().filter(|leaf| leaf.kind != Kind::TagCount && !is_exempt(leaf));
            kept.map(|leaf| format!("{:?} {}", leaf.path, leaf.value)).collect()
        };
        if values(sent, &is_reported) != values(&repaired.found, &is_new) {
            self.harmful.push(format!("{command}\n{}", run.stderr));
        }
    }
}

/// Plants `rewrite` at one random site of a random message, in every element. Returns the result,
/// the leaves that it still has, and the name of the field.
fn plant(
    messages: &[Message],
    random: &mut Random,
    rewrite: Rewrite,
) -> (Message, Vec<Leaf>, &'static str) {
    loop {
        let message = &messages[random.below(messages.len())];
        let leaves = message.leaves().found;
        let chosen = leaves.get(random.below(leaves.len().max(1)));
        let Some(chosen) = chosen.filter(|chosen| chosen.kind != Kind::Other) else {
            continue;
        };
        let site: Vec<&Leaf> = leaves.iter().filter(|leaf| leaf.path == chosen.path).collect();
        if let Some(broken) = message.with(&site, rewrite)
            && broken.leaves().has_errors
        {
            let is_omitted = chosen.kind == Kind::Integer
                && broken.frame.len() + site.len() * chosen.span.len == message.frame.len();
            let sent = leaves.iter().filter(|leaf| !is_omitted || leaf.path != chosen.path);
            return (broken, sent.cloned().collect(), chosen.name());
        }
    }
}

#[test]
fn a_mistake_in_every_element_is_named_and_its_repair_keeps_the_values() {
    let n_per_mistake = sweep::size(12, 40);
    let (messages, mut random) = (real_messages(), Random(63));
    let mut scores: BTreeMap<&str, Score> = BTreeMap::new();
    for (mistake, rewrite, _) in MISTAKES {
        let score = scores.entry(mistake).or_default();
        for _ in 0..n_per_mistake {
            let (broken, sent, name) = plant(&messages, &mut random, rewrite);
            let diagnosis = broken.diagnosis();
            score.n_diagnosed += usize::from(diagnosis.is_some());
            score.n_named += usize::from(diagnosis.is_some_and(|text| text.contains(name)));
            score.add_repair(&broken, &sent);
        }
    }
    let report = format!("{scores:#?}");
    println!("{report}");
    for (mistake, _, share) in MISTAKES {
        let score = &scores[mistake];
        // A small sample may have one more miss by chance.
        let n_named = score.n_named + sweep::size(1, 0);
        assert!(n_named as f64 >= share * n_per_mistake as f64, "{mistake}: {report}");
        assert!(score.n_diagnosed * 10 >= n_per_mistake * 8, "{mistake}: {report}");
    }
    let n_harmful: usize = scores.values().map(|score| score.harmful.len()).sum();
    // The bytes of a rare mistake can equal those of a common one in a message with other values.
    assert!(n_harmful * 100 <= MISTAKES.len() * n_per_mistake, "{report}");
}

#[test]
fn a_body_of_another_version_is_converted_without_losing_a_value() {
    let mut score = Score::default();
    let mut n_planted = 0;
    for (idx, message) in real_messages().iter().enumerate() {
        let broken = message.relabelled([-3, -2, -1, 1, 2][idx % 5]);
        if broken.has_known_version() && broken.leaves().has_errors {
            n_planted += 1;
            score.n_named +=
                usize::from(broken.diagnosis().is_some_and(|text| text.contains("version")));
            score.add_repair(&broken, &message.leaves().found);
        }
    }
    println!("{n_planted} {score:#?}");
    assert!(n_planted > 30 && score.n_named * 10 >= n_planted * 9, "{n_planted}: {score:#?}");
    assert!(score.n_repaired * 2 > n_planted && score.harmful.is_empty(), "{score:#?}");
}

/// An encoder that stops early makes both mistakes.
#[test]
fn a_missing_field_is_found_beside_a_missing_final_tagged_field_count() {
    let mut messages = real_messages();
    messages.retain(|message| {
        message.leaves().found.last().is_some_and(|last| last.kind == Kind::TagCount)
    });
    let mut random = Random(2);
    let mut unexplained = Vec::new();
    for _ in 0..60 {
        let (mut broken, ..) = plant(&messages, &mut random, MISTAKES[0].1);
        broken.frame = sized(&broken.frame[4..broken.frame.len() - 1]);
        let diagnosis = broken.diagnosis();
        if diagnosis.is_none_or(|text| text.contains("closest match")) {
            unexplained.push(broken.repair().1);
        }
    }
    assert!(unexplained.len() <= 6, "{unexplained:#?}");
}
