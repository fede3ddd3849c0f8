//! Group membership, and operations that do not succeed.

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{PendingRequest, SegmentKind, Traffic},
    payload::{encoded, hex},
    random::Random,
};

const SECOND: u64 = 1_000_000;
const CONSUMER: (&str, i16) = ("ConsumerGroupHeartbeat", 1);
const SHARE: (&str, i16) = ("ShareGroupHeartbeat", 1);
const STREAMS: (&str, i16) = ("StreamsGroupHeartbeat", 0);

/// The warnings that are incidents.
fn warnings(traffic: &Traffic) -> Vec<Json> {
    let mut lines = traffic.json(&["check"]);
    lines.retain(|line| line["severity"] == "warning" && line["advice"].is_string());
    lines
}

#[track_caller]
fn assert_healthy(traffic: &Traffic) {
    assert_eq!(Json::from(warnings(traffic)), json!([]));
}

/// Asserts that the only warning is of `kind`, with `phrases` in its message or advice.
#[track_caller]
fn assert_only(traffic: &Traffic, kind: &str, phrases: &[&str]) -> Json {
    let mut found = warnings(traffic);
    assert!(found.len() == 1 && found[0]["kind"] == kind, "{found:#?}");
    let text = format!("{} {}", found[0]["message"], found[0]["advice"]);
    for phrase in phrases {
        assert!(text.contains(phrase), "{phrase}: {text}");
    }
    found.remove(0)
}

fn versioned(name: &str, values: &Json) -> String {
    hex(&[&[0, 0], &encoded(name, 0, values)[..]].concat())
}

/// Member `n` uses connection `n`, and has the client id `app-n` and the member id `mn`.
trait Members {
    fn call(&mut self, member: u8, api: (&str, i16), request: Json, response: Json);
    fn ask_to_join(&mut self, member: u8, session_seconds: u64) -> PendingRequest;
    fn complete(&mut self, generation: i32, joins: &[(u8, PendingRequest)]);
    fn sync(&mut self, member: u8, topic: &str, partitions: &[i32]);
    fn commit(&mut self, member: u8, offset: i64);
    fn fetch(&mut self, member: u8, log_end: i64);
    fn heartbeat(&mut self, member: u8, api: (&str, i16), epochs: [i32; 2], owns: Option<&[i32]>);
    fn idle(&mut self, seconds: u64);
    fn kill(&mut self, member: u8);
}

impl Members for Traffic {
    fn call(&mut self, member: u8, api: (&str, i16), request: Json, response: Json) {
        self.exchange(member, &format!("app-{member}"), api, &request, &response);
    }

    fn ask_to_join(&mut self, member: u8, session_seconds: u64) -> PendingRequest {
        let topics = json!({"Topics": ["orders"]});
        let metadata = versioned("ConsumerProtocolSubscription", &topics);
        let request = json!({"GroupId": "g", "MemberId": format!("m{member}"),
            "SessionTimeoutMs": session_seconds * 1000, "RebalanceTimeoutMs": 300_000,
            "ProtocolType": "consumer", "Protocols": [{"Name": "range", "Metadata": metadata}]});
        self.wait(1_000);
        self.ask(member, &format!("app-{member}"), ("JoinGroup", 5), &request)
    }

    /// Answers the pending JoinGroup requests, and makes the first member the leader.
    fn complete(&mut self, generation: i32, joins: &[(u8, PendingRequest)]) {
        self.wait(1_000);
        let leader = joins[0].0;
        for (member, pending) in joins {
            let listed = joins
                .iter()
                .filter(|_| *member == leader)
                .map(|(member, _)| json!({"MemberId": format!("m{member}")}));
            let response = json!({"GenerationId": generation, "Leader": format!("m{leader}"),
                "MemberId": format!("m{member}"), "Members": Json::from_iter(listed)});
            self.answer(pending, &response);
        }
    }

    /// Receives an assignment in generation 1.
    fn sync(&mut self, member: u8, topic: &str, partitions: &[i32]) {
        let own = json!({"AssignedPartitions": [{"Topic": topic, "Partitions": partitions}]});
        let request = json!({"GroupId": "g", "GenerationId": 1, "MemberId": format!("m{member}")});
        let response = json!({"Assignment": versioned("ConsumerProtocolAssignment", &own)});
        self.call(member, ("SyncGroup", 3), request, response);
    }

