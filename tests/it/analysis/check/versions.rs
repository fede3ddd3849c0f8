//! What a version that is too new or too old says about its sender.

use kafscope::internals::schema::Direction;
use serde_json::json;

use crate::support::capture_builder::Traffic;

#[test]
fn an_unknown_version_is_a_note_only_if_the_broker_offers_it() {
    for (max_version, error_code, severity) in
        [(1, 0, "note"), (0, 0, "warning"), (1, 35, "warning")]
    {
        let mut traffic = Traffic::new();
        let offers = json!({"ApiKeys": [{"ApiKey": 47, "MaxVersion": max_version}]});
        traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &offers);
        traffic.send(1, Direction::Request, b"\0\0\0\x0e\0\x2f\0\x01\0\0\0\x09\0\x03app\0");
        let response = [&b"\0\0\0\x0e\0\0\0\x09\0"[..], &[error_code], &[0; 8]].concat();
        traffic.send(1, Direction::Response, &response);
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
