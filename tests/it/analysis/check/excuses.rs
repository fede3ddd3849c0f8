//! The outcome of a failure is judged before any excuse for it.

use serde_json::{Value as Json, json};

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, cluster, metadata, tls_session},
    program::kafscope,
    random::Random,
    sweep::property,
};

const NONE: i16 = 0;
const LEADER_NOT_AVAILABLE: i16 = 5;
const NOT_LEADER_OR_FOLLOWER: i16 = 6;
const REQUEST_TIMED_OUT: i16 = 7;
const COORDINATOR_NOT_AVAILABLE: i16 = 15;
const NOT_ENOUGH_REPLICAS: i16 = 19;
const UNKNOWN_MEMBER_ID: i16 = 25;
const INVALID_PRODUCER_EPOCH: i16 = 47;
const FENCED_LEADER_EPOCH: i16 = 74;
const PING: (&str, i16) = ("ApiVersions", 0);
const CONTROLLER_PORT: u16 = 9093;

fn write_request(value: u8) -> Json {
    let records = json!([{"records": [{"value": format!("00{value:02x}")}]}]);
    json!({"Acks": -1, "TopicData": [{"Name": "audit", "PartitionData": [{"Records": records}]}]})
}

fn write_response(error: i16) -> Json {
    json!({"Responses": [{"Name": "audit", "PartitionResponses": [{"ErrorCode": error}]}]})
}

