//! Captures on `any` of a host that translates addresses.

use super::*;

/// The packet types of a cooked header.
const RECEIVED: u8 = 0;
const BRIDGED: u8 = 3;
const SENT: u8 = 4;

/// Where the IPv4 header begins in a record with Ethernet, and things behind that.
const IP: usize = 16 + 14;
const TTL: usize = IP + 8;
const TCP: usize = IP + 20;

/// The link types of the two cooked headers.
const SLL: u32 = 113;
const SLL2: u32 = 276;

/// Records with Ethernet and their packet types as a cooked capture.
fn cooked(link: u32, records: impl IntoIterator<Item = (u8, Vec<u8>)>) -> Vec<u8> {
    let cook = |(way, record): (u8, Vec<u8>)| {
        let header = match link {
            SLL => [&[0, way, 0, 1, 0, 6][..], &[0; 8], &[8, 0]].concat(),
            _ => [&[8, 0][..], &[0; 7], &[1, way, 6], &[0; 8]].concat(),
        };
        let len = ((header.len() + record.len() - IP) as u32).to_le_bytes();
        [&record[..8], &len, &len, &header, &record[IP..]].concat()
    };
    let head = [&plain()[..20], &link.to_le_bytes()].concat();
    file(&head, records.into_iter().map(cook))
}

fn plain() -> Vec<u8> {
    sample("full_same_as_snaplen.pcap")
}

/// Each packet as it is received and as it is sent on, `n_hops` further; brokers have another address
/// behind the host. Payload is cut in two, so that messages have to be put together.
fn forwarded(n_hops: u8) -> Vec<[(u8, Vec<u8>); 2]> {
    let server = index(vec![plain()]).index().connections()[0]
        .server
        .port
        .to_be_bytes();
    let forward = |outside: Vec<u8>| {
        let is_answer = outside[TCP..TCP + 2] == server;
        let mut inside = outside.clone();
        inside[if is_answer { IP + 12 } else { IP + 16 }] = 172;
        let (received, mut sent) = if is_answer {
            (inside, outside)
        } else {
            (outside, inside)
        };
        sent[TTL] -= n_hops;
        [(RECEIVED, received), (SENT, sent)]
    };
    packets(&plain())
        .1
        .into_iter()
        .flat_map(halves)
        .map(forward)
        .collect()
}

fn halves(record: Vec<u8>) -> Vec<Vec<u8>> {
    let (headers, payload) = record.split_at(TCP + usize::from(record[TCP + 12] >> 4) * 4);
    if payload.len() < 2 {
        return vec![record];
    }
    let seq = u32::from_be_bytes(headers[TCP + 4..TCP + 8].try_into().unwrap());
    let middle = payload.len() / 2;
    Vec::from([0..middle, middle..payload.len()].map(|range| {
        let seq = seq.wrapping_add(range.start as u32);
        let mut half = [headers, &payload[range]].concat();
        let len = (half.len() - IP) as u16;
        half[IP + 2..IP + 4].copy_from_slice(&len.to_be_bytes());
        half[TCP + 4..TCP + 8].copy_from_slice(&seq.to_be_bytes());
        half
    }))
}

fn bytes(session: &Session) -> Vec<Vec<u8>> {
    let messages = heard(session).messages.into_values().flatten();
    messages.map(|message| message.bytes).collect()
}

fn n_told(session: &Session) -> usize {
    let is_it = |note: &&Note| matches!(note.subject, Subject::Translated(_));
    session.index().notes().iter().filter(is_it).count()
}

#[test]
fn copies_count_once_under_the_addresses_that_clients_use() {
    let whole = index(vec![plain()]);
    let servers = |session: &Session| {
        Vec::from_iter(session.index().connections().iter().map(|it| it.server))
    };
    for link in [SLL, SLL2] {
        let session = index(vec![cooked(link, forwarded(1).concat())]);
        assert!(bytes(&session) == bytes(&whole));
        assert_eq!(servers(&session), servers(&whole));
        assert_eq!(n_told(&session), 1);
    }
}

#[test]
fn one_copy_fills_the_hole_of_the_other() {
    let mut random = random(1);
    let one = |both: [(u8, Vec<u8>); 2]| match both[0].1[TCP + 13] & 2 {
        0 => vec![both[random(2)].clone()],
        _ => both.to_vec(),
    };
    let session = index(vec![cooked(SLL2, forwarded(1).into_iter().flat_map(one))]);
    assert!(bytes(&session) == bytes(&index(vec![plain()])));
}

