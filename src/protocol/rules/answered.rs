//! Matches the keys of a response with those of its request, such as topics and their partitions.
//!
//! Order never matters, a topic may be split over several entries, and a key that is requested
//! twice may be answered once. An error code exempts its struct and everything inside it.

use super::fields::{Field, Value};
use super::rule::{Key, KeyedList, Level};

const TOPIC_ID: &str = "TopicId";

/// The value of a [`Key`]. Only a pair has a second part.
pub(super) type KeyValue<'a> = (Value<'a>, Option<Value<'a>>);

/// A difference between the keys of the two messages.
pub(super) enum Mismatch<'a> {
    /// The response's `list`, in the entry with the key `owner`, lacks `keys`.
    Missing { list: Field<'a>, owner: KeyValue<'a>, keys: Vec<KeyValue<'a>> },
    /// The response has `key` in `field`, but the request has only `asked`.
    Surplus { list: Field<'a>, field: Field<'a>, key: KeyValue<'a>, asked: Vec<KeyValue<'a>> },
    /// The response has `key` in `field` once too often.
    Repeated { list: Field<'a>, field: Field<'a>, key: KeyValue<'a> },
}

/// The result of matching a response with its request.
pub(super) struct Matching<'a> {
    pub mismatches: Vec<Mismatch<'a>>,
    /// Each innermost entry of the response, with the only entry of the request that it answers.
    pub pairs: Vec<(Field<'a>, Field<'a>)>,
}

#[derive(Clone, Copy)]
struct Entry<'a> {
    key: KeyValue<'a>,
    element: Field<'a>,
    /// The field that holds the key.
    field: Field<'a>,
}

