//! Packets truncated by the snap length in or near a message header.

use super::*;

const CLIENT: Option<&str> = Some("producer-of-orders-1");

/// Length of the IP and TCP headers.
const HEADERS: usize = 40;

#[test]
fn uncaptured_bytes_are_not_read_as_zeros() {
    let mut conn = Connection::opened(CLIENT, [1, 2]);
    for id in 1..4 {
        conn.send_requests(&[conn.produce(id, -1)]);
        conn.send_responses(&[produce(id)]);
    }
    for len in 20..46 {
        let all = exchanges(capture(&conn.packets, HEADERS + len));
        let statuses: Vec<Status> = all.iter().map(|exchange| exchange.status).collect();
        assert_eq!(statuses, [Status::Answered; 3], "{len}");
    }
}

#[test]
fn a_partial_client_id_identifies_unanswered_requests() {
    for mut conn in [Connection::opened(CLIENT, [1, 2]), Connection::new(CLIENT, [1, 2])] {
        for id in 1..6 {
            conn.send_requests(&[conn.produce(id, 0)]);
        }
        let all: Vec<&Packet> = conn.packets.iter().collect();
        for len in 20..46 {
            assert_eq!(found(&conn, &all, HEADERS + len).len(), 5, "{len}");
        }
    }
}

#[test]
fn requests_are_found_where_responses_came_first() {
    let mut conn = Connection::new(CLIENT, [1, 2]);
    (1..8).for_each(|id| conn.send_responses(&[metadata(id)]));
    conn.send_requests(&[conn.heartbeat(8), conn.heartbeat(9)]);
    conn.send_responses(&[heartbeat(8)]);
    let all = exchanges(capture(&conn.packets, HEADERS + metadata(1).len()));
    assert_eq!((all.len(), all[7].status), (8, Status::Answered));
}

#[test]
fn a_truncated_request_after_sasl_is_not_a_token() {
    let mut conn = Connection::opened(CLIENT, [1, 2]);
    conn.send_requests(&[conn.request(17, 0, 1, b"\0\x05PLAIN")]);
    conn.send_responses(&[frame(&[b"\0\0\0\x01\0\0\0\0\0\x01\0\x05PLAIN"])]);
    conn.packet(true, ACK, &frame(&[b"\0alice\0secret"]));
    conn.packet(false, ACK, &frame(&[]));
    conn.send_requests(&[conn.heartbeat(2)]);
    conn.send_responses(&[heartbeat(2)]);
    let all = exchanges(capture(&conn.packets, HEADERS + 44));
    assert_eq!((all[2].api, all[2].status), (Some((12, 0)), Status::Answered));
}

#[test]
fn recognises_responses_by_the_start_of_a_message_set() {
    let message = b"\0\0\0\0\0\0\0\x07\0\0\x01\x0e\xc1\xc2\xc3\xc4\0\0\xff\xff\xff\xff\0\0\x01\0";
    let mut response = fetch(5, message.len() + 256);
    response[42..][..message.len()].copy_from_slice(message);
    let mut conn = Connection::new(CLIENT, [1, 2]);
    conn.send_responses(&[response]);
    assert_eq!(found(&conn, &[&conn.packets[0]], HEADERS + 100).len(), 1);
}

#[test]
fn truncated_foreign_protocols_are_not_detected_as_kafka() {
    let text = b"{\"a\":1}".repeat(30);
    // An RPC with a 64-bit id and a service name, and ZooKeeper's setData.
    let calls: [(&[u8], &[u8]); 2] = [
        (&[0; 4], b"\0\x14com.acme.UserService"),
        (&[], b"\0\0\0\x05\0\0\0\x0f/brokers/topics\0\0\0\xd2"),
    ];
    for (before, after) in calls {
        let mut conn = Connection::opened(None, [1, 2]);
        for id in (1..30_i32).map(i32::to_be_bytes) {
            conn.packet(true, ACK, &frame(&[before, &id, after, &text]));
            conn.packet(false, ACK, &frame(&[before, &id, &text]));
        }
        for (skip, len) in [14, 30, 62, 134].into_iter().flat_map(|len| [(0, len), (6, len)]) {
            assert_eq!(
                exchanges(capture(&conn.packets[skip..], HEADERS + len)),
                [],
                "{skip} {len}"
            );
        }
    }
}

#[test]
fn an_ambiguous_first_request_is_confirmed_by_the_next() {
    let mut conn = Connection::opened(None, [1, 2]);
    conn.send_requests(&[conn.heartbeat(0)]);
    (1..5).for_each(|id| conn.send_requests(&[conn.metadata(id)]));
    let all: Vec<&Packet> = conn.packets.iter().collect();
    assert_eq!(found(&conn, &all, HEADERS + conn.metadata(1).len()).len(), 5);
}

#[test]
fn the_next_correlation_id_confirms_a_request_without_a_client_id() {
    let mut conn = Connection::opened(None, [1, 2]);
    for id in [1, 4, 7] {
        conn.send_requests(&[id, id + 1, id + 2].map(|id| conn.fetch(id)));
    }
    let all: Vec<&Packet> = conn.packets.iter().collect();
    assert_eq!(found(&conn, &all, HEADERS + conn.fetch(1).len() + 16).len(), 6);
}

#[test]
fn truncated_noise_with_a_large_size_does_not_hide_later_messages() {
    let mut conn = Connection::opened(None, [1, 2]);
    let noise = conn.request(3, 0, 0, &[0x7f; 50_000]);
    conn.send_requests(&[noise[..300].to_vec()]);
    conn.client_id = CLIENT;
    for id in 1..9 {
        conn.send_requests(&[conn.metadata(id)]);
        conn.send_responses(&[metadata(id)]);
    }
    let all = exchanges(capture(&conn.packets, HEADERS + 200));
    let answered = all.iter().filter(|exchange| exchange.status == Status::Answered);
    assert_eq!(answered.count(), 8);
}
