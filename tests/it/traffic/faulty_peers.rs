//! Connections whose first message has a mistake are listed and diagnosed; other protocols are not.

use kafscope::internals::schema::Direction::{Request, Response};
use serde_json::Value as Json;

use crate::support::capture_builder::{SegmentKind, Traffic};

fn sized(content: &[u8]) -> Vec<u8> {
    [&(content.len() as u32).to_be_bytes(), content].concat()
}

fn request(api: i16, version: i16, id: i32, client: Option<&str>, body: &[u8]) -> Vec<u8> {
    let client_len = client.map_or(-1, |client| client.len() as i16);
    let parts: [&[u8]; 6] = [
        &api.to_be_bytes(),
        &version.to_be_bytes(),
        &id.to_be_bytes(),
        &client_len.to_be_bytes(),
        client.unwrap_or_default().as_bytes(),
        body,
    ];
    sized(&parts.concat())
}

/// A FindCoordinator v0 request.
fn find(id: i32) -> Vec<u8> {
    request(10, 0, id, Some("app"), b"\0\x07billing")
}

/// Its response.
fn found(id: i32) -> Vec<u8> {
    sized(&[&id.to_be_bytes()[..], b"\0\0\0\0\0\x01\0\x08broker-1\0\0\x23\x84"].concat())
}

