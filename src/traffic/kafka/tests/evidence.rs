//! How much evidence is needed to accept bytes as messages.

use super::*;

/// The events of a broker's stream whose client was not captured.
fn broker_only(frames: &[Vec<u8>]) -> Vec<String> {
    let mut conn = TestConnection::midstream();
    for frame in frames {
        conn.broker_sends(frame);
    }
    conn.finish()
}

fn n_responses(events: &[String]) -> usize {
    let is_response = |name: &&String| name.starts_with("response");
    events.iter().filter(is_response).count()
}

/// A FindCoordinator v0 response: error, node, host, port.
fn coordinator(correlation_id: i32) -> Vec<u8> {
    let body = b"\0\0\0\0\0\x01\0\x10broker-1.example\0\0\x23\x84";
    response(correlation_id, body)
}

#[test]
fn partly_fitting_numbered_frames_are_another_protocol() {
    let frame = |id: i32| match id % 3 {
        // Fits as a Heartbeat response.
        0 => response(id, &[0, 0]),
        1 => response(id, &[0; 26]),
        _ => response(id, &[0xc5; 31]),
    };
    for first in 0..3 {
        let frames: Vec<_> = (first..first + 60).map(frame).collect();
        assert_eq!(n_responses(&broker_only(&frames)), 0, "from {first}");
    }
    // A long run of fitting frames directly after frames that do not fit.
    let mut frames = vec![frame(2), frame(5)];
    frames.extend((6..40).map(|id| response(id, &[0, 0])));
    assert_eq!(n_responses(&broker_only(&frames)), 0);
}

#[test]
fn finds_orphan_responses_with_distinctive_content() {
    let frames: Vec<_> = (10..14).map(coordinator).collect();
    assert_eq!(n_responses(&broker_only(&frames)), 4);
    // Random ids are no evidence, so the content decides.
    let frames = [981, 20_555, 7, 1_000_077].map(coordinator);
    assert_eq!(n_responses(&broker_only(&frames)), 4);
    // Ids and zeros alone are not enough.
    let mut beats: Vec<_> = (3..30).map(|id| response(id, &[0, 0])).collect();
    assert_eq!(n_responses(&broker_only(&beats)), 0);
    beats.insert(0, coordinator(2));
    assert_eq!(n_responses(&broker_only(&beats)), 28);
}

#[test]
fn opaque_length_prefixed_bodies_are_not_responses() {
    // These fit as SaslAuthenticate v0 and SyncGroup v0 responses.
    for prefix in [b"\0\0\0\0\0\0\0 ".as_slice(), b"\0\0\0\0\0 "] {
        let body = [prefix, &[b'x'; 32]].concat();
        let frames: Vec<_> = (10..40).map(|id| response(id, &body)).collect();
        assert_eq!(n_responses(&broker_only(&frames)), 0, "{prefix:?}");
    }
}

#[test]
fn single_conclusive_response_is_enough() {
    // Metadata v0: one broker and one topic with one partition.
    let mut body = b"\0\0\0\x01\0\0\0\x07\0\x15broker-7.example.com.\0\0\x23\x84".to_vec();
    body.extend(b"\0\0\0\x01\0\0\0\x06orders\0\0\0\x01\0\0\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\0");
    assert_eq!(n_responses(&broker_only(&[response(4711, &body)])), 1);
    assert_eq!(n_responses(&broker_only(&[coordinator(4711)])), 0);
    // An UNSUPPORTED_VERSION response that lists the versions of ApiVersions.
    let refusal = response(1, b"\0\x23\0\0\0\x01\0\x12\0\0\0\x02");
    assert_eq!(n_responses(&broker_only(&[refusal])), 1);
}

#[test]
fn recognises_truncated_api_versions_response() {
    let mut body = vec![0, 0, 0, 0, 0, 40];
    for api_key in 0..40 {
        body.extend([0, api_key, 0, 0, 0, 3]);
    }
    let list = response(1, &body);
    for (seen, n_found) in [(50, 2), (20, 0)] {
        let mut conn = TestConnection::midstream();
        conn.b.push(&list[..seen]);
        conn.b.lose(list.len() - seen);
        conn.drive();
        conn.broker_sends(&response(2, &[0, 0]));
        assert_eq!(n_responses(&conn.finish()), n_found, "{seen} bytes");
    }
}

#[test]
fn zeros_at_stream_start_are_not_api_versions() {
    for len in 0..60 {
        let mut conn = TestConnection::from_start();
        conn.broker_sends(&response(1, &vec![0; len]));
        conn.broker_sends(&response(2, &[0; 3]));
        assert_eq!(n_responses(&conn.finish()), 0, "{len} zeros");
    }
}

