//! Seeded properties of a paste with requests and responses: what the correlation ids prove
//! outranks a guess.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction, Plan},
};
use kafscope::{DecodeOptions, decode_text};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    payload::{encoded, hex, plan},
    program::kafscope,
    random::{Random, api_plans, example_body},
    sweep,
};

/// The example request for the response `plan`.
fn request(plan: &Plan, id: i32) -> Vec<u8> {
    let (catalogue, api) = (Catalogue::current(), plan.api().unwrap());
    let body = example_body(catalogue.api_plan(api, Direction::Request, plan.version).unwrap());
    request_frame(catalogue, api, plan.version, id, Some("kiln"), &body)
}

fn response(plan: &'static Plan, id: i32) -> Vec<u8> {
    let api = plan.api().unwrap();
    response_frame(Catalogue::current(), api, plan.version, id, &example_body(plan))
}

fn paste(frames: &[Vec<u8>], separator: &str) -> String {
    Vec::from_iter(frames.iter().map(|frame| hex(frame))).join(separator)
}

fn decoded(text: &str) -> Vec<Json> {
    let paste = decode_text(text, &DecodeOptions::new()).unwrap();
    paste.messages.iter().map(|message| message.to_json()).collect()
}

/// The problems with this code in all messages of the paste.
fn problems(frames: &[Vec<u8>], code: &str) -> Vec<Json> {
    let messages = decoded(&paste(frames, "\n\n"));
    let all = messages.iter().flat_map(|message| message["problems"].as_array().unwrap());
    all.filter(|problem| problem["code"] == code).cloned().collect()
}

#[test]
#[ignore = "slow"]
fn a_request_settles_the_api_of_a_response_that_is_valid_for_another() {
    let plans = Vec::from_iter(api_plans(Direction::Response));
    let mut random = Random(1);
    for _ in 0..30 {
        let [asked, sent] = [(); 2].map(|()| plans[random.below(plans.len())]);
        let id = random.below(200) as i32;
        let text = paste(&[request(asked, id), response(sent, id)], "\n\n");
        let found = decoded(&text).pop().unwrap();
        assert_eq!(found["api_key"], asked.api().unwrap().0, "{text}");
        assert_eq!(found["version"], asked.version, "{text}");
        let is_other_api = sent.name != asked.name;
        assert!(!(is_other_api && found["problems"].to_string().contains(sent.name)), "{text}");
    }
}

#[test]
fn a_response_with_another_id_has_a_warning() {
    let mut random = Random(2);
    for name in ["ApiVersionsResponse", "MetadataResponse", "FindCoordinatorResponse"] {
        let (plan, id) = (plan(name, random.below(4) as i16), 1 + random.below(1000) as i32);
        let frames = [request(plan, id), response(plan, 0)];
        let [warning] = &problems(&frames, "orphan")[..] else {
            panic!("{}", paste(&frames, "\n\n"));
        };
        assert_eq!((&warning["severity"], &warning["offset"]), (&json!("warning"), &json!(4)));
        assert!(warning["message"].as_str().unwrap().ends_with(&format!("request has {id}")));
        let text = kafscope(&["decode"], paste(&frames, "\n\n")).stdout;
        assert!(!text.contains("matches the correlation_id"), "{text}");
    }
}

#[test]
fn a_broker_that_repeats_one_id_responds_to_the_later_request() {
    let (first, second) = (plan("ApiVersionsResponse", 0), plan("MetadataResponse", 1));
    let frames = [request(first, 0), response(first, 0), request(second, 1), response(second, 0)];
    assert_eq!(decoded(&paste(&frames, "\n\n"))[3]["api"], "Metadata");
    assert_eq!(problems(&frames, "orphan").len(), 1);
}

#[test]
fn there_is_no_warning_unless_a_request_stays_unanswered() {
    let metadata = plan("MetadataResponse", 1);
    let produce = encoded("ProduceRequest", 3, &json!({ "Acks": 0, "TopicData": [] }));
    let produce =
        request_frame(Catalogue::current(), ApiKey::PRODUCE, 3, 5, Some("kiln"), &produce);
    for frames in [
        vec![response(metadata, 4), request(metadata, 5)],
        vec![request(metadata, 5), response(metadata, 4), response(metadata, 5)],
        vec![request(metadata, 5), request(metadata, 6), response(metadata, 5)],
        vec![produce, response(metadata, 4)],
    ] {
        assert_eq!(problems(&frames, "orphan"), [] as [Json; 0]);
    }
}

