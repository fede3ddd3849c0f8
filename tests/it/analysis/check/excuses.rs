//! The outcome of a failure is judged before any excuse for it.

use serde_json::{Value as Json, json};

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, cluster, metadata},
    program::kafscope,
    random::Random,
};

const NONE: i16 = 0;
const LEADER_NOT_AVAILABLE: i16 = 5;
const NOT_LEADER_OR_FOLLOWER: i16 = 6;
const NOT_ENOUGH_REPLICAS: i16 = 19;
const UNKNOWN_MEMBER_ID: i16 = 25;
const FENCED_LEADER_EPOCH: i16 = 74;
const PING: (&str, i16) = ("ApiVersions", 0);
const CONTROLLER_PORT: u16 = 9093;

fn write(net: &mut Network, socket: &mut Socket, value: u8, error: i16) {
    let records = json!([{"records": [{"value": format!("00{value:02x}")}]}]);
    let topics = json!([{"Name": "audit", "PartitionData": [{"Records": records}]}]);
    let results = json!([{"Name": "audit", "PartitionResponses": [{"ErrorCode": error}]}]);
    net.call(
        socket,
        ("Produce", 9),
        &json!({"Acks": -1, "TopicData": topics}),
        &json!({"Responses": results}),
    );
}

fn fetch(net: &mut Network, socket: &mut Socket, epoch: i32, error: i16) {
    let topics = json!([{"Topic": "orders", "Partitions": [{"CurrentLeaderEpoch": epoch}]}]);
    let results = json!([{"Topic": "orders", "Partitions": [{"ErrorCode": error}]}]);
    let request = json!({"ReplicaId": -1, "SessionEpoch": -1, "Topics": topics});
    net.call(socket, ("Fetch", 11), &request, &json!({"Responses": results}));
}

fn idle(net: &mut Network, socket: &mut Socket, n_seconds: usize) {
    for _ in 0..n_seconds {
        net.wait(1_000);
        net.exchange(socket, PING, &json!({}));
    }
}

/// Broker 2 has just shut down in order. The socket is to broker 1.
fn after_shutdown() -> (Network, Socket) {
    let (mut net, mut sockets) = cluster(2);
    fetch(&mut net, &mut sockets[1], 1, NOT_LEADER_OR_FOLLOWER);
    fetch(&mut net, &mut sockets[0], 2, NONE);
    net.wait(1_000);
    net.close(&mut sockets[1], SERVER);
    (net, sockets[0])
}

fn kinds(net: &Network) -> Vec<Json> {
    net.findings().iter().map(|it| it["kind"].clone()).collect()
}

#[test]
fn a_dropped_record_warns_however_brief_its_failures() {
    let mut random = Random(3);
    for next in [1, 2].repeat(8) {
        let (mut net, mut socket) = after_shutdown();
        let error = [NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS][random.below(2)];
        for _ in 0..=random.below(5) {
            write(&mut net, &mut socket, 1, error);
            net.wait(10 + random.below(400) as u64);
        }
        write(&mut net, &mut socket, next, NONE);
        idle(&mut net, &mut socket, 5);
        assert_eq!(kinds(&net), Vec::from_iter((next == 2).then_some("produce-failures")));
    }
}

#[test]
fn a_remote_producer_may_retry_on_an_uncaptured_path() {
    let (mut net, mut local) = after_shutdown();
    let mut remote = net.connect_from(2, 1, 9092);
    write(&mut net, &mut remote, 1, NOT_LEADER_OR_FOLLOWER);
    idle(&mut net, &mut local, 40);
    write(&mut net, &mut remote, 2, NONE);
    idle(&mut net, &mut local, 5);
    net.assert_healthy();
}

#[test]
fn silence_is_no_recovery() {
    let mut random = Random(8);
    for has_succeeded in [true, false].repeat(4) {
        let (mut net, mut socket) = after_shutdown();
        for _ in 0..5 + random.below(20) {
            write(&mut net, &mut socket, 1, NOT_LEADER_OR_FOLLOWER);
            net.wait(1_000);
        }
        if has_succeeded {
            write(&mut net, &mut socket, 1, NONE);
        }
        idle(&mut net, &mut socket, 4 + random.below(40));
        assert_eq!(net.findings().is_empty(), has_succeeded);
    }
}

