//! `group` and `transactional_id` in filters, columns and `stats`.

use kafscope::internals::query::{ValueCounter, filter_names};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    filter::{lines, path},
    timed_capture::session,
};

fn traffic() -> Traffic {
    let mut traffic = Traffic::new();
    let resources = json!([
        {"ResourceType": 2, "ResourceName": "a"},
        {"ResourceType": 32, "ResourceName": "b"},
    ]);
    for (api, request) in [
        (("Heartbeat", 4), json!({"GroupId": "a"})),
        (("DescribeGroups", 5), json!({"Groups": ["b", "a", "b"]})),
        (("OffsetFetch", 8), json!({"Groups": [{"GroupId": "a"}, {"GroupId": "c"}]})),
        (("FindCoordinator", 0), json!({"Key": "a"})),
        (("FindCoordinator", 3), json!({"Key": "a", "KeyType": 1})),
        (("FindCoordinator", 4), json!({"CoordinatorKeys": ["b", "c"], "KeyType": 0})),
        (("FindCoordinator", 6), json!({"CoordinatorKeys": ["s:1:AAAA:0"], "KeyType": 2})),
        (("AddOffsetsToTxn", 3), json!({"GroupId": "b", "TransactionalId": "t"})),
        (("Produce", 9), json!({"TransactionalId": "t", "Acks": -1})),
        (("Produce", 9), json!({"TransactionalId": null, "Acks": -1})),
        (("DescribeConfigs", 4), json!({"Resources": resources})),
        (("ReadShareGroupState", 0), json!({"GroupId": "s:1"})),
    ] {
        traffic.exchange(1, "client", api, &request, &json!({}));
    }
    let listed = json!({"Groups": [{"GroupId": "c"}]});
    traffic.exchange(1, "client", ("ListGroups", 4), &json!({}), &listed);
    traffic
}

#[test]
#[ignore = "slow"]
fn filters_match_any_id_of_an_exchange() {
    let traffic = traffic();
    for (filter, expected) in [
        (r#"group == "a""#, &[1, 2, 3, 4][..]),
        (r#""b" == group"#, &[2, 6, 8, 11]),
        (r#"group != "a""#, &[5, 6, 7, 8, 9, 10, 11, 12, 13]),
        (r#"!(group == "a")"#, &[5, 6, 7, 8, 9, 10, 11, 12, 13]),
        (r#"group == "a" && group == "c""#, &[3]),
        (r#"group in ["c", "x"]"#, &[3, 6, 13]),
        (r#"group.startsWith("s:") && group.matches("1$")"#, &[7, 12]),
        ("group == null", &[5, 9, 10]),
        ("transactional_id != null", &[5, 8, 9]),
        (r#"transactional_id == "t" && group == "b""#, &[8]),
        (r#"group + transactional_id == "bt""#, &[8]),
        (r#"group == "a" && body.KeyType == 1 || n == 9"#, &[9]),
        (r#"["c"].exists(g, g == group)"#, &[3, 6, 13]),
        // A macro variable hides the variable of the same name.
        (r#"request.body.Groups.exists(group, group == "b")"#, &[2]),
    ] {
        let rows = traffic.json(&["list", "--filter", filter]);
        let numbers: Vec<u64> = rows.iter().map(|row| row["n"].as_u64().unwrap()).collect();
        assert_eq!(numbers, expected, "{filter}");
    }
}

#[test]
fn columns_list_the_distinct_ids() {
    let rows = traffic().json(&["list", "--columns", "group,transactional_id"]);
    assert_eq!(rows[1], json!({"group": ["b", "a"], "transactional_id": []}));
    assert_eq!(rows[7], json!({"group": ["b"], "transactional_id": ["t"]}));
}

#[test]
fn tables_count_an_exchange_for_each_id() {
    let traffic = traffic();
    let rows = |args: &[&str]| -> Vec<String> {
        let lines = traffic.json(&[&["stats"], args].concat());
        let row = |line: &Json| {
            let id = line[line["by"].as_str().unwrap()].as_str().unwrap();
            format!("{id} {} {}", line["exchanges"], line["shared_exchanges"])
        };
        let mut rows: Vec<String> = lines[1..].iter().map(row).collect();
        rows.sort();
        rows
    };
    assert_eq!(rows(&["--by", "group"]), ["a 4 2", "b 4 2", "c 3 2", "s:1 2 0"]);
    for spelling in ["transactional_id", "transactional-id"] {
        assert_eq!(rows(&["--by", spelling]), ["a 1 0", "t 2 0"]);
    }
    assert_eq!(rows(&["--by", "group", "--filter", "group == 'c'"]), ["c 3 2"]);
    let text = traffic.run(&["stats", "--by", "group,api"]).stdout;
    assert!(text.find("\ngroups\n").unwrap() < text.find("\nAPIs\n").unwrap());
    assert!(text.contains("shared: exchanges with several groups"), "{text}");
}

#[test]
fn the_group_timeline_shows_only_selected_groups() {
    let lines = traffic().json(&["stats", "--groups", "--filter", "group == 'a'"]);
    let mut groups: Vec<&str> = lines.iter().filter_map(|line| line["group"].as_str()).collect();
    groups.dedup();
    assert_eq!(groups, ["a"]);
}

#[test]
fn a_selected_transaction_timeline_keeps_its_markers() {
    for capture in ["samples/cluster.pcap.zst", "tests/data/checks/txn-marker.pcap"] {
        let capture = path(capture);
        let args = ["stats", "--transactions", "--json", capture.to_str().unwrap()];
        let all = lines(&args);
        let id = &all[0]["transactional_id"];
        assert!(id.is_string(), "{}", all[0]);
        let filter = format!("transactional_id == {id}");
        let selected = lines(&[&args[..], &["--filter", &filter]].concat());
        let expected = all.iter().filter(|line| line["transactional_id"] == *id);
        assert_eq!(selected, expected.cloned().collect::<Vec<_>>());
    }
}

#[test]
fn names_and_values_are_offered_for_completion() {
    let session = session(&path("samples/cluster.pcap.zst"));
    let index = session.index();
    let mut counter = ValueCounter::default();
    index.exchanges().for_each(|exchange| counter.add(&index, &exchange));
    let values = counter.finish(&session, &index);
    for name in ["group", "transactional_id"] {
        assert!(filter_names().any(|known| known == name));
        let filter = format!("{name} == {}", values.of(name).unwrap()[0]);
        assert!(!crate::support::filter::matching_numbers(&session, &filter).is_empty());
    }
}

#[test]
fn records_have_the_ids_of_their_request() {
    let capture = path("tests/data/apache/4.4.0/java.pcap.gz");
    let capture = capture.to_str().unwrap();
    for (name, api) in [("transactional_id", "Produce"), ("group", "ShareFetch")] {
        let filter = format!("{name} != null");
        let columns = format!("exchange,api,{name}");
        let records =
            lines(&["records", "--json", capture, "--filter", &filter, "--columns", &columns]);
        assert_eq!(records[0]["api"], api);
        let filter = format!("n == {} && {name} == {}", records[0]["exchange"], records[0][name]);
        assert_eq!(lines(&["list", "--json", capture, "--filter", &filter]).len(), 1);
    }
}