#[test]
fn known_broker_may_act_as_client() {
    let mut conn = TestConnection::midstream();
    conn.hints.server = Some(Side::A);
    conn.client_sends(&heartbeat(5));
    conn.broker_sends(&response(5, &[0, 0]));
    assert_eq!(
        conn.finish(),
        ["client A", "request 12:0 #5 36/36", "response #5 10/10 to 0 as 12:0"]
    );
}

#[test]
fn response_with_id_zero_is_not_a_produce_request() {
    // OffsetCommit v0 for one partition. Read as a request, its topic is the client id.
    let committed = response(0, b"\0\0\0\x01\0\x06orders\0\0\0\x01\0\0\0\0\0\0");
    let mut conn = TestConnection::midstream();
    for _ in 0..4 {
        conn.broker_sends(&committed);
    }
    assert!(conn.finish().iter().all(|name| !name.starts_with("request")));
}

#[test]
fn finds_orphan_responses_after_gap_in_the_first() {
    let mut conn = TestConnection::from_start();
    conn.broker_sends(&coordinator(0)[..20]);
    conn.b.lose(coordinator(0).len() - 20);
    for id in 1..5 {
        conn.broker_sends(&coordinator(id));
    }
    // The size of the first response leads to the second.
    assert_eq!(n_responses(&conn.finish()), 5);
}

#[test]
fn finds_responses_when_requests_are_fragments() {
    let mut conn = TestConnection::midstream();
    for id in 1..9 {
        let frame = heartbeat(id);
        conn.client_sends(&frame[..5]);
        conn.a.lose(frame.len() - 9);
        conn.client_sends(&frame[frame.len() - 4..]);
        conn.broker_sends(&coordinator(id));
    }
    assert_eq!(n_responses(&conn.finish()), 8);
}

#[test]
fn resynchronises_on_responses_with_constant_id() {
    let mut conn = TestConnection::midstream();
    for n in 0..12 {
        match n {
            5 => {
                conn.b.lose(coordinator(7).len() + 9);
                conn.broker_sends(&coordinator(7)[9..]);
            }
            _ => conn.broker_sends(&coordinator(7)),
        }
    }
    assert_eq!(n_responses(&conn.finish()), 11);
}

#[test]
fn rejects_all_zero_request_and_empty_api_list() {
    let mut conn = TestConnection::from_start();
    conn.client_sends(&sized(&[0; 20]));
    conn.client_sends(&sized(&[0, 0, 0, 1, 9, 9]));
    assert_eq!(conn.finish(), ["unknown Some(20)"]);

    let mut conn = TestConnection::from_start();
    conn.broker_sends(&response(0, &[0; 6]));
    conn.broker_sends(&response(1, &[0x33; 40]));
    assert_eq!(n_responses(&conn.finish()), 0);
}

#[test]
fn truncated_fetch_responses_are_not_produce_requests() {
    // Fetch v0 with one topic. The count and name resemble a correlation id and a client id.
    let send_truncated = |conn: &mut TestConnection, id: i32| {
        let body = [b"\0\0\0\x01\0\x06orders\0\0\0\x01", &[7; 400][..]].concat();
        let frame = response(id, &body);
        conn.broker_sends(&frame[..100]);
        conn.b.lose(frame.len() - 100);
        conn.drive();
    };
    let mut conn = TestConnection::midstream();
    for id in 1..6 {
        send_truncated(&mut conn, id);
    }
    assert_eq!(conn.finish().iter().filter(|name| name.starts_with("request")).count(), 0);

    // Truncated Produce requests differ in which field increases.
    let mut conn = TestConnection::midstream();
    for id in 1..6 {
        let prefix = b"\0\x01\0\0\x75\x30\0\0\0\x01\0\x01t\0\0\0\x01\0\0\0\0\0\0\x01\x90";
        let frame = request(0, 2, id, "app", &[&prefix[..], &[7; 400][..]].concat());
        conn.client_sends(&frame[..100]);
        conn.a.lose(frame.len() - 100);
        conn.drive();
    }
    let events = conn.finish();
    let n_requests = events.iter().filter(|name| name.starts_with("request")).count();
    assert_eq!(n_requests, 5, "{events:?}");
}

#[test]
fn matches_reused_id_to_latest_request() {
    // The second response and the third request are lost, so the third response is an orphan.
    let mut conn = TestConnection::from_start();
    let list = request(16, 0, 7, "app", b"");
    conn.client_sends(&heartbeat(7));
    conn.broker_sends(&response(7, &[0, 0]));
    conn.client_sends(&list);
    conn.b.lose(20);
    conn.drive();
    conn.a.lose(heartbeat(7).len());
    conn.broker_sends(&response(7, &[0, 0]));
    conn.client_sends(&heartbeat(7));
    conn.broker_sends(&response(7, &[0, 27]));
    let responses: Vec<_> =
        conn.finish().into_iter().filter(|name| name.starts_with("response")).collect();
    assert_eq!(
        responses,
        [
            "response #7 10/10 to 0 as 12:0",
            "response #7 10/10 orphan",
            "response #7 10/10 to 3 as 12:0",
        ]
    );
}

