//! What surrounds a finding: its headline, its number, and the errors shown with it.

use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    program::kafscope,
    recording::{DIRECTORY, Recording},
};

const SECOND: u64 = 1_000_000;
const UNCLEAN_ELECTION: &str = "java-4.4.0-broker-unavailable-unclean-election.pcap.zst";

/// `client` gets `code` for `group`. After `seconds`, client `app` of group `g` starts to fail.
/// `other app` has the same id on another host.
fn error_then_warning(client: &str, group: &str, code: i16, seconds: u64) -> Traffic {
    let mut traffic = Traffic::new();
    let response = json!({"ErrorCode": code});
    let (host, client) = client.strip_prefix("other ").map_or((1, client), |id| (2, id));
    traffic.exchange(host, client, ("OffsetDelete", 0), &json!({"GroupId": group}), &response);
    traffic.wait(seconds * SECOND);
    for _ in 0..5 {
        let refusal = json!({"ErrorCode": 26});
        traffic.exchange(1, "app", ("JoinGroup", 5), &json!({"GroupId": "g"}), &refusal);
        traffic.wait(SECOND);
    }
    traffic
}

#[test]
fn a_recent_error_of_the_same_client_or_group_is_shown_with_a_warning() {
    const NOT_COORDINATOR: i16 = 16;
    const COORDINATOR_LOAD_IN_PROGRESS: i16 = 14;
    for (client, group, code, seconds, is_shown) in [
        ("app", "other", NOT_COORDINATOR, 2, true),
        ("other app", "other", NOT_COORDINATOR, 2, false),
        ("admin", "g", NOT_COORDINATOR, 29, true),
        ("admin", "g", NOT_COORDINATOR, 31, false),
        ("admin", "other", NOT_COORDINATOR, 2, false),
        ("app", "g", COORDINATOR_LOAD_IN_PROGRESS, 2, false),
    ] {
        let traffic = error_then_warning(client, group, code, seconds);
        let fact = format!("{seconds} s before it began, client {client} got ");
        let text = traffic.run(&["check"]).stdout;
        assert!(text.starts_with("warning [persistent-error]"), "{text}");
        assert_eq!(text.contains(&format!("context:  {fact}")), is_shown, "{text}");
        assert_eq!(text.contains("before it began"), is_shown, "{text}");
        let findings = traffic.json(&["check"]);
        assert_eq!(findings[0]["message"].as_str().unwrap().contains(&fact), is_shown);
    }
}

#[test]
fn a_warning_that_is_no_incident_has_the_errors_of_its_broker() {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "admin", ("ListGroups", 2), &json!({}), &json!({"ErrorCode": -1}));
    let pending = traffic.ask(2, "app", ("ListGroups", 2), &json!({}));
    traffic.wait(SECOND / 2);
    traffic.answer(&pending, &json!({}));
    let text = traffic.run(&["check", "--slow", "400"]).stdout;
    assert!(text.contains("admin got UNKNOWN_SERVER_ERROR from ListGroups (exchange 1)"), "{text}");
}

#[test]
fn the_context_of_a_warning_is_from_its_own_cluster() {
    for name in ["kafkajs-4.4.0-rebalance-wait", "java-4.4.0-transaction-timeout"] {
        let recording = Recording::read(&format!("{name}.pcap.zst"));
        let context = |recording: &Recording| {
            let text = kafscope(&["check", "-"], recording.to_pcap()).stdout;
            let lines = text.lines().filter(|line| line.starts_with("  context:"));
            lines
                .map(|line| line.split(" (exchange").next().unwrap().to_owned())
                .collect::<Vec<_>>()
        };
        let alone = context(&recording);
        assert!(!alone.is_empty(), "{name}");
        let copy = recording.clone().with_other_addresses().with_other_cluster_ids();
        let both = copy.delayed(std::time::Duration::from_millis(1)).merged(recording);
        assert_eq!(context(&both), [alone.clone(), alone].concat());
    }
}

#[test]
fn lost_records_lead_the_finding_that_caused_them() {
    let path = format!("{DIRECTORY}/{UNCLEAN_ELECTION}");
    let text = kafscope(&["check", &path], "").stdout;
    let headline = "warning [broker-unavailable] up to 355 records of ops.logins were lost when broker 2 at 10.0.1.2:22092 left clients unserved (#1)";
    assert_eq!(text.lines().nth(1), Some(headline));
    assert_eq!(text.matches("was truncated").count(), 1, "{text}");
    assert!(text.lines().find(|line| line.starts_with("  see:")).unwrap().ends_with("EndOffset"));
}

#[test]
#[ignore = "slow"]
fn a_number_selects_its_finding_for_export() {
    let path = format!("{DIRECTORY}/{UNCLEAN_ELECTION}");
    let text = kafscope(&["check", "--all", "--slow", "100", &path], "").stdout;
    let numbered: Vec<_> = text.lines().filter_map(|line| line.rsplit_once(" (#")).collect();
    assert!(numbered.len() > 1 && text.contains("[slow]"), "{text}");
    for (line, number) in numbered {
        let kind = line.split(['[', ']']).nth(1).unwrap();
        let number = number.trim_end_matches(')');
        let page = kafscope(&["export", &path, "--format", "markdown", "--finding", number], "");
        let headline = page.stdout.lines().next().unwrap();
        assert!(headline.contains(kind), "{line}\n{headline}");
    }
    assert!(!kafscope(&["check", "--topic", "ops.logins", &path], "").stdout.contains("(#"));
}

#[test]
fn only_a_report_without_incidents_says_that_none_is_known() {
    for (name, is_quiet) in
        [("java-4.4.0-healthy-startup", true), ("kafkajs-4.4.0-commit-off-by-one", false)]
    {
        let text = kafscope(&["check", &format!("{DIRECTORY}/{name}.pcap.zst")], "").stdout;
        assert_eq!(text.contains("no known incident"), is_quiet, "{text}");
    }
}
