//! The clients at fault in a finding, by id and address. An id alone may be that of many pods.

use std::{cmp::Reverse, collections::BTreeMap, net::IpAddr};

use foldhash::HashSet;

use crate::analysis::history::offsets::ClientKey;

/// Client ids with their addresses, the most involved first. An id is empty if it is unknown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Who(pub(crate) Vec<(String, IpAddr)>);

impl Who {
    /// Ranks `clients` by the sum of the weights that each has.
    pub(super) fn ranked<'c>(clients: impl IntoIterator<Item = (ClientKey<'c>, u64)>) -> Who {
        let mut weights: BTreeMap<(&str, IpAddr), u64> = BTreeMap::new();
        for (client, weight) in clients {
            if let Some(address) = client.address {
                *weights.entry((client.id, address)).or_default() += weight;
            }
        }
        let mut ranked = Vec::from_iter(weights);
        ranked.sort_by_key(|&(_, weight)| Reverse(weight));
        Who(ranked.into_iter().map(|((id, address), _)| (id.to_owned(), address)).collect())
    }

    /// Ranks `clients` by how often each occurs.
    pub(super) fn of<'c>(clients: impl IntoIterator<Item = ClientKey<'c>>) -> Who {
        Who::ranked(clients.into_iter().map(|client| (client, 1)))
    }

    pub(crate) fn clients(&self) -> impl Iterator<Item = ClientKey<'_>> {
        self.0.iter().map(|(id, address)| ClientKey { id, address: Some(*address) })
    }

    /// The known ids at each of the [`Who::hosts`].
    pub(crate) fn by_host(&self) -> Vec<(IpAddr, Vec<&str>)> {
        let mut ids: BTreeMap<IpAddr, Vec<&str>> = BTreeMap::new();
        for (id, address) in self.0.iter().filter(|(id, _)| !id.is_empty()) {
            ids.entry(*address).or_default().push(id);
        }
        self.hosts().into_iter().map(|host| (host, ids.remove(&host).unwrap_or_default())).collect()
    }

    /// Each address once.
    pub(crate) fn hosts(&self) -> Vec<IpAddr> {
        let mut seen = HashSet::default();
        self.0.iter().map(|&(_, address)| address).filter(|&it| seen.insert(it)).collect()
    }
}
