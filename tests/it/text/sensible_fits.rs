//! Among the types and versions that fit exactly, the one whose values make sense wins.

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    payload::{encoded, hex},
    planted_secrets::framed,
    program::{decoded_items, kafscope},
    random::{Random, api_plans, example_body},
    sweep,
};

fn lone(name: &str, version: i16, id: i32, values: &Json) -> Json {
    let frame = framed(&[&id.to_be_bytes(), &encoded(name, version, values)]);
    decoded_items(&[], hex(&frame)).remove(0)
}

fn is_guess(item: &Json) -> bool {
    item["identification"]["confidence"] == "low"
}

fn metadata_keeps_its_replicas(n_rounds: usize) {
    let mut random = Random(21);
    for _ in 0..n_rounds {
        let (broker, version) = (random.below(2), [5, 7][random.below(2)]);
        let mut partition =
            json!({"LeaderId": broker, "ReplicaNodes": [broker], "IsrNodes": [broker]});
        if version == 7 {
            partition["LeaderEpoch"] = random.below(3).into();
        }
        if random.below(4) == 0 {
            (partition["ErrorCode"], partition["LeaderId"], partition["IsrNodes"]) =
                (json!(5), json!(-1), json!([]));
        }
        let values = json!({
            "Brokers": [{"NodeId": broker, "Host": format!("{}.example", random.word()), "Port": 9092}],
            "Topics": [{"Name": format!("{}-events", random.word()), "Partitions": [partition]}],
        });
        let item = lone("MetadataResponse", version, 3, &values);
        let read = &item["value"]["Topics"][0]["Partitions"][0];
        let is_leaderless = read["LeaderId"] == -1;
        assert!(
            read["ReplicaNodes"] == json!([broker]) || is_leaderless && is_guess(&item),
            "{version}: {values}"
        );
    }
}
sweep::property!(metadata_keeps_its_replicas, quick: 4, slow: 100);

#[test]
fn versions_with_different_values_are_a_guess() {
    // Versions 1 and 2 have the same fields.
    let groups = json!({"Groups": [{"GroupId": "billing", "ProtocolType": "consumer"}]});
    assert!(!is_guess(&lone("ListGroupsResponse", 1, 3, &groups)));
    // Without a leader, no rule tells a leader epoch of 1 from one replica.
    let partition = json!({"ErrorCode": 5, "LeaderId": -1, "ReplicaNodes": [0]});
    let brokers = json!([{"NodeId": 1, "Host": "broker.example", "Port": 9092}]);
    let values =
        json!({"Brokers": brokers, "Topics": [{"Name": "invoices", "Partitions": [partition]}]});
    assert!(is_guess(&lone("MetadataResponse", 5, 3, &values)));
}

