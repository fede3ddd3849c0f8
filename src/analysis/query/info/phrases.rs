//! The short phrases that lines of `info` are made of. An empty one is left out.

use std::{collections::BTreeSet, fmt::Display};

use super::{
    digest::{Digest, Partition, are_same},
    reader::Messages,
};
use crate::protocol::event::{counted, partition_list};
use crate::protocol::schema::Direction;

/// The most names or partitions that are listed. More become a total.
pub(super) const MAX_LISTED: usize = 3;

/// How much a line says.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    Full,
    /// Without optional details, such as the offset of a Fetch.
    Brief,
    /// As `Brief`, but the answer comes first, so that a cut takes the name.
    Gist,
}

/// The two messages of an exchange, and how to word them.
#[derive(Clone, Copy)]
pub(super) struct Sides<'a> {
    pub messages: Messages<'a>,
    pub request: &'a Digest,
    pub response: &'a Digest,
    pub has_failed: bool,
    pub detail: Detail,
}

impl Sides<'_> {
    /// A detail that a narrow cell leaves out.
    pub(super) fn optional(self, text: String) -> String {
        if self.detail == Detail::Full { text } else { String::new() }
    }

    /// The partitions of a message, or its topics if it names no partition.
    pub(super) fn subjects(self, message: &Digest) -> String {
        if message.partitions.is_empty() {
            listed(&message.topics)
        } else {
            self.partitions(&message.partitions)
        }
    }

    /// The subjects of the request.
    pub(super) fn asked(self) -> String {
        self.subjects(self.request)
    }

    /// `orders 0-1`, or `orders, 24 partitions`, for sorted `partitions`.
    pub(super) fn partitions(self, partitions: &[Partition]) -> String {
        let n_topics = partitions.chunk_by(|a, b| a.topic == b.topic).count();
        let max_listed = match self.detail {
            Detail::Full => MAX_LISTED,
            Detail::Brief if n_topics == 1 => MAX_LISTED,
            Detail::Brief | Detail::Gist => 1,
        };
        let Some(Partition { topic, .. }) = partitions.get(max_listed).and(partitions.first())
        else {
            return ranges(partitions);
        };
        let topics = match (n_topics - 1, self.detail) {
            (0, _) => topic.to_string(),
            (n_more, Detail::Full) => format!("{topic} and {}", counted(n_more, "more topic")),
            (n_more, _) => format!("{topic} +{n_more}"),
        };
        joined(", ", [topics, self.optional(counted(partitions.len(), "partition"))])
    }

    /// A few partitions with their offsets: `orders-0 at 23`, or `orders 0@23 1@19`. Another `word`
    /// than "at" is in both forms.
    pub(super) fn offsets(self, partitions: &[Partition], word: &str) -> String {
        if partitions.len() > MAX_LISTED || partitions.iter().any(|it| it.number.is_none()) {
            return self.partitions(partitions);
        }
        let topics =
            partitions.chunk_by(|a, b| a.topic == b.topic).map(|of_topic| match of_topic {
                [Partition { number: Some(..0), .. }] => {
                    format!("{} without offset", ranges(of_topic))
                }
                [only] => format!("{} {word} {}", ranges(of_topic), offset(only)),
                [first, ..] if word == "at" => format!("{} {}", first.topic, pairs(of_topic)),
                [first, ..] => format!("{} {word} {}", first.topic, pairs(of_topic)),
                [] => String::new(),
            });
        joined(", ", topics)
    }

    /// The offsets in the response for a few partitions, without a topic that the request has named.
    /// A single one follows `noun`.
    pub(super) fn answered_offsets(self, noun: &str) -> String {
        let answered = &self.response.partitions[..];
        let is_as_asked =
            self.request.topics.len() == 1 && are_same(&self.request.partitions, answered);
        match answered {
            _ if answered.len() > MAX_LISTED => String::new(),
            _ if answered.iter().any(|it| it.number.is_none()) => String::new(),
            _ if !is_as_asked => self.offsets(answered, "at"),
            [Partition { number: Some(..0), .. }] => "no offset".to_owned(),
            [only] => joined(" ", [noun.to_owned(), offset(only)]),
            _ => pairs(answered),
        }
    }

    /// The length of the response's array at `path`, as in `5 groups`.
    pub(super) fn count(self, path: &str, noun: &str) -> String {
        amount(self.response.len(path).unwrap_or(0), noun)
    }

    /// The group of the request, followed by `details`.
    pub(super) fn about_group(self, details: String) -> String {
        joined(": ", [self.request.text("GroupId"), details])
    }

    /// The group, or else a topic or partition, of a request that is cut.
    pub(super) fn first_subject(self) -> String {
        let group = self.messages.read(Direction::Request, &["GroupId"]).text("GroupId");
        let subject = match self.request.partitions.get(..1) {
            _ if !group.is_empty() => group,
            Some(first) => ranges(first),
            None => listed(self.request.topics.first()),
        };
        if subject.is_empty() { subject } else { subject + ", …" }
    }
}

