//! Whichever batches of an outline are open, it agrees with the whole tree of its message.

use std::ops::Range;

use proptest::{prelude::*, sample::select, test_runner::RngSeed};

use crate::message::{
    annotate::{add_diagnosis, decode_message_given, records_tree},
    compare::{Difference, differences, differences_in_parts},
    redact::{Identification, RedactionReport, redact, redact_to_wire},
    tree::{NodeId, Tree, TreeBudget},
};
use crate::protocol::decode::{DecodeAs, Framing, Subject};
use crate::protocol::encode::Writer;
use crate::protocol::event::Context;
use crate::protocol::records::{Codec, Polynomial, compress};
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::protocol::wire::{BufferId, Span};

const TINY: TreeBudget<'static> = TreeBudget::of(1);

const RECORDS: [(&str, &str); 5] = [
    ("k", r#"{"id":7,"tags":["a","b"]}"#),
    ("order-1", "plain text"),
    ("connector-s3", r#"{"properties":{"name":"s3","aws.secret":"hunter2"}}"#),
    ("session-key", r#"{"key":"c2VjcmV0","algorithm":"HmacSHA256"}"#),
    ("task-7", r#"{"done":true}"#),
];

const CODECS: [Option<Codec>; 4] = [None, Some(Codec::Gzip), Some(Codec::Snappy), Some(Codec::Lz4)];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Corruption {
    None,
    WrongCrc,
    /// The last byte of the records is lost before the CRC is computed.
    ShortRecord,
    /// The first record's length is one too high.
    LongRecord,
}

#[derive(Clone, Debug)]
struct Entry {
    records: Vec<(&'static str, &'static str)>,
    codec_idx: usize,
    is_legacy: bool,
    fault: Corruption,
}

#[derive(Clone, Debug)]
struct Message {
    claim: DecodeAs,
    bytes: Vec<u8>,
    gaps: Vec<Range<usize>>,
}

fn sized(bytes: &[u8]) -> Vec<u8> {
    [&(bytes.len() as u32).to_be_bytes(), bytes].concat()
}

fn varint(number: usize) -> Vec<u8> {
    let mut writer = Writer::default();
    writer.uvarint(2 * number as u64);
    writer.into_bytes()
}

impl Entry {
    fn bytes(&self, offset: i64) -> Vec<u8> {
        if self.is_legacy { self.message_set(offset) } else { self.batch(offset) }
    }

    fn packed(&self, mut content: Vec<u8>) -> Vec<u8> {
        content.truncate(content.len() - usize::from(self.fault == Corruption::ShortRecord));
        CODECS[self.codec_idx].map_or(content.clone(), |codec| compress(codec, &content).unwrap())
    }

    fn crc(&self, polynomial: Polynomial, bytes: &[u8]) -> [u8; 4] {
        (polynomial.of(bytes) ^ u32::from(self.fault == Corruption::WrongCrc)).to_be_bytes()
    }

    fn batch(&self, offset: i64) -> Vec<u8> {
        let mut records = Vec::new();
        for (idx, (key, value)) in self.records.iter().enumerate() {
            let [key, value] = [key, value].map(|it| [&varint(it.len()), it.as_bytes()].concat());
            let record = [vec![0, 0], varint(idx), key, value, vec![0]].concat();
            let excess = usize::from(idx == 0 && self.fault == Corruption::LongRecord);
            records.extend([varint(record.len() + excess), record].concat());
        }
        let count = self.records.len() as i32;
        let time = 1_700_000_000_000_i64.to_be_bytes();
        let covered = [
            &[0, self.codec_idx as u8][..],
            &(count - 1).to_be_bytes(),
            &time,
            &time,
            &[0xff; 14],
            &count.to_be_bytes(),
            &self.packed(records),
        ]
        .concat();
        let rest =
            [&[0, 0, 0, 0, 2][..], &self.crc(Polynomial::Crc32c, &covered), &covered].concat();
        [&offset.to_be_bytes()[..], &sized(&rest)].concat()
    }

    fn message_set(&self, offset: i64) -> Vec<u8> {
        let message = |offset: i64, codec: u8, key: &[u8], value: &[u8]| {
            let covered = [&[0, codec][..], &sized(key), &sized(value)].concat();
            let rest = [&self.crc(Polynomial::Crc32, &covered)[..], &covered].concat();
            [&offset.to_be_bytes()[..], &sized(&rest)].concat()
        };
        let messages = (offset..)
            .zip(&self.records)
            .flat_map(|(n, (k, v))| message(n, 0, k.as_bytes(), v.as_bytes()));
        match self.codec_idx {
            0 => messages.collect(),
            codec => message(offset + 3, codec as u8, &[], &self.packed(messages.collect())),
        }
    }
}

fn entry() -> impl Strategy<Value = Entry> {
    let faults =
        select(&[Corruption::WrongCrc, Corruption::ShortRecord, Corruption::LongRecord][..]);
    let fault = prop_oneof![12 => Just(Corruption::None), 1 => faults];
    let records = prop::collection::vec(select(&RECORDS[..]), 1..4);
    (records, 0..CODECS.len(), prop::bool::weighted(0.2), fault).prop_map(
        |(records, codec_idx, is_legacy, fault)| Entry { records, codec_idx, is_legacy, fault },
    )
}

/// A Fetch response of version 4 or a Produce request of version 3, with one partition per topic.
fn message() -> impl Strategy<Value = Message> {
    let names = ["orders", "connect-configs", "logs", "__consumer_offsets", "__cluster_metadata"];
    let n_cut = prop_oneof![3 => Just(0), 1 => 1..70_usize];
    let topic = (select(names.to_vec()), prop::collection::vec(entry(), 1..5), n_cut);
    let gap = prop::option::weighted(0.25, (any::<prop::sample::Index>(), 1..90_usize));
    (prop::bool::weighted(0.2), prop::collection::vec(topic, 1..4), gap).prop_map(
        |(is_request, topics, gap)| {
            let header: &[u8] = if is_request {
                &[0, 0, 0, 3, 0, 0, 0, 7, 0, 1, b'p', 0xff, 0xff, 0, 1, 0, 0, 0, 9]
            } else {
                &[0, 0, 0, 7, 0, 0, 0, 0]
            };
            let mut content = [header, &(topics.len() as u32).to_be_bytes()].concat();
            for (name, entries, n_cut) in topics {
                let mut records =
                    Vec::from_iter((0..).step_by(4).zip(entries).flat_map(|(n, it)| it.bytes(n)));
                records.truncate(records.len().saturating_sub(n_cut));
                content.extend(
                    [&[0, name.len() as u8], name.as_bytes(), &[0, 0, 0, 1, 0, 0, 0, 0]].concat(),
                );
                content.extend(vec![0; if is_request { 0 } else { 22 }]);
                content.extend(sized(&records));
            }
            let mut bytes = sized(&content);
            let gaps = Vec::from_iter(gap.map(|(at, len)| {
                let at = at.index(bytes.len());
                at..bytes.len().min(at + len)
            }));
            gaps.iter().for_each(|gap| bytes[gap.clone()].fill(0));
            let response = DecodeAs::Responses { api: ApiKey::FETCH, version: 4 };
            Message { claim: if is_request { DecodeAs::Requests } else { response }, bytes, gaps }
        },
    )
}

impl Message {
    fn decode(&self, budget: TreeBudget<'_>) -> Tree {
        let framing =
            if self.gaps.is_empty() { Framing::Sized } else { Framing::Cut { holes: &self.gaps } };
        let (catalogue, context) = (Catalogue::current(), Context::default());
        decode_message_given(catalogue, self.claim, framing, context, budget, &self.bytes).0
    }

    fn diagnosed(&self, budget: TreeBudget<'_>) -> Tree {
        let mut tree = self.decode(budget);
        if self.gaps.is_empty() && tree.needs_diagnosis() {
            let subject = Subject::Message(self.claim, Framing::Sized);
            add_diagnosis(Catalogue::current(), subject, &self.bytes, &mut tree);
        }
        tree.with_payloads()
    }
}

fn place(tree: &Tree, span: Span) -> String {
    format!("{}:{}+{}", tree.buffer_number(span.buffer), span.at, span.len)
}

/// All that a row says, for `id` and its descendants. A deferred batch gives those of its own tree.
fn rows(tree: &Tree, id: NodeId, all: &mut Vec<String>) {
    if let Some(part) = tree.batch_tree(id) {
        return rows(&part.tree, part.node, all);
    }
    let span = tree.span(id);
    let notes = (tree.remark(id), tree.fault(id).map(|fault| &fault.note));
    let (path, masked) = (tree.path(id), tree.masked(span));
    let (node, place, value) = (tree.node(id), place(tree, span), tree.raw_value(id));
    all.push(format!("{path} {node:?} {place} {value:?} {notes:?} {}", masked.escape_ascii()));
    tree.children(id).for_each(|child| rows(tree, child, all));
}

/// The rows, the problems, the masks and the gaps of `tree`.
fn facts(tree: &Tree) -> Vec<String> {
    let mut facts = Vec::new();
    rows(tree, NodeId::ROOT, &mut facts);
    for (idx, found) in tree.problems().iter().enumerate() {
        let problem = &found.problem;
        let is_independent = tree.independent_problems().any(|(other, _)| other == idx);
        let is_rejection = tree.decoding_problems().all(|other| !std::ptr::eq(other, found));
        let kind = (problem.severity, problem.code, is_independent, is_rejection);
        let (place, path) = (place(tree, problem.span), tree.problem_path(found));
        facts.push(format!("{kind:?} {place} {path}: {}", problem.message));
    }
    let offsets = 0..tree.span(NodeId::ROOT).len;
    let gaps = Vec::from_iter(offsets.filter(|&at| tree.gap_at(BufferId::FRAME, at).is_some()));
    let counts = (tree.n_buffers(), tree.n_records(NodeId::ROOT));
    facts.push(format!("{gaps:?} {counts:?} {}", tree.has_errors()));
    facts
}

fn assert_same(outline: &Tree, whole: &Tree) {
    let (found, expected) = (facts(outline), facts(whole));
    for (found, expected) in found.iter().zip(&expected) {
        assert_eq!(found, expected);
    }
    assert_eq!(found.len(), expected.len());
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn open_batches_change_nothing(message in message(), choices: [u32; 3]) {
        let (strict, whole) = (message.diagnosed(TINY), message.diagnosed(TreeBudget::WHOLE));
        assert_eq!(strict.repaired().map(|it| &it.bytes), whole.repaired().map(|it| &it.bytes));
        for (outline, whole) in [(&strict, &whole), (strict.shown(), whole.shown())] {
            assert_same(outline, whole);
            let mut outline = outline.clone();
            for mut bits in choices.into_iter().chain([u32::MAX]) {
                (outline, _) = outline.with_open(|_, _| {
                    bits = bits.rotate_right(1);
                    bits & 1 == 1
                });
                assert_same(&outline, whole);
            }
            let nodes = |tree: &Tree| Vec::from_iter(tree.problems().iter().map(|found| found.node));
            assert_eq!((nodes(&outline), outline.hidden()), (nodes(whole), whole.hidden()));
        }
    }

    #[test]
    fn an_outline_is_redacted_as_its_whole_tree(message in message()) {
        let [outline, whole] = [TINY, TreeBudget::WHOLE].map(|budget| {
            let mut report = RedactionReport::default();
            let wire = redact_to_wire(&message.decode(budget), Identification::Certain, &mut report);
            (wire.ok().map(|it| (it.bytes, it.resized, Vec::from_iter(it.uncaptured.into_iter().flatten()))), report.to_string())
        });
        assert_eq!(outline, whole);
        let [outline, whole] = [TINY, TreeBudget::WHOLE].map(|budget| {
            let mut report = RedactionReport::default();
            let tree = redact(&message.decode(budget), Identification::Certain, &mut report);
            let (mut all, opened) = (Vec::new(), tree.with_open(|_, _| true).0);
            [&tree, &opened].into_iter().for_each(|tree| rows(tree, NodeId::ROOT, &mut all));
            let mut paths = Vec::from_iter(tree.problems().iter().map(|it| tree.problem_path(it)));
            paths.sort();
            [all, paths, vec![report.to_string()]].concat()
        });
        assert_eq!(outline.len(), whole.len());
        outline.iter().zip(&whole).for_each(|(found, expected)| assert_eq!(found, expected));
    }

    #[test]
    fn outlines_differ_as_their_whole_trees(from in message(), to in message(), is_mixed: bool) {
        let paths = |from: &Tree, to: &Tree, list: &[Difference]| {
            let path = |tree: &Tree, id: Option<NodeId>| id.map(|id| tree.path(id));
            Vec::from_iter(list.iter().map(|it| (path(from, it.from), path(to, it.to))))
        };
        let [first, second] = [&from, &to].map(|message| message.decode(TreeBudget::WHOLE));
        let expected = paths(&first, &second, &differences(&first, &second));
        let (first, second) = (from.decode(TINY), if is_mixed { second } else { to.decode(TINY) });
        let parts = differences_in_parts(&first, &second);
        let found = parts.flat_map(|part| paths(&part.from, &part.to, &part.differences));
        assert_eq!(Vec::from_iter(found), expected);
    }
}

#[test]
fn only_a_message_beyond_the_budget_is_an_outline() {
    let entry = Entry {
        records: RECORDS.to_vec(),
        codec_idx: 1,
        is_legacy: false,
        fault: Corruption::None,
    };
    let bytes = Vec::from_iter((0..20).flat_map(|n| entry.bytes(5 * n)));
    let decode = |budget| records_tree(None, budget, bytes.clone(), false);
    assert!(!decode(TreeBudget::USUAL).is_outline());
    // The compressed bytes are within this budget, but not their nodes.
    let outline = decode(TreeBudget::of(800));
    assert_eq!((outline.len(), outline.deferred_batches().count()), (21, 20));
    assert_same(&outline, &decode(TreeBudget::WHOLE));
}
