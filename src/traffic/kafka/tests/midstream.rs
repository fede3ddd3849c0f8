//! Captures that start in the middle of a message.

use crc_fast::{CrcAlgorithm, checksum};

use super::*;

/// A Metadata v1 request for all topics.
fn metadata(correlation_id: i32) -> Vec<u8> {
    request(3, 1, correlation_id, "app", &[0xff; 4])
}

/// Its response: a controller and `n_topics` unknown topics.
fn topics(correlation_id: i32, n_topics: u8) -> Vec<u8> {
    let mut body = vec![0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0, n_topics];
    for _ in 0..n_topics {
        body.extend(b"\0\x03\0\x06orders\0\0\0\0\0");
    }
    response(correlation_id, &body)
}

fn count(events: &[String], word: &str) -> usize {
    events.iter().filter(|name| name.contains(word)).count()
}

#[test]
fn response_never_matches_later_request() {
    let mut conn = TestConnection::midstream();
    // Every request has the same id, and the first was not captured.
    conn.broker_sends(&topics(0, 1));
    for _ in 0..3 {
        conn.client_sends(&metadata(0));
        conn.broker_sends(&topics(0, 1));
    }
    let events = conn.finish();
    let responses: Vec<_> = events.iter().filter(|name| name.contains("resp")).collect();
    assert_eq!(responses[0], "response #0 35/35 orphan");
    assert_eq!(count(&events, " to "), 3, "{events:?}");
}

#[test]
fn response_tail_does_not_match_later_request() {
    let mut conn = TestConnection::midstream();
    // The apparent size reaches far beyond the capture, and the apparent id is about to be used.
    conn.broker_sends(b"\0\x04\0\x0e\0\0\0\x04\0\0\x01\0\0\0\0\0\x1a\0\0\0\x04");
    conn.a.push(&metadata(3));
    conn.client_sends(&metadata(4));
    conn.broker_sends(&topics(3, 1));
    conn.broker_sends(&topics(4, 1));
    let events = conn.finish();
    assert_eq!(count(&events, " to "), 2, "{events:?}");
    assert_eq!(count(&events, "35/35"), 2, "{events:?}");
}

#[test]
fn late_recognition_keeps_arrival_order() {
    let mut conn = TestConnection::midstream();
    // Without a client id, the first request is confirmed only by the second, which arrives after
    // the first response.
    let beat = request(12, 0, 9, "", b"\0\x05group\0\0\0\x07\0\x06member");
    for _ in 0..4 {
        conn.client_sends(&beat);
        conn.broker_sends(&response(9, &[0, 0]));
    }
    let events = conn.finish();
    assert_eq!(count(&events, " to "), 4, "{events:?}");
}

#[test]
fn finds_multi_segment_response_after_lost_one() {
    for lost in [true, false] {
        let mut conn = TestConnection::from_start();
        for id in 1..5 {
            conn.a.push(&metadata(id));
        }
        conn.drive();
        if lost {
            // The next response does not belong to the oldest request.
            conn.b.lose(topics(1, 1).len());
        } else {
            conn.broker_sends(&topics(1, 1));
        }
        for piece in topics(2, 40).chunks(100) {
            conn.broker_sends(piece);
        }
        conn.broker_sends(&topics(3, 1));
        conn.broker_sends(&topics(4, 1));
        let events = conn.finish();
        assert_eq!(count(&events, " to "), 3 + usize::from(!lost), "{events:?}");
    }
}

#[test]
fn finds_responses_that_never_start_a_segment() {
    let frame = |id| topics(id, 1 + id as u8 % 3);
    let stream: Vec<u8> = (1..60).flat_map(frame).collect();
    for has_requests in [false, true] {
        for (skipped, n_bytes) in [(20, 333), (20, 7), (40, 61), (110, 1)] {
            let mut conn = TestConnection::midstream();
            if has_requests {
                for id in 20..60 {
                    conn.a.push(&metadata(id));
                }
                conn.drive();
            }
            for piece in stream[skipped..].chunks(n_bytes) {
                conn.broker_sends(piece);
            }
            let events = conn.finish();
            let n_truncated = [frame(1).len(), frame(1).len() + frame(2).len()]
                .iter()
                .position(|&end| skipped < end)
                .unwrap()
                + 1;
            let n_complete = 59 - n_truncated;
            let name = format!("{has_requests} {skipped} {n_bytes}: {events:?}");
            assert_eq!(count(&events, "response #"), n_complete, "{name}");
        }
    }
}

