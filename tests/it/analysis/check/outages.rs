//! When a broker counts as serving, and which stops are outages.

use serde_json::{Value as Json, json};

use crate::support::{
    network_scene::{METADATA, Network, SERVER, Socket, cluster, metadata},
    program::kafscope,
    random::Random,
    recording::incidents,
    sweep::property,
};

const FETCH: (&str, i16) = ("Fetch", 11);
const NOT_LEADER_OR_FOLLOWER: i16 = 6;
const FENCED_LEADER_EPOCH: i16 = 74;

/// An idle consumer of `orders-0` with a fetch session.
struct Consumer {
    socket: Socket,
    session_epoch: i32,
}

impl Consumer {
    fn poll(&mut self, net: &mut Network, mut request: Json, response: &Json) {
        request["SessionEpoch"] = self.session_epoch.into();
        self.session_epoch += 1;
        net.call(&mut self.socket, FETCH, &request, response);
        net.wait(500);
    }

    /// Both sides name the partition.
    fn update(&mut self, net: &mut Network, leader_epoch: i32, error: i16) {
        let request = json!({"Topics": [{"Topic": "orders", "Partitions": [{"CurrentLeaderEpoch": leader_epoch}]}]});
        let response =
            json!({"Responses": [{"Topic": "orders", "Partitions": [{"ErrorCode": error}]}]});
        self.poll(net, request, &response);
    }

    fn idle(&mut self, net: &mut Network, n_polls: usize) {
        (0..n_polls).for_each(|_| self.poll(net, json!({}), &json!({})));
    }
}

/// Broker 1 redirects a consumer once, `then` follows, and the broker stops for 5 s.
fn stop_after(then: impl FnOnce(&mut Network, &mut Consumer)) -> Network {
    let (mut net, sockets) = cluster(2);
    let mut consumer = Consumer { socket: sockets[0], session_epoch: 0 };
    consumer.update(&mut net, 1, 0);
    consumer.update(&mut net, 1, FENCED_LEADER_EPOCH);
    then(&mut net, &mut consumer);
    net.close(&mut consumer.socket, SERVER);
    net.refuse(1, 9092, 50);
    net
}

fn a_partition_is_served_until_it_fails_or_is_forgotten(n_rounds: usize) {
    let mut random = Random(145);
    let mut n_crashes = 0;
    for _ in 0..n_rounds {
        let steps = Vec::from_iter((0..=random.below(3)).map(|_| random.below(6)));
        let mut is_served = false;
        let net = stop_after(|net, consumer| {
            for &step in &steps {
                is_served = step > 3;
                match step {
                    0 => consumer.update(net, 2, NOT_LEADER_OR_FOLLOWER),
                    1 => {
                        let forgotten = json!([{"Topic": "orders", "Partitions": [0]}]);
                        consumer.poll(net, json!({"ForgottenTopicsData": forgotten}), &json!({}));
                    }
                    // A former leader answers this too.
                    2 => consumer.update(net, -1, 0),
                    // A new session, without the partition.
                    3 => consumer.session_epoch = 0,
                    _ => consumer.update(net, 2, 0),
                }
                if step != 4 {
                    continue;
                }
                consumer.idle(net, 1);
            }
            consumer.idle(net, 6);
        });
        // Service after the last redirect makes the stop a crash, even if that service has ended.
        let since_redirect = steps.rsplit(|&step| step == 0).next().unwrap();
        if is_served {
            n_crashes += 1;
            let advice = net.only("broker-unavailable")["advice"].to_string();
            assert!(advice.contains("without handing over"), "{steps:?}: {advice}");
        } else if since_redirect.iter().all(|&step| step < 4) {
            net.assert_healthy();
        } else {
            assert!(
                !json!(net.findings()).to_string().contains("without handing over"),
                "{steps:?}"
            );
        }
    }
    assert!(n_crashes > n_rounds / 8, "{n_crashes}");
}

property!(a_partition_is_served_until_it_fails_or_is_forgotten, quick: 4, slow: 24);

#[test]
fn every_kind_of_heartbeat_is_service() {
    for api in
        [("ConsumerGroupHeartbeat", 0), ("ShareGroupHeartbeat", 1), ("StreamsGroupHeartbeat", 0)]
    {
        let net = stop_after(|net, consumer| {
            net.wait(3_000);
            let member = json!({"GroupId": "g", "MemberId": "m", "MemberEpoch": 1});
            net.call(&mut consumer.socket, api, &member, &json!({"MemberEpoch": 1}));
        });
        net.only("broker-unavailable");
    }
}

#[test]
#[ignore = "slow"]
fn a_shutdown_is_an_outage_once_no_broker_is_left() {
    for n_brokers in 1..=3 {
        for n_stopped in 1..=n_brokers {
            let (mut net, sockets) = cluster(n_brokers);
            for &socket in &sockets[..n_stopped] {
                let mut consumer = Consumer { socket, session_epoch: 0 };
                consumer.update(&mut net, 1, NOT_LEADER_OR_FOLLOWER);
                net.close(&mut consumer.socket, SERVER);
            }
            for _ in 0..20 {
                (1..=n_stopped).for_each(|id| net.refuse(id as u8, 9092, 1));
            }
            let found = net.findings();
            assert_eq!(
                found.len(),
                if n_stopped == n_brokers { n_brokers } else { 0 },
                "{found:#?}"
            );
            let report = kafscope(&["check", "-"], &net.file).stdout;
            assert!(report.contains("broker 1 shut down") && !report.contains("crash"), "{report}");
        }
    }
}

#[test]
fn refusals_before_the_first_service_are_a_note() {
    let mut net = Network::new();
    net.refuse(1, 9092, 100);
    assert_eq!(net.only("no-progress")["severity"], "warning");

    net.wait(2_000);
    let mut socket = net.connect(1, 9092);
    net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
    net.exchange(&mut socket, FETCH, &json!({}));
    net.assert_healthy();
    assert_eq!(incidents(&["-"], &net.file)[0]["figures"]["before_service"], 100);
}

#[test]
fn a_missing_acl_does_not_explain_a_crash() {
    let (mut net, mut sockets) = cluster(2);
    net.close(&mut sockets[0], SERVER);
    for _ in 0..5 {
        let request = json!({"Topics": [{"Name": "audit"}]});
        let response = json!({"Topics": [{"Name": "audit", "ErrorCode": 29}]});
        net.call(&mut sockets[1], ("CreateTopics", 4), &request, &response);
        net.refuse(1, 9092, 30);
    }
    let mut kinds = Vec::from_iter(net.findings().iter().map(|it| it["kind"].to_string()));
    kinds.sort();
    assert_eq!(kinds, [r#""auth-failures""#, r#""broker-unavailable""#]);
}

#[test]
fn a_brokers_attempt_to_create_the_offsets_topic_is_a_symptom() {
    let report =
        kafscope(&["check", "tests/data/checks/offsets-topic-replicas.pcap.zst"], "").stdout;
    assert_eq!(report.matches("warning [").count(), 1, "{report}");
    assert!(report.contains("set offsets.topic.replication.factor to 1"), "{report}");
    assert!(report.contains("symptom:  [error-response] CreateTopics"), "{report}");
}

#[test]
fn an_idle_session_at_a_possible_follower_is_no_service() {
    let net = stop_after(|net, consumer| {
        consumer.update(net, 2, 0);
        (0..10).for_each(|_| consumer.poll(net, json!({"RackId": "eu-1a"}), &json!({})));
    });
    net.assert_healthy();
}
