//! Tells apart the hosts that use one client id, as all pods with a library's default id do.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet};

use super::offsets::ClientKey;
use crate::protocol::event::Text;
use crate::source::session::{Index, Session, canonical};

/// The client ids that come from several hosts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SharedIds(BTreeMap<Box<str>, Hosts>);

/// What follows an id for each of its hosts, such as `@…7525`, and the width of the longest.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Hosts {
    ends: HashMap<IpAddr, String>,
    widest: u8,
}

impl SharedIds {
    pub(crate) fn new<'c>(clients: impl IntoIterator<Item = ClientKey<'c>>) -> SharedIds {
        let mut by_id: BTreeMap<&str, BTreeSet<IpAddr>> = BTreeMap::new();
        for client in clients.into_iter().filter(|client| !client.id.is_empty()) {
            by_id.entry(client.id).or_default().extend(client.address.map(canonical));
        }
        by_id.retain(|_, hosts| hosts.len() > 1);
        SharedIds(by_id.into_iter().map(|(id, hosts)| (id.into(), Hosts::new(&hosts))).collect())
    }

    /// The ids of a capture. A relay's copies of requests do not make it a second host.
    pub(crate) fn of(session: &Session, index: &Index) -> SharedIds {
        let (relays, mut seen) = (session.relays(index), HashSet::default());
        let firsts = index.exchanges().filter(|exchange| {
            seen.insert((exchange.connection, exchange.client_id))
                && !relays.is_upstream(exchange.connection)
        });
        SharedIds::new(firsts.map(|exchange| ClientKey::of(index, &exchange)))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn contains(&self, id: &str) -> bool {
        self.0.contains_key(id)
    }

    /// The id of a client, followed by the end of its address if that tells it from others:
    /// `sarama@…7525` or `consumer-1@…176.238`.
    pub(crate) fn text(&self, client: ClientKey<'_>) -> Text {
        let at_host = self.0.get(client.id).and_then(|hosts| {
            let end = hosts.ends.get(&canonical(client.address?))?;
            Some(Text::at_host(client.id, end, hosts.widest))
        });
        at_host.unwrap_or_else(|| Text::name(client.id))
    }

    /// A text that is as wide as any with a host; empty if no id is shared.
    pub(crate) fn widest(&self) -> Text {
        let texts = self
            .0
            .iter()
            .map(|(id, hosts)| Text::at_host(id, &"@".repeat(hosts.widest.into()), hosts.widest));
        texts.max_by_key(|text| text.len()).unwrap_or_default()
    }
}

impl Hosts {
    fn new(hosts: &BTreeSet<IpAddr>) -> Hosts {
        let addresses = Vec::from_iter(hosts.iter().map(|&host| (host, host.to_string())));
        let mut n_uses: HashMap<&str, usize> = HashMap::default();
        for end in addresses.iter().flat_map(|(_, address)| ends(address)) {
            *n_uses.entry(end).or_default() += 1;
        }
        let ends = HashMap::from_iter(addresses.iter().map(|(host, address)| {
            let own = ends(address).find(|end| n_uses.get(end) == Some(&1));
            (*host, own.map_or_else(|| format!("@{address}"), |end| format!("@…{end}")))
        }));
        let widest = ends.values().map(|end| end.chars().count()).max().unwrap_or(0);
        Hosts { ends, widest: widest.try_into().unwrap_or(u8::MAX) }
    }
}

/// The last groups of an address, shortest first. One octet of IPv4 would look like a counter.
fn ends(address: &str) -> impl Iterator<Item = &str> {
    let starts = address.rmatch_indices([':', '.']).skip(usize::from(address.contains('.')));
    let ends = starts.filter_map(|(at, _)| address.get(at + 1..));
    ends.filter(|end| !end.is_empty() && !end.starts_with(':'))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn texts(clients: &[(&str, &str)]) -> Vec<String> {
        let keys = clients.iter().map(|&(id, host)| ClientKey { id, address: host.parse().ok() });
        let shared = SharedIds::new(keys.clone());
        keys.map(|client| shared.text(client).into()).collect()
    }

    #[test]
    fn a_shared_id_has_the_end_that_differs() {
        let clients = [
            ("sarama", "2001:db8::7103:7525"),
            ("sarama", "2001:db8::7103:cd17"),
            ("sarama", "2001:db8::2a7f:cd17"),
            ("sarama", "10.244.176.238"),
        ];
        let expected =
            ["sarama@…7525", "sarama@…7103:cd17", "sarama@…2a7f:cd17", "sarama@…176.238"];
        assert_eq!(texts(&clients), expected);
    }

    #[test]
    fn an_id_of_one_host_is_unchanged() {
        let clients =
            [("a", "127.0.0.1"), ("a", "::1"), ("b", "10.0.0.1"), ("b", "::ffff:10.0.0.1")];
        assert_eq!(texts(&clients), ["a", "a", "b", "b"]);
        assert_eq!(texts(&[("", "10.0.0.1"), ("", "10.0.0.2")]), ["", ""]);
    }

    proptest! {
        #[test]
        fn different_hosts_have_different_texts(
            v4 in prop::collection::btree_set([1..3_u8, 0..2, 0..2, 0..3], 1..12),
            v6 in prop::collection::btree_set([1..3_u16, 0..2, 0..1, 0..1, 0..1, 0..2, 0..2, 0..2], 1..12),
        ) {
            let hosts = v4.into_iter().map(IpAddr::from).chain(v6.into_iter().map(IpAddr::from));
            let hosts = Vec::from_iter(hosts.map(|host| host.to_string()));
            let texts = texts(&Vec::from_iter(hosts.iter().map(|host| ("app", host.as_str()))));
            prop_assert_eq!(BTreeSet::from_iter(&texts).len(), hosts.len());
            for (text, host) in texts.iter().zip(&hosts) {
                prop_assert!(host.ends_with(text["app@".len()..].trim_start_matches('…')));
            }
        }
    }
}