    fn commit(&mut self, member: u8, offset: i64) {
        let request = json!({"GroupId": "g", "MemberId": format!("m{member}"),
            "Topics": [{"Name": "orders", "Partitions": [{"CommittedOffset": offset}]}]});
        self.call(member, ("OffsetCommit", 8), request, json!({}));
    }

    fn fetch(&mut self, member: u8, log_end: i64) {
        let partition = json!({"HighWatermark": log_end, "LastStableOffset": log_end,
            "Records": [{"records": [{}]}]});
        let response = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
        self.call(member, ("Fetch", 12), json!({}), response);
    }

    /// Sends a heartbeat. `epochs` are the member epochs of the request and the response, and
    /// `owns` is the assignment in the response.
    fn heartbeat(&mut self, member: u8, api: (&str, i16), epochs: [i32; 2], owns: Option<&[i32]>) {
        let id = format!("m{member}");
        let mut request = json!({"GroupId": "g", "MemberId": id, "MemberEpoch": epochs[0]});
        let mut response = json!({"MemberEpoch": epochs[1]});
        if api == STREAMS {
            request["ActiveTasks"] = Json::Null;
            response["ActiveTasks"] = json!(owns.map(|owns| [json!({"Partitions": owns})]));
        } else {
            let topics = |owns| json!({"TopicPartitions": [{"Partitions": owns}]});
            response["Assignment"] = json!(owns.map(topics));
        }
        self.call(member, api, request, response);
    }

    /// Lets time pass while the broker serves another client.
    fn idle(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.wait(SECOND);
            self.call(200, ("ApiVersions", 0), json!({}), json!({}));
        }
    }

    fn kill(&mut self, member: u8) {
        self.close(member, Direction::Request, SegmentKind::Fin);
        self.close(member, Direction::Response, SegmentKind::Fin);
    }
}

/// Generation 1 of a classic group, before its SyncGroup requests.
fn joined(members: &[u8], session_seconds: u64) -> Traffic {
    let mut traffic = Traffic::new();
    let ask = |&member: &u8| (member, traffic.ask_to_join(member, session_seconds));
    let joins: Vec<_> = members.iter().map(ask).collect();
    traffic.complete(1, &joins);
    traffic.idle(1);
    traffic
}

fn leave(traffic: &mut Traffic, member: u8) {
    let request = json!({"GroupId": "g", "MemberId": format!("m{member}")});
    traffic.call(member, ("LeaveGroup", 1), request, json!({}));
}

#[test]
#[ignore = "slow"]
fn a_rebalance_waits_for_a_killed_member_whenever_the_capture_starts() {
    let mut random = Random(1);
    for has_first_join in [true, false].repeat(3) {
        let timeout = 15 + random.below(45) as u64;
        let restart = random.below(4) as u64;
        let mut traffic = if has_first_join { joined(&[1], timeout) } else { Traffic::new() };
        traffic.commit(1, 7);
        traffic.kill(1);
        traffic.idle(restart);
        let join = traffic.ask_to_join(2, timeout);
        traffic.idle(timeout - restart - 1);
        let phrases = ["waited at least", "of app-1, which stopped without leaving"];
        assert_only(&traffic, "rebalance-wait", &phrases);
        traffic.idle(1);
        traffic.complete(2, &[(2, join)]);
        let found = assert_only(&traffic, "rebalance-wait", &phrases[1..]);
        let seconds = found["figures"]["longest_ms"].as_u64().unwrap() / 1000;
        assert_eq!(seconds, timeout - restart);
    }
}

