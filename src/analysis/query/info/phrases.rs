//! The short phrases that lines of `info` are made of. An empty one is left out.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
};

use super::{
    digest::{Digest, Partition, are_same},
    reader::Messages,
};
use crate::protocol::event::{self, Text, counted};
use crate::protocol::schema::Direction;
use crate::source::session::results::Topic;

/// The most names or partitions that are listed. More become a total.
pub(super) const MAX_LISTED: usize = 3;

/// How much a line says. Each leaves out some facts of the one before it, and keeps their order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Detail {
    Full,
    /// Without optional details, such as a generation or the offset of a Fetch.
    Results,
    /// With only the main result, and with the partitions of several topics as a count.
    Brief,
    /// With one name: the topic rather than its group, and the first of a list.
    Terse,
    /// Errors, verbs and counts.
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
    /// Whether to save the last few cells for a name, as in `2 rec`.
    pub abbreviates: bool,
    /// Whether a few topics are all named, instead of being counted after the first.
    pub lists_topics: bool,
    /// The records of a response that its consumer drops.
    pub n_undelivered: u64,
}

impl Sides<'_> {
    /// A result that outranks a whole name, but that a narrow cell leaves out.
    pub(super) fn result(self, text: impl Into<Text>) -> Text {
        self.down_to(Detail::Results, text)
    }

    /// A detail that gives way to a whole name.
    pub(super) fn optional(self, text: impl Into<Text>) -> Text {
        self.down_to(Detail::Full, text)
    }

    /// `text` in the lines that say at least as much as `detail`.
    pub(super) fn down_to(self, detail: Detail, text: impl Into<Text>) -> Text {
        if self.detail <= detail { text.into() } else { Text::default() }
    }

    pub(super) fn name(self, name: &str) -> Text {
        self.down_to(Detail::Terse, Text::name(name))
    }

    /// A few distinct names, or the first and the number of the others, or only their number.
    pub(super) fn names<'n>(self, noun: &str, names: impl IntoIterator<Item = &'n str>) -> Text {
        self.several(noun, Vec::from_iter(BTreeSet::from_iter(names).into_iter().map(Text::name)))
    }

    pub(super) fn topics(self, topics: &[Topic]) -> Text {
        self.several("topic", Vec::from_iter(topics.iter().map(|topic| topic.text(""))))
    }

    /// Like [`Self::names`], for sorted and distinct `items`.
    pub(super) fn several(self, noun: &str, mut items: Vec<Text>) -> Text {
        match (self.detail, items.len()) {
            (Detail::Gist, ..=1) => Text::default(),
            (Detail::Gist, n) => counted(n, noun).into(),
            (Detail::Terse, 2..=MAX_LISTED) if self.lists_topics => first_few(items),
            (Detail::Terse, n @ 2..) => items.swap_remove(0) + format!(" +{}", n - 1),
            _ => first_few(items),
        }
    }

    /// Changes that each start with their verb. A line that cannot list all has every verb.
    pub(super) fn changes(self, noun: &str, changes: Vec<(Text, Text)>) -> Text {
        let lists_all =
            changes.len() == 1 || changes.len() <= MAX_LISTED && self.detail < Detail::Terse;
        let mut by_verb: BTreeMap<String, Vec<Text>> = BTreeMap::new();
        for (verb, change) in changes {
            by_verb.entry(verb.into()).or_default().push(change);
        }
        let phrases = by_verb.into_iter().map(|(verb, changes)| {
            let n = changes.len();
            let phrases =
                sorted(changes).into_iter().map(|it| Text::joined(" ", [verb.as_str().into(), it]));
            match n {
                _ if lists_all => Text::joined(", ", phrases),
                _ if self.detail >= Detail::Terse => {
                    Text::joined(" ", [verb.clone(), counted(n, noun)])
                }
                _ => Text::list(1, phrases),
            }
        });
        Text::joined(", ", phrases)
    }

    /// The partitions of a message, or its topics if it names no partition.
    pub(super) fn subjects(self, message: &Digest) -> Text {
        if message.partitions.is_empty() {
            self.topics(&message.topics)
        } else {
            self.partitions(&message.partitions)
        }
    }

    /// The subjects of the request.
    pub(super) fn asked(self) -> Text {
        self.subjects(self.request)
    }

    /// `orders 0-1`, or `orders, 24 partitions`, for sorted `partitions`.
    pub(super) fn partitions(self, partitions: &[Partition]) -> Text {
        let n = partitions.len();
        let is_one_topic = n_topics(partitions) == 1;
        match (self.detail, partitions) {
            (_, []) => Text::default(),
            (Detail::Gist, [only]) => format!("partition {}", only.index).into(),
            (Detail::Gist, _) => counted(n, "partition").into(),
            (Detail::Full | Detail::Results, _) if n <= MAX_LISTED => ranges(partitions),
            (Detail::Brief, _) if n <= MAX_LISTED && is_one_topic => ranges(partitions),
            (Detail::Terse, _) if n_runs(partitions) == 1 => ranges(partitions),
            (Detail::Terse, _) => self.topics_of(partitions) + format!(" ({n})"),
            _ => self.topics_of(partitions) + ", " + counted(n, "partition"),
        }
    }

    /// Like [`Self::partitions`], where it matters which they are, as in an assignment.
    pub(super) fn exact_partitions(self, partitions: &[Partition]) -> Text {
        let is_short = n_topics(partitions) == 1 && n_runs(partitions) <= MAX_LISTED;
        match self.detail {
            Detail::Full | Detail::Results => ranges(partitions),
            Detail::Brief if is_short => ranges(partitions),
            _ => self.partitions(partitions),
        }
    }

    /// The first topic of sorted `partitions`, and the number of the others.
    pub(super) fn topics_of(self, partitions: &[Partition]) -> Text {
        let Some(first) = partitions.first().map(|it| it.topic.text("")) else {
            return Text::default();
        };
        match (n_topics(partitions) - 1, self.detail) {
            (_, Detail::Gist) => Text::default(),
            (0, _) => first,
            (1..MAX_LISTED, _) if self.lists_topics => {
                let firsts =
                    partitions.chunk_by(|a, b| a.topic == b.topic).filter_map(<[_]>::first);
                Text::joined(", ", firsts.map(|it| it.topic.text("")))
            }
            (n_more, Detail::Full) => first + " and " + counted(n_more, "more topic"),
            (n_more, _) => first + format!(" +{n_more}"),
        }
    }

    /// A few partitions with their offsets: `orders-0 at 23`, or `orders 0@23 1@19`. The second
    /// form omits `word` only if it is "at", which `@` already says.
    pub(super) fn offsets(self, partitions: &[Partition], word: &str) -> Text {
        let max_listed = if self.detail < Detail::Terse { MAX_LISTED } else { 1 };
        if partitions.len() > max_listed || partitions.iter().any(|it| it.number.is_none()) {
            return self.partitions(partitions);
        }
        let topics = partitions.chunk_by(|a, b| a.topic == b.topic).map(|of_topic| {
            let (subject, offsets) = match of_topic {
                [Partition { number: Some(..0), .. }] => {
                    (self.partitions(of_topic), "without offset".to_owned())
                }
                [only] => (self.partitions(of_topic), format!("{word} {}", offset(only))),
                _ if word == "at" => (self.topics_of(of_topic), pairs(of_topic)),
                _ => (self.topics_of(of_topic), format!("{word} {}", pairs(of_topic))),
            };
            subject + " " + offsets
        });
        Text::joined(", ", topics)
    }

    /// The offsets in the response for a few partitions, without a topic that the request has named.
    /// A single one follows `noun`.
    pub(super) fn answered_offsets(self, noun: &str) -> Text {
        let answered = &self.response.partitions[..];
        let is_as_asked =
            self.request.topics.len() == 1 && are_same(&self.request.partitions, answered);
        match answered {
            _ if answered.len() > MAX_LISTED => Text::default(),
            _ if answered.iter().any(|it| it.number.is_none()) => Text::default(),
            [_, _, ..]
                if self.detail == Detail::Terse && are_same(&self.request.partitions, answered) =>
            {
                Text::default()
            }
            _ if !is_as_asked => self.offsets(answered, "at"),
            [Partition { number: Some(..0), .. }] => "no offset".into(),
            [only] => Text::joined(" ", [noun, &offset(only)]),
            _ => self.down_to(Detail::Brief, pairs(answered)),
        }
    }

    /// The length of the response's array at `path`, as in `5 groups`.
    pub(super) fn count(self, path: &str, noun: &str) -> Text {
        amount(self.response.len(path).unwrap_or(0), noun).into()
    }

    /// The groups or transactional ids of a request, unless the line's one name is a topic.
    pub(super) fn owners<'n>(self, noun: &str, ids: impl IntoIterator<Item = &'n str>) -> Text {
        let has_topic = !self.request.topics.is_empty() || !self.response.topics.is_empty();
        self.down_to(if has_topic { Detail::Brief } else { Detail::Gist }, self.names(noun, ids))
    }

    /// The group of the request.
    pub(super) fn group(self) -> Text {
        self.owners("group", self.request.fields.text("GroupId"))
    }

    /// The group of the request, followed by `details`.
    pub(super) fn about_group(self, details: Text) -> Text {
        Text::joined(": ", [self.group(), details])
    }

    /// The group, or else a topic or partition, of a request that is cut.
    pub(super) fn first_subject(self) -> Text {
        let start = self.messages.read(Direction::Request, &["GroupId"]);
        let subject = match self.request.partitions.get(..1) {
            _ if !start.text("GroupId").is_empty() => self.name(start.text("GroupId")),
            Some(first) => self.partitions(first),
            None => self.topics(self.request.topics.get(..1).unwrap_or_default()),
        };
        if subject.is_empty() { subject } else { subject + ", …" }
    }
}