/// All of the sorted `partitions`, as in `audit-1, orders 0-19`.
pub(super) fn ranges(partitions: &[Partition]) -> String {
    let topics = partitions.chunk_by(|a, b| a.topic == b.topic).filter_map(|of_topic| {
        let topic = of_topic.first()?.topic.to_string();
        Some(partition_list(of_topic.iter().map(|it| (topic.as_str(), it.index))))
    });
    joined(", ", topics)
}

/// `0@23 1@19`
fn pairs(partitions: &[Partition]) -> String {
    joined(" ", partitions.iter().map(|it| format!("{}@{}", it.index, offset(it))))
}

fn offset(partition: &Partition) -> String {
    partition.number.filter(|&it| it >= 0).map_or_else(|| "none".to_owned(), |it| it.to_string())
}

/// The parts that are not empty, with `separator` between them.
pub(super) fn joined(separator: &str, parts: impl IntoIterator<Item = String>) -> String {
    let parts = parts.into_iter().filter(|part| !part.is_empty());
    parts.reduce(|text, part| text + separator + &part).unwrap_or_default()
}

/// `text` if the `condition` holds.
pub(super) fn when(condition: bool, text: &str) -> String {
    if condition { text.to_owned() } else { String::new() }
}

/// `text`, or `otherwise` if it is empty.
pub(super) fn or(text: String, otherwise: &str) -> String {
    if text.is_empty() { otherwise.to_owned() } else { text }
}

/// A number of things: `no records`, `1 record` or `3 records`.
pub(super) fn amount(n: usize, noun: &str) -> String {
    if n == 0 { format!("no {noun}s") } else { counted(n, noun) }
}

/// `label` and the number, unless that is absent or negative, which stands for none.
pub(super) fn numbered(label: &str, number: Option<i64>) -> String {
    number.filter(|&number| number >= 0).map(|it| format!("{label} {it}")).unwrap_or_default()
}

/// A few distinct names in ascending order, or else the first and the number of the others.
pub(super) fn listed<T: Display + Ord>(names: impl IntoIterator<Item = T>) -> String {
    let names = BTreeSet::from_iter(names);
    match names.first() {
        Some(first) if names.len() > MAX_LISTED => format!("{first} and {} more", names.len() - 1),
        _ => joined(", ", names.iter().map(T::to_string)),
    }
}

/// `task a`, `tasks a, b` or `5 tasks`; empty if there is none.
pub(super) fn labelled<T: Display + Ord>(noun: &str, names: impl IntoIterator<Item = T>) -> String {
    let names = BTreeSet::from_iter(names);
    match names.len() {
        0 => String::new(),
        1 => format!("{noun} {}", listed(names)),
        2..=MAX_LISTED => format!("{noun}s {}", listed(names)),
        n => counted(n, noun),
    }
}
