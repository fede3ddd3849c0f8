//! Reports non-Kafka connections to a broker's port, and recognises servers that are not brokers.

use std::collections::{HashMap, HashSet};

use super::{
    Severity,
    collector::Findings,
    evidence::{Evidence, SegmentRef, Sign},
    findings::Kind,
};
use crate::protocol::wire::asterisks;
use crate::source::session::{Connection, Endpoint, Index, Note, Protocol, Subject};

const SIZE_PREFIX_LEN: u64 = 4;

pub(super) fn check(index: &Index, is_in_window: &dyn Fn(u32) -> bool, findings: &mut Findings) {
    // TLS and plaintext are tracked separately: an undecrypted connection to a port whose other TLS
    // connections were decrypted is not a foreign protocol.
    let servers: HashSet<(Endpoint, bool)> = index
        .connections()
        .iter()
        .filter(|connection| connection.protocol.is_none() && connection.n_exchanges > 0)
        .map(|connection| (connection.server, connection.tls.is_some()))
        .collect();
    // A plaintext broker never answers TLS. If something does, it is a sidecar at that address.
    let has_tls_reply =
        |it: &&Connection| it.protocol == Some(Protocol::Tls) && it.counts.b.bytes > 0;
    let tls_servers: HashSet<Endpoint> =
        index.connections().iter().filter(has_tls_reply).map(|it| it.server).collect();
    let mut by_subject: HashMap<String, usize> = HashMap::new();
    let mut groups: Vec<ConnectionGroup> = Vec::new();
    for (connection, n) in index.numbered_connections() {
        let Some(protocol) = connection.protocol.filter(|_| is_in_window(n)) else {
            continue;
        };
        // For a non-Kafka protocol, either endpoint may be the server.
        let ends = [(connection.server, connection.client), (connection.client, connection.server)];
        let is_tls = protocol == Protocol::Tls;
        let is_broker = |end: Endpoint| {
            if is_tls {
                servers.contains(&(end, false)) && !tls_servers.contains(&end)
            } else {
                servers.contains(&(end, false)) || servers.contains(&(end, true))
            }
        };
        let Some((server, client)) = ends.into_iter().find(|(end, _)| is_broker(*end)) else {
            continue;
        };
        let is_complete = connection.from_start
            && connection.counts.a.lost == 0
            && connection.counts.a.packets > 0
            && (connection.first.is_some() || connection.counts.b.lost == 0);
        if protocol == Protocol::Unknown && !is_complete {
            report_undetermined(client, n, findings);
            continue;
        }
        if connection.counts.a.bytes + connection.counts.b.bytes < SIZE_PREFIX_LEN {
            let subject = format!("non-Kafka traffic from {} to {server}", client.addr);
            let evidence = first_data(n, format!("from {client}"));
            let cause =
                "fewer bytes than a size prefix, which a broker ignores, as from a port probe";
            findings.add_with_cause(Severity::Note, Kind::NotKafka, subject, evidence, cause);
            continue;
        }
        let description = match protocol {
            Protocol::Unknown => "non-Kafka traffic".to_owned(),
            protocol => protocol.to_string(),
        };
        let subject = format!("{description} from {} to {server}", client.addr);
        // The broker reads a size prefix only if the client sent the first bytes.
        let client_size = connection.first.filter(|first| first.sender(connection) == client);
        let client_size: Vec<i32> = client_size.map(|first| first.size).into_iter().collect();
        let evidence = first_data(n, format!("from {client}{}", describe_sizes(&client_size)));
        let group_idx = *by_subject.entry(subject.clone()).or_insert(groups.len());
        match groups.get_mut(group_idx) {
            Some(group) => group.add(evidence, &client_size),
            None => groups.push(ConnectionGroup {
                subject,
                evidence: vec![evidence],
                distinct: client_size.iter().copied().collect(),
                sizes: client_size,
            }),
        }
    }
    for group in groups {
        let sizes = describe_sizes(&group.sizes);
        for evidence in group.evidence {
            findings.add(
                Severity::Warning,
                Kind::NotKafka,
                group.subject.clone(),
                evidence,
                || format!("other connections to this port use Kafka{sizes}"),
            );
        }
    }
}

