//! One way in which the traffic of two sides differs.

use std::net::IpAddr;

use super::profile::Aspect;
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

    /// The only side that has anything, if there is one.
    pub(super) fn only<T>(lists: &[Vec<T>; 2]) -> Option<When> {
        match lists.each_ref().map(Vec::is_empty) {
            [false, true] => Some(When::Before),
            [true, false] => Some(When::After),
            _ => None,
        }
    }
}

pub(crate) struct Change {
    pub(crate) what: What,
    /// The client ids that it concerns, or that cause most of it. A `*` stands for a generated part.
    pub(crate) clients: Vec<String>,
    /// The ids for which those stand.
    pub(crate) client_ids: Vec<String>,
    /// Their hosts, likewise.
    pub(crate) hosts: Vec<IpAddr>,
    /// The numbers of the exchanges that show it.
    pub(crate) exchanges: [Vec<u32>; 2],
}

pub(crate) enum What {
    /// A warning or error of `check` that only one side has.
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
    },
    Figures {
        api: ApiKey,
        /// Whether the figures are those of all clients, instead of one.
        is_total: bool,
        /// Whether the capture lacks some of the messages.
        is_partial: bool,
        shifts: Vec<Shift>,
    },
    Client {
        side: When,
    },
    Configuration(Vec<(Aspect, [Stated; 2])>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Figure {
    Requests,
    Bytes,
    Errors,
    Latency,
}

/// A rate per second, or a median latency in nanoseconds, that has changed by more than noise.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shift {
    pub(crate) figure: Figure,
    pub(crate) values: [f64; 2],
    /// The size of the change, as a share of that figure for all traffic.
    pub(super) share: f64,
}

impl Shift {
    pub(super) fn higher_side(&self) -> When {
        let [before, after] = self.values;
        if after > before { When::After } else { When::Before }
    }
}
