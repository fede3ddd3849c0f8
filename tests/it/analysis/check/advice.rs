//! Advice names the settings of the client's own library, and warns of those that lose records.

use super::*;

const SECOND: u64 = 1_000_000;

/// A software name for ApiVersions, if the library sends one, and a client id.
type Client = (Option<&'static str>, &'static str);

const JAVA: Client = (Some("apache-kafka-java"), "app");
const LIBRDKAFKA: Client = (Some("confluent-kafka-python"), "app");
const SARAMA: Client = (Some("sarama"), "app");
const FRANZ_GO: Client = (Some("kgo"), "app");
const KAFKA_GO: Client = (None, "app@host (github.com/segmentio/kafka-go)");
const KAFKAJS: Client = (None, "kafkajs");
const KAFKA_PYTHON: Client = (Some("kafka-python"), "app");
const AIOKAFKA: Client = (None, "aiokafka-0.15.0");
const UNKNOWN: Client = (None, "app");

fn connect(traffic: &mut Traffic, connection: u8, (software, id): Client) {
    if let Some(name) = software {
        let request = json!({"ClientSoftwareName": name, "ClientSoftwareVersion": "1"});
        traffic.exchange(connection, id, ("ApiVersions", 3), &request, &json!({}));
    }
}

/// The advice for an exchange that `client` repeats `n` times, 20 ms apart.
fn advice(client: Client, api: (&str, i16), n: i64, exchange: impl Fn(i64) -> [Json; 2]) -> String {
    let mut traffic = Traffic::new();
    connect(&mut traffic, 1, client);
    if api.0 == "OffsetCommit" {
        // An unnamed library must be seen to commit within a batch.
        let partition = json!({"Records": [{"records": vec![json!({}); n as usize]}]});
        let fetched = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
        traffic.exchange(1, client.1, ("Fetch", 12), &json!({}), &fetched);
    }
    for nth in 0..n {
        let [request, response] = exchange(nth);
        traffic.exchange(1, client.1, api, &request, &response);
        traffic.wait(SECOND / 50);
    }
    only_advice(&traffic)
}

#[track_caller]
fn only_advice(traffic: &Traffic) -> String {
    let lines = traffic.json(&["check"]);
    let advice = Vec::from_iter(lines.iter().filter_map(|line| line["advice"].as_str()));
    assert_eq!(advice.len(), 1, "{lines:?}");
    advice[0].to_owned()
}

#[test]
fn automatic_commits_are_advised_only_with_their_safeguard() {
    for (client, expected) in [
        (JAVA, "enable.auto.commit=true, which loses records in a crash unless"),
        (LIBRDKAFKA, "enable.auto.commit=true with enable.auto.offset.store=false"),
        ((None, "rdkafka"), "enable.auto.offset.store=false"),
        (SARAMA, "MarkMessage, after processing"),
        (FRANZ_GO, "MarkCommitRecords after processing"),
        (KAFKA_GO, "CommitMessages after processing"),
        (KAFKAJS, "raise minBytes"),
        (KAFKA_PYTHON, "enable_auto_commit=True, which loses records in a crash unless"),
        (AIOKAFKA, "in the background, which loses records"),
        (UNKNOWN, "precede processing, which loses records"),
    ] {
        let advice = advice(client, ("OffsetCommit", 8), 60, |offset| {
            let request = json!({"GroupId": "g", "Topics": [{"Name": "orders",
                "Partitions": [{"CommittedOffset": offset}]}]});
            [request, json!({})]
        });
        assert!(advice.contains(expected), "{client:?}: {advice}");
        let has_setting = [JAVA, LIBRDKAFKA, (None, "rdkafka")].contains(&client);
        assert_eq!(advice.contains("enable.auto.commit"), has_setting, "{advice}");
    }
}

#[test]
#[ignore = "slow"]
fn a_setting_has_the_name_that_the_library_gives_it() {
    let both = "fetch.max.wait.ms (Java) or fetch.wait.max.ms (librdkafka)";
    for (client, name) in [
        (JAVA, "fetch.max.wait.ms"),
        (LIBRDKAFKA, "fetch.wait.max.ms"),
        (SARAMA, "Consumer.MaxWaitTime"),
        (FRANZ_GO, "kgo.FetchMaxWait"),
        (KAFKA_GO, "ReaderConfig.MaxWait"),
        (KAFKAJS, "maxWaitTimeInMs"),
        (KAFKA_PYTHON, "fetch_max_wait_ms"),
        (AIOKAFKA, "fetch_max_wait_ms"),
        (UNKNOWN, both),
        ((Some("home-made"), "sarama"), both),
    ] {
        let fetch = |_| [json!({"MaxWaitMs": 10, "MinBytes": 1}), json!({})];
        let advice = advice(client, ("Fetch", 12), 170, fetch);
        assert!(advice.contains(&format!("with {name};")), "{client:?}: {advice}");
    }
}

