//! What an index keeps of the content of messages.

use std::ops::Range;

use uuid::Uuid;

use super::names::{Dictionary, NameId};
use crate::wire::Pieces;
use crate::{
    explain::{Fact, base64},
    kafka::RequestHead,
    schema::Direction,
};

/// Looks into each message once, while its bytes are at hand.
pub trait Summariser: Send {
    /// A request. `frame` starts with the size prefix.
    fn request(&mut self, head: &RequestHead, frame: &[u8], facts: &mut Facts);
    /// A response to a request of this API, whose body is of `version`.
    fn response(&mut self, api_key: i16, version: i16, frame: &[u8], facts: &mut Facts);
    /// A response whose request is not in the capture.
    fn orphan(&mut self, frame: &[u8], facts: &mut Facts);

    /// A request or response of an API and version, with the ranges of it that were not captured.
    fn with_holes(
        &mut self,
        _: Direction,
        _: (i16, i16),
        _: &[u8],
        _: &[Range<usize>],
        _: &mut Facts,
    ) {
    }

    /// A request of which all bytes are there, in pieces; `false` if they have to be put together.
    fn request_in_pieces(&mut self, _: &RequestHead, _: Pieces<'_>, _: &mut Facts) -> bool {
        false
    }

    /// The same of a response.
    fn response_in_pieces(&mut self, _: i16, _: i16, _: Pieces<'_>, _: &mut Facts) -> bool {
        false
    }
}

/// A summariser that looks at nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoSummary;

impl Summariser for NoSummary {
    fn request(&mut self, _: &RequestHead, _: &[u8], _: &mut Facts) {}
    fn response(&mut self, _: i16, _: i16, _: &[u8], _: &mut Facts) {}
    fn orphan(&mut self, _: &[u8], _: &mut Facts) {}
}

/// What a summariser found in a message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// The names of all messages so far; it outlives each of them.
    pub(super) dictionary: Dictionary,
    topics: Vec<NameId>,
    /// Which names are among the topics, by their ids.
    is_topic: Vec<bool>,
    /// The topic that was named last, in whichever message: a response names that of its request.
    last_topic: NameId,
    topics_cut: bool,
    names: Vec<Name>,
    errors: Vec<i16>,
    /// Number of records in produce requests and fetch responses.
    pub records: u32,
    /// How long the message says that its client is held back, in milliseconds.
    pub throttle_ms: i32,
    /// Number of things that are wrong with the message.
    pub problems: u32,
}

/// Something about the cluster that a message was the first to say.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Name {
    Topic(Uuid, Box<str>),
    Node(i32, Box<str>, u16),
}

/// Clusters have tens of thousands of topics; a message that names more than this is somebody's
/// garbage, and names cost memory for as long as the index lives. What is cut is said.
const MAX_TOPICS: usize = 100_000;

impl Facts {
    /// The message is about a topic; `None` if the name is no UTF-8.
    #[inline(always)]
    pub fn topic(&mut self, name: &[u8]) -> Option<()> {
        if self.topics.len() >= MAX_TOPICS {
            return self.topic_too_many(name);
        }
        let id = self.dictionary.id(name, self.last_topic)?;
        self.list(id);
        Some(())
    }

    /// The message is about a topic of which only the id is known.
    pub(super) fn unnamed_topic(&mut self, id: Uuid) {
        if self.topics.len() >= MAX_TOPICS {
            self.topic_too_many(base64(id).as_bytes());
        } else if let Some(placeholder) = self.dictionary.placeholder(id) {
            self.list(placeholder);
        }
    }

    /// Appends each placeholder that this message gives a name to, with that name.
    #[inline(always)]
    pub(super) fn resolve_placeholders(&mut self, resolved: &mut Vec<(NameId, NameId)>) {
        for name in &self.names {
            if let Name::Topic(id, name) = name {
                resolved.extend(self.dictionary.resolve(*id, name));
            }
        }
    }

    #[inline(always)]
    fn list(&mut self, id: NameId) {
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
    fn topic_too_many(&mut self, name: &[u8]) -> Option<()> {
        let id = self.dictionary.find(name);
        self.topics_cut |= id.and_then(|id| self.is_topic.get(id.idx())) != Some(&true);
        str::from_utf8(name).ok().map(drop)
    }

    /// The message holds an error code other than zero.
    pub fn error(&mut self, code: i16) {
        if code != 0 && !self.errors.contains(&code) {
            self.errors.push(code);
        }
    }

    /// The topics, in the order of the message.
    pub fn topics(&self) -> impl Iterator<Item = &str> {
        let name = |id: &NameId| self.dictionary.names().get(id.idx());
        self.topics.iter().filter_map(name).map(AsRef::as_ref)
    }

    /// Whether there were more topics than are kept.
    pub fn topics_cut(&self) -> bool {
        self.topics_cut
    }

    /// The message names a topic or places a node, as none before it did.
    pub fn name(&mut self, fact: Fact<'_>) {
        if self.names.len() < MAX_TOPICS {
            self.names.push(match fact {
                Fact::Topic { id, name } => Name::Topic(id, name.into()),
                Fact::Node { node, host, port } => Name::Node(node, host.into(), port),
            });
        }
    }

    /// What the message says of the cluster.
    pub fn names(&self) -> impl ExactSizeIterator<Item = Fact<'_>> {
        self.names.iter().map(|name| match name {
            Name::Topic(id, name) => Fact::Topic { id: *id, name },
            &Name::Node(node, ref host, port) => Fact::Node { node, host, port },
        })
    }

    pub(super) fn topic_ids(&self) -> &[NameId] {
        &self.topics
    }

    /// The error codes, in the order of the message.
    pub fn errors(&self) -> &[i16] {
        &self.errors
    }

    /// Forgets all else that was found.
    #[inline(always)]
    pub(super) fn keep_topics_and_errors(&mut self) {
        self.names.clear();
        self.records = 0;
        self.throttle_ms = 0;
        self.problems = 0;
    }

    #[inline(always)]
    pub(super) fn clear(&mut self) {
        while let Some(id) = self.topics.pop() {
            if let Some(is_topic) = self.is_topic.get_mut(id.idx()) {
                *is_topic = false;
            }
        }
        self.topics_cut = false;
        self.errors.clear();
        self.keep_topics_and_errors();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn topics_are_kept_once_each_and_what_is_cut_is_said() {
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
            assert_eq!(facts.topics_cut(), n_topics > MAX_TOPICS);
        }
    }
}
