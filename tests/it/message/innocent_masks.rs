//! Messages without a secret get no mask, however much their names and ids resemble a token.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use kafscope::internals::{
    encode::{body, request_frame, response_frame},
    render::framed_tree,
    schema::{ApiKey, Catalogue, Direction, Plan, StructPlan, TypePlan},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    payload::{encoded, hex, plan},
    planted_secrets::{connected, framed},
    program::kafscope,
    random::{Random, api_plans},
    sweep,
};

/// Parts of the names of the APIs that carry secrets.
const WITH_SECRETS: [&str; 5] = ["Sasl", "Token", "Configs", "Scram", "Envelope"];

/// A member id of KIP-848, or a name whose length is a printable byte.
fn name(random: &mut Random) -> String {
    if random.below(3) == 0 {
        return URL_SAFE_NO_PAD.encode(random.bytes(16));
    }
    let (len, mut name) = (32 + random.below(90), String::new());
    while name.len() < len {
        name += &format!("{}-", random.word());
    }
    name
}

fn values(structure: &StructPlan, random: &mut Random) -> Json {
    let fields = structure.fields.iter().filter(|field| field.field.name != "Configs");
    fields.filter_map(|field| Some((field.field.name.clone(), value(&field.ty, random)?))).collect()
}

fn value(ty: &TypePlan, random: &mut Random) -> Option<Json> {
    Some(match ty {
        TypePlan::String => name(random).into(),
        TypePlan::Uuid => hex(&random.bytes(16)).into(),
        TypePlan::Int16 => [0, random.below(120)][random.below(2)].into(),
        TypePlan::Int32 | TypePlan::Int64 => [3, 64, random.below(6000)][random.below(3)].into(),
        TypePlan::Struct(structure) => values(structure, random),
        TypePlan::Array(element) => {
            let is_list_of_ids = matches!(element.ty, TypePlan::Int32);
            let len = 1 + random.below(if is_list_of_ids { 2 } else { 5 });
            (0..len).map(|_| value(&element.ty, random)).collect::<Option<_>>()?
        }
        _ => return None,
    })
}

/// A request and its response in the version of `request`.
fn exchange(request: &'static Plan, random: &mut Random) -> [Vec<u8>; 2] {
    let (catalogue, api, version) = (Catalogue::current(), request.api().unwrap(), request.version);
    let response = catalogue.api_plan(api, Direction::Response, version).unwrap();
    let [request, response] =
        [request, response].map(|plan| body(plan, &values(&plan.body, random)).unwrap());
    let (id, client_id) = (random.below(256) as i32, name(random));
    [
        request_frame(catalogue, api, version, id, Some(&client_id), &request),
        response_frame(catalogue, api, version, id, &response),
    ]
}

fn innocent_plans() -> impl Iterator<Item = &'static Plan> {
    let has_secrets = |plan: &Plan| WITH_SECRETS.iter().any(|part| plan.name.contains(part));
    api_plans(Direction::Request).filter(move |plan| !has_secrets(plan))
}

