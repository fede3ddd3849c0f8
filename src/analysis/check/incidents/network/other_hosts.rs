//! Compares the delays of one host with the service that other hosts got at the same time.

use std::net::IpAddr;

use foldhash::HashMap;

use super::{
    connections::{canonical, sole},
    delays::Delay,
};
use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::waits::RequestClass;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Close, Endpoint, Exchange};

/// A request is prompt in comparison with a delay if it is at least this many times faster.
const MIN_SPEEDUP: i64 = 4;

pub(super) struct OtherHosts<'c, 'a> {
    traffic: &'c Traffic<'a>,
    /// For each server and API that a delay is compared with, the sorted response times and the numbers of its
    /// successful exchanges.
    responses: HashMap<(Endpoint, ApiKey), Vec<(i64, u32)>>,
}

impl<'c, 'a> OtherHosts<'c, 'a> {
    pub(super) fn of(traffic: &'c Traffic<'a>, delays: &[Delay]) -> Self {
        let mut responses: HashMap<_, Vec<(i64, u32)>> = delays
            .iter()
            .flat_map(|delay| {
                compared_apis(traffic, delay).map(|api| ((delay.server, api), Vec::new()))
            })
            .collect();
        for exchange in traffic.index.exchanges() {
            if let Some(response) = exchange.response
                && let Some(known) = responses.get_mut(&(response.source, exchange.api_key()))
                && traffic.index.errors(&exchange).is_empty()
            {
                known.push((response.time, exchange.n));
            }
        }
        for known in responses.values_mut() {
            known.sort_unstable();
        }
        OtherHosts { traffic, responses }
    }

    /// The host that had all the `delays`, if in the middle of the longest one its broker promptly
    /// answered a comparable request from another host.
    pub(super) fn lone_sufferer(&self, delays: &[&Delay]) -> Option<IpAddr> {
        let host = sole(delays.iter().map(|delay| delay.host))?;
        let worst = delays.iter().max_by_key(|delay| delay.period.length())?;
        let middle = worst.middle();
        let max_latency = worst.period.length() / MIN_SPEEDUP;
        let is_counterexample = |exchange: Exchange| {
            exchange.request.is_some_and(|request| canonical(request.source.addr) != host)
                && exchange.latency().is_some_and(|latency| latency <= max_latency)
                && (exchange.api_key() != worst.exchange.api_key()
                    || RequestClass::of(self.traffic.session, &exchange) == worst.class)
        };
        compared_apis(self.traffic, worst)
            .filter_map(|api| self.responses.get(&(worst.server, api)))
            .flat_map(|responses| {
                let n_earlier = responses.partition_point(|&(time, _)| time < middle.start);
                responses.iter().skip(n_earlier).take_while(|&&(time, _)| time <= middle.end)
            })
            .filter_map(|&(_, n)| self.traffic.index.exchange(n as usize))
            .any(is_counterexample)
            .then_some(host)
    }
}

/// The APIs whose prompt responses clear a broker of a delay. A Fetch may wait for the disk while writes
/// are prompt, so they count only if the broker's end reset the connection instead of answering.
fn compared_apis(traffic: &Traffic<'_>, delay: &Delay) -> impl Iterator<Item = ApiKey> + use<> {
    let api = delay.exchange.api_key();
    let connection = traffic.index.connection(delay.exchange.connection);
    let is_lost_fetch = api == ApiKey::FETCH
        && delay.exchange.response.is_none()
        && connection.is_some_and(|it| it.counts.b.close == Some(Close::Reset));
    std::iter::once(api).chain(is_lost_fetch.then_some(ApiKey::PRODUCE))
}
