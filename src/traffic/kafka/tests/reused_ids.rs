//! Pipelined requests that all use one correlation id, with packet loss.

use super::*;

/// A request and its response, for one of three APIs.
fn exchange(api: usize) -> (Vec<u8>, Vec<u8>) {
    match api {
        0 => (heartbeat(0), response(0, &[0, 0])),
        // Metadata v1 for all topics: no brokers, a controller, no topics.
        1 => {
            let nothing = b"\0\0\0\0\0\0\0\x07\0\0\0\0";
            (request(3, 1, 0, "app", &[0xff; 4]), response(0, nothing))
        }
        // FindCoordinator v0.
        _ => {
            let broker = b"\0\0\0\0\0\x01\0\x08broker-1\0\0\x23\x84";
            (request(10, 0, 0, "app", b"\0\x01g"), response(0, broker))
        }
    }
}

/// Runs one exchange per entry of `apis`, losing the given messages, and describes how each
/// response was matched.
fn pairs(apis: &[usize], lost_requests: &[usize], lost_responses: &[usize]) -> Vec<String> {
    let mut conn = TestConnection::from_start();
    // Two requests are always in flight.
    for idx in 0..=apis.len() {
        if let Some(&api) = apis.get(idx) {
            let (request, _) = exchange(api);
            if lost_requests.contains(&idx) {
                conn.a.lose(request.len())
            } else {
                conn.a.push(&request)
            }
            conn.drive();
        }
        if let Some(idx) = idx.checked_sub(1) {
            let (_, response) = exchange(apis[idx]);
            if lost_responses.contains(&idx) {
                conn.b.lose(response.len())
            } else {
                conn.b.push(&response)
            }
            conn.drive();
        }
    }
    let events = conn.finish();
    let responses = events.iter().filter(|name| name.starts_with("response"));
    responses.map(|name| name.split(' ').skip(3).collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn content_restores_matching_after_lost_response() {
    let pairs = pairs(&[0, 1, 2, 0, 1, 2], &[], &[1]);
    let expected = ["to 0 as 12:0", "to 2 as 10:0", "to 3 as 12:0", "to 4 as 3:1", "to 5 as 10:0"];
    assert_eq!(pairs, expected);
}

#[test]
fn response_to_lost_request_stays_unmatched() {
    // The third request is lost, so later exchange ids are one lower.
    let pairs = pairs(&[0, 1, 2, 0, 1, 2, 0, 1, 2], &[2], &[]);
    assert_eq!(&pairs[..2], ["to 0 as 12:0", "to 1 as 3:1"]);
    assert_eq!(pairs[2], "orphan");
    let exchange_id = |name: &String| name.strip_prefix("to ")?.split(' ').next()?.parse().ok();
    let exchange_ids: Vec<Option<u32>> = pairs.iter().map(exchange_id).collect();
    // Responses stay unmatched until the order is certain. Orphans take an exchange id too.
    assert!(exchange_ids[6..].iter().all(Option::is_some), "{pairs:?}");
    for (name, api) in pairs.iter().zip(["12:0", "3:1", "10:0"].iter().cycle()) {
        assert!(name == "orphan" || name.ends_with(api), "{pairs:?}");
    }
}

#[test]
fn identical_requests_are_not_matched_by_guessing() {
    // At least one response is lost, but the number is unknown.
    let mut conn = TestConnection::from_start();
    for _ in 0..6 {
        conn.a.push(&heartbeat(0));
    }
    conn.drive();
    let beat = response(0, &[0, 0]);
    conn.broker_sends(&beat);
    conn.b.lose(2 * beat.len());
    conn.drive();
    conn.broker_sends(&beat);
    conn.broker_sends(&beat);
    let events = conn.finish();
    let n_orphans = events.iter().filter(|name| name.ends_with("orphan")).count();
    assert_eq!(n_orphans, 2, "{events:?}");
}
