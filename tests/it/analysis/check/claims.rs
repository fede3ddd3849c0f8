//! A finding states nothing that did not happen.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, cluster, metadata},
    program::kafscope,
    random::Random,
    sweep::property,
};

fn report(net: &Network) -> String {
    kafscope(&["check", "-"], &net.file).stdout
}

#[test]
fn only_a_reset_to_the_start_reads_records_again() {
    for (reset_to, is_repeated) in [(40, false), (0, true)] {
        let (mut net, mut sockets) = cluster(1);
        for (offset, error) in [(900, 1), (reset_to, 0)] {
            let request =
                json!({"Topics": [{"Topic": "orders", "Partitions": [{"FetchOffset": offset}]}]});
            let partition = json!({"ErrorCode": error, "HighWatermark": 40, "LogStartOffset": 0});
            let response = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
            net.call(&mut sockets[0], ("Fetch", 6), &request, &response);
        }
        net.only("offset-out-of-range");
        assert_eq!(report(&net).contains("read again"), is_repeated, "{}", report(&net));
    }
}

/// Each server has one listener, and says that `orders` has a topic id. Both get writes from offset 0.
fn two_servers(topic_ids: [u8; 2]) -> Network {
    let mut net = Network::new();
    let mut sockets = [1, 2].map(|host| net.connect(host, 9092));
    for ((host, socket), id) in (1..).zip(&mut sockets).zip(topic_ids) {
        let mut response = metadata(&[1], 1);
        response["ClusterId"] = "default".into();
        response["Brokers"][0]["Host"] = format!("10.0.1.{host}").into();
        response["Topics"][0]["TopicId"] = uuid::Uuid::from_bytes([id; 16]).to_string().into();
        net.exchange(socket, ("Metadata", 12), &response);
    }
    for offset in 0..10 {
        for (value, socket) in (0..).zip(&mut sockets) {
            let records = json!([{"producer_id": 0, "producer_epoch": 0, "base_sequence": offset, "records": [{"value": format!("0{value}0{offset}")}]}]);
            let request = json!({"Acks": -1, "TopicData": [{"Name": "orders", "PartitionData": [{"Records": records}]}]});
            let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [{"BaseOffset": offset}]}]});
            net.call(socket, ("Produce", 9), &request, &response);
            net.wait(500);
        }
    }
    net
}

#[test]
fn topic_ids_tell_two_clusters_with_one_id_from_two_listeners() {
    two_servers([1, 2]).assert_healthy();
    // In one cluster, an offset cannot be acknowledged for two records.
    assert_ne!(two_servers([1, 1]).findings(), [] as [Json; 0]);
}

fn a_write_to_another_cluster_with_the_same_id_is_no_retry(n_rounds: usize) {
    // One producer id writes equal batches to both servers.
    let n_retries = |steps: &[Step], topic_ids: [u8; 2]| {
        let mut net = Network::new();
        let mut sockets = [1, 2].map(|host| net.connect(host, 9092));
        for &step in steps {
            let (Step::Brokers(idx) | Step::Topic(idx) | Step::Write(idx)) = step;
            let brokers =
                [json!({"NodeId": 1, "Host": format!("10.0.1.{}", idx + 1), "Port": 9092})];
            let mut response = json!({"ClusterId": "default", "Brokers": brokers});
            if let Step::Write(_) = step {
                let records = json!([{"producer_id": 0, "producer_epoch": 0, "base_sequence": 0, "records": [{"value": "00"}]}]);
                let request = json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [{"Records": records}]}]});
                net.call(&mut sockets[idx], ("Produce", 9), &request, &json!({}));
            } else {
                if let Step::Topic(_) = step {
                    let id = uuid::Uuid::from_bytes([topic_ids[idx]; 16]).to_string();
                    response["Topics"] = json!([{"Name": "orders", "TopicId": id}]);
                }
                net.exchange(&mut sockets[idx], ("Metadata", 12), &response);
            }
            net.wait(500);
        }
        let records = lines(&kafscope(&["records", "--json", "-"], &net.file));
        records.iter().filter(|record| record["marks"] == json!(["retry"])).count()
    };
    #[derive(Clone, Copy, Debug)]
    enum Step {
        Brokers(usize),
        Topic(usize),
        Write(usize),
    }
    let mut random = Random(151);
    for _ in 0..n_rounds {
        let mut steps = Vec::new();
        for step in
            [Step::Brokers, Step::Topic, Step::Write].into_iter().flat_map(|it| [it(0), it(1)])
        {
            steps.insert(random.below(steps.len() + 1), step);
        }
        assert_eq!([n_retries(&steps, [1, 2]), n_retries(&steps, [1, 1])], [0, 1], "{steps:?}");
    }
}

