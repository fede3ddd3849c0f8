//! Error events on a timeline. Consecutive identical errors are merged and counted.

use crate::source::session::Exchange;

/// A run of consecutive responses to one API with the same error code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failure {
    pub api: i16,
    pub code: i16,
    pub count: u64,
    /// Number of the last exchange in the run.
    pub last: u32,
    /// Time of the last response with this error, in nanoseconds since 1970.
    pub last_time: i64,
}

impl Failure {
    /// Starts a run of identical error responses; `None` if the exchange has no response or no
    /// known API.
    pub(super) fn of(exchange: &Exchange, code: i16) -> Option<Failure> {
        Some(Failure {
            api: exchange.api?.0,
            code,
            count: 1,
            last: exchange.n,
            last_time: exchange.response?.time,
        })
    }

    /// Merges `next` into this run of error responses if its API and code match, and returns
    /// whether they did.
    pub(super) fn merge(&mut self, next: &Failure) -> bool {
        let is_same = (self.api, self.code) == (next.api, next.code);
        if is_same {
            *self = Failure { count: self.count + next.count, ..*next };
        }
        is_same
    }
}
