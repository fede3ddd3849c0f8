//! Checks that the fast paths extract the same facts as the decoder.

use serde_json::json;

use super::*;
use crate::protocol::encode::{body, request_frame, response_frame};
use crate::protocol::schema::request_header_version;

#[test]
fn topic_ids_are_listed_by_name_once_the_name_is_known() {
    let catalogue = Catalogue::current();
    let id = "0f0e0d0c-0b0a-0908-0706-050403020100";
    let plan = |api, direction, version| catalogue.api_plan(api, direction, version).unwrap();
    let metadata = ApiKey(3);
    let response = response_frame(
        catalogue,
        metadata,
        12,
        1,
        &body(
            plan(metadata, Direction::Response, 12),
            &json!({"Topics": [{"Name": "orders", "TopicId": id}]}),
        )
        .unwrap(),
    );
    let fetch = request_frame(
        catalogue,
        ApiKey::FETCH,
        13,
        2,
        None,
        &body(plan(ApiKey::FETCH, Direction::Request, 13), &json!({"Topics": [{"TopicId": id}]}))
            .unwrap(),
    );
    let topics = |summariser: &mut SchemaSummariser| {
        let mut facts = Facts::default();
        let mut sink = summariser.sink(&mut facts);
        request(catalogue, Framing::Sized, &fetch, &mut sink);
        facts.topics().map(str::to_owned).collect::<Vec<_>>()
    };
    let mut summariser = SchemaSummariser::new(catalogue);
    assert_eq!(topics(&mut summariser), ["Dw4NDAsKCQgHBgUEAwIBAA"]);
    let mut facts = Facts::default();
    summariser.response(3, 12, &response, &mut facts);
    let name = ClusterFact::Topic { id: id.parse().unwrap(), name: "orders" };
    assert_eq!(facts.names().collect::<Vec<_>>(), [name]);
    assert_eq!(topics(&mut summariser), ["orders"]);
}

/// The facts of a frame from the fast path, if it applies, and from the general path.
fn facts_by_both_paths(
    summariser: &mut SchemaSummariser,
    frame: &[u8],
    api: ApiKey,
    direction: Direction,
    version: i16,
) -> (Option<Facts>, Facts) {
    let catalogue = summariser.catalogue;
    let (mut fast, mut general) = (Facts::default(), Facts::default());
    let body = match direction {
        Direction::Response => summariser.bodies.response(api, version, frame),
        Direction::Request => {
            let definition = catalogue.api(api, direction).unwrap();
            let head = RequestHeader {
                api_key: api.0,
                version,
                correlation_id: 1,
                client_id: None,
                body_at: match request_header_version(definition, version) {
                    0 => 12,
                    1 => 14,
                    _ => 15,
                },
            };
            summariser.bodies.request(&head, frame)
        }
    };
    let is_fast = summariser.try_fast_path(body, direction, &mut fast);
    let mut sink = summariser.sink(&mut general);
    match direction {
        Direction::Request => drop(request(catalogue, Framing::Sized, frame, &mut sink)),
        Direction::Response => {
            drop(response(catalogue, Framing::Sized, frame, api, version, &mut sink))
        }
    }
    (is_fast.then_some(fast), general)
}

#[test]
#[ignore = "slow"]
fn fast_path_matches_general_path() {
    let catalogue = Catalogue::current();
    let mut summariser = SchemaSummariser::new(catalogue);
    let (mut n_fast, mut n_all) = (0, 0);
    for api in ApiKey::all() {
        for direction in [Direction::Request, Direction::Response] {
            let definition = catalogue.api(api, direction).unwrap();
            for version in definition.ever.iter() {
                let plan = catalogue.api_plan(api, direction, version).unwrap();
                let body = crate::protocol::encode::smallest(plan);
                let frame = match direction {
                    Direction::Request => request_frame(catalogue, api, version, 1, None, &body),
                    Direction::Response => response_frame(catalogue, api, version, 1, &body),
                };
                let from = frame.len() - body.len();
                for at in from..frame.len() {
                    for value in [frame[at], 0, 1, 2, 0x7f, 0x80, 0xff] {
                        let mut frame = frame.clone();
                        frame[at] = value;
                        let (fast, general) =
                            facts_by_both_paths(&mut summariser, &frame, api, direction, version);
                        n_all += 1;
                        if let Some(fast) = fast {
                            n_fast += 1;
                            let case = format!("{api} {version} {direction:?} {frame:02x?}");
                            assert_eq!(fast, general, "{case}");
                        }
                    }
                }
            }
        }
    }
    assert!(n_fast * 3 > n_all, "{n_fast} of {n_all}");
}

