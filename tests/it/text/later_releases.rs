//! A version just above the newest may be from a later Kafka release.

use std::fs;

use kafscope::internals::{
    encode::request_frame,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::json;

use crate::support::{
    payload::hex,
    program::{decoded_items, kafscope},
    random::{Random, example_body},
    sweep,
};

fn only_a_distant_version_is_a_fault(n_rounds: usize) {
    let (catalogue, mut random) = (Catalogue::current(), Random(51));
    let apis = ApiKey::all().filter(|api| api.name() != Some("ApiVersions"));
    for api in sweep::sample(apis.collect(), n_rounds, &mut random) {
        let newest = catalogue.api(api, Direction::Request).unwrap().ever.max;
        let body = example_body(catalogue.api_plan(api, Direction::Request, newest).unwrap());
        let mut frame = request_frame(catalogue, api, newest, 7, Some("billing-1"), &body);
        frame[6..8].copy_from_slice(&(newest + 1 + random.below(2) as i16).to_be_bytes());
        let shown = kafscope(&["decode", "--wide"], hex(&frame)).stdout;
        assert!(shown.contains("later Kafka release"), "{shown}");
        assert!(
            shown.lines().all(|line| !line.contains("[diagnosis]") || line.contains("possibly")),
            "{shown}"
        );
        let repair = kafscope(&["decode", "--repair", "--show-secrets"], hex(&frame));
        assert_eq!((repair.status, repair.stdout.as_str()), (1, ""), "{api}");
        frame[6..8].copy_from_slice(&26_442_i16.to_be_bytes());
        assert!(
            !kafscope(&["decode", "--request", "--wide"], hex(&frame))
                .stdout
                .contains("later Kafka"),
            "{api}"
        );
    }
}
sweep::property!(only_a_distant_version_is_a_fault, quick: 2, slow: 100);

/// Heartbeat version 5, with a UUID in tag 0 of its header.
const NEXT_HEARTBEAT: &str = "0000002a000c00050000001f0003617070010010 7c41d09a52be4f6381aa0e5d39c7f214 0267 00000004 026d 00 00";

#[test]
fn the_version_is_lowered_only_for_a_chosen_reading() {
    let repaired = kafscope(&["decode", "--repair", "--reading", "1"], NEXT_HEARTBEAT).stdout;
    assert!(repaired.contains("000c0004"), "{repaired}");
}

#[test]
fn loaded_definitions_choose_the_header_and_name_its_tags() {
    let field = |name, ty, versions| json!({"name": name, "type": ty, "versions": versions});
    let header = json!({"type": "header", "name": "RequestHeader", "validVersions": "1-3", "flexibleVersions": "2+", "fields": [
        field("RequestApiKey", "int16", "0+"), field("RequestApiVersion", "int16", "0+"), field("CorrelationId", "int32", "0+"),
        {"name": "ClientId", "type": "string", "versions": "1+", "nullableVersions": "1+", "flexibleVersions": "none"},
        {"name": "InstanceId", "type": "uuid", "versions": "3+", "taggedVersions": "3+", "tag": 0}]});
    let request = json!({"type": "request", "apiKey": 12, "name": "HeartbeatRequest", "validVersions": "0-5",
        "flexibleVersions": "4+", "headerVersions": {"0-3": "1", "4": "2", "5+": "3"}, "fields": [
        field("GroupId", "string", "0+"), field("GenerationId", "int32", "0+"), field("MemberId", "string", "0+"),
        {"name": "GroupInstanceId", "type": "string", "versions": "3+", "nullableVersions": "3+"}]});
    let directory = tempfile::tempdir().unwrap();
    for definition in [&header, &request] {
        let name = format!("{}.json", definition["name"].as_str().unwrap());
        fs::write(directory.path().join(name), definition.to_string()).unwrap();
    }
    let schemas = ["--schemas", directory.path().to_str().unwrap()];
    let item = decoded_items(&schemas, NEXT_HEARTBEAT).remove(0);
    assert_eq!((&item["header_version"], &item["problems"]), (&json!(3), &json!([])));
    let shown = kafscope(&[&["decode"], &schemas[..]].concat(), NEXT_HEARTBEAT).stdout;
    assert!(shown.contains("InstanceId") && shown.contains("7c41d09a-52be"), "{shown}");
}
