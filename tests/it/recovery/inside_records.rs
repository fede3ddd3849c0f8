//! Searches that begin inside of records, which hold whatever applications send.

use kafscope::encode::{body, request_frame, response_frame};
use kafscope::schema::{ApiKey, Catalogue};
use serde_json::{Value as Json, json};

use super::*;

/// Makes the value of a record from numbers that look random.
type Values = fn(&mut dyn FnMut() -> u32) -> Vec<u8>;

/// Values in which sizes, small API keys and ids that count up abound.
const VALUES: [(&str, Values); 5] = [
    ("zeros", |_| vec![0; 100]),
    ("padded", |next| {
        format!("event-{:\0<94}", next()).into_bytes()
    }),
    ("longs", |next| {
        (0..20)
            .flat_map(|_| u64::from(next() % 30).to_be_bytes())
            .collect()
    }),
    ("sparse", |next| {
        (0..30)
            .flat_map(|_| (next() % 2 * (next() % 40)).to_be_bytes())
            .collect()
    }),
    ("counting", |next| {
        (next() % 50..)
            .take(100)
            .flat_map(u32::to_be_bytes)
            .collect()
    }),
];

/// A batch of so many records.
fn batch(values: Values, n_records: usize) -> Json {
    let mut state = 1_u32;
    let mut next = || {
        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        state >> 16
    };
    let record = |_| {
        let hex: String = values(&mut next)
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect();
        json!({"value": hex})
    };
    json!([{"records": (0..n_records).map(record).collect::<Json>()}])
}

/// The same exchange, so many times.
fn repeated(
    client_id: Option<&'static str>,
    (api, version): (ApiKey, i16),
    [asked, answered]: [Json; 2],
    n_times: i32,
) -> Talk {
    let catalogue = Catalogue::current();
    let encode = |direction, values| {
        body(catalogue.api_plan(api, direction, version).unwrap(), values).unwrap()
    };
    let asked = encode(Direction::Request, &asked);
    let answered = encode(Direction::Response, &answered);
    let mut talk = Talk::opened(client_id, [1_000, 5_000]);
    for id in 20..20 + n_times {
        talk.ask(&[request_frame(
            catalogue, api, version, id, client_id, &asked,
        )]);
        talk.answer(&[response_frame(catalogue, api, version, id, &answered)]);
    }
    talk
}

fn producing(client_id: Option<&'static str>, records: &Json) -> Talk {
    let asked = json!({"Acks": -1, "TimeoutMs": 30_000, "TopicData": [
        {"Name": "orders", "PartitionData": [{"Index": 3, "Records": records}]}]});
    let answered = json!({"Responses": [
        {"Name": "orders", "PartitionResponses": [{"Index": 3, "BaseOffset": 4711}]}]});
    repeated(client_id, (ApiKey::PRODUCE, 9), [asked, answered], 4)
}

fn fetching(client_id: Option<&'static str>, records: &Json) -> Talk {
    let id = "6a1f3c52-9b7e-4d21-8c44-5e2f7b9d1a63";
    let asked = json!({"MaxWaitMs": 500, "Topics": [{"TopicId": id}]});
    let answered = json!({"Responses": [{"TopicId": id, "Partitions": [{"Records": records}]}]});
    repeated(client_id, (ApiKey::FETCH, 16), [asked, answered], 4)
}

/// The packets of `talk` but that with the front of the `nth` message of a direction.
fn beheaded(talk: &Talk, direction: Direction, nth: usize) -> Vec<&Packet> {
    let mut messages = talk
        .messages
        .iter()
        .filter(|sent| sent.direction == direction);
    let front = (
        direction == Direction::Request,
        messages.nth(nth).unwrap().at,
    );
    // Without the first the capture begins in the middle.
    let is_kept = |packet: &&Packet| match packet.flags & SYN {
        0 => (packet.from_client, packet.at) != front,
        _ => nth > 0,
    };
    talk.packets.iter().filter(is_kept).collect()
}

fn one_side<'p>(packets: &[&'p Packet], direction: Direction) -> Vec<&'p Packet> {
    let is_kept = |packet: &&Packet| packet.from_client == (direction == Direction::Request);
    packets.iter().copied().filter(is_kept).collect()
}

#[test]
fn what_records_hold_is_no_message_and_hides_none() {
    for (name, values) in VALUES {
        let records = batch(values, 100);
        for client_id in [Some("a-client"), None] {
            for (talk, direction) in [
                (producing(client_id, &records), Direction::Request),
                (fetching(client_id, &records), Direction::Response),
            ] {
                for nth in [0, 1] {
                    let both = beheaded(&talk, direction, nth);
                    for kept in [one_side(&both, direction), both] {
                        let what = format!("{name}, {client_id:?}, {direction:?} {nth}");
                        assert_eq!(found(&talk, &kept, 65535), whole(&talk, &kept), "{what}");
                    }
                }
            }
        }
    }
}

#[test]
fn the_front_of_a_request_in_a_record_swallows_nothing() {
    let sample: Values = |_| {
        let other = producing(Some("sampled"), &batch(|_| vec![7; 50_000], 1));
        other.packets[2].payload[..200].to_vec()
    };
    let talk = producing(Some("a-client"), &batch(sample, 12));
    for nth in [0, 1] {
        let kept = beheaded(&talk, Direction::Request, nth);
        assert_eq!(found(&talk, &kept, 65535), whole(&talk, &kept));
    }
}

#[test]
fn messages_that_begin_no_segment_are_not_crowded_out_by_their_records() {
    for (name, values) in VALUES {
        let records = batch(values, 100);
        for (apart, direction) in [
            (producing(Some("a-client"), &records), Direction::Request),
            (producing(None, &records), Direction::Request),
            (fetching(None, &records), Direction::Response),
        ] {
            let packets = one_side(&Vec::from_iter(&apart.packets), direction).into_iter();
            let stream: Vec<u8> = packets.flat_map(|packet| packet.payload.clone()).collect();
            let frames: Vec<Vec<u8>> = stream.chunks(stream.len() / 4).map(Vec::from).collect();
            let mut talk = Talk::new(None, [1, 2]);
            talk.write(direction == Direction::Request, &frames, 1400);
            let kept = beheaded(&talk, direction, 0);
            assert_eq!(found(&talk, &kept, 65535).len(), 3, "{name} {direction:?}");
        }
    }
}

#[test]
fn messages_of_megabytes_are_known_by_their_fronts() {
    let records = json!([{"records": [{"value": "6b".repeat(5 << 20)}]}]);
    for (talk, direction) in [
        (producing(Some("a-client"), &records), Direction::Request),
        (fetching(Some("a-client"), &records), Direction::Response),
    ] {
        let mut kept = one_side(&beheaded(&talk, direction, 0), direction);
        assert_eq!(found(&talk, &kept, 65535).len(), 3, "{direction:?}");
        // None of them is whole.
        kept.retain(|packet| packet.at % 1_000_000 >= 1_400);
        assert_eq!(found(&talk, &kept, 65535).len(), 3, "{direction:?}");
    }
}

#[test]
fn answers_to_an_idle_consumer_are_known_by_their_session() {
    for version in [11, 16] {
        for (session, n_found) in [(912_345_678, 12), (7, 0)] {
            let values = [json!({}), json!({"SessionId": session})];
            let talk = repeated(None, (ApiKey::FETCH, version), values, 13);
            let kept = one_side(
                &beheaded(&talk, Direction::Response, 0),
                Direction::Response,
            );
            assert_eq!(found(&talk, &kept, 65535).len(), n_found, "{version}");
        }
    }
}
