//! The rules of ApiVersions: the expected node, and the layout of a refusal.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{SegmentKind, Traffic, lines},
    payload::{encoded, hex},
    program::kafscope,
    random::Random,
};

fn software() -> Json {
    json!({"ClientSoftwareName": "shop", "ClientSoftwareVersion": "1.0"})
}

fn request(version: i16, values: &Json) -> String {
    let body = encoded("ApiVersionsRequest", version, values);
    hex(&request_frame(Catalogue::current(), ApiKey::API_VERSIONS, version, 7, Some("app"), &body))
}

fn response(version: i16, values: &Json) -> String {
    let body = encoded("ApiVersionsResponse", version, values);
    hex(&response_frame(Catalogue::current(), ApiKey::API_VERSIONS, version, 7, &body))
}

#[test]
#[ignore = "slow"]
fn a_request_needs_both_ids_or_neither() {
    for (cluster, node, expected) in [
        (None, -1, None),
        (Some("c1"), 0, None),
        (None, 0, Some("NodeId is 0 and ClusterId is null")),
        (Some("c1"), -1, Some("ClusterId is set and NodeId is -1")),
        (Some(""), 0, Some("ClusterId is empty and NodeId is 0")),
    ] {
        let mut values = software();
        (values["ClusterId"], values["NodeId"]) = (json!(cluster), json!(node));
        let text = kafscope(&["decode"], request(5, &values)).stdout;
        let found = text.lines().find(|line| line.contains("KIP-1242"));
        assert_eq!(found.is_some(), expected.is_some(), "{text}");
        if let Some((line, words)) = found.zip(expected) {
            assert!(line.starts_with("error") && line.contains(words), "{line}");
        }
        for code in [0, 42] {
            let mut traffic = Traffic::new();
            traffic.exchange(1, "app", ("ApiVersions", 5), &values, &json!({"ErrorCode": code}));
            let report = traffic.run(&["check"]).stdout;
            assert_eq!(report.contains("KIP-1242"), code != 0 && expected.is_some(), "{report}");
        }
    }
}

#[test]
fn an_error_points_at_the_fields_that_cause_it() {
    for code in [42, 129] {
        let pasted = [request(5, &software()), response(5, &json!({"ErrorCode": code}))];
        let text = kafscope(&["decode"], pasted.join("\n")).stdout;
        let note = text.lines().find(|line| line.starts_with("note [error")).expect(&text);
        assert!(note.contains("ClusterId and NodeId") && !note.contains(" log"), "{note}");
    }
}

#[test]
#[ignore = "slow"]
fn only_unsupported_version_is_repaired_to_version_0() {
    let mut random = Random(35);
    for (asked, sent) in (0..=5).flat_map(|asked| (0..=5).map(move |sent| (asked, sent))) {
        let keys = (0..random.below(4))
            .map(|key| json!({"ApiKey": 18 - key, "MinVersion": 0, "MaxVersion": random.below(9)}));
        let mut values = json!({"ErrorCode": 35, "ApiKeys": Vec::from_iter(keys)});
        let expected = response(0, &values);
        if sent >= 1 {
            values["ThrottleTimeMs"] = json!(random.below(2) * 250);
        }
        if sent >= 3 && random.below(2) == 0 {
            values["FinalizedFeaturesEpoch"] = json!(random.below(100));
        }
        let request = request(asked, &if asked >= 3 { software() } else { json!({}) });
        let repair = |response: &str| {
            let run = kafscope(&["decode", "--repair"], format!("{request}\n{response}"));
            assert_eq!(run.status, 0, "{asked} {response}: {}", run.stderr);
            (run.stdout.lines().last().unwrap().to_owned(), run.stderr.contains("KIP-511"))
        };
        assert_eq!(repair(&response(sent, &values)), (expected, sent > 0), "{asked} {values}");
        if asked == sent {
            values["ErrorCode"] = json!(42);
            let valid = response(sent, &values);
            assert_eq!(repair(&valid), (valid.clone(), false));
        }
    }
}

fn refuse(traffic: &mut Traffic, connection: u8) {
    let keys = json!([{"ApiKey": 18, "MinVersion": 0, "MaxVersion": 3}]);
    let refusal = json!({"ErrorCode": 35, "ApiKeys": keys});
    traffic.exchange(connection, "app", ("ApiVersions", 4), &software(), &refusal);
}

#[test]
fn check_warns_of_a_misencoded_refusal_only_if_the_client_gave_up() {
    // Connection 2 comes from another host.
    for (closes, retry, expected) in [
        (true, None, "warning"),
        (true, Some((1, "other")), "warning"),
        (true, Some((2, "app")), "warning"),
        (true, Some((1, "app")), "note"),
        (false, Some((1, "app")), "note"),
        (false, None, "note"),
    ] {
        let mut traffic = Traffic::new();
        refuse(&mut traffic, 1);
        if closes {
            traffic.close(1, Direction::Request, SegmentKind::Fin);
            traffic.wait(1_000_000);
            traffic.reopen(1);
        }
        if let Some((connection, client)) = retry {
            traffic.exchange(connection, client, ("ApiVersions", 3), &software(), &json!({}));
        }
        let report = lines(&traffic.run(&["check", "--all", "--json"]));
        let finding = report.iter().find(|line| line["kind"] == "irregular").unwrap();
        assert_eq!(finding["severity"], expected, "{closes} {retry:?}");
        assert_eq!(finding["evidence"][0]["path"], "ErrorCode", "{finding}");
        let n_warnings = report.iter().filter(|line| line["severity"] == "warning").count();
        assert_eq!(n_warnings, usize::from(expected == "warning"), "{report:?}");
    }
}

#[test]
fn reconnecting_after_a_misencoded_refusal_is_not_churn() {
    let mut traffic = Traffic::new();
    for connection in 1..=40 {
        refuse(&mut traffic, connection);
        traffic.close(connection, Direction::Request, SegmentKind::Fin);
        traffic.wait(200_000);
    }
    let report = traffic.run(&["check"]).stdout;
    assert!(report.contains("warning [irregular]") && !report.contains("reuse"), "{report}");
}
