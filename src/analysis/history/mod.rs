//! What a capture shows of clusters and their clients over time, and what the capture missed. Every
//! finding of `check` is derived from this history, and each of its parts is built once, on first
//! use.

pub(crate) mod brokers;
mod capture_gaps;
mod changes;
mod client_activity;
mod cut_messages;
mod declarations;
pub(crate) mod endings;
pub(crate) mod error_fates;
pub(crate) mod failure;
mod fetch_attribution;
pub(crate) mod fields;
pub(crate) mod focus;
pub(crate) mod groups;
mod inferred_names;
pub(crate) mod libraries;
pub(crate) mod offsets;
mod partition_owners;
pub(crate) mod periods;
pub(crate) mod reach;
pub(crate) mod retries;
mod shared_ids;
pub(crate) mod topology;
pub(crate) mod transactions;
pub(crate) mod usable;
pub(crate) mod waits;
pub(crate) mod writes;

use std::sync::{Arc, OnceLock};

pub(crate) use crate::protocol::explain::{ErrorClass, defaults, is_redirect, is_retried};
pub(crate) use capture_gaps::*;
pub(crate) use changes::{Change, ChangeKind, Changes, Subject};
pub(crate) use client_activity::ClientActivity;
pub(crate) use declarations::*;
pub(crate) use error_fates::{ErrorFate, ErrorFates};
pub(crate) use fetch_attribution::FetchAttribution;
pub(crate) use inferred_names::{infer_broker, infer_topic_names};
pub(crate) use partition_owners::{OwnershipPeriod, OwnershipState, PartitionOwners};
pub(crate) use shared_ids::SharedIds;

use self::{
    brokers::BrokerHistory,
    cut_messages::CutMessages,
    endings::Endings,
    groups::{Group, groups_in},
    offsets::{Detail, Offsets},
    periods::Period,
    reach::Reach,
    topology::Topology,
    transactions::{Transactions, transactions},
    writes::Writes,
};
use crate::source::record_scan::Retries;
use crate::source::session::{Exchange, Index, Session};

/// A predicate that selects the exchanges to include.
pub(crate) type ExchangeFilter<'k> = &'k dyn Fn(&Exchange) -> bool;

/// The history of the clusters in a capture, and of their clients.
pub(crate) struct History<'a> {
    pub(crate) session: &'a Session,
    pub(crate) index: &'a Index,
    pub(crate) endings: &'a Endings<'a>,
    pub(crate) topology: Arc<Topology>,
    offsets: OnceLock<Offsets<'a>>,
    retries: OnceLock<Arc<Retries>>,
    groups: OnceLock<Vec<Group>>,
    transactions: OnceLock<Transactions>,
    fetch_attribution: OnceLock<FetchAttribution<'a>>,
    declarations: OnceLock<Declarations>,
    capture_gaps: OnceLock<CaptureGaps>,
    cut_messages: OnceLock<CutMessages<'a>>,
    changes: OnceLock<Changes>,
    reach: OnceLock<Reach<'a>>,
    brokers: OnceLock<BrokerHistory<'a>>,
    error_fates: OnceLock<ErrorFates>,
    writes: OnceLock<Writes<'a>>,
}

impl<'a> History<'a> {
    pub(crate) fn new(session: &'a Session, index: &'a Index, endings: &'a Endings<'a>) -> Self {
        History {
            session,
            index,
            endings,
            topology: Topology::of(session, index),
            offsets: OnceLock::new(),
            retries: OnceLock::new(),
            groups: OnceLock::new(),
            transactions: OnceLock::new(),
            fetch_attribution: OnceLock::new(),
            declarations: OnceLock::new(),
            capture_gaps: OnceLock::new(),
            cut_messages: OnceLock::new(),
            changes: OnceLock::new(),
            reach: OnceLock::new(),
            brokers: OnceLock::new(),
            error_fates: OnceLock::new(),
            writes: OnceLock::new(),
        }
    }

    /// The period of all messages and TCP segments. Findings also rest on segments without a message,
    /// such as failed connection attempts, and on the silence of an interface after them.
    pub(crate) fn examined_period(&self) -> Option<Period> {
        let messages = self.index.times().map(|(start, end)| Period::new(start, end));
        let finished =
            self.endings.connections.iter().filter(|connection| connection.is_finished());
        let spans =
            finished.map(|connection| Period::new(connection.attempt_start(), connection.tcp.end));
        let mut whole = spans.chain(messages).reduce(Period::union)?;
        whole.end = whole.end.saturating_add(self.index.silence.unwrap_or(0));
        match messages {
            // A connection can be older than the traffic that `--window` has kept.
            Some(kept) if self.index.n_discarded() > 0 => Some(Period::new(kept.start, whole.end)),
            _ => Some(whole),
        }
    }

    /// The offsets that were produced, fetched and committed in each partition.
    pub(crate) fn offsets(&self) -> &Offsets<'a> {
        self.offsets.get_or_init(|| {
            Offsets::collect(self.session, self.index, &self.topology, &|_| true, Detail::Findings)
        })
    }

    /// Which produced records were sent before.
    fn retries(&self) -> &Retries {
        self.retries.get_or_init(|| offsets::retries(self.session, self.index, &self.topology))
    }

    /// What became of each produced record.
    pub(crate) fn writes(&self) -> &Writes<'a> {
        self.writes.get_or_init(|| Writes::of(self))
    }

    /// The timelines of all groups.
    pub(crate) fn groups(&self) -> &[Group] {
        self.groups.get_or_init(|| groups_in(self))
    }

    /// The transactions. Building them decodes every Produce request.
    pub(crate) fn transactions(&self) -> &Transactions {
        self.transactions
            .get_or_init(|| transactions(self.session, self.index, &self.topology, &|_| true))
    }

    pub(crate) fn fetch_attribution(&self) -> &FetchAttribution<'a> {
        self.fetch_attribution.get_or_init(|| FetchAttribution::new(&self.topology, self.offsets()))
    }

    pub(crate) fn declarations(&self) -> &Declarations {
        self.declarations.get_or_init(|| Declarations::of(self))
    }

    pub(crate) fn capture_gaps(&self) -> &CaptureGaps {
        self.capture_gaps.get_or_init(|| CaptureGaps::of(self.session, self.index, self.endings))
    }

    pub(crate) fn cut_messages(&self) -> &CutMessages<'a> {
        self.cut_messages.get_or_init(|| CutMessages::of(self.index))
    }

    /// Which brokers the clients reached.
    pub(crate) fn reach(&self) -> &Reach<'a> {
        self.reach.get_or_init(|| Reach::of(self))
    }

    /// The restarts and outages of the brokers.
    pub(crate) fn brokers(&self) -> &BrokerHistory<'a> {
        self.brokers.get_or_init(|| BrokerHistory::of(self))
    }

    pub(crate) fn error_fates(&self) -> &ErrorFates {
        self.error_fates.get_or_init(|| ErrorFates::of(self))
    }

    pub(crate) fn changes(&self) -> &Changes {
        self.changes.get_or_init(|| Changes::of(&self.topology, self.groups(), self.offsets()))
    }
}
