//! What `check` could examine, so that a quiet result is not taken for more than it is.

use std::collections::BTreeSet;

use super::{
    Severity,
    collector::{Findings, Sighting},
    findings::Kind,
};
use crate::analysis::history::{
    periods::Period,
    topology::{Node, Topology},
};
use crate::analysis::stats::encrypted;
use crate::protocol::event::counted;
use crate::source::session::{Endpoint, Index, Session};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Coverage {
    /// The times of the first and the last message, in nanoseconds since 1970.
    pub(crate) period: Option<Period>,
    /// The number of brokers that Metadata and other responses name.
    pub(crate) n_listed_brokers: usize,
    /// How many of them have traffic or, if none is named, how many servers do.
    pub(crate) n_seen_brokers: usize,
    /// The node ids of the others, as far as they can be told apart.
    pub(crate) unseen_brokers: Vec<i32>,
    /// The TCP payload of connections to brokers, including the bytes that are missing.
    pub(crate) n_bytes: u64,
    pub(crate) n_encrypted_bytes: u64,
    pub(crate) n_missing_bytes: u64,
    pub(crate) n_encrypted_connections: usize,
    /// Connections with exchanges of which only one direction was captured.
    pub(crate) n_one_sided_connections: usize,
}

/// Traffic that is known to be missing from the analysis or from its file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Loss {
    pub(crate) severity: Severity,
    pub(crate) subject: &'static str,
    pub(crate) text: String,
}

/// Reports each [`Loss`], so that the result cannot be taken for an all-clear.
pub(super) fn check(session: &Session, index: &Index, findings: &mut Findings) {
    for loss in Coverage::losses(session, index) {
        let (subject, seen) = (loss.subject.to_owned(), Sighting::of_file(String::new()));
        findings.add(loss.severity, Kind::Capture, subject, seen, || loss.text);
    }
}

impl Coverage {
    /// The losses that the source of the packets or the window has reported.
    pub(crate) fn losses(session: &Session, index: &Index) -> Vec<Loss> {
        let capture = session.capture();
        let dropped = capture.live_drop_warning().or_else(|| {
            let n_dropped = Some(capture.n_dropped()).filter(|&n| n > 0)?;
            Some(counted(n_dropped, "packet") + " dropped while capturing")
        });
        let dropped = dropped.map(|text| text + ", so the results are incomplete");
        let discarded = Some(index.n_discarded()).filter(|&n| n > 0).map(|n| {
            let exchanges = counted(n, "exchange");
            format!("the results lack the oldest {exchanges}; raise --window")
        });
        let discarded = discarded.or_else(|| session.window_warning());
        let end = capture.premature_end(index.times());
        let losses = [
            (Severity::Error, "recording", end),
            (Severity::Error, "--write", capture.abandoned_copy()),
            (Severity::Warning, "packet loss", dropped),
            (Severity::Warning, "window", discarded),
        ];
        let present = losses
            .into_iter()
            .filter_map(|(severity, subject, text)| Some(Loss { severity, subject, text: text? }));
        present.collect()
    }

    pub(crate) fn of(session: &Session, index: &Index) -> Coverage {
        let (cluster, encrypted) = (session.cluster(), encrypted(index));
        let decoded = index.connections().iter().filter(|it| it.n_exchanges > 0);
        let hidden = encrypted.iter().filter_map(|it| index.connection(it.connection));
        let counts = || decoded.clone().flat_map(|it| [it.counts.a, it.counts.b]);
        let n_missing_bytes = counts().map(|it| it.lost).sum();
        let n_encrypted_bytes = encrypted.iter().map(|it| it.client_bytes + it.server_bytes).sum();

        let servers =
            BTreeSet::from_iter(decoded.clone().map(|it| (it.server.addr, it.server.port)));
        let all = servers.iter().copied().chain(hidden.map(|it| (it.server.addr, it.server.port)));
        let all = BTreeSet::from_iter(all);
        let topology = Topology::of_brokers(session, index);
        let seen: BTreeSet<_> = all
            .iter()
            .filter_map(|&(addr, port)| {
                Some(Node {
                    cluster: topology.instances.cluster_of(Endpoint { addr, port }, i64::MAX),
                    id: cluster.node(addr, port)?.into(),
                })
            })
            .collect();
        let listed = topology.brokers.addresses.keys();
        let mut unseen_brokers: Vec<_> = listed
            .clone()
            .filter(|node| !seen.contains(node))
            .filter_map(|node| i32::try_from(node.id).ok())
            .collect();
        // Responses other than Metadata name brokers too.
        let known: BTreeSet<_> = listed.chain(&seen).map(|node| node.id).collect();
        unseen_brokers.extend(cluster.node_ids().filter(|&id| !known.contains(&id.into())));
        unseen_brokers.sort_unstable();
        let n_listed_brokers = seen.len() + unseen_brokers.len();
        // A broker that is advertised by name cannot be matched, only counted.
        let is_named = |&id: &i32| {
            let mut addresses = cluster.addresses(id).iter();
            addresses.any(|it| it.host.parse::<std::net::IpAddr>().is_err())
        };
        let n_named = unseen_brokers.iter().filter(|id| is_named(id)).count();
        let unmatched = servers.iter().filter(|&&(addr, port)| cluster.node(addr, port).is_none());
        let n_seen_brokers = match n_listed_brokers {
            0 => servers.len(),
            _ => seen.len() + unmatched.count().min(n_named),
        };
        unseen_brokers.retain(|id| !is_named(id));
        Coverage {
            period: index.times().map(|(start, end)| Period::new(start, end)),
            n_listed_brokers,
            n_seen_brokers,
            unseen_brokers,
            n_bytes: counts().map(|it| it.bytes).sum::<u64>() + n_missing_bytes + n_encrypted_bytes,
            n_encrypted_bytes,
            n_missing_bytes,
            n_encrypted_connections: encrypted.len(),
            n_one_sided_connections: decoded
                .filter(|it| it.counts.a.packets == 0 || it.counts.b.packets == 0)
                .count(),
        }
    }
}
