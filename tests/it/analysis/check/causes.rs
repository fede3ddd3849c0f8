//! A finding has only the symptoms, context and causes that the packets tie to it.

use super::*;
use crate::support::{
    network_scene::{METADATA, Network, metadata},
    random::Random,
    recording::incidents,
};

const SECOND: u64 = 1_000_000;
const SHARED_CLUSTER: &str = "tests/data/network/shared-cluster.pcap.zst";

#[test]
#[ignore = "slow"]
fn the_problems_of_a_shared_cluster_are_independent() {
    let found = incidents(&[SHARED_CLUSTER], "");
    let brief = Vec::from_iter(found.iter().map(|it| format!("{} {}", it["severity"], it["kind"])));
    let expected = [
        r#""warning" "slow-replication""#,
        r#""warning" "unknown-topic""#,
        r#""warning" "produce-failures""#,
        r#""note" "consumer-lag""#,
        r#""note" "connection-churn""#,
    ];
    assert_eq!(brief, expected);
    for incident in &found {
        assert_eq!(incident["symptoms"], json!([]));
        assert!(!incident["message"].as_str().unwrap().contains("it began"), "{incident}");
    }
    assert!(found[3]["message"].as_str().unwrap().ends_with("; it had caught up 3.1 s later"));
}

#[test]
#[ignore = "slow"]
fn a_filter_changes_no_lag() {
    let lags = |filter: &str| {
        let args = ["stats", SHARED_CLUSTER, "--by", "offsets", "--json", "--filter", filter];
        let rows = lines(&kafscope(&args, "")).into_iter();
        let own = rows.filter(|row| row["group"] == "checkout.order-projector");
        Vec::from_iter(own.map(|row| ["partition", "log_end", "lag"].map(|name| row[name].clone())))
    };
    let whole = lags("n > 0");
    assert_eq!(whole.len(), 3);
    for filter in ["checkout.order-projector", r#"api == "OffsetCommit" && n < 700"#] {
        assert_eq!(lags(filter), whole, "{filter}");
    }
    assert_eq!(lags(r#"client_id == "rdkafka""#).len(), 0);
}

#[test]
fn replication_is_no_coverage_of_a_brokers_clients() {
    for (replica_id, n_seen) in [(2, 0), (-1, 1)] {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9092);
        net.exchange(&mut socket, METADATA, &metadata(&[1, 2], 2));
        let mut socket = net.connect(2, 9092);
        net.call(&mut socket, ("Fetch", 12), &json!({"ReplicaId": replica_id}), &json!({}));
        let report = kafscope(&["check", "-"], &net.file).stdout;
        assert!(report.contains(&format!("traffic to {} of 2", 1 + n_seen)), "{report}");
    }
}

#[test]
fn a_response_without_its_request_has_an_api_of_its_connection_and_no_guessed_error() {
    let path = "tests/data/network/orphan-fetch.pcap.zst";
    assert_eq!(lines(&kafscope(&["list", "--json", path], ""))[1]["errors"], json!([]));
    assert_eq!(lines(&kafscope(&["show", "--json", path, "2"], ""))[0]["api"], "Fetch");
}

/// The client `sarama` on host 1 is refused by its coordinator. Meanwhile, or `delay` seconds later,
/// a client with the same id on `host` keeps asking for metadata.
fn refusals_and_storm(host: u8, delay: u64) -> Traffic {
    let mut traffic = Traffic::new();
    let refuse = |traffic: &mut Traffic| {
        let (request, refusal) = (json!({"GroupId": "g"}), json!({"ErrorCode": 26}));
        traffic.exchange(1, "sarama", ("JoinGroup", 5), &request, &refusal);
    };
    for tick in 0..(delay + 20) * 20 {
        let second = tick / 20;
        if tick % 20 == 0 && (second < 20 || second == delay + 19) {
            refuse(&mut traffic);
        }
        if (delay..delay + 15).contains(&second) {
            traffic.exchange(host, "sarama", ("Metadata", 9), &json!({}), &json!({}));
        }
        traffic.wait(SECOND / 20);
    }
    traffic
}

#[test]
fn a_symptom_needs_the_host_and_the_time_of_its_cause() {
    let later = 30 + Random(3).below(30) as u64;
    for (host, delay, is_symptom) in [(1, 0, true), (2, 0, false), (1, later, false)] {
        let findings = refusals_and_storm(host, delay).json(&["check"]);
        assert_eq!(findings[0]["kind"], "persistent-error");
        let symptom = &findings[0]["symptoms"][0];
        assert_eq!(
            symptom["kind"] == "metadata-storm",
            is_symptom,
            "{host}, {delay}: {findings:#?}"
        );
        let is_separate =
            findings.iter().any(|it| it["kind"] == "metadata-storm" && it.get("cause").is_none());
        assert_eq!(is_separate, !is_symptom);
    }
}

#[test]
fn one_refusal_does_not_explain_another_of_the_same_client() {
    let mut traffic = Traffic::new();
    for _ in 0..10 {
        let request = json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [{}]}]});
        let response =
            json!({"Responses": [{"Name": "orders", "PartitionResponses": [{"ErrorCode": 87}]}]});
        traffic.exchange(1, "app", ("Produce", 9), &request, &response);
        traffic.exchange(
            1,
            "app",
            ("JoinGroup", 5),
            &json!({"GroupId": "g"}),
            &json!({"ErrorCode": 26}),
        );
        traffic.wait(SECOND);
    }
    let found = incidents(&["-"], traffic.file());
    let mut kinds = Vec::from_iter(found.iter().map(|it| it["kind"].as_str().unwrap()));
    kinds.sort_unstable();
    assert_eq!(kinds, ["persistent-error", "produce-failures"]);
}

