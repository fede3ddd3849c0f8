//! `decode` says what a broker would reject, unless a capture shows that it did not; and it prints
//! each fault once.

use kafscope::internals::{
    encode::{body, request_frame},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
};
use kafscope::{DecodeOptions, decode_bytes};
use lz4_flex::frame::{BlockMode, FrameEncoder, FrameInfo};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, compress, message},
    capture_builder::{Traffic, lines},
    payload::{encoded, hex, plan},
    program::kafscope,
    random::{api_plans, example_body},
};

fn batch() -> Batch {
    Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"value"), &[])
}

fn request(acks: i16, records: Option<&[u8]>) -> Json {
    let partition = json!({ "Index": 0, "Records": records.map(hex) });
    json!({
        "TransactionalId": null, "Acks": acks, "TimeoutMs": 1000,
        "TopicData": [{ "Name": "orders", "PartitionData": [partition] }],
    })
}

fn frame(request: &Json) -> String {
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(ApiKey::PRODUCE, Direction::Request, 6).unwrap();
    hex(&request_frame(
        catalogue,
        ApiKey::PRODUCE,
        6,
        7,
        Some("shop"),
        &body(plan, request).unwrap(),
    ))
}

/// A batch whose first `len` bytes of records are in one LZ4 frame, and the rest in another.
fn two_lz4_frames(len: usize) -> Batch {
    let records = batch().records;
    let frames = [&records[..len], &records[len..]].map(|part| compress(Codec::Lz4, part));
    Batch { attributes: 3, records: frames.concat(), ..batch() }
}

/// Requests that Kafka rejects, each with the end of the path of its faulty field.
fn rejected() -> Vec<(Json, &'static str)> {
    let with = |batch: Batch| request(1, Some(&batch.bytes()));
    let info = FrameInfo::new().block_mode(BlockMode::Linked);
    let mut linked = FrameEncoder::with_frame_info(info, Vec::new());
    std::io::Write::write_all(&mut linked, &batch().records).unwrap();
    vec![
        (request(2, Some(&batch().bytes())), "Acks"),
        (with(Batch { base_offset: 5, ..batch() }), "base_offset"),
        (with(Batch { attributes: 0x10, ..batch() }), "attributes"),
        (with(Batch::new(0, 0)), "records_count"),
        (with(Batch { attributes: 3, records: linked.finish().unwrap(), ..batch() }), "records"),
        (with(two_lz4_frames(0)), "records"),
        (with(two_lz4_frames(5)), "records"),
        (with(batch().compressed(Codec::Zstd)), "Records"),
    ]
}

fn problems(line: &Json) -> Vec<(&str, &str)> {
    let problems = line["problems"].as_array().unwrap().iter();
    problems.map(|it| (it["severity"].as_str().unwrap(), it["path"].as_str().unwrap())).collect()
}

#[test]
fn a_rejected_field_is_a_problem_and_is_not_passed_by_the_repair() {
    let errors = rejected().into_iter().map(|(request, field)| (request, field, "error"));
    for (request, field, severity) in errors.chain([(request(1, None), "Records", "note")]) {
        let decoded = lines(&kafscope(&["decode", "--json"], frame(&request))).remove(0);
        let [(found, path)] = problems(&decoded)[..] else { panic!("{decoded}") };
        assert!(found == severity && path.ends_with(field), "{decoded}");
        let repair = kafscope(&["decode", "--repair"], frame(&request));
        assert_eq!((repair.status, repair.stdout.as_str()), (1, ""), "{field}");
    }
}

#[test]
#[ignore = "slow"]
fn an_accepted_request_has_no_error_and_its_records_are_counted() {
    for (request, field) in rejected() {
        for (code, severity) in [(0, "note"), (87, "error")] {
            let partition = json!({ "Index": 0, "ErrorCode": code, "BaseOffset": 3 });
            let response =
                json!({ "Responses": [{ "Name": "orders", "PartitionResponses": [partition] }] });
            let mut traffic = Traffic::new();
            traffic.exchange(1, "shop", ("Produce", 6), &request, &response);
            let shown = kafscope(&["show", "-", "1", "--request"], traffic.file()).stdout;
            assert!(shown.contains(&format!("{severity} [inconsistent]")), "{shown}");
            let findings = traffic.json(&["check"]);
            let is_malformed = findings.iter().any(|finding| finding["kind"] == "malformed");
            assert_eq!(is_malformed, code != 0, "{field}: {findings:?}");
            if code == 0 && field != "records_count" {
                let offsets = traffic.json(&["stats", "--by", "offsets"]);
                assert_eq!(offsets[0]["acknowledged"], 1, "{field}");
            }
        }
    }
}

