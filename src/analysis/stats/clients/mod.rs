//! What each client did: its records, pauses, errors and connections. These are facts without a
//! verdict, taken from the index and the history.
//!
//! Invariant: a filter selects clients, but an account always covers the whole capture. Otherwise a
//! producer whose Produce requests are filtered out would seem to have written nothing.

mod build;
mod connections;
mod errors;
mod recovery;
mod start;
mod transfer;

use std::collections::{BTreeMap, BTreeSet};

pub(crate) use crate::analysis::history::writes::Fates;
pub(crate) use connections::{ConnectionEnd, EndCount, Stage};
pub(crate) use errors::{ErrorCounts, retry_api};
pub(crate) use recovery::{Cause, Recovery};
pub(crate) use start::Start;
pub(crate) use transfer::{Pause, Transfer};

use crate::analysis::history::{offsets::ClientKey, periods::Period};
use crate::protocol::schema::ApiKey;

/// The accounts of the clients that have a selected exchange, sorted by client id and host.
pub(crate) struct Clients<'a> {
    pub(crate) accounts: Vec<ClientAccount<'a>>,
    pub(crate) recovery: Recovery,
    /// Whether the filter rejected any exchange.
    pub(crate) is_filtered: bool,
    /// Whether Metadata lists a broker without captured connections, which the clients may use too.
    pub(crate) lacks_brokers: bool,
}

/// What one client id did from one host.
pub(crate) struct ClientAccount<'a> {
    pub(crate) client: ClientKey<'a>,
    pub(crate) activity: Activity,
    /// Its rank among the clients that `check` blames, and then those that a warning affects.
    pub(crate) finding: Option<usize>,
}

#[derive(Default)]
pub(crate) struct Activity {
    /// Whether the capture lacks some of the client's bytes, so that counts are lower bounds.
    pub(crate) is_incomplete: bool,
    /// Whether the client is a broker that replicates partitions.
    pub(crate) is_follower: bool,
    pub(crate) requests: RequestCounts,
    pub(crate) last_request: Option<ApiKey>,
    pub(crate) produced: Option<Transfer>,
    pub(crate) fates: Fates,
    /// Whether any Produce request had `acks` other than 0.
    pub(crate) expects_acks: bool,
    /// The records that it sent with `acks=0`, and that got no response.
    pub(crate) n_without_acks: u64,
    /// The most nanoseconds from the first byte of a Produce request to its response.
    pub(crate) slowest_produce: Option<i64>,
    pub(crate) fetched: Option<Transfer>,
    /// Where it began to fetch.
    pub(crate) start: Start,
    /// The groups for which the client fetched or sent heartbeats.
    pub(crate) groups: BTreeSet<String>,
    /// Whether the client looked for a group's coordinator or asked to join, and was never a member.
    pub(crate) has_failed_to_join: bool,
    /// Whether the client appeared shortly before the capture ended, and was still connected.
    pub(crate) is_starting: bool,
    /// How often the client fetched from before the offset that it or its group had reached.
    pub(crate) n_rewinds: u64,
    /// By how many offsets in total.
    pub(crate) n_rewound: u64,
    /// How many of its committed offsets were lower than the group's previous one.
    pub(crate) n_backward_commits: u64,
    pub(crate) errors: ErrorCounts,
    /// The periods in which the client had at least one connection. The last ends at `i64::MAX` if
    /// a connection stayed open.
    pub(crate) connected: Vec<Period>,
    pub(crate) ends: BTreeMap<ConnectionEnd, EndCount>,
}

impl Activity {
    pub(crate) fn has_failed_attempts(&self) -> bool {
        self.ends.iter().any(|(end, ends)| end.is_unopened() || ends.n_dropped > 0)
    }
}

pub(crate) type RequestCounts = BTreeMap<ApiKey, u64>;

fn median(mut values: Vec<i64>) -> Option<i64> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable(middle).1)
}

fn count_requests(requests: impl Iterator<Item = ApiKey>) -> RequestCounts {
    let mut counts = RequestCounts::new();
    for api in requests {
        *counts.entry(api).or_default() += 1;
    }
    counts
}