#[test]
fn requests_with_the_same_id_each_get_their_response() {
    let (first, second) = (plan("ApiVersionsResponse", 0), plan("MetadataResponse", 1));
    let frames = [request(first, 1), request(second, 1), response(first, 1), response(second, 1)];
    for message in decoded(&paste(&frames, "\n\n")) {
        assert_eq!(message["problems"], json!([]), "{message}");
    }
}

#[test]
#[ignore = "slow"]
fn a_wrong_size_prefix_does_not_cost_the_response() {
    let mut random = Random(3);
    let plans = Vec::from_iter(api_plans(Direction::Response));
    for _ in 0..sweep::size(18, 60) {
        let (plan, id) = (plans[random.below(plans.len())], random.below(8) as i32);
        let correct = [request(plan, id), response(plan, id)];
        let mut frames = correct.clone();
        let (wrong, other) = match (random.below(3), &mut frames) {
            (0, [request, response]) => (response, request),
            (_, [request, response]) => (request, response),
        };
        let size = wrong.len() as u32 - 4;
        let sizes =
            [size + 4, size - 1, size + other.len() as u32, size + 1000, 0, size.swap_bytes()];
        wrong[..4].copy_from_slice(&sizes[random.below(sizes.len())].to_be_bytes());
        let text = paste(&frames, ["", "\n", "\n\n"][random.below(3)]);
        let run = kafscope(&["decode", "--repair", "--show-secrets"], &text);
        assert_eq!(run.stdout.trim_end(), paste(&correct, "\n"), "{text}\n{}", run.stderr);
    }
}

/// An ApiVersions request of `version` with the correlation id 1000, and a response with `body`.
fn api_versions(version: i16, body: &[u8]) -> [Vec<u8>; 2] {
    let (catalogue, api) = (Catalogue::current(), ApiKey::API_VERSIONS);
    let software = example_body(plan("ApiVersionsRequest", 4));
    let request = request_frame(catalogue, api, version, 1000, Some("kiln"), &software);
    [request, response_frame(catalogue, api, 0, 1000, body)]
}

#[test]
#[ignore = "slow"]
fn an_answer_to_an_unknown_api_versions_version_is_version_0_unless_a_newer_broker_accepts_it() {
    let success = example_body(plan("ApiVersionsResponse", 4));
    let next =
        Catalogue::current().api(ApiKey::API_VERSIONS, Direction::Request).unwrap().newest() + 1;
    for (version, body, expected, is_diagnosed) in [
        (26442, &[0, 35, 0, 0, 0, 0][..], 0, false),
        (26442, &[0, 0, 0, 0, 0, 0], 0, false),
        (26442, &[0, 0, 35], 0, true),
        (26442, &success, 0, true),
        (-7, &[0, 42], 0, true),
        (next, &[0, 0, 35], 0, true),
        (next, &success, next, true),
    ] {
        let [request, response] = api_versions(version, body);
        let mut traffic = Traffic::new();
        traffic.exchange(1, "kiln", ("Heartbeat", 0), &json!({}), &json!({}));
        traffic.send(1, Direction::Request, &request);
        traffic.send(1, Direction::Response, &response);
        let shown = kafscope(&["show", "-", "2", "--response"], traffic.file()).stdout;
        assert!(shown.contains(&format!("message v{expected} ")), "{shown}");
        assert_eq!(shown.contains("[diagnosis]"), is_diagnosed, "{shown}");
        let found = decoded(&paste(&[request, response], "\n\n")).remove(1);
        assert_eq!((&found["kind"], &found["version"]), (&json!("response"), &json!(expected)));
        assert_eq!(found["problems"].to_string().contains("diagnosis"), is_diagnosed, "{found}");
    }
}

#[test]
fn a_repair_fails_rather_than_drop_an_answer_without_a_size_or_an_id() {
    let [request, _] = api_versions(4, &[]);
    let text = paste(&[request.clone(), b"1000\0\0\0\0".to_vec()], "\n\n");
    let run = kafscope(&["decode", "--repair"], text);
    assert_eq!((run.status, run.stdout.trim()), (1, hex(&request).as_str()), "{}", run.stderr);
    assert!(run.stderr.contains("message 2 is not printed"), "{}", run.stderr);
}

#[test]
fn a_malformed_frame_is_not_joined_to_its_neighbours() {
    let frames = api_versions(26442, &[0, 0, 35]);
    let frames = [frames.clone(), frames].concat();
    let log = frames.iter().map(|frame| format!("DEBUG b'{}'\n", frame.escape_ascii()));
    for text in [paste(&frames, "\n\n"), log.collect()] {
        let run = kafscope(&["decode", "--json"], text);
        assert_eq!(run.stdout.lines().count(), 4, "{}", run.stdout);
        assert!(!run.stderr.contains("joined"), "{}", run.stderr);
    }
}
