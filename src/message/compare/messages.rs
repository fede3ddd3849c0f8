//! Compares the field values of two messages.
//!
//! Fields are paired by name. Array elements are paired by their key, and those without one by their
//! order. If elements have changed places in an array whose order has a meaning, all are paired by
//! their order. Sizes and counts are derived from other fields and not compared, nor is what a capture
//! gap hides in either message.

use std::{cmp::Ordering, collections::BTreeMap};

use super::{
    align::{Side, align, pair_leftovers},
    keys::{is_ordered, is_topic_id, key_fields},
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Node, Role, Shape, Value};
use crate::protocol::value_format::Number;

/// A field whose value differs, or that only one of the messages has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
}

impl Difference {
    /// Whether it is a pair of batches that were compared only by their bytes.
    pub(crate) fn is_whole_batch(self, [from, to]: [&Tree; 2]) -> bool {
        let pair = self.from.zip(self.to);
        pair.is_some_and(|(first, second)| from.deferred(first).or(to.deferred(second)).is_some())
    }
}

/// The fields that differ, in wire order.
pub fn differences(from: &Tree, to: &Tree) -> Vec<Difference> {
    if from.is_empty() || to.is_empty() {
        return Vec::new();
    }
    differences_below([from, to], [NodeId::ROOT; 2])
}

/// The fields that differ below a node of each tree.
pub(super) fn differences_below(
    [from, to]: [&Tree; 2],
    [first, second]: [NodeId; 2],
) -> Vec<Difference> {
    let mut pair = Comparison { from, to, list: Vec::new() };
    pair.compounds(first, second);
    pair.list
}

struct Comparison<'a> {
    from: &'a Tree,
    to: &'a Tree,
    list: Vec<Difference>,
}

/// A node of one of the two trees.
#[derive(Clone, Copy)]
enum SideNode {
    From(NodeId),
    To(NodeId),
}

/// Distinguishes a node from its siblings.
#[derive(PartialEq, Eq, Hash)]
enum Key<'t> {
    Field(&'t str),
    /// An array element, by the values of its key.
    Identity(Vec<Vec<u8>>),
    Position(u32),
}