#[test]
fn a_setting_that_the_library_lacks_is_left_out() {
    for (client, end) in [
        (JAVA, "below it with batch.size"),
        (UNKNOWN, "below it with batch.size (Java, librdkafka)"),
        (AIOKAFKA, "below it with max_batch_size"),
        (KAFKAJS, "below it"),
    ] {
        let advice = advice(client, ("Produce", 9), 1, |_| {
            let request = json!({"Acks": -1, "TopicData": [{"Name": "orders",
                "PartitionData": [{"Records": [{"records": [{"value": "61"}]}]}]}]});
            let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [{"ErrorCode": 10}]}]});
            [request, response]
        });
        assert!(advice.ends_with(end), "{client:?}: {advice}");
    }
}

#[test]
fn only_java_keeps_credentials_in_jaas() {
    for (client, mechanism, name) in [
        (JAVA, "PLAIN", "sasl.jaas.config"),
        (LIBRDKAFKA, "OAUTHBEARER", "the sasl.oauthbearer settings"),
        (SARAMA, "PLAIN", "Net.SASL.User and Net.SASL.Password"),
        (SARAMA, "GSSAPI", "Net.SASL.GSSAPI"),
        (FRANZ_GO, "SCRAM-SHA-256", "kgo.SASL"),
    ] {
        let mut traffic = Traffic::new();
        connect(&mut traffic, 1, client);
        let (request, rejection) = (json!({"Mechanism": mechanism}), json!({"ErrorCode": 58}));
        traffic.exchange(1, client.1, ("SaslHandshake", 1), &request, &json!({}));
        traffic.exchange(1, client.1, ("SaslAuthenticate", 1), &json!({}), &rejection);
        let advice = only_advice(&traffic);
        assert!(advice.contains(&format!("in {name}, and")), "{advice}");
    }
}

#[test]
fn an_incident_of_several_libraries_says_whose_setting_it_names() {
    let mut traffic = Traffic::new();
    for (connection, client) in [(1, JAVA), (2, KAFKAJS)] {
        connect(&mut traffic, connection, client);
        let request = json!({"Topics": [{"Topic": "orders", "Partitions": [{"FetchOffset": 9}]}]});
        let response =
            json!({"Responses": [{"Topic": "orders", "Partitions": [{"ErrorCode": 1}]}]});
        traffic.exchange(connection, client.1, ("Fetch", 12), &request, &response);
    }
    let advice = only_advice(&traffic);
    assert!(advice.contains("auto.offset.reset=earliest (Java, librdkafka)"), "{advice}");
    assert!(advice.contains("skips any unread records"), "{advice}");
}

#[test]
fn each_kind_of_group_has_its_own_session_timeout() {
    for (api, kind) in [
        (("ConsumerGroupHeartbeat", 1), "consumer"),
        (("ShareGroupHeartbeat", 1), "share"),
        (("StreamsGroupHeartbeat", 0), "streams"),
    ] {
        let mut traffic = Traffic::new();
        let heartbeat = |traffic: &mut Traffic, member: u8, client, [before, after]: [u8; 2]| {
            let id = format!("m{member}");
            let request = json!({"GroupId": "g", "MemberId": id, "MemberEpoch": before});
            let response = json!({"MemberId": id, "MemberEpoch": after});
            traffic.exchange(member, client, api, &request, &response);
        };
        heartbeat(&mut traffic, 1, "steady", [0, 1]);
        // The steady member sees each other one join, and expire after 45 s.
        for epoch in (2..=12).step_by(2) {
            traffic.wait(10 * SECOND);
            heartbeat(&mut traffic, epoch, "flaky", [0, epoch]);
            heartbeat(&mut traffic, 1, "steady", [epoch - 1, epoch]);
            heartbeat(&mut traffic, epoch, "flaky", [epoch, epoch]);
            traffic.wait(46 * SECOND);
            heartbeat(&mut traffic, 1, "steady", [epoch, epoch + 1]);
        }
        let advice = only_advice(&traffic);
        assert!(advice.ends_with(&format!("group.{kind}.session.timeout.ms")), "{advice}");
    }
}

#[test]
fn an_open_transaction_is_not_aborted_on_one_partition() {
    let data = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");
    let file = format!("{data}/librdkafka-3.9.2-hanging-transaction.pcap.zst");
    let text = kafscope(&["check", &file], "").stdout;
    assert!(text.contains("wait for the transaction to time out"), "{text}");
    assert!(text.contains("only if find-hanging lists it"), "{text}");
}