#[test]
fn false_size_in_response_tail_hides_nothing() {
    let mut conn = TestConnection::midstream();
    // A plausible size whose frame never completes.
    conn.broker_sends(b"\0\x03\0\0\0\0\0\x01\0\x08orders-7\0\0\0\0\0\0\0\0\xff\xff\xff\xff\0\0");
    for id in 27..46 {
        match id % 3 {
            // An empty SyncGroup assignment is all zeros.
            0 => conn.broker_sends(&response(id, &[0; 10])),
            1 => conn.broker_sends(&response(id, &[0, 0, 0, 0, 0, 22])),
            _ => conn.broker_sends(&topics(id, 2)),
        }
    }
    assert_eq!(count(&conn.finish(), "response #"), 19);
}

#[test]
fn tiny_segment_is_not_a_response() {
    let mut conn = TestConnection::midstream();
    conn.broker_sends(&[0, 0, 0, 5, 0, 0, 0, 0, 0]);
    conn.broker_sends(&[0, 11, 0, 0, 46, 0, 0, 0, 0, 0, 0, 26]);
    conn.client_sends(&metadata(2));
    conn.broker_sends(&topics(2, 1));
    let events = conn.finish();
    assert_eq!(count(&events, "response #"), 1, "{events:?}");
}

/// A Produce v10 request with one batch of one record, which also fits as a DescribeClientQuotas
/// response. `crc` is the batch checksum.
fn produce(correlation_id: i32, crc: u32) -> Vec<u8> {
    let mut batch = vec![0; 8];
    batch.extend(56u32.to_be_bytes());
    batch.extend([0, 0, 0, 0, 2]);
    batch.extend(crc.to_be_bytes());
    batch.extend([0; 22]);
    batch.extend([0xff; 14]);
    batch.extend([0, 0, 0, 1]);
    batch.extend([12, 0, 0, 0, 1, 0, 0]);
    let mut body = vec![0, 0, 0xff, 0xff, 0, 0, 0x75, 0x30, 2, 7];
    body.extend(b"orders\x02\0\0\0\0");
    body.push(batch.len() as u8 + 1);
    body.extend(batch);
    body.extend([0, 0, 0]);
    request(0, 10, correlation_id, "oa-prod", &body)
}

/// The correct CRC for the batch in [`produce`].
fn crc_of_produce() -> u32 {
    let frame = produce(0, 0);
    let at = frame.len() - 3 - 47;
    checksum(CrcAlgorithm::Crc32Iscsi, &frame[at..frame.len() - 3]) as u32
}

#[test]
fn valid_batch_crc_identifies_ambiguous_request() {
    let crc = crc_of_produce();
    let catalogue = Catalogue::current();
    assert!(validate::any_response_fits(catalogue, &produce(4, crc)));
    for n_requests in 1..4 {
        let mut conn = TestConnection::midstream();
        for id in 0..n_requests {
            conn.client_sends(&produce(4 + id, crc));
        }
        let events = conn.finish();
        assert_eq!(events[0], "client A", "{n_requests}");
        assert_eq!(count(&events, "request 0:10"), n_requests as usize);
    }
    // Without a valid CRC, a single frame is ambiguous.
    let mut conn = TestConnection::midstream();
    conn.client_sends(&produce(4, !crc));
    assert_eq!(count(&conn.finish(), "#"), 0);
}

#[test]
fn accepts_client_id_that_is_not_text() {
    let mut conn = TestConnection::midstream();
    for id in 7..10 {
        let mut frame = request(3, 1, id, "a?p", &[0xff; 4]);
        frame[15] = 0xff;
        conn.client_sends(&frame);
        conn.broker_sends(&topics(id, 2));
    }
    let events = conn.finish();
    assert_eq!(count(&events, " to "), 3, "{events:?}");
}

#[test]
fn header_check_is_skipped_only_for_resync_boundary() {
    let mut conn = TestConnection::midstream();
    conn.client_sends(&heartbeat(1));
    conn.client_sends(&[b"\0\x10\0\0".as_slice(), &[0xee; 40]].concat());
    conn.client_sends(&heartbeat(2));
    let events = conn.finish();
    assert_eq!((count(&events, "request"), count(&events, "request 12:0")), (2, 2), "{events:?}");
}

#[test]
fn first_topic_of_response_is_not_a_client_id() {
    // Fetch v1. It also reads as a complete, empty Produce request from client `orders`.
    let fetched = |id| {
        response(id, &[b"\0\0\0\0\0\0\0\x01\0\x06orders\0\0\0\x01".as_slice(), &[0; 18]].concat())
    };
    let mut conn = TestConnection::midstream();
    for id in 26..31 {
        conn.broker_sends(&fetched(id));
    }
    let events = conn.finish();
    assert_eq!((count(&events, "request"), count(&events, "orphan")), (0, 5), "{events:?}");
}