impl Comparison<'_> {
    /// Compares the children of two paired compound nodes.
    fn compounds(&mut self, from: NodeId, to: NodeId) {
        let mut lists: BTreeMap<Option<&str>, (Vec<_>, Vec<_>)> = BTreeMap::new();
        for id in self.from.children(from) {
            lists.entry(repeated_field(self.from, id)).or_default().0.push(SideNode::From(id));
        }
        for id in self.to.children(to) {
            lists.entry(repeated_field(self.to, id)).or_default().1.push(SideNode::To(id));
        }
        // One version names its topics and another has their ids, so the keys cannot be compared.
        let are_keys_comparable = has_topic_ids(self.from, from) == has_topic_ids(self.to, to);
        for (first, second) in lists.values() {
            self.siblings([from, to], [first, second], are_keys_comparable);
        }
        let arrays = (from, to);
        if let (Some(from), Some(to)) = (sole_element(self.from, from), sole_element(self.to, to))
            && are_keys_comparable
            && !self.from.is_in_payload(from)
            && !may_lack_children(self.from, arrays.0)
            && !may_lack_children(self.to, arrays.1)
            && key(self.from, from) != key(self.to, to)
        {
            self.sole_elements(from, to);
        }
    }

    /// Compares children of node `from` with those of its counterpart `to`.
    fn siblings(
        &mut self,
        [from, to]: [NodeId; 2],
        [first, second]: [&[SideNode]; 2],
        are_keys_comparable: bool,
    ) {
        let by_key = |at| match at {
            SideNode::From(id) => key(self.from, id),
            SideNode::To(id) => key(self.to, id),
        };
        let pairs_in_order = |tree: &Tree, id| {
            has_index(tree, id) && (!are_keys_comparable || key_fields(tree, id).is_empty())
        };
        let can_pair = |at| match at {
            SideNode::From(id) => pairs_in_order(self.from, id),
            SideNode::To(id) => pairs_in_order(self.to, id),
        };
        let aligned = align(first, second, by_key);
        let mut sides = pair_leftovers(aligned.clone(), can_pair);
        if is_ordered(self.from, from) && self.has_moves(&sides) {
            sides = align(first, second, |at| match at {
                SideNode::From(id) => position(self.from, id),
                SideNode::To(id) => position(self.to, id),
            });
            // Insertions and removals may explain a decoded array with fewer changes.
            if self.from.is_in_payload(from) && !self.has_moves(&aligned) {
                let runs = aligned.split_inclusive(|side| matches!(side, Side::Both(..)));
                let edits = runs.flat_map(|run| pair_leftovers(run.to_vec(), can_pair)).collect();
                let is_same = |side: Side<SideNode>| matches!(side, Side::Both(was, is) if by_key(was) == by_key(is));
                sides = std::cmp::min_by_key(sides, edits, |sides| {
                    sides.iter().filter(|&&side| !is_same(side)).count()
                });
            }
        }
        // The counterpart of a node may be in a gap, and so may its own key.
        let is_alone = |tree, id, is_other_cut: bool| {
            carries_data(tree, id) && !is_other_cut && !is_unidentified(tree, id)
        };
        let (is_from_cut, is_to_cut) =
            (may_lack_children(self.from, from), may_lack_children(self.to, to));
        for side in sides {
            match side {
                Side::First(SideNode::From(id)) if is_alone(self.from, id, is_to_cut) => {
                    self.list.push(Difference { from: Some(id), to: None })
                }
                Side::Second(SideNode::To(id)) if is_alone(self.to, id, is_from_cut) => {
                    self.list.push(Difference { from: None, to: Some(id) })
                }
                Side::Both(SideNode::From(from), SideNode::To(to)) => self.nodes(from, to),
                _ => {}
            }
        }
    }

    /// Whether the elements that both arrays have are in another order. `sides` has that of the second.
    fn has_moves(&self, sides: &[Side<SideNode>]) -> bool {
        let indexes = sides.iter().filter_map(|side| match *side {
            Side::Both(SideNode::From(id), _) if !self.from.is_map_entry(id) => {
                self.from.node(id)?.index
            }
            _ => None,
        });
        !indexes.is_sorted()
    }

    /// Compares the only elements of two arrays apart from their keys, which differ. This tells,
    /// for example, why one topic was created and another refused.
    fn sole_elements(&mut self, from: NodeId, to: NodeId) {
        let keys = [key_fields(self.from, from), key_fields(self.to, to)];
        if keys.iter().any(Vec::is_empty) {
            return;
        }
        let mut inner = Comparison { list: Vec::new(), ..*self };
        inner.nodes(from, to);
        let is_key = |it: &Difference| {
            let mut sides = [it.from, it.to].into_iter().zip(&keys);
            sides.any(|(field, key)| field.is_some_and(|field| key.contains(&field)))
        };
        self.list.extend(inner.list.into_iter().filter(|it| !is_key(it)));
    }

    fn nodes(&mut self, from: NodeId, to: NodeId) {
        let is_deferred = self.from.deferred(from).or(self.to.deferred(to)).is_some();
        let has_other_type =
            is_array(self.from, from) != is_array(self.to, to) && self.from.is_in_payload(from);
        let values = (self.from.raw_value(from), self.to.raw_value(to));
        let spans = (self.from.span(from), self.to.span(to));
        // A deferred batch is compared field by field once it has been opened.
        if !is_deferred && (self.from.overlaps_gap(spans.0) || self.to.overlaps_gap(spans.1)) {
            if matches!(values, (None, None)) {
                self.compounds(from, to);
            }
            return;
        }
        let differ = match values {
            (None, None) if is_deferred => {
                self.from.raw_bytes(self.from.span(from)) != self.to.raw_bytes(self.to.span(to))
            }
            (Some(was), Some(is)) => {
                let checksums =
                    (is_wrong_checksum(self.from, from), is_wrong_checksum(self.to, to));
                !are_equal(was, is) && carries_data(self.to, to)
                    || is_number(self.from, from) != is_number(self.to, to)
                    || matches!(checksums, (Some(was), Some(is)) if was != is)
            }
            (None, None) if has_other_type => true,
            (None, None) => {
                self.compounds(from, to);
                // Null and empty both have no children, so compare them explicitly.
                let shapes = (self.from.node(from), self.to.node(to));
                let nulls = (shapes.0.map(is_null), shapes.1.map(is_null));
                nulls.0 != nulls.1
            }
            // A leaf in one message and a compound in the other.
            _ => true,
        };
        if differ {
            self.list.push(Difference { from: Some(from), to: Some(to) });
        }
    }
}

/// Whether a capture gap is within node `id`, is why it ends, or may be why it is undecoded.
fn is_cut(tree: &Tree, id: NodeId) -> bool {
    let is_unread = |id| {
        tree.node(id).is_some_and(|node| matches!(node.role, Role::Undecoded | Role::NotCaptured))
    };
    let stops_here = || tree.raw_value(id).is_none() && tree.after(id).is_none_or(is_unread);
    tree.has_gaps() && (tree.overlaps_gap(tree.span(id)) || is_unread(id) || stops_here())
}