fn write(net: &mut Network, socket: &mut Socket, value: u8, error: i16) {
    net.call(socket, ("Produce", 9), &write_request(value), &write_response(error));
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

fn a_dropped_record_warns_however_brief_its_failures(n_rounds: usize) {
    let mut random = Random(3);
    for next in [1, 2].repeat(n_rounds) {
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

property!(a_dropped_record_warns_however_brief_its_failures, quick: 1, slow: 8);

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
#[ignore = "slow"]
fn a_stop_is_controlled_only_if_service_had_ended() {
    let mut random = Random(2);
    // Without an epoch, a former leader answers too.
    for (epoch, is_outage) in [(Some(2), true), (Some(-1), false), (None, false)].repeat(3) {
        let (mut net, mut sockets) = cluster(2);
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
fn a_client_is_not_blamed_if_most_attempts_met_an_outage() {
    let mut net = Network::new();
    net.refuse(1, 9092, 3);
    net.wait(1_000);
    let mut other = net.connect_from(2, 1, 9092);
    idle(&mut net, &mut other, 30);
    net.close(&mut other, SERVER);
    net.refuse(1, 9092, 20);
    net.only("broker-unavailable");
}

#[test]
fn an_outage_does_not_excuse_a_wrong_port() {
    let mut random = Random(7);
    for is_listener in [true, false].repeat(4) {
        let mut net = Network::new();
        let peer = is_listener.then(|| net.connect_from(3, 1, 9092));
        let mut other = net.connect_from(2, 1, 19092);
        idle(&mut net, &mut other, 5);
        match peer {
            Some(mut peer) => net.close(&mut peer, SERVER),
            None => net.refuse(1, 9092, random.below(30)),
        }
        net.close(&mut other, SERVER);
        for _ in 0..60 + random.below(60) {
            net.refuse(1, 9092, 1);
            let mut attempt = net.socket(1, 19092);
            attempt.ends[CLIENT].0[3] = 2;
            net.packet(&mut attempt, CLIENT, "S", &[]);
            net.packet(&mut attempt, SERVER, "R.", &[]);
        }
        let n_findings = if is_listener { 1 } else { 2 };
        assert_eq!(kinds(&net), ["broker-unavailable", "no-progress"][..n_findings]);
    }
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

#[test]
fn an_unreadable_controller_may_have_stopped_in_order() {
    for is_broker_serving in [true, false] {
        let mut net = Network::new();
        let mut readable = net.connect(1, CONTROLLER_PORT);
        net.exchange(&mut readable, ("Vote", 0), &json!({}));
        net.close(&mut readable, CLIENT);
        let mut encrypted = net.connect(1, CONTROLLER_PORT);
        for (from, record) in tls_session(3) {
            net.packet(&mut encrypted, from, ".", &record);
        }
        net.wait(1_000);
        net.close(&mut encrypted, SERVER);
        let mut served = net.connect(if is_broker_serving { 1 } else { 2 }, 9092);
        for _ in 0..20 {
            net.refuse(1, CONTROLLER_PORT, 1);
            idle(&mut net, &mut served, 1);
        }
        assert_eq!(kinds(&net), Vec::from_iter(is_broker_serving.then_some("network-stall")));
        let text = kafscope(&["check", "-"], &net.file).stdout;
        assert!(text.contains("cannot reach a controller"), "{text}");
    }
}

#[test]
fn a_blocked_controller_port_is_one_warning() {
    let mut net = Network::new();
    let mut sockets = [1, 2].map(|id| net.connect_from(id, id, CONTROLLER_PORT));
    for socket in &mut sockets {
        net.exchange(socket, ("Vote", 0), &json!({}));
    }
    net.exchange(&mut sockets[0], ("Vote", 0), &json!({"ErrorCode": FENCED_LEADER_EPOCH}));
    net.wait(60_000);
    let [request, _] = net.frames(("Vote", 0), &json!({}));
    for id in [1, 2].repeat(3) {
        net.packet(&mut sockets[0].clone(), CLIENT, ".", &request);
        let mut attempt = net.socket(id, CONTROLLER_PORT);
        attempt.ends[CLIENT].0[3] = id;
        for millis in [1_000, 2_000, 4_000] {
            net.wait(millis);
            net.packet(&mut attempt.clone(), CLIENT, "S", &[]);
        }
    }
    let finding = net.only("network-stall");
    assert!(!finding["symptoms"].to_string().contains("FENCED"), "{finding}");
    assert_eq!(
        finding["subject"],
        "paths from 10.0.0.1 to 10.0.1.1:9093 and from 10.0.0.2 to 10.0.1.2:9093"
    );
}

#[test]
fn attempts_during_an_outage_show_no_wrong_listener() {
    let mut net = Network::new();
    net.bootstrap(1, 9092);
    let mut other = net.connect_from(2, 2, 9092);
    idle(&mut net, &mut other, 5);
    net.close(&mut other, SERVER);
    net.refuse(2, 9092, 50);
    net.wait(1_000);
    other = net.connect_from(2, 2, 9092);
    idle(&mut net, &mut other, 5);
    net.only("broker-unavailable");
}

fn coordinator_errors_are_symptoms_only_if_they_coincide_with_the_refused_writes(n_rounds: usize) {
    let mut random = Random(5);
    for (is_together, has_pause) in [(true, false), (false, false), (true, true)].repeat(n_rounds) {
        let (mut net, mut sockets) = cluster(1);
        let mut member = net.connect_from(2, 1, 9092);
        let onset = if is_together { random.below(8) } else { 11 + random.below(20) };
        for second in 0..180 {
            let is_accepted = has_pause && (35..145).contains(&second);
            write(
                &mut net,
                &mut sockets[0],
                1,
                if is_accepted { NONE } else { NOT_ENOUGH_REPLICAS },
            );
            let error = if second < onset { NONE } else { COORDINATOR_NOT_AVAILABLE };
            let request = json!({"GroupId": "readers", "GenerationId": 1, "MemberId": "member"});
            net.call(&mut member, ("Heartbeat", 4), &request, &json!({"ErrorCode": error}));
            net.wait(1_000);
        }
        let n_findings = if is_together && !has_pause { 1 } else { 2 };
        assert_eq!(kinds(&net), ["produce-failures", "persistent-error"][..n_findings]);
    }
}

property!(coordinator_errors_are_symptoms_only_if_they_coincide_with_the_refused_writes, quick: 1, slow: 3);

#[test]
fn refused_writes_precede_slow_ones() {
    let (mut net, mut sockets) = cluster(1);
    let mut writer = net.connect(1, 9092);
    idle(&mut net, &mut writer, 1);
    net.wait(1_000);
    let [request, response] = net.encode(("Produce", 9), &write_request(0), &write_response(NONE));
    net.packet(&mut writer, CLIENT, ".", &request);
    net.wait(2);
    net.packet(&mut writer, SERVER, ".", &[]);
    for _ in 0..7 {
        net.wait(500);
        net.exchange(&mut sockets[0], METADATA, &metadata(&[1], 1));
    }
    net.wait(1_000);
    net.packet(&mut writer, SERVER, ".", &response);
    for _ in 0..40 {
        net.wait(1_000);
        write(&mut net, &mut writer, 1, NOT_ENOUGH_REPLICAS);
    }
    assert_eq!(kinds(&net), ["produce-failures", "slow-replication"]);
}

#[test]
fn an_outage_precedes_the_duplicates_of_its_time() {
    for is_during in [true, false] {
        let (mut net, mut sockets) = cluster(2);
        idle(&mut net, &mut sockets[1], 1);
        net.close(&mut sockets[1], SERVER);
        net.refuse(2, 9092, 50);
        if !is_during {
            idle(&mut net, &mut sockets[0], 60);
        }
        let mut writer = net.connect_from(2, 1, 9092);
        // The write that timed out was stored at offset 1.
        for (value, error, offset) in [(0, NONE, 0), (1, REQUEST_TIMED_OUT, -1), (1, NONE, 2)] {
            let mut response = write_response(error);
            response["Responses"][0]["PartitionResponses"][0]["BaseOffset"] = offset.into();
            net.call(&mut writer, ("Produce", 9), &write_request(value), &response);
            net.wait(100);
        }
        let mut expected = ["duplicate-writes", "broker-unavailable"];
        if is_during {
            net.refuse(2, 9092, 50);
            expected.reverse();
        }
        assert_eq!(kinds(&net), expected);
    }
}

#[test]
fn a_transaction_can_be_lost_at_its_offset_commit() {
    let (mut net, mut socket) = after_shutdown();
    let topics = |partition| json!([{"Name": "orders", "Partitions": [partition]}]);
    let request =
        json!({"TransactionalId": "ledger", "GroupId": "readers", "Topics": topics(json!({}))});
    let response = json!({"Topics": topics(json!({"ErrorCode": INVALID_PRODUCER_EPOCH}))});
    net.wait(500);
    net.call(&mut socket, ("TxnOffsetCommit", 3), &request, &response);
    idle(&mut net, &mut socket, 10);
    let text = kafscope(&["check", "-"], &net.file).stdout;
    assert!(
        text.contains("fatal errors meanwhile: app at 10.0.0.1 (INVALID_PRODUCER_EPOCH)"),
        "{text}"
    );
}