#[test]
fn fast_path_finds_the_same_names() {
    let catalogue = Catalogue::current();
    let mut summariser = SchemaSummariser::new(catalogue);
    let mut n_names = 0;
    for api in ApiKey::all() {
        let definition = catalogue.api(api, Direction::Response).unwrap();
        for version in definition.ever.iter() {
            let plan = catalogue.api_plan(api, Direction::Response, version).unwrap();
            let frame = crate::protocol::encode::example_frame(catalogue, plan).unwrap();
            let (fast, general) =
                facts_by_both_paths(&mut summariser, &frame, api, Direction::Response, version);
            // Only the fast path decodes the records of the metadata log.
            if general.records > 0 && general.topics().eq([Cluster::METADATA_LOG]) {
                continue;
            }
            n_names += general.names().len();
            assert_eq!(fast, Some(general), "{api} {version}");
        }
    }
    assert!(n_names > 20, "{n_names}");
}

#[test]
fn fast_path_counts_the_same_records() {
    let catalogue = Catalogue::current();
    let mut summariser = SchemaSummariser::new(catalogue);
    let plan = catalogue.api_plan(ApiKey::PRODUCE, Direction::Request, 9);
    let batch = |offset: i64, attributes: i16| {
        json!({"base_offset": offset, "attributes": attributes,
            "records": [{"value": "6b"}, {"value": "61"}, {"value": "66"}]})
    };
    let json = json!({"Acks": -1, "TimeoutMs": 1, "TopicData": [
        {"Name": "orders", "PartitionData": [
            {"Index": 0, "Records": [batch(0, 0)]},
            {"Index": 1, "Records": [batch(3, 1)]},
            {"Index": 2, "Records": [batch(6, 0)]}]}]});
    let body = body(plan.unwrap(), &json).unwrap();
    let original = request_frame(catalogue, ApiKey::PRODUCE, 9, 1, None, &body);
    let mut n_records = Vec::new();
    for at in original.len() - body.len()..original.len() {
        for bit in 0..8 {
            let mut frame = original.clone();
            frame[at] ^= 1 << bit;
            let (fast, general) = facts_by_both_paths(
                &mut summariser,
                &frame,
                ApiKey::PRODUCE,
                Direction::Request,
                9,
            );
            if let Some(fast) = fast {
                assert_eq!(fast, general, "bit {bit} of byte {at}");
                n_records.push((fast.records, fast.problems));
            }
        }
    }
    // A damaged batch is reported, and the other batches are still counted.
    assert!(n_records.contains(&(9, 0)) && n_records.contains(&(9, 1)));
}

/// The facts of a frame that is split in two at `at`; `None` if it has to be reassembled.
fn in_pieces(
    summariser: &mut SchemaSummariser,
    (frame, at): (&[u8], usize),
    api: ApiKey,
    direction: Direction,
    version: i16,
    body_at: usize,
) -> Option<Facts> {
    let (first, rest) = frame.split_at(at);
    let (pieces, mut facts) = ([first, rest], Facts::default());
    let pieces = Pieces::new(&pieces);
    let is_done = match direction {
        Direction::Response => summariser.response_in_pieces(api.0, version, pieces, &mut facts),
        Direction::Request => {
            let head = RequestHeader {
                api_key: api.0,
                version,
                correlation_id: 1,
                client_id: None,
                body_at: body_at as u32,
            };
            summariser.request_in_pieces(&head, pieces, &mut facts)
        }
    };
    is_done.then_some(facts)
}