/// Whether a gap hides which element or field node `id` is.
fn is_unidentified(tree: &Tree, id: NodeId) -> bool {
    is_cut(tree, id) && {
        let keys = key_fields(tree, id);
        keys.is_empty() || keys.into_iter().any(|key| tree.overlaps_gap(tree.span(key)))
    }
}

/// Whether a gap may hide a field of a struct, or an element of an array or its key.
fn may_lack_children(tree: &Tree, id: NodeId) -> bool {
    let has_all = || {
        let elements = Vec::from_iter(tree.children(id).filter(|&child| has_index(tree, child)));
        let is_counted = tree.node(id).is_some_and(|node| {
            matches!(node.shape, Shape::Array { len: Some(len @ 1..), .. } if len as usize == elements.len())
        });
        is_counted && !elements.into_iter().any(|element| is_unidentified(tree, element))
    };
    is_cut(tree, id) && !has_all()
}

/// Whether a checksum does not match its data; `None` for another node, or if that is unknown.
fn is_wrong_checksum(tree: &Tree, id: NodeId) -> Option<bool> {
    match (tree.node(id)?.role, tree.raw_value(id)?) {
        (Role::Checksum { computed }, Value::Uint32(stored)) => Some(stored != computed?),
        _ => None,
    }
}

/// Whether a node is a number of JSON. One that no integer or double can hold has a string as its value.
fn is_number(tree: &Tree, id: NodeId) -> bool {
    tree.node(id).is_some_and(|node| node.shape == Shape::JSON_NUMBER)
}

fn is_null(node: &Node) -> bool {
    matches!(node.shape, Shape::Array { len: None, .. } | Shape::Struct { present: false, .. })
}

/// Whether a node carries data, as opposed to describing the encoding of other nodes.
fn carries_data(tree: &Tree, id: NodeId) -> bool {
    let role = tree.node(id).map_or(Role::Plain, |node| node.role);
    !matches!(
        role,
        Role::FrameSize
            | Role::Length { .. }
            | Role::TaggedCount
            | Role::Encoding
            | Role::Size { .. }
            | Role::Compressed
    )
}

/// Compares values regardless of the type of a number, and of length encoding.
fn are_equal(was: Value<'_>, is: Value<'_>) -> bool {
    match (was, is) {
        (Value::String(was, _), Value::String(is, _))
        | (Value::Bytes(was, _), Value::Bytes(is, _)) => was == is,
        (Value::Null(_), Value::Null(_)) => true,
        (Value::Int64(int), Value::Float64(float)) | (Value::Float64(float), Value::Int64(int)) => {
            Number::Int(int.into()).compare(Number::Float(float)).is_some_and(Ordering::is_eq)
        }
        _ => match (integer(was), integer(is)) {
            (Some(was), Some(is)) => was == is,
            _ => was == is,
        },
    }
}

/// The value of an integer of any width.
fn integer(value: Value<'_>) -> Option<i64> {
    Some(match value {
        Value::Int8(number) => number.into(),
        Value::Int16(number) => number.into(),
        Value::Int32(number) | Value::Varint(number) => number.into(),
        Value::Int64(number) | Value::Varlong(number) => number,
        Value::Uint16(number) => number.into(),
        Value::Uint32(number) | Value::Uvarint(number) => number.into(),
        _ => return None,
    })
}

fn has_index(tree: &Tree, id: NodeId) -> bool {
    tree.node(id).is_some_and(|node| node.index.is_some())
}

fn is_array(tree: &Tree, id: NodeId) -> bool {
    tree.node(id).is_some_and(|node| matches!(node.shape, Shape::Array { .. }))
}

/// The repeated Protobuf field that has element `id`. The elements of several can be siblings.
fn repeated_field(tree: &Tree, id: NodeId) -> Option<&str> {
    let is_repeated =
        has_index(tree, id) && !is_array(tree, tree.parent(id)?) && tree.is_in_payload(id);
    is_repeated.then(|| tree.name(id))
}

/// The element of an array that has exactly one.
fn sole_element(tree: &Tree, array: NodeId) -> Option<NodeId> {
    let mut elements = tree.children(array).filter(|&child| has_index(tree, child));
    elements.next().filter(|_| elements.next().is_none())
}

/// Whether every element of an array is known by a topic id alone.
fn has_topic_ids(tree: &Tree, array: NodeId) -> bool {
    let has_id = |element| key_fields(tree, element).into_iter().any(|it| is_topic_id(tree, it));
    tree.children(array).filter(|&child| has_index(tree, child)).all(has_id)
}

