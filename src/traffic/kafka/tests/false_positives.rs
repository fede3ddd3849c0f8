//! Integers and frames of other protocols that resemble Kafka messages.

use super::heavy_loss::{metadata, no_topics};
use super::*;

/// Whether `bytes` are classified as Kafka for any tested segment size and sender.
fn is_classified_as_kafka(bytes: &[u8]) -> bool {
    [7, 100, 1448].into_iter().any(|len| {
        [true, false].into_iter().any(|from_client| {
            let mut conn = TestConnection::midstream();
            for segment in bytes.chunks(len) {
                if from_client { conn.client_sends(segment) } else { conn.broker_sends(segment) }
            }
            conn.finish().iter().any(|name| name.starts_with("client"))
        })
    })
}

#[test]
fn rejects_integer_sequences() {
    // Some runs of an 8-byte counter fit as empty Produce requests.
    let counting: Vec<u8> = (0..2_000_u64).flat_map(u64::to_be_bytes).collect();
    assert!(!is_classified_as_kafka(&counting));
    assert!(!is_classified_as_kafka(&counting[4..]));
    // A valid empty Produce request, followed by one with a huge size.
    let empty_produce = request(0, 0, 20, "", &[0, 0, 0, 0, 0, 21, 0, 0, 0, 0]);
    let oversized =
        [&[0x1a, 0, 0, 0][..], &[0, 0, 0, 0, 0, 0, 0, 22, 0, 0, 0, 0, 0, 0, 0, 23]].concat();
    assert!(!is_classified_as_kafka(&[empty_produce.clone(), oversized].concat()));
    let mut from_start = TestConnection::from_start();
    from_start.hints.initiator = None;
    from_start.client_sends(&request(0, 0, 0, "", &[0, 0, 0, 0, 0, 9, 0, 0, 0, 0]));
    assert!(!from_start.finish().iter().any(|name| name.starts_with("client")));
}

/// A DeleteTopics v0 response with one topic per error code.
fn delete_topics_response(correlation_id: i32, name: &str, errors: &[u16]) -> Vec<u8> {
    let mut body = (errors.len() as u32).to_be_bytes().to_vec();
    for error in errors {
        body.extend((name.len() as u16).to_be_bytes());
        body.extend(name.as_bytes());
        body.extend(error.to_be_bytes());
    }
    response(correlation_id, &body)
}

/// The number of responses found in a stream without requests.
fn count_responses(frames: impl Iterator<Item = Vec<u8>>) -> usize {
    let mut conn = TestConnection::midstream();
    frames.for_each(|frame| conn.broker_sends(&frame));
    let events = conn.finish();
    let is_response = |name: &&String| name.starts_with("response");
    events.iter().filter(is_response).count()
}

#[test]
fn implausible_values_are_not_evidence() {
    let numbers = [183, 4711, 12, 999, 170, 3000, 36, 512];
    assert_eq!(count_responses((5..25).map(|id| delete_topics_response(id, "", &numbers))), 0);
    assert_eq!(count_responses((5..25).map(|id| delete_topics_response(id, "", &[3; 8]))), 0);
    assert_eq!(count_responses((5..25).map(|id| delete_topics_response(id, "o\x01", &[3; 8]))), 0);
    assert_eq!(
        count_responses((5..25).map(|id| delete_topics_response(id, "orders", &[3; 8]))),
        20
    );
    // An error code that Kafka may define in future is plausible.
    assert_eq!(
        count_responses((5..25).map(|id| delete_topics_response(id, "orders", &[141; 8]))),
        20
    );
}

#[test]
fn constant_negative_prefix_is_not_a_correlation_id() {
    // Framed Thrift: a version with its top bit set, the method name, a sequence number.
    let reply = |seq: i32| {
        let call = b"\0\0\0\x04ping";
        response(-0x7ffe_fffe, &[&call[..], &seq.to_be_bytes(), &[8, 0, 0, 0, 0, 0, 7, 0]].concat())
    };
    assert_eq!(count_responses((1..60).map(reply)), 0);
    assert_eq!(
        count_responses((1..60).map(|seq| delete_topics_response(-9 - seq % 2, "orders", &[3; 8]))),
        59
    );
}

