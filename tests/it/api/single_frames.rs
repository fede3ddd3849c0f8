//! `decode_request` and `decode_response` accept exactly one valid frame.

use kafscope::internals::{
    encode::example_frame,
    schema::{ApiKey, Catalogue, Direction, Plan},
};
use kafscope::{Message, Severity, decode_request, decode_response};
use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    payload::{encoded, hex},
    planted_secrets::framed,
    random::{Random, api_plans},
    sweep::{self, property},
};

/// A valid frame of one API version.
struct Example {
    plan: &'static Plan,
    direction: Direction,
    frame: Vec<u8>,
}

impl Example {
    fn all() -> Vec<Example> {
        let of = |direction| {
            api_plans(direction).map(move |plan| Example {
                plan,
                direction,
                frame: example_frame(Catalogue::current(), plan).unwrap(),
            })
        };
        of(Direction::Request).chain(of(Direction::Response)).collect()
    }

    fn api(&self) -> &'static str {
        self.plan.name.strip_suffix(&format!("{:?}", self.direction)).unwrap()
    }

    fn decode(&self, bytes: &[u8]) -> Message {
        match self.direction {
            Direction::Request => decode_request(bytes),
            Direction::Response => decode_response(bytes, self.api(), self.plan.version),
        }
    }

    #[track_caller]
    fn assert_rejects(&self, bytes: &[u8]) {
        let Plan { name, version, .. } = self.plan;
        assert!(has_error(&self.decode(bytes)), "{name} v{version}: {}", hex(bytes));
    }
}

fn has_error(message: &Message) -> bool {
    message.problems().iter().any(|problem| problem.severity == Severity::Error)
}

#[test]
fn a_valid_frame_of_every_version_is_accepted_only_alone_and_with_its_size() {
    for example in Example::all() {
        let (frame, message) = (&example.frame, example.decode(&example.frame));
        assert_eq!(
            (message.api(), message.version()),
            (Some(example.api()), Some(example.plan.version))
        );
        assert!(message.problems().iter().all(|it| it.severity == Severity::Note), "{message}");
        example.assert_rejects(&frame[4..]);
        example.assert_rejects(&[frame, &[0][..]].concat());
        example.assert_rejects(&frame.repeat(2));
    }
}

fn every_prefix_is_an_error_also_with_a_size_that_fits_it(n_rounds: usize) {
    for example in sweep::sample(Example::all(), n_rounds, &mut Random(12)) {
        for len in 0..example.frame.len() {
            example.assert_rejects(&example.frame[..len]);
            example.assert_rejects(&framed(&[&example.frame[len.min(4)..len]]));
        }
    }
}

property!(every_prefix_is_an_error_also_with_a_size_that_fits_it, quick: 3, slow: 40);

#[test]
fn garbage_and_unknown_types_are_errors() {
    let mut random = Random(13);
    for kind in (0..10).cycle().take(300) {
        let len = random.below(200);
        let bytes = random.non_kafka(kind, len);
        assert!(has_error(&decode_request(&bytes)), "{}", hex(&bytes));
        assert!(has_error(&decode_response(&bytes, "Metadata", 9)), "{}", hex(&bytes));
    }
    let response = [0, 0, 0, 6, 0, 0, 0, 7, 0, 0];
    assert!(!has_error(&decode_response(&response, "12", 0)));
    for (api, version) in [("Heartbeet", 0), ("Heartbeat", 99), ("Heartbeat", -1), ("999", 0)] {
        assert!(has_error(&decode_response(&response, api, version)), "{api} {version}");
    }
}

#[test]
fn a_problem_inside_the_frame_has_the_severity_that_it_has_in_a_capture() {
    let produce = |records: &[u8], surplus: &[u8]| {
        let topic = json!({"Name": "orders", "PartitionData": [{"Records": hex(records)}]});
        let body = encoded("ProduceRequest", 7, &json!({"Acks": 1, "TopicData": [topic]}));
        let key = ApiKey::PRODUCE.0.to_be_bytes();
        framed(&[&key, b"\0\x07\0\0\0\x01\0\x04shop", &body, surplus])
    };
    let valid = Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"order"), &[]).bytes();
    let mut corrupt = valid.clone();
    corrupt[20] ^= 1;
    for frame in [produce(&valid, &[0]), produce(&corrupt, &[]), produce(&valid[..40], &[])] {
        let mut traffic = Traffic::new();
        traffic.send(1, Direction::Request, &frame);
        let shown = traffic.json(&["show", "--filter", "true"]).swap_remove(0);
        let mut expected = shown["problems"].as_array().unwrap().clone();
        expected.retain(|problem| problem["code"] != "diagnosis");
        let of = |problems: &[serde_json::Value]| {
            Vec::from_iter(problems.iter().map(|it| (it["code"].clone(), it["severity"].clone())))
        };
        let found = decode_request(&frame).to_json();
        assert_eq!(of(found["problems"].as_array().unwrap()), of(&expected));
        assert!(!expected.is_empty());
    }
}