#[track_caller]
fn assert_unmasked(output: &str) {
    assert!(!output.is_empty());
    // A few numbers without their request can also be a valid SaslAuthenticate response.
    let mut lines = output.lines().filter(|line| !line.contains(r#""api":"SaslAuthenticate""#));
    assert_eq!(lines.find(|line| line.contains("secrets_hidden")), None);
}

fn decoded(frames: &[&[u8]]) -> String {
    let text = Vec::from_iter(frames.iter().map(|frame| hex(frame))).join("\n");
    kafscope(&["decode", "--json"], text).stdout
}

#[test]
#[ignore = "slow"]
fn valid_messages_of_every_api_are_not_masked_in_captures() {
    let mut random = Random(84);
    for _ in 0..sweep::size(1, 8) {
        let (mut matched, mut unmatched) = (Traffic::new(), connected());
        for plan in innocent_plans() {
            let [request, response] = exchange(plan, &mut random);
            matched.send(1, Direction::Request, &request);
            matched.send(1, Direction::Response, &response);
            unmatched.send(1, Direction::Response, &response);
        }
        for traffic in [matched, unmatched] {
            let shown = traffic.run(&["show", "--filter", "true", "--json"]).stdout;
            assert!(shown.lines().count() >= innocent_plans().count());
            assert_unmasked(&shown);
        }
    }
}

#[test]
#[ignore = "slow"]
fn valid_responses_are_not_masked_in_pastes_without_their_request() {
    let mut random = Random(85);
    let mut plans = sweep::sample(innocent_plans().collect(), 8, &mut random);
    plans.extend([plan("ConsumerGroupHeartbeatRequest", 1), plan("ShareGroupHeartbeatRequest", 1)]);
    for plan in plans {
        assert_unmasked(&decoded(&[&exchange(plan, &mut random)[1]]));
    }
}

/// The length 04 and the error code 00 10 are a config record's header, apart from its first byte.
#[test]
fn three_groups_with_an_error_are_not_a_config_record() {
    let group = json!({"ErrorCode": 16, "GroupId": "billing", "GroupState": "Dead"});
    let values = json!({"Groups": [group, group, group]});
    let body = encoded("ConsumerGroupDescribeResponse", 0, &values);
    let mut traffic = connected();
    traffic.send(1, Direction::Response, &framed(&[&[0, 0, 0, 7, 0], &body]));
    let shown = traffic.run(&["show", "--filter", "true", "--json"]).stdout;
    assert!(shown.contains("Dead"), "{shown}");
    assert_unmasked(&shown);
}

/// A partition above 255 leaves few zeros between two topic ids.
#[test]
fn topic_ids_and_names_after_a_name_of_22_characters_are_not_a_token() {
    let mut random = Random(86);
    let mut traffic = connected();
    for name_len in (12..32).cycle().take(100) {
        let mut topic = || {
            let name = &URL_SAFE_NO_PAD.encode(random.bytes(24))[..name_len];
            json!({"TopicId": hex(&random.bytes(16)), "TopicName": name, "Partitions": [1234]})
        };
        let member = json!({
            "SubscribedTopicRegex": "payments-settlement-eu",
            "Assignment": {"TopicPartitions": [topic(), topic()]},
        });
        let values = json!({"Groups": [{"GroupId": "g", "Members": [member]}]});
        let body = encoded("ConsumerGroupDescribeResponse", 0, &values);
        traffic.send(1, Direction::Response, &framed(&[&[0, 0, 0, 7, 0], &body]));
    }
    assert_unmasked(&traffic.run(&["show", "--filter", "true", "--json"]).stdout);
}

#[test]
fn no_correlation_id_turns_long_names_into_a_plain_token() {
    let values = json!({"GroupId": "payments-settlement-ledger-eu-west-1", "MemberId": "m"});
    let body = [encoded("LeaveGroupRequest", 1, &values), vec![0]].concat();
    let (api, client_id) = (ApiKey::parse("LeaveGroup").unwrap(), "consumer-".repeat(5));
    let mut traffic = connected();
    for id in 80..90 {
        let frame = request_frame(Catalogue::current(), api, 1, id, Some(&client_id), &body);
        traffic.send(1, Direction::Request, &frame);
    }
    assert_unmasked(&traffic.run(&["show", "--filter", "true", "--json"]).stdout);
}

#[test]
fn equal_or_long_names_in_a_cut_request_are_not_a_plain_token() {
    let (catalogue, mut random) = (Catalogue::current(), Random(87));
    let api = ApiKey::parse("LeaveGroup").unwrap();
    for _ in 0..2_000 {
        let group = name(&mut random);
        // The last byte before the group's name may be its length.
        let prefix = format!("app{}", char::from(group.len().clamp(32, 126) as u8));
        let client_id = [group.clone(), prefix + &group, name(&mut random)];
        let client_id = &client_id[random.below(3)];
        let member = format!("{client_id}-e13a38a9-55d0-41b8-8e86-5b06e29d4c3e");
        let values = json!({"GroupId": group, "MemberId": member});
        let (body, id) = (encoded("LeaveGroupRequest", 1, &values), random.below(256) as i32);
        let frame = request_frame(catalogue, api, 1, id, Some(client_id), &body);
        let frame = framed(&[&frame[4..frame.len() - 1 - random.below(member.len())]]);
        let (tree, _) = framed_tree(catalogue, api, Direction::Request, 1, frame.clone());
        assert!(tree.has_errors() && tree.hidden().is_empty(), "{}", hex(&frame));
    }
}

#[test]
fn lists_of_long_names_with_a_trailing_byte_are_not_a_plain_token() {
    let (catalogue, mut random) = (Catalogue::current(), Random(88));
    let api = ApiKey::parse("Metadata").unwrap();
    for _ in 0..500 {
        let mut topic =
            || json!({"Name": format!("prod.eu-west-1.payments.ledger.{}", random.word())});
        let values = json!({"Topics": [topic(), topic(), topic(), topic(), topic()]});
        let (version, id) = ([4, 9][random.below(2)], random.below(256) as i32);
        let body = [encoded("MetadataRequest", version, &values), vec![0]].concat();
        let frame = request_frame(catalogue, api, version, id, Some(&name(&mut random)), &body);
        let (tree, _) = framed_tree(catalogue, api, Direction::Request, version, frame.clone());
        assert!(tree.has_errors() && tree.hidden().is_empty(), "{}", hex(&frame));
    }
}

#[test]
fn text_with_the_attribute_names_of_scram_is_not_masked() {
    let digest = format!("{}=", "dGhp".repeat(11).split_at(43).0);
    for text in [
        format!("rev={digest}"),
        format!("page=2&v={digest}"),
        "v=dGhpcyBpcyBhIGN1cnNvciBmb3IgYSBwYWdlLg==".to_owned(),
        "c=prod,p=payments-settlement-service".to_owned(),
    ] {
        let partition = json!({"CommittedMetadata": text});
        let values = json!({"GroupId": "g", "Topics": [{"Name": "t", "Partitions": [partition]}]});
        let (api, body) =
            (ApiKey::parse("OffsetCommit").unwrap(), encoded("OffsetCommitRequest", 8, &values));
        let frame = request_frame(Catalogue::current(), api, 8, 1, Some(&text), &body);
        assert_unmasked(&decoded(&[&frame]));
    }
}

#[test]
fn two_topics_of_a_malformed_create_topics_response_are_not_a_sensitive_config() {
    let topic = |name: &str| [&[name.len() as u8 + 1], name.as_bytes(), &[0, 0, 1, 1, 0]].concat();
    let response =
        framed(&[&[0, 0, 0, 7, 0, 0, 0, 0, 0, 3], &topic("stamps"), &topic("letters"), &[0]]);
    let args = ["decode", "--json", "--response", "--api", "CreateTopics", "--version", "5"];
    assert_unmasked(&kafscope(&args, hex(&response)).stdout);
}