/// A wrong encoding of a size, and a part of its diagnosis.
type SizeMistake = (fn(u32) -> u32, &'static str);

const SIZE_MISTAKES: [SizeMistake; 7] = [
    (|size| size + 4, "includes its own 4 bytes"),
    (u32::swap_bytes, "little-endian"),
    (|size| size + 1, "size prefix"),
    (|size| size + 1000, "size prefix"),
    (|size| size - 1, "size prefix"),
    (|size| size - 8, "size prefix"),
    (|_| 0, "size prefix"),
];

fn with_size(mut frame: Vec<u8>, mistake: fn(u32) -> u32) -> Vec<u8> {
    let size = mistake(frame.len() as u32 - 4);
    frame[..4].copy_from_slice(&size.to_be_bytes());
    frame
}

/// Each exchange as `API #CORRELATION_ID REQUEST_SIZE/RESPONSE_SIZE`.
fn exchanges(traffic: &Traffic) -> Vec<String> {
    let run = traffic.run(&["list", "--json"]);
    let lines = run.stdout.lines();
    let lines = lines.map(|line| serde_json::from_str::<Json>(line).unwrap());
    let describe = |line: Json| {
        let size = |side: &str| line[side]["size"].as_u64().unwrap_or(0);
        let api = line["api"].as_str().unwrap_or("?");
        let id = &line["correlation_id"];
        format!("{api} #{id} {}/{}", size("request"), size("response"))
    };
    lines.filter(|line| line["type"] == "exchange").map(describe).collect()
}

#[track_caller]
fn assert_check_reports(traffic: &Traffic, text: &str) {
    let report = traffic.run(&["check"]).stdout;
    let words: Vec<&str> = report.split_whitespace().collect();
    assert!(words.join(" ").contains(text), "no `{text}` in:\n{report}");
    assert!(!report.contains("lost-framing") && !report.contains("not-kafka"), "{report}");
}

#[test]
#[ignore = "slow"]
fn lone_request_with_a_wrong_size() {
    for (mistake, diagnosis) in SIZE_MISTAKES {
        for client in [Some("app"), None] {
            let frame = request(10, 0, 1, client, b"\0\x07billing");
            let expected = format!("FindCoordinator #1 {}/0", frame.len());
            let mut traffic = Traffic::new();
            traffic.send(1, Request, &with_size(frame, mistake));
            assert_eq!(exchanges(&traffic), [expected], "{}", mistake(100));
            assert_check_reports(&traffic, diagnosis);
        }
    }
}

#[test]
#[ignore = "slow"]
fn requests_with_wrong_sizes_are_matched_to_their_responses() {
    let expected = [1, 2, 3].map(|id| format!("FindCoordinator #{id} 26/28"));
    for (mistake, _) in SIZE_MISTAKES {
        for n_wrong in [1, 3] {
            let frames = [1, 2, 3]
                .map(|id| if id <= n_wrong { with_size(find(id), mistake) } else { find(id) });
            let [mut in_turn, mut pipelined, mut size_first] = [(); 3].map(|()| Traffic::new());
            pipelined.send(1, Request, &frames.concat());
            for (frame, id) in frames.iter().zip(1..) {
                in_turn.send(1, Request, frame);
                size_first.send(1, Request, &frame[..4]);
                size_first.send(1, Request, &frame[4..]);
                for traffic in [&mut in_turn, &mut pipelined, &mut size_first] {
                    traffic.send(1, Response, &found(id));
                }
            }
            for (idx, traffic) in [in_turn, pipelined, size_first].iter().enumerate() {
                assert_eq!(exchanges(traffic), expected, "{} {n_wrong} {idx}", mistake(100));
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn responses_with_wrong_sizes() {
    for (mistake, diagnosis) in SIZE_MISTAKES {
        let mut traffic = Traffic::new();
        for id in [1, 2] {
            traffic.send(1, Request, &find(id));
            traffic.send(1, Response, &with_size(found(id), mistake));
        }
        let expected = ["FindCoordinator #1 26/28", "FindCoordinator #2 26/28"];
        assert_eq!(exchanges(&traffic), expected, "{}", mistake(100));
        assert_check_reports(&traffic, diagnosis);
    }
}

#[test]
fn long_request_with_a_wrong_size() {
    let body = [&20_000_u16.to_be_bytes()[..], &[b'g'; 20_000]].concat();
    for (mistake, _) in SIZE_MISTAKES {
        let mut traffic = Traffic::new();
        let frame = request(10, 0, 1, Some("app"), &body);
        traffic.send(1, Request, &with_size(frame, mistake));
        assert_eq!(exchanges(&traffic), ["FindCoordinator #1 20019/0"], "{}", mistake(100));
    }
}

#[test]
fn trailing_bytes_in_a_later_segment_do_not_make_the_size_wrong() {
    let frame = request(10, 0, 1, Some("app"), b"\0\x07billing\0\0\0\0");
    let mut traffic = Traffic::new();
    traffic.send(1, Request, &frame[..26]);
    traffic.send(1, Request, &frame[26..]);
    traffic.send(1, Response, &found(1));
    assert_eq!(exchanges(&traffic), ["FindCoordinator #1 30/28"]);
}

#[test]
fn refused_first_request_needs_no_other_connection() {
    let cases = [
        (request(16, 2900, 1, Some("app"), b""), "unknown-version"),
        (request(18, 99, 1, None, b"\0"), "unknown-version"),
        (request(10, 0, 1, Some("app"), b"\0\x01g\0\0"), "trailing"),
        (request(10, 0, 1, Some("app"), b"\0\x09g"), "malformed"),
    ];
    for (frame, finding) in cases {
        let mut traffic = Traffic::new();
        traffic.send(1, Request, &frame);
        traffic.close(1, Response, SegmentKind::Fin);
        assert_eq!(exchanges(&traffic).len(), 1, "{frame:?}");
        assert_check_reports(&traffic, finding);
    }
}

#[test]
fn faulty_request_to_a_broker_is_listed_whenever_the_broker_becomes_known() {
    let cases = [
        (request(999, 3, 7, Some("app"), b"data"), false),
        (request(16, 2900, 7, None, b""), false),
        (request(16, 2900, 7, Some("app"), b""), true),
        (request(18, 0, 7, Some("app"), &[0; 4]), true),
        (with_size(find(7), |size| size - 2), true),
    ];
    for (frame, is_midstream) in cases {
        for order in [[1, 2], [2, 1]] {
            let mut traffic = Traffic::new();
            for connection in order {
                if connection == 1 {
                    traffic.send(1, Request, &find(1));
                    traffic.send(1, Response, &found(1));
                    continue;
                }
                if is_midstream {
                    traffic.join(2);
                }
                traffic.send(2, Request, &frame);
                traffic.close(2, Request, SegmentKind::Fin);
                traffic.close(2, Response, SegmentKind::Fin);
            }
            let listed = exchanges(&traffic);
            let faulty = format!("#7 {}/0", frame.len());
            assert_eq!(listed.len(), 2, "{frame:?} {order:?}");
            assert!(listed.iter().any(|line| line.ends_with(&faulty)), "{listed:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn response_with_a_wrong_correlation_id() {
    let unknown = "no request on the connection has this correlation id";
    for (id, diagnosis) in [(41 << 24, "little-endian"), (-77_777, unknown), (0, unknown)] {
        for segment_len in [9, 100] {
            let mut traffic = Traffic::new();
            traffic.send(1, Request, &find(41));
            for segment in found(id).chunks(segment_len) {
                traffic.send(1, Response, segment);
            }
            traffic.send(1, Request, &find(42));
            traffic.send(1, Response, &found(42));
            let orphan = format!("? #{id} 0/28");
            let expected = ["FindCoordinator #41 26/0", &orphan, "FindCoordinator #42 26/28"];
            assert_eq!(exchanges(&traffic), expected);
            assert_check_reports(&traffic, diagnosis);
            assert_check_reports(&traffic, "no response with its correlation id");
        }
    }
}

#[test]
fn first_captured_response_with_a_wrong_correlation_id() {
    let mut traffic = Traffic::new();
    traffic.join(1);
    traffic.send(1, Request, &find(41));
    traffic.send(1, Response, &found(41 << 24));
    let expected = ["FindCoordinator #41 26/0", "? #687865856 0/28"];
    assert_eq!(exchanges(&traffic), expected);
}

#[test]
fn other_protocols_yield_no_messages() {
    let counting_itself = |content: &[u8]| with_size(sized(content), |size| size + 4);
    let little_endian = |content: &[u8]| with_size(sized(content), u32::swap_bytes);
    let zookeeper = [&[0; 14][..], b"\x75\x30", &[0; 11], &[16], &[0; 17]].concat();
    let tls = [&b"\x16\x03\x01\0\x2f\x01\0\0\x2b\x03\x03"[..], &[7; 41]].concat();
    let messages = [
        b"GET /metrics HTTP/1.1\r\nHost: broker\r\n\r\n".to_vec(),
        tls,
        // PostgreSQL: two startup messages and an SSLRequest.
        counting_itself(b"\0\x03\0\0user\0alice\0database\0shop\0\0"),
        counting_itself(b"\0\x03\0\0database\0shop\0user\0alice\0\0"),
        counting_itself(b"\x04\xd2\x16\x2f"),
        // ZooKeeper: connect and ping.
        sized(&zookeeper),
        sized(b"\xff\xff\xff\xfe\0\0\0\x0b"),
        // Framed Thrift: strict, old and compact.
        sized(b"\x80\x01\0\x01\0\0\0\x04ping\0\0\0\x01\0"),
        sized(b"\0\0\0\x07getUser\x01\0\0\0\x01\x08\0\x01\0\0\0\x07\0"),
        sized(b"\x82\x21\x01\x07getUser\x15\x0e\0"),
        // SMPP submit_sm, MongoDB OP_MSG and length-prefixed JSON.
        counting_itself(b"\0\0\0\x04\0\0\0\0\0\0\0\x02\0\x01\x01555\0\x01\x01556\0\0\0"),
        little_endian(b"\x01\0\0\0\0\0\0\0\xdd\x07\0\0\0\0\0\0\0\x05\0\0\0\0"),
        little_endian(br#"{"method":"status","id":1}"#),
    ];
    for is_midstream in [false, true] {
        let mut traffic = Traffic::new();
        for (message, connection) in messages.iter().zip(1..) {
            // Once unanswered and once with a reply.
            for connection in [connection, connection + 100] {
                if is_midstream {
                    traffic.join(connection);
                }
                traffic.send(connection, Request, message);
            }
            traffic.send(connection, Response, &sized(b"\0\0\0\x09refused"));
        }
        assert_eq!(exchanges(&traffic), [""; 0], "{is_midstream}");
    }
}

#[test]
fn lookalike_header_is_not_kafka_if_the_server_answers_otherwise() {
    let mut traffic = Traffic::new();
    traffic.send(1, Request, &request(2, 300, 1, Some("login"), b"token"));
    traffic.send(1, Response, &sized(b"\0\x02\0\0welcome"));
    assert_eq!(exchanges(&traffic), [""; 0]);
}
