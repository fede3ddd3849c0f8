//! One way in which the traffic of two sides differs.

use std::net::IpAddr;

use crate::analysis::history::{brokers::BrokerEvent, libraries::settings::Setting};
use crate::analysis::stats::settings::Stated;
use crate::protocol::event::{Severity, Text};
use crate::protocol::schema::ApiKey;

/// One of the two sides. Every pair of values has them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum When {
    Before,
    After,
}

impl When {
    pub(crate) const BOTH: [When; 2] = [When::Before, When::After];

    pub(crate) fn name(self) -> &'static str {
        self.pick(["before", "after"])
    }

    pub(crate) fn of<T>(self, [before, after]: &[T; 2]) -> &T {
        match self {
            When::Before => before,
            When::After => after,
        }
    }

    pub(crate) fn pick<T: Copy>(self, pair: [T; 2]) -> T {
        *self.of(&pair)
    }

    pub(super) fn of_mut<T>(self, [before, after]: &mut [T; 2]) -> &mut T {
        match self {
            When::Before => before,
            When::After => after,
        }
    }

    pub(super) fn other(self) -> When {
        self.pick([When::After, When::Before])
    }

    /// The side with the higher of two values.
    pub(super) fn higher([before, after]: [f64; 2]) -> When {
        if after > before { When::After } else { When::Before }
    }

    /// The only side that has anything, if there is one.
    pub(super) fn only<T>(lists: &[Vec<T>; 2]) -> Option<When> {
        match lists.each_ref().map(Vec::is_empty) {
            [false, true] => Some(When::Before),
            [true, false] => Some(When::After),
            _ => None,
        }
    }
}

/// The parts of a report, from the likely causes to their effects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// The events, findings and error codes that begin or end near the time of the comparison.
    Onset,
    Clients,
    Rates,
    /// The other events, findings and error codes.
    Later,
    Latencies,
}

pub(crate) struct Change {
    pub(crate) what: What,
    pub(crate) stage: Stage,
    /// When an event, finding or error code began on the side after, or ended on the side before.
    pub(crate) time: Option<i64>,
    /// The client ids that it concerns, the largest contributor first. A `*` stands for a generated part.
    pub(crate) clients: Vec<String>,
    /// The ids for which those stand.
    pub(crate) client_ids: Vec<String>,
    /// Their hosts, likewise.
    pub(crate) hosts: Vec<IpAddr>,
    /// The numbers of the exchanges that show it.
    pub(crate) exchanges: [Vec<u32>; 2],
}

impl Change {
    /// A change to be completed with struct update syntax.
    pub(super) fn new(stage: Stage, what: What) -> Change {
        let (clients, client_ids, hosts, exchanges) = Default::default();
        Change { what, stage, time: None, clients, client_ids, hosts, exchanges }
    }

    /// Whether it is an event, a finding or an error code that has come.
    pub(crate) fn is_new_trouble(&self) -> bool {
        self.what.trouble_side() == Some(When::After)
    }
}

/// Something that a client states in its requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Aspect {
    Setting(Setting),
    Version(ApiKey),
}

pub(crate) enum What {
    Event {
        side: When,
        event: BrokerEvent,
    },
    /// A finding of `check` that only one side has.
    Warning {
        side: When,
        severity: Severity,
        kind: &'static str,
        subject: Text,
        summary: String,
        /// Whether the summary also counts occurrences outside the period of that side.
        is_wider: bool,
    },
    ErrorCode {
        side: When,
        code: i16,
        apis: Vec<ApiKey>,
        /// The kind of the finding above it that explains it, or `cluster` for an event.
        cause: Option<&'static str>,
    },
    Client {
        side: When,
    },
    Configuration(Vec<(Aspect, [Stated; 2])>),
    /// How many hosts of a client id were active at once.
    Hosts([usize; 2]),
    Members {
        group: String,
        counts: [usize; 2],
    },
    Figures {
        api: ApiKey,
        /// Whether the figures are those of all of several clients.
        is_total: bool,
        /// Whether the capture lacks some of the messages.
        is_partial: bool,
        /// Whether the figures include other hosts than those that are named.
        has_other_hosts: bool,
        shifts: Vec<Shift>,
    },
    /// The share of a topic's produced records in one partition, which is the busiest on the higher side.
    Skew {
        topic: String,
        partition: i32,
        shares: [f64; 2],
    },
    Latency {
        api: ApiKey,
        /// Whether it has changed for all of several clients.
        is_total: bool,
        /// In nanoseconds, the median of the medians of the pairs that changed.
        medians: [i64; 2],
        n_changed: usize,
        n_compared: usize,
    },
}

impl What {
    pub(super) fn trouble_side(&self) -> Option<When> {
        match *self {
            What::Event { side, .. }
            | What::Warning { side, .. }
            | What::ErrorCode { side, .. } => Some(side),
            _ => None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Figure {
    RecordsPerRequest,
    RecordsPerBatch,
    Records,
    Requests,
    Bytes,
    Errors,
}

/// A rate per second, or a ratio, that has changed by more than noise.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shift {
    pub(crate) figure: Figure,
    pub(crate) values: [f64; 2],
    /// The size of the change, as a share of that figure for all traffic.
    pub(super) share: f64,
}