/// The name of a field or the index of an element.
fn position(tree: &Tree, id: NodeId) -> Key<'_> {
    match tree.node(id).map(|node| (node.index, tree.name(id))) {
        Some((Some(index), _)) => Key::Position(index),
        Some((None, name)) => Key::Field(name),
        None => Key::Position(0),
    }
}

/// The name of a field or the identity of an element, which in a key or value is all its data.
fn key(tree: &Tree, id: NodeId) -> Key<'_> {
    if has_index(tree, id) && tree.value(id).is_some() {
        return Key::Identity(vec![content(tree, id)]);
    }
    let mut fields = key_fields(tree, id);
    if fields.is_empty() && has_index(tree, id) && tree.is_in_payload(id) {
        let is_data = |&it: &NodeId| tree.value(it).is_some() && carries_data(tree, it);
        fields.extend(tree.descendants(id).filter(is_data));
    }
    let values = Vec::from_iter(fields.into_iter().map(|it| content(tree, it)));
    if values.is_empty() { position(tree, id) } else { Key::Identity(values) }
}

/// The bytes of a value without its length prefix or punctuation.
fn content(tree: &Tree, id: NodeId) -> Vec<u8> {
    match tree.raw_value(id) {
        Some(Value::String(text, _)) => text.to_vec(),
        Some(Value::Bytes(bytes, _)) => bytes.to_vec(),
        Some(Value::Int64(number)) => number.to_be_bytes().to_vec(),
        Some(Value::Float64(number)) => number.to_be_bytes().to_vec(),
        _ => tree.raw_bytes(tree.span(id)).to_vec(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::tree::Builder;
    use crate::protocol::event::{Meaning, Section, Sink};
    use crate::protocol::wire::{BufferId, Span};

    fn node(name: &'static str, index: Option<u32>, shape: Shape, role: Role) -> Node {
        Node {
            name,
            index,
            shape,
            role,
            meaning: Meaning::Plain,
            section: Section::Request,
            about: "",
        }
    }

    /// An array of two-byte partitions: an index and a value.
    fn partitions(list: &[(i8, i8)]) -> Tree {
        let bytes = list.iter().flat_map(|&(n, v)| [n as u8, v as u8]).collect();
        let (tree, ()) = Builder::build(bytes, |_, sink| {
            let len = list.len() as u32;
            let array = Shape::Array { of: "Partition", len: Some(len) };
            let leaf = Shape::Leaf { ty: "int8" };
            let frame = BufferId::FRAME;
            let message = node("Message", None, Shape::Body { version: 0 }, Role::Plain);
            sink.enter(&message, frame, 0);
            sink.enter(&node("Partitions", None, array, Role::Plain), frame, 0);
            for (idx, &(n, v)) in list.iter().enumerate() {
                let at = idx * 2;
                let shape = Shape::Struct { ty: "Partition", present: true };
                sink.enter(&node("Partition", Some(idx as u32), shape, Role::Plain), frame, at);
                let number = node("Index", None, leaf, Role::Partition);
                sink.value(&number, Value::Int8(n), Span::new(frame, at, at + 1));
                let value = node("Value", None, leaf, Role::Plain);
                sink.value(&value, Value::Int8(v), Span::new(frame, at + 1, at + 2));
                sink.leave(at + 2);
            }
            sink.leave(list.len() * 2);
            sink.leave(list.len() * 2);
        });
        tree
    }

    fn differing_paths(
        from: &[(i8, i8)],
        to: &[(i8, i8)],
    ) -> Vec<(Option<String>, Option<String>)> {
        let (from, to) = (partitions(from), partitions(to));
        differences(&from, &to)
            .into_iter()
            .map(|difference| {
                let path = |tree: &Tree, id: Option<NodeId>| id.map(|id| tree.path(id));
                (path(&from, difference.from), path(&to, difference.to))
            })
            .collect()
    }

    #[test]
    fn elements_are_paired_by_identity() {
        assert_eq!(differing_paths(&[(0, 5), (1, 6)], &[(1, 6), (0, 5)]), []);
        let path = |text: &str| Some(text.to_owned());
        assert_eq!(
            differing_paths(&[(0, 5), (1, 6), (2, 7)], &[(1, 9), (0, 5)]),
            [
                (path("Partitions[1].Value"), path("Partitions[0].Value")),
                (path("Partitions[2]"), None),
            ]
        );
    }

    #[test]
    fn an_element_with_another_key_is_another_element() {
        let path = Some("Partitions[0]".to_owned());
        assert_eq!(differing_paths(&[(0, 5)], &[(3, 5)]), [(None, path.clone()), (path, None)]);
    }
}
