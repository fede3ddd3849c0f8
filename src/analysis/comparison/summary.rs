//! Counts the differences between the messages of two captures, so that each is stated once.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;

use super::change::When;
use crate::message::compare::{Difference, key_fields};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Meaning, Role, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index};

/// The fields whose values a client or broker makes up, although neither type nor role says so.
const GENERATED_FIELDS: [&str; 9] = [
    "correlation_id",
    "ClientHost",
    "ClusterId",
    "MemberId",
    "ProducerId",
    "producer_id",
    "SessionId",
    "SubscriptionId",
    "BrokerEpoch",
];

/// The kinds of difference, the most telling first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Category {
    /// The codes of both sides.
    ErrorCode([i16; 2]),
    /// A field or an array element that only this side has.
    OneSided(When),
    Value,
}

/// The differences in one field of one kind of message. `E` describes the first.
pub(crate) struct Recurring<E> {
    pub(crate) api: ApiKey,
    pub(crate) direction: Direction,
    /// Without the indexes of arrays. It is empty for a whole message.
    pub(crate) path: String,
    pub(crate) category: Category,
    pub(crate) count: usize,
    /// The numbers of the first pair of exchanges.
    pub(crate) exchanges: [u32; 2],
    pub(crate) example: E,
}

pub(crate) struct MessageSummary<'a, E> {
    /// In the order of their first occurrences.
    pub(crate) recurring: Vec<Recurring<E>>,
    /// By side and client id, how many exchanges of each API have no counterpart.
    pub(crate) unpaired: BTreeMap<(When, Option<&'a str>), BTreeMap<ApiKey, usize>>,
    /// By field name, how many values differ as they do between any two runs.
    pub(crate) generated: BTreeMap<String, usize>,
    positions: HashMap<(ApiKey, Direction, String, Category), usize>,
}

impl<'a, E> MessageSummary<'a, E> {
    pub(crate) fn new() -> Self {
        MessageSummary {
            recurring: Vec::new(),
            unpaired: BTreeMap::new(),
            generated: BTreeMap::new(),
            positions: HashMap::default(),
        }
    }

    pub(crate) fn add_unpaired(&mut self, side: When, index: &'a Index, exchange: &Exchange) {
        let client = self.unpaired.entry((side, exchange.client_id.map(|id| index.name(id))));
        *client.or_default().entry(exchange.api_key()).or_default() += 1;
    }

    /// Counts a message that only the exchange of `side` has.
    pub(crate) fn add_lone_message(
        &mut self,
        side: When,
        (exchanges, direction): ([&Exchange; 2], Direction),
        example: impl FnOnce() -> E,
    ) {
        self.count((exchanges, direction), String::new(), Category::OneSided(side), example);
    }

    /// Counts the `differences` of two messages. `describe` is called for each that is a first.
    pub(crate) fn add(
        &mut self,
        messages: ([&Exchange; 2], Direction),
        trees: [&Tree; 2],
        differences: &[Difference],
        describe: impl Fn(&Difference) -> E,
    ) {
        let renamed = renamed_elements(trees, differences);
        for difference in differences {
            let Some((side, id)) = place(difference) else { continue };
            let tree = side.pick(trees);
            let category = match difference.from.zip(difference.to) {
                None => Category::OneSided(side),
                Some(ids) => {
                    error_codes(trees, ids.into()).map_or(Category::Value, Category::ErrorCode)
                }
            };
            let (path, [first, _]) = (tree.generic_path(id), trees);
            let generated = match (category, difference.from) {
                (Category::Value, Some(from)) => {
                    (is_generated(first, from) && is_generated(tree, id)).then_some(id)
                }
                (Category::OneSided(_), _) if renamed.contains(&path) => generated_key(tree, id),
                _ => None,
            };
            match generated {
                Some(field) => *self.generated.entry(tree.name(field).to_owned()).or_default() += 1,
                None => self.count(messages, path, category, || describe(difference)),
            }
        }
    }

    fn count(
        &mut self,
        (exchanges @ [first, _], direction): ([&Exchange; 2], Direction),
        path: String,
        category: Category,
        example: impl FnOnce() -> E,
    ) {
        let (api, recurring) = (first.api_key(), &mut self.recurring);
        let position = self.positions.entry((api, direction, path, category));
        let &mut idx = position.or_insert_with_key(|(_, _, path, _)| {
            let (path, exchanges, example) = (path.clone(), exchanges.map(|it| it.n), example());
            recurring.push(Recurring {
                api,
                direction,
                path,
                category,
                count: 0,
                exchanges,
                example,
            });
            recurring.len() - 1
        });
        recurring.get_mut(idx).into_iter().for_each(|it| it.count += 1);
    }
}

/// The node of a difference in the second message, or else in the first.
fn place(difference: &Difference) -> Option<(When, NodeId)> {
    let after = difference.to.map(|id| (When::After, id));
    after.or(difference.from.map(|id| (When::Before, id)))
}

fn error_codes(trees: [&Tree; 2], ids: [NodeId; 2]) -> Option<[i16; 2]> {
    let [before, after] = When::BOTH.map(|side| {
        let (tree, id) = (side.pick(trees), side.pick(ids));
        match (tree.node(id)?.role, tree.value(id)?) {
            (Role::ErrorCode, Value::Int16(code)) => Some(code),
            _ => None,
        }
    });
    Some([before?, after?])
}

/// The paths at which both messages have as many elements of their own with a generated key, such as a
/// topic id. Those are the same elements under other keys.
fn renamed_elements(trees: [&Tree; 2], differences: &[Difference]) -> BTreeSet<String> {
    let mut counts: BTreeMap<String, [usize; 2]> = BTreeMap::new();
    for (side, id) in differences.iter().filter(|it| it.from.and(it.to).is_none()).filter_map(place)
    {
        let tree = side.pick(trees);
        if generated_key(tree, id).is_some() {
            *side.of_mut(counts.entry(tree.generic_path(id)).or_default()) += 1;
        }
    }
    counts
        .into_iter()
        .filter(|(_, [before, after])| before == after)
        .map(|(path, _)| path)
        .collect()
}

fn generated_key(tree: &Tree, element: NodeId) -> Option<NodeId> {
    key_fields(tree, element).into_iter().find(|&field| is_generated(tree, field))
}

/// Whether a field has an id, an address, a time or a checksum. A blank or a sentinel in its place is a
/// real difference.
fn is_generated(tree: &Tree, id: NodeId) -> bool {
    let (Some(node), Some(value)) = (tree.node(id), tree.value(id)) else { return false };
    let is_blank = match value {
        Value::Uuid(id) => id.is_nil(),
        Value::String(text, _) => text.is_empty(),
        Value::Int32(id) => id == 0 || id == -1,
        Value::Int64(id) => id < 0,
        value => matches!(value, Value::Null(_)),
    };
    let has_role = matches!(
        node.role,
        Role::Host | Role::Port | Role::Timestamp { .. } | Role::Checksum { .. }
    );
    !is_blank
        && !tree.is_in_payload(id)
        && (has_role
            || matches!(value, Value::Uuid(_))
            || matches!(node.meaning, Meaning::Time(_))
            // That of a group is a member id, and that of a partition a broker.
            || node.name == "Leader" && matches!(value, Value::String(..))
            || GENERATED_FIELDS.contains(&node.name))
}