#[test]
fn a_success_between_failures_is_no_recovery() {
    let (mut net, mut socket) = after_shutdown();
    let request = json!({"ReplicaId": -1, "Topics": [{"Name": "orders", "Partitions": [{}]}]});
    for error in [LEADER_NOT_AVAILABLE, NONE].repeat(15) {
        net.wait(500);
        let topics = json!([{"Name": "orders", "Partitions": [{"ErrorCode": error}]}]);
        net.call(&mut socket, ("ListOffsets", 7), &request, &json!({"Topics": topics}));
    }
    net.only("persistent-error");
    idle(&mut net, &mut socket, 5);
    net.assert_healthy();
}

#[test]
fn a_stop_is_controlled_only_if_service_had_ended() {
    let mut random = Random(2);
    // Without an epoch, a former leader answers too.
    for (epoch, is_outage) in [(Some(2), true), (Some(-1), false), (None, false)].repeat(3) {
        let (mut net, mut sockets) = cluster(1);
        fetch(&mut net, &mut sockets[0], 1, FENCED_LEADER_EPOCH);
        for _ in 0..2 + random.below(25) {
            net.wait(1_000);
            match epoch {
                Some(epoch) => fetch(&mut net, &mut sockets[0], epoch, NONE),
                None => net.exchange(&mut sockets[0], ("Fetch", 11), &json!({})),
            }
        }
        net.close(&mut sockets[0], SERVER);
        net.refuse(1, 9092, 20);
        assert_eq!(kinds(&net), Vec::from_iter(is_outage.then_some("broker-unavailable")));
    }
}

#[test]
fn service_between_two_outages_is_no_blocked_path() {
    let mut net = Network::new();
    for _ in 0..2 {
        let mut other = net.connect_from(2, 1, 9092);
        idle(&mut net, &mut other, 30);
        net.close(&mut other, SERVER);
        net.refuse(1, 9092, 20);
        net.wait(5_000);
    }
    assert_eq!(kinds(&net), ["broker-unavailable"; 2]);
}

#[test]
fn a_controller_is_not_its_broker() {
    for is_killed in [true, false] {
        let (mut net, mut sockets) = cluster(2);
        let mut quorum = net.connect_from(2, 1, CONTROLLER_PORT);
        let error = if is_killed { FENCED_LEADER_EPOCH } else { NONE };
        net.exchange(&mut quorum, ("Vote", 0), &json!({"ErrorCode": error}));
        idle(&mut net, &mut sockets[0], 2);
        net.close(&mut quorum, SERVER);
        if is_killed {
            net.close(&mut sockets[0], SERVER);
        }
        for _ in 0..10 {
            net.refuse(1, CONTROLLER_PORT, 1);
            net.refuse(1, 9092, is_killed.into());
            idle(&mut net, &mut sockets[usize::from(is_killed)], 1);
        }
        net.only(if is_killed { "broker-unavailable" } else { "network-stall" });
        let text = kafscope(&["check", "-"], &net.file).stdout;
        assert!(text.contains("controller quorum") && !text.contains("stopped at"), "{text}");
    }
}

#[test]
fn heartbeats_may_go_to_an_uncaptured_coordinator() {
    for (leader, has_witness, is_pause) in [(1, false, true), (2, false, false), (2, true, true)] {
        let mut net = Network::new();
        let mut sockets = [1, 2].map(|host| net.connect_from(host, 1, 9092));
        let heartbeat = |net: &mut Network, socket: &mut Socket, error: i16| {
            let member = format!("member-{}", socket.ends[CLIENT].1);
            let request = json!({"GroupId": "readers", "GenerationId": 1, "MemberId": member});
            net.call(socket, ("Heartbeat", 4), &request, &json!({"ErrorCode": error}));
        };
        net.exchange(&mut sockets[1], METADATA, &metadata(&[1, 2], 1));
        heartbeat(&mut net, &mut sockets[0], NONE);
        for _ in 0..10 {
            idle(&mut net, &mut sockets[1], 5);
            net.exchange(&mut sockets[1], METADATA, &metadata(&[1, 2], leader));
            if has_witness {
                heartbeat(&mut net, &mut sockets[1], NONE);
            }
        }
        heartbeat(&mut net, &mut sockets[0], UNKNOWN_MEMBER_ID);
        assert_eq!(kinds(&net).contains(&json!("session-timeout")), is_pause);
    }
}

#[test]
fn an_open_connection_shows_that_a_path_is_blocked() {
    let mut net = Network::new();
    let mut other = net.connect_from(2, 1, 9092);
    for _ in 0..5 {
        idle(&mut net, &mut other, 1);
        net.wait(15_000);
        net.refuse(1, 9092, 1);
    }
    net.only("network-stall");
}