#[test]
fn a_member_is_not_blamed_for_a_gap_or_a_move_of_its_coordinator() {
    let scenario = |last_act: fn(&mut Traffic)| {
        let mut traffic = joined(&[1], 20);
        last_act(&mut traffic);
        traffic.kill(1);
        let join = traffic.ask_to_join(2, 20);
        traffic.idle(20);
        traffic.complete(2, &[(2, join)]);
        traffic
    };
    assert_healthy(&scenario(|traffic| traffic.lose(1, Direction::Request, 60)));
    assert_healthy(&scenario(|traffic| {
        let request = json!({"GroupId": "g", "MemberId": "m1"});
        traffic.call(1, ("Heartbeat", 3), request, json!({"ErrorCode": 16}));
    }));
    let others = scenario(|traffic| leave(traffic, 1));
    assert_only(&others, "rebalance-wait", &["not in the capture"]);
}

#[test]
fn partitions_wait_for_a_member_that_does_not_leave() {
    let scenario = |leaves| {
        let mut traffic = joined(&[1, 2], 30);
        traffic.commit(2, 7);
        if leaves {
            leave(&mut traffic, 2);
        }
        traffic.kill(2);
        traffic.idle(32);
        let join = traffic.ask_to_join(1, 30);
        traffic.complete(2, &[(1, join)]);
        traffic
    };
    let phrases = ["unread for 32 s", "(30 s) of app-2"];
    assert_only(&scenario(false), "rebalance-wait", &phrases);
    assert_healthy(&scenario(true));
}

#[test]
fn a_rebalance_waits_for_a_slow_member_but_not_for_new_ones() {
    let scenario = |late_member, seconds| {
        let mut traffic = joined(&[1], 45);
        if late_member != 1 {
            leave(&mut traffic, 1);
        }
        let early = traffic.ask_to_join(2, 45);
        traffic.idle(seconds);
        let late = traffic.ask_to_join(late_member, 45);
        traffic.complete(2, &[(2, early), (late_member, late)]);
        traffic
    };
    let phrases = ["waited 11 s for app-1 to rejoin"];
    assert_only(&scenario(1, 11), "rebalance-wait", &phrases);
    assert_healthy(&scenario(1, 9));
    assert_healthy(&scenario(3, 11));
}

#[test]
fn a_rebalance_waits_for_a_slow_leader() {
    let scenario = |seconds| {
        let mut traffic = joined(&[1, 2], 45);
        traffic.idle(seconds);
        traffic.sync(1, "orders", &[0]);
        traffic.sync(2, "orders", &[1]);
        traffic
    };
    assert_only(&scenario(10), "rebalance-wait", &["its leader, app-1"]);
    assert_healthy(&scenario(8));
}

#[test]
fn every_heartbeat_protocol_waits_for_a_killed_member() {
    for api in [CONSUMER, SHARE, STREAMS] {
        let scenario = |leaves| {
            let mut traffic = Traffic::new();
            traffic.heartbeat(1, api, [0, 1], Some(&[0]));
            traffic.heartbeat(2, api, [0, 2], Some(&[1]));
            traffic.heartbeat(2, api, if leaves { [-1, -1] } else { [2, 2] }, None);
            traffic.kill(2);
            traffic.idle(46);
            traffic.heartbeat(1, api, [1, 3], Some(&[0, 1]));
            traffic
        };
        let phrases = ["unread for 46 s", "of app-2", "the broker's group."];
        assert_only(&scenario(false), "rebalance-wait", &phrases);
        assert_healthy(&scenario(true));
    }
}

#[test]
fn partitions_wait_for_a_member_that_is_slow_to_revoke_them() {
    let scenario = |seconds, keeps: &[i32]| {
        let mut traffic = Traffic::new();
        traffic.heartbeat(1, CONSUMER, [0, 1], Some(&[0, 1]));
        traffic.heartbeat(1, CONSUMER, [1, 1], Some(keeps));
        traffic.idle(seconds);
        let report = json!({"GroupId": "g", "MemberId": "m1", "MemberEpoch": 1,
            "TopicPartitions": [{"Partitions": keeps}]});
        traffic.call(1, CONSUMER, report, json!({"MemberEpoch": 2}));
        traffic
    };
    let phrases = ["waited 12 s for app-1 to give them up"];
    assert_only(&scenario(12, &[0]), "rebalance-wait", &phrases);
    assert_healthy(&scenario(8, &[0]));
    assert_healthy(&scenario(12, &[0, 1]));
}

