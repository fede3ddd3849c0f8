//! Names that occur again and again, kept once.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use foldhash::fast::RandomState;
use uuid::Uuid;

use crate::{explain::base64, wire::is_same_name};

/// A client id or topic name of the index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NameId(pub(super) u32);

/// A set of names, or of error codes, that goes with an exchange.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ListId(pub(super) u32);

impl NameId {
    /// Counts from 0, in the order in which names were first seen.
    pub fn idx(self) -> usize {
        self.0 as usize
    }
}

impl ListId {
    /// 0 for the empty set; the same number always stands for the same set.
    pub fn idx(self) -> usize {
        self.0 as usize
    }
}

/// Names by the order in which they were first seen. They are looked up as the bytes that messages
/// have, so that only a new one has to be found to be text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Dictionary {
    names: Vec<Arc<str>>,
    known: HashMap<Arc<[u8]>, NameId, RandomState>,
    /// The entries that stand in for the names of these topic ids.
    placeholders: HashMap<Uuid, NameId, RandomState>,
    /// Those that the index has not been told of.
    pub(super) new_placeholders: Vec<NameId>,
}

impl Dictionary {
    /// The id of a name, which is tried first to be `likely`; `None` if it is no UTF-8.
    #[inline(always)]
    pub(super) fn id(&mut self, name: &[u8], likely: NameId) -> Option<NameId> {
        match self.names.get(likely.idx()) {
            Some(known) if is_same_name(known.as_bytes(), name) => Some(likely),
            _ => self.find(name).or_else(|| self.add(name)),
        }
    }

    /// The id of a name that was seen before.
    #[inline(never)]
    pub(super) fn find(&self, name: &[u8]) -> Option<NameId> {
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

    /// The entry for a topic whose name is unknown: its id in base64.
    pub(super) fn placeholder(&mut self, topic: Uuid) -> Option<NameId> {
        if let Some(&known) = self.placeholders.get(&topic) {
            return Some(known);
        }
        let id = self.id(base64(topic).as_bytes(), NameId::default())?;
        self.placeholders.insert(topic, id);
        self.new_placeholders.push(id);
        Some(id)
    }

    /// The placeholder of `topic`, if it has one, and the entry of `name` that replaces it.
    pub(super) fn resolve(&mut self, topic: Uuid, name: &str) -> Option<(NameId, NameId)> {
        let placeholder = *self.placeholders.get(&topic)?;
        Some((placeholder, self.id(name.as_bytes(), placeholder)?))
    }

    /// All names, by their ids.
    pub(super) fn names(&self) -> &[Arc<str>] {
        &self.names
    }
}

/// Values by the order in which they were first seen.
#[derive(Debug)]
pub(super) struct Interner<T: ?Sized> {
    values: Vec<Arc<T>>,
    known: HashMap<Arc<T>, u32, RandomState>,
}

impl<T: ?Sized> Default for Interner<T> {
    fn default() -> Self {
        Interner {
            values: Vec::new(),
            known: HashMap::default(),
        }
    }
}

impl<T: ?Sized + Eq + Hash> Interner<T> {
    /// The number of `value`.
    pub(super) fn number<'a>(&mut self, value: &'a T) -> u32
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

    /// The value of that number.
    pub(super) fn value(&self, number: u32) -> Option<&T> {
        self.values.get(number as usize).map(AsRef::as_ref)
    }

    /// How many there are.
    pub(super) fn len(&self) -> usize {
        self.values.len()
    }

    /// The values from the number `from` on.
    pub(super) fn since(&self, from: usize) -> impl Iterator<Item = Arc<T>> {
        self.values.iter().skip(from).cloned()
    }
}