fn n_topics(partitions: &[Partition]) -> usize {
    partitions.chunk_by(|a, b| a.topic == b.topic).count()
}

/// The number of ranges such as `0-11` that sorted `partitions` form.
fn n_runs(partitions: &[Partition]) -> usize {
    partitions.chunk_by(|a, b| a.topic == b.topic && a.index.abs_diff(b.index) == 1).count()
}

/// All of the sorted `partitions`, as in `audit-1, orders 0-19`.
fn ranges(partitions: &[Partition]) -> Text {
    let topics = partitions.chunk_by(|a, b| a.topic == b.topic).map(|of_topic| match of_topic {
        [] => Text::default(),
        [only] => only.topic.text(&format!("-{}", only.index)),
        [first, ..] => {
            first.topic.text("") + " " + event::ranges(of_topic.iter().map(|it| it.index))
        }
    });
    Text::joined(", ", topics)
}

/// `0@23 1@19`
fn pairs(partitions: &[Partition]) -> String {
    Text::joined(" ", partitions.iter().map(|it| format!("{}@{}", it.index, offset(it)))).into()
}

fn offset(partition: &Partition) -> String {
    partition.number.filter(|&it| it >= 0).map_or_else(|| "none".to_owned(), |it| it.to_string())
}

/// `words` if the `condition` holds.
pub(super) fn when(condition: bool, words: &str) -> Text {
    if condition { words.into() } else { Text::default() }
}

