//! Small captures with very many of one thing, which expose costs that grow faster than the input.

use std::fs;

use kafscope::schema::Direction::{Request, Response};
use serde_json::json;

use super::{Capture, Exchange, fetch};

/// A kind of capture and the command that it stresses.
pub struct Shape {
    pub name: &'static str,
    pub command: &'static str,
    /// How many topics, clients or responses the smaller capture has.
    pub n: usize,
    write: fn(&mut Capture, usize),
}

pub const SHAPES: [Shape; 3] = [
    Shape { name: "unknown-topics", command: "check", n: 1_000, write: unknown_topics },
    Shape { name: "throttled-clients", command: "check", n: 5_000, write: throttled_clients },
    Shape { name: "lossy-responses", command: "list", n: 4_000, write: lossy_responses },
];

impl Shape {
    /// Writes a capture with `n` topics, clients or responses to `target/bench`; returns its path.
    pub fn file(&self, n: usize) -> String {
        let file = format!("target/bench/{}-{n}.pcap", self.name);
        fs::create_dir_all("target/bench").unwrap();
        (self.write)(&mut Capture::create(&file), n);
        file
    }
}

/// One client asks for `n` topics that do not exist, once a second.
fn unknown_topics(capture: &mut Capture, n: usize) {
    let names = || (0..n).map(|idx| format!("topic-{idx}"));
    let asked = Vec::from_iter(names().map(|name| json!({"Name": name})));
    let unknown = Vec::from_iter(names().map(|name| json!({"Name": name, "ErrorCode": 3})));
    let (request, response) = (json!({"Topics": asked}), json!({"Topics": unknown}));
    let metadata = Exchange::new("Metadata", 9, &request, &response);
    for id in 0..12 {
        capture.send(0, Request, &metadata.request(id));
        capture.send(0, Response, &metadata.response(id));
        capture.elapsed += 1_000_000;
    }
}

/// `n` client ids are throttled once each.
fn throttled_clients(capture: &mut Capture, n: usize) {
    let response = json!({"ThrottleTimeMs": 1_500});
    let produce = Exchange::new("Produce", 9, &json!({"Acks": 1}), &response);
    for connection in 0..n {
        let request = produce.request_from(&format!("producer-{connection}"), 1);
        capture.send(connection, Request, &request);
        capture.send(connection, Response, &produce.response(1));
    }
}

/// Each of `n` Fetch responses on one connection lacks one of its first three segments.
fn lossy_responses(capture: &mut Capture, n: usize) {
    const SEGMENT_BYTES: usize = 200;
    let fetch = fetch(600);
    for id in 0..n {
        capture.send(0, Request, &fetch.request(id as i32));
        for (idx, segment) in fetch.response(id as i32).chunks(SEGMENT_BYTES).enumerate() {
            match idx == id % 3 {
                true => capture.next.get_mut(&0).unwrap()[1] += segment.len() as u32,
                false => capture.send(0, Response, segment),
            }
        }
    }
}