#[test]
fn a_streams_member_waits_for_its_topics() {
    let scenario = |code, n_heartbeats| {
        let mut traffic = Traffic::new();
        for _ in 0..n_heartbeats {
            let request = json!({"GroupId": "g", "MemberId": "m1", "MemberEpoch": 1});
            let status = json!({"StatusCode": code, "StatusDetail": "orders is missing"});
            let response = json!({"MemberEpoch": 1, "Status": [status]});
            traffic.call(1, STREAMS, request, response);
            traffic.idle(5);
        }
        traffic
    };
    assert_only(&scenario(1, 3), "rebalance-wait", &["orders is missing"]);
    assert_healthy(&scenario(1, 2));
    assert_healthy(&scenario(5, 3));
}

#[test]
fn the_leader_must_give_each_partition_to_one_subscriber() {
    let scenario = |topic, partition| {
        let mut traffic = joined(&[1, 2], 45);
        traffic.sync(1, "orders", &[0]);
        traffic.sync(2, topic, &[partition]);
        traffic.idle(11);
        traffic.commit(1, 7);
        traffic.commit(2, 7);
        traffic
    };
    assert_healthy(&scenario("orders", 1));
    let phrases = ["orders-0 was assigned to both app-1 and app-2"];
    assert_only(&scenario("orders", 0), "broken-guarantee", &phrases);
    let phrases = ["app-2 was assigned 1 partition of audit"];
    assert_only(&scenario("audit", 0), "inconsistent-assignors", &phrases);
}

#[test]
fn a_lone_member_that_restarts_is_a_loop_unless_it_finishes_its_work() {
    let scenario = |committed: fn(i64) -> Option<i64>| {
        let mut traffic = Traffic::new();
        for run in 1..=6 {
            let join = traffic.ask_to_join(run, 45);
            traffic.complete(i32::from(run) * 2 - 1, &[(run, join)]);
            traffic.fetch(run, i64::from(run) * 100);
            if let Some(offset) = committed(run.into()) {
                traffic.commit(run, offset);
            }
            leave(&mut traffic, run);
            traffic.kill(run);
            traffic.idle(1);
        }
        traffic.json(&["stats", "--groups"])[0]["epochs"][5]["in_loop"] == true
    };
    assert!(!scenario(|run| Some(run * 100)));
    assert!(scenario(Some));
    assert!(scenario(|_| None));
}

#[test]
fn only_a_client_that_reads_on_without_joining_is_a_non_member() {
    let scenario = |generation: i32, reads_on, rejoins| {
        let mut traffic = Traffic::new();
        traffic.join(1);
        let request = json!({"GroupId": "g", "GenerationIdOrMemberEpoch": generation});
        let response = json!({"Topics": [{"Partitions": [{"ErrorCode": 25}]}]});
        traffic.call(1, ("OffsetCommit", 8), request, response);
        traffic.idle(2);
        if rejoins {
            let join = traffic.ask_to_join(1, 45);
            traffic.complete(2, &[(1, join)]);
        }
        if reads_on {
            traffic.fetch(1, 1);
        }
        traffic
    };
    let phrases = ["app-1 committed offsets without joining", "group.id"];
    assert_only(&scenario(-1, true, false), "non-member-commits", &phrases);
    assert_healthy(&scenario(1, true, false));
    assert_healthy(&scenario(-1, false, false));
    assert_healthy(&scenario(-1, true, true));
}

/// Traffic in which a client makes `n` attempts at an operation, `seconds` apart.
fn attempts(n: usize, seconds: u64, attempt: impl Fn(&mut Traffic)) -> Traffic {
    let mut traffic = Traffic::new();
    for _ in 0..n {
        attempt(&mut traffic);
        traffic.idle(seconds);
    }
    traffic
}

fn fail(traffic: &mut Traffic, api: (&str, i16), code: i16) {
    traffic.call(1, api, json!({}), json!({"ErrorCode": code}));
}