#[test]
fn split_frames_have_the_same_facts_at_every_split_point() {
    let catalogue = Catalogue::current();
    let mut summariser = SchemaSummariser::new(catalogue);
    let mut n_done = 0;
    for api in ApiKey::all() {
        for direction in [Direction::Request, Direction::Response] {
            let definition = catalogue.api(api, direction).unwrap();
            let version = definition.ever.iter().last().unwrap();
            let plan = catalogue.api_plan(api, direction, version).unwrap();
            let body = crate::protocol::encode::smallest(plan);
            let frame = match direction {
                Direction::Request => request_frame(catalogue, api, version, 1, None, &body),
                Direction::Response => response_frame(catalogue, api, version, 1, &body),
            };
            let body_at = frame.len() - body.len();
            let (fast, _) = facts_by_both_paths(&mut summariser, &frame, api, direction, version);
            // Such a request is reassembled, because its response needs its protocol type.
            let is_group_request = direction == Direction::Request && states_group_type(api);
            let fast = fast.filter(|_| !is_group_request);
            for at in 0..=frame.len() {
                let split = (&frame[..], at);
                let pieces = in_pieces(&mut summariser, split, api, direction, version, body_at);
                assert_eq!(pieces, fast, "{api} {version} {direction:?} split at {at}");
                n_done += usize::from(pieces.is_some());
            }
        }
    }
    assert!(n_done > 5_000, "{n_done}");
}

#[test]
fn records_in_split_frames_are_counted() {
    let catalogue = Catalogue::current();
    let mut summariser = SchemaSummariser::new(catalogue);
    let batch =
        |offset: i64| json!({"base_offset": offset, "records": [{"value": "6b"}, {"value": "61"}]});
    let produce = json!({"Acks": -1, "TimeoutMs": 1, "TopicData": [
        {"Name": "orders", "PartitionData": [
            {"Index": 0, "Records": [batch(0)]}, {"Index": 1, "Records": [batch(2)]}]}]});
    let fetch = json!({"Responses": [{"Topic": "orders", "Partitions": [
        {"PartitionIndex": 0, "Records": [batch(0), batch(2)]}]}]});
    let metadata = json!({"Responses": [{"Topic": "__cluster_metadata", "Partitions": [
        {"PartitionIndex": 0, "Records": [batch(0)]}]}]});
    for (api, direction, version, json, n_records) in [
        (ApiKey::PRODUCE, Direction::Request, 9, &produce, Some(4)),
        (ApiKey::FETCH, Direction::Response, 12, &fetch, Some(4)),
        // The content of these records is needed, so the frame must be reassembled.
        (ApiKey::FETCH, Direction::Response, 12, &metadata, None),
    ] {
        let plan = catalogue.api_plan(api, direction, version).unwrap();
        let body = body(plan, json).unwrap();
        let original = match direction {
            Direction::Request => request_frame(catalogue, api, version, 1, None, &body),
            Direction::Response => response_frame(catalogue, api, version, 1, &body),
        };
        let body_at = original.len() - body.len();
        // Split inside the records of the first partition.
        let at = original.len() - 75;
        let split = (&original[..], at);
        let facts = in_pieces(&mut summariser, split, api, direction, version, body_at);
        assert_eq!(facts.map(|facts| facts.records), n_records);
        let mut n_done = 0;
        for flipped in body_at..original.len() {
            let mut frame = original.clone();
            frame[flipped] ^= 0x10;
            let Some(facts) =
                in_pieces(&mut summariser, (&frame, at), api, direction, version, body_at)
            else {
                continue;
            };
            n_done += 1;
            let (_, general) =
                facts_by_both_paths(&mut summariser, &frame, api, direction, version);
            assert_eq!(facts, general, "byte {flipped}");
        }
        assert!(n_done > 0 || n_records.is_none());
    }
}