/// Describes a server whose framing was lost because its first bytes are text. As the size prefix of
/// a response, any text would be over 500 MB.
pub(super) fn foreign_reply(index: &Index, note: &Note) -> Option<&'static str> {
    let Subject::LostFraming { from } = &note.subject else {
        return None;
    };
    let n = note.connection?;
    let connection = index.connection(n).filter(|info| info.server.to_string() == *from)?;
    match (*index.timeline(n)?.head.of(connection.client_end().other()))? {
        [b'H', b'T', b'T'] => {
            Some("this server answers in HTTP, so it is not a broker; check the address and port")
        }
        // An export has masked them.
        [b'*', b'*', b'*'] => None,
        head if head.iter().all(u8::is_ascii_graphic) => {
            Some("this server answers in text, so it is not a broker; check the address and port")
        }
        _ => None,
    }
}

/// Reports a partly captured connection, which may hold only the middle of a long message.
fn report_undetermined(client: Endpoint, n: u32, findings: &mut Findings) {
    let evidence = first_data(n, format!("no Kafka message found between {client} and a broker"));
    let description = "no Kafka message found in the captured part of a connection to a broker";
    findings.add_with_cause(
        Severity::Note,
        Kind::GivenUp,
        client.addr.to_string(),
        evidence,
        description,
    );
}

fn first_data(connection: u32, detail: String) -> Evidence {
    Evidence::segment(SegmentRef::first(connection, Sign::Data, None), None, detail)
}

/// Connections that share one finding.
struct ConnectionGroup {
    subject: String,
    evidence: Vec<Evidence>,
    /// The distinct values of the connections' first four bytes, read as a Kafka size prefix.
    sizes: Vec<i32>,
    distinct: HashSet<i32>,
}

impl ConnectionGroup {
    fn add(&mut self, evidence: Evidence, sizes: &[i32]) {
        self.evidence.push(evidence);
        for &size in sizes {
            if self.distinct.insert(size) {
                self.sizes.push(size);
            }
        }
    }
}

/// Describes the message sizes that a broker would read from the connections' first bytes.
fn describe_sizes(sizes: &[i32]) -> String {
    const MAX_LISTED_SIZES: usize = 3;
    let (masked, sizes): (Vec<i32>, Vec<i32>) =
        sizes.iter().partition(|size| asterisks::are_all(&size.to_be_bytes()));
    if sizes.is_empty() && !masked.is_empty() {
        return "; the first bytes are masked with asterisks, as in an export".to_owned();
    }
    let texts: Vec<String> = sizes.iter().take(MAX_LISTED_SIZES).map(i32::to_string).collect();
    let sizes = match (texts.as_slice(), sizes.len() - texts.len()) {
        ([], _) => return String::new(),
        ([only], _) => format!("a size of {only}"),
        ([first @ .., last], 0) => format!("sizes of {} and {last}", first.join(", ")),
        (texts, 1) => format!("sizes of {} and another", texts.join(", ")),
        (texts, more) => format!("sizes of {} and {more} others", texts.join(", ")),
    };
    format!("; a broker reads the first four bytes as {sizes}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_the_first_sizes_and_counts_the_rest() {
        let describe = |sizes: &[i32]| {
            describe_sizes(sizes).split_off("; a broker reads the first four bytes as ".len())
        };
        assert_eq!(describe_sizes(&[]), "");
        assert_eq!(describe(&[7]), "a size of 7");
        assert_eq!(describe(&[7, -5]), "sizes of 7 and -5");
        assert_eq!(describe(&[7, -5, 9]), "sizes of 7, -5 and 9");
        assert_eq!(describe(&[7, -5, 9, 8]), "sizes of 7, -5, 9 and another");
        assert_eq!(describe(&[7, -5, 9, 8, 1]), "sizes of 7, -5, 9 and 2 others");
    }
}
