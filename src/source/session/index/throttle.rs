//! Quota throttle times, and latency excluding them. Few responses are throttled, so the times are
//! stored outside the rows.

use std::collections::HashMap;

use super::{Exchange, Index};
use crate::protocol::event::Role;
use crate::protocol::explain::may_delay_response;
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};

/// Non-zero throttle times in milliseconds, by row index.
#[derive(Clone, Debug, Default)]
pub(super) struct Throttles(HashMap<u32, i32>);

impl Throttles {
    /// Stores a throttle time, unless it is 0.
    pub(super) fn insert(&mut self, idx: u32, ms: i32) {
        if ms != 0 {
            self.0.insert(idx, ms);
        }
    }

    pub(super) fn retain(&mut self, is_kept: impl Fn(u32) -> bool) {
        self.0.retain(|&idx, _| is_kept(idx));
    }
}

impl Index {
    /// The throttle time in the response, in milliseconds. `None` if there is no response, its
    /// version has no such field, or the exchange is malformed or incomplete so that the field may
    /// not have been read.
    pub fn throttle_ms(&self, exchange: &Exchange) -> Option<i32> {
        let stated = self.throttles.0.get(&exchange.n.checked_sub(1)?);
        if let Some(&ms) = stated {
            return Some(ms);
        }
        let is_valid = exchange.problems == 0 && exchange.response?.is_fully_captured();
        (is_valid && has_throttle_field(response_plan(exchange)?)).then_some(0)
    }

    /// The exchanges whose response has a non-zero throttle time, in order.
    pub(crate) fn throttled_exchanges(&self) -> impl Iterator<Item = Exchange> {
        let mut rows: Vec<u32> = self.throttles.0.keys().copied().collect();
        rows.sort_unstable();
        rows.into_iter().filter_map(|idx| self.exchange(idx as usize + 1))
    }

    /// The latency to the first response byte minus the time for which the broker delayed the
    /// response to enforce a quota, in nanoseconds.
    ///
    /// A response counts as delayed if its version predates KIP-219 and its latency is at least its
    /// throttle time. Otherwise the broker sent it immediately and expected the client to wait, so
    /// nothing is subtracted.
    pub fn latency_net(&self, exchange: &Exchange) -> Option<i64> {
        let latency = exchange.latency()?;
        let throttle = i64::from(self.throttle_ms(exchange).unwrap_or(0).max(0)) * 1_000_000;
        let was_delayed = throttle > 0
            && latency >= throttle
            && response_plan(exchange)
                .is_some_and(|plan| may_delay_response(plan.name, plan.version));
        Some(if was_delayed { latency - throttle } else { latency })
    }
}

/// The plan that decodes the response.
fn response_plan(exchange: &Exchange) -> Option<&'static Plan> {
    let (key, version) = exchange.api?;
    let version = exchange.response_version.unwrap_or(version);
    Catalogue::current().api_plan(ApiKey(key), Direction::Response, version)
}

fn has_throttle_field(plan: &Plan) -> bool {
    let mut fields = plan.body.fields.iter();
    fields.any(|field| field.node.role == Role::Throttle)
}
