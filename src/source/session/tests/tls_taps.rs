//! Kafka over TLS captured with one tap per direction: clock skew, a missing direction, and lost
//! packets.

use super::encrypted::{capture_and_keys, decrypted, decrypted_bytes};
use super::*;

/// Splits an Ethernet and IPv4 capture into the client's packets and the server's.
fn taps(pcap: &[u8], server: u16) -> [Vec<Vec<u8>>; 2] {
    let (_, packets) = packets(pcap);
    let is_from = |packet: &Vec<u8>| packet[50..52] == server.to_be_bytes();
    let (from_server, from_client) = packets.into_iter().partition(is_from);
    [from_client, from_server]
}

fn server_port(session: &Session) -> u16 {
    let index = session.index();
    let connection = index.connections().first().copied().unwrap();
    connection.server.port
}

/// Adds `micros` to every timestamp.
fn shift_clock(packets: &[Vec<u8>], micros: i64) -> Vec<Vec<u8>> {
    let word = |packet: &[u8], at: usize| {
        i64::from(u32::from_le_bytes(packet[at..at + 4].try_into().unwrap()))
    };
    let shift_clock = |packet: &Vec<u8>| {
        let time = word(packet, 0) * 1_000_000 + word(packet, 4) + micros;
        let mut packet = packet.clone();
        packet[..4].copy_from_slice(&((time / 1_000_000) as u32).to_le_bytes());
        packet[4..8].copy_from_slice(&((time % 1_000_000) as u32).to_le_bytes());
        packet
    };
    packets.iter().map(shift_clock).collect()
}

fn count_status(session: &Session, status: Status) -> usize {
    let index = session.index();
    let exchanges = index.exchanges();
    exchanges.filter(|it| it.status == status).count()
}

#[test]
fn clock_skew_loses_no_messages() {
    for version in ["12", "13"] {
        let (pcap, keylog) = capture_and_keys(version);
        let (head, _) = packets(&pcap);
        let complete = decrypted(vec![pcap.clone()], &keylog);
        let [client, server] = taps(&pcap, server_port(&complete));
        for micros in [5_000, 50_000] {
            let server = file(&head, shift_clock(&server, micros));
            let session = decrypted(vec![file(&head, &client), server], &keylog);
            assert!(decrypted_bytes(&session) == decrypted_bytes(&complete), "{version} {micros}");
            for status in Status::ALL {
                let (n, expected) =
                    (count_status(&session, status), count_status(&complete, status));
                assert_eq!(n, expected, "{version} {micros} {status:?}");
            }
            let refused = |note: &Note| matches!(note.subject, Subject::NotDecrypted { .. });
            assert!(!session.index().notes().iter().any(refused), "{version}");
        }
    }
}

#[test]
fn a_single_direction_is_decrypted_or_the_reason_is_reported() {
    for version in ["12", "13"] {
        let (pcap, keylog) = capture_and_keys(version);
        let (head, _) = packets(&pcap);
        let complete = decrypted(vec![pcap.clone()], &keylog);
        let [client, server] = taps(&pcap, server_port(&complete));
        let session = decrypted(vec![file(&head, &server)], &keylog);
        let index = session.index();
        assert!(index.len() > 100, "{version}");
        for exchange in index.exchanges() {
            assert_eq!(exchange.status, Status::RequestNotCaptured, "{exchange:?}");
        }
        let session = decrypted(vec![file(&head, &client)], &keylog);
        let index = session.index();
        for exchange in index.exchanges() {
            assert!(exchange.response.is_none() && exchange.status != Status::Unanswered);
        }
        let refusals = index.connections().iter().filter_map(|it| it.tls?.refusal);
        let refusals: BTreeSet<String> = refusals.map(|it| it.to_string()).collect();
        match version {
            "12" => assert!(index.is_empty() && refusals.len() == 1, "{refusals:?}"),
            _ => assert!(index.len() > 100 && refusals.is_empty(), "{refusals:?}"),
        }
    }
}

/// This holds whether or not more requests follow on the connection.
#[test]
#[ignore = "slow"]
fn a_response_whose_request_was_lost_is_not_unexpected() {
    for version in ["12", "13"] {
        let (pcap, keylog) = capture_and_keys(version);
        let (head, all) = packets(&pcap);
        let complete = decrypted(vec![pcap.clone()], &keylog);
        let server = server_port(&complete).to_be_bytes();
        let (mut n_lost, mut n_orphans) = (0, 0);
        for lost in 0..all.len() {
            // Client packets with payload; a TCP header has 20 to 60 bytes.
            let packet = &all[lost];
            let is_data = packet[52..54] == server && packet.len() > 130;
            if !is_data {
                continue;
            }
            let rest = all.iter().enumerate().filter(|&(idx, _)| idx != lost);
            let rest = file(&head, rest.map(|(_, packet)| packet));
            let session = decrypted(vec![rest], &keylog);
            // A response to a request that expects none is legitimately unexpected.
            let is_unsolicited =
                |it: Exchange| it.status == Status::Unexpected && it.request.is_none();
            let has_unsolicited = session.index().exchanges().any(is_unsolicited);
            assert!(!has_unsolicited, "{version} {lost}");
            n_lost += 1;
            n_orphans += count_status(&session, Status::RequestNotCaptured);
        }
        assert!(n_orphans * 2 > n_lost, "{n_orphans} of {n_lost}");
    }
}
