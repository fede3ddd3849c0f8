//! The messages of which the capture lacks bytes, as with a snap length.
//!
//! Such a message may concern any partition that its captured part does not exclude, but only for its
//! own API and client.

use foldhash::HashMap;

use super::{offsets::ClientKey, periods::Period};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::Index;

/// The times of each client's cut messages, in order.
#[derive(Default)]
pub(crate) struct CutMessages<'a>(HashMap<(ApiKey, Direction), HashMap<ClientKey<'a>, Vec<i64>>>);

impl<'a> CutMessages<'a> {
    pub(super) fn of(index: &'a Index) -> CutMessages<'a> {
        let mut cut = CutMessages::default();
        for exchange in index.exchanges().filter(|exchange| !exchange.is_fully_captured()) {
            for direction in [Direction::Request, Direction::Response] {
                let message = exchange.message(direction).filter(|it| !it.is_fully_captured());
                if let Some(message) = message {
                    let by_client = cut.0.entry((exchange.api_key(), direction)).or_default();
                    by_client
                        .entry(ClientKey::of(index, &exchange))
                        .or_default()
                        .push(message.time);
                }
            }
        }
        cut.0.values_mut().flat_map(HashMap::values_mut).for_each(|times| times.sort_unstable());
        cut
    }

    /// Whether a message of `client`, or else of any client, was cut within `period`.
    pub(crate) fn has(
        &self,
        message: (ApiKey, Direction),
        client: Option<ClientKey<'_>>,
        period: Period,
    ) -> bool {
        let Some(by_client) = self.0.get(&message) else { return false };
        let has_time = |times: &Vec<i64>| {
            let next = times.get(times.partition_point(|&time| time < period.start));
            next.is_some_and(|&time| time <= period.end)
        };
        match client {
            Some(client) => by_client.get(&client).is_some_and(has_time),
            None => by_client.values().any(has_time),
        }
    }
}
