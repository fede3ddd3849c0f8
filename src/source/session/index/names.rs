//! Interning of client ids, topic names and lists of them.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use foldhash::fast::RandomState;
use uuid::Uuid;

use crate::protocol::explain::base64;
use crate::protocol::schema::secrets::HIDDEN;
use crate::protocol::wire::is_same_name;

/// Identifies a client id or topic name in the index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NameId(pub(crate) u32);

/// Identifies a set of topics or a list of error codes in the index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ListId(pub(crate) u32);

impl NameId {
    /// Counts from 0, in the order in which names were first seen.
    pub fn idx(self) -> usize {
        self.0 as usize
    }
}

impl ListId {
    /// 0 for the empty set. A number always denotes the same set.
    pub fn idx(self) -> usize {
        self.0 as usize
    }
}

/// Interns names in order of first appearance. Lookup is by raw bytes, so only a new name needs
/// UTF-8 validation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Dictionary {
    names: Vec<Arc<str>>,
    known: HashMap<Arc<[u8]>, NameId, RandomState>,
    /// The entries that stand in for the unknown names of these topic ids.
    placeholders: HashMap<Uuid, NameId, RandomState>,
    /// Placeholders that have not been passed to the index yet.
    pub(crate) new_placeholders: Vec<NameId>,
}

impl Dictionary {
    /// Interns a name, checking the `likely` id before hashing; `None` if the name is not UTF-8.
    #[inline(always)]
    pub(crate) fn id(&mut self, name: &[u8], likely: NameId) -> Option<NameId> {
        match self.names.get(likely.idx()) {
            Some(known) if is_same_name(known.as_bytes(), name) => Some(likely),
            _ => self.find(name).or_else(|| self.add(name)),
        }
    }

    /// The id of a name that is already interned.
    #[inline(never)]
    pub(crate) fn find(&self, name: &[u8]) -> Option<NameId> {
        self.known.get(name).copied()
    }

    #[cold]
    fn add(&mut self, name: &[u8]) -> Option<NameId> {
        let name: Arc<str> = str::from_utf8(name).ok()?.into();
        let id = NameId(self.names.len() as u32);
        self.known.insert(Arc::clone(&name).into(), id);
        self.names.push(name);
        Some(id)
    }

    /// Replaces a name that the index has not received yet. Returns the id of all masked names.
    pub(crate) fn mask(&mut self, id: NameId) -> NameId {
        if let Some(name) = self.names.get_mut(id.idx()) {
            self.known.remove(name.as_bytes());
            *name = HIDDEN.into();
        }
        if let Some(idx) = self.new_placeholders.iter().rposition(|&it| it == id) {
            self.new_placeholders.remove(idx);
            self.placeholders.retain(|_, it| *it != id);
        }
        *self.known.entry(HIDDEN.as_bytes().into()).or_insert(id)
    }

    /// The entry for a topic whose name is unknown: its id in base64.
    pub(crate) fn placeholder(&mut self, topic: Uuid) -> Option<NameId> {
        if let Some(&known) = self.placeholders.get(&topic) {
            return Some(known);
        }
        let id = self.id(base64(topic).as_bytes(), NameId::default())?;
        self.placeholders.insert(topic, id);
        self.new_placeholders.push(id);
        Some(id)
    }

    /// The placeholder of `topic`, if it has one, and the entry of `name` that replaces it.
    pub(crate) fn resolve(&mut self, topic: Uuid, name: &str) -> Option<(NameId, NameId)> {
        let placeholder = *self.placeholders.get(&topic)?;
        Some((placeholder, self.id(name.as_bytes(), placeholder)?))
    }

    /// All names, indexed by id.
    pub(crate) fn names(&self) -> &[Arc<str>] {
        &self.names
    }
}

/// Numbers distinct values in order of first appearance.
#[derive(Debug)]
pub(crate) struct Interner<T: ?Sized> {
    values: Vec<Arc<T>>,
    known: HashMap<Arc<T>, u32, RandomState>,
}

impl<T: ?Sized> Clone for Interner<T> {
    fn clone(&self) -> Self {
        Interner { values: self.values.clone(), known: self.known.clone() }
    }
}

impl<T: ?Sized> Default for Interner<T> {
    fn default() -> Self {
        Interner { values: Vec::new(), known: HashMap::default() }
    }
}

impl<T: ?Sized + Eq + Hash> Interner<T> {
    /// Interns `value` and returns its number.
    pub(crate) fn number<'a>(&mut self, value: &'a T) -> u32
    where
        Arc<T>: From<&'a T>,
    {
        if let Some(&number) = self.known.get(value) {
            return number;
        }
        let number = u32::try_from(self.values.len()).unwrap_or(u32::MAX);
        let kept: Arc<T> = value.into();
        self.values.push(Arc::clone(&kept));
        self.known.insert(kept, number);
        number
    }

    pub(crate) fn value(&self, number: u32) -> Option<&T> {
        self.values.get(number as usize).map(AsRef::as_ref)
    }

    pub(crate) fn len(&self) -> usize {
        self.values.len()
    }

    /// The values numbered `from` and above.
    pub(crate) fn since(&self, from: usize) -> impl Iterator<Item = Arc<T>> {
        self.values.iter().skip(from).cloned()
    }
}
