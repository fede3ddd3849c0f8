//! Connections of which most was lost, where one direction must supply the evidence for the other.

use super::*;

/// A Metadata v1 request for all topics.
pub(super) fn metadata(correlation_id: i32) -> Vec<u8> {
    request(3, 1, correlation_id, "app", &[0xff; 4])
}

/// Its response: no brokers, a controller and one unknown topic.
pub(super) fn no_topics(correlation_id: i32) -> Vec<u8> {
    let body = b"\0\0\0\0\0\0\0\x07\0\0\0\x01\0\x03\0\x06orders\0\0\0\0\0";
    response(correlation_id, body)
}

/// An ApiVersions v0 response with just enough entries to be conclusive.
fn api_versions(correlation_id: i32) -> Vec<u8> {
    let mut body = vec![0, 0, 0, 0, 0, 14];
    for api_key in 0..14 {
        body.extend([0, api_key, 0, 0, 0, 3]);
    }
    response(correlation_id, &body)
}

/// Whether the connection was classified as Kafka.
fn is_kafka(events: &[String]) -> bool {
    events.iter().any(|name| name.starts_with("client"))
}

#[test]
fn finds_messages_after_lost_start_when_capture_ends() {
    // Everything is delivered at once, at the end of the capture.
    let mut conn = TestConnection::from_start();
    conn.a.lose(67);
    conn.b.lose(287);
    conn.a.push(&metadata(2));
    conn.b.push(&no_topics(2));
    assert_eq!(
        conn.finish(),
        ["client A", "request 3:1 #2 21/21", "lost B", "response #2 35/35 to 0 as 3:1"]
    );
}

#[test]
fn finds_response_to_lost_request() {
    let mut conn = TestConnection::from_start();
    conn.a.lose(25);
    conn.drive();
    conn.broker_sends(&api_versions(0));
    assert_eq!(conn.finish(), ["client A", "response #0 98/98 orphan"]);
}

#[test]
fn accepts_known_broker_without_any_complete_request() {
    for server in [None, Some(Side::B)] {
        let mut conn = TestConnection::midstream();
        conn.hints.server = server;
        // The middle of a long request.
        conn.client_sends(&[0x5a; 3000]);
        conn.broker_sends(&no_topics(7));
        assert_eq!(is_kafka(&conn.finish()), server.is_some());
    }
}

#[test]
fn remembers_that_peer_sent_non_kafka_data() {
    // Another protocol with small numbered frames. Its client's data must still count against it
    // after those bytes have been released.
    for body in [b"\0\0".as_slice(), b"\0\0\0\0\0\0", b"\0\0\0\0\0\0OK"] {
        let mut conn = TestConnection::from_start();
        for id in 0..60 {
            conn.client_sends(&response(id, &[b"\0\0\0\x08", body].concat()));
            conn.broker_sends(&response(id, body));
        }
        assert!(!is_kafka(&conn.finish()), "{body:?}");
    }
}

#[test]
fn zero_bodies_do_not_confirm_each_other() {
    // The first frame fits both as an empty Produce request and as an empty Produce response.
    let mut conn = TestConnection::from_start();
    for id in 0..40 {
        conn.client_sends(&response(id, &[0; 4]));
        conn.broker_sends(&response(id, &[0; 4]));
    }
    assert!(!is_kafka(&conn.finish()));
}

#[test]
fn zero_bodies_are_not_orphan_responses() {
    for len in [2, 4, 6, 8, 12] {
        let mut conn = TestConnection::midstream();
        for id in 1..40 {
            conn.broker_sends(&response(id, &vec![0; len]));
        }
        assert!(!is_kafka(&conn.finish()), "{len} zeros");
    }
}

#[test]
fn orphan_is_not_matched_to_later_request_with_same_id() {
    // Every request has the same id, as with controllers, and the first was not captured.
    let mut conn = TestConnection::midstream();
    conn.broker_sends(&no_topics(9));
    conn.client_sends(&heartbeat(9));
    conn.broker_sends(&response(9, &[0, 0]));
    conn.client_sends(&heartbeat(9));
    conn.broker_sends(&response(9, &[0, 0]));
    assert_eq!(
        conn.finish(),
        [
            "client A",
            "request 12:0 #9 36/36",
            "response #9 35/35 orphan",
            "response #9 10/10 to 0 as 12:0",
            "request 12:0 #9 36/36",
            "response #9 10/10 to 2 as 12:0",
        ]
    );
}

#[test]
fn finds_mid_segment_response_before_gap() {
    let mut conn = TestConnection::from_start();
    for id in 1..4 {
        conn.client_sends(&metadata(id));
    }
    conn.b.lose(35);
    // The response's first byte ends a segment, and the bytes after the response are lost.
    let second = no_topics(2);
    conn.broker_sends(&[b"\xc5\xc5\xc5", &second[..1]].concat());
    conn.broker_sends(&second[1..20]);
    conn.broker_sends(&[&second[20..], b"\0\0"].concat());
    conn.b.lose(33);
    let events = conn.finish();
    let is_response = |name: &&String| name.starts_with("response #2") && name.contains(" to 1 ");
    assert_eq!(events.iter().filter(is_response).count(), 1, "{events:?}");
}
