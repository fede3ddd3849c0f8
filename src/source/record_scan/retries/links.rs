//! The links between the attempts to write one record.

use foldhash::{HashMap, HashSet};

/// A record in a Produce request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Attempt {
    pub(crate) exchange: u32,
    /// As in [`Record::ordinal`](crate::source::record_scan::Record::ordinal).
    pub(crate) ordinal: u32,
}

/// Where a broker says that it has stored a record.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Placement {
    pub(crate) partition: i32,
    pub(crate) offset: i64,
}

/// How sure it is that a record repeats another with the same key and value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Certainty {
    /// It may be a retry, and the earlier record is then not lost. It may also be a new record.
    Possible,
    /// It would be `Renewed`, but several earlier records are equal, as redaction makes all of one size.
    Redacted,
    /// It soon follows with a new timestamp, in the same partition unless its library chooses anew.
    Renewed,
    /// It has the same partition and timestamp.
    Certain,
}

/// What a later attempt repeats.
#[derive(Debug)]
pub(super) struct Link {
    pub(super) earlier: Attempt,
    pub(super) certainty: Certainty,
    /// A hash of the client and the topic.
    pub(super) sender: u64,
    /// Where the later attempt was stored.
    pub(super) placement: Option<Placement>,
}

#[derive(Debug, Default)]
pub(super) struct Links {
    /// By the later attempt.
    links: HashMap<Attempt, Link>,
    /// The next attempt, by the earlier one.
    successors: HashMap<Attempt, Attempt>,
    /// The exchanges with an attempt that is linked to another.
    exchanges: HashSet<u32>,
    /// The last exchange in which each sender gave a retry a new timestamp.
    renewing: HashMap<u64, u32>,
}

impl Links {
    /// Links `retry` to an earlier attempt, in place of any record that was less certain to repeat that.
    pub(super) fn insert(&mut self, retry: Attempt, link: Link) {
        if link.certainty == Certainty::Renewed {
            self.renewing.insert(link.sender, retry.exchange);
        }
        self.exchanges.extend([link.earlier.exchange, retry.exchange]);
        if let Some(mistaken) = self.successors.insert(link.earlier, retry) {
            self.links.remove(&mistaken);
        }
        self.links.insert(retry, link);
    }

    pub(super) fn is_retry(&self, attempt: Attempt) -> bool {
        self.links.get(&attempt).is_some_and(|link| match link.certainty {
            Certainty::Certain | Certainty::Renewed => true,
            Certainty::Redacted => self.renewing.contains_key(&link.sender),
            Certainty::Possible => false,
        })
    }

    pub(super) fn has_exchange(&self, n: u32) -> bool {
        self.exchanges.contains(&n)
    }

    pub(super) fn predecessor(&self, attempt: Attempt) -> Option<Attempt> {
        Some(self.links.get(&attempt)?.earlier)
    }

    /// How sure it is that a later record repeats `attempt`; `None` if none does.
    pub(super) fn retried(&self, attempt: Attempt) -> Option<Certainty> {
        Some(self.links.get(self.successors.get(&attempt)?)?.certainty)
    }

    /// For each attempt, its first certain retry that was acknowledged, and where that was stored.
    pub(super) fn stored_retries(&self) -> HashMap<Attempt, (Attempt, Placement)> {
        let mut stored = HashMap::default();
        for (&retry, link) in &self.links {
            let Some(placement) = link.placement else { continue };
            let mut later = retry;
            while let Some(link) = self.links.get(&later)
                && (later == retry || link.placement.is_none())
                && self.is_retry(later)
            {
                stored.insert(link.earlier, (retry, placement));
                later = link.earlier;
            }
        }
        stored
    }

    /// Forgets the exchanges that `is_kept` rejects.
    pub(super) fn retain(&mut self, is_kept: impl Fn(u32) -> bool) {
        self.links.retain(|attempt, _| is_kept(attempt.exchange));
        self.successors.retain(|_, retry| is_kept(retry.exchange));
        self.exchanges.retain(|&exchange| is_kept(exchange));
        self.renewing.retain(|_, &mut exchange| is_kept(exchange));
    }
}