impl<'a> Entry<'a> {
    /// An entry whose key has not been read.
    fn new(element: Field<'a>) -> Entry<'a> {
        Entry { key: (Value::Null, None), element, field: element }
    }

    /// Whether it has an error for a key that the broker could not echo: a deleted topic's id, or an
    /// unknown type of resource.
    fn is_anonymous_error(&self) -> bool {
        self.element.error_code() != 0
            && match self.key {
                (Value::Id(id), None) => id.is_nil(),
                (first, second) => first == Value::Int(0) && second.is_some(),
            }
    }
}

impl<'a> Matching<'a> {
    /// Matches the lists `levels` below two messages. A key for which `is_due` fails may be missing.
    pub(super) fn add(
        &mut self,
        levels: &[Level],
        (request, response): (Field<'a>, Field<'a>),
        is_due: &dyn Fn(Value<'a>) -> bool,
    ) {
        self.add_level(levels, &[Entry::new(request)], &[Entry::new(response)], is_due);
    }

    /// Matches the outermost of `levels`, in the entries that share one key of the level above.
    fn add_level(
        &mut self,
        levels: &[Level],
        asking: &[Entry<'a>],
        answering: &[Entry<'a>],
        is_due: &dyn Fn(Value<'a>) -> bool,
    ) -> Option<()> {
        let (level, inner) = levels.split_first()?;
        let list = answering.first()?.element.get(level.answered.name)?;
        if answering.iter().any(|it| it.element.error_code() != 0) {
            return None;
        }
        let questions = elements(&level.asked, asking)?;
        let is_by_id = is_by_id(level.asked.key, &questions)?;
        let asked = with_keys(questions, level.asked.key, is_by_id)?;
        let answers = elements(&level.answered, answering).unwrap_or_default();
        let answered = with_keys(answers, level.answered.key, is_by_id)?;
        if inner.is_empty() {
            self.pairs.reserve(answered.len());
        }
        let (mut missing, mut unasked, mut rest) = (Vec::new(), Vec::new(), answered.as_slice());
        for requested in asked.chunk_by(|a, b| a.key == b.key) {
            let key = requested.first()?.key;
            unasked.extend(take_while(&mut rest, |it| it.key < key));
            match (requested, take_while(&mut rest, |it| it.key == key)) {
                (_, []) => {
                    let has_content = |it: &Entry<'_>| has_keys(it.element, inner, |it| &it.asked);
                    // Null is the name of the default entity of a quota, and otherwise names nothing.
                    let is_named =
                        key.0 != Value::Null || matches!(level.asked.key, Key::QuotaEntity);
                    if is_named && is_due(key.0) && requested.iter().any(has_content) {
                        missing.push(key);
                    }
                }
                (_, answers @ [_, ..]) if !inner.is_empty() => {
                    self.add_level(inner, requested, answers, &|_| true);
                }
                ([question], [answer]) => self.pairs.push((answer.element, question.element)),
                (_, answers) => {
                    let mut repeats = answers.iter().skip(requested.len());
                    if let Some(repeat) = repeats.find(|it| it.element.error_code() == 0) {
                        self.mismatches.push(Mismatch::Repeated { list, field: repeat.field, key });
                    }
                }
            }
        }
        if missing.len() > answered.iter().filter(|it| it.is_anonymous_error()).count() {
            let owner = answering.first()?.key;
            self.mismatches.push(Mismatch::Missing { list, owner, keys: missing });
        }
        // One example stands for a list, which may have every topic of the cluster.
        let surplus = unasked.into_iter().chain(rest).filter(|it: &&Entry<'_>| {
            it.element.error_code() == 0 && has_keys(it.element, inner, |it| &it.answered)
        });
        let Entry { field, key, .. } = *surplus.min_by_key(|it| it.field.span().at)?;
        let mut asked = Vec::from_iter(asked.iter().map(|it| it.key));
        asked.dedup();
        self.mismatches.push(Mismatch::Surplus { list, field, key, asked });
        Some(())
    }
}

/// The elements of `list` in all `owners`. `None` if a list is absent, or is null, which in a
/// request stands for everything.
fn elements<'a>(list: &KeyedList, owners: &[Entry<'a>]) -> Option<Vec<Entry<'a>>> {
    let (mut elements, mut is_present) = (Vec::new(), false);
    for owner in owners {
        for path in &list.paths {
            let is_null = path.any(owner.element, &mut |found| {
                is_present = true;
                if let Value::List(len) = found.value() {
                    elements.reserve(len as usize);
                }
                elements.extend(found.children().map(Entry::new));
                found.value() == Value::Null
            });
            if is_null {
                return None;
            }
        }
    }
    is_present.then_some(elements)
}

/// Whether a request names its `elements` by topic id. `None` if it mixes ids and names, which
/// brokers resolve differently for each API.
fn is_by_id(key: Key, elements: &[Entry<'_>]) -> Option<bool> {
    let Key::Field(name) = key else {
        return Some(false);
    };
    let mut uses_id = elements.iter().map(|Entry { element, .. }| {
        element.get(TOPIC_ID).is_some_and(|id| id.value().is_set() || element.get(name).is_none())
    });
    let first = uses_id.next();
    uses_id.all(|other| Some(other) == first).then(|| first.unwrap_or_default())
}

/// `entries` with their keys, sorted by those.
fn with_keys(mut entries: Vec<Entry<'_>>, key: Key, is_by_id: bool) -> Option<Vec<Entry<'_>>> {
    for (position, entry) in (0..).zip(&mut entries) {
        let element = entry.element;
        let field = match key {
            Key::Element => element,
            Key::Field(_) if is_by_id => element.get(TOPIC_ID)?,
            Key::Field(name) | Key::Pair(name, _) => {
                element.get(name).or_else(|| element.get(TOPIC_ID))?
            }
            Key::QuotaEntity => element.get("Entity")?,
            Key::Position => element.children().next()?,
        };
        let key = match key {
            Key::Element | Key::Field(_) => (field.value(), None),
            Key::Pair(_, second) => (field.value(), Some(element.get(second)?.value())),
            Key::QuotaEntity => entity_key(field)?,
            Key::Position => (Value::Int(position), None),
        };
        *entry = Entry { key, element, field };
    }
    entries.sort_by(|a, b| a.key.cmp(&b.key));
    Some(entries)
}

/// A valid entity has one or two parts, which a broker returns in any order.
fn entity_key(entity: Field<'_>) -> Option<KeyValue<'_>> {
    let parts = entity
        .children()
        .map(|part| Some((part.get("EntityType")?.value(), part.get("EntityName")?.value())));
    match *parts.collect::<Option<Vec<_>>>()? {
        [(_, name)] => Some((name, None)),
        [a, b] if a.0 != b.0 => Some((a.min(b).1, Some(a.max(b).1))),
        _ => None,
    }
}

/// Removes the leading entries of `rest` that are `wanted`, and returns them.
fn take_while<'e, 'a>(
    rest: &mut &'e [Entry<'a>],
    is_wanted: impl Fn(&Entry<'a>) -> bool,
) -> &'e [Entry<'a>] {
    let len = rest.iter().take_while(|entry| is_wanted(entry)).count();
    rest.split_off(..len).unwrap_or_default()
}

/// Whether `element` has an innermost key. Brokers do not answer a topic without partitions.
fn has_keys(element: Field<'_>, inner: &[Level], side: fn(&Level) -> &KeyedList) -> bool {
    let list = inner.first().and_then(|level| element.get(side(level).name));
    list.is_none_or(|list| list.value() != Value::List(0))
}