#[test]
fn a_subscription_may_follow_its_length() {
    let topics = json!({"Topics": ["invoices"], "UserData": ""});
    let subscription = [vec![0, 0], encoded("ConsumerProtocolSubscription", 0, &topics)].concat();
    let text = hex(&framed(&[&subscription]));
    for args in [&[][..], &["--as", "ConsumerProtocolSubscription"]] {
        let run = kafscope(&[&["decode"], args].concat(), &text);
        assert!(run.stdout.starts_with("ConsumerProtocolSubscription"), "{}", run.stdout);
        assert!(
            run.stdout.contains("\"invoices\"") && !run.stdout.contains("error"),
            "{}",
            run.stdout
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_response_with_correlation_id_zero_is_no_subscription() {
    for plan in api_plans(Direction::Response).filter(|plan| !plan.body.flexible) {
        let text = hex(&framed(&[&[0; 4], &example_body(plan)]));
        let name = &decoded_items(&[], text)[0]["name"];
        assert!(
            !name.as_str().unwrap_or_default().contains("Protocol"),
            "{} {}: {name}",
            plan.name,
            plan.version
        );
    }
}

#[test]
fn an_absurd_time_counts_against_a_type() {
    let idle = lone("FetchResponse", 11, 5_120, &json!({"SessionId": 1_288_374_650}));
    assert_eq!(idle["api"], "Fetch");
    let renewed = json!({"ExpiryTimestampMs": 1_799_000_000_000_i64});
    let api = &lone("RenewDelegationTokenResponse", 1, 5_120, &renewed)["api"];
    assert!(api.as_str().unwrap().ends_with("DelegationToken"), "{api}");
}

#[test]
fn the_errors_are_those_of_the_framing_that_the_tree_shows() {
    let run = kafscope(&["decode", "--request", "--wide"], "00000000 0010 0000 0000000c");
    assert!(
        run.stdout.contains("16 (ListGroups)") && !run.stdout.contains("Acks"),
        "{}",
        run.stdout
    );
    // This Produce request really has no size.
    let bare =
        kafscope(&["decode", "--request", "--wide"], "0000 0003 00000007 0003 617070 ffff 00");
    assert!(bare.stdout.contains("Acks") && !bare.stdout.contains("+-- Frame"), "{}", bare.stdout);
}

#[test]
#[ignore = "slow"]
fn a_labelled_body_is_diagnosed_but_a_cut_one_only_possibly() {
    let configs = json!([{"Name": "retention.ms", "Value": "86400000"}, {"Name": "cleanup.policy", "Value": "delete"}]);
    let values =
        json!({"Resources": [{"ResourceType": 2, "ResourceName": "invoices", "Configs": configs}]});
    let body = encoded("AlterConfigsRequest", 2, &values);
    let decode = |bytes: &[u8]| {
        kafscope(
            &["decode"],
            format!(
                "alterConfigsRequestV2 = []byte{{{}}}",
                format!("{bytes:?}").trim_matches(['[', ']'])
            ),
        )
        .stdout
    };
    let end_of = |text: &str| memchr::memmem::find(&body, text.as_bytes()).unwrap() + text.len();
    let mut faulty = body.clone();
    faulty.remove(end_of("delete"));
    faulty.remove(end_of("86400000"));
    assert!(decode(&faulty).contains("tagged-fields byte"), "{}", decode(&faulty));
    for len in end_of("86400000")..body.len() {
        let text = decode(&body[..len]);
        assert!(
            text.lines().all(|line| !line.contains("[diagnosis]") || line.contains("possibly")),
            "{text}"
        );
    }
}

#[test]
fn tagged_fields_that_are_written_inline_are_one_fault() {
    let request = framed(&[
        b"\0\x01\0\x0c\0\0\0\x05\0\x03app\0",
        &encoded("FetchRequest", 12, &json!({"Topics": [{"Topic": "orders", "Partitions": [{}]}]})),
    ]);
    let partition =
        json!({"HighWatermark": 6, "LastStableOffset": 6, "LogStartOffset": 0, "Records": ""});
    let values = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
    let mut body = encoded("FetchResponse", 12, &values);
    // DivergingEpoch, CurrentLeader and SnapshotId follow the three offsets.
    let at = memchr::memmem::find(&body, b"orders").unwrap() + 6 + 1 + 6 + 24;
    body.splice(at..at, [&[0xff; 12][..], &[0], &[0xff; 8], &[0], &[0xff; 12], &[0]].concat());
    let text = format!("{}\n{}", hex(&request), hex(&framed(&[&[0, 0, 0, 5, 0], &body])));
    let shown = kafscope(&["decode", "--wide"], &text).stdout;
    assert!(shown.contains("DivergingEpoch is written as an ordinary field"), "{shown}");
    assert_eq!(shown.matches("[diagnosis]").count(), 1, "{shown}");
    let sound = framed(&[&[0, 0, 0, 5, 0], &encoded("FetchResponse", 12, &values)]);
    assert!(
        kafscope(&["decode", "--repair", "--reading", "1"], text).stdout.contains(&hex(&sound))
    );
}

#[test]
fn plain_varints_are_repaired_beside_null_keys() {
    let request = "0000007c000000090000000100046d696e650000ffff00000bb802076f7264657273020000000056000000000000\
        000000000049ffffffff02d033e2aa000000000001000001a2f6ad4a17000001a2f6ad4a17ffffffffffffffffffffffffff\
        ff000000020b000000010568656c6c6f000b0000010105776f726c6400000000";
    let repaired = kafscope(&["decode", "--repair"], request).stdout;
    for value in [b"hello", b"world"] {
        assert!(repaired.contains(&format!("010a{}", hex(value))), "{repaired}");
    }
}

#[test]
fn readings_start_differently_and_are_whole_with_wide() {
    let response = "0000006b00000002000000000002000000010a31\
        32372e302e302e3100007932000004746f7900000001020000076f72646572737a1c52f04b8e4d339c610e5fa2b4c8d6000200\
        00000000000000000100000000000000010000000100000001000000010000000000800000000000";
    let shown = kafscope(
        &["decode", "--wide", "--response", "--api", "Metadata", "--version", "12"],
        response,
    )
    .stdout;
    let (_, readings) = shown.split_once("possibly one of these").unwrap();
    let numbered = readings.lines().filter(|line| line.trim_start().starts_with(char::is_numeric));
    let starts = Vec::from_iter(numbered.map(|line| &line[5..40]));
    assert!(starts.len() > 2, "{readings}");
    assert_eq!(std::collections::BTreeSet::from_iter(&starts).len(), starts.len(), "{readings}");
    assert!(!readings.contains("..."), "{readings}");
}

#[test]
fn a_certain_pairing_gets_no_note() {
    assert_eq!(kafscope(&["decode", "samples/request-and-response.txt"], "").stderr, "");
    assert_eq!(kafscope(&["decode", "samples/two-faults.txt"], "").stderr, "");
}