#[test]
fn no_handshake_is_needed() {
    let all = forwarded(1);
    let is_outside = |(_, record): &(u8, Vec<u8>)| record[IP + 12] != 172 && record[IP + 16] != 172;
    for skip in 1..12 {
        let both = all[skip..].concat();
        let outside = index(vec![cooked(
            SLL,
            both.iter().filter(|copy| is_outside(copy)).cloned(),
        )]);
        assert!(
            bytes(&index(vec![cooked(SLL, both)])) == bytes(&outside),
            "{skip}"
        );
    }
}

#[test]
fn the_same_numbers_alone_do_not_make_a_copy() {
    let n_exchanges = index(vec![plain()]).index().len();
    let all_received = forwarded(1)
        .concat()
        .into_iter()
        .map(|(_, record)| (RECEIVED, record));
    // Two connections that are alike, each of them routed as it is.
    let routed = forwarded(0).into_iter().flat_map(|[(_, one), (_, other)]| {
        let mut all = [
            (RECEIVED, one.clone()),
            (RECEIVED, other.clone()),
            (SENT, one),
            (SENT, other),
        ];
        all[2..].iter_mut().for_each(|(_, record)| record[TTL] -= 1);
        all
    });
    for records in [
        forwarded(0).concat(),
        all_received.collect(),
        routed.collect(),
    ] {
        let session = index(vec![cooked(SLL, records)]);
        assert_eq!(session.index().len(), 2 * n_exchanges);
        assert_eq!(n_told(&session), 0);
    }
}

#[test]
fn a_proof_that_comes_late_loses_nothing() {
    let mut all = forwarded(1).concat();
    all.retain(|(_, record)| record.len() > TCP + usize::from(record[TCP + 12] >> 4) * 4);
    let found = bytes(&index(vec![cooked(SLL, all.split_off(1))]));
    assert!(
        bytes(&index(vec![plain()]))
            .iter()
            .all(|sent| found.contains(sent))
    );
}

/// The same with a copy at the port of a bridge, which translates what clients send.
fn bridged() -> Vec<(u8, Vec<u8>)> {
    let three = |[(_, first), sent]: [(u8, Vec<u8>); 2]| {
        let mut second = first.clone();
        if first[IP + 12] != 172 {
            second[IP + 16] = 10;
        }
        [(BRIDGED, first), (RECEIVED, second), sent]
    };
    forwarded(1).into_iter().flat_map(three).collect()
}

#[test]
fn three_pairs_of_ends_and_a_repeated_syn_are_one_connection() {
    let mut all = bridged();
    all.insert(15, all[2].clone());
    let (session, whole) = (index(vec![cooked(SLL2, all)]), index(vec![plain()]));
    assert!(bytes(&session) == bytes(&whole));
    assert_eq!(
        session.index().connections().len(),
        whole.index().connections().len()
    );
}

#[test]
fn a_later_connection_on_translated_ports_has_its_own_addresses() {
    let all = forwarded(1).concat();
    let mut later = all.clone();
    later.retain(|(_, record)| {
        [record[IP + 12], record[IP + 16]].contains(&172) && record[TCP + 13] & 2 == 0
    });
    for (_, record) in &mut later {
        // Half a year later, with other numbers.
        record[3] += 1;
        record[TCP + 4] ^= 0x80;
        record[TCP + 8] ^= 0x80;
    }
    let session = index(vec![cooked(SLL, [all, later].concat())]);
    let index = session.index();
    let requests = index.exchanges().filter_map(|exchange| exchange.request);
    let inside = requests.filter(|request| request.destination.to_string().starts_with("172."));
    assert_eq!(2 * inside.count(), index.len());
}

#[test]
fn an_excerpt_has_each_exchange_once_and_whole() {
    let session = index(vec![cooked(SLL2, bridged())]);
    let chosen = Vec::from_iter(session.index().exchanges().take(5));
    for exchange in chosen {
        let mut out = Vec::new();
        let excerpt = Excerpt::new(&session, [exchange].into_iter());
        excerpt.write(&mut out, CarriedSecrets::LeaveOut).unwrap();
        let heard = heard(&index(vec![out]));
        assert_eq!((heard.exchanges, heard.messages.len()), (1, 2));
    }
}
