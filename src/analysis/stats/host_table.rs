//! Aggregates exchanges by the address of their client.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
    net::IpAddr,
};

use super::{
    Losses, Precisions, Sort, Tally,
    tally::{Records, has_error},
};
use crate::analysis::history::{ExchangeFilter, offsets::ClientKey, waits::is_intended_wait};
use crate::source::session::{Index, Session, canonical};

/// The exchanges of one client address. That of a PROXY header counts in place of the proxy's.
#[derive(Clone, Debug)]
pub(crate) struct HostRow<'a> {
    pub(crate) host: IpAddr,
    /// The addresses that were captured. `::1` and 127.0.0.1 are one host.
    pub(crate) addresses: BTreeSet<IpAddr>,
    pub(crate) client_ids: BTreeSet<&'a str>,
    pub(crate) is_proxied: bool,
    pub(crate) tally: Tally,
    pub(crate) precisions: Precisions,
}

/// The sorted rows for the exchanges that `keep` selects.
pub(crate) fn host_rows<'a>(
    session: &Session,
    index: &'a Index,
    keep: ExchangeFilter<'_>,
    sort: Sort,
) -> Vec<HostRow<'a>> {
    let counted = &session.counting_once(index, keep);
    let mut by_host: HashMap<IpAddr, HostRow<'_>> = HashMap::new();
    let losses = Losses::of(index);
    for exchange in index.exchanges().filter_map(counted) {
        let client = ClientKey::of(index, &exchange);
        let Some(connection) = index.connection(exchange.connection) else { continue };
        let proxied = index.proxied_client(exchange.connection);
        let host = proxied.map_or(connection.client.addr, |client| client.ip());
        let row = by_host.entry(canonical(host)).or_insert_with(|| HostRow {
            host,
            addresses: BTreeSet::new(),
            client_ids: BTreeSet::new(),
            is_proxied: false,
            tally: Tally::default(),
            precisions: losses.of_host(client.address.unwrap_or(host)),
        });
        row.host = row.host.min(host);
        row.addresses.insert(host);
        row.precisions.add(losses.of_exchange(&exchange));
        row.client_ids.extend(exchange.client_id.map(|_| client.id));
        row.is_proxied |= proxied.is_some();
        let (has_error, is_wait) =
            (has_error(index, &exchange), is_intended_wait(session, &exchange));
        row.tally.add_part(&exchange, Records::of(&exchange), has_error, is_wait);
    }
    let mut rows = Vec::from_iter(by_host.into_values());
    rows.sort_by_cached_key(|row| {
        (Reverse(sort.rank(&row.tally, row.tally.latency.without_waits())), row.host)
    });
    rows
}
