//! What a version that is too new or too old says about its sender.

use kafscope::internals::schema::Direction;
use serde_json::json;

use crate::support::capture_builder::Traffic;

#[test]
fn an_unknown_version_is_a_note_only_if_the_broker_offers_it() {
    for (max_version, severity) in [(98, "warning"), (99, "note")] {
        let mut traffic = Traffic::new();
        let offers = json!({"ApiKeys": [{"ApiKey": 47, "MaxVersion": max_version}]});
        traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &offers);
        traffic.send(1, Direction::Request, b"\0\0\0\x0e\0\x2f\0\x63\0\0\0\x09\0\x03app\0");
        traffic.send(1, Direction::Response, b"\0\0\0\x07\0\0\0\x09\0\0\0");
        let findings = traffic.json(&["check"]);
        let unknown = findings.iter().find(|it| it["kind"] == "unknown-version").unwrap();
        assert_eq!(unknown["severity"], severity, "{findings:#?}");
    }
}

#[test]
fn only_a_client_is_told_to_upgrade() {
    for (api, advice) in [
        (("UpdateMetadata", 8), "migrate the cluster from ZooKeeper to KRaft"),
        (("Fetch", 3), "upgrade the client"),
    ] {
        let mut traffic = Traffic::new();
        traffic.exchange(1, "1", api, &json!({}), &json!({}));
        let report = traffic.run(&["check"]).stdout;
        assert!(
            report.contains("warning [removed-version]") && report.contains(advice),
            "{report}"
        );
    }
}