#[test]
#[ignore = "slow"]
fn an_error_is_judged_by_what_follows_it() {
    let mut random = Random(4);
    // The codes that each API gets in turn. All are normal steps, or start-up errors.
    let steps: [((&str, i16), &[i16]); 4] = [
        (("SyncGroup", 5), &[27]),
        (("SyncGroup", 5), &[15, 27]),
        (("EndTxn", 3), &[51]),
        (("OffsetFetch", 7), &[88]),
    ];
    for (api, codes) in steps {
        for (seconds, is_healed, verdict) in [
            (3 + random.below(5), true, None),
            (3 + random.below(5), false, None),
            (14 + random.below(10), true, Some("note")),
            (14 + random.below(10), false, Some("warning")),
            (35 + random.below(10), true, Some("warning")),
        ] {
            let mut traffic = Traffic::new();
            let request = if api.0 == "EndTxn" { json!({}) } else { json!({"GroupId": "g"}) };
            let results = codes.iter().copied().cycle().take(seconds);
            for code in results.chain(is_healed.then_some([0; 4]).into_iter().flatten()) {
                traffic.wait(SECOND);
                traffic.exchange(1, "app", api, &request, &json!({"ErrorCode": code}));
            }
            let report = traffic.run(&["check"]).stdout;
            let context = format!("{api:?} {codes:?} for {seconds} s: {report}");
            let lines = report.lines().filter_map(|line| line.split_once(" [persistent-error]"));
            assert_eq!(
                Vec::from_iter(lines.map(|(it, _)| it)),
                Vec::from_iter(verdict),
                "{context}"
            );
            let claims_success =
                report.contains("retry succeeded") || report.contains("retries succeeded");
            assert_eq!(claims_success, is_healed && verdict.is_none(), "{context}");
            assert!(verdict.is_none() || !report.contains("start-up"), "{context}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn recordings_get_no_cause_that_they_contradict() {
    // The name, the start of the report, and what it says and must not say.
    let cases: [(&str, &str, &str, &str); 16] = [
        ("happy-eyeballs-franz-go", "note [no-progress]", "had to connect again", "nothing done"),
        (
            "retired-backend-tls-librdkafka",
            "note [no-progress]",
            "had to connect again",
            "nothing done",
        ),
        ("retired-backend-tls-franz-go-fails", "no known incident", "10.244.0.35:9096", "warning"),
        ("ends-before-retry", "note [error-response]", "no known incident", "were not written"),
        ("ends-before-response", "note [", "no known incident", "warning"),
        ("commits-at-markers", "note [routine]", "no known incident", "consumer-lag"),
        (
            "transaction-already-open",
            "note [hanging-transaction]",
            "client billing for 48 s",
            "warning",
        ),
        (
            "offsets-min-isr-franz-go",
            "warning [persistent-error]",
            "min.insync.replicas",
            "retries succeeded",
        ),
        (
            "pending-offsets",
            "warning [persistent-error]",
            "An open transaction",
            "stopped fetching",
        ),
        (
            "pending-offsets-midstream",
            "warning [persistent-error]",
            "An open transaction",
            "thread dump",
        ),
        (
            "missing-listener-librdkafka",
            "warning [offline-partition]",
            "lacks the listener",
            "start that broker",
        ),
        (
            "no-reset-policy-java",
            "warning [unread-records]",
            "has no committed offset",
            "stopped fetching",
        ),
        (
            "expired-token-librdkafka",
            "warning [auth-failures]",
            "authenticated again",
            "stopped without",
        ),
        (
            "corrupt-batch-java",
            "error [checksum]",
            "in orders-3713-0 at offset 10",
            "no known incident",
        ),
        (
            "small-window-producer",
            "warning [network-stall]",
            "10 requests, with the receive window full",
            "Nagle",
        ),
        (
            "small-window-consumer",
            "warning [consumer-lag]",
            "receiving responses for 93%",
            "process records faster",
        ),
    ];
    for (name, start, fact, claim) in cases {
        let report =
            kafscope(&["check", &format!("tests/data/network/{name}.pcap.zst")], "").stdout;
        assert!(report.starts_with(start) && report.contains(fact), "{name}: {report}");
        assert!(!report.contains(claim), "{name}: {report}");
    }
}

/// Each record takes 3 s longer than the poll interval, so the member drops out every time.
fn slow_handler(interval: u64) -> Traffic {
    let mut traffic = Traffic::new();
    let mut call = |api, request: Json, response: Json, seconds: u64| {
        traffic.exchange(1, "app", api, &request, &response);
        traffic.wait(seconds * SECOND);
    };
    for offset in 0..6 {
        let id = format!("m{offset}");
        let member = json!({"GroupId": "g", "MemberId": id, "GenerationId": 1 + 2 * offset});
        let request = json!({"GroupId": "g", "ProtocolType": "consumer", "SessionTimeoutMs": 45_000,
            "RebalanceTimeoutMs": 1_000 * interval});
        let response = json!({"GenerationId": 1 + 2 * offset, "MemberId": id, "Leader": id});
        call(("JoinGroup", 3), request, response, 0);
        call(("SyncGroup", 3), member.clone(), json!({}), 0);
        let end = 1 + offset * (interval + 3);
        let request = json!({"ReplicaId": -1, "Topics": [
            {"Topic": "orders", "Partitions": [{"FetchOffset": offset}]}]});
        let response = json!({"Responses": [{"Topic": "orders", "Partitions": [{"HighWatermark": end,
            "LastStableOffset": end, "Records": [{"base_offset": offset, "records": [{}]}]}]}]});
        call(("Fetch", 4), request, response, 0);
        let request = json!({"GroupId": "g", "MemberId": id, "Topics": [
            {"Name": "orders", "Partitions": [{"CommittedOffset": offset + 1}]}]});
        call(("OffsetCommit", 8), request, json!({}), 0);
        for _ in 0..interval {
            call(("Heartbeat", 3), member.clone(), json!({}), 1);
        }
        call(("LeaveGroup", 1), json!({"GroupId": "g", "MemberId": id}), json!({}), 3);
    }
    traffic
}

#[test]
fn lag_is_a_symptom_of_poll_timeouts_whatever_the_interval() {
    let mut random = Random(1);
    for interval in [6, 10, 11 + random.below(20) as u64, 31 + random.below(60) as u64] {
        let found = incidents(&["-"], slow_handler(interval).file());
        assert_eq!((found.len(), &found[0]["kind"]), (1, &json!("poll-timeout")), "{found:#?}");
        let mut symptoms = found[0]["symptoms"].as_array().unwrap().iter();
        assert!(symptoms.any(|it| it["kind"] == "consumer-lag"), "{interval}: {found:#?}");
    }
}