property!(a_write_to_another_cluster_with_the_same_id_is_no_retry, quick: 2, slow: 12);

#[test]
fn a_leader_moves_only_with_its_epoch() {
    let mut random = Random(8);
    let (mut net, mut sockets) = cluster(3);
    let (mut epoch, mut previous, mut n_moves) = (0, 1, 0);
    for turn in 0..30 {
        let leader = if turn == 0 { 1 } else { 1 + random.below(3) as i32 };
        let is_election = random.below(2) == 0;
        epoch += i32::from(is_election);
        n_moves += usize::from(is_election && leader != previous);
        previous = leader;
        let mut response = metadata(&[1, 2, 3], leader);
        response["Topics"][0]["Partitions"][0]["LeaderEpoch"] = epoch.into();
        net.wait(2_000);
        net.exchange(&mut sockets[0], METADATA, &response);
    }
    let timeline = lines(&kafscope(&["stats", "--timeline", "--json", "-"], &net.file));
    assert!(n_moves > 3);
    assert_eq!(timeline.iter().filter(|it| it["kind"] == "leader-moved").count(), n_moves);
}

#[test]
fn a_version_that_was_answered_does_not_explain_a_close() {
    for n_answers in [0, 3] {
        let (mut net, mut sockets) = cluster(1);
        for _ in 0..n_answers {
            net.exchange(&mut sockets[0], ("ListOffsets", 0), &json!({}));
        }
        net.ask(&mut sockets[0], ("ListOffsets", 0), &json!({}));
        net.close(&mut sockets[0], SERVER);
        let findings = lines(&kafscope(&["check", "--json", "-"], &net.file));
        assert_eq!(findings.iter().any(|it| it["cause"] == "removed-version"), n_answers == 0);
    }
}

/// The message of `auth-failures` after a refused login with each mechanism.
fn refused_logins(mechanisms: &[&str], has_null_token: bool) -> Json {
    let mut net = Network::new();
    for mechanism in mechanisms {
        let mut socket = net.connect(1, 9092);
        net.call(&mut socket, ("SaslHandshake", 1), &json!({"Mechanism": mechanism}), &json!({}));
        let [request, mut response] =
            net.frames(("SaslAuthenticate", 0), &json!({"ErrorCode": 58}));
        if has_null_token {
            *response.last_chunk_mut().unwrap() = (-1_i32).to_be_bytes();
        }
        net.packet(&mut socket, CLIENT, ".", &request);
        net.packet(&mut socket, SERVER, ".", &response);
        net.close(&mut socket, SERVER);
    }
    let findings = net.findings();
    findings.iter().find(|it| it["kind"] == "auth-failures").unwrap()["message"].clone()
}

#[test]
fn failed_logins_name_each_mechanism_even_in_a_malformed_response() {
    for has_null_token in [false, true] {
        let message = refused_logins(&["PLAIN", "SCRAM-SHA-256", "PLAIN"], has_null_token);
        let expected = "SASL PLAIN and SCRAM-SHA-256 authentication failed 3 times";
        assert!(message.to_string().contains(expected), "{message}");
    }
}
