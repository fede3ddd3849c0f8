//! The [`Summariser`] trait and the [`Facts`] that it extracts from a message.

use std::ops::Range;

use uuid::Uuid;

use crate::protocol::explain::{ClusterFact, base64};
use crate::protocol::schema::Direction;
use crate::protocol::wire::Pieces;
use crate::source::session::index::{Dictionary, NameId};
use crate::traffic::kafka::RequestHeader;

/// Extracts [`Facts`] from each message once, during indexing.
pub trait Summariser: Send {
    /// Summarises a request. `frame` starts with the size prefix.
    fn request(&mut self, head: &RequestHeader, frame: &[u8], facts: &mut Facts);
    /// Summarises a response whose body has this API and `version`.
    fn response(&mut self, api_key: i16, version: i16, frame: &[u8], facts: &mut Facts);
    /// Summarises a response whose request is not in the capture.
    fn orphan(&mut self, frame: &[u8], facts: &mut Facts);

    /// Summarises a partly captured message. The arguments are its direction, its API key and
    /// version, its frame, and the uncaptured ranges of the frame.
    fn with_holes(
        &mut self,
        _: Direction,
        _: (i16, i16),
        _: &[u8],
        _: &[Range<usize>],
        _: &mut Facts,
    ) {
    }

    /// Summarises a complete request that spans several packets, without copying it. Returns
    /// `false` to have it reassembled and passed to [`Summariser::request`] instead.
    fn request_in_pieces(&mut self, _: &RequestHeader, _: Pieces<'_>, _: &mut Facts) -> bool {
        false
    }

    /// Like [`Summariser::request_in_pieces`], for a response.
    fn response_in_pieces(&mut self, _: i16, _: i16, _: Pieces<'_>, _: &mut Facts) -> bool {
        false
    }
}

/// A summariser that extracts nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoSummary;

impl Summariser for NoSummary {
    fn request(&mut self, _: &RequestHeader, _: &[u8], _: &mut Facts) {}
    fn response(&mut self, _: i16, _: i16, _: &[u8], _: &mut Facts) {}
    fn orphan(&mut self, _: &[u8], _: &mut Facts) {}
}

/// What a summariser found in a message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// The names from all messages so far; not cleared between messages.
    pub(super) dictionary: Dictionary,
    topics: Vec<NameId>,
    /// Whether each name is in `topics`, indexed by name id.
    is_topic: Vec<bool>,
    /// The most recent topic of any message. It is tried first, since a response repeats the topics
    /// of its request.
    last_topic: NameId,
    topics_truncated: bool,
    names: Vec<OwnedFact>,
    errors: Vec<i16>,
    /// Number of records in produce requests and fetch responses.
    pub records: u32,
    /// The throttle time, in milliseconds.
    pub throttle_ms: i32,
    /// Number of decoding problems.
    pub problems: u32,
    /// Whether the records have a format that brokers reject. It counts as a problem unless the
    /// response shows otherwise.
    pub(super) has_invalid_records: bool,
    /// The direction of the message, if its values may have been read from other fields.
    pub(super) misread: Option<Direction>,
    /// Whether a partly captured message lacks only records of batches whose headers were captured.
    pub(super) is_all_counted: bool,
    /// Whether asterisks have replaced bytes that decoding needs. Set by the caller.
    pub(super) is_masked: bool,
    /// The index row of the message, which a response shares with its request. Set by the caller.
    pub(super) row: u32,
}

/// An owned [`ClusterFact`] about the cluster that no earlier message contained.
#[derive(Clone, Debug, PartialEq, Eq)]
enum OwnedFact {
    Topic(Uuid, Box<str>),
    Node(i32, Box<str>, u16),
}

/// Clusters have tens of thousands of topics, so a message with more is garbage, and names use
/// memory for the lifetime of the index. Truncation is reported.
const MAX_TOPICS: usize = 100_000;

impl Facts {
    /// Adds a topic; `None` if the name is not UTF-8.
    #[inline(always)]
    pub fn topic(&mut self, name: &[u8]) -> Option<()> {
        if self.topics.len() >= MAX_TOPICS {
            return self.skip_excess_topic(name);
        }
        let id = self.dictionary.id(name, self.last_topic)?;
        self.add_topic_id(id);
        Some(())
    }

    /// Adds a topic of which only the id is known.
    pub(super) fn unnamed_topic(&mut self, id: Uuid) {
        if self.topics.len() >= MAX_TOPICS {
            self.skip_excess_topic(base64(id).as_bytes());
        } else if let Some(placeholder) = self.dictionary.placeholder(id) {
            self.add_topic_id(placeholder);
        }
    }