#[test]
fn only_the_errors_that_follow_from_the_diagnosis_are_one_line() {
    let mut text = frame(&request(1, Some(&Batch { base_offset: 5, ..batch() }.bytes())));
    let size = u32::from_str_radix(&text[..8], 16).unwrap();
    text.replace_range(..8, &format!("{:08x}", size + 4));
    let decode = |flag| kafscope(&["decode", "--request", flag], &text).stdout;
    let short = decode("--only=tree");
    assert!(short.contains("error [frame-size] a strict receiver fails"), "{short}");
    assert!(short.contains("base_offset is 5") && !short.contains("[frame-size] ["), "{short}");
    assert!(decode("--strict").contains("[frame-size] ["));
    assert!(decode("--json").contains("\"frame-size\""));
}

fn decode_batch(batch: &Batch) -> Json {
    lines(&kafscope(&["decode", "--json"], frame(&request(1, Some(&batch.bytes()))))).remove(0)
}

#[test]
fn an_empty_lz4_frame_after_the_records_is_accepted() {
    assert_eq!(problems(&decode_batch(&two_lz4_frames(batch().records.len()))), []);
}

#[test]
fn a_timestamp_delta_is_called_a_timestamp_only_if_it_can_be_one() {
    let time = batch().base_timestamp;
    for (delta, is_timestamp) in [(0, false), (250, false), (time, true), (time + 250, true)] {
        let batch = Batch::new(0, time).record(delta, None, Some(b"value"), &[]);
        let said = decode_batch(&Batch { max_timestamp: delta, ..batch })["problems"].to_string();
        assert!(said.contains(&format!("max_timestamp is {delta},")), "{said}");
        assert_eq!(said.contains("timestamp_delta"), is_timestamp, "{said}");
    }
}

#[test]
#[ignore = "slow"]
fn invalid_client_software_is_reported_by_decode_show_and_check() {
    let catalogue = Catalogue::current();
    let plan = catalogue.plan("ApiVersionsRequest", 3).unwrap();
    for (name, version, expected) in [
        ("a", "1.0-RC.1", None),
        ("my client", "1", Some("ClientSoftwareName contains ' '")),
        ("café", "1", Some("ClientSoftwareName contains 'é'")),
        (".net", "1", Some("ClientSoftwareName starts with '.'")),
        ("lib", "1_0", Some("ClientSoftwareVersion contains '_'")),
        ("lib", "1-", Some("ClientSoftwareVersion ends with '-'")),
        ("lib", "", Some("ClientSoftwareVersion is empty")),
    ] {
        let request = json!({ "ClientSoftwareName": name, "ClientSoftwareVersion": version });
        let body = body(plan, &request).unwrap();
        let frame = request_frame(catalogue, ApiKey::API_VERSIONS, 3, 7, Some("shop"), &body);
        let [accepted, rejected] = [0, 42].map(|code| {
            let mut traffic = Traffic::new();
            traffic.exchange(
                1,
                "shop",
                ("ApiVersions", 3),
                &request,
                &json!({ "ErrorCode": code }),
            );
            traffic
        });
        for run in [
            kafscope(&["decode", "--json"], hex(&frame)),
            kafscope(&["show", "-", "1", "--json"], rejected.file()),
            kafscope(&["check", "-", "--json"], rejected.file()),
        ] {
            let is_reported = run.stdout.contains(expected.unwrap_or("but brokers"));
            assert_eq!(is_reported, expected.is_some(), "{request}: {}", run.stdout);
        }
        let findings = accepted.json(&["check"]);
        assert!(findings.iter().all(|finding| finding["kind"] != "malformed"), "{findings:?}");
    }
}

/// The severity and path of each problem of a request.
fn request_problems(api: ApiKey, version: i16, body: &[u8]) -> Vec<String> {
    let frame = request_frame(Catalogue::current(), api, version, 7, Some("shop"), body);
    let decoded = decode_bytes(&frame, &DecodeOptions::new()).unwrap().messages[0].to_json();
    problems(&decoded).into_iter().map(|(severity, path)| format!("{severity} {path}")).collect()
}

