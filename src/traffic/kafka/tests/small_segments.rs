//! Segments of a few bytes, as caused by unbuffered senders or a small TCP window. The work per
//! segment must stay bounded.

use super::*;

/// Pseudo-random bytes.
fn noise(n: usize) -> Vec<u8> {
    let mut state = 7_u32;
    let next = |_| {
        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        (state >> 24) as u8
    };
    (0..n).map(next).collect()
}

/// A Produce v3 request with `n` bytes of noise as its records.
fn produce(n: usize) -> Vec<u8> {
    let prefix = b"\xff\xff\0\x01\0\0\x75\x30\0\0\0\x01\0\x06orders\0\0\0\x01\0\0\0\0";
    let body = [prefix, &(n as u32).to_be_bytes()[..], &noise(n)].concat();
    request(0, 3, 5, "app", &body)
}

/// Window reads and bytes read, on average per segment of `len` bytes.
fn reads_per_segment(bytes: &[u8], len: usize, from_client: bool) -> (usize, usize) {
    let mut conn = TestConnection::midstream();
    for segment in bytes.chunks(len) {
        if from_client { conn.client_sends(segment) } else { conn.broker_sends(segment) }
    }
    let n_segments = bytes.len().div_ceil(len);
    (
        (conn.a.n_reads + conn.b.n_reads) / n_segments,
        (conn.a.n_bytes_read + conn.b.n_bytes_read) / n_segments,
    )
}

#[test]
#[ignore = "slow"]
fn message_tail_is_not_rescanned_for_each_segment() {
    let tail = &produce(100_000)[1_000..];
    for len in [1, 7] {
        for from_client in [true, false] {
            let (n_reads, n_bytes_read) = reads_per_segment(tail, len, from_client);
            assert!(n_reads < 60, "{len}, {from_client}: {n_reads} reads");
            assert!(n_bytes_read < 1_000, "{len}, {from_client}: {n_bytes_read} bytes");
        }
    }
}

#[test]
fn complete_message_is_read_a_bounded_number_of_times() {
    for len in [1, 7] {
        let mut conn = TestConnection::midstream();
        let frame = produce(50_000);
        for segment in frame.chunks(len) {
            conn.client_sends(segment);
        }
        // A possible response arrives one byte at a time too.
        for byte in response(5, &noise(2_000)) {
            conn.broker_sends(&[byte]);
        }
        let n_segments = frame.len() / len + 2_000;
        let n_bytes_read = (conn.a.n_bytes_read + conn.b.n_bytes_read) / n_segments;
        assert!(n_bytes_read < 1_000, "{len}: {n_bytes_read} bytes per segment");
    }
}

#[test]
fn finds_all_messages_in_small_segments() {
    let version_0 = b"\0\0\0\x01\0\x06orders";
    for len in [1, 2, 3, 7, 50] {
        let mut conn = TestConnection::midstream();
        for id in 0..40 {
            for segment in request(3, 0, id, "app", version_0).chunks(len) {
                conn.client_sends(segment);
            }
            let broker = b"\0\0\0\x01\0\0\0\x01\0\x07broker1\0\0\x23\x84\0\0\0\0";
            for segment in response(id, broker).chunks(len) {
                conn.broker_sends(segment);
            }
        }
        let events = conn.finish();
        let n = |start: &str| events.iter().filter(|name| name.starts_with(start)).count();
        assert_eq!((n("request"), n("response")), (40, 40), "{len}");
        assert!(!events.iter().any(|name| name.ends_with("orphan")), "{len}");
    }
}

#[test]
fn overrides_broker_hint_with_single_byte_segments() {
    let mut conn = TestConnection::midstream();
    conn.hints.server = Some(Side::A);
    for byte in heartbeat(5) {
        conn.client_sends(&[byte]);
    }
    conn.broker_sends(&response(5, &[0, 0]));
    let events = conn.finish();
    assert_eq!(events[0], "client A", "{events:?}");
}