/// `text`, or `otherwise` if it is empty.
pub(super) fn or(text: impl Into<Text>, otherwise: &str) -> Text {
    Some(text.into()).filter(|text| !text.is_empty()).unwrap_or_else(|| otherwise.into())
}

/// `word` and `text`, unless that is empty.
pub(super) fn after(word: &str, text: impl Into<Text>) -> Text {
    let text = text.into();
    if text.is_empty() { text } else { Text::from(word) + " " + text }
}

/// A number of things: `no records`, `1 record` or `3 records`.
pub(super) fn amount(n: usize, noun: &str) -> String {
    if n == 0 { format!("no {noun}s") } else { counted(n, noun) }
}

/// `label` and the number, unless that is absent or negative, which stands for none.
pub(super) fn numbered(label: &str, number: Option<i64>) -> Text {
    let number = number.filter(|&number| number >= 0);
    number.map_or_default(|it| format!("{label} {it}").into())
}

/// The distinct `items` in ascending order.
pub(super) fn sorted(items: impl IntoIterator<Item = impl Into<Text>>) -> Vec<Text> {
    let mut items = Vec::<Text>::from_iter(items.into_iter().map(Into::into));
    items.sort();
    items.dedup();
    items
}

/// A few distinct items in ascending order, or else the first and the number of the others.
pub(super) fn listed(items: impl IntoIterator<Item = impl Into<Text>>) -> Text {
    first_few(sorted(items))
}

fn first_few(items: Vec<Text>) -> Text {
    Text::list(if items.len() > MAX_LISTED { 1 } else { MAX_LISTED }, items)
}

/// `task a`, `tasks a, b` or `5 tasks`; empty if there is none.
pub(super) fn labelled<T: Display + Ord>(noun: &str, items: impl IntoIterator<Item = T>) -> Text {
    let items = BTreeSet::from_iter(items);
    let list = || Text::joined(", ", items.iter().map(T::to_string));
    match items.len() {
        ..=1 => after(noun, list()),
        2..=MAX_LISTED => after(&format!("{noun}s"), list()),
        n => counted(n, noun).into(),
    }
}