#[test]
fn an_operation_fails_however_slowly_it_is_tried() {
    let mut random = Random(2);
    for code in [7, 42].repeat(3) {
        let seconds = 15 + random.below(100) as u64;
        let traffic = attempts(3, seconds, |traffic| fail(traffic, ("UpdateFeatures", 0), code));
        let phrases = ["client app-1 could not complete UpdateFeatures for"];
        assert_only(&traffic, "persistent-error", &phrases);
    }
    // NOT_COORDINATOR sends the client to a broker that may not be captured.
    assert_healthy(&attempts(3, 20, |traffic| fail(traffic, ("EndTxn", 3), 16)));
}

#[test]
fn an_error_is_harmless_if_a_fallback_succeeds_or_the_request_only_reads() {
    let with_fallback = |refused, code, accepted| {
        attempts(40, 1, |traffic| {
            fail(traffic, refused, code);
            traffic.call(1, accepted, json!({}), json!({}));
        })
    };
    assert_healthy(&with_fallback(("EndTxn", 3), 35, ("EndTxn", 2)));
    assert_healthy(&with_fallback(CONSUMER, 35, ("JoinGroup", 5)));
    let unrelated = with_fallback(("EndTxn", 3), 35, ("JoinGroup", 5));
    assert_only(&unrelated, "persistent-error", &["end a transaction"]);
    assert_healthy(&attempts(20, 1, |traffic| fail(traffic, ("DescribeAcls", 2), 54)));
    let unavailable = attempts(20, 1, |traffic| fail(traffic, ("ListGroups", 2), 15));
    assert_only(&unavailable, "persistent-error", &[]);
}

#[test]
fn one_final_error_is_enough_if_the_client_gives_up() {
    let mut traffic = attempts(1, 4, |traffic| {
        let request = json!({"GroupId": "g", "MemberId": "m1", "GroupInstanceId": "pod-0"});
        traffic.call(1, ("Heartbeat", 3), request, json!({"ErrorCode": 82}));
    });
    let phrases = ["with no retry", "holds its instance id, pod-0"];
    assert_only(&traffic, "persistent-error", &phrases);
    traffic.call(1, ("Heartbeat", 3), json!({"GroupId": "g"}), json!({}));
    assert_healthy(&traffic);
    assert_healthy(&attempts(1, 4, |traffic| fail(traffic, ("Heartbeat", 3), 22)));
}

#[test]
fn a_refused_session_timeout_is_compared_with_the_limits() {
    for (ms, phrase) in
        [(5_000, "5 s is below"), (10_000, "10 s is outside"), (3_600_000, "60 min is above")]
    {
        let traffic = attempts(3, 2, |traffic| {
            let request = json!({"GroupId": "g", "SessionTimeoutMs": ms});
            traffic.call(1, ("JoinGroup", 5), request, json!({"ErrorCode": 26}));
        });
        assert_only(&traffic, "persistent-error", &["join group g", phrase]);
    }
}

#[test]
fn a_missing_coordinator_is_compared_with_the_number_of_brokers() {
    for (n_brokers, phrase) in
        [(1, "set offsets.topic.replication.factor to 1"), (3, "is missing or has no leader")]
    {
        let traffic = attempts(4, 4, |traffic| {
            let broker = |id| json!({"NodeId": id, "Host": format!("10.0.1.{id}"), "Port": 9092});
            let metadata = json!({"Brokers": Json::from_iter((1..=n_brokers).map(broker))});
            traffic.call(1, ("Metadata", 9), json!({}), metadata);
            fail(traffic, ("FindCoordinator", 2), 15);
        });
        assert_only(&traffic, "persistent-error", &[phrase]);
    }
}

#[test]
fn members_of_a_consumer_group_are_referred_to_the_brokers_settings() {
    let scenario = |code| {
        let mut traffic = Traffic::new();
        traffic.heartbeat(1, CONSUMER, [0, 1], Some(&[0]));
        traffic.idle(50);
        let request = json!({"GroupId": "g", "MemberId": "m1", "MemberEpoch": 1});
        traffic.call(1, CONSUMER, request, json!({"ErrorCode": code}));
        traffic
    };
    let phrases = ["raise the broker's group.consumer.session.timeout.ms"];
    assert_only(&scenario(25), "session-timeout", &phrases);
    let phrases = ["group.consumer.assignors"];
    assert_only(&scenario(112), "inconsistent-assignors", &phrases);
}
