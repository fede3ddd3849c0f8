//! The short phrases that lines of `info` are made of. An empty one is left out.

use super::digest::{Digest, Partition};
use crate::protocol::event::counted;

/// The most names or partitions that are listed. More become a total.
pub(super) const MAX_LISTED: usize = 3;

/// The parts that are not empty, with `separator` between them.
pub(super) fn joined(separator: &str, parts: impl IntoIterator<Item = String>) -> String {
    let parts = parts.into_iter().filter(|part| !part.is_empty());
    parts.reduce(|text, part| text + separator + &part).unwrap_or_default()
}

/// `text` in at most `max` characters, of which the last is an ellipsis if it is cut.
pub(super) fn shortened(mut text: String, max: usize) -> String {
    if text.len() > max && text.chars().nth(max).is_some() {
        text.truncate(text.char_indices().nth(max - 1).map_or(0, |(at, _)| at));
        text.push('…');
    }
    text
}

/// A number of things: `no records`, `1 record` or `3 records`.
pub(super) fn amount(n: usize, noun: &str) -> String {
    if n == 0 { format!("no {noun}s") } else { counted(n, noun) }
}

/// `label` and the number, unless that is absent or negative, which stands for none.
pub(super) fn numbered(label: &str, number: Option<i64>) -> String {
    number.filter(|&number| number >= 0).map(|it| format!("{label} {it}")).unwrap_or_default()
}

/// A few names, or else the first of `n_names` and the number of the others.
pub(super) fn listed(names: impl IntoIterator<Item = impl Into<String>>, n_names: usize) -> String {
    let mut names = names.into_iter().map(Into::into);
    match n_names {
        ..=MAX_LISTED => joined(", ", names.take(n_names)),
        _ => format!("{} and {} more", names.next().unwrap_or_default(), n_names - 1),
    }
}

/// The partitions of a message, or its topics if it names no partition.
pub(super) fn subjects(message: &Digest) -> String {
    match message.partitions.is_empty() {
        true => listed(&message.topics, message.topics.len()),
        false => partitions(message, &message.partitions),
    }
}

/// `orders-0, orders-1`, or `orders, 24 partitions`.
pub(super) fn partitions(message: &Digest, partitions: &[Partition]) -> String {
    if partitions.len() <= MAX_LISTED {
        return joined(", ", partitions.iter().map(|&partition| message.label(partition)));
    }
    let mut topics = Vec::from_iter(partitions.iter().filter_map(|partition| partition.topic));
    topics.dedup();
    let first = topics.first().and_then(|&idx| message.topics.get(idx)).cloned();
    let topics = match topics.len() {
        ..=1 => first.unwrap_or_default(),
        n => format!("{} and {}", first.unwrap_or_default(), counted(n - 1, "more topic")),
    };
    joined(", ", [topics, counted(partitions.len(), "partition")])
}

/// Like [`subjects`], with the value of `field` after `word` if there is only one partition.
pub(super) fn subjects_at(message: &Digest, word: &str, field: &str) -> String {
    let value = message.int(field).filter(|_| message.partitions.len() == 1);
    joined(" ", [subjects(message), numbered(word, value)])
}