#[test]
fn a_value_outside_an_enumeration_and_a_required_zero_id_are_warnings() {
    let resource = |ty: i8| json!({ "Resources": [{ "ResourceType": ty, "ResourceName": "2" }] });
    let topic = |id: u128| json!({ "Topics": [{ "TopicId": format!("{id:032x}") }] });
    let batch = |ty: i8| {
        let partition = json!({ "AcknowledgementBatches": [{ "AcknowledgeTypes": [1, ty] }] });
        json!({ "Topics": [{ "TopicId": format!("{:032x}", 9), "Partitions": [partition] }] })
    };
    let acl = |field: &str, value: i8| {
        let mut acl = json!({"ResourceType": 2, "ResourcePatternType": 3, "Operation": 3, "PermissionType": 3});
        acl[field] = value.into();
        json!({ "Creations": [acl] })
    };
    let any = json!({"ResourceTypeFilter": 1, "PatternTypeFilter": 2, "Operation": 1, "PermissionType": 1});
    let element = "Topics[0].Partitions[0].AcknowledgementBatches[0].AcknowledgeTypes[1]";
    for (name, version, request, path) in [
        ("DescribeConfigs", 1, resource(4), None),
        ("DescribeConfigs", 1, resource(5), Some("Resources[0].ResourceType")),
        ("DescribeConfigs", 4, resource(0), Some("Resources[0].ResourceType")),
        ("CreateAcls", 1, acl("ResourcePatternType", 4), None),
        ("CreateAcls", 1, acl("ResourcePatternType", 1), Some("Creations[0].ResourcePatternType")),
        ("CreateAcls", 3, acl("ResourcePatternType", 2), Some("Creations[0].ResourcePatternType")),
        ("CreateAcls", 1, acl("ResourceType", 1), Some("Creations[0].ResourceType")),
        ("CreateAcls", 1, acl("Operation", 1), Some("Creations[0].Operation")),
        ("CreateAcls", 1, acl("PermissionType", 1), Some("Creations[0].PermissionType")),
        ("DeleteAcls", 1, json!({ "Filters": [any] }), None),
        ("ListOffsets", 5, json!({ "IsolationLevel": 0 }), None),
        ("ListOffsets", 5, json!({ "IsolationLevel": 2 }), Some("IsolationLevel")),
        ("FindCoordinator", 3, json!({ "KeyType": -1 }), Some("KeyType")),
        ("ShareAcknowledge", 2, batch(4), None),
        ("ShareAcknowledge", 2, batch(5), Some(element)),
        ("Fetch", 16, topic(9), None),
        ("Fetch", 16, topic(0), Some("Topics[0].TopicId")),
        ("OffsetCommit", 10, topic(0), Some("Topics[0].TopicId")),
        ("Metadata", 12, topic(0), None),
        ("DeleteTopics", 6, topic(0), None),
    ] {
        let plan = plan(&format!("{name}Request"), version);
        let found = request_problems(plan.api().unwrap(), version, &body(plan, &request).unwrap());
        let expected = Vec::from_iter(path.map(|path| format!("warning {path}")));
        assert_eq!(found, expected, "{name} {request}");
    }
}

#[test]
fn no_example_is_rejected() {
    for plan in api_plans(Direction::Request) {
        let found = request_problems(plan.api().unwrap(), plan.version, &example_body(plan));
        assert!(found.is_empty(), "{} {}: {found:?}", plan.name, plan.version);
    }
}

#[test]
fn a_produced_wrapper_must_have_the_magic_of_its_messages() {
    let [old, new] = [None, Some(1_700_000_000_000)];
    for (outer, inner) in [(old, [old; 2]), (new, [new; 2]), (old, [new; 2]), (new, [new, old])] {
        let set = [0, 1].map(|idx| message(idx as i64, 0, inner[idx], None, Some(b"value")));
        let wrapper = message(1, 1, outer, None, Some(&compress(Codec::Gzip, &set.concat())));
        let mut request = request(1, Some(&wrapper));
        request.as_object_mut().unwrap().remove("TransactionalId");
        let found = request_problems(ApiKey::PRODUCE, 2, &encoded("ProduceRequest", 2, &request));
        let warning = "warning TopicData[0].PartitionData[0].Records[0].magic";
        assert_eq!(found, Vec::from_iter((inner != [outer; 2]).then_some(warning)));
        let mut traffic = Traffic::new();
        traffic.ask(1, "shop", ("Produce", 2), &request);
        let report = traffic.run(&["check"]).stdout;
        assert_eq!(report.contains("an inner message has magic"), !found.is_empty(), "{report}");
    }
}