#[test]
fn reports_discarded_unclassified_bytes() {
    let mut conn = TestConnection::midstream();
    let mut state = 1u32;
    for _ in 0..5 * 1024 {
        let noise: Vec<u8> = std::iter::repeat_with(|| {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            (state >> 24) as u8
        })
        .take(1024)
        .collect();
        conn.client_sends(&noise);
    }
    let events = conn.finish();
    assert_eq!(events.len(), 2, "{events:?}");
    assert_eq!(events[0], format!("gave up {} of A", 1 << 20));
    assert!(events[1].starts_with("unknown"));
}

#[test]
fn waits_for_long_midstream_request_to_known_broker() {
    let topics: u32 = 90_000;
    let mut body = topics.to_be_bytes().to_vec();
    for topic in 0..topics {
        let name = format!("a-topic-with-a-name-of-fifty-characters-{topic:010}");
        body.extend((name.len() as u16).to_be_bytes());
        body.extend(name.as_bytes());
    }
    let frame = request(3, 1, 7, "admin", &body);
    assert!(frame.len() as u64 > limits::MAX_UNCLASSIFIED_BYTES);
    let events = |server| {
        let mut conn = TestConnection::midstream();
        conn.hints.server = server;
        for segment in frame.chunks(1 << 16) {
            conn.client_sends(segment);
        }
        conn.finish()
    };
    let len = frame.len();
    let expected = format!("request 3:1 #7 {len}/{len}");
    assert_eq!(events(Some(Side::B)), ["client A".to_owned(), expected]);
    assert!(events(None).iter().all(|name| !name.starts_with("request")));
}

/// A status-only response: throttle time and error code.
fn status_only(id: i32, error: u8) -> Vec<u8> {
    response(id, &[0, 0, 0, 0, 0, error])
}

#[test]
fn accepts_long_run_of_status_only_responses() {
    let beats = |n| (3..3 + n).map(|id| status_only(id, 0)).collect::<Vec<_>>();
    assert_eq!(n_responses(&broker_only(&beats(100))), 0);
    assert_eq!(n_responses(&broker_only(&beats(200))), 200);
    // Runs in the flexible encoding need an occasional error, such as a rebalance.
    let flexible = |id: i32, error| response(id, &[0, 0, 0, 0, 0, 0, error, 0]);
    let frames: Vec<_> = (0..200).map(|id| flexible(id, 0)).collect();
    assert_eq!(n_responses(&broker_only(&frames)), 0);
    let error = |id: i32| if id % 50 == 49 { 27 } else { 0 };
    let frames: Vec<_> = (0..200).map(|id| flexible(id, error(id))).collect();
    assert_eq!(n_responses(&broker_only(&frames)), 200);
    // One distinctive response confirms a short run.
    let mut frames = beats(20);
    frames.push(coordinator(23));
    assert_eq!(n_responses(&broker_only(&frames)), 21);
    // Responses before a gap are recovered too.
    let mut conn = TestConnection::midstream();
    for id in 0..10 {
        conn.broker_sends(&status_only(id, 0));
    }
    conn.b.lose(28);
    for id in 12..60 {
        conn.broker_sends(&status_only(id, if id == 40 { 27 } else { 0 }));
    }
    assert_eq!(n_responses(&conn.finish()), 58);
}