    /// Appends each placeholder that this message gives a name to, with that name.
    #[inline(always)]
    pub(super) fn resolve_placeholders(&mut self, resolved: &mut Vec<(NameId, NameId)>) {
        for name in &self.names {
            if let OwnedFact::Topic(id, name) = name {
                resolved.extend(self.dictionary.resolve(*id, name));
            }
        }
    }

    #[inline(always)]
    fn add_topic_id(&mut self, id: NameId) {
        self.last_topic = id;
        if self.is_topic.len() <= id.idx() {
            self.is_topic.resize(id.idx() + 1, false);
        }
        if let Some(is_topic @ false) = self.is_topic.get_mut(id.idx()) {
            *is_topic = true;
            self.topics.push(id);
        }
    }

    #[cold]
    fn skip_excess_topic(&mut self, name: &[u8]) -> Option<()> {
        let id = self.dictionary.find(name);
        self.topics_truncated |= id.and_then(|id| self.is_topic.get(id.idx())) != Some(&true);
        str::from_utf8(name).ok().map(drop)
    }

    /// Adds an error code, unless it is zero or already listed.
    pub fn error(&mut self, code: i16) {
        if code != 0 && !self.errors.contains(&code) {
            self.errors.push(code);
        }
    }

    /// The topics, in message order.
    #[cfg(test)]
    pub fn topics(&self) -> impl Iterator<Item = &str> {
        let name = |id: &NameId| self.dictionary.names().get(id.idx());
        self.topics.iter().filter_map(name).map(AsRef::as_ref)
    }

    /// Whether the topic list was truncated.
    pub fn topics_truncated(&self) -> bool {
        self.topics_truncated
    }

    /// Adds a topic name or node address that no earlier message contained.
    pub fn name(&mut self, fact: ClusterFact<'_>) {
        if self.names.len() < MAX_TOPICS {
            self.names.push(match fact {
                ClusterFact::Topic { id, name } => OwnedFact::Topic(id, name.into()),
                ClusterFact::Node { node, host, port } => OwnedFact::Node(node, host.into(), port),
            });
        }
    }

    /// The topic names and node addresses added with [`Facts::name`].
    pub fn names(&self) -> impl ExactSizeIterator<Item = ClusterFact<'_>> {
        self.names.iter().map(|name| match name {
            OwnedFact::Topic(id, name) => ClusterFact::Topic { id: *id, name },
            &OwnedFact::Node(node, ref host, port) => ClusterFact::Node { node, host, port },
        })
    }

    /// Masks a name that is new in this message, also among its topics. Returns the new id.
    pub(super) fn mask_name(&mut self, id: NameId) -> NameId {
        let masked = self.dictionary.mask(id);
        if let Some(is_topic @ true) = self.is_topic.get_mut(id.idx()) {
            *is_topic = false;
            self.topics.retain(|&topic| topic != id);
            self.add_topic_id(masked);
        }
        masked
    }

    pub(super) fn drop_errors(&mut self, is_dropped: impl Fn(&i16) -> bool) {
        self.errors.retain(|code| !is_dropped(code));
    }

    pub(super) fn topic_ids(&self) -> &[NameId] {
        &self.topics
    }

    /// The error codes, in message order.
    pub fn errors(&self) -> &[i16] {
        &self.errors
    }

    pub(super) fn clear_errors(&mut self) {
        self.errors.clear();
    }

    /// Clears everything except the topics and error codes.
    #[inline(always)]
    pub(super) fn keep_topics_and_errors(&mut self) {
        self.names.clear();
        self.records = 0;
        self.throttle_ms = 0;
        self.problems = 0;
        self.has_invalid_records = false;
        self.misread = None;
    }

    #[inline(always)]
    pub(super) fn clear(&mut self) {
        while let Some(id) = self.topics.pop() {
            if let Some(is_topic) = self.is_topic.get_mut(id.idx()) {
                *is_topic = false;
            }
        }
        self.topics_truncated = false;
        self.is_all_counted = false;
        self.is_masked = false;
        self.errors.clear();
        self.keep_topics_and_errors();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn topics_are_deduplicated_and_truncation_is_reported() {
        let mut facts = Facts::default();
        for n_topics in [3, 16, 10_000, MAX_TOPICS, MAX_TOPICS + 1] {
            facts.clear();
            for _ in 0..2 {
                for n in 0..n_topics {
                    facts.topic(format!("topic-{n}").as_bytes());
                }
            }
            assert_eq!(facts.topics().count(), n_topics.min(MAX_TOPICS));
            assert_eq!(facts.topics().nth(2), Some("topic-2"));
            assert_eq!(facts.topics_truncated(), n_topics > MAX_TOPICS);
        }
    }
}