#[test]
fn tail_of_truncated_response_is_not_a_response() {
    // A length-prefixed member assignment that starts a segment.
    for id in [196_608_u32, 0] {
        let mut conn = TestConnection::from_start();
        conn.client_sends(&metadata(5));
        conn.broker_sends(&no_topics(5));
        conn.client_sends(&request(14, 3, 6, "app", &[0xc5; 40]));
        conn.b.lose(9);
        let assigned = [&id.to_be_bytes()[..], b"\0\x02\0\x06orders\0\0\0\x01\0\0\0\x02"].concat();
        conn.broker_sends(&sized(&assigned));
        conn.client_sends(&metadata(7));
        conn.broker_sends(&no_topics(7));
        let events = conn.finish();
        let responses = events.iter().filter(|name| name.starts_with("response"));
        assert_eq!(responses.count(), 2, "{events:?}");
    }
}

#[test]
fn finds_orphan_responses_after_sasl_token() {
    // A SaslHandshake v0 response, an empty token, then ordinary responses.
    let mut conn = TestConnection::from_start();
    conn.broker_sends(&response(1, b"\0\0\0\0\0\x01\0\x05PLAIN"));
    conn.broker_sends(&[0; 4]);
    for id in 2..6 {
        conn.broker_sends(&delete_topics_response(id, "orders", &[0, 3, 0]));
    }
    let events = conn.finish();
    let responses = events.iter().filter(|name| name.starts_with("response"));
    assert_eq!(responses.count(), 4, "{events:?}");
}

#[test]
fn response_to_lost_request_is_not_a_sasl_token() {
    let mut conn = TestConnection::from_start();
    conn.client_sends(&request(17, 0, 1, "app", b"\0\x05PLAIN"));
    conn.broker_sends(&response(1, b"\0\0\0\0\0\x01\0\x05PLAIN"));
    conn.client_sends(&sized(b"\0user\0secret"));
    conn.broker_sends(&sized(b""));
    conn.a.lose(21);
    conn.broker_sends(&no_topics(2));
    conn.client_sends(&metadata(3));
    conn.broker_sends(&no_topics(3));
    let events = conn.finish();
    let tokens = events.iter().filter(|name| name.starts_with("token"));
    assert_eq!(tokens.count(), 2, "{events:?}");
    let responses = events.iter().filter(|name| name.starts_with("response"));
    assert_eq!(responses.count(), 3, "{events:?}");
    // A further token has no correlation id that continues the sequence.
    let mut conn = TestConnection::from_start();
    conn.client_sends(&request(17, 0, 1, "app", b"\0\x0dSCRAM-SHA-256"));
    conn.broker_sends(&response(1, b"\0\0\0\0\0\x01\0\x0dSCRAM-SHA-256"));
    conn.a.lose(40);
    conn.broker_sends(&sized(b"r=fyko+d2lbbFgONRv9qkxdawL,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"));
    let events = conn.finish();
    assert!(events.iter().any(|name| name.starts_with("token")), "{events:?}");
}

#[test]
#[ignore = "slow"]
fn search_work_is_linear_in_stream_length() {
    let counting: Vec<u8> = (0..20_000_u32).flat_map(u32::to_be_bytes).collect();
    let beats: Vec<u8> = (1..6_000).flat_map(|id| response(id, &[0, 0])).collect();
    let rows: Vec<u8> = (0..3_000_u32)
        .flat_map(|n| [b"\0\x03\0\0\0\x04", &(n % 60).to_be_bytes()[..], b"\0\0\0\x02ab"].concat())
        .collect();
    for bytes in [counting, beats, rows] {
        for len in [7, 1448] {
            let mut conn = TestConnection::midstream();
            bytes.chunks(len).for_each(|segment| conn.broker_sends(segment));
            let n_bytes_read = conn.b.n_bytes_read / bytes.len();
            assert!(n_bytes_read < 1_000, "{len}: each byte was read {n_bytes_read} times");
        }
    }
}