#[test]
fn rejects_numbered_frames_of_other_protocols() {
    let n = 300;
    let all = |body: &dyn Fn(i32) -> Vec<u8>| -> Vec<Vec<u8>> {
        (0..n).map(|id| response(id, &body(id))).collect()
    };
    let of_type = |kind: i32| all(&move |id| [kind.to_be_bytes(), id.to_be_bytes()].concat());
    let decoys = [
        // Empty bodies, statuses, counters, timestamps, foreign error codes and text.
        ("empty", all(&|_| Vec::new())),
        ("status", all(&|_| vec![0, 0])),
        ("zeros", all(&|_| vec![0; 8])),
        ("count", all(&|id| [&[0; 4], &id.to_be_bytes()[..]].concat())),
        ("short count", all(&|id| [&[0; 4], &id.to_be_bytes()[2..]].concat())),
        ("time", all(&|id| (1_700_000_000_000 + i64::from(id)).to_be_bytes().to_vec())),
        ("code", all(&|id| vec![0, 0, 0, 0, 0, (id % 7) as u8])),
        ("codes", all(&|id| vec![0, 0, 0, 0, 0, if id % 2 == 0 { 0 } else { 27 }])),
        ("rare codes", all(&|id| vec![0, 0, 0, 0, 0, if id % 60 == 9 { 5 } else { 0 }])),
        ("text", all(&|id| format!("tick {id}").into_bytes())),
        ("types", of_type(1)),
        ("pings", (0..n).map(|_| response(7, &[0, 0, 0, 0, 0, 0])).collect()),
        ("back", (0..n).rev().map(|id| status_only(id, 0)).collect()),
        ("leaps", (0..n).map(|id| status_only(id * 100, 0)).collect()),
    ];
    for (name, frames) in decoys {
        assert_eq!(n_responses(&broker_only(&frames)), 0, "{name}");
    }
    // Status-only frames are no evidence if the peer sends something other than Kafka.
    let mut conn = TestConnection::midstream();
    for id in 0..n {
        conn.client_sends(&response(id, &[9, 9, 9, 9, 9]));
        conn.broker_sends(&status_only(id, 0));
    }
    assert_eq!(n_responses(&conn.finish()), 0);
}

#[test]
fn backfills_messages_before_first_certain_boundary() {
    // Requests without a client id are weak evidence individually.
    let anonymous = |id: i32| request(10, 0, id, "", b"\0\x05group");
    let mut conn = TestConnection::midstream();
    conn.client_sends(&anonymous(0));
    conn.client_sends(&anonymous(0));
    conn.client_sends(&anonymous(0));
    conn.client_sends(&request(10, 0, 1, "client", b"\0\x05group"));
    let events = conn.finish();
    let is_request = |name: &&String| name.starts_with("request");
    assert_eq!(events.iter().filter(is_request).count(), 4, "{events:?}");
    // A malformed response directly before a certain one.
    let mut frames = vec![response(4, &[0xc5; 9])];
    frames.extend((5..9).map(coordinator));
    assert_eq!(n_responses(&broker_only(&frames)), 5);
}

#[test]
fn invalid_frame_does_not_hide_later_messages() {
    // The sizes lead through every frame to a gap, but one id is out of sequence.
    for (bad, n_found) in [(900, 7), (2, 8)] {
        let mut conn = TestConnection::midstream();
        for id in [bad, 3, 4, 5] {
            conn.broker_sends(&response(id, &[0, 0]));
        }
        conn.b.lose(28);
        for id in 8..12 {
            conn.broker_sends(&coordinator(id));
        }
        assert_eq!(n_responses(&conn.finish()), n_found, "{bad}");
    }
    // Many invalid frames lead into the middle of a segment. The messages there are found from the
    // start of that segment.
    let mut conn = TestConnection::midstream();
    for n_between in (0..8u32).rev() {
        let size = 8 + 12 * n_between + 10;
        let prefix = [size.to_be_bytes(), 900u32.to_be_bytes(), [0x11; 4]];
        conn.broker_sends(&prefix.concat());
    }
    let messages: Vec<_> = (2..6).flat_map(|id| response(id, &[0, 0])).collect();
    conn.broker_sends(&messages);
    conn.b.lose(28);
    for id in 8..12 {
        conn.broker_sends(&coordinator(id));
    }
    assert_eq!(n_responses(&conn.finish()), 8);
}

#[test]
fn finds_message_that_contains_status_only_frames() {
    // JoinGroup v0 with a member whose metadata starts a segment.
    let embedded: Vec<u8> = (5..25).flat_map(|id| status_only(id, 0)).collect();
    let mut body = b"\0\0\0\0\0\x07\0\x05range\0\x03one\0\x03one\0\0\0\x02\0\x03one".to_vec();
    body.extend((embedded.len() as u32).to_be_bytes());
    let head = body.len() + 8;
    body.extend(&embedded);
    body.extend(b"\0\x03two\0\0\0\0");
    let frame = response(1, &body);
    let (prefix, back) = frame.split_at(head);
    let (middle, back) = back.split_at(embedded.len());
    let events = broker_only(&[prefix.to_vec(), middle.to_vec(), back.to_vec(), coordinator(2)]);
    assert_eq!(n_responses(&events), 2, "{events:?}");
}

#[test]
fn earlier_flexible_frame_disqualifies_error_free_run() {
    // An error-free run is accepted only if every frame is non-flexible.
    for (len, n_found) in [(6, 150), (8, 0)] {
        let mut frames = vec![response(0, &vec![0; len])];
        frames.extend((1..150).map(|id| status_only(id, 0)));
        assert_eq!(n_responses(&broker_only(&frames)), n_found, "{len}");
    }
}
