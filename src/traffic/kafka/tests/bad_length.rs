//! Responses whose size prefix is corrupt.

use super::*;

/// A FindCoordinator v0 request and its response.
fn coordinator(id: i32) -> [Vec<u8>; 2] {
    let broker = b"\0\0\0\0\0\x01\0\x08broker-1\0\0\x23\x84";
    [request(10, 0, id, "app", b"\0\x01g"), response(id, broker)]
}

fn beat(id: i32) -> [Vec<u8>; 2] {
    [heartbeat(id), response(id, &[0, 0])]
}

/// The responses found if the first one's size is replaced by `size` and the broker's stream is
/// split into segments of `len` bytes.
fn responses_with_size(exchanges: &[[Vec<u8>; 2]], size: u32, len: usize) -> Vec<String> {
    let mut conn = TestConnection::from_start();
    for [request, _] in exchanges {
        conn.client_sends(request);
    }
    let mut bytes: Vec<u8> = exchanges.iter().flat_map(|[_, reply]| reply.clone()).collect();
    bytes[..4].copy_from_slice(&size.to_be_bytes());
    for segment in bytes.chunks(len) {
        conn.broker_sends(segment);
    }
    let events = conn.finish();
    let responses = events.into_iter().filter(|name| name.starts_with("response"));
    responses.collect()
}

#[test]
fn corrupt_size_does_not_hide_later_responses() {
    let exchanges = [coordinator(1), beat(2), coordinator(3), beat(4)];
    let first = exchanges[0][1].len() as u32 - 4;
    // Covering the next response, part of it, part of the one after, and more than the stream.
    for more in [10, 3, 15, 43, 46, 5_000, 0x0100_0000] {
        for len in [1, 7, 28, 10_000] {
            let expected = [
                "response #1 28/28 to 0 as 10:0",
                "response #2 10/10 to 1 as 12:0",
                "response #3 28/28 to 2 as 10:0",
                "response #4 10/10 to 3 as 12:0",
            ];
            assert_eq!(
                responses_with_size(&exchanges, first + more, len),
                expected,
                "{more} extra bytes, {len} bytes per segment"
            );
        }
    }
}

#[test]
fn malformed_response_keeps_its_declared_size() {
    let mut exchanges = [beat(1), beat(2)];
    exchanges[0][1] = response(1, b"a malformed body that covers no other response.");
    let size = exchanges[0][1].len() as u32 - 4;
    for len in [7, 10_000] {
        let events = responses_with_size(&exchanges, size, len);
        let expected = [
            format!("response #1 {0}/{0} to 0 as 12:0", size + 4),
            "response #2 10/10 to 1 as 12:0".to_owned(),
        ];
        assert_eq!(events, expected);
    }
}
