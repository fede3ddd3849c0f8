//! Packets that a snap length has cut in or near the headers of their messages.

use super::*;

const CLIENT: Option<&str> = Some("producer-of-orders-1");

/// Bytes of IP and TCP in front of the payload.
const HEADERS: usize = 40;

#[test]
fn what_is_cut_off_is_not_read_as_zeros() {
    let mut talk = Talk::opened(CLIENT, [1, 2]);
    for id in 1..4 {
        talk.ask(&[talk.produce(id, -1)]);
        talk.answer(&[produce(id)]);
    }
    for len in 20..46 {
        let all = exchanges(capture(&talk.packets, HEADERS + len));
        let statuses: Vec<Status> = all.iter().map(|exchange| exchange.status).collect();
        assert_eq!(statuses, [Status::Answered; 3], "{len}");
    }
}

#[test]
fn the_front_of_a_name_tells_requests_that_nobody_answers() {
    for mut talk in [Talk::opened(CLIENT, [1, 2]), Talk::new(CLIENT, [1, 2])] {
        for id in 1..6 {
            talk.ask(&[talk.produce(id, 0)]);
        }
        let all: Vec<&Packet> = talk.packets.iter().collect();
        for len in 20..46 {
            assert_eq!(found(&talk, &all, HEADERS + len).len(), 5, "{len}");
        }
    }
}

#[test]
fn requests_are_found_where_responses_came_first() {
    let mut talk = Talk::new(CLIENT, [1, 2]);
    (1..8).for_each(|id| talk.answer(&[metadata(id)]));
    talk.ask(&[talk.heartbeat(8), talk.heartbeat(9)]);
    talk.answer(&[heartbeat(8)]);
    let all = exchanges(capture(&talk.packets, HEADERS + metadata(1).len()));
    assert_eq!((all.len(), all[7].status), (8, Status::Answered));
}

#[test]
fn a_cut_request_behind_a_login_is_no_token() {
    let mut talk = Talk::opened(CLIENT, [1, 2]);
    talk.ask(&[talk.request(17, 0, 1, b"\0\x05PLAIN")]);
    talk.answer(&[frame(&[b"\0\0\0\x01\0\0\0\0\0\x01\0\x05PLAIN"])]);
    talk.packet(true, ACK, &frame(&[b"\0alice\0secret"]));
    talk.packet(false, ACK, &frame(&[]));
    talk.ask(&[talk.heartbeat(2)]);
    talk.answer(&[heartbeat(2)]);
    let all = exchanges(capture(&talk.packets, HEADERS + 44));
    assert_eq!(
        (all[2].api, all[2].status),
        (Some((12, 0)), Status::Answered)
    );
}

#[test]
fn responses_alone_are_known_by_the_front_of_a_message_set() {
    let message = b"\0\0\0\0\0\0\0\x07\0\0\x01\x0e\xc1\xc2\xc3\xc4\0\0\xff\xff\xff\xff\0\0\x01\0";
    let mut response = fetch(5, message.len() + 256);
    response[42..][..message.len()].copy_from_slice(message);
    let mut talk = Talk::new(CLIENT, [1, 2]);
    talk.answer(&[response]);
    assert_eq!(found(&talk, &[&talk.packets[0]], HEADERS + 100).len(), 1);
}

#[test]
fn other_protocols_do_not_become_kafka_by_being_cut() {
    let text = b"{\"a\":1}".repeat(30);
    // A call with an id of 64 bits and a name, and setData of ZooKeeper.
    let calls: [(&[u8], &[u8]); 2] = [
        (&[0; 4], b"\0\x14com.acme.UserService"),
        (&[], b"\0\0\0\x05\0\0\0\x0f/brokers/topics\0\0\0\xd2"),
    ];
    for (before, behind) in calls {
        let mut talk = Talk::opened(None, [1, 2]);
        for id in (1..30_i32).map(i32::to_be_bytes) {
            talk.packet(true, ACK, &frame(&[before, &id, behind, &text]));
            talk.packet(false, ACK, &frame(&[before, &id, &text]));
        }
        for (skip, len) in [14, 30, 62, 134]
            .into_iter()
            .flat_map(|len| [(0, len), (6, len)])
        {
            assert_eq!(
                exchanges(capture(&talk.packets[skip..], HEADERS + len)),
                [],
                "{skip} {len}"
            );
        }
    }
}

#[test]
fn a_first_request_that_says_too_little_is_proved_by_the_next() {
    let mut talk = Talk::opened(None, [1, 2]);
    talk.ask(&[talk.heartbeat(0)]);
    (1..5).for_each(|id| talk.ask(&[talk.metadata(id)]));
    let all: Vec<&Packet> = talk.packets.iter().collect();
    assert_eq!(
        found(&talk, &all, HEADERS + talk.metadata(1).len()).len(),
        5
    );
}

#[test]
fn the_next_id_tells_a_nameless_request_in_front_of_a_cut_one() {
    let mut talk = Talk::opened(None, [1, 2]);
    for id in [1, 4, 7] {
        talk.ask(&[id, id + 1, id + 2].map(|id| talk.fetch(id)));
    }
    let all: Vec<&Packet> = talk.packets.iter().collect();
    assert_eq!(
        found(&talk, &all, HEADERS + talk.fetch(1).len() + 16).len(),
        6
    );
}

#[test]
fn cut_noise_with_the_size_of_all_that_follows_does_not_lose_the_connection() {
    let mut talk = Talk::opened(None, [1, 2]);
    let noise = talk.request(3, 0, 0, &[0x7f; 50_000]);
    talk.ask(&[noise[..300].to_vec()]);
    talk.client_id = CLIENT;
    for id in 1..9 {
        talk.ask(&[talk.metadata(id)]);
        talk.answer(&[metadata(id)]);
    }
    let all = exchanges(capture(&talk.packets, HEADERS + 200));
    let answered = all
        .iter()
        .filter(|exchange| exchange.status == Status::Answered);
    assert_eq!(answered.count(), 8);
}
