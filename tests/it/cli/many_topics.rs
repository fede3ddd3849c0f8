//! Messages that name many topics say the right thing about each.

use std::collections::BTreeSet;

use serde_json::json;

use crate::support::{capture_builder::Traffic, random::Random};

fn failed_topics(traffic: &Traffic) -> BTreeSet<String> {
    let rows = traffic.json(&["stats", "--by=topic"]);
    let failed = rows.iter().filter(|row| row["by"] == "topic" && row["errors"] != 0);
    failed.map(|row| row["topic"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn an_error_belongs_to_its_own_topic() {
    let mut random = Random(6);
    for (api, array, name, partitions) in [
        (("Metadata", 12), "Topics", "Name", None),
        (("Metadata", 1), "Topics", "Name", Some("Partitions")),
        (("CreateTopics", 7), "Topics", "Name", None),
        (("DeleteTopics", 6), "Responses", "Name", None),
        (("CreatePartitions", 3), "Results", "Name", None),
        (("ElectLeaders", 2), "ReplicaElectionResults", "Topic", Some("PartitionResult")),
        (("DescribeTopicPartitions", 0), "Topics", "Name", Some("Partitions")),
    ] {
        let failed = BTreeSet::from_iter((0..3).map(|_| format!("t{}", random.below(8))));
        let topics = (0..8).map(|n| format!("t{n}")).map(|topic| {
            let code = 3 * i16::from(failed.contains(&topic));
            match partitions {
                Some(partitions) => json!({name: topic, partitions: [{}, {"ErrorCode": code}]}),
                None => json!({name: topic, "ErrorCode": code}),
            }
        });
        let mut traffic = Traffic::new();
        traffic.exchange(1, "admin", api, &json!({}), &json!({array: Vec::from_iter(topics)}));
        assert_eq!(failed_topics(&traffic), failed, "{api:?}");
    }
}

#[test]
fn an_error_of_the_whole_request_belongs_to_each_topic() {
    let mut traffic = Traffic::new();
    let request = json!({"TopicPartitions": [{"Topic": "a"}, {"Topic": "b"}]});
    traffic.exchange(1, "admin", ("ElectLeaders", 2), &request, &json!({"ErrorCode": 31}));
    assert_eq!(Vec::from_iter(failed_topics(&traffic)), ["a", "b"]);
}

#[test]
fn a_topic_selects_the_requests_about_its_configs() {
    let resources = [(2, "orders", 0), (4, "1", 31), (2, "audit", 3), (32, "orders", 30)];
    let asked = resources.map(|(ty, name, _)| json!({"ResourceType": ty, "ResourceName": name}));
    let results = resources.map(
        |(ty, name, code)| json!({"ResourceType": ty, "ResourceName": name, "ErrorCode": code}),
    );
    for (api, array) in [
        ("DescribeConfigs", "Results"),
        ("AlterConfigs", "Responses"),
        ("IncrementalAlterConfigs", "Responses"),
    ] {
        let mut traffic = Traffic::new();
        traffic.exchange(
            1,
            "admin",
            (api, 1),
            &json!({"Resources": asked}),
            &json!({array: results}),
        );
        let listed = traffic.json(&["list", "--filter=audit"]);
        assert_eq!(listed[0]["topics"], json!(["orders", "audit"]));
        assert_eq!(Vec::from_iter(failed_topics(&traffic)), ["audit"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_cut_tree_has_the_named_topic_and_those_with_an_error() {
    let topics = (0..700).map(|n| {
        let partition = json!({"ErrorCode": if n == 680 { 5 } else { 0 }, "IsrNodes": [7000 + n]});
        json!({"Name": format!("t{n}"), "Partitions": vec![partition; 8]})
    });
    let mut traffic = Traffic::new();
    traffic.exchange(
        1,
        "app",
        ("Metadata", 12),
        &json!({}),
        &json!({"Topics": Vec::from_iter(topics)}),
    );
    for selection in ["--filter=t690", "--topic=t690"] {
        let shown = traffic.run(&["show", selection, "--only=tree"]).stdout;
        let counts = ["= 7670 ", "= 7680 ", "= 7690 "].map(|text| shown.matches(text).count());
        assert_eq!(counts, [0, 8, 8]);
    }
}
